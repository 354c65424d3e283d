//! The observer's own sight: since when it has watched without a gap, and whether its network explains what it misses.

use failover::{Duration, Timestamp};

use crate::Sight;
use crate::policy::{FIRST_LOOK, LOOKS_EVERY, OPENS_WITHIN, RECONNECTS_WITHIN, SHORTEST_SLEEP, THROTTLED_FOR};

#[derive(Debug)]
pub struct Lookout {
    pub sight: Sight,
    /// It is a visible page, whose timers run on time.
    pub is_visible: bool,
    /// When the observer started, or last was blind.
    pub sighted: Timestamp,
    /// When it last told the monitor anything.
    pub now: Timestamp,
    /// When it last judged the cluster, which may have been in an earlier run.
    pub judged_at: Timestamp,
    /// When a request to any node last ended.
    looked_at: Timestamp,
    /// When it has last been too long without one.
    away_at: Option<Timestamp>,
    reconnects_until: Timestamp,
    /// Until then, the device's own network explains that nothing is reached.
    device_is_back_at: Timestamp,
    /// How far the calendar clock was ahead of the steady one when it was last read.
    calendar_lead: Option<Duration>,
}

impl Lookout {
    pub const fn new(now: Timestamp) -> Self {
        Self {
            sight: Sight::Clear,
            is_visible: false,
            sighted: now,
            now,
            judged_at: now,
            looked_at: now,
            away_at: None,
            reconnects_until: now,
            device_is_back_at: now,
            calendar_lead: None,
        }
    }

    /// Moves on to this time, and returns whether the observer has been blind or asleep since the last.
    pub fn advance(&mut self, now: Timestamp) -> bool {
        let silent_for = now.since(std::mem::replace(&mut self.now, now));
        let has_slept = if self.is_visible { silent_for >= SHORTEST_SLEEP } else { silent_for > THROTTLED_FOR };
        self.sight != Sight::Clear || has_slept
    }

    /// Records that the observer judges the cluster now, and returns for how long it has been blind since the last time.
    pub fn end_pause(&mut self) -> Duration {
        self.sighted.since(std::mem::replace(&mut self.judged_at, self.now))
    }

    /// Takes what the calendar clock shows, and returns whether that reveals a sleep.
    pub fn read_calendar(&mut self, ms: u64) -> bool {
        let lead = Timestamp::from_millis(ms).since(self.now);
        self.calendar_lead.replace(lead).is_some_and(|before| lead >= before + SHORTEST_SLEEP)
    }

    /// Takes the time at which a request to any node last ended.
    pub fn look(&mut self, at: Option<Timestamp>) {
        if self.now.since(self.looked_at) > LOOKS_EVERY {
            self.away_at = Some(self.now);
        }
        self.looked_at = self.looked_at.max(at.unwrap_or_default());
    }

    /// Returns whether what it finds now may have begun long ago, because it asks so rarely.
    pub fn has_looked_away(&self) -> bool {
        self.away_at.is_some_and(|at| self.now.since(at) < OPENS_WITHIN)
    }

    /// Records that the observer reaches nothing at this moment.
    pub fn go_offline(&mut self, has_network: bool) {
        self.reconnects_until = self.now + RECONNECTS_WITHIN;
        if !has_network {
            self.device_is_back_at = self.now + RECONNECTS_WITHIN;
        }
    }

    /// Returns whether its device has had a network for long enough to reach the site.
    pub fn has_network(&self) -> bool {
        self.now >= self.device_is_back_at
    }

    /// Returns whether its connections may still be returning, so that no problem is to be confirmed.
    pub fn is_reconnecting(&self) -> bool {
        self.now < self.reconnects_until
    }

    /// Returns whether its first requests may still be under way.
    pub fn is_first_look(&self) -> bool {
        self.now.since(self.sighted) < FIRST_LOOK
    }

    /// Returns whether it may have yet to find what was wrong before it could see.
    pub fn is_opening(&self) -> bool {
        self.now.since(self.sighted) < OPENS_WITHIN
    }
}
