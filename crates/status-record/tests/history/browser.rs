//! What the browser adds to the records of the gateways, and what is said of bookings during an incident.

use monitor::Scope;

use super::*;

#[test]
fn what_both_have_seen_is_listed_once_with_the_times_of_the_gateway_and_the_note_of_the_browser() {
    let shared = history(&[&with_clock(&[(Watched, 1, NOW), (Down, 200, 240)], 500)]);
    let all = shared.with_browser(&[own((Down, 213, 245), "disk")]).incidents;
    assert_eq!((all.len(), fact(&all[0]), &*all[0].note), (1, (Down, 700, 740), "disk"));
    assert_eq!(all[0].stored_as, Some(213_000));
}

/// Regression test: a gateway had run out of open files, and a death of 60 s was listed with 20 s.
#[test]
fn the_browser_dates_what_has_begun_while_the_gateway_could_not_make_its_checks() {
    let shared = history(&[&gateway(&[(Unchecked, 200, 240), (Down, 240, 260), (Watched, 1, NOW)])]);
    assert!(shared.with_browser(&[own((Down, 200, 260), "")]).incidents.iter().map(fact).eq([(Down, 200, 260)]));
}

#[test]
fn the_browser_adds_its_own_network_its_notes_and_the_time_before_the_record() {
    let seen = [
        own((Unwatched, 500, 600), ""),
        own((Down, 400, 410), ""),
        own((Down, 300, 310), "cable"),
        own((Network, 200, 210), ""),
        own((Down, 10, 20), ""),
    ];
    let listed = history(&[&gateway(&[(Watched, 100, NOW)])]).with_browser(&seen).incidents;
    assert!(listed.iter().map(fact).eq(seen[2..].iter().map(fact)));
}

#[test]
fn bookings_have_continued_only_if_one_succeeded_and_there_was_neither_a_stop_nor_a_gap() {
    let seen = [(Down, 200, 240), (Stopped, 310, 320), (Down, 300, 340), (Watched, 100, 410), (Down, 400, 410)];
    let mut page = page(&[&seen[..], &[(Down, 420, 440), (Watched, 420, NOW)]].concat(), 0);
    page.ended.iter_mut().for_each(|entry| entry.booked = true);

    let all = history(&[&of_page(of_three_nodes(page))]).with_browser(&[own((Down, 10, 20), "")]).incidents;
    let impacts: Vec<_> = all.iter().filter(|one| one.kind == Down).map(|one| one.impact).collect();
    assert_eq!(impacts, [Impact::PartlyWatched, Impact::Unsaid, Impact::Continued, Impact::NoStopSeen]);
}

/// Regression test: a cut, a lost gateway and an unstable node each had "bookings continued" over 42 s without a booking.
#[test]
fn bookings_have_not_continued_in_any_incident_during_which_any_gateway_has_doubted_them() {
    for (doubt, impact) in [((Doubt, 150, 190), Impact::Continued), ((Doubt, 230, 270), Impact::Unsaid)] {
        let mut page = page(&[(Down, 200, 300), (Watched, 100, NOW)], 0);
        page.ended.iter_mut().for_each(|entry| entry.booked = true);
        let all = history(&[&of_page(of_three_nodes(page)), &gateway(&[doubt])]).with_browser(&[]).incidents;
        assert_eq!(Vec::from_iter(all.iter().map(|one| (one.kind, one.impact))), [(Down, impact)]);
    }
}

/// A node dies twice, and seats are booked both times. In the second outage the gateway restarts, and then refuses all pages.
#[test]
fn a_doubt_in_the_record_that_an_earlier_build_wrote_still_holds() {
    let json = std::fs::read("../../tests/fixtures/record/95e7957/status.json").unwrap();
    let page: Page = serde_json::from_slice(&json).unwrap();
    let now = page.ended.last().and_then(|entry| entry.ended).unwrap() / 1_000 + 30;
    let mut replica = Replica::default();
    load(&mut replica, page, now, 0);

    let history = history(&[&replica]).with_browser(&[]);
    let outages = history.incidents.iter().filter(|one| one.kind == Down);
    let listed = outages.map(|one| (one.lasted_ms(0) / 1_000, history.doubts.overlaps(one.span()), one.impact));
    assert_eq!(Vec::from_iter(listed), [(65, true, Impact::PartlyWatched), (23, false, Impact::Continued)]);
}

/// Regression test: the gateways restarted in an outage and then refused everybody, and "bookings continued".
#[test]
fn an_entry_that_an_earlier_version_has_marked_as_doubted_counts_as_a_doubt() {
    let record = |facts: &[Fact], doubted_from: u64| {
        let mut page = page(facts, 0);
        for entry in page.ended.iter_mut().filter(|entry| entry.kind == Down) {
            entry.doubted = entry.began >= doubted_from * 1_000;
            entry.booked = !entry.doubted;
        }
        of_page(of_three_nodes(page))
    };
    let impact = |replicas: &[&Replica]| {
        history(replicas).with_browser(&[]).incidents.iter().find(|one| one.kind == Down).map(|one| one.impact)
    };
    let whole = [(Down, 200, 300), (Watched, 100, NOW)];
    let restarted = [(Watched, 100, 250), (Down, 200, 250), (Down, 250, 300), (Watched, 250, NOW)];
    assert_eq!(impact(&[&record(&restarted, NOW)]), Some(Impact::Continued));
    assert_eq!(impact(&[&record(&restarted, 250)]), Some(Impact::Unsaid));
    assert_eq!(impact(&[&record(&whole, NOW), &record(&whole, 200)]), Some(Impact::Unsaid));
}

#[test]
fn a_cut_whose_end_was_hidden_is_partly_not_watched_only_if_there_was_a_gap() {
    let cut = Incident { end: Some(End::Unseen), ..own((LinkCut, 10, 50), "") };
    let impact = |all: &[Incident]| History::default().with_browser(all).incidents.last().map(|cut| cut.impact);
    assert_eq!(impact(std::slice::from_ref(&cut)), Some(Impact::NoStopSeen));
    assert_eq!(impact(&[own((Unwatched, 20, 40), ""), cut]), Some(Impact::PartlyWatched));
}

#[test]
fn nodes_that_share_an_incident_in_the_browser_are_not_listed_again_beside_those_of_the_gateways() {
    let joined = Incident { subject: words("a b"), ended: None, ..own((Down, 100, NOW), "") };
    let all = history(&[&gateway(&[(Watched, 1, NOW), (Down, 100, NOW)])]).with_browser(&[joined]).incidents;
    assert_eq!(all.iter().map(fact).collect::<Vec<_>>(), [(Down, 100, NOW)]);
}

#[test]
fn an_incident_of_the_gateways_gets_the_requests_of_the_browser_and_who_began_it_but_only_one_note() {
    let seen = |began, note, moved, longest_ms| Incident {
        requests: Requests { moved, failed: 1, longest_ms: Some(longest_ms) },
        ..own((Maintenance, began, began + 5), note)
    };
    let first = Incident { by: Some("Ada".into()), reason: Some("disk".into()), ..seen(100, "one", 2, 900) };
    let shared = history(&[&gateway(&[(Watched, 1, NOW), (Maintenance, 100, 200)])]);

    let all = shared.with_browser(&[first, seen(120, "", 3, 400), seen(140, "other", 9, 9)]).incidents;
    assert_eq!(all.iter().map(|one| &*one.note).collect::<Vec<_>>(), ["other", "one"]);
    assert_eq!(all[1].requests, Requests { moved: 5, failed: 2, longest_ms: Some(900) });
    assert_eq!((all[1].by.as_deref(), all[1].reason.as_deref()), (Some("Ada"), Some("disk")));
}

#[test]
fn the_browser_has_seen_the_same_incident_only_of_the_same_kind_and_node_within_three_seconds() {
    let shared = history(&[&gateway(&[(Watched, 1, NOW), (Slow, 100, 200)])]);
    let cases = [
        (own((Slow, 90, 97), ""), 1),
        (own((Slow, 90, 96), ""), 2),
        (own((Slow, 203, 210), ""), 1),
        (own((Slow, 204, 210), ""), 2),
        (own((Unreachable, 100, 200), ""), 2),
        (Incident { subject: words("a"), ..own((Slow, 100, 200), "") }, 2),
    ];

    for (seen, count) in cases {
        assert_eq!(shared.with_browser(std::slice::from_ref(&seen)).incidents.len(), count, "{seen:?}");
    }
}

#[test]
fn gateways_refute_only_what_is_over_is_the_same_for_everybody_and_concerns_a_node_that_they_have_watched() {
    let shared = history(&[&gateway(&[(Watched, 1, NOW)])]);
    let stays = |seen| !shared.with_browser(&[seen]).incidents.is_empty();

    for kind in [Gateway, Unreachable, Slow, Misconfigured, FailingCalls, Maintenance] {
        assert!(stays(own((kind, 100, 200), "")), "{kind:?}");
    }
    for kind in [Stopped, Down, CutOff, Lagging, Unstable, LinkCut] {
        assert!(!stays(own((kind, 100, 200), "")), "{kind:?}");
    }
    assert!(stays(Incident { ended: None, ..own((Down, 100, 200), "") }));
    assert!(stays(Incident { subject: words("a"), ..own((Down, 100, 200), "") }));
}

#[test]
fn what_the_browser_has_seen_before_the_record_began_extends_the_incident_that_the_record_begins_with() {
    for (record_began, began) in [(100, 50), (90, 100)] {
        let shared = history(&[&gateway(&[(Watched, record_began, NOW), (Down, 100, 200)])]);
        assert_eq!(fact(&shared.with_browser(&[own((Down, 50, 200), "")]).incidents[0]), (Down, began, 200));
    }
}

#[test]
fn an_incident_over_a_time_without_a_network_was_partly_watched_and_is_seen_again_from_its_end() {
    let lasting = |began| Incident { ended: None, ..own((Down, began, NOW), "") };
    let all = History::default().with_browser(&[lasting(10), own((Network, 20, 30), ""), lasting(40)]).incidents;

    let found: Vec<_> = all.iter().map(|one| (one.found_at, one.impact)).collect();
    assert_eq!(found, [(None, Impact::Unsaid), (None, Impact::Unsaid), (Some(30_000), Impact::PartlyWatched)]);
}

#[test]
fn the_beginning_of_what_a_gateway_finds_at_its_start_is_unseen_unless_the_browser_has_seen_it() {
    let shared = history(&[&gateway(&[(Watched, 100, NOW), (Down, 100, 120), (Slow, 130, 140)])]);
    let unseen = |history: &History| -> Vec<Fact> {
        history.incidents.iter().filter(|one| one.is_beginning_unseen).map(fact).collect()
    };

    assert_eq!(unseen(&shared), [(Down, 100, 120)]);
    assert_eq!(unseen(&shared.with_browser(&[own((Down, 90, 120), "")])), []);
}

#[test]
fn a_gateway_does_not_vouch_for_bookings_before_its_record_began() {
    let mut record = page(&[(Watched, 100, NOW), (Down, 100, 150)], 0);
    record.ended[0].booked = true;
    let shared = history(&[&of_page(of_three_nodes(record))]);

    for (began, impact) in [(100, Impact::Continued), (50, Impact::PartlyWatched)] {
        assert_eq!(shared.with_browser(&[own((Down, began, 150), "")]).incidents[0].impact, impact);
    }
}

#[test]
fn gateways_that_have_lost_each_other_do_not_refute_a_partition() {
    let shared = history(&[&gateway(&[(Watched, 1, NOW), (Gateway, 100, 150)])]);
    let all = shared.with_browser(&[own((CutOff, 105, 150), ""), own((CutOff, 300, 350), "")]);
    assert_eq!(Vec::from_iter(all.incidents.iter().map(fact)), [(CutOff, 105, 150), (Gateway, 100, 150)]);
}

/// Regression test: a cut of 56 s was listed as 28 s, which the gateways had seen after a part of the network was repaired.
#[test]
fn a_partition_begins_when_the_browser_has_seen_it_begin_if_the_gateways_may_have_been_parted_too() {
    for (meanwhile, began) in [(Gateway, 105), (Stopped, 105), (Slow, 130)] {
        let shared = history(&[&gateway(&[(Watched, 1, NOW), (meanwhile, 100, 130), (CutOff, 130, 160)])]);
        let all = shared.with_browser(&[own((CutOff, 105, 160), "")]).incidents;
        assert_eq!(Vec::from_iter(all.iter().filter(|one| one.kind == CutOff).map(fact)), [(CutOff, began, 160)]);
    }
}

/// Regression test: "bookings continued" over a time in which no traveller could load the seats.
#[test]
fn nothing_is_said_of_bookings_for_a_time_in_which_every_node_was_away_or_failed_requests() {
    let cases = [
        ((FailingCalls, 110, 130), Impact::Unsaid),
        ((Down, 90, 130), Impact::Unsaid),
        ((Maintenance, 110, 130), Impact::Unsaid),
        ((FailingCalls, 210, 230), Impact::Continued),
        ((Slow, 110, 130), Impact::Continued),
    ];
    for (of_other_node, impact) in cases {
        let mut record = page(&[(FailingCalls, 100, 200), of_other_node, (Watched, 1, NOW)], 0);
        record.ended[0].booked = true;
        record.ended[1].nodes = vec![2];
        record.open[0].nodes = vec![1, 2];

        let all = history(&[&of_page(record)]).with_browser(&[]).incidents;
        assert_eq!(all.iter().find(|one| one.began == 100_000).map(|one| one.impact), Some(impact));
    }
}

/// Regression test: an election of 3.6 s was alerted, and then vanished from the list.
#[test]
fn a_short_stop_stays_if_the_gateways_have_seen_a_node_fail_at_its_beginning() {
    let shared = history(&[&gateway(&[(Watched, 1, NOW), (Down, 100, 200)])]);
    let stays = |began, ended| shared.with_browser(&[own((Stopped, began, ended), "")]).incidents.len() == 2;

    assert_eq!([stays(101, 105), stays(101, 110), stays(150, 154)], [true, false, false]);
}

#[test]
fn the_browser_adds_the_beginning_that_it_has_seen_in_a_gap_of_the_gateways() {
    let shared = history(&[&gateway(&[(Watched, 1, 40), (Watched, 100, NOW), (Down, 100, 200)])]);
    let down = shared.with_browser(&[own((Down, 50, 200), "")]).incidents.remove(0);

    assert_eq!((fact(&down), down.is_beginning_unseen, down.impact), ((Down, 50, 200), false, Impact::PartlyWatched));
}

/// Regression test: the stop was "without nodes 1 and 2" beside a row that called node 1 healthy.
#[test]
fn a_stop_names_a_node_that_has_returned_only_when_it_is_over() {
    for (absence, stopped_until, named) in
        [((100, 200), NOW, ""), ((100, NOW), NOW, "b"), ((100, 200), 300, "b"), ((10, 20), NOW, "b")]
    {
        let seen = [(Watched, 1, NOW), (Down, absence.0, absence.1), (Stopped, 100, stopped_until)];
        let all = history(&[&gateway(&seen)]).with_browser(&[]).incidents;
        assert_eq!(all.iter().find(|one| one.kind == Stopped).unwrap().subject, words(named), "{seen:?}");
    }
}

/// Regression test: "Everything is working" stood above "/node/2 fails bookings".
#[test]
fn a_problem_of_a_node_that_the_list_of_the_browser_lacks_counts_while_its_record_is_recent() {
    let troubled = |record: &Replica, listed: &str, second: u64| {
        history(&[record]).troubled_beside(&monitor::Status::default(), &words(listed), &words("a b c"), second * 1_000)
    };
    let with = |fact| gateway(&[(Watched, 1, NOW), fact]);

    let mut failing = with((FailingCalls, 100, NOW));
    assert_eq!(["a c", "a b", "x y"].map(|listed| troubled(&failing, listed, NOW)), [words("b"), vec![], vec![]]);
    for harmless in [(FailingCalls, 100, 200), (Maintenance, 100, NOW), (Stopped, 100, NOW)] {
        assert_eq!(troubled(&with(harmless), "a c", NOW), [""; 0], "{harmless:?}");
    }

    failing.lose();
    assert_eq!([NOW + 11, NOW + 12].map(|second| troubled(&failing, "a c", second)), [words("b"), vec![]]);
}

#[test]
fn a_page_is_told_how_the_nodes_of_the_gateways_compare_with_its_own() {
    let history = history(&[&of_page(of_three_nodes(page(&[(Watched, 1, NOW)], 0)))]);
    let scope = |listed: &str| match history.observations(&words(listed), None, NOW * 1_000, Timestamp::ZERO).pop() {
        Some(Observation::Recorded(Some(recorded))) => Some(recorded.scope),
        _ => None,
    };
    assert_eq!(["a", "a b c", "x"].map(scope), [Scope::Wider, Scope::Same, Scope::Other].map(Some));
}

/// Regression test: "Bookings stopped, ongoing" stood beside "Last booking: 1 s ago" in a browser with too short a timeout.
#[test]
fn an_open_stop_of_the_browser_is_not_listed_while_a_gateway_reaches_the_nodes_that_it_misses() {
    let stop = Incident::new(Stopped, words("a b"), 900_000);
    let is_listed = |facts: &[Fact]| {
        let history = history(&[&of_page(of_three_nodes(page(facts, 0)))]);
        history.with_browser(std::slice::from_ref(&stop)).open().any(|one| one.kind == Stopped)
    };
    assert!(!is_listed(&[(Watched, 1, NOW)]));
    assert!(is_listed(&[(Watched, NOW - 5, NOW)]), "its checks may have yet to show that");
    for absence in [Down, Maintenance] {
        assert!(is_listed(&[(Watched, 1, NOW), (absence, 900, NOW)]), "{absence:?}");
    }
}

/// Regression test: a node that was still dead had been down for "at most 28 s", and was "healthy at the next visit".
#[test]
fn a_node_that_is_out_of_service_at_the_next_visit_was_down_for_at_least_the_time_that_was_watched() {
    let down = Incident { end: Some(End::Unseen), ..own((Down, 100, 500), "") };
    let all = [down, own((Unwatched, 120, 500), ""), own((Maintenance, 500, 600), "")];
    let seen_for = |own| History::default().with_browser(own).incidents.last().unwrap().seen_for_ms;
    assert_eq!([seen_for(&all), seen_for(&all[..2])], [Some(20_000), None]);
}

#[test]
fn a_node_ceases_to_be_unreachable_when_the_browser_or_a_gateway_finds_it_down() {
    let open = |fact| Incident { ended: None, ..own(fact, "") };
    for (shared, seen) in [((Unreachable, 100, NOW), (Down, 120, NOW)), ((Down, 120, NOW), (Unreachable, 100, NOW))] {
        let all = history(&[&gateway(&[(Watched, 1, NOW), shared])]).with_browser(&[open(seen)]).incidents;
        assert_eq!(all.iter().map(fact).collect::<Vec<_>>(), [(Down, 120, NOW), (Unreachable, 100, 120)]);
    }
}

/// Regression test: when two nodes died, a stop was listed from the time at which the browser had lost its way to all.
#[test]
fn a_stop_of_the_browser_is_not_listed_while_others_book_although_the_gateways_miss_one_of_its_nodes() {
    let shared = history(&[&gateway(&[(Watched, 1, NOW), (Down, 120, NOW)])]);
    for is_refuted in [false, true] {
        let stop = Incident { subject: words("a b c"), ended: None, is_refuted, ..own((Stopped, 100, NOW), "") };
        assert_eq!(shared.with_browser(&[stop]).open().any(|one| one.kind == Stopped), !is_refuted);
    }
}
