//! One request to one node.

use std::fmt;
use std::rc::Rc;

use futures_util::future::LocalBoxFuture;

use super::{Headers, Response, Transport, TransportError, find_header};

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

/// Whether a request that may have reached its node can be sent through another gateway.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Resend {
    /// The request is a read, which is always safe to repeat.
    Read,
    /// The request is a write with an idempotency key.
    Keyed,
    /// The request must not be repeated, so a gateway is probed before the request is sent through it.
    Never,
}

/// Allows a read to be made conditional (`If-None-Match`).
#[derive(Clone)]
pub(crate) struct Conditional {
    /// The URL without the minimum log index, on which the content does not depend.
    pub url: String,
    /// The headers on which the content depends.
    pub headers: Headers,
    /// Returns whether caching the response saves more than it costs. The flag says that it is from another origin,
    /// where each conditional request needs a preflight.
    pub is_worth_caching: fn(&Response, bool) -> bool,
}

/// One HTTP request to one node, as a [`Transport`] receives it. `Debug` omits the headers and the body, which may hold
/// secrets.
#[derive(Clone)]
pub struct Request {
    pub(crate) method: Rc<str>,
    pub(crate) url: String,
    pub(crate) headers: Headers,
    pub(crate) body: Option<Rc<[u8]>>,
    pub(crate) cache: Cache,
    pub(crate) max_body_bytes: usize,
    /// Whether the request only has to show that its node is alive, which even a response that CORS hides from the page
    /// does.
    pub(crate) accepts_opaque_response: bool,
    pub(crate) is_health_check: bool,
    /// It is meant for a node of another cluster, and so says nothing about the user.
    pub(crate) may_leave_cluster: bool,
    pub(crate) resend: Resend,
    pub(crate) conditional: Option<Conditional>,
    /// Called with 0 when the headers have arrived, and then with the size of each chunk of the body.
    pub(crate) progress: Option<Rc<dyn Fn(usize)>>,
}

impl Request {
    /// The limit for a health response in bytes.
    pub(crate) const MAX_HEALTH_BYTES: usize = 64 << 10;
    /// The usual limit for every other response, after decompression. A longer one would take memory that the page needs.
    pub(crate) const MAX_BODY_BYTES: usize = 8 << 20;

    /// Returns the method, such as `GET`.
    pub fn method(&self) -> &str {
        &self.method
    }

    /// Returns the node's base URL followed by the path and the query. The check of the page's own origin has only a path.
    pub fn url(&self) -> &str {
        &self.url
    }

    /// Returns the value of the first header with this name, in any case.
    pub fn header(&self, name: &str) -> Option<&str> {
        find_header(&self.headers, name)
    }

    /// Returns the name and the value of each header.
    pub fn headers(&self) -> impl Iterator<Item = (&str, &str)> {
        self.headers.iter().map(|(name, value)| (&**name, &**value))
    }

    /// Returns the body, if there is one.
    pub fn body(&self) -> Option<&[u8]> {
        self.body.as_deref()
    }

    /// Creates a simple request: without custom headers it needs no CORS preflight, which could hang.
    pub(crate) fn get(url: impl Into<String>) -> Self {
        Self {
            method: "GET".into(),
            url: url.into(),
            headers: Vec::new(),
            body: None,
            cache: Cache::Bypassed,
            max_body_bytes: Self::MAX_BODY_BYTES,
            accepts_opaque_response: false,
            is_health_check: false,
            may_leave_cluster: false,
            resend: Resend::Read,
            conditional: None,
            progress: None,
        }
    }

    /// Creates a health check. With headers it needs a CORS preflight, whose cache [`Cache::Bypassed`] would bypass too.
    pub(crate) fn health_check(url: String, headers: Headers) -> Self {
        let cache = if headers.is_empty() { Cache::Bypassed } else { Cache::Confirmed };
        Self { headers, cache, is_health_check: true, max_body_bytes: Self::MAX_HEALTH_BYTES, ..Self::get(url) }
    }

    /// Sends the request, and reads the response to its end.
    pub(crate) fn send_and_read(
        self,
        transport: &dyn Transport,
    ) -> LocalBoxFuture<'static, Result<Response, TransportError>> {
        let max_body_bytes = self.max_body_bytes;
        let progress = self.progress.clone();

        let sending = transport.send(self);
        Box::pin(async move { sending.await?.read(max_body_bytes, progress).await })
    }
}

impl fmt::Debug for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Request").field("method", &self.method).field("url", &self.url).finish_non_exhaustive()
    }
}
