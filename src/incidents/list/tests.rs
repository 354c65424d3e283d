use status_record::{Entry, Kind};

use super::*;

/// The gateways have watched from the 100th second on. Each event is about node `a`, and saw a booking.
fn history(events: &[(Kind, u64, u64)]) -> History {
    let event = |&(kind, from, to): &(Kind, u64, u64)| Event {
        entry: Entry {
            kind,
            nodes: vec![0],
            began: from * 1_000,
            ended: Some(to * 1_000),
            booked: true,
            ..Entry::default()
        },
        found_at: None,
        is_end_unseen: false,
    };
    let watched = std::iter::once(100_000..OPEN).collect();
    History { events: events.iter().map(event).collect(), watched, ..History::default() }
}

fn own(topic: Topic, from: u64, to: u64, note: &str) -> Incident {
    Incident { note: note.into(), ..interval(topic, vec!["a".into()], from * 1_000, Some(to * 1_000), false) }
}

fn list(incidents: &[Incident], history: &History) -> Vec<Listed> {
    combine(incidents, &Episodes::default(), Some(history), &["a".to_owned()])
}

#[test]
fn what_both_have_seen_is_listed_once_with_the_times_of_the_gateway_and_the_note_of_the_browser() {
    let history = History { ahead_ms: 500_000, ..history(&[(Kind::Down, 700, 740)]) };
    let all = list(&[own(Topic::Down, 213, 245, "disk")], &history);
    assert_eq!((all.len(), all[0].span(), &*all[0].incident.note), (1, 700_000..740_000, "disk"));
    assert_eq!(all[0].stored_as, Some(213_000));
}

#[test]
fn the_browser_adds_its_own_network_its_notes_and_the_time_before_the_record() {
    let seen = [
        own(Topic::Unwatched, 500, 600, ""),
        own(Topic::Down, 400, 410, ""),
        own(Topic::Down, 300, 310, "cable"),
        own(Topic::Network, 200, 210, ""),
        own(Topic::Down, 10, 20, ""),
    ];
    let listed: Vec<_> = list(&seen, &history(&[])).into_iter().map(|one| one.incident).collect();
    assert_eq!(listed, seen[2..]);
}

#[test]
fn bookings_have_continued_only_if_one_succeeded_and_there_was_neither_a_stop_nor_a_gap() {
    let mut history =
        history(&[(Kind::Down, 200, 240), (Kind::Down, 300, 340), (Kind::Stopped, 310, 320), (Kind::Down, 400, 440)]);
    history.watched = [100_000..410_000, 420_000..OPEN].into_iter().collect();
    let all = list(&[own(Topic::Down, 10, 20, "")], &history);
    let impacts: Vec<_> = all.iter().filter(|one| one.topic == Topic::Down).map(|one| one.impact).collect();
    assert_eq!(impacts, [Impact::PartlyWatched, Impact::Unsaid, Impact::Continued, Impact::NoStopSeen]);
}

#[test]
fn a_cut_whose_end_was_hidden_is_partly_not_watched_only_if_there_was_a_gap() {
    let cut = interval(Topic::LinkCut, vec!["a".into(), "b".into()], 10_000, Some(50_000), true);
    let impact = |all: &[Incident]| combine(all, &Episodes::default(), None, &[]).last().map(|cut| cut.impact);
    assert_eq!(impact(std::slice::from_ref(&cut)), Some(Impact::NoStopSeen));
    assert_eq!(impact(&[own(Topic::Unwatched, 20, 40, ""), cut]), Some(Impact::PartlyWatched));
}
