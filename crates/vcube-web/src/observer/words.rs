//! The status in words, for the log and for probes.

use std::collections::BTreeMap;

use monitor::{Advice, Contact, Failing, Fault, Key, NodeStatus, Problem, Remedy, Status, link_between};

use crate::configuration::NodeAddress;
use crate::node::{HEALTH_PATH, Node};

const UP: &str = "is up";
const DOWN: &str = "is down";
const UNREACHABLE: &str = "is reached by its peers, but not from here";
const NO_QUORUM: &str = "has no quorum";

/// Remembers what was logged, so that each change is logged once.
#[derive(Default)]
pub struct Log {
    /// The condition of each node, by its address.
    nodes: BTreeMap<String, String>,
    /// The problems of no single node.
    others: BTreeMap<Key, String>,
    /// The addresses to which the positions in these refer.
    listed: Vec<NodeAddress>,
    /// What to do about them all; `None` until the nodes have been checked, so that the advice of an earlier run is replaced.
    advice: Option<Vec<String>>,
}

impl Log {
    pub fn follow(&mut self, status: &Status, nodes: &[Node]) {
        self.follow_list(nodes);
        for (node, state) in nodes.iter().zip(&status.nodes) {
            let (label, address, now) = (&node.label, &node.upstream.address, condition(state));
            // A new monitor has yet to find a problem again. Only a node that was down is seen at once to be better.
            let may_be_as_before = |before: &String| now == UP && before != DOWN && !status.is_complete;
            let is_settled = !matches!(state.contact, Contact::Unchecked | Contact::Doubtful)
                && !self.nodes.get(&address.to_string()).is_some_and(may_be_as_before);
            if !is_settled || self.nodes.insert(address.to_string(), now.clone()).as_ref() == Some(&now) {
                continue;
            }

            if now == UP {
                tracing::info!("Node {label} ({address}) {now}.");
            } else {
                let why = node.health().fault.map(|fault| format!(": {}", fault.detail)).unwrap_or_default();
                tracing::warn!("Node {label} ({address}) {now}{why}. It is checked at {address}{HEALTH_PATH}");
            }
        }

        for problem in &status.problems {
            if let Some(line) = of_cluster(problem, status, nodes)
                && self.others.insert(problem.key, line.clone()).as_ref() != Some(&line)
            {
                tracing::warn!("{line}");
            }
        }
        self.others.retain(|key, line| {
            let is_over = status.rules_out(*key);
            if is_over {
                tracing::info!("Resolved: {line}");
            }
            !is_over
        });

        self.advise(status, nodes);
    }

    /// Keeps each cut link with its machines when the list changes, and forgets one that has lost an end.
    fn follow_list(&mut self, nodes: &[Node]) {
        let addresses = || nodes.iter().map(|node| &node.upstream.address);
        if addresses().eq(&self.listed) {
            return;
        }

        let position = |before: usize| addresses().position(|address| *address == self.listed[before]);
        let moved = |(key, line): (Key, String)| {
            let Key::Link(one, other) = key else { return Some((key, line)) };
            let (one, other) = link_between(position(one)?, position(other)?);
            Some((Key::Link(one, other), of_link(one, other, nodes)))
        };
        // A member that has joined the list may still be down. One that has not is logged again.
        self.others.remove(&Key::UnlistedDown);
        self.others = std::mem::take(&mut self.others).into_iter().filter_map(moved).collect();
        self.listed = addresses().cloned().collect();
    }

    fn advise(&mut self, status: &Status, nodes: &[Node]) {
        let is_confirmed = |problem: &Problem| problem.is_confirmed;
        let is_due = |advice: &&Advice| advice.problems.is_empty() || advice.problems.iter().any(is_confirmed);
        let due = join(status.advice.iter().filter(is_due));
        let advice: Vec<String> = due.iter().map(|advice| remedy(advice, status, nodes)).collect();

        // While a problem may have yet to be found or confirmed, "nothing" could be an all-clear in the middle of an outage.
        let is_all_known = status.is_complete && status.problems.iter().all(is_confirmed);
        if !status.is_checked() || (advice.is_empty() && !is_all_known) {
            return;
        }
        if Some(&advice) == self.advice.as_ref() {
            return;
        }

        if advice.is_empty() {
            tracing::info!("To do: nothing about the nodes.");
        } else {
            tracing::warn!("To do: {}.", advice.join("; "));
        }
        self.advice = Some(advice);
    }
}

/// Returns a line about each node, without private addresses.
pub fn conditions(status: &Status, nodes: &[Node]) -> String {
    let line = |(node, state): (&Node, &NodeStatus)| {
        let health = node.health();
        // A probe has no hold time.
        let lacks_majority = state.lacks_majority || health.last_report.raft.quorum == Some(false);
        let words = Some(condition(state)).filter(|words| words != UP || !lacks_majority);
        let why = health.fault.map(|fault| format!(": {}", fault.public)).unwrap_or_default();
        format!("\nNode {} {}{why}.", node.label, words.as_deref().unwrap_or(NO_QUORUM))
    };
    nodes.iter().zip(&status.nodes).map(line).collect()
}

fn condition(node: &NodeStatus) -> String {
    let faults = node.problems.iter().chain(&node.excused).filter_map(|problem| of_node(problem.fault));
    let faults: Vec<&str> = faults.collect();
    match node.contact {
        _ if node.elsewhere.is_reached() => "is reached by another gateway, but not from here".into(),
        // What else was wrong with it takes some seconds to end.
        Contact::Lost if node.is_gone() && faults.first() == Some(&DOWN) => DOWN.into(),
        _ if !faults.is_empty() => faults.join(", and "),
        Contact::Unchecked => "has not been checked".into(),
        // The absence of a node in maintenance is no problem.
        Contact::Lost if !node.is_gone() => UNREACHABLE.into(),
        Contact::Lost | Contact::Doubtful => DOWN.into(),
        _ if node.lacks_majority => NO_QUORUM.into(),
        _ => UP.into(),
    }
}

fn of_node(fault: Fault) -> Option<&'static str> {
    Some(match fault {
        Fault::Down(_) => DOWN,
        Fault::Unreachable { .. } => UNREACHABLE,
        Fault::Forbidden => "cannot be checked",
        Fault::UnreachableLeader => "still leads, but cannot be reached",
        Fault::CutOff => NO_QUORUM,
        Fault::FailingCalls(Failing::Bookings) => "fails bookings",
        Fault::FailingCalls(Failing::SignIns) => "fails sign-ins",
        Fault::FailingCalls(Failing::Checks) => "fails its health checks, but serves calls",
        Fault::FailingCalls(Failing::Calls | Failing::CallsFromHere | Failing::CallsOfGateway) => "fails calls",
        Fault::Lagging { .. } => "is lagging behind",
        Fault::Unstable { .. } => "is unstable",
        Fault::Slow(_) => "is slow",
        Fault::OtherCluster => "belongs to another cluster",
        Fault::SameAs(_) => "is listed twice",
        Fault::Offline { .. }
        | Fault::Stopped
        | Fault::FailingBookings { .. }
        | Fault::LinkCut { .. }
        | Fault::UnlistedDown { .. } => return None,
    })
}

fn of_cluster(problem: &Problem, status: &Status, nodes: &[Node]) -> Option<String> {
    if let Fault::UnlistedDown { count } = problem.fault {
        return Some(of_unlisted(count, status));
    }

    // Other gateways may reach nodes that this one does not.
    match problem.key {
        Key::Stopped => Some("Bookings have stopped at this gateway.".into()),
        Key::FailingBookings => Some("Bookings are failing at this gateway.".into()),
        Key::Link(one, other) => Some(of_link(one, other, nodes)),
        _ => None,
    }
}

fn of_link(one: usize, other: usize, nodes: &[Node]) -> String {
    format!("The link between the nodes {} and {} is cut.", nodes[one].label, nodes[other].label)
}

/// Returns one entry for the nodes that have the same remedy, because the log does not say for which problem it is.
fn join<'a>(all: impl Iterator<Item = &'a Advice>) -> Vec<Advice> {
    let mut joined: Vec<Advice> = Vec::new();
    for advice in all {
        let is_same =
            |one: &&mut Advice| one.remedy == advice.remedy && one.nodes.is_empty() == advice.nodes.is_empty();
        if let Some(same) = joined.iter_mut().find(is_same) {
            same.nodes.extend(&advice.nodes);
            same.nodes.sort_unstable();
            same.nodes.dedup();
        } else {
            joined.push(advice.clone());
        }
    }
    joined
}

fn remedy(advice: &Advice, status: &Status, nodes: &[Node]) -> String {
    let labels: Vec<&str> = advice.nodes.iter().map(|node| nodes[*node].label.as_str()).collect();
    let which = match labels[..] {
        [] if advice.remedy == Remedy::Start => "the missing members".to_owned(),
        [] => "the nodes".to_owned(),
        [label] => format!("node {label}"),
        _ => format!("nodes {}", labels.join(", ")),
    };

    match advice.remedy {
        Remedy::Wait => "wait a few seconds".to_owned(),
        Remedy::Stop => format!("stop {which}, or open its ports"),
        Remedy::Start => format!("start {which}"),
        Remedy::Restart => format!("restart {which}"),
        Remedy::RepairLink if labels.is_empty() => "check the network between this gateway and the nodes".to_owned(),
        Remedy::RepairLink => format!("check the network of {which}"),
        Remedy::ReadLog => format!("read the log of {which}, then check the network"),
        Remedy::Unknown if labels.is_empty() && status.answering() == 0 => {
            "check that the nodes are running, then their logs and the network to them".to_owned()
        }
        Remedy::Unknown => format!("find the cause in the log and the network of {which}"),
        Remedy::CorrectList => "correct the list of nodes".to_owned(),
    }
}

fn of_unlisted(count: usize, status: &Status) -> String {
    let down = status.unlisted_members.iter().filter(|member| member.is_up == Some(false));
    // An id comes from a node, and must not begin a line of its own.
    let ids: Vec<String> = down.map(|member| format!("id {}", member.id.escape_debug())).collect();
    let which = if ids.len() == count { format!(" ({})", ids.join(", ")) } else { String::new() };

    if count == 1 {
        format!("A member that this gateway does not list is down{which}.")
    } else {
        format!("{count} members that this gateway does not list are down{which}.")
    }
}

#[cfg(test)]
mod tests {
    use failover::{Duration, FailureReason, HealthReport, Timestamp};
    use monitor::{Member, Monitor, NodeFacts, Observation, PeerReport, PeerTest, Reply};
    use serde_json::json;

    use super::*;
    use crate::testing::{self, logged, steady};

    const NOTHING: [&str; 0] = [];

    fn nodes() -> Vec<Node> {
        testing::nodes("Paris=http://a Lyon=http://b Nice=http://c")
    }

    fn problem(key: Key, fault: Fault) -> Problem {
        Problem {
            key,
            fault,
            recorded_as: fault,
            since: Timestamp::ZERO,
            is_exact: true,
            is_confirmed: true,
            is_relapse: false,
            clearing_since: None,
        }
    }

    /// Returns a status with a problem for each of these nodes, its remedy, and whether it is confirmed.
    fn advising(entries: &[(usize, Remedy, bool)]) -> Status {
        let mut status = steady(3);
        for &(node, remedy, is_confirmed) in entries {
            let problem = Problem { is_confirmed, ..problem(Key::Absent(node), Fault::Down(None)) };
            status.problems.push(problem);
            status.advice.push(Advice { remedy, nodes: vec![node], problems: vec![problem] });
        }
        status
    }

    /// Returns a log that has told of three nodes that are up, as a function from the next status to its new lines.
    fn calm_log(nodes: &[Node]) -> impl FnMut(&Status) -> Vec<String> {
        let mut log = Log::default();
        log.follow(&steady(3), nodes);
        move |status| logged(|| log.follow(status, nodes))
    }

    #[test]
    fn the_advice_for_a_confirmed_problem_is_logged_while_another_is_not_confirmed_yet() {
        let nodes = nodes();
        let mut follow = calm_log(&nodes);

        let one = advising(&[(1, Remedy::Start, true), (2, Remedy::Restart, false)]);
        assert_eq!(follow(&one), ["WARN To do: start node Lyon."]);
        assert_eq!(follow(&one), NOTHING);

        let both = advising(&[(1, Remedy::Start, true), (2, Remedy::Restart, true)]);
        assert_eq!(follow(&both), ["WARN To do: start node Lyon; restart node Nice."]);
    }

    #[test]
    fn a_remedy_is_named_once_for_all_its_nodes() {
        let nodes = nodes();
        let status = advising(&[(2, Remedy::Start, true), (1, Remedy::Start, true), (2, Remedy::Start, true)]);
        assert_eq!(calm_log(&nodes)(&status), ["WARN To do: start nodes Lyon, Nice."]);
    }

    #[test]
    fn advice_is_withdrawn_only_when_all_nodes_are_checked_and_no_problem_awaits_confirmation() {
        let nodes = nodes();
        let mut follow = calm_log(&nodes);
        follow(&advising(&[(1, Remedy::Start, true)]));
        let mut unchecked = steady(3);
        unchecked.nodes[2].contact = Contact::Unchecked;

        assert_eq!(follow(&advising(&[(2, Remedy::Start, false)])), NOTHING);
        assert_eq!(follow(&unchecked), NOTHING);
        assert_eq!(follow(&steady(3)), ["INFO To do: nothing about the nodes."]);
    }

    #[test]
    fn advice_is_due_with_one_confirmed_problem_among_several_or_without_any_problem() {
        let nodes = nodes();
        let mut follow = calm_log(&nodes);
        let mut status = advising(&[(0, Remedy::Start, false), (2, Remedy::Start, true)]);

        status.advice = vec![Advice { remedy: Remedy::Start, nodes: vec![0, 2], problems: status.problems.clone() }];
        assert_eq!(follow(&status), ["WARN To do: start nodes Paris, Nice."]);

        status.advice = vec![Advice { remedy: Remedy::Start, nodes: vec![1], problems: Vec::new() }];
        assert_eq!(follow(&status), ["WARN To do: start node Lyon."]);
    }

    #[test]
    fn a_remedy_names_its_nodes_or_else_those_that_can_be_meant() {
        let said = |what, at: &[usize]| {
            remedy(&Advice { remedy: what, nodes: at.to_vec(), problems: Vec::new() }, &Status::default(), &nodes())
        };

        assert_eq!(said(Remedy::Start, &[]), "start the missing members");
        assert_eq!(said(Remedy::ReadLog, &[]), "read the log of the nodes, then check the network");
        assert_eq!(
            said(Remedy::Unknown, &[]),
            "check that the nodes are running, then their logs and the network to them"
        );
        assert_eq!(said(Remedy::Stop, &[2]), "stop node Nice, or open its ports");
        assert_eq!(said(Remedy::RepairLink, &[1, 2]), "check the network of nodes Lyon, Nice");
    }

    #[test]
    fn a_node_is_logged_once_for_each_settled_change_with_the_details_of_its_fault() {
        let nodes = nodes();
        let mut follow = calm_log(&nodes);
        nodes[1].hear(&[None]);
        let mut with = |contact| {
            let mut status = steady(3);
            status.nodes[1].contact = contact;
            follow(&status)
        };

        assert_eq!(with(Contact::Doubtful), NOTHING);
        assert_eq!(with(Contact::Unchecked), NOTHING);
        assert_eq!(
            with(Contact::Lost),
            ["WARN Node Lyon (http://b) is down: refused at a private address. It is checked at http://b/api/health"]
        );
        assert_eq!(with(Contact::Lost), NOTHING);
        assert_eq!(with(Contact::Steady), ["INFO Node Lyon (http://b) is up."]);
    }

    /// Returns what is said of a node whose checks have failed for 10 s, while its peer has tested it.
    fn of_lost_node(failure: FailureReason, is_reached: bool, is_in_maintenance: bool) -> String {
        let (mut monitor, mut facts) = (Monitor::new(2, Timestamp::ZERO), [NodeFacts::default(); 2]);
        for now in (1..=10).map(testing::second) {
            facts[0].record_check(Ok(&HealthReport::default()), now, now);
            facts[1].record_check(Err(failure), now, now);
            let tests = vec![PeerTest { peer: 1, passed: Some(is_reached), is_own: true, at: now }];
            let reply = Reply::Report(PeerReport { size: 2, tests, ..PeerReport::default() });
            let observations = [
                Observation::Node(0, facts[0]),
                Observation::Node(1, facts[1].in_maintenance(is_in_maintenance)),
                Observation::Asked { node: 0, took: Duration::ZERO, reply },
            ];
            monitor.handle(observations, now);
        }
        condition(&monitor.status().nodes[1])
    }

    /// Regression test: a node in maintenance on whose vote bookings rested was logged as down.
    #[test]
    fn a_lost_node_is_down_only_if_its_peers_miss_it_too() {
        for is_in_maintenance in [false, true] {
            assert_eq!(of_lost_node(FailureReason::Network, true, is_in_maintenance), UNREACHABLE);
            assert_eq!(of_lost_node(FailureReason::Network, false, is_in_maintenance), DOWN);
        }
        assert_eq!(of_lost_node(FailureReason::Status(403), true, false), "cannot be checked");
        assert_eq!(of_lost_node(FailureReason::Status(403), false, false), DOWN);
    }

    #[test]
    fn of_a_dead_node_nothing_else_is_said() {
        let mut node = NodeStatus::default();
        node.contact = Contact::Lost;
        node.problems = vec![problem(Key::Absent(0), Fault::Down(None)), problem(Key::CutOff(0), Fault::CutOff)];
        assert_eq!(condition(&node), DOWN);
    }

    #[test]
    fn a_problem_of_the_cluster_is_logged_once_and_resolved_only_when_it_is_ruled_out() {
        let nodes = nodes();
        let mut follow = calm_log(&nodes);
        let mut status = steady(3);
        status.problems =
            vec![problem(Key::Stopped, Fault::Stopped), problem(Key::Link(0, 2), Fault::LinkCut { is_one_way: false })];

        assert_eq!(
            follow(&status),
            ["WARN Bookings have stopped at this gateway.", "WARN The link between the nodes Paris and Nice is cut."]
        );
        assert_eq!(follow(&status), NOTHING);
        assert_eq!(
            follow(&steady(3)),
            ["INFO Resolved: Bookings have stopped at this gateway."],
            "nothing is known about the link yet"
        );
        assert_eq!(follow(&steady(3)), NOTHING);
        assert_eq!(follow(&status), ["WARN Bookings have stopped at this gateway."]);
    }

    /// Regression test: after a pause of the gateway in a partition, all nodes were "up" and there was nothing to do.
    #[test]
    fn a_new_monitor_gives_no_all_clear_before_it_has_had_the_time_to_find_a_problem_again() {
        let nodes = nodes();
        let mut follow = calm_log(&nodes);
        let mut before = advising(&[(1, Remedy::Start, true)]);
        (before.nodes[0].lacks_majority, before.nodes[1].contact) = (true, Contact::Lost);
        follow(&before);

        let mut opening = steady(3);
        opening.is_complete = false;
        assert_eq!(follow(&opening), ["INFO Node Lyon (http://b) is up."]);
        assert_eq!(follow(&steady(3)), ["INFO Node Paris (http://a) is up.", "INFO To do: nothing about the nodes."]);
    }

    /// Regression test: the link was called resolved, because other machines had its positions.
    #[test]
    fn a_cut_link_stays_with_its_machines_when_the_list_changes() {
        let mut log = Log::default();
        let mut cut = |one, other, list: &str| {
            let mut status = steady(3);
            status.problems = vec![problem(Key::Link(one, other), Fault::LinkCut { is_one_way: false })];
            logged(|| log.follow(&status, &testing::nodes(list)));
            log.others.keys().copied().collect::<Vec<_>>()
        };

        cut(0, 1, "Paris=http://a Lyon=http://b Nice=http://c");
        assert_eq!(cut(1, 2, "Nice=http://c Lyon=http://b Paris=http://a"), [Key::Link(1, 2)]);
        assert_eq!(cut(0, 1, "Nice=http://c Lyon=http://b Metz=http://d"), [Key::Link(0, 1)]);
    }

    /// Regression test: a member was "resolved" by being added to the list, while it was still down.
    #[test]
    fn an_unlisted_member_that_is_down_gets_no_all_clear_when_the_list_changes() {
        let (mut log, mut before) = (Log::default(), steady(2));
        before.problems = vec![problem(Key::UnlistedDown, Fault::UnlistedDown { count: 1 })];
        logged(|| log.follow(&before, &nodes()[..2]));

        assert_eq!(logged(|| log.follow(&steady(3), &nodes())), ["INFO Node Nice (http://c) is up."]);
    }

    #[test]
    fn unlisted_members_are_named_only_if_it_is_known_which_are_down() {
        let mut status = steady(3);
        let members = [("w", Some(false)), ("x", Some(true)), ("y", None), ("z", Some(false))];
        status.unlisted_members = members.map(|(id, is_up)| Member { id: id.into(), is_up }).into();

        assert_eq!(of_unlisted(2, &status), "2 members that this gateway does not list are down (id w, id z).");
        assert_eq!(of_unlisted(1, &status), "A member that this gateway does not list is down.");
    }

    #[test]
    fn a_probe_tells_every_fault_of_each_node_without_private_details() {
        let nodes = testing::nodes("http://a http://b http://c http://d http://e http://f");
        nodes[1].hear(&[Some(json!({ "quorum": false }))]);
        nodes[2].hear(&[Some(json!({ "quorum": false })), None]);
        let mut status = steady(6);
        status.nodes[2].contact = Contact::Doubtful;
        status.nodes[3].problems = vec![problem(Key::Misconfigured(3), Fault::OtherCluster)];
        status.nodes[3].excused = vec![problem(Key::Lagging(3), Fault::Lagging { entries: 9 })];
        status.nodes[4].contact = Contact::Unchecked;
        status.nodes[5].lacks_majority = true;

        let expected = [
            "",
            "Node 0 is up.",
            "Node 1 has no quorum.",
            "Node 2 is down: refused.",
            "Node 3 belongs to another cluster, and is lagging behind.",
            "Node 4 has not been checked.",
            "Node 5 has no quorum.",
        ];
        assert_eq!(conditions(&status, &nodes), expected.join("\n"));
    }
}
