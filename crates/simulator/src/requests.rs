//! The requests that are on their way between the clients and the nodes.

use failover::{AttemptId, CallId};

use crate::Micros;
use crate::seats::{SeatAnswer, SeatCall};

/// A request from a client to a node.
#[derive(Clone, Debug)]
pub struct Request {
    pub client: usize,
    pub attempt: AttemptId,
    pub call: CallId,
    pub node: usize,
    pub probe: bool,
    pub write: bool,
    /// The idempotency key by which the node recognises a repeated write.
    pub key: Option<u64>,
    pub min_index: u64,
    pub seat: Option<SeatCall>,
    /// The information about the seat in the body of the answer.
    pub seat_answer: Option<SeatAnswer>,
}

impl Request {
    /// Creates a read that requires nothing of its node.
    pub(crate) fn read(client: usize, attempt: AttemptId, call: CallId, node: usize) -> Self {
        Self {
            client,
            attempt,
            call,
            node,
            probe: false,
            write: false,
            key: None,
            min_index: 0,
            seat: None,
            seat_answer: None,
        }
    }

    pub fn describe(&self) -> String {
        let kind = match (self.probe, self.write) {
            (true, _) => "probe",
            (_, true) => "write",
            _ => "read",
        };
        format!("{kind} call {} attempt {}", self.call.0, self.attempt.0)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RequestId {
    slot: usize,
    /// Incremented when the slot is reused, so that late events of an earlier request are ignored.
    use_of_slot: u64,
}

struct Slot {
    use_of_slot: u64,
    request: Option<Request>,
    arrived: Micros,
}

/// The requests that have not been answered yet. Slots are reused, because a run contains millions of requests.
#[derive(Default)]
pub struct Requests {
    slots: Vec<Slot>,
    free: Vec<usize>,
    uses: u64,
}

impl Requests {
    pub fn register(&mut self, request: Request, now: Micros) -> RequestId {
        self.uses += 1;
        let use_of_slot = self.uses;
        let content = Slot { use_of_slot, request: Some(request), arrived: now };
        let slot = self.free.pop().unwrap_or(self.slots.len());
        if slot == self.slots.len() {
            self.slots.push(content);
        } else {
            self.slots[slot] = content;
        }
        RequestId { slot, use_of_slot }
    }

    fn slot(&mut self, id: RequestId) -> Option<&mut Slot> {
        let slot = self.slots.get_mut(id.slot)?;
        (slot.use_of_slot == id.use_of_slot).then_some(slot)
    }

    /// Returns the request if it is still in progress.
    pub fn get(&mut self, id: RequestId) -> Option<&Request> {
        self.slot(id)?.request.as_ref()
    }

    /// Notes that a request has reached its node. Returns it if it is still in progress.
    pub fn arrive(&mut self, id: RequestId, now: Micros) -> Option<&Request> {
        let slot = self.slot(id)?;
        slot.arrived = now;
        slot.request.as_ref()
    }

    /// Returns how long ago a request reached its node.
    pub fn waited(&mut self, id: RequestId, now: Micros) -> Micros {
        self.slot(id).map_or(0, |slot| now.saturating_sub(slot.arrived))
    }

    /// Adds the information about the seat to the answer.
    pub fn set_seat_answer(&mut self, id: RequestId, seat_answer: Option<SeatAnswer>) {
        if let Some(request) = self.slot(id).and_then(|slot| slot.request.as_mut()) {
            request.seat_answer = seat_answer;
        }
    }

    /// Removes a request.
    pub fn take(&mut self, id: RequestId) -> Option<Request> {
        let request = self.slot(id)?.request.take()?;
        self.free.push(id.slot);
        Some(request)
    }
}
