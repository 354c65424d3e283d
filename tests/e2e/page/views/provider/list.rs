//! The list of departures, their passengers, and the search.

use reference_cluster::harness::client::Client;
use serde_json::json;

use crate::provider::departures::{ACCEPT, ROW, wait_for_count};
use crate::provider::timetable::{
    DECLINE, EXPRESS, SHUTTLE, act, add, cancel, notice_says, query_is, reserve, timetable,
};
use crate::support::api::client;
use crate::support::display::{edit, expect, shows, yields};
use crate::support::world::World;

const PASSENGERS: &str = "[data-testid=reservation] :is(.passenger-seat, .client, .booked-departure)";
const FOUND: &str = ".found-passengers li";

#[tokio::test]
async fn a_provider_reads_the_departures_with_their_passengers_and_searches_both() {
    let (world, provider) = timetable(false).await;
    let (louis, maya) = (client(&world, "user").await, client(&world, "user2").await);
    let draft = add(&provider, json!({ "departureTime": "2091-01-05T10:00:00Z" })).await;
    add(&provider, json!({ "destination": "Gaspé", "departureTime": null, "price": null })).await;
    add(&provider, json!({ "destination": "Percé", "departureTime": "2090-04-30T07:00:00Z", "published": true })).await;

    reserve(&louis, "v-mtl-shk", "1D").await;
    reserve(&louis, "v-mtl-qc", "2B").await;
    cancel(&maya, &reserve(&maya, "v-mtl-qc", "1A").await).await;
    let latest = reserve(&louis, "v-mtl-qc", "1A").await;
    world.open("/provider").await;

    the_figures_leave_out_the_seats_of_drafts(&world).await;
    the_departures_stand_under_their_days(&world).await;
    the_latest_reservations_come_first(&world, &latest["createdAt"].as_str().unwrap()[11..16]).await;
    a_departure_opens_to_its_passengers_and_seats(&world).await;
    a_reservation_is_cancelled_after_a_question(&world).await;
    the_search_finds_passengers_and_departures(&world).await;
    a_day_and_the_past_narrow_the_list(&world).await;
    new_reservations_follow_the_counts(&world, &maya, &draft).await;
}

async fn the_figures_leave_out_the_seats_of_drafts(world: &World) {
    let figures = ["Départs 6", "Publiés 4", "Total des places 40", "Places réservées 3", "Occupation 7,5 %"];
    shows(&world.browser, "[data-testid=provider-figures] .figure", &figures).await;
}

async fn the_departures_stand_under_their_days(world: &World) {
    let days = [
        "Aujourd’hui · lundi 1 mai",
        "Demain · mardi 2 mai",
        "Vendredi 5 janvier 2091",
        "Sans date",
        "Passés · dimanche 30 avril",
    ];
    shows(&world.browser, ".fleet-day", &days).await;

    let rows = [
        "08:30 Montréal → Québec Express 20 · Prevost H3-45 · FLV 020 Passagers publié 2 prises sur 8 34,50 € Modifier",
        "12:00 Montréal → Sherbrooke Navette 10 · Ford Transit · FLV 010 Passagers publié 1 prise sur 4 22,00 € Modifier",
        "09:00 Québec → Montréal Express 40 · Prevost X3-45 · FLV 040 Passagers publié 0 prise sur 24 34,50 € Modifier",
        "10:00 Alma → Amos Bus Passagers non publié 0 prise sur 4 20,00 € Publier",
        "– Alma → Gaspé Bus Passagers non publié 0 prise sur 4 Publier",
        "07:00 Alma → Percé Bus Passagers publié 0 prise sur 4 20,00 € Dupliquer",
    ];
    shows(&world.browser, ".fleet-row", &rows).await;
    yields(&world.browser, &format!("{ROW} .share-bar path"), "one.getAttribute('d')", &["M0 0H25V8H0Z"]).await;
    let label = format!("Modifier\u{a0}: {EXPRESS}");
    let labels = format!("elements('{ROW} [data-testid=edit]').map(one => one.ariaLabel)");
    expect(&world.browser, &labels, json!([label])).await;
    shows(&world.browser, ".fleet-empty, .fleet-pages, .fleet-drafts, .found-passengers, main .section-note", &[])
        .await;
}

async fn the_latest_reservations_come_first(world: &World, time: &str) {
    let (express, shuttle) = ("Montréal → Québec · 1 mai 2090, 08:30", "Montréal → Sherbrooke · 1 mai 2090, 12:00");
    let latest = [
        ["1A", "Louis Bouchard TG6YEH", express],
        ["1A annulée", "Maya Côté G7D7A8", express],
        ["2B", "Louis Bouchard TG6YEH", express],
        ["1D", "Louis Bouchard 436NPA", shuttle],
    ];
    shows(&world.browser, PASSENGERS, latest.as_flattened()).await;
    shows(
        &world.browser,
        ".passengers thead th",
        &["Place", "Passager", "Téléphone", "Départ", "Réservée le", "Actions"],
    )
    .await;
    world.browser.wait_for_text(".booked-on", time).await;
    yields(&world.browser, "tr:first-child [data-testid=passenger-phone] a", "one.href", &["tel:+14185550100"]).await;
    shows(&world.browser, "[data-testid=cancel]", &["Annuler"; 3]).await;
}

async fn a_departure_opens_to_its_passengers_and_seats(world: &World) {
    world.browser.click("a.booked-departure").await;
    query_is(world, "?vehicle=v-mtl-qc").await;
    shows(&world.browser, ".on-board h2", &[&format!("Passagers : {EXPRESS}"), &format!("Places : {EXPRESS}")]).await;
    let by_seat = ["1A", "Louis Bouchard TG6YEH", "2B", "Louis Bouchard TG6YEH", "1A annulée", "Maya Côté G7D7A8"];
    shows(&world.browser, PASSENGERS, &by_seat).await;
    shows(&world.browser, ".to-tick", &["1A", "2B"]).await;
    shows(
        &world.browser,
        ".passengers-tools button, [data-testid=seats-summary]",
        &["Imprimer", "6 places libres sur 8"],
    )
    .await;
    let printed = ["2 passagers", "Imprimé le 1 mai 2090"];
    yields(&world.browser, ".passengers-count, .printed-at", "one.textContent.split(',')[0]", &printed).await;
    yields(&world.browser, "[data-testid=show-seats][aria-expanded=true]", "one.id", &["open-v-mtl-qc"]).await;

    shows(&world.browser, ".seat button:enabled", &["1A prise", "2B prise"]).await;
    yields(&world.browser, "[data-seat-id=v-mtl-qc-2A]", "[one.style.gridRow, one.style.gridColumn]", &["2", "1"])
        .await;
    world.browser.click("[data-seat-id=v-mtl-qc-1A] button").await;
    shows(&world.browser, "[data-testid=seat-passenger]", &["1A : Louis Bouchard · +1 418 555 0100 · TG6YEH"]).await;
    shows(&world.browser, ".seat [aria-pressed=true]", &["1A prise"]).await;
}

async fn a_reservation_is_cancelled_after_a_question(world: &World) {
    world.browser.click("[data-testid=cancel]").await;
    let title = format!("Annuler la réservation de la place 1A ({EXPRESS}) ?");
    shows(
        &world.browser,
        "dialog[open] :is(h2, bdi, button)",
        &[&title, "Louis Bouchard", "Conserver", "Annuler la réservation"],
    )
    .await;
    world.browser.click(DECLINE).await;

    world.browser.click("[data-testid=cancel][aria-label*='place 2B']").await;
    world.browser.click(ACCEPT).await;
    notice_says(world, &format!("La réservation de la place 2B ({EXPRESS}) a été annulée.")).await;
    let counts = format!("{ROW} :is(.occupancy, [data-testid=seats-summary])");
    shows(&world.browser, &counts, &["1 prise sur 8", "7 places libres sur 8"]).await;

    world.browser.click("[data-testid=close-seats]").await;
    query_is(world, "").await;
    world.browser.wait_for_element("#open-v-mtl-qc:focus").await;
}

async fn the_search_finds_passengers_and_departures(world: &World) {
    edit(&world.browser, "departure-search", "5550100").await;
    let on_shuttle = format!("Louis Bouchard · {SHUTTLE} 436NPA · 1D · +1 418 555 0100");
    let found = [
        &format!("Louis Bouchard · {EXPRESS} TG6YEH · 1A · +1 418 555 0100"),
        &on_shuttle,
        &format!("Maya Côté · {EXPRESS} G7D7A8 · +1 418 555 0100 · réservation annulée"),
    ];
    shows(&world.browser, FOUND, &found.map(String::as_str)).await;
    let spoken = "[data-testid=vehicles] [role=status], .fleet-empty, .found-note:not(:empty)";
    shows(&world.browser, spoken, &["0 départ trouvé, 3 billets trouvés"]).await;

    edit(&world.browser, "departure-day", "2090-05-02").await;
    query_is(world, "?q=5550100&day=2090-05-02").await;
    shows(
        &world.browser,
        spoken,
        &["0 départ trouvé", "Aucun départ ni passager ne correspond. Voir tous les départs"],
    )
    .await;
}

async fn a_day_and_the_past_narrow_the_list(world: &World) {
    edit(&world.browser, "departure-search", "").await;
    shows(&world.browser, ".fleet-row strong", &["Québec → Montréal"]).await;
    edit(&world.browser, "departure-day", "").await;
    query_is(world, "").await;

    world.browser.click("[data-testid=departures-past]").await;
    shows(&world.browser, ".fleet-period [aria-pressed=true], .fleet-row strong", &["Passés", "Alma → Percé"]).await;
    world.browser.back().await;
    shows(&world.browser, ".fleet-period [aria-pressed=true]", &["Tous"]).await;
}

/// Publishing a draft requests the counts at once.
async fn new_reservations_follow_the_counts(world: &World, user: &Client, draft: &str) {
    for _ in 0..18 {
        user.book_any("v-qc-mtl").await.unwrap();
    }
    act(world, draft, "publish").await;
    shows(&world.browser, "[data-testid=show-more]", &["Afficher plus (encore 2)"]).await;

    world.browser.click("[data-testid=show-more]").await;
    wait_for_count(world, "[data-testid=reservation]", 22).await;
}
