//! An example of each rule, behind a gateway through which a traveller books every second. Node 0 leads.

use failover::Timestamp;
use monitor::{Bookings, Failing, Fault, Key, Pace};
use status_record::Kind;

use crate::cluster::Defect::{self, *};
use crate::cluster::{Class, Cluster, Effect};
use crate::gateway::{Gateway, calendar_ms};
use crate::page::Page;

/// Returns a page some seconds after these defects began.
pub fn after(seconds: u64, defects: &[(usize, Defect)]) -> Page {
    let mut page = Page::open(Cluster::new(3), 1, Timestamp::from_millis(1_000));
    page.gateways = vec![Gateway::start(0, &page.cluster, page.now)];
    page.pass(20);
    page.cluster.defects.extend(defects);
    page.pass(seconds);
    page
}

pub fn problems(page: &Page) -> Vec<Key> {
    page.status().problems.iter().map(|problem| problem.key).collect()
}

pub const fn on_bookings(effect: Effect) -> Defect {
    Requests(Class::Bookings, effect, 100)
}

#[test]
fn nodes_that_fail_only_bookings_are_not_counted_on_and_do_not_change_the_health_of_the_gateway() {
    let mut page = after(30, &[(0, on_bookings(Effect::Fail)), (1, on_bookings(Effect::Fail))]);
    assert_eq!(problems(&page), [Key::FailingCalls(0), Key::FailingCalls(1)]);
    assert_eq!((page.status().bookings, page.status().without(2)), (Bookings::Yes, None));

    page.cluster.defects.push((2, on_bookings(Effect::Fail)));
    page.pass(30);
    assert_eq!((page.status().bookings, page.gateways[0].status().can_serve), (Bookings::No, true));
}

#[test]
fn the_one_node_of_five_at_which_bookings_do_not_hang_is_no_spare() {
    let mut page = Page::open(Cluster::new(5), 1, Timestamp::from_millis(1_000));
    page.gateways = vec![Gateway::start(0, &page.cluster, page.now)];
    page.pass(15);
    page.cluster.defects.extend([0, 1, 2, 3].map(|node| (node, on_bookings(Effect::Hang))));
    page.pass(35);
    assert_eq!(page.status().without(4), None);
}

#[test]
fn nodes_that_answer_in_the_time_that_pages_wait_are_slow_and_stop_nothing() {
    let late = Requests(Class::All, Effect::Delay(3_000), 100);
    let page = after(40, &[(2, Killed), (0, late), (1, late)]);
    assert_eq!(problems(&page), [Key::Absent(2), Key::Slow(0), Key::Slow(1)]);
    assert!(page.gateways[0].status().can_serve);
    assert!(page.history.incidents.iter().all(|incident| !incident.kind.is_of_bookings()));
}

#[test]
fn a_node_that_falls_ever_further_behind_is_one_incident() {
    let page = after(200, &[(2, Trailing)]);
    assert_eq!((problems(&page), &page.incidents[..]), (vec![Key::Lagging(2)], &[Key::Lagging(2)][..]));
}

#[test]
fn bookings_that_hang_are_failing_and_have_not_resumed_when_a_stop_ends() {
    let mut page = after(30, &[(2, Killed), (0, on_bookings(Effect::Hang)), (1, on_bookings(Effect::Hang))]);
    assert_eq!(page.status().bookings, Bookings::No);

    page.cluster.defects.extend([(0, Frozen), (1, Frozen)]);
    page.pass(12);
    page.cluster.defects.truncate(3);
    page.pass(60);
    assert_eq!((page.told(Key::Stopped).1, page.told(Key::FailingBookings)), (0, (1, 0)));
}

#[test]
fn a_node_that_is_cut_off_again_and_again_is_not_counted_on_in_between() {
    let mut page = after(0, &[]);
    for cut in 1..=6 {
        for second in 0..16 {
            page.cluster.defects = if second < 6 { vec![(2, Isolated)] } else { Vec::new() };
            page.pass(1);
            assert!(cut <= 3 || page.status().without(1).is_none(), "{second} s after cut {cut}");
        }
    }
    assert_eq!((problems(&page), page.told(Key::CutOff(2))), (vec![Key::Unstable(2)], (1, 0)));
}

#[test]
fn nodes_that_fail_only_their_health_checks_are_not_down_and_stop_nothing() {
    for effect in [Effect::Fail, Effect::Hang] {
        let page = after(60, &[0, 1, 2].map(|node| (node, Requests(Class::Checks, effect, 100))));
        let faults: Vec<Fault> = page.status().problems.iter().map(|problem| problem.fault).collect();
        assert_eq!(faults, [Fault::FailingCalls(Failing::Checks); 3], "{effect:?}");
        assert_eq!(page.status().bookings, Bookings::Yes, "{effect:?}");
        assert!(page.incidents.iter().all(|key| matches!(key, Key::FailingCalls(_))), "{:?}", page.incidents);
    }
}

/// Regression test: only a node that had once served this page could fail its calls.
#[test]
fn a_page_that_opens_while_calls_hang_does_not_count_on_that_node() {
    let mut page = after(0, &[(2, Requests(Class::Calls, Effect::Hang, 100))]);
    page.gateways.clear();
    page.reload();
    page.pass(20);
    assert_eq!(problems(&page), [Key::FailingCalls(2)]);
}

#[test]
fn a_node_that_fails_every_other_call_is_not_counted_on_also_without_a_gateway() {
    let mut page = after(0, &[(2, Requests(Class::Calls, Effect::Fail, 50))]);
    page.gateways.clear();
    page.pass(60);
    for _ in 0..120 {
        page.pass(1);
        assert_eq!(page.status().without(1), None);
    }
}

#[test]
fn a_dead_node_whose_proxy_repeats_its_last_answers_is_cut_off_and_no_link_is_blamed() {
    for node in 0..3 {
        let page = after(30, &[(node, Cached)]);
        assert!(problems(&page).contains(&Key::CutOff(node)), "{:?}", problems(&page));
        assert!(page.incidents.iter().all(|key| key.nodes() == [node]), "{:?}", page.incidents);
        assert_eq!((page.status().bookings, page.status().may_fail()), (Bookings::Yes, Some(0)));
    }
}

#[test]
fn a_node_is_unstable_from_its_third_crash_and_not_before() {
    for node in 0..3 {
        let mut page = after(0, &[]);
        for crash in 1..=3 {
            page.cluster.defects = vec![(node, Killed)];
            page.pass(12);
            page.cluster.defects.clear();
            page.pass(15);

            for status in [page.status(), page.gateways[0].status()] {
                assert_eq!(status.problem(Key::Unstable(node)).is_some(), crash == 3, "crash {crash} of node {node}");
            }
        }
    }
}

#[test]
fn a_fault_that_comes_and_goes_is_listed_once_and_told_once() {
    for (defect, kind) in [(Killed, Kind::Unstable), (Isolated, Kind::Unstable), (CutFrom(1), Kind::LinkCut)] {
        let mut page = after(0, &[]);
        for _ in 0..5 {
            page.cluster.defects = vec![(2, defect)];
            page.pass(12);
            page.cluster.defects.clear();
            page.pass(15);
        }
        page.pass(400);

        let listed: Vec<Kind> = status_record::listed(&page.history.incidents).iter().map(|one| one.kind).collect();
        let told: Vec<_> = page.alerts.iter().map(|alert| (alert.began.len(), alert.ended.len())).collect();
        assert_eq!((listed, told), (vec![kind], vec![(1, 0), (0, 1)]), "{defect:?}");
    }
}

#[test]
fn a_node_that_has_failed_some_bookings_and_serves_all_again_is_only_unstable() {
    let mut page = after(60, &[(0, Requests(Class::Bookings, Effect::Fail, 50))]);
    assert_eq!(problems(&page), [Key::FailingCalls(0)]);

    page.cluster.defects.clear();
    page.pass(45);
    assert_eq!(problems(&page), [Key::Unstable(0)]);
}

#[test]
fn bookings_that_succeed_continue_although_no_node_gives_its_report() {
    let mut page = after(0, &[]);
    page.cluster.defects.extend([0, 1, 2].map(|node| (node, Requests(Class::Reports, Effect::Fail, 100))));
    page.pass(30);
    assert_eq!(page.status().bookings, Bookings::Yes);
}

#[test]
fn without_a_gateway_failing_reports_are_a_stop_only_if_the_reads_of_the_page_fail_too() {
    for effect in [Effect::Fail, Effect::Hang, Effect::Refuse] {
        for (class, bookings, stops) in [(Class::Reports, Bookings::Unknown, 0), (Class::Calls, Bookings::No, 1)] {
            let mut page = Page::open(Cluster::new(3), 1, Timestamp::from_millis(1_000));
            for round in 0..6 {
                if round == 2 {
                    page.cluster.defects.extend([0, 1, 2].map(|node| (node, Requests(class, effect, 100))));
                }
                page.read();
                page.pass(10);
            }

            let seen = (page.status().bookings, page.told(Key::Stopped).0);
            assert_eq!(seen, (bookings, stops), "{class:?} {effect:?}");
        }
    }
}

/// Regression test: the page alerted of a stop before it had read the record again.
#[test]
fn no_stop_is_inferred_from_silent_nodes_while_a_gateway_sees_bookings_succeed() {
    for phase in 0..10 {
        let mut page = after(0, &[]);
        page.cluster.is_terse = true;
        page.gateways = vec![Gateway::start(0, &page.cluster, page.now)];
        page.reload();
        page.pass(20 + phase);

        page.cluster.defects.extend([(1, Killed), (2, Hidden)]);
        for second in 0..30 {
            page.pass(1);
            for status in [page.status(), page.gateways[0].status()] {
                assert_ne!(status.bookings, Bookings::No, "{second} s after {phase} s");
            }
        }
    }
}

/// Regression test: the incident stayed open for ten seconds, and pages alerted of it anew.
#[test]
fn a_gateway_that_has_just_started_rules_out_failing_bookings_with_the_first_success() {
    let mut page = after(0, &[]);
    page.gateways = vec![Gateway::start(0, &page.cluster, page.now)];
    page.pass(2);
    assert!(page.gateways[0].status().rules_out(Key::FailingBookings));
}

/// Returns a page that is opened after these defects have come and gone three times.
fn opened_after_relapses(defects: &[(usize, Defect)]) -> Page {
    let mut page = after(0, &[]);
    for _ in 0..3 {
        page.cluster.defects.extend(defects);
        page.pass(10);
        page.cluster.defects.clear();
        page.pass(10);
    }

    page.reload();
    page.pass(15);
    page
}

/// Regression test: after a reload, a node was "safe to stop" between two stops of bookings.
#[test]
fn a_page_that_opens_between_two_stops_spares_no_node_until_they_have_ceased_for_a_minute() {
    let mut page = opened_after_relapses(&[(0, Isolated), (1, Isolated)]);
    assert_eq!((page.status().stops_recur, page.status().without(2)), (true, None));
    assert_ne!(page.status().pace, Pace::Calm, "a calm page may never read the record again");

    page.pass(60);
    assert_eq!((page.status().stops_recur, page.status().may_fail()), (false, Some(1)));
}

#[test]
fn a_page_that_opens_between_two_cuts_of_a_link_counts_it_as_cut_until_it_has_worked_for_a_minute() {
    let mut page = opened_after_relapses(&[(1, CutFrom(2))]);
    assert_eq!((problems(&page), page.status().may_fail()), (vec![Key::Link(1, 2)], Some(0)));

    page.pass(50);
    assert_eq!((problems(&page), page.status().may_fail()), (vec![], Some(1)));
}

/// Regression test: "Everything is working. One may fail" stood for 3 s in which the nodes had reported the cut.
#[test]
fn a_link_is_not_counted_on_from_the_first_report_of_its_cut() {
    let mut page = after(0, &[(1, CutFrom(2))]);
    while page.status().network.cuts.is_empty() && page.now < Timestamp::from_millis(600_000) {
        page.pass(1);
    }

    assert_eq!((problems(&page), page.status().may_have_cut()), (vec![], true));
    assert_eq!((page.status().may_fail(), page.status().not_spare()), (Some(0), vec![0]));
}

#[test]
fn no_node_may_fail_when_the_dead_end_of_a_cut_link_returns() {
    let mut page = after(20, &[(1, CutFrom(2))]);
    page.cluster.defects.push((2, Killed));
    page.pass(20);
    page.cluster.defects.pop();

    for second in 0..20 {
        page.pass(1);
        assert_ne!(page.status().may_fail(), Some(1), "after {second} s");
    }
}

#[test]
fn a_slow_node_stays_slow_while_the_page_loses_its_requests_to_it() {
    let mut page = after(30, &[(1, Requests(Class::All, Effect::Delay(700), 100))]);
    for _ in 0..10 {
        page.losing.push(1);
        page.pass(1);
        assert!(problems(&page).contains(&Key::Slow(1)));
    }
}

#[test]
fn a_cut_that_keeps_returning_is_not_called_one_way_because_one_direction_recovers_first() {
    let mut page = after(0, &[]);
    for _ in 0..3 {
        for (defects, seconds) in [(vec![(1, CutFrom(2))], 18), (vec![(1, CannotReach(2))], 1), (vec![], 10)] {
            page.cluster.defects = defects;
            page.pass(seconds);
        }
    }
    assert_eq!(page.status().problem(Key::Link(1, 2)).map(|cut| cut.fault), Some(Fault::LinkCut { is_one_way: false }));
}

#[test]
fn failing_health_checks_do_not_explain_bookings_that_hang() {
    let mut page = after(30, &[(0, Requests(Class::Checks, Effect::Fail, 100)), (1, Hidden), (2, Hidden)]);
    page.cluster.defects.push((0, on_bookings(Effect::Hang)));
    page.pass(30);
    assert!(problems(&page).contains(&Key::FailingBookings));
}

/// Regression test: the one follower that could still forward bookings was not among those that test the leader.
#[test]
fn a_booking_refutes_the_stop_that_is_inferred_from_a_leader_which_nobody_seems_to_reach() {
    let mut page = Page::open(Cluster::new(3), 1, Timestamp::from_millis(1_000));
    page.pass(15);
    page.cluster.defects.push((0, Firewalled));
    page.pass_until(|status| status.is_stopped());
    page.hear_of_booking();
    assert_eq!(page.status().bookings, Bookings::Yes);
}

#[test]
fn a_lag_does_not_end_because_the_nodes_that_are_ahead_fall_silent() {
    let mut page = after(30, &[(2, Stuck)]);
    page.cluster.defects.extend([(0, Hidden), (1, Hidden)]);
    page.pass(20);
    assert!(problems(&page).contains(&Key::Lagging(2)));
}

#[test]
fn a_backend_without_reports_whose_checks_all_fail_has_stopped_only_when_bookings_fail_too() {
    let mut page = after(0, &[]);
    page.cluster.is_terse = true;
    page.gateways = vec![Gateway::start(0, &page.cluster, page.now)];
    page.reload();
    page.pass(20);

    for (class, bookings) in [(Class::Checks, Bookings::Yes), (Class::All, Bookings::No)] {
        page.cluster.defects = (0..3).map(|node| (node, Requests(class, Effect::Fail, 100))).collect();
        page.pass(30);

        assert_eq!([page.status().bookings, page.gateways[0].status().bookings], [bookings; 2]);
        assert!(page.status().problem(Key::Absent(0)).is_some());
        assert!(!page.gateways[0].status().can_serve, "no client changes /health");
    }
}

#[test]
fn a_node_that_is_cut_off_does_not_lag_too_although_it_claims_a_majority() {
    assert_eq!(after(40, &[(2, Cached)]).incidents, [Key::CutOff(2)]);
}

#[test]
fn a_cut_in_one_direction_is_not_over_because_the_other_end_was_restarted() {
    let mut page = after(20, &[(1, CannotReach(2))]);
    page.cluster.defects.push((2, Killed));
    page.pass(20);
    page.cluster.defects.pop();
    page.pass(20);

    assert_eq!(page.history.incidents.iter().filter(|incident| incident.kind == Kind::LinkCut).count(), 1);
}

/// Regression test: "5 of 5 nodes are healthy" stood above a list in which two were cut off.
#[test]
fn the_summary_follows_the_list_of_incidents_within_a_second() {
    let cases = [
        (vec![(2, Isolated)], Key::CutOff(2)),
        (vec![(1, CutFrom(2))], Key::Link(1, 2)),
        (vec![(1, Isolated), (2, Isolated)], Key::Stopped),
    ];
    for (defects, key) in cases {
        let mut page = after(2, &[]);
        page.cluster.defects = defects;
        assert!((0..20).any(|_| {
            page.pass(1);
            page.history.open().next().is_some()
        }));

        page.pass(1);
        assert!(problems(&page).contains(&key), "{key:?}");
    }
}

#[test]
fn a_node_that_has_failed_some_bookings_was_unstable_from_then_on_and_not_only_after_its_repair() {
    let mut page = after(60, &[(0, Requests(Class::Bookings, Effect::Fail, 50))]);
    let repaired_ms = calendar_ms(page.now);
    page.cluster.defects.clear();
    page.pass_until(|status| status.problem(Key::Unstable(0)).is_some());

    let unstable = page.history.open().find(|incident| incident.kind == Kind::Unstable).expect("an incident");
    assert!(unstable.began < repaired_ms);
}

#[test]
fn a_page_that_opens_raises_no_alert_for_a_node_that_has_failed_bookings_before() {
    let mut page = after(40, &[(0, on_bookings(Effect::Fail))]);
    page.reload();
    let gateways = std::mem::take(&mut page.gateways);
    page.pass(3);
    page.gateways = gateways;
    page.pass(20);

    assert_eq!((problems(&page), page.alerts.len()), (vec![Key::FailingCalls(0)], 0));
}

#[test]
fn a_node_stays_unstable_over_a_restart_of_the_gateway_for_as_long_as_it_goes_on_failing() {
    let mut page = after(0, &[]);
    for crash in 1..=6 {
        page.cluster.defects = vec![(2, Killed)];
        page.pass(10);
        page.cluster.defects.clear();
        page.pass(20);
        if crash == 3 {
            page.gateways[0].restart(&page.cluster, page.now);
        }
        page.pass(20);
    }
    page.pass(120);

    let listed = status_record::listed(&page.history.incidents);
    assert_eq!(Vec::from_iter(listed.iter().map(|one| (one.kind, one.is_open()))), [(Kind::Unstable, false)]);
}

/// Regression test: the node was "healthy", and its links were "cut".
#[test]
fn a_dead_node_stays_down_while_another_service_answers_at_its_address_also_when_its_peers_fall_silent() {
    for node in 0..3 {
        let mut page = after(30, &[(node, Impersonated)]);
        assert_eq!((problems(&page), page.status().bookings), (vec![Key::Absent(node)], Bookings::Yes));

        page.cluster.defects.extend((0..3).filter(|peer| *peer != node).map(|peer| (peer, Killed)));
        page.pass(30);
        for status in [page.status(), page.gateways[0].status()] {
            assert_eq!((status.answering(), status.bookings), (0, Bookings::No));
        }

        page.cluster.defects.clear();
        page.pass(60);
        assert_eq!((page.status().healthy(), page.told(Key::Absent(node))), (3, (1, 1)));
    }
}

#[test]
fn a_node_that_its_peers_have_missed_answers_again_after_a_rollback_to_a_backend_without_reports() {
    let mut page = after(30, &[(2, Impersonated)]);
    page.cluster.defects.clear();
    page.cluster.is_terse = true;
    page.pass(30);

    assert_eq!([page.status().answering(), page.gateways[0].status().answering()], [3, 3]);
}

#[test]
fn a_page_that_can_no_longer_load_the_records_judges_by_itself_which_node_is_slow() {
    let mut page = after(0, &[]);
    page.are_records_blocked = true;
    page.cluster.defects.push((1, Late));
    page.pass(30);
    assert_eq!(problems(&page), [Key::Slow(1)]);
}

/// Regression test: after a reload, "One may fail" stood for 10 s above "Node 2 is lagging, ongoing".
#[test]
fn a_page_that_opens_does_not_count_on_a_node_that_the_gateways_find_lagging() {
    let mut page = Page::open(Cluster::new(3), 1, Timestamp::from_millis(1_000));
    page.gateways = vec![Gateway::start(0, &page.cluster, page.now)];
    page.cluster.defects.push((2, Stuck));
    page.pass(40);

    page.reload();
    page.read_records();
    for second in 0..30 {
        page.pass(1);
        assert_ne!(page.status().may_fail(), Some(1), "at {second} s");
    }
}

/// Regression test: the record had neither problem for a second, so the page counted on the node and gave its all-clear.
#[test]
fn the_record_has_no_gap_when_an_unstable_node_fails_bookings_again() {
    let mut page = after(60, &[(0, Requests(Class::Bookings, Effect::Fail, 50))]);
    page.cluster.defects.clear();
    page.pass(45);
    assert_eq!(problems(&page), [Key::Unstable(0)]);

    page.cluster.defects = vec![(0, Requests(Class::Bookings, Effect::Fail, 100))];
    for second in 0..30 {
        page.pass(1);
        let mut open = page.load_history().open();
        assert!(open.any(|one| matches!(one.kind, Kind::Unstable | Kind::FailingCalls)), "at {second} s");
    }
    assert_eq!(problems(&page), [Key::FailingCalls(0)]);
}
