//! What `/cluster` is told: cuts, partitions, consensus, and which node can lead. Node 0 leads.

use failover::{Duration, Role, Timestamp};
use monitor::{Consensus, Cut, Focus, Key, Obstacle, Partition, PeerReport, PeerTest, Reply};

use crate::cluster::Cluster;
use crate::cluster::Defect::{self, *};
use crate::observer::{Observer, REFUSED};
use crate::page::Page;

/// Returns a page that displays the reports of `size` nodes, some seconds after these defects began.
fn after(seconds: u64, size: usize, defects: &[(usize, Defect)]) -> Page {
    let mut page = Page::open(Cluster::new(size), 1, Timestamp::from_millis(1_000));
    page.demand.focus = vec![Focus::Reports];
    page.pass(20);
    page.cluster.defects.extend(defects);
    page.pass(seconds);
    page
}

/// Nodes 3 and 4 of five reach only each other.
const SPLIT: [(usize, Defect); 6] =
    [(3, CutFrom(0)), (3, CutFrom(1)), (3, CutFrom(2)), (4, CutFrom(0)), (4, CutFrom(1)), (4, CutFrom(2))];

#[test]
fn the_nodes_agree_on_a_killed_node_and_disagree_about_one_that_only_they_reach() {
    let consensus = |defects| after(10, 3, defects).status().network.consensus.clone();
    assert_eq!(consensus(&[]), Consensus::Reported { about: vec![], down: vec![] });
    assert_eq!(consensus(&[(2, Killed)]), Consensus::Reported { about: vec![], down: vec![2] });
    assert_eq!(consensus(&[(2, Hidden)]), Consensus::Reported { about: vec![2], down: vec![] });
}

#[test]
fn nodes_that_give_no_reports_leave_it_untold() {
    let mut page = after(0, 3, &[]);
    page.cluster.is_terse = true;
    page.pass(5);
    assert_eq!(page.status().network.consensus, Consensus::Untold);
}

#[test]
fn a_cut_is_known_before_it_is_a_problem_and_neither_of_its_ends_is_asked_to_lead() {
    let page = after(1, 5, &[(1, CutFrom(2))]);
    let status = page.status();
    assert_eq!(status.network.cuts, [(1, 2), (2, 1)].map(|(from, to)| Cut { from, to, is_one_way: false }));
    assert_eq!(status.problems, []);
    assert_eq!([1, 2, 3].map(|node| status.can_lead(node)), [Err(Obstacle::Cut), Err(Obstacle::Cut), Ok(())]);
}

/// Regression test: a cut of 57 s showed only after the death of a third node, and had "lasted at most 28 s".
#[test]
fn the_beginning_of_a_cut_is_exact_only_if_the_test_that_fails_has_just_been_passing() {
    for (passed_for, untested_for, is_exact) in [(5, 0, true), (5, 15, false), (0, 0, false), (1, 0, false)] {
        let mut observer = Observer::settled();
        for (peer, passed, seconds) in [(2, true, passed_for), (0, true, untested_for), (2, false, 6)] {
            for _ in 0..seconds {
                let tests = vec![PeerTest { peer, passed: Some(passed), is_own: true, at: observer.now }];
                observer.nodes[1].reply = Reply::Report(PeerReport { size: 3, tests, ..PeerReport::default() });
                observer.pass(1);
            }
        }

        let cut = observer.status().problem(Key::Link(1, 2)).expect("a cut");
        assert_eq!(cut.is_exact, is_exact, "{passed_for} s, {untested_for} s");
    }
}

#[test]
fn a_partition_has_its_sides_and_no_cuts() {
    let page = after(10, 5, &SPLIT);
    let status = page.status();
    assert_eq!(status.network.partition, Some(Partition { majority: vec![0, 1, 2], others: vec![vec![3, 4]] }));
    assert_eq!(status.network.cuts, []);
    assert_eq!([3, 1].map(|node| status.can_lead(node)), [Err(Obstacle::Apart), Err(Obstacle::AtRisk)]);
}

#[test]
fn without_a_side_that_has_the_majority_the_quorum_is_lost() {
    let page = after(10, 3, &[(0, Isolated), (1, Isolated)]);
    let status = page.status();
    assert_eq!((status.is_quorum_lost(), status.network.together, &status.network.partition), (true, 1, &None));
    assert!(!after(30, 3, &[(0, Erring), (1, Erring), (2, Erring)]).status().is_quorum_lost());
}

#[test]
fn nobody_is_asked_to_lead_while_the_majority_is_at_risk() {
    let obstacles = |size| [0, 1, 2].map(|node| after(10, size, &[(2, Killed)]).status().can_lead(node).err());
    assert_eq!(obstacles(3), [Some(Obstacle::Leads), Some(Obstacle::AtRisk), Some(Obstacle::Silent)]);
    assert_eq!(obstacles(5), [Some(Obstacle::Leads), None, Some(Obstacle::Silent)]);
    assert_eq!(after(10, 3, &[(2, Killed)]).status().successor(&[2, 1]), Err(Obstacle::AtRisk));
}

#[test]
fn a_node_that_is_far_behind_is_not_asked_to_lead_and_the_successor_lacks_least() {
    assert!(matches!(after(230, 5, &[(1, Stuck)]).status().can_lead(1), Err(Obstacle::Behind { entries: 201.. })));
    assert_eq!(after(30, 5, &[(1, Stuck)]).status().successor(&[1, 2]), Ok(2));
}

#[test]
fn entries_that_were_written_since_the_check_of_a_node_are_not_its_lag() {
    let mut page = after(0, 3, &[]);
    page.demand.focus = vec![Focus::Node(0)];
    page.demand.every = Some(Duration::from_secs(1));
    page.pass(15);
    assert_eq!(page.status().nodes[1].lag, Some(0));
}

/// Regression test: the side with more nodes that the page could ask was called the majority.
#[test]
fn nodes_that_only_their_peers_reach_count_for_their_side() {
    let page = after(15, 5, &[&SPLIT[..], &[(1, Hidden), (2, Hidden)]].concat());
    assert_eq!(page.status().network.partition, Some(Partition { majority: vec![0, 1, 2], others: vec![vec![3, 4]] }));
}

#[test]
fn the_links_of_a_node_that_freezes_cost_five_nodes_only_one_spare() {
    for node in 1..5 {
        let mut page = after(0, 5, &[(node, Defect::Frozen)]);
        for second in 0..20 {
            page.pass(1);
            assert_ne!(page.status().may_fail(), Some(0), "node {node} after {second} s");
        }
    }
}

/// Regression test: after a restore, a dead node stayed the "last leader", and the one that led had no badge.
#[test]
fn a_leader_with_a_majority_outranks_the_higher_term_of_a_node_that_has_been_dead_since_before() {
    let mut observer = Observer::start();
    observer.nodes.iter_mut().for_each(|node| node.health.term = Some(6));
    observer.pass(20);

    observer.nodes[0].failure = REFUSED;
    observer.nodes[1].health.role = Some(Role::Leader);
    observer.nodes[1..].iter_mut().for_each(|node| node.health.term = Some(2));
    observer.pass(6);
    assert_eq!(observer.status().leading(), Some(1));
}

/// Regression test: it was "healthy" as soon as the leader had died that could not connect to it.
#[test]
fn a_node_has_not_rejoined_because_its_last_test_of_a_dead_peer_had_passed() {
    let mut observer = Observer::settled();
    let report = |quorum, peer, passed, at| {
        let tests = vec![PeerTest { peer, passed: Some(passed), is_own: true, at }];
        Reply::Report(PeerReport { term: Some(1), quorum: Some(quorum), size: 3, tests, ..PeerReport::default() })
    };
    observer.nodes[2].health.quorum = Some(false);
    observer.nodes[0].reply = report(true, 2, false, observer.now);
    observer.nodes[2].reply = report(false, 0, true, observer.now);
    observer.pass(6);

    observer.nodes[0].failure = REFUSED;
    observer.nodes[1].health.quorum = Some(false);
    observer.pass(6);
    assert!(observer.status().problem(Key::CutOff(2)).is_some());
}

/// Regression test: each cut counted twice, so that the second one made the node unstable.
#[test]
fn a_node_that_causes_an_election_when_it_rejoins_has_been_cut_off_once() {
    // Whether the link between nodes 0 and 2 works, which nodes have a majority, and for how long.
    let cut = (false, [true, true, false], 16);
    let election = [(true, [false; 3], 3), (true, [true, true, false], 5), (true, [true; 3], 6)];

    let mut observer = Observer::settled();
    for cuts in 1..=3 {
        for (works, quorums, seconds) in [cut].into_iter().chain(election) {
            for (node, peer) in [(0, 2), (1, 0), (2, 0)] {
                let tests = vec![PeerTest { peer, passed: Some(works || node == 1), is_own: true, at: observer.now }];
                let quorum = Some(quorums[node]);
                observer.nodes[node].health.quorum = quorum;
                observer.nodes[node].reply =
                    Reply::Report(PeerReport { term: Some(1), quorum, size: 3, tests, ..PeerReport::default() });
            }
            observer.pass(seconds);
        }
        assert_eq!(observer.status().problem(Key::Unstable(2)).is_some(), cuts == 3, "{cuts}");
    }
}
