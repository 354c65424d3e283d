//! The incidents that follow from the checks of one node. Each letter of a story is a second.

use failover::{Duration, FailureReason, HealthReport, Timestamp};
use monitor::{Monitor, NodeFacts, Observation, Sight};
use status_record::{End, Incident, Kind, Moment, Recorder};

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
        let expected = [(Kind::Down, 4, Some(end)), (Kind::Stopped, 4, Some(end))];
        assert_eq!(recorded(Recorder::default(), story), expected, "{story}");
    }
    assert_eq!(recorded(Recorder::default(), "uuuduuu"), []);
}

#[test]
fn an_incident_that_another_observer_has_left_open_goes_on_or_has_ended_unseen() {
    assert_eq!(recorded(resumed(Kind::Down, "a"), "dddddd"), []);
    assert_eq!(recorded(resumed(Kind::Down, "a"), "uu"), [(Kind::Down, 0, Some(End::Unseen))]);
    assert_eq!(recorded(resumed(Kind::Maintenance, "a"), "uu"), [(Kind::Maintenance, 0, Some(End::Unseen))]);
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
