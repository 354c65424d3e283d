//! Tests the page of one node, and the requirement of a node.

use axum::handler::Handler;
use axum::http::StatusCode;
use reference_cluster::harness::cluster::{Cluster, ClusterOptions};
use serde_json::json;

use crate::support::browser::{Browser, Look};
use crate::support::world::{World, serve};

#[tokio::test]
async fn an_operator_opens_a_node_by_its_name_and_reads_what_it_thinks_of_the_others() {
    let world = World::start().await;
    world.log_in("admin").await;
    world.wait_for_state(1, "healthy").await;
    world.browser.click("[data-node-index='1'] [data-testid=node-link]").await;
    world.browser.wait_for_element("main[data-page=node] [data-testid=node-detail][data-node-state=healthy]").await;
    world.browser.wait_for("two peers", "return document.querySelectorAll('[data-testid=peer]').length === 2").await;
    world.browser.wait_for_element("[data-testid=failover-event]").await;
    let foreign = world.browser.count("[data-testid=failover-event]:not([data-node-index='1'])").await;
    let own = world.browser.count("[data-testid=failover-event][data-node-index='1']").await;
    assert!(own > 0, "no journal entry is about this node, but {foreign} are about another one");
    world.browser.click("[data-testid=back]").await;
    world.browser.wait_for_element("main[data-page=admin]").await;
}

#[tokio::test]
async fn a_required_node_is_named_on_every_page_until_the_requirement_is_lifted() {
    let world = World::start().await;
    world.log_in("admin").await;
    world.wait_for_state(2, "healthy").await;
    world.browser.click("[data-node-index='2'] [data-testid=node-link]").await;
    world.browser.click("[data-testid=node-require]").await;
    world.browser.wait_for_element("[data-testid=node-required]").await;
    world.browser.click("[data-testid=back]").await;
    world.wait_for_current(2).await;
    assert_eq!(world.browser.count("[data-testid=node-required]").await, 1);
    world.browser.click("[data-testid=lift-requirement]").await;
    world.wait_for_current(0).await;
    assert_eq!(world.browser.count("[data-testid=node-required]").await, 0);
    let focused = world.browser.run("return document.activeElement?.id").await;
    assert_eq!(focused, "main", "the focus moves to the page when the banner disappears");
}

/// Starts a gateway whose responses only pages of its own origin may load, and returns its address.
async fn gateway() -> String {
    serve_everywhere(|| async { ([("Cross-Origin-Resource-Policy", "same-origin")], "{}") }).await
}

/// Serves the same response at every address of a server, whose address is returned.
async fn serve_everywhere<H: Handler<T, ()>, T: 'static>(answer: H) -> String {
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.expect("a free port");
    let address = listener.local_addr().expect("the port");
    tokio::spawn(async move { axum::serve(listener, axum::Router::new().fallback(answer)).await });
    format!("http://{address}")
}

#[tokio::test]
async fn a_proxy_that_wants_a_new_sign_in_is_named_and_the_page_leads_to_it() {
    let (sign_in, is_signed_in) = tokio::sync::watch::channel(false);
    let redirect = move || async move {
        let headers = [("Access-Control-Allow-Origin", "*"), ("Location", "http://127.0.0.1:9/sign-in")];
        let status = if *is_signed_in.borrow() { StatusCode::OK } else { StatusCode::FOUND };
        (status, headers, axum::Json(json!({ "status": "UP" })))
    };
    let proxy = serve_everywhere(redirect).await;
    let site = serve(&json!({ "nodes": [proxy] }).to_string()).await;
    let browser = Browser::start(Look::default()).await;
    browser.goto(&format!("{}/login?next=%2Ftrips", site.url())).await;
    browser.wait_for_text("[data-testid=connection-lost]", "connexion à ce site a probablement expiré").await;
    let address = browser.attribute("[data-testid=sign-in-again]", "href").await;
    assert_eq!(address.as_deref(), Some("/login?next=%2Ftrips&from-host"), "the service worker ignores this address");
    // The user signs in at the proxy in another tab.
    sign_in.send_replace(true);
    browser.wait_for("the banner to end", "return !document.querySelector('[data-testid=sign-in-again]')").await;
}

#[tokio::test]
async fn nodes_that_start_after_the_page_are_not_said_to_forbid_it() {
    let world = World::start().await;
    (0..3).for_each(|index| world.cluster.kill(index).unwrap());
    world.open("/login").await;
    world.browser.wait_for_element("[data-testid=connection-lost]").await;
    let watch = "new MutationObserver(() => window.blamed ??= document.querySelector('#barrier-title')?.textContent)
                 .observe(document.body, {subtree: true, childList: true})";
    world.browser.run(watch).await;
    for index in 0..3 {
        world.cluster.restart(index).await.unwrap();
    }
    // The page looks for a cause until the first node is healthy, which is observed for up to half a minute.
    let is_back = "return (await apiService.nodesHealthStatus()).nodes.some(node => node.state === 'healthy')";
    let restarted = std::time::Instant::now();
    while world.browser.run_async(is_back).await != json!(true) {
        assert!(restarted.elapsed().as_secs() < 90, "no node has become healthy");
        tokio::time::sleep(std::time::Duration::from_millis(250)).await;
    }
    assert_eq!(world.browser.run("return window.blamed ?? null").await, json!(null));
}

#[tokio::test]
async fn a_node_that_forbids_the_page_is_told_from_a_dead_one() {
    let cluster = Cluster::start(ClusterOptions::default()).await.expect("a cluster with a leader");
    // The server answers, but without CORS headers.
    let stranger = serve("{}").await;
    let mut nodes = cluster.urls();
    nodes.extend([stranger.url().to_string(), gateway().await]);
    let site = serve(&json!({ "nodes": nodes }).to_string()).await;
    let world = World { browser: Browser::start(Look::default()).await, site, cluster };
    world.give_session("admin").await;
    world.open("/nodes/3").await;
    world.browser.wait_for_element("[data-testid=finding][data-finding=cors]").await;
    world.open("/nodes/4").await;
    world.browser.wait_for_text("[data-testid=finding]", "Cross-Origin-Resource-Policy").await;
    world.cluster.kill(2).unwrap();
    world.open("/nodes/2").await;
    world.browser.wait_for_element("[data-testid=finding][data-finding=dead]").await;
    world.browser.wait_for_element("[data-testid=no-view][data-why=silent]").await;
}
