//! Extracts from an answer what routing depends on: its author, the error codes of the contract, and health bodies. What
//! follows from them is decided in `failover::outcome`.

use std::sync::Arc;

use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

use super::error::ApiError;
use super::refusal::ErrorBody;
use super::{Body, body, decode, is_no_page, lenient, log_index};
use crate::address;
use crate::http::Response;
use crate::protocol::by_status;
use failover::outcome::LEGACY_NOT_LEADER_MESSAGE;
use failover::{Answer, Author, Features, HealthReport, Role};

/// A health report that a cache has kept for longer says nothing about its node, which would seem to lag.
const MAX_AGE_SECONDS: u64 = 2;

/// The body of a health response.
#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
struct HealthBody {
    #[serde(deserialize_with = "lenient::or_none")]
    role: Option<String>,
    #[serde(deserialize_with = "lenient::or_none")]
    term: Option<u64>,
    #[serde(deserialize_with = "lenient::or_none")]
    leader_id: Option<String>,
    #[serde(deserialize_with = "lenient::or_none")]
    node_id: Option<String>,
    #[serde(deserialize_with = "lenient::or_none")]
    commit_index: Option<u64>,
    #[serde(deserialize_with = "lenient::or_none")]
    last_applied: Option<u64>,
    #[serde(deserialize_with = "lenient::or_none")]
    quorum: Option<bool>,
    #[serde(deserialize_with = "lenient::or_none")]
    features: Option<Vec<Value>>,
    #[serde(deserialize_with = "lenient::or_none")]
    cluster_id: Option<String>,
    #[serde(deserialize_with = "lenient::or_none")]
    version: Option<String>,
}

impl HealthBody {
    fn into_report(self) -> HealthReport {
        let features = Features {
            idempotency_key: self.has_feature("idempotency-key"),
            min_index: self.has_feature("min-index"),
            event_id: self.has_feature("event-id"),
            account: self.has_feature("account"),
        };

        HealthReport {
            role: self.role.as_deref().and_then(parse_role),
            term: self.term,
            leader_id: reported_name(self.leader_id),
            node_id: reported_name(self.node_id),
            commit_index: self.commit_index,
            last_applied: self.last_applied,
            quorum: self.quorum,
            features,
            cluster_id: reported_name(self.cluster_id),
            version: reported_name(self.version),
        }
    }

    fn has_feature(&self, feature: &str) -> bool {
        self.features.iter().flatten().any(|name| name == feature)
    }
}

fn parse_role(name: &str) -> Option<Role> {
    Role::ALL.into_iter().find(|role| role.as_str().eq_ignore_ascii_case(name))
}

/// Maximum length of a node's message in characters. It is kept in notices, in the monitor and in exports.
const MAX_TEXT_CHARS: usize = 300;

/// Returns a name that a node reports for itself, another node or its cluster; `None` for a blank text.
fn reported_name(text: Option<String>) -> Option<Arc<str>> {
    let text = text?;
    if text.trim().is_empty() { None } else { Some(Arc::from(truncate(text))) }
}

pub(super) fn truncate(text: String) -> String {
    match text.char_indices().nth(MAX_TEXT_CHARS) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text,
    }
}

/// Parses a body in which every field is optional. A body that is not a JSON object yields the default, which is not
/// an error, because the status is decisive.
pub(super) fn parse_or_default<T: DeserializeOwned + Default>(body: &Body) -> T {
    let Body::Json(value) = body else { return T::default() };
    decode::from_value(value).unwrap_or_default()
}

/// Converts a response into the form that the core evaluates.
pub(super) fn classify_response(response: &Response) -> Answer {
    let status = response.status;
    let mut answer = Answer { raft_index: log_index(response), ..by_status(response) };
    if !matches!(status, 409 | 421 | 429 | 500..=599) {
        return answer;
    }

    let body = body(response);
    let error: ErrorBody = parse_or_default(&body);
    answer.author = author(&body);
    answer.key_in_progress = status == 409 && error.code() == Some("key_in_progress");

    let has_not_leader_code = matches!(status, 421 | 503) && error.code() == Some("not_leader");
    answer.not_leader = has_not_leader_code || (status >= 500 && has_legacy_not_leader_message(&body));
    if answer.not_leader {
        answer.leader_url = error.leader_url.as_deref().and_then(address::normalized);
        answer.leader_id = reported_name(error.leader_id);
    }
    answer
}

/// Evaluates a health check. A web page comes from a proxy, not from the node, and so does a text after a full report.
pub(super) fn classify_health_check(response: &Response, has_reported: bool) -> (Answer, Option<HealthReport>) {
    let answer = Answer { malformed: response.is_success() && !is_no_page(response), ..classify_response(response) };

    let is_text_after_report = has_reported && matches!(body(response), Body::Other(_));
    let is_old_copy = has_reported && response.header("age").and_then(|age| age.parse().ok()) > Some(MAX_AGE_SECONDS);
    let report = if is_text_after_report || is_old_copy { None } else { health_report(response) };
    (answer, report)
}

/// Returns who has written an error response.
pub(crate) fn author(body: &Body) -> Author {
    match body {
        Body::Json(_) if parse_or_default::<ErrorBody>(body).code().is_some() => Author::Node,
        Body::Json(value) if value.is_object() => Author::Framework,
        _ => Author::Unknown,
    }
}

/// Returns whether an error response has a code of the contract, which shows that the node itself has written it.
pub(super) fn has_contract_code(response: &Response) -> bool {
    author(&body(response)) == Author::Node
}

/// Returns whether a proxy has probably answered in place of a node that it cannot reach.
pub fn stands_in_for_node(response: &Response) -> bool {
    response.status >= 300 && author(&body(response)).stands_in_for_node(response.status)
}

/// Returns whether the older backend's message occurs anywhere in the body, however its framework has wrapped it.
fn has_legacy_not_leader_message(body: &Body) -> bool {
    fn occurs_in(value: &Value) -> bool {
        match value {
            Value::String(text) => text.contains(LEGACY_NOT_LEADER_MESSAGE),
            Value::Array(entries) => entries.iter().any(occurs_in),
            Value::Object(fields) => fields.values().any(occurs_in),
            _ => false,
        }
    }

    match body {
        Body::Json(value) => occurs_in(value),
        Body::Other(text) => text.contains(LEGACY_NOT_LEADER_MESSAGE),
        Body::LongList(_) | Body::TooLong => false,
    }
}

/// Returns the JSON that a node has answered at `path`.
///
/// # Errors
/// Returns why the body is not JSON.
pub fn json<'a>(body: &'a Body, path: &str) -> Result<&'a Value, ApiError> {
    match body.json() {
        Some(value) => Ok(value),
        None if matches!(body, Body::TooLong) => Err(ApiError::too_long(path)),
        None => Err(ApiError::not_json(path)),
    }
}

/// Returns the health report of a healthy node. The older backend sends only `{"status":"UP"}` or an unreadable body.
/// That yields an empty report and is not a failure.
pub(crate) fn health_report(response: &Response) -> Option<HealthReport> {
    if !response.is_success() {
        return None;
    }

    let body = body(response);
    match &body {
        Body::Json(_) => Some(parse_or_default::<HealthBody>(&body).into_report()),
        // This is the page of a proxy, or of a site that answers every path.
        Body::Other(text) if text.trim_start().starts_with('<') => None,
        Body::Other(_) => Some(HealthReport::default()),
        Body::LongList(_) | Body::TooLong => None,
    }
}

/// Returns the ids that a health report lists as being in maintenance; `None` if it has no such list.
pub(super) fn maintenance_ids(response: &Response) -> Option<Vec<Arc<str>>> {
    let Body::Json(report) = body(response) else { return None };
    let ids = report.get("maintenance")?.as_array()?.iter();
    Some(ids.filter_map(|id| reported_name(decode::from_value(id).ok())).collect())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::vcube::refusal::refusal;

    fn response(status: u16, body: &str) -> Response {
        crate::http::Incoming::new(status, body).into_streaming_response()
    }

    fn classify(status: u16, body: &str) -> Answer {
        classify_response(&response(status, body))
    }

    #[test]
    fn all_three_ways_of_not_being_the_leader_are_understood() {
        let hinted = classify(503, r#"{"error":"not_leader","leaderId":2,"leaderUrl":"http://LOCALHOST:8082/"}"#);
        assert!(hinted.not_leader);
        assert_eq!(hinted.leader_url.as_deref(), Some("http://localhost:8082"));
        assert_eq!(hinted.leader_id.as_deref(), Some("2"));
        assert!(classify(421, r#"{"error":"not_leader"}"#).not_leader);
        assert!(classify(500, "java.lang.IllegalStateException: This node is not the leader").not_leader);
        assert!(!classify(503, r#"{"error":"draining"}"#).not_leader);
    }

    /// Regression test: the page that Varnish sends for any failed request proved that a booking was not applied.
    #[test]
    fn a_response_belongs_to_the_node_only_if_it_names_a_code_of_the_contract() {
        let author = |body: &str| classify(503, body).author;
        assert_eq!(author(r#"{"error":"no_leader","message":"…"}"#), Author::Node);
        let spring = r#"{"timestamp":1,"status":503,"error":"Service Unavailable","path":"/reservations/"}"#;
        let problem = r#"{"type":"about:blank","title":"Service Unavailable","status":503}"#;
        for framework in [spring, problem, r#"{"message":"no Route matched"}"#, "{}"] {
            assert_eq!(author(framework), Author::Framework, "{framework}");
        }
        for other in
            ["", "<!DOCTYPE html><title>503 Backend fetch failed</title>", "upstream connect error", "[]", "null"]
        {
            assert_eq!(author(other), Author::Unknown, "{other}");
        }
    }

    #[test]
    fn a_success_that_is_a_web_page_is_malformed() {
        assert!(!super::super::is_json(&response(200, "<!doctype html><title>404</title>")));
        assert!(super::super::is_json(&response(200, "[]")));
    }

    #[test]
    fn the_older_health_body_tells_nothing_and_is_no_failure() {
        let response = response(200, r#"{"status":"UP"}"#);
        assert_eq!(health_report(&response), Some(HealthReport::default()));
        let page = self::response(200, "<html>");
        assert_eq!(health_report(&page), None);
    }

    #[test]
    fn an_old_report_from_a_cache_counts_only_if_the_node_has_given_no_other() {
        let counts = |age, has_reported| {
            let response = crate::http::Incoming::new(200, "{}").header("Age", age).into_streaming_response();
            classify_health_check(&response, has_reported).1.is_some()
        };
        assert_eq!([counts("2", true), counts("3", true), counts("3", false)], [true, false, true]);
    }

    #[test]
    fn one_field_of_a_health_answer_that_cannot_be_read_leaves_the_others() {
        let body = r#"{"role":"LEADER","term":"7","nodeId":[2],"quorum":"yes","features":["min-index",7]}"#;
        let response = response(200, body);
        let report = health_report(&response).unwrap_or_default();
        assert_eq!(
            (report.role, report.term, report.node_id, report.quorum),
            (Some(Role::Leader), Some(7), None, None)
        );
        assert!(report.features.min_index && !report.features.event_id);
    }

    /// Regression test: when nodes report names instead of numbers, three addresses of one node were counted as three
    /// nodes.
    #[test]
    fn nodes_call_themselves_and_their_leader_by_a_number_or_by_a_name() {
        let named = |body: &str| {
            let response = response(200, body);
            let report = health_report(&response).unwrap_or_default();
            [report.node_id, report.leader_id, report.cluster_id].map(|name| name.map(|name| name.to_string()))
        };
        let text = |name: &str| Some(name.to_owned());
        assert_eq!(named(r#"{"nodeId":"node-2","leaderId":1,"clusterId":7}"#), [text("node-2"), text("1"), text("7")]);
        assert_eq!(named(r#"{"nodeId":"","leaderId":null,"clusterId":" "}"#), [None, None, None]);
    }

    #[test]
    fn the_texts_of_a_node_are_truncated() {
        let long = "é".repeat(100_000);
        let body = format!(r#"{{"clusterId":"{long}","version":"1","error":"x","message":"{long}"}}"#);
        let response = |status| response(status, &body);
        let report = health_report(&response(200)).unwrap_or_default();
        assert_eq!(report.cluster_id.map(|id| id.chars().count()), Some(MAX_TEXT_CHARS + 1));
        assert_eq!(report.version.as_deref(), Some("1"));
        let Some(ApiError::Refused { message: Some(message), .. }) = refusal(&response(400)) else { panic!("a 400") };
        assert_eq!(message.chars().count(), MAX_TEXT_CHARS + 1);
    }

    #[test]
    fn the_legacy_not_leader_message_is_found_anywhere_in_a_body() {
        assert!(classify(500, r#"{"status":500,"message":"java.x: This node is not the leader"}"#).not_leader);
        assert!(classify(503, r#"{"errors":[{"detail":"This node is not the leader."}]}"#).not_leader);
        assert!(!classify(500, r#"{"message":"This node is the leader"}"#).not_leader);
    }
}
