//! The exact seconds at which problems begin, end and are told, for an observer that checks three nodes every second.

use failover::{Duration, FailureReason, HealthReport, Role, Timestamp};
use monitor::{
    Bookings, Contact, Elsewhere, Experience, Failing, Fault, Key, Leadership, NodeFacts, Notifier, Observation,
    Obstacle, PeerReport, PeerTest, Recorded, Remedy, Reply, Sight, Status, TwoLeaders,
};

use crate::observer::{Node, Observer, REFUSED};
use crate::page::SECOND;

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

/// Regression test: a stop that had ended during a sleep of half a minute was found again, and its end was taken for seen.
#[test]
fn what_was_known_before_the_machine_slept_no_longer_counts() {
    for (is_visible, seconds, has_slept) in [(false, 90, false), (false, 91, true), (true, 9, false), (true, 10, true)]
    {
        let mut observer = Observer::settled();
        observer.monitor.handle([Observation::Visible(is_visible)], observer.now);
        observer.monitor.handle([], observer.now + Duration::from_secs(seconds));

        assert_eq!(observer.status().nodes[0].contact, if has_slept { Contact::Unchecked } else { Contact::Steady });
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

        assert_eq!(observer.checks_until(|status, _| status.nodes[2].elsewhere.is_reached()), Some(6));
        assert_eq!(observer.remedies(), [(Remedy::RepairLink, vec![2])]);
    }
}

#[test]
fn a_node_was_missed_only_here_unless_the_other_gateways_have_missed_it_for_a_while_too() {
    for (missed_by_all_for, expected) in
        [(0, Elsewhere::ReachedAllAlong), (3, Elsewhere::ReachedAllAlong), (10, Elsewhere::Reached)]
    {
        let mut observer = Observer::settled();
        observer.nodes[2].failure = REFUSED;
        observer.pass(missed_by_all_for);
        observer.nodes[2].is_reached_elsewhere = true;
        observer.pass(10);

        assert_eq!(observer.status().nodes[2].elsewhere, expected, "{missed_by_all_for} s");
    }
}

#[test]
fn a_leader_behind_a_firewall_is_not_to_be_stopped_while_another_gateway_reaches_it() {
    // The word of the other gateway may take a moment to arrive.
    for (reached_from, remedy) in [(None, Remedy::Stop), (Some(0), Remedy::RepairLink), (Some(3), Remedy::RepairLink)] {
        let mut observer = Observer::settled();
        observer.nodes[0].failure = REFUSED;
        for second in 0..20 {
            observer.nodes[0].is_reached_elsewhere = reached_from.is_some_and(|from| second >= from);
            observer.let_followers_miss_leader();
            observer.pass(1);
            assert!(remedy == Remedy::Stop || !observer.remedies().contains(&(Remedy::Stop, vec![0])), "at {second} s");
        }

        assert_eq!(observer.remedies(), [(remedy, vec![0])]);
    }
}

/// Regression test: a node went on crashing after a short maintenance, and "one may fail" stood between the crashes.
#[test]
fn an_unstable_node_has_to_be_well_for_a_minute_whether_it_is_in_a_maintenance_or_not() {
    let crash = |observer: &mut Observer| {
        for failure in [REFUSED, None] {
            observer.nodes[2].failure = failure;
            observer.pass(6);
        }
    };
    for (crashes_before, crashes_in_maintenance, well_for, may_fail) in
        [(3, 2, 0, 0), (3, 5, 0, 0), (3, 5, 55, 1), (2, 2, 0, 1)]
    {
        // Failed requests for a report would be counted too.
        let mut observer = Observer::start();
        observer.nodes.iter_mut().for_each(|node| node.reply = Reply::Silent);
        observer.pass(20);
        (0..crashes_before).for_each(|_| crash(&mut observer));
        observer.nodes[2].is_in_maintenance = true;
        (0..crashes_in_maintenance).for_each(|_| crash(&mut observer));
        observer.pass(well_for);

        observer.nodes[2].is_in_maintenance = false;
        observer.pass(2);
        assert_eq!(observer.status().may_fail(), Some(may_fail), "{crashes_before}, {crashes_in_maintenance}");
    }
}

/// Regression test: it was said to be hundreds of entries behind the index from before the restore.
#[test]
fn a_lag_ends_although_the_log_has_gone_back_with_a_restore_whether_or_not_all_nodes_have_returned() {
    for failure in [None, REFUSED] {
        let mut observer = Observer::settled();
        observer.nodes[1].failure = failure;
        for indexes in [[500, 500, 500], [510, 510, 500], [510, 510, 510]] {
            observer.nodes.iter_mut().zip(indexes).for_each(|(node, index)| node.health.commit_index = Some(index));
            observer.pass(15);
            assert_eq!(observer.status().problem(Key::Lagging(2)).is_some(), indexes == [510, 510, 500]);
        }
    }
}

/// Regression test: an answer from the time of an election stood for seconds after it.
#[test]
fn a_node_that_answers_late_is_cut_off_only_when_a_later_answer_says_so_too() {
    for (took_ms, checks) in [(10, 4), (3_800, 11)] {
        let mut observer = Observer::settled();
        (observer.nodes[2].took_ms, observer.nodes[2].health.quorum) = (took_ms, Some(false));
        assert_eq!(observer.checks_until(|status, _| status.problem(Key::CutOff(2)).is_some()), Some(checks));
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
