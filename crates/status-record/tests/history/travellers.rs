//! The incident of a node that has failed travellers. Its entries last until it is trusted again, which may be long after its repair.

use super::*;

/// Returns a gateway with these entries about a node, each with the seconds for which that has failed in it.
fn blaming(runs: &[(u64, u64)], entries: &[(u64, u64, Option<u64>)]) -> Replica {
    let runs = runs.iter().map(|&(began, ended)| (Watched, began, ended));
    let blames = entries.iter().map(|&(began, ended, _)| (FailingCalls, began, ended));
    let mut record = page(&Vec::from_iter(runs.chain(blames)), 0);

    let all = record.ended.iter_mut().chain(&mut record.open).filter(|entry| entry.kind == FailingCalls);
    for (entry, (.., failed_for)) in all.zip(entries) {
        entry.failed_for_ms = failed_for.map(|seconds| seconds * 1_000);
    }
    of_page(record)
}

/// Regression test: travellers had gone to another gateway, and a fault of 10 s was listed with 71 s.
#[test]
fn it_ends_with_the_last_failure_at_any_gateway_and_may_have_been_longer() {
    let first = blaming(&[(1, NOW)], &[(100, 700, Some(10))]);
    assert_eq!(facts(&[&first]), [(FailingCalls, 100, 110)]);
    assert!(history(&[&first]).incidents[0].is_beginning_unseen);

    let second = blaming(&[(1, NOW)], &[(105, 690, Some(25))]);
    assert_eq!(facts(&[&first, &second]), [(FailingCalls, 100, 130)]);
}

/// Regression test: the incident of a repaired node was listed until the restart of its gateway.
#[test]
fn a_restart_of_the_gateway_prolongs_it_only_if_the_node_fails_afterwards() {
    for (failed_for, end) in [(0, 110), (20, 175)] {
        let restarted = blaming(&[(1, 150), (155, NOW)], &[(100, 150, Some(10)), (155, 300, Some(failed_for))]);
        assert_eq!(facts(&[&restarted]), [(FailingCalls, 100, end)]);
    }
}

#[test]
fn it_is_open_for_as_long_as_the_node_is_blamed() {
    assert_eq!(facts(&[&blaming(&[(1, NOW)], &[(900, NOW, Some(10))])]), [(FailingCalls, 900, NOW)]);
}

#[test]
fn an_entry_that_does_not_say_when_the_node_has_last_failed_counts_as_a_whole() {
    let (earlier, later) = (blaming(&[(1, NOW)], &[(100, 200, None)]), blaming(&[(1, NOW)], &[(100, 700, Some(10))]));
    assert_eq!(facts(&[&earlier, &later]), [(FailingCalls, 100, 200)]);
    assert!(!history(&[&earlier]).incidents[0].is_beginning_unseen);
}

#[test]
fn a_blame_in_which_the_node_has_failed_nobody_leaves_no_incident() {
    assert_eq!(facts(&[&blaming(&[(1, NOW)], &[(100, 200, Some(0))])]), []);
}
