//! Nodes that the site has given names, behind gateways.

use reference_cluster::harness::cluster::{Cluster, ClusterOptions};
use reference_cluster::harness::many::ManyNodes;
use serde_json::json;

use crate::deployment::gateways::machines::{Failure, Machines, NAMES, Part};
use crate::support::browser::{Browser, Look};
use crate::support::world::{log_in, serve};

/// Returns each place where a node is called by a number, in text that is displayed or not, and in labels.
const NUMBERED: &str = r"
    const labels = [...document.querySelectorAll('[aria-label], [title]')].map(e => `${e.ariaLabel} ${e.title}`);
    const texts = [...document.querySelectorAll('body *:not(script)')].flatMap(e => [...e.childNodes])
        .filter(node => node.nodeType === Node.TEXT_NODE).map(node => node.data);
    return [...labels, ...texts].filter(text => /\bnodes?\s\d/i.test(text))";

#[tokio::test]
async fn operators_read_the_name_of_a_node_on_every_page_and_never_its_number() {
    let look = Look { language: "en", ..Look::default() };
    let (mut machines, browser) = tokio::join!(Machines::start(ClusterOptions::default()), Browser::start(look));
    let site = machines.url(0);
    log_in(&browser, &site, "admin").await;
    browser.wait_for_element("[data-testid=situation][data-kind=ok]").await;
    machines.fail(2, Part::Node, Failure::Killed).await;
    let reads = async |css: &str, text: &str| {
        let script = format!(
            "return [...document.querySelectorAll({})].some(e => e.textContent.replaceAll('\\u00a0', ' ').includes({}))",
            json!(css),
            json!(text)
        );
        browser.wait_for(&format!("{css} says {text:?}"), &script).await;
        assert_eq!(browser.run(NUMBERED).await, json!([]), "{}", browser.address().await);
    };
    reads("#situation-title", "Nice is down").await;
    browser.click("main a[href='/admin/incidents']").await;
    reads("[data-testid=failover-event]", "Nice").await;
    reads("[data-testid=incident]", "Nice").await;
    reads(".timeline-name", "Nice").await;

    browser.follow_menu("/cluster").await;
    reads("[data-testid=cube-key]", "0 = Paris · 1 = Lyon · 2 = Nice").await;
    for name in NAMES {
        reads("[data-testid=cluster-matrix] th", name).await;
    }
    browser.goto(&format!("{site}/nodes/0")).await;
    reads("h1", "Paris").await;
    for name in &NAMES[1..] {
        reads("[data-testid=peer] > :first-child", name).await;
    }

    browser.goto(&format!("{site}/lab")).await;
    browser.wait_for("a simulated node", r"return /node\s0/i.test(document.querySelector('main')?.textContent)").await;
    let has_name = "return /Paris|Lyon|Nice/.test(document.querySelector('main').innerHTML)";
    assert_eq!(browser.run(has_name).await, json!(false), "the simulated nodes are not those of the site");
}

#[tokio::test]
async fn among_many_nodes_one_is_found_by_a_part_of_its_name() {
    let cluster = Cluster::start(ClusterOptions { nodes: 1, ..ClusterOptions::default() }).await.expect("a node");
    let many = ManyNodes::start(29, Some(&cluster.url(0))).await.expect("ports for all");
    let urls = [cluster.urls(), many.urls()].concat();
    let site = serve(&json!({ "nodes": urls, "nodeNames": { &urls[27]: "Saint-Étienne" } }).to_string()).await;
    let browser = Browser::start(Look::default()).await;
    log_in(&browser, &site.url(), "admin").await;
    browser.type_into("[data-testid=nodes-search]", "étienne").await;
    let found = "return [...document.querySelectorAll('[data-testid=node]')].map(row => row.dataset.nodeIndex) == '27'";
    browser.wait_for("the node alone", found).await;
}
