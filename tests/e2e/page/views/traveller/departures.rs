//! The list of departures and its search.

use serde_json::{Value, json};

use super::{ROW, SEAT, is_at, leave_at, may, offer, without_departures};
use crate::booking::tickets::book_elsewhere;
use crate::support::browser::{Browser, js};
use crate::support::display::{WORDS, enter, expect, shows, yields};
use crate::support::world::World;

async fn search_by(browser: &Browser, field: &str, value: &str) {
    enter(browser, &[(&format!("search-{field}"), value)]).await;
}

/// Scrolls an element to the middle of the screen, and returns how far the page is scrolled then.
async fn scroll_to(browser: &Browser, css: &str) -> Value {
    browser.wait_for_element(css).await;
    browser
        .run(&format!("document.querySelector({}).scrollIntoView({{block: 'center'}}); return scrollY", js(css)))
        .await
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
    yields(browser, ".booking-departures :is(p, h3, li)", WORDS, &listed).await;
    shows(browser, "[data-sold-out] time", &["00:30"]).await;
    yields(browser, ".booking-seats", WORDS, &[]).await;

    yields(browser, "#search-from-places option", "one.value", &["Alma", "Gaspé"]).await;
    yields(browser, "#search-to-places option", "one.value", &["Amos", "Baie"]).await;
    shows(browser, ".departure-search .field-label", &["De", "À", "Jour", "Trier par"]).await;
    let options = ["=heure", "price=prix", "free=places libres"];
    yields(browser, "[data-testid=search-sort] option", "`${one.value}=${one.text}`", &options).await;
}

async fn another_order_moves_the_day_into_the_rows(browser: &Browser) {
    search_by(browser, "sort", "price").await;
    let when = ["jeu. 4 mai 22:00 → 06:15 +1 j", "sam. 6 mai 00:30", "jeu. 4 mai 10:00", "jeu. 4 mai 08:30 → 11:00"];
    yields(browser, ".booking-departures :is(h3, .departure-when)", WORDS, &when).await;
    is_at(browser, "/departures?sort=price").await;

    search_by(browser, "sort", "free").await;
    leave_at(browser, &["08:30", "10:00", "22:00", "00:30"]).await;
    yields(browser, "[data-testid=partly-sorted]", WORDS, &[]).await;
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
    yields(browser, ".booking-departures :is([data-testid=none-found], li)", WORDS, &offered).await;
    is_at(browser, "/departures?from=Alma&to=Amos&day=2090-05-03").await;

    browser.click(".other-days li:last-child button").await;
    leave_at(browser, &["00:30"]).await;
    yields(browser, "[data-testid=none-found], [data-testid=other-day]", WORDS, &["jeudi 4 mai : 1 départ"]).await;
    expect(browser, "values('.departure-search input').filter(Boolean)", json!(["Alma", "Amos", "2090-05-06"])).await;
    is_at(browser, "/departures?from=Alma&to=Amos&day=2090-05-06").await;
}

async fn the_other_direction_is_offered_as_such(browser: &Browser) {
    browser.click("[data-testid=search-swap]").await;

    let offered = ["Aucun départ ne correspond. Élargissez la recherche.", "Dans l’autre sens", "sam. 6 mai 00:30"];
    yields(browser, ".booking-departures :is([data-testid=none-found], h3, .departure-when)", WORDS, &offered).await;
    yields(browser, ROW, "one.dataset.direction", &["reverse"]).await;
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
