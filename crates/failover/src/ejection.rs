//! Outlier ejection, as in gRPC: a node that answers, but too often with errors, is *ejected*. It stays usable, but calls
//! avoid it.
//!
//! Its success rate is compared with that of the *other* usable nodes, because errors that occur on all nodes are
//! caused by the requests. A node with too few recent requests is represented by its last results, including probes.
//! An ejected node is tried with an occasional read (`calls::trial`), and three consecutive successful requests readmit
//! it. Its probes prove nothing.

use std::sync::Arc;

use super::Failover;
use super::journal::JournalEvent;
use super::node::Node;
use super::time::Timestamp;

impl Failover {
    /// Ejects the node at `index`, after one of its attempts has failed, if too many of them do.
    pub(crate) fn eject_if_outlier(&mut self, index: usize, now: Timestamp) {
        let policy = &self.policy.success;
        let node = &self.nodes[index];
        if node.success_rate.is_ejected() || !node.is_usable() {
            return;
        }

        let results = node.success_rate.window(now);
        if results.total() < policy.requests || results.failed < policy.failures {
            return;
        }
        let Some(percent) = results.percent() else { return };

        let others: Vec<&Node> =
            self.usable_nodes_except(node.id).filter(|other| !other.success_rate.is_ejected()).collect();
        let ejected = self.count_nodes(|node| node.success_rate.is_ejected());
        let max_ejected = (self.nodes.len() / policy.one_of.max(1)).max(1);
        if others.is_empty() || ejected >= max_ejected {
            return;
        }

        let rates: Vec<f64> = others.iter().filter_map(|other| self.success_percent_of(other, now)).collect();
        let (usual, deviation) = mean_and_deviation(&rates);

        // With few requests, chance alone makes one node's rate lower than the others', the more so the more requests
        // fail overall.
        let deviation_by_chance = (usual * (100.0 - usual) / f64::from(results.total())).sqrt();
        let margin = policy.margin_points.max(policy.deviations * deviation.max(deviation_by_chance));

        if percent < usual - margin || percent < policy.least_percent {
            self.change_node(index, now, |node, cx| node.success_rate.eject(cx.now, cx.policy));

            let node = Arc::clone(&self.nodes[index].url);
            self.record(now, JournalEvent::LowSuccessRate { node, percent: percent as u32, usual: usual as u32 });
        }
    }

    /// Ends the ejection of a node after enough consecutive requests succeeded.
    pub(crate) fn readmit(&mut self, index: usize, now: Timestamp) {
        self.change_node(index, now, |node, cx| node.success_rate.readmit(cx.now));
        self.record(now, JournalEvent::SuccessRateRestored { node: Arc::clone(&self.nodes[index].url) });
    }

    /// Returns the node's success rate over its recent requests or, with too few of them, over its last results.
    fn success_percent_of(&self, node: &Node, now: Timestamp) -> Option<f64> {
        let window = node.success_rate.window(now);
        if window.total() >= self.policy.success.requests {
            return window.percent();
        }

        node.success_rate.last_results().percent()
    }
}

/// Returns the mean and the standard deviation of the rates in percent. Without any rates, the mean is 100.
fn mean_and_deviation(rates: &[f64]) -> (f64, f64) {
    if rates.is_empty() {
        return (100.0, 0.0);
    }

    let count = rates.len() as f64;
    let mean = rates.iter().sum::<f64>() / count;
    let variance = rates.iter().map(|rate| (rate - mean) * (rate - mean)).sum::<f64>() / count;
    (mean, variance.sqrt())
}
