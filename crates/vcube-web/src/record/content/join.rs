//! Makes one record of the one in memory and one that was read from a file.
//!
//! The file may be empty, another gateway's, or an earlier or later state of this record. What both have is recognised by its
//! content, so joining the same file twice changes nothing.

use std::collections::{BTreeMap, VecDeque};
use std::ops::Range;

use status_record::{Entry, Kind};

use super::machines::complete_places;
use super::{Content, MINUTE_MS};
use crate::attempts::Attempts;

/// Where a file begins to differ from the memory.
#[derive(Clone, Copy)]
pub struct Unsaved {
    /// The number of an entry.
    pub entry: u64,
    /// The beginning of a minute. The last one that was saved counts too, because it may grow.
    pub minute: u64,
}

impl Unsaved {
    pub fn earlier(self, other: Self) -> Self {
        Self { entry: self.entry.min(other.entry), minute: self.minute.min(other.minute) }
    }
}

impl Content {
    /// Puts what `stored` holds before what only the memory does.
    pub fn join(&mut self, mut stored: Self) -> Unsaved {
        let stored_count = stored.ended.len();
        let last_minute = stored.minutes.back().map_or(0, |(at, _)| *at);
        if self.listed.is_empty() {
            // Nothing has been recorded yet, and the first run will end what is open.
            *self = Self { storage: self.storage, ..stored };
            return Unsaved { entry: self.first + stored_count as u64, minute: last_minute };
        }

        let unseen_from = stored.head.watched_until.saturating_add(1);
        stored.ended.extend(stored.head.open.drain(..).map(|entry| Entry { ended: Some(unseen_from), ..entry }));

        self.join_machines(&mut stored);
        let changed_minute = self.join_minutes(&mut stored);
        let first = if stored_count == 0 { self.first } else { stored.first };
        let ended = self.joined_entries(&stored.ended);
        let unchanged = ended.iter().zip(&stored.ended).take(stored_count).take_while(|(new, old)| new == old).count();

        // Pages must not put entries together that were numbered in two ways.
        if first != self.first || ended != self.ended {
            self.edition += 1;
        }
        self.first = first;
        self.ended = ended;
        self.saved = first + self.ended.len() as u64;
        self.head.last_booking = self.head.last_booking.max(stored.head.last_booking);
        self.head.kept_from = self.head.kept_from.max(stored.head.kept_from);
        Unsaved { entry: first + unchanged as u64, minute: changed_minute.unwrap_or(last_minute).min(last_minute) }
    }

    /// Gives each machine the position that it has in `stored`, or a new one after those.
    fn join_machines(&mut self, stored: &mut Self) {
        let known = self.places_in(stored);
        let mut machines = std::mem::take(&mut stored.head.machines);
        let mut places = Vec::new();
        for (machine, place) in self.head.machines.drain(..).zip(known) {
            places.push(place.unwrap_or(machines.len()));
            match place {
                Some(place) => machines[place].update(machine),
                None => machines.push(machine),
            }
        }
        self.head.machines = machines;

        let entries = self.ended.iter_mut().chain(&mut self.head.open);
        let charged = self.head.charges.iter_mut().flatten().flat_map(|charge| charge.machines_mut());
        for node in entries.flat_map(|entry| &mut entry.nodes).chain(&mut self.listed).chain(charged) {
            *node = places.get(*node).copied().unwrap_or(*node);
        }
    }

    /// Returns the position in `stored` of each machine that it knows.
    fn places_in(&self, stored: &Self) -> Vec<Option<usize>> {
        let mut places = vec![None; self.head.machines.len()];
        let mut assign = |own: usize, place: usize| {
            if places.get(own) == Some(&None) && place < stored.head.machines.len() && !places.contains(&Some(place)) {
                places[own] = Some(place);
            }
        };

        // A run that both have lists the same machines, even if their names and addresses have changed since.
        let own_runs = self.runs();
        for (began, run) in stored.runs() {
            let own_nodes = own_runs.get(&began).into_iter().flat_map(|own| &own.nodes);
            own_nodes.zip(&run.nodes).for_each(|(own, place)| assign(*own, *place));
        }

        complete_places(&mut places, &self.head.machines, &stored.head.machines);
        places
    }

    /// Returns the first minute that `stored` has to be corrected in.
    fn join_minutes(&mut self, stored: &mut Self) -> Option<u64> {
        let own_runs = self.runs();
        let mut shared = Vec::new();
        let mut foreign = Vec::new();
        for (began, run) in stored.runs() {
            if own_runs.contains_key(&began) || run.span().end <= self.head.kept_from {
                shared.push(run.span());
            } else {
                foreign.push(run.span());
            }
        }

        let mut minutes = std::mem::take(&mut stored.minutes);
        let mut first_changed = None;
        for (at, own) in self.minutes.drain(..) {
            let place = minutes.partition_point(|(known, _)| *known < at);
            if minutes.get(place).is_none_or(|(known, _)| *known != at) {
                minutes.insert(place, (at, Attempts::default()));
            }

            // Another run has counted other attempts. The same run has counted the same ones, up to another moment.
            let counts = &mut minutes[place].1;
            let before = *counts;
            if touches_minute(&foreign, at) && !touches_minute(&shared, at) {
                *counts += own;
            } else {
                *counts = larger(before, own);
            }
            if *counts != before {
                first_changed.get_or_insert(at);
            }
        }
        self.minutes = minutes;
        first_changed
    }

    /// Returns the entries of `stored`, without those that the memory knows better, and then the other ended ones.
    fn joined_entries(&self, stored: &VecDeque<Entry>) -> VecDeque<Entry> {
        let mut unmatched: BTreeMap<_, VecDeque<_>> = BTreeMap::new();
        for (place, entry) in self.ended.iter().chain(&self.head.open).enumerate() {
            unmatched.entry(identity(entry)).or_default().push_back((place, entry));
        }
        let run_ends: Vec<u64> = self.runs().values().map(|run| run.span().end).collect();

        let mut joined = VecDeque::new();
        let mut is_stored = vec![false; self.ended.len() + self.head.open.len()];
        for entry in stored {
            let Some((place, own)) = unmatched.get_mut(&identity(entry)).and_then(VecDeque::pop_front) else {
                joined.push_back(entry.clone());
                continue;
            };

            // The memory has its own from an earlier copy of the file, in which it was still open.
            let is_cut_short = own.span().end < entry.span().end && run_ends.contains(&own.span().end);
            if own == entry || is_cut_short {
                joined.push_back(entry.clone());
                is_stored[place] = true;
            }
        }

        let missing = self.ended.iter().zip(is_stored).filter(|(_, is_stored)| !is_stored);
        joined.extend(missing.map(|(entry, _)| entry.clone()));
        joined
    }

    /// Returns the runs by their beginnings.
    fn runs(&self) -> BTreeMap<u64, &Entry> {
        let entries = self.ended.iter().chain(&self.head.open);
        entries.filter(|entry| entry.kind == Kind::Watched).map(|run| (run.began, run)).collect()
    }
}

/// Returns what stays the same while an entry is open. A stop of bookings may gain nodes.
fn identity(entry: &Entry) -> (u64, Kind, &[usize], Option<&str>) {
    let nodes = if entry.kind == Kind::Stopped { &[][..] } else { &entry.nodes };
    (entry.began, entry.kind, nodes, entry.gateway.as_deref())
}

fn touches_minute(runs: &[Range<u64>], minute: u64) -> bool {
    runs.iter().any(|run| run.start < minute.saturating_add(MINUTE_MS) && minute < run.end)
}

fn larger(one: Attempts, other: Attempts) -> Attempts {
    Attempts {
        succeeded: one.succeeded.max(other.succeeded),
        refused: one.refused.max(other.refused),
        failed: one.failed.max(other.failed),
    }
}

#[cfg(test)]
mod tests {
    use status_record::Replica;

    use super::super::tests::list;
    use super::*;

    /// Records a run of 100 ms with one failed attempt, in which the first node is down from 10 to 20 ms.
    fn run(content: &mut Content, nodes: &str, began: u64) {
        let nodes = list(nodes);
        let watched = Entry { kind: Kind::Watched, nodes: (0..nodes.len()).collect(), began, ..Entry::default() };
        let down =
            Entry { kind: Kind::Down, nodes: vec![0], began: began + 10, ended: Some(began + 20), ..Entry::default() };
        content.begin_run(nodes, began);
        content.update(vec![watched], vec![down], Attempts { failed: 1, ..Attempts::default() }, began + 100);
    }

    fn recorded(runs: &[(&str, u64)]) -> Content {
        let mut content = Content::default();
        runs.iter().for_each(|(nodes, began)| run(&mut content, nodes, *began));
        content
    }

    fn saved(content: &Content) -> Content {
        let Content { head, ended, first, minutes, .. } = content;
        Content {
            head: head.clone(),
            ended: ended.clone(),
            first: *first,
            minutes: minutes.clone(),
            ..Content::default()
        }
    }

    fn assert_same(one: &Content, other: &Content) {
        let [one_page, other_page] = [one, other].map(|content| content.page(u64::MAX, 99));
        assert_eq!((one_page.ended, one_page.open), (other_page.ended, other_page.open));
        assert_eq!(one.minutes, other.minutes);
    }

    #[test]
    fn joining_another_gateways_file_gives_the_record_of_a_restart_however_often_it_is_done() {
        let runs = [("a Paris=b c", 1_000), ("Paris=d e a", 2_000)];
        let file = recorded(&runs[..1]);
        let mut content = recorded(&runs[1..]);

        for _ in 0..2 {
            let unsaved = content.join(saved(&file));
            assert_same(&content, &recorded(&runs));
            assert_eq!((unsaved.entry, unsaved.minute), (1, 0));
        }
    }

    #[test]
    fn joining_a_copy_of_any_age_changes_nothing_even_if_a_machine_has_another_name_and_address_by_now() {
        let runs = [("Paris=a x", 1_000), ("Paris=b x", 2_000), ("Lyon=b x", 70_000)];
        for age in 0..=runs.len() {
            let mut content = recorded(&runs);
            content.join(saved(&recorded(&runs[..age])));
            assert_same(&content, &recorded(&runs));
            assert_eq!(content.edition, 70_000);
        }
    }

    #[test]
    fn a_run_that_another_gateway_has_ended_in_the_file_stays_open_and_is_not_doubled() {
        let mut content = recorded(&[("a", 1_000)]);
        let unsaved = content.join(saved(&recorded(&[("a", 1_000), ("a", 70_000)])));

        let began: Vec<u64> = content.ended.iter().map(|entry| entry.began).collect();
        assert_eq!((began, unsaved.entry), (vec![1_010, 70_010, 70_000], 1));
        assert_eq!(content.head.open[0].began, 1_000);
    }

    #[test]
    fn an_entry_that_a_backup_had_cut_short_gets_its_end_from_a_later_file() {
        let mut file = recorded(&[("a", 1_000)]);
        file.update(file.head.open.clone(), Vec::new(), Attempts::default(), 5_000);
        let mut content = recorded(&[("a", 1_000), ("a", 9_000)]);

        content.join(saved(&file));
        assert_eq!(content.runs()[&1_000].ended, Some(5_001));
        assert_eq!(content.ended.len(), 3);
    }

    #[test]
    fn a_page_does_not_mix_the_entries_from_before_and_after_a_join() {
        let mut content = recorded(&[("a", 5_000), ("a", 6_000)]);
        let mut replica = Replica::default();
        replica.take_latest(content.page(u64::MAX, 9), 0, 0..=0);

        content.join(saved(&recorded(&[("a", 1_000)])));
        replica.take_latest(content.page(u64::MAX, 3), 0, 0..=0);
        replica.take_earlier(content.page(replica.page().first, 9));
        assert_eq!(content.ended, replica.page().ended);
    }

    #[test]
    fn the_later_booking_and_the_higher_counts_of_a_shared_run_survive_a_join() {
        for (own, stored) in [(1_000, 2_000), (2_000, 1_000)] {
            let (mut content, mut file) = (recorded(&[("a", 1_000)]), recorded(&[("a", 1_000)]));
            content.note_booking(own);
            file.note_booking(stored);
            content.minutes[0].1 = Attempts { succeeded: 5, refused: 1, failed: 7 };
            file.minutes[0].1 = Attempts { succeeded: 2, refused: 3, failed: 4 };

            content.join(saved(&file));
            assert_eq!(content.head.last_booking, Some(2_000));
            assert_eq!(content.minutes, [(0, Attempts { succeeded: 5, refused: 3, failed: 7 })]);
        }
    }
}
