//! Nodes that are taken out of service, restarted and returned, while clients read and write.

use failover::random::Random;
use simulator::cluster::{Fault, Followers, Latency};
use simulator::scenarios::FailureMode;
use simulator::surroundings::{Change, Surroundings};
use simulator::{Setup, Sim, ms, secs};

fn busy(seed: u64) -> Setup {
    let latency = Latency { p50: ms(20), tail_permille: 0 };
    let followers = Followers::of_turn(seed);
    Setup { clients: 3, every: ms(100), writes_permille: 500, latency, followers, ..Setup::new(seed) }
}

fn run(setup: &Setup, changes: &[(u64, Change)], keeps_the_lead: bool) -> Sim {
    let mut surroundings = Surroundings::default();
    (surroundings.changes, surroundings.keeps_the_lead) = (changes.to_vec(), keeps_the_lead);
    let sim = Sim::with(setup.clone(), surroundings).run();
    assert_eq!(sim.history.violations, [""; 0], "seed {}", setup.seed);
    sim
}

#[test]
fn a_rolling_restart_fails_no_call_and_delays_none_by_more_than_150_ms() {
    for seed in 0..100 {
        let (mut setup, mut changes) = (Setup { keyed: seed % 2 == 0, ..busy(seed) }, Vec::new());
        let calm = run(&setup, &[], false).history.longest_wait;
        // Node 0 leads. Without a key, a write to a node that has just stopped could not be repeated.
        for (node, at) in [5, 20, 35].map(secs).into_iter().enumerate() {
            changes.extend([(at, Change::Maintenance(node, true)), (at + secs(9), Change::Maintenance(node, false))]);
            setup.faults.extend([(at + secs(4), Fault::Kill(node)), (at + secs(8), Fault::Repair(node))]);
        }
        let history = run(&setup, &changes, false).history;
        assert_eq!((history.failed_reads, history.failed_writes, history.doubled), (0, 0, 0), "seed {seed}");
        assert!(history.longest_wait <= calm + ms(150), "seed {seed}: {} after {calm} µs", history.longest_wait);
    }
}

#[test]
fn maintenance_costs_no_call_when_another_node_fails_or_the_lead_cannot_move() {
    for seed in 0..200 {
        let (mut setup, mut random) = (Setup { duration: secs(30), ..busy(seed) }, Random::new(seed));
        let mode = [FailureMode::Kill, FailureMode::Hang][random.below(2) as usize];
        setup.faults.push((secs(8) + random.below(secs(5)), mode.on(random.below(3) as usize)));
        // A configuration can name any nodes, even all.
        let out = (0..3).filter(|_| random.below(2) == 0).map(|node| (secs(3), Change::Maintenance(node, true)));
        let history = run(&setup, &out.collect::<Vec<_>>(), seed % 2 == 0).history;
        assert_eq!((history.failed_reads, history.failed_writes, history.doubled), (0, 0, 0), "seed {seed}");
    }
}
