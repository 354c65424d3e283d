//! Travellers who get the departures or the seats from no node. They cannot book either, although no attempt of theirs fails.

use std::collections::{BTreeMap, BTreeSet};

use failover::Timestamp;

use super::outcomes::{Errand, Outcomes};
use crate::policy::{READS_FAIL_FOR, STABLE_AFTER};
use crate::streak::Streak;
use crate::{Attempts, ByRead, FailsAt, Failures, Read, ReadAttempt, ReadOutcome};

#[derive(Debug, Default)]
pub struct Shutout {
    kinds: ByRead<OfKind>,
    /// The nodes that travellers depend on; `None` during a stop.
    to_try: Option<BTreeSet<usize>>,
}

#[derive(Debug, Default)]
struct OfKind {
    /// When one was last served, through any gateway.
    served_at: Option<Timestamp>,
    /// One has ever been, so the backend has the route.
    has_route: bool,
    /// Those to try that have failed one here since, each with the last time.
    failing: BTreeMap<usize, Timestamp>,
    /// Those that have failed one since at any gateway, which a page may use for only some of the nodes.
    failing_anywhere: BTreeSet<usize>,
    /// Those that have failed since no node was left to try.
    streak: Streak,
    /// Those that have failed in a row during the present stop. Only the record needs them.
    in_stop: Streak,
    /// How many have failed that the record has yet to take.
    failed: u32,
}

impl Shutout {
    /// Continues the problem of an earlier run that ended `at` this time.
    pub fn resume(&mut self, read: Read, nodes: usize, at: Timestamp) {
        self.kinds[read].failing = (0..nodes).map(|node| (node, at)).collect();
        self.kinds[read].streak = Streak::resumed(at.saturating_sub(READS_FAIL_FOR), at);
    }

    /// Counts on from `before` a change of the list, in which each node has got another `position` or none.
    pub fn count_on(&mut self, mut before: Self, position: impl Fn(usize) -> Option<usize>) {
        for read in Read::ALL {
            let (kind, earlier) = (&mut self.kinds[read], std::mem::take(&mut before.kinds[read]));
            kind.has_route = earlier.has_route;
            if !kind.is_problem() {
                let moved = earlier.failing.into_iter().filter_map(|(node, at)| Some((position(node)?, at)));
                (kind.failing, kind.streak) = (moved.collect(), earlier.streak);
            }
        }
    }

    /// Takes which nodes there are `to_try` now; `None` during a stop.
    pub fn follow(&mut self, to_try: Option<BTreeSet<usize>>, now: Timestamp) {
        for read in Read::ALL {
            let kind = &mut self.kinds[read];
            kind.failing.retain(|_, at| now.since(*at) < STABLE_AFTER);
            if !kind.turns_all_away(to_try.as_ref()) {
                kind.streak = Streak::default();
            }
            if to_try.is_some() {
                kind.in_stop = Streak::default();
            }

            kind.streak.review(0, now);
            kind.in_stop.review(0, now);
        }
        self.to_try = to_try;
    }

    /// Takes a read of some `list` that has failed. The error of a node that is not `telling` may only say that it lacks the route.
    pub fn fail(&mut self, node: usize, list: Read, read: ReadAttempt, is_telling: bool, now: Timestamp) {
        let kind = &mut self.kinds[list];
        // One that hangs ends long after another node has served its traveller.
        if kind.served_at > Some(read.began) {
            return;
        }

        kind.failed = kind.failed.saturating_add(1);
        let attempt = read.as_failed_attempt();
        let Some(to_try) = &self.to_try else { return kind.in_stop.fail(attempt, now) };

        if to_try.contains(&node) {
            kind.failing.insert(node, now);
        }
        if kind.turns_all_away(Some(to_try)) && (is_telling || kind.has_route || read.outcome != ReadOutcome::Failed) {
            kind.streak.fail(attempt, now);
        }
    }

    /// Records that a booking has succeeded at this time.
    pub fn hear_of_success(&mut self, at: Timestamp) {
        for read in Read::ALL {
            self.kinds[read].end_streaks(at);
        }
    }

    /// Takes what the gateways that can be heard have seen.
    pub fn hear(&mut self, outcomes: &Outcomes) {
        for read in Read::ALL {
            if let Some(at) = outcomes.served_at(Errand::load(read)) {
                self.serve(read, at);
            }
        }

        for read in Read::ALL {
            let kind = &mut self.kinds[read];
            let oldest = kind.failing.values().max().map(|at| at.saturating_sub(STABLE_AFTER)).max(kind.served_at);
            let failures = outcomes.failures(Errand::load(read)).filter(|(_, all)| Some(*all.end()) > oldest);
            kind.failing_anywhere = failures.map(|(node, _)| node).collect();
        }
    }

    /// Records that a read was served through any gateway. Whoever gets the seats needs no departures.
    pub fn serve(&mut self, read: Read, at: Timestamp) {
        self.kinds[read].has_route = true;
        for passed in Read::ALL.into_iter().filter(|passed| *passed <= read) {
            let kind = &mut self.kinds[passed];
            kind.served_at = kind.served_at.max(Some(at));
            kind.failing.retain(|_, failed_at| *failed_at > at);
            kind.end_streaks(at);
        }
    }

    /// Returns what has become of the reads since the last call.
    pub fn take_attempts(&mut self) -> ByRead<Attempts> {
        ByRead::from_fn(|read| {
            let kind = &mut self.kinds[read];
            // Many fail at once in the moment before their pages go around this gateway.
            let failed_in_a_row = if kind.in_stop.is_long() { kind.in_stop.weight() } else { 0 };
            Attempts { failed: std::mem::take(&mut kind.failed), succeeded_at: kind.served_at, failed_in_a_row }
        })
    }

    /// Returns the steps at which every node turns travellers away, and when that last happened at each.
    pub fn failing(&self) -> impl Iterator<Item = (FailsAt, Timestamp)> {
        Read::ALL.into_iter().filter_map(|read| Some((FailsAt::Read(read), self.kinds[read].streak.last()?)))
    }

    /// Returns the problem, if there is one.
    pub fn failures(&self, succeeded_at: Option<Timestamp>) -> Option<Failures> {
        let read = Read::ALL.into_iter().find(|read| self.kinds[*read].is_problem())?;
        let since = self.kinds[read].streak.failures(succeeded_at)?.since;
        Some(Failures { since, attempts: 0, at: FailsAt::Read(read) })
    }
}

impl OfKind {
    fn is_problem(&self) -> bool {
        self.streak.is_long() && self.streak.lasted() >= READS_FAIL_FOR
    }

    /// Returns whether no node is left to try. Once that is a problem, a further node has to serve before it counts.
    fn turns_all_away(&self, to_try: Option<&BTreeSet<usize>>) -> bool {
        let has_failed = |node| self.failing.contains_key(node) || self.failing_anywhere.contains(node);
        !self.failing.is_empty() && (self.is_problem() || to_try.is_some_and(|to_try| to_try.iter().all(has_failed)))
    }

    fn end_streaks(&mut self, at: Timestamp) {
        self.streak.succeed(at);
        self.in_stop.succeed(at);
    }
}
