//! What travellers have met with at each node, as [`Charge`]s.

use failover::Timestamp;

use super::{Errand, Ledger, Standing, Verdict};
use crate::suspect::Suspect;
use crate::{Charge, Ground};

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
        let recurring = self.suspects.iter().filter_map(|(&node, suspect)| {
            Some(Charge { node, ground: Ground::RecurringBlame, at: suspect.last_recurrence()? })
        });
        of_bookings.chain(recurring).chain(of_reads).chain(suspicions).collect()
    }

    /// Continues a charge of an earlier run, which has `ended` at this time.
    pub fn resume_charge(&mut self, Charge { node, ground, at }: Charge, ended: Timestamp) {
        match ground {
            Ground::Blame(Errand::Booking) => _ = self.suspects.insert(node, Suspect::inherited(at)),
            Ground::Blame(Errand::Before(step)) => self.reads.resume(node, step, at),
            Ground::RecurringBlame => {
                self.suspects.entry(node).or_insert_with(|| Suspect::recovered(at)).resume_recurrence(at);
            }
            Ground::Suspicion => self.suspicions.resume(node, at, ended),
            Ground::Hearsay => self.adopt(node, Verdict { standing: Standing::Blamed, at }),
            Ground::Cleared => self.adopt(node, Verdict { standing: Standing::Cleared, at }),
            Ground::Relapse(_) | Ground::CutFrom(_) | Ground::Ongoing => {}
        }
    }
}
