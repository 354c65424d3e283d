//! Carries out what `/admin` advises, with real nodes under faults that are drawn at random.

use std::time::{Duration, Instant};

use reference_cluster::harness::cluster::Cluster;
use reference_cluster::harness::proxy::Fault as Proxied;

use super::truth::{SITUATION, can_book, on_call};
use crate::support::world::World;

const STORIES: u64 = 12;
/// Advice is carried out when it has stayed the same for this time, which outlasts the hold times and a round of checks.
const STEADY_FOR: Duration = Duration::from_secs(12);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Defect {
    Killed,
    Frozen,
    /// It answers all but health checks with 500.
    Erring,
    Slow,
    /// Only its peers reach it.
    Hidden,
    /// It reaches none of its peers.
    Isolated,
    /// Its link to the next node is cut.
    Cut,
    /// Nobody can connect to it, but its own connections go out.
    Firewalled,
}

#[derive(Clone, Copy, Debug)]
struct Fault {
    node: usize,
    defect: Defect,
}

/// A line of the summary.
#[derive(Clone, Debug, PartialEq, Eq, serde::Deserialize)]
struct Advice {
    remedy: String,
    nodes: Vec<usize>,
}

#[tokio::test]
#[ignore = "takes minutes: cargo xtask test --long"]
async fn the_first_remedy_makes_nothing_worse_and_all_of_them_restore_bookings() {
    for story in 0..STORIES {
        let (world, nodes) = on_call().await;
        let mut faults = draw(story, nodes);
        println!("story {story}, node {} leads: {faults:?}", nodes[0]);
        for fault in &faults {
            fault.begin(&world.cluster).await;
        }

        for _ in 0..6 {
            if faults.is_empty() {
                break;
            }

            let first = steady_advice(&world).await.remove(0);
            let could_book = can_book(&world).await;
            let claim = if could_book { "no" } else { "yes" };
            let said = world.browser.attribute(SITUATION, "data-bookings").await;
            assert_ne!(said.as_deref(), Some(claim), "{faults:?}");

            println!("  bookings work: {could_book}; {first:?}");
            carry_out(&first, &mut faults, &world, could_book).await;
        }

        assert!(faults.is_empty(), "no advice has led to {faults:?}");
        world.browser.wait_for_element(&format!("{SITUATION}[data-bookings=yes]")).await;
        assert!(can_book(&world).await);
    }
}

/// Returns one to three faults of different nodes.
fn draw(story: u64, nodes: [usize; 3]) -> Vec<Fault> {
    use Defect::*;
    const DEFECTS: [Defect; 8] = [Killed, Frozen, Erring, Slow, Hidden, Isolated, Cut, Firewalled];

    let mut random = fastrand::Rng::with_seed(story);
    let mut nodes = nodes.to_vec();
    random.shuffle(&mut nodes);
    nodes.truncate(1 + story as usize % 3);
    nodes.into_iter().map(|node| Fault { node, defect: DEFECTS[random.usize(..DEFECTS.len())] }).collect()
}

/// Waits until there is advice that has stayed the same for a while.
async fn steady_advice(world: &World) -> Vec<Advice> {
    let read = format!(
        "[...document.querySelectorAll('{SITUATION} [data-testid=remedy]')].map(({{ dataset }}) =>
            ({{ remedy: dataset.kind, nodes: dataset.nodes.split(',').filter(Boolean).map(Number) }}))"
    );
    let began = Instant::now();
    let mut known = Vec::new();
    let mut changed = began;
    while known.is_empty() || changed.elapsed() < STEADY_FOR {
        assert!(began.elapsed() < 8 * STEADY_FOR, "no steady advice: {known:?}");
        tokio::time::sleep(Duration::from_millis(250)).await;

        let advice: Vec<Advice> = serde_json::from_value(world.browser.evaluate(&read).await).unwrap();
        if advice != known {
            known = advice;
            changed = Instant::now();
        }
    }
    known
}

/// A remedy mends only what it is meant for.
async fn carry_out(advice: &Advice, faults: &mut Vec<Fault>, world: &World, could_book: bool) {
    use Defect::*;
    let cluster = &world.cluster;
    let is_named = |node: usize| advice.nodes.is_empty() || advice.nodes.contains(&node);

    if matches!(advice.remedy.as_str(), "stop" | "restart") {
        for node in &advice.nodes {
            cluster.kill(*node).unwrap();
            faults.retain(|fault| fault.node != *node || fault.defect != Frozen);
            faults.push(Fault { node: *node, defect: Killed });
        }
        assert!(!could_book || can_book_after_election(world).await, "{advice:?} has stopped bookings");
    }

    let mends = |fault: &Fault| match advice.remedy.as_str() {
        // Whoever finds the node running checks its network, as the manual says.
        "start" => is_named(fault.node) && matches!(fault.defect, Killed | Hidden | Firewalled),
        "restart" => is_named(fault.node) && matches!(fault.defect, Killed | Erring | Slow),
        "read-log" => is_named(fault.node) && matches!(fault.defect, Erring | Slow),
        "repair-link" => fault.is_of_network() && fault.ends().into_iter().any(is_named),
        "unknown" => fault.ends().into_iter().any(is_named),
        _ => false,
    };
    let mended: Vec<Fault> = faults.extract_if(.., |fault| mends(fault)).collect();
    for fault in mended {
        fault.end(cluster).await;
    }

    // Two faults may cut the same link.
    for (from, to) in faults.iter().flat_map(Fault::links) {
        cluster.cut(from, to).unwrap();
    }
}

async fn can_book_after_election(world: &World) -> bool {
    let began = Instant::now();
    while began.elapsed() < STEADY_FOR {
        if can_book(world).await {
            return true;
        }
    }
    false
}

impl Fault {
    fn is_of_network(&self) -> bool {
        matches!(self.defect, Defect::Hidden | Defect::Isolated | Defect::Cut | Defect::Firewalled)
    }

    /// Returns the nodes at which somebody would find it.
    fn ends(&self) -> Vec<usize> {
        if self.defect == Defect::Cut { vec![self.node, (self.node + 1) % 3] } else { vec![self.node] }
    }

    /// Returns the links that it cuts.
    fn links(&self) -> Vec<(usize, usize)> {
        let [node, next, last] = [0, 1, 2].map(|step| (self.node + step) % 3);
        match self.defect {
            Defect::Isolated => vec![(node, next), (next, node), (node, last), (last, node)],
            Defect::Cut => vec![(node, next), (next, node)],
            Defect::Firewalled => vec![(next, node), (last, node)],
            _ => Vec::new(),
        }
    }

    async fn begin(&self, cluster: &Cluster) {
        for (from, to) in self.links() {
            cluster.cut(from, to).unwrap();
        }

        match self.defect {
            Defect::Killed => cluster.kill(self.node),
            Defect::Frozen => cluster.pause(self.node),
            Defect::Erring => cluster.fault(self.node, Proxied::OnlyHealth).await,
            Defect::Slow => cluster.fault(self.node, Proxied::Slow(Duration::from_millis(1_200))).await,
            Defect::Hidden | Defect::Firewalled => cluster.fault(self.node, Proxied::Refuse).await,
            Defect::Isolated | Defect::Cut => Ok(()),
        }
        .unwrap();
    }

    async fn end(&self, cluster: &Cluster) {
        for (from, to) in self.links() {
            cluster.heal(from, to).unwrap();
        }

        match self.defect {
            Defect::Killed => cluster.restart(self.node).await,
            Defect::Frozen => cluster.resume(self.node),
            _ => cluster.clear(self.node).await,
        }
        .unwrap();
    }
}
