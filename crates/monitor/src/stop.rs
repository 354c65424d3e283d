//! Whether bookings have stopped. The checks suggest a stop, and a booking that succeeds outranks them. So does a log
//! that grows, if they only suggest that nobody has a way to the leader.

use failover::{FailureReason, Timestamp};

use crate::diagnosis::Diagnosis;
use crate::evidence::Evidence;
use crate::logs::Logs;
use crate::lookout::Lookout;
use crate::policy::{
    BOOKING_COUNTS_FOR, BOOKING_TAKES, LOSS_SHOWS_WITHIN, NEXT_BOOKING_WITHIN, RECORD_ARRIVES_WITHIN, SLOW_FROM,
};
use crate::status::majority;
use crate::track::Finding;
use crate::tracks::Tracks;
use crate::{Contact, Elsewhere, Fault, Key, Scope};

/// All that speaks for and against a stop at one moment.
pub struct Stop<'a> {
    pub diagnosis: &'a Diagnosis<'a>,
    pub tracks: &'a Tracks,
    pub logs: &'a Logs,
    pub lookout: &'a Lookout,
    /// The last of a page's regular reads has succeeded.
    pub has_read: bool,
    /// When a leader last said that it had a majority.
    pub led_at: Option<Timestamp>,
    /// When the observer learned of the last election.
    pub elected_at: Timestamp,
}

/// What follows from that.
#[derive(Clone, Copy)]
pub struct Judgement {
    pub finding: Finding,
    /// What follows from the checks alone. `/health` goes by this, so that no client can change it.
    pub by_checks: Finding,
    /// When a booking has succeeded in spite of all that is wrong now.
    pub disproved_at: Option<Timestamp>,
    /// Such a booking shows that a stop is over, or may never have been real.
    pub is_over: bool,
    /// A page reaches none of the site's nodes, while the gateways go on seeing bookings succeed.
    pub is_way_at_fault: bool,
    /// The log goes on growing although the observer has lost the leader, and hears of no gateway that reaches it.
    pub is_lost_leader_in_use: bool,
}

impl Stop<'_> {
    pub fn judge(&self) -> Judgement {
        let by_checks = self.by_checks();
        let disproved_at = self.disproved_at();
        let is_off_record = self.tracks.by_gateways.is_some() && !self.tracks.is_recorded(Key::Stopped);
        // A stop may be dated from a little before the last booking.
        let began = self.tracks.stopped.problem().map(|stop| stop.since);
        let has_booked_since = began.is_some_and(|at| self.tracks.experience.sent_at > Some(at + LOSS_SHOWS_WITHIN));
        let is_lost_leader_in_use = self.is_lost_leader_in_use();
        let is_refuted = disproved_at.is_some() || (is_lost_leader_in_use && self.may_miss_bookings());
        Judgement {
            finding: if is_refuted { Finding::Absent } else { self.without_disproof(by_checks) },
            by_checks,
            disproved_at,
            is_over: disproved_at.is_some() && (is_off_record || has_booked_since),
            is_way_at_fault: self.is_way_at_fault(),
            is_lost_leader_in_use,
        }
    }

    fn without_disproof(&self, by_checks: Finding) -> Finding {
        // A gateway that has just started may have yet to find a stop again.
        if self.is_left_to_gateways() && self.tracks.stopped.recorded().is_none() {
            return Finding::Absent;
        }
        if self.agrees_with_record(by_checks) {
            return Finding::Certain(Fault::Stopped);
        }
        if self.awaits_next_booking(by_checks) { Finding::Unknown } else { by_checks }
    }

    fn by_checks(&self) -> Finding {
        let diagnosis = self.diagnosis;
        let nodes = diagnosis.evidence();
        let quorum = |node: usize| diagnosis.peers.claims[node].quorum;

        if diagnosis.is_outsider() && diagnosis.foreigners().any(|node| quorum(node) != Some(false)) {
            return Finding::Absent;
        }

        if let Some(leader) = diagnosis.leader.filter(|one| one.leads && diagnosis.keeps_bookings_out(one.node)) {
            return self.without_way_to_leader(diagnosis.is_running(leader.node));
        }
        if diagnosis.is_leader_out_of_reach() {
            return self.without_way_to_leader(true);
        }

        let has_majority = diagnosis.has_majority();
        let entrances = || diagnosis.witnesses().filter(|node| self.serves(*node));
        let may_be_in_quorum = |node: usize| diagnosis.is_in_quorum(node) != Some(false);
        // During an upgrade, too many may deny a majority for those that do not say to have one.
        let denying = diagnosis.witnesses().filter(|node| diagnosis.is_member(*node) && quorum(*node) == Some(false));
        let may_be_untold = diagnosis.size >= majority(diagnosis.size) + denying.count();
        let has_quorum = |node: usize| {
            if quorum(node).is_none() { may_be_untold } else { diagnosis.is_in_quorum(node) == Some(true) }
        };
        if has_majority && entrances().any(has_quorum) {
            let is_served = entrances().any(|node| may_be_in_quorum(node) && nodes[node].fails_calls() == Some(false));
            return if is_served { Finding::Absent } else { Finding::Unknown };
        }

        let is_undecided = |node: usize| {
            diagnosis.is_member(node) && matches!(nodes[node].contact(), Contact::Unchecked | Contact::Doubtful)
        };
        let may_work = entrances().any(|node| quorum(node).is_some() && may_be_in_quorum(node));
        if may_work || nodes.is_empty() || (0..nodes.len()).any(is_undecided) {
            return Finding::Unknown;
        }

        if !has_majority {
            return Finding::Certain(Fault::Stopped);
        }

        // With a majority that runs, this may be an election.
        if entrances().any(|node| self.may_have_won(node)) {
            Finding::Unknown
        } else {
            Finding::Present(Fault::Stopped)
        }
    }

    /// Returns whether a slow node has yet to answer a request that was sent after its leader had lost the majority.
    fn may_have_won(&self, node: usize) -> bool {
        let is_slow = self.diagnosis.evidence()[node].latency() >= Some(SLOW_FROM);
        let is_outdated = self.led_at.is_some_and(|at| self.lookout.now.since(at) < self.diagnosis.news_take(node));
        is_slow && is_outdated && self.diagnosis.peers.claims[node].quorum == Some(true)
    }

    /// Travellers may have a way to a leader that its peers reach. Only a gateway is on their way, so a page goes by the record.
    fn without_way_to_leader(&self, is_reached_by_peers: bool) -> Finding {
        let has_nobody_a_way = !is_reached_by_peers || self.tracks.is_recorded(Key::Stopped);
        Finding::present_if(self.is_gateway() || has_nobody_a_way, Fault::Stopped)
    }

    fn is_gateway(&self) -> bool {
        self.diagnosis.evidence().iter().filter_map(Evidence::facts).any(|facts| facts.is_of_gateway)
    }

    /// Returns whether travellers may book where the observer does not hear of it. Otherwise a log that grows is written by somebody
    /// else, such as a back office. A page leaves that to the gateways.
    fn may_miss_bookings(&self) -> bool {
        if self.is_gateway() { self.tracks.experience.misses_gateway } else { !self.tracks.is_recorded(Key::Stopped) }
    }

    /// See [`Judgement::is_lost_leader_in_use`].
    fn is_lost_leader_in_use(&self) -> bool {
        let Some(leader) = self.diagnosis.leader.filter(|one| self.diagnosis.peers.is_followed(one.node)) else {
            return false;
        };
        let evidence = &self.diagnosis.evidence()[leader.node];
        // The entries that a leader has taken just before it was lost may reach the others a little later.
        let settled_at = evidence.contact_since().max(evidence.dispute().ended) + LOSS_SHOWS_WITHIN;
        evidence.contact() == Contact::Lost
            && evidence.dispute().verdict == Elsewhere::Unheard
            && self.logs.has_grown_after(settled_at, self.lookout.now)
    }

    /// A node that serves the page's reads may fail nothing but the requests for its report.
    fn serves(&self, node: usize) -> bool {
        let has_served_call = self.diagnosis.evidence()[node].facts().is_some_and(|facts| facts.has_served_call);
        self.tracks.nodes[node].serves_observer() || (self.has_read && has_served_call)
    }

    /// A booking outweighs what is inferred from silent or erring nodes, but not their own word about the majority.
    fn disproved_at(&self) -> Option<Timestamp> {
        let booked_at = self.tracks.experience.telling_success()?;
        let made_at = self.tracks.experience.sent_at.unwrap_or(booked_at);
        (self.can_be_disproved() && self.follows_failures(made_at)).then_some(booked_at)
    }

    /// Returns whether the observer may have a way to a majority, so that a booking would speak against its stop.
    fn can_be_disproved(&self) -> bool {
        self.may_only_fail_checks()
            || self.is_left_to_gateways()
            || self.diagnosis.witnesses().any(|node| !self.denies_quorum(node))
    }

    /// See [`Judgement::is_way_at_fault`].
    pub fn is_way_at_fault(&self) -> bool {
        if self.diagnosis.any_answers || self.scope() != Some(Scope::Same) {
            return false;
        }

        let experience = &self.tracks.experience;
        let counts = |at: Timestamp| self.lookout.now.since(at) <= BOOKING_COUNTS_FOR && self.follows_failures(at);
        experience.telling_success().is_some_and(counts) && experience.failures.is_none()
    }

    /// Returns whether bookings were succeeding until a moment ago, so that the next one may disprove a stop.
    fn awaits_next_booking(&self, by_checks: Finding) -> bool {
        let experience = &self.tracks.experience;
        let is_recent = |at: Timestamp| self.lookout.now.since(at) < NEXT_BOOKING_WITHIN;

        // A node that has returned takes bookings before the check that waits for it has ended.
        let books_here = experience.succeeded_here_at.is_some_and(|at| is_recent(at) && self.follows_failures(at));
        if by_checks != Finding::Absent && books_here && self.tracks.stopped.problem().is_none() {
            return true;
        }

        let is_inferred_from_silence = !self.diagnosis.reports_quorum() || self.may_only_fail_checks();
        if by_checks != Finding::Certain(Fault::Stopped) || !is_inferred_from_silence || experience.is_success_outdated
        {
            return false;
        }
        if self.tracks.by_gateways.is_some() {
            return self.diagnosis.lost_node_at().is_some_and(|at| self.lookout.now.since(at) < RECORD_ARRIVES_WITHIN);
        }
        self.can_be_disproved() && experience.succeeded_at.is_some_and(is_recent)
    }

    /// Returns whether none of a page's nodes answers, while the gateways watch further ones and have no stop.
    fn is_left_to_gateways(&self) -> bool {
        self.scope() == Some(Scope::Wider) && !self.diagnosis.any_answers && !self.tracks.is_recorded(Key::Stopped)
    }

    fn scope(&self) -> Option<Scope> {
        self.tracks.by_gateways.as_ref().map(|recorded| recorded.scope)
    }

    /// Returns whether the gateways have a stop, and this observer hears nothing against it: only a limiter, or nothing but failures.
    /// Its requests to silent nodes may wait for each other, so that it would need long to find the stop by itself.
    fn agrees_with_record(&self, by_checks: Finding) -> bool {
        let has_failed = |node: &Evidence| matches!(node.contact(), Contact::Doubtful | Contact::Lost);
        let hears_no_node = !self.diagnosis.any_answers && self.diagnosis.evidence().iter().any(has_failed);
        let is_undecided = by_checks == Finding::Unknown && hears_no_node;
        self.tracks.is_recorded(Key::Stopped) && (self.diagnosis.is_intercepted || is_undecided)
    }

    /// Returns whether a booking of this time was made after the last node had failed, also at the gateways that had still reached it.
    /// One that an earlier leader has taken does not show that there is a way to the present one.
    fn follows_failures(&self, booked_at: Timestamp) -> bool {
        let silent = self.diagnosis.evidence().iter().filter(|node| !node.contact().answers());
        let errors = self.tracks.nodes.iter().filter_map(|tracks| Some(tracks.failing_calls.problem()?.since));
        let losses = silent.map(Evidence::lost_since);
        let failed_at = losses.chain(errors).fold(self.lookout.sighted.max(self.elected_at), Timestamp::max);
        booked_at > failed_at + BOOKING_TAKES
    }

    /// Returns whether no node is heard, while a firewall, a limiter or a failing health check may let bookings through.
    fn may_only_fail_checks(&self) -> bool {
        // Where nodes report their majority, a 503 is rather that of a proxy in front of a dead one.
        let has_erred = |node: &Evidence| matches!(node.failure(), Some(FailureReason::Status(500 | 503)));
        let may_serve =
            |node: &Evidence| node.is_check_turned_away() || (has_erred(node) && !self.diagnosis.reports_quorum());
        !self.diagnosis.any_answers && self.diagnosis.evidence().iter().any(may_serve)
    }

    /// Returns whether a node or its leader says that they have no majority, so that nothing has to be inferred.
    fn denies_quorum(&self, node: usize) -> bool {
        if self.diagnosis.has_hidden_leader(node) {
            return self.diagnosis.peers.claims[node].quorum == Some(false);
        }
        self.diagnosis.is_in_quorum(node) == Some(false)
    }
}
