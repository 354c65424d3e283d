//! Tests the settings in `config.json` that affect every call.

pub mod changing_list;
pub mod chunks;
pub mod gateways;
pub mod offline;
pub mod one_origin;
pub mod proxies;

use serde_json::{Value, json};

use crate::support::browser::js;
use crate::support::world::{World, serve};

/// Acts as a gateway: records which requests contain the header, and removes it before they reach the nodes, which do
/// not know it.
const GATEWAY: &str = "
    window.asked = [];
    const real = window.fetch;
    window.fetch = (request, ...rest) => {
        if (request.headers) {
            asked.push({path: new URL(request.url).pathname, key: request.headers.get('X-Gateway-Key')});
            request.headers.delete('X-Gateway-Key');
        }
        return real(request, ...rest);
    };";

#[tokio::test]
async fn headers_of_the_configuration_go_with_every_request_and_in_no_export() {
    let world = World::start().await;
    let config = json!({ "nodes": world.cluster.urls(), "headers": { "X-Gateway-Key": "k-secret" } });
    let site = serve(&config.to_string()).await;
    world.browser.before_every_page(GATEWAY).await;
    world.browser.goto(&format!("{}/login", site.url())).await;
    world.fill_in_login("admin").await;
    world.browser.click("[data-testid=login-submit]").await;
    world.wait_for_state(0, "healthy").await;
    world.browser.click("header a[href='/live']").await;
    let streams = "return asked.some(one => one.path.includes('/events/stream'))";
    world.browser.wait_for("a stream", streams).await;
    let asked = world.browser.run("return asked").await;
    let asked = asked.as_array().cloned().unwrap_or_default();
    let path = |one: &Value| one["path"].as_str().unwrap_or_default().to_owned();
    assert!(asked.iter().any(|one| path(one) == "/api/auth/login"), "{asked:?}");
    for one in asked.iter().filter(|one| path(one).starts_with("/api/") || path(one).starts_with("/reservations")) {
        assert_eq!(one["key"], json!("k-secret"), "{}", path(one));
    }
    let journal = world.browser.run_async("return JSON.stringify(await window.apiService.journal())").await;
    assert!(!journal.to_string().contains("k-secret"));
    world.browser.follow_menu("/settings").await;
    world.browser.wait_for_element("[data-testid=settings-export]").await;
    let kept = "let text = ''; URL.createObjectURL = blob => { window.saved = blob; return 'blob:x'; }; \
                document.querySelector('[data-testid=settings-export]').click(); return await window.saved.text()";
    let exported = world.browser.run_async(kept).await;
    assert!(exported.as_str().is_some_and(|text| text.contains("nodes") && !text.contains("k-secret")), "{exported}");
}

/// Regression test: only administrators could see the list, while everybody's password was sent to its nodes.
#[tokio::test]
async fn the_login_names_the_nodes_of_this_browser_and_offers_those_of_the_site() {
    let world = World::start().await;
    world.open("/login").await;
    let own = &world.cluster.urls()[1];
    let settings = json!({ "nodes": [own] }).to_string();
    world.browser.run(&format!("localStorage.setItem('vcube.settings', {})", js(&settings))).await;
    world.browser.reload().await;
    world.browser.wait_for_text("[data-testid=own-nodes]", own).await;
    world.browser.click("[data-testid=use-site-nodes]").await;
    world.browser.wait_for("the note is gone", "return !document.querySelector('[data-testid=own-nodes]')").await;
    let nodes = "return (await apiService.nodesHealthStatus()).nodes.map(node => node.url)";
    assert_eq!(world.browser.run_async(nodes).await, json!(world.cluster.urls()));
}

#[tokio::test]
async fn a_header_that_cannot_be_sent_is_refused_with_its_reason_and_without_its_value() {
    let world = World::start().await;
    for (name, fr, en) in [
        ("Cookie", "les navigateurs l’interdisent", "browsers forbid it"),
        ("Authorization", "l’application le fixe elle-même", "the application sets it itself"),
    ] {
        let config = json!({ "nodes": world.cluster.urls(), "headers": { name: "k-secret" } });
        let site = serve(&config.to_string()).await;
        for (lang, words) in [("fr", fr), ("en", en)] {
            world.browser.goto(&site.url()).await;
            world.browser.run(&format!("localStorage.setItem('vcube.lang', {})", js(lang))).await;
            world.browser.reload().await;
            world.browser.wait_for_text("main", words).await;
            let text = world.browser.run("return document.body.innerText").await;
            let text = text.as_str().unwrap_or_default();
            assert!(text.contains(name) && text.contains("config") && !text.contains("k-secret"), "{text}");
        }
    }
}
