//! Sends a request through the gateways.

use std::pin::pin;
use std::rc::Rc;

use futures_util::future::{Either, LocalBoxFuture, select};
use serde_json::Value;

use super::list::{GatewayList, State};
use super::routes::Destination;
use super::{Gateways, Sighting};
use crate::http::{Incoming, Request, Resend, Response, Transport, TransportError};

/// The header with the edition of a gateway's list of nodes.
const EDITION_HEADER: &str = "X-Node-List";

/// How often a request is sent again to one address at which a gateway does not list its node.
const MOST_REPEATS: u32 = 4;

/// What a gateway may answer in place of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum OwnAnswer {
    /// It is full, and has not passed the request on.
    Busy,
    /// Its list lacks the node, so it has not passed the request on.
    NotListed,
    /// Its connection to the node has failed, which may be the fault of either.
    NodeUnreachable,
}

impl OwnAnswer {
    pub fn of(response: &Response) -> Option<Self> {
        if !matches!(response.status, 502 | 503) {
            return None;
        }

        let body: Value = serde_json::from_str(&response.text()).ok()?;
        match (response.status, body["error"].as_str()?) {
            (503, "gateway_busy") => Some(Self::Busy),
            (503, "node_not_listed") => Some(Self::NotListed),
            (502, "node_unreachable") => Some(Self::NodeUnreachable),
            _ => None,
        }
    }
}

impl Gateways {
    /// Returns where a request goes; `None` if its machine can no longer be reached.
    fn destination_of(&self, request: &Request) -> Option<Destination> {
        self.0.routes.borrow().resolve(&request.url)
    }

    /// Returns whether a request goes through one of several gateways.
    fn carry(&self, destination: &Destination) -> bool {
        destination.url.starts_with('/') && self.are_configured()
    }

    /// Sends a request through the first gateway that responds, is not full and lists the node. If that one cannot reach the
    /// node, a second one is asked. Also returns the gateway that was tried last; `None` for a request that needs none.
    pub async fn route(
        &self,
        request: Request,
        transport: Rc<dyn Transport>,
    ) -> (Result<Incoming, TransportError>, Option<usize>) {
        let Some(destination) = self.destination_of(&request) else { return (Err(TransportError::Network), None) };
        if !self.carry(&destination) {
            return (self.send_directly(request, destination, transport).await, None);
        }
        self.check_due();
        let mut untried = self.read(|list| list.order_for(destination.position));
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
            let sending = pin!(self.send_through(gateway, &request, &destination, &*transport));
            let should_move =
                |list: &GatewayList| may_move && list.state(gateway) != State::Up && list.first_up(&untried).is_some();
            let ended = match select(sending, pin!(self.until(should_move))).await {
                Either::Left((result, _)) => Some(result),
                Either::Right(_) => None,
            };
            own_answer = ended.as_ref().and_then(|result| result.as_ref().ok()?.1);
            let ended = ended.map(|result| result.map(|(incoming, _)| incoming));
            let goes_on = match (&ended, own_answer) {
                (_, Some(OwnAnswer::Busy | OwnAnswer::NotListed)) => true,
                (_, Some(OwnAnswer::NodeUnreachable)) => {
                    // The page's own origin, which comes last, may be this very gateway.
                    let has_another =
                        self.read(|list| list.first_up(&untried).is_some_and(|next| list.is_listed(next)));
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
            was_resent |= !matches!(own_answer, Some(OwnAnswer::Busy | OwnAnswer::NotListed));
        }
        // A refusal says nothing about the first copy, so the core has to apply its rules for a lost write.
        let is_refused = result.as_ref().is_ok_and(|incoming| incoming.head.status >= 300);
        if was_resent && is_refused && request.resend != Resend::Read && own_answer != Some(OwnAnswer::NodeUnreachable)
        {
            result = Err(TransportError::Network);
        }
        (result, last)
    }

    /// Sends the request to the address of its node, now and not when the future is first polled. Behind a load balancer, that
    /// is several gateways, so a request that one does not pass on is sent again.
    fn send_directly(
        &self,
        request: Request,
        destination: Destination,
        transport: Rc<dyn Transport>,
    ) -> LocalBoxFuture<'static, Result<Incoming, TransportError>> {
        let gateways = self.clone();
        let request = Request { url: destination.url.clone(), ..request };
        let max_body_bytes = request.max_body_bytes;
        // Only a request with a key can be refused.
        let copy = destination.has_key.then(|| request.clone());
        let mut sending = transport.send(request);

        Box::pin(async move {
            let mut repeats = 0;
            loop {
                let mut incoming = sending.await?;
                let mut own_answer = None;
                if incoming.head.status == 503 && incoming.head.header(EDITION_HEADER).is_some() {
                    incoming = incoming.read(max_body_bytes, None).await?.into();
                    own_answer = OwnAnswer::of(&incoming.head);
                }
                gateways.report_sighting(&incoming.head, own_answer, &destination);

                let is_repeated = own_answer == Some(OwnAnswer::NotListed) && repeats < MOST_REPEATS;
                let Some(request) = copy.as_ref().filter(|_| is_repeated) else { return Ok(incoming) };
                repeats += 1;
                sending = transport.send(request.clone());
            }
        })
    }

    /// Sends the request through one gateway. A response that may be the gateway's own is read to its end, and returned with
    /// what it says.
    async fn send_through(
        &self,
        gateway: usize,
        request: &Request,
        destination: &Destination,
        transport: &dyn Transport,
    ) -> Result<(Incoming, Option<OwnAnswer>), TransportError> {
        self.expect_response(gateway);
        let url = format!("{}{}", self.read(|list| list.origin(gateway)), destination.url);
        let mut incoming = transport.send(Request { url, ..request.clone() }).await?;
        if matches!(incoming.head.status, 502 | 503) {
            incoming = incoming.read(request.max_body_bytes, None).await?.into();
        }

        let own_answer = OwnAnswer::of(&incoming.head);
        match own_answer {
            Some(OwnAnswer::Busy) => self.update(|list| list.found_busy(gateway, self.now())),
            _ => self.heard(gateway),
        }
        self.report_sighting(&incoming.head, own_answer, destination);
        Ok((incoming, own_answer))
    }

    fn report_sighting(&self, response: &Response, own_answer: Option<OwnAnswer>, destination: &Destination) {
        let Some(edition) = response.header(EDITION_HEADER) else { return };
        let Some(listener) = self.0.on_sighting.borrow().clone() else { return };

        let is_missing = own_answer == Some(OwnAnswer::NotListed);
        let missing = destination.node.as_ref().filter(|_| is_missing).map(|node| node.as_str());
        listener(Sighting { edition, missing });
    }
}

/// Sends requests to paths through the gateways, and all others directly.
impl Transport for Gateways {
    fn send(&self, request: Request) -> LocalBoxFuture<'static, Result<Incoming, TransportError>> {
        if let Some(destination) = self.destination_of(&request).filter(|destination| !self.carry(destination)) {
            return self.send_directly(request, destination, Rc::clone(&self.0.transport));
        }

        let gateways = self.clone();
        Box::pin(async move { gateways.route(request, Rc::clone(&gateways.0.transport)).await.0 })
    }
}
