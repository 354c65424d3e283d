//! How far the log of the cluster has got, which is what each node's is measured against.

use failover::Timestamp;

use crate::evidence::Evidence;
use crate::policy::PROGRESS_COUNTS_FOR;
use crate::replication::Replication;
use crate::track::Finding;
use crate::tracks::Tracks;
use crate::{Contact, Fault, Key, NodeFacts};

#[derive(Debug)]
pub struct Logs {
    replication: Vec<Replication>,
    /// The highest commit index so far, and when it was last seen to grow.
    committed: Option<u64>,
    grew_at: Option<Timestamp>,
}

impl Logs {
    pub fn new(nodes: usize) -> Self {
        Self { replication: vec![Replication::default(); nodes], committed: None, grew_at: None }
    }

    pub fn of_node(&self, node: usize) -> &Replication {
        &self.replication[node]
    }

    /// Returns whether a new entry has lately been seen, and after `time`. It shows that a majority works, and that somebody has a
    /// way to its leader.
    pub fn has_grown_after(&self, time: Timestamp, now: Timestamp) -> bool {
        self.grew_at.is_some_and(|at| at > time && now.since(at) <= PROGRESS_COUNTS_FOR)
    }

    /// Discards the indexes from before a gap.
    pub fn interrupt(&mut self) {
        self.committed = None;
        self.replication.fill(Replication::default());
    }

    /// Returns for each node whether it lags.
    pub fn review(&mut self, nodes: &[Evidence], tracks: &Tracks, now: Timestamp) -> Vec<Finding> {
        let leader = leader_with_majority(nodes);
        for (node, (replication, evidence)) in self.replication.iter_mut().zip(nodes).enumerate() {
            replication.may_lag |= evidence.contact() == Contact::Lost || tracks.is_recorded(Key::Lagging(node));
            if let Some(facts) = evidence.facts() {
                replication.compare(facts, leader);
            }
        }

        let committed = highest_commit(nodes, &self.replication);
        if self.committed.is_some() && committed > self.committed {
            self.grew_at = Some(now);
        }
        // If all nodes or their leader say less, the cluster was restored from a backup.
        let is_any_left_out =
            nodes.iter().zip(&self.replication).any(|(node, log)| node.is_witness() && log.has_discarded_entries());
        let may_go_back = nodes.iter().all(Evidence::is_witness) || is_any_left_out;
        self.committed = if may_go_back { committed } else { self.committed.max(committed) };

        let review = |(node, replication): (usize, &mut Replication)| {
            let evidence = &nodes[node];
            let Some(facts) = evidence.facts() else { return Finding::Unknown };
            replication.measure_lag(facts, committed, now);

            let is_cut_off = tracks.nodes[node].cut_off.problem().is_some();
            if evidence.is_witness() && evidence.claim(node).quorum != Some(false) && !is_cut_off {
                // A node has not caught up because those that are ahead of it have fallen silent. But a leader has all that was
                // committed, so anything higher dates from before a restore.
                let may_lack_goal = tracks.nodes[node].lagging.is_found() && leader.is_none();
                let goal = if may_lack_goal { self.committed } else { committed };
                // A page that checks every 10 s needs long to find that a node falls behind slowly.
                return match (replication.review(facts, goal.unwrap_or(0), now), replication.lag()) {
                    (Finding::Absent, Some(entries @ 1..)) if tracks.is_recorded(Key::Lagging(node)) => {
                        Finding::Present(Fault::Lagging { entries })
                    }
                    (own, _) => own,
                };
            }

            // A node that loses its leader for a moment, again and again, must not gain new time with each.
            if is_cut_off || tracks.stopped.problem().is_some() || !evidence.is_witness() {
                replication.excuse();
            }
            Finding::Unknown
        };
        self.replication.iter_mut().enumerate().map(review).collect()
    }
}

fn leader_with_majority(nodes: &[Evidence]) -> Option<&NodeFacts> {
    let witnesses = nodes.iter().filter(|node| node.is_witness()).filter_map(Evidence::facts);
    witnesses.filter(|facts| facts.leads && facts.quorum == Some(true)).max_by_key(|facts| facts.term)
}

/// A node without a majority is ahead of one with a majority only if that was restored from a backup.
fn highest_commit(nodes: &[Evidence], logs: &[Replication]) -> Option<u64> {
    let telling = nodes.iter().zip(logs).filter(|(node, log)| node.is_witness() && !log.has_discarded_entries());
    let facts = telling.filter_map(|(node, _)| node.facts());
    facts.filter_map(|facts| Some((facts.quorum != Some(false), facts.committed?))).max().map(|(_, index)| index)
}
