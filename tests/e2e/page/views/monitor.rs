//! The operator's overview and the history of incidents, and what their tests share.

mod incidents;
mod large_cluster;
mod maintenance;
mod overview;

use reference_cluster::harness::cluster::{Cluster, ClusterOptions};
use serde_json::{Value, json};

use crate::support::browser::{Browser, Look};
use crate::support::world::{World, serve};

const SITUATION: &str = ".situation-text";
const REFRESH: &str = "[data-testid=nodes-refresh]:not([aria-busy])";

/// Starts a cluster, and an English browser in UTC with the session of an administrator. `config` gets the nodes' addresses.
async fn administrator(nodes: usize, config: impl FnOnce(&[String]) -> Value) -> World {
    let options = ClusterOptions { nodes, ..ClusterOptions::default() };
    let (cluster, browser) =
        tokio::join!(Cluster::start(options), Browser::start(Look { language: "en", ..Look::default() }));
    let cluster = cluster.unwrap();
    let site = serve(&config(&cluster.urls()).to_string()).await;
    browser.devtools("Emulation.setTimezoneOverride", json!({ "timezoneId": "UTC" })).await;

    let world = World { browser, site, cluster };
    world.give_session("admin").await;
    world
}
