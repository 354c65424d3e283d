//! Holds the record of outages against the truth of a simulated cluster, whatever an operator does meanwhile.

#![cfg(test)]

use std::collections::BTreeMap;

use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use simulator::cluster::Fault;
use simulator::{Setup, Sim, ms};

use super::{Incident, IncidentEnd, IncidentKind, IncidentLog};
use crate::api_service::failover::{Event, Timestamp};

/// The monitor checks every node every 10 s, and a check of a frozen one takes a second to fail.
const FOUND_WITHIN_MS: u64 = 11_500;
/// A failed node is checked twice before it is used.
const BACK_WITHIN_MS: u64 = 13_000;
const STEP_MS: u64 = 250;

#[derive(Clone, Copy, Debug)]
enum Act {
    Reset(usize),
    ResetAll,
    Use(usize),
    Check,
}

#[derive(Debug)]
struct Outage {
    node: usize,
    from_ms: u64,
    to_ms: u64,
}

/// Returns outages that follow each other, each long enough to be noticed. A node may fail again soon after it is back.
fn outages(plan: &[(usize, u64, u64)]) -> Vec<Outage> {
    let mut at_ms = 5_000;
    let next = |&(node, lasts_ms, calm_ms)| {
        let outage = Outage { node, from_ms: at_ms, to_ms: at_ms + FOUND_WITHIN_MS + lasts_ms };
        at_ms = outage.to_ms + BACK_WITHIN_MS + calm_ms;
        outage
    };
    plan.iter().map(next).collect()
}

/// Returns the incidents of a run, and checks after every step that the row agrees with them and that none has changed after its end.
fn record(seed: u64, outages: &[Outage], acts: &BTreeMap<u64, Act>, offline: Option<(u64, u64)>) -> Vec<Incident> {
    let end_ms = outages.last().map_or(0, |last| last.to_ms) + BACK_WITHIN_MS;
    let mut setup = Setup { every: ms(2_000), duration: ms(end_ms), ..Setup::new(seed) };
    for Outage { node, from_ms, to_ms } in outages {
        let fault = if seed.is_multiple_of(2) { Fault::Kill(*node) } else { Fault::Hang(*node) };
        setup.faults.extend([(ms(*from_ms), fault), (ms(*to_ms), Fault::Repair(*node))]);
    }
    for (at_ms, offline) in offline.into_iter().flat_map(|(from_ms, to_ms)| [(from_ms, true), (to_ms, false)]) {
        setup.faults.push((ms(at_ms), Fault::Offline { client: 0, offline }));
    }
    let (mut sim, mut log, mut next) = (Sim::new(setup), IncidentLog::default(), 0);
    let mut kept = BTreeMap::<u64, Incident>::new();
    for step in 0..=end_ms / STEP_MS {
        let now = Timestamp::from_millis(step * STEP_MS);
        sim.run_until(now.as_micros());
        let core = sim.clients[0].rules.core().unwrap();
        if (step * STEP_MS).is_multiple_of(10_000) {
            core.ask_for_round(now);
        }
        match acts.get(&step) {
            Some(Act::Reset(node)) => core.reset_node(*node, now).unwrap(),
            Some(Act::ResetAll) => drop(core.reset_failed_nodes(now)),
            Some(Act::Use(node)) => core.switch_to_node(*node, now).unwrap(),
            Some(Act::Check) => core.ask_for_round(now),
            None => {}
        }
        for entry in core.journal_since(next) {
            next = entry.sequence + 1;
            log.observe(entry, entry.at.as_micros() / 1_000);
        }
        for incident in log.take_changed(u64::MAX) {
            let before = kept.insert(incident.began_ms, incident.clone());
            assert!(before.is_none_or(|before| before.is_open() || before == incident), "{incident:?} had ended");
        }
        for node in core.snapshot(now).nodes.iter().filter(|node| node.state.is_down()) {
            let periods = kept.values().flat_map(|incident| &incident.periods);
            let open = periods.filter(|period| period.node == *node.url && period.to_ms.is_none());
            assert_eq!(open.map(|period| period.from_ms).collect::<Vec<_>>(), [node.since.as_micros() / 1_000]);
        }
        sim.tell(0, Event::Tick);
    }
    kept.into_values().collect()
}

fn any_act() -> impl Strategy<Value = Act> {
    prop_oneof![
        (0..3_usize).prop_map(Act::Reset),
        Just(Act::ResetAll),
        (0..3_usize).prop_map(Act::Use),
        Just(Act::Check)
    ]
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 200, rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn an_outage_has_one_record_that_begins_and_ends_with_it(
        seed in 0..1_000_u64,
        plan in prop::collection::vec((0..3_usize, 0..40_000_u64, 0..30_000_u64), 1..4),
        acts in prop::collection::btree_map(0..800_u64, any_act(), 0..40),
    ) {
        let outages = outages(&plan);
        let incidents = record(seed, &outages, &acts, None);
        assert_eq!(incidents.len(), outages.len(), "{incidents:#?}");
        for (incident, Outage { node, from_ms, to_ms }) in incidents.iter().zip(outages) {
            assert_eq!(incident.nodes, [simulator::cluster::url(node)]);
            assert!((from_ms..=from_ms + FOUND_WITHIN_MS).contains(&incident.began_ms), "{incident:?}");
            assert!(incident.ended_ms.is_some_and(|ended| (to_ms..=to_ms + BACK_WITHIN_MS).contains(&ended)), "{incident:?}");
            let was_reset_since = acts.range((to_ms - 1_500) / STEP_MS..).any(|(_, act)| matches!(act, Act::Reset(_) | Act::ResetAll));
            assert!(was_reset_since || incident.end == Some(IncidentEnd::Recovered), "{incident:?}");
        }
    }

    #[test]
    fn a_loss_of_the_own_network_stands_beside_the_outage_of_a_node(
        seed in 0..1_000_u64,
        node in 0..3_usize,
        from_ms in 20_000..40_000_u64,
        lasts_ms in 12_000..20_000_u64,
    ) {
        let outage = Outage { node, from_ms: 5_000, to_ms: 80_000 };
        let incidents = record(seed, &[outage], &BTreeMap::new(), Some((from_ms, from_ms + lasts_ms)));
        let [failure, network] = &incidents[..] else { panic!("{incidents:#?}") };
        assert_eq!((failure.kind, &failure.nodes), (IncidentKind::NodeFailed, &vec![simulator::cluster::url(node)]));
        assert!(failure.began_ms < from_ms && failure.ended_ms >= Some(80_000), "{failure:?}");
        assert_eq!(network.kind, IncidentKind::Network);
        assert!(network.began_ms >= from_ms && network.ended_ms.is_some_and(|ended| ended < 80_000), "{network:?}");
    }
}
