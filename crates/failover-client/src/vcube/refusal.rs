//! Turns an error response into what the user is told, in the formats of the contract and of common frameworks.

use serde::Deserialize;
use serde_json::Value;

use super::answer::{parse_or_default, truncate};
use super::error::ApiError;
use super::{Body, body, lenient};
use crate::http::Response;

/// The body of an error response.
#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(super) struct ErrorBody {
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
    pub leader_url: Option<String>,
    #[serde(deserialize_with = "lenient::or_none")]
    pub leader_id: Option<String>,
}

/// How Spring refuses a request whose `Origin` is not on the list of the backend (`DefaultCorsProcessor`). Behind a
/// proxy on the page's own origin, the page receives this text.
const ORIGIN_REFUSED: &str = "Invalid CORS request";

/// The code of [`ApiError::Refused`] for such a response.
pub const ORIGIN_NOT_ALLOWED: &str = "origin_not_allowed";

/// The code of [`ApiError::Refused`] if a firewall or a proxy refuses everybody, whoever they are.
pub const INTERCEPTED: &str = "intercepted";

impl ErrorBody {
    /// Returns the error code if it has the form of the contract's codes, such as `not_found`. Decisions based on a
    /// code must not be triggered by the "Not Found" of a framework that lacks the route.
    pub fn code(&self) -> Option<&str> {
        let code = self.error.as_deref()?;
        let is_snake_case = !code.is_empty() && code.bytes().all(|byte| byte.is_ascii_lowercase() || byte == b'_');
        if is_snake_case { Some(code) } else { None }
    }

    fn into_refusal(self, status: u16) -> ApiError {
        let lists = [&self.errors, &self.field_errors, &self.violations];
        let field_messages = lists.into_iter().flatten().flat_map(validation_messages).collect::<Vec<_>>().join("\n");

        // The list comes first, because beside it the general message only says how long the list is.
        let texts = [Some(field_messages.as_str()), self.message.as_deref(), self.detail.as_deref()];
        let message = texts.into_iter().flatten().find(|text| !text.trim().is_empty());

        let message = message.map(|message| truncate(message.to_owned()));
        ApiError::Refused { status, code: self.code().map(str::to_owned), message }
    }
}

/// Returns one line for each entry of a list of validation errors: `field: message`, or the message alone. The rejected
/// value is left out, because it may be a password.
fn validation_messages(list: &Value) -> Vec<String> {
    let mut messages = Vec::new();
    match list {
        Value::Array(entries) => {
            for entry in entries {
                let field = first_text(entry, &["field", "pointer"]);
                messages.extend(validation_message(field, entry));
            }
        }
        Value::Object(fields) => {
            for (field, entries) in fields {
                let first_entry = entries.get(0).unwrap_or(entries);
                messages.extend(validation_message(Some(field), first_entry));
            }
        }
        _ => {}
    }
    messages
}

fn validation_message(field: Option<&str>, entry: &Value) -> Option<String> {
    let message = match entry.as_str() {
        Some(message) => message,
        None => first_text(entry, &["defaultMessage", "message", "detail"])?,
    };

    let message = message.split_whitespace().collect::<Vec<_>>().join(" ");
    if message.is_empty() {
        return None;
    }

    // A field may be named by its path: `request.email`, `#/email`.
    match field.and_then(|path| path.rsplit(['.', '/']).next()) {
        None | Some("") => Some(message),
        Some(field) => Some(format!("{field}{FIELD_SEPARATOR}{message}")),
    }
}

/// Returns the first of these fields of `entry` that is a text.
fn first_text<'a>(entry: &'a Value, names: &[&str]) -> Option<&'a str> {
    names.iter().find_map(|name| entry.get(name)?.as_str())
}

/// What separates the name of a field from its message.
const FIELD_SEPARATOR: &str = ": ";

/// Returns what a node has said about one field of a request that it refused. `field` is the name in the request's JSON.
pub fn about_field<'a>(error: &'a ApiError, field: &str) -> Option<&'a str> {
    let ApiError::Refused { message: Some(message), .. } = error else { return None };
    message.lines().find_map(|line| line.strip_prefix(field)?.strip_prefix(FIELD_SEPARATOR))
}

/// Returns the error to show to the user; `None` for a success. The older backend rejects some requests with status
/// 200 and a body with `success: false` and a message.
pub fn refusal(response: &Response) -> Option<ApiError> {
    let body = body(response);
    match response.status {
        status @ 200..=299 => {
            let error: ErrorBody = parse_or_default(&body);
            if error.success == Some(false) { Some(error.into_refusal(status)) } else { None }
        }
        401 => Some(ApiError::Unauthorized { message: parse_or_default::<ErrorBody>(&body).message.map(truncate) }),
        429 => Some(ApiError::Throttled { wait: response.retry_after }),
        503 if response.retry_after.is_some() => Some(ApiError::Throttled { wait: response.retry_after }),
        status @ (300..=399 | 500..=599) => Some(ApiError::Server { status }),
        403 if matches!(&body, Body::Other(text) if text.contains(ORIGIN_REFUSED)) => {
            Some(ApiError::Refused { status: 403, code: Some(ORIGIN_NOT_ALLOWED.to_owned()), message: None })
        }
        403 if response.call.is_intercepted => {
            Some(ApiError::Refused { status: 403, code: Some(INTERCEPTED.to_owned()), message: None })
        }
        status => Some(parse_or_default::<ErrorBody>(&body).into_refusal(status)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn response(status: u16, body: &str) -> Response {
        crate::http::Incoming::new(status, body).into_streaming_response()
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
    fn a_2xx_with_success_false_is_a_refusal_with_the_message_of_the_server() {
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
