//! Whether travellers fall back on a node that is out of service.
//!
//! Pages ask such a node last, so it is needed if it serves what another has just failed. That shows at the first such request,
//! whereas it takes several to blame a node. A page may ask each node through another gateway, so the gateways compare notes.

use std::collections::{BTreeMap, BTreeSet};

use failover::Timestamp;

use crate::policy::{BOOKING_COUNTS_FOR, FAILING_IS_FORGOTTEN_AFTER};
use crate::reads::{Read, Step};

/// What a traveller needs a node for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Errand {
    Before(Step),
    Booking,
}

impl Errand {
    pub const ALL: [Self; 4] = [
        Self::Before(Step::SignIn),
        Self::Before(Step::Load(Read::Departures)),
        Self::Before(Step::Load(Read::Seats)),
        Self::Booking,
    ];

    /// Returns the name by which gateways speak of it.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Before(Step::SignIn) => "sign-in",
            Self::Before(Step::Load(read)) => read.as_str(),
            Self::Booking => "booking",
        }
    }
}

/// How the nodes have lately done one errand at one gateway.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Service {
    /// The node that has served last, and when.
    pub served: Option<(usize, Timestamp)>,
    /// When each node has last failed, unless it has served since.
    pub failed_at: BTreeMap<usize, Timestamp>,
}

pub type Services = BTreeMap<Errand, Service>;

#[derive(Debug, Default)]
pub struct StandIns {
    here: Services,
    /// What each gateway has last said.
    heard: Vec<Services>,
    /// The nodes that have lately served an errand here. Any may be taken out of service next.
    candidates: BTreeMap<(Errand, usize), Candidate>,
}

#[derive(Debug, Default)]
struct Candidate {
    served_at: Timestamp,
    /// When it was last in service. Until then, pages may have asked it first.
    in_service_at: Timestamp,
    /// When it last served in place of another.
    needed_at: Option<Timestamp>,
    /// The other has failed through this gateway, whose way to it may be at fault. A success elsewhere then shows nothing.
    was_needed_here: bool,
    /// When another node last served.
    relieved_at: Option<Timestamp>,
}

impl StandIns {
    pub fn note_failure(&mut self, errand: Errand, node: usize, now: Timestamp) {
        self.here.entry(errand).or_default().failed_at.insert(node, now);
    }

    pub fn note_success(&mut self, errand: Errand, node: usize, now: Timestamp) {
        let service = self.here.entry(errand).or_default();
        service.served = Some((node, now));
        service.failed_at.remove(&node);
        self.note_answer(errand, node, now);
    }

    /// Takes an answer that is of use to a traveller. If it only says that a seat is taken, it relieves no other node.
    pub fn note_answer(&mut self, errand: Errand, node: usize, now: Timestamp) {
        let candidate = self.candidates.entry((errand, node)).or_default();
        candidate.served_at = now;
        // Pages cease to ask the nodes that have failed them, so the need goes on without further failures.
        if candidate.awaits_relief() {
            candidate.needed_at = Some(now);
        }
    }

    /// Forgets old failures, and those of each node that `begins_anew`.
    pub fn forget(&mut self, begins_anew: impl Fn(usize) -> bool, now: Timestamp) {
        for service in self.here.values_mut() {
            service.failed_at.retain(|node, at| !begins_anew(*node) && now.since(*at) <= BOOKING_COUNTS_FOR);
        }
    }

    /// Returns what to tell the other gateways.
    pub fn account(&self) -> Services {
        self.here.clone()
    }

    pub fn hear(&mut self, accounts: impl Iterator<Item = Services>) {
        self.heard = accounts.collect();
    }

    /// Returns those of the nodes that are `out_of_service` which travellers need. A pause in their requests does not end that, and
    /// neither does a single success of nodes that fail most of them.
    pub fn review(&mut self, out_of_service: &BTreeSet<usize>, now: Timestamp) -> BTreeSet<usize> {
        let mut needed = BTreeSet::new();
        self.candidates.retain(|(errand, node), candidate| {
            if out_of_service.contains(node) {
                let heard = self.heard.iter().filter_map(|services| services.get(errand));
                candidate.compare(*node, self.here.get(errand), heard);
            } else {
                *candidate = Candidate { served_at: candidate.served_at, in_service_at: now, ..Candidate::default() };
            }

            let is_needed = candidate.is_needed(now);
            needed.extend(is_needed.then_some(*node));
            // A request that hangs fails long after its traveller was served.
            is_needed || now.since(candidate.served_at) <= BOOKING_COUNTS_FOR
        });
        needed
    }
}

impl Candidate {
    /// Takes how the other nodes have done the errand that this `node` has served.
    fn compare<'a>(
        &mut self,
        node: usize,
        here: Option<&'a Service>,
        heard: impl Iterator<Item = &'a Service> + Clone,
    ) {
        let served_at = self.served_at;
        let is_near = |at: Timestamp| at.since(served_at).max(served_at.since(at)) <= BOOKING_COUNTS_FOR;
        let has_failure =
            |service: &Service| service.failed_at.iter().any(|(other, at)| *other != node && is_near(*at));
        self.was_needed_here |= here.is_some_and(has_failure);
        if here.into_iter().chain(heard.clone()).any(has_failure) {
            self.needed_at = Some(served_at);
        }

        let witnesses = here.into_iter().chain(heard.filter(|_| !self.was_needed_here));
        let reliefs = witnesses.filter_map(|service| service.served).filter(|(other, _)| *other != node);
        self.relieved_at = self.relieved_at.max(reliefs.map(|(_, at)| at).max());
    }

    fn awaits_relief(&self) -> bool {
        self.needed_at > Some(self.in_service_at) && self.relieved_at <= self.needed_at
    }

    fn is_needed(&self, now: Timestamp) -> bool {
        let lasts = if self.awaits_relief() { FAILING_IS_FORGOTTEN_AFTER } else { BOOKING_COUNTS_FOR };
        self.needed_at.is_some_and(|at| now.since(at) < lasts)
    }
}
