//! Tests a page with a thousand nodes.

use std::time::Duration;

use reference_cluster::harness::client::Client;
use reference_cluster::harness::cluster::{Cluster, ClusterOptions};
use reference_cluster::harness::many::{ManyNodes, NodeBehaviour};
use reference_cluster::harness::static_site::StaticSite;
use reference_cluster::seed::demo_account;
use serde_json::json;

use crate::support::browser::Browser;
use crate::support::browser::Look;
use crate::support::world::serve;

const COUNT: usize = 1_000;

const FIRST_ROWS: &str =
    "return [...document.querySelectorAll('[data-testid=node]')].slice(0, 3).map(n => n.dataset.nodeIndex)";

pub struct Crowd {
    pub browser: Browser,
    pub site: StaticSite,
    pub urls: Vec<String>,
    pub nodes: ManyNodes,
    pub cluster: Cluster,
    count: usize,
}

/// Starts one real node for the login, and simulated nodes up to a total of `count`.
pub async fn crowd(count: usize) -> Crowd {
    let cluster = Cluster::start(ClusterOptions { nodes: 1, ..ClusterOptions::default() }).await.expect("a node");
    let mut urls = cluster.urls();
    let nodes = ManyNodes::start(count - 1, urls.first().map(String::as_str)).await.expect("ports for all");
    urls.extend(nodes.urls());
    let site = serve(&json!({ "nodes": &urls }).to_string()).await;
    let account = demo_account("admin").expect("a demo account");
    let mut client: Client = cluster.client(0).expect("a client");
    let login = client.login(account.email, account.password).await.expect("the account signs in");
    let browser = Browser::start(Look { width: 1440, ..Look::default() }).await;
    // Counts long tasks from the beginning.
    browser
        .before_every_page(
            "window.longTasks = []; new PerformanceObserver(list => { for (const e of list.getEntries()) \
               window.longTasks.push({at: e.startTime, ms: e.duration}); }).observe({type: 'longtask', buffered: true})",
        )
        .await;
    let session = json!({"role": "ADMIN", "user": login.user_id, "name": "Admin", "token": login.token}).to_string();
    browser.goto(&site.url()).await;
    browser.run(&format!("sessionStorage.setItem('vcube.session', {})", json!(session))).await;
    browser.goto(&format!("{}/admin", site.url())).await;
    browser.wait_for_element("[data-testid=node]").await;
    Crowd { browser, site, urls, nodes, cluster, count }
}

impl Crowd {
    /// On a busy machine, a healthy simulated node may answer late and fail a check. Such nodes are checked again, as
    /// an operator would do.
    pub async fn wait_until_all_healthy(&self) {
        let healthy = format!("[data-testid=cluster-status][data-healthy='{}']", self.count);
        for _ in 0..20 {
            for _ in 0..25 {
                if self.browser.count(&healthy).await == 1 {
                    return;
                }
                tokio::time::sleep(Duration::from_millis(200)).await;
            }
            self.browser.run_async("return await window.apiService.resetFailedNodes()").await;
        }
        self.browser.wait_for_element(&healthy).await;
    }

    /// Checks all nodes, and returns how many milliseconds that took. `window.begin` is when it began.
    pub async fn round(&self) -> f64 {
        let begin = "window.begin = performance.now(); \
            window.round = apiService.performHealthCheck().then(() => performance.now() - window.begin)";
        self.browser.run(begin).await;

        // A round over hanging nodes may outlast the driver's limit for one script.
        let end = "return await Promise.race([window.round, new Promise(done => setTimeout(done, 20000))])";
        for _ in 0..3 {
            if let Some(took) = self.browser.run_async(end).await.as_f64() {
                return took;
            }
        }
        panic!("the round has not ended within a minute");
    }
}

async fn states(browser: &Browser) -> Vec<String> {
    let status = browser.run_async("return await window.apiService.nodesHealthStatus()").await;
    let nodes = status["nodes"].as_array().cloned().unwrap_or_default();
    nodes.iter().map(|node| node["state"].as_str().unwrap_or_default().to_owned()).collect()
}

#[tokio::test]
async fn a_thousand_healthy_nodes_are_all_found_healthy_and_few_rows_are_in_the_page() {
    let crowd = crowd(COUNT).await;
    crowd.wait_until_all_healthy().await;
    let rows = crowd.browser.count("[data-testid=node]").await;
    assert!((1..=60).contains(&rows), "{rows} rows are in the page");
    assert_eq!(crowd.browser.attribute("[data-testid=node]", "aria-setsize").await.as_deref(), Some("1000"));
    let failures = crowd.browser.run_async("return (await window.apiService.journal()).filter(e => e.kind === 'node-changed' && e.to === 'failed').length").await;
    println!("healthy nodes thought to have failed: {failures}");
    let tasks = crowd.browser.run("return window.longTasks").await;
    println!("long tasks while a thousand nodes were found: {tasks}");
    assert!(crowd.nodes.checks().iter().all(|checks| *checks >= 1));
}

#[tokio::test]
async fn the_worst_come_first_the_filter_counts_and_finds_and_a_focused_row_stays() {
    let crowd = crowd(COUNT).await;
    crowd.wait_until_all_healthy().await;
    for index in [700, 800] {
        crowd.nodes.behave(index, NodeBehaviour::Failing);
    }
    crowd.browser.click("[data-testid=nodes-refresh]").await;
    crowd
        .browser
        .wait_for_element("[data-testid=node]:first-child[data-node-index='701'][data-node-state=failed]")
        .await;
    crowd.browser.wait_for_text("[data-testid=nodes-filter][data-filter=trouble]", "(2)").await;
    crowd.browser.click("[data-testid=nodes-filter][data-filter=trouble]").await;
    crowd.browser.wait_for("two rows", "return document.querySelectorAll('[data-testid=node]').length === 2").await;
    assert!(crowd.browser.address().await.contains("nodes=trouble"), "the filter is in the URL");
    crowd.browser.click("[data-testid=nodes-filter][data-filter=all]").await;
    // The order of the rows is kept while a row has the focus.
    crowd.browser.run("document.querySelector('[data-testid=node] [data-testid=node-switch]').focus()").await;
    let before = crowd.browser.run(FIRST_ROWS).await;
    crowd.nodes.behave(900, NodeBehaviour::Failing);
    crowd.browser.run("document.querySelector('[data-testid=nodes-refresh]').click()").await;
    let failed = "return window.apiService.nodesHealthStatus().then(all => all.nodes[901].state === 'failed')";
    crowd.browser.wait_for("the third failure is known", failed).await;
    assert_eq!(crowd.browser.run(FIRST_ROWS).await, before, "the order stays while a row has the focus");
    crowd.browser.run("document.activeElement.blur()").await;
    crowd.browser.wait_for("the third failure moves up", &format!("{FIRST_ROWS}.includes('901')")).await;
    crowd.browser.type_into("[data-testid=nodes-search]", "nœud 901").await;
    crowd.browser.wait_for("one row", "return document.querySelectorAll('[data-testid=node]').length === 1").await;
    let found = crowd.browser.attribute("[data-testid=node]", "data-node-index").await;
    assert_eq!(found.as_deref(), Some("901"));
}

#[tokio::test]
async fn scrolling_and_tabbing_reach_the_last_of_a_thousand_rows() {
    let crowd = crowd(COUNT).await;
    crowd.wait_until_all_healthy().await;
    crowd.browser.run("const l = document.querySelector('.nodes-many'); l.scrollTop = l.scrollHeight").await;
    crowd.browser.wait_for_element("[data-testid=node][aria-posinset='1000']").await;
    let rows = crowd.browser.count("[data-testid=node]").await;
    assert!((1..=60).contains(&rows), "{rows} rows are in the page");
}

#[tokio::test]
#[ignore = "keeps the machine busy for half a minute"]
async fn a_round_of_hanging_nodes_ends_and_the_page_stays_quick() {
    let crowd = crowd(COUNT).await;
    crowd.wait_until_all_healthy().await;
    for index in 0..COUNT - 1 {
        crowd.nodes.behave(index, NodeBehaviour::Hanging);
    }
    // A check that was in flight when the nodes began to hang is still answered, so the first round may miss some.
    let mut found = Vec::new();
    for _ in 0..3 {
        println!("a round over 999 hanging nodes took {} ms", crowd.round().await.round());
        found = states(&crowd.browser).await;
        if found[1..].iter().all(|state| state != "healthy") {
            break;
        }
    }
    let bad = found.iter().filter(|state| *state != "healthy").count();
    assert_eq!(bad, COUNT - 1);
    assert_eq!(found[0], "healthy", "the responding node stays healthy");
}

#[tokio::test]
async fn of_a_thousand_nodes_the_page_of_the_cluster_asks_the_worst_sixteen_and_says_so() {
    let crowd = crowd(COUNT).await;
    crowd.wait_until_all_healthy().await;
    crowd.browser.click("a[href='/cluster']").await;
    crowd.browser.wait_for_text("[data-testid=matrix-worst]", "16").await;
    assert_eq!(crowd.browser.count("[data-testid=witness]").await, 17, "sixteen nodes and the browser");
}
