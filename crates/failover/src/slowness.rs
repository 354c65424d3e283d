//! Relative slowness: a current node that works, but is much slower than another node, is left for that one.
//!
//! The latency of the current node's last sixteen reads is compared with fresh measurements of the other nodes: reads with
//! reads where another node has answered some recently, otherwise probes with probes. When there are no fresh measurements,
//! the current and the other nodes are probed once a second for a few seconds. One read in thirty-two is sent to another
//! node, which reveals nodes whose health endpoint is fast while their requests are slow. A node that the operator chose is
//! neither left nor sampled, but its slowness is reported.

use std::sync::Arc;
use std::time::Duration;

use super::Failover;
use super::calls::Call;
use super::ids::NodeId;
use super::journal::JournalEvent;
use super::node::Node;
use super::probe_schedule::NextProbe;
use super::selection::Suitability;
use super::speed::{Comparison, fresh_median, median};
use super::time::Timestamp;
use super::timers::Timer;

/// A series of probes that measures the latency of the other nodes.
#[derive(Clone, Copy, Debug, Hash)]
struct Measurement {
    next_probes_at: Timestamp,
    until: Timestamp,
}

/// The state of the comparison between the current node and the others.
#[derive(Debug, Default, Hash)]
pub(crate) struct Slowness {
    /// Which current node has been much slower than another node, and since when.
    slow_since: Option<(NodeId, Timestamp)>,
    evaluated_at: Option<Timestamp>,
    measurement: Option<Measurement>,
    last_measurement_began: Option<Timestamp>,
    /// The number of reads that could have been sent to another node as samples.
    eligible_reads: u64,
}

impl Slowness {
    /// Returns when the next round of probes is due.
    pub fn due(&self) -> Option<Timestamp> {
        self.measurement.map(|measurement| measurement.next_probes_at)
    }
}

impl Failover {
    /// Determines, after a read or a probe was answered, whether the current node is much slower than another one.
    pub(crate) fn evaluate_slowness(&mut self, now: Timestamp) {
        let policy = &self.policy.slowness;
        if self.slowness.evaluated_at.is_some_and(|at| now.since(at) < policy.judged_every) {
            return;
        }
        self.slowness.evaluated_at = Some(now);

        let Some(index) = self.current() else { return };
        let node = &self.nodes[index];
        if self.nodes.len() == 1 || !node.is_usable() || node.speed.slower().is_some() {
            return;
        }

        let noticeable_latency = node.stats.recent_reads.median().filter(|latency| *latency >= policy.margin);
        let Some(latency) = noticeable_latency else {
            self.slowness.slow_since = None;
            return;
        };

        let Some(comparison) = self.find_much_faster_node(node, now) else {
            self.slowness.slow_since = None;
            self.begin_measurement_if_needed(index, latency, now);
            return;
        };

        let (slow_node, since) = *self.slowness.slow_since.get_or_insert((node.id, now));
        if slow_node != node.id {
            self.slowness.slow_since = Some((node.id, now));
        } else if now.since(since) >= policy.lasts {
            self.leave_slow_node(index, comparison, now);
        }
    }

    /// Determines, after a probe of a node that counts as slow, whether it keeps up with the others again. Only like
    /// measurements are compared, so the node's last probes are compared with theirs, regardless of their age.
    pub(crate) fn reevaluate_slow_node(&mut self, index: usize, now: Timestamp) {
        let node = &self.nodes[index];
        let Some(comparison) = node.speed.slower() else { return };
        let Some(latency) = self.median_of_last_probes(node) else { return };

        let fast_nodes = self.usable_nodes_except(node.id).filter(|other| other.speed.slower().is_none());
        let Some(fastest) = fast_nodes.filter_map(|other| self.median_of_last_probes(other)).min() else { return };

        let policy = &self.policy.slowness;
        let keeps_up =
            latency <= fastest.saturating_mul(policy.return_percent) / 100 || latency <= fastest + policy.return_margin;
        self.change_node(index, now, |node, cx| {
            node.speed.record_comparison(keeps_up, cx.now, cx.policy);
            if node.speed.slower().is_none() {
                node.stats.recent_reads.clear();
            }
        });

        let node = &self.nodes[index];
        if node.speed.slower().is_none() {
            let than = self.nodes.url_of(comparison.faster_node);
            self.record(now, JournalEvent::NoLongerSlow { node: Arc::clone(&node.url), than });
        }
    }

    /// Probes the current node and the first of the others once more.
    pub(crate) fn on_measurement_timer(&mut self, now: Timestamp) {
        let Some(measurement) = self.slowness.measurement else { return };
        if now >= measurement.until || !self.page.visible {
            self.slowness.measurement = None;
            return;
        }

        let current = self.current();
        let others = self.nodes.shuffled.iter().copied().filter(|index| Some(*index) != current);
        let measured: Vec<usize> = current.into_iter().chain(others.take(self.policy.slowness.look_at)).collect();
        for index in measured {
            if self.nodes[index].is_usable() {
                self.nodes[index].probes.plan(NextProbe::By(now));
                self.update_probe_timer(index);
            }
        }

        let next_probes_at = now + self.policy.slowness.look_every;
        self.slowness.measurement = Some(Measurement { next_probes_at, ..measurement });
        self.timers.set(next_probes_at, Timer::Measurement);
    }

    /// Returns the node that this read is sent to as a sample instead of a slow current node, if it is the read's turn.
    pub(crate) fn sample_for_latency(&mut self, call: &Call, now: Timestamp) -> Option<NodeId> {
        if !call.spec.is_ordinary_read() || call.spec.background || self.nodes.len() <= 1 {
            return None;
        }

        let current = self.current()?;
        if self.preferred_index() == Some(current) || self.operator.has_pinned_node() {
            return None;
        }

        let policy = &self.policy.slowness;
        let latency = self.nodes[current].stats.recent_reads.median()?;
        if latency < policy.margin {
            return None;
        }

        self.slowness.eligible_reads += 1;
        let sample_number = self.slowness.eligible_reads / policy.sample_every;
        if !self.slowness.eligible_reads.is_multiple_of(policy.sample_every) {
            return None;
        }

        let mut candidates = self.nodes.shuffled.clone();
        candidates.retain(|index| *index != current && self.suitability(*index, call, now) == Suitability::Good);

        // Each node is sampled several times in a row, because a comparison needs several fresh answers of the same
        // node.
        let position = (sample_number as usize / policy.fresh_answers).checked_rem(candidates.len())?;
        Some(self.nodes[candidates[position]].id)
    }

    /// Returns the comparison with the fastest of the usable nodes that are faster than `node` by a significant margin.
    fn find_much_faster_node(&self, node: &Node, now: Timestamp) -> Option<Comparison> {
        let policy = &self.policy.slowness;

        let comparisons = self.usable_nodes_except(node.id).filter_map(|other| self.compare_latency(node, other, now));
        let significant = comparisons.filter(|comparison| {
            let Comparison { latency, faster_latency, .. } = *comparison;
            latency > faster_latency.saturating_mul(policy.factor) && latency >= faster_latency + policy.margin
        });
        significant.min_by_key(|comparison| comparison.faster_latency)
    }

    /// Compares the latencies of two nodes, either for reads or for probes; `None` without fresh measurements.
    fn compare_latency(&self, node: &Node, other: &Node, now: Timestamp) -> Option<Comparison> {
        let policy = &self.policy.slowness;

        if let Some(faster_latency) = fresh_median(other.stats.recent_reads.newest_first(), policy, now) {
            let latency = match node.stats.recent_reads.median() {
                Some(latency) => latency,
                None => fresh_median(node.stats.recent_reads.newest_first(), policy, now)?,
            };
            return Some(Comparison { latency, faster_node: other.id, faster_latency });
        }

        let latency = fresh_median(node.stats.successful_probes(), policy, now)?;
        let faster_latency = fresh_median(other.stats.successful_probes(), policy, now)?;
        Some(Comparison { latency, faster_node: other.id, faster_latency })
    }

    fn median_of_last_probes(&self, node: &Node) -> Option<Duration> {
        let count = self.policy.slowness.fresh_answers;
        if node.stats.successful_probes().count() < count {
            return None;
        }

        median(node.stats.successful_probes().take(count).map(|(_, latency)| latency))
    }

    /// Marks the current node as slow, together with every other node that is as slow, so that its successor is a fast one.
    fn leave_slow_node(&mut self, current: usize, comparison: Comparison, now: Timestamp) {
        self.slowness.slow_since = None;
        self.slowness.measurement = None;
        self.mark_slow(current, comparison, now);

        for index in 0..self.nodes.len() {
            let node = &self.nodes[index];
            let is_decided = index == current || node.id == comparison.faster_node || node.speed.slower().is_some();
            if is_decided || !node.is_usable() {
                continue;
            }

            if let Some(comparison) = self.find_much_faster_node(node, now) {
                self.mark_slow(index, comparison, now);
            }
        }
    }

    fn mark_slow(&mut self, index: usize, comparison: Comparison, now: Timestamp) {
        self.change_node(index, now, |node, cx| node.speed.mark_slower(comparison, cx.now, cx.policy));

        let Some(than) = self.nodes.url_of(comparison.faster_node) else { return };
        let event = JournalEvent::FoundSlow {
            node: Arc::clone(&self.nodes[index].url),
            latency: comparison.latency,
            than,
            other: comparison.faster_latency,
            kept: self.preferred_index() == Some(index),
        };
        self.record(now, event);
    }

    /// Starts a series of probes if the current node is slow and the speed of the others is unknown, or if it is much slower
    /// than it used to be.
    fn begin_measurement_if_needed(&mut self, current: usize, latency: Duration, now: Timestamp) {
        let policy = &self.policy.slowness;
        let is_too_soon =
            self.slowness.last_measurement_began.is_some_and(|at| now.since(at) < policy.measurement_pause);
        if is_too_soon || self.slowness.measurement.is_some() || !self.page.visible {
            return;
        }

        let node = &self.nodes[current];
        if self.usable_nodes_except(node.id).count() == 0 {
            return;
        }

        let lacks_comparison = latency > policy.look_from
            && self.usable_nodes_except(node.id).all(|other| self.compare_latency(node, other, now).is_none());
        let usual = node.stats.reads.lifetime().percentile(50);
        let has_slowed_down = usual.is_some_and(|usual| latency > usual.saturating_mul(policy.factor));

        if lacks_comparison || has_slowed_down {
            self.slowness.last_measurement_began = Some(now);
            self.slowness.measurement =
                Some(Measurement { next_probes_at: now, until: now + policy.measurement_duration });
            self.on_measurement_timer(now);
        }
    }

    pub(crate) fn usable_nodes_except(&self, id: NodeId) -> impl Iterator<Item = &Node> {
        self.nodes.iter().filter(move |node| node.id != id && node.is_usable())
    }
}
