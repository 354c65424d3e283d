//! One connection of an event stream: a request whose response does not end.

use std::cell::RefCell;
use std::future::poll_fn;
use std::pin::pin;
use std::rc::Rc;

use futures_util::future::{Either, select};
use futures_util::stream::StreamExt as _;
use gloo_timers::future::TimeoutFuture;

use crate::browser::Fetch;
use crate::drill::DrillKind;
use crate::driver::Socket;
use crate::gateways::Gateways;
use crate::http::response::REDIRECTED;
use crate::http::{Cache, Headers, Incoming, Parts, Request};
use crate::stream_route::Head;
use crate::vcube::session::is_refusal;
use crate::{Client, address};
use failover::Duration;

/// How often a connection whose response headers have not arrived is examined. Some frameworks send them with the first
/// event only.
const EXAMINED_MS: u32 = 1_000;

/// Why a connection was not established or has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Disconnection {
    /// It could not be established in time.
    Unreachable,
    /// It broke off, or its heartbeats stopped: the node may have died.
    Broken,
    /// The response ended normally: the node shuts down, or a proxy limits the duration of connections.
    Ended,
    /// The node did not answer with a stream this time, or it or its gateway is known to be down.
    Refused,
    /// The node does not offer this stream.
    NotOffered,
}

/// The next part of a connection.
pub(super) enum Chunk {
    Bytes(Vec<u8>),
    Over(Disconnection),
}

/// A stream whose response headers have arrived. Dropping it closes the connection.
pub(super) struct Connection {
    parts: RefCell<Parts>,
    gateways: Gateways,
    /// The gateway that carries the stream, if any.
    gateway: Option<usize>,
    /// It is held until the connection ends, however that happens.
    _socket: Option<Socket>,
}

impl Connection {
    /// Opens the stream at `path` on the node at `base`, which has this index in the list. Where the node supports
    /// it, the stream continues after the event `last_id`. Until the response headers arrive, `keeps_waiting` is asked every
    /// second, with the time waited so far, whether to wait for them.
    ///
    /// # Errors
    /// Returns why there is no connection.
    pub async fn open(
        client: &Client,
        index: usize,
        base: &str,
        path: &str,
        last_id: Option<String>,
        keeps_waiting: &dyn Fn(Duration) -> bool,
    ) -> Result<Self, Disconnection> {
        let is_listed = client.0.driver.until_trusted(base, true).await;
        if !is_listed || client.0.driver.is_foreign(base) {
            // The request may carry the user's identity, which another cluster must not receive.
            return Err(Disconnection::Refused);
        }
        let driver = &client.0.driver;
        let socket = driver.read(|core, _| core.node_at(index)).and_then(|node| Socket::take(driver, node));
        let sending = async {
            match drilled(client, base) {
                Some(DrillKind::Hung) => std::future::pending().await,
                Some(DrillKind::Dead) => Err(Disconnection::Unreachable),
                Some(DrillKind::Status500 | DrillKind::Status503) => Err(Disconnection::Refused),
                Some(DrillKind::Slow) | None => send_with_auth_fallback(client, address::at(base, path), last_id).await,
            }
        };
        let (began, mut sending) = (client.now(), Box::pin(sending));
        let (incoming, gateway) = loop {
            match select(sending, TimeoutFuture::new(EXAMINED_MS)).await {
                Either::Left((response, _)) => break response?,
                Either::Right((_, unanswered)) if keeps_waiting(client.now().since(began)) => sending = unanswered,
                Either::Right(_) => return Err(Disconnection::Unreachable),
            }
        };
        match Head::of(incoming.head.status, incoming.head.header("Content-Type")) {
            Head::Stream => {}
            Head::NotNow => return Err(Disconnection::Refused),
            Head::NotOffered => return Err(Disconnection::NotOffered),
        }
        let parts = RefCell::new(incoming.parts.ok_or(Disconnection::NotOffered)?);
        Ok(Self { parts, gateways: driver.gateways().clone(), gateway, _socket: socket })
    }

    /// Waits for the next bytes or the end of the connection.
    pub async fn next(&self) -> Chunk {
        let gateway_lost = async {
            match self.gateway {
                Some(gateway) => self.gateways.lost(gateway).await,
                None => std::future::pending().await,
            }
        };
        let part = poll_fn(|context| self.parts.borrow_mut().poll_next_unpin(context));
        let read = match select(part, pin!(gateway_lost)).await {
            Either::Left((read, _)) => read,
            Either::Right(_) => return Chunk::Over(Disconnection::Refused),
        };
        match read {
            Some(Ok(bytes)) => Chunk::Bytes(bytes),
            None => Chunk::Over(Disconnection::Ended),
            Some(Err(_)) => Chunk::Over(Disconnection::Broken),
        }
    }

    /// Returns whether the gateway of the stream does not respond, so that a break or a silence says nothing about the node.
    pub async fn gateway_is_gone(&self) -> bool {
        let Some(gateway) = self.gateway else { return false };
        !self.gateways.responds(gateway).await
    }
}

/// Sends the request for a stream, and repeats it with the user's token if it was refused without.
/// Also returns the gateway that carries it.
async fn send_with_auth_fallback(
    client: &Client,
    url: String,
    last_id: Option<String>,
) -> Result<(Incoming, Option<usize>), Disconnection> {
    let driver = &client.0.driver;
    let has_token = driver.caller().is_some_and(|caller| caller.token.is_some());
    let send = async |with_token| {
        let request = request(url.clone(), last_id.clone(), driver.standing_headers(with_token));
        match driver.gateways().route(request, Rc::new(Fetch)).await {
            (Ok(incoming), gateway) if incoming.head.status != REDIRECTED => Ok((incoming, gateway)),
            _ => Err(Disconnection::Unreachable),
        }
    };
    let wanted = client.0.requires_identity.get();
    let sent = send(wanted).await?;
    if wanted || !has_token || !is_refusal(sent.0.head.status) {
        return Ok(sent);
    }
    drop(sent);
    let sent = send(true).await?;
    client.0.requires_identity.set(!is_refusal(sent.0.head.status));
    Ok(sent)
}

/// Returns the kind of the present drill of the node at `base`, if any.
fn drilled(client: &Client, base: &str) -> Option<DrillKind> {
    client.0.driver.drills().of_request(base, client.now())
}

/// Returns whether the node at `base` takes part in a drill in which it sends nothing more.
pub(super) fn is_silenced_by_drill(client: &Client, base: &str) -> bool {
    matches!(
        drilled(client, base),
        Some(DrillKind::Dead | DrillKind::Hung | DrillKind::Status500 | DrillKind::Status503)
    )
}

/// Returns why a drill of the node at `base` ends an open connection to it, if it does. A node that hangs keeps its
/// connections.
pub(super) fn broken_by_drill(client: &Client, base: &str) -> Option<Disconnection> {
    match drilled(client, base)? {
        DrillKind::Dead => Some(Disconnection::Broken),
        DrillKind::Status500 | DrillKind::Status503 => Some(Disconnection::Ended),
        DrillKind::Hung | DrillKind::Slow => None,
    }
}

/// Without `last_id` and `carried` headers this is a simple request, which needs no CORS preflight that could hang.
fn request(url: String, last_id: Option<String>, carried: Headers) -> Request {
    let simple = last_id.is_none() && carried.is_empty();
    let mut headers = carried;
    headers.push(("Accept".into(), "text/event-stream".into()));
    headers.extend(last_id.map(|id| ("Last-Event-ID".into(), id.into())));
    let cache = if simple { Cache::Bypassed } else { Cache::Allowed };
    Request { headers, cache, ..Request::get(url) }
}
