//! The trips of a traveller: tickets, calendar files, cancellations, and changes that the provider makes.

use reference_cluster::wire::Vehicle;
use serde_json::json;

use crate::support::browser::{Browser, Look, js};
use crate::support::world::{World, serve};

const TRIP: &str = "[data-testid=trip]";
const VEHICLE: &str = "/api/integrated/vehicles/v-mtl-qc";

async fn book(world: &World, seats: &[&str]) {
    let client = world.cluster.client(0).unwrap().login_demo("user").await.unwrap();
    for seat in seats {
        let wanted = client.wanted_seat("v-mtl-qc", seat).await.unwrap();
        client.book(&wanted, None).await.unwrap().success().unwrap();
    }
}

/// Changes the vehicle as its provider.
async fn change(world: &World, change: impl FnOnce(&mut Vehicle)) {
    let client = world.cluster.client(0).unwrap().login_demo("provider").await.unwrap();
    let mut vehicle = client.vehicle("v-mtl-qc").await.unwrap();
    change(&mut vehicle);
    client.put(VEHICLE, &vehicle).await.unwrap().success().unwrap();
}

#[tokio::test]
async fn a_trip_is_one_ticket_that_goes_into_the_calendar_and_loses_one_seat_or_all() {
    let world = World::start().await;
    book(&world, &["2A", "2B", "3C"]).await;
    world.log_in("user").await;
    world.browser.click("a[href='/trips']").await;
    world.browser.wait_for_text(TRIP, "Place 2B").await;
    assert_eq!((world.browser.count(TRIP).await, world.browser.count("[data-testid=reservation]").await), (1, 3));
    world.browser.wait_for_text("[data-testid=trip-price]", "103,50").await;

    world.browser.run("URL.createObjectURL = file => { window.file = file; return 'blob:x'; }").await;
    world.browser.click("[data-testid=trip-calendar]").await;
    let file = world.browser.run_async("return await window.file.text()").await;
    let file = file.as_str().expect("a text");
    assert!(file.contains("BEGIN:VEVENT") && file.contains("Montréal → Québec (places 2A\\, 2B\\, 3C)"), "{file}");

    world.browser.click("[data-testid=reservation]:first-child [data-testid=cancel]").await;
    world.browser.click("dialog[open] [data-testid=confirm-accept]").await;
    world.browser.wait_for_text("[data-testid=trip-price]", "69,00").await;
    world.browser.click("[data-testid=trip-calendar]").await;
    let file = world.browser.run_async("return await window.file.text()").await;
    assert!(file.as_str().is_some_and(|file| file.contains("(places 2B\\, 3C)")), "{file}");
    assert_eq!(world.browser.count("[data-testid=trip-news]").await, 0, "the traveller did this");
    world.browser.click("[data-testid=cancel-all]").await;
    world.browser.wait_for_text("dialog[open]", "2B, 3C").await;
    world.browser.click("dialog[open] [data-testid=confirm-accept]").await;
    world.browser.wait_for_element(&format!("{TRIP}[data-cancelled=true]")).await;
}

#[tokio::test]
async fn a_change_by_the_provider_is_said_until_it_is_seen() {
    let world = World::start().await;
    change(&world, |vehicle| vehicle.departure_time = Some("2030-05-04T10:20:00Z".to_owned())).await;
    book(&world, &["2A"]).await;
    world.give_session("user").await;
    world.open("/trips").await;
    world.browser.wait_for_element("[data-testid=trip-time]").await;
    change(&world, |vehicle| vehicle.departure_time = Some("2030-05-05T11:00:00Z".to_owned())).await;
    let client = world.cluster.client(0).unwrap().login_demo("provider").await.unwrap();
    client.post(&format!("{VEHICLE}/unpublish"), &()).await.unwrap().success().unwrap();
    for _ in 0..2 {
        world.browser.reload().await;
        world.browser.wait_for_text("[data-testid=trip-news]", "Nouvel horaire").await;
        world.browser.wait_for_text("[data-testid=trip-news]", "ne vend plus").await;
    }
    world.browser.click("[data-testid=trip-seen]").await;
    world.browser.reload().await;
    world.browser.wait_for_element("[data-testid=trip-time]").await;
    assert_eq!(world.browser.count("[data-testid=trip-news]").await, 0);
}

/// Regression test: a bus left at 07:00 for one person and at 13:00 for another.
#[tokio::test]
async fn the_provider_and_the_traveller_read_the_same_time_wherever_they_are() {
    let mut world = World::start().await;
    let config = json!({ "nodes": world.cluster.urls(), "timeZone": "America/Toronto", "currency": "CAD" });
    world.site = serve(&config.to_string()).await;
    let go_to = async |browser: &Browser, zone: &str| {
        browser.devtools("Emulation.setTimezoneOverride", json!({ "timezoneId": zone })).await;
    };
    go_to(&world.browser, "Asia/Tokyo").await;
    world.log_in("provider").await;
    world.open("/provider?edit=v-mtl-qc").await;
    let type_time = format!(
        "const field = document.getElementById('vehicle-time'); field.value = {}; \
         field.dispatchEvent(new Event('input', {{bubbles: true}}))",
        js("2030-05-04T14:00")
    );
    world.browser.wait_for("the form", "return document.getElementById('vehicle-time')?.value").await;
    world.browser.run(&type_time).await;
    world.browser.click("[data-testid=vehicle-save]").await;
    world.browser.wait_for_element("[data-testid=notice][class*=ok]").await;
    world.browser.run("sessionStorage.clear()").await;
    go_to(&world.browser, "Europe/Paris").await;
    world.log_in("user").await;
    world.browser.wait_for_text("[data-vehicle-id=v-mtl-qc] [data-testid=vehicle-time]", "14:00").await;
    world.browser.wait_for_text("[data-testid=zone]", "Est").await;
}

#[tokio::test]
async fn a_password_is_shown_while_it_is_typed_and_changed_with_the_account() {
    let world = World::with(reference_cluster::harness::cluster::ClusterOptions::default(), Look::default()).await;
    world.open("/login").await;
    world.fill_in_login("user").await;
    world.browser.click("[data-testid=login-password-show]").await;
    world.browser.wait_for_element("#login-password[type=text]").await;
    world.browser.click("[data-testid=login-submit]").await;
    world.browser.wait_for_element("main[data-page=user]").await;
    world.wait_until_all_healthy().await;
    world.browser.follow_menu("/settings").await;
    let name = "return document.getElementById('account-name')?.value";
    assert_eq!(world.browser.wait_for("the name", name).await, json!("Louis Bouchard"));
    world.browser.type_into("#account-name", " fils").await;
    world.browser.click("[data-testid=account-save]").await;
    world.browser.wait_for_text("[data-testid=notice][class*=ok]", "enregistré").await;
    world.browser.type_into("#account-password", "wrong").await;
    world.browser.type_into("#account-new-password", "another secret").await;
    world.browser.click("[data-testid=password-save]").await;
    world.browser.wait_for_element("#account-password[aria-invalid=true]").await;
    world.browser.run("document.getElementById('account-password').select()").await;
    world.browser.type_into("#account-password", "user-demo").await;
    world.browser.click("[data-testid=password-save]").await;
    world.browser.wait_for_text("[data-testid=notice][class*=ok]", "mot de passe a été changé").await;
    // The new token is in use: the page goes on.
    world.browser.click("a[href='/trips']").await;
    world.browser.wait_for_element("[data-testid=trips][data-state=ready]").await;
    let client = world.cluster.client(0).unwrap();
    assert!(client.login_demo("user").await.is_err(), "the old password is no longer accepted");
}
