//! Detection of faults in the user's own network: when several nodes fail at once and none answers, the nodes may not
//! be the cause.
//!
//! Two nodes that fail within a second, with no answer in between, raise a suspicion, and so does a silence of all.
//! Every node is then probed, and a small resource is fetched from the page's own origin: the *control fetch*, as in the
//! control of an experiment. If that fails too and no node answers, no node is at fault: all of them become unknown again,
//! the control fetch is repeated at growing intervals, and any answer from anywhere ends the local fault.
//!
//! `navigator.onLine` is only a hint: it can raise the suspicion earlier, but it never decides.

use super::Failover;
use super::event::Action;
use super::ids::{AttemptId, NodeId};
use super::journal::JournalEvent;
use super::outcome::{FailureReason, Outcome};
use super::probe_deadline::ProbeDeadline;
use super::probe_schedule::NextProbe;
use super::time::{Timestamp, exponential_backoff};
use super::timers::Timer;

/// A control fetch in flight.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct ControlFetch {
    id: AttemptId,
    /// Since when nothing has come over the network.
    silent_since: Timestamp,
    deadline: ProbeDeadline,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
enum Stage {
    #[default]
    NoFault,
    /// The nodes and the page's own origin are being tested. The last probes for that began at `probed_at`.
    Suspected { since: Timestamp, probed_at: Timestamp, has_control_failed: bool },
    /// The control fetch failed and no node answered. Each of the `backoffs` doubles the pause before the next one.
    Confirmed { since: Timestamp, next_control_at: Timestamp, backoffs: u32 },
}

/// The assessment of the user's own network.
#[derive(Clone, Copy, Debug, Default, Hash)]
pub(crate) struct LocalFault {
    stage: Stage,
    control: Option<ControlFetch>,
    /// The last failure that the local network may have caused, unless something has answered since.
    last_failure: Option<(NodeId, Timestamp)>,
    control_succeeded_at: Option<Timestamp>,
    /// When the last local fault ended.
    ended_at: Option<Timestamp>,
}

impl LocalFault {
    /// Returns since when the user's own network is considered down.
    pub fn since(&self) -> Option<Timestamp> {
        match self.stage {
            Stage::Confirmed { since, .. } => Some(since),
            Stage::NoFault | Stage::Suspected { .. } => None,
        }
    }

    /// Returns whether the user's own network is considered down.
    pub fn is_confirmed(&self) -> bool {
        self.since().is_some()
    }

    /// Returns whether the user's own network is suspected or known to be down.
    pub fn is_suspected(&self) -> bool {
        self.stage != Stage::NoFault
    }

    /// Forgets that the network has just passed a test, so that the next failure tests it again.
    pub fn forget_successful_control(&mut self) {
        self.control_succeeded_at = None;
    }

    /// Extends the deadline of the control fetch in flight, and returns whether it changed.
    pub fn extend_for_busy_page(&mut self, until: Timestamp, max_extensions: u32) -> bool {
        let Some(control) = &mut self.control else { return false };
        control.deadline.extend_for_busy_page(until, max_extensions)
    }

    /// Returns when the control fetch in flight times out, and when the next one is due.
    pub fn due(&self) -> impl Iterator<Item = Timestamp> {
        let deadline = self.control.map(|control| control.deadline.at);
        let next_control_at = match self.stage {
            Stage::Confirmed { next_control_at, .. } => Some(next_control_at),
            Stage::NoFault | Stage::Suspected { .. } => None,
        };

        deadline.into_iter().chain(next_control_at)
    }
}

impl Failover {
    /// Records the outcome of a request that was sent to `node` at `started` as possible evidence of a local fault,
    /// which may start a test of the network. Returns whether the outcome is attributable to the node: any outcome is,
    /// except a failure while the user's own network was down.
    pub(crate) fn screen_for_local_fault(
        &mut self,
        node: NodeId,
        outcome: &Outcome,
        started: Timestamp,
        now: Timestamp,
    ) -> bool {
        if !may_be_local_fault(outcome) {
            return true;
        }
        if self.local_fault.ended_at.is_some_and(|ended_at| started < ended_at) {
            return false;
        }

        self.watch_for_local_fault(node, now);
        !self.local_fault.is_confirmed()
    }

    /// Records that `node` has failed to respond. If another node has just done so too, or the browser reports that it is
    /// offline, the local network is tested.
    pub(crate) fn watch_for_local_fault(&mut self, node: NodeId, now: Timestamp) {
        let previous = self.local_fault.last_failure.replace((node, now));
        let has_another_just_failed = previous.is_some_and(|(other, at)| {
            !self.is_same_node(other, node) && now.since(at) <= self.policy.local_fault_window
        });

        if (has_another_just_failed || !self.page.online) && self.may_suspect_local_network(now) {
            self.suspect_local_network(now, now);
            for index in 0..self.nodes.len().min(self.policy.eager_nodes) {
                self.probe_now(index, now);
            }
        }
    }

    /// Returns whether the local network is neither suspected already, nor has passed a test a moment ago.
    pub(crate) fn may_suspect_local_network(&self, now: Timestamp) -> bool {
        let succeeded_at = self.local_fault.control_succeeded_at;
        let has_just_passed = succeeded_at.is_some_and(|at| now.since(at) < self.policy.control_pause);
        !has_just_passed && !self.local_fault.is_suspected()
    }

    /// Tests the local network, from which nothing has come since `since`.
    pub(crate) fn suspect_local_network(&mut self, since: Timestamp, now: Timestamp) {
        self.local_fault.stage = Stage::Suspected { since, probed_at: since, has_control_failed: false };
        self.start_control(since, now);
    }

    /// Discards all evidence of a local fault, and ends one that was confirmed. Any response from a node is a reason for this.
    pub(crate) fn clear_local_fault(&mut self, now: Timestamp) {
        self.local_fault.last_failure = None;
        self.end_local_fault(now);
    }

    /// Ends a confirmed local fault, because the site has responded to a request of the application itself.
    #[doc(hidden)]
    pub fn site_responded(&mut self, now: Timestamp) {
        if self.local_fault.is_confirmed() {
            self.clear_local_fault(now);
            self.finish_event(now);
        }
    }

    /// Fetches a small resource from the page's own origin, unless such a fetch is in flight. A slow link excuses
    /// a wait from `silent_since` on.
    pub(crate) fn start_control(&mut self, silent_since: Timestamp, now: Timestamp) {
        if self.local_fault.control.is_some() {
            return;
        }

        let id = self.attempt_ids.issue();
        let deadline = ProbeDeadline::new(now + self.policy.control_timeout);
        self.local_fault.control = Some(ControlFetch { id, silent_since, deadline });

        self.timers.set(deadline.at, Timer::Control);
        self.actions.push_back(Action::StartControl { control: id });
    }

    /// Handles the end of a control fetch.
    pub(crate) fn control_ended(&mut self, id: AttemptId, reached: bool, now: Timestamp) {
        if self.local_fault.control.is_none_or(|control| control.id != id) {
            return;
        }
        self.local_fault.control = None;

        if reached {
            self.local_fault.control_succeeded_at = Some(now);
            self.end_local_fault(now);
        } else if let Stage::Suspected { since, probed_at, .. } = self.local_fault.stage {
            let probed_at = if self.probe_untested_nodes(now) { now } else { probed_at };
            self.local_fault.stage = Stage::Suspected { since, probed_at, has_control_failed: true };
        }
    }

    /// Probes the nodes that have answered their last probe, because the page's own origin may be down by itself. Returns whether
    /// there are any.
    fn probe_untested_nodes(&mut self, now: Timestamp) -> bool {
        let is_untested =
            |index: &usize| self.nodes[*index].last_probe_succeeded() && !self.nodes[*index].probes.is_pending();
        let untested: Vec<usize> = (0..self.nodes.len().min(self.policy.eager_nodes)).filter(is_untested).collect();
        for index in &untested {
            self.probe_now(*index, now);
        }
        !untested.is_empty()
    }

    /// Confirms a local fault once the control fetch has failed and no probe from the time of the suspicion can still succeed.
    pub(crate) fn update_local_fault(&mut self, now: Timestamp) {
        let Stage::Suspected { since, probed_at, has_control_failed: true } = self.local_fault.stage else { return };

        // Among many silent nodes there is always one that is being probed, so the wait needs a limit.
        let probe_timeout = self.policy.probe_timeout.max(self.max_link_delay(self.round_trip(now)));
        let probes_ended_by = probed_at + probe_timeout + self.policy.confirm_within;
        if self.probes.count() > 0 && now < probes_ended_by {
            return;
        }

        let fault_began = since.saturating_sub(self.policy.local_fault_window);
        for index in 0..self.nodes.len() {
            let node = &self.nodes[index];
            if !node.state().usable() && node.health.since >= fault_began {
                self.change_node(index, now, |node, _| node.mark_unknown(now));
            }
        }

        self.schedule_next_control(since, 0, now);
        self.update_all_probe_timers();
        self.record(now, JournalEvent::LocalFaultBegan);
    }

    /// Handles the timeout of a control fetch, or starts one that is due.
    pub(crate) fn on_control_timer(&mut self, now: Timestamp) {
        self.time_out_control(now);

        if let Stage::Confirmed { since, next_control_at, backoffs } = self.local_fault.stage
            && next_control_at <= now
        {
            self.schedule_next_control(since, backoffs, now);
            if self.page.visible || self.page.probes_while_hidden {
                self.start_control(now, now);
            }
        }
    }

    /// Aborts a control fetch whose deadline has passed, unless a slow link explains the wait.
    fn time_out_control(&mut self, now: Timestamp) {
        let allowance = self.max_link_delay(self.round_trip(now));
        let Some(control) = &mut self.local_fault.control else { return };
        if control.deadline.at > now {
            return;
        }

        let explained_until = control.silent_since + allowance;
        if explained_until > now {
            control.deadline.extend_for_link(explained_until);
            self.timers.set(explained_until, Timer::Control);
            return;
        }

        let id = control.id;
        self.actions.push_back(Action::AbortControl { control: id });
        self.control_ended(id, false, now);
    }

    /// Plans the next control fetch of the confirmed fault that began at `since`.
    fn schedule_next_control(&mut self, since: Timestamp, backoffs: u32, now: Timestamp) {
        let backoff = exponential_backoff(self.policy.outage_probe_first, backoffs, self.policy.outage_probe_max);
        let next_control_at = now + self.random.jittered(backoff);

        self.local_fault.stage = Stage::Confirmed { since, next_control_at, backoffs: backoffs + 1 };
        self.timers.set(next_control_at, Timer::Control);
    }

    /// Drops a suspicion, or ends a confirmed fault and probes every node.
    fn end_local_fault(&mut self, now: Timestamp) {
        let stage = std::mem::take(&mut self.local_fault.stage);
        let Stage::Confirmed { since, .. } = stage else { return };

        self.local_fault.ended_at = Some(now);
        self.record(now, JournalEvent::LocalFaultEnded { lasted: now.since(since) });

        for node in self.nodes.iter_mut() {
            let jitter = self.random.up_to(self.policy.visible_jitter);
            node.probes.plan(NextProbe::At(now + jitter));
        }
        self.update_all_probe_timers();
    }
}

/// Returns whether the local network may have caused this outcome. A response of any kind rules that out.
fn may_be_local_fault(outcome: &Outcome) -> bool {
    let Outcome::Failure { reason } = outcome else { return false };
    matches!(
        reason,
        FailureReason::Network | FailureReason::TimedOut | FailureReason::Silent | FailureReason::StreamLost
    )
}
