//! The requests that the core asks for: attempts of calls, health checks, and the control fetch from the page's own origin.

use std::rc::Rc;

use futures_util::future::{LocalBoxFuture, abortable};

use super::{Driver, PendingCall, Received};
use crate::request::{Access, ApiRequest, Expected};
use crate::transport::{Body, Cache, DEFAULT_HEALTH_PATH, Method, Request, Response, TransportError};
use crate::{address, answer, gateways};
use failover::{AttemptId, CallId, Event, NodeId, Replay};

/// The paths that the driver requests by itself.
#[derive(Clone, Debug)]
pub(crate) struct Paths {
    /// The health check, on each node.
    pub health: Rc<str>,
    /// The control fetch, on the page's own origin.
    pub origin_check: Rc<str>,
}

impl Default for Paths {
    fn default() -> Self {
        Self { health: DEFAULT_HEALTH_PATH.into(), origin_check: "/".into() }
    }
}

impl Driver {
    pub(super) fn start_attempt(
        &self,
        call: CallId,
        attempt: AttemptId,
        node: NodeId,
        url: &str,
        ignore_read_index: bool,
    ) {
        let waiting = |waiting: &PendingCall| (waiting.request.clone(), waiting.caller.clone());
        let Some((api_request, caller)) = self.0.calls.borrow().get(&call).map(waiting) else { return };
        let expected = api_request.expected;
        let read = api_request.method == Method::Get;
        let headers = self.0.rules.headers(&api_request, caller.as_deref());
        let request = self.request_to(&api_request, headers, node, url, ignore_read_index);
        let asked = (read && request.cache != Cache::Bypassed).then(|| request.url.clone());
        let driver = self.clone();
        let on_headers = Box::new(move || driver.event(Event::HeadersCame { attempt }));
        let driver = self.clone();
        let on_bytes = Rc::new(move |bytes| driver.command(|core, now| core.body_arrived(attempt, bytes, now)));
        let is_keyed = api_request.spec().replay == Replay::Keyed;
        let transport = if is_keyed { &self.0.keyed_transport } else { &self.0.transport };
        let sending = transport.send_and_follow(request, on_headers, on_bytes);
        self.spawn_attempt(attempt, sending, move |driver, result| {
            let result = result.map(Response::or_null);
            let reply = answer::reply(&result, expected);
            if let Ok(response) = result {
                if let Some(url) = asked.filter(|_| response.status < 300) {
                    driver.0.fresh_reads.borrow_mut().answered(&url, response.is_cacheable());
                }
                driver.saw_index(node, response.raft_index, read && response.status < 300);
                if let Some(waiting) = driver.0.calls.borrow_mut().get_mut(&call) {
                    waiting.answers.push(Received { attempt, node, response });
                }
            }
            driver.event(Event::AttemptEnded { attempt, reply });
        });
    }

    /// Records the log index of an answer if it is plausible.
    fn saw_index(&self, node: NodeId, index: Option<u64>, applied_there: bool) {
        let newest = self.0.read_index.borrow().newest();
        let index = {
            let core = self.0.core.borrow();
            index.filter(|index| !core.is_foreign(node) && core.believes_index(*index, newest))
        };
        self.0.read_index.borrow_mut().seen(node, index, applied_there);
    }

    /// Sends a health check as a simple request: without custom headers it needs no CORS preflight, which could hang. Only
    /// the headers that the deployment requires are sent, because a gateway may answer in place of the node without them.
    pub(super) fn start_probe(&self, probe: AttemptId, node: NodeId, url: &str) {
        let is_foreign = self.0.core.borrow().is_foreign(node);
        let headers = if is_foreign { Vec::new() } else { self.0.rules.extra.of_request().collect() };
        let request = Request::health_at(url, &self.0.paths.health).with_headers(headers);
        self.spawn_attempt(probe, self.0.transport.send(request), move |driver, result| {
            // A report is short, and a web page comes from a proxy, not from the node.
            let result = result.and_then(|response| match response.body {
                Body::TooLong => Err(TransportError::Truncated),
                _ => Ok(response),
            });
            let reply = answer::reply(&result, Expected::NoPage);
            let response = result.ok();
            let is_text = response.as_ref().is_some_and(|response| matches!(response.body, Body::Other(_)));
            // After a full report, a text comes from a proxy.
            let is_news = !is_text || driver.0.core.borrow().reported_features_of(node).is_none();
            let report = response.as_ref().filter(|_| is_news).and_then(answer::health_report);
            let applied = report.as_ref().and_then(|report| report.last_applied);
            driver.event(Event::ProbeEnded { probe, reply, report });
            // Only the report shows whether the node belongs to this cluster.
            if !driver.0.core.borrow().is_foreign(node) {
                driver.0.read_index.borrow_mut().reached(applied);
            }
        });
    }

    /// Fetches a small file from the page's own origin, bypassing every cache. Any response will do, even a 404. With
    /// gateways, that of any gateway will do, because the one that served the page may be gone.
    pub(super) fn start_control(&self, control: AttemptId) {
        let request = Request::simple(if self.0.gateways.are_configured() {
            gateways::CHECK_PATH
        } else {
            &self.0.paths.origin_check
        });
        self.spawn_attempt(control, self.0.transport.send(request), move |driver, result| {
            let reached = !matches!(result, Err(TransportError::Network));
            driver.event(Event::ControlEnded { control, reached });
        });
    }

    /// Runs a request until it ends or the core aborts it.
    fn spawn_attempt(
        &self,
        id: AttemptId,
        sending: LocalBoxFuture<'static, Result<Response, TransportError>>,
        ended: impl FnOnce(&Self, Result<Response, TransportError>) + 'static,
    ) {
        let (sending, handle) = abortable(sending);
        self.0.tasks.borrow_mut().insert(id, handle);
        let driver = self.clone();
        self.0.runtime.spawn(Box::pin(async move {
            // An error means that the core has aborted the request and needs no result.
            if let Ok(result) = sending.await {
                driver.0.tasks.borrow_mut().remove(&id);
                ended(&driver, result);
            }
        }));
    }

    /// Builds the request for this node, with the read index among its `headers` if required.
    fn request_to(
        &self,
        request: &ApiRequest,
        mut headers: Vec<(Rc<str>, Rc<str>)>,
        node: NodeId,
        base: &str,
        ignore_read_index: bool,
    ) -> Request {
        let mut url = address::at(base, &request.path);
        let wanted = self.0.read_index.borrow().wanted_from(node);
        if let Some(index) = wanted
            && request.method == Method::Get
            && !ignore_read_index
            && self.0.core.borrow().applied_by(node) < index
            && self.0.core.borrow().features_of(node).min_index
        {
            match request.access {
                Access::Authenticated => headers.push(("X-Raft-Min-Index".into(), index.to_string().into())),
                Access::Public | Access::Anonymous => {
                    let joint = if url.contains('?') { '&' } else { '?' };
                    url.push_str(&format!("{joint}minIndex={index}"));
                }
            }
        }
        let cache = match request.method {
            Method::Get if headers.is_empty() => Cache::Bypassed,
            Method::Get => self.0.fresh_reads.borrow().cache_for(&url),
            _ => Cache::Allowed,
        };
        let body = request.body.clone();
        Request { method: request.method, url, headers, body, cache, body_at_most: Request::MAX_BODY_BYTES }
    }
}
