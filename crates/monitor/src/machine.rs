//! The state machine: it collects the evidence, follows every possible problem, and writes the status.

mod charges;
mod maintenances;
mod node;

use std::ops::Range;

use failover::{Timestamp, sort};

use crate::bookings::has_other_problem;
use crate::confirmation::Confirmation;
use crate::diagnosis::Diagnosis;
use crate::evidence::Evidence;
use crate::leadership::Reign;
use crate::logs::Logs;
use crate::lookout::Lookout;
use crate::node_tracks::NodeTracks;
use crate::peers::{by_tests, miss_anonymous_nodes};
use crate::policy::{
    BOOKING_COUNTS_FOR, CONFIRMED_AFTER, ELECTS_WITHIN, FAILING_FOR, FAILURES_SHOW_WITHIN, LOSS_SHOWS_WITHIN,
    STABLE_AFTER,
};
use crate::status::majority;
use crate::stop::{Judgement, Stop};
use crate::track::{Finding, Track};
use crate::tracks::Tracks;
use crate::{
    Bookings, Contact, Fault, Key, Leader, Network, NodeStatus, Observation, Pace, PeerReport, Recorded, ReliedOn,
    Reply, Sight, Status, UnservedVisitors,
};
use maintenances::Maintenances;

#[derive(Debug)]
pub struct Monitor {
    evidence: Vec<Evidence>,
    logs: Logs,
    maintenances: Maintenances,
    tracks: Tracks,
    lookout: Lookout,
    confirmation: Confirmation,
    has_read: bool,
    /// The observer's last pause, until a record has told whether a gateway was watching in it.
    pause: Option<Range<Timestamp>>,
    are_names_disputed: bool,
    /// When too many nodes were last seen to be lost for a majority.
    lacked_majority: Option<Timestamp>,
    /// When a leader last said that it had a majority, while nothing stood against a booking.
    led_at: Option<Timestamp>,
    /// When bookings were last found stopped. What was written before that does not show that the stop is over.
    stopped_at: Timestamp,
    /// When bookings last began to fail.
    failed_since: Option<Timestamp>,
    reign: Reign,
    status: Status,
}

impl Monitor {
    pub fn new(nodes: usize, now: Timestamp) -> Self {
        Self {
            evidence: vec![Evidence::default(); nodes],
            logs: Logs::new(nodes),
            maintenances: Maintenances::default(),
            tracks: Tracks { nodes: vec![NodeTracks::default(); nodes], ..Tracks::default() },
            lookout: Lookout::new(now),
            confirmation: Confirmation::default(),
            has_read: false,
            pause: None,
            are_names_disputed: false,
            lacked_majority: None,
            led_at: None,
            stopped_at: Timestamp::ZERO,
            failed_since: None,
            reign: Reign::default(),
            status: Status::default(),
        }
    }

    /// Disregards the checks that have ended before now, because the observer has stood still since.
    pub fn disregard_earlier_checks(&mut self, now: Timestamp) {
        self.evidence.iter_mut().for_each(|evidence| evidence.interrupt(now));
    }

    /// Takes what was observed. Call it every second even without observations, so that hold times pass and a sleep of the
    /// machine is noticed.
    pub fn handle(&mut self, observations: impl IntoIterator<Item = Observation>, now: Timestamp) {
        if self.lookout.advance(now) {
            self.interrupt(now);
        }
        for observation in observations {
            self.observe(observation, now);
        }

        match self.lookout.sight {
            Sight::Clear => self.evaluate(now),
            Sight::Paused => self.status.sight = Sight::Paused,
            Sight::Offline { has_network } => {
                self.interrupt(now);
                self.evidence.iter_mut().for_each(Evidence::forget_dropouts);
                self.tracks.forget_own_relapses();
                self.lookout.go_offline(has_network);

                let has_network = self.lookout.has_network();
                self.tracks.offline.update(Key::Offline, Finding::Certain(Fault::Offline { has_network }), now);
                self.tracks.offline.confirm(CONFIRMED_AFTER, now);
                let diagnosis = Diagnosis::new(&self.evidence);
                self.status = self.summarise(&diagnosis, self.stop(&diagnosis).judge(), now);
            }
        }
    }

    pub const fn status(&self) -> &Status {
        &self.status
    }

    pub(crate) fn evidence(&self) -> &[Evidence] {
        &self.evidence
    }

    pub(crate) const fn recorded(&self) -> Option<&Recorded> {
        self.tracks.by_gateways.as_ref()
    }

    fn observe(&mut self, observation: Observation, now: Timestamp) {
        match observation {
            Observation::Sight(sight) => self.lookout.sight = sight,
            Observation::Visible(is_visible) => self.lookout.is_visible = is_visible,
            Observation::Calendar(ms) => {
                if self.lookout.read_calendar(ms) {
                    self.interrupt(now);
                }
            }
            Observation::Read(has_succeeded) => self.has_read = has_succeeded,
            Observation::NamesDisputed(are_disputed) => self.are_names_disputed = are_disputed,
            Observation::Recorded(recorded) => self.tracks.by_gateways = recorded,
            Observation::Bookings(experience) => self.tracks.experience = experience,
            Observation::Node(node, facts) => {
                if let Some(evidence) = self.evidence.get_mut(node) {
                    evidence.learn(facts);
                }
            }
            Observation::Drill(node) => {
                if self.tracks.nodes.get(node).is_some_and(|tracks| tracks.unstable.recorded().is_none()) {
                    self.evidence[node].forget_dropouts();
                    self.tracks.nodes[node].forget_relapses();
                }
            }
            Observation::Asked { node, took, mut reply } => {
                // A proxy may have asked another node.
                if let Reply::Report(report) = &mut reply {
                    report.uptime.take_if(|_| report.author.is_some_and(|author| author != node));
                }
                let any_has_served = self.evidence.iter().any(Evidence::has_ever_served);
                let Some(evidence) = self.evidence.get_mut(node) else { return };
                let is_error = evidence.hear(reply, took, any_has_served, now);
                if is_error {
                    self.tracks.nodes[node].note_error(evidence, now);
                }
            }
        }
    }

    fn interrupt(&mut self, now: Timestamp) {
        self.lookout.sighted = now;
        self.disregard_earlier_checks(now);
        self.logs.interrupt();
        self.tracks.of_cluster_mut().for_each(|track| track.interrupt(now));
    }

    /// Brings the evidence of each node up to date, with what the gateways and the other nodes add to it.
    fn review_evidence(&mut self, now: Timestamp) {
        let reached = by_tests(&self.evidence);
        let missed = miss_anonymous_nodes(&self.evidence, &reached);
        for (node, is_reached) in reached.into_iter().enumerate() {
            self.evidence[node].review_peers(missed[node]);
            self.evidence[node].review_contact(self.tracks.on_record(node), now);
            // A node that its peers have missed has not merely dropped out.
            if is_reached == Some(false) {
                self.evidence[node].forget_dropouts();
            }
        }

        // A node that is silent together with all others has not merely dropped out, and is no witness against those that are lost.
        let is_any_lost = self.evidence.iter().any(|node| node.contact() == Contact::Lost);
        if is_any_lost && self.evidence.iter().all(Evidence::has_dropped_out) {
            self.evidence.iter_mut().for_each(Evidence::share_dropout);
        }
    }

    /// A pause earns no node or link any trust, except for the part in which the gateways have watched. Their record tells a page what
    /// keeps failing.
    fn review_pause(&mut self, now: Timestamp) {
        let length = self.lookout.end_pause();
        if !length.is_zero() {
            self.tracks.skip_pause(length, now);
            self.pause = Some(now.saturating_sub(length)..now);
        }

        if self.pause.as_ref().is_some_and(|pause| self.tracks.credit_pause(pause)) {
            self.pause = None;
        }
    }

    fn evaluate(&mut self, now: Timestamp) {
        self.review_pause(now);
        self.review_evidence(now);

        let logs = self.logs.review(&self.evidence, &self.tracks, now);
        let diagnosis = Diagnosis::new(&self.evidence);
        let is_opening = self.lookout.is_opening();
        if !is_opening {
            self.tracks.left_open.clear();
        }

        let is_way_at_fault = self.stop(&diagnosis).is_way_at_fault();
        self.tracks.update_nodes(&diagnosis, logs, is_way_at_fault, is_opening, now);
        self.maintenances.review(&self.evidence, now);
        self.reign.review(&diagnosis, now);
        self.tracks.update_links(&diagnosis, is_opening, now);
        if diagnosis.is_outsider() {
            // The reports that it rests on may have been those of the other cluster.
            self.tracks.unlisted_down = Track::default();
        } else {
            self.tracks.unlisted_down.update(Key::UnlistedDown, diagnosis.unlisted_members.finding(), now);
        }

        let judgement = self.stop(&diagnosis).judge();
        let stop = judgement.finding;
        if stop != Finding::Absent || !self.lookout.is_first_look() || self.tracks.stopped.is_found() {
            self.tracks.stopped.update(Key::Stopped, stop.certain_if(self.tracks.is_recorded(Key::Stopped)), now);
        }
        if self.lookout.is_first_look() || judgement.is_over {
            // A stop from before a gap that is not found again has been over for some of that time.
            self.tracks.stopped.finish_clearing();
        }
        if self.tracks.stopped.problem().is_some() && stop != Finding::Absent {
            self.stopped_at = now;
        }
        if matches!(stop, Finding::Certain(_)) && !diagnosis.is_intercepted {
            self.lacked_majority = Some(now);
        }
        if stop == Finding::Absent {
            self.led_at = self.led_at.max(diagnosis.led_at());
        }
        // A booking that has succeeded excludes a stop at that time, and so does a majority that has outlasted the loss of a node.
        let had_majority = self.led_at.map(|at| at.saturating_sub(LOSS_SHOWS_WITHIN));
        if let Some(fell_silent) = self.evidence.iter().filter_map(|node| node.fell_silent(now)).max() {
            self.tracks.stopped.backdate(Some(fell_silent).max(self.tracks.experience.succeeded_at).max(had_majority));
        }

        self.tracks.update_failing_bookings(now);
        self.failed_since = self.tracks.experience.failures.map(|failures| failures.since).or(self.failed_since);

        let is_back = diagnosis.any_answers || stop != Finding::Unknown;
        self.tracks.offline.update(Key::Offline, if is_back { Finding::Absent } else { Finding::Unknown }, now);

        // The gateways' records have the beginning of what a page finds late.
        self.lookout.look(self.evidence.iter().filter_map(Evidence::asked_at).max());
        if self.lookout.has_looked_away() && self.tracks.by_gateways.is_none() {
            self.tracks.of_cluster_mut().for_each(|track| track.doubt_beginning(now));
        }

        self.confirmation.review(&mut self.tracks, &diagnosis, &self.lookout);
        self.status = self.summarise(&diagnosis, judgement, now);
    }

    fn stop<'a>(&'a self, diagnosis: &'a Diagnosis<'a>) -> Stop<'a> {
        Stop {
            diagnosis,
            tracks: &self.tracks,
            logs: &self.logs,
            lookout: &self.lookout,
            has_read: self.has_read,
            led_at: self.led_at,
            elected_at: self.reign.elected_at,
        }
    }

    /// Returns whether attempts were lost while nobody could book, and none has succeeded since.
    fn awaits_booking(&self) -> bool {
        self.tracks.experience.lost_at.is_some_and(|at| self.lookout.now.since(at) < FAILURES_SHOW_WITHIN)
    }

    fn has_just_booked(&self) -> bool {
        self.tracks.experience.telling_success().is_some_and(|at| self.lookout.now.since(at) <= FAILING_FOR)
    }

    /// The gateway that says so may not have heard of the bookings at another. Failing bookings get into its record only once they are
    /// confirmed, so the doubt lasts until then.
    fn unserved(&self) -> UnservedVisitors {
        if self.has_just_booked() {
            return UnservedVisitors::default();
        }

        let mut unserved = self.tracks.experience.unserved;
        unserved.by_nodes |= self.tracks.failing_bookings.problem().is_some_and(|problem| !problem.is_confirmed);
        unserved
    }

    fn summarise(&self, diagnosis: &Diagnosis<'_>, stop: Judgement, now: Timestamp) -> Status {
        let bookings = self.bookings(diagnosis, stop.disproved_at);
        let is_complete = !self.lookout.is_opening();
        let pace = self.pace(diagnosis, bookings, is_complete);
        let nodes: Vec<NodeStatus> =
            (0..self.evidence.len()).map(|node| self.node_status(node, diagnosis, pace)).collect();

        let mut problems: Vec<_> = nodes.iter().flat_map(|node| node.problems.iter().copied()).collect();
        problems.extend(self.tracks.between_nodes().filter_map(|(_, track)| track.problem()));
        sort::by_key(&mut problems, |problem| problem.key);

        let is_stopped = self.tracks.stopped.problem().is_some();
        let can_serve = match stop.by_checks {
            Finding::Absent => true,
            Finding::Hidden | Finding::Unknown => !is_stopped,
            Finding::Present(_) | Finding::Certain(_) => false,
        };

        let has_just_returned = self.lacked_majority.is_some_and(|at| now.since(at) < ELECTS_WITHIN);
        let has_just_lost_node = diagnosis.lost_node_at().is_some_and(|at| now.since(at) < LOSS_SHOWS_WITHIN);
        let repeated = self.evidence.iter().filter_map(|node| node.facts()?.same_as).count();
        // The peers of a node that returns may elect it before the observer has ceased to call it down.
        let is_down = |node: usize| nodes[node].problems.iter().any(|problem| matches!(problem.fault, Fault::Down(_)));
        let leader = diagnosis
            .leader
            .map(|leader| Leader { leads: leader.leads && !is_stopped && !is_down(leader.node), ..leader });

        let unlisted_ids = diagnosis.unlisted_members.possible_ids(self.status.unlisted_ids.as_deref());
        let needs = self.tracks.experience.needs.among(&nodes);

        let mut status = Status {
            total: nodes.len(),
            relied_on: needs.relied_on(&nodes),
            ways_to_leader: ReliedOn::new(),
            needs,
            nodes,
            problems,
            advice: Vec::new(),
            bookings,
            can_serve,
            stops_recur: self.tracks.stops_recur(),
            was_last_stop_at_gateway: self.tracks.by_gateways.as_ref().is_some_and(|all| all.was_last_stop_at_gateway),
            are_names_disputed: self.are_names_disputed,
            is_lost_leader_in_use: stop.is_lost_leader_in_use,
            is_stop_recorded: self.tracks.is_recorded(Key::Stopped),
            awaits_booking: self.awaits_booking(),
            unserved: self.unserved(),
            has_booked: self.tracks.experience.telling_success() > Some(self.lookout.sighted),
            has_booked_since_failures: self.tracks.experience.succeeded_at > self.failed_since,
            is_settling: bookings == Bookings::Yes && has_just_lost_node && stop.disproved_at.is_none(),
            awaits_election: is_stopped && has_just_returned && diagnosis.has_majority(),
            reports_quorum: diagnosis.reports_quorum(),
            is_outsider: diagnosis.is_outsider(),
            is_intercepted: diagnosis.is_intercepted,
            is_way_at_fault: stop.is_way_at_fault,
            is_leader_out_of_reach: bookings != Bookings::Yes && diagnosis.is_leader_out_of_reach(),
            leader,
            two_leaders: self.reign.rival(diagnosis),
            network: Network::of(diagnosis),
            sight: self.lookout.sight,
            pace,
            size: diagnosis.size,
            unlisted_members: diagnosis.unlisted_members.members(),
            unlisted_ids: unlisted_ids.or(is_complete.then(Vec::new)),
            unlisted: diagnosis.unlisted,
            failing_links: diagnosis.failing_links.clone(),
            doubtful_links: self.tracks.doubtful_links(diagnosis, self.lookout.is_opening()),
            undecided: undecided(self.tracks.between_nodes()),
            is_complete,
        };
        status.total -= repeated.saturating_sub(status.unlisted_down());
        status.undecided.extend(diagnosis.unproven_links.iter().map(|&(one, other)| Key::Link(one, other)));
        status.relied_on.extend(status.needed_beside_suspected());
        status.ways_to_leader = status.find_ways_to_leader();
        status.advice = status.find_advice();
        status
    }

    fn bookings(&self, diagnosis: &Diagnosis<'_>, disproved_at: Option<Timestamp>) -> Bookings {
        let obstacle = self.tracks.stopped.problem().or(self.tracks.failing_bookings.problem());
        if obstacle.is_some() && self.lookout.sight == Sight::Clear {
            return Bookings::No;
        }
        if self.awaits_booking() || self.unserved().is_any() {
            return Bookings::Unknown;
        }

        // Where the nodes can be asked, only a booking of this moment outranks their word.
        let counts_for = if diagnosis.reports_quorum() { FAILING_FOR } else { BOOKING_COUNTS_FOR };
        if disproved_at.is_some_and(|at| self.lookout.now.since(at) <= counts_for) {
            return Bookings::Yes;
        }

        let log_grows = self.logs.has_grown_after(self.stopped_at, self.lookout.now);
        // A node may acknowledge entries that it does not apply.
        let keeps_up = |node: usize| log_grows || self.tracks.nodes[node].lagging.problem().is_none();
        let keeping_up =
            (0..self.evidence.len()).filter(|node| self.votes(*node, diagnosis) && keeps_up(*node)).count();
        // Nodes that fail some bookings may take others.
        let has_just_booked = self.has_just_booked();
        let takes_bookings = |node: usize| {
            let tracks = &self.tracks.nodes[node];
            // That a node is not blamed proves nothing while it is excused, which a ledger decides by the last status.
            let may_fail_too =
                !self.tracks.experience.failing_nodes.is_empty() && has_other_problem(node, &self.status);
            let serves = if has_just_booked { tracks.serves_observer() } else { tracks.serves() && !may_fail_too };
            let evidence = &self.evidence[node];
            let serves =
                serves && !(evidence.has_erred() || evidence.has_ceased_to_serve() || evidence.has_dropped_out());
            let gets_to_leader =
                diagnosis.may_pass_bookings_on(node) && (log_grows || !diagnosis.has_hidden_leader(node));
            serves && diagnosis.is_in_quorum(node) == Some(true) && gets_to_leader
        };
        if keeping_up + diagnosis.unlisted >= majority(diagnosis.size) && diagnosis.witnesses().any(takes_bookings) {
            return Bookings::Yes;
        }

        Bookings::Unknown
    }

    fn votes(&self, node: usize, diagnosis: &Diagnosis<'_>) -> bool {
        diagnosis.is_member(node) && diagnosis.is_running(node) && self.tracks.nodes[node].cut_off.problem().is_none()
    }

    fn pace(&self, diagnosis: &Diagnosis<'_>, bookings: Bookings, is_complete: bool) -> Pace {
        // A member that has just left the list may be dead, and its peers need some seconds to say so.
        if !is_complete && diagnosis.unlisted_members.members().iter().any(|member| member.is_up != Some(false)) {
            return Pace::Deciding;
        }

        let is_doubtful = |node: &Evidence| node.contact() == Contact::Doubtful;
        if self.tracks.all().any(|(_, track)| track.is_changing()) || self.evidence.iter().any(is_doubtful) {
            return Pace::Deciding;
        }

        // A problem that has just ended may return between two rounds of a calm page.
        let is_trouble =
            |(key, track): (Key, &Track)| track.is_recent() && !matches!(key, Key::Misconfigured(_) | Key::Offline);
        let ended_at_gateways = self.tracks.by_gateways.as_ref().and_then(|recorded| recorded.last_end);
        // A list may lack members for good, and travellers then always depend on those that it has.
        let are_travellers_confined =
            !self.tracks.experience.needs.groups.is_empty() && self.status.unlisted_in_doubt() == 0;
        if self.tracks.all().any(is_trouble)
            || self.tracks.stops_recur()
            || are_travellers_confined
            || diagnosis.is_leader_out_of_reach()
            || self.tracks.only_on_record().next().is_some()
            || ended_at_gateways.is_some_and(|at| self.lookout.now.since(at) < STABLE_AFTER)
        {
            return Pace::Troubled;
        }

        let doubts_stranger = |report: &PeerReport| report.strangers.iter().any(|member| member.is_up != Some(true));
        let has_symptom = |node: &Evidence| {
            node.has_failed_request()
                || node.has_failed_check_alone()
                // Asking more often would only keep a limiter busy.
                || (node.contact() == Contact::Irregular && !node.is_hidden_by_limiter())
                || node.tests().iter().any(|test| test.passed != Some(true))
                || node.report().is_some_and(doubts_stranger)
        };
        let are_bookings_in_doubt = bookings == Bookings::Unknown && diagnosis.reports_quorum();
        let are_all_checked = self.evidence.iter().all(|node| node.contact() != Contact::Unchecked);
        let has_errors = self.tracks.nodes.iter().any(NodeTracks::has_errors);
        if (are_bookings_in_doubt && are_all_checked) || has_errors || self.evidence.iter().any(has_symptom) {
            return Pace::Troubled;
        }

        Pace::Calm
    }
}

fn undecided<'a>(tracks: impl IntoIterator<Item = (Key, &'a Track)>) -> Vec<Key> {
    tracks.into_iter().filter(|(_, track)| track.is_undecided()).map(|(key, _)| key).collect()
}
