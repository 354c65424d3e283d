//! The calls in flight: where each was sent, with what results, what it may still do, and what it waits for.
//!
//! The fields of [`Call`] are private to this folder. Every call passes through these modules, in this order:
//!
//! | module | decides |
//! |---|---|
//! | `lifecycle` | what a call does next, from its submission to its completion |
//! | `choice` | which node the call is sent to |
//! | `attempts` | how an attempt is started and aborted |
//! | `outcomes` | what the end of an attempt means for the node, and then for the call |
//!
//! These take over when a response is late:
//!
//! | module | decides |
//! |---|---|
//! | `timeouts` | when an attempt is hedged, makes its node suspect, or times out |
//! | `hedge` | whether a slow read is also sent to a second node |
//! | `rescue` | where the calls go that wait for a suspect or failed node |
//! | `transfer` | what the progress of a body means, and when a copy from another node is worth its cost |
//!
//! The others handle special cases:
//!
//! | module | handles |
//! |---|---|
//! | `budget` | the limits on retries and hedges |
//! | `errors` | how many nodes are asked after an error response |
//! | `shared_search` | which of several writes pays for asking them |
//! | `leader` | writes that search for the leader |
//! | `avoided` | writes that only a node can take which fails reads |
//! | `election`, `node_loss` | reads that no node serves because the leader was lost |
//! | `trial` | reads that test whether a node serves |
//! | `connections` | calls that wait for a free connection |
//! | `recheck` | calls that wait for probes of all nodes, because none is usable |
//! | `parked` | background calls that wait until any node answers |
//! | `probe_before_write` | writes that must not be sent twice, and wait for a probe of their node |

mod attempts;
mod audit;
mod avoided;
mod budget;
mod choice;
mod connections;
mod election;
mod errors;
mod hedge;
mod leader;
mod lifecycle;
mod node_loss;
mod outcomes;
mod parked;
mod probe_before_write;
mod recheck;
mod rescue;
mod shared_search;
mod timeouts;
mod transfer;
mod trial;

use std::collections::BTreeMap;
use std::hash::{Hash, Hasher};
use std::sync::Arc;
use std::time::Duration;

pub(crate) use attempts::Attempt;
pub(crate) use budget::Budgets;
pub(crate) use connections::ConnectionLimiter;
pub use connections::OpenStream;
pub(crate) use election::Election;
pub(crate) use recheck::Recheck;

use crate::call::{AttemptReason, CallFailure, CallResult, CallSpec, Trace, TraceStep};
use crate::ids::{AttemptId, CallId, NodeId, OriginId};
use crate::node::Node;
use crate::outcome::{FailureReason, Outcome, Replay};
use crate::policy::Policy;
use crate::time::{Timestamp, exponential_backoff};
use election::ElectionWait;

/// What a call waits for before it is sent, or sent again.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum WaitingFor {
    /// Waits until this time; then a node is chosen.
    Until(Timestamp),
    /// Waits until this time; then asks this node again with the same idempotency key.
    Repetition { at: Timestamp, node: NodeId },
    /// Waits for a free connection to this origin.
    Connection(OriginId),
    /// Waits until a leader is known. At this time, the next node is asked in any case.
    Leader(Timestamp),
    /// Waits until any node answers again.
    AnyNode,
    /// Waits for the result of the recheck of all nodes.
    Recheck,
    /// Waits until a probe shows whether this node is alive.
    Probe(NodeId),
    /// Waits until another read is served, or until it is known that there is no election.
    Election,
    /// Waits, after an error from this node, until another write has ended its search for a node that works.
    SharedSearch { failed_at: NodeId },
}

/// The retries that a call has made and may still make. A retry is *free* if it takes no token from the retry budget.
#[derive(Debug, Default, Hash)]
struct Retries {
    /// The write has had its free retry on a node that is avoided for its calls.
    has_asked_avoided_node: bool,
    /// The number of completed rounds over all nodes.
    rounds: u32,
    /// The number of backoffs so far, each of which doubles the next.
    backoffs: u32,
    /// The number of retries after an error response.
    after_errors: usize,
    /// The call searches for a node that works on behalf of all writes.
    runs_shared_search: bool,
    /// The call has used up its rescue from a suspect or failed node.
    was_rescued: bool,
    /// The call has made its first retry, which may be free.
    has_retried: bool,
    /// The next retry is free, for example because the call waits for an election or a recovered node has woken it.
    next_is_free: bool,
    /// The retry budget has refused a retry of this call.
    was_refused: bool,
    /// How long nodes that asked for no requests (429, 503) have made the call wait so far.
    throttled_for: Duration,
}

/// A call's search for the leader.
#[derive(Debug, Default, Hash)]
struct LeaderSearch {
    /// A node has denied being the leader, or could not reach it.
    is_needed: bool,
    /// How often the call was sent on to a node that another node named as the leader.
    hops: u32,
    /// Every node has denied being the leader, so each further attempt is preceded by a backoff.
    is_backing_off: bool,
    /// Which node has named which as the leader. Repeating a hint adds no information.
    followed_hints: Vec<(NodeId, NodeId)>,
}

/// What the attempts of a call have revealed so far.
#[derive(Debug, Default, Hash)]
struct Findings {
    /// A node was behind the read index.
    saw_stale_node: bool,
    /// Every node was behind the read index, so the next attempt does not send one.
    ignore_read_index: bool,
    /// The last attempt that returned an answer. That answer is returned to the caller if no better one follows.
    last_answer: Option<AttemptId>,
    last_reason: Option<FailureReason>,
    /// A response broke off after its headers, so the browser does not withhold it.
    was_truncated: bool,
    /// The last node that answered said that it is not the leader.
    no_leader: bool,
    /// This node may have applied the write without confirming it.
    maybe_applied_by: Option<Arc<str>>,
    /// This node answered an earlier attempt of the write with an error, possibly after applying it.
    earlier_error_from: Option<Arc<str>>,
    /// This node answered the latest attempt of the write with an error, possibly after applying it.
    latest_error_from: Option<Arc<str>>,
}

/// A call in flight: one read or write that the page wants done, with all its attempts.
#[derive(Debug)]
pub(crate) struct Call {
    id: CallId,
    pub spec: CallSpec,
    submitted: Timestamp,
    deadline: Timestamp,
    /// How long the call may take, not counting time in which the machine sleeps.
    time_limit: Duration,
    /// The caller's lower limit for the timeout of an attempt, which overrides a shorter one in the policy.
    min_attempt_timeout: Duration,
    /// How often the deadline was extended because the page was too busy to read responses.
    extensions: u32,
    /// How many bytes the link had received when the call was submitted.
    link_bytes_at_start: u64,
    /// Nobody waits for the call: it only tests whether one node serves.
    is_trial: bool,
    /// The first error from each node, with its attempt, while it is unknown whether the node or the request caused it.
    unattributed_errors: BTreeMap<NodeId, (Attempt, FailureReason)>,
    /// The attempts in flight. There are several after a hedge, or after a retry that did not wait for an earlier one.
    in_flight: Vec<AttemptId>,
    /// The nodes that were tried in this round.
    tried: Vec<NodeId>,
    /// The nodes that were probed before the call was sent.
    probed: Vec<NodeId>,
    trace: Trace,
    /// The attempt that hedges a slow one.
    hedge: Option<AttemptId>,
    /// The node that the call tries before the current one, to measure its latency or its success rate.
    sampled_node: Option<NodeId>,
    retries: Retries,
    leader_search: LeaderSearch,
    findings: Findings,
    election: ElectionWait,
    waiting_for: Option<WaitingFor>,
}

impl Call {
    fn new(id: CallId, spec: CallSpec, link_bytes_at_start: u64, now: Timestamp, policy: &Policy) -> Self {
        Self {
            id,
            spec,
            submitted: now,
            deadline: now + spec.deadline(policy),
            time_limit: spec.deadline(policy),
            min_attempt_timeout: Duration::ZERO,
            extensions: 0,
            link_bytes_at_start,
            is_trial: false,
            unattributed_errors: BTreeMap::new(),
            in_flight: Vec::new(),
            tried: spec.avoid.into_iter().collect(),
            probed: Vec::new(),
            trace: Trace::default(),
            hedge: None,
            sampled_node: None,
            retries: Retries::default(),
            leader_search: LeaderSearch::default(),
            findings: Findings::default(),
            election: ElectionWait::default(),
            waiting_for: None,
        }
    }

    pub fn with_min_attempt_timeout(self, timeout: Duration) -> Self {
        Self { min_attempt_timeout: timeout, ..self }
    }

    pub fn avoiding(mut self, nodes: &[NodeId]) -> Self {
        self.tried.extend(nodes);
        self
    }

    /// Returns when a waiting call is due. While it waits for nothing else, the timers of its attempts apply.
    pub fn due(&self) -> Option<Timestamp> {
        match self.waiting_for? {
            WaitingFor::Until(at) | WaitingFor::Leader(at) | WaitingFor::Repetition { at, .. } => {
                Some(at.min(self.deadline))
            }
            WaitingFor::Connection(_)
            | WaitingFor::AnyNode
            | WaitingFor::Recheck
            | WaitingFor::Probe(_)
            | WaitingFor::SharedSearch { .. }
            | WaitingFor::Election => Some(self.deadline),
        }
    }

    /// Extends the deadline by the time that the page slept. All such extensions together at most double the time limit.
    pub fn extend_after_sleep(&mut self, slept: Duration) {
        let granted = self.deadline.since(self.submitted);
        let available = self.time_limit.saturating_mul(2).saturating_sub(granted);
        self.deadline = self.deadline + slept.min(available);
    }

    /// Extends the deadline to `until`, because a busy page may not have read its responses yet.
    pub fn extend_for_busy_page(&mut self, until: Timestamp, max_extensions: u32) {
        if self.deadline < until && self.extensions < max_extensions {
            self.extensions += 1;
            self.deadline = until;
        }
    }

    /// Returns whether it is a read whose node waits on purpose, for as long as its caller has said.
    fn is_long_poll(&self) -> bool {
        self.spec.read && self.spec.slow && !self.min_attempt_timeout.is_zero()
    }

    /// Returns for how long one of its attempts may be silent.
    fn attempt_timeout(&self, policy: &Policy) -> Duration {
        policy.attempt_timeout.max(self.min_attempt_timeout)
    }

    fn attempt_started(&mut self, attempt: AttemptId, node: &Node, why: AttemptReason, now: Timestamp) {
        self.in_flight.push(attempt);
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

    /// Removes every record of an attempt that was not sent after all.
    fn attempt_withdrawn(&mut self, attempt: AttemptId) {
        self.in_flight.retain(|id| *id != attempt);
        self.trace.retain(|step| step.attempt != attempt);
        if self.hedge == Some(attempt) {
            self.hedge = None;
        }
    }

    /// Records that an attempt was aborted because the body of another is arriving. In case that body stalls, the node may be
    /// asked again, and the call regains its rescue and its free retry.
    fn redundant_attempt_aborted(&mut self, attempt: AttemptId, node: NodeId) {
        self.in_flight.retain(|id| *id != attempt);
        self.tried.retain(|tried| *tried != node);
        self.retries.was_rescued = false;
        self.retries.has_retried = false;
    }

    /// Records the end of an attempt. `has_answer` means that it returned something to show to the caller if nothing
    /// better follows.
    fn attempt_ended(
        &mut self,
        attempt: AttemptId,
        url: &Arc<str>,
        outcome: &Outcome,
        has_answer: bool,
        now: Timestamp,
    ) {
        let findings = &mut self.findings;
        findings.last_reason = outcome.reason().or(findings.last_reason);
        findings.saw_stale_node |= *outcome == Outcome::Stale;
        findings.no_leader = matches!(outcome, Outcome::NotLeader { .. });
        if has_answer {
            findings.last_answer = Some(attempt);
        }

        if findings.latest_error_from.is_some() {
            findings.earlier_error_from = findings.latest_error_from.take();
        }
        if outcome.may_have_been_applied() && self.spec.replay != Replay::Repeatable {
            match outcome {
                Outcome::Error { .. } => findings.latest_error_from = Some(Arc::clone(url)),
                _ => findings.maybe_applied_by = Some(Arc::clone(url)),
            }
        }

        self.in_flight.retain(|id| *id != attempt);
        if let Some(step) = self.trace.iter_mut().find(|step| step.attempt == attempt) {
            step.ended_after = Some(now.since(self.submitted));
            step.reason = outcome.reason();
        }
    }

    /// Returns the URL of the node that this attempt was sent to.
    fn url_of(&self, attempt: AttemptId) -> Arc<str> {
        match self.trace.iter().find(|step| step.attempt == attempt) {
            Some(step) => Arc::clone(&step.node),
            None => Arc::from(""),
        }
    }

    fn attempt_count(&self) -> u32 {
        u32::try_from(self.trace.len()).unwrap_or(u32::MAX)
    }

    /// Returns how often the call has asked a node again for the result of a request in progress.
    fn times_asked_again(&self) -> usize {
        self.trace.iter().filter(|step| step.why == AttemptReason::AskedAgain).count()
    }

    /// Returns whether an earlier attempt of a write that carries an idempotency key may still be running.
    fn may_be_running(&self) -> bool {
        self.spec.replay == Replay::Keyed && self.findings.maybe_applied_by.is_some()
    }

    /// Returns whether the call may be sent to another node while an earlier attempt is in flight.
    fn may_run_twice(&self) -> bool {
        self.spec.replay != Replay::Once
    }

    /// Returns whether the call is a read that somebody waits for, and has not been hedged.
    fn may_be_hedged(&self) -> bool {
        self.spec.read && !self.spec.slow && !self.spec.background && !self.is_trial && self.hedge.is_none()
    }

    /// Returns whether the call may be sent to another node because the one that it waits for is suspect or has failed.
    fn may_be_rescued(&self) -> bool {
        if self.retries.was_rescued || self.is_trial || self.waiting_for.is_some() {
            return false;
        }

        self.may_run_twice() && (!self.spec.slow || self.is_long_poll())
    }

    /// Begins another round after every node was tried. `throttled_for` is the part of the pause that nodes asked for.
    fn begin_round(&mut self, throttled_for: Duration) {
        self.retries.throttled_for = self.retries.throttled_for.saturating_add(throttled_for);
        self.retries.rounds += 1;
        self.tried.clear();
    }

    /// Returns the next backoff, before jitter.
    fn next_backoff(&mut self, policy: &Policy) -> Duration {
        let backoff = exponential_backoff(policy.backoff_first, self.retries.backoffs, policy.backoff_max);
        self.retries.backoffs += 1;
        backoff
    }

    /// Records that the attempts in flight are given up. A write that was sent may still have been applied.
    fn give_up_attempts_in_flight(&mut self) {
        if self.spec.replay == Replay::Repeatable {
            return;
        }

        let latest = self.trace.iter().rev().find(|step| self.in_flight.contains(&step.attempt));
        if let Some(step) = latest {
            self.findings.maybe_applied_by = Some(Arc::clone(&step.node));
        }
    }

    /// Returns the result of a call that no attempt can serve any more: a failure, or the last error response.
    fn fallback_result(&self, now: Timestamp) -> CallResult {
        let findings = &self.findings;
        if let Some(node) = &findings.maybe_applied_by {
            return CallResult::Failed(CallFailure::OutcomeUnknown { node: Arc::clone(node) });
        }

        // An error is returned as it is, but no later response may deny that the write was applied before it.
        if let Some(node) = &findings.earlier_error_from
            && findings.latest_error_from.is_none()
        {
            return CallResult::Failed(CallFailure::OutcomeUnknown { node: Arc::clone(node) });
        }

        if findings.no_leader {
            return CallResult::Failed(CallFailure::NoLeader);
        }
        if let Some(attempt) = findings.last_answer {
            return CallResult::Answered { attempt };
        }
        if now >= self.deadline || findings.last_reason == Some(FailureReason::TimedOut) {
            return CallResult::Failed(CallFailure::TimedOut);
        }

        CallResult::Failed(CallFailure::Unreachable)
    }

    /// Returns whether every attempt ended with a network error before any headers had arrived.
    fn had_only_network_errors(&self) -> bool {
        !self.findings.was_truncated && self.trace.iter().all(|step| step.reason == Some(FailureReason::Network))
    }

    /// Returns when the latest attempt began.
    fn last_sent(&self) -> Timestamp {
        let started_after = self.trace.last().map(|step| step.started_after);
        self.submitted + started_after.unwrap_or_default()
    }

    /// Returns when the latest attempt ended.
    fn last_ended(&self) -> Timestamp {
        let ended_after = self.trace.iter().filter_map(|step| step.ended_after).max();
        self.submitted + ended_after.unwrap_or_default()
    }
}

impl Hash for Call {
    fn hash<H: Hasher>(&self, state: &mut H) {
        let Self {
            id,
            spec,
            submitted: _,
            deadline,
            time_limit,
            min_attempt_timeout,
            extensions,
            link_bytes_at_start,
            is_trial,
            unattributed_errors,
            in_flight,
            tried,
            probed,
            trace,
            hedge,
            sampled_node,
            retries,
            leader_search,
            findings,
            election,
            waiting_for,
        } = self;

        (id, spec, deadline, time_limit, extensions, unattributed_errors, in_flight, tried, probed, trace).hash(state);
        (link_bytes_at_start, is_trial, hedge, sampled_node, retries, leader_search, findings, waiting_for).hash(state);
        (min_attempt_timeout, election).hash(state);
    }
}
