//! Of how much use a node is to travellers, by the observer's own requests and the problems that it knows.

use crate::bookings::fails_own_calls;
use crate::{Key, Problem, Status};

/// Each grade includes the ones before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Usability {
    None,
    /// It answers every request of the observer, even if slowly.
    WithinReach,
    /// It fails no travellers either, so it would do as the leader.
    Usable,
    /// It has no problem but slowness, and its link to the leader works.
    Fit,
}

impl Status {
    pub(crate) fn usability(&self, index: usize) -> Usability {
        let node = &self.nodes[index];
        let problems = || node.problems.iter().chain(&node.excused);
        let is_slowness = |problem: &Problem| matches!(problem.key, Key::Slow(_));

        let answers_all = node.answers() && (node.contact.answers_well() || node.is_slow());
        if !answers_all || fails_own_calls(index, self) {
            return Usability::None;
        }

        let fails_travellers =
            |problem: &Problem| matches!(problem.key, Key::Absent(_) | Key::FailingCalls(_) | Key::Unstable(_));
        if node.is_suspected || problems().any(fails_travellers) {
            return Usability::WithinReach;
        }

        let is_link_cut =
            self.link_to_leader(index).is_some_and(|(one, other)| self.problem(Key::Link(one, other)).is_some());
        if !node.contact.answers_well() || !problems().all(is_slowness) || is_link_cut {
            return Usability::Usable;
        }
        Usability::Fit
    }
}
