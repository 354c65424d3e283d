use std::sync::atomic::{AtomicU64, Ordering};

use serde_json::json;

use super::*;
use crate::testing::{configuration, gateway, logged, second, serve};

impl Sibling {
    pub fn at(origin: &str) -> Self {
        gateway(&configuration("http://a", origin)).siblings.remove(0)
    }

    /// Records a check that has found this state, or has failed.
    pub fn hear(&self, state: Option<State>, bookings: Latest, began: Timestamp) {
        locked(&self.known).record(state.map(|state| Finding { state, ..Finding::default() }), Some(bookings), began);
    }

    pub fn hear_of_same_nodes(&self) {
        locked(&self.known).finding.nodes = Agreement::Same;
    }

    pub fn hear_of_nodes(&self, other: &Lineup) {
        self.hear_of_same_nodes();
        locked(&self.known).reached = other.reached();
    }

    pub fn hear_clocks(&self, heard: Heard) {
        locked(&self.known).clocks = Some(heard);
    }
}

/// Returns a gateway after a check in each second from 1, in which it was `u`p, reached `n`o node, or `f`ailed.
fn after(checks: &str) -> Sibling {
    let sibling = Sibling::at("http://b");
    for (at, letter) in (1..).zip(checks.chars()) {
        let state = if letter == 'u' { State::Up } else { State::NoNode };
        sibling.hear((letter != 'f').then_some(state), Latest::default(), second(at));
    }
    sibling
}

#[test]
fn a_gateway_is_lost_after_two_failures_in_a_row_and_is_out_since_the_first_sign() {
    let cases = [
        ("", "unknown", None),
        ("f", "lost", Some(1)),
        ("uf", "up", None),
        ("ufuf", "up", None),
        ("ufff", "lost", Some(2)),
        ("unn", "no_node", Some(2)),
        ("unff", "lost", Some(2)),
        ("uffn", "no_node", Some(2)),
        ("uffu", "up", None),
    ];

    for (checks, state, since) in cases {
        let sibling = after(checks);
        assert_eq!(json!(sibling.finding().state), state, "{checks}");
        assert_eq!(sibling.review_outage(&[after("u"), sibling.clone()]), since.map(second), "{checks}");
    }
}

#[test]
fn a_gateway_is_not_out_through_its_own_fault_while_all_are_in_its_state() {
    for (own, other, is_out) in [("f", "f", false), ("n", "n", false), ("n", "f", false), ("f", "n", true)] {
        let sibling = after(own);
        assert_eq!(sibling.review_outage(&[after(other), sibling.clone()]).is_some(), is_out, "{own} and {other}");
        assert_eq!(sibling.review_outage(&[after("u")]).is_some(), is_out, "{own}, when the other is back first");
    }
}

#[test]
fn the_bookings_of_a_gateway_count_only_with_the_same_nodes_and_its_failures_only_while_it_answers() {
    let bookings = Some(Latest::with_failures(Some(3_000), 4));
    let mut known = Known::default();
    let mut after = |nodes: Option<Agreement>| {
        known.record(
            nodes.map(|nodes| Finding { state: State::Up, nodes, ..Finding::default() }),
            bookings.clone(),
            second(10),
        );
        let account = known.bookings.0.account(|_| None, known.bookings.1);
        (account.succeeded_at, account.failed_in_a_row)
    };

    assert_eq!(after(Some(Agreement::Same)), (Some(second(7)), 4));
    assert_eq!(after(None), (Some(second(7)), 0));
    assert_eq!(after(Some(Agreement::OtherNodes)), (None, 0));
}

#[test]
fn the_keys_of_a_gateway_hold_until_its_list_turns_out_to_differ() {
    let addresses = ["http://a", "http://b"].map(|address| NodeAddress::parse(address).unwrap());
    let sibling = after("");
    let address_after = |positions, keys: &str| {
        let finding = Finding { state: State::Up, nodes: Agreement::Same, positions, ..Finding::default() };
        locked(&sibling.known).record(Some(finding), None, second(1));
        locked(&sibling.known).take_keys(keys.split_whitespace().map(str::to_owned).collect(), &addresses, &[]);
        sibling.address_of("y").map(|address| address.to_string())
    };

    for differs in [Agreement::OtherOrder, Agreement::OtherNodes] {
        assert_eq!(address_after(Agreement::Same, "x y").as_deref(), Some("http://b"));
        assert_eq!(address_after(Agreement::Same, "").as_deref(), Some("http://b"));
        assert_eq!(address_after(Agreement::Unknown, "y x").as_deref(), Some("http://b"));
        assert_eq!(address_after(differs, "y x"), None);
    }
}

/// Regression test: after a restart beside a dead node, a gateway did not list the nodes of the other's pages.
#[test]
fn the_keys_of_common_machines_hold_until_the_next_comparison() {
    let addresses = ["http://a", "http://b"].map(|address| NodeAddress::parse(address).unwrap());
    let mut known = Known::default();
    let cases = [
        (&["x", "y"][..], &[(1, 1)][..], true),
        (&[], &[], true),
        (&["x", "y"], &[(0, 0)], false),
        (&["y"], &[(1, 0)], true),
    ];

    for (keys, common, is_known) in cases {
        known.take_keys(keys.iter().map(|key| (*key).to_owned()).collect(), &addresses, common);
        assert_eq!(known.address_of("y"), is_known.then_some(&addresses[1]));
    }
}

#[test]
fn a_full_gateway_keeps_what_was_known_about_it() {
    let own = gateway(&configuration("http://a", "")).lineup();
    let busy = Response::builder().status(503).body(json!({ "error": BUSY })).unwrap();
    let finding =
        |state| Finding { state, nodes: Agreement::Same, positions: Agreement::OtherOrder, ..Finding::default() };

    for (before, now) in [(State::NoNode, State::NoNode), (State::Lost, State::Up)] {
        assert!(Finding::read(&busy, &own, finding(before), true) == Ok(finding(now)));
    }
}

#[test]
fn an_answer_without_a_report_is_another_kind_of_server_unless_the_gateway_has_given_a_report_before() {
    let own = gateway(&configuration("http://a", "")).lineup();
    for (status, has_reported, is_up) in [
        (404, false, true),
        (200, false, true),
        (404, true, false),
        (200, true, false),
        (302, true, false),
        (429, true, true),
    ] {
        let answer = Response::builder().status(status).body(Value::Null).unwrap();
        assert_eq!(Finding::read(&answer, &own, Finding::default(), has_reported).is_ok(), is_up, "{status}");
    }
}

#[test]
fn only_a_change_of_a_gateway_is_logged() {
    let sibling = after("");
    let up = Finding { state: State::Up, nodes: Agreement::Same, positions: Agreement::Same, ..Finding::default() };
    let lost = Finding { state: State::Lost, ..Finding::default() };

    let lines = logged(|| {
        for (before, now, reason) in [(Finding::default(), up, ""), (up, up, ""), (up, lost, "x"), (lost, lost, "x")] {
            sibling.log(before, now, reason);
        }
    });
    let expected = [
        "INFO The gateway http://b answers.",
        "INFO The gateway http://b lists the same nodes.",
        "WARN The gateway http://b is lost: x.",
    ];
    assert_eq!(lines, expected);
}

#[tokio::test]
async fn a_check_takes_the_bookings_and_the_clocks_that_another_gateway_reports_and_a_reload_keeps_them() {
    static ANSWERS: AtomicU64 = AtomicU64::new(0);
    let own = gateway(&configuration("http://a", "")).lineup();
    let report = async move || {
        let clocks = Clocks::own(ANSWERS.fetch_add(1, Ordering::Relaxed));
        axum::Json(crate::siblings::report(&[], &own, Some(Latest::with_failures(Some(0), 4)), Some(clocks)))
    };
    let settings = configuration("http://a", &serve(axum::Router::new().fallback(report)).await);
    let first = gateway(&settings);

    // The clocks in a late answer are not taken.
    for _ in 0..20 {
        first.check_siblings().await;
    }

    let sibling = first.reconfigured(&settings).unwrap().siblings.remove(0);
    let account = sibling.account(&[]);
    assert_eq!((account.succeeded_at.is_some(), account.failed_in_a_row), (true, 4));
    assert!(sibling.clocks().is_some());
}

/// Regression test: every copy was taken for a new booking, and "Everything is working" stood while all of them failed.
#[tokio::test]
async fn a_report_that_a_cache_repeats_tells_of_no_new_booking_and_reaches_no_node() {
    let nodes = crate::testing::nodes("Paris=http://a");
    nodes[0].hear(&[Some(json!({}))]);
    let own = Arc::new(Lineup::of(&nodes, &["a".into()]));
    let report = crate::siblings::report(&[], &own, Some(Latest::with_failures(Some(0), 0)), Some(Clocks::own(1)));
    let sibling = Sibling::at(&serve(axum::Router::new().fallback(axum::Json(report))).await);

    let mut heard = Vec::new();
    for _ in 0..2 {
        sibling.clone().check(own.clone(), Arc::default()).await;
        let account = sibling.account(&nodes);
        heard.push((account.succeeded_at, account.is_outdated, sibling.reaches(&nodes[0])));
    }
    assert!(heard[0].0.is_some());
    assert_eq!(heard, [(heard[0].0, false, true), (heard[0].0, true, false)]);
}
