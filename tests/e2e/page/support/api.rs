//! Asks the first node directly, without the page.

use reference_cluster::harness::client::Client;
use serde_json::Value;

use crate::support::world::World;

pub const VEHICLES: &str = "/api/integrated/vehicles";

/// Returns a client that is signed in as a demo account.
pub async fn client(world: &World, account: &str) -> Client {
    world.cluster.client(0).unwrap().login_demo(account).await.unwrap()
}

pub async fn list(client: &Client, path: &str) -> Vec<Value> {
    client.get(path).await.unwrap().success().unwrap().json().unwrap()
}
