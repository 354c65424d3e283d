//! The reads that the driver repeats when the core wants to know whether a node serves.

use std::collections::HashMap;

use super::{Driver, PendingCall, Received, session_of};
use crate::call::{CallRequest, Repeat};
use failover::{CallId, NodeId, TraceStep};

/// Reads of the present session that can be repeated.
#[derive(Default)]
pub(super) struct TrialReads {
    /// For each node, the last read that it failed and another node served: it has to serve that one to return.
    failed: HashMap<NodeId, CallRequest>,
    /// The last read that was served or, before the first, one that was asked for.
    latest: Option<CallRequest>,
}

impl TrialReads {
    /// Forgets a read that nodes refuse, for example because what it asks for was deleted. It proves nothing.
    fn forget(&mut self, path: &str) {
        self.failed.retain(|_, read| *read.path != *path);
        self.latest.take_if(|read| *read.path == *path);
    }
}

impl Driver {
    /// Learns from a call what to repeat, when it is submitted and when it has completed.
    pub(super) fn remember_read(&self, call: &PendingCall, answer: Option<&Received>, trace: &[TraceStep]) {
        let request = &call.request;
        let is_own = session_of(&call.caller) == session_of(&self.0.identity.borrow());
        // A read with a timeout of its own may be one that takes long.
        let is_usual = request.repeat == Repeat::Harmless && !request.is_slow && request.timeout.is_none();
        if !request.is_read || !is_usual || !is_own {
            return;
        }
        let (mut reads, mut core) = (self.0.trial_reads.borrow_mut(), self.0.core.borrow_mut());
        let is_malformed = answer.is_some_and(|received| received.answer.malformed);
        match answer.map(|received| received.answer.status) {
            Some(429) => {}
            Some(400..=499) => reads.forget(&request.path),
            Some(200..=399 | 501) if call.is_trial() => {}
            // No node has given a better answer, so none would.
            Some(300..=399 | 501) => reads.forget(&request.path),
            Some(200..=299) if is_malformed => reads.forget(&request.path),
            Some(200..=299) => {
                let failed = trace.iter().filter(|step| step.reason.is_some() || step.ended_after.is_none());
                let nodes = failed.filter_map(|step| core.node_at(core.find(&step.node)?.0));
                reads.failed.extend(nodes.map(|node| (node, request.clone())));
                reads.latest = Some(request.clone());
            }
            _ => drop(reads.latest.get_or_insert_with(|| request.clone())),
        }
        core.offer_trials(reads.latest.is_some());
    }

    /// Forgets the reads of a session that has ended.
    pub(super) fn forget_reads(&self) {
        self.0.trial_reads.take();
        self.0.core.borrow_mut().offer_trials(false);
    }

    /// Submits a trial read if the core wants one. Returns whether it did.
    pub(super) fn submit_trial(&self) -> bool {
        let now = self.0.runtime.now();
        let Some(node) = self.0.core.borrow().next_trial(now) else { return false };
        let reads = self.0.trial_reads.borrow();
        let Some(request) = reads.failed.get(&node).or(reads.latest.as_ref()).cloned() else { return false };
        let (call, caller) = (CallId(self.next_number()), self.caller());
        let spec = self.spec_of(&request, &caller);
        let pending = PendingCall { request, caller, key: None, answers: Vec::new(), waiters: Vec::new() };
        self.0.calls.borrow_mut().insert(call, pending);
        self.0.core.borrow_mut().submit_trial(call, spec, node, now);
        true
    }
}

impl PendingCall {
    /// Returns whether this is a trial read, for which nobody waits.
    pub(super) fn is_trial(&self) -> bool {
        self.waiters.is_empty()
    }
}
