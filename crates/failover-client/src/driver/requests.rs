//! The requests that the core asks for: attempts of calls, health checks, and the control fetch from the page's own origin.

use std::rc::Rc;
use std::sync::Arc;

use failover::{
    AttemptId, AttemptReason, CallFailure, CallId, CallResult, Completion, Duration, Event, FailureReason, NodeId,
    Replay, Reply, TraceStep, Unsendable,
};
use futures_util::future::{Either, LocalBoxFuture, abortable, select};

use super::results::result_of;
use super::{Caller, Driver, PendingCall, cut_off};
use crate::call::{Access, CallRequest};
use crate::http::{Cache, Headers, Request, Resend, Response, Transport as _, TransportError};
use crate::{Error, address, gateways};

pub(super) type Receiving = LocalBoxFuture<'static, Result<Response, TransportError>>;

impl Driver {
    pub(super) fn start_attempt(
        &self,
        call: CallId,
        attempt: AttemptId,
        node: NodeId,
        url: Arc<str>,
        ignore_read_index: bool,
    ) {
        let waiting = |waiting: &PendingCall| (waiting.request.clone(), waiting.caller.clone());
        let Some((asked, caller)) = self.0.calls.borrow().get(&call).map(waiting) else { return };
        let mut request = request_to(&url, &asked, self.0.rules.headers(&asked, caller.as_deref()));
        if asked.is_read {
            let min_index = self.min_index_for(node).filter(|_| !ignore_read_index);
            asked.protocol.conventions.prepare_read(&mut request, &asked, min_index);
        }
        let driver = self.clone();
        request.progress = Some(Rc::new(move |bytes| match bytes {
            0 => driver.event(Event::HeadersCame { attempt }),
            _ => driver.command(|core, now| core.body_arrived(attempt, bytes, now)),
        }));
        let receiving = if self.0.core.borrow().is_unconfirmed(node) {
            Box::pin(self.clone().transmit_after_check(Arc::clone(&url), request, asked.is_streamed))
        } else {
            self.transmit(request, asked.is_streamed)
        };
        self.spawn_attempt(attempt, receiving, move |driver, result| {
            let mark = driver.mark_of(&result);
            let reply = result.map_or_else(reply_of, |mut response| {
                (response.source.node, response.source.node_url) = (Some(node), Some(url));
                let received = driver.receive(&asked, attempt, response);
                let answer = received.answer.clone();
                driver.saw_index(node, answer.raft_index, asked.is_read && answer.status < 300);
                if let Some(waiting) = driver.0.calls.borrow_mut().get_mut(&call) {
                    waiting.answers.push(received);
                }
                Reply::Answer(answer)
            });
            driver.event(Event::AttemptEnded { attempt, reply });
            driver.saw_mark(node, mark);
        });
    }

    /// Sends a request once to the node at `index`, past the core, so that a failure does not affect the node's state.
    pub(crate) async fn send_to_node(
        &self,
        index: usize,
        asked: &CallRequest,
        caller: &Caller,
    ) -> Result<Response, Error> {
        let url = self.read(|core, now| core.snapshot(now).nodes.get(index).map(|node| Arc::clone(&node.url)));
        let url = url.ok_or_else(|| Error::unsendable(Unsendable::Request, "the list has no node at this index"))?;
        self.send_to_url(url, asked, caller).await
    }

    pub(crate) async fn send_to_url(
        &self,
        url: Arc<str>,
        asked: &CallRequest,
        caller: &Caller,
    ) -> Result<Response, Error> {
        if !self.until_trusted(&url, asked.may_be_secret()).await {
            return Err(Error::unsendable(Unsendable::Request, "the node has left the list"));
        }

        // Another cluster learns nothing about the user or the deployment.
        let headers = match (self.is_foreign(&url), asked.access) {
            (true, Access::Authenticated) => {
                return Err(Error::unsendable(Unsendable::Request, "the node belongs to another cluster"));
            }
            (true, _) => asked.headers.clone(),
            (false, _) => self.0.rules.headers(asked, caller.as_deref()),
        };
        if !asked.is_read {
            self.invalidate_shared_reads();
        }
        let (began, attempt) = (self.now(), AttemptId(0));
        let timeout = asked.timeout.unwrap_or_else(|| self.read(|core, _| core.policy().attempt_timeout));
        let receiving = self.transmit(request_to(&url, asked, headers), asked.is_streamed);
        let mut answers = Vec::new();
        let (result, reason) = match select(receiving, self.sleep(timeout)).await {
            Either::Left((Ok(mut response), _)) => {
                response.source.node = self.read(|core, _| core.node_at(core.find(&url)?.0));
                response.source.node_url = Some(Arc::clone(&url));
                answers.push(self.receive(asked, attempt, response));
                (CallResult::Answered { attempt }, None)
            }
            Either::Left((Err(TransportError::Unsendable(what)), _)) => {
                (CallResult::Failed(CallFailure::Unsendable(what)), None)
            }
            Either::Left((Err(_), _)) => (CallResult::Failed(CallFailure::Unreachable), Some(FailureReason::Network)),
            Either::Right(_) => (CallResult::Failed(CallFailure::TimedOut), Some(FailureReason::TimedOut)),
        };
        let waited = self.now().since(began);
        let (why, started_after) = (AttemptReason::First, Duration::ZERO);
        let trace = vec![TraceStep { attempt, node: url, why, started_after, ended_after: Some(waited), reason }];
        result_of(asked, &answers, Completion { result, trace, waited })
    }

    /// Sends a request, and reads its response unless the caller reads a success as a stream.
    fn transmit(&self, request: Request, is_streamed: bool) -> Receiving {
        let driver = self.clone();
        cut_off::once_more(request, move |request| driver.transmit_once(request, is_streamed))
    }

    /// Sends a request to a new node, unless its first health check shows that it belongs to another cluster.
    async fn transmit_after_check(
        self,
        base: Arc<str>,
        request: Request,
        is_streamed: bool,
    ) -> Result<Response, TransportError> {
        if !self.until_trusted(&base, false).await || self.is_foreign(&base) {
            return Err(TransportError::Network);
        }

        self.transmit(request, is_streamed).await
    }

    fn transmit_once(&self, mut request: Request, is_streamed: bool) -> Receiving {
        // A request with headers must not bypass the cache, because it would bypass that of preflights too.
        let url = (request.cache == Cache::Bypassed && !request.headers.is_empty()).then(|| request.url.clone());
        if let Some(url) = &url {
            request.cache = self.0.fresh_reads.borrow().cache_for(url);
        }
        let (driver, most, progress) = (self.clone(), request.max_body_bytes, request.progress.clone());
        let sending = self.0.transport.send(request);
        Box::pin(async move {
            let incoming = sending.await?;
            if is_streamed && incoming.head.is_success() {
                return Ok(incoming.unread());
            }
            let response = incoming.read(most, progress).await?;
            if let Some(url) = url.filter(|_| response.is_success()) {
                driver.0.fresh_reads.borrow_mut().answered(&url, response.is_cacheable());
            }
            Ok(response)
        })
    }

    /// Returns the log index that a read has to require of `node`, which may be behind what this page has seen.
    fn min_index_for(&self, node: NodeId) -> Option<u64> {
        let core = self.0.core.borrow();
        let wanted = self.0.read_index.borrow().wanted_from(node);
        wanted.filter(|index| core.applied_by(node) < *index && core.features_of(node).min_index)
    }

    /// Returns whether the response says that its node is in maintenance; `None` without a response.
    fn mark_of(&self, result: &Result<Response, TransportError>) -> Option<bool> {
        result.as_ref().ok().map(|response| self.0.protocol.conventions.marks_maintenance(response))
    }

    fn saw_mark(&self, node: NodeId, mark: Option<bool>) {
        let was_out = || self.read(|core, _| core.maintenance_of(core.index_of(node)?)).is_some();
        if let Some(is_marked) = mark.filter(|is_marked| *is_marked || was_out()) {
            self.command(|core, now| core.maintenance_marked(node, is_marked, now));
        }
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
        let mut request = Request::health_check(address::at(url, &self.0.protocol.health_path), headers);
        request.may_be_withheld = self.0.protocol.is_path_guessed;
        let url = Arc::from(url);
        let driver = self.clone();
        let receiving = cut_off::once_more(request, move |request| request.exchange(&driver.0.transport));
        self.spawn_attempt(probe, receiving, move |driver, result| {
            let (mark, mut listed) = (driver.mark_of(&result), None);
            let (reply, report) = match result {
                // A report is short.
                Ok(response) if response.payload.is_too_large => (Reply::Truncated, None),
                Ok(mut response) => {
                    driver.read_retry_after(&mut response);
                    (response.source.node, response.source.node_url) = (Some(node), Some(url));
                    let has_reported = driver.0.core.borrow().reported_features_of(node).is_some();
                    let (answer, report) = (driver.0.protocol.health)(&response, has_reported);
                    listed = report.as_ref().and_then(|_| driver.0.protocol.conventions.lists_maintenance(&response));
                    (Reply::Answer(answer), report)
                }
                Err(error) => (reply_of(error), None),
            };
            if report.is_some() {
                driver.0.core.borrow_mut().maintenance_supported(node, listed.is_some());
            }

            let applied = report.as_ref().and_then(|report| report.last_applied);
            driver.event(Event::ProbeEnded { probe, reply, report });
            driver.saw_mark(node, mark);
            if let Some(ids) = listed {
                driver.command(|core, now| core.maintenance_listed(node, ids, applied, now));
            }
            // Only the report shows whether the node belongs to this cluster.
            if !driver.0.core.borrow().is_foreign(node) {
                driver.0.read_index.borrow_mut().reached(applied);
            }
        });
    }

    /// Fetches a small file from the page's own origin, bypassing every cache. Any response will do, even a 404. With
    /// gateways, that of any gateway will do, because the one that served the page may be gone.
    pub(super) fn start_control(&self, control: AttemptId) {
        let request = Request::get(if self.0.gateways.are_configured() {
            gateways::CHECK_PATH
        } else {
            &self.0.origin_check_path
        });
        self.spawn_attempt(control, request.exchange(&self.0.transport), move |driver, result| {
            let reached = !matches!(result, Err(TransportError::Network));
            driver.event(Event::ControlEnded { control, reached });
        });
    }

    /// Runs a request until it ends or the core aborts it.
    fn spawn_attempt(
        &self,
        id: AttemptId,
        sending: Receiving,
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
}

/// Builds the request for the node at `base`. No cache answers a read.
fn request_to(base: &str, asked: &CallRequest, headers: Headers) -> Request {
    Request {
        method: Rc::clone(&asked.method),
        headers,
        body: asked.body.clone(),
        cache: if matches!(&*asked.method, "GET" | "HEAD") { Cache::Bypassed } else { Cache::Allowed },
        max_body_bytes: asked.max_body_bytes,
        resend: match asked.replay() {
            Replay::Repeatable if asked.is_read => Resend::Read,
            Replay::Keyed => Resend::Keyed,
            Replay::Repeatable | Replay::Once => Resend::Never,
        },
        ..Request::get(address::at(base, &asked.path))
    }
}

fn reply_of(error: TransportError) -> Reply {
    match error {
        TransportError::Network => Reply::NetworkError,
        TransportError::Unsendable(what) => Reply::Unsendable(what),
        TransportError::Truncated => Reply::Truncated,
    }
}
