//! What holds at every second of any story, on the page, at the gateways, in the alerts and in the record.
//!
//! 1. What is said about bookings is true.
//! 2. What is called spare can be stopped, also in the further course of a fault that recurs.
//! 3. No node or gateway is blamed that has no fault, and a lasting problem has one incident, one alert and one all-clear.
//! 4. The first remedy makes nothing worse, and all of them restore bookings.
//! 5. Without a fault there is no incident, no alert and no doubt.
//! 6. The record has a stop of bookings only when there was one.

mod gateways;
pub mod interludes;
mod remedies;

use std::collections::{BTreeSet, VecDeque};

use failover::Timestamp;
use monitor::{Bookings, Key, NodeStatus, Remedy, Status};
use proptest::prelude::*;
use status_record::{Incident, Kind};

use crate::cluster::{Class, Cluster, Defect, Effect, LUCKY, UNLUCKY};
use crate::gateway::{Gateway, calendar_ms};
use crate::page::Page;
use crate::story::{Course, Fault, Mishap, Story};

/// A statement may be this many seconds old: two rounds of a calm page, and the hold times.
const SETTLES_WITHIN: u64 = 35;
/// A fault has been seen to recur after this many times. A calm page misses some.
const RECURS_AFTER: u64 = 5;
/// The record dates a stop within this many seconds.
const RECORDED_WITHIN: u64 = 3;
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
    /// The seconds in which each gateway was dead, or reached no node.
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
        trial.bookings_are_as_said()?;
        trial.alerts_are_true()?;
        trial.a_dead_gateway_is_told()?;
        trial.no_innocent_node_is_blamed()?;
        if trial.second() >= trial.settles_at() && trial.has_news() {
            trial.what_is_called_spare_can_be_stopped()?;
            trial.the_first_remedy_makes_nothing_worse()?;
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
            gateway.is_deaf = mishap == Some(Mishap::Deaf(number));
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

    fn is_confused(&self) -> bool {
        self.story.is_tangled() && self.second() <= self.changed + CONFUSED_FOR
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

    /// Returns whether an observer may have yet to see again that a fault comes and goes. No run hands on a relapse that it has not
    /// seen for long enough.
    fn is_relearning(&self, who: &str) -> bool {
        let has_just_restarted = self.redeployed.is_some_and(|at| self.second() < self.settles_from(at));
        who == "gateway" && has_just_restarted && self.story.faults.iter().any(Fault::comes_and_goes)
    }

    /// Returns whether this was so at some time of which a statement may still speak.
    fn lately(&self, holds: impl Fn(&Truth) -> bool) -> bool {
        self.second() < SETTLES_WITHIN || self.truths.iter().take(SETTLES_WITHIN as usize).any(holds)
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

    fn bookings_are_as_said(&self) -> Verdict {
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

    fn alerts_are_true(&self) -> Verdict {
        let Some(alert) = self.page.alerts.last().filter(|_| self.page.alerted == self.page.now) else { return Ok(()) };
        if alert.ended.iter().any(|problem| problem.key.is_of_bookings()) {
            let has_resumed = self.truths.iter().take(SETTLES_WITHIN as usize / 3).any(|truth| truth.is_possible);
            let status = self.page.status();
            prop_assert!(has_resumed && status.bookings != Bookings::No, "1 resumed: {}", self.describe(status));
        }
        Ok(())
    }

    fn no_innocent_node_is_blamed(&self) -> Verdict {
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

    /// Returns whether a node has answered every request in the time that clients wait.
    fn is_merely_slow(&self, node: usize, who: &str) -> bool {
        let mut own = self.all_faults().filter(|fault| fault.node == node);
        own.all(|fault| {
            matches!(fault.defect, Defect::Requests(_, Effect::Delay(_), _)) && !self.looks_down(fault, who)
        })
    }

    fn what_is_called_spare_can_be_stopped(&self) -> Verdict {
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

    fn is_well(&self, status: &Status) -> bool {
        // Without reports, only a booking shows that bookings are possible.
        let is_unproven = self.story.is_terse && status.bookings == Bookings::Unknown;
        (status.bookings == Bookings::Yes || is_unproven) && status.may_fail() == Some((self.story.size - 1) / 2)
    }

    fn all_is_calm(&self) -> Verdict {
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

    fn stops_are_recorded_as_they_were(&mut self) -> Verdict {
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

    fn a_lasting_fault_is_one_incident(&self) -> Verdict {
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

    fn all_is_well_after_the_repair(&mut self) -> Verdict {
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

    fn all_ends_are_told(&self) -> Verdict {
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
