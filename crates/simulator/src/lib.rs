//! Simulates a cluster and its clients in virtual time. A single seed determines every random choice, so that runs are
//! reproducible.
//!
//! - [`cluster`]: nodes, their faults, and the replicated log with leader, elections and lag
//! - [`requests`]: the requests on their way between clients and nodes
//! - [`client`]: a browser tab with the rules under test, its session and its calls
//! - [`existing`]: the rules of the frontend that this one replaces, behind the same trait
//! - [`surroundings`]: a [line](mod@line) to each client, sizes of bodies, health checks that mislead, reads that need
//!   a leader, and two baseline clients
//! - [`seats`]: the seats on which calls operate when histories are checked
//! - [`history`]: the calls and their results, and the invariants that apply to them
//! - [`journal`]: a hash of the journals of all clients, to compare two runs
//! - [`scenarios`]: the scenarios that measure the design's target figures

pub mod client;
pub mod cluster;
pub mod existing;
pub mod history;
pub mod journal;
pub mod line;
mod maintenance;
mod plain;
pub mod requests;
mod retry_loop;
pub mod scenarios;
pub mod seats;
pub mod slow_lines;
pub mod surroundings;

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use failover::random::Random;
use failover::{AttemptId, CallId, Duration, Event, Policy, Reply, Timestamp};

use client::{Client, RulesKind, Work};
use cluster::{Cluster, Executed, Fault, Followers, Latency};
use history::History;
use journal::Journal;
use requests::RequestId;
use surroundings::{Change, Lines, Surroundings};

/// The delay before a user cancels a call, for example because it was the wrong page.
const GIVEN_UP_AFTER: Micros = ms(5);

/// A time or duration in microseconds since the beginning of the run.
pub type Micros = u64;

pub const fn ms(millis: u64) -> Micros {
    millis * 1_000
}

pub const fn secs(seconds: u64) -> Micros {
    seconds * 1_000_000
}

/// The parameters of a run.
#[derive(Clone, Debug)]
pub struct Setup {
    pub seed: u64,
    pub nodes: usize,
    pub clients: usize,
    pub rules: RulesKind,
    pub policy: Policy,
    pub latency: Latency,
    /// The interval between two calls of a client, with jitter.
    pub every: Micros,
    /// How many of a thousand calls are writes, and whether these carry an idempotency key.
    pub writes_permille: u64,
    pub keyed: bool,
    /// How many of a thousand calls are cancelled by the user.
    pub given_up_permille: u64,
    /// The number of seats on which calls operate and whose history is recorded. With 0, calls have no content.
    pub seats: usize,
    /// Simulates nodes that ignore idempotency keys, a fault that the check of histories has to detect.
    pub keys_ignored: bool,
    /// No calls are made before this time, when the first health checks have ended.
    pub warm_up: Micros,
    pub duration: Micros,
    pub faults: Vec<(Micros, Fault)>,
    pub followers: Followers,
}

impl Setup {
    pub fn new(seed: u64) -> Self {
        Self {
            seed,
            nodes: 3,
            clients: 1,
            rules: RulesKind::Core,
            policy: Policy::default(),
            latency: Latency::default(),
            every: ms(50),
            writes_permille: 0,
            keyed: true,
            given_up_permille: 0,
            seats: 0,
            keys_ignored: false,
            warm_up: ms(500),
            duration: secs(60),
            faults: Vec::new(),
            followers: Followers::NameLeader,
        }
    }
}

#[derive(Clone, Debug)]
enum Occurrence {
    Fault(usize),
    Wake(usize),
    Ask(usize),
    Arrive(RequestId),
    Execute(RequestId),
    Reply(RequestId, Reply),
    Headers(RequestId),
    Change(Change),
    /// The first packets of a response reach the bottleneck of a line.
    Response(RequestId, Option<Reply>),
    /// A packet has passed the bottleneck of this client's line.
    Packet(usize),
    Acknowledgement {
        client: usize,
        attempt: AttemptId,
    },
    /// The last packets of a cancelled response have reached the bottleneck.
    Stop {
        client: usize,
        attempt: AttemptId,
    },
    Cancel {
        client: usize,
        call: CallId,
    },
    Control {
        client: usize,
        control: u64,
    },
    Thaw(usize),
    Elect,
}

/// The first sequence number of events other than faults. Simultaneous events are processed in the order of these
/// numbers: first the faults, then all others as they were scheduled.
const FIRST_AFTER_FAULTS: u64 = 1 << 32;

struct Due {
    at: Micros,
    sequence: u64,
    what: Occurrence,
}

impl PartialEq for Due {
    fn eq(&self, other: &Self) -> bool {
        self.key() == other.key()
    }
}

impl Eq for Due {}

impl PartialOrd for Due {
    fn partial_cmp(&self, other: &Self) -> Option<std::cmp::Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Due {
    fn cmp(&self, other: &Self) -> std::cmp::Ordering {
        self.key().cmp(&other.key())
    }
}

impl Due {
    fn key(&self) -> (Micros, u64) {
        (self.at, self.sequence)
    }
}

/// A run in progress.
pub struct Sim {
    pub setup: Setup,
    pub now: Micros,
    pub cluster: Cluster,
    pub clients: Vec<Client>,
    pub history: History,
    surroundings: Surroundings,
    lines: Lines,
    out_of_service: maintenance::OutOfService,
    queue: BinaryHeap<Reverse<Due>>,
    sequence: u64,
    random: Random,
    /// A log of all events, recorded on request.
    pub timeline: Option<Vec<String>>,
    /// The journals of all clients, recorded on request.
    pub journal: Option<Journal>,
}

impl Sim {
    pub fn new(setup: Setup) -> Self {
        Self::with(setup, Surroundings::default())
    }

    pub fn with(setup: Setup, surroundings: Surroundings) -> Self {
        let mut random = Random::new(setup.seed ^ 0x51_4d);
        let mut cluster = Cluster::new(setup.nodes, setup.latency, setup.followers, Random::new(random.next_u64()));
        cluster.offer_seats(setup.seats, setup.keys_ignored);
        cluster.read_like(surroundings.reads, surroundings.reports_no_quorum);
        let clients = (0..setup.clients).map(|_| Client::with(&setup, &surroundings, random.next_u64())).collect();
        let mut sim = Self {
            now: 0,
            cluster,
            clients,
            history: History::default(),
            lines: Lines::new(&setup, surroundings.line),
            surroundings,
            out_of_service: maintenance::OutOfService::new(),
            queue: BinaryHeap::new(),
            sequence: FIRST_AFTER_FAULTS,
            random,
            timeline: None,
            journal: None,
            setup,
        };
        for index in 0..sim.setup.faults.len() {
            sim.schedule_fault(index);
        }
        for (at, change) in sim.surroundings.changes.clone() {
            sim.schedule(at, Occurrence::Change(change));
        }
        for client in 0..sim.clients.len() {
            sim.tell(client, Event::Tick);
            let first = sim.setup.warm_up + sim.random.below(sim.setup.every);
            sim.schedule(first, Occurrence::Ask(client));
        }
        sim
    }

    /// Runs until the configured duration has passed and every call has ended.
    pub fn run(mut self) -> Self {
        self.run_until(self.setup.duration);
        let last = self.setup.duration + secs(40);
        while self.clients.iter().any(Client::is_waiting) && self.now < last {
            let until = self.now + secs(1);
            self.run_until(until);
        }
        let now = self.now;
        for (index, client) in self.clients.iter().enumerate() {
            client.check_nothing_is_left(index, now, &mut self.history);
        }
        self.history.check_log(&self.cluster);
        self
    }

    pub fn run_until(&mut self, end: Micros) {
        while let Some(Reverse(due)) = self.queue.peek() {
            if due.at > end {
                break;
            }
            let Some(Reverse(due)) = self.queue.pop() else { break };
            self.now = due.at;
            self.happen(due.what);
        }
        self.now = end;
    }

    pub fn say(&mut self, line: impl FnOnce() -> String) {
        if let Some(timeline) = &mut self.timeline {
            timeline.push(format!("{:>12.3} ms  {}", self.now as f64 / 1_000.0, line()));
        }
    }

    /// Adds a fault to those of the setup. If `at` has not passed yet, the result is the same as if the setup had
    /// contained the fault from the beginning.
    pub fn add_fault(&mut self, at: Micros, fault: Fault) {
        self.setup.faults.push((at, fault));
        self.schedule_fault(self.setup.faults.len() - 1);
    }

    fn schedule_fault(&mut self, index: usize) {
        let at = self.setup.faults[index].0.max(self.now);
        self.queue.push(Reverse(Due { at, sequence: index as u64, what: Occurrence::Fault(index) }));
    }

    fn schedule(&mut self, at: Micros, what: Occurrence) {
        self.sequence += 1;
        self.queue.push(Reverse(Due { at: at.max(self.now), sequence: self.sequence, what }));
    }

    fn happen(&mut self, what: Occurrence) {
        match what {
            Occurrence::Fault(index) => self.fault(index),
            Occurrence::Wake(client) => {
                if self.clients[client].wake_at == Some(self.now) && !self.clients[client].is_frozen(self.now) {
                    self.clients[client].wake_at = None;
                    self.tell(client, Event::Tick);
                }
            }
            Occurrence::Ask(client) => self.ask(client),
            Occurrence::Arrive(request) => self.arrive(request),
            Occurrence::Execute(request) => self.execute(request),
            Occurrence::Reply(request, reply) => self.reply(request, reply),
            Occurrence::Headers(request) => {
                if let Some(request) = self.cluster.requests.get(request) {
                    let (client, attempt) = (request.client, request.attempt);
                    self.tell(client, Event::HeadersCame { attempt });
                }
            }
            Occurrence::Change(change) => self.change(change),
            Occurrence::Response(request, reply) => self.response_reaches_line(request, reply),
            Occurrence::Packet(client) => self.deliver_packet(client),
            Occurrence::Acknowledgement { client, attempt } => self.acknowledge(client, attempt),
            Occurrence::Stop { client, attempt } => self.stop_sending(client, attempt),
            Occurrence::Cancel { client, call } => {
                if self.clients[client].forget(call) {
                    self.tell(client, Event::Cancel { call });
                }
            }
            Occurrence::Control { client, control } => {
                let reached = !self.clients[client].offline;
                let control = AttemptId(control);
                self.tell(client, Event::ControlEnded { control, reached });
            }
            Occurrence::Thaw(client) => {
                self.say(|| format!("client {client} wakes"));
                self.clients[client].disturbed_at = Some(self.now);
                self.tell(client, Event::Tick);
                let missed = std::mem::take(&mut self.clients[client].missed);
                missed.into_iter().for_each(|event| self.tell(client, event));
            }
            Occurrence::Elect => {
                if let Some(leader) = self.cluster.elect(self.now) {
                    self.say(|| format!("node {leader} is elected"));
                }
            }
        }
    }

    /// Triggers the last configured fault immediately.
    pub fn strike_now(&mut self) {
        if let Some(last) = self.setup.faults.len().checked_sub(1) {
            self.fault(last);
        }
    }

    fn fault(&mut self, index: usize) {
        let fault = self.setup.faults[index].1.clone();
        self.say(|| format!("{fault:?}"));
        match fault {
            Fault::Offline { client, offline } => {
                self.clients[client].offline = offline;
                self.clients[client].disturbed_at = Some(self.now);
                self.tell(client, Event::Online { online: !offline });
            }
            Fault::Freeze { client, until } => {
                self.clients[client].frozen_until = until;
                self.schedule(until, Occurrence::Thaw(client));
            }
            fault => {
                let (cut_off, resumed) = self.cluster.apply(&fault, self.now);
                for request in cut_off {
                    self.schedule(self.now + 500, Occurrence::Reply(request, Reply::NetworkError));
                }
                for request in resumed {
                    let at = self.now + 500 + self.random.below(ms(5));
                    self.schedule(at, Occurrence::Execute(request));
                }
                if self.cluster.needs_election(self.now) {
                    let at = self.now + self.surroundings.election.unwrap_or_else(|| self.cluster.election_time());
                    self.schedule(at, Occurrence::Elect);
                }
            }
        }
    }

    fn ask(&mut self, client: usize) {
        if self.now >= self.setup.duration {
            return;
        }
        let every = self.setup.every;
        let next = self.now + every / 2 + self.random.below(every);
        self.schedule(next, Occurrence::Ask(client));
        if self.clients[client].is_frozen(self.now) {
            return;
        }
        let write = self.random.below(1_000) < self.setup.writes_permille;
        let event = self.clients[client].ask(write, self.setup.keyed, self.now);
        if let Event::Submit { call, .. } = event
            && self.setup.given_up_permille > 0
            && self.random.below(1_000) < self.setup.given_up_permille
        {
            self.schedule(self.now + GIVEN_UP_AFTER, Occurrence::Cancel { client, call });
        }
        self.tell(client, event);
    }

    /// Passes an event to a client's rules and performs the resulting actions.
    pub fn tell(&mut self, client: usize, event: Event) {
        if self.clients[client].is_frozen(self.now) {
            self.clients[client].missed.push(event);
            return;
        }
        let now = Timestamp::from_micros(self.now);
        self.clients[client].rules.handle(now, event);
        self.perform(client);
    }

    /// Performs the actions that a client's rules request.
    fn perform(&mut self, client: usize) {
        while let Some(work) = self.clients[client].next_work(client, self.now, &self.cluster, &mut self.history) {
            match work {
                Work::Send(request) => {
                    self.history.sent(self.now, request.probe);
                    if self.clients[client].offline {
                        let request = self.cluster.requests.register(request, self.now);
                        self.schedule(self.now + 300, Occurrence::Reply(request, Reply::NetworkError));
                    } else {
                        let request = self.cluster.requests.register(request, self.now);
                        let at = self.now + self.cluster.network_time() + self.lines.one_way(client);
                        self.schedule(at, Occurrence::Arrive(request));
                    }
                }
                Work::Control(control) => {
                    let at = self.now + ms(4) + 2 * self.lines.one_way(client);
                    self.schedule(at, Occurrence::Control { client, control: control.0 });
                }
            }
        }
        for attempt in self.clients[client].take_aborted() {
            self.cancel_on_line(client, attempt);
        }
        if let Some(journal) = &mut self.journal {
            journal.follow(client, &*self.clients[client].rules);
        }
        self.clients[client].note_current(self.now);
        let wakeup = self.clients[client].rules.next_wakeup().map(Timestamp::as_micros);
        if wakeup != self.clients[client].wake_at {
            self.clients[client].wake_at = wakeup;
            if let Some(at) = wakeup {
                if at < self.now {
                    self.history.violation(format!("client {client}: a wake-up {} µs in the past", self.now - at));
                }
                self.schedule(at, Occurrence::Wake(client));
            }
        }
    }

    fn arrive(&mut self, request: RequestId) {
        match self.cluster.arrive(request, self.now) {
            Some(Ok(takes)) => self.schedule(self.now + takes, Occurrence::Execute(request)),
            Some(Err(reply)) => self.schedule(self.now + 200, Occurrence::Reply(request, reply)),
            // The node hangs. It executes the request when it is resumed, if at all.
            None => {}
        }
    }

    fn execute(&mut self, request: RequestId) {
        match self.cluster.execute(request, self.now) {
            Executed::Reply { after, reply } => self.respond(after, request, Some(reply)),
            Executed::Headers { after } => self.respond(after, request, None),
            Executed::Again { after } => self.schedule(self.now + after, Occurrence::Execute(request)),
            Executed::Nothing => {}
        }
    }

    fn reply(&mut self, id: RequestId, reply: Reply) {
        let Some(request) = self.cluster.take(id) else { return };
        let client = request.client;
        if self.timeline.is_some() {
            self.say(|| format!("client {client} ← node {}: {} {reply:?}", request.node, request.describe()));
        }
        let report = self.cluster.report_of(&request, &reply, self.now);
        self.clients[client].received(&request, &reply);
        if let Some(report) = &report {
            self.clients[client].reported(report.last_applied);
        }
        let applied = report.as_ref().and_then(|report| report.last_applied);
        let event = if request.probe {
            Event::ProbeEnded { probe: request.attempt, reply: reply.clone(), report }
        } else {
            Event::AttemptEnded { attempt: request.attempt, reply: reply.clone() }
        };
        self.tell(client, event);
        self.tell_maintenance(&request, &reply, applied);
    }
}

/// Returns a percentile of sorted microseconds as a duration.
pub fn percentile(sorted: &[u32], per_mille: f64) -> Duration {
    if sorted.is_empty() {
        return Duration::ZERO;
    }
    let rank = ((sorted.len() as f64 * per_mille / 1_000.0).ceil() as usize).clamp(1, sorted.len());
    Duration::from_micros(u64::from(sorted[rank - 1]))
}
