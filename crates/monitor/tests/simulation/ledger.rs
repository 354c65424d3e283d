//! What a gateway concludes from the attempts to book.

use failover::{FailureReason, HealthReport, Timestamp};
use monitor::{Account, Attempt, Experience, Failing, Leader, Ledger, Outcome};

use crate::cluster::Defect::{Frozen, Killed};
use crate::observer::Observer;
use crate::page::Page;
use crate::rules::after;

pub const fn second(second: u64) -> Timestamp {
    Timestamp::from_millis((10 + second) * 1_000)
}

/// Returns an attempt of the booking that is made in this second.
pub const fn keyed(at: u64, outcome: Outcome) -> Attempt {
    Attempt { booking: Some(at), caller: Some(at), order: at, began: second(at), outcome }
}

pub const fn keyless(at: u64, outcome: Outcome) -> Attempt {
    Attempt { booking: None, ..keyed(at, outcome) }
}

/// Returns the ledger after so many attempts without a key have failed at a node in each of the first seconds.
pub fn failing(page: &Page, node: usize, seconds: u64, attempts: usize) -> Ledger {
    let mut ledger = Ledger::default();
    ledger.count(&[], page.status(), Timestamp::ZERO);
    for at in 1..=seconds {
        ledger.count(&vec![(node, keyless(at, Outcome::Failed)); attempts], page.status(), second(at));
    }
    ledger
}

/// Ends these attempts of the booking that `began` in one second, and returns the nodes that are blamed.
pub fn blamed_after(
    ledger: &mut Ledger,
    page: &Page,
    (began, ended): (u64, u64),
    attempts: &[(usize, Outcome)],
) -> Vec<usize> {
    let attempts: Vec<_> = attempts.iter().map(|&(node, outcome)| (node, keyed(began, outcome))).collect();
    ledger.count(&attempts, page.status(), second(ended));
    ledger.review(second(ended)).failing_nodes.into_keys().collect()
}

#[test]
fn bookings_are_failing_only_after_many_unexplained_failures_over_some_time() {
    let page = after(30, &[(2, Killed)]);
    assert_eq!(failing(&page, 0, 19, 1).review(second(20)).failures, None, "a traveller's mistakes");
    assert_eq!(failing(&page, 0, 3, 500).review(second(20)).failures, None, "an election");
    assert_eq!(failing(&page, 2, 20, 2).review(second(20)).failures, None, "a dead node");
    assert_eq!(failing(&page, 0, 20, 2).review(second(700)).failures, None, "nobody has tried for long");

    let mut ledger = failing(&page, 0, 20, 2);
    ledger.hear_of_success(second(0));
    let failures = ledger.review(second(20)).failures;
    assert_eq!(failures.map(|found| (found.since, found.attempts)), Some((second(1), 40)));
    ledger.hear_of_success(second(20));
    assert_eq!(ledger.review(second(20)).failures, None);
}

#[test]
fn three_bookings_that_hang_are_enough_because_no_mistake_causes_that() {
    let page = after(0, &[]);
    let mut ledger = Ledger::default();
    for at in [5, 10, 15] {
        assert_eq!(ledger.review(second(at)).failures, None);
        ledger.count(&[(0, keyless(at, Outcome::Unanswered))], page.status(), second(at));
    }
    assert!(ledger.review(second(15)).failures.is_some());
}

/// Regression test: the nodes that nobody had asked since were said to fail requests.
#[test]
fn a_failure_of_all_nodes_leaves_none_blamed_when_the_first_serves_again() {
    let page = after(0, &[]);
    let mut ledger = failing(&page, 0, 0, 0);
    for at in 1..100 {
        let attempt = |node, outcome| (node, keyed(at, outcome));
        let attempts = match at % 14 {
            0..8 => vec![attempt(0, Outcome::Failed), attempt(1, Outcome::Failed), attempt(2, Outcome::Failed)],
            8 => vec![attempt(1, Outcome::Failed), attempt(0, Outcome::Succeeded)],
            _ => vec![attempt(0, Outcome::Succeeded)],
        };
        ledger.count(&attempts, page.status(), second(at));
        assert_eq!(ledger.review(second(at)).failing_nodes, [].into(), "after {at} s");
    }
}

/// Regression test: a payment service failed for a moment now and then, and two of three nodes "failed bookings".
#[test]
fn no_node_is_blamed_for_a_booking_that_all_have_failed_and_one_has_served_at_the_second_try() {
    let page = after(0, &[]);
    let mut ledger = failing(&page, 0, 0, 0);
    for at in [1, 5, 9, 13] {
        blamed_after(&mut ledger, &page, (at, at), &[0, 1, 2].map(|node| (node, Outcome::Failed)));
        assert_eq!(blamed_after(&mut ledger, &page, (at, at + 1), &[(0, Outcome::Succeeded)]), [0; 0]);

        ledger.hear(&[Account { unserved: vec![at], ..Account::default() }], page.status());
        assert_eq!(ledger.account().served, [], "nor at another gateway");
    }
}

/// Regression test: the followers of an older backend were said to fail bookings.
#[test]
fn a_node_is_not_blamed_for_a_limiter_an_impatient_client_or_an_error_that_may_only_say_that_it_is_not_the_leader() {
    for (is_terse, outcome, blamed) in [
        (false, Outcome::Failed, 1),
        (false, Outcome::Unavailable, 0),
        (false, Outcome::Blocked, 0),
        (false, Outcome::Abandoned, 0),
        (true, Outcome::Failed, 0),
    ] {
        let mut page = after(0, &[]);
        page.cluster.is_terse = is_terse;
        page.reload();
        page.pass(20);

        let mut ledger = failing(&page, 0, 0, 0);
        for at in 1..20 {
            let attempt = |node, outcome| (node, keyed(at, outcome));
            ledger.count(&[attempt(1, outcome), attempt(0, Outcome::Succeeded)], page.status(), second(at));
        }
        assert_eq!(ledger.review(second(20)).failing_nodes.len(), blamed, "{outcome:?}");
    }
}

/// Regression test: the older follower "failed bookings" as soon as the first node had been upgraded.
#[test]
fn an_older_node_is_not_blamed_because_another_one_reports_its_majority() {
    let mut observer = Observer::start();
    observer.nodes[1].health = HealthReport::default();
    observer.pass(20);

    let mut ledger = Ledger::default();
    for at in 1..20 {
        let attempts = [(1, Outcome::Failed), (2, Outcome::Failed), (0, Outcome::Succeeded)];
        ledger.count(&attempts.map(|(node, outcome)| (node, keyed(at, outcome))), observer.status(), second(at));
    }
    assert_eq!(Vec::from_iter(ledger.review(second(20)).failing_nodes.into_keys()), [2]);
}

#[test]
fn without_keys_a_node_is_blamed_only_if_it_fails_all_bookings_while_another_serves() {
    let page = after(0, &[]);
    let mut ledger = failing(&page, 0, 20, 2);
    assert_eq!(ledger.review(second(20)).failing_nodes, [].into());

    ledger.count(&[(1, keyless(21, Outcome::Succeeded))], page.status(), second(21));
    assert_eq!(ledger.review(second(21)).failing_nodes, [(0, Failing::Bookings)].into());
}

#[test]
fn twenty_attempts_over_five_seconds_are_failing_bookings_for_ten_minutes() {
    let page = after(0, &[]);
    let are_failing =
        |seconds, attempts, at| failing(&page, 0, seconds, attempts).review(second(at)).failures.is_some();

    assert_eq!([are_failing(19, 1, 20), are_failing(20, 1, 20)], [false, true]);
    assert_eq!([are_failing(5, 9, 6), are_failing(6, 9, 6)], [false, true]);
    assert_eq!([are_failing(20, 1, 619), are_failing(20, 1, 620)], [true, false]);
}

#[test]
fn attempts_that_fail_during_a_stop_are_lost_and_told_to_other_gateways_but_are_no_problem_of_their_own() {
    let mut ledger = failing(&after(30, &[(1, Killed), (2, Killed)]), 0, 20, 2);

    let experience = ledger.review(second(20));
    assert_eq!((experience.failures, experience.lost_at), (None, Some(second(20))));
    assert_eq!((experience.is_success_outdated, ledger.account().failed_in_a_row), (true, 40));

    ledger.hear_of_success(second(21));
    ledger.hear_of_success(second(3));
    assert_eq!(ledger.review(second(21)), Experience { succeeded_at: Some(second(21)), ..Experience::default() });
    assert_eq!(ledger.account().failed_in_a_row, 0);
}

#[test]
fn a_node_is_blamed_after_three_bookings_that_another_has_served_and_trusted_again_after_ten() {
    let page = after(0, &[]);
    let mut ledger = failing(&page, 0, 0, 0);
    let mut is_blamed = |at, attempts: &[_]| blamed_after(&mut ledger, &page, (at, at), attempts) == [1];

    let moved = [(1, Outcome::Failed), (0, Outcome::Succeeded)];
    assert_eq!([1, 7, 8].map(|at| is_blamed(at, &moved)), [false, false, true]);
    assert!(is_blamed(12, &[(1, Outcome::Succeeded); 9]));
    assert!(!is_blamed(13, &[(1, Outcome::Succeeded)]));
}

/// Regression test: a node was blamed after the cure, for attempts that had been lost before it.
#[test]
fn attempts_that_hang_together_count_once_against_their_node() {
    let page = after(0, &[]);
    let mut ledger = failing(&page, 0, 0, 0);
    let moved = [(1, Outcome::Unanswered), (0, Outcome::Succeeded)];
    let mut is_blamed = |began| blamed_after(&mut ledger, &page, (began, began + 10), &moved) == [1];

    assert_eq!([1, 2, 3, 9].map(&mut is_blamed), [false; 4]);
    assert_eq!([11, 21].map(&mut is_blamed), [false, true]);
}

/// Regression test: the page said that everything was working.
#[test]
fn nodes_are_blamed_for_sound_bookings_although_the_one_that_serves_them_fails_most_too() {
    let page = after(0, &[]);
    let mut ledger = failing(&page, 0, 0, 0);
    let mut blamed = Vec::new();
    for at in 1..=9 {
        let last = if at % 3 == 0 { Outcome::Succeeded } else { Outcome::Failed };
        blamed = blamed_after(&mut ledger, &page, (at, at), &[(0, Outcome::Failed), (1, Outcome::Failed), (2, last)]);
    }
    assert_eq!(blamed, [0, 1]);
}

#[test]
fn one_traveller_who_keeps_trying_one_seat_raises_no_alarm_and_has_no_node_blamed() {
    let page = after(0, &[]);
    let mut ledger = failing(&page, 0, 0, 0);
    for at in 1..100 {
        ledger.count(&[(1, Attempt { order: 7, ..keyed(at, Outcome::Failed) })], page.status(), second(at));
    }
    assert_eq!((ledger.review(second(100)).failures, ledger.account().failed_in_a_row), (None, 6));
    assert_eq!(blamed_after(&mut ledger, &page, (100, 100), &[(0, Outcome::Succeeded)]), [0; 0]);
}

#[test]
fn timeouts_at_a_silent_node_are_failing_bookings_only_if_no_report_says_that_others_can_book() {
    for is_terse in [true, false] {
        let mut page = after(0, &[]);
        page.cluster.is_terse = is_terse;
        page.cluster.defects.push((2, Frozen));
        page.reload();
        page.pass(30);

        let mut ledger = Ledger::default();
        for at in [1, 3, 6] {
            ledger.count(&[(2, keyless(at, Outcome::Unanswered))], page.status(), second(at + 5));
        }
        assert_eq!(ledger.review(second(11)).failures.is_some(), is_terse);
    }
}

#[test]
fn bookings_that_hang_have_failed_since_the_first_that_was_sent_after_the_last_success() {
    let page = after(0, &[]);
    for (succeeded, since) in [(0, 1), (3, 4)] {
        let mut ledger = Ledger::default();
        ledger.hear_of_success(second(succeeded));
        for at in [1, 4, 6, 9] {
            ledger.count(&[(0, keyless(at, Outcome::Unanswered))], page.status(), second(at + 5));
        }

        let failures = ledger.review(second(14)).failures.expect("failing bookings");
        assert_eq!(failures.since.since(second(0)).as_secs(), since);
    }
}

/// Regression test: on a quiet night, each booking succeeded within 2 s, and "bookings were failing" between them.
#[test]
fn attempts_that_time_out_after_their_booking_has_succeeded_count_only_against_their_nodes() {
    let page = after(0, &[]);
    let mut ledger = failing(&page, 0, 0, 0);
    let mut blamed = Vec::new();
    for at in [1, 12, 23] {
        blamed_after(&mut ledger, &page, (at, at), &[(0, Outcome::Failed)]);
        assert_eq!(ledger.review(second(at)).failures, None, "at {at} s");

        blamed_after(&mut ledger, &page, (at, at + 1), &[(2, Outcome::Succeeded)]);
        blamed = blamed_after(&mut ledger, &page, (at, at + 5), &[(1, Outcome::Unanswered); 3]);
    }
    assert_eq!(blamed, [0, 1]);
}

#[test]
fn attempts_fail_for_want_of_nodes_while_only_one_of_another_cluster_answers() {
    let mut observer = Observer::settled();
    observer.nodes[2].is_foreign = true;
    observer.nodes[..2].iter_mut().for_each(|node| node.failure = Some(FailureReason::TimedOut));
    observer.pass(1);
    assert!(!observer.monitor.status().is_stopped());

    let mut ledger = Ledger::default();
    ledger.count(&[(0, keyless(1, Outcome::Unanswered))], observer.monitor.status(), second(6));
    assert_eq!(ledger.account().failed_in_a_row, 1);
}

#[test]
fn a_node_that_has_failed_all_bookings_is_blamed_for_ten_minutes_after_the_last() {
    let page = after(0, &[]);
    let mut ledger = failing(&page, 0, 20, 2);
    let blamed = [21, 619, 620].map(|at| blamed_after(&mut ledger, &page, (at, at), &[(1, Outcome::Succeeded)]).len());
    assert_eq!(blamed, [1, 1, 0]);
}

#[test]
fn a_node_is_blamed_for_attempts_that_are_given_up_after_another_has_served_their_bookings() {
    let page = after(0, &[]);
    let mut ledger = failing(&page, 0, 0, 0);
    let blamed = [1, 4, 7].map(|at| {
        blamed_after(&mut ledger, &page, (at, at + 1), &[(0, Outcome::Succeeded)]);
        blamed_after(&mut ledger, &page, (at, at + 2), &[(1, Outcome::Failed)]).len()
    });
    assert_eq!(blamed, [0, 0, 1]);
}

#[test]
fn the_leader_is_not_blamed_when_a_follower_is_the_first_to_serve_after_all_have_answered_503() {
    let page = after(0, &[]);
    let mut ledger = failing(&page, 0, 0, 0);
    for at in 1..=25 {
        blamed_after(&mut ledger, &page, (at, at), &[(0, Outcome::Unavailable), (1, Outcome::Unavailable)]);
    }
    assert_eq!(blamed_after(&mut ledger, &page, (26, 26), &[(1, Outcome::Succeeded)]), [0; 0]);
}

/// Regression test: one departure failed at every node, and the one that got only the repetitions was blamed.
#[test]
fn a_node_is_not_blamed_for_bookings_with_keys_that_no_other_node_has_served() {
    let page = after(0, &[]);
    let mut ledger = failing(&page, 0, 0, 0);
    for at in 1..60 {
        ledger.hear_of_success(second(at));
        assert_eq!(blamed_after(&mut ledger, &page, (at, at), &[(1, Outcome::Failed)]), [0; 0], "at {at} s");
    }
}

/// Regression test: the seats were sold out, one node failed bookings, and the page said that nobody could book.
#[test]
fn a_booking_that_one_node_fails_and_another_finds_taken_is_held_against_that_node_and_has_not_failed() {
    let page = after(0, &[]);
    let mut ledger = failing(&page, 0, 0, 0);
    let mut blamed = Vec::new();
    for at in 1..60 {
        blamed = blamed_after(&mut ledger, &page, (at, at), &[(0, Outcome::Failed), (1, Outcome::Taken)]);
    }

    let experience = ledger.review(second(60));
    assert_eq!((blamed, experience.failures, experience.succeeded_at), (vec![0], None, None));
}

#[test]
fn taken_seats_do_not_hide_that_all_other_bookings_fail() {
    let page = after(0, &[]);
    let mut ledger = failing(&page, 0, 0, 0);
    for at in 1..30 {
        let of_taken_seat = |outcome| Attempt { booking: Some(100 + at), ..keyed(at, outcome) };
        let attempts =
            [(0, keyed(at, Outcome::Failed)), (0, of_taken_seat(Outcome::Failed)), (1, of_taken_seat(Outcome::Taken))];
        ledger.count(&attempts, page.status(), second(at));
    }
    assert!(ledger.review(second(30)).failures.is_some());
}

#[test]
fn the_taken_seats_that_a_node_finds_make_up_for_those_that_it_has_failed_but_not_for_free_ones() {
    let page = after(0, &[]);
    for (at_other_node, blamed) in [(Outcome::Taken, 0), (Outcome::Succeeded, 1)] {
        let mut ledger = failing(&page, 0, 0, 0);
        let counts = [10, 20, 30].map(|at| {
            blamed_after(&mut ledger, &page, (at, at), &[(0, Outcome::Failed), (1, at_other_node)]);
            blamed_after(&mut ledger, &page, (at + 5, at + 5), &[(0, Outcome::Taken); 10]).len()
        });
        assert_eq!(counts[2], blamed, "{at_other_node:?}");
    }
}

/// Regression test: three outages were listed, while everybody had the right answer from the second node.
#[test]
fn a_booking_that_is_found_taken_has_not_failed_even_if_no_node_is_to_blame_for_its_first_attempt() {
    let page = after(0, &[]);
    let mut ledger = failing(&page, 0, 0, 0);
    for at in 1..60 {
        assert_eq!(
            blamed_after(&mut ledger, &page, (at, at), &[(1, Outcome::Unavailable), (0, Outcome::Taken)]),
            [0; 0]
        );
    }
    assert_eq!(ledger.review(second(60)).failures, None);
}

#[test]
fn a_booking_has_not_failed_if_a_node_finds_its_seat_taken_at_the_second_try() {
    let page = after(0, &[]);
    let mut ledger = failing(&page, 0, 0, 0);
    blamed_after(&mut ledger, &page, (1, 1), &[(0, Outcome::Failed), (1, Outcome::Failed), (0, Outcome::Taken)]);
    assert_eq!(ledger.failed_in_a_row(), 0);
}

#[test]
fn a_failure_of_one_second_does_not_become_a_long_one_through_a_later_attempt_whose_seat_is_taken() {
    let page = after(0, &[]);
    let mut ledger = Ledger::default();
    let of_blip = (0..30).map(|order| (0, Attempt { order, ..keyless(1, Outcome::Failed) }));
    ledger.count(&Vec::from_iter(of_blip), page.status(), second(1));

    blamed_after(&mut ledger, &page, (20, 20), &[(0, Outcome::Failed), (1, Outcome::Taken)]);
    assert_eq!(ledger.review(second(30)).failures, None);
}

/// Regression test: a node was called unstable after its repair.
#[test]
fn failures_that_another_gateway_tells_of_only_after_the_repair_are_no_relapses() {
    let page = after(0, &[]);
    let mut ledger = Ledger::default();
    ledger.count(&[], page.status(), Timestamp::ZERO);
    for at in 1..=23 {
        let outcome = if at <= 20 { Outcome::Failed } else { Outcome::Succeeded };
        blamed_after(&mut ledger, &page, (at, at), &[(1, outcome)]);

        let served = vec![(at.saturating_sub(3), 0)];
        ledger.hear(&[Account { succeeded_at: Some(second(at)), served, ..Account::default() }], page.status());
    }
    assert_eq!(blamed_after(&mut ledger, &page, (24, 24), &[]), [1]);

    for at in 25..40 {
        blamed_after(&mut ledger, &page, (at, at), &[(1, Outcome::Succeeded)]);
    }
    assert_eq!(ledger.review(second(40)).unstable_nodes, [].into());
}

/// Regression test: the leadership moved every 8 s, and "everything was working" while a node failed every booking.
#[test]
fn changes_of_the_leader_excuse_only_the_failures_around_them() {
    let blamed = |fails: fn(u64) -> bool| {
        let (mut status, mut ledger) = (after(0, &[]).status().clone(), Ledger::default());
        for at in 0..40 {
            status.leader = Some(Leader { node: (at / 8 % 2) as usize, term: Some(at / 8), leads: true });
            let mut attempts = vec![(0, keyed(at, Outcome::Succeeded))];
            attempts.extend(fails(at).then_some((2, keyed(at, Outcome::Failed))));
            ledger.count(&attempts, &status, second(at));
            ledger.review(second(at));
        }
        Vec::from_iter(ledger.review(second(40)).failing_nodes.into_keys())
    };
    assert_eq!([blamed(|_| true), blamed(|at| matches!(at % 8, 0 | 6 | 7))], [vec![2], vec![]]);
}
