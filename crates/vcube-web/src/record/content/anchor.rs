//! Moves what was recorded by a clock that turns out to have been wrong.

use status_record::{Agreement, Kind};

use super::{Content, MINUTE_MS, Unsaved};

/// What has been recorded since the record's clock was last anchored.
#[derive(Clone, Copy)]
pub struct Anchor {
    /// How many of the last ended entries.
    pub entries: usize,
    pub began_ms: u64,
}

impl Content {
    /// Leaves all that has been recorded at its times for good. The next run begins with a new anchor.
    pub fn settle(&mut self) {
        self.anchor = None;
    }

    /// Moves all that has been recorded since the anchor, to a time of which the other gateways say `agreement`.
    pub fn correct(&mut self, by_ms: i64, agreement: Agreement) {
        let Some(anchor) = self.anchor else { return };
        let shifted = |at: u64| at.saturating_add_signed(by_ms);

        let start = self.ended.len().saturating_sub(anchor.entries);
        for entry in self.ended.range_mut(start..).chain(&mut self.head.open) {
            entry.began = shifted(entry.began);
            entry.ended = entry.ended.map(shifted);
            if entry.kind == Kind::Watched {
                entry.clock = Some(agreement);
            }
        }

        let first_minute = anchor.began_ms - anchor.began_ms % MINUTE_MS;
        let from = self.minutes.partition_point(|(at, _)| *at < first_minute);
        let to = self.minutes.partition_point(|(at, _)| *at <= self.head.watched_until).max(from);
        for (at, attempts) in self.minutes.drain(from..to).collect::<Vec<_>>() {
            self.count(attempts, shifted(at.max(anchor.began_ms)));
        }

        self.head.watched_until = shifted(self.head.watched_until);
        self.anchor = Some(Anchor { began_ms: shifted(anchor.began_ms), ..anchor });
        // Pages must not keep the entries with their old times.
        self.edition += 1;
        self.note_change(Unsaved { entry: self.first + start as u64, minute: first_minute });
    }
}
