//! The incidents observed by this browser, which survive reloads. One tab records them, and the others display what
//! it has stored.

mod connection;
mod database;

use std::collections::BTreeSet;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use gloo_timers::future::sleep;
use leptos::prelude::*;
use leptos::task::spawn_local;

use crate::api_service::failover::node::NodeState;
use crate::api_service::failover::{FailureReason, JournalEvent, NodeSnapshot, Policy, Timestamp};
use crate::api_service::{ApiService, Drill, Entry, Subscription};
use crate::browser::channel::Channel;
use crate::browser::lock::Lock;
use crate::incidents::booking_stop::BookingStop;
use crate::incidents::log::{Incident, IncidentKind, IncidentLog, OPENING, SETTLES_WITHIN};
use crate::situation::store::SituationStore;
use crate::situation::{Kind, News, Situation};
use connection::Connection;
use database::Part;

/// The name of the lock of the recording tab, and of the channel on which it announces changes.
const NAME: &str = "vcube.incidents";

/// The minimum interval between two updates of the display. When many nodes fail at once, the journal changes hundreds of
/// times a second.
const PUBLISH_EVERY: Duration = Duration::from_millis(250);

/// After this time, a stop of bookings has lasted long enough to be an incident.
const STOP_LASTS: Duration = Duration::from_millis(2_500);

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
    /// What this tab knows about a node from before this time is outdated, because the page was hidden.
    known_from: Timestamp,
    recorder: Option<Recorder>,
    lock: Option<Lock>,
}

/// The state of the recording tab.
struct Recorder {
    log: IncidentLog,
    stop: BookingStop,
    /// Since when this tab has seen bookings stopped.
    stop_began: Option<Timestamp>,
    /// When this tab began to record.
    began: Timestamp,
    /// The nodes that were not compared with the log yet.
    uncompared: BTreeSet<Arc<str>>,
    /// Whether [`IncidentStore::publish`] is about to run.
    scheduled: bool,
    _subscription: Subscription,
}

impl Default for IncidentStore {
    fn default() -> Self {
        Self { incidents: RwSignal::default(), following: StoredValue::new_local(None), next: StoredValue::new(0) }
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

    /// Returns when the present outage of the node at `url` began, which may be before this page was opened.
    fn down_since_ms(self, url: &str) -> Option<u64> {
        self.incidents.with(|all| {
            let periods = all.iter().filter(|one| one.is_open()).flat_map(|one| &one.periods);
            periods.filter(|period| period.node == url && period.to_ms.is_none()).map(|period| period.from_ms).max()
        })
    }

    /// Returns since when `node` has been in its state: by the record of its outage, if it is down and there is one.
    pub(crate) fn state_since_ms(self, api: ApiService, node: &NodeSnapshot) -> f64 {
        let recorded = node.state.is_down().then(|| self.down_since_ms(&node.url)).flatten();
        recorded.map_or_else(|| api.wall_clock_ms(node.since), |ms| ms as f64)
    }

    /// Returns when what the situation is about began, if there is a record of it.
    fn began_ms(self, api: ApiService, now: &Situation) -> Option<u64> {
        if now.kind().stops_bookings() {
            let is_stop = |one: &&Incident| one.kind == IncidentKind::Stopped && one.is_open();
            return self.incidents.with(|all| Some(all.iter().find(is_stop)?.began_ms));
        }
        let (News::Down(down) | News::FromHere(down)) = &now.news else { return None };
        let nodes = api.client().snapshot().nodes;
        down.iter().filter_map(|index| self.down_since_ms(&nodes.get(*index)?.url)).min()
    }

    /// Records incidents while the page is `visible`, or displays those recorded by another tab, until the current owner is
    /// cleaned up.
    pub fn follow(self, api: ApiService, situation: SituationStore, visible: Signal<bool>) {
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
            known_from: Timestamp::ZERO,
            recorder: None,
            lock: None,
        };
        self.following.set_value(Some(following));
        let is_loaded = RwSignal::new(false);
        Effect::new(move |was_visible: Option<bool>| {
            let is_visible = visible.get();
            if is_visible && was_visible == Some(false) {
                self.update(|following| following.known_from = following.api.now());
            }
            if is_visible && is_loaded.get() {
                self.claim()
            } else {
                self.stop()
            }
            is_visible
        });
        let news = situation.part(|situation| (situation.news.clone(), situation.down.clone()));
        Effect::new(move |_| {
            let lasts = if news.get().0.kind().stops_bookings() { STOP_LASTS } else { SETTLES_WITHIN };
            set_timeout(move || self.look(), lasts);
            self.look();
        });
        Effect::new(move |_| {
            let earlier_ms =
                situation.now().with(|now| Some(api.wall_clock_ms(now.since?) - self.began_ms(api, now)? as f64));
            situation.earlier_ms.set(earlier_ms.unwrap_or_default());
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
        self.publish();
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
                for incident in incidents.iter_mut() {
                    if let Some(kept) = kept.iter().find(|kept| kept.began_ms == incident.began_ms) {
                        incident.note.clone_from(&kept.note);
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
        let mut log = IncidentLog::since(api.wall_clock_ms(api.now()) as u64);
        let mut stop = BookingStop::default();
        let last = |belongs: fn(IncidentKind) -> bool| {
            let last = |incidents: &Vec<Incident>| incidents.iter().find(|one| belongs(one.kind)).cloned();
            self.incidents.try_with_untracked(last).flatten().filter(Incident::is_open).into_iter()
        };
        let failure = last(|kind| matches!(kind, IncidentKind::NodeFailed | IncidentKind::Outage));
        let others = last(|kind| kind == IncidentKind::Slow).chain(last(|kind| kind == IncidentKind::Network));
        failure.chain(others).for_each(|incident| log.resume(incident, fresh));
        last(|kind| kind == IncidentKind::Stopped).for_each(|incident| stop.resume(incident, fresh));
        if !fresh {
            self.next.try_set_value(api.client().recorded());
        }
        let subscription = api.client().on_change(move || self.look());
        let uncompared = api.client().snapshot().nodes.into_iter().map(|node| node.url).collect();
        let recorder = Recorder {
            log,
            stop,
            stop_began: None,
            began: api.now(),
            uncompared,
            scheduled: false,
            _subscription: subscription,
        };
        self.update(|following| following.recorder = Some(recorder));
        self.look();
    }

    /// Compares the log with the state of each node once that is known, because the changes that another tab should have
    /// recorded are not among the new entries of this tab's journal.
    fn catch_up(self) {
        self.update(|following| {
            let Following { api, known_from, recorder: Some(recorder), .. } = following else { return };
            if recorder.uncompared.is_empty() {
                return;
            }
            let at = api.now();
            for node in api.client().snapshot().nodes {
                let is_known = node.last_checked.is_some_and(|checked| checked > *known_from)
                    && !matches!(node.state, NodeState::Unknown | NodeState::Probing);
                if !is_known || !recorder.uncompared.remove(&node.url) {
                    continue;
                }
                if node.slower.is_some() {
                    recorder.log.is_still_slow(&node.url);
                }
                let (from, to) = (node.state, node.state);
                let event = JournalEvent::NodeChanged { node: node.url, from, to, reason: node.reason };
                let entry = Entry { sequence: 0, at, event };
                if !is_simulated(*api, &entry) {
                    recorder.log.observe(&entry, api.wall_clock_ms(at) as u64);
                }
            }
        });
    }

    /// Evaluates the new entries of the journal, and schedules the display of the result.
    fn look(self) {
        self.discard_stop();
        let idle = self.update(|following| {
            let Following { api, situation, recorder: Some(recorder), .. } = following else { return false };
            let planned = api.client().in_maintenance().into_iter().map(|(_, url, _)| url).collect();
            // A node that is down when its maintenance has ended begins an incident then.
            recorder.uncompared.extend(recorder.log.set_planned(planned, api.wall_clock_ms(api.now()) as u64));
            for entry in api.client().journal_since(self.next.get_value()) {
                self.next.set_value(entry.sequence + 1);
                if is_simulated(*api, &entry) {
                    continue;
                }
                recorder.log.observe(&entry, api.wall_clock_ms(entry.at) as u64);
            }
            observe_bookings(*api, *situation, recorder);
            !std::mem::replace(&mut recorder.scheduled, true)
        });
        if idle == Some(true) {
            spawn_local(async move {
                sleep(PUBLISH_EVERY).await;
                self.publish();
            });
        }
    }

    /// Forgets a stop of bookings that was only the beginning of a local fault, which says nothing about the nodes.
    fn discard_stop(self) {
        let began_ms = self.update(|following| {
            let recorder = following.recorder.as_mut()?;
            let now = following.situation.now().try_get_untracked()?;
            let began = recorder.stop_began.take_if(|began| is_part_of_local_fault(*began, &now))?;
            recorder.stop = BookingStop::default();
            Some(following.api.wall_clock_ms(began) as u64)
        });
        if let Some(began_ms) = began_ms.flatten() {
            spawn_local(self.forget(move |one| one.kind == IncidentKind::Stopped && one.began_ms >= began_ms));
        }
    }

    /// Displays and stores the incidents that have changed since the last time.
    fn publish(self) {
        self.catch_up();
        let changed = self.update(|following| {
            let Following { api, recorder: Some(recorder), .. } = following else { return Vec::new() };
            recorder.scheduled = false;
            let now_ms = api.wall_clock_ms(api.now()) as u64;
            recorder.log.retain_listed(|url| api.client().find(url).is_some(), now_ms);
            let mut changed = recorder.log.take_changed(now_ms);
            changed.extend(recorder.stop.take_changed(now_ms));
            changed
        });
        changed.into_iter().flatten().for_each(|incident| self.take(incident));
        self.save_all();
    }

    /// Displays and stores a new version of `incident`, keeping the existing note.
    fn take(self, incident: Incident) {
        let key = incident.began_ms;
        self.incidents.try_update(|incidents| match incidents.iter_mut().find(|known| known.began_ms == key) {
            Some(known) => {
                let note = std::mem::take(&mut known.note);
                *known = Incident { note, ..incident };
            }
            None => incidents.insert(incidents.partition_point(|known| known.began_ms > key), incident),
        });
        self.save(key, Part::Events);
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

/// Records whether bookings are possible, unless a drill only makes it seem otherwise. On a slow machine, all nodes may seem
/// to time out while the page opens.
fn observe_bookings(api: ApiService, situation: SituationStore, recorder: &mut Recorder) {
    let Some(now) = situation.now().try_get_untracked() else { return };
    if now.kind().stops_bookings() && !api.has_effects_of_drills() {
        let down = api.client().snapshot().nodes.into_iter().filter(|node| now.down.contains(&node.index));
        let down: Vec<NodeSnapshot> = down.collect();
        let is_refused =
            |node: &NodeSnapshot| matches!(node.reason, Some(FailureReason::Network | FailureReason::Status(_)));
        let is_certain = down.iter().any(is_refused);
        if !is_certain && api.now().since(recorder.began) < OPENING {
            return;
        }
        let since = now.since.unwrap_or_else(|| api.now());
        let nodes = down.into_iter().map(|node| node.url.to_string()).collect();
        recorder.stop_began.get_or_insert(since);
        recorder.stop.stopped(nodes, recorder.log.free_from(api.wall_clock_ms(since) as u64));
    } else if now.kind() > Kind::Stopped && now.kind() != Kind::Checking {
        // A page that has just been opened may know of one failure, and not yet of the other.
        let is_undecided = |node: &NodeSnapshot| node.last_seen.is_none() && !node.state.is_down();
        if recorder.stop.is_resumed() && api.client().snapshot().nodes.iter().any(is_undecided) {
            return;
        }
        recorder.stop_began = None;
        recorder.stop.possible(api.wall_clock_ms(situation.stop_ended().unwrap_or_else(|| api.now())) as u64);
    }
}

/// Returns whether there is a local fault, and the core has taken back the failures of the time `began`.
fn is_part_of_local_fault(began: Timestamp, now: &Situation) -> bool {
    now.kind() == Kind::Offline && now.since.is_some_and(|since| began + Policy::default().local_fault_window >= since)
}

/// Returns whether the event is the effect of a drill, which is no incident. A check that was simulated may end after the
/// drill.
fn is_simulated(api: ApiService, entry: &Entry) -> bool {
    let drill = entry.event.node().and_then(|node| api.client().last_drill(node));
    let ended = |drill: &Drill| drill.until + Policy::default().probe_timeout;
    drill.is_some_and(|(drill, _)| (drill.began..=ended(&drill)).contains(&entry.at))
}

/// Returns the stored incidents, for test scripts.
#[cfg(feature = "test-hooks")]
pub async fn kept() -> Vec<Incident> {
    database::load(&Connection::default()).await.unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_stop_that_began_with_a_local_fault_is_part_of_it() {
        let at = Timestamp::from_millis;
        let now = |news| Situation { news, since: Some(at(10_000)), ..Situation::unknown() };
        let is_part = |ms| is_part_of_local_fault(at(ms), &now(News::Offline));
        assert_eq!([2_000, 9_900, 10_500].map(is_part), [false, true, true]);
        assert!(!is_part_of_local_fault(at(10_000), &now(News::Unreachable)));
    }
}
