#![cfg(test)]

use super::*;
use crate::api_service::failover::{CallId, FailureReason, Timestamp};

/// A log together with the latest version of each incident that it reported.
#[derive(Default)]
struct Recording {
    log: IncidentLog,
    incidents: Vec<Incident>,
}

impl Recording {
    fn take_changed(&mut self) {
        for incident in self.log.take_changed(u64::MAX) {
            match self.incidents.iter_mut().find(|known| known.began_ms == incident.began_ms) {
                Some(known) => *known = incident,
                None => self.incidents.push(incident),
            }
        }
    }

    fn event(&mut self, ms: u64, event: JournalEvent) {
        let entry = Entry { sequence: 0, at: Timestamp::from_millis(ms), event };
        self.log.observe(&entry, ms);
        self.take_changed();
    }

    fn node(&mut self, ms: u64, node: &str, to: NodeState) {
        let reason = Some(FailureReason::TimedOut);
        self.event(ms, JournalEvent::NodeChanged { node: node.into(), from: NodeState::Unknown, to, reason });
    }

    fn moved(&mut self, ms: u64, from: &str, waited: u64) {
        let (call, to, reason) = (CallId(1), "http://z".into(), FailureReason::TimedOut);
        let waited = Duration::from_millis(waited);
        self.event(ms, JournalEvent::RequestMoved { call, from: from.into(), to, reason, waited });
    }

    fn slow(&mut self, ms: u64, node: &str) {
        let (latency, other, than) = (Duration::from_millis(300), Duration::from_millis(5), "http://z".into());
        self.event(ms, JournalEvent::FoundSlow { node: node.into(), latency, than, other, kept: false });
    }

    fn only(&self) -> &Incident {
        assert_eq!(self.incidents.len(), 1, "{:?}", self.incidents);
        &self.incidents[0]
    }
}

const A: &str = "http://a";
const B: &str = "http://b";

#[test]
fn a_hang_of_half_a_minute_is_one_incident_however_often_the_node_was_tried_meanwhile() {
    let mut recording = Recording::default();
    recording.node(1_000, A, NodeState::Suspect);
    recording.moved(1_200, A, 300);
    recording.moved(1_200, A, 900);
    recording.node(1_500, A, NodeState::Failed);
    for at in [3_000, 7_000, 15_000, 30_000] {
        recording.node(at, A, NodeState::Probing);
        recording.node(at + 1_000, A, NodeState::Failed);
    }
    assert!(recording.only().is_open());
    recording.node(33_000, A, NodeState::Probing);
    recording.node(34_000, A, NodeState::Recovering);
    recording.node(50_000, A, NodeState::Healthy);
    let one = recording.only();
    assert_eq!((one.began_ms, one.ended_ms, one.end), (1_000, Some(34_000), Some(IncidentEnd::Recovered)));
    assert_eq!((one.kind, one.cause.as_deref()), (IncidentKind::NodeFailed, Some("timed-out")));
    assert_eq!((one.moved, one.longest_ms, one.nodes.len(), one.periods.len()), (2, Some(900), 1, 1));
}

#[test]
fn nodes_that_fail_while_another_is_down_are_in_the_same_incident_which_ends_with_the_last() {
    let mut recording = Recording::default();
    recording.node(1_000, A, NodeState::Failed);
    recording.node(2_000, B, NodeState::Failed);
    recording.event(2_000, JournalEvent::OutageBegan);
    recording.node(5_000, A, NodeState::Recovering);
    assert!(recording.only().is_open());
    recording.node(9_000, B, NodeState::Recovering);
    let one = recording.only();
    assert_eq!((one.kind, one.ended_ms), (IncidentKind::Outage, Some(9_000)));
    assert_eq!(one.nodes, [A, B]);
    assert_eq!(one.periods[0].to_ms, Some(5_000));
}

#[test]
fn a_suspicion_that_cost_nobody_anything_is_no_incident_and_one_that_moved_a_request_is() {
    let mut recording = Recording::default();
    recording.node(1_000, A, NodeState::Suspect);
    recording.node(1_100, A, NodeState::Healthy);
    assert!(recording.incidents.is_empty());
    recording.node(100_000, A, NodeState::Suspect);
    recording.moved(100_050, A, 200);
    recording.node(100_100, A, NodeState::Healthy);
    assert_eq!(recording.only().ended_ms, Some(100_100));
}

/// Regression test: two of thirteen openings of the page on a slow machine recorded an incident.
#[test]
fn a_page_that_opens_on_a_slow_machine_records_no_incident_and_a_node_that_stays_down_is_one() {
    let changed = |to| JournalEvent::NodeChanged {
        node: A.into(),
        from: NodeState::Unknown,
        to,
        reason: Some(FailureReason::TimedOut),
    };
    let entry = |event| Entry { sequence: 0, at: Timestamp::ZERO, event };
    let mut log = IncidentLog::since(0);
    log.observe(&entry(changed(NodeState::Failed)), 1_000);
    log.observe(&entry(changed(NodeState::Healthy)), 4_000);
    assert!(log.take_changed(60_000).is_empty());
    let mut log = IncidentLog::since(0);
    log.observe(&entry(changed(NodeState::Failed)), 1_000);
    assert_eq!([5_000, 11_000, 12_000].map(|now| log.take_changed(now).len()), [0, 1, 0]);
}

/// Regression test: an incident of 72 s was reopened, and grew to 146 s.
#[test]
fn what_has_ended_stays_as_it_was_when_its_node_fails_again() {
    let mut recording = Recording::default();
    recording.node(1_000, A, NodeState::Failed);
    recording.node(5_000, A, NodeState::Recovering);
    let ended = recording.only().clone();
    recording.node(20_000, A, NodeState::Failed);
    assert_eq!((&recording.incidents[0], recording.incidents[1].began_ms), (&ended, 20_000));
}

#[test]
fn a_reset_that_did_not_help_is_not_what_ended_an_incident() {
    let mut recording = Recording::default();
    recording.node(1_000, A, NodeState::Failed);
    recording.event(2_000, JournalEvent::FailuresReset { node: None });
    [NodeState::Suspect, NodeState::Failed].into_iter().for_each(|state| recording.node(2_100, A, state));
    recording.node(9_000, A, NodeState::Recovering);
    assert_eq!(recording.only().end, Some(IncidentEnd::Recovered));
}

#[test]
fn a_fault_of_the_own_network_is_an_incident_of_the_network_and_not_of_its_nodes() {
    let mut recording = Recording::default();
    recording.node(1_000, A, NodeState::Failed);
    recording.node(1_100, A, NodeState::Unknown);
    recording.event(1_100, JournalEvent::LocalFaultBegan);
    assert!(recording.only().is_open());
    recording.event(8_000, JournalEvent::LocalFaultEnded { lasted: Duration::from_secs(7) });
    assert_eq!((recording.only().kind, recording.only().ended_ms), (IncidentKind::Network, Some(8_000)));
}

#[test]
fn what_was_open_when_the_page_was_left_ends_when_its_nodes_are_found_well() {
    let mut recording = Recording::default();
    recording.node(1_000, A, NodeState::Failed);
    let left = recording.only().clone();
    let mut again = Recording::default();
    again.log.resume(left, true);
    again.node(60_000, A, NodeState::Healthy);
    assert_eq!(again.only().end, Some(IncidentEnd::FoundWell));
    assert_eq!((again.only().began_ms, again.only().ended_ms), (1_000, Some(60_000)));
}

/// Regression test: an incident of a slow node ended when its page was shown again.
#[test]
fn a_continued_incident_of_a_slow_node_ends_when_it_keeps_pace_again() {
    let mut recording = Recording::default();
    recording.slow(1_000, A);
    let mut again = Recording::default();
    again.log.resume(recording.only().clone(), false);
    again.log.is_still_slow(&A.into());
    again.event(9_000, JournalEvent::NoLongerSlow { node: A.into(), than: None });
    assert_eq!(again.only().ended_ms, Some(9_000));
}

#[test]
fn a_node_that_leaves_the_list_or_is_reset_by_hand_ends_its_incident_as_what_it_is() {
    let mut recording = Recording::default();
    recording.node(1_000, A, NodeState::Failed);
    recording.log.retain_listed(|node| node == B, 3_000);
    recording.take_changed();
    assert_eq!(recording.only().end, Some(IncidentEnd::Removed));
    recording.node(200_000, B, NodeState::Failed);
    recording.event(201_000, JournalEvent::FailuresReset { node: None });
    recording.node(202_000, B, NodeState::Healthy);
    assert_eq!(recording.incidents[1].end, Some(IncidentEnd::Reset));
}

#[test]
fn incidents_that_end_and_begin_between_two_looks_are_all_reported() {
    let mut log = IncidentLog::default();
    let changed = |to| JournalEvent::NodeChanged { node: A.into(), from: NodeState::Unknown, to, reason: None };
    for (ms, to) in [(1_000, NodeState::Failed), (2_000, NodeState::Healthy), (100_000, NodeState::Failed)] {
        log.observe(&Entry { sequence: 0, at: Timestamp::from_millis(ms), event: changed(to) }, ms);
    }
    let began = |incidents: Vec<Incident>| incidents.iter().map(|one| one.began_ms).collect::<Vec<_>>();
    assert_eq!(began(log.take_changed(u64::MAX)), [1_000, 100_000]);
    assert_eq!(began(log.take_changed(u64::MAX)), [0; 0]);
}

#[test]
fn a_slow_node_is_an_incident_until_it_keeps_pace_again() {
    let mut recording = Recording::default();
    recording.slow(1_000, A);
    assert_eq!((recording.only().kind, recording.only().is_open()), (IncidentKind::Slow, true));
    recording.event(9_000, JournalEvent::NoLongerSlow { node: A.into(), than: None });
    assert_eq!(recording.only().ended_ms, Some(9_000));
}

#[test]
fn a_node_that_is_slow_while_another_one_fails_was_not_down() {
    let mut recording = Recording::default();
    recording.slow(1_000, A);
    recording.node(2_000, B, NodeState::Failed);
    recording.node(5_000, B, NodeState::Healthy);
    recording.event(9_000, JournalEvent::NoLongerSlow { node: A.into(), than: None });
    let found: Vec<_> =
        recording.incidents.iter().map(|one| (one.kind, one.nodes.concat(), one.began_ms, one.ended_ms)).collect();
    let (slow, failed) = (IncidentKind::Slow, IncidentKind::NodeFailed);
    let expected = [(slow, A, 1_000, 9_000), (failed, B, 2_000, 5_000)];
    assert_eq!(found, expected.map(|(kind, node, from, to)| (kind, node.to_owned(), from, Some(to))));
}

#[test]
fn suspicions_that_a_local_fault_takes_back_leave_one_incident_against_no_node() {
    let mut recording = Recording::default();
    recording.node(1_000, A, NodeState::Suspect);
    recording.moved(1_000, A, 5);
    recording.node(1_020, B, NodeState::Failed);
    recording.event(1_020, JournalEvent::OutageBegan);
    [A, B].into_iter().for_each(|node| recording.node(1_100, node, NodeState::Unknown));
    recording.event(1_100, JournalEvent::LocalFaultBegan);
    let expected = Incident { cause: Some("network".to_owned()), ..Incident::new(IncidentKind::Network, 1_000) };
    assert_eq!(*recording.only(), Incident { longest_ms: Some(5), ..expected }, "the request did wait");
}

#[test]
fn a_local_fault_neither_prolongs_nor_clears_an_earlier_failure() {
    let mut recording = Recording::default();
    recording.node(1_000, A, NodeState::Failed);
    recording.node(5_000, A, NodeState::Healthy);
    [A, B].into_iter().for_each(|node| recording.node(20_000, node, NodeState::Suspect));
    [A, B].into_iter().for_each(|node| recording.node(20_100, node, NodeState::Unknown));
    recording.event(20_100, JournalEvent::LocalFaultBegan);
    let all: Vec<_> = recording.incidents.iter().map(|one| (one.kind, one.nodes.len(), one.ended_ms)).collect();
    assert_eq!(all, [(IncidentKind::NodeFailed, 1, Some(5_000)), (IncidentKind::Network, 0, None)]);

    let mut recording = Recording::default();
    recording.node(1_000, A, NodeState::Failed);
    recording.node(20_000, B, NodeState::Suspect);
    recording.event(20_000, JournalEvent::OutageBegan);
    recording.node(20_100, B, NodeState::Unknown);
    recording.event(20_100, JournalEvent::LocalFaultBegan);
    recording.event(25_000, JournalEvent::LocalFaultEnded { lasted: Duration::from_secs(5) });
    let all: Vec<_> = recording.incidents.iter().map(|one| (one.kind, one.nodes.concat(), one.ended_ms)).collect();
    assert_eq!(all, [(IncidentKind::NodeFailed, A.into(), None), (IncidentKind::Network, String::new(), Some(25_000))]);
}

#[test]
fn an_incident_of_the_network_that_was_left_open_ends_with_the_first_answer() {
    for periods in [vec![], vec![AffectedPeriod { node: A.into(), from_ms: 1_000, to_ms: None }]] {
        let mut recording = Recording::default();
        recording.log.resume(Incident { periods, ..Incident::new(IncidentKind::Network, 1_000) }, true);
        recording.node(9_000, B, NodeState::Healthy);
        assert_eq!((recording.only().ended_ms, recording.only().end), (Some(9_000), Some(IncidentEnd::FoundWell)));
    }
}

/// Regression test: the incident stayed open for good, beside a row that called the node healthy.
#[test]
fn the_incident_of_a_slow_node_ends_when_an_operator_resets_or_chooses_that_node() {
    let ended_by = |event| {
        let mut recording = Recording::default();
        recording.slow(1_000, A);
        recording.event(4_000, event);
        recording.only().ended_ms
    };
    let reset = |node: Option<&str>| ended_by(JournalEvent::FailuresReset { node: node.map(Arc::from) });
    assert_eq!([Some(A), None, Some(B)].map(reset), [Some(4_000), Some(4_000), None]);
    let choose = |node: &str| ended_by(JournalEvent::PreferenceChanged { node: Some(node.into()) });
    assert_eq!([A, B].map(choose), [Some(4_000), None]);
}

#[test]
fn a_slow_node_that_fails_is_down_and_no_longer_slow() {
    let mut recording = Recording::default();
    recording.slow(1_000, A);
    recording.node(3_000, A, NodeState::Failed);
    let found: Vec<_> = recording.incidents.iter().map(|one| (one.kind, one.began_ms, one.ended_ms)).collect();
    assert_eq!(found, [(IncidentKind::Slow, 1_000, Some(3_000)), (IncidentKind::NodeFailed, 3_000, None)]);
}

#[test]
fn slowness_and_a_failure_that_begin_together_are_two_incidents() {
    let mut recording = Recording::default();
    recording.slow(1_000, A);
    recording.node(1_000, B, NodeState::Failed);
    assert_eq!(recording.incidents.iter().map(|one| one.nodes.concat()).collect::<Vec<_>>(), [A, B]);
}

#[test]
fn a_page_that_is_opened_again_without_a_network_leaves_no_node_blamed() {
    let mut recording = Recording::default();
    recording.log.resume(Incident::new(IncidentKind::Network, 1_000), true);
    recording.node(9_000, A, NodeState::Failed);
    recording.node(11_000, A, NodeState::Unknown);
    recording.event(11_000, JournalEvent::LocalFaultBegan);
    let all: Vec<_> = recording.incidents.iter().map(|one| (one.kind, one.began_ms, one.ended_ms)).collect();
    assert_eq!(all, [(IncidentKind::Network, 9_000, None), (IncidentKind::Network, 1_000, Some(9_000))]);
}
