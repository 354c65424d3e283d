//! When a node is unstable: which of its [`Trouble`]s count, what keeps them in mind, and what forgives them.
//!
//! Each kind is counted by itself, but all follow the rules here. A gateway's ledger also finds nodes that keep failing bookings.
//! That is a verdict on one process, which ends with it, and arrives as [`crate::Experience::unstable_nodes`].

use std::ops::{Index, IndexMut, Range};

use failover::{Duration, Timestamp};

use crate::evidence::Evidence;
use crate::node_tracks::NodeTracks;
use crate::policy::{RECURS_FROM, STABLE_AFTER};
use crate::relapses::Relapses;
use crate::track::{Finding, Track};
use crate::tracks::Tracks;
use crate::{Contact, Fault, Key, Trouble};

/// What is remembered of a node beside the relapses of its problems, which their tracks count.
#[derive(Clone, Debug, Default)]
pub struct Instability {
    /// See [`Trouble::Error`].
    errors: Relapses,
    /// Since the last of these, there was a time at which every node had some. A page's own connection may then be at fault.
    are_errors_shared: bool,
    /// The node was in maintenance at the last review.
    was_planned: bool,
}

impl Index<Trouble> for NodeTracks {
    type Output = Relapses;

    fn index(&self, trouble: Trouble) -> &Relapses {
        self.track_of(trouble).map_or(&self.instability.errors, |track| &track.relapses)
    }
}

impl IndexMut<Trouble> for NodeTracks {
    fn index_mut(&mut self, trouble: Trouble) -> &mut Relapses {
        match trouble {
            Trouble::Absent => &mut self.absent.relapses,
            Trouble::CutOff => &mut self.cut_off.relapses,
            Trouble::FailingCalls => &mut self.failing_calls.relapses,
            Trouble::Lagging => &mut self.lagging.relapses,
            Trouble::Slow => &mut self.slow.relapses,
            Trouble::Error => &mut self.instability.errors,
        }
    }
}

impl NodeTracks {
    /// Returns the relapses of the most frequent of its problems.
    pub fn relapses(&self) -> Relapses {
        let tracks = Trouble::ALL.into_iter().filter_map(|trouble| self.track_of(trouble)).chain([&self.misconfigured]);
        tracks.map(|track| track.relapses).fold(Relapses::NONE, Relapses::or_more_frequent)
    }

    pub fn has_errors(&self) -> bool {
        self[Trouble::Error].occurrences() > 0
    }

    /// Takes a request that has failed or stalled. That is to be expected in a maintenance, so it only keeps a node unstable there.
    pub fn note_error(&mut self, evidence: &Evidence, now: Timestamp) {
        if evidence.is_planned() {
            self[Trouble::Error].prolong_if_recurring(now);
        } else {
            self[Trouble::Error].begin(now, now);
            self.instability.are_errors_shared = false;
        }
    }

    pub fn forget_relapses(&mut self) {
        self.all_mut().into_iter().for_each(|track| track.relapses = Relapses::NONE);
        self[Trouble::Error] = Relapses::NONE;
    }

    fn review_relapses(&mut self, evidence: &Evidence, is_stopped: bool, now: Timestamp) {
        self[Trouble::Error].review(now);
        if evidence.is_vouched_for_by_gateway() {
            self[Trouble::Error] = Relapses::NONE;
        }

        // A maintenance may repair it, and so may a restart in one. A node that was unstable has to show that.
        let is_lost = evidence.contact() == Contact::Lost;
        let was_planned = std::mem::replace(&mut self.instability.was_planned, evidence.is_planned());
        let may_be_repaired = evidence.is_planned() && (!was_planned || is_lost);
        if may_be_repaired && !self.unstable.may_be_recorded() {
            self.forget_relapses();
        }

        // A node earns trust only while it is well. A problem that lasts is one of its own, after which the count begins anew.
        let is_gone = self.is_briefly_gone(evidence);
        // The relapse of a node that answers may show only as a stop, if the majority needs it.
        let is_unwell = (is_stopped && !is_lost) || self.while_answering().iter().any(|track| track.is_new_problem());
        for trouble in Trouble::ALL {
            let is_hidden = is_gone && (trouble != Trouble::Absent || evidence.is_planned());
            if is_hidden || (is_unwell && !self.track_of(trouble).is_some_and(Track::is_found)) {
                self[trouble].prolong_if_recurring(now);
            }
        }
    }

    /// Returns whether the node is gone, so that it shows none of its troubles, and that has not lasted for long or is planned.
    pub fn is_briefly_gone(&self, evidence: &Evidence) -> bool {
        evidence.contact() == Contact::Lost && (evidence.is_planned() || self[Trouble::Absent].occurrences() > 0)
    }

    /// A single request that has failed is no problem, and so has no track.
    const fn track_of(&self, trouble: Trouble) -> Option<&Track> {
        match trouble {
            Trouble::Absent => Some(&self.absent),
            Trouble::CutOff => Some(&self.cut_off),
            Trouble::FailingCalls => Some(&self.failing_calls),
            Trouble::Lagging => Some(&self.lagging),
            Trouble::Slow => Some(&self.slow),
            Trouble::Error => None,
        }
    }

    /// Returns the relapses of the most frequent trouble that is held against it.
    fn relapses_against(&self, evidence: &Evidence) -> Relapses {
        let is_of_gateway = evidence.facts().is_some_and(|facts| facts.is_of_gateway);
        if self.instability.are_errors_shared && !is_of_gateway {
            return self.relapses();
        }
        self.relapses().or_more_frequent(self[Trouble::Error])
    }
}

impl Tracks {
    /// Follows which nodes are unstable, after their other problems have been updated.
    pub fn update_instability(&mut self, nodes: &[Evidence], now: Timestamp) {
        for (tracks, evidence) in self.nodes.iter_mut().zip(nodes) {
            tracks.review_relapses(evidence, self.stopped.problem().is_some(), now);
        }
        self.share_errors(nodes);

        for (node, (tracks, evidence)) in self.nodes.iter_mut().zip(nodes).enumerate() {
            let relapses = tracks.relapses_against(evidence);
            let fails_bookings_since = self.experience.unstable_nodes.get(&node).copied();
            let occurrences = relapses.occurrences().max(if fails_bookings_since.is_some() { RECURS_FROM } else { 0 });
            let finding = match Finding::present_if(occurrences >= RECURS_FROM, Fault::Unstable { occurrences }) {
                // A blame takes its place, and gets into the record a moment later.
                Finding::Absent if tracks.unstable.is_found() && tracks.failing_calls.is_unconfirmed() => {
                    Finding::Unknown
                }
                finding => finding,
            };
            tracks.unstable.update(Key::Unstable(node), finding, now);
            tracks.unstable.backdate(relapses.recurs_since());
            tracks.unstable.backdate(fails_bookings_since);
        }
    }

    /// A node that has been lost all along is no contrast to the others, and the errors of one in maintenance are not counted.
    fn share_errors(&mut self, nodes: &[Evidence]) {
        let is_spared = |(tracks, node): (&NodeTracks, &Evidence)| {
            !tracks.has_errors() && node.contact() != Contact::Lost && !node.is_planned()
        };
        let with_errors = self.nodes.iter().filter(|tracks| tracks.has_errors()).count();
        if with_errors > 1 && !self.nodes.iter().zip(nodes).any(is_spared) {
            self.nodes.iter_mut().for_each(|tracks| tracks.instability.are_errors_shared = true);
        }
    }

    /// Allows for relapses in a pause of this `length`. After a longer one than they count for, the observer begins anew, like one that opens.
    pub fn skip_pause(&mut self, length: Duration, now: Timestamp) {
        let skipped = if length < STABLE_AFTER { length } else { Duration::ZERO };
        self.for_all_relapses(|relapses| relapses.skip_pause(skipped, now));
    }

    /// Counts the part of a `pause` after all in which the gateways have watched, and the relapses that they have seen in it. Returns
    /// whether it could, which needs a record that was read since.
    pub fn credit_pause(&mut self, pause: &Range<Timestamp>) -> bool {
        let Some(recorded) = self.by_gateways.as_ref().filter(|recorded| recorded.read_at >= pause.end) else {
            return false;
        };
        let watched = pause.end.since(pause.start.max(recorded.watched_since));
        let relapses = Vec::from_iter(recorded.relapses.iter().copied().filter(|(_, at)| *at > pause.start));

        self.for_all_relapses(|own| own.credit_pause(watched));
        for (node, at) in relapses {
            let Some(tracks) = self.nodes.get_mut(node) else { continue };
            for trouble in Trouble::ALL {
                let own = &mut tracks[trouble];
                own.prolong_if_recurring(at.max(own.changed_at()));
            }
        }
        true
    }

    fn for_all_relapses(&mut self, change: impl Fn(&mut Relapses)) {
        self.of_cluster_mut().for_each(|track| change(&mut track.relapses));
        self.nodes.iter_mut().for_each(|tracks| change(&mut tracks[Trouble::Error]));
    }

    /// Forgets what has come and gone before the observer went offline, as far as its own connection may have been the cause. That does
    /// not explain what the nodes have reported themselves, nor a trouble that was confirmed at one node and has spared another.
    pub fn forget_own_relapses(&mut self) {
        for trouble in Trouble::ALL.into_iter().filter(|trouble| !trouble.is_reported()) {
            // The loss of the connection may have counted once.
            let is_any_spared = self.nodes.iter().any(|tracks| tracks[trouble].occurrences() <= 1);
            for tracks in &mut self.nodes {
                if !is_any_spared {
                    tracks[trouble] = Relapses::NONE;
                } else if tracks.unstable.recorded().is_none() {
                    tracks[trouble].forget_unconfirmed();
                }
            }
        }
        self.stopped.relapses = Relapses::NONE;
        self.failing_bookings.relapses = Relapses::NONE;
    }
}

#[cfg(test)]
mod tests {
    use failover::HealthReport;

    use super::*;
    use crate::observation::OnRecord;
    use crate::{NodeFacts, PeerReport, Reply};

    #[test]
    fn a_gateway_that_finds_a_node_well_ends_the_errors_of_a_page_for_good_unless_it_asks_only_for_its_health() {
        let second = |second: u64| Timestamp::from_millis(second * 1_000);
        let found_well = OnRecord { is_watched: true, present_at: Some(second(3)), ..OnRecord::default() };

        for (served, has_errors) in [(Reply::Report(PeerReport::default()), false), (Reply::Unsupported, true)] {
            let (mut facts, mut evidence) = (NodeFacts::default(), Evidence::default());
            let mut tracks = NodeTracks::default();
            for (at, reply) in [(1, served.clone()), (2, Reply::Failed), (3, served)] {
                facts.record_check(Ok(&HealthReport::default()), second(at), second(at));
                evidence.learn(facts);
                if evidence.hear(reply, Duration::ZERO, true, second(at)) {
                    tracks.note_error(&evidence, second(at));
                }
                evidence.review_contact(found_well, second(at));
                tracks.review_relapses(&evidence, false, second(at));
            }

            evidence.review_contact(OnRecord::default(), second(4));
            tracks.review_relapses(&evidence, false, second(4));
            assert_eq!(tracks.has_errors(), has_errors);
        }
    }
}
