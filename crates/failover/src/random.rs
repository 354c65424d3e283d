//! The core's seeded pseudo-random number generator (SplitMix64). The same seed gives the same run, natively and in
//! wasm.

use std::time::Duration;

use super::time::micros_of;

/// A pseudo-random number generator for jitter and random orders. It is not suitable for secrets.
#[derive(Clone, Debug)]
pub struct Random(u64);

impl Random {
    pub const fn new(seed: u64) -> Self {
        Self(seed)
    }

    pub fn next_u64(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);

        let mut z = self.0;
        z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        z ^ (z >> 31)
    }

    /// Returns a number in `0..bound`, or 0 when `bound` is 0.
    pub fn below(&mut self, bound: u64) -> u64 {
        // The high half of a 128-bit product has a negligible bias and needs no division.
        ((u128::from(self.next_u64()) * u128::from(bound)) >> 64) as u64
    }

    /// Returns a uniformly distributed duration in `low..=high`, in whole microseconds.
    pub fn between(&mut self, low: Duration, high: Duration) -> Duration {
        let span = micros_of(high.saturating_sub(low));
        low.saturating_add(Duration::from_micros(self.below(span.saturating_add(1))))
    }

    /// Returns a duration between zero and `max`.
    pub(crate) fn up_to(&mut self, max: Duration) -> Duration {
        self.between(Duration::ZERO, max)
    }

    /// Returns a duration between half of `pause` and all of it, so that clients do not act in lockstep.
    pub(crate) fn jittered(&mut self, pause: Duration) -> Duration {
        self.between(pause / 2, pause)
    }
}
