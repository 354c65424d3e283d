//! The communication of the broadcast trees: JSON over HTTP on the private port.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::{Duration, Instant};

use axum::extract::State;
use axum::routing::post;
use axum::{Json, Router};
use serde::{Deserialize, Serialize};

use super::figures::Figures;
use super::mark::Mark;
use super::order::Clock;
use super::tree::{Outcome, Packet, Repair, Tree};
use super::{Arrived, Inner, News, Vcube, json_length};
use crate::api::{App, Node};
use crate::peers::{Ask, PeerError};
use crate::store::NodeId;
use crate::wire::Delivery;

/// Maximum number of packets sent at once.
const BATCH: usize = 128;
/// The timeout for sending packets. A peer that does not accept them in time is bypassed for these packets.
const SEND_LIMIT: Duration = Duration::from_secs(1);

/// This node's part of the broadcast trees: the rules, and the packets to be sent.
pub(super) struct Branches {
    /// The nodes by their position in the hypercube.
    ids: Vec<NodeId>,
    me: usize,
    began: Instant,
    tree: Tree<News>,
    waiting: BTreeMap<usize, VecDeque<Packet<News>>>,
}

/// What a message would have to carry instead of its barrier: the last message of every node that its origin knew.
#[derive(Serialize)]
pub(super) struct VectorClock {
    pub sequence: u64,
    pub clock: BTreeMap<NodeId, Mark>,
}

/// Packets from one node to another. Here, nodes are identified by their positions in the hypercube.
#[derive(Debug, Serialize, Deserialize)]
struct Packets {
    from: usize,
    packets: Vec<Packet<News>>,
}

#[derive(Debug, Serialize, Deserialize)]
struct Repaired {
    from: usize,
    repair: Repair<News>,
}

/// The routes called by other nodes.
pub fn routes() -> Router<App> {
    Router::new()
        .route("/raft/vcube/tree", post(take))
        .route("/raft/vcube/missing", post(missing))
        .route("/raft/vcube/repair", post(repair))
}

/// Receives packets, and answers with those that are ready for the sender.
async fn take(State(app): State<App>, Json(sent): Json<Packets>) -> Json<Packets> {
    let (from, place) = (sent.from, app.vcube.place());
    app.vcube.received(sent);
    let packets = app.vcube.with_branches(|branches, _| branches.take_waiting(from));
    Json(Packets { from: place, packets })
}

/// Returns the messages that are missing at a node with the given clock.
async fn missing(State(app): State<App>, Json(clock): Json<Clock>) -> Json<Repaired> {
    let from = app.vcube.place();
    let repair = app.vcube.with_branches(|branches, _| branches.tree.missing(&clock, branches.now()));
    Json(Repaired { from, repair })
}

async fn repair(State(app): State<App>, Json(repaired): Json<Repaired>) -> Json<()> {
    app.vcube.repaired(repaired);
    Json(())
}

impl Branches {
    pub fn new(me: NodeId, start: u64, ids: Vec<NodeId>) -> Self {
        let me = ids.iter().position(|id| *id == me).unwrap_or(0);
        let tree = Tree::new(me, ids.len(), start);
        Self { ids, me, began: Instant::now(), tree, waiting: BTreeMap::new() }
    }

    fn now(&self) -> Duration {
        self.began.elapsed()
    }

    fn act(&mut self, outcome: Outcome<News>, figures: &mut Figures) {
        for (to, packet) in outcome.packets {
            self.waiting.entry(to).or_default().push_back(packet);
        }
        outcome.finished.into_iter().for_each(|(_, sent)| figures.finished(self.me, sent));
    }

    pub fn broadcast(&mut self, news: News, figures: &mut Figures) {
        let others = self.tree.delivered().iter().filter(|(node, _)| **node != self.me);
        let clock = others.map(|(node, mark)| (self.ids.get(*node).copied().unwrap_or(0), *mark)).collect();
        let (stamp, outcome) = self.tree.broadcast(news, self.now());
        let vector_clock = VectorClock { sequence: stamp.mark.count, clock };
        figures.made(json_length(&stamp), json_length(&vector_clock));
        self.act(outcome, figures);
    }

    pub fn tick(&mut self, figures: &mut Figures) {
        let outcome = self.tree.tick(self.now());
        self.act(outcome, figures);
    }

    /// Removes and returns the messages that can be delivered now, and whether one of them lacks dependencies.
    pub fn deliver(&mut self) -> (VecDeque<Arrived>, bool) {
        let (waived, now) = (self.tree.waived(), self.now());
        let id = |place: usize| self.ids.get(place).copied().unwrap_or(0);
        let arrived = self.tree.deliver(now).into_iter().map(|arrived| {
            let stamp = arrived.message.stamp;
            let (origin, sequence) = (id(stamp.origin), stamp.mark.count);
            let mut clock: BTreeMap<_, _> =
                stamp.after.into_iter().map(|(node, mark)| (id(node), mark.count)).collect();
            clock.insert(origin, sequence);
            let (via, hops) = (id(arrived.from), arrived.hops);
            let delivery = Delivery { origin, sequence, latency_ms: 0.0, clock, timestamp: 0, via, hops };
            Arrived { delivery, news: arrived.message.content }
        });
        (arrived.collect(), self.tree.waived() > waived)
    }

    fn take_waiting(&mut self, to: usize) -> Vec<Packet<News>> {
        let Some(waiting) = self.waiting.get_mut(&to) else { return Vec::new() };
        waiting.drain(..waiting.len().min(BATCH)).collect()
    }
}

impl Vcube {
    /// Returns this node's position in the hypercube.
    fn place(&self) -> usize {
        self.diagnosis.ids().iter().position(|id| *id == self.me).unwrap_or(0)
    }

    fn with_branches<T>(&self, action: impl FnOnce(&mut Branches, &mut Figures) -> T) -> T {
        let Inner { branches, figures, .. } = &mut *self.inner();
        action(branches, figures)
    }

    /// Applies a change, delivers the messages that have become deliverable, and wakes the senders.
    fn change(&self, action: impl FnOnce(&mut Branches, &mut Figures)) {
        self.with_branches(action);
        self.deliver(&mut self.inner());
        self.wake();
    }

    fn received(&self, sent: Packets) {
        self.change(|branches, figures| {
            for packet in sent.packets {
                let outcome = branches.tree.receive(sent.from, packet, branches.now());
                branches.act(outcome, figures);
            }
        });
    }

    fn repaired(&self, repaired: Repaired) {
        self.change(|branches, _| branches.tree.repaired(repaired.from, repaired.repair, branches.now()));
    }

    /// Handles packets that a peer did not accept. Other packets waiting for it are treated in the same way.
    fn not_taken(&self, peer: usize, packets: Vec<Packet<News>>) {
        self.change(|branches, figures| {
            let more = branches.waiting.remove(&peer).unwrap_or_default();
            for packet in packets.into_iter().chain(more) {
                if let Packet::Tell { .. } = packet {
                    let outcome = branches.tree.not_taken(peer, packet.id(), branches.now());
                    branches.act(outcome, figures);
                }
            }
        });
    }

    /// Returns up to which message of each node messages have been delivered here, for the answer to a test of this
    /// node.
    pub fn clock(&self) -> Option<Clock> {
        self.with_branches(|branches, _| branches.tree.clock().cloned())
    }
}

/// Sends packets to one peer as they become available, forever.
pub async fn send_to(app: App, peer: NodeId) {
    let Some(place) = app.diagnosis.ids().iter().position(|id| *id == peer) else { return };
    let mut sent = app.vcube.sent.subscribe();
    loop {
        sent.borrow_and_update();
        let packets = app.vcube.with_branches(|branches, _| branches.take_waiting(place));
        if packets.is_empty() {
            if sent.changed().await.is_err() {
                return;
            }
            continue;
        }
        let packets = Packets { from: app.vcube.place(), packets };
        match send(&app, peer, &packets).await {
            Ok(answers) => app.vcube.received(answers),
            Err(error) => {
                tracing::debug!(%error, peer, "a peer did not accept the packets sent to it");
                app.vcube.not_taken(place, packets.packets);
            }
        }
    }
}

async fn send(app: &Node, peer: NodeId, packets: &Packets) -> Result<Packets, PeerError> {
    let body = serde_json::to_vec(packets)?;
    let stamps = packets.packets.iter().filter_map(|packet| match packet {
        Packet::Tell { message, .. } => Some(json_length(&message.stamp)),
        Packet::Completed { .. } => None,
    });
    app.vcube.inner().figures.sent(stamps.sum(), body.len() as u64);
    app.peers.ask(peer, Ask::post("/raft/vcube/tree", body.into()), SEND_LIMIT).await?.json()
}

/// Updates the trees whenever the diagnosis considers other nodes faulty, forever.
pub async fn follow(app: App) {
    let mut changes = app.diagnosis.changes();
    loop {
        changes.borrow_and_update();
        let faulty: BTreeSet<usize> = app.diagnosis.faulty();
        app.vcube.change(|branches, figures| {
            let outcome = branches.tree.believe(faulty, branches.now());
            branches.act(outcome, figures);
        });
        if changes.changed().await.is_err() {
            return;
        }
    }
}

/// Compares this node's state with a peer's clock: sends what the peer is missing, and requests what this node is
/// missing.
pub async fn compare(app: App, peer: NodeId, clock: Clock) {
    let mut wanted = None;
    let mut for_it = None;
    app.vcube.change(|branches, _| {
        let compared = branches.tree.compare(&clock, branches.now());
        for_it = (!compared.for_it.is_empty()).then_some(compared.for_it);
        wanted = branches.tree.clock().filter(|_| compared.ask_it).cloned();
    });
    if let Some(repair) = for_it {
        let repaired = Repaired { from: app.vcube.place(), repair };
        if let Err(error) = app.peers.post::<()>(peer, "/raft/vcube/repair", &repaired, SEND_LIMIT).await {
            tracing::debug!(%error, peer, "the messages that a peer is missing were not delivered");
        }
    }
    if let Some(clock) = wanted {
        match app.peers.post::<Repaired>(peer, "/raft/vcube/missing", &clock, SEND_LIMIT).await {
            Ok(repaired) => app.vcube.repaired(repaired),
            Err(error) => tracing::debug!(%error, peer, "a peer did not return the missing messages"),
        }
    }
}
