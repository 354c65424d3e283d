//! The advice is carried out.

use monitor::{Advice, Remedy};
use proptest::prelude::*;

use super::{SETTLES_WITHIN, Trial, Verdict};
use crate::cluster::{Defect, LUCKY, UNLUCKY};
use crate::story::{Course, Fault};

impl Trial<'_> {
    pub fn the_first_remedy_makes_nothing_worse(&self) -> Verdict {
        let worst = self.at_its_worst();
        for (who, status) in self.observers() {
            if let Some(Advice { remedy: remedy @ (Remedy::Stop | Remedy::Restart), nodes, .. }) = status.advice.first()
            {
                let is_harmful = worst.books(UNLUCKY, []) && !worst.books(LUCKY, nodes.iter().copied());
                prop_assert!(!is_harmful, "4 {who} harm {remedy:?}: {nodes:?} {}", self.describe(status));
            }
        }
        Ok(())
    }

    /// The operator follows the advice, waits, and follows what is advised then.
    pub fn the_remedies_restore_bookings(&mut self) -> Verdict {
        for _ in 0..8 {
            if self.at_its_worst().books(LUCKY, []) {
                return Ok(());
            }

            for _ in 0..SETTLES_WITHIN {
                for advice in self.page.status().advice.clone() {
                    self.carry_out(&advice);
                }
                self.pass(1);
            }
        }

        let status = self.page.status();
        let advice: Vec<_> = status.advice.iter().map(|advice| (advice.remedy, &advice.nodes)).collect();
        Err(TestCaseError::fail(format!("4 no cure: {advice:?} {}", self.describe(status))))
    }

    /// A remedy mends only what it is meant for.
    fn carry_out(&mut self, advice: &Advice) {
        let is_named = |node: usize| advice.nodes.is_empty() || advice.nodes.contains(&node);
        // Nothing tells these from a dead node. Whoever finds it running checks its network, as the manual says.
        let leader = self.page.cluster.leader();
        let looks_dead = |fault: &Fault| {
            fault.is_on_the_way() && !(fault.defect == Defect::Firewalled && leader == Some(fault.node))
        };
        self.faults.retain(|fault| match advice.remedy {
            Remedy::Start => !is_named(fault.node) || !(fault.defect == Defect::Killed || looks_dead(fault)),
            Remedy::Restart => !is_named(fault.node) || fault.is_of_network(),
            Remedy::ReadLog => !is_named(fault.node) || fault.is_of_network() || fault.defect == Defect::Killed,
            Remedy::RepairLink => {
                !(fault.ends().into_iter().any(is_named) && (fault.is_of_network() || fault.is_on_the_way()))
            }
            Remedy::Unknown => !fault.ends().into_iter().any(is_named),
            Remedy::Stop | Remedy::CorrectList | Remedy::Wait => true,
        });

        if advice.remedy == Remedy::Stop {
            let stop = |node: &usize| Fault { node: *node, defect: Defect::Killed, begins: 0, course: Course::Lasting };
            self.faults.extend(advice.nodes.iter().map(stop));
        }
    }
}
