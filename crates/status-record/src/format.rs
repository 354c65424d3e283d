//! `/status.json`. It is public, so it has no private address, person or note, and no number of successful bookings.

use std::ops::{Not, Range};

use serde::{Deserialize, Serialize};

use crate::OPEN;

pub const PATH: &str = "/status.json";
/// It changes only if an earlier reader would misunderstand a page. New fields and kinds are ignored.
pub const FORMAT: u32 = 1;
/// The header with the gateway's time. In the body, that would change the `ETag` of every response.
pub const CLOCK_HEADER: &str = "x-clock-ms";

/// The present, and a part of the past.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Page {
    pub format: u32,
    /// Pages with different values do not belong together: the gateway was restarted, or has other nodes.
    pub edition: u64,
    /// The key of the node at each position, as in `config.json`. Earlier versions have none.
    #[serde(default)]
    pub keys: Vec<String>,
    pub storage: Storage,
    /// `yes`, `no` or `unknown`.
    pub bookings: String,
    pub last_booking: Option<u64>,
    pub open: Vec<Entry>,
    /// In the order in which they have ended. They never change.
    pub ended: Vec<Entry>,
    /// The number of the first of these. `?before=` with it gives the preceding page.
    pub first: u64,
    pub has_earlier: bool,
    /// The latest stops of bookings among the earlier entries, with the runs that saw them, so that lesser ones do not bury them.
    pub notable: Vec<Entry>,
}

/// Where a record is kept. In all cases but `Disk`, what is added ends with the process.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Storage {
    #[default]
    Memory,
    Disk,
    Full,
    Damaged,
    LaterVersion,
    #[serde(other)]
    Unwritable,
}

/// A time in which something was so.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entry {
    pub kind: Kind,
    /// Positions in the list. Those that are no longer listed are left out.
    pub nodes: Vec<usize>,
    pub began: u64,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ended: Option<u64>,
    /// The public origin of a lost gateway.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub gateway: Option<String>,
    /// Why a node was down, in the words of exports.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cause: Option<String>,
    /// The booking attempts that failed meanwhile. Pages repeat them, so they are not people.
    #[serde(default)]
    pub failed: u32,
    /// Whether any has succeeded meanwhile.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub booked: bool,
}

impl Entry {
    pub fn span(&self) -> Range<u64> {
        self.began..self.ended.unwrap_or(OPEN)
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Kind {
    /// The gateway ran, and checked these nodes.
    Watched,
    Leader,
    Stopped,
    FailingBookings,
    Down,
    /// Members of the cluster that the gateway does not list were down.
    UnlistedDown,
    Unreachable,
    CutOff,
    FailingCalls,
    Lagging,
    Unstable,
    Slow,
    LinkCut,
    Misconfigured,
    Maintenance,
    Gateway,
    #[default]
    #[serde(other)]
    Unknown,
}

impl Kind {
    pub fn is_of_bookings(self) -> bool {
        matches!(self, Self::Stopped | Self::FailingBookings)
    }
}
