//! A node's answer to a health check.

use axum::http::{Response, StatusCode};
use failover::{FailureReason, HealthReport, Role};
use monitor::text;
use serde_json::Value;

use super::HEALTH_PATH;
use crate::check::Fault;
use crate::{headers, maintenance};

/// What a node says about itself. A backend may leave out any of it.
#[derive(Clone, Default)]
pub struct Report {
    pub raft: HealthReport,
    /// Whether it offers its view of the others.
    pub has_view: bool,
    pub id: Option<String>,
    pub cluster_id: Option<String>,
    /// The ids of the nodes in maintenance.
    pub maintenance: Vec<String>,
    /// Whether the response says that this node is in maintenance.
    pub is_marked: bool,
}

impl Report {
    pub(super) fn read(response: Response<Value>) -> Result<Self, Fault> {
        let (head, body) = response.into_parts();
        // A node that limits its callers is working.
        if !head.status.is_success() && head.status != StatusCode::TOO_MANY_REQUESTS {
            return Err(Fault::of_status(HEALTH_PATH, head.status));
        }
        if head.status.is_success() && headers::is_web_page(headers::media_type(&head.headers)) {
            return Err(Fault::new(FailureReason::Malformed, format!("{HEALTH_PATH} answers with a web page")));
        }

        let role = body["role"].as_str().unwrap_or_default();
        let raft = HealthReport {
            role: Role::ALL.into_iter().find(|known| known.as_str().eq_ignore_ascii_case(role)),
            term: body["term"].as_u64(),
            quorum: body["quorum"].as_bool(),
            commit_index: body["commitIndex"].as_u64(),
            last_applied: body["lastApplied"].as_u64(),
            ..HealthReport::default()
        };
        Ok(Self {
            raft,
            has_view: body["features"].as_array().into_iter().flatten().any(|feature| feature == "cluster-view"),
            id: text(&body["nodeId"]),
            cluster_id: text(&body["clusterId"]),
            maintenance: body["maintenance"].as_array().into_iter().flatten().filter_map(text).collect(),
            is_marked: maintenance::is_marked(&head.headers),
        })
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn each_field_of_a_health_check_is_read() {
        let body = json!({ "role": "Follower", "term": 3, "quorum": false, "commitIndex": 9, "lastApplied": 7, "nodeId": 2, "clusterId": "c", "maintenance": ["a", 4, null], "features": ["other", "cluster-view"] });
        let report = Report::read(Response::new(body)).unwrap();

        let HealthReport { role, term, quorum, commit_index, last_applied, .. } = report.raft;
        assert_eq!((role, term, quorum), (Some(Role::Follower), Some(3), Some(false)));
        assert_eq!((commit_index, last_applied), (Some(9), Some(7)));
        assert_eq!((report.id.as_deref(), report.cluster_id.as_deref()), (Some("2"), Some("c")));
        assert_eq!(report.maintenance, ["a", "4"]);
        assert!(report.has_view && !report.is_marked);
        assert!(!Report::read(Response::new(json!({ "features": ["other"] }))).unwrap().has_view);
    }

    #[test]
    fn a_node_that_limits_its_callers_passes_its_check_even_with_a_web_page() {
        let failure = |status: u16| {
            let page = Response::builder().status(status).header("content-type", "text/html").body(Value::Null);
            Report::read(page.unwrap()).err().map(|fault| fault.reason)
        };

        assert_eq!(
            [429, 200, 401].map(failure),
            [None, Some(FailureReason::Malformed), Some(FailureReason::Status(401))]
        );
    }
}
