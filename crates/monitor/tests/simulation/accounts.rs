//! What a gateway concludes from the accounts of the others, and from its own earlier run.

use failover::Timestamp;
use monitor::{
    Account, Attempt, Charge, Errand, Experience, Ground, Ledger, Observation, Obstacle, Outcome, Remedy, Standing,
    Status, Verdict,
};

use crate::cluster::Defect::{Frozen, Killed};
use crate::ledger::{blamed_after, failing, keyed, keyless, second};
use crate::rules::after;

/// Returns the account of a gateway that has come to a verdict on node 0 in this second.
fn judging(standing: Standing, at: u64) -> [Account; 1] {
    [Account { verdicts: [(0, Verdict { standing, at: second(at) })].into(), ..Account::default() }]
}

/// Regression test: "Resolved" followed the death of the gateway that had seen the node fail.
#[test]
fn a_node_that_another_gateway_has_blamed_stays_so_until_it_has_served_and_not_failed_for_a_minute() {
    let page = after(0, &[]);
    let mut ledger = Ledger::default();
    ledger.hear(&judging(Standing::Blamed, 0), page.status());

    assert_eq!(blamed_after(&mut ledger, &page, (59, 59), &[(0, Outcome::Succeeded); 20]), [0]);
    assert_eq!(blamed_after(&mut ledger, &page, (60, 60), &[]), [0; 0]);

    ledger.hear(&judging(Standing::Blamed, 0), page.status());
    assert_eq!(ledger.account().verdicts, judging(Standing::Cleared, 60)[0].verdicts);
}

/// Returns a ledger whose earlier run has seen node 0 fail a booking in second 5.
fn inheriting() -> Ledger {
    let mut ledger = Ledger::default();
    ledger.resume_charge(Charge { node: 0, ground: Ground::Blame(Errand::Booking), at: second(5) }, second(10));
    ledger
}

#[test]
fn the_blame_of_an_earlier_run_is_passed_on_with_its_time_and_yields_to_a_newer_verdict() {
    for (standing, at, now, blamed) in [
        (Standing::Cleared, 0, 20, 1),
        (Standing::Cleared, 12, 20, 0),
        (Standing::Restarted, 12, 20, 0),
        (Standing::Blamed, 5, 604, 1),
        (Standing::Blamed, 5, 605, 0),
    ] {
        let mut ledger = inheriting();
        assert_eq!(ledger.review(second(15)).failing_nodes.len(), 1);
        assert_eq!(ledger.account().verdicts, judging(Standing::Blamed, 5)[0].verdicts);

        ledger.hear(&judging(standing, at), &Status::default());
        assert_eq!(ledger.review(second(now)).failing_nodes.len(), blamed, "{standing:?} at {at} s, after {now} s");
    }
}

#[test]
fn the_blame_of_an_earlier_run_stays_its_own_when_another_gateway_repeats_it() {
    let (mut witness, mut other) = (inheriting(), Ledger::default());
    for (ledger, is_own) in [(&mut witness, true), (&mut other, false)] {
        ledger.hear(&judging(Standing::Blamed, 0), &Status::default());
        assert_eq!(ledger.review(second(15)).blamed_here.contains(&0), is_own);
    }
}

#[test]
fn a_gateway_that_has_seen_a_node_fail_believes_another_that_it_serves_but_not_that_it_was_restarted() {
    let page = after(0, &[]);
    for (standing, at, blamed) in [(Standing::Cleared, 19, 1), (Standing::Cleared, 21, 0), (Standing::Restarted, 21, 1)]
    {
        let mut ledger = failing(&page, 0, 20, 2);
        assert_eq!(blamed_after(&mut ledger, &page, (21, 21), &[(1, Outcome::Succeeded)]), [0]);

        ledger.hear(&judging(standing, at), page.status());
        assert_eq!(ledger.review(second(22)).failing_nodes.len(), blamed, "{standing:?} at {at} s");
    }
}

/// Regression test: the other gateway had heard of no failure for a while, and its all-clear was adopted when the two met again.
#[test]
fn a_gateway_does_not_believe_that_a_node_serves_which_has_failed_there_while_the_others_could_not_hear_of_it() {
    let page = after(0, &[]);
    for (cleared_at, now, blamed) in [(81, 89, 1), (81, 90, 0), (29, 90, 1)] {
        let mut ledger = failing(&page, 0, 20, 2);
        assert_eq!(blamed_after(&mut ledger, &page, (21, 21), &[(1, Outcome::Succeeded)]), [0]);
        ledger.hear(&[Account { is_outdated: true, ..Account::default() }], page.status());
        assert_eq!(blamed_after(&mut ledger, &page, (30, 30), &[(0, Outcome::Failed)]), [0]);

        ledger.review(second(now));
        ledger.hear(&judging(Standing::Cleared, cleared_at), page.status());
        assert_eq!(ledger.review(second(now)).failing_nodes.len(), blamed);
    }
}

#[test]
fn a_node_that_fails_several_travellers_is_suspected_only_while_gateways_are_parted_and_until_it_takes_a_booking() {
    let page = after(0, &[]);
    for (is_parted, travellers, suspected) in [(true, 2, 1), (true, 1, 0), (false, 2, 0)] {
        let mut ledger = Ledger::default();
        ledger.hear(&[Account { is_outdated: is_parted, ..Account::default() }], page.status());
        for at in 10..=15 {
            let attempt = Attempt { caller: Some(at % travellers), ..keyed(at, Outcome::Failed) };
            ledger.count(&[(0, attempt)], page.status(), second(at));
        }

        ledger.hear(&[Account::default()], page.status());
        assert_eq!(ledger.review(second(100)).suspected.len(), suspected, "{is_parted}, {travellers}");

        ledger.count(&[(0, keyed(101, Outcome::Succeeded))], page.status(), second(101));
        assert_eq!(ledger.review(second(101)).suspected.len(), 0);
    }
}

/// Returns the ledger of a gateway that misses another, after these nodes have failed a new traveller in each of ten seconds. The
/// `sound` one has taken their bookings, without its being known that they were the same.
fn suspecting(nodes: &[usize], sound: Option<usize>, status: &Status) -> Ledger {
    let mut ledger = Ledger::default();
    ledger.hear(&[Account { is_outdated: true, ..Account::default() }], status);
    for at in 10..20 {
        let failed = nodes.iter().map(|node| (*node, keyed(at, Outcome::Failed)));
        let served = sound.map(|node| (node, keyless(at, Outcome::Succeeded)));
        ledger.count(&Vec::from_iter(failed.chain(served)), status, second(at));
        ledger.review(second(at));
    }
    ledger
}

/// Regression test: after a pause of the cluster "one may fail", and stopping the only working node ended bookings.
#[test]
fn a_suspicion_outlasts_a_stop_and_a_pause_of_its_node() {
    for defects in [vec![(1, Killed), (2, Killed)], vec![(0, Frozen), (1, Frozen), (2, Frozen)]] {
        let mut ledger = suspecting(&[0], Some(2), after(0, &[]).status());
        ledger.count(&[], after(30, &defects).status(), second(21));
        assert_eq!(ledger.review(second(21)).suspected, [0].into(), "{defects:?}");
    }
}

/// Regression test: each booking that one of them took restored "One may fail" beside two nodes that failed four of five.
#[test]
fn a_node_that_fails_most_bookings_stays_suspected_until_it_has_failed_none_for_half_a_minute() {
    let page = after(0, &[]);
    for takes_one_in in [2, 5, 10] {
        let mut ledger = Ledger::default();
        ledger.hear(&[Account { is_outdated: true, ..Account::default() }], page.status());
        for at in 1..100 {
            let outcome = if at % takes_one_in == 0 || at >= 60 { Outcome::Succeeded } else { Outcome::Failed };
            let attempts = [(0, keyed(at, outcome)), (2, keyless(at, Outcome::Succeeded))];
            ledger.count(&attempts, page.status(), second(at));

            let is_suspected = ledger.review(second(at)).suspected.contains(&0);
            assert!(at < 10 || is_suspected == (at < 89), "one in {takes_one_in} at {at} s");
        }
    }
}

#[test]
fn the_blame_for_bookings_outlasts_a_stop_and_a_pause_of_its_node() {
    let page = after(0, &[]);
    for defects in [vec![(1, Killed), (2, Killed)], vec![(0, Frozen), (1, Frozen), (2, Frozen)], vec![(0, Frozen)]] {
        let mut ledger = failing(&page, 0, 20, 2);
        assert_eq!(blamed_after(&mut ledger, &page, (21, 21), &[(1, Outcome::Succeeded)]), [0]);

        blamed_after(&mut ledger, &after(30, &defects), (22, 22), &[]);
        assert_eq!(blamed_after(&mut ledger, &page, (23, 23), &[]), [0], "{defects:?}");
    }
}

#[test]
fn the_log_of_a_suspected_node_is_to_be_read_unless_it_has_a_problem_or_bookings_have_stopped() {
    let cases = [
        (vec![], vec![(Remedy::ReadLog, vec![1])]),
        (vec![(2, Killed)], vec![(Remedy::Start, vec![2]), (Remedy::ReadLog, vec![1])]),
        (vec![(1, Killed)], vec![(Remedy::Start, vec![1])]),
        (vec![(0, Killed), (2, Killed)], vec![(Remedy::Start, vec![0, 2])]),
    ];
    for (defects, expected) in cases {
        let mut page = after(30, &defects);
        page.gateways.clear();
        page.hear(vec![Observation::Bookings(Experience { suspected: [1].into(), ..Experience::default() })]);

        let advice = page.status().advice.iter().map(|advice| (advice.remedy, advice.nodes.clone()));
        assert_eq!(Vec::from_iter(advice), expected, "{defects:?}");
    }
}

/// Regression test: "One may fail", and after the leader's death the suspected node was elected, to which nobody forwarded.
#[test]
fn a_suspected_node_is_no_successor_and_makes_the_leader_needed_if_no_follower_forwards_bookings() {
    for (do_forward, may_fail) in [(true, 1), (false, 0)] {
        let mut page = after(0, &[]);
        page.cluster.forwarders.retain(|_| do_forward);
        page.pass(15);
        page.gateways.clear();

        let suspected = (page.status().leading().expect("a leader") + 1) % 3;
        page.hear(vec![Observation::Bookings(Experience { suspected: [suspected].into(), ..Experience::default() })]);
        assert_eq!(page.status().may_fail(), Some(may_fail));
        assert_eq!(page.status().can_lead(suspected), Err(Obstacle::Unusable));
    }
}

/// Regression test: after a short fault of all nodes, those that nobody asked again held up a maintenance.
#[test]
fn suspected_nodes_are_cleared_together_only_if_no_other_has_taken_a_booking_meanwhile() {
    let page = after(0, &[]);
    for (sound, at_once, later) in [(None, vec![], vec![]), (Some(2), vec![0, 1], vec![1])] {
        let mut ledger = suspecting(&[0, 1], sound, page.status());
        ledger.count(&[(0, keyed(21, Outcome::Succeeded))], page.status(), second(21));
        assert_eq!([21, 49].map(|at| Vec::from_iter(ledger.review(second(at)).suspected)), [at_once, later]);
    }
}

/// Regression test: a gateway that heard no other kept all of them from believing in any success.
#[test]
fn the_failures_at_all_gateways_add_up_unless_one_has_missed_a_success() {
    let page = after(0, &[]);
    for (since, are_failing) in [(second(1), true), (Timestamp::ZERO, false)] {
        let mut ledger = failing(&page, 0, 7, 1);
        let failing_since = Some(since);
        let other = Account { failed_in_a_row: 14, failing_since, ..Account::default() };
        ledger.hear(&[Account { succeeded_at: Some(second(0)), ..ledger.account() }, other], page.status());

        assert_eq!(ledger.review(second(8)).failures.is_some(), are_failing);
    }
}

#[test]
fn a_failure_of_all_nodes_leaves_none_blamed_when_one_serves_again_through_another_gateway() {
    let mut ledger = failing(&after(0, &[]), 1, 20, 2);
    assert!(ledger.review(second(20)).failures.is_some());

    ledger.hear_of_success(second(21));
    assert_eq!(ledger.review(second(21)).failing_nodes, [].into());
}

#[test]
fn a_busy_node_is_blamed_although_it_serves_many_bookings_until_the_other_gateways_have_answered() {
    let page = after(0, &[]);
    let mut ledger = failing(&page, 0, 0, 0);
    for at in 1..=20 {
        ledger.hear(&[Account { served: vec![(at - 1, 0)], ..Account::default() }], page.status());
        let attempts = [vec![(1, keyed(at, Outcome::Failed))], vec![(1, keyless(at, Outcome::Succeeded)); 20]];
        ledger.count(&attempts.concat(), page.status(), second(at));

        assert_eq!(ledger.review(second(at)).failing_nodes.len(), usize::from(at > 6), "at {at} s");
    }
}

#[test]
fn failing_bookings_outlast_a_restart_of_the_gateway_unless_one_has_succeeded_while_it_was_away() {
    for (succeeded, are_failing) in [(9, true), (11, false)] {
        let mut ledger = Ledger::default();
        ledger.resume_failures(second(10));
        ledger.hear_of_success(second(succeeded));
        assert_eq!(ledger.review(second(50)).failures.is_some(), are_failing);
    }
}

/// Regression test: the seats were sold out, pages went around a gateway that reached no node, and "travellers could not book".
#[test]
fn a_gateway_that_reaches_no_node_hears_that_another_has_answered_the_bookings_which_it_has_failed() {
    let (blind, well) = (after(30, &[(0, Killed), (1, Killed), (2, Killed)]), after(0, &[]));
    let (mut first, mut other) = (Ledger::default(), Ledger::default());
    for at in 1..60 {
        first.count(&[(0, keyed(at, Outcome::Failed))], blind.status(), second(at));
        other.count(&[(0, keyed(at, Outcome::Taken))], well.status(), second(at));
        other.hear(&[first.account()], well.status());
        first.hear(&[other.account()], blind.status());
        assert_eq!(first.review(second(at)).failing_nodes, [].into());
    }
    assert_eq!(first.failed_in_a_row(), 0);
}

/// Regression test: bookings "were failing" while everybody was told in a second, through another gateway, that the seat was taken.
#[test]
fn attempts_that_hang_are_no_streak_although_another_gateway_says_only_after_seconds_that_it_has_answered_them() {
    let page = after(0, &[]);
    let mut ledger = failing(&page, 0, 0, 0);
    let never_repeated = (0, keyless(4, Outcome::Failed));
    ledger.count(&[never_repeated], page.status(), second(4));

    for at in 4..60 {
        ledger.count(&[0, 2].map(|node| (node, keyed(at, Outcome::Unanswered))), page.status(), second(at));
        ledger.hear(&[Account { served: vec![(at - 3, 1)], ..Account::default() }], page.status());
        assert_eq!(ledger.review(second(at)).failures, None, "at {at} s");
    }
    assert_eq!(Vec::from_iter(ledger.review(second(60)).failing_nodes.into_keys()), [0, 2]);
}

/// Regression test: bookings "were working" while the only two travellers got errors, each at another gateway.
#[test]
fn bookings_are_in_doubt_if_they_fail_for_one_traveller_here_and_for_one_at_another_gateway() {
    let page = after(0, &[]);
    for (failed_there, is_in_doubt) in [(0, false), (3, true)] {
        let mut ledger = Ledger::default();
        for at in [1, 8] {
            let attempt = Attempt { caller: Some(1), ..keyed(at, Outcome::Failed) };
            ledger.count(&[(0, attempt)], page.status(), second(at));
        }

        let other = Account { failed_in_a_row: failed_there, ..Account::default() };
        ledger.hear(&[ledger.account(), other], page.status());
        assert_eq!(ledger.review(second(9)).unserved.by_nodes, is_in_doubt);
    }
}

/// Regression test: "Bookings are failing" in a rush on seats that were taken, because each answer took 3.3 s.
#[test]
fn attempts_that_are_left_are_no_failing_bookings_while_others_find_their_seats_taken() {
    let page = after(0, &[]);
    for (answer, is_failing) in [(Outcome::Taken, false), (Outcome::Abandoned, true)] {
        let mut ledger = Ledger::default();
        for at in 1..40 {
            let attempts = [(0, answer), (1, Outcome::Abandoned)].map(|(node, outcome)| (node, keyless(at, outcome)));
            ledger.count(&attempts, page.status(), second(at + 3));
        }
        assert_eq!(ledger.review(second(42)).failures.is_some(), is_failing);
    }
}

/// Regression test: a node had "3 faults" after two.
#[test]
fn the_last_failure_of_a_burst_is_no_relapse_if_it_is_counted_together_with_the_first_success() {
    let page = after(0, &[]);
    let mut ledger = Ledger::default();
    for burst in [10, 25] {
        for at in burst..burst + 8 {
            blamed_after(&mut ledger, &page, (at, at), &[(0, Outcome::Failed), (1, Outcome::Succeeded)]);
        }

        let (last, next) = (burst + 8, burst + 9);
        let ended = [(0, last, Outcome::Failed), (0, next, Outcome::Succeeded), (1, last, Outcome::Succeeded)];
        ledger.count(&ended.map(|(node, at, outcome)| (node, keyed(at, outcome))), page.status(), second(next));
        assert_eq!(ledger.review(second(next)).unstable_nodes, [].into());
        blamed_after(&mut ledger, &page, (next + 1, next + 1), &[(0, Outcome::Succeeded)]);
    }
}
