//! Whether a node responds at all, whatever it says. Its state tells whether it is usable; among nodes that are not, this
//! tells which one is worth asking.

use std::time::Duration;

use super::node::Node;
use super::outcome::FailureReason;
use super::policy::election::PROBES_PROVING_LIFE;
use super::time::Timestamp;

/// How a node has responded lately; smaller values are better.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Reachability {
    /// Its last probe succeeded, or it has served a call since.
    Healthy,
    /// It is alive, but its probes fail, as those of many servers do without a leader.
    Unhealthy,
    /// Nothing comes from it.
    Silent,
    /// Its connections are refused, or a proxy says that it cannot be reached.
    Unreachable,
}

impl Reachability {
    pub fn responds(self) -> bool {
        self <= Self::Unhealthy
    }
}

impl Node {
    /// Returns the reachability according to the probes that have ended.
    pub fn reachability(&self) -> Reachability {
        let Some(last_probe) = self.stats.probe_results.back() else { return Reachability::Healthy };
        let Err(reason) = last_probe.result else { return Reachability::Healthy };
        if self.was_seen_after(last_probe.at) {
            return Reachability::Healthy;
        }

        match reason {
            FailureReason::Network | FailureReason::Status(502 | 504) => Reachability::Unreachable,
            FailureReason::TimedOut if !self.is_alive_despite_timeouts() => Reachability::Silent,
            _ => Reachability::Unhealthy,
        }
    }

    /// Returns the reachability, for which a probe in flight counts as silence once it has waited for `limit`.
    pub fn reachability_at(&self, now: Timestamp, limit: Duration) -> Reachability {
        let is_probe_overdue = self.probes.in_flight.is_some_and(|probe| {
            now.since(probe.started) >= limit && self.stats.last_seen.is_none_or(|seen| seen < probe.started)
        });

        match self.reachability() {
            Reachability::Healthy if is_probe_overdue => Reachability::Silent,
            reachability => reachability,
        }
    }

    fn is_alive_despite_timeouts(&self) -> bool {
        // Only its probes hang if it has served since it failed, and no call has shown otherwise.
        if self.was_seen_after(self.health.since) && !self.trials.is_blamed_for_call() {
            return true;
        }

        // Its probes may wait for a leader, and only some of them for longer than their timeout.
        let mut recent = self.stats.probe_results.iter().rev().take(PROBES_PROVING_LIFE);
        recent.any(|probe| matches!(probe.result, Err(FailureReason::Status(500 | 503))))
    }

    fn was_seen_after(&self, time: Timestamp) -> bool {
        self.stats.last_seen.is_some_and(|seen| seen > time)
    }
}
