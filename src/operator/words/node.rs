//! The condition of one node in words, for every place that shows it.

use monitor::{Contact, Failing, Fault, NodeStatus, Problem};

use crate::api_service::failover::NodeState;
use crate::api_service::failover::snapshot::NodeSnapshot;
use crate::i18n::format;
use crate::i18n::maintenance::maintenance;
use crate::i18n::monitor::monitor;
use crate::i18n::problems::problems;
use crate::words::{duration, response_time};

/// Returns all that is wrong with a node, with the figures. `lasted` says for how long a problem has.
pub fn condition(node: &NodeStatus, lasted: &dyn Fn(&Problem) -> String) -> String {
    // What a page knew before it lost its connection may have changed since.
    if !node.problems.is_empty() && node.contact != Contact::Unchecked {
        let all: Vec<String> = node.problems.iter().map(|problem| describe(problem, lasted)).collect();
        return all.join(", ");
    }

    let is_out = node.is_out_of_service();
    let words = match node.contact {
        Contact::Lost if is_out && node.is_gone() => gone_for_maintenance(node.is_silent()),
        Contact::Lost if is_out => maintenance().unreached,
        _ if is_out => maintenance().is_planned,
        Contact::Lost | Contact::Doubtful | Contact::Irregular => monitor().irregular,
        _ if node.is_only_suspected() => problems().row_suspected,
        Contact::Returning => monitor().coming_back,
        Contact::Unchecked => monitor().being_checked,
        Contact::Steady if node.lacks_majority => monitor().alone,
        Contact::Steady => monitor().healthy,
    };
    words.to_owned()
}

/// Returns the words for a node in maintenance that nobody reaches. One that does not refuse connections may be frozen.
pub fn gone_for_maintenance(is_silent: bool) -> &'static str {
    if is_silent { maintenance().silent } else { maintenance().stopped }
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
        _ if node.is_only_suspected() => NodeState::Suspect,
        Contact::Returning if node.problems.is_empty() => NodeState::Recovering,
        Contact::Steady if node.problems.is_empty() && !node.lacks_majority => NodeState::Healthy,
        _ => NodeState::Suspect,
    }
}

/// Returns the time of its last health check, unless that says nothing about the node as it is now.
pub fn response(node: &NodeSnapshot, status: &NodeStatus) -> String {
    match response_time(node) {
        Some(latency) if !node.state.is_down() && !status.is_check_intercepted => duration(latency),
        _ => format::ABSENT.to_owned(),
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
        Fault::Unreachable { by_gateway: true } | Fault::Forbidden => text.row_by_gateway.to_owned(),
        Fault::Unreachable { by_gateway: false } => text.row_from_here.to_owned(),
        Fault::UnreachableLeader => text.row_unreachable_leader.to_owned(),
        Fault::CutOff => maintenance().cut_off.to_owned(),
        Fault::FailingCalls(Failing::Calls) => text.row_failing.to_owned(),
        Fault::FailingCalls(Failing::CallsOfGateway) => text.row_failing_lately.to_owned(),
        Fault::FailingCalls(Failing::CallsFromHere) => text.row_failing_from_here.to_owned(),
        Fault::FailingCalls(Failing::Bookings) => text.row_failing_bookings.to_owned(),
        Fault::FailingCalls(Failing::SignIns) => text.row_failing_sign_ins.to_owned(),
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

#[cfg(test)]
mod tests {
    use monitor::Key;

    use super::*;
    use crate::api_service::failover::Duration;
    use crate::api_service::failover::Maintenance;
    use crate::operator::examples::{english, problem, well, with_dead};

    fn node(contact: Contact, faults: &[Fault]) -> NodeStatus {
        let mut node = well(3).nodes.remove(0);
        node.contact = contact;
        node.problems = faults.iter().map(|fault| problem(Key::Absent(0), *fault)).collect();
        node
    }

    fn words(node: &NodeStatus) -> String {
        english(|| condition(node, &|_| "9 s".into()))
    }

    #[test]
    fn a_node_without_a_problem_is_described_and_drawn_by_how_it_answers() {
        let cases = [
            (Contact::Steady, "healthy", NodeState::Healthy),
            (Contact::Unchecked, "checking", NodeState::Unknown),
            (Contact::Returning, "coming back", NodeState::Recovering),
            (Contact::Doubtful, "not responding normally", NodeState::Suspect),
            (Contact::Lost, "not responding normally", NodeState::Failed),
        ];
        for (contact, expected, state) in cases {
            let node = node(contact, &[]);
            assert_eq!((&*words(&node), appearance(&node)), (expected, state));
        }

        let mut alone = node(Contact::Steady, &[]);
        alone.lacks_majority = true;
        assert_eq!((&*words(&alone), appearance(&alone)), ("healthy, no majority", NodeState::Suspect));

        let mut suspected = node(Contact::Steady, &[]);
        suspected.is_suspected = true;
        assert_eq!((&*words(&suspected), appearance(&suspected)), ("may be failing bookings", NodeState::Suspect));
    }

    #[test]
    fn a_node_that_cannot_be_checked_is_not_said_to_be_still_down() {
        assert_eq!(words(&node(Contact::Unchecked, &[Fault::Down(None)])), "checking");
    }

    #[test]
    fn a_node_that_answers_and_has_problems_names_all_of_them_and_looks_suspect() {
        for contact in [Contact::Steady, Contact::Returning] {
            let node = node(contact, &[Fault::Lagging { entries: 40 }, Fault::Slow(Duration::from_millis(300))]);
            assert_eq!([words(&node), problem_names(&node)], ["40 entries behind, slow: 300 ms", "lagging slow"]);
            assert_eq!(appearance(&node), NodeState::Suspect);
        }
    }

    #[test]
    fn a_problem_is_described_with_its_figure_and_with_who_notices_it() {
        let cases = [
            (Fault::Down(None), "down for 9 s"),
            (Fault::Unreachable { by_gateway: true }, "unreachable for the gateway"),
            (Fault::Unreachable { by_gateway: false }, "unreachable from here"),
            (Fault::UnreachableLeader, "unreachable, but still leads"),
            (Fault::CutOff, "cut off from the majority"),
            (Fault::FailingCalls(Failing::Calls), "fails requests"),
            (Fault::FailingCalls(Failing::Bookings), "has failed bookings"),
            (Fault::FailingCalls(Failing::SignIns), "has failed sign-ins"),
            (Fault::FailingCalls(Failing::Checks), "fails health checks"),
            (Fault::Unstable { occurrences: 3 }, "unstable: 3 faults in quick succession"),
            (Fault::OtherCluster, "other cluster"),
            (Fault::SameAs(1), "listed twice"),
        ];
        for (fault, expected) in cases {
            assert_eq!(words(&node(Contact::Steady, &[fault])), expected);
        }
    }

    #[test]
    fn a_node_in_maintenance_is_called_stopped_only_if_its_peers_miss_it_too() {
        let mut dead = with_dead(3, &[2]).nodes.remove(2);
        dead.problems.clear();
        let mut nodes = [node(Contact::Steady, &[]), node(Contact::Lost, &[]), dead];
        nodes.iter_mut().for_each(|node| node.maintenance = Some(Maintenance::OutOfService));
        assert_eq!(
            nodes.each_ref().map(words),
            ["maintenance", "out of service: running, but unreachable", "out of service: stopped"]
        );

        nodes[0].excused.push(problem(Key::Lagging(0), Fault::Lagging { entries: 1 }));
        assert_eq!(english(|| excused(&nodes[0]).concat()), "1 entry behind");
    }
}
