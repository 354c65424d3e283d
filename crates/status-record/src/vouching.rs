//! When a gateway cannot vouch for a node that another one finds unstable, although it has watched that node. It may have
//! overlooked a relapse.

use std::cell::OnceCell;
use std::ops::Range;

use crate::incident::Topic;
use crate::refutation::{RELAPSES_SHOW_WITHIN_MS, SHORTEST_REFUTATION_MS, unrefuted_times};
use crate::witness::{Witness, widened};
use crate::{Incident, Kind, RESUMED_WITHIN_MS, Spans};

/// A gateway that has wrongly missed a node for this long may have overlooked a relapse.
const RELAPSE_HIDES_IN_MS: u64 = 6_000;
pub(crate) const RELAPSE_COUNTS_FOR_MS: u64 = monitor::STABLE_AFTER.as_millis() as u64;

/// The relapses for which a gateway finds a node unstable.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Count {
    /// A gateway that has begun to watch later has not counted the first ones.
    pub from: u64,
    /// Its own way explains them: it has kept missing the node, which was really absent too seldom to be unstable.
    is_of_own_way: bool,
}

/// What has really happened to one node and to the majority, by all records. That is worked out only if it is needed.
pub(crate) struct Vouching<'a> {
    nodes: &'a [String],
    witnesses: &'a [Witness],
    really_absent: OnceCell<Spans>,
    with_majority: OnceCell<Spans>,
    /// What each witness has seen of the node.
    sights: Vec<OnceCell<Sight>>,
}

/// When one gateway has had a node in sight, had a problem of it, and found it well.
struct Sight {
    watched: Spans,
    problems: Spans,
    well: Spans,
}

impl Sight {
    /// It has run at the `blind` times, but would not have seen a relapse.
    fn of(witness: &Witness, nodes: &[String], blind: &Spans) -> Self {
        let watched: Spans = nodes.iter().flat_map(|node| witness.times_of_watching(node)).collect();
        let topics = Kind::RELAPSING.map(|kind| (kind, nodes.to_vec()));
        let problems: Spans = topics.iter().flat_map(|topic| witness.times_of(topic)).collect();
        let unstable: Spans = witness.times_of(&(Kind::Unstable, nodes.to_vec())).collect();
        let watched = watched.without(blind);
        Self { well: watched.without(&problems).without(&unstable), watched, problems }
    }
}

impl<'a> Vouching<'a> {
    pub fn new(topic: &'a Topic, witnesses: &'a [Witness]) -> Self {
        let sights = witnesses.iter().map(|_| OnceCell::new()).collect();
        Self { nodes: &topic.1, witnesses, really_absent: OnceCell::new(), with_majority: OnceCell::new(), sights }
    }

    /// Returns the relapses behind an `account` of this witness, if it is one of an instability.
    pub fn count_behind(&self, account: &Incident, witness: &Witness) -> Option<Count> {
        if account.kind != Kind::Unstable {
            return None;
        }

        let from = self.counted_from(account, witness);
        let time = widened(from..account.span().end);
        let topics = Kind::ABSENCES.map(|kind| (kind, self.nodes.to_vec()));
        let absences: Spans = topics.iter().flat_map(|topic| witness.times_of(topic)).collect();
        let recurs = |outages: &Spans| outages.within(time.clone()).count() >= monitor::RECURS_FROM as usize;
        Some(Count { from, is_of_own_way: recurs(&absences) && !recurs(self.really_absent()) })
    }

    /// Returns the first beginning of an instability. A maintenance or a restart of its witness ends an entry, but not the count.
    fn counted_from(&self, account: &Incident, witness: &Witness) -> u64 {
        let restarts = witness.pauses().filter(|pause| pause.end - pause.start < RESUMED_WITHIN_MS);
        let breaks: Spans = self.maintenances(witness).chain(restarts).map(widened).collect();

        let mut from = account.began;
        for earlier in witness.times_of(&account.topic()).filter(|time| time.start < account.began).rev() {
            if earlier.end < from && !breaks.covers(earlier.end..from) {
                break;
            }
            from = earlier.start;
        }
        from
    }

    fn maintenances<'w>(&self, witness: &'w Witness) -> impl Iterator<Item = Range<u64>> + use<'w> {
        witness.times_of(&(Kind::Maintenance, self.nodes.to_vec()))
    }

    /// Returns when the witness at this `place` cannot vouch against the `count` of another: in a relapse, and for as long as that counts.
    pub fn in_doubt(&self, place: usize, count: Count) -> Spans {
        let witness = &self.witnesses[place];
        let mut times = self.partings(witness, count);
        if !count.is_of_own_way {
            let sight = self.sights[place].get_or_init(|| Sight::of(witness, self.nodes, &self.blind_times(witness)));
            times.extend(missed_by_pausing(sight, witness.heard_at, count));
        }

        let with_minute = |time: Range<u64>| time.start..time.end.saturating_add(RELAPSE_COUNTS_FOR_MS);
        let mut doubts: Spans = times.into_iter().map(with_minute).collect();
        // A node earns no trust in a maintenance.
        for maintenance in self.maintenances(witness) {
            if doubts.overlaps(maintenance.clone()) {
                doubts = doubts.iter().chain([with_minute(maintenance)]).collect();
            }
        }
        doubts
    }

    /// Returns the times in which a witness has been on the smaller side of a partition with the node. It has reached the node, but no
    /// majority, while another gateway has reached one.
    fn partings(&self, witness: &Witness, count: Count) -> Vec<Range<u64>> {
        let is_parted = |minority: &&Incident| {
            // A gateway that is losing all nodes misses them one by one.
            let is_settled = !minority.is_open() || minority.lasted_ms(witness.heard_at) >= SHORTEST_REFUTATION_MS;
            is_settled
                && minority.span().end > count.from
                && !self.nodes.iter().any(|node| minority.subject.contains(node))
        };
        let minorities = witness.minorities.iter().filter(is_parted);
        minorities.flat_map(|minority| self.with_majority().within(minority.span())).collect()
    }

    /// Returns when a witness has stood still, or has learned nothing of the node although another has reached it.
    fn blind_times(&self, witness: &Witness) -> Spans {
        let is_mistaken = |time: &Range<u64>| {
            let so_far = time.start..time.end.min(witness.heard_at);
            self.really_absent().gaps(so_far).total_ms() >= RELAPSE_HIDES_IN_MS
        };
        let outages = self.outages().into_iter().flat_map(|topic| witness.times_of(&topic));
        outages.chain(witness.knows_nothing_of(self.nodes)).filter(is_mistaken).chain(witness.stalls.iter()).collect()
    }

    fn outages(&self) -> [Topic; 2] {
        [Kind::Down, Kind::Unreachable].map(|kind| (kind, self.nodes.to_vec()))
    }

    fn really_absent(&self) -> &Spans {
        let unrefuted = |topic: &Topic| unrefuted_times(topic, self.witnesses);
        self.really_absent.get_or_init(|| self.outages().iter().flat_map(unrefuted).collect())
    }

    /// Returns when any gateway has reached a majority of the nodes. Two that lose it together do not find that at the same moment.
    fn with_majority(&self) -> &Spans {
        let of_witness = |witness: &Witness| {
            let runs: Spans = witness.runs.iter().map(|run| run.span.clone()).collect();
            runs.without(&witness.minorities.iter().map(Incident::span).map(widened).collect())
        };
        self.with_majority.get_or_init(|| self.witnesses.iter().flat_map(of_witness).collect())
    }
}

/// Returns the pauses in the sight of a witness that was last `heard_at` this time, in which it may have overlooked a relapse, and the
/// node's problems since, which it may therefore have counted short. A gateway on the node's machine pauses in each relapse.
///
/// A pause is left out if the witness has just had the time to count the relapses itself. Less says nothing, because a stall or a single
/// error of the node is no incident.
fn missed_by_pausing(sight: &Sight, heard_at: u64, count: Count) -> Vec<Range<u64>> {
    let pauses = sight.watched.gaps(count.from..heard_at.max(count.from));
    let pauses = Vec::from_iter(pauses.iter().filter(|pause| pause.end - pause.start >= SHORTEST_REFUTATION_MS));
    let Some(first) = pauses.first() else { return Vec::new() };

    let knows_better = |pause: &Range<u64>| {
        let from = pause.start.saturating_sub(RELAPSES_SHOW_WITHIN_MS);
        from >= count.from && sight.well.covers(from..pause.start)
    };
    let later_problems = sight.problems.iter().filter(|problem| problem.end > first.start);
    pauses.iter().filter(|pause| !knows_better(pause)).cloned().chain(later_problems).collect()
}
