//! A stream to one particular node that is opened only to notice its end: a node that is killed or stopped is
//! detected immediately and not only by its next health check.

use std::sync::Arc;

use futures_util::future::{AbortHandle, Either, abortable, select};
use gloo_timers::future::TimeoutFuture;
use wasm_bindgen_futures::spawn_local;

use super::connection::{self, Chunk, Connection, Disconnection};
use super::timer_ms;
use crate::Client;
use crate::listening::Listening;
use crate::sse::{Backoff, Silence};
use crate::stream_route::ASKED_AGAIN;
use failover::{Duration, Timestamp};

/// How often the state of a failed node is read again. Health checks find out when it has recovered.
const AWAY: Duration = Duration::from_secs(1);

/// The watch of one node. Dropping it closes the connection.
#[must_use]
pub struct Presence(AbortHandle);

impl Drop for Presence {
    fn drop(&mut self) {
        self.0.abort();
    }
}

/// Keeps the stream at `path` of the node at `url` open while the node is usable, until the returned value is dropped. When the
/// stream is lost, the failover core is informed and `lost` is called. A node that offers no stream is asked again
/// after [`ASKED_AGAIN`].
pub fn watch(client: &Client, url: Arc<str>, path: &'static str, lost: impl Fn() + 'static) -> Presence {
    let client = client.clone();
    let (task, handle) = abortable(async move { follow(&client, url, path, lost).await });
    spawn_local(async move {
        // An error means that the watch was aborted.
        let _ = task.await;
    });
    Presence(handle)
}

async fn follow(client: &Client, url: Arc<str>, path: &str, lost: impl Fn()) {
    let mut backoff = Backoff::default();
    loop {
        let wait = match client.find(&url) {
            Some((index, state, _)) if state.usable() => {
                // Health checks find out whether a node that has not answered yet is alive.
                let is_usable = |_| client.find(&url).is_some_and(|(_, state, _)| state.usable());
                match Connection::open(client, index, &url, path, None, &is_usable).await {
                    Ok(connection) => {
                        let (held, why, heard) = listen(client, &url, &connection).await;
                        let is_lost = why == Disconnection::Broken && !connection.gateway_is_gone().await;
                        drop(connection);
                        if is_lost {
                            client.stream_lost(&url, heard);
                            lost();
                        } else {
                            // A node that is shut down ends its streams normally, and so does every killed one in WebKit.
                            check(client, &url).await;
                        }
                        backoff.after(held, true, js_sys::Math::random())
                    }
                    Err(Disconnection::NotOffered) => ASKED_AGAIN,
                    Err(why) => {
                        if why == Disconnection::Unreachable {
                            check(client, &url).await;
                        }
                        backoff.after(Duration::ZERO, false, js_sys::Math::random())
                    }
                }
            }
            _ => AWAY,
        };
        TimeoutFuture::new(timer_ms(wait)).await;
    }
}

/// Checks the node immediately. The result reaches the failover core.
async fn check(client: &Client, url: &str) {
    if let Some((index, ..)) = client.find(url) {
        // This fails only if the node has left the list meanwhile.
        let _ = client.probe_node(index).await;
    }
}

/// Reads until the connection ends. Returns how long it lasted, why it ended, and when the last bytes arrived.
async fn listen(client: &Client, url: &str, connection: &Connection) -> (Duration, Disconnection, Timestamp) {
    let since = client.now();
    let mut listening = Listening::new(since, client.heartbeats_of(url));
    let mut next = Box::pin(connection.next());
    let why = loop {
        let began = client.now();
        let wait = listening.wait(began);
        match select(next, TimeoutFuture::new(timer_ms(wait))).await {
            Either::Left((Chunk::Over(why), _)) => break why,
            Either::Left((Chunk::Bytes(bytes), _)) => {
                if !connection::is_silenced_by_drill(client, url) {
                    listening.feed(&bytes, client.now());
                }
                next = Box::pin(connection.next());
            }
            Either::Right(((), unread)) => {
                listening.woken(began, wait, client.now());
                next = unread;
            }
        }
        if let Some(why) = connection::broken_by_drill(client, url) {
            break why;
        }
        if listening.silence(client.now()) != Silence::No {
            break Disconnection::Broken;
        }
    };
    (client.now().since(since), why, listening.last_heard())
}
