//! What an operator is told: each problem once when it has outlasted their delay, and once when it is over.

mod gateways;

use std::collections::BTreeMap;

use failover::{Duration, Timestamp};

use crate::policy::{ALL_CLEAR_AFTER, OPENS_WITHIN, RECONNECTS_WITHIN, STABLE_AFTER};
use crate::{Bookings, Contact, Fault, Key, Problem, Status};
use gateways::Outage;
pub use gateways::{GatewayAlert, GatewayState};

/// The content of one notification.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Alert {
    pub began: Vec<Problem>,
    pub ended: Vec<Problem>,
    /// Others were booking already when the stop ended, so only this page's way to the nodes is news.
    pub was_way_at_fault: bool,
}

#[derive(Debug)]
pub struct Notifier {
    started: Timestamp,
    polled_at: Timestamp,
    /// For how long an earlier page had held an alert back.
    carried_over: Option<Duration>,
    known: BTreeMap<Key, Known>,
    /// The outages of gateways, by their origins.
    outages: BTreeMap<String, Outage>,
    /// When no node answered last, so that nobody could tell which of them were down.
    unwitnessed_at: Option<Timestamp>,
}

#[derive(Debug)]
struct Known {
    problem: Problem,
    /// A problem that comes and goes keeps its first beginning.
    first_seen: Timestamp,
    last_seen: Timestamp,
    /// When a node of it last did not answer. That time does not show that the problem is over.
    hidden_at: Timestamp,
    waited_before: Duration,
    /// It was there from the start, so an earlier page is taken to have told it.
    is_assumed_told: bool,
    /// The kinds of fault as which it was told. A node may go from unreachable to down, which has another remedy.
    told_as: Vec<&'static str>,
    /// Of a stop: others were booking when it was last seen.
    was_way_at_fault: bool,
    /// The gateways have had a stop while it lasted. They may see that end before the page does.
    was_recorded: bool,
}

impl Known {
    fn waited(&self, now: Timestamp) -> Duration {
        now.since(self.first_seen) + self.waited_before
    }

    fn is_told(&self) -> bool {
        self.told_as.contains(&self.problem.recorded_as.as_str())
    }
}

impl Notifier {
    /// What is wrong from the start counts as told, unless an earlier page has left an alert `pending_for` some time.
    pub const fn new(pending_for: Option<Duration>, now: Timestamp) -> Self {
        Self {
            started: now,
            polled_at: now,
            carried_over: pending_for,
            known: BTreeMap::new(),
            outages: BTreeMap::new(),
            unwitnessed_at: None,
        }
    }

    /// Takes a new list, which has each machine of the old one at this `position`. Of the problems of nodes, only those are kept that
    /// wait for their all-clear: the others are found and told anew. An alert that is waiting keeps its time, as it does over a reload.
    pub fn begin_list(&mut self, position: impl Fn(usize) -> Option<usize>, now: Timestamp) {
        let waiting = self.known.values().filter(|known| !known.is_told());
        if let Some(waited) = waiting.map(|known| known.waited(now)).max() {
            self.carried_over = Some(waited);
            self.started = now;
        }

        let moved = |(key, known): (Key, Known)| {
            let awaits_all_clear = known.is_told() && known.last_seen < self.polled_at;
            let key = key.in_list(&position).filter(|key| awaits_all_clear || key.nodes().is_empty())?;
            Some((key, Known { problem: Problem { key, ..known.problem }, ..known }))
        };
        self.known = std::mem::take(&mut self.known).into_iter().filter_map(moved).collect();
    }

    /// Returns what to tell now. While it `is_quiet`, news waits. Call it every second.
    pub fn poll(&mut self, status: &Status, delay: Duration, is_quiet: bool, now: Timestamp) -> Option<Alert> {
        self.polled_at = now;

        // An alert says whether bookings continue, and cannot be corrected as a page can.
        let may_have_stopped =
            status.problem(Key::Stopped).is_some_and(|stop| !stop.is_confirmed && stop.clearing_since.is_none());
        let is_quiet = is_quiet || status.is_settling || may_have_stopped;

        if status.is_stopped() && status.answering() == 0 {
            self.unwitnessed_at = Some(now);
        }
        let lacks_witness = self.unwitnessed_at.is_some_and(|at| now.since(at) < RECONNECTS_WITHIN);

        let mut alert = Alert::default();
        for problem in status.problems.iter().filter(|problem| is_news(problem, status)) {
            if self.repeats_known_problem(problem.key) {
                continue;
            }

            let known = self.see(problem, now);
            known.was_recorded |= status.is_stop_recorded;
            known.was_way_at_fault = problem.key == Key::Stopped && status.is_way_at_fault && !known.was_recorded;
            let has_to_wait =
                is_quiet || (lacks_witness && !problem.key.is_of_bookings() && problem.key != Key::Offline);
            if !known.is_told() && !has_to_wait && known.waited(now) >= delay {
                known.told_as.push(problem.recorded_as.as_str());
                alert.began.push(*problem);
            }
        }

        self.known.retain(|key, known| {
            if key.nodes().iter().any(|node| status.nodes.get(*node).is_some_and(|node| node.contact == Contact::Lost))
            {
                known.hidden_at = now;
            }
            let may_return = now.since(known.last_seen.max(known.hidden_at)) < all_clear_after(&known.problem);
            let was_told = !known.told_as.is_empty();
            if may_return || may_last(*key, status) || (was_told && is_quiet) {
                return true;
            }
            if was_told {
                alert.ended.push(known.problem);
                alert.was_way_at_fault |= known.was_way_at_fault;
            }
            false
        });

        (alert != Alert::default()).then_some(alert)
    }

    /// Returns whether the operator may have yet to be told of a problem.
    pub fn is_pending(&self, now: Timestamp) -> bool {
        let may_be_found = self.carried_over.is_some() && now.since(self.started) < OPENS_WITHIN;
        may_be_found
            || self.known.values().any(|known| !known.is_told())
            || self.outages.values().any(|outage| !outage.is_told)
    }

    /// That a node is unstable is no news while the problem that comes and goes has had no all-clear.
    fn repeats_known_problem(&self, key: Key) -> bool {
        let is_told_of_node = |known: &Known| known.is_told() && known.problem.key.subject() == key.subject();
        matches!(key, Key::Unstable(_)) && !self.known.contains_key(&key) && self.known.values().any(is_told_of_node)
    }

    fn see(&mut self, problem: &Problem, now: Timestamp) -> &mut Known {
        // Failing bookings are dated from the first attempt, which may be long before anybody could be told.
        let is_found_late = problem.key == Key::FailingBookings && now.since(self.started) >= OPENS_WITHIN;
        let began_earlier =
            problem.since < self.started || (!problem.is_exact && problem.since < self.started + OPENS_WITHIN);
        let is_inherited = began_earlier && !is_found_late;
        let is_told = is_inherited && self.carried_over.is_none();

        // Nobody was told of what a page has found only while it opened, which may have been its own slow start.
        let was_first_look = |known: &Known| known.is_assumed_told && known.last_seen < self.started + OPENS_WITHIN;
        if self.known.get(&problem.key).is_some_and(|known| was_first_look(known) && problem.since > known.last_seen) {
            self.known.remove(&problem.key);
        }

        let known = self.known.entry(problem.key).or_insert(Known {
            problem: *problem,
            first_seen: problem.since,
            last_seen: now,
            hidden_at: Timestamp::ZERO,
            is_assumed_told: is_told,
            was_way_at_fault: false,
            was_recorded: false,
            waited_before: self.carried_over.filter(|_| is_inherited).unwrap_or_default(),
            told_as: Vec::from_iter(is_told.then_some(problem.recorded_as.as_str())),
        });
        known.problem = *problem;
        known.last_seen = now;

        // Once the fault has ceased to change, only the last alert counts as told.
        if now.since(problem.since) >= STABLE_AFTER && known.told_as.len() > 1 {
            known.told_as = known.told_as.split_off(known.told_as.len() - 1);
        }
        known
    }
}

/// A device without a network says nothing about the cluster.
fn is_news(problem: &Problem, status: &Status) -> bool {
    let is_seen = match problem.fault {
        Fault::Offline { has_network } => has_network,
        // It has a remedy of its own only when the stop is over.
        Fault::FailingBookings { .. } if status.is_stopped() => false,
        // Somebody may be working on the network of a node that is out of service.
        Fault::LinkCut { .. } if problem.key.nodes().iter().any(|node| status.nodes[*node].maintenance.is_some()) => {
            false
        }
        _ => status.is_observed(problem),
    };
    is_seen && problem.is_confirmed && problem.clearing_since.is_none()
}

/// Returns for how long a problem has to be over before that is told.
fn all_clear_after(problem: &Problem) -> Duration {
    match problem.key {
        _ if problem.is_relapse => STABLE_AFTER,
        // What the observer knew before it was blind is outdated until then.
        Key::Offline => RECONNECTS_WITHIN,
        // Somebody is waiting for this news.
        Key::Stopped | Key::FailingBookings => Duration::ZERO,
        _ => ALL_CLEAR_AFTER,
    }
}

/// An all-clear needs evidence of its own. Bookings have not resumed because one obstacle has given way to another, and no
/// problem of a node is over until that node answers well and is in service. A maintenance only ends the incident.
fn may_last(key: Key, status: &Status) -> bool {
    if key.is_of_bookings() && !have_bookings_resumed(status) {
        return true;
    }
    // What answers for the site may only be its proxy.
    if key == Key::Offline && status.answering() == 0 {
        return true;
    }
    // The gateway that saw them fail may be gone, or nobody may have tried.
    if key == Key::FailingBookings && !status.has_booked_since_failures {
        return true;
    }

    let is_unsteady = |node: &usize| {
        let is_unstable = status.problem(Key::Unstable(*node)).is_some();
        is_unstable
            || status.nodes.get(*node).is_some_and(|node| !node.contact.answers_well() || node.maintenance.is_some())
    };
    !status.rules_out(key) || key.nodes().iter().any(is_unsteady)
}

fn have_bookings_resumed(status: &Status) -> bool {
    let are_possible = match status.bookings {
        Bookings::Yes => true,
        Bookings::No => false,
        // Without reports, a majority that answers may be all the evidence that there will be.
        Bookings::Unknown => !status.are_bookings_in_doubt() && status.short_of_majority() == 0,
    };
    are_possible && !status.awaits_booking && !status.stops_recur
}
