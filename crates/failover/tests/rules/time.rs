//! The two clocks: the core's own one, and the wall clock, which may be set at any time.

use failover::{Answer, CallSpec, Duration, Event, JournalEvent, NodeState, Replay, Reply};

use crate::world::{Behaviour, World, answered};

const TEN_MINUTES: i64 = 600_000;

/// Regression test: when the clock was set forward by ten minutes, a call failed after 0.3 s with "no answer within
/// 600290 ms".
#[test]
fn a_step_of_the_wall_clock_fails_no_call_moves_no_deadline_and_blames_no_node() {
    for step in [TEN_MINUTES, -TEN_MINUTES] {
        let mut world = World::healthy(3);
        world.command(|core, now| core.wall_clock_reads(now, 1_700_000_000_000));
        world.nodes[0] = Behaviour::Hangs;
        let write = world.submit(CallSpec::write(Replay::Once));
        let attempt = world.open_attempts()[0];
        world.revive(0);
        let probes = world.probes.len();
        world.command(|core, now| core.wall_clock_reads(now, 1_700_000_000_000 + step));
        world.advance(300);
        assert!(!world.done.contains_key(&write), "the write stays open");
        assert_eq!((world.snapshot().healthy(), world.probes.len() - probes), (3, 3), "one round");
        world.end(attempt, Reply::NetworkError);
        assert_eq!(world.snapshot().healthy(), 3, "attempts from before the jump are no evidence against a node");
        let events = world.events("wall-clock-moved");
        assert!(matches!(events[..], [JournalEvent::WallClockMoved { forward, .. }] if forward == (step > 0)));
    }
}

#[test]
fn a_wall_clock_that_drifts_or_is_adjusted_a_little_is_no_event() {
    let mut world = World::healthy(1);
    for second in 0..100 {
        world.command(|core, now| core.wall_clock_reads(now, now.as_millis() as i64 + second * 500));
    }
    assert_eq!(world.events("wall-clock-moved").len(), 0);
}

#[test]
fn who_waits_while_the_machine_sleeps_loses_no_time() {
    let mut world = World::healthy(3);
    (0..3).for_each(|node| world.nodes[node] = Behaviour::Hangs);
    let write = world.submit(CallSpec::write(Replay::Once));
    let attempt = world.open_attempts()[0];
    (0..3).for_each(|node| world.revive(node));
    world.sleep(6_000);
    assert!(!world.done.contains_key(&write), "the response may already have arrived");
    world.end(attempt, Reply::Answer(failover::Answer { status: 201, ..Default::default() }));
    assert!(answered(&world.done[&write]));
    assert_eq!(world.snapshot().healthy(), 3);
}

#[test]
fn a_deadline_moves_at_most_once_by_its_own_length() {
    let mut world = World::healthy(1);
    world.nodes[0] = Behaviour::Hangs;
    let call = world.submit(CallSpec { deadline: Some(Duration::from_secs(2)), slow: true, ..CallSpec::READ });
    let mut awake = 0;
    while !world.done.contains_key(&call) {
        world.sleep(60_000);
        world.advance(100);
        awake += 1;
        assert!(awake < 50, "the call does not end");
    }
    assert!(!answered(&world.done[&call]));
}

/// Regression test: a page whose thread was busy for a second blamed nodes that had answered after 4 ms, because the
/// timeout was handled before the answer.
#[test]
fn a_busy_page_blames_no_node_for_answers_that_it_has_not_read_yet() {
    let mut world = World::healthy(3);
    let read = world.submit(CallSpec::READ);
    world.command(|core, now| core.ask_for_round(now));
    let asked = (world.seen.len(), world.aborted.len());
    // Two long tasks in a row, as when a large page is built.
    for _ in 0..2 {
        world.be_busy(1_500);
    }
    assert_eq!((world.seen.len(), world.aborted.len()), asked, "no attempt is repeated or given up");
    world.advance(50);
    assert!(answered(&world.done[&read]));
    assert_eq!(world.snapshot().healthy(), 3);
    assert_eq!(world.events("node-changed").len(), 3, "only the first checks changed a state");
}

/// Regression test: a page that took most of a second to be built read two responses, and then blamed the third node.
#[test]
fn a_check_that_a_busy_page_has_sent_late_does_not_time_out() {
    for busy_ms in [800, 950, 1_100, 1_600] {
        let mut world = World::healthy(3);
        world.nodes[2] = Behaviour::Answers { after_ms: busy_ms + 250 };
        world.command(|core, now| core.ask_for_round(now));
        world.be_busy(busy_ms);
        world.advance(300);
        assert_eq!(world.events("node-changed").len(), 3, "busy for {busy_ms} ms");
    }
}

#[test]
fn a_hanging_node_fails_its_check_on_a_page_that_is_always_busy() {
    let mut world = World::healthy(3);
    world.hang(2);
    world.command(|core, now| core.ask_for_round(now));
    for _ in 0..10 {
        world.be_busy(280);
        world.advance(20);
    }
    assert_ne!(world.state(2), NodeState::Healthy);
}

#[test]
fn a_hanging_node_is_found_by_a_page_that_is_always_busy() {
    let mut world = World::healthy(3);
    let home = world.current();
    world.hang(home);
    let read = world.submit(CallSpec::READ);
    for _ in 0..30 {
        world.be_busy(120);
        world.advance(20);
    }
    assert!(answered(&world.done[&read]), "another node answers");
    assert_ne!(world.state(home), failover::NodeState::Healthy);
}

#[test]
fn a_busy_page_moves_no_call_that_waits_for_a_connection() {
    let mut world = World::healthy(3);
    let with_headers = CallSpec { with_headers: true, ..CallSpec::READ };
    let calls: Vec<_> = (0..6).map(|_| world.submit(with_headers)).collect();
    world.be_busy(600);
    world.advance(100);
    for call in calls {
        assert_eq!(world.path(call), [0]);
    }
}

#[test]
fn who_waits_while_the_machine_sleeps_loses_no_time_when_its_clock_is_corrected_too() {
    let mut world = World::healthy(3);
    world.command(|core, now| core.wall_clock_reads(now, 1_700_000_000_000));
    (0..3).for_each(|node| world.hang(node));
    let write = world.submit(CallSpec::write(Replay::Once));
    let attempt = world.open_attempts()[0];
    (0..3).for_each(|node| world.revive(node));
    world.now = world.now + Duration::from_secs(6);
    world.command(|core, now| core.wall_clock_reads(now, 1_700_000_009_000));
    world.tell(Event::Tick);
    world.end(attempt, Reply::Answer(Answer { status: 201, ..Answer::default() }));
    assert!(answered(&world.done[&write]));
}

/// Regression test: the answer was waiting, but the booking had already timed out.
#[test]
fn a_booking_that_was_answered_while_the_page_slept_is_booked_however_long_that_was() {
    for (is_hidden, seconds) in [(true, 5), (true, 60), (false, 12), (false, 3_600)] {
        let mut world = World::healthy(3);
        (0..3).for_each(|node| world.hang(node));
        let write = world.submit(CallSpec::write(Replay::Once));
        let attempt = world.open_attempts()[0];
        (0..3).for_each(|node| world.revive(node));
        if is_hidden {
            world.tell(Event::Visibility { visible: false });
        }
        world.sleep(seconds * 1_000);
        world.end(attempt, Reply::Answer(Answer { status: 201, ..Answer::default() }));
        assert!(answered(&world.done[&write]), "hidden: {is_hidden}, {seconds} s");
    }
}

/// Regression test: only events checked whether the page had been busy.
#[test]
fn a_command_is_the_first_thing_after_a_busy_time_and_blames_no_node() {
    let mut world = World::healthy(3);
    let read = world.submit(CallSpec::READ);
    world.command(|core, now| core.ask_for_round(now));
    world.now = world.now + Duration::from_millis(1_200);
    world.command(|core, now| core.ask_for_round(now));
    assert_eq!((world.snapshot().healthy(), world.path(read).len()), (3, 1));
}

#[test]
fn a_hidden_page_that_slept_while_checks_were_out_blames_no_node() {
    let mut world = World::healthy(3);
    (0..3).for_each(|node| world.hang(node));
    world.command(|core, now| core.ask_for_round(now));
    (0..3).for_each(|node| world.revive(node));
    world.tell(Event::Visibility { visible: false });
    world.now = world.now + Duration::from_hours(8);
    world.tell(Event::Visibility { visible: true });
    assert!((0..3).all(|node| world.state(node) == NodeState::Healthy));
}

/// Regression test: a command that changes nothing switched this detection off until the next event.
#[test]
fn a_page_that_opens_a_stream_and_is_then_busy_blames_no_node() {
    let mut world = World::healthy(3);
    let read = world.submit(CallSpec::READ);
    world.command(|core, now| core.ask_for_round(now));
    let node = world.core.node_at(0).expect("three nodes");
    let stream = world.command(|core, _| core.stream_opened(node));
    assert!(stream.is_some());
    world.now = world.now + Duration::from_millis(1_200);
    world.command(|core, now| core.ask_for_round(now));
    assert_eq!((world.snapshot().healthy(), world.path(read).len()), (3, 1));
}

/// Regression test: each wake-up gave the check more time, so that a hanging node was found after a quarter of an hour.
#[test]
fn a_hidden_page_that_is_woken_once_a_minute_finds_a_hanging_node_within_six() {
    let mut world = World::healthy(3);
    world.command(|core, now| core.watch_while_hidden(true, now));
    world.tell(Event::Visibility { visible: false });
    world.hang(0);
    let minutes = (1..=15).find(|_| {
        world.sleep(60_000);
        world.advance(50);
        world.state(0) == NodeState::Failed
    });
    assert!(minutes.is_some_and(|minutes| minutes <= 6), "{minutes:?}");
}
