//! Event streams over `fetch`, which, unlike `EventSource`, gives access to headers, status and errors, and lets a
//! stream continue on another node. The rules are in `sse`.

mod connection;
mod presence;

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;

use futures_util::future::{AbortHandle, Either, LocalBoxFuture, abortable, select};
use gloo_timers::future::TimeoutFuture;
use serde::{Deserialize, Serialize};
use wasm_bindgen_futures::spawn_local;

use crate::Client;
use crate::listening::Listening;
use crate::sse::{Backoff, Novelty, Resume, Silence, SseEvent};
use crate::stream_route::{ASKED_AGAIN, StreamRoute};
use failover::{Duration, Failover, NodeSnapshot, NodeState, Timestamp};

use connection::{Chunk, Connection, Disconnection};

pub use presence::{Presence, watch};

/// How long the response headers may take before the node is probed. Most nodes send them much sooner.
const PROBE_WITHOUT_HEADERS_AFTER: Duration = Duration::from_secs(3);

/// A notification to the listener of a stream.
#[derive(Clone, Debug, Deserialize, PartialEq, Eq, Serialize)]
#[allow(missing_docs, reason = "the comment of a variant explains its fields")]
pub enum StreamEvent {
    /// Connected to the node with this base URL.
    Opened { node: Box<str> },
    /// If the stream has ids, no event is reported twice.
    Event(SseEvent),
    /// Events may have been lost, so the state has to be read again.
    Gap,
    /// The connection ended or could not be established. Another one follows.
    Lost,
    /// No node offers this stream. The nodes are asked again after a while.
    Unsupported,
}

/// The position reached in a stream, shared by its successive connections.
pub type SharedResume = Rc<RefCell<Resume>>;

/// An open stream. Dropping it closes the connection.
#[must_use]
pub struct Stream(AbortHandle);

impl Drop for Stream {
    fn drop(&mut self) {
        self.0.abort();
    }
}

impl Client {
    /// Opens the stream of Server-Sent Events at `path` on a usable node, and on another one whenever it breaks off,
    /// until the returned value is dropped.
    pub fn open_stream(&self, path: &str, listener: impl Fn(StreamEvent) + 'static) -> Stream {
        open(self, path, SharedResume::default(), listener)
    }
}

/// Opens a stream as [`Client::open_stream`] does, but continues from the position `resume`.
pub fn open(client: &Client, path: &str, resume: SharedResume, listener: impl Fn(StreamEvent) + 'static) -> Stream {
    let subscriber = Subscriber {
        client: client.clone(),
        path: Rc::from(path),
        resume,
        route: RefCell::default(),
        listener: Rc::new(listener),
    };

    let (task, abort_handle) = abortable(subscriber.run());
    spawn_local(async move {
        // An error means that the stream was aborted because nobody listens any more.
        let _ = task.await;
    });
    Stream(abort_handle)
}

/// Keeps one stream open, on one node after another.
struct Subscriber {
    client: Client,
    path: Rc<str>,
    resume: SharedResume,
    route: RefCell<StreamRoute>,
    listener: Rc<dyn Fn(StreamEvent)>,
}

/// Why a connection ended, and how long it lasted.
struct ConnectionEnd {
    reason: Disconnection,
    lasted: Duration,
    has_received_data: bool,
}

impl ConnectionEnd {
    const fn never_opened(reason: Disconnection) -> Self {
        Self { reason, lasted: Duration::ZERO, has_received_data: false }
    }
}

/// What is known about an open connection.
struct ConnectionState {
    node_url: Arc<str>,
    opened_at: Timestamp,
    listening: Listening,
    /// Whether the node has passed a probe during the present silence.
    has_passed_probe: bool,
}

type NextChunk<'a> = LocalBoxFuture<'a, Chunk>;

impl Subscriber {
    /// Connects, reads until the connection ends, and connects again after a delay.
    async fn run(self) {
        let mut backoff = Backoff::default();
        loop {
            let snapshot = self.client.snapshot();
            let node = self.route.borrow().choose(&snapshot).map(|index| &snapshot.nodes[index]);
            let end = match node {
                Some(node) => self.connect_and_read(node).await,
                None => ConnectionEnd::never_opened(Disconnection::Refused),
            };

            let delay = if let Some(node) = node
                && end.reason == Disconnection::NotOffered
            {
                self.route.borrow_mut().not_offered_at(Arc::clone(&node.url));
                if !self.route.borrow().nobody_offers_it(&self.client.snapshot()) {
                    continue;
                }

                self.route.borrow_mut().ask_all_again();
                (self.listener)(StreamEvent::Unsupported);
                ASKED_AGAIN
            } else {
                self.report_loss(node, end.reason);
                backoff.after(end.lasted, end.has_received_data, js_sys::Math::random())
            };
            TimeoutFuture::new(timer_ms(delay)).await;
        }
    }

    /// Handles the end of a connection to `node`, or that there was no node to connect to.
    fn report_loss(&self, node: Option<&NodeSnapshot>, reason: Disconnection) {
        (self.listener)(StreamEvent::Lost);

        let Some(node) = node else {
            // The nodes that might offer the stream have left the list.
            self.route.borrow_mut().ask_all_again();
            return;
        };

        if matches!(reason, Disconnection::Unreachable | Disconnection::Broken | Disconnection::Ended) {
            self.spawn_probe(Arc::clone(&node.url));
        }

        self.route.borrow_mut().failed_at(Arc::clone(&node.url));
    }

    fn spawn_probe(&self, node_url: Arc<str>) {
        let client = self.client.clone();
        spawn_local(async move { probe(&client, &node_url).await });
    }

    async fn connect_and_read(&self, node: &NodeSnapshot) -> ConnectionEnd {
        let cluster_id = node.health.as_ref().and_then(|health| health.cluster_id.as_deref());
        self.resume.borrow_mut().cluster_is(cluster_id);

        let can_resume = self.client.has_event_ids(&node.url) == Some(true);
        let last_id = if can_resume { self.resume.borrow().last_id().map(str::to_owned) } else { None };
        let is_resumed = last_id.is_some();

        let keeps_waiting = |waited| self.keeps_waiting_for_headers(&node.url, waited);
        let connection =
            match Connection::open(&self.client, node.index, &node.url, &self.path, last_id, &keeps_waiting).await {
                Ok(connection) => connection,
                Err(reason) => return ConnectionEnd::never_opened(reason),
            };

        (self.listener)(StreamEvent::Opened { node: Box::from(&*node.url) });
        let is_reconnection = self.resume.borrow_mut().opened();
        if is_reconnection && !is_resumed {
            (self.listener)(StreamEvent::Gap);
        }

        let opened_at = self.client.now();
        let listening = Listening::new(opened_at, self.client.promised_heartbeat_interval(&node.url));
        let mut state =
            ConnectionState { node_url: Arc::clone(&node.url), opened_at, listening, has_passed_probe: false };
        let reason = self.read_until_closed(&connection, &mut state).await;

        let is_fault_of_node = connection.is_fault_of_node(reason).await;
        if is_fault_of_node {
            self.client.stream_lost(&node.url, state.listening.last_heard());
        }

        ConnectionEnd {
            reason,
            lasted: self.client.now().since(opened_at),
            has_received_data: state.listening.received(),
        }
    }

    /// Decides whether to wait longer for the response headers of a node. The node is probed when they are late, and
    /// given up when it has failed or when another node may be faster.
    fn keeps_waiting_for_headers(&self, node_url: &Arc<str>, waited: Duration) -> bool {
        // This is called once a second, so the node is probed once.
        let probe_window = PROBE_WITHOUT_HEADERS_AFTER..PROBE_WITHOUT_HEADERS_AFTER + Duration::from_secs(1);
        if probe_window.contains(&waited) {
            self.spawn_probe(Arc::clone(node_url));
        }

        let is_alive = self.client.find(node_url).is_some_and(|(_, state, _)| state != NodeState::Failed);
        if !is_alive {
            return false;
        }

        let should_move = self.route.borrow_mut().leaves_mute(&self.client.snapshot(), node_url, waited);
        !should_move
    }

    async fn read_until_closed(&self, connection: &Connection, state: &mut ConnectionState) -> Disconnection {
        loop {
            match self.next_chunk(connection, state).await {
                Chunk::Closed(reason) => return reason,
                Chunk::Bytes(_) if connection::is_silenced_by_drill(&self.client, &state.node_url) => {}
                Chunk::Bytes(bytes) => self.dispatch_events(&bytes, state),
            }
        }
    }

    /// Waits for the next chunk, and meanwhile decides at least once a second whether the connection is to be closed.
    async fn next_chunk(&self, connection: &Connection, state: &mut ConnectionState) -> Chunk {
        let mut next: NextChunk<'_> = Box::pin(connection.next());
        loop {
            let started_at = self.client.now();
            let wait = state.listening.wait(started_at);
            if let Either::Left((chunk, _)) = select(&mut next, TimeoutFuture::new(timer_ms(wait))).await {
                return chunk;
            }

            state.listening.woken(started_at, wait, self.client.now());

            let now = self.client.now();
            let index = match self.check_node(state, now) {
                Ok(index) => index,
                Err(reason) => return Chunk::Closed(reason),
            };

            match state.listening.silence(now) {
                Silence::No => {}
                Silence::Dead => return Chunk::Closed(Disconnection::Refused),
                Silence::Suspicious if state.has_passed_probe => {}
                Silence::Suspicious => match self.probe_silent_node(index, connection, &mut next, state).await {
                    Some(chunk) => return chunk,
                    None => state.has_passed_probe = true,
                },
            }
        }
    }

    /// Returns the index of the node of a silent connection, or why the stream has to leave that node.
    fn check_node(&self, state: &ConnectionState, now: Timestamp) -> Result<usize, Disconnection> {
        let Some((index, node_state, state_since)) = self.client.find(&state.node_url) else {
            // The node has left the list.
            return Err(Disconnection::Refused);
        };

        if node_state == NodeState::Failed && state_since > state.opened_at {
            return Err(Disconnection::Refused);
        }
        if let Some(reason) = connection::broken_by_drill(&self.client, &state.node_url) {
            return Err(reason);
        }

        let should_move = if !state.listening.received() {
            let waited = now.since(state.opened_at);
            self.route.borrow_mut().leaves_mute(&self.client.snapshot(), &state.node_url, waited)
        } else if let Some(silence) = state.listening.silence_without_heartbeats(now) {
            self.route.borrow_mut().leaves_idle(silence)
        } else {
            false
        };
        if should_move || self.has_lost_quorum(index) {
            return Err(Disconnection::Refused);
        }
        Ok(index)
    }

    /// Returns whether the node at `index` has lost its quorum while the current node has not. Its heartbeats go on, but it
    /// learns of no event.
    fn has_lost_quorum(&self, index: usize) -> bool {
        self.client.0.driver.read(|core, _| {
            has_no_quorum(core, index) && core.current().is_some_and(|current| !has_no_quorum(core, current))
        })
    }

    /// Probes a node whose heartbeat is overdue. Returns `None` if it passes. Otherwise returns the chunk that has arrived
    /// meanwhile, or the end of the connection.
    async fn probe_silent_node(
        &self,
        index: usize,
        connection: &Connection,
        next: &mut NextChunk<'_>,
        state: &ConnectionState,
    ) -> Option<Chunk> {
        let is_gateway_up = connection.probe_gateway().await;
        if !is_gateway_up {
            return Some(Chunk::Closed(Disconnection::Refused));
        }

        self.client.stream_lost(&state.node_url, state.listening.last_heard());
        match select(next, Box::pin(self.client.probe_node(index))).await {
            Either::Left((chunk, _)) => Some(chunk),
            Either::Right((Ok(Some(check)), _)) if check.result.is_ok() => None,
            // The failover core already knows about the failure.
            Either::Right(_) => Some(Chunk::Closed(Disconnection::Refused)),
        }
    }

    /// Parses received bytes, and passes the new events in them to the listener.
    fn dispatch_events(&self, bytes: &[u8], state: &mut ConnectionState) {
        if !state.listening.received() {
            self.route.borrow_mut().heard_from(&state.node_url);
        }

        state.has_passed_probe = false;

        // The ids of such a node may start again with each connection, so nothing can be inferred from them.
        let ignores_ids = self.client.has_event_ids(&state.node_url) == Some(false);
        for mut event in state.listening.feed(bytes, self.client.now()) {
            if ignores_ids {
                event.id = None;
            }

            let novelty = self.resume.borrow_mut().see(&event);
            match novelty {
                Novelty::New => (self.listener)(StreamEvent::Event(event)),
                Novelty::Again => {}
                Novelty::Gap => (self.listener)(StreamEvent::Gap),
            }
        }

        if !ignores_ids {
            self.resume.borrow_mut().reached(state.listening.position());
        }
    }
}

fn has_no_quorum(core: &Failover, index: usize) -> bool {
    core.node_at(index).is_some_and(|node| core.may_be_outdated(node))
}

/// Has the failover core probe a node at once, so that the result affects requests too.
async fn probe(client: &Client, node_url: &str) {
    if let Some((index, ..)) = client.find(node_url) {
        // This fails only if the node has left the list meanwhile.
        let _ = client.probe_node(index).await;
    }
}

/// Converts `wait` to the milliseconds of a browser timer.
fn timer_ms(wait: Duration) -> u32 {
    u32::try_from(wait.as_millis()).unwrap_or(u32::MAX)
}
