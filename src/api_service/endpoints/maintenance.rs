//! Taking a node out of service for everybody. Optional: a node lists the feature `maintenance`.

use serde::Deserialize;
use serde_json::json;

use super::super::calls::load;
use super::super::{ApiService, Call, lenient};
use super::wire;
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
        (!reason.is_empty()).then(|| reason.chars().take(MAX_REASON_CHARS).collect())
    }

    /// A state that this version does not know promises nothing.
    pub fn progress(&self) -> Progress {
        let known = [Progress::Ready, Progress::Returning].into_iter().find(|one| one.as_str() == self.state);
        known.unwrap_or(Progress::Leaving)
    }
}

#[derive(Clone, Debug, Default, Deserialize, PartialEq)]
#[non_exhaustive]
pub struct Absences {
    pub nodes: Vec<Absence>,
}

impl ApiService {
    pub fn absences(self) -> Call<Absences> {
        // The node waits for the others, so its response time says nothing about it.
        load(self.client().get(MAINTENANCE).background())
    }

    /// Takes the node with this id out of service. The cluster refuses with 409 if that would cost the majority.
    pub fn begin_maintenance(self, node_id: &str) -> Call<Absences> {
        load(self.client().put(&format!("{MAINTENANCE}/{}", wire::path_part(node_id))).idempotent())
    }

    pub(crate) fn begin_maintenance_because(self, node_id: &str, reason: &str) -> Call<Absences> {
        let request = self.client().put(&format!("{MAINTENANCE}/{}", wire::path_part(node_id)));
        load(request.json(&json!({ "reason": reason })).idempotent())
    }

    pub fn end_maintenance(self, node_id: &str) -> Call<Absences> {
        load(self.client().delete(&format!("{MAINTENANCE}/{}", wire::path_part(node_id))).idempotent())
    }
}
