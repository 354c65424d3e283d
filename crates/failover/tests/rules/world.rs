//! A simulated cluster in virtual time: nodes that answer, refuse, hang or misbehave as configured, and a core that
//! uses them.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use failover::{
    Action, Answer, AttemptId, Author, CallFailure, CallId, CallResult, CallSpec, ClusterSnapshot, Completion,
    Duration, Event, Failover, Features, HealthReport, JournalEvent, NodeState, NodeUrl, Policy, Reply, Role,
    Timestamp,
};

/// How a node treats the requests that it receives.
#[derive(Clone, Debug)]
pub enum Behaviour {
    Answers {
        after_ms: u64,
    },
    Refuses,
    Hangs,
    Replies {
        after_ms: u64,
        answer: Answer,
    },
    /// Health checks are answered immediately, and requests after this time.
    ReadsTake {
        after_ms: u64,
    },
    /// Health checks succeed, but this percentage of requests is answered with 500, evenly distributed.
    Errs {
        percent: u64,
    },
    /// The node has applied the log up to this index.
    HasApplied {
        index: u64,
    },
    /// The browser does not send requests to this node.
    Unsendable,
    /// Reads and health checks are answered, but writes never are.
    OnlyReadsAnswered,
    /// Reads and health checks are answered, and writes with this.
    WritesAreAnswered(Answer),
    /// Writes are answered, and the rest is treated like this.
    OnlyWritesAnswered(Box<Behaviour>),
    /// Health checks are answered, but requests are not.
    OnlyHealthAnswers,
    /// Health checks succeed, but requests are answered with 500.
    OnlyHealthIsWell,
    /// Health checks are answered, but the browser withholds the responses to requests.
    Withheld,
}

pub fn status(status: u16) -> Behaviour {
    Behaviour::Replies { after_ms: 5, answer: Answer { status, ..Answer::default() } }
}

/// A request as received by a node.
#[derive(Clone, Debug)]
pub struct ReceivedRequest {
    pub call: CallId,
    pub attempt: AttemptId,
    pub node: usize,
    pub at: Timestamp,
    pub ignore_read_index: bool,
}

pub struct World {
    pub core: Failover,
    pub now: Timestamp,
    pub nodes: Vec<Behaviour>,
    pub reports: Vec<Option<HealthReport>>,
    pub seen: Vec<ReceivedRequest>,
    pub probes: Vec<(usize, Timestamp)>,
    pub aborted: Vec<AttemptId>,
    /// Whether the page's own origin answers, and when it was requested.
    pub own_origin_answers: bool,
    pub controls: Vec<Timestamp>,
    pub done: BTreeMap<CallId, Completion>,
    /// The log index that reads require.
    pub asked_index: u64,
    /// Long polls for which there is no news: a node that answers other requests holds them.
    pub held: BTreeSet<CallId>,
    writes: BTreeSet<CallId>,
    /// The remainder of each node's errors, in hundredths.
    errors_due: Vec<u64>,
    /// The log index required by the request that is being sent.
    index_wanted: u64,
    due: BTreeMap<(Timestamp, u64), Event>,
    open: BTreeMap<AttemptId, (usize, bool)>,
    next_call: u64,
    sequence: u64,
}

pub fn writes_get(status: u16) -> Behaviour {
    Behaviour::WritesAreAnswered(Answer { status, ..Answer::default() })
}

pub fn urls(count: usize) -> Vec<NodeUrl> {
    (0..count).map(|index| NodeUrl::from_normalized(format!("http://node-{index}"))).collect()
}

impl World {
    pub fn new(count: usize) -> Self {
        Self::with(count, 7, Policy::default())
    }

    pub fn with(count: usize, seed: u64, policy: Policy) -> Self {
        Self::of(&urls(count), seed, policy)
    }

    pub fn of(urls: &[NodeUrl], seed: u64, policy: Policy) -> Self {
        let mut world = Self::before_the_first_check(urls, seed, policy);
        world.tell(Event::Tick);
        world
    }

    /// Creates nodes that send these reports from the first check on.
    pub fn reporting(reports: Vec<Option<HealthReport>>, seed: u64) -> Self {
        let mut world = Self::before_the_first_check(&urls(reports.len()), seed, Policy::default());
        world.reports = reports;
        world.tell(Event::Tick);
        world
    }

    pub fn before_the_first_check(urls: &[NodeUrl], seed: u64, policy: Policy) -> Self {
        let count = urls.len();
        let now = Timestamp::from_millis(1_000);
        Self {
            core: Failover::new(urls, policy, seed, now),
            now,
            nodes: vec![Behaviour::Answers { after_ms: 20 }; count],
            reports: vec![None; count],
            seen: Vec::new(),
            probes: Vec::new(),
            aborted: Vec::new(),
            own_origin_answers: true,
            controls: Vec::new(),
            done: BTreeMap::new(),
            asked_index: 0,
            held: BTreeSet::new(),
            writes: BTreeSet::new(),
            errors_due: vec![0; count],
            index_wanted: 0,
            due: BTreeMap::new(),
            open: BTreeMap::new(),
            next_call: 0,
            sequence: 0,
        }
    }

    /// Creates nodes that have all been found healthy.
    pub fn healthy(count: usize) -> Self {
        let mut world = Self::new(count);
        world.advance(100);
        assert_eq!(world.snapshot().healthy(), count);
        world
    }

    /// Checks every node and waits for the answers.
    pub fn round(&mut self) {
        self.command(|core, now| core.ask_for_round(now));
        self.advance(100);
    }

    pub fn tell(&mut self, event: Event) {
        self.core.handle(self.now, event);
        self.perform();
    }

    pub fn command<T>(&mut self, command: impl FnOnce(&mut Failover, Timestamp) -> T) -> T {
        self.core.notice_late_wakeup(self.now);
        let result = command(&mut self.core, self.now);
        self.perform();
        result
    }

    pub fn submit(&mut self, spec: CallSpec) -> CallId {
        let call = CallId(self.next_call);
        self.next_call += 1;
        if !spec.read {
            self.writes.insert(call);
        }
        self.tell(Event::Submit { call, spec });
        call
    }

    /// Submits a call whose result is examined elsewhere.
    pub fn later(&mut self, spec: CallSpec) {
        self.submit(spec);
    }

    /// Lets `ms` milliseconds pass. Everything that is due meanwhile happens at its own time.
    pub fn advance(&mut self, ms: u64) {
        let end = self.now + Duration::from_millis(ms);
        loop {
            let event_at = self.due.keys().next().map(|(at, _)| *at);
            let wake_at = self.core.next_wakeup();
            let next = event_at.into_iter().chain(wake_at).min().filter(|at| *at <= end);
            let Some(at) = next else { break };
            self.now = self.now.max(at);
            match self.due.first_entry() {
                Some(entry) if entry.key().0 <= self.now => {
                    let event = entry.remove();
                    self.arrived(&event);
                    self.tell(event);
                }
                _ => self.tell(Event::Tick),
            }
        }
        self.now = end;
    }

    /// Lets time pass with a driver that sends the trial reads which the core asks for.
    pub fn advance_with_trials(&mut self, ms: u64) {
        for _ in 0..ms / 50 {
            if let Some(node) = self.core.next_trial(self.now) {
                let call = CallId(u64::MAX - self.seen.len() as u64);
                self.command(|core, now| core.submit_trial(call, CallSpec::READ, node, now));
            }
            self.advance(50);
        }
    }

    /// Keeps the page's thread busy for `ms` milliseconds: answers arrive meanwhile, but an overdue timer is handled
    /// before them.
    pub fn be_busy(&mut self, ms: u64) {
        self.now = self.now + Duration::from_millis(ms);
        if self.core.next_wakeup().is_some_and(|at| at <= self.now) {
            self.tell(Event::Tick);
        }
    }

    /// Simulates a clock jump: nothing that was due happens before the next event.
    pub fn sleep(&mut self, ms: u64) {
        self.now = self.now + Duration::from_millis(ms);
        self.tell(Event::Tick);
    }

    /// Submits a call and lets time pass until it has ended.
    pub fn run(&mut self, spec: CallSpec) -> Completion {
        let call = self.submit(spec);
        for _ in 0..4_000 {
            if let Some(completion) = self.done.get(&call) {
                return completion.clone();
            }
            self.advance(5);
        }
        panic!("{call:?} did not end within 20 s");
    }

    /// Kills a node: its connections are reset, and new ones are refused.
    pub fn kill(&mut self, node: usize) {
        self.nodes[node] = Behaviour::Refuses;
        let caught: Vec<AttemptId> =
            self.open.iter().filter(|(_, (at, _))| *at == node).map(|(attempt, _)| *attempt).collect();
        self.due.retain(|_, event| !caught.iter().any(|attempt| is_about(event, *attempt)));
        for attempt in caught {
            let probe = self.open.get(&attempt).is_some_and(|(_, probe)| *probe);
            self.schedule(0, attempt, probe, Reply::NetworkError, None);
        }
    }

    pub fn hang(&mut self, node: usize) {
        self.nodes[node] = Behaviour::Hangs;
        let caught: Vec<AttemptId> =
            self.open.iter().filter(|(_, (at, _))| *at == node).map(|(attempt, _)| *attempt).collect();
        self.due.retain(|_, event| !caught.iter().any(|attempt| is_about(event, *attempt)));
    }

    /// Ends an attempt in flight with `reply`, whatever the behaviour of its node.
    pub fn end(&mut self, attempt: AttemptId, reply: Reply) {
        self.open.remove(&attempt);
        self.due.retain(|_, event| !is_about(event, attempt));
        self.tell(Event::AttemptEnded { attempt, reply });
    }

    pub fn revive(&mut self, node: usize) {
        self.nodes[node] = Behaviour::Answers { after_ms: 20 };
    }

    pub fn snapshot(&self) -> ClusterSnapshot {
        self.core.snapshot(self.now)
    }

    pub fn state(&self, node: usize) -> NodeState {
        self.snapshot().nodes[node].state
    }

    pub fn current(&self) -> usize {
        self.snapshot().current.expect("a list with nodes has a current node")
    }

    /// Returns the nodes that received `call`, in order.
    pub fn path(&self, call: CallId) -> Vec<usize> {
        self.seen.iter().filter(|seen| seen.call == call).map(|seen| seen.node).collect()
    }

    /// Returns when `call` was first sent.
    pub fn sent_at(&self, call: CallId) -> Option<Timestamp> {
        self.seen.iter().find(|seen| seen.call == call).map(|seen| seen.at)
    }

    /// Returns the unanswered attempts, oldest first.
    pub fn open_attempts(&self) -> Vec<AttemptId> {
        self.open.iter().filter(|(_, (_, probe))| !probe).map(|(attempt, _)| *attempt).collect()
    }

    /// Returns the number of requests and health checks in flight.
    pub fn connections(&self) -> usize {
        self.open.len()
    }

    pub fn last_path(&self) -> Vec<usize> {
        self.path(CallId(self.next_call - 1))
    }

    pub fn events(&self, kind: &str) -> Vec<JournalEvent> {
        self.core.journal().filter(|entry| entry.event.kind() == kind).map(|entry| entry.event.clone()).collect()
    }

    pub fn probes_of(&self, node: usize) -> usize {
        self.probes.iter().filter(|(probed, _)| *probed == node).count()
    }

    fn arrived(&mut self, event: &Event) {
        if let Event::AttemptEnded { attempt, .. } | Event::ProbeEnded { probe: attempt, .. } = event {
            self.open.remove(attempt);
        }
    }

    fn perform(&mut self) {
        while let Some(action) = self.core.poll_action() {
            match action {
                Action::StartAttempt { call, attempt, node, ignore_read_index, .. } => {
                    let node = self.core.index_of(node).expect("attempts only use listed nodes");
                    assert!(!self.done.contains_key(&call), "attempts belong to open calls");
                    self.seen.push(ReceivedRequest { call, attempt, node, at: self.now, ignore_read_index });
                    self.index_wanted = if ignore_read_index { 0 } else { self.asked_index };
                    if self.held.contains(&call) && matches!(self.nodes[node], Behaviour::Answers { .. }) {
                        self.open.insert(attempt, (node, false));
                    } else {
                        self.receive(node, attempt, false, self.writes.contains(&call));
                    }
                }
                Action::StartProbe { probe, node, .. } => {
                    let node = self.core.index_of(node).expect("only listed nodes are checked");
                    let probing = self.open.values().any(|(at, probe)| *at == node && *probe);
                    assert!(!probing, "at most one concurrent probe per node");
                    self.probes.push((node, self.now));
                    self.receive(node, probe, true, false);
                }
                Action::AbortAttempt { attempt } | Action::AbortProbe { probe: attempt } => {
                    self.open.remove(&attempt);
                    self.due.retain(|_, event| !is_about(event, attempt));
                    self.aborted.push(attempt);
                }
                Action::CheckEnded { .. } | Action::CheckDropped { .. } => {}
                Action::ForgetReadIndex => self.asked_index = 0,
                Action::GiveUpReadIndex { freshest } => self.asked_index = self.asked_index.min(freshest),
                Action::StartControl { control } => {
                    self.controls.push(self.now);
                    let reached = self.own_origin_answers;
                    self.sequence += 1;
                    let at = self.now + Duration::from_millis(5);
                    self.due.insert((at, self.sequence), Event::ControlEnded { control, reached });
                }
                Action::AbortControl { control } => self.due.retain(|_, event| !is_about(event, control)),
                Action::Complete { call, completion } => {
                    assert!(self.done.insert(call, completion).is_none(), "a call completes once");
                }
            }
        }
        if let Some(wakeup) = self.core.next_wakeup() {
            assert!(wakeup >= self.now, "the next wake-up is in the past");
        }
    }

    fn receive(&mut self, node: usize, attempt: AttemptId, probe: bool, write: bool) {
        self.open.insert(attempt, (node, probe));
        let ok = Reply::Answer(Answer { status: 200, ..Answer::default() });
        let report = self.reports[node].clone();
        let behaviour = match &self.nodes[node] {
            Behaviour::OnlyWritesAnswered(rest) if !write => rest,
            behaviour => behaviour,
        };
        match behaviour.clone() {
            Behaviour::Answers { after_ms } => self.schedule(after_ms, attempt, probe, ok, report),
            Behaviour::OnlyWritesAnswered(_) => self.schedule(20, attempt, probe, ok, report),
            Behaviour::Unsendable => {
                self.schedule(0, attempt, probe, Reply::Unsendable(failover::Unsendable::Request), None);
            }
            Behaviour::Refuses => self.schedule(1, attempt, probe, Reply::NetworkError, None),
            Behaviour::Hangs => {}
            Behaviour::ReadsTake { after_ms } => {
                self.schedule(if probe { 5 } else { after_ms }, attempt, probe, ok, report)
            }
            Behaviour::Errs { percent } if !probe => {
                self.errors_due[node] += percent;
                let errs = self.errors_due[node] >= 100;
                self.errors_due[node] -= if errs { 100 } else { 0 };
                let status = if errs { 500 } else { 200 };
                let answer = Answer { status, ..Answer::default() };
                self.schedule(5, attempt, probe, Reply::Answer(answer), None);
            }
            Behaviour::Errs { .. } => self.schedule(5, attempt, probe, ok, report),
            Behaviour::HasApplied { index } => {
                let status = if probe || index >= self.index_wanted { 200 } else { 425 };
                let answer = Answer { status, raft_index: Some(index), ..Answer::default() };
                self.schedule(5, attempt, probe, Reply::Answer(answer), report);
            }
            Behaviour::OnlyReadsAnswered if write => {}
            Behaviour::WritesAreAnswered(answer) if write => {
                self.schedule(5, attempt, probe, Reply::Answer(answer), None)
            }
            Behaviour::OnlyReadsAnswered | Behaviour::WritesAreAnswered(_) => {
                self.schedule(20, attempt, probe, ok, report)
            }
            Behaviour::OnlyHealthIsWell if !probe => {
                let answer = Answer { status: 500, ..Answer::default() };
                self.schedule(5, attempt, probe, Reply::Answer(answer), None);
            }
            Behaviour::Withheld if !probe => self.schedule(5, attempt, probe, Reply::NetworkError, None),
            Behaviour::OnlyHealthAnswers | Behaviour::OnlyHealthIsWell | Behaviour::Withheld if probe => {
                self.schedule(5, attempt, probe, ok, report)
            }
            Behaviour::OnlyHealthAnswers | Behaviour::OnlyHealthIsWell | Behaviour::Withheld => {
                self.schedule(5, attempt, probe, Reply::Truncated, None)
            }
            Behaviour::Replies { after_ms, answer } => {
                self.schedule(after_ms, attempt, probe, Reply::Answer(answer), report);
            }
        }
    }

    fn schedule(&mut self, after_ms: u64, attempt: AttemptId, probe: bool, reply: Reply, report: Option<HealthReport>) {
        let event = if probe {
            Event::ProbeEnded { probe: attempt, reply, report }
        } else {
            Event::AttemptEnded { attempt, reply }
        };
        self.sequence += 1;
        self.due.insert((self.now + Duration::from_millis(after_ms), self.sequence), event);
    }
}

fn is_about(event: &Event, id: AttemptId) -> bool {
    matches!(
        event,
        Event::AttemptEnded { attempt, .. }
            | Event::ProbeEnded { probe: attempt, .. }
            | Event::ControlEnded { control: attempt, .. }
            if *attempt == id
    )
}

/// Creates the health report of a reference node.
pub fn report(node_id: u64, role: Role, term: u64, leader_id: u64) -> HealthReport {
    HealthReport {
        role: Some(role),
        term: Some(term),
        leader_id: Some(leader_id.to_string().into()),
        node_id: Some(node_id.to_string().into()),
        quorum: Some(true),
        cluster_id: Some(Arc::from("cluster")),
        features: Features { idempotency_key: true, min_index: true, event_id: false, account: false },
        ..HealthReport::default()
    }
}

pub fn answered(completion: &Completion) -> bool {
    matches!(completion.result, CallResult::Answered { .. })
}

pub fn failure(completion: &Completion) -> Option<CallFailure> {
    match &completion.result {
        CallResult::Failed(failure) => Some(failure.clone()),
        CallResult::Answered { .. } => None,
    }
}

/// Answers with 429, and asks for no requests for this time.
pub fn throttled(seconds: u64) -> Behaviour {
    let retry_after = Some(Duration::from_secs(seconds));
    Behaviour::Replies { after_ms: 5, answer: Answer { status: 429, retry_after, ..Answer::default() } }
}

/// Answers with a 503 of its own, and asks for no requests for this time.
pub fn draining(seconds: Option<u64>) -> Behaviour {
    let retry_after = seconds.map(Duration::from_secs);
    let answer = Answer { status: 503, author: Author::Node, retry_after, ..Answer::default() };
    Behaviour::Replies { after_ms: 5, answer }
}

/// Answers that it is not the leader.
pub fn denies() -> Behaviour {
    Behaviour::Replies { after_ms: 5, answer: Answer { status: 503, not_leader: true, ..Answer::default() } }
}

/// Lets time pass, with a read every half second, until the node is in this state. Returns how long that took.
pub fn until(world: &mut World, node: usize, state: NodeState) -> Duration {
    let began = world.now;
    while world.state(node) != state {
        world.later(CallSpec::READ);
        world.advance(500);
        assert!(world.now.since(began) < Duration::from_secs(3_600), "node {node} never became {state:?}");
    }
    world.now.since(began)
}

/// Lets the node fail and come back. Returns how long it was watched before it counted as healthy.
pub fn fail_and_recover(world: &mut World, node: usize) -> Duration {
    world.kill(node);
    until(world, node, NodeState::Failed);
    world.revive(node);
    until(world, node, NodeState::Recovering);
    until(world, node, NodeState::Healthy)
}
