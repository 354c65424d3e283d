//! Which known problems account for what a traveller has met with at a node.

use std::collections::BTreeSet;

use failover::Timestamp;

use crate::observation::finds_no_process;
use crate::{Contact, Failing, Fault, Key, NodeStatus, Outcome, Status};

/// The known problem that accounts for a failed attempt.
pub enum Explanation {
    /// By the checks, nobody can book. This or another gateway may still go by a booking that preceded that.
    Stop,
    /// Its node does not answer, so it says nothing about bookings at the others.
    Absence,
    /// Its node answers, but has no majority. Travellers who find no other node cannot book.
    CutOff,
    None,
}

pub fn explanation(outcome: Outcome, node: usize, status: &Status) -> Explanation {
    if is_stop(status) {
        return Explanation::Stop;
    }

    // Without reports, a silent node may be a leader which the others go on following.
    let may_lead = !status.reports_quorum && outcome == Outcome::Unanswered;
    let takes_part = status.nodes.get(node).is_some_and(|node| node.contact.answers()) || may_lead;
    if !takes_part {
        return Explanation::Absence;
    }
    if status.problem(Key::CutOff(node)).is_some() { Explanation::CutOff } else { Explanation::None }
}

pub fn is_stop(status: &Status) -> bool {
    status.is_stopped() || !status.nodes.iter().any(NodeStatus::answers)
}

/// Returns the nodes that travellers depend on: those without another problem or, if there are none, all that answer.
pub fn nodes_to_try(status: &Status) -> BTreeSet<usize> {
    let sound: BTreeSet<usize> = (0..status.nodes.len()).filter(|node| !has_other_problem(*node, status)).collect();
    if sound.is_empty() { status.nodes_where(NodeStatus::answers).into_iter().collect() } else { sound }
}

/// Returns whether a failed attempt may be held against its node.
pub fn is_fault_of_node(outcome: Outcome, node: usize, status: &Status) -> bool {
    match outcome {
        Outcome::Succeeded | Outcome::Taken | Outcome::Blocked | Outcome::Abandoned => false,
        Outcome::Unavailable => status.leading() == Some(node),
        // A backend that reports nothing about Raft may answer with 500 at every node but the leader.
        Outcome::Failed | Outcome::Unanswered => {
            reports_quorum(node, status) || (status.reports_quorum && status.leading() == Some(node))
        }
    }
}

/// Returns whether a follower has merely sent a booking on to the leader, or to the next one. That helps only if the gateway reaches it.
/// One that says that it forwards bookings has failed to.
pub fn is_sent_on(outcome: Outcome, node: usize, status: &Status) -> bool {
    let forwards = status.nodes.get(node).is_some_and(|node| node.forwards_writes == Some(true));
    outcome == Outcome::Unavailable
        && status.leading().is_none_or(|leader| leader != node && !forwards && !is_lost(leader, status))
}

/// During an upgrade, some nodes do and others do not.
pub fn reports_quorum(node: usize, status: &Status) -> bool {
    status.nodes.get(node).is_some_and(|node| node.reports_quorum)
}

pub fn serves_own_calls(node: usize, status: &Status) -> bool {
    status.nodes.get(node).is_some_and(|node| node.serves_observer) && !fails_own_calls(node, status)
}

/// Returns whether the node fails the gateway's own calls, which explains those of travellers. Failed checks do not.
pub fn fails_own_calls(node: usize, status: &Status) -> bool {
    let fault = status.problem(Key::FailingCalls(node)).map(|problem| problem.fault);
    fault == Some(Fault::FailingCalls(Failing::Calls))
}

/// Returns whether a node has been restarted since it failed a request `at` this time.
pub fn is_restarted_since(node: usize, at: Timestamp, status: &Status) -> bool {
    status.nodes.get(node).is_some_and(|node| node.process.is_newer_than(at))
}

/// Returns whether the process of a node may have ended. One that its peers reach may serve through another gateway, whose record
/// then refutes its absence.
pub fn may_have_ended(node: &NodeStatus) -> bool {
    let is_known_to_run = node.contact == Contact::Lost && node.problems.iter().any(|one| one.fault.is_unreachable());
    node.process.may_have_ended() && !is_known_to_run
}

/// Returns whether the node is gone, or out of the gateway's reach. The checks show when that is over.
pub fn is_lost(index: usize, status: &Status) -> bool {
    let Some(node) = status.nodes.get(index) else { return false };
    node.contact == Contact::Lost || (node.contact == Contact::Doubtful && finds_no_process(node.failure))
}

/// Returns whether what travellers meet with at a node is not held against it.
pub fn has_other_problem(index: usize, status: &Status) -> bool {
    let Some(node) = status.nodes.get(index) else { return true };

    if status.link_to_leader(index).is_some_and(|link| status.failing_links.contains(&link)) {
        return true;
    }

    let explains_failures = |key| matches!(key, Key::CutOff(_) | Key::Lagging(_));
    !node.is_member
        || node.contact != Contact::Steady
        || node.maintenance.is_some()
        || node.problems.iter().any(|problem| explains_failures(problem.key))
}
