//! Faults that come and go, while something else hides them or gives them another look.

use monitor::{Key, Observation, PeerReport, PeerTest, Reply, Sight};

use crate::cluster::Defect::{self, *};
use crate::cluster::{Class, Effect};
use crate::gateway::Gateway;
use crate::observer::Observer;
use crate::page::{Page, SECOND, recorded};
use crate::rules::{after, problems};
use crate::witnesses::calm_page;

const CUT: (usize, Defect) = (2, CutFrom(1));

/// Returns a page with a gateway, and one without.
fn pages() -> [Page; 2] {
    [after(0, &[]), calm_page()]
}

fn pass_with(page: &mut Page, defects: &[(usize, Defect)], seconds: u64) {
    page.cluster.defects = defects.to_vec();
    page.pass(seconds);
}

/// Lets a defect come and go so many times.
pub fn relapse(page: &mut Page, defect: (usize, Defect), times: usize) {
    for _ in 0..times {
        pass_with(page, &[defect], 16);
        pass_with(page, &[], 8);
    }
}

/// Regression test: the minute had passed while the node was down, and the third one was "safe to stop".
#[test]
fn a_link_that_keeps_failing_earns_no_trust_while_one_of_its_ends_is_gone() {
    for (is_planned, gone_for) in [(false, 45), (true, 150)] {
        for mut page in pages() {
            relapse(&mut page, CUT, 3);
            page.set_maintenance(1, is_planned);
            pass_with(&mut page, &[(1, Killed)], gone_for);
            pass_with(&mut page, &[], 5);
            page.set_maintenance(1, false);
            page.pass(35);
            assert_eq!((problems(&page), page.status().may_fail()), (vec![Key::Link(1, 2)], Some(0)), "{is_planned}");

            page.pass(45);
            assert_eq!((problems(&page), page.status().may_fail()), (vec![], Some(1)), "{is_planned}");
        }
    }
}

/// Regression test: two cuts counted against the link and two against its follower, so that neither was expected again.
#[test]
fn the_cuts_of_a_link_count_together_whether_or_not_one_of_its_ends_leads() {
    // Node 1 leads once node 0 has restarted.
    for peer in [0, 1] {
        for mut page in pages() {
            relapse(&mut page, (2, CutFrom(peer)), 2);
            pass_with(&mut page, &[(0, Killed)], 4);
            pass_with(&mut page, &[], 8);
            relapse(&mut page, (2, CutFrom(peer)), 1);
            page.pass(25);
            assert_eq!((problems(&page), page.status().may_fail()), (vec![Key::Link(peer, 2)], Some(0)));
        }
    }
}

/// Regression test: it was "cut" for a minute after its repair.
#[test]
fn a_cut_that_outlasts_the_restarts_of_one_end_is_over_with_its_repair() {
    for mut page in pages() {
        for _ in 0..2 {
            pass_with(&mut page, &[CUT], 16);
            pass_with(&mut page, &[CUT, (1, Killed)], 8);
        }
        pass_with(&mut page, &[CUT], 16);
        pass_with(&mut page, &[], 12);
        assert_eq!(problems(&page), []);
    }
}

/// Regression test: it counted as the isolation of the follower, and once more after each restart.
#[test]
fn a_cut_from_the_leader_that_outlasts_a_restart_of_each_end_is_over_with_its_repair() {
    let cut = (1, CutFrom(0));
    for (mut page, gone_for) in (2..8).flat_map(|gone_for| pages().map(|page| (page, gone_for))) {
        for end in [0, 1] {
            pass_with(&mut page, &[cut], 28);
            pass_with(&mut page, &[cut, (end, Killed)], gone_for);
        }
        pass_with(&mut page, &[cut], 10);
        pass_with(&mut page, &[], 20);
        assert_eq!(problems(&page), [], "{gone_for}");
    }
}

/// Regression test: each run counted it for the link, which was "cut" for a minute after the repair.
#[test]
fn a_cut_from_the_leader_counts_once_over_the_restarts_of_a_gateway() {
    let mut page = after(0, &[]);
    for _ in 0..3 {
        pass_with(&mut page, &[(2, CutFrom(0))], 13);
        page.gateways[0].restart(&page.cluster, page.now);
    }
    page.pass(13);
    pass_with(&mut page, &[], 15);
    assert_eq!((page.gateways[0].status().problems.len(), page.status().may_fail()), (0, Some(1)));
}

/// Regression test: the third cut was taken for the second, and the third node was "safe to stop".
#[test]
fn a_cut_that_had_ended_before_a_restart_of_one_end_is_a_relapse_if_that_returns_with_it() {
    for mut page in pages() {
        relapse(&mut page, CUT, 2);
        pass_with(&mut page, &[(1, Killed)], 8);
        relapse(&mut page, CUT, 1);
        page.pass(10);
        assert_eq!((problems(&page), page.status().may_fail()), (vec![Key::Link(1, 2)], Some(0)));
    }
}

/// Regression test: its crashes were forgotten while it was cut off.
#[test]
fn an_unstable_node_earns_no_trust_while_it_has_another_problem() {
    for mut page in pages() {
        relapse(&mut page, (2, Killed), 3);
        pass_with(&mut page, &[(2, Isolated)], 45);
        pass_with(&mut page, &[], 40);
        assert_eq!(problems(&page), [Key::Unstable(2)]);

        page.pass(35);
        assert_eq!(problems(&page), []);
    }
}

/// Regression test: the cuts were held against the follower alone, and forgotten when that took the lead.
#[test]
fn a_link_that_keeps_cutting_off_a_follower_is_still_expected_to_fail_under_another_leader() {
    for next in [1, 2] {
        for mut page in pages() {
            relapse(&mut page, (2, CutFrom(0)), 4);
            assert_eq!(problems(&page), [Key::Unstable(2)]);

            page.cluster.hand_over_to(next);
            page.pass(20);
            relapse(&mut page, (2, CutFrom(0)), 1);
            page.pass(25);
            assert_eq!((problems(&page), page.status().may_fail()), (vec![Key::Link(0, 2)], Some(0)), "{next}");
        }
    }
}

/// Regression test: the cut was counted neither as the isolation, which had ended, nor as that of a link, for which it ended too soon.
#[test]
fn a_cut_counts_once_if_the_leader_changes_while_it_lasts() {
    let cut = (2, CutFrom(0));
    for (leaders, goes_on_for) in [2, 10].into_iter().flat_map(|seconds| [([0, 1], seconds), ([1, 0], seconds)]) {
        for mut page in pages() {
            for count in 1..=3 {
                page.cluster.hand_over_to(leaders[0]);
                page.pass(5);
                pass_with(&mut page, &[cut], 20);
                page.cluster.hand_over_to(leaders[1]);
                page.pass(goes_on_for);
                pass_with(&mut page, &[], 12);
                assert_eq!(problems(&page).is_empty(), count < 3, "{leaders:?} {goes_on_for} {count}");
            }
        }
    }
}

/// Regression test: more than a minute lay between the ends of two cuts, so the link never had a second one.
#[test]
fn long_cuts_from_the_leader_are_still_expected_under_another_leader() {
    for mut page in pages() {
        for _ in 0..3 {
            pass_with(&mut page, &[(2, CutFrom(0))], 45);
            pass_with(&mut page, &[], 25);
        }
        page.cluster.hand_over_to(1);
        relapse(&mut page, (2, CutFrom(0)), 1);
        page.pass(25);
        assert_eq!((problems(&page), page.status().may_fail()), (vec![Key::Link(0, 2)], Some(0)));
    }
}

/// Regression test: it looked dead for a second after each, and then well, and so became unstable.
#[test]
fn a_node_that_refuses_its_checks_has_no_relapse_when_the_page_wakes_up() {
    let mut page = calm_page();
    for _ in 0..2 {
        pass_with(&mut page, &[(2, Requests(Class::Checks, Effect::Refuse, 100))], 30);
        page.sight = Sight::Paused;
        page.pass(20);
        page.sight = Sight::Clear;
    }
    page.pass(15);
    assert_eq!(problems(&page), [Key::FailingCalls(2)]);
}

#[test]
fn the_link_of_a_follower_that_it_has_kept_cutting_off_is_no_further_problem_after_its_repair() {
    for mut page in pages() {
        relapse(&mut page, (2, CutFrom(0)), 4);
        page.pass(120);
        assert_eq!((problems(&page), page.told(Key::Link(0, 2))), (vec![], (0, 0)));
    }
}

/// Regression test: no lag shows while nothing is committed, so the node that had caused the stop was trusted after it.
#[test]
fn an_unstable_node_earns_no_trust_while_bookings_are_stopped() {
    for mut page in pages() {
        for _ in 0..4 {
            pass_with(&mut page, &[(2, Stuck)], 30);
            pass_with(&mut page, &[], 10);
        }
        pass_with(&mut page, &[(2, Stuck), (1, Killed)], 55);
        pass_with(&mut page, &[], 25);
        assert_eq!((problems(&page), page.status().may_fail()), (vec![Key::Unstable(2)], Some(0)));
    }
}

#[test]
fn a_page_without_a_gateway_counts_only_the_time_that_it_has_watched_unless_it_has_slept_for_a_minute() {
    for (asleep, expected) in [(55, vec![Key::Unstable(2)]), (70, vec![])] {
        let mut having_lost_it = after(0, &[]);
        having_lost_it.gateways.clear();
        having_lost_it.hear(vec![Observation::Recorded(None)]);

        for mut page in [calm_page(), having_lost_it] {
            relapse(&mut page, (2, Killed), 4);
            page.sight = Sight::Paused;
            page.pass(asleep);
            page.sight = Sight::Clear;
            page.pass(25);
            assert_eq!(problems(&page), expected);
        }
    }
}

/// Regression test: it had missed the relapses in its pause, and then vouched for the node.
#[test]
fn a_gateway_that_was_down_for_less_than_a_minute_still_expects_the_relapses_of_a_node() {
    let mut page = after(0, &[]);
    relapse(&mut page, (2, Killed), 4);
    page.gateways[0].is_running = false;
    relapse(&mut page, (2, Killed), 2);
    page.gateways[0].restart(&page.cluster, page.now);
    page.pass(20);
    assert!(page.gateways[0].status().problem(Key::Unstable(2)).is_some());
}

/// Regression test: it was "unstable: 3 faults" for a minute after the repair.
#[test]
fn a_fault_of_a_node_that_outlasts_two_of_its_restarts_is_over_with_its_repair() {
    for defect in [Isolated, Stuck, Late, Erring, Requests(Class::Calls, Effect::Delay(2_800), 100)] {
        for mut page in pages() {
            for _ in 0..2 {
                pass_with(&mut page, &[(2, defect)], 22);
                pass_with(&mut page, &[(2, defect), (2, Killed)], 6);
            }
            pass_with(&mut page, &[(2, defect)], 22);
            pass_with(&mut page, &[], 35);
            assert_eq!(
                (problems(&page), page.told(Key::Unstable(2))),
                (vec![], (0, 0)),
                "{defect:?}, {}",
                page.gateways.len()
            );
        }
    }
}

/// Regression test: the next node was "safe to stop" until the lag had been found again.
#[test]
fn a_node_that_was_restarted_in_a_maintenance_is_no_spare_before_it_has_caught_up() {
    for mut page in pages() {
        pass_with(&mut page, &[(2, Stuck)], 30);
        page.set_maintenance(2, true);
        pass_with(&mut page, &[(2, Killed)], 10);
        pass_with(&mut page, &[(2, Stuck)], 2);
        page.set_maintenance(2, false);
        for _ in 0..30 {
            page.pass(1);
            assert_eq!(page.status().without(1), None);
        }

        pass_with(&mut page, &[], 15);
        assert_eq!(page.status().without(1), Some(0));
    }
}

/// Regression test: the third one was taken for the second, and the other follower was "safe to stop".
#[test]
fn a_fault_that_had_ended_before_a_restart_is_a_relapse_if_the_node_returns_with_it() {
    for mut page in pages() {
        relapse(&mut page, (2, Isolated), 2);
        pass_with(&mut page, &[(2, Killed)], 6);
        relapse(&mut page, (2, Isolated), 1);
        assert_eq!(problems(&page), [Key::Unstable(2)]);
    }
}

#[test]
fn a_page_that_was_offline_trusts_a_node_again_that_the_gateway_has_found_well_meanwhile() {
    let mut page = after(0, &[]);
    relapse(&mut page, (2, Killed), 4);
    (page.sight, page.are_records_blocked) = (Sight::Offline { has_network: false }, true);
    page.read_records();
    page.pass(50);
    page.sight = Sight::Clear;
    page.pass(2);
    page.are_records_blocked = false;
    page.pass(25);
    assert_eq!(problems(&page), []);
}

/// Regression test: "One may fail" 11 s after the page had last seen the node crash, as far as it could watch.
#[test]
fn a_page_that_was_blind_because_its_only_gateway_was_down_still_expects_the_relapses_of_a_node() {
    let mut page = after(0, &[]);
    relapse(&mut page, (2, Killed), 3);
    (page.gateways[0].is_running, page.sight) = (false, Sight::Offline { has_network: true });
    page.read_records();
    page.pass(45);

    // It has no state.
    (page.gateways[0], page.sight) = (Gateway::start(0, &page.cluster, page.now), Sight::Clear);
    page.pass(30);
    assert_eq!(problems(&page), [Key::Unstable(2)]);
    page.pass(35);
    assert_eq!(problems(&page), []);
}

/// Regression test: the time counted for the node because the gateway had watched, although it had seen a crash.
#[test]
fn a_page_that_was_offline_goes_on_counting_from_a_relapse_that_a_new_gateway_has_seen_meanwhile() {
    let mut page = after(0, &[]);
    relapse(&mut page, (2, Killed), 3);
    (page.sight, page.are_records_blocked) = (Sight::Offline { has_network: false }, true);
    page.read_records();
    page.gateways[0] = Gateway::start(0, &page.cluster, page.now);
    page.pass(20);
    relapse(&mut page, (2, Killed), 1);

    (page.sight, page.are_records_blocked) = (Sight::Clear, false);
    page.pass(45);
    assert_eq!(problems(&page), [Key::Unstable(2)]);
    page.pass(15);
    assert_eq!(problems(&page), []);
}

/// Regression test: its minute ran from the end of one cut, and was over in the middle of the next.
#[test]
fn a_link_stays_cut_between_long_cuts() {
    for mut page in pages() {
        for count in 1..=6 {
            pass_with(&mut page, &[CUT], 45);
            pass_with(&mut page, &[], 25);
            assert_eq!(problems(&page).is_empty(), count < 3, "{count}");
        }
    }
}

/// Regression test: one gateway of two had lost its way to that node, and the link stayed "cut" for two minutes.
#[test]
fn a_repaired_link_earns_trust_while_only_the_way_to_one_of_its_ends_is_lost() {
    let mut page = after(0, &[]);
    relapse(&mut page, CUT, 3);
    pass_with(&mut page, &[(1, Hidden)], 45);
    pass_with(&mut page, &[], 30);
    assert_eq!(problems(&page), []);
}

/// Regression test: "One may fail" for a second, although the link had been cut again during the sleep.
#[test]
fn a_page_that_wakes_does_not_count_on_a_link_whose_test_is_in_doubt() {
    for has_slept in [false, true] {
        let mut observer = Observer::settled();
        if has_slept {
            observer.now = observer.now + 100 * SECOND;
        }
        for (node, peer, passed) in [(1, 2, None), (2, 0, Some(true))] {
            let tests = vec![PeerTest { peer, passed, is_own: true, at: observer.now }];
            observer.nodes[node].reply = Reply::Report(PeerReport { size: 3, tests, ..PeerReport::default() });
        }
        observer.pass(3);
        assert_eq!(observer.status().may_fail(), Some(if has_slept { 0 } else { 1 }));
    }
}

/// Regression test: "One may fail" in the seconds in which the record's lag had ended, and the page had yet to find the next.
#[test]
fn a_page_that_has_read_of_a_lag_counts_on_the_node_only_once_it_has_seen_that_keep_up() {
    let mut observer = Observer::start();
    observer.monitor.handle([Observation::Recorded(Some(recorded(&[Key::Lagging(2)])))], observer.now);
    observer.monitor.handle([Observation::Recorded(Some(recorded(&[])))], observer.now);

    for (committed, may_fail) in [(990, 0), (1_000, 1)] {
        observer.nodes[2].health.commit_index = Some(committed);
        observer.pass(3);
        assert_eq!(observer.status().may_fail(), Some(may_fail), "{committed}");
    }
}

/// Regression test: each time that the page found it again counted as a relapse.
#[test]
fn a_fault_that_outlasts_the_sleeps_of_a_page_counts_once() {
    for class in [Class::Checks, Class::Calls] {
        let mut page = calm_page();
        pass_with(&mut page, &[(2, Requests(class, Effect::Fail, 100))], 35);
        for _ in 0..3 {
            page.sight = Sight::Paused;
            page.pass(12);
            page.sight = Sight::Clear;
            page.pass(30);
            assert_eq!(problems(&page), [Key::FailingCalls(2)], "{class:?}");
        }
    }
}

/// Regression test: five cuts in a row counted as one, and "One may fail" as soon as the way to that end was repaired.
#[test]
fn the_cuts_of_a_link_are_counted_while_only_its_peers_reach_one_end() {
    for mut page in pages() {
        pass_with(&mut page, &[(1, Hidden)], 70);
        for _ in 0..3 {
            pass_with(&mut page, &[(1, Hidden), CUT], 16);
            pass_with(&mut page, &[(1, Hidden)], 8);
        }
        pass_with(&mut page, &[], 35);
        assert_eq!((problems(&page), page.status().may_fail()), (vec![Key::Link(1, 2)], Some(0)));
    }
}

#[test]
fn a_lasting_cut_in_one_direction_counts_once_although_the_end_that_reports_it_keeps_being_unreachable() {
    for mut page in pages() {
        for _ in 0..4 {
            pass_with(&mut page, &[(1, CannotReach(2))], 20);
            pass_with(&mut page, &[(1, CannotReach(2)), (1, Hidden)], 20);
        }
        pass_with(&mut page, &[], 25);
        assert!(!problems(&page).contains(&Key::Link(1, 2)));
    }
}

/// Regression test: "One may fail" 18 s after the third crash, all of which were listed.
#[test]
fn the_crashes_of_a_node_are_counted_while_it_is_unreachable_in_between() {
    for crashes in [2, 3] {
        for mut page in pages() {
            for _ in 0..crashes {
                pass_with(&mut page, &[(2, Hidden)], 15);
                pass_with(&mut page, &[(2, Killed)], 15);
            }
            pass_with(&mut page, &[], 30);
            assert_eq!(problems(&page) == [Key::Unstable(2)], crashes == 3, "{crashes}");
        }
    }
}

/// Regression test: a probe kept restarting both ends, and the link stayed "cut" for a minute after its repair.
#[test]
fn a_cut_counts_once_although_its_ends_have_no_test_of_it_just_after_each_restart() {
    let mut observer = Observer::settled();
    let mut report = |passed: Option<bool>, uptime: u32, seconds: u32| {
        for _ in 0..seconds {
            for (node, peer) in [(1, 2), (2, 1)] {
                let test = passed.map(|_| PeerTest { peer, passed, is_own: true, at: observer.now });
                let (tests, uptime) = (Vec::from_iter(test), Some(uptime * SECOND));
                observer.nodes[node].reply = Reply::Report(PeerReport { size: 3, tests, uptime, ..Default::default() });
            }
            observer.pass(1);
        }
    };
    for _ in 0..3 {
        report(Some(false), 10, 10);
        report(None, 1, 2);
    }
    report(Some(true), 10, 10);
    assert_eq!(observer.status().problem(Key::Link(1, 2)), None);
}
