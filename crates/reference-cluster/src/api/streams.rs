//! The event streams (Server-Sent Events). A client that does not keep up is disconnected, so that nothing
//! accumulates for it.

use std::time::Duration;

use axum::body::{Body, Bytes};
use axum::extract::{Request, State};
use axum::http::HeaderName;
use axum::http::header::{CACHE_CONTROL, CONTENT_TYPE};
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use futures_util::stream::poll_fn;
use serde::Serialize;
use tokio::sync::broadcast::error::RecvError;
use tokio::sync::mpsc;
use tokio::time::{interval, sleep, timeout};

use super::error::ApiError;
use super::extract::Reader;
use super::{App, Node, Routes};
use crate::connection_limits::{ConnectionLimits, LimitReached};
use crate::store::recent::Since;
use crate::wire::{CommittedReservation, Gap, ReservationEvent};

/// The header with the last event that a client has received.
pub const LAST_EVENT_ID: HeaderName = HeaderName::from_static("last-event-id");
/// The query parameter with that event, for clients that cannot set headers.
const LAST_EVENT_ID_QUERY: &str = "lastEventId=";

/// Maximum number of concurrent streams of a node, and of those to a single address.
const MAX_STREAMS: usize = 512;
const MAX_STREAMS_PER_ADDRESS: usize = 128;
/// The interval between heartbeat comments, which are sent independently of events.
const HEARTBEAT: Duration = Duration::from_secs(5);
/// A client that accepts no data for this long is disconnected.
const SLOW_READER: Duration = Duration::from_secs(5);
/// Maximum number of frames waiting for the connection.
const FRAMES_WAITING: usize = 16;
/// Number of reservations read from the state at once.
const PORTION: usize = 64;
/// The request that made a reservation is counted just after the reservation has been applied. The metrics wait for
/// that.
const SETTLE: Duration = Duration::from_millis(20);
/// The interval at which Raft metrics are sent. They change with each heartbeat of the leader. After an election they
/// are sent immediately.
const RAFT_EVERY: Duration = Duration::from_secs(1);
/// If this node has not received a log index within this time, the index does not exist, because the data of the
/// cluster have been replaced since.
const UNHEARD_OF: Duration = Duration::from_secs(2);

pub fn routes() -> Routes {
    vec![
        ("/api/metrics/raft/events/stream", get(raft)),
        ("/api/metrics/reservations/events/stream", get(reservations)),
        ("/api/metrics/vcube/events/stream", get(vcube)),
        ("/api/cluster/view/stream", get(view)),
    ]
}

/// Creates the limits for the streams of a node.
pub fn limits() -> ConnectionLimits {
    ConnectionLimits::new(MAX_STREAMS, MAX_STREAMS_PER_ADDRESS)
}

/// The client has disconnected, did not keep up, or cannot receive the data.
pub struct Disconnected;

/// The sending end of a stream.
#[derive(Clone)]
pub struct Sink(mpsc::Sender<Bytes>);

impl Sink {
    async fn send(&self, frame: String) -> Result<(), Disconnected> {
        match timeout(SLOW_READER, self.0.send(frame.into())).await {
            Ok(Ok(())) => Ok(()),
            Ok(Err(_)) | Err(_) => Err(Disconnected),
        }
    }

    pub async fn event(&self, id: Option<u64>, name: Option<&str>, data: &impl Serialize) -> Result<(), Disconnected> {
        let data = serde_json::to_string(data).map_err(|error| {
            tracing::error!(%error, "an event cannot be written as JSON");
            Disconnected
        })?;
        let id = id.map_or_else(String::new, |id| format!("id: {id}\n"));
        let name = name.map_or_else(String::new, |name| format!("event: {name}\n"));
        self.send(format!("{id}{name}data: {data}\n\n")).await
    }

    async fn heartbeats(&self) -> Result<(), Disconnected> {
        let mut beat = interval(HEARTBEAT);
        loop {
            beat.tick().await;
            self.send(": heartbeat\n\n".into()).await?;
        }
    }
}

/// Opens a stream that `produce` writes to until it returns, the client disconnects, or the node ends.
pub fn open<F>(app: &App, reader: Reader, produce: impl FnOnce(App, Sink) -> F) -> Result<Response, ApiError>
where
    F: Future<Output = Result<(), Disconnected>> + Send + 'static,
{
    let place = app.streams.take(reader.0).map_err(|none| match none {
        LimitReached::Total => ApiError::TooManyStreams,
        LimitReached::Address => ApiError::TooManyStreamsFromHere,
    })?;
    let (sender, mut frames) = mpsc::channel(FRAMES_WAITING);
    let sink = Sink(sender);
    let produced = produce(app.clone(), sink.clone());
    let mut ending = app.ending.clone();
    tokio::spawn(async move {
        // The first of these ends the stream. The connection closes when the last sink has been dropped.
        tokio::select! {
            _ = ending.wait_for(|ending| *ending) => {}
            () = sink.0.closed() => {}
            _ = sink.heartbeats() => {}
            _ = produced => {}
        }
        drop(place);
    });
    let body = Body::from_stream(poll_fn(move |context| {
        frames.poll_recv(context).map(|frame| frame.map(Ok::<_, std::convert::Infallible>))
    }));
    let headers = [
        (CONTENT_TYPE, "text/event-stream"),
        (CACHE_CONTROL, "no-store"),
        // Without this header, a proxy that buffers responses would prevent the stream from arriving.
        (HeaderName::from_static("x-accel-buffering"), "no"),
    ];
    Ok((headers, body).into_response())
}

async fn raft(State(app): State<App>, reader: Reader) -> Result<Response, ApiError> {
    open(&app, reader, raft_events)
}

async fn raft_events(app: App, sink: Sink) -> Result<(), Disconnected> {
    let mut metrics = app.raft.metrics();
    loop {
        let delivery = {
            let now = metrics.borrow_and_update();
            (now.current_term, now.current_leader, now.state)
        };
        sink.event(None, None, &app.raft_metrics()).await?;
        let changed = metrics.wait_for(|now| (now.current_term, now.current_leader, now.state) != delivery);
        if let Ok(Err(_)) = timeout(RAFT_EVERY, changed).await {
            return Err(Disconnected);
        }
    }
}

async fn vcube(State(app): State<App>, reader: Reader) -> Result<Response, ApiError> {
    let mut deliveries = app.vcube.deliveries();
    open(&app, reader, move |_, sink| async move {
        loop {
            match deliveries.recv().await {
                Ok(delivered) => {
                    if let Some(delivery) = delivered.delivery {
                        sink.event(None, None, &delivery).await?;
                    }
                }
                // Skipped messages do not matter, because only the newest state is relevant.
                Err(RecvError::Lagged(_)) => {}
                Err(RecvError::Closed) => return Err(Disconnected),
            }
        }
    })
}

async fn view(State(app): State<App>, reader: Reader) -> Result<Response, ApiError> {
    open(&app, reader, view_events)
}

/// Sends this node's assessment of the others immediately, and after each change of it, of the term or of the leader.
async fn view_events(app: App, sink: Sink) -> Result<(), Disconnected> {
    let (mut changes, mut metrics) = (app.diagnosis.changes(), app.raft.metrics());
    loop {
        changes.borrow_and_update();
        let delivery = {
            let now = metrics.borrow_and_update();
            (now.current_term, now.current_leader)
        };
        sink.event(None, None, &app.cluster_view()).await?;
        tokio::select! {
            changed = changes.changed() => changed.map_err(|_| Disconnected)?,
            elected = metrics.wait_for(|now| (now.current_term, now.current_leader) != delivery) => {
                elected.map_err(|_| Disconnected)?;
            }
        }
    }
}

async fn reservations(State(app): State<App>, reader: Reader, request: Request) -> Result<Response, ApiError> {
    let after = last_event_id(&request)?;
    open(&app, reader, move |app, sink| reservation_events(app, sink, after))
}

/// Returns the index after which the client wants to continue, from its header or its query.
fn last_event_id(request: &Request) -> Result<Option<u64>, ApiError> {
    let header = request.headers().get(LAST_EVENT_ID).map(|value| value.to_str().unwrap_or("?"));
    let query = request.uri().query().unwrap_or("");
    let wanted = header.or_else(|| query.split('&').find_map(|pair| pair.strip_prefix(LAST_EVENT_ID_QUERY)));
    let parsed = wanted.filter(|id| !id.is_empty()).map(str::parse).transpose();
    parsed.map_err(|_| ApiError::Invalid("The last event id must be a number.".into()))
}

impl Node {
    fn reservation_event(&self, reservation: Option<CommittedReservation>) -> ReservationEvent {
        ReservationEvent { metrics: self.meters.reservation_metrics(), reservation }
    }

    /// Returns whether, as far as this node knows, no log of this cluster contains `index`.
    fn beyond_the_log(&self, index: u64) -> bool {
        let last_log_index = self.raft.metrics().borrow().last_log_index.unwrap_or(0);
        index > last_log_index.max(self.state.applied_index()) && self.raft_position().quorum
    }
}

/// Sends every reservation committed after `after` exactly once, whichever nodes the client uses. Without `after`,
/// the stream begins with the present metrics and log index, so that a client can continue on another node even if it
/// has not received a reservation.
async fn reservation_events(app: App, sink: Sink, after: Option<u64>) -> Result<(), Disconnected> {
    let mut applied = app.state.applied();
    let mut last = match after {
        Some(index) => index,
        None => {
            let now = app.state.applied_index();
            sink.event(Some(now), None, &app.reservation_event(None)).await?;
            now
        }
    };
    loop {
        applied.borrow_and_update();
        match app.state.read(|state| state.recent.since(last, PORTION)) {
            Since::Gap => last = gap(&app, &sink).await?,
            Since::Events(events) if events.is_empty() => match timeout(UNHEARD_OF, applied.changed()).await {
                Ok(Ok(())) => {}
                Ok(Err(_)) => return Err(Disconnected),
                Err(_) if app.beyond_the_log(last) => last = gap(&app, &sink).await?,
                Err(_) => {}
            },
            Since::Events(events) => {
                sleep(SETTLE).await;
                for event in events {
                    let data = app.reservation_event(Some(event.reservation));
                    sink.event(Some(event.index), None, &data).await?;
                    last = event.index;
                }
            }
        }
    }
}

/// Reports a gap. Returns the index after which the stream continues.
async fn gap(app: &Node, sink: &Sink) -> Result<u64, Disconnected> {
    let index = app.state.applied_index();
    sink.event(Some(index), Some("gap"), &Gap { index }).await?;
    Ok(index)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_reader_that_takes_nothing_is_let_go_and_nothing_is_gathered_for_it() {
        let (sender, frames) = mpsc::channel(2);
        let sink = Sink(sender);
        let started = tokio::time::Instant::now();
        let mut sent = 0;
        while sink.event(Some(sent), None, &Gap { index: sent }).await.is_ok() {
            sent += 1;
        }
        assert!(started.elapsed() >= SLOW_READER);
        assert_eq!((sent, frames.len()), (2, 2));
    }
}
