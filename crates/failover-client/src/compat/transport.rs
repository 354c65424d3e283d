//! The earlier transport, with four methods that send and bodies of text, and its conversions to [`http`].

use std::cell::Cell;
use std::rc::Rc;

use failover::{Duration, Unsendable};
use futures_util::future::{LocalBoxFuture, TryFutureExt as _};

use crate::{address, http, vcube};

pub use crate::http::{Cache, Runtime, TransportError};
pub use crate::vcube::Body;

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
    pub const MAX_HEALTH_BYTES: usize = http::Request::MAX_HEALTH_BYTES;
    /// The limit for every other response in bytes.
    pub const MAX_BODY_BYTES: usize = http::Request::MAX_BODY_BYTES;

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
        Self { body_at_most: Self::MAX_HEALTH_BYTES, ..Self::simple(address::at(base, vcube::HEALTH_PATH)) }
    }
}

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

/// Lets the client send through a transport of the earlier kind, which knows text and four methods.
pub(super) struct LegacyTransport(pub Rc<dyn Transport>);

impl http::Transport for LegacyTransport {
    fn send(&self, request: http::Request) -> LocalBoxFuture<'static, Result<http::Incoming, TransportError>> {
        let Some((method, body)) = method_and_text_body(&request) else {
            return Box::pin(async { Err(TransportError::Unsendable(Unsendable::Request)) });
        };

        let http::Request { url, headers, cache, max_body_bytes, progress, .. } = request;
        let request = Request { method, url, headers, body, cache, body_at_most: max_body_bytes };
        let sending = match progress {
            None => Box::pin(self.0.send(request).map_ok(|response| (response, None))),
            Some(progress) => {
                let on_bytes = Rc::clone(&progress);
                self.0.send_for_tag(request, Box::new(move || progress(0)), on_bytes)
            }
        };

        Box::pin(sending.map_ok(|(response, etag)| {
            let mut response = http::Response::from(&response);
            response.headers.extend(etag.map(|etag| ("ETag".into(), etag.into())));
            http::Incoming::from(response)
        }))
    }
}

/// Returns `None` for a request that a transport of the earlier kind cannot send.
fn method_and_text_body(request: &http::Request) -> Option<(Method, Option<Rc<str>>)> {
    let method = Method::parse(request.method())?;
    let Some(bytes) = request.body() else { return Some((method, None)) };

    let text = std::str::from_utf8(bytes).ok()?;
    Some((method, Some(text.into())))
}

/// Implements [`Transport`] for a type, with the [`http::Transport`] that `$inner` finds in it.
macro_rules! impl_legacy_transport {
    ($type:ty, $inner:expr) => {
        const _: () = {
            use std::rc::Rc;

            use futures_util::future::{LocalBoxFuture, TryFutureExt as _};
            use $crate::compat::transport::{Request, Response, Transport, TransportError, send_through};

            type Sending<T> = LocalBoxFuture<'static, Result<T, TransportError>>;

            impl Transport for $type {
                fn send(&self, request: Request) -> Sending<Response> {
                    self.send_and_tell(request, Box::new(|| {}))
                }

                fn send_and_tell(&self, request: Request, on_headers: Box<dyn FnOnce()>) -> Sending<Response> {
                    self.send_and_follow(request, on_headers, Rc::new(|_| {}))
                }

                fn send_and_follow(
                    &self,
                    request: Request,
                    on_headers: Box<dyn FnOnce()>,
                    on_bytes: Rc<dyn Fn(usize)>,
                ) -> Sending<Response> {
                    Box::pin(self.send_for_tag(request, on_headers, on_bytes).map_ok(|(response, _)| response))
                }

                fn send_for_tag(
                    &self,
                    request: Request,
                    on_headers: Box<dyn FnOnce()>,
                    on_bytes: Rc<dyn Fn(usize)>,
                ) -> Sending<(Response, Option<String>)> {
                    let inner: fn(&$type) -> &dyn $crate::http::Transport = $inner;
                    send_through(inner(self), request, on_headers, on_bytes)
                }
            }
        };
    };
}

pub(super) use impl_legacy_transport;

pub(crate) fn send_through(
    transport: &dyn http::Transport,
    request: Request,
    on_headers: Box<dyn FnOnce()>,
    on_bytes: Rc<dyn Fn(usize)>,
) -> LocalBoxFuture<'static, Result<(Response, Option<String>), TransportError>> {
    let on_headers = Cell::new(Some(on_headers));
    let progress = move |bytes| {
        if bytes > 0 {
            on_bytes(bytes);
        } else if let Some(on_headers) = on_headers.take() {
            on_headers();
        }
    };

    let request = http::Request {
        method: request.method.as_str().into(),
        headers: request.headers,
        body: request.body.map(|body| body.as_bytes().into()),
        cache: request.cache,
        max_body_bytes: request.body_at_most,
        resend: if request.method == Method::Get { http::Resend::Read } else { http::Resend::Never },
        progress: Some(Rc::new(progress)),
        ..http::Request::get(request.url)
    };

    let receiving = request.send_and_read(transport);
    Box::pin(receiving.map_ok(|response| {
        let etag = response.header("ETag").map(str::to_owned);
        (Response::from(&response), etag)
    }))
}

impl From<&http::Response> for Response {
    fn from(response: &http::Response) -> Self {
        Self {
            status: response.status(),
            body: vcube::body(response),
            retry_after: response.retry_after,
            raft_index: vcube::log_index(response),
            kept: response.is_cacheable(),
            took: response.took,
        }
    }
}

impl From<&Response> for http::Response {
    fn from(legacy: &Response) -> Self {
        let payload = match &legacy.body {
            Body::TooLong => http::Payload::too_large(),
            body => http::Payload::new(body.to_string().into_bytes()),
        };

        payload.parsed(|_| legacy.body.clone());

        let mut headers = http::Headers::new();
        if let Some(index) = legacy.raft_index {
            headers.push((vcube::LOG_INDEX.into(), index.to_string().into()));
        }
        if legacy.kept {
            headers.push(("Cache-Control".into(), "max-age=1".into()));
        }

        let mut response = Self::new(legacy.status, headers, payload);
        response.retry_after = legacy.retry_after;
        response.took = legacy.took;
        response
    }
}
