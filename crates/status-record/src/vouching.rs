//! When a gateway cannot vouch for a node that another one finds unstable, although it has watched that node. It may have
//! overlooked a relapse.

use std::cell::OnceCell;
use std::iter::once;
use std::ops::Range;

use crate::incident::Topic;
use crate::refutation::{RELAPSES_SHOW_WITHIN_MS, SHORTEST_REFUTATION_MS, unrefuted_times};
use crate::witness::{Witness, widened};
use crate::{Incident, Kind, Spans};

/// A gateway that has wrongly missed a node for this long may have overlooked a relapse.
const RELAPSE_HIDES_IN_MS: u64 = 6_000;
pub(crate) const RELAPSE_COUNTS_FOR_MS: u64 = monitor::STABLE_AFTER.as_millis() as u64;

/// The relapses for which a gateway finds a node unstable.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Count {
    /// A gateway that has begun to watch later has not counted the first ones.
    pub from: u64,
    /// Its own way explains them: it has kept missing the node, which was really down too seldom to be unstable.
    is_of_own_way: bool,
}

/// What has really happened to one node and to bookings, by all records. That is worked out only if it is needed.
pub(crate) struct Vouching<'a> {
    nodes: &'a [String],
    witnesses: &'a [Witness],
    really_down: OnceCell<Spans>,
    really_stopped: OnceCell<Spans>,
}

impl<'a> Vouching<'a> {
    pub fn new(topic: &'a Topic, witnesses: &'a [Witness]) -> Self {
        Self { nodes: &topic.1, witnesses, really_down: OnceCell::new(), really_stopped: OnceCell::new() }
    }

    /// Returns the relapses behind an `account` of this witness, if it is one of an instability.
    pub fn count_behind(&self, account: &Incident, witness: &Witness) -> Option<Count> {
        if account.kind != Kind::Unstable {
            return None;
        }

        let time = widened(account.span());
        let topics = Kind::ABSENCES.map(|kind| (kind, self.nodes.to_vec()));
        let absences: Spans = topics.iter().flat_map(|topic| witness.times_of(topic)).collect();
        let recurs = |outages: &Spans| outages.within(time.clone()).count() >= monitor::RECURS_FROM as usize;
        Some(Count { from: account.began, is_of_own_way: recurs(&absences) && !recurs(self.really_down()) })
    }

    /// Returns when a witness cannot vouch against this `count` of another: in a relapse, and for as long as that counts.
    pub fn in_doubt(&self, witness: &Witness, count: Count) -> Spans {
        let mut times = self.partings(witness, count);
        if !count.is_of_own_way {
            times.extend(self.mistaken_outages(witness));
            times.extend(self.missed_by_pausing(witness, count));
        }
        times.into_iter().map(|time| time.start..time.end.saturating_add(RELAPSE_COUNTS_FOR_MS)).collect()
    }

    /// Returns the times in which a witness has been on the smaller side of a partition with the node. It has reached the node, and had
    /// a stop while bookings were not really stopped.
    fn partings(&self, witness: &Witness, count: Count) -> Vec<Range<u64>> {
        let is_parted = |stop: &&Incident| {
            let misses_only_others =
                !stop.subject.is_empty() && !self.nodes.iter().any(|node| stop.subject.contains(node));
            misses_only_others
                && stop.span().end > count.from
                && witness.mistaken_ms(stop.span(), self.really_stopped()) >= SHORTEST_REFUTATION_MS
        };
        witness.incidents_of(&(Kind::Stopped, Vec::new())).iter().filter(is_parted).map(Incident::span).collect()
    }

    /// Returns the times in which a witness has missed the node while that was not really down.
    fn mistaken_outages(&self, witness: &Witness) -> Vec<Range<u64>> {
        let is_mistaken =
            |time: &Range<u64>| witness.mistaken_ms(time.clone(), self.really_down()) >= RELAPSE_HIDES_IN_MS;
        witness.times_of(&(Kind::Down, self.nodes.to_vec())).filter(is_mistaken).collect()
    }

    /// Returns the pauses of a witness, in which it may have overlooked a relapse, and the node's problems since, which it may therefore
    /// have counted short. A gateway that shares a machine with the node pauses in each relapse.
    ///
    /// A pause is left out if the witness has just had the time to count the relapses itself. Less says nothing, because a stall or a single
    /// error is no incident.
    fn missed_by_pausing(&self, witness: &Witness, count: Count) -> Vec<Range<u64>> {
        let watched: Spans = self.nodes.iter().flat_map(|node| witness.times_of_watching(node)).collect();
        let pauses = watched.gaps(count.from..witness.heard_at.max(count.from));
        let pauses = Vec::from_iter(pauses.iter().filter(|pause| pause.end - pause.start >= SHORTEST_REFUTATION_MS));
        let Some(first) = pauses.first() else { return Vec::new() };

        let topics = Kind::RELAPSING.map(|kind| (kind, self.nodes.to_vec()));
        let problems: Spans = topics.iter().flat_map(|topic| witness.times_of(topic)).collect();
        let unstable: Spans = witness.times_of(&(Kind::Unstable, self.nodes.to_vec())).collect();
        let well = watched.without(&problems).without(&unstable);
        let knows_better = |pause: &Range<u64>| {
            let from = pause.start.saturating_sub(RELAPSES_SHOW_WITHIN_MS);
            from >= count.from && well.covers(from..pause.start)
        };

        let later_problems = problems.iter().filter(|problem| problem.end > first.start);
        pauses.iter().filter(|pause| !knows_better(pause)).cloned().chain(later_problems).collect()
    }

    fn really_down(&self) -> &Spans {
        self.really_down.get_or_init(|| unrefuted_times(&(Kind::Down, self.nodes.to_vec()), self.witnesses))
    }

    fn really_stopped(&self) -> &Spans {
        self.really_stopped.get_or_init(|| unrefuted_times(&(Kind::Stopped, Vec::new()), self.witnesses))
    }
}

impl Witness {
    /// Returns for how much of this `time`, as far as it has passed, it has recorded something that was not `really` so.
    fn mistaken_ms(&self, time: Range<u64>, really: &Spans) -> u64 {
        Spans::from_iter(once(time.start..time.end.min(self.heard_at))).without(really).total_ms()
    }
}
