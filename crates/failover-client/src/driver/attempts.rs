//! Sends an attempt of a call to the node that the core has chosen, and reports its progress and its end to the core.

use std::rc::Rc;
use std::sync::Arc;

use failover::{Answer, AttemptId, CallId, Event, NodeId, Replay, Reply};
use futures_util::future::{LocalBoxFuture, abortable};

use super::{Caller, Driver, truncation};
use crate::address;
use crate::call::CallRequest;
use crate::http::{Cache, Headers, Request, Resend, Response, Transport as _, TransportError};

pub(super) type ResponseFuture = LocalBoxFuture<'static, Result<Response, TransportError>>;

/// An attempt in flight.
struct Attempt {
    id: AttemptId,
    call: CallId,
    call_request: CallRequest,
    node: NodeId,
    node_url: Arc<str>,
}

impl Driver {
    /// Sends `call` to `node`. If the node hangs, nothing more happens here until the core aborts the attempt.
    pub(super) fn start_attempt(
        &self,
        call: CallId,
        id: AttemptId,
        node: NodeId,
        node_url: Arc<str>,
        ignore_read_index: bool,
    ) {
        let Some((call_request, caller)) = self.request_and_caller(call) else { return };

        let headers = self.0.header_rules.headers(&call_request, caller.as_deref());
        let mut request = http_request(&node_url, &call_request, headers);
        if call_request.is_read {
            let min_index = if ignore_read_index { None } else { self.min_index_for(node) };
            call_request.protocol.hooks.prepare_read(&mut request, &call_request, min_index);
        }

        let driver = self.clone();
        request.progress = Some(Rc::new(move |bytes| driver.report_progress(id, bytes)));

        let is_streamed = call_request.is_streamed;
        let pending_response = if self.0.core.borrow().is_unconfirmed(node) {
            Box::pin(self.clone().transmit_after_first_probe(Arc::clone(&node_url), request, is_streamed))
        } else {
            self.transmit(request, is_streamed)
        };

        let attempt = Attempt { id, call, call_request, node, node_url };
        self.spawn_request(id, pending_response, move |driver, result| driver.finish_attempt(attempt, result));
    }

    fn request_and_caller(&self, call: CallId) -> Option<(CallRequest, Caller)> {
        let calls = self.0.calls.borrow();
        let pending = calls.get(&call)?;
        Some((pending.request.clone(), pending.caller.clone()))
    }

    /// Returns the log index that a read has to require of `node`, which may be behind what this page has seen.
    fn min_index_for(&self, node: NodeId) -> Option<u64> {
        let min_index = self.0.read_index.borrow().wanted_from(node)?;

        let core = self.0.core.borrow();
        let may_lag = core.applied_by(node) < min_index;
        if may_lag && core.features_of(node).min_index { Some(min_index) } else { None }
    }

    /// Tells the core that the node is not silent. `bytes` is 0 for the headers, and otherwise the size of a chunk of
    /// the body.
    fn report_progress(&self, attempt: AttemptId, bytes: usize) {
        if bytes == 0 {
            self.event(Event::HeadersCame { attempt });
        } else {
            self.command(|core, now| core.body_arrived(attempt, bytes, now));
        }
    }

    /// Reports the end of an attempt to the core, which then completes the call, retries it, or waits for another attempt.
    fn finish_attempt(&self, attempt: Attempt, result: Result<Response, TransportError>) {
        let in_maintenance = self.maintenance_flag(&result);
        let reply = match result {
            Ok(response) => Reply::Answer(self.store_response(&attempt, response)),
            Err(error) => reply_for_error(error),
        };

        self.event(Event::AttemptEnded { attempt: attempt.id, reply });
        self.report_maintenance_flag(attempt.node, in_maintenance);
    }

    /// Keeps a response with its call until the core has chosen the result. Returns the summary that the core decides by.
    fn store_response(&self, attempt: &Attempt, mut response: Response) -> Answer {
        response.call.node = Some(attempt.node);
        response.call.node_url = Some(Arc::clone(&attempt.node_url));
        let classified = self.classify(&attempt.call_request, attempt.id, response);
        let answer = classified.answer.clone();

        // A node that has forwarded a write returns the leader's index, which it may not have applied itself.
        let is_applied_by_node = attempt.call_request.is_read && answer.status < 300;
        self.record_log_index(attempt.node, answer.raft_index, is_applied_by_node);

        if let Some(pending) = self.0.calls.borrow_mut().get_mut(&attempt.call) {
            pending.responses.push(classified);
        }
        answer
    }

    /// Records the log index of a response if it is plausible.
    fn record_log_index(&self, node: NodeId, index: Option<u64>, is_applied_by_node: bool) {
        let newest = self.newest_log_index();
        let plausible_index = {
            let core = self.0.core.borrow();
            index.filter(|index| !core.is_foreign(node) && core.believes_index(*index, newest))
        };

        self.0.read_index.borrow_mut().seen(node, plausible_index, is_applied_by_node);
    }

    /// Returns whether the response says that its node is in maintenance; `None` without a response.
    pub(super) fn maintenance_flag(&self, result: &Result<Response, TransportError>) -> Option<bool> {
        let response = result.as_ref().ok()?;
        Some(self.0.protocol.hooks.is_in_maintenance(response))
    }

    /// Tells the core that a node is in maintenance, or that it no longer is.
    pub(super) fn report_maintenance_flag(&self, node: NodeId, in_maintenance: Option<bool>) {
        let Some(in_maintenance) = in_maintenance else { return };

        if in_maintenance || self.was_in_maintenance(node) {
            self.command(|core, now| core.maintenance_marked(node, in_maintenance, now));
        }
    }

    fn was_in_maintenance(&self, node: NodeId) -> bool {
        self.read(|core, _| core.maintenance_of(core.index_of(node)?)).is_some()
    }

    /// Runs a request in the background, and passes its result to `on_end` unless the core aborts it first.
    pub(super) fn spawn_request(
        &self,
        id: AttemptId,
        response: ResponseFuture,
        on_end: impl FnOnce(&Self, Result<Response, TransportError>) + 'static,
    ) {
        let (response, abort_handle) = abortable(response);
        self.0.abort_handles.borrow_mut().insert(id, abort_handle);

        let driver = self.clone();
        self.0.runtime.spawn(Box::pin(async move {
            // An error means that the core has aborted the request and needs no result.
            let Ok(result) = response.await else { return };
            driver.0.abort_handles.borrow_mut().remove(&id);
            on_end(&driver, result);
        }));
    }

    /// Sends a request, and reads its response unless the caller reads a success as a stream.
    pub(super) fn transmit(&self, request: Request, is_streamed: bool) -> ResponseFuture {
        let driver = self.clone();
        truncation::retry_if_truncated(request, move |request| driver.transmit_once(request, is_streamed))
    }

    /// Sends a request to a node that is new in the list, unless its first probe shows that it belongs to another cluster.
    async fn transmit_after_first_probe(
        self,
        node_url: Arc<str>,
        request: Request,
        is_streamed: bool,
    ) -> Result<Response, TransportError> {
        let is_listed = self.wait_until_trusted(&node_url, false).await;
        if !is_listed || self.is_foreign(&node_url) {
            return Err(TransportError::Network);
        }

        self.transmit(request, is_streamed).await
    }

    fn transmit_once(&self, mut request: Request, is_streamed: bool) -> ResponseFuture {
        // A request with headers must not bypass the HTTP cache, because it would bypass the cache of preflights too.
        let mut revalidated_url = None;
        if request.cache == Cache::Bypassed && !request.headers.is_empty() {
            request.cache = self.0.revalidation.borrow().cache_mode(&request.url);
            revalidated_url = Some(request.url.clone());
        }

        let driver = self.clone();
        let max_body_bytes = request.max_body_bytes;
        let progress = request.progress.clone();
        let sending = self.0.transport.send(request);

        Box::pin(async move {
            let incoming = sending.await?;
            if is_streamed && incoming.head.is_success() {
                return Ok(incoming.into_streaming_response());
            }

            let response = incoming.read(max_body_bytes, progress).await?;
            if let Some(url) = revalidated_url
                && response.is_success()
            {
                driver.0.revalidation.borrow_mut().record_response(&url, response.is_cacheable());
            }
            Ok(response)
        })
    }
}

/// Builds the HTTP request of a call for one node. No cache may answer a read.
pub(super) fn http_request(node_url: &str, call: &CallRequest, headers: Headers) -> Request {
    let cache = if matches!(&*call.method, "GET" | "HEAD") { Cache::Bypassed } else { Cache::Allowed };
    let resend = match call.replay() {
        Replay::Repeatable if call.is_read => Resend::Read,
        Replay::Keyed => Resend::Keyed,
        Replay::Repeatable | Replay::Once => Resend::Never,
    };

    Request {
        method: Rc::clone(&call.method),
        headers,
        body: call.body.clone(),
        cache,
        max_body_bytes: call.max_body_bytes,
        resend,
        ..Request::get(address::at(node_url, &call.path))
    }
}

pub(super) fn reply_for_error(error: TransportError) -> Reply {
    match error {
        TransportError::Network => Reply::NetworkError,
        TransportError::Unsendable(what) => Reply::Unsendable(what),
        TransportError::Truncated => Reply::Truncated,
    }
}
