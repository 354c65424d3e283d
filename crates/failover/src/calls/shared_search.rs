//! Writes that meet errors at the same time share one search for a node that works.
//!
//! The retry budget pays for a few retries, not for those of every write in a burst. So only one write at a time spends
//! tokens after an error, and the others wait for its result. If a node serves it, retries on that node are free until it
//! fails a write. Otherwise the searching write may have caused the error itself, and the next write takes its place or,
//! without tokens, ends.
//!
//! Reads do not take part: their errors often depend on the path, and a read that has failed is simply made again.

use super::{Call, WaitingFor};
use crate::Failover;
use crate::time::Timestamp;

impl Failover {
    /// Continues the writes that wait for the search, oldest first, once it has ended.
    pub(crate) fn resume_after_shared_search(&mut self, now: Timestamp) {
        let mut waiting = Vec::new();
        for call in self.calls.values() {
            if let Some(WaitingFor::SharedSearch { failed_at }) = call.waiting_for {
                waiting.push((call.id, failed_at));
            }
        }
        if waiting.is_empty() || self.is_shared_search_running() {
            return;
        }

        for (id, failed_at) in waiting {
            let Some(call) = self.end_wait(id) else { continue };
            self.retry_or_end(call, failed_at, now);
        }
    }

    /// Returns whether `call` is a write that needs another retry after its free one.
    pub(super) fn needs_shared_search(&self, call: &Call) -> bool {
        !call.spec.read && call.retries.has_retried && !self.has_promising_attempt(call)
    }

    /// Returns whether a search has found a node that serves writes, and `call` may be sent there.
    pub(super) fn may_use_search_result(&self, call: &Call, now: Timestamp) -> bool {
        let found = self.budgets.proven_writer();
        found.is_some() && found == self.next_from_cursor(call, now)
    }

    pub(super) fn is_shared_search_running(&self) -> bool {
        self.calls.values().any(|call| call.retries.runs_shared_search)
    }
}
