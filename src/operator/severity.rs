//! How grave the situation is.

use leptos::prelude::*;
use monitor::{Bookings, Contact, Fault, Sight, Status};

use crate::store::cluster::ClusterStore;

/// The worst comes first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Severity {
    Offline,
    Unreachable,
    Stopped,
    Misconfigured,
    Cut,
    Degraded,
    Recovering,
    Checking,
    Ok,
}

impl Severity {
    /// Returns the worst that can be said of a status.
    pub(crate) fn of(status: &Status) -> Self {
        let otherwise = Self::apart_from_unserved(status);
        if status.unserved.by_nodes { otherwise.min(Self::Degraded) } else { otherwise }
    }

    /// Like [`Self::of`], but without the travellers whom no node has served. A full gateway may have turned those away itself.
    pub(crate) fn apart_from_unserved(status: &Status) -> Self {
        if matches!(status.sight, Sight::Offline { .. }) {
            return Self::Offline;
        }
        if status.bookings == Bookings::No {
            return if status.answering() == 0 { Self::Unreachable } else { Self::Stopped };
        }

        let problems = status.problems.iter().map(|problem| match problem.fault {
            Fault::Offline { .. } => Self::Checking,
            Fault::OtherCluster | Fault::SameAs(_) => Self::Misconfigured,
            Fault::CutOff | Fault::LinkCut { .. } => Self::Cut,
            fault if fault.is_unreachable() => Self::Cut,
            _ => Self::Degraded,
        });
        let nodes = status.nodes.iter().map(|node| match node.contact {
            _ if node.maintenance.is_some() => Self::Ok,
            Contact::Lost | Contact::Doubtful | Contact::Irregular => Self::Degraded,
            _ if node.is_only_suspected() => Self::Degraded,
            Contact::Returning => Self::Recovering,
            Contact::Unchecked => Self::Checking,
            Contact::Steady if node.is_learner => Self::Recovering,
            Contact::Steady if status.are_bookings_in_doubt() && !status.unserved.is_any() => Self::Checking,
            Contact::Steady => Self::Ok,
        });
        let is_in_doubt =
            status.may_have_cut() || status.missing().iter().any(|node| status.nodes[*node].maintenance.is_none());
        let fragile = (status.stops_recur || !status.bottleneck().is_empty()).then_some(Self::Degraded);
        problems
            .chain(nodes)
            .chain(fragile)
            .chain(status.is_leader_out_of_reach.then_some(Self::Misconfigured))
            .chain(is_in_doubt.then_some(Self::Checking))
            .min()
            .unwrap_or(Self::Checking)
    }

    /// Returns why this browser can send no request, which is all that a traveller's page knows; `None` if it can.
    pub(crate) fn of_outage(cluster: ClusterStore) -> Option<Self> {
        let overview = cluster.overview().read();
        if overview.local_fault.is_some() {
            return Some(Self::Offline);
        }
        (overview.total > 0 && overview.usable == 0).then_some(Self::Unreachable)
    }

    /// Returns the values for `data-kind` and `data-tone`, which also tell a maintenance.
    pub(crate) fn hooks(self, has_maintenance: bool) -> (&'static str, &'static str) {
        let is_planned = self == Self::Ok && has_maintenance;
        if is_planned { ("maintenance", Self::Recovering.tone()) } else { (self.as_str(), self.tone()) }
    }

    /// Returns the value for `data-kind`.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Offline => "offline",
            Self::Unreachable => "unreachable",
            Self::Stopped => "stopped",
            Self::Misconfigured => "misconfigured",
            Self::Cut => "cut",
            Self::Degraded => "degraded",
            Self::Recovering => "recovering",
            Self::Checking => "checking",
            Self::Ok => "ok",
        }
    }

    /// Returns the severity for `data-tone`: whether travellers are affected, or only operators.
    pub const fn tone(self) -> &'static str {
        match self {
            Self::Offline | Self::Unreachable | Self::Stopped => "down",
            Self::Misconfigured | Self::Cut | Self::Degraded => "warn",
            Self::Recovering | Self::Checking => "wait",
            Self::Ok => "ok",
        }
    }

    /// Returns whether nobody can book a seat.
    pub const fn stops_bookings(self) -> bool {
        matches!(self, Self::Unreachable | Self::Stopped)
    }
}

#[cfg(test)]
mod tests {
    use monitor::{Key, Remedy};

    use super::*;
    use crate::api_service::failover::Maintenance;
    use crate::operator::examples::{changed, offline, well, with_dead, with_problems};

    #[test]
    fn the_worst_that_can_be_said_decides_the_severity_and_its_tone() {
        let with_contact = |contact| changed(well(3), |status| status.nodes[1].contact = contact);
        let planned = changed(with_contact(Contact::Lost), |status| {
            status.nodes[1].maintenance = Some(Maintenance::OutOfService)
        });
        let cut = (Key::CutOff(0), Fault::CutOff, Remedy::RepairLink);
        let lagging = (Key::Lagging(1), Fault::Lagging { entries: 40 }, Remedy::ReadLog);
        let twice = (Key::Misconfigured(2), Fault::SameAs(0), Remedy::CorrectList);
        let cases = [
            (offline(true), "offline", "down"),
            (with_dead(3, &[0, 1, 2]), "unreachable", "down"),
            (with_dead(3, &[1, 2]), "stopped", "down"),
            (with_problems(&[cut, lagging, twice]), "misconfigured", "warn"),
            (with_problems(&[cut, lagging]), "cut", "warn"),
            (with_problems(&[lagging]), "degraded", "warn"),
            (with_contact(Contact::Irregular), "degraded", "warn"),
            (changed(well(3), |status| status.stops_recur = true), "degraded", "warn"),
            (changed(well(3), |status| status.nodes[1].is_suspected = true), "degraded", "warn"),
            (with_contact(Contact::Returning), "recovering", "wait"),
            (with_contact(Contact::Unchecked), "checking", "wait"),
            (changed(well(3), |status| status.bookings = Bookings::Unknown), "checking", "wait"),
            (Status::default(), "checking", "wait"),
            (planned, "ok", "ok"),
            (well(3), "ok", "ok"),
        ];
        for (status, kind, tone) in cases {
            let severity = Severity::of(&status);
            assert_eq!((severity.as_str(), severity.tone()), (kind, tone));
            assert_eq!(severity.stops_bookings(), status.bookings == Bookings::No, "{kind}");
        }
    }
}
