//! Answers that mislead, because a firewall, a cache, another cluster or a cut link makes a node seem what it is not.

use failover::{Check, Duration, Failover, FailureReason, NodeState, NodeUrl, Policy, Role, Timestamp};
use monitor::{
    Bookings, Experience, FailsAt, Failures, Fault, Key, Member, Monitor, NodeFacts, Notifier, Observation, Obstacle,
    PeerReport, PeerTest, Recorded, Remedy, Reply, Scope, View,
};
use serde_json::json;

use crate::observer::{Observer, REFUSED};
use crate::page::{SECOND, recorded};

/// Regression test: the advice was to check the network.
#[test]
fn no_link_is_cut_because_a_node_of_another_cluster_answers_at_the_address_of_a_dead_member() {
    let mut observer = Observer::settled();
    observer.nodes[2].is_foreign = true;
    for _ in 0..20 {
        let tests = vec![PeerTest { peer: 2, passed: Some(false), is_own: true, at: observer.now }];
        observer.nodes[0].reply = Reply::Report(PeerReport { size: 3, tests, ..PeerReport::default() });
        observer.pass(1);
    }

    assert_eq!(observer.remedies(), [(Remedy::CorrectList, vec![2])]);
}

/// Regression test: the advice was also to correct a list that was right.
#[test]
fn an_address_that_another_cluster_has_left_is_that_of_a_dead_node_and_no_report_from_there_counts() {
    let mut observer = Observer::settled();
    let foreign = &mut observer.nodes[2];
    (foreign.is_foreign, foreign.health.term, foreign.health.role) = (true, Some(99), Some(Role::Leader));
    observer.pass(5);
    observer.nodes[2].failure = REFUSED;
    observer.pass(5);

    let report = PeerReport { term: Some(99), leader: Some(2), quorum: Some(true), size: 9, ..PeerReport::default() };
    let asked = Observation::Asked { node: 2, took: Duration::from_secs(1), reply: Reply::Report(report) };
    observer.monitor.handle([asked], observer.now);
    assert_eq!(observer.remedies(), [(Remedy::Start, vec![2])]);
    assert_eq!((observer.status().leading(), observer.status().size), (Some(0), 3));
}

/// The failover trusts a node again only after a call, and sends none there.
#[test]
fn a_node_of_another_cluster_that_passes_its_checks_is_named_although_the_failover_keeps_it_down() {
    let now = Timestamp::from_millis(1_000);
    let mut node =
        Failover::new(&[NodeUrl::from_normalized("http://a")], Policy::default(), 1, now).snapshot(now).nodes.remove(0);
    (node.foreign, node.state) = (true, NodeState::Probing);
    node.checks = vec![Check { at: now, result: Ok(Duration::ZERO) }];

    let mut monitor = Monitor::new(1, Timestamp::ZERO);
    monitor.handle([Observation::Node(0, NodeFacts::new(&node, None))], now);
    assert!(monitor.status().problem(Key::Misconfigured(0)).is_some());
}

/// Regression test: "Bookings stopped" and "check that the nodes are running" stood while people booked on the new cluster.
#[test]
fn a_stop_gives_way_to_doubt_and_to_another_remedy_when_a_new_cluster_answers() {
    let mut observer = Observer::settled();
    observer.nodes.iter_mut().for_each(|node| node.failure = REFUSED);
    observer.pass(10);
    observer.nodes.iter_mut().for_each(|node| (node.failure, node.is_foreign) = (None, true));
    observer.pass(5);

    assert_eq!(observer.status().bookings, Bookings::Unknown);
    assert_eq!(observer.remedies(), [(Remedy::CorrectList, vec![0, 1, 2])]);
}

#[test]
fn a_booking_refutes_a_stop_while_a_firewall_forbids_every_health_check_and_not_while_all_are_refused() {
    for (failure, bookings) in [(Some(FailureReason::Status(403)), Bookings::Yes), (REFUSED, Bookings::No)] {
        let mut observer = Observer::settled();
        observer.nodes.iter_mut().for_each(|node| node.failure = failure);
        observer.pass(10);
        let experience = Experience { succeeded_at: Some(observer.now), ..Experience::default() };
        observer.monitor.handle([Observation::Bookings(experience)], observer.now);
        observer.pass(3);

        assert_eq!((observer.status().bookings, observer.status().can_serve), (bookings, false));
    }
}

/// Regression test: the gateway logged a stop, and advised to start nodes that were taking its bookings.
#[test]
fn forbidden_health_checks_make_no_node_down_and_no_stop_while_people_book() {
    for status in [401, 403] {
        let mut observer = Observer::settled();
        observer.nodes.iter_mut().for_each(|node| node.failure = Some(FailureReason::Status(status)));
        for _ in 0..15 {
            let experience = Experience { succeeded_at: Some(observer.now), ..Experience::default() };
            observer.monitor.handle([Observation::Bookings(experience)], observer.now);
            observer.pass(1);
            assert_ne!(observer.status().bookings, Bookings::No);
        }

        assert_eq!(observer.remedies(), [(Remedy::RepairLink, vec![0, 1, 2])]);
    }
}

#[test]
fn a_node_whose_checks_were_forbidden_is_down_once_it_refuses_them() {
    let mut observer = Observer::settled();
    for (failure, remedy) in [(Some(FailureReason::Status(403)), Remedy::RepairLink), (REFUSED, Remedy::Start)] {
        observer.nodes[2].failure = failure;
        observer.pass(10);
        assert_eq!(observer.remedies(), [(remedy, vec![2])]);
    }
}

/// Regression test: the advice set a node back that was loading its data.
#[test]
fn a_node_that_answers_503_is_not_to_be_restarted_unseen() {
    for (status, remedy) in [(503, Remedy::Unknown), (504, Remedy::Restart)] {
        let mut observer = Observer::settled();
        observer.nodes[2].failure = Some(FailureReason::Status(status));
        observer.pass(10);

        assert_eq!(observer.remedies(), [(remedy, vec![2])]);
    }
}

/// Regression test: "Bookings continue" stood through a stop, because proxies had kept the reports.
#[test]
fn a_report_that_never_changes_does_not_outweigh_the_health_checks() {
    for (is_cached, bookings) in [(true, Bookings::No), (false, Bookings::Yes)] {
        let mut observer = Observer::settled();
        observer.nodes[0].health.quorum = Some(!is_cached);
        for second in 1..=10 {
            observer.now = observer.now + SECOND;
            for node in 0..3 {
                let result = if node == 0 { Ok(&observer.nodes[0].health) } else { Err(FailureReason::Status(502)) };
                observer.facts[node].record_check(result, observer.now, observer.now);

                let measurements_ms = vec![if is_cached { 0.5 } else { f64::from(second) }];
                let report = PeerReport { quorum: Some(true), size: 3, measurements_ms, ..PeerReport::default() };
                let asked = Observation::Asked { node, took: Duration::ZERO, reply: Reply::Report(report) };
                observer.monitor.handle([Observation::Node(node, observer.facts[node]), asked], observer.now);
            }
        }

        assert_eq!(observer.status().bookings, bookings);
    }
}

/// Regression test: the advice stopped a leader that was taking every booking through the node that does not test it.
#[test]
fn a_silent_leader_is_to_be_stopped_only_if_a_node_that_hears_it_cannot_reach_it() {
    for (does_tester_hear_it, bookings, remedy) in
        [(true, Bookings::No, Remedy::Stop), (false, Bookings::Yes, Remedy::RepairLink)]
    {
        let mut observer = Observer::settled();
        observer.nodes[0].failure = Some(FailureReason::TimedOut);
        for _ in 0..20 {
            for (node, is_tester) in [(1, true), (2, false)] {
                let quorum = Some(does_tester_hear_it || !is_tester);
                let tests = vec![PeerTest { peer: 0, passed: Some(false), is_own: is_tester, at: observer.now }];
                let report =
                    PeerReport { term: Some(1), leader: Some(0), quorum, size: 3, tests, ..PeerReport::default() };
                observer.nodes[node].reply = Reply::Report(report);
                observer.nodes[node].health.quorum = quorum;
                if bookings == Bookings::Yes {
                    observer.nodes[node].health.commit_index = Some(observer.now.as_millis());
                }
            }
            observer.pass(1);
            assert!(!observer.remedies().contains(&(Remedy::Restart, vec![0])));
        }

        assert_eq!(observer.status().bookings, bookings);
        assert!(observer.remedies().contains(&(remedy, vec![0])), "{:?}", observer.remedies());
    }
}

/// Regression test: a name had a stale record beside the right one, and the page said that it was resolved.
#[test]
fn a_node_is_unstable_if_another_cluster_keeps_answering_at_its_address() {
    let mut observer = Observer::settled();
    for is_foreign in [true, false].repeat(3) {
        observer.nodes[2].is_foreign = is_foreign;
        observer.pass(3);
    }
    assert!(observer.status().problem(Key::Unstable(2)).is_some());
    assert_eq!(observer.status().may_fail(), Some(0));
}

/// Regression test: "Bookings continue" stood while nobody could connect to the leader.
#[test]
fn bookings_are_in_doubt_while_the_nodes_follow_an_unlisted_leader_that_they_miss() {
    for (state, bookings) in [("correct", Bookings::Yes), ("faulty", Bookings::Unknown)] {
        let body = json!({ "leaderId": 7, "quorum": true, "peers": [{ "nodeId": 7, "state": state }] });
        let report = View::parse(&body).expect("a report").report(&[], Timestamp::ZERO);

        let mut observer = Observer::start();
        for node in &mut observer.nodes {
            node.health.role = Some(Role::Follower);
            node.reply = Reply::Report(PeerReport { size: 4, ..report.clone() });
        }
        observer.pass(10);
        assert_eq!(observer.status().bookings, bookings);
    }
}

/// Regression test: the advice was to read the logs of the nodes, which were all sound.
#[test]
fn the_list_is_to_be_corrected_if_it_lacks_the_leader_and_no_node_forwards_bookings() {
    let body = json!({ "leaderId": 7, "quorum": true, "peers": [{ "nodeId": 7, "state": "correct" }] });
    let report = View::parse(&body).expect("a report").report(&[], Timestamp::ZERO);

    for (forwards, remedy) in [(false, Remedy::CorrectList), (true, Remedy::ReadLog)] {
        let mut observer = Observer::start();
        for node in &mut observer.nodes {
            node.health.role = Some(Role::Follower);
            node.reply = Reply::Report(PeerReport { size: 4, forwards_writes: Some(forwards), ..report.clone() });
        }
        observer.pass(10);
        let is_told = observer.status().problem(Key::Stopped).is_some_and(|stop| stop.is_confirmed);
        assert_eq!(is_told, !forwards, "before anybody has tried to book");

        let failures = Failures { since: observer.now, attempts: 20, at: FailsAt::Booking };
        let experience = Experience { failures: Some(failures), ..Experience::default() };
        observer.monitor.handle([Observation::Bookings(experience)], observer.now);
        assert_eq!(observer.remedies(), [(remedy, vec![])]);
    }
}

/// Regression test: "One may fail" counted a member whose link to a follower was cut, and the next failure stopped bookings.
#[test]
fn a_member_that_cannot_be_asked_about_its_links_is_no_spare() {
    let peers = [3, 4].map(|id| json!({ "nodeId": id, "state": "correct" }));
    let body = json!({ "leaderId": 0, "quorum": true, "peers": peers });
    let report = View::parse(&body).expect("a report").report(&[], Timestamp::ZERO);

    let mut observer = Observer::start();
    observer.nodes.iter_mut().for_each(|node| node.reply = Reply::Report(PeerReport { size: 5, ..report.clone() }));
    observer.pass(20);

    let status = observer.status();
    assert_eq!((status.bookings, status.may_fail(), status.unlisted_in_doubt()), (Bookings::Yes, Some(0), 2));
}

#[test]
fn a_learner_is_no_spare_and_is_not_asked_to_lead_until_it_votes() {
    let mut observer = Observer::start();
    let margins = [Role::Learner, Role::Follower].map(|role| {
        observer.nodes[2].health.role = Some(role);
        observer.pass(20);
        (observer.status().may_fail(), observer.status().can_lead(2))
    });
    assert_eq!(margins, [(Some(0), Err(Obstacle::Learner)), (Some(1), Ok(()))]);
}

/// Regression test: it "failed health checks, but served calls".
#[test]
fn a_node_that_keeps_crashing_and_is_back_before_the_next_report_is_unstable() {
    let mut observer = Observer::start();
    observer.nodes[1].reply = Reply::Report(PeerReport { size: 3, ..PeerReport::default() });
    for _ in 0..4 {
        observer.pass(6);
        observer.facts[1].record_check(Err(FailureReason::Network), observer.now, observer.now);
        observer.monitor.handle([Observation::Node(1, observer.facts[1])], observer.now);
        observer.pass(3);
    }

    let keys: Vec<Key> = observer.status().problems.iter().map(|problem| problem.key).collect();
    assert_eq!(keys, [Key::Unstable(1)]);
}

#[test]
fn nodes_of_other_clusters_do_not_hide_a_stop_if_none_of_them_has_a_majority() {
    let mut observer = Observer::settled();
    observer.nodes.iter_mut().for_each(|node| (node.is_foreign, node.health.quorum) = (true, Some(false)));
    observer.pass(10);

    assert!(!observer.status().can_serve);
    assert_eq!(observer.remedies(), [(Remedy::Unknown, vec![]), (Remedy::CorrectList, vec![0, 1, 2])]);
}

/// Regression test: a page that opened on frozen nodes said "Checking the nodes" for 20 s, above "Bookings stopped" in its list.
#[test]
fn a_page_whose_first_check_has_failed_believes_a_stop_that_the_gateways_have_on_record() {
    for (on_record, bookings) in [(&[Key::Stopped][..], Bookings::No), (&[], Bookings::Unknown)] {
        let (mut monitor, mut facts) = (Monitor::new(3, Timestamp::ZERO), NodeFacts::default());
        let now = Timestamp::from_millis(3_000);
        facts.record_check(Err(FailureReason::TimedOut), Timestamp::ZERO, now);
        monitor.handle([Observation::Node(0, facts), Observation::Recorded(Some(recorded(on_record)))], now);

        assert_eq!(monitor.status().bookings, bookings);
    }
}

#[test]
fn a_restored_majority_does_not_lag_behind_the_node_that_was_left_out() {
    let mut observer = Observer::settled();
    observer.nodes[2].health.quorum = Some(false);
    observer.nodes[..2].iter_mut().for_each(|node| node.health.commit_index = Some(500));
    observer.pass(15);

    assert_eq!((observer.status().bookings, observer.remedies()), (Bookings::Yes, vec![(Remedy::RepairLink, vec![2])]));
}

/// Regression test: the leader "lagged", and the node with the discarded entries was "healthy".
#[test]
fn a_node_that_follows_a_restored_leader_lags_once_that_has_written_entries_which_it_does_not_take() {
    let mut observer = Observer::settled();
    for (index, remedies) in [(500, vec![]), (510, vec![(Remedy::ReadLog, vec![2])])] {
        observer.nodes[..2].iter_mut().for_each(|node| node.health.commit_index = Some(index));
        observer.pass(15);
        assert_eq!(observer.remedies(), remedies);
    }
    assert_eq!(observer.status().problems[0].fault, Fault::Lagging { entries: 10 });
}

#[test]
fn a_follower_that_is_always_checked_later_than_its_leader_does_not_lag() {
    let mut observer = Observer::settled();
    for index in 1_000..1_030 {
        observer.nodes.iter_mut().zip(index..).for_each(|(node, index)| node.health.commit_index = Some(index));
        observer.pass(1);
        assert_eq!(observer.status().problems, []);
    }
}

/// Regression test: the gateway on the minority's side of a partition advised to restart the working leader.
#[test]
fn no_restart_is_advised_while_the_silent_nodes_may_be_a_majority_together_with_unlisted_members() {
    let mut observer = Observer::settled();
    observer.nodes[..2].iter_mut().for_each(|node| node.failure = Some(FailureReason::TimedOut));
    observer.nodes[2].health.quorum = Some(false);
    let strangers = ["d", "e"].map(|id| Member { id: id.into(), is_up: Some(false) }).into();
    observer.nodes[2].reply = Reply::Report(PeerReport { size: 5, strangers, ..PeerReport::default() });
    observer.pass(15);

    assert_eq!(observer.remedies(), [(Remedy::Start, vec![]), (Remedy::Unknown, vec![0, 1])]);
}

/// Regression test: the advice stopped a leader that was taking every booking through the gateway on its own machine.
#[test]
fn a_page_does_not_have_a_leader_stopped_that_its_gateway_hears_to_be_reached_elsewhere() {
    for (reached_elsewhere, remedy) in [(None, Remedy::Stop), (Some(0), Remedy::RepairLink)] {
        let mut observer = Observer::settled();
        observer.nodes[0].failure = Some(FailureReason::TimedOut);
        for second in 0..15 {
            let reached_elsewhere = reached_elsewhere.filter(|_| second >= 10).into_iter().collect();
            let recorded = Recorded { reached_elsewhere, ..Recorded::default() };
            observer.monitor.handle([Observation::Recorded(Some(recorded))], observer.now);

            let is_confirmed = observer.status().problem(Key::Absent(0)).is_some_and(|absence| absence.is_confirmed);
            let is_to_be_ended =
                observer.remedies().iter().any(|(one, _)| matches!(one, Remedy::Stop | Remedy::Restart));
            assert_eq!(is_confirmed, second > 11, "at {second} s");
            assert_eq!(is_to_be_ended, is_confirmed && remedy == Remedy::Stop, "at {second} s");

            observer.let_followers_miss_leader();
            observer.pass(1);
        }

        assert_eq!(observer.remedies(), [(remedy, vec![0])]);
    }
}

/// Regression test: nodes were "down" because of the proxy of one gateway, while the other gateway reached them.
#[test]
fn a_node_is_not_down_if_the_gateways_have_not_missed_it_long_after_the_page_has() {
    for (read_after, is_down) in [(11, true), (12, false)] {
        let mut observer = Observer::settled();
        observer.nodes[2].failure = Some(FailureReason::Status(503));
        observer.pass(1 + read_after);
        let recorded = Recorded { present: [2].into(), read_at: observer.now, ..Recorded::default() };
        observer.monitor.handle([Observation::Recorded(Some(recorded))], observer.now);
        observer.pass(10);

        assert_eq!(observer.status().problems[0].fault.is_unreachable(), !is_down);
    }
}

/// Regression test: a browser whose own list had one dead node said "Bookings stopped", while everybody booked at the others.
#[test]
fn the_death_of_all_listed_nodes_is_no_stop_while_the_gateways_watch_others_and_have_none() {
    for (scope, problems, is_stopped) in
        [(Scope::Wider, vec![], false), (Scope::Wider, vec![Key::Stopped], true), (Scope::Same, vec![], true)]
    {
        let mut observer = Observer::settled();
        let on_record = Recorded { scope, ..recorded(&problems) };
        observer.monitor.handle([Observation::Recorded(Some(on_record))], observer.now);
        observer.nodes.iter_mut().for_each(|node| node.failure = REFUSED);
        observer.pass(15);

        assert_eq!(observer.status().is_stopped(), is_stopped);
    }
}

/// Regression test: "Bookings have been stopped for 58 s" appeared when a page reached the nodes again, although all had booked.
#[test]
fn a_stop_that_the_gateways_refute_ends_as_soon_as_a_node_answers() {
    let mut observer = Observer::settled();
    observer.nodes.iter_mut().for_each(|node| node.failure = REFUSED);
    observer.pass(15);
    let booked = Experience { succeeded_at: Some(observer.now), ..Experience::default() };
    let record = [Observation::Recorded(Some(Recorded::default())), Observation::Bookings(booked)];
    observer.monitor.handle(record, observer.now);
    assert!(observer.status().is_stopped());
    assert_eq!(observer.remedies(), [(Remedy::RepairLink, vec![0, 1, 2])]);
    let mut notifier = Notifier::new(None, Timestamp::ZERO);
    let mut poll = |observer: &Observer| notifier.poll(observer.status(), Duration::ZERO, false, observer.now);
    poll(&observer);

    observer.nodes.iter_mut().for_each(|node| node.failure = None);
    observer.pass(1);
    assert!(!observer.status().is_stopped());
    assert!(poll(&observer).is_some_and(|all_clear| all_clear.was_way_at_fault));
}

/// Regression test: the all-clear of a real stop was "This page reaches the nodes again".
#[test]
fn a_stop_that_the_gateways_see_end_first_was_a_real_one() {
    let mut observer = Observer::settled();
    observer.nodes.iter_mut().for_each(|node| node.failure = REFUSED);
    let stop = Recorded { problems: [(Key::Stopped, observer.now)].into(), ..Recorded::default() };
    observer.pass(15);
    observer.monitor.handle([Observation::Recorded(Some(stop))], observer.now);
    let mut notifier = Notifier::new(None, Timestamp::ZERO);
    let mut poll = |observer: &Observer| notifier.poll(observer.status(), Duration::ZERO, false, observer.now);
    poll(&observer);

    let booked = Experience { succeeded_at: Some(observer.now), ..Experience::default() };
    let record = [Observation::Recorded(Some(Recorded::default())), Observation::Bookings(booked)];
    observer.monitor.handle(record, observer.now);
    poll(&observer);
    observer.nodes.iter_mut().for_each(|node| node.failure = None);
    observer.pass(1);
    assert!(poll(&observer).is_some_and(|all_clear| !all_clear.ended.is_empty() && !all_clear.was_way_at_fault));
}

/// Regression test: all rows said "down" beside "Others have booked since".
#[test]
fn the_nodes_that_the_gateways_reach_are_only_unreachable_as_soon_as_others_have_booked() {
    let mut observer = Observer::settled();
    observer.nodes.iter_mut().for_each(|node| node.failure = REFUSED);
    observer.pass(4);
    let booked = Experience { succeeded_at: Some(observer.now), ..Experience::default() };
    let on_record = Recorded { unreported: [1, 2].into(), ..recorded(&[Key::Absent(2)]) };
    observer.monitor.handle([Observation::Recorded(Some(on_record)), Observation::Bookings(booked)], observer.now);

    let is_unreachable = |node: usize| observer.status().nodes[node].problems[0].fault.is_unreachable();
    assert_eq!([0, 1, 2].map(is_unreachable), [true, false, false]);
}

#[test]
fn the_way_from_a_page_is_blamed_only_while_others_go_on_booking() {
    let failures = Failures { since: Timestamp::ZERO, attempts: 20, at: FailsAt::Booking };
    for (seconds, failures, scope) in
        [(31, None, Scope::Same), (1, Some(failures), Scope::Same), (1, None, Scope::Other)]
    {
        let mut observer = Observer::settled();
        observer.nodes.iter_mut().for_each(|node| node.failure = REFUSED);
        observer.pass(15);
        let booked = Experience { succeeded_at: Some(observer.now), failures, ..Experience::default() };
        observer.monitor.handle(
            [Observation::Recorded(Some(Recorded { scope, ..recorded(&[]) })), Observation::Bookings(booked)],
            observer.now,
        );
        observer.pass(seconds);

        assert_eq!(observer.remedies(), [(Remedy::Unknown, vec![])]);
    }
}

#[test]
fn a_lost_node_that_the_gateways_hear_to_be_reached_elsewhere_is_unreachable_and_not_down() {
    for reached_elsewhere in [vec![], vec![2]] {
        let mut observer = Observer::settled();
        let recorded =
            Recorded { reached_elsewhere: reached_elsewhere.iter().copied().collect(), ..Recorded::default() };
        observer.monitor.handle([Observation::Recorded(Some(recorded))], observer.now);
        observer.nodes[2].failure = REFUSED;
        observer.pass(10);

        assert_eq!(observer.status().problems[0].fault.is_unreachable(), !reached_elsewhere.is_empty());
    }
}

/// Regression test: "1 member that is not in the list is down" stayed, by the first report of a node of another cluster.
#[test]
fn the_missing_members_of_another_cluster_are_no_problem_and_get_no_all_clear() {
    let mut observer = Observer::start();
    let strangers = vec![Member { id: "d".into(), is_up: Some(false) }];
    observer.nodes[0].failure = REFUSED;
    observer.nodes[1].reply = Reply::Report(PeerReport { size: 4, strangers, ..PeerReport::default() });
    observer.pass(10);
    assert!(observer.status().problem(Key::UnlistedDown).is_some());

    observer.nodes[1..].iter_mut().for_each(|node| node.is_foreign = true);
    observer.pass(15);
    assert!(observer.status().problem(Key::UnlistedDown).is_none());
    observer.nodes[1..].iter_mut().for_each(|node| (node.is_foreign, node.reply) = (false, Reply::Silent));
    assert_eq!(observer.checks_until(|status, _| status.rules_out(Key::UnlistedDown)), None);
}
