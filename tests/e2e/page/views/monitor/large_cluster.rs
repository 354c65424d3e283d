//! The overview of a large cluster.

use reference_cluster::harness::many::NodeBehaviour;

use crate::failover::scale::{Crowd, crowd};
use crate::support::browser::Browser;
use crate::support::display::{CONTENT, edit, visible, yields};

#[tokio::test]
async fn a_large_cluster_begins_with_the_worst_nodes_and_can_be_filtered_searched_and_scrolled() {
    let crowd = crowd(24).await;
    let browser = &crowd.browser;
    crowd.wait_until_all_healthy().await;
    assert_eq!(browser.count(".node").await, 15, "only the rows near the visible ones are rendered");

    let_fail(&crowd, 20).await;
    lists(browser, ":nth-child(-n+3)", &["20", "0", "1"]).await;
    the_filter_by_state_counts_and_is_kept_in_the_address(browser).await;
    a_node_is_found_by_its_name_its_number_or_its_address(&crowd).await;
    the_rows_stay_while_one_has_the_focus(&crowd).await;
    scrolling_reaches_the_last_row(browser).await;
}

/// Waits until the rows that match `which` are those of these nodes.
async fn lists(browser: &Browser, which: &str, nodes: &[&str]) {
    yields(browser, &format!(".node{which}"), &visible("one.dataset.nodeIndex"), nodes).await;
}

/// Makes a node fail and has it checked, without moving the focus.
async fn let_fail(crowd: &Crowd, node: usize) {
    crowd.nodes.behave(node - 1, NodeBehaviour::Failing);
    let failed = format!(
        "await apiService.performHealthCheck(); return (await apiService.nodesHealthStatus()).nodes[{node}].state === 'failed'"
    );
    crowd.browser.wait_for("the failure", &failed).await;
}

async fn the_filter_by_state_counts_and_is_kept_in_the_address(browser: &Browser) {
    yields(
        browser,
        "[data-testid=nodes-filter]",
        CONTENT,
        &["Tous (24)", "En difficulté (1)", "Sains (23)", "Inconnus (0)"],
    )
    .await;
    browser.click("[data-filter=trouble]").await;
    lists(browser, "[aria-setsize='1']", &["20"]).await;
    yields(browser, "[data-filter][aria-pressed=true]", CONTENT, &["En difficulté (1)"]).await;
    assert_eq!(browser.address().await, "/admin?nodes=trouble");

    browser.click("[data-filter=unknown]").await;
    yields(browser, ".node, .nodes-none", CONTENT, &["Aucun nœud ne correspond au filtre."]).await;
    browser.click("[data-filter=all]").await;
    lists(browser, ":nth-child(2)", &["0"]).await;
    assert_eq!(browser.address().await, "/admin");
}

async fn a_node_is_found_by_its_name_its_number_or_its_address(crowd: &Crowd) {
    let search = async |text: &str| edit(&crowd.browser, "nodes-search", text).await;
    for (text, node) in [(" Nœud 2 ", "2"), (&crowd.urls[7]["http://".len()..], "7")] {
        search(text).await;
        lists(&crowd.browser, "", &[node]).await;
    }

    // Some addresses may contain the number too.
    search("13").await;
    lists(&crowd.browser, "[data-node-index='13']", &["13"]).await;
    search("").await;
    lists(&crowd.browser, "[aria-setsize='24']:first-child", &["20"]).await;
}

async fn the_rows_stay_while_one_has_the_focus(crowd: &Crowd) {
    let browser = &crowd.browser;
    browser.run("document.querySelector('[data-testid=node-switch]').focus()").await;
    let_fail(crowd, 22).await;
    yields(browser, "[data-filter=trouble]", CONTENT, &["En difficulté (2)"]).await;
    lists(browser, ":nth-child(-n+3)", &["20", "0", "1"]).await;

    browser.run("document.activeElement.blur()").await;
    yields(browser, ".node:nth-child(-n+2)", &visible("['20', '22'].includes(one.dataset.nodeIndex)"), &["true"; 2])
        .await;
}

async fn scrolling_reaches_the_last_row(browser: &Browser) {
    browser.run("const list = document.querySelector('.nodes'); list.scrollTop = list.scrollHeight").await;
    lists(browser, "[aria-posinset='24']", &["23"]).await;
    let rows_above = "parseInt(one.style.paddingTop) / 64 + one.children.length + ' ' + one.style.paddingBottom";
    yields(browser, ".node-list", &visible(rows_above), &["24 0px"]).await;
}
