//! Success rate: a node that answers, but too often with errors, is avoided.
//!
//! Its success rate is compared with that of the *other* usable nodes, because errors that occur on all nodes are
//! caused by the requests. A node with too few recent requests is represented by its last answers, including health
//! checks. A node that is avoided is tried with an occasional read (`calls::trial`), and three consecutive successful requests make it
//! trusted again. Its health checks prove nothing.

use std::sync::Arc;

use super::Failover;
use super::journal::JournalEvent;
use super::node::Node;
use super::time::Timestamp;

impl Failover {
    /// Determines, after a failed request, whether the node at `index` fails too many of them.
    pub(crate) fn judge_success_rate(&mut self, index: usize, now: Timestamp) {
        let policy = &self.policy.success;
        let node = &self.nodes[index];
        let own = node.tally.window(now);
        if node.tally.is_low() || !node.usable() || own.all() < policy.requests || own.failed < policy.failures {
            return;
        }
        let Some(rate) = own.rate() else { return };
        let others =
            || self.nodes.iter().filter(|other| other.id != node.id && other.usable() && !other.tally.is_low());
        let passed_over = self.nodes.iter().filter(|other| other.tally.is_low()).count();
        if others().next().is_none() || passed_over >= (self.nodes.len() / policy.one_of.max(1)).max(1) {
            return;
        }
        let rates = others().filter_map(|other| self.rate_of(other, now));
        let (usual, deviation) = mean_and_deviation(rates);
        // With few requests, chance alone makes one node's rate lower than the others', the more so the more requests
        // fail overall.
        let chance = (usual * (100.0 - usual) / f64::from(own.all())).sqrt();
        let margin = policy.margin_points.max(policy.deviations * deviation.max(chance));
        if rate < usual - margin || rate < policy.least_percent {
            self.change_node(index, now, |node, cx| node.tally.found_low(cx.now, cx.policy));
            let event = JournalEvent::LowSuccessRate {
                node: Arc::clone(&self.nodes[index].url),
                percent: rate as u32,
                usual: usual as u32,
            };
            self.record(now, event);
        }
    }

    /// Returns the node's success rate in percent, over its recent requests or, with too few of them, over its last
    /// answers.
    fn rate_of(&self, node: &Node, now: Timestamp) -> Option<f64> {
        let window = node.tally.window(now);
        if window.all() >= self.policy.success.requests { window.rate() } else { node.tally.last_answers().rate() }
    }

    /// Trusts a node again after enough consecutive requests succeeded.
    pub(crate) fn trust_again(&mut self, index: usize, now: Timestamp) {
        self.change_node(index, now, |node, cx| node.tally.trust(cx.now));
        self.record(now, JournalEvent::SuccessRateRestored { node: Arc::clone(&self.nodes[index].url) });
    }
}

/// Returns the mean and the standard deviation of the rates in percent. Without any rates, the mean is 100.
fn mean_and_deviation(rates: impl Iterator<Item = f64> + Clone) -> (f64, f64) {
    let count = rates.clone().count();
    if count == 0 {
        return (100.0, 0.0);
    }
    let mean = rates.clone().sum::<f64>() / count as f64;
    let variance = rates.map(|rate| (rate - mean) * (rate - mean)).sum::<f64>() / count as f64;
    (mean, variance.sqrt())
}
