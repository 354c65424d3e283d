//! The exact seconds at which problems begin, end and are told, for an observer that checks three nodes every second.

use failover::{Duration, FailureReason, HealthReport, Role, Timestamp};
use monitor::{
    Bookings, Contact, Experience, Failing, Fault, Key, Leadership, Monitor, NodeFacts, Notifier, Observation,
    Obstacle, PeerReport, PeerTest, Recorded, Remedy, Reply, Sight, Status, TwoLeaders, View,
};
use serde_json::json;

use crate::page::{SECOND, recorded};

/// How a node answers.
#[derive(Clone)]
pub struct Node {
    health: HealthReport,
    pub failure: Option<FailureReason>,
    took_ms: u64,
    reply: Reply,
    is_in_maintenance: bool,
    pub is_foreign: bool,
    is_reached_elsewhere: bool,
}

pub struct Observer {
    pub nodes: [Node; 3],
    pub monitor: Monitor,
    pub now: Timestamp,
    facts: [NodeFacts; 3],
}

impl Observer {
    /// Starts to watch a healthy cluster that node 0 leads.
    fn start() -> Self {
        let node = |role| Node {
            health: HealthReport {
                role: Some(role),
                term: Some(1),
                quorum: Some(true),
                commit_index: Some(1_000),
                ..HealthReport::default()
            },
            failure: None,
            took_ms: 0,
            reply: Reply::Unsupported,
            is_in_maintenance: false,
            is_foreign: false,
            is_reached_elsewhere: false,
        };
        let nodes = [Role::Leader, Role::Follower, Role::Follower].map(node);
        Self { nodes, monitor: Monitor::new(3, Timestamp::ZERO), now: Timestamp::ZERO, facts: Default::default() }
    }

    pub fn settled() -> Self {
        let mut observer = Self::start();
        observer.pass(20);
        observer
    }

    pub fn pass(&mut self, seconds: u64) {
        for _ in 0..seconds {
            self.now = self.now + SECOND;
            let mut observations = Vec::new();
            for (position, (node, facts)) in self.nodes.iter().zip(&mut self.facts).enumerate() {
                facts.record_check(node.failure.map_or(Ok(&node.health), Err), self.now, self.now);
                let reply = if node.failure.is_some() { Reply::Silent } else { node.reply.clone() };
                observations.push(Observation::Asked {
                    node: position,
                    took: Duration::from_millis(node.took_ms),
                    reply,
                });
                let facts = facts.among_others(node.is_in_maintenance, node.is_foreign);
                observations.push(Observation::Node(position, facts.reached_elsewhere(node.is_reached_elsewhere)));
            }
            self.monitor.handle(observations, self.now);
        }
    }

    /// Returns the number of checks after which something holds; `None` if it does not within 100.
    fn checks_until(&mut self, mut holds: impl FnMut(&Status, Timestamp) -> bool) -> Option<u64> {
        (1..=100).find(|_| {
            self.pass(1);
            holds(self.monitor.status(), self.now)
        })
    }

    fn status(&self) -> &Status {
        self.monitor.status()
    }

    fn remedies(&self) -> Vec<(Remedy, Vec<usize>)> {
        self.status().advice.iter().map(|advice| (advice.remedy, advice.nodes.clone())).collect()
    }
}

const REFUSED: Option<FailureReason> = Some(FailureReason::Network);

type Change = fn(&mut Node);

#[test]
fn each_problem_of_a_node_begins_and_ends_after_its_own_time_with_its_figure_and_its_remedy() {
    let cases: [(Change, Fault, Remedy, [u64; 2]); 8] = [
        (|node| node.failure = REFUSED, Fault::Down(REFUSED), Remedy::Start, [2, 1]),
        (
            |node| node.failure = Some(FailureReason::TimedOut),
            Fault::Down(Some(FailureReason::TimedOut)),
            Remedy::Restart,
            [3, 1],
        ),
        (
            |node| node.failure = Some(FailureReason::Status(500)),
            Fault::Down(Some(FailureReason::Status(500))),
            Remedy::ReadLog,
            [2, 1],
        ),
        (|node| node.health.quorum = Some(false), Fault::CutOff, Remedy::RepairLink, [4, 2]),
        (|node| node.reply = Reply::Failed, Fault::FailingCalls(Failing::Calls), Remedy::ReadLog, [4, 4]),
        (|node| node.health.last_applied = Some(993), Fault::Lagging { entries: 7 }, Remedy::ReadLog, [6, 4]),
        (|node| node.took_ms = 500, Fault::Slow(Duration::from_millis(500)), Remedy::ReadLog, [6, 6]),
        (|node| node.is_foreign = true, Fault::OtherCluster, Remedy::CorrectList, [1, 1]),
    ];

    for (change, fault, remedy, [begins, ends]) in cases {
        let mut observer = Observer::settled();
        change(&mut observer.nodes[2]);
        assert_eq!(observer.checks_until(|status, _| !status.problems.is_empty()), Some(begins), "{fault:?}");
        assert_eq!(observer.status().problems[0].fault, fault);
        assert_eq!(observer.remedies(), [(remedy, vec![2])], "{fault:?}");
        assert_eq!(observer.checks_until(|status, _| status.problems[0].is_confirmed), Some(1), "{fault:?}");

        observer.nodes[2] = observer.nodes[1].clone();
        assert_eq!(observer.checks_until(|status, _| status.problems.is_empty()), Some(ends), "{fault:?}");
    }
}

#[test]
fn a_cluster_without_a_leader_cannot_serve_at_once_but_has_stopped_only_after_the_time_of_an_election() {
    let mut observer = Observer::settled();
    observer.nodes.iter_mut().for_each(|node| node.health.quorum = Some(false));
    observer.pass(3);
    assert_eq!((observer.status().can_serve, observer.status().bookings), (false, Bookings::Unknown));
    assert_eq!((observer.status().may_fail(), observer.status().leadership()), (None, Leadership::Nobody));

    observer.pass(1);
    assert!(observer.status().is_stopped() && observer.status().is_quorum_lost());
    assert_eq!(observer.remedies(), [(Remedy::Unknown, vec![])]);

    observer.nodes = Observer::start().nodes;
    observer.pass(2);
    assert_eq!((observer.status().can_serve, observer.remedies()), (true, vec![(Remedy::Wait, vec![])]));

    observer.pass(1);
    assert_eq!(observer.status().bookings, Bookings::Yes);
}

#[test]
fn dead_nodes_share_their_advice_and_one_in_maintenance_is_started_last_and_only_for_a_majority() {
    let mut observer = Observer::settled();
    (observer.nodes[0].failure, observer.nodes[0].is_in_maintenance) = (REFUSED, true);
    observer.nodes[1].health.role = Some(Role::Leader);
    observer.pass(5);
    assert_eq!(observer.remedies(), []);

    (observer.nodes[1].health.quorum, observer.nodes[2].failure) = (Some(false), REFUSED);
    observer.pass(5);
    assert_eq!(observer.remedies(), [(Remedy::Start, vec![2]), (Remedy::Start, vec![0])]);

    observer.nodes[0].is_in_maintenance = false;
    observer.pass(1);
    assert_eq!(observer.remedies(), [(Remedy::Start, vec![0, 2])]);
}

#[test]
fn a_node_that_is_still_down_after_its_maintenance_is_a_problem_only_from_then_on() {
    let mut observer = Observer::settled();
    (observer.nodes[2].failure, observer.nodes[2].is_in_maintenance) = (REFUSED, true);
    observer.pass(30);
    observer.nodes[2].is_in_maintenance = false;
    observer.pass(1);

    let problem = observer.status().problems[0];
    assert_eq!((problem.key, problem.since, problem.is_exact), (Key::Absent(2), observer.now, true));
}

#[test]
fn an_old_leader_is_named_when_it_has_insisted_for_three_seconds() {
    let mut observer = Observer::settled();
    observer.nodes[1].health.role = Some(Role::Leader);
    observer.nodes[1..].iter_mut().for_each(|node| node.health.term = Some(4));

    observer.pass(3);
    assert_eq!(observer.status().leadership(), Leadership::One { node: 1, term: Some(4) });

    observer.pass(1);
    let two = Leadership::Two(TwoLeaders { leader: 1, term: 4, deposed: 0, old_term: 1 });
    assert_eq!(observer.status().leadership(), two);
    assert_eq!(Leadership::among(&[(0, 1), (1, 4), (2, 0)]), two);
    assert_eq!(Leadership::among(&[(2, 3)]), Leadership::One { node: 2, term: Some(3) });
    assert_eq!(Leadership::among(&[]), Leadership::Nobody);
}

#[test]
fn a_node_may_lack_two_hundred_entries_to_lead_and_the_one_that_lacks_fewer_is_preferred() {
    let mut observer = Observer::settled();
    observer.nodes[1].health.last_applied = Some(800);
    observer.nodes[2].health.last_applied = Some(799);
    observer.pass(1);
    assert_eq!([1, 2].map(|node| observer.status().can_lead(node)), [Ok(()), Err(Obstacle::Behind { entries: 201 })]);

    observer.nodes[2].health.last_applied = Some(801);
    observer.pass(1);
    assert_eq!(observer.status().successor(&[0, 1, 2]), Ok(2));
    assert_eq!(observer.status().successor(&[0]), Err(Obstacle::Leads));
}

#[test]
fn what_was_known_before_the_machine_slept_no_longer_counts() {
    for (seconds, contact) in [(90, Contact::Steady), (91, Contact::Unchecked)] {
        let mut observer = Observer::settled();
        observer.monitor.handle([], observer.now + Duration::from_secs(seconds));

        assert_eq!(observer.status().nodes[0].contact, contact);
    }
}

#[test]
fn a_gateway_waits_longer_only_for_a_node_whose_last_check_has_passed_late() {
    let is_slow = |took_ms, result| {
        let mut facts = NodeFacts::default();
        facts.record_check(result, Timestamp::ZERO, Timestamp::from_millis(took_ms));
        facts.is_slow()
    };
    let health = HealthReport::default();

    assert_eq!(
        [is_slow(499, Ok(&health)), is_slow(500, Ok(&health)), is_slow(500, Err(FailureReason::TimedOut))],
        [false, true, false]
    );
}

#[test]
fn an_alert_comes_after_the_delay_and_its_all_clear_half_a_minute_after_the_end() {
    let (mut observer, mut notifier) = (Observer::settled(), Notifier::new(None, Timestamp::ZERO));
    let mut is_told = |status: &Status, now| notifier.poll(status, 10 * SECOND, false, now).is_some();

    observer.nodes[2].failure = REFUSED;
    assert_eq!(observer.checks_until(&mut is_told), Some(11));

    observer.nodes[2].failure = None;
    assert_eq!(observer.checks_until(&mut is_told), Some(30));
    assert_eq!(observer.checks_until(&mut is_told), None);
}

#[test]
fn a_problem_that_is_over_before_the_delay_is_never_told() {
    let (mut observer, mut notifier) = (Observer::settled(), Notifier::new(None, Timestamp::ZERO));
    observer.nodes[2].failure = REFUSED;
    observer.pass(5);
    assert_eq!(notifier.poll(observer.status(), 10 * SECOND, false, observer.now), None);
    assert!(notifier.is_pending(observer.now));

    observer.nodes[2].failure = None;
    assert_eq!(observer.checks_until(|status, now| notifier.poll(status, 10 * SECOND, false, now).is_some()), None);
    assert!(!notifier.is_pending(observer.now));
}

#[test]
fn a_problem_that_was_there_at_the_start_waits_only_for_the_rest_of_the_delay_of_an_earlier_page() {
    for (pending_for, told_after) in [(Some(20 * SECOND), Some(11)), (None, None)] {
        let (mut observer, mut notifier) = (Observer::start(), Notifier::new(pending_for, Timestamp::ZERO));
        assert_eq!(notifier.is_pending(Timestamp::ZERO), pending_for.is_some());
        observer.nodes[2].failure = REFUSED;

        assert_eq!(
            observer.checks_until(|status, now| notifier.poll(status, 30 * SECOND, false, now).is_some()),
            told_after
        );
    }
}

#[test]
fn an_observer_that_reaches_nothing_is_told_only_if_it_has_a_network() {
    for has_network in [false, true] {
        let (mut observer, mut notifier) = (Observer::settled(), Notifier::new(None, Timestamp::ZERO));
        observer.monitor.handle([Observation::Sight(Sight::Offline { has_network })], observer.now);
        observer.pass(2);

        let alert = notifier.poll(observer.status(), Duration::ZERO, false, observer.now);
        assert_eq!(alert.map(|alert| alert.began[0].key), has_network.then_some(Key::Offline));
    }
}

#[test]
fn one_sentence_names_several_nodes_only_if_they_fail_in_the_same_way() {
    let failing = Fault::FailingCalls;

    assert!(Fault::Lagging { entries: 1 }.is_alike(Fault::Lagging { entries: 2 }));
    assert!(failing(Failing::Calls).is_alike(failing(Failing::Calls)));
    assert!(!failing(Failing::Calls).is_alike(failing(Failing::Bookings)));
    for of_pair in [Fault::SameAs(0), Fault::LinkCut { is_one_way: false }] {
        assert!(!of_pair.is_alike(of_pair));
    }
}

/// Regression test: the advice was to check the network.
#[test]
fn no_link_is_cut_because_a_node_of_another_cluster_answers_at_the_address_of_a_dead_member() {
    let mut observer = Observer::settled();
    observer.nodes[2].is_foreign = true;
    for _ in 0..20 {
        let tests = vec![PeerTest { peer: 2, passed: Some(false), is_own: true, at: observer.now }];
        observer.nodes[0].reply = Reply::Report(PeerReport { size: 3, tests, ..PeerReport::default() });
        observer.pass(1);
    }

    assert_eq!(observer.remedies(), [(Remedy::CorrectList, vec![2])]);
}

#[test]
fn a_node_that_has_died_is_no_longer_said_to_be_slow_to_lag_or_to_fail_calls() {
    let changes: [Change; 3] =
        [|node| node.took_ms = 500, |node| node.health.last_applied = Some(993), |node| node.reply = Reply::Failed];
    for change in changes {
        let mut observer = Observer::settled();
        change(&mut observer.nodes[2]);
        observer.pass(10);

        observer.nodes[2].failure = REFUSED;
        observer.pass(4);
        assert_eq!(observer.remedies(), [(Remedy::Start, vec![2])]);
    }
}

#[test]
fn a_node_that_stalls_for_the_third_time_in_a_minute_is_unstable() {
    for (took_ms, stalls, is_unstable) in [(2_000, 3, true), (2_000, 2, false), (1_900, 3, false)] {
        let mut observer = Observer::settled();
        for _ in 0..stalls {
            observer.nodes[2].took_ms = took_ms;
            observer.pass(1);
            observer.nodes[2].took_ms = 0;
            observer.pass(10);
        }

        assert_eq!(observer.status().problem(Key::Unstable(2)).is_some(), is_unstable, "{stalls} of {took_ms} ms");
    }
}

/// Regression test: the restart of a node in a partition ended the incidents of its links.
#[test]
fn a_cut_is_not_ruled_out_while_one_end_misses_the_other_and_neither_has_tested_the_link() {
    for (passed, is_ruled_out) in [(Some(false), false), (None, false), (Some(true), true)] {
        let mut observer = Observer::settled();
        let tests = vec![PeerTest { peer: 2, passed, is_own: false, at: observer.now }];
        observer.nodes[1].reply = Reply::Report(PeerReport { size: 3, tests, ..PeerReport::default() });
        observer.pass(1);

        assert_eq!(observer.status().rules_out(Key::Link(1, 2)), is_ruled_out);
    }
}

#[test]
fn a_frozen_node_in_maintenance_that_the_majority_needs_is_to_be_looked_at() {
    let mut observer = Observer::settled();
    (observer.nodes[1].failure, observer.nodes[1].is_in_maintenance) = (Some(FailureReason::TimedOut), true);
    (observer.nodes[0].failure, observer.nodes[2].health.quorum) = (REFUSED, Some(false));
    observer.pass(5);

    assert_eq!(observer.remedies(), [(Remedy::Start, vec![0]), (Remedy::Unknown, vec![1])]);
}

#[test]
fn a_stop_is_not_dated_from_the_loss_of_a_node_that_the_majority_has_outlasted() {
    let mut observer = Observer::settled();
    observer.nodes[1].failure = REFUSED;
    observer.pass(8);
    let worked_at = observer.now;
    observer.nodes.iter_mut().for_each(|node| node.health.quorum = Some(false));
    observer.pass(10);

    let stop = observer.status().problem(Key::Stopped).expect("a stop");
    assert!(worked_at.since(stop.since) <= 3 * SECOND, "{stop:?}");
}

#[test]
fn no_node_has_to_be_started_on_the_word_of_an_observer_that_reaches_none() {
    let mut observer = Observer::settled();
    observer.nodes.iter_mut().for_each(|node| node.failure = REFUSED);
    observer.pass(10);
    assert_eq!(observer.remedies(), [(Remedy::Unknown, vec![])]);
}

#[test]
fn a_problem_begins_anew_if_it_outlasts_a_maintenance_and_is_gone_at_once_if_it_was_mended() {
    for (took_ms, lasts) in [(900, true), (0, false)] {
        let mut observer = Observer::settled();
        observer.nodes[1].took_ms = 900;
        observer.pass(20);
        observer.nodes[1].is_in_maintenance = true;
        observer.pass(20);
        observer.nodes[1].took_ms = took_ms;
        observer.pass(1);

        let returned = observer.now;
        observer.nodes[1].is_in_maintenance = false;
        observer.pass(1);
        assert_eq!(observer.status().problem(Key::Slow(1)).map(|slow| slow.since), lasts.then_some(returned));
    }
}

#[test]
fn a_node_that_another_gateway_goes_on_reaching_needs_no_restart() {
    for failure in [REFUSED, Some(FailureReason::TimedOut)] {
        let mut observer = Observer::settled();
        observer.nodes[2].failure = failure;
        observer.pass(10);
        observer.nodes[2].is_reached_elsewhere = true;

        assert_eq!(observer.checks_until(|status, _| status.nodes[2].is_missed_only_here), Some(6));
        assert_eq!(observer.remedies(), [(Remedy::RepairLink, vec![2])]);
    }
}

#[test]
fn a_node_was_missed_only_here_unless_the_other_gateways_have_missed_it_for_a_while_too() {
    for (missed_by_all_for, expected) in [(0, true), (3, true), (10, false)] {
        let mut observer = Observer::settled();
        observer.nodes[2].failure = REFUSED;
        observer.pass(missed_by_all_for);
        observer.nodes[2].is_reached_elsewhere = true;
        observer.pass(10);

        assert_eq!(observer.status().nodes[2].was_missed_only_here, expected, "{missed_by_all_for} s");
    }
}

#[test]
fn a_leader_behind_a_firewall_is_not_to_be_stopped_while_another_gateway_reaches_it() {
    for (is_reached_elsewhere, remedy) in [(false, Remedy::Stop), (true, Remedy::RepairLink)] {
        let mut observer = Observer::settled();
        observer.nodes[0].failure = REFUSED;
        observer.nodes[0].is_reached_elsewhere = is_reached_elsewhere;
        for _ in 0..20 {
            let tests = vec![PeerTest { peer: 0, passed: Some(false), is_own: true, at: observer.now }];
            let report = PeerReport {
                term: Some(1),
                leader: Some(0),
                quorum: Some(true),
                size: 3,
                tests,
                ..PeerReport::default()
            };
            observer.nodes[1..].iter_mut().for_each(|node| node.reply = Reply::Report(report.clone()));
            observer.pass(1);
        }

        assert_eq!(observer.remedies(), [(remedy, vec![0])]);
    }
}

#[test]
fn a_lag_ends_although_the_log_has_gone_back_with_a_restore() {
    let mut observer = Observer::settled();
    for indexes in [[500, 500, 500], [510, 510, 500], [510, 510, 510]] {
        observer.nodes.iter_mut().zip(indexes).for_each(|(node, index)| node.health.commit_index = Some(index));
        observer.pass(15);
        assert_eq!(observer.status().problem(Key::Lagging(2)).is_some(), indexes == [510, 510, 500]);
    }
}

#[test]
fn a_node_in_maintenance_does_not_show_that_bookings_continue_while_the_others_fail_reads() {
    let mut observer = Observer::settled();
    observer.nodes[1].is_in_maintenance = true;
    let failing_nodes = [0, 2].map(|node| (node, Failing::CallsOfGateway)).into();
    observer
        .monitor
        .handle([Observation::Bookings(Experience { failing_nodes, ..Experience::default() })], observer.now);
    observer.pass(2);

    assert_eq!(observer.status().bookings, Bookings::Unknown);
}

#[test]
fn a_502_is_that_of_a_gateway_only_on_a_site_that_has_one() {
    for by_gateway in [false, true] {
        let mut observer = Observer::settled();
        observer.monitor.handle([Observation::Recorded(by_gateway.then(Recorded::default))], observer.now);
        observer.nodes[2].failure = Some(FailureReason::Status(502));
        for _ in 0..10 {
            let tests = vec![PeerTest { peer: 2, passed: Some(true), is_own: true, at: observer.now }];
            observer.nodes[0].reply = Reply::Report(PeerReport { size: 3, tests, ..PeerReport::default() });
            observer.pass(1);
        }

        assert_eq!(observer.status().problems[0].fault, Fault::Unreachable { by_gateway });
    }
}

#[test]
fn a_stop_that_has_ended_while_the_observer_was_blind_is_over_with_its_first_look() {
    for blind in [Sight::Paused, Sight::Offline { has_network: false }] {
        let mut observer = Observer::settled();
        observer.nodes.iter_mut().for_each(|node| node.health.quorum = Some(false));
        observer.pass(10);
        observer.monitor.handle([Observation::Sight(blind)], observer.now);
        observer.nodes = Observer::start().nodes;
        observer.pass(30);

        observer.monitor.handle([Observation::Sight(Sight::Clear)], observer.now);
        assert_eq!(observer.checks_until(|status, _| status.bookings == Bookings::Yes), Some(1), "{blind:?}");
    }
}

#[test]
fn a_failure_is_told_although_its_node_seemed_down_for_a_moment_when_the_page_opened() {
    for (seemed_down_for, is_told) in [(4, true), (15, false)] {
        let (mut observer, mut notifier) = (Observer::start(), Notifier::new(None, Timestamp::ZERO));
        let mut alerts = Vec::new();
        for (failure, seconds) in [(REFUSED, seemed_down_for), (None, 15), (REFUSED, 10)] {
            observer.nodes[2].failure = failure;
            for _ in 0..seconds {
                observer.pass(1);
                alerts.extend(notifier.poll(observer.status(), Duration::ZERO, false, observer.now));
            }
        }

        assert_eq!(alerts.len(), usize::from(is_told), "{seemed_down_for} s");
    }
}

/// Regression test: "Bookings stopped" and "check that the nodes are running" stood while people booked on the new cluster.
#[test]
fn a_stop_gives_way_to_doubt_and_to_another_remedy_when_a_new_cluster_answers() {
    let mut observer = Observer::settled();
    observer.nodes.iter_mut().for_each(|node| node.failure = REFUSED);
    observer.pass(10);
    observer.nodes.iter_mut().for_each(|node| (node.failure, node.is_foreign) = (None, true));
    observer.pass(5);

    assert_eq!(observer.status().bookings, Bookings::Unknown);
    assert_eq!(observer.remedies(), [(Remedy::CorrectList, vec![0, 1, 2])]);
}

#[test]
fn a_booking_refutes_a_stop_while_a_firewall_forbids_every_health_check_and_not_while_all_are_refused() {
    for (failure, bookings) in [(Some(FailureReason::Status(403)), Bookings::Yes), (REFUSED, Bookings::No)] {
        let mut observer = Observer::settled();
        observer.nodes.iter_mut().for_each(|node| node.failure = failure);
        observer.pass(10);
        let experience = Experience { succeeded_at: Some(observer.now), ..Experience::default() };
        observer.monitor.handle([Observation::Bookings(experience)], observer.now);
        observer.pass(3);

        assert_eq!((observer.status().bookings, observer.status().can_serve), (bookings, false));
    }
}

/// Regression test: the gateway logged a stop, and advised to start nodes that were taking its bookings.
#[test]
fn forbidden_health_checks_make_no_node_down_and_no_stop_while_people_book() {
    for status in [401, 403] {
        let mut observer = Observer::settled();
        observer.nodes.iter_mut().for_each(|node| node.failure = Some(FailureReason::Status(status)));
        for _ in 0..15 {
            let experience = Experience { succeeded_at: Some(observer.now), ..Experience::default() };
            observer.monitor.handle([Observation::Bookings(experience)], observer.now);
            observer.pass(1);
            assert_ne!(observer.status().bookings, Bookings::No);
        }

        assert_eq!(observer.remedies(), [(Remedy::RepairLink, vec![0, 1, 2])]);
    }
}

#[test]
fn a_node_whose_checks_were_forbidden_is_down_once_it_refuses_them() {
    let mut observer = Observer::settled();
    for (failure, remedy) in [(Some(FailureReason::Status(403)), Remedy::RepairLink), (REFUSED, Remedy::Start)] {
        observer.nodes[2].failure = failure;
        observer.pass(10);
        assert_eq!(observer.remedies(), [(remedy, vec![2])]);
    }
}

/// Regression test: the advice set a node back that was loading its data.
#[test]
fn a_node_that_answers_503_is_not_to_be_restarted_unseen() {
    for (status, remedy) in [(503, Remedy::Unknown), (504, Remedy::Restart)] {
        let mut observer = Observer::settled();
        observer.nodes[2].failure = Some(FailureReason::Status(status));
        observer.pass(10);

        assert_eq!(observer.remedies(), [(remedy, vec![2])]);
    }
}

/// Regression test: "Bookings continue" stood through a stop, because proxies had kept the reports.
#[test]
fn a_report_that_never_changes_does_not_outweigh_the_health_checks() {
    for (is_cached, bookings) in [(true, Bookings::No), (false, Bookings::Yes)] {
        let mut observer = Observer::settled();
        observer.nodes[0].health.quorum = Some(!is_cached);
        for second in 1..=10 {
            observer.now = observer.now + SECOND;
            for node in 0..3 {
                let result = if node == 0 { Ok(&observer.nodes[0].health) } else { Err(FailureReason::Status(502)) };
                observer.facts[node].record_check(result, observer.now, observer.now);

                let measurements_ms = vec![if is_cached { 0.5 } else { f64::from(second) }];
                let report = PeerReport { quorum: Some(true), size: 3, measurements_ms, ..PeerReport::default() };
                let asked = Observation::Asked { node, took: Duration::ZERO, reply: Reply::Report(report) };
                observer.monitor.handle([Observation::Node(node, observer.facts[node]), asked], observer.now);
            }
        }

        assert_eq!(observer.status().bookings, bookings);
    }
}

/// Regression test: the advice stopped a leader that was taking every booking through the node that does not test it.
#[test]
fn a_silent_leader_is_to_be_stopped_only_if_a_node_that_hears_it_cannot_reach_it() {
    for (does_tester_hear_it, bookings, remedy) in
        [(true, Bookings::No, Remedy::Stop), (false, Bookings::Yes, Remedy::RepairLink)]
    {
        let mut observer = Observer::settled();
        observer.nodes[0].failure = Some(FailureReason::TimedOut);
        for _ in 0..20 {
            for (node, is_tester) in [(1, true), (2, false)] {
                let quorum = Some(does_tester_hear_it || !is_tester);
                let tests = vec![PeerTest { peer: 0, passed: Some(false), is_own: is_tester, at: observer.now }];
                let report =
                    PeerReport { term: Some(1), leader: Some(0), quorum, size: 3, tests, ..PeerReport::default() };
                observer.nodes[node].reply = Reply::Report(report);
                observer.nodes[node].health.quorum = quorum;
                observer.nodes[node].health.commit_index = Some(observer.now.as_millis());
            }
            observer.pass(1);
            assert!(!observer.remedies().contains(&(Remedy::Restart, vec![0])));
        }

        assert_eq!(observer.status().bookings, bookings);
        assert!(observer.remedies().contains(&(remedy, vec![0])), "{:?}", observer.remedies());
    }
}

/// Regression test: "Bookings continue" stood while nobody could connect to the leader.
#[test]
fn bookings_are_in_doubt_while_the_nodes_follow_an_unlisted_leader_that_they_miss() {
    for (state, bookings) in [("correct", Bookings::Yes), ("faulty", Bookings::Unknown)] {
        let body = json!({ "leaderId": 7, "quorum": true, "peers": [{ "nodeId": 7, "state": state }] });
        let report = View::parse(&body).expect("a report").report(&[], Timestamp::ZERO);

        let mut observer = Observer::start();
        for node in &mut observer.nodes {
            node.health.role = Some(Role::Follower);
            node.reply = Reply::Report(PeerReport { size: 4, ..report.clone() });
        }
        observer.pass(10);
        assert_eq!(observer.status().bookings, bookings);
    }
}

/// Regression test: it "failed health checks, but served calls".
#[test]
fn a_node_that_keeps_crashing_and_is_back_before_the_next_report_is_unstable() {
    let mut observer = Observer::start();
    observer.nodes[1].reply = Reply::Report(PeerReport { size: 3, ..PeerReport::default() });
    for _ in 0..4 {
        observer.pass(6);
        observer.facts[1].record_check(Err(FailureReason::Network), observer.now, observer.now);
        observer.monitor.handle([Observation::Node(1, observer.facts[1])], observer.now);
        observer.pass(3);
    }

    let keys: Vec<Key> = observer.status().problems.iter().map(|problem| problem.key).collect();
    assert_eq!(keys, [Key::Unstable(1)]);
}

#[test]
fn nodes_of_other_clusters_do_not_hide_a_stop_if_none_of_them_has_a_majority() {
    let mut observer = Observer::settled();
    observer.nodes.iter_mut().for_each(|node| (node.is_foreign, node.health.quorum) = (true, Some(false)));
    observer.pass(10);

    assert!(!observer.status().can_serve);
    assert_eq!(observer.remedies(), [(Remedy::Unknown, vec![]), (Remedy::CorrectList, vec![0, 1, 2])]);
}

/// Regression test: a page that opened on frozen nodes said "Checking the nodes" for 20 s, above "Bookings stopped" in its list.
#[test]
fn a_page_whose_first_check_has_failed_believes_a_stop_that_the_gateways_have_on_record() {
    for (on_record, bookings) in [(&[Key::Stopped][..], Bookings::No), (&[], Bookings::Unknown)] {
        let (mut monitor, mut facts) = (Monitor::new(3, Timestamp::ZERO), NodeFacts::default());
        let now = Timestamp::from_millis(3_000);
        facts.record_check(Err(FailureReason::TimedOut), Timestamp::ZERO, now);
        monitor.handle([Observation::Node(0, facts), Observation::Recorded(Some(recorded(on_record)))], now);

        assert_eq!(monitor.status().bookings, bookings);
    }
}

#[test]
fn a_restored_majority_does_not_lag_behind_the_node_that_was_left_out() {
    let mut observer = Observer::settled();
    observer.nodes[2].health.quorum = Some(false);
    observer.nodes[..2].iter_mut().for_each(|node| node.health.commit_index = Some(500));
    observer.pass(15);

    assert_eq!((observer.status().bookings, observer.remedies()), (Bookings::Yes, vec![(Remedy::RepairLink, vec![2])]));
}
