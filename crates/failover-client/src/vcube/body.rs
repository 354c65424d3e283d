//! Bodies as the contract reads them: JSON, with the tolerance of [`lenient`].

use std::fmt;
use std::sync::Arc;

use serde_json::Value;

use super::lenient;
use super::long_list::LongList;
use crate::http::Response;

/// The body of a response, parsed once where it is received.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Body {
    /// Shared by all callers that wait for the same response.
    Json(Arc<Value>),
    /// JSON that is parsed later.
    LongList(Arc<LongList>),
    /// Anything else, such as a web page, truncated JSON or an empty body.
    Other(Arc<str>),
    /// The body exceeded 8 MiB, and was not read to its end.
    TooLong,
}

impl Body {
    /// Returns the JSON value; `None` for any other body.
    pub fn json(&self) -> Option<&Value> {
        match self {
            Self::Json(value) => Some(value),
            Self::LongList(list) => Some(list.whole()),
            Self::Other(_) | Self::TooLong => None,
        }
    }
}

impl Default for Body {
    fn default() -> Self {
        Self::Other("".into())
    }
}

impl From<&str> for Body {
    fn from(text: &str) -> Self {
        if let Some(list) = LongList::of(text) {
            return Self::LongList(Arc::new(list));
        }

        match lenient::parse(text) {
            Ok(value) => Self::Json(Arc::new(value)),
            Err(_) => Self::Other(text.into()),
        }
    }
}

impl From<String> for Body {
    fn from(text: String) -> Self {
        Self::from(text.as_str())
    }
}

/// Returns the text of the body. JSON is written without white space.
impl fmt::Display for Body {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Json(value) => value.fmt(f),
            Self::LongList(list) => list.whole().fmt(f),
            Self::Other(text) => f.write_str(text),
            Self::TooLong => f.write_str("(too long)"),
        }
    }
}

/// Returns the body of a response, which is `null` for 204 (No Content). It is parsed only once.
pub fn body(response: &Response) -> Body {
    if response.status() == 204 {
        return Body::Json(Arc::new(Value::Null));
    }

    response.payload.parsed(|payload| if payload.is_too_large { Body::TooLong } else { Body::from(&*payload.text()) })
}

/// Returns whether the body is JSON. One that is too long passes too, because no other node would send a shorter one.
pub fn is_json(response: &Response) -> bool {
    !matches!(body(response), Body::Other(_))
}

/// Returns whether the body is anything but HTML: JSON, a text or empty. A web page comes from a proxy, and does not
/// show that the node has processed the request.
pub fn is_no_page(response: &Response) -> bool {
    !matches!(body(response), Body::Other(text) if text.trim_start().starts_with('<'))
}
