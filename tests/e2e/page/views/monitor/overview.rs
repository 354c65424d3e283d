//! The overview of a small cluster, before and after a node dies.

use serde_json::json;

use super::{REFRESH, SITUATION, administrator};
use crate::operator::maintenance::{ALERTS, row};
use crate::support::browser::Browser;
use crate::support::display::{CONTENT, PARTS, visible, yields};
use crate::support::world::World;

const SWITCH: &str = "[data-testid=nodes-alerts]";

#[tokio::test]
async fn the_overview_says_how_each_node_does_and_what_to_do_when_one_dies() {
    let world = administrator(3, |urls| json!({ "nodes": urls })).await;
    let browser = &world.browser;
    let seats = book_two_seats_and_cancel_one(&world).await;
    browser.before_every_page(ALERTS).await;
    world.open_and_settle("/admin").await;

    all_is_said_to_be_well(browser).await;
    each_node_has_its_row(&world).await;
    bookings_and_seats_are_counted(browser, seats).await;
    there_are_no_failures_to_reset(browser).await;
    the_preferred_node_is_tagged(browser).await;
    alerts_are_turned_off_and_on(browser).await;
    a_dead_node_is_named_with_its_remedy(&world).await;
    a_tab_that_has_left_the_watch_to_another_tells_nothing(browser).await;
}

/// Returns the number of all seats.
async fn book_two_seats_and_cancel_one(world: &World) -> u64 {
    let leader = world.cluster.wait_for_leader().await.unwrap();
    let signed_in = async |account| world.cluster.client(leader).unwrap().login_demo(account).await.unwrap();
    let traveller = signed_in("user").await;
    traveller.book_any("v-mtl-qc").await.unwrap();
    let cancelled = traveller.book_any("v-mtl-qc").await.unwrap();
    traveller.put(&format!("/reservations/{}/cancel", cancelled.id), &()).await.unwrap().success().unwrap();

    signed_in("admin").await.get("/api/admin/stats").await.unwrap().value()["totalSeats"].as_u64().unwrap()
}

async fn all_is_said_to_be_well(browser: &Browser) {
    let situation = "Bookings are working|3 of 3 nodes are healthy. One may fail without any interruption.";
    yields(browser, SITUATION, PARTS, &[situation]).await;
    yields(
        browser,
        "[data-testid=way-out], [data-testid=connection-lost], .unlisted, .nodes-filters, .nodes-none",
        CONTENT,
        &[],
    )
    .await;

    let nothing = "No incidents since this browser started monitoring**|Without the record of a gateway*";
    yields(browser, "[data-testid=incidents-latest] .panel", PARTS, &[nothing]).await;
}

async fn each_node_has_its_row(world: &World) {
    let browser = &world.browser;
    yields(browser, ".nodes-head", PARTS, &["Node|Status|Response|Last checks|Last seen"]).await;
    let link = "`${one.textContent} ${one.pathname}`";
    yields(browser, ".node .node-name", &visible(link), &["Node 0 /nodes/0", "Node 1 /nodes/1", "Node 2 /nodes/2"])
        .await;
    yields(browser, ".node-url", CONTENT, &world.cluster.urls().iter().map(String::as_str).collect::<Vec<_>>()).await;

    yields(browser, ".node-condition", PARTS, &["healthy"; 3]).await;
    yields(browser, "[data-testid=node-latency]", CONTENT, &["* **s"; 3]).await;
    yields(browser, &row(1, " .check-bar"), &visible("one.title"), &["Last checks, node 1: * succeeded"]).await;
    let labels = ["Use node 1 in this browser", "Take out of service… – node 1"];
    yields(browser, &row(1, " .node-actions button:enabled:not(.is-refused)"), &visible("one.ariaLabel"), &labels)
        .await;
}

async fn bookings_and_seats_are_counted(browser: &Browser, seats: u64) {
    yields(
        browser,
        "[data-testid=stats] p",
        CONTENT,
        &[&format!("1 active · {} of {seats} seats free all bookings →", seats - 1)],
    )
    .await;
    yields(browser, ".minute-bars", &visible("one.ariaLabel"), &["2 in the last hour"]).await;
    yields(browser, ".minute-scale span", CONTENT, &["2", "1", "0"]).await;

    let height = r"[...one.getAttribute('d').matchAll(/v-(\d+)/g)].reduce((sum, bar) => sum + Number(bar[1]), 0)";
    yields(browser, ".minute-bar", &visible(height), &["100"]).await;
    let ago = "Math.round((Date.now() - Date.parse(`1970-01-01T${one.textContent}Z`)) % 86_400_000 / 600_000) * 10";
    yields(browser, ".minute-times span:not(:last-child)", &visible(ago), &["60", "30"]).await;
}

async fn there_are_no_failures_to_reset(browser: &Browser) {
    browser.click("[data-testid=nodes-reset]").await;
    yields(browser, ".notice-text", CONTENT, &["No failed nodes to reset."]).await;
}

async fn the_preferred_node_is_tagged(browser: &Browser) {
    let tags = ".node .tag";
    let with_row = "`${one.closest('.node').dataset.nodeIndex} ${one.textContent}`";
    yields(browser, ".monitor-preference", CONTENT, &[]).await;
    browser.click(&row(1, " [data-testid=node-switch]")).await;
    yields(browser, ".notice-text", CONTENT, &["Node 1 is now the preferred node of this browser."]).await;
    yields(browser, &format!("{tags}:nth-child(-n+2)"), &visible(with_row), &["1 in use", "1 preferred"]).await;
    yields(browser, "[data-testid=node-switch]", &visible("one.ariaDisabled"), &["null", "true", "null"]).await;

    browser.click("[data-testid=undo]").await;
    yields(browser, &format!(".monitor-preference, {tags}:nth-child(2)"), CONTENT, &[]).await;
}

async fn alerts_are_turned_off_and_on(browser: &Browser) {
    let state = "[one.checked, localStorage['vcube.alerts'], told].join(' ')";
    browser.click("[data-testid=nodes-menu]").await;
    browser.click(SWITCH).await;
    yields(browser, SWITCH, &visible(state), &["false off"]).await;

    browser.run("Notification.permission = 'denied'; Notification.requestPermission = async () => 'denied'").await;
    browser.click(SWITCH).await;
    yields(browser, ".notice-text", CONTENT, &["Notifications are blocked for this site.**"]).await;
    yields(browser, SWITCH, &visible(state), &["false off"]).await;

    browser.run("Notification.requestPermission = async () => Notification.permission = 'granted'").await;
    browser.click(SWITCH).await;
    yields(browser, SWITCH, &visible(state), &["true on Alerts are on. They will look like this."]).await;
    browser.press("\u{e00c}").await;
    yields(browser, "#nodes-menu-panel", CONTENT, &[]).await;
}

async fn a_dead_node_is_named_with_its_remedy(world: &World) {
    const IS_ICON_MARKED: &str = "return document.querySelector('link[rel=icon]').href.includes('c4122d')";
    let browser = &world.browser;
    let leader = world.cluster.wait_for_leader().await.unwrap();
    let dead = if leader == 2 { 1 } else { 2 };
    assert_eq!(browser.run(IS_ICON_MARKED).await, false);

    world.cluster.kill(dead).unwrap();
    browser.click(REFRESH).await;
    let margin = "2 of 3 nodes are healthy. If another one fails, bookings stop.";
    yields(
        browser,
        SITUATION,
        PARTS,
        &[&format!("Bookings continue. Node {dead} is down.|{margin}|Start node {dead}.")],
    )
    .await;
    yields(
        browser,
        "[data-testid=way-out]",
        &visible("`${one.textContent} ${one.pathname}`"),
        &[&format!("Find the cause /nodes/{dead}")],
    )
    .await;

    yields(browser, &row(dead, " .node-condition"), PARTS, &["down for * s|no connection|Reset"]).await;
    yields(browser, &row(dead, " [data-testid=node-latency]"), CONTENT, &["–"]).await;
    yields(browser, &row(leader, " .tag:nth-child(n+3)"), CONTENT, &["leader"]).await;
    yields(browser, ".node .tag:nth-child(n+3)", CONTENT, &["leader"]).await;
    let refusal = format!("Node {dead} cannot be counted on. Without node *");
    yields(browser, ".node-service.is-refused", &visible("one.title"), &[&refusal, &refusal]).await;

    yields(browser, "[data-testid=incident]", PARTS, &[&format!("Node {dead} is down|ongoing · * s")]).await;
    browser.wait_for("a mark on the icon", IS_ICON_MARKED).await;
    let is_seen_earlier = "(one.querySelector('.cell-main').textContent.match(/\\d+/) ?? 0) \
        - (one.querySelector('[data-testid=node-last-checked]').textContent.match(/\\d+/) ?? 0) > 0";
    yields(browser, &row(dead, " .node-cell-ages:not(:has(.visually-hidden))"), &visible(is_seen_earlier), &["true"])
        .await;
}

async fn a_tab_that_has_left_the_watch_to_another_tells_nothing(browser: &Browser) {
    // In place of another tab, which has been waiting for the lock.
    browser.run("navigator.locks.request('vcube.alerts', () => new Promise(() => window.isTaken = true))").await;
    browser.click("[data-testid=nodes-menu]").await;
    browser.click(SWITCH).await;
    browser.wait_for("the other tab watches", "return window.isTaken").await;

    browser.run("told.length = 0").await;
    browser.click(SWITCH).await;
    browser.wait_for("the sample of an alert", "return told.length === 1").await;
    browser.press("\u{e00c}").await;
    browser.click("[data-testid=logout]").await;
    browser.wait_for_element("input[type=password]").await;
    assert_eq!(browser.run("return told").await, json!(["Alerts are on. They will look like this."]));
}
