//! The page of the cluster.

use super::administered;
use crate::support::browser::Browser;
use crate::support::display::{CELLS, ESCAPE, attribute, click, shows, yields};
use crate::support::world::World;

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
    yields(browser, "[data-testid=witness]", CELLS, &rows).await;
    shows(browser, ".matrix-node:has(.badge:not([hidden]))", &[&format!("Node {leader} leader")]).await;
    shows(browser, "[data-testid=matrix-worst], [data-testid=cluster-paused]", &[]).await;
}

async fn the_drawing_has_the_tests_and_replays_a_message(browser: &Browser, leader: usize) {
    shows(browser, "[data-testid=tests-made]", &["5 checks per interval (full mesh: 6)."]).await;
    shows(browser, "[data-testid=cube-remark]", &["With three nodes or fewer, *"]).await;
    shows(browser, ".cube-node[data-state=correct] text", &["0", "1", "2"]).await;
    yields(browser, ".cube-lead", &attribute("display"), &only(leader, "", "none")).await;

    let replay = "[data-testid=replay], [data-testid=message-way]";
    shows(browser, replay, &["Replay the last message from node 2", ""]).await;
    click(browser, "[data-testid=replay]").await;
    shows(browser, replay, &["Back to the checks", "2 messages (hops: 2): node 2 → node 0; node 0 → node 1"]).await;
    yields(browser, "[data-testid=message-edge] .test-head", &attribute("d"), &["M44.0 70.0L*", "M228.0 44.0L*"]).await;

    click(browser, "[data-testid=replay]").await;
    shows(browser, "[data-testid=message-edge]", &[]).await;
}

async fn a_transfer_names_its_cost_and_can_be_declined(browser: &Browser, leader: usize) {
    let remainder = "Without it, the cluster keeps its quorum but may not tolerate another failure.";
    shows(browser, "[data-testid=without-node]", &[remainder; 3]).await;
    shows(browser, "[data-testid=elect-refusal]", &only(leader, "Already the leader.", "")).await;
    yields(browser, "[data-testid=elect]", &attribute("aria-disabled"), &only(leader, "true", "")).await;

    click(browser, &format!("[data-testid=elect][data-node-index='{leader}']")).await;
    shows(browser, "dialog[open]", &[]).await;

    click(browser, "[data-testid=relieve]:not([aria-disabled])").await;
    let question = [
        &format!("Replace node {leader} as the leader?"),
        &format!("Node {leader} becomes a follower and keeps its data."),
        remainder,
        "Node * becomes the leader: of the nodes that can, it is the best suited.",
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
    yields(browser, "[data-testid=cluster-check]", CELLS, &rows).await;

    let tally = "const count = css => document.querySelectorAll(css).length;
        const said = document.querySelector('[data-testid=checks-tally]').textContent;
        return said.startsWith(`${count('[data-grade=pass]')} of 12 passed`)
            && said.includes('To check') === count('[data-grade=warn], [data-grade=fail]') > 0";
    browser.wait_for("the tally of the rows", tally).await;

    click(browser, "[data-testid=checks-measure]").await;
    shows(browser, "[data-testid=checks-tally], [data-testid=checks-measure]", &["Measuring…"; 2]).await;
}
