#![cfg(test)]

use monitor::Remedy;

use super::*;
use crate::api_service::failover::{Duration, Maintenance};
use crate::operator::examples::{
    changed, english, failing_bookings, intercepted, offline, problem, well, with_dead, with_problems,
};

const SLOW: Fault = Fault::Slow(Duration::from_secs(2));

/// Returns the title, the tally, the explanation and the words of the pill.
fn told(status: &Status) -> [String; 4] {
    let lasted = |problem: &Problem| if problem.key.is_of_bookings() { "9 s".into() } else { String::new() };
    [
        english(|| title(status, &lasted)),
        english(|| tally(status)),
        english(|| explanation(status)),
        english(|| brief(status, Some(1))),
    ]
}

#[test]
fn a_healthy_cluster_says_how_many_nodes_may_fail() {
    assert_eq!(
        told(&well(3)),
        ["Bookings are working", "3 of 3 nodes are healthy.", "One may fail without any interruption.", "node 1 · 3/3"]
    );
    assert_eq!(told(&well(5))[2], "2 may fail without any interruption.");
    assert_eq!(told(&well(2))[2], "If a node fails, bookings stop.");
}

#[test]
fn a_dead_node_is_named_once_with_what_can_still_be_spared() {
    assert_eq!(
        told(&with_dead(3, &[2])),
        [
            "Bookings continue. Node 2 is down.",
            "2 of 3 nodes are healthy.",
            "If another one fails, bookings stop.",
            "Node 2 down · 2/3"
        ]
    );
    assert_eq!(told(&with_dead(5, &[2]))[2], "1 more may fail without any interruption.");
    assert_eq!(told(&with_dead(5, &[2, 4]))[0], "Bookings continue. Nodes 2 and 4 are down.");
}

#[test]
fn without_bookings_the_title_says_why_and_for_how_long() {
    assert_eq!(
        told(&with_dead(3, &[1, 2])),
        ["Bookings have been stopped for 9 s", "1 of 3 nodes can be reached.", "", "Bookings stopped · 1/3"]
    );
    assert_eq!(
        told(&failing_bookings()),
        [
            "Bookings are failing, and have been for 9 s",
            "3 of 3 nodes can be reached.",
            "",
            "Bookings are failing · 3/3"
        ]
    );
    assert_eq!(
        told(&with_dead(3, &[0, 1, 2])),
        ["The service cannot be reached", "0 of 3 nodes can be reached.", "", "Unreachable · 0/3"]
    );
}

#[test]
fn the_explanation_says_that_travellers_do_not_get_as_far_as_an_attempt() {
    let fault = Fault::FailingBookings { attempts: 0, at: FailsAt::Read(Read::Seats) };
    let status = changed(failing_bookings(), |status| status.problems[0].fault = fault);
    assert_eq!(told(&status)[2], "Travellers cannot load the seats.");
}

#[test]
fn a_page_that_reaches_no_node_says_that_the_gateways_see_bookings_fail() {
    let failing = failing_bookings().problems[0];
    let status = changed(with_dead(3, &[0, 1, 2]), |status| status.problems.insert(1, failing));
    assert_eq!(told(&status)[2], "Bookings are failing.");
}

#[test]
fn a_device_without_a_network_is_told_from_a_site_that_cannot_be_reached() {
    let [title, _, why, brief] = told(&offline(false));
    assert_eq!(
        [title, why, brief],
        [
            "This device is offline",
            "This says nothing about the nodes: check the connection of this device.",
            "Offline · 3/3"
        ]
    );

    let [title, _, why, brief] = told(&offline(true));
    assert_eq!([title, brief], ["This site and its nodes cannot be reached", "Site unreachable · 3/3"]);
    assert_eq!(why, english(|| connection().local_fault_text.to_owned()));
}

#[test]
fn nothing_is_promised_that_the_nodes_have_not_confirmed() {
    let unchecked = changed(well(3), |status| status.nodes[2].contact = Contact::Unchecked);
    assert_eq!(told(&unchecked), ["Checking the nodes", "2 of 3 nodes are healthy.", "", "Checking · 2/3"]);

    let in_doubt = changed(with_dead(3, &[2]), |status| status.bookings = Bookings::Unknown);
    let [title, _, why, _] = told(&in_doubt);
    assert_eq!([title, why], ["Node 2 is down.", "Bookings cannot be confirmed. Do not stop nodes 0 and 1."]);

    let booked = changed(well(3), |status| status.reports_quorum = false);
    assert_eq!(
        told(&booked)[..3],
        ["Bookings are working", "3 of 3 nodes answer.", "They do not report how many may fail."]
    );

    let untold = changed(booked, |status| status.bookings = Bookings::Unknown);
    assert_eq!(
        told(&untold)[..3],
        ["All nodes answer", "3 of 3 nodes answer.", "They do not report whether bookings are possible."]
    );
}

/// Regression test: the nodes were said to answer and not to report, while only a full gateway answered.
#[test]
fn what_answers_in_place_of_the_nodes_is_not_taken_for_them() {
    let [_, tally, why, _] = told(&intercepted());
    assert_eq!(tally, "Something else answers in place of the nodes.");
    assert!(why.starts_with("Bookings cannot be confirmed."), "{why}");
}

#[test]
fn not_everything_is_said_to_work_while_a_member_outside_the_list_is_suspected() {
    assert_eq!(told(&changed(well(2), |status| status.size = 3))[0], "Bookings continue.");
}

#[test]
fn a_member_outside_the_list_is_no_spare() {
    let status = changed(well(2), |status| (status.size, status.unlisted) = (3, 1));
    assert_eq!(told(&status)[0], "Bookings continue.");
    assert_eq!(
        told(&status)[2],
        "A single failure may now stop bookings. Do not stop nodes 0 and 1. \
         1 member outside the list is not counted as a spare, because this page cannot check it."
    );
}

#[test]
fn a_learner_is_named_because_it_lowers_the_margin() {
    let status = changed(well(3), |status| status.nodes[2].is_learner = true);
    assert_eq!(told(&status)[0], "Bookings continue. Node 2 does not vote yet.");
    assert_eq!(Severity::of(&status), Severity::Recovering);
}

#[test]
fn nodes_without_a_problem_that_are_not_well_either_are_named_the_gravest_first() {
    let returning = changed(well(3), |status| status.nodes[1].contact = Contact::Returning);
    assert_eq!(
        told(&returning),
        [
            "Bookings continue. Node 1 is coming back.",
            "3 of 3 nodes are working.",
            "One may fail without any interruption.",
            "Node 1 is coming back · 2/3"
        ]
    );

    let all = changed(returning, |status| {
        status.nodes[0].contact = Contact::Irregular;
        status.nodes[0].maintenance = Some(Maintenance::OutOfService);
        status.nodes[2].contact = Contact::Doubtful;
    });
    let [title, _, why, _] = told(&all);
    assert_eq!(title, "Bookings continue. Node 2 is not responding normally.");
    let margin = english(|| margin(&all).expect("bookings continue"));
    assert_eq!(why, format!("{margin} Node 1 is coming back. Node 0 is out of service."));
}

#[test]
fn several_problems_are_left_to_the_lines_of_advice() {
    let lagging = (Key::Lagging(1), Fault::Lagging { entries: 40 }, Remedy::ReadLog);
    let two = with_problems(&[lagging, (Key::Slow(2), SLOW, Remedy::ReadLog)]);
    assert_eq!(
        told(&two),
        [
            "Bookings continue.",
            "1 of 3 nodes is healthy.",
            "One may fail without any interruption.",
            "Node 1 is lagging behind · 1/3"
        ]
    );
    assert_eq!(told(&changed(two, |status| status.bookings = Bookings::Unknown))[0], "Several problems");
}

#[test]
fn nothing_can_be_spared_between_recurring_stops_or_beside_a_cut_link() {
    let [title, _, why, _] = told(&changed(well(3), |status| status.stops_recur = true));
    assert_eq!(
        [title, why],
        ["Bookings continue. Interruptions keep recurring.", "A single failure may now stop bookings."]
    );

    let cut = with_problems(&[(Key::Link(0, 1), Fault::LinkCut { is_one_way: false }, Remedy::RepairLink)]);
    assert_eq!(told(&cut)[2], "A single failure may now stop bookings. Do not stop node 2.");
}

#[test]
fn problems_of_a_kind_share_a_sentence_and_those_of_bookings_have_none() {
    let cases = [
        (Key::Stopped, Fault::Stopped, ""),
        (Key::Absent(1), Fault::Unreachable { by_gateway: true }, "The gateway cannot reach node 1."),
        (Key::Absent(1), Fault::Unreachable { by_gateway: false }, "Node 1 cannot be reached from here."),
        (Key::Absent(1), Fault::UnreachableLeader, "Node 1 cannot be reached, but still leads."),
        (Key::UnlistedDown, Fault::UnlistedDown { count: 2 }, "2 members that are not in the list are down."),
        (Key::CutOff(1), Fault::CutOff, "Node 1 is cut off from the majority."),
        (
            Key::FailingCalls(1),
            Fault::FailingCalls(Failing::CallsOfGateway),
            "Node 1 has failed requests in the last minute.",
        ),
        (Key::FailingCalls(1), Fault::FailingCalls(Failing::Bookings), "Node 1 has failed bookings."),
        (Key::FailingCalls(1), Fault::FailingCalls(Failing::SignIns), "Node 1 has failed sign-ins in the last minute."),
        (
            Key::FailingCalls(1),
            Fault::FailingCalls(Failing::CallsFromHere),
            "Requests to node 1 fail from here, but a gateway reaches it.",
        ),
        (Key::FailingCalls(1), Fault::FailingCalls(Failing::Checks), "Node 1 fails health checks."),
        (Key::Unstable(1), Fault::Unstable { occurrences: 3 }, "Node 1 is unstable."),
        (Key::Link(0, 2), Fault::LinkCut { is_one_way: false }, "The link between nodes 0 and 2 is cut."),
        (
            Key::Link(0, 2),
            Fault::LinkCut { is_one_way: true },
            "The link between nodes 0 and 2 is cut in one direction.",
        ),
        (Key::Misconfigured(2), Fault::OtherCluster, "Node 2 belongs to another cluster."),
        (Key::Misconfigured(2), Fault::SameAs(0), "Node 0 and node 2 are the same."),
    ];
    for (key, fault, expected) in cases {
        assert_eq!(english(|| name_problems(&[problem(key, fault)]).concat()), expected);
    }

    let three = [problem(Key::Slow(0), SLOW), problem(Key::CutOff(1), Fault::CutOff), problem(Key::Slow(2), SLOW)];
    assert_eq!(
        english(|| name_problems(&three).join(" ")),
        "Nodes 0 and 2 are slow. Node 1 is cut off from the majority."
    );
}

#[test]
fn only_a_node_that_is_down_on_the_word_of_one_peer_is_doubted() {
    let mut nodes = with_dead(3, &[2]).nodes;
    nodes.iter_mut().for_each(|node| node.sole_tester = Some(0));
    let doubt = |index: usize| english(|| doubt_about_sole_tester(index, &nodes[index]).unwrap_or_default());
    assert_eq!([doubt(2), doubt(1)], ["If node 2 works, check its link to node 0, which alone tests it.", ""]);
}

#[test]
fn more_than_two_cut_links_share_a_sentence() {
    let cuts = [(0, 1), (0, 2), (1, 2)]
        .map(|(one, other)| problem(Key::Link(one, other), Fault::LinkCut { is_one_way: one == 0 }));
    assert_eq!(name_problems(&cuts[..2]).len(), 2);
    assert_eq!(english(|| name_problems(&cuts).concat()), "Several links between nodes 0, 1 and 2 are cut.");
}

#[test]
fn the_nodes_that_a_gateway_depends_on_are_named_and_not_to_be_stopped() {
    let mut status = well(3);
    status.relied_on = [[2].into()].into();

    let [title, _, explanation, _] = told(&status);
    assert_eq!(title, "Bookings continue. A gateway can count only on node 2.");
    assert!(explanation.ends_with("Do not stop node 2."), "{explanation}");
}

#[test]
fn nodes_that_are_suspected_of_failing_bookings_are_the_reason_to_keep_the_other() {
    let mut status = well(3);
    status.nodes[0].is_suspected = true;
    assert_eq!(told(&status)[0], "Bookings continue. Node 0 may be failing bookings.");

    (status.nodes[1].is_suspected, status.relied_on) = (true, [[2].into()].into());
    let [title, tally, explanation, _] = told(&status);
    assert_eq!(title, "Bookings continue. Nodes 0 and 1 may be failing bookings.");
    assert_eq!(tally, "1 of 3 nodes is healthy.");
    assert!(explanation.ends_with("Do not stop node 2."), "{explanation}");
}

#[test]
fn travellers_whom_no_node_has_served_are_the_title() {
    let mut status = well(3);
    (status.bookings, status.unserved.by_nodes) = (Bookings::Unknown, true);

    let [title, _, explanation, _] = told(&status);
    assert_eq!(title, "No node has served the last travellers.");
    assert_eq!(explanation, "Bookings cannot be confirmed. Sign in anew and make a booking to see the error.");
}
