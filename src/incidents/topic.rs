//! What incidents are about. The stored format has few kinds, so the others are stored with their name as the cause.

use monitor::{Fault, Key};
use status_record::Kind;

use super::log::{Incident, IncidentKind};

/// What an incident is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Topic {
    Network,
    Stopped,
    FailingBookings,
    Down,
    UnlistedDown,
    Slow,
    CutOff,
    Unreachable,
    FailingCalls,
    Lagging,
    Unstable,
    LinkCut,
    Misconfigured,
    Maintenance,
    Gateway,
    /// No gateway ran or, without one, no page was watching an open incident.
    Unwatched,
}

/// The topics that are stored as a cause, with their names in `data-kind` and in exports.
const CAUSES: [(Topic, &str); 12] = [
    (Topic::UnlistedDown, "unlisted-down"),
    (Topic::FailingBookings, "failing-bookings"),
    (Topic::CutOff, "cut-off"),
    (Topic::Maintenance, "maintenance"),
    (Topic::Gateway, "gateway"),
    (Topic::Unreachable, "unreachable"),
    (Topic::FailingCalls, "failing-calls"),
    (Topic::Lagging, "lagging"),
    (Topic::Unstable, "unstable"),
    (Topic::LinkCut, "link-cut"),
    (Topic::Misconfigured, "misconfigured"),
    (Topic::Unwatched, "unwatched"),
];

impl Topic {
    pub fn of(fault: Fault) -> Self {
        match fault {
            Fault::Offline { .. } => Self::Network,
            Fault::Stopped => Self::Stopped,
            Fault::FailingBookings { .. } => Self::FailingBookings,
            Fault::Down(_) => Self::Down,
            Fault::UnlistedDown { .. } => Self::UnlistedDown,
            Fault::Unreachable { .. } => Self::Unreachable,
            Fault::CutOff => Self::CutOff,
            Fault::FailingCalls => Self::FailingCalls,
            Fault::Lagging { .. } => Self::Lagging,
            Fault::Unstable { .. } => Self::Unstable,
            Fault::Slow(_) => Self::Slow,
            Fault::LinkCut { .. } => Self::LinkCut,
            Fault::OtherCluster | Fault::SameAs(_) => Self::Misconfigured,
        }
    }

    pub fn of_kind(kind: Kind) -> Option<Self> {
        Some(match kind {
            Kind::Stopped => Self::Stopped,
            Kind::FailingBookings => Self::FailingBookings,
            Kind::Down => Self::Down,
            Kind::UnlistedDown => Self::UnlistedDown,
            Kind::Unreachable => Self::Unreachable,
            Kind::CutOff => Self::CutOff,
            Kind::FailingCalls => Self::FailingCalls,
            Kind::Lagging => Self::Lagging,
            Kind::Unstable => Self::Unstable,
            Kind::Slow => Self::Slow,
            Kind::LinkCut => Self::LinkCut,
            Kind::Misconfigured => Self::Misconfigured,
            Kind::Maintenance => Self::Maintenance,
            Kind::Gateway => Self::Gateway,
            Kind::Watched | Kind::Leader | Kind::Unknown => return None,
        })
    }

    /// Returns whether a browser stores it among the episodes, which have no note.
    pub fn is_episode(self) -> bool {
        matches!(self, Self::CutOff | Self::Maintenance | Self::Gateway)
    }

    pub fn is_of_bookings(self) -> bool {
        matches!(self, Self::Stopped | Self::FailingBookings)
    }

    pub fn as_cause(self) -> Option<&'static str> {
        CAUSES.iter().find(|(topic, _)| *topic == self).map(|(_, name)| *name)
    }

    /// Returns the problem of this topic about `nodes`.
    pub fn key(self, nodes: &[usize]) -> Option<Key> {
        Some(match (self, nodes) {
            (Self::Network, _) => Key::Offline,
            (Self::Stopped, _) => Key::Stopped,
            (Self::UnlistedDown, _) => Key::UnlistedDown,
            (Self::FailingBookings, _) => Key::FailingBookings,
            (Self::Down | Self::Unreachable, &[node]) => Key::Absent(node),
            (Self::Slow, &[node]) => Key::Slow(node),
            (Self::FailingCalls, &[node]) => Key::FailingCalls(node),
            (Self::Lagging, &[node]) => Key::Lagging(node),
            (Self::Unstable, &[node]) => Key::Unstable(node),
            (Self::Misconfigured, &[node]) => Key::Misconfigured(node),
            (Self::LinkCut, &[one, other]) => Key::Link(one.min(other), one.max(other)),
            _ => return None,
        })
    }

    /// Creates an incident with a beginning that none of `all` has, because that identifies it.
    pub fn begin(self, all: &[Incident], at_ms: u64) -> Incident {
        let kind = match self {
            Self::Network | Self::Unwatched => IncidentKind::Network,
            Self::Stopped => IncidentKind::Stopped,
            Self::Slow => IncidentKind::Slow,
            _ => IncidentKind::NodeFailed,
        };
        let began_ms = (at_ms..u64::MAX).find(|ms| all.iter().all(|one| one.began_ms != *ms)).unwrap_or(at_ms);
        Incident { cause: self.as_cause().map(str::to_owned), ..Incident::new(kind, began_ms) }
    }
}

impl Incident {
    pub(crate) fn topic(&self) -> Topic {
        let by_cause = CAUSES.iter().find(|(_, name)| self.cause.as_deref() == Some(name));
        match (by_cause, self.kind) {
            (Some((topic, _)), _) => *topic,
            (None, IncidentKind::Network) => Topic::Network,
            (None, IncidentKind::Stopped) => Topic::Stopped,
            (None, IncidentKind::Slow) => Topic::Slow,
            (None, IncidentKind::NodeFailed | IncidentKind::Outage) => Topic::Down,
        }
    }

    /// Returns the value for `data-kind`, which is also the kind in exports.
    pub(crate) fn kind_name(&self) -> &'static str {
        self.topic().as_cause().unwrap_or(self.kind.as_str())
    }
}
