//! The problems that a cluster can have. [`crate::track`] follows each from its first finding to its end.

use std::collections::BTreeSet;
use std::mem::discriminant;

use failover::{Duration, FailureReason, Timestamp};

use crate::FailsAt;
use crate::policy::MOST_NAMED_LINKS;

/// Two nodes, the lower position first.
pub type Link = (usize, usize);

pub fn link_between(one: usize, other: usize) -> Link {
    (one.min(other), one.max(other))
}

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
    /// Returns the key of the link between two nodes, given in any order.
    pub fn between(one: usize, other: usize) -> Self {
        let (lower, higher) = link_between(one, other);
        Self::Link(lower, higher)
    }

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
            Self::Link(one, other) => Self::between(position(one)?, position(other)?),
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
