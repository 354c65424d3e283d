//! Chooses the node that a call is sent to.

use std::cmp::Reverse;

use super::Call;
use crate::Failover;
use crate::call::Target;
use crate::selection::Suitability;
use crate::snapshot::ClusterMode;
use crate::time::Timestamp;

/// How a node compares with the others as the next one for a call. Smaller is better, and earlier fields count for more.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Rank {
    was_tried_at_another_address: bool,
    is_unresponsive: bool,
    suitability: Suitability,
    round_robin_position: usize,
    /// Of the nodes that have left a write unconfirmed, the one that did so longest ago is asked first.
    unconfirmed_turn: Option<usize>,
}

impl Failover {
    /// Returns the next node for `call`, or `None` when every node that it may use was tried in this round.
    pub(crate) fn choose_node(&self, call: &Call, now: Timestamp) -> Option<usize> {
        if self.attempts_exhausted(call) {
            return None;
        }

        if let Some(pinned) = self.pinned_index(now) {
            if self.was_tried(pinned, call) || self.nodes[pinned].identity.is_foreign() {
                return None;
            }
            return Some(pinned);
        }

        if let Some(id) = call.sampled_node
            && let Some(sampled) = self.nodes.index_of(id)
            && call.trace.is_empty()
            && self.nodes[sampled].is_usable()
        {
            return Some(sampled);
        }

        if call.findings.ignore_read_index {
            return self.freshest_node(call, now);
        }

        if let Some(index) = self.resume_error_search(call, now) {
            return Some(index);
        }

        if !self.uses_round_robin()
            && let Some(default) = self.default_node(call)
            && !self.was_tried(default, call)
            && self.is_acceptable_default(default, call, now)
        {
            return Some(default);
        }

        self.best_untried_node(call, now)
    }

    /// Returns the next node for `call` if that node is likely to answer.
    pub(super) fn choose_responsive_node(&self, call: &Call, now: Timestamp) -> Option<usize> {
        self.choose_node(call, now).filter(|index| self.nodes[*index].is_usable_or_half_open())
    }

    /// Returns how suitable the node at `index` is for this call.
    pub(crate) fn suitability(&self, index: usize, call: &Call, now: Timestamp) -> Suitability {
        if self.may_ask_avoided_node(index, call, now) {
            return Suitability::Unreliable;
        }

        let node = &self.nodes[index];
        let general = self.general_suitability(node, call.spec.target, now);
        if !matches!(general, Suitability::Good | Suitability::OnProbation) {
            return general;
        }

        if general == Suitability::Good && self.would_delay(index, call, now) {
            return Suitability::Slow;
        }

        if call.spec.read && !call.findings.ignore_read_index && node.reported.is_stale(now) {
            return Suitability::Stale;
        }

        // If reports name a leader, the write goes there whatever happened to the last one.
        let seeks_leader = call.spec.target == Target::Leader && self.leader().is_none();
        if seeks_leader && self.leadership.unconfirmed_turn(node.id).is_some() {
            return Suitability::UnconfirmedWrite;
        }

        general
    }

    /// Returns whether the call would probably have to wait at the node at `index`, or for a connection to it.
    fn would_delay(&self, index: usize, call: &Call, now: Timestamp) -> bool {
        let node = &self.nodes[index];

        // For a write, slowness does not count, because other nodes would forward it to the same leader.
        if call.spec.target == Target::AnyNode && self.has_overdue_attempt(node, now) {
            return true;
        }
        if self.counts_towards_connection_limit(call, index) && self.is_origin_unresponsive(node.origin, now) {
            return true;
        }

        call.is_long_poll() && self.is_full_of_long_requests(node.origin)
    }

    /// Returns whether the call has made all the attempts that it may make.
    pub(super) fn attempts_exhausted(&self, call: &Call) -> bool {
        call.attempt_count() >= self.max_attempts()
    }

    /// Returns the maximum number of attempts per call in the present state of the cluster.
    fn max_attempts(&self) -> u32 {
        if self.local_fault.is_confirmed() {
            return 1;
        }

        match self.mode() {
            ClusterMode::Normal | ClusterMode::Degraded => u32::MAX,
            // One node has answered a probe. The retry budget limits what is sent to it.
            _ if self.summary.half_open > 0 => u32::MAX,
            // Every node has failed or is suspect, so further attempts would only add load.
            ClusterMode::Panic => 2,
            ClusterMode::Foreign | ClusterMode::Outage { .. } => 1,
        }
    }

    /// Returns the node for the call when nothing is wrong: the leader for a write, and the current node for the first
    /// attempt of anything else.
    fn default_node(&self, call: &Call) -> Option<usize> {
        if call.spec.target == Target::Leader
            && let Some(leader) = self.presumed_leader()
        {
            return Some(leader);
        }

        if call.trace.is_empty() { self.current() } else { None }
    }

    /// Returns whether the call goes to its default node without comparing it with the others.
    fn is_acceptable_default(&self, index: usize, call: &Call, now: Timestamp) -> bool {
        match self.suitability(index, call, now) {
            Suitability::Good | Suitability::OnProbation => true,
            // A leader may be unable to step down, and the others may refuse a write in a way that forbids a retry.
            Suitability::OutOfService => call.spec.target == Target::Leader,
            _ => false,
        }
    }

    /// Returns the untried node with the best rank. Of the first two with that rank, the one with the lower load wins.
    fn best_untried_node(&self, call: &Call, now: Timestamp) -> Option<usize> {
        let worst_allowed = self.worst_allowed(call);
        let uses_round_robin = self.uses_round_robin();

        let mut best: Option<(Rank, usize)> = None;
        let mut tied_with_best = None;
        for index in self.preference_order() {
            let is_best_again = best.is_some_and(|(_, first)| first == index);
            if is_best_again || self.was_tried(index, call) {
                continue;
            }

            let rank = self.rank(index, call, uses_round_robin, now);
            if rank.suitability > worst_allowed {
                continue;
            }

            match best {
                Some((best_rank, _)) if rank == best_rank && tied_with_best.is_none() => tied_with_best = Some(index),
                Some((best_rank, _)) if rank >= best_rank => {}
                _ => {
                    best = Some((rank, index));
                    tied_with_best = None;
                }
            }
        }

        let (_, first) = best?;
        let stays_on_current = call.trace.is_empty() && Some(first) == self.current();
        match tied_with_best {
            Some(second) if !stays_on_current && self.load_cost(second) < self.load_cost(first) => Some(second),
            _ => Some(first),
        }
    }

    fn rank(&self, index: usize, call: &Call, uses_round_robin: bool, now: Timestamp) -> Rank {
        let node = &self.nodes[index];

        // A node that has answered a probe since it failed does not wait for its turn.
        let round_robin_position = if uses_round_robin && !node.health.is_half_open() {
            self.outage.turns_until(index, self.nodes.len()) + 1
        } else {
            0
        };

        let suitability = self.suitability(index, call, now);
        Rank {
            was_tried_at_another_address: self.was_tried_at_another_address(index, call),
            // Without a majority, the probes of a node get errors although it may still serve reads.
            is_unresponsive: self.summary.usable == 0 && !node.reachability().responds(),
            suitability,
            round_robin_position,
            unconfirmed_turn: self
                .leadership
                .unconfirmed_turn(node.id)
                .filter(|_| suitability == Suitability::UnconfirmedWrite),
        }
    }

    fn load_cost(&self, index: usize) -> u64 {
        self.nodes[index].stats.load.cost(self.pending_at(index))
    }

    /// When every node is behind the read index, returns the one that has applied the most.
    fn freshest_node(&self, call: &Call, now: Timestamp) -> Option<usize> {
        let worst_allowed = self.worst_allowed(call);
        let untried = self.preference_order().filter(|index| !self.was_tried(*index, call));
        let allowed = untried.filter(|index| self.suitability(*index, call, now) <= worst_allowed);

        // `min_by_key` returns the first of several equal nodes, where `max_by_key` would return the last.
        allowed.min_by_key(|index| Reverse(self.nodes[*index].reported.applied))
    }

    /// Returns the worst suitability of a node that may be chosen for the call. Suspect and failed nodes are allowed only if
    /// no node is usable or half-open, because a request that hangs there could occupy a connection for minutes.
    pub(super) fn worst_allowed(&self, call: &Call) -> Suitability {
        if self.summary.usable == 0 {
            return if self.summary.half_open > 0 { Suitability::HalfOpen } else { Suitability::Failed };
        }

        if call.retries.throttled_for >= self.policy.retry_after_person {
            // The call has already waited for as long as a user can be expected to.
            return Suitability::Throttled;
        }

        Suitability::NoQuorum
    }

    /// Returns whether `call` was sent to the node at `index` in this round.
    pub(super) fn was_tried(&self, index: usize, call: &Call) -> bool {
        call.tried.contains(&self.nodes[index].id)
    }

    /// Returns whether `call` was already sent to this node through another of its addresses, so that it would only get the
    /// same result again.
    pub(super) fn was_tried_at_another_address(&self, index: usize, call: &Call) -> bool {
        let id = self.nodes[index].id;
        self.summary.duplicates > 0 && call.tried.iter().any(|tried| *tried != id && self.is_same_node(*tried, id))
    }
}
