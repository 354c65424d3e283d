//! A user reserves seats while nodes fail. Afterwards, each reservation exists exactly once according to another
//! node.

pub mod departures;
pub mod histories;
pub mod outdated;
pub mod removals;
pub mod several_seats;
pub mod tickets;
pub mod trips;
pub mod visitors;

use reference_cluster::api::Writes;
use reference_cluster::harness::client::Client;
use reference_cluster::harness::cluster::ClusterOptions;
use reference_cluster::harness::proxy::Fault;

use serde_json::json;

use crate::booking::tickets::CONFIRMATION;
use crate::support::answers::{answer_with, turn};
use crate::support::browser::Look;
use crate::support::world::World;

const VEHICLE: &str = "[data-testid=vehicle]";
const FREE_SEAT: &str = "[data-testid=seat][data-available=true]";

/// Opens the first departure and selects its first free seat. Returns the id of the seat.
async fn choose_seat(world: &World) -> String {
    world.browser.click(VEHICLE).await;
    world.browser.wait_for_element(FREE_SEAT).await;
    let seat = world.browser.attribute(FREE_SEAT, "data-seat-id").await.expect("a free seat has an id");
    world.browser.click(FREE_SEAT).await;
    world.browser.wait_for("the seat is selected", "return location.search.includes('seat=')").await;
    seat
}

/// Selects the seat unless it is selected.
async fn select(world: &World, seat: &str) {
    let select =
        format!("const box = document.querySelector(\"[data-seat-id='{seat}'] input\"); if (!box.checked) box.click()");
    world.browser.run(&select).await;
}

/// Waits until the page displays the seat as reserved by the user.
async fn wait_until_mine(world: &World, seat: &str) {
    world.browser.wait_for_element(&format!("[data-seat-id='{seat}'][data-mine=true]")).await;
}

/// Reserves the seat for another user, whose client is returned.
async fn book_as_another_user(world: &World, seat: &str) -> Client {
    let client = world.cluster.client(0).unwrap().login_demo("user2").await.unwrap();
    let (vehicle, label) = seat.rsplit_once('-').expect("an id of vehicle and label");
    let wanted = client.wanted_seat(vehicle, label).await.unwrap();
    assert_eq!(client.book(&wanted, None).await.unwrap().status, 201);
    client
}

/// Reserves a seat while the nodes execute reservations but truncate their responses. The page waits for them.
async fn reserved_without_a_response() -> (World, String) {
    let options = ClusterOptions { with_proxies: true, ..ClusterOptions::default() };
    let world = World::with(options, Look::default()).await;
    world.log_in("user").await;
    world.wait_until_all_healthy().await;
    let seat = choose_seat(&world).await;
    for node in 0..3 {
        world.cluster.fault(node, Fault::StallMidBody).await.unwrap();
    }
    world.browser.run("document.querySelector('[data-testid=reserve]').click()").await;
    world.browser.wait_for_element("[data-testid=reserve-waits]:not([hidden])").await;
    (world, seat)
}

async fn let_the_nodes_respond(world: &World) {
    for node in 0..3 {
        world.cluster.clear(node).await.unwrap();
    }
}

/// Returns how often `account` has reserved `seat`, according to node `index`.
async fn times_held(world: &World, index: usize, account: &str, seat: &str) -> usize {
    let reservations = world.reservations_at(index, account).await;
    let committed = |status: &reference_cluster::wire::ReservationStatus| {
        *status == reference_cluster::wire::ReservationStatus::Committed
    };
    reservations.iter().filter(|one| one.seat_id == seat && committed(&one.status)).count()
}

#[tokio::test]
async fn a_seat_is_booked_shown_and_cancelled() {
    let world = World::start().await;
    world.log_in("user").await;
    let seat = choose_seat(&world).await;
    world.browser.click("[data-testid=reserve]").await;
    wait_until_mine(&world, &seat).await;
    world.browser.wait_for_element("[data-testid=reservation][data-status=COMMITTED]").await;
    assert_eq!(times_held(&world, 2, "user", &seat).await, 1);
    world.browser.click("[data-testid=reservation][data-status=COMMITTED] [data-testid=cancel]").await;
    world.browser.click("dialog[open] [data-testid=confirm-accept]").await;
    world.browser.wait_for_element("[data-testid=reservation][data-status=CANCELLED]").await;
    world.browser.wait_for_element(&format!("[data-seat-id='{seat}'][data-available=true]")).await;
    assert_eq!(times_held(&world, 1, "user", &seat).await, 0);
    assert_eq!(world.browser.count(&format!("{CONFIRMATION}, [data-mine=true]")).await, 0);
    world.browser.wait_for_element("[data-testid=reservation][data-status=CANCELLED]:focus").await;
    world.browser.run("document.querySelector('[data-testid=reservation] button').focus()").await;
    world.browser.click("[data-testid=reservation] button").await;
    world.browser.wait_for_element("#reservations-title:focus").await;
}

/// Reloads the page as if the request for the `wanted` reservation were in progress.
async fn reload_during(world: &World, wanted: &serde_json::Value) {
    let body = wanted.to_string();
    let interrupted = json!([{
        "user": wanted["userId"], "key": "k", "method": "POST", "path": "/reservations/", "body": body, "since_ms": 0
    }]);
    let keep = format!(
        "const writes = {interrupted}; writes[0].since_ms = Date.now(); \
         sessionStorage.setItem('vcube-raft.pending-writes', JSON.stringify(writes))"
    );
    world.browser.run(&keep).await;
    world.browser.reload().await;
}

#[tokio::test]
async fn a_seat_with_the_same_id_in_another_vehicle_is_not_taken_for_an_interrupted_booking() {
    let world = World::start().await;
    let client = world.cluster.client(0).expect("a client").login_demo("user").await.expect("the account signs in");
    let wanted = json!(client.wanted_seat("v-mtl-qc", "1A").await.expect("a seat"));
    let with_another = format!(
        "if (method !== 'GET' || !path.includes('reservations')) return;
         return {{json: [...await real(), {{...{wanted}, id: 'r-other', vehicleId: 'other', status: 'COMMITTED'}}]}};"
    );
    answer_with(&world.browser, &with_another).await;
    world.log_in("user").await;
    reload_during(&world, &wanted).await;
    world.browser.wait_for_text("[data-testid=notice][class*=ok]", "La place 1A est réservée").await;
    assert_eq!(times_held(&world, 1, "user", "v-mtl-qc-1A").await, 1);
}

#[tokio::test]
async fn a_booking_that_a_reload_interrupted_ends_in_one_sentence() {
    let world = World::start().await;
    world.log_in("user").await;
    world.wait_until_all_healthy().await;
    let client = world.cluster.client(0).expect("a client").login_demo("user").await.expect("the account signs in");
    let wanted = client.wanted_seat("v-mtl-qc", "1A").await.expect("a seat");
    client.book(&wanted, None).await.expect("an answer").success().expect("a reservation");
    reload_during(&world, &json!(wanted)).await;
    let booked = "La place 1A est réservée\u{a0}: Montréal → Québec.";
    world.browser.wait_for_text("[data-testid=notice][class*=ok]", booked).await;
    assert_eq!(world.browser.count("[data-testid=notice-action]").await, 0);
    assert_eq!(times_held(&world, 1, "user", "v-mtl-qc-1A").await, 1);
}

#[tokio::test]
async fn a_double_click_books_once() {
    let world = World::start().await;
    world.log_in("user").await;
    let seat = choose_seat(&world).await;
    world
        .browser
        .run("const b = document.querySelector('[data-testid=reserve]'); b.click(); b.click(); b.click();")
        .await;
    wait_until_mine(&world, &seat).await;
    assert_eq!(times_held(&world, 1, "user", &seat).await, 1);
    assert_eq!(world.browser.count("[data-testid=reservation]").await, 1);
}

#[tokio::test]
async fn a_booking_goes_on_when_the_leader_is_killed_under_it() {
    let world = World::start().await;
    world.log_in("user").await;
    world.wait_until_all_healthy().await;
    let seat = choose_seat(&world).await;
    let leader = world.cluster.leader().await.expect("a leader");
    // The node is killed while the request is in progress.
    world.browser.run("document.querySelector('[data-testid=reserve]').click()").await;
    world.cluster.kill(leader).unwrap();
    wait_until_mine(&world, &seat).await;
    let other = (leader + 1) % 3;
    world.cluster.wait_for_leader().await.unwrap();
    assert_eq!(times_held(&world, other, "user", &seat).await, 1);
}

#[tokio::test]
async fn a_booking_goes_on_when_the_leader_was_killed_before_it() {
    let world = World::start().await;
    world.log_in("user").await;
    world.wait_until_all_healthy().await;
    let seat = choose_seat(&world).await;
    let leader = world.cluster.leader().await.expect("a leader");
    world.cluster.kill(leader).unwrap();
    world.browser.click("[data-testid=reserve]").await;
    wait_until_mine(&world, &seat).await;
    world.cluster.restart(leader).await.unwrap();
    assert_eq!(times_held(&world, leader, "user", &seat).await, 1, "the restarted node has it too");
}

#[tokio::test]
async fn a_booking_goes_on_when_the_leader_hangs() {
    let world = World::start().await;
    world.log_in("user").await;
    world.wait_until_all_healthy().await;
    let seat = choose_seat(&world).await;
    let leader = world.cluster.leader().await.expect("a leader");
    world.cluster.pause(leader).unwrap();
    world.browser.click("[data-testid=reserve]").await;
    wait_until_mine(&world, &seat).await;
    world.cluster.resume(leader).unwrap();
    assert_eq!(times_held(&world, leader, "user", &seat).await, 1, "the resumed node has it too");
}

#[tokio::test]
async fn a_follower_that_only_hints_or_only_refuses_costs_no_booking_and_is_not_blamed() {
    for writes in [Writes::Hint, Writes::Legacy] {
        let options = ClusterOptions { writes, ..ClusterOptions::default() };
        let world = World::with(options, Look::default()).await;
        let leader = world.cluster.leader().await.expect("a leader");
        let follower = (leader + 1) % 3;
        world.log_in("user").await;
        world.wait_until_all_healthy().await;
        // The page would ask the leader first. Preferring the follower through a script changes this.
        world.browser.run_async(&format!("return await window.apiService.switchToNode({follower})")).await;
        let seat = choose_seat(&world).await;
        world.browser.click("[data-testid=reserve]").await;
        wait_until_mine(&world, &seat).await;
        assert_eq!(times_held(&world, follower, "user", &seat).await, 1, "{writes:?}");
        world.wait_until_all_healthy().await;
    }
}

#[tokio::test]
async fn a_seat_that_somebody_else_took_meanwhile_says_so_and_loses_nothing() {
    let world = World::start().await;
    world.log_in("user").await;
    let seat = choose_seat(&world).await;
    book_as_another_user(&world, &seat).await;
    world.browser.click("[data-testid=reserve]").await;
    let (_, label) = seat.rsplit_once('-').expect("an id of vehicle and label");
    world.browser.wait_for_text("[data-testid=reserve-problem]", label).await;
    world.browser.wait_for_element(&format!("[data-seat-id='{seat}'][data-available=false][data-mine=false]")).await;
    assert_eq!(times_held(&world, 1, "user", &seat).await, 0);
    assert_eq!(times_held(&world, 1, "user2", &seat).await, 1);
}

/// Regression test: after a reload, a leader that had been frozen listed the seat as free, and it could be booked again.
#[tokio::test]
async fn a_seat_that_the_traveller_holds_is_not_offered_although_a_node_lists_it_as_free() {
    let world = World::start().await;
    let outdated = "if (method !== 'GET' || !path.endsWith('/seats')) return;
                    return {json: (await real()).map(seat => ({...seat, available: true}))};";
    answer_with(&world.browser, outdated).await;
    world.log_in("user").await;
    let seat = choose_seat(&world).await;
    world.browser.click("[data-testid=reserve]").await;
    world.browser.wait_for("the seat is deselected", "return !location.search.includes('seat=')").await;

    world.browser.reload().await;
    wait_until_mine(&world, &seat).await;
    assert_eq!(world.browser.count(&format!("[data-seat-id='{seat}'][data-available=false] input:disabled")).await, 1);
}

#[tokio::test]
async fn a_seat_that_was_taken_meanwhile_is_deselected_even_if_it_becomes_free_again() {
    let world = World::start().await;
    world.log_in("user").await;
    let seat = choose_seat(&world).await;
    let client = book_as_another_user(&world, &seat).await;
    let (_, label) = seat.rsplit_once('-').expect("an id of vehicle and label");
    world.browser.wait_for_text("[data-testid=reserve-problem]", label).await;
    let taken = client.reservations().await.unwrap();
    client.put(&format!("/reservations/{}/cancel", taken[0].id), &()).await.unwrap().success().unwrap();
    world.browser.wait_for_element(&format!("[data-seat-id='{seat}'][data-available=true]")).await;
    assert!(!world.browser.address().await.contains("seat="));
    world.browser.wait_for_element("[data-testid=reserve][aria-disabled=true]").await;
}

/// Regression test: the second booking had the idempotency key of the first one, whose response the nodes repeated.
#[tokio::test]
async fn a_booking_whose_response_was_lost_ends_by_itself_and_can_be_cancelled_and_made_again() {
    let (world, seat) = reserved_without_a_response().await;
    let_the_nodes_respond(&world).await;
    wait_until_mine(&world, &seat).await;
    world.browser.wait_for_element(CONFIRMATION).await;
    assert_eq!(times_held(&world, 1, "user", &seat).await, 1);
    world.browser.click("[data-testid=reservation][data-status=COMMITTED] [data-testid=cancel]").await;
    world.browser.click("dialog[open] [data-testid=confirm-accept]").await;
    world.browser.wait_for_element(&format!("[data-seat-id='{seat}'][data-available=true]")).await;
    assert_eq!(times_held(&world, 1, "user", &seat).await, 0);
    select(&world, &seat).await;
    world.browser.click("[data-testid=reserve]:not([aria-disabled])").await;
    wait_until_mine(&world, &seat).await;
    assert_eq!(times_held(&world, 1, "user", &seat).await, 1);
}

/// Regression test: only a cancellation on the same page discarded the idempotency key.
#[tokio::test]
async fn a_seat_that_was_cancelled_in_another_tab_while_its_booking_waited_is_not_called_booked() {
    let (world, seat) = reserved_without_a_response().await;
    let other_tab = Client::new(world.cluster.node_url(0)).unwrap().login_demo("user").await.unwrap();
    let booked = other_tab.reservations().await.unwrap();
    other_tab.put(&format!("/reservations/{}/cancel", booked[0].id), &()).await.unwrap().success().unwrap();
    let_the_nodes_respond(&world).await;
    world.browser.wait_for_element("[data-testid=reserve]:not([aria-busy])").await;
    world.browser.wait_for_text("[data-testid=reserve-problem]", "puis annulée").await;
    assert_eq!(world.browser.count(&format!("[data-testid=notice][class*=ok], {CONFIRMATION}")).await, 0);
    select(&world, &seat).await;
    world.browser.click("[data-testid=reserve]:not([aria-disabled])").await;
    wait_until_mine(&world, &seat).await;
    assert_eq!(times_held(&world, 1, "user", &seat).await, 1);
}

#[tokio::test]
async fn a_booking_made_offline_waits_and_is_made_once_when_the_network_is_back() {
    let world = World::start().await;
    world.log_in("user").await;
    world.wait_until_all_healthy().await;
    let seat = choose_seat(&world).await;
    world.browser.devtools("Network.enable", json!({})).await;
    let network = async |offline: bool| {
        let conditions = json!({ "offline": offline, "latency": 0, "downloadThroughput": -1, "uploadThroughput": -1 });
        world.browser.devtools("Network.emulateNetworkConditions", conditions).await;
    };
    network(true).await;
    world.browser.run("document.querySelector('[data-testid=reserve]').click()").await;
    world.browser.wait_for_text("[data-testid=reserve-waits]:not([hidden])", "Vous êtes hors ligne").await;
    world.browser.wait_for_element(".banner").await;

    world.browser.click("[data-testid=stop-waiting]").await;
    world.browser.wait_for_text("[data-testid=reserve-problem]", "la place 1A n’est pas réservée").await;
    world.browser.wait_for_element("[data-testid=reserve-waits][hidden]").await;
    world.browser.click("[data-testid=reserve]").await;
    world.browser.wait_for_element("[data-testid=reserve-waits]:not([hidden])").await;

    // The booking goes on while another page is displayed, which has a line of its own in place of the banner.
    world.browser.click("[data-testid=to-reservations]").await;
    world.browser.wait_for_element("main[data-page=trips] [data-testid=connection-lost]").await;
    assert_eq!(world.browser.count(".banner").await, 0);
    world.browser.wait_for_text("[data-testid=reserve-waits]:not([hidden])", "Montréal → Québec").await;
    network(false).await;
    world.browser.wait_for_text("[data-testid=notice][class*=ok]", "est réservée").await;
    world.browser.wait_for_element("[data-testid=trip] [data-testid=reservation][data-status=COMMITTED]").await;
    assert_eq!(times_held(&world, 1, "user", &seat).await, 1);
}

/// A node that has failed counts as healthy only after it has been stable for seconds.
#[tokio::test]
async fn a_booking_that_waits_in_an_outage_is_sent_while_the_nodes_are_still_recovering() {
    const NOTES_THE_STATES: &str = "
        if (method !== 'POST' || path !== '/reservations/' || turn !== 'back') return;
        window.states ??= (await apiService.nodesHealthStatus()).nodes.map(node => node.state);";
    let world = World::with(ClusterOptions { nodes: 1, ..ClusterOptions::default() }, Look::default()).await;
    answer_with(&world.browser, NOTES_THE_STATES).await;
    world.log_in("user").await;
    let seat = choose_seat(&world).await;

    world.cluster.kill(0).unwrap();
    world.browser.run("document.querySelector('[data-testid=reserve]').click()").await;
    world.browser.wait_for_element("[data-testid=reserve-waits]:not([hidden])").await;
    world.browser.wait_for_element("[data-testid=connection-lost]").await;
    world.browser.wait_for_text("[data-testid=reserve-waits]", "Le service ne répond pas").await;

    turn(&world.browser, "back").await;
    world.cluster.restart(0).await.unwrap();
    wait_until_mine(&world, &seat).await;
    assert_eq!(world.browser.run("return window.states").await, json!(["recovering"]));
}

#[tokio::test]
async fn a_token_that_expires_under_a_booking_leads_back_to_the_seat_and_books_it_once() {
    let options = ClusterOptions { token_ttl_secs: Some(10), ..ClusterOptions::default() };
    let world = World::with(options, Look::default()).await;
    world.log_in("user").await;
    let seat = choose_seat(&world).await;
    // The button is pressed when the token has just become invalid, unless the page has noticed this before.
    world
        .browser
        .run_async(
            "const [, claims] = JSON.parse(sessionStorage.getItem('vcube.session')).token.split('.'); \
             const { exp } = JSON.parse(atob(claims.replaceAll('-', '+').replaceAll('_', '/'))); \
             while (Date.now() < (exp + 1) * 1000) await new Promise(done => setTimeout(done, 5)); \
             document.querySelector('[data-testid=reserve]')?.click()",
        )
        .await;
    world.browser.wait_for_element("main[data-page=login] [data-testid=session-over]:not([hidden])").await;
    world.fill_in_login("user").await;
    world.browser.click("[data-testid=login-submit]").await;
    world.browser.wait_for_element("main[data-page=user]").await;
    assert!(world.browser.address().await.contains("seat="), "the seat is still selected");
    assert_eq!(times_held(&world, 1, "user", &seat).await, 0);
    world.browser.click("[data-testid=reserve]").await;
    wait_until_mine(&world, &seat).await;
    assert_eq!(times_held(&world, 1, "user", &seat).await, 1);
}
