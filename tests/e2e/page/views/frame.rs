//! Tests the login page and the frame around every page: header, banners and notices.

use reference_cluster::harness::cluster::ClusterOptions;
use reference_cluster::seed::demo_account;
use serde_json::{Value, json};
use tokio::sync::watch;

use crate::support::answers::{answer_with, turn};
use crate::support::browser::{Browser, Look, js};
use crate::support::world::{World, serve_with_held_wasm};

pub(super) const NOTICE: &str = "[data-testid=notice] .notice-text";
pub(super) const ALERT: &str = ".visually-hidden[role=alert]";
pub(super) const STATUS: &str = "body > [role=status]";
const LOGIN_ERROR: &str = "[data-testid=login-error]";
const REGISTER_ERROR: &str = "[data-testid=register-error]";
const ENDED: &str = "[data-testid=session-over]";

/// Functions that read the elements which match a selector and are not hidden by an attribute.
const READERS: &str = r"
    const all = css => [...document.querySelectorAll(css)].filter(one => !one.closest('[hidden]'));
    const plain = text => text?.replace(/[\u2068\u2069]/g, '').replace(/\s+/g, ' ').trim() ?? null;
    const texts = css => all(css).map(one => plain(one.textContent));
    const values = css => all(css).map(one => one.value);
    const attributes = (css, name) => all(css).map(one => plain(one.getAttribute(name)));";

pub(super) async fn english(nodes: usize) -> World {
    World::with(ClusterOptions { nodes, ..ClusterOptions::default() }, Look { language: "en", ..Look::default() }).await
}

/// Waits until `expression`, which may call [`READERS`], has the `expected` value.
pub(super) async fn expect(browser: &Browser, expression: &str, expected: Value) {
    let script = format!(
        "{READERS}
         const sorted = (_, part) =>
             part?.constructor === Object ? Object.fromEntries(Object.entries(part).sort()) : part;
         const found = JSON.stringify(await ({expression}) ?? null, sorted);
         if (found !== JSON.stringify({expected}, sorted)) throw new Error(`found ${{found}}`);
         return true"
    );
    browser.wait_for(&format!("{expression} is {expected}"), &script).await;
}

pub(super) async fn expect_texts(browser: &Browser, css: &str, expected: &[&str]) {
    expect(browser, &format!("texts({})", js(css)), json!(expected)).await;
}

/// Replaces the content of the fields that have these test ids.
pub(super) async fn enter(browser: &Browser, fields: &[(&str, &str)]) {
    let script = format!(
        "for (const [id, value] of {}) {{
             const field = document.querySelector(`[data-testid=${{id}}]`);
             field.value = value;
             for (const type of ['input', 'change']) field.dispatchEvent(new Event(type, {{bubbles: true}}));
         }}
         return true",
        json!(fields)
    );
    browser.wait_for(&format!("the fields {fields:?}"), &script).await;
}

/// Presses the button with this test id by a script, which takes a fraction of the time of a click.
pub(super) async fn press(browser: &Browser, id: &str) {
    browser.wait_for(id, &format!("{READERS} all('[data-testid={id}]')[0].click(); return true")).await;
}

pub(super) async fn submit(browser: &Browser, fields: &[(&str, &str)], button: &str) {
    enter(browser, fields).await;
    press(browser, button).await;
}

async fn expect_address(browser: &Browser, address: &str) {
    expect(browser, "location.pathname + location.search", json!(address)).await;
}

/// Follows a link to `address` without loading the page again, and waits for `page`.
async fn go_to(browser: &Browser, address: &str, page: &str) {
    let follow = "document.body.append(link); link.click(); link.remove()";
    browser.run(&format!("const link = document.createElement('a'); link.href = {}; {follow}", js(address))).await;
    browser.wait_for_element(&format!("main[data-page={page}]")).await;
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

#[tokio::test]
async fn the_login_says_who_gets_the_password_what_is_wrong_with_it_and_replaces_a_temporary_one() {
    let mut world = english(3).await;
    let provider = json!({ "role": "PROVIDER", "email": "provider@vcube.test", "password": "provider-demo" });
    let config = json!({ "nodes": world.cluster.urls(), "contact": "desk@vcube.test", "demoAccounts": [provider] });
    let held = hold_application(&mut world, config).await;
    let admin = world.cluster.client(0).unwrap().login_demo("admin").await.unwrap();
    let temporary = json!({ "temporaryPassword": "k7qf-2m9x-wd4c" });
    admin.put("/api/admin/users/user2/temporary-password", &temporary).await.unwrap().success().unwrap();

    an_early_login_waits_until_the_nodes_of_this_browser_were_named(&world, held).await;
    the_form_is_shown_with_whom_to_ask_and_the_demo_accounts(&world.browser).await;
    what_is_missing_or_wrong_is_said(&world.browser).await;
    a_temporary_password_is_recognised_and_replaced(&world.browser).await;
    without_https_no_tickets_are_promised_for_the_way(&world.browser).await;

    press(&world.browser, "demo-account").await;
    world.browser.wait_for_element("main[data-page=provider]").await;
}

async fn an_early_login_waits_until_the_nodes_of_this_browser_were_named(world: &World, held: watch::Sender<bool>) {
    let (browser, own) = (&world.browser, world.cluster.url(1));
    world.open("/login?next=%2Ftrips").await;
    browser.run(&format!("localStorage['vcube.settings'] = JSON.stringify({{nodes: [{}]}})", js(&own))).await;
    submit_login(browser, "user@vcube.test", "user-demo").await;
    held.send_replace(false);

    let warning =
        format!("The settings of this browser replace the nodes of this site. Your password is sent to: {own}.");
    expect_texts(browser, &format!("{ALERT}, [data-testid=own-nodes] p"), &[&warning, &warning]).await;
    browser.wait_for_element("#login-submit:focus:not([aria-busy])").await;
    expect(browser, "values('#login-email, #login-password')", json!(["user@vcube.test", "user-demo"])).await;

    press(browser, "use-site-nodes").await;
    expect_texts(browser, "[data-testid=own-nodes]", &[]).await;
    expect(browser, "localStorage['vcube.settings']", Value::Null).await;
}

async fn the_form_is_shown_with_whom_to_ask_and_the_demo_accounts(browser: &Browser) {
    expect_texts(
        browser,
        &format!("h1, {ENDED}, .login-about"),
        &["Sign in", "Book your bus seat and find your tickets."],
    )
    .await;
    expect_texts(
        browser,
        "main form :is(.field-label, .login-keep > span, [type=submit])",
        &["Email address", "Password", "Keep me signed in on this device", "Sign in"],
    )
    .await;
    expect_texts(browser, ".login-keep small", &["For travellers: your tickets open even without a network."]).await;
    expect_texts(browser, "[data-testid=contact]", &["Forgot your password? desk@vcube.test"]).await;
    expect_texts(browser, "[data-testid=demo-account][data-role=PROVIDER]", &["provider provider@vcube.test"]).await;
    let links = "attributes('main a, [data-testid=sign-in]', 'href')";
    expect(browser, links, json!(["mailto:desk@vcube.test", "/departures", "/lab"])).await;
}

async fn what_is_missing_or_wrong_is_said(browser: &Browser) {
    for (email, password, problem) in [
        (" ", "user-demo", "Enter your email address."),
        ("user@vcube.test", "", "Enter your password."),
        ("user@vcube.test", "user-demo ", "Incorrect email address or password."),
    ] {
        submit_login(browser, email, password).await;
        expect_texts(browser, &format!("{ALERT}, {LOGIN_ERROR}"), &[problem, problem]).await;
    }
}

async fn a_temporary_password_is_recognised_and_replaced(browser: &Browser) {
    let entries = browser.run("return history.length").await;
    submit_login(browser, " user2@vcube.test ", "K7QF 2M9X WD4C").await;
    browser.wait_for_element("#login-new-password:focus").await;
    expect_texts(browser, &format!("{ALERT}, {LOGIN_ERROR}"), &[""]).await;

    enter(browser, &[("login-email", "user@vcube.test")]).await;
    expect_texts(browser, "#login-new-password", &[]).await;
    enter(browser, &[("login-email", "user2@vcube.test")]).await;

    for refused in ["12345", "k7qf-2m9x-wd4c"] {
        submit(browser, &[("login-new-password", refused)], "login-submit").await;
        expect_texts(browser, LOGIN_ERROR, &["Choose another password, of at least 6 characters."]).await;
    }

    submit(browser, &[("login-new-password", "123456")], "login-submit").await;
    expect_address(browser, "/trips").await;
    expect(browser, "[history.length, localStorage['vcube.kept-session']]", json!([entries, null])).await;
}

async fn without_https_no_tickets_are_promised_for_the_way(browser: &Browser) {
    browser.run("Object.defineProperty(window, 'isSecureContext', {value: false})").await;
    sign_out(browser).await;

    expect_texts(browser, ".login-keep :is(span, small)", &["Keep me signed in on this device"]).await;
    expect(browser, "values('#login-email, #login-password')", json!(["", ""])).await;
}

#[tokio::test]
async fn both_registrations_send_what_was_typed_and_say_what_became_of_it() {
    const ANSWERS: &str = "
        if (turn === 'garbled' && path.includes('/register/')) return {body: '<html></html>'};
        if (turn === 'no login' && path.endsWith('/login')) return {status: 401, json: {}};";
    const RECORD: &str = "{
        const send = window.fetch;
        window.fetch = async (request, ...rest) => {
            const copy = new Request(request.clone?.() ?? request, ...rest);
            if (copy.url.includes('/register/')) window.registered = await copy.json();
            return send(request, ...rest);
        };
    }";
    let mut world = english(1).await;
    let config = json!({ "nodes": world.cluster.urls() });
    let held = hold_application(&mut world, config).await;
    answer_with(&world.browser, ANSWERS).await;
    world.browser.before_every_page(RECORD).await;

    the_address_and_the_caret_stay_when_the_application_takes_over(&world, held).await;
    a_traveller_is_told_which_fields_are_wrong(&world.browser).await;
    an_address_that_is_taken_leads_to_the_login(&world.browser).await;
    a_provider_without_a_clear_answer_checks_and_sends_the_form_again(&world).await;
    a_new_account_that_cannot_sign_in_yet_is_left_in_the_login_form(&world.browser).await;
}

async fn the_address_and_the_caret_stay_when_the_application_takes_over(world: &World, held: watch::Sender<bool>) {
    let browser = &world.browser;
    world.open("/login").await;
    browser.type_into("#boot #login-email", "ana@roy").await;
    browser.run("document.activeElement.setSelectionRange(1, 3)").await;
    held.send_replace(false);

    let caret = "all('main[data-page] :focus').map(field => [field.value, field.selectionStart, field.selectionEnd])";
    expect(browser, caret, json!([["ana@roy", 1, 3]])).await;
    let whom = "Forgot your password? Ask the site’s administrator for a new one.";
    expect_texts(browser, "[data-testid=forgot-password], [data-testid=forgot-password] a, .demo-accounts", &[whom])
        .await;
}

async fn a_traveller_is_told_which_fields_are_wrong(browser: &Browser) {
    browser.click("[role=tab]:nth-child(2)").await;
    expect_address(browser, "/login?tab=user").await;
    let form = ["Create a user account", "Full name", "Email address", "Phone", "Password", "Create account"];
    expect_texts(browser, "h1, main .field-label, main form > button", &form).await;
    expect_texts(browser, "main .field-note", &["", "", "", "At least 6 characters."]).await;

    submit(browser, &[("register-phone", "555"), ("register-password", "12345")], "register-submit").await;
    expect_texts(
        browser,
        "main .field-problem",
        &[
            "This field is required.",
            "Enter a valid email address, such as name@example.com.",
            "At least 6 characters.",
        ],
    )
    .await;
    expect(browser, "window.registered", Value::Null).await;
}

async fn an_address_that_is_taken_leads_to_the_login(browser: &Browser) {
    let fields =
        [("register-name", " Ana Roy "), ("register-email", "user@vcube.test"), ("register-password", "secret ")];
    submit(browser, &fields, "register-submit").await;

    let taken = "An account with this address already exists. Sign in, or enter another address.";
    expect_texts(browser, &format!("{ALERT}, #register-email-note, {REGISTER_ERROR}"), &[taken, taken]).await;
    expect_texts(browser, "main form > button", &["Sign in with this address", "Create account"]).await;
    let sent = json!({ "email": "user@vcube.test", "password": "secret ", "fullName": "Ana Roy", "phone": "555" });
    expect(browser, "window.registered", sent).await;

    press(browser, "register-sign-in").await;
    expect_address(browser, "/login").await;
    expect(browser, "values('#login-email, #login-password')", json!(["user@vcube.test", ""])).await;
    browser.wait_for_element("#login-submit:focus").await;
}

async fn a_provider_without_a_clear_answer_checks_and_sends_the_form_again(world: &World) {
    let browser = &world.browser;
    browser.click("[role=tab]:nth-child(3)").await;
    let form = ["Company", "Contact name", "Email address", "Phone", "Business description", "Password"];
    expect_texts(browser, "main .field-label", &form).await;
    expect_texts(browser, "h1", &["Create a provider account"]).await;

    turn(browser, "garbled").await;
    let fields =
        [("register-company", "Cars Roy"), ("register-email", "ana@roy.test"), ("register-description", "Night buses")];
    submit(browser, &fields, "register-submit").await;
    browser.wait_for_text(REGISTER_ERROR, "the account may or may not exist").await;
    expect_texts(browser, "main form > button", &["Check whether the account exists", "Create account"]).await;
    let sent = json!({
        "email": "ana@roy.test", "password": "secret ", "contactName": "Ana Roy", "phone": "555",
        "companyName": "Cars Roy", "description": "Night buses",
    });
    expect(browser, "window.registered", sent.clone()).await;

    press(browser, "register-check").await;
    browser.wait_for_text(REGISTER_ERROR, "No account matches this address and password yet.").await;
    expect_texts(browser, "main form > button", &["Check whether the account exists", "Create account"]).await;

    // The first request arrives late.
    world.cluster.client(0).unwrap().post("/api/auth/register/provider", &sent).await.unwrap().success().unwrap();
    turn(browser, "").await;
    press(browser, "register-submit").await;
    expect_texts(browser, NOTICE, &["Account created. Welcome, Ana Roy."]).await;
    expect_address(browser, "/provider").await;
}

async fn a_new_account_that_cannot_sign_in_yet_is_left_in_the_login_form(browser: &Browser) {
    sign_out(browser).await;
    browser.click("[role=tab]:nth-child(2)").await;
    turn(browser, "no login").await;
    enter(browser, &[("register-name", "Bob Roy"), ("register-phone", "556")]).await;
    submit(browser, &[("register-email", "bob@roy.test"), ("register-password", "a secret")], "register-submit").await;

    expect_texts(browser, NOTICE, &["Account bob@roy.test created. Sign in to continue."]).await;
    expect(browser, "values('#login-email, #login-password')", json!(["bob@roy.test", "a secret"])).await;
}

#[tokio::test]
async fn each_person_has_their_own_header_and_is_led_back_only_to_their_own_page() {
    let world = english(1).await;
    let browser = &world.browser;
    let refuse = "if (turn === 'refused' && !/login|health/.test(path)) return {status: 401, json: {}}";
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

async fn a_visitor_chooses_theme_and_language_and_signs_in_with_the_chosen_departure(browser: &Browser) {
    let header = json!({
        "home": "/login", "main": [], "bar": [], "help": ["Guide /guide", "Lab /lab"], "account": [],
        "controls": "menu help theme language sign-in",
    });
    expect_header(browser, header).await;

    expect_texts(browser, "[data-testid=theme] option", &["System", "Light", "Dark"]).await;
    let theme = "[document.documentElement.dataset.theme, ...attributes('meta[name=theme-color]', 'media')]";
    expect(browser, theme, json!(["system", "(prefers-color-scheme: light)", "(prefers-color-scheme: dark)"])).await;
    enter(browser, &[("theme", "dark")]).await;
    expect(browser, theme, json!(["dark", "not all", "all"])).await;
    expect(browser, "localStorage['vcube.theme']", json!("dark")).await;

    for (page, other) in [("Réserver", "English"), ("Book", "Français")] {
        press(browser, "language").await;
        expect_texts(browser, ".header-page, [data-testid=language]", &[page, other]).await;
    }

    press(browser, "sign-in").await;
    expect_address(browser, "/login?next=%2Fdepartures%3Fvehicle%3Dv-mtl-qc").await;
    let about = "Sign in or register to continue. Your choice is kept.";
    expect_texts(browser, ".header-page, .login-about, .login-departures", &["", about]).await;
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
    expect_texts(browser, "[data-testid=account] .person > *", &person).await;

    browser.click(".nav a[href='/trips']").await;
    expect_texts(browser, &format!(".nav [aria-current=page], {STATUS}, h1:focus"), &["My trips"; 3]).await;
    expect(browser, "document.title", json!("My trips – VCube-Raft")).await;

    let is_ignored = "[false, true].map(repeat => !all('[data-testid=logout]')[0].dispatchEvent(
        new KeyboardEvent('keydown', {key: 'Enter', repeat, bubbles: true, cancelable: true})))";
    expect(browser, is_ignored, json!([false, true])).await;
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
    let come_back = "dispatchEvent(new Event('pagehide'));
                     sessionStorage['vcube.left'] -= 3_600_000;
                     dispatchEvent(new Event('pageshow'))";
    browser.run(come_back).await;
    expect_texts(browser, ENDED, &["Your session has expired. Sign in again to return to where you were."]).await;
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
    expect_texts(browser, &format!("{NOTICE}, {ENDED}"), &["You are signed out."]).await;
    expect_address(browser, "/login").await;
}

async fn a_researcher_has_the_measurements_as_tabs(browser: &Browser) {
    sign_in(browser, "researcher", "research").await;
    let header = json!({
        "home": "/research", "main": ["Cluster /cluster", "Measurements /live", "Settings /settings"], "bar": [],
        "help": ["Guide /guide", "Lab /lab"], "account": [], "controls": "menu help account theme language logout",
    });
    expect_header(browser, header).await;

    expect_texts(browser, &format!("[data-testid=language], {NOTICE}"), &["FR"]).await;
    expect(browser, "attributes('main > .tabs a', 'href')", json!(["/live", "/performance", "/research"])).await;
    let current = ".nav [aria-current=true], main > .tabs [aria-current=page]";
    expect_texts(browser, current, &["Measurements", "Research"]).await;
}

#[tokio::test]
async fn an_administrator_is_told_of_what_was_left_behind_of_the_node_in_use_and_of_what_overrides_it() {
    // Notices, which last ten seconds, end when the test says so.
    const HELD_TIMERS: &str = "{
        const [set, clear, held] = [setTimeout, clearTimeout, new Map()];
        window.setTimeout = (run, ms, ...rest) => {
            if (ms !== 10_000) return set(run, ms, ...rest);
            const id = set(() => {});
            held.set(id, run);
            return id;
        };
        window.clearTimeout = id => { held.delete(id); clear(id); };
        window.passTenSeconds = () => [...held].forEach(([id, run]) => { held.delete(id); run(); });
    }";
    let world = english(3).await;
    let browser = &world.browser;
    world.give_session("admin").await;
    browser.before_every_page(HELD_TIMERS).await;

    an_interrupted_change_is_finished_and_broken_settings_wait_behind_it(&world).await;
    interrupted_changes_are_offered_in_turn_and_forgotten_when_dismissed(&world).await;
    the_pill_lists_the_nodes_and_switches_to_one(&world).await;
    a_pinned_node_has_a_banner_until_it_is_unpinned(&world).await;
    a_drill_has_a_banner_until_it_is_stopped(browser).await;

    sign_out(browser).await;
    expect(browser, "document.title", json!("Sign in – VCube-Raft")).await;
}

/// Opens the page of node 2 as if it had been closed while the administrator's name was being changed to `name`.
async fn open_after_interrupted_changes(world: &World, names: &[&str]) {
    let write = |name: &&str| {
        let body = json!({ "name": name }).to_string();
        json!({ "user": "admin", "key": name, "method": "PUT", "path": "/api/auth/account", "body": body })
    };
    let writes: serde_json::Value = names.iter().map(write).collect();
    let keep = format!(
        "sessionStorage['vcube-raft.pending-writes'] = JSON.stringify({writes}.map(write => ({{...write, since_ms: Date.now()}})))"
    );
    world.browser.run(&keep).await;
    world.open("/nodes/2").await;
    world.browser.wait_for_text(".notice-down .notice-text", "A request was in progress").await;
}

async fn an_interrupted_change_is_finished_and_broken_settings_wait_behind_it(world: &World) {
    const PARTS: &str = "[data-testid=notice] :is(.muted, .notice-waiting, .btn-small)";
    let browser = &world.browser;
    browser.run("localStorage['vcube.settings'] = JSON.stringify({requestTimeoutMs: 'soon'})").await;
    open_after_interrupted_changes(world, &["Alice"]).await;
    browser.run("passTenSeconds()").await;
    expect_texts(browser, PARTS, &["(1 more waiting)", "Finish"]).await;

    press(browser, "notice-action").await;
    let finished = "The interrupted request is complete. It was applied only once.";
    expect_texts(browser, ".notice-ok .notice-text", &[finished]).await;
    let admin = world.cluster.client(0).unwrap().login_demo("admin").await.unwrap();
    assert_eq!(admin.get_fresh("/api/auth/account").await.unwrap().value()["name"], "Alice");

    let on_notice = |event: &str| format!("document.querySelector('.notice-ok').dispatchEvent(new Event('{event}'))");
    browser.run(&format!("{}; passTenSeconds()", on_notice("pointerenter"))).await;
    expect_texts(browser, NOTICE, &[finished]).await;
    browser.run(&format!("{}; passTenSeconds()", on_notice("pointerleave"))).await;
    expect_texts(browser, PARTS, &["Earlier:", "", "Delete them"]).await;
    browser.wait_for_text(NOTICE, "requestTimeoutMs").await;

    press(browser, "notice-action").await;
    expect(browser, &format!("[texts('{NOTICE}'), localStorage['vcube.settings']]"), json!([[], null])).await;
}

async fn interrupted_changes_are_offered_in_turn_and_forgotten_when_dismissed(world: &World) {
    open_after_interrupted_changes(world, &["Alicia", "Alicia Roy"]).await;
    press(&world.browser, "dismiss").await;
    expect(&world.browser, "JSON.parse(sessionStorage['vcube-raft.pending-writes']).length", json!(1)).await;
    press(&world.browser, "dismiss").await;

    expect_texts(&world.browser, NOTICE, &[]).await;
    expect(&world.browser, "JSON.stringify(sessionStorage).includes('Alicia')", json!(false)).await;
}

async fn the_pill_lists_the_nodes_and_switches_to_one(world: &World) {
    let browser = &world.browser;
    let main =
        ["Overview /admin", "Cluster /cluster", "Bookings /bookings", "Measurements /live", "Settings /settings"];
    let header = json!({
        "home": "/admin", "main": main, "bar": [], "help": ["Guide /guide", "Lab /lab"], "account": [],
        "controls": "node-pill menu help account theme language logout",
    });
    expect_header(browser, header).await;
    expect(browser, "plain(document.title)", json!("node 0 · 3/3 – Node 2 – VCube-Raft")).await;

    press(browser, "node-pill").await;
    expect_texts(browser, ".pill-node .node-name", &["Node 0", "Node 1", "Node 2"]).await;
    expect(browser, "texts('.pill-node .node-url')", json!(world.cluster.urls())).await;
    let marks = "texts('.pill-node .muted').map(words => words.match(/in use|preferred/g))";
    expect(browser, marks, json!([["in use"], null, null])).await;

    browser.click(".pill-node:nth-child(2) [data-testid=pill-switch]").await;
    expect(browser, marks, json!([null, ["in use", "preferred"], null])).await;
    expect(browser, "attributes('[data-testid=pill-switch]', 'aria-disabled')", json!([null, "true", null])).await;
    let label = "attributes('[data-testid=node-pill]', 'aria-label')";
    expect(browser, label, json!(["Cluster: node 1 · 3/3. Switch node"])).await;

    press(browser, "node-pill").await;
    expect_texts(browser, ".pill-list", &[]).await;
}

async fn a_pinned_node_has_a_banner_until_it_is_unpinned(world: &World) {
    let browser = &world.browser;
    press(browser, "node-require").await;
    expect_texts(browser, "[data-testid=node-required] strong", &["Node 2 is pinned"]).await;
    press(browser, "node-pill").await;
    let marks = "texts('.pill-node .muted').map(words => words.match(/in use|preferred/g))";
    expect(browser, marks, json!([null, ["preferred"], ["in use"]])).await;

    press(browser, "lift-requirement").await;
    expect(browser, "[texts('.banner'), document.activeElement.id]", json!([[], "main"])).await;
    assert_eq!(world.current().await, 1);
}

async fn a_drill_has_a_banner_until_it_is_stopped(browser: &Browser) {
    browser.run_async("await apiService.drill(2, 'dead', 60)").await;
    expect_texts(browser, "[data-testid=drill-banner] strong", &["Drill: node 2 – down: connections refused"]).await;

    browser.click("[data-testid=drill-banner] [data-testid=drill-stop]").await;
    expect(browser, "[texts('.banner'), document.activeElement.id]", json!([[], "main"])).await;
}
