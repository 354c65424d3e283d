//! Whether a node serves the requests beside its health checks, and how quickly.

use failover::Duration;

use super::Evidence;
use crate::policy::{FAILED_REQUESTS, SLOW_FROM};

impl Evidence {
    /// Returns how long the latest answer took.
    pub fn latency(&self) -> Option<Duration> {
        self.served.map(|(_, took)| took)
    }

    /// Returns whether the last request for its report was not served.
    pub fn was_unserved(&self) -> bool {
        self.was_asked && self.served.is_none()
    }

    /// Returns whether that is so although an earlier one was.
    pub fn has_ceased_to_serve(&self) -> bool {
        self.was_unserved() && self.has_ever_served
    }

    /// Returns whether it has passed its last check, and served the last request for its report.
    pub fn serves_all_requests(&self) -> bool {
        self.served.is_some() && self.facts.is_some_and(|facts| facts.has_passed())
    }

    pub fn has_failed_request(&self) -> bool {
        self.failed.is_some()
    }

    /// Returns whether a health check has just failed while it served other requests.
    pub fn has_failed_check_alone(&self) -> bool {
        self.lone_failures.is_any_recent()
    }

    /// Without reports, a gateway has nothing but its checks and calls such a node down. That shows a page that the fault lasts.
    pub fn fails_only_checks(&self) -> bool {
        let serves_without_report = self.served.is_some() && self.report.is_none();
        self.lone_failures.are_many() || (self.on_record.is_down && self.is_refused() && serves_without_report)
    }

    /// Returns whether calls fail although health checks pass; `None` while that is being found out.
    pub fn fails_calls(&self) -> Option<bool> {
        let facts = self.facts()?;
        let is_merely_late = self.latency().is_some_and(|took| took >= SLOW_FROM);
        // The failover also avoids a node that is late, or fails too many of its checks. A limiter passes those of a dead one.
        let has_other_reason = is_merely_late || facts.may_be_avoided_for_checks || self.is_hidden_by_limiter();
        if facts.is_avoided_for_calls && !has_other_reason {
            return Some(true);
        }

        match self.failed {
            // A failed check excuses a failed request, but does not show that calls work again.
            None if self.has_ceased_to_serve() => None,
            None => Some(false),
            Some((since, count)) if count >= FAILED_REQUESTS && facts.reported_at > Some(since) => Some(true),
            Some(_) => None,
        }
    }
}
