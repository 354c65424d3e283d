//! Sends a request through the gateways.

use std::pin::pin;

use futures_util::future::{Either, LocalBoxFuture, select};
use serde_json::Value;

use super::Gateways;
use super::list::{GatewayList, State};
use crate::http::{Incoming, Request, Resend, Response, Transport, TransportError};

/// What a gateway may answer in place of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum OwnAnswer {
    /// It is full, and has not passed the request on.
    Busy,
    /// Its connection to the node has failed, which may be the fault of either.
    NodeUnreachable,
}

impl OwnAnswer {
    pub fn of(response: &Response) -> Option<Self> {
        let says = |code: &str| serde_json::from_str::<Value>(&response.text()).is_ok_and(|body| body["error"] == code);
        match response.status {
            503 if says("gateway_busy") => Some(Self::Busy),
            502 if says("node_unreachable") => Some(Self::NodeUnreachable),
            _ => None,
        }
    }
}

impl Gateways {
    /// Returns whether a request to `url` goes through a gateway.
    fn carry(&self, url: &str) -> bool {
        url.starts_with('/') && self.are_configured()
    }

    /// Sends a request through the first gateway that responds and is not full. If that one cannot reach the node, a second
    /// one is asked. Also returns the gateway that was tried last; `None` for a request that needs none.
    pub async fn route(
        &self,
        request: Request,
        transport: &dyn Transport,
    ) -> (Result<Incoming, TransportError>, Option<usize>) {
        if !self.carry(&request.url) {
            return (transport.send(request).await, None);
        }
        self.check_due();
        let mut untried = self.read(|list| list.order_for(&request.url));
        let may_move = request.resend != Resend::Never;
        let (mut result, mut last, mut own_answer) = (Err(TransportError::Network), None, None);
        // `was_resent` says whether an earlier copy may have reached the node.
        let (mut wants_second_opinion, mut was_resent) = (may_move, false);
        // A gateway that is down is tried last, because it may be back.
        while let Some(gateway) = self.read(|list| list.first_up(&untried)).or(untried.first().copied()) {
            untried.retain(|other| *other != gateway);
            if !may_move && !self.responds(gateway).await && !untried.is_empty() {
                continue;
            }
            let sending = pin!(self.send_through(gateway, &request, transport));
            let should_move =
                |list: &GatewayList| may_move && list.state(gateway) != State::Up && list.first_up(&untried).is_some();
            let ended = match select(sending, pin!(self.until(should_move))).await {
                Either::Left((result, _)) => Some(result),
                Either::Right(_) => None,
            };
            own_answer = ended.as_ref().and_then(|result| OwnAnswer::of(&result.as_ref().ok()?.head));
            let goes_on = match (&ended, own_answer) {
                (_, Some(OwnAnswer::Busy)) => true,
                (_, Some(OwnAnswer::NodeUnreachable)) => {
                    // The page's own origin, which comes last, may be this very gateway.
                    let has_another = self.read(|list| list.first_up(&untried).is_some_and(|next| next < list.len()));
                    std::mem::take(&mut wants_second_opinion) && has_another
                }
                (Some(Ok(_) | Err(TransportError::Unsendable(_))), None) => false,
                (Some(Err(_)), None) => !self.responds(gateway).await && may_move,
                (None, None) => true,
            };
            (result, last) = (ended.unwrap_or(Err(TransportError::Network)), Some(gateway));
            if !goes_on {
                break;
            }
            was_resent |= own_answer != Some(OwnAnswer::Busy);
        }
        // A refusal says nothing about the first copy, so the core has to apply its rules for a lost write.
        let is_refused = result.as_ref().is_ok_and(|incoming| incoming.head.status >= 300);
        if was_resent && is_refused && request.resend != Resend::Read && own_answer != Some(OwnAnswer::NodeUnreachable)
        {
            result = Err(TransportError::Network);
        }
        (result, last)
    }

    /// Sends the request through one gateway. A response that may be the gateway's own is read to its end.
    async fn send_through(
        &self,
        gateway: usize,
        request: &Request,
        transport: &dyn Transport,
    ) -> Result<Incoming, TransportError> {
        self.expect_response(gateway);
        let url = format!("{}{}", self.read(|list| list.origin(gateway)), request.url);
        let mut incoming = transport.send(Request { url, ..request.clone() }).await?;
        if matches!(incoming.head.status, 502 | 503) {
            incoming = incoming.read(request.max_body_bytes, None).await?.into();
        }
        match OwnAnswer::of(&incoming.head) {
            Some(OwnAnswer::Busy) => self.update(|list| list.found_busy(gateway, self.now())),
            _ => self.heard(gateway),
        }
        Ok(incoming)
    }
}

/// Sends requests to paths through the gateways, and all others directly.
impl Transport for Gateways {
    fn send(&self, request: Request) -> LocalBoxFuture<'static, Result<Incoming, TransportError>> {
        if !self.carry(&request.url) {
            return self.0.transport.send(request);
        }
        let gateways = self.clone();
        Box::pin(async move { gateways.route(request, &*gateways.0.transport).await.0 })
    }
}
