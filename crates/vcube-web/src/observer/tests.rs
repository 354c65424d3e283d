use axum::http::Response;
use monitor::{Attempt, Contact, Experience, Fault, Needs, Standing, Verdict};
use serde_json::json;

use super::run::LONGEST_STEP;
use super::*;
use crate::node::view::View;
use crate::siblings::{self, Lineup, State};
use crate::testing::nodes;

fn healthy(list: &str) -> Vec<Node> {
    let nodes = nodes(list);
    nodes.iter().for_each(|node| node.hear(&[Some(json!({ "quorum": true }))]));
    nodes
}

#[test]
fn each_attempt_at_any_node_is_counted_once_and_the_other_gateways_hear_of_the_latest() {
    let nodes = healthy("http://a http://b");
    let mut observer = Observer::new(Some(Record::open(None)));
    let latest = |observer: &Observer| {
        let account = observer.latest_bookings()?.account(|_| None, clock::now());
        Some((account.succeeded_at.is_some(), account.failed_in_a_row))
    };

    for node in &nodes {
        let mut tally = locked(&node.attempts);
        tally.counts = Attempts { succeeded: 0, refused: 2, failed: 1 };
        tally.attempts.push(Attempt {
            booking: None,
            caller: None,
            order: 0,
            began: clock::now(),
            outcome: Outcome::Failed,
        });
    }
    observer.run = Run::new(&nodes);
    let healths = observer.identify(&nodes);
    let observations = observer.run.observe(&nodes, &healths, &[], None);
    observer.run.monitor.handle(observations, clock::now());
    observer.count_attempts(&nodes, clock::now());
    assert_eq!(latest(&observer), Some((false, 2)));

    locked(&nodes[1].attempts).counts.succeeded = 1;
    observer.review(&nodes, &[], OwnRefusals::default());
    assert_eq!(latest(&observer), Some((true, 0)));
    assert_eq!(observer.attempts(), Attempts { succeeded: 1, refused: 4, failed: 2 });

    observer.record = None;
    assert_eq!(latest(&observer), None);
}

#[test]
fn a_success_at_another_gateway_counts_until_twenty_attempts_have_failed_at_all_of_them_together() {
    for (failed, counts) in [([10, 9], true), ([10, 10], false)] {
        let siblings = [Sibling::at("http://one"), Sibling::at("http://other")];
        let later = clock::now() + Duration::from_secs(3_600);
        for ((sibling, failed_in_a_row), succeeded_ms_ago) in siblings.iter().zip(failed).zip([Some(0), None]) {
            sibling.hear(Some(State::Up), Latest::with_failures(succeeded_ms_ago, failed_in_a_row), later);
        }

        let mut observer = Observer::new(None);
        observer.review(&healthy("http://a"), &siblings, OwnRefusals::default());
        assert_eq!(observer.status().rules_out(Key::FailingBookings), counts, "{failed:?}");
    }
}

#[test]
fn a_new_process_tells_the_other_gateways_of_the_last_booking_in_its_record() {
    let nodes = healthy("http://a");
    let mut before = Observer::new(Some(Record::open(None)));
    locked(&nodes[0].attempts).counts.succeeded = 1;
    before.review(&nodes, &[], OwnRefusals::default());

    let mut after = Observer::new(before.record.take());
    after.review(&nodes, &[], OwnRefusals::default());
    assert!(after.run.ledger.account().succeeded_at.is_some());
}

#[test]
fn a_run_ends_with_a_pause_and_with_any_change_of_the_list() {
    const LIST: &str = "Paris=http://a Lyon=http://b";
    let run = Run::new(&nodes(LIST));
    let goes_on = |list, ms| run.goes_on(&nodes(list), run.reviewed + Duration::from_millis(ms));

    assert_eq!([goes_on(LIST, 4_000), goes_on(LIST, 4_001)], [true, false]);
    for other in [
        "Paris=http://a",
        "Lyon=http://b Paris=http://a",
        "Paris=http://a Nice=http://b",
        "Paris=http://a Lyon=http://c",
    ] {
        assert!(!goes_on(other, 0), "{other}");
    }
}

/// Regression test: a node that had returned during the pause was listed as down until its end.
#[test]
fn the_checks_from_before_a_pause_say_nothing_about_the_next_run() {
    let (mut observer, nodes) = (Observer::new(None), nodes("http://a"));
    nodes[0].hear(&[None]);
    observer.review(&nodes, &[], OwnRefusals::default());
    assert_eq!(observer.status().nodes[0].contact, Contact::Lost);

    observer.run.reviewed = clock::now().saturating_sub(2 * LONGEST_STEP);
    observer.review(&nodes, &[], OwnRefusals::default());
    assert_eq!(observer.status().nodes[0].contact, Contact::Unchecked);

    nodes[0].hear(&[Some(json!({}))]);
    observer.review(&nodes, &[], OwnRefusals::default());
    assert_eq!(observer.status().nodes[0].contact, Contact::Steady);
}

#[test]
fn a_review_is_due_at_once_while_a_node_is_unchecked_and_after_a_change_of_the_list() {
    let (mut observer, one) = (Observer::new(None), nodes("http://a"));
    observer.review_if_due(&one, &[], OwnRefusals::default);
    assert!(!observer.status().is_checked());

    one[0].hear(&[Some(json!({}))]);
    observer.review_if_due(&one, &[], OwnRefusals::default);
    assert!(observer.status().is_checked());

    observer.review_if_due(&healthy("http://a http://b"), &[], OwnRefusals::default);
    assert_eq!(observer.status().nodes.len(), 2);
}

#[test]
fn the_monitor_hears_which_node_is_of_another_cluster_and_which_is_in_maintenance() {
    let nodes = nodes("http://a http://b http://c");
    for (id, cluster) in ["ours", "ours", "theirs"].into_iter().enumerate() {
        nodes[id].hear(&[Some(json!({ "nodeId": id, "clusterId": cluster, "maintenance": [1] }))]);
    }

    let mut observer = Observer::new(None);
    observer.review(&nodes, &[], OwnRefusals::default());
    let status = observer.status();
    let problems: Vec<_> = status.problems.iter().map(|problem| (problem.key, problem.fault)).collect();
    assert_eq!(problems, [(Key::Misconfigured(2), Fault::OtherCluster)]);
    assert_eq!(status.nodes_where(|node| node.maintenance.is_some()), [1]);
    assert_eq!(observer.ids(), [Some("0".into()), Some("1".into()), None]);
}

/// Regression test: the log only said to correct the list, because the foreign node was taken for the dead member.
#[test]
fn a_dead_member_is_missed_although_another_cluster_answers_at_its_address() {
    let nodes = nodes("http://a http://b http://c");
    for (id, cluster) in ["ours", "ours", "theirs"].into_iter().enumerate() {
        nodes[id].hear(&[Some(json!({ "nodeId": id, "clusterId": cluster }))]);
    }
    let peers = json!([{ "nodeId": 1, "state": "correct" }, { "nodeId": 2, "state": "faulty" }]);
    let view = Response::new(json!({ "nodeId": 0, "peers": peers }));
    *locked(&nodes[0].view) = Some(View::new(Some(view), clock::now()));

    let mut observer = Observer::new(None);
    observer.review(&nodes, &[], OwnRefusals::default());
    let faults: Vec<Fault> = observer.status().problems.iter().map(|problem| problem.fault).collect();
    assert_eq!(faults, [Fault::UnlistedDown { count: 1 }, Fault::OtherCluster]);
}

/// Regression test: the maintenance had moved on while the gateway was off, and its log advised to start the wrong node.
#[test]
fn a_new_run_knows_from_the_record_which_of_two_silent_nodes_is_in_maintenance() {
    const LIST: &str = "http://a http://b http://c";
    let report = |id: usize, absent: usize| Some(json!({ "nodeId": id, "maintenance": [absent] }));
    for absent in [1, 2] {
        let mut observer = Observer::new(Some(Record::open(None)));
        let before = nodes(LIST);
        before.iter().enumerate().for_each(|(id, node)| node.hear(&[report(id, 2)]));
        observer.review(&before, &[], OwnRefusals::default());

        let after = nodes(LIST);
        after.iter().zip([report(0, absent), None, None]).for_each(|(node, report)| node.hear(&[report]));
        observer.run = Run::new(&[]);
        observer.review(&after, &[], OwnRefusals::default());
        assert_eq!(observer.status().nodes_where(|node| node.maintenance.is_some()), [absent]);
    }
}

/// Regression test: a dead node was "reached by another gateway", whose record then refuted its outage.
#[test]
fn a_gateway_that_hears_only_a_limiter_vouches_for_no_node_and_goes_by_the_others() {
    const LIST: &str = "Paris=http://a Lyon=http://b";
    let (limited, other) = (nodes(LIST), nodes(LIST));
    limited.iter().for_each(Node::hear_limiter);
    other.iter().zip([Some(json!({})), None]).for_each(|(node, report)| node.hear(&[report]));

    let siblings = [Sibling::at("http://limited"), Sibling::at("http://other")];
    for (sibling, nodes) in siblings.iter().zip([&limited, &other]) {
        sibling.hear_of_nodes(&Lineup::of(nodes, &[]));
    }

    let mut observer = Observer::new(None);
    observer.review(&limited, &siblings, OwnRefusals::default());
    assert_eq!(observer.status().nodes_where(|node| node.is_gone()), [1]);
    assert!(!siblings::reach(&siblings, &other[1]));
}

/// Regression test: gateways that served every booking "reached no node", and were not ready for a load balancer.
#[test]
fn a_gateway_reaches_a_node_that_fails_its_checks_for_as_long_as_that_gives_its_view() {
    let (nodes, mut observer) = (nodes("http://a"), Observer::new(None));
    nodes[0].hear(&[Some(json!({ "features": ["cluster-view"] }))]);
    let mut reaches_node = |view: Option<serde_json::Value>| {
        for _ in 0..4 {
            nodes[0].hear(&[None]);
            *locked(&nodes[0].view) = Some(View::new(view.clone().map(Response::new), clock::now()));
            observer.review(&nodes, &[], OwnRefusals::default());
        }
        Lineup::of(&nodes, &[]).reaches_node
    };

    assert_eq!(reaches_node(Some(json!({ "nodeId": 0 }))), Some(true));
    assert_eq!(reaches_node(None), Some(false));
}

fn blaming(key: &str) -> Sibling {
    let verdicts = [(0, Verdict { standing: Standing::Blamed, at: clock::now() })].into();
    let latest = Latest::of(Account { verdicts, ..Account::default() }, |_| key.into(), clock::now());
    let sibling = Sibling::at("http://witness");
    sibling.hear(Some(State::Up), latest, clock::now());
    sibling.hear_of_same_nodes();
    sibling
}

/// Regression test: the page said "Resolved" while the node failed every booking.
#[test]
fn a_node_that_another_gateway_blames_is_blamed_here_too_also_after_the_loss_of_that_one() {
    let nodes = healthy("Paris=http://a Lyon=http://b");
    let siblings = [blaming("Lyon")];
    let mut observer = Observer::new(None);
    observer.review(&nodes, &siblings, OwnRefusals::default());
    siblings[0].hear(None, Latest::default(), clock::now());
    observer.review(&nodes, &siblings, OwnRefusals::default());
    assert!(observer.status().problem(Key::FailingCalls(1)).is_some());
}

#[test]
fn a_machine_that_takes_the_name_of_a_blamed_one_is_not_blamed() {
    let (siblings, mut observer) = ([blaming("Lyon")], Observer::new(None));
    for list in ["Paris=http://a Lyon=http://b", "Paris=http://a Lyon=http://new"] {
        observer.review(&healthy(list), &siblings, OwnRefusals::default());
    }
    assert_eq!(observer.status().problems, []);
}

/// Regression test: two mixed-up names were corrected, and the sound node "had failed bookings".
#[test]
fn a_blame_stays_with_the_id_of_its_node_when_names_or_addresses_are_exchanged() {
    let telling = |nodes: &[Node], ids: [usize; 2]| {
        nodes.iter().zip(ids).for_each(|(node, id)| node.hear(&[Some(json!({ "nodeId": id, "quorum": true }))]));
    };
    for (ids, blamed, is_restart) in [([0, 1], 1, false), ([0, 1], 1, true), ([1, 0], 0, false), ([1, 0], 0, true)] {
        let (before, mut observer) = (nodes("Paris=http://a Lyon=http://b"), Observer::new(Some(Record::open(None))));
        telling(&before, [0, 1]);
        observer.review(&before, &[blaming("Lyon")], OwnRefusals::default());

        let after = nodes("Lyon=http://a Paris=http://b");
        if is_restart {
            observer = Observer::new(observer.record.take());
            observer.review(&after, &[], OwnRefusals::default());
        }
        telling(&after, ids);
        observer.review(&after, &[], OwnRefusals::default());
        let problems = Vec::from_iter(observer.status().problems.iter().map(|problem| problem.key));
        assert_eq!(problems, [Key::FailingCalls(blamed)], "{ids:?}, {is_restart}");
    }
}

/// Regression test: its machine stood still every 14 s, and an outage of 88 s was never found.
#[test]
fn failed_attempts_are_counted_on_after_a_pause_of_less_than_a_minute_and_with_another_list() {
    for (pause_s, list, failed) in [(5, "http://a", 1), (61, "http://a", 0), (0, "http://b http://a", 1)] {
        let (nodes, mut observer) = (healthy("http://a"), Observer::new(None));
        observer.review(&nodes, &[], OwnRefusals::default());
        let attempt = Attempt { booking: None, caller: None, order: 0, began: clock::now(), outcome: Outcome::Failed };
        locked(&nodes[0].attempts).attempts.push(attempt);
        observer.review(&nodes, &[], OwnRefusals::default());

        observer.begin_run(&healthy(list), &[], clock::now() + Duration::from_secs(pause_s));
        assert_eq!(observer.run.ledger.failed_in_a_row(), failed, "{pause_s} s, {list}");
    }
}

#[test]
fn what_travellers_need_outlasts_a_pause() {
    let (nodes, mut observer) = (healthy("http://a http://b http://c"), Observer::new(None));
    observer.review(&nodes, &[], OwnRefusals::default());
    let needs = Needs { groups: [[1].into()].into(), ..Needs::default() };
    let experience = Experience { needs: needs.clone(), ..Experience::default() };
    observer.run.monitor.handle([Observation::Bookings(experience)], clock::now());

    observer.begin_run(&nodes, &[], clock::now() + 2 * LONGEST_STEP);
    assert_eq!(observer.run.ledger.review(clock::now()).needs, needs);
}

#[test]
fn the_record_knows_a_machine_by_its_address_and_by_its_name_but_not_by_its_position() {
    let nodes = nodes("Paris=http://a http://b 2=http://c");
    let [named, unnamed, numbered] = [0, 1, 2].map(|index| machine(&nodes[index]));
    assert_eq!(numbered.1.name.as_deref(), Some("2"));

    assert_eq!((&*named.0, named.1.name.as_deref(), &*named.1.address), ("Paris", Some("Paris"), "http://a"));
    assert_eq!((unnamed.0.starts_with('~'), unnamed.1.name, &*unnamed.1.address), (true, None, "http://b"));
}

/// Regression test: a dead node was also named as a member that the list lacks.
#[test]
fn a_dead_member_is_only_down_once_no_other_node_answers_at_its_address() {
    for (id, cluster) in [(2, "theirs"), (1, "ours")] {
        let nodes = nodes("http://a http://b http://c");
        let report = |id: usize, cluster: &str| Some(json!({ "nodeId": id, "clusterId": cluster }));
        nodes[0].hear(&[report(0, "ours")]);
        nodes[1].hear(&[report(id, cluster), None, None]);
        nodes[2].hear(&[report(1, "ours")]);

        let mut observer = Observer::new(None);
        for _ in 0..2 {
            for (node, id) in [(0, 0), (2, 1)] {
                let peers = json!([{ "nodeId": 1 - id, "state": "correct" }, { "nodeId": 2, "state": "faulty" }]);
                let view = Response::new(json!({ "nodeId": id, "peers": peers }));
                *locked(&nodes[node].view) = Some(View::new(Some(view), clock::now()));
            }
            observer.review(&nodes, &[], OwnRefusals::default());
        }
        assert_eq!(Vec::from_iter(observer.status().problems.iter().map(|problem| problem.key)), [Key::Absent(1)]);
        assert_eq!(observer.ids()[1], None);
        assert_eq!(nodes[1].health().last_report.id, None, "other gateways would compare it with theirs");
    }
}
