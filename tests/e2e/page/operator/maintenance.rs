//! Tests "Take out of service" and "Return to service", with the reference cluster and with a backend that lacks the feature.

use std::time::Duration;

use reference_cluster::harness::cluster::ClusterOptions;
use reference_cluster::harness::static_site::StaticSite;
use serde_json::json;

use crate::support::browser::{Browser, Look};
use crate::support::display::{CONTENT, yields};
use crate::support::world::{World, link_site, log_in};

const SITUATION: &str = "main [data-testid=situation]";
const INCIDENT: &str = "[data-testid=incident]";

/// Records the notifications of the page, and turns its alerts on.
pub const ALERTS: &str = "localStorage.setItem('vcube.alerts', 'on'); window.told = []; \
    window.Notification = class { static permission = 'granted'; constructor(title, {body}) { told.push(body); } }";

pub fn row(node: usize, inside: &str) -> String {
    format!("[data-testid=node][data-node-index='{node}']{inside}")
}

pub async fn take_out(browser: &Browser, node: usize) {
    browser.click(&row(node, " [data-testid=node-maintenance]")).await;
    browser.click("dialog[open] [data-testid=confirm-accept]").await;
    browser.wait_for_element(&row(node, "[data-maintenance=ready]")).await;
}

pub async fn give_back(browser: &Browser, node: usize) {
    browser.click(&row(node, " [data-testid=node-maintenance-end]")).await;
    browser.wait_for_element(&row(node, ":not([data-maintenance])")).await;
}

async fn operator_of(options: ClusterOptions) -> World {
    let world = World::with(options, Look { language: "en", ..Look::default() }).await;
    world.browser.before_every_page(ALERTS).await;
    world.log_in("admin").await;
    world.wait_until_all_healthy().await;
    world
}

async fn kinds(browser: &Browser) -> serde_json::Value {
    browser.run_async("return (await apiService.incidents()).map(one => one.kind)").await
}

#[tokio::test]
async fn quiet_hours_follow_the_clock_of_the_operator() {
    const QUIET_NOW_IN_UTC: &str = "{
        const time = hours => new Date(Date.now() + hours * 3_600_000).toISOString().slice(11, 16);
        localStorage['vcube.alerts.rules'] = `0 ${time(-1)}-${time(1)}`;
    }";
    let world = World::start().await;
    let browser = &world.browser;
    let move_to =
        async |zone: &str| browser.devtools("Emulation.setTimezoneOverride", json!({ "timezoneId": zone })).await;
    move_to("UTC").await;
    browser.before_every_page(&format!("{ALERTS}; {QUIET_NOW_IN_UTC}")).await;
    world.log_in("admin").await;
    world.wait_until_all_healthy().await;

    world.cluster.kill(2).unwrap();
    browser.wait_for("an alert that waits", "return localStorage['vcube.alerts.pending']").await;
    assert_eq!(browser.run("return told").await, json!([]));

    move_to("Asia/Tokyo").await;
    browser.wait_for("the alert", "return told.length === 1 && !localStorage['vcube.alerts.pending']").await;

    // Silence must not be taken for good news.
    browser.click("[data-testid=logout]").await;
    browser.wait_for("the end of the watch", "return told.at(-1).includes('Les alertes sont interrompues')").await;
}

#[tokio::test]
async fn the_leader_is_restarted_without_an_alert_and_with_one_entry_that_says_who_did_it() {
    let world = operator_of(ClusterOptions::default()).await;
    let (browser, leader) = (&world.browser, world.cluster.wait_for_leader().await.unwrap());
    take_out(browser, leader).await;
    assert_ne!(world.cluster.leader().await, Some(leader));
    assert_ne!(world.current().await, leader);
    world.cluster.terminate(leader).await.unwrap();
    browser.wait_for_text(&row(leader, "[data-node-state=failed][data-maintenance=ready]"), "stopped").await;
    assert_eq!(browser.evaluate("told").await, json!([]));
    // The page has then never heard the node's id.
    browser.reload().await;
    let calm = format!("{SITUATION}[data-kind=maintenance]");
    browser.wait_for_text(&calm, &format!("Bookings continue. Node\u{a0}{leader} is out of service.")).await;
    browser.wait_for_text(&calm, "If another one fails, bookings stop.").await;
    browser.wait_for_element(&row(leader, "[data-node-state=failed][data-maintenance=ready]")).await;
    browser.click(&row(leader, " [data-testid=node-link]")).await;
    browser.wait_for_text("[data-testid=node-out-of-service]:not([hidden])", "its absence is planned").await;
    browser.back().await;
    world.cluster.restart(leader).await.unwrap();
    give_back(browser, leader).await;
    browser.wait_for_element("[data-testid=cluster-status][data-healthy='3']").await;
    let reset = format!("document.querySelector(\"{}\")", row(leader, " [data-testid=node-reset]"));
    assert_eq!(browser.evaluate(&format!("{reset}.checkVisibility()")).await, false, "nothing has failed");
    browser.wait_for_text(SITUATION, "One may fail without any interruption.").await;
    browser.wait_for_text(&format!("{INCIDENT}[data-kind=maintenance][data-open=false]"), "maintenance, by ").await;
    assert_eq!((kinds(browser).await, browser.evaluate("told").await), (json!(["maintenance"]), json!([])));

    browser.click("[data-testid=to-incidents]").await;
    let planned = format!(".journal-line[data-node-index='{leader}']:has(.mark-neutral)");
    let is_listed = format!(
        "return [...document.querySelectorAll(\"{planned}\")].some(line => /→ failed.*\\(maintenance\\)/.test(line.textContent))"
    );
    browser.wait_for("the absence is planned in the journal", &is_listed).await;
}

#[tokio::test]
async fn a_node_that_the_majority_needs_is_refused_and_is_no_longer_safe_to_stop() {
    let world = operator_of(ClusterOptions::default()).await;
    let browser = &world.browser;
    take_out(browser, 1).await;
    browser.click(&row(1, " [data-testid=node-switch]")).await;
    browser.wait_for_text("[data-testid=notice]", "it is still used last").await;
    browser.click(&row(2, " [data-testid=node-maintenance]")).await;
    browser.wait_for_text("dialog[open] [data-testid=maintenance-refused]", "no majority").await;
    browser.wait_for_text("dialog[open] [data-testid=maintenance-refused]", "Node\u{a0}1 cannot be counted on.").await;
    yields(browser, "dialog[open] :is(h2, button)", CONTENT, &["The cluster needs node 2", "Close"]).await;
    browser.click("dialog[open] [data-testid=confirm-cancel]").await;
    world.cluster.kill(2).unwrap();
    browser.wait_for_text(&row(1, ".is-needed[data-maintenance=leaving]"), "do not stop").await;
    browser.wait_for_text(&format!("{SITUATION}[data-kind=degraded]"), "Node\u{a0}1 is out of service.").await;
    browser.wait_for("an alert", "return told.length === 1").await;
}

#[tokio::test]
async fn a_script_that_stops_the_node_at_once_causes_no_incident_and_a_node_that_it_forgets_does() {
    let world = operator_of(ClusterOptions::default()).await;
    let browser = &world.browser;
    world.cluster.begin_maintenance(2).await.unwrap();
    world.cluster.terminate(2).await.unwrap();
    browser.wait_for_element(&row(2, "[data-node-state=failed][data-maintenance=ready]")).await;
    assert_eq!((kinds(browser).await, browser.evaluate("told").await), (json!(["maintenance"]), json!([])));
    browser.click(&row(2, " [data-testid=node-maintenance-end]")).await;
    browser.wait_for_text("[data-testid=notice]", "so it counts as down").await;
    browser.wait_for_element(&format!("{INCIDENT}[data-kind=node-failed][data-nodes='2'][data-open=true]")).await;
    browser.wait_for_text(&row(2, ":not([data-maintenance])"), "down for").await;
}

#[tokio::test]
async fn a_node_that_a_script_returns_to_service_does_not_stay_leaving_until_the_next_round() {
    let world = operator_of(ClusterOptions::default()).await;
    let browser = &world.browser;
    browser.click("[data-testid=nodes-auto-refresh]").await;
    take_out(browser, 2).await;
    world.cluster.end_maintenance(2).await.unwrap();
    browser.wait_for_element(&row(2, ":not([data-maintenance])")).await;
}

/// Regression test: the reload ended both entries, and the maintenance was then listed twice.
#[tokio::test]
async fn a_reload_without_a_majority_ends_neither_the_maintenance_nor_the_stop_of_bookings() {
    let world = operator_of(ClusterOptions::default()).await;
    let browser = &world.browser;
    take_out(browser, 1).await;
    [1, 2].into_iter().for_each(|node| world.cluster.kill(node).unwrap());
    let stored = "return (await apiService.incidents()).some(one => one.kind === 'stopped')";
    browser.wait_for("a stop of bookings", stored).await;
    browser.reload().await;
    world.wait_for_state(1, "failed").await;
    world.wait_for_state(2, "failed").await;
    browser.wait_for_element(&format!("{SITUATION}[data-kind=stopped]")).await;
    let open = "return (await apiService.incidents()).filter(one => one.kind !== 'node-failed').map(one => [one.kind, one.ended_ms])";
    assert_eq!(browser.run_async(open).await, json!([["stopped", null], ["maintenance", null]]));
}

#[tokio::test]
async fn before_an_older_backend_the_page_shows_the_line_for_the_file_and_follows_it() {
    let World { browser, cluster, .. } = World::with(
        ClusterOptions { older: true, ..ClusterOptions::default() },
        Look { language: "en", ..Look::default() },
    )
    .await;
    let folder = tempfile::tempdir().unwrap();
    link_site(folder.path(), &json!({ "nodes": cluster.urls() }).to_string());
    let site = StaticSite::start(folder.path(), None, None).await.unwrap();
    log_in(&browser, &site.url(), "admin").await;
    browser.wait_for_text("[data-testid=cluster-status]", "3 of 3").await;

    let line = format!(r#""maintenance": ["{}"]"#, cluster.url(0));
    let risk = "If another node fails while it is stopped, bookings may stop. This backend cannot hand over*";
    let take_out = ["Take node 0 out of service", "Write this line*", &line, risk, "The other nodes answer, but*"];
    let give_back = ["Return node 0 to service", "Write this line*", r#""maintenance": []"#];
    for (button, steps, expected) in [
        ("node-maintenance", &take_out[..], "[data-maintenance=leaving][data-current=false]"),
        ("node-maintenance-end", &give_back[..], ":not([data-maintenance])"),
    ] {
        browser.click(&row(0, &format!(" [data-testid={button}]"))).await;
        yields(&browser, "dialog[open] :is(h2, p)", CONTENT, steps).await;
        let line = browser.evaluate("document.querySelector('[data-testid=maintenance-line]').textContent").await;
        let file = format!(r#"{{"nodes": {}, {}}}"#, json!(cluster.urls()), line.as_str().unwrap());
        let path = folder.path().join("config.json");
        // The server tells two versions apart by the second in which they were written.
        let later = path.metadata().unwrap().modified().unwrap() + Duration::from_secs(60);
        std::fs::write(&path, file).unwrap();
        std::fs::File::open(&path).unwrap().set_modified(later).unwrap();
        browser.wait_for_element(&row(0, expected)).await;
        browser.wait_for("the dialog closes", "return !document.querySelector('dialog[open]')").await;
    }
}

/// Regression test: the page showed a line for `config.json`, which changed nothing.
#[tokio::test]
async fn a_node_that_has_got_an_older_version_in_its_maintenance_is_returned_to_service_by_the_cluster() {
    let World { browser, cluster, .. } = operator_of(ClusterOptions::default()).await;
    take_out(&browser, 0).await;
    cluster.downgrade(0).unwrap();
    browser.wait_for_text(SITUATION, "They do not report how many may fail").await;

    give_back(&browser, 0).await;
}

/// Regression test: "Reset" and a reload restarted the clock of the row, and the notice of "Use" moved it.
#[tokio::test]
async fn a_row_keeps_its_place_and_the_beginning_of_its_outage() {
    let world = operator_of(ClusterOptions::default()).await;
    let browser = &world.browser;
    let of_row = |what: &str| format!("document.querySelector(\"{}\").{what}", row(2, ""));
    browser.wait_for_element(&row(2, "")).await;
    let top = browser.evaluate(&of_row("getBoundingClientRect().top")).await;
    browser.click(&row(1, " [data-testid=node-switch]")).await;
    browser.wait_for_text("[data-testid=notice]", "this browser").await;
    assert_eq!(browser.evaluate(&of_row("getBoundingClientRect().top")).await, top);
    assert_eq!(browser.evaluate(&of_row("querySelector('[data-testid=node-reset]').checkVisibility()")).await, false);

    world.cluster.kill(2).unwrap();
    let seconds = format!("Number({}?.[1])", of_row(r"textContent.match(/down for (\d+)/)"));
    browser.wait_for("an outage of some seconds", &format!("return {seconds} >= 6")).await;
    browser.click(&row(2, " [data-testid=node-reset]")).await;
    browser.reload().await;
    browser.wait_for_element(&format!("{INCIDENT}[data-open=true]")).await;
    browser.wait_for_text(&row(2, ""), "down for").await;
    assert!(browser.evaluate(&seconds).await.as_u64() >= Some(6));
}

#[tokio::test]
async fn an_alert_says_that_neither_the_site_nor_a_node_can_be_reached() {
    let world = operator_of(ClusterOptions::default()).await;
    world.browser.devtools("Network.enable", json!({})).await;
    world.browser.devtools("Network.setBlockedURLs", json!({ "urls": ["*"] })).await;
    world.browser.wait_for_element(&format!("{SITUATION}[data-kind=offline]")).await;
    world.browser.wait_for("an alert", "return told.length === 1").await;
    world.browser.devtools("Network.setBlockedURLs", json!({ "urls": [] })).await;
    let end = world.browser.wait_for("its end", "return JSON.stringify(told[1])").await.to_string();
    assert!(!end.contains("down") && !end.contains("cannot"), "{end}");
}

#[tokio::test]
async fn a_node_that_was_dead_before_the_page_opened_can_be_taken_out_of_service() {
    let world = operator_of(ClusterOptions::default()).await;
    let follower = (world.cluster.wait_for_leader().await.unwrap() + 1) % 3;
    world.cluster.kill(follower).unwrap();
    world.browser.reload().await;
    world.browser.wait_for_element(&format!("{INCIDENT}[data-kind=node-failed]")).await;
    take_out(&world.browser, follower).await;
    world.browser.click(&row(follower, " [data-testid=node-link]")).await;
    world.browser.wait_for_text("[data-testid=node-detail]", "out of service: stopped").await;
}

fn links_of(node: usize) -> impl Iterator<Item = (usize, usize)> {
    (0..3).filter(move |other| *other != node).flat_map(move |other| [(node, other), (other, node)])
}

#[tokio::test]
async fn a_node_that_is_cut_off_has_one_entry_and_one_alert_whether_or_not_the_page_is_reloaded() {
    let world = operator_of(ClusterOptions { with_links: true, ..ClusterOptions::default() }).await;
    let (browser, follower) = (&world.browser, (world.cluster.wait_for_leader().await.unwrap() + 1) % 3);
    links_of(follower).for_each(|(from, to)| world.cluster.cut(from, to).unwrap());
    browser.wait_for("an alert", "return told[0]?.includes('cut off')").await;
    browser.reload().await;
    browser.wait_for_text(&row(follower, ""), "cut off from the majority").await;
    browser.wait_for_element(&format!("{INCIDENT}[data-kind=cut-off][data-nodes='{follower}'][data-open=true]")).await;
    links_of(follower).for_each(|(from, to)| world.cluster.heal(from, to).unwrap());
    browser.wait_for_text(&format!("{INCIDENT}[data-open=false]"), "was cut off").await;
    assert_eq!((kinds(browser).await, browser.evaluate("told").await), (json!(["cut-off"]), json!([])));
}

/// Regression test: a hidden page asks for no reports, and so took every node that answered for well.
#[tokio::test]
async fn a_hidden_page_alerts_of_a_cut_and_of_the_stop_that_a_second_one_causes() {
    let world = operator_of(ClusterOptions { with_links: true, ..ClusterOptions::default() }).await;
    let (browser, leader) = (&world.browser, world.cluster.wait_for_leader().await.unwrap());
    browser.show(false).await;
    browser.wait_for("the page is hidden", "return document.hidden").await;
    for (node, words) in [((leader + 1) % 3, "cut off"), (leader, "stopped")] {
        links_of(node).for_each(|(from, to)| world.cluster.cut(from, to).unwrap());
        // In place of the checks that the page makes once a minute.
        let told = format!("await apiService.performHealthCheck(); return told.at(-1)?.includes('{words}')");
        browser.wait_for(words, &told).await;
    }
}

/// Regression test: the button did nothing, and said nothing.
#[tokio::test]
async fn a_node_cannot_be_returned_before_the_cluster_has_answered_that_it_is_out_and_the_page_says_so() {
    const HOLD_ANSWERS_TO_PUT: &str = "
        const send = window.fetch, held = new Promise(release => window.release = release);
        window.fetch = async (request, ...rest) => {
            const response = await send(request, ...rest);
            if (request.method === 'PUT') { window.isHeld = true; await held; }
            return response;
        };";
    let world = operator_of(ClusterOptions::default()).await;
    let (browser, follower) = (&world.browser, (world.cluster.wait_for_leader().await.unwrap() + 1) % 3);
    browser.run(HOLD_ANSWERS_TO_PUT).await;
    browser.click(&row(follower, " [data-testid=node-maintenance]")).await;
    browser.click("dialog[open] [data-testid=confirm-accept]").await;
    browser.wait_for("the answer", "return window.isHeld").await;

    browser.click("[data-testid=nodes-refresh]").await;
    browser.click(&row(follower, " [data-testid=node-maintenance-end][aria-busy=true]")).await;
    browser.wait_for_text("[data-testid=notice]", "has yet to answer the last change").await;

    browser.run("release()").await;
    browser.wait_for_element(&row(follower, " [data-testid=node-maintenance-end]:not([aria-busy])")).await;
    give_back(browser, follower).await;
}
