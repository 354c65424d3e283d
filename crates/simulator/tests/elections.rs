//! Reads from clusters that are not ours, beside a loop of ten lines. `SIM_SEED=<seed>` runs one seed and prints its timeline.

use failover::Order;
use failover::random::Random;
use simulator::cluster::Latency;
use simulator::scenarios::FailureMode;
use simulator::surroundings::{Reads, Surroundings};
use simulator::{Micros, Setup, Sim, ms, secs};

const MODES: [FailureMode; 2] = [FailureMode::Kill, FailureMode::Hang];

const POLLS_AND_CHECKS: u64 = 50;

fn one_seed() -> Option<u64> {
    std::env::var("SIM_SEED").ok()?.parse().ok()
}

fn seeds(count: u64) -> std::ops::Range<u64> {
    one_seed().map_or(0..count, |seed| seed..seed + 1)
}

/// Returns a client that reads at this interval from nodes nearby, beginning at any of them.
fn reader(seed: u64, every: Micros) -> Setup {
    let latency = Latency { p50: ms(6), tail_permille: 0 };
    let mut setup = Setup { every, latency, keyed: false, duration: secs(40), ..Setup::new(seed) };
    setup.policy.order = if seed.is_multiple_of(2) { Order::Listed } else { Order::Spread };
    setup
}

fn run(setup: &Setup, reads: Reads, election: Micros, is_loop: bool) -> Sim {
    let mut surroundings = Surroundings::default();
    (surroundings.reads, surroundings.election, surroundings.is_loop) = (reads, Some(election), is_loop);
    surroundings.reports_no_quorum = setup.seed % 4 >= 2;
    let mut sim = Sim::with(setup.clone(), surroundings);
    sim.timeline = one_seed().filter(|_| !is_loop).map(|_| Vec::new());
    let sim = sim.run();
    if let Some(timeline) = &sim.timeline {
        println!("{reads:?} {:?}\n{}\n{}", setup.faults, timeline.join("\n"), sim.clients[0].rules.story().join("\n"));
    }
    sim
}

#[test]
fn with_a_majority_alive_no_read_fails_or_is_much_slower_than_with_a_loop_of_ten_lines() {
    let mut misses = Vec::new();
    for seed in seeds(1_500) {
        let mut random = Random::new(seed);
        let reads = [Reads::Forwarded, Reads::Proposed, Reads::Held][random.below(3) as usize];
        let mode = MODES[random.below(2) as usize];
        let every = [ms(50), ms(200), ms(200), secs(3)][random.below(4) as usize];
        let election = ms(900) + random.below(if seed % 3 == 0 { secs(7) } else { secs(1) });
        let mut setup = reader(seed, every);
        setup.nodes = if seed % 5 == 0 { 5 } else { 3 };
        // Node 0 leads.
        let node = usize::from(seed % 7 == 0);
        // A client that has just started has measured little.
        let age = if seed % 11 < 3 { ms(1_200) } else { secs(8) };
        setup.faults.push((age + random.below(secs(1)), mode.on(node)));
        let [ours, baseline] = [false, true].map(|is_loop| run(&setup, reads, election, is_loop).history);
        let allowed = (baseline.longest_wait * 5 / 4).max(if node == 0 { election } else { 0 } + ms(250));
        if ours.failed_reads > baseline.failed_reads || ours.longest_wait > allowed {
            let (failed, slowest) = (ours.failed_reads, ours.longest_wait);
            misses.push(format!(
                "SIM_SEED={seed} {reads:?} {mode:?} node {node}, every {every}, election {election}: {failed} failed, {slowest} > {allowed}"
            ));
        }
    }
    assert!(misses.is_empty(), "{} misses:\n{}", misses.len(), misses.join("\n"));
}

#[test]
fn without_a_majority_the_node_that_still_serves_is_read() {
    let mut misses = Vec::new();
    for seed in seeds(120) {
        let mut random = Random::new(seed);
        let mut setup = reader(seed, [ms(200), secs(3)][random.below(2) as usize]);
        setup.duration = secs(120);
        let survivor = random.below(3) as usize;
        for node in (0..3).filter(|node| *node != survivor) {
            setup.faults.push((secs(5) + random.below(secs(3)), MODES[random.below(2) as usize].on(node)));
        }
        let history = run(&setup, Reads::Serializable, secs(1), false).history;
        if history.failed_reads > 0 || history.longest_wait > ms(2_300) {
            let (failed, slowest) = (history.failed_reads, history.longest_wait);
            misses.push(format!("SIM_SEED={seed} {:?}: {failed} failed, {slowest}", setup.faults));
        }
    }
    assert!(misses.is_empty(), "{} misses:\n{}", misses.len(), misses.join("\n"));
}

#[test]
fn a_read_during_an_election_costs_one_retry_and_one_request_afterwards() {
    for (seed, mode) in seeds(10).flat_map(|seed| MODES.map(|mode| (seed, mode))) {
        let mut setup = reader(seed, ms(20));
        let requests =
            |setup: &Setup| run(setup, Reads::Forwarded, secs(5), false).cluster.received.iter().sum::<u64>();
        let calm = requests(&setup);
        setup.faults.push((secs(8), mode.on(0)));
        let (extra, reads_meanwhile) = (requests(&setup).saturating_sub(calm), secs(5) / ms(20));
        assert!(
            extra <= 2 * reads_meanwhile + POLLS_AND_CHECKS,
            "SIM_SEED={seed} {mode:?}: {extra} more for {reads_meanwhile} reads"
        );
    }
}
