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
}
