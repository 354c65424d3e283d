//! What follows from several gateways that see different things.

use std::collections::BTreeSet;

use failover::{FailureReason, HealthReport, Timestamp};
use monitor::{Experience, FailsAt, Failures, Key, Observation, Remedy};
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use status_record::{Incident, Kind};

use crate::cluster::Defect::*;
use crate::cluster::{Class, Cluster, Effect};
use crate::gateway::{Gateway, calendar_ms, keys, origin};
use crate::observer::{Observer, REFUSED};
use crate::page::Page;
use crate::rules::{after, on_bookings, problems};

/// The record dates a stop within this many seconds, and lists one that is this much longer than the least.
const INEXACT_BY: u64 = 3;
const SHORTEST_STOP: u64 = 12;

/// Returns a page whose travellers use the first of two gateways, which has just lost its way to the nodes.
fn with_blind_gateway(is_deaf: bool) -> Page {
    let mut page = after(0, &[]);
    page.gateways = (0..2).map(|number| Gateway::start(number, &page.cluster, page.now)).collect();
    page.pass(20);
    page.cluster.defects = page.cluster.nodes().map(|node| (node, HiddenFrom(0))).collect();
    page.gateways[0].is_deaf = is_deaf;
    page
}

/// Holds the history against the seconds in which somebody has `booked` at the second gateway, until the first sees again.
fn check_stops(is_deaf: bool, booked: &BTreeSet<u64>, lasts: u64) -> Result<(), TestCaseError> {
    let mut page = with_blind_gateway(is_deaf);
    let began_ms = calendar_ms(page.now);
    let ends: BTreeSet<u64> = booked.range(..lasts).copied().chain([0, lasts]).collect();

    for now in 0..lasts + 20 {
        if now == lasts {
            page.cluster.defects.clear();
        }
        if now < lasts && booked.contains(&now) {
            page.gateways[1].book(&page.cluster, 0, page.now);
        }
        page.pass(1);

        let history = page.load_history();
        for second in 0..now.min(lasts) {
            let (Some(from), Some(to)) = (ends.range(..=second).next_back(), ends.range(second + 1..).next()) else {
                continue;
            };
            let (to, at_ms) = (now.min(*to), began_ms + second * 1_000);
            let is_listed =
                history.incidents.iter().any(|one| one.kind.is_of_bookings() && one.span().contains(&at_ms));
            if to - from >= SHORTEST_STOP + 2 * INEXACT_BY && (from + INEXACT_BY..to - INEXACT_BY).contains(&second) {
                prop_assert!(is_listed, "second {second} is missing at {now} s");
            }
            if to - from + INEXACT_BY < SHORTEST_STOP && (INEXACT_BY..lasts - INEXACT_BY).contains(&second) {
                prop_assert!(!is_listed, "second {second} is invented at {now} s");
            }
        }
    }
    Ok(())
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 100, rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn a_stop_at_the_gateway_of_the_travellers_is_listed_at_every_second_for_the_times_in_which_nobody_booked_elsewhere(
        is_deaf: bool,
        booked in prop::collection::btree_set(0..90_u64, 0..8),
        lasts in 10..90_u64,
    ) {
        check_stops(is_deaf, &booked, lasts)?;
    }
}

/// Regression test: one booking from the office gave an all-clear, and the advice was to read the logs of the nodes.
#[test]
fn a_stop_goes_on_after_one_booking_at_a_gateway_that_is_not_heard_and_names_the_gateway_of_the_travellers() {
    let mut travellers = with_blind_gateway(true);
    travellers.pass(25);
    travellers.gateways[1].book(&travellers.cluster, 0, travellers.now);
    travellers.pass(20);

    let history = travellers.load_history().clone();
    let stops = history.incidents.iter().filter(|one| one.kind == Kind::Stopped);
    let stops: Vec<_> = stops.map(|stop| (stop.is_open(), stop.gateway.clone(), stop.subject.len())).collect();
    assert_eq!(stops, [(false, Some(origin(0)), 0), (true, Some(origin(0)), 0)]);

    let mut page = after(30, &[]);
    page.gateways.clear();
    page.hear(history.observations(&keys(&page.cluster), None, calendar_ms(travellers.now), page.now));
    assert_eq!((problems(&page), page.status().advice[0].remedy), (vec![Key::FailingBookings], Remedy::RepairLink));
}

/// Regression test: it was listed as two, and counted towards "Interruptions keep recurring".
#[test]
fn a_stop_at_one_gateway_goes_on_over_its_restart_unless_somebody_has_booked_meanwhile() {
    for (has_booked, stops) in [(false, 1), (true, 2)] {
        let mut page = with_blind_gateway(false);
        page.pass(30);
        (page.gateways[0].is_running, page.is_night) = (false, true);
        page.pass(5);
        if has_booked {
            page.gateways[1].book(&page.cluster, 0, page.now);
        }
        page.pass(5);
        page.gateways[0].restart(&page.cluster, page.now);
        page.is_night = false;
        page.pass(30);

        assert_eq!(page.load_history().incidents.iter().filter(|one| one.kind == Kind::Stopped).count(), stops);
    }
}

#[test]
fn a_node_in_maintenance_is_not_to_be_started_for_a_stop_at_one_gateway() {
    for (at, remedies) in
        [(FailsAt::Gateway, vec![Remedy::RepairLink]), (FailsAt::Booking, vec![Remedy::ReadLog, Remedy::Start])]
    {
        let mut page = after(0, &[(2, Killed)]);
        page.gateways.clear();
        page.set_maintenance(2, true);
        page.pass(30);

        let failures = Some(Failures { since: page.now, attempts: 20, at });
        page.hear(vec![Observation::Bookings(Experience { failures, ..Experience::default() })]);
        assert_eq!(Vec::from_iter(page.status().advice.iter().map(|advice| advice.remedy)), remedies);
    }
}

/// Regression test: between the stops, the advice was to read the logs of the nodes.
#[test]
fn the_advice_stays_with_the_gateway_between_its_recurring_stops() {
    let mut travellers = with_blind_gateway(false);
    let blindness = travellers.cluster.defects.clone();
    for _ in 0..3 {
        travellers.cluster.defects.clone_from(&blindness);
        travellers.pass(20);
        travellers.cluster.defects.clear();
        travellers.pass(10);
    }

    let mut page = after(30, &[]);
    page.gateways.clear();
    let (keys, now_ms) = (keys(&page.cluster), calendar_ms(travellers.now));
    page.hear(travellers.load_history().observations(&keys, Some(now_ms), now_ms, page.now));
    assert_eq!((page.status().stops_recur, page.status().advice[0].remedy), (true, Remedy::RepairLink));
}

/// Regression test: "Bookings stopped, ongoing" stood beside "Last booking: 2 s ago".
#[test]
fn a_page_that_reaches_only_a_blind_gateway_lists_no_stop_while_people_book_at_another_and_blames_that_gateway() {
    let mut page = with_blind_gateway(false);
    page.is_night = true;
    let stop = Incident::new(Kind::Stopped, keys(&page.cluster), calendar_ms(page.now));
    page.unread_gateway = Some(1);
    for _ in 0..20 {
        page.gateways[1].book(&page.cluster, 0, page.now);
        page.pass(1);
    }

    assert_eq!(page.history.with_browser(&[stop]).open().filter(|one| one.kind == Kind::Stopped).count(), 0);
    assert_eq!(page.status().advice[0].remedy, Remedy::RepairLink);
}

/// Regression test: no gateway saw both the failure and the success of a booking, and the page said that all was well.
#[test]
fn a_node_is_blamed_for_bookings_that_another_has_taken_through_another_gateway() {
    let mut page = Page::open(Cluster::new(3), 1, Timestamp::from_millis(1_000));
    page.gateways = (0..3).map(|number| Gateway::start(number, &page.cluster, page.now)).collect();
    page.is_spread = true;
    page.pass(20);
    page.cluster.defects.push((0, Requests(Class::Bookings, Effect::Fail, 50)));
    page.pass(45);

    assert_eq!(problems(&page), [Key::FailingCalls(0)]);
}

/// Regression test: a machine had lost its private network for an hour, and the list had no incident.
#[test]
fn a_node_that_only_the_gateway_on_its_side_of_a_partition_reaches_is_recorded_as_cut_off() {
    let mut page = Page::open(Cluster::new(3), 1, Timestamp::from_millis(1_000));
    page.gateways = (0..2).map(|number| Gateway::start(number, &page.cluster, page.now)).collect();
    page.pass(20);
    let parted_ms = calendar_ms(page.now);
    page.cluster.defects = vec![(2, Isolated), (2, HiddenFrom(0)), (0, HiddenFrom(1)), (1, HiddenFrom(1))];
    page.pass(30);

    let open: Vec<_> = page.history.open().map(|one| (one.kind, one.began.abs_diff(parted_ms) <= 3_000)).collect();
    assert_eq!(open, [(Kind::CutOff, true)]);
    assert_eq!(page.gateways[0].status().advice.len(), 1);
}

/// Returns a page with two gateways, of which the first has seen node 0 fail bookings, and the other has adopted that verdict.
fn with_adopted_verdict() -> Page {
    let mut page = after(0, &[]);
    page.gateways.push(Gateway::start(1, &page.cluster, page.now));
    page.cluster.defects.push((0, on_bookings(Effect::Fail)));
    page.pass(40);
    assert!(page.gateways[1].status().problem(Key::FailingCalls(0)).is_some());
    page
}

/// Regression test: the node "failed bookings" for ten minutes, while it took all of them.
#[test]
fn a_verdict_ends_with_that_of_its_witness_although_a_gateway_that_has_adopted_it_does_not_hear_that() {
    let mut page = with_adopted_verdict();
    page.gateways[1].is_deaf = true;
    page.pass(20);
    assert_eq!(problems(&page), [Key::FailingCalls(0)]);

    page.cluster.defects.clear();
    page.pass(50);
    assert_eq!(problems(&page), []);
}

/// Regression test: the minute in which a node earned its trust back was listed as an outage, and lowered its availability.
#[test]
fn a_node_is_listed_as_failing_bookings_until_its_repair_and_not_until_it_is_trusted_again() {
    let mut page = with_adopted_verdict();
    page.cluster.defects.clear();
    let repaired_ms = calendar_ms(page.now);
    page.pass(90);

    let failures = page.load_history().incidents.iter().filter(|one| one.kind == Kind::FailingCalls);
    let late_by = Vec::from_iter(failures.map(|one| one.span().end.abs_diff(repaired_ms) / 1_000));
    assert!(matches!(late_by[..], [0..=INEXACT_BY]), "{late_by:?}");
}

#[test]
fn a_node_that_fails_bookings_before_and_after_a_pause_has_one_incident_for_that() {
    let mut page = with_adopted_verdict();
    page.cluster.defects.push((0, Frozen));
    page.pass(20);
    page.cluster.defects.pop();
    page.pass(20);

    let failures = page.load_history().incidents.iter().filter(|one| one.kind == Kind::FailingCalls);
    assert_eq!(Vec::from_iter(failures.map(Incident::is_open)), [true]);
}

/// Regression test: a gateway came back from its upgrade with the blame of a node that had been repaired meanwhile.
#[test]
fn a_gateway_that_restarts_does_not_bring_back_a_verdict_that_it_had_only_adopted() {
    let mut page = with_adopted_verdict();
    page.gateways[1].is_running = false;
    page.cluster.defects.clear();
    page.pass(50);

    page.gateways.iter_mut().for_each(|gateway| gateway.restart(&page.cluster, page.now));
    page.pass(5);
    assert_eq!(page.gateways[1].status().problems, []);
}

/// Returns a page with two gateways, 4 s after two nodes without reports have died at night, and the time just before that.
fn after_loss_of_terse_majority() -> (Page, Timestamp) {
    let mut page = after(0, &[]);
    (page.cluster.is_terse, page.is_night) = (true, true);
    page.gateways = (0..2).map(|number| Gateway::start(number, &page.cluster, page.now)).collect();
    page.pass(20);
    let before = page.now;
    page.cluster.defects.extend([(1, Killed), (2, Killed)]);
    page.pass(4);
    (page, before)
}

/// Regression test: "Bookings have resumed" with one node of three, because a confirmation had been held up.
#[test]
fn a_booking_disproves_a_stop_at_any_gateway_only_if_it_was_sent_after_the_loss_of_the_nodes() {
    for (is_sent_before, is_stopped) in [(true, true), (false, false)] {
        let (mut page, before) = after_loss_of_terse_majority();
        page.gateways[0].confirm(if is_sent_before { before } else { page.now }, page.now);
        page.pass(15);

        let all = [page.gateways[0].status(), page.gateways[1].status(), page.status()];
        assert_eq!(all.map(|status| status.is_stopped()), [is_stopped; 3]);
    }
}

#[test]
fn a_confirmation_that_was_held_up_disproves_no_stop_after_the_restart_of_its_gateway_either() {
    let (mut page, before) = after_loss_of_terse_majority();
    page.gateways[0].confirm(before, page.now);
    page.pass(5);

    page.gateways[0].restart(&page.cluster, page.now);
    page.pass(10);
    assert!(page.gateways[1].status().is_stopped());
}

/// Regression test: "Bookings continue" came between the doubt and the alarm.
#[test]
fn a_gateway_doubts_bookings_until_its_record_says_that_they_are_failing() {
    let mut page = after(0, &[0, 1, 2].map(|node| (node, on_bookings(Effect::Fail))));
    let mut doubts = Vec::new();
    for _ in 0..30 {
        page.pass(1);
        let status = page.gateways[0].status();
        let is_recorded = status.problem(Key::FailingBookings).is_some_and(|problem| problem.is_confirmed);
        doubts.push(status.unserved.by_nodes || is_recorded);
    }
    doubts.dedup();
    assert_eq!(doubts, [false, true]);
}

/// Regression test: the list said that the node "was cut off" for as long as bookings were stopped.
#[test]
fn a_node_that_only_another_gateway_reaches_stays_cut_off_when_the_majority_is_lost() {
    let mut page = after(0, &[]);
    page.gateways.push(Gateway::start(1, &page.cluster, page.now));
    page.pass(20);
    page.cluster.defects.extend([(2, Isolated), (2, HiddenFrom(0)), (0, HiddenFrom(1)), (1, HiddenFrom(1))]);
    page.pass(30);

    page.cluster.defects.push((1, Killed));
    page.pass(30);
    assert!(page.status().is_stopped() && page.history.open().any(|one| one.kind == Kind::CutOff));

    page.cluster.defects.clear();
    page.pass(30);
    assert_eq!(page.history.open().count(), 0);
}

/// Regression test: a gateway that started with wrong addresses advised to start three running nodes, for as long as people booked.
#[test]
fn a_gateway_that_has_never_reached_a_node_finds_its_stop_although_people_book_at_another() {
    let mut observer = Observer::start();
    observer.nodes.iter_mut().for_each(|node| node.failure = REFUSED);
    for _ in 0..10 {
        observer.hear_of_booking();
        observer.pass(1);
    }

    assert!(observer.status().is_stopped());
    assert_eq!(observer.remedies(), [(Remedy::Unknown, vec![])]);
}

/// Regression test: the last booking before the death of two nodes refuted their stop for 15 s.
#[test]
fn a_booking_that_has_outranked_failing_checks_does_not_outrank_the_death_of_those_nodes() {
    for (afterwards, is_stopped) in [(REFUSED, true), (Some(FailureReason::Status(503)), false)] {
        let mut observer = Observer::start();
        observer.nodes.iter_mut().for_each(|node| node.health = HealthReport::default());
        observer.pass(20);
        observer.nodes.iter_mut().for_each(|node| node.failure = Some(FailureReason::Status(500)));
        for _ in 0..20 {
            observer.pass(1);
            observer.hear_of_booking();
        }
        assert!(!observer.status().is_stopped());

        observer.nodes[1..].iter_mut().for_each(|node| node.failure = afterwards);
        observer.pass(4);
        assert_eq!(observer.status().is_stopped(), is_stopped);
    }
}

#[test]
fn a_gateway_is_in_the_minority_for_as_long_as_nothing_shows_that_the_nodes_which_it_misses_run() {
    let hidden = [(0, HiddenFrom(1)), (2, HiddenFrom(1))];
    for (defects, goes_on) in [(&[(1, UnpluggedWith(1))][..], true), (&hidden, false)] {
        let mut page = after(0, &[]);
        page.gateways = (0..2).map(|number| Gateway::start(number, &page.cluster, page.now)).collect();
        page.pass(20);
        page.cluster.defects = defects.to_vec();
        page.pass(20);

        let minorities_at = |gateway: usize| -> Vec<_> {
            let record = page.gateways[gateway].publish(&keys(&page.cluster));
            let minorities = record.ended.into_iter().chain(record.open).filter(|entry| entry.kind == Kind::Minority);
            minorities.map(|entry| (entry.nodes, entry.ended.is_none())).collect()
        };
        assert_eq!([0, 1].map(minorities_at), [vec![], vec![(vec![0, 2], goes_on)]], "{defects:?}");
    }
}
