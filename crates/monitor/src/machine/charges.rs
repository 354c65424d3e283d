//! The relapses of each node, as [`Charge`]s. Runs that are shorter than three of them would never find a node unstable.

use std::iter::repeat_n;

use failover::Timestamp;

use super::Monitor;
use crate::policy::RECURS_FROM;
use crate::relapses::Relapses;
use crate::track::Track;
use crate::{Charge, Ground, Key, Trouble};

impl Monitor {
    pub fn charges(&self) -> Vec<Charge> {
        let mut charges = Vec::new();
        for node in 0..self.evidence.len() {
            for trouble in Trouble::ALL {
                let relapses = self.relapses(node, trouble);
                let charge = Charge { node, ground: Ground::Relapse(trouble), at: relapses.changed_at() };
                charges.extend(repeat_n(charge, relapses.occurrences().min(RECURS_FROM) as usize));
            }
            if self.tracks.nodes[node].keyed(node).iter().any(|(_, track)| track.may_go_on()) {
                charges.push(Charge { node, ground: Ground::Ongoing, at: self.lookout.now });
            }
        }
        charges
    }

    /// Continues a charge of an earlier run.
    pub fn resume_charge(&mut self, Charge { node, ground, at }: Charge) {
        match ground {
            Ground::Relapse(trouble) => self.relapses_mut(node, trouble).begin(at, at),
            Ground::Ongoing => self.tracks.nodes[node].all_mut().into_iter().for_each(Track::inherit),
            _ => {}
        }
    }

    /// Allows for a problem that was going on when an earlier run ended, until this one would have found it again.
    pub fn resume_problem(&mut self, key: Key) {
        self.tracks.left_open.insert(key);
    }

    /// Goes on distrusting a node that was unstable when an earlier run ended `at` this time, if its charges do not say why. Its
    /// address may have kept changing, or the run was of an earlier version.
    pub fn resume_instability(&mut self, node: usize, at: Timestamp) {
        if Trouble::ALL.into_iter().any(|trouble| self.relapses(node, trouble).recurs()) {
            return;
        }

        // A lag is left out: behind a limiter it cannot be seen, and so would be expected for ever.
        for trouble in [Trouble::Absent, Trouble::CutOff, Trouble::FailingCalls, Trouble::Slow] {
            *self.relapses_mut(node, trouble) = Relapses::recurring(at);
        }
    }

    fn relapses(&self, node: usize, trouble: Trouble) -> Relapses {
        let tracks = &self.tracks.nodes[node];
        match trouble {
            Trouble::Absent => tracks.absent.relapses,
            Trouble::CutOff => tracks.cut_off.relapses,
            Trouble::FailingCalls => tracks.failing_calls.relapses,
            Trouble::Lagging => tracks.lagging.relapses,
            Trouble::Slow => tracks.slow.relapses,
            Trouble::Error => self.evidence[node].errors,
        }
    }

    fn relapses_mut(&mut self, node: usize, trouble: Trouble) -> &mut Relapses {
        let tracks = &mut self.tracks.nodes[node];
        match trouble {
            Trouble::Absent => &mut tracks.absent.relapses,
            Trouble::CutOff => &mut tracks.cut_off.relapses,
            Trouble::FailingCalls => &mut tracks.failing_calls.relapses,
            Trouble::Lagging => &mut tracks.lagging.relapses,
            Trouble::Slow => &mut tracks.slow.relapses,
            Trouble::Error => &mut self.evidence[node].errors,
        }
    }
}
