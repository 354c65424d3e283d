//! What a run may have beside its [`Setup`]: a line to each client, bodies with a size, and health checks that disagree with
//! the service of their node.

use std::collections::BTreeMap;

use failover::{AttemptId, Event, Reply, Timestamp};

use crate::line::{Line, LineSpec};
use crate::requests::RequestId;
use crate::{Micros, Occurrence, Setup, Sim};

/// The surroundings of a run. By default, responses take no time on their way.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Surroundings {
    /// The line of each client.
    pub line: Option<LineSpec>,
    /// The size of the response to a read, in bytes.
    pub body_bytes: u64,
    /// The clients send one plain request for each call, instead of following their rules.
    pub is_plain: bool,
    /// The clients read with a loop of ten lines, instead of following their rules.
    pub is_loop: bool,
    pub reads: Reads,
    /// A health check that fails for want of a leader is read as a report that the node has no quorum.
    pub reports_no_quorum: bool,
    /// The time from the loss of a leader to the election of the next, in place of a random one below a second.
    pub election: Option<Micros>,
    /// The nodes are behind one reverse proxy, so that they share the connections to one origin.
    pub has_one_origin: bool,
    /// A leader that is taken out of service cannot step down.
    pub keeps_the_lead: bool,
    /// What changes during the run, and when.
    pub changes: Vec<(Micros, Change)>,
}

/// What a node does with a read while there is no leader. Except with [`Reads::Local`], health checks report nothing.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum Reads {
    /// It serves it from its own state.
    #[default]
    Local,
    /// It answers 500 if the leader was killed, and otherwise goes on waiting for it. Its health check succeeds. Consul
    /// does this.
    Forwarded,
    /// It loses the read, and answers 500 after seven seconds. Its health check fails after one. etcd does this with its
    /// older interface.
    Proposed,
    /// It holds the read until the election ends, and then answers 503 to those from its first 200 ms. Its health check
    /// fails after a second. etcd does this.
    Held,
    /// It serves it from its own state, and its health check fails, as with the serializable reads of etcd.
    Serializable,
}

/// A change of the surroundings.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub enum Change {
    Line(LineSpec),
    /// The health checks of a node fail, whatever it does with calls; `None` ends that.
    Health(usize, Option<HealthFault>),
    /// A node sends one packet of each body in this time; `None` ends that.
    Trickle(usize, Option<Micros>),
    /// A node is taken out of service, or returned to it.
    Maintenance(usize, bool),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HealthFault {
    Status(u16),
    Hangs,
}

/// The lines of a run, with the responses that are on them.
#[derive(Default)]
pub(crate) struct Lines {
    lines: Vec<Line>,
    replies: BTreeMap<(usize, AttemptId), (RequestId, Reply)>,
    paces: BTreeMap<usize, Micros>,
}

impl Lines {
    pub fn new(setup: &Setup, spec: Option<LineSpec>) -> Self {
        let lines = spec.into_iter().flat_map(|spec| (0..setup.clients).map(move |_| Line::new(spec))).collect();
        Self { lines, ..Self::default() }
    }

    /// Returns the time that the line of a client adds in each direction.
    pub fn one_way(&self, client: usize) -> Micros {
        self.lines.get(client).map_or(0, |line| line.spec.round_trip / 2)
    }
}

impl Sim {
    /// Returns the bytes that the line of a client has carried.
    pub fn carried(&self, client: usize) -> u64 {
        self.lines.lines.get(client).map_or(0, |line| line.carried)
    }

    pub(crate) fn change(&mut self, change: Change) {
        self.say(|| format!("{change:?}"));
        match change {
            Change::Line(spec) => self.lines.lines.iter_mut().for_each(|line| line.spec = spec),
            Change::Health(node, fault) => self.cluster.set_health_fault(node, fault),
            Change::Maintenance(node, is_out) => self.set_maintenance(node, is_out),
            Change::Trickle(node, Some(pace)) => drop(self.lines.paces.insert(node, pace)),
            Change::Trickle(node, None) => drop(self.lines.paces.remove(&node)),
        }
    }

    /// Sends the response of a node to its client. Without a `reply`, only its headers ever arrive.
    pub(crate) fn respond(&mut self, after: Micros, id: RequestId, reply: Option<Reply>) {
        let Some(client) = self.cluster.requests.get(id).map(|request| request.client) else { return };
        let what = match reply {
            reply @ (None | Some(Reply::Answer(_))) if !self.lines.lines.is_empty() => Occurrence::Response(id, reply),
            Some(reply) => Occurrence::Reply(id, reply),
            None => Occurrence::Headers(id),
        };
        self.schedule(self.now + after + self.lines.one_way(client), what);
    }

    /// Handles the first packets of a response at the bottleneck.
    pub(crate) fn response_reaches_line(&mut self, id: RequestId, reply: Option<Reply>) {
        let Some(request) = self.cluster.requests.get(id).cloned() else { return };
        let is_list =
            !request.probe && !request.write && matches!(&reply, Some(Reply::Answer(answer)) if answer.status == 200);
        let body = if is_list { self.surroundings.body_bytes } else { 0 };
        let pace = self.lines.paces.get(&request.node).copied();
        self.lines.lines[request.client].respond(request.attempt, body, pace, reply.is_none());
        self.lines.replies.extend(reply.map(|reply| ((request.client, request.attempt), (id, reply))));
        self.keep_line_busy(request.client);
    }

    /// Lets the node learn that the client has cancelled a request.
    pub(crate) fn cancel_on_line(&mut self, client: usize, attempt: AttemptId) {
        if let Some(line) = self.lines.lines.get(client) {
            self.schedule(self.now + line.spec.round_trip, Occurrence::Stop { client, attempt });
        }
    }

    pub(crate) fn stop_sending(&mut self, client: usize, attempt: AttemptId) {
        self.lines.lines[client].cancel(attempt);
    }

    pub(crate) fn acknowledge(&mut self, client: usize, attempt: AttemptId) {
        self.lines.lines[client].acknowledged(attempt);
        self.keep_line_busy(client);
    }

    /// Hands the packet that has passed the bottleneck to the client.
    pub(crate) fn deliver_packet(&mut self, client: usize) {
        let Some(packet) = self.lines.lines[client].deliver() else { return };
        let attempt = packet.attempt;
        if let Some(after) = self.lines.lines[client].next_packets_after(attempt).filter(|_| packet.body.is_some()) {
            self.schedule(self.now + after, Occurrence::Acknowledgement { client, attempt });
        }
        self.keep_line_busy(client);
        match packet.body {
            None => self.tell(client, Event::HeadersCame { attempt }),
            Some(bytes) => {
                if let Some(core) = self.clients[client].rules.core() {
                    core.body_arrived(attempt, bytes as usize, Timestamp::from_micros(self.now));
                }
                self.perform(client);
            }
        }
        if packet.is_last
            && let Some((id, reply)) = self.lines.replies.remove(&(client, attempt))
        {
            self.reply(id, reply);
        }
    }

    fn keep_line_busy(&mut self, client: usize) {
        if let Some(takes) = self.lines.lines[client].begin_packet() {
            self.schedule(self.now + takes, Occurrence::Packet(client));
        }
    }
}
