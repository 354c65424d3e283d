//! What the pages of a traveller do by themselves before an older backend.

use serde_json::json;

use super::{PROBLEM, RESERVE, WITHDRAWN, offer, without_departures};
use crate::booking::tickets::{CONFIRMATION, change_departure};
use crate::support::api::client;
use crate::support::display::{WORDS, shows, yields};
use crate::support::world::World;

#[tokio::test]
async fn before_an_older_backend_the_page_counts_seats_compares_terms_and_remembers_them_itself() {
    let world = without_departures(true).await;
    let browser = &world.browser;
    world.give_session("user").await;
    world.open("/user").await;
    let nothing = [
        "Aucun départ disponible pour l’instant. La liste se met à jour automatiquement.",
        "Vous n’avez aucun voyage à venir.",
        "Tous mes voyages",
    ];
    yields(browser, ".section-content > p", WORDS, &nothing).await;

    let bus = offer(&world, ("Alma", "Amos"), "2090-05-04T08:30:00Z", json!({ "capacity": 4 })).await;
    let other = offer(&world, ("Alma", "Baie"), "2090-05-05T10:00:00Z", json!({ "price": 10 })).await;
    let wanted =
        json!({ "userId": "user", "providerId": "provider", "vehicleId": other, "seatId": format!("{other}-2C") });
    client(&world, "user").await.post("/reservations/", &wanted).await.unwrap().success().unwrap();
    world.open_and_settle(&format!("/user?vehicle={bus}&seat={bus}-1B&sort=free")).await;

    new_terms_are_named_before_anything_is_booked(&world, &bus).await;
    shows(browser, "[data-testid=vehicle-seats]", &["7 places restantes", "3 places restantes"]).await;
    tickets_are_put_together_from_the_lists(&world, &bus, &other).await;
}

async fn new_terms_are_named_before_anything_is_booked(world: &World, bus: &str) {
    let browser = &world.browser;
    shows(browser, "[data-testid=total]", &["30,00 €"]).await;
    change_departure(world, bus, json!({ "price": 45, "departureTime": "2090-05-04T09:00:00Z" })).await;
    browser.click(RESERVE).await;

    let changed = "Ce départ vient de changer : la place 1B n’est pas réservée. Désormais : 09:00 au lieu de 08:30 ; \
                   45,00 € au lieu de 30,00 €. Réservez à nouveau si cela vous convient.";
    yields(browser, PROBLEM, WORDS, &[changed]).await;
    yields(
        browser,
        "[data-testid=total], [aria-current] :is(time, .departure-price)",
        WORDS,
        &["09:00", "45,00 €", "45,00 €"],
    )
    .await;

    browser.click(RESERVE).await;
    shows(browser, &format!("{CONFIRMATION} b"), &["La place 1B est réservée"]).await;
    yields(browser, PROBLEM, WORDS, &[]).await;
    shows(browser, ".trip-seat", &["Place 1B", "Place 2C"]).await;
}

async fn tickets_are_put_together_from_the_lists(world: &World, bus: &str, other: &str) {
    let browser = &world.browser;
    change_departure(world, bus, json!({ "price": 99, "departureTime": "2090-05-03T09:00:00Z" })).await;
    change_departure(world, other, json!({ "published": false })).await;
    world.open("/trips").await;

    let tickets = [
        WITHDRAWN,
        "Alma → Baie",
        "Vendredi 5 mai 2090",
        "Place 2C",
        "10,00 € au tarif actuel",
        "Nouvel horaire : mercredi 3 mai 2090 à 09:00, au lieu de jeudi 4 mai 2090 à 09:00.",
        "Alma → Amos",
        "Mercredi 3 mai 2090 auparavant jeudi 4 mai 2090",
        "Place 1B",
        "45,00 €",
    ];
    let lines = ".trip-news p:first-of-type, .trip-route, .trip-day, .trip-seat, [data-testid=trip-price]";
    yields(browser, lines, WORDS, &tickets).await;
    yields(browser, ".trip-boarding + .trip-about", WORDS, &["Navettes du Fleuve"; 2]).await;
}
