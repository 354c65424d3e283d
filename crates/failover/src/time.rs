//! Time in the core. It is passed in by the driver and never read from a clock.

use std::hash::{Hash, Hasher};
use std::ops::Add;
use std::time::Duration;

/// A point in time, in microseconds since an origin that the driver chose (the start of the page).
///
/// It never goes back. It may pause while the machine sleeps; where it does not, the core notices the sleep as a clock jump.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Timestamp(u64);

impl Timestamp {
    /// The origin of time.
    pub const ZERO: Self = Self(0);

    pub const fn from_micros(micros: u64) -> Self {
        Self(micros)
    }

    pub const fn from_millis(millis: u64) -> Self {
        Self(millis.saturating_mul(1_000))
    }

    pub const fn as_micros(self) -> u64 {
        self.0
    }

    pub const fn as_millis(self) -> u64 {
        self.0 / 1_000
    }

    /// Returns the time elapsed since `earlier`, or zero when `earlier` is later.
    pub const fn since(self, earlier: Self) -> Duration {
        Duration::from_micros(self.0.saturating_sub(earlier.0))
    }

    /// Returns the point in time `duration` before this one, or the origin when there is none.
    pub const fn saturating_sub(self, duration: Duration) -> Self {
        Self(self.0.saturating_sub(micros_of(duration)))
    }
}

impl Hash for Timestamp {
    /// Writes a `u128`, by which the exhaustive search recognises a point in time.
    fn hash<H: Hasher>(&self, state: &mut H) {
        state.write_u128(self.0.into());
    }
}

impl Add<Duration> for Timestamp {
    type Output = Self;

    /// Saturates: a deadline too far away to be represented becomes the last point in time.
    fn add(self, duration: Duration) -> Self {
        Self(self.0.saturating_add(micros_of(duration)))
    }
}

/// Returns whole microseconds in 64 bits, the core's unit of time. Saturates at 580,000 years.
pub(crate) const fn micros_of(duration: Duration) -> u64 {
    duration.as_secs().saturating_mul(1_000_000).saturating_add(duration.subsec_micros() as u64)
}

/// Returns `first` doubled this many times, but at most `max`.
pub(crate) fn exponential_backoff(first: Duration, doublings: u32, max: Duration) -> Duration {
    first.saturating_mul(1 << doublings.min(16)).min(max)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nothing_overflows_at_the_ends_of_time() {
        let end = Timestamp::from_micros(u64::MAX);
        let second = Duration::from_secs(1);

        assert_eq!(Timestamp::ZERO.since(Timestamp::from_millis(1)), Duration::ZERO);
        assert_eq!(end + second, end);
        assert_eq!(end + Duration::MAX, end);
        assert_eq!(Timestamp::from_millis(999).saturating_sub(second), Timestamp::ZERO);
        assert_eq!(micros_of(Duration::MAX), u64::MAX);
    }

    #[test]
    fn time_is_counted_in_whole_microseconds() {
        assert_eq!(micros_of(Duration::new(12, 345_678_999)), 12_345_678);
        assert_eq!((Timestamp::from_micros(7) + Duration::from_nanos(999)).as_micros(), 7);
        assert_eq!(Timestamp::from_micros(12_345_678).since(Timestamp::ZERO), Duration::new(12, 345_678_000));
    }
}
