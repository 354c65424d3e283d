//! How the entries of several gateways and runs become incidents.

use super::*;

#[test]
fn a_gateway_without_a_network_neither_adds_nor_hides_anything() {
    let blind = gateway(&[(Watched, 1, NOW), (Down, 50, 900), (Stopped, 50, 900)]);
    let seen = [(Down, 100, 110), (CutOff, 200, 210), (Slow, 300, 310), (Watched, 1, NOW), (Leader, 1, NOW)];
    let mut found = facts(&[&blind, &gateway(&seen)]);
    found.sort_unstable();
    assert_eq!(found, seen[..3]);
    assert_eq!(history(&[&blind, &gateway(&seen)]).incidents[0].failed_attempts, 5);
}

#[test]
fn a_gap_of_one_gateway_is_filled_by_another() {
    let restarted = gateway(&[(Watched, 1, 120), (Down, 100, 120), (Watched, 300, NOW)]);
    let all = [&restarted, &gateway(&[(Watched, 1, NOW), (Down, 100, 200)])];
    assert_eq!((facts(&all), gaps(&all).len()), (vec![(Down, 100, 200)], 0));
}

#[test]
fn a_problem_goes_on_over_a_restart_of_the_only_gateway_or_has_ended_unseen() {
    let only = gateway(&[(Watched, 1, 120), (Down, 100, 120), (Slow, 110, 120), (Watched, 300, NOW), (Down, 300, NOW)]);
    assert_eq!(facts(&[&only]), [(Down, 100, NOW), (Slow, 110, 300)]);

    let incidents = history(&[&only]).incidents;
    assert_eq!((incidents[0].found_at, incidents[1].end), (Some(300_000), Some(End::Unseen)));
    assert_eq!(gaps(&[&only]), [(Unwatched, 120, 300)]);
}

/// Regression test: bookings "were failing for 21 s" while they still failed at a gateway whose record was forbidden.
#[test]
fn what_only_a_lost_record_had_open_may_go_on_unless_another_gateway_has_seen_its_end() {
    let open = [(FailingBookings, 400, NOW), (FailingCalls, 400, NOW), (Down, 400, NOW), (Watched, 1, NOW)];
    let mut lost = Replica::default();
    load(&mut lost, page(&[&[(Lagging, 100, 200)], &open[..]].concat(), 0), 500, 0);
    lost.lose();

    let all = history(&[&lost, &gateway(&[(Down, 400, 600), (Watched, 1, NOW)])]).incidents;
    let undecided: Vec<Fact> = all.iter().filter(|one| one.may_go_on).map(fact).collect();
    assert_eq!((all.len(), undecided), (4, vec![(FailingBookings, 400, 500), (FailingCalls, 400, 500)]));
    assert!(history(&[&lost]).incidents.iter().all(|one| !one.may_go_on), "without any record, they stay open");

    let shared = history(&[&lost, &gateway(&[(Watched, 1, NOW)])]);
    let withholds_all_clear = |second: u64| {
        let observations = shared.observations(&words("a b c"), None, second * 1_000, Timestamp::ZERO);
        matches!(&observations[0], Observation::Bookings(seen) if seen.once_blamed == [1].into())
    };
    assert_eq!([1_099, 1_100].map(withholds_all_clear), [true, false]);

    let after_gap = history(&[&lost, &gateway(&[(Watched, 600, NOW)])]).incidents;
    let undecided: Vec<Kind> = after_gap.iter().filter(|one| one.may_go_on).map(|one| one.kind).collect();
    assert_eq!(undecided, [FailingBookings, FailingCalls]);
}

#[test]
fn a_gateway_that_ends_a_moment_after_it_has_seen_a_recovery_does_not_split_the_incident() {
    let early = gateway(&[(Down, 100, 135), (Watched, 1, 136), (Watched, 300, NOW)]);
    assert_eq!(facts(&[&early, &gateway(&[(Watched, 1, NOW), (Down, 100, 137)])]), [(Down, 100, 137)]);
}

#[test]
fn an_incident_has_the_cause_and_the_nodes_of_the_gateway_with_the_best_view() {
    let stop = |nodes: Vec<usize>, cause: &str| {
        let mut page = page(&[(Stopped, 100, 200), (Watched, 1, NOW)], 0);
        page.ended[0] = Entry { nodes, cause: Some(cause.into()), ..page.ended[0].clone() };
        of_page(page)
    };
    let merged = history(&[&stop(vec![0, 1, 2], "blind"), &stop(vec![1, 2], "silent")]).incidents.remove(0);

    assert_eq!(
        (merged.subject, merged.cause.as_deref(), merged.source),
        (words("b c"), Some("silent"), Source::Gateways)
    );
}

#[test]
fn the_ends_of_a_link_may_be_named_in_either_order_and_a_lost_gateway_by_its_origin() {
    let lasting = |entry| of_page(Page { open: vec![entry], ..Page::default() });
    let [one, other] =
        [vec![0, 2], vec![2, 0]].map(|nodes| lasting(Entry { kind: LinkCut, nodes, ..Entry::default() }));
    let lost = lasting(Entry { kind: Gateway, gateway: Some("https://g".into()), ..Entry::default() });

    let subjects: Vec<_> = history(&[&one, &other, &lost]).open().map(|one| one.subject.join(" ")).collect();
    assert_eq!(subjects, ["a c", "https://g"]);
}

#[test]
fn a_node_is_watched_only_in_the_runs_that_list_it() {
    let mut page = page(&[(Watched, 100, 200), (Watched, 300, 400)], 0);
    page.ended[1].nodes = vec![1, 2];
    let shared = history(&[&of_page(page)]);

    let watched: Vec<_> = shared.watched_nodes.iter().map(|(node, spans)| (&**node, spans.total_ms())).collect();
    assert_eq!(watched, [("b", 200_000), ("c", 100_000)]);
    assert_eq!((shared.began(), shared.is_shared, history(&[]).is_shared), (Some(100_000), true, false));
}

#[test]
fn the_history_is_complete_only_as_far_as_every_gateway_that_still_answers_has_been_loaded() {
    let whole = gateway(&[(Lagging, 100, 110), (Watched, 1, 120), (Watched, 200, NOW)]);
    let partial = |ended| of_page(Page { has_earlier: true, ..page(&[(CutOff, 250, ended), (Watched, 200, NOW)], 0) });
    let (one, mut other) = (partial(300), partial(500));

    assert_eq!(history(&[&whole, &one, &other]).complete_from, 500_000);
    assert_eq!((facts(&[&whole, &one]), gaps(&[&whole, &one])), (vec![(CutOff, 250, 300)], vec![]));

    other.lose();
    assert_eq!(history(&[&whole, &one, &other]).complete_from, 300_000);

    load(&mut other, Page::default(), NOW, 0);
    assert!(!other.is_lost());
}

#[test]
fn a_node_that_is_slow_for_one_gateway_alone_was_not_slow_in_the_moment_of_its_death() {
    let slow = gateway(&[(Watched, 1, NOW), (Slow, 50, 101), (Down, 101, 200)]);
    assert_eq!(facts(&[&slow, &gateway(&[(Watched, 1, NOW), (Down, 100, 200)])]), [(Down, 101, 200)]);
}

#[test]
fn a_node_that_only_the_gateway_of_a_page_misses_is_unreachable_for_that_page() {
    let mut blind = page(&[(Watched, 1, NOW), (Down, 100, NOW)], 0);
    blind.open[1].refuted = true;
    let blind = of_page(blind);
    assert!(history(&[&blind, &gateway(&[(Watched, 1, NOW)])]).reached_elsewhere.is_empty());

    let observations = history(&[&blind]).observations(&words("a b c"), None, NOW * 1_000, Default::default());

    let [_, monitor::Observation::Recorded(Some(recorded))] = &observations[..] else { panic!("{observations:?}") };
    assert_eq!((&recorded.problems, &recorded.reached_elsewhere), (&[].into(), &[1].into()));
}

#[test]
fn a_problem_goes_on_over_a_restart_of_all_gateways_although_one_that_does_not_know_it_returns_first() {
    let first = gateway(&[(Watched, 1, 120), (Watched, 130, NOW)]);
    let after = |began| {
        gateway(&[(Watched, 1, 120), (FailingCalls, 100, 120), (Watched, 132, NOW), (FailingCalls, began, NOW)])
    };

    assert_eq!(facts(&[&first, &after(132)]), [(FailingCalls, 100, NOW)]);
    assert_eq!(facts(&[&first, &after(138)]), [(FailingCalls, 100, 130), (FailingCalls, 138, NOW)]);
}

/// Regression test: "Bookings continue" while all travellers used a gateway that lacked a node, and none could book.
#[test]
fn of_a_gateway_with_other_nodes_only_the_bookings_that_fail_there_count() {
    let other = gateway(&[(Watched, 1, NOW), (Slow, 100, NOW), (FailingBookings, 900, NOW)]).only_failing_bookings();
    let own = gateway(&[(Watched, 1, NOW), (Down, 100, 200)]);

    assert_eq!(facts(&[&own, &other]), [(Down, 100, 200), (FailingBookings, 900, NOW)]);
}

#[test]
fn the_members_that_only_one_gateway_lacks_are_not_listed_as_down_a_second_time() {
    let shorter = gateway(&[(Watched, 1, NOW), (UnlistedDown, 100, 200)]).without_unlisted_members();
    assert_eq!(facts(&[&shorter]), []);
}

/// Regression test: a node that had frozen in a pause of all machines was down "for 28 s", and not for that "or more".
#[test]
fn a_beginning_was_not_seen_if_it_follows_that_of_the_watch_by_a_moment() {
    for (later_ms, is_unseen) in [(7, true), (1_000, false)] {
        let mut record = page(&[(Watched, 100, NOW), (Down, 100, 200)], 0);
        record.ended[0].began += later_ms;
        assert_eq!(history(&[&of_page(record)]).incidents[0].is_beginning_unseen, is_unseen);
    }
}

#[test]
fn the_beginning_of_a_cut_was_not_seen_if_the_first_gateway_to_find_it_had_not_seen_the_link_work() {
    let finding = |began, untested| {
        let mut record = of_three_nodes(page(&[(Watched, 1, NOW), (LinkCut, began, 200)], 0));
        (record.ended[0].nodes, record.ended[0].untested) = (vec![1, 2], untested);
        of_page(record)
    };
    for is_unseen in [false, true] {
        let all = [&finding(101, !is_unseen), &finding(100, is_unseen)];
        assert_eq!(history(&all).incidents[0].is_beginning_unseen, is_unseen);
    }
}

/// Regression test: a gateway that stayed out of order was listed anew with each restart of the one that missed it.
#[test]
fn what_only_one_gateway_finds_before_and_after_its_quick_restart_is_one_incident() {
    let other = gateway(&[(Watched, 1, NOW)]);
    for (started, found, count) in [(206, 206, 1), (207, 207, 2), (202, 204, 2)] {
        let own = gateway(&[(Watched, 1, 200), (Lagging, 100, 200), (Watched, started, NOW), (Lagging, found, NOW)]);
        assert_eq!(facts(&[&own, &other]).len(), count);
    }
}

#[test]
fn a_node_has_failed_only_one_kind_of_request_if_all_gateways_that_have_seen_it_fail_say_so() {
    let saying = |cause: &str| {
        let mut record = page(&[(Watched, 1, NOW), (FailingCalls, 100, 200)], 0);
        record.ended[0].cause = Some(cause.into());
        of_page(record)
    };
    let cause = |other| history(&[&saying("only-sign-ins"), &saying(other)]).incidents.remove(0).cause;
    assert_eq!(["only-sign-ins", "only-bookings"].map(cause), [Some("only-sign-ins".into()), None]);
}

/// Regression test: a gateway was rebuilt from the image of another, and all failed attempts of the past were counted twice.
#[test]
fn the_attempts_in_the_copy_of_a_record_are_not_counted_again() {
    let original = gateway(&[(Stopped, 100, 137), (Watched, 1, NOW)]);
    let copy = gateway(&[(Stopped, 100, 137), (Watched, 1, 500), (Watched, 510, NOW)]);
    assert_eq!(history(&[&original, &copy]).incidents[0].failed_attempts, 5);
}
