//! The inputs and outputs of the core.

use std::sync::Arc;

use super::call::{CallSpec, Completion};
use super::ids::{AttemptId, CallId, NodeId};
use super::outcome::Reply;
use super::report::HealthReport;
use super::stats::Check;
use super::time::Timestamp;

/// What the driver reports to the core.
#[derive(Clone, Debug)]
pub enum Event {
    /// A page submits a call.
    Submit { call: CallId, spec: CallSpec },
    /// The page has cancelled the call.
    Cancel { call: CallId },
    /// The headers of an attempt's answer arrived; its body is still being read.
    HeadersCame { attempt: AttemptId },
    /// An attempt ended: its response was read to the end of the body, or there was none.
    AttemptEnded { attempt: AttemptId, reply: Reply },
    /// A health check ended. `report` is its parsed body, if it could be read.
    ProbeEnded { probe: AttemptId, reply: Reply, report: Option<HealthReport> },
    /// The fetch that [`Action::StartControl`] asked for ended. `reached` is true for any response at all.
    ControlEnded { control: AttemptId, reached: bool },
    /// A stream from `node` broke off or its heartbeats stopped. Its last bytes arrived at `heard`.
    StreamLost { node: NodeId, heard: Timestamp },
    /// The browser reports that it went online or offline.
    Online { online: bool },
    /// The page became visible or hidden.
    Visibility { visible: bool },
    /// The time returned by [`Failover::next_wakeup`](super::Failover::next_wakeup) has come.
    Tick,
}

/// An instruction to the driver.
#[derive(Clone, Debug, PartialEq)]
pub enum Action {
    /// Send `call` to the node at `url`.
    StartAttempt { call: CallId, attempt: AttemptId, node: NodeId, url: Arc<str>, ignore_read_index: bool },
    /// Cancel this attempt: nobody waits for it any more.
    AbortAttempt { attempt: AttemptId },
    /// Send a health check, or *probe*, to the node at `url`.
    StartProbe { probe: AttemptId, node: NodeId, url: Arc<str> },
    /// Cancel this health check: it timed out, or nobody waits for it any more.
    AbortProbe { probe: AttemptId },
    /// Every node that answers is behind the newest state that the page has seen. The page must not require more than
    /// `freshest`, the index that the most advanced of them has applied.
    GiveUpReadIndex { freshest: u64 },
    /// The operator switched to another cluster: log indexes of the previous one are meaningless there.
    ForgetReadIndex,
    /// A health check ended, so callers that wait for its result can continue.
    CheckEnded { node: NodeId, check: Check },
    /// The node was removed from the list, so nobody should wait for a check of it.
    CheckDropped { node: NodeId },
    /// Fetch a small resource from the page's own origin, bypassing every cache. This *control fetch* shows whether the
    /// user's own network works.
    StartControl { control: AttemptId },
    /// Cancel this control fetch: it timed out.
    AbortControl { control: AttemptId },
    /// The call ended with this result.
    Complete { call: CallId, completion: Completion },
}
