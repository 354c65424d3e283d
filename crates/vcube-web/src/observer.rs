//! Runs the monitor on what the gateway has found out. `/health`, the log, the metrics and the record follow from its status.

mod pauses;
mod run;
#[cfg(test)]
mod tests;
mod words;

use std::time::Duration;

use failover::Timestamp;
use monitor::{Account, Key, Observation, Outcome, ReadAttempt, Status};
use status_record::RESUMED_WITHIN_MS;

use crate::attempts::{Attempts, Replays};
use crate::node::identity::{Membership, forget_moved_ids};
use crate::node::{Health, Node};
use crate::record::{Machine, Record, Review};
use crate::siblings::{Clocks, Latest, Sibling};
use crate::{clock, locked};
pub use pauses::Pauses;
use run::Run;
use words::Log;

/// How often the status is brought up to date.
pub const REVIEW_EVERY: Duration = Duration::from_millis(250);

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
        let goes_on = !has_jumped && self.run.goes_on(nodes, now);
        if !goes_on {
            self.begin_run(nodes, siblings, now);
        }
        self.run.follow_ids(nodes, now);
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
                charges: status_record::charges_of(&self.run.monitor, &self.run.ledger),
                lost_gateways: lost.collect(),
                taken_out: (0..nodes.len()).filter(|node| nodes[*node].is_taken_out).collect(),
                unchecked_since: self.run.unchecked_since,
                previous: goes_on.then_some(reviewed),
                now,
            });
        }
    }

    fn begin_run(&mut self, nodes: &[Node], siblings: &[Sibling], now: Timestamp) {
        let before = std::mem::replace(&mut self.run, Run::new(nodes));
        if let Some(record) = &mut self.record {
            self.run.resume(record.begin_run(nodes.iter().map(machine).collect(), now), nodes, now);
        }
        // Another gateway may resume failures that this one has seen end.
        if let Some(at) = before.ledger.succeeded_here_at().or_else(|| self.record.as_ref()?.last_booking(now)) {
            self.run.ledger.resume_success(at);
        }
        if before.nodes.is_empty() {
            return;
        }

        // A name in what the gateways have said may now mean another machine.
        siblings.iter().for_each(Sibling::outdate_account);
        if before.has_paused(now) {
            self.run.monitor.disregard_earlier_checks(now);
        }
        if now.since(before.reviewed) >= Duration::from_millis(RESUMED_WITHIN_MS) {
            return;
        }

        // The record has only what was enough for a problem, which many short runs would never have the time to find.
        if before.watches(nodes) {
            (self.run.ledger, self.run.inherited) = (before.ledger, before.inherited);
            // These follow from the problems of the nodes, which the new monitor has yet to find.
            self.run.ledger.resume_reliance(before.monitor.status().needs.clone(), before.reviewed);
        } else {
            let position = |node: usize| nodes.iter().position(|now| now.upstream.address == before.nodes[node].1);
            self.run.ledger.count_on(before.ledger, position);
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
            tally.rejections.into_iter().for_each(|attempt| self.run.ledger.count_rejection(index, attempt));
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
