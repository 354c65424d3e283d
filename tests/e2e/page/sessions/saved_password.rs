//! Tests with a password that the browser has saved, and fills in without being asked.

use reference_cluster::harness::cluster::{Cluster, ClusterOptions};
use reference_cluster::seed::demo_account;
use serde_json::json;

use crate::support::browser::{Browser, Look};
use crate::support::world::{log_in, serve_with_held_wasm};

/// Regression test: a filled form counted as the beginning of another person's sign-in, which ended the session.
#[tokio::test]
async fn a_saved_password_signs_nobody_out() {
    let look = Look { has_interface: true, saves_passwords: true, ..Look::default() };
    let (cluster, browser) = tokio::join!(Cluster::start(ClusterOptions::default()), Browser::start(look));
    let cluster = cluster.expect("a cluster with a leader");
    let (site, held) = serve_with_held_wasm(&json!({ "nodes": cluster.urls() }).to_string()).await;
    let account = demo_account("admin").expect("a demo account");
    held.send_replace(false);
    log_in(&browser, &site.url(), "admin").await;
    browser.save_password(&site.url(), account.email, account.password).await;

    let stays_signed_in = async |path: &str, has_form: bool| {
        held.send_replace(true);
        browser.goto(&format!("{}{path}", site.url())).await;
        // Chromium reveals what it has filled in after any click.
        browser.click("#boot .brand").await;
        if has_form {
            browser.wait_for("the saved password", "return document.getElementById('login-password').value").await;
        } else {
            browser.wait_for_element("#boot-outline[data-layout=admin]").await;
        }
        held.send_replace(false);
        browser.wait_for_element("main[data-page=admin]").await;
    };
    stays_signed_in("/admin", false).await;
    stays_signed_in("/login", true).await;
    browser.open_tab().await;
    stays_signed_in("/admin", false).await;
}
