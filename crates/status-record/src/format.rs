//! `/status.json`. It is public, so it has no private address, person or note, and no number of successful bookings.

use std::collections::BTreeSet;
use std::ops::{Not, Range};

use monitor::ByRead;
use serde::{Deserialize, Serialize};

use crate::{Agreement, Impact, Incident, Kind, OPEN, Positions, Source, Timeline};

pub const PATH: &str = "/status.json";
/// It changes only if an earlier reader would misunderstand a page. New fields and kinds are ignored.
pub const FORMAT: u32 = 1;
/// The header with the gateway's time. In the body, that would change the `ETag` of every response.
pub const CLOCK_HEADER: &str = "x-clock-ms";
/// A page has no more [notable](Page::notable) entries than this.
pub const MOST_NOTABLE: usize = 8;

/// The present, and a part of the past.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Page {
    pub format: u32,
    /// Pages with different values do not belong together: the gateway was restarted, or has other nodes.
    pub edition: u64,
    /// Tells this gateway from the others, whatever address leads to it. Earlier versions do not say.
    #[serde(default)]
    pub process: Option<u32>,
    /// The key of the node at each position, as in `config.json`. Earlier versions have none.
    #[serde(default)]
    pub keys: Vec<String>,
    /// The id that the node at each position has last told this gateway. Earlier versions have none.
    #[serde(default)]
    pub ids: Vec<Option<String>>,
    pub storage: Storage,
    /// `yes`, `no` or `unknown`.
    pub bookings: String,
    /// Whether any node answers this gateway; `None` until its checks have shown that. Earlier versions do not say.
    #[serde(default)]
    pub reaches_node: Option<bool>,
    /// It has just turned a visitor away for lack of connections. Earlier versions do not say.
    #[serde(default)]
    pub is_full: bool,
    /// It keeps refusing pages because of their origin, and nobody books through it. Earlier versions do not say.
    #[serde(default)]
    pub refuses_pages: bool,
    /// Earlier versions do not say.
    #[serde(flatten)]
    pub unserved: monitor::UnservedVisitors,
    /// What travellers need. Earlier versions do not say.
    #[serde(default)]
    pub relied_on: monitor::ReliedOn,
    /// See [`monitor::Needs::stand_ins`]. Earlier versions do not say.
    #[serde(default)]
    pub stand_ins: BTreeSet<usize>,
    /// See [`monitor::Experience::suspected`]. Earlier versions do not say.
    #[serde(default)]
    pub suspected: BTreeSet<usize>,
    /// When a booking last succeeded through this gateway.
    pub last_booking: Option<u64>,
    /// When a booking last succeeded through any gateway that this one has heard since its start. Earlier versions do not say.
    #[serde(default)]
    pub last_booking_anywhere: Option<u64>,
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

/// An [`Incident`] as a gateway stores and publishes it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entry {
    pub kind: Kind,
    /// Positions in the list. Those that are no longer listed are left out.
    pub nodes: Vec<usize>,
    /// The names of those, as far as they had names.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub former: Vec<String>,
    pub began: u64,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ended: Option<u64>,
    /// The public origin of a lost gateway.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub gateway: Option<String>,
    /// Why a node was down, or which of its requests it failed, in the words of exports.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cause: Option<String>,
    /// The booking attempts that failed meanwhile. Pages repeat them, so they are not people.
    #[serde(default)]
    pub failed: u32,
    /// Whether any has succeeded meanwhile.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub booked: bool,
    /// Only in entries of some earlier versions: the same as an entry of [`Kind::Doubt`] for this time.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub doubted: bool,
    /// Of a stop, failing bookings or a lost gateway: when bookings have succeeded and failed. Earlier versions do not say.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub timeline: Option<Timeline>,
    /// Of a stop, failing bookings or a lost gateway: when travellers' reads were served and have failed. Earlier versions do not say.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reads: Option<ByRead<Timeline>>,
    /// Only in entries of some earlier versions: how long after the beginning the first booking has succeeded.
    #[serde(default, rename = "bookedAfterMs", skip_serializing_if = "Option::is_none")]
    pub booked_after_ms: Option<u64>,
    /// Of a node that was down or unreachable: another gateway has reached it all that time.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub refuted: bool,
    /// Of a node that fails calls, is cut off or is unreachable: only the gateway's own requests show it, or the word of another
    /// gateway, and no traveller's call there. Of a maintenance: it is in the gateway's own `config.json`. Earlier versions do not say.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub probed: bool,
    /// Of a cut: its link had not just passed a test, so it may have begun earlier. Earlier versions do not say.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub untested: bool,
    /// See [`Incident::failed_for_ms`]. Earlier versions do not say.
    #[serde(default, rename = "failedForMs", skip_serializing_if = "Option::is_none")]
    pub failed_for_ms: Option<u64>,
    /// Of a time of watching: how the gateway's clock compared with the others. Earlier versions do not say.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub clock: Option<Agreement>,
}

impl Entry {
    /// Returns the entry of an incident.
    pub fn of(incident: &Incident, positions: &Positions<'_>) -> Self {
        let is_of_gateway = incident.kind == Kind::Gateway;
        Self {
            kind: incident.kind,
            nodes: if is_of_gateway { Vec::new() } else { positions.of_subject(incident) },
            former: Vec::new(),
            began: incident.began,
            ended: incident.ended,
            gateway: incident.subject.first().filter(|_| is_of_gateway).cloned(),
            cause: incident.cause.clone(),
            failed: incident.failed_attempts,
            booked: incident.impact == Impact::Continued,
            doubted: false,
            timeline: incident.timeline.clone(),
            reads: incident.reads.clone(),
            booked_after_ms: incident.booked_after_ms,
            refuted: incident.is_refuted,
            probed: incident.is_probed,
            untested: incident.kind == Kind::LinkCut && incident.is_beginning_unseen,
            failed_for_ms: incident.failed_for_ms,
            clock: incident.clock,
        }
    }

    /// Returns the incident, which is about the machines with the keys `nodes`.
    pub(crate) fn incident(&self, nodes: Vec<String>) -> Incident {
        let subject = nodes.into_iter().chain(self.gateway.clone()).collect();
        Incident {
            ended: self.ended.map(|at| at.max(self.began)),
            cause: self.cause.clone(),
            source: Source::Gateways,
            clock: self.clock,
            is_refuted: self.refuted,
            is_probed: self.probed,
            is_beginning_unseen: self.untested,
            failed_for_ms: self.failed_for_ms,
            failed_attempts: self.failed,
            impact: Impact::of(self.booked),
            timeline: self.timeline.clone(),
            reads: self.reads.clone(),
            booked_after_ms: self.booked_after_ms,
            ..Incident::new(self.kind, subject, self.began)
        }
    }

    pub fn span(&self) -> Range<u64> {
        self.began..self.ended.unwrap_or(OPEN)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_entry_that_arrives_with_its_end_before_its_beginning_has_no_length() {
        let entry = Entry { began: 300, ended: Some(290), ..Entry::default() };
        assert_eq!(entry.incident(Vec::new()).span(), 300..300);
    }
}
