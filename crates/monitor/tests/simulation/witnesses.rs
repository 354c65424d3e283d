//! What is said while a witness is missing, or changes its word from one second to the next.

use failover::{Duration, HealthReport, Role, Timestamp};
use monitor::{
    Bookings, Fault, Key, Monitor, NodeFacts, Observation, PeerReport, PeerTest, Recorded, Remedy, Reply, View,
};
use serde_json::json;

use crate::cluster::{Class, Cluster, Defect, Effect};
use crate::observer::{Observer, REFUSED};
use crate::page::{Page, SECOND};

fn check(facts: &mut NodeFacts, node: usize, health: &HealthReport, now: Timestamp) -> Observation {
    facts.record_check(Ok(health), now, now);
    Observation::Node(node, *facts)
}

#[test]
fn failing_bookings_have_no_all_clear_until_one_succeeds_although_their_witness_is_gone() {
    let mut page = Page::open(Cluster::new(3), 1, Timestamp::from_millis(1_000));
    page.pass(20);
    let booked_at = page.now;
    page.pass(5);
    page.hear_of_failures(page.now);

    page.hear_of_booking_at(booked_at);
    page.pass(120);
    assert_eq!(page.told(Key::FailingBookings), (1, 0));

    page.hear_of_booking();
    assert_eq!(page.told(Key::FailingBookings), (1, 1));
}

#[test]
fn a_node_that_receives_no_entries_lags_although_it_keeps_losing_its_leader_for_a_moment() {
    let mut cluster = Cluster::new(3);
    cluster.defects.push((2, Defect::Stuck));
    let mut facts = [NodeFacts::default(); 3];
    let mut monitor = Monitor::new(3, Timestamp::ZERO);

    for second in 1..=12 {
        let now = Timestamp::ZERO + second * SECOND;
        cluster.advance();
        let checks = cluster.nodes().map(|node| {
            let health = HealthReport { quorum: Some(node != 2 || second % 3 != 0), ..cluster.health(node) };
            check(&mut facts[node], node, &health, now)
        });
        monitor.handle(checks, now);
    }
    assert!(monitor.status().problem(Key::Lagging(2)).is_some(), "{:?}", monitor.status().problems);
}

#[test]
fn a_node_of_which_the_only_witness_has_good_hearsay_is_never_recorded_as_down() {
    let cluster = Cluster::new(3);
    let mut facts = [NodeFacts::default(); 3];
    let mut monitor = Monitor::new(3, Timestamp::ZERO);

    for second in 1..=30 {
        let now = Timestamp::ZERO + second * SECOND;
        let mut report = cluster.report(1, now);
        report.tests[1] = PeerTest { is_own: false, at: now.saturating_sub(SECOND), ..report.tests[1] };
        let mut observations = vec![Observation::Asked { node: 1, took: Duration::ZERO, reply: Reply::Report(report) }];
        for node in cluster.nodes() {
            if node == 1 || second < 15 {
                observations.push(check(&mut facts[node], node, &cluster.health(node), now));
            } else {
                facts[node].record_check(Err(failover::FailureReason::Network), now, now);
                observations.push(Observation::Node(node, facts[node]));
            }
        }
        monitor.handle(observations, now);

        let problem = monitor.status().problem(Key::Absent(2)).filter(|problem| problem.is_confirmed);
        assert!(!matches!(problem.map(|problem| problem.recorded_as), Some(Fault::Down(_))), "at {second} s");
    }
    assert!(monitor.status().problem(Key::Absent(2)).is_some_and(|problem| problem.is_confirmed));
}

pub fn calm_page() -> Page {
    let mut page = Page::open(Cluster::new(3), 1, Timestamp::from_millis(1_000));
    page.pass(20);
    page
}

#[test]
fn a_page_that_opens_learns_from_the_record_which_of_the_silent_nodes_is_out_of_service() {
    let mut cluster = Cluster::new(5);
    cluster.defects.extend([(3, Defect::Killed), (4, Defect::Killed)]);
    let mut page = Page::open(cluster, 1, Timestamp::from_millis(1_000));
    page.hear_of_record(Recorded { out_of_service: [0, 4].into(), ..Recorded::default() });
    page.pass(20);

    assert_eq!(page.incidents, [Key::Absent(3)]);
    assert_eq!(page.status().nodes[0].maintenance, None, "a node that answers speaks for itself");
}

#[test]
fn failing_bookings_that_are_heard_of_during_a_stop_are_told_when_they_outlast_it() {
    let mut page = calm_page();
    page.cluster.defects = vec![(1, Defect::Killed), (2, Defect::Killed)];
    page.pass(20);
    page.hear_of_failures(page.now);
    assert_eq!(page.told(Key::FailingBookings), (0, 0));

    page.cluster.defects.clear();
    page.pass(20);
    assert_eq!(page.told(Key::FailingBookings), (1, 0));
}

#[test]
fn a_problem_has_no_all_clear_because_its_node_is_taken_out_of_service() {
    for (defect, key) in [
        (Defect::Isolated, Key::CutOff(2)),
        (Defect::Stuck, Key::Lagging(2)),
        (Defect::Erring, Key::FailingCalls(2)),
        (Defect::Late, Key::Slow(2)),
    ] {
        let mut page = calm_page();
        page.cluster.defects.push((2, defect));
        page.pass(40);
        page.set_maintenance(2, true);
        page.pass(90);
        assert_eq!(page.told(key), (1, 0), "{defect:?}");

        page.cluster.defects.clear();
        page.set_maintenance(2, false);
        page.pass(120);
        assert_eq!(page.told(key), (1, 1), "{defect:?}");
    }
}

/// Regression test: the alert called it down and advised to start it, and an alert cannot be corrected.
#[test]
fn the_alert_for_a_leader_behind_a_firewall_waits_until_its_followers_have_shown_that_it_runs() {
    let mut page = calm_page();
    page.cluster.defects.push((0, Defect::Firewalled));
    page.pass(40);

    assert_eq!(page.alerts[0].began.iter().map(|problem| problem.fault).next_back(), Some(Fault::UnreachableLeader));
}

#[test]
fn a_node_that_is_elected_as_it_returns_is_not_both_down_and_the_leader() {
    let mut page = calm_page();
    page.cluster.defects.push((2, Defect::Killed));
    page.pass(30);
    page.cluster.defects = vec![(2, Defect::Hidden)];
    page.cluster.elect(2);

    let mut seen = Vec::new();
    for _ in 0..10 {
        page.pass(1);
        seen.push((page.status().nodes[2].problems[0].fault.as_str(), page.status().leading() == Some(2)));
    }
    seen.dedup();
    assert_eq!(seen, [("down", false), ("unreachable", true)]);
}

/// Regression test: a leader that was restarted at once was "unreachable from here" for a moment.
#[test]
fn a_node_is_unreachable_only_if_it_has_refused_the_observer_after_its_peers_have_reached_it() {
    let cluster = Cluster::new(3);
    let mut facts = [NodeFacts::default(); 3];
    let mut monitor = Monitor::new(3, Timestamp::ZERO);
    let mut seen = Vec::new();

    for second in 1..=19 {
        let now = Timestamp::ZERO + second * SECOND;
        let reply = Reply::Report(cluster.report(1, now));
        let mut observations = vec![Observation::Asked { node: 1, took: Duration::ZERO, reply }];
        for node in cluster.nodes().filter(|node| *node != 0 || second < 15) {
            observations.push(check(&mut facts[node], node, &cluster.health(node), now));
        }
        if second == 15 || second == 19 {
            (0..2).for_each(|_| facts[0].record_check(Err(failover::FailureReason::Network), now, now));
            observations.push(Observation::Node(0, facts[0]));
        }

        monitor.handle(observations, now);
        seen.extend(monitor.status().problem(Key::Absent(0)).map(|problem| problem.fault.as_str()));
    }
    assert_eq!(seen, ["down", "down", "down", "down", "unreachable"]);
}

#[test]
fn a_cut_is_found_by_an_observer_that_asks_only_once_a_minute() {
    let mut cluster = Cluster::new(3);
    cluster.defects.push((1, Defect::CutFrom(2)));
    let mut facts = [NodeFacts::default(); 3];
    let mut monitor = Monitor::new(3, Timestamp::ZERO);

    for minute in 0..4 {
        let now = Timestamp::ZERO + minute * 60 * SECOND;
        monitor.handle([], now);
        let mut observations = Vec::new();
        for node in cluster.nodes() {
            observations.push(check(&mut facts[node], node, &cluster.health(node), now));
            observations.push(Observation::Asked {
                node,
                took: Duration::ZERO,
                reply: Reply::Report(cluster.report(node, now)),
            });
        }
        monitor.handle(observations, now);
    }
    assert!(monitor.status().problem(Key::Link(1, 2)).is_some_and(|cut| cut.is_confirmed));
}

#[test]
fn a_node_that_refuses_connections_for_a_moment_again_and_again_stays_unstable() {
    let mut page = calm_page();
    for round in 0..15 {
        page.cluster.defects = vec![(2, Defect::Hidden)];
        page.pass(3);
        page.cluster.defects.clear();
        page.pass(16);
        assert!(round < 8 || page.status().problem(Key::Unstable(2)).is_some(), "round {round}");
    }
}

/// Regression test: the leader was called slow seconds after a stop, in which the page's reads had waited.
#[test]
fn a_node_that_the_page_leaves_for_a_faster_one_is_slow_unless_bookings_have_just_been_stopped() {
    for (isolated, is_slow) in [(vec![], true), (vec![1, 2], false)] {
        let mut page = calm_page();
        page.cluster.defects = isolated.into_iter().map(|node| (node, Defect::Isolated)).collect();
        page.pass(30);
        page.cluster.defects.clear();
        page.pass(5);
        page.slower = Some(0);
        page.pass(30);

        assert_eq!(page.incidents.contains(&Key::Slow(0)), is_slow);
    }
}

/// Regression test: a gateway's log advised restarting the leader, which the other gateway reached.
#[test]
fn a_gateway_has_no_confirmed_reason_to_restart_a_silent_node_that_another_one_reaches() {
    let mut facts = [NodeFacts::default(); 3];
    let mut monitor = Monitor::new(3, Timestamp::ZERO);
    let mut advised = Vec::new();

    for second in 1..=30 {
        let now = Timestamp::ZERO + second * SECOND;
        for (node, facts) in facts.iter_mut().enumerate() {
            let is_silent = node == 0 && second >= 15;
            let health = HealthReport::default();
            facts.record_check(if is_silent { Err(failover::FailureReason::TimedOut) } else { Ok(&health) }, now, now);
        }
        monitor.handle((0..3).map(|node| Observation::Node(node, facts[node].reached_elsewhere(true))), now);

        let confirmed = monitor.status().advice.iter().filter(|advice| advice.problems[0].is_confirmed);
        advised.extend(confirmed.map(|advice| advice.remedy));
    }
    advised.dedup();
    assert_eq!(advised, [Remedy::RepairLink]);
}

/// Regression test: a gateway restarted within a second beside one that reached no node, and the alert said "Start nodes 1 and 2".
#[test]
fn a_moment_without_any_node_raises_no_alert_although_they_return_one_by_one() {
    for (seconds_with_one, alerts) in [(1, 0), (10, 1)] {
        let mut page = calm_page();
        page.cluster.defects.extend(page.cluster.nodes().map(|node| (node, Defect::Killed)));
        page.pass_until(|status| status.is_stopped());
        page.cluster.defects.pop();
        page.pass_until(|status| status.answering() == 1);
        page.pass(seconds_with_one);
        page.cluster.defects.clear();
        page.pass(20);

        assert_eq!(page.told(Key::Stopped), (alerts, alerts));
    }
}

/// Regression test: the page's gateway restarted, and the alert said "Node 2 is down".
#[test]
fn the_death_of_a_node_waits_for_the_word_of_peers_that_have_just_failed_to_report() {
    let mut page = calm_page();
    let no_reports = Defect::Requests(Class::Reports, Effect::Refuse, 100);
    page.cluster.defects.extend([
        (0, no_reports),
        (1, no_reports),
        (2, Defect::Requests(Class::All, Effect::Refuse, 100)),
    ]);
    page.pass_until(|status| status.problem(Key::Absent(2)).is_some());

    let is_confirmed_after = |seconds| {
        page.pass(seconds);
        page.status().problem(Key::Absent(2)).is_some_and(|problem| problem.is_confirmed)
    };
    assert_eq!([2, 3].map(is_confirmed_after), [false, true]);
}

/// Regression test: in the middle of an upgrade, a repaired link stayed cut for good, because its end had ceased to test it.
#[test]
fn a_cut_to_a_node_of_an_older_backend_ends_when_nobody_finds_it_any_more() {
    let cluster = Cluster::new(3);
    let mut facts = [NodeFacts::default(); 3];
    let mut monitor = Monitor::new(3, Timestamp::ZERO);

    let mut is_cut_after = |seconds: std::ops::Range<u64>, is_tested: bool| {
        for second in seconds {
            let now = Timestamp::from_millis(second * 1_000);
            let mut observations = vec![
                check(&mut facts[2], 2, &HealthReport::default(), now),
                Observation::Asked { node: 2, took: Duration::ZERO, reply: Reply::Unsupported },
            ];
            for node in [0, 1] {
                let mut report = cluster.report(node, now);
                for test in report.tests.iter_mut().filter(|test| test.peer == 2) {
                    (test.is_own, test.passed) = (node == 0 || is_tested, Some(node == 0 || !is_tested));
                }
                observations.push(check(&mut facts[node], node, &cluster.health(node), now));
                observations.push(Observation::Asked { node, took: Duration::ZERO, reply: Reply::Report(report) });
            }
            monitor.handle(observations, now);
        }
        monitor.status().problem(Key::Link(1, 2)).is_some()
    };
    assert_eq!([is_cut_after(1..20, true), is_cut_after(20..25, false)], [true, false]);
}

#[test]
fn a_short_stop_that_a_node_has_witnessed_is_recorded_although_that_node_is_lost_for_a_moment_too() {
    let mut page = calm_page();
    page.cluster.defects.extend([(0, Defect::Killed), (1, Defect::Killed)]);
    page.pass_until(|status| status.is_stopped());
    page.cluster.defects.push((2, Defect::Killed));
    page.pass_until(|status| status.answering() == 0);
    page.cluster.defects.pop();
    page.pass_until(|status| status.answering() == 1);

    assert!(page.status().problem(Key::Stopped).is_some_and(|stop| stop.is_confirmed));
}

/// Regression test: "Bookings continue. Node 3 is cut off from the majority", of two halves of which neither was one.
#[test]
fn that_a_node_is_cut_off_waits_a_while_for_the_leader_to_say_that_it_still_has_its_majority() {
    for (is_leader_heard, seconds, is_cut_off) in [(true, 3, true), (false, 11, false), (false, 12, true)] {
        let mut observer = Observer::settled();
        observer.nodes[2].health.quorum = Some(false);
        observer.pass(1);

        for _ in 0..seconds {
            observer.now = observer.now + SECOND;
            for node in usize::from(!is_leader_heard)..3 {
                observer.facts[node].record_check(Ok(&observer.nodes[node].health), observer.now, observer.now);
            }
            let checks = (0..3).map(|node| Observation::Node(node, observer.facts[node]));
            observer.monitor.handle(checks, observer.now);
        }
        assert_eq!(observer.status().problem(Key::CutOff(2)).is_some(), is_cut_off);
    }
}

/// Regression test: "1 of 3 nodes answers. Start nodes 1 and 2", while the gateway had lost its way to all.
#[test]
fn a_node_that_keeps_dropping_out_is_no_witness_when_the_others_are_silent_too() {
    let mut observer = Observer::settled();
    for _ in 0..4 {
        observer.nodes[0].failure = REFUSED;
        observer.pass(2);
        observer.nodes[0].failure = None;
        observer.pass(5);
    }

    observer.nodes.iter_mut().for_each(|node| node.failure = REFUSED);
    observer.pass(3);
    assert_eq!((observer.status().answering(), observer.remedies()), (0, vec![(Remedy::Unknown, vec![])]));
}

/// Regression test: nodes that took longer than the page's timeout were listed as down and as slow at once.
#[test]
fn a_silent_node_that_the_gateways_find_slow_is_unreachable_and_one_that_refuses_is_down() {
    for (defect, kind) in [(Defect::Frozen, "unreachable"), (Defect::Killed, "down")] {
        let mut page = calm_page();
        page.hear_of_record(crate::page::recorded(&[0, 1, 2].map(Key::Slow)));
        page.cluster.defects.extend([0, 1, 2].map(|node| (node, defect)));
        page.pass(30);
        assert_eq!(page.status().problem(Key::Absent(0)).map(|problem| problem.fault.as_str()), Some(kind));
    }
}

/// Regression test: the only upgraded node was "healthy", although it said itself that it had no majority.
#[test]
fn a_node_without_a_majority_is_cut_off_if_people_book_at_peers_that_do_not_report_theirs() {
    for do_people_book in [true, false] {
        let mut observer = Observer::start();
        observer.nodes.iter_mut().for_each(|node| node.health = HealthReport::default());
        observer.nodes[2].health.quorum = Some(false);

        for second in 0..20 {
            if do_people_book || second == 0 {
                observer.hear_of_booking();
            }
            observer.pass(1);
        }
        assert_eq!(observer.status().problem(Key::CutOff(2)).is_some(), do_people_book);
    }
}

/// Regression test: bookings "continued" for seconds after a node had been elected to which nobody had a way.
#[test]
fn a_booking_from_before_an_election_does_not_show_that_bookings_get_to_the_new_leader() {
    let body = json!({ "term": 2, "leaderId": 7, "quorum": true, "peers": [{ "nodeId": 7, "state": "correct" }] });
    let report = View::parse(&body).expect("a report").report(&[], Timestamp::ZERO);
    let mut observer = Observer::settled();
    observer.hear_of_booking();

    for node in &mut observer.nodes {
        (node.health.role, node.health.term) = (Some(Role::Follower), Some(2));
        node.reply = Reply::Report(PeerReport { size: 4, forwards_writes: Some(false), ..report.clone() });
    }
    observer.pass(1);
    assert_eq!(observer.status().bookings, Bookings::Unknown);
    assert_eq!(observer.checks_until(|status, _| status.is_stopped()), Some(3));
}

/// Regression test: the advice for a node that was starved of processor time changed every second.
#[test]
fn the_advice_for_a_node_that_is_cut_off_stays_while_its_links_pass_every_other_test() {
    let mut observer = Observer::settled();
    observer.nodes[2].health.quorum = Some(false);

    for second in 0..20 {
        for (position, node) in observer.nodes.iter_mut().enumerate() {
            let test = |peer: usize| {
                let is_in_doubt = position == 2 && second % 2 == 0;
                PeerTest { peer, passed: (!is_in_doubt).then_some(true), is_own: true, at: observer.now }
            };
            let tests = (0..3).filter(|peer| *peer != position).map(test).collect();
            let (term, quorum) = (node.health.term, node.health.quorum);
            node.reply =
                Reply::Report(PeerReport { term, leader: Some(0), quorum, size: 3, tests, ..PeerReport::default() });
        }
        observer.pass(1);

        if second >= 10 {
            assert_eq!(observer.remedies(), [(Remedy::RepairLink, vec![2])], "{second}");
        }
    }
}

/// Regression test: "Start node 0", which ran, while all links were cut during an upgrade.
#[test]
fn an_older_node_is_not_down_on_the_word_of_peers_that_miss_each_other_too() {
    for do_they_miss_each_other in [true, false] {
        let mut observer = Observer::start();
        observer.nodes[0].health = HealthReport::default();

        for _ in 0..20 {
            for (node, other) in [(1, 2), (2, 1)] {
                let test = |peer, passed| PeerTest { peer, passed: Some(passed), is_own: true, at: observer.now };
                let tests = vec![test(0, false), test(other, !do_they_miss_each_other)];
                observer.nodes[node].health.quorum = Some(false);
                observer.nodes[node].reply =
                    Reply::Report(PeerReport { quorum: Some(false), size: 3, tests, ..PeerReport::default() });
            }
            observer.pass(1);
        }
        assert_eq!(observer.status().problem(Key::Absent(0)).is_none(), do_they_miss_each_other);
        assert!(observer.status().is_stopped());
    }
}
