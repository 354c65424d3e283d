//! The page of one node.

use serde_json::json;

use super::administered;
use crate::support::answers::turn;
use crate::support::browser::{Browser, js};
use crate::support::display::{CELLS, attribute, click, enter, shows, yields};
use crate::support::world::World;

const END: &str = "\u{e010}";

#[tokio::test]
async fn the_page_of_a_node_shows_what_it_reports_and_its_controls_act_on_that_node() {
    let (world, leader) = administered().await;
    // A follower that is not in use.
    let (browser, node) = (&world.browser, if leader == 2 { 1 } else { 2 });
    let report = json!([{
        "url": world.cluster.urls()[0], "kind": "hung", "began_ms": 1_700_000_000_000_u64, "lasted_ms": 30_000,
        "detected_ms": 100, "moved_ms": 200, "longest_ms": 300, "calls": 9, "failed": 2, "back_ms": null
    }]);
    browser.run(&format!("localStorage['vcube.drills'] = {}", js(&report.to_string()))).await;
    world.open(&format!("/nodes/{node}")).await;

    the_head_names_the_node_and_its_state(&world, node).await;
    the_node_reports_on_itself_and_on_the_others(&world, node, leader).await;
    the_statistics_have_the_checks(browser, node).await;
    the_buttons_test_reset_and_prefer_the_node(browser, node, leader).await;
    a_drill_is_checked_started_and_its_reports_are_cleared(browser, node).await;
    a_pinned_node_is_named_in_a_banner(browser, node).await;
    entries_that_are_not_applied_are_a_lag(browser, node).await;
    another_address_leads_to_the_leader_or_to_no_node(browser, leader).await;
}

async fn the_head_names_the_node_and_its_state(world: &World, node: usize) {
    let head: [&str; 4] = [&format!("Node {node}"), "healthy", "since * (*)", &world.cluster.urls()[node].to_string()];
    shows(&world.browser, "h1, .node-head-line > :is(.node-state, .muted, .tag:nth-child(n+3)), .node-url", &head)
        .await;
    shows(&world.browser, "[data-testid=last-known], [data-testid=node-diagnosis], [data-testid=node-advice]", &[])
        .await;
}

async fn the_node_reports_on_itself_and_on_the_others(world: &World, node: usize, leader: usize) {
    let term = world.cluster.health(node).await.unwrap().term;
    let facts = [
        "Role follower",
        &format!("Term {term}"),
        &format!("Leader node {leader}"),
        "Commit index 115",
        "Applied index 115",
        "Version 1.4.0",
        "Cluster coaches",
        "Lag 0",
    ];
    shows(&world.browser, "[data-testid=node-says] .figure", &facts).await;

    let peer = |peer: usize| format!("Node {peer} | healthy | * | {}{peer} ms | node *", node + 1);
    yields(&world.browser, "[data-testid=peer]", CELLS, &[&peer(0), &peer(3 - node)]).await;
}

async fn the_statistics_have_the_checks(browser: &Browser, node: usize) {
    click(browser, "[data-testid=node-statistics] summary").await;
    let signals = ["Health check *s *", "Real traffic *", "Failover decision healthy*", "All three signals agree."];
    shows(browser, "[data-testid=node-opinions] :is(.figure, p)", &signals).await;
    let figures = ["last response *s", "success rate *", "recent success rate *", "pending requests 0"];
    shows(browser, "[data-testid=node-latency-table] .figure", &figures).await;
    shows(browser, "[data-testid=node-latency-table] th[scope=row]", &["Since the page was opened", "Recently"]).await;
    yields(browser, "[data-testid=chart-checks]", &attribute("data-empty"), &["false"]).await;

    let bar = ".node-checks [role=slider]";
    yields(browser, bar, &attribute("aria-label"), &[&format!("*, node {node}")]).await;
    browser.type_into(bar, END).await;
    yields(browser, bar, &attribute("aria-valuetext"), &["* · *s"]).await;
    yields(browser, ".node-checks .bar-selected", &attribute("d"), &["M* 0h4V20h-4Z"]).await;
}

async fn the_buttons_test_reset_and_prefer_the_node(browser: &Browser, node: usize, leader: usize) {
    click(browser, "[data-testid=node-test]").await;
    shows(browser, "[data-testid=notice]", &[&format!("Node {node} responded in *")]).await;
    click(browser, "[data-testid=node-reset]").await;
    shows(browser, "[data-testid=notice]", &[&format!("Failures of node {node} have been reset. *")]).await;

    click(browser, "[data-testid=node-switch]").await;
    shows(browser, ".node-head .tag", &["in use", "preferred"]).await;
    yields(browser, ".node-head button", &attribute("aria-disabled"), &["true", "", "", ""]).await;

    click(browser, "[data-testid=why-this-node] summary").await;
    shows(browser, ".why-answer > :first-child li:first-child", &[&format!("Node {node} – selected: *")]).await;
    browser.wait_for_text(".why-answer > :last-child", &format!("Node\u{a0}{leader} – selected")).await;
}

async fn a_drill_is_checked_started_and_its_reports_are_cleared(browser: &Browser, node: usize) {
    let report = "* | node 0 | hung: never responds | 30 s | 100 ms | 200 ms | 300 ms | 2 of 9 | –";
    yields(browser, "[data-testid=drill-report]", CELLS, &[report]).await;
    click(browser, "[data-testid=drill-forget]").await;
    shows(browser, "[data-testid=drill-report], [data-testid=drill-forget]", &[]).await;
    yields(browser, ":focus", &attribute("id"), &["drill-kind"]).await;

    shows(browser, "#drill-seconds", &["30"]).await;
    enter(browser, &[("drill-seconds", "9"), ("drill-kind", "slow")]).await;
    click(browser, "[data-testid=drill-start]").await;
    shows(browser, "#drill-seconds[aria-invalid=true]:focus + .field-problem", &["* 10 * 120."]).await;

    enter(browser, &[("drill-seconds", " 110 ")]).await;
    shows(browser, ".field-problem", &[]).await;
    click(browser, "[data-testid=drill-start]").await;
    shows(browser, "[data-testid=drill-banner]", &[&format!("Drill: node {node} – slow: * only, 1 min * left.*")])
        .await;
    yields(browser, "[data-testid=drill-start]", &attribute("aria-disabled"), &["true"]).await;
    click(browser, "[data-testid=drill-stop]").await;
}

async fn a_pinned_node_is_named_in_a_banner(browser: &Browser, node: usize) {
    click(browser, "[data-testid=node-require]").await;
    shows(browser, "[data-testid=node-required]", &[&format!("* {node}*")]).await;
    yields(browser, "[data-testid=node-require]", &attribute("aria-disabled"), &["true"]).await;
    click(browser, "[data-testid=lift-requirement]").await;
}

async fn entries_that_are_not_applied_are_a_lag(browser: &Browser, node: usize) {
    turn(browser, &node.to_string()).await;
    click(browser, "[data-testid=node-test]").await;
    shows(browser, ".pairs .figure:nth-child(-n+2)", &["Commit index 117", "Applied index 115"]).await;
    browser.wait_for_text(".pairs .figure:last-child dd", "2").await;
}

async fn another_address_leads_to_the_leader_or_to_no_node(browser: &Browser, leader: usize) {
    let go = async |index: &str| {
        let script =
            format!("history.pushState(null, '', '/nodes/{index}'); dispatchEvent(new PopStateEvent('popstate'))");
        browser.run(&script).await;
    };

    go(&leader.to_string()).await;
    shows(browser, "h1, .node-head .tag:nth-child(n+4)", &[&format!("Node {leader}"), "leader"]).await;
    shows(browser, "[data-testid=node-says] .addresses .figure", &["Role leader", "Term *", "Leader itself"]).await;

    for asked in ["3", "one"] {
        go(asked).await;
        let said = format!("Node “{asked}” does not exist: the list contains nodes 0 to 2.");
        shows(browser, "[data-testid=no-such-node]", &[&said]).await;
    }
}
