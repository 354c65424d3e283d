//! The schedule of one node's probes, and the probe in flight.

use std::time::Duration;

use super::ids::AttemptId;
use super::probe_deadline::ProbeDeadline;
use super::time::Timestamp;

/// A probe in flight.
#[derive(Clone, Copy, Debug, Hash)]
pub(crate) struct Probe {
    pub id: AttemptId,
    pub started: Timestamp,
    pub deadline: ProbeDeadline,
    /// When the other nodes are probed to test the link, if there is no answer yet. Cleared once it has fired.
    pub test_link_at: Option<Timestamp>,
    /// How many bytes the link had received when it began.
    pub link_bytes_at_start: u64,
}

impl Probe {
    /// Returns when the next of its timers is due.
    pub fn due(&self) -> Timestamp {
        self.test_link_at.unwrap_or(self.deadline.at)
    }
}

/// What a change of a node's health means for its next probe.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[must_use]
pub(crate) enum NextProbe {
    /// Keep the planned probe.
    Unchanged,
    /// Probe at this time, whatever was planned.
    At(Timestamp),
    /// Probe at this time, unless an earlier probe is planned.
    By(Timestamp),
}

/// The schedule of one node's probes.
#[derive(Debug, Default, Hash)]
pub(crate) struct ProbeSchedule {
    pub in_flight: Option<Probe>,
    /// When the next probe is due. The page's visibility and the state of the cluster determine whether it may begin
    /// then.
    pub next: Option<Timestamp>,
    /// The next probe was requested explicitly, so it begins regardless of the page's visibility and of whose turn
    /// it is in an outage.
    is_requested: bool,
    /// The next probe is due, but too many are in flight.
    is_queued: bool,
    /// The time that the node's timer was last set to.
    timer_at: Option<Timestamp>,
    /// Calls wait for the result of the next probe.
    pub recheck_pending: bool,
    pub last_ended: Option<Timestamp>,
}

impl ProbeSchedule {
    pub fn started(&mut self, probe: Probe) {
        self.in_flight = Some(probe);
        self.next = None;
        self.is_requested = false;
    }

    /// Removes and returns the probe in flight, because it was answered, timed out or was cancelled.
    pub fn take(&mut self) -> Option<Probe> {
        let probe = self.in_flight.take()?;
        self.recheck_pending = false;
        Some(probe)
    }

    /// Records when a probe ended with a result.
    pub fn ended(&mut self, now: Timestamp) {
        self.last_ended = Some(now);
    }

    pub fn plan(&mut self, next: NextProbe) {
        match next {
            NextProbe::Unchanged => {}
            NextProbe::At(at) => self.next = Some(at),
            NextProbe::By(at) => self.next = Some(self.next.unwrap_or(at).min(at)),
        }
    }

    /// Delays a planned probe until `at` at the earliest. Does not plan one.
    pub fn postpone(&mut self, at: Timestamp) {
        self.next = self.next.map(|planned| planned.max(at));
    }

    /// Brings a planned probe forward to `at` at the latest. Does not plan one.
    pub fn bring_forward(&mut self, at: Timestamp) {
        self.next = self.next.map(|planned| planned.min(at));
    }

    /// Plans a probe at `at`, or keeps a planned one that is later.
    pub fn plan_not_before(&mut self, at: Timestamp) {
        self.next = Some(self.next.unwrap_or(at).max(at));
    }

    /// Requests a probe according to `next`, unless one is in flight.
    pub fn request(&mut self, next: NextProbe) {
        if self.in_flight.is_none() {
            self.plan(next);
            self.is_requested = true;
        }
    }

    /// Marks the planned probe as requested, so that it begins whatever the page's visibility.
    pub fn mark_requested(&mut self) {
        self.is_requested = true;
    }

    /// Sets whether calls wait for the result of the next probe.
    pub fn set_recheck_pending(&mut self, pending: bool) {
        self.recheck_pending = pending;
    }

    /// Sets whether the next probe waits because too many are in flight.
    pub fn set_queued(&mut self, is_queued: bool) {
        self.is_queued = is_queued;
    }

    /// Returns whether a probe is in flight or was requested.
    pub fn is_pending(&self) -> bool {
        self.in_flight.is_some() || self.is_requested
    }

    /// Returns when the next probe begins. `allows_regular` says whether probes that were not requested may begin now.
    pub fn due(&self, allows_regular: bool) -> Option<Timestamp> {
        if self.in_flight.is_some() || self.is_queued {
            return None;
        }

        if self.is_requested || allows_regular { self.next } else { None }
    }

    pub fn timer_at(&self) -> Option<Timestamp> {
        self.timer_at
    }

    pub fn set_timer_at(&mut self, at: Option<Timestamp>) {
        self.timer_at = at;
    }

    /// Returns whether the last probe ended less than `pause` ago.
    pub fn ended_within(&self, pause: Duration, now: Timestamp) -> bool {
        self.last_ended.is_some_and(|at| now.since(at) < pause)
    }
}
