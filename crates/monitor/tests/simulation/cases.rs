//! Situations in which caution alone is not enough. Three nodes, of which node 0 leads.

use failover::{Duration, Timestamp};
use monitor::{Bookings, Key, Sight};

use crate::cluster::Cluster;
use crate::cluster::Defect::{self, *};
use crate::page::Page;

fn watching(cluster: Cluster) -> Page {
    let mut page = Page::open(cluster, 1, Timestamp::from_millis(1_000));
    page.pass(20);
    page
}

fn with(defects: &[(usize, Defect)]) -> Page {
    let mut page = watching(Cluster::new(3));
    for defect in defects {
        page.cluster.defects.push(*defect);
        page.pass(30);
    }
    page
}

fn summary(page: &Page) -> (Bookings, Option<usize>, Vec<Key>) {
    let status = page.status();
    (status.bookings, status.may_fail(), status.problems.iter().map(|problem| problem.key).collect())
}

fn told(page: &Page) -> Vec<Key> {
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
fn an_unreachable_node_is_needed_in_place_of_one_that_is_cut_off() {
    assert_eq!(with(&[(2, Isolated), (1, Hidden)]).status().indispensable(), [0, 1]);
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
fn a_node_that_keeps_crashing_is_unstable_and_told_once() {
    let mut page = with(&[]);
    for _ in 0..5 {
        page.cluster.defects.push((2, Killed));
        page.pass(4);
        page.cluster.defects.clear();
        page.pass(6);
    }
    assert_eq!(summary(&page), (Bookings::Yes, Some(0), vec![Key::Unstable(2)]));
    assert_eq!(told(&page), [Key::Absent(2), Key::Unstable(2)]);

    page.pass(70);
    assert_eq!(page.status().may_fail(), Some(1));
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

#[test]
fn an_alert_waits_for_the_delay_and_the_end_of_quiet_hours_and_survives_a_reload() {
    let mut page = with(&[]);
    page.delay = Duration::from_secs(30);
    page.cluster.defects.push((1, Killed));
    page.pass(25);
    page.is_quiet = true;
    page.pass(25);
    assert_eq!(told(&page), []);

    page.reload();
    page.pass(15);
    assert_eq!(told(&page), [Key::Absent(1)]);
    page.reload();
    page.pass(15);
    assert_eq!(told(&page), []);
}

#[test]
fn a_device_without_a_network_blames_no_node_and_sends_no_alert() {
    let mut page = with(&[]);
    page.sight = Sight::Offline { has_network: false };
    page.cluster.defects.extend([0, 1, 2].map(|node| (node, Hidden)));
    page.pass(60);
    page.cluster.defects.clear();
    page.sight = Sight::Clear;
    page.pass(30);
    assert_eq!((told(&page), page.incidents), (vec![], vec![Key::Offline]));
}
