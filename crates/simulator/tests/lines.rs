//! Slow lines, and nodes whose health and service disagree, in seeded random scenarios. `SIM_SEEDS` sets their number.

#![allow(clippy::expect_used, reason = "tests fail by panicking")]

use failover::random::Random;
use failover::{Duration, NodeSnapshot, NodeState, Timestamp};

use simulator::cluster::{Fault, Followers};
use simulator::line::{LineSpec, Queue};
use simulator::slow_lines::Download;
use simulator::surroundings::{Change, HealthFault, Surroundings};
use simulator::{Micros, Setup, Sim, ms, secs};

const FAST: LineSpec = LineSpec { bytes_per_second: 10_000_000, round_trip: ms(10), queue: Queue::Fair };

fn seeds(everyday: u64) -> std::ops::Range<u64> {
    0..std::env::var("SIM_SEEDS").ok().and_then(|count| count.parse().ok()).unwrap_or(everyday)
}

/// Returns a number from `low` to `high` of which every doubling is about as likely.
fn spread(random: &mut Random, low: u64, high: u64) -> u64 {
    let from = low << random.below(u64::from((high / low).ilog2()) + 1);
    (from + random.below(from)).min(high)
}

fn download(seed: u64) -> Download {
    let mut random = Random::new(seed ^ 0x11e);
    let line = LineSpec {
        bytes_per_second: spread(&mut random, 10_000, 5_000_000),
        round_trip: spread(&mut random, ms(2), secs(2)),
        queue: [Queue::InOrder, Queue::Fair][random.below(2) as usize],
    };
    Download {
        seed,
        line,
        body_bytes: spread(&mut random, 20_000, 2_000_000),
        reads: [1, 1, 2, 3][random.below(4) as usize],
        after: [0, secs(10) + random.below(secs(40))][random.below(2) as usize],
        earlier_line: None,
        has_one_origin: random.below(2) == 0,
    }
}

/// Checks that nothing failed, that no node was blamed, and that the cost is close to that of plain requests and of `spare`
/// more bytes.
fn check(download: &Download, spare: u64) {
    let (ours, plain) = download.costs();
    let time = plain.time + spare * secs(1) / download.line.bytes_per_second;
    let is_close = ours.time * 100 <= time * 125 && ours.bytes * 10 <= (plain.bytes + spare) * 13;
    assert!(is_close && (ours.failed, ours.blamed) == (0, 0), "{download:?}: {ours:?} beside {plain:?}");
}

#[test]
fn with_healthy_nodes_a_read_costs_little_more_than_a_plain_request_on_any_line() {
    for seed in seeds(400) {
        check(&download(seed), 0);
    }
}

/// The first hedge is on its way before anything shows that the line has changed.
#[test]
fn a_line_that_turns_slow_blames_no_node_and_costs_one_cancelled_copy_of_each_read_at_most() {
    for download in seeds(400).map(download) {
        let download = Download { earlier_line: Some(FAST), after: download.after + secs(1), ..download };
        check(&download, download.reads as u64 * 15_000);
    }
}

fn node(sim: &mut Sim, index: usize) -> NodeSnapshot {
    let now = Timestamp::from_micros(sim.now);
    sim.clients[0].rules.core().expect("the rules of the core").snapshot(now).nodes.swap_remove(index)
}

/// Runs a client that reads `body_bytes` twice a second over `line`, while something happens to its node after 20 s.
fn misbehaving(line: LineSpec, body_bytes: u64, fault: Option<Fault>, change: Option<Change>, seed: u64) -> Sim {
    let every = ms(500) + 2 * body_bytes * secs(1) / line.bytes_per_second;
    let mut setup = Setup { every, duration: secs(20) + 20 * every, ..Setup::new(seed) };
    setup.faults.extend(fault.map(|fault| (secs(20), fault)));
    let mut surroundings = Surroundings::default();
    (surroundings.line, surroundings.body_bytes, surroundings.has_one_origin) = (Some(line), body_bytes, seed % 2 == 1);
    surroundings.changes.extend(change.map(|change| (secs(20), change)));
    Sim::with(setup, surroundings).run()
}

#[test]
fn a_node_that_stalls_or_trickles_on_a_fast_line_is_left_within_half_a_second() {
    let trickle = |pace| (None, Some(Change::Trickle(0, Some(pace))));
    for (fault, change) in [(Some(Fault::Stall(0)), None), trickle(ms(20)), trickle(ms(70)), trickle(secs(1))] {
        for seed in seeds(10) {
            let mut sim = misbehaving(FAST, 100_000, fault.clone(), change, seed);
            let what = format!("{fault:?} {change:?}, seed {seed}");
            assert_eq!(sim.history.failed_reads, 0, "{what}");
            let longest = sim.history.read_percentile(1_000.0);
            assert!(longest <= Duration::from_millis(500), "{what}: {longest:?}");
            assert!(!sim.clients[0].moves.is_empty(), "{what}");
        }
    }
}

#[test]
fn a_node_that_dies_or_hangs_behind_a_slow_line_is_left_and_no_other_is_blamed() {
    for seed in seeds(60) {
        let line = LineSpec { round_trip: download(seed).line.round_trip.min(secs(1)), ..download(seed).line };
        for fault in [Fault::Kill(0), Fault::Hang(0), Fault::Stall(0)] {
            let mut sim = misbehaving(line, 40_000, Some(fault.clone()), None, seed);
            let what = format!("{fault:?} on {line:?}, seed {seed}");
            assert_eq!(sim.history.failed_reads, 0, "{what}");
            assert_ne!(sim.clients[0].rules.current(), Some(0), "{what}");
            assert_eq!([node(&mut sim, 1).state, node(&mut sim, 2).state], [NodeState::Healthy; 2], "{what}");
        }
    }
}

/// When the health and the service of the nodes begin to disagree.
const BEGINS: Micros = secs(5);

/// Returns a run in which a minority of the nodes answers health checks and serves nothing, or nothing of the present, while
/// any of the others may serve and fail its health checks. Also returns the nodes that serve nothing.
fn disagreement(seed: u64) -> (Sim, Vec<usize>) {
    let mut random = Random::new(seed ^ 0xd15a);
    let nodes = [3, 3, 5][random.below(3) as usize];
    let mut setup = Setup {
        nodes,
        clients: 2,
        every: spread(&mut random, ms(50), secs(4)),
        writes_permille: 200,
        followers: Followers::Hold,
        duration: secs(240),
        ..Setup::new(seed)
    };
    let (mut surroundings, mut useless) = (Surroundings::default(), Vec::new());
    for node in 0..nodes {
        // Node 0 is the one in use.
        let fault = match if node < nodes / 2 { random.below(7) } else { 7 + random.below(6) } {
            status @ 0..=3 => Fault::Status(node, [500, 502, 503, 504][status as usize], None),
            4 => Fault::Cut(node),
            5 => Fault::Stall(node),
            6 => Fault::Partition(node),
            health => {
                let faults = [HealthFault::Status(500), HealthFault::Status(503), HealthFault::Hangs];
                let change = Change::Health(node, faults.get(health as usize - 7).copied());
                surroundings.changes.push((BEGINS + random.below(secs(60)), change));
                continue;
            }
        };
        useless.extend((!matches!(fault, Fault::Partition(_))).then_some(node));
        setup.faults.push((BEGINS, fault));
    }
    setup.faults.push((BEGINS, Fault::LeaderChange));
    (Sim::with(setup, surroundings), useless)
}

#[test]
fn while_a_majority_serves_callers_get_the_present_state_and_no_node_that_serves_nothing_is_healthy() {
    for seed in seeds(100) {
        let (mut sim, useless) = disagreement(seed);
        // Nothing but a call can show that a node serves nothing.
        let mut first_failure = vec![None; useless.len()];
        for second in BEGINS / secs(1)..240 {
            sim.run_until(secs(second));
            for (index, since) in useless.iter().zip(&mut first_failure) {
                let node = node(&mut sim, *index);
                *since = since.or((node.latest_request == Some(false)).then_some(second));
                // Each 503 asks for a pause before the next trial.
                let is_known = since.is_some_and(|since| second > since + 10);
                assert!(!(is_known && node.state.answers()), "seed {seed}: node {index} after {second} s");
            }
        }
        let history = sim.run().history;
        assert_eq!((history.failed_reads, history.failed_writes, history.doubled), (0, 0, 0), "seed {seed}");
        // A node that is read is asked about its quorum every 10 s, and a client may read once in 6 s.
        assert!(history.oldest_read() <= secs(16), "seed {seed}: {} ms", history.oldest_read() / 1_000);
    }
}

/// Prints the table of `docs/measurements.md`.
#[test]
#[ignore = "a tool: prints the cost of three sizes on three lines"]
fn costs_beside_a_plain_request() {
    for (bytes_per_second, round_trip) in [(10_000, secs(2)), (20_000, ms(300)), (200_000, ms(150))] {
        for body_bytes in [20_000, 123_000, 2_000_000] {
            let line = LineSpec { bytes_per_second, round_trip, queue: Queue::InOrder };
            let (ours, plain) = Download { line, body_bytes, reads: 1, after: 0, ..download(0) }.costs();
            let (time, bytes) = (ours.time as f64 / plain.time as f64, ours.bytes as f64 / plain.bytes as f64);
            println!("{line:?}, {body_bytes} bytes: {} ms, time x {time:.2}, bytes x {bytes:.2}", ours.time / 1_000);
        }
    }
}
