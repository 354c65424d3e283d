//! What a gateway concludes from the reads that precede a booking.

use monitor::{
    Attempt, Bookings, Experience, Failing, FailsAt, Fault, Key, Ledger, Monitor, Needs, Observation, Outcome, Read,
    ReadAttempt, ReadOutcome, Remedy, Status, Step,
};
use status_record::{Entry, Kind, LastRun};

use crate::cluster::Defect::{CannotReach, Frozen, Killed};
use crate::ledger::{blamed_after, second};
use crate::observer::Observer;
use crate::page::Page;
use crate::rules::after;

/// Ends a read that one and the same traveller has begun in this second.
pub fn count(ledger: &mut Ledger, page: &Page, at: u64, (node, kind, outcome): (usize, Read, ReadOutcome)) {
    ledger.count_read(
        node,
        ReadAttempt { kind: Step::Load(kind), order: 0, began: second(at), outcome, is_refresh: false },
        page.status(),
        second(at),
    );
}

/// Regression test: "Everything is working" while no traveller could load the seats, and so none tried to book.
#[test]
fn a_node_that_fails_one_kind_of_read_is_blamed_until_it_serves_ten_or_is_no_longer_asked() {
    let page = after(30, &[(2, Killed)]);
    let mut ledger = Ledger::default();
    let mut blamed_after = |at, reads: &[(usize, Read, ReadOutcome)]| {
        for &(node, read, outcome) in reads {
            count(&mut ledger, &page, at, (node, read, outcome));
        }
        ledger.count(&[], page.status(), second(at));
        Vec::from_iter(ledger.review(second(at)).failing_nodes.into_keys())
    };
    let reads = [
        (0, Read::Seats, ReadOutcome::Failed),
        (0, Read::Departures, ReadOutcome::Served),
        (1, Read::Departures, ReadOutcome::Unanswered),
        (2, Read::Seats, ReadOutcome::Failed),
    ];

    for at in 1..20 {
        assert_eq!(blamed_after(at, &reads), if at <= 5 { vec![] } else { vec![1] }, "timeouts tell sooner");
    }
    assert_eq!(blamed_after(20, &reads), [0, 1]);
    assert_eq!(blamed_after(78, &[(0, Read::Seats, ReadOutcome::Served); 9]), [0, 1]);
    assert_eq!(blamed_after(79, &[(0, Read::Seats, ReadOutcome::Served)]), [1]);
    assert!(blamed_after(80, &[]).is_empty());
}

/// Regression test: a node that broke off nine of ten lists was "healthy" for 51 s, and then had an all-clear with each one that it served.
#[test]
fn a_node_that_fails_most_reads_is_blamed_without_a_pause_and_one_that_serves_most_is_not() {
    let page = after(0, &[]);
    for failure in [ReadOutcome::Failed, ReadOutcome::Unanswered] {
        for (failed, served, is_blamed) in [(9, 1, true), (2, 1, true), (3, 2, true), (1, 1, false), (2, 9, false)] {
            let mut ledger = Ledger::default();
            for at in 1..=60 {
                for outcome in [vec![failure; failed], vec![ReadOutcome::Served; served]].concat() {
                    count(&mut ledger, &page, at, (0, Read::Seats, outcome));
                }
                let blamed = blamed_after(&mut ledger, &page, (at, at), &[]);
                assert!(
                    at < 20 || blamed.is_empty() != is_blamed,
                    "{failed} {failure:?} and {served} served at {at} s"
                );
            }
        }
    }
}

#[test]
fn a_node_that_fails_reads_does_not_recover_through_a_stop_or_a_pause() {
    let well = after(0, &[]);
    for defects in [vec![(1, Killed), (2, Killed)], vec![(0, Frozen)]] {
        let mut ledger = Ledger::default();
        for at in 1..=20 {
            count(&mut ledger, &well, at, (0, Read::Seats, ReadOutcome::Failed));
        }
        assert_eq!(blamed_after(&mut ledger, &after(30, &defects), (21, 21), &[]), [0], "{defects:?}");
    }
}

/// Regression test: the gateway's machine stood still every 14 s, and the count began anew each time.
#[test]
fn seats_that_fail_at_every_node_become_an_outage_although_the_gateway_keeps_checking_the_nodes_anew() {
    let (page, mut ledger) = (after(0, &[]), Ledger::default());
    let unchecked = Monitor::new(3, second(0));
    for at in 1..=20 {
        ledger.count(&[], if at % 8 == 0 { unchecked.status() } else { page.status() }, second(at));
        for node in 0..3 {
            let read = ReadAttempt {
                kind: Step::Load(Read::Seats),
                order: at,
                began: second(at),
                outcome: ReadOutcome::Failed,
                is_refresh: false,
            };
            ledger.count_read(node, read, page.status(), second(at));
        }
    }
    assert_eq!(ledger.review(second(20)).failures.map(|failures| failures.at), Some(FailsAt::Read(Read::Seats)));
}

/// Regression test: each change of the list began the count anew, and the errors of an older backend then never counted again.
#[test]
fn seats_that_fail_at_every_node_become_an_outage_although_the_list_keeps_changing() {
    let page = after(0, &[]);
    let mut older = after(0, &[]);
    older.cluster.is_terse = true;
    older.pass(40);
    let seats = |at, outcome| ReadAttempt {
        kind: Step::Load(Read::Seats),
        order: at,
        began: second(at),
        outcome,
        is_refresh: false,
    };

    for (page, are_nodes_new, changes_every) in [(&page, false, 8), (&older, false, 8), (&older, true, 30)] {
        let (status, mut ledger) = (page.status(), Ledger::default());
        ledger.count_read(0, seats(0, ReadOutcome::Served), status, second(0));
        for at in 1..=20 {
            if at % changes_every == 1 {
                let before = std::mem::take(&mut ledger);
                ledger.count_on(before, |node| (!are_nodes_new).then_some(2 - node));
            }
            ledger.count(&[], status, second(at));
            (0..3).for_each(|node| ledger.count_read(node, seats(at, ReadOutcome::Failed), status, second(at)));
        }
        assert!(ledger.review(second(20)).failures.is_some(), "{are_nodes_new}, every {changes_every} s");
    }
}

#[test]
fn a_blamed_node_has_failed_from_its_first_to_its_last_failure_of_any_kind_of_read() {
    let (page, mut ledger) = (after(0, &[]), Ledger::default());
    for at in 1..=40 {
        let outcome = |fails: bool| if fails { ReadOutcome::Failed } else { ReadOutcome::Served };
        count(&mut ledger, &page, at, (0, Read::Seats, outcome((3..=33).contains(&at))));
        count(&mut ledger, &page, at, (0, Read::Departures, outcome((6..=36).contains(&at))));
    }
    assert_eq!(ledger.review(second(40)).failing_times, [(0, second(3)..=second(36))].into());
}

#[test]
fn a_node_that_failed_reads_by_the_record_of_an_earlier_version_is_blamed_until_it_has_served_both_kinds() {
    let page = after(0, &[]);
    let open = vec![Entry { kind: Kind::FailingCalls, nodes: vec![1], ..Entry::default() }];
    let last_run = LastRun { open, needs: Needs::default(), charges: None, ids: Vec::new(), ended: second(0) };
    let (_, mut ledger) = status_record::resume(&last_run, 3, second(1));

    let blamed = [Read::Departures, Read::Seats].map(|read| {
        (0..10).for_each(|_| count(&mut ledger, &page, 5, (1, read, ReadOutcome::Served)));
        blamed_after(&mut ledger, &page, (5, 5), &[]).len()
    });
    assert_eq!(blamed, [1, 0]);
}

/// Regression test: the seats took 6.5 s everywhere, within the site's timeout, and the nodes that were asked second "failed requests".
#[test]
fn reads_that_were_given_up_are_held_against_no_node_while_another_one_serves_them_even_later() {
    let page = after(0, &[]);
    for (at_first_node, blamed) in [(ReadOutcome::Served, vec![1, 2]), (ReadOutcome::ServedLate, vec![2])] {
        let mut ledger = Ledger::default();
        for at in 1..=20 {
            for (node, outcome) in [at_first_node, ReadOutcome::Unanswered, ReadOutcome::Failed].into_iter().enumerate()
            {
                count(&mut ledger, &page, at, (node, Read::Seats, outcome));
            }
        }
        assert_eq!(blamed_after(&mut ledger, &page, (20, 20), &[]), blamed);
    }
}

#[test]
fn one_late_read_does_not_end_the_problem_of_another_node() {
    let page = after(0, &[]);
    let mut ledger = Ledger::default();
    for at in 1..=10 {
        count(&mut ledger, &page, at, (1, Read::Seats, ReadOutcome::Unanswered));
    }
    count(&mut ledger, &page, 11, (0, Read::Seats, ReadOutcome::ServedLate));
    assert_eq!(blamed_after(&mut ledger, &page, (11, 11), &[]), [1]);
}

/// Regression test: "Bookings continue" while no node served the seats, because one was excused by its link to the leader.
#[test]
fn a_node_whose_failures_would_be_excused_does_not_show_that_people_can_book() {
    let mut page = after(30, &[(1, CannotReach(0))]);
    page.gateways.clear();
    let failing_nodes = [0, 2].map(|node| (node, Failing::CallsOfGateway)).into();
    page.hear(vec![Observation::Bookings(Experience { failing_nodes, ..Experience::default() })]);
    assert_eq!(page.status().bookings, Bookings::Unknown);
}

/// Returns whether bookings count as failing after half a minute in which new travellers meet with these reads every second.
fn shuts_out(status: &Status, reads: &[(usize, Read, ReadOutcome)]) -> bool {
    let mut ledger = Ledger::default();
    for at in 1..30 {
        for &(node, kind, outcome) in reads {
            let read = ReadAttempt { kind: Step::Load(kind), order: at, began: second(at), outcome, is_refresh: false };
            ledger.count_read(node, read, status, second(at));
        }
        ledger.count(&[], status, second(at));
    }
    ledger.review(second(30)).failures.is_some()
}

#[test]
fn travellers_who_get_the_seats_need_no_departures_but_not_the_other_way_round() {
    for (failing, served, is_shut_out) in
        [(Read::Seats, Read::Departures, true), (Read::Departures, Read::Seats, false)]
    {
        let failed = [0, 1, 2].map(|node| (node, failing, ReadOutcome::Failed));
        assert_eq!(
            shuts_out(after(0, &[]).status(), &[&failed[..], &[(0, served, ReadOutcome::Served)]].concat()),
            is_shut_out
        );
    }
}

/// Regression test: bookings were 100 % available in a minute in which no node of an older backend served the seats.
#[test]
fn the_errors_of_an_older_backend_shut_travellers_out_once_it_has_shown_that_it_has_the_route() {
    let mut page = after(0, &[]);
    page.cluster.is_terse = true;
    page.pass(40);
    for (served_before, is_shut_out) in [(Read::Seats, true), (Read::Departures, false)] {
        let mut ledger = Ledger::default();
        count(&mut ledger, &page, 0, (0, served_before, ReadOutcome::Served));
        for (at, node) in (1..30).flat_map(|at| (0..3).map(move |node| (at, node))) {
            let (kind, outcome) = (Step::Load(Read::Seats), ReadOutcome::Failed);
            let read = ReadAttempt { kind, order: at, began: second(at), outcome, is_refresh: false };
            ledger.count_read(node, read, page.status(), second(at));
            ledger.count(&[], page.status(), second(at));
        }
        assert_eq!(ledger.review(second(30)).failures.is_some(), is_shut_out);
    }
}

#[test]
fn what_failed_before_a_restart_of_the_gateway_is_over_when_that_kind_is_served() {
    let page = after(0, &[]);
    for (failed, goes_on) in [(Read::Departures, false), (Read::Seats, true)] {
        let mut ledger = Ledger::default();
        ledger.resume_shutout(failed, 3, second(10));
        count(&mut ledger, &page, 11, (0, Read::Departures, ReadOutcome::Served));
        assert_eq!(ledger.review(second(11)).failures.is_some(), goes_on);
    }
}

/// Regression test: one outage was listed as three, and "Bookings continue" stood in between.
#[test]
fn an_outage_goes_on_while_travellers_fail_at_the_next_step_and_ends_if_they_do_not() {
    let page = after(0, &[]);
    for (seats, expected) in
        [(ReadOutcome::Failed, Some((second(1), FailsAt::Read(Read::Seats)))), (ReadOutcome::Served, None)]
    {
        let mut ledger = Ledger::default();
        let mut failures = None;
        for at in 1..=25 {
            let reads = if at <= 20 {
                vec![(Read::Departures, ReadOutcome::Failed)]
            } else {
                vec![(Read::Departures, ReadOutcome::Served), (Read::Seats, seats)]
            };
            // One traveller had the seats before.
            let attempt =
                Attempt { booking: None, caller: None, order: 0, began: second(at), outcome: Outcome::Failed };
            ledger.count(&Vec::from_iter((at == 2).then_some((0, attempt))), page.status(), second(at));
            for (kind, outcome) in reads {
                let read =
                    ReadAttempt { kind: Step::Load(kind), order: at, began: second(at), outcome, is_refresh: false };
                (0..3).for_each(|node| ledger.count_read(node, read, page.status(), second(at)));
            }
            failures = ledger.review(second(at)).failures;
            assert!(failures.is_some() || !(15..25).contains(&at), "at {at} s");
        }
        assert_eq!(failures.map(|failures| (failures.since, failures.at)), expected);

        ledger.hear_of_success(second(26));
        assert_eq!(ledger.review(second(26)).failures, None);
    }
}

/// Regression test: bookings were said to work while a load balancer gave up on all seats after 3 s.
#[test]
fn reads_that_are_abandoned_at_every_node_shut_travellers_out_unless_one_is_served_and_blame_no_node() {
    let page = after(0, &[]);
    for was_served in [false, true] {
        let abandoned = [0, 1, 2].map(|node| (node, Read::Seats, ReadOutcome::Abandoned { was_served }));
        assert!(shuts_out(page.status(), &abandoned));
        assert!(!shuts_out(page.status(), &[&abandoned[..], &[(0, Read::Seats, ReadOutcome::Served)]].concat()));

        let mut ledger = Ledger::default();
        (1..30).for_each(|at| count(&mut ledger, &page, at, abandoned[0]));
        assert!(ledger.review(second(30)).failing_nodes.is_empty());
    }
}

#[test]
fn clients_that_leave_a_sound_node_untried_do_not_show_that_nobody_gets_the_seats() {
    assert!(!shuts_out(after(0, &[]).status(), &[0, 1].map(|node| (node, Read::Seats, ReadOutcome::Failed))));
}

/// Regression test: no outage was found, because no traveller had tried the node of a staging cluster.
#[test]
fn a_node_of_another_cluster_is_none_that_travellers_could_still_try() {
    let mut observer = Observer::start();
    observer.nodes[2].is_foreign = true;
    observer.pass(20);
    assert!(shuts_out(observer.status(), &[0, 1].map(|node| (node, Read::Seats, ReadOutcome::Failed))));
}

/// Regression test: "Everything is working" while nobody could sign in.
#[test]
fn nodes_that_fail_sign_ins_are_blamed_for_that_although_those_who_have_signed_in_can_book() {
    let page = after(0, &[]);
    let mut ledger = Ledger::default();
    for at in 1..30 {
        for node in 0..3 {
            let failed = ReadAttempt {
                kind: Step::SignIn,
                order: at,
                began: second(at),
                outcome: ReadOutcome::Failed,
                is_refresh: false,
            };
            ledger.count_read(node, failed, page.status(), second(at));
        }
        count(&mut ledger, &page, at, (2, Read::Seats, ReadOutcome::Failed));
        ledger.count(&[], page.status(), second(at));
    }

    let Experience { failing_nodes, failures, .. } = ledger.review(second(30));
    assert_eq!(
        Vec::from_iter(failing_nodes.into_values()),
        [Failing::SignIns, Failing::SignIns, Failing::CallsOfGateway]
    );
    assert_eq!(failures, None);
}

#[test]
fn a_node_goes_on_failing_sign_ins_over_a_restart_of_the_gateway_whatever_else_it_serves() {
    let mut page = after(0, &[]);
    for _ in 0..25 {
        page.gateways[0].sign_in(1, ReadOutcome::Failed, page.now);
        page.pass(1);
    }
    page.gateways[0].restart(&page.cluster, page.now);
    for read in Read::ALL {
        page.gateways[0].read(&page.cluster, 1, read, 0, page.now);
    }
    page.pass(20);

    let faults = Vec::from_iter(page.status().problems.iter().map(|problem| (problem.key, problem.fault)));
    assert_eq!(faults, [(Key::FailingCalls(1), Fault::FailingCalls(Failing::SignIns))]);
    assert_eq!((page.status().bookings, page.told(Key::FailingCalls(1))), (Bookings::Yes, (1, 0)));
}

#[test]
fn the_failed_sign_ins_of_one_traveller_are_held_against_no_node() {
    let page = after(0, &[]);
    let mut ledger = Ledger::default();
    for at in 1..30 {
        let failed = ReadAttempt {
            kind: Step::SignIn,
            order: 0,
            began: second(at),
            outcome: ReadOutcome::Unanswered,
            is_refresh: false,
        };
        ledger.count_read(0, failed, page.status(), second(at));
    }
    assert!(ledger.review(second(30)).failing_nodes.is_empty());
}

/// Regression test: "Bookings are working" while a load balancer gave up on all sign-ins, and while a firewall refused the seats at the
/// only node that pages asked.
#[test]
fn bookings_are_not_confirmed_while_no_node_serves_the_travellers_although_none_is_blamed() {
    for outcome in [ReadOutcome::Abandoned { was_served: true }, ReadOutcome::Refused] {
        for (nodes, is_anybody_booking, expected) in
            [(3, false, Bookings::Unknown), (1, false, Bookings::Unknown), (3, true, Bookings::Yes)]
        {
            let mut page = after(0, &[]);
            page.is_night = !is_anybody_booking;
            for _ in 0..20 {
                (0..nodes).for_each(|node| page.gateways[0].sign_in(node, outcome, page.now));
                page.pass(1);
            }
            assert_eq!((page.status().bookings, page.status().problems.len()), (expected, 0), "{outcome:?} at {nodes}");

            page.gateways[0].sign_in(0, ReadOutcome::Served, page.now);
            page.pass(4);
            assert_eq!((page.status().bookings, page.alerts.len()), (Bookings::Yes, 0));
        }
    }
}

/// Regression test: "Resolved" stood one second before the same alert.
#[test]
fn the_time_in_which_a_node_is_down_does_not_show_that_it_has_ceased_to_fail_requests() {
    let mut page = after(0, &[]);
    let fail_for = |page: &mut Page, seconds| {
        for _ in 0..seconds {
            page.gateways[0].sign_in(1, ReadOutcome::Failed, page.now);
            page.pass(1);
        }
    };
    fail_for(&mut page, 40);
    page.cluster.defects.push((1, Killed));
    page.pass(25);
    page.cluster.defects.clear();
    fail_for(&mut page, 40);

    assert_eq!(page.told(Key::FailingCalls(1)), (1, 0));
}

/// Regression test: the node that had served all sign-ins was stopped, and nothing advised to start it.
#[test]
fn a_node_that_is_stopped_for_a_maintenance_is_to_be_started_when_all_others_fail_travellers() {
    for (failing, is_advised) in [(1, false), (2, true)] {
        let mut page = after(0, &[]);
        page.gateways[0].out_of_service = vec![2];
        page.set_maintenance(2, true);
        page.cluster.defects.push((2, Killed));
        for _ in 0..40 {
            (0..failing).for_each(|node| page.gateways[0].sign_in(node, ReadOutcome::Failed, page.now));
            page.pass(1);
        }
        assert_eq!(page.status().advice.iter().any(|advice| advice.remedy == Remedy::Start), is_advised);
    }
}

/// Regression test: two stale tabs brought the order to start a node whose disk was being swapped.
#[test]
fn a_doubt_is_a_reason_to_start_a_node_in_maintenance_only_if_it_has_stood_in_for_another() {
    for has_stood_in in [false, true] {
        let mut page = after(0, &[]);
        page.is_night = true;
        page.gateways[0].out_of_service = vec![2];
        page.set_maintenance(2, true);
        if has_stood_in {
            page.gateways[0].sign_in(0, ReadOutcome::Refused, page.now);
            page.gateways[0].sign_in(2, ReadOutcome::Served, page.now);
        }
        page.pass(10);

        page.cluster.defects.push((2, Killed));
        for _ in 0..25 {
            page.gateways[0].sign_in(0, ReadOutcome::Refused, page.now);
            page.pass(1);
        }
        assert!(page.status().unserved.by_nodes);
        assert_eq!(page.status().advice.iter().any(|advice| advice.remedy == Remedy::Start), has_stood_in);
    }
}

#[test]
fn one_client_that_is_refused_or_travellers_who_are_served_at_the_second_node_leave_no_doubt() {
    let page = after(0, &[]);
    for is_one_client in [true, false] {
        let mut ledger = Ledger::default();
        for at in (1..100).step_by(10) {
            let (kind, order) = (Step::Load(Read::Seats), if is_one_client { 0 } else { at });
            let refused =
                ReadAttempt { kind, order, began: second(at), outcome: ReadOutcome::Refused, is_refresh: false };
            ledger.count_read(0, refused, page.status(), second(at));
            assert!(!ledger.review(second(at)).unserved.by_nodes, "at {at} s");

            if !is_one_client {
                count(&mut ledger, &page, at + 1, (1, Read::Seats, ReadOutcome::Served));
                ledger.review(second(at + 1));
            }
        }
    }
}

/// Regression test: "Bookings have resumed" after a restart of all nodes that had cured nothing.
#[test]
fn a_doubt_from_before_a_stop_outlasts_it_and_the_failures_that_begin_it_do_not() {
    let (well, stopped) = (after(0, &[]), after(30, &[(1, Killed), (2, Killed)]));
    for (first, is_in_doubt) in [(1, true), (8, false)] {
        let mut ledger = Ledger::default();
        let mut refuse_and_follow = |at, status| {
            let (kind, outcome) = (Step::Load(Read::Seats), ReadOutcome::Refused);
            ledger.count_read(
                0,
                ReadAttempt { kind, order: at, began: second(at), outcome, is_refresh: false },
                status,
                second(at),
            );
            ledger.count(&[], status, second(at));
        };
        (first..10).for_each(|at| refuse_and_follow(at, well.status()));
        (10..30).for_each(|at| refuse_and_follow(at, stopped.status()));

        ledger.count(&[], well.status(), second(30));
        assert_eq!(ledger.review(second(30)).unserved.by_nodes, is_in_doubt);
    }
}

/// Regression test: bookings "were working" while the only two travellers got no seats, each at another gateway.
#[test]
fn bookings_are_in_doubt_if_a_read_fails_for_one_traveller_here_and_the_same_kind_meanwhile_at_another_gateway() {
    let page = after(0, &[]);
    for (kind, at, is_in_doubt) in [(Read::Seats, 24, true), (Read::Departures, 24, false), (Read::Seats, 1, false)] {
        let (mut ledger, mut other) = (Ledger::default(), Ledger::default());
        count(&mut other, &page, at, (0, kind, ReadOutcome::Failed));
        for at in [21, 28] {
            count(&mut ledger, &page, at, (0, Read::Seats, ReadOutcome::Failed));
        }

        ledger.hear(&[ledger.account(), other.account()], page.status());
        assert_eq!(ledger.review(second(29)).unserved.by_nodes, is_in_doubt, "{kind:?} at {at} s");
    }
}

#[test]
fn bookings_are_in_doubt_while_the_gateway_refuses_the_reads_of_several_travellers_for_a_node_that_it_does_not_list() {
    let page = after(0, &[]);
    for (travellers, is_in_doubt) in [(1, false), (2, true)] {
        let mut ledger = Ledger::default();
        for at in 1..10 {
            let (kind, outcome) = (Step::Load(Read::Seats), ReadOutcome::Refused);
            ledger.count_stray_read(ReadAttempt {
                kind,
                order: at % travellers,
                began: second(at),
                outcome,
                is_refresh: false,
            });
        }
        assert_eq!(ledger.review(second(10)).unserved.by_nodes, is_in_doubt);

        count(&mut ledger, &page, 11, (0, Read::Seats, ReadOutcome::Served));
        assert!(!ledger.review(second(12)).unserved.by_nodes);
    }
}

/// Regression test: "Travellers cannot load the departures", while only the requests for their changes hung.
#[test]
fn requests_for_changes_that_fail_at_every_node_are_held_against_the_nodes_but_are_no_outage() {
    let page = after(0, &[]);
    for is_refresh in [false, true] {
        let mut ledger = Ledger::default();
        for at in 1..=20 {
            let (kind, outcome) = (Step::Load(Read::Departures), ReadOutcome::Unanswered);
            for node in page.cluster.nodes() {
                let read = ReadAttempt { kind, order: at, began: second(at), outcome, is_refresh };
                ledger.count_read(node, read, page.status(), second(at));
            }
            ledger.count(&[], page.status(), second(at));
        }

        let Experience { failing_nodes, failures, .. } = ledger.review(second(20));
        assert_eq!((failing_nodes.len(), failures.is_some()), (page.cluster.nodes().len(), !is_refresh));
    }
}

/// Regression test: "Bookings are working", because an idle tab got its changes, while no traveller got the list.
#[test]
fn requests_for_changes_that_are_served_do_not_hide_an_outage() {
    let page = after(0, &[]);
    for is_refresh in [false, true] {
        let mut ledger = Ledger::default();
        for at in 1..=20 {
            let (kind, outcome) = (Step::Load(Read::Departures), ReadOutcome::Failed);
            let failed = ReadAttempt { kind, order: at, began: second(at), outcome, is_refresh: false };
            page.cluster.nodes().for_each(|node| ledger.count_read(node, failed, page.status(), second(at)));
            if at % 5 == 0 {
                let served = ReadAttempt { order: 0, outcome: ReadOutcome::Served, is_refresh, ..failed };
                ledger.count_read(0, served, page.status(), second(at));
            }
            ledger.count(&[], page.status(), second(at));
            ledger.hear(&[], page.status());
        }

        assert_eq!(ledger.review(second(20)).failures.is_some(), is_refresh);
    }
}
