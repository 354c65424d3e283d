//! What a gateway holds against nodes, in the form in which it hands that to its next run. Its checks cannot find it again, and its
//! incidents do not have all of it: they name one kind of request, and none while the node is absent or out of service.

use failover::Timestamp;

use super::{Errand, Ledger, Standing, Verdict};
use crate::suspect::Suspect;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Charge {
    pub node: usize,
    pub ground: Ground,
    /// When the node has last failed, or was cleared.
    pub at: Timestamp,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ground {
    Blame(Errand),
    /// See [`crate::Experience::suspected`].
    Suspicion,
    /// Another gateway has blamed it for bookings, and may be gone.
    Hearsay,
    /// Its blame for bookings has ended. A gateway that has missed that may bring it back.
    Cleared,
}

impl Ground {
    /// Returns the name in records.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Blame(errand) => errand.as_str(),
            Self::Suspicion => "suspicion",
            Self::Hearsay => "hearsay",
            Self::Cleared => "cleared",
        }
    }

    pub fn all() -> impl Iterator<Item = Self> {
        Errand::ALL.map(Self::Blame).into_iter().chain([Self::Suspicion, Self::Hearsay, Self::Cleared])
    }

    pub fn named(name: &str) -> Option<Self> {
        Self::all().find(|ground| ground.as_str() == name)
    }
}

impl Ledger {
    pub fn charges(&self) -> Vec<Charge> {
        let of_bookings = self.verdicts.iter().filter_map(|(&node, &Verdict { standing, at })| {
            let ground = match standing {
                Standing::Blamed if self.suspects.get(&node)?.is_hearsay() => Ground::Hearsay,
                Standing::Blamed => Ground::Blame(Errand::Booking),
                Standing::Cleared => Ground::Cleared,
                // The next run sees that by the node's uptime. Without one it was a guess, which others need not believe.
                Standing::Restarted => return None,
            };
            Some(Charge { node, ground, at })
        });

        let reads = self.reads.problems();
        let of_reads = reads.map(|(node, step, time)| Charge {
            node,
            ground: Ground::Blame(Errand::Before(step)),
            at: *time.end(),
        });
        let suspicions = self.suspicions.all().map(|(node, at)| Charge { node, ground: Ground::Suspicion, at });
        of_bookings.chain(of_reads).chain(suspicions).collect()
    }

    /// Continues a charge of an earlier run, which has `ended` at this time.
    pub fn resume_charge(&mut self, Charge { node, ground, at }: Charge, ended: Timestamp) {
        match ground {
            Ground::Blame(Errand::Booking) => _ = self.suspects.insert(node, Suspect::inherited(at)),
            Ground::Blame(Errand::Before(step)) => self.reads.resume(node, step, at),
            Ground::Suspicion => self.suspicions.resume(node, at, ended),
            Ground::Hearsay => self.adopt(node, Verdict { standing: Standing::Blamed, at }),
            Ground::Cleared => self.adopt(node, Verdict { standing: Standing::Cleared, at }),
        }
    }
}
