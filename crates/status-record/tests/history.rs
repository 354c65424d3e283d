//! The history that follows from several records. Times are in seconds, and the present is 1,000.

use status_record::Kind::{self, *};
use status_record::{Entry, History, Page, Replica};

const NOW: u64 = 1_000;

/// A kind with its beginning and its end, which is [`NOW`] for what goes on.
type Fact = (Kind, u64, u64);

fn page(facts: &[Fact], ahead: u64) -> Page {
    let entry = |&(kind, began, ended): &Fact| Entry {
        kind,
        nodes: vec![1],
        began: (began + ahead) * 1_000,
        ended: (ended != NOW).then_some((ended + ahead) * 1_000),
        failed: 5,
        ..Entry::default()
    };
    let (open, ended) = facts.iter().map(entry).partition(|entry| entry.ended.is_none());
    Page { open, ended, ..Page::default() }
}

fn load(replica: &mut Replica, page: Page, at: u64, ahead: u64) {
    replica.take_latest(page, (at + ahead) * 1_000, at * 1_000 - 20..=at * 1_000 + 20);
}

fn with_clock(facts: &[Fact], ahead: u64) -> Replica {
    let mut replica = Replica::default();
    load(&mut replica, page(facts, ahead), NOW, ahead);
    replica
}

fn gateway(facts: &[Fact]) -> Replica {
    with_clock(facts, 0)
}

fn facts(replicas: &[&Replica]) -> Vec<Fact> {
    let entries = History::of(replicas).events.into_iter().map(|event| event.entry);
    entries.map(|entry| (entry.kind, entry.began / 1_000, entry.ended.map_or(NOW, |ms| ms / 1_000))).collect()
}

#[test]
fn one_outage_is_one_event_with_the_attempts_of_all_gateways_although_a_clock_is_wrong() {
    let seen = [(Watched, 1, NOW), (Stopped, 100, 137)];
    let all = [&with_clock(&seen, 300), &gateway(&seen), &gateway(&[seen[0], (Stopped, 101, 138)])];
    assert_eq!(facts(&all), [(Stopped, 101, 137)]);
    assert_eq!(History::of(&all).events[0].entry.failed, 15);
}

#[test]
fn a_browser_with_a_wrong_clock_has_the_times_of_the_gateway() {
    assert_eq!(facts(&[&with_clock(&[(Watched, 1, NOW), (Down, 100, 137)], 300)]), [(Down, 400, 437)]);
}

#[test]
fn a_gateway_without_a_network_neither_adds_nor_hides_anything() {
    let blind = gateway(&[(Watched, 1, NOW), (Down, 50, 900), (Stopped, 50, 900)]);
    let seen = [(Down, 100, 110), (CutOff, 200, 210), (Slow, 300, 310), (Watched, 1, NOW)];
    assert_eq!(facts(&[&blind, &gateway(&seen)]), seen[..3]);
    assert_eq!(History::of(&[&blind, &gateway(&seen)]).events[0].entry.failed, 5);
}

#[test]
fn a_gap_of_one_gateway_is_filled_by_another() {
    let restarted = gateway(&[(Watched, 1, 120), (Down, 100, 120), (Watched, 300, NOW)]);
    let all = [&restarted, &gateway(&[(Watched, 1, NOW), (Down, 100, 200)])];
    assert_eq!((facts(&all), History::of(&all).gaps().count()), (vec![(Down, 100, 200)], 0));
}

#[test]
fn a_problem_goes_on_over_a_restart_of_the_only_gateway_or_has_ended_unseen() {
    let only = gateway(&[(Watched, 1, 120), (Down, 100, 120), (Slow, 110, 120), (Watched, 300, NOW), (Down, 300, NOW)]);
    assert_eq!(facts(&[&only]), [(Down, 100, NOW), (Slow, 110, 300)]);

    let history = History::of(&[&only]);
    assert_eq!((history.events[0].found_at, history.events[1].is_end_unseen), (Some(300_000), true));
    assert_eq!(history.gaps().next(), Some(120_000..300_000));
}

#[test]
fn neither_a_lost_gateway_nor_one_that_is_starting_contradicts_the_others() {
    let mut lost = Replica::default();
    load(&mut lost, page(&[(Watched, 1, NOW)], 0), 500, 0);
    lost.lose();
    let all = [&lost, &gateway(&[(Watched, 998, NOW)]), &gateway(&[(Watched, 1, NOW), (Down, 600, NOW)])];
    assert_eq!(facts(&all), [(Down, 600, NOW)]);
}

#[test]
fn pages_are_joined_unless_they_leave_a_hole_or_are_of_another_edition() {
    let all: Vec<Fact> = (1..10).map(|step| (Down, step * 10, step * 10 + 5)).collect();
    let part = |from: usize, to: usize| Page { first: from as u64, has_earlier: from > 0, ..page(&all[from..to], 0) };
    let mut replica = Replica::default();
    load(&mut replica, part(3, 5), NOW, 0);
    load(&mut replica, part(4, 6), NOW, 0);
    assert_eq!(History::of(&[&replica]).complete_from, 45_000);

    assert!(!replica.take_earlier(Page { edition: 1, ..part(0, 3) }) && replica.take_earlier(part(0, 3)));
    assert_eq!(*replica.page(), part(0, 6));
    load(&mut replica, part(7, 9), NOW, 0);
    assert_eq!(*replica.page(), part(7, 9));
}

#[test]
fn a_stop_that_is_not_on_the_latest_page_is_known_and_is_counted_once_when_its_page_arrives() {
    let earlier = page(&[(Stopped, 100, 137)], 0);
    let latest = page(&[(Watched, 1, NOW), (Down, 500, 510)], 0);
    let mut replica = Replica::default();
    load(&mut replica, Page { first: 1, has_earlier: true, notable: earlier.ended.clone(), ..latest }, NOW, 0);
    assert_eq!(facts(&[&replica])[0], (Stopped, 100, 137));
    replica.take_earlier(earlier);
    assert_eq!(History::of(&[&replica]).events[0].entry.failed, 5);
}
