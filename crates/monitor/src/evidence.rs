//! How one node answers, and what it says.

mod anonymity;
mod claim;
mod copies;
mod dispute;
mod dropouts;
mod lone_failures;
mod process;
mod serving;
#[cfg(test)]
mod tests;

use failover::{Duration, FailureReason, Maintenance, NodeState, Timestamp};

use crate::observation::{OnRecord, finds_no_process};
use crate::policy::{AGAIN_WITHIN, ANSWERS_WITHIN, SILENCE_SHOWS_WITHIN, SILENT_FOR, SLOW_FROM};
use crate::relapses::Relapses;
use crate::{Contact, NodeFacts, PeerReport, PeerTest, Reply};
pub use claim::Claim;
use copies::Copies;
use dispute::Dispute;
pub use dispute::Elsewhere;
use dropouts::Dropouts;
use lone_failures::{CheckFailure, LoneFailures};
pub use process::Process;

#[derive(Clone, Debug, Default)]
pub struct Evidence {
    facts: Option<NodeFacts>,
    on_record: OnRecord,
    /// What was learned before this time is outdated, because the observer was blind.
    valid_from: Timestamp,
    contact: Contact,
    /// When the node began or ceased to answer.
    contact_since: Timestamp,
    /// When its checks, which were answered with errors, began to get no answer. Until then, it may have taken bookings.
    errors_ended: Timestamp,
    dropouts: Dropouts,
    /// When the first request was sent that it has not answered, if that was seen.
    silent_since: Option<Timestamp>,
    pub process: Process,
    /// Its peers miss it, while something else answers at its address.
    is_impersonated: bool,
    /// It is down, and its address has last led to another cluster. A report from there may still be that cluster's.
    was_foreign: bool,
    dispute: Dispute,
    report: Option<(Timestamp, PeerReport)>,
    /// By its last report. It is a setting of the node, so a request that fails does not change it.
    pub forwards_writes: Option<bool>,
    copies: Copies,
    /// Since when the requests for its report have brought none, without counting as failures.
    unreported_since: Option<Timestamp>,
    /// When the last request for a report was served, and how long it took; `None` if it was not.
    served: Option<(Timestamp, Duration)>,
    /// When one was last served late.
    late_at: Option<Timestamp>,
    lone_failures: LoneFailures,
    has_ever_served: bool,
    was_asked: bool,
    /// When it last replied in any way.
    replied_at: Option<Timestamp>,
    /// When a request last brought no report. A proxy may have replied in its place.
    missed_at: Option<Timestamp>,
    /// The last such request was answered with an error, whoever is at fault.
    has_erred: bool,
    /// When these requests began to fail, and how many have.
    failed: Option<(Timestamp, u32)>,
}

impl Evidence {
    pub fn learn(&mut self, facts: NodeFacts) {
        if let Some(check) = facts.check.filter(|check| check.result.is_err()) {
            self.failed = None;
            let before = self.facts.and_then(|known| known.check);
            if before.is_some_and(|before| is_answer(before.result.err())) && !is_answer(check.result.err()) {
                self.errors_ended = check.at;
            }
            if before != Some(check) {
                let is_interruption =
                    finds_no_process(check.result.err()) && self.facts.is_some_and(|known| known.has_passed());
                self.lone_failures.suspect(if is_interruption {
                    CheckFailure::Interruption
                } else {
                    CheckFailure::Other
                });
            }
        }

        self.was_foreign = facts.is_left_by_foreign_node();
        if self.was_foreign {
            (self.report, self.served) = (None, None);
        }
        self.facts = Some(if self.was_foreign { facts.without_identity() } else { facts });
    }

    /// Records a reply. Some backends answer an unknown route with an error, so one counts only if `any_has_served`. Without
    /// CORS headers, that error looks like silence, except that it comes at once.
    ///
    /// Returns whether the node has stalled, or begun to fail while it answered, which may be too short for a problem.
    pub fn hear(&mut self, reply: Reply, took: Duration, any_has_served: bool, now: Timestamp) -> bool {
        let reply = if self.was_foreign { Reply::Silent } else { self.without_copy(reply) };
        let offers_reports = any_has_served && self.facts.is_some_and(|facts| facts.quorum.is_some());
        let is_failure = match reply {
            Reply::Failed => any_has_served,
            Reply::Silent => self.has_ever_served || offers_reports || took >= SILENT_FOR,
            Reply::Report(_) | Reply::Unsupported => false,
        };
        let begins_to_fail = is_failure && self.served.is_some() && self.contact.answers();
        let lone_failure = if matches!(reply, Reply::Report(_)) {
            self.lone_failures.hear_report(self.report.is_some() && took < SLOW_FROM, now)
        } else {
            self.lone_failures = LoneFailures::default();
            None
        };
        let is_error = begins_to_fail || self.is_stall(took) || lone_failure == Some(CheckFailure::Interruption);
        if is_failure {
            self.failed.get_or_insert((now, 0)).1 += 1;
        } else {
            self.failed = None;
        }

        self.served = matches!(reply, Reply::Report(_) | Reply::Unsupported).then_some((now, took));
        // A proxy may answer in its place until its checks pass. A node that has never given a report may never do so.
        let tells_nothing =
            self.contact == Contact::Steady && (self.served.is_some() || !self.process.has_told_uptime());
        match &reply {
            Reply::Report(report) => self.process.hear(report.uptime, now.saturating_sub(took)),
            _ if tells_nothing => self.process.hear(None, now.saturating_sub(took)),
            _ => {}
        }
        if self.served.is_some() && took >= SLOW_FROM {
            self.late_at = Some(now);
        }
        if !matches!(reply, Reply::Silent) {
            self.replied_at = Some(now);
        }
        if let Reply::Report(report) = &reply {
            (self.unreported_since, self.forwards_writes) = (None, report.forwards_writes);
        } else {
            self.missed_at = Some(now);
            if !is_failure && self.contact.answers() {
                (self.unreported_since, self.forwards_writes) = (self.unreported_since.or(Some(now)), None);
            }
        }
        self.was_asked = true;
        self.has_erred = matches!(reply, Reply::Failed);
        self.has_ever_served |= self.served.is_some();
        // A report that was late may describe the moment at which it was asked for.
        self.report = if let Reply::Report(report) = reply { Some((now.saturating_sub(took), report)) } else { None };
        is_error
    }

    /// The copy of a report says nothing, so only the health check counts.
    fn without_copy(&mut self, reply: Reply) -> Reply {
        match (&reply, self.facts) {
            (Reply::Report(report), Some(facts)) if self.copies.recognise(report) => {
                if facts.has_passed() {
                    Reply::Unsupported
                } else {
                    Reply::Silent
                }
            }
            _ => reply,
        }
    }

    /// Returns whether a node that was quick has kept a request waiting, as in a pause of its garbage collector. A page leaves
    /// that to the gateways if there are any, because one of them may have paused instead.
    fn is_stall(&self, took: Duration) -> bool {
        let was_quick = self.latency().is_some_and(|latency| latency < SLOW_FROM);
        was_quick && took >= SILENT_FOR && !self.on_record.is_watched
    }

    /// Discards what was learned before a gap, except its dropouts, its process, and that something else answers in its place.
    pub fn interrupt(&mut self, now: Timestamp) {
        let Self { facts, has_ever_served, is_impersonated, was_foreign, dropouts, .. } = *self;
        *self = Self {
            facts,
            has_ever_served,
            is_impersonated,
            was_foreign,
            dropouts: dropouts.interrupted(),
            process: self.process,
            valid_from: now,
            contact_since: now,
            ..Self::default()
        };
    }

    /// Decides whether the node answers. A page waits long before it rules out its own connection, unless the node
    /// is down `on_record` too.
    pub fn review_contact(&mut self, on_record: OnRecord, now: Timestamp) {
        self.on_record = on_record;
        self.dropouts.relapses.review(now);
        self.lone_failures.review(now);
        if self.is_vouched_for_by_gateway() {
            self.lone_failures.excuse();
        }

        let mut contact = match self.find_contact(now) {
            Contact::Doubtful if on_record.is_down && self.was_unserved() => Contact::Lost,
            contact => contact,
        };
        self.dropouts.follow(contact, self.served_at(), now);
        if self.dropouts.is_passing(now) {
            contact = Contact::Irregular;
        }

        if contact.answers() != self.contact.answers() {
            self.contact_since = now;
            let of_failure = self.facts.filter(|_| !contact.answers() && !self.is_impersonated);
            self.silent_since = of_failure.map(|facts| facts.since.max(self.valid_from));
        }
        self.contact = contact;

        // A quick restart fails only one check.
        if matches!(contact, Contact::Doubtful | Contact::Lost) && finds_no_process(self.failure()) {
            self.process.miss();
        }

        // What answers here in its place may have misled another gateway.
        let is_claimed = !self.is_impersonated && self.facts.is_some_and(|facts| facts.is_reached_elsewhere);
        self.dispute = match contact {
            Contact::Lost if is_claimed => self.dispute.continued(self.contact_since, now),
            Contact::Lost if on_record.is_reached_elsewhere => self.dispute.recorded(),
            Contact::Lost => self.dispute.unclaimed(now),
            _ => Dispute::default(),
        };
    }

    /// Returns when it last served a request itself. A 4xx in place of a report counts only if the checks get through, because a proxy
    /// may have sent it for a dead node.
    fn served_at(&self) -> Option<Timestamp> {
        let may_be_of_proxy =
            self.is_refused() || self.is_hidden_by_limiter() || self.is_impersonated || self.is_left_to_record();
        let is_telling = self.report.is_some() || !may_be_of_proxy;
        self.served.filter(|_| is_telling).map(|(at, _)| at)
    }

    fn find_contact(&self, now: Timestamp) -> Contact {
        let Some(facts) = &self.facts else { return Contact::Unchecked };
        let is_outdated = facts.check.map_or(Timestamp::ZERO, |check| check.at) < self.valid_from;

        match facts.state {
            _ if is_outdated => Contact::Unchecked,
            NodeState::Unknown => Contact::Unchecked,
            _ if self.is_impersonated => Contact::Lost,
            _ if self.is_left_to_record() => Contact::Lost,
            NodeState::Healthy | NodeState::Recovering if self.is_hidden_by_limiter() => {
                // The observer learns nothing about it, and so goes by the gateways.
                let is_missed = self.on_record.is_unreachable || facts.is_missed_elsewhere;
                if is_missed { Contact::Lost } else { Contact::Irregular }
            }
            NodeState::Healthy => Contact::Steady,
            NodeState::Recovering => Contact::Returning,
            _ if facts.is_avoided_for_calls || self.serves_despite_checks(facts, now) => Contact::Irregular,
            // "Reset" makes a failed node suspect, which does not bring it back.
            _ if self.contact == Contact::Lost => Contact::Lost,
            NodeState::Suspect => Contact::Doubtful,
            // The next report shows whether it fails more than its checks.
            _ if self.report.is_some() && facts.has_erred() => Contact::Doubtful,
            _ if facts.is_refused() || now.since(facts.since) >= SILENT_FOR => Contact::Lost,
            _ => Contact::Doubtful,
        }
    }

    /// Returns whether it is down on record, and neither request has shown that it runs. A refusal in place of a report may be that of a
    /// limiter, unless the backend gives none.
    fn is_left_to_record(&self) -> bool {
        let says_nothing = |facts: NodeFacts| facts.is_throttled || (!facts.has_passed() && facts.quorum.is_some());
        self.on_record.is_down && self.report.is_none() && self.facts.is_some_and(says_nothing)
    }

    /// Returns whether nothing but a limiter, a firewall or a cache is heard from the node.
    pub fn is_hidden_by_limiter(&self) -> bool {
        self.report.is_none() && self.facts.is_some_and(|facts| facts.is_throttled)
    }

    /// Returns whether a limiter or a firewall answers its checks. It may let people's bookings through.
    pub fn is_check_turned_away(&self) -> bool {
        self.is_hidden_by_limiter() || matches!(self.failure(), Some(FailureReason::Status(400..500)))
    }

    /// Returns whether a node that fails its health checks serves the requests for its report.
    ///
    /// Waiting for such a request to fail would show a frozen node seconds later. So a served one counts only for a moment,
    /// except at a node whose checks have just been misleading: there it counts until the next one fails.
    fn serves_despite_checks(&self, facts: &NodeFacts, now: Timestamp) -> bool {
        let Some((served_at, took)) = self.served else { return false };
        if self.contact == Contact::Lost && served_at < self.contact_since {
            return false;
        }

        let has_just_served = match facts.state {
            NodeState::Suspect => served_at > facts.since,
            _ => !facts.is_refused() && now.since(served_at) < SILENT_FOR,
        };

        let was_late = took >= SLOW_FROM || self.late_at.is_some_and(|at| now.since(at) < AGAIN_WITHIN);
        let checks_mislead = self.has_failed_check_alone() || (was_late && !facts.is_refused());
        has_just_served || checks_mislead
    }

    /// Returns whether gateways watch the node too.
    pub fn is_watched(&self) -> bool {
        self.on_record.is_watched
    }

    /// Returns whether one of them gets its report, and has found nothing wrong with it lately.
    pub fn reports_to_gateway(&self) -> bool {
        self.on_record.present_at.is_some() && !self.on_record.is_unreported
    }

    /// Returns whether the requests that this page has lost were lost on its own way, because a gateway asks more often. That asks an
    /// older backend only for its health.
    pub fn is_vouched_for_by_gateway(&self) -> bool {
        self.reports_to_gateway() && self.report.is_some()
    }

    /// Returns since when a node that tells its majority has given no report, if that has lasted, as behind a firewall that forbids
    /// that request. The observer would not notice if it failed all calls.
    pub fn unreported_since(&self, now: Timestamp) -> Option<Timestamp> {
        self.unreported_since.filter(|since| {
            now.since(*since) >= ANSWERS_WITHIN && self.facts.is_some_and(|facts| facts.quorum.is_some())
        })
    }

    pub fn facts(&self) -> Option<&NodeFacts> {
        self.facts.as_ref()
    }

    pub fn contact(&self) -> Contact {
        self.contact
    }

    /// Returns why its last check has failed, or that of the gateways if only a limiter answers. A node may also be lost while that
    /// check is still waiting.
    pub fn failure(&self) -> Option<FailureReason> {
        if self.on_record.failure.is_some() && self.is_hidden_by_limiter() {
            return self.on_record.failure;
        }

        // Its peers miss it, and nothing has answered in its place since. So it may be frozen.
        if self.is_impersonated && self.facts?.reported_at < Some(self.contact_since) {
            return Some(FailureReason::Silent);
        }

        let of_check = self.facts?.check.and_then(|check| check.result.err());
        of_check.or(self.facts?.reason.filter(|_| self.contact == Contact::Lost))
    }

    /// Returns whether its last check failed for a reason that waiting longer would not have changed.
    pub fn is_refused(&self) -> bool {
        self.facts.is_some_and(|facts| facts.is_refused())
    }

    /// Returns whether it refuses connections, and has not been tried since this time, at which it may have been running again.
    pub fn is_refusal_older_than(&self, at: Timestamp) -> bool {
        let checked_at = self.facts.and_then(|facts| facts.check).map(|check| check.at);
        self.is_refused() && self.missed_at.max(checked_at) < Some(at)
    }

    pub fn contact_since(&self) -> Timestamp {
        self.contact_since
    }

    /// Returns since when a node that does not answer has been as lost as it is now, also to the gateways that had still reached it.
    pub fn lost_since(&self) -> Timestamp {
        self.contact_since.max(self.errors_ended).max(self.dispute.ended)
    }

    /// Returns when the node may last have died or started, so that earlier tests by its peers say nothing. One that keeps
    /// dropping out while they reach it has done neither.
    pub fn tests_count_from(&self) -> Timestamp {
        self.dropouts.relapses.recurs_since().unwrap_or(self.contact_since)
    }

    pub fn keeps_dropping_out(&self) -> bool {
        self.dropouts.relapses.recurs()
    }

    pub fn has_dropped_out(&self) -> bool {
        self.dropouts.is_present()
    }

    /// Records that all other nodes are silent too.
    pub fn share_dropout(&mut self) {
        self.dropouts.share();
    }

    pub fn forget_dropouts(&mut self) {
        self.dropouts.relapses = Relapses::NONE;
    }

    /// Returns when the node fell silent, if that was a moment ago.
    pub fn fell_silent(&self, now: Timestamp) -> Option<Timestamp> {
        self.silent_since.filter(|at| now.since(*at) <= SILENCE_SHOWS_WITHIN)
    }

    pub fn dispute(&self) -> Dispute {
        self.dispute
    }

    pub fn heard_at(&self) -> Option<Timestamp> {
        self.replied_at.max(self.facts()?.reported_at)
    }

    /// Returns when a check or a request for its report last ended, in whatever way.
    pub fn asked_at(&self) -> Option<Timestamp> {
        self.replied_at.max(self.missed_at).max(self.facts?.check.map(|check| check.at))
    }

    pub fn has_ever_served(&self) -> bool {
        self.has_ever_served
    }

    /// Returns whether a request for its report has ended since the observer last was blind.
    pub fn was_asked(&self) -> bool {
        self.was_asked
    }

    pub fn has_erred(&self) -> bool {
        self.has_erred
    }

    /// The cluster lists its nodes in maintenance by their ids. For one that has never answered, only the gateways know the id.
    pub fn maintenance(&self) -> Option<Maintenance> {
        let facts = self.facts()?;
        let is_on_record = self.on_record.is_out_of_service && !facts.has_told_id && !self.contact.answers();
        facts.maintenance.or(is_on_record.then_some(Maintenance::OutOfService))
    }

    pub fn is_planned(&self) -> bool {
        self.maintenance().is_some()
    }

    /// Returns whether the node belongs to this cluster and answers, so that its word counts.
    pub fn is_witness(&self) -> bool {
        self.contact.answers() && self.facts().is_some_and(|facts| !facts.is_foreign)
    }

    pub fn report(&self) -> Option<&PeerReport> {
        self.report.as_ref().filter(|_| self.is_witness()).map(|(_, report)| report)
    }

    pub fn tests(&self) -> &[PeerTest] {
        self.report().map_or(&[], |report| &report.tests)
    }
}

/// Returns whether a check has failed with an answer that a node which takes bookings may give, or a firewall in front of it.
const fn is_answer(failure: Option<FailureReason>) -> bool {
    matches!(failure, Some(FailureReason::Status(400..=500 | 503)))
}
