//! What a page asks, and when.

use failover::{FailureReason, Timestamp};
use monitor::{Attention, Demand, Focus, Key, Member, Observation, Pace, Recorded, Schedule, Sight, Task};

use crate::cluster::Cluster;
use crate::cluster::Defect::{CutFrom, Frozen, Killed, Late, Stuck};
use crate::gateway::Gateway;
use crate::observer::Observer;
use crate::page::{Page, SECOND};

/// Returns a page with gateways that has been open for a while.
fn settled(size: usize, change: impl FnOnce(&mut Demand)) -> Page {
    let mut page = Page::open(Cluster::new(size), 1, Timestamp::from_millis(1_000));
    page.demand.has_records = true;
    page.demand.has_gateways = true;
    change(&mut page.demand);
    page.pass(30);
    page
}

/// Returns how often each of these tasks is done in the next seconds.
fn counts<const N: usize>(page: &mut Page, seconds: u64, tasks: [Task; N]) -> [usize; N] {
    page.tasks.clear();
    page.pass(seconds);
    tasks.map(|task| page.tasks.iter().filter(|done| **done == task).count())
}

const ALL: [Task; 4] = [Task::CheckAll, Task::Report(0), Task::Records, Task::Gateways];

#[test]
fn a_calm_page_asks_for_everything_once_an_interval() {
    assert_eq!(counts(&mut settled(3, |_| ()), 60, ALL), [6; 4]);
}

/// Regression test: with a refresh of 60 s, bookings were said to work for 58 s in which all failed.
#[test]
fn a_longer_interval_spares_the_nodes_and_does_not_apply_to_the_records() {
    let mut page = settled(3, |demand| demand.every = Some(60 * SECOND));
    assert_eq!(counts(&mut page, 120, ALL), [2, 2, 12, 2]);
}

/// Regression test: with a refresh of 5 min, "One may fail" stood above "The link between nodes 1 and 2 is cut, ongoing".
#[test]
fn a_page_with_a_long_interval_looks_for_what_the_gateways_have_found_and_then_calms_down() {
    for (defect, key) in [(CutFrom(1), Key::Link(1, 2)), (Stuck, Key::Lagging(2)), (Late, Key::Slow(2))] {
        let mut page = settled(3, |demand| demand.every = Some(600 * SECOND));
        page.gateways = vec![Gateway::start(0, &page.cluster, page.now)];
        page.pass(30);
        page.cluster.defects.push((2, defect));
        page.pass(35);
        assert!(page.status().problem(key).is_some(), "{key:?}");

        page.cluster.defects.clear();
        page.pass(100);
        assert_eq!(page.status().pace, Pace::Calm, "{key:?}");
    }
}

/// Regression test: with a refresh of 3 min, the badge "leader" stayed with a follower for that long.
#[test]
fn a_page_with_a_long_interval_asks_once_when_the_gateways_have_another_leader() {
    let mut page = settled(3, |demand| demand.every = Some(600 * SECOND));
    page.gateways = vec![Gateway::start(0, &page.cluster, page.now)];
    page.pass(30);
    page.cluster.elect(2);

    assert_eq!(counts(&mut page, 15, [Task::Report(0)]), [1]);
    assert_eq!(page.status().leading(), Some(2));
}

/// Regression test: `/cluster` went on checking the nodes.
#[test]
fn no_page_asks_while_the_refresh_is_off_until_the_operator_refreshes() {
    for focus in [Focus::Nodes, Focus::Node(0), Focus::Reports, Focus::History] {
        let mut page = settled(3, |demand| {
            demand.every = None;
            demand.focus = vec![focus];
        });
        assert!(page.tasks.contains(&Task::Report(0)), "a page that opens looks once");

        page.tasks.clear();
        page.pass(60);
        assert_eq!(page.tasks, [], "{focus:?}");

        page.schedule.refresh();
        assert_eq!(counts(&mut page, 60, [Task::Report(0), Task::Records, Task::Gateways]), [1; 3]);
    }
}

/// Regression test: a node that was taken off the list just after its death stayed hidden for 30 s, or for good.
#[test]
fn with_the_refresh_off_a_new_list_is_watched_until_the_peers_can_have_missed_an_unlisted_member() {
    for (first, then) in [(Some(true), Some(false)), (None, Some(false)), (Some(true), Some(true))] {
        let mut cluster = Cluster::new(4);
        cluster.unlisted = vec![Member { id: "4".into(), is_up: first }];
        let mut page = Page::open(cluster, 1, Timestamp::from_millis(1_000));
        page.demand.every = None;
        page.pass(3);

        page.cluster.unlisted[0].is_up = then;
        page.pass(2);
        assert_eq!(page.status().problem(Key::UnlistedDown).is_some(), then == Some(false));

        page.pass(10);
        assert!(counts(&mut page, 60, [Task::Report(0)]) <= [2], "it does not go on asking closely");
    }
}

#[test]
fn a_page_that_displays_the_reports_asks_for_them_every_second() {
    assert_eq!(counts(&mut settled(3, |demand| demand.focus = vec![Focus::Reports]), 60, ALL), [6, 60, 30, 6]);
}

#[test]
fn a_hidden_page_asks_nothing_and_everything_when_it_is_shown_again() {
    let mut page = settled(3, |_| ());
    page.sight = Sight::Paused;
    page.pass(1);
    assert_eq!(counts(&mut page, 60, ALL), [0; 4]);

    page.sight = Sight::Clear;
    assert!(counts(&mut page, 2, ALL).iter().all(|count| *count > 0));
}

#[test]
fn a_page_that_reaches_nothing_goes_on_asking_for_the_records_if_it_has_a_network() {
    for (has_network, reads) in [(true, 6), (false, 0)] {
        let mut page = settled(3, |_| ());
        page.sight = Sight::Offline { has_network };
        page.pass(5);
        assert_eq!(counts(&mut page, 30, [Task::Records, Task::Report(0)]), [reads, 0]);
    }
}

#[test]
fn of_many_nodes_only_the_worst_are_asked_and_only_where_their_reports_are_displayed() {
    let mut page = settled(40, |_| ());
    page.cluster.defects.push((39, Killed));
    assert_eq!(counts(&mut page, 30, [Task::Report(0), Task::Report(39)]), [0, 0]);

    page.demand.focus = vec![Focus::Reports];
    assert_eq!(counts(&mut page, 5, [0, 14, 15, 39].map(Task::Report)), [5, 5, 0, 5]);

    page.demand.focus = vec![Focus::Node(20)];
    assert_eq!(counts(&mut page, 1, [0, 20].map(Task::Report)), [0, 1]);
}

#[test]
fn a_record_with_an_open_incident_is_read_although_all_is_calm_and_the_refresh_is_off() {
    let mut page = settled(3, |demand| {
        demand.every = None;
        demand.has_recorded_trouble = true;
    });
    assert_eq!(counts(&mut page, 60, ALL), [0, 0, 30, 0]);
}

/// Returns the tasks of the next second, which end at once. No node gives a report.
fn next_tasks(schedule: &mut Schedule, observer: &mut Observer, demand: &Demand) -> Vec<Task> {
    observer.pass(1);
    let tasks = schedule.due(&observer.monitor, demand.clone(), observer.now);
    tasks.iter().for_each(|task| schedule.end(*task, matches!(task, Task::Report(_)), observer.now));
    tasks
}

#[test]
fn only_a_visible_page_follows_a_load_test_and_a_maintenance_every_second_even_with_the_refresh_off() {
    for (is_visible, expected) in [(true, vec![Task::CheckAll, Task::Absences]), (false, vec![])] {
        let (mut schedule, mut observer) = (Schedule::default(), Observer::settled());
        let demand = Demand { is_visible, focus: vec![Focus::LoadTest], has_absences: true, ..Demand::default() };
        next_tasks(&mut schedule, &mut observer, &demand);

        assert_eq!(next_tasks(&mut schedule, &mut observer, &demand), expected);
    }
}

#[test]
fn what_comes_into_view_is_asked_for_at_once_and_only_once() {
    for (focus, task) in [
        (Focus::Nodes, Task::CheckAll),
        (Focus::Node(1), Task::Check(1)),
        (Focus::Reports, Task::Gateways),
        (Focus::History, Task::Records),
    ] {
        let (mut schedule, mut observer) = (Schedule::default(), Observer::settled());
        let is_asked = [vec![focus], vec![], vec![focus], vec![focus]].map(|focus| {
            let demand = Demand { is_visible: true, focus, has_records: true, has_gateways: true, ..Demand::default() };
            next_tasks(&mut schedule, &mut observer, &demand).contains(&task)
        });

        assert_eq!(is_asked, [true, false, true, false], "{focus:?}");
    }
}

#[test]
fn a_node_that_gives_no_report_is_asked_again_only_every_half_minute_while_all_is_calm() {
    let (mut schedule, mut observer) = (Schedule::default(), Observer::settled());
    let demand = Demand { every: Some(10 * SECOND), is_visible: true, ..Demand::default() };

    let asked: Vec<_> =
        (0..=60).filter(|_| next_tasks(&mut schedule, &mut observer, &demand).contains(&Task::Report(0))).collect();
    assert_eq!(asked, [0, 30, 60]);
}

#[test]
fn a_task_is_not_begun_again_before_it_has_ended() {
    let (mut schedule, observer) = (Schedule::default(), Observer::settled());
    let demand = Demand { every: Some(SECOND), is_visible: true, has_records: true, ..Demand::default() };
    let reports = [0, 1, 2].map(Task::Report);
    assert_eq!(
        schedule.due(&observer.monitor, demand.clone(), observer.now),
        [&reports[..], &[Task::Records]].concat()
    );

    assert_eq!(schedule.due(&observer.monitor, demand, observer.now + 5 * SECOND), []);
    for report in reports {
        assert!(schedule.awaits_reports());
        schedule.end(report, false, observer.now);
    }
    assert!(!schedule.awaits_reports());
}

#[test]
fn when_a_node_fails_another_is_asked_once_whether_that_was_planned() {
    let (mut schedule, mut observer) = (Schedule::default(), Observer::settled());
    let demand = Demand { is_visible: true, knows_maintenance: Some(1), ..Demand::default() };
    assert_eq!(next_tasks(&mut schedule, &mut observer, &demand), []);

    observer.nodes[2].failure = Some(FailureReason::Network);
    assert_eq!(
        (0..10).filter(|_| next_tasks(&mut schedule, &mut observer, &demand).contains(&Task::Check(1))).count(),
        1
    );
}

#[test]
fn the_nodes_are_asked_more_often_the_more_is_wrong_and_the_closer_the_operator_looks() {
    let attentions = [Attention::Close, Attention::Every(10 * SECOND), Attention::Off, Attention::Hidden];
    let mut status = Observer::settled().monitor.status().clone();

    for (pace, expected) in [
        (Pace::Calm, [Some(1), Some(10), None, Some(60)]),
        (Pace::Troubled, [1, 1, 30, 30].map(Some)),
        (Pace::Deciding, [Some(1); 4]),
    ] {
        status.pace = pace;
        assert_eq!(
            attentions.map(|attention| status.interval(attention).map(|time| time.as_secs())),
            expected,
            "{pace:?}"
        );
    }
}

/// Regression test: gateways were said to reach no node for 10 s after the nodes had returned, which was recorded too.
#[test]
fn the_gateways_are_asked_about_each_other_every_two_seconds_while_something_is_wrong() {
    let mut page = settled(3, |_| ());
    page.cluster.defects.push((2, Killed));
    page.pass(15);
    assert_eq!(counts(&mut page, 10, [Task::Gateways]), [5]);
}

/// Regression test: a restart that had taken no time was listed as an outage of 8 s.
#[test]
fn a_gateway_that_the_page_has_lost_is_probed_every_second_although_all_else_is_calm() {
    for (lost_gateways, probes) in [(0, 0), (1, 10)] {
        let mut page = settled(3, |demand| demand.lost_gateways = lost_gateways);
        assert_eq!(counts(&mut page, 10, [Task::LostGateways]), [probes]);
    }
}

#[test]
fn a_gateway_that_has_not_answered_is_asked_as_often_as_the_others_and_apart_from_them() {
    for (has_missing_records, asked) in [(false, 0), (true, 6)] {
        let mut page = settled(3, |demand| demand.has_missing_records = has_missing_records);
        assert_eq!(counts(&mut page, 60, [Task::Records, Task::MissingRecords]), [6, asked]);
    }
}

/// Regression test: for 9 s after a gateway's restart, the page advised to look for a cache in front of its record.
#[test]
fn the_record_of_a_gateway_is_asked_for_as_soon_as_that_has_returned() {
    for (still_lost, asked) in [(2, 0), (1, 1)] {
        let mut page = settled(3, |demand| (demand.lost_gateways, demand.has_missing_records) = (2, true));
        page.pass(2);
        page.demand.lost_gateways = still_lost;
        assert_eq!(counts(&mut page, 1, [Task::MissingRecords]), [asked]);
    }
}

#[test]
fn reports_are_overdue_for_as_long_as_a_node_is_silent_and_not_while_one_refuses() {
    for (defect, are_overdue) in [(Frozen, true), (Killed, false)] {
        let mut page = settled(3, |_| {});
        page.cluster.defects.push((2, defect));
        page.pass(15);
        for _ in 0..20 {
            page.pass(1);
            assert_eq!(page.schedule.are_reports_overdue(page.now), are_overdue);
        }

        page.cluster.defects.clear();
        page.pass(10);
        assert!(!page.schedule.are_reports_overdue(page.now));
    }
}

/// Regression test: with a refresh of a minute, a stop of 58 s was listed as one of 8 s.
#[test]
fn a_page_without_a_gateway_that_asks_rarely_does_not_claim_to_have_seen_a_stop_begin() {
    for (every, is_seen) in [(10, true), (30, false), (60, false)] {
        let mut page = Page::open(Cluster::new(3), 1, Timestamp::from_millis(1_000));
        page.demand.every = Some(every * SECOND);
        page.pass(125);
        page.cluster.defects.extend([(1, Frozen), (2, Frozen)]);
        page.pass(80);
        assert_eq!(page.status().problem(Key::Stopped).map(|stop| stop.is_exact), Some(is_seen), "every {every} s");
    }
}

/// Regression test: a gateway was restarted with a record, and the page never heard that all bookings failed there.
#[test]
fn a_server_that_keeps_no_record_is_asked_again_twice_a_minute_unless_the_refresh_is_off() {
    for (every, asked) in [(Some(10 * SECOND), 4), (None, 0)] {
        let mut page = settled(3, |demand| (demand.may_have_further_records, demand.every) = (true, every));
        assert_eq!(counts(&mut page, 120, [Task::FurtherRecords]), [asked]);
    }
}

/// Regression test: with a refresh of 3 min, "Correct the list of nodes" stood long after the list had shown the incident as over.
#[test]
fn an_address_of_another_cluster_is_checked_again_when_the_gateways_see_a_problem_end() {
    let mut observer = Observer::settled();
    observer.nodes[2].is_foreign = true;
    observer.pass(30);
    assert!(!observer.status().nodes[2].needs_check);

    let record = Recorded { last_end: Some(observer.now), ..Recorded::default() };
    observer.monitor.handle([Observation::Recorded(Some(record))], observer.now);
    assert!(observer.status().nodes[2].needs_check);
}
