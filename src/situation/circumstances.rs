//! What the wording of a situation depends on besides the situation itself.

use crate::api_service::failover::{FailureReason, NodeSnapshot, Timestamp};

/// After this many successful health checks in a row, a node that is still not used is kept out by its calls.
const CHECKS_IN_A_ROW: usize = 3;

/// The evidence for statements that are not made without it. The default is none.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Circumstances {
    /// The browser reports that it has no network.
    pub offline: bool,
    /// The nodes that are coming back have ended a stop of bookings.
    pub resumed: bool,
    /// When the last of the nodes that are coming back will count as healthy.
    pub watched_until: Option<Timestamp>,
    /// The nodes for which [`fails_calls`] holds.
    pub failing_calls: Vec<usize>,
    /// The nodes in maintenance.
    pub planned: Vec<usize>,
    /// When the majority was back that ended the last stop of bookings.
    pub stop_ended: Option<Timestamp>,
}

/// Returns whether a node is not used although it answers its health checks. It is alive, and votes in Raft.
pub(crate) fn fails_calls(node: &NodeSnapshot) -> bool {
    let passed = node.checks.iter().rev().take_while(|check| check.result.is_ok()).count();
    let is_checked_since = node.checks.last().is_some_and(|check| check.at > node.since);
    match node.reason.filter(|_| !node.state.usable() && passed > 0) {
        None | Some(FailureReason::Marked) => false,
        // A proxy answers 502 to 504 in place of a dead node.
        Some(FailureReason::Status(status)) if !(502..=504).contains(&status) => true,
        Some(FailureReason::Malformed | FailureReason::LowSuccessRate) => true,
        // A node that has just died, or has just been restarted, has such a reason too.
        Some(_) => passed >= CHECKS_IN_A_ROW && is_checked_since,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api_service::failover::stats::Check;
    use crate::api_service::failover::{Duration, Failover, NodeState, NodeUrl, Policy};

    /// Returns a node that failed at 10 s. `checks` are the seconds of its checks, and whether they succeeded.
    fn failed(reason: FailureReason, checks: &[(u64, bool)]) -> NodeSnapshot {
        let urls = [NodeUrl::from_normalized("http://node-0".to_owned())];
        let mut snapshot = Failover::new(&urls, Policy::default(), 1, Timestamp::ZERO).snapshot(Timestamp::ZERO);
        let check = |&(second, ok): &(u64, bool)| Check {
            at: Timestamp::from_millis(second * 1_000),
            result: if ok { Ok(Duration::from_millis(2)) } else { Err(reason) },
        };
        NodeSnapshot {
            state: NodeState::Failed,
            since: Timestamp::from_millis(10_000),
            reason: Some(reason),
            checks: checks.iter().map(check).collect(),
            ..snapshot.nodes.remove(0)
        }
    }

    #[test]
    fn a_node_fails_calls_only_while_its_health_checks_prove_it_alive() {
        use FailureReason::{Marked, Network, Status, TimedOut};
        let alive = [(5, true), (11, true), (12, true)];
        assert!(fails_calls(&failed(Status(500), &[(5, true)])));
        assert!(fails_calls(&failed(TimedOut, &alive)), "its calls hang");
        assert!(!fails_calls(&failed(Status(500), &[(5, true), (11, false)])));
        assert!(!fails_calls(&failed(Network, &[(1, true), (3, true), (5, true)])), "it has just died");
        assert!(!fails_calls(&failed(Status(502), &[(11, false), (12, true)])), "it has just been restarted");
        assert!(!fails_calls(&failed(Marked, &alive)));
    }
}
