//! The page of the cluster, and that of one node.

use reference_cluster::ClusterOptions;
use serde_json::json;

use crate::research::{ESCAPE, click, enter, has, shows};
use crate::support::answers::{answer_with, turn};
use crate::support::browser::{Browser, Look, js};
use crate::support::world::World;

const HOME: &str = "\u{e011}";

/// Gives each node figures of its own: a test of node 2 by node 0 takes 12 ms, and one of node 0 by node 2 takes 30 ms.
/// The node that `turn` names has two entries to apply.
const KNOWN_FIGURES: &str = "
    if (path === '/api/cluster/view') {
        const view = await real();
        for (const peer of view.peers) peer.roundTripMs = 10 * (Number(view.nodeId) + 1) + Number(peer.nodeId);
        return {json: {...view, broadcast: {tree: [['2', '0'], ['0', '1']]}}};
    }
    if (path === '/api/health') {
        const health = await real();
        const commitIndex = String(health.nodeId) === turn ? 117 : 115;
        return {json: {...health, commitIndex, lastApplied: 115, version: '1.4.0', clusterId: 'coaches'}};
    }";

/// Starts a cluster that keeps its leader on a busy machine, with an administrator's session. Returns the leader too.
async fn administered() -> (World, usize) {
    let options = ClusterOptions { election_ms: Some((900, 1_800)), ..ClusterOptions::default() };
    let world = World::with(options, Look { language: "en", ..Look::default() }).await;
    answer_with(&world.browser, KNOWN_FIGURES).await;
    world.give_session("admin").await;

    let leader = world.cluster.wait_for_leader().await.unwrap();
    (world, leader)
}

/// Returns one text for each of three nodes, of which `node` has its `own`.
fn only<'a>(node: usize, own: &'a str, others: &'a str) -> [&'a str; 3] {
    [0, 1, 2].map(|index| if index == node { own } else { others })
}

#[tokio::test]
async fn the_cluster_page_shows_who_checks_whom_hands_the_lead_over_and_lists_its_checks() {
    let (world, leader) = administered().await;
    let (browser, next) = (&world.browser, (leader + 1) % 3);
    world.open("/cluster").await;

    the_matrix_has_a_row_for_each_witness(browser, leader).await;
    the_drawing_has_the_tests_and_replays_a_message(browser, leader).await;
    a_transfer_names_its_cost_and_can_be_declined(browser, leader).await;
    the_lead_goes_to_the_chosen_node(&world, leader, next).await;
    the_checks_say_what_they_have_found(browser, next).await;
}

async fn the_matrix_has_a_row_for_each_witness(browser: &Browser, leader: usize) {
    let rows = [
        "This browser | healthy * | healthy * | healthy *",
        "Node 0 | itself | healthy direct · * s · 11 ms | healthy direct · * s · 12 ms",
        "Node 1 | healthy direct · * s · 20 ms | itself | healthy via node 0 · * s · 22 ms",
        "Node 2 | healthy direct · * s · 30 ms | healthy direct · * s · 31 ms | itself",
    ];
    shows(browser, "[data-testid=witness]", &rows).await;
    shows(browser, ".matrix-node:has(.badge:not([hidden]))", &[&format!("Node {leader} leader")]).await;
    shows(browser, "[data-testid=matrix-worst], [data-testid=cluster-paused]", &[]).await;
}

async fn the_drawing_has_the_tests_and_replays_a_message(browser: &Browser, leader: usize) {
    shows(browser, "[data-testid=tests-made]", &["5 checks per interval (full mesh: 6)."]).await;
    shows(browser, "[data-testid=cube-remark]", &["With three nodes or fewer, *"]).await;
    shows(browser, ".cube-node[data-state=correct] text", &["0", "1", "2"]).await;
    has(browser, ".cube-lead", "display", &only(leader, "", "none")).await;

    let replay = "[data-testid=replay], [data-testid=message-way]";
    shows(browser, replay, &["Replay the last message from node 2", ""]).await;
    click(browser, "[data-testid=replay]").await;
    shows(browser, replay, &["Back to the checks", "2 messages (hops: 2): node 2 → node 0; node 0 → node 1"]).await;
    has(browser, "[data-testid=message-edge] .test-head", "d", &["M44.0 70.0L*", "M228.0 44.0L*"]).await;

    click(browser, "[data-testid=replay]").await;
    shows(browser, "[data-testid=message-edge]", &[]).await;
}

async fn a_transfer_names_its_cost_and_can_be_declined(browser: &Browser, leader: usize) {
    let remainder = "Without it, the cluster keeps its quorum but cannot tolerate another failure.";
    shows(browser, "[data-testid=without-node]", &[remainder; 3]).await;
    shows(browser, "[data-testid=elect-refusal]", &only(leader, "Already the leader.", "")).await;
    has(browser, "[data-testid=elect]", "aria-disabled", &only(leader, "true", "")).await;

    click(browser, &format!("[data-testid=elect][data-node-index='{leader}']")).await;
    shows(browser, "dialog[open]", &[]).await;

    click(browser, "[data-testid=relieve]:not([aria-disabled])").await;
    let question = [
        &format!("Replace node {leader} as the leader?"),
        remainder,
        "Node * becomes the leader: its log is the most up to date.",
        &format!("Node {leader} becomes a follower and keeps its data."),
    ];
    shows(browser, "dialog[open] :is(h2, li:nth-child(-n+3))", &question).await;
    let offer =
        browser.run("return document.querySelector('dialog[open] [data-testid=confirm-accept]').textContent").await;
    assert!(!offer.to_string().contains(&leader.to_string()), "{offer}");

    browser.press(ESCAPE).await;
    shows(browser, "dialog[open], [data-testid=elect-result]", &[]).await;
}

async fn the_lead_goes_to_the_chosen_node(world: &World, leader: usize, next: usize) {
    let browser = &world.browser;
    click(browser, &format!("[data-testid=elect][data-node-index='{next}']:not([aria-disabled])")).await;
    let question: [&str; 4] = [
        &format!("Make node {next} leader?"),
        &format!("Node {leader} becomes a follower and keeps its data."),
        "Cancel",
        &format!("Make node {next} leader"),
    ];
    shows(browser, "dialog[open] :is(h2, li:first-child, button)", &question).await;

    click(browser, "dialog[open] [data-testid=confirm-accept]").await;
    let outcome = format!("Node {next} became the leader (term *), * after the request. * without writes.");
    shows(browser, "dialog[open], [data-testid=elect-result]", &[&outcome]).await;
    assert_eq!(world.cluster.wait_for_leader().await.unwrap(), next);
    shows(browser, ".lever-node:has(.badge:not([hidden]))", &[&format!("Node {next} leader")]).await;
}

async fn the_checks_say_what_they_have_found(browser: &Browser, leader: usize) {
    browser.wait_for_element("[data-testid=checks-measure]:not([aria-busy])").await;
    let rows = [
        &format!("passed | Single leader | node {leader}, term * |"),
        "passed | Terms in sync | term * |",
        "passed | Log lag | 0 entries at most (node *) |",
        "passed | Round trips between nodes | 31 ms at most (node 2 to node 1) |",
        "* | Node clocks | * at most (node *",
        "passed | Same version | 1.4.0 |",
        "passed | Node identities | 3 distinct nodes, one cluster |",
        "passed | Browser access (CORS) | 3 nodes accessible |",
        "* | Cached preflight requests | * with a token, * without (node *",
        "* | Free connections | * of 6 at most (node *",
        "passed | Failure tolerance | 1 more failure tolerated |",
        "* | Clock of this device | *",
    ];
    shows(browser, "[data-testid=cluster-check]", &rows).await;

    let tally = "const count = css => document.querySelectorAll(css).length;
        const said = document.querySelector('[data-testid=checks-tally]').textContent;
        return said.startsWith(`${count('[data-grade=pass]')} of 12 passed`)
            && said.includes('To check') === count('[data-grade=warn], [data-grade=fail]') > 0";
    browser.wait_for("the tally of the rows", tally).await;

    click(browser, "[data-testid=checks-measure]").await;
    shows(browser, "[data-testid=checks-tally], [data-testid=checks-measure]", &["Measuring…"; 2]).await;
}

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
    shows(&world.browser, "[data-testid=peer]", &[&peer(0), &peer(3 - node)]).await;
}

async fn the_statistics_have_the_checks(browser: &Browser, node: usize) {
    click(browser, "[data-testid=node-statistics] summary").await;
    let signals = ["Health check *s *", "Real traffic *", "Failover decision healthy*", "All three signals agree."];
    shows(browser, "[data-testid=node-opinions] :is(.figure, p)", &signals).await;
    let figures = ["last response *s", "success rate *", "recent success rate *", "pending requests 0"];
    shows(browser, "[data-testid=node-latency-table] .figure", &figures).await;
    shows(browser, "[data-testid=node-latency-table] th[scope=row]", &["Since the page was opened", "Recently"]).await;
    has(browser, "[data-testid=chart-checks]", "data-empty", &["false"]).await;

    let bar = ".node-checks [role=slider]";
    has(browser, bar, "aria-label", &[&format!("*, node {node}")]).await;
    browser.type_into(bar, HOME).await;
    has(browser, bar, "aria-valuetext", &["* · *s"]).await;
    has(browser, ".node-checks .bar-selected", "d", &["M* 0h4V20h-4Z"]).await;
}

async fn the_buttons_test_reset_and_prefer_the_node(browser: &Browser, node: usize, leader: usize) {
    click(browser, "[data-testid=node-test]").await;
    shows(browser, "[data-testid=notice]", &[&format!("Node {node} responded in *")]).await;
    click(browser, "[data-testid=node-reset]").await;
    shows(browser, "[data-testid=notice]", &[&format!("Failures of node {node} have been reset. *")]).await;

    click(browser, "[data-testid=node-switch]").await;
    shows(browser, ".node-head .tag", &["in use", "preferred"]).await;
    has(browser, ".node-head button", "aria-disabled", &["true", "", "", ""]).await;

    click(browser, "[data-testid=why-this-node] summary").await;
    shows(browser, ".why-answer > :first-child li:first-child", &[&format!("Node {node} – selected: *")]).await;
    browser.wait_for_text(".why-answer > :last-child", &format!("Node\u{a0}{leader} – selected")).await;
}

async fn a_drill_is_checked_started_and_its_reports_are_cleared(browser: &Browser, node: usize) {
    let report = "* | node 0 | hung: never responds | 30 s | 100 ms | 200 ms | 300 ms | 2 of 9 | –";
    shows(browser, "[data-testid=drill-report]", &[report]).await;
    click(browser, "[data-testid=drill-forget]").await;
    shows(browser, "[data-testid=drill-report], [data-testid=drill-forget]", &[]).await;
    has(browser, ":focus", "id", &["drill-kind"]).await;

    shows(browser, "#drill-seconds", &["30"]).await;
    enter(browser, &[("drill-seconds", "9"), ("drill-kind", "slow")]).await;
    click(browser, "[data-testid=drill-start]").await;
    shows(browser, "#drill-seconds[aria-invalid=true]:focus + .field-problem", &["* 10 * 120."]).await;

    enter(browser, &[("drill-seconds", " 110 ")]).await;
    shows(browser, ".field-problem", &[]).await;
    click(browser, "[data-testid=drill-start]").await;
    shows(browser, "[data-testid=drill-banner]", &[&format!("Drill: node {node} – slow: * only, 1 min * left.*")])
        .await;
    has(browser, "[data-testid=drill-start]", "aria-disabled", &["true"]).await;
    click(browser, "[data-testid=drill-stop]").await;
}

async fn a_pinned_node_is_named_in_a_banner(browser: &Browser, node: usize) {
    click(browser, "[data-testid=node-require]").await;
    shows(browser, "[data-testid=node-required]", &[&format!("* {node}*")]).await;
    has(browser, "[data-testid=node-require]", "aria-disabled", &["true"]).await;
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
