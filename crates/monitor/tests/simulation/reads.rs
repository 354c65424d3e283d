//! What a gateway concludes from the reads that precede a booking.

use monitor::{Bookings, Experience, Failing, Ledger, Observation, Read, ReadOutcome};

use crate::cluster::Defect::{CannotReach, Killed};
use crate::ledger::{blamed_after, second};
use crate::rules::after;

/// Regression test: "Everything is working" while no traveller could load the seats, and so none tried to book.
#[test]
fn a_node_that_fails_one_kind_of_read_is_blamed_until_it_serves_one_or_is_no_longer_asked() {
    let page = after(30, &[(2, Killed)]);
    let mut ledger = Ledger::default();
    let mut blamed_after = |at, reads: &[(usize, Read, ReadOutcome)]| {
        for &(node, read, outcome) in reads {
            ledger.count_read(node, read, outcome, page.status(), second(at));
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
    assert_eq!(blamed_after(79, &[(0, Read::Seats, ReadOutcome::Served)]), [1]);
    assert!(blamed_after(80, &[]).is_empty());
}

#[test]
fn a_node_that_fails_reads_does_not_recover_through_a_stop() {
    let (well, stopped) = (after(0, &[]), after(30, &[(1, Killed), (2, Killed)]));
    let mut ledger = Ledger::default();
    for at in 1..=20 {
        ledger.count_read(0, Read::Seats, ReadOutcome::Failed, well.status(), second(at));
    }
    assert_eq!(blamed_after(&mut ledger, &stopped, (21, 21), &[]), [0]);
}

#[test]
fn a_node_that_failed_reads_before_a_restart_of_the_gateway_is_blamed_until_it_has_served_both_kinds() {
    let page = after(0, &[]);
    let mut ledger = Ledger::default();
    ledger.resume_failed_reads(1, second(0));

    let blamed = [Read::Departures, Read::Seats].map(|read| {
        ledger.count_read(1, read, ReadOutcome::Served, page.status(), second(5));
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
                ledger.count_read(node, Read::Seats, outcome, page.status(), second(at));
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
        ledger.count_read(1, Read::Seats, ReadOutcome::Unanswered, page.status(), second(at));
    }
    ledger.count_read(0, Read::Seats, ReadOutcome::ServedLate, page.status(), second(11));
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
