//! Which alerts a sequence of situations causes.

#![cfg(test)]

use super::schedule::{Alert, AlertSchedule, Evidence, Trouble};
use crate::api_service::failover::{Duration, Timestamp};
use crate::situation::{News, Situation};

/// Returns the situation of three nodes of which the others are being checked or are coming back.
fn nodes(healthy: usize, failed: usize) -> Situation {
    let down: Vec<usize> = (0..failed).collect();
    let news = match (healthy, failed) {
        (3, _) => News::Well,
        (0, 0) => News::Checking,
        (_, 0) => News::ComingBack(vec![0]),
        (_, 1) => News::Down(down.clone()),
        (_, 2) => News::Stopped,
        _ => News::Unreachable,
    };
    let returning = if let News::ComingBack(nodes) = &news { nodes.clone() } else { Vec::new() };
    Situation { news, healthy, total: 3, down, returning, ..Situation::unknown() }
}

fn with(news: News) -> Situation {
    Situation { news, ..nodes(3, 0) }
}

/// The nodes that the situation does not name are fine.
fn evidence_of(situation: &Situation) -> Evidence {
    let named = [&situation.news.nodes()[..], &situation.down, &situation.returning].concat();
    Evidence { fine: (0..3).filter(|node| !named.contains(node)).collect(), ..Evidence::default() }
}

/// Returns the alerts of a page with a delay of one second, which also looks when the schedule asks for it. `amend` adds to the
/// evidence of the step that begins at a second.
fn watched(steps: &[(u64, Situation)], amend: impl Fn(u64, &mut Evidence)) -> Vec<(u64, Alert)> {
    let (mut schedule, mut alerts, grace) = (AlertSchedule::default(), Vec::new(), Duration::from_secs(1));
    let ends = steps.iter().skip(1).map(|(at, _)| *at).chain([1_000]);
    for ((from, situation), until) in steps.iter().zip(ends) {
        let (mut evidence, mut next) = (evidence_of(situation), Some(*from));
        amend(*from, &mut evidence);
        while let Some(at) = next.filter(|at| *at < until) {
            let now = Timestamp::from_millis(at * 1_000);
            alerts.extend(schedule.look_with(situation, &evidence, now, grace, false).map(|alert| (at, alert)));
            next = schedule.next_look(now, grace).map(|wait| at + wait.as_secs());
        }
    }
    alerts
}

const OFF: Duration = Duration::ZERO;

/// Returns the alerts for a sequence of states, which are given with their times in seconds.
fn reported(steps: &[(u64, Situation)], grace: Duration, quiet: impl Fn(u64) -> bool) -> Vec<(u64, Alert)> {
    let mut schedule = AlertSchedule::default();
    let mut look = |(at, situation): &(u64, Situation)| {
        let alert = schedule.look_with(
            situation,
            &evidence_of(situation),
            Timestamp::from_millis(at * 1_000),
            grace,
            quiet(*at),
        );
        alert.map(|alert| (*at, alert))
    };
    steps.iter().filter_map(&mut look).collect()
}

#[test]
fn a_node_that_fails_is_told_once_and_what_was_so_before_anybody_watched_is_not() {
    let steps = [(0, nodes(0, 0)), (1, nodes(3, 0)), (2, nodes(2, 1)), (3, nodes(2, 1))];
    assert_eq!(reported(&steps, OFF, |_| false), [(2, Alert::NodeFailed)]);
    assert_eq!(reported(&[(0, nodes(0, 0)), (1, nodes(2, 1))], OFF, |_| false), []);
}

#[test]
fn an_outage_is_told_once_and_the_return_of_the_last_node_too() {
    let steps = [(0, nodes(2, 1)), (1, nodes(0, 3)), (2, nodes(0, 3)), (3, nodes(1, 2))];
    assert_eq!(reported(&steps, OFF, |_| false), [(1, Alert::NoQuorum)]);
    let steps = [(0, nodes(3, 0)), (1, nodes(2, 1)), (2, nodes(2, 0)), (3, nodes(3, 0))];
    assert_eq!(reported(&steps, OFF, |_| false), [(1, Alert::NodeFailed), (3, Alert::Back)]);
}

#[test]
fn trouble_that_ends_within_the_grace_is_never_told_and_neither_is_its_end() {
    let grace = Duration::from_secs(30);
    let short = [(0, nodes(3, 0)), (5, nodes(2, 1)), (20, nodes(2, 0)), (40, nodes(3, 0))];
    assert_eq!(reported(&short, grace, |_| false), []);
    let long = [(0, nodes(3, 0)), (5, nodes(2, 1)), (34, nodes(2, 1)), (35, nodes(2, 1))];
    assert_eq!(reported(&long, grace, |_| false), [(35, Alert::NodeFailed)]);
}

#[test]
fn in_quiet_hours_nothing_is_told_and_what_lasts_is_told_when_they_end() {
    let steps = [(0, nodes(3, 0)), (5, nodes(2, 1)), (90, nodes(2, 1)), (100, nodes(2, 1))];
    assert_eq!(reported(&steps, OFF, |at| at < 100), [(100, Alert::NodeFailed)]);
    let over = [(0, nodes(3, 0)), (5, nodes(2, 1)), (90, nodes(3, 0)), (100, nodes(3, 0))];
    assert_eq!(reported(&over, OFF, |at| at < 100), []);
}

#[test]
fn while_something_waits_to_be_told_the_next_look_is_at_the_end_of_the_grace() {
    let (at, grace) = (|second: u64| Timestamp::from_millis(second * 1_000), Duration::from_secs(30));
    let mut schedule = AlertSchedule::default();
    schedule.look(&nodes(3, 0), at(0), grace, false);
    assert_eq!(schedule.next_look(at(0), grace), None);
    schedule.look(&nodes(2, 1), at(10), grace, false);
    assert_eq!(schedule.next_look(at(12), grace), Some(Duration::from_secs(28)));
    assert_eq!(schedule.next_look(at(90), grace), Some(Duration::from_secs(60)), "quiet hours delay the alert");
}

#[test]
fn a_second_failure_is_told_although_something_else_has_been_amiss_since_the_first() {
    for news in [News::Slow(vec![1]), News::Cut(1, 2), News::Duplicate(1, 2)] {
        let amiss = Situation { news, ..nodes(3, 0) };
        let steps = [(0, amiss.clone()), (1, nodes(1, 2)), (2, amiss), (3, nodes(2, 1))];
        assert_eq!(reported(&steps, OFF, |_| false), [(1, Alert::NoQuorum), (2, Alert::Back), (3, Alert::NodeFailed)]);
    }
}

#[test]
fn a_node_that_fails_while_another_is_coming_back_is_told_and_a_relapse_is_not() {
    let with =
        |down: usize, returning: usize| Situation { down: vec![down], returning: vec![returning], ..nodes(1, 1) };
    let steps =
        [(0, nodes(3, 0)), (1, nodes(2, 1)), (2, with(1, 0)), (3, with(0, 1)), (4, nodes(2, 1)), (5, with(1, 0))];
    assert_eq!(reported(&steps, OFF, |_| false), [1, 2, 5].map(|at| (at, Alert::NodeFailed)));
}

#[test]
fn that_bookings_have_resumed_is_told_although_a_node_stays_down() {
    let steps = [(0, nodes(3, 0)), (1, nodes(1, 2)), (2, nodes(2, 1)), (3, nodes(2, 1)), (4, nodes(1, 2))];
    assert_eq!(reported(&steps, OFF, |_| false), [(1, Alert::NoQuorum), (2, Alert::Back), (4, Alert::NoQuorum)]);
}

#[test]
fn a_node_that_was_irregular_when_the_page_opened_is_told_when_it_dies_unless_it_has_never_answered() {
    let steps = [(0, with(News::Irregular(vec![0]))), (60, nodes(2, 1)), (90, nodes(3, 0))];
    let silent_until =
        |end: u64| watched(&steps, |at, known| known.suspected.extend((at < end).then_some(Trouble::Down(0))));
    assert_eq!(silent_until(0), [(61, Alert::NodeFailed), (90, Alert::Back)]);
    assert_eq!(silent_until(30), silent_until(0));
    assert_eq!(silent_until(90), [(90, Alert::Back)]);
}

#[test]
fn a_suspicion_at_the_start_that_is_cleared_causes_no_all_clear() {
    let steps = [(0, with(News::Irregular(vec![0]))), (1, nodes(3, 0))];
    assert_eq!(watched(&steps, |at, known| known.suspected.extend((at == 0).then_some(Trouble::Down(0)))), []);
}

#[test]
fn a_node_that_fails_again_is_told_again_although_another_stays_irregular() {
    let steps = [(0, nodes(3, 0)), (10, nodes(2, 1)), (20, with(News::Irregular(vec![1]))), (30, nodes(2, 1))];
    assert_eq!(watched(&steps, |_, _| ()), [11, 31].map(|at| (at, Alert::NodeFailed)));
}

#[test]
fn a_node_that_fails_its_calls_is_told_and_so_is_its_death() {
    let steps = [(0, nodes(3, 0)), (10, with(News::Irregular(vec![0]))), (20, nodes(2, 1))];
    let alerts = watched(&steps, |at, known| known.failing_calls.extend((at == 10).then_some(0)));
    assert_eq!(alerts, [11, 21].map(|at| (at, Alert::NodeFailed)));
}

#[test]
fn a_node_that_keeps_crashing_is_told_once_although_each_absence_is_shorter_than_the_grace() {
    let crashes = (1..12).flat_map(|round| [(round * 10, nodes(2, 1)), (round * 10 + 6, nodes(2, 0))]);
    let steps: Vec<_> = [(0, nodes(3, 0))].into_iter().chain(crashes).collect();
    assert_eq!(reported(&steps, Duration::from_secs(30), |_| false), [(60, Alert::NodeFailed)]);
}

#[test]
fn a_stop_of_bookings_right_after_a_cut_is_told_without_a_further_delay() {
    let steps = [(0, nodes(3, 0)), (10, with(News::Apart(vec![2]))), (20, nodes(1, 2))];
    assert_eq!(watched(&steps, |_, _| ()), [(11, Alert::NodeFailed), (21, Alert::NoQuorum)]);
}

#[test]
fn a_cut_that_comes_and_goes_is_told_once_and_its_end_when_it_has_stayed_away() {
    let flaps = (1..6).flat_map(|round| [(round * 20, with(News::Apart(vec![2]))), (round * 20 + 10, nodes(3, 0))]);
    let steps: Vec<_> = [(0, nodes(3, 0))].into_iter().chain(flaps).collect();
    assert_eq!(watched(&steps, |_, _| ()), [(21, Alert::NodeFailed), (140, Alert::Back)]);
    assert_eq!(reported(&steps, Duration::from_secs(30), |_| false), [(80, Alert::NodeFailed)]);
}

#[test]
fn an_alert_that_an_earlier_page_has_left_pending_is_sent_on_time_if_its_cause_lasts() {
    for (situation, expected) in [(nodes(1, 2), Some(Alert::NoQuorum)), (nodes(3, 0), None)] {
        let (mut schedule, grace) = (AlertSchedule::after(Some(Duration::from_secs(10))), Duration::from_secs(30));
        assert!(schedule.is_pending());
        let alerts =
            [0, 19, 20, 60].map(|at| schedule.look(&situation, Timestamp::from_millis(at * 1_000), grace, false));
        assert_eq!((alerts, schedule.is_pending()), ([None, None, expected, None], false));
    }
}

#[test]
fn connections_that_return_one_by_one_are_no_failure_and_one_that_stays_away_is() {
    let offline = || with(News::Offline);
    let steps =
        [(0, nodes(3, 0)), (10, offline()), (20, offline()), (22, nodes(1, 2)), (24, nodes(2, 1)), (26, nodes(3, 0))];
    let network = |at, known: &mut Evidence| known.has_network = at != 10;
    assert_eq!(watched(&steps, network), []);
    assert_eq!(watched(&steps[..5], network), [(27, Alert::NodeFailed)]);
    assert_eq!(watched(&steps[..3], network), [(25, Alert::NoQuorum)]);
}

#[test]
fn a_network_that_comes_and_goes_does_not_hold_an_alert_back_for_good() {
    let flaps = (1..20).flat_map(|round| [(round * 4, with(News::Offline)), (round * 4 + 1, nodes(1, 2))]);
    let steps: Vec<_> = [(0, nodes(3, 0))].into_iter().chain(flaps).collect();
    assert_eq!(watched(&steps, |_, _| ()), [(11, Alert::NoQuorum)]);
}

#[test]
fn the_return_of_the_site_is_told_without_a_node_that_is_merely_late() {
    let steps = [(0, nodes(3, 0)), (10, with(News::Offline)), (20, nodes(2, 1)), (23, nodes(3, 0))];
    let alerts = |steps| watched(steps, |_, known| known.has_network = true);
    assert_eq!(alerts(&steps), [(11, Alert::NoQuorum), (23, Alert::Back)]);
    assert_eq!(alerts(&steps[..3])[1..], [(25, Alert::Back)]);
}

#[test]
fn a_node_that_was_said_to_be_coming_back_is_told_when_it_dies_again() {
    let steps = [(0, nodes(3, 0)), (10, nodes(1, 2)), (20, nodes(2, 0)), (30, nodes(2, 1))];
    assert_eq!(watched(&steps, |_, _| ()), [(11, Alert::NoQuorum), (20, Alert::Back), (31, Alert::NodeFailed)]);
}
