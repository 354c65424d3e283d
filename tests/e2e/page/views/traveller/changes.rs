//! What a company has changed or cancelled.

use serde_json::json;

use super::{FIRST_TRIP, WITHDRAWN, may, offer, path_of, without_departures};
use crate::booking::tickets::{book_elsewhere, change_departure};
use crate::support::api::client;
use crate::support::browser::Browser;
use crate::support::display::{WORDS, shows, yields};

const TRIP: &str = "[data-testid=trip]";
const ALERT: &str = "[data-testid=trip-alert]";
const MOVED: &str = "Nouvel horaire : 09:00, au lieu de 08:30. Trajet : Alma → Lévis au lieu de Alma → Amos. \
                     Embarquement : Quai 9 au lieu de Quai 3. Arrivée : 12:00 au lieu de 11:00.";

#[tokio::test]
async fn what_a_company_changes_or_cancels_is_said_above_the_search_and_on_the_ticket_until_it_is_seen() {
    let world = without_departures(false).await;
    let browser = &world.browser;
    let (mut buses, mut reservations) = (Vec::new(), Vec::new());
    for (day, to) in (4..).zip(["Amos", "Baie", "Caplan", "Dorval", "Eastman"]) {
        let fields = json!({ "arrivalTime": may(day, "11:00"), "boardingPoint": "Quai 3" });
        let bus = offer(&world, ("Alma", to), &may(day, "08:30"), fields).await;
        reservations.push(book_elsewhere(&world, &bus, "1A").await);
        buses.push(bus);
    }
    book_elsewhere(&world, &buses[1], "1B").await;

    let provider = client(&world, "provider").await;
    let moved = json!({ "departureTime": may(4, "09:00"), "arrivalTime": may(4, "12:00"), "destination": "Lévis",
                        "boardingPoint": "Quai 9" });
    change_departure(&world, &buses[0], moved).await;
    for id in [&reservations[1], &reservations[4]] {
        provider.put(&format!("/reservations/{id}/cancel"), &()).await.unwrap().success().unwrap();
    }
    let call_off = json!({ "callOff": { "reason": "Neige" } });
    provider.post(&format!("{}/unpublish", path_of(&buses[2])), &call_off).await.unwrap().success().unwrap();
    provider.delete(&path_of(&buses[2])).await.unwrap().success().unwrap();
    provider.post(&format!("{}/unpublish", path_of(&buses[3])), &()).await.unwrap().success().unwrap();
    world.give_session("user").await;
    world.open(&format!("/user?vehicle={}", buses[2])).await;

    shows(browser, "[data-testid=seats-summary]", &["Ce départ n’est plus proposé. Choisissez-en un autre."]).await;
    yields(browser, ".bus, .reserve-bar", WORDS, &[]).await;
    each_trip_has_an_alert_and_the_disrupted_ones_are_first(browser).await;
    an_alert_that_is_seen_goes_and_its_trip_steps_back(browser).await;
    the_ticket_strikes_out_what_was_booked(browser).await;
}

async fn each_trip_has_an_alert_and_the_disrupted_ones_are_first(browser: &Browser) {
    let alerts = [
        ["Alma → Dorval · dimanche 7 mai 2090 à 08:30", WITHDRAWN],
        ["Alma → Caplan · samedi 6 mai 2090 à 08:30", "Départ annulé par la compagnie. Motif : Neige"],
        ["Alma → Eastman · lundi 8 mai 2090 à 08:30", "Réservation annulée par la compagnie."],
        ["Alma → Lévis · jeudi 4 mai 2090 à 09:00", MOVED],
        ["Alma → Baie · vendredi 5 mai 2090 à 08:30", "La place 1A n’est plus réservée."],
    ];
    yields(browser, &format!("{ALERT} p"), WORDS, alerts.as_flattened()).await;
    shows(browser, &format!("{ALERT}.trip-off strong"), &[alerts[1][0], alerts[2][0]]).await;

    let next_three_and_last_booked = ["Alma → Dorval", "Alma → Caplan", "Alma → Eastman", "Alma → Baie"];
    shows(browser, ".trip-route", &next_three_and_last_booked).await;
}

async fn an_alert_that_is_seen_goes_and_its_trip_steps_back(browser: &Browser) {
    let destinations = "one.textContent.split(' ')[2]";
    browser.click(&format!("{ALERT}:nth-child(2) button")).await;
    yields(browser, &format!("{ALERT} strong"), destinations, &["Dorval", "Eastman", "Lévis", "Baie"]).await;
    browser.click(&format!("{ALERT}:first-child button")).await;
    yields(browser, &format!("{ALERT} strong"), destinations, &["Eastman", "Lévis", "Baie"]).await;

    browser.click(&format!("{ALERT}:nth-child(2) a")).await;
    let order = ["Lévis", "Dorval", "Eastman", "Baie", "Caplan"];
    yields(browser, "main[data-page=trips] .trip-route", destinations, &order).await;
}

async fn the_ticket_strikes_out_what_was_booked(browser: &Browser) {
    let moved = [
        "Alma → Lévis auparavant Alma → Amos",
        "Jeudi 4 mai 2090",
        "09:00 auparavant 08:30 arrivée 12:00 auparavant 11:00",
        "Départ : Quai 9 auparavant Quai 3",
    ];
    yields(browser, &format!("{FIRST_TRIP} :is(h3, .trip-day, .trip-when, .trip-boarding)"), WORDS, &moved).await;

    let contact = "Contact : +1 418 555 0100";
    let news = [
        &format!("{MOVED} J’ai vu"),
        &format!("{WITHDRAWN} {contact}"),
        &format!("Réservation annulée par la compagnie. {contact}"),
        "La place 1A n’est plus réservée. J’ai vu",
        &format!("Départ annulé par la compagnie. Motif : Neige {contact}"),
    ];
    yields(browser, ".trip-news", WORDS, &news).await;
    shows(browser, ".trip-off strong", &["Réservation annulée par la compagnie.", "Départ annulé par la compagnie."])
        .await;
    yields(browser, &format!("{TRIP} .badge"), WORDS, &["annulée", "annulée par la compagnie", "annulée"]).await;
    yields(browser, "[data-testid=trip-contact]", WORDS, &["+1 418 555 0100"; 5]).await;

    browser.click("[data-testid=trip-seen]").await;
    yields(browser, ".trip-news", WORDS, &news[1..]).await;
}
