//! What has last become of each kind of request at each node. A page may ask each node through another gateway, so the gateways
//! compare notes.
//!
//! It takes many failures to blame a node. But the first one is a reason not to count on it, until it has served again.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use failover::Timestamp;

use crate::policy::{FAILING_IS_FORGOTTEN_AFTER, FAILURE_COUNTS_FOR, SILENCE_SHOWS_WITHIN};
use crate::reads::{Read, Step};

/// What a traveller needs a node for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Errand {
    Before(Step),
    Booking,
}

impl Errand {
    pub const ALL: [Self; 4] =
        [Self::Before(Step::SignIn), Self::load(Read::Departures), Self::load(Read::Seats), Self::Booking];

    pub const fn load(read: Read) -> Self {
        Self::Before(Step::Load(read))
    }

    /// Returns the name by which gateways speak of it.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Before(Step::SignIn) => "sign-in",
            Self::Before(Step::Load(read)) => read.as_str(),
            Self::Booking => "booking",
        }
    }
}

/// How one node has done one errand at one gateway. A request is dated from its beginning, because one that hangs ends long after
/// another node has served its traveller.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Service {
    pub served_at: Option<Timestamp>,
    /// From the first to the last one that its traveller has had nothing of, until the node is trusted again.
    pub failures: Option<RangeInclusive<Timestamp>>,
}

pub type Services = BTreeMap<(Errand, usize), Service>;

#[derive(Debug, Default)]
pub struct Outcomes {
    here: Services,
    /// What each gateway has last said.
    heard: Vec<Services>,
}

impl Outcomes {
    pub fn note_success(&mut self, errand: Errand, node: usize, began: Timestamp) {
        let service = self.here.entry((errand, node)).or_default();
        service.served_at = service.served_at.max(Some(began));
    }

    pub fn note_failure(&mut self, errand: Errand, node: usize, began: Timestamp) {
        let failures = self.here.entry((errand, node)).or_default().failures.get_or_insert(began..=began);
        *failures = began.min(*failures.start())..=began.max(*failures.end());
    }

    /// Forgets what is old or made up for, and the failures that have begun with the loss of a node which `is_lost`. Earlier ones
    /// stay, because a restart may not cure them.
    pub fn forget(&mut self, is_lost: impl Fn(usize) -> bool, now: Timestamp) {
        self.here.retain(|(_, node), Service { served_at, failures }| {
            served_at.take_if(|at| now.since(*at) >= FAILING_IS_FORGOTTEN_AFTER);
            failures.take_if(|failures| {
                let has_recovered = *served_at > Some(*failures.end());
                let count_for = if has_recovered { FAILURE_COUNTS_FOR } else { FAILING_IS_FORGOTTEN_AFTER };
                let are_explained = now.since(*failures.start()) <= SILENCE_SHOWS_WITHIN && is_lost(*node);
                are_explained || now.since(*failures.end()) >= count_for
            });
            served_at.is_some() || failures.is_some()
        });
    }

    /// Returns what to tell the other gateways.
    pub fn account(&self) -> Services {
        self.here.clone()
    }

    pub fn hear(&mut self, accounts: impl Iterator<Item = Services>) {
        self.heard = accounts.collect();
    }

    /// Returns how each node has done an errand, once for each gateway that has asked it.
    pub fn of(&self, errand: Errand) -> impl Iterator<Item = (usize, &Service)> {
        std::iter::once(&self.here).chain(&self.heard).flat_map(move |services| with_errand(services, errand))
    }

    /// Returns the failures of each node at an errand, once for each gateway that has seen any.
    pub fn failures(&self, errand: Errand) -> impl Iterator<Item = (usize, &RangeInclusive<Timestamp>)> {
        self.of(errand).filter_map(|(node, service)| Some((node, service.failures.as_ref()?)))
    }

    /// Returns how many of the gateways that are heard have seen an errand fail `after` this time.
    pub fn failing_gateways(&self, errand: Errand, after: Timestamp) -> usize {
        let has_failed = |service: &Service| service.failures.as_ref().is_some_and(|all| *all.end() > after);
        self.heard.iter().filter(|services| with_errand(services, errand).any(|(_, one)| has_failed(one))).count()
    }

    /// Returns when any node has last served an errand.
    pub fn served_at(&self, errand: Errand) -> Option<Timestamp> {
        self.of(errand).filter_map(|(_, service)| service.served_at).max()
    }
}

fn with_errand(services: &Services, errand: Errand) -> impl Iterator<Item = (usize, &Service)> {
    services.range((errand, 0)..=(errand, usize::MAX)).map(|((_, node), service)| (*node, service))
}
