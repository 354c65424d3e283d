//! The nodes that are called spare are stopped.

use monitor::{Key, NodeStatus};
use proptest::prelude::*;

use super::{Trial, Verdict};
use crate::cluster::{Class, Cluster, Defect, Effect, LUCKY};
use crate::story::Fault;

impl Trial<'_> {
    pub fn what_is_called_spare_can_be_stopped(&self) -> Verdict {
        // While bookings are in doubt, there is no margin, and no node is "safe to stop".
        for (who, status) in self.observers().filter(|(_, status)| !status.are_bookings_in_doubt()) {
            if self.is_relearning(who) {
                continue;
            }

            let mut worst = self.at_its_known_worst(who);
            // A leader that fails its own requests interrupts bookings that no follower forwards, whatever is stopped.
            if !self.story.hinting.is_empty() && !worst.books(LUCKY, []) {
                continue;
            }

            // Nobody sees what else will be wrong with a node that is gone, which matters if it returns to lead.
            if !self.story.hinting.is_empty() && self.story.is_tangled() {
                worst
                    .defects
                    .extend(status.nodes_where(NodeStatus::is_gone).into_iter().map(|node| (node, Defect::Killed)));
            }

            let may_fail = status.may_fail().unwrap_or(0);
            let without: Vec<_> = worst.nodes().map(|node| status.without(node)).collect();
            for set in 1..1_u32 << self.story.size {
                let stopped = || worst.nodes().filter(move |node| set & (1 << node) != 0);
                if stopped().all(|node| worst.has(node, Defect::Killed) || worst.has(node, Defect::Frozen)) {
                    continue;
                }

                let count = set.count_ones() as usize;
                if count <= may_fail || stopped().any(|node| without[node] >= Some(count - 1)) {
                    let goes_on = worst.books_whoever_is_elected(stopped()) && worst.elects_whoever_is_ahead(stopped());
                    prop_assert!(goes_on, "2 {who}: {set:b} {}", self.describe(status));
                }
            }
        }
        Ok(())
    }

    /// Returns whether an observer may have yet to see again that a fault comes and goes. No run hands on a relapse that it has not
    /// seen for long enough.
    fn is_relearning(&self, who: &str) -> bool {
        let has_just_restarted = self.redeployed.is_some_and(|at| self.second() < self.settles_from(at));
        who == "gateway" && has_just_restarted && self.story.faults.iter().any(Fault::comes_and_goes)
    }

    /// Returns the cluster with the faults that an observer has to expect. In a tangled story, one that comes and goes may have
    /// been hidden by another too often to be seen to recur, and may itself deny the contrast that shows failing bookings.
    fn at_its_known_worst(&self, who: &'static str) -> Cluster {
        let mut cluster = self.at_its_worst();
        // A booking that hangs at one node after another may outlast each run, so that none sees the contrast.
        if self.keeps_redeploying() {
            cluster.defects.retain(|(node, defect)| {
                let hangs = matches!(defect, Defect::Requests(Class::Bookings, Effect::Hang, _));
                !hangs || self.found.contains(&(who, Key::FailingCalls(*node)))
            });
        }
        if !self.story.is_tangled() || !self.faults.iter().any(Fault::comes_and_goes) {
            return cluster;
        }

        for fault in &self.faults {
            let is_of_bookings = matches!(fault.defect, Defect::Requests(Class::Bookings, ..));
            // Two of them at one node may cover each other's pauses, and a problem that lasts a minute counts as a new one.
            let is_covered =
                self.faults.iter().any(|other| other != fault && other.node == fault.node && other.comes_and_goes());
            let is_known = self.found.contains(&(who, Key::Unstable(fault.node))) && !is_covered;
            if (fault.comes_and_goes() || is_of_bookings) && !is_known {
                cluster.defects.retain(|defect| *defect != (fault.node, fault.defect));
            }
        }
        cluster
    }
}
