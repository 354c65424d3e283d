//! The pages of a traveller, and what their tests share.

mod changes;
mod departures;
mod older_backend;
mod seats;
mod tickets;

use reference_cluster::harness::cluster::ClusterOptions;
use serde_json::{Value, json};

use crate::support::api::{VEHICLES, client, list};
use crate::support::browser::{Browser, Look};
use crate::support::display::{expect, shows};
use crate::support::world::{World, serve};

const ROW: &str = "[data-testid=vehicle]";
const SEAT: &str = "[data-testid=seat]";
const RESERVE: &str = "[data-testid=reserve]";
const PROBLEM: &str = "[data-testid=reserve-problem] > *";
const FIRST_TRIP: &str = "[data-testid=trip]:first-child";
const TERMS: &str = "Paiement à bord.";
const WITHDRAWN: &str = "La compagnie ne vend plus de places pour ce départ. Demandez-lui s’il est maintenu.";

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

async fn is_at(browser: &Browser, address: &str) {
    expect(browser, "elements('main').map(() => decodeURI(location.pathname + location.search))", json!([address]))
        .await;
}

async fn leave_at(browser: &Browser, times: &[&str]) {
    shows(browser, "[data-testid=vehicle-time]", times).await;
}

async fn first_reference(browser: &Browser) -> String {
    let read = "return document.querySelector('[data-testid=trip-reference]')?.textContent";
    browser.wait_for("a reference", read).await.as_str().unwrap().to_owned()
}
