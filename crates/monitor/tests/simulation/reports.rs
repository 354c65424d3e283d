//! What is read from a node's report on its peers.

use failover::{Duration, Timestamp};
use monitor::{Listed, Member, Mention, Names, PeerReport, View, is_own_test, outdated_after};
use serde_json::{Value, json};

fn report(body: &Value) -> PeerReport {
    let listed = ["a", "b"].map(|id| Listed { id: Some(id), ..Listed::default() });
    View::parse(body).expect("a report").report(&listed, Timestamp::from_millis(600_000))
}

#[test]
fn each_detail_that_a_page_displays_is_read() {
    let peer =
        json!({ "since": "noon", "testedBy": "c", "heardFrom": "d", "roundTripMs": "1.5", "clockOffsetMs": -2.5 });
    let body =
        json!({ "peers": [peer], "tests": ["b", 7, null], "broadcast": { "tree": [["a", "b"], ["b"], ["b", 7]] } });
    let view = View::parse(&body).expect("a report");

    let peer = &view.peers[0];
    assert_eq!(
        (peer.since.as_str(), peer.tested_by.as_deref(), peer.heard_from.as_deref()),
        (Some("noon"), Some("c"), Some("d"))
    );
    assert_eq!((peer.round_trip_ms, peer.clock_offset_ms), (Some(1.5), Some(-2.5)));
    assert_eq!(view.tests, ["b", "7"]);
    assert_eq!(view.broadcast, [("a".into(), "b".into()), ("b".into(), "7".into())]);
}

#[test]
fn a_report_has_its_author_the_size_of_the_cluster_and_the_members_that_are_not_listed() {
    let peers = [("a", "correct"), ("x", "correct"), ("y", "faulty"), ("z", "suspect")]
        .map(|(id, state)| json!({ "nodeId": id, "state": state }));
    let report = report(&json!({ "nodeId": "b", "leaderId": "a", "peers": peers }));

    assert_eq!((report.author, report.leader, report.size), (Some(1), Some(0), 5));
    assert_eq!(
        report.strangers,
        [("x", Some(true)), ("y", Some(false)), ("z", None)].map(|(id, is_up)| Member { id: id.into(), is_up })
    );
}

#[test]
fn a_success_counts_for_three_intervals_and_a_failure_for_good() {
    let cases = [
        ("correct", 30_000, Some(Some(true))),
        ("correct", 30_001, Some(None)),
        ("faulty", 500_000, Some(Some(false))),
        ("suspect", 0, Some(None)),
        ("unknown", 0, None),
    ];

    for (state, age_ms, passed) in cases {
        let body = json!({ "interval": 10_000, "peers": [{ "nodeId": "b", "state": state, "ageMs": age_ms }] });
        assert_eq!(report(&body).tests.first().map(|test| test.passed), passed, "{state} {age_ms}");
    }
}

#[test]
fn news_may_be_older_in_a_larger_cluster_within_limits() {
    let seconds = |(nodes, interval)| outdated_after(nodes, Duration::from_secs(interval)).as_secs();

    assert_eq!([(2, 1), (4, 10), (5, 10), (2, 3_600)].map(seconds), [5, 40, 50, 180]);
}

#[test]
fn a_test_is_hearsay_only_if_it_was_heard_from_another_node_and_not_made_by_the_author() {
    assert!(is_own_test(Some("a"), None, None) && is_own_test(Some("a"), Some("a"), Some("b")));
    assert!(!is_own_test(Some("a"), Some("b"), Some("b")) && !is_own_test(None, None, Some("b")));
}

#[test]
fn a_node_gets_the_id_that_others_use_for_its_address_unless_it_has_told_its_own() {
    let listed = [(Some("a"), "http://a"), (None, "http://b")].map(|(id, address)| Listed {
        id,
        address: Some(address.into()),
        is_nameless: false,
        is_anonymous: false,
    });
    let mentions = [("x", "http://a"), ("b", "http://b/")].map(|(id, address)| Mention {
        id: Some(id),
        address: Some(address),
        is_missed: false,
        is_followed: false,
    });
    let names = Names::new(&listed, &mentions);

    assert_eq!([0, 1].map(|position| names.id(position)), [Some("a"), Some("b")]);
    assert_eq!([names.position(Some("x"), None), names.position(Some("b"), Some("http://a"))], [None, Some(1)]);
}
