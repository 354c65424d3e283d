//! What answers at the address of a node may be something else. Its peers know better, unless it speaks for itself.

use super::Evidence;
use crate::Contact;
use crate::observation::is_silence;

impl Evidence {
    /// Takes whether its peers miss it; `None` if they do not say. That counts while the node does not speak for itself.
    pub fn review_peers(&mut self, is_missed: Option<bool>) {
        self.is_impersonated = self.is_anonymous() && is_missed.unwrap_or(self.is_impersonated);
    }

    /// Returns whether it has said nothing about itself, and has not failed a request.
    pub fn may_run_unheard(&self) -> bool {
        self.facts.is_none_or(|facts| facts.check.is_none()) || (self.is_anonymous() && !self.was_unserved())
    }

    /// Returns whether it is not heard only because requests to it hang.
    pub fn may_vote_in_silence(&self) -> bool {
        if self.may_run_unheard() {
            return false;
        }

        // The request for its report may time out before its next check does.
        let has_passed = self.facts.is_some_and(|facts| facts.has_passed());
        if has_passed { self.is_anonymous() && !self.has_erred() } else { is_silence(self.failure()) }
    }

    /// Returns whether a limiter answers in its place, or may have begun to: its reports have ceased since its last health check.
    pub fn may_be_hidden(&self) -> bool {
        self.is_hidden_by_limiter() || self.unreported_since > self.facts.and_then(|facts| facts.reported_at)
    }

    /// Returns whether something answers, and nothing shows that it is the node. It may be a limiter, a proxy that answers health
    /// checks by itself, or another service that has taken over its address.
    pub fn is_anonymous(&self) -> bool {
        let Some(facts) = self.facts else { return false };
        let tells_nothing = facts.quorum.is_none() && facts.term.is_none() && !facts.has_told_id;
        // When a frozen node wakes, any request that has waited for it may be the first to be answered.
        let has_served_since_loss = self.contact == Contact::Lost
            && !facts.is_refused()
            && self.served.is_some_and(|(at, _)| at > self.contact_since);
        self.report.is_none() && (facts.has_passed() || has_served_since_loss) && (facts.is_throttled || tells_nothing)
    }
}
