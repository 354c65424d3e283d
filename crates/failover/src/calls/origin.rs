//! Connection limits: how many requests may be in flight to one origin.
//!
//! A browser opens six connections to an origin over HTTP/1.1. A hanging CORS preflight occupies its connection for
//! minutes, survives reloads, and cannot be cancelled. The core therefore limits the number of requests with custom headers
//! in flight to one origin. The others wait here, where they can still move to another node, and not in the browser,
//! where they cannot. Open streams reduce the limit by up to half.
//!
//! Where several nodes share an origin, because they are behind one reverse proxy, every request counts: those that a
//! hanging node does not answer would otherwise occupy the connections to the others, whose health checks would time out in
//! the browser. For the same reason, no request is left waiting for such a node once another one serves its call.

use std::collections::{BTreeMap, VecDeque};

use super::{Call, WaitingFor};
use crate::Failover;
use crate::ids::{AttemptId, CallId, NodeId, OriginId};
use crate::node_url::NodeUrl;
use crate::policy::Policy;
use crate::time::Timestamp;
use crate::timers::Timer;

/// One origin, which several nodes may share behind a reverse proxy.
#[derive(Debug, Default, Hash)]
struct Origin {
    /// Requests with custom headers in flight, in the order in which they were sent.
    out: VecDeque<AttemptId>,
    /// The number of nodes of the list that have this origin.
    nodes: usize,
    /// The number of open streams.
    streams: u32,
    /// The number of health checks in flight.
    probes: u32,
    /// Calls that wait for a free connection, in order.
    waiting: VecDeque<CallId>,
}

/// An open stream. It counts towards the limit of its origin whatever happens to its node, which may leave the list,
/// and return as a new entry, before the stream is closed.
#[derive(Debug)]
#[must_use = "its connection stays occupied until it is passed to `Failover::stream_closed`"]
pub struct OpenStream {
    origin: OriginId,
}

/// Every origin that a node of the list has or had. Entries are never removed, because a list is edited only a few
/// times.
#[derive(Debug, Default, Hash)]
pub(crate) struct Origins {
    list: Vec<Origin>,
    by_name: BTreeMap<Box<str>, OriginId>,
    /// Origins where a connection became free while calls wait for one.
    freed: Vec<OriginId>,
    /// Origins of nodes that have just ceased to be usable.
    distrusted: Vec<OriginId>,
}

impl Origins {
    /// Returns the id of the origin of `url`, and assigns one if it is new.
    pub fn id_of(&mut self, url: &NodeUrl) -> OriginId {
        let next = OriginId(u32::try_from(self.list.len()).unwrap_or(u32::MAX));
        let id = *self.by_name.entry(url.origin().into()).or_insert(next);
        if id == next {
            self.list.push(Origin::default());
        }
        id
    }

    /// Records that a request with custom headers was sent.
    pub fn request_sent(&mut self, origin: OriginId, attempt: AttemptId) {
        self.at(origin).out.push_back(attempt);
    }

    /// Records that the connection of a request with custom headers is free again. Waiting calls are served only
    /// after the event has been evaluated, when its meaning for the node is known.
    pub fn request_returned(&mut self, origin: Option<OriginId>, attempt: AttemptId) {
        let Some(origin) = origin else { return };
        let entry = self.at(origin);
        entry.out.retain(|out| *out != attempt);
        if !entry.waiting.is_empty() {
            self.freed.push(origin);
        }
    }

    pub fn probe_started(&mut self, origin: OriginId) {
        self.at(origin).probes += 1;
    }

    pub fn probe_ended(&mut self, origin: OriginId) {
        let entry = self.at(origin);
        entry.probes = entry.probes.saturating_sub(1);
    }

    /// Returns whether another health check may be sent to this origin. Together with the requests, checks and streams use
    /// at most the six connections that a browser opens.
    pub fn has_room_for_probe(&self, origin: OriginId, policy: &Policy) -> bool {
        let entry = &self.list[origin.0 as usize];
        let many_streams = entry.streams > policy.origin_requests / 2;
        entry.probes < policy.origin_probes - u32::from(many_streams && policy.origin_probes > 1)
    }

    /// Records the origins of the nodes in the list.
    pub fn listed(&mut self, origins: impl Iterator<Item = OriginId>) {
        self.list.iter_mut().for_each(|origin| origin.nodes = 0);
        origins.for_each(|origin| self.at(origin).nodes += 1);
    }

    /// Returns whether several nodes share this origin.
    pub fn is_shared(&self, origin: OriginId) -> bool {
        self.list[origin.0 as usize].nodes > 1
    }

    /// Records that a node at this origin is no longer usable, so that no call waits for a connection to it.
    pub fn distrust(&mut self, origin: OriginId) {
        self.distrusted.push(origin);
    }

    /// Returns the ids of all origins.
    pub fn ids(&self) -> impl Iterator<Item = OriginId> {
        (0..).zip(&self.list).map(|(id, _)| OriginId(id))
    }

    fn at(&mut self, origin: OriginId) -> &mut Origin {
        &mut self.list[origin.0 as usize]
    }

    fn is_waited_for(&self, origin: OriginId) -> bool {
        !self.list[origin.0 as usize].waiting.is_empty()
    }

    fn out(&self, origin: OriginId) -> &VecDeque<AttemptId> {
        &self.list[origin.0 as usize].out
    }

    /// Checks the limits of an origin.
    ///
    /// # Errors
    /// Returns a description of the first limit that is exceeded.
    pub fn audit(&self, origin: OriginId, probes: usize, policy: &Policy) -> Result<(), &'static str> {
        let entry = &self.list[origin.0 as usize];
        if entry.probes as usize != probes || entry.probes > policy.origin_probes {
            return Err("the number of an origin's probes is correct and within its limit");
        }
        if entry.out.len() > policy.origin_requests as usize {
            return Err("the number of an origin's requests with headers is within its limit");
        }
        Ok(())
    }
}

impl Failover {
    /// Records that a stream to `node` was opened. The stream occupies one of the origin's connections until it is
    /// passed to [`Failover::stream_closed`]. Returns `None` when the node is no longer in the list.
    pub fn stream_opened(&mut self, node: NodeId) -> Option<OpenStream> {
        let origin = self.nodes[self.nodes.index_of(node)?].origin;
        self.origins.at(origin).streams += 1;
        Some(OpenStream { origin })
    }

    /// Records that a stream was closed, which frees its connection.
    pub fn stream_closed(&mut self, stream: OpenStream, now: Timestamp) {
        let entry = self.origins.at(stream.origin);
        entry.streams = entry.streams.saturating_sub(1);
        self.serve_origin(stream.origin, now);
        self.finish(now);
    }

    /// Returns whether a request of this call to the node at `index` counts towards the limit of its origin.
    pub(super) fn needs_room(&self, call: &Call, index: usize) -> bool {
        call.spec.with_headers || self.origins.is_shared(self.nodes[index].origin)
    }

    pub(super) fn origin_has_room(&self, origin: OriginId) -> bool {
        let entry = &self.origins.list[origin.0 as usize];
        let most = self.policy.origin_requests;
        // However many streams are open, half of the connections are left: a request that hangs must not occupy the only
        // one, and without any, no request would ever be sent.
        entry.out.len() < (most - entry.streams.min(most / 2)) as usize
    }

    /// Returns whether streams and long polls occupy so many connections of this origin that one more would leave none for
    /// other requests.
    pub(super) fn origin_is_tied_up(&self, origin: OriginId) -> bool {
        let is_here = |node| self.nodes.index_of(node).is_some_and(|index| self.nodes[index].origin == origin);
        let polls = self.attempts.values().filter(|attempt| attempt.is_long_poll && is_here(attempt.node)).count();
        polls + self.origins.list[origin.0 as usize].streams as usize + 1 >= self.policy.origin_requests as usize
    }

    /// Returns whether the oldest request with custom headers has waited too long for any response.
    pub(crate) fn origin_stalled(&self, origin: OriginId, now: Timestamp) -> bool {
        self.origin_stalls_at(origin).is_some_and(|at| at <= now)
    }

    fn origin_stalls_at(&self, origin: OriginId) -> Option<Timestamp> {
        let attempts = self.origins.out(origin).iter().filter_map(|id| self.attempts.get(id));
        let silent = attempts.filter(|attempt| attempt.transfer.is_none() && !attempt.slow);
        silent.map(|attempt| attempt.headers_due).min()
    }

    /// Makes the call wait for a free connection to this origin.
    pub(super) fn wait_for_origin(&mut self, call: Call, origin: OriginId, now: Timestamp) {
        self.origins.at(origin).waiting.push_back(call.id);
        self.wait(call, WaitingFor::Connection(origin));
        self.watch_origin(origin, now);
    }

    /// Sets the timer after which waiting calls choose a node again.
    pub(crate) fn watch_origin(&mut self, origin: OriginId, now: Timestamp) {
        if let Some(at) = self.origin_due(origin, now) {
            self.timers.set(at, Timer::Origin(origin));
        }
    }

    /// Returns when the calls waiting for this origin choose a node again, if nothing else happens.
    pub(crate) fn origin_due(&self, origin: OriginId, now: Timestamp) -> Option<Timestamp> {
        let waited_for = self.origins.is_waited_for(origin);
        self.origin_stalls_at(origin).filter(|at| waited_for && *at > now)
    }

    pub(crate) fn origin_timer_is_live(&self, origin: OriginId, at: Timestamp) -> bool {
        self.origins.is_waited_for(origin) && self.origin_stalls_at(origin) == Some(at)
    }

    /// Serves the calls that wait for connections which have become free.
    pub(crate) fn serve_freed_origins(&mut self, now: Timestamp) {
        while let Some(origin) = self.origins.freed.pop() {
            self.serve_origin(origin, now);
        }
    }

    /// Sends the calls that wait for this origin, as far as connections are free.
    fn serve_origin(&mut self, origin: OriginId, now: Timestamp) {
        while self.origin_has_room(origin) {
            let Some(id) = self.origins.at(origin).waiting.pop_front() else { break };
            if let Some(call) = self.take_waiting(id, origin) {
                self.go_on(call, now);
            }
        }
        self.watch_origin(origin, now);
    }

    /// Moves every call that waits for a connection to a node that is no longer trusted. Rescues cover only calls
    /// that were sent.
    pub(crate) fn leave_distrusted_origins(&mut self, now: Timestamp) {
        while let Some(origin) = self.origins.distrusted.pop() {
            self.origin_stalled_now(origin, now);
        }
    }

    /// Lets every call that waits for this unresponsive origin choose a node again, once.
    pub(crate) fn origin_stalled_now(&mut self, origin: OriginId, now: Timestamp) {
        let waiting = std::mem::take(&mut self.origins.at(origin).waiting);
        for id in waiting {
            if let Some(call) = self.take_waiting(id, origin) {
                self.go_on(call, now);
            }
        }
    }

    /// Removes and returns the call if it still waits for this origin.
    fn take_waiting(&mut self, id: CallId, origin: OriginId) -> Option<Call> {
        if self.calls.get(&id)?.waiting_for != Some(WaitingFor::Connection(origin)) {
            return None;
        }
        let mut call = self.calls.remove(&id)?;
        call.waiting_for = None;
        Some(call)
    }
}
