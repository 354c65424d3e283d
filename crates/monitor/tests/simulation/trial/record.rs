//! The incidents are held against what has happened.

use std::collections::BTreeSet;

use proptest::prelude::*;
use status_record::{Incident, Kind};

use super::{CONFUSED_FOR, SETTLES_WITHIN, Trial, Truth, Verdict};
use crate::gateway::calendar_ms;
use crate::story::{Course, Fault, Mishap};

/// The record dates a stop within this many seconds.
const RECORDED_WITHIN: u64 = 3;

impl Trial<'_> {
    pub fn stops_are_recorded_as_they_were(&mut self) -> Verdict {
        if self.story.gateways == 0 {
            return Ok(());
        }

        self.page.read_records();
        let truths: Vec<Truth> = self.truths.iter().rev().copied().collect();
        let stops = || self.page.history.incidents.iter().filter(|incident| incident.kind.is_of_bookings());
        // An end that falls into a restart is only an upper bound.
        let is_inexact = self.story.is_tangled() || self.story.mishap.is_some();
        let within = if is_inexact { CONFUSED_FOR } else { RECORDED_WITHIN };
        // A gateway that hears no other knows nothing of their successes.
        let has_deaf_gateway = matches!(self.story.mishap, Some((Mishap::Deaf(_), ..)));
        // Nor do the others hear of the last successes of one that dies. Bookings count as failing until the next one.
        let has_lost_successes = |second: u64| match self.story.mishap {
            Some((Mishap::Dead(_), died, _)) => second.abs_diff(died) <= CONFUSED_FOR,
            _ => false,
        };
        for (second, around) in (within..).zip(truths.windows(2 * within as usize + 1)) {
            let at_ms = calendar_ms(self.began) + second * 1_000;
            let is_excused = |stop: &Incident| {
                stop.kind == Kind::FailingBookings && (has_deaf_gateway || has_lost_successes(second))
            };
            let is_recorded = stops().any(|stop| stop.span().contains(&at_ms) && !is_excused(stop));
            prop_assert!(!is_recorded || around.iter().any(|truth| !truth.is_certain), "6 invented: at {second} s");
        }

        // A stop that lasts until the end has had the time to be found.
        let has_lasted = self.truths.iter().take(SETTLES_WITHIN as usize).all(|truth| !truth.is_possible);
        prop_assert!(
            !has_lasted || stops().any(|stop| stop.span().end >= calendar_ms(self.page.now) - within * 1_000),
            "6 missed: {}",
            self.describe(self.page.gateways[0].status())
        );
        Ok(())
    }

    pub fn a_lasting_fault_is_one_incident(&self) -> Verdict {
        let is_steady = |fault: &Fault| fault.course == Course::Lasting && !fault.comes_and_goes();
        if self.story.is_tangled() || !self.story.faults.iter().all(is_steady) {
            return Ok(());
        }

        let mut seen = BTreeSet::new();
        for one in self.page.history.incidents.iter().filter(|one| one.kind.is_of_node()) {
            prop_assert!(seen.insert((one.kind, &one.subject)), "3 incidents: {:?} of {:?}", one.kind, one.subject);
        }
        Ok(())
    }
}
