//! Whether one node serves calls, as opposed to answering probes. Where the two disagree, a trial read decides
//! (`calls::trial`).

use super::outcome::FailureReason;

/// Why a trial read is sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum TrialReason {
    /// Calls have failed, and the trial shows whether the node serves again.
    CallsFailed,
    /// A probe has failed, and the trial shows whether the node serves nevertheless.
    ProbeFailed(FailureReason),
}

#[derive(Debug, Default, Hash)]
pub(crate) struct TrialState {
    has_failed_calls: bool,
    due: Option<TrialReason>,
    running: Option<TrialReason>,
    /// Why the probes of a node fail that a trial has shown to serve.
    overruled_probe_failure: Option<FailureReason>,
    /// The node has served despite a failed probe at some time since its last successful one.
    were_probes_wrong: bool,
}

impl TrialState {
    /// Records that a failed call keeps the node from being used.
    pub fn call_failed(&mut self) {
        self.has_failed_calls = true;
        self.overruled_probe_failure = None;
    }

    /// Forgets the failed calls, because the node has served one or they were not its fault.
    pub fn forget_failed_calls(&mut self) {
        self.has_failed_calls = false;
        if self.due == Some(TrialReason::CallsFailed) {
            self.due = None;
        }
    }

    /// Returns whether calls have failed since the node last served one.
    pub fn has_failed_calls(&self) -> bool {
        self.has_failed_calls
    }

    /// Returns whether the node may still serve although a probe has failed, which a trial would show.
    pub fn may_serve_despite_failed_probe(&self) -> bool {
        !self.has_failed_calls || self.were_probes_wrong
    }

    pub fn were_probes_wrong(&self) -> bool {
        self.were_probes_wrong
    }

    /// Returns why the node's probes fail while it serves.
    pub fn overruled_probe_failure(&self) -> Option<FailureReason> {
        self.overruled_probe_failure
    }

    /// Records that the node serves although its probes fail for this reason.
    pub fn overrule_probe_failure(&mut self, reason: FailureReason) {
        self.overruled_probe_failure = Some(reason);
        self.were_probes_wrong = true;
    }

    pub fn probe_succeeded(&mut self) {
        self.overruled_probe_failure = None;
        self.were_probes_wrong = false;
        if matches!(self.due, Some(TrialReason::ProbeFailed(_))) {
            self.due = None;
        }
    }

    /// Makes a trial due, unless one is in flight.
    pub fn schedule(&mut self, reason: TrialReason) {
        if self.running.is_none() {
            self.due = Some(reason);
        }
    }

    /// Withdraws the trial that is due.
    pub fn cancel(&mut self) {
        self.due = None;
    }

    pub fn is_due(&self) -> bool {
        self.due.is_some()
    }

    pub fn begin(&mut self) {
        self.running = self.due.take();
    }

    /// Ends the trial in flight, and returns why it was sent.
    pub fn end(&mut self) -> Option<TrialReason> {
        self.running.take()
    }
}
