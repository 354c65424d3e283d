//! The line between the page and the nodes, which all requests share. A wait counts against a node only as far as the
//! line does not explain it.
//!
//! A line is slow in two ways:
//!
//! - **A long round trip.** The round trip of the line is the shortest among the nodes: if one of them answers quickly,
//!   the line is not the cause. A node that owes a response counts with the time that it has been silent. Before a silence
//!   is judged, the other nodes are therefore checked as *witnesses*. If they answer, the silent node is blamed on time; if
//!   they are silent too, every limit grows with their silence.
//! - **Little bandwidth.** While a download arrives, other responses queue behind it. Their clocks stand still until a
//!   witness, which was sent later, has overtaken them.
//!
//! `calls::transfer` decides about the download itself.
//!
//! While all nodes are silent, none is suspected for 3 s, or for the timeout of a request if the page has never heard
//! from one. If the witnesses are slow, every limit grows to three of their round trips. If the line turns slow between
//! two reads, one copy of a read is already on its way; it is cancelled with the first packet of the original.

use std::hash::{Hash, Hasher};
use std::time::Duration;

use super::Failover;
use super::ids::NodeId;
use super::node::Node;
use super::policy::line::{ASSUMED_ROUND_TRIP, RATE_MEMORY, ROUND_TRIPS_A_REQUEST, SLOW_ROUND_TRIP, WINDOW_BYTES};
use super::time::{Timestamp, micros_of};

/// What has arrived over the line.
#[derive(Debug, Default)]
pub(crate) struct Line {
    /// Whether any node has ever answered.
    is_known: bool,
    /// The bytes of all responses so far.
    carried: u64,
    /// When a part of a download last arrived.
    flowed_at: Option<Timestamp>,
    /// The bytes per second during the last large response, and when that ended.
    rate: Option<(u64, Timestamp)>,
}

impl Hash for Line {
    /// Only differences of the byte count influence behaviour, and those who need one hold its beginning.
    fn hash<H: Hasher>(&self, state: &mut H) {
        let Self { is_known, carried: _, flowed_at, rate } = self;
        (is_known, flowed_at, rate).hash(state);
    }
}

impl Line {
    pub fn carried(&self) -> u64 {
        self.carried
    }

    /// Records that a part of a response has arrived.
    pub fn carry(&mut self, bytes: u64, is_download: bool, now: Timestamp) {
        self.carried = self.carried.saturating_add(bytes);
        if is_download {
            self.flowed_at = Some(now);
        }
    }

    /// Records that the line carried `bytes` during the time that a response `took`.
    pub fn measured(&mut self, bytes: u64, took: Duration, now: Timestamp) {
        if bytes >= WINDOW_BYTES {
            self.rate = Some((rate_of(bytes, took), now));
        }
    }

    /// Returns the speed of the line in bytes per second, if it was measured recently.
    pub fn rate(&self, now: Timestamp) -> Option<u64> {
        self.rate.filter(|(_, at)| now.since(*at) < RATE_MEMORY).map(|(rate, _)| rate)
    }

    /// Returns for how long a copy that loses would occupy the line.
    pub fn price_of_copy(&self, now: Timestamp) -> Duration {
        self.rate(now).map_or(Duration::ZERO, |rate| Duration::from_micros(WINDOW_BYTES * 1_000_000 / rate.max(1)))
    }
}

/// Returns the bytes per second.
pub(crate) fn rate_of(bytes: u64, took: Duration) -> u64 {
    bytes.saturating_mul(1_000_000) / micros_of(took).max(1)
}

impl Failover {
    /// Records that the node at `index` began to answer a request from `sent` after `took`.
    pub(crate) fn echo_came(&mut self, index: usize, sent: Timestamp, took: Duration) {
        self.line.is_known = true;
        self.nodes[index].echo.answered(sent, took.min(self.policy.attempt_timeout));
    }

    /// Returns the shortest round trip that was last measured to a node; zero before the first.
    pub(crate) fn measured_round_trip(&self) -> Duration {
        self.witnesses().filter_map(|node| node.echo.measured()).min().unwrap_or_default()
    }

    /// Returns the least that the round trip of the line can be now.
    pub(crate) fn round_trip(&self, now: Timestamp) -> Duration {
        // The first requests of a page also have to open their connections.
        let assumed = if self.line.is_known { ASSUMED_ROUND_TRIP } else { self.policy.attempt_timeout };
        let measured = self.witnesses().filter_map(|node| node.echo.round_trip(now, assumed)).min();
        let longest_wait =
            || self.witnesses().filter_map(|node| node.echo.wait(now)).max().map(|wait| wait.min(assumed));
        measured.or_else(longest_wait).unwrap_or(ASSUMED_ROUND_TRIP)
    }

    /// Returns how long a request may wait for its response because of a line with this round trip.
    pub(crate) fn allowance(&self, round_trip: Duration) -> Duration {
        round_trip.saturating_mul(ROUND_TRIPS_A_REQUEST).min(self.policy.attempt_timeout)
    }

    /// Returns until when the line explains that nothing has come from `node` since `quiet_since`, if that is later than
    /// `now`. `limit` is the silence that would otherwise count against it.
    pub(crate) fn excused_until(
        &mut self,
        node: NodeId,
        quiet_since: Timestamp,
        limit: Duration,
        now: Timestamp,
    ) -> Option<Timestamp> {
        let mut until = quiet_since + limit;
        if now.since(quiet_since) >= self.policy.probe_timeout
            && !self.was_overtaken(quiet_since)
            && !self.has_flowed_since(quiet_since)
        {
            self.suspect_network(quiet_since, now);
        }
        // A request that was sent at about the same time may be ahead in the queue by chance.
        let overdue = quiet_since + self.policy.silence_floor / 2;
        if !self.was_overtaken(overdue) {
            if self.is_downloading(quiet_since, now) {
                if now >= overdue {
                    self.ask_witnesses(node, now);
                }
                until = until.max(now + self.policy.hedge_low);
            }
            until = self.line.flowed_at.map_or(until, |at| until.max(at + limit));
        }
        Some(until).filter(|until| *until > now)
    }

    /// Returns whether a request has been waiting for the node for longer than the node and the line usually take.
    pub(crate) fn is_slow(&self, node: &Node, now: Timestamp) -> bool {
        node.slow(now, &self.policy, || self.usual_wait(self.round_trip(now)))
    }

    /// Returns how long a read may wait on a line with this round trip, however fast its node has been. On a fast line, the
    /// node's own latency is the better measure.
    pub(crate) fn usual_wait(&self, round_trip: Duration) -> Duration {
        if round_trip > SLOW_ROUND_TRIP { self.allowance(round_trip) } else { round_trip }
    }

    /// Returns whether a download has made progress since `time`, so that a response may have queued behind it.
    pub(crate) fn has_flowed_since(&self, time: Timestamp) -> bool {
        self.line.flowed_at.is_some_and(|at| at > time)
    }

    /// Checks the other nodes because `node` has been silent since `quiet_since`, unless one of them has answered a later
    /// request.
    pub(crate) fn seek_witness(&mut self, node: NodeId, quiet_since: Timestamp, now: Timestamp) {
        if !self.was_overtaken(quiet_since) {
            self.ask_witnesses(node, now);
        }
    }

    fn ask_witnesses(&mut self, silent: NodeId, now: Timestamp) {
        let is_needed = |node: &Node| {
            let owes_a_response = node.echo.is_asked() && node.traffic.pending > 0;
            node.id != silent && !owes_a_response && (node.usable() || node.echo.measured().is_some())
        };
        let needed: Vec<usize> = self.witness_indexes().filter(|index| is_needed(&self.nodes[*index])).collect();
        for index in needed {
            self.ask_for_probe(index, now);
        }
    }

    /// Returns whether a request that was sent at `time` or later has been answered.
    fn was_overtaken(&self, time: Timestamp) -> bool {
        self.witnesses().any(|node| node.echo.has_answered_since(time))
    }

    /// Returns the nodes by which the line is judged. In a large cluster, a few stand for all.
    fn witnesses(&self) -> impl Iterator<Item = &Node> {
        self.witness_indexes().map(|index| &self.nodes[index])
    }

    pub(crate) fn witness_indexes(&self) -> impl Iterator<Item = usize> {
        self.nodes.own_order.iter().copied().take(self.policy.eager_nodes).chain(self.home())
    }
}
