//! Snapshots of the core's state for display: plain values, copied out.

use std::sync::Arc;
use std::time::Duration;

use super::Failover;
use super::node::{FailureReason, Node, NodeState};
use super::report::HealthReport;
use super::stats::Check;
use super::time::Timestamp;

/// The whole cluster as seen by this client.
#[derive(Clone, Debug, PartialEq)]
pub struct ClusterSnapshot {
    pub taken_at: Timestamp,
    /// The nodes in the order of the configuration.
    pub nodes: Vec<NodeSnapshot>,
    /// The node that the next read goes to. `None` only when the list is empty.
    pub current: Option<usize>,
    /// The node that the operator chose, if any.
    pub preferred: Option<usize>,
    /// The Raft leader as last reported by a node of the list.
    pub leader: Option<usize>,
    pub mode: ClusterMode,
    /// The last change of the current node.
    pub last_move: Option<Move>,
    /// Since when the user's own network is considered down. No failure counts against a node while it is.
    pub local_fault: Option<Timestamp>,
    /// Whether the browser reports that it is online: a hint that decides nothing.
    pub online: bool,
    /// The only node that receives requests, while the operator has pinned it.
    pub required: Option<Requirement>,
    pub counters: Counters,
    /// The cluster that the page belongs to; `None` while no node has reported one.
    pub cluster: Option<Arc<str>>,
}

/// The changes since a given revision.
#[derive(Clone, Debug, PartialEq)]
pub struct Changes {
    /// The revision to pass to the next call.
    pub revision: u64,
    /// Whether nodes were added, removed or reordered. If so, `snapshot` contains all of them.
    pub list_changed: bool,
    /// A snapshot that contains only the nodes that changed.
    pub snapshot: ClusterSnapshot,
}

/// The operator has pinned one node, which disables failover.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Requirement {
    pub index: usize,
    pub until: Timestamp,
}

/// What the failover has done since the page was loaded.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Counters {
    /// Requests sent to nodes, including repeated ones but not health checks.
    pub attempts: u64,
    /// Health checks sent.
    pub probes: u64,
    /// Reads that were also sent to a second node.
    pub hedges: u64,
    /// Hedges that answered before the first attempt.
    pub hedges_won: u64,
    /// Hedges that were not sent because the hedge budget was empty.
    pub hedges_refused: u64,
    /// Retries of calls, including the `rescues`. Changes of the current node ([`Move`]) are not counted here.
    pub moves: u64,
    /// Requests that were sent to another node while a suspect or failed one had not answered them yet.
    pub rescues: u64,
    /// Calls that had to wait or end because the retry budget was empty.
    pub budget_refused: u64,
}

/// Identifies a field of [`Counters`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Counter {
    Attempt,
    Probe,
    Hedge,
    HedgeWon,
    HedgeRefused,
    Move,
    Rescue,
    BudgetRefused,
}

impl Counters {
    pub(crate) fn add(&mut self, counter: Counter) {
        let count = match counter {
            Counter::Attempt => &mut self.attempts,
            Counter::Probe => &mut self.probes,
            Counter::Hedge => &mut self.hedges,
            Counter::HedgeWon => &mut self.hedges_won,
            Counter::HedgeRefused => &mut self.hedges_refused,
            Counter::Move => &mut self.moves,
            Counter::Rescue => &mut self.rescues,
            Counter::BudgetRefused => &mut self.budget_refused,
        };
        *count += 1;
    }
}

/// The revision number, which grows with every change that a snapshot or the journal shows.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Revision(u64);

impl Revision {
    /// Advances to the next revision and returns it.
    pub fn advance(&mut self) -> u64 {
        self.0 += 1;
        self.0
    }

    /// Returns the next revision, for a change that becomes visible together with the next one.
    pub fn upcoming(self) -> u64 {
        self.0 + 1
    }
}

impl ClusterSnapshot {
    /// Returns the number of healthy nodes, for "2/3 healthy". Several addresses of one node count once, and nodes of
    /// another cluster do not count.
    pub fn healthy(&self) -> usize {
        let mut counted = Vec::new();
        for node in self.nodes.iter().filter(|node| node.state == NodeState::Healthy && !node.foreign) {
            let first_address = node.same_as.unwrap_or(node.index);
            if node.same_as.is_none() || !counted.contains(&first_address) {
                counted.push(first_address);
            }
        }

        counted.len()
    }

    /// Returns the number of nodes. Several addresses of one node count once.
    pub fn total(&self) -> usize {
        self.nodes.iter().filter(|node| node.same_as.is_none()).count()
    }
}

/// One node as seen by this client.
#[derive(Clone, Debug, PartialEq)]
pub struct NodeSnapshot {
    /// The position in the list, from 0.
    pub index: usize,
    /// The normalised base URL, without a trailing slash.
    pub url: Arc<str>,
    pub state: NodeState,
    /// When the node entered its present state. For one that is not usable, when it ceased to be.
    pub since: Timestamp,
    /// Why the node is not healthy; `None` while it is healthy or unknown.
    pub reason: Option<FailureReason>,
    /// The latency of the last successful answer.
    pub latency: Option<Duration>,
    /// Percentiles of the latency of all successful reads since the page was loaded.
    pub p50: Option<Duration>,
    pub p95: Option<Duration>,
    pub p99: Option<Duration>,
    /// Figures of the last 30 to 60 s in which the node received requests.
    pub lately: RecentFigures,
    /// When the last health check of this node ended.
    pub last_checked: Option<Timestamp>,
    pub last_seen: Option<Timestamp>,
    /// The last health checks, oldest first, at most [`super::policy::CHECKS_KEPT`].
    pub checks: Vec<Check>,
    /// The number of requests and health checks that succeeded.
    pub successes: u64,
    /// The number of requests and health checks that failed.
    pub failures: u64,
    /// Whether the latest request succeeded, whatever the health checks say; `None` before the first request and
    /// after a reset.
    pub latest_request: Option<bool>,
    /// The number of requests in flight to this node.
    pub pending: u32,
    /// The node's last report about itself.
    pub health: Option<HealthReport>,
    /// The node asked for no requests until this time (429 or 503).
    pub throttled_until: Option<Timestamp>,
    /// When the next health check of this node is due.
    pub next_probe_at: Option<Timestamp>,
    /// Whether the node was recently behind the read index.
    pub stale: bool,
    /// Whether a request has been waiting for longer than usual. New requests go to other nodes.
    pub slow: bool,
    /// Set when another node is much faster. Clients leave this node unless the operator chose it.
    pub slower: Option<SlowerThan>,
    /// The node reports another cluster than the page's: it receives neither calls nor streams.
    pub foreign: bool,
    /// The position in the list of the first address that leads to the same node.
    pub same_as: Option<usize>,
    /// The address reports changing node ids: it is a load balancer that stands for several nodes.
    pub balancer: bool,
}

impl NodeSnapshot {
    /// Returns why the last health check failed; `None` if it succeeded, and before the first one.
    #[must_use]
    pub fn last_check_failure(&self) -> Option<FailureReason> {
        self.checks.last()?.result.err()
    }
}

/// The last comparison that found the node much slower than another one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SlowerThan {
    pub latency: Duration,
    /// The position in the list of the faster node.
    pub than: usize,
    /// The latency of the faster node.
    pub other: Duration,
}

/// A node's figures for the last 30 to 60 s in which it received requests. The percentiles are those of reads.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct RecentFigures {
    pub p50: Option<Duration>,
    pub p95: Option<Duration>,
    pub p99: Option<Duration>,
    /// The percentage of requests and health checks that succeeded.
    pub success_percent: Option<u32>,
}

/// How much of the cluster is usable.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClusterMode {
    /// Every node is usable.
    Normal,
    /// At least one node is usable, and at least one is not.
    Degraded,
    /// No node is usable, but at least one is only suspected. Requests are sent regardless of health.
    Panic,
    /// No node is usable, but a healthy one belongs to another cluster. The operator has to decide which cluster is
    /// the right one.
    Foreign,
    /// Every node has failed.
    Outage { since: Timestamp, next_try: Option<Timestamp> },
}

/// A change of the current node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Move {
    pub at: Timestamp,
    pub from: usize,
    pub to: usize,
    pub by: Actor,
    /// How long the first affected caller had waited when its request was sent to the new node. `None` when no caller
    /// waited.
    pub waited: Option<Duration>,
}

/// Who caused a change.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Actor {
    #[default]
    Automatic,
    Operator,
}

impl Failover {
    /// Returns a snapshot of the whole state that a page displays.
    pub fn snapshot(&self, now: Timestamp) -> ClusterSnapshot {
        self.snapshot_of(now, |_| true)
    }

    /// Returns when the probation of the recovering node at `index` ends, after which it counts as healthy.
    pub fn watched_until(&self, index: usize) -> Option<Timestamp> {
        self.nodes.get(index)?.health.probation_until()
    }

    /// Returns when a limiter, a firewall or a cache last answered a health check of the node at `index`. Such a check passes,
    /// but brings no report.
    #[doc(hidden)]
    pub fn check_throttled_at(&self, index: usize) -> Option<Timestamp> {
        self.nodes.get(index)?.stats.probe_throttled_at
    }

    /// Returns the changes after `revision`. With a thousand nodes, a page must not copy all of them for every
    /// answer.
    pub fn changes_since(&self, revision: u64, now: Timestamp) -> Changes {
        let list_changed = self.nodes.changed_at > revision;
        let snapshot = self.snapshot_of(now, |node| list_changed || node.changed_at > revision);
        Changes { revision: self.revision(), list_changed, snapshot }
    }

    /// Returns the current revision, which grows with every change in [`Failover::snapshot`] or
    /// [`Failover::journal`].
    pub fn revision(&self) -> u64 {
        self.revision.0
    }

    fn snapshot_of_node(&self, index: usize, node: &Node, now: Timestamp) -> NodeSnapshot {
        NodeSnapshot {
            slow: self.has_overdue_attempt(node, now),
            slower: self.slower_than(node),
            same_as: node.identity.same_as().and_then(|first| self.nodes.index_of(first)),
            ..node.snapshot(index, now)
        }
    }

    fn slower_than(&self, node: &Node) -> Option<SlowerThan> {
        let comparison = node.speed.slower()?;
        let than = self.nodes.index_of(comparison.faster_node)?;
        Some(SlowerThan { latency: comparison.latency, than, other: comparison.faster_latency })
    }

    fn requirement(&self, now: Timestamp) -> Option<Requirement> {
        Some(Requirement { index: self.pinned_index(now)?, until: self.operator.pinned_until()? })
    }

    fn snapshot_of(&self, now: Timestamp, wanted: impl Fn(&Node) -> bool) -> ClusterSnapshot {
        let nodes = self.nodes.iter().enumerate().filter(|(_, node)| wanted(node));

        ClusterSnapshot {
            taken_at: now,
            nodes: nodes.map(|(index, node)| self.snapshot_of_node(index, node, now)).collect(),
            current: self.current(),
            preferred: self.preferred_index(),
            leader: self.leader(),
            mode: self.mode(),
            last_move: self.current_node.last_move(&self.nodes),
            local_fault: self.local_fault.since(),
            online: self.page.online,
            required: self.requirement(now),
            counters: self.counters,
            cluster: self.cluster().cloned(),
        }
    }
}

impl Node {
    /// Returns the snapshot of this node at `index` without what depends on other nodes.
    fn snapshot(&self, index: usize, now: Timestamp) -> NodeSnapshot {
        let stats = &self.stats;
        let reads = stats.reads.lifetime();

        NodeSnapshot {
            index,
            url: Arc::clone(&self.url),
            state: self.displayed_state(),
            since: self.health.displayed_since(),
            reason: self.displayed_reason(),
            latency: stats.latency,
            p50: reads.percentile(50),
            p95: reads.percentile(95),
            p99: reads.percentile(99),
            lately: RecentFigures {
                p50: stats.reads.lately(50),
                p95: stats.reads.lately(95),
                p99: stats.reads.lately(99),
                success_percent: stats.rate.percent(),
            },
            last_checked: self.probes.last_ended,
            last_seen: stats.last_seen,
            checks: stats.probe_results.iter().copied().collect(),
            successes: stats.successes,
            failures: stats.failures,
            latest_request: self.traffic.latest_succeeded,
            pending: self.traffic.pending,
            health: self.reported.health.clone(),
            throttled_until: self.throttle.until(),
            next_probe_at: self.probes.next,
            stale: self.reported.is_stale(now),
            slow: false,
            slower: None,
            foreign: self.identity.is_foreign(),
            same_as: None,
            balancer: self.identity.is_balancer(),
        }
    }
}
