//! Explains the choice of a node: the candidates in this client's order of preference, with the reason for or against
//! each.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::Failover;
use super::call::{CallSpec, Target};
use super::ids::CallId;
use super::node::{Node, NodeState};
use super::selection::Fitness;
use super::time::Timestamp;

/// A node as a candidate for the next request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Candidate {
    pub index: usize,
    pub url: Arc<str>,
    pub status: CandidateStatus,
}

/// The status of a candidate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CandidateStatus {
    /// The next request goes to this node.
    Taken,
    /// The node could serve the request, but another one is preferred.
    Spare,
    /// A request has been waiting for it for longer than usual.
    Slow,
    /// It was left because another node is much faster.
    LeftAsSlow,
    /// It was behind the newest state that this page has seen.
    Stale,
    /// It has recovered recently and is still being observed.
    Recovering,
    /// Clients had to leave it repeatedly, and do not return to it yet.
    Flapping,
    /// Too many of its requests fail.
    LowSuccessRate,
    /// It has no quorum.
    NoQuorum,
    /// It asked for no requests for a while, or is in maintenance.
    Held,
    Suspect,
    Failed,
    /// It had failed and is being checked again.
    Probing,
    /// It belongs to another cluster.
    Foreign,
    /// The operator requires another node.
    NotRequired,
}

impl CandidateStatus {
    /// Returns a stable identifier in kebab-case.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Taken => "taken",
            Self::Spare => "spare",
            Self::Slow => "slow",
            Self::LeftAsSlow => "left-as-slow",
            Self::Stale => "stale",
            Self::Recovering => "recovering",
            Self::Flapping => "flapping",
            Self::LowSuccessRate => "low-success-rate",
            Self::NoQuorum => "no-quorum",
            Self::Held => "held",
            Self::Suspect => "suspect",
            Self::Failed => "failed",
            Self::Probing => "probing",
            Self::Foreign => "foreign",
            Self::NotRequired => "not-required",
        }
    }
}

impl Failover {
    /// Returns, in order of preference, where a request for `target` would go now and why not to the other nodes.
    pub fn explain(&self, target: Target, now: Timestamp) -> Vec<Candidate> {
        let spec = CallSpec { target, read: target == Target::AnyNode, ..CallSpec::READ };
        let call = self.new_call(CallId(u64::MAX), spec, now);
        let taken = self.choose(&call, now);
        let required = self.requirement(now);
        let mut listed = BTreeSet::new();
        let in_order = self.sequence().filter(|index| listed.insert(*index));
        let candidate = |index: usize| {
            let node = &self.nodes[index];
            let status = if taken == Some(index) {
                CandidateStatus::Taken
            } else if node.identity.is_foreign() {
                CandidateStatus::Foreign
            } else if required.is_some() {
                CandidateStatus::NotRequired
            } else {
                refusal(self.fitness(index, &call, now), node)
            };
            Candidate { index, url: Arc::clone(&node.url), status }
        };
        in_order.map(candidate).collect()
    }
}

/// Returns why a request would not go to a node.
fn refusal(fitness: Fitness, node: &Node) -> CandidateStatus {
    match (fitness, node.state()) {
        (Fitness::Good | Fitness::LeftWriteOpen | Fitness::Unconfirmed, _) => CandidateStatus::Spare,
        (Fitness::Slow, _) => CandidateStatus::Slow,
        (Fitness::LeftAsSlow, _) => CandidateStatus::LeftAsSlow,
        (Fitness::Stale, _) => CandidateStatus::Stale,
        (Fitness::Watched, NodeState::Recovering) => CandidateStatus::Recovering,
        (Fitness::Watched, _) => CandidateStatus::Flapping,
        (Fitness::Flawed, _) if node.tally.is_low() => CandidateStatus::LowSuccessRate,
        (Fitness::NoQuorum, _) => CandidateStatus::NoQuorum,
        (Fitness::Held | Fitness::OutOfService, _) => CandidateStatus::Held,
        (Fitness::Flawed, _) | (Fitness::AnsweredOnce | Fitness::Suspect, NodeState::Suspect) => {
            CandidateStatus::Suspect
        }
        (Fitness::AnsweredOnce | Fitness::Suspect, _) => CandidateStatus::Probing,
        (Fitness::Foreign, _) => CandidateStatus::Foreign,
        (Fitness::Failed, NodeState::Probing) => CandidateStatus::Probing,
        (Fitness::Failed, _) => CandidateStatus::Failed,
    }
}
