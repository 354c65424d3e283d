//! Tests the way of somebody without an account, the way back, news about a trip, and a forgotten password.

use reference_cluster::harness::cluster::ClusterOptions;
use serde_json::json;

use crate::booking::removals::is_told;
use crate::booking::tickets::change_departure;
use crate::support::api::{VEHICLES, client, list};
use crate::support::browser::{Browser, Look, js};
use crate::support::world::{World, log_in};

const SEATS: [&str; 2] = ["[data-seat-id=v-mtl-qc-2A]", "[data-seat-id=v-mtl-qc-2B]"];

async fn one_node(older: bool) -> World {
    World::with(ClusterOptions { nodes: 1, older, ..ClusterOptions::default() }, Look { width: 360, ..Look::default() })
        .await
}

async fn choose_two_seats(browser: &Browser) {
    browser.click("[data-testid=see-departures]").await;
    browser.click("main[data-page=departures] [data-testid=vehicle][data-vehicle-id=v-mtl-qc]").await;
    for seat in SEATS {
        browser.click(seat).await;
    }
    browser.click("[data-testid=reserve]").await;
    browser.wait_for_element("main[data-page=login]").await;
}

#[tokio::test]
async fn a_visitor_chooses_seats_registers_books_them_and_is_offered_the_way_back() {
    let world = one_node(false).await;
    let browser = &world.browser;
    world.open("/departures").await;
    browser.click("[data-testid=sign-in]").await;
    choose_two_seats(browser).await;
    browser.click("[role=tab]:nth-child(2)").await;
    for (field, text) in
        [("name", "Ana Roy"), ("email", "ana@example.org"), ("phone", "418 555 0101"), ("password", "secret word")]
    {
        browser.type_into(&format!("#register-{field}"), text).await;
    }
    change_departure(&world, "v-mtl-qc", json!({ "price": 99 })).await;
    browser.click("[data-testid=register-submit]").await;
    browser.wait_for_text("main[data-page=user] [data-testid=reserve]", "2A, 2B").await;
    is_told(&world, "99,00 au lieu de 34,50").await;
    book_and_go_back(browser).await;
}

#[tokio::test]
async fn the_way_back_is_offered_before_an_older_backend_too() {
    let world = one_node(true).await;
    world.log_in("user").await;
    world.browser.click("[data-testid=vehicle][data-vehicle-id=v-mtl-qc]").await;
    world.browser.click(SEATS[0]).await;
    book_and_go_back(&world.browser).await;
}

async fn book_and_go_back(browser: &Browser) {
    browser.click("[data-testid=reserve]").await;
    browser.click("[data-testid=booking-confirmation] [data-testid=book-return]").await;
    let places = |from: &str, to: &str| {
        let of = |end: &str| format!("document.querySelector('[data-testid=search-{end}]').value");
        format!("return {} === {} && {} === {}", of("from"), js(from), of("to"), js(to))
    };
    browser.wait_for("the way back", &places("Québec", "Montréal")).await;
    browser.click("[data-testid=search-swap]").await;
    browser.wait_for("the way there", &places("Montréal", "Québec")).await;
}

#[tokio::test]
async fn a_visitor_keeps_the_seats_after_another_has_signed_out_sees_no_passenger_and_is_told_of_a_new_price() {
    let world = one_node(false).await;
    let browser = &world.browser;
    let other = world.cluster.client(0).unwrap().login_demo("user2").await.unwrap();
    let taken = other.book_any("v-mtl-qc").await.unwrap();
    world.log_in("user2").await;
    browser.run("document.querySelector('[data-testid=logout]').click()").await;
    choose_two_seats(browser).await;
    browser.back().await;
    browser
        .wait_for_element(&format!("[data-seat-id='{}'][data-available=false]:not([data-mine=true])", taken.seat_id))
        .await;
    let name = reference_cluster::demo_account("user2").unwrap().name;
    assert_eq!(browser.evaluate(&format!("document.body.innerHTML.includes({})", js(name))).await, false);
    browser.forward().await;
    let provider = client(&world, "provider").await;
    let mut bus = list(&provider, VEHICLES).await.into_iter().find(|one| one["id"] == "v-mtl-qc").unwrap();
    bus["price"] = json!(99);
    provider.put("/api/integrated/vehicles/v-mtl-qc", &bus).await.unwrap().success().unwrap();
    world.fill_in_login("user").await;
    browser.click("[data-testid=login-submit]").await;
    browser.wait_for_text("main[data-page=user] [data-testid=reserve]", "2A, 2B").await;
    browser.wait_for_text("[data-testid=notice]", "99,00").await;
}

#[tokio::test]
async fn before_a_backend_that_refuses_visitors_the_search_continues_after_the_login() {
    let world = one_node(true).await;
    world.open("/departures?from=Alma").await;
    world.browser.wait_for_element("main[data-page=login] [data-testid=forgot-password]").await;
    world.browser.wait_for_text(".login-about", "pour voir les départs").await;
    world.fill_in_login("user").await;
    world.browser.click("[data-testid=login-submit]").await;
    world.browser.wait_for("the search", "return location.pathname + location.search === '/user?from=Alma'").await;
}

#[tokio::test]
async fn a_trip_that_was_moved_or_called_off_is_the_first_thing_until_it_has_been_seen() {
    const ALERT: &str = "[data-testid=trip-alert]";
    let world = one_node(false).await;
    let (browser, node) = (&world.browser, world.cluster.client(0).unwrap());
    let (user, provider) = (node.clone().login_demo("user").await.unwrap(), node.login_demo("provider").await.unwrap());
    let mut fields = json!({ "name": "Bus", "capacity": 4, "published": true, "departure": "Alma", "destination": "Amos",
                             "departureTime": "2090-05-04T08:30:00Z", "arrivalTime": "2090-05-04T11:00:00Z" });
    let made = provider.post("/api/integrated/vehicles", &fields).await.unwrap().value();
    let path = format!("/api/integrated/vehicles/{}", made["id"].as_str().unwrap());
    let booking = json!({ "userId": "user", "providerId": "provider", "vehicleId": made["id"],
                          "seatId": user.seats(made["id"].as_str().unwrap()).await.unwrap()[0].id });
    user.post("/reservations/", &booking).await.unwrap().success().unwrap();
    fields["departureTime"] = json!("2090-05-04T09:00:00Z");
    provider.put(&path, &fields).await.unwrap().success().unwrap();
    world.log_in("user").await;
    browser.wait_for_text(ALERT, "Nouvel horaire").await;
    let seen = format!(
        "const one = document.querySelector('{ALERT}'); return [one.getBoundingClientRect().top < 200, /Trajet|Embarquement|Arrivée/.test(one.textContent)]"
    );
    assert_eq!(browser.run(&seen).await, json!([true, false]), "it names the time alone");
    browser.click("[data-testid=trip-alert-seen]").await;

    provider
        .post(&format!("{path}/unpublish"), &json!({ "callOff": { "reason": "Neige" } }))
        .await
        .unwrap()
        .success()
        .unwrap();
    browser.reload().await;
    browser.wait_for_text(ALERT, "Neige").await;
    user.book_any("v-mtl-qc").await.unwrap();
    browser.click("[data-testid=trip-alert-seen]").await;
    browser.reload().await;
    browser.wait_for_text("[data-testid=trip]:nth-child(2)", "Neige").await;
    assert_eq!(browser.count(ALERT).await, 0);
    world.open(&format!("/trips?vehicle={}", made["id"].as_str().unwrap())).await;
    browser.wait_for_text("[data-testid=trip]:first-child", "Neige").await;
}

#[tokio::test]
async fn before_an_older_backend_the_browser_of_the_booking_names_what_has_changed() {
    let world = one_node(true).await;
    let browser = &world.browser;
    world.log_in("user").await;
    browser.click("[data-testid=vehicle][data-vehicle-id=v-mtl-qc]").await;
    browser.click(SEATS[0]).await;
    browser.click("[data-testid=reserve]").await;
    browser.wait_for_element("[data-testid=booking-confirmation]").await;
    let provider = client(&world, "provider").await.identified("provider", reference_cluster::wire::Role::Provider);
    let mut bus = list(&provider, VEHICLES).await.into_iter().find(|one| one["id"] == "v-mtl-qc").unwrap();
    bus["destination"] = json!("Amos");
    provider.put("/api/integrated/vehicles/v-mtl-qc", &bus).await.unwrap().success().unwrap();
    world.open("/user").await;
    browser.wait_for_text("[data-testid=trip-alert]", "Amos au lieu de").await;
}

#[tokio::test]
async fn a_temporary_password_is_shown_once_kept_nowhere_and_has_to_be_replaced() {
    let (world, admin) = tokio::join!(one_node(false), Browser::start(Look::default()));
    let (browser, email) = (&world.browser, reference_cluster::demo_account("user").unwrap().email);
    log_in(&admin, &world.site.url(), "admin").await;
    admin.follow_menu("/bookings").await;
    admin.click("[data-testid=accounts-toggle] summary").await;
    admin.type_into("[data-testid=accounts][data-state=ready] [data-testid=account-search]", email).await;
    admin.wait_for_element("[data-testid=account]:only-child").await;
    admin.click(&format!("[data-testid=temporary-password][aria-label$=' {email}']")).await;
    admin.click("dialog[open] [data-testid=confirm-accept]").await;
    let password = admin
        .wait_for("the password", "return document.querySelector('[data-testid=temporary-password-text]').textContent")
        .await;
    let password = password.as_str().unwrap();
    admin.click("dialog[open] [data-testid=confirm-cancel]").await;
    let traces = "return JSON.stringify([document.body.innerHTML, localStorage, sessionStorage, location.href, \
                  performance.getEntriesByType('resource').map(one => one.name), await apiService.journal()])";
    assert!(!admin.run_async(traces).await.to_string().contains(password));

    world.open("/login").await;
    browser.wait_for_text("[data-testid=forgot-password]", "administrateur").await;
    browser.type_into("#login-email", email).await;
    browser.type_into("#login-password", &format!("{password} \u{e007}")).await;
    browser.wait_for_element("#login-new-password:focus").await;
    browser.type_into("#login-new-password", "my\u{e007}").await;
    browser.wait_for_text("[data-testid=login-error]", "6 caractères").await;
    browser.type_into("#login-new-password", " own\u{e007}").await;
    browser.wait_for_element("main[data-page=user]").await;
    assert_eq!(browser.evaluate("document.body.textContent.includes('6 caractères')").await, false, "nor is it spoken");
    world.cluster.client(0).unwrap().login(email, "my own").await.unwrap();
}

#[tokio::test]
async fn a_chosen_password_with_a_space_after_it_is_wrong() {
    let world = one_node(false).await;
    world.open("/login").await;
    world.fill_in_login("user").await;
    world.browser.type_into("#login-password", " \u{e007}").await;
    world.browser.wait_for_text("[data-testid=login-error]", "incorrect").await;
}

/// Regression test: the second password replaced the first, and one that arrived after its page was left was lost.
#[tokio::test]
async fn temporary_passwords_that_arrive_late_are_all_shown() {
    const HOLD_RESPONSES: &str = "
        const send = fetch, released = new Promise(resolve => window.release = resolve);
        window.fetch = (request, ...more) =>
            /temporary-password/.test(request.url) ? released.then(() => send(request, ...more)) : send(request, ...more)";
    let world = one_node(false).await;
    let browser = &world.browser;
    world.give_session("admin").await;
    world.open("/bookings").await;
    browser.click("[data-testid=accounts-toggle] summary").await;
    browser.run(HOLD_RESPONSES).await;
    let mut waiting = ["user", "provider"].map(|name| reference_cluster::demo_account(name).unwrap().email).to_vec();
    for email in &waiting {
        browser.click(&format!("[data-testid=temporary-password][aria-label$=' {email}']")).await;
        browser.click("dialog[open] [data-testid=confirm-accept]").await;
    }
    browser.click("header .brand").await;
    browser.wait_for_element("main[data-page=admin]").await;
    browser.run("release()").await;

    while !waiting.is_empty() {
        let read = "return ['h2', 'code'].map(tag => document.querySelector(`dialog[open] ${tag}`).textContent)";
        let [title, password]: [String; 2] =
            serde_json::from_value(browser.wait_for("a password", read).await).unwrap();
        let email = waiting.remove(waiting.iter().position(|email| title.contains(email)).expect("another account"));
        let login = reqwest::Client::new().post(format!("{}/api/auth/login", world.cluster.url(0)));
        let response = login.json(&serde_json::json!({ "email": email, "password": password })).send().await.unwrap();
        assert!(response.text().await.unwrap().contains("temporary_password"), "{email}");
        browser.click("dialog[open] [data-testid=confirm-cancel]").await;
    }
}

#[tokio::test]
async fn an_older_backend_offers_no_temporary_password() {
    let world = one_node(true).await;
    world.give_session("admin").await;
    world.open("/bookings").await;
    world.browser.click("[data-testid=accounts-toggle] summary").await;
    world.browser.wait_for_element("[data-testid=accounts][data-state=ready] tbody tr").await;
    assert_eq!(world.browser.count("[data-testid=temporary-password]").await, 0);
    assert_eq!(world.browser.count("[data-testid=accounts] thead th").await, 3, "nor a column for it");
}
