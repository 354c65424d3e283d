//! The relapses of each node and link, as [`Charge`]s. Runs that are shorter than three of them would never expect a fault again.

use std::iter::repeat_n;

use failover::Timestamp;

use super::Monitor;
use crate::policy::RECURS_FROM;
use crate::problem::link_between;
use crate::relapses::Relapses;
use crate::track::Track;
use crate::tracks::Tracks;
use crate::{Charge, Ground, Key, Trouble};

impl Monitor {
    pub fn charges(&self) -> Vec<Charge> {
        let mut charges = Vec::new();
        for node in 0..self.evidence.len() {
            for trouble in Trouble::ALL {
                charges.extend(as_charges(self.tracks.nodes[node][trouble], node, Ground::Relapse(trouble)));
            }
            if self.tracks.nodes[node].keyed(node).iter().any(|(_, track)| track.may_go_on()) {
                charges.push(Charge { node, ground: Ground::Ongoing, at: self.lookout.now });
            }
        }
        for ((node, peer), track) in self.tracks.links.iter() {
            charges.extend(as_charges(track.relapses, node, Ground::CutFrom(peer)));
        }
        charges
    }

    /// Continues an earlier run that has `ended` at this time.
    pub const fn resume_after(&mut self, ended: Timestamp) {
        self.lookout.judged_at = ended;
    }

    /// Continues the charges of an earlier run.
    pub fn resume_charges(&mut self, charges: &[Charge]) {
        let Tracks { nodes, links, .. } = &mut self.tracks;
        for &Charge { node, ground, at } in charges {
            match ground {
                Ground::Relapse(trouble) => nodes[node][trouble].begin(at, at),
                Ground::CutFrom(peer) => links.resume_cut(link_between(node, peer), at),
                Ground::Ongoing => nodes[node].all_mut().into_iter().for_each(Track::inherit),
                _ => {}
            }
        }

        // The last cut of a link may be going on as the isolation of one end.
        let is_inherited = |node: usize| nodes.get(node).is_some_and(|tracks| tracks.cut_off.may_be_inherited());
        for (one, other) in Vec::from_iter(links.iter().map(|(link, _)| link)) {
            if is_inherited(one) || is_inherited(other) {
                links.inherit((one, other));
            }
        }
    }

    /// Allows for a problem that was going on when an earlier run ended, until this one would have found it again.
    pub fn resume_problem(&mut self, key: Key) {
        self.tracks.left_open.insert(key);
        if let Some(link) = key.link() {
            self.tracks.links.inherit(link);
        }
    }

    /// Goes on distrusting a node that was unstable when an earlier run ended `at` this time, if its `charges` do not say why. Its
    /// address may have kept changing, or the run was of an earlier version.
    pub fn resume_instability(&mut self, node: usize, charges: &[Charge], at: Timestamp) {
        let fails_bookings = |charge: &Charge| charge.node == node && charge.ground == Ground::RecurringBlame;
        let tracks = &mut self.tracks.nodes[node];
        if charges.iter().any(fails_bookings) || Trouble::ALL.into_iter().any(|trouble| tracks[trouble].recurs()) {
            return;
        }

        // A lag is left out: behind a limiter it cannot be seen, and so would be expected for ever.
        for trouble in [Trouble::Absent, Trouble::CutOff, Trouble::FailingCalls, Trouble::Slow] {
            tracks[trouble] = Relapses::recurring(at);
        }
    }
}

fn as_charges(relapses: Relapses, node: usize, ground: Ground) -> impl Iterator<Item = Charge> {
    repeat_n(Charge { node, ground, at: relapses.changed_at() }, relapses.occurrences().min(RECURS_FROM) as usize)
}
