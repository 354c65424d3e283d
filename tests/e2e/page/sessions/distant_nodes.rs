//! Every flow that writes and then signs in or reads, with nodes 30 ms apart and a follower as the first node. On the loopback
//! interface, a follower has a write before the page can ask for it.

use std::time::Duration;

use reference_cluster::harness::cluster::{Cluster, ClusterOptions};
use serde_json::json;

use crate::support::browser::{Browser, Look};
use crate::support::world::{World, serve};

const ENTER: &str = "\u{e007}";
const SUCCESS: &str = "[data-testid=notice][class*=ok]";

/// `older` nodes check a password against their own state, so that the page has to find one that knows it.
async fn distant_world(older: bool) -> World {
    let options =
        ClusterOptions { older, with_links: true, election_ms: Some((3_000, 6_000)), ..ClusterOptions::default() };
    let (cluster, browser) = tokio::join!(Cluster::start(options), Browser::start(Look::default()));
    let cluster = cluster.expect("a cluster with a leader");
    cluster.delay_links(Duration::from_millis(30)).unwrap();

    let mut leader_last = cluster.urls();
    leader_last.rotate_left(cluster.wait_for_leader().await.unwrap() + 1);
    let site = serve(&json!({ "nodes": leader_last }).to_string()).await;
    World { browser, site, cluster }
}

/// Types into the fields whose ids are `form`, a hyphen and a name.
async fn fill_in(browser: &Browser, form: &str, fields: &[(&str, &str)]) {
    for (name, text) in fields {
        browser.type_into(&format!("#{form}-{name}"), text).await;
    }
}

async fn register(world: &World, role: &str, further_fields: &[(&str, &str)]) {
    let browser = &world.browser;
    world.open_and_settle(&format!("/login?tab={role}")).await;
    let fields = [("name", "Ana Roy"), ("email", "ana@example.org"), ("phone", "1"), ("password", "a secret")];
    fill_in(browser, "register", &fields).await;
    fill_in(browser, "register", further_fields).await;

    browser.click("[data-testid=register-submit]").await;
    browser.wait_for_element(&format!("main[data-page={role}]")).await;
}

async fn submit_login(world: &World, password: &str) {
    world.open_and_settle("/login").await;
    world.browser.wait_for_element("main[data-page=login]").await;
    fill_in(&world.browser, "login", &[("email", "user@vcube.test"), ("password", &format!("{password}{ENTER}"))])
        .await;
}

#[tokio::test]
async fn a_new_traveller_is_signed_in_and_sees_a_booking_and_its_cancellation() {
    let world = distant_world(false).await;
    let browser = &world.browser;
    register(&world, "user", &[]).await;

    browser.click("[data-testid=vehicle][data-vehicle-id=v-mtl-qc]").await;
    browser.click("[data-testid=seat][data-seat-id=v-mtl-qc-2A]").await;
    browser.click("[data-testid=reserve]").await;
    browser.wait_for_element("[data-testid=booking-confirmation]").await;
    browser.follow_menu("/trips").await;
    browser.wait_for_text("[data-testid=trip]", "2A").await;

    browser.click("[data-testid=trip] :is([data-testid=cancel], [data-testid=cancel-all])").await;
    browser.click("dialog[open] [data-testid=confirm-accept]").await;
    browser.wait_for_element("[data-testid=trip][data-cancelled=true]").await;
}

#[tokio::test]
async fn a_new_traveller_is_signed_in_by_an_older_backend_too() {
    register(&distant_world(true).await, "user", &[]).await;
}

#[tokio::test]
async fn a_new_provider_is_signed_in_and_sees_a_new_departure() {
    let world = distant_world(false).await;
    let browser = &world.browser;
    register(&world, "provider", &[("company", "Cars Roy"), ("description", "Buses")]).await;

    browser.click("[data-testid=vehicle-new]").await;
    fill_in(browser, "vehicle", &[("name", "Nuit 7"), ("plate", "NUI 007"), ("make", "Volvo"), ("model", "9700")])
        .await;
    browser.run("document.getElementById('vehicle-capacity').value = ''").await;
    browser.type_into("#vehicle-capacity", "12").await;
    browser.click("[data-testid=vehicle-save]").await;
    browser.wait_for_text("[data-testid=vehicle]", "Nuit 7").await;
}

/// Regression test: the password that had just replaced a temporary one was called wrong.
#[tokio::test]
async fn a_replaced_password_a_new_name_and_a_changed_password_apply_at_once() {
    let world = distant_world(false).await;
    let browser = &world.browser;
    let admin = world.cluster.client(0).unwrap().login_demo("admin").await.unwrap();
    let reset = json!({ "temporaryPassword": "k7qf-2m9x" });
    admin.put("/api/admin/users/user/temporary-password", &reset).await.unwrap().success().unwrap();

    submit_login(&world, "k7qf-2m9x").await;
    browser.type_into("#login-new-password", &format!("my own{ENTER}")).await;
    browser.wait_for_element("main[data-page=user]").await;

    browser.follow_menu("/settings").await;
    browser.wait_for("the name", "return document.getElementById('account-name')?.value").await;
    browser.type_into("#account-name", " fils").await;
    browser.click("[data-testid=account-save]").await;
    browser.wait_for_text(SUCCESS, "enregistré").await;
    assert_eq!(browser.run("return document.getElementById('account-name').value").await, "Louis Bouchard fils");

    fill_in(browser, "account", &[("password", "my own"), ("new-password", "another secret")]).await;
    browser.click("[data-testid=password-save]").await;
    browser.wait_for_text(SUCCESS, "mot de passe a été changé").await;
    browser.follow_menu("/trips").await;
    browser.wait_for_element("[data-testid=trips][data-state=ready]").await;

    browser.run("sessionStorage.clear()").await;
    submit_login(&world, "another secret").await;
    browser.wait_for_text(".account-name", "Louis Bouchard fils").await;
}
