//! What the checks of a gateway have found although people were booking.

use super::stops::{about, earlier, entry, record, stops};
use super::*;

/// Returns the entries of a gateway whose checks of all three nodes have failed, while it has seen bookings in these seconds.
fn failing_checks(booked: impl IntoIterator<Item = u64>) -> Vec<Entry> {
    let down = |node| Entry { nodes: vec![node], ..earlier((Down, 98, 165), 0, false) };
    vec![down(0), down(1), down(2), Entry { nodes: vec![0, 1, 2], ..entry((Stopped, 100, 160), 0, booked) }]
}

/// Regression test: a filter held the checks of the only gateway, and the list had an outage in which every booking had succeeded.
#[test]
fn the_bookings_in_a_stop_disprove_it_and_the_death_of_all_nodes_without_any_other_gateway() {
    let listed = |booked: std::ops::Range<u64>| facts(&[&record("a", &failing_checks(booked.step_by(3)), None)]);
    assert_eq!(listed(102..160), []);
    assert_eq!(listed(102..121), [(Stopped, 121, 160), (Down, 121, 165), (Down, 121, 165), (Down, 121, 165)]);
    assert_eq!(listed(104..105)[0], (Stopped, 100, 160), "it may have been made before");
    assert_eq!(listed(157..160)[0], (Stopped, 100, 160), "they have only shown its end");
}

/// Regression test: the only gateway that reached the nodes kept crashing, and all of them were listed as down.
#[test]
fn the_bookings_at_a_gateway_whose_runs_are_too_short_for_its_checks_to_count_disprove_the_stop_of_another() {
    let starts = (96..170).step_by(8);
    let mut page = page(&Vec::from_iter(starts.clone().map(|at| (Watched, at, at + 7))), 0);
    page.ended.extend(starts.map(|at| about("a", entry((Gateway, at, at + 7), 0, at..at + 7))));
    let mut crashing = Replica::of_gateway("b");
    load(&mut crashing, page, NOW, 0);

    let all = facts(&[&record("a", &failing_checks([]), None), &crashing]);
    assert!(all.iter().all(|fact| fact.0 == Gateway), "{all:?}");
}

#[test]
fn the_bookings_in_a_stop_say_nothing_for_its_missing_nodes_if_its_gateway_has_reached_another() {
    let down = Entry { nodes: vec![0], ..earlier((Down, 98, 165), 0, false) };
    let stop = Entry { nodes: vec![0], ..entry((Stopped, 100, 160), 0, 100..160) };
    assert_eq!(facts(&[&record("a", &[down, stop], None)]), [(Down, 98, 165)]);
}

/// Bookings that succeed every second keep a gateway from finding a stop.
#[test]
fn the_nodes_are_not_all_down_while_their_gateway_sees_bookings_and_has_no_stop() {
    let down = |node| Entry { nodes: vec![node], ..earlier((Down, 100 + node as u64, 160 + node as u64), 0, true) };
    assert_eq!(facts(&[&record("a", &[down(0), down(1), down(2)], None)]), []);
    assert_eq!(facts(&[&record("a", &[down(0), down(1)], None)]).len(), 2);
}

#[test]
fn a_node_that_was_dead_before_stays_so_while_bookings_disprove_the_loss_of_the_others() {
    let mut entries = failing_checks(102..160);
    entries[2] = Entry { nodes: vec![2], ..earlier((Down, 50, NOW), 0, true) };
    assert_eq!(facts(&[&record("a", &entries, None)]), [(Down, 50, NOW)]);
}

#[test]
fn one_booking_does_not_disprove_the_short_parts_of_a_stop_in_which_many_attempts_have_failed() {
    let listed = |fail| facts(&[&record("a", &[entry((Stopped, 100, 120), fail, [108])], None)]);
    assert_eq!((listed(5), listed(0)), (vec![(Stopped, 100, 108), (Stopped, 109, 120)], vec![]));
}

#[test]
fn the_coarse_timeline_of_a_long_outage_does_not_disprove_a_stop_that_both_gateways_have_had() {
    let stop = entry((Stopped, 400, 460), 0, []);
    let coarse = about("a", entry((Gateway, 100, 900), 0, 100..900));
    assert_eq!(stops(std::slice::from_ref(&stop), &[stop.clone(), coarse], None), [(Stopped, 400, 460)]);
}

#[test]
fn the_coarse_timeline_of_a_gateway_that_has_long_been_blind_does_not_disprove_the_stop_of_another() {
    let listed = stops(&[entry((Stopped, 400, 460), 0, [])], &[entry((Stopped, 100, 900), 0, 100..900)], None);
    assert_eq!(listed, [(Stopped, 400, 460)]);
}

#[test]
fn bookings_disprove_the_loss_of_the_other_nodes_beside_one_in_maintenance() {
    let mut entries = failing_checks(102..160);
    entries[2] = Entry { nodes: vec![2], ..earlier((Maintenance, 50, NOW), 0, true) };
    assert_eq!(facts(&[&record("a", &entries, None)]), [(Maintenance, 50, NOW)]);
}

#[test]
fn one_booking_does_not_disprove_the_loss_of_nodes_whose_proxies_answer_with_an_error() {
    let cause = Some("status-503".to_owned());
    let down = |node| Entry { nodes: vec![node], cause: cause.clone(), ..earlier((Down, 100, 160), 0, true) };
    assert_eq!(facts(&[&record("a", &[down(0), down(1), down(2)], None)]).len(), 3);
}

/// Regression test: a voter froze again and again, and the stops left the list, because bookings had succeeded in its short returns.
#[test]
fn the_bookings_in_a_stop_do_not_disprove_it_if_a_missing_node_has_returned_for_a_moment() {
    let stop = Entry { nodes: vec![1, 2], ..entry((Stopped, 100, 140), 1, [110, 120, 130]) };
    let losses =
        [100, 111, 121, 131].map(|began| Entry { nodes: vec![1], ..earlier((Down, began, began + 9), 0, false) });
    assert_eq!(facts(&[&record("a", &[&losses[..], &[stop]].concat(), None)])[0], (Stopped, 100, 140));
}

#[test]
fn a_node_that_has_returned_in_the_first_seconds_of_a_stop_explains_the_bookings_after_that_too() {
    let stop = Entry { nodes: vec![1, 2], ..entry((Stopped, 100, 119), 0, 105..=107) };
    let losses = [(100, 105), (107, 119)]
        .map(|(began, ended)| Entry { nodes: vec![1], ..earlier((Down, began, ended), 0, false) });
    assert_eq!(facts(&[&record("a", &[&losses[..], &[stop]].concat(), None)])[0], (Stopped, 100, 119));
}

/// Regression test: a partition of all sites had healed in two steps, and the bookings in between took its stop off the list.
#[test]
fn the_bookings_after_a_stop_do_not_disprove_it_although_a_node_is_missed_for_a_moment_longer() {
    let loss = Entry { nodes: vec![2], refuted: true, ..earlier((Down, 100, 144), 0, true) };
    let listed = |booked: &[u64]| {
        let stop = Entry { nodes: vec![1, 2], booked: false, ..entry((Stopped, 100, 140), 0, booked.to_vec()) };
        facts(&[&record("a", &[loss.clone(), stop], None)])
    };
    assert_eq!(
        [listed(&[]), listed(&[100, 139]), listed(&[135])],
        [vec![(Stopped, 100, 140)], vec![(Stopped, 100, 140)], vec![]]
    );
}
