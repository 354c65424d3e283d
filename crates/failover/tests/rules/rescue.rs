//! A node hangs while the others cannot answer yet: the call goes on with them, and does not wait for the hung node.

use failover::{Answer, CallSpec, Duration, Replay, Reply};

use crate::world::{Behaviour, World, answered, status, writes_get};

/// Runs `spec` while the first node hangs and each other one gives `answer` once. Returns how long the call took.
fn waited(spec: CallSpec, answer: &Answer) -> Duration {
    let mut world = World::healthy(3);
    // A node that cannot reach the leader still answers its health checks.
    let replies = || match answer.status {
        status @ 504 => writes_get(status),
        _ => Behaviour::Replies { after_ms: 5, answer: answer.clone() },
    };
    world.nodes = vec![Behaviour::Hangs, replies(), replies()];
    let call = world.submit(spec);
    while world.path(call).len() < 3 && !world.done.contains_key(&call) {
        world.advance(5);
    }
    world.revive(1);
    world.revive(2);
    while !world.done.contains_key(&call) {
        world.advance(5);
    }
    assert!(answered(&world.done[&call]));
    world.done[&call].waited
}

#[test]
fn a_key_in_progress_is_asked_about_again() {
    let busy = Answer { status: 409, key_in_progress: true, ..Answer::default() };
    assert!(waited(CallSpec::write(Replay::Keyed), &busy) < Duration::from_secs(2));
}

#[test]
fn a_leader_that_is_not_reached_yet_is_waited_for() {
    for unreached in [504, 503] {
        let answer = Answer { status: unreached, not_leader: unreached == 503, ..Answer::default() };
        assert!(waited(CallSpec::write(Replay::Keyed), &answer) < Duration::from_secs(3), "{unreached}");
    }
}

#[test]
fn the_time_that_the_others_ask_for_is_all_that_is_waited() {
    let retry_after = Some(Duration::from_secs(1));
    let held = Answer { status: 429, retry_after, ..Answer::default() };
    assert!(waited(CallSpec::READ, &held) < Duration::from_secs(3));
}

#[test]
fn two_errors_while_another_attempt_is_out_leave_the_outcome_unknown() {
    let mut world = World::healthy(4);
    world.nodes[0] = status(500);
    (1..4).for_each(|node| world.hang(node));
    let call = world.submit(CallSpec::write(Replay::Keyed));
    while world.path(call).len() < 3 {
        world.advance(5);
    }
    let last = *world.open_attempts().last().expect("a rescue");
    world.end(last, Reply::Answer(Answer { status: 500, ..Answer::default() }));
    assert!(world.done.get(&call).is_none_or(|done| !answered(done)));
}
