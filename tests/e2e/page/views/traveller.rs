//! The pages of a traveller: departures, seats, tickets, and what a company has changed.

use reference_cluster::harness::cluster::ClusterOptions;
use serde_json::{Value, json};

use crate::booking::removals::is_told;
use crate::booking::tickets::{CONFIRMATION, book_elsewhere, change_departure, set_offline};
use crate::provider::departures::{VEHICLES, client, list};
use crate::support::answers::{answer_with, turn};
use crate::support::browser::{Browser, Look, js};
use crate::support::world::{World, serve};

const ROW: &str = "[data-testid=vehicle]";
const SEAT: &str = "[data-testid=seat]";
const RESERVE: &str = "[data-testid=reserve]";
const BAR: &str = ".reserve-bar > *";
const PROBLEM: &str = "[data-testid=reserve-problem] > *";
const TRIP: &str = "[data-testid=trip]";
const FIRST_TRIP: &str = "[data-testid=trip]:first-child";
const ALERT: &str = "[data-testid=trip-alert]";
const TERMS: &str = "Paiement à bord.";

/// Starts a site without departures. It is in Paris, except before older nodes, which write UTC without saying so.
async fn without_departures(older: bool) -> World {
    let mut world = World::with(ClusterOptions { nodes: 1, older, ..ClusterOptions::default() }, Look::default()).await;
    let zone = if older { "UTC" } else { "Europe/Paris" };
    let config = json!({ "nodes": world.cluster.urls(), "timeZone": zone, "currency": "EUR", "bookingTerms": TERMS });
    world.site = serve(&config.to_string()).await;

    for account in ["provider", "provider2"] {
        let provider = client(&world, account).await;
        for vehicle in list(&provider, VEHICLES).await.iter().filter(|vehicle| vehicle["providerId"] == account) {
            provider.delete(&path_of(vehicle["id"].as_str().unwrap())).await.unwrap().success().unwrap();
        }
    }
    world
}

fn path_of(vehicle: &str) -> String {
    format!("{VEHICLES}/{vehicle}")
}

/// Returns a time in May 2090 in Paris. The 4th is a Thursday.
fn may(day: u32, time: &str) -> String {
    format!("2090-05-{day:02}T{time}:00+02:00")
}

/// Publishes a departure with eight seats at 30 €, unless `fields` say otherwise. Returns its id.
async fn offer(world: &World, (from, to): (&str, &str), leaves: &str, fields: Value) -> String {
    let mut draft = json!({ "name": "Bus", "capacity": 8, "published": true, "price": 30, "providerId": "provider",
                            "departure": from, "destination": to, "departureTime": leaves });
    draft.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());

    let provider = client(world, draft["providerId"].as_str().unwrap()).await;
    let made = provider.post(VEHICLES, &draft).await.unwrap().success().unwrap().value();
    made["id"].as_str().unwrap().to_owned()
}

/// Waits until the expression `read` has these values for the elements `one` that match `css`.
async fn reads(browser: &Browser, css: &str, read: &str, expected: &[&str]) {
    let script = format!(
        "const found = [...document.querySelectorAll({})].map(one => {read}).filter(Boolean);
         if (JSON.stringify(found) === JSON.stringify({})) return true;
         throw new Error(JSON.stringify(found))",
        js(css),
        json!(expected)
    );
    browser.wait_for(&format!("{css} reads {expected:?}"), &script).await;
}

/// Waits until the visible elements that match `css` have these texts, with any white space as one space.
async fn shows(browser: &Browser, css: &str, expected: &[&str]) {
    reads(browser, css, r"one.checkVisibility() && one.innerText.replace(/\s+/g, ' ').trim()", expected).await;
}

async fn is_at(browser: &Browser, address: &str) {
    reads(browser, "main", "decodeURI(location.pathname + location.search)", &[address]).await;
}

async fn leave_at(browser: &Browser, times: &[&str]) {
    shows(browser, "[data-testid=vehicle-time]", times).await;
}

async fn search_by(browser: &Browser, field: &str, value: &str) {
    let set = format!(
        "const field = document.querySelector('[data-testid=search-{field}]');
         field.value = {};
         for (const type of ['input', 'change']) field.dispatchEvent(new Event(type, {{bubbles: true}}))",
        js(value)
    );
    browser.run(&set).await;
}

/// Scrolls an element to the middle of the screen, and returns how far the page is scrolled then.
async fn scroll_to(browser: &Browser, css: &str) -> Value {
    browser.wait_for_element(css).await;
    browser
        .run(&format!("document.querySelector({}).scrollIntoView({{block: 'center'}}); return scrollY", js(css)))
        .await
}

fn seat(vehicle: &str, label: &str) -> String {
    format!("[data-seat-id='{vehicle}-{label}']")
}

async fn first_reference(browser: &Browser) -> String {
    let read = "return document.querySelector('[data-testid=trip-reference]')?.textContent";
    browser.wait_for("a reference", read).await.as_str().unwrap().to_owned()
}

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
async fn departures_are_listed_by_day_and_every_field_of_the_search_narrows_or_sorts_them() {
    let world = without_departures(false).await;
    let by_day = json!({ "capacity": 12, "arrivalTime": may(4, "11:00"), "boardingPoint": "Quai 3" });
    let by_night = json!({ "capacity": 4, "price": 10, "arrivalTime": may(5, "06:15"), "providerId": "provider2" });
    offer(&world, ("Alma", "Baie"), &may(4, "22:00"), by_night).await;
    offer(&world, ("Alma", "Amos"), &may(4, "08:30"), by_day).await;
    offer(&world, ("Gaspé", "Amos"), &may(4, "10:00"), json!({ "price": 25, "name": "Éclair" })).await;
    let full = offer(&world, ("Alma", "Amos"), &may(6, "00:30"), json!({ "capacity": 1, "price": 20 })).await;
    book_elsewhere(&world, &full, "1A").await;
    world.open("/departures").await;

    each_departure_says_when_with_whom_and_for_how_much(&world.browser).await;
    another_order_moves_the_day_into_the_rows(&world.browser).await;
    places_companies_and_names_are_found(&world.browser).await;
    a_day_without_departures_offers_others(&world.browser).await;
    the_other_direction_is_offered_as_such(&world.browser).await;
    a_long_list_comes_in_parts_and_keeps_the_place_of_a_traveller(&world).await;
}

async fn each_departure_says_when_with_whom_and_for_how_much(browser: &Browser) {
    let listed = [
        "Horaires : heure d’Europe centrale",
        "Jeudi 4 mai 3 départs",
        "Alma → Amos 08:30 → 11:00 Navettes du Fleuve Quai 3 30,00 € 12 places",
        "Gaspé → Amos 10:00 Navettes du Fleuve 25,00 € 8 places restantes",
        "Alma → Baie 22:00 → 06:15 +1 j Laurentides Express 10,00 € 4 places restantes",
        "Samedi 6 mai 1 départ",
        "Alma → Amos 00:30 Navettes du Fleuve 20,00 € complet",
    ];
    shows(browser, ".booking-departures :is(p, h3, li)", &listed).await;
    shows(browser, "[data-sold-out] time", &["00:30"]).await;
    shows(browser, ".booking-seats", &[]).await;

    reads(browser, "#search-from-places option", "one.value", &["Alma", "Gaspé"]).await;
    reads(browser, "#search-to-places option", "one.value", &["Amos", "Baie"]).await;
    shows(browser, ".departure-search .field-label", &["De", "À", "Jour", "Trier par"]).await;
    let options = ["=heure", "price=prix", "free=places libres"];
    reads(browser, "[data-testid=search-sort] option", "`${one.value}=${one.text}`", &options).await;
}

async fn another_order_moves_the_day_into_the_rows(browser: &Browser) {
    search_by(browser, "sort", "price").await;
    let when = ["jeu. 4 mai 22:00 → 06:15 +1 j", "sam. 6 mai 00:30", "jeu. 4 mai 10:00", "jeu. 4 mai 08:30 → 11:00"];
    shows(browser, ".booking-departures :is(h3, .departure-when)", &when).await;
    is_at(browser, "/departures?sort=price").await;

    search_by(browser, "sort", "free").await;
    leave_at(browser, &["08:30", "10:00", "22:00", "00:30"]).await;
    shows(browser, "[data-testid=partly-sorted]", &[]).await;
    search_by(browser, "sort", "").await;
}

async fn places_companies_and_names_are_found(browser: &Browser) {
    for (typed, times) in
        [("laurentides", &["22:00"][..]), ("eclair", &["10:00"]), ("Alma ", &["08:30", "22:00", "00:30"])]
    {
        search_by(browser, "from", typed).await;
        leave_at(browser, times).await;
    }
    is_at(browser, "/departures?from=Alma").await;

    search_by(browser, "to", "Amos").await;
    leave_at(browser, &["08:30", "00:30"]).await;
    is_at(browser, "/departures?from=Alma&to=Amos").await;
}

async fn a_day_without_departures_offers_others(browser: &Browser) {
    search_by(browser, "day", "2090-05-03").await;
    let offered = ["Aucun départ le mercredi 3 mai.", "jeudi 4 mai : 1 départ", "samedi 6 mai : 1 départ"];
    shows(browser, ".booking-departures :is([data-testid=none-found], li)", &offered).await;
    is_at(browser, "/departures?from=Alma&to=Amos&day=2090-05-03").await;

    browser.click(".other-days li:last-child button").await;
    leave_at(browser, &["00:30"]).await;
    shows(browser, "[data-testid=none-found], [data-testid=other-day]", &["jeudi 4 mai : 1 départ"]).await;
    reads(browser, ".departure-search input", "one.value", &["Alma", "Amos", "2090-05-06"]).await;
    is_at(browser, "/departures?from=Alma&to=Amos&day=2090-05-06").await;
}

async fn the_other_direction_is_offered_as_such(browser: &Browser) {
    browser.click("[data-testid=search-swap]").await;

    let offered = ["Aucun départ ne correspond. Élargissez la recherche.", "Dans l’autre sens", "sam. 6 mai 00:30"];
    shows(browser, ".booking-departures :is([data-testid=none-found], h3, .departure-when)", &offered).await;
    reads(browser, ROW, "one.dataset.direction", &["reverse"]).await;
    is_at(browser, "/departures?from=Amos&to=Alma&day=2090-05-06").await;
}

async fn a_long_list_comes_in_parts_and_keeps_the_place_of_a_traveller(world: &World) {
    let browser = &world.browser;
    for minute in 0..42 {
        offer(world, ("Laval", "Magog"), &may(9, &format!("12:{minute:02}")), json!({ "capacity": 1 })).await;
    }
    browser.resize(360, 740).await;
    world.give_session("user").await;
    world.open("/departures?from=Laval").await;

    browser.wait_for_text("main[data-page=user] .departure-company", "Navettes").await;
    is_at(browser, "/user?from=Laval").await;
    shows(browser, "h3.departures-day", &["Mardi 9 mai 42 départs"]).await;
    assert_eq!(browser.count(ROW).await, 40);
    browser.click("[data-testid=search-submit]").await;
    browser.wait_for_element("#vehicles-title:focus").await;

    scroll_to(browser, "[data-testid=show-more]").await;
    browser.click("[data-testid=show-more]").await;
    let row = format!("li:nth-child(41) > {ROW}");
    let top = scroll_to(browser, &row).await;
    browser.click(&row).await;
    browser.wait_for_element(SEAT).await;
    browser.click("[data-testid=to-departures]").await;
    browser.wait_for("the place in the list", &format!("return Math.abs(scrollY - {top}) < 2")).await;
    browser.wait_for_element(&format!("{row}:focus")).await;
    is_at(browser, "/user?from=Laval").await;
}

/// Leaves the first booking to be confirmed by the company, and refuses the second.
const ONE_OF_TWO: &str = "
    if (turn !== 'one of two' || method !== 'POST' || path !== '/reservations/') return;
    window.bookings = (window.bookings ?? 0) + 1;
    if (bookings === 1) return {status: 201, json: {...await real(), status: 'PENDING'}};
    return {status: 409, json: {error: 'not_published', code: 'not_published'}};";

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
    shows(&world.browser, PROBLEM, &["La place 1A vient d’être prise. Choisissez-en une autre."]).await;
    is_at(&world.browser, &format!("/user?vehicle={bus}")).await;
}

async fn the_plan_says_whose_each_seat_is(browser: &Browser) {
    let about =
        ["Alma → Amos", "Départ : Quai 3 · arrivée 06:15 le ven. 5 mai · Navettes du Fleuve", "6 places libres sur 8"];
    shows(browser, "#seats-title, .seats-about, [data-testid=seats-summary], [data-testid=has-left]", &about).await;
    shows(browser, "[aria-current] [data-testid=vehicle-seats]", &["6 places restantes"]).await;
    shows(browser, ".seats-legend li", &["libre", "choisie", "prise"]).await;

    let state =
        "`${one.children[1].textContent} ${one.children[2].textContent} ${one.style.gridRow}/${one.style.gridColumn}`";
    let (front, back) = (
        ["1A prise 1/1", "1B libre 1/2", "1C la vôtre 1/4", "1D libre 1/5"],
        ["2A libre 2/1", "2B libre 2/2", "2C libre 2/4", "2D libre 2/5"],
    );
    reads(browser, SEAT, state, &[front, back].concat()).await;
    shows(browser, ".seat:has(:disabled) .seat-label", &["1A", "1C"]).await;

    shows(browser, BAR, &["jeu. 4 mai, 22:00 30,00 € par place", "Réserver", TERMS]).await;
    reads(browser, RESERVE, "one.ariaDisabled", &["true"]).await;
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
    shows(browser, BAR, &["jeu. 4 mai, 22:00 30,00 €", "Réserver la place 2D", TERMS]).await;
    shows(browser, PROBLEM, &[]).await;

    for label in ["2A", "1B", "2A"] {
        browser.click(&seat(bus, label)).await;
    }
    shows(browser, BAR, &["jeu. 4 mai, 22:00 · 2 places 60,00 €", "Réserver les places 2D, 1B", TERMS]).await;
    reads(browser, ".seat:has(:checked) span", "one.textContent", &["1B", "choisie", "2D", "choisie"]).await;
    is_at(browser, &format!("/user?vehicle={bus}&seat={bus}-2D&seat={bus}-1B")).await;
}

async fn the_booking_is_confirmed_in_the_bar(browser: &Browser, bus: &str) {
    browser.click(RESERVE).await;

    let booked = format!("Les places 2D, 1B sont réservées 60,00 € · Référence {}", first_reference(browser).await);
    shows(browser, BAR, &[&booked, "Voir mon billet", "Réserver le retour"]).await;
    reads(browser, "[data-testid=to-trips]", "one.getAttribute('href')", &[&format!("/trips?vehicle={bus}")]).await;
    shows(browser, "[data-testid=seats-summary]", &["4 places libres sur 8"]).await;
    shows(
        browser,
        "[data-testid=reservations] :is(.section-content > p, .trip-seat)",
        &["Place 1B", "Place 1C", "Place 2D", "Tous mes voyages"],
    )
    .await;
    shows(browser, "[data-testid=notice], [data-testid=reserve-problem]", &[]).await;
}

async fn a_seat_that_is_only_requested_can_be_kept_without_the_other(browser: &Browser, bus: &str) {
    turn(browser, "one of two").await;
    for label in ["2A", "2B"] {
        browser.click(&seat(bus, label)).await;
    }
    browser.click(RESERVE).await;

    let refusal = "Ce départ n’est plus proposé. Choisissez-en un autre.";
    shows(browser, PROBLEM, &[refusal, "Garder la place 2A", "Annuler aussi la place 2A"]).await;
    browser.click("[data-testid=keep-booked]").await;
    shows(browser, PROBLEM, &[]).await;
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

/// Every line and every button of the first card.
const CARD: &str =
    "[data-testid=trips] .section-content > .trips > :first-child :is(h3, p, li, [data-testid=more-seats])";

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
    shows(browser, CARD, &card).await;
    shows(browser, "[data-testid=trips] .section-content > p", &[]).await;

    reads(browser, "[data-testid=trip-contact]", "one.href", &["tel:+14185550100"]).await;
    let names = ["Annuler – Place 1A, Alma → Amos", "Annuler – Place 2B, Alma → Amos"];
    reads(browser, "[data-testid=cancel]", "one.ariaLabel", &names).await;
}

async fn the_paper_names_the_passenger_and_the_terms(browser: &Browser) {
    browser.run("window.print = () => {}").await;
    browser.click("[data-testid=trip-print]").await;

    let printed = "[data-testid=trip][data-printed] :is(.trip-printed-seats, [data-testid=trip-terms])";
    reads(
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
    shows(
        browser,
        "[data-testid=earlier-trip] :is(h3, .trip-seats, .trip-actions)",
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
    shows(browser, "dialog[open] :is(h2, p, button)", &question).await;
    browser.click("dialog[open] [data-testid=confirm-cancel]").await;
    shows(browser, "dialog[open]", &[]).await;

    browser.click(second).await;
    browser.click("dialog[open] [data-testid=confirm-accept]").await;
    is_told(world, "La réservation de la place 2B (Alma → Amos) a été annulée.").await;
    let rest = ["Place 1A Annuler", "Place 2B annulée Retirer", "Ajouter au calendrier Imprimer"];
    shows(browser, ".section-content > .trips :is(.trip-news, [data-testid=reservation], .trip-actions)", &rest).await;

    browser.click("[data-testid=remove]").await;
    is_told(world, "La réservation de la place 2B (Alma → Amos) n’est plus dans la liste.").await;
    shows(browser, ".section-content > .trips :is(.trip-news, .trip-seat)", &["Place 1A"]).await;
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
    reads(browser, "[data-testid=trip-time]", "one.textContent", &times).await;
    shows(browser, "[data-testid=more-seats]", &["2 autres places"]).await;
    browser.click("[data-testid=more-seats]").await;
    browser.wait_for_text(&format!("{FIRST_TRIP} [data-testid=reservation]:nth-child(12)"), "Place 3D").await;

    browser.click("[data-testid=show-more]").await;
    times.push("22:00");
    reads(browser, "[data-testid=trip-time]", "one.textContent", &times).await;
}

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
    shows(browser, ".bus, .reserve-bar", &[]).await;
    each_trip_has_an_alert_and_the_disrupted_ones_are_first(browser).await;
    an_alert_that_is_seen_goes_and_its_trip_steps_back(browser).await;
    the_ticket_strikes_out_what_was_booked(browser).await;
}

const WITHDRAWN: &str = "La compagnie ne vend plus de places pour ce départ. Demandez-lui s’il est maintenu.";
const MOVED: &str = "Nouvel horaire : 09:00, au lieu de 08:30. Trajet : Alma → Lévis au lieu de Alma → Amos. \
                     Embarquement : Quai 9 au lieu de Quai 3. Arrivée : 12:00 au lieu de 11:00.";

async fn each_trip_has_an_alert_and_the_disrupted_ones_are_first(browser: &Browser) {
    let alerts = [
        ["Alma → Dorval · dimanche 7 mai 2090 à 08:30", WITHDRAWN],
        ["Alma → Caplan · samedi 6 mai 2090 à 08:30", "Départ annulé par la compagnie. Motif : Neige"],
        ["Alma → Eastman · lundi 8 mai 2090 à 08:30", "Réservation annulée par la compagnie."],
        ["Alma → Lévis · jeudi 4 mai 2090 à 09:00", MOVED],
        ["Alma → Baie · vendredi 5 mai 2090 à 08:30", "La place 1A n’est plus réservée."],
    ];
    shows(browser, &format!("{ALERT} p"), alerts.as_flattened()).await;
    shows(browser, &format!("{ALERT}.trip-off strong"), &[alerts[1][0], alerts[2][0]]).await;

    let next_three_and_last_booked = ["Alma → Dorval", "Alma → Caplan", "Alma → Eastman", "Alma → Baie"];
    shows(browser, ".trip-route", &next_three_and_last_booked).await;
}

async fn an_alert_that_is_seen_goes_and_its_trip_steps_back(browser: &Browser) {
    let destinations = "one.textContent.split(' ')[2]";
    browser.click(&format!("{ALERT}:nth-child(2) button")).await;
    reads(browser, &format!("{ALERT} strong"), destinations, &["Dorval", "Eastman", "Lévis", "Baie"]).await;
    browser.click(&format!("{ALERT}:first-child button")).await;
    reads(browser, &format!("{ALERT} strong"), destinations, &["Eastman", "Lévis", "Baie"]).await;

    browser.click(&format!("{ALERT}:nth-child(2) a")).await;
    let order = ["Lévis", "Dorval", "Eastman", "Baie", "Caplan"];
    reads(browser, "main[data-page=trips] .trip-route", destinations, &order).await;
}

async fn the_ticket_strikes_out_what_was_booked(browser: &Browser) {
    let moved = [
        "Alma → Lévis auparavant Alma → Amos",
        "Jeudi 4 mai 2090",
        "09:00 auparavant 08:30 arrivée 12:00 auparavant 11:00",
        "Départ : Quai 9 auparavant Quai 3",
    ];
    shows(browser, &format!("{FIRST_TRIP} :is(h3, .trip-day, .trip-when, .trip-boarding)"), &moved).await;

    let contact = "Contact : +1 418 555 0100";
    let news = [
        &format!("{MOVED} J’ai vu"),
        &format!("{WITHDRAWN} {contact}"),
        &format!("Réservation annulée par la compagnie. {contact}"),
        "La place 1A n’est plus réservée. J’ai vu",
        &format!("Départ annulé par la compagnie. Motif : Neige {contact}"),
    ];
    shows(browser, ".trip-news", &news).await;
    shows(browser, ".trip-off strong", &["Réservation annulée par la compagnie.", "Départ annulé par la compagnie."])
        .await;
    shows(browser, &format!("{TRIP} .badge"), &["annulée", "annulée par la compagnie", "annulée"]).await;
    shows(browser, "[data-testid=trip-contact]", &["+1 418 555 0100"; 5]).await;

    browser.click("[data-testid=trip-seen]").await;
    shows(browser, ".trip-news", &news[1..]).await;
}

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
    shows(browser, ".section-content > p", &nothing).await;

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
    shows(browser, PROBLEM, &[changed]).await;
    shows(browser, "[data-testid=total], [aria-current] :is(time, .departure-price)", &["09:00", "45,00 €", "45,00 €"])
        .await;

    browser.click(RESERVE).await;
    shows(browser, &format!("{CONFIRMATION} b"), &["La place 1B est réservée"]).await;
    shows(browser, PROBLEM, &[]).await;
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
    shows(browser, lines, &tickets).await;
    shows(browser, ".trip-boarding + .trip-about", &["Navettes du Fleuve"; 2]).await;
}
