//! What a gateway holds against nodes, in the form in which it hands that to its next run. Its checks cannot find it again, and its
//! incidents do not have all of it: they name one kind of request, and none while the node is absent or out of service.

use failover::Timestamp;

use super::{Errand, Ledger};
use crate::suspect::Suspect;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Charge {
    pub node: usize,
    pub ground: Ground,
    /// When the node has last failed.
    pub at: Timestamp,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ground {
    Blame(Errand),
    /// See [`crate::Experience::suspected`].
    Suspicion,
}

impl Ground {
    /// Returns the name in records.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Blame(errand) => errand.as_str(),
            Self::Suspicion => "suspicion",
        }
    }

    pub fn named(name: &str) -> Option<Self> {
        Errand::ALL.map(Self::Blame).into_iter().chain([Self::Suspicion]).find(|ground| ground.as_str() == name)
    }
}

impl Ledger {
    /// Returns what it has seen itself. A gateway whose verdict it has adopted goes on telling that.
    pub fn charges(&self) -> Vec<Charge> {
        let own = self.suspects.iter().filter(|(_, suspect)| !suspect.is_hearsay());
        let bookings = own.filter_map(|(node, suspect)| Some((*node, Errand::Booking, *suspect.failures()?.end())));
        let reads = self.reads.problems().map(|(node, step, time)| (node, Errand::Before(step), *time.end()));

        let blames = bookings.chain(reads).map(|(node, errand, at)| Charge { node, ground: Ground::Blame(errand), at });
        let suspicions = self.suspicions.all().map(|(node, at)| Charge { node, ground: Ground::Suspicion, at });
        blames.chain(suspicions).collect()
    }

    /// Continues a charge of an earlier run, which has `ended` at this time.
    pub fn resume_charge(&mut self, Charge { node, ground, at }: Charge, ended: Timestamp) {
        match ground {
            Ground::Blame(Errand::Booking) => _ = self.suspects.insert(node, Suspect::inherited(at)),
            Ground::Blame(Errand::Before(step)) => self.reads.resume(node, step, at),
            Ground::Suspicion => self.suspicions.resume(node, at, ended),
        }
    }
}
