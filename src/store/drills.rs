//! The drills of this tab: the active ones with what has been observed, and the reports of completed ones.

use std::sync::Arc;

use leptos::prelude::*;
use serde::{Deserialize, Serialize};

use crate::api_service::drill::Observation;
use crate::api_service::failover::Duration;
use crate::api_service::{ApiService, Drill, DrillError, DrillKind};
use crate::browser::storage::{Json, Key, keys};

const DRILLS: Key<Vec<DrillReport>> = keys::DRILLS.typed();

impl Json for Vec<DrillReport> {}

/// Maximum number of stored reports: enough to compare every kind of drill on several nodes.
const KEPT: usize = 20;

/// How long the recovery of the node is awaited after the end of its drill. The observation period of a node that
/// failed before takes up to half a minute, and doubles with each relapse.
const AWAITED: Duration = Duration::from_secs(180);

/// The stored results of a drill. Durations are in milliseconds; `None` means that the event did not occur.
#[derive(Clone, Debug, Deserialize, PartialEq, Eq, Serialize)]
pub struct DrillReport {
    pub url: String,
    /// The name of the [`DrillKind`].
    pub kind: String,
    /// When the drill began, in milliseconds since 1970.
    pub began_ms: u64,
    /// The duration of the drill.
    pub lasted_ms: u64,
    pub detected_ms: Option<u64>,
    pub moved_ms: Option<u64>,
    pub longest_ms: Option<u64>,
    /// The number of calls affected, and how many of them failed.
    pub calls: u32,
    pub failed: u32,
    pub back_ms: Option<u64>,
}

impl DrillReport {
    /// Returns `None` while the drill is active.
    fn of(seen: &Observation) -> Option<Self> {
        let ms = |duration: Duration| u64::try_from(duration.as_millis()).unwrap_or(u64::MAX);
        Some(Self {
            url: seen.drill.url.to_string(),
            kind: seen.drill.kind.as_str().to_owned(),
            began_ms: seen.began_ms,
            lasted_ms: ms(seen.ended?.since(seen.drill.began)),
            detected_ms: seen.detected_after.map(ms),
            moved_ms: seen.moved_after.map(ms),
            longest_ms: seen.impact.longest.map(ms),
            calls: seen.impact.calls,
            failed: seen.impact.failed,
            back_ms: seen.back_after.map(ms),
        })
    }
}

/// The observed drills, and the position in the journal up to which they were evaluated.
#[derive(Default)]
struct Watch {
    seen: Vec<Observation>,
    next: u64,
}

/// A handle to the drills. It is `Copy`.
#[derive(Clone, Copy)]
pub struct DrillStore {
    api: ApiService,
    running: RwSignal<Vec<Drill>>,
    /// Newest first.
    reports: RwSignal<Vec<DrillReport>>,
    watch: StoredValue<Watch, LocalStorage>,
    /// Whether the stored reports include those in memory. They do not if the browser stores nothing.
    is_stored: StoredValue<bool>,
}

impl DrillStore {
    /// Follows which drills are active, until the current owner is cleaned up.
    pub fn new(api: ApiService) -> Self {
        let watch = StoredValue::new_local(Watch::default());
        let (running, reports, is_stored) = (RwSignal::default(), RwSignal::default(), StoredValue::new(true));
        let drills = Self { api, running, reports, watch, is_stored };
        StoredValue::new_local(api.client().on_change(move || drills.refresh()));
        drills
    }

    fn refresh(self) {
        let running = self.api.client().drills();
        if self.running.with_untracked(|known| *known != running) {
            self.running.set(running);
        }
    }

    /// Restores the stored reports, and observes the drills until the current owner is cleaned up. Reports that cannot
    /// be parsed belong to another version and are discarded.
    pub fn observe(self) {
        self.reports.set(stored_reports());
        StoredValue::new_local(self.api.client().on_change(move || self.evaluate()));
        self.evaluate();
    }

    /// Returns the active drills of this tab.
    pub fn running(self) -> Signal<Vec<Drill>> {
        self.running.into()
    }

    /// Returns the reports of completed drills, newest first.
    pub fn reports(self) -> Signal<Vec<DrillReport>> {
        self.reports.into()
    }

    /// Starts a drill of the node at this index.
    ///
    /// # Errors
    /// Returns a [`DrillError`] if the drill was not started. Nothing has changed then.
    pub fn begin(self, index: usize, kind: DrillKind, length: Duration) -> Result<(), DrillError> {
        self.api.client().begin_drill(index, kind, length).map(drop)
    }

    /// Ends the drill of the node at `url`.
    pub fn stop(self, url: &str) {
        self.api.client().end_drill(url);
    }

    /// Deletes every report.
    pub fn forget_reports(self) {
        self.reports.set(Vec::new());
        DRILLS.remove();
    }

    /// Notices drills that have reached their time limit, which is no change of the service. Called every second while a
    /// drill is active.
    pub fn look(self) {
        self.refresh();
        self.evaluate();
    }

    /// Evaluates what has happened since the last call.
    fn evaluate(self) {
        let Self { api, .. } = self;
        let now = api.now();
        let running = api.client().drills();
        self.watch.update_value(|watch| {
            if watch.seen.is_empty() && running.is_empty() {
                return;
            }
            let is_watched = |drill: &Drill, seen: &[Observation]| {
                seen.iter().any(|one| (&one.drill.url, one.drill.began) == (&drill.url, drill.began))
            };
            for drill in &running {
                if !is_watched(drill, &watch.seen) {
                    if watch.seen.is_empty() {
                        watch.next = 0;
                    }
                    watch.seen.push(Observation::new(drill.clone(), api.wall_clock_ms(drill.began) as u64));
                }
            }
            for seen in watch.seen.iter_mut().filter(|seen| seen.ended.is_none()) {
                let last =
                    api.client().last_drill(&seen.drill.url).filter(|(drill, _)| drill.began == seen.drill.began);
                match last {
                    Some((drill, impact)) if drill.until <= now => seen.end(drill.until, impact),
                    Some(_) => {}
                    // Another drill of the same node has replaced this one.
                    None => seen.end(now.min(seen.drill.until), seen.impact),
                }
            }
            for entry in api.client().journal_since(watch.next) {
                watch.next = entry.sequence + 1;
                watch.seen.iter_mut().for_each(|seen| seen.observe(&entry));
            }
            let is_over =
                |seen: &Observation| seen.is_complete() || seen.ended.is_some_and(|ended| now.since(ended) > AWAITED);
            for seen in &watch.seen {
                self.report(seen);
            }
            watch.seen.retain(|seen| !is_over(seen));
        });
    }

    /// Stores the results of a completed drill, replacing an earlier report of the same drill.
    fn report(self, seen: &Observation) {
        let Some(report) = DrillReport::of(seen) else { return };
        if self.reports.with_untracked(|reports| reports.contains(&report)) {
            return;
        }
        self.reports.update(|reports| {
            // Another tab may have added or deleted reports.
            if self.is_stored.get_value() {
                *reports = stored_reports();
            }
            match reports.iter_mut().find(|known| (&known.url, known.began_ms) == (&report.url, report.began_ms)) {
                Some(known) => *known = report,
                None => reports.insert(0, report),
            }
            reports.truncate(KEPT);
        });
        let reports = self.reports.get_untracked();
        DRILLS.write(&reports);
        self.is_stored.set_value(DRILLS.read() == Some(reports));
    }

    /// Returns the active drill of the node at `url`.
    pub fn of_node(self, url: Arc<str>) -> Memo<Option<Drill>> {
        Memo::new(move |_| self.running.with(|running| running.iter().find(|drill| drill.url == url).cloned()))
    }
}

fn stored_reports() -> Vec<DrillReport> {
    DRILLS.read().unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api_service::drill::DrillImpact;
    use crate::api_service::failover::Timestamp;
    use crate::api_service::scripted::{Stage, base};

    #[test]
    fn a_drill_runs_for_its_node_until_it_is_stopped() {
        let stage = Stage::reporting(&["{}"; 2]);
        Owner::new().with(|| {
            let drills = DrillStore::new(stage.api);
            let of_nodes = [0, 1].map(|node| drills.of_node(base(node).into()));
            let running = || of_nodes.map(|drill| drill.get_untracked().map(|it| (it.kind, it.until.since(it.began))));

            drills.begin(1, DrillKind::Hung, Duration::from_secs(30)).unwrap();
            assert_eq!(running(), [None, Some((DrillKind::Hung, Duration::from_secs(30)))]);

            drills.stop(&base(1));
            assert_eq!(running(), [None, None]);
        });
    }

    #[test]
    fn a_drill_that_was_stopped_early_is_reported_with_its_real_length_and_its_findings() {
        let (ms, at) = (Duration::from_millis, Timestamp::from_millis);
        let drill = Drill { url: "http://a".into(), kind: DrillKind::Dead, began: at(1_000), until: at(31_000) };
        let mut seen = Observation::new(drill, 77);
        (seen.detected_after, seen.moved_after, seen.back_after) = (Some(ms(10)), Some(ms(20)), Some(ms(30)));
        assert_eq!(DrillReport::of(&seen), None, "it still runs");

        seen.end(at(6_000), DrillImpact { calls: 9, failed: 2, longest: Some(ms(40)) });
        let expected = DrillReport {
            url: "http://a".into(),
            kind: "dead".into(),
            began_ms: 77,
            lasted_ms: 5_000,
            detected_ms: Some(10),
            moved_ms: Some(20),
            longest_ms: Some(40),
            calls: 9,
            failed: 2,
            back_ms: Some(30),
        };
        assert_eq!(DrillReport::of(&seen), Some(expected));
    }

    #[test]
    fn a_running_drill_is_observed_once_and_from_its_beginning() {
        let mut stage = Stage::reporting(&["{}"; 2]);
        let api = stage.api;
        Owner::new().with(|| {
            let drills = DrillStore::new(api);
            let began_ms = api.wall_clock_ms(api.now()) as u64;
            drills.begin(1, DrillKind::Slow, Duration::from_secs(30)).unwrap();
            stage.advance(200);
            drills.look();

            api.mark_node_as_failed(1).unwrap();
            drills.look();
            let seen = drills.watch.with_value(|watch| watch.seen.clone());
            let seen: Vec<_> = seen.iter().map(|seen| (seen.began_ms, seen.detected_after, seen.ended)).collect();
            assert_eq!(seen, [(began_ms, Some(Duration::from_millis(200)), None)]);
        });
    }
}
