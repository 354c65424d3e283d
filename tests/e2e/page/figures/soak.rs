//! Runs ten tabs for an hour while nodes are killed, stopped, isolated and slowed down in turn: the resources used by
//! the browser and the nodes must not grow. `cargo xtask bench --only soak` runs it and sets the duration in
//! `VCUBE_SOAK_MINUTES`.
//!
//! Each cycle of half a minute consists of an outage, the recovery of the node, and a measurement while no tab makes
//! reservations, so that all samples are comparable. Nothing is asserted; the slopes are printed with their targets.

mod processes;
mod sample;
mod slope;
mod tabs;

use std::time::{Duration, Instant};

use reference_cluster::harness::cluster::{Cluster, ClusterError, ClusterOptions};
use reference_cluster::harness::proxy::Fault;
use serde_json::json;

use self::sample::Sample;
use self::tabs::{Tabs, Trips};
use crate::support::browser::{Browser, Look};
use crate::support::world::{World, serve};

/// The interval between two outages, including a measurement.
const CYCLE: Duration = Duration::from_secs(30);
/// How long a node is unavailable: long enough to be found failed, and for an election.
const AWAY: Duration = Duration::from_secs(8);
/// The time between the recovery of a node and the measurement.
const PEACE: Duration = Duration::from_secs(10);
/// The delay of every request to a slowed node. Its health checks still succeed, because they may take a second.
const SLOWED: Duration = Duration::from_millis(700);
/// The node that is never killed, so that a leak in a node becomes visible there.
const SURVIVOR: usize = 2;
/// The number of samples after which the slopes are printed: about every ten minutes.
const SAMPLES_A_TABLE: usize = 20;
/// Makes V8 interpret JavaScript and keep its bytecode. It counts code as heap, and compiles and discards functions for
/// hours, which would hide whether the page's own objects accumulate. The wasm is compiled as usual, except for the
/// functions through which JavaScript calls it.
const INTERPRETED: &str =
    "--no-opt --no-maglev --no-sparkplug --no-flush-bytecode --wasm-wrapper-tiering-budget=1000000000";
/// Maximum number of attempts to restore a node. On a busy machine, it may take longer than the harness waits.
const TRIES: usize = 5;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Outage {
    /// SIGKILL. The port refuses connections until the node is restarted.
    Killed,
    /// SIGSTOP. Connections stay open, but nothing is answered.
    Stopped,
    /// The node answers clients, but is isolated from all other nodes.
    CutOff,
    Slowed,
}

impl Outage {
    const ALL: [Self; 4] = [Self::Killed, Self::Stopped, Self::CutOff, Self::Slowed];

    /// Returns the outage of this turn and the affected node. All combinations occur, except that the survivor is never
    /// killed.
    fn of_turn(turn: usize, nodes: usize) -> (Self, usize) {
        let outage = Self::ALL[turn % Self::ALL.len()];
        let node = if outage == Self::Killed { turn / Self::ALL.len() % SURVIVOR } else { turn % nodes };
        (outage, node)
    }

    const fn name(self) -> &'static str {
        match self {
            Self::Killed => "killed",
            Self::Stopped => "stopped",
            Self::CutOff => "cut off",
            Self::Slowed => "slowed",
        }
    }

    async fn begin(self, cluster: &Cluster, node: usize) -> Result<(), ClusterError> {
        match self {
            Self::Killed => {
                cluster.fault(node, Fault::Refuse).await?;
                cluster.kill(node)
            }
            Self::Stopped => cluster.pause(node),
            Self::CutOff => each_way(cluster, node, Cluster::cut),
            Self::Slowed => cluster.fault(node, Fault::Slow(SLOWED)).await,
        }
    }

    async fn end(self, cluster: &Cluster, node: usize) -> Result<(), ClusterError> {
        match self {
            Self::Killed => {
                cluster.restart(node).await?;
                cluster.clear(node).await?;
            }
            Self::Stopped => cluster.resume(node)?,
            Self::CutOff => each_way(cluster, node, Cluster::heal)?,
            Self::Slowed => cluster.clear(node).await?,
        }
        cluster.wait_until_serving(node).await.map(drop)
    }
}

/// Applies `change` to the connections between `node` and every other node, in both directions.
fn each_way(
    cluster: &Cluster,
    node: usize,
    change: fn(&Cluster, usize, usize) -> Result<(), ClusterError>,
) -> Result<(), ClusterError> {
    (0..cluster.len())
        .filter(|other| *other != node)
        .try_for_each(|other| change(cluster, node, other).and_then(|()| change(cluster, other, node)))
}

/// Makes `node` unavailable and restores it. Errors are only printed, so that a node that starts late on a busy machine
/// does not end a run of an hour.
async fn disturb(cluster: &Cluster, outage: Outage, node: usize) {
    if let Err(error) = outage.begin(cluster, node).await {
        println!("  node {node} could not be {}: {error}", outage.name());
    }
    tokio::time::sleep(AWAY).await;
    for _ in 0..TRIES {
        match outage.end(cluster, node).await {
            Ok(()) => return,
            Err(error) => println!("  node {node} is not back yet: {error}"),
        }
    }
}

fn minutes() -> u32 {
    std::env::var("VCUBE_SOAK_MINUTES").ok().and_then(|text| text.parse().ok()).unwrap_or(60)
}

// The connections between the nodes pass through this process, so the measurements must not block them.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn ten_tabs_for_an_hour() {
    // Longer election timeouts than usual, because the machine also runs ten pages.
    let election_ms = Some((900, 1_800));
    let options = ClusterOptions { with_proxies: true, with_links: true, election_ms, ..ClusterOptions::default() };
    let cluster = Cluster::start(options).await.expect("a cluster with a leader");
    let site = serve(&json!({ "nodes": cluster.urls() }).to_string()).await;
    let browser = Browser::start(Look { v8_options: INTERPRETED, ..Look::default() }).await;
    let world = World { browser, site, cluster };
    let tabs = Tabs::open(&world).await;
    let length = Duration::from_secs(60 * u64::from(minutes()));
    println!("\n{} tabs, {} nodes, {} minutes", tabs.len(), world.cluster.len(), minutes());
    sample::print_head();

    let (began, mut samples, mut trips) = (Instant::now(), Vec::<Sample>::new(), Trips::default());
    for turn in 0.. {
        let next = CYCLE * turn;
        if next >= length {
            break;
        }
        tokio::time::sleep(next.saturating_sub(began.elapsed())).await;
        let (outage, node) = Outage::of_turn(turn as usize, world.cluster.len());
        disturb(&world.cluster, outage, node).await;
        tokio::time::sleep(PEACE).await;
        tabs.rest(&world, &mut trips).await;
        let sample = Sample::take(&world, &tabs, SURVIVOR, began.elapsed()).await;
        tabs.go_on(&world).await;
        sample.print(&format!("node {node} {}", outage.name()), &trips);
        samples.push(sample);
        // If the run is interrupted, most of its results have already been printed.
        if samples.len().is_multiple_of(SAMPLES_A_TABLE) {
            slope::print(&samples);
        }
    }
    slope::print(&samples);
    trips.print(tabs::left_over(&world).await);
}
