//! Measures how long an operator waits, apart from the detection of failed nodes: until a one-way cut is reported,
//! during a change of leader, and during a drill. Each result is printed with its target.

use reference_cluster::harness::cluster::ClusterOptions;

use super::number;
use crate::support::browser::Look;
use crate::support::world::{World, epoch_ms};

/// The maximum election timeout of a node. For this time after they last heard from the leader, voters reject other
/// candidates.
const LEASE_MS: f64 = 500.0;
/// The additional time that an election may take.
const ELECTION_MS: f64 = 300.0;
/// The time within which a cut or a split has to be reported.
const NAMED_MS: f64 = 5_000.0;
/// The maximum latency of a read while a node fails.
const WAIT_MS: f64 = 1_000.0;

/// Prints the median and the slowest result with the target, which the slowest one has to meet.
fn print(what: &str, mut took: Vec<f64>, goal_ms: f64) {
    took.sort_by(f64::total_cmp);
    let slowest = took.last().copied().unwrap_or_default();
    let met = if slowest <= goal_ms { "met" } else { "MISSED" };
    println!(
        "operator: {what:<44} median {:>6.0} ms   slowest of {:<2} {slowest:>6.0} ms   goal {goal_ms:>6.0} ms   {met}",
        took[took.len() / 2],
        took.len(),
    );
}

async fn at_the_cluster_page() -> World {
    let options = ClusterOptions { with_links: true, ..ClusterOptions::default() };
    let world = World::with(options, Look { height: 1_400, ..Look::default() }).await;
    world.log_in("admin").await;
    world.open("/cluster").await;
    world.browser.wait_for_element("[data-testid=cluster-sentence][data-kind=agree]").await;
    world
}

/// Returns a duration in milliseconds that the page has measured.
async fn measured(world: &World, css: &str, name: &str) -> f64 {
    let value = world.browser.attribute(css, name).await;
    value.and_then(|value| value.parse().ok()).unwrap_or_else(|| panic!("{css} has no number as {name}"))
}

#[tokio::test]
async fn a_cut_is_named() {
    let world = at_the_cluster_page().await;
    let mut took = Vec::new();
    for (from, to) in [(0, 1), (1, 0), (2, 0), (0, 2), (2, 1), (1, 0), (0, 1), (0, 2), (2, 0), (2, 1)] {
        let began = epoch_ms();
        world.cluster.cut(from, to).unwrap();
        let named = "return document.querySelector('[data-testid=cluster-sentence][data-kind=one-way-cut]') \
                     && performance.timeOrigin + performance.now()";
        took.push(number(&world.browser.wait_for("the cut is reported", named).await) - began);
        world.cluster.heal(from, to).unwrap();
        world.browser.wait_for_element("[data-testid=cluster-sentence][data-kind=agree]").await;
    }
    print("a one-way cut is named", took, NAMED_MS);
}

#[tokio::test]
async fn a_node_is_made_the_leader() {
    let world = at_the_cluster_page().await;
    let result = "[data-testid=elect-result]";
    let (mut without_leader, mut stalled) = (Vec::new(), Vec::new());
    for _ in 0..10 {
        let leader = world.cluster.wait_for_leader().await.unwrap();
        let next = (leader + 1) % 3;
        world.browser.click(&format!("[data-testid=elect][data-node-index='{next}']:not([aria-disabled])")).await;
        world.browser.click("dialog[open] [data-testid=confirm-accept]").await;
        world.browser.wait_for_element(&format!("[data-testid=relieve][data-node-index='{next}']")).await;
        world.browser.wait_for_element(&format!("{result}[data-cluster-ms]")).await;
        without_leader.push(measured(&world, result, "data-stall-ms").await);
        stalled.push(measured(&world, result, "data-cluster-ms").await);
    }
    print("the page sees no leader during a change", without_leader, LEASE_MS + ELECTION_MS);
    print("writes wait during it, as the cluster counts", stalled, LEASE_MS + ELECTION_MS);
}

#[tokio::test]
async fn a_drill_of_a_dead_and_of_a_hung_node() {
    let world = World::start().await;
    world.log_in("admin").await;
    world.wait_until_all_healthy().await;
    for kind in ["dead", "hung"] {
        let usable = "const {nodes} = await window.apiService.nodesHealthStatus(); \
                      return nodes.filter(node => node.state === 'healthy').length === 3";
        world.browser.run_async("return await window.apiService.resetFailedNodes()").await;
        world.browser.wait_for("all nodes are healthy", usable).await;
        let home = world.current().await;
        world.browser.run_async(&format!("return await window.apiService.drill({home}, '{kind}', 10)")).await;
        let mut took = Vec::new();
        for _ in 0..20 {
            let read = world.read("/api/integrated/vehicles").await;
            assert_eq!(read["status"], 200, "{kind}: {read}");
            took.push(number(&read["took"]));
        }
        print(&format!("a read while the node in use is {kind} (drill)"), took, WAIT_MS);
        world
            .browser
            .wait_for("the drill is over", "return !document.querySelector('[data-testid=drill-banner]')")
            .await;
    }
}
