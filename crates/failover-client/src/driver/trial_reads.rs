//! Trial reads. A node may pass its health checks and still fail real requests, so before the core uses such a node
//! again, it has the driver repeat a recent read there. Nobody waits for the result.

use std::collections::HashMap;

use failover::{Answer, CallId, NodeId, TraceStep};

use super::Driver;
use super::calls::PendingCall;
use super::results::AttemptResponse;
use crate::call::{CallRequest, Repeat};

/// Reads of the present session that can be repeated.
#[derive(Default)]
pub(super) struct TrialReads {
    /// For each node, the last read that it failed or left unanswered and another node served. A trial there repeats
    /// it.
    failed: HashMap<NodeId, CallRequest>,
    /// The last read that was served or, before the first, one that was submitted.
    latest: Option<CallRequest>,
}

impl TrialReads {
    fn for_node(&self, node: NodeId) -> Option<CallRequest> {
        self.failed.get(&node).or(self.latest.as_ref()).cloned()
    }

    fn record_served(&mut self, request: &CallRequest, failed_nodes: Vec<NodeId>) {
        for node in failed_nodes {
            self.failed.insert(node, request.clone());
        }
        self.latest = Some(request.clone());
    }

    fn record_if_first(&mut self, request: &CallRequest) {
        if self.latest.is_none() {
            self.latest = Some(request.clone());
        }
    }

    /// Removes a read that nodes refuse, for example because what it asks for was deleted. It would prove nothing.
    fn remove(&mut self, path: &str) {
        self.failed.retain(|_, read| *read.path != *path);
        self.latest.take_if(|read| *read.path == *path);
    }
}

impl Driver {
    /// Considers a call as a future trial read. This happens when it is submitted, and again when it has completed.
    /// `chosen` is `None` at the submission, and after a call that ended without a response.
    pub(super) fn update_trial_reads(&self, call: &PendingCall, chosen: Option<&AttemptResponse>, trace: &[TraceStep]) {
        let request = &call.request;
        // A read with a timeout of its own may be one that takes long.
        let is_quick = !request.is_slow && request.timeout.is_none();
        let is_repeatable_read = request.is_read && request.repeat == Repeat::Harmless;
        if !is_repeatable_read || !is_quick || !self.is_current_session(&call.caller) {
            return;
        }

        let mut reads = self.0.trial_reads.borrow_mut();
        // The first arm that matches applies: only a 4xx lets a trial's own response remove its read.
        match chosen.map(|chosen| &chosen.answer) {
            Some(Answer { status: 429, .. }) => {}
            Some(Answer { status: 400..=499, .. }) => reads.remove(&request.path),
            Some(Answer { status: 200..=399 | 501, .. }) if call.is_trial_read() => {}
            // The call ended with this response because no node served the read, so it would fail a healthy node's
            // trial too.
            Some(Answer { status: 300..=399 | 501, .. } | Answer { status: 200..=299, malformed: true, .. }) => {
                reads.remove(&request.path);
            }
            Some(Answer { status: 200..=299, .. }) => reads.record_served(request, self.failed_nodes(trace)),
            _ => reads.record_if_first(request),
        }

        self.0.core.borrow_mut().offer_trials(reads.latest.is_some());
    }

    /// Forgets the reads of a session that has ended.
    pub(super) fn clear_trial_reads(&self) {
        self.0.trial_reads.take();
        self.0.core.borrow_mut().offer_trials(false);
    }

    /// Submits a trial read if the core wants one. Returns whether it did.
    pub(super) fn submit_trial_read(&self) -> bool {
        let now = self.0.runtime.now();
        let Some(node) = self.0.core.borrow().next_trial(now) else { return false };
        let Some(request) = self.0.trial_reads.borrow().for_node(node) else { return false };

        let call = CallId(self.next_id());
        let caller = self.caller();
        let spec = self.call_spec(&request, &caller);
        let pending = PendingCall { request, caller, coalescing_key: None, responses: Vec::new(), waiters: Vec::new() };

        self.0.calls.borrow_mut().insert(call, pending);
        self.0.core.borrow_mut().submit_trial(call, spec, node, now);
        true
    }

    /// Returns the nodes whose attempts had failed, or were still without a response, when their call ended.
    fn failed_nodes(&self, trace: &[TraceStep]) -> Vec<NodeId> {
        let failed_attempts = trace.iter().filter(|step| step.reason.is_some() || step.ended_after.is_none());
        failed_attempts.filter_map(|step| self.node_with_url(&step.node)).collect()
    }
}

impl PendingCall {
    /// Returns whether this is a trial read, for which nobody waits.
    pub(super) fn is_trial_read(&self) -> bool {
        self.waiters.is_empty()
    }
}
