//! Connection limits: how many requests may be in flight to one origin.
//!
//! A browser opens six connections to an origin over HTTP/1.1. A hanging CORS preflight occupies its connection for
//! minutes, survives reloads, and cannot be cancelled. The core therefore limits the number of requests with custom headers
//! in flight to one origin. The others wait here, where they can still move to another node, and not in the browser,
//! where they cannot. Open streams reduce the limit by up to half.
//!
//! Where several nodes share an origin, because they are behind one reverse proxy, every request counts: those that a
//! hanging node does not answer would otherwise occupy the connections to the others, whose probes would time out in
//! the browser. For the same reason, no request is left waiting for such a node once another one serves its call,
//! although the hang is then noticed later (`supersede_attempt`).

use std::collections::{BTreeMap, VecDeque};

use super::{Attempt, Call, WaitingFor};
use crate::Failover;
use crate::ids::{AttemptId, CallId, NodeId, OriginId};
use crate::node_url::NodeUrl;
use crate::policy::Policy;
use crate::time::Timestamp;
use crate::timers::Timer;

/// The connections to one origin, which several nodes may share behind a reverse proxy.
#[derive(Debug, Default, Hash)]
struct Origin {
    /// The attempts in flight that count towards the limit, in the order in which they were sent.
    attempts: VecDeque<AttemptId>,
    /// The number of nodes of the list that have this origin.
    nodes: usize,
    /// The number of open streams.
    streams: u32,
    /// The number of probes in flight.
    probes: u32,
    /// The calls that wait for a free connection, in order.
    queue: VecDeque<CallId>,
}

/// An open stream. It counts towards the limit of its origin whatever happens to its node, which may leave the list,
/// and return as a new entry, before the stream is closed.
#[derive(Debug)]
#[must_use = "its connection stays occupied until it is passed to `Failover::stream_closed`"]
pub struct OpenStream {
    origin: OriginId,
}

/// Counts the connections to every origin that a node of the list has or had. Origins are never removed, because a list
/// is edited only a few times.
#[derive(Debug, Default, Hash)]
pub(crate) struct ConnectionLimiter {
    origins: Vec<Origin>,
    by_name: BTreeMap<Box<str>, OriginId>,
    /// The origins where a connection became free while calls wait for one.
    freed: Vec<OriginId>,
    /// The origins of nodes that have just ceased to be usable.
    unusable: Vec<OriginId>,
}

impl ConnectionLimiter {
    /// Returns the id of the origin of `url`, and assigns one if it is new.
    pub fn id_of(&mut self, url: &NodeUrl) -> OriginId {
        let next = OriginId(u32::try_from(self.origins.len()).unwrap_or(u32::MAX));
        let id = *self.by_name.entry(url.origin().into()).or_insert(next);

        if id == next {
            self.origins.push(Origin::default());
        }
        id
    }

    /// Records that an attempt which counts towards the limit was sent.
    pub fn attempt_started(&mut self, origin: OriginId, attempt: AttemptId) {
        self.get_mut(origin).attempts.push_back(attempt);
    }

    /// Records that the connection of an attempt is free again. Waiting calls are sent only after the event has been
    /// handled, when its meaning for the node is known.
    pub fn attempt_ended(&mut self, origin: Option<OriginId>, attempt: AttemptId) {
        let Some(origin) = origin else { return };

        self.get_mut(origin).attempts.retain(|id| *id != attempt);
        if self.has_queue(origin) {
            self.freed.push(origin);
        }
    }

    pub fn probe_started(&mut self, origin: OriginId) {
        self.get_mut(origin).probes += 1;
    }

    pub fn probe_ended(&mut self, origin: OriginId) {
        let entry = self.get_mut(origin);
        entry.probes = entry.probes.saturating_sub(1);
    }

    /// Returns whether another probe may be sent to this origin. Attempts, probes and streams together use at most the six
    /// connections that a browser opens.
    pub fn allows_probe(&self, origin: OriginId, policy: &Policy) -> bool {
        let entry = self.get(origin);
        let has_many_streams = entry.streams > policy.origin_requests / 2;

        if has_many_streams && policy.origin_probes > 1 {
            entry.probes < policy.origin_probes - 1
        } else {
            entry.probes < policy.origin_probes
        }
    }

    /// Counts the nodes of each origin anew, given the origin of every node in the list.
    pub fn count_nodes(&mut self, node_origins: impl Iterator<Item = OriginId>) {
        for entry in &mut self.origins {
            entry.nodes = 0;
        }
        for origin in node_origins {
            self.get_mut(origin).nodes += 1;
        }
    }

    /// Returns whether several nodes share this origin.
    pub fn is_shared(&self, origin: OriginId) -> bool {
        self.get(origin).nodes > 1
    }

    /// Records that a node at this origin is no longer usable, so that no call keeps waiting for a connection to it.
    pub fn mark_unusable(&mut self, origin: OriginId) {
        self.unusable.push(origin);
    }

    pub fn origin_ids(&self) -> impl Iterator<Item = OriginId> {
        (0..).zip(&self.origins).map(|(id, _)| OriginId(id))
    }

    /// Checks the limits of an origin, to which `probes` probes are in flight.
    ///
    /// # Errors
    /// Returns a description of the first limit that is exceeded.
    pub fn audit(&self, origin: OriginId, probes: usize, policy: &Policy) -> Result<(), &'static str> {
        let entry = self.get(origin);

        if entry.probes as usize != probes || entry.probes > policy.origin_probes {
            return Err("the number of an origin's probes is correct and within its limit");
        }
        if entry.attempts.len() > policy.origin_requests as usize {
            return Err("the number of an origin's requests with headers is within its limit");
        }

        Ok(())
    }

    fn has_queue(&self, origin: OriginId) -> bool {
        !self.get(origin).queue.is_empty()
    }

    fn get(&self, origin: OriginId) -> &Origin {
        &self.origins[origin.0 as usize]
    }

    fn get_mut(&mut self, origin: OriginId) -> &mut Origin {
        &mut self.origins[origin.0 as usize]
    }
}

impl Failover {
    /// Records that a stream to `node` was opened. The stream occupies one of the origin's connections until it is
    /// passed to [`Failover::stream_closed`]. Returns `None` when the node is no longer in the list.
    pub fn stream_opened(&mut self, node: NodeId) -> Option<OpenStream> {
        let origin = self.nodes.get_by_id(node)?.origin;
        self.connections.get_mut(origin).streams += 1;
        Some(OpenStream { origin })
    }

    /// Records that a stream was closed, which frees its connection.
    pub fn stream_closed(&mut self, stream: OpenStream, now: Timestamp) {
        let entry = self.connections.get_mut(stream.origin);
        entry.streams = entry.streams.saturating_sub(1);

        self.send_queued_calls(stream.origin, now);
        self.finish_event(now);
    }

    /// Returns whether an attempt of this call to the node at `index` counts towards the limit of its origin.
    pub(super) fn counts_towards_connection_limit(&self, call: &Call, index: usize) -> bool {
        call.spec.with_headers || self.connections.is_shared(self.nodes[index].origin)
    }

    /// Returns whether the connection limit keeps this call from being sent to the node at `index` now.
    pub(super) fn must_wait_for_connection(&self, call: &Call, index: usize) -> bool {
        self.counts_towards_connection_limit(call, index) && !self.has_free_connection(self.nodes[index].origin)
    }

    pub(super) fn has_free_connection(&self, origin: OriginId) -> bool {
        let entry = self.connections.get(origin);
        let limit = self.policy.origin_requests;

        // However many streams are open, half of the connections are left: a request that hangs must not occupy the only
        // one, and without any, no request would ever be sent.
        let taken_by_streams = entry.streams.min(limit / 2);
        entry.attempts.len() < (limit - taken_by_streams) as usize
    }

    /// Returns whether streams and long polls occupy so many connections of this origin that one more would leave none for
    /// other requests.
    pub(super) fn is_full_of_long_requests(&self, origin: OriginId) -> bool {
        let long_polls = self.attempts.values().filter(|attempt| attempt.is_long_poll && self.goes_to(attempt, origin));
        let streams = self.connections.get(origin).streams as usize;

        long_polls.count() + streams + 1 >= self.policy.origin_requests as usize
    }

    /// Returns whether the node of an attempt has this origin, whether or not the attempt counts towards its limit.
    pub(super) fn goes_to(&self, attempt: &Attempt, origin: OriginId) -> bool {
        self.nodes.get_by_id(attempt.node).is_some_and(|node| node.origin == origin)
    }

    /// Returns whether an attempt that counts towards the limit has waited too long for its response headers.
    pub(super) fn is_origin_unresponsive(&self, origin: OriginId, now: Timestamp) -> bool {
        self.origin_unresponsive_at(origin).is_some_and(|at| at <= now)
    }

    fn origin_unresponsive_at(&self, origin: OriginId) -> Option<Timestamp> {
        let attempts = self.connections.get(origin).attempts.iter().filter_map(|id| self.attempts.get(id));
        let silent = attempts.filter(|attempt| attempt.transfer.is_none() && !attempt.is_slow_endpoint);
        silent.map(|attempt| attempt.headers_due).min()
    }

    /// Makes the call wait for a free connection to this origin.
    pub(super) fn wait_for_connection(&mut self, call: Call, origin: OriginId, now: Timestamp) {
        self.connections.get_mut(origin).queue.push_back(call.id);
        self.wait(call, WaitingFor::Connection(origin));
        self.update_origin_timer(origin, now);
    }

    /// Sets the timer after which the calls that wait for this origin choose a node again.
    pub(crate) fn update_origin_timer(&mut self, origin: OriginId, now: Timestamp) {
        if let Some(at) = self.origin_due(origin)
            && at > now
        {
            self.timers.set(at, Timer::Origin(origin));
        }
    }

    /// Returns when the calls that wait for this origin choose a node again, if nothing else happens.
    pub(crate) fn origin_due(&self, origin: OriginId) -> Option<Timestamp> {
        if !self.connections.has_queue(origin) {
            return None;
        }
        self.origin_unresponsive_at(origin)
    }

    /// Sends the calls that wait for connections which have become free.
    pub(crate) fn use_freed_connections(&mut self, now: Timestamp) {
        while let Some(origin) = self.connections.freed.pop() {
            self.send_queued_calls(origin, now);
        }
    }

    /// Sends the calls that wait for this origin, as far as connections are free.
    fn send_queued_calls(&mut self, origin: OriginId, now: Timestamp) {
        while self.has_free_connection(origin) {
            let Some(id) = self.connections.get_mut(origin).queue.pop_front() else { break };
            self.advance_queued_call(id, origin, now);
        }

        self.update_origin_timer(origin, now);
    }

    /// Reroutes the calls that wait for a connection to a node that is no longer usable. Rescues cover only calls that
    /// were sent.
    pub(crate) fn reroute_from_unusable_origins(&mut self, now: Timestamp) {
        while let Some(origin) = self.connections.unusable.pop() {
            self.reroute_queued_calls(origin, now);
        }
    }

    /// Lets every call that waits for this origin choose a node again, once.
    pub(crate) fn reroute_queued_calls(&mut self, origin: OriginId, now: Timestamp) {
        let queue = std::mem::take(&mut self.connections.get_mut(origin).queue);
        for id in queue {
            self.advance_queued_call(id, origin, now);
        }
    }

    /// Advances a call from the queue of this origin, unless it has ended or moved on since it was queued.
    fn advance_queued_call(&mut self, id: CallId, origin: OriginId, now: Timestamp) {
        let Some(call) = self.calls.get(&id) else { return };
        if call.waiting_for != Some(WaitingFor::Connection(origin)) {
            return;
        }

        let Some(call) = self.end_wait(id) else { return };
        self.advance(call, now);
    }
}
