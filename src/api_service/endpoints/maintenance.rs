//! Taking a node out of service for everybody. Optional: a node lists the feature `maintenance`.

use serde::Deserialize;
use serde_json::json;

use super::wire;
use crate::api_service::calls::fetch_json;
use crate::api_service::{ApiService, Call, lenient};
use crate::time::Moment;

const MAINTENANCE: &str = "/api/cluster/maintenance";
pub(crate) const MAX_REASON_CHARS: usize = 200;

/// How far a node is in leaving or returning.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Progress {
    Leaving,
    /// The node is safe to stop.
    Ready,
    Returning,
}

impl Progress {
    /// Returns the name in the contract, which is also the value for `data-maintenance`.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Leaving => "leaving",
            Self::Ready => "ready",
            Self::Returning => "returning",
        }
    }
}

/// What the cluster says about one node in maintenance.
#[derive(Clone, Debug, Default, Deserialize, PartialEq)]
#[serde(rename_all = "camelCase", default)]
pub struct Absence {
    pub node_id: String,
    state: String,
    #[serde(deserialize_with = "lenient::or_none")]
    pub since: Option<Moment>,
    /// The name of the administrator who began it.
    #[serde(deserialize_with = "lenient::or_none")]
    pub by: Option<String>,
    #[serde(deserialize_with = "lenient::or_none")]
    reason: Option<String>,
}

impl Absence {
    /// Returns what the administrator wrote for the others, within the contract's limit.
    pub(crate) fn reason(&self) -> Option<String> {
        let reason = self.reason.as_deref()?.trim();
        if reason.is_empty() { None } else { Some(reason.chars().take(MAX_REASON_CHARS).collect()) }
    }

    /// Returns the state of the maintenance. One that this version does not know counts as `Leaving`, which promises
    /// nothing.
    pub fn progress(&self) -> Progress {
        let known = [Progress::Ready, Progress::Returning].into_iter().find(|progress| progress.as_str() == self.state);
        known.unwrap_or(Progress::Leaving)
    }
}

/// The nodes that are in maintenance.
#[derive(Clone, Debug, Default, Deserialize, PartialEq)]
#[non_exhaustive]
pub struct Absences {
    pub nodes: Vec<Absence>,
}

fn maintenance_path(node_id: &str) -> String {
    format!("{MAINTENANCE}/{}", wire::path_part(node_id))
}

impl ApiService {
    /// Returns the nodes that are in maintenance.
    pub fn absences(self) -> Call<Absences> {
        // The node waits for the others, so its response time says nothing about it.
        fetch_json(self.client().get(MAINTENANCE).background())
    }

    /// Takes the node with this id out of service. The cluster refuses with 409 if that would cost the majority.
    pub fn begin_maintenance(self, node_id: &str) -> Call<Absences> {
        fetch_json(self.client().put(&maintenance_path(node_id)).idempotent())
    }

    pub(crate) fn begin_maintenance_because(self, node_id: &str, reason: &str) -> Call<Absences> {
        let request = self.client().put(&maintenance_path(node_id));
        fetch_json(request.json(&json!({ "reason": reason })).idempotent())
    }

    pub fn end_maintenance(self, node_id: &str) -> Call<Absences> {
        fetch_json(self.client().delete(&maintenance_path(node_id)).idempotent())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api_service::scripted::{Stage, healthy_with, json};

    #[test]
    fn a_reason_is_trimmed_and_cut_and_a_blank_one_is_none() {
        let reason = |text: &str| Absence { reason: Some(text.to_owned()), ..Absence::default() }.reason();

        assert_eq!([" New disk ", " "].map(reason), [Some("New disk".to_owned()), None]);
        assert_eq!(reason(&"é".repeat(201)), Some("é".repeat(200)));
    }

    #[test]
    fn the_reason_of_a_maintenance_is_sent_for_its_node() {
        let mut stage = Stage::of([healthy_with(json(200, r#"{"nodes":[]}"#))]);

        stage.run(stage.api.begin_maintenance_because("2", "New disk")).unwrap();
        assert_eq!(stage.requests()[0].body(), Some(&br#"{"reason":"New disk"}"#[..]));
        assert_eq!(stage.take_calls(), ["PUT /api/cluster/maintenance/2"]);
    }
}
