//! The simulated nodes, their faults, and the replicated log.

use std::collections::BTreeMap;
use std::sync::Arc;

use failover::random::Random;
use failover::{Answer, Author, CallId, Duration, Features, HealthReport, Reply, Role};

use crate::requests::{Request, RequestId, Requests};
use crate::seats::{Booking, SeatAnswer, Seats};
use crate::surroundings::{HealthFault, Reads};
use crate::{Micros, ms, secs};

/// The response times of a healthy node: distributed around `p50`, with a tail.
#[derive(Clone, Copy, Debug)]
pub struct Latency {
    pub p50: Micros,
    /// How many of a thousand answers take up to four times as long.
    pub tail_permille: u64,
}

impl Default for Latency {
    fn default() -> Self {
        Self { p50: ms(20), tail_permille: 20 }
    }
}

/// A fault or its repair.
#[derive(Clone, Debug)]
pub enum Fault {
    /// The process dies: its connections are reset, and new ones are refused.
    Kill(usize),
    /// The process is stopped: it answers nothing, and executes pending requests when it is resumed.
    Hang(usize),
    /// Repairs all faults of the node.
    Repair(usize),
    Slow(usize, u64),
    /// Requests, but not health checks, are answered with this status.
    Status(usize, u16, Option<Duration>),
    /// The bodies of responses are truncated, or never end.
    Cut(usize),
    Stall(usize),
    /// The connection from the node to the clients is lost: requests and health checks are received and executed, but
    /// the responses are lost.
    OneWay(usize),
    /// The node is separated from the other nodes, but not from the clients.
    Partition(usize),
    /// The node applies the log with this delay after the leader.
    Lag(usize, Micros),
    /// Another node becomes the leader.
    LeaderChange,
    Offline {
        client: usize,
        offline: bool,
    },
    /// The client's machine sleeps until this time.
    Freeze {
        client: usize,
        until: Micros,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum NodeBehaviour {
    Normal,
    Status(u16, Option<Duration>),
    Cut,
    Stall,
    OneWay,
}

#[derive(Debug)]
struct Node {
    up: bool,
    hung: bool,
    behaviour: NodeBehaviour,
    health_fault: Option<HealthFault>,
    slow: u64,
    partitioned: bool,
    lag: Micros,
    applied: usize,
    /// When the node has fetched the log after a restart or a partition.
    catches_up_at: Micros,
    in_flight: Vec<RequestId>,
    deferred: Vec<RequestId>,
    /// Since when the node has had no fault.
    good_since: Option<Micros>,
}

impl Node {
    fn is_connected(&self) -> bool {
        self.up && !self.hung && !self.partitioned
    }
}

/// A committed write.
#[derive(Clone, Copy, Debug)]
pub struct LogEntry {
    pub client: usize,
    pub call: CallId,
    pub at: Micros,
}

pub enum Executed {
    Reply {
        after: Micros,
        reply: Reply,
    },
    /// The headers of an answer whose body never ends.
    Headers {
        after: Micros,
    },
    Again {
        after: Micros,
    },
    Nothing,
}

/// What a follower does with a write.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Followers {
    /// It answers that it is not the leader, and who is.
    NameLeader,
    /// It forwards the write, and holds it for up to five seconds while there is no leader.
    Hold,
    /// It forwards the write, and answers 504 immediately if the leader cannot be reached.
    PassOn,
}

impl Followers {
    /// Returns a different behaviour for each of three successive numbers.
    pub const fn of_turn(turn: u64) -> Self {
        match turn % 3 {
            0 => Self::NameLeader,
            1 => Self::Hold,
            _ => Self::PassOn,
        }
    }
}

pub struct Cluster {
    nodes: Vec<Node>,
    pub requests: Requests,
    pub log: Vec<LogEntry>,
    /// The position in the log at which each key was applied, with the answer.
    keys: BTreeMap<(usize, u64), (usize, Option<SeatAnswer>)>,
    keys_ignored: bool,
    seats: Seats,
    pub leader: Option<usize>,
    leader_since: Micros,
    /// Since when a majority of the nodes has been running and connected.
    quorum_since: Option<Micros>,
    term: u64,
    latency: Latency,
    followers: Followers,
    reads: Reads,
    reports_no_quorum: bool,
    /// When the last leader was lost, and whether it was killed.
    leader_lost: (Micros, bool),
    random: Random,
    /// The number of requests that reached each node, and of the health checks among them.
    pub received: Vec<u64>,
    pub urls: Vec<Arc<str>>,
}

impl Cluster {
    pub fn new(count: usize, latency: Latency, followers: Followers, random: Random) -> Self {
        let node = |_| Node {
            up: true,
            hung: false,
            behaviour: NodeBehaviour::Normal,
            health_fault: None,
            slow: 1,
            partitioned: false,
            lag: ms(8),
            applied: 0,
            catches_up_at: 0,
            in_flight: Vec::new(),
            deferred: Vec::new(),
            good_since: Some(0),
        };
        Self {
            nodes: (0..count).map(node).collect(),
            requests: Requests::default(),
            log: Vec::new(),
            keys: BTreeMap::new(),
            keys_ignored: false,
            seats: Seats::default(),
            leader: Some(0),
            leader_since: 0,
            quorum_since: Some(0),
            term: 1,
            latency,
            followers,
            reads: Reads::Local,
            reports_no_quorum: false,
            leader_lost: (0, false),
            random,
            received: vec![0; count],
            urls: (0..count).map(|index| Arc::from(url(index))).collect(),
        }
    }

    /// Creates the seats for the calls. `keys_ignored` makes the nodes apply repeated writes again.
    pub fn offer_seats(&mut self, count: usize, keys_ignored: bool) {
        self.seats = Seats::free(count);
        self.keys_ignored = keys_ignored;
    }

    pub(crate) fn read_like(&mut self, reads: Reads, reports_no_quorum: bool) {
        (self.reads, self.reports_no_quorum) = (reads, reports_no_quorum);
    }

    /// Removes a request whose answer has been delivered.
    pub fn take(&mut self, id: RequestId) -> Option<Request> {
        let request = self.requests.take(id)?;
        let node = &mut self.nodes[request.node];
        node.in_flight.retain(|other| *other != id);
        node.deferred.retain(|other| *other != id);
        Some(request)
    }

    pub fn network_time(&mut self) -> Micros {
        500 + self.random.below(1_500)
    }

    pub fn election_time(&mut self) -> Micros {
        ms(300) + self.random.below(ms(500))
    }

    /// Returns how long the node processes the request, a reply if it rejects it, or `None` if it hangs.
    pub fn arrive(&mut self, id: RequestId, now: Micros) -> Option<Result<Micros, Reply>> {
        let Request { node: index, probe, .. } = *self.requests.arrive(id, now)?;
        self.received[index] += 1;
        if !self.nodes[index].up {
            return Some(Err(Reply::NetworkError));
        }
        let takes = self.work_time(index, probe);
        let node = &mut self.nodes[index];
        node.in_flight.push(id);
        if node.hung {
            node.deferred.push(id);
            return None;
        }
        Some(Ok(takes))
    }

    fn work_time(&mut self, index: usize, probe: bool) -> Micros {
        let p50 = if probe { self.latency.p50 / 4 } else { self.latency.p50.saturating_sub(ms(2)) };
        let mut takes = p50 * 7 / 10 + self.random.below(p50 * 6 / 10 + 1);
        if self.random.below(1_000) < self.latency.tail_permille {
            takes += takes / 2 + self.random.below(takes * 5 / 2);
        }
        takes * self.nodes[index].slow
    }

    pub fn execute(&mut self, id: RequestId, now: Micros) -> Executed {
        let Some(request) = self.requests.get(id).cloned() else { return Executed::Nothing };
        if let Some(executed) = self.without_leader(id, &request, now) {
            return executed;
        }
        let node = &mut self.nodes[request.node];
        if !node.up {
            return Executed::Nothing;
        }
        if node.hung {
            node.deferred.push(id);
            return Executed::Nothing;
        }
        let plain = |status: u16| Answer { status, ..Answer::default() };
        let reply = |answer: Answer| Executed::Reply { after: 500, reply: Reply::Answer(answer) };
        if request.probe {
            return match (node.behaviour, node.health_fault) {
                (NodeBehaviour::OneWay, _) | (_, Some(HealthFault::Hangs)) => Executed::Nothing,
                (_, Some(HealthFault::Status(status))) => reply(plain(status)),
                (_, None) => reply(plain(200)),
            };
        }
        match node.behaviour {
            NodeBehaviour::Normal => {}
            NodeBehaviour::Status(status, retry_after) => {
                return reply(Answer { retry_after, author: Author::Node, ..plain(status) });
            }
            NodeBehaviour::Cut | NodeBehaviour::Stall | NodeBehaviour::OneWay => {}
        }
        let behaviour = node.behaviour;
        let executed = if request.write { self.write(id, &request, now) } else { self.read(id, &request, now) };
        // The request has been executed, but its answer is lost.
        match (behaviour, executed) {
            (NodeBehaviour::Cut, Executed::Reply { after, .. }) => Executed::Reply { after, reply: Reply::Truncated },
            (NodeBehaviour::Stall, Executed::Reply { after, .. }) => Executed::Headers { after },
            (NodeBehaviour::OneWay, Executed::Reply { .. }) => Executed::Nothing,
            (_, executed) => executed,
        }
    }

    /// Returns what a node does with a read or a health check that needs a leader and has found none.
    fn without_leader(&mut self, id: RequestId, request: &Request, now: Micros) -> Option<Executed> {
        if self.reads == Reads::Local || request.write || !self.nodes[request.node].is_connected() {
            return None;
        }
        let (waited, is_leaderless) = (self.requests.waited(id, now), self.needs_election(now));
        let (lost_at, was_killed) = self.leader_lost;
        let is_lost = is_leaderless || now - waited < self.leader_since;
        let after = |wait: Micros, status| {
            let reply = Reply::Answer(Answer { status, ..Answer::default() });
            Some(Executed::Reply { after: wait.saturating_sub(waited), reply })
        };
        match (self.reads, request.probe) {
            _ if !is_lost => None,
            (Reads::Forwarded, true) | (Reads::Local, _) | (Reads::Serializable, false) => None,
            (_, true) => after(secs(1), if self.reports_no_quorum { NO_QUORUM } else { 503 }),
            (Reads::Forwarded, false) if was_killed => after(0, 500),
            (Reads::Forwarded, false) => Some(Executed::Nothing),
            (Reads::Proposed, false) => after(secs(7), 500),
            (Reads::Held, false) if is_leaderless => Some(Executed::Again { after: ms(10) }),
            (Reads::Held, false) if now - waited < lost_at + ms(200) => after(0, 503),
            (Reads::Held, false) => None,
        }
    }

    fn read(&mut self, id: RequestId, request: &Request, now: Micros) -> Executed {
        let applied = self.applied(request.node, now);
        let seat_answer = request.seat.map(|call| SeatAnswer::Holder(self.seats.holder_at(call.seat, applied)));
        self.requests.set_seat_answer(id, seat_answer);
        let status = if applied < request.min_index { 425 } else { 200 };
        let answer = Answer { status, raft_index: Some(applied), ..Answer::default() };
        Executed::Reply { after: 500, reply: Reply::Answer(answer) }
    }

    fn write(&mut self, id: RequestId, request: &Request, now: Micros) -> Executed {
        let waited = self.requests.waited(id, now);
        let leader = self.leader.filter(|leader| self.can_lead(*leader));
        let here = leader == Some(request.node);
        let forwards = self.followers != Followers::NameLeader;
        let forwarded = forwards && leader.is_some() && !self.nodes[request.node].partitioned;
        if here || forwarded {
            let (index, seat_answer) = self.commit(request, now);
            self.requests.set_seat_answer(id, seat_answer);
            let answer = Answer { status: 201, raft_index: Some(index), ..Answer::default() };
            // The write is committed, whether or not the answer arrives.
            return Executed::Reply { after: ms(4) + self.random.below(ms(4)), reply: Reply::Answer(answer) };
        }
        match self.followers {
            Followers::Hold if waited < secs(5) => return Executed::Again { after: ms(50) },
            Followers::PassOn => {
                let answer = Answer { status: 504, ..Answer::default() };
                return Executed::Reply { after: 500, reply: Reply::Answer(answer) };
            }
            Followers::Hold | Followers::NameLeader => {}
        }
        let leader_url =
            leader.filter(|_| !self.nodes[request.node].partitioned).map(|leader| Arc::clone(&self.urls[leader]));
        let answer = Answer { status: 503, not_leader: true, leader_url, ..Answer::default() };
        Executed::Reply { after: 500, reply: Reply::Answer(answer) }
    }

    fn commit(&mut self, request: &Request, now: Micros) -> (u64, Option<SeatAnswer>) {
        let key = request.key.filter(|_| !self.keys_ignored);
        if let Some(key) = key
            && let Some((index, seat_answer)) = self.keys.get(&(request.client, key))
        {
            return (*index as u64, *seat_answer);
        }
        self.log.push(LogEntry { client: request.client, call: request.call, at: now });
        let index = self.log.len();
        let own = Booking { client: request.client, call: request.call.0 };
        let seat_answer = request.seat.map(|call| self.seats.apply(call, own, index as u64));
        if let Some(key) = key {
            self.keys.insert((request.client, key), (index, seat_answer));
        }
        (index as u64, seat_answer)
    }

    /// Returns how much of the log this node has applied.
    fn applied(&mut self, index: usize, now: Micros) -> u64 {
        let leads = self.leader == Some(index);
        let node = &mut self.nodes[index];
        if leads && !node.partitioned {
            node.applied = self.log.len();
        } else if node.up && !node.hung && !node.partitioned && now >= node.catches_up_at {
            while self.log.get(node.applied).is_some_and(|entry| entry.at + node.lag <= now) {
                node.applied += 1;
            }
        }
        node.applied as u64
    }

    fn can_lead(&self, index: usize) -> bool {
        self.has_majority() && self.nodes[index].is_connected()
    }

    fn has_majority(&self) -> bool {
        self.nodes.iter().filter(|node| node.is_connected()).count() * 2 > self.nodes.len()
    }

    pub fn needs_election(&self, _now: Micros) -> bool {
        self.leader.is_none_or(|leader| !self.can_lead(leader))
    }

    pub fn elect(&mut self, now: Micros) -> Option<usize> {
        if !self.needs_election(now) {
            return None;
        }
        let able: Vec<usize> = (0..self.nodes.len()).filter(|index| self.can_lead(*index)).collect();
        let leader = *able.get(self.random.below(able.len() as u64) as usize)?;
        self.leader = Some(leader);
        self.leader_since = now;
        self.term += 1;
        Some(leader)
    }

    /// Applies a fault. Returns the requests that break off, and those that are resumed.
    pub fn apply(&mut self, fault: &Fault, now: Micros) -> (Vec<RequestId>, Vec<RequestId>) {
        let mut none = (Vec::new(), Vec::new());
        let index = match fault {
            Fault::Kill(index)
            | Fault::Hang(index)
            | Fault::Repair(index)
            | Fault::Slow(index, _)
            | Fault::Status(index, ..)
            | Fault::Cut(index)
            | Fault::Stall(index)
            | Fault::OneWay(index)
            | Fault::Partition(index)
            | Fault::Lag(index, _) => *index,
            Fault::LeaderChange => {
                self.change_leader(now);
                return none;
            }
            Fault::Offline { .. } | Fault::Freeze { .. } => return none,
        };
        self.applied(index, now);
        if self.leader == Some(index) {
            self.leader_lost = (now, matches!(fault, Fault::Kill(_)));
        }
        let node = &mut self.nodes[index];
        node.good_since = None;
        match fault {
            Fault::Kill(_) => {
                node.up = false;
                node.hung = false;
                node.deferred.clear();
                none.0 = std::mem::take(&mut node.in_flight);
            }
            Fault::Hang(_) => node.hung = true,
            Fault::Repair(_) => {
                if !node.up || node.partitioned {
                    node.catches_up_at = now + ms(200);
                }
                (node.up, node.hung, node.partitioned) = (true, false, false);
                (node.behaviour, node.slow, node.lag) = (NodeBehaviour::Normal, 1, ms(8));
                node.good_since = Some(now);
                none.1 = std::mem::take(&mut node.deferred);
            }
            Fault::Slow(_, factor) => node.slow = *factor,
            Fault::Status(_, status, retry_after) => node.behaviour = NodeBehaviour::Status(*status, *retry_after),
            Fault::Cut(_) => node.behaviour = NodeBehaviour::Cut,
            Fault::Stall(_) => node.behaviour = NodeBehaviour::Stall,
            Fault::OneWay(_) => node.behaviour = NodeBehaviour::OneWay,
            Fault::Partition(_) => node.partitioned = true,
            Fault::Lag(_, lag) => node.lag = *lag,
            Fault::LeaderChange | Fault::Offline { .. } | Fault::Freeze { .. } => {}
        }
        self.quorum_since = if self.has_majority() { self.quorum_since.or(Some(now)) } else { None };
        none
    }

    pub(crate) fn set_health_fault(&mut self, node: usize, fault: Option<HealthFault>) {
        self.nodes[node].health_fault = fault;
    }

    fn change_leader(&mut self, now: Micros) {
        let others: Vec<usize> =
            (0..self.nodes.len()).filter(|index| Some(*index) != self.leader && self.can_lead(*index)).collect();
        if let Some(next) = others.get(self.random.below(others.len() as u64) as usize) {
            self.leader = Some(*next);
            self.leader_since = now;
            self.term += 1;
        }
    }

    /// Returns whether at least one node has been without a fault since then.
    pub fn was_usable_since(&self, since: Micros) -> bool {
        self.nodes.iter().any(|node| node.good_since.is_some_and(|at| at <= since))
    }

    /// Returns whether a leader without a fault has had a majority since then.
    pub fn was_led_since(&self, since: Micros) -> bool {
        if self.quorum_since.is_none_or(|at| at > since) {
            return false;
        }
        self.leader.is_some_and(|leader| {
            self.leader_since <= since && self.nodes[leader].good_since.is_some_and(|at| at <= since)
        })
    }

    /// Returns the health report in an answer.
    pub fn report_of(&mut self, request: &Request, reply: &Reply, now: Micros) -> Option<HealthReport> {
        let Reply::Answer(Answer { status: status @ (200 | NO_QUORUM), .. }) = reply else { return None };
        if !request.probe {
            return None;
        }
        if self.reads != Reads::Local {
            let quorum = (*status == NO_QUORUM).then_some(false);
            return self.reports_no_quorum.then(|| HealthReport { quorum, ..HealthReport::default() });
        }
        let index = request.node;
        let applied = self.applied(index, now);
        let partitioned = self.nodes[index].partitioned;
        let leader = self.leader.filter(|_| !partitioned);
        let role = match (leader == Some(index), partitioned) {
            (true, _) => Role::Leader,
            (_, true) => Role::Candidate,
            _ => Role::Follower,
        };
        Some(HealthReport {
            role: Some(role),
            term: Some(self.term),
            leader_id: leader.map(name),
            node_id: Some(name(index)),
            commit_index: Some(applied),
            last_applied: Some(applied),
            quorum: Some(!partitioned && self.has_majority()),
            features: Features { idempotency_key: true, min_index: true, event_id: false, account: false },
            ..HealthReport::default()
        })
    }
}

/// The status that marks a successful health check whose report says that the node has no quorum.
const NO_QUORUM: u16 = 203;

/// Returns the name that a node reports as its id.
pub(crate) fn name(index: usize) -> Arc<str> {
    format!("node-{index}").into()
}

pub fn url(index: usize) -> String {
    format!("http://node-{index}")
}
