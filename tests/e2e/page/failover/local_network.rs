//! Tests a site of the internet whose nodes are in the user's own network, for which Chromium requires a permission.

use reference_cluster::harness::cluster::{Cluster, ClusterOptions};
use reference_cluster::harness::static_site::{POLICY, StaticSite};
use serde_json::json;

use crate::support::browser::{Browser, Look};
use crate::support::world::link_site;

/// Without a window, Chromium refuses at once instead of asking.
#[tokio::test]
async fn the_browser_that_refuses_the_local_network_is_named_instead_of_the_nodes() {
    let cluster = Cluster::start(ClusterOptions::default()).await.expect("a cluster with a leader");
    let folder = tempfile::tempdir().expect("a folder for the site");
    link_site(folder.path(), &json!({ "nodes": cluster.urls() }).to_string());
    std::fs::write(folder.path().join(POLICY), "treat-as-public-address").expect("the file is written");
    let site = StaticSite::start(folder.path(), None, None).await.expect("the site can be served");
    let look = Look { internet_port: Some(site.port()), has_interface: true, ..Look::default() };
    let browser = Browser::start(look).await;
    browser.goto(&format!("http://booking.example:{}/login", site.port())).await;
    browser.wait_for_text("[data-testid=connection-lost]", "interdit à ce site l’accès à votre réseau local").await;
    let granted = json!({ "permission": { "name": "loopback-network" }, "setting": "granted" });
    browser.devtools("Browser.setPermission", granted).await;
    browser.wait_for("the banner is gone", "return !document.querySelector('[data-testid=connection-lost]')").await;
}
