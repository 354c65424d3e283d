//! The condition of the cluster.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use failover::{FailureReason, Maintenance, Timestamp};

use crate::evidence::Process;
use crate::observation::is_silence;
use crate::policy::TRAILING_ENTRIES;
use crate::problem::link_between;
use crate::{
    Advice, Elsewhere, Fault, Key, Member, Needs, Network, Pace, Problem, ReliedOn, Sight, Subject, TwoLeaders,
    UnservedVisitors,
};

pub const fn majority(size: usize) -> usize {
    size / 2 + 1
}

/// Whether a seat can be booked.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Bookings {
    /// A leader has a majority that keeps up, and a node that can be reached serves calls.
    Yes,
    No,
    #[default]
    Unknown,
}

impl Bookings {
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Yes => "yes",
            Self::No => "no",
            Self::Unknown => "unknown",
        }
    }
}

/// How a node answers the observer.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Contact {
    #[default]
    Unchecked,
    Lost,
    /// It has just failed to answer.
    Doubtful,
    /// It answers some requests, or late.
    Irregular,
    /// It answers again, and is observed for a while.
    Returning,
    Steady,
}

impl Contact {
    pub const fn answers(self) -> bool {
        matches!(self, Self::Irregular | Self::Returning | Self::Steady)
    }

    /// Returns whether it answers every request in time. The failover may go on observing such a node for ten minutes.
    pub(crate) const fn answers_well(self) -> bool {
        matches!(self, Self::Returning | Self::Steady)
    }
}

/// The node that leads the cluster, or the last one that did.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Leader {
    pub node: usize,
    pub term: Option<u64>,
    pub leads: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct NodeStatus {
    pub contact: Contact,
    /// The gravest first. A node in maintenance has none but a mistake in the list, or that it still leads although
    /// no booking gets to it.
    pub problems: Vec<Problem>,
    /// The others of a node in maintenance. They are displayed, but cause no incident or alert.
    pub excused: Vec<Problem>,
    pub maintenance: Option<Maintenance>,
    /// Since when the observer has known it to be out of service. The cluster dates that by its own clock, which may be wrong.
    pub seen_out_since: Option<Timestamp>,
    /// It receives the log, but does not vote yet.
    pub is_learner: bool,
    /// Bookings have stopped, and it has no majority.
    pub lacks_majority: bool,
    /// How many committed entries it had not applied when it was last checked.
    pub lag: Option<u64>,
    /// A limiter, a firewall or a cache has answered its last health check, so the time of that is not the node's.
    pub is_check_intercepted: bool,
    /// Since when it gives no report, although it tells its majority.
    pub unreported_since: Option<Timestamp>,
    /// Whether another gateway reaches it, if the observer does not.
    pub elsewhere: Elsewhere,
    /// It is blamed for bookings that have failed through the observer itself.
    pub is_blamed_here: bool,
    /// See [`crate::Experience::suspected`].
    pub is_suspected: bool,
    /// See [`crate::Experience::failing_times`].
    pub failing_time: Option<RangeInclusive<Timestamp>>,
    /// One of its problems has returned within the last minute. It need not be unstable yet.
    pub has_relapsed: bool,
    /// Only a health check can bring what the monitor has to know about it.
    pub needs_check: bool,
    /// The others miss it on the word of this one peer, so the link between the two may be at fault instead.
    pub sole_tester: Option<usize>,
    /// Why its last health check has failed, or why it is lost.
    pub(crate) failure: Option<FailureReason>,
    pub(crate) process: Process,
    /// It has passed its last check, and served the last request for its report.
    pub(crate) serves_observer: bool,
    /// It is known which member it is, and whether its peers reach that.
    pub is_named_by_peers: bool,
    /// Its peers do not reach it either.
    pub(crate) is_surely_missed: bool,
    /// Whether it follows a leader that has a majority; `None` if it does not say.
    pub(crate) is_in_quorum: Option<bool>,
    /// Others still follow it, so a restart would cost them their leader.
    pub(crate) is_followed: bool,
    /// It is cut off, and its links have failed since then or are not known to work.
    pub(crate) is_parted: bool,
    /// It says whether it has a majority.
    pub(crate) reports_quorum: bool,
    /// See [`crate::Recorded::unusable_somewhere`].
    pub(crate) is_unusable_somewhere: bool,
    /// Whether it passes bookings on to the leader; `None` if it does not say.
    pub(crate) forwards_writes: Option<bool>,
    pub(crate) is_member: bool,
    /// It answers the observer or its peers.
    pub(crate) runs: bool,
    /// It runs and is not cut off, so the present majority may rest on it.
    pub(crate) votes: bool,
    /// A majority can count on it, now and after a further failure.
    pub(crate) is_dependable: bool,
    /// Its problems that may exist without being active.
    pub(crate) undecided: Vec<Key>,
}

impl NodeStatus {
    /// Returns whether it lacks too many entries to be asked to lead.
    pub fn is_behind(&self) -> bool {
        self.lag > Some(TRAILING_ENTRIES)
    }

    /// Returns whether it is slow, in maintenance or not.
    pub fn is_slow(&self) -> bool {
        self.problems.iter().chain(&self.excused).any(|problem| matches!(problem.key, Key::Slow(_)))
    }

    /// Returns whether it belongs to this cluster, and answers the observer.
    pub(crate) fn answers(&self) -> bool {
        self.is_member && self.contact.answers()
    }

    /// Returns whether it answers neither the observer nor its peers.
    pub fn is_gone(&self) -> bool {
        self.contact == Contact::Lost && !self.runs
    }

    /// Returns whether its last check has failed, and it has not been found to run nevertheless.
    pub fn is_missed(&self) -> bool {
        let shows_that_it_runs =
            |problem: &Problem| problem.fault.is_unreachable() || matches!(problem.key, Key::FailingCalls(_));
        self.failure.is_some() && !self.problems.iter().chain(&self.excused).any(shows_that_it_runs)
    }

    /// Returns whether the node neither answers nor refuses, as if it were frozen.
    pub fn is_silent(&self) -> bool {
        is_silence(self.failure)
    }

    pub fn is_out_of_service(&self) -> bool {
        self.maintenance == Some(Maintenance::OutOfService)
    }

    /// Returns whether it is suspected of failing bookings, and there is nothing else to say of it.
    pub fn is_only_suspected(&self) -> bool {
        self.is_suspected && self.contact.answers_well() && self.problems.is_empty() && self.maintenance.is_none()
    }

    pub fn is_healthy(&self) -> bool {
        self.works() && self.contact == Contact::Steady
    }

    /// Returns whether it is healthy, or will be once it has been observed for a while.
    fn works(&self) -> bool {
        let is_about_address = |problem: &Problem| matches!(problem.key, Key::Misconfigured(_));
        let has_no_problem = self.problems.iter().all(is_about_address) && self.excused.is_empty();
        self.votes && self.contact.answers_well() && !self.is_suspected && has_no_problem
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Status {
    pub nodes: Vec<NodeStatus>,
    /// Those of the cluster, of its nodes and of the links between them, the gravest first.
    pub problems: Vec<Problem>,
    /// What to do about them, in the order in which to do it.
    pub advice: Vec<Advice>,
    pub bookings: Bookings,
    /// The checks show no reason against a booking at this moment. No hold time applies, and no client can change it.
    pub can_serve: bool,
    /// Bookings keep stopping or failing, so nothing can be spared in between.
    pub stops_recur: bool,
    /// What a gateway records of its travellers.
    pub needs: Needs,
    /// What follows from these for the nodes that run, whatever the majority.
    pub relied_on: ReliedOn,
    /// The groups of nodes of which one has to remain, so that bookings get to this leader or the next.
    pub(crate) ways_to_leader: ReliedOn,
    /// See [`crate::Recorded::was_last_stop_at_gateway`].
    pub(crate) was_last_stop_at_gateway: bool,
    /// See [`crate::Observation::NamesDisputed`].
    pub(crate) are_names_disputed: bool,
    /// See [`crate::stop::Judgement::is_lost_leader_in_use`].
    pub(crate) is_lost_leader_in_use: bool,
    /// The gateways have a stop on record.
    pub(crate) is_stop_recorded: bool,
    /// A stop has ended, and no booking has shown that yet.
    pub(crate) awaits_booking: bool,
    pub unserved: UnservedVisitors,
    /// A booking has succeeded since the observer last was blind.
    pub(crate) has_booked: bool,
    /// One has succeeded since bookings last began to fail.
    pub(crate) has_booked_since_failures: bool,
    /// A node has just been lost, and the leader may have yet to notice that bookings have stopped with it.
    pub(crate) is_settling: bool,
    /// Bookings have stopped, but a majority has just returned and has not had the time to elect a leader.
    pub awaits_election: bool,
    /// The nodes say whether they have a majority. Otherwise it is only known that they answer.
    pub reports_quorum: bool,
    /// Another cluster answers at most of the addresses, and this one has no majority.
    pub is_outsider: bool,
    /// All that answers is something else than the nodes, such as a limiter.
    pub is_intercepted: bool,
    /// No node answers a page, and yet the gateways go on seeing bookings succeed.
    pub is_way_at_fault: bool,
    /// A member that the list lacks leads, no listed node forwards bookings, and none is seen to succeed.
    pub is_leader_out_of_reach: bool,
    pub leader: Option<Leader>,
    pub two_leaders: Option<TwoLeaders>,
    /// Who reaches whom. No hold time applies, so a cut is there before it is a problem.
    pub network: Network,
    pub sight: Sight,
    pub pace: Pace,
    /// The number of listed nodes. Several addresses of one count once, unless they may be those of dead members.
    pub total: usize,
    /// The members that the nodes name and the list lacks, as far as they can be told from the listed ones.
    pub unlisted_members: Vec<Member>,
    /// The ids that may be theirs, by the last reports; `None` while a new observer waits for one.
    pub unlisted_ids: Option<Vec<String>>,
    /// The number of nodes of the cluster.
    pub size: usize,
    /// How many of them run without being listed.
    pub unlisted: usize,
    /// The links that fail their tests now, including those of nodes that are cut off.
    pub(crate) failing_links: BTreeSet<(usize, usize)>,
    /// The links that a majority cannot count on, even if they are no problem yet: they fail their tests, or were cut a moment ago
    /// and have not passed one since. So are those that the gateways have as cut, which may keep failing.
    pub(crate) doubtful_links: BTreeSet<(usize, usize)>,
    /// The problems of the cluster and of links that may exist without being active.
    pub(crate) undecided: Vec<Key>,
    /// The observer has had the time to find all that there is since it last was blind.
    pub is_complete: bool,
}

impl Status {
    pub fn problem(&self, key: Key) -> Option<&Problem> {
        self.problems.binary_search_by_key(&key, |problem| problem.key).ok().map(|place| &self.problems[place])
    }

    /// Returns whether the observer sees a problem now. The status keeps those from before it was blind.
    pub fn is_observed(&self, problem: &Problem) -> bool {
        match problem.key {
            Key::Offline => true,
            _ if self.sight != Sight::Clear => false,
            Key::Stopped => self.is_checked(),
            key => key.nodes().iter().all(|node| self.nodes[*node].contact != Contact::Unchecked),
        }
    }

    /// Returns whether a problem is known not to exist.
    pub fn rules_out(&self, key: Key) -> bool {
        let is_plain_to_see = match key {
            Key::Offline | Key::Stopped | Key::Absent(_) | Key::CutOff(_) => true,
            Key::FailingBookings => self.has_booked,
            _ => false,
        };
        let has_looked = self.sight == Sight::Clear && !self.nodes.is_empty() && (is_plain_to_see || self.is_complete);
        let is_undecided = match key.subject() {
            Subject::Node(node) => self.nodes.get(node).is_none_or(|node| node.undecided.contains(&key)),
            // What answers in place of the nodes does not show that they are back.
            Subject::Cluster if key == Key::Stopped && self.is_intercepted => self.bookings != Bookings::Yes,
            Subject::Cluster => self.undecided.contains(&key),
            // A cut may last behind the graver problem of one of its ends.
            Subject::Link(one, other) => {
                let runs = |node: usize| self.nodes.get(node).is_some_and(|node| node.runs);
                self.undecided.contains(&key)
                    || self.failing_links.contains(&(one, other))
                    || !runs(one)
                    || !runs(other)
            }
        };
        has_looked && self.problem(key).is_none() && !is_undecided
    }

    /// Returns the running peers that a node which is cut off has no link to.
    pub fn cut_off_from(&self, node: usize) -> Vec<usize> {
        if self.problem(Key::CutOff(node)).is_none() {
            return Vec::new();
        }

        let is_cut =
            |(one, other)| self.failing_links.contains(&(one, other)) || self.problem(Key::Link(one, other)).is_some();
        (0..self.nodes.len()).filter(|peer| is_cut(link_between(node, *peer))).collect()
    }

    /// Returns the node that leads now.
    pub fn leading(&self) -> Option<usize> {
        self.leader.filter(|leader| leader.leads).map(|leader| leader.node)
    }

    /// Returns the link over which a node passes bookings on, with the lower position first.
    pub(crate) fn link_to_leader(&self, node: usize) -> Option<(usize, usize)> {
        self.leading().map(|leader| link_between(node, leader))
    }

    /// Returns whether bookings have stopped because the nodes that reach each other are no majority.
    pub fn is_quorum_lost(&self) -> bool {
        self.is_stopped() && (self.short_of_majority() > 0 || self.nodes.iter().any(|node| node.lacks_majority))
    }

    /// Returns whether no node can take a booking.
    pub fn is_stopped(&self) -> bool {
        self.bookings == Bookings::No && self.problem(Key::Stopped).is_some()
    }

    /// Returns whether bookings cannot be confirmed although the nodes report their majority, or because travellers go unserved.
    pub fn are_bookings_in_doubt(&self) -> bool {
        self.bookings == Bookings::Unknown && (self.reports_quorum || self.unserved.is_any())
    }

    /// Returns whether every node has been checked.
    pub fn is_checked(&self) -> bool {
        !self.nodes.is_empty() && self.nodes.iter().all(|node| node.contact != Contact::Unchecked)
    }

    pub fn healthy(&self) -> usize {
        self.nodes.iter().filter(|node| node.is_healthy()).count().saturating_sub(self.counted_twice())
    }

    /// Returns how many nodes are healthy or coming back. A majority can count on both.
    pub fn working(&self) -> usize {
        self.nodes.iter().filter(|node| node.works()).count().saturating_sub(self.counted_twice())
    }

    pub fn answering(&self) -> usize {
        self.nodes.iter().filter(|node| node.answers()).count()
    }

    /// Returns how many different nodes answer. The proxy of a dead one may ask another.
    pub fn reached(&self) -> usize {
        self.answering().saturating_sub(self.counted_twice())
    }

    pub fn nodes_where(&self, holds: impl Fn(&NodeStatus) -> bool) -> Vec<usize> {
        (0..self.nodes.len()).filter(|node| holds(&self.nodes[*node])).collect()
    }

    /// Returns the nodes that a majority cannot count on.
    pub fn missing(&self) -> Vec<usize> {
        self.nodes_where(|node| node.is_member && !node.is_dependable)
    }

    /// Returns whether the peers reach one of the nodes that are called down, without its being known which.
    pub fn has_unidentified_voter(&self) -> bool {
        let lost = || self.nodes.iter().filter(|node| node.is_member && node.contact == Contact::Lost);
        let explained = self.beyond_list() + lost().filter(|node| node.votes).count();
        self.unlisted > explained && lost().any(|node| !node.votes && !node.is_named_by_peers)
    }

    /// Returns how many nodes are a majority.
    pub const fn needed(&self) -> usize {
        majority(self.size)
    }

    /// Returns how many more nodes would have to answer for a majority.
    pub fn short_of_majority(&self) -> usize {
        majority(self.size).saturating_sub((self.answering() + self.unlisted).saturating_sub(self.counted_twice()))
    }

    /// Returns how many listed addresses have to lead to a node that another one leads to, because the members are all accounted for.
    pub(crate) fn counted_twice(&self) -> usize {
        match self.unlisted_down() {
            0 => 0,
            count => (self.listed() + count).saturating_sub(self.size),
        }
    }

    /// Returns how many members that are not in the list are down.
    pub(crate) fn unlisted_down(&self) -> usize {
        match self.problem(Key::UnlistedDown) {
            Some(Problem { fault: Fault::UnlistedDown { count }, .. }) => *count,
            _ => 0,
        }
    }

    /// Returns how many members run outside the list. They are no spares, because a link may be cut that only they test.
    pub fn unlisted_in_doubt(&self) -> usize {
        self.unlisted.min(self.beyond_list())
    }

    /// Returns how many members the list lacks. One that seems unlisted may be a listed one that has never told its id.
    fn beyond_list(&self) -> usize {
        self.size.saturating_sub(self.listed())
    }

    /// Returns how many members are in the list.
    fn listed(&self) -> usize {
        self.nodes.iter().filter(|node| node.is_member).count()
    }
}
