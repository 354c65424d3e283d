//! This browser's incidents, newest first: what the recorder finds, with the requests that each has disturbed and the notes.

use std::time::Duration;

use leptos::prelude::*;
use monitor::Status;
use status_record::{Incident, Kind, Moment, Period, Recorder, Requests};

use super::drills::is_simulated;
use super::gateways::Losses;
use super::storage::{SHORTEST_GAP_MS, is_episode, unwatched_time};
use super::{Operator, browser_ms};
use crate::api_service::ApiService;
use crate::api_service::failover::{Entry, JournalEvent};

/// With this many open incidents, further nodes that go down join the latest one. A thousand may fail at once.
const MOST_OPEN: usize = 16;
/// For this time a request waits to be counted for an incident. Requests move before the failure of their node is confirmed.
const COUNTED_WITHIN: Duration = Duration::from_secs(10);

/// The calendar clock has been set back if it has lost this much on the steady one at once.
const SET_BACK_FROM_MS: i64 = 2_000;

/// What has to be saved.
#[derive(Default)]
pub(super) struct Changes {
    /// The beginnings under which these incidents are stored.
    pub stored: Vec<u64>,
    /// Those under which nothing is stored any more.
    pub removed: Vec<u64>,
    pub episodes: Vec<Incident>,
}

impl Changes {
    fn add(&mut self, incident: &Incident) {
        match incident.stored_as {
            Some(began) => self.stored.push(began),
            None => self.episodes.push(incident.clone()),
        }
    }

    pub fn is_empty(&self) -> bool {
        self.stored.is_empty() && self.episodes.is_empty()
    }
}

/// What a tab remembers between two moments.
#[derive(Default)]
pub(super) struct Recording {
    /// `None` while this tab does not record.
    recorder: Option<Recorder>,
    /// The sequence number of the next entry of the journal.
    next: u64,
    uncounted: Vec<Entry>,
    /// How far the calendar clock was ahead of the steady one when this tab last recorded.
    lead_ms: Option<i64>,
}

impl Recording {
    /// Stops recording. If `another_tab_records`, the requests until now are not counted later.
    pub fn pause(&mut self, api: ApiService, another_tab_records: bool) {
        (self.recorder, self.lead_ms) = (None, None);
        if another_tab_records {
            self.next = api.client().recorded();
        }
    }

    /// Brings the logbook up to date, without notifying its readers.
    pub fn update(&mut self, operator: Operator, status: &Status, losses: &Losses, is_stored: bool) -> Changes {
        let api = operator.api;
        let ids = operator.ids();
        if ids.len() != status.nodes.len() {
            return Changes::default();
        }

        let now_ms = browser_ms(api);
        let mut conditions = operator.maintenances(&ids, now_ms);
        conditions.extend(losses.incidents(api));
        let is_undecided = |incident: &Incident| match incident.kind {
            Kind::Gateway => incident.subject.iter().any(|origin| losses.may_be_lost(origin)),
            _ => incident.subject.iter().any(|id| operator.may_be_out_of_service(id)),
        };
        let moment = Moment {
            status,
            keys: &ids,
            conditions,
            is_undecided: &is_undecided,
            is_simulated: &|problem| is_simulated(api, problem, status, &ids),
            attempts: None,
            reads: None,
            now: api.now(),
            now_ms,
        };

        let mut all = operator.logbook.write_untracked();
        let mut changed = Changes::default();
        let lead_ms = now_ms as i64 - moment.now.as_millis() as i64;
        let step_ms = lead_ms - self.lead_ms.replace(lead_ms).unwrap_or(lead_ms);
        if step_ms <= -SET_BACK_FROM_MS {
            set_back(&mut all, step_ms, &mut changed);
            self.recorder.iter_mut().for_each(|recorder| recorder.correct(step_ms));
        }
        if is_stored && let Some(gap) = unwatched_time(&all, now_ms) {
            changed.add(insert(&mut all, gap));
            self.recorder = None;
        }

        let is_resuming = self.recorder.is_none();
        let recorder = self.recorder.get_or_insert_with(|| Recorder::resume(open_ones(&all)));
        let mut found = recorder.update(&moment);
        if is_resuming && let Some(gap) = unrecorded_time(&mut found, &all, now_ms) {
            changed.add(insert(&mut all, gap));
        }
        for incident in found {
            changed.add(write(&mut all, incident));
        }

        self.count_requests(api, &mut all, &mut changed);
        changed
    }

    fn count_requests(&mut self, api: ApiService, all: &mut [Incident], changed: &mut Changes) {
        self.uncounted.extend(api.client().journal_since(self.next));
        self.next = api.client().recorded();

        self.uncounted.retain(|entry| {
            let (from, waited) = match &entry.event {
                JournalEvent::RequestMoved { from, waited, .. } => (Some(&**from), *waited),
                JournalEvent::CallFailed { waited, .. } => (None, *waited),
                _ => return false,
            };
            if api.now().since(entry.at) >= COUNTED_WITHIN {
                return false;
            }

            let Some(incident) = count(all, from, waited) else { return true };
            changed.add(incident);
            false
        });
    }
}

/// Sets the note of an incident, and returns under which beginning it is stored. If only the gateways have recorded it, this
/// browser keeps a copy for the note. That has ended by `now_ms` at the latest, because nobody here would end it.
pub(super) fn annotate(all: &mut Vec<Incident>, incident: Incident, note: &str, now_ms: u64) -> u64 {
    let place = all.iter().position(|known| known.stored_as.is_some() && known.stored_as == incident.stored_as);
    let known = match place {
        Some(place) => &mut all[place],
        None => {
            let Incident { kind, subject, began, ended, end, cause, .. } = incident;
            insert(all, Incident { ended: ended.or(Some(now_ms)), end, cause, ..Incident::new(kind, subject, began) })
        }
    };

    note.clone_into(&mut known.note);
    known.began
}

/// Moves the open incidents along with the clock, so that they keep their age, and with them those that have ended in their time. A
/// maintenance may be dated by the cluster's clock, and an episode that has ended cannot be stored anew.
fn set_back(all: &mut Vec<Incident>, step_ms: i64, changed: &mut Changes) {
    let is_movable = |one: &Incident| one.announced.is_none() && (one.is_open() || !is_episode(one.kind));
    let open = all.iter().filter(|one| one.is_open() && is_movable(one));
    let Some(from_ms) = open.map(|one| one.began).min() else { return };

    let moved: Vec<_> = all.extract_if(.., |one| is_movable(one) && one.span().end > from_ms).collect();
    for mut incident in moved {
        changed.removed.extend(incident.stored_as);
        incident.shift(step_ms);
        changed.add(insert(all, incident));
    }
}

/// A hidden tab that sends alerts watches, but records nothing. This returns that time, if incidents are `found` to have begun in it.
/// Their beginnings count as unseen, because such a tab checks the nodes only once a minute.
fn unrecorded_time(found: &mut [Incident], all: &[Incident], now_ms: u64) -> Option<Incident> {
    let is_known = |new: &Incident| {
        let covers = |one: &Incident| one.kind == Kind::Unwatched && one.ended == Some(now_ms);
        all.iter().any(|one| covers(one) || (one.is_open() && one.is_about(new.kind, &new.subject)))
    };
    let new = found.iter().filter(|one| one.is_open() && one.kind != Kind::Maintenance && !is_known(one));
    let from_ms = new.map(|one| one.began).min().filter(|ms| now_ms.saturating_sub(*ms) >= SHORTEST_GAP_MS)?;

    found.iter_mut().filter(|one| one.began >= from_ms).for_each(|one| one.is_beginning_unseen = true);
    Some(Incident { ended: Some(now_ms), ..Incident::new(Kind::Unwatched, Vec::new(), from_ms) })
}

/// Returns the open incidents, with one of its own for each node that has joined another.
fn open_ones(all: &[Incident]) -> Vec<Incident> {
    let mut found = Vec::new();
    for incident in all.iter().filter(|one| one.is_open()) {
        let mut lasting = incident.periods.iter().filter(|period| period.ended.is_none()).peekable();
        if lasting.peek().is_none() || !incident.kind.is_of_node() {
            found.push(incident.clone());
        } else {
            found.extend(lasting.map(|period| Incident::new(incident.kind, vec![period.node.clone()], period.began)));
        }
    }
    found
}

/// Writes what the recorder has found, and returns the incident that has it.
fn write(all: &mut Vec<Incident>, found: Incident) -> &Incident {
    if found.announced.is_some() {
        // A page that was behind may have taken this very maintenance for ended.
        all.retain(|one| one.is_open() || one.announced != found.announced || one.subject != found.subject);
    }

    let has_left = |one: &Incident| {
        let mut periods = one.periods.iter().filter(|period| found.subject.contains(&period.node)).peekable();
        periods.peek().is_some() && periods.all(|period| period.ended.is_some()) && one.subject.len() > 1
    };
    if let Some(place) =
        all.iter().position(|one| one.is_open() && one.is_about(found.kind, &found.subject) && !has_left(one))
    {
        continue_with(&mut all[place], found);
        return &all[place];
    }

    let are_many_open = all.iter().filter(|one| one.is_open()).count() >= MOST_OPEN;
    let may_join =
        |one: &Incident| one.is_open() && one.kind == Kind::Down && !one.is_about(found.kind, &found.subject);
    match all.iter().position(may_join).filter(|_| are_many_open && found.kind == Kind::Down) {
        Some(place) => {
            let latest = &mut all[place];
            if latest.periods.is_empty() {
                latest.periods = latest.node_periods();
            }
            latest.periods.extend(found.node_periods());
            latest.subject.extend(found.subject);
            latest
        }
        None => insert(all, found),
    }
}

fn continue_with(known: &mut Incident, found: Incident) {
    let is_meant = |period: &&mut Period| {
        period.ended.is_none() && (found.kind.is_of_cluster() || found.subject.contains(&period.node))
    };
    for period in known.periods.iter_mut().filter(is_meant) {
        period.ended = found.ended;
    }
    if known.periods.iter().all(|period| period.ended.is_some()) {
        known.ended = found.ended.map(|at| at.max(known.began));
        known.end = found.end;
    }

    known.is_refuted = found.is_refuted;
    if found.subject.len() > known.subject.len() {
        known.subject = found.subject;
    }
    if found.kind == Kind::Maintenance {
        known.began = found.began;
        known.announced = found.announced;
        known.by = found.by;
        known.reason = found.reason;
    }
}

/// Adds an incident. Unless it is an episode, it is stored under its beginning, so that moves until no other has the same.
pub(super) fn insert(all: &mut Vec<Incident>, mut incident: Incident) -> &mut Incident {
    if !is_episode(incident.kind) {
        for known in all.iter().rev() {
            incident.began += u64::from(known.stored_as == Some(incident.began));
        }
        incident.stored_as = Some(incident.began);
    }

    let place = all.partition_point(|known| known.began > incident.began);
    all.insert(place, incident);
    &mut all[place]
}

/// Counts a request that has moved away `from` a node, or has failed, for an open incident.
fn count<'a>(all: &'a mut [Incident], from: Option<&str>, waited: Duration) -> Option<&'a Incident> {
    let is_cause = |one: &&mut Incident| {
        let has_node = |from| one.kind.is_of_node() && one.subject.iter().any(|node| node == from);
        one.is_open() && !is_episode(one.kind) && from.is_none_or(has_node)
    };
    let incident = all.iter_mut().find(is_cause)?;

    let Requests { moved, failed, longest_ms } = &mut incident.requests;
    *(if from.is_some() { moved } else { failed }) += 1;
    *longest_ms = (*longest_ms).max(Some(waited.as_millis() as u64));
    Some(incident)
}

#[cfg(test)]
mod tests {
    use status_record::End;

    use super::*;

    fn down(node: usize, ended: Option<u64>) -> Incident {
        Incident {
            ended,
            end: ended.and(Some(End::Recovered)),
            ..Incident::new(Kind::Down, vec![node.to_string()], 1_000)
        }
    }

    /// Regression test: a stop of 29 s had lasted "for 1 s".
    #[test]
    fn an_open_incident_keeps_its_age_when_the_clock_is_set_back_and_is_stored_only_once() {
        let (mut all, mut changed) = (Vec::new(), Changes::default());
        write(&mut all, down(0, Some(2_000)));
        write(&mut all, Incident { began: 9_000, ..down(1, None) });
        write(&mut all, Incident { began: 9_500, ..down(2, Some(9_900)) });

        set_back(&mut all, -5_000, &mut changed);
        assert_eq!(Vec::from_iter(all.iter().map(|one| one.began)), [4_500, 4_000, 1_000]);
        assert_eq!((changed.removed, changed.stored), (vec![9_500, 9_000], vec![4_500, 4_000]));
    }

    #[test]
    fn many_nodes_that_fail_at_once_share_an_incident_which_ends_with_the_last_of_them() {
        let mut all = Vec::new();
        for node in 0..100 {
            write(&mut all, down(node, None));
        }
        assert_eq!((all.len(), open_ones(&all).len()), (MOST_OPEN, 100));

        for node in 0..99 {
            write(&mut all, down(node, Some(5_000)));
        }
        assert_eq!(open_ones(&all).iter().map(|one| &one.subject[..]).collect::<Vec<_>>(), [["99"]]);
        assert_eq!(write(&mut all, down(99, Some(9_000))).ended, Some(9_000));
        assert_eq!((all.len(), open_ones(&all)), (MOST_OPEN, Vec::new()));
    }

    /// Regression test: "no stop of bookings seen" for a time in which the hidden tab had alerted of one.
    #[test]
    fn the_time_since_a_new_incident_began_in_a_hidden_tab_was_not_watched() {
        let gap = |all: &[Incident], now_ms| {
            let mut found = [down(0, None)];
            (unrecorded_time(&mut found, all, now_ms).map(|gap| gap.span()), found[0].is_beginning_unseen)
        };

        assert_eq!(gap(&[], 11_000), (Some(1_000..11_000), true));
        assert_eq!([gap(&[], 10_999), gap(&[down(0, None)], 11_000)], [(None, false), (None, false)]);
    }

    #[test]
    fn a_note_and_the_counted_requests_outlast_the_end_of_their_incident() {
        let mut all = Vec::new();
        let open = write(&mut all, down(0, None)).clone();
        annotate(&mut all, open, "disk", 2_000);
        assert!(count(&mut all, Some("1"), Duration::from_millis(70)).is_none(), "another node is not the cause");
        count(&mut all, Some("0"), Duration::from_millis(40));

        let ended = write(&mut all, down(0, Some(5_000)));
        assert_eq!((&*ended.note, ended.requests), ("disk", Requests { moved: 1, failed: 0, longest_ms: Some(40) }));
    }

    #[test]
    fn the_copy_for_a_note_on_an_open_incident_of_the_gateways_does_not_swallow_the_next_one() {
        let mut all = Vec::new();
        annotate(&mut all, down(0, None), "disk", 2_000);
        write(&mut all, Incident { began: 9_000, ..down(0, None) });
        assert_eq!(all.iter().map(|one| (one.began, &*one.note)).collect::<Vec<_>>(), [(9_000, ""), (1_000, "disk")]);
    }

    #[test]
    fn a_maintenance_that_was_taken_for_ended_and_goes_on_is_listed_once() {
        let mut all = Vec::new();
        for ended in [None, Some(20), None] {
            write(
                &mut all,
                Incident { ended, announced: Some(10), ..Incident::new(Kind::Maintenance, vec!["a".into()], 10) },
            );
        }
        assert_eq!(all.iter().map(|one| (one.began, one.ended)).collect::<Vec<_>>(), [(10, None)]);
    }

    #[test]
    fn incidents_of_the_same_moment_are_stored_apart_and_an_episode_keeps_its_time() {
        let mut all = Vec::new();
        let mut changes = Changes::default();
        assert!(changes.is_empty());

        changes.add(insert(&mut all, Incident::new(Kind::Maintenance, vec!["3".into()], 500)));
        assert!(!changes.is_empty());

        (0..3).for_each(|node| changes.add(insert(&mut all, down(node, None))));
        assert_eq!(all.iter().map(|one| one.began).collect::<Vec<_>>(), [1_002, 1_001, 1_000, 500]);
        assert_eq!((changes.stored, &changes.episodes[..]), (vec![1_000, 1_001, 1_002], &all[3..]));
    }

    #[test]
    fn a_request_counts_for_an_open_failure_only_which_keeps_the_longest_wait() {
        let mut all =
            vec![Incident::new(Kind::Maintenance, vec!["0".into()], 2_000), down(0, Some(1_500)), down(0, None)];
        for (from, waited_ms) in [(Some("0"), 40), (None, 900), (None, 70)] {
            count(&mut all, from, Duration::from_millis(waited_ms));
        }
        assert_eq!(all[2].requests, Requests { moved: 1, failed: 2, longest_ms: Some(900) });
    }

    #[test]
    fn an_incident_takes_over_further_nodes_and_its_end_which_is_never_before_its_beginning() {
        let stop =
            |nodes: &[&str]| Incident::new(Kind::Stopped, nodes.iter().map(|&node| node.into()).collect(), 1_000);
        let mut all = Vec::new();
        write(&mut all, stop(&["a"]));
        write(&mut all, stop(&["a", "b"]));

        let ended = write(&mut all, Incident { ended: Some(900), end: Some(End::Unseen), ..stop(&["b"]) });
        assert_eq!((ended.subject.join(","), ended.ended, ended.end), ("a,b".into(), Some(1_000), Some(End::Unseen)));
    }

    #[test]
    fn a_maintenance_takes_over_what_the_cluster_says_about_it_later() {
        let noticed = Incident::new(Kind::Maintenance, vec!["a".into()], 1_000);
        let (by, reason) = (Some("Alice".into()), Some("disk".into()));
        let said = Incident { began: 800, announced: Some(800), by, reason, ..noticed.clone() };
        let mut all = vec![noticed];
        write(&mut all, said.clone());
        assert_eq!(all, [said]);
    }

    #[test]
    fn a_note_goes_to_its_own_incident_and_never_to_an_episode() {
        let mut all = vec![Incident::new(Kind::Maintenance, vec!["0".into()], 3_000)];
        let own = write(&mut all, down(0, Some(2_000))).clone();
        let of_gateways = Incident { began: 500, ..down(1, Some(700)) };
        assert_eq!(
            [annotate(&mut all, of_gateways, "fuse", 9_000), annotate(&mut all, own, "disk", 9_000)],
            [500, 1_000]
        );

        let notes: Vec<_> = all.iter().map(|one| (&*one.note, one.ended)).collect();
        assert_eq!(notes, [("", None), ("disk", Some(2_000)), ("fuse", Some(700))]);
    }
}
