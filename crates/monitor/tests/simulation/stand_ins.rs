//! Which nodes a gateway finds that its travellers need, although the majority could spare them.

use monitor::{Ledger, Outcome, Read, ReadAttempt, ReadOutcome, Step};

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
        (Outcome::Failed, 0, 2, [false; 3]),
        (Outcome::Unavailable, 2, 2, [false; 3]),
    ];
    for (first, taker, next_taker, expected) in cases {
        let mut ledger = Ledger::default();
        blamed_after(&mut ledger, &page, (1, 1), &[(0, first), (taker, Outcome::Succeeded)]);
        blamed_after(&mut ledger, &page, (9, 9), &[(next_taker, Outcome::Succeeded)]);
        let expected = expected.map(|is_needed| Vec::from_iter(is_needed.then_some(2)));
        assert_eq!([10, 32, 609].map(|at| needed(&mut ledger, at)), expected, "{first:?}, {taker}, {next_taker}");
    }
}

#[test]
fn a_node_that_finds_a_seat_taken_after_another_has_failed_is_needed_too() {
    let mut ledger = Ledger::default();
    blamed_after(&mut ledger, &without_service(&[2]), (1, 1), &[(0, Outcome::Failed), (2, Outcome::Taken)]);
    assert_eq!(needed(&mut ledger, 2), [2]);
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

/// Ends a request of a traveller at a node: a booking, unless it is a `step` before one.
fn ask(ledger: &mut Ledger, page: &Page, at: u64, step: Option<Step>, (node, is_served): (usize, bool)) {
    let Some(kind) = step else {
        blamed_after(ledger, page, (at, at), &[(node, if is_served { Outcome::Succeeded } else { Outcome::Failed })]);
        return;
    };
    let outcome = if is_served { ReadOutcome::Served } else { ReadOutcome::Failed };
    ledger.count_read(node, ReadAttempt { kind, order: at, began: second(at), outcome }, page.status(), second(at));
    blamed_after(ledger, page, (at, at), &[]);
}

const ERRANDS: [Option<Step>; 4] =
    [Some(Step::SignIn), Some(Step::Load(Read::Departures)), Some(Step::Load(Read::Seats)), None];

/// Regression test: with two gateways, it was "safe to stop", and stopping it ended all bookings.
#[test]
fn a_node_is_needed_if_it_serves_at_one_gateway_what_others_fail_at_another_until_they_serve_it_there() {
    let page = without_service(&[1]);
    for step in ERRANDS {
        let (mut failing, mut serving) = (Ledger::default(), Ledger::default());
        ask(&mut failing, &page, 1, step, (0, false));
        ask(&mut serving, &page, 1, step, (1, true));
        serving.hear(&[failing.account()], page.status());
        assert_eq!([2, 100].map(|at| needed(&mut serving, at)), [[1], [1]], "{step:?}");

        ask(&mut failing, &page, 101, step, (0, true));
        serving.hear(&[failing.account()], page.status());
        assert!(needed(&mut serving, 102).is_empty(), "{step:?}");
    }
}

#[test]
fn a_success_at_another_gateway_does_not_relieve_a_node_that_serves_what_others_fail_at_this_one() {
    let page = without_service(&[2]);
    for step in ERRANDS {
        let (mut troubled, mut sound) = (Ledger::default(), Ledger::default());
        ask(&mut troubled, &page, 1, step, (0, false));
        ask(&mut troubled, &page, 1, step, (2, true));
        ask(&mut sound, &page, 2, step, (0, true));
        troubled.hear(&[sound.account()], page.status());
        assert_eq!([3, 100].map(|at| needed(&mut troubled, at)), [[2], [2]], "{step:?}");
    }
}

/// Regression test: it was "safe to stop" after each read that the others served, which was one in six.
#[test]
fn a_node_stays_needed_while_the_others_serve_only_now_and_then() {
    let page = without_service(&[2]);
    for step in ERRANDS {
        let mut ledger = Ledger::default();
        for at in 1..100 {
            ask(&mut ledger, &page, at, step, (0, at % 6 == 0));
            if at % 6 != 0 {
                ask(&mut ledger, &page, at, step, (2, true));
            }
            assert_eq!(needed(&mut ledger, at), [2], "{step:?} at {at} s");
        }
    }
}

#[test]
fn what_a_node_has_served_in_service_or_in_an_earlier_maintenance_counts_for_half_a_minute_at_most() {
    let (well, page) = (without_service(&[]), without_service(&[2]));
    for first in [&well, &page] {
        let mut ledger = Ledger::default();
        ask(&mut ledger, first, 1, None, (0, false));
        ask(&mut ledger, first, 1, None, (2, true));
        ask(&mut ledger, &well, 5, None, (2, true));

        ledger.count(&[], page.status(), second(6));
        assert_eq!([6, 35].map(|at| needed(&mut ledger, at) == [2]), [true, false]);
    }
}

#[test]
fn a_node_that_is_taken_out_is_not_needed_for_its_own_failures_or_those_of_a_node_that_has_died() {
    let (well, mut page) = (without_service(&[]), without_service(&[2]));
    page.cluster.defects.push((1, Defect::Killed));
    page.pass(15);

    for (failing, expected) in [(0, vec![2]), (1, vec![]), (2, vec![])] {
        let mut ledger = Ledger::default();
        ask(&mut ledger, &well, 1, None, (failing, false));
        ask(&mut ledger, &well, 2, None, (2, true));
        ledger.count(&[], page.status(), second(3));
        let alone = ledger.review(second(3)).relied_on.into_iter().flatten().filter(|node| *node == 2);
        assert_eq!(Vec::from_iter(alone), expected, "node {failing}");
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
