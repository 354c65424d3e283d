//! Tracks the heartbeats and the silence of an open event stream.
//!
//! A stream without regular heartbeats moves after 16 s, then after twice as long each time, up to four minutes.

use crate::sse::{self, HEARTBEAT, Item, Parser, Silence, SseEvent};
use failover::{Duration, Timestamp};

/// The interval at which an open stream is checked.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// A timer that fires later than this was delayed together with the whole page, which slept or was busy. The silence
/// in that time is not conclusive.
const MAX_TIMER_DELAY: Duration = Duration::from_secs(2);

/// The longest interval between heartbeats that is expected. Whoever sends them less often relies on something else.
const MAX_HEARTBEAT: Duration = Duration::from_secs(30);

/// The parser and the heartbeat tracking of one open stream.
#[derive(Debug)]
pub struct Listening {
    parser: Parser,
    last_heard: Timestamp,
    /// The start of the present silence, excluding time for which the node is not at fault.
    silent_since: Timestamp,
    /// The interval between heartbeats that the node promises.
    promised_interval: Option<Duration>,
    last_heartbeat: Option<Timestamp>,
    /// The interval between heartbeats, once it is known.
    interval: Option<Duration>,
    received: bool,
}

impl Listening {
    /// Creates the state of a stream that was opened at `now`. The interval between heartbeats is measured, unless the
    /// node has promised one.
    pub fn new(now: Timestamp, promised_interval: Option<Duration>) -> Self {
        Self {
            parser: Parser::default(),
            last_heard: now,
            silent_since: now,
            promised_interval,
            last_heartbeat: None,
            interval: None,
            received: false,
        }
    }

    /// Processes received bytes and returns the events that they complete.
    pub fn feed(&mut self, bytes: &[u8], now: Timestamp) -> Vec<SseEvent> {
        // A silence that ended by itself was normal.
        self.interval = self.interval.map(|interval| interval.max(now.since(self.silent_since)));
        self.last_heard = now;
        self.silent_since = now;
        self.received = true;

        let mut events = Vec::new();
        for item in self.parser.feed(bytes) {
            match item {
                Item::Event(event) => events.push(event),
                Item::Heartbeat => self.heartbeat(now),
            }
        }
        events
    }

    /// Derives the interval from the shortest time between two heartbeats, because events may take the place of one.
    fn heartbeat(&mut self, now: Timestamp) {
        let previous = self.last_heartbeat.replace(now);
        self.interval = self.interval.or(self.promised_interval);

        let Some(previous) = previous else { return };
        let measured = now.since(previous);
        // Heartbeats that arrive together were buffered on their way.
        if measured < POLL_INTERVAL {
            return;
        }

        let measured = measured.clamp(HEARTBEAT, MAX_HEARTBEAT);
        self.interval = Some(self.interval.unwrap_or(measured).min(measured));
    }

    /// Returns how long to wait for more bytes before calling [`Listening::woken`].
    pub fn wait(&self, now: Timestamp) -> Duration {
        let Some(interval) = self.interval else { return POLL_INTERVAL };

        let suspicious_at = self.silent_since + sse::suspicious_after(interval);
        if suspicious_at > now { suspicious_at.since(now).min(POLL_INTERVAL) } else { POLL_INTERVAL }
    }

    /// Handles the end of a wait in which nothing was received. The wait began at `began` and was to last `wait`. If it
    /// has lasted much longer, the page was asleep or busy, and the silence is counted from `now`.
    pub fn woken(&mut self, began: Timestamp, wait: Duration, now: Timestamp) {
        if now.since(began + wait) > MAX_TIMER_DELAY {
            self.silent_since = now;
        }
    }

    /// Returns what the present silence means.
    pub fn silence(&self, now: Timestamp) -> Silence {
        sse::silence(now.since(self.silent_since), self.interval)
    }

    /// Returns the length of the present silence if the stream has sent something, but too little to show the interval
    /// between its heartbeats.
    pub(crate) fn silence_without_heartbeats(&self, now: Timestamp) -> Option<Duration> {
        if self.received && self.interval.is_none() { Some(now.since(self.silent_since)) } else { None }
    }

    /// Returns when the last bytes were received, or when the stream was opened if there were none.
    pub fn last_heard(&self) -> Timestamp {
        self.last_heard
    }

    /// Returns whether anything was received, including heartbeats.
    pub fn received(&self) -> bool {
        self.received
    }

    /// Returns the position in the stream: the id of the last event, including events without data.
    pub fn position(&self) -> Option<&str> {
        self.parser.position()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const BEAT: &[u8] = b": heartbeat\n\n";

    fn at(ms: u64) -> Timestamp {
        Timestamp::from_millis(ms)
    }

    #[test]
    fn a_stream_with_heartbeats_is_suspicious_once_it_was_silent_for_1_2_of_them() {
        let mut listening = Listening::new(at(0), Some(HEARTBEAT));
        assert_eq!(listening.silence(at(60_000)), Silence::No, "the stream may have no heartbeats");
        assert!(listening.feed(BEAT, at(1_000)).is_empty());
        assert_eq!(listening.silence(at(6_999)), Silence::No);
        assert_eq!(listening.silence(at(7_000)), Silence::Suspicious);
        listening.feed(b"data: 1\n\n", at(7_001));
        assert_eq!(listening.silence(at(7_001)), Silence::No);
        assert_eq!(listening.last_heard(), at(7_001));
    }

    /// Regression test: a node whose framework sends a comment every 15 seconds was suspected before each of them.
    #[test]
    fn the_interval_between_heartbeats_is_learned_where_none_is_promised() {
        let mut listening = Listening::new(at(0), None);
        listening.feed(BEAT, at(1_000));
        assert_eq!(listening.silence(at(15_999)), Silence::No, "one heartbeat has no interval");
        listening.feed(BEAT, at(16_000));
        assert_eq!(listening.silence(at(33_999)), Silence::No);
        assert_eq!(listening.silence(at(34_000)), Silence::Suspicious);
        listening.feed(b"data: 1\n\n", at(36_000));
        assert_eq!(listening.silence(at(55_999)), Silence::No, "20 seconds of silence were normal before");
        listening.feed(BEAT, at(41_000));
        listening.feed(BEAT, at(46_000));
        assert_eq!(listening.silence(at(52_000)), Silence::Suspicious, "there is one every 5 seconds now");
    }

    #[test]
    fn the_interval_is_unknown_after_one_heartbeat_one_event_or_half_a_line() {
        for first in [BEAT, b"data: 1\n\n", b"dat"] {
            let mut listening = Listening::new(at(0), None);
            assert_eq!(listening.silence_without_heartbeats(at(1_000)), None);
            listening.feed(first, at(1_000));
            assert_eq!(listening.silence_without_heartbeats(at(17_000)), Some(Duration::from_secs(16)));
        }
    }

    #[test]
    fn the_last_wait_ends_when_the_silence_becomes_suspicious() {
        let mut listening = Listening::new(at(0), Some(HEARTBEAT));
        listening.feed(BEAT, at(0));
        assert_eq!(listening.wait(at(0)), Duration::from_secs(1));
        assert_eq!(listening.wait(at(5_400)), Duration::from_millis(600));
        assert_eq!(listening.wait(at(6_000)), Duration::from_secs(1), "the silence is already suspicious");
    }

    #[test]
    fn the_time_in_which_the_page_slept_does_not_count_as_silence() {
        let mut listening = Listening::new(at(0), Some(HEARTBEAT));
        listening.feed(BEAT, at(0));
        listening.woken(at(0), Duration::from_secs(1), at(60_000));
        assert_eq!(listening.silence(at(60_000)), Silence::No);
        assert_eq!(listening.last_heard(), at(0), "waking up does not count as received data");
        listening.woken(at(65_000), Duration::from_secs(1), at(66_001));
        assert_eq!(listening.silence(at(66_001)), Silence::Suspicious);
    }
}
