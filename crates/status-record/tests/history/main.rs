//! The history that follows from several records. Times are in seconds, and the present is 1,000.

mod browser;
mod clocks;
mod disproof;
mod outdated;
mod removal;
mod replica;
mod stops;
mod travellers;

use failover::Timestamp;
use monitor::Observation;
use status_record::Kind::{self, *};
use status_record::{Agreement, End, Entry, History, Impact, Incident, Machines, Page, Replica, Requests, Source};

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

/// Has the gateway of a page watch all nodes, and not only the one that its facts are about.
fn of_three_nodes(mut page: Page) -> Page {
    for run in page.open.iter_mut().chain(&mut page.ended).filter(|entry| entry.kind == Watched) {
        run.nodes = vec![0, 1, 2];
    }
    page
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

fn words(text: &str) -> Vec<String> {
    text.split_whitespace().map(str::to_owned).collect()
}

/// Returns the history in a browser whose list has the nodes `a`, `b` and `c`.
fn history(replicas: &[&Replica]) -> History {
    History::of(replicas, &Machines { ids: &words("a b c"), keys: &words("a b c"), find_former: &|_| None })
}

fn fact(incident: &Incident) -> Fact {
    (incident.kind, incident.began / 1_000, incident.ended.map_or(NOW, |ms| ms / 1_000))
}

fn facts(replicas: &[&Replica]) -> Vec<Fact> {
    history(replicas).incidents.iter().map(fact).collect()
}

fn gaps(replicas: &[&Replica]) -> Vec<Fact> {
    history(replicas).with_browser(&[]).incidents.iter().filter(|one| one.kind == Unwatched).map(fact).collect()
}

fn of_page(page: Page) -> Replica {
    let mut replica = Replica::default();
    load(&mut replica, page, NOW, 0);
    replica
}

/// Returns what the browser has seen of node `b`.
fn own((kind, began, ended): Fact, note: &str) -> Incident {
    let incident = Incident::new(kind, words("b"), began * 1_000);
    Incident { ended: Some(ended * 1_000), note: note.into(), stored_as: Some(began * 1_000), ..incident }
}

#[test]
fn a_gateway_without_a_network_neither_adds_nor_hides_anything() {
    let blind = gateway(&[(Watched, 1, NOW), (Down, 50, 900), (Stopped, 50, 900)]);
    let seen = [(Down, 100, 110), (CutOff, 200, 210), (Slow, 300, 310), (Watched, 1, NOW), (Leader, 1, NOW)];
    let mut found = facts(&[&blind, &gateway(&seen)]);
    found.sort_unstable();
    assert_eq!(found, seen[..3]);
    assert_eq!(history(&[&blind, &gateway(&seen)]).incidents[0].failed_attempts, 5);
}

#[test]
fn a_gap_of_one_gateway_is_filled_by_another() {
    let restarted = gateway(&[(Watched, 1, 120), (Down, 100, 120), (Watched, 300, NOW)]);
    let all = [&restarted, &gateway(&[(Watched, 1, NOW), (Down, 100, 200)])];
    assert_eq!((facts(&all), gaps(&all).len()), (vec![(Down, 100, 200)], 0));
}

#[test]
fn a_problem_goes_on_over_a_restart_of_the_only_gateway_or_has_ended_unseen() {
    let only = gateway(&[(Watched, 1, 120), (Down, 100, 120), (Slow, 110, 120), (Watched, 300, NOW), (Down, 300, NOW)]);
    assert_eq!(facts(&[&only]), [(Down, 100, NOW), (Slow, 110, 300)]);

    let incidents = history(&[&only]).incidents;
    assert_eq!((incidents[0].found_at, incidents[1].end), (Some(300_000), Some(End::Unseen)));
    assert_eq!(gaps(&[&only]), [(Unwatched, 120, 300)]);
}

#[test]
fn neither_a_lost_gateway_nor_one_that_is_starting_contradicts_the_others() {
    let mut lost = Replica::default();
    load(&mut lost, page(&[(Watched, 1, NOW)], 0), 500, 0);
    lost.lose();
    let all = [&lost, &gateway(&[(Watched, 998, NOW)]), &gateway(&[(Watched, 1, NOW), (Down, 600, NOW)])];
    assert_eq!(facts(&all), [(Down, 600, NOW)]);
}

/// Regression test: bookings "were failing for 21 s" while they still failed at a gateway whose record was forbidden.
#[test]
fn what_only_a_lost_record_had_open_may_go_on_unless_another_gateway_has_seen_its_end() {
    let open = [(FailingBookings, 400, NOW), (FailingCalls, 400, NOW), (Down, 400, NOW), (Watched, 1, NOW)];
    let mut lost = Replica::default();
    load(&mut lost, page(&[&[(Lagging, 100, 200)], &open[..]].concat(), 0), 500, 0);
    lost.lose();

    let all = history(&[&lost, &gateway(&[(Down, 400, 600), (Watched, 1, NOW)])]).incidents;
    let undecided: Vec<Fact> = all.iter().filter(|one| one.may_go_on).map(fact).collect();
    assert_eq!((all.len(), undecided), (4, vec![(FailingBookings, 400, 500), (FailingCalls, 400, 500)]));
    assert!(history(&[&lost]).incidents.iter().all(|one| !one.may_go_on), "without any record, they stay open");

    let shared = history(&[&lost, &gateway(&[(Watched, 1, NOW)])]);
    let withholds_all_clear = |second: u64| {
        let observations = shared.observations(&words("a b c"), None, second * 1_000, Timestamp::ZERO);
        matches!(&observations[0], Observation::Bookings(seen) if seen.once_blamed == [1].into())
    };
    assert_eq!([1_099, 1_100].map(withholds_all_clear), [true, false]);

    let after_gap = history(&[&lost, &gateway(&[(Watched, 600, NOW)])]).incidents;
    let undecided: Vec<Kind> = after_gap.iter().filter(|one| one.may_go_on).map(|one| one.kind).collect();
    assert_eq!(undecided, [FailingBookings, FailingCalls]);
}

/// Regression test: a gateway that had got another address for a node erased that node's outage.
#[test]
fn a_gateway_refutes_only_a_node_that_it_has_watched() {
    let mut moved = page(&[(Down, 100, 137), (Watched, 1, 500), (Watched, 500, NOW)], 0);
    moved.ended.iter_mut().for_each(|entry| entry.nodes.clear());

    let incidents = history(&[&of_page(moved), &gateway(&[(Watched, 1, NOW), (Down, 100, 137)])]).incidents;
    assert_eq!(
        incidents.iter().map(|one| (fact(one), one.subject.clone())).collect::<Vec<_>>(),
        [((Down, 100, 137), words("b"))]
    );
}

#[test]
fn a_gateway_that_ends_a_moment_after_it_has_seen_a_recovery_does_not_split_the_incident() {
    let early = gateway(&[(Down, 100, 135), (Watched, 1, 136), (Watched, 300, NOW)]);
    assert_eq!(facts(&[&early, &gateway(&[(Watched, 1, NOW), (Down, 100, 137)])]), [(Down, 100, 137)]);
}

#[test]
fn a_gateway_does_not_refute_what_another_problem_has_hidden_from_it() {
    let cases = [
        (Slow, Down, true),
        (Unreachable, Down, true),
        (Unstable, Unreachable, true),
        (Gateway, Stopped, true),
        (Slow, Lagging, false),
        (Unstable, Down, true),
        (Down, Unreachable, false),
        (Lagging, Slow, true),
    ];

    for (kind, of_other, stays) in cases {
        let [one, other] = [kind, of_other].map(|kind| gateway(&[(Watched, 1, NOW), (kind, 100, 200)]));
        assert_eq!(facts(&[&one, &other]).contains(&(kind, 100, 200)), stays, "{kind:?} and {of_other:?}");
    }
}

#[test]
fn an_incident_has_the_cause_and_the_nodes_of_the_gateway_with_the_best_view() {
    let stop = |nodes: Vec<usize>, cause: &str| {
        let mut page = page(&[(Stopped, 100, 200), (Watched, 1, NOW)], 0);
        page.ended[0] = Entry { nodes, cause: Some(cause.into()), ..page.ended[0].clone() };
        of_page(page)
    };
    let merged = history(&[&stop(vec![0, 1, 2], "blind"), &stop(vec![1, 2], "silent")]).incidents.remove(0);

    assert_eq!(
        (merged.subject, merged.cause.as_deref(), merged.source),
        (words("b c"), Some("silent"), Source::Gateways)
    );
}

#[test]
fn the_ends_of_a_link_may_be_named_in_either_order_and_a_lost_gateway_by_its_origin() {
    let lasting = |entry| of_page(Page { open: vec![entry], ..Page::default() });
    let [one, other] =
        [vec![0, 2], vec![2, 0]].map(|nodes| lasting(Entry { kind: LinkCut, nodes, ..Entry::default() }));
    let lost = lasting(Entry { kind: Gateway, gateway: Some("https://g".into()), ..Entry::default() });

    let subjects: Vec<_> = history(&[&one, &other, &lost]).open().map(|one| one.subject.join(" ")).collect();
    assert_eq!(subjects, ["a c", "https://g"]);
}

#[test]
fn a_node_is_watched_only_in_the_runs_that_list_it() {
    let mut page = page(&[(Watched, 100, 200), (Watched, 300, 400)], 0);
    page.ended[1].nodes = vec![1, 2];
    let shared = history(&[&of_page(page)]);

    let watched: Vec<_> = shared.watched_nodes.iter().map(|(node, spans)| (&**node, spans.total_ms())).collect();
    assert_eq!(watched, [("b", 200_000), ("c", 100_000)]);
    assert_eq!((shared.began(), shared.is_shared, history(&[]).is_shared), (Some(100_000), true, false));
}

#[test]
fn the_history_is_complete_only_as_far_as_every_gateway_that_still_answers_has_been_loaded() {
    let whole = gateway(&[(Lagging, 100, 110), (Watched, 1, 120), (Watched, 200, NOW)]);
    let partial = |ended| of_page(Page { has_earlier: true, ..page(&[(CutOff, 250, ended), (Watched, 200, NOW)], 0) });
    let (one, mut other) = (partial(300), partial(500));

    assert_eq!(history(&[&whole, &one, &other]).complete_from, 500_000);
    assert_eq!((facts(&[&whole, &one]), gaps(&[&whole, &one])), (vec![(CutOff, 250, 300)], vec![]));

    other.lose();
    assert_eq!(history(&[&whole, &one, &other]).complete_from, 300_000);

    load(&mut other, Page::default(), NOW, 0);
    assert!(!other.is_lost());
}

#[test]
fn a_node_that_is_slow_for_one_gateway_alone_was_not_slow_in_the_moment_of_its_death() {
    let slow = gateway(&[(Watched, 1, NOW), (Slow, 50, 101), (Down, 101, 200)]);
    assert_eq!(facts(&[&slow, &gateway(&[(Watched, 1, NOW), (Down, 100, 200)])]), [(Down, 101, 200)]);
}

#[test]
fn a_node_that_only_the_gateway_of_a_page_misses_is_unreachable_for_that_page() {
    let mut blind = page(&[(Watched, 1, NOW), (Down, 100, NOW)], 0);
    blind.open[1].refuted = true;
    let blind = of_page(blind);
    assert!(history(&[&blind, &gateway(&[(Watched, 1, NOW)])]).reached_elsewhere.is_empty());

    let observations = history(&[&blind]).observations(&words("a b c"), None, NOW * 1_000, Default::default());

    let [_, monitor::Observation::Recorded(Some(recorded))] = &observations[..] else { panic!("{observations:?}") };
    assert_eq!((&recorded.problems, &recorded.reached_elsewhere), (&[].into(), &[1].into()));
}

#[test]
fn a_node_that_keeps_failing_calls_is_unstable_although_only_the_gateway_of_those_calls_sees_that() {
    let used = gateway(&[(Watched, 1, NOW), (FailingCalls, 100, 120), (Unstable, 100, 200)]);
    assert!(facts(&[&used, &gateway(&[(Watched, 1, NOW)])]).contains(&(Unstable, 100, 200)));
}

#[test]
fn requests_that_only_one_gateway_has_made_and_lost_are_not_held_against_their_node() {
    let mut lossy = page(&[(FailingCalls, 100, 120), (Unstable, 100, 200), (Watched, 1, NOW)], 0);
    lossy.ended[0].probed = true;
    let lossy = of_page(lossy);

    assert_eq!(facts(&[&lossy, &gateway(&[(Watched, 1, NOW)])]), []);
    assert_eq!(facts(&[&lossy]).len(), 2);
}

#[test]
fn a_cut_off_that_a_gateway_has_only_inferred_is_refuted_by_one_that_reaches_the_node_and_a_majority() {
    let (well, parted) = (gateway(&[(Watched, 1, NOW)]), gateway(&[(Watched, 1, NOW), (Stopped, 100, 120)]));
    for (probed, other, is_listed) in [(true, &well, false), (true, &parted, true), (false, &well, true)] {
        let mut own = page(&[(CutOff, 100, 120), (Watched, 1, NOW)], 0);
        own.ended[0].probed = probed;

        assert_eq!(facts(&[&of_page(own), other]) == [(CutOff, 100, 120)], is_listed);
    }
}

/// Regression test: the entry that a gateway continued after its restart had no failing calls of its own, and was refuted.
#[test]
fn a_node_stays_unstable_for_its_failed_calls_over_a_restart_of_their_gateway() {
    let used = gateway(&[(Watched, 1, 130), (FailingCalls, 100, 120), (Watched, 132, NOW), (Unstable, 132, 180)]);
    assert!(facts(&[&used, &gateway(&[(Watched, 1, NOW)])]).contains(&(Unstable, 132, 180)));
}

/// Regression test: a gateway that had slept through one of three crashes overruled the one that had seen all.
#[test]
fn a_gateway_that_has_paused_does_not_refute_that_a_node_is_unstable_within_a_minute_of_missing_it() {
    let watchful = gateway(&[(Watched, 1, NOW), (Unstable, 100, 236)]);
    let rebooted = gateway(&[(Watched, 1, 130), (Down, 100, 104), (Watched, 144, NOW), (Down, 172, 176)]);
    assert!(facts(&[&watchful, &rebooted]).contains(&(Unstable, 172, 236)));

    let watchful = gateway(&[(Watched, 1, NOW), (Unstable, NOW - 90, NOW)]);
    let all = history(&[
        &watchful,
        &gateway(&[(Watched, 1, NOW - 60), (Watched, NOW - 45, NOW), (Down, NOW - 18, NOW - 14)]),
    ]);
    assert!(all.open().any(|one| one.kind == Unstable));
}

/// Regression test: the line between two sites kept failing, and the node at the smaller one was counted on.
#[test]
fn a_gateway_that_was_parted_from_the_majority_together_with_a_node_does_not_refute_that_it_is_unstable() {
    let thrice = |kind| [100, 120, 140].map(|began| (kind, began, began + 12));
    let with_stops_without = |facts: &[Fact], missed: &[usize]| {
        let mut page = of_three_nodes(page(facts, 0));
        page.ended.iter_mut().filter(|entry| entry.kind == Stopped).for_each(|stop| stop.nodes = missed.to_vec());
        let mut replica = Replica::default();
        load(&mut replica, page, NOW, 0);
        replica
    };
    let larger = [&[(Watched, 1, NOW), (Leader, 1, NOW), (Unstable, 100, 212)], &thrice(Down)[..]].concat();
    let smaller = [&[(Watched, 1, NOW)], &thrice(Stopped)[..]].concat();

    for (missed, is_unstable) in [(&[0, 2][..], true), (&[0, 1, 2], false)] {
        let facts = facts(&[&with_stops_without(&larger, &[]), &with_stops_without(&smaller, missed)]);
        assert_eq!(facts.contains(&(Unstable, 100, 212)), is_unstable, "{facts:?}");
    }
}

/// Regression test: the node was sound, and one of the two gateways had reached it at any time.
#[test]
fn a_gateway_that_has_once_lost_its_way_to_a_node_still_refutes_one_that_keeps_losing_its_own() {
    let flapping =
        gateway(&[(Watched, 1, NOW), (Down, 100, 104), (Down, 120, 124), (Down, 140, 144), (Unstable, 100, 204)]);
    let facts = facts(&[&flapping, &gateway(&[(Watched, 1, NOW), (Down, 160, 171)])]);
    assert!(facts.iter().all(|fact| fact.0 != Unstable), "{facts:?}");
}

/// Regression test: with a backend that gives no reports, a gateway without a route takes the node for dead.
#[test]
fn a_gateway_that_misses_a_node_while_another_reaches_it_does_not_refute_that_it_is_unstable() {
    let watchful =
        gateway(&[(Watched, 1, NOW), (Down, 100, 104), (Down, 120, 124), (Down, 140, 144), (Unstable, 100, 204)]);
    assert!(facts(&[&watchful, &gateway(&[(Watched, 1, NOW), (Down, 90, 300)])]).contains(&(Unstable, 100, 204)));
}

#[test]
fn a_gateway_that_has_started_since_does_not_refute_that_a_node_is_unstable() {
    let all = [&gateway(&[(Watched, 1, NOW), (Unstable, 100, 300)]), &gateway(&[(Watched, 150, NOW)])];
    assert_eq!(facts(&all), [(Unstable, 100, 300)]);
}

#[test]
fn a_problem_goes_on_over_a_restart_of_all_gateways_although_one_that_does_not_know_it_returns_first() {
    let first = gateway(&[(Watched, 1, 120), (Watched, 130, NOW)]);
    let after = |began| {
        gateway(&[(Watched, 1, 120), (FailingCalls, 100, 120), (Watched, 132, NOW), (FailingCalls, began, NOW)])
    };

    assert_eq!(facts(&[&first, &after(132)]), [(FailingCalls, 100, NOW)]);
    assert_eq!(facts(&[&first, &after(138)]), [(FailingCalls, 100, 130), (FailingCalls, 138, NOW)]);
}

/// Regression test: when the cluster stopped, two gateways that heard each other "failed their checks" on the word of a parted one.
#[test]
fn a_gateway_with_a_stop_refutes_the_outage_of_another_unless_it_reaches_no_node() {
    let mut accusing = of_three_nodes(page(&[(Watched, 1, NOW), (Gateway, 100, 200)], 0));
    accusing.ended[0].gateway = Some("b".into());

    for (missed, stays) in [(vec![0, 1], false), (vec![0, 1, 2], true)] {
        let mut stopped = of_three_nodes(page(&[(Watched, 1, NOW), (Stopped, 100, 200)], 0));
        stopped.ended[0].nodes = missed;
        assert_eq!(facts(&[&of_page(accusing.clone()), &of_page(stopped)]).contains(&(Gateway, 100, 200)), stays);
    }
}

/// Regression test: the same while all nodes were dead, when no gateway can have missed another for reaching none.
#[test]
fn a_gateway_that_reaches_no_node_refutes_the_outage_of_another_if_none_reaches_any() {
    let mut accusing = of_three_nodes(page(&[(Watched, 1, NOW), (Stopped, 121, 160), (Gateway, 100, 200)], 0));
    let mut stopped = of_three_nodes(page(&[(Watched, 1, NOW), (Stopped, 120, 161)], 0));
    for entry in accusing.ended.iter_mut().chain(&mut stopped.ended) {
        match entry.kind {
            Stopped => entry.nodes = vec![0, 1, 2],
            Gateway => entry.gateway = Some("b".into()),
            _ => {}
        }
    }

    let kinds = facts(&[&of_page(accusing), &of_page(stopped)]).into_iter().map(|(kind, ..)| kind);
    assert_eq!(Vec::from_iter(kinds), [Stopped]);
}

/// Regression test: a firewall had closed a gateway's port for an hour, and the incident vanished when it was opened again.
#[test]
fn a_gateway_refutes_its_own_outage_only_if_it_has_missed_another_one_too() {
    let record = |origin: &str, missed: Option<(&str, u64)>| {
        let mut page = page(&[(Watched, 1, NOW)], 0);
        page.ended.extend(missed.map(|(other, began)| Entry {
            kind: Gateway,
            gateway: Some(other.into()),
            began: began * 1_000,
            ended: Some(200_000),
            ..Entry::default()
        }));

        let mut replica = Replica::of_gateway(origin);
        load(&mut replica, page, NOW, 0);
        replica
    };
    let accusing = record("a", Some(("b", 100)));

    assert_eq!(facts(&[&accusing, &record("b", None)]), [(Gateway, 100, 200)]);
    assert_eq!(facts(&[&accusing, &record("b", Some(("a", 103)))]), []);
    assert_eq!(facts(&[&accusing, &record("b", None), &record("c", None)]), []);
}

/// Regression test: "Bookings continue" while all travellers used a gateway that lacked a node, and none could book.
#[test]
fn of_a_gateway_with_other_nodes_only_the_bookings_that_fail_there_count() {
    let other = gateway(&[(Watched, 1, NOW), (Slow, 100, NOW), (FailingBookings, 900, NOW)]).only_failing_bookings();
    let own = gateway(&[(Watched, 1, NOW), (Down, 100, 200)]);

    assert_eq!(facts(&[&own, &other]), [(Down, 100, 200), (FailingBookings, 900, NOW)]);
}

#[test]
fn the_members_that_only_one_gateway_lacks_are_not_listed_as_down_a_second_time() {
    let shorter = gateway(&[(Watched, 1, NOW), (UnlistedDown, 100, 200)]).without_unlisted_members();
    assert_eq!(facts(&[&shorter]), []);
}

/// Regression test: a sound node became "unstable" with the restart of the gateway that had always reached it.
#[test]
fn a_gateway_refutes_that_a_node_is_unstable_at_once_after_a_short_pause_and_three_minutes_after_a_long_one() {
    let flapping = gateway(&[(Watched, 1, NOW), (Unstable, 100, NOW)]);
    let after_pause_until = |second| {
        let all = facts(&[&flapping, &gateway(&[(Watched, 1, 150), (Watched, second, NOW)])]);
        all.into_iter().filter(|fact| fact.0 == Unstable).collect::<Vec<_>>()
    };

    assert_eq!(after_pause_until(160), [(Unstable, 150, 160)]);
    assert_eq!(after_pause_until(300), [(Unstable, 150, 480)]);
}

/// Regression test: a node that had frozen in a pause of all machines was down "for 28 s", and not for that "or more".
#[test]
fn a_beginning_was_not_seen_if_it_follows_that_of_the_watch_by_a_moment() {
    for (later_ms, is_unseen) in [(7, true), (1_000, false)] {
        let mut record = page(&[(Watched, 100, NOW), (Down, 100, 200)], 0);
        record.ended[0].began += later_ms;
        assert_eq!(history(&[&of_page(record)]).incidents[0].is_beginning_unseen, is_unseen);
    }
}

#[test]
fn the_beginning_of_a_cut_was_not_seen_if_the_first_gateway_to_find_it_had_not_seen_the_link_work() {
    let finding = |began, untested| {
        let mut record = of_three_nodes(page(&[(Watched, 1, NOW), (LinkCut, began, 200)], 0));
        (record.ended[0].nodes, record.ended[0].untested) = (vec![1, 2], untested);
        of_page(record)
    };
    for is_unseen in [false, true] {
        let all = [&finding(101, !is_unseen), &finding(100, is_unseen)];
        assert_eq!(history(&all).incidents[0].is_beginning_unseen, is_unseen);
    }
}

/// Regression test: a gateway that stayed out of order was listed anew with each restart of the one that missed it.
#[test]
fn what_only_one_gateway_finds_before_and_after_its_quick_restart_is_one_incident() {
    let other = gateway(&[(Watched, 1, NOW)]);
    for (started, found, count) in [(206, 206, 1), (207, 207, 2), (202, 204, 2)] {
        let own = gateway(&[(Watched, 1, 200), (Lagging, 100, 200), (Watched, started, NOW), (Lagging, found, NOW)]);
        assert_eq!(facts(&[&own, &other]).len(), count);
    }
}

#[test]
fn a_node_has_failed_only_one_kind_of_request_if_all_gateways_that_have_seen_it_fail_say_so() {
    let saying = |cause: &str| {
        let mut record = page(&[(Watched, 1, NOW), (FailingCalls, 100, 200)], 0);
        record.ended[0].cause = Some(cause.into());
        of_page(record)
    };
    let cause = |other| history(&[&saying("only-sign-ins"), &saying(other)]).incidents.remove(0).cause;
    assert_eq!(["only-sign-ins", "only-bookings"].map(cause), [Some("only-sign-ins".into()), None]);
}

/// Regression test: a node failed all calls, and the page blamed its own network, because a spare got 403 for every report.
#[test]
fn a_gateway_that_is_refused_the_report_of_a_node_does_not_refute_that_it_fails_calls() {
    let mut failing = page(&[(Watched, 1, NOW), (FailingCalls, 100, 200)], 0);
    failing.ended[0].probed = true;
    let (failing, refused) = (of_page(failing), gateway(&[(Watched, 1, NOW), (Unreported, 50, NOW)]));

    assert_eq!(facts(&[&failing, &refused]), [(FailingCalls, 100, 200)]);

    let blind = gateway(&[(Watched, 1, NOW), (Down, 50, NOW)]);
    assert_eq!([&failing, &blind].map(|other| history(&[other, &refused]).in_sight.len()), [1, 0]);
}

/// Regression test: a gateway was rebuilt from the image of another, and all failed attempts of the past were counted twice.
#[test]
fn the_attempts_in_the_copy_of_a_record_are_not_counted_again() {
    let original = gateway(&[(Stopped, 100, 137), (Watched, 1, NOW)]);
    let copy = gateway(&[(Stopped, 100, 137), (Watched, 1, 500), (Watched, 510, NOW)]);
    assert_eq!(history(&[&original, &copy]).incidents[0].failed_attempts, 5);
}

/// Regression test: a spare had run out of open files, and its record took a real death off the list.
#[test]
fn a_gateway_neither_refutes_nor_watches_anything_while_it_cannot_make_its_checks() {
    let seen = [(Stopped, 100, 130), (Down, 100, 130), (Watched, 1, NOW)];
    let spare = gateway(&[(Unchecked, 101, 200), (Watched, 1, NOW), (Leader, 1, NOW)]);

    assert_eq!(facts(&[&gateway(&seen), &spare]), seen[..2]);
    assert!(!history(&[&spare]).watched_nodes["b"].overlaps(100_000..200_000));
}
