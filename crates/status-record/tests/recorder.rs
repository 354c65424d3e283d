//! The incidents that follow from the status of a monitor. Each letter of a story is a second.

use std::ops::RangeInclusive;

use failover::{Duration, FailureReason, HealthReport, Timestamp};
use monitor::{
    Attempts, Bookings, Contact, Elsewhere, Failing, FailsAt, Fault, Key, Monitor, NodeFacts, Observation, PeerReport,
    Problem, Reply, Sight, Status, UnservedVisitors,
};
use serde_json::json;
use status_record::{Agreement, End, Entry, Impact, Incident, Kind, Moment, Recorder};

/// Returns what has ended in a story in which the node is `u`p or `d`own, or the observer is `h`idden. A digit is the
/// maintenance that the cluster has announced at that second.
fn recorded(mut recorder: Recorder, story: &str) -> Vec<(Kind, u64, Option<End>)> {
    let mut now = Timestamp::ZERO;
    let mut monitor = Monitor::new(1, now);
    let mut facts = NodeFacts::default();
    let mut ended = Vec::new();
    let keys = ["a".to_owned()];

    for letter in story.chars() {
        now = now + Duration::from_secs(1);
        let sight = Observation::Sight(if letter == 'h' { Sight::Paused } else { Sight::Clear });
        let health = HealthReport::default();
        facts.record_check(if letter == 'd' { Err(FailureReason::Network) } else { Ok(&health) }, now, now);
        let announced = letter.to_digit(10).map(|second| u64::from(second) * 1_000);
        let maintenance =
            announced.map(|at| Incident { announced, ..Incident::new(Kind::Maintenance, keys.to_vec(), at) });

        for observation in [sight, Observation::Node(0, facts)] {
            monitor.handle([observation], now);
            let changed = recorder.update(&Moment {
                status: monitor.status(),
                keys: &keys,
                conditions: maintenance.iter().cloned().collect(),
                is_undecided: &|_| false,
                is_simulated: &|_| false,
                attempts: None,
                reads: None,
                now,
                now_ms: now.as_millis(),
            });
            ended.extend(changed.into_iter().filter(|one| !one.is_open()));
        }
    }
    ended.iter().map(|one| (one.kind, one.began / 1_000, one.end)).collect()
}

/// Returns a recorder that continues an incident about the node with this key.
fn resumed(kind: Kind, key: &str) -> Recorder {
    Recorder::resume([Incident::new(kind, vec![key.to_owned()], 0)])
}

#[test]
fn an_incident_begins_with_the_first_failed_check_and_has_recovered_only_if_that_was_seen() {
    for (story, end) in [("uuuddddddduuuu", End::Recovered), ("uuudddddddhhuuuu", End::Unseen)] {
        let expected = [(Kind::Stopped, 4, Some(end)), (Kind::Down, 4, Some(end))];
        let mut incidents = recorded(Recorder::default(), story);
        incidents.sort_by_key(|(kind, ..)| *kind);
        assert_eq!(incidents, expected, "{story}");
    }
    assert_eq!(recorded(Recorder::default(), "uuuduuu"), []);
}

#[test]
fn an_incident_that_another_observer_has_left_open_goes_on_or_has_ended_unseen() {
    assert_eq!(recorded(resumed(Kind::Down, "a"), "dddddd"), []);
    assert_eq!(recorded(resumed(Kind::Down, "a"), "uu"), [(Kind::Down, 0, Some(End::Unseen))]);
    assert_eq!(recorded(resumed(Kind::Maintenance, "a"), "uu"), [(Kind::Maintenance, 0, Some(End::Unseen))]);
}

/// Regression test: a link that stayed cut was listed as over, because its gateway had restarted while one end was dead. So was a
/// dead node, for the seconds after a reload, and so were failing bookings.
#[test]
fn a_new_run_continues_what_it_needs_time_to_find_again_unless_its_nodes_have_left_the_list() {
    let entry = |kind, nodes: &[usize]| Entry { kind, nodes: nodes.to_vec(), ..Entry::default() };
    let open = [
        entry(Kind::LinkCut, &[0, 1]),
        entry(Kind::LinkCut, &[0]),
        entry(Kind::CutOff, &[2]),
        entry(Kind::Down, &[1]),
        entry(Kind::Down, &[]),
        entry(Kind::FailingCalls, &[0]),
        entry(Kind::FailingBookings, &[]),
        entry(Kind::Misconfigured, &[0]),
        entry(Kind::Stopped, &[1]),
    ];

    let recorder = status_record::resume_recorder(&open, &["a", "b", "c"].map(str::to_owned), 7_000);
    let continued: Vec<_> = recorder.open().map(|one| (one.kind, one.subject.join(" "), one.began)).collect();
    let expected = [
        (Kind::FailingBookings, ""),
        (Kind::Down, "b"),
        (Kind::CutOff, "c"),
        (Kind::FailingCalls, "a"),
        (Kind::LinkCut, "a b"),
    ];
    assert_eq!(continued, expected.map(|(kind, subject)| (kind, subject.to_owned(), 7_000)));
}

#[test]
fn the_incident_of_a_machine_that_was_taken_off_the_list_ends() {
    for kind in [Kind::Down, Kind::CutOff, Kind::Maintenance] {
        assert_eq!(recorded(resumed(kind, "gone"), "u"), [(kind, 0, Some(End::Removed))]);
    }
}

#[test]
fn a_maintenance_begins_when_the_cluster_says_so_and_does_not_continue_the_one_before() {
    let expected = [(Kind::Maintenance, 3, Some(End::Unseen)), (Kind::Maintenance, 7, None)];
    assert_eq!(recorded(Recorder::default(), "uuuu33377uu"), expected);
}

/// A gateway that has watched the healthy nodes `a` and `b` since second 0, and whose status a test dictates.
struct Gateway {
    recorder: Recorder,
    status: Status,
    conditions: Vec<Incident>,
    booked: Option<u64>,
    failed_in_a_row: u32,
    is_simulated: bool,
    is_undecided: bool,
}

impl Gateway {
    fn new() -> Self {
        let (mut monitor, mut facts) = (Monitor::new(2, second(0)), NodeFacts::default());
        facts.record_check(Ok(&HealthReport::default()), second(10), second(10));
        let reply = Reply::Report(PeerReport { size: 2, ..PeerReport::default() });
        let report = Observation::Asked { node: 0, took: Duration::ZERO, reply };
        monitor.handle([Observation::Node(0, facts), Observation::Node(1, facts), report], second(10));

        let status = monitor.status().clone();
        Self {
            recorder: Recorder::new(0),
            status,
            conditions: Vec::new(),
            booked: None,
            failed_in_a_row: 0,
            is_simulated: false,
            is_undecided: false,
        }
    }

    /// Returns what has changed at a second with these problems, in which so many attempts have `failed`.
    fn at(&mut self, at: u64, problems: &[Problem], failed: u32) -> Vec<Incident> {
        self.status.problems = problems.to_vec();
        self.recorder.update(&Moment {
            status: &self.status,
            keys: &["a", "b"].map(str::to_owned),
            conditions: self.conditions.clone(),
            is_undecided: &|_| self.is_undecided,
            is_simulated: &|_| self.is_simulated,
            attempts: Some(Attempts {
                failed,
                succeeded_at: self.booked.map(second),
                failed_in_a_row: self.failed_in_a_row,
            }),
            reads: None,
            now: second(at),
            now_ms: at * 1_000,
        })
    }
}

const fn second(second: u64) -> Timestamp {
    Timestamp::from_millis(second * 1_000)
}

const fn problem(key: Key, fault: Fault, since: u64) -> Problem {
    Problem {
        key,
        fault,
        recorded_as: fault,
        since: second(since),
        is_exact: true,
        is_confirmed: true,
        is_relapse: false,
        clearing_since: None,
    }
}

const DOWN: Problem = problem(Key::Absent(1), Fault::Down(None), 20);
const STOPPED: Problem = problem(Key::Stopped, Fault::Stopped, 20);
const FAILING: Problem =
    problem(Key::FailingBookings, Fault::FailingBookings { attempts: 20, at: FailsAt::Booking }, 20);

fn spans(incidents: &[Incident]) -> Vec<(Kind, u64, Option<u64>)> {
    incidents.iter().map(|one| (one.kind, one.began / 1_000, one.ended.map(|ms| ms / 1_000))).collect()
}

#[test]
fn each_problem_is_recorded_with_its_kind_and_its_nodes_and_ends_when_it_is_ruled_out() {
    let cases = [
        (Key::UnlistedDown, Fault::UnlistedDown { count: 1 }, Kind::UnlistedDown, ""),
        (Key::Absent(1), Fault::UnreachableLeader, Kind::Unreachable, "b"),
        (Key::CutOff(1), Fault::CutOff, Kind::CutOff, "b"),
        (Key::FailingCalls(0), Fault::FailingCalls(Failing::Calls), Kind::FailingCalls, "a"),
        (Key::Lagging(1), Fault::Lagging { entries: 1 }, Kind::Lagging, "b"),
        (Key::Unstable(1), Fault::Unstable { occurrences: 3 }, Kind::Unstable, "b"),
        (Key::Slow(1), Fault::Slow(Duration::ZERO), Kind::Slow, "b"),
        (Key::Link(0, 1), Fault::LinkCut { is_one_way: true }, Kind::LinkCut, "ab"),
        (Key::Misconfigured(1), Fault::SameAs(0), Kind::Misconfigured, "b"),
    ];

    for (key, fault, kind, subject) in cases {
        let (mut gateway, problem) = (Gateway::new(), problem(key, fault, 20));
        let begun = gateway.at(22, &[problem], 0);
        assert_eq!((spans(&begun), &*begun[0].subject.concat()), (vec![(kind, 20, None)], subject));

        gateway.status.sight = Sight::Paused;
        assert_eq!(gateway.at(23, &[], 0), [], "{kind:?}");
        gateway.status.sight = Sight::Clear;
        assert_eq!(gateway.at(24, &[problem], 0), [], "{kind:?}");

        assert_eq!(gateway.at(31, &[Problem { clearing_since: Some(second(30)), ..problem }], 0), [], "{kind:?}");
        assert_eq!(spans(&gateway.at(33, &[], 0)), [(kind, 20, Some(30))]);
    }
}

#[test]
fn the_record_says_why_a_node_is_down_and_which_requests_it_fails() {
    let begun = |key, fault| Gateway::new().at(22, &[problem(key, fault, 20)], 0).remove(0);

    let down = begun(Key::Absent(0), Fault::Down(Some(FailureReason::Status(502))));
    assert_eq!((down.cause.as_deref(), down.failing()), (Some("status-502"), None));

    let failing = [Failing::Bookings, Failing::Checks, Failing::Calls]
        .map(|what| begun(Key::FailingCalls(0), Fault::FailingCalls(what)).failing());
    assert_eq!(failing, [Failing::Bookings, Failing::Checks, Failing::CallsOfGateway].map(Some));
}

#[test]
fn no_incident_begins_with_a_problem_that_is_unconfirmed_simulated_or_not_seen_now() {
    assert_eq!(Gateway::new().at(22, &[Problem { is_confirmed: false, ..DOWN }], 0), []);
    assert_eq!(Gateway { is_simulated: true, ..Gateway::new() }.at(22, &[DOWN], 0), []);

    let (mut paused, mut unchecked) = (Gateway::new(), Gateway::new());
    paused.status.sight = Sight::Paused;
    unchecked.status.nodes[1].contact = Contact::Unchecked;
    assert_eq!(paused.at(22, &[DOWN], 0), []);
    assert_eq!(unchecked.at(22, &[STOPPED, DOWN], 0), []);
}

#[test]
fn what_is_found_soon_after_the_start_is_dated_from_then_unless_its_beginning_was_seen() {
    let cases = [
        (DOWN, false, 11, 0),
        (DOWN, false, 12, 12),
        (DOWN, true, 1, 1),
        (FAILING, true, 2, 0),
        (FAILING, false, 3, 3),
    ];

    for (problem, is_exact, since, began) in cases {
        let begun = Gateway::new().at(22, &[Problem { is_exact, since: second(since), ..problem }], 0);
        assert_eq!(begun[0].began, began * 1_000, "{:?} since {since}", problem.key);
    }
}

#[test]
fn an_incident_has_the_attempts_that_have_failed_since_it_began_also_before_it_was_found() {
    let mut gateway = Gateway::new();
    gateway.at(19, &[], 1);
    gateway.at(20, &[], 2);

    assert_eq!(gateway.at(22, &[DOWN], 4)[0].failed_attempts, 6);
    assert_eq!(gateway.at(23, &[DOWN], 8)[0].failed_attempts, 14);
}

#[test]
fn bookings_have_continued_only_if_one_was_made_while_the_problem_of_a_node_lasted() {
    let clearing = Problem { clearing_since: Some(second(21)), ..DOWN };

    for (problem, booked, has_continued) in
        [(DOWN, 21, true), (DOWN, 20, false), (DOWN, 22, false), (clearing, 22, false), (STOPPED, 22, false)]
    {
        let mut gateway = Gateway::new();
        gateway.at(21, &[Problem { clearing_since: None, ..problem }], 0);
        gateway.booked = Some(booked);
        gateway.at(23, &[problem], 0);

        assert_eq!(gateway.at(24, &[], 0)[0].impact == Impact::Continued, has_continued, "{problem:?} {booked}");
    }
}

/// Returns the seconds in which the doubts among these incidents began and ended.
fn doubts(changed: &[Incident]) -> Vec<(u64, Option<u64>)> {
    let doubts = changed.iter().filter(|one| one.kind == Kind::Doubt);
    doubts.map(|one| (one.began / 1_000, one.ended.map(|at| at / 1_000))).collect()
}

/// Regression test: "bookings continued" stood beside 41 s in which a full gateway had turned everybody away.
#[test]
fn the_time_in_which_travellers_go_unserved_is_recorded_as_a_doubt() {
    for (by_nodes, by_gateway) in [(true, false), (false, true)] {
        let mut gateway = Gateway::new();
        gateway.status.unserved = UnservedVisitors { by_nodes, by_gateway };
        assert_eq!(doubts(&gateway.at(30, &[], 0)), [(30, None)]);

        gateway.status.unserved = UnservedVisitors::default();
        assert_eq!([40, 340].map(|at| doubts(&gateway.at(at, &[], 0))), [vec![], vec![(30, Some(40))]]);
    }
}

#[test]
fn doubts_that_come_every_minute_for_an_hour_are_one_entry() {
    let mut gateway = Gateway::new();
    let mut changed = Vec::new();
    for at in (30..4_000).step_by(30) {
        gateway.status.unserved.by_gateway = at % 60 == 30 && at < 3_600;
        changed.extend(gateway.at(at, &[], 0));
    }
    assert_eq!(doubts(&changed), [(30, None), (30, Some(3_600))]);
}

/// Regression test: "bookings continued" stood beside 35 s without a majority, which an older node had kept from being found.
#[test]
fn bookings_that_cannot_be_confirmed_are_a_doubt_if_that_lasts_longer_than_an_election() {
    let mut gateway = Gateway::new();
    (gateway.status.bookings, gateway.status.reports_quorum) = (Bookings::Unknown, true);
    assert_eq!([30, 36, 42].map(|at| doubts(&gateway.at(at, &[DOWN], 0))), [vec![], vec![], vec![(30, None)]]);
}

#[test]
fn a_stop_notes_a_booking_through_another_gateway_only_if_it_has_outlasted_that_by_six_seconds() {
    for (until, has_booked) in [(27, false), (28, true)] {
        let mut gateway = Gateway::new();
        gateway.at(21, &[STOPPED], 0);
        gateway.booked = Some(22);
        gateway.at(until, &[STOPPED], 0);

        assert_eq!(gateway.at(40, &[], 0)[0].impact == Impact::Continued, has_booked);
    }
}

#[test]
fn a_stop_has_a_timeline_from_its_beginning_although_it_is_found_later_and_the_problem_of_a_node_has_none() {
    let mut gateway = Gateway::new();
    for (at, booked, failed) in [(19, 19, 1), (21, 19, 2), (23, 22, 0), (24, 22, 4)] {
        gateway.booked = Some(booked);
        gateway.at(at, &[], failed);
    }
    gateway.at(25, &[STOPPED, DOWN], 0);

    gateway.failed_in_a_row = 20;
    let changed = gateway.at(30, &[STOPPED, DOWN], 8);
    let expected = json!([
        { "from": 1, "to": 1, "booked": false, "failed": 2 },
        { "from": 2, "to": 2, "booked": true, "failed": 0 },
        { "from": 4, "to": 10, "booked": false, "failed": 12, "many": true },
    ]);
    assert_eq!((json!(changed[0].timeline), &changed[1].timeline), (expected, &None));
}

#[test]
fn a_stop_names_every_node_that_was_lost_and_ends_with_the_first_booking_shortly_before_it_clears() {
    for (booked, ended) in [(28, 28), (24, 31)] {
        let mut gateway = Gateway::new();
        for (at, lost) in [(22, 1), (23, 2), (24, 0)] {
            for (place, node) in gateway.status.nodes.iter_mut().enumerate() {
                node.contact = if place < lost { Contact::Lost } else { Contact::Steady };
            }
            gateway.at(at, &[STOPPED], 0);
        }
        gateway.booked = Some(booked);
        gateway.at(30, &[STOPPED], 0);

        let stop = gateway.at(31, &[], 0);
        assert_eq!((spans(&stop), &*stop[0].subject.concat()), (vec![(Kind::Stopped, 20, Some(ended))], "ab"));
    }
}

#[test]
fn failing_bookings_end_with_a_success_or_else_with_the_last_attempt() {
    for (booked, ended) in [(Some(40), 40), (Some(39), 39), (Some(30), 40), (Some(5), 26), (None, 26)] {
        let mut gateway = Gateway::new();
        gateway.at(25, &[FAILING], 20);
        gateway.at(26, &[FAILING], 1);
        gateway.booked = booked;

        assert_eq!(spans(&gateway.at(40, &[], 0)), [(Kind::FailingBookings, 20, Some(ended))]);
    }
}

#[test]
fn a_node_that_turns_out_to_be_unreachable_is_no_longer_down_from_then_on() {
    let mut gateway = Gateway::new();
    gateway.at(22, &[DOWN], 0);
    let unreachable = problem(Key::Absent(1), Fault::Unreachable { by_gateway: false }, 30);

    assert_eq!(gateway.at(31, &[Problem { fault: unreachable.fault, ..DOWN }], 0), []);
    assert_eq!(spans(&gateway.at(34, &[unreachable], 0)), [(Kind::Down, 20, Some(30)), (Kind::Unreachable, 30, None)]);
}

#[test]
fn a_correction_of_the_clock_moves_what_is_open_its_pending_end_and_the_failed_attempts() {
    let mut gateway = Gateway::new();
    gateway.at(22, &[DOWN], 0);
    gateway.at(31, &[Problem { clearing_since: Some(second(30)), ..DOWN }], 7);
    gateway.recorder.correct(100_000);

    let changed = gateway.at(133, &[Problem { since: second(131), ..STOPPED }], 0);
    assert_eq!(spans(&changed), [(Kind::Down, 120, Some(130)), (Kind::Stopped, 131, None)]);
    assert_eq!(changed[1].failed_attempts, 7);
}

#[test]
fn a_maintenance_keeps_who_began_it_and_why_and_lasts_while_that_is_undecided() {
    let mut gateway = Gateway::new();
    let bare = Incident::new(Kind::Maintenance, vec!["a".into()], 20_000);
    let explained =
        Incident { announced: Some(15_000), by: Some("Ada".into()), reason: Some("disk".into()), ..bare.clone() };
    for condition in [&bare, &explained, &bare] {
        gateway.conditions = vec![condition.clone()];
        gateway.at(20, &[], 0);
    }

    gateway.conditions.clear();
    gateway.is_undecided = true;
    assert_eq!(gateway.at(25, &[], 0), []);

    gateway.is_undecided = false;
    assert_eq!(gateway.at(30, &[], 0), [Incident { began: 15_000, ended: Some(30_000), ..explained }]);
}

#[test]
fn a_run_is_divided_where_its_clock_comes_into_dispute_but_not_where_it_is_first_confirmed() {
    let mut gateway = Gateway::new();
    let changes =
        [(0, Agreement::Unconfirmed), (10, Agreement::Agreed), (20, Agreement::Disputed)].map(|(at, clock)| {
            gateway.conditions =
                vec![Incident { clock: Some(clock), ..Incident::new(Kind::Watched, Vec::new(), at * 1_000) }];
            gateway.at(at, &[], 0)
        });

    assert_eq!(spans(&changes[2]), [(Kind::Watched, 0, Some(20)), (Kind::Watched, 20, None)]);
    assert_eq!([changes[2][0].clock, changes[2][1].clock], [Some(Agreement::Agreed), Some(Agreement::Disputed)]);
}

#[test]
fn the_loss_of_a_node_is_refuted_if_it_was_missed_only_here_until_its_end() {
    use Elsewhere::{Reached, ReachedAllAlong, Unheard};
    for (course, is_refuted) in
        [([Unheard, ReachedAllAlong], true), ([ReachedAllAlong, Unheard], false), ([Unheard, Reached], false)]
    {
        let mut gateway = Gateway::new();
        for (at, elsewhere) in (22..).zip(course) {
            gateway.status.nodes[1].elsewhere = elsewhere;
            gateway.at(at, &[DOWN], 0);
        }
        assert_eq!(gateway.at(30, &[], 0)[0].is_refuted, is_refuted);
    }
}

#[test]
fn an_incident_says_whether_its_beginning_was_seen() {
    for is_exact in [true, false] {
        assert_eq!(Gateway::new().at(22, &[Problem { is_exact, ..DOWN }], 0)[0].is_beginning_unseen, !is_exact);
    }
}

#[test]
fn a_node_has_not_recovered_because_it_is_taken_out_of_service() {
    let slow = problem(Key::Slow(1), Fault::Slow(Duration::ZERO), 20);
    for (excused, end) in [(vec![], Some(End::Recovered)), (vec![slow], None)] {
        let mut gateway = Gateway::new();
        gateway.at(22, &[slow], 0);
        gateway.status.nodes[1].excused = excused;

        assert_eq!(gateway.at(30, &[], 0)[0].end, end);
    }
}

#[test]
fn an_incident_says_which_requests_its_node_fails_now_and_whether_travellers_have_ever_met_that() {
    let mut gateway = Gateway::new();
    let course =
        [(Failing::Checks, false), (Failing::Bookings, false), (Failing::Bookings, true), (Failing::Checks, false)];
    let seen = course.map(|(failing, is_blamed_here)| {
        gateway.status.nodes[0].is_blamed_here = is_blamed_here;
        let changed = gateway.at(22, &[problem(Key::FailingCalls(0), Fault::FailingCalls(failing), 20)], 0).remove(0);
        (changed.failing() == Some(failing), changed.is_probed)
    });
    assert_eq!(seen, [(true, true), (true, true), (true, false), (true, false)]);
}

fn seconds(first: u64, last: u64) -> Option<RangeInclusive<Timestamp>> {
    Some(Timestamp::from_millis(first * 1_000)..=Timestamp::from_millis(last * 1_000))
}

#[test]
fn the_entry_of_a_node_begins_with_the_first_traveller_that_it_has_failed_and_says_when_it_has_last_failed() {
    let (reads, checks) = (Failing::CallsOfGateway, Failing::Checks);
    let cases = [
        ([(reads, 21), (reads, 21), (reads, 21)], Some(21)),
        ([(reads, 21), (reads, 38), (reads, 38)], Some(38)),
        ([(reads, 21), (checks, 21), (reads, 21)], Some(50)),
        ([(reads, 21), (reads, 21), (checks, 21)], None),
    ];
    for (course, failed_at) in cases {
        let mut gateway = Gateway::new();
        for (second, (failing, last)) in [22, 30, 40, 50].into_iter().zip([(reads, 21)].into_iter().chain(course)) {
            gateway.status.nodes[0].failing_time = seconds(15, last);
            gateway.at(second, &[problem(Key::FailingCalls(0), Fault::FailingCalls(failing), 20)], 0);
        }

        let entry = &gateway.at(60, &[], 0)[0];
        assert_eq!(entry.span(), 15_000..60_000, "{course:?}");
        assert_eq!(entry.failed_for_ms, failed_at.map(|at| (at - 15) * 1_000), "{course:?}");
    }
}

#[test]
fn a_blame_that_returns_after_an_absence_of_its_node_continues_where_its_last_entry_has_ended() {
    let mut gateway = Gateway::new();
    gateway.status.nodes[0].failing_time = seconds(15, 21);
    let blame = |since| [problem(Key::FailingCalls(0), Fault::FailingCalls(Failing::Bookings), since)];
    gateway.at(22, &blame(20), 0);
    gateway.status.nodes[0].failing_time = None;
    gateway.at(29, &blame(20), 0);
    let first = &gateway.at(30, &[], 0)[0];
    assert_eq!((first.span(), first.failed_for_ms), (15_000..30_000, Some(6_000)));

    gateway.status.nodes[0].failing_time = seconds(15, 21);
    let next = &gateway.at(50, &blame(48), 0)[0];
    assert_eq!((next.began, next.failed_for_ms), (30_000, Some(0)));
}

/// Regression test: an hour of failing reads was listed as "only sign-ins", because those were the last to be cleared.
#[test]
fn an_incident_that_has_ended_names_the_requests_only_if_they_were_the_same_all_along() {
    for first in [Failing::SignIns, Failing::CallsOfGateway] {
        let mut gateway = Gateway::new();
        for (second, failing) in [(22, first), (23, Failing::SignIns)] {
            gateway.at(second, &[problem(Key::FailingCalls(0), Fault::FailingCalls(failing), 20)], 0);
        }
        assert_eq!(gateway.at(30, &[], 0)[0].failing(), Some(first));
    }
}

#[test]
fn what_a_new_run_continues_and_rules_out_at_once_has_no_length_in_it() {
    let open = [Entry { kind: Kind::CutOff, nodes: vec![0], probed: true, ..Entry::default() }];
    let recorder = status_record::resume_recorder(&open, &["a".into(), "b".into()], 9_000);
    let ended = Gateway { recorder, ..Gateway::new() }.at(11, &[], 0);
    assert_eq!(Vec::from_iter(ended.iter().map(|one| (one.span(), one.is_probed))), [(9_000..9_000, true)]);
}
