//! What is advised, and in which order. Node 0 leads.

use failover::{Duration, FailureReason, HealthReport, Timestamp};
use monitor::{Bookings, Key, Monitor, NodeFacts, Observation, PeerReport, PeerTest, Remedy, Reply};
use status_record::Kind;

use crate::cluster::Defect::*;
use crate::cluster::{Class, Cluster, Effect};
use crate::gateway::{Gateway, calendar_ms};
use crate::observer::{Observer, REFUSED};
use crate::page::{Page, SECOND};
use crate::rules::{after, on_bookings, problems};

fn remedies(page: &Page) -> Vec<(Remedy, Vec<usize>)> {
    page.status().advice.iter().map(|advice| (advice.remedy, advice.nodes.clone())).collect()
}

#[test]
fn a_leader_that_nobody_reaches_stops_bookings_and_is_to_be_stopped() {
    let page = after(15, &[(0, Firewalled)]);
    assert_eq!((page.status().bookings, remedies(&page)), (Bookings::No, vec![(Remedy::Stop, vec![0])]));
    assert!(!page.gateways[0].status().can_serve);
}

/// Regression test: its row said "stopped", and the advice was to start it.
#[test]
fn a_leader_in_maintenance_that_nobody_reaches_is_to_be_stopped_and_not_to_be_started_again() {
    let mut page = after(0, &[]);
    page.gateways[0].out_of_service = vec![0];
    page.set_maintenance(0, true);
    page.cluster.defects.push((0, Firewalled));
    page.pass(25);
    assert_eq!((remedies(&page), page.status().nodes[0].is_gone()), (vec![(Remedy::Stop, vec![0])], false));

    page.cluster.defects.push((0, Killed));
    page.pass(15);
    assert_eq!((page.status().bookings, remedies(&page)), (Bookings::Yes, vec![]));
}

/// Regression test: with a heartbeat of 3 s, a dead leader "still led", and was to be stopped.
#[test]
fn a_leader_still_leads_only_if_its_followers_have_heard_it_long_after_it_was_lost() {
    for (is_heard, remedy) in [(true, Remedy::Stop), (false, Remedy::Start)] {
        let mut observer = Observer::settled();
        observer.nodes[0].failure = REFUSED;
        for second in 0..15 {
            observer.let_followers_miss_leader();
            for node in &mut observer.nodes {
                if let Reply::Report(report) = &mut node.reply {
                    report.leader_age = Some(SECOND * if is_heard { 1 } else { second });
                }
            }
            observer.pass(1);
        }
        assert_eq!(observer.remedies(), [(remedy, vec![0])]);
    }
}

#[test]
fn a_dead_node_is_to_be_started_and_a_frozen_one_restarted_before_anything_else() {
    let mut page = Page::open(Cluster::new(5), 1, Timestamp::from_millis(1_000));
    page.cluster.defects.extend([(0, Late), (1, Frozen), (2, Killed)]);
    page.pass(40);
    assert_eq!(remedies(&page), [(Remedy::Start, vec![2]), (Remedy::Restart, vec![1]), (Remedy::ReadLog, vec![0])]);
}

/// Regression test: the advice was to restart the majority, which was serving everybody else.
#[test]
fn silent_nodes_that_may_be_the_majority_beyond_a_partition_are_not_to_be_restarted() {
    let silent = Requests(Class::All, Effect::Hang, 100);
    let page = after(40, &[(1, Isolated), (0, silent), (2, silent)]);
    assert_eq!(remedies(&page), [(Remedy::Unknown, vec![0, 2])]);
}

/// Regression test: a router rejected the packets to one node of the majority and dropped those to the other, which was restarted.
#[test]
fn a_silent_node_is_not_to_be_restarted_while_it_may_be_a_majority_with_one_that_looks_dead() {
    let page = after(40, &[(1, Isolated), (0, Requests(Class::All, Effect::Hang, 100)), (2, Hidden)]);
    assert_eq!(remedies(&page), [(Remedy::Start, vec![2]), (Remedy::Unknown, vec![0])]);

    let mut page = after(40, &[(2, Killed), (0, Frozen)]);
    page.cluster.defects = vec![(0, Frozen)];
    page.pass(20);
    assert_eq!(remedies(&page), [(Remedy::Restart, vec![0])]);
}

/// Regression test: of four nodes, one was dead and one only seemed frozen. Its restart stopped bookings.
#[test]
fn a_silent_node_is_not_to_be_restarted_because_of_a_stop_that_no_node_confirms() {
    for (is_terse, remedy) in [(true, Remedy::Unknown), (false, Remedy::Restart)] {
        let mut cluster = Cluster::new(4);
        cluster.is_terse = is_terse;
        let mut page = Page::open(cluster, 1, Timestamp::from_millis(1_000));
        page.cluster.defects.extend([(3, Killed), (2, Frozen)]);
        page.pass(40);
        assert_eq!(remedies(&page), [(Remedy::Start, vec![3]), (remedy, vec![2])]);
    }
}

/// Returns the remedy for the `silent` ones of five nodes, which all that give a report miss. Each says its own `quorum`, and a limiter
/// answers for one that does not.
fn remedy_for(silent: &[usize], quorum: [Option<bool>; 5]) -> Option<Remedy> {
    let mut monitor = Monitor::new(5, Timestamp::ZERO);
    let mut facts = [NodeFacts::default(); 5];
    for now in (1..30).map(|second| Timestamp::from_millis(second * 1_000)) {
        let mut observations = Vec::new();
        for (node, facts) in facts.iter_mut().enumerate() {
            let health = HealthReport { quorum: quorum[node], ..HealthReport::default() };
            let is_silent = silent.contains(&node);
            facts.record_check(if is_silent { Err(FailureReason::TimedOut) } else { Ok(&health) }, now, now);
            let is_throttled = !is_silent && quorum[node].is_none();
            observations.push(Observation::Node(node, facts.throttled_at(is_throttled.then_some(now))));

            let tests =
                silent.iter().map(|&peer| PeerTest { peer, passed: Some(false), is_own: true, at: now }).collect();
            let reply = Reply::Report(PeerReport { quorum: quorum[node], size: 5, tests, ..PeerReport::default() });
            observations.extend(quorum[node].map(|_| Observation::Asked { node, took: Duration::ZERO, reply }));
        }
        monitor.handle(observations, now);
    }
    monitor.status().advice.iter().find(|advice| advice.nodes == silent).map(|advice| advice.remedy)
}

/// Regression test: a limiter answered for the third node of the majority, and the other two were to be restarted.
#[test]
fn silent_nodes_are_not_to_be_restarted_on_the_word_of_a_minority() {
    assert_eq!(remedy_for(&[0, 1], [None, None, None, Some(false), Some(false)]), Some(Remedy::Unknown));
}

/// Regression test: it was the third vote, and its restart stopped bookings.
#[test]
fn a_silent_node_is_to_be_restarted_only_if_those_that_answer_are_a_majority_without_it() {
    let (yes, no) = (Some(true), Some(false));
    assert_eq!(remedy_for(&[2], [yes, yes, None, no, no]), Some(Remedy::Unknown));
    assert_eq!(remedy_for(&[2], [yes, yes, None, yes, no]), Some(Remedy::Restart));
}

/// Regression test: bookings had stopped only for this page, which got nothing but health checks from the leader.
#[test]
fn a_silent_node_is_not_to_be_restarted_while_the_leader_says_that_it_has_a_majority() {
    let mut page = Page::open(Cluster::new(3), 1, Timestamp::from_millis(1_000));
    let hangs = |class| Requests(class, Effect::Hang, 100);
    page.cluster.defects.extend([(0, hangs(Class::Calls)), (1, Isolated), (2, hangs(Class::All))]);
    page.pass(60);
    assert!(remedies(&page).contains(&(Remedy::Unknown, vec![2])), "{:?}", remedies(&page));
}

#[test]
fn the_node_that_holds_a_majority_of_five_together_freezes_and_is_to_be_restarted() {
    let mut page = Page::open(Cluster::new(5), 1, Timestamp::from_millis(1_000));
    page.gateways = vec![Gateway::start(0, &page.cluster, page.now)];
    page.cluster.defects.extend([(1, CutFrom(2)), (3, Isolated), (4, Isolated)]);
    page.pass(40);

    let frozen_ms = calendar_ms(page.now);
    page.cluster.defects.push((0, Frozen));
    page.pass(20);
    let stop = page.history.open().find(|incident| incident.kind == Kind::Stopped).expect("a stop");
    assert!(stop.began.abs_diff(frozen_ms) <= 3_000, "{} for {frozen_ms}", stop.began);
    assert_eq!(remedies(&page)[0], (Remedy::Restart, vec![0]));
}

#[test]
fn a_cut_that_separates_a_follower_from_the_leader_has_one_remedy() {
    let mut page = after(30, &[(1, CutFrom(2))]);
    page.cluster.elect(1);
    page.pass(30);
    assert_eq!((remedies(&page), page.status().cut_off_from(2)), (vec![(Remedy::RepairLink, vec![2])], vec![1]));
}

#[test]
fn a_dead_node_whose_proxy_asks_another_one_is_down_and_no_spare() {
    for (node, other) in [(2, 0), (2, 1), (0, 1)] {
        let page = after(15, &[(node, FallsBackTo(other))]);
        for status in [page.status(), page.gateways[0].status()] {
            assert_eq!((status.bookings, status.may_fail()), (Bookings::Yes, Some(0)), "{node} to {other}");
            assert_eq!((status.healthy(), status.working(), status.reached()), (2, 2, 2), "{node} to {other}");
        }
        assert_eq!((problems(&page), remedies(&page)), (vec![Key::UnlistedDown], vec![(Remedy::Start, Vec::new())]));
    }
}

/// Regression test: the page said "2 of 2 nodes", and to correct a list that was right.
#[test]
fn an_address_that_leads_to_another_node_while_a_member_is_dead_is_no_reason_to_correct_the_list() {
    let mut page = after(0, &[]);
    page.cluster.tells_ids = true;
    page.cluster.defects.push((2, FallsBackTo(0)));
    page.pass_until(|status| status.problem(Key::Misconfigured(2)).is_some());
    page.pass(15);

    assert_eq!((page.status().reached(), page.status().total), (2, 3));
    assert_eq!(remedies(&page), [(Remedy::Start, Vec::new())]);
}

/// Regression test: the advice to check its network stayed after the repair, for as long as the majority was dead.
#[test]
fn a_node_is_no_longer_cut_off_once_its_links_work_although_there_is_no_majority() {
    let mut page = Page::open(Cluster::new(5), 1, Timestamp::from_millis(1_000));
    page.cluster.defects.push((4, Isolated));
    page.pass(20);
    page.cluster.defects.extend([0, 1, 2].map(|node| (node, Killed)));
    page.pass(20);
    assert!(problems(&page).contains(&Key::CutOff(4)));

    page.cluster.defects.remove(0);
    page.pass(5);
    assert_eq!(remedies(&page), [(Remedy::Start, vec![0, 1, 2])]);
}

/// Regression test: each time that it dropped out, the advice was to start it, and the cut of its link seemed to end.
#[test]
fn a_node_that_keeps_dropping_out_is_down_only_when_its_peers_miss_it() {
    let mut page = after(40, &[(1, Requests(Class::All, Effect::Refuse, 50)), (2, CannotReach(1))]);
    for _ in 0..120 {
        page.pass(1);
        assert!(!remedies(&page).contains(&(Remedy::Start, vec![1])));
        assert!(problems(&page).contains(&Key::Link(1, 2)));
    }

    page.cluster.defects.push((1, Killed));
    page.pass(3);
    assert_eq!(remedies(&page)[0], (Remedy::Start, vec![1]));
}

#[test]
fn a_dead_node_and_one_that_is_cut_off_explain_a_stop() {
    let mut page = after(20, &[(2, Isolated)]);
    page.cluster.defects.push((1, Killed));
    page.pass(20);
    assert!(page.status().is_stopped());
    assert_eq!(remedies(&page), [(Remedy::Start, vec![1]), (Remedy::RepairLink, vec![2])]);
}

/// Regression test: the page said for a quarter of the time that bookings had stopped, and advised to start running nodes.
#[test]
fn nodes_that_all_refuse_half_of_their_requests_are_not_down_and_stop_no_bookings() {
    let mut page = after(30, &[0, 1, 2].map(|node| (node, Requests(Class::All, Effect::Refuse, 50))));
    for _ in 0..600 {
        page.pass(1);
        assert!(!page.status().is_stopped() && !page.gateways[0].status().is_stopped());
        assert!(
            remedies(&page).iter().all(|(remedy, _)| *remedy != Remedy::Start),
            "{:?}: {:?}",
            page.now,
            page.status().nodes
        );
    }
}

#[test]
fn a_follower_that_cannot_pass_bookings_on_has_a_cut_link_and_no_other_problem() {
    let page = after(40, &[(1, CannotReach(0))]);
    assert_eq!(remedies(&page), [(Remedy::RepairLink, vec![0, 1])]);
    assert_eq!(page.status().without(2), None);
}

#[test]
fn more_than_two_cut_links_have_one_remedy() {
    let mut page = Page::open(Cluster::new(5), 1, Timestamp::from_millis(1_000));
    page.cluster.defects = vec![(1, CutFrom(2)), (3, CutFrom(4))];
    page.pass(30);
    assert_eq!(remedies(&page), [(Remedy::RepairLink, vec![1, 2]), (Remedy::RepairLink, vec![3, 4])]);

    page.cluster.defects.push((2, CutFrom(3)));
    page.pass(30);
    assert_eq!(remedies(&page), [(Remedy::RepairLink, vec![1, 2, 3, 4])]);
}

#[test]
fn a_silent_node_is_to_be_looked_at_before_one_that_is_slow() {
    let page = after(40, &[(0, Late), (1, Frozen), (2, Killed)]);
    assert_eq!(remedies(&page), [(Remedy::Start, vec![2]), (Remedy::Unknown, vec![1]), (Remedy::ReadLog, vec![0])]);
}

#[test]
fn a_slow_node_that_freezes_has_one_remedy_from_the_moment_in_which_it_is_down() {
    let mut page = after(30, &[(1, Late)]);
    page.cluster.defects = vec![(1, Frozen)];
    page.pass_until(|status| status.problem(Key::Absent(1)).is_some());
    assert_eq!(remedies(&page), [(Remedy::Restart, vec![1])]);
}

#[test]
fn a_leader_that_nobody_reaches_is_not_to_be_stopped_while_the_others_could_elect_nobody() {
    let mut page = after(20, &[(1, CutFrom(2))]);
    page.cluster.defects.push((0, Firewalled));
    page.pass(20);
    assert_eq!(remedies(&page), [(Remedy::RepairLink, vec![0]), (Remedy::RepairLink, vec![1, 2])]);
}

#[test]
fn a_leader_that_is_to_be_stopped_is_not_called_indispensable() {
    let mut page = after(0, &[(0, Firewalled)]);
    page.pass_until(|status| status.advice.iter().any(|advice| advice.remedy == Remedy::Stop));
    assert_eq!(page.status().indispensable(), [1, 2]);
}

/// Regression test: it was "safe to stop", and stopping it ended all bookings.
#[test]
fn a_node_in_maintenance_is_needed_as_soon_as_travellers_fall_back_on_it_and_before_the_others_are_blamed() {
    let mut page = Page::open(Cluster::new(5), 1, Timestamp::from_millis(1_000));
    page.gateways = vec![Gateway::start(0, &page.cluster, page.now)];
    page.gateways[0].out_of_service = vec![4];
    page.set_maintenance(4, true);
    page.pass(20);
    assert_eq!((page.status().without(4), page.status().may_fail()), (Some(1), Some(1)));

    page.cluster.defects.extend([0, 1, 2, 3].map(|node| (node, on_bookings(Effect::Fail))));
    page.pass(2);
    page.read_records();
    assert_eq!(problems(&page), []);
    for status in [page.status(), page.gateways[0].status()] {
        assert_eq!((status.without(4), status.may_fail(), status.indispensable()), (None, Some(0), vec![4]));
    }

    page.cluster.defects.clear();
    page.pass_until(|status| status.without(4) == Some(1));
}

/// Regression test: a node whose disk hung was met with "Check the network".
#[test]
fn a_node_that_is_cut_off_although_its_links_pass_their_tests_has_its_log_read_unless_they_have_failed_before() {
    // A node that has just started has no results yet.
    let cases = [
        (0, Some(false), Remedy::ReadLog),
        (2, None, Remedy::ReadLog),
        (6, Some(false), Remedy::RepairLink),
        (10, Some(false), Remedy::RepairLink),
    ];
    for (passes_from, at_first, remedy) in cases {
        let mut observer = Observer::settled();
        observer.nodes[2].health.quorum = Some(false);
        for second in 0..10 {
            let passed = second >= passes_from;
            for (from, node) in observer.nodes.iter_mut().enumerate() {
                let test = |peer| PeerTest {
                    peer,
                    passed: if passed || (from != 2 && peer != 2) { Some(true) } else { at_first },
                    is_own: true,
                    at: observer.now,
                };
                let tests = (0..3).filter(|peer| *peer != from).map(test).collect();
                let HealthReport { term, quorum, .. } = node.health;
                node.reply = Reply::Report(PeerReport {
                    term,
                    quorum,
                    leader: Some(0),
                    size: 3,
                    tests,
                    ..PeerReport::default()
                });
            }
            observer.pass(1);
        }
        assert_eq!(observer.remedies(), [(remedy, vec![2])]);
    }
}

/// Regression test: "Bookings have been stopped" stood above "Last booking: just now".
#[test]
fn a_lone_node_that_returns_beside_another_cluster_does_not_show_that_bookings_have_stopped() {
    for (has_quorum, bookings) in [(true, Bookings::Unknown), (false, Bookings::No)] {
        let mut observer = Observer::settled();
        observer.nodes[0].health.quorum = Some(false);
        for node in &mut observer.nodes[1..] {
            (node.is_foreign, node.health.quorum) = (true, Some(has_quorum));
        }
        observer.pass(10);
        assert_eq!(observer.status().bookings, bookings);
    }
}
