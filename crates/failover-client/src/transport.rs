//! The driver's interface to the outside world: sending requests, a clock and timers. The browser's implementation is
//! in `browser`; tests use a scripted one.

use std::fmt;
use std::rc::Rc;
use std::sync::Arc;

use futures_util::future::{LocalBoxFuture, TryFutureExt as _};
use serde_json::Value;

use crate::long_list::LongList;
use crate::{address, lenient};
use failover::{Duration, Timestamp, Unsendable};

/// The path of health checks, unless the builder names another.
pub(crate) const DEFAULT_HEALTH_PATH: &str = "/api/health";

/// The method of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the names are those of HTTP")]
pub enum Method {
    Get,
    Post,
    Put,
    Delete,
}

impl Method {
    /// Returns the method with this name in capitals.
    pub fn parse(name: &str) -> Option<Self> {
        [Self::Get, Self::Post, Self::Put, Self::Delete].into_iter().find(|method| method.as_str() == name)
    }

    /// Returns the name in capitals.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Get => "GET",
            Self::Post => "POST",
            Self::Put => "PUT",
            Self::Delete => "DELETE",
        }
    }
}

/// How a request uses the browser's HTTP cache.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cache {
    /// The cache may answer the request.
    Allowed,
    /// The cache may answer after the server has confirmed that the cached response is still valid.
    Confirmed,
    /// The cache neither answers the request nor stores the response. Like [`Cache::Confirmed`], this also bypasses
    /// the cache of CORS preflights.
    Bypassed,
}

/// One HTTP request to one node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Request {
    /// The method.
    pub method: Method,
    /// The node's base URL followed by the path.
    pub url: String,
    /// Pairs of a name and a value.
    pub headers: Vec<(Rc<str>, Rc<str>)>,
    /// The body, if there is one.
    pub body: Option<Rc<str>>,
    /// How the HTTP cache is used.
    pub cache: Cache,
    /// Maximum length of the decompressed body in bytes. A longer one is [`Body::TooLong`], because it would take memory
    /// that the page needs.
    pub body_at_most: usize,
}

impl Request {
    /// The limit for a health response in bytes.
    pub const MAX_HEALTH_BYTES: usize = 64 << 10;
    /// The limit for every other response in bytes.
    pub const MAX_BODY_BYTES: usize = 8 << 20;

    /// Creates a simple request: without custom headers it needs no CORS preflight, which could hang.
    pub fn simple(url: impl Into<String>) -> Self {
        Self {
            method: Method::Get,
            url: url.into(),
            headers: Vec::new(),
            body: None,
            cache: Cache::Bypassed,
            body_at_most: Self::MAX_BODY_BYTES,
        }
    }

    /// Adds headers. A request with headers needs a CORS preflight, whose cache [`Cache::Bypassed`] would bypass too.
    pub fn with_headers(self, headers: Vec<(Rc<str>, Rc<str>)>) -> Self {
        let cache = if headers.is_empty() { self.cache } else { Cache::Confirmed };
        Self { headers, cache, ..self }
    }

    /// Creates the health check of the node at `base`, at the default path.
    pub fn health(base: &str) -> Self {
        Self::health_at(base, DEFAULT_HEALTH_PATH)
    }

    pub(crate) fn health_at(base: &str, path: &str) -> Self {
        Self { body_at_most: Self::MAX_HEALTH_BYTES, ..Self::simple(address::at(base, path)) }
    }
}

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
        lenient::parse(text).map_or_else(|_| Self::Other(text.into()), |value| Self::Json(Arc::new(value)))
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

/// The status that stands for every redirect, because browsers hide which one it was.
pub const REDIRECTED: u16 = 302;

/// A complete response, including its body.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Response {
    /// The status, or 302 for every redirect, because browsers hide which one it was.
    pub status: u16,
    /// The body.
    pub body: Body,
    /// The value of `Retry-After`, as a duration from now.
    pub retry_after: Option<Duration>,
    /// The value of `X-Raft-Index`.
    pub raft_index: Option<u64>,
    /// Whether an HTTP cache may return the response again without revalidation.
    #[doc(hidden)]
    pub kept: bool,
    /// The time from the request to the end of the response, if the transport measured it.
    pub took: Option<Duration>,
}

impl Response {
    /// Returns whether an HTTP cache may return the response again without revalidation.
    pub const fn is_cacheable(&self) -> bool {
        self.kept
    }

    /// Returns this response, with `null` as its body if the status is 204 (No Content).
    pub(crate) fn or_null(self) -> Self {
        let body = if self.status == 204 { Body::Json(Arc::new(Value::Null)) } else { self.body };
        Self { body, ..self }
    }
}

/// Why there is no complete response.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TransportError {
    /// No headers were received. A browser does not reveal the reason.
    Network,
    /// The browser refuses to send such a request to any node.
    Unsendable(Unsendable),
    /// The headers were received, but the body was truncated.
    Truncated,
}

/// Sends requests. Dropping the future cancels the request.
pub trait Transport {
    /// Sends `request` and resolves with the complete response.
    fn send(&self, request: Request) -> LocalBoxFuture<'static, Result<Response, TransportError>>;

    /// Sends `request` and calls `on_headers` when the headers have arrived and the body is about to be read. A
    /// transport that cannot distinguish the two never calls it.
    fn send_and_tell(
        &self,
        request: Request,
        on_headers: Box<dyn FnOnce()>,
    ) -> LocalBoxFuture<'static, Result<Response, TransportError>> {
        drop(on_headers);
        self.send(request)
    }

    /// Sends `request` like [`Transport::send_and_tell`], and also calls `on_bytes` with the size of each part of the body
    /// as it arrives. With a transport that never calls it, the timeout of a request includes its whole body.
    fn send_and_follow(
        &self,
        request: Request,
        on_headers: Box<dyn FnOnce()>,
        on_bytes: Rc<dyn Fn(usize)>,
    ) -> LocalBoxFuture<'static, Result<Response, TransportError>> {
        drop(on_bytes);
        self.send_and_tell(request, on_headers)
    }

    /// Sends `request` like [`Transport::send_and_follow`], and also returns the `ETag` of the response. With a transport
    /// that never returns one, no request is conditional.
    fn send_for_tag(
        &self,
        request: Request,
        on_headers: Box<dyn FnOnce()>,
        on_bytes: Rc<dyn Fn(usize)>,
    ) -> LocalBoxFuture<'static, Result<(Response, Option<String>), TransportError>> {
        Box::pin(self.send_and_follow(request, on_headers, on_bytes).map_ok(|response| (response, None)))
    }
}

/// The clock, the timers and the random numbers of the environment in which the driver runs.
pub trait Runtime {
    /// Returns the present time on a monotonic clock that is independent of the wall clock. It may pause while the
    /// machine sleeps.
    fn now(&self) -> Timestamp;
    /// Returns the wall clock in milliseconds since 1970, for displaying times.
    fn wall_clock_ms(&self) -> f64;
    /// Resolves after `duration`.
    fn sleep(&self, duration: Duration) -> LocalBoxFuture<'static, ()>;
    /// Runs `task` in the background.
    fn spawn(&self, task: LocalBoxFuture<'static, ()>);
    /// Returns unpredictable bits that are suitable for an idempotency key.
    fn random(&self) -> u128;
}
