//! Runs the monitor on what the gateway has found out. `/health`, the log, the metrics and the record follow from its status.

mod pauses;
#[cfg(test)]
mod tests;
mod words;

use std::time::Duration;

use failover::Timestamp;
use monitor::{Account, Key, Ledger, Monitor, Observation, Outcome, ReadAttempt, Status};
use status_record::{Kind, LastRun};

use crate::attempts::{Attempts, Replays};
use crate::configuration::NodeAddress;
use crate::node::identity::{Membership, forget_moved_ids};
use crate::node::{Health, Node, reaches_any};
use crate::record::{Machine, Record, Review};
use crate::siblings::{self, Clocks, Latest, Sibling};
use crate::{clock, locked, maintenance};
pub use pauses::Pauses;
use words::Log;

/// How often the status is brought up to date.
pub const REVIEW_EVERY: Duration = Duration::from_millis(250);
/// After a longer time between two reviews, the process has not watched the nodes.
const LONGEST_STEP: Duration = Duration::from_secs(4);

pub struct Observer {
    run: Run,
    membership: Membership,
    log: Log,
    attempts: Attempts,
    replays: Replays,
    /// Only the program has one, because it checks the nodes regularly.
    pub record: Option<Record>,
}

/// Whom the gateway has turned away itself, so that no node's tally has them.
#[derive(Default)]
pub struct OwnRefusals {
    pub turned_away: TurnedAway,
    /// The reads for a node that is not in the list, since the last review.
    pub strays: Vec<ReadAttempt>,
}

/// Why visitors get no further than the gateway, which therefore does not know what they wanted.
#[derive(Clone, Copy, Default)]
pub struct TurnedAway {
    pub is_full: bool,
    pub refuses_pages: bool,
}

/// A time in which the same nodes are watched without a break.
struct Run {
    /// The key and the address of each node.
    nodes: Vec<(String, NodeAddress)>,
    /// The id that each has last told, unless it belongs to another cluster.
    ids: Vec<Option<String>>,
    reaches_node: Option<bool>,
    /// Since when this machine has had no socket for the check of some node.
    unchecked_since: Option<Timestamp>,
    monitor: Monitor,
    ledger: Ledger,
    reviewed: Timestamp,
    pauses: Pauses,
}

impl Run {
    fn new(nodes: &[Node]) -> Self {
        Self {
            nodes: nodes.iter().map(|node| (node.key.clone(), node.upstream.address.clone())).collect(),
            ids: Vec::new(),
            reaches_node: None,
            unchecked_since: None,
            monitor: Monitor::new(nodes.len(), clock::now()),
            ledger: Ledger::default(),
            reviewed: clock::now(),
            pauses: Pauses::default(),
        }
    }

    /// Continues what the run before had found, if that has ended a moment ago.
    fn resume(&mut self, last_run: &LastRun, nodes: &[Node], now: Timestamp) {
        for node in last_run.open.iter().filter(|entry| entry.kind == Kind::Maintenance).flat_map(|entry| &entry.nodes)
        {
            nodes[*node].note_maintenance(true);
        }
        (self.monitor, self.ledger) = status_record::resume(last_run, nodes.len(), now);
    }

    fn observe(
        &mut self,
        nodes: &[Node],
        healths: &[Health],
        siblings: &[Sibling],
        record: Option<&Record>,
    ) -> Vec<Observation> {
        let listed: Vec<_> = healths.iter().map(Health::listed).collect();
        self.ids = listed.iter().map(|node| node.id.map(str::to_owned)).collect();
        self.reaches_node = reaches_any(healths);
        self.unchecked_since = healths.iter().filter_map(|health| health.unchecked_since).min();

        let recorded_ids = record.map(|record| record.complete_ids(&self.ids)).unwrap_or_default();
        let in_maintenance = maintenance::of(nodes, healths, &recorded_ids, self.monitor.status());

        let mut observations = Vec::new();
        for (index, is_in_maintenance) in in_maintenance.into_iter().enumerate() {
            let (node, health) = (&nodes[index], &healths[index]);
            node.note_maintenance(is_in_maintenance);
            observations.extend(locked(&node.view).take().map(|view| view.observation(index, &listed, &self.pauses)));

            let facts = health.facts.in_maintenance(is_in_maintenance);
            let facts = facts.reached_elsewhere(siblings::reach(siblings, node));
            observations.push(Observation::Node(index, facts.missed_elsewhere(siblings::miss(siblings, node))));
        }
        observations
    }

    fn goes_on(&self, nodes: &[Node], now: Timestamp) -> bool {
        let listed = nodes.iter().map(|node| (&node.key, &node.upstream.address));
        !self.has_paused(now) && listed.eq(self.nodes.iter().map(|(key, at)| (key, at)))
    }

    fn has_paused(&self, now: Timestamp) -> bool {
        now.since(self.reviewed) > LONGEST_STEP
    }
}

impl Observer {
    pub fn new(record: Option<Record>) -> Self {
        Self {
            run: Run::new(&[]),
            membership: Membership::default(),
            log: Log::default(),
            attempts: Attempts::default(),
            replays: Replays::default(),
            record,
        }
    }

    pub fn status(&self) -> &Status {
        self.run.monitor.status()
    }

    /// Returns the id of each node in the cluster, as far as it is known.
    pub fn ids(&self) -> &[Option<String>] {
        &self.run.ids
    }

    /// Returns whether any node answers; `None` until the checks have shown it.
    pub fn reaches_node(&self) -> Option<bool> {
        self.run.reaches_node
    }

    /// Returns when a booking last succeeded through this gateway.
    pub fn booked_at(&self) -> Option<Timestamp> {
        self.run.ledger.succeeded_here_at()
    }

    /// Returns the attempts since the start of the program.
    pub fn attempts(&self) -> Attempts {
        self.attempts
    }

    /// Returns `None` unless the record is published.
    pub fn latest_bookings(&self) -> Option<Latest> {
        let key = |node: usize| self.run.nodes[node].0.clone();
        self.record.is_some().then(|| Latest::of(self.run.ledger.account(), key, clock::now()))
    }

    /// Returns `None` without a record.
    pub fn clocks(&self) -> Option<Clocks> {
        Some(Clocks::own(self.record.as_ref()?.ms(clock::now())))
    }

    /// Returns a line about each node, which anybody may read.
    pub fn conditions(&self, nodes: &[Node]) -> String {
        words::conditions(self.status(), nodes)
    }

    /// Returns how long the last review still holds.
    pub fn holds_for(&self) -> Duration {
        (self.run.reviewed + REVIEW_EVERY).since(clock::now())
    }

    /// Makes a review unless the last one still holds, so that a flood of probes costs little.
    pub fn review_if_due(&mut self, nodes: &[Node], siblings: &[Sibling], refusals: impl FnOnce() -> OwnRefusals) {
        if self.holds_for().is_zero() || !self.status().is_checked() || !self.run.goes_on(nodes, clock::now()) {
            self.review(nodes, siblings, refusals());
        }
    }

    fn review(&mut self, nodes: &[Node], siblings: &[Sibling], refusals: OwnRefusals) {
        let (reviewed, now) = (self.run.reviewed, clock::now());
        let others = Clocks::of_others(siblings, now);
        let has_jumped =
            self.record.as_mut().is_some_and(|record| record.follow_clocks(clock::now_ms(), others.as_deref(), now));
        if has_jumped || !self.run.goes_on(nodes, now) {
            // A name in what the gateways have said may now mean another machine.
            if !self.run.nodes.is_empty() {
                siblings.iter().for_each(Sibling::outdate_account);
            }
            let before = std::mem::replace(&mut self.run, Run::new(nodes));
            if let Some(record) = &mut self.record {
                self.run.resume(&record.begin_run(nodes.iter().map(machine).collect(), now), nodes, now);
            }
            if !before.nodes.is_empty() && before.has_paused(now) {
                self.run.monitor.disregard_earlier_checks(now);
            }
            // Another gateway may resume failures that this one has seen end.
            if let Some(at) = before.ledger.succeeded_here_at().or_else(|| self.record.as_ref()?.last_booking(now)) {
                self.run.ledger.resume_success(at);
            }
        }
        self.run.reviewed = now;
        self.run.pauses.note(reviewed..now);

        self.run.ledger.note_turning_away(refusals.turned_away.is_full || refusals.turned_away.refuses_pages);
        refusals.strays.into_iter().for_each(|read| self.run.ledger.count_stray_read(read));
        let attempts = self.count_attempts(nodes, now);
        let accounts: Vec<Account> = siblings.iter().map(|sibling| sibling.account(nodes)).collect();
        let booked_here_at = self.run.ledger.succeeded_here_at();
        let booked_at = accounts.iter().map(|account| account.succeeded_at).fold(booked_here_at, Option::max);
        self.run.ledger.hear(&accounts, self.run.monitor.status());

        let healths = self.identify(nodes);
        let mut observations = self.run.observe(nodes, &healths, siblings, self.record.as_ref());
        observations.push(Observation::Bookings(self.run.ledger.review(now)));
        self.run.monitor.handle(observations, now);

        let status = self.run.monitor.status();
        for (node, state) in nodes.iter().zip(&status.nodes) {
            node.note_contact(state.contact);
        }

        self.log.follow(status, nodes);
        if let Some(record) = &mut self.record {
            let lost =
                siblings.iter().filter_map(|sibling| Some((sibling.origin.clone(), sibling.review_outage(siblings)?)));
            let (failed_in_a_row, reads) = (self.run.ledger.failed_in_a_row(), self.run.ledger.take_reads());
            record.follow(&Review {
                status,
                attempts,
                booked_at,
                failed_in_a_row,
                reads,
                charges: self.run.ledger.charges(),
                lost_gateways: lost.collect(),
                taken_out: (0..nodes.len()).filter(|node| nodes[*node].is_taken_out).collect(),
                unchecked_since: self.run.unchecked_since,
                now,
            });
        }
    }

    /// Returns what the checks have shown, without the answers that may have been given in place of a dead member.
    fn identify(&mut self, nodes: &[Node]) -> Vec<Health> {
        if self.status().problem(Key::UnlistedDown).is_some() {
            forget_moved_ids(nodes);
        }
        self.membership.review(nodes)
    }

    /// Returns the attempts since the last review.
    fn count_attempts(&mut self, nodes: &[Node], now: Timestamp) -> Attempts {
        let mut all = Attempts::default();
        let mut attempts = Vec::new();
        for (index, node) in nodes.iter().enumerate() {
            let mut tally = std::mem::take(&mut *locked(&node.attempts));
            self.replays.discount(&mut tally, now);
            all += tally.counts;
            attempts.extend(tally.attempts.into_iter().map(|attempt| (index, attempt)));
            for read in tally.reads {
                self.run.ledger.count_read(index, read, self.run.monitor.status(), now);
            }
        }
        self.run.ledger.count(&attempts, self.run.monitor.status(), now);

        // The ledger has only a sample of them.
        if all.succeeded > 0 && attempts.iter().all(|(_, attempt)| attempt.outcome != Outcome::Succeeded) {
            self.run.ledger.note_own_success(now);
        }
        self.attempts += all;
        all
    }
}

/// Returns the key of a node, and by what the record knows its machine.
fn machine(node: &Node) -> (String, Machine) {
    let name = node.is_named().then(|| node.label.clone());
    (node.key.clone(), Machine { name, address: node.upstream.address.to_string(), id: None })
}
