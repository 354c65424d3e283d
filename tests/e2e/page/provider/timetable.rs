//! A provider's departures at fixed times, and what the tests of their page share.

use reference_cluster::harness::client::Client;
use serde_json::{Value, json};

use super::departures::one_node;
use crate::support::api::{VEHICLES, client, list};
use crate::support::display::{edit, expect, shows};
use crate::support::world::{World, serve};

/// What messages call the first departure, `v-mtl-qc`.
pub const EXPRESS: &str = "Montréal → Québec, lun. 1 mai, 08:30 (Express 20)";
/// What they call the second one, `v-mtl-shk`.
pub const SHUTTLE: &str = "Montréal → Sherbrooke, lun. 1 mai, 12:00 (Navette 10)";
pub const DECLINE: &str = "dialog[open] [data-testid=confirm-cancel]";

/// Signs the demo provider in on Monday, 1 May 2090, at 06:00 UTC, with two departures today and one tomorrow.
pub async fn timetable(older: bool) -> (World, Client) {
    let mut world = one_node(older).await;
    let config = json!({ "nodes": world.cluster.urls(), "timeZone": "UTC", "currency": "EUR" });
    world.site = serve(&config.to_string()).await;
    let clock =
        "{ const now = Date.now, ahead = Date.parse('2090-05-01T06:00Z') - now(); Date.now = () => now() + ahead; }";
    world.browser.before_every_page(clock).await;
    world.give_session("provider").await;

    let provider = client(&world, "provider").await;
    for (id, leaves, capacity) in
        [("v-mtl-qc", "01T08:30", 8), ("v-mtl-shk", "01T12:00", 4), ("v-qc-mtl", "02T09:00", 24)]
    {
        change(&provider, id, json!({ "departureTime": format!("2090-05-{leaves}:00Z"), "capacity": capacity })).await;
    }
    (world, provider)
}

/// Returns the provider's departures as the node has them.
pub async fn stored(provider: &Client) -> Vec<Value> {
    list(provider, "/api/integrated/providers/provider/vehicles").await
}

/// Returns the only departure with this `value` in a `field`.
pub async fn stored_with(provider: &Client, field: &str, value: &str) -> Value {
    let mut found: Vec<Value> = stored(provider).await.into_iter().filter(|one| one[field] == value).collect();
    assert_eq!(found.len(), 1, "{field} {value}: {found:?}");
    found.remove(0)
}

fn merged(mut vehicle: Value, fields: &Value) -> Value {
    vehicle.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
    vehicle
}

pub fn assert_has(vehicle: &Value, fields: &Value) {
    assert_eq!(*vehicle, merged(vehicle.clone(), fields));
}

pub async fn change(provider: &Client, id: &str, fields: Value) {
    let vehicle = merged(stored_with(provider, "id", id).await, &fields);
    provider.put(&format!("{VEHICLES}/{id}"), &vehicle).await.unwrap().success().unwrap();
}

/// Creates a draft from Alma to Amos on Friday, 5 May, unless `fields` say otherwise. Returns its id.
pub async fn add(provider: &Client, fields: Value) -> String {
    let draft = json!({
        "name": "Bus", "capacity": 4, "published": false, "departure": "Alma", "destination": "Amos",
        "departureTime": "2090-05-05T10:00:00Z", "price": 20
    });
    let made = provider.post(VEHICLES, &merged(draft, &fields)).await.unwrap().success().unwrap().value();
    made["id"].as_str().unwrap().to_owned()
}

/// Books a seat, and returns the reservation.
pub async fn reserve(user: &Client, vehicle: &str, label: &str) -> Value {
    // The client cannot read the vehicles of an older backend.
    let provider = &user.get(&format!("{VEHICLES}/{vehicle}")).await.unwrap().value()["providerId"];
    let seat = json!({
        "userId": user.user_id, "providerId": provider, "vehicleId": vehicle, "seatId": format!("{vehicle}-{label}")
    });
    user.post("/reservations/", &seat).await.unwrap().success().unwrap().value()
}

pub async fn cancel(user: &Client, reservation: &Value) {
    let path = format!("/reservations/{}/cancel", reservation["id"].as_str().unwrap());
    user.put(&path, &()).await.unwrap().success().unwrap();
}

/// Returns the selector of a departure's row.
pub fn row(id: &str) -> String {
    format!("[data-vehicle-id='{id}']")
}

/// Presses an action of a departure.
pub async fn act(world: &World, id: &str, action: &str) {
    world.browser.choose(&format!("{} [data-testid={action}]", row(id))).await;
}

/// Sets fields of the open form of a departure.
pub async fn fill(world: &World, fields: &[(&str, &str)]) {
    for (field, text) in fields {
        edit(&world.browser, &format!("vehicle-{field}"), text).await;
    }
}

pub async fn notice_says(world: &World, words: &str) {
    shows(&world.browser, ".notice-text", &[words]).await;
}

pub async fn query_is(world: &World, query: &str) {
    expect(&world.browser, "location.search", json!(query)).await;
}
