//! What a node reports about itself, in its health body and in its answers to requests.

use std::sync::Arc;

use super::time::Timestamp;

/// A node's role in the Raft group.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Role {
    Leader,
    Follower,
    Candidate,
    Learner,
}

impl Role {
    pub const ALL: [Self; 4] = [Self::Leader, Self::Follower, Self::Candidate, Self::Learner];

    /// Returns the name of the role in a health body.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Leader => "leader",
            Self::Follower => "follower",
            Self::Candidate => "candidate",
            Self::Learner => "learner",
        }
    }
}

/// The features of a node's backend that the older backend does not have.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Features {
    /// Writes may carry an idempotency key.
    pub idempotency_key: bool,
    /// Reads may require a minimum log index.
    pub min_index: bool,
    /// Stream events have ids, from which the stream can be resumed on another node.
    pub event_id: bool,
    /// Users may change their own account.
    pub account: bool,
}

impl Features {
    /// Returns the features that both support.
    #[must_use]
    pub fn and(self, other: Self) -> Self {
        Self {
            idempotency_key: self.idempotency_key && other.idempotency_key,
            min_index: self.min_index && other.min_index,
            event_id: self.event_id && other.event_id,
            account: self.account && other.account,
        }
    }
}

/// The body of a health check. Every field is optional, because the older backend reports none of them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct HealthReport {
    pub role: Option<Role>,
    pub term: Option<u64>,
    /// The id as nodes report it, which may be a number or a name.
    pub leader_id: Option<Arc<str>>,
    pub node_id: Option<Arc<str>>,
    pub commit_index: Option<u64>,
    pub last_applied: Option<u64>,
    pub quorum: Option<bool>,
    pub cluster_id: Option<Arc<str>>,
    pub version: Option<Arc<str>>,
    pub features: Features,
}

impl HealthReport {
    /// Returns whether both reports agree in every field that routing depends on.
    fn has_same_routing(&self, other: &Self) -> bool {
        self.role == other.role
            && self.term == other.term
            && self.quorum == other.quorum
            && self.leader_id == other.leader_id
            && self.node_id == other.node_id
    }
}

/// Everything that one node has reported about itself.
#[derive(Debug, Default, Hash)]
pub(crate) struct Reported {
    /// The last health body.
    pub health: Option<HealthReport>,
    /// Incremented whenever a field that routing depends on changes: role, term, leader, identity, quorum.
    pub routing_changes: u32,
    /// The log index that the node last reported as applied.
    pub applied: u64,
    stale_until: Option<Timestamp>,
}

impl Reported {
    /// Stores a new health body.
    pub fn receive(&mut self, report: HealthReport) {
        if !self.health.as_ref().is_some_and(|known| known.has_same_routing(&report)) {
            self.routing_changes = self.routing_changes.wrapping_add(1);
        }

        self.record_applied(report.last_applied);
        self.health = Some(report);
    }

    /// Stores the log index of an answer. A lower index than before counts too: the node was restored from a backup.
    pub fn record_applied(&mut self, index: Option<u64>) {
        self.applied = index.unwrap_or(self.applied);
    }

    /// Corrects the last report after the node denied being the leader.
    pub fn deny_leadership(&mut self) {
        if let Some(health) = &mut self.health
            && health.role == Some(Role::Leader)
        {
            health.role = None;
            self.routing_changes = self.routing_changes.wrapping_add(1);
        }
    }

    /// Drops who has last answered at the address, which may not have been its own node.
    pub fn forget_id(&mut self) {
        self.deny_leadership();
        if let Some(health) = &mut self.health {
            health.node_id = None;
            self.routing_changes = self.routing_changes.wrapping_add(1);
        }
    }

    /// Records that the node is behind the read index. It is avoided until the given time.
    pub fn mark_stale(&mut self, until: Timestamp) {
        self.stale_until = Some(until);
    }

    /// Records that the node answered a read, so that it is not behind the read index.
    pub fn clear_stale(&mut self) {
        self.stale_until = None;
    }

    /// Returns whether the node was recently behind the read index.
    pub fn is_stale(&self, now: Timestamp) -> bool {
        self.stale_until.is_some_and(|until| until > now)
    }

    /// Returns whether the node reported that it has no quorum. One that does not mention the quorum has none while it
    /// stands for election.
    pub fn lacks_quorum(&self) -> bool {
        let Some(health) = &self.health else { return false };

        match health.quorum {
            Some(has_quorum) => !has_quorum,
            None => health.role == Some(Role::Candidate),
        }
    }

    /// Returns the id that the node reports for itself.
    pub fn node_id(&self) -> Option<&Arc<str>> {
        self.health.as_ref()?.node_id.as_ref()
    }
}
