//! The network link between the page and the nodes, which all requests share. A wait counts against a node only as far as
//! the link does not explain it.
//!
//! A link is slow in two ways:
//!
//! - **A long round trip.** The round trip of the link is the shortest among the nodes: if one of them answers quickly,
//!   the link is not the cause. A node that owes a response counts with the time that it has been silent. Before a silent
//!   node is suspected, the other nodes are therefore probed. If they answer, it is suspected on time; if they are
//!   silent too, every limit grows with their silence.
//! - **Little bandwidth.** While a download arrives, other responses queue behind it. Their timers stand still until a
//!   request that was sent later has overtaken them.
//!
//! `calls::transfer` decides about the download itself.
//!
//! While all nodes are silent, none is suspected for 3 s. A page that has never heard from a node waits for the timeout
//! of a request instead, and sends no hedge.
//!
//! If the other nodes are slow, every limit grows to three of their round trips. If the link turns slow between
//! two reads, one hedge is already on its way; it is cancelled with the first packet of the original.

use std::hash::{Hash, Hasher};
use std::time::Duration;

use super::Failover;
use super::ids::NodeId;
use super::node::Node;
use super::policy::link::{
    ASSUMED_ROUND_TRIP, BANDWIDTH_MEMORY, INITIAL_WINDOW_BYTES, ROUND_TRIPS_PER_REQUEST, SLOW_ROUND_TRIP,
};
use super::time::{Timestamp, micros_of};

/// What has arrived over the link.
#[derive(Debug, Default)]
pub(crate) struct Link {
    has_any_node_answered: bool,
    /// The bytes of all responses so far.
    bytes_received: u64,
    /// When a part of a download last arrived.
    last_download_at: Option<Timestamp>,
    /// The bytes per second during the last large response, and when that ended.
    bandwidth: Option<(u64, Timestamp)>,
}

impl Hash for Link {
    /// Only differences of the byte count influence behaviour, and whatever needs one stores the count at its own start.
    fn hash<H: Hasher>(&self, state: &mut H) {
        let Self { has_any_node_answered, bytes_received: _, last_download_at, bandwidth } = self;
        (has_any_node_answered, last_download_at, bandwidth).hash(state);
    }
}

impl Link {
    pub fn bytes_received(&self) -> u64 {
        self.bytes_received
    }

    /// Records that a part of a response has arrived.
    pub fn record_bytes(&mut self, bytes: u64, is_download: bool, now: Timestamp) {
        self.bytes_received = self.bytes_received.saturating_add(bytes);
        if is_download {
            self.last_download_at = Some(now);
        }
    }

    /// Records that the link received `bytes` during the time that a response `took`.
    pub fn record_bandwidth(&mut self, bytes: u64, took: Duration, now: Timestamp) {
        if bytes >= INITIAL_WINDOW_BYTES {
            self.bandwidth = Some((bytes_per_second(bytes, took), now));
        }
    }

    /// Returns the bandwidth in bytes per second, if it was measured recently.
    pub fn bandwidth(&self, now: Timestamp) -> Option<u64> {
        let (bandwidth, measured_at) = self.bandwidth?;
        let is_recent = now.since(measured_at) < BANDWIDTH_MEMORY;
        is_recent.then_some(bandwidth)
    }

    /// Returns for how long a second response would occupy the link even if it were cancelled at once.
    pub fn cost_of_second_response(&self, now: Timestamp) -> Duration {
        match self.bandwidth(now) {
            Some(bandwidth) => Duration::from_micros(INITIAL_WINDOW_BYTES * 1_000_000 / bandwidth.max(1)),
            None => Duration::ZERO,
        }
    }

    /// Returns whether a download has made progress since `time`, so that a response may have queued behind it.
    pub fn has_downloaded_since(&self, time: Timestamp) -> bool {
        self.last_download_at.is_some_and(|at| at > time)
    }
}

pub(crate) fn bytes_per_second(bytes: u64, took: Duration) -> u64 {
    bytes.saturating_mul(1_000_000) / micros_of(took).max(1)
}

impl Failover {
    /// Records that the node at `index` began to answer a request from `sent` after `took`.
    pub(crate) fn record_first_byte(&mut self, index: usize, sent: Timestamp, took: Duration) {
        self.link.has_any_node_answered = true;
        self.nodes[index].time_to_first_byte.response_began(sent, took.min(self.policy.attempt_timeout));
    }

    /// Returns the shortest round trip that was last measured to a node; zero before the first.
    pub(crate) fn measured_round_trip(&self) -> Duration {
        self.link_reference_nodes().filter_map(|node| node.time_to_first_byte.measured()).min().unwrap_or_default()
    }

    /// Estimates the present round trip of the link as the shortest among the nodes. A node that owes a response counts with
    /// the time that it has been silent, so the estimate grows while all of them are.
    pub(crate) fn round_trip(&self, now: Timestamp) -> Duration {
        // The first requests of a page also have to open their connections.
        let max_assumed =
            if self.link.has_any_node_answered { ASSUMED_ROUND_TRIP } else { self.policy.attempt_timeout };

        let estimates =
            self.link_reference_nodes().filter_map(|node| node.time_to_first_byte.lower_bound(now, max_assumed));
        if let Some(shortest) = estimates.min() {
            return shortest;
        }

        let waits = self.link_reference_nodes().filter_map(|node| node.time_to_first_byte.current_wait(now));
        match waits.max() {
            Some(longest) => longest.min(max_assumed),
            None => ASSUMED_ROUND_TRIP,
        }
    }

    /// Returns how long a link with this round trip can delay the beginning of a response: three round trips.
    pub(crate) fn max_link_delay(&self, round_trip: Duration) -> Duration {
        round_trip.saturating_mul(ROUND_TRIPS_PER_REQUEST).min(self.policy.attempt_timeout)
    }

    /// Returns how long a read may wait before it is overdue, however fast its node has been: three round trips on a
    /// slow link, and one on a fast link, where the node's own latency is the better measure.
    pub(crate) fn link_delay_before_overdue(&self, round_trip: Duration) -> Duration {
        if round_trip > SLOW_ROUND_TRIP { self.max_link_delay(round_trip) } else { round_trip }
    }

    /// Returns whether an attempt has been waiting for the node for longer than the node and the link usually take.
    pub(crate) fn has_overdue_attempt(&self, node: &Node, now: Timestamp) -> bool {
        let Some((since, class)) = node.traffic.oldest_unanswered() else { return false };

        let wait = now.since(since);
        wait > node.stats.overdue_after(class, &self.policy)
            && wait > self.link_delay_before_overdue(self.round_trip(now))
    }

    /// Starts the probes or the control fetch that will show why a request to `node` has been silent since
    /// `silent_since`, if the cause is unclear. Returns until when to keep waiting for the request; `None` if its time
    /// is up.
    ///
    /// It may be silent for `limit`, counted from `silent_since` or, if it may have queued behind a download, from the
    /// last part of that download.
    pub(crate) fn investigate_silence_and_extend_wait(
        &mut self,
        node: NodeId,
        silent_since: Timestamp,
        limit: Duration,
        now: Timestamp,
    ) -> Option<Timestamp> {
        self.test_local_network_if_silent(silent_since, now);

        let mut until = silent_since + limit;

        // The answer to a later request shows that this one is not queued behind a download. Requests that were sent at
        // about the same time show nothing, because they may be answered in any order.
        let clearly_later = silent_since + self.policy.silence_floor / 2;
        if !self.has_answer_to_request_since(clearly_later) {
            if let Some(last_download_at) = self.link.last_download_at {
                until = until.max(last_download_at + limit);
            }

            if self.is_downloading(silent_since, now) {
                let look_again_after = self.policy.hedge_low;
                until = until.max(now + look_again_after);
                if now >= clearly_later {
                    self.probe_other_nodes(node, now);
                }
            }
        }

        if until > now { Some(until) } else { None }
    }

    /// Probes the other nodes because `node` has been silent since `silent_since`, unless the answer to a later request has
    /// already shown that the link works.
    pub(crate) fn test_link_if_silent(&mut self, node: NodeId, silent_since: Timestamp, now: Timestamp) {
        if !self.has_answer_to_request_since(silent_since) {
            self.probe_other_nodes(node, now);
        }
    }

    /// Tests the user's own network if a silence has lasted as long as a probe may take, and nothing shows that the link works.
    fn test_local_network_if_silent(&mut self, silent_since: Timestamp, now: Timestamp) {
        let may_be_offline = now.since(silent_since) >= self.policy.probe_timeout
            && !self.has_answer_to_request_since(silent_since)
            && !self.link.has_downloaded_since(silent_since);
        if may_be_offline && self.may_suspect_local_network(now) {
            self.suspect_local_network(silent_since, now);
        }
    }

    fn probe_other_nodes(&mut self, silent: NodeId, now: Timestamp) {
        let indexes: Vec<usize> = self.link_reference_indexes().collect();

        for index in indexes {
            let node = &self.nodes[index];
            // The response to an attempt in flight will show as much as a probe would.
            let owes_response = node.time_to_first_byte.is_waiting() && node.traffic.pending > 0;
            let may_respond = node.is_usable() || node.time_to_first_byte.measured().is_some();

            if node.id != silent && may_respond && !owes_response {
                self.probe_now(index, now);
            }
        }
    }

    /// Returns whether a request that was sent at `time` or later has been answered.
    fn has_answer_to_request_since(&self, time: Timestamp) -> bool {
        self.link_reference_nodes().any(|node| node.time_to_first_byte.has_answered_request_since(time))
    }

    /// Returns the nodes by which the link is measured: all of a small cluster, or a sample of a large one. The current
    /// node is always included, and may occur twice.
    pub(crate) fn link_reference_nodes(&self) -> impl Iterator<Item = &Node> {
        self.link_reference_indexes().map(|index| &self.nodes[index])
    }

    pub(crate) fn link_reference_indexes(&self) -> impl Iterator<Item = usize> {
        self.nodes.shuffled.iter().copied().take(self.policy.eager_nodes).chain(self.current())
    }
}
