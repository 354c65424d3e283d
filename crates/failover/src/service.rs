//! Whether one node serves calls, as opposed to answering health checks. Where the two disagree, a trial read decides.

use super::outcome::FailureReason;

/// The reason for a trial read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Question {
    /// Calls have failed: does the node serve again?
    AfterFailedCalls,
    /// A health check has failed: does the node serve nevertheless?
    AfterFailedCheck(FailureReason),
}

#[derive(Debug, Default, Hash)]
pub(crate) struct Service {
    is_in_doubt: bool,
    /// The trial that is due, and the one in flight.
    due: Option<Question>,
    running: Option<Question>,
    /// Why the health checks of a node fail that serves nevertheless.
    failing_checks: Option<FailureReason>,
    /// The node has served nevertheless at some time since its last successful check.
    checks_have_misled: bool,
}

impl Service {
    /// Records that a failed call keeps the node from being used.
    pub fn call_failed(&mut self) {
        self.is_in_doubt = true;
        self.failing_checks = None;
    }

    /// Forgets the failed calls, because the node has served one or they were not its fault.
    pub fn clear_doubt(&mut self) {
        self.is_in_doubt = false;
        self.due.take_if(|question| *question == Question::AfterFailedCalls);
    }

    /// Returns whether calls have failed since the node last served one.
    pub fn is_in_doubt(&self) -> bool {
        self.is_in_doubt
    }

    /// Returns whether the node may serve although a health check has failed.
    pub fn may_serve(&self) -> bool {
        !self.is_in_doubt || self.checks_have_misled
    }

    pub fn checks_have_misled(&self) -> bool {
        self.checks_have_misled
    }

    /// Returns why the node's health checks fail while it serves.
    pub fn failing_checks(&self) -> Option<FailureReason> {
        self.failing_checks
    }

    pub fn check_succeeded(&mut self) {
        (self.failing_checks, self.checks_have_misled) = (None, false);
        self.due.take_if(|question| *question != Question::AfterFailedCalls);
    }

    /// Makes a trial due, unless one is in flight.
    pub fn ask(&mut self, question: Question) {
        if self.running.is_none() {
            self.due = Some(question);
        }
    }

    /// Withdraws the trial that is due.
    pub fn cancel_trial(&mut self) {
        self.due = None;
    }

    pub fn trial_is_due(&self) -> bool {
        self.due.is_some()
    }

    pub fn trial_began(&mut self) {
        self.running = self.due.take();
    }

    /// Ends the trial in flight, and returns what it was to find out.
    pub fn trial_ended(&mut self) -> Option<Question> {
        self.running.take()
    }

    /// Records that the node serves although its health checks fail for this reason.
    pub fn serves_despite(&mut self, reason: FailureReason) {
        (self.failing_checks, self.checks_have_misled) = (Some(reason), true);
    }
}
