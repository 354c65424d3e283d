//! The header of each role, and where addresses and an ended session lead.

use serde_json::{Value, json};

use super::{ENDED, NOTICE, STATUS, english, expect_address, expect_header, sign_in, sign_out, submit_login};
use crate::support::answers::{answer_with, turn};
use crate::support::browser::{Browser, js};
use crate::support::display::{MARKUP, enter, expect, press, yields};

#[tokio::test]
async fn each_person_has_their_own_header_and_is_led_back_only_to_their_own_page() {
    let world = english(1).await;
    let browser = &world.browser;
    let refuse = "if (turn === 'refused' && hasToken) return {status: 401, json: {}}";
    answer_with(browser, refuse).await;
    world.open("/departures?vehicle=v-mtl-qc").await;

    a_visitor_chooses_theme_and_language_and_signs_in_with_the_chosen_departure(browser).await;
    a_traveller_has_two_pages_and_the_rest_under_the_name(browser).await;
    other_addresses_redirect_or_say_why_not(browser).await;
    a_page_that_comes_back_after_an_hour_leads_nobody_else_back(browser).await;
    a_provider_has_one_page_and_is_not_led_back_after_signing_out(browser).await;
    a_researcher_has_the_measurements_as_tabs(browser).await;

    sign_out(browser).await;
    turn(browser, "refused").await;
    submit_login(browser, "provider@vcube.test", "provider-demo").await;
    browser.wait_for_text(ENDED, "The server accepted the sign-in but rejected the next request.").await;
}

async fn a_visitor_chooses_theme_and_language_and_signs_in_with_the_chosen_departure(browser: &Browser) {
    let header = json!({
        "home": "/login", "main": [], "bar": [], "help": ["Guide /guide", "Lab /lab"], "account": [],
        "controls": "menu help theme language sign-in",
    });
    expect_header(browser, header).await;

    yields(browser, "[data-testid=theme] option", MARKUP, &["System", "Light", "Dark"]).await;
    let theme = "[document.documentElement.dataset.theme, ...attributes('meta[name=theme-color]', 'media')]";
    expect(browser, theme, json!(["system", "(prefers-color-scheme: light)", "(prefers-color-scheme: dark)"])).await;
    enter(browser, &[("theme", "dark")]).await;
    expect(browser, theme, json!(["dark", "not all", "all"])).await;
    expect(browser, "localStorage['vcube.theme']", json!("dark")).await;

    for (page, other) in [("Réserver", "English"), ("Book", "Français")] {
        press(browser, "language").await;
        yields(browser, ".header-page, [data-testid=language]", MARKUP, &[page, other]).await;
    }

    press(browser, "sign-in").await;
    expect_address(browser, "/login?next=%2Fdepartures%3Fvehicle%3Dv-mtl-qc").await;
    let about = "Sign in or register to continue. Your choice is kept.";
    yields(browser, ".header-page, .login-about, .login-departures", MARKUP, &["", about]).await;
    sign_in(browser, "user", "user").await;
    expect(browser, "location.search", json!("?vehicle=v-mtl-qc")).await;
}

async fn a_traveller_has_two_pages_and_the_rest_under_the_name(browser: &Browser) {
    let pages = ["Book /user", "My trips /trips"];
    let header = json!({
        "home": "/user", "main": pages, "bar": pages, "help": [],
        "account": ["Account and settings /settings", "Guide /guide"],
        "controls": "account theme language logout menu",
    });
    expect_header(browser, header).await;
    let person = ["Louis Bouchard", "Signed in as Louis Bouchard (user)"];
    yields(browser, "[data-testid=account] .person > *", MARKUP, &person).await;

    browser.click(".nav a[href='/trips']").await;
    yields(browser, &format!(".nav [aria-current=page], {STATUS}, h1:focus"), MARKUP, &["My trips"; 3]).await;
    expect(browser, "document.title", json!("My trips – VCube-Raft")).await;

    let is_ignored = "[false, true].map(repeat => !all('[data-testid=logout]')[0].dispatchEvent(
        new KeyboardEvent('keydown', {key: 'Enter', repeat, bubbles: true, cancelable: true})))";
    expect(browser, is_ignored, json!([false, true])).await;
}

/// Follows a link to `address` without loading the page again, and waits for `page`.
async fn go_to(browser: &Browser, address: &str, page: &str) {
    let follow = "document.body.append(link); link.click(); link.remove()";
    browser.run(&format!("const link = document.createElement('a'); link.href = {}; {follow}", js(address))).await;
    browser.wait_for_element(&format!("main[data-page={page}]")).await;
}

async fn other_addresses_redirect_or_say_why_not(browser: &Browser) {
    for (asked, page, address) in [
        ("/", "user", "/user"),
        ("/admin/incidents", "forbidden", "/admin/incidents"),
        ("/user-dashboard", "user", "/user"),
        ("/nodes", "not-found", "/nodes"),
        ("/trips?trip=1", "trips", "/trips?trip=1"),
    ] {
        go_to(browser, asked, page).await;
        expect_address(browser, address).await;
    }
}

async fn a_page_that_comes_back_after_an_hour_leads_nobody_else_back(browser: &Browser) {
    browser.run("dispatchEvent(new Event('pagehide')); dispatchEvent(new Event('pageshow'))").await;
    expect(browser, "sessionStorage['vcube.left']", Value::Null).await;

    let come_back = "dispatchEvent(new Event('pagehide'));
                     sessionStorage['vcube.left'] -= 3_600_000;
                     dispatchEvent(new Event('pageshow'))";
    browser.run(come_back).await;
    yields(browser, ENDED, MARKUP, &["Your session has expired. Sign in again to return to where you were."]).await;
    expect_address(browser, "/login?next=%2Ftrips%3Ftrip%3D1").await;
    expect(browser, "sessionStorage['vcube.left']", Value::Null).await;

    sign_in(browser, "user2", "user").await;
    sign_out(browser).await;
}

async fn a_provider_has_one_page_and_is_not_led_back_after_signing_out(browser: &Browser) {
    sign_in(browser, "provider", "provider").await;
    let header = json!({
        "home": "/provider", "main": ["My departures /provider"], "bar": [], "help": [],
        "account": ["Account and settings /settings", "Guide /guide"],
        "controls": "menu account theme language logout",
    });
    expect_header(browser, header).await;

    sign_out(browser).await;
    yields(browser, &format!("{NOTICE}, {ENDED}"), MARKUP, &["You are signed out."]).await;
    expect_address(browser, "/login").await;
}

async fn a_researcher_has_the_measurements_as_tabs(browser: &Browser) {
    sign_in(browser, "researcher", "research").await;
    let header = json!({
        "home": "/research", "main": ["Cluster /cluster", "Measurements /live", "Settings /settings"], "bar": [],
        "help": ["Guide /guide", "Lab /lab"], "account": [], "controls": "menu help account theme language logout",
    });
    expect_header(browser, header).await;

    yields(browser, &format!("[data-testid=language], {NOTICE}"), MARKUP, &["FR"]).await;
    expect(browser, "attributes('main > .tabs a', 'href')", json!(["/live", "/performance", "/research"])).await;
    let current = ".nav [aria-current=true], main > .tabs [aria-current=page]";
    yields(browser, current, MARKUP, &["Measurements", "Research"]).await;
}
