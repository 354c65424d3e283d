//! Tests the table of outcomes, row by row, for each kind of request.

use failover::{
    Answer, Author, CallFailure, CallResult, CallSpec, Duration, JournalEvent, NodeState, Policy, Replay, Reply, Role,
    Unsendable,
};

use crate::world::{Behaviour, World, answered, draining, failure, report, status};

const LOGIN: CallSpec = CallSpec { sparing: true, read: false, ..CallSpec::READ };

fn replies(answer: Answer) -> Behaviour {
    Behaviour::Replies { after_ms: 5, answer }
}

fn attempts_with(replay: Replay, behaviour: Behaviour) -> (usize, bool, Option<CallFailure>, NodeState) {
    let mut world = World::healthy(3);
    world.nodes[0] = behaviour;
    let completion = world.run(CallSpec::write(replay));
    (world.last_path().len(), answered(&completion), failure(&completion), world.state(0))
}

/// Regression test: every node was blamed, one after another.
#[test]
fn what_the_browser_refuses_to_send_fails_the_call_and_blames_nobody() {
    for spec in [CallSpec::READ, CallSpec::write(Replay::Once), CallSpec::write(Replay::Keyed)] {
        let mut world = World::healthy(3);
        world.nodes[0] = Behaviour::Hangs;
        let call = world.submit(spec);
        let attempt = world.open_attempts()[0];
        world.end(attempt, Reply::Unsendable(Unsendable::Header));
        assert_eq!(failure(&world.done[&call]), Some(CallFailure::Unsendable(Unsendable::Header)));
        assert_eq!((world.path(call).len(), world.snapshot().healthy()), (1, 3));
        assert_eq!(world.snapshot().nodes[0].failures, 0);
    }
}

#[test]
fn a_check_that_cannot_be_sent_says_nothing_of_its_node() {
    let mut world = World::healthy(1);
    world.nodes[0] = Behaviour::Unsendable;
    (0..5).for_each(|_| world.round());
    assert_eq!((world.state(0), world.snapshot().nodes[0].failures), (NodeState::Healthy, 0));
}

#[test]
fn a_refused_connection_moves_what_may_be_repeated() {
    assert_eq!(attempts_with(Replay::Repeatable, Behaviour::Refuses).0, 2);
    assert_eq!(attempts_with(Replay::Keyed, Behaviour::Refuses).0, 2);
    let (attempts, _, failure, _) = attempts_with(Replay::Once, Behaviour::Refuses);
    assert_eq!(attempts, 1);
    assert!(matches!(failure, Some(CallFailure::OutcomeUnknown { .. })));
}

#[test]
fn a_bad_gateway_is_a_failure_of_the_node() {
    for code in [502, 504, 520] {
        let mut world = World::healthy(3);
        world.nodes[0] = status(code);
        assert!(answered(&world.run(CallSpec::READ)));
        assert_eq!((world.last_path(), world.state(0)), (vec![0, 1], NodeState::Suspect), "{code}");
    }
}

#[test]
fn a_500_is_tried_at_every_node_and_then_reported() {
    let mut world = World::healthy(3);
    (0..3).for_each(|node| world.nodes[node] = status(500));
    let completion = world.run(CallSpec::READ);
    assert!(answered(&completion), "the caller receives the response with status 500");
    assert_eq!(world.last_path().len(), 3);
    assert_eq!(attempts_with(Replay::Once, status(500)).0, 1);
}

/// Regression test: behind a server that omits the CORS headers from error responses, one wrong password was sent eight
/// times, and the user read that no node responded.
#[test]
fn a_login_whose_response_the_browser_withholds_is_sent_twice_and_said_to_be_withheld() {
    for seed in 0..20 {
        let mut world = World::with(1 + seed as usize % 3, seed, Policy::default());
        world.advance(100);
        world.nodes.fill(Behaviour::Withheld);
        let completion = world.run(LOGIN);
        assert_eq!(failure(&completion), Some(CallFailure::Withheld), "seed {seed}");
        assert_eq!(world.last_path().len(), 2, "seed {seed}");
        assert!(completion.waited.as_millis() < 700, "seed {seed}: {:?}", completion.waited);
    }
}

/// Regression test: the checks that refuted the first suspicions counted as contradictions, so that the third wrong password
/// made healthy nodes appear failed and was sent to all of them.
#[test]
fn many_wrong_passwords_whose_responses_are_withheld_are_held_against_no_node() {
    let mut world = World::healthy(3);
    world.nodes.fill(Behaviour::Withheld);
    for _ in 0..10 {
        let completion = world.run(LOGIN);
        assert_eq!(failure(&completion), Some(CallFailure::Withheld));
        assert_eq!((world.last_path().len(), world.snapshot().healthy()), (2, 3));
        world.advance(1_000);
    }
}

/// Regression test: an endpoint that all nodes refused without CORS headers made all of them appear failed, and the page
/// reported an outage that did not end.
#[test]
fn an_endpoint_whose_responses_are_withheld_is_held_against_no_node() {
    let mut world = World::healthy(3);
    let well = world.nodes.clone();
    for _ in 0..60 {
        world.nodes.fill(Behaviour::Withheld);
        assert_eq!(failure(&world.run(CallSpec::READ)), Some(CallFailure::Withheld));
        world.nodes.clone_from(&well);
        (0..5).for_each(|_| {
            assert!(answered(&world.run(CallSpec::READ)));
            world.advance(2_000);
        });
        assert_eq!(world.snapshot().healthy(), 3);
    }
    assert!(
        world
            .events("node-changed")
            .iter()
            .all(|event| { !matches!(event, JournalEvent::NodeChanged { to: NodeState::Failed, .. }) })
    );
}

#[test]
fn a_login_passes_two_nodes_that_break_off_their_responses() {
    let mut world = World::healthy(3);
    world.nodes[0] = Behaviour::OnlyHealthAnswers;
    world.nodes[1] = Behaviour::OnlyHealthAnswers;
    assert!(answered(&world.run(LOGIN)));
}

#[test]
fn a_login_passes_two_dead_nodes() {
    let mut world = World::healthy(5);
    world.nodes[0] = Behaviour::Refuses;
    world.nodes[1] = Behaviour::Refuses;
    let completion = world.run(LOGIN);
    assert!(answered(&completion), "{completion:?}");
    assert!(completion.waited.as_millis() < 700, "{:?}", completion.waited);
}

#[test]
fn a_read_whose_response_the_browser_withholds_is_tried_everywhere_and_said_to_be_withheld() {
    let mut world = World::healthy(3);
    world.nodes = vec![Behaviour::Withheld; 3];
    let completion = world.run(CallSpec::READ);
    assert_eq!(failure(&completion), Some(CallFailure::Withheld));
    assert!(world.last_path().len() >= 3);
}

/// Regression test: a page that polled a broken endpoint marked healthy nodes as failed, and used up the retries of
/// all other requests.
#[test]
fn an_endpoint_that_answers_500_on_every_node_is_held_against_none() {
    let mut world = World::healthy(3);
    let well = world.nodes.clone();
    for _ in 0..60 {
        (0..3).for_each(|node| world.nodes[node] = Behaviour::OnlyHealthIsWell);
        world.run(CallSpec::READ);
        world.nodes.clone_from(&well);
        (0..5).for_each(|_| {
            world.run(CallSpec::READ);
            world.advance(2_000);
        });
        assert_eq!(world.snapshot().healthy(), 3);
    }
    assert_eq!(world.events("current-changed").len(), 0);
    let caught = world.submit(CallSpec::READ);
    world.kill(0);
    world.advance(200);
    assert!(answered(&world.done[&caught]), "the budget for retries is not used up");
}

/// Regression test: the reservation was reported as failed, although the node that broke off may have applied it.
#[test]
fn a_write_that_may_have_been_applied_stays_unknown_when_the_other_nodes_answer_500() {
    let mut world = World::healthy(3);
    world.nodes = vec![Behaviour::Refuses, status(500), status(500)];
    let completion = world.run(CallSpec::write(Replay::Keyed));
    assert_eq!(world.last_path().len(), 3);
    assert!(matches!(failure(&completion), Some(CallFailure::OutcomeUnknown { .. })), "{completion:?}");
}

#[test]
fn a_draining_node_is_left_alone_and_not_blamed() {
    let mut world = World::healthy(3);
    world.nodes[0] = draining(Some(3));
    assert!(answered(&world.run(CallSpec::write(Replay::Once))), "the node says that nothing was applied");
    assert_eq!(world.state(0), NodeState::Healthy);
    world.run(CallSpec::READ);
    assert_ne!(world.last_path(), [0], "the node asked for a pause of three seconds");
    world.revive(0);
    world.advance(4_000);
    world.run(CallSpec::READ);
    assert_eq!(world.last_path(), [0]);
}

/// Regression test: Varnish and others answer 503 with a `Retry-After` for any failed request, also after they forwarded a
/// booking, which was then made twice.
#[test]
fn a_503_proves_that_a_write_was_not_applied_only_if_the_node_itself_says_so() {
    for author in [Author::Framework, Author::Unknown] {
        for retry_after in [None, Some(Duration::from_secs(5))] {
            let answer = Answer { status: 503, author, retry_after, ..Answer::default() };
            let (attempts, _, failure, _) = attempts_with(Replay::Once, replies(answer));
            assert_eq!(attempts, 1, "{author:?} {retry_after:?}");
            assert!(matches!(failure, Some(CallFailure::OutcomeUnknown { .. })), "{author:?} {retry_after:?}");
        }
    }
    assert_eq!(attempts_with(Replay::Once, draining(None)).0, 2);
}

#[test]
fn a_node_that_asks_for_patience_without_saying_for_how_long_is_left_alone_for_about_two_seconds() {
    for behaviour in [status(429), draining(None)] {
        for seed in 0..10 {
            let mut world = World::with(3, seed, Policy::default());
            world.advance(100);
            world.nodes[0] = behaviour.clone();
            assert!(answered(&world.run(CallSpec::READ)));
            let held_until = world.snapshot().nodes[0].throttled_until.expect("the node is avoided for a time");
            let held = held_until.since(world.now) + Duration::from_millis(20);
            assert!((1_600..=2_420).contains(&held.as_millis()), "{behaviour:?}, seed {seed}: {held:?}");
        }
    }
}

#[test]
fn a_throttled_read_goes_elsewhere() {
    let mut world = World::healthy(3);
    world.nodes[0] = replies(Answer { status: 429, retry_after: Some(Duration::from_secs(30)), ..Answer::default() });
    assert!(answered(&world.run(CallSpec::READ)));
    assert_eq!(world.state(0), NodeState::Healthy);
    world.run(CallSpec::READ);
    assert_ne!(world.last_path(), [0]);
}

#[test]
fn when_every_node_asks_for_patience_the_call_waits_for_the_first_of_them() {
    let mut world = World::healthy(2);
    for node in &mut world.nodes {
        *node = replies(Answer { status: 429, retry_after: Some(Duration::from_secs(2)), ..Answer::default() });
    }
    let call = world.submit(CallSpec::READ);
    world.advance(500);
    assert!(!world.done.contains_key(&call));
    (0..2).for_each(|node| world.revive(node));
    world.advance(3_000);
    assert!(answered(&world.done[&call]));
}

/// Regression test: every request waited for five seconds until the time was over.
#[test]
fn a_node_that_serves_again_before_the_time_it_asked_for_is_used_again() {
    for nodes in [1, 3] {
        let mut world = World::healthy(nodes);
        (0..nodes).for_each(|node| world.nodes[node] = draining(Some(60)));
        world.later(CallSpec::READ);
        world.advance(3_000);
        (0..nodes).for_each(|node| world.revive(node));
        world.advance(5_000);
        let waits = (0..5).map(|_| world.run(CallSpec::READ).waited);
        assert!(waits.max() < Some(Duration::from_millis(100)));
    }
}

#[test]
fn a_4xx_is_the_callers_business() {
    for code in [400, 401, 403, 404, 409, 422] {
        for replay in [Replay::Repeatable, Replay::Keyed, Replay::Once] {
            let (attempts, ok, _, state) = attempts_with(replay, status(code));
            assert_eq!((attempts, ok, state), (1, true, NodeState::Healthy), "{code} {replay:?}");
        }
    }
}

#[test]
fn a_key_in_progress_is_asked_for_again_with_the_same_key_at_the_same_node() {
    let mut world = World::healthy(3);
    world.nodes[0] = replies(Answer { status: 409, key_in_progress: true, ..Answer::default() });
    let call = world.submit(CallSpec::write(Replay::Keyed));
    world.advance(1_000);
    world.revive(0);
    world.advance(2_000);
    assert!(answered(&world.done[&call]));
    let path = world.path(call);
    assert!(path.len() > 2 && path.iter().all(|node| *node == 0), "{path:?}");
}

#[test]
fn a_body_that_does_not_parse_is_tried_once_elsewhere_for_a_read_and_reported_for_a_write() {
    let malformed = || replies(Answer { status: 200, malformed: true, ..Answer::default() });
    let mut world = World::healthy(3);
    world.nodes[0] = malformed();
    assert!(answered(&world.run(CallSpec::READ)));
    assert_eq!(world.last_path().len(), 2);
    assert_eq!(attempts_with(Replay::Keyed, malformed()).0, 1);
}

#[test]
fn a_node_behind_the_read_index_is_passed_over_and_not_blamed() {
    let mut world = World::healthy(3);
    world.nodes[0] = status(425);
    assert!(answered(&world.run(CallSpec::READ)));
    assert_eq!(world.state(0), NodeState::Healthy);
    assert!(world.events("attempt-failed").is_empty());
}

#[test]
fn when_every_node_is_behind_the_last_attempt_asks_without_the_index() {
    let mut world = World::healthy(3);
    (0..3).for_each(|node| world.nodes[node] = status(425));
    let call = world.submit(CallSpec::READ);
    world.advance(25);
    let relaxed: Vec<bool> =
        world.seen.iter().filter(|seen| seen.call == call).map(|seen| seen.ignore_read_index).collect();
    assert_eq!(relaxed[..4], [false, false, false, true]);
}

#[test]
fn a_named_leader_is_asked_at_once_and_at_most_twice() {
    let mut world = World::healthy(4);
    let hint = |to: usize| Answer {
        status: 503,
        not_leader: true,
        leader_url: Some(format!("http://node-{to}").into()),
        ..Answer::default()
    };
    world.nodes[0] = replies(hint(3));
    assert!(answered(&world.run(CallSpec::write(Replay::Once))));
    assert_eq!(world.last_path(), [0, 3]);

    // Two nodes that name each other do not cause an endless loop.
    world.nodes[3] = replies(hint(0));
    let completion = world.run(CallSpec::write(Replay::Keyed));
    assert!(answered(&completion));
    assert!(world.last_path().len() <= 5, "{:?}", world.last_path());
}

#[test]
fn a_hint_outside_the_list_is_not_followed() {
    let mut world = World::healthy(2);
    let elsewhere = Some("http://elsewhere".into());
    world.nodes[0] = replies(Answer { status: 503, not_leader: true, leader_url: elsewhere, ..Answer::default() });
    assert!(answered(&world.run(CallSpec::write(Replay::Keyed))));
    assert_eq!(world.last_path(), [0, 1]);
}

#[test]
fn a_write_waits_through_an_election() {
    let mut world = World::healthy(3);
    let election = Answer { status: 503, not_leader: true, ..Answer::default() };
    (0..3).for_each(|node| world.nodes[node] = replies(election.clone()));
    let call = world.submit(CallSpec::write(Replay::Once));
    world.advance(1_500);
    assert!(!world.done.contains_key(&call));
    world.revive(1);
    world.advance(2_000);
    assert!(answered(&world.done[&call]));
}

#[test]
fn writes_go_to_the_known_leader_and_reads_go_home() {
    let mut world = World::healthy(3);
    for (node, reported) in world.reports.iter_mut().enumerate() {
        let role = if node == 2 { Role::Leader } else { Role::Follower };
        *reported = Some(report(node as u64 + 10, role, 4, 12));
    }
    world.round();
    assert_eq!(world.snapshot().leader, Some(2));
    world.run(CallSpec::write(Replay::Keyed));
    assert_eq!(world.last_path(), [2]);
    world.run(CallSpec::READ);
    assert_eq!(world.last_path(), [0]);
}

#[test]
fn a_node_without_quorum_gets_no_writes() {
    let mut world = World::healthy(3);
    let mut lonely = report(10, Role::Candidate, 4, 99);
    lonely.quorum = Some(false);
    world.reports[0] = Some(lonely);
    world.round();
    world.run(CallSpec::write(Replay::Keyed));
    assert_ne!(world.last_path(), [0]);
}

#[test]
fn a_write_that_runs_out_of_time_is_of_unknown_outcome_even_with_a_key() {
    let mut world = World::healthy(3);
    (0..3).for_each(|node| world.nodes[node] = Behaviour::Hangs);
    let completion = world.run(CallSpec::write(Replay::Keyed));
    assert!(matches!(completion.result, CallResult::Failed(CallFailure::OutcomeUnknown { .. })));
    assert!(completion.waited <= Duration::from_secs(15));
}

#[test]
fn with_no_node_at_all_a_call_says_so_at_once() {
    let mut world = World::new(0);
    let completion = world.run(CallSpec::READ);
    assert_eq!(failure(&completion), Some(CallFailure::NoNodes));
    assert_eq!(completion.waited, Duration::ZERO);
}

#[test]
fn a_check_that_names_no_time_does_not_shorten_the_one_that_was_asked_for() {
    let held = |status: u16, seconds: Option<u64>| {
        let retry_after = seconds.map(Duration::from_secs);
        let author = Author::Node;
        Behaviour::Replies { after_ms: 5, answer: Answer { status, author, retry_after, ..Answer::default() } }
    };
    let mut world = World::healthy(3);
    world.nodes[0] = held(429, Some(50));
    world.later(CallSpec::READ);
    world.advance(50);
    let sent = |world: &World| world.seen.iter().filter(|seen| seen.node == 0).count();
    let before = sent(&world);
    world.nodes[0] = held(503, None);
    world.round();
    world.revive(0);
    world.advance(4_000);
    world.run(CallSpec::READ);
    assert_eq!(sent(&world), before);
}
