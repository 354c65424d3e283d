//! Travellers who have to load the seats before they can book. They use the second of two gateways, and the page the first.

use failover::Timestamp;
use monitor::{Bookings, FailsAt, Fault, Key, Read, Remainder, Remedy};
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use status_record::Kind;

use crate::cluster::Defect::{self, *};
use crate::cluster::{Class, Cluster, Effect};
use crate::gateway::{Gateway, calendar_ms, origin};
use crate::page::{Page, SECOND};
use crate::rules::after;

/// The page shows within this many seconds that nobody gets the seats, and the record dates that within the second figure.
const SHOWS_WITHIN: u64 = 30;
const INEXACT_BY: u64 = 7;

const BLIND: [Option<Defect>; 3] = [Some(HiddenFrom(1)); 3];
const FAILING: Defect = Requests(Class::Seats, Effect::Fail, 100);

fn night_with(defects: &[Option<Defect>]) -> Page {
    let mut page = after(0, &[]);
    page.is_night = true;
    page.gateways.push(Gateway::start(1, &page.cluster, page.now));
    page.pass(20);
    page.cluster.defects = defects.iter().enumerate().filter_map(|(node, defect)| Some((node, (*defect)?))).collect();
    page
}

/// Asks one node after the other for the seats, each through the `gateway` for it. Returns whether any serves them.
fn load_seats(page: &mut Page, traveller: u64, gateway: impl Fn(usize) -> usize) -> bool {
    let mut began = page.now;
    page.cluster.nodes().any(|node| {
        let effect = page.gateways[gateway(node)].read(&page.cluster, node, Read::Seats, traveller, began);
        // A page does not wait for a silent node before it asks the next.
        began = began + effect.took().min(SECOND / 4);
        matches!(effect, Effect::Delay(_))
    })
}

/// Lets a second pass in which a traveller wants the seats, and books nothing. Returns whether they have got them.
fn visit(page: &mut Page, traveller: u64, goes_around: bool) -> bool {
    let is_served = load_seats(page, traveller, |_| 1) || (goes_around && load_seats(page, traveller, |_| 0));
    page.pass(1);
    is_served
}

/// Returns the seconds since `began_ms` in which each stop or failure of bookings has begun and ended.
fn listed(page: &mut Page, began_ms: u64) -> Vec<(u64, u64)> {
    let second = |ms: u64| ms.saturating_sub(began_ms) / 1_000;
    let of_bookings = page.load_history().incidents.iter().filter(|one| one.kind.is_of_bookings());
    of_bookings.map(|one| (second(one.began), second(one.span().end))).collect()
}

fn defects() -> impl Strategy<Value = Vec<Option<Defect>>> {
    let of_node = [None, Some(FAILING), Some(Requests(Class::Seats, Effect::Hang, 100)), Some(HiddenFrom(1))];
    prop_oneof![1 => Just(BLIND.to_vec()), 3 => prop::collection::vec(prop::sample::select(of_node.to_vec()), 3)]
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 200, rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn nobody_can_book_for_just_as_long_as_nobody_gets_the_seats(
        defects in defects(),
        goes_around: bool,
        is_deaf: bool,
        are_departures_served: bool,
        lasts in 35..70_u64,
    ) {
        let mut page = night_with(&defects);
        // Only the outage of a gateway makes the others record their reads.
        page.gateways[1].is_deaf = is_deaf && defects == BLIND;
        let began_ms = calendar_ms(page.now);

        let mut is_served = true;
        for second in 0..lasts {
            if are_departures_served {
                page.gateways[0].read(&page.cluster, 0, Read::Departures, second, page.now);
            }
            is_served = visit(&mut page, second, goes_around);
            let is_said = page.status().bookings == Bookings::No;
            prop_assert!(is_said != is_served || (!is_said && second < SHOWS_WITHIN), "at {second} s");
        }

        page.cluster.defects.clear();
        for second in lasts..lasts + 20 {
            visit(&mut page, second, goes_around);
        }
        prop_assert_ne!(page.status().bookings, Bookings::No);

        let listed = listed(&mut page, began_ms);
        let is_whole = matches!(listed[..], [(began, ended)] if began <= INEXACT_BY && ended.abs_diff(lasts) <= INEXACT_BY);
        prop_assert!(if is_served { listed.is_empty() } else { is_whole }, "{listed:?}");
    }
}

#[test]
fn the_page_says_whether_the_seats_fail_at_the_nodes_or_at_the_gateway_of_the_travellers() {
    for (defects, at, gateway) in
        [([Some(FAILING); 3], FailsAt::Read(Read::Seats), None), (BLIND, FailsAt::Gateway, Some(origin(1)))]
    {
        let mut page = night_with(&defects);
        for second in 0..SHOWS_WITHIN {
            visit(&mut page, second, false);
        }

        let fault = page.status().problem(Key::FailingBookings).map(|problem| problem.fault);
        assert_eq!(fault, Some(Fault::FailingBookings { attempts: 0, at }));
        let open: Vec<_> = page.history.open_failures().map(|one| (one.failing_read(), one.gateway.clone())).collect();
        assert_eq!(open, [(Some(Read::Seats), gateway)]);
    }
}

#[test]
fn one_kiosk_that_keeps_asking_for_the_same_seats_raises_no_alarm() {
    for defects in [[Some(FAILING); 3], BLIND] {
        let mut page = night_with(&defects);
        for _ in 0..60 {
            visit(&mut page, 0, false);
        }
        assert_eq!(listed(&mut page, 0), []);
    }
}

#[test]
fn seats_that_do_not_load_are_no_outage_while_those_who_have_them_go_on_booking() {
    for defects in [[Some(FAILING); 3], BLIND] {
        let mut page = night_with(&defects);
        for second in 0..60 {
            if second % 10 == 0 {
                page.gateways[0].book(&page.cluster, 0, page.now);
            }
            visit(&mut page, second, false);
        }
        assert_eq!(listed(&mut page, 0), []);
    }
}

#[test]
fn the_reads_that_fail_in_a_stop_of_the_cluster_are_no_problem_of_their_own_and_do_not_outlast_it() {
    let mut page = night_with(&[Some(Killed); 3]);
    for second in 0..40 {
        visit(&mut page, second, true);
    }
    page.cluster.defects.clear();
    page.pass(40);

    assert_eq!((listed(&mut page, 0).len(), page.status().bookings), (1, Bookings::Yes));
}

/// Regression test: the list said only "no booking attempt failed" of a stop that had turned every traveller away.
#[test]
fn a_stop_in_which_nobody_has_got_as_far_as_a_booking_names_the_read_that_has_failed() {
    let mut page = night_with(&[Some(Killed); 3]);
    for second in 0..40 {
        visit(&mut page, second, true);
    }

    let stops = page.load_history().incidents.iter().filter(|one| one.kind.is_of_bookings());
    let stops = Vec::from_iter(stops.map(|stop| (stop.lost_attempts(), stop.failing_read())));
    assert_eq!(stops, [(Some(0), Some(Read::Seats))]);
}

/// Regression test: the reads that a blind gateway had failed long before were held against a stop in which nobody came.
#[test]
fn a_stop_does_not_name_the_reads_that_have_failed_at_another_time() {
    let mut page = night_with(&BLIND);
    for second in 0..25 {
        visit(&mut page, second, true);
    }
    page.pass(20);
    page.cluster.defects.extend([(1, Killed), (2, Killed)]);
    page.pass(20);

    let stops = page.load_history().open().filter(|one| one.kind == Kind::Stopped);
    assert_eq!(Vec::from_iter(stops.map(|stop| (stop.gateway.clone(), stop.failing_read()))), [(None, None)]);
}

/// Returns a page whose travellers have got no seats for 40 s.
fn shut_out() -> Page {
    let mut page = night_with(&[Some(FAILING); 3]);
    for second in 0..40 {
        visit(&mut page, second, false);
    }
    page
}

#[test]
fn the_nodes_that_fail_the_seats_are_the_only_line_of_advice() {
    let advice = shut_out().status().advice.clone();
    assert_eq!(
        Vec::from_iter(advice.into_iter().map(|line| (line.remedy, line.nodes))),
        [(Remedy::ReadLog, vec![0, 1, 2])]
    );
}

#[test]
fn seats_that_do_not_load_stay_one_outage_over_a_restart_of_the_gateway_a_short_stop_and_the_return_of_a_node() {
    let mut page = shut_out();
    page.gateways[1].restart(&page.cluster, page.now);

    for second in 40..150 {
        match second {
            60 => page.cluster.defects.extend([(0, Killed), (1, Killed)]),
            66 => page.cluster.defects.truncate(4),
            130 => page.cluster.defects.truncate(3),
            _ => {}
        }
        visit(&mut page, second, false);
        assert!(page.gateways[1].status().problem(Key::FailingBookings).is_some(), "at {second} s");
    }
    assert_eq!(page.load_history().incidents.iter().filter(|one| one.kind == Kind::FailingBookings).count(), 1);
}

#[test]
fn seats_that_do_not_load_cease_to_count_a_minute_after_the_last_traveller_and_are_listed_until_that_one() {
    let mut page = shut_out();
    let began_ms = calendar_ms(page.now) - 40_000;
    page.pass(70);

    assert_ne!(page.status().bookings, Bookings::No);
    assert_eq!(listed(&mut page, began_ms), [(0, 39)]);
}

#[test]
fn many_pages_that_fail_at_a_blind_gateway_at_once_before_they_go_around_it_do_not_make_the_quiet_time_a_stop() {
    let mut page = night_with(&BLIND);
    page.pass(40);
    for traveller in 0..10 {
        load_seats(&mut page, traveller, |_| 1);
    }
    page.pass(1);
    visit(&mut page, 0, true);
    page.pass(20);

    assert_eq!(listed(&mut page, 0), []);
}

/// Regression test: no gateway saw all nodes fail.
#[test]
fn travellers_who_ask_each_node_through_another_gateway_are_turned_away_too() {
    let mut page = night_with(&[Some(FAILING); 3]);
    for second in 0..SHOWS_WITHIN {
        load_seats(&mut page, second, |node| node % 2);
        page.pass(1);
    }
    assert_eq!(page.status().bookings, Bookings::No);
}

#[test]
fn an_outage_of_the_seats_keeps_its_beginning_when_the_departures_fail_too() {
    let mut page = night_with(&[Some(FAILING); 3]);
    let began_ms = calendar_ms(page.now);
    for second in 0..70 {
        if second == 40 {
            page.cluster
                .defects
                .extend(page.cluster.nodes().map(|node| (node, Requests(Class::Departures, Effect::Fail, 100))));
        }
        for node in page.cluster.nodes() {
            page.gateways[1].read(&page.cluster, node, Read::Departures, second, page.now);
        }
        visit(&mut page, second, false);
    }

    let history = page.load_history();
    let open: Vec<_> =
        history.open_failures().map(|one| ((one.began - began_ms) / 1_000, one.failing_read())).collect();
    assert_eq!(open, [(0, Some(Read::Departures))]);
}

/// Regression test: no node was without another problem, so none counted.
#[test]
fn seats_that_fail_at_nodes_which_all_fail_their_checks_too_are_an_outage() {
    let mut page = night_with(&[Some(Requests(Class::Checks, Effect::Fail, 100)); 3]);
    page.pass(40);
    page.cluster.defects.extend(page.cluster.nodes().map(|node| (node, FAILING)));
    let began_ms = calendar_ms(page.now);
    for second in 0..100 {
        visit(&mut page, second, false);
    }

    let history = page.load_history();
    let open = history.open_failures().map(|one| (one.began.saturating_sub(began_ms) / 1_000, one.failing_read()));
    assert_eq!(Vec::from_iter(open), [(0, Some(Read::Seats))]);
}

/// Regression test: "Interruptions keep recurring", and all nodes were unstable, in one unbroken outage.
#[test]
fn the_pauses_of_the_gateway_that_sees_the_seats_fail_are_no_relapses() {
    let mut page = shut_out();
    for second in 40..100 {
        page.unread_gateway = (second % 15 < 7 && second < 90).then_some(1);
        visit(&mut page, second, false);
    }

    let is_any_unstable = page.status().problems.iter().any(|problem| matches!(problem.key, Key::Unstable(_)));
    assert_eq!((page.status().bookings, page.status().stops_recur, is_any_unstable), (Bookings::No, false, false));
}

/// Regression test: "One may fail", and its death ended all bookings.
#[test]
fn the_only_node_that_the_gateway_of_the_travellers_reaches_is_no_spare_until_it_reaches_another() {
    let mut page = night_with(&[Some(HiddenFrom(1)), Some(HiddenFrom(1)), None]);
    page.pass(30);
    assert_eq!(page.status().may_fail(), Some(1), "nobody uses that gateway");

    for second in 0..15 {
        visit(&mut page, second, false);
    }
    assert_eq!((page.status().may_fail(), page.status().bottleneck()), (Some(0), vec![2]));
    assert_eq!(page.status().remainder(2), Some(Remainder::TravellersUnserved));

    page.gateways[1].restart(&page.cluster, page.now);
    for _ in 0..20 {
        page.pass(1);
        assert_eq!(page.status().may_fail(), Some(0), "after a restart of that gateway");
    }

    page.cluster.defects.pop();
    page.pass(5);
    assert_eq!(page.status().may_fail(), Some(1));
}

/// Regression test: the node became "safe to stop" while that gateway was restarting.
#[test]
fn what_the_travellers_of_a_gateway_need_outlasts_its_record_by_ten_minutes() {
    let mut page = night_with(&[Some(HiddenFrom(1)), Some(HiddenFrom(1)), None]);
    for second in 0..30 {
        visit(&mut page, second, false);
    }

    page.gateways[1].is_running = false;
    let is_spare = [590, 20].map(|seconds| {
        page.pass(seconds);
        page.status().without(2).is_some()
    });
    assert_eq!(is_spare, [false, true]);
}

/// Regression test: "2 may fail" while that gateway reached two of five nodes, one of which failed bookings.
#[test]
fn fewer_nodes_may_fail_than_take_the_bookings_of_the_gateway_that_travellers_use() {
    let failing = Requests(Class::Bookings, Effect::Fail, 100);
    for (size, hidden, failing_nodes, may_fail) in
        [(5, 2, 0, 2), (5, 3, 0, 1), (5, 4, 0, 0), (5, 3, 1, 0), (5, 2, 1, 1), (7, 4, 0, 2), (7, 4, 1, 1), (4, 3, 0, 0)]
    {
        let mut page = Page::open(Cluster::new(size), 0, Timestamp::from_millis(1_000));
        page.is_night = true;
        page.gateways = (0..2).map(|number| Gateway::start(number, &page.cluster, page.now)).collect();
        page.pass(20);

        page.cluster.defects.extend((0..hidden).map(|node| (node, HiddenFrom(1))));
        page.cluster.defects.extend((hidden..hidden + failing_nodes).map(|node| (node, failing)));
        for _ in 0..40 {
            page.gateways[1].book(&page.cluster, 0, page.now);
            page.pass(1);
        }
        assert_eq!(page.status().may_fail(), Some(may_fail), "{hidden} of {size} hidden, {failing_nodes} failing");
    }
}

/// Regression test: "One may fail", because a node with a problem was not taken for one that travellers need.
#[test]
fn a_gateway_relies_on_the_node_that_serves_its_travellers_even_if_that_has_a_problem_too() {
    let mut page =
        night_with(&[Some(HiddenFrom(1)), Some(HiddenFrom(1)), Some(Requests(Class::Checks, Effect::Fail, 50))]);
    for second in 0..40 {
        visit(&mut page, second, false);
        assert!(second < 15 || page.gateways[1].status().is_last_resort(2), "at {second} s");
    }
}

#[test]
fn the_only_node_of_a_gateway_stays_needed_when_it_is_taken_out_of_service_unless_the_others_have_returned() {
    for is_repaired in [false, true] {
        let mut page = night_with(&[Some(HiddenFrom(1)), Some(HiddenFrom(1)), None]);
        for second in 0..20 {
            visit(&mut page, second, false);
        }

        if is_repaired {
            page.cluster.defects.clear();
            page.gateways[1].restart(&page.cluster, page.now);
        }
        page.pass(20);
        page.gateways[1].out_of_service = vec![2];
        page.pass(5);
        assert_eq!(page.gateways[1].status().is_last_resort(2), !is_repaired);
    }
}

#[test]
fn a_gateway_does_not_count_on_a_node_that_cannot_pass_bookings_on_to_the_leader() {
    let mut page = night_with(&[None, Some(CutFrom(0)), Some(HiddenFrom(1))]);
    for second in 0..20 {
        visit(&mut page, second, false);
    }
    assert!(page.gateways[1].status().is_last_resort(0));
}
