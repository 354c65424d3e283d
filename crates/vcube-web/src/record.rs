//! What has happened to the cluster, as this gateway has seen it.
//!
//! The `Recorder` turns the monitor's status into incidents, dated by the `RecordClock`. They are kept in memory as [`Content`],
//! from which `publish` serves `/status.json`. With `--state`, a thread copies the content to the `disk`, so that no request waits
//! for that.

mod content;
mod disk;
mod properties;
pub mod publish;

use std::path::Path;
use std::sync::{Arc, Mutex};

use failover::Timestamp;
use monitor::Status;
use status_record::{Adjustment, Entry, Incident, Kind, Moment, Positions, Reading, RecordClock, Recorder, Storage};

use crate::attempts::Attempts;
use crate::{clock, locked};
use content::Content;
pub use content::Machine;
use disk::Writer;
pub use disk::warning;

/// Dropping it waits until it is saved and its file is closed.
pub struct Record {
    content: Arc<Mutex<Content>>,
    clock: RecordClock,
    recorder: Recorder,
    /// When a booking last succeeded through this process.
    booked_at: Option<Timestamp>,
    writer: Option<Writer>,
}

/// One review of the observer.
pub struct Review<'a> {
    pub status: &'a Status,
    /// Those since the last one.
    pub attempts: Attempts,
    /// When a booking last succeeded through any gateway.
    pub booked_at: Option<Timestamp>,
    /// Each origin, and since when it is lost.
    pub lost_gateways: Vec<(String, Timestamp)>,
    pub now: Timestamp,
}

impl Record {
    /// Continues the record in `folder`, if there is one. A folder that cannot be used is logged, published and tried again.
    pub fn open(folder: Option<&Path>) -> Self {
        let content = Arc::default();
        let writer = folder.map(|folder| Writer::start(folder, &content));
        Self { writer, ..Self::in_memory(content, RecordClock::new(clock::now_ms(), clock::now())) }
    }

    fn in_memory(content: Arc<Mutex<Content>>, clock: RecordClock) -> Self {
        Self { content, clock, recorder: Recorder::default(), booked_at: None, writer: None }
    }

    /// Returns the time of the record at a moment of the steady clock.
    pub fn ms(&self, at: Timestamp) -> u64 {
        self.clock.ms(at)
    }

    /// Follows this machine's calendar clock and those of the `others`. Returns whether the time has jumped, which ends the run.
    pub fn follow_clocks(&mut self, calendar_ms: u64, others: Option<&[Reading]>, now: Timestamp) -> bool {
        let before_ms = self.clock.ms(now);
        let Some(adjustment) = self.clock.review(calendar_ms, others, now) else { return false };
        let seconds = (self.clock.ms(now) as f64 - before_ms as f64) / 1_000.0;

        match adjustment {
            Adjustment::Correction(by_ms) => {
                tracing::warn!(
                    "This machine's clock is or was wrong. The record and what it has dated by that clock move by {seconds:+.0} s."
                );
                self.recorder.correct(by_ms);
                locked(&self.content).correct(by_ms, self.clock.agreement());
            }
            Adjustment::Step => {
                tracing::warn!("The time has jumped by {seconds:+.0} s. What has been recorded keeps its times.");
                locked(&self.content).settle();
            }
        }

        self.note_last_booking();
        adjustment == Adjustment::Step
    }

    /// Returns whether bookings were failing when the last run ended, a moment ago.
    pub fn were_bookings_failing(&self, now: Timestamp) -> bool {
        locked(&self.content).was_just_open(Kind::FailingBookings, self.clock.ms(now))
    }

    /// Begins a time of watching the `nodes`, each with its key. What was open ends when it was last seen.
    pub fn begin_run(&mut self, nodes: Vec<(String, Machine)>, now: Timestamp) {
        let (keys, machines) = nodes.into_iter().unzip();
        let mut content = locked(&self.content);
        content.keys = keys;
        self.recorder = Recorder::new(content.begin_run(machines, self.clock.ms(now)));
    }

    pub fn follow(&mut self, review: &Review<'_>) {
        let keys = locked(&self.content).keys.clone();
        let now_ms = self.clock.ms(review.now);
        let changed = self.recorder.update(&Moment {
            status: review.status,
            keys: &keys,
            conditions: self.conditions(review, &keys),
            is_undecided: &|_| false,
            is_simulated: &|_| false,
            attempts: Some(status_record::Attempts { failed: review.attempts.failed, succeeded_at: review.booked_at }),
            now: review.now,
            now_ms,
        });

        let positions = Positions::of(&keys);
        let entry = |incident: &Incident| Entry::of(incident, &positions);
        let ended: Vec<Entry> = changed.iter().filter(|incident| !incident.is_open()).map(entry).collect();
        let has_news = !ended.is_empty();
        locked(&self.content).update(self.recorder.open().map(entry).collect(), ended, review.attempts, now_ms);

        if review.attempts.succeeded > 0 {
            self.booked_at = Some(review.now);
            self.note_last_booking();
        }
        if let Some(writer) = self.writer.as_ref().filter(|_| has_news) {
            writer.save_now();
        }
    }

    pub fn storage(&self) -> Storage {
        locked(&self.content).storage
    }

    fn note_last_booking(&self) {
        if let Some(at) = self.booked_at {
            locked(&self.content).note_booking(self.clock.ms(at));
        }
    }

    /// Returns what is so beside the monitor's problems.
    fn conditions(&self, review: &Review<'_>, keys: &[String]) -> Vec<Incident> {
        let now_ms = self.clock.ms(review.now);
        let of_node = |kind, node: usize| Incident::new(kind, vec![keys[node].clone()], now_ms);
        let run = Incident::new(Kind::Watched, keys.to_vec(), now_ms);
        let mut all = vec![Incident { clock: Some(self.clock.agreement()), ..run }];

        all.extend(review.status.leading().map(|node| of_node(Kind::Leader, node)));
        for node in review.status.nodes_where(|node| node.maintenance.is_some()) {
            all.push(of_node(Kind::Maintenance, node));
        }
        for (origin, since) in &review.lost_gateways {
            all.extend(Incident::of_lost_gateway(origin, self.clock.ms(*since), now_ms));
        }
        all
    }
}
