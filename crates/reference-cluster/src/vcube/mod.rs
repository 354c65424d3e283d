//! Causal broadcast between the nodes. Each node reports every reservation made through it to the others, and every
//! node delivers these messages in causal order.
//!
//! Messages spread along VCube's trees ([`tree`] contains the rules, `branches` the communication), and barriers
//! define their order ([`order`]). `figures` contains statistics, beside what vector clocks and sending to every node
//! directly would cost.
//!
//! The delivery latency of a message is the difference between the wall clocks of the origin and the receiver,
//! corrected by the offset that the diagnosis has measured.

mod branches;
mod figures;
pub mod mark;
pub mod order;
pub mod tree;

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use serde::{Deserialize, Serialize};
use tokio::sync::{broadcast, watch};
use tokio::task::JoinSet;
use tokio::time::interval;

use crate::api::App;
use crate::clock;
use crate::diagnosis::Diagnosis;
use crate::store::NodeId;
use crate::wire::{BroadcastFigures, Delivery};
use branches::Branches;
use figures::Figures;

/// Maximum number of deliveries by which a listener may lag behind.
const DELIVERIES_WAITING: usize = 256;
/// The time without messages after which a node sends a beacon. It increases with the number of nodes that do so.
const BEACON_AFTER: Duration = Duration::from_secs(2);
const BEACON_LATER_A_NODE: Duration = Duration::from_millis(250);
/// The interval of the periodic tasks.
const TICK: Duration = Duration::from_millis(250);

/// The content of a message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase", tag = "kind")]
pub enum Content {
    /// A beacon, which only shows that the node is alive. Sent after a while without other messages.
    Beacon,
    /// A reservation was made through the node.
    Reservation { provider_id: String, vehicle_id: String, seat_id: String },
    /// A reservation of a performance test was made through the node.
    Trial { provider_id: String },
}

/// A broadcast message with the time of the origin's clock in epoch milliseconds.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct News {
    sent_ms: f64,
    content: Content,
}

/// This node's part of the broadcast.
pub struct Vcube {
    me: NodeId,
    start: AtomicU64,
    diagnosis: Arc<Diagnosis>,
    inner: Mutex<Inner>,
    /// Changes whenever there is something new to send.
    sent: watch::Sender<u64>,
    deliveries: broadcast::Sender<Delivered>,
}

/// A message delivered at this node.
#[derive(Clone, Debug)]
pub struct Delivered {
    /// `None` for this node's own messages, which are delivered here immediately.
    pub delivery: Option<Delivery>,
    pub content: Content,
}

struct Inner {
    branches: Branches,
    last_sent: Instant,
    figures: Figures,
}

/// Returns the present time in epoch milliseconds with fractions.
fn precise_now_ms() -> f64 {
    SystemTime::now().duration_since(UNIX_EPOCH).map_or(0.0, |since| since.as_secs_f64() * 1_000.0)
}

/// Returns the length of `value` as JSON, in bytes.
fn json_length(value: &impl Serialize) -> u64 {
    serde_json::to_vec(value).map_or(0, |json| json.len() as u64)
}

impl Vcube {
    /// Creates the broadcast of node `me` for its `start`th start. `diagnosis` provides the other nodes.
    pub fn new(me: NodeId, start: u64, diagnosis: Arc<Diagnosis>) -> Self {
        let branches = Branches::new(me, start, diagnosis.ids().to_vec());
        let inner = Inner { branches, last_sent: Instant::now(), figures: Figures::default() };
        let (sent, deliveries) = (watch::Sender::new(0), broadcast::Sender::new(DELIVERIES_WAITING));
        Self { me, start: AtomicU64::new(start), diagnosis, inner: Mutex::new(inner), sent, deliveries }
    }

    // A poisoned lock means that a request panicked. The state remains consistent, because each change is made in a
    // single step.
    fn inner(&self) -> MutexGuard<'_, Inner> {
        self.inner.lock().unwrap_or_else(|poisoned| poisoned.into_inner())
    }

    /// Returns the number of this node's start.
    pub fn start(&self) -> u64 {
        self.start.load(Ordering::Relaxed)
    }

    /// Begins anew, as the node's `start`th start.
    pub(crate) fn restart(&self, start: u64) {
        self.inner().branches = Branches::new(self.me, start, self.diagnosis.ids().to_vec());
        self.start.store(start, Ordering::Relaxed);
    }

    /// Broadcasts `content` to all other nodes.
    pub fn broadcast(&self, content: Content) {
        let mut inner = self.inner();
        inner.last_sent = Instant::now();
        let news = News { sent_ms: precise_now_ms(), content: content.clone() };
        let Inner { branches, figures, .. } = &mut *inner;
        branches.broadcast(news, figures);
        // Sent while the lock is held, so that listeners receive deliveries in order. An error means that there are
        // no listeners.
        let _ = self.deliveries.send(Delivered { delivery: None, content });
        drop(inner);
        self.wake();
    }

    fn wake(&self) {
        self.sent.send_modify(|sent| *sent += 1);
    }

    /// Returns a receiver for all later deliveries at this node.
    pub fn deliveries(&self) -> broadcast::Receiver<Delivered> {
        self.deliveries.subscribe()
    }

    /// Returns the milliseconds from broadcast to delivery of the last messages of other nodes, oldest first.
    pub fn latency_history(&self) -> Vec<f64> {
        self.inner().figures.latencies()
    }

    /// Returns the percentages of causal metadata in the bytes sent to other nodes, oldest first.
    pub fn overhead_history(&self) -> Vec<f64> {
        self.inner().figures.overheads()
    }

    /// Returns the statistics of this node's last messages.
    pub fn figures(&self) -> BroadcastFigures {
        self.inner().figures.summary(self.diagnosis.ids())
    }

    /// Adds the overhead since the last call to the history. To be called once a second.
    pub fn sample(&self) {
        self.inner().figures.sample();
    }

    /// Performs the periodic tasks: delivers messages that have waited too long, and repeats unanswered packets.
    fn tick(&self) {
        let mut inner = self.inner();
        let Inner { branches, figures, .. } = &mut *inner;
        branches.tick(figures);
        self.deliver(&mut inner);
        let quiet_for = BEACON_AFTER.max(BEACON_LATER_A_NODE * self.diagnosis.ids().len() as u32);
        let quiet = inner.last_sent.elapsed() >= quiet_for;
        drop(inner);
        self.wake();
        if quiet {
            self.broadcast(Content::Beacon);
        }
    }

    /// Sent while the lock is held, so that listeners receive deliveries in order.
    fn deliver(&self, inner: &mut Inner) {
        let (arrived, waived) = inner.branches.deliver();
        for Arrived { delivery, news } in arrived {
            let ahead_ms = self.diagnosis.clock_offset_ms(delivery.origin).unwrap_or(0.0);
            let latency_ms = latency_ms(news.sent_ms, precise_now_ms(), ahead_ms);
            inner.figures.delivered(latency_ms);
            let delivery = Some(Delivery { latency_ms, timestamp: clock::now_ms(), ..delivery });
            // An error means that there are no listeners.
            let _ = self.deliveries.send(Delivered { delivery, content: news.content });
        }
        if waived {
            tracing::info!("a message was delivered without some of its dependencies, which never arrived");
        }
    }
}

/// Returns the latency of a message sent at `sent_ms` on the origin's clock, which is `ahead_ms` ahead of this one.
fn latency_ms(sent_ms: f64, now_ms: f64, ahead_ms: f64) -> f64 {
    (now_ms - (sent_ms - ahead_ms)).max(0.0)
}

/// A deliverable message with the information about its delivery except the times.
struct Arrived {
    delivery: Delivery,
    news: News,
}

/// Runs the background tasks of the broadcast, forever.
pub async fn run(app: App) {
    let mut tasks = JoinSet::new();
    for peer in app.peers.others() {
        tasks.spawn(branches::send_to(app.clone(), peer));
    }
    tasks.spawn(branches::follow(app.clone()));
    tasks.spawn(async move {
        let mut often = interval(TICK);
        loop {
            often.tick().await;
            app.vcube.tick();
        }
    });
    while tasks.join_next().await.is_some() {}
}

pub use branches::{compare, routes};

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_offset_of_the_two_clocks_is_no_part_of_a_delivery_time() {
        for ahead_ms in [-300.0, 0.0, 2_000.0] {
            let sent_ms = 10_000.0 + ahead_ms;
            assert!((latency_ms(sent_ms, 10_004.0, ahead_ms) - 4.0).abs() < 1e-9);
        }
        assert!(latency_ms(10_000.0, 9_999.0, 0.0) >= 0.0, "offsets are estimates, latencies never negative");
    }
}
