//! Tests the reservation of several seats at once, each with its own key and call, and the report of the individual
//! results.

use reference_cluster::harness::cluster::ClusterOptions;
use reference_cluster::harness::proxy::Fault;
use reference_cluster::wire::ReservationStatus;
use serde_json::json;

use crate::booking::tickets::CONFIRMATION;
use crate::support::answers::answer_with;
use crate::support::browser::{Look, js};
use crate::support::world::World;

const VEHICLE: &str = "v-mtl-qc";
const RESERVE: &str = "[data-testid=reserve]:not([aria-disabled])";

/// Records the keys of the page's reservations. While `frozenSeats` is set, it replaces every answer about seats.
const WATCH_BOOKINGS: &str = "
    window.keys = [];
    window.frozenSeats = null;
    const real = window.fetch;
    window.fetch = async (request, ...rest) => {
        const url = request.url ?? String(request);
        if (request.method === 'POST' && url.includes('/reservations')) keys.push(request.headers.get('Idempotency-Key'));
        if (!url.includes('/seats')) return real(request, ...rest);
        if (frozenSeats) return frozenSeats.clone();
        const answer = await real(request, ...rest);
        window.lastSeats = answer.clone();
        return answer;
    };";

/// Opens the departure and selects its first free seats. Returns their ids.
async fn choose_seats(world: &World, count: usize) -> Vec<String> {
    world.open(&format!("/user?vehicle={VEHICLE}")).await;
    let free = "[data-testid=seat][data-available=true]";
    world.browser.wait_for_element(free).await;
    let first =
        format!("return [...document.querySelectorAll('{free}')].slice(0, {count}).map(seat => seat.dataset.seatId)");
    let seats: Vec<String> = serde_json::from_value(world.browser.run(&first).await).expect("ids");
    for seat in &seats {
        world.browser.click(&format!("[data-seat-id='{seat}'] input")).await;
    }
    let in_url =
        format!("return new URLSearchParams(location.search).getAll('seat').join() === {}", js(&seats.join(",")));
    world.browser.wait_for("the seats are in the URL, in the order of selection", &in_url).await;
    seats
}

fn label(seat: &str) -> &str {
    seat.rsplit('-').next().unwrap_or_default()
}

async fn wait_until_mine(world: &World, seat: &str) {
    world.browser.wait_for_element(&format!("[data-seat-id='{seat}'][data-mine=true]")).await;
}

/// Returns how often `account` has reserved each seat, according to node `index`.
async fn times_held(world: &World, index: usize, account: &str, seats: &[String]) -> Vec<usize> {
    let all = world.reservations_at(index, account).await;
    let held = |seat: &String| {
        all.iter().filter(|one| one.seat_id == *seat && one.status == ReservationStatus::Committed).count()
    };
    seats.iter().map(held).collect()
}

/// Reserves `seat` for another user.
async fn take(world: &World, seat: &str) {
    let client = world.cluster.client(0).unwrap().login_demo("user2").await.unwrap();
    let wanted = client.wanted_seat(VEHICLE, label(seat)).await.unwrap();
    assert_eq!(client.book(&wanted, None).await.unwrap().status, 201);
}

#[tokio::test]
async fn three_seats_are_booked_by_a_call_each_and_leave_the_url() {
    let world = World::start().await;
    world.browser.before_every_page(WATCH_BOOKINGS).await;
    world.log_in("user").await;
    let seats = choose_seats(&world, 3).await;
    for seat in &seats {
        world.browser.wait_for_text(RESERVE, label(seat)).await;
    }
    world.browser.wait_for_text("[data-testid=total]", "103,50").await;
    world.browser.click(RESERVE).await;
    for seat in &seats {
        wait_until_mine(&world, seat).await;
        world.browser.wait_for_text(CONFIRMATION, label(seat)).await;
    }
    world.browser.wait_for_text(CONFIRMATION, "103,50").await;
    assert_eq!(times_held(&world, 2, "user", &seats).await, [1, 1, 1]);
    let keys: Vec<String> = serde_json::from_value(world.browser.run("return [...new Set(keys)]").await).expect("keys");
    assert_eq!((keys.len(), keys.iter().all(|key| key.len() == 32)), (3, true), "{keys:?}");
    assert!(!world.browser.address().await.contains("seat="), "no seat is selected any more");
}

#[tokio::test]
async fn of_three_seats_the_one_that_somebody_took_is_named_and_the_others_are_booked() {
    let world = World::start().await;
    world.browser.before_every_page(WATCH_BOOKINGS).await;
    world.log_in("user").await;
    let seats = choose_seats(&world, 3).await;
    // The page does not know about this reservation when the button is pressed.
    world.browser.run("window.frozenSeats = window.lastSeats").await;
    take(&world, &seats[1]).await;
    world.browser.click(RESERVE).await;
    let taken = format!("La place {} vient d’être prise", label(&seats[1]));
    world.browser.wait_for_text("[data-testid=reserve-problem]", &taken).await;
    let booked = format!("Les places {}, {} sont réservées", label(&seats[0]), label(&seats[2]));
    world.browser.wait_for_text(CONFIRMATION, &booked).await;
    world.browser.run("window.frozenSeats = null").await;
    assert_eq!(times_held(&world, 1, "user", &seats).await, [1, 0, 1]);
    // Two seats may be of no use to three people.
    world.browser.click("[data-testid=cancel-booked]").await;
    world.browser.wait_for_text("[data-testid=notice][class*=ok] .notice-text", "a été annulée").await;
    assert_eq!(times_held(&world, 1, "user", &seats).await, [0, 0, 0]);
}

#[tokio::test]
async fn two_people_who_book_the_same_seats_at_the_same_moment_each_read_who_has_them() {
    let world = World::start().await;
    world.log_in("user").await;
    let seats = choose_seats(&world, 2).await;
    let other = world.cluster.client(1).unwrap().login_demo("user2").await.unwrap();
    let book_as_other = async {
        for seat in &seats {
            let wanted = other.wanted_seat(VEHICLE, label(seat)).await.unwrap();
            other.book(&wanted, None).await.unwrap();
        }
    };
    tokio::join!(world.browser.click(RESERVE), book_as_other);
    let ended = "return !!document.querySelector('[data-testid=reserve-problem], [data-testid=booking-confirmation]')";
    world.browser.wait_for("an end", ended).await;
    let (own, others) = (times_held(&world, 0, "user", &seats).await, times_held(&world, 2, "user2", &seats).await);
    for ((seat, own), others) in seats.iter().zip(own).zip(others) {
        assert_eq!(own + others, 1, "{seat} has one owner");
        let state = if own == 1 { "[data-mine=true]" } else { "[data-available=false]:not([data-mine=true])" };
        world.browser.wait_for_element(&format!("[data-seat-id='{seat}']{state}")).await;
    }
}

#[tokio::test]
async fn a_link_to_two_seats_chooses_both_also_after_a_login() {
    let world = World::start().await;
    let link = format!("/user?vehicle={VEHICLE}&seat={VEHICLE}-2A&seat={VEHICLE}-2B&seat={VEHICLE}-2A");
    world.open(&link).await;
    world.fill_in_login("user").await;
    world.browser.click("[data-testid=login-submit]").await;
    world.browser.wait_for_text(RESERVE, "2A, 2B").await;
    assert_eq!(world.browser.count("[data-testid=seat] input:checked").await, 2);
    world.browser.reload().await;
    world.browser.wait_for_text(RESERVE, "2A, 2B").await;
    world.browser.click("[data-testid=language]").await;
    world.browser.wait_for_text(RESERVE, "Book seats 2A, 2B").await;
}

#[tokio::test]
async fn seats_whose_responses_are_lost_are_booked_once_and_named_in_the_end() {
    let options = ClusterOptions { with_proxies: true, ..ClusterOptions::default() };
    let world = World::with(options, Look::default()).await;
    world.log_in("user").await;
    let seats = choose_seats(&world, 2).await;
    world.wait_until_all_healthy().await;
    // The nodes execute the reservations, but their responses are truncated.
    for node in 0..3 {
        world.cluster.fault(node, Fault::StallMidBody).await.unwrap();
    }
    world.browser.run("document.querySelector('[data-testid=reserve]').click()").await;
    world.browser.wait_for_element("[data-testid=reserve-waits]:not([hidden])").await;
    for node in 0..3 {
        world.cluster.clear(node).await.unwrap();
    }
    for seat in &seats {
        wait_until_mine(&world, seat).await;
    }
    let both = format!("{}, {}", label(&seats[0]), label(&seats[1]));
    world.browser.wait_for_text(CONFIRMATION, &both).await;
    assert_eq!(times_held(&world, 1, "user", &seats).await, [1, 1]);
}

/// Regression test: the node listed a booked seat at the end. The others moved, and the click chose the wrong one.
#[tokio::test]
async fn the_seats_hold_still_when_a_node_lists_them_in_another_order() {
    let world = World::start().await;
    let shuffle = "if (method !== 'GET' || !path.endsWith('/seats')) return; return {json: (await real()).reverse()};";
    answer_with(&world.browser, shuffle).await;
    world.give_session("user").await;
    world.open(&format!("/user?vehicle={VEHICLE}")).await;
    let places = "const seats = [...document.querySelectorAll('[data-testid=seat]')]; \
                  return seats.slice(0, 5).map(seat => seat.dataset.seatId.split('-').pop()).join(' ')";
    world.browser.wait_for_element("[data-testid=seat]").await;
    assert_eq!(world.browser.run(places).await, json!("1A 1B 1C 1D 2A"));
}

#[tokio::test]
async fn seats_are_one_tab_stop_and_arrow_keys_lead_from_one_free_seat_to_the_next() {
    let world = World::start().await;
    world.log_in("user").await;
    take(&world, &format!("{VEHICLE}-1B")).await;
    world.open(&format!("/user?vehicle={VEHICLE}")).await;
    world.browser.wait_for_element(&format!("[data-seat-id='{VEHICLE}-1B'][data-available=false]")).await;
    assert_eq!(world.browser.count("[data-testid=seat] input[tabindex='0']").await, 1);
    world.browser.run("document.querySelector('[data-testid=seat] input[tabindex=\"0\"]').focus()").await;
    for (key, expected) in [("\u{e014}", "1C"), (" ", "1C"), ("\u{e015}", "2C"), (" ", "2C"), ("\u{e011}", "1A")] {
        world.browser.press(key).await;
        let at = "return document.activeElement.closest('[data-seat-id]')?.dataset.seatId.split('-').pop()";
        assert_eq!(world.browser.run(at).await, json!(expected), "{key:?}");
    }
    world.browser.wait_for_text(RESERVE, "1C, 2C").await;
    assert_eq!(world.browser.count("[data-testid=seat] input[tabindex='0']").await, 1);
}

/// Waits until the first matching element is completely visible and the page does not overflow horizontally.
async fn wait_until_seen(world: &World, css: &str) {
    let seen = format!(
        "const e = document.querySelector({}); if (!e) return false; const box = e.getBoundingClientRect(); \
         return box.height > 0 && box.top >= 0 && box.bottom <= innerHeight && box.left >= 0 && box.right <= innerWidth \
           && document.documentElement.scrollWidth <= innerWidth",
        js(css)
    );
    world.browser.wait_for(&format!("{css} is on the screen"), &seen).await;
}

#[tokio::test]
async fn on_a_phone_choosing_booking_and_cancelling_need_no_scrolling() {
    for (width, height) in [(390, 844), (320, 640)] {
        let world = World::start().await;
        world.browser.resize(width, height).await;
        world.log_in("user").await;
        world.browser.wait_for_element("[data-testid=vehicle]").await;
        world.browser.run("document.querySelector('[data-testid=vehicle]').click()").await;
        let free = "[data-testid=seat][data-available=true]";
        wait_until_seen(&world, free).await;
        world.browser.run(&format!("document.querySelector('{free} input').click()")).await;
        wait_until_seen(&world, RESERVE).await;
        world.browser.run(&format!("document.querySelector('{RESERVE}').click()")).await;
        wait_until_seen(&world, CONFIRMATION).await;
        wait_until_seen(&world, "[data-testid=to-trips]").await;
        let covered = "const box = document.querySelector('[data-testid=to-trips]').getBoundingClientRect(); \
                       const top = document.elementFromPoint(box.x + box.width / 2, box.y + box.height / 2); \
                       return !!top?.closest('.notices')";
        assert_eq!(world.browser.run(covered).await, false, "notices do not cover the next button");
        world.browser.click("[data-testid=to-trips]").await;
        wait_until_seen(&world, "[data-testid=reservation] [data-testid=cancel]").await;
        world.browser.click("[data-testid=cancel]").await;
        wait_until_seen(&world, "dialog[open] [data-testid=confirm-accept]").await;
        world.browser.click("dialog[open] [data-testid=confirm-accept]").await;
        world.browser.wait_for_element("[data-testid=reservation][data-status=CANCELLED]").await;
        world.browser.back().await;
        world.browser.click("[data-testid=to-departures]").await;
        wait_until_seen(&world, "[data-testid=vehicle]").await;
    }
}
