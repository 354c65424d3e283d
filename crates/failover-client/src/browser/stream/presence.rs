//! A stream to one particular node that is opened only to notice its end: a node that is killed or stopped is
//! detected immediately and not only by its next health check.

use std::sync::Arc;

use futures_util::future::{AbortHandle, Either, abortable, select};
use gloo_timers::future::TimeoutFuture;
use wasm_bindgen_futures::spawn_local;

use super::connection::{self, Chunk, Connection, Disconnection};
use super::{probe, timer_ms};
use crate::Client;
use crate::listening::Listening;
use crate::sse::{Backoff, Silence};
use crate::stream_route::ASKED_AGAIN;
use failover::{Duration, Timestamp};

/// How often the state of a failed node is read again. Health checks find out when it has recovered.
const UNUSABLE_POLL_INTERVAL: Duration = Duration::from_secs(1);

/// The watch of one node. Dropping it closes the connection.
#[must_use]
pub struct Presence(AbortHandle);

impl Drop for Presence {
    fn drop(&mut self) {
        self.0.abort();
    }
}

/// Keeps the stream at `path` of the node at `url` open while the node is usable, until the returned value is dropped.
/// When the stream is lost, the failover core is informed and `lost` is called. A node that offers no stream is asked
/// again after [`ASKED_AGAIN`].
pub fn watch(client: &Client, url: Arc<str>, path: &'static str, lost: impl Fn() + 'static) -> Presence {
    let client = client.clone();
    let (task, abort_handle) = abortable(async move { keep_connected(&client, url, path, lost).await });
    spawn_local(async move {
        // An error means that the watch was aborted.
        let _ = task.await;
    });
    Presence(abort_handle)
}

async fn keep_connected(client: &Client, url: Arc<str>, path: &str, on_lost: impl Fn()) {
    let mut backoff = Backoff::default();
    loop {
        let delay = match usable_index(client, &url) {
            Some(index) => connect_once(client, index, &url, path, &on_lost, &mut backoff).await,
            None => UNUSABLE_POLL_INTERVAL,
        };
        TimeoutFuture::new(timer_ms(delay)).await;
    }
}

/// Returns the index of the node at `url` if it is listed and usable.
fn usable_index(client: &Client, url: &str) -> Option<usize> {
    let (index, state, _) = client.find(url)?;
    if state.usable() { Some(index) } else { None }
}

/// Keeps one connection until it ends, and returns the delay before the next one.
async fn connect_once(
    client: &Client,
    index: usize,
    url: &str,
    path: &str,
    on_lost: &dyn Fn(),
    backoff: &mut Backoff,
) -> Duration {
    // Health checks find out whether a node that has not responded yet is alive.
    let keeps_waiting = |_| usable_index(client, url).is_some();
    let connection = match Connection::open(client, index, url, path, None, &keeps_waiting).await {
        Ok(connection) => connection,
        Err(Disconnection::NotOffered) => return ASKED_AGAIN,
        Err(reason) => {
            if reason == Disconnection::Unreachable {
                probe(client, url).await;
            }

            return backoff.after(Duration::ZERO, false, js_sys::Math::random());
        }
    };

    let (lasted, reason, last_heard) = read_until_closed(client, url, &connection).await;
    let is_fault_of_node = connection.is_fault_of_node(reason).await;
    drop(connection);

    if is_fault_of_node {
        client.stream_lost(url, last_heard);
        on_lost();
    } else {
        // A node that is shut down ends its streams normally, and so does every killed one in WebKit.
        probe(client, url).await;
    }

    backoff.after(lasted, true, js_sys::Math::random())
}

/// Reads until the connection ends. Returns how long it lasted, why it ended, and when the last bytes arrived.
async fn read_until_closed(
    client: &Client,
    url: &str,
    connection: &Connection,
) -> (Duration, Disconnection, Timestamp) {
    let opened_at = client.now();
    let mut listening = Listening::new(opened_at, client.promised_heartbeat_interval(url));
    let mut next = Box::pin(connection.next());

    let reason = loop {
        let started_at = client.now();
        let wait = listening.wait(started_at);
        match select(next, TimeoutFuture::new(timer_ms(wait))).await {
            Either::Left((Chunk::Closed(reason), _)) => break reason,
            Either::Left((Chunk::Bytes(bytes), _)) => {
                if !connection::is_silenced_by_drill(client, url) {
                    listening.feed(&bytes, client.now());
                }
                next = Box::pin(connection.next());
            }
            Either::Right(((), still_pending)) => {
                listening.woken(started_at, wait, client.now());
                next = still_pending;
            }
        }

        if let Some(reason) = connection::broken_by_drill(client, url) {
            break reason;
        }
        if listening.silence(client.now()) != Silence::No {
            break Disconnection::Broken;
        }
    };

    (client.now().since(opened_at), reason, listening.last_heard())
}
