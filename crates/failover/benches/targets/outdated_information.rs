//! What outdated information costs: late failures, steps of the clock, sleep, and wrong hints.

use failover::{
    Answer, AttemptId, CallSpec, Completion, Duration, HealthReport, NodeState, Policy, Replay, Reply, Role,
};

use crate::world::{Behaviour, World, report};
use crate::{Scale, Table};

/// The effect of outdated information.
#[derive(Default)]
struct Cost {
    /// The number of healthy nodes that are not considered healthy afterwards.
    blamed: usize,
    /// The largest number of requests caused by one call.
    requests: usize,
    /// The longest time by which a call exceeded its deadline.
    late: Duration,
}

impl Cost {
    /// Counts the nodes of `well` that are not considered healthy.
    fn looks_at(&mut self, world: &World, well: &[usize]) {
        self.blamed += well.iter().filter(|node| world.state(**node) != NodeState::Healthy).count();
    }

    /// Evaluates the last call, whose deadline was `deadline`.
    fn pays_for(&mut self, world: &World, completion: &Completion, deadline: Duration) {
        self.requests = self.requests.max(world.last_path().len());
        self.late = self.late.max(completion.waited.saturating_sub(deadline));
    }

    fn runs(&mut self, world: &mut World, spec: CallSpec) {
        let policy = Policy::default();
        let deadline = if spec.read { policy.read_deadline } else { policy.write_deadline };
        let completion = world.run(spec);
        self.pays_for(world, &completion, deadline);
    }
}

fn healthy(nodes: usize, seed: u64) -> World {
    let mut world = World::with(nodes, seed, Policy::default());
    world.advance(100);
    world
}

/// Starts a read that stays in flight at the first node until it is ended.
fn straggler(world: &mut World) -> Option<AttemptId> {
    let before = std::mem::replace(&mut world.nodes[0], Behaviour::Hangs);
    world.later(CallSpec { slow: true, ..CallSpec::READ });
    world.nodes[0] = before;
    world.open_attempts().last().copied()
}

/// Two reads are in flight to one node. One breaks off and makes the node suspect, and a check clears it. Then the
/// other one breaks off.
fn stragglers(seed: u64, cost: &mut Cost) {
    let status = |status: u16| Reply::Answer(Answer { status, ..Answer::default() });
    for delay in [150, 200, 250, 300] {
        for kind in [Reply::NetworkError, Reply::Truncated, status(502), status(500)] {
            let mut world = healthy(3, seed);
            let (Some(first), Some(second)) = (straggler(&mut world), straggler(&mut world)) else { continue };
            world.advance(5);
            world.end(first, Reply::NetworkError);
            world.advance(300 + delay);
            world.end(second, kind);
            world.round();
            world.advance(2_000);
            cost.looks_at(&world, &[0, 1, 2]);
            world.done.values().for_each(|done| cost.requests = cost.requests.max(done.trace.len()));
        }
    }
}

/// The wall clock is set by ten minutes while a write waits for a healthy node, and while another waits in vain.
fn clock_steps(seed: u64, cost: &mut Cost) {
    for step in [600_000, -600_000] {
        let mut world = healthy(3, seed);
        world.command(|core, now| core.wall_clock_reads(now, 1_700_000_000_000));
        world.nodes[0] = Behaviour::Hangs;
        world.later(CallSpec::write(Replay::Keyed));
        world.revive(0);
        world.command(|core, now| core.wall_clock_reads(now, 1_700_000_000_000 + step));
        world.advance(300);
        let waiting = world.open_attempts();
        waiting.into_iter().for_each(|attempt| world.end(attempt, Reply::NetworkError));
        world.advance(2_000);
        cost.looks_at(&world, &[0, 1, 2]);
        (0..3).for_each(|node| world.hang(node));
        let now = world.now;
        world.command(|core, _| core.wall_clock_reads(now, 1_700_000_000_000));
        cost.runs(&mut world, CallSpec::write(Replay::Keyed));
    }
}

/// The machine sleeps for six seconds while a read is in flight. Its deadline is extended by that time, and no node
/// is blamed.
fn sleep(seed: u64, cost: &mut Cost) {
    let mut world = healthy(3, seed);
    world.nodes[0] = Behaviour::Hangs;
    let read = world.submit(CallSpec { slow: true, ..CallSpec::READ });
    world.revive(0);
    world.sleep(6_000);
    world.advance(20_000);
    cost.looks_at(&world, &[0, 1, 2]);
    if let Some(completion) = world.done.get(&read).cloned() {
        cost.pays_for(&world, &completion, Policy::default().read_deadline + Duration::from_secs(6));
    }
}

/// The cluster was restored from a backup, so that every node is behind what the page has seen, and the node in use
/// dies.
fn restored(seed: u64, cost: &mut Cost) {
    let mut world = healthy(3, seed);
    world.asked_index = 100;
    world.nodes[1] = Behaviour::HasApplied { index: 49 };
    world.nodes[2] = Behaviour::HasApplied { index: 50 };
    world.kill(0);
    (0..40).for_each(|_| cost.runs(&mut world, CallSpec::READ));
    world.advance(2_000);
    cost.looks_at(&world, &[1, 2]);
}

/// The node in use turns out to belong to another cluster.
fn foreign(seed: u64, cost: &mut Cost) {
    let named = |node: u64, cluster: &str| {
        let role = if node == 2 { Role::Leader } else { Role::Follower };
        Some(HealthReport { cluster_id: Some(cluster.into()), ..report(node, role, 3, 2) })
    };
    let mut world = World::reporting((1..=3).map(|node| named(node, "ours")).collect(), seed);
    world.advance(100);
    world.reports[0] = named(1, "theirs");
    world.round();
    for _ in 0..20 {
        cost.runs(&mut world, CallSpec::READ);
        cost.runs(&mut world, CallSpec::write(Replay::Keyed));
    }
    // The foreign node is healthy but receives no calls. It is not blamed.
    cost.looks_at(&world, &[0, 1, 2]);
}

/// Each node names the next one as the leader.
fn circle(seed: u64, cost: &mut Cost) {
    for nodes in [2, 3, 5] {
        let mut world = healthy(nodes, seed);
        for (node, behaviour) in world.nodes.iter_mut().enumerate() {
            let leader_url = Some(format!("http://node-{}", (node + 1) % nodes).into());
            let answer = Answer { status: 503, not_leader: true, leader_url, ..Answer::default() };
            *behaviour = Behaviour::Replies { after_ms: 5, answer };
        }
        cost.runs(&mut world, CallSpec::write(Replay::Keyed));
        let all: Vec<usize> = (0..nodes).collect();
        cost.looks_at(&world, &all);
    }
}

/// Runs with a seed and adds what it cost.
type Scenario = fn(u64, &mut Cost);

/// Checks that outdated information blames no node, causes few requests and delays no call.
pub fn outdated_information(table: &mut Table, scale: &Scale) {
    let kinds: [(&str, Scenario); 6] = [
        ("two stragglers, each kind of failure", stragglers),
        ("the wall clock is set by ± 10 min", clock_steps),
        ("the machine sleeps for 6 s", sleep),
        ("restored from a backup, the node in use dies", restored),
        ("the node in use is of another cluster", foreign),
        ("hints to the leader in a circle", circle),
    ];
    let seeds = scale.seeds.div_ceil(10);
    for (what, run) in kinds {
        let mut cost = Cost::default();
        (0..seeds).for_each(|seed| run(seed, &mut cost));
        let Cost { blamed, requests, late } = cost;
        // The last timer before a deadline may be this late.
        let met = blamed == 0 && requests <= 20 && late <= Duration::from_millis(5);
        let measured = format!("{blamed}, {requests}, {} ms", late.as_millis());
        table.line(what, "0, ≤ 20, 0 ms", measured, met, "–".into(), format!("0..{seeds}"));
    }
    println!("    (healthy nodes blamed, most requests of a call, longest call beyond its deadline)");
}
