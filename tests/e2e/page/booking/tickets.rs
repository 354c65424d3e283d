//! Tests that what the page has said is what the cluster holds, and that a ticket is a record: on every device, until the
//! arrival, and without a network.

use reference_cluster::clock;
use reference_cluster::harness::client::Client;
use reference_cluster::harness::cluster::ClusterOptions;
use serde_json::{Value, json};

use crate::support::browser::{Browser, Look};
use crate::support::world::{World, log_in};

/// The bar that says what has just been booked.
pub const CONFIRMATION: &str = "[data-testid=booking-confirmation]";
const TRIP: &str = "[data-testid=trip]";
const PROBLEM: &str = "[data-testid=reserve-problem]";
const WAITS: &str = "[data-testid=reserve-waits]:not([hidden])";
const RESERVE: &str = "[data-testid=reserve]:not([aria-disabled])";
const VEHICLE: &str = "/api/integrated/vehicles/v-mtl-qc";

async fn one_node(older: bool) -> World {
    World::with(ClusterOptions { nodes: 1, older, ..ClusterOptions::default() }, Look::default()).await
}

async fn client(world: &World, account: &str) -> Client {
    world.cluster.client(0).unwrap().login_demo(account).await.unwrap()
}

/// Changes fields of the departure as its provider.
async fn change(world: &World, fields: Value) {
    change_departure(world, "v-mtl-qc", fields).await;
}

pub async fn change_departure(world: &World, id: &str, fields: Value) {
    let (provider, path) = (client(world, "provider").await, format!("/api/integrated/vehicles/{id}"));
    let mut vehicle = provider.get(&path).await.unwrap().value();
    vehicle.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
    provider.put(&path, &vehicle).await.unwrap().success().unwrap();
}

pub async fn book_elsewhere(world: &World, vehicle: &str, seat: &str) -> String {
    let user = client(world, "user").await;
    let made = user.book(&user.wanted_seat(vehicle, seat).await.unwrap(), None).await.unwrap().success().unwrap();
    made.value()["id"].as_str().unwrap().to_owned()
}

async fn held(world: &World) -> usize {
    client(world, "user").await.get("/reservations/byUser/user").await.unwrap().value().as_array().unwrap().len()
}

async fn choose(world: &World, seats: &[&str]) {
    let query: String = seats.iter().map(|seat| format!("&seat=v-mtl-qc-{seat}")).collect();
    world.open_and_settle(&format!("/user?vehicle=v-mtl-qc{query}")).await;
    world.browser.wait_for_text(RESERVE, &seats.join(", ")).await;
}

pub async fn set_offline(browser: &Browser, offline: bool) {
    browser.devtools("Network.enable", json!({})).await;
    let conditions = json!({ "offline": offline, "latency": 0, "downloadThroughput": -1, "uploadThroughput": -1 });
    browser.devtools("Network.emulateNetworkConditions", conditions).await;
}

async fn text(browser: &Browser, css: &str) -> String {
    let script = format!("return [...document.querySelectorAll('{css}')].map(one => one.textContent).join('|')");
    browser.run(&script).await.as_str().unwrap().to_owned()
}

async fn sign_in_to_stay(world: &World, account: &str) {
    world.open("/login").await;
    world.fill_in_login(account).await;
    world.browser.click("[data-testid=login-keep]:not(:checked)").await;
    world.browser.click("[data-testid=login-submit]").await;
    world.browser.wait_for_element("main[data-page]:not([data-page=login])").await;
}

const EIGHT: [&str; 8] = ["1A", "1B", "1C", "1D", "2A", "2B", "2C", "2D"];

/// Regression test: the two seats that had waited for the first six were booked.
#[tokio::test]
async fn eight_seats_that_are_stopped_offline_are_not_booked_and_can_be_booked_again() {
    let world = one_node(false).await;
    world.log_in("user").await;
    choose(&world, &EIGHT).await;
    set_offline(&world.browser, true).await;
    world.browser.click(RESERVE).await;
    world.browser.click("[data-testid=reserve-waits]:not([hidden]) [data-testid=stop-waiting]").await;
    set_offline(&world.browser, false).await;
    world.browser.wait_for_text(PROBLEM, &format!("les places {} ne sont pas réservées", EIGHT.join(", "))).await;
    assert_eq!(held(&world).await, 0);
    world.browser.click(RESERVE).await;
    world.browser.wait_for_text(CONFIRMATION, &EIGHT.join(", ")).await;
    assert_eq!((held(&world).await, world.browser.count("[data-testid=notice]").await), (8, 0));
}

/// Returns a world in which two seats were ordered without a network.
async fn ordered_offline() -> World {
    let world = one_node(false).await;
    world.log_in("user").await;
    choose(&world, &["2A", "2B"]).await;
    set_offline(&world.browser, true).await;
    world.browser.click(RESERVE).await;
    world.browser.wait_for_text(WAITS, "places 2A, 2B").await;
    world
}

/// Regression test: after nine hours without a network the seats were booked, although a reload would have given them up.
#[tokio::test]
async fn an_order_that_has_waited_for_more_than_an_hour_is_given_up() {
    let world = ordered_offline().await;
    world.browser.run("const now = Date.now; Date.now = () => now() + 9 * 3600e3").await;
    set_offline(&world.browser, false).await;
    world.browser.wait_for_text(PROBLEM, "les places 2A, 2B ne sont pas réservées").await;
    assert_eq!(held(&world).await, 0);
}

#[tokio::test]
async fn a_waiting_order_can_be_stopped_after_a_reload_that_gets_no_departures() {
    let world = ordered_offline().await;
    let browser = &world.browser;
    browser.resize(360, 740).await;
    // The site still loads, and the browser still says that it is offline.
    world.cluster.kill(0).unwrap();
    browser.before_every_page("Object.defineProperty(Navigator.prototype, 'onLine', { get: () => false })").await;
    browser.run("Object.defineProperty(Navigator.prototype, 'onLine', { get: () => false })").await;
    set_offline(browser, false).await;
    for path in ["/trips", "/user", "/user?vehicle=v-mtl-qc"] {
        world.open(path).await;
        browser.wait_for_text(&format!("main > {WAITS}"), "Montréal → Québec").await;
        browser.wait_for_element("[data-testid=connection-lost]").await;
    }
    browser.click("[data-testid=stop-waiting]").await;
    browser.wait_for_text(PROBLEM, "les places 2A, 2B ne sont pas réservées").await;
    assert!(!text(browser, PROBLEM).await.contains("déjà"), "no request has left");
}

#[tokio::test]
async fn the_ticket_of_a_late_bus_names_its_change_warns_before_a_cancellation_and_stays_in_sight_offline() {
    let world = one_node(false).await;
    let browser = &world.browser;
    browser.resize(360, 740).await;
    book_elsewhere(&world, "v-mtl-qc", "2A").await;
    change(&world, json!({ "boardingPoint": "Quai 9" })).await;
    world.log_in("user").await;
    choose(&world, &["2B"]).await;
    browser.wait_for_text("[data-testid=seats-about]", "Quai 9").await;
    browser.wait_for_text("[data-testid=trip-news]", "Embarquement\u{a0}: Quai 9 au lieu de").await;
    change(&world, json!({ "departureTime": clock::iso(clock::now_ms() - 20 * 60_000) })).await;
    world.open("/trips").await;
    browser.click("[data-testid=cancel]").await;
    browser.wait_for_text("[data-testid=cancel-effect]", "L’heure du départ est passée").await;
    browser.click("[data-testid=confirm-cancel]").await;
    set_offline(browser, true).await;
    browser.wait_for_text("[data-testid=connection-lost]", "hors ligne. Dernière mise à jour").await;
    assert_eq!(browser.count(".banner").await, 0);
}

#[tokio::test]
async fn a_reload_loses_none_of_eight_seats() {
    let world = one_node(false).await;
    world.log_in("user").await;
    choose(&world, &EIGHT).await;
    world.cluster.pause(0).unwrap();
    world.browser.click(RESERVE).await;
    world.browser.reload().await;
    world.cluster.resume(0).unwrap();
    world.browser.wait_for_text("body", &format!("Les places {} sont réservées", EIGHT.join(", "))).await;
    assert_eq!(held(&world).await, 8);
}

#[tokio::test]
async fn a_booking_after_an_edit_is_asked_again_and_keeps_its_price_with_any_backend() {
    for older in [false, true] {
        let world = one_node(older).await;
        change(&world, json!({ "price": 20 })).await;
        world.log_in("user").await;
        choose(&world, &["2A"]).await;
        change(&world, json!({ "price": 60, "departureTime": "2030-05-04T07:00:00Z" })).await;
        world.browser.click(RESERVE).await;
        world.browser.wait_for_text(PROBLEM, "60,00 au lieu de 20,00").await;
        assert_eq!(held(&world).await, 0);
        world.browser.wait_for_text("[data-testid=total]", "60,00").await;
        world.browser.click(RESERVE).await;
        world.browser.click(&format!("{CONFIRMATION} [data-testid=to-trips]")).await;
        world.browser.wait_for_element("main[data-page=trips] [data-testid=trip]").await;
        change(&world, json!({ "price": 178, "destination": "Lévis" })).await;
        world.browser.reload().await;
        world.browser.wait_for_text("[data-testid=trip] del", "Montréal → Québec").await;
        assert_eq!(text(&world.browser, "[data-testid=trip-price]").await.trim(), "60,00");
        if older {
            world.browser.run("localStorage.clear()").await;
            world.browser.reload().await;
            world.browser.wait_for_text("[data-testid=trip-price]", "178,00 au tarif actuel").await;
        }
    }
}

#[tokio::test]
async fn a_changed_ticket_is_the_same_on_a_second_device_and_complete_on_paper() {
    let world = one_node(false).await;
    change(&world, json!({ "price": 91, "departureTime": "2030-05-04T10:20:00Z", "boardingPoint": "Quai 3" })).await;
    book_elsewhere(&world, "v-mtl-qc", "2A").await;
    world.log_in("user").await;
    world.browser.wait_for_text(TRIP, "Quai 3").await;
    let later = json!({ "departureTime": "2030-05-05T11:00:00Z", "arrivalTime": "2030-05-06T13:00:00Z" });
    change(&world, later).await;
    change(&world, json!({ "price": 178, "destination": "Lévis", "boardingPoint": "Quai 9", "published": false }))
        .await;
    let second = Browser::start(Look { dark: true, ..Look::default() }).await;
    log_in(&second, &world.site.url(), "user").await;
    for device in [&world.browser, &second] {
        device.goto(&format!("{}/trips", world.site.url())).await;
        device.wait_for_text("[data-testid=trip-news]", "ne vend plus").await;
    }
    assert_eq!(text(&world.browser, TRIP).await, text(&second, TRIP).await);
    second.click("[data-testid=trip-seen]").await;
    second.wait_for_text("[data-testid=trip-status]", "ne vend plus").await;
    let former = text(&second, "[data-testid=trip] del").await;
    assert!(["Montréal → Québec", "4 mai 2030", "Quai 3"].iter().all(|value| former.contains(value)), "{former}");
    second.devtools("Emulation.setEmulatedMedia", json!({ "media": "print" })).await;
    let paper = second.run("return document.querySelector('[data-testid=trip]').innerText").await.to_string();
    let wanted = ["Montréal → Lévis", "5 mai 2030", "6 mai", "Quai 9", "2A", "91,00", "Contact", "Louis Bouchard"];
    assert!(wanted.iter().all(|value| paper.contains(value)) && !paper.contains("178"), "{paper}");
}

/// Regression test: such a trip turned into the ids of its vehicle and seat.
#[tokio::test]
async fn a_trip_that_the_company_cancels_or_calls_off_stands_first_and_says_why() {
    let world = one_node(false).await;
    change(&world, json!({ "departureTime": "2030-05-04T10:20:00Z" })).await;
    book_elsewhere(&world, "v-qc-mtl", "1A").await;
    let id = book_elsewhere(&world, "v-mtl-qc", "1A").await;
    let provider = client(&world, "provider").await;
    provider.post(&format!("{VEHICLE}/unpublish"), &()).await.unwrap().success().unwrap();
    provider.put(&format!("/reservations/{id}/cancel"), &()).await.unwrap().success().unwrap();
    world.log_in("user").await;
    for words in ["Réservation annulée par la compagnie", "Montréal → Québec", "4 mai 2030", "Place 1A"] {
        world.browser.wait_for_text(TRIP, words).await;
    }
    provider.post(&format!("{VEHICLE}/publish"), &()).await.unwrap().success().unwrap();
    book_elsewhere(&world, "v-mtl-qc", "1B").await;
    let call_off = json!({ "callOff": { "reason": "Tempête de neige" } });
    provider.post(&format!("{VEHICLE}/unpublish"), &call_off).await.unwrap().success().unwrap();
    provider.delete(VEHICLE).await.unwrap().success().unwrap();
    world.open("/trips").await;
    for words in ["Départ annulé", "Tempête de neige", "Montréal → Québec", "4 mai 2030"] {
        world.browser.wait_for_text(TRIP, words).await;
    }
    world.browser.wait_for_element("[data-testid=trip-status] a[href^='tel:']").await;
    assert!(!text(&world.browser, TRIP).await.contains("v-mtl"));
}

#[tokio::test]
async fn a_ticket_opens_at_the_door_of_a_late_bus_in_a_new_tab_without_a_network() {
    let world = one_node(false).await;
    let browser = &world.browser;
    browser.resize(360, 740).await;
    change(&world, json!({ "boardingPoint": "Gare d’autocars, quai 3" })).await;
    sign_in_to_stay(&world, "user").await;
    browser.wait_for_text("[data-vehicle-id=v-mtl-qc]", "quai 3").await;
    browser.click("[data-vehicle-id=v-mtl-qc]").await;
    browser.click("[data-seat-id=v-mtl-qc-2A]").await;
    browser.click(RESERVE).await;
    browser.wait_for_text(CONFIRMATION, "Référence").await;
    let left = clock::iso(clock::now_ms() - 20 * 60_000);
    change(&world, json!({ "departureTime": left, "arrivalTime": null })).await;
    browser.click("[data-testid=to-trips]").await;
    browser.click("main[data-page=trips] [data-testid=trip-seen]").await;
    let reference = text(browser, "[data-testid=trip-reference]").await;
    browser.run_async("await navigator.serviceWorker.ready").await;

    let (first, second) = (browser.tab().await, browser.open_tab().await);
    browser.take_tab(&first).await;
    browser.close_tab(&second).await;
    let address = format!("{}/trips", world.site.url());
    drop(world.site);
    world.cluster.kill(0).unwrap();
    browser.resize(360, 740).await;
    set_offline(browser, true).await;
    browser.goto(&address).await;
    for words in [&reference, "quai 3", "Place 2A", "Dernière mise à jour"] {
        browser.wait_for_text("[data-testid=trips][data-state=stale] [data-testid=trip]", words).await;
    }
}

#[tokio::test]
async fn what_is_kept_is_one_travellers_and_is_gone_at_sign_out() {
    let world = one_node(false).await;
    let browser = &world.browser;
    book_elsewhere(&world, "v-mtl-qc", "2A").await;
    let stored = async |area: &str| {
        let keys = format!("return Object.keys({area}).filter(key => /kept|ticket|trips|order/.test(key)).sort()");
        browser.run(&keys).await
    };
    world.log_in("user").await;
    browser.wait_for_element(TRIP).await;
    assert_eq!(stored("localStorage").await, json!(["vcube.trips-seen"]), "nothing is kept by default");
    assert!(!browser.run("return localStorage['vcube.trips-seen']").await.to_string().contains("Montréal"));
    browser.click("[data-testid=logout]").await;
    sign_in_to_stay(&world, "user").await;
    browser.wait_for_element(TRIP).await;
    assert_eq!(stored("localStorage").await, json!(["vcube.kept-session", "vcube.tickets", "vcube.trips-seen"]));
    browser.click("[data-testid=logout]").await;
    browser.wait_for_element("main[data-page=login]").await;
    assert_eq!([stored("localStorage").await, stored("sessionStorage").await], [json!([]), json!([])]);
    sign_in_to_stay(&world, "provider").await;
    assert_eq!(stored("localStorage").await, json!([]));
}

/// Regression test: the reference, the seat and the price of the previous traveller stayed in `localStorage`.
#[tokio::test]
async fn what_was_seen_of_a_trip_is_gone_when_another_traveller_signs_in() {
    let world = one_node(false).await;
    book_elsewhere(&world, "v-mtl-qc", "2A").await;
    world.log_in("user").await;
    world.browser.wait_for("the trip was seen", "return localStorage['vcube.trips-seen']?.includes('2A')").await;
    // As if the tab had been closed.
    world.browser.run("sessionStorage.clear()").await;
    world.log_in("user2").await;
    assert_eq!(
        world.browser.run("return localStorage['vcube.trips-seen']?.includes('2A') ?? false").await,
        json!(false)
    );
}

#[tokio::test]
async fn a_past_trip_can_be_opened() {
    let world = one_node(false).await;
    book_elsewhere(&world, "v-mtl-qc", "2A").await;
    change(&world, json!({ "departureTime": "2020-05-04T10:20:00Z", "arrivalTime": null })).await;
    world.give_session("user").await;
    world.open("/trips").await;
    world.browser.click("[data-testid=earlier-trip] summary").await;
    world.browser.wait_for_text("[data-testid=earlier-trip] [data-testid=trip]", "Référence").await;
    world.browser.wait_for_text("p:not([hidden]):has(> a[href='/user'])", "aucun voyage à venir").await;
}

#[tokio::test]
async fn the_search_offers_the_other_direction_as_such_and_keeps_the_place_in_the_list() {
    let world = one_node(false).await;
    let (browser, provider) = (&world.browser, client(&world, "provider").await);
    for number in 0..45 {
        let draft = json!({ "name": "Bus", "capacity": 1, "published": true, "departure": "Alma", "destination": "Amos",
                            "departureTime": format!("2030-05-04T12:{number:02}:00Z") });
        let made = provider.post("/api/integrated/vehicles", &draft).await.unwrap().success().unwrap().value();
        if number == 0 {
            book_elsewhere(&world, made["id"].as_str().unwrap(), "1A").await;
        }
    }
    browser.resize(360, 740).await;
    world.log_in("user").await;
    world.open("/user?from=Sherbrooke&to=Montr%C3%A9al").await;
    browser.wait_for_element("[data-testid=none-found]:not([hidden])").await;
    browser.wait_for_element("[data-vehicle-id=v-mtl-shk][data-direction=reverse]").await;
    assert_eq!(browser.count("[data-testid=vehicle]:not([data-direction])").await, 0);

    world.open("/user?from=Alma").await;
    browser.wait_for_text(".departures-day", "45 départs").await;
    browser.wait_for_element("li:first-child > [data-testid=vehicle][data-sold-out]").await;
    let row = "li:nth-child(30) > [data-testid=vehicle]";
    let top = browser
        .run(&format!("document.querySelector('{row}').scrollIntoView({{block: 'center'}}); return scrollY"))
        .await;
    for is_by_link in [true, false] {
        browser.click(row).await;
        browser.wait_for_element("[data-testid=seat]").await;
        if is_by_link {
            browser.click("[data-testid=to-departures]").await
        } else {
            browser.back().await
        }
        browser.wait_for("the place in the list", &format!("return Math.abs(scrollY - {top}) < 2")).await;
    }
}
