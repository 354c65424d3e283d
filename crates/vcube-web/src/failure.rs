//! The answers of the gateway itself, in the form of the contract's errors.

use std::time::Duration;

use axum::http::header::{ALLOW, RETRY_AFTER};
use axum::http::{HeaderValue, StatusCode};
use axum::response::{IntoResponse as _, Response};
use serde_json::json;

use crate::cause::Cause;
use crate::headers;

/// The code of [`Failure::Busy`].
pub const BUSY: &str = "gateway_busy";

/// Why a request has no response of a node.
#[derive(Debug, thiserror::Error)]
pub enum Failure {
    #[error("There is nothing at this address.")]
    NoSuchCall,
    /// Contains the methods that are allowed.
    #[error("This address does not allow the method.")]
    WrongMethod(HeaderValue),
    #[error("The request is malformed: {0}.")]
    Malformed(&'static str),
    #[error("The transfer coding of the request is not supported.")]
    UnknownCoding,
    #[error("Pages at this origin may not use this gateway. Its operator can allow them with --origin.")]
    ForeignOrigin,
    #[error("The request is too large.")]
    TooLarge,
    #[error("The request was not received completely in time.")]
    TooSlow,
    #[error("The gateway has too many connections. Try again in a moment.")]
    Busy,
    #[error("This gateway does not list the node. Read /config.json again.")]
    NotListed,
    /// `detail` is for the log.
    #[error("The node cannot be reached: {}.", .cause.words())]
    Unreachable { cause: Cause, detail: String },
    #[error("The node does not respond.")]
    Silent,
    /// Contains how long the response was awaited.
    #[error("The node has not responded within the gateway's limit of {} s.", .0.as_secs_f64())]
    TimedOut(Duration),
}

impl Failure {
    pub fn response(self) -> Response {
        let (status, code) = match self {
            Self::NoSuchCall => (StatusCode::NOT_FOUND, "not_found"),
            Self::WrongMethod(_) => (StatusCode::METHOD_NOT_ALLOWED, "method_not_allowed"),
            Self::Malformed(_) => (StatusCode::BAD_REQUEST, "malformed"),
            Self::UnknownCoding => (StatusCode::NOT_IMPLEMENTED, "unknown_coding"),
            Self::ForeignOrigin => (StatusCode::FORBIDDEN, "origin_not_allowed"),
            Self::TooLarge => (StatusCode::PAYLOAD_TOO_LARGE, "too_large"),
            Self::TooSlow => (StatusCode::REQUEST_TIMEOUT, "too_slow"),
            Self::Busy => (StatusCode::SERVICE_UNAVAILABLE, BUSY),
            Self::NotListed => (StatusCode::SERVICE_UNAVAILABLE, "node_not_listed"),
            Self::Unreachable { .. } => (StatusCode::BAD_GATEWAY, "node_unreachable"),
            Self::Silent | Self::TimedOut(_) => (StatusCode::GATEWAY_TIMEOUT, "node_silent"),
        };
        let mut body = json!({ "error": code, "message": self.to_string() });
        match &self {
            Self::Unreachable { cause, .. } => body["cause"] = cause.code().into(),
            Self::Silent | Self::TimedOut(_) => body["cause"] = "silent".into(),
            _ => {}
        }
        let mut response = (status, axum::Json(body)).into_response();
        let headers = response.headers_mut();
        headers::for_client(headers);
        match self {
            Self::WrongMethod(allowed) => headers.insert(ALLOW, allowed),
            Self::Busy => headers.insert(RETRY_AFTER, HeaderValue::from_static("1")),
            _ => None,
        };
        response
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::text_of;

    #[tokio::test]
    async fn a_page_can_tell_whether_the_gateway_or_its_node_is_at_fault_and_only_a_full_gateway_asks_it_to_wait() {
        let unreachable = Failure::Unreachable { cause: Cause::Refused, detail: "private".into() };
        let cases = [
            (Failure::NotListed, 503, "node_not_listed", None),
            (Failure::Busy, 503, "gateway_busy", None),
            (Failure::TooSlow, 408, "too_slow", None),
            (Failure::Silent, 504, "node_silent", Some("silent")),
            (unreachable, 502, "node_unreachable", Some("refused")),
        ];

        for (failure, status, code, cause) in cases {
            let response = failure.response();
            assert_eq!(response.status(), status, "{code}");
            assert_eq!(response.headers()["cache-control"], "no-store");
            assert_eq!(response.headers().contains_key(RETRY_AFTER), code == BUSY, "{code}");

            let body: serde_json::Value = serde_json::from_str(&text_of(response).await).unwrap();
            assert_eq!((body["error"].as_str(), body["cause"].as_str()), (Some(code), cause));
        }
    }
}
