//! Which nodes a gateway finds that its travellers need, although the majority could spare them.

use monitor::{Ledger, Outcome, Read, ReadOutcome};

use crate::cluster::{Class, Defect, Effect};
use crate::ledger::{blamed_after, second};
use crate::page::Page;
use crate::reads::count;
use crate::rules::after;

fn without_service(nodes: &[usize]) -> Page {
    let mut page = after(0, &[]);
    for node in nodes {
        page.set_maintenance(*node, true);
    }
    page.pass(2);
    page
}

fn needed(ledger: &mut Ledger, at: u64) -> Vec<usize> {
    ledger.review(second(at)).relied_on.into_iter().flatten().collect()
}

#[test]
fn a_node_out_of_service_that_has_taken_a_failed_booking_is_needed_for_ten_minutes_or_half_a_minute_if_it_is_relieved()
{
    let page = without_service(&[2]);
    let cases = [
        (Outcome::Failed, 2, 2, [true, true, false]),
        (Outcome::Failed, 2, 1, [true, false, false]),
        (Outcome::Failed, 1, 2, [false; 3]),
        (Outcome::Unavailable, 2, 2, [false; 3]),
    ];
    for (first, taker, next_taker, expected) in cases {
        let mut ledger = Ledger::default();
        blamed_after(&mut ledger, &page, (1, 1), &[(0, first), (taker, Outcome::Succeeded)]);
        blamed_after(&mut ledger, &page, (9, 9), &[(next_taker, Outcome::Succeeded)]);
        let expected = expected.map(|is_needed| Vec::from_iter(is_needed.then_some(2)));
        assert_eq!([10, 32, 602].map(|at| needed(&mut ledger, at)), expected, "{first:?}, {taker}, {next_taker}");
    }
}

#[test]
fn a_need_that_is_over_does_not_return_when_the_node_takes_another_booking() {
    let page = without_service(&[2]);
    let mut ledger = Ledger::default();
    blamed_after(&mut ledger, &page, (1, 1), &[(0, Outcome::Failed), (2, Outcome::Succeeded)]);
    blamed_after(&mut ledger, &page, (9, 9), &[(1, Outcome::Succeeded)]);

    blamed_after(&mut ledger, &page, (50, 50), &[(2, Outcome::Succeeded)]);
    assert!(needed(&mut ledger, 51).is_empty());
}

#[test]
fn a_need_passes_to_the_node_that_takes_the_bookings_now() {
    let page = without_service(&[1, 2]);
    let mut ledger = Ledger::default();
    blamed_after(&mut ledger, &page, (1, 1), &[(0, Outcome::Failed), (2, Outcome::Succeeded)]);
    blamed_after(&mut ledger, &page, (9, 9), &[(0, Outcome::Failed), (1, Outcome::Succeeded)]);

    assert!(!needed(&mut ledger, 45).contains(&2) && needed(&mut ledger, 45).contains(&1));
}

#[test]
fn a_node_that_is_out_of_service_is_needed_for_ten_minutes_after_it_has_served_a_read_that_another_fails() {
    let page = without_service(&[2]);
    for (served, stand_ins) in [(Read::Departures, vec![]), (Read::Seats, vec![2])] {
        let mut ledger = Ledger::default();
        ledger.count(&[], page.status(), second(0));
        count(&mut ledger, &page, 1, (2, served, ReadOutcome::Served));
        count(&mut ledger, &page, 5, (0, Read::Seats, ReadOutcome::Unanswered));
        let mut needed_at = |at| {
            ledger.count(&[], page.status(), second(at));
            needed(&mut ledger, at)
        };
        assert_eq!([6, 600, 601].map(&mut needed_at), [stand_ins.clone(), stand_ins, vec![]]);
    }
}

/// Regression test: it was "safe to stop" while the gateway of the travellers reached no other node.
#[test]
fn a_node_that_is_out_of_service_is_a_stand_in_when_it_serves_a_gateway_at_which_all_others_have_a_problem() {
    let hanging = Defect::Requests(Class::All, Effect::Hang, 100);
    for (defect, troubled) in [Defect::Hidden, Defect::Erring, hanging].into_iter().flat_map(|one| [(one, 1), (one, 2)])
    {
        let mut page = after(0, &[]);
        page.gateways[0].out_of_service = vec![2];
        page.is_night = true;
        page.cluster.defects.extend((0..troubled).map(|node| (node, defect)));
        page.pass(20);
        assert!(!page.gateways[0].status().is_last_resort(2), "nobody has used it");

        page.gateways[0].read(&page.cluster, 2, Read::Seats, 0, page.now);
        page.pass(2);
        assert_eq!(page.gateways[0].status().is_last_resort(2), troubled == 2, "{defect:?}");
    }
}

/// Regression test: it was "safe to stop" after a restart of the gateway, until the next traveller tried.
#[test]
fn a_stand_in_outlasts_restarts_of_its_gateway_until_another_node_takes_a_booking() {
    let mut page = after(0, &[]);
    page.gateways[0].out_of_service = vec![2];
    page.is_night = true;
    page.cluster.defects.extend([0, 1].map(|node| (node, Defect::Requests(Class::Bookings, Effect::Fail, 100))));
    page.pass(5);

    let is_needed_after = |page: &mut Page, seconds| {
        page.pass(seconds);
        page.gateways[0].status().is_last_resort(2)
    };
    page.gateways[0].book(&page.cluster, 0, page.now);
    assert!(is_needed_after(&mut page, 2));

    for seconds in [1, 1, 120] {
        page.gateways[0].restart(&page.cluster, page.now);
        assert!(is_needed_after(&mut page, seconds));
    }

    page.cluster.defects.clear();
    page.gateways[0].book(&page.cluster, 0, page.now);
    assert!(!is_needed_after(&mut page, 2));
}
