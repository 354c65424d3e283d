//! Whether a node responds at all, whatever it says. Its state tells whether it is trusted; among nodes that are not, this
//! tells which one is worth asking.

use std::time::Duration;

use super::node::Node;
use super::outcome::FailureReason;
use super::policy::election::LATE_CHECKS;
use super::stats::Check;
use super::time::Timestamp;

/// How a node has responded lately; smaller values are better.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Reach {
    /// Its last health check succeeded, or it has served a call since.
    Well,
    /// It is alive, but its health check fails, as that of many servers does without a leader.
    Alive,
    /// Nothing comes from it.
    Silent,
    /// Its connections are refused, or a proxy says that it cannot be reached.
    Gone,
}

impl Reach {
    pub fn responds(self) -> bool {
        self <= Self::Alive
    }
}

impl Node {
    /// Returns the reach according to the health checks that have ended.
    pub fn reach(&self) -> Reach {
        let Some((at, Err(reason))) = self.stats.checks.back().map(|check| (check.at, check.result)) else {
            return Reach::Well;
        };
        let seen_after = |time| self.stats.last_seen.is_some_and(|seen| seen > time);
        let is_error = |check: &Check| matches!(check.result, Err(FailureReason::Status(500 | 503)));
        match reason {
            _ if seen_after(at) => Reach::Well,
            FailureReason::Network | FailureReason::Status(502 | 504) => Reach::Gone,
            // Only its checks hang: it has served since it failed, and no call has shown otherwise.
            FailureReason::TimedOut if seen_after(self.health.since) && !self.service.is_in_doubt() => Reach::Alive,
            // Its checks wait for a leader, and some of them for longer than their timeout.
            FailureReason::TimedOut if self.stats.checks.iter().rev().take(LATE_CHECKS).any(is_error) => Reach::Alive,
            FailureReason::TimedOut => Reach::Silent,
            _ => Reach::Alive,
        }
    }

    /// Returns the reach, for which a check in flight counts as silence once it has waited for `limit`.
    pub fn reach_at(&self, now: Timestamp, limit: Duration) -> Reach {
        let is_overdue = self.probes.in_flight.is_some_and(|probe| {
            now.since(probe.started) >= limit && self.stats.last_seen.is_none_or(|seen| seen < probe.started)
        });
        match self.reach() {
            Reach::Well if is_overdue => Reach::Silent,
            reach => reach,
        }
    }
}
