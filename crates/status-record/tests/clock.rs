//! Small differences between the time of a record and other clocks.

use failover::Timestamp;
use status_record::Agreement::{Agreed, Disputed};
use status_record::{Reading, RecordClock};

const TODAY_MS: u64 = 1_800_000_000_000;

#[test]
fn a_small_difference_is_made_up_by_ten_milliseconds_in_a_second_and_by_no_more_after_a_pause() {
    for sign in [1, -1] {
        let mut clock = RecordClock::new(TODAY_MS, Timestamp::ZERO);
        let made_up = [1_000, 2_000, 60_000, 61_000].map(|ms| {
            let now = Timestamp::from_millis(ms);
            assert_eq!(clock.review((TODAY_MS + ms).saturating_add_signed(35 * sign), None, now), None);
            (clock.ms(now) as i64 - (TODAY_MS + ms) as i64) * sign
        });

        assert_eq!((made_up, clock.agreement()), ([10, 20, 30, 35], Agreed));
    }
}

#[test]
fn clocks_are_disputed_beyond_two_seconds_and_agree_again_within_one() {
    let mut clock = RecordClock::new(TODAY_MS, Timestamp::ZERO);
    let agreements = [0, 2_000, 2_001, 1_001, 1_000].map(|ahead_ms| {
        let other = Reading { calendar_ms: TODAY_MS, record_ms: TODAY_MS + ahead_ms };
        clock.review(TODAY_MS, Some(&[other]), Timestamp::ZERO);
        clock.agreement()
    });

    assert_eq!(agreements, [Agreed, Agreed, Disputed, Disputed, Agreed]);
}
