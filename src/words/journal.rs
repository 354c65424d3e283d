//! Describes events of the journal in sentences. Pure functions.

use std::sync::Arc;

use crate::api_service::failover::Duration;
use crate::api_service::failover::journal::JournalEvent;
use crate::api_service::failover::node::{FailureReason, NodeState};
use crate::api_service::failover::snapshot::Actor;
use crate::i18n::journal::journal;
use crate::i18n::template::capitalised;

use super::{self as words, duration, node_name_of, reason};
use crate::words::state::Presentation;

/// The groups of event kinds in the filter, in the order of [`crate::i18n::monitor::MonitorText::kinds`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Group {
    States,
    Moves,
    Requests,
    Operator,
    Cluster,
    /// Further checks of a failed node that it did not pass. They recur for as long as the node is down and would
    /// bury everything else, so they are only displayed on request.
    Rechecks,
}

impl Group {
    pub const ALL: [Self; 6] =
        [Self::States, Self::Moves, Self::Requests, Self::Operator, Self::Cluster, Self::Rechecks];

    pub fn of(event: &JournalEvent) -> Self {
        match event {
            JournalEvent::NodeChanged { from, to, .. } if from.is_down() && to.is_down() => Self::Rechecks,
            JournalEvent::NodeChanged { .. }
            | JournalEvent::FoundSlow { .. }
            | JournalEvent::NoLongerSlow { .. }
            | JournalEvent::LowSuccessRate { .. }
            | JournalEvent::ForeignNode { .. }
            | JournalEvent::NoLongerForeign { .. }
            | JournalEvent::SameNode { .. }
            | JournalEvent::SuccessRateRestored { .. } => Self::States,
            JournalEvent::CurrentChanged { .. } => Self::Moves,
            JournalEvent::AttemptFailed { .. }
            | JournalEvent::RequestMoved { .. }
            | JournalEvent::LeaderHop { .. }
            | JournalEvent::CallFailed { .. }
            | JournalEvent::Hedged { .. }
            | JournalEvent::BudgetRefused { .. } => Self::Requests,
            JournalEvent::PreferenceChanged { .. }
            | JournalEvent::FailuresReset { .. }
            | JournalEvent::RequirementChanged { .. }
            | JournalEvent::ClusterFollowed { .. } => Self::Operator,
            JournalEvent::LeaderChanged { .. }
            | JournalEvent::ClockJumped { .. }
            | JournalEvent::WallClockMoved { .. }
            | JournalEvent::ReadIndexGivenUp { .. }
            | JournalEvent::OutageBegan
            | JournalEvent::OutageEnded { .. }
            | JournalEvent::LocalFaultBegan
            | JournalEvent::LocalFaultEnded { .. } => Self::Cluster,
        }
    }
}

/// The severity of an event, for the mark before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Severity {
    Good,
    Neutral,
    Warning,
    Bad,
}

pub fn severity(event: &JournalEvent) -> Severity {
    match event {
        JournalEvent::NodeChanged { to: NodeState::Failed, .. }
        | JournalEvent::CallFailed { .. }
        | JournalEvent::OutageBegan
        | JournalEvent::LocalFaultBegan => Severity::Bad,
        JournalEvent::NodeChanged { to: NodeState::Suspect, .. }
        | JournalEvent::FoundSlow { .. }
        | JournalEvent::LowSuccessRate { .. }
        | JournalEvent::ReadIndexGivenUp { .. }
        | JournalEvent::ForeignNode { .. }
        | JournalEvent::SameNode { .. }
        | JournalEvent::AttemptFailed { .. }
        | JournalEvent::RequestMoved { .. }
        | JournalEvent::BudgetRefused { .. } => Severity::Warning,
        JournalEvent::NodeChanged { to: NodeState::Healthy, .. }
        | JournalEvent::NoLongerSlow { .. }
        | JournalEvent::NoLongerForeign { .. }
        | JournalEvent::SuccessRateRestored { .. }
        | JournalEvent::OutageEnded { .. }
        | JournalEvent::LocalFaultEnded { .. } => Severity::Good,
        _ => Severity::Neutral,
    }
}

/// Returns whether the event concerns the node at `url`, including as the source or the target of a request.
pub fn concerns(event: &JournalEvent, url: &str) -> bool {
    let also = match event {
        JournalEvent::RequestMoved { to, .. }
        | JournalEvent::LeaderHop { to, .. }
        | JournalEvent::Hedged { to, .. } => Some(to),
        JournalEvent::FoundSlow { than, .. } => Some(than),
        JournalEvent::SameNode { first, .. } => Some(first),
        JournalEvent::CurrentChanged { from, .. } => Some(from),
        _ => None,
    };
    event.node().into_iter().chain(also).any(|node| **node == *url)
}

/// Describes an event in a sentence. `urls` is the present list of nodes.
pub fn sentence(urls: &[Arc<str>], event: &JournalEvent) -> String {
    let name = |url: &str| node_name_of(urls, url);
    let took = |value: &Duration| duration(*value);
    let text = journal();
    let words = match event {
        JournalEvent::AttemptFailed { node, reason: why, waited, .. } => {
            text.attempt_failed.fill([&name(node), &took(waited), &reason(*why)])
        }
        JournalEvent::RequestMoved { from, to, reason: why, waited, .. } => {
            text.request_moved.fill([&name(from), &name(to), &took(waited), &reason(*why)])
        }
        JournalEvent::LeaderHop { from, to, .. } => text.sent_to_leader.fill([&name(from), &name(to)]),
        JournalEvent::CallFailed { waited, attempts, .. } => {
            let attempts = *attempts as usize;
            text.given_up.of(attempts).fill([&took(waited), &attempts.to_string()])
        }
        JournalEvent::Hedged { from, to, .. } => text.hedged.fill([&name(from), &name(to)]),
        JournalEvent::BudgetRefused { .. } => text.not_repeated.to_owned(),
        JournalEvent::NodeChanged { node, from, to, reason } => node_changed(&name(node), *from, *to, *reason),
        JournalEvent::CurrentChanged { from, to, by, waited } => {
            let moved = match by {
                Actor::Automatic => text.moved_automatically,
                Actor::Operator => text.moved_by_operator,
            };
            let waited = waited.as_ref().map(|waited| text.waited.fill([&took(waited)]));
            and(moved.fill([&name(from), &name(to)]), waited)
        }
        JournalEvent::LeaderChanged { node, term } => text.elected.fill([&name(node), &words::term(&term.to_string())]),
        JournalEvent::PreferenceChanged { node: Some(node) } => text.preferred.fill([&name(node)]),
        JournalEvent::PreferenceChanged { node: None } => text.automatic.to_owned(),
        JournalEvent::FailuresReset { node: Some(node) } => text.reset.fill([&name(node)]),
        JournalEvent::FailuresReset { node: None } => text.reset_all.to_owned(),
        JournalEvent::RequirementChanged { node: Some(node) } => text.required.fill([&name(node)]),
        JournalEvent::RequirementChanged { node: None } => text.not_required.to_owned(),
        JournalEvent::ClockJumped { by } => text.clock_jumped.fill([&took(by)]),
        JournalEvent::WallClockMoved { by, forward } => {
            let words = if *forward { text.wall_clock_forward } else { text.wall_clock_back };
            words.fill([&took(by)])
        }
        JournalEvent::FoundSlow { node, latency, than, other, kept } => {
            let words = if *kept { text.slow_and_kept } else { text.slow_and_left };
            words.fill([&name(node), &took(latency), &name(than), &took(other)])
        }
        JournalEvent::NoLongerSlow { node, .. } => text.no_longer_slow.fill([&name(node)]),
        JournalEvent::LowSuccessRate { node, percent, usual } => {
            text.low_success_rate.fill([&name(node), &percent.to_string(), &usual.to_string()])
        }
        JournalEvent::ReadIndexGivenUp { node, freshest } => {
            text.read_index_given_up.fill([&name(node), &freshest.to_string()])
        }
        JournalEvent::ForeignNode { node, cluster } => text.foreign_node.fill([&name(node), cluster]),
        JournalEvent::NoLongerForeign { node } => text.no_longer_foreign.fill([&name(node)]),
        JournalEvent::ClusterFollowed { node, cluster } => text.cluster_followed.fill([cluster, &name(node)]),
        JournalEvent::SameNode { node, first } => text.same_node.fill([&name(node), &name(first)]),
        JournalEvent::SuccessRateRestored { node } => text.success_rate_restored.fill([&name(node)]),
        JournalEvent::OutageBegan => text.outage_began.to_owned(),
        JournalEvent::OutageEnded { lasted } => text.outage_ended.fill([&took(lasted)]),
        JournalEvent::LocalFaultBegan => text.local_fault_began.to_owned(),
        JournalEvent::LocalFaultEnded { lasted } => text.local_fault_ended.fill([&took(lasted)]),
    };
    capitalised(&words)
}

fn node_changed(node: &str, from: NodeState, to: NodeState, why: Option<FailureReason>) -> String {
    // The reason for an earlier failure does not explain a recovery.
    let why = why.filter(|_| matches!(to, NodeState::Suspect | NodeState::Failed));
    and(journal().changed.fill([node, from.word(), to.word()]), why.map(reason))
}

/// Appends a text after a comma.
fn and(mut words: String, more: Option<String>) -> String {
    if let Some(more) = more {
        words.push_str(", ");
        words.push_str(&more);
    }
    words
}

#[cfg(test)]
mod tests {
    use super::Severity::{Bad, Good, Neutral, Warning};
    use super::*;
    use crate::api_service::failover::CallId;
    use crate::i18n::{Lang, speaking};

    fn urls() -> Vec<Arc<str>> {
        vec!["http://a:1".into(), "http://b:2".into()]
    }

    fn words(event: &JournalEvent) -> String {
        sentence(&urls(), event).replace('\u{a0}', " ")
    }

    #[test]
    fn a_failover_says_from_where_to_where_by_whom_and_how_long_the_caller_waited() {
        let event = JournalEvent::CurrentChanged {
            from: "http://a:1".into(),
            to: "http://b:2".into(),
            by: Actor::Automatic,
            waited: Some(Duration::from_millis(410)),
        };
        assert_eq!(speaking(Lang::En, || words(&event)), "Automatic failover from node 0 to node 1, waited 410 ms");
        assert_eq!(
            speaking(Lang::Fr, || words(&event)),
            "Bascule automatique du nœud 0 vers le nœud 1, attente 410 ms"
        );
    }

    #[test]
    fn a_change_of_state_says_why() {
        let event = JournalEvent::NodeChanged {
            node: "http://b:2".into(),
            from: NodeState::Suspect,
            to: NodeState::Failed,
            reason: Some(FailureReason::TimedOut),
        };
        assert_eq!(speaking(Lang::En, || words(&event)), "Node 1: suspect → failed, timed out");
        assert_eq!(speaking(Lang::Fr, || words(&event)), "Nœud 1 : suspect → en panne, délai dépassé");
        assert_eq!(severity(&event), Severity::Bad);
    }

    #[test]
    fn failed_checks_of_a_failed_node_are_a_group_of_their_own_and_its_recovery_is_not() {
        let changed = |from, to| JournalEvent::NodeChanged { node: "http://b:2".into(), from, to, reason: None };
        assert_eq!(Group::of(&changed(NodeState::Failed, NodeState::Probing)), Group::Rechecks);
        assert_eq!(Group::of(&changed(NodeState::Probing, NodeState::Failed)), Group::Rechecks);
        assert_eq!(Group::of(&changed(NodeState::Probing, NodeState::Recovering)), Group::States);
        assert_eq!(Group::of(&changed(NodeState::Healthy, NodeState::Failed)), Group::States);
    }

    #[test]
    fn a_call_that_was_given_up_without_an_attempt_is_counted_as_its_language_counts() {
        let event = JournalEvent::CallFailed { call: CallId(1), waited: Duration::from_millis(30_000), attempts: 0 };
        assert_eq!(speaking(Lang::Fr, || words(&event)), "Requête abandonnée après 30 s, 0 tentative");
        assert_eq!(speaking(Lang::En, || words(&event)), "Request abandoned after 30 s, 0 attempts");
    }

    #[test]
    fn what_the_operator_did_is_told_as_the_operators_doing() {
        let event = JournalEvent::PreferenceChanged { node: Some("http://b:2".into()) };
        assert_eq!(Group::of(&event), Group::Operator);
        assert_eq!(speaking(Lang::En, || words(&event)), "Node 1 manually set as the preferred node");
        let back = JournalEvent::PreferenceChanged { node: None };
        assert_eq!(speaking(Lang::Fr, || words(&back)), "Retour manuel au choix automatique");
    }

    #[test]
    fn a_node_that_left_the_list_is_named_by_its_address() {
        let event = JournalEvent::LeaderChanged { node: "http://gone:9".into(), term: 4 };
        assert_eq!(speaking(Lang::En, || words(&event)), "http://gone:9 found to be the leader, term 4");
    }

    const A: &str = "http://a:1";
    const B: &str = "http://b:2";

    fn assert_told(group: Group, cases: &[(JournalEvent, Severity, &str)]) {
        for (event, weight, told) in cases {
            assert_eq!(speaking(Lang::En, || words(event)), *told);
            assert_eq!((Group::of(event), severity(event)), (group, *weight), "{told}");
        }
    }

    #[test]
    fn what_happens_to_a_request_names_its_nodes_in_order() {
        use JournalEvent::*;
        let (call, reason, waited) = (CallId(1), FailureReason::TimedOut, Duration::from_millis(40));

        assert_told(
            Group::Requests,
            &[
                (
                    AttemptFailed { call, node: A.into(), reason, waited },
                    Warning,
                    "Node 0: request failed after 40 ms, timed out",
                ),
                (
                    RequestMoved { call, from: A.into(), to: B.into(), reason, waited },
                    Warning,
                    "Request failed over from node 0 to node 1 after 40 ms: timed out",
                ),
                (
                    LeaderHop { call, from: A.into(), to: B.into() },
                    Neutral,
                    "Request redirected from node 0 to the leader, node 1",
                ),
                (Hedged { call, from: A.into(), to: B.into() }, Neutral, "Node 0 is slow: read also sent to node 1"),
                (CallFailed { call, waited, attempts: 1 }, Bad, "Request abandoned after 40 ms, 1 attempt"),
                (BudgetRefused { call }, Warning, "Request not retried: too many retries in progress"),
            ],
        );
    }

    #[test]
    fn a_finding_about_a_node_is_a_warning_and_its_end_is_good_news() {
        use JournalEvent::*;
        let (latency, other) = (Duration::from_millis(90), Duration::from_millis(12));
        let slow = |kept| FoundSlow { node: A.into(), latency, than: B.into(), other, kept };
        let changed = |from, to| NodeChanged { node: A.into(), from, to, reason: Some(FailureReason::TimedOut) };

        assert_told(
            Group::States,
            &[
                (changed(NodeState::Healthy, NodeState::Suspect), Warning, "Node 0: healthy → suspect, timed out"),
                (changed(NodeState::Probing, NodeState::Recovering), Neutral, "Node 0: probing → recovering"),
                (changed(NodeState::Recovering, NodeState::Healthy), Good, "Node 0: recovering → healthy"),
                (slow(false), Warning, "Node 0 takes 90 ms, node 1 takes 12 ms: requests go to the faster node"),
                (slow(true), Warning, "Node 0 takes 90 ms, node 1 takes 12 ms: kept because it was selected manually"),
                (NoLongerSlow { node: A.into(), than: Some(B.into()) }, Good, "Node 0 is as fast as the others again"),
                (
                    LowSuccessRate { node: A.into(), percent: 40, usual: 99 },
                    Warning,
                    "Node 0: 40% of requests succeed, compared with 99% elsewhere; requests go to another node",
                ),
                (SuccessRateRestored { node: A.into() }, Good, "Node 0: requests succeed again"),
                (
                    ForeignNode { node: A.into(), cluster: "c2".into() },
                    Warning,
                    "Node 0 belongs to another cluster, “c2”: it receives no requests",
                ),
                (NoLongerForeign { node: A.into() }, Good, "Node 0 belongs to this cluster again"),
                (
                    SameNode { node: B.into(), first: A.into() },
                    Warning,
                    "Node 1 and node 0 are the same node: counted once",
                ),
            ],
        );
    }

    #[test]
    fn an_action_of_the_operator_is_told_with_or_without_its_node() {
        use JournalEvent::*;
        let moved = CurrentChanged { from: B.into(), to: A.into(), by: Actor::Operator, waited: None };

        assert_told(Group::Moves, &[(moved, Neutral, "Manual failover from node 1 to node 0")]);
        assert_told(
            Group::Operator,
            &[
                (FailuresReset { node: Some(B.into()) }, Neutral, "Failures of node 1 reset manually"),
                (FailuresReset { node: None }, Neutral, "Failures of all nodes reset manually"),
                (RequirementChanged { node: Some(B.into()) }, Neutral, "Node 1 pinned manually: no failover"),
                (RequirementChanged { node: None }, Neutral, "No node is pinned"),
                (
                    ClusterFollowed { node: B.into(), cluster: "c2".into() },
                    Neutral,
                    "Cluster “c2” of node 1 selected manually",
                ),
            ],
        );
    }

    #[test]
    fn an_outage_is_told_from_a_fault_of_the_device() {
        use JournalEvent::*;
        let (by, lasted) = (Duration::from_secs(20), Duration::from_secs(30));

        assert_told(
            Group::Cluster,
            &[
                (OutageBegan, Bad, "No node is responding"),
                (OutageEnded { lasted }, Good, "A node is responding again after 30 s"),
                (LocalFaultBegan, Bad, "Neither this site nor any node can be reached: no node is at fault"),
                (LocalFaultEnded { lasted }, Good, "This site can be reached again after 30 s"),
                (
                    WallClockMoved { by, forward: true },
                    Neutral,
                    "Device clock moved forward by 20 s: no node is at fault",
                ),
                (
                    WallClockMoved { by, forward: false },
                    Neutral,
                    "Device clock moved back by 20 s: no node is at fault",
                ),
                (
                    ClockJumped { by },
                    Neutral,
                    "Page suspended for 20 s (device asleep or tab frozen): no node is at fault",
                ),
            ],
        );
    }

    #[test]
    fn an_event_between_two_nodes_concerns_both_and_no_third() {
        use JournalEvent::*;
        let (call, waited) = (CallId(1), Duration::ZERO);

        for event in [
            RequestMoved { call, from: A.into(), to: B.into(), reason: FailureReason::Network, waited },
            LeaderHop { call, from: A.into(), to: B.into() },
            Hedged { call, from: A.into(), to: B.into() },
            FoundSlow { node: A.into(), latency: waited, than: B.into(), other: waited, kept: false },
            SameNode { node: A.into(), first: B.into() },
            CurrentChanged { from: A.into(), to: B.into(), by: Actor::Automatic, waited: None },
        ] {
            assert_eq!([A, B, "http://c:3"].map(|url| concerns(&event, url)), [true, true, false], "{event:?}");
        }
        assert!(!concerns(&OutageBegan, A));
    }
}
