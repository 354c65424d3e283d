//! A fault has shown its course. Meanwhile the operator goes about other things, and so do the machines. A fault that keeps returning
//! must not be forgotten over that, and one that lasts must not seem to keep returning.

use monitor::{Key, Sight};
use proptest::prelude::*;

use super::{GOES_ON, SETTLES_WITHIN, Trial, Verdict};
use crate::cluster::{Class, Defect};
use crate::page::SECOND;
use crate::story::{Course, Fault, Mishap, Story, stories_with_one_fault};

#[derive(Clone, Copy, Debug)]
pub struct Interlude {
    /// The seconds since the last one.
    pub after: u64,
    pub event: Event,
    pub lasts: u64,
}

#[derive(Clone, Copy, Debug)]
pub enum Event {
    /// The operator's laptop is closed.
    Sleep,
    /// It has no network.
    Offline,
    /// The page is opened anew.
    Reload,
    /// This node is dead.
    Crash(usize),
    /// It is taken out of service, stopped, started and returned.
    Maintenance(usize),
    /// It is made the leader, if it can be.
    Election(usize),
    Gateways(Mishap),
}

pub fn stories_with_interludes() -> impl Strategy<Value = (Story, Vec<Interlude>)> {
    stories_with_one_fault().prop_flat_map(|story| {
        // Three crashes would be a fault that keeps returning.
        let most = if story.faults[0].comes_and_goes() { 3 } else { 2 };
        let interludes = prop::collection::vec(interlude(&story), 1..=most);
        (Just(story), interludes)
    })
}

/// Lets the page be opened anew in each of these stories.
pub fn with_reload(stories: impl Strategy<Value = Story>) -> impl Strategy<Value = (Story, Vec<Interlude>)> {
    (stories, (0..40_u64).prop_map(|after| vec![Interlude { after, event: Event::Reload, lasts: 1 }]))
}

fn interlude(story: &Story) -> impl Strategy<Value = Interlude> + use<> {
    // Without a gateway, a page that has been away for a minute knows no more than one that opens.
    let away_for: u64 = if story.gateways == 0 { 55 } else { 120 };
    let mut events = vec![(Event::Sleep, away_for), (Event::Offline, away_for)];
    for node in 0..story.size {
        events.extend([(Event::Crash(node), 15), (Event::Maintenance(node), 90), (Event::Election(node), 1)]);
    }
    if story.gateways > 0 {
        events.extend([(Event::Reload, 1), (Event::Gateways(Mishap::Redeployed), 1)]);
    }
    if story.gateways > 1 {
        let mishaps = (0..story.gateways).flat_map(|gateway| [Mishap::Dead(gateway), Mishap::Deaf(gateway)]);
        events.extend(mishaps.map(|mishap| (Event::Gateways(mishap), 90)));
    }

    prop::sample::select(events).prop_flat_map(|(event, longest)| {
        (0..40_u64, 1..=longest).prop_map(move |(after, lasts)| Interlude { after, event, lasts })
    })
}

/// Plays a story until its fault has shown its course, then the interludes, and returns the first property that these break.
pub fn tell_with(story: &Story, interludes: &[Interlude]) -> Verdict {
    let mut trial = Trial::begin(story);
    trial.pass(trial.settles_at());
    for interlude in interludes {
        // Two absences with no second between them would be a longer one than was drawn.
        let is_absence = matches!(interlude.event, Event::Sleep | Event::Offline);
        trial.watch(interlude.after.max(is_absence.into()))?;
        trial.play(interlude.event, interlude.lasts)?;
    }

    if story.faults[0].comes_and_goes() {
        trial.watch(GOES_ON)?;
    } else {
        trial.a_lasting_fault_is_over_with_its_repair()?;
    }
    trial.all_is_well_after_the_repair()
}

impl Trial<'_> {
    fn watch(&mut self, seconds: u64) -> Verdict {
        for _ in 0..seconds {
            self.pass(1);
            self.what_is_said_is_true()?;
            // A firewall that has only hidden a follower will stop bookings now that this leads, whatever else is stopped.
            let worst = self.at_its_worst();
            let is_doomed = worst.leader().is_some_and(|leader| worst.has(leader, Defect::Firewalled));
            if !is_doomed {
                self.what_is_advised_is_safe()?;
            }
        }
        Ok(())
    }

    fn a_lasting_fault_is_over_with_its_repair(&mut self) -> Verdict {
        self.watch(10)?;
        // A restart clears a node that fails bookings, so each blame after one is a relapse.
        if matches!(self.story.faults[0].defect, Defect::Requests(Class::Bookings, ..)) {
            return Ok(());
        }

        self.faults.clear();
        self.pass(SETTLES_WITHIN);
        for (who, status) in self.observers() {
            let is_expected_again =
                status.problems.iter().any(|one| matches!(one.key, Key::Unstable(_) | Key::Link(..)));
            prop_assert!(!is_expected_again, "3 {who} relapses: {}", self.describe(status));
        }
        Ok(())
    }

    fn play(&mut self, event: Event, lasts: u64) -> Verdict {
        match event {
            Event::Sleep => {
                self.page.sight = Sight::Paused;
                self.pass(lasts);
                self.page.sight = Sight::Clear;
            }
            Event::Offline => {
                (self.page.sight, self.page.are_records_blocked) = (Sight::Offline { has_network: false }, true);
                self.page.disconnected_until = self.page.now + SECOND * lasts as u32;
                self.pass(lasts);
                (self.page.sight, self.page.are_records_blocked) = (Sight::Clear, false);
            }
            Event::Reload => {
                self.page.reload();
                self.page.is_spread = self.story.is_spread;
            }
            Event::Crash(node) => self.stop(node, lasts)?,
            Event::Maintenance(node) => {
                self.set_maintenance(node, true);
                self.watch(5)?;
                self.stop(node, lasts)?;
                self.watch(5)?;
                self.set_maintenance(node, false);
            }
            Event::Election(node) => self.page.cluster.hand_over_to(node),
            Event::Gateways(mishap) => {
                self.mishap = Some((mishap, self.second(), Course::Passing(lasts)));
                self.watch(lasts)?;
            }
        }
        Ok(())
    }

    fn stop(&mut self, node: usize, lasts: u64) -> Verdict {
        self.faults.push(Fault { node, defect: Defect::Killed, begins: self.second(), course: Course::Passing(lasts) });
        self.watch(lasts)
    }

    fn set_maintenance(&mut self, node: usize, is_out: bool) {
        self.page.set_maintenance(node, is_out);
        for gateway in &mut self.page.gateways {
            gateway.out_of_service = Vec::from_iter(is_out.then_some(node));
        }
    }
}
