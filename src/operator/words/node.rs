//! The condition of one node in words, for every place that shows it.

use monitor::{Contact, Failing, Fault, NodeStatus, Problem};

use crate::api_service::failover::{Maintenance, NodeState};
use crate::i18n::maintenance::maintenance;
use crate::i18n::monitor::monitor;
use crate::i18n::problems::problems;
use crate::words::duration;

/// Returns all that is wrong with a node, with the figures. `lasted` says for how long a problem has.
pub fn condition(node: &NodeStatus, lasted: &dyn Fn(&Problem) -> String) -> String {
    if !node.problems.is_empty() {
        let all: Vec<String> = node.problems.iter().map(|problem| describe(problem, lasted)).collect();
        return all.join(", ");
    }

    let is_out = node.maintenance == Some(Maintenance::OutOfService);
    let words = match node.contact {
        Contact::Lost if is_out && node.is_gone() => maintenance().stopped,
        Contact::Lost if is_out => maintenance().unreached,
        _ if is_out => maintenance().is_planned,
        Contact::Lost | Contact::Doubtful | Contact::Irregular => monitor().irregular,
        Contact::Returning => monitor().coming_back,
        Contact::Unchecked => monitor().being_checked,
        Contact::Steady if node.lacks_majority => monitor().alone,
        Contact::Steady => monitor().healthy,
    };
    words.to_owned()
}

/// Returns what is wrong with a node in maintenance, apart from its absence.
pub fn excused(node: &NodeStatus) -> Vec<String> {
    node.excused.iter().map(|problem| describe(problem, &|_| String::new())).collect()
}

/// Returns the state whose icon and colour stand for the condition.
pub fn appearance(node: &NodeStatus) -> NodeState {
    match node.contact {
        Contact::Lost => NodeState::Failed,
        Contact::Unchecked => NodeState::Unknown,
        Contact::Returning if node.problems.is_empty() => NodeState::Recovering,
        Contact::Steady if node.problems.is_empty() && !node.lacks_majority => NodeState::Healthy,
        _ => NodeState::Suspect,
    }
}

/// Returns the value for `data-problems`.
pub fn problem_names(node: &NodeStatus) -> String {
    node.problems.iter().map(|problem| problem.fault.as_str()).collect::<Vec<_>>().join(" ")
}

fn describe(problem: &Problem, lasted: &dyn Fn(&Problem) -> String) -> String {
    let text = problems();
    match problem.fault {
        Fault::Down(_) => monitor().down_for.fill([&lasted(problem)]),
        Fault::Unreachable { by_gateway: true } => text.row_by_gateway.to_owned(),
        Fault::Unreachable { by_gateway: false } => text.row_from_here.to_owned(),
        Fault::UnreachableLeader => text.row_unreachable_leader.to_owned(),
        Fault::CutOff => maintenance().cut_off.to_owned(),
        Fault::FailingCalls(Failing::Calls | Failing::CallsOfGateway) => text.row_failing.to_owned(),
        Fault::FailingCalls(Failing::Bookings) => text.row_failing_bookings.to_owned(),
        Fault::FailingCalls(Failing::Checks) => text.row_failing_checks.to_owned(),
        Fault::Lagging { entries } => text.behind.of(entries as usize).number(entries),
        Fault::Unstable { occurrences } => text.relapses.number(occurrences.into()),
        Fault::Slow(latency) => text.takes.fill([&duration(latency)]),
        Fault::OtherCluster => monitor().other_cluster.to_owned(),
        Fault::SameAs(_) => text.row_twice.to_owned(),
        // These belong to no single node.
        Fault::Offline { .. }
        | Fault::Stopped
        | Fault::FailingBookings { .. }
        | Fault::LinkCut { .. }
        | Fault::UnlistedDown { .. } => String::new(),
    }
}
