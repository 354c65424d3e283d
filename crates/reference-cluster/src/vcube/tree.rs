//! Broadcast along VCube's trees as a pure state machine: events go in, packets to send come out. It sends nothing,
//! never waits and reads no clock. Nodes are numbered from 0, and times are relative to the start of the node.
//!
//! The origin sends a message to the first correct node of each of its clusters. A node that receives it from another
//! one forwards it in all dimensions below the one that separates the two. Each node acknowledges the message when
//! all nodes below it have it. If a child does not accept the message, or is found faulty before it has acknowledged,
//! the next correct node of its cluster replaces it.
//!
//! Losses that the tree cannot repair (because its root died, or because only some nodes can reach a node) are
//! repaired with the help of the diagnosis, in which every answer to a test reports the state of the node
//! ([`Tree::compare`]). Messages are stored for at most [`KEPT_FOR`]. A node that was unreachable for longer continues
//! from the state of the others.
//!
//! Rodrigues, Arantes, Duarte on spanning trees over VCube (arXiv 2512.02683).

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::mark::Mark;
use super::order::{Arrived, Clock, Message, Order, Stamp};
use crate::diagnosis::clusters::{cluster, dimension};

/// Maximum age and number of the messages stored for nodes that are missing them.
pub const KEPT_FOR: Duration = Duration::from_secs(30);
const KEPT: usize = 8_192;
/// The time after which a message is sent again to a child that has not acknowledged it. It doubles with each
/// repetition. The child may have been restarted meanwhile.
pub const AGAIN_AFTER: Duration = Duration::from_secs(1);
/// A missing message may still be on its way, so it is repaired only after this time.
pub const REPAIR_AFTER: Duration = Duration::from_secs(1);
/// Maximum number of messages in one repair.
const REPAIRED_AT_ONCE: usize = 256;

/// Identifies a message by its origin and its position there.
pub type Id = (usize, Mark);

/// A packet between two nodes.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Packet<T> {
    /// A message for the receiver and for all nodes in dimensions below the one between sender and receiver.
    Tell { message: Message<T>, hops: u32 },
    /// An acknowledgement that all of these nodes have the message, as far as they are correct.
    Completed { id: Id, sent: Sent },
}

impl<T> Packet<T> {
    pub fn id(&self) -> Id {
        match self {
            Self::Tell { message, .. } => (message.stamp.origin, message.stamp.mark),
            Self::Completed { id, .. } => *id,
        }
    }
}

/// How a message spread below a node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Sent {
    /// How often the message was sent, including unsuccessful attempts.
    pub messages: u32,
    /// Pairs of sender and receiver.
    pub tree: Vec<(usize, usize)>,
}

impl Sent {
    /// Returns the length of the longest path from `root` down the tree.
    pub fn depth(&self, root: usize) -> usize {
        let below = self.tree.iter().filter(|(parent, _)| *parent == root);
        below.map(|(_, child)| 1 + self.depth(*child)).max().unwrap_or(0)
    }
}

/// Messages that repair a loss.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Repair<T> {
    pub messages: Vec<Message<T>>,
    /// For each node, the last message that no longer exists anywhere.
    pub gone: Clock,
}

impl<T> Repair<T> {
    pub fn is_empty(&self) -> bool {
        self.messages.is_empty() && self.gone.is_empty()
    }
}

/// The result of a comparison with the state of another node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Compared<T> {
    /// What the other node is missing.
    pub for_it: Repair<T>,
    /// Whether the other node has to be asked for messages that are missing here.
    pub ask_it: bool,
}

/// The progress of a message in the cluster of one dimension.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
enum Side {
    /// This node does not have to send the message there.
    #[default]
    Untouched,
    Asked {
        child: usize,
        at: Duration,
        again_after: Duration,
        /// The number of times that the message was sent, including this one.
        messages: u32,
    },
    Completed(Sent),
}

/// A stored message, and its progress below this node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Kept<T> {
    message: Message<T>,
    at: Duration,
    hops: u32,
    /// The progress by dimension, from 1.
    sides: Vec<Side>,
    /// The nodes that wait for an acknowledgement.
    parents: BTreeSet<usize>,
    /// The nodes that did not accept the message.
    passed_over: BTreeSet<usize>,
    /// Whether this is an own message whose completion has been reported.
    finished: bool,
}

/// The result of an event, to be executed by the driver.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Outcome<T> {
    /// The packets with their receivers.
    pub packets: Vec<(usize, Packet<T>)>,
    /// Own messages that all correct nodes have received.
    pub finished: Vec<(Id, Sent)>,
}

impl<T> Default for Outcome<T> {
    fn default() -> Self {
        Self { packets: Vec::new(), finished: Vec::new() }
    }
}

/// The state of the broadcast at one node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Tree<T> {
    me: usize,
    nodes: usize,
    faulty: BTreeSet<usize>,
    order: Order<T>,
    kept: BTreeMap<Id, Kept<T>>,
    /// The ids in `kept`, oldest first.
    by_age: VecDeque<Id>,
    gone: Clock,
    /// The messages that other nodes have and this one does not, and since when this is known.
    lacking: BTreeMap<usize, (Mark, Duration)>,
}

impl<T: Clone> Tree<T> {
    /// Creates the state of node `me` of `nodes` for its `start`th start. No node is considered faulty.
    pub fn new(me: usize, nodes: usize, start: u64) -> Self {
        Self {
            me,
            nodes,
            faulty: BTreeSet::new(),
            order: Order::new(me, start),
            kept: BTreeMap::new(),
            by_age: VecDeque::new(),
            gone: Clock::new(),
            lacking: BTreeMap::new(),
        }
    }

    /// Returns up to which message of each node messages have been delivered here; `None` until this node has joined
    /// the others.
    pub fn clock(&self) -> Option<&Clock> {
        self.order.announced()
    }

    /// Returns the vector clock that this node's next message would need.
    pub fn delivered(&self) -> &Clock {
        self.order.delivered()
    }

    pub fn waived(&self) -> u64 {
        self.order.waived()
    }

    /// Broadcasts a new message, which is delivered immediately at this node.
    pub fn broadcast(&mut self, content: T, now: Duration) -> (Stamp, Outcome<T>) {
        let stamp = self.order.stamp();
        let id = (stamp.origin, stamp.mark);
        self.keep(Message { stamp: stamp.clone(), content }, 0, now);
        let mut outcome = Outcome::default();
        for side in 1..=self.dimensions() {
            self.ask(id, side, 0, now, &mut outcome);
        }
        self.settle(id, &mut outcome);
        (stamp, outcome)
    }

    /// Handles a packet from another node.
    pub fn receive(&mut self, from: usize, packet: Packet<T>, now: Duration) -> Outcome<T> {
        let (mut outcome, id) = (Outcome::default(), packet.id());
        if from == self.me || from >= self.nodes {
            return outcome;
        }
        match packet {
            Packet::Tell { message, hops } => {
                self.order.receive(Arrived { message: message.clone(), from, hops: Some(hops) }, now);
                self.keep(message, hops, now);
                if let Some(kept) = self.kept.get_mut(&id) {
                    kept.parents.insert(from);
                }
                for side in 1..dimension(self.me, from) {
                    if self.side(id, side) == Some(&Side::Untouched) {
                        self.ask(id, side, 0, now, &mut outcome);
                    }
                }
            }
            Packet::Completed { sent, .. } => {
                let side = dimension(self.me, from);
                let Some(Side::Asked { child, messages, .. }) = self.side(id, side) else { return outcome };
                if *child != from {
                    return outcome;
                }
                let messages = messages + sent.messages;
                let tree = [vec![(self.me, from)], sent.tree].concat();
                self.set_side(id, side, Side::Completed(Sent { messages, tree }));
            }
        }
        self.settle(id, &mut outcome);
        outcome
    }

    /// Handles a message that `child` did not accept. The next node of its cluster replaces it for this message.
    pub fn not_taken(&mut self, child: usize, id: Id, now: Duration) -> Outcome<T> {
        let mut outcome = Outcome::default();
        if let Some(kept) = self.kept.get_mut(&id) {
            kept.passed_over.insert(child);
        }
        self.replace(child, id, now, &mut outcome);
        outcome
    }

    /// Sets the nodes that are considered faulty.
    pub fn believe(&mut self, faulty: BTreeSet<usize>, now: Duration) -> Outcome<T> {
        let mut outcome = Outcome::default();
        let newly: Vec<_> = faulty.difference(&self.faulty).copied().collect();
        self.faulty = faulty;
        let ids: Vec<_> = if newly.is_empty() { Vec::new() } else { self.kept.keys().copied().collect() };
        for (id, node) in ids.into_iter().flat_map(|id| newly.iter().map(move |node| (id, *node))) {
            if let Some(kept) = self.kept.get_mut(&id) {
                kept.parents.remove(&node);
            }
            self.replace(node, id, now, &mut outcome);
        }
        outcome
    }

    /// Handles the passing of time: repeats unacknowledged messages, and removes old ones.
    pub fn tick(&mut self, now: Duration) -> Outcome<T> {
        self.order.tick(now);
        let old = |kept: &Kept<T>| now.saturating_sub(kept.at) > KEPT_FOR;
        while let Some(id) = self.by_age.front().copied()
            && (self.by_age.len() > KEPT || self.kept.get(&id).is_none_or(old))
        {
            self.by_age.pop_front();
            self.kept.remove(&id);
            let gone = self.gone.entry(id.0).or_default();
            *gone = id.1.max(*gone);
        }
        let mut outcome = Outcome::default();
        for kept in self.kept.values_mut() {
            for side in &mut kept.sides {
                let Side::Asked { child, at, again_after, messages } = side else { continue };
                if now.saturating_sub(*at) >= *again_after {
                    (*at, *again_after, *messages) = (now, *again_after * 2, *messages + 1);
                    let packet = Packet::Tell { message: kept.message.clone(), hops: kept.hops + 1 };
                    outcome.packets.push((*child, packet));
                }
            }
        }
        outcome
    }

    /// Removes and returns the messages that can be delivered now, in causal order. Own messages were delivered when
    /// they were sent.
    pub fn deliver(&mut self, now: Duration) -> VecDeque<Arrived<T>> {
        self.order.deliver(now)
    }

    /// Compares this node's state with that reported by another node.
    pub fn compare(&mut self, clock: &Clock, now: Duration) -> Compared<T> {
        self.order.join(clock);
        let mut ask_it = false;
        for (&node, &mark) in clock.iter().filter(|(node, _)| **node != self.me) {
            if self.order.is_delivered(node, mark) {
                self.lacking.remove(&node);
                continue;
            }
            match self.lacking.get(&node) {
                Some((known, since)) if !self.order.is_delivered(node, *known) => {
                    ask_it |= now.saturating_sub(*since) >= REPAIR_AFTER;
                }
                _ => {
                    self.lacking.insert(node, (mark, now));
                }
            }
        }
        Compared { for_it: self.lacked_by(clock, REPAIR_AFTER, now), ask_it }
    }

    /// Returns what a node with the state `clock` is missing.
    pub fn missing(&self, clock: &Clock, now: Duration) -> Repair<T> {
        self.lacked_by(clock, Duration::ZERO, now)
    }

    /// Handles a repair from another node.
    pub fn repaired(&mut self, from: usize, repair: Repair<T>, now: Duration) {
        if self.order.announced().is_none() {
            // Messages from before a restart are not meant for this node.
            return;
        }
        for message in repair.messages {
            self.order.receive(Arrived { message: message.clone(), from, hops: None }, now);
            self.keep(message, 0, now);
        }
        for (node, mark) in repair.gone {
            self.order.skip_to(node, mark);
        }
    }

    fn lacked_by(&self, clock: &Clock, for_long: Duration, now: Duration) -> Repair<T> {
        let lacks = |(node, mark): &Id| clock.get(node).is_none_or(|known| known < mark);
        let settled = |kept: &Kept<T>| now.saturating_sub(kept.at) >= for_long;
        let kept = self.kept.iter().filter(|(id, kept)| lacks(id) && settled(kept));
        let messages = kept.map(|(_, kept)| kept.message.clone()).take(REPAIRED_AT_ONCE).collect();
        let gone = self.gone.iter().filter(|(node, mark)| lacks(&(**node, **mark)));
        Repair { messages, gone: gone.map(|(node, mark)| (*node, *mark)).collect() }
    }

    fn dimensions(&self) -> u32 {
        dimension(0, self.nodes.saturating_sub(1))
    }

    fn side(&self, id: Id, side: u32) -> Option<&Side> {
        self.kept.get(&id)?.sides.get(side.checked_sub(1)? as usize)
    }

    fn set_side(&mut self, id: Id, side: u32, now: Side) {
        let Some(kept) = self.kept.get_mut(&id) else { return };
        if let Some(place) = (side as usize).checked_sub(1).and_then(|place| kept.sides.get_mut(place)) {
            *place = now;
        }
    }

    fn keep(&mut self, message: Message<T>, hops: u32, now: Duration) {
        let id = (message.stamp.origin, message.stamp.mark);
        if self.kept.contains_key(&id) {
            return;
        }
        let sides = vec![Side::Untouched; self.dimensions() as usize];
        let (parents, passed_over) = (BTreeSet::new(), BTreeSet::new());
        self.kept.insert(id, Kept { message, at: now, hops, sides, parents, passed_over, finished: false });
        self.by_age.push_back(id);
    }

    /// Sends a message to the first suitable node of a dimension: one that is considered correct and has not refused
    /// the message. `messages` is the number of unsuccessful attempts.
    fn ask(&mut self, id: Id, side: u32, messages: u32, now: Duration, outcome: &mut Outcome<T>) {
        let Some(kept) = self.kept.get(&id) else { return };
        let fit = |node: &usize| *node < self.nodes && !self.faulty.contains(node) && !kept.passed_over.contains(node);
        let next = match cluster(self.me, side).into_iter().find(fit) {
            Some(child) => {
                let packet = Packet::Tell { message: kept.message.clone(), hops: kept.hops + 1 };
                outcome.packets.push((child, packet));
                Side::Asked { child, at: now, again_after: AGAIN_AFTER, messages: messages + 1 }
            }
            None => Side::Completed(Sent { messages, tree: Vec::new() }),
        };
        self.set_side(id, side, next);
    }

    /// Replaces `child` by the next node of its cluster, unless it has already acknowledged the message.
    fn replace(&mut self, child: usize, id: Id, now: Duration, outcome: &mut Outcome<T>) {
        let side = dimension(self.me, child);
        let Some(Side::Asked { child: asked, messages, .. }) = self.side(id, side) else { return };
        if *asked == child {
            let messages = *messages;
            self.ask(id, side, messages, now, outcome);
            self.settle(id, outcome);
        }
    }

    /// Sends acknowledgements to the waiting nodes for which all dimensions are complete.
    fn settle(&mut self, id: Id, outcome: &mut Outcome<T>) {
        let Some(kept) = self.kept.get_mut(&id) else { return };
        let sides = &kept.sides;
        // The dimensions below a given one, if all of them are complete.
        let below = |dimension: u32| {
            let below = sides.iter().take((dimension as usize).saturating_sub(1));
            let completed = below.map(|side| match side {
                Side::Completed(sent) => Some(sent),
                Side::Untouched | Side::Asked { .. } => None,
            });
            let completed: Option<Vec<_>> = completed.collect();
            completed.map(|completed| Sent {
                messages: completed.iter().map(|sent| sent.messages).sum(),
                tree: completed.iter().flat_map(|sent| sent.tree.clone()).collect(),
            })
        };
        let me = self.me;
        let answered: Vec<_> =
            kept.parents.iter().filter_map(|parent| Some((*parent, below(dimension(me, *parent))?))).collect();
        let whole = (id.0 == me && !kept.finished).then(|| below(sides.len() as u32 + 1)).flatten();
        kept.finished |= whole.is_some();
        for (parent, sent) in answered {
            kept.parents.remove(&parent);
            outcome.packets.push((parent, Packet::Completed { id, sent }));
        }
        outcome.finished.extend(whole.map(|sent| (id, sent)));
    }
}

#[cfg(test)]
mod exhaustive;
#[cfg(test)]
mod tests;
