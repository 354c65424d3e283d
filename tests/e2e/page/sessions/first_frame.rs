//! Tests the first frame, a login form or the outline of a page, before the application runs.

use reference_cluster::harness::cluster::{Cluster, ClusterOptions};
use reference_cluster::seed::demo_account;
use serde_json::json;

use crate::support::browser::{Browser, Look};
use crate::support::world::{World, log_in, serve_with_held_wasm};

#[tokio::test]
async fn what_is_typed_and_sent_before_the_application_runs_signs_in() {
    let cluster = Cluster::start(ClusterOptions::default()).await.expect("a cluster with a leader");
    let (site, held) = serve_with_held_wasm(&json!({ "nodes": cluster.urls() }).to_string()).await;
    let browser = Browser::start(Look::default()).await;
    let account = demo_account("user").expect("a demo account");
    browser.before_every_page("Object.defineProperty(window, 'isSecureContext', {value: false})").await;
    // Nobody is signed in, so any address leads to the login page.
    browser.goto(&format!("{}/user?vehicle=v-mtl-qc", site.url())).await;
    browser.click("#boot #login-keep").await;
    assert_eq!(browser.count("#boot .login-keep small[hidden]").await, 1, "without HTTPS, no tickets are promised");
    browser.type_into("#boot [data-testid=login-email]", account.email).await;
    browser.type_into("#boot [data-testid=login-password]", account.password).await;
    browser.click("#boot [data-testid=login-submit]").await;
    let state = browser.run("return [!!document.querySelector('main[data-page]'), document.querySelector('#boot button').getAttribute('aria-busy')]").await;
    assert_eq!(state, json!([false, "true"]), "the form was submitted before the application runs");

    held.send(false).expect("the site waits for this signal");
    browser.wait_for_element("main[data-page=user]").await;
    let address = browser.run("return location.pathname + location.search").await;
    assert_eq!(address, json!("/user?vehicle=v-mtl-qc"));
    assert_eq!(browser.run("return document.getElementById('boot')").await, json!(null));
    assert_eq!(browser.run("return JSON.parse(localStorage['vcube.kept-session']).user").await, "user");
}

/// Regression test: the page became that of the traveller who was kept signed in, with her tickets.
#[tokio::test]
async fn whoever_signs_in_before_the_application_runs_does_not_get_the_session_that_was_kept() {
    let cluster = Cluster::start(ClusterOptions::default()).await.expect("a cluster with a leader");
    let (site, held) = serve_with_held_wasm(&json!({ "nodes": cluster.urls() }).to_string()).await;
    let browser = Browser::start(Look::default()).await;
    let kept = json!({ "role": "USER", "user": "user", "name": "Ana", "token": "t", "session": "1" });
    let account = demo_account("user2").expect("a demo account");
    browser.goto(&format!("{}/login", site.url())).await;
    let keep = "for (const [area, key] of [[localStorage, 'kept-session'], [sessionStorage, 'session']])";
    browser.run(&format!("{keep} area.setItem('vcube.' + key, JSON.stringify({kept}))")).await;
    browser.type_into("#boot [data-testid=login-email]", account.email).await;
    browser.type_into("#boot [data-testid=login-password]", account.password).await;
    browser.click("#boot [data-testid=login-submit]").await;

    held.send(false).expect("the site waits for this signal");
    browser.wait_for_element("main[data-page=user]").await;
    let stored =
        "return [JSON.parse(sessionStorage['vcube.session']).user, localStorage.getItem('vcube.kept-session')]";
    assert_eq!(browser.run(stored).await, json!(["user2", null]));
}

/// Regression test: the password went to nodes that somebody had entered in this browser, before the warning about them could
/// be seen.
#[tokio::test]
async fn a_login_for_other_nodes_than_those_of_the_site_waits_until_the_user_has_seen_them() {
    let cluster = Cluster::start(ClusterOptions::default()).await.expect("a cluster with a leader");
    let (site, held) = serve_with_held_wasm(&json!({ "nodes": cluster.urls() }).to_string()).await;
    let browser = Browser::start(Look::default()).await;
    let account = demo_account("user").expect("a demo account");
    browser.goto(&format!("{}/login", site.url())).await;
    let own = json!({ "nodes": cluster.urls()[..1] }).to_string();
    browser.run(&format!("localStorage.setItem('vcube.settings', {})", crate::support::browser::js(&own))).await;
    browser.reload().await;
    browser.type_into("#boot [data-testid=login-email]", account.email).await;
    browser.type_into("#boot [data-testid=login-password]", account.password).await;
    browser.click("#boot [data-testid=login-submit]").await;
    held.send(false).expect("the site waits for this signal");
    browser.wait_for_element("main [data-testid=own-nodes]").await;
    browser.wait_for("the focus", "return document.activeElement.dataset.testid === 'login-submit'").await;
    let sent = "return [document.getElementById('login-password').value, \
                performance.getEntriesByType('resource').filter(entry => /auth.login/.test(entry.name)).length]";
    assert_eq!(browser.run(sent).await, json!([account.password, 0]));
    browser.click("main [data-testid=login-submit]").await;
    browser.wait_for_element("main[data-page=user]").await;
}

#[tokio::test]
async fn focus_caret_and_what_was_typed_stay_when_the_application_takes_over() {
    let cluster = Cluster::start(ClusterOptions::default()).await.expect("a cluster with a leader");
    let (site, held) = serve_with_held_wasm(&json!({ "nodes": cluster.urls() }).to_string()).await;
    let browser = Browser::start(Look::default()).await;
    browser.goto(&format!("{}/login", site.url())).await;
    browser.type_into("#boot [data-testid=login-email]", "user@vcube.test").await;
    // A browser may fill in a password without firing an event.
    browser
        .run("document.getElementById('login-password').value = 'filled in'; document.getElementById('login-email').setSelectionRange(4, 7)")
        .await;
    held.send(false).expect("the site waits");
    browser.wait_for_element("main[data-page=login]").await;
    browser.wait_for("the focus", "return document.activeElement.id === 'login-email'").await;
    let taken_over = browser
        .run(
            "const email = document.getElementById('login-email'); \
             return [email.value, document.getElementById('login-password').value, email.selectionStart, email.selectionEnd]",
        )
        .await;
    assert_eq!(taken_over, json!(["user@vcube.test", "filled in", 4, 7]));
}

/// Regression test: the keys pressed between the end of the first frame and the return of the focus were lost.
#[tokio::test]
async fn no_key_is_lost_while_the_application_takes_over() {
    let cluster = Cluster::start(ClusterOptions::default()).await.expect("a cluster with a leader");
    let (site, held) = serve_with_held_wasm(&json!({ "nodes": cluster.urls() }).to_string()).await;
    let browser = Browser::start(Look::default()).await;
    // The application first has to find out that this address leads to the login page.
    browser.goto(&format!("{}/admin", site.url())).await;
    browser.type_into("#boot [data-testid=login-password]", "typed").await;
    held.send(false).expect("the site waits");
    let mut expected = String::from("typed");
    // The keys follow each other without a pause, so that one is waiting when the application takes over.
    while browser.evaluate("!!document.getElementById('boot')").await == json!(true) {
        assert!(expected.len() < 20_000, "the application does not start");
        for letter in 'a'..='z' {
            browser.devtools("Input.dispatchKeyEvent", json!({ "type": "char", "text": letter })).await;
            expected.push(letter);
        }
    }
    let typed = browser.evaluate("document.getElementById('login-password').value").await;
    assert_eq!(typed, json!(expected));
}

#[tokio::test]
async fn somebody_who_is_signed_in_or_asks_for_the_guide_sees_no_login_form() {
    let (site, _held) = serve_with_held_wasm("{}").await;
    let browser = Browser::start(Look::default()).await;
    let form_is_shown = "return !document.querySelector('#boot > .page').hidden";
    browser.goto(&format!("{}/user", site.url())).await;
    assert_eq!(browser.run(form_is_shown).await, json!(true));
    browser.goto(&format!("{}/guide", site.url())).await;
    assert_eq!(browser.run(form_is_shown).await, json!(false));
    browser
        .run("sessionStorage.setItem('vcube.session', '{\"role\":\"USER\",\"user\":\"user\",\"token\":\"t\"}')")
        .await;
    browser.goto(&format!("{}/user", site.url())).await;
    assert_eq!(browser.run(form_is_shown).await, json!(false));
}

#[tokio::test]
async fn the_form_speaks_the_chosen_language() {
    let (site, _held) = serve_with_held_wasm("{}").await;
    let browser = Browser::start(Look::default()).await;
    browser.goto(&format!("{}/login", site.url())).await;
    assert_eq!(browser.run("return document.querySelector('#boot button').textContent").await, json!("Se connecter"));
    browser.run("localStorage.setItem('vcube.lang', 'en')").await;
    browser.goto(&format!("{}/login", site.url())).await;
    assert_eq!(browser.run("return document.querySelector('#boot button').textContent").await, json!("Sign in"));
}

#[tokio::test]
async fn the_first_frame_speaks_the_first_language_of_the_browser_that_the_application_has() {
    let (site, _held) = serve_with_held_wasm("{}").await;
    let browser = Browser::start(Look { language: "de-DE,en-GB,fr", ..Look::default() }).await;
    browser.before_every_page("localStorage.setItem('vcube.lang', 'unknown')").await;
    for (path, text) in [("/login", "Password"), ("/login?tab=user", "Create a user account"), ("/nowhere", "Loading…")]
    {
        browser.goto(&format!("{}{path}", site.url())).await;
        browser.wait_for_text("#boot > .page:not([hidden])", text).await;
    }
}

#[tokio::test]
async fn every_page_begins_as_an_outline_and_nothing_of_it_moves_when_the_application_takes_over() {
    const PLACES: &str = "
        const page = document.querySelector('.page:not([hidden])'), heading = page.querySelector('h1');
        const places = [page, heading, ...document.querySelectorAll('.brand, .header-sign-in:not([hidden])')]
            .map(element => element.getBoundingClientRect()).map(({ x, y }) => [x, y]);
        return [page.dataset.layout, heading.textContent.replace(/\\s\\d$/, ''), places]";
    let operating =
        ["/", "/admin/incidents", "/nodes/1", "/cluster", "/bookings", "/live", "/performance", "/research"];
    let visits: [(Option<&str>, &[&str]); 4] = [
        (None, &["/departures", "/guide", "/lab", "/login?tab=provider"]),
        (Some("user"), &["/departures", "/trips", "/settings"]),
        (Some("provider"), &["/provider-dashboard"]),
        (Some("admin"), &operating),
    ];
    let cluster = Cluster::start(ClusterOptions::default()).await.expect("a cluster with a leader");
    let (site, held) = serve_with_held_wasm(&json!({ "nodes": cluster.urls() }).to_string()).await;
    let browser = Browser::start(Look::default()).await;

    for (account, paths) in visits {
        if let Some(account) = account {
            browser.run("sessionStorage.clear()").await;
            log_in(&browser, &site.url(), account).await;
        }
        for (path, width) in paths.iter().zip([1280, 320].into_iter().cycle()) {
            browser.resize(width, 800).await;
            held.send_replace(true);
            browser.goto(&format!("{}{path}", site.url())).await;
            browser.wait_for_text("#boot > .page:not([hidden]) .outline", "Chargement").await;
            let outline = browser.run(PLACES).await;

            held.send_replace(false);
            browser.wait_for_element("main[data-page]").await;
            assert_eq!(browser.run(PLACES).await, outline, "{path} at {width} px");
        }
    }
}

#[tokio::test]
async fn the_links_of_the_first_frame_keep_the_chosen_departure_and_the_focus() {
    const CHOSEN: &str = "/departures?vehicle=v-mtl-qc";
    let (site, held) = serve_with_held_wasm(r#"{"nodes":["http://127.0.0.1:9"]}"#).await;
    let browser = Browser::start(Look::default()).await;
    browser.goto(&format!("{}{CHOSEN}", site.url())).await;
    browser.click("#boot #sign-in").await;
    browser.click("#boot-login:not([hidden]) .tab[href]").await;
    browser.wait_for_element("#boot-outline[data-layout=login]").await;
    assert_eq!(browser.run("return new URLSearchParams(location.search).get('next')").await, CHOSEN);

    browser.goto(&format!("{}{CHOSEN}", site.url())).await;
    browser.run("document.getElementById('sign-in').focus()").await;
    held.send_replace(false);
    browser.wait_for_element("header [data-testid=sign-in][href*=v-mtl-qc]:focus").await;
}

/// Regression test: the first health checks delayed the login form.
#[tokio::test]
async fn the_login_form_is_displayed_before_the_first_health_check() {
    let world = World::start().await;
    let record = "const original = fetch; let displayed = false; \
                  const look = () => { \
                    displayed = !!document.querySelector('main[data-page=login]'); \
                    if (!displayed) requestAnimationFrame(look); \
                  }; \
                  requestAnimationFrame(look); \
                  window.fetch = (...asked) => { \
                    if (/health/.test(asked[0].url ?? asked[0])) window.displayedFirst ??= displayed; \
                    return original(...asked); \
                  };";
    world.browser.before_every_page(record).await;
    world.browser.goto(&format!("{}/login", world.site.url())).await;
    let first = world
        .browser
        .wait_for("a health check", "return window.displayedFirst === undefined ? null : [displayedFirst]");
    assert_eq!(first.await, json!([true]));
}
