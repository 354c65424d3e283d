//! Records whose clocks disagree.

use super::*;

#[test]
fn one_outage_is_one_event_with_the_attempts_of_all_gateways_although_a_clock_is_wrong() {
    let seen = [(Watched, 1, NOW), (Stopped, 100, 137)];
    let all =
        [&with_clock(&seen, 300), &gateway(&[seen[0], (Stopped, 101, 137)]), &gateway(&[seen[0], (Stopped, 101, 138)])];
    assert_eq!(facts(&all), [(Stopped, 100, 137)]);
    assert_eq!(history(&all).incidents[0].failed_attempts, 15);
}

#[test]
fn a_browser_with_a_wrong_clock_has_the_times_of_the_gateway() {
    assert_eq!(facts(&[&with_clock(&[(Watched, 1, NOW), (Down, 100, 137)], 300)]), [(Down, 400, 437)]);
}

/// Regression test: the past of a gateway was moved by its present error, and then refuted what all three had seen.
#[test]
fn an_outage_stays_when_the_clock_of_one_gateway_goes_back_later() {
    let seen = [(Watched, 1, NOW), (Stopped, 100, 107)];
    let mut stepped = Replica::default();
    load(&mut stepped, page(&[(Stopped, 100, 107), (Watched, 1, 500), (Watched, 470, NOW)], 0), NOW, 0);
    stepped.take_latest(stepped.page().clone(), (NOW - 30) * 1_000, NOW * 1_000..=NOW * 1_000);

    assert_eq!(facts(&[&stepped, &gateway(&seen), &gateway(&seen)]), [(Stopped, 100, 107)]);
}

#[test]
fn what_was_recorded_by_a_disputed_clock_refutes_nothing_and_stays_with_a_caveat() {
    let mut disputed = page(&[(Down, 130, 137), (Watched, 1, 500), (Watched, 600, NOW)], 0);
    disputed.ended[1].clock = Some(Agreement::Disputed);
    let all = [&of_page(disputed), &gateway(&[(Watched, 1, NOW), (Down, 100, 107)])];

    let found: Vec<_> = history(&all).incidents.iter().map(|one| (fact(one), one.is_time_uncertain)).collect();
    assert_eq!(found, [((Down, 100, 107), false), ((Down, 130, 137), true)]);
}

#[test]
fn a_blind_gateway_with_a_wrong_clock_is_still_contradicted_about_the_present() {
    let blind = with_clock(&[(Watched, 1, NOW), (Stopped, 50, NOW)], 300);
    assert_eq!(facts(&[&blind, &gateway(&[(Watched, 1, NOW)])]), []);
}

/// Regression test: the clock of an isolated spare was 8 s ahead, and its outage was listed as everybody's once it had ended.
#[test]
fn what_a_gateway_with_a_wrong_clock_has_found_in_its_present_run_is_refuted_unless_it_has_turned_many_away() {
    for (failed, listed) in [(0, vec![]), (20, vec![(Stopped, 100, 130)])] {
        let mut record = page(&[(Watched, 1, NOW), (Stopped, 100, 130), (Down, 100, 130)], 300);
        record.ended.iter_mut().for_each(|entry| entry.failed = failed);
        let mut blind = Replica::default();
        load(&mut blind, record, NOW, 300);

        let sound = gateway(&[(Watched, 1, NOW)]);
        assert_eq!(facts(&[&blind, &sound, &sound]), listed);
    }
}

#[test]
fn what_a_clock_has_dated_in_the_future_is_not_taken_for_an_entry_of_the_run_that_reaches_that_time() {
    let mut corrected = page(&[(Down, 700, 730), (Watched, 601, 800), (Watched, 210, NOW)], 0);
    corrected.ended[1].clock = Some(Agreement::Disputed);
    assert_eq!(facts(&[&of_page(corrected), &gateway(&[(Watched, 200, NOW)])]), [(Down, 700, 730)]);
}

/// Regression test: two stops became three when the clock of a spare was corrected, and "interruptions kept recurring".
#[test]
fn the_misdated_copies_of_two_stops_are_marked_and_are_no_further_relapse() {
    let mut corrected = page(&[(Stopped, 935, 943), (Stopped, 951, 959), (Watched, 1, 965), (Watched, 991, NOW)], 0);
    corrected.ended[2].clock = Some(Agreement::Disputed);
    let all = history(&[&of_page(corrected), &gateway(&[(Watched, 1, NOW), (Stopped, 958, 966), (Stopped, 974, 982)])]);

    let found: Vec<_> = all.incidents.iter().map(|one| (fact(one), one.is_time_uncertain)).collect();
    assert_eq!(found, [((Stopped, 935, 943), true), ((Stopped, 951, 966), true), ((Stopped, 974, 982), false)]);

    let observations = all.observations(&words("a b c"), None, NOW * 1_000, Timestamp::ZERO);
    assert!(matches!(&observations[0], Observation::Bookings(experience) if !experience.stops_recur));
}

#[test]
fn three_stops_in_one_record_recur_although_its_clock_is_disputed() {
    let mut record = page(&[(Stopped, 935, 943), (Stopped, 951, 959), (Stopped, 974, 982), (Watched, 1, NOW)], 0);
    record.open[0].clock = Some(Agreement::Disputed);

    let observations = history(&[&of_page(record)]).observations(&words("a b c"), None, NOW * 1_000, Timestamp::ZERO);
    assert!(matches!(&observations[0], Observation::Bookings(experience) if experience.stops_recur));
}
