//! Keeps this browser's incidents over a reload. One tab records them, and the others display what it has stored.
//!
//! They are in IndexedDB, apart from the [`episodes`], which are in `localStorage`. Both have the formats of earlier versions,
//! so tabs of two builds share them during an upgrade, and nothing is migrated.

mod connection;
mod database;
mod episodes;
pub mod format;

use std::cmp::Reverse;
use std::collections::VecDeque;
use std::rc::Rc;

use leptos::prelude::*;
use leptos::task::spawn_local;
use status_record::{Incident, Kind};

use super::logbook::{self, Changes};
use crate::browser::channel::Channel;
use crate::browser::lock::Lock;
use crate::browser::storage::keys;
use connection::Connection;
use database::Part;
pub(crate) use episodes::is_episode;

/// The name of the lock of the recording tab, and of the channel on which it announces changes.
const NAME: &str = "vcube.incidents";
/// How many incidents are kept, the newest ones. Their age does not count, because the browser's clock may be wrong.
const MOST_KEPT: usize = 2_000;
/// A shorter time without a watching page is a reload, or a look at another tab.
pub(super) const SHORTEST_GAP_MS: u64 = monitor::SHORTEST_SLEEP.as_millis() as u64;

/// A handle, which is `Copy`.
#[derive(Clone, Copy)]
pub(super) struct Storage {
    logbook: RwSignal<Vec<Incident>>,
    tab: StoredValue<Tab, LocalStorage>,
}

struct Tab {
    channel: Option<Channel>,
    /// If the browser stores nothing, incidents last only as long as the page.
    database: Rc<Connection>,
    /// The beginnings of the incidents that have to be saved.
    unsaved: VecDeque<(u64, Part)>,
    is_saving: bool,
    turn: Turn,
    lock: Option<Lock>,
}

/// A tab wants to record while it is visible. A hidden one checks the nodes rarely if at all.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Turn {
    Idle,
    /// It has asked for the lock at this time.
    Asked(u64),
    Recording,
}

impl Storage {
    /// Fills the `logbook`, and keeps it stored until the current owner is cleaned up.
    pub fn open(logbook: RwSignal<Vec<Incident>>, visible: Signal<bool>) -> Self {
        let tab = Tab {
            channel: Channel::open(NAME),
            database: Rc::default(),
            unsaved: VecDeque::new(),
            is_saving: false,
            turn: Turn::Idle,
            lock: None,
        };
        let storage = Self { logbook, tab: StoredValue::new_local(tab) };
        if let Some(channel) = &storage.tab.read_value().channel {
            channel.listen(move |_| spawn_local(storage.load()));
        }

        spawn_local(storage.load());
        Effect::new(move |_| if visible.get() { storage.ask_for_turn() } else { storage.give_up_turn() });
        storage
    }

    pub fn is_recording(self) -> bool {
        self.update(|tab| tab.turn) == Some(Turn::Recording)
    }

    /// Returns whether another tab records. A lock that is free is granted within a second.
    pub fn is_waiting(self) -> bool {
        matches!(self.update(|tab| tab.turn), Some(Turn::Asked(at_ms)) if now_ms().abs_diff(at_ms) > 1_000)
    }

    /// Saves these incidents without their notes, and what could not be saved earlier.
    pub fn save(self, changes: &Changes) {
        if !changes.episodes.is_empty() {
            episodes::save(&changes.episodes);
            self.announce();
        }

        for (began, database) in changes.removed.iter().filter_map(|began| Some((*began, self.database()?))) {
            // If this fails, the incident is listed twice.
            spawn_local(async move { _ = database::remove(&database, began).await });
        }

        self.update(|tab| changes.stored.iter().for_each(|began| tab.queue(*began, Part::Events)));
        self.flush();
    }

    pub fn save_note(self, began: u64) {
        self.update(|tab| tab.queue(began, Part::Note));
        self.flush();
    }

    fn update<T>(self, change: impl FnOnce(&mut Tab) -> T) -> Option<T> {
        self.tab.try_update_value(change)
    }

    fn database(self) -> Option<Rc<Connection>> {
        self.update(|tab| Rc::clone(&tab.database))
    }

    fn ask_for_turn(self) {
        if self.update(|tab| tab.turn) != Some(Turn::Idle) {
            return;
        }
        let asked = Turn::Asked(now_ms());
        self.update(|tab| tab.turn = asked);

        let lock = Lock::claim(NAME, move || spawn_local(self.take_turn(asked)));
        if lock.is_none() {
            spawn_local(self.take_turn(asked));
        }
        self.update(|tab| tab.lock = lock);
    }

    async fn take_turn(self, asked: Turn) {
        self.load().await;
        self.forget_oldest().await;
        // The page may have been hidden meanwhile, and have asked again.
        self.update(|tab| {
            if tab.turn == asked {
                tab.turn = Turn::Recording;
            }
        });
    }

    fn give_up_turn(self) {
        self.update(|tab| {
            tab.turn = Turn::Idle;
            tab.lock = None;
        });
    }

    /// Loads the stored incidents. The recording tab takes only the notes, which any tab may write.
    async fn load(self) {
        let Some(database) = self.database() else { return };
        let stored = database::load(&database).await;
        if self.tab.is_disposed() {
            return;
        }

        let is_recording = self.is_recording();
        self.logbook.try_update(|all| match stored {
            Ok(stored) if is_recording => take_notes(all, stored),
            Ok(stored) => *all = with_episodes(stored),
            Err(_) if is_recording => {}
            Err(_) => *all = with_episodes(all.extract_if(.., |one| !is_episode(one.kind)).collect()),
        });
    }

    /// Saves one incident after another, and skips intermediate versions.
    fn flush(self) {
        let has_work = self.update(|tab| !tab.unsaved.is_empty() && !tab.is_saving);
        if has_work != Some(true) {
            return;
        }
        self.update(|tab| tab.is_saving = true);

        spawn_local(async move {
            let mut failed = Vec::new();
            let mut tried = 0;
            while let Some((began, part)) = self.update(|tab| tab.unsaved.pop_front()).flatten() {
                tried += 1;
                let find = |all: &Vec<Incident>| all.iter().find(|one| one.stored_as == Some(began)).cloned();
                let incident = self.logbook.try_with_untracked(find).flatten();
                if let (Some(database), Some(incident)) = (self.database(), incident)
                    && database::put(&database, &incident, part).await.is_err()
                {
                    // The storage may be full, or not available while the page is in the background.
                    failed.push((began, part));
                }
            }

            if tried > failed.len() {
                self.announce();
            }
            self.update(|tab| {
                tab.is_saving = false;
                failed.into_iter().for_each(|(began, part)| tab.queue(began, part));
            });
        });
    }

    fn announce(self) {
        self.update(|tab| tab.channel.as_ref().map(|channel| channel.post("kept")));
    }

    async fn forget_oldest(self) {
        let Some(database) = self.database() else { return };
        let mut stored = 0;
        let is_surplus = |one: &mut Incident| {
            stored += usize::from(one.stored_as.is_some());
            one.stored_as.is_some() && stored > MOST_KEPT
        };
        let gone = self.logbook.try_update(|all| all.extract_if(.., is_surplus).collect::<Vec<_>>());

        for incident in gone.into_iter().flatten() {
            // If this fails, a later page deletes the incident.
            let _ = database::remove(&database, incident.began).await;
        }
    }
}

impl Tab {
    fn queue(&mut self, began: u64, part: Part) {
        if !self.unsaved.contains(&(began, part)) {
            self.unsaved.push_back((began, part));
        }
    }
}

/// Notes that a page is watching the open incidents. Returns an incident for the time in which none was.
pub(super) fn unwatched_time(all: &[Incident], now_ms: u64) -> Option<Incident> {
    let stored_ms = keys::WATCHED_UNTIL.read().and_then(|ms| ms.parse::<u64>().ok());
    let mut watched_ms = stored_ms;
    let gap = watch(all, &mut watched_ms, now_ms);

    match watched_ms {
        _ if watched_ms == stored_ms => {}
        Some(ms) => keys::WATCHED_UNTIL.write(&ms.to_string()),
        None => keys::WATCHED_UNTIL.remove(),
    }
    gap
}

/// Moves on the time until which the open incidents were watched, and returns the gap since then.
fn watch(all: &[Incident], watched_ms: &mut Option<u64>, now_ms: u64) -> Option<Incident> {
    let Some(open) = all.iter().find(|one| one.is_open() && !is_episode(one.kind)) else {
        // The next incident may be dated before this time, although a page has been watching all along.
        *watched_ms = None;
        return None;
    };

    let from_ms = watched_ms.filter(|ms| *ms >= open.began && now_ms.saturating_sub(*ms) >= SHORTEST_GAP_MS);
    if watched_ms.is_none_or(|ms| ms.abs_diff(now_ms) >= SHORTEST_GAP_MS / 5) {
        *watched_ms = Some(now_ms);
    }
    Some(Incident { ended: Some(now_ms), ..Incident::new(Kind::Unwatched, Vec::new(), from_ms?) })
}

/// Returns all that is stored, for test scripts.
#[cfg(feature = "test-hooks")]
pub(crate) async fn stored() -> Vec<Incident> {
    with_episodes(database::load(&Connection::default()).await.unwrap_or_default())
}

fn with_episodes(mut all: Vec<Incident>) -> Vec<Incident> {
    all.extend(episodes::load());
    failover::sort::by_key(&mut all, |incident| Reverse(incident.began));
    all
}

fn take_notes(all: &mut Vec<Incident>, stored: Vec<Incident>) {
    for stored in stored {
        match all.iter_mut().find(|incident| incident.stored_as == stored.stored_as) {
            Some(incident) => incident.note = stored.note,
            None if stored.note.is_empty() => {}
            None => {
                logbook::insert(all, stored);
            }
        }
    }
}

fn now_ms() -> u64 {
    js_sys::Date::now() as u64
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the gaps that are found by looks at these seconds. Each comes with the beginning of the open incident, if any.
    fn gaps(looks: &[(u64, Option<u64>)]) -> Vec<(u64, u64)> {
        let mut watched_ms = None;
        let look = |(second, began): &(u64, Option<u64>)| {
            let open = began.map(|began| Incident::new(Kind::Down, vec!["a".into()], began * 1_000));
            watch(open.as_slice(), &mut watched_ms, second * 1_000)
        };
        looks.iter().filter_map(look).map(|gap| (gap.began / 1_000, gap.span().end / 1_000)).collect()
    }

    #[test]
    fn ten_seconds_without_a_look_at_an_open_incident_were_not_watched() {
        assert_eq!(gaps(&[(100, Some(90)), (109, Some(90)), (119, Some(90)), (120, Some(90))]), [(109, 119)]);
    }

    /// Regression test: a node that turned out to be unstable made the calm time since its last outage "not watched".
    #[test]
    fn the_time_between_two_incidents_was_watched_although_the_second_is_dated_before_it() {
        assert_eq!(gaps(&[(100, Some(90)), (101, None), (130, Some(90))]), []);
    }

    #[test]
    fn the_recording_tab_takes_nothing_but_notes_from_the_others() {
        let stored = |began, note: &str| Incident {
            stored_as: Some(began),
            note: note.into(),
            ..Incident::new(Kind::Down, vec!["a".into()], began)
        };
        let ended = |note| Incident { ended: Some(400), ..stored(300, note) };
        let mut all = vec![ended("")];
        take_notes(&mut all, vec![stored(100, "fuse"), stored(200, ""), stored(300, "disk")]);
        assert_eq!(all, [ended("disk"), stored(100, "fuse")]);
    }
}
