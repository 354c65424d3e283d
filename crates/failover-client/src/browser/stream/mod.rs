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
use failover::{Duration, NodeSnapshot, NodeState, Timestamp};

use connection::{Chunk, Connection, Disconnection};

pub use presence::{Presence, watch};

/// Most nodes send response headers much sooner. Then it is checked whether the node is alive.
const LATE: Duration = Duration::from_secs(3);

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
    let route = RefCell::default();
    let follower =
        Follower { client: client.clone(), path: Rc::from(path), resume, route, listener: Rc::new(listener) };
    let (task, handle) = abortable(follower.follow());
    spawn_local(async move {
        // An error means that the stream was aborted because nobody listens any more.
        let _ = task.await;
    });
    Stream(handle)
}

struct Follower {
    client: Client,
    path: Rc<str>,
    resume: SharedResume,
    route: RefCell<StreamRoute>,
    listener: Rc<dyn Fn(StreamEvent)>,
}

/// Why a connection ended, and how long it lasted.
struct Ended {
    held: Duration,
    received: bool,
    why: Disconnection,
}

impl Ended {
    const fn at_once(why: Disconnection) -> Self {
        Self { held: Duration::ZERO, received: false, why }
    }
}

/// An open connection.
struct Open {
    url: Arc<str>,
    since: Timestamp,
    listening: Listening,
    /// Whether the node has proved during the present silence that it is alive.
    proved: bool,
}

type Next<'a> = LocalBoxFuture<'a, Chunk>;

impl Follower {
    async fn follow(self) {
        let mut backoff = Backoff::default();
        loop {
            let snapshot = self.client.snapshot();
            let chosen = self.route.borrow().choose(&snapshot).map(|index| snapshot.nodes[index].clone());
            let ended = match &chosen {
                None => Ended::at_once(Disconnection::Refused),
                Some(node) => self.connect(node).await,
            };
            let wait = match (ended.why, chosen) {
                (Disconnection::NotOffered, Some(node)) => {
                    self.route.borrow_mut().not_offered_at(node.url);
                    if !self.route.borrow().nobody_offers_it(&self.client.snapshot()) {
                        continue;
                    }
                    self.route.borrow_mut().ask_all_again();
                    (self.listener)(StreamEvent::Unsupported);
                    ASKED_AGAIN
                }
                (why, node) => {
                    (self.listener)(StreamEvent::Lost);
                    match node {
                        Some(node) => {
                            if matches!(why, Disconnection::Unreachable | Disconnection::Broken | Disconnection::Ended)
                            {
                                self.check(Arc::clone(&node.url));
                            }
                            self.route.borrow_mut().failed_at(node.url);
                        }
                        // The nodes that might offer the stream have left the list.
                        None => self.route.borrow_mut().ask_all_again(),
                    }
                    backoff.after(ended.held, ended.received, js_sys::Math::random())
                }
            };
            TimeoutFuture::new(timer_ms(wait)).await;
        }
    }

    /// Lets the failover core check the node, so that its result also affects requests.
    fn check(&self, url: Arc<str>) {
        let client = self.client.clone();
        spawn_local(async move {
            if let Some((index, ..)) = client.find(&url) {
                let _ = client.probe_node(index).await;
            }
        });
    }

    async fn connect(&self, node: &NodeSnapshot) -> Ended {
        let health = node.health.as_ref();
        self.resume.borrow_mut().cluster_is(health.and_then(|health| health.cluster_id.as_deref()));
        let resumes = self.client.event_ids_of(&node.url) == Some(true);
        let last_id = self.resume.borrow().last_id().filter(|_| resumes).map(str::to_owned);
        let resumed = last_id.is_some();
        let keeps_waiting = |waited| self.waits_for_headers(&node.url, waited);
        let connection =
            match Connection::open(&self.client, node.index, &node.url, &self.path, last_id, &keeps_waiting).await {
                Ok(connection) => connection,
                Err(why) => return Ended::at_once(why),
            };
        (self.listener)(StreamEvent::Opened { node: Box::from(&*node.url) });
        let again = self.resume.borrow_mut().opened();
        if again && !resumed {
            (self.listener)(StreamEvent::Gap);
        }
        let (now, promised) = (self.client.now(), self.client.heartbeats_of(&node.url));
        let mut open =
            Open { url: Arc::clone(&node.url), since: now, listening: Listening::new(now, promised), proved: false };
        let why = self.read(&connection, &mut open).await;
        if why == Disconnection::Broken && !connection.gateway_is_gone().await {
            self.client.stream_lost(&open.url, open.listening.last_heard());
        }
        Ended { held: self.client.now().since(open.since), received: open.listening.received(), why }
    }

    /// Returns whether to wait longer for the response headers of the node at `url`. It is checked when they are late, and
    /// given up when it has failed or when another node may be faster.
    fn waits_for_headers(&self, url: &Arc<str>, waited: Duration) -> bool {
        if (LATE..LATE + Duration::from_secs(1)).contains(&waited) {
            self.check(Arc::clone(url));
        }
        let lives = self.client.find(url).is_some_and(|(_, state, _)| state != NodeState::Failed);
        lives && !self.route.borrow_mut().leaves_mute(&self.client.snapshot(), url, waited)
    }

    async fn read(&self, connection: &Connection, open: &mut Open) -> Disconnection {
        let mut next: Next<'_> = Box::pin(connection.next());
        loop {
            let began = self.client.now();
            let wait = open.listening.wait(began);
            let chunk = match select(next, TimeoutFuture::new(timer_ms(wait))).await {
                Either::Left((chunk, _)) => chunk,
                Either::Right(((), unread)) => {
                    open.listening.woken(began, wait, self.client.now());
                    match self.supervise(connection, unread, open).await {
                        Ok(Either::Left(chunk)) => chunk,
                        Ok(Either::Right(unread)) => {
                            next = unread;
                            continue;
                        }
                        Err(why) => return why,
                    }
                }
            };
            match chunk {
                Chunk::Over(why) => return why,
                Chunk::Bytes(bytes) if !connection::is_silenced_by_drill(&self.client, &open.url) => {
                    self.apply(&bytes, open)
                }
                Chunk::Bytes(_) => {}
            }
            next = Box::pin(connection.next());
        }
    }

    fn apply(&self, bytes: &[u8], open: &mut Open) {
        if !open.listening.received() {
            self.route.borrow_mut().heard_from(&open.url);
        }
        open.proved = false;
        let ids_mean_nothing = self.client.gives_no_event_ids(&open.url);
        for mut event in open.listening.feed(bytes, self.client.now()) {
            if ids_mean_nothing {
                // The ids may start again with each connection, so nothing can be inferred from them.
                event.id = None;
            }
            let seen = self.resume.borrow_mut().see(&event);
            match seen {
                Novelty::New => (self.listener)(StreamEvent::Event(event)),
                Novelty::Again => {}
                Novelty::Gap => (self.listener)(StreamEvent::Gap),
            }
        }
        if !ids_mean_nothing {
            self.resume.borrow_mut().reached(open.listening.position());
        }
    }

    /// Returns whether the node at `index` has lost its quorum while the one in use has not. Its heartbeats go on, but it
    /// learns of no event.
    fn is_cut_off(&self, index: usize) -> bool {
        self.client.0.driver.read(|core, _| {
            let is_outdated = |index| core.node_at(index).is_some_and(|node| core.may_be_outdated(node));
            is_outdated(index) && core.current().is_some_and(|current| !is_outdated(current))
        })
    }

    /// Examines a silent connection. Returns the data that arrived meanwhile, or the read that is still pending.
    async fn supervise<'a>(
        &self,
        connection: &Connection,
        unread: Next<'a>,
        open: &mut Open,
    ) -> Result<Either<Chunk, Next<'a>>, Disconnection> {
        let now = self.client.now();
        // The node has left the list, or has failed since the stream was opened.
        let Some((index, state, since)) = self.client.find(&open.url) else { return Err(Disconnection::Refused) };
        if state == NodeState::Failed && since.since(open.since) > Duration::ZERO {
            return Err(Disconnection::Refused);
        }
        if let Some(why) = connection::broken_by_drill(&self.client, &open.url) {
            return Err(why);
        }
        let held = now.since(open.since);
        if !open.listening.received() && self.route.borrow_mut().leaves_mute(&self.client.snapshot(), &open.url, held) {
            return Err(Disconnection::Refused);
        }
        let is_quiet = |silent| self.route.borrow_mut().leaves_quiet(silent);
        if open.listening.silence_without_rhythm(now).is_some_and(is_quiet) || self.is_cut_off(index) {
            return Err(Disconnection::Refused);
        }
        match open.listening.silence(now) {
            Silence::No => Ok(Either::Right(unread)),
            Silence::Dead => Err(Disconnection::Refused),
            Silence::Suspicious if open.proved => Ok(Either::Right(unread)),
            Silence::Suspicious if connection.gateway_is_gone().await => Err(Disconnection::Refused),
            Silence::Suspicious => {
                self.client.stream_lost(&open.url, open.listening.last_heard());
                match select(unread, Box::pin(self.client.probe_node(index))).await {
                    Either::Left((chunk, _)) => Ok(Either::Left(chunk)),
                    Either::Right((Ok(Some(check)), unread)) if check.result.is_ok() => {
                        open.proved = true;
                        Ok(Either::Right(unread))
                    }
                    // The failover core already knows about the failure.
                    Either::Right(_) => Err(Disconnection::Refused),
                }
            }
        }
    }
}

/// Converts `wait` to the milliseconds of a browser timer.
fn timer_ms(wait: Duration) -> u32 {
    u32::try_from(wait.as_millis()).unwrap_or(u32::MAX)
}
