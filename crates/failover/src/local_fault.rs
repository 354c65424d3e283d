//! Detection of faults in the user's own network: when several nodes fail at once and none answers, the nodes may not
//! be the cause.
//!
//! Two nodes that fail within a second, with no answer in between, raise a suspicion, and so does a silence of all.
//! Every node is then probed, and
//! the page's own origin is fetched as a control. If the control fails too and no node answers, no node is blamed:
//! all of them become unknown again, the control is repeated at growing intervals, and any answer from anywhere ends
//! the local fault. `navigator.onLine` is only a hint: it can raise the suspicion earlier, but it never decides.

use std::time::Duration;

use super::Failover;
use super::event::Action;
use super::ids::{AttemptId, NodeId};
use super::journal::JournalEvent;
use super::lease::Lease;
use super::outcome::{FailureReason, Outcome};
use super::probe_schedule::NextProbe;
use super::time::Timestamp;
use super::timers::Timer;

/// A control fetch in flight.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Control {
    id: AttemptId,
    quiet_since: Timestamp,
    lease: Lease,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
enum Stage {
    #[default]
    Quiet,
    /// The nodes and the control are being checked. `unreachable` means that the control has already failed.
    Suspected { since: Timestamp, unreachable: bool },
    /// The control failed and no node answered.
    Confirmed { since: Timestamp, next_try: Timestamp, tries: u32 },
}

/// The assessment of the user's own network.
#[derive(Clone, Copy, Debug, Default, Hash)]
pub(crate) struct LocalFault {
    stage: Stage,
    control: Option<Control>,
    /// The last failure that the local network may have caused, unless something has answered since.
    last_failure: Option<(NodeId, Timestamp)>,
    /// When a control fetch last succeeded.
    control_worked: Option<Timestamp>,
    /// When the last local fault ended.
    ended: Option<Timestamp>,
}

impl LocalFault {
    /// Extends the lease of the control fetch in flight: see [`Lease::extend`].
    pub fn extend_lease(&mut self, until: Timestamp, most: u32) -> Option<Timestamp> {
        self.control.as_mut()?.lease.extend(until, most)
    }

    /// Returns since when the user's own network is considered down.
    pub fn since(&self) -> Option<Timestamp> {
        match self.stage {
            Stage::Confirmed { since, .. } => Some(since),
            Stage::Quiet | Stage::Suspected { .. } => None,
        }
    }

    /// Returns whether the user's own network is suspected or known to be down.
    pub fn is_suspected(&self) -> bool {
        self.stage != Stage::Quiet
    }

    /// Forgets that the network has just passed a test, so that the next failure tests it again.
    pub fn distrust(&mut self) {
        self.control_worked = None;
    }

    /// Returns whether a local fault, which is over now, explains this outcome of something that was sent at `started`.
    pub fn explains(&self, outcome: &Outcome, started: Timestamp) -> bool {
        may_be_the_network(outcome) && self.ended.is_some_and(|ended| started < ended)
    }

    /// Returns when the control fetch in flight times out, and when the next one is due.
    pub fn due(&self) -> impl Iterator<Item = Timestamp> {
        let lease = self.control.map(|control| control.lease.until);
        let next = match self.stage {
            Stage::Confirmed { next_try, .. } => Some(next_try),
            Stage::Quiet | Stage::Suspected { .. } => None,
        };
        lease.into_iter().chain(next)
    }
}

/// Returns whether the local network may have caused this outcome. A response of any kind rules that out.
fn may_be_the_network(outcome: &Outcome) -> bool {
    let Outcome::Failure { reason } = outcome else { return false };
    matches!(
        reason,
        FailureReason::Network | FailureReason::TimedOut | FailureReason::Silent | FailureReason::StreamLost
    )
}

impl Failover {
    /// Records an outcome at `node`, and returns whether the node may be blamed for it.
    pub(crate) fn may_blame(&mut self, node: NodeId, outcome: &Outcome, now: Timestamp) -> bool {
        if !may_be_the_network(outcome) {
            return true;
        }
        let earlier = self.local_fault.last_failure.replace((node, now));
        let another = earlier.is_some_and(|(other, at)| {
            !self.is_one_node(other, node) && now.since(at) <= self.policy.local_fault_window
        });
        if (another || !self.page.online) && self.suspect_network(now, now) {
            let nodes = self.nodes.len().min(self.policy.eager_nodes);
            (0..nodes).for_each(|index| self.ask_for_probe(index, now));
        }
        self.local_fault.since().is_none()
    }

    /// Tests the local network, from which nothing has come since `since`, unless that was done a moment ago. Returns
    /// whether it does.
    pub(crate) fn suspect_network(&mut self, since: Timestamp, now: Timestamp) -> bool {
        let tested = self.local_fault.control_worked.is_some_and(|at| now.since(at) < self.policy.control_pause);
        if self.local_fault.is_suspected() || tested {
            return false;
        }
        self.local_fault.stage = Stage::Suspected { since, unreachable: false };
        self.start_control(since, now);
        true
    }

    /// Records that a node answered, which proves that the local network works.
    pub(crate) fn network_works(&mut self, now: Timestamp) {
        self.local_fault.last_failure = None;
        match self.local_fault.stage {
            Stage::Quiet => {}
            Stage::Suspected { .. } => self.local_fault.stage = Stage::Quiet,
            Stage::Confirmed { since, .. } => self.local_fault_ended(since, now),
        }
    }

    /// Fetches a small resource from the page's own origin, unless such a fetch is in flight. A slow line excuses
    /// a wait from `quiet_since` on.
    pub(crate) fn start_control(&mut self, quiet_since: Timestamp, now: Timestamp) {
        if self.local_fault.control.is_some() {
            return;
        }
        let id = self.attempt_ids.issue();
        let lease = Lease::new(now + self.policy.control_timeout);
        self.local_fault.control = Some(Control { id, quiet_since, lease });
        self.timers.set(lease.until, Timer::Control);
        self.actions.push_back(Action::StartControl { control: id });
    }

    /// Handles the end of a control fetch.
    pub(crate) fn control_ended(&mut self, id: AttemptId, reached: bool, now: Timestamp) {
        if self.local_fault.control.is_none_or(|control| control.id != id) {
            return;
        }
        self.local_fault.control = None;
        match (reached, self.local_fault.stage) {
            (true, stage) => {
                self.local_fault.control_worked = Some(now);
                self.local_fault.stage = Stage::Quiet;
                if let Stage::Confirmed { since, .. } = stage {
                    self.local_fault_ended(since, now);
                }
            }
            (false, Stage::Suspected { since, .. }) => {
                self.local_fault.stage = Stage::Suspected { since, unreachable: true };
            }
            (false, _) => {}
        }
    }

    /// Decides on the local network once the control has failed and every health check of the time of the suspicion has
    /// ended. Of many silent nodes, there is always one that is being checked.
    pub(crate) fn settle_local_fault(&mut self, now: Timestamp) {
        let Stage::Suspected { since, unreachable: true } = self.local_fault.stage else { return };
        let all_ended =
            since + self.policy.probe_timeout.max(self.allowance(self.round_trip(now))) + self.policy.confirm_within;
        if self.probes.any_in_flight() && now < all_ended {
            return;
        }
        let began = since.saturating_sub(self.policy.local_fault_window);
        for index in 0..self.nodes.len() {
            let node = &self.nodes[index];
            if !node.state().usable() && node.health.since >= began {
                self.change_node(index, now, |node, _| node.mark_unknown(now));
            }
        }
        let pause = self.control_pause_after(0);
        self.local_fault.stage = Stage::Confirmed { since, next_try: now + pause, tries: 1 };
        self.timers.set(now + pause, Timer::Control);
        self.arm_all_probes();
        self.record(now, JournalEvent::LocalFaultBegan);
    }

    fn control_pause_after(&mut self, tries: u32) -> Duration {
        let pause = self.policy.outage_probe_first.saturating_mul(1 << tries.min(16));
        let pause = pause.min(self.policy.outage_probe_max);
        self.random.between(pause / 2, pause)
    }

    /// Discards the assessment of the local network: the machine slept, and may have woken in another network.
    pub(crate) fn forget_local_fault(&mut self, now: Timestamp) {
        match self.local_fault.stage {
            Stage::Confirmed { since, .. } => self.local_fault_ended(since, now),
            Stage::Quiet | Stage::Suspected { .. } => self.local_fault.stage = Stage::Quiet,
        }
        self.local_fault.last_failure = None;
    }

    fn local_fault_ended(&mut self, since: Timestamp, now: Timestamp) {
        (self.local_fault.stage, self.local_fault.ended) = (Stage::Quiet, Some(now));
        self.record(now, JournalEvent::LocalFaultEnded { lasted: now.since(since) });
        for index in 0..self.nodes.len() {
            let jitter = self.random.between(Duration::ZERO, self.policy.visible_jitter);
            self.nodes[index].probes.follow(NextProbe::At(now + jitter));
        }
        self.arm_all_probes();
    }

    /// Handles the timeout of a control fetch, or starts one that is due.
    pub(crate) fn control_is_due(&mut self, now: Timestamp) {
        let allowance = self.allowance(self.round_trip(now));
        if let Some(control) = self.local_fault.control.as_mut().filter(|control| control.lease.until <= now) {
            let (id, excused_until) = (control.id, control.quiet_since + allowance);
            if excused_until > now {
                control.lease.renew(excused_until);
                self.timers.set(excused_until, Timer::Control);
            } else {
                self.actions.push_back(Action::AbortControl { control: id });
                self.control_ended(id, false, now);
            }
        }
        if let Stage::Confirmed { since, next_try, tries } = self.local_fault.stage
            && next_try <= now
        {
            let pause = self.control_pause_after(tries);
            self.local_fault.stage = Stage::Confirmed { since, next_try: now + pause, tries: tries + 1 };
            self.timers.set(now + pause, Timer::Control);
            if self.page.visible {
                self.start_control(now, now);
            }
        }
    }
}
