//! Whether two nodes claim to lead, and which node could take over.

use failover::Timestamp;

use crate::diagnosis::Diagnosis;
use crate::policy::CLAIM_HOLDS;
use crate::usability::Usability;
use crate::{Bookings, Fault, Key, Status};

/// Two nodes claim to be the leader. The one with the newer term is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TwoLeaders {
    pub leader: usize,
    pub term: u64,
    pub deposed: usize,
    pub old_term: u64,
}

/// Who leads the cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Leadership {
    Nobody,
    One { node: usize, term: Option<u64> },
    Two(TwoLeaders),
}

impl Leadership {
    /// Judges the claims of one moment, each a node with its term. Older backends make them only in their metrics.
    pub fn among(claims: &[(usize, u64)]) -> Self {
        let newest = |except: Option<usize>| {
            claims.iter().copied().filter(|(node, _)| Some(*node) != except).max_by_key(|(_, term)| *term)
        };
        let Some((leader, term)) = newest(None) else { return Self::Nobody };
        match newest(Some(leader)) {
            Some((deposed, old_term)) => Self::Two(TwoLeaders { leader, term, deposed, old_term }),
            None => Self::One { node: leader, term: Some(term) },
        }
    }
}

/// Why a node cannot be asked to become the leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Obstacle {
    /// It does not answer, or is no member.
    Silent,
    Leads,
    /// It does not vote yet.
    Learner,
    OutOfService,
    /// It fails requests or is unstable, or the travellers of some gateway would have no way to it.
    Unusable,
    /// The travellers of a gateway depend on the present leader, and may have no way to another.
    LeaderIsNeeded,
    /// Not every node has been checked.
    Unchecked,
    /// It has no contact with the majority.
    Apart,
    /// One of its links is cut.
    Cut,
    /// One further failure would cost the majority.
    AtRisk,
    Behind {
        entries: u64,
    },
}

/// The newest claim to be the leader.
#[derive(Debug, Default)]
pub(crate) struct Reign {
    /// Its term and its node.
    claim: Option<(u64, usize)>,
    since: Timestamp,
    /// The newest term in which any node has had a leader, which the observer may not reach.
    term: Option<u64>,
    /// When that last changed.
    pub elected_at: Timestamp,
}

impl Reign {
    pub fn review(&mut self, diagnosis: &Diagnosis<'_>, now: Timestamp) {
        let newest = diagnosis.claimants().filter_map(|(node, claim)| Some((claim.term?, node))).max();
        if newest != self.claim {
            (self.claim, self.since) = (newest, now);
        }

        let claims = diagnosis.witnesses().map(|node| diagnosis.peers.claims[node]);
        let term = claims.filter(|claim| claim.quorum == Some(true)).filter_map(|claim| claim.term).max();
        if term.is_some_and(|term| self.term.replace(term).is_some_and(|before| before != term)) {
            self.elected_at = now;
        }
    }

    /// Returns another claim that is still made some time after the newest one became known.
    pub fn rival(&self, diagnosis: &Diagnosis<'_>) -> Option<TwoLeaders> {
        let (term, leader) = self.claim?;
        let mut others = diagnosis.claimants().filter(|(node, _)| *node != leader);
        let (deposed, claim) = others.find(|(_, claim)| claim.at >= self.since + CLAIM_HOLDS)?;
        Some(TwoLeaders { leader, term, deposed, old_term: claim.term? })
    }
}

impl Status {
    pub fn leadership(&self) -> Leadership {
        match (self.two_leaders, self.leader.filter(|leader| leader.leads)) {
            (Some(two), _) => Leadership::Two(two),
            (None, Some(leader)) => Leadership::One { node: leader.node, term: leader.term },
            (None, None) => Leadership::Nobody,
        }
    }

    /// Returns whether a node can be asked to become the leader now.
    ///
    /// # Errors
    /// Returns what stands against it.
    pub fn can_lead(&self, node: usize) -> Result<(), Obstacle> {
        let candidate = self.nodes.get(node).filter(|node| node.answers());
        let candidate = candidate.ok_or(Obstacle::Silent)?;
        if self.leading() == Some(node) {
            return Err(Obstacle::Leads);
        }
        if candidate.is_learner {
            return Err(Obstacle::Learner);
        }
        if candidate.is_out_of_service() {
            return Err(Obstacle::OutOfService);
        }

        self.may_fail().ok_or(Obstacle::Unchecked)?;
        if self.network.is_apart(node) || self.problem(Key::CutOff(node)).is_some() {
            return Err(Obstacle::Apart);
        }

        let has_lasting_cut = self
            .problems
            .iter()
            .any(|problem| matches!(problem.fault, Fault::LinkCut { .. }) && problem.key.nodes().contains(&node));
        if has_lasting_cut || self.network.cuts.iter().any(|cut| cut.from == node || cut.to == node) {
            return Err(Obstacle::Cut);
        }
        if !self.can_afford_election() {
            return Err(Obstacle::AtRisk);
        }
        if self.usability(node) < Usability::Usable || (candidate.is_unusable_somewhere && !self.has_forwarder_to(node))
        {
            return Err(Obstacle::Unusable);
        }
        if self.bookings != Bookings::No && self.leading().is_some_and(|leader| self.is_last_resort(leader)) {
            return Err(Obstacle::LeaderIsNeeded);
        }

        match candidate.lag {
            Some(entries) if candidate.is_behind() => Err(Obstacle::Behind { entries }),
            _ => Ok(()),
        }
    }

    /// Returns whether a node is to spare, which may be a leader that is not counted on. Another may be the cure for its problem.
    fn can_afford_election(&self) -> bool {
        let is_leader_missing = self.leading().is_some_and(|leader| !self.nodes[leader].is_dependable);
        !self.is_stopped() && self.tolerance_of_majority(&[]).is_some_and(|spares| spares > 0 || is_leader_missing)
    }

    /// Returns whether a node that travellers can use would forward their bookings to this `leader`.
    fn has_forwarder_to(&self, leader: usize) -> bool {
        let forwarders = self.nodes_where(|node| node.forwards_writes == Some(true) && !node.is_unusable_somewhere);
        // While all bookings fail, the present leader is blamed for none, although it may be the one that fails them.
        let suspect = self.leading().filter(|_| self.bookings == Bookings::No);
        let is_fit = |node: usize| Some(node) != suspect && self.usability(node) == Usability::Fit;
        forwarders.into_iter().any(|node| node != leader && is_fit(node))
    }

    /// Returns whether bookings get to any leader through whichever node a gateway reaches.
    pub fn do_all_forward(&self) -> bool {
        self.nodes.iter().filter(|node| node.answers()).all(|node| node.forwards_writes == Some(true))
    }

    /// Returns whether bookings may be slow or fail while this node leads. Every booking waits for the leader.
    pub fn would_lead_badly(&self, node: usize) -> bool {
        self.nodes
            .get(node)
            .is_some_and(|state| state.is_slow() || state.has_relapsed || self.usability(node) < Usability::Usable)
    }

    /// Returns the nodes that would lead badly, and that the cluster may choose by itself if `node` gives the lead up.
    pub fn bad_successors_of(&self, node: usize) -> Vec<usize> {
        if self.leading() != Some(node) {
            return Vec::new();
        }
        let voters = self.possible_successors(node).filter(|other| !self.nodes[*other].is_learner);
        voters.filter(|other| self.would_lead_badly(*other)).collect()
    }

    /// Returns the node that should take over from the leader: of the `candidates` that can, the one that lacks the fewest entries.
    /// One that every gateway can use is preferred, and then one that would not lead badly.
    ///
    /// # Errors
    /// Returns the reason if none can.
    pub fn successor(&self, candidates: &[usize]) -> Result<usize, Obstacle> {
        let able = candidates.iter().copied().filter(|node| self.can_lead(*node).is_ok());
        let rank = |node: &usize| {
            let state = &self.nodes[*node];
            (state.is_unusable_somewhere, self.would_lead_badly(*node), state.lag.unwrap_or(u64::MAX))
        };
        if let Some(best) = able.min_by_key(rank) {
            return Ok(best);
        }

        // A reason that concerns the whole cluster is more useful than one that concerns a single node.
        let obstacles: Vec<Obstacle> = candidates.iter().filter_map(|node| self.can_lead(*node).err()).collect();
        let of_cluster =
            obstacles.iter().find(|obstacle| matches!(obstacle, Obstacle::AtRisk | Obstacle::LeaderIsNeeded));
        Err(of_cluster.or(obstacles.first()).copied().unwrap_or(Obstacle::Silent))
    }
}
