//! When a node is blamed for failed bookings, and when it is trusted again.

use std::collections::VecDeque;
use std::ops::RangeInclusive;

use failover::Timestamp;

use crate::bookings::{Unserved, remember};
use crate::policy::{
    COMPARED_WITHIN, FAILING_FOR, FAILING_IS_FORGOTTEN_AFTER, SERVED_IN_A_ROW, STABLE_AFTER, TELLING_ATTEMPTS,
};
use crate::relapses::Relapses;
use crate::streak::Streak;
use crate::{Attempt, Outcome, Standing, Verdict};

/// So many contrasts are remembered, which are more than can come within [`FAILING_FOR`].
const MOST_CONTRASTS: usize = 256;

/// Who has seen a node fail, the weakest witness first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
enum Witness {
    /// At most another gateway.
    #[default]
    Other,
    /// An earlier run of this gateway. The others may merely repeat that.
    EarlierRun,
    /// This gateway has seen another node serve what it failed.
    Own,
}

#[derive(Debug, Default)]
pub struct Suspect {
    /// When the first attempt began that is known to have failed there.
    since: Timestamp,
    /// Its attempts without a key.
    streak: Streak,
    /// When it has failed bookings that another node has then served.
    contrasts: VecDeque<Timestamp>,
    /// The answer that the last of them followed.
    followed: Option<Timestamp>,
    /// The seat of any of them was free.
    has_failed_free_seat: bool,
    /// How many it has served since, and when the first of them.
    served: u32,
    served_since: Timestamp,
    /// The first failure that is held against it since it last served enough of them in a row.
    failing_since: Option<Timestamp>,
    /// When it last failed. Once it is blamed, a traveller's mistakes must not keep it so, and only a contrast counts.
    failed_at: Timestamp,
    /// When it last failed an attempt for which a contrast could not be had. That delays its clearing here, but is no news for others.
    doubted_at: Timestamp,
    /// That was less than a minute ago.
    is_in_doubt: bool,
    /// When any attempt last failed there.
    tried_at: Timestamp,
    is_blamed: bool,
    witness: Witness,
    /// Each time that it fails again after serving is a relapse.
    relapses: Relapses,
}

impl Suspect {
    pub fn new(since: Timestamp) -> Self {
        Self { since, ..Self::default() }
    }

    /// Returns one that an earlier run has blamed, and that has last failed `at` this time.
    pub fn inherited(at: Timestamp) -> Self {
        Self { is_blamed: true, witness: Witness::EarlierRun, failed_at: at, ..Self::new(at) }
    }

    /// Returns one that an earlier run has seen to serve again, after it had failed `at` this time.
    pub fn recovered(at: Timestamp) -> Self {
        Self { witness: Witness::EarlierRun, served: SERVED_IN_A_ROW, failed_at: at, ..Self::new(at) }
    }

    /// Continues the [last recurrence](Self::last_recurrence) that an earlier run has seen.
    pub fn resume_recurrence(&mut self, at: Timestamp) {
        self.relapses = Relapses::recurring(at);
    }

    pub fn since(&self) -> Timestamp {
        self.since
    }

    /// Blames it on the word of another gateway, where it has last failed `at` this time.
    pub fn blame(&mut self, at: Timestamp) {
        self.is_blamed = true;
        self.note_failure(Witness::Other, at);
        self.served = 0;
    }

    fn note_failure(&mut self, witness: Witness, at: Timestamp) {
        self.failed_at = self.failed_at.max(at);
        self.failing_since.get_or_insert(at);
        self.witness = self.witness.max(witness);
    }

    /// Returns what to tell the other gateways while it is blamed.
    pub fn verdict(&self) -> Option<Verdict> {
        self.is_blamed.then_some(Verdict { standing: Standing::Blamed, at: self.failed_at })
    }

    /// Returns whether this gateway has evidence of its own.
    pub fn was_seen_to_fail(&self) -> bool {
        self.witness == Witness::Own
    }

    /// Returns whether it has failed an attempt of which the other gateways cannot know: a moment ago, or `after` this time.
    pub fn is_in_doubt(&self, after: Timestamp) -> bool {
        self.is_in_doubt || self.doubted_at > after
    }

    /// Returns whether it has only the word of another gateway, which is the one to see the node recover.
    pub fn is_hearsay(&self) -> bool {
        self.witness == Witness::Other
    }

    pub fn is_blamed(&self) -> bool {
        self.is_blamed
    }

    /// Returns the time from the first to the last failure that it is blamed for.
    pub fn failures(&self) -> Option<RangeInclusive<Timestamp>> {
        self.is_blamed.then(|| self.failing_since.unwrap_or(self.failed_at)..=self.failed_at)
    }

    /// Returns since when it has failed again and again.
    pub fn recurs_since(&self) -> Option<Timestamp> {
        self.relapses.recurs_since()
    }

    /// Returns when it has last begun to fail, if it does so again and again.
    pub fn last_recurrence(&self) -> Option<Timestamp> {
        self.relapses.recurs().then(|| self.relapses.changed_at())
    }

    /// Takes an attempt that it has failed. While gateways `are_parted`, this one may never learn that another has served the
    /// booking, so the lack of a contrast proves nothing.
    pub fn fail(&mut self, attempt: Attempt, are_parted: bool, now: Timestamp) {
        // A booking with a key is repeated, and may fail at every node.
        if attempt.booking.is_none() {
            // A few timeouts show that bookings fail, but not whose fault that is.
            self.streak.fail(Attempt { outcome: Outcome::Failed, ..attempt }, now);
        }
        self.tried_at = now;
        if !self.is_known_to_fail() {
            self.failed_at = now;
        } else if are_parted && !self.is_hearsay() {
            self.doubted_at = now;
            self.is_in_doubt = true;
        }
    }

    /// Forgets the attempts that it has failed together with the other nodes, unless it was blamed before.
    pub fn forget_common_failures(&mut self) {
        if !self.is_blamed {
            self.streak = Streak::default();
        }
    }

    /// Forgets what an election may explain, which are the failures `since` this time. Returns whether anything remains against it.
    pub fn excuse_since(&mut self, since: Timestamp) -> bool {
        self.streak = Streak::default();
        self.contrasts.retain(|at| *at < since);
        !self.contrasts.is_empty()
    }

    /// Attempts that began without an answer in between count once, because a moment's failure of all nodes loses them all.
    pub fn contrast(&mut self, failed: &Unserved, was_taken: bool) {
        self.has_failed_free_seat |= !was_taken;
        if !self.contrasts.is_empty() && failed.follows <= self.followed {
            return;
        }

        let at = failed.at;
        self.followed = failed.follows;
        remember(&mut self.contrasts, at, MOST_CONTRASTS);
        self.note_failure(Witness::Own, at);
        // The gateway that has served the booking may say so only after this node has begun to serve again.
        if failed.attempt.began < self.served_since {
            return;
        }

        if self.is_known_to_fail() && self.served > 0 {
            self.relapses.begin(at, at);
        }
        self.served = 0;
    }

    pub fn serve(&mut self, now: Timestamp) {
        self.streak.succeed(now);
        self.count_served(now);
    }

    fn count_served(&mut self, now: Timestamp) {
        if self.served == 0 {
            self.served_since = now;
        }
        self.served = self.served.saturating_add(1);
    }

    /// That it finds a seat taken makes up only for failing to say so.
    pub fn find_taken(&mut self, now: Timestamp) {
        if !self.contrasts.is_empty() && !self.has_failed_free_seat {
            self.count_served(now);
        }
    }

    /// A booking without a key is not repeated. For those, the contrast is that it fails all while one has `succeeded_at` another.
    pub fn review(&mut self, succeeded_at: Option<Timestamp>, now: Timestamp) {
        self.is_in_doubt &= now.since(self.doubted_at) < STABLE_AFTER;
        self.streak.review(0, now);
        let fails_all = self.streak.long_since().is_some_and(|since| succeeded_at > Some(since + FAILING_FOR));
        if fails_all {
            self.failing_since = self.failing_since.or(self.streak.since());
            self.note_failure(Witness::Own, self.tried_at);
            self.served = 0;
        }

        let last = self.last_contrast();
        let fails_what_others_serve = self.contrasts.len() >= TELLING_ATTEMPTS as usize
            && self.contrasts.iter().any(|at| last.since(*at) >= FAILING_FOR);
        let has_recovered = self.has_served_in_a_row(now);
        self.failing_since.take_if(|_| has_recovered);
        let is_blamed = (self.is_blamed || fails_what_others_serve || fails_all) && !has_recovered;
        self.relapses.review(now);
        if is_blamed && !self.is_blamed {
            self.relapses.begin(now, now);
        }
        self.is_blamed = is_blamed;
    }

    /// On a busy site, a node serves many bookings before the other gateways have said which of its failures were real. And one
    /// that is blamed on the word of another gateway may fail only there.
    fn has_served_in_a_row(&self, now: Timestamp) -> bool {
        let can_tell = !self.is_blamed || !self.is_hearsay();
        can_tell && self.served >= SERVED_IN_A_ROW && now.since(self.last_contrast()) >= COMPARED_WITHIN
    }

    fn last_contrast(&self) -> Timestamp {
        self.contrasts.iter().copied().max().unwrap_or_default()
    }

    /// Clears it if it has recovered, and returns whether anything remains to be remembered. How often it has failed outlasts that.
    pub fn clear_if_recovered(&mut self, now: Timestamp) -> bool {
        if self.has_served_in_a_row(now) && !self.relapses.recurs() {
            *self = Self { relapses: self.relapses, failed_at: self.failed_at, ..Self::new(self.since) };
            return self.relapses.occurrences() > 0;
        }

        // Pages avoid a node that fails, so it may have few chances to show that it has recovered.
        let calm_for = now.since(self.failed_at.max(self.doubted_at));
        calm_for < if self.served > 0 { STABLE_AFTER } else { FAILING_IS_FORGOTTEN_AFTER }
    }

    /// Returns whether it has been found to fail, so that nothing excuses it any more.
    pub fn is_known_to_fail(&self) -> bool {
        self.is_blamed || self.relapses.recurs()
    }
}
