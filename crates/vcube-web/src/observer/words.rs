//! The status in words, for the log and for probes.

use std::collections::BTreeMap;

use monitor::{Advice, Contact, Failing, Fault, Key, NodeStatus, Problem, Remedy, Status};

use crate::node::{HEALTH_PATH, Node};

const UP: &str = "is up";
const NO_QUORUM: &str = "has no quorum";

/// Remembers what was logged, so that each change is logged once.
#[derive(Default)]
pub struct Log {
    /// The condition of each node, by its address.
    nodes: BTreeMap<String, String>,
    /// The problems of no single node.
    others: BTreeMap<Key, String>,
    /// What to do about them all; `None` until the nodes have been checked, so that the advice of an earlier run is replaced.
    advice: Option<Vec<String>>,
}

impl Log {
    pub fn follow(&mut self, status: &Status, nodes: &[Node]) {
        for (node, state) in nodes.iter().zip(&status.nodes) {
            let is_settled = !matches!(state.contact, Contact::Unchecked | Contact::Doubtful);
            let (label, address, now) = (&node.label, &node.upstream.address, condition(state));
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
        // A new monitor has yet to find a problem again.
        self.others.retain(|key, line| {
            let is_over = status.rules_out(*key);
            if is_over {
                tracing::info!("Resolved: {line}");
            }
            !is_over
        });

        self.advise(status, nodes);
    }

    fn advise(&mut self, status: &Status, nodes: &[Node]) {
        let is_confirmed = |problem: &Problem| problem.is_confirmed;
        let is_due = |advice: &&Advice| advice.problems.is_empty() || advice.problems.iter().any(is_confirmed);
        let advice: Vec<String> = status.advice.iter().filter(is_due).map(|advice| remedy(advice, nodes)).collect();

        // While a problem is not confirmed yet, "nothing" could be an all-clear in the middle of an outage.
        if !status.is_checked() || (advice.is_empty() && !status.problems.iter().all(is_confirmed)) {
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
        _ if !faults.is_empty() => faults.join(", and "),
        Contact::Unchecked => "has not been checked".into(),
        Contact::Lost | Contact::Doubtful => "is down".into(),
        _ if node.lacks_majority => NO_QUORUM.into(),
        _ => UP.into(),
    }
}

fn of_node(fault: Fault) -> Option<&'static str> {
    Some(match fault {
        Fault::Down(_) => "is down",
        Fault::Unreachable { .. } => "is reached by its peers, but not from here",
        Fault::UnreachableLeader => "still leads, but cannot be reached",
        Fault::CutOff => NO_QUORUM,
        Fault::FailingCalls(Failing::Bookings) => "fails bookings",
        Fault::FailingCalls(Failing::Checks) => "fails its health checks, but serves calls",
        Fault::FailingCalls(Failing::Calls | Failing::CallsOfGateway) => "fails calls",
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

    match problem.key {
        Key::Stopped => Some("Bookings have stopped.".into()),
        Key::FailingBookings => Some("Bookings are failing, although the nodes pass their checks.".into()),
        Key::Link(one, other) => {
            Some(format!("The link between the nodes {} and {} is cut.", nodes[one].label, nodes[other].label))
        }
        _ => None,
    }
}

fn remedy(advice: &Advice, nodes: &[Node]) -> String {
    let labels: Vec<&str> = advice.nodes.iter().map(|node| nodes[*node].label.as_str()).collect();
    let which = match labels[..] {
        [] if advice.remedy == Remedy::Start => "the missing members".to_owned(),
        [] => "the nodes".to_owned(),
        [label] => format!("node {label}"),
        _ => format!("nodes {}", labels.join(", ")),
    };

    match advice.remedy {
        Remedy::Wait => "wait for the election".to_owned(),
        Remedy::Stop => format!("stop {which}, or open its ports"),
        Remedy::Start => format!("start {which}"),
        Remedy::Restart => format!("restart {which}"),
        Remedy::RepairLink => format!("check the network of {which}"),
        Remedy::ReadLog => format!("read the log of {which}"),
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
