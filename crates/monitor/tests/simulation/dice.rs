//! Decides which requests meet a fault that hits only a share of them.

use failover::Timestamp;

/// Returns a number below 100 that looks random, and is the same whenever a story is told.
pub fn luck(now: Timestamp, salt: usize) -> u8 {
    use std::hash::{DefaultHasher, Hash as _, Hasher as _};

    let mut hasher = DefaultHasher::new();
    (now.as_millis(), salt).hash(&mut hasher);
    (hasher.finish() % 100) as u8
}
