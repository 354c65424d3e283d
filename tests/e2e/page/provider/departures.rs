//! The provider's list of departures, calling one off, changes that concern passengers, and repeating.

use reference_cluster::harness::client::Client;
use reference_cluster::harness::cluster::ClusterOptions;
use reference_cluster::wire::ReservationStatus;
use serde_json::{Value, json};

use crate::interface::accessibility::{axe, check};
use crate::support::answers::{answer_with, turn};
use crate::support::api::{VEHICLES, client, list};
use crate::support::browser::{Look, js};
use crate::support::world::World;

pub const ROW: &str = "[data-testid=vehicle][data-vehicle-id=v-mtl-qc]";
pub const ACCEPT: &str = "dialog[open] [data-testid=confirm-accept]";
const ENTER: &str = "\u{e007}";

pub async fn one_node(older: bool) -> World {
    World::with(ClusterOptions { nodes: 1, older, ..ClusterOptions::default() }, Look::default()).await
}

/// Books seats of the departure in [`ROW`].
pub async fn book(user: &Client, labels: &[&str]) {
    for label in labels {
        let seat = json!({
            "userId": "user", "providerId": "provider", "vehicleId": "v-mtl-qc", "seatId": format!("v-mtl-qc-{label}")
        });
        user.post("/reservations/", &seat).await.unwrap().success().unwrap();
    }
}

/// Creates a departure from Alma, and returns its id.
async fn create(provider: &Client, to: &str, leaves: &str) -> String {
    let fields = json!({
        "name": "Bus", "capacity": 4, "published": true, "departure": "Alma", "destination": to, "departureTime": leaves
    });
    let made = provider.post(VEHICLES, &fields).await.unwrap().success().unwrap().value();
    made["id"].as_str().unwrap().to_owned()
}

pub async fn wait_for_count(world: &World, css: &str, count: usize) {
    let script = format!("return document.querySelectorAll({}).length === {count}", js(css));
    world.browser.wait_for(&format!("{count} of {css}"), &script).await;
}

#[tokio::test]
async fn departures_come_a_page_at_a_time_and_a_search_and_a_link_find_any_of_them() {
    let world = one_node(false).await;
    let (browser, provider) = (&world.browser, client(&world, "provider").await);
    let past = create(&provider, "Trois-Rivières", "2020-05-04T12:00:00Z").await;
    let mut last = String::new();
    for day in 1..=20 {
        last = create(&provider, "Amos", &format!("2090-05-{day:02}T12:00:00Z")).await;
    }
    let row = |id: &str| format!("[data-testid=vehicle][data-vehicle-id='{id}']");
    world.log_in("provider").await;
    wait_for_count(&world, "[data-testid=vehicle]", 20).await;
    browser.wait_for_element(&format!("{ROW}:first-child")).await;
    browser.click("[data-testid=page-next]").await;
    browser.wait_for_text("[data-testid=page-range]", "21–24 sur 24").await;
    browser.wait_for_text(&format!("{}:last-child h3", row(&past)), "lundi 4 mai 2020").await;

    browser.type_into("[data-testid=departure-search]", "rivieres alma").await;
    browser.wait_for("the search in the URL", "return location.search === '?q=rivieres%20alma'").await;
    browser.reload().await;
    browser.wait_for_element(&format!("{}:only-child", row(&past))).await;
    browser.type_into("[data-testid=departure-search]", "x").await;
    browser.click("[data-testid=no-match] a").await;
    browser.wait_for("an empty search", "return !document.getElementById('departure-search').value").await;
    browser.click("[data-testid=departures-past]").await;
    browser.wait_for_element(&format!("{}:only-child", row(&past))).await;

    world.open(&format!("/provider?vehicle={last}")).await;
    wait_for_count(&world, &format!("{} [data-testid=seat]", row(&last)), 4).await;
    browser.wait_for_element(&format!("{} [data-testid=show-seats]:focus", row(&last))).await;
    browser.press(ENTER).await;
    browser.wait_for("the same page, closed", "return location.search === '?page=2'").await;
    world.open("/provider?vehicle=nothing").await;
    browser.wait_for_text("[data-testid=vehicles]", "Ce départ n’existe plus").await;
}

#[tokio::test]
async fn a_departure_with_passengers_is_called_off_in_place_of_being_deleted_although_the_response_is_lost() {
    const LOSES_THE_RESPONSE: &str = "
        if (!path.endsWith('/unpublish') || window.hasLost) return;
        window.hasLost = await real();
        throw new TypeError('Failed to fetch');";
    let world = one_node(false).await;
    let (browser, user) = (&world.browser, client(&world, "user").await);
    answer_with(browser, LOSES_THE_RESPONSE).await;
    book(&user, &["1A"]).await;
    world.log_in("provider").await;
    browser.click(&format!("{ROW} [data-testid=show-seats]")).await;
    wait_for_count(&world, &format!("{ROW} tbody tr"), 1).await;
    book(&user, &["2B"]).await;
    wait_for_count(&world, &format!("{ROW} tbody tr"), 2).await;
    browser.wait_for_element("[data-seat-id=v-mtl-qc-2B][data-available=false]").await;

    browser.choose(&format!("{ROW} [data-testid=delete]")).await;
    browser.wait_for_text(ACCEPT, "Annuler le départ").await;
    browser.wait_for_text("dialog[open]", "2 passagers").await;
    browser.click(ACCEPT).await;
    browser.wait_for_element("#call-off-reason[aria-invalid=true]:focus").await;
    check(browser, &axe(), "passengers, and the question before a departure is called off").await;
    browser.type_into("#call-off-reason", &format!("Tempête de neige{ENTER}")).await;
    browser.wait_for_text("[data-testid=notice][class*=ok]", "(Express 20) est annulé").await;
    wait_for_count(&world, &format!("{ROW}[data-called-off=true] [data-status=CANCELLED]"), 2).await;
    let tickets = list(&user, "/reservations/byUser/user").await;
    let reasons: Vec<&Value> = tickets.iter().map(|ticket| &ticket["calledOff"]["reason"]).collect();
    assert_eq!(reasons, ["Tempête de neige"; 2]);
    assert_eq!(browser.count(&format!("{ROW} [data-testid=publish]")).await, 0, "it cannot be undone");
    browser.choose(&format!("{ROW} [data-testid=delete]")).await;
    browser.wait_for_text(ACCEPT, "Supprimer le départ").await;
}

#[tokio::test]
async fn a_departure_is_called_off_although_the_leader_is_killed_under_it() {
    let world = World::start().await;
    book(&client(&world, "user").await, &["1A", "1B"]).await;
    world.log_in("provider").await;
    world.wait_until_all_healthy().await;
    world.browser.choose(&format!("{ROW} [data-testid=call-off]")).await;
    world.browser.wait_for_element("#call-off-reason:focus").await;
    world.browser.type_into("#call-off-reason", "Panne").await;
    let leader = world.cluster.leader().await.expect("a leader");
    world.cluster.kill(leader).unwrap();
    world.browser.click(ACCEPT).await;
    world.browser.wait_for_element(&format!("{ROW}[data-called-off=true] [data-testid=show-seats]:focus")).await;
    world.browser.wait_for_text("[data-testid=notice][class*=ok]", "en lisent le motif sur leur billet").await;
    let seats = world.reservations_at((leader + 1) % 3, "user").await;
    assert_eq!(seats.iter().map(|seat| seat.status).collect::<Vec<_>>(), [ReservationStatus::Cancelled; 2]);
}

#[tokio::test]
async fn a_backend_that_only_ends_the_sale_has_its_seats_cancelled_one_by_one_also_after_a_reload() {
    const DROPS_THE_REASON: &str = "{
        const send = window.fetch;
        window.fetch = (request, ...rest) => send(request.url?.endsWith('/unpublish') ? new Request(request, {body: '{}'}) : request, ...rest);
    }";
    const STALLS_AFTER_ONE: &str = "
        if (turn !== 'stalls' || !path.endsWith('/cancel')) return;
        if (window.hasCancelled) await new Promise(() => {});
        window.hasCancelled = true;";
    let world = one_node(false).await;
    let (browser, user) = (&world.browser, client(&world, "user").await);
    browser.before_every_page(DROPS_THE_REASON).await;
    answer_with(browser, STALLS_AFTER_ONE).await;
    book(&user, &["1A", "1B", "1C"]).await;
    world.log_in("provider").await;
    turn(browser, "stalls").await;
    browser.choose(&format!("{ROW} [data-testid=call-off]")).await;
    browser.wait_for_element("#call-off-reason:focus").await;
    browser.type_into("#call-off-reason", &format!("Panne{ENTER}")).await;
    browser.wait_for_text(&format!("{ROW} [data-testid=call-off-note]"), "1 sur 3").await;
    turn(browser, "").await;
    browser.reload().await;
    browser.wait_for_text("[data-testid=call-off-note]", "2 places sont encore réservées").await;
    browser.click("[data-testid=call-off-finish]").await;
    browser.wait_for_text("[data-testid=notice]", "ne transmet pas le motif").await;
    browser.wait_for_text(&format!("{ROW}[data-published=false] [data-testid=occupancy]"), "0 prise").await;
    assert_eq!(browser.count("[data-testid=call-off-note]").await, 0);
}

#[tokio::test]
async fn without_counts_a_new_passenger_appears_at_the_open_row_and_no_reason_is_promised_to_arrive() {
    let world = one_node(true).await;
    let (browser, user) = (&world.browser, client(&world, "user").await);
    world.log_in("provider").await;
    browser.click(&format!("{ROW} [data-testid=show-seats]")).await;
    browser.wait_for_element(&format!("{ROW} [data-testid=reservations][data-state=ready]")).await;
    book(&user, &["2B"]).await;
    browser.wait_for_text(&format!("{ROW} tbody tr"), "2B").await;
    browser.wait_for_text(&format!("{ROW} [data-testid=occupancy]"), "1 prise").await;
    browser.choose(&format!("{ROW} [data-testid=call-off]")).await;
    browser.wait_for_text("dialog[open]", "Prévenez-les vous-même").await;
    browser.type_into("#call-off-reason", &format!("Panne{ENTER}")).await;
    let note = format!("{ROW} [data-testid=call-off-note][data-running=false]");
    browser.wait_for_text(&note, "1 place est encore réservée").await;
    browser.wait_for_element(&format!("{note} [data-testid=call-off-finish][hidden]")).await;
    browser.wait_for_element(&format!("{ROW}[data-published=false]:not(:has([data-testid=call-off]))")).await;
}

/// Regression test: a departure that was repeated twice over the same weeks was on sale twice.
#[tokio::test]
async fn repeating_skips_and_names_the_days_that_exist_also_after_an_interruption() {
    const FAILS_AFTER_THE_SECOND: &str = "
        if (turn !== 'fails' || method !== 'POST' || (window.made = (window.made ?? 0) + 1) < 2) return;
        await real();
        return {status: 400, json: {message: 'No.'}};";
    let world = one_node(false).await;
    let (browser, provider) = (&world.browser, client(&world, "provider").await);
    answer_with(browser, FAILS_AFTER_THE_SECOND).await;
    let first = create(&provider, "Amos", "2090-05-01T12:00:00Z").await;
    world.give_session("provider").await;
    world.open(&format!("/provider?repeat={first}")).await;
    browser.wait_for_text("[data-testid=repeat-save]", "Créer 4 départs").await;
    turn(browser, "fails").await;
    browser.click("[data-testid=repeat-save]").await;
    browser.wait_for_text("[data-testid=repeat-summary]", "lundi 8 mai, lundi 15 mai").await;
    turn(browser, "").await;
    create(&provider, "Amos", "2090-05-22T12:00:00Z").await;
    browser.click("[data-testid=repeat-save]").await;
    browser.wait_for_text("[data-testid=notice][class*=ok]", "lundi 22 mai").await;
    let all = list(&provider, VEHICLES).await;
    let mut days: Vec<&str> =
        all.iter().filter_map(|bus| bus["departureTime"].as_str()?.strip_prefix("2090-05-")).collect();
    days.sort_unstable();
    assert_eq!(days.iter().map(|day| &day[..2]).collect::<Vec<_>>(), ["01", "08", "15", "22", "29"]);
}
