//! Attempts to book that fail in a row, at one node or at all.

use std::collections::BTreeMap;

use failover::{Duration, Timestamp};

use crate::policy::{
    ATTEMPTS_OF_ONE_ORDER, BOOKING_TAKES, COMPARED_WITHIN, FAILING_ATTEMPTS, FAILING_FOR, FAILING_IS_FORGOTTEN_AFTER,
    TELLING_ATTEMPTS,
};
use crate::{Attempt, Outcome, Read};

/// How many moments with failed attempts a streak remembers. Those of a minute are enough to take any back.
const MOST_MOMENTS: usize = 256;

/// So many attempts have failed, and none has succeeded, that bookings count as failing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Failures {
    pub since: Timestamp,
    /// Zero if they have not been counted.
    pub attempts: u32,
    pub at: FailsAt,
}

/// How far travellers get.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum FailsAt {
    /// The gateway that they use finds a stop, which the others do not. Only a page knows that, from their records.
    Gateway,
    /// They cannot load the departures or the seats.
    Read(Read),
    Booking,
}

#[derive(Debug, Default)]
pub struct Streak {
    attempts: u32,
    /// How many of them count, and how many have been made for each order.
    weight: u32,
    by_order: BTreeMap<u64, u32>,
    unanswered: u32,
    /// Who has made them, as long as that is one and the same.
    sole_caller: Option<u64>,
    /// No mistake of a traveller explains one of them.
    is_beyond_mistakes: bool,
    /// When the first of them was sent, and when the first and the last have ended.
    sent: Timestamp,
    first: Timestamp,
    last: Timestamp,
    /// Those that have ended at each moment, until they are a problem.
    moments: BTreeMap<Timestamp, Moment>,
    /// Some were taken back, so the latest may be too.
    has_forgiven: bool,
    /// It is long enough to be a problem.
    is_long: bool,
}

#[derive(Debug)]
struct Moment {
    attempts: u32,
    unanswered: u32,
    /// When the first of them was sent.
    sent: Timestamp,
}

impl Streak {
    /// Continues a problem over a restart of the gateway, until a booking succeeds.
    pub fn resumed(first: Timestamp, last: Timestamp) -> Self {
        Self { sent: first, first, last, is_long: true, ..Self::default() }
    }

    /// Continues failures that [left a doubt](Self::leaves_doubt) in an earlier run, and of which the `last` has ended at this time.
    pub fn doubtful(last: Timestamp) -> Self {
        Self { attempts: 1, is_beyond_mistakes: true, ..Self::resumed(last.saturating_sub(FAILING_FOR), last) }
    }

    /// Returns how many attempts in a row have failed, without the many repetitions of one order.
    pub fn weight(&self) -> u32 {
        self.weight
    }

    /// Returns when the first of them has failed.
    pub fn since(&self) -> Option<Timestamp> {
        (self.attempts > 0).then_some(self.first)
    }

    /// Returns when the last of them has failed.
    pub fn last(&self) -> Option<Timestamp> {
        (self.attempts > 0).then_some(self.last)
    }

    /// Returns the time from the first of them to the last.
    pub fn lasted(&self) -> Duration {
        self.last.since(self.first)
    }

    pub fn is_long(&self) -> bool {
        self.is_long
    }

    /// Returns whether they are more than one traveller's mistakes, even if too few for a problem. Timeouts are no mistake, but for
    /// one traveller they may come from a seat that is locked.
    pub fn leaves_doubt(&self) -> bool {
        let may_be_mistakes = self.sole_caller.is_some() && !self.is_beyond_mistakes;
        (!may_be_mistakes && self.lasted() >= FAILING_FOR) || self.unanswered >= TELLING_ATTEMPTS
    }

    /// Records that the last of them has failed in a way that no traveller brings about.
    pub fn rule_out_mistakes(&mut self) {
        self.is_beyond_mistakes = true;
    }

    /// Like [`Self::leaves_doubt`], while so many `gateways` see such failures. A page keeps to its gateway after an error, so each has
    /// other travellers.
    pub fn leaves_doubt_with(&self, gateways: usize) -> bool {
        self.leaves_doubt() || (gateways > 1 && self.lasted() >= FAILING_FOR)
    }

    pub fn fail(&mut self, attempt: Attempt, now: Timestamp) {
        if self.attempts == 0 && !self.is_long {
            self.sent = attempt.began;
            self.first = now;
            self.sole_caller = attempt.caller;
        }
        self.sole_caller.take_if(|caller| Some(*caller) != attempt.caller);

        let unanswered = u32::from(attempt.outcome == Outcome::Unanswered);
        if !self.is_long {
            let moment = self.moments.entry(now).or_insert(Moment { attempts: 0, unanswered: 0, sent: attempt.began });
            moment.attempts += 1;
            moment.unanswered += unanswered;
        }
        self.attempts = self.attempts.saturating_add(1);
        self.unanswered = self.unanswered.saturating_add(unanswered);
        self.last = now;

        if self.weight < FAILING_ATTEMPTS {
            let tries = self.by_order.entry(attempt.order).or_default();
            *tries = tries.saturating_add(1);
            self.weight += u32::from(*tries <= ATTEMPTS_OF_ONE_ORDER);
        } else {
            self.weight = self.weight.saturating_add(1);
        }
    }

    /// Returns when the first attempt has failed, if they are enough for a problem.
    pub fn long_since(&self) -> Option<Timestamp> {
        self.is_long.then_some(self.first)
    }

    /// Returns the problem, if there is one. The first traveller has waited for a while, during which another may have booked.
    pub fn failures(&self, succeeded_at: Option<Timestamp>) -> Option<Failures> {
        let after_success = succeeded_at.map_or(Timestamp::ZERO, |at| at + BOOKING_TAKES);
        let since = self.sent.max(after_success).min(self.long_since()?);
        Some(Failures { since, attempts: self.attempts, at: FailsAt::Booking })
    }

    /// Forgets the attempts that have turned out to be the first of another problem.
    pub fn excuse(&mut self) {
        if !self.is_long {
            *self = Self::default();
        }
    }

    /// Takes back an attempt that has failed `at` this time, because another node has found its seat taken. Other gateways say so
    /// only after seconds, so the streak then begins with the first attempt that remains.
    pub fn forgive(&mut self, attempt: Attempt, at: Timestamp) {
        let Some(moment) = self.moments.get_mut(&at).filter(|_| !self.is_long) else { return };
        let unanswered = u32::from(attempt.outcome == Outcome::Unanswered);
        moment.attempts -= 1;
        moment.unanswered = moment.unanswered.saturating_sub(unanswered);
        if moment.attempts == 0 {
            self.moments.remove(&at);
        }

        let Some(((first, oldest), (last, _))) = self.moments.first_key_value().zip(self.moments.last_key_value())
        else {
            *self = Self::default();
            return;
        };
        (self.sent, self.first, self.last) = (oldest.sent, *first, *last);
        self.attempts = self.attempts.saturating_sub(1);
        self.unanswered = self.unanswered.saturating_sub(unanswered);
        self.has_forgiven = true;

        let tries = self.by_order.remove(&attempt.order).unwrap_or(1);
        if tries > 1 {
            self.by_order.insert(attempt.order, tries - 1);
        }
        self.weight = self.weight.saturating_sub(u32::from(tries <= ATTEMPTS_OF_ONE_ORDER));
    }

    /// Records that a booking has succeeded at this time, through any gateway.
    pub fn succeed(&mut self, at: Timestamp) {
        if at >= self.first {
            *self = Self::default();
        }
    }

    /// Decides whether they are enough for a problem. Travellers are spread over the gateways, whose streaks add up to `everywhere`.
    pub fn review(&mut self, everywhere: u32, now: Timestamp) {
        if now.since(self.last) >= FAILING_IS_FORGOTTEN_AFTER {
            *self = Self::default();
        }

        // One order may be repeated for ever without being a problem.
        while self.moments.len() > MOST_MOMENTS {
            self.moments.pop_first();
        }

        let (mut weight, mut unanswered) = (self.weight.max(everywhere), self.unanswered);
        if self.has_forgiven {
            for (_, latest) in self.moments.range(now.saturating_sub(COMPARED_WITHIN)..) {
                weight = weight.saturating_sub(latest.attempts);
                unanswered = unanswered.saturating_sub(latest.unanswered);
            }
        }

        let are_many = self.attempts > 0 && weight >= FAILING_ATTEMPTS;
        let are_telling = unanswered >= TELLING_ATTEMPTS && self.sole_caller.is_none();
        self.is_long |= (are_many || are_telling) && self.lasted() >= FAILING_FOR;
    }
}
