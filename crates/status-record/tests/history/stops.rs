//! Bookings that stop or fail at only some of the gateways.

use super::*;

/// Regression test: "none has succeeded for 28 s" stood above "Last booking: 2 s ago".
#[test]
fn bookings_are_not_failing_at_one_gateway_while_they_succeed_at_another_that_it_does_not_hear() {
    let deaf = gateway(&[(Watched, 1, NOW), (FailingBookings, 900, NOW)]);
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

/// Regression test: travellers reached only the gateway that reached no node, and the list said that bookings had continued.
#[test]
fn a_long_stop_with_many_failed_attempts_is_refuted_only_by_a_booking() {
    let is_listed = |stop: Fact, failed, booked, last_booking: u64| {
        let mut blind = page(&[stop, (Watched, 1, NOW)], 0);
        blind.ended.iter_mut().chain(&mut blind.open).for_each(|entry| entry.failed = failed);
        let mut other = page(&[(Gateway, stop.1 + 4, stop.2), (Watched, 1, NOW)], 0);
        other.ended.iter_mut().for_each(|entry| entry.booked = booked);
        other.last_booking = Some(last_booking * 1_000);

        facts(&[&of_page(blind), &of_page(other)]).contains(&stop)
    };

    assert!(is_listed((Stopped, 100, 130), 20, false, 990));
    assert!(is_listed((Stopped, 900, NOW), 20, false, 899));
    assert!(!is_listed((Stopped, 100, 130), 20, true, 990));
    assert!(!is_listed((Stopped, 900, NOW), 20, false, 990));
    assert!(!is_listed((Stopped, 100, 130), 19, false, 990));
    assert!(!is_listed((Stopped, 100, 111), 20, false, 990));
}

/// Regression test: a stop of 55 s left the list, and bookings were "100%" available.
#[test]
fn a_stop_is_not_refuted_by_the_bookings_that_follow_it_while_the_gateways_are_still_parted() {
    let is_listed = |booked_after_at_other: Option<u64>| {
        let mut blind = page(&[(Stopped, 100, 155), (Gateway, 100, 172), (Watched, 1, NOW)], 0);
        blind.ended[0].failed = 161;
        blind.ended[1].booked = true;
        let mut other = page(&[(Gateway, 100, 172), (Watched, 1, NOW)], 0);
        other.ended[0].booked = booked_after_at_other.is_some();
        other.ended[0].booked_after_ms = booked_after_at_other;

        facts(&[&of_page(blind), &of_page(other)]).contains(&(Stopped, 100, 155))
    };

    assert_eq!([None, Some(54_000), Some(30_000)].map(is_listed), [true, true, false]);
}

/// Regression test: a spare gateway was off, and the bookings before and after a stop hid it.
#[test]
fn a_stop_is_not_refuted_by_the_bookings_during_the_longer_outage_of_a_third_gateway() {
    let mut blind = page(&[(Stopped, 100, 150), (Watched, 1, NOW)], 0);
    blind.ended[0].failed = 100;
    let mut other = page(&[(Gateway, 104, 150), (Gateway, 50, 300), (Watched, 1, NOW)], 0);
    other.ended[1] = Entry { gateway: Some("https://spare".into()), booked: true, ..other.ended[1].clone() };

    assert!(facts(&[&of_page(blind), &of_page(other)]).contains(&(Stopped, 100, 150)));
}

#[test]
fn a_problem_that_was_dated_back_does_not_show_that_nobody_booked() {
    let mut blind = page(&[(Stopped, 100, 150), (Watched, 1, NOW)], 0);
    blind.ended[0].failed = 100;
    let mut other = page(&[(Gateway, 104, 150), (Unstable, 90, 230), (Watched, 1, NOW)], 0);
    other.ended[0].booked = true;

    assert!(!facts(&[&of_page(blind), &of_page(other)]).contains(&(Stopped, 100, 150)));
}

/// Regression test: one booking in the first seconds hid that none succeeded for a minute after it.
#[test]
fn a_stop_that_has_turned_travellers_away_is_not_refuted_by_the_loss_of_the_nodes_that_began_just_before() {
    let listed = |booked_after_ms| {
        let mut blind = page(&[(Down, 100, 155), (Stopped, 104, 155), (Watched, 1, NOW)], 0);
        blind.ended[0] = Entry { refuted: true, booked: true, booked_after_ms, ..blind.ended[0].clone() };
        blind.ended[1].failed = 600;
        facts(&[&of_page(blind), &gateway(&[(Watched, 1, NOW)])])
    };

    assert_eq!(listed(Some(3_000)), [(Stopped, 104, 155)]);
    assert_eq!(listed(None), [], "the record of an earlier version reads as before");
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
fn a_stop_that_has_begun_anew_is_refuted_by_the_booking_before_it_only_if_its_gateway_has_lost_the_others() {
    for (of_blind, is_listed) in [(&[][..], true), (&[(Gateway, 135, 170)], false)] {
        let mut blind = page(&[&[(Stopped, 100, 130), (Stopped, 130, 170), (Watched, 1, NOW)], of_blind].concat(), 0);
        blind.ended[0].booked = true;
        blind.ended[1].failed = 20;
        let mut other = page(&[(Gateway, 104, 170), (Watched, 1, NOW)], 0);
        other.ended[0].booked = true;

        assert_eq!(facts(&[&of_page(blind), &of_page(other)]).contains(&(Stopped, 130, 170)), is_listed);
    }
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
    let mut blind = page(&[(Stopped, 200, 230), (Watched, 200, NOW)], 0);
    blind.ended[0].failed = 500;
    let mut other = page(&[(Gateway, 100, 230), (Watched, 1, NOW)], 0);
    other.ended[0].booked = true;

    assert_eq!(facts(&[&of_page(blind), &of_page(other)]), [(Gateway, 100, 230)]);
}
