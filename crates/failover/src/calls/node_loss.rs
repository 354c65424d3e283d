//! Finds out from probes whether the cluster has just lost a node, and may therefore be electing a leader (`election`).

use std::time::Duration;

use crate::Failover;
use crate::node::Node;
use crate::policy::election::{ELECTION_WINDOW, RECENT_PROBE};
use crate::reachability::Reachability;
use crate::time::Timestamp;

/// A node that takes part in elections, and how it responds at present.
#[derive(Clone, Copy)]
pub(super) struct Voter {
    pub index: usize,
    pub reachability: Reachability,
}

impl Failover {
    /// Returns the nodes that represent the cluster, each once: the reference nodes and the leader.
    pub(super) fn voters(&self, now: Timestamp) -> Vec<Voter> {
        let silence_limit = self.probe_silence_limit(now);

        let mut voters: Vec<Voter> = Vec::new();
        for index in self.link_reference_indexes().chain(self.leader()) {
            let node = &self.nodes[index];
            let is_listed = voters.iter().any(|voter| voter.index == index);
            if !is_listed && !node.identity.is_foreign() {
                voters.push(Voter { index, reachability: node.reachability_at(now, silence_limit) });
            }
        }

        voters
    }

    /// Returns when a node was lost, if the others may be electing its successor.
    pub(super) fn recent_node_loss(&self, now: Timestamp) -> Option<Timestamp> {
        let voters = self.voters(now);
        let healthy = count(&voters, Reachability::Healthy);
        let unreachable = count(&voters, Reachability::Unreachable);

        let has_leader = voters
            .iter()
            .any(|voter| Some(voter.index) == self.leader() && voter.reachability == Reachability::Healthy);
        if has_leader || unreachable * 2 > voters.len() {
            return None;
        }

        // If all nodes are silent, they or the link hang, and canaries would only add to that.
        if unreachable == 0 && !voters.iter().any(|voter| self.has_just_responded(*voter, now)) {
            return None;
        }

        // Where every node responds, a proxy may do so for one that is lost. Then a majority of the probes succeeds.
        let all_respond = voters.iter().all(|voter| voter.reachability.responds());
        if all_respond && (healthy * 2 <= voters.len() || self.is_probing_for_lost_node(now)) {
            return None;
        }

        let worst_present = if all_respond { Reachability::Healthy } else { Reachability::Unhealthy };
        let lost = voters.iter().filter(|voter| voter.reachability > worst_present);
        let latest_loss = lost.filter_map(|voter| lost_at(&self.nodes[voter.index])).max()?;

        let is_recent = now.since(latest_loss) < ELECTION_WINDOW;
        is_recent.then_some(latest_loss)
    }

    /// Returns whether the node responds, and no probe is pending that may yet show otherwise.
    fn has_just_responded(&self, voter: Voter, now: Timestamp) -> bool {
        if !voter.reachability.responds() {
            return false;
        }

        let Node { probes, stats, .. } = &self.nodes[voter.index];
        let answered_since_probe_began = probes.in_flight.is_some_and(|probe| stats.last_seen > Some(probe.started));
        !probes.is_pending() || answered_since_probe_began || probes.ended_within(RECENT_PROBE, now)
    }

    /// Returns whether a probe is pending for a node that was healthy until now, and may turn out to be lost.
    pub(super) fn is_probing_for_lost_node(&self, now: Timestamp) -> bool {
        if !self.may_send_canaries() {
            return false;
        }

        self.voters(now).iter().any(|voter| {
            let node = &self.nodes[voter.index];
            node.reachability() == Reachability::Healthy && node.probes.is_pending()
        })
    }

    pub(super) fn is_any_node_in_trouble(&self) -> bool {
        self.link_reference_nodes().any(|node| node.state().is_in_trouble())
    }

    /// Returns after how long a probe in flight shows that its node is silent.
    pub(super) fn probe_silence_limit(&self, now: Timestamp) -> Duration {
        self.policy.silence_floor.max(self.link_delay_from_probes(now))
    }

    /// Returns for how long the link may keep a response from beginning. Only successful probes show that during an
    /// election, because other responses may have waited for a leader.
    pub(super) fn link_delay_from_probes(&self, now: Timestamp) -> Duration {
        let best = self.link_reference_nodes().filter_map(|node| link_sample(node, now)).min();

        match best {
            Some(sample) => self.max_link_delay(sample.latency),
            None => self.max_link_delay(self.policy.attempt_timeout),
        }
    }
}

/// The latency of a probe as a measure of the link. Recent samples sort first, and among those the fastest.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct LinkSample {
    is_old: bool,
    latency: Duration,
}

fn link_sample(node: &Node, now: Timestamp) -> Option<LinkSample> {
    if node.reported.lacks_quorum() {
        // Its latest probes may have waited for a leader too.
        let latency = node.stats.successful_probes().map(|(_, latency)| latency).min()?;
        return Some(LinkSample { is_old: true, latency });
    }

    let (at, latency) = node.stats.successful_probes().next()?;
    Some(LinkSample { is_old: now.since(at) > RECENT_PROBE, latency })
}

fn count(voters: &[Voter], reachability: Reachability) -> usize {
    voters.iter().filter(|voter| voter.reachability == reachability).count()
}

/// Returns the best estimate of when a node that does not respond was lost.
fn lost_at(node: &Node) -> Option<Timestamp> {
    if node.is_usable() { node.latest_probe_at() } else { Some(node.health.since) }
}
