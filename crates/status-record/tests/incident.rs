//! What is derived from incidents: their times, their entries, what is listed, and what the monitor of a page hears.

use std::ops::Range;

use failover::{FailureReason, Timestamp};
use monitor::{Experience, Failing, FailsAt, Failures, Key, Observation, Recorded};
use serde::Deserialize as _;
use serde::de::value::{Error, StrDeserializer};
use status_record::Kind::{self, *};
use status_record::{Entry, History, Impact, Incident, OPEN, Period, Positions, Source, Spans, Storage, listed};

fn words(text: &str) -> Vec<String> {
    text.split_whitespace().map(str::to_owned).collect()
}

fn incident(kind: Kind, subject: &str, span: Range<u64>) -> Incident {
    Incident { ended: (span.end != OPEN).then_some(span.end), ..Incident::new(kind, words(subject), span.start) }
}

#[test]
fn spans_that_touch_or_overlap_are_one_and_their_ends_are_excluded() {
    let spans: Spans = [50..60, 10..30, 15..20, 30..35, 40..40].into_iter().collect();
    let all = |spans: Spans| spans.iter().collect::<Vec<_>>();

    assert_eq!((all(spans.clone()), spans.total_ms()), (vec![10..35, 50..60], 35));
    assert_eq!(spans.within(20..55).collect::<Vec<_>>(), [20..35, 50..55]);
    assert_eq!([35..50, 34..50, 35..51].map(|span| spans.overlaps(span)), [false, true, true]);
    assert_eq!([10..35, 9..35, 10..36, 10..60].map(|span| spans.covers(span)), [true, false, false, false]);
    assert_eq!(all(spans.gaps(0..70)), [0..10, 35..50, 60..70]);
    assert_eq!(all(spans.without(&[0..12, 20..55].into_iter().collect())), [12..20, 55..60]);
}

#[test]
fn all_times_of_an_incident_move_to_another_clock() {
    let at = |ms: u64| Incident {
        found_at: Some(ms + 1),
        periods: vec![Period { node: "a".into(), began: ms + 2, ended: Some(ms + 3) }],
        stored_as: Some(100),
        ..incident(Down, "a", ms..ms + 4)
    };
    let mut moved = at(100);
    moved.shift(-30);

    assert_eq!(moved, at(70));
}

#[test]
fn an_incident_lasts_until_its_end_or_the_present() {
    assert_eq!([10..30, 10..OPEN, 60..OPEN].map(|span| incident(Down, "a", span).lasted_ms(50)), [20, 40, 0]);
}

#[test]
fn each_node_has_the_time_of_its_incident_unless_it_has_its_own_or_is_only_a_circumstance() {
    let period = |node: &str, began| Period { node: node.into(), began, ended: Some(30) };

    assert_eq!(incident(Down, "a b", 10..30).node_periods(), [period("a", 10), period("b", 10)]);
    assert_eq!(
        Incident { periods: vec![period("b", 20)], ..incident(Down, "a b", 10..30) }.node_periods(),
        [period("b", 20)]
    );
    for kind in [Stopped, FailingBookings, UnlistedDown, Network, Unwatched, LinkCut, Gateway] {
        assert_eq!(incident(kind, "a b", 10..30).node_periods(), [], "{kind:?}");
    }
}

#[test]
fn only_an_incident_of_bookings_that_gateways_have_seen_has_lost_attempts() {
    let lost = |kind, source| Incident { source, failed_attempts: 3, ..incident(kind, "", 0..1) }.lost_attempts();

    assert_eq!([Stopped, FailingBookings, Down].map(|kind| lost(kind, Source::Gateways)), [Some(3), Some(3), None]);
    assert_eq!(lost(Stopped, Source::Browser), None);
}

#[test]
fn an_incident_is_about_machines_if_it_names_them_all_or_concerns_the_cluster() {
    let down = incident(Down, "a b", 0..1);

    assert_eq!(["b", "b a", "b c"].map(|machines| down.is_about(Down, &words(machines))), [true, true, false]);
    assert!(!down.is_about(Slow, &words("a")));
    assert!(incident(Stopped, "a", 0..1).is_about(Stopped, &words("c")));
}

#[test]
fn only_what_recurs_within_the_time_of_an_unstable_node_is_hidden_behind_it() {
    let cases = [
        (incident(Slow, "a", 7_000..50_000), false),
        (incident(Slow, "a", 6_999..20_000), true),
        (incident(Slow, "a", 20_000..50_001), true),
        (incident(Slow, "b", 20_000..30_000), true),
        (incident(Maintenance, "a", 20_000..30_000), true),
        (Incident { note: "cable".into(), ..incident(Slow, "a", 20_000..30_000) }, true),
    ];

    for (one, is_listed) in cases {
        let all = [incident(Unstable, "a", 10_000..50_000), one];
        assert_eq!(listed(&all).len(), 1 + usize::from(is_listed), "{:?}", all[1]);
    }
}

#[test]
fn an_entry_has_the_positions_of_the_listed_nodes_or_the_origin_of_its_gateway() {
    let entry = |incident| Entry::of(&incident, &Positions::of(&["a", "b", "c"]));
    let cause = Some("silent".to_owned());
    let down = Incident {
        cause: cause.clone(),
        failed_attempts: 3,
        impact: Impact::Continued,
        ..incident(Down, "c gone a", 1..2)
    };

    assert_eq!(
        entry(down),
        Entry {
            kind: Down,
            nodes: vec![2, 0],
            began: 1,
            ended: Some(2),
            cause,
            failed: 3,
            booked: true,
            ..Entry::default()
        }
    );
    assert_eq!(
        entry(incident(Gateway, "a", 1..OPEN)),
        Entry { kind: Gateway, began: 1, gateway: Some("a".into()), ..Entry::default() }
    );
}

#[test]
fn a_kind_and_a_storage_of_a_later_version_are_read() {
    assert_eq!(Kind::deserialize(StrDeserializer::<Error>::new("new")), Ok(Unknown));
    assert_eq!(Storage::deserialize(StrDeserializer::<Error>::new("new")), Ok(Storage::Unwritable));
}

/// Returns what a page hears that has been open for 100 s. Its clock shows 1,000 s, and that of the gateways 1,050 s.
fn heard(incidents: &[Incident], last_booking_ms: Option<u64>) -> (Experience, Recorded) {
    let history = History {
        incidents: incidents.to_vec(),
        watched: std::iter::once(0..status_record::OPEN).collect(),
        ahead_ms: 50_000,
        ..History::default()
    };
    match &history.observations(&words("a b c d e"), last_booking_ms, 1_000_000, second(100))[..] {
        [Observation::Bookings(experience), Observation::Recorded(Some(recorded))] => {
            (experience.clone(), recorded.clone())
        }
        other => panic!("{other:?}"),
    }
}

const fn second(second: u64) -> Timestamp {
    Timestamp::from_millis(second * 1_000)
}

#[test]
fn the_monitor_of_a_page_hears_what_lasts_with_the_positions_of_its_own_list() {
    let lasting =
        [(Down, "a"), (Unreachable, "b"), (Slow, "c"), (Unstable, "d"), (FailingCalls, "e"), (LinkCut, "e b")];
    let mut incidents = lasting.map(|(kind, subject)| incident(kind, subject, 0..OPEN)).to_vec();
    incidents.push(incident(Down, "e", 0..10));
    let (experience, recorded) = heard(&incidents, None);

    let keys = [Key::Absent(0), Key::Absent(1), Key::FailingCalls(4), Key::Unstable(3), Key::Slow(2), Key::Link(1, 4)];
    assert_eq!((recorded.problems, recorded.unreachable), (keys.map(|key| (key, second(0))).into(), [1].into()));
    let failing_nodes = [(4, Failing::CallsOfGateway)].into();
    let unstable_nodes = [(3, second(0))].into();
    assert_eq!(experience, Experience { failing_nodes, unstable_nodes, ..Experience::default() });
    assert!(matches!(History::default().observations(&[], None, 0, second(0))[..], [_, Observation::Recorded(None)]));
}

#[test]
fn the_monitor_of_a_page_hears_all_times_on_its_own_clock_and_none_from_before_it_opened() {
    let incidents = [
        Incident { failed_attempts: 25, ..incident(FailingBookings, "", 1_040_000..OPEN) },
        incident(Down, "a", 0..1_010_000),
        incident(Down, "b", 0..1_020_000),
        incident(Maintenance, "a", 0..1_045_000),
        incident(Gateway, "g", 0..1_045_000),
    ];
    let (experience, recorded) = heard(&incidents, Some(980_000));
    assert_eq!(experience.failures, Some(Failures { since: second(90), attempts: 25, at: FailsAt::Booking }));
    assert_eq!((experience.succeeded_at, recorded.last_end), (Some(second(79)), Some(second(70))));

    let (experience, recorded) = heard(&[incident(Down, "a", 0..949_000)], Some(900_000));
    assert_eq!((experience.succeeded_at, recorded.last_end), (None, None));
}

#[test]
fn a_stop_has_lost_attempts_until_a_booking_follows_and_outdates_every_success_while_it_lasts() {
    let after = |failed_attempts, ended, booked_ms| {
        let stop = Incident { failed_attempts, ..incident(Stopped, "", 1_031_000..ended) };
        let (experience, _) = heard(&[stop], booked_ms);
        (experience.lost_at, experience.is_success_outdated)
    };

    assert_eq!(after(1, 1_035_000, Some(980_000)), (Some(second(85)), false));
    assert_eq!(after(1, 1_035_000, Some(990_000)), (None, false));
    assert_eq!(after(0, 1_035_000, None), (None, false));
    assert_eq!(after(1, OPEN, None), (Some(second(100)), true));
}

#[test]
fn the_monitor_of_a_page_hears_how_the_checks_of_a_node_that_is_down_have_failed() {
    let down = |node, cause: &str| Incident { cause: Some(cause.into()), ..incident(Down, node, 0..OPEN) };
    let failure = |cause| heard(&[down("b", cause)], None).1.failures.get(&1).copied();
    assert_eq!(
        ["network", "timed-out", "status-504", "status-x", "new"].map(failure),
        [Some(FailureReason::Network), Some(FailureReason::TimedOut), Some(FailureReason::Status(504)), None, None]
    );
}
