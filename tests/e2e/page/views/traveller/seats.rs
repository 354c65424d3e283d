//! The plan of the seats, and the bar that books them.

use serde_json::json;

use super::{PROBLEM, RESERVE, ROW, SEAT, TERMS, first_reference, is_at, leave_at, may, offer, without_departures};
use crate::booking::removals::is_told;
use crate::booking::tickets::{CONFIRMATION, book_elsewhere, set_offline};
use crate::support::answers::{answer_with, turn};
use crate::support::api::client;
use crate::support::browser::Browser;
use crate::support::display::{WORDS, shows, yields};
use crate::support::world::World;

const BAR: &str = ".reserve-bar > *";

/// Leaves the first booking to be confirmed by the company, and refuses the second.
const ONE_OF_TWO: &str = "
    if (turn !== 'one of two' || method !== 'POST' || path !== '/reservations/') return;
    window.bookings = (window.bookings ?? 0) + 1;
    if (bookings === 1) return {status: 201, json: {...await real(), status: 'PENDING'}};
    return {status: 409, json: {error: 'not_published', code: 'not_published'}};";

fn seat(vehicle: &str, label: &str) -> String {
    format!("[data-seat-id='{vehicle}-{label}']")
}

#[tokio::test]
async fn seats_are_chosen_on_a_plan_and_the_bar_says_what_is_to_be_booked_and_what_is() {
    let world = without_departures(false).await;
    let browser = &world.browser;
    let by_night = json!({ "arrivalTime": may(5, "06:15"), "boardingPoint": "Quai 3" });
    let bus = offer(&world, ("Alma", "Amos"), &may(4, "22:00"), by_night).await;
    for time in ["06:14", "06:15"] {
        offer(&world, ("Amos", "Alma"), &may(5, time), json!({})).await;
    }

    let other = client(&world, "user2").await;
    other.book(&other.wanted_seat(&bus, "1A").await.unwrap(), None).await.unwrap().success().unwrap();
    book_elsewhere(&world, &bus, "1C").await;
    answer_with(browser, ONE_OF_TWO).await;
    world.give_session("user").await;
    world.open(&format!("/user?vehicle={bus}&seat={bus}-1A&seat={bus}-1C")).await;

    seats_of_the_link_that_are_taken_are_named_and_dropped(&world, &bus).await;
    the_plan_says_whose_each_seat_is(browser).await;
    the_keyboard_and_the_mouse_choose_seats(browser, &bus).await;
    the_booking_is_confirmed_in_the_bar(browser, &bus).await;
    a_seat_that_is_only_requested_can_be_kept_without_the_other(browser, &bus).await;
    the_way_back_begins_with_the_arrival(browser, &bus).await;
    signing_out_stops_an_order_that_waits(&world).await;
}

async fn seats_of_the_link_that_are_taken_are_named_and_dropped(world: &World, bus: &str) {
    is_told(world, "Vous avez déjà réservé la place 1C.").await;
    yields(&world.browser, PROBLEM, WORDS, &["La place 1A vient d’être prise. Choisissez-en une autre."]).await;
    is_at(&world.browser, &format!("/user?vehicle={bus}")).await;
}

async fn the_plan_says_whose_each_seat_is(browser: &Browser) {
    let about =
        ["Alma → Amos", "Départ : Quai 3 · arrivée 06:15 le ven. 5 mai · Navettes du Fleuve", "6 places libres sur 8"];
    yields(browser, "#seats-title, .seats-about, [data-testid=seats-summary], [data-testid=has-left]", WORDS, &about)
        .await;
    shows(browser, "[aria-current] [data-testid=vehicle-seats]", &["6 places restantes"]).await;
    shows(browser, ".seats-legend li", &["libre", "choisie", "prise"]).await;

    let state =
        "`${one.children[1].textContent} ${one.children[2].textContent} ${one.style.gridRow}/${one.style.gridColumn}`";
    let (front, back) = (
        ["1A prise 1/1", "1B libre 1/2", "1C la vôtre 1/4", "1D libre 1/5"],
        ["2A libre 2/1", "2B libre 2/2", "2C libre 2/4", "2D libre 2/5"],
    );
    yields(browser, SEAT, state, &[front, back].concat()).await;
    shows(browser, ".seat:has(:disabled) .seat-label", &["1A", "1C"]).await;

    yields(browser, BAR, WORDS, &["jeu. 4 mai, 22:00 30,00 € par place", "Réserver", TERMS]).await;
    yields(browser, RESERVE, "one.ariaDisabled", &["true"]).await;
}

async fn the_keyboard_and_the_mouse_choose_seats(browser: &Browser, bus: &str) {
    const RIGHT: &str = "\u{e014}";
    const DOWN: &str = "\u{e015}";
    const TAB_STOP: &str = ".seat:has([tabindex='0']) .seat-label";
    shows(browser, TAB_STOP, &["1B"]).await;
    browser.run("document.querySelector('.seat [tabindex=\"0\"]').focus()").await;
    for (key, reached) in [(RIGHT, "1D"), (DOWN, "2D")] {
        browser.press(key).await;
        shows(browser, TAB_STOP, &[reached]).await;
    }

    browser.press(" ").await;
    yields(browser, BAR, WORDS, &["jeu. 4 mai, 22:00 30,00 €", "Réserver la place 2D", TERMS]).await;
    yields(browser, PROBLEM, WORDS, &[]).await;

    for label in ["2A", "1B", "2A"] {
        browser.click(&seat(bus, label)).await;
    }
    yields(browser, BAR, WORDS, &["jeu. 4 mai, 22:00 · 2 places 60,00 €", "Réserver les places 2D, 1B", TERMS]).await;
    yields(browser, ".seat:has(:checked) span", "one.textContent", &["1B", "choisie", "2D", "choisie"]).await;
    is_at(browser, &format!("/user?vehicle={bus}&seat={bus}-2D&seat={bus}-1B")).await;
}

async fn the_booking_is_confirmed_in_the_bar(browser: &Browser, bus: &str) {
    browser.click(RESERVE).await;

    let booked = format!("Les places 2D, 1B sont réservées 60,00 € · Référence {}", first_reference(browser).await);
    yields(browser, BAR, WORDS, &[&booked, "Voir mon billet", "Réserver le retour"]).await;
    yields(browser, "[data-testid=to-trips]", "one.getAttribute('href')", &[&format!("/trips?vehicle={bus}")]).await;
    shows(browser, "[data-testid=seats-summary]", &["4 places libres sur 8"]).await;
    yields(
        browser,
        "[data-testid=reservations] :is(.section-content > p, .trip-seat)",
        WORDS,
        &["Place 1B", "Place 1C", "Place 2D", "Tous mes voyages"],
    )
    .await;
    yields(browser, "[data-testid=notice], [data-testid=reserve-problem]", WORDS, &[]).await;
}

async fn a_seat_that_is_only_requested_can_be_kept_without_the_other(browser: &Browser, bus: &str) {
    turn(browser, "one of two").await;
    for label in ["2A", "2B"] {
        browser.click(&seat(bus, label)).await;
    }
    browser.click(RESERVE).await;

    let refusal = "Ce départ n’est plus proposé. Choisissez-en un autre.";
    yields(browser, PROBLEM, WORDS, &[refusal, "Garder la place 2A", "Annuler aussi la place 2A"]).await;
    browser.click("[data-testid=keep-booked]").await;
    yields(browser, PROBLEM, WORDS, &[]).await;
    shows(browser, &format!("{CONFIRMATION} b"), &["La place 2A est demandée, pas encore confirmée"]).await;
}

async fn the_way_back_begins_with_the_arrival(browser: &Browser, bus: &str) {
    browser.click("[data-testid=book-return]").await;

    is_at(browser, &format!("/user?from=Amos&to=Alma&day=2090-05-05&back={bus}")).await;
    leave_at(browser, &["06:15"]).await;
    browser.wait_for_element("#vehicles-title:focus").await;
}

async fn signing_out_stops_an_order_that_waits(world: &World) {
    let browser = &world.browser;
    browser.click(ROW).await;
    shows(browser, "[data-testid=seats-summary]", &["8 places libres sur 8"]).await;
    browser.click(SEAT).await;

    set_offline(browser, true).await;
    browser.click(RESERVE).await;
    shows(browser, ".reserve-wanted", &["Amos → Alma · 5 mai 2090, 06:15 · place 1A"]).await;
    shows(browser, &format!("{RESERVE}[aria-busy]"), &["Réservation en cours…"]).await;

    browser.click("[data-testid=logout]").await;
    browser.wait_for_text("[data-testid=notice]", "la place 1A n’est pas réservée").await;
}
