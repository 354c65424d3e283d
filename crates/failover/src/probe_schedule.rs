//! The schedule of one node's health checks, and the check in flight.

use std::time::Duration;

use super::ids::AttemptId;
use super::lease::Lease;
use super::time::Timestamp;

/// A health check in flight. It has a lease: a check that is never answered ends when the lease expires.
#[derive(Clone, Copy, Debug, Hash)]
pub(crate) struct Probe {
    pub id: AttemptId,
    pub started: Timestamp,
    pub lease: Lease,
    /// When other nodes are checked as witnesses if there is no answer yet. Cleared once it has taken effect.
    pub witness_at: Option<Timestamp>,
    /// What the line had carried when it began.
    pub carried_before: u64,
}

impl Probe {
    /// Returns when the next of its timers is due.
    pub fn due(&self) -> Timestamp {
        self.witness_at.unwrap_or(self.lease.until)
    }
}

/// What a change of a node's health means for its next check.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[must_use]
pub(crate) enum NextProbe {
    /// Keep the planned check.
    Unchanged,
    /// Check at this time, whatever was planned.
    At(Timestamp),
    /// Check at this time, unless an earlier check is planned.
    By(Timestamp),
}

/// The schedule of one node's health checks.
#[derive(Debug, Default, Hash)]
pub(crate) struct ProbeSchedule {
    pub in_flight: Option<Probe>,
    /// When the next check is due. The page's visibility and the state of the cluster determine whether it may begin
    /// then.
    pub next: Option<Timestamp>,
    /// The next check was requested explicitly, so it begins regardless of the page's visibility and the prober's
    /// turns in an outage.
    pub asked: bool,
    /// The next check is due, but too many are in flight.
    waits_for_room: bool,
    /// The time that the node's timer was last set to.
    armed_for: Option<Timestamp>,
    /// Calls wait for the result of the next check.
    pub recheck_pending: bool,
    pub last_ended: Option<Timestamp>,
}

impl ProbeSchedule {
    /// Records the start of a check.
    pub fn started(&mut self, probe: Probe) {
        self.in_flight = Some(probe);
        self.next = None;
        self.asked = false;
    }

    /// Removes and returns the check in flight, because it was answered, timed out or was cancelled.
    pub fn take(&mut self) -> Option<Probe> {
        let probe = self.in_flight.take()?;
        self.recheck_pending = false;
        Some(probe)
    }

    /// Records when a check ended with a result.
    pub fn ended(&mut self, now: Timestamp) {
        self.last_ended = Some(now);
    }

    pub fn follow(&mut self, next: NextProbe) {
        match next {
            NextProbe::Unchanged => {}
            NextProbe::At(at) => self.next = Some(at),
            NextProbe::By(at) => self.next = Some(self.next.map_or(at, |planned| planned.min(at))),
        }
    }

    /// Delays a planned check until `at` at the earliest. Does not plan one.
    pub fn postpone(&mut self, at: Timestamp) {
        self.next = self.next.map(|planned| planned.max(at));
    }

    /// Brings a planned check forward to `at` at the latest. Does not plan one.
    pub fn bring_forward(&mut self, at: Timestamp) {
        self.next = self.next.map(|planned| planned.min(at));
    }

    /// Plans a check at `at`, or keeps a planned one that is later.
    pub fn plan_not_before(&mut self, at: Timestamp) {
        self.next = Some(self.next.map_or(at, |planned| planned.max(at)));
    }

    /// Requests a check according to `next`, unless one is in flight.
    pub fn ask(&mut self, next: NextProbe) {
        if self.in_flight.is_none() {
            self.follow(next);
            self.asked = true;
        }
    }

    /// Marks the planned check as requested, so that it begins whatever the page's visibility.
    pub fn mark_asked(&mut self) {
        self.asked = true;
    }

    /// Sets whether calls wait for the result of the next check.
    pub fn set_recheck_pending(&mut self, pending: bool) {
        self.recheck_pending = pending;
    }

    /// Sets whether the next check waits because too many are in flight.
    pub fn set_waits_for_room(&mut self, waits: bool) {
        self.waits_for_room = waits;
    }

    /// Returns whether a check is in flight or was requested.
    pub fn is_expected(&self) -> bool {
        self.in_flight.is_some() || self.asked
    }

    /// Returns when the next check begins. `unasked` says whether checks that were not requested may begin now.
    pub fn due(&self, unasked: bool) -> Option<Timestamp> {
        let allowed = (self.asked || unasked) && self.in_flight.is_none() && !self.waits_for_room;
        self.next.filter(|_| allowed)
    }

    /// Records that the next check begins at `due`. Returns the time to set a timer for, if that is necessary.
    pub fn arm(&mut self, due: Option<Timestamp>) -> Option<Timestamp> {
        if self.armed_for == due {
            return None;
        }
        self.armed_for = due;
        due
    }

    /// Returns whether the last check ended less than `pause` ago.
    pub fn checked_within(&self, pause: Duration, now: Timestamp) -> bool {
        self.last_ended.is_some_and(|at| now.since(at) < pause)
    }
}
