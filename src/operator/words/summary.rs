//! The condition of the cluster in words: what it means for travellers, every node that has a problem, and what to do.

mod tests;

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
        (planned().is_out, status.nodes_where(|node| node.maintenance.is_some())),
    ];

    let mut sentences = name_problems(&status.problems);
    if status.is_leader_out_of_reach {
        sentences.push(problems().unlisted_leader.to_owned());
    }
    if status.stops_recur && status.bookings != Bookings::No {
        sentences.push(problems().stops_recur.to_owned());
    }
    if status.unserved.by_nodes && status.bookings != Bookings::No {
        sentences.push(problems().unserved.to_owned());
    }
    let (suspected, bottleneck) = (status.nodes_where(NodeStatus::is_only_suspected), status.bottleneck());
    if !suspected.is_empty() {
        sentences.push(about(problems().suspected, &suspected) + ".");
    } else if !bottleneck.is_empty() {
        sentences.push(problems().bottleneck.fill([&with_article(&bottleneck)]));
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
        Failing::Calls => problems().failing,
        Failing::CallsOfGateway => problems().failing_lately,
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
