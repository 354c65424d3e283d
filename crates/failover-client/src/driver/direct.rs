//! Requests to one particular node. They bypass the core, so they do not fail over, and a failure does not affect the
//! node's state.

use std::sync::Arc;

use failover::{
    AttemptId, AttemptReason, CallFailure, CallResult, Completion, Duration, FailureReason, TraceStep, Unsendable,
};
use futures_util::future::{Either, select};

use super::attempts::http_request;
use super::results::call_result;
use super::{Caller, Driver};
use crate::Error;
use crate::call::{Access, CallRequest};
use crate::http::{Headers, Request, Response, TransportError};

/// The id of a direct request's only attempt, which the core never sees.
const ONLY_ATTEMPT: AttemptId = AttemptId(0);

impl Driver {
    /// Sends a request once to the node at `index` of the list.
    pub(crate) async fn send_to_node(
        &self,
        index: usize,
        request: &CallRequest,
        caller: &Caller,
    ) -> Result<Response, Error> {
        let node_url = self.read(|core, now| core.snapshot(now).nodes.get(index).map(|node| Arc::clone(&node.url)));
        let Some(node_url) = node_url else {
            return Err(Error::unsendable(Unsendable::Request, "the list has no node at this index"));
        };

        self.send_to_url(node_url, request, caller).await
    }

    /// Sends a request once to the node with this base URL.
    pub(crate) async fn send_to_url(
        &self,
        node_url: Arc<str>,
        request: &CallRequest,
        caller: &Caller,
    ) -> Result<Response, Error> {
        let is_listed = self.wait_until_trusted(&node_url, request.may_carry_credentials()).await;
        if !is_listed {
            return Err(Error::unsendable(Unsendable::Request, "the node has left the list"));
        }

        let is_foreign = self.is_foreign(&node_url);
        let headers = self.direct_headers(is_foreign, request, caller)?;
        if !request.is_read {
            self.0.coalescer.borrow_mut().invalidate();
        }

        let started_at = self.now();
        let timeout = request.timeout.unwrap_or_else(|| self.read(|core, _| core.policy().attempt_timeout));
        let outgoing = Request { may_leave_cluster: is_foreign, ..http_request(&node_url, request, headers) };
        let response = self.transmit(outgoing, request.is_streamed);

        let mut responses = Vec::new();
        let (result, reason) = match select(response, self.sleep(timeout)).await {
            Either::Left((Ok(mut response), _)) => {
                response.call.node = self.node_with_url(&node_url);
                response.call.node_url = Some(Arc::clone(&node_url));
                responses.push(self.classify(request, ONLY_ATTEMPT, response));
                (CallResult::Answered { attempt: ONLY_ATTEMPT }, None)
            }
            Either::Left((Err(TransportError::Unsendable(what)), _)) => {
                (CallResult::Failed(CallFailure::Unsendable(what)), None)
            }
            Either::Left((Err(_), _)) => (CallResult::Failed(CallFailure::Unreachable), Some(FailureReason::Network)),
            Either::Right(_) => (CallResult::Failed(CallFailure::TimedOut), Some(FailureReason::TimedOut)),
        };

        let waited = self.now().since(started_at);
        let step = TraceStep {
            attempt: ONLY_ATTEMPT,
            node: node_url,
            why: AttemptReason::First,
            started_after: Duration::ZERO,
            ended_after: Some(waited),
            reason,
        };

        call_result(request, &responses, Completion { result, trace: vec![step], waited })
    }

    /// Returns the headers for a direct request. Another cluster learns nothing about the user or the deployment.
    fn direct_headers(&self, is_foreign: bool, request: &CallRequest, caller: &Caller) -> Result<Headers, Error> {
        if !is_foreign {
            return Ok(self.0.header_rules.headers(request, caller.as_deref()));
        }
        if request.access == Access::Authenticated {
            return Err(Error::unsendable(Unsendable::Request, "the node belongs to another cluster"));
        }

        Ok(request.headers.clone())
    }
}
