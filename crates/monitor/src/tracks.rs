//! One [`Track`] for every problem that a cluster can have, so that none hides another.

use std::collections::{BTreeMap, BTreeSet};

use failover::{Maintenance, Timestamp, sort};

use crate::diagnosis::Diagnosis;
use crate::node_tracks::NodeTracks;
use crate::observation::OnRecord;
use crate::policy::{
    ANSWERS_WITHIN, CUT_SHOWS_WITHIN, GATEWAY_FINDS_WITHIN, MOST_ASKED, RECORD_ARRIVES_WITHIN, SAME_ROUND,
    TESTS_ITSELF_WITHIN,
};
use crate::track::{Finding, Source, Track};
use crate::{Contact, Experience, Failing, Failures, Fault, Key, Recorded, Subject};

#[derive(Debug, Default)]
pub struct Tracks {
    pub offline: Track,
    pub stopped: Track,
    pub failing_bookings: Track,
    pub unlisted_down: Track,
    pub nodes: Vec<NodeTracks>,
    /// Only the links that were found to be cut.
    pub links: BTreeMap<(usize, usize), Track>,
    /// The tests from one node to another that have just been passing, each with the first and the last time.
    pub passing: BTreeMap<(usize, usize), (Timestamp, Timestamp)>,
    /// When this observer has last known by itself that a link keeps failing, until the gateways' record may have caught up with that.
    pub seen_to_recur: BTreeMap<(usize, usize), Timestamp>,
    /// For each node that is cut off: the peers to which its links have failed since then.
    pub lost_peers: BTreeMap<usize, BTreeSet<usize>>,
    /// For each node that is cut off: when its links were last not known to work, if that was a moment ago.
    pub unsound_at: BTreeMap<usize, Timestamp>,
    /// The problems that were going on when an earlier run ended, until this one has had the time to find them again.
    pub left_open: BTreeSet<Key>,
    pub by_gateways: Option<Recorded>,
    pub experience: Experience,
}

impl Tracks {
    pub fn all(&self) -> impl Iterator<Item = (Key, &Track)> {
        self.nodes.iter().enumerate().flat_map(|(node, tracks)| tracks.keyed(node)).chain(self.between_nodes())
    }

    /// Returns those that belong to no single node.
    pub fn between_nodes(&self) -> impl Iterator<Item = (Key, &Track)> {
        let links = self.links.iter().map(|((one, other), track)| (Key::Link(*one, *other), track));
        [
            (Key::Offline, &self.offline),
            (Key::Stopped, &self.stopped),
            (Key::FailingBookings, &self.failing_bookings),
            (Key::UnlistedDown, &self.unlisted_down),
        ]
        .into_iter()
        .chain(links)
    }

    /// Returns all but that of the observer itself.
    pub fn of_cluster_mut(&mut self) -> impl Iterator<Item = &mut Track> {
        let nodes = self.nodes.iter_mut().flat_map(NodeTracks::all_mut);
        nodes.chain(self.links.values_mut()).chain([
            &mut self.stopped,
            &mut self.failing_bookings,
            &mut self.unlisted_down,
        ])
    }

    /// Follows whether a node is down or unreachable. See [`crate::stop::Judgement::is_way_at_fault`].
    fn update_absence(&mut self, node: usize, diagnosis: &Diagnosis<'_>, is_way_at_fault: bool, now: Timestamp) {
        let evidence = &diagnosis.evidence()[node];
        if evidence.is_planned() && !diagnosis.keeps_bookings_out(node) {
            return self.nodes[node].absent.excuse(now);
        }

        let absence = match diagnosis.absence(node) {
            down @ Finding::Present(Fault::Down(_)) => {
                let last_known = self.last_known(node, diagnosis, is_way_at_fault);
                last_known.filter(|_| !self.is_missed(node, diagnosis)).unwrap_or(down)
            }
            finding => finding,
        };
        let track = &mut self.nodes[node].absent;
        track.update(Key::Absent(node), absence, now);
        track.backdate(evidence.fell_silent(now));
    }

    /// Follows the problems of all nodes, each with the finding about its log.
    pub fn update_nodes(
        &mut self,
        diagnosis: &Diagnosis<'_>,
        logs: Vec<Finding>,
        is_way_at_fault: bool,
        is_opening: bool,
        now: Timestamp,
    ) {
        for (node, log) in logs.into_iter().enumerate() {
            self.update_absence(node, diagnosis, is_way_at_fault, now);
            self.update_node(node, diagnosis, log, is_opening, now);
        }
        self.update_instability(diagnosis.evidence(), now);

        for (tracks, evidence) in self.nodes.iter_mut().zip(diagnosis.evidence()) {
            if evidence.maintenance() == Some(Maintenance::OutOfService) {
                tracks.postpone(now);
            }
        }
    }

    /// Follows the problems of a node other than its absence and its instability.
    fn update_node(&mut self, node: usize, diagnosis: &Diagnosis<'_>, log: Finding, is_opening: bool, now: Timestamp) {
        // What is found once the first requests have ended may have been there before the observer.
        let evidence = &diagnosis.evidence()[node];
        let is_asked = self.nodes.len() <= MOST_ASKED || evidence.facts().is_some_and(|facts| facts.is_of_gateway);
        let has_yet_to_serve = is_opening && is_asked && !evidence.serves_all_requests();
        let seen = |track: &Track, finding| match diagnosis.if_answering(node, finding) {
            Finding::Absent if has_yet_to_serve && !track.is_found() => Finding::Unknown,
            finding => finding,
        };
        let isolation = self.review_isolation(node, diagnosis, now);
        let isolation = isolation.certain_if(self.is_recorded(Key::CutOff(node)));
        // The record has no problems of a node in maintenance.
        let recorded = self.by_gateways.as_ref().filter(|_| !evidence.is_planned());
        let is_slow_at_gateways = recorded.map(|recorded| recorded.problems.contains_key(&Key::Slow(node)));
        let slowness =
            self.slow_reads(node, diagnosis).unwrap_or_else(|| diagnosis.slowness(node, is_slow_at_gateways));
        let (source, failing_calls) = self.failing_calls(node, diagnosis);
        let fails_calls_since = self.recorded_since(Key::FailingCalls(node));

        let tracks = &mut self.nodes[node];
        if let Some(since) = diagnosis.runs_apart_since(node) {
            tracks.cut_off.update(Key::CutOff(node), Finding::Certain(Fault::CutOff), now);
            tracks.cut_off.backdate(Some(since));
        } else if tracks.cut_off.is_found() && diagnosis.may_run_apart(node) {
            tracks.cut_off.update(Key::CutOff(node), Finding::Unknown, now);
        } else {
            // A late answer may date from an election, and an old word of the leader from before it has lost its own majority.
            let of_leader = diagnosis.leader_heard_at.map(|at| now.since(at).min(ANSWERS_WITHIN));
            let age = evidence.latency().max(of_leader).unwrap_or_default();
            tracks.cut_off.update_late(Key::CutOff(node), seen(&tracks.cut_off, isolation), age, now);
        }

        // A blame that outlasts the absence of its node is one problem. It may have rested until the node was known to run.
        let is_blamed_in_absence =
            evidence.contact() == Contact::Lost && self.experience.failing_nodes.contains_key(&node);
        let failing_calls = if !is_blamed_in_absence {
            seen(&tracks.failing_calls, failing_calls)
        } else if tracks.is_unreachable() {
            failing_calls
        } else {
            Finding::Unknown
        };
        tracks.failing_calls.update_from(source, Key::FailingCalls(node), failing_calls, now);
        tracks.failing_calls.backdate(fails_calls_since);
        tracks.lagging.update(Key::Lagging(node), seen(&tracks.lagging, log), now);
        tracks.slow.update(Key::Slow(node), seen(&tracks.slow, slowness), now);
        tracks.misconfigured.update(Key::Misconfigured(node), diagnosis.misconfiguration(node), now);

        // What was wrong with a process has ended with it.
        if evidence.is_refused() && matches!(tracks.absent.recorded(), Some(Fault::Down(_))) {
            tracks.all_mut().into_iter().for_each(Track::finish_clearing);
        }
    }

    fn may_fail_calls_unseen(&self, node: usize, diagnosis: &Diagnosis<'_>) -> bool {
        let has_failed = self.nodes[node].failing_calls.problem().is_some();
        has_failed && self.by_gateways.is_none() && diagnosis.evidence()[node].may_be_hidden()
    }

    /// Returns which requests a node fails, the observer's own or those of travellers.
    fn failing_calls(&self, node: usize, diagnosis: &Diagnosis<'_>) -> (Source, Finding) {
        match (diagnosis.failing_calls(node), self.experience.failing_nodes.get(&node)) {
            (Finding::Present(Fault::FailingCalls(Failing::Calls)), None)
                if self.fails_only_from_here(node, diagnosis) =>
            {
                (Source::Own, Finding::Present(Fault::FailingCalls(Failing::CallsFromHere)))
            }
            (own @ Finding::Present(_), failing) => (Source::Own, own.certain_if(failing.is_some())),
            (_, Some(failing)) => (self.source_of_experience(), Finding::Certain(Fault::FailingCalls(*failing))),
            // A limiter that has begun to answer in its place does not show that it has recovered.
            (Finding::Absent, None) if self.may_fail_calls_unseen(node, diagnosis) => (Source::Own, Finding::Unknown),
            (own, None) => (Source::Own, own),
        }
    }

    /// Returns whether a node that has long failed this page's requests gives its report to a gateway. Once the report arrives here
    /// too, the page goes on avoiding the node for a while.
    fn fails_only_from_here(&self, node: usize, diagnosis: &Diagnosis<'_>) -> bool {
        let Some(problem) = self.nodes[node].failing_calls.problem() else { return false };
        let is_known = problem.fault == Fault::FailingCalls(Failing::CallsFromHere);
        let is_contrast =
            (is_known || diagnosis.withholds_report(node)) && diagnosis.evidence()[node].reports_to_gateway();
        is_contrast && self.on_record(node).is_present_despite(problem.since)
    }

    /// A gateway sees what becomes of travellers' requests, and a page reads it.
    const fn source_of_experience(&self) -> Source {
        if self.by_gateways.is_some() { Source::Record } else { Source::Own }
    }

    pub fn update_failing_bookings(&mut self, now: Timestamp) {
        let failures = self.experience.failures;
        let fault = failures.map(|Failures { attempts, at, .. }| Fault::FailingBookings { attempts, at });
        let finding = fault.map_or(Finding::Absent, Finding::Certain);

        self.failing_bookings.update_from(self.source_of_experience(), Key::FailingBookings, finding, now);
        self.failing_bookings.backdate(failures.map(|failures| failures.since));
    }

    pub fn on_record(&self, node: usize) -> OnRecord {
        self.by_gateways.as_ref().map(|recorded| recorded.of_node(node)).unwrap_or_default()
    }

    /// Returns whether the gateways have seen a problem last, so that a page which finds it too need not wait.
    pub fn is_recorded(&self, key: Key) -> bool {
        self.recorded_since(key).is_some()
    }

    /// Returns the problems of the gateways that this page has yet to find. It may be asking the nodes only rarely.
    pub fn only_on_record(&self) -> impl Iterator<Item = Key> {
        let is_found = |key: Key| match key.subject() {
            Subject::Node(node) => self.nodes.get(node).is_some_and(|tracks| is_among(key, tracks.keyed(node))),
            Subject::Cluster | Subject::Link(..) => is_among(key, self.between_nodes()),
        };
        self.by_gateways
            .iter()
            .flat_map(|recorded| recorded.problems.keys().copied())
            .filter(move |key| !is_found(*key))
    }

    fn recorded_since(&self, key: Key) -> Option<Timestamp> {
        self.by_gateways.as_ref()?.problems.get(&key).copied()
    }

    /// Returns whether bookings keep stopping or failing, by what this observer or the gateways have seen.
    pub fn stops_recur(&self) -> bool {
        self.experience.stops_recur || self.stopped.relapses.recurs() || self.failing_bookings.relapses.recurs()
    }

    /// Returns the finding for a node that the page has left for a much faster one. The failover goes by its last sixteen reads,
    /// which may have waited for a majority instead.
    fn slow_reads(&self, node: usize, diagnosis: &Diagnosis<'_>) -> Option<Finding> {
        let latency = diagnosis.evidence()[node].facts()?.slow_reads?;
        let tracks = &self.nodes[node];
        let may_have_waited = self.stopped.is_recent() || tracks.cut_off.is_recent();
        (tracks.slow.is_found() || !may_have_waited).then_some(Finding::Certain(Fault::Slow(latency)))
    }

    /// Without a leader, a node is no longer cut off when a link that it had lost works again, and none fails.
    fn review_isolation(&mut self, node: usize, diagnosis: &Diagnosis<'_>, now: Timestamp) -> Finding {
        let finding = match diagnosis.isolation(node) {
            Finding::Unknown if self.have_others_booked(node, diagnosis) => Finding::Present(Fault::CutOff),
            finding => finding,
        };
        if !self.nodes[node].cut_off.is_found() {
            self.end_isolation(node, now);
            return finding;
        }

        let is_failing = |peer: &usize| diagnosis.failing_links.contains(&(node.min(*peer), node.max(*peer)));
        let lost = self.lost_peers.entry(node).or_default();
        lost.extend(diagnosis.witnesses().filter(is_failing));

        // The link may be cut in one direction, which only its other end would show.
        let works = |peer: &usize| {
            let is_tested = diagnosis.reaches(*peer, node) || diagnosis.reaches(node, *peer);
            let is_in_doubt = diagnosis.unproven_links.contains(&(node.min(*peer), node.max(*peer)));
            is_tested && !is_in_doubt && diagnosis.evidence()[*peer].is_witness()
        };
        let has_rejoined = lost.iter().any(works) && !lost.iter().any(is_failing);
        if finding == Finding::Unknown && has_rejoined { Finding::Absent } else { finding }
    }

    /// The cut of a single link has shown as an isolation because its other end was the leader. It counts for the link too, since the next
    /// one may come under another leader. A node that keeps being cut off is unstable instead.
    fn end_isolation(&mut self, node: usize, now: Timestamp) {
        let lost = Vec::from_iter(self.lost_peers.remove(&node).unwrap_or_default());
        let [peer] = lost[..] else { return };
        let link = (node.min(peer), node.max(peer));
        let isolations = self.nodes[node].cut_off.relapses;
        if isolations.occurrences() > 0 && !isolations.recurs() && !self.links.get(&link).is_some_and(Track::is_found) {
            self.links.entry(link).or_insert(Track::SEEN_ABSENT).count_cut(Key::Link(link.0, link.1), now);
        }
    }

    /// Returns whether bookings show a majority beside a node, among peers that do not report one, as during an upgrade. A page has
    /// that from the record.
    fn have_others_booked(&self, node: usize, diagnosis: &Diagnosis<'_>) -> bool {
        let claims = &diagnosis.peers.claims;
        let is_untold = diagnosis.witnesses().any(|peer| claims[peer].quorum.is_none());
        let has_booked = self.experience.sent_at.is_some_and(|at| at + SAME_ROUND >= claims[node].at);
        is_untold && (has_booked || self.is_recorded(Key::CutOff(node)))
    }

    /// Returns whether the network may be why a node is cut off. Repaired links pass their tests before it has rejoined, and
    /// those of a node that is starved of processor time pass every other one.
    pub fn is_parted(&self, node: usize) -> bool {
        let has_lost_peer = self.lost_peers.get(&node).is_some_and(|lost| !lost.is_empty());
        self.nodes[node].cut_off.is_found() && (has_lost_peer || self.unsound_at.contains_key(&node))
    }

    /// Returns whether a peer calls the node faulty. A test over a link that is known to be cut says nothing about it.
    fn is_missed(&self, node: usize, diagnosis: &Diagnosis<'_>) -> bool {
        let mut links = diagnosis.peers.missed_by(node).map(|peer| (node.min(peer), node.max(peer)));
        links.any(|link| !self.is_cut(link) && !self.is_recorded(Key::Link(link.0, link.1)))
    }

    /// Returns the finding for a silent node that was last known to run. It is not down because its witnesses have failed.
    fn last_known(&self, node: usize, diagnosis: &Diagnosis<'_>, is_way_at_fault: bool) -> Option<Finding> {
        let on_record = self.on_record(node);
        if on_record.is_down {
            return None;
        }
        if on_record.is_unreachable {
            return Some(Finding::Present(Fault::Unreachable { by_gateway: true }));
        }
        let serves_others = is_way_at_fault && !on_record.is_unreported;
        // The page may not wait as long as a gateway does.
        let is_late = on_record.is_slow && !diagnosis.evidence()[node].is_refused();
        if serves_others || is_late || on_record.is_present_despite(diagnosis.evidence()[node].contact_since()) {
            return Some(Finding::Present(Fault::Unreachable { by_gateway: false }));
        }

        let was_unreachable = matches!(self.nodes[node].absent.recorded(), Some(Fault::Unreachable { .. }));
        was_unreachable.then_some(Finding::Unknown)
    }

    fn is_cut(&self, link: (usize, usize)) -> bool {
        self.links.get(&link).is_some_and(|track| track.problem().is_some())
    }

    /// Returns [`crate::Status::doubtful_links`].
    pub fn doubtful_links(&self, diagnosis: &Diagnosis<'_>) -> BTreeSet<(usize, usize)> {
        let lately_cut = diagnosis.unproven_links.iter().filter(|link| self.links.contains_key(link));
        let left_open = self.left_open.iter().filter_map(|key| key.link());
        let own = diagnosis.failing_links.iter().chain(lately_cut).copied();
        sort::collect(own.chain(left_open).chain(self.cut_on_record()))
    }

    fn cut_on_record(&self) -> impl Iterator<Item = (usize, usize)> {
        self.by_gateways.iter().flat_map(|recorded| recorded.problems.keys()).filter_map(|key| key.link())
    }

    /// While the observer `is_opening`, the tests that it has heard of may be too old to show a cut.
    pub fn update_links(&mut self, diagnosis: &Diagnosis<'_>, is_opening: bool, now: Timestamp) {
        // The links that a node loses when it is cut off are part of that problem. A cut that was known before stays.
        let is_explained = |node: usize| self.nodes[node].cut_off.is_found() || diagnosis.may_have_frozen(node);
        let is_own_problem =
            |link: &(usize, usize)| self.is_cut(*link) || !(is_explained(link.0) || is_explained(link.1));
        let mut cut: BTreeSet<_> = sort::collect(diagnosis.failing_links.iter().copied().filter(is_own_problem));

        let is_hidden = |link: &(usize, usize)| {
            let is_unexplained = |node: usize| self.nodes.get(node).is_some_and(|node| !node.explains_failed_tests());
            is_unexplained(link.0) && is_unexplained(link.1) && diagnosis.hides_link(*link)
        };
        let cut_on_record: Vec<_> = self.cut_on_record().collect();
        cut.extend(cut_on_record.iter().copied().filter(is_hidden));

        // A page that has opened since, or has slept, has to be told which links keep failing.
        self.seen_to_recur.retain(|_, at| now.since(*at) < GATEWAY_FINDS_WITHIN + RECORD_ARRIVES_WITHIN);
        let recorded = self.by_gateways.iter().flat_map(|recorded| &recorded.recurring_links);
        cut.extend(recorded.filter(|link| !self.seen_to_recur.contains_key(link)));

        for link in &cut {
            self.links.entry(*link).or_insert(if is_opening { Track::default() } else { Track::SEEN_ABSENT });
        }

        for (link, track) in &mut self.links {
            let is_proven = diagnosis.have_reported(*link) && !diagnosis.unproven_links.contains(link);
            // A link whose end is gone neither fails nor works.
            let is_gone = |node: usize| {
                self.nodes.get(node).is_some_and(|tracks| tracks.is_briefly_gone(&diagnosis.evidence()[node]))
            };
            if is_gone(link.0) || is_gone(link.1) {
                track.relapses.prolong_if_recurring(now);
                track.inherit();
            }

            let awaits_proof = (is_opening || track.may_go_on_unseen()) && !is_proven;
            let is_unseen = awaits_proof || (self.by_gateways.is_none() && is_hidden(link));
            let otherwise = if is_unseen { Finding::Unknown } else { Finding::Absent };
            let is_one_way = diagnosis.failing_links.contains(link)
                && (diagnosis.reaches(link.0, link.1) || diagnosis.reaches(link.1, link.0));
            let finding = if cut.contains(link) { Finding::Present(Fault::LinkCut { is_one_way }) } else { otherwise };
            track.update(Key::Link(link.0, link.1), finding.certain_if(cut_on_record.contains(link)), now);
            track.backdate(track.relapses.recurs_since());

            // Not every link is tested, so a cut may show only when a failure elsewhere changes who tests whom.
            let has_passed =
                |test| self.passing.get(&test).is_some_and(|(from, to)| to.since(*from) >= TESTS_ITSELF_WITHIN);
            let has_begun_to_fail = |test| diagnosis.failing_tests.contains(&test) && has_passed(test);
            if !has_begun_to_fail(*link) && !has_begun_to_fail((link.1, link.0)) {
                track.doubt_beginning(now);
            }
        }
        self.links.retain(|_, track| track.is_recent());
        let recurring = self.links.iter().filter(|(_, track)| track.relapses.recurs());
        self.seen_to_recur.extend(recurring.map(|(link, _)| (*link, now)));
        for test in diagnosis.passing_tests() {
            self.passing.entry(test).or_insert((now, now)).1 = now;
        }
        self.passing.retain(|_, (_, last)| now.since(*last) < CUT_SHOWS_WITHIN);

        let cut_off = (0..self.nodes.len()).filter(|node| self.nodes[*node].cut_off.is_found());
        self.unsound_at.extend(cut_off.filter(|node| !diagnosis.has_sound_links(*node)).map(|node| (node, now)));
        self.unsound_at.retain(|_, at| now.since(*at) < ANSWERS_WITHIN);
    }
}

fn is_among<'a>(key: Key, tracks: impl IntoIterator<Item = (Key, &'a Track)>) -> bool {
    tracks.into_iter().any(|(known, track)| known == key && track.is_found())
}
