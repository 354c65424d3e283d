//! Chooses the node that a call is sent to.

use std::cmp::Reverse;

use super::Call;
use crate::Failover;
use crate::call::Target;
use crate::selection::Fitness;
use crate::snapshot::ClusterMode;
use crate::time::Timestamp;

impl Failover {
    /// Returns the next node for `call`, or `None` when every node that it may use was tried in this round.
    pub(crate) fn choose(&self, call: &Call, now: Timestamp) -> Option<usize> {
        if self.attempts_exhausted(call) {
            return None;
        }
        let untried = |index: &usize| !call.tried.contains(&self.nodes[*index].id);
        if let Some(required) = self.requirement(now) {
            return Some(required).filter(untried).filter(|index| !self.nodes[*index].identity.is_foreign());
        }
        if let Some(first) = call.sampled.and_then(|id| self.nodes.index_of(id))
            && call.trace.is_empty()
            && self.nodes[first].usable()
        {
            return Some(first);
        }
        if call.findings.ignore_read_index {
            return self.freshest(call, now);
        }
        if let Some(remembered) = self.remembered_opinion(call, now) {
            return Some(remembered);
        }
        if !self.asks_in_turn()
            && let Some(expected) = self.expected(call).filter(untried)
            && self.may_be_expected(expected, call, now)
        {
            return Some(expected);
        }
        self.best_of_all(call, now)
    }

    /// Returns how suitable the node at `index` is for this call.
    pub(crate) fn fitness(&self, index: usize, call: &Call, now: Timestamp) -> Fitness {
        let node = &self.nodes[index];
        match self.own_fitness(node, call.spec.target, now) {
            // For a write, slowness does not count: other nodes would forward it to the same leader.
            Fitness::Good if call.spec.target == Target::AnyNode && self.is_slow(node, now) => Fitness::Slow,
            Fitness::Good if self.needs_room(call, index) && self.origin_stalled(node.origin, now) => Fitness::Slow,
            Fitness::Good if call.is_long_poll() && self.origin_is_tied_up(node.origin) => Fitness::Slow,
            Fitness::Good | Fitness::Watched
                if call.spec.read && !call.findings.ignore_read_index && node.reported.is_stale(now) =>
            {
                Fitness::Stale
            }
            // Where reports name a leader, the write goes there nevertheless.
            Fitness::Good | Fitness::Watched
                if call.spec.target == Target::Leader
                    && self.leader().is_none()
                    && self.home.has_left_write_open(node.id) =>
            {
                Fitness::LeftWriteOpen
            }
            fitness => fitness,
        }
    }

    /// Returns whether the call has made all the attempts that it may make.
    pub(super) fn attempts_exhausted(&self, call: &Call) -> bool {
        call.attempts() >= self.attempts_allowed()
    }

    /// Returns the maximum number of attempts per call in the present state of the cluster.
    fn attempts_allowed(&self) -> u32 {
        if self.local_fault.since().is_some() {
            return 1;
        }
        match self.mode() {
            ClusterMode::Normal | ClusterMode::Degraded => u32::MAX,
            // One node has answered a health check. The retry budget limits what is sent to it.
            _ if self.view.answered_once > 0 => u32::MAX,
            // Every node has failed or is suspect: further attempts would only add load.
            ClusterMode::Panic => 2,
            ClusterMode::Foreign | ClusterMode::Outage { .. } => 1,
        }
    }

    /// Returns the node for the call when nothing is wrong: the leader for a write, the home for everything else. A
    /// call that has left its first node has no expected node.
    fn expected(&self, call: &Call) -> Option<usize> {
        let last_writer = || self.nodes.index_of(self.home.last_writer?);
        let leader = self.leader().or_else(last_writer).filter(|_| call.spec.target == Target::Leader);
        leader.or_else(|| self.home().filter(|_| call.trace.is_empty()))
    }

    /// Returns whether the call goes to its expected node without comparing it with the others.
    fn may_be_expected(&self, index: usize, call: &Call, now: Timestamp) -> bool {
        match self.fitness(index, call, now) {
            Fitness::Good | Fitness::Watched => true,
            // It may be unable to hand over the lead, and the others may refuse a write in a way that cannot be repeated.
            Fitness::OutOfService => call.spec.target == Target::Leader,
            _ => false,
        }
    }

    /// Returns the most suitable untried node; among equals, the one with the lowest load.
    fn best_of_all(&self, call: &Call, now: Timestamp) -> Option<usize> {
        let limit = self.worst_allowed(call);
        let in_turn = self.asks_in_turn();
        let mut best: Option<((bool, bool, Fitness, usize), usize)> = None;
        let mut second = None;
        for index in self.sequence() {
            let node = &self.nodes[index];
            if call.tried.contains(&node.id) || best.is_some_and(|(_, first)| first == index) {
                continue;
            }
            // A node that has answered one health check comes first.
            let turn = if in_turn && !node.health.answered_once() {
                self.outage.turns_until(index, self.nodes.len()) + 1
            } else {
                0
            };
            // Without a majority, the health check of a node fails although it may still serve reads.
            let is_mute = self.view.usable == 0 && !node.reach().responds();
            let fitness = self.fitness(index, call, now);
            let rank = (self.was_asked_by_another_address(index, call), is_mute, fitness, turn);
            if fitness > limit {
                continue;
            }
            match best {
                Some((known, _)) if rank == known && second.is_none() => second = Some(index),
                Some((known, _)) if rank >= known => {}
                _ => (best, second) = (Some((rank, index)), None),
            }
        }
        let (_, first) = best?;
        let settled = call.trace.is_empty() && Some(first) == self.home();
        let Some(second) = second.filter(|_| !settled) else { return Some(first) };
        let cost = |index: usize| self.nodes[index].stats.load.cost(self.pending_at(index));
        Some(if cost(second) < cost(first) { second } else { first })
    }

    /// When every node is behind the read index, returns the one that has applied the most.
    fn freshest(&self, call: &Call, now: Timestamp) -> Option<usize> {
        let limit = self.worst_allowed(call);
        let untried = self.sequence().filter(|index| !call.tried.contains(&self.nodes[*index].id));
        let allowed = untried.filter(|index| self.fitness(*index, call, now) <= limit);
        // `min_by_key` returns the first of several equal nodes, where `max_by_key` would return the last.
        allowed.min_by_key(|index| Reverse(self.nodes[*index].reported.applied))
    }

    /// Returns the worst fitness that a call may be sent to. While a node is usable or has answered a health check,
    /// suspect and failed nodes receive health checks only: a request that hangs there could occupy a connection for
    /// minutes.
    pub(super) fn worst_allowed(&self, call: &Call) -> Fitness {
        if self.view.usable == 0 {
            if self.view.answered_once > 0 { Fitness::AnsweredOnce } else { Fitness::Failed }
        } else if call.retries.held_for >= self.policy.retry_after_person {
            // The call has already waited for as long as a user can be expected to.
            Fitness::Held
        } else {
            Fitness::NoQuorum
        }
    }

    /// Returns whether `call` was already sent to this node through another of its addresses: asking it again would
    /// not give a second opinion.
    pub(super) fn was_asked_by_another_address(&self, index: usize, call: &Call) -> bool {
        let id = self.nodes[index].id;
        self.view.shared > 0 && call.tried.iter().any(|tried| *tried != id && self.is_one_node(*tried, id))
    }
}
