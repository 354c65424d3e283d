//! What a monitor is told of travellers: by the ledger of its gateway, or by the records that its page reads.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use failover::Timestamp;
use serde::{Deserialize, Serialize};

use super::Needs;
use crate::{Failing, Failures};

/// Why the last travellers may have had nothing, although that is not enough for [`Experience::failures`]. The names of the fields
/// are those of `/status.json`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct UnservedVisitors {
    /// No node has served them.
    #[serde(rename = "hasUnserved")]
    pub by_nodes: bool,
    /// A gateway is full or refuses pages, and nobody is served. It does not know whether those visitors are travellers.
    #[serde(rename = "hasTurnedAway")]
    pub by_gateway: bool,
}

impl UnservedVisitors {
    pub const fn is_any(self) -> bool {
        self.by_nodes || self.by_gateway
    }

    /// Returns the reasons of both.
    #[must_use]
    pub const fn or(self, other: Self) -> Self {
        Self { by_nodes: self.by_nodes || other.by_nodes, by_gateway: self.by_gateway || other.by_gateway }
    }
}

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
    pub unserved: UnservedVisitors,
    /// Bookings keep stopping or failing. Only the records can say.
    pub stops_recur: bool,
    /// The nodes that fail travellers' reads or sign-ins, or bookings which others serve. A page also hears of those that fail a gateway's own
    /// requests.
    pub failing_nodes: BTreeMap<usize, Failing>,
    /// Those of them whose bookings have failed through the observer itself. The others are blamed on the word of another gateway.
    pub blamed_here: BTreeSet<usize>,
    /// For each of them, the time from the first to the last request that it has failed. Only a gateway can say.
    pub failing_times: BTreeMap<usize, RangeInclusive<Timestamp>>,
    /// The nodes that serve at present, but have failed again and again since then.
    pub unstable_nodes: BTreeMap<usize, Timestamp>,
    /// The nodes that were failing or unstable when a page could last load the record that said so. It cannot tell whether they still are.
    pub once_blamed: BTreeSet<usize>,
    /// The nodes that have kept failing bookings while gateways did not hear each other, and so may never be blamed.
    pub suspected: BTreeSet<usize>,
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
