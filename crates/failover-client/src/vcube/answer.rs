//! Extracts from an answer what routing depends on: its author, the error codes of the contract, and health bodies. What
//! follows from them is decided in `failover::outcome`.

use std::sync::Arc;

use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

use super::error::ApiError;
use super::{Body, body, decode, is_no_page, lenient, log_index};
use crate::address;
use crate::http::Response;
use crate::protocol::by_status;
use failover::{Answer, Author, Features, HealthReport, Role};

/// The message of the older backend when a write reaches a node that is not the leader.
const OLDER_NOT_LEADER: &str = "This node is not the leader";

/// The body of an error response.
#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
struct ErrorBody {
    /// The older backend reports some errors with a 2xx status and `false` here.
    #[serde(deserialize_with = "lenient::or_none")]
    success: Option<bool>,
    /// A code of the contract, or the framework's name for the status.
    #[serde(deserialize_with = "lenient::or_none")]
    error: Option<String>,
    #[serde(deserialize_with = "lenient::or_none")]
    message: Option<String>,
    /// The explanation in the format of RFC 9457 (`application/problem+json`).
    #[serde(deserialize_with = "lenient::or_none")]
    detail: Option<String>,
    /// What is wrong with each field of the request. This and the next two are names that frameworks give the same list.
    #[serde(deserialize_with = "lenient::or_none")]
    errors: Option<Value>,
    #[serde(deserialize_with = "lenient::or_none")]
    field_errors: Option<Value>,
    #[serde(deserialize_with = "lenient::or_none")]
    violations: Option<Value>,
    #[serde(deserialize_with = "lenient::or_none")]
    leader_url: Option<String>,
    #[serde(deserialize_with = "lenient::or_none")]
    leader_id: Option<String>,
}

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

/// How Spring refuses a request whose `Origin` is not on the list of the backend (`DefaultCorsProcessor`). Behind a proxy on
/// the page's own origin, the page receives this text.
const ORIGIN_REFUSED: &str = "Invalid CORS request";

/// The code of [`ApiError::Refused`] for such a response.
pub const ORIGIN_NOT_ALLOWED: &str = "origin_not_allowed";

impl ErrorBody {
    /// Returns the error code if it has the form of the contract's codes, such as `not_found`. Decisions based on a
    /// code must not be triggered by the "Not Found" of a framework that lacks the route.
    fn code(&self) -> Option<&str> {
        let is_code = |code: &str| code.bytes().all(|byte| byte.is_ascii_lowercase() || byte == b'_');
        self.error.as_deref().filter(|code| !code.is_empty() && is_code(code))
    }

    fn refused(self, status: u16) -> ApiError {
        // Beside such a list, the message only says how long it is.
        let lists = [&self.errors, &self.field_errors, &self.violations];
        let by_field = lists.into_iter().flatten().flat_map(complaints).collect::<Vec<_>>().join("\n");
        let texts = [Some(by_field.as_str()), self.message.as_deref(), self.detail.as_deref()];
        let message = texts.into_iter().flatten().find(|text| !text.trim().is_empty());
        let message = message.map(|message| bounded(message.to_owned()));
        ApiError::Refused { status, code: self.code().map(str::to_owned), message }
    }
}

/// Returns one line for each entry of a list of validation errors: `field: message`, or the message alone. The rejected
/// value is left out, because it may be a password.
fn complaints(list: &Value) -> Vec<String> {
    fn first_text<'a>(entry: &'a Value, names: &[&str]) -> Option<&'a str> {
        names.iter().find_map(|name| entry.get(name)?.as_str())
    }
    let line = |field: Option<&str>, entry: &Value| {
        let message = entry.as_str().or_else(|| first_text(entry, &["defaultMessage", "message", "detail"]))?;
        let message = message.split_whitespace().collect::<Vec<_>>().join(" ");
        // A field may be named by its path: `request.email`, `#/email`.
        let field = field.and_then(|path| path.rsplit(['.', '/']).next()).filter(|field| !field.is_empty());
        let label = field.map(|field| format!("{field}{AFTER_FIELD}")).unwrap_or_default();
        (!message.is_empty()).then(|| label + &message)
    };
    match list {
        Value::Array(entries) => {
            entries.iter().filter_map(|entry| line(first_text(entry, &["field", "pointer"]), entry)).collect()
        }
        Value::Object(fields) => {
            fields.iter().filter_map(|(field, said)| line(Some(field), said.get(0).unwrap_or(said))).collect()
        }
        _ => Vec::new(),
    }
}

/// What separates the name of a field from its message.
const AFTER_FIELD: &str = ": ";

/// Returns what a node has said about one field of a request that it refused. `field` is the name in the request's JSON.
pub fn about_field<'a>(error: &'a ApiError, field: &str) -> Option<&'a str> {
    let ApiError::Refused { message: Some(message), .. } = error else { return None };
    message.lines().find_map(|line| line.strip_prefix(field)?.strip_prefix(AFTER_FIELD))
}

/// Maximum length of a node's message in characters. It is kept in notices, in the monitor and in exports.
const MAX_TEXT_CHARS: usize = 300;

/// Returns a name that a node reports for itself, another node or its cluster; `None` for a blank text.
fn name(text: Option<String>) -> Option<Arc<str>> {
    text.filter(|text| !text.trim().is_empty()).map(|text| Arc::from(bounded(text)))
}

fn bounded(text: String) -> String {
    match text.char_indices().nth(MAX_TEXT_CHARS) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text,
    }
}

/// Parses a body in which every field is optional. A body that is not a JSON object yields the default, which is not
/// an error, because the status is decisive.
fn parsed<T: DeserializeOwned + Default>(body: &Body) -> T {
    let Body::Json(value) = body else { return T::default() };
    decode::from_value(value).unwrap_or_default()
}

/// Converts a response into the form that the core evaluates.
pub(super) fn of_call(response: &Response) -> Answer {
    let mut answer = Answer { raft_index: log_index(response), ..by_status(response) };
    match response.status {
        409 | 421 | 429 | 500..=599 => {
            let whole = body(response);
            answer.author = author(&whole);
            let body: ErrorBody = parsed(&whole);
            let code = body.code();
            answer.key_in_progress = response.status == 409 && code == Some("key_in_progress");
            answer.not_leader = (matches!(response.status, 421 | 503) && code == Some("not_leader"))
                || (response.status >= 500 && names_no_leader(&whole));
            if answer.not_leader {
                let url = body.leader_url.and_then(|url| address::node_url(&url).ok());
                answer.leader_url = url.map(|url| Arc::from(url.as_str()));
                answer.leader_id = name(body.leader_id);
            }
        }
        _ => {}
    }
    answer
}

/// Evaluates a health check. A web page comes from a proxy, not from the node, and so does a text after a full report.
pub(super) fn of_health_check(response: &Response, has_reported: bool) -> (Answer, Option<HealthReport>) {
    let answer = Answer { malformed: response.is_success() && !is_no_page(response), ..of_call(response) };
    let is_news = !has_reported || !matches!(body(response), Body::Other(_));
    (answer, health_report(response).filter(|_| is_news))
}

/// Returns who has written an error response.
pub(crate) fn author(body: &Body) -> Author {
    match body {
        Body::Json(_) if parsed::<ErrorBody>(body).code().is_some() => Author::Node,
        Body::Json(value) if value.is_object() => Author::Framework,
        _ => Author::Unknown,
    }
}

/// Returns whether a proxy has probably answered in place of a node that it cannot reach.
pub fn stands_in_for_node(response: &Response) -> bool {
    response.status >= 300 && author(&body(response)).stands_in_for_node(response.status)
}

/// Returns whether the older backend's message occurs anywhere in the body, however its framework has wrapped it.
fn names_no_leader(body: &Body) -> bool {
    fn within(value: &Value) -> bool {
        match value {
            Value::String(text) => text.contains(OLDER_NOT_LEADER),
            Value::Array(entries) => entries.iter().any(within),
            Value::Object(fields) => fields.values().any(within),
            _ => false,
        }
    }
    match body {
        Body::Json(value) => within(value),
        Body::Other(text) => text.contains(OLDER_NOT_LEADER),
        Body::LongList(_) | Body::TooLong => false,
    }
}

/// Returns the error to show to the user; `None` for a success. The older backend rejects some requests with status
/// 200 and a body with `success: false` and a message.
pub fn refusal(response: &Response) -> Option<ApiError> {
    let whole = body(response);
    match response.status {
        status @ 200..=299 => {
            let body: ErrorBody = parsed(&whole);
            (body.success == Some(false)).then(|| body.refused(status))
        }
        401 => Some(ApiError::Unauthorized { message: parsed::<ErrorBody>(&whole).message.map(bounded) }),
        429 => Some(ApiError::Throttled { wait: response.retry_after }),
        503 if response.retry_after.is_some() => Some(ApiError::Throttled { wait: response.retry_after }),
        status @ (300..=399 | 500..=599) => Some(ApiError::Server { status }),
        403 if matches!(&whole, Body::Other(text) if text.contains(ORIGIN_REFUSED)) => {
            Some(ApiError::Refused { status: 403, code: Some(ORIGIN_NOT_ALLOWED.to_owned()), message: None })
        }
        status => Some(parsed::<ErrorBody>(&whole).refused(status)),
    }
}

/// Returns the JSON that a node has answered at `path`.
///
/// # Errors
/// Returns why the body is not JSON.
pub fn json<'a>(body: &'a Body, path: &str) -> Result<&'a Value, ApiError> {
    body.json()
        .ok_or_else(|| if matches!(body, Body::TooLong) { ApiError::too_long(path) } else { ApiError::not_json(path) })
}

/// Returns the health report of a healthy node. The older backend sends only `{"status":"UP"}` or an unreadable body.
/// That yields an empty report and is not a failure.
pub(crate) fn health_report(response: &Response) -> Option<HealthReport> {
    if !(200..300).contains(&response.status) {
        return None;
    }
    let whole = body(response);
    match &whole {
        Body::Json(_) => {}
        // The page of a proxy, or of a site that answers every path.
        Body::Other(text) if text.trim_start().starts_with('<') => return None,
        Body::LongList(_) | Body::TooLong => return None,
        Body::Other(_) => return Some(HealthReport::default()),
    }
    let body: HealthBody = parsed(&whole);
    let features = body.features.unwrap_or_default();
    let named = |feature: &str| features.iter().any(|name| name == feature);
    Some(HealthReport {
        role: body.role.and_then(|name| Role::ALL.into_iter().find(|role| role.as_str().eq_ignore_ascii_case(&name))),
        term: body.term,
        leader_id: name(body.leader_id),
        node_id: name(body.node_id),
        commit_index: body.commit_index,
        last_applied: body.last_applied,
        quorum: body.quorum,
        features: Features {
            idempotency_key: named("idempotency-key"),
            min_index: named("min-index"),
            event_id: named("event-id"),
            account: named("account"),
        },
        cluster_id: name(body.cluster_id),
        version: name(body.version),
    })
}

/// Returns the ids that a health report lists as being in maintenance; `None` if it has no such list.
pub(super) fn in_maintenance(response: &Response) -> Option<Vec<Arc<str>>> {
    let Body::Json(report) = body(response) else { return None };
    let ids = report.get("maintenance")?.as_array()?.iter();
    Some(ids.filter_map(|id| name(decode::from_value(id).ok())).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn response(status: u16, body: &str) -> Response {
        crate::http::Incoming::new(status, body).unread()
    }

    fn classed(status: u16, body: &str) -> Answer {
        of_call(&response(status, body))
    }

    #[test]
    fn all_three_ways_of_not_being_the_leader_are_understood() {
        let hinted = classed(503, r#"{"error":"not_leader","leaderId":2,"leaderUrl":"http://LOCALHOST:8082/"}"#);
        assert!(hinted.not_leader);
        assert_eq!(hinted.leader_url.as_deref(), Some("http://localhost:8082"));
        assert_eq!(hinted.leader_id.as_deref(), Some("2"));
        assert!(classed(421, r#"{"error":"not_leader"}"#).not_leader);
        assert!(classed(500, "java.lang.IllegalStateException: This node is not the leader").not_leader);
        assert!(!classed(503, r#"{"error":"draining"}"#).not_leader);
    }

    /// Regression test: the page that Varnish sends for any failed request proved that a booking was not applied.
    #[test]
    fn a_response_belongs_to_the_node_only_if_it_names_a_code_of_the_contract() {
        let author = |body: &str| classed(503, body).author;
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
    fn what_is_kept_of_a_text_of_a_node_has_an_end() {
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
    fn the_name_that_a_framework_gives_a_status_is_no_code() {
        let refused = |status, body: &str| refusal(&response(status, body));
        let code = |code: Option<&str>| {
            let code = code.map(str::to_owned);
            Some(ApiError::Refused { status: 404, code, message: None })
        };
        assert_eq!(refused(404, r#"{"error":"not_found"}"#), code(Some("not_found")));
        assert_eq!(refused(404, r#"{"timestamp":1,"status":404,"error":"Not Found","path":"/x"}"#), code(None));
        assert_eq!(refused(404, r#"{"error":"","message":" "}"#), code(None));
    }

    #[test]
    fn a_success_that_says_it_is_none_is_a_refusal_in_the_words_of_the_server() {
        let refused = |body: &str| refusal(&response(200, body));
        let message = Some("password too short".to_owned());
        let expected = Some(ApiError::Refused { status: 200, code: None, message });
        assert_eq!(refused(r#"{"success":false,"message":"password too short"}"#), expected);
        assert_eq!((refused(r#"{"success":true}"#), refused("[]"), refused("")), (None, None, None));
    }

    /// Regression test: whoever signed in behind a proxy was told that the role does not allow this.
    #[test]
    fn a_backend_that_does_not_allow_the_origin_of_the_page_is_recognised() {
        let refused = |body: &str| refusal(&response(403, body));
        let code = |error| match error {
            Some(ApiError::Refused { code, .. }) => code,
            other => panic!("{other:?}"),
        };
        assert_eq!(code(refused("Invalid CORS request")).as_deref(), Some(ORIGIN_NOT_ALLOWED));
        assert_eq!(code(refused("Forbidden")), None);
    }

    #[test]
    fn the_older_words_are_found_in_whatever_a_framework_puts_around_them() {
        assert!(classed(500, r#"{"status":500,"message":"java.x: This node is not the leader"}"#).not_leader);
        assert!(classed(503, r#"{"errors":[{"detail":"This node is not the leader."}]}"#).not_leader);
        assert!(!classed(500, r#"{"message":"This node is the leader"}"#).not_leader);
    }

    fn invalid(body: &str) -> ApiError {
        refusal(&response(400, body)).expect("a refusal")
    }

    #[test]
    fn a_validation_error_has_the_message_of_its_field_in_the_format_of_any_framework() {
        for list in [
            r#""errors":[{"objectName":"user","field":"phone","rejectedValue":"x","defaultMessage":"too short"}]"#,
            r##""errors":[{"pointer":"#/phone","detail":"too short"}]"##,
            r#""errors":{"phone":["too short"]}"#,
            r#""errors":{"phone":"too\nshort"}"#,
            r#""fieldErrors":[{"field":"phone","message":"too short"}]"#,
            r#""violations":[{"field":"register.user.phone","message":"too short"}]"#,
        ] {
            let error = invalid(&format!(r#"{{"message":"Validation failed. Error count: 1",{list}}}"#));
            assert_eq!(error, ApiError::Refused { status: 400, code: None, message: Some("phone: too short".into()) });
            assert_eq!((about_field(&error, "phone"), about_field(&error, "ph")), (Some("too short"), None), "{list}");
        }
    }

    #[test]
    fn every_field_keeps_its_message_and_a_list_without_any_leaves_the_general_one() {
        let error = invalid(r#"{"errors":[{"field":"a","message":"x"},"y",{"field":"b","message":"z: 1"}]}"#);
        assert_eq!((about_field(&error, "a"), about_field(&error, "b")), (Some("x"), Some("z: 1")));
        for list in ["[]", "null", "7", r#"[{"field":"a","defaultMessage":null}]"#] {
            let error = invalid(&format!(r#"{{"message":"No.","errors":{list}}}"#));
            assert_eq!(error, ApiError::Refused { status: 400, code: None, message: Some("No.".into()) }, "{list}");
        }
    }
}
