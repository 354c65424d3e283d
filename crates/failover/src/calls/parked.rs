//! Background calls are parked while no node answers: they are not sent until one does.

use super::{Call, WaitingFor};
use crate::Failover;
use crate::time::Timestamp;
use crate::timers::Timer;

impl Failover {
    /// Returns whether no user waits for the call, and no node answers.
    pub(super) fn should_park(&self, call: &Call) -> bool {
        call.spec.background && self.is_cluster_unreachable()
    }

    /// Resumes the parked calls once a node has answered, each at its own random time.
    pub(crate) fn resume_parked_calls(&mut self, now: Timestamp) {
        if self.is_cluster_unreachable() {
            return;
        }

        for call in self.calls.values_mut().filter(|call| call.waiting_for == Some(WaitingFor::AnyNode)) {
            let until = now + self.random.up_to(self.policy.release_within);
            call.waiting_for = Some(WaitingFor::Until(until));
            self.timers.set(until.min(call.deadline), Timer::Call(call.id));
        }
    }

    fn is_cluster_unreachable(&self) -> bool {
        self.summary.nobody_answers() || self.local_fault.is_confirmed()
    }
}
