//! The format of an incident in IndexedDB and in exports. It has few kinds, so the others have their name as the cause.

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use status_record::{End, Incident, Kind, Outage, Period, Requests};

use super::is_episode;

/// The kinds that are stored as a cause, with their names in `data-kind` and in exports.
const CAUSES: [(Kind, &str); 12] = [
    (Kind::UnlistedDown, "unlisted-down"),
    (Kind::FailingBookings, "failing-bookings"),
    (Kind::CutOff, "cut-off"),
    (Kind::Maintenance, "maintenance"),
    (Kind::Gateway, "gateway"),
    (Kind::Unreachable, "unreachable"),
    (Kind::FailingCalls, "failing-calls"),
    (Kind::Lagging, "lagging"),
    (Kind::Unstable, "unstable"),
    (Kind::LinkCut, "link-cut"),
    (Kind::Misconfigured, "misconfigured"),
    (Kind::Unwatched, "unwatched"),
];

/// The kind of an incident at its worst.
#[derive(Clone, Copy, Debug, Deserialize, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum StoredKind {
    /// A node works, but is much slower than the others. Such an incident stands beside those of failures.
    Slow,
    /// A node failed.
    NodeFailed,
    /// Every node failed.
    Outage,
    /// Neither a node nor the page's own origin could be reached: the site's server or the user's network failed. Such an
    /// incident stands beside those of the nodes.
    Network,
    /// Nobody could book a seat. Such an incident stands beside those of the nodes.
    Stopped,
}

impl StoredKind {
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Slow => "slow",
            Self::NodeFailed => "node-failed",
            Self::Outage => "outage",
            Self::Network => "network",
            Self::Stopped => "stopped",
        }
    }
}

/// How an incident ended.
#[derive(Clone, Copy, Debug, Deserialize, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum StoredEnd {
    /// Every affected node answered its health checks again.
    Recovered,
    /// An operator reset the failures, and the nodes answered afterwards.
    Reset,
    /// The last affected node was removed from the list.
    Removed,
    /// The incident was open when the page was closed, and its nodes were healthy when a page was opened again.
    FoundWell,
}

impl StoredEnd {
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Recovered => "recovered",
            Self::Reset => "reset",
            Self::Removed => "removed",
            Self::FoundWell => "found-well",
        }
    }
}

/// The period in which one node was affected. Times are in milliseconds since 1970.
#[derive(Clone, Debug, Deserialize, PartialEq, Eq, Serialize)]
pub struct StoredPeriod {
    pub node: String,
    pub from_ms: u64,
    /// `None` while the node is affected.
    pub to_ms: Option<u64>,
}

/// One incident. Times are in milliseconds since 1970.
#[derive(Clone, Debug, Deserialize, PartialEq, Eq, Serialize)]
pub struct StoredIncident {
    /// When the incident began. This identifies it.
    pub began_ms: u64,
    /// `None` while the incident is open.
    pub ended_ms: Option<u64>,
    pub kind: StoredKind,
    /// The base URLs of the affected nodes, in the order in which they were affected.
    pub nodes: Vec<String>,
    /// The export identifier of the first known reason.
    pub cause: Option<String>,
    /// The number of requests that moved from one of its nodes to another.
    pub moved: u32,
    /// The number of calls that ended without an answer while the incident was open.
    pub failed: u32,
    /// The longest time that one of these requests or calls had waited.
    pub longest_ms: Option<u64>,
    pub end: Option<StoredEnd>,
    pub periods: Vec<StoredPeriod>,
    /// How long no node at all was usable; `None` if there was no complete outage, or while the first one lasts.
    #[serde(default)]
    pub outage_ms: Option<u64>,
    /// Whether no node at all is usable now.
    #[serde(default)]
    pub is_outage: bool,
    /// The operator's note.
    #[serde(default)]
    pub note: String,
}

impl StoredIncident {
    pub(crate) fn of(incident: &Incident) -> Self {
        let period = |Period { node, began, ended }| StoredPeriod { node, from_ms: began, to_ms: ended };
        Self {
            began_ms: incident.began,
            ended_ms: incident.ended,
            kind: stored_kind(incident),
            nodes: incident.subject.clone(),
            cause: as_cause(incident.kind).map(str::to_owned).or_else(|| incident.cause.clone()),
            moved: incident.requests.moved,
            failed: incident.requests.failed,
            longest_ms: incident.requests.longest_ms,
            end: incident.end.map(StoredEnd::of),
            periods: incident.node_periods().into_iter().map(period).collect(),
            outage_ms: incident.outage.and_then(|outage| outage.lasted_ms),
            is_outage: incident.outage.is_some_and(|outage| outage.is_ongoing),
            note: incident.note.clone(),
        }
    }

    pub(crate) fn into_incident(self) -> Incident {
        let by_cause = CAUSES.iter().find(|(_, name)| self.cause.as_deref() == Some(name)).map(|(kind, _)| *kind);
        let kind = by_cause.unwrap_or(match self.kind {
            StoredKind::Network => Kind::Network,
            StoredKind::Stopped => Kind::Stopped,
            StoredKind::Slow => Kind::Slow,
            StoredKind::NodeFailed | StoredKind::Outage => Kind::Down,
        });
        let period = |StoredPeriod { node, from_ms, to_ms }| Period { node, began: from_ms, ended: to_ms };
        let outage = Outage { lasted_ms: self.outage_ms, is_ongoing: self.is_outage };

        Incident {
            ended: self.ended_ms,
            end: self.end.map(StoredEnd::into_end),
            periods: self.periods.into_iter().map(period).collect(),
            cause: self.cause.filter(|_| by_cause.is_none()),
            requests: Requests { moved: self.moved, failed: self.failed, longest_ms: self.longest_ms },
            outage: (self.kind == StoredKind::Outage).then_some(outage),
            note: self.note,
            stored_as: Some(self.began_ms),
            ..Incident::new(kind, self.nodes, self.began_ms)
        }
    }
}

/// An entry of the database. It has the fields that the public [`StoredIncident`] cannot gain, which earlier builds ignore.
#[derive(Deserialize, Serialize)]
pub(super) struct Row {
    #[serde(flatten)]
    pub incident: StoredIncident,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    is_found_begun: bool,
    /// The cause of a node that has failed only some requests. The other field for that has the kind.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    failing: Option<String>,
}

impl Row {
    pub fn of(incident: &Incident) -> Self {
        let failing = incident.cause.clone().filter(|_| incident.kind == Kind::FailingCalls);
        Self { incident: StoredIncident::of(incident), is_found_begun: incident.is_beginning_unseen, failing }
    }

    pub fn with_note(mut self, note: String) -> Self {
        self.incident.note = note;
        self
    }

    pub fn into_incident(self) -> Incident {
        let incident = self.incident.into_incident();
        Incident { is_beginning_unseen: self.is_found_begun, cause: self.failing.or(incident.cause), ..incident }
    }
}

impl StoredEnd {
    const fn of(end: End) -> Self {
        match end {
            End::Recovered => Self::Recovered,
            End::Reset => Self::Reset,
            End::Removed => Self::Removed,
            End::Unseen => Self::FoundWell,
        }
    }

    pub(crate) const fn into_end(self) -> End {
        match self {
            Self::Recovered => End::Recovered,
            Self::Reset => End::Reset,
            Self::Removed => End::Removed,
            Self::FoundWell => End::Unseen,
        }
    }
}

/// Returns the value for `data-kind`, which is also the kind in exports.
pub(crate) fn kind_name(incident: &Incident) -> &'static str {
    as_cause(incident.kind).unwrap_or(stored_kind(incident).as_str())
}

/// Returns the value for `data-end`, which is also the one in exports.
pub(crate) fn end_name(incident: &Incident) -> &'static str {
    incident.end.map_or("", |end| StoredEnd::of(end).as_str())
}

/// What the list says to qualify the figures of an incident, as a field of the exports.
pub(crate) struct Caveat {
    pub name: &'static str,
    pub applies_to: fn(&Incident) -> bool,
}

pub(crate) const CAVEATS: [Caveat; 4] = [
    Caveat { name: "may_have_begun_earlier", applies_to: |incident| incident.is_beginning_unseen },
    Caveat { name: "may_have_ended_later", applies_to: |incident| incident.may_go_on },
    Caveat {
        name: "more_attempts_may_have_failed",
        applies_to: |incident| incident.may_lack_attempts && incident.lost_attempts().is_some(),
    },
    Caveat { name: "time_uncertain", applies_to: |incident| incident.is_time_uncertain },
];

/// Returns the export as JSON.
pub(crate) fn to_json(all: &[Incident]) -> String {
    serde_json::to_string_pretty(&all.iter().map(exported).collect::<Value>()).unwrap_or_default()
}

fn exported(incident: &Incident) -> Value {
    let mut fields = json!(StoredIncident::of(incident));
    fields["kind"] = kind_name(incident).into();
    if is_episode(incident.kind) {
        fields["by"] = incident.by.clone().into();
    }
    if let Some(reason) = &incident.reason {
        fields["reason"] = reason.as_str().into();
    }
    for caveat in CAVEATS.iter().filter(|caveat| (caveat.applies_to)(incident)) {
        fields[caveat.name] = true.into();
    }
    if let Some(attempts) = incident.lost_attempts() {
        fields["booking_attempts_failed"] = attempts.into();
    }
    fields
}

fn as_cause(kind: Kind) -> Option<&'static str> {
    CAUSES.iter().find(|(known, _)| *known == kind).map(|(_, name)| *name)
}

const fn stored_kind(incident: &Incident) -> StoredKind {
    match incident.kind {
        _ if incident.outage.is_some() => StoredKind::Outage,
        Kind::Network | Kind::Unwatched => StoredKind::Network,
        Kind::Stopped => StoredKind::Stopped,
        Kind::Slow => StoredKind::Slow,
        _ => StoredKind::NodeFailed,
    }
}

#[cfg(test)]
mod tests {
    use status_record::Source;

    use super::*;

    fn stored(kind: Kind) -> Incident {
        Incident {
            ended: Some(900),
            periods: vec![Period { node: "a".into(), began: 200, ended: Some(800) }],
            requests: Requests { moved: 2, failed: 3, longest_ms: Some(40) },
            note: "disk".into(),
            stored_as: Some(100),
            ..Incident::new(kind, vec!["a".into()], 100)
        }
    }

    fn read_back(incident: &Incident) -> Incident {
        serde_json::from_value::<Row>(json!(Row::of(incident))).unwrap().into_incident()
    }

    #[test]
    fn every_kind_is_read_back_and_exported_under_the_name_that_gateways_use() {
        for kind in CAUSES.map(|(kind, _)| kind).into_iter().chain([Kind::Slow, Kind::Stopped, Kind::Network]) {
            assert_eq!(read_back(&stored(kind)), stored(kind));
            assert_eq!(exported(&stored(kind))["kind"], json!(kind));
        }
    }

    #[test]
    fn a_failure_is_read_back_with_its_cause_its_outage_and_how_it_ended() {
        let ends = [
            (End::Recovered, "recovered"),
            (End::Reset, "reset"),
            (End::Removed, "removed"),
            (End::Unseen, "found-well"),
        ];
        for (end, name) in ends {
            let down = Incident { end: Some(end), cause: Some("timed-out".into()), ..stored(Kind::Down) };
            let outage = Incident { outage: Some(Outage { lasted_ms: Some(300), is_ongoing: true }), ..down.clone() };
            assert_eq!([kind_name(&down), kind_name(&outage), end_name(&down)], ["node-failed", "outage", name]);
            assert_eq!([read_back(&down), read_back(&outage)], [down, outage]);
        }
    }

    /// Regression test: "at least 7" in the list was 7 in the file.
    #[test]
    fn an_export_qualifies_a_figure_as_the_list_does() {
        let stop = Incident { source: status_record::Source::Gateways, failed_attempts: 7, ..stored(Kind::Stopped) };
        let marks = |incident: Incident| {
            let fields = exported(&incident);
            Vec::from_iter(CAVEATS.iter().map(|caveat| caveat.name).filter(|name| fields[name] == true))
        };

        assert_eq!(marks(Incident { may_go_on: true, ..stop.clone() }), ["may_have_ended_later"]);
        assert_eq!(marks(Incident { may_lack_attempts: true, ..stop.clone() }), ["more_attempts_may_have_failed"]);
        assert_eq!(marks(Incident { is_time_uncertain: true, ..stop.clone() }), ["time_uncertain"]);
        assert!(marks(stop).is_empty());
    }

    #[test]
    fn a_beginning_that_nobody_saw_is_read_back_and_exported_and_earlier_builds_ignore_that() {
        let found = Incident { is_beginning_unseen: true, ..stored(Kind::Down) };
        assert_eq!(read_back(&found), found);
        assert_eq!(exported(&found)["may_have_begun_earlier"], true);

        let earlier: StoredIncident = serde_json::from_value(json!(Row::of(&found))).unwrap();
        assert_eq!(json!(earlier), json!(Row::of(&stored(Kind::Down))));
    }

    #[test]
    fn an_export_says_who_began_a_maintenance_and_why_and_what_a_stop_has_cost() {
        let planned = Incident { by: Some("Alice".into()), reason: Some("fan".into()), ..stored(Kind::Maintenance) };
        let stop = Incident { source: Source::Gateways, failed_attempts: 7, ..stored(Kind::Stopped) };
        let all: Value = serde_json::from_str(&to_json(&[planned, stop])).unwrap();
        assert_eq!(
            json!([all[0]["by"], all[0]["reason"], all[1]["booking_attempts_failed"]]),
            json!(["Alice", "fan", 7])
        );
    }

    #[test]
    fn a_row_keeps_which_requests_a_node_has_failed_and_one_of_an_earlier_build_has_no_cause() {
        let cause = Some("only-from-here".to_owned());
        let incident = Incident { cause: cause.clone(), ..Incident::new(Kind::FailingCalls, vec!["a".into()], 1) };
        let read = |stored: Value| Row::deserialize(stored).unwrap().into_incident().cause;

        assert_eq!([json!(Row::of(&incident)), json!(StoredIncident::of(&incident))].map(read), [cause, None]);
    }
}
