//! The calls in flight: where each was sent, with what results, what it may still do, and what it waits for.
//!
//! The fields of [`Call`] are private to this folder, whose modules decide about calls:
//!
//! | module | decides |
//! |---|---|
//! | `lifecycle` | what a call does next, from its submission to its completion |
//! | `attempts` | when an attempt is silent, late or obsolete |
//! | `transfer` | what the progress of a body means, and when a copy of it is worth its price |
//! | `trial` | reads that show whether a node serves |
//! | `answers` | what an outcome means for the node, and then for the call |
//! | `errors` | how many nodes are asked after an error response |
//! | `scout` | which of several writes pays for asking them |
//! | `choice` | which node the call is sent to |
//! | `hedge`, `leader` | second attempts; the search for the leader |
//! | `election` | reads that no node serves because the leader was lost |
//! | `origin`, `recheck`, `parked`, `first_check` | calls that wait for a connection, for a recheck, for any node, or for the
//! health check that precedes a write |

mod answers;
mod attempts;
mod audit;
mod budget;
mod choice;
mod election;
mod errors;
mod first_check;
mod hedge;
mod leader;
mod lifecycle;
mod origin;
mod parked;
mod recheck;
mod scout;
mod transfer;
mod trial;

use std::collections::BTreeMap;
use std::hash::{Hash, Hasher};
use std::sync::Arc;
use std::time::Duration;

pub(crate) use attempts::Attempt;
pub(crate) use budget::Budgets;
pub(crate) use election::Election;
pub use origin::OpenStream;
pub(crate) use origin::Origins;
pub(crate) use recheck::Recheck;

use crate::call::{AttemptReason, CallFailure, CallResult, CallSpec, Trace, TraceStep};
use crate::ids::{AttemptId, CallId, NodeId, OriginId};
use crate::node::Node;
use crate::outcome::{FailureReason, Outcome, Replay};
use crate::policy::Policy;
use crate::time::Timestamp;
use election::ElectionWait;

/// What a call without an attempt in flight waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum WaitingFor {
    /// Waits until this time; then a node is chosen.
    Until(Timestamp),
    /// Waits until this time; then asks this node again with the same idempotency key.
    Repetition { at: Timestamp, node: NodeId },
    /// Waits for a free connection to this origin.
    Connection(OriginId),
    /// Waits for the election of a leader, until one is known or, at this time, the next node is asked.
    Leader(Timestamp),
    /// Waits until any node answers again.
    AnyNode,
    /// Waits for the result of the recheck of all nodes.
    Recheck,
    /// Waits until a health check shows whether this node is alive.
    Check(NodeId),
    /// Waits until a poll or another read is served, or until it is known that there is no election.
    Election,
    /// Waits, after an error of this node, until another write has ended its search for a node that works.
    Scout { erred: NodeId },
}

/// The retries that a call has made and may still make.
#[derive(Debug, Default, Hash)]
struct Retries {
    /// Completed rounds over all nodes.
    rounds: u32,
    /// The exponent of the next back-off.
    backoffs: u32,
    /// The retries after an error response.
    after_errors: usize,
    /// It searches for a node that works on behalf of all writes.
    is_scout: bool,
    /// The single rescue from a node that is no longer trusted was made.
    rescued: bool,
    /// The first move, which may be free, was made.
    moved: bool,
    /// The next move does not count as a retry: the call waits for an election, or a recovered node has woken it.
    next_is_free: bool,
    /// The retry budget has refused a move of this call.
    budget_refused: bool,
    /// How long nodes that asked for no requests (429, 503) have made the call wait so far.
    held_for: Duration,
}

/// A call's search for the leader.
#[derive(Debug, Default, Hash)]
struct LeaderSearch {
    /// Hops to a node that another node named as the leader.
    hops: u32,
    /// Every node has denied being the leader, so each further request is preceded by a pause.
    paused: bool,
    /// Which node has named which as the leader. Repeating a hint adds no information.
    named: Vec<(NodeId, NodeId)>,
}

/// What the attempts of a call have revealed so far.
#[derive(Debug, Default, Hash)]
struct Findings {
    /// A node was behind the read index.
    met_stale: bool,
    /// Every node was behind the read index: the next attempt does not send one.
    ignore_read_index: bool,
    /// The last attempt that returned an answer. That answer is returned to the caller if no better one follows.
    last_answer: Option<AttemptId>,
    last_reason: Option<FailureReason>,
    /// A response broke off after its headers, so the browser does not withhold it.
    broke_off: bool,
    /// The last node that answered said that it is not the leader.
    no_leader: bool,
    /// This node may have applied the write without confirming it.
    maybe_applied: Option<Arc<str>>,
    /// This node answered the write with an error, which may have occurred after it was applied, and another attempt has
    /// followed.
    erred_earlier: Option<Arc<str>>,
    /// This node answered the latest attempt like that.
    erred_last: Option<Arc<str>>,
}

/// A call in flight.
#[derive(Debug)]
pub(crate) struct Call {
    id: CallId,
    pub spec: CallSpec,
    submitted: Timestamp,
    deadline: Timestamp,
    /// How long the call may take, not counting time in which the machine sleeps.
    length: Duration,
    /// For how long an attempt may be silent at least, whatever the policy says.
    least_attempt_timeout: Duration,
    /// How often the deadline was extended because answers may have been waiting to be delivered.
    extensions: u32,
    /// What the line had carried when it was submitted.
    carried_before: u64,
    /// Nobody waits for it: it shows whether one node serves.
    is_trial: bool,
    /// Each node's first attempt that was answered by an error, with that error, while it is open whether the node or the
    /// request caused it.
    open_errors: BTreeMap<NodeId, (Attempt, FailureReason)>,
    /// Attempts in flight. There is more than one only during a hedge or a rescue.
    live: Vec<AttemptId>,
    /// Nodes tried in this round.
    tried: Vec<NodeId>,
    /// Nodes whose health was checked before the call was sent.
    checked: Vec<NodeId>,
    trace: Trace,
    /// The attempt that hedges a slow one.
    hedge: Option<AttemptId>,
    /// The node that the call tries before its home, because the home is slow or because this node is on trial.
    sampled: Option<NodeId>,
    retries: Retries,
    leader_search: LeaderSearch,
    findings: Findings,
    election: ElectionWait,
    waiting_for: Option<WaitingFor>,
}

impl Call {
    fn new(id: CallId, spec: CallSpec, carried_before: u64, now: Timestamp, policy: &Policy) -> Self {
        Self {
            id,
            spec,
            submitted: now,
            deadline: now + spec.deadline(policy),
            length: spec.deadline(policy),
            least_attempt_timeout: Duration::ZERO,
            extensions: 0,
            carried_before,
            is_trial: false,
            open_errors: BTreeMap::new(),
            live: Vec::new(),
            tried: spec.avoid.into_iter().collect(),
            checked: Vec::new(),
            trace: Trace::default(),
            hedge: None,
            sampled: None,
            retries: Retries::default(),
            leader_search: LeaderSearch::default(),
            findings: Findings::default(),
            election: ElectionWait::default(),
            waiting_for: None,
        }
    }

    pub fn with_attempts_of_up_to(self, timeout: Duration) -> Self {
        Self { least_attempt_timeout: timeout, ..self }
    }

    /// Returns whether it is a read whose node waits on purpose, for as long as its caller has said.
    fn is_long_poll(&self) -> bool {
        self.spec.read && self.spec.slow && !self.least_attempt_timeout.is_zero()
    }

    /// Returns for how long one of its attempts may be silent.
    fn attempt_timeout(&self, policy: &Policy) -> Duration {
        policy.attempt_timeout.max(self.least_attempt_timeout)
    }

    /// Records that an attempt was sent to `node`.
    fn sent(&mut self, attempt: AttemptId, node: &Node, why: AttemptReason, now: Timestamp) {
        self.live.push(attempt);
        self.tried.push(node.id);
        self.waiting_for = None;
        if why == AttemptReason::Hedged {
            self.hedge = Some(attempt);
        }
        self.trace.push(TraceStep {
            attempt,
            node: Arc::clone(&node.url),
            why,
            started_after: now.since(self.submitted),
            ended_after: None,
            reason: None,
        });
    }

    /// Extends the deadline by the time that the page slept, by at most the call's own length in total.
    pub fn postpone(&mut self, by: Duration) {
        let left = self.length.saturating_mul(2).saturating_sub(self.deadline.since(self.submitted));
        self.deadline = self.deadline + by.min(left);
    }

    /// Lets the deadline not pass before `until`, because answers may be waiting to be delivered.
    pub fn wait_until(&mut self, until: Timestamp, most: u32) {
        if self.deadline < until && self.extensions < most {
            self.extensions += 1;
            self.deadline = until;
        }
    }

    /// Removes every record of an attempt that was not sent after all.
    fn attempt_withdrawn(&mut self, attempt: AttemptId) {
        self.live.retain(|live| *live != attempt);
        self.hedge.take_if(|hedge| *hedge == attempt);
        self.trace.retain(|step| step.attempt != attempt);
    }

    /// Records that a copy was cancelled because it was no faster. Its node may be asked again if the original stalls.
    fn copy_cancelled(&mut self, attempt: AttemptId, node: NodeId) {
        self.live.retain(|live| *live != attempt);
        self.tried.retain(|tried| *tried != node);
        (self.retries.rescued, self.retries.moved) = (false, false);
    }

    /// Records the end of an attempt. `answered` means that it returned something to show to the caller if nothing
    /// better follows.
    fn attempt_ended(
        &mut self,
        attempt: AttemptId,
        node: &Arc<str>,
        outcome: &Outcome,
        answered: bool,
        now: Timestamp,
    ) {
        let found = &mut self.findings;
        found.last_reason = outcome.reason().or(found.last_reason);
        found.met_stale |= *outcome == Outcome::Stale;
        found.no_leader = matches!(outcome, Outcome::NotLeader { .. });
        if answered {
            found.last_answer = Some(attempt);
        }
        let open_at = (outcome.may_have_been_applied() && self.spec.replay != Replay::Repeatable).then_some(node);
        found.erred_earlier = found.erred_last.take().or(found.erred_earlier.take());
        match outcome {
            Outcome::Error { .. } => found.erred_last = open_at.cloned(),
            _ => found.maybe_applied = open_at.cloned().or(found.maybe_applied.take()),
        }
        self.live.retain(|live| *live != attempt);
        if let Some(step) = self.trace.iter_mut().find(|step| step.attempt == attempt) {
            step.ended_after = Some(now.since(self.submitted));
            step.reason = outcome.reason();
        }
    }

    fn attempts(&self) -> u32 {
        u32::try_from(self.trace.len()).unwrap_or(u32::MAX)
    }

    /// Returns how often the call has asked a node again for the result of a request in progress.
    fn times_asked_again(&self) -> usize {
        self.trace.iter().filter(|step| step.why == AttemptReason::AskedAgain).count()
    }

    /// Returns whether an earlier attempt of a write that carries an idempotency key may still be running.
    fn may_be_running(&self) -> bool {
        self.spec.replay == Replay::Keyed && self.findings.maybe_applied.is_some()
    }

    /// Returns whether the call may be sent to another node while an earlier attempt is in flight.
    fn may_run_twice(&self) -> bool {
        self.spec.replay != Replay::Once
    }

    /// Returns whether the call is a read that somebody waits for, and has not been hedged.
    fn may_be_hedged(&self) -> bool {
        self.spec.read && !self.spec.slow && !self.spec.background && !self.is_trial && self.hedge.is_none()
    }

    /// Returns whether a node that has just answered could still help the call: it may run twice, it was sent
    /// already, and it does not wait for anything else.
    fn may_be_rescued(&self) -> bool {
        let may_be_left = !self.spec.slow || self.is_long_poll();
        !self.retries.rescued && may_be_left && !self.is_trial && self.may_run_twice() && self.waiting_for.is_none()
    }

    /// Returns when a waiting call is due. While an attempt is in flight, the attempt's timers apply.
    pub fn due(&self) -> Option<Timestamp> {
        match self.waiting_for? {
            WaitingFor::Until(at) | WaitingFor::Leader(at) | WaitingFor::Repetition { at, .. } => {
                Some(at.min(self.deadline))
            }
            WaitingFor::Connection(_)
            | WaitingFor::AnyNode
            | WaitingFor::Recheck
            | WaitingFor::Check(_)
            | WaitingFor::Scout { .. }
            | WaitingFor::Election => Some(self.deadline),
        }
    }

    /// Begins another round after every node was tried. `hold` is the part of the pause that nodes asked for.
    fn begin_round(&mut self, hold: Duration) {
        self.retries.held_for = self.retries.held_for.saturating_add(hold);
        self.retries.rounds += 1;
        self.tried.clear();
    }

    /// Returns the longest pause before the next round.
    fn next_backoff(&mut self, policy: &Policy) -> Duration {
        let pause = policy.backoff_first.saturating_mul(1 << self.retries.backoffs.min(16)).min(policy.backoff_max);
        self.retries.backoffs += 1;
        pause
    }

    /// Returns whether the next move is free, and uses that up. A call's first move is free when the node is known to
    /// be healthy.
    fn take_free_move(&mut self, node: &Node) -> bool {
        std::mem::take(&mut self.retries.next_is_free) || (!self.retries.moved && node.takes_free_moves())
    }

    /// Abandons the attempts in flight. A write that was sent may still have been applied.
    fn cancel_live_attempts(&mut self) {
        if self.spec.replay != Replay::Repeatable
            && let Some(step) = self.trace.iter().rev().find(|step| self.live.contains(&step.attempt))
        {
            self.findings.maybe_applied = Some(Arc::clone(&step.node));
        }
    }

    /// Returns the result of a call that no attempt can answer any more.
    fn failure(&self, now: Timestamp) -> CallResult {
        let found = &self.findings;
        // An error is returned as it is, but no later response may deny that the write was applied before it.
        let erred = found.erred_earlier.as_ref().filter(|_| found.erred_last.is_none());
        if let Some(node) = found.maybe_applied.as_ref().or(erred) {
            return CallResult::Failed(CallFailure::OutcomeUnknown { node: Arc::clone(node) });
        }
        if found.no_leader {
            return CallResult::Failed(CallFailure::NoLeader);
        }
        if let Some(attempt) = found.last_answer {
            return CallResult::Answered { attempt };
        }
        let late = now >= self.deadline || found.last_reason == Some(FailureReason::TimedOut);
        CallResult::Failed(if late { CallFailure::TimedOut } else { CallFailure::Unreachable })
    }

    /// Returns whether every attempt failed without a response.
    fn ended_silently(&self) -> bool {
        !self.findings.broke_off && self.trace.iter().all(|step| step.reason == Some(FailureReason::Network))
    }

    /// Returns when the latest attempt ended.
    fn last_ended(&self) -> Timestamp {
        let ended = self.trace.iter().filter_map(|step| step.ended_after).max();
        self.submitted + ended.unwrap_or_default()
    }
}

impl Hash for Call {
    fn hash<H: Hasher>(&self, state: &mut H) {
        let Self {
            id,
            spec,
            submitted: _,
            deadline,
            length,
            least_attempt_timeout,
            extensions,
            carried_before,
            is_trial,
            open_errors,
            live,
            tried,
            checked,
            trace,
            hedge,
            sampled,
            retries,
            leader_search,
            findings,
            election,
            waiting_for,
        } = self;
        (id, spec, deadline, length, extensions, open_errors, live, tried, checked, trace).hash(state);
        (carried_before, is_trial, hedge, sampled, retries, leader_search, findings, waiting_for).hash(state);
        (least_attempt_timeout, election).hash(state);
    }
}
