//! The results of the last attempts to one node, and whether the node is ejected because of them (`ejection`).

use std::hash::{Hash, Hasher};
use std::time::Duration;

use super::policy::Policy;
use super::time::{Timestamp, exponential_backoff};

/// The window is divided into slots. Results older than all slots together are forgotten.
const SLOTS: usize = 6;
const SLOT_LENGTH: Duration = Duration::from_secs(5);
/// The number of last results, including those of probes, that represent a node with too few recent attempts.
const HISTORY_LENGTH: u32 = 20;

/// A number of successes and failures.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Results {
    pub succeeded: u32,
    pub failed: u32,
}

impl Results {
    pub fn total(self) -> u32 {
        self.succeeded.saturating_add(self.failed)
    }

    /// Returns the success rate in percent; `None` without any results.
    pub fn percent(self) -> Option<f64> {
        if self.total() == 0 {
            return None;
        }
        Some(f64::from(self.succeeded) * 100.0 / f64::from(self.total()))
    }
}

/// The state of a node that is avoided because too many of its attempts fail.
#[derive(Clone, Copy, Debug, Hash)]
struct Ejection {
    /// When the next read may try the node.
    trial_at: Timestamp,
    is_trial_running: bool,
    consecutive_successes: u32,
}

#[derive(Debug, Default)]
pub(crate) struct SuccessRate {
    slots: [Results; SLOTS],
    /// The number of the slot being filled, counted from the origin of time.
    current_slot: u64,
    /// The last results, including those of probes: one bit each, set for a success.
    history: u32,
    history_length: u32,
    ejection: Option<Ejection>,
    readmitted_at: Option<Timestamp>,
    /// The number of failed trials, and of ejections soon after a readmission. Each doubles the pause before a trial.
    relapses: u32,
}

impl Hash for SuccessRate {
    /// Of the counts, only whether they reach the minimum matters.
    fn hash<H: Hasher>(&self, state: &mut H) {
        let Self { slots, current_slot: _, history: _, history_length, ejection, readmitted_at, relapses } = self;
        let failed: u32 = slots.iter().map(|slot| slot.failed).sum();
        (failed, *history_length >= HISTORY_LENGTH, ejection, readmitted_at, relapses).hash(state);
    }
}

impl SuccessRate {
    pub fn attempt_ended(&mut self, succeeded: bool, now: Timestamp, policy: &Policy) {
        self.expire_slots(now);
        let slot = &mut self.slots[self.current_slot as usize % SLOTS];
        let count = if succeeded { &mut slot.succeeded } else { &mut slot.failed };
        *count = count.saturating_add(1);
        self.add_to_history(succeeded);

        let Some(ejection) = self.ejection else { return };
        if succeeded {
            let consecutive_successes = ejection.consecutive_successes + 1;
            self.ejection = Some(Ejection { trial_at: now, is_trial_running: false, consecutive_successes });
            return;
        }

        // Attempts that were sent before the ejection do not count as failed trials.
        if ejection.is_trial_running {
            self.relapses = self.relapses.saturating_add(1);
        }
        self.wait_for_trial(now, policy);
    }

    pub fn probe_ended(&mut self, succeeded: bool) {
        self.add_to_history(succeeded);
    }

    /// Returns the results of the attempts of the last 25 to 30 s.
    pub fn window(&self, now: Timestamp) -> Results {
        let oldest = slot_number(now).saturating_sub(SLOTS as u64 - 1);

        // The slots after the current one were not cleared yet, and hold results of an earlier cycle.
        let mut sum = Results::default();
        for number in (oldest..=self.current_slot).take(SLOTS) {
            let slot = self.slots[number as usize % SLOTS];
            sum.succeeded += slot.succeeded;
            sum.failed += slot.failed;
        }

        sum
    }

    /// Returns the last results, including those of probes.
    pub fn last_results(&self) -> Results {
        let valid_bits = (1 << self.history_length) - 1;
        let succeeded = (self.history & valid_bits).count_ones();
        Results { succeeded, failed: self.history_length - succeeded }
    }

    /// Returns whether the node is avoided because too many of its attempts fail.
    pub fn is_ejected(&self) -> bool {
        self.ejection.is_some()
    }

    /// Returns whether the next read may try the ejected node.
    pub fn is_trial_due(&self, now: Timestamp) -> bool {
        self.ejection.is_some_and(|ejection| ejection.trial_at <= now)
    }

    /// Returns whether enough consecutive attempts have succeeded since the node was ejected.
    pub fn has_passed_trials(&self, policy: &Policy) -> bool {
        self.ejection.is_some_and(|ejection| ejection.consecutive_successes >= policy.success.trial_successes)
    }

    /// Records that a read tries the node. No other read does so until this one has ended or timed out.
    pub fn trial_began(&mut self, now: Timestamp, policy: &Policy) {
        if let Some(ejection) = &mut self.ejection {
            ejection.trial_at = now + policy.attempt_timeout;
            ejection.is_trial_running = true;
        }
    }

    pub fn eject(&mut self, now: Timestamp, policy: &Policy) {
        let soon = self.trial_backoff(policy).max(policy.success.trial_after).saturating_mul(2);
        let is_relapse = self.readmitted_at.is_some_and(|at| now.since(at) < soon);
        self.relapses = if is_relapse { self.relapses.saturating_add(1) } else { 0 };

        self.wait_for_trial(now, policy);
    }

    /// Ends the ejection, and discards the earlier results.
    pub fn readmit(&mut self, now: Timestamp) {
        self.ejection = None;
        self.readmitted_at = Some(now);
        self.clear_results();
    }

    /// Discards the results, because they say nothing about the node's present state.
    pub fn clear_results(&mut self) {
        self.slots = Default::default();
        self.history = 0;
        self.history_length = 0;
    }

    /// Clears everything at the operator's request.
    pub fn reset(&mut self) {
        *self = Self { current_slot: self.current_slot, ..Self::default() };
    }

    fn add_to_history(&mut self, succeeded: bool) {
        self.history = (self.history << 1) | u32::from(succeeded);
        self.history_length = (self.history_length + 1).min(HISTORY_LENGTH);
    }

    fn wait_for_trial(&mut self, now: Timestamp, policy: &Policy) {
        let trial_at = now + self.trial_backoff(policy);
        self.ejection = Some(Ejection { trial_at, is_trial_running: false, consecutive_successes: 0 });
    }

    fn trial_backoff(&self, policy: &Policy) -> Duration {
        exponential_backoff(policy.success.trial_after, self.relapses, policy.success.trial_max)
    }

    /// Moves on to the slot of `now`, and clears those that are reused on the way.
    fn expire_slots(&mut self, now: Timestamp) {
        let newest = slot_number(now);
        let expired = newest.saturating_sub(self.current_slot).min(SLOTS as u64);

        for age in 0..expired {
            self.slots[(newest - age) as usize % SLOTS] = Results::default();
        }
        self.current_slot = self.current_slot.max(newest);
    }
}

fn slot_number(now: Timestamp) -> u64 {
    now.as_millis() / SLOT_LENGTH.as_millis() as u64
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(seconds: u64) -> Timestamp {
        Timestamp::from_millis(seconds * 1_000)
    }

    #[test]
    fn the_window_forgets_results_after_thirty_seconds() {
        let mut rate = SuccessRate::default();
        let policy = Policy::default();

        for second in 0..10 {
            rate.attempt_ended(false, at(second), &policy);
        }
        assert_eq!(rate.window(at(10)), Results { succeeded: 0, failed: 10 });

        for second in 20..25 {
            rate.attempt_ended(true, at(second), &policy);
        }
        assert_eq!(rate.window(at(29)), Results { succeeded: 5, failed: 10 });
        assert_eq!(rate.window(at(33)), Results { succeeded: 5, failed: 5 });
        assert_eq!(rate.window(at(49)), Results { succeeded: 5, failed: 0 });
        assert_eq!(rate.window(at(50)), Results::default());
        assert_eq!(rate.window(at(5_000)), Results::default());

        rate.attempt_ended(true, at(5_000), &policy);
        assert_eq!(rate.window(at(5_000)), Results { succeeded: 1, failed: 0 });
        assert_eq!(rate.last_results(), Results { succeeded: 6, failed: 10 });
    }
}
