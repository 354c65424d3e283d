//! Whether one node serves calls, as opposed to passing probes. Where the two disagree, a trial read decides
//! (`calls::trial`).
//!
//! # When a node needs a trial
//!
//! A node *needs a trial* if it is unusable, is blamed for a call, and the driver offers trials (`Node::needs_trial`).
//!
//! - **It is blamed** when a call's silence or failure leaves it unusable (`Node::blame_if_unusable`), or when it does
//!   not serve the trial that followed a failed probe. Failed probes alone cause no blame, nor does an attempt that is
//!   aborted because nobody needs it.
//! - **While it needs a trial,** a successful probe only makes it half-open and makes a trial due (`Node::probe_succeeded`).
//! - **The blame is cleared** when it serves a trial or any other call. A suspect node then returns to the state that it
//!   had, or becomes healthy, and a failed one goes on towards its probation (`Health::succeeded`).
//!
//! # Other trials
//!
//! A usable node gets a trial after an error (`Node::schedule_trial_after_error`).
//!
//! A failed probe is followed by a trial (`Node::probe_failed`) in three cases:
//!
//! - The node has served despite a failed probe since its last successful one.
//! - It is not blamed, and either something answered the probe or calls need the node (`is_needed_by_calls`).
//! - The probe of a recheck has timed out while no usable node has a quorum. The node may only be slow, and would stay blamed
//!   for as long as it is.
//!
//! If it serves that trial, its probes are *overruled* and it is healthy. Otherwise it is blamed (`Node::trial_ended`).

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
    is_blamed_for_call: bool,
    due: Option<TrialReason>,
    running: Option<TrialReason>,
    /// The reason for which the node's probes fail. It is set only once the node has served a trial nevertheless.
    overruled_probe_failure: Option<FailureReason>,
    /// The node has served despite a failed probe at some time since its last successful one.
    were_probes_wrong: bool,
}

impl TrialState {
    /// Records that a failed call keeps the node from being used.
    pub fn blame_for_call(&mut self) {
        self.is_blamed_for_call = true;
        self.overruled_probe_failure = None;
    }

    /// Clears the blame, because the node has served a call or the failures were not its fault.
    pub fn clear_blame(&mut self) {
        self.is_blamed_for_call = false;
        if self.due == Some(TrialReason::CallsFailed) {
            self.due = None;
        }
    }

    /// Returns whether a failed call has kept the node from being used, and it has served none since.
    pub fn is_blamed_for_call(&self) -> bool {
        self.is_blamed_for_call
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
