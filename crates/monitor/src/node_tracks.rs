//! One [`Track`] for every problem that a node can have.

use failover::Timestamp;

use crate::instability::Instability;
use crate::isolation::Isolation;
use crate::track::Track;
use crate::{Failing, Fault, Key};

#[derive(Clone, Debug, Default)]
pub struct NodeTracks {
    pub absent: Track,
    pub cut_off: Track,
    pub failing_calls: Track,
    pub lagging: Track,
    pub unstable: Track,
    pub slow: Track,
    pub misconfigured: Track,
    pub instability: Instability,
    pub isolation: Isolation,
}

impl NodeTracks {
    pub fn keyed(&self, node: usize) -> [(Key, &Track); 7] {
        // A track that is added must not be forgotten here, nor in the lists below.
        let Self {
            absent,
            cut_off,
            failing_calls,
            lagging,
            unstable,
            slow,
            misconfigured,
            instability: _,
            isolation: _,
        } = self;
        [
            (Key::Absent(node), absent),
            (Key::CutOff(node), cut_off),
            (Key::FailingCalls(node), failing_calls),
            (Key::Lagging(node), lagging),
            (Key::Unstable(node), unstable),
            (Key::Slow(node), slow),
            (Key::Misconfigured(node), misconfigured),
        ]
    }

    pub fn all_mut(&mut self) -> [&mut Track; 7] {
        let Self { absent, cut_off, failing_calls, lagging, unstable, slow, misconfigured, .. } = self;
        [absent, cut_off, failing_calls, lagging, unstable, slow, misconfigured]
    }

    /// Returns those of the problems that show only while the node answers.
    pub fn while_answering(&self) -> [&Track; 4] {
        [&self.cut_off, &self.failing_calls, &self.lagging, &self.slow]
    }

    /// Lets the problems that outlast a maintenance begin at its end.
    pub fn postpone(&mut self, now: Timestamp) {
        let Self { cut_off, failing_calls, lagging, unstable, slow, .. } = self;
        for track in [cut_off, failing_calls, lagging, unstable, slow] {
            track.finish_clearing();
            track.postpone(now);
        }
    }

    pub fn is_unreachable(&self) -> bool {
        self.absent.problem().is_some_and(|problem| problem.fault.is_unreachable())
    }

    pub fn explains_failed_tests(&self) -> bool {
        self.cut_off.is_found() || matches!(self.absent.recorded(), Some(Fault::Down(_)))
    }

    pub fn serves(&self) -> bool {
        self.failing_calls.problem().is_none()
    }

    /// Returns whether it serves the observer's own calls, whatever becomes of bookings and health checks there.
    pub fn serves_observer(&self) -> bool {
        let fault = self.failing_calls.problem().map(|problem| problem.fault);
        !matches!(fault, Some(Fault::FailingCalls(Failing::Calls | Failing::CallsFromHere)))
    }
}
