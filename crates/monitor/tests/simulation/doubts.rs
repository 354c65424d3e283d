//! Bookings that have failed too seldom for an alarm, and too often for an all-clear.

use monitor::{Attempt, Ledger, Outcome, Read, ReadAttempt, ReadOutcome, Step};

use crate::ledger::{keyed, second};
use crate::rules::after;

/// Regression test: one traveller's locked seats were a new outage after each booking of somebody else. And with that mended, an
/// outage that only she met with was an all-clear.
#[test]
fn bookings_that_hang_for_one_traveller_leave_it_open_whether_others_can_book_until_one_tries() {
    let page = after(0, &[]);
    for (of_other, are_failing) in [(Outcome::Succeeded, false), (Outcome::Unanswered, true)] {
        let mut ledger = Ledger::default();
        for at in [1, 6, 11] {
            let of_seat =
                |seat| (0, Attempt { booking: Some(seat), caller: Some(0), ..keyed(at, Outcome::Unanswered) });
            ledger.count(&[1, 2].map(of_seat), page.status(), second(at + 5));
        }
        let alone = ledger.review(second(16));
        assert_eq!((alone.failures, alone.unserved.by_nodes), (None, true));

        ledger.count(&[(0, keyed(17, of_other))], page.status(), second(22));
        let afterwards = ledger.review(second(22));
        assert_eq!((afterwards.failures.is_some(), afterwards.unserved.by_nodes), (are_failing, false));
    }
}

/// Regression test: on a quiet site, bookings "were working" until the fourth traveller had failed.
#[test]
fn bookings_are_in_doubt_from_the_second_traveller_who_gets_errors() {
    let page = after(0, &[]);
    for (second_caller, is_in_doubt) in [(1, false), (2, true)] {
        let mut ledger = Ledger::default();
        for (at, caller) in [(1, 1), (19, second_caller)] {
            ledger.count(
                &[(0, Attempt { caller: Some(caller), ..keyed(at, Outcome::Failed) })],
                page.status(),
                second(at),
            );
        }
        assert_eq!(ledger.review(second(19)).unserved.by_nodes, is_in_doubt);
    }
}

/// Regression test: "Bookings are working", while a backend that was left read-only turned the only customer away for 80 s.
#[test]
fn bookings_are_in_doubt_if_the_leader_stays_unavailable_for_one_traveller_but_not_if_a_follower_sends_them_on() {
    let page = after(0, &[]);
    let leader = page.status().leading().expect("a leader");
    for (node, until, is_in_doubt) in [(leader, 6, true), (leader, 5, false), ((leader + 1) % 3, 60, false)] {
        let mut ledger = Ledger::default();
        for at in 1..=until {
            let attempt = Attempt { began: second(at), ..keyed(1, Outcome::Unavailable) };
            ledger.count(&[(node, attempt)], page.status(), second(at));
        }
        let experience = ledger.review(second(until));
        assert_eq!((experience.failures, experience.unserved.by_nodes), (None, is_in_doubt));
    }
}

/// Regression test: bookings were in doubt while one gateway was full and the other served everybody. And they "continued" while all
/// pages were refused, because an uptime check read the departures.
#[test]
fn those_whom_the_gateway_turns_away_itself_leave_a_doubt_only_while_nobody_gets_the_seats() {
    let (page, mut ledger) = (after(0, &[]), Ledger::default());
    let (kind, outcome) = (Step::Load(Read::Seats), ReadOutcome::Served);
    let read = ReadAttempt { kind, order: 1, began: second(1), outcome, is_refresh: false };
    ledger.count_read(0, read, page.status(), second(1));
    let probe = ReadAttempt { kind: Step::Load(Read::Departures), began: second(10), ..read };
    ledger.count_read(0, probe, page.status(), second(10));

    for (at, is_turning_away, is_in_doubt) in [(15, true, false), (16, true, true), (17, false, false)] {
        ledger.note_turning_away(is_turning_away);
        let experience = ledger.review(second(at));
        assert_eq!((experience.unserved.by_gateway, experience.unserved.by_nodes), (is_in_doubt, false), "second {at}");
    }
}

/// Regression test: "Bookings continue", while a leader of another version took nobody's token.
#[test]
fn rejected_bookings_leave_a_doubt_from_the_second_traveller_until_one_succeeds_and_raise_no_alarm() {
    let page = after(0, &[]);
    for (travellers, is_in_doubt) in [(1, false), (2, true), (40, true)] {
        let mut ledger = Ledger::default();
        for at in 1..=40 {
            ledger.count_rejection(0, Attempt { caller: Some(at % travellers), ..keyed(at, Outcome::Blocked) });
        }
        let experience = ledger.review(second(40));
        assert_eq!((experience.failures, experience.unserved.by_nodes), (None, is_in_doubt), "{travellers}");

        ledger.count(&[(0, keyed(41, Outcome::Succeeded))], page.status(), second(41));
        assert!(!ledger.review(second(41)).unserved.by_nodes);
    }
}
