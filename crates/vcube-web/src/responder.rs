//! Decides who answers a request. A new configuration makes a new responder, so that a request sees one or the other.

use std::io;
use std::net::IpAddr;
use std::time::Duration;

use axum::Json;
use axum::body::Bytes;
use axum::http::header::{CACHE_CONTROL, CONTENT_SECURITY_POLICY, STRICT_TRANSPORT_SECURITY, X_CONTENT_TYPE_OPTIONS};
use axum::http::request::Parts;
use axum::http::{HeaderMap, HeaderValue, Method, StatusCode};
use axum::response::{IntoResponse as _, Response};
use failover::Timestamp;
use site_build::service_worker::is_named_by_content;
use tokio::sync::watch;
use tokio::time::timeout;

use crate::check::CHECK_TIMEOUT;
use crate::cors::Cors;
use crate::failure::Failure;
use crate::gateway::{Gateway, Target};
use crate::observer::{REVIEW_EVERY, TurnedAway};
use crate::proxies::Caller;
use crate::record::publish;
use crate::server::Shared;
use crate::siblings::{self, builds};
use crate::{Configuration, Files, locked};

/// The page may be part of no other, and connects only to this server and to the gateways that follow.
const PAGE_POLICY: &str = "frame-ancestors 'none'; connect-src 'self'";
/// A probe repeats a check that is older, which happens only if nobody checks the nodes regularly.
const MAX_CHECK_AGE: Duration = Duration::from_secs(5);

#[derive(Clone, Copy)]
enum Probe {
    Ready,
    Health,
}

pub struct Responder {
    pub gateway: Gateway,
    /// The certificate should cover one of these.
    pub secure_hosts: Vec<String>,
    files: Files,
    cors: Option<Cors>,
    page_policy: HeaderValue,
    is_secure: bool,
}

impl Responder {
    /// Creates a responder whose streams end when `closing` becomes true.
    pub fn new(
        files: Files,
        configuration: &Configuration,
        is_secure: bool,
        closing: watch::Receiver<bool>,
    ) -> io::Result<Self> {
        let gateway = Gateway::new(configuration, None, closing)?;
        Self::with(gateway, Cors::of(configuration, None), files, configuration, is_secure)
    }

    pub fn reconfigured(&self, configuration: &Configuration) -> io::Result<Self> {
        let gateway = self.gateway.reconfigured(configuration)?;
        let cors = Cors::of(configuration, self.cors.as_ref());
        Self::with(gateway, cors, self.files.clone(), configuration, self.is_secure)
    }

    fn with(
        gateway: Gateway,
        cors: Option<Cors>,
        mut files: Files,
        configuration: &Configuration,
        is_secure: bool,
    ) -> io::Result<Self> {
        files.insert("config.json", configuration.text.clone());
        let allowed = configuration.gateways.iter().chain(&configuration.future_gateways);
        let policy = allowed.fold(PAGE_POLICY.to_owned(), |policy, next| format!("{policy} {next}"));
        let page_policy = HeaderValue::try_from(policy).map_err(io::Error::other)?;
        Ok(Self { gateway, secure_hosts: configuration.secure_hosts(), files, cors, page_policy, is_secure })
    }

    /// Answers a request that has come from `peer`. One below `/node/` has a `target`.
    pub async fn respond(
        &self,
        shared: &Shared,
        peer: IpAddr,
        target: Option<Target<'_>>,
        mut head: Parts,
        body: Bytes,
    ) -> Response {
        let caller = shared.trusted_proxies.caller(peer, self.is_secure, &head.headers);
        if let Some(target) = target {
            return match self.cors.as_ref().and_then(|cors| cors.intercept(&mut head, caller)) {
                Some(response) => response,
                // Boxed, so that a request for a file does not have this size.
                None => Box::pin(self.gateway.answer(target, head, body, caller, Some(&shared.places))).await,
            };
        }
        if head.method != Method::GET && head.method != Method::HEAD {
            return Failure::WrongMethod(HeaderValue::from_static("GET, HEAD")).response();
        }
        if let Some(cors) = &self.cors {
            // A page that has been refused once makes no further calls here, and only probes.
            if head.uri.path() == "/healthz" {
                cors.note_stranger(&head, caller);
            } else if head.uri.path() == "/config.json" {
                cors.note_start(&head, caller);
            }
        }
        let mut response = match head.uri.path() {
            "/healthz" => state(StatusCode::OK, "ok".into()),
            "/readyz" => Box::pin(self.probe(shared, Probe::Ready, "ready")).await,
            "/health" => Box::pin(self.probe(shared, Probe::Health, "ok")).await,
            status_record::PATH => {
                let booked_at = locked(&shared.observer).booked_at();
                Box::pin(publish::respond(&shared.observer, self.turned_away(shared, booked_at), &head)).await
            }
            siblings::REPORT_PATH => {
                let latest_bookings = locked(&shared.observer).latest_bookings();
                let clocks = locked(&shared.observer).clocks();
                (
                    [(CACHE_CONTROL, "no-store")],
                    Json(siblings::report(&self.gateway.siblings, &self.gateway.lineup(), latest_bookings, clocks)),
                )
                    .into_response()
            }
            _ => self.file(&head, caller, shared).await,
        };
        response.headers_mut().insert(CONTENT_SECURITY_POLICY, self.page_policy.clone());
        response.headers_mut().insert(X_CONTENT_TYPE_OPTIONS, HeaderValue::from_static("nosniff"));
        response
    }

    /// Returns the origin of a request if it is another one of this site.
    pub fn allowed_origin(&self, headers: &HeaderMap) -> Option<HeaderValue> {
        self.cors.as_ref()?.allowed(headers)
    }

    /// Adds what every response has, also an error. `origin` is the result of [`Responder::allowed_origin`].
    pub fn complete(&self, headers: &mut HeaderMap, origin: Option<HeaderValue>) {
        if self.cors.is_some() {
            Cors::complete(headers, origin);
        }
        if self.is_secure {
            headers.insert(STRICT_TRANSPORT_SECURITY, HeaderValue::from_static("max-age=31536000"));
        }
    }

    /// Returns whether visitors should be sent to this server. A cluster without a majority is no reason:
    /// it is the same for all gateways, and people can still read their tickets.
    pub fn is_ready(&self, shared: &Shared) -> bool {
        !shared.is_ending() && self.gateway.nodes.iter().any(|node| node.health().answers())
    }

    /// Returns why visitors get no further than this gateway, which has last seen a booking succeed at `booked_at`.
    pub fn turned_away(&self, shared: &Shared, booked_at: Option<Timestamp>) -> TurnedAway {
        let refuses_pages = self.cors.as_ref().is_some_and(|cors| cors.keeps_refusing(booked_at));
        TurnedAway { is_full: shared.places.is_full(), refuses_pages }
    }

    async fn probe(&self, shared: &Shared, probe: Probe, success: &str) -> Response {
        if shared.is_ending() {
            return state(StatusCode::SERVICE_UNAVAILABLE, "The gateway is shutting down.".into());
        }

        // A check may go on waiting for a silent node after it has counted as failed.
        let _ = timeout(CHECK_TIMEOUT + REVIEW_EVERY, self.gateway.check_nodes(MAX_CHECK_AGE)).await;

        let (observer, responder) = shared.observed();
        let passes = responder.is_ready(shared) && (matches!(probe, Probe::Ready) || observer.status().can_serve);
        if passes {
            return state(StatusCode::OK, success.into());
        }

        let conditions = observer.conditions(&responder.gateway.nodes);
        state(StatusCode::SERVICE_UNAVAILABLE, format!("No node can serve.{conditions}"))
    }

    async fn file(&self, head: &Parts, caller: Caller, shared: &Shared) -> Response {
        let response = self.files.response(head.uri.path(), &head.headers);
        if response.status() == StatusCode::NOT_FOUND && is_named_by_content(head.uri.path().trim_start_matches('/')) {
            return Box::pin(builds::fetch(&self.gateway.siblings, head, caller, &shared.places))
                .await
                .unwrap_or(response);
        }
        response
    }
}

fn state(status: StatusCode, text: String) -> Response {
    (status, [(CACHE_CONTROL, "no-store")], text + "\n").into_response()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{VISITOR, configuration, get, logged, shared, text_of};

    #[tokio::test]
    async fn the_report_for_other_gateways_has_the_bookings_and_the_clocks_of_this_one() {
        let shared = shared(&configuration("Paris=http://a", ""));
        let response =
            shared.responder().respond(&shared, VISITOR.address, None, get("/gateways.json", &[]), Bytes::new()).await;
        let report: serde_json::Value = serde_json::from_str(&text_of(response).await).unwrap();

        assert_eq!(report["bookings"], serde_json::json!({ "succeededMsAgo": null, "failedInARow": 0 }));
        assert!(report["clocks"]["recordMs"].is_u64(), "{report}");
        assert_eq!(report["own"]["keys"][0], "Paris");
    }

    #[test]
    fn only_a_gateway_with_a_certificate_tells_browsers_to_stay_with_https_also_after_a_reload() {
        let settings = configuration("http://a", "");

        for is_secure in [false, true] {
            let responder =
                Responder::new(Files::embedded(&[]), &settings, is_secure, watch::channel(false).1).unwrap();
            let mut headers = HeaderMap::new();
            responder.reconfigured(&settings).unwrap().complete(&mut headers, None);
            assert_eq!(headers.contains_key(STRICT_TRANSPORT_SECURITY), is_secure);
        }
    }

    #[test]
    fn a_name_that_is_not_listed_is_logged_only_on_a_site_with_gateways() {
        for (gateways, lines) in [("", 0), ("http://b", 1)] {
            let mut settings = configuration("http://a", gateways);
            settings.origins.push("http://c".into());
            let cors = Cors::of(&settings, None).unwrap();

            assert_eq!(logged(|| cors.note_start(&get("/config.json", &[("host", "d")]), VISITOR)).len(), lines);
        }
    }
}
