//! The attempts of a call, in a form that its caller can read.

use std::hash::{Hash, Hasher};
use std::sync::Arc;
use std::time::Duration;

use super::ids::AttemptId;
use super::outcome::FailureReason;

/// The attempts of a call, in the order in which they began.
pub type Trace = Vec<TraceStep>;

/// One attempt of a call.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TraceStep {
    pub attempt: AttemptId,
    pub node: Arc<str>,
    pub why: AttemptReason,
    /// The time from the submission of the call to the start of this attempt.
    pub started_after: Duration,
    /// The time from the submission of the call to the end of this attempt. `None` if it had not ended when the call
    /// did.
    pub ended_after: Option<Duration>,
    /// Why this attempt failed or was refused. `None` also for one that was still silent when the call ended.
    pub reason: Option<FailureReason>,
}

impl Hash for TraceStep {
    /// Leaves out the durations and the reason, although some decisions read them, such as whether the browser withholds a
    /// response. The exhaustive search therefore does not distinguish states that differ only in these.
    fn hash<H: Hasher>(&self, state: &mut H) {
        let Self { attempt, node, why, started_after: _, ended_after: _, reason: _ } = self;
        (attempt, node, why).hash(state);
    }
}

/// Why an attempt was made.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum AttemptReason {
    First,
    /// A retry: the previous attempt failed, or its node could not serve the call.
    Moved,
    /// The previous attempt is still unanswered, and its node has become suspect or has failed.
    Rescued,
    /// The node of the previous attempt is slower than usual.
    Hedged,
    /// The previous node was not the leader.
    LeaderHop,
    /// The idempotency key was in use by a request in progress, so the node is asked again.
    AskedAgain,
}
