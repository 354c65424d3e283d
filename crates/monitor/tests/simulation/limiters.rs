//! What is said while a limiter or a firewall answers in place of a node.

use failover::{Duration, FailureReason, HealthReport, Timestamp};
use monitor::{Bookings, Key, Monitor, NodeFacts, Observation, Pace, Recorded, Remedy, Reply};

use crate::cluster::Defect;
use crate::ledger::second;
use crate::witnesses::calm_page;

/// Regression test: the last log index before the first 429 was taken for the present one.
#[test]
fn a_node_that_throttles_the_checks_of_a_page_does_not_lag() {
    for throttling in [vec![0], vec![2], vec![0, 1]] {
        let mut page = calm_page();
        page.throttling = throttling;
        page.pass(90);

        assert_eq!(page.incidents, [], "{:?}", page.throttling);
    }
}

#[test]
fn nothing_is_promised_while_every_check_is_throttled() {
    let mut page = calm_page();
    page.throttling = vec![0, 1, 2];
    page.pass(15);

    assert_eq!((page.status().bookings, page.status().reports_quorum), (Bookings::Unknown, false));
}

/// Regression test: the dead nodes "failed requests", and bookings stayed stopped long after they had resumed.
#[test]
fn a_limiter_that_trips_during_a_stop_leaves_bookings_unconfirmed_and_gives_no_all_clear() {
    let mut page = calm_page();
    page.cluster.defects.extend([(1, Defect::Killed), (2, Defect::Killed)]);
    page.pass(20);
    page.throttling = vec![0, 1, 2];
    page.pass(30);

    assert_eq!((page.status().bookings, page.told(Key::Stopped)), (Bookings::Unknown, (1, 0)));
    assert_eq!(page.told(Key::FailingCalls(1)), (0, 0));
    assert!(!page.status().rules_out(Key::Stopped));
}

#[test]
fn a_stop_on_record_counts_while_every_check_is_throttled() {
    let mut page = calm_page();
    page.throttling = vec![0, 1, 2];
    page.pass(15);
    page.hear_of_record(crate::page::recorded(&[Key::Stopped]));
    page.pass(5);

    assert_eq!((page.status().is_stopped(), page.told(Key::Stopped)), (true, (1, 0)));
    assert_eq!(page.status().advice[0].remedy, Remedy::Unknown, "no node has returned");
}

#[test]
fn a_node_of_which_only_a_limiter_is_heard_is_not_counted_on_and_not_asked_more_often() {
    let mut page = calm_page();
    page.throttling = vec![2];
    page.pass(15);

    assert_eq!((page.status().healthy(), page.status().without(1)), (2, None));
    assert_eq!(page.status().nodes_where(|node| node.is_check_intercepted), [2]);
    assert_eq!((page.status().bookings, page.status().pace), (Bookings::Yes, Pace::Calm));
}

#[test]
fn a_lag_does_not_end_because_the_checks_of_its_node_are_throttled() {
    let mut page = calm_page();
    page.cluster.defects.push((2, Defect::Stuck));
    page.pass(30);
    page.throttling = vec![2];
    page.pass(60);

    assert_eq!(page.told(Key::Lagging(2)), (1, 0));
    assert!(page.status().problem(Key::Lagging(2)).is_some());
}

#[test]
fn a_node_of_which_only_a_firewall_is_heard_is_unreachable_if_the_gateways_say_so() {
    let mut page = calm_page();
    page.throttling = vec![2];
    page.hear_of_record(Recorded { unreachable: [2].into(), ..Recorded::default() });
    page.pass(10);

    assert_eq!((page.status().advice[0].remedy, page.told(Key::Absent(2))), (Remedy::RepairLink, (1, 0)));
}

#[test]
fn a_node_of_which_only_a_limiter_is_heard_is_down_while_its_peers_miss_it() {
    let mut page = calm_page();
    page.throttling = vec![2];
    page.cluster.defects.push((2, Defect::Killed));
    page.pass(30);
    assert_eq!((&page.incidents[..], page.status().advice[0].remedy), (&[Key::Absent(2)][..], Remedy::Start));

    page.cluster.defects.clear();
    page.pass(10);
    assert_eq!(page.status().problems, []);
}

/// Regression test: the advice was to start nodes that were running.
#[test]
fn a_frozen_node_of_which_only_a_limiter_is_heard_has_the_remedy_for_what_the_gateways_have_found() {
    for (failure, remedy) in [
        (FailureReason::Network, Remedy::Start),
        (FailureReason::TimedOut, Remedy::Restart),
        (FailureReason::Status(504), Remedy::Restart),
        (FailureReason::Status(500), Remedy::ReadLog),
    ] {
        let mut page = calm_page();
        page.throttling = vec![2];
        page.cluster.defects.push((2, Defect::Frozen));
        page.hear_of_record(Recorded { failures: [(2, failure)].into(), ..crate::page::recorded(&[Key::Absent(2)]) });

        assert_eq!(page.status().advice[0].remedy, remedy);
    }
}

#[test]
fn a_node_that_is_cut_off_is_not_believed_that_the_majority_behind_a_limiter_is_down() {
    let mut page = calm_page();
    page.throttling = vec![1, 2];
    for peer in [2, 1] {
        page.cluster.defects.push((0, Defect::CannotReach(peer)));
        page.pass(30);
    }

    assert_eq!((page.status().answering(), page.status().is_stopped()), (3, false));
}

#[test]
fn a_node_that_tells_its_majority_is_unreported_after_five_seconds_in_which_it_has_never_given_a_report() {
    for (quorum, reply, seconds, since) in [
        (Some(true), Reply::Unsupported, 6, None),
        (Some(true), Reply::Unsupported, 7, Some(second(2))),
        (Some(true), Reply::Failed, 7, Some(second(2))),
        (None, Reply::Unsupported, 7, None),
    ] {
        let (mut monitor, mut facts) = (Monitor::new(1, Timestamp::ZERO), NodeFacts::default());
        for now in (1..=seconds).map(second) {
            facts.record_check(Ok(&HealthReport { quorum, ..HealthReport::default() }), now, now);
            let refusal = Observation::Asked { node: 0, took: Duration::ZERO, reply: reply.clone() };
            monitor.handle([Observation::Node(0, facts), refusal], now);
        }
        assert_eq!(monitor.status().nodes[0].unreported_since, since);
    }
}

/// Regression test: a frozen node was only "not responding normally", because a full gateway refused the requests for its report.
#[test]
fn a_node_that_is_down_on_record_is_not_brought_back_by_a_refusal_in_place_of_its_report() {
    let (mut monitor, mut facts) = (Monitor::new(1, second(0)), NodeFacts::default());
    facts.record_check(Ok(&HealthReport { quorum: Some(true), ..HealthReport::default() }), second(1), second(1));
    monitor.handle([Observation::Recorded(Some(crate::page::recorded(&[Key::Absent(0)])))], second(1));

    for at in 2..12 {
        facts.record_check(Err(FailureReason::TimedOut), second(at), second(at));
        let refused = Observation::Asked { node: 0, took: Duration::ZERO, reply: Reply::Unsupported };
        monitor.handle([Observation::Node(0, facts), refused], second(at));
    }
    assert!(monitor.status().problem(Key::Absent(0)).is_some());
}

/// Regression test: its incident ended as "recovered", and it went on failing.
#[test]
fn a_node_that_fails_requests_has_not_recovered_because_a_limiter_answers_in_its_place() {
    let mut page = calm_page();
    page.cluster.defects.push((1, Defect::Erring));
    page.pass(25);
    page.throttling = vec![1];
    page.pass(60);
    assert!(page.status().problem(Key::FailingCalls(1)).is_some());

    page.throttling.clear();
    page.cluster.defects.clear();
    page.pass(100);
    assert_eq!(page.told(Key::FailingCalls(1)), (1, 1));
}
