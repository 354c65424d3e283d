//! The requests that precede a booking. A traveller who cannot sign in or load the seats makes no attempt to book that could fail.

use std::collections::BTreeMap;
use std::ops::{Index, IndexMut, RangeInclusive};

use failover::Timestamp;
use serde::{Deserialize, Serialize};

use crate::policy::{FAILING_ATTEMPTS, FAILING_FOR, SERVED_IN_A_ROW, STABLE_AFTER, TELLING_ATTEMPTS};
use crate::{Attempt, Outcome};

/// What a traveller has to load in order to book, in this order. A node may serve the one and fail the other.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Read {
    Departures,
    Seats,
}

impl Read {
    pub const ALL: [Self; 2] = [Self::Departures, Self::Seats];

    /// Returns the name in records.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Departures => "departures",
            Self::Seats => "seats",
        }
    }
}

/// What a traveller does before booking. None of it changes anything, so a sign-in counts as a read too.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Step {
    /// Those who have signed in stay so, and can book however long it fails. So it is held only against nodes.
    SignIn,
    Load(Read),
}

/// A value for each kind of [`Read`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ByRead<T> {
    departures: T,
    seats: T,
}

impl<T> ByRead<T> {
    pub fn from_fn(mut value: impl FnMut(Read) -> T) -> Self {
        Self { departures: value(Read::Departures), seats: value(Read::Seats) }
    }
}

impl<T> Index<Read> for ByRead<T> {
    type Output = T;

    fn index(&self, read: Read) -> &T {
        match read {
            Read::Departures => &self.departures,
            Read::Seats => &self.seats,
        }
    }
}

impl<T> IndexMut<Read> for ByRead<T> {
    fn index_mut(&mut self, read: Read) -> &mut T {
        match read {
            Read::Departures => &mut self.departures,
            Read::Seats => &mut self.seats,
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReadOutcome {
    Served,
    /// It has taken longer than a gateway waits for one that its client has left.
    ServedLate,
    Failed,
    Unanswered,
    /// It was turned away, as by a limiter or with 503. One client can bring that about, so it is held against no node.
    Refused,
    /// Its client has left before its time was up, as a load balancer with a short timeout does, or a page that another node has
    /// served. That is held against no node, but its traveller has nothing of it, even if it `was_served` afterwards.
    Abandoned {
        was_served: bool,
    },
}

impl ReadOutcome {
    /// Returns whether its traveller has gone without.
    pub const fn is_failure(self) -> bool {
        !matches!(self, Self::Served | Self::ServedLate)
    }
}

/// A read that has ended at a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ReadAttempt {
    pub kind: Step,
    /// Identifies who wants which list or which account, or only who if a list was abandoned or refused. It
    /// stays the same when a traveller tries again.
    pub order: u64,
    pub began: Timestamp,
    pub outcome: ReadOutcome,
    /// It asks only what has changed. Its traveller has the list already, and can book without it.
    pub is_refresh: bool,
}

impl ReadAttempt {
    /// Returns it as a streak counts it. Behind a proxy, travellers who have not signed in cannot be told apart.
    pub(crate) fn as_failed_attempt(self) -> Attempt {
        let outcome = if self.outcome == ReadOutcome::Unanswered { Outcome::Unanswered } else { Outcome::Failed };
        Attempt { booking: None, caller: None, order: self.order, began: self.began, outcome }
    }
}

/// How many more reads of each kind a node has lately failed than served.
#[derive(Debug, Default)]
pub struct FailedReads(BTreeMap<(usize, Step), Excess>);

#[derive(Debug, Default)]
struct Excess {
    count: u32,
    unanswered: u32,
    /// How many it has served since the last of them.
    served: u32,
    first: Timestamp,
    last: Timestamp,
    /// The order of all of them, while they may be one traveller's mistake.
    sole_order: Option<u64>,
    /// They were a problem while the node served the gateway's own calls.
    is_of_travellers_alone: bool,
}

impl FailedReads {
    pub fn fail(&mut self, node: usize, read: ReadAttempt, now: Timestamp) {
        // A backend may answer a wrong password with an error, or late on purpose.
        let sole_order = (read.kind == Step::SignIn).then_some(read.order);
        let new = Excess { first: now, last: now, sole_order, ..Excess::default() };
        let failures = self.0.entry((node, read.kind)).or_insert(new);
        failures.sole_order.take_if(|order| *order != read.order);
        failures.count = failures.count.saturating_add(1);
        failures.unanswered = failures.unanswered.saturating_add(u32::from(read.outcome == ReadOutcome::Unanswered));
        failures.served = 0;
        failures.last = now;
    }

    /// Continues the failures of an earlier run, of which the `last` has ended at this time.
    pub fn resume(&mut self, node: usize, step: Step, last: Timestamp) {
        let first = last.saturating_sub(FAILING_FOR);
        let failures =
            Excess { count: FAILING_ATTEMPTS, first, last, is_of_travellers_alone: true, ..Excess::default() };
        self.0.insert((node, step), failures);
    }

    /// A node that fails most reads serves one now and then, so each makes up for only one failure. Once the failures are a
    /// problem, trust has to be earned back.
    pub fn serve(&mut self, node: usize, step: Step) {
        let Some(failures) = self.0.get_mut(&(node, step)) else { return };
        failures.served += 1;
        if !failures.is_long() {
            failures.count -= 1;
            failures.unanswered = failures.unanswered.saturating_sub(1);
        }

        if failures.count == 0 || failures.served >= SERVED_IN_A_ROW {
            self.0.remove(&(node, step));
        }
    }

    /// The other nodes may be no slower than this one, and only have been left sooner. What is a problem already stays one.
    pub fn serve_late(&mut self, node: usize, step: Step) {
        self.serve(node, step);
        self.0
            .retain(|(_, kind), failures| *kind != step || failures.unanswered < failures.count || failures.is_long());
    }

    /// Forgets the failures of each node that `begins_anew` after the first of them, and old ones, because pages may not return to a node
    /// that has failed.
    pub fn forget(&mut self, begins_anew: impl Fn(usize, Timestamp) -> bool, now: Timestamp) {
        self.0.retain(|(node, _), failures| {
            !begins_anew(*node, failures.first) && now.since(failures.last) < STABLE_AFTER
        });
    }

    /// Forgets the failures of each node that `fails` the gateway's own calls too, which show sooner than travellers do that it has
    /// recovered. They say nothing about a problem that it has had while it `serves` them.
    pub fn follow_own_calls(&mut self, serves: impl Fn(usize) -> bool, fails: impl Fn(usize) -> bool) {
        self.0.retain(|(node, _), failures| {
            failures.is_of_travellers_alone |= failures.is_long() && serves(*node);
            failures.is_of_travellers_alone || !fails(*node)
        });
    }

    /// Forgets the failures that another problem may explain, unless they were a problem before it.
    pub fn excuse(&mut self, is_explained: impl Fn(usize) -> bool) {
        self.0.retain(|(node, _), failures| failures.is_long() || !is_explained(*node));
    }

    /// Returns each node and step at which enough of them have failed for a problem, with the time from the first to the last.
    pub fn problems(&self) -> impl Iterator<Item = (usize, Step, RangeInclusive<Timestamp>)> {
        let long = self.0.iter().filter(|(_, failures)| failures.is_long());
        long.map(|(&(node, step), failures)| (node, step, failures.first..=failures.last))
    }

    /// Returns the nodes that have such a problem at a step that `counts`.
    pub fn nodes(&self, counts: impl Fn(Step) -> bool) -> impl Iterator<Item = usize> {
        self.problems().filter(move |(_, step, _)| counts(*step)).map(|(node, ..)| node)
    }
}

impl Excess {
    fn is_long(&self) -> bool {
        let are_enough = self.count >= FAILING_ATTEMPTS || self.unanswered >= TELLING_ATTEMPTS;
        are_enough && self.sole_order.is_none() && self.last.since(self.first) >= FAILING_FOR
    }
}
