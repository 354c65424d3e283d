//! The record in memory, bounded in age and size.

mod anchor;
mod handover;
mod join;
mod machines;

use std::collections::{BTreeSet, VecDeque};

use monitor::Needs;
use serde::{Deserialize, Serialize};
use status_record::{Entry, FORMAT, Kind, MOST_NOTABLE, Page, Storage};

use crate::attempts::Attempts;
use anchor::Anchor;
use handover::StoredCharge;
pub use join::Unsaved;
pub use machines::Machine;
use machines::places_of;

pub const MINUTE_MS: u64 = 60_000;
const KEPT_MS: u64 = 90 * 24 * 60 * MINUTE_MS;
const MOST_ENTRIES: usize = 30_000;
/// A new run that begins within this time follows the last one without a gap, as after a change of the list.
const SEAMLESS_MS: u64 = 500;
/// An end is published once it is saved, so that a crash cannot take it back, but no later than this.
const SAVED_WITHIN_MS: u64 = 10_000;

/// Here, the nodes of an entry are positions in [`Head::machines`], so that they outlast a change of the list.
#[derive(Default)]
pub struct Content {
    pub head: Head,
    pub ended: VecDeque<Entry>,
    /// The number of the first of these.
    pub first: u64,
    /// The entries with lower numbers would outlast a crash.
    saved: u64,
    /// The minutes with attempts, by their beginnings.
    pub minutes: VecDeque<(u64, Attempts)>,
    pub storage: Storage,
    /// The machine of each listed node.
    listed: Vec<usize>,
    /// The key of each listed node.
    pub keys: Vec<String>,
    edition: u64,
    /// What was dated by the clock's present anchor; `None` until its first run has begun.
    anchor: Option<Anchor>,
    /// From where on it has changed since the last attempt to save it, other than by growing.
    pub changed: Option<Unsaved>,
}

/// The part that changes.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Head {
    /// Every node that was ever listed.
    machines: Vec<Machine>,
    open: Vec<Entry>,
    watched_until: u64,
    last_booking: Option<u64>,
    /// Entries that ended before this time were dropped, so it no longer counts as watched.
    kept_from: u64,
    /// The addresses of each group of nodes that travellers rely on. Earlier versions do not say.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    relied_on: Vec<Vec<String>>,
    /// The addresses of the nodes that have stood in for others. Earlier versions do not say.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    stand_ins: Vec<String>,
    /// Earlier versions do not say.
    #[serde(default)]
    charges: Option<Vec<StoredCharge>>,
}

impl Content {
    /// Returns what a later process would read of it.
    #[cfg(test)]
    pub fn into_stored(self) -> Self {
        Self { head: self.head, ended: self.ended, first: self.first, minutes: self.minutes, ..Self::default() }
    }

    /// Ends what is open, and takes a list of nodes. Returns the beginning of the new run.
    pub fn begin_run(&mut self, nodes: Vec<Machine>, now_ms: u64) -> u64 {
        let is_seamless = !self.listed.is_empty() && now_ms.abs_diff(self.head.watched_until) <= SEAMLESS_MS;
        let Head { machines, open, watched_until, .. } = &mut self.head;
        // The run includes its last review. An entry that ends with the run would count as having ended unseen.
        *watched_until += 1;
        // The run comes first, because a page takes what follows it with the same end as a part of it.
        open.sort_by_key(|entry| entry.kind != Kind::Watched);
        let drained = open.len();
        self.ended.extend(open.drain(..).map(|entry| Entry { ended: Some(*watched_until), ..entry }));
        match &mut self.anchor {
            Some(anchor) => anchor.entries += drained,
            None => self.anchor = Some(Anchor { entries: 0, began_ms: now_ms }),
        }
        self.saved = self.first + self.ended.len() as u64;
        self.edition = now_ms;

        self.listed.clear();
        for (known, node) in places_of(&nodes, machines).into_iter().zip(nodes) {
            let place = known.unwrap_or(machines.len());
            match machines.get_mut(place) {
                Some(known) => known.update(node),
                None => machines.push(node),
            }
            self.listed.push(place);
        }
        if is_seamless { *watched_until } else { now_ms }
    }

    /// Takes entries whose nodes are positions in the list.
    pub fn update(&mut self, mut open: Vec<Entry>, mut ended: Vec<Entry>, attempts: Attempts, now_ms: u64) {
        for node in open.iter_mut().chain(&mut ended).flat_map(|entry| &mut entry.nodes) {
            *node = self.listed[*node];
        }
        if let Some(anchor) = &mut self.anchor {
            anchor.entries += ended.len();
        }
        self.ended.extend(ended);
        self.head.open = open;
        self.watch_until(now_ms);

        // Such a time comes from a clock that was wrong, and would one day be taken for "just now".
        self.head.last_booking.take_if(|at| *at > now_ms + SEAMLESS_MS);

        if attempts != Attempts::default() {
            self.count(attempts, now_ms);
        }
        self.forget_before(self.oldest_kept(now_ms));
    }

    /// Takes the id of each listed node, as far as it is known.
    pub fn note_ids(&mut self, ids: &[Option<String>]) {
        for (place, id) in self.listed.iter().zip(ids).filter(|(_, id)| id.is_some()) {
            self.head.machines[*place].id.clone_from(id);
        }
    }

    /// Returns the id that each listed node has last told, also to an earlier process.
    pub fn ids(&self) -> Vec<Option<String>> {
        self.listed.iter().map(|place| self.head.machines[*place].id.clone()).collect()
    }

    pub fn last_booking(&self) -> Option<u64> {
        self.head.last_booking
    }

    pub fn note_booking(&mut self, at_ms: u64) {
        self.head.last_booking = Some(whole_second(at_ms));
    }

    /// Adds attempts to their minute, which is not the last one if a clock was set back.
    fn count(&mut self, attempts: Attempts, at_ms: u64) {
        let minute = at_ms - at_ms % MINUTE_MS;
        let place = self.minutes.partition_point(|(at, _)| *at < minute);
        if self.minutes.get(place).is_none_or(|(at, _)| *at != minute) {
            self.minutes.insert(place, (minute, Attempts::default()));
        }
        self.minutes[place].1 += attempts;
        self.note_change(Unsaved { entry: u64::MAX, minute });
    }

    fn note_change(&mut self, from: Unsaved) {
        self.changed = Some(self.changed.map_or(from, |known| known.earlier(from)));
    }

    pub fn confirm_saved(&mut self, below: u64) {
        self.saved = self.saved.max(below);
    }

    /// Returns the time after which the gateway has run for [`KEPT_MS`]. The clock alone makes nothing old, because it may be
    /// wrong. A step of the clock ends a run, so the length of each run is time that has really passed.
    fn oldest_kept(&self, now_ms: u64) -> u64 {
        let newest_first = self.head.open.iter().chain(self.ended.iter().rev());
        let mut missing_ms = KEPT_MS;
        let mut oldest_ms = now_ms;
        for run in newest_first.filter(|entry| entry.kind == Kind::Watched) {
            let ended = run.ended.unwrap_or(now_ms);
            let lasted_ms = ended.saturating_sub(run.began);
            if lasted_ms >= missing_ms {
                return oldest_ms.min(ended - missing_ms);
            }

            missing_ms -= lasted_ms;
            oldest_ms = oldest_ms.min(run.began);
        }
        0
    }

    fn forget_before(&mut self, oldest_ms: u64) {
        while let Some(end) = self.ended.front().map(|entry| entry.span().end)
            && (end < oldest_ms || self.ended.len() > MOST_ENTRIES)
        {
            self.head.kept_from = end;
            self.ended.pop_front();
            self.first += 1;
        }
        self.minutes.drain(..self.minutes.partition_point(|(at, _)| *at < oldest_ms));
    }

    /// Returns what is open, and up to `count` of the ended entries with a number below `before`.
    pub fn page(&self, before: u64, count: usize) -> Page {
        let is_being_saved = |entry: &&Entry| {
            self.storage == Storage::Disk && self.head.watched_until.abs_diff(entry.span().end) < SAVED_WITHIN_MS
        };
        let unsaved = self.ended.iter().skip(self.saved.saturating_sub(self.first) as usize);
        let certain = self.ended.len() - unsaved.rev().take_while(is_being_saved).count();
        let open = self.head.open.iter().chain(self.ended.range(certain..));

        let end = before.saturating_sub(self.first).min(certain as u64) as usize;
        let start = end.saturating_sub(count);
        let notable = self
            .ended
            .range(..start)
            .rev()
            .filter(|entry| entry.kind.is_of_bookings() || matches!(entry.kind, Kind::Watched | Kind::Unchecked));
        let position = |address: &String| self.listed.iter().position(|at| self.head.machines[*at].address == *address);
        let Needs { groups: relied_on, stand_ins } = self.needs(position);
        Page {
            format: FORMAT,
            edition: self.edition,
            keys: self.keys.clone(),
            storage: self.storage,
            last_booking: self.head.last_booking,
            relied_on,
            stand_ins,
            open: open.map(|entry| Entry { ended: None, ..self.published(entry) }).collect(),
            ended: self.ended.range(start..end).map(|entry| self.published(entry)).collect(),
            first: self.first + start as u64,
            has_earlier: start > 0,
            notable: notable.take(MOST_NOTABLE).map(|entry| self.published(entry)).collect(),
            ..Page::default()
        }
    }

    fn published(&self, entry: &Entry) -> Entry {
        let mut unlisted: BTreeSet<usize> = entry.nodes.iter().copied().collect();
        let mut nodes = Vec::new();
        for (position, machine) in self.listed.iter().enumerate() {
            if unlisted.remove(machine) {
                nodes.push(position);
            }
        }

        let began = if entry.kind == Kind::Watched { entry.began.max(self.head.kept_from) } else { entry.began };
        let former = unlisted.iter().filter_map(|machine| self.head.machines.get(*machine)?.name.clone()).collect();
        Entry { nodes, former, began, ..entry.clone() }
    }
}

/// Returns the time of a booking as it is published.
pub const fn whole_second(ms: u64) -> u64 {
    ms - ms % 1_000
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Reads a list such as `a Paris=b`.
    pub fn list(nodes: &str) -> Vec<Machine> {
        let machine = |node: &str| match node.split_once('=') {
            Some((name, address)) => Machine { name: Some(name.into()), address: address.into(), id: None },
            None => Machine { name: None, address: node.into(), id: None },
        };
        nodes.split(' ').map(machine).collect()
    }

    fn down(node: usize, ended: u64) -> Entry {
        Entry { kind: Kind::Down, nodes: vec![node], ended: Some(ended), ..Entry::default() }
    }

    #[test]
    fn an_end_is_published_once_it_is_saved_or_the_disk_hangs() {
        for (saved, now_ms, ended) in [(0, 5, 0), (1, 5, 1), (0, 20_000, 1)] {
            let mut content = Content { storage: Storage::Disk, ..Content::default() };
            content.begin_run(list("a"), 0);
            content.update(Vec::new(), vec![down(0, 5)], Attempts::default(), now_ms);
            content.saved = saved;
            let page = content.page(u64::MAX, 9);
            assert_eq!((page.open.len(), page.ended.len()), (1 - ended, ended));
        }
    }

    #[test]
    fn an_entry_stays_with_its_machine_when_the_list_changes() {
        let mut content = Content::default();
        content.begin_run(list("a Paris=b c"), 0);
        content.update(Vec::new(), (0..3).map(|node| down(node, 5)).collect(), Attempts::default(), 5);
        content.begin_run(list("Lyon=c d Paris=e"), 10);
        let nodes: Vec<_> = content.page(u64::MAX, 9).ended.into_iter().map(|entry| entry.nodes).collect();
        assert_eq!(nodes, [vec![], vec![2], vec![0]]);

        content.begin_run(list("c"), 20);
        let former: Vec<_> = content.page(u64::MAX, 9).ended.into_iter().map(|entry| entry.former.concat()).collect();
        assert_eq!(former, ["", "Paris", ""], "an address is private");
    }

    /// Regression test: a clock that was a year ahead for three seconds deleted the whole record.
    #[test]
    fn only_the_time_in_which_the_gateway_has_run_makes_an_entry_old() {
        const DAY_MS: u64 = 24 * 60 * MINUTE_MS;
        let mut content = Content::default();
        let mut run = |from_day: u64, lasts_ms: u64, ended: Vec<Entry>| {
            let began = content.begin_run(list("a"), from_day * DAY_MS);
            let open = vec![Entry { kind: Kind::Watched, began, ..Entry::default() }];
            content.update(open, ended, Attempts { failed: 1, ..Attempts::default() }, began + lasts_ms);
            let has_minute = content.minutes.iter().any(|(at, _)| *at == 101 * DAY_MS);
            (content.ended.iter().any(|entry| entry.kind == Kind::Down), has_minute)
        };

        assert_eq!(run(100, DAY_MS, vec![down(0, 100 * DAY_MS + 5)]), (true, true));
        assert_eq!(run(466, 3_000, Vec::new()), (true, true), "a year ahead");
        assert_eq!(run(0, 3_000, Vec::new()), (true, true), "in 1970");
        assert_eq!(run(102, 88 * DAY_MS, Vec::new()), (true, true));
        assert_eq!(run(190, 4 * DAY_MS, Vec::new()), (false, false));
    }

    #[test]
    fn the_time_of_entries_that_were_too_many_or_too_old_no_longer_counts_as_watched() {
        let mut content = Content::default();
        let run = || vec![Entry { kind: Kind::Watched, ..Entry::default() }];
        let many = (1..=MOST_ENTRIES as u64 + 7).map(|at| down(0, at)).collect();
        content.begin_run(list("a"), 0);
        content.update(run(), many, Attempts { failed: 1, ..Attempts::default() }, 50_000);
        assert_eq!((content.ended.len(), content.page(0, 0).open[0].began), (MOST_ENTRIES, 7));

        content.update(run(), Vec::new(), Attempts::default(), KEPT_MS + 101);
        assert_eq!((content.first, content.page(0, 0).open[0].began, content.minutes.len()), (100, 100, 0));
    }

    fn open(kind: Kind, began: u64) -> Entry {
        Entry { kind, began, ..Entry::default() }
    }

    fn failed(failed: u32) -> Attempts {
        Attempts { failed, ..Attempts::default() }
    }

    #[test]
    fn a_new_run_ends_what_was_open_and_follows_without_a_gap_only_within_half_a_second() {
        for (now_ms, began) in [(2_500, 2_001), (2_501, 2_501)] {
            let mut content = Content { storage: Storage::Disk, ..Content::default() };
            assert_eq!(content.begin_run(list("a"), 100), 100);
            content.update(vec![open(Kind::Down, 500), open(Kind::Watched, 100)], Vec::new(), failed(0), 2_000);

            assert_eq!(content.begin_run(list("a"), now_ms), began);
            let page = content.page(u64::MAX, 9);
            let ended: Vec<_> = page.ended.iter().map(|entry| (entry.kind, entry.span())).collect();
            assert_eq!(ended, [(Kind::Watched, 100..2_001), (Kind::Down, 500..2_001)]);
            assert_eq!((page.open.len(), page.edition, page.format), (0, now_ms, FORMAT));
        }
    }

    #[test]
    fn a_page_has_the_entries_before_a_number_and_the_stops_and_runs_that_precede_them() {
        let kinds = [Kind::Stopped, Kind::Down, Kind::Watched, Kind::FailingBookings, Kind::Down, Kind::Down];
        let mut content = Content { first: 10, ..Content::default() };
        content.begin_run(list("a"), 0);
        content.update(
            Vec::new(),
            (10..).zip(kinds).map(|(at, kind)| Entry { kind, ..down(0, at) }).collect(),
            failed(0),
            20,
        );

        let page = |before, count| {
            let Page { first, has_earlier, ended, notable, .. } = content.page(before, count);
            let [ended, notable] =
                [ended, notable].map(|entries| entries.iter().map(|entry| entry.span().end).collect::<Vec<_>>());
            (first, has_earlier, ended, notable)
        };
        assert_eq!(page(u64::MAX, 2), (14, true, vec![14, 15], vec![13, 12, 10]));
        assert_eq!(page(14, 3), (11, true, vec![11, 12, 13], vec![10]));
        assert_eq!(page(11, 3), (10, false, vec![10], vec![]));
    }

    #[test]
    fn attempts_are_added_to_their_minute_also_after_the_clock_was_set_back() {
        let mut content = Content::default();
        for (count, at_ms) in [(1, 120_000), (2, 179_999), (0, 180_000), (4, 60_001), (8, 120_001)] {
            content.update(Vec::new(), Vec::new(), failed(count), at_ms);
        }

        assert_eq!(content.minutes, [(60_000, failed(4)), (120_000, failed(11))]);
        assert_eq!(content.changed.map(|from| from.minute), Some(60_000));
    }

    #[test]
    fn the_last_booking_is_known_to_the_second_and_forgotten_when_it_lies_in_the_future() {
        let mut content = Content::default();
        content.note_booking(7_999);

        for (now_ms, expected) in [(9_000, Some(7_000)), (6_500, Some(7_000)), (6_499, None)] {
            content.update(Vec::new(), Vec::new(), failed(0), now_ms);
            assert_eq!(content.page(0, 0).last_booking, expected, "at {now_ms}");
        }
    }

    #[test]
    fn a_correction_moves_all_since_the_anchor_and_nothing_before_it() {
        let mut content = Content::default();
        content.begin_run(list("a"), 0);
        content.update(vec![open(Kind::Watched, 0)], vec![down(0, 5)], failed(1), 10);
        content.settle();
        content.begin_run(list("a"), 600_000);
        content.update(
            vec![open(Kind::Watched, 600_000)],
            vec![Entry { began: 600_010, ..down(0, 600_020) }],
            failed(2),
            600_100,
        );
        content.begin_run(list("a"), 600_200);
        content.update(vec![open(Kind::Watched, 600_101)], Vec::new(), failed(0), 600_300);
        content.changed = None;

        let agreed = status_record::Agreement::Agreed;
        content.correct(60_000, agreed);
        content.correct(60_000, agreed);

        let ended: Vec<_> = content.ended.iter().map(|entry| (entry.span(), entry.clock)).collect();
        assert_eq!(ended, [(0..5, None), (0..11, None), (720_010..720_020, None), (720_000..720_101, Some(agreed))]);
        assert_eq!((content.head.open[0].began, content.head.watched_until), (720_101, 720_300));
        assert_eq!(content.minutes, [(0, failed(1)), (720_000, failed(2))]);
        assert_eq!(
            (content.edition, content.changed.map(|from| (from.entry, from.minute))),
            (600_202, Some((2, 600_000)))
        );
    }
}
