//! What holds at every second of any story, on the page, at the gateways, in the alerts and in the record.
//!
//! 1. What is said about bookings is true.
//! 2. What is called spare can be stopped, also in the further course of a fault that recurs.
//! 3. No node or gateway is blamed that has no fault, and a lasting problem has one incident, one alert and one all-clear.
//! 4. The first remedy makes nothing worse, and all of them restore bookings.
//! 5. Without a fault there is no incident, no alert and no doubt.
//! 6. The record has a stop of bookings only when there was one.

mod alerts;
mod gateways;
pub mod interludes;
mod margin;
mod record;
mod remedies;
mod statements;

use std::collections::{BTreeSet, VecDeque};

use failover::Timestamp;
use monitor::{Key, Remedy, Status};
use proptest::prelude::*;

use crate::cluster::{Cluster, LUCKY, UNLUCKY};
use crate::gateway::Gateway;
use crate::page::Page;
use crate::story::{Course, Fault, Mishap, Story};

/// A statement may be this many seconds old: two rounds of a calm page, and the hold times.
const SETTLES_WITHIN: u64 = 35;
/// A fault has been seen to recur after this many times. A calm page misses some.
const RECURS_AFTER: u64 = 5;
/// In a tangled story, a wrong node may be named and a stop misdated for this many seconds after a change.
const CONFUSED_FOR: u64 = 10;
/// A story goes on for this many seconds after its faults have shown their course. That outlasts all that is remembered.
const GOES_ON: u64 = 70;

type Verdict = Result<(), TestCaseError>;

/// Whether a booking could succeed in one second, and whether every one would.
#[derive(Clone, Copy)]
struct Truth {
    is_possible: bool,
    is_certain: bool,
}

struct Trial<'a> {
    story: &'a Story,
    /// Those that have not been repaired.
    faults: Vec<Fault>,
    mishap: Option<(Mishap, u64, Course)>,
    page: Page,
    colleague: Option<Page>,
    began: Timestamp,
    /// The newest first.
    truths: VecDeque<Truth>,
    /// The seconds in which each gateway was out of reach, or reached no node.
    unusable: BTreeSet<(usize, u64)>,
    /// The second in which a fault last began or ended.
    changed: u64,
    /// The second in which all gateways were last restarted.
    redeployed: Option<u64>,
    /// The problems that each observer has ever found.
    found: BTreeSet<(&'static str, Key)>,
    checked: BTreeSet<Vec<Claims>>,
}

/// How many nodes may fail, how many without each node, and the first remedy.
type Claims = (Option<usize>, Vec<Option<usize>>, Option<(Remedy, Vec<usize>)>);

/// Plays a story, and returns the first property that it breaks.
pub fn tell(story: &Story) -> Verdict {
    let mut trial = Trial::begin(story);
    while trial.second() < trial.settles_at() + GOES_ON {
        trial.pass(1);
        trial.what_is_said_is_true()?;
        trial.a_dead_gateway_is_told()?;
        if trial.second() >= trial.settles_at() {
            trial.what_is_advised_is_safe()?;
        }
        if story.faults.is_empty() {
            trial.all_is_calm()?;
        }
    }

    trial.stops_are_recorded_as_they_were()?;
    trial.a_lasting_fault_is_one_incident()?;
    trial.the_remedies_restore_bookings()?;
    trial.all_is_well_after_the_repair()?;
    trial.all_ends_are_told()?;
    trial.alerts_about_gateways_were_true()
}

impl<'a> Trial<'a> {
    fn begin(story: &'a Story) -> Self {
        let mut cluster = Cluster::new(story.size);
        cluster.is_terse = story.is_terse;
        cluster.forwarders.retain(|node| !story.hinting.contains(node));
        let mut page = Page::open(cluster, story.seed, Timestamp::from_millis(1_000));
        page.gateways = (0..story.gateways).map(|number| Gateway::start(number, &page.cluster, page.now)).collect();
        page.is_spread = story.is_spread;
        page.pass(15);
        Self {
            story,
            faults: story.faults.clone(),
            mishap: story.mishap,
            began: page.now,
            page,
            colleague: None,
            truths: VecDeque::new(),
            unusable: BTreeSet::new(),
            changed: 0,
            redeployed: None,
            found: BTreeSet::new(),
            checked: BTreeSet::new(),
        }
    }

    fn second(&self) -> u64 {
        self.truths.len() as u64
    }

    fn pass(&mut self, seconds: u64) {
        for _ in 0..seconds {
            let second = self.second();
            self.afflict_gateways();

            let Page { cluster, gateways, now, .. } = &mut self.page;
            let active = self.faults.iter().filter(|fault| fault.is_active(second));
            let defects: Vec<_> = active.map(|fault| (fault.node, fault.defect)).collect();
            if defects != cluster.defects {
                self.changed = second;
            }
            cluster.defects = defects;
            self.truths
                .push_front(Truth { is_possible: cluster.books(LUCKY, []), is_certain: cluster.books(UNLUCKY, []) });

            if let Some(gateway) = gateways.first_mut().filter(|_| self.story.has_mistakes && second.is_multiple_of(3))
            {
                gateway.book_taken_seat(cluster, *now);
            }
            if self.story.colleague_opens == Some(second) {
                self.colleague = Some(Page::open(cluster.clone(), !self.story.seed, *now));
            }

            self.page.pass(1);
            if let Some(colleague) = &mut self.colleague {
                colleague.pass_beside(&mut self.page);
            }
            self.note_problems();
            self.note_unusable_gateways();
        }
    }

    fn what_is_said_is_true(&self) -> Verdict {
        self.bookings_are_as_said()?;
        self.alerts_are_true()?;
        self.no_innocent_node_is_blamed()
    }

    fn what_is_advised_is_safe(&mut self) -> Verdict {
        if self.has_news() {
            self.what_is_called_spare_can_be_stopped()?;
            self.the_first_remedy_makes_nothing_worse()?;
        }
        Ok(())
    }

    fn afflict_gateways(&mut self) {
        let second = self.second();
        let present = self.mishap.filter(|(_, begins, course)| course.is_active(*begins, second));
        let has_just_begun = |begins, course: Course| begins == second || !course.is_active(begins, second - 1);
        let is_redeployed =
            matches!(present, Some((Mishap::Redeployed, begins, course)) if has_just_begun(begins, course));
        let mishap = present.map(|(mishap, ..)| mishap);
        if is_redeployed {
            self.redeployed = Some(second);
        }

        let Page { cluster, gateways, now, .. } = &mut self.page;
        for (number, gateway) in gateways.iter_mut().enumerate() {
            let runs = mishap != Some(Mishap::Dead(number));
            if is_redeployed || (runs && !gateway.is_running) {
                gateway.restart(cluster, *now);
            }
            gateway.is_running = runs;
            gateway.is_deaf = mishap == Some(Mishap::Deaf(number)) || cluster.unplugged_with(number).is_some();
        }
    }

    fn note_problems(&mut self) {
        let mut found = Vec::new();
        for (who, status) in self.observers() {
            found.extend(status.problems.iter().map(|problem| (who, problem.key)));
        }
        self.found.extend(found);
    }

    /// Returns those of the story, and those that have been added since.
    fn all_faults(&self) -> impl Iterator<Item = &Fault> {
        self.story.faults.iter().chain(&self.faults)
    }

    fn keeps_redeploying(&self) -> bool {
        matches!(self.story.mishap, Some((Mishap::Redeployed, _, Course::Recurring { .. })))
    }

    /// Returns the second at which every fault has shown its course to every page.
    fn settles_at(&self) -> u64 {
        self.settles_from(self.story.colleague_opens.unwrap_or(0))
    }

    fn settles_from(&self, watched_from: u64) -> u64 {
        let shown_at = |fault: &Fault| match fault.course {
            Course::Lasting => fault.begins.max(watched_from),
            Course::Passing(lasts) => (fault.begins + lasts).max(watched_from),
            Course::Recurring { on, off } => fault.begins.max(watched_from) + RECURS_AFTER * (on + off),
        };
        self.story.faults.iter().map(shown_at).fold(watched_from, u64::max) + SETTLES_WITHIN
    }

    /// Returns whether anything is said that has not been checked yet. Trying every set of nodes takes long.
    fn has_news(&mut self) -> bool {
        let claims = |(_, status): (_, &Status)| {
            let without: Vec<_> = self.page.cluster.nodes().map(|node| status.without(node)).collect();
            let first = status.advice.first().map(|advice| (advice.remedy, advice.nodes.clone()));
            (status.may_fail(), without, first)
        };
        let claims = self.observers().map(claims).collect();
        self.checked.insert(claims)
    }

    /// Returns the cluster with all faults that are there or will return.
    fn at_its_worst(&self) -> Cluster {
        let remaining = self.faults.iter().filter(|fault| !matches!(fault.course, Course::Passing(_)));
        let mut cluster = self.page.cluster.clone();
        cluster.defects = remaining.map(|fault| (fault.node, fault.defect)).collect();
        cluster
    }

    /// Returns the pages, and the gateway through which all people book, if there is one.
    fn observers(&self) -> impl Iterator<Item = (&'static str, &Status)> {
        let colleague = self.colleague.as_ref().map(|page| ("colleague", page.status()));
        let gateway =
            self.page.gateways.first().filter(|_| !self.story.is_spread).map(|first| ("gateway", first.status()));
        [("page", self.page.status())].into_iter().chain(colleague).chain(gateway)
    }

    fn describe(&self, status: &Status) -> String {
        let problems: Vec<_> = status.problems.iter().map(|problem| (problem.key, problem.fault.as_str())).collect();
        let contacts: Vec<_> = status.nodes.iter().map(|node| node.contact).collect();
        format!("at {} s {:?} {problems:?} {contacts:?}", self.second(), status.bookings)
    }
}
