//! A node that is cut off from the majority: which links it has lost, and when it has rejoined.

use std::collections::BTreeSet;

use failover::Timestamp;

use crate::diagnosis::Diagnosis;
use crate::node_tracks::NodeTracks;
use crate::policy::{ANSWERS_WITHIN, SAME_ROUND};
use crate::problem::link_between;
use crate::track::Finding;
use crate::tracks::Tracks;
use crate::{Fault, Key};

/// What is remembered of a node while it is cut off.
#[derive(Clone, Debug, Default)]
pub struct Isolation {
    /// The peers to which its links have failed since then.
    lost_peers: BTreeSet<usize>,
    /// When its links were last not known to work, if that was a moment ago.
    unsound_at: Option<Timestamp>,
}

impl NodeTracks {
    /// Returns whether the network may be why it is cut off. Repaired links pass their tests before it has rejoined, and
    /// those of a node that is starved of processor time pass every other one.
    pub fn is_parted(&self) -> bool {
        self.cut_off.is_found() && (!self.isolation.lost_peers.is_empty() || self.isolation.unsound_at.is_some())
    }

    /// Call it after `cut_off` has been updated.
    pub fn review_own_links(&mut self, node: usize, diagnosis: &Diagnosis<'_>, now: Timestamp) {
        if self.cut_off.is_found() && !diagnosis.has_sound_links(node) {
            self.isolation.unsound_at = Some(now);
        }
        self.isolation.unsound_at.take_if(|at| now.since(*at) >= ANSWERS_WITHIN);
    }
}

impl Tracks {
    /// Without a leader, a node is no longer cut off when a link that it had lost works again, and none fails.
    pub fn review_isolation(&mut self, node: usize, diagnosis: &Diagnosis<'_>) -> Finding {
        let finding = match diagnosis.isolation(node) {
            Finding::Unknown if self.have_others_booked(node, diagnosis) => Finding::Present(Fault::CutOff),
            finding => finding,
        };
        if !self.nodes[node].cut_off.is_found() {
            self.nodes[node].isolation.lost_peers.clear();
            return finding;
        }

        let is_failing = |peer: &usize| diagnosis.failing_links.contains(&link_between(node, *peer));
        self.nodes[node].isolation.lost_peers.extend(diagnosis.witnesses().filter(is_failing));
        let NodeTracks { cut_off, isolation: Isolation { lost_peers: lost, .. }, .. } = &self.nodes[node];

        // The cut of a single link shows as an isolation if its other end is the leader. It counts for the link too, since the next
        // one may come under another leader.
        if let [&peer] = Vec::from_iter(lost)[..]
            && cut_off.is_new_problem()
        {
            self.links.follow_disguised_cut(link_between(node, peer), is_failing(&peer), cut_off.relapses.changed_at());
        }

        // The link may be cut in one direction, which only its other end would show.
        let works = |peer: &usize| {
            let is_tested = diagnosis.reaches(*peer, node) || diagnosis.reaches(node, *peer);
            let is_in_doubt = diagnosis.unproven_links.contains(&link_between(node, *peer));
            is_tested && !is_in_doubt && diagnosis.evidence()[*peer].is_witness()
        };
        let has_rejoined = lost.iter().any(works) && !lost.iter().any(is_failing);
        // It has yet to be seen in a majority. If it has caused this election, it may be the last to hear of the winner.
        if finding == Finding::Unknown && has_rejoined { Finding::Hidden } else { finding }
    }

    /// Returns whether bookings show a majority beside a node, among peers that do not report one, as during an upgrade. A page has
    /// that from the record.
    fn have_others_booked(&self, node: usize, diagnosis: &Diagnosis<'_>) -> bool {
        let claims = &diagnosis.peers.claims;
        let is_untold = diagnosis.witnesses().any(|peer| claims[peer].quorum.is_none());
        let has_booked = self.experience.sent_at.is_some_and(|at| at + SAME_ROUND >= claims[node].at);
        is_untold && (has_booked || self.is_recorded(Key::CutOff(node)))
    }
}
