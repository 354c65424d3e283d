//! The course of a problem from its first finding to its end.

use std::mem::discriminant;

use failover::{Duration, Timestamp};

use crate::policy::{ASK_CLOSELY, DISPUTED_FOR, holds};
use crate::relapses::Relapses;
use crate::{Fault, Key, Problem};

/// What the evidence says about a possible problem.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Finding {
    Absent,
    /// It cannot show, as with the lag of a node that is down. A problem ends, but has not been seen to: if it is found again
    /// before it is seen absent, that is no relapse.
    Hidden,
    /// The evidence says nothing, so a problem neither begins nor ends.
    Unknown,
    Present(Fault),
    /// It is so, and cannot be a passing state.
    Certain(Fault),
}

impl Finding {
    pub fn present_if(is_present: bool, fault: Fault) -> Self {
        if is_present { Self::Present(fault) } else { Self::Absent }
    }

    pub const fn certain_if(self, is_certain: bool) -> Self {
        match self {
            Self::Present(fault) if is_certain => Self::Certain(fault),
            finding => finding,
        }
    }
}

/// Who has made a finding.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Source {
    Own,
    /// Only the gateways. Each counts the relapses that it sees. To a page, their problem also seems to end and to return whenever
    /// one of them pauses, so the page counts none.
    Record,
}

/// The course of one possible problem: absent, pending, active, clearing.
#[derive(Clone, Copy, Debug, Default)]
pub struct Track {
    found: Option<Problem>,
    /// When it was first found. Hold times count from here.
    found_at: Timestamp,
    /// Since when its fault has been of the present kind.
    kind_since: Timestamp,
    is_active: bool,
    was_seen_absent: bool,
    /// It may have been going on when it was lost from sight, as at the end of an earlier run, and has not been seen absent since.
    may_be_inherited: bool,
    /// Its node has been down in this occurrence, and not only unreachable.
    has_been_down: bool,
    pub relapses: Relapses,
}

impl Track {
    pub const SEEN_ABSENT: Self = Self {
        found: None,
        found_at: Timestamp::ZERO,
        kind_since: Timestamp::ZERO,
        is_active: false,
        was_seen_absent: true,
        may_be_inherited: false,
        has_been_down: false,
        relapses: Relapses::NONE,
    };

    pub fn update(&mut self, key: Key, finding: Finding, now: Timestamp) {
        self.update_from(Source::Own, key, finding, now);
    }

    pub fn update_from(&mut self, source: Source, key: Key, finding: Finding, now: Timestamp) {
        self.follow(source, key, finding, holds(key).begin, now);
    }

    /// Takes a finding that rests on answers of this `age`. It has to hold until one that was asked for since has arrived,
    /// behind the one that was on its way.
    pub fn update_late(&mut self, key: Key, finding: Finding, age: Duration, now: Timestamp) {
        let hold = holds(key).begin.max((age + ASK_CLOSELY) * 2);
        self.follow(Source::Own, key, finding, hold, now);
    }

    fn follow(&mut self, source: Source, key: Key, finding: Finding, hold: Duration, now: Timestamp) {
        // Time earns no trust that was lost unless the problem is seen to be absent. But it parts one fault from the next.
        if finding == Finding::Unknown && (self.is_active || self.relapses.recurs()) {
            self.relapses.review_unseen(now);
        } else {
            self.relapses.review(now);
        }

        let is_clearing = self.found.is_some_and(|problem| problem.clearing_since.is_some());
        match finding {
            Finding::Absent => {
                self.may_be_inherited = false;
                self.clear(key, now);
            }
            Finding::Hidden => {
                self.lose_sight();
                self.clear(key, now);
            }
            Finding::Unknown if is_clearing => self.clear(key, now),
            Finding::Unknown if self.is_active => {}
            Finding::Unknown => self.found = None,
            Finding::Present(fault) | Finding::Certain(fault) => {
                if is_clearing {
                    self.relapses.prolong(now);
                }
                self.find(key, fault, now);
                let has_held = finding == Finding::Certain(fault) || now.since(self.found_at) >= hold;
                if has_held && !self.is_active {
                    self.activate(source, now);
                }
            }
        }
    }

    fn lose_sight(&mut self) {
        self.may_be_inherited |= self.problem().is_some_and(|problem| problem.clearing_since.is_none());
    }

    fn activate(&mut self, source: Source, now: Timestamp) {
        self.is_active = true;
        self.count(source, self.found.map_or(now, |problem| problem.since), now);
    }

    /// Counts an occurrence, unless it may be the last one still.
    fn count(&mut self, source: Source, since: Timestamp, now: Timestamp) {
        if (source == Source::Record || self.may_be_inherited) && self.relapses.occurrences() > 0 {
            self.relapses.prolong(now);
        } else {
            self.relapses.begin(since, now);
        }
    }

    /// Follows an occurrence that shows as another problem, which last began or ended `at` this time. It counts once, also if it
    /// then shows as this one.
    pub fn follow_disguised(&mut self, is_present: bool, at: Timestamp) {
        if self.is_active {
            return;
        }
        if is_present {
            self.count(Source::Own, at, at);
            self.inherit();
        } else {
            self.relapses.end(at);
        }
    }

    fn find(&mut self, key: Key, fault: Fault, now: Timestamp) {
        let is_other_kind = |known: Fault| discriminant(&known) != discriminant(&fault);
        if self.found.is_none() {
            self.found_at = now;
        }
        if self.found.is_none_or(|problem| is_other_kind(problem.fault)) {
            self.kind_since = now;
        }

        let problem = self.found.get_or_insert(Problem {
            key,
            fault,
            recorded_as: fault,
            since: now,
            is_exact: self.was_seen_absent,
            is_confirmed: false,
            is_relapse: self.relapses.occurrences() > 0,
            clearing_since: None,
        });
        problem.fault = fault;
        problem.clearing_since = None;

        if !problem.is_confirmed || !is_other_kind(problem.recorded_as) {
            problem.recorded_as = fault;
        } else if now.since(self.kind_since) >= DISPUTED_FOR {
            problem.recorded_as = fault;
            problem.since = self.kind_since;

            // A node may crash again and again while it is unreachable, without ever being seen well.
            if self.has_been_down && matches!(fault, Fault::Down(_)) {
                self.relapses.begin(self.kind_since, now);
            } else if matches!(key, Key::Absent(_)) {
                self.relapses.end(now);
            }
        }
        self.has_been_down |= problem.is_confirmed && matches!(problem.recorded_as, Fault::Down(_));
    }

    fn clear(&mut self, key: Key, now: Timestamp) {
        let Some(problem) = self.found.as_mut().filter(|_| self.is_active) else {
            self.end();
            return;
        };

        // One end of a repaired link is the first to test it again, which says nothing about the cut.
        if let Fault::LinkCut { is_one_way } = &mut problem.fault {
            *is_one_way = false;
        }

        let is_expected_again = self.relapses.recurs() && holds(key).bridges_relapses;
        let cleared = *problem.clearing_since.get_or_insert(now);
        if cleared == now {
            self.relapses.end(now);
        }
        if now.since(cleared) >= holds(key).end && !is_expected_again {
            self.end();
        }
    }

    /// Ends a problem that is no longer found, without waiting whether that holds.
    pub fn finish_clearing(&mut self) {
        if self.found.is_some_and(|problem| problem.clearing_since.is_some()) {
            self.end();
        }
    }

    /// Takes the problem for absent, because it is planned. If it outlasts that, it begins then.
    pub fn excuse(&mut self, now: Timestamp) {
        self.relapses.review(now);
        self.may_be_inherited = false;
        self.end();
    }

    /// Forgets the problem, but not how often it has returned, nor that it may go on unseen.
    fn end(&mut self) {
        *self = Self { relapses: self.relapses, may_be_inherited: self.may_be_inherited, ..Self::SEEN_ABSENT };
    }

    /// Moves the beginning of a new problem back to its first sign.
    pub fn backdate(&mut self, first_sign: Option<Timestamp>) {
        if let (Some(problem), Some(at)) = (self.found.as_mut().filter(|problem| !problem.is_confirmed), first_sign) {
            problem.since = problem.since.min(at);
        }
    }

    /// Takes the beginning of a problem that was found just `now` for unseen.
    pub fn doubt_beginning(&mut self, now: Timestamp) {
        if let Some(problem) = self.found.as_mut().filter(|_| self.found_at == now) {
            problem.is_exact = false;
        }
    }

    /// Moves the beginning of a problem to this moment.
    pub fn postpone(&mut self, now: Timestamp) {
        if let Some(problem) = &mut self.found {
            problem.since = now;
        }
    }

    /// Confirms an active problem that has this age.
    pub fn confirm(&mut self, age: Duration, now: Timestamp) {
        let Some(problem) = &mut self.found else { return };
        if !self.is_active || problem.clearing_since.is_some() {
            return;
        }

        // The peers of a node that returns reach it first, also when the observer has never seen it down. And those of one whose
        // checks are forbidden may be about to miss it.
        let may_be_returning = matches!(problem.fault, Fault::Unreachable { .. } | Fault::Forbidden)
            && now.since(self.kind_since) < DISPUTED_FOR;
        problem.is_confirmed |= now.since(self.found_at) >= age && !may_be_returning;
        if problem.is_confirmed {
            self.relapses.confirm();
        }
    }

    /// Forgets the time before a gap, except how often the problem has returned. An unconfirmed one may have been the observer's own.
    pub fn interrupt(&mut self, now: Timestamp) {
        let kept = self.found.filter(|problem| problem.is_confirmed);
        if kept.is_some() {
            self.lose_sight();
        }
        let found = kept.map(|problem| Problem { since: now, is_exact: false, ..problem });
        *self =
            Self { found, found_at: now, kind_since: now, is_active: found.is_some(), was_seen_absent: false, ..*self };
    }

    pub fn problem(&self) -> Option<Problem> {
        let mut problem = self.found.filter(|_| self.is_active)?;
        // The peers of a node that returns reach it a moment before the observer does, which is no fault of the network.
        if matches!(problem.recorded_as, Fault::Down(_)) {
            problem.fault = problem.recorded_as;
        }
        // One that was unreachable has not been down for all that time.
        if problem.fault.as_str() != problem.recorded_as.as_str() {
            problem.since = self.kind_since;
        }
        Some(problem)
    }

    /// Returns the fault that the record has.
    pub fn recorded(&self) -> Option<Fault> {
        self.problem().filter(|problem| problem.is_confirmed).map(|problem| problem.recorded_as)
    }

    /// Returns whether the record has it, or may have had it when an earlier run ended.
    pub fn may_be_recorded(&self) -> bool {
        self.recorded().is_some() || self.may_be_inherited
    }

    /// Allows for the problem to have been going on while it could not be seen. If it is found before it is seen absent, it is no relapse.
    pub const fn inherit(&mut self) {
        self.may_be_inherited = true;
    }

    /// Takes up a confirmed problem that this track has not followed, and that was last there `at` this time.
    pub fn begin_clearing(&mut self, key: Key, fault: Fault, at: Timestamp) {
        self.find(key, fault, at);
        self.found = self.found.map(|problem| Problem { is_confirmed: true, clearing_since: Some(at), ..problem });
        self.is_active = true;
    }

    /// Returns whether it is going on, or the last occurrence that an earlier run has counted may be.
    pub fn may_go_on(&self) -> bool {
        self.is_active || (self.may_be_inherited && self.relapses.occurrences() > 0)
    }

    /// Returns whether it has been out of sight, and not been seen absent since.
    pub const fn may_be_inherited(&self) -> bool {
        self.may_be_inherited
    }

    /// Returns whether it is not active only because it has been out of sight.
    pub const fn may_go_on_unseen(&self) -> bool {
        self.may_be_inherited && !self.is_active
    }

    /// Returns whether it is a problem that has begun too recently to count as a lasting one.
    pub fn is_new_problem(&self) -> bool {
        self.is_active && self.relapses.occurrences() > 0
    }

    pub fn is_found(&self) -> bool {
        self.found.is_some()
    }

    pub fn is_unconfirmed(&self) -> bool {
        self.found.is_some_and(|problem| !problem.is_confirmed)
    }

    /// Returns whether it is found, or has ended so recently that it may return.
    pub fn is_recent(&self) -> bool {
        self.is_found() || self.relapses.occurrences() > 0
    }

    /// Returns whether the problem is neither active nor known to be absent.
    pub fn is_undecided(&self) -> bool {
        !self.is_active && (self.found.is_some() || !self.was_seen_absent)
    }

    /// Returns whether a hold time is running.
    pub fn is_changing(&self) -> bool {
        self.is_unconfirmed() || self.found.is_some_and(|problem| problem.clearing_since.is_some())
    }
}
