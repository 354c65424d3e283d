//! The incidents observed by this browser, which survive reloads. One tab records them, and the others display what
//! it has stored.

mod connection;
mod database;

use std::collections::BTreeSet;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use leptos::prelude::*;
use leptos::task::spawn_local;
use monitor::{Key, Problem};

use crate::api_service::ApiService;
use crate::browser::channel::Channel;
use crate::browser::lock::Lock;
use crate::browser::storage::keys;
use crate::config::topology;
use crate::hooks::use_timer;
use crate::incidents::episode_store::EpisodeStore;
use crate::incidents::list::{self, Listed};
use crate::incidents::log::{Incident, IncidentLog};
use crate::incidents::record::{Present, Record, insert};
use crate::incidents::shared::SharedRecord;
use crate::incidents::topic::Topic;
use crate::situation::store::SituationStore;
use connection::Connection;
use database::Part;

/// The name of the lock of the recording tab, and of the channel on which it announces changes.
const NAME: &str = "vcube.incidents";

/// How often the record is brought up to date.
const RECORD_EVERY: Duration = Duration::from_millis(500);

/// A shorter time without a watching page is a reload, or a look at another tab.
const SHORTEST_GAP_MS: u64 = 10_000;

/// A failure that begins this soon after a drill is its effect: a simulated check may end later than the drill.
const DRILL_LINGERS: Duration = Duration::from_secs(5);

/// A handle to the incidents. It is `Copy`.
#[derive(Clone, Copy)]
pub struct IncidentStore {
    /// Newest first.
    incidents: RwSignal<Vec<Incident>>,
    /// Set while a user who may see incidents is signed in.
    following: StoredValue<Option<Following>, LocalStorage>,
    /// The sequence number of the next journal entry to evaluate. It outlasts the recorder, so that no entry is evaluated
    /// twice.
    next: StoredValue<u64>,
    pub(crate) shared: SharedRecord,
}

/// The resources that are held while incidents are followed.
struct Following {
    api: ApiService,
    situation: SituationStore,
    channel: Option<Rc<Channel>>,
    /// If the browser stores nothing, incidents last only as long as the page.
    database: Rc<Connection>,
    /// The start times of the incidents that have to be saved, and whether saving is in progress.
    unsaved: BTreeSet<(u64, Part)>,
    saving: bool,
    /// Whether this tab wants to record, which it does while it is visible: a hidden page does not check the nodes.
    wanted: bool,
    /// Set in the recording tab.
    recorder: Option<Record>,
    lock: Option<Lock>,
}

impl Default for IncidentStore {
    fn default() -> Self {
        Self {
            incidents: RwSignal::default(),
            following: StoredValue::new_local(None),
            next: StoredValue::new(0),
            shared: SharedRecord::default(),
        }
    }
}

impl IncidentStore {
    /// Returns the incidents, newest first.
    pub fn incidents(self) -> Signal<Vec<Incident>> {
        self.incidents.into()
    }

    /// Returns the recorded incidents or, for a role that keeps no record, those in the journal of this page.
    pub(crate) fn witnessed(self, api: ApiService) -> Vec<Incident> {
        if self.following.with_value(Option::is_some) {
            return self.incidents.get();
        }
        let mut log = IncidentLog::default();
        api.client().journal_since(0).iter().for_each(|entry| log.observe(entry, api.wall_clock_ms(entry.at) as u64));
        log.take_changed(api.wall_clock_ms(api.now()) as u64)
    }

    /// Returns them together with the episodes and the history of the gateways, newest first.
    pub(crate) fn list(self, episodes: EpisodeStore) -> Memo<Vec<Listed>> {
        let are_asked = Memo::new(move |_| self.shared.sources.read().are_asked);
        Memo::new(move |_| {
            // What this browser remembers may be about to be corrected.
            if !are_asked.get() {
                return Vec::new();
            }

            let (incidents, history) = (self.incidents.read(), self.shared.history.read());
            episodes.with(|episodes| list::combine(&incidents, episodes, history.as_ref(), &topology::behind_gateway()))
        })
    }

    pub(super) fn all(self) -> RwSignal<Vec<Incident>> {
        self.incidents
    }

    /// Records incidents while the page is `visible`, or displays those recorded by another tab, until the current owner is
    /// cleaned up.
    pub(crate) fn keep_record(self, api: ApiService, situation: SituationStore, visible: Signal<bool>) {
        let channel = Channel::open(NAME).map(Rc::new);
        if let Some(channel) = &channel {
            channel.listen(move |_| spawn_local(self.load()));
        }
        let following = Following {
            api,
            situation,
            channel,
            database: Rc::default(),
            unsaved: BTreeSet::new(),
            saving: false,
            wanted: false,
            recorder: None,
            lock: None,
        };
        self.following.set_value(Some(following));
        let is_loaded = RwSignal::new(false);
        Effect::new(move |_| if visible.get() && is_loaded.get() { self.claim() } else { self.stop() });
        use_timer(RECORD_EVERY, move || self.look());
        situation.cluster.on_list_change(move || {
            self.update(|following| following.recorder.as_mut().map(Record::forget_positions));
        });
        on_cleanup(move || {
            // The signals may already have been disposed with the page.
            self.following.try_set_value(None);
        });
        spawn_local(async move {
            self.load().await;
            is_loaded.try_set(true);
        });
    }

    /// Records from now on, or as soon as no other visible tab does.
    fn claim(self) {
        let begins = |following: &mut Following| !std::mem::replace(&mut following.wanted, true);
        let Some(api) = self.update(|following| begins(following).then_some(following.api)).flatten() else { return };
        let begin = move |fresh: bool| spawn_local(self.record(fresh));
        let asked = api.now();
        // If the lock was available immediately, no other tab was recording, so the events so far are not recorded yet.
        let fresh = move || api.now().since(asked).as_millis() < 1_000;
        let lock = Lock::claim(NAME, move || begin(fresh()));
        if lock.is_none() {
            begin(true);
        }
        self.update(|following| following.lock = lock);
    }

    /// Leaves the recording to another tab.
    fn stop(self) {
        self.update(|following| {
            let waited = std::mem::take(&mut following.wanted) && following.recorder.is_none();
            if waited {
                // The tab that has the lock has recorded these events.
                self.next.set_value(following.api.client().recorded());
            }
            following.recorder = None;
            following.lock = None;
        });
    }

    fn update<T>(self, change: impl FnOnce(&mut Following) -> T) -> Option<T> {
        self.following.try_update_value(|following| following.as_mut().map(change)).flatten()
    }

    fn database(self) -> Option<Rc<Connection>> {
        self.update(|following| Rc::clone(&following.database))
    }

    /// Loads the stored incidents. For those recorded by this tab, only the notes are taken from the database.
    async fn load(self) {
        let Some(database) = self.database() else { return };
        let Ok(kept) = database::load(&database).await else { return };
        self.incidents.try_update(|incidents| {
            let records = self.update(|following| following.recorder.is_some()).unwrap_or(false);
            if records {
                for kept in kept {
                    match incidents.iter_mut().find(|incident| incident.began_ms == kept.began_ms) {
                        Some(incident) => incident.note = kept.note,
                        None if kept.note.is_empty() => {}
                        None => insert(incidents, kept),
                    }
                }
            } else {
                *incidents = kept;
            }
        });
    }

    /// Starts to record in this tab. `fresh` includes the events that are already in the journal.
    async fn record(self, fresh: bool) {
        self.load().await;
        self.forget_old().await;
        // The page may have been hidden meanwhile.
        let Some(api) = self.update(|following| following.wanted.then_some(following.api)).flatten() else { return };
        if !fresh {
            self.next.try_set_value(api.client().recorded());
        }
        self.update(|following| following.recorder = Some(Record::default()));
        self.look();
    }

    /// Brings the incidents up to date with the monitor, if this tab records.
    fn look(self) {
        let changed = self.update(|following| {
            let Following { api, situation, recorder: Some(record), .. } = following else { return Vec::new() };
            let status = situation.status.read_untracked();
            let urls = untrack(|| situation.cluster.urls());
            if urls.len() != status.nodes.len() {
                return Vec::new();
            }

            let entries = api.client().journal_since(self.next.get_value());
            self.next.set_value(api.client().recorded());
            let now = api.now();
            let now_ms = api.wall_clock_ms(now) as u64;
            let is_simulated = |problem: &Problem| is_simulated(*api, problem, &urls);
            let present =
                Present { status: &status, urls: &urls, entries: &entries, now, now_ms, is_simulated: &is_simulated };

            let mut all = self.incidents.write_untracked();
            let gap = record_gap(&mut all, now_ms);
            if gap.is_some() {
                *record = Record::default();
            }
            let mut changed = record.update(&mut all, &present);
            changed.extend(gap);
            changed
        });

        for began_ms in changed.into_iter().flatten() {
            self.incidents.notify();
            self.save(began_ms, Part::Events);
        }
        self.save_all();
    }

    /// Sets the operator's note on the incident that began at `began_ms`.
    pub fn note(self, began_ms: u64, note: &str) {
        self.incidents.update(|incidents| {
            if let Some(incident) = incidents.iter_mut().find(|known| known.began_ms == began_ms) {
                note.clone_into(&mut incident.note);
            }
        });
        self.save(began_ms, Part::Note);
    }

    /// Sets the note of an entry. If only the gateways have recorded it, this browser stores a copy for the note.
    pub(crate) fn annotate(self, mut listed: Listed, note: &str) {
        let began_ms = listed.stored_as.unwrap_or_else(|| {
            listed.shift(
                self.shared.history.read_untracked().as_ref().map_or(0, |history| history.ahead_ms.saturating_neg()),
            );
            let mut all = self.incidents.write_untracked();
            let began_ms = listed.topic.begin(&all, listed.incident.began_ms).began_ms;
            insert(&mut all, Incident { began_ms, ..listed.incident });
            began_ms
        });
        self.note(began_ms, note);
    }

    /// Saves the present version of a part of an incident. Saves run one after another, and intermediate versions are
    /// skipped.
    fn save(self, began_ms: u64, part: Part) {
        self.update(|following| following.unsaved.insert((began_ms, part)));
        self.save_all();
    }

    /// Saves what has changed, and what could not be saved earlier.
    fn save_all(self) {
        let idle =
            self.update(|following| !following.unsaved.is_empty() && !std::mem::replace(&mut following.saving, true));
        if idle != Some(true) {
            return;
        }
        spawn_local(async move {
            let mut failed = BTreeSet::new();
            while let Some((began_ms, part)) = self.update(|following| following.unsaved.pop_first()).flatten() {
                let find = |incidents: &Vec<Incident>| incidents.iter().find(|one| one.began_ms == began_ms).cloned();
                let incident = self.incidents.try_with_untracked(find).flatten();
                if let (Some(database), Some(incident)) = (self.database(), incident)
                    && database::put(&database, &incident, part).await.is_err()
                {
                    // The storage may be full, or not available while the page is in the background.
                    failed.insert((began_ms, part));
                }
            }
            self.update(|following| {
                following.saving = false;
                following.unsaved.append(&mut failed);
                if let Some(channel) = &following.channel {
                    channel.post("kept");
                }
            });
        });
    }

    /// Deletes incidents older than [`Incident::KEPT`].
    async fn forget_old(self) {
        let kept = Incident::KEPT.as_millis() as f64;
        let oldest = (js_sys::Date::now() - kept).max(0.0) as u64;
        self.forget(move |incident| incident.began_ms < oldest).await;
    }

    /// Deletes the incidents for which `goes` holds.
    async fn forget(self, goes: impl Fn(&Incident) -> bool) {
        let gone = self.incidents.try_update(|incidents| {
            let gone: Vec<Incident> = incidents.iter().filter(|one| goes(one)).cloned().collect();
            incidents.retain(|one| !goes(one));
            gone
        });
        let Some(database) = self.database() else { return };
        for incident in gone.into_iter().flatten() {
            // If this fails, a later page deletes the incident when it is old.
            let _ = database::remove(&database, &incident).await;
        }
    }
}

/// Records that a page is watching the open incidents. Returns the beginning of a new entry for the time in which none was.
fn record_gap(all: &mut Vec<Incident>, now_ms: u64) -> Option<u64> {
    let opened_ms = all.iter().find(|one| one.is_open())?.began_ms;
    let watched_ms = keys::WATCHED_UNTIL.read().and_then(|ms| ms.parse::<u64>().ok());
    if watched_ms.is_none_or(|ms| ms.abs_diff(now_ms) >= SHORTEST_GAP_MS / 5) {
        keys::WATCHED_UNTIL.write(&now_ms.to_string());
    }

    let from_ms = watched_ms.filter(|ms| *ms >= opened_ms && now_ms.saturating_sub(*ms) >= SHORTEST_GAP_MS)?;
    let gap = Incident { ended_ms: Some(now_ms), ..Topic::Unwatched.begin(all, from_ms) };
    let began_ms = gap.began_ms;
    insert(all, gap);
    Some(began_ms)
}

/// Returns whether a problem is the effect of a drill, which is no incident. One that outlasts those effects is real.
fn is_simulated(api: ApiService, problem: &Problem, urls: &[Arc<str>]) -> bool {
    let began_in_drill = |node: &usize| {
        let drill = api.client().last_drill(&urls[*node]);
        drill.is_some_and(|(drill, _)| (drill.began..=drill.until + DRILL_LINGERS).contains(&problem.since))
    };
    api.has_effects_of_drills() && (problem.key == Key::Stopped || problem.key.nodes().iter().any(began_in_drill))
}

/// Returns the stored incidents, for test scripts.
#[cfg(feature = "test-hooks")]
pub async fn kept() -> Vec<Incident> {
    database::load(&Connection::default()).await.unwrap_or_default()
}
