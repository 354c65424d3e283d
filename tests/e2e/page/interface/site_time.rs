//! Tests that everybody reads and enters times on the clocks of the site, wherever the browser is.

use reference_cluster::harness::cluster::{Cluster, ClusterOptions};
use serde_json::json;

use crate::support::browser::{Browser, Look, js};
use crate::support::world::{World, serve};

/// Starts a site in Paris and a browser in Toronto.
async fn far_away() -> World {
    let (cluster, browser) = tokio::join!(Cluster::start(ClusterOptions::default()), Browser::start(Look::default()));
    let cluster = cluster.expect("a cluster with a leader");
    let site = serve(&json!({ "nodes": cluster.urls(), "timeZone": "Europe/Paris" }).to_string()).await;
    browser.devtools("Emulation.setTimezoneOverride", json!({ "timezoneId": "America/Toronto" })).await;
    World { browser, site, cluster }
}

async fn enter(world: &World, time: &str) {
    let script = format!(
        "const field = document.getElementById('vehicle-time'); field.value = {}; \
         field.dispatchEvent(new Event('input', {{bubbles: true}}))",
        js(time)
    );
    world.browser.run(&script).await;
}

/// Regression test: providers entered times in the zone of their browser, and travellers read them in that of theirs.
#[tokio::test]
async fn a_departure_is_entered_and_read_on_the_clocks_of_the_site() {
    let world = far_away().await;
    world.give_session("provider").await;
    world.open("/provider?edit=v-mtl-qc").await;
    world.browser.wait_for("the time", "return document.getElementById('vehicle-time')?.value").await;
    // The clocks skip this hour in Paris, but not in Toronto.
    enter(&world, "2030-03-31T02:30").await;
    world.browser.click("[data-testid=vehicle-save]").await;
    world.browser.wait_for_element("#vehicle-time[aria-invalid=true]").await;
    world.browser.wait_for_text("#vehicle-time-note", "03:30").await;
    enter(&world, "2030-03-31T03:30").await;
    world.browser.click("[data-testid=vehicle-save]").await;
    let saved = "const {body} = await apiService.fetchWithFailover('/api/integrated/vehicles/v-mtl-qc'); \
                 return Date.parse(body.departureTime) === Date.parse('2030-03-31T01:30Z')";
    world.browser.wait_for("the moment that is meant in Paris", saved).await;
}
