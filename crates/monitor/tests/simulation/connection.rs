//! What is said while the page's own connection may be at fault.

use failover::{Duration, Timestamp};
use monitor::{Contact, Failing, Fault, Key, NodeStatus, Observation, Recorded, Remedy, Sight};

use crate::cluster::{Class, Cluster, Defect, Effect};
use crate::page::{Page, recorded};
use crate::relapses::relapse;
use crate::rules::after;
use crate::witnesses::calm_page;

/// Regression test: a bad connection of the administrator made every node unstable.
#[test]
fn lost_requests_make_a_node_unstable_only_if_another_loses_none() {
    for (losing, unstable) in [(vec![0, 1, 2], vec![]), (vec![1, 2], vec![Key::Unstable(1), Key::Unstable(2)])] {
        let mut page = calm_page();
        for _ in 0..4 {
            page.losing = losing.clone();
            page.pass(12);
        }

        assert_eq!(page.incidents, unstable);
    }
}

/// Regression test: the node in use failed first, and was "down" for a second each time, and then "unstable".
#[test]
fn a_connection_of_the_page_that_keeps_dropping_out_is_held_against_no_node() {
    for (off, on, phase) in [3, 5, 8].into_iter().flat_map(|off| (0..10).map(move |phase| (off, 6, phase))) {
        let mut page = calm_page();
        page.pass(phase);
        for second in 0..6 * (off + on) {
            if second % (off + on) == 0 {
                // The second ends before the page has asked again.
                page.disconnected_until = page.now + Duration::from_millis(off * 1_000 - 5);
            }
            if second % 10 == phase {
                page.read();
            }
            page.pass(1);

            let status = page.status();
            let is_blamed = |node: &NodeStatus| !node.problems.is_empty();
            let are_all_lost = status.nodes.iter().all(|node| node.contact == Contact::Lost);
            let is_fair = are_all_lost || status.sight != Sight::Clear || !status.nodes.iter().any(is_blamed);
            assert!(is_fair, "{off} s off, from {phase} s, at {second} s: {:?}", status.problems);
        }
        assert!(page.incidents.iter().all(|key| key.nodes().is_empty()), "{off} s, {phase} s: {:?}", page.incidents);
    }
}

/// Regression test: the page reached that node through a gateway with a slow network, and the others through another.
#[test]
fn a_node_that_is_slow_only_for_the_page_is_not_slow_if_gateways_watch_it() {
    for problems in [vec![], vec![Key::Slow(0)]] {
        let mut page = calm_page();
        page.cluster.defects.push((0, Defect::Late));
        page.hear_of_record(recorded(&problems));
        page.pass(30);

        assert_eq!(page.incidents, problems);
    }
}

/// Regression test: a minute after the repair, the errors of one node were forgotten first, and the others became unstable.
#[test]
fn requests_that_were_lost_at_every_node_are_held_against_none_afterwards() {
    let mut page = Page::open(Cluster::new(3), 1, Timestamp::from_millis(1_000));
    page.pass(15);
    for losing in [vec![0, 1, 2], vec![0, 1, 2], vec![0, 1, 2], vec![1, 2]] {
        page.losing = losing;
        page.pass(12);
    }

    page.pass(90);
    assert_eq!(page.incidents, []);
}

#[test]
fn without_a_gateway_a_node_that_keeps_stalling_is_unstable_unless_all_that_run_do() {
    let stall = |node| (node, Defect::Requests(Class::Reports, Effect::Delay(3_000), 100));
    let cases = [
        (vec![], vec![stall(1)], vec![Key::Unstable(1)]),
        (vec![], vec![stall(0), stall(1), stall(2)], vec![]),
        (vec![(2, Defect::Killed)], vec![stall(0), stall(1)], vec![Key::Absent(2)]),
    ];
    for (lasting, recurring, problems) in cases {
        let mut page = calm_page();
        page.cluster.defects = lasting.clone();
        page.pass(90);
        for _ in 0..12 {
            page.cluster.defects.extend(&recurring);
            page.pass(2);
            page.cluster.defects = lasting.clone();
            page.pass(5);
        }

        assert_eq!(page.incidents, problems);
    }
}

#[test]
fn a_node_in_maintenance_does_not_show_that_the_connection_of_the_page_is_sound() {
    let mut page = calm_page();
    page.set_maintenance(2, true);
    for _ in 0..4 {
        page.losing = vec![0, 1, 2];
        page.pass(12);
    }
    assert_eq!(page.incidents, []);
}

#[test]
fn a_slow_connection_of_the_page_raises_no_incident() {
    for lag_ms in [600..=600, 100..=1_500, 500..=3_500, 3_500..=3_500] {
        let mut page = calm_page();
        page.lag_ms = lag_ms;
        for _ in 0..20 {
            page.read();
            page.pass(10);
        }
        assert_eq!(page.incidents, [], "{:?}", page.lag_ms);
    }
}

/// Regression test: the page used a spare gateway for one node, whose way passed only health checks, and blamed that node.
#[test]
fn the_way_is_blamed_for_the_failed_requests_of_a_page_if_a_gateway_gets_the_report_of_that_node() {
    for (present, is_terse, failing, remedy) in [
        (vec![0, 1, 2], false, Failing::CallsFromHere, Remedy::RepairLink),
        (vec![0, 2], false, Failing::Calls, Remedy::ReadLog),
        (vec![0, 1, 2], true, Failing::Calls, Remedy::ReadLog),
    ] {
        let mut cluster = Cluster::new(3);
        cluster.is_terse = is_terse;
        let mut page = Page::open(cluster, 1, Timestamp::from_millis(1_000));
        page.pass(20);
        page.cluster.defects.push((1, Defect::Erring));
        page.pass(60);
        page.hear_of_record(Recorded {
            present: present.into_iter().collect(),
            read_at: page.now,
            ..Recorded::default()
        });

        let advice = &page.status().advice[0];
        assert_eq!((advice.problems[0].fault, advice.remedy), (Fault::FailingCalls(failing), remedy));
    }
}

#[test]
fn the_alert_for_failed_requests_of_a_page_waits_for_the_word_of_the_gateways() {
    let mut page = calm_page();
    page.cluster.defects.push((1, Defect::Erring));
    for _ in 0..15 {
        let recorded = Recorded { present: [0, 1, 2].into(), read_at: page.now, ..Recorded::default() };
        page.hear(vec![Observation::Recorded(Some(recorded))]);
    }

    let told = Vec::from_iter(page.alerts.iter().flat_map(|alert| &alert.began).map(|problem| problem.fault));
    assert_eq!(told, [Fault::FailingCalls(Failing::CallsFromHere)]);
}

/// Regression test: the proxy of the administrator's office passed only health checks, and all nodes "failed requests".
#[test]
fn the_way_is_blamed_for_all_nodes_together_except_those_whose_reports_no_gateway_gets() {
    let mut page = calm_page();
    page.cluster.defects.extend(page.cluster.nodes().map(|node| (node, Defect::Erring)));
    page.pass(60);
    page.hear_of_record(Recorded {
        present: [0, 1, 2].into(),
        unreported: [2].into(),
        read_at: page.now,
        ..Recorded::default()
    });

    let faults = [0, 1, 2].map(|node| page.status().problem(Key::FailingCalls(node)).map(|problem| problem.fault));
    let expected = [Failing::CallsFromHere, Failing::CallsFromHere, Failing::Calls];
    assert_eq!(faults, expected.map(|failing| Some(Fault::FailingCalls(failing))));

    assert_eq!((page.status().is_stopped(), page.status().advice[0].remedy), (true, Remedy::RepairLink));
    page.hear_of_booking();
    assert_eq!((page.status().is_stopped(), page.status().advice[0].remedy), (false, Remedy::ReadLog));
}

/// Regression test: "Node 2 is unstable", while the gateway and the travellers met with nothing.
#[test]
fn requests_that_only_this_page_loses_make_a_node_unstable_only_without_a_gateway() {
    for has_gateway in [false, true] {
        let mut page = if has_gateway { after(30, &[]) } else { calm_page() };
        for _ in 0..4 {
            page.losing.push(2);
            page.pass(12);
        }
        assert_eq!(page.status().problem(Key::Unstable(2)).is_some(), !has_gateway);
    }
}

fn change_network(page: &mut Page) {
    for sight in [Sight::Offline { has_network: false }, Sight::Clear] {
        page.sight = sight;
        page.pass(2);
    }
}

/// Regression test: "One may fail" beside a node that kept crashing, once the laptop had changed its network.
#[test]
fn a_page_that_was_offline_for_a_moment_still_knows_what_keeps_failing() {
    let cases = [
        (Defect::Killed, Key::Unstable(2)),
        (Defect::Isolated, Key::Unstable(2)),
        (Defect::CutFrom(1), Key::Link(1, 2)),
    ];
    for ((defect, key), was_patchy) in cases.into_iter().flat_map(|case| [(case, false), (case, true)]) {
        let mut page = calm_page();
        relapse(&mut page, (2, defect), 3);
        for _ in 0..3 {
            page.losing = if was_patchy { vec![0, 1, 2] } else { Vec::new() };
            page.pass(4);
        }
        change_network(&mut page);
        page.pass(15);

        let problems = Vec::from_iter(page.status().problems.iter().map(|problem| problem.key));
        assert_eq!((problems, page.status().may_fail()), (vec![key], Some(0)), "{defect:?}, {was_patchy}");
    }
}

#[test]
fn a_page_that_was_offline_for_a_moment_counts_on_what_the_nodes_have_reported() {
    for (defect, key) in [(Defect::Isolated, Key::Unstable(2)), (Defect::CutFrom(1), Key::Link(1, 2))] {
        let mut page = calm_page();
        relapse(&mut page, (2, defect), 2);
        change_network(&mut page);
        relapse(&mut page, (2, defect), 1);
        page.pass(15);
        assert!(page.status().problem(key).is_some(), "{defect:?}");
    }
}

/// Regression test: "One may fail" stood above "The link is cut, ongoing".
#[test]
fn a_page_that_has_slept_learns_from_the_gateways_that_a_link_has_kept_failing() {
    let mut page = after(0, &[]);
    relapse(&mut page, (2, Defect::CutFrom(1)), 3);
    page.sight = Sight::Paused;
    relapse(&mut page, (2, Defect::CutFrom(1)), 3);
    page.sight = Sight::Clear;
    page.pass(8);
    assert_eq!((page.status().problem(Key::Link(1, 2)).is_some(), page.status().may_fail()), (true, Some(0)));
}

/// Regression test: four crashes were in the list, and the node was counted on.
#[test]
fn a_page_that_was_offline_for_a_moment_counts_on_the_crashes_that_it_had_confirmed() {
    let mut page = calm_page();
    relapse(&mut page, (2, Defect::Killed), 2);
    change_network(&mut page);
    page.pass(8);
    relapse(&mut page, (2, Defect::Killed), 1);
    assert!(page.status().problem(Key::Unstable(2)).is_some());
}
