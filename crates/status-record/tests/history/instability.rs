//! When one gateway finds a node unstable, and another does not.

use super::*;

#[test]
fn a_node_that_keeps_failing_calls_is_unstable_although_only_the_gateway_of_those_calls_sees_that() {
    let used = gateway(&[(Watched, 1, NOW), (FailingCalls, 100, 120), (Unstable, 100, 200)]);
    assert!(facts(&[&used, &gateway(&[(Watched, 1, NOW)])]).contains(&(Unstable, 100, 200)));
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
    assert!(facts(&[&watchful, &rebooted]).contains(&(Unstable, 130, 236)));

    let watchful = gateway(&[(Watched, 1, NOW), (Unstable, NOW - 90, NOW)]);
    let all = history(&[
        &watchful,
        &gateway(&[(Watched, 1, NOW - 60), (Watched, NOW - 45, NOW), (Down, NOW - 18, NOW - 14)]),
    ]);
    assert!(all.open().any(|one| one.kind == Unstable));
}

/// Regression test: it was "one may fail" between the freezes, and stopping another node stopped bookings.
#[test]
fn a_gateway_that_freezes_together_with_a_node_does_not_refute_that_it_is_unstable() {
    let runs = [(Watched, 1, 100), (Watched, 108, 130), (Watched, 138, 160), (Watched, 168, NOW)];
    for relapses in [&[(Down, 100, 108), (Down, 130, 138), (Down, 160, 168)][..], &[]] {
        let watchful = gateway(&[&[(Watched, 1, NOW)], relapses, &[(Unstable, 100, 228)]].concat());
        let facts = facts(&[&watchful, &gateway(&runs)]);
        assert!(facts.contains(&(Unstable, 100, 228)), "{facts:?}");
    }
}

#[test]
fn a_gateway_that_has_missed_one_of_three_relapses_does_not_refute_that_a_node_is_unstable() {
    for (kind, missed) in [Down, Slow, Lagging, CutOff].into_iter().flat_map(|kind| [0, 1, 2].map(|one| (kind, one))) {
        let mut relapses = Vec::from([100, 140, 180].map(|began| (kind, began, began + 14)));
        let watchful = gateway(&[&[(Watched, 1, NOW)], &relapses[..], &[(Unstable, 100, 254)]].concat());

        let (_, began, ended) = relapses.remove(missed);
        let redeployed = gateway(&[&[(Watched, 1, began - 2), (Watched, ended, NOW)], &relapses[..]].concat());
        let facts = facts(&[&watchful, &redeployed]);
        assert!(facts.iter().any(|fact| matches!(fact, (Unstable, ..=180, 254))), "{missed}: {facts:?}");
    }
}

/// Regression test: stalls are no incidents, so the gateway that had missed the third one seemed to have found the node well.
#[test]
fn only_a_gateway_that_has_just_found_a_node_well_for_three_minutes_refutes_that_it_is_unstable_at_once_after_a_pause()
{
    let watchful = gateway(&[(Watched, 1, NOW), (Unstable, 100, 700)]);
    let pausing = gateway(&[(Watched, 1, 150), (Watched, 160, 400), (Watched, 410, 440), (Watched, 450, NOW)]);
    let unstable = Vec::from_iter(facts(&[&watchful, &pausing]).into_iter().filter(|fact| fact.0 == Unstable));
    assert_eq!(unstable, [(Unstable, 150, 220), (Unstable, 400, 410), (Unstable, 440, 510)]);
}

/// Regression test: the first, which the other gateway had rightly refuted, made that one vouch through all its freezes.
#[test]
fn a_fault_of_one_way_does_not_explain_the_freezes_of_a_node_that_follow_it() {
    let outages = [80, 100, 130, 160].map(|began| (Down, began, began + 8));
    let watchful = gateway(&[&[(Watched, 1, NOW)], &outages[..], &[(Unstable, 80, 228)]].concat());
    let frozen = gateway(&[(Watched, 1, 100), (Watched, 108, 130), (Watched, 138, 160), (Watched, 168, NOW)]);
    assert!(facts(&[&watchful, &frozen]).contains(&(Unstable, 100, 228)));
}

/// Returns the record of a gateway of three nodes, which has `missed` these whenever it has reached no majority.
fn missing(missed: &[usize], facts: &[Fact]) -> Replica {
    let mut page = of_three_nodes(page(facts, 0));
    let entries = page.open.iter_mut().chain(&mut page.ended);
    entries.filter(|entry| entry.kind == Minority).for_each(|entry| entry.nodes = missed.to_vec());
    of_page(page)
}

/// Regression test: the line between two sites kept failing, and the node at the smaller one was counted on.
#[test]
fn a_gateway_that_was_parted_from_the_majority_together_with_a_node_does_not_refute_that_it_is_unstable() {
    for seconds in [1, 12] {
        let thrice = |kind| [100, 120, 140].map(|began| (kind, began, began + seconds));
        let larger = [&[(Watched, 1, NOW), (Unstable, 100, 200)], &thrice(Down)[..]].concat();
        let smaller = [&[(Watched, 1, NOW)], &thrice(Minority)[..]].concat();

        for (missed, is_unstable) in [(&[0, 2][..], true), (&[0, 1, 2], false)] {
            let facts = facts(&[&missing(&[], &larger), &missing(missed, &smaller)]);
            assert_eq!(facts.contains(&(Unstable, 100, 200)), is_unstable, "{seconds} s: {facts:?}");
        }
    }
}

/// Regression test: the third node was stopped, and the sound one was called unstable by the count of the gateway that kept losing it.
#[test]
fn a_gateway_is_not_on_the_smaller_side_if_no_other_has_reached_a_majority() {
    let thrice = |late: u64| [100, 120, 140].map(|began| (Minority, began + late, began + late + 4));
    let flapping = [&[(Watched, 1, NOW), (Unstable, 100, 204)], &thrice(0)[..]].concat();
    let other = [&[(Watched, 1, NOW)], &thrice(1)[..]].concat();

    let facts = facts(&[&missing(&[1, 2], &flapping), &missing(&[0, 2], &other)]);
    assert!(facts.iter().all(|fact| fact.0 != Unstable), "{facts:?}");
}

#[test]
fn a_gateway_that_has_just_begun_to_miss_the_other_nodes_may_be_losing_all() {
    let flapping = missing(&[], &[(Watched, 1, NOW), (Unstable, 100, NOW)]);
    for (seconds, is_unstable) in [(1, false), (3, true)] {
        let other = missing(&[0, 2], &[(Watched, 1, NOW), (Minority, NOW - seconds, NOW)]);
        assert_eq!(history(&[&flapping, &other]).open().any(|one| one.kind == Unstable), is_unstable, "{seconds} s");
    }
}

#[test]
fn a_gateway_that_stalls_together_with_a_node_does_not_refute_that_it_is_unstable() {
    let watchful = gateway(&[(Watched, 1, NOW), (Unstable, 100, 223)]);
    let stalls = [100, 130, 160].map(|began| (Stalled, began, began + 3));
    let stalling = gateway(&[&[(Watched, 1, NOW)], &stalls[..]].concat());
    assert_eq!(facts(&[&watchful, &stalling]), [(Unstable, 100, 223)]);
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

/// Regression test: the node ceased to be unstable as soon as the way from the other gateway was repaired.
#[test]
fn a_gateway_that_has_regained_a_node_does_not_refute_that_it_is_unstable_before_it_has_counted_the_relapses_itself() {
    for (relapse, blindness) in
        [(CutOff, Unreachable), (CutOff, Misconfigured), (Slow, Down), (Unreachable, Unreachable)]
    {
        let relapses = [100, 145, 190, 235, 280, 325].map(|began| (relapse, began, began + 8));
        let watchful = gateway(&[&[(Watched, 1, NOW), (Unstable, 100, 393)], &relapses[..]].concat());
        let regained = gateway(&[&[(Watched, 1, NOW), (blindness, 90, 200)], &relapses[3..]].concat());
        let facts = facts(&[&watchful, &regained]);
        assert!(facts.contains(&(Unstable, 100, 393)), "{relapse:?}, {blindness:?}: {facts:?}");
    }
}

/// Regression test: "One may fail" on a page that was opened after the maintenance.
#[test]
fn a_gateway_that_has_missed_the_relapses_of_a_node_does_not_vouch_for_it_after_a_maintenance_or_a_restart_of_the_other()
 {
    let blind = [(Watched, 1, NOW), (Unreachable, 90, 144)];
    let maintenance = (Maintenance, 142, 213);
    let counting = gateway(&[(Watched, 1, NOW), (Unstable, 100, 143), maintenance, (Unstable, 214, 273)]);
    assert!(facts(&[&counting, &gateway(&[&blind[..], &[maintenance]].concat())]).contains(&(Unstable, 214, 273)));

    let restarted = gateway(&[(Watched, 1, 150), (Unstable, 100, 150), (Watched, 160, NOW), (Unstable, 160, 200)]);
    assert!(facts(&[&restarted, &gateway(&blind)]).iter().any(|fact| matches!(fact, (Unstable, ..=160, 200))));
}

#[test]
fn a_maintenance_does_not_make_a_node_unstable_that_only_one_gateway_has_kept_missing() {
    let maintenance = (Maintenance, 150, 213);
    let outages = [100, 120, 140].map(|began| (Unreachable, began, began + 8));
    let entries = [(Watched, 1, NOW), (Unstable, 100, 150), maintenance, (Unstable, 213, 273)];
    let facts = facts(&[&gateway(&[&entries[..], &outages].concat()), &gateway(&[(Watched, 1, NOW), maintenance])]);
    assert!(facts.iter().all(|fact| fact.0 != Unstable), "{facts:?}");
}

#[test]
fn a_gateway_that_has_started_since_does_not_refute_that_a_node_is_unstable() {
    let all = [&gateway(&[(Watched, 1, NOW), (Unstable, 100, 300)]), &gateway(&[(Watched, 150, NOW)])];
    assert_eq!(facts(&all), [(Unstable, 100, 300)]);
}

/// Regression test: a sound node became "unstable" with the restart of the gateway that had always reached it.
#[test]
fn a_gateway_refutes_one_that_keeps_missing_a_node_at_once_after_a_short_pause_and_three_minutes_after_a_long_one() {
    let outages = [100, 120, 135, 152].map(|began| (Down, began, began + 4));
    let flapping = gateway(&[&[(Watched, 1, NOW)], &outages[..], &[(Unstable, 100, NOW)]].concat());
    let after_pause_until = |second| {
        let all = facts(&[&flapping, &gateway(&[(Watched, 1, 150), (Watched, second, NOW)])]);
        all.into_iter().filter(|fact| fact.0 == Unstable).collect::<Vec<_>>()
    };

    assert_eq!(after_pause_until(160), [(Unstable, 150, 160)]);
    assert_eq!(after_pause_until(300), [(Unstable, 150, 480)]);
}

/// Regression test: the incident had an end in the future, at which that gateway would have known better, and so was over at once.
#[test]
fn a_node_is_still_unstable_while_a_gateway_that_has_just_started_has_yet_to_count_its_relapses() {
    let flapping = gateway(&[(Watched, 1, NOW), (Unstable, 100, NOW)]);
    let started = gateway(&[(Watched, NOW - 30, NOW)]);
    assert!(history(&[&flapping, &started]).open().any(|one| one.kind == Unstable));
}
