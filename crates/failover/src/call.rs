//! The specification and the result of a call: one read or write that the page wants done, however many attempts it takes.

use std::sync::Arc;
use std::time::Duration;

use super::ids::{AttemptId, NodeId};
use super::outcome::{Replay, Unsendable};
use super::policy::Policy;
use super::stats::Class;

pub use super::trace::{AttemptReason, Trace, TraceStep};

/// Which nodes can serve a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Target {
    /// Every node can serve it.
    AnyNode,
    /// Only the leader can serve it; another node forwards it or answers that it is not the leader.
    Leader,
}

/// The properties that an endpoint declares, together with the caller's own limits.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct CallSpec {
    /// Whether the request may be sent a second time.
    pub replay: Replay,
    pub target: Target,
    /// The call changes nothing: it may be hedged, and its latency counts towards that of reads.
    pub read: bool,
    /// The endpoint is rate limited: servers may count every attempt against the user, as they do with failed logins.
    /// The call is therefore repeated less often.
    pub sparing: bool,
    /// The endpoint normally takes seconds, so a long silence says nothing about the node.
    pub slow: bool,
    /// Nobody waits for the result, so the call is not sent while no node answers.
    pub background: bool,
    /// The request carries custom headers, so that a browser may send a CORS preflight first.
    pub with_headers: bool,
    /// Prefer any other node to this one, to see whether that answers differently.
    pub avoid: Option<NodeId>,
    /// The time allowed for the whole call. `None` selects the policy's value for reads or writes.
    pub deadline: Option<Duration>,
}

impl CallSpec {
    /// A GET that every node can serve.
    pub const READ: Self = Self {
        replay: Replay::Repeatable,
        target: Target::AnyNode,
        read: true,
        sparing: false,
        slow: false,
        background: false,
        with_headers: false,
        avoid: None,
        deadline: None,
    };

    /// Creates the specification of a write, which the leader serves.
    pub const fn write(replay: Replay) -> Self {
        Self { replay, target: Target::Leader, read: false, ..Self::READ }
    }

    /// Returns whether it is a read that any node can serve in the usual time, and can therefore be used to measure a node.
    pub(crate) fn is_ordinary_read(&self) -> bool {
        self.read && self.target == Target::AnyNode && !self.slow && self.avoid.is_none()
    }

    pub(crate) fn class(&self) -> Class {
        if self.read { Class::Read } else { Class::Write }
    }

    pub(crate) fn deadline(&self, policy: &Policy) -> Duration {
        self.deadline.unwrap_or(match self.class() {
            Class::Read => policy.read_deadline,
            Class::Write => policy.write_deadline,
        })
    }
}

/// How a call ended.
#[derive(Clone, Debug, PartialEq)]
pub struct Completion {
    pub result: CallResult,
    /// Every attempt that was sent, in order.
    pub trace: Trace,
    /// The time from submission to completion.
    pub waited: Duration,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CallResult {
    /// The response of this attempt is the answer.
    Answered {
        attempt: AttemptId,
    },
    Failed(CallFailure),
}

/// Why a call ended without an answer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CallFailure {
    /// The list of nodes is empty.
    NoNodes,
    /// No node could be reached.
    Unreachable,
    /// Every attempt failed without a response, although the nodes answer health checks. The browser probably withholds the
    /// response: proxies and servers often omit the CORS headers from error responses.
    Withheld,
    /// The node that the operator has pinned could not serve the call, and no other node may be asked.
    RequiredNode { node: Arc<str> },
    /// The browser refuses to send the request to any node. No node is at fault.
    Unsendable(Unsendable),
    /// The call's deadline passed, or the call gave up earlier and its last failure was a timeout.
    TimedOut,
    /// Until the deadline, every node that answered said that it is not the leader. Nothing was applied.
    NoLeader,
    /// The call was a write that may or may not have been applied. It was last sent to `node`.
    OutcomeUnknown { node: Arc<str> },
}
