//! Tests the diagnosis on a real cluster with nodes that are killed or isolated in one direction, and compares its
//! speed, in test intervals, with the figures published for VCube. The same scenario with up to sixteen nodes is
//! simulated in `src/diagnosis/machine.rs`.

use std::time::{Duration, Instant};

use crate::support::cluster_with;
use reference_cluster::wire::{ClusterView, PeerState};
use reference_cluster::{Client, Cluster, ClusterOptions};

/// The test interval.
const INTERVAL: Duration = Duration::from_secs(1);
/// The number of failed tests after which a node is considered faulty.
const MISSES: f64 = 3.0;
/// A tolerance in intervals for busy machines: the phase of the first test, and the wait for the last.
const SLACK: f64 = 2.0;
const TIMEOUT: Duration = Duration::from_secs(30);

struct Nodes {
    cluster: Cluster,
    clients: Vec<Client>,
}

impl Nodes {
    async fn start() -> Self {
        // Longer election timeouts than usual, because the leader is irrelevant here.
        let options =
            ClusterOptions { with_links: true, election_ms: Some((1_500, 3_000)), ..ClusterOptions::default() };
        Self::with(options).await
    }

    async fn with(options: ClusterOptions) -> Self {
        let cluster = cluster_with(options).await;
        let client = |i| Client::with_timeout(cluster.url(i), Duration::from_secs(2)).unwrap();
        Self { clients: (0..cluster.len()).map(client).collect(), cluster }
    }

    async fn view(&self, node: usize) -> Option<ClusterView> {
        self.clients[node].get("/api/cluster/view").await.ok()?.success().ok()?.json().ok()
    }

    /// Waits until the reports of all nodes in `who` satisfy the condition. Returns the time in intervals.
    async fn until(&self, what: &str, who: &[usize], so: impl Fn(usize, &ClusterView) -> bool) -> f64 {
        let started = Instant::now();
        let mut last = Vec::new();
        let mut left: Vec<usize> = who.to_vec();
        while started.elapsed() < TIMEOUT {
            last.clear();
            let mut not_yet = Vec::new();
            for node in left {
                match self.view(node).await {
                    Some(view) if so(node, &view) => {}
                    view => {
                        not_yet.push(node);
                        last.push((node, view.map(|view| states(&view))));
                    }
                }
            }
            if not_yet.is_empty() {
                return started.elapsed().as_secs_f64() / INTERVAL.as_secs_f64();
            }
            left = not_yet;
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
        panic!("gave up waiting until {what}: {last:?}");
    }

    /// Returns the number of tests that all nodes in `who` make per interval.
    async fn tests(&self, who: &[usize]) -> usize {
        let mut tests = 0;
        for node in who {
            tests += self.view(*node).await.unwrap().tests.len();
        }
        tests
    }
}

fn states(view: &ClusterView) -> Vec<(u64, PeerState, i64)> {
    view.peers.iter().map(|peer| (peer.node_id, peer.state, peer.counter)).collect()
}

fn sees(view: &ClusterView, node: usize, state: PeerState) -> bool {
    view.peers.iter().any(|peer| peer.node_id == node as u64 && peer.state == state)
}

/// Returns whether the view contains exactly these nodes as faulty and all others as correct.
fn sees_just(view: &ClusterView, faulty: &[usize]) -> bool {
    view.peers.iter().all(|peer| {
        let expected = if faulty.contains(&(peer.node_id as usize)) { PeerState::Faulty } else { PeerState::Correct };
        peer.state == expected
    })
}

#[tokio::test(flavor = "multi_thread")]
async fn three_nodes_keep_to_the_figures() {
    /// The number of intervals in which information reaches all nodes.
    const ROUNDS: f64 = 2.0;
    let cube = Nodes::start().await;
    let (everybody, others, killed) = ([0, 1, 2], [0, 1], 2);
    cube.until("all nodes are considered correct", &everybody, |_, view| sees_just(view, &[])).await;
    assert_eq!(cube.tests(&everybody).await, 5, "tests per interval with all correct");

    let counter = |view: &ClusterView| view.peers.iter().find(|peer| peer.node_id == killed as u64).unwrap().counter;
    let before = counter(&cube.view(0).await.unwrap());
    cube.cluster.kill(killed).unwrap();
    let known = cube.until("all know which node is unavailable", &others, |_, view| sees_just(view, &[killed])).await;
    println!("all know of the killed node after {known:.1} intervals");
    assert!(known <= MISSES + ROUNDS + SLACK, "{known:.1} intervals until all know");
    assert_eq!(cube.tests(&others).await, 3, "tests per interval without node {killed}");

    cube.cluster.restart(killed).await.unwrap();
    let back = cube.until("all nodes are considered correct again", &everybody, |_, view| sees_just(view, &[])).await;
    println!("all see all as correct {back:.1} intervals after the restart");
    assert!(back <= 1.0 + ROUNDS + SLACK, "back after {back:.1} intervals");
    let after = counter(&cube.view(0).await.unwrap());
    assert!(after >= before + 2 && after % 2 == 0, "the counter survives the restart: {before}, {after}");

    cube.cluster.cut(0, 1).unwrap();
    // The other node that tests it learns of the failed tests and contradicts them. The unreachable node itself cannot
    // know.
    let seen = |node: usize, view: &ClusterView| {
        if node == 0 { sees(view, 1, PeerState::Faulty) } else { sees_just(view, &[]) }
    };
    let named = cube.until("only one side reports the one-way cut", &everybody, seen).await;
    println!("a cut is seen by one side alone after {named:.1} intervals");
    assert!(named <= MISSES + ROUNDS + SLACK, "cut reported after {named:.1} intervals");
    cube.cluster.heal(0, 1).unwrap();
    let healed = cube.until("the cut is no longer reported", &everybody, |_, view| sees_just(view, &[])).await;
    assert!(healed <= 1.0 + ROUNDS + SLACK, "healed after {healed:.1} intervals");
}

/// Regression test: a sound cluster said that it had no quorum between its heartbeats, and that its slow links were cut.
#[tokio::test(flavor = "multi_thread")]
async fn with_a_long_heartbeat_slow_links_pass_their_tests_and_the_quorum_holds_in_between() {
    // The heartbeat is a third of the shortest election timeout.
    let options = ClusterOptions { with_links: true, election_ms: Some((6_000, 7_000)), ..ClusterOptions::default() };
    let cube = Nodes::with(options).await;
    cube.until("all nodes have a quorum", &[0, 1, 2], |_, view| view.quorum).await;
    cube.cluster.delay_links(Duration::from_millis(300)).unwrap();

    // Five tests outlast the pause between two heartbeats.
    let mut last = None;
    for _ in 0..5 {
        let measured = std::cell::Cell::new(None);
        let has_passed_another_test = |_, view: &ClusterView| {
            assert!(view.quorum);
            measured.set(view.peers[0].round_trip_ms);
            measured.get() >= Some(600.0) && measured.get() != last
        };
        cube.until("a slow link has passed another test", &[0], has_passed_another_test).await;
        last = measured.get();
    }
}
