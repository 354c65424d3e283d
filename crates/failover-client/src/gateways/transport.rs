//! Sends a request through the gateways.

use std::cell::Cell;
use std::pin::pin;
use std::rc::Rc;

use futures_util::future::{Either, LocalBoxFuture, select};

use super::Gateways;
use super::list::{GatewayList, State};
use crate::transport::{Method, Request, Response, Transport, TransportError};

/// Whether a request that may have reached its node can be sent through another gateway.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Resend {
    Allowed,
    /// It cannot, so the gateway is checked before the request is entrusted to it.
    Never,
}

/// What a gateway may answer in place of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum OwnAnswer {
    /// It is full, and has not passed the request on.
    Busy,
    /// Its connection to the node has failed, which may be the fault of either.
    NodeUnreachable,
}

impl OwnAnswer {
    fn of(response: &Response) -> Option<Self> {
        let code = || response.body.json()?.get("error")?.as_str();
        match response.status {
            503 if code() == Some("gateway_busy") => Some(Self::Busy),
            502 if code() == Some("node_unreachable") => Some(Self::NodeUnreachable),
            _ => None,
        }
    }
}

/// The result of a request, and how it came about.
pub(crate) struct Routed<T> {
    pub result: Result<T, TransportError>,
    /// The gateway that was tried last; `None` for a request that needs none.
    pub gateway: Option<usize>,
    /// Whether an earlier copy may have reached the node.
    pub was_resent: bool,
}

/// Sends a request to a URL, and calls the function when its headers have arrived.
type Send<'a, T> = &'a dyn Fn(String, Box<dyn FnOnce()>) -> LocalBoxFuture<'a, Result<T, TransportError>>;

impl Gateways {
    /// Returns whether a request to `url` goes through a gateway.
    fn carry(&self, url: &str) -> bool {
        url.starts_with('/') && self.are_configured()
    }

    /// Sends a request to `url` through the first gateway that responds and is not full. If that one cannot reach the node,
    /// a second one is asked.
    pub async fn route<T>(
        &self,
        url: &str,
        resend: Resend,
        send: Send<'_, T>,
        own_answer: fn(&T) -> Option<OwnAnswer>,
    ) -> Routed<T> {
        if !self.carry(url) {
            return Routed { result: send(url.to_owned(), Box::new(|| {})).await, gateway: None, was_resent: false };
        }
        self.check_due();
        let mut untried = self.read(|list| list.order_for(url));
        let mut routed = Routed { result: Err(TransportError::Network), gateway: None, was_resent: false };
        let mut wants_second_opinion = resend == Resend::Allowed;
        // A gateway that is down is tried last, because it may be back.
        while let Some(gateway) = self.read(|list| list.first_up(&untried)).or(untried.first().copied()) {
            untried.retain(|other| *other != gateway);
            if resend == Resend::Never && !self.responds(gateway).await && !untried.is_empty() {
                continue;
            }
            let has_headers = Rc::new(Cell::new(false));
            let on_headers = {
                let (gateways, has_headers) = (self.clone(), Rc::clone(&has_headers));
                Box::new(move || {
                    has_headers.set(true);
                    gateways.heard(gateway);
                })
            };
            self.expect_response(gateway);
            let sending = send(format!("{}{url}", self.read(|list| list.origin(gateway))), on_headers);
            let may_move = || resend == Resend::Allowed && !has_headers.get();
            let should_move = |list: &GatewayList| {
                may_move() && list.state(gateway) != State::Up && list.first_up(&untried).is_some()
            };
            let ended = match select(sending, pin!(self.until(should_move))).await {
                Either::Left((result, _)) => Some(result),
                Either::Right(_) => None,
            };
            routed.gateway = Some(gateway);
            let goes_on = match &ended {
                Some(Ok(response)) => {
                    self.heard(gateway);
                    match own_answer(response) {
                        Some(OwnAnswer::Busy) => true,
                        Some(OwnAnswer::NodeUnreachable) => {
                            // The page's own origin, which comes last, may be this very gateway.
                            let has_another =
                                self.read(|list| list.first_up(&untried).is_some_and(|next| next < list.len()));
                            let asks = std::mem::take(&mut wants_second_opinion) && has_another;
                            routed.was_resent |= asks;
                            asks
                        }
                        None => false,
                    }
                }
                Some(Err(TransportError::Unsendable(_))) => false,
                Some(Err(_)) => !self.responds(gateway).await && may_move(),
                None => true,
            };
            routed.result = ended.unwrap_or(Err(TransportError::Network));
            if !goes_on {
                break;
            }
            routed.was_resent |= routed.result.is_err();
        }
        routed
    }
}

/// A transport that sends requests to paths through the gateways, and all others directly.
pub(crate) struct GatewayTransport {
    pub gateways: Gateways,
    /// Whether writes may be sent twice, which needs an idempotency key. Reads always may.
    pub writes: Resend,
}

impl Transport for GatewayTransport {
    fn send(&self, request: Request) -> LocalBoxFuture<'static, Result<Response, TransportError>> {
        if !self.gateways.carry(&request.url) {
            return self.gateways.0.transport.send(request);
        }
        self.send_and_tell(request, Box::new(|| {}))
    }

    fn send_and_tell(
        &self,
        request: Request,
        on_headers: Box<dyn FnOnce()>,
    ) -> LocalBoxFuture<'static, Result<Response, TransportError>> {
        self.send_and_follow(request, on_headers, Rc::new(|_| {}))
    }

    fn send_and_follow(
        &self,
        request: Request,
        on_headers: Box<dyn FnOnce()>,
        on_bytes: Rc<dyn Fn(usize)>,
    ) -> LocalBoxFuture<'static, Result<Response, TransportError>> {
        let (gateways, transport) = (self.gateways.clone(), Rc::clone(&self.gateways.0.transport));
        if !gateways.carry(&request.url) {
            return transport.send_and_follow(request, on_headers, on_bytes);
        }
        let is_read = request.method == Method::Get;
        let resend = if is_read { Resend::Allowed } else { self.writes };
        let on_headers = Rc::new(Cell::new(Some(on_headers)));
        Box::pin(async move {
            let send = |url, heard: Box<dyn FnOnce()>| {
                let on_headers = Rc::clone(&on_headers);
                let both = move || [Some(heard), on_headers.take()].into_iter().flatten().for_each(|tell| tell());
                transport.send_and_follow(Request { url, ..request.clone() }, Box::new(both), Rc::clone(&on_bytes))
            };
            let Routed { result, was_resent, .. } = gateways.route(&request.url, resend, &send, OwnAnswer::of).await;
            match result {
                Ok(response) if OwnAnswer::of(&response) == Some(OwnAnswer::NodeUnreachable) => Ok(response),
                // A refusal says nothing about the first copy, so the core has to apply its rules for a lost write.
                Ok(response) if was_resent && !is_read && response.status >= 300 => Err(TransportError::Network),
                result => result,
            }
        })
    }
}
