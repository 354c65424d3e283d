//! The condition of the cluster in words: what it means for travellers, every node that has a problem, and what to do.

use monitor::{
    Bookings, Contact, Failing, FailsAt, Fault, Group, Key, NodeStatus, Problem, Read, Sight, Status, Subject,
};

use super::advice::is_in_title;
use super::margin::margin;
use super::{names, with_article};
use crate::i18n::connection::connection;
use crate::i18n::maintenance::planned;
use crate::i18n::problems::problems;
use crate::i18n::record::record;
use crate::i18n::situation::{evidence, situation as texts};
use crate::i18n::template::{Counted, capitalised};
use crate::operator::severity::Severity;
use crate::words::{count, node_name};

/// Returns one line: "Bookings continue. Node 0 is down." `lasted` says for how long a problem has.
pub fn title(status: &Status, lasted: &dyn Fn(&Problem) -> String) -> String {
    let text = texts();
    match (Severity::of(status), statements(status).first()) {
        (Severity::Offline, _) if is_device_offline(status) => text.offline.to_owned(),
        (Severity::Offline, _) => evidence().site_unreachable.to_owned(),
        (Severity::Unreachable, _) => text.unreachable.to_owned(),
        (Severity::Stopped, _) if !status.is_stopped() => {
            record().failing_for.fill([&status.problem(Key::FailingBookings).map(lasted).unwrap_or_default()])
        }
        (Severity::Stopped, _) => text.stopped.fill([&status.problem(Key::Stopped).map(lasted).unwrap_or_default()]),
        (_, Some(first)) if is_in_title(status) => after_bookings(status, first),
        (_, Some(_)) if status.bookings == Bookings::Yes => text.bookings_continue.to_owned(),
        (_, Some(_)) => problems().several.to_owned(),
        (Severity::Ok, None) if status.bookings != Bookings::Yes => problems().all_answer.to_owned(),
        (Severity::Ok, None) if status.size > status.total => text.bookings_continue.to_owned(),
        (Severity::Ok, None) => text.well.to_owned(),
        (_, None) => text.checking.to_owned(),
    }
}

/// Returns `news` after what is known about bookings.
pub fn after_bookings(status: &Status, news: &str) -> String {
    match status.bookings {
        Bookings::Yes => format!("{} {news}", texts().bookings_continue),
        // People may be booking through a gateway that this page does not reach.
        Bookings::No if Severity::of(status) == Severity::Unreachable => format!("{}. {news}", texts().unreachable),
        Bookings::No => format!("{}. {news}", no_bookings(status)),
        Bookings::Unknown => news.to_owned(),
    }
}

/// Returns "2 of 3 nodes are healthy.", or less where less is known.
pub fn tally(status: &Status) -> String {
    if status.is_intercepted {
        return problems().intercepted.to_owned();
    }

    let total = count(status.total);
    if Severity::of(status) <= Severity::Stopped {
        return texts().reached.fill([&count(status.reached()), &total]);
    }
    // "0 of 3 nodes are healthy" would seem to contradict bookings that continue, and "0 answer" another cluster that does.
    if !status.is_outsider && (!status.reports_quorum || status.working() == 0) {
        return problems().answering.of(status.reached()).fill([&count(status.reached()), &total]);
    }
    // What is said next about failures counts the nodes that are coming back too.
    if status.working() > status.healthy() {
        return problems().working.of(status.working()).fill([&count(status.working()), &total]);
    }

    texts().healthy.of(status.healthy()).fill([&count(status.healthy()), &total])
}

/// Returns what neither the title nor the lines of advice say: what can be spared, and the nodes that need nothing done.
pub fn explanation(status: &Status) -> String {
    match Severity::of(status) {
        Severity::Offline if is_device_offline(status) => return evidence().check_device.to_owned(),
        Severity::Offline => return connection().local_fault_text.to_owned(),
        Severity::Unreachable => {
            let failing = status.problem(Key::FailingBookings);
            return failing.map(|problem| statement(problem.fault, &[]) + ".").unwrap_or_default();
        }
        Severity::Checking if !status.is_checked() => return String::new(),
        _ => {}
    }

    let in_lines = name_problems(&status.problems).len();
    let said = in_lines.max(usize::from(is_in_title(status)));
    let mut sentences = Vec::from_iter(margin(status));
    if let Some(Problem { fault: Fault::FailingBookings { at: FailsAt::Read(read), .. }, .. }) =
        status.problem(Key::FailingBookings)
        && !status.is_stopped()
    {
        sentences.push(cannot_load(*read).to_owned());
    }
    sentences.extend(statements(status).into_iter().skip(said));
    if !status.relied_on().is_empty() {
        sentences.push(problems().relied_on_advice.to_owned());
    }
    if status.has_unidentified_voter() {
        sentences.push(problems().one_still_runs.to_owned());
    }
    sentences.join(" ")
}

/// Returns two or three words for the pill and the tab, with the healthy nodes. `current` is the node in use.
pub fn brief(status: &Status, current: Option<usize>) -> String {
    let text = texts();
    let down = down(status);
    let words = match Severity::of(status) {
        Severity::Offline if is_device_offline(status) => Some(text.short_offline.to_owned()),
        Severity::Offline => Some(evidence().short_site_unreachable.to_owned()),
        Severity::Unreachable => Some(text.short_unreachable.to_owned()),
        Severity::Stopped => Some(no_bookings(status).to_owned()),
        Severity::Checking => Some(text.short_checking.to_owned()),
        _ if !down.is_empty() => Some(text.short_down.fill([&capitalised(&names(&down))])),
        _ => statements(status).first().map(|first| first.trim_end_matches('.').to_owned()).or(current.map(node_name)),
    };
    words.into_iter().chain([fraction(status)]).collect::<Vec<_>>().join(" · ")
}

/// Returns the healthy nodes as "2/3".
pub fn fraction(status: &Status) -> String {
    format!("{}/{}", count(status.healthy()), count(status.total))
}

/// Returns a sentence for each kind of problem of nodes and links.
pub fn name_problems(all: &[Problem]) -> Vec<String> {
    let is_of_nodes = |problem: &Problem| problem.key.subject() != Subject::Cluster || problem.key == Key::UnlistedDown;
    let of_nodes: Vec<Problem> = all.iter().copied().filter(is_of_nodes).collect();
    Group::all(&of_nodes).iter().map(|group| statement(group.problems[0].fault, &group.nodes) + ".").collect()
}

/// Returns what the page of a node adds to the remedy for a fault.
pub fn background(fault: Fault) -> Option<&'static str> {
    match fault {
        Fault::Unreachable { .. } => Some(texts().others_hear_it),
        Fault::UnreachableLeader => Some(problems().heartbeats_go_out),
        Fault::OtherCluster => Some(texts().not_used),
        Fault::SameAs(_) => Some(texts().counted_once),
        _ => None,
    }
}

/// Returns what to consider about a node that is down on the word of one peer.
pub fn doubt_about_sole_tester(index: usize, node: &NodeStatus) -> Option<String> {
    let tester = node.sole_tester.filter(|_| is_down(node))?;
    Some(problems().sole_tester.fill([&with_article(&[index]), &with_article(&[tester])]))
}

/// Returns all that there is to say about nodes, the gravest first.
fn statements(status: &Status) -> Vec<String> {
    let otherwise_well = |contacts: &[Contact]| {
        status.nodes_where(|node| {
            node.problems.is_empty() && node.maintenance.is_none() && contacts.contains(&node.contact)
        })
    };
    let others = [
        (texts().irregular, otherwise_well(&[Contact::Doubtful, Contact::Irregular])),
        (texts().coming_back, otherwise_well(&[Contact::Returning])),
        (problems().learning, status.nodes_where(|node| node.is_learner && node.is_healthy())),
        (problems().relied_on, status.relied_on()),
        (planned().is_out, status.nodes_where(|node| node.maintenance.is_some())),
    ];

    let mut sentences = name_problems(&status.problems);
    if status.stops_recur && status.bookings != Bookings::No {
        sentences.push(problems().stops_recur.to_owned());
    }
    sentences
        .extend(others.iter().filter(|(_, nodes)| !nodes.is_empty()).map(|(form, nodes)| about(*form, nodes) + "."));
    sentences
}

pub(super) fn statement(fault: Fault, nodes: &[usize]) -> String {
    let text = texts();
    match fault {
        Fault::Offline { .. } => evidence().site_unreachable.to_owned(),
        Fault::Stopped => text.short_stopped.to_owned(),
        Fault::FailingBookings { .. } => record().failing.to_owned(),
        Fault::Down(_) => about(text.down, nodes),
        Fault::UnlistedDown { count } => problems().unlisted_down.of(count).number(count as u64),
        Fault::Unreachable { by_gateway: true } | Fault::Forbidden => {
            problems().by_gateway.fill([&with_article(nodes)])
        }
        Fault::Unreachable { by_gateway: false } => about(text.from_here, nodes),
        Fault::UnreachableLeader => problems().unreachable_leader.sentence([&with_article(nodes)]),
        Fault::CutOff => about(text.apart, nodes),
        Fault::FailingCalls(failing) => about(what_fails(failing), nodes),
        Fault::Lagging { .. } => about(problems().lagging, nodes),
        Fault::Unstable { .. } => about(problems().unstable, nodes),
        Fault::Slow(_) => about(text.slow, nodes),
        Fault::LinkCut { .. } if nodes.len() > 2 => problems().several_links.fill([&with_article(nodes)]),
        Fault::LinkCut { is_one_way: true } => problems().one_way.fill([&with_article(nodes)]),
        Fault::LinkCut { is_one_way: false } => problems().link.fill([&with_article(nodes)]),
        Fault::OtherCluster => about(text.other_cluster, nodes),
        Fault::SameAs(first) => text.duplicate.sentence([&with_article(&[first]), &with_article(nodes)]),
    }
}

/// Returns the sentence about nodes that fail these requests.
pub fn what_fails(failing: Failing) -> Counted<1> {
    match failing {
        Failing::Calls | Failing::CallsOfGateway => problems().failing,
        Failing::CallsFromHere => problems().failing_from_here,
        Failing::Bookings => problems().failing_bookings,
        Failing::SignIns => problems().failing_sign_ins,
        Failing::Checks => problems().failing_checks,
    }
}

fn about(form: Counted<1>, nodes: &[usize]) -> String {
    form.of(nodes.len()).sentence([&with_article(nodes)])
}

fn cannot_load(read: Read) -> &'static str {
    match read {
        Read::Departures => record().cannot_load_departures,
        Read::Seats => record().cannot_load_seats,
    }
}

fn no_bookings(status: &Status) -> &'static str {
    if status.is_stopped() { texts().short_stopped } else { record().failing }
}

fn down(status: &Status) -> Vec<usize> {
    status.nodes_where(is_down)
}

fn is_down(node: &NodeStatus) -> bool {
    node.problems.iter().any(|problem| matches!(problem.fault, Fault::Down(_)))
}

fn is_device_offline(status: &Status) -> bool {
    status.sight == Sight::Offline { has_network: false }
}

#[cfg(test)]
mod tests {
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
            [
                "Everything is working",
                "3 of 3 nodes are healthy.",
                "One may fail without any interruption.",
                "node 1 · 3/3"
            ]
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
            ["Everything is working", "3 of 3 nodes answer.", "They do not report how many may fail."]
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
        assert!(why.ends_with("interruption. Node 1 is coming back. Node 0 is out of service."), "{why}");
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
            (Key::FailingCalls(1), Fault::FailingCalls(Failing::CallsOfGateway), "Node 1 fails requests."),
            (Key::FailingCalls(1), Fault::FailingCalls(Failing::Bookings), "Node 1 fails bookings."),
            (Key::FailingCalls(1), Fault::FailingCalls(Failing::SignIns), "Node 1 fails sign-ins."),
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
}
