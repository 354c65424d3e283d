//! Explains the choice of a node: the candidates in this client's order of preference, with the reason for or against
//! each.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::Failover;
use super::call::{CallSpec, Target};
use super::ids::CallId;
use super::node::{Node, NodeState};
use super::selection::Suitability;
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
    /// It is avoided because another node is much faster.
    LeftAsSlow,
    /// It was behind the newest state that this page has seen.
    Stale,
    /// It has recovered recently and is still on probation.
    Recovering,
    /// Clients had to leave it repeatedly, and do not return to it yet.
    Flapping,
    /// Too many of its requests fail.
    LowSuccessRate,
    /// It has no quorum.
    NoQuorum,
    /// It is throttled, because it asked for no requests for a while (429, 503), or is in maintenance.
    Held,
    Suspect,
    Failed,
    /// It had failed and is being checked again.
    Probing,
    /// It belongs to another cluster.
    Foreign,
    /// The operator has pinned another node.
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
        let chosen = self.choose_node(&call, now);
        let is_pinned = self.pinned_index(now).is_some();

        let mut listed = BTreeSet::new();
        let mut candidates = Vec::new();
        for index in self.preference_order() {
            let is_first_mention = listed.insert(index);
            if !is_first_mention {
                continue;
            }

            let node = &self.nodes[index];
            let status = if chosen == Some(index) {
                CandidateStatus::Taken
            } else if node.identity.is_foreign() {
                CandidateStatus::Foreign
            } else if is_pinned {
                CandidateStatus::NotRequired
            } else {
                why_not_chosen(self.suitability(index, &call, now), node)
            };
            candidates.push(Candidate { index, url: Arc::clone(&node.url), status });
        }

        candidates
    }
}

fn why_not_chosen(suitability: Suitability, node: &Node) -> CandidateStatus {
    match (suitability, node.state()) {
        (Suitability::Good | Suitability::UnconfirmedWrite | Suitability::NewlyAdded, _) => CandidateStatus::Spare,
        (Suitability::Slow, _) => CandidateStatus::Slow,
        (Suitability::SlowerThanOthers, _) => CandidateStatus::LeftAsSlow,
        (Suitability::Stale, _) => CandidateStatus::Stale,
        (Suitability::OnProbation, NodeState::Recovering) => CandidateStatus::Recovering,
        (Suitability::OnProbation, _) => CandidateStatus::Flapping,
        (Suitability::Unreliable, _) if node.success_rate.is_ejected() => CandidateStatus::LowSuccessRate,
        (Suitability::NoQuorum, _) => CandidateStatus::NoQuorum,
        (Suitability::Throttled | Suitability::OutOfService, _) => CandidateStatus::Held,
        (Suitability::Unreliable, _) | (Suitability::HalfOpen | Suitability::Suspect, NodeState::Suspect) => {
            CandidateStatus::Suspect
        }
        (Suitability::HalfOpen | Suitability::Suspect, _) => CandidateStatus::Probing,
        (Suitability::Foreign, _) => CandidateStatus::Foreign,
        (Suitability::Failed, NodeState::Probing) => CandidateStatus::Probing,
        (Suitability::Failed, _) => CandidateStatus::Failed,
    }
}
