//! The errors of calls in terms that can be shown to a user. Routing uses its own classification
//! (`failover::Outcome`).

use std::fmt;
use std::sync::Arc;

use super::answer;
use super::decode::DecodeError;
use crate::http::Request;
use crate::{Error, ErrorKind};
use failover::{CallFailure, Duration, Unsendable};

/// Why a call returned no result.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the comment of a variant explains its fields")]
pub enum ApiError {
    /// No node could be reached in `tried` attempts.
    Unreachable { tried: u32 },
    /// The nodes are alive, but the browser withholds their response to this call, probably because it is an error response
    /// without CORS headers.
    Withheld,
    /// The browser refuses to send the call to any node, because of a header or another part of it.
    Unsendable { what: Unsendable },
    /// The call got no answer: its deadline passed, or it gave up earlier and its last failure was a timeout.
    TimedOut { waited: Duration },
    /// Until the deadline, none of the nodes that answered was the leader. Nothing was applied.
    NoLeader,
    /// A write was sent, but it is unknown whether it was applied. `node` is where it was sent last.
    OutcomeUnknown { node: Option<Arc<str>> },
    /// 401: wrong credentials at login, or an expired session for any other call.
    Unauthorized { message: Option<String> },
    /// Another 4xx, or a 2xx whose body has `"success": false`, with the node's own message. `message` must be
    /// displayed as text, never as HTML.
    Refused { status: u16, code: Option<String>, message: Option<String> },
    /// A 5xx or a redirect, also after the retries.
    Server { status: u16 },
    /// 429, or 503 with Retry-After: the cluster asks clients to wait.
    Throttled { wait: Option<Duration> },
    /// The answer violates the contract. `path` is the endpoint, and `detail` names the field.
    Decode { path: String, detail: String },
    /// The only node that the operator allows could not serve the call, and no other was asked.
    RequiredNode { node: Arc<str> },
    /// The list of nodes is empty.
    NoNodes,
    /// The caller cancelled the call, or the session in which it was submitted has ended.
    Cancelled,
}

impl ApiError {
    /// Creates the error for an answer from `path` that cannot be parsed.
    pub fn unreadable(path: &str, error: &DecodeError) -> Self {
        Self::Decode { path: path.to_owned(), detail: error.to_string() }
    }

    /// Returns whether the cluster reports that the item does not exist. This requires the contract's error code,
    /// since a 404 alone may also mean a missing route.
    pub fn is_gone(&self) -> bool {
        matches!(self, Self::Refused { status: 404, code: Some(code), .. } if code == "not_found")
    }

    /// Creates the error for an answer from `path` that is a web page, truncated or empty.
    pub fn not_json(path: &str) -> Self {
        Self::Decode { path: path.to_owned(), detail: "the body is not JSON".to_owned() }
    }

    /// Creates the error for an answer from `path` that exceeds the limit for bodies.
    pub fn too_long(path: &str) -> Self {
        let detail = format!("the body is longer than {} MiB", Request::MAX_BODY_BYTES >> 20);
        Self::Decode { path: path.to_owned(), detail }
    }

    /// Returns a stable name for scripts and exports.
    pub const fn class(&self) -> &'static str {
        match self {
            Self::Unreachable { .. } | Self::Withheld => "Unreachable",
            Self::Unsendable { .. } => "Unsendable",
            Self::TimedOut { .. } => "TimedOut",
            // Every node rejected the call with a 5xx because it is not the leader.
            Self::NoLeader => "Server",
            Self::OutcomeUnknown { .. } => "OutcomeUnknown",
            Self::Unauthorized { .. } => "Unauthorized",
            Self::Refused { .. } => "Refused",
            Self::Server { .. } => "Server",
            Self::Throttled { .. } => "Throttled",
            Self::Decode { .. } => "Decode",
            Self::RequiredNode { .. } => "RequiredNode",
            Self::NoNodes => "NoNodes",
            Self::Cancelled => "Cancelled",
        }
    }
}

impl From<Error> for ApiError {
    fn from(error: Error) -> Self {
        let Some(failure) = error.0.failure.clone() else { return from_final_response(&error) };

        match failure {
            CallFailure::NoNodes => Self::NoNodes,
            CallFailure::RequiredNode { node } => Self::RequiredNode { node },
            CallFailure::Withheld => Self::Withheld,
            CallFailure::TimedOut => Self::TimedOut { waited: error.0.elapsed },
            CallFailure::NoLeader => Self::NoLeader,
            CallFailure::Unsendable(what) => Self::Unsendable { what },
            CallFailure::OutcomeUnknown { node } => Self::OutcomeUnknown { node: Some(node) },
            CallFailure::Unreachable => {
                Self::Unreachable { tried: u32::try_from(error.attempts().len()).unwrap_or(u32::MAX) }
            }
        }
    }
}

/// Converts the error of a call that has ended with a response, or that was cancelled.
fn from_final_response(error: &Error) -> ApiError {
    let Some(response) = error.response() else { return ApiError::Cancelled };

    // A 500 with a code of the contract is the node's own account of what happened.
    let is_unexplained = response.status() == 500 && !answer::has_contract_code(response);
    let is_outcome_unknown = is_unexplained && error.may_have_applied() && !error.0.is_repeatable;

    match error.kind() {
        ErrorKind::InvalidBody => ApiError::not_json(response.path()),
        ErrorKind::TooLarge => ApiError::too_long(response.path()),
        _ if is_outcome_unknown => ApiError::OutcomeUnknown { node: Some(response.node().into()) },
        _ => super::refusal(response).unwrap_or(ApiError::Server { status: response.status() }),
    }
}

impl std::error::Error for ApiError {}

/// An English description for logs and scripts.
impl fmt::Display for ApiError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Unreachable { tried } => write!(f, "no node could be reached ({tried} attempts)"),
            Self::Withheld => {
                f.write_str("the nodes respond, but the browser withholds the response (no CORS headers?)")
            }
            Self::Unsendable { what: Unsendable::Header } => f.write_str("the browser refuses a header of the request"),
            Self::Unsendable { what: Unsendable::Request } => f.write_str("the browser refuses to make the request"),
            Self::TimedOut { waited } => write!(f, "no answer within {} ms", waited.as_millis()),
            Self::NoLeader => f.write_str("no leader found; nothing was applied"),
            Self::OutcomeUnknown { node: Some(node) } => {
                write!(f, "the write may or may not have been applied; it was last sent to {node}")
            }
            Self::OutcomeUnknown { node: None } => f.write_str("the write may or may not have been applied"),
            Self::Unauthorized { message } => write!(f, "unauthorized: {}", message.as_deref().unwrap_or("401")),
            Self::Refused { status, message, .. } => {
                write!(f, "refused with status {status}: {}", message.as_deref().unwrap_or("no reason given"))
            }
            Self::Server { status } => write!(f, "the cluster answered with status {status}"),
            Self::Throttled { wait: Some(wait) } => write!(f, "asked to wait {} s", wait.as_secs()),
            Self::Throttled { wait: None } => f.write_str("asked to wait"),
            Self::Decode { path, detail } => write!(f, "{path}: the answer is not as agreed: {detail}"),
            Self::RequiredNode { node } => {
                write!(f, "{node} could not serve the call; it is required, so no other node was asked")
            }
            Self::NoNodes => f.write_str("the list of nodes is empty"),
            Self::Cancelled => f.write_str("cancelled"),
        }
    }
}
