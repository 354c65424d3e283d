//! The two clocks: a steady one for everything, and the calendar, which only anchors the record.

use std::sync::LazyLock;
use std::time::{Instant, UNIX_EPOCH};

use failover::Timestamp;

static START: LazyLock<Instant> = LazyLock::new(Instant::now);

/// What the steady clock shows at the start, so that it has times for what a record or another gateway says of the last hour.
const START_MS: u64 = 3_600_000;

pub fn now() -> Timestamp {
    Timestamp::from_millis(START_MS) + START.elapsed()
}

/// Returns the milliseconds since 1970.
pub fn now_ms() -> u64 {
    UNIX_EPOCH.elapsed().map_or(0, |since| since.as_millis() as u64)
}
