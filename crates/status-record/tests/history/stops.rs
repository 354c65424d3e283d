//! Bookings that stop or fail at only some of the gateways.

use monitor::{ByRead, Failing, FailsAt};
use status_record::Timeline;

use super::*;

/// Returns the record of the gateway `origin`, which has watched all the time.
pub fn record(origin: &str, entries: &[Entry], last_booking: Option<u64>) -> Replica {
    let mut page =
        Page { last_booking: last_booking.map(|at| at * 1_000), ..of_three_nodes(page(&[(Watched, 1, NOW)], 0)) };
    page.open.push(Entry { kind: Leader, ..page.open[0].clone() });
    page.open.extend(entries.iter().filter(|entry| entry.ended.is_none()).cloned());
    page.ended.extend(entries.iter().filter(|entry| entry.ended.is_some()).cloned());

    let mut replica = Replica::of_gateway(origin);
    load(&mut replica, page, NOW, 0);
    replica
}

/// Returns an entry in which so many attempts `fail` every second, and bookings succeed in some seconds.
pub fn entry((kind, began, ended): Fact, fail: u32, booked: impl IntoIterator<Item = u64>) -> Entry {
    let booked: Vec<u64> = booked.into_iter().collect();
    let (mut timeline, mut in_a_row) = (Timeline::default(), 0);
    for second in began..ended {
        in_a_row += fail;
        timeline.note_failures(began * 1_000, second * 1_000, fail);
        timeline.note_streak(in_a_row);
        if booked.contains(&second) {
            timeline.note_success(began * 1_000, second * 1_000);
            in_a_row = 0;
        }
    }

    let failed = fail * (ended - began) as u32;
    Entry { timeline: Some(timeline), ..earlier((kind, began, ended), failed, !booked.is_empty()) }
}

/// Returns an entry of an earlier version, which has no timeline.
pub fn earlier((kind, began, ended): Fact, failed: u32, booked: bool) -> Entry {
    let ended = (ended != NOW).then_some(ended * 1_000);
    Entry { kind, began: began * 1_000, ended, failed, booked, ..Entry::default() }
}

/// Makes an entry that of the outage of this gateway.
pub fn about(origin: &str, entry: Entry) -> Entry {
    Entry { gateway: Some(origin.into()), ..entry }
}

/// Returns the stops and the failing bookings that follow from the records of the travellers' gateway `a` and of another.
pub fn stops(of_a: &[Entry], of_other: &[Entry], last_booking: Option<u64>) -> Vec<Fact> {
    let all = facts(&[&record("a", of_a, None), &record("b", of_other, last_booking)]);
    all.into_iter().filter(|fact| fact.0.is_of_bookings()).collect()
}

/// Regression test: travellers reached only the gateway that reached no node, and the list said that bookings had continued.
#[test]
fn a_stop_at_one_gateway_is_listed_if_it_has_lasted_twelve_seconds_and_twenty_attempts_have_failed() {
    for (ended, fail, is_listed) in [(112, 2, true), (111, 9, false), (120, 1, true), (119, 1, false)] {
        let stop = (Stopped, 100, ended);
        assert_eq!(stops(&[entry(stop, fail, [])], &[], Some(990)) == [stop], is_listed, "{ended} {fail}");
    }
}

/// Regression test: a single booking at another gateway hid a whole stop, or all that followed it.
#[test]
fn bookings_at_another_gateway_are_cut_out_of_a_stop_whichever_of_the_two_has_noted_them() {
    let cases = [
        (103..104, vec![(104, 160)]),
        (125..126, vec![(100, 125), (126, 160)]),
        (140..160, vec![(100, 140)]),
        (100..160, vec![]),
    ];

    for (booked, expected) in cases {
        for kind in [Stopped, FailingBookings] {
            let expected: Vec<Fact> = expected.iter().map(|&(began, ended)| (kind, began, ended)).collect();
            let outage = about("a", entry((Gateway, 100, 160), 0, booked.clone()));
            assert_eq!(stops(&[entry((kind, 100, 160), 5, booked.clone())], &[], None), expected);
            assert_eq!(stops(&[entry((kind, 100, 160), 5, [])], &[outage], None), expected);
        }
    }
}

#[test]
fn the_attempts_in_a_part_of_a_stop_are_known_only_if_its_gateway_has_heard_of_the_booking_that_ends_it() {
    let outage = about("a", entry((Gateway, 100, 160), 0, [130]));
    for (heard, expected) in [(Some(130), [Some(155), Some(145)]), (None, [None; 2])] {
        let blind = record("a", &[entry((Stopped, 100, 160), 5, heard)], None);
        let incidents = history(&[&blind, &record("b", std::slice::from_ref(&outage), None)]).incidents;
        assert_eq!([0, 1].map(|place| incidents[place].lost_attempts()), expected);
    }
}

/// Regression test: "none has succeeded for 28 s" stood above "Last booking: 2 s ago".
#[test]
fn a_gateway_that_nobody_knows_to_be_unheard_may_have_taken_bookings_until_its_last_one() {
    let deaf = record("a", &[entry((FailingBookings, 900, NOW), 1, [])], None);
    let with_booking_at = |second: u64, ahead: u64| {
        let mut other = Replica::default();
        let last_booking = Some((second + ahead) * 1_000);
        load(&mut other, Page { last_booking, ..page(&[(Watched, 1, NOW)], ahead) }, NOW, ahead);
        facts(&[&deaf, &other, &gateway(&[(Watched, 1, NOW)])])
    };

    for ahead in [0, 300] {
        assert_eq!(with_booking_at(990, ahead), []);
        assert_eq!(with_booking_at(950, ahead), [(FailingBookings, 950, NOW)]);
        assert_eq!(with_booking_at(902, ahead), [(FailingBookings, 900, NOW)]);
    }
}

#[test]
fn a_stop_is_not_listed_for_a_time_of_which_the_record_of_another_gateway_has_yet_to_be_loaded() {
    let mut late = Replica::of_gateway("b");
    let sound = page(&[(Watched, 1, NOW), (Leader, 1, NOW)], 0);
    let open = [sound.open, vec![about("a", entry((Gateway, 900, NOW), 0, 900..985))]].concat();
    load(&mut late, Page { open, ..Page::default() }, 985, 0);

    assert_eq!(facts(&[&record("a", &[entry((Stopped, 900, NOW), 5, [])], None), &late]), [(Gateway, 900, NOW)]);
}

/// Regression test: a stop that had never been was listed once the gateway that knew better had died.
#[test]
fn what_a_gateway_has_heard_refuted_is_not_listed_even_without_the_record_of_the_other() {
    let blind = |stop: Fact, booked| {
        let mut page = page(&[(Watched, 1, NOW), (Down, 100, 200), stop], 0);
        page.ended[0] = Entry { refuted: true, booked, ..page.ended[0].clone() };
        of_page(page)
    };
    let (same, shorter) = ((Stopped, 101, 199), (Stopped, 150, 199));

    assert_eq!(facts(&[&blind(same, true)]), []);
    assert_eq!(facts(&[&blind(same, false)]), [same], "nobody has booked");
    assert_eq!(facts(&[&blind(shorter, true)]), [shorter], "it had another cause");
    assert_eq!(facts(&[&blind(same, true), &gateway(&[(Watched, 1, NOW), shorter])]), [shorter]);
}

#[test]
fn a_stop_that_begins_with_the_loss_of_a_leader_that_another_gateway_reaches_needs_no_booking_to_be_refuted() {
    let listed = |stop: Fact, missing: &[usize]| {
        let mut page = page(&[(Watched, 1, NOW), (Unreachable, 100, 200), stop], 0);
        (page.ended[0].refuted, page.ended[1].nodes) = (true, missing.to_vec());
        facts(&[&of_page(page)])
    };
    let (first, later) = ((Stopped, 101, 150), (Stopped, 150, 199));

    assert_eq!(listed(first, &[1]), []);
    assert_eq!(listed(first, &[1, 2]), [first], "the majority may be lost");
    assert_eq!(listed(later, &[1]), [later], "it had another cause");
}

/// Regression test: one outage of 40 s was listed as failing and as stopped.
#[test]
fn failing_bookings_that_begin_and_end_with_a_stop_are_not_listed_beside_it() {
    for (began, ended, is_listed) in [(99, 141, false), (101, 105, false), (80, 141, true), (101, 170, true)] {
        let only = gateway(&[(Watched, 1, NOW), (Stopped, 100, 140), (FailingBookings, began, ended)]);
        assert_eq!(facts(&[&only]).len(), 1 + usize::from(is_listed), "from {began} to {ended}");
    }
}

/// Regression test: a spare gateway was off, and the bookings before and after a stop hid it.
#[test]
fn a_stop_is_not_refuted_by_the_bookings_during_the_outage_of_a_third_gateway() {
    let of_spare = about("c", earlier((Gateway, 50, 300), 0, true));
    assert_eq!(stops(&[entry((Stopped, 100, 150), 2, [])], &[of_spare], None), [(Stopped, 100, 150)]);
}

/// Regression test: one booking in the first seconds hid that none succeeded for a minute after it.
#[test]
fn a_stop_that_has_turned_travellers_away_is_not_refuted_by_the_loss_of_the_nodes_that_began_with_it() {
    let loss = Entry { nodes: vec![1], refuted: true, ..earlier((Down, 100, 155), 0, true) };
    let listed = |stop, booked_after_ms| stops(&[Entry { booked_after_ms, ..loss.clone() }, stop], &[], None);
    let without_timeline = || earlier((Stopped, 104, 155), 500, false);

    assert_eq!(listed(entry((Stopped, 100, 155), 9, [103]), None), [(Stopped, 104, 155)]);
    assert_eq!(listed(without_timeline(), Some(3_000)), [(Stopped, 104, 155)]);
    assert_eq!(listed(without_timeline(), None), [], "the oldest versions note no bookings in a stop");
}

#[test]
fn the_stop_of_an_earlier_version_is_refuted_from_the_first_booking_in_the_outage_of_its_gateway() {
    let cases = [(false, None, Some(155)), (true, None, None), (true, Some(30_000), Some(130))];
    for (booked, booked_after_ms, until) in cases {
        let outage = about("a", Entry { booked_after_ms, ..earlier((Gateway, 100, 172), 0, booked) });
        let expected = Vec::from_iter(until.map(|until| (Stopped, 100, until)));
        assert_eq!(stops(&[earlier((Stopped, 100, 155), 161, false)], &[outage], None), expected);
    }
}

/// Regression test: "Checking the nodes" stood above "Bookings stopped, ongoing", and there was no alert.
#[test]
fn bookings_are_failing_for_a_page_while_they_have_stopped_only_at_the_gateway_of_the_travellers() {
    let failed_attempts = |of_other: &[Fact]| {
        let mut blind = page(&[(Stopped, 900, NOW), (Watched, 1, NOW)], 0);
        blind.open[0].failed = 20;
        let history = history(&[&of_page(blind), &gateway(&[of_other, &[(Watched, 1, NOW)]].concat())]);

        let of_page = Incident::new(FailingBookings, Vec::new(), 900_000);
        let listed = history.with_browser(&[of_page]).open().count();
        assert_eq!(listed == 1, of_other.is_empty(), "the page does not list it a second time");

        let observations = history.observations(&words("a b c"), None, NOW * 1_000, Timestamp::from_millis(500_000));
        let Observation::Bookings(experience) = &observations[0] else { panic!("{observations:?}") };
        experience.failures.map(|failures| failures.attempts)
    };

    assert_eq!(failed_attempts(&[]), Some(20));
    assert_eq!(failed_attempts(&[(Stopped, 900, NOW)]), None);
    assert_eq!(failed_attempts(&[(Stopped, 900, 997)]), None, "one gateway is the first to see the end");
}

#[test]
fn a_stop_that_an_earlier_version_has_begun_anew_is_refuted_by_the_booking_before_it_only_if_it_has_lost_the_others() {
    let parts = [earlier((Stopped, 100, 130), 5, true), earlier((Stopped, 130, 170), 20, false)];
    let outage = [about("a", earlier((Gateway, 104, 170), 0, true))];
    let of_other = about("b", earlier((Gateway, 135, 170), 0, false));

    assert_eq!(stops(&parts, &outage, None), [(Stopped, 130, 170)]);
    assert_eq!(stops(&[&parts[..], &[of_other]].concat(), &outage, None), []);
}

#[test]
fn the_stop_of_a_gateway_that_has_heard_of_bookings_meanwhile_is_refuted_however_many_attempts_have_failed() {
    let mut blind = page(&[(Stopped, 100, 130), (Watched, 1, NOW)], 0);
    blind.ended[0] = Entry { failed: 500, booked: true, ..blind.ended[0].clone() };
    assert_eq!(facts(&[&of_page(blind), &gateway(&[(Watched, 1, NOW)])]), []);
}

#[test]
fn the_attempts_of_a_stop_are_not_known_if_they_have_failed_at_a_gateway_that_was_blind_before() {
    let blind = gateway(&[(Watched, 1, NOW), (Stopped, 100, 300)]);
    let restarted = gateway(&[(Watched, 1, 200), (Watched, 250, NOW)]);
    let stop = history(&[&blind, &restarted]).incidents.remove(0);

    assert_eq!((fact(&stop), stop.lost_attempts()), ((Stopped, 200, 250), None));
}

#[test]
fn the_stop_of_a_gateway_that_has_restarted_without_a_network_is_refuted_by_the_bookings_during_its_outage() {
    let outage = about("a", entry((Gateway, 100, 230), 0, 100..230));
    assert_eq!(stops(&[entry((Stopped, 200, 230), 20, [])], &[outage], None), []);
}

/// The second of two gateways has lost its way to the nodes. In one story the travellers are moved to the first after 40 s, and in
/// another a single one books there after 3 s. The build of the last has timelines, but none of reads.
#[test]
fn the_stops_in_records_that_earlier_builds_wrote_are_listed_as_they_were() {
    let stories = [
        ("f81d667/moved", (40, Some(480))),
        ("f81d667/last-booking", (51, Some(612))),
        ("dfc34a7/blind", (53, Some(660))),
    ];
    for (story, expected) in stories {
        let pages = [0, 1].map(|gateway| {
            let json = std::fs::read(format!("../../tests/fixtures/record/{story}-{gateway}.json")).unwrap();
            serde_json::from_slice::<Page>(&json).unwrap()
        });
        let origins = ["first".to_owned(), pages[0].ended[0].gateway.clone().unwrap()];
        let replicas = [0, 1].map(|gateway| {
            let (mut replica, page) = (Replica::of_gateway(&origins[gateway]), pages[gateway].clone());
            let now = page.last_booking_anywhere.unwrap() / 1_000;
            load(&mut replica, page, now, 0);
            replica
        });

        let incidents = history(&replicas.each_ref()).incidents;
        let stops = incidents.iter().filter(|one| one.kind == Stopped);
        assert_eq!(Vec::from_iter(stops.map(|stop| (stop.lasted_ms(0) / 1_000, stop.lost_attempts()))), [expected]);
    }
}

#[test]
fn failing_bookings_are_not_refuted_by_an_outage_without_a_timeline_nor_by_one_that_their_own_gateway_has_recorded() {
    let failing = entry((FailingBookings, 400, 500), 1, []);
    let (of_earlier, coarse) = (earlier((Gateway, 100, NOW), 0, true), entry((Gateway, 100, NOW), 0, 100..NOW));

    let listed = stops(&[failing, about("a", coarse)], &[about("a", of_earlier)], None);
    assert_eq!(listed, [(FailingBookings, 400, 500)]);
}

#[test]
fn a_stop_of_all_gateways_does_not_go_on_at_one_that_stays_blind_and_that_nobody_uses_any_more() {
    let blind = Entry { ended: None, ..entry((Stopped, 100, 160), 5, []) };
    assert_eq!(stops(&[blind], &[entry((Stopped, 100, 160), 0, [])], None), [(Stopped, 100, 160)]);
}

#[test]
fn a_stop_at_one_gateway_is_not_listed_until_the_record_of_the_other_is_loaded_as_far_back() {
    let mut other = Replica::of_gateway("b");
    load(&mut other, Page { has_earlier: true, ..page(&[(Watched, 1, NOW), (CutOff, 500, 510)], 0) }, NOW, 0);
    assert_eq!(facts(&[&record("a", &[entry((Stopped, 100, 160), 5, [])], None), &other]), [(CutOff, 500, 510)]);
}

#[test]
fn the_attempts_that_were_repeated_elsewhere_in_the_first_seconds_of_a_stop_are_not_counted_for_the_rest() {
    let blind = record("a", &[entry((Stopped, 100, 140), 2, 100..110)], None);
    assert_eq!(history(&[&blind, &record("b", &[], None)]).incidents[0].lost_attempts(), Some(60));
}

/// Regression test: "Bookings are failing, ongoing" was listed for a second beside the all-clear.
#[test]
fn a_page_does_not_list_its_own_name_for_a_stop_at_one_gateway_in_the_moment_after_its_end() {
    let shared = history(&[&record("a", &[entry((Stopped, 900, 999), 5, [])], None), &record("b", &[], None)]);
    assert_eq!(shared.with_browser(&[Incident::new(FailingBookings, Vec::new(), 900_000)]).open().count(), 0);
}

#[test]
fn of_failing_bookings_and_a_stop_at_one_gateway_the_later_is_the_cause_and_the_earlier_the_beginning() {
    for (first, later) in [(Stopped, FailingBookings), (FailingBookings, Stopped)] {
        let entries = [entry((first, 900, NOW), 2, []), entry((later, 950, NOW), 2, [])];
        let shared = history(&[&record("a", &entries, None), &record("b", &[], None)]);

        let observations = shared.observations(&words("a b c"), None, NOW * 1_000, Timestamp::from_millis(500_000));
        let Observation::Bookings(experience) = &observations[0] else { panic!("{observations:?}") };
        let failures =
            experience.failures.map(|failures| (failures.since.as_millis(), failures.at == FailsAt::Gateway));
        assert_eq!(failures, Some((400_000, later == Stopped)));
    }
}

/// Returns an entry whose timeline is that of reads, in which nobody has tried to book.
fn of_reads(entry: Entry) -> Entry {
    let reads = entry.timeline.map(|timeline| ByRead::from_fn(|_| timeline.clone()));
    Entry { reads, timeline: Some(Timeline::default()), failed: 0, booked: false, ..entry }
}

#[test]
fn a_stop_in_which_only_reads_fail_is_listed_unless_another_gateway_serves_some_or_is_too_old_to_say() {
    let stop = [of_reads(entry((Stopped, 100, 160), 5, []))];
    let outage = |served: std::ops::Range<u64>| of_reads(entry((Gateway, 100, 160), 0, served));
    let cases = [
        (outage(0..0), vec![(Stopped, 100, 160)]),
        (outage(130..160), vec![(Stopped, 100, 130)]),
        (entry((Gateway, 100, 160), 0, []), vec![]),
    ];

    for (outage, expected) in cases {
        assert_eq!(stops(&stop, &[about("a", outage)], None), expected);
    }
}

#[test]
fn seats_that_fail_lose_only_the_moment_in_which_another_gateway_has_served_them_unheard() {
    let failing = Entry { cause: Some("seats".into()), ..of_reads(entry((FailingBookings, 100, 400), 5, [])) };
    let outage = about("a", of_reads(entry((Gateway, 200, 210), 0, 200..210)));
    assert_eq!(stops(&[failing], &[outage], None), [(FailingBookings, 100, 200), (FailingBookings, 210, 400)]);
}

#[test]
fn failing_reads_count_as_a_whole_although_they_are_served_in_the_seconds_until_the_next_step_fails() {
    let failing = |read: &str, fact, served: std::ops::Range<u64>| Entry {
        cause: Some(read.into()),
        ..of_reads(entry(fact, 0, served))
    };
    let both = [
        failing("departures", (FailingBookings, 100, 125), 120..125),
        failing("seats", (FailingBookings, 125, 140), 0..0),
    ];
    assert_eq!(stops(&both, &[], None), [(FailingBookings, 100, 140)]);
}

/// Regression test: a restart had cured the gateway for 22 s, and the two stops were listed as one.
#[test]
fn two_stops_of_a_gateway_are_joined_only_if_it_did_not_run_in_between() {
    let outage = [about("a", of_reads(entry((Gateway, 100, 170), 0, [])))];
    for (started, expected) in [(150, vec![(Stopped, 100, 170)]), (126, vec![(Stopped, 100, 125), (Stopped, 150, 170)])]
    {
        let mut page = page(&[(Watched, 1, 125), (Watched, started, NOW)], 0);
        page.ended.extend([entry((Stopped, 100, 125), 5, []), entry((Stopped, 150, 170), 5, [])]);
        let mut own = Replica::of_gateway("a");
        load(&mut own, page, NOW, 0);

        let all = facts(&[&own, &record("b", &outage, None)]);
        assert_eq!(Vec::from_iter(all.into_iter().filter(|fact| fact.0 == Stopped)), expected);
    }
}

/// Regression test: all nodes were listed as down for a second.
#[test]
fn the_quick_restart_of_the_only_gateway_that_reaches_the_nodes_is_no_outage_of_theirs() {
    let blind = gateway(&[(Watched, 1, NOW), (Down, 100, 300)]);
    for (started, expected) in [(206, vec![]), (207, vec![(Down, 200, 207)])] {
        assert_eq!(facts(&[&blind, &gateway(&[(Watched, 1, 200), (Watched, started, NOW)])]), expected);
    }
}

#[test]
fn an_outage_within_the_restart_of_another_gateway_is_listed() {
    let restarted = gateway(&[(Watched, 1, 200), (Watched, 205, NOW)]);
    assert_eq!(facts(&[&gateway(&[(Watched, 1, NOW), (Down, 201, 204)]), &restarted]), [(Down, 201, 204)]);
}

/// Regression test: the restart of the gateway that reached the nodes had all of them listed as down for 12 s, with an alert.
#[test]
fn what_a_gateway_has_refuted_stays_refuted_until_it_has_had_the_time_to_look_again() {
    let blind = gateway(&[(Watched, 1, NOW), (Down, 100, NOW), (Stopped, 100, NOW)]);
    let restarts = [(Watched, 1, 980), (Watched, 981, 988), (Watched, 990, NOW)];
    assert_eq!(facts(&[&blind, &gateway(&restarts)]), []);

    let has_found_death = gateway(&[&restarts[..], &[(Down, 990, NOW)]].concat());
    assert_eq!(facts(&[&blind, &has_found_death]), [(Down, 980, NOW)]);
}

#[test]
fn what_a_lost_gateway_has_refuted_stays_refuted_for_the_time_of_a_restart() {
    let blind = gateway(&[(Watched, 1, NOW), (Down, 100, NOW)]);
    for (heard, expected) in [(994, vec![]), (993, vec![(Down, 993, NOW)])] {
        let mut lost = Replica::default();
        load(&mut lost, page(&[(Watched, 1, NOW)], 0), heard, 0);
        lost.lose();
        assert_eq!(facts(&[&blind, &lost]), expected);
    }
}

#[test]
fn a_gateway_that_keeps_crashing_does_not_hide_an_outage_that_it_has_merely_had_no_time_to_find() {
    let crashing = gateway(&[(Watched, 1, 885), (Watched, 888, 892), (Watched, 895, NOW)]);
    assert_eq!(facts(&[&gateway(&[(Watched, 1, NOW), (Down, 881, 897)]), &crashing]), [(Down, 885, 895)]);
}

#[test]
fn an_entry_stays_refuted_while_the_blind_gateway_and_the_other_restart_in_turn() {
    let blind = gateway(&[(Watched, 1, 984), (Down, 100, 984), (Watched, 986, NOW), (Down, 986, NOW)]);
    assert_eq!(facts(&[&blind, &gateway(&[(Watched, 1, 990), (Watched, 992, NOW)])]), []);
}

/// Regression test: the first of two parted gateways had found the other again, and was listed as out of order from 3 s in the future.
#[test]
fn nothing_is_listed_that_would_begin_only_when_its_refutation_has_ended() {
    let ended = about("b", earlier((Gateway, 900, 998), 0, false));
    let open = about("a", earlier((Gateway, 900, NOW), 0, false));
    assert_eq!(facts(&[&record("a", &[ended], None), &record("b", &[open], None)]), []);
}

/// Regression test: a spare gateway heard only a limiter, and a partition of the nodes was listed as a stop at the other gateway.
#[test]
fn a_stop_in_which_all_nodes_answer_is_refuted_only_by_a_gateway_that_sees_a_leader() {
    let own = record("a", &[entry((Stopped, 100, 160), 0, [])], None);
    for (led_until, expected) in [(90, vec![(Stopped, 100, 160)]), (NOW, vec![])] {
        assert_eq!(facts(&[&own, &gateway(&[(Watched, 1, NOW), (Leader, 1, led_until)])]), expected);
    }
}

/// Regression test: the gateway of the travellers had lost its record, and the spare's said that no attempt had failed.
#[test]
fn no_attempt_is_said_to_have_failed_only_if_every_gateway_has_a_record_of_that_time_or_was_missed() {
    let mut wiped = Replica::of_gateway("b");
    load(&mut wiped, page(&[(Watched, 500, NOW)], 0), NOW, 0);
    let lost_attempts =
        |entries: &[Entry]| history(&[&record("a", entries, None), &wiped]).incidents[0].lost_attempts();

    let (stop, outage) = (entry((Stopped, 100, 150), 0, []), about("b", entry((Gateway, 50, 500), 0, [])));
    assert_eq!([lost_attempts(&[stop.clone(), outage]), lost_attempts(&[stop])], [Some(0), None]);
}

/// Regression test: "4 booking attempts failed", and 60 more at the gateway whose record could not be loaded.
#[test]
fn the_attempts_of_a_stop_may_be_too_few_while_a_gateway_has_no_record_of_its_time() {
    let mut wiped = Replica::of_gateway("b");
    load(&mut wiped, page(&[(Watched, 500, NOW)], 0), NOW, 0);
    let stopped = |origin, fail| record(origin, &[entry((Stopped, 100, 150), fail, [])], None);

    for (other, may_lack_attempts) in [(stopped("b", 0), false), (wiped, true)] {
        let stop = history(&[&stopped("a", 1), &other]).incidents.remove(0);
        assert_eq!((stop.lost_attempts(), stop.may_lack_attempts), (Some(50), may_lack_attempts));
    }
}

/// Regression test: all links between the nodes were cut, and the stop was listed as "without node 4", which only one gateway missed.
#[test]
fn a_stop_names_only_the_nodes_that_every_gateway_has_missed() {
    let missing = |origin, nodes| record(origin, &[Entry { nodes, ..entry((Stopped, 100, 150), 0, []) }], None);
    assert_eq!(history(&[&missing("a", vec![0, 1]), &missing("b", vec![1, 2])]).incidents[0].subject, ["b"]);
}

/// Regression test: "none has succeeded for 1 min" went on counting while people booked at a gateway without a record.
#[test]
fn a_record_that_can_no_longer_be_loaded_shows_only_for_some_seconds_that_bookings_or_nodes_fail() {
    let of_node = |kind, node| Entry { nodes: vec![node], ..entry((kind, 900, NOW), 0, []) };
    let blame = Entry { cause: Some("only-bookings".into()), ..of_node(FailingCalls, 1) };
    let entries = [entry((FailingBookings, 900, NOW), 2, []), blame, of_node(Unstable, 2)];
    let mut lost = record("a", &entries, None);
    lost.lose();

    for (later, are_failing) in [(11, true), (13, false)] {
        let observations =
            history(&[&lost]).observations(&words("a b c"), None, (NOW + later) * 1_000, Timestamp::ZERO);
        let Observation::Bookings(experience) = &observations[0] else { panic!("{observations:?}") };
        assert_eq!(experience.failures.is_some(), are_failing);
        assert_eq!(experience.failing_nodes.get(&1), are_failing.then_some(&Failing::Bookings));
        assert_eq!(
            (experience.unstable_nodes.len(), experience.once_blamed.len()),
            if are_failing { (1, 0) } else { (0, 2) }
        );
    }
}
