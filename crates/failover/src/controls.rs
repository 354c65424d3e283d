//! The operator's controls: choose a node, return to the automatic choice, reset failures, change the policy.

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use super::Failover;
use super::ids::NodeId;
use super::journal::JournalEvent;
use super::node::FailureReason;
use super::policy::Policy;
use super::time::Timestamp;
use super::timers::Timer;

/// The list has no node at the given index.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SwitchError {
    OutOfRange { index: usize, nodes: usize },
}

impl fmt::Display for SwitchError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self::OutOfRange { index, nodes } = self;
        write!(f, "there is no node {index}: the list has {nodes} nodes, counted from 0")
    }
}

impl std::error::Error for SwitchError {}

/// A reset was refused because it followed too soon after the previous one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TooSoon {
    /// The time until a reset is accepted again.
    pub wait: Duration,
}

impl fmt::Display for TooSoon {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "the nodes have just been reset: try again in {} ms", self.wait.as_millis())
    }
}

impl std::error::Error for TooSoon {}

/// The operator's choices.
#[derive(Debug, Default, Hash)]
pub(crate) struct Choices {
    /// The preferred home node; `None` while the choice is automatic.
    pub preferred: Option<NodeId>,
    /// The only node that requests may go to, and until when.
    required: Option<(NodeId, Timestamp)>,
    last_reset: Option<Timestamp>,
}

impl Choices {
    /// Clears the preference; returns whether there was one.
    pub fn clear_preference(&mut self) -> bool {
        self.preferred.take().is_some()
    }

    /// Applies what was chosen for the node `former` to its `successor`.
    pub fn transfer(&mut self, former: NodeId, successor: NodeId) {
        for chosen in self.preferred.iter_mut().chain(self.required.iter_mut().map(|(id, _)| id)) {
            if *chosen == former {
                *chosen = successor;
            }
        }
    }

    /// Returns the required node, even if the requirement has expired.
    pub fn required_node(&self) -> Option<NodeId> {
        self.required.map(|(id, _)| id)
    }

    pub fn required_until(&self) -> Option<Timestamp> {
        self.required.map(|(_, until)| until)
    }

    /// Returns the required node and the end of the requirement, unless it has expired.
    pub fn required(&self, now: Timestamp) -> Option<(NodeId, Timestamp)> {
        self.required.filter(|(_, until)| *until > now)
    }
}

impl Failover {
    /// Makes the node the preferred home, starting with the next request. Evidence against the node is kept.
    ///
    /// # Errors
    /// Returns an error when the list has no node at `index`.
    pub fn switch_to_node(&mut self, index: usize, now: Timestamp) -> Result<(), SwitchError> {
        let id = self.checked(index)?;
        self.home.operator_acts();
        self.choices.preferred = Some(id);
        self.choices.required = None;
        self.nodes[index].flapping.forget();
        self.nodes[index].speed.forget();
        self.refresh_view(now);
        let node = Arc::clone(&self.nodes[index].url);
        self.record(now, JournalEvent::PreferenceChanged { node: Some(node) });
        if !self.nodes[index].usable() {
            self.ask_for_probe(index, now);
        }
        self.finish(now);
        Ok(())
    }

    /// Restores the operator's choice from an earlier visit. Unlike [`Failover::switch_to_node`], this is not an event:
    /// the node is in use from the start.
    ///
    /// # Errors
    /// Returns an error when the list has no node at `index`.
    pub fn restore_preference(&mut self, index: usize, now: Timestamp) -> Result<(), SwitchError> {
        self.choices.preferred = Some(self.checked(index)?);
        self.refresh_view(now);
        self.begin_at_home();
        self.finish(now);
        Ok(())
    }

    /// Returns to the automatic choice of the home node.
    pub fn clear_preference(&mut self, now: Timestamp) {
        if self.choices.clear_preference() {
            self.home.operator_acts();
            self.refresh_view(now);
            self.record(now, JournalEvent::PreferenceChanged { node: None });
            self.finish(now);
        }
    }

    /// Returns the URL of the node that the operator chose; `None` while the choice is automatic.
    pub fn preferred_url(&self) -> Option<&Arc<str>> {
        self.preferred().map(|index| &self.nodes[index].url)
    }

    /// Returns the index of the node that the operator chose.
    pub(crate) fn preferred(&self) -> Option<usize> {
        self.choices.preferred.and_then(|id| self.nodes.index_of(id))
    }

    /// Requires one node for diagnosis: every request goes to it and to no other, even if it fails. The requirement
    /// ends after [`Policy::requirement_lasts`], with [`Failover::clear_requirement`], or when the operator chooses a
    /// node.
    ///
    /// # Errors
    /// Returns an error when the list has no node at `index`.
    pub fn require_node(&mut self, index: usize, now: Timestamp) -> Result<(), SwitchError> {
        let id = self.checked(index)?;
        let until = now + self.policy.requirement_lasts;
        self.home.operator_acts();
        self.choices.required = Some((id, until));
        self.timers.set(until, Timer::Requirement);
        self.refresh_view(now);
        let node = Arc::clone(&self.nodes[index].url);
        self.record(now, JournalEvent::RequirementChanged { node: Some(node) });
        self.finish(now);
        Ok(())
    }

    /// Ends the requirement: requests may go to every node again.
    pub fn clear_requirement(&mut self, now: Timestamp) {
        if self.choices.required.is_some() {
            self.home.operator_acts();
            self.requirement_ended(now);
            self.finish(now);
        }
    }

    pub(crate) fn requirement_ended(&mut self, now: Timestamp) {
        self.choices.required = None;
        self.refresh_view(now);
        self.record(now, JournalEvent::RequirementChanged { node: None });
    }

    /// Returns the index of the node that the operator requires, if any.
    pub(crate) fn requirement(&self, now: Timestamp) -> Option<usize> {
        let (id, _) = self.choices.required(now)?;
        self.nodes.index_of(id)
    }

    /// Clears the failures and penalties of every node; nodes that had failed are suspect until they are checked.
    /// Returns the number of nodes that were not healthy. Keeps the preference, the read index and the latency
    /// histograms.
    ///
    /// # Errors
    /// Returns an error when the last reset was less than [`Policy::reset_pause`] ago.
    pub fn reset_failed_nodes(&mut self, now: Timestamp) -> Result<usize, TooSoon> {
        let wait = self.choices.last_reset.map(|last| self.policy.reset_pause.saturating_sub(now.since(last)));
        if let Some(wait) = wait.filter(|wait| !wait.is_zero()) {
            return Err(TooSoon { wait });
        }
        self.choices.last_reset = Some(now);
        self.home.operator_acts();
        self.record(now, JournalEvent::FailuresReset { node: None });
        let count = self.nodes.iter().filter(|node| node.state().is_in_trouble()).count();
        for index in 0..self.nodes.len() {
            self.reset_at(index, now);
        }
        self.finish(now);
        Ok(count)
    }

    /// Clears the failures and penalties of one node, which is suspect until it is checked if it had failed. Unlike
    /// [`Failover::reset_failed_nodes`], this can be repeated without a pause.
    ///
    /// # Errors
    /// Returns an error when the list has no node at `index`.
    pub fn reset_node(&mut self, index: usize, now: Timestamp) -> Result<(), SwitchError> {
        self.checked(index)?;
        self.home.operator_acts();
        let node = Arc::clone(&self.nodes[index].url);
        self.record(now, JournalEvent::FailuresReset { node: Some(node) });
        self.reset_at(index, now);
        self.finish(now);
        Ok(())
    }

    fn reset_at(&mut self, index: usize, now: Timestamp) {
        self.abort_probe(index);
        self.change_node(index, now, |node, cx| node.reset(cx));
    }

    /// Marks a node as failed on behalf of a caller with better information. It stays failed until its checks
    /// succeed.
    ///
    /// # Errors
    /// Returns an error when the list has no node at `index`.
    pub fn mark_node_as_failed(&mut self, index: usize, now: Timestamp) -> Result<(), SwitchError> {
        self.checked(index)?;
        self.change_node(index, now, |node, cx| node.fail(FailureReason::Marked, cx));
        self.finish(now);
        Ok(())
    }

    /// Returns the node that requests would move to if the home failed; `None` when no other node is usable.
    pub fn next_healthy_node(&self, now: Timestamp) -> Option<usize> {
        let home = self.home();
        let others = self.nodes.own_order.iter().copied().filter(|index| Some(*index) != home);
        let usable = others.filter(|index| self.nodes[*index].usable() && !self.nodes[*index].held(now));
        usable.min_by_key(|index| self.nodes[*index].maintenance.is_out_of_service())
    }

    /// Replaces the policy at run time. Calls and attempts in flight keep the values that they began with. A
    /// scheduled health check that is later than the new interval allows is brought forward.
    pub fn set_policy(&mut self, policy: Policy, now: Timestamp) {
        let interval = policy.health_check_interval;
        let low = interval.saturating_mul(policy.health_check_jitter_low_percent) / 100;
        self.policy = policy;
        for index in 0..self.nodes.len() {
            let at = now + self.random.between(low, interval);
            self.nodes[index].probes.bring_forward(at);
        }
        self.arm_all_probes();
        self.refresh_view(now);
        self.finish(now);
    }

    pub(crate) fn checked(&self, index: usize) -> Result<NodeId, SwitchError> {
        self.node_at(index).ok_or(SwitchError::OutOfRange { index, nodes: self.nodes.len() })
    }
}
