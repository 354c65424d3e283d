//! What an operator is told, and when. Three nodes, of which node 0 leads.

use failover::{Duration, Timestamp};
use monitor::{Alert, Bookings, Experience, Failing, Fault, Key, Notifier, Observation, Remedy, Sight};

use crate::cases::{faults, summary, told, watching, with};
use crate::cluster::Defect::*;
use crate::cluster::{Class, Cluster, Effect};
use crate::observer::{Observer, REFUSED};
use crate::page::{Page, SECOND};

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
    assert_eq!(told(&page), [Key::Absent(2)]);

    page.pass(70);
    assert_eq!(page.status().may_fail(), Some(1));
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
fn the_alert_of_a_lost_node_waits_until_the_leader_would_have_noticed_a_stop() {
    let mut page = with(&[]);
    page.cluster.defects.push((2, Killed));
    page.pass_until(|status| !status.problems.is_empty());
    page.pass(2);
    assert_eq!(told(&page), []);
    page.pass(2);
    assert_eq!(told(&page), [Key::Absent(2)]);
}

#[test]
fn an_all_clear_waits_for_the_end_of_quiet_hours() {
    let ended = |page: &Page| -> Vec<Key> {
        page.alerts.iter().flat_map(|alert| &alert.ended).map(|problem| problem.key).collect()
    };
    let mut page = with(&[(1, Killed)]);
    assert_eq!(told(&page), [Key::Absent(1)]);

    page.is_quiet = true;
    page.cluster.defects.clear();
    page.pass(120);
    assert_eq!(ended(&page), []);

    page.is_quiet = false;
    page.pass(2);
    assert_eq!(ended(&page), [Key::Absent(1)]);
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

#[test]
fn a_node_in_maintenance_shows_that_it_is_cut_off_and_alerts_nobody() {
    let mut page = watching(Cluster::new(3));
    page.set_maintenance(2, true);
    page.cluster.defects.push((2, Isolated));
    page.pass(30);
    assert_eq!((page.status().nodes[2].excused[0].fault, told(&page)), (Fault::CutOff, vec![]));
}

#[test]
fn failing_bookings_are_told_although_the_first_of_them_preceded_the_page() {
    let mut page = watching(Cluster::new(3));
    page.hear_of_failures(Timestamp::ZERO);
    assert_eq!(told(&page), [Key::FailingBookings]);
}

/// Regression test: no alert named the node that stayed dead, and the two that returned were "resolved".
#[test]
fn after_an_outage_of_all_nodes_only_the_one_that_does_not_return_is_told() {
    let mut page = with(&[]);
    page.cluster.defects = vec![(0, Killed), (1, Killed), (2, Killed)];
    page.pass(30);
    assert_eq!(told(&page), [Key::Stopped]);

    page.cluster.defects = vec![(2, Killed)];
    page.pass(90);
    assert_eq!((told(&page), page.told(Key::Absent(0))), (vec![Key::Stopped, Key::Absent(2)], (0, 0)));
}

#[test]
fn each_death_of_a_node_that_was_unreachable_is_news_and_all_have_one_all_clear() {
    let mut page = with(&[(2, Hidden), (2, Killed)]);
    assert_eq!(told(&page), [Key::Absent(2); 2]);

    for defect in [Killed, Hidden, Killed] {
        page.cluster.defects = vec![(2, defect)];
        page.pass(90);
    }
    assert_eq!(told(&page), [Key::Absent(2); 4]);

    page.cluster.defects.clear();
    page.pass(90);
    assert_eq!(page.told(Key::Absent(2)), (1, 1));
}

#[test]
fn a_cut_link_of_a_node_in_maintenance_is_shown_and_told_only_when_that_returns() {
    let mut page = with(&[]);
    page.set_maintenance(2, true);
    page.cluster.defects.push((2, CutFrom(1)));
    page.pass(30);
    assert_eq!((faults(&page), told(&page)), (vec!["link-cut"], vec![]));

    page.set_maintenance(2, false);
    page.pass(10);
    assert_eq!(told(&page), [Key::Link(1, 2)]);
}

#[test]
fn an_alert_that_was_held_back_is_not_sent_after_a_gap_in_which_its_node_was_mended() {
    let mut page = with(&[]);
    page.is_quiet = true;
    page.cluster.defects.push((2, Killed));
    page.pass(30);
    page.sight = Sight::Paused;
    page.cluster.defects.clear();
    page.pass(30);

    (page.sight, page.is_quiet) = (Sight::Clear, false);
    page.pass(60);
    assert_eq!(told(&page), []);
}

/// Regression test: "This site and its nodes cannot be reached" was sent in the moment in which the device's network returned.
#[test]
fn a_site_that_is_not_reached_is_news_only_when_the_network_of_the_device_has_been_back_for_a_while() {
    for (unreached_for, news) in [(3, vec![]), (8, vec![Key::Offline])] {
        let mut page = with(&[]);
        for (has_network, seconds) in [(false, 20), (true, unreached_for)] {
            page.sight = Sight::Offline { has_network };
            page.pass(seconds);
        }
        page.sight = Sight::Clear;
        page.pass(30);

        assert_eq!(told(&page), news);
    }
}

/// Regression test: a gateway that crashed every 12 s raised five alerts and five all-clears in a minute.
#[test]
fn a_site_that_keeps_dropping_out_has_its_second_all_clear_only_after_a_minute() {
    let mut page = with(&[]);
    for _ in 0..5 {
        for (sight, seconds) in [(Sight::Offline { has_network: true }, 4), (Sight::Clear, 15)] {
            page.sight = sight;
            page.pass(seconds);
        }
    }
    assert_eq!(page.told(Key::Offline), (2, 1));

    page.pass(60);
    assert_eq!(page.told(Key::Offline), (2, 2));
}

#[test]
fn a_node_has_no_all_clear_because_the_record_that_blamed_it_can_no_longer_be_loaded() {
    let mut page = with(&[]);
    let blamed = Experience { failing_nodes: [(1, Failing::Bookings)].into(), ..Experience::default() };
    let unheard = Experience { once_blamed: [1].into(), ..Experience::default() };

    for (experience, has_problem, alerts) in
        [(blamed, true, (1, 0)), (unheard, false, (1, 0)), (Experience::default(), false, (1, 1))]
    {
        page.hear(vec![Observation::Bookings(experience)]);
        page.pass(40);
        assert_eq!((!page.status().problems.is_empty(), page.told(Key::FailingCalls(1))), (has_problem, alerts));
    }
}

#[test]
fn the_site_is_back_only_when_a_node_answers() {
    let mut page = with(&[]);
    page.cluster.defects.extend([0, 1, 2].map(|node| (node, Killed)));
    for sight in [Sight::Offline { has_network: true }, Sight::Clear] {
        page.sight = sight;
        page.pass(30);
    }
    assert_eq!((page.told(Key::Offline), page.told(Key::Stopped)), ((1, 0), (1, 0)));

    page.cluster.defects.clear();
    page.pass(30);
    assert_eq!(page.told(Key::Offline), (1, 1));
}

/// Regression test: a stop soon after a change of the list raised no alert.
#[test]
fn after_a_change_of_the_list_nodes_are_told_again_and_a_stop_only_once() {
    let mut page = with(&[(2, Killed)]);
    page.begin_list();
    page.cluster.defects.push((1, Killed));
    page.pass(20);
    page.begin_list();
    page.pass(20);
    assert_eq!([Key::Stopped, Key::Absent(2)].map(|key| page.told(key)), [(1, 0), (3, 0)]);

    page.cluster.defects.clear();
    page.pass(20);
    assert_eq!(page.told(Key::Stopped), (1, 1));
}

/// Regression test: a node that had just returned when the nodes were renamed never got its all-clear.
#[test]
fn an_all_clear_follows_its_machine_into_another_list() {
    for position in [Some(2), Some(1), None] {
        let mut page = with(&[(2, Killed)]);
        page.cluster.defects.clear();
        page.pass_until(|status| status.problems.is_empty());
        page.begin_list_with(|_| position);
        page.pass(60);

        let ended: Vec<_> = page.alerts.iter().flat_map(|alert| &alert.ended).map(|problem| problem.key).collect();
        assert_eq!(ended, Vec::from_iter(position.map(Key::Absent)));
    }
}

#[test]
fn an_alert_that_waits_for_its_delay_keeps_its_time_over_a_change_of_the_list() {
    let mut page = with(&[]);
    page.delay = Duration::from_secs(60);
    page.cluster.defects.push((2, Killed));
    page.pass(55);
    page.begin_list();
    assert_eq!(told(&page), []);

    page.pass(20);
    assert_eq!(told(&page), [Key::Absent(2)]);
}

/// Regression test: two alerts within a second said that bookings had stopped.
#[test]
fn the_loss_of_a_node_and_the_stop_that_it_causes_share_an_alert() {
    let (mut observer, mut notifier) = (Observer::settled(), Notifier::new(None, Timestamp::ZERO));
    let mut alerts = Vec::new();
    for (node, seconds) in [(2, 20), (0, 1), (1, 10)] {
        if node == 1 {
            observer.nodes[1].health.quorum = Some(false);
        } else {
            observer.nodes[node].failure = REFUSED;
        }
        for _ in 0..seconds {
            observer.pass(1);
            alerts.extend(notifier.poll(observer.status(), Duration::ZERO, false, observer.now));
        }
    }

    let began = |alert: &Alert| alert.began.iter().map(|problem| problem.key).collect::<Vec<_>>();
    assert_eq!(Vec::from_iter(alerts.iter().map(began)), [vec![Key::Absent(2)], vec![Key::Stopped, Key::Absent(0)]]);
}

/// Regression test: "Bookings have been stopped for 20 s" stood beside "Last booking: 8 s ago".
#[test]
fn a_booking_ends_the_stop_of_a_gateway_however_soon_the_next_one_begins() {
    for (sent_ago, is_over) in [(0, true), (15, false)] {
        let mut observer = Observer::settled();
        observer.nodes.iter_mut().for_each(|node| node.health.quorum = Some(false));
        observer.pass(15);
        observer.nodes = Observer::start().nodes;
        observer.pass(1);

        let sent_at = Some(observer.now.saturating_sub(sent_ago * SECOND));
        let booked = Experience { succeeded_at: Some(observer.now), sent_at, ..Experience::default() };
        observer.monitor.handle([Observation::Bookings(booked)], observer.now);
        assert_eq!(observer.status().problem(Key::Stopped).is_none(), is_over);
    }
}

/// Regression test: for an administrator on a slow line, a whole outage merely "could not be confirmed".
#[test]
fn a_stop_is_told_although_a_slow_follower_goes_on_hearing_its_leader() {
    let mut page = Page::open(Cluster::new(5), 1, Timestamp::from_millis(1_000));
    page.lag_ms = 600..=600;
    page.pass(20);
    page.cluster.defects = vec![(3, Killed), (4, Killed), (2, Isolated)];
    page.pass(30);
    assert_eq!(page.told(Key::Stopped), (1, 0));
}

/// Regression test: the node that was cut off was the only "healthy" one.
#[test]
fn a_quick_node_is_found_cut_off_from_slow_ones() {
    let slow = Requests(Class::All, Effect::Delay(2_200), 100);
    let mut page = with(&[(1, slow), (2, slow)]);
    page.cluster.defects.push((0, Isolated));
    page.pass(30);
    assert_eq!(page.told(Key::CutOff(0)), (1, 0));
}

/// Regression test: bookings stopped with that restart, because the third node had no links.
#[test]
fn a_silent_node_is_not_to_be_restarted_if_the_others_do_not_report_their_majority() {
    let mut page = with(&[]);
    page.cluster.is_terse = true;
    page.pass(60);
    page.cluster.defects = vec![(1, Frozen)];
    page.pass(30);
    assert_eq!(Vec::from_iter(page.status().advice.iter().map(|advice| advice.remedy)), [Remedy::Unknown]);
}

/// Regression test: three drills raised the alert that their node was unstable.
#[test]
fn failures_that_a_page_simulates_make_no_node_unstable() {
    for is_drill in [true, false] {
        let mut observer = Observer::settled();
        for second in 0..60 {
            let fails = second % 20 < 10;
            observer.nodes[2].failure = REFUSED.filter(|_| fails);
            observer.monitor.handle((is_drill && fails).then_some(Observation::Drill(2)), observer.now);
            observer.pass(1);
        }
        assert_eq!(observer.status().problem(Key::Unstable(2)).is_none(), is_drill);
    }
}
