//! A gateway begins another run with each restart, pause or change of its list. That changes nothing about which nodes it counts on.

use monitor::Key;

use crate::cluster::Defect::{self, *};
use crate::cluster::{Class, Effect};
use crate::page::Page;
use crate::rules::after;

const DEFECTS: [Defect; 5] = [
    Killed,
    Frozen,
    Isolated,
    Requests(Class::Calls, Effect::Fail, 100),
    Requests(Class::All, Effect::Delay(900), 100),
];

/// Lets time pass while the gateway restarts every 13 s. Returns whether it has called node 2 unstable meanwhile.
fn pass(page: &mut Page, seconds: u64) -> bool {
    let mut was_unstable = false;
    for _ in 0..seconds {
        if (page.now.as_millis() / 1_000).is_multiple_of(13) {
            page.gateways[0].restart(&page.cluster, page.now);
            // Its first review comes before any check has ended.
            page.gateways[0].review(&page.cluster, &[], page.now);
        }
        page.pass(1);
        was_unstable |= page.gateways[0].status().problem(Key::Unstable(2)).is_some();
    }
    was_unstable
}

/// Lets a defect of node 2 come and go once, and returns whether it is unstable afterwards.
fn relapse(page: &mut Page, defect: Defect) -> bool {
    page.cluster.defects = vec![(2, defect)];
    pass(page, 20);
    page.cluster.defects.clear();
    pass(page, 19)
}

/// Regression test: "One may fail" beside a node that crashed again and again.
#[test]
fn a_node_is_unstable_from_its_third_relapse_although_no_run_has_seen_two() {
    for defect in DEFECTS {
        let mut page = after(0, &[]);
        assert_eq!([(); 3].map(|()| relapse(&mut page, defect)), [false, false, true], "{defect:?}");
    }
}

#[test]
fn a_fault_that_outlasts_many_runs_is_no_relapse() {
    for defect in DEFECTS {
        assert!(!pass(&mut after(0, &[(2, defect)]), 120), "{defect:?}");
    }
}

/// Regression test: each run began the minute anew.
#[test]
fn a_node_is_trusted_again_after_a_minute_although_no_run_has_lasted_so_long() {
    let mut page = after(0, &[]);
    assert_eq!([(); 3].map(|()| relapse(&mut page, Killed)).last(), Some(&true));

    pass(&mut page, 60);
    assert!(!pass(&mut page, 30));
}

/// Regression test: a node was returned to service unrepaired, and counted as a spare.
#[test]
fn a_maintenance_clears_the_relapses_of_a_node_unless_it_is_unstable() {
    for (relapses, is_unstable) in [(2, false), (3, true)] {
        let mut page = after(0, &[]);
        (0..relapses).for_each(|_| _ = relapse(&mut page, Killed));
        page.gateways[0].out_of_service = vec![2];
        pass(&mut page, 27);
        page.gateways[0].out_of_service.clear();
        assert_eq!(pass(&mut page, 3), is_unstable);
        assert_eq!(relapse(&mut page, Killed), is_unstable);
    }
}

/// Regression test: for the seconds after each restart, `vcube_nodes_may_fail` counted on a node that lagged or had lost a link.
#[test]
fn a_lasting_fault_lowers_the_margin_from_the_first_second_of_a_run_and_only_while_it_lasts() {
    for defect in [Stuck, Trailing, CutFrom(1), CannotReach(1)] {
        let mut page = after(30, &[(2, defect)]);
        for second in 0..30 {
            pass(&mut page, 1);
            assert_ne!(page.gateways[0].status().may_fail(), Some(1), "{defect:?} at {second} s");
        }

        page.cluster.defects.clear();
        page.gateways[0].restart(&page.cluster, page.now);
        page.pass(12);
        assert_eq!(page.gateways[0].status().may_fail(), Some(1), "{defect:?}");
    }
}

/// Regression test: each run began the minute anew, because its first review had no check of the node.
#[test]
fn faults_that_are_more_than_a_minute_apart_make_no_node_unstable() {
    for defect in [Killed, Frozen, Isolated, Requests(Class::All, Effect::Delay(900), 100)] {
        let mut page = after(0, &[]);
        for _ in 0..4 {
            assert!(!relapse(&mut page, defect), "{defect:?}");
            pass(&mut page, 59);
        }
    }
}

/// Regression test: a node went on crashing in its maintenance, and returned as a spare.
#[test]
fn a_node_that_is_down_in_its_maintenance_earns_no_trust() {
    let mut page = after(0, &[]);
    (0..3).for_each(|_| _ = relapse(&mut page, Killed));
    page.gateways[0].out_of_service = vec![2];
    (0..4).for_each(|_| _ = relapse(&mut page, Killed));
    assert_eq!(page.gateways[0].status().healthy(), 2);

    page.gateways[0].out_of_service.clear();
    assert!(pass(&mut page, 3));
    pass(&mut page, 45);
    assert!(!pass(&mut page, 3));
}

/// Regression test: only an open incident had handed that on, and a maintenance ends those.
#[test]
fn a_node_that_kept_failing_bookings_stays_unstable_for_a_minute_also_in_a_maintenance() {
    for out_of_service in [vec![], vec![2]] {
        let mut page = after(60, &[(2, Requests(Class::Bookings, Effect::Fail, 50))]);
        page.cluster.defects.clear();
        page.gateways[0].out_of_service = out_of_service;
        pass(&mut page, 27);
        page.gateways[0].out_of_service.clear();
        pass(&mut page, 2);
        assert_eq!(page.gateways[0].status().may_fail(), Some(0));

        pass(&mut page, 45);
        assert_eq!(page.gateways[0].status().may_fail(), Some(1));
    }
}

/// Regression test: "One may fail" for the second until the record said again that the node was unstable.
#[test]
fn a_page_counts_on_a_node_only_once_the_record_has_the_end_of_its_maintenance() {
    let mut page = after(0, &[]);
    page.gateways[0].out_of_service = vec![2];
    page.pass(12);
    assert_eq!(page.status().may_fail(), Some(0));

    page.gateways[0].out_of_service.clear();
    page.pass_until(|status| status.may_fail() == Some(1));
}

/// Regression test: only the crashes of a node were remembered while it was switched off.
#[test]
fn an_unstable_node_earns_no_trust_while_it_is_gone_whatever_its_fault_was() {
    let cases = DEFECTS.into_iter().flat_map(|defect| [(defect, vec![2], 150), (defect, vec![], 50)]);
    for (defect, out_of_service, gone_for) in cases {
        let mut page = after(0, &[]);
        (0..3).for_each(|_| _ = relapse(&mut page, defect));
        (page.gateways[0].out_of_service, page.cluster.defects) = (out_of_service, vec![(2, Killed)]);
        pass(&mut page, gone_for);
        page.cluster.defects.clear();
        pass(&mut page, 6);
        page.gateways[0].out_of_service.clear();
        assert!(pass(&mut page, 3), "{defect:?}");
    }
}

/// Regression test: a maintenance forgave the faults that began in it too.
#[test]
fn a_node_that_keeps_being_cut_off_in_its_maintenance_returns_as_unstable() {
    let mut page = after(0, &[]);
    page.gateways[0].out_of_service = vec![2];
    for defects in [vec![(2, Isolated)], vec![]].into_iter().cycle().take(6) {
        page.cluster.defects = defects;
        page.pass(12);
    }
    page.gateways[0].out_of_service.clear();
    assert!(pass(&mut page, 3));
}

/// Regression test: "3 faults in quick succession", of which two lay before a long stop.
#[test]
fn a_stop_of_more_than_a_minute_parts_the_faults_of_a_node() {
    let mut page = after(0, &[]);
    (0..2).for_each(|_| _ = relapse(&mut page, Isolated));
    page.cluster.defects = vec![(0, Killed), (1, Killed)];
    pass(&mut page, 70);
    page.cluster.defects.clear();
    pass(&mut page, 15);
    assert!(!relapse(&mut page, Isolated));
}

/// Regression test: its requests were not counted in a maintenance, so that "Resolved" came between two pauses.
#[test]
fn a_node_that_goes_on_stalling_in_its_maintenance_stays_unstable() {
    let mut page = after(0, &[]);
    for stall in 0..12 {
        page.gateways[0].out_of_service = if stall < 4 { vec![] } else { vec![2] };
        page.cluster.defects = vec![(2, Requests(Class::Calls, Effect::Delay(3_000), 100))];
        page.pass(1);
        page.cluster.defects.clear();
        page.pass(12);
    }
    page.gateways[0].out_of_service.clear();
    page.pass(2);
    assert!(page.gateways[0].status().problem(Key::Unstable(2)).is_some());
}

/// Regression test: a maintenance forgave a node its problems, but not its single requests.
#[test]
fn a_maintenance_forgives_a_node_the_stalls_before_it() {
    let stall = |page: &mut Page| {
        page.cluster.defects = vec![(2, Requests(Class::Calls, Effect::Delay(3_000), 100))];
        page.pass(1);
        page.cluster.defects.clear();
        page.pass(12);
    };

    for (out_of_service, is_unstable) in [(vec![], true), (vec![2], false)] {
        let mut page = after(0, &[]);
        (0..2).for_each(|_| stall(&mut page));
        page.gateways[0].out_of_service = out_of_service;
        page.pass(10);
        page.gateways[0].out_of_service.clear();
        page.pass(10);
        stall(&mut page);
        assert_eq!(page.gateways[0].status().problem(Key::Unstable(2)).is_some(), is_unstable);
    }
}

/// Regression test: "One may fail" between two cuts, after which the loss of a node stopped bookings.
#[test]
fn a_link_counts_as_cut_from_its_third_cut_until_it_has_worked_for_a_minute_although_no_run_has_seen_two() {
    let is_cut = |page: &Page| page.gateways[0].status().problem(Key::Link(1, 2)).is_some();
    let mut page = after(0, &[]);
    let cuts = [(); 3].map(|()| {
        relapse(&mut page, CutFrom(1));
        is_cut(&page)
    });
    assert_eq!(cuts, [false, false, true]);

    page.reload();
    pass(&mut page, 20);
    assert_eq!([page.gateways[0].status().may_fail(), page.status().may_fail()], [Some(0); 2]);

    pass(&mut page, 40);
    assert_eq!((is_cut(&page), page.status().may_fail()), (false, Some(1)));
}

#[test]
fn a_cut_that_outlasts_many_runs_is_over_with_its_repair() {
    let mut page = after(0, &[(2, CutFrom(1))]);
    pass(&mut page, 50);
    page.cluster.defects.clear();
    pass(&mut page, 20);
    assert!(page.gateways[0].status().problem(Key::Link(1, 2)).is_none());
}
