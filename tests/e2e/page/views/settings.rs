//! Tests the settings of a traveller and of an administrator.

use reference_cluster::harness::cluster::{Cluster, ClusterOptions};
use serde_json::{Value, json};

use super::frame::{ALERT, NOTICE, STATUS, english, submit};
use crate::sessions::import;
use crate::support::browser::Browser;
use crate::support::display::{MARKUP, enter, expect, press, yields};
use crate::support::world::World;

const STORED: &str = "JSON.parse(localStorage['vcube.settings'] ?? null)";
const FIGURES: &str = "values('[data-testid=settings-form] input')";
const CHANGED: &str = "[data-testid=settings-changed]";
const ROW: &str = "[data-testid=settings-node]";

#[tokio::test]
async fn a_traveller_changes_account_display_and_timeouts_and_another_tab_follows() {
    let world = english(1).await;
    let browser = &world.browser;
    let user = world.cluster.client(0).unwrap().login_demo("user").await.unwrap();
    user.put("/api/auth/account", &json!({ "name": "Louis B.", "phone": "555" })).await.unwrap().success().unwrap();
    world.give_session("user").await;
    world.open("/settings").await;
    yields(browser, "main h2", MARKUP, &["My account", "Display", "Advanced"]).await;
    let first = browser.tab().await;
    browser.open_tab().await;
    world.open("/settings").await;

    the_name_and_the_phone_are_changed(&world).await;
    the_password_is_changed_and_the_session_goes_on(&world).await;
    language_and_theme_are_chosen(browser).await;
    a_traveller_has_two_figures_under_advanced(browser).await;

    browser.close_tab(&first).await;
    yields(browser, "[data-testid=account] bdi", MARKUP, &["Louis Roy"]).await;
    expect(browser, FIGURES, json!(["7000", "30000"])).await;
    expect(browser, "values('[data-testid=theme], [name=settings-theme]:checked')", json!(["light", "light"])).await;
}

async fn the_name_and_the_phone_are_changed(world: &World) {
    let browser = &world.browser;
    expect(browser, "values('[data-testid=account-form] input')", json!(["Louis B.", "555"])).await;
    yields(browser, "[data-testid=account-form] > .field-note", MARKUP, &["Email address: user@vcube.test"]).await;

    submit(browser, &[("account-name", " ")], "account-save").await;
    yields(browser, "#account-name-note", MARKUP, &["This field is required."]).await;

    submit(browser, &[("account-name", " Louis Roy "), ("account-phone", "556")], "account-save").await;
    yields(browser, NOTICE, MARKUP, &["Your account has been saved."]).await;
    yields(browser, "[data-testid=account] bdi", MARKUP, &["Louis Roy"]).await;
    let user = world.cluster.client(0).unwrap().login_demo("user").await.unwrap();
    let saved = user.get("/api/auth/account").await.unwrap().value();
    assert_eq!([&saved["name"], &saved["phone"]], ["Louis Roy", "556"]);
}

async fn the_password_is_changed_and_the_session_goes_on(world: &World) {
    let browser = &world.browser;
    let change = async |current: &str, new: &str| {
        submit(browser, &[("account-password", current), ("account-new-password", new)], "password-save").await;
    };
    for (current, new, notes) in [
        ("", "123456", ["This field is required.", ""]),
        ("user-demo", "", ["", "This field is required."]),
        ("user-demo", "12345", ["", "At least 6 characters."]),
        ("wrong", "123456", ["This is not your current password.", ""]),
    ] {
        change(current, new).await;
        yields(browser, "[data-testid=password-form] .field-note", MARKUP, &notes).await;
    }

    change("user-demo", "12345 ").await;
    yields(browser, NOTICE, MARKUP, &["Your password has been changed. Other devices have to sign in again."]).await;
    expect(browser, "values('[data-testid=password-form] input')", json!(["", ""])).await;
    world.cluster.client(0).unwrap().login("user@vcube.test", "12345 ").await.unwrap();

    submit(browser, &[("account-phone", "")], "account-save").await;
    yields(browser, &format!("{NOTICE}, .form-problem"), MARKUP, &["Your account has been saved."]).await;
    let saved = "apiService.fetchWithFailover('/api/auth/account').then(({body}) => [body.name, body.phone])";
    expect(browser, saved, json!(["Louis Roy", null])).await;
}

async fn language_and_theme_are_chosen(browser: &Browser) {
    const CHOSEN: &str = ".choice:has(:checked)";
    yields(browser, "main legend", MARKUP, &["Language", "Theme"]).await;
    yields(browser, ".choice", MARKUP, &["Français", "English", "System", "Light", "Dark"]).await;
    yields(browser, CHOSEN, MARKUP, &["English", "System"]).await;

    press(browser, "theme-light").await;
    press(browser, "language-fr").await;
    yields(browser, CHOSEN, MARKUP, &["Français", "Clair"]).await;
    expect(browser, "document.documentElement.dataset.theme", json!("light")).await;

    press(browser, "language-en").await;
    yields(browser, "h1", MARKUP, &["Settings"]).await;
}

async fn a_traveller_has_two_figures_under_advanced(browser: &Browser) {
    expect(browser, "attributes('details.advanced:not([open]) a', 'href')", json!(["/live"])).await;
    browser.click("[data-testid=advanced]").await;

    submit(browser, &[("settings-timeout", "7000"), ("settings-health", "30000")], "settings-save").await;
    yields(browser, NOTICE, MARKUP, &["Settings saved."]).await;
}

#[tokio::test]
async fn an_administrator_changes_alerts_figures_and_nodes_and_takes_them_to_a_file_and_back() {
    let (world, other) = tokio::join!(english(3), Cluster::start(ClusterOptions { nodes: 1, ..Default::default() }));
    let browser = &world.browser;
    world.give_session("admin").await;
    browser.run("localStorage['vcube.alerts.rules'] = '10 22:00-07:00'").await;
    world.open("/settings").await;
    let sections = ["My account", "Display", "Nodes", "Advanced", "Export, import, reset"];
    yields(browser, "main section > h2, details[open] h2", MARKUP, &sections).await;

    each_rule_of_the_alerts_is_changed_without_the_others(browser).await;
    figures_are_checked_saved_and_undone(browser).await;
    a_node_is_tested_and_moved(&world).await;
    nodes_are_removed_but_for_the_last(&world).await;
    a_node_is_added_after_a_test_and_a_yes(&world, &other.unwrap()).await;
    the_settings_are_exported_and_reset(&world).await;
    a_file_is_refused_or_imported(&world).await;
}

async fn each_rule_of_the_alerts_is_changed_without_the_others(browser: &Browser) {
    let rules = "values('[data-testid=alert-grace], [type=time]')";
    expect(browser, rules, json!(["10", "22:00", "07:00"])).await;

    for (field, value, stored) in [
        ("alert-grace", "30", "30 22:00-07:00"),
        ("alert-quiet-to", "06:30", "30 22:00-06:30"),
        ("alert-quiet-from", "", "30"),
    ] {
        enter(browser, &[(field, value)]).await;
        expect(browser, "localStorage['vcube.alerts.rules']", json!(stored)).await;
    }
}

async fn figures_are_checked_saved_and_undone(browser: &Browser) {
    const NOTES: &str = "[data-testid=settings-form] .field-note";
    const INTERVAL: &str = "localStorage['vcube.monitor.interval']";
    let labels = ["Request timeout (ms)", "Health check interval (ms)", "Monitor refresh interval (ms)"];
    yields(browser, "[data-testid=settings-form] label", MARKUP, &labels).await;
    expect(browser, FIGURES, json!(["5000", "30000", "10000"])).await;
    browser.wait_for_text(CHANGED, "No changes in this browser").await;
    browser.run(&format!("{INTERVAL} = '60'")).await;

    submit(browser, &[("settings-timeout", "7000"), ("settings-health", "1999")], "settings-save").await;
    yields(browser, "main .field-problem", MARKUP, &["Enter a number from 2000 to 600000."]).await;
    expect(browser, STORED, Value::Null).await;

    submit(browser, &[("settings-health", "40000")], "settings-save").await;
    let saved = json!({ "requestTimeoutMs": 7000, "healthCheckIntervalMs": 40000 });
    expect(browser, &format!("[{STORED}, {INTERVAL}]"), json!([saved, "60"])).await;
    yields(browser, CHANGED, MARKUP, &["Changed in this browser: requestTimeoutMs, healthCheckIntervalMs."]).await;
    yields(
        browser,
        NOTES,
        MARKUP,
        &[
            "From 200 to 60,000. Site value: 5,000.",
            "From 2,000 to 600,000. Site value: 30,000.",
            "From 1,000 to 600,000. Site value: 10,000.",
        ],
    )
    .await;

    submit(browser, &[("settings-refresh", "20000")], "settings-save").await;
    expect(browser, &format!("[{STORED}.monitorRefreshMs, {INTERVAL}]"), json!([20000, null])).await;

    press(browser, "undo").await;
    expect(browser, &format!("[{STORED}, {FIGURES}]"), json!([saved, ["7000", "40000", "10000"]])).await;
}

async fn press_in_row(browser: &Browser, url: &str, button: &str) {
    browser.click(&format!("[data-node-url='{url}'] [data-testid={button}]")).await;
}

async fn a_node_is_tested_and_moved(world: &World) {
    let (browser, urls) = (&world.browser, world.cluster.urls());
    expect(browser, &format!("attributes('{ROW}', 'data-node-state')"), json!(["healthy", "healthy", "healthy"])).await;
    yields(browser, &format!("{ROW} [data-problems]"), MARKUP, &["healthy"; 3]).await;

    press_in_row(browser, &urls[1], "node-test").await;
    let tested = format!("texts('{ROW} .row-note').map(note => note.startsWith('responded in'))");
    expect(browser, &tested, json!([false, true, false])).await;

    press_in_row(browser, &urls[0], "node-down").await;
    yields(browser, NOTICE, MARKUP, &[&format!("{} is now at position 2 of 3.", urls[0])]).await;
    yields(browser, &format!("{ROW} :is(.number, code)"), MARKUP, &["0 ·", &urls[1], "1 ·", &urls[0], "2 ·", &urls[2]])
        .await;
    let disabled = format!("attributes('{ROW} [aria-disabled=true]', 'aria-label')");
    expect(browser, &disabled, json!([format!("Move up: {}", urls[1]), format!("Move down: {}", urls[2])])).await;

    press(browser, "node-up").await;
    yields(browser, STATUS, MARKUP, &["This node is already first."]).await;
}

async fn nodes_are_removed_but_for_the_last(world: &World) {
    let (browser, urls) = (&world.browser, world.cluster.urls());
    for url in [&urls[1], &urls[0]] {
        press(browser, "node-remove").await;
        yields(browser, NOTICE, MARKUP, &[&format!("{url} has been removed from the list.")]).await;
    }

    browser.wait_for_element("[data-testid=node-remove][aria-disabled=true]").await;
    press(browser, "node-remove").await;
    yields(browser, NOTICE, MARKUP, &["The last node cannot be removed: the application needs at least one."]).await;
}

async fn a_node_is_added_after_a_test_and_a_yes(world: &World, other: &Cluster) {
    const WARNING: &str = "dialog[open] .section-note";
    let (browser, urls) = (&world.browser, world.cluster.urls());
    submit(browser, &[("node-add-url", &urls[2])], "node-add").await;
    yields(browser, "main .field-problem", MARKUP, &["This node is already in the list."]).await;
    enter(browser, &[("node-add-url", &other.url(0))]).await;
    yields(browser, "main .field-problem", MARKUP, &[]).await;

    press(browser, "node-add").await;
    yields(browser, WARNING, MARKUP, &["Warning: this node reports that it belongs to another cluster."]).await;
    browser.wait_for_text("[data-testid=trust-nodes]", &format!("{} responded in", other.url(0))).await;
    browser.click("dialog[open] [data-testid=confirm-cancel]").await;
    yields(browser, &format!("{ROW} code, dialog[open]"), MARKUP, &[&urls[2]]).await;

    submit(browser, &[("node-add-url", &urls[0])], "node-add").await;
    yields(
        browser,
        &format!("dialog[open] :is(h2, button), {WARNING}"),
        MARKUP,
        &["Trust this node?", "Cancel", "Add"],
    )
    .await;
    browser.click("dialog[open] [data-testid=confirm-accept]").await;
    yields(browser, NOTICE, MARKUP, &[&format!("{} has been added to the list.", urls[0])]).await;
    yields(browser, &format!("{ROW} code, dialog[open]"), MARKUP, &[&urls[2], &urls[0]]).await;
    expect(browser, "values('#node-add-url')", json!([""])).await;
}

async fn the_settings_are_exported_and_reset(world: &World) {
    let (browser, urls) = (&world.browser, world.cluster.urls());
    browser.run("URL.createObjectURL = file => { window.exported = file; return 'blob:none' }").await;
    press(browser, "settings-export").await;
    let exported = "exported.text().then(JSON.parse).then(file => [file.nodes, file.requestTimeoutMs])";
    expect(browser, exported, json!([[urls[2], urls[0]], 7000])).await;

    browser.run("localStorage['vcube.monitor.interval'] = '60'").await;
    submit(browser, &[("settings-refresh", "typed")], "settings-reset").await;
    yields(browser, NOTICE, MARKUP, &["The values of config.json have been restored."]).await;
    let state = format!("[{STORED}, localStorage['vcube.monitor.interval'], {FIGURES}]");
    expect(browser, &state, json!([null, null, ["5000", "30000", "10000"]])).await;
}

async fn a_file_is_refused_or_imported(world: &World) {
    const NOTES: &str = "[data-testid=import-problems] p, [data-testid=settings-waits] p";
    let browser = &world.browser;
    import(world, &json!({ "requestTimeoutMs": 1, "monitorRefreshMs": 2000 })).await;
    let refused = "The file was not imported. Nothing has changed:";
    yields(browser, &format!("{ALERT}, {NOTES}, dialog[open]"), MARKUP, &[refused, refused]).await;
    browser.wait_for_text("[data-testid=import-problems] li:only-child", "requestTimeoutMs").await;
    yields(browser, "[data-testid=settings-import-name]", MARKUP, &["config.json"]).await;

    import(world, &json!({ "requestTimeoutMs": 9000, "idempotencyKeys": true })).await;
    let changes = json!(["idempotencyKeys as reported by the nodes → true", "requestTimeoutMs 5000 → 9000"]);
    expect(browser, "texts('dialog[open] li').sort()", changes).await;
    browser.wait_for_text("[data-testid=import-risk]", "Idempotency keys will always be sent.").await;

    enter(browser, &[("settings-refresh", "typed")]).await;
    browser.click("dialog[open] [data-testid=confirm-accept]").await;
    let notes = ["Settings imported.", "Reload the page to apply these changes."];
    yields(browser, &format!("{NOTICE}, {NOTES}, dialog[open]"), MARKUP, &notes).await;
    expect(browser, FIGURES, json!(["9000", "30000", "10000"])).await;

    import(world, &json!(" ".repeat(1_000_000))).await;
    browser.wait_for_text(".notice-down", "This file is larger than 1 MB").await;
}
