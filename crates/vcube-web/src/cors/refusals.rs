//! Whether the gateway may be refusing the site's own pages, because its options lack their origin.
//!
//! Anybody can send any origin, so refusals are news only if there are many, and nobody books through this gateway meanwhile.

use std::collections::VecDeque;
use std::sync::Mutex;
use std::time::Duration;

use failover::Timestamp;

use crate::locked;

/// A single page that is refused tries more often than this within [`COUNTED_FOR`]. It takes the gateway for down, and only probes it.
const MANY: usize = 5;
const COUNTED_FOR: Duration = Duration::from_secs(60);
/// A shorter time without a booking is usual on a busy site.
const BOOKINGS_PAUSE_FOR: Duration = Duration::from_secs(12);

/// The times of the latest ones.
#[derive(Default)]
pub struct Refusals(Mutex<VecDeque<Timestamp>>);

impl Refusals {
    pub fn note(&self, now: Timestamp) {
        let mut times = locked(&self.0);
        if times.len() == MANY {
            times.pop_front();
        }
        times.push_back(now);
    }

    /// Returns whether there have been many lately, and all of them since a booking last succeeded here.
    pub fn are_many(&self, booked_at: Option<Timestamp>, now: Timestamp) -> bool {
        let is_quiet = booked_at.is_none_or(|at| now.since(at) >= BOOKINGS_PAUSE_FOR);
        let counts = |at: &&Timestamp| Some(**at) > booked_at && now.since(**at) < COUNTED_FOR;
        is_quiet && locked(&self.0).iter().filter(counts).count() == MANY
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Regression test: "Everything is working", while the gateways refused every traveller.
    #[test]
    fn refusals_are_many_from_five_within_a_minute_in_which_nobody_books() {
        let second = |second: u64| Timestamp::from_millis(second * 1_000);
        let are_many = |refused_at: std::ops::Range<u64>, booked_at: Option<u64>, now| {
            let refusals = Refusals::default();
            refused_at.for_each(|at| refusals.note(second(at)));
            refusals.are_many(booked_at.map(second), second(now))
        };

        assert!(are_many(100..105, None, 120));
        assert!(are_many(100..200, Some(150), 200));
        assert!(!are_many(100..104, None, 120), "too few");
        assert!(!are_many(100..105, None, 160), "they have ceased");
        assert!(!are_many(100..110, Some(105), 120), "somebody has booked");
    }

    #[test]
    fn a_flood_between_two_bookings_is_no_news() {
        let (refusals, booked_at) = (Refusals::default(), Timestamp::from_millis(1_000));
        (0..1_000).for_each(|_| refusals.note(booked_at + Duration::from_secs(1)));
        assert!(!refusals.are_many(Some(booked_at), booked_at + Duration::from_secs(11)));
    }
}
