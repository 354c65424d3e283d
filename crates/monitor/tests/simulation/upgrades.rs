//! A cluster in the middle of an upgrade, in which only some nodes speak for themselves.

use failover::{FailureReason, HealthReport};
use monitor::{Key, Member, PeerReport, PeerTest, Reply};

use crate::observer::{Observer, REFUSED};

/// Regression test: "Bookings have stopped. Start node 0", which led a majority with a node whose proxy hung.
#[test]
fn an_older_node_is_not_down_while_it_may_be_a_majority_with_a_silent_one() {
    for (failure, is_down) in [(Some(FailureReason::TimedOut), false), (REFUSED, true)] {
        let mut observer = Observer::start();
        observer.nodes[0].health = HealthReport::default();
        observer.nodes[1].failure = failure;
        observer.nodes[2].health.quorum = Some(false);

        for _ in 0..20 {
            let tests =
                [0, 1].map(|peer| PeerTest { peer, passed: Some(false), is_own: true, at: observer.now }).into();
            observer.nodes[2].reply =
                Reply::Report(PeerReport { quorum: Some(false), size: 3, tests, ..PeerReport::default() });
            observer.pass(1);
        }
        let status = observer.status();
        assert_eq!((status.problem(Key::Absent(0)).is_some(), status.is_stopped()), (is_down, is_down));
    }
}

/// Regression test: for a second before that node's check timed out too, bookings had stopped, and an alert said so.
#[test]
fn an_older_node_is_not_down_while_only_the_requests_to_another_have_timed_out() {
    let mut observer = Observer::start();
    (observer.nodes[0].health, observer.nodes[1].health) = Default::default();
    observer.nodes[2].health.quorum = Some(false);

    for second in 0..30 {
        if second == 20 {
            (observer.nodes[1].reply, observer.nodes[1].took_ms) = (Reply::Silent, 5_000);
        }
        let tests = [0, 1].map(|peer| PeerTest { peer, passed: Some(false), is_own: true, at: observer.now }).into();
        observer.nodes[2].reply =
            Reply::Report(PeerReport { quorum: Some(false), size: 3, tests, ..PeerReport::default() });
        observer.pass(1);
        assert_eq!(observer.status().problem(Key::Absent(0)), None, "second {second}");
    }
}

/// Regression test: "Start node 0" for as long as another node was of the older version too.
#[test]
fn an_older_node_that_was_missed_is_back_when_its_peers_reach_all_whom_they_cannot_name() {
    for (is_up, is_down) in [(Some(true), false), (Some(false), true), (None, true)] {
        let mut observer = Observer::start();
        (observer.nodes[0].health, observer.nodes[1].health) = Default::default();
        let report = PeerReport { quorum: Some(true), size: 3, ..PeerReport::default() };

        for _ in 0..20 {
            let test = |peer| PeerTest { peer, passed: Some(peer != 0), is_own: true, at: observer.now };
            observer.nodes[2].reply = Reply::Report(PeerReport { tests: [0, 1].map(test).into(), ..report.clone() });
            observer.pass(1);
        }
        assert!(observer.status().problem(Key::Absent(0)).is_some());

        let strangers = vec![Member { id: "a".into(), is_up }, Member { id: "b".into(), is_up: Some(true) }];
        observer.nodes[2].reply = Reply::Report(PeerReport { strangers, ..report });
        observer.pass(10);
        assert_eq!(observer.status().problem(Key::Absent(0)).is_some(), is_down, "{is_up:?}");
    }
}
