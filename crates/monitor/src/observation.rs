//! What the monitor is told.

use std::collections::{BTreeMap, BTreeSet};

use failover::{Check, Duration, FailureReason, HealthReport, Maintenance, NodeSnapshot, NodeState, Role, Timestamp};

use crate::policy::{CHECKS_IN_A_ROW, GATEWAY_FINDS_WITHIN, SLOW_FROM};
use crate::{Experience, Key, Member};

#[derive(Clone, Debug)]
pub enum Observation {
    /// What is known about a node, from health checks and calls.
    Node(usize, NodeFacts),
    /// The end of a request for a node's report on its peers.
    Asked {
        node: usize,
        took: Duration,
        reply: Reply,
    },
    /// What a gateway has seen of bookings. It holds until the next such observation.
    Bookings(Experience),
    /// What the gateways have on record as lasting; `None` without a record. It holds until the next such observation.
    Recorded(Option<Recorded>),
    /// Whether the last of a page's regular reads has succeeded. It holds until the next such observation.
    Read(bool),
    /// Whether the gateways may mean different machines by the same name.
    NamesDisputed(bool),
    /// A page simulates the failure of this node now. That does not count towards its being unstable.
    Drill(usize),
    Sight(Sight),
    /// Whether a page is visible. It holds until the next such observation.
    Visible(bool),
    /// What the calendar clock shows, in milliseconds. On some systems, only that one goes on while the machine sleeps.
    Calendar(u64),
}

/// What can be told apart only by having watched it happen. A page that has opened since goes by the gateways.
#[derive(Clone, Debug, Default)]
pub struct Recorded {
    /// The problems that they have confirmed, each with its beginning.
    pub problems: BTreeMap<Key, Timestamp>,
    /// Of the nodes whose absence is among them, those that are known to run. Any other one is down.
    pub unreachable: BTreeSet<usize>,
    /// Why the checks of those that are down have failed.
    pub failures: BTreeMap<usize, FailureReason>,
    /// The nodes that only a gateway reaches to which this page has no way. They are unreachable too.
    pub reached_elsewhere: BTreeSet<usize>,
    /// The nodes that they watch, and whose absence they do not have.
    pub present: BTreeSet<usize>,
    /// The nodes of which none of them gets a report.
    pub unreported: BTreeSet<usize>,
    /// The nodes that the travellers of some gateway cannot count on, or that it does not list.
    pub unusable_somewhere: BTreeSet<usize>,
    pub out_of_service: BTreeSet<usize>,
    /// The nodes that any of them takes for the leader.
    pub leaders: BTreeSet<usize>,
    pub scope: Scope,
    /// The links that count as cut because they keep failing, although they may work at this moment.
    pub recurring_links: BTreeSet<(usize, usize)>,
    /// When bookings were last stopped or failing, that was a stop at the gateway of the travellers alone.
    pub was_last_stop_at_gateway: bool,
    /// When a problem last ended, if that was after the page had opened.
    pub last_end: Option<Timestamp>,
    /// The problems of the last minute that can make a node unstable, each with its node and the last time at which it was there.
    pub relapses: Vec<(usize, Timestamp)>,
    /// Since when at least one of them has been watching.
    pub watched_since: Timestamp,
    /// When the page has read all this.
    pub read_at: Timestamp,
}

/// Which nodes the gateways watch, compared with a page's own list.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Scope {
    #[default]
    Same,
    /// They watch some of its nodes, and further ones.
    Wider,
    /// They watch none of them, so the list may be that of another cluster.
    Other,
}

/// What the gateways have on record about one node.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct OnRecord {
    pub is_watched: bool,
    pub is_down: bool,
    pub failure: Option<FailureReason>,
    pub is_unreachable: bool,
    pub is_reached_elsewhere: bool,
    pub present_at: Option<Timestamp>,
    pub is_unreported: bool,
    pub is_slow: bool,
    pub is_out_of_service: bool,
}

impl OnRecord {
    /// Returns whether they have found nothing wrong, although they have had the time to find a fault that began `at` this time.
    pub fn is_present_despite(self, at: Timestamp) -> bool {
        self.present_at >= Some(at + GATEWAY_FINDS_WITHIN)
    }
}

impl Recorded {
    pub(crate) fn of_node(&self, node: usize) -> OnRecord {
        let is_reached_elsewhere = self.reached_elsewhere.contains(&node);
        let is_unreachable = is_reached_elsewhere || self.unreachable.contains(&node);
        OnRecord {
            is_watched: true,
            is_down: self.problems.contains_key(&Key::Absent(node)) && !is_unreachable,
            failure: self.failures.get(&node).copied(),
            is_unreachable,
            is_reached_elsewhere,
            present_at: self.present.contains(&node).then_some(self.read_at),
            is_unreported: self.unreported.contains(&node),
            is_slow: self.problems.contains_key(&Key::Slow(node)),
            is_out_of_service: self.out_of_service.contains(&node),
        }
    }
}

/// Whether the observer can see the cluster. While it cannot, the problems of nodes neither begin nor end.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Sight {
    #[default]
    Clear,
    /// It makes no checks, like a hidden page.
    Paused,
    /// It reaches nothing. If it has a network nevertheless, the site may be down for everybody.
    Offline { has_network: bool },
}

#[derive(Clone, Debug)]
pub enum Reply {
    Report(PeerReport),
    /// The node has answered that it gives no report.
    Unsupported,
    /// It has answered with an error of its own.
    Failed,
    Silent,
}

/// What a node says about itself and the others.
#[derive(Clone, Debug, Default)]
pub struct PeerReport {
    /// The position of the node that has written it. A proxy may have asked another node than the observer meant.
    pub author: Option<usize>,
    pub term: Option<u64>,
    pub leader: Option<usize>,
    /// Its leader is not in the list, and is called faulty.
    pub misses_unlisted_leader: bool,
    /// Whether it is in contact with a majority.
    pub quorum: Option<bool>,
    /// For how long it has not heard from the leader that it follows; `None` if it does not say.
    pub leader_age: Option<Duration>,
    /// For how long its process has run; `None` if it does not say.
    pub uptime: Option<Duration>,
    /// Whether it passes bookings on to the leader; `None` if it does not say.
    pub forwards_writes: Option<bool>,
    /// The number of nodes in the cluster, listed or not.
    pub size: usize,
    /// The peers that are not known to be in the list.
    pub strangers: Vec<Member>,
    pub tests: Vec<PeerTest>,
    /// The ages and round trips of its tests, if they are so precise that only a copy has the same again.
    pub measurements_ms: Vec<f64>,
}

impl PeerReport {
    /// Returns how many members are alive that are not in the list.
    pub(crate) fn unlisted(&self) -> usize {
        self.strangers.iter().filter(|member| member.is_up == Some(true)).count()
    }
}

/// The latest test of a peer that a node knows of.
#[derive(Clone, Copy, Debug)]
pub struct PeerTest {
    pub peer: usize,
    /// `None` while the peer is only suspected.
    pub passed: Option<bool>,
    /// The reporting node has made the test itself.
    pub is_own: bool,
    pub at: Timestamp,
}

/// In a page, the part of a [`NodeSnapshot`] that matters here. A gateway has only its checks.
#[derive(Clone, Copy, Debug)]
pub struct NodeFacts {
    pub(crate) state: NodeState,
    pub(crate) since: Timestamp,
    pub(crate) reason: Option<FailureReason>,
    pub(crate) check: Option<Check>,
    /// A gateway has made the checks.
    pub(crate) is_of_gateway: bool,
    /// A limiter, a firewall or a cache has answered the last one, possibly in front of a dead node.
    pub(crate) is_throttled: bool,
    /// Another gateway has just reached it.
    pub(crate) is_reached_elsewhere: bool,
    /// Another gateway has found it down, and none reaches it.
    pub(crate) is_missed_elsewhere: bool,
    pub(crate) is_avoided_for_calls: bool,
    /// Some of its recent checks have failed, and the page's last call to it has not.
    pub(crate) may_be_avoided_for_checks: bool,
    /// It has served the page's last call to it. An error that all nodes answer alike is held against none.
    pub(crate) has_served_call: bool,
    pub(crate) slow_reads: Option<Duration>,
    pub(crate) has_told_id: bool,
    pub(crate) is_foreign: bool,
    pub(crate) same_as: Option<usize>,
    pub(crate) maintenance: Option<Maintenance>,
    /// When the last successful check brought the following.
    pub(crate) reported_at: Option<Timestamp>,
    pub(crate) leads: bool,
    /// It receives the log, but does not vote yet.
    pub(crate) is_learner: bool,
    pub(crate) term: Option<u64>,
    pub(crate) quorum: Option<bool>,
    pub(crate) committed: Option<u64>,
    pub(crate) applied: Option<u64>,
}

impl Default for NodeFacts {
    fn default() -> Self {
        Self {
            state: NodeState::Unknown,
            since: Timestamp::ZERO,
            reason: None,
            check: None,
            is_of_gateway: false,
            is_throttled: false,
            is_reached_elsewhere: false,
            is_missed_elsewhere: false,
            is_avoided_for_calls: false,
            may_be_avoided_for_checks: false,
            has_served_call: false,
            slow_reads: None,
            has_told_id: false,
            is_foreign: false,
            same_as: None,
            maintenance: None,
            reported_at: None,
            leads: false,
            is_learner: false,
            term: None,
            quorum: None,
            committed: None,
            applied: None,
        }
    }
}

impl NodeFacts {
    pub fn new(node: &NodeSnapshot, maintenance: Option<Maintenance>) -> Self {
        let mut facts = Self {
            state: node.state,
            since: node.since,
            reason: node.reason,
            check: node.checks.last().copied(),
            is_avoided_for_calls: is_avoided_for_calls(node),
            may_be_avoided_for_checks: node.latest_request != Some(false)
                && node.checks.iter().any(|check| check.result.is_err()),
            has_served_call: node.latest_request == Some(true),
            slow_reads: node.slower.map(|slower| slower.latency),
            is_foreign: node.foreign,
            same_as: node.same_as,
            maintenance,
            reported_at: node.checks.iter().rfind(|check| check.result.is_ok()).map(|check| check.at),
            ..Self::default()
        };
        if let Some(health) = &node.health {
            facts.read(health);
        }
        facts
    }

    /// Adds when a limiter, a firewall or a cache last answered a check. Such a check passes, but says nothing about the node.
    pub fn throttled_at(self, at: Option<Timestamp>) -> Self {
        if self.check.is_none_or(|check| Some(check.at) != at) {
            return self;
        }

        // That it has no majority stays, because an all-clear needs evidence.
        let quorum = self.quorum.filter(|has_quorum| !has_quorum);
        Self { is_throttled: true, quorum, applied: None, ..self }
    }

    /// Records a check of a gateway. A node that was up is down after two failures in a row.
    pub fn record_check(&mut self, result: Result<&HealthReport, FailureReason>, began: Timestamp, now: Timestamp) {
        if self.check.map(|check| check.result.is_ok()) != Some(result.is_ok()) {
            self.since = began;
        }
        self.state = match result {
            Ok(_) => NodeState::Healthy,
            Err(_) if self.has_passed() => NodeState::Suspect,
            Err(_) => NodeState::Failed,
        };
        self.is_of_gateway = true;
        self.is_throttled = false;
        self.reason = result.err();
        self.check = Some(Check { at: now, result: result.map(|_| now.since(began)) });

        if let Ok(health) = result {
            self.reported_at = Some(now);
            self.read(health);
        }
    }

    /// Returns whether the last check has passed late. The silence of the next one then says nothing until its time is up.
    pub fn is_slow(&self) -> bool {
        self.check.is_some_and(|check| check.result.is_ok_and(|took| took >= SLOW_FROM))
    }

    /// Adds whether a gateway has found the node to be in maintenance.
    pub fn in_maintenance(self, is_in_maintenance: bool) -> Self {
        Self { maintenance: is_in_maintenance.then_some(Maintenance::OutOfService), ..self }
    }

    /// Adds whether it has last named another cluster than the gateway's.
    pub const fn foreign(self, is_foreign: bool) -> Self {
        Self { is_foreign, ..self }
    }

    /// Adds whether another gateway reaches the node.
    pub const fn reached_elsewhere(self, is_reached_elsewhere: bool) -> Self {
        Self { is_reached_elsewhere, ..self }
    }

    /// Adds whether the other gateways miss it.
    pub const fn missed_elsewhere(self, is_missed_elsewhere: bool) -> Self {
        Self { is_missed_elsewhere, ..self }
    }

    /// Returns whether a limiter, a firewall or a cache has answered the last check.
    pub const fn is_throttled(&self) -> bool {
        self.is_throttled
    }

    /// Returns `None` before the first check.
    pub fn is_up(&self) -> Option<bool> {
        self.check.map(|_| !self.state.is_down())
    }

    /// Returns whether there was a check, and the last one has passed.
    pub fn has_passed(&self) -> bool {
        self.check.is_some_and(|check| check.result.is_ok())
    }

    fn read(&mut self, health: &HealthReport) {
        self.leads = health.role == Some(Role::Leader);
        self.is_learner = health.role == Some(Role::Learner);
        self.has_told_id = health.node_id.is_some();
        self.term = health.term;
        self.quorum = health.quorum;
        self.committed = health.commit_index;
        self.applied = health.last_applied.or(health.commit_index);
    }

    /// Returns whether the node is not used although it passes its health checks. It is alive, and votes in Raft.
    pub const fn is_avoided_for_calls(&self) -> bool {
        self.is_avoided_for_calls
    }

    /// Returns whether a node of another cluster has ceased to answer here. The address may be that of a dead member.
    pub fn is_left_by_foreign_node(&self) -> bool {
        self.is_foreign && self.is_up() == Some(false) && !self.has_passed()
    }

    /// Returns whether such a node still answers here.
    pub fn answers_as_foreign(&self) -> bool {
        self.is_foreign && !self.is_left_by_foreign_node()
    }

    /// Drops what was last answered at its address.
    pub(crate) fn without_identity(mut self) -> Self {
        self.read(&HealthReport::default());
        Self { is_foreign: false, same_as: None, ..self }
    }

    /// Returns whether the node itself has answered the last check with an error.
    pub(crate) fn has_erred(&self) -> bool {
        self.check.and_then(|check| check.result.err()).is_some_and(FailureReason::is_own_error)
    }

    /// Returns whether the last check failed for a reason that waiting longer would not have changed.
    pub(crate) fn is_refused(&self) -> bool {
        let failure = self.check.and_then(|check| check.result.err());
        !matches!(failure, None | Some(FailureReason::TimedOut | FailureReason::Silent))
    }
}

/// Returns whether nothing has accepted the connection of a check, at the node or behind its proxy.
pub(crate) const fn finds_no_process(failure: Option<FailureReason>) -> bool {
    matches!(failure, Some(FailureReason::Network | FailureReason::Status(502)))
}

/// Returns whether a check was not let through, which says nothing about whether its node runs.
pub(crate) const fn is_forbidden(failure: Option<FailureReason>) -> bool {
    matches!(failure, Some(FailureReason::Status(401 | 403)))
}

/// Returns whether a node has neither answered nor refused. A proxy that has given up on it says 503 in either case.
pub(crate) const fn is_silence(failure: Option<FailureReason>) -> bool {
    matches!(failure, Some(FailureReason::TimedOut | FailureReason::Silent | FailureReason::Status(503 | 504)))
}

fn is_avoided_for_calls(node: &NodeSnapshot) -> bool {
    if node.state.usable() {
        return false;
    }

    let passed = node.checks.iter().rev().take_while(|check| check.result.is_ok()).count();
    let is_checked_since = node.checks.last().is_some_and(|check| check.at > node.since);
    match node.reason.filter(|_| passed > 0) {
        None | Some(FailureReason::Marked) => false,
        // A proxy answers 502 to 504 in place of a dead node.
        Some(FailureReason::Status(status)) if !(502..=504).contains(&status) => true,
        Some(FailureReason::Malformed | FailureReason::LowSuccessRate) => true,
        // A node that has just died, or has just been restarted, has such a reason too.
        Some(_) => passed >= CHECKS_IN_A_ROW && is_checked_since,
    }
}
