//! What a monitor is told of travellers: by the ledger of its gateway, or by the records that its page reads.

use std::collections::{BTreeMap, BTreeSet};

use failover::Timestamp;

use super::Needs;
use crate::{Failing, Failures};

/// What follows from the attempts.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Experience {
    pub failures: Option<Failures>,
    /// When a booking last succeeded.
    pub succeeded_at: Option<Timestamp>,
    /// When the latest of those was sent, which only a gateway can say. It may have been made long before its answer came.
    pub sent_at: Option<Timestamp>,
    /// When one last succeeded through the observer itself, which only a gateway can say.
    pub succeeded_here_at: Option<Timestamp>,
    /// So many attempts have failed since the last success that it proves nothing about the present.
    pub is_success_outdated: bool,
    /// When an attempt last failed while nobody could book, unless one has succeeded since.
    pub lost_at: Option<Timestamp>,
    /// No node has served the last travellers, but that is not enough for `failures`.
    pub has_unserved: bool,
    /// A gateway is full or refuses pages, and nobody is served. It does not know whether those visitors are travellers.
    pub has_turned_away: bool,
    /// The nodes that fail travellers' reads or sign-ins, or bookings which others serve. A page also hears of those that fail a gateway's own
    /// requests.
    pub failing_nodes: BTreeMap<usize, Failing>,
    /// Those of them whose bookings have failed through the observer itself. The others are blamed on the word of another gateway.
    pub blamed_here: BTreeSet<usize>,
    /// The nodes that serve at present, but have failed again and again since then.
    pub unstable_nodes: BTreeMap<usize, Timestamp>,
    /// The nodes that were failing or unstable when a page could last load the record that said so. It cannot tell whether they still are.
    pub once_blamed: BTreeSet<usize>,
    pub needs: Needs,
    /// Some gateway is not heard at present, so bookings may succeed unseen. Only a gateway can say.
    pub misses_gateway: bool,
}

impl Experience {
    /// Returns when a booking last succeeded, if that says something about the present.
    pub(crate) fn telling_success(&self) -> Option<Timestamp> {
        self.succeeded_at.filter(|_| !self.is_success_outdated)
    }
}
