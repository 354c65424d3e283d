//! Problems, and their course from the first finding to the end.

use std::collections::BTreeSet;
use std::mem::discriminant;

use failover::{Duration, FailureReason, Timestamp};

use crate::FailsAt;
use crate::policy::{ASK_CLOSELY, DISPUTED_FOR, MOST_NAMED_LINKS, STABLE_AFTER, holds};
use crate::relapses::Relapses;

/// Identifies a problem. The gravest sorts first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Key {
    Offline,
    Stopped,
    FailingBookings,
    /// The node is down or unreachable, which looks the same until its peers have spoken.
    Absent(usize),
    /// Members that are not in the list are down.
    UnlistedDown,
    CutOff(usize),
    FailingCalls(usize),
    Lagging(usize),
    Unstable(usize),
    Slow(usize),
    /// The lower position comes first.
    Link(usize, usize),
    Misconfigured(usize),
}

/// What a problem is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Subject {
    Cluster,
    Node(usize),
    Link(usize, usize),
}

impl Key {
    pub const fn subject(self) -> Subject {
        match self {
            Self::Offline | Self::Stopped | Self::FailingBookings | Self::UnlistedDown => Subject::Cluster,
            Self::Link(one, other) => Subject::Link(one, other),
            Self::Absent(node)
            | Self::CutOff(node)
            | Self::FailingCalls(node)
            | Self::Lagging(node)
            | Self::Unstable(node)
            | Self::Slow(node)
            | Self::Misconfigured(node) => Subject::Node(node),
        }
    }

    /// Returns the key in another list, in which each node has this `position`; `None` if that lacks one of its nodes.
    pub(crate) fn in_list(self, position: impl Fn(usize) -> Option<usize>) -> Option<Self> {
        Some(match self {
            Self::Offline | Self::Stopped | Self::FailingBookings => self,
            // These are faults of the list itself.
            Self::UnlistedDown | Self::Misconfigured(_) => return None,
            Self::Absent(node) => Self::Absent(position(node)?),
            Self::CutOff(node) => Self::CutOff(position(node)?),
            Self::FailingCalls(node) => Self::FailingCalls(position(node)?),
            Self::Lagging(node) => Self::Lagging(position(node)?),
            Self::Unstable(node) => Self::Unstable(position(node)?),
            Self::Slow(node) => Self::Slow(position(node)?),
            Self::Link(one, other) => {
                Self::Link(position(one)?.min(position(other)?), position(one)?.max(position(other)?))
            }
        })
    }

    pub const fn is_of_bookings(self) -> bool {
        matches!(self, Self::Stopped | Self::FailingBookings)
    }

    /// Returns the ends of the link that it is about.
    pub(crate) const fn link(self) -> Option<(usize, usize)> {
        if let Self::Link(one, other) = self { Some((one, other)) } else { None }
    }

    pub fn nodes(self) -> Vec<usize> {
        match self.subject() {
            Subject::Cluster => Vec::new(),
            Subject::Node(node) => vec![node],
            Subject::Link(one, other) => vec![one, other],
        }
    }
}

/// What is wrong, with its figure.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fault {
    /// The observer reaches nothing.
    Offline {
        has_network: bool,
    },
    /// No node can take a booking.
    Stopped,
    /// The nodes seem to work, but no booking succeeds. See [`crate::Failures`] for the fields.
    FailingBookings {
        attempts: u32,
        at: FailsAt,
    },
    Down(Option<FailureReason>),
    /// This many members that are not in the list are missed by their peers.
    UnlistedDown {
        count: usize,
    },
    /// Its peers reach the node, but the observer or its gateway does not.
    Unreachable {
        by_gateway: bool,
    },
    /// Its health checks are not let through, which says nothing about whether it runs. No peer misses it. Only a
    /// gateway finds this, because a page's check passes with any 4xx.
    Forbidden,
    /// Nobody can connect to the node, but its heartbeats go out. It goes on leading, so no other node is elected.
    UnreachableLeader,
    /// The node answers, but has no contact with the majority.
    CutOff,
    FailingCalls(Failing),
    Lagging {
        entries: u64,
    },
    /// One of its other problems has begun this often.
    Unstable {
        occurrences: u32,
    },
    Slow(Duration),
    /// One of two running nodes does not reach the other. The opposite direction may never be tested.
    LinkCut {
        /// The opposite direction is known to work.
        is_one_way: bool,
    },
    OtherCluster,
    /// The address leads to the node at this position.
    SameAs(usize),
}

/// Which of its requests a node fails.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Failing {
    /// The observer's own, although it passes health checks.
    Calls,
    /// A page's own, while a gateway makes the same requests and finds nothing wrong. So the way to the node is at fault.
    CallsFromHere,
    /// Only the attempts to book show the fault.
    Bookings,
    /// Only travellers' sign-ins show it.
    SignIns,
    /// It fails health checks, and serves the observer's other requests.
    Checks,
    /// It fails calls that a gateway makes or passes on, and serves the observer's own.
    CallsOfGateway,
}

impl Fault {
    /// Returns whether one sentence can name the nodes of both faults. A fault of a pair of nodes needs its own.
    pub fn is_alike(self, other: Self) -> bool {
        match self {
            Self::LinkCut { .. } | Self::SameAs(_) => false,
            Self::FailingCalls(_) => self == other,
            _ => discriminant(&self) == discriminant(&other),
        }
    }

    /// Returns whether a node that does not answer is taken to run.
    pub const fn is_unreachable(self) -> bool {
        matches!(self, Self::Unreachable { .. } | Self::Forbidden | Self::UnreachableLeader)
    }

    /// Returns the name in test hooks and exports.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Offline { .. } => "network",
            Self::Stopped => "stopped",
            Self::FailingBookings { .. } => "failing-bookings",
            Self::Down(_) => "down",
            Self::UnlistedDown { .. } => "unlisted-down",
            Self::Unreachable { .. } | Self::Forbidden | Self::UnreachableLeader => "unreachable",
            Self::CutOff => "cut-off",
            Self::FailingCalls(_) => "failing-calls",
            Self::Lagging { .. } => "lagging",
            Self::Unstable { .. } => "unstable",
            Self::Slow(_) => "slow",
            Self::LinkCut { .. } => "link-cut",
            Self::OtherCluster | Self::SameAs(_) => "misconfigured",
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Problem {
    pub key: Key,
    pub fault: Fault,
    /// The fault for the record. A change of its kind has to last: the peers of a restarted node reach it first.
    pub recorded_as: Fault,
    /// Since when it has been seen without a gap.
    pub since: Timestamp,
    /// Its beginning was seen. Otherwise it has lasted at least that long.
    pub is_exact: bool,
    /// It has lasted long enough for an incident and an alert.
    pub is_confirmed: bool,
    /// It has returned soon after its end.
    pub is_relapse: bool,
    /// Since when it has no longer been found. It ends if that holds.
    pub clearing_since: Option<Timestamp>,
}

/// Problems that one sentence can name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Group {
    pub problems: Vec<Problem>,
    pub nodes: Vec<usize>,
}

impl Group {
    /// Sorts problems into groups, in the order of their first ones.
    pub fn all(problems: &[Problem]) -> Vec<Self> {
        let is_cut = |problem: &Problem| matches!(problem.key, Key::Link(..));
        let are_many_cut = problems.iter().filter(|problem| is_cut(problem)).count() > MOST_NAMED_LINKS;
        let belong_together = |one: &Problem, other: &Problem| {
            one.fault.is_alike(other.fault) || (are_many_cut && is_cut(one) && is_cut(other))
        };

        let mut groups: Vec<Vec<Problem>> = Vec::new();
        for problem in problems {
            match groups.iter_mut().find(|group| belong_together(&group[0], problem)) {
                Some(group) => group.push(*problem),
                None => groups.push(vec![*problem]),
            }
        }
        groups.into_iter().map(Self::of).collect()
    }

    fn of(problems: Vec<Problem>) -> Self {
        let nodes: BTreeSet<usize> = failover::sort::collect(problems.iter().flat_map(|problem| problem.key.nodes()));
        Self { problems, nodes: nodes.into_iter().collect() }
    }
}

/// What the evidence says about a possible problem.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Finding {
    Absent,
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
pub(crate) enum Source {
    Own,
    /// Only the gateways. Each counts the relapses that it sees. To a page, their problem also seems to end and to return whenever
    /// one of them pauses, so the page counts none.
    Record,
}

/// The course of one possible problem: absent, pending, active, clearing.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Track {
    found: Option<Problem>,
    /// When it was first found. Hold times count from here.
    found_at: Timestamp,
    /// Since when its fault has been of the present kind.
    kind_since: Timestamp,
    is_active: bool,
    was_seen_absent: bool,
    /// An earlier run may have counted the present occurrence, because the problem has not been seen absent since.
    pub may_be_inherited: bool,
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
        self.relapses.review(now);
        if finding == Finding::Unknown {
            self.relapses.doubt(now);
        }

        let is_clearing = self.found.is_some_and(|problem| problem.clearing_since.is_some());
        match finding {
            Finding::Absent => self.clear(key, now),
            Finding::Unknown if is_clearing => self.clear(key, now),
            Finding::Unknown if self.is_active => {}
            Finding::Unknown => self.found = None,
            Finding::Present(fault) | Finding::Certain(fault) => {
                self.find(key, fault, now);
                let has_held = finding == Finding::Certain(fault) || now.since(self.found_at) >= hold;
                if has_held && !self.is_active {
                    self.activate(source, now);
                }
            }
        }
    }

    fn activate(&mut self, source: Source, now: Timestamp) {
        self.is_active = true;
        if (source == Source::Record || self.may_be_inherited) && self.relapses.occurrences() > 0 {
            self.relapses.doubt(now);
        } else {
            self.relapses.begin(self.found.map_or(now, |problem| problem.since), now);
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
        }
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

        // A node has the problem `Unstable` for the time in between, and a link has no other.
        let is_expected_again = self.relapses.recurs() && matches!(key, Key::Link(..));
        let hold = if is_expected_again { STABLE_AFTER } else { holds(key).end };
        let cleared = *problem.clearing_since.get_or_insert(now);
        if cleared == now {
            self.relapses.end(now);
        }
        if now.since(cleared) >= hold {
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
        self.end();
    }

    /// Forgets the problem, but not how often it has returned.
    fn end(&mut self) {
        *self = Self { relapses: self.relapses, ..Self::SEEN_ABSENT };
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
    }

    /// Forgets the time before a gap, except how often the problem has returned. An unconfirmed one may have been the observer's own.
    pub fn interrupt(&mut self, now: Timestamp) {
        let kept = self.found.filter(|problem| problem.is_confirmed);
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

    /// Returns whether it is going on, or the last occurrence that an earlier run has counted may be.
    pub fn may_go_on(&self) -> bool {
        self.is_active || (self.may_be_inherited && self.relapses.occurrences() > 0)
    }

    pub fn is_found(&self) -> bool {
        self.found.is_some()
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
        self.found.is_some_and(|problem| !problem.is_confirmed || problem.clearing_since.is_some())
    }
}
