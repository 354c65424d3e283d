//! The login page and the frame around every page, and what their tests share.

mod banners;
mod header;
mod login;
mod registration;

use reference_cluster::harness::cluster::ClusterOptions;
use reference_cluster::seed::demo_account;
use serde_json::{Value, json};
use tokio::sync::watch;

use crate::support::browser::{Browser, Look};
use crate::support::display::{enter, expect, press};
use crate::support::world::{World, serve_with_held_wasm};

pub(super) const NOTICE: &str = "[data-testid=notice] .notice-text";
pub(super) const ALERT: &str = ".visually-hidden[role=alert]";
pub(super) const STATUS: &str = "body > [role=status]";
const ENDED: &str = "[data-testid=session-over]";

pub(super) async fn english(nodes: usize) -> World {
    World::with(ClusterOptions { nodes, ..ClusterOptions::default() }, Look { language: "en", ..Look::default() }).await
}

pub(super) async fn submit(browser: &Browser, fields: &[(&str, &str)], button: &str) {
    enter(browser, fields).await;
    press(browser, button).await;
}

async fn expect_address(browser: &Browser, address: &str) {
    expect(browser, "location.pathname + location.search", json!(address)).await;
}

async fn submit_login(browser: &Browser, email: &str, password: &str) {
    submit(browser, &[("login-email", email), ("login-password", password)], "login-submit").await;
}

async fn sign_in(browser: &Browser, account: &str, page: &str) {
    let account = demo_account(account).unwrap();
    submit_login(browser, account.email, account.password).await;
    browser.wait_for_element(&format!("main[data-page={page}]")).await;
}

async fn sign_out(browser: &Browser) {
    press(browser, "logout").await;
    browser.wait_for_element("main[data-page=login]").await;
}

/// Serves a site with this `config`, whose application starts when `false` is sent.
async fn hold_application(world: &mut World, config: Value) -> watch::Sender<bool> {
    let (site, held) = serve_with_held_wasm(&config.to_string()).await;
    world.site = site;
    held
}

/// Waits for the links in each part of the header, as "name address", and for the test ids of its controls.
async fn expect_header(browser: &Browser, expected: Value) {
    let header = "{
        const links = css => all(`header ${css} a`).map(link => `${plain(link.textContent)} ${link.pathname}`);
        return {
            home: all('.brand')[0].pathname,
            main: links('.nav'), bar: links('.tab-bar'), help: links('#help-panel'), account: links('#account-panel'),
            controls: attributes('header :is(button, select, a.btn)', 'data-testid')
                .filter(id => !/confirm/.test(id)).join(' '),
        };
    }";
    expect(browser, &format!("(() => {header})()"), expected).await;
}
