//! The journal: a ring buffer of typed events that records what failed, why, and what was done about it.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use super::Failover;
use super::ids::CallId;
use super::node::{FailureReason, NodeState};
use super::policy::JOURNAL_CAPACITY;
use super::snapshot::Actor;
use super::time::Timestamp;

/// One entry of the journal.
#[derive(Clone, Debug, PartialEq)]
pub struct Entry {
    /// Counts up from 0 for the lifetime of the page. A gap means that older entries were dropped.
    pub sequence: u64,
    pub at: Timestamp,
    pub event: JournalEvent,
}

/// What happened. Nodes are identified by URL, because an index refers to another node after the list was edited.
#[derive(Clone, Debug, PartialEq)]
pub enum JournalEvent {
    /// A request to `node` failed after `waited`.
    AttemptFailed { call: CallId, node: Arc<str>, reason: FailureReason, waited: Duration },
    /// A request moved from one node to the next, `waited` after it was submitted.
    RequestMoved { call: CallId, from: Arc<str>, to: Arc<str>, reason: FailureReason, waited: Duration },
    /// A request was sent on to the leader: the previous node was healthy, but not the leader.
    LeaderHop { call: CallId, from: Arc<str>, to: Arc<str> },
    /// A request ended without an answer, `waited` after it was submitted.
    CallFailed { call: CallId, waited: Duration, attempts: u32 },
    /// A node changed its state.
    NodeChanged { node: Arc<str>, from: NodeState, to: NodeState, reason: Option<FailureReason> },
    /// The current node, to which reads go first, changed.
    CurrentChanged { from: Arc<str>, to: Arc<str>, by: Actor, waited: Option<Duration> },
    /// The Raft leader changed.
    LeaderChanged { node: Arc<str>, term: u64 },
    /// The operator chose a node (`Some`) or went back to the automatic choice (`None`).
    PreferenceChanged { node: Option<Arc<str>> },
    /// The operator reset failures: of one node, or of all (`None`).
    FailuresReset { node: Option<Arc<str>> },
    /// The page was woken `by` too late (the machine slept, or the page was frozen). No node is held responsible for what
    /// happened meanwhile, and the deadlines of calls in flight are extended by that time.
    ClockJumped { by: Duration },
    /// The wall clock was set or the machine slept: the wall clock moved by `by`, `forward` or back. No deadline
    /// changes.
    WallClockMoved { by: Duration, forward: bool },
    /// Every node has failed.
    OutageBegan,
    /// A node answered again after an outage of `lasted`.
    OutageEnded { lasted: Duration },
    /// Neither a node nor the page's own origin can be reached: the fault is in the user's own network, and no node
    /// is held responsible.
    LocalFaultBegan,
    /// A node or the page's own origin was reached again after `lasted`.
    LocalFaultEnded { lasted: Duration },
    /// A read waited longer than usual for `from` and was also sent to `to`.
    Hedged { call: CallId, from: Arc<str>, to: Arc<str> },
    /// The retry budget refused to move a call: retries already make up too much of this client's traffic.
    BudgetRefused { call: CallId },
    /// The operator pinned one node (`Some`), or the pin has ended (`None`).
    RequirementChanged { node: Option<Arc<str>> },
    /// `node` works, but its latency is `latency` while that of `than` is `other`. `kept` means that it stays in use
    /// because the operator chose it.
    FoundSlow { node: Arc<str>, latency: Duration, than: Arc<str>, other: Duration, kept: bool },
    /// `node` is about as fast as the others again.
    NoLongerSlow { node: Arc<str>, than: Option<Arc<str>> },
    /// Only `percent` % of the requests to `node` succeed, compared with `usual` % on the other nodes. It is avoided.
    LowSuccessRate { node: Arc<str>, percent: u32, usual: u32 },
    /// Every node that answers is behind what the page has seen. The most advanced one is `node`, which has applied
    /// `freshest`.
    ReadIndexGivenUp { node: Arc<str>, freshest: u64 },
    /// `node` belongs to another `cluster` than the page. It receives no requests.
    ForeignNode { node: Arc<str>, cluster: Arc<str> },
    /// `node` belongs to the page's cluster again.
    NoLongerForeign { node: Arc<str> },
    /// The operator switched the page to the `cluster` of `node`.
    ClusterFollowed { node: Arc<str>, cluster: Arc<str> },
    /// The address `node` leads to the same node as `first`, an earlier entry of the list.
    SameNode { node: Arc<str>, first: Arc<str> },
    /// Several consecutive requests to `node` succeeded: it is no longer avoided for its success rate.
    SuccessRateRestored { node: Arc<str> },
}

impl JournalEvent {
    /// Returns a stable name in kebab-case, for filters, exports and `data-kind`.
    pub fn kind(&self) -> &'static str {
        match self {
            Self::AttemptFailed { .. } => "attempt-failed",
            Self::RequestMoved { .. } => "request-moved",
            Self::LeaderHop { .. } => "leader-hop",
            Self::CallFailed { .. } => "call-failed",
            Self::NodeChanged { .. } => "node-changed",
            Self::CurrentChanged { .. } => "current-changed",
            Self::LeaderChanged { .. } => "leader-changed",
            Self::PreferenceChanged { .. } => "preference-changed",
            Self::FailuresReset { .. } => "failures-reset",
            Self::ClockJumped { .. } => "clock-jumped",
            Self::WallClockMoved { .. } => "wall-clock-moved",
            Self::OutageBegan => "outage-began",
            Self::OutageEnded { .. } => "outage-ended",
            Self::LocalFaultBegan => "local-fault-began",
            Self::LocalFaultEnded { .. } => "local-fault-ended",
            Self::Hedged { .. } => "hedged",
            Self::BudgetRefused { .. } => "budget-refused",
            Self::RequirementChanged { .. } => "requirement-changed",
            Self::FoundSlow { .. } => "found-slow",
            Self::NoLongerSlow { .. } => "no-longer-slow",
            Self::LowSuccessRate { .. } => "low-success-rate",
            Self::ReadIndexGivenUp { .. } => "read-index-given-up",
            Self::ForeignNode { .. } => "foreign-node",
            Self::NoLongerForeign { .. } => "no-longer-foreign",
            Self::ClusterFollowed { .. } => "cluster-followed",
            Self::SameNode { .. } => "same-node",
            Self::SuccessRateRestored { .. } => "success-rate-restored",
        }
    }

    /// Returns whether the event concerns a single request. A burst of failures produces thousands of these.
    pub fn is_of_one_request(&self) -> bool {
        matches!(
            self,
            Self::AttemptFailed { .. }
                | Self::RequestMoved { .. }
                | Self::LeaderHop { .. }
                | Self::Hedged { .. }
                | Self::BudgetRefused { .. }
        )
    }

    /// Returns the state that a node entered with this event, if it is a state change.
    pub fn new_state(&self) -> Option<NodeState> {
        match self {
            Self::NodeChanged { to, .. } => Some(*to),
            _ => None,
        }
    }

    /// Returns the node that the event concerns, if any.
    pub fn node(&self) -> Option<&Arc<str>> {
        match self {
            Self::AttemptFailed { node, .. }
            | Self::NodeChanged { node, .. }
            | Self::LeaderChanged { node, .. }
            | Self::FoundSlow { node, .. }
            | Self::NoLongerSlow { node, .. }
            | Self::LowSuccessRate { node, .. }
            | Self::ReadIndexGivenUp { node, .. }
            | Self::ForeignNode { node, .. }
            | Self::NoLongerForeign { node }
            | Self::ClusterFollowed { node, .. }
            | Self::SameNode { node, .. }
            | Self::SuccessRateRestored { node } => Some(node),
            Self::RequestMoved { from, .. } | Self::LeaderHop { from, .. } | Self::Hedged { from, .. } => Some(from),
            Self::CurrentChanged { to, .. } => Some(to),
            Self::PreferenceChanged { node } | Self::FailuresReset { node } | Self::RequirementChanged { node } => {
                node.as_ref()
            }
            Self::CallFailed { .. }
            | Self::BudgetRefused { .. }
            | Self::ClockJumped { .. }
            | Self::WallClockMoved { .. }
            | Self::OutageBegan
            | Self::OutageEnded { .. }
            | Self::LocalFaultBegan
            | Self::LocalFaultEnded { .. } => None,
        }
    }
}

/// A ring buffer of the last [`JOURNAL_CAPACITY`] events.
#[derive(Clone, Debug)]
pub(crate) struct Journal {
    entries: VecDeque<Entry>,
    next_sequence: u64,
}

impl Default for Journal {
    /// Allocates the whole buffer, so that the memory of a page does not grow for hours while the journal fills up.
    fn default() -> Self {
        Self { entries: VecDeque::with_capacity(JOURNAL_CAPACITY), next_sequence: 0 }
    }
}

impl Journal {
    pub fn record(&mut self, at: Timestamp, event: JournalEvent) {
        if self.entries.len() == JOURNAL_CAPACITY {
            self.entries.pop_front();
        }

        self.entries.push_back(Entry { sequence: self.next_sequence, at, event });
        self.next_sequence += 1;
    }
}

impl Failover {
    /// Returns the events in the journal, oldest first.
    pub fn journal(&self) -> impl DoubleEndedIterator<Item = &Entry> + ExactSizeIterator {
        self.journal_since(0)
    }

    /// Returns the events with a sequence number of at least `sequence`, oldest first. Events that were dropped are
    /// missing.
    pub fn journal_since(&self, sequence: u64) -> impl DoubleEndedIterator<Item = &Entry> + ExactSizeIterator {
        let Journal { entries, next_sequence } = &self.journal;

        // Sequence numbers are consecutive, and the newest entry is the last.
        let newer = usize::try_from(next_sequence.saturating_sub(sequence)).unwrap_or(usize::MAX);
        entries.range(entries.len().saturating_sub(newer)..)
    }

    /// Returns the number of events recorded since the page was loaded, including dropped ones.
    pub fn recorded(&self) -> u64 {
        self.journal.next_sequence
    }
}
