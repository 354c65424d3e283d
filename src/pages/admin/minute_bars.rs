//! Bookings per minute as bars. Pure functions.

use std::fmt::Write;

/// The number of minutes displayed.
pub const MINUTES: usize = 60;
const MINUTE_MS: f64 = 60_000.0;

/// The size of the drawing in its own units.
pub const WIDTH: usize = MINUTES * STEP;
pub const HEIGHT: u32 = 100;
const STEP: usize = 10;
const BAR: usize = 7;

/// Counts the bookings of the last hour by minute, oldest first. All times are in milliseconds since 1970.
pub fn by_minute(times: impl Iterator<Item = f64>, now_ms: f64) -> Vec<u32> {
    let mut counts = vec![0; MINUTES];
    let this_minute = (now_ms / MINUTE_MS).floor();
    for time in times {
        let ago = this_minute - (time / MINUTE_MS).floor();
        // A node's clock may be ahead of this device's.
        let ago = ago.max(if ago > -2.0 { 0.0 } else { ago });
        if (0.0..MINUTES as f64).contains(&ago) {
            counts[MINUTES - 1 - ago as usize] += 1;
        }
    }
    counts
}

/// Returns the upper end of a scale for these counts: a round number that can be halved.
pub fn top(counts: &[u32]) -> u32 {
    let most = counts.iter().copied().max().unwrap_or_default();
    let mut top = 2;
    for factor in [2, 5, 10].iter().cycle() {
        if top >= most || top > u32::MAX / 10 {
            break;
        }
        top = match factor {
            2 => top * 2,
            5 => top / 2 * 5,
            _ => top * 2,
        };
    }
    top
}

/// Returns the path of the bars on a scale up to `top`.
pub fn path(counts: &[u32], top: u32) -> String {
    let mut path = String::new();
    for (minute, count) in counts.iter().enumerate().filter(|(_, count)| **count > 0) {
        let height = (u64::from(*count) * u64::from(HEIGHT) / u64::from(top.max(1))).max(1);
        // Writing to a string cannot fail.
        let _ = write!(path, "M{} {HEIGHT}v-{height}h{BAR}v{height}Z", minute * STEP);
    }
    path
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bookings_are_counted_in_their_minute_and_those_of_earlier_hours_are_left_out() {
        let now = 7_200_000.0 + 30_000.0;
        let counts = by_minute([now, now - 29_000.0, now - 31_000.0, now + 40_000.0, 0.0].into_iter(), now);
        assert_eq!(counts[MINUTES - 2..], [1, 3], "one node's clock is ahead");
        assert_eq!(counts.iter().sum::<u32>(), 4);
    }

    #[test]
    fn the_scale_ends_at_a_round_number_that_can_be_halved() {
        assert_eq!([0, 2, 3, 9, 21, 41, 101].map(|most| top(&[most])), [2, 2, 4, 10, 40, 100, 200]);
    }

    #[test]
    fn a_minute_without_bookings_has_no_bar_and_one_booking_is_visible() {
        assert_eq!(path(&[0, 0], 2), "");
        assert_eq!(path(&[1, 0, 1_000], 1_000), "M0 100v-1h7v1ZM20 100v-100h7v100Z");
    }

    #[test]
    fn the_oldest_minute_is_59_minutes_ago_and_a_time_far_ahead_is_left_out() {
        let counts = by_minute([40.0, 41.0, 102.0].into_iter().map(|minute| minute * MINUTE_MS), 100.0 * MINUTE_MS);
        assert_eq!((counts[0], counts.iter().sum::<u32>()), (1, 1));
    }
}
