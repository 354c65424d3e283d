//! The moments in which a node ceases to answer, without its peers missing it.

use failover::Timestamp;

use crate::Contact;
use crate::policy::ANSWERS_WITHIN;
use crate::relapses::Relapses;

#[derive(Clone, Copy, Debug, Default)]
pub struct Dropouts {
    pub relapses: Relapses,
    /// When the present one began. A request that the node serves ends it.
    began: Option<Timestamp>,
    /// Other nodes were lost in the present one, and none answered.
    is_shared: bool,
}

impl Dropouts {
    /// Takes the contact that the checks have `found`, and when the node last served a request.
    pub fn follow(&mut self, found: Contact, served_at: Option<Timestamp>, now: Timestamp) {
        if let Some(began) = self.began.take_if(|began| found.answers() || served_at > Some(*began)) {
            self.is_shared = false;
            if now.since(began) < ANSWERS_WITHIN {
                self.relapses.begin(began, now);
            }
        }

        if !found.answers() && found != Contact::Unchecked {
            self.began.get_or_insert(now);
        }
    }

    /// Returns whether a node that has had several is in another, which may still be a short one of its own.
    pub fn is_passing(&self, now: Timestamp) -> bool {
        self.relapses.recurs() && !self.is_shared && self.began.is_some_and(|began| now.since(began) < ANSWERS_WITHIN)
    }

    pub const fn is_present(&self) -> bool {
        self.began.is_some()
    }

    pub const fn share(&mut self) {
        self.is_shared = true;
    }

    /// Returns what remains after a time in which the observer was blind.
    pub fn interrupted(self) -> Self {
        Self { relapses: self.relapses, ..Self::default() }
    }
}
