//! Situations in which caution alone is not enough. Three nodes, of which node 0 leads.

use failover::Timestamp;
use monitor::{Bookings, Contact, Key, Recorded, Remainder, Remedy, Sight};

use crate::cluster::Cluster;
use crate::cluster::Defect::{self, *};
use crate::page::{Page, SECOND, recorded};

pub fn watching(cluster: Cluster) -> Page {
    let mut page = Page::open(cluster, 1, Timestamp::from_millis(1_000));
    page.pass(20);
    page
}

pub fn with(defects: &[(usize, Defect)]) -> Page {
    let mut page = watching(Cluster::new(3));
    for defect in defects {
        page.cluster.defects.push(*defect);
        page.pass(30);
    }
    page
}

pub fn summary(page: &Page) -> (Bookings, Option<usize>, Vec<Key>) {
    let status = page.status();
    (status.bookings, status.may_fail(), status.problems.iter().map(|problem| problem.key).collect())
}

pub fn faults(page: &Page) -> Vec<&'static str> {
    page.status().problems.iter().map(|problem| problem.fault.as_str()).collect()
}

pub fn told(page: &Page) -> Vec<Key> {
    page.alerts.iter().flat_map(|alert| &alert.began).map(|problem| problem.key).collect()
}

#[test]
fn a_lagging_node_is_not_counted_on_and_a_further_death_stops_bookings() {
    assert_eq!(summary(&with(&[(2, Stuck)])), (Bookings::Yes, Some(0), vec![Key::Lagging(2)]));
    let all = vec![Key::Stopped, Key::Absent(1), Key::Lagging(2)];
    assert_eq!(summary(&with(&[(2, Stuck), (1, Killed)])), (Bookings::No, Some(0), all));
}

#[test]
fn each_alert_names_its_own_problem() {
    assert_eq!(told(&with(&[(0, Late), (2, Killed)])), [Key::Slow(0), Key::Absent(2)]);
    assert_eq!(told(&with(&[(2, Killed), (0, Erring)])), [Key::Absent(2), Key::FailingCalls(0)]);
}

#[test]
fn unreachable_nodes_still_vote_but_the_last_reachable_one_must_not_fail() {
    let page = with(&[(1, Hidden), (2, Hidden)]);
    assert_eq!(summary(&page), (Bookings::Yes, Some(0), vec![Key::Absent(1), Key::Absent(2)]));
    assert_eq!((page.status().without(0), page.incidents.len()), (None, 2));
}

#[test]
fn only_the_node_that_connects_the_others_is_indispensable() {
    assert_eq!(with(&[(1, CutFrom(2))]).status().indispensable(), [0]);
}

#[test]
fn a_dead_node_cannot_be_taken_out_of_service_while_the_others_are_no_sure_majority() {
    assert_eq!(with(&[(2, Killed)]).status().not_spare(), [0, 1]);

    let page = with(&[(1, Hidden), (2, Killed)]);
    assert_eq!((page.status().not_spare(), page.status().indispensable()), (vec![0, 1, 2], vec![0, 1]));
}

#[test]
fn an_unreachable_node_is_needed_in_place_of_one_that_is_cut_off() {
    let page = with(&[(2, Isolated), (1, Hidden)]);
    assert_eq!(page.status().indispensable(), [0, 1]);
    assert_eq!(page.status().remainder(1), Some(Remainder::NoMajority));
    assert_eq!(page.status().remainder(2), Some(Remainder::Unchanged));
}

#[test]
fn an_unreachable_node_is_not_called_down_because_its_witnesses_have_failed() {
    let page = with(&[(1, Hidden), (1, CutFrom(2)), (0, Killed)]);
    assert_eq!(faults(&page), ["stopped", "down", "unreachable", "link-cut"]);
    let page = with(&[(1, Hidden), (0, Erring), (2, Frozen)]);
    assert_eq!(faults(&page), ["stopped", "unreachable", "down", "failing-calls"]);

    assert_eq!(faults(&with(&[(1, Hidden), (1, CutFrom(2)), (1, Killed)])), ["down"]);
}

#[test]
fn a_cut_does_not_end_because_its_ends_no_longer_report() {
    for defects in [[Hidden, Hidden], [Erring, Erring], [Hidden, Erring]] {
        let mut page = with(&[(1, CutFrom(2)), (1, defects[0]), (2, defects[1])]);
        assert!(faults(&page).contains(&"link-cut"), "{defects:?}");
        assert_eq!(page.incidents.iter().filter(|key| **key == Key::Link(1, 2)).count(), 1, "{defects:?}");

        page.cluster.defects = vec![(1, defects[0])];
        page.pass(60);
        assert!(page.status().rules_out(Key::Link(1, 2)), "{defects:?}");
    }
}

#[test]
fn a_node_that_is_cut_off_comes_with_the_links_that_it_has_lost() {
    assert_eq!(with(&[(2, CutFrom(0))]).status().cut_off_from(2), [0]);
    assert_eq!(with(&[(2, Isolated)]).status().cut_off_from(2), [0, 1]);
}

#[test]
fn a_cut_is_not_called_resolved_when_one_of_its_ends_fails_altogether() {
    for defect in [Killed, Frozen, Isolated] {
        let mut page = with(&[(1, CutFrom(2)), (2, defect)]);
        page.pass(60);
        assert!(page.alerts.iter().all(|alert| alert.ended.is_empty()), "{defect:?}");
    }
}

#[test]
fn a_page_that_opens_late_takes_from_the_gateways_only_what_it_cannot_see() {
    let mut page = with(&[(1, Hidden), (1, CutFrom(2)), (0, Killed)]);
    let record = Recorded { unreachable: [1].into(), ..recorded(&[Key::Absent(0), Key::Absent(1), Key::Link(1, 2)]) };
    page.reload();
    page.hear_of_record(record.clone());
    assert_eq!(faults(&page), ["stopped", "down", "unreachable", "link-cut"]);
    page.hear_of_record(recorded(&[Key::Absent(0), Key::Absent(1)]));
    assert_eq!(faults(&page), ["stopped", "down", "down"]);

    let mut page = with(&[(1, Killed)]);
    page.hear_of_record(record);
    assert_eq!(faults(&page), ["down"]);
}

#[test]
fn a_cut_stays_one_incident_when_it_comes_to_separate_a_follower_from_the_leader() {
    let mut page = with(&[(1, CutFrom(2))]);
    page.cluster.elect(1);
    page.pass(30);
    assert_eq!(faults(&page), ["cut-off", "link-cut"]);
    assert_eq!(page.incidents.iter().filter(|key| **key == Key::Link(1, 2)).count(), 1);
}

#[test]
fn bookings_stop_when_every_node_fails_its_calls() {
    assert_eq!(with(&[(0, Erring), (1, Erring), (2, Erring)]).status().bookings, Bookings::No);
}

#[test]
fn a_reload_never_rules_out_a_stop_that_failing_calls_cause() {
    let mut page = with(&[(0, Erring), (1, Erring), (2, Isolated)]);
    page.reload();
    for _ in 0..15 {
        page.pass(1);
        assert!(!page.status().rules_out(Key::Stopped));
    }
    assert_eq!(page.status().problem(Key::Stopped).map(|stop| stop.is_exact), Some(false));
}

#[test]
fn nodes_that_report_nothing_never_confirm_bookings() {
    let mut cluster = Cluster::new(3);
    cluster.is_terse = true;
    let mut page = watching(cluster);
    assert_eq!(summary(&page), (Bookings::Unknown, Some(1), vec![]));

    page.cluster.defects.extend([(0, Killed), (1, Killed)]);
    page.pass(20);
    assert_eq!(page.status().bookings, Bookings::No);
}

#[test]
fn a_calm_minute_costs_a_check_and_a_report_for_each_node_every_ten_seconds() {
    let mut page = with(&[]);
    page.requests = 0;
    page.pass(60);
    assert_eq!(page.requests, 36);
}

/// Regression test: with the cluster's clock five minutes behind, a node was "safe to stop" before the others had taken over.
#[test]
fn a_page_dates_a_maintenance_by_its_own_clock_from_when_it_learns_of_it() {
    let mut page = Page::open(Cluster::new(3), 1, Timestamp::from_millis(1_000));
    page.set_maintenance(1, true);
    page.pass(20);

    let before = page.now;
    page.set_maintenance(2, true);
    page.pass(20);
    let left_at = |page: &Page, node: usize| page.status().nodes[node].seen_out_since;
    assert_eq!(left_at(&page, 0), None);
    assert!(left_at(&page, 1).is_some_and(|at| at <= Timestamp::from_millis(2_000)));
    assert!(left_at(&page, 2).is_some_and(|at| at >= before && at.since(before).as_secs() <= 1));

    page.set_maintenance(2, false);
    page.pass(20);
    assert_eq!(left_at(&page, 2), None);
}

#[test]
fn a_node_in_maintenance_that_is_started_where_only_its_peers_reach_it_is_not_gone() {
    let mut page = watching(Cluster::new(3));
    page.set_maintenance(2, true);
    page.cluster.defects.push((2, Killed));
    page.pass(30);
    assert!(page.status().nodes[2].is_gone());

    page.cluster.defects = vec![(2, Hidden)];
    page.pass(12);
    assert_eq!((page.status().nodes[2].is_gone(), told(&page)), (false, vec![]));
}

#[test]
fn a_stop_begins_when_the_last_node_that_was_needed_fell_silent() {
    let page = with(&[(1, Killed), (2, Frozen)]);
    let since = |key| page.status().problem(key).expect("a problem").since;
    assert_eq!(since(Key::Stopped), since(Key::Absent(2)));
}

#[test]
fn a_restarted_node_that_stays_out_of_reach_is_recorded_as_unreachable_from_then_on() {
    let mut page = with(&[(2, Killed)]);
    let restarted = page.now;
    page.cluster.defects = vec![(2, Hidden)];
    page.pass(2);
    assert_eq!(page.status().problems[0].recorded_as.as_str(), "down");
    page.pass(10);
    assert_eq!(page.status().problems[0].recorded_as.as_str(), "unreachable");
    assert!(page.status().problems[0].since >= restarted);
}

#[test]
fn a_booking_disproves_a_stop_that_was_only_inferred_until_a_further_node_fails() {
    let mut page = watching(Cluster::new(3));
    page.cluster.is_terse = true;
    page.reload();
    page.hear_of_booking();
    page.cluster.defects.extend([(1, Hidden), (2, Hidden)]);
    page.pass(15);
    assert_eq!(page.status().bookings, Bookings::No);
    page.hear_of_booking();
    assert_eq!(page.status().bookings, Bookings::Yes);
    page.pass(60);
    assert_eq!(page.status().bookings, Bookings::Unknown);

    let mut without_majority = with(&[(1, Killed), (2, Killed)]);
    without_majority.hear_of_booking();
    assert_eq!(without_majority.status().bookings, Bookings::No);
}

#[test]
fn nodes_that_are_coming_back_are_working_although_none_is_healthy_yet() {
    let mut page = with(&[(0, Killed), (1, Killed), (2, Killed)]);
    page.cluster.defects.clear();
    page.pass_until(|status| status.may_fail() == Some(1));
    assert_eq!((page.status().healthy(), page.status().working()), (0, 3));
}

#[test]
fn a_known_cut_lasts_while_its_node_is_cut_off_and_its_end_is_seen() {
    for first in [(1, CutFrom(2)), (0, CutFrom(2))] {
        let mut page = watching(Cluster::new(3));
        page.cluster.elect(1 - first.0);
        for defect in [first, (2, Isolated)] {
            page.cluster.defects.push(defect);
            page.pass(30);
        }
        let cut = Key::Link(first.0, 2);
        assert_eq!(summary(&page).2, [Key::CutOff(2), cut]);

        page.cluster.defects.clear();
        page.pass_until(|status| status.problem(cut).is_none());
        assert!(page.status().rules_out(cut));
    }
}

#[test]
fn a_node_that_returns_is_not_called_unreachable_because_its_peers_hear_it_first() {
    for defect in [Killed, Frozen] {
        let mut page = with(&[(2, defect)]);
        page.cluster.defects = vec![(2, Hidden)];
        page.pass(2);
        assert_eq!(faults(&page), ["down"], "{defect:?}");
        page.pass(10);
        assert_eq!(faults(&page), ["unreachable"], "{defect:?}");
    }
}

/// Regression test: a restart just after a reload ended the incident, and began one of an unreachable node.
#[test]
fn a_page_that_opens_while_a_node_returns_does_not_record_it_as_unreachable() {
    for restarts_after in 0..6 {
        let mut page = with(&[(2, Killed)]);
        page.reload();
        page.pass(restarts_after);

        page.cluster.defects = vec![(2, Hidden)];
        for _ in 0..4 {
            page.pass(1);
            let mut recorded = page.status().problems.iter().filter(|problem| problem.is_confirmed);
            assert!(recorded.all(|problem| problem.recorded_as.as_str() == "down"), "after {restarts_after} s");
        }
    }
}

#[test]
fn a_majority_that_returns_gets_time_for_an_election_before_its_network_is_blamed() {
    let mut page = with(&[(1, Killed), (2, Killed)]);
    assert!(!page.status().awaits_election);

    page.cluster.defects = vec![(1, Isolated), (2, Isolated)];
    page.pass_until(|status| status.short_of_majority() == 0);
    assert!(page.status().awaits_election);
    page.pass(10);
    assert!(page.status().is_stopped() && !page.status().awaits_election);
}

/// Regression test: a look at the node's log in another window made the page count on it again.
#[test]
fn a_node_stays_unstable_while_the_page_is_hidden_but_only_for_its_minute() {
    for (hidden_for, problems) in [(10, vec![Key::Unstable(2)]), (600, vec![])] {
        let mut page = with(&[]);
        for _ in 0..4 {
            page.cluster.defects.push((2, Killed));
            page.pass(12);
            page.cluster.defects.clear();
            page.pass(6);
        }
        page.sight = Sight::Paused;
        page.pass(hidden_for);
        page.sight = Sight::Clear;
        page.pass(15);

        assert_eq!(summary(&page).2, problems);
    }
}

#[test]
fn a_node_that_kept_crashing_has_its_all_clear_while_the_failover_still_observes_it() {
    let mut page = with(&[]);
    for _ in 0..6 {
        page.cluster.defects.push((2, Killed));
        page.pass(12);
        page.cluster.defects.clear();
        page.pass(12);
    }
    page.pass(70);

    assert_eq!((page.status().nodes[2].contact, page.told(Key::Absent(2))), (Contact::Returning, (1, 1)));
}

#[test]
fn a_node_that_is_stopped_for_maintenance_is_to_be_started_if_the_others_answer_and_are_no_majority() {
    let mut page = with(&[]);
    page.set_maintenance(1, true);
    page.cluster.defects = vec![(1, Killed), (2, Stuck)];
    page.pass(30);

    let last = page.status().advice.last().expect("advice");
    assert_eq!((last.remedy, &last.nodes[..]), (Remedy::Start, &[1][..]));
}

#[test]
fn a_node_that_was_unreachable_is_down_only_since_its_death() {
    let mut page = with(&[(2, Hidden)]);
    let killed = page.now;
    page.cluster.defects = vec![(2, Killed)];
    page.pass_until(|status| status.problems[0].fault.as_str() == "down");

    assert!(page.status().problems[0].since >= killed);
}

#[test]
fn after_a_sleep_that_only_the_calendar_shows_nothing_is_promised_until_the_nodes_have_been_checked_again() {
    for (slept, bookings) in [(9, Bookings::Yes), (3_600, Bookings::Unknown)] {
        let mut page = with(&[]);
        page.pass(3);
        page.slept = slept * SECOND;
        page.pass(1);
        assert_eq!(page.status().bookings, bookings);

        page.pass(4);
        assert_eq!(summary(&page), (Bookings::Yes, Some(1), vec![]));
    }
}

#[test]
fn a_cut_that_was_mended_while_the_page_was_hidden_ends_with_the_first_reports() {
    for (defects, problems) in [(vec![], vec![]), (vec![(1, CutFrom(2))], vec![Key::Link(1, 2)])] {
        let mut page = with(&[(1, CutFrom(2))]);
        page.sight = Sight::Paused;
        page.cluster.defects = defects;
        page.pass(30);
        page.sight = Sight::Clear;
        page.pass(5);

        assert_eq!(summary(&page).2, problems);
    }
}

/// Regression test: it stayed "slow" for as long as it failed requests, which it did at once.
#[test]
fn a_slow_node_that_begins_to_answer_with_prompt_errors_is_no_longer_slow() {
    let mut page = crate::rules::after(30, &[(2, Late)]);
    assert!(page.status().problem(Key::Slow(2)).is_some());

    page.cluster.defects = vec![(2, Erring)];
    page.pass(25);
    assert!(page.status().problem(Key::Slow(2)).is_none() && page.status().problem(Key::FailingCalls(2)).is_some());
}
