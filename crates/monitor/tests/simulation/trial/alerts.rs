//! The alerts about bookings, nodes and links are held against the truth.

use monitor::{Bookings, Key};
use proptest::prelude::*;

use super::{SETTLES_WITHIN, Trial, Verdict};
use crate::cluster::{Class, Defect, Effect};
use crate::story::{Fault, Mishap};

impl Trial<'_> {
    pub fn alerts_are_true(&self) -> Verdict {
        let Some(alert) = self.page.alerts.last().filter(|_| self.page.alerted == self.page.now) else { return Ok(()) };
        if alert.ended.iter().any(|problem| problem.key.is_of_bookings()) {
            let has_resumed = self.truths.iter().take(SETTLES_WITHIN as usize / 3).any(|truth| truth.is_possible);
            let status = self.page.status();
            prop_assert!(has_resumed && status.bookings != Bookings::No, "1 resumed: {}", self.describe(status));
        }
        Ok(())
    }

    pub fn all_ends_are_told(&self) -> Verdict {
        for key in &self.page.incidents {
            let (began, ended) = self.page.told(*key);
            prop_assert!(began == ended, "3 ends: {key:?} began {began} and ended {ended} times");

            // That bookings have resumed is told at once, so a stop that returns is news a second time.
            let most = if key.nodes().is_empty() { 2 } else { 1 };
            let may_seem_over = self.story.is_tangled() || self.story.faults.iter().any(Fault::may_seem_over);
            let comes_and_goes = self.story.faults.iter().any(Fault::comes_and_goes);
            let kinds = if self.story.is_tangled() { self.story.faults.len() } else { 1 };
            // A gateway that restarts counts anew, and so may miss one occurrence.
            let restarts = matches!(self.story.mishap, Some((Mishap::Dead(_) | Mishap::Redeployed, ..)));
            let missed = usize::from(comes_and_goes && restarts);
            // Checks that are late only for the page count against their node whenever no run is old enough to vouch for it.
            let is_late = |fault: &Fault| {
                matches!(fault.defect, Defect::Requests(Class::Checks, Effect::Delay(_), _))
                    && *key == Key::FailingCalls(fault.node)
            };
            let may_return = self.keeps_redeploying() && self.story.faults.iter().any(is_late);
            let is_bounded = began <= most * kinds + missed || (comes_and_goes && may_seem_over) || may_return;
            prop_assert!(is_bounded, "3 alerts {}: {key:?} was told {began} times", key.nodes().len());
        }
        Ok(())
    }
}
