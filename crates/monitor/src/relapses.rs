//! Trust is earned back. A problem that returns soon is the same problem, whatever its kind.

use failover::{Duration, Timestamp};

use crate::policy::{RECURS_FROM, STABLE_AFTER};

/// How often a problem has begun since it was last stable, which it is after a long time without a change.
#[derive(Clone, Copy, Debug, Default)]
pub struct Relapses {
    occurrences: u32,
    /// How many there were when one was last confirmed.
    confirmed: u32,
    /// When the first of these occurrences began.
    first: Timestamp,
    /// When it last began or ended, moved on by the time for which it could not be seen since.
    changed: Timestamp,
    /// By how much the observer's last pause has moved that on, if nothing has changed since.
    paused: Duration,
    reviewed: Option<Timestamp>,
}

impl Relapses {
    pub const NONE: Self = Self {
        occurrences: 0,
        confirmed: 0,
        first: Timestamp::ZERO,
        changed: Timestamp::ZERO,
        paused: Duration::ZERO,
        reviewed: None,
    };

    /// Returns those of a problem that was known to recur `at` this time.
    pub const fn recurring(at: Timestamp) -> Self {
        Self { occurrences: RECURS_FROM, confirmed: RECURS_FROM, first: at, changed: at, ..Self::NONE }
    }

    /// Counts an occurrence that has been seen `since` then.
    pub fn begin(&mut self, since: Timestamp, now: Timestamp) {
        if self.occurrences == 0 {
            self.first = since;
        }
        self.occurrences += 1;
        self.prolong(now);
    }

    pub fn end(&mut self, now: Timestamp) {
        // One that has lasted for long is no longer counted, but may return like any other.
        if self.occurrences == 0 {
            self.begin(now, now);
        }
        self.prolong(now);
    }

    pub const fn confirm(&mut self) {
        self.confirmed = self.occurrences;
    }

    /// Forgets the occurrences since the last one that was confirmed.
    pub const fn forget_unconfirmed(&mut self) {
        self.occurrences = self.confirmed;
    }

    /// Records that the problem is there at this moment, without counting that as another occurrence.
    pub fn prolong(&mut self, now: Timestamp) {
        (self.changed, self.paused) = (now, Duration::ZERO);
    }

    /// Begins the minute anew in which a problem that recurs has to stay away.
    pub fn prolong_if_recurring(&mut self, now: Timestamp) {
        if self.recurs() {
            self.prolong(now);
        }
    }

    /// Leaves out a pause of the observer, which has earned a problem that recurs no trust.
    pub fn skip_pause(&mut self, length: Duration, now: Timestamp) {
        self.paused = if self.recurs() { length } else { Duration::ZERO };
        self.skip(self.paused, now);
    }

    /// Counts so much of that pause after all, because somebody else has `watched` in it.
    pub fn credit_pause(&mut self, watched: Duration) {
        self.changed = self.changed.saturating_sub(watched.min(std::mem::take(&mut self.paused)));
    }

    /// Takes the time until `now` as reviewed, of which so much was `unseen`.
    fn skip(&mut self, unseen: Duration, now: Timestamp) {
        self.changed = now.min(self.changed + unseen);
        self.reviewed = Some(now);
    }

    pub fn review(&mut self, now: Timestamp) {
        if now.since(self.changed) >= STABLE_AFTER {
            (self.occurrences, self.confirmed) = (0, 0);
        }
        self.reviewed = Some(now);
    }

    /// Reviews a problem that cannot be seen. The time since the last review earns no trust, but takes none away either.
    pub fn review_unseen(&mut self, now: Timestamp) {
        let unseen_for = now.since(self.reviewed.unwrap_or(now));
        self.review(now);
        self.skip(unseen_for, now);
    }

    pub const fn occurrences(self) -> u32 {
        self.occurrences
    }

    pub const fn changed_at(self) -> Timestamp {
        self.changed
    }

    pub const fn or_more_frequent(self, other: Self) -> Self {
        if other.occurrences > self.occurrences { other } else { self }
    }

    /// Returns whether the problem has to be expected again.
    pub const fn recurs(self) -> bool {
        self.occurrences >= RECURS_FROM
    }

    /// Returns the first beginning of a problem that recurs.
    pub fn recurs_since(self) -> Option<Timestamp> {
        self.recurs().then_some(self.first)
    }
}
