//! What is said about bookings and nodes is held against the truth.

use monitor::{Bookings, Key, Status};
use proptest::prelude::*;
use status_record::Kind;

use super::{CONFUSED_FOR, SETTLES_WITHIN, Trial, Truth, Verdict};
use crate::cluster::{Defect, Effect};
use crate::gateway::Gateway;
use crate::story::Fault;

impl Trial<'_> {
    pub fn bookings_are_as_said(&self) -> Verdict {
        for (who, status) in self.observers() {
            let is_true = match status.bookings {
                // A page that opens goes by the health checks until its first calls have failed.
                Bookings::Yes if who == "colleague" && self.story.colleague_opens >= self.second().checked_sub(20) => {
                    true
                }
                Bookings::Yes => self.is_confused() || self.lately(|truth| truth.is_possible),
                Bookings::No if self.is_confused() || self.faults.iter().any(|fault| self.looks_down(fault, who)) => {
                    true
                }
                Bookings::No => self.truths.iter().take(SETTLES_WITHIN as usize).any(|truth| !truth.is_certain),
                Bookings::Unknown => true,
            };
            prop_assert!(is_true, "1 {who} {:?}: {}", status.bookings, self.describe(status));
        }
        Ok(())
    }

    pub fn no_innocent_node_is_blamed(&self) -> Verdict {
        if self.is_confused() {
            return Ok(());
        }

        let is_involved = |node: &usize| self.all_faults().any(|fault| fault.ends().contains(node));
        for (who, status) in self.observers() {
            for problem in status.problems.iter().filter(|problem| problem.is_confirmed) {
                let nodes = problem.key.nodes();
                let is_fair = nodes.is_empty() || nodes.iter().any(is_involved);
                let is_merely_slow = matches!(problem.key, Key::Absent(node) if self.is_merely_slow(node, who));
                prop_assert!(!is_merely_slow, "3 {who} slow: {}", self.describe(status));
                prop_assert!(is_fair, "3 {who} innocent {}: {}", problem.fault.as_str(), self.describe(status));
            }
        }
        Ok(())
    }

    pub fn all_is_calm(&self) -> Verdict {
        for (who, status) in self.observers().filter(|(_, status)| status.is_checked()) {
            prop_assert!(self.is_well(status) && status.advice.is_empty(), "5 {who}: {}", self.describe(status));
        }
        prop_assert!(
            self.page.alerts.is_empty() && self.page.history.incidents.iter().all(|one| one.kind == Kind::Gateway),
            "5 told: {:?}",
            self.page.alerts
        );
        Ok(())
    }

    pub fn all_is_well_after_the_repair(&mut self) -> Verdict {
        self.faults.clear();
        self.mishap = None;
        for _ in 0..60 {
            self.pass(10);
            // A gateway may find a fault only after its end, and the page then hears of it later still.
            let mut statuses = self.page.gateways.iter().map(Gateway::status).chain([self.page.status()]);
            if self.page.status().healthy() == self.story.size && statuses.all(|status| status.problems.is_empty()) {
                break;
            }
        }
        self.pass(2 * SETTLES_WITHIN);

        let status = self.page.status();
        let is_well = self.is_well(status);
        prop_assert!(is_well && self.page.history.open().next().is_none(), "5 afterwards: {}", self.describe(status));
        Ok(())
    }

    fn is_well(&self, status: &Status) -> bool {
        // Without reports, only a booking shows that bookings are possible.
        let is_unproven = self.story.is_terse && status.bookings == Bookings::Unknown;
        (status.bookings == Bookings::Yes || is_unproven) && status.may_fail() == Some((self.story.size - 1) / 2)
    }

    fn is_confused(&self) -> bool {
        self.story.is_tangled() && self.second() <= self.changed + CONFUSED_FOR
    }

    /// Returns whether this was so at some time of which a statement may still speak.
    fn lately(&self, holds: impl Fn(&Truth) -> bool) -> bool {
        self.second() < SETTLES_WITHIN || self.truths.iter().take(SETTLES_WITHIN as usize).any(holds)
    }

    /// Returns whether an observer cannot tell this fault from a dead node yet.
    fn looks_down(&self, fault: &Fault, who: &str) -> bool {
        let watched_from = match who {
            "colleague" => self.story.colleague_opens,
            "gateway" => self.redeployed,
            _ => None,
        };
        fault.looks_down(watched_from.unwrap_or(0), self.second())
    }

    /// Returns whether a node has answered every request in the time that clients wait.
    fn is_merely_slow(&self, node: usize, who: &str) -> bool {
        let mut own = self.all_faults().filter(|fault| fault.node == node);
        own.all(|fault| {
            matches!(fault.defect, Defect::Requests(_, Effect::Delay(_), _)) && !self.looks_down(fault, who)
        })
    }
}
