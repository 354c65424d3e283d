//! What gateways tell each other about bookings. A page repeats a failed attempt at any of them, so they have to judge as one.

use std::collections::BTreeMap;

use failover::Timestamp;

use super::outcomes::Services;
use super::{Ledger, is_restarted_since};
use crate::Status;
use crate::policy::{BOOKING_TAKES, COMPARED_WITHIN};
use crate::streak::Streak;
use crate::suspect::Suspect;

/// What one gateway has seen lately.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Account {
    /// It does not answer, so this is what remains of its last word.
    pub is_outdated: bool,
    /// It does not hear some gateway, and so does not answer what that one asks.
    pub misses_gateway: bool,
    /// When a booking last succeeded through it.
    pub succeeded_at: Option<Timestamp>,
    /// When the latest of those was sent. Earlier versions do not say.
    pub sent_at: Option<Timestamp>,
    /// How many attempts have failed there since it last heard of a success.
    pub failed_in_a_row: u32,
    /// When the first of them has failed. Earlier versions do not say.
    pub failing_since: Option<Timestamp>,
    /// The latest bookings that have failed there.
    pub unserved: Vec<u64>,
    /// Those that have failed at another gateway and were served there, each with its node.
    pub served: Vec<(u64, usize)>,
    pub verdicts: BTreeMap<usize, Verdict>,
    /// Earlier versions do not say.
    pub services: Services,
}

/// Whether a node fails bookings. Each gateway adopts the newest verdict of any, so none is lost with the gateway that found it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Verdict {
    pub standing: Standing,
    /// When the node has last failed, or else when its blame has ended.
    pub at: Timestamp,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Standing {
    Blamed,
    /// It has served bookings again, or has not been tried for long.
    Cleared,
    /// It has been restarted. Of a node that does not report its uptime, that is a guess, so a gateway that has seen it fail goes by
    /// what it finds itself.
    Restarted,
}

impl Account {
    /// Returns how many attempts have failed in a row, if a booking is known to have `succeeded_at` this time. A gateway that
    /// has not heard of that one has gone on counting.
    fn failed_after(&self, succeeded_at: Option<Timestamp>) -> u32 {
        let has_missed_it = self.failing_since.is_some_and(|first| Some(first + COMPARED_WITHIN) < succeeded_at);
        if has_missed_it { 0 } else { self.failed_in_a_row }
    }
}

impl Ledger {
    /// Returns what to tell the other gateways.
    pub fn account(&self) -> Account {
        Account {
            is_outdated: false,
            misses_gateway: self.misses_gateway,
            succeeded_at: self.succeeded_here_at,
            sent_at: self.sent_here_at,
            failed_in_a_row: self.failed_in_a_row(),
            failing_since: [&self.streak, &self.explained].into_iter().filter_map(Streak::since).min(),
            unserved: self.repetitions.in_question(),
            served: self.answers.clone(),
            verdicts: self.verdicts.clone(),
            services: self.outcomes.account(),
        }
    }

    /// Takes the accounts of all gateways. This one is among them, because it cannot tell which it is.
    pub fn hear(&mut self, accounts: &[Account], status: &Status) {
        if let Some(at) = accounts.iter().filter_map(|account| account.succeeded_at).max() {
            self.hear_of_success(at);
        }
        self.sent_at =
            accounts.iter().map(|account| account.sent_at.or(account.succeeded_at)).fold(self.sent_at, Option::max);
        let failed = accounts.iter().map(|account| account.failed_after(self.succeeded_at));
        self.failing_gateways = failed.clone().filter(|failed| *failed > 0).count();
        self.failed_everywhere = failed.fold(0, u32::saturating_add);
        self.misses_gateway = accounts.iter().any(|account| account.is_outdated);
        self.are_gateways_parted = self.misses_gateway || accounts.iter().any(|account| account.misses_gateway);
        self.outcomes.hear(accounts.iter().map(|account| account.services.clone()));
        self.shutout.hear(&self.outcomes);

        for account in accounts {
            for (booking, node) in &account.served {
                self.hear_of_served(*booking, *node);
            }
            for (node, verdict) in &account.verdicts {
                if !is_restarted_since(*node, verdict.at, status) {
                    self.adopt(*node, *verdict);
                }
            }
        }

        let questions = accounts.iter().flat_map(|account| &account.unserved);
        self.answers =
            questions.filter_map(|booking| Some((*booking, self.repetitions.served_by(*booking)?))).collect();
    }

    pub(super) fn adopt(&mut self, node: usize, verdict: Verdict) {
        // The time of a verdict is a little different each time that it is heard.
        if self.verdicts.get(&node).is_some_and(|known| verdict.at <= known.at + BOOKING_TAKES) {
            return;
        }

        let suspect = self.suspects.get(&node);
        match verdict.standing {
            Standing::Blamed => self.suspects.entry(node).or_insert_with(|| Suspect::new(verdict.at)).blame(verdict.at),
            Standing::Restarted if suspect.is_some_and(Suspect::was_seen_to_fail) => return,
            Standing::Cleared if suspect.is_some_and(|suspect| suspect.is_in_doubt(verdict.at)) => return,
            Standing::Restarted | Standing::Cleared => {
                self.suspects.retain(|known, suspect| *known != node || !suspect.is_blamed());
            }
        }
        self.verdicts.insert(node, verdict);
    }

    /// Brings its own verdicts up to date. These nodes `were_blamed` before this review.
    pub(super) fn review_verdicts(&mut self, were_blamed: &[usize], now: Timestamp) {
        for node in were_blamed.iter().filter(|node| !self.suspects.get(node).is_some_and(Suspect::is_blamed)) {
            self.verdicts.insert(*node, Verdict { standing: Standing::Cleared, at: now });
        }
        for (node, suspect) in &self.suspects {
            self.verdicts.extend(suspect.verdict().map(|verdict| (*node, verdict)));
        }
    }
}
