//! A ticket on the screen, on paper and in a calendar, and its cancellation.

use serde_json::json;

use super::{FIRST_TRIP, TERMS, first_reference, may, offer, without_departures};
use crate::booking::removals::is_told;
use crate::booking::tickets::{book_elsewhere, change_departure};
use crate::support::api::client;
use crate::support::browser::Browser;
use crate::support::display::{WORDS, shows, yields};
use crate::support::world::World;

/// Every line and every button of the first card.
const CARD: &str =
    "[data-testid=trips] .section-content > .trips > :first-child :is(h3, p, li, [data-testid=more-seats])";

/// Saves the first trip for a calendar. Returns the lines of its event, without those that depend on the present time.
async fn calendar_entry(browser: &Browser) -> Vec<String> {
    browser.run("URL.createObjectURL = file => { window.file = file; return 'blob:x'; }").await;
    browser.click(&format!("{FIRST_TRIP} [data-testid=trip-calendar]")).await;

    let file = browser.run_async("return await window.file.text()").await;
    let file = file.as_str().unwrap().replace("\r\n ", "").replace('\u{a0}', " ");
    let event = file.lines().skip_while(|line| !line.starts_with("UID")).take_while(|line| *line != "END:VEVENT");
    event.filter(|line| !line.starts_with("DTSTAMP") && !line.starts_with("SEQUENCE")).map(str::to_owned).collect()
}

#[tokio::test]
async fn a_ticket_has_all_about_its_trip_on_the_screen_on_paper_and_in_a_calendar() {
    let world = without_departures(false).await;
    let browser = &world.browser;
    let described = json!({ "arrivalTime": may(5, "06:15"), "boardingPoint": "Quai 3",
                            "make": "Setra", "model": "S 515", "licensePlate": "AB-123" });
    let bus = offer(&world, ("Alma", "Amos"), &may(4, "22:00"), described).await;
    for label in ["2B", "1A"] {
        book_elsewhere(&world, &bus, label).await;
    }
    change_departure(&world, &bus, json!({ "price": 99 })).await;

    for (to, left) in [("Baie", "2020-05-04T10:00:00Z"), ("Caplan", "2021-06-01T10:00:00Z")] {
        let past = offer(&world, ("Alma", to), &may(1, "12:00"), json!({})).await;
        book_elsewhere(&world, &past, "1D").await;
        change_departure(&world, &past, json!({ "departureTime": left })).await;
    }
    world.give_session("user").await;
    world.open("/trips").await;

    let reference = first_reference(browser).await;
    the_card_has_the_departure_the_company_and_the_price_as_booked(browser, &reference).await;
    the_paper_names_the_passenger_and_the_terms(browser).await;
    the_calendar_gets_the_same(browser, &reference).await;
    earlier_trips_are_lines_that_open_without_a_way_to_cancel(browser).await;
    a_cancellation_asks_first_and_its_seat_can_be_removed(&world).await;
    a_trip_without_a_seat_leaves_the_calendar(&world).await;
    many_trips_and_seats_come_in_parts_and_a_link_finds_the_last(&world).await;
}

async fn the_card_has_the_departure_the_company_and_the_price_as_booked(browser: &Browser, reference: &str) {
    let card = [
        "Alma → Amos",
        "Jeudi 4 mai 2090",
        "22:00 arrivée 06:15 le ven. 5 mai",
        "Départ : Quai 3",
        "Navettes du Fleuve · Setra S 515 · AB-123",
        "Contact : +1 418 555 0100",
        "Horaires : heure d’Europe centrale",
        "Place 1A Annuler",
        "Place 2B Annuler",
        &format!("Référence {reference} 60,00 €"),
        "Ajouter au calendrier Imprimer Tout annuler",
    ];
    yields(browser, CARD, WORDS, &card).await;
    yields(browser, "[data-testid=trips] .section-content > p", WORDS, &[]).await;

    yields(browser, "[data-testid=trip-contact]", "one.href || []", &["tel:+14185550100"]).await;
    let names = ["Annuler – Place 1A, Alma → Amos", "Annuler – Place 2B, Alma → Amos"];
    yields(browser, "[data-testid=cancel]", "one.ariaLabel || []", &names).await;
}

async fn the_paper_names_the_passenger_and_the_terms(browser: &Browser) {
    browser.run("window.print = () => {}").await;
    browser.click("[data-testid=trip-print]").await;

    let printed = "[data-testid=trip][data-printed] :is(.trip-printed-seats, [data-testid=trip-terms])";
    yields(
        browser,
        printed,
        "[...one.childNodes].map(part => part.textContent).filter(Boolean).join('|')",
        &["Places 1A, 2B|Louis Bouchard", TERMS],
    )
    .await;
    browser.run("dispatchEvent(new Event('afterprint'))").await;
}

async fn the_calendar_gets_the_same(browser: &Browser, reference: &str) {
    let description = [
        &format!("DESCRIPTION:Référence {reference}"),
        r"places 1A\, 2B",
        r"60\,00 €",
        "Navettes du Fleuve",
        "Contact : +1 418 555 0100",
        "Setra S 515 · AB-123",
        TERMS,
    ];
    let event = [
        &format!("UID:{reference}@vcube-raft"),
        "STATUS:CONFIRMED",
        "DTSTART;TZID=Europe/Paris:20900504T220000",
        "DTEND:20900505T041500Z",
        r"SUMMARY:Alma → Amos (places 1A\, 2B)",
        "LOCATION:Quai 3",
        &description.join(r"\n"),
    ];
    assert_eq!(calendar_entry(browser).await, event);
}

async fn earlier_trips_are_lines_that_open_without_a_way_to_cancel(browser: &Browser) {
    let lines = ["mar. 1 juin 2021 · Alma → Caplan · 1D", "lun. 4 mai 2020 · Alma → Baie · 1D"];
    shows(browser, "[data-testid=earlier-trip]", &lines).await;

    browser.click("[data-testid=earlier-trip]:last-child summary").await;
    yields(
        browser,
        "[data-testid=earlier-trip] :is(h3, .trip-seats, .trip-actions)",
        WORDS,
        &["Alma → Baie", "Place 1D", "Imprimer"],
    )
    .await;
}

async fn a_cancellation_asks_first_and_its_seat_can_be_removed(world: &World) {
    let browser = &world.browser;
    let second = "[data-testid=reservation]:nth-child(2) button";
    browser.click(second).await;
    let question = [
        "Annuler la réservation de la place 2B (Alma → Amos) ?",
        "Départ du jeudi 4 mai 2090 à 22:00. La place redevient disponible pour tout le monde.",
        TERMS,
        "Conserver",
        "Annuler la réservation",
    ];
    yields(browser, "dialog[open] :is(h2, p, button)", WORDS, &question).await;
    browser.click("dialog[open] [data-testid=confirm-cancel]").await;
    yields(browser, "dialog[open]", WORDS, &[]).await;

    browser.click(second).await;
    browser.click("dialog[open] [data-testid=confirm-accept]").await;
    is_told(world, "La réservation de la place 2B (Alma → Amos) a été annulée.").await;
    let rest = ["Place 1A Annuler", "Place 2B annulée Retirer", "Ajouter au calendrier Imprimer"];
    yields(
        browser,
        ".section-content > .trips :is(.trip-news, [data-testid=reservation], .trip-actions)",
        WORDS,
        &rest,
    )
    .await;

    browser.click("[data-testid=remove]").await;
    is_told(world, "La réservation de la place 2B (Alma → Amos) n’est plus dans la liste.").await;
    yields(browser, ".section-content > .trips :is(.trip-news, .trip-seat)", WORDS, &["Place 1A"]).await;
}

async fn a_trip_without_a_seat_leaves_the_calendar(world: &World) {
    let browser = &world.browser;
    browser.click("[data-testid=cancel]").await;
    browser.click("dialog[open] [data-testid=confirm-accept]").await;
    is_told(world, "La réservation de la place 1A (Alma → Amos) a été annulée.").await;

    shows(browser, "[data-cancelled=true] .trip-actions", &["Retirer du calendrier"]).await;
    let entry = calendar_entry(browser).await;
    assert_eq!([&entry[1], &entry[4]], ["STATUS:CANCELLED", "SUMMARY:Alma → Amos"]);
}

async fn many_trips_and_seats_come_in_parts_and_a_link_finds_the_last(world: &World) {
    let browser = &world.browser;
    let mut last = String::new();
    for hour in 10..=20 {
        last = offer(world, ("Laval", "Magog"), &may(9, &format!("{hour}:00")), json!({ "capacity": 12 })).await;
        book_elsewhere(world, &last, "1A").await;
    }
    let user = client(world, "user").await;
    for _ in 1..12 {
        user.book_any(&last).await.unwrap();
    }
    world.open(&format!("/trips?vehicle={last}")).await;

    let times: Vec<String> = [20].into_iter().chain(10..20).map(|hour| format!("{hour}:00")).collect();
    let mut times: Vec<&str> = times.iter().map(String::as_str).collect();
    yields(browser, "[data-testid=trip-time]", "one.textContent", &times).await;
    yields(browser, "[data-testid=more-seats]", WORDS, &["2 autres places"]).await;
    browser.click("[data-testid=more-seats]").await;
    browser.wait_for_text(&format!("{FIRST_TRIP} [data-testid=reservation]:nth-child(12)"), "Place 3D").await;

    browser.click("[data-testid=show-more]").await;
    times.push("22:00");
    yields(browser, "[data-testid=trip-time]", "one.textContent", &times).await;
}
