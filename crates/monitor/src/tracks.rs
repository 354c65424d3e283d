//! One [`Track`] for every problem that a cluster can have, so that none hides another.

use std::collections::BTreeSet;

use failover::{Maintenance, Timestamp};

use crate::diagnosis::Diagnosis;
use crate::link_tracks::LinkTracks;
use crate::node_tracks::NodeTracks;
use crate::observation::OnRecord;
use crate::policy::{ANSWERS_WITHIN, MOST_ASKED};
use crate::problem::link_between;
use crate::track::{Finding, Source, Track};
use crate::{Contact, Experience, Failing, Failures, Fault, Key, Recorded, Subject};

#[derive(Debug, Default)]
pub struct Tracks {
    pub offline: Track,
    pub stopped: Track,
    pub failing_bookings: Track,
    pub unlisted_down: Track,
    pub nodes: Vec<NodeTracks>,
    pub links: LinkTracks,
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
        let links = self.links.iter().map(|((one, other), track)| (Key::Link(one, other), track));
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
        nodes.chain(self.links.all_mut()).chain([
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
        // What is found once the first requests have ended may have been there before the observer, or before the node was lost.
        let evidence = &diagnosis.evidence()[node];
        let is_asked = self.nodes.len() <= MOST_ASKED || evidence.facts().is_some_and(|facts| facts.is_of_gateway);
        let has_yet_to_serve = is_asked && !evidence.serves_all_requests();
        let seen = |track: &Track, finding| {
            let may_have_returned_with_it = track.may_go_on_unseen() && evidence.contact().answers();
            let is_too_early = has_yet_to_serve && (is_opening || may_have_returned_with_it);
            match diagnosis.if_answering(node, finding) {
                Finding::Absent | Finding::Hidden if is_too_early && !track.is_found() => Finding::Unknown,
                // A node that has returned only in part has not shown that it is rid of its problem.
                Finding::Absent if track.may_be_inherited() && evidence.contact() == Contact::Irregular => {
                    Finding::Hidden
                }
                finding => finding,
            }
        };
        let isolation = self.review_isolation(node, diagnosis);
        let isolation = isolation.certain_if(self.is_recorded(Key::CutOff(node)));
        // The record has no problems of a node in maintenance.
        let recorded = self.by_gateways.as_ref().filter(|_| !evidence.is_planned());
        let is_slow_at_gateways = recorded.map(|recorded| recorded.problems.contains_key(&Key::Slow(node)));
        let (source_of_slowness, slowness) = match self.slow_reads(node, diagnosis) {
            Some(finding) => (Source::Own, finding),
            None if is_slow_at_gateways.is_some() => (Source::Record, diagnosis.slowness(node, is_slow_at_gateways)),
            None => (Source::Own, diagnosis.slowness(node, None)),
        };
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
        tracks.review_own_links(node, diagnosis, now);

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
        tracks.slow.update_from(source_of_slowness, Key::Slow(node), seen(&tracks.slow, slowness), now);
        tracks.misconfigured.update(Key::Misconfigured(node), diagnosis.misconfiguration(node), now);

        // What was wrong with a process has ended with it, though it may return with the next one.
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

    /// Returns whether a peer calls the node faulty. A test over a link that is known to be cut says nothing about it.
    fn is_missed(&self, node: usize, diagnosis: &Diagnosis<'_>) -> bool {
        let mut links = diagnosis.peers.missed_by(node).map(|peer| link_between(node, peer));
        links.any(|link| !self.links.is_cut(link) && !self.is_recorded(Key::Link(link.0, link.1)))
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
}

fn is_among<'a>(key: Key, tracks: impl IntoIterator<Item = (Key, &'a Track)>) -> bool {
    tracks.into_iter().any(|(known, track)| known == key && track.is_found())
}
