//! Travellers who get no further than a step before booking. An alarm takes many of them, and failures at every node. But an
//! all-clear needs evidence, so it ends with the second traveller, wherever they have asked.

use std::collections::BTreeMap;

use failover::Timestamp;

use super::outcomes::{Errand, Outcomes};
use crate::policy::{FAILING_FOR, STABLE_AFTER};
use crate::reads::{ReadAttempt, Step};

/// The reads of each step that have failed here since one was served anywhere.
#[derive(Debug, Default)]
pub struct Doubt(BTreeMap<Step, Letdowns>);

#[derive(Debug)]
struct Letdowns {
    /// When the first and the last have begun.
    first: Timestamp,
    last: Timestamp,
    /// The order of all of them, while they may be one traveller's mistake.
    sole_order: Option<u64>,
}

impl Doubt {
    pub fn fail(&mut self, read: ReadAttempt) {
        let new = Letdowns { first: read.began, last: read.began, sole_order: Some(read.order) };
        let letdowns = self.0.entry(read.kind).or_insert(new);
        letdowns.last = letdowns.last.max(read.began);
        letdowns.sole_order.take_if(|order| *order != read.order);
    }

    /// Returns whether travellers are turned away for longer than an election takes. Those who have got past that step before may
    /// still book, so it does not count while a booking has `succeeded_at` about the same time.
    pub fn review(&mut self, outcomes: &Outcomes, succeeded_at: Option<Timestamp>, now: Timestamp) -> bool {
        self.0.retain(|step, letdowns| {
            outcomes.served_at(Errand::Before(*step)) < Some(letdowns.first) && now.since(letdowns.last) < STABLE_AFTER
        });
        self.0.values().any(|letdowns| {
            let since = succeeded_at.map_or(letdowns.first, |at| at.max(letdowns.first));
            letdowns.sole_order.is_none() && letdowns.last.since(since) >= FAILING_FOR
        })
    }
}
