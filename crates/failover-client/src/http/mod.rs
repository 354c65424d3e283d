//! Requests and responses as bytes, and the interface through which they are sent.
//!
//! Applications need only [`Response`]. The rest is for giving a client a [`Transport`] and a [`Runtime`] of one's own.

mod request;
pub(crate) mod response;
mod transport;

use std::rc::Rc;

pub use request::Request;
pub use response::Response;
pub use transport::{Incoming, Runtime, Transport, TransportError};

pub(crate) use request::{Conditional, Resend};
pub(crate) use response::Payload;
pub(crate) use transport::Chunks;

#[doc(hidden)]
pub use request::Cache;

/// Pairs of a name and a value.
pub(crate) type Headers = Vec<(Rc<str>, Rc<str>)>;

/// Returns the value of the first header with this name, in any case.
pub(crate) fn find_header<'a>(headers: &'a Headers, name: &str) -> Option<&'a str> {
    headers.iter().find(|(known, _)| known.eq_ignore_ascii_case(name)).map(|(_, value)| &**value)
}

/// Returns whether `text` may be a method or the name of a header.
pub(crate) fn is_http_token(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"!#$%&'*+-.^_`|~".contains(&byte))
}
