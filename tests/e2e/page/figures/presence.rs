//! Measures how soon the monitor shows the death of a node: from the signal to the process until the row changes, in
//! an open page that polls every ten seconds. The existing frontend shows it only after its next poll, after 10 s at
//! most and 5 s on average.

use std::time::Duration;

use reference_cluster::harness::cluster::ClusterOptions;

use super::number;
use crate::support::browser::Look;
use crate::support::world::{World, epoch_ms};

/// The number of deaths of each kind.
const TIMES: usize = 20;

/// Records when the row of each node ceased to be healthy.
const WATCH: &str = "
    window.left = {};
    const note = () => {
        for (const row of document.querySelectorAll('[data-testid=node]')) {
            const {nodeIndex, nodeState} = row.dataset;
            if (['healthy', 'recovering', 'unknown'].includes(nodeState)) delete window.left[nodeIndex];
            else window.left[nodeIndex] ??= performance.timeOrigin + performance.now();
        }
    };
    new MutationObserver(note).observe(document.querySelector('[data-testid=nodes-monitor]'),
        {subtree: true, attributes: true, attributeFilter: ['data-node-state']});
    note();";

fn print(what: &str, mut took: Vec<f64>, goal_ms: f64) {
    took.sort_by(f64::total_cmp);
    let p95 = took[(took.len() * 95).div_ceil(100) - 1];
    let met = if p95 <= goal_ms { "met" } else { "MISSED" };
    println!(
        "presence: {what:<44} median {:>6.0} ms   p95 of {} {p95:>6.0} ms   goal {goal_ms:>6.0} ms   {met}",
        took[took.len() / 2],
        took.len(),
    );
}

async fn watching() -> World {
    let world = World::with(ClusterOptions::default(), Look::default()).await;
    world.log_in("admin").await;
    world.wait_until_all_healthy().await;
    world.browser.run(WATCH).await;
    world
}

/// Waits until the row of `node` is no longer healthy. Returns the time since `began` in milliseconds.
async fn shown_after(world: &World, node: usize, began: f64) -> f64 {
    let left = world.browser.wait_for("the row is no longer healthy", &format!("return window.left[{node}]")).await;
    number(&left) - began
}

/// Waits until the streams have been restored, with a different phase of the polling interval each time.
async fn settle(world: &World, node: usize, turn: usize) {
    let back = format!("return !window.left[{node}]");
    let asked = "await window.apiService.resetFailedNodes(); await window.apiService.performHealthCheck()";
    world.browser.run_async(asked).await;
    world.browser.wait_for("the node is back", &back).await;
    tokio::time::sleep(Duration::from_millis(3_000 + 370 * turn as u64)).await;
}

#[tokio::test]
async fn a_killed_node_is_shown() {
    let world = watching().await;
    let mut took = Vec::new();
    for turn in 0..TIMES {
        let node = turn % 3;
        let began = epoch_ms();
        world.cluster.kill(node).unwrap();
        took.push(shown_after(&world, node, began).await);
        world.cluster.restart(node).await.unwrap();
        settle(&world, node, turn).await;
    }
    print("a killed node is shown", took, 1_000.0);
}

#[tokio::test]
async fn a_stopped_node_is_shown() {
    let world = watching().await;
    let mut took = Vec::new();
    for turn in 0..TIMES {
        let node = turn % 3;
        let began = epoch_ms();
        world.cluster.pause(node).unwrap();
        took.push(shown_after(&world, node, began).await);
        world.cluster.resume(node).unwrap();
        settle(&world, node, turn).await;
    }
    print("a stopped node is shown", took, 7_000.0);
}
