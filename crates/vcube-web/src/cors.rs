//! Lets a page that one gateway has served call the others. The gateway answers for all nodes, which see no other origin.

use axum::http::header::{
    ACCESS_CONTROL_ALLOW_HEADERS, ACCESS_CONTROL_ALLOW_METHODS, ACCESS_CONTROL_ALLOW_ORIGIN,
    ACCESS_CONTROL_EXPOSE_HEADERS, ACCESS_CONTROL_MAX_AGE, ACCESS_CONTROL_REQUEST_HEADERS,
    ACCESS_CONTROL_REQUEST_METHOD, ORIGIN, VARY,
};
use axum::http::request::Parts;
use axum::http::{HeaderMap, HeaderName, HeaderValue, Method, StatusCode};
use axum::response::{IntoResponse as _, Response};

use crate::Configuration;
use crate::failure::Failure;
use crate::headers;
use crate::proxies::Caller;

const METHODS: &str = "GET, POST, PUT, DELETE";
/// A page reads the same headers through every gateway.
const EXPOSED: &str = "X-Raft-Index, Retry-After, ETag, *";
/// How long a browser may cache a preflight, in seconds: the most that Chromium allows.
const MAX_AGE: &str = "7200";
const TIMING_ALLOW_ORIGIN: HeaderName = HeaderName::from_static("timing-allow-origin");

/// The origins at which people open the site.
pub struct Cors(Vec<HeaderValue>);

impl Cors {
    /// Returns `None` for a site with a single origin.
    pub fn of(configuration: &Configuration) -> Option<Self> {
        let origins = configuration.gateways.iter().chain(&configuration.origins);
        let origins: Vec<HeaderValue> = origins.filter_map(|origin| origin.parse().ok()).collect();
        (!origins.is_empty()).then_some(Self(origins))
    }

    /// Returns the origin of a request if it is one of the site.
    pub fn allowed(&self, headers: &HeaderMap) -> Option<HeaderValue> {
        let origin = headers.get(ORIGIN)?;
        self.0.iter().find(|allowed| *allowed == origin).cloned()
    }

    /// Answers a preflight, and a call from a foreign page. Any other call loses its origin and goes on.
    pub fn intercept(&self, head: &mut Parts, caller: Caller) -> Option<Response> {
        if !head.headers.contains_key(ORIGIN) {
            return None;
        }
        if self.allowed(&head.headers).is_none() && !headers::is_from_this_site(head, caller) {
            return Some(Failure::ForeignOrigin.response());
        }
        if head.method == Method::OPTIONS && head.headers.contains_key(ACCESS_CONTROL_REQUEST_METHOD) {
            return Some(preflight(&head.headers));
        }
        head.headers.remove(ORIGIN);
        None
    }

    /// Replaces what a node has said about origins. `origin` is the result of [`Cors::allowed`].
    pub fn complete(headers: &mut HeaderMap, origin: Option<HeaderValue>) {
        headers.append(VARY, HeaderValue::from_static("origin"));
        if let Some(origin) = origin {
            headers.insert(ACCESS_CONTROL_ALLOW_ORIGIN, origin.clone());
            headers.insert(ACCESS_CONTROL_EXPOSE_HEADERS, HeaderValue::from_static(EXPOSED));
            headers.insert(TIMING_ALLOW_ORIGIN, origin);
        } else {
            headers.remove(ACCESS_CONTROL_ALLOW_ORIGIN);
        }
    }
}

/// Allows the headers that were asked for, because the page may belong to a newer build than this gateway.
fn preflight(request: &HeaderMap) -> Response {
    let allowed = [(ACCESS_CONTROL_ALLOW_METHODS, METHODS), (ACCESS_CONTROL_MAX_AGE, MAX_AGE)];
    let mut response = (StatusCode::NO_CONTENT, allowed).into_response();
    for names in request.get_all(ACCESS_CONTROL_REQUEST_HEADERS) {
        response.headers_mut().append(ACCESS_CONTROL_ALLOW_HEADERS, names.clone());
    }
    response
}
