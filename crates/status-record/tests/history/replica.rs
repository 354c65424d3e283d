//! What a browser makes of the pages of one record.

use super::*;

#[test]
fn the_end_of_a_doubt_does_not_show_from_when_on_a_page_is_complete() {
    let latest = Page { first: 9, has_earlier: true, ..page(&[(Doubt, 10, 20), (Down, 300, 330)], 0) };
    assert_eq!(history(&[&of_page(latest)]).complete_from, 330_000);
}

/// Regression test: nodes "had failed the last bookings" for ten minutes in which they took all.
#[test]
fn a_suspicion_counts_only_while_its_gateway_answers() {
    let mut replica = of_page(Page { suspected: [2].into(), ..page(&[(Watched, 1, NOW)], 0) });
    assert_eq!(Vec::from_iter(history(&[&replica]).suspected), ["c"]);

    replica.lose();
    assert_eq!(history(&[&replica]).suspected.len(), 0);
}

#[test]
fn pages_are_joined_unless_they_leave_a_hole_or_are_of_another_edition() {
    let all: Vec<Fact> = (1..10).map(|step| (Down, step * 10, step * 10 + 5)).collect();
    let part = |from: usize, to: usize| Page { first: from as u64, has_earlier: from > 0, ..page(&all[from..to], 0) };
    let mut replica = Replica::default();
    load(&mut replica, part(3, 5), NOW, 0);
    load(&mut replica, part(4, 6), NOW, 0);
    assert_eq!(history(&[&replica]).complete_from, 45_000);

    assert!(!replica.take_earlier(Page { edition: 1, ..part(0, 3) }) && replica.take_earlier(part(0, 3)));
    assert_eq!(*replica.page(), part(0, 6));
    load(&mut replica, part(7, 9), NOW, 0);
    assert_eq!(*replica.page(), part(7, 9));
}

#[test]
fn a_stop_that_is_not_on_the_latest_page_is_known_and_is_counted_once_when_its_page_arrives() {
    let earlier = page(&[(Stopped, 100, 137)], 0);
    let latest = page(&[(Watched, 1, NOW), (Down, 500, 510)], 0);
    let mut replica = Replica::default();
    load(&mut replica, Page { first: 1, has_earlier: true, notable: earlier.ended.clone(), ..latest }, NOW, 0);
    assert_eq!(facts(&[&replica])[0], (Stopped, 100, 137));
    replica.take_earlier(earlier);
    assert_eq!(history(&[&replica]).incidents[0].failed_attempts, 5);
}

/// Regression test: the page said "Last booking: just now" for as long as the cache answered.
#[test]
fn a_record_whose_clock_stands_still_is_lost_until_it_moves() {
    let mut replica = gateway(&[(Watched, 1, NOW)]);
    let mut is_lost_at = |clock: u64, at: u64| {
        replica.take_latest(replica.page().clone(), clock * 1_000, at * 1_000..=at * 1_000);
        replica.is_lost()
    };
    assert_eq!([is_lost_at(NOW, NOW), is_lost_at(NOW, NOW + 10), is_lost_at(NOW + 20, NOW + 20)], [false, true, false]);
}

#[test]
fn a_booking_in_the_future_is_not_the_last_one() {
    let booked = |at: u64| of_page(Page { last_booking: Some(at * 1_000), ..Page::default() }).last_booking();
    assert_eq!([NOW - 5, NOW + 3_600].map(booked), [Some(995_000), None]);
}

/// Regression test: "Bookings stopped" stood while people booked at a gateway that only the page did not reach.
#[test]
fn a_gateway_passes_on_the_last_booking_of_the_others_unless_it_lists_other_nodes() {
    let heard = |at: Option<u64>| {
        let last_booking_anywhere = at.map(|at| at * 1_000);
        of_page(Page { last_booking: Some(900_000), last_booking_anywhere, ..Page::default() })
    };

    let times = [Some(990), Some(NOW + 3_600), None].map(|at| heard(at).last_booking_anywhere());
    assert_eq!(times, [990_000, 900_000, 900_000].map(Some));
    assert_eq!(heard(Some(990)).only_failing_bookings().last_booking_anywhere(), None);
}

#[test]
fn an_incident_stays_with_its_machine_whatever_the_list_of_its_gateway() {
    let subject = |keys: &str, nodes: Vec<usize>, former: &str| {
        let open = vec![Entry { kind: Lagging, nodes, former: words(former), ..Entry::default() }];
        history(&[&of_page(Page { keys: words(keys), open, ..Page::default() })]).incidents[0].subject.join(" ")
    };

    assert_eq!(subject("c a b", vec![0], ""), "c");
    assert_eq!(subject("a b c d", vec![3], ""), "");
    assert_eq!(subject("x b c", vec![0], ""), "a", "the same machine at another address");
    assert_eq!(subject("", vec![2], ""), "c", "an earlier version");
    assert_eq!(subject("a b c", vec![], "Lyon"), "Lyon");
}

#[test]
fn a_machine_that_has_left_the_list_is_found_by_its_key_or_its_name() {
    let open = vec![Entry { kind: Stopped, nodes: vec![0, 1], former: words("Lyon"), ..Entry::default() }];
    let replica = of_page(Page { keys: words("gone key"), open, ..Page::default() });
    let machines = Machines { ids: &words("id"), keys: &words("key"), find_former: &|name| Some(name.to_uppercase()) };

    assert_eq!(History::of(&[&replica], &machines).incidents[0].subject, words("GONE id LYON"));
}

#[test]
fn the_clock_of_a_gateway_is_corrected_only_beyond_a_second_and_the_last_booking_with_it() {
    for (ahead_ms, booked_ms) in [(1_000, 900_000), (300_000, 600_000)] {
        let mut replica = Replica::default();
        replica.take_latest(
            Page { last_booking: Some(900_000), ..Page::default() },
            1_000_000 + ahead_ms,
            999_900..=1_000_100,
        );

        assert_eq!(replica.last_booking(), Some(booked_ms));
    }
}

#[test]
fn the_id_of_a_node_is_known_from_any_gateway_whatever_the_order_of_its_list() {
    let knowing = |keys: &str, ids: [Option<&str>; 3]| {
        of_page(Page { keys: words(keys), ids: ids.map(|id| id.map(String::from)).into(), ..Page::default() })
    };
    let all = [&knowing("c a b", [Some("7"), None, None]), &knowing("a b c", [Some("5"), None, None])];

    assert_eq!(history(&all).node_ids, [("a".into(), "5".into()), ("c".into(), "7".into())].into());
}

#[test]
fn the_page_of_a_gateway_is_current_only_while_that_answers() {
    let mut replica = of_page(Page { reaches_node: Some(false), ..Page::default() });
    assert_eq!(replica.current_page().and_then(|page| page.reaches_node), Some(false));

    replica.lose();
    assert_eq!(replica.current_page(), None);
}

/// Regression test: the address of a dead gateway had moved to the other one, and every failed attempt was counted twice.
#[test]
fn a_record_that_two_addresses_lead_to_counts_once() {
    let of = |process| of_page(Page { process, ..Page::default() });
    let mut lost = Replica::default();
    load(&mut lost, of(Some(1)).page().clone(), NOW - 10, 0);
    lost.lose();

    let all = [lost, of(Some(1)), of(Some(2)), of(Some(2)), of(None), of(None)];
    assert_eq!(Replica::distinct(&all), [&all[1], &all[2], &all[4], &all[5]]);
}

/// Regression test: after nine deploys of the other gateway, the old isolation of a spare was listed as a stop.
#[test]
fn an_old_stop_is_not_listed_if_the_run_of_another_gateway_in_its_time_may_not_have_been_loaded() {
    let spare = gateway(&[(Stopped, 100, 137), (Watched, 1, NOW)]);
    for (deploys, listed) in [(7, vec![(Stopped, 100, 137)]), (8, vec![])] {
        let runs: Vec<Fact> = (0..deploys).rev().map(|run| (Watched, 200 + run * 20, 219 + run * 20)).collect();
        let latest = page(&[(Leader, 400, 500), (Watched, 400, NOW)], 0);
        let other = of_page(Page { first: 99, has_earlier: true, notable: page(&runs, 0).ended, ..latest });
        assert_eq!(facts(&[&spare, &other]), listed);
    }
}
