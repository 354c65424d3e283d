//! Lets a page that one gateway has served call the others. The gateway answers for all nodes, which see no other origin.

mod refusals;
mod strangers;

use std::sync::Arc;

use axum::http::header::{
    ACCESS_CONTROL_ALLOW_HEADERS, ACCESS_CONTROL_ALLOW_METHODS, ACCESS_CONTROL_ALLOW_ORIGIN,
    ACCESS_CONTROL_EXPOSE_HEADERS, ACCESS_CONTROL_MAX_AGE, ACCESS_CONTROL_REQUEST_HEADERS,
    ACCESS_CONTROL_REQUEST_METHOD, ORIGIN, VARY,
};
use axum::http::request::Parts;
use axum::http::{HeaderMap, HeaderName, HeaderValue, Method, StatusCode};
use axum::response::{IntoResponse as _, Response};
use failover::Timestamp;

use crate::failure::Failure;
use crate::proxies::Caller;
use crate::{Configuration, clock, headers};
use refusals::Refusals;
use strangers::Strangers;

const METHODS: &str = "GET, POST, PUT, DELETE";
/// A page reads the same headers through every gateway.
const EXPOSED: &str = "X-Raft-Index, Retry-After, ETag, X-Node-Maintenance, X-Node-List, *";
/// How long a browser may cache a preflight, in seconds: the most that Chromium allows.
const MAX_AGE: &str = "7200";
const TIMING_ALLOW_ORIGIN: HeaderName = HeaderName::from_static("timing-allow-origin");

/// The origins at which people open the site.
pub struct Cors {
    origins: Vec<HeaderValue>,
    has_gateways: bool,
    strangers: Strangers,
    refusals: Arc<Refusals>,
}

impl Cors {
    /// Returns `None` for a site with a single origin. A reload that has changed no origin has repaired nothing, so the refusals
    /// of the `previous` ones go on counting.
    pub fn of(configuration: &Configuration, previous: Option<&Self>) -> Option<Self> {
        let origins = configuration.gateways.iter().chain(&configuration.origins);
        let origins: Vec<HeaderValue> = origins.filter_map(|origin| origin.parse().ok()).collect();
        let has_gateways = !configuration.gateways.is_empty();
        let unchanged = previous.filter(|previous| previous.origins == origins);
        let refusals = unchanged.map(|previous| Arc::clone(&previous.refusals)).unwrap_or_default();
        (!origins.is_empty()).then(|| Self { origins, has_gateways, strangers: Strangers::default(), refusals })
    }

    /// Returns the origin of a request if it is one of the site.
    pub fn allowed(&self, headers: &HeaderMap) -> Option<HeaderValue> {
        let origin = headers.get(ORIGIN)?;
        self.origins.iter().find(|allowed| *allowed == origin).cloned()
    }

    /// Answers a preflight, and a call from a foreign page. Any other call loses its origin and goes on.
    pub fn intercept(&self, head: &mut Parts, caller: Caller) -> Option<Response> {
        head.headers.get(ORIGIN)?;
        if self.note_stranger(head, caller) {
            return Some(Failure::ForeignOrigin.response());
        }
        if is_preflight(head) {
            return Some(preflight(&head.headers));
        }
        head.headers.remove(ORIGIN);
        None
    }

    /// Logs and counts a request from a foreign page, whose browser hides any response from it. Returns whether it is one.
    pub fn note_stranger(&self, head: &Parts, caller: Caller) -> bool {
        let Some(origin) = head.headers.get(ORIGIN) else { return false };
        if self.allowed(&head.headers).is_some() || headers::is_from_this_site(head, caller) {
            return false;
        }

        self.strangers.report(&String::from_utf8_lossy(origin.as_bytes()), |origin| {
            format!("Refused a page at {origin}; if it is yours, add it to --origin, or correct --gateway.")
        });
        self.refusals.note(clock::now());
        true
    }

    /// Returns whether it has refused many pages since the last booking through this gateway.
    pub fn keeps_refusing(&self, booked_at: Option<Timestamp>) -> bool {
        self.refusals.are_many(booked_at, clock::now())
    }

    /// Logs a page that starts under a name that is not listed. If no listed gateway exists, none would refuse and log it.
    pub fn note_start(&self, head: &Parts, caller: Caller) {
        let Some(host) = headers::public_host(head, caller).filter(|_| self.has_gateways) else { return };
        if !self.origins.iter().any(|origin| headers::is_origin_of(origin, host)) {
            self.strangers.report(host, |host| {
                format!("The site was opened at {host}, which is not listed; add it to --origin, or correct --gateway.")
            });
        }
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

pub fn is_preflight(head: &Parts) -> bool {
    head.method == Method::OPTIONS && head.headers.contains_key(ACCESS_CONTROL_REQUEST_METHOD)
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{VISITOR, configuration, get};

    #[test]
    fn refusals_are_forgotten_only_by_a_reload_that_changes_the_origins() {
        let allowing = |origin: &str, previous: Option<&Cors>| {
            let mut settings = configuration("http://a", "");
            settings.origins.push(origin.into());
            Cors::of(&settings, previous).unwrap()
        };
        let before = allowing("https://one", None);
        for _ in 0..5 {
            before.note_stranger(&get("/healthz", &[("origin", "https://other")]), VISITOR);
        }

        for (origin, keeps_refusing) in [("https://one", true), ("https://other", false)] {
            assert_eq!(allowing(origin, Some(&before)).keeps_refusing(None), keeps_refusing);
        }
    }
}
