//! Writes that meet errors at the same time share one search for a node that works.
//!
//! The retry budget pays for a few moves, not for those of every write in a burst. So only one write at a time, the *scout*,
//! spends tokens after an error, and the others wait for its result. If a node serves it, moves to that node are free until it
//! fails a write. Otherwise the error may have been the scout's own, and the next write takes its place or, without tokens,
//! ends.
//!
//! Reads do not take part: their errors often depend on the path, and a read that has failed is simply made again.

use super::{Call, WaitingFor};
use crate::Failover;
use crate::ids::{CallId, NodeId};
use crate::time::Timestamp;

impl Failover {
    /// Continues the writes that wait for a scout, oldest first, once it has ended.
    pub(crate) fn settle_scout(&mut self, now: Timestamp) {
        let waiting = self.calls.values().filter_map(|call| match call.waiting_for {
            Some(WaitingFor::Scout { erred }) => Some((call.id, erred)),
            _ => None,
        });
        let waiting: Vec<(CallId, NodeId)> = waiting.collect();
        if waiting.is_empty() || self.has_scout() {
            return;
        }

        for (id, erred) in waiting {
            let Some(mut call) = self.calls.remove(&id) else { continue };
            call.waiting_for = None;
            self.retry_or_end(call, erred, now);
        }
    }

    /// Returns whether `call` is a write that has to move again after its free move.
    pub(super) fn needs_scout(&self, call: &Call) -> bool {
        !call.spec.read && call.retries.moved && !self.may_be_answered(call)
    }

    /// Returns whether a search has found a node that serves writes, and `call` may be sent there.
    pub(super) fn may_follow_scout(&self, call: &Call, now: Timestamp) -> bool {
        let found = self.budgets.proven_writer();
        found.is_some() && found == self.next_in_turn(call, now)
    }

    pub(super) fn has_scout(&self) -> bool {
        self.calls.values().any(|call| call.retries.is_scout)
    }
}
