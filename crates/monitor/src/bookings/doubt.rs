//! Travellers who get no further than a step before booking, or whose bookings are rejected. That may be their own doing, and an alarm
//! takes many failures at every node. But an all-clear needs evidence, so it ends with the second traveller, wherever they have asked.

use std::collections::BTreeMap;

use failover::Timestamp;

use super::outcomes::{Errand, Outcomes};
use crate::Attempt;
use crate::policy::{ANSWERS_WITHIN, STABLE_AFTER};
use crate::reads::ReadAttempt;
use crate::streak::Streak;

/// The requests of each kind that have failed here since one was served anywhere.
#[derive(Debug, Default)]
pub struct Doubt(BTreeMap<Errand, Streak>);

impl Doubt {
    pub fn fail(&mut self, read: ReadAttempt) {
        let attempt = Attempt { caller: Some(read.order), ..read.as_failed_attempt() };
        self.0.entry(Errand::Before(read.kind)).or_default().fail(attempt, read.began);
    }

    pub fn reject(&mut self, attempt: Attempt) {
        self.0.entry(Errand::Booking).or_default().fail(attempt, attempt.began);
    }

    /// Forgets the reads that have turned out to be the first of a stop. A doubt from before stays, because its cause may outlast that.
    pub fn excuse(&mut self) {
        self.0.retain(|_, streak| streak.leaves_doubt());
    }

    /// Returns whether there is any. Those who have got past a step before may still book, so a booking that has `succeeded_at`
    /// this time ends it too.
    pub fn review(&mut self, outcomes: &Outcomes, succeeded_at: Option<Timestamp>, now: Timestamp) -> bool {
        self.0.retain(|errand, streak| {
            // While a page waits for the node that serves it in the end, it may ask others in vain.
            let served_at = outcomes.served_at(*errand).map(|began| began + ANSWERS_WITHIN);
            if let Some(at) = served_at.max(succeeded_at) {
                streak.succeed(at);
            }
            streak.review(0, now);
            streak.last().is_some_and(|at| now.since(at) < STABLE_AFTER)
        });
        self.0.iter().any(|(errand, streak)| {
            let since = streak.since().unwrap_or(now).saturating_sub(ANSWERS_WITHIN);
            streak.leaves_doubt_with(outcomes.failing_gateways(*errand, since))
        })
    }
}
