//! The operator's controls: choose a node, return to the automatic choice, reset failures, change the policy.
//!
//! A *preferred* node is tried first. A *pinned* node, which the public API calls *required*, gets every request, without
//! failover.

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

/// The only node that requests may go to, and until when.
#[derive(Clone, Copy, Debug, Hash)]
struct Pin {
    node: NodeId,
    until: Timestamp,
}

#[derive(Debug, Default, Hash)]
pub(crate) struct OperatorChoices {
    /// The node that is tried first; `None` while the choice is automatic.
    pub preferred: Option<NodeId>,
    pin: Option<Pin>,
    last_reset: Option<Timestamp>,
}

impl OperatorChoices {
    /// Returns whether a node is pinned, even if the pin has just expired.
    pub fn has_pinned_node(&self) -> bool {
        self.pin.is_some()
    }

    pub fn pinned_until(&self) -> Option<Timestamp> {
        self.pin.map(|pin| pin.until)
    }

    /// Applies what was chosen for the node `former` to its `successor`.
    pub fn transfer(&mut self, former: NodeId, successor: NodeId) {
        if self.preferred == Some(former) {
            self.preferred = Some(successor);
        }

        if let Some(pin) = &mut self.pin
            && pin.node == former
        {
            pin.node = successor;
        }
    }
}

impl Failover {
    /// Makes the node the preferred one, starting with the next request. Evidence against the node is kept.
    ///
    /// # Errors
    /// Returns an error when the list has no node at `index`.
    pub fn switch_to_node(&mut self, index: usize, now: Timestamp) -> Result<(), SwitchError> {
        let id = self.id_at(index)?;

        self.current_node.attribute_to_operator();
        self.operator.preferred = Some(id);
        self.operator.pin = None;
        self.nodes[index].flapping.reset();
        self.nodes[index].speed.reset();
        self.update_summary(now);

        let node = Arc::clone(&self.nodes[index].url);
        self.record(now, JournalEvent::PreferenceChanged { node: Some(node) });
        if !self.nodes[index].is_usable() {
            self.probe_now(index, now);
        }

        self.finish_event(now);
        Ok(())
    }

    /// Restores the operator's choice from an earlier visit. Unlike [`Failover::switch_to_node`], this is not an event:
    /// the node is in use from the start.
    ///
    /// # Errors
    /// Returns an error when the list has no node at `index`.
    pub fn restore_preference(&mut self, index: usize, now: Timestamp) -> Result<(), SwitchError> {
        self.operator.preferred = Some(self.id_at(index)?);
        self.update_summary(now);
        self.initialise_current_node();

        self.finish_event(now);
        Ok(())
    }

    /// Returns to the automatic choice of the current node.
    pub fn clear_preference(&mut self, now: Timestamp) {
        if self.operator.preferred.is_none() {
            return;
        }

        self.operator.preferred = None;
        self.current_node.attribute_to_operator();
        self.update_summary(now);

        self.record(now, JournalEvent::PreferenceChanged { node: None });
        self.finish_event(now);
    }

    /// Returns the URL of the node that the operator chose; `None` while the choice is automatic.
    pub fn preferred_url(&self) -> Option<&Arc<str>> {
        self.preferred_index().map(|index| &self.nodes[index].url)
    }

    /// Returns the index of the node that the operator chose.
    pub(crate) fn preferred_index(&self) -> Option<usize> {
        self.operator.preferred.and_then(|id| self.nodes.index_of(id))
    }

    /// Pins one node for diagnosis: every request goes to it and to no other, even if it fails. The requirement
    /// ends after [`Policy::requirement_lasts`], with [`Failover::clear_requirement`], or when the operator chooses a
    /// node.
    ///
    /// # Errors
    /// Returns an error when the list has no node at `index`.
    pub fn require_node(&mut self, index: usize, now: Timestamp) -> Result<(), SwitchError> {
        let id = self.id_at(index)?;

        let until = now + self.policy.requirement_lasts;
        self.current_node.attribute_to_operator();
        self.operator.pin = Some(Pin { node: id, until });
        self.timers.set(until, Timer::PinExpiry);
        self.update_summary(now);

        let node = Arc::clone(&self.nodes[index].url);
        self.record(now, JournalEvent::RequirementChanged { node: Some(node) });

        self.finish_event(now);
        Ok(())
    }

    /// Ends the requirement: requests may go to every node again.
    pub fn clear_requirement(&mut self, now: Timestamp) {
        if self.operator.has_pinned_node() {
            self.current_node.attribute_to_operator();
            self.unpin(now);
            self.finish_event(now);
        }
    }

    pub(crate) fn unpin(&mut self, now: Timestamp) {
        self.operator.pin = None;
        self.update_summary(now);
        self.record(now, JournalEvent::RequirementChanged { node: None });
    }

    /// Returns the index of the pinned node, unless the pin has expired.
    pub(crate) fn pinned_index(&self, now: Timestamp) -> Option<usize> {
        let pin = self.operator.pin?;
        if pin.until <= now {
            return None;
        }

        self.nodes.index_of(pin.node)
    }

    /// Drops the preference and the pin if their nodes have left the list.
    pub(crate) fn forget_removed_choices(&mut self, now: Timestamp) {
        if self.operator.preferred.is_some() && self.preferred_index().is_none() {
            self.operator.preferred = None;
            self.record(now, JournalEvent::PreferenceChanged { node: None });
        }

        if self.operator.pin.is_some_and(|pin| self.nodes.index_of(pin.node).is_none()) {
            self.unpin(now);
        }
    }

    /// Clears the failures and penalties of every node; nodes that had failed are suspect until they are checked.
    /// Returns the number of nodes that were not healthy. Keeps the preference, the read index and the latency
    /// histograms.
    ///
    /// # Errors
    /// Returns an error when the last reset was less than [`Policy::reset_pause`] ago.
    pub fn reset_failed_nodes(&mut self, now: Timestamp) -> Result<usize, TooSoon> {
        if let Some(last_reset) = self.operator.last_reset {
            let wait = self.policy.reset_pause.saturating_sub(now.since(last_reset));
            if !wait.is_zero() {
                return Err(TooSoon { wait });
            }
        }

        self.operator.last_reset = Some(now);
        self.current_node.attribute_to_operator();
        self.record(now, JournalEvent::FailuresReset { node: None });

        let count = self.count_nodes(|node| node.state().is_in_trouble());
        for index in 0..self.nodes.len() {
            self.reset_at(index, now);
        }

        self.finish_event(now);
        Ok(count)
    }

    /// Clears the failures and penalties of one node, which is suspect until it is checked if it had failed. Unlike
    /// [`Failover::reset_failed_nodes`], this can be repeated without a pause.
    ///
    /// # Errors
    /// Returns an error when the list has no node at `index`.
    pub fn reset_node(&mut self, index: usize, now: Timestamp) -> Result<(), SwitchError> {
        self.id_at(index)?;

        self.current_node.attribute_to_operator();
        let node = Arc::clone(&self.nodes[index].url);
        self.record(now, JournalEvent::FailuresReset { node: Some(node) });
        self.reset_at(index, now);

        self.finish_event(now);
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
        self.id_at(index)?;

        self.change_node(index, now, |node, cx| node.fail(FailureReason::Marked, cx));

        self.finish_event(now);
        Ok(())
    }

    /// Returns the node that requests would move to if the current one failed; `None` when no other node is usable.
    pub fn next_healthy_node(&self, now: Timestamp) -> Option<usize> {
        let others = self.nodes.shuffled.iter().copied().filter(|index| Some(*index) != self.current());
        let available = others.filter(|index| {
            let node = &self.nodes[*index];
            node.is_usable() && !node.throttle.is_active(now)
        });

        available.min_by_key(|index| self.nodes[*index].maintenance.is_out_of_service())
    }

    /// Replaces the policy at run time. Calls and attempts in flight keep the values that they began with. A
    /// scheduled health check that is later than the new interval allows is brought forward.
    pub fn set_policy(&mut self, policy: Policy, now: Timestamp) {
        self.policy = policy;

        for node in self.nodes.iter_mut() {
            let pause = self.policy.jittered_probe_interval(self.policy.health_check_interval, &mut self.random);
            node.probes.bring_forward(now + pause);
        }

        self.update_all_probe_timers();
        self.update_summary(now);
        self.finish_event(now);
    }

    /// Returns the id of the node at an index that came from outside.
    pub(crate) fn id_at(&self, index: usize) -> Result<NodeId, SwitchError> {
        self.node_at(index).ok_or(SwitchError::OutOfRange { index, nodes: self.nodes.len() })
    }
}
