//! One [`Track`] for every link that has lately been cut.

use std::collections::{BTreeMap, BTreeSet};

use failover::{Timestamp, sort};

use crate::diagnosis::Diagnosis;
use crate::policy::{CUT_SHOWS_WITHIN, GATEWAY_FINDS_WITHIN, RECORD_ARRIVES_WITHIN, TESTS_ITSELF_WITHIN};
use crate::problem::{Link, link_between};
use crate::track::{Finding, Track};
use crate::tracks::Tracks;
use crate::{Fault, Key};

#[derive(Debug, Default)]
pub struct LinkTracks {
    tracks: BTreeMap<Link, Track>,
    /// The tests from one node to another that have just been passing, each with the first and the last time.
    passing: BTreeMap<(usize, usize), (Timestamp, Timestamp)>,
    /// The tests that have failed over these links.
    failed: BTreeSet<(usize, usize)>,
    /// When this observer has last known by itself that a link keeps failing, until the gateways' record may have caught up with that.
    seen_to_recur: BTreeMap<Link, Timestamp>,
}

impl LinkTracks {
    pub fn iter(&self) -> impl Iterator<Item = (Link, &Track)> {
        self.tracks.iter().map(|(link, track)| (*link, track))
    }

    pub fn all_mut(&mut self) -> impl Iterator<Item = &mut Track> {
        self.tracks.values_mut()
    }

    pub fn is_cut(&self, link: Link) -> bool {
        self.tracks.get(&link).is_some_and(|track| track.problem().is_some())
    }

    /// See [`Track::follow_disguised`].
    pub fn follow_disguised_cut(&mut self, link: Link, is_present: bool, at: Timestamp) {
        self.tracks.entry(link).or_insert(Track::SEEN_ABSENT).follow_disguised(is_present, at);
    }

    /// Counts a cut that an earlier run has seen `at` this time.
    pub fn resume_cut(&mut self, link: Link, at: Timestamp) {
        self.tracks.entry(link).or_default().relapses.begin(at, at);
    }

    /// See [`Track::inherit`].
    pub fn inherit(&mut self, link: Link) {
        if let Some(track) = self.tracks.get_mut(&link) {
            track.inherit();
        }
    }

    /// Not every link is tested, so a cut may show only when a failure elsewhere changes who tests whom. Its beginning was seen only if
    /// the test that fails has just been passing.
    fn review_beginnings(&mut self, diagnosis: &Diagnosis<'_>, now: Timestamp) {
        let has_passed =
            |test| self.passing.get(&test).is_some_and(|(from, to)| to.since(*from) >= TESTS_ITSELF_WITHIN);
        let has_begun_to_fail = |test| diagnosis.failing_tests.contains(&test) && has_passed(test);
        for (&(one, other), track) in &mut self.tracks {
            if !has_begun_to_fail((one, other)) && !has_begun_to_fail((other, one)) {
                track.doubt_beginning(now);
            }
        }

        for test in diagnosis.passing_tests() {
            self.passing.entry(test).or_insert((now, now)).1 = now;
        }
        self.passing.retain(|_, (_, last)| now.since(*last) < CUT_SHOWS_WITHIN);
    }
}

impl Tracks {
    /// Returns [`crate::Status::doubtful_links`]. An observer that `is_opening` cannot know which ones have lately been cut.
    pub fn doubtful_links(&self, diagnosis: &Diagnosis<'_>, is_opening: bool) -> BTreeSet<Link> {
        let may_have_been_cut =
            |link: &&Link| self.links.tracks.contains_key(link) || (is_opening && diagnosis.have_reported(**link));
        let lately_cut = diagnosis.unproven_links.iter().filter(may_have_been_cut);
        let left_open = self.left_open.iter().filter_map(|key| key.link());
        let own = diagnosis.failing_links.iter().chain(lately_cut).copied();
        sort::collect(own.chain(left_open).chain(self.cut_on_record()))
    }

    /// While the observer `is_opening`, the tests that it has heard of may be too old to show a cut.
    pub fn update_links(&mut self, diagnosis: &Diagnosis<'_>, is_opening: bool, now: Timestamp) {
        self.links.seen_to_recur.retain(|_, at| now.since(*at) < GATEWAY_FINDS_WITHIN + RECORD_ARRIVES_WITHIN);
        let cut = self.cut_links(diagnosis);
        for link in &cut {
            self.links.tracks.entry(*link).or_insert(if is_opening { Track::default() } else { Track::SEEN_ABSENT });
        }

        for link in Vec::from_iter(self.links.tracks.keys().copied()) {
            self.update_link(link, cut.contains(&link), diagnosis, is_opening, now);
        }
        self.links.review_beginnings(diagnosis, now);

        self.links.tracks.retain(|_, track| track.is_recent());
        let LinkTracks { tracks, failed, .. } = &mut self.links;
        failed.extend(&diagnosis.failing_tests);
        failed.retain(|&(from, to)| tracks.contains_key(&link_between(from, to)));

        let recurring = self.links.tracks.iter().filter(|(_, track)| track.relapses.recurs());
        self.links.seen_to_recur.extend(recurring.map(|(link, _)| (*link, now)));
    }

    /// Returns the links that are cut by the nodes' reports, or by the record where those do not tell.
    fn cut_links(&self, diagnosis: &Diagnosis<'_>) -> BTreeSet<Link> {
        // The links that a node loses when it is cut off are part of that problem. A cut that was known before stays.
        let is_explained = |node: usize| self.nodes[node].cut_off.is_found() || diagnosis.may_have_frozen(node);
        let is_own_problem = |link: &Link| self.links.is_cut(*link) || !(is_explained(link.0) || is_explained(link.1));
        let reported = diagnosis.failing_links.iter().copied().filter(is_own_problem);
        let untold = self.cut_on_record().filter(|link| self.is_untold(*link, diagnosis));

        // A page that has opened since, or has slept, has to be told which links keep failing.
        let recurring = self.by_gateways.iter().flat_map(|recorded| &recorded.recurring_links).copied();
        let unheard_of = recurring.filter(|link| !self.links.seen_to_recur.contains_key(link));
        sort::collect(reported.chain(untold).chain(unheard_of))
    }

    fn update_link(&mut self, link: Link, is_cut: bool, diagnosis: &Diagnosis<'_>, is_opening: bool, now: Timestamp) {
        let key = Key::Link(link.0, link.1);
        let is_recorded = self.is_recorded(key);
        let is_untold = self.by_gateways.is_none() && self.is_untold(link, diagnosis);
        let is_gone = |node: usize| {
            self.nodes.get(node).is_some_and(|tracks| {
                tracks.is_briefly_gone(&diagnosis.evidence()[node]) && !diagnosis.is_running(node)
            })
        };
        let keeps_being_cut_off =
            |node: usize| self.nodes.get(node).is_some_and(|tracks| tracks.cut_off.relapses.recurs());
        let is_held_against_end = keeps_being_cut_off(link.0) || keeps_being_cut_off(link.1);
        let is_proven = self.is_proven(link, diagnosis);
        let Some(track) = self.links.tracks.get_mut(&link) else { return };

        // A link whose end is gone, and not merely out of the observer's reach, neither fails nor works.
        if is_gone(link.0) || is_gone(link.1) {
            track.relapses.prolong_if_recurring(now);
        }

        let awaits_proof = (is_opening || track.may_go_on_unseen()) && !is_proven;
        let finding = if is_cut {
            let is_one_way = diagnosis.failing_links.contains(&link)
                && (diagnosis.reaches(link.0, link.1) || diagnosis.reaches(link.1, link.0));
            Finding::Present(Fault::LinkCut { is_one_way })
        } else if awaits_proof || is_untold {
            Finding::Unknown
        } else if is_proven {
            Finding::Absent
        } else {
            Finding::Hidden
        };
        track.update(key, finding.certain_if(is_recorded), now);
        track.backdate(track.relapses.recurs_since());

        // A link that keeps failing counts as cut in between, unless one of its ends is unstable for that.
        if track.relapses.recurs() && !track.is_found() && !is_held_against_end {
            track.begin_clearing(key, Fault::LinkCut { is_one_way: false }, track.relapses.changed_at());
        }
    }

    /// Returns whether the reports show that a link works. If one end is unreachable, the other does if only its own test has failed.
    fn is_proven(&self, link: Link, diagnosis: &Diagnosis<'_>) -> bool {
        let passes_again = |(from, to): (usize, usize)| {
            let has_failed_alone = self.links.failed.contains(&(from, to)) && !self.links.failed.contains(&(to, from));
            has_failed_alone && diagnosis.reaches(from, to) && self.nodes[to].is_unreachable()
        };
        // A node that has just started has yet to test its peers.
        let has_looked = |(from, to): (usize, usize)| {
            let uptime = diagnosis.evidence()[from].report().and_then(|report| report.uptime);
            diagnosis.reaches(from, to) || uptime.is_none_or(|uptime| uptime >= TESTS_ITSELF_WITHIN)
        };

        let directions = [link, (link.1, link.0)];
        let have_both_told = diagnosis.have_reported(link) && directions.into_iter().all(has_looked);
        let is_told = have_both_told || directions.into_iter().any(passes_again);
        is_told && !diagnosis.unproven_links.contains(&link)
    }

    /// Returns whether the reports cannot show the state of a link, although neither end is down or cut off.
    fn is_untold(&self, link: Link, diagnosis: &Diagnosis<'_>) -> bool {
        let is_unexplained = |node: usize| self.nodes.get(node).is_some_and(|node| !node.explains_failed_tests());
        is_unexplained(link.0) && is_unexplained(link.1) && diagnosis.hides_link(link)
    }

    fn cut_on_record(&self) -> impl Iterator<Item = Link> {
        self.by_gateways.iter().flat_map(|recorded| recorded.problems.keys()).filter_map(|key| key.link())
    }
}
