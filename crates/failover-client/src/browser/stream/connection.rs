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
use crate::driver::ConnectionPermit;
use crate::gateways::Gateways;
use crate::http::response::REDIRECTED;
use crate::http::{Cache, Chunks, Headers, Incoming, Request};
use crate::stream_route::Head;
use crate::vcube::session::is_auth_error;
use crate::{Client, address};
use failover::Duration;

/// How often it is decided whether to go on waiting for the response headers. Some frameworks send them only with the
/// first event.
const HEADERS_POLL_INTERVAL_MS: u32 = 1_000;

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

/// What a connection delivers next.
pub(super) enum Chunk {
    Bytes(Vec<u8>),
    Closed(Disconnection),
}

/// A stream whose response headers have arrived. Dropping it closes the connection.
pub(super) struct Connection {
    chunks: RefCell<Chunks>,
    gateways: Gateways,
    /// The gateway that carries the stream, if any.
    gateway: Option<usize>,
    /// Released when the connection ends, however that happens.
    _permit: Option<ConnectionPermit>,
}

impl Connection {
    /// Opens the stream at `path` on the node at `base`, which has this index in the list. Where the node supports it,
    /// the stream continues after the event `last_id`. Until the response headers arrive, `keeps_waiting` is asked
    /// every second, with the time waited so far, whether to wait for them.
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
        let driver = &client.0.driver;
        let is_listed = driver.wait_until_trusted(base, true).await;
        if !is_listed || driver.is_foreign(base) {
            // The request may carry the user's identity, which another cluster must not receive.
            return Err(Disconnection::Refused);
        }

        let node = driver.read(|core, _| core.node_at(index));
        let permit = node.and_then(|node| ConnectionPermit::acquire(driver, node));

        let started_at = client.now();
        let mut sending = Box::pin(send_unless_drilled(client, base, path, last_id));
        let (incoming, gateway) = loop {
            match select(sending, TimeoutFuture::new(HEADERS_POLL_INTERVAL_MS)).await {
                Either::Left((response, _)) => break response?,
                Either::Right(((), still_sending)) => sending = still_sending,
            }

            let should_wait = keeps_waiting(client.now().since(started_at));
            if !should_wait {
                return Err(Disconnection::Unreachable);
            }
        };

        match Head::of(incoming.head.status, incoming.head.header("Content-Type")) {
            Head::Stream => {}
            Head::NotNow => return Err(Disconnection::Refused),
            Head::NotOffered => return Err(Disconnection::NotOffered),
        }

        let chunks = RefCell::new(incoming.chunks.ok_or(Disconnection::NotOffered)?);
        Ok(Self { chunks, gateways: driver.gateways().clone(), gateway, _permit: permit })
    }

    /// Waits for the next bytes or the end of the connection.
    pub async fn next(&self) -> Chunk {
        let gateway_down = async {
            match self.gateway {
                Some(gateway) => self.gateways.wait_until_down(gateway).await,
                None => std::future::pending().await,
            }
        };

        let next_chunk = poll_fn(|context| self.chunks.borrow_mut().poll_next_unpin(context));

        match select(next_chunk, pin!(gateway_down)).await {
            Either::Left((Some(Ok(bytes)), _)) => Chunk::Bytes(bytes),
            Either::Left((Some(Err(_)), _)) => Chunk::Closed(Disconnection::Broken),
            Either::Left((None, _)) => Chunk::Closed(Disconnection::Ended),
            Either::Right(_) => Chunk::Closed(Disconnection::Refused),
        }
    }

    /// Probes the gateway of the stream, and returns whether it is up or there is none. If it is not, a break or a
    /// silence says nothing about the node.
    pub async fn probe_gateway(&self) -> bool {
        match self.gateway {
            Some(gateway) => self.gateways.probe(gateway).await,
            None => true,
        }
    }

    /// Returns whether the node is at fault for a connection that has ended for this reason. That may take a probe of
    /// the gateway.
    pub async fn is_fault_of_node(&self, reason: Disconnection) -> bool {
        if reason != Disconnection::Broken {
            return false;
        }

        self.probe_gateway().await
    }
}

/// The response to the request for a stream, and the gateway that carries it.
type StreamResponse = (Incoming, Option<usize>);

async fn send_unless_drilled(
    client: &Client,
    base: &str,
    path: &str,
    last_id: Option<String>,
) -> Result<StreamResponse, Disconnection> {
    match active_drill(client, base) {
        Some(DrillKind::Hung) => std::future::pending().await,
        Some(DrillKind::Dead) => Err(Disconnection::Unreachable),
        Some(DrillKind::Status500 | DrillKind::Status503) => Err(Disconnection::Refused),
        Some(DrillKind::Slow) | None => {
            send_with_auth_fallback(client, &address::at(base, path), last_id.as_deref()).await
        }
    }
}

/// Sends the request for a stream, and repeats it with the user's token if it was refused without.
async fn send_with_auth_fallback(
    client: &Client,
    url: &str,
    last_id: Option<&str>,
) -> Result<StreamResponse, Disconnection> {
    let has_token = client.0.driver.caller().is_some_and(|caller| caller.token.is_some());
    let with_token = client.0.requires_identity.get();

    let (incoming, gateway) = send(client, url, last_id, with_token).await?;
    if with_token || !has_token || !is_auth_error(incoming.head.status) {
        return Ok((incoming, gateway));
    }

    drop(incoming);

    let (incoming, gateway) = send(client, url, last_id, true).await?;
    client.0.requires_identity.set(!is_auth_error(incoming.head.status));
    Ok((incoming, gateway))
}

async fn send(
    client: &Client,
    url: &str,
    last_id: Option<&str>,
    with_token: bool,
) -> Result<StreamResponse, Disconnection> {
    let driver = &client.0.driver;
    let request = stream_request(url, last_id, driver.standing_headers(with_token));

    match driver.gateways().route(request, Rc::new(Fetch)).await {
        (Ok(incoming), gateway) if incoming.head.status != REDIRECTED => Ok((incoming, gateway)),
        _ => Err(Disconnection::Unreachable),
    }
}

/// Returns the kind of the present drill of the node at `base`, if any.
fn active_drill(client: &Client, base: &str) -> Option<DrillKind> {
    client.0.driver.drills().of_request(base, client.now())
}

/// Returns whether the node at `base` takes part in a drill in which it sends nothing more.
pub(super) fn is_silenced_by_drill(client: &Client, base: &str) -> bool {
    matches!(
        active_drill(client, base),
        Some(DrillKind::Dead | DrillKind::Hung | DrillKind::Status500 | DrillKind::Status503)
    )
}

/// Returns why a drill of the node at `base` ends an open connection to it, if it does. A node that hangs keeps its
/// connections.
pub(super) fn broken_by_drill(client: &Client, base: &str) -> Option<Disconnection> {
    match active_drill(client, base)? {
        DrillKind::Dead => Some(Disconnection::Broken),
        DrillKind::Status500 | DrillKind::Status503 => Some(Disconnection::Ended),
        DrillKind::Hung | DrillKind::Slow => None,
    }
}

/// Builds the request for a stream. Without `last_id` and `headers` it needs no CORS preflight, which could hang.
fn stream_request(url: &str, last_id: Option<&str>, mut headers: Headers) -> Request {
    let needs_preflight = last_id.is_some() || !headers.is_empty();
    let cache = if needs_preflight { Cache::Allowed } else { Cache::Bypassed };

    headers.push(("Accept".into(), "text/event-stream".into()));
    if let Some(id) = last_id {
        headers.push(("Last-Event-ID".into(), id.into()));
    }

    Request { headers, cache, ..Request::get(url) }
}
