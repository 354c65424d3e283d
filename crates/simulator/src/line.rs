//! The line between the nodes and one client, packet by packet: a round trip, and a bottleneck that all responses share.
//!
//! Senders behave like TCP. They begin with ten packets, send two for each one that is acknowledged up to a largest window,
//! and learn only after half a round trip that a request was cancelled. What they have sent by then still takes its time.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use failover::AttemptId;

use crate::{Micros, secs};

const PACKET_BYTES: u64 = 1_460;
/// The size of the headers of a response, and of a whole health report or error.
pub const HEADER_BYTES: u64 = 400;
const FIRST_WINDOW: u64 = 10;
const LARGEST_WINDOW: u64 = 256;

/// The order in which the bottleneck sends the packets that wait.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Queue {
    /// In the order of their arrival, like the large buffer of a mobile network.
    InOrder,
    /// One of each response in turn, like a modern router or the throttling of a browser.
    Fair,
}

/// The properties of a line.
#[derive(Clone, Copy, Debug)]
pub struct LineSpec {
    pub bytes_per_second: u64,
    pub round_trip: Micros,
    pub queue: Queue,
}

/// A packet that has reached the client.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Packet {
    pub attempt: AttemptId,
    /// The part of the body in it; `None` for the headers.
    pub body: Option<u64>,
    pub is_last: bool,
}

impl Packet {
    fn bytes(&self) -> u64 {
        self.body.unwrap_or(HEADER_BYTES)
    }
}

/// The sender of one response.
struct Sender {
    /// The bytes of the body that have not been sent.
    left: u64,
    window: u64,
    /// The node sends one packet at a time, with this pause.
    pace: Option<Micros>,
    /// The body never ends.
    stalls: bool,
}

pub(crate) struct Line {
    pub spec: LineSpec,
    senders: BTreeMap<AttemptId, Sender>,
    /// The requests that were cancelled before their response began.
    cancelled: BTreeSet<AttemptId>,
    waiting: VecDeque<Packet>,
    /// What had been carried when each response last had its turn.
    served_at: BTreeMap<AttemptId, u64>,
    /// The packet that the bottleneck is sending.
    sending: Option<Packet>,
    /// The bytes that have passed the bottleneck, whether or not anybody still wanted them.
    pub carried: u64,
}

impl Line {
    pub fn new(spec: LineSpec) -> Self {
        Self {
            spec,
            senders: BTreeMap::new(),
            cancelled: BTreeSet::new(),
            waiting: VecDeque::new(),
            served_at: BTreeMap::new(),
            sending: None,
            carried: 0,
        }
    }

    /// Begins a response with a body of this size. A node with a `pace` sends a packet at that interval.
    pub fn respond(&mut self, attempt: AttemptId, body: u64, pace: Option<Micros>, stalls: bool) {
        if self.cancelled.remove(&attempt) {
            return;
        }
        self.waiting.push_back(Packet { attempt, body: None, is_last: body == 0 && !stalls });
        self.senders.insert(attempt, Sender { left: body, window: FIRST_WINDOW, pace, stalls });
        self.send(attempt, if pace.is_some() { 1 } else { FIRST_WINDOW });
    }

    /// Stops the sender of a response.
    pub fn cancel(&mut self, attempt: AttemptId) {
        if self.senders.remove(&attempt).is_none() {
            self.cancelled.insert(attempt);
        }
    }

    /// Lets a sender send what the acknowledgement of one packet allows.
    pub fn acknowledged(&mut self, attempt: AttemptId) {
        let Some(sender) = self.senders.get_mut(&attempt) else { return };
        let grows = sender.window < LARGEST_WINDOW && sender.pace.is_none();
        sender.window += u64::from(grows);
        self.send(attempt, 1 + u64::from(grows));
    }

    /// Returns the time from the delivery of a packet of this response until the next ones reach the bottleneck; `None` if
    /// no more follow.
    pub fn next_packets_after(&self, attempt: AttemptId) -> Option<Micros> {
        self.senders
            .get(&attempt)
            .filter(|sender| sender.left > 0)
            .map(|sender| sender.pace.unwrap_or(self.spec.round_trip))
    }

    /// Lets an idle bottleneck begin with the next packet. Returns how long that takes.
    pub fn begin_packet(&mut self) -> Option<Micros> {
        if self.sending.is_some() {
            return None;
        }
        let waited_longest = |(_, packet): &(usize, &Packet)| self.served_at.get(&packet.attempt).copied();
        let next = match self.spec.queue {
            Queue::InOrder => 0,
            Queue::Fair => self.waiting.iter().enumerate().min_by_key(waited_longest)?.0,
        };
        let packet = self.waiting.remove(next)?;
        self.served_at.insert(packet.attempt, self.carried);
        self.sending = Some(packet);
        Some(packet.bytes() * secs(1) / self.spec.bytes_per_second)
    }

    /// Returns the packet that has passed the bottleneck.
    pub fn deliver(&mut self) -> Option<Packet> {
        let packet = self.sending.take()?;
        self.carried += packet.bytes();
        if packet.is_last {
            self.senders.remove(&packet.attempt);
            self.served_at.remove(&packet.attempt);
        }
        Some(packet)
    }

    fn send(&mut self, attempt: AttemptId, packets: u64) {
        let Some(sender) = self.senders.get_mut(&attempt) else { return };
        for _ in 0..packets.min(sender.left.div_ceil(PACKET_BYTES)) {
            let bytes = sender.left.min(PACKET_BYTES);
            sender.left -= bytes;
            self.waiting.push_back(Packet { attempt, body: Some(bytes), is_last: sender.left == 0 && !sender.stalls });
        }
    }
}
