//! A response as it was sent, and where it came from.

use std::any::Any;
use std::borrow::Cow;
use std::cell::{Cell, OnceCell};
use std::fmt;
use std::rc::Rc;
use std::sync::Arc;

use failover::{Duration, NodeId, Trace, TraceStep};
use serde::de::DeserializeOwned;

use super::{Chunks, Headers, find_header};
use crate::error::{Error, ErrorKind};

/// The status that stands for every redirect, because browsers hide which one it was.
pub const REDIRECTED: u16 = 302;

const BYTE_ORDER_MARK: &[u8] = "\u{feff}".as_bytes();

/// A body, shared by all who hold its response.
#[derive(Default)]
pub(crate) struct Payload {
    bytes: Vec<u8>,
    /// Whether the body exceeded the limit of its request, and was discarded.
    pub is_too_large: bool,
    /// What is still to arrive, if the caller reads the body as a stream.
    pub remaining_chunks: Cell<Option<Chunks>>,
    parsed: OnceCell<Box<dyn Any>>,
}

impl Payload {
    pub fn new(bytes: Vec<u8>) -> Rc<Self> {
        Rc::new(Self { bytes, ..Self::default() })
    }

    pub fn too_large() -> Rc<Self> {
        Rc::new(Self { is_too_large: true, ..Self::default() })
    }

    fn without_byte_order_mark(&self) -> &[u8] {
        self.bytes.trim_prefix(BYTE_ORDER_MARK)
    }

    pub fn text(&self) -> Cow<'_, str> {
        String::from_utf8_lossy(self.without_byte_order_mark())
    }

    /// Returns the result of `parse`, which is remembered so that classifying a response and using it parse it once.
    pub fn parsed<T: Clone + 'static>(&self, parse: impl Fn(&Self) -> T) -> T {
        let cached = self.parsed.get_or_init(|| Box::new(parse(self)));
        match cached.downcast_ref::<T>() {
            Some(value) => value.clone(),
            None => parse(self),
        }
    }
}

/// A complete response of a node. Clones share the body.
#[derive(Clone)]
pub struct Response {
    pub(crate) status: u16,
    pub(crate) headers: Headers,
    pub(crate) payload: Rc<Payload>,
    /// The value of `Retry-After`, as a duration from its arrival.
    pub(crate) retry_after: Option<Duration>,
    /// The time from the request to the end of the response, if the transport measured it.
    pub(crate) took: Option<Duration>,
    pub(crate) call: CallInfo,
}

/// What is known about the call that a response belongs to.
#[derive(Clone, Default)]
pub(crate) struct CallInfo {
    pub node: Option<NodeId>,
    pub node_url: Option<Arc<str>>,
    pub path: Option<Rc<str>>,
    pub trace: Trace,
    pub elapsed: Duration,
    pub is_stale: bool,
    /// Whether the call is a write that this response confirms, or that some attempt may have applied.
    pub may_have_applied: bool,
    /// Something in front of the node has written it, which refuses everybody.
    pub is_intercepted: bool,
}

impl Response {
    pub(crate) fn new(status: u16, headers: Headers, payload: Rc<Payload>) -> Self {
        Self { status, headers, payload, retry_after: None, took: None, call: CallInfo::default() }
    }

    /// Returns the status. A redirect is never followed and always appears as 302, because browsers hide which one it was.
    pub fn status(&self) -> u16 {
        self.status
    }

    /// Returns whether the status is 2xx.
    pub fn is_success(&self) -> bool {
        (200..300).contains(&self.status)
    }

    /// Returns the value of the header with this name, in any case. From another origin, a browser shows only the headers
    /// that the node lists in `Access-Control-Expose-Headers`, and a few such as `Content-Type`.
    pub fn header(&self, name: &str) -> Option<&str> {
        find_header(&self.headers, name)
    }

    /// Returns the name and the value of each header.
    pub fn headers(&self) -> impl Iterator<Item = (&str, &str)> {
        self.headers.iter().map(|(name, value)| (&**name, &**value))
    }

    /// Returns the body as it was sent, after decompression.
    pub fn bytes(&self) -> &[u8] {
        &self.payload.bytes
    }

    /// Returns the body as UTF-8 without a byte order mark. Invalid bytes become U+FFFD.
    pub fn text(&self) -> Cow<'_, str> {
        self.payload.text()
    }

    /// Parses the body as JSON.
    ///
    /// # Errors
    /// Returns [`ErrorKind::InvalidBody`], whose message names the field.
    pub fn json<T: DeserializeOwned>(&self) -> Result<T, Error> {
        let mut json = serde_json::Deserializer::from_slice(self.payload.without_byte_order_mark());
        let value =
            serde_path_to_error::deserialize(&mut json).map_err(|error| self.invalid_body(error.to_string()))?;
        json.end().map_err(|error| self.invalid_body(error.to_string()))?;
        Ok(value)
    }

    fn invalid_body(&self, detail: String) -> Error {
        Error::from_response(ErrorKind::InvalidBody, self.clone()).with_detail(detail)
    }

    /// Returns this response unless its status is 400 or more.
    ///
    /// # Errors
    /// Returns [`ErrorKind::Status`] with this response.
    pub fn error_for_status(self) -> Result<Self, Error> {
        if self.status < 400 { Ok(self) } else { Err(Error::from_response(ErrorKind::Status, self)) }
    }

    /// Returns the base URL of the node that sent the response.
    pub fn node(&self) -> &str {
        self.call.node_url.as_deref().unwrap_or_default()
    }

    /// Returns every attempt of the call, in the order in which they began.
    pub fn attempts(&self) -> &[TraceStep] {
        &self.call.trace
    }

    /// Returns how long the last attempt took by the browser's own timing, which leaves out the time in which the page
    /// was busy.
    #[doc(hidden)]
    pub const fn timed_by_browser(&self) -> Option<Duration> {
        self.took
    }

    /// Returns how long the call took with all its attempts.
    pub fn elapsed(&self) -> Duration {
        self.call.elapsed
    }

    /// Returns whether the response may be outdated: its node [serves reads only](crate::Health::ReadsOnly), or is behind
    /// what this client has already seen. No better node was left.
    pub fn is_stale(&self) -> bool {
        self.call.is_stale
    }

    /// Returns the node's id in the failover core, which stays valid when the list is edited.
    #[doc(hidden)]
    pub fn node_id(&self) -> Option<NodeId> {
        self.call.node
    }

    /// Returns the path and the query that were requested.
    #[doc(hidden)]
    pub fn path(&self) -> &str {
        self.call.path.as_deref().unwrap_or_default()
    }

    /// Returns whether a cache may reuse the response without revalidation, either for an explicit time or for a fraction
    /// of its age.
    pub(crate) fn is_cacheable(&self) -> bool {
        let directives = self.header("Cache-Control").unwrap_or_default().to_ascii_lowercase();
        let forbids_reuse =
            directives.split(',').any(|directive| matches!(directive.trim(), "no-store" | "no-cache" | "max-age=0"));
        if forbids_reuse {
            return false;
        }

        directives.contains("max-age") || self.header("Expires").is_some() || self.header("Last-Modified").is_some()
    }
}

impl fmt::Debug for Response {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Response").field("status", &self.status).field("node", &self.node()).finish_non_exhaustive()
    }
}
