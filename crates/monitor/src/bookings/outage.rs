//! Travellers who get one step further, and fail there, are in the same outage.

use failover::Timestamp;

use crate::policy::FAILING_FOR;
use crate::{FailsAt, Failures};

#[derive(Debug, Default)]
pub struct Outage {
    failures: Option<Failures>,
    /// When a traveller last failed at its step, or at a later one.
    failed_at: Timestamp,
}

impl Outage {
    /// Takes the failures that are `found` to be a problem by themselves, and the steps at which any are `failing` in a row,
    /// each with the time of the last. Returns those that count now.
    pub fn follow(
        &mut self,
        found: Option<Failures>,
        failing: impl Iterator<Item = (FailsAt, Timestamp)>,
        succeeded_at: Option<Timestamp>,
        now: Timestamp,
    ) -> Option<Failures> {
        let known = self.failures.take().filter(|known| succeeded_at < Some(known.since));
        let mut failures = found.or(known)?;
        if let Some(known) = known {
            failures.since = failures.since.min(known.since);
        }

        if let Some((step, at)) = failing.filter(|(step, at)| *step >= failures.at && *at > self.failed_at).min() {
            self.failed_at = at;
            if found.is_none() {
                failures.at = step;
            }
        }

        if found.is_some() || now.since(self.failed_at) < FAILING_FOR {
            self.failures = Some(failures);
        }
        self.failures
    }
}
