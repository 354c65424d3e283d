//! A core with its requests in flight, and the steps that are possible next.

use std::collections::BTreeMap;
use std::hash::{Hash, Hasher};
use std::time::Duration;

use failover::{
    Action, Answer, AttemptId, CallId, CallSpec, Completion, Event, Failover, NodeState, NodeUrl, OpenStream, Policy,
    Reply, Timestamp,
};

pub const NODES: usize = 2;
pub const CALLS: usize = 2;

/// The time between two steps, unless the core requests an earlier wake-up.
const PACE: Duration = Duration::from_millis(5);

/// The parameters of a search.
#[derive(Clone, Debug)]
pub struct Setup {
    pub calls: [CallSpec; CALLS],
    pub policy: Policy,
    /// The steps before the search begins.
    pub before: Vec<Step>,
    /// Whether to include events that are rarer than failures: [`Odd`] answers, cancelled calls and a sleeping
    /// machine.
    pub odd: bool,
    /// Whether the node in use may be taken out of service and returned.
    pub maintenance: bool,
}

/// An answer that is neither the expected one nor a failure of the node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Odd {
    NotLeader,
    /// 503 without a `Retry-After`.
    Draining,
    /// 500.
    Error,
}

impl Setup {
    /// Creates a search with two calls that may each need a preflight, and so few connections that a stream competes
    /// with them.
    pub fn of(calls: [CallSpec; CALLS]) -> Self {
        let calls = calls.map(|spec| CallSpec { with_headers: true, ..spec });
        Self {
            calls,
            policy: Policy { origin_requests: 2, ..Policy::default() },
            before: Vec::new(),
            odd: false,
            maintenance: false,
        }
    }

    /// Begins with two nodes that have answered their first checks.
    pub fn healthy(self) -> Self {
        self.led(|scene| scene.checks().next().map(|(id, _)| Step::CheckAnswered(id)))
    }

    /// Begins with two failed nodes, but not because of the user's own network.
    pub fn down(self) -> Self {
        self.led(|scene| {
            let down = (0..NODES).all(|node| scene.core.state_at(node) == Some(NodeState::Failed));
            let broken = scene.checks().next().map(|(id, _)| Step::CheckBreaks(id));
            let control = scene.control.map(|_| Step::ControlEnds { reached: true });
            control.or(broken).or(Some(Step::Wake)).filter(|_| !down)
        })
    }

    /// Begins with a first node that has failed and answers again, and a second one that was healthy throughout.
    pub fn recovering(self) -> Self {
        let ends = |scene: &Scene, well: bool| {
            let check = scene.checks().next();
            check.map(|(id, node)| if well || node > 0 { Step::CheckAnswered(id) } else { Step::CheckBreaks(id) })
        };
        let state = |scene: &Scene| scene.core.state_at(0);
        let fails =
            |scene: &Scene| ends(scene, false).or(Some(Step::Wake)).filter(|_| state(scene) != Some(NodeState::Failed));
        let returns = |scene: &Scene| {
            ends(scene, true).or(Some(Step::Wake)).filter(|_| state(scene) != Some(NodeState::Recovering))
        };
        self.led(fails).led(returns)
    }

    /// Continues with the steps that `next` returns.
    fn led(mut self, next: impl Fn(&Scene) -> Option<Step>) -> Self {
        let mut scene = Scene::new(&self);
        for step in &self.before {
            scene.step(*step);
        }
        while let Some(step) = next(&scene) {
            scene.step(step);
            self.before.push(step);
        }
        self
    }
}

/// One step. Nothing else happens between two steps.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Step {
    /// Time passes until the core's next wake-up. Requests in flight become slow, hang or time out.
    Wake,
    /// The next call is submitted.
    Submit,
    Answered(AttemptId),
    AnsweredOddly(AttemptId, Odd),
    Breaks(AttemptId),
    CheckAnswered(AttemptId),
    CheckBreaks(AttemptId),
    ControlEnds {
        reached: bool,
    },
    /// A stream to the node in use is opened, at most once.
    OpenStream,
    /// The stream is closed because its page no longer needs it.
    CloseStream,
    /// The stream breaks off, and its node is checked.
    StreamBreaks,
    /// The operator switches to the other node, at most once.
    Switch,
    /// The operator resets all failures, at most once.
    Reset,
    /// The node in use is taken out of service, or returned to it, at most once each.
    Maintain,
    /// The caller cancels this call.
    Cancel(usize),
    /// The machine sleeps, at most once.
    Sleep,
}

/// Longer than the timeout of an attempt, and shorter than the deadline of a call.
const SLEEP: Duration = Duration::from_secs(8);

/// An attempt or a health check in flight.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Out {
    pub node: usize,
    pub began: Timestamp,
    /// The call that it belongs to; `None` for a health check.
    pub call: Option<usize>,
}

/// How an attempt or a health check ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    Well,
    Badly,
    Oddly(Odd),
    /// The core aborted it.
    Aborted,
}

/// The effects of a step.
#[derive(Debug, Default)]
pub struct Effects {
    pub ended: Vec<(Out, End)>,
    pub started: Vec<Out>,
    pub completed: Vec<(usize, Completion)>,
    /// An inconsistency that would confuse a driver.
    pub nonsense: Option<&'static str>,
}

/// The state of a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Stage {
    NotYet,
    UnderWay { since: Timestamp },
    Ended,
}

#[derive(Debug)]
enum Stream {
    NotYet,
    Open(OpenStream, usize),
    Closed,
}

/// A core with its environment. Like the core, it cannot be cloned: a state of the search is a list of steps, which
/// is replayed to examine the state.
#[derive(Debug)]
pub struct Scene {
    pub core: Failover,
    pub now: Timestamp,
    pub calls: [Stage; CALLS],
    pub out: BTreeMap<AttemptId, Out>,
    specs: [CallSpec; CALLS],
    control: Option<AttemptId>,
    stream: Stream,
    switched: bool,
    reset: bool,
    odd: bool,
    slept: bool,
    pub out_of_service: Option<usize>,
    may_maintain: bool,
}

impl Scene {
    pub fn new(setup: &Setup) -> Self {
        let urls: Vec<NodeUrl> =
            (0..NODES).map(|index| NodeUrl::from_normalized(format!("http://node-{index}"))).collect();
        let now = Timestamp::from_millis(1_000);
        let mut scene = Self {
            core: Failover::new(&urls, setup.policy.clone(), 7, now),
            now,
            calls: [Stage::NotYet; CALLS],
            out: BTreeMap::new(),
            specs: setup.calls,
            control: None,
            stream: Stream::NotYet,
            switched: false,
            reset: false,
            odd: setup.odd,
            slept: false,
            out_of_service: None,
            may_maintain: setup.maintenance,
        };
        scene.tell(Event::Tick);
        scene.perform();
        scene
    }

    /// Returns the health checks in flight with their nodes.
    fn checks(&self) -> impl Iterator<Item = (AttemptId, usize)> {
        self.out.iter().filter(|(_, out)| out.call.is_none()).map(|(id, out)| (*id, out.node))
    }

    /// Returns the steps that are possible next.
    pub fn steps(&self) -> Vec<Step> {
        let mut steps = Vec::new();
        for (id, out) in &self.out {
            match out.call {
                Some(_) => {
                    steps.extend([Step::Answered(*id), Step::Breaks(*id)]);
                    if self.odd {
                        let odd = [Odd::NotLeader, Odd::Draining, Odd::Error];
                        steps.extend(odd.map(|odd| Step::AnsweredOddly(*id, odd)));
                    }
                }
                None => steps.extend([Step::CheckAnswered(*id), Step::CheckBreaks(*id)]),
            }
        }
        if self.calls.contains(&Stage::NotYet) {
            steps.push(Step::Submit);
        }
        if self.control.is_some() {
            steps.extend([Step::ControlEnds { reached: true }, Step::ControlEnds { reached: false }]);
        }
        match self.stream {
            Stream::NotYet => steps.push(Step::OpenStream),
            Stream::Open(..) => steps.extend([Step::CloseStream, Step::StreamBreaks]),
            Stream::Closed => {}
        }
        if !self.switched {
            steps.push(Step::Switch);
        }
        if !self.reset {
            steps.push(Step::Reset);
        }
        if self.may_maintain {
            steps.push(Step::Maintain);
        }
        if self.odd {
            let in_flight = |call: &usize| matches!(self.calls[*call], Stage::UnderWay { .. });
            steps.extend((0..CALLS).filter(in_flight).map(Step::Cancel));
            if !self.slept {
                steps.push(Step::Sleep);
            }
        }
        if self.core.next_wakeup().is_some() {
            steps.push(Step::Wake);
        }
        steps
    }

    pub fn step(&mut self, step: Step) -> Effects {
        let wakeup = self.core.next_wakeup();
        let soon = self.now + PACE;
        self.now = match step {
            Step::Wake => wakeup.unwrap_or(soon),
            // Actions of the page and the operator take no time. This reduces the number of states without missing
            // any behaviour.
            Step::OpenStream | Step::CloseStream | Step::StreamBreaks | Step::Switch | Step::Reset | Step::Maintain => {
                self.now
            }
            Step::Sleep => self.now + SLEEP,
            _ => wakeup.map_or(soon, |at| at.min(soon)),
        };
        let mut effects = Effects::default();
        match step {
            Step::Wake => self.tell(Event::Tick),
            Step::Sleep => {
                self.slept = true;
                self.tell(Event::Tick);
            }
            Step::Cancel(index) => {
                self.calls[index] = Stage::Ended;
                self.tell(Event::Cancel { call: CallId(index as u64) });
            }
            Step::AnsweredOddly(id, odd) => self.ends(id, End::Oddly(odd), &mut effects),
            Step::Submit => self.submit(),
            Step::Answered(id) => self.ends(id, End::Well, &mut effects),
            Step::Breaks(id) => self.ends(id, End::Badly, &mut effects),
            Step::CheckAnswered(id) => self.ends(id, End::Well, &mut effects),
            Step::CheckBreaks(id) => self.ends(id, End::Badly, &mut effects),
            Step::ControlEnds { reached } => {
                if let Some(control) = self.control.take() {
                    self.tell(Event::ControlEnded { control, reached });
                }
            }
            Step::OpenStream => {
                let index = self.core.current().unwrap_or_default();
                let stream = self.core.node_at(index).and_then(|node| self.core.stream_opened(node));
                self.stream = stream.map_or(Stream::Closed, |stream| Stream::Open(stream, index));
            }
            Step::CloseStream => drop(self.close_stream()),
            Step::StreamBreaks => {
                if let Some(index) = self.close_stream() {
                    self.core.ask_for_probe_of(index, self.now);
                }
            }
            Step::Switch => {
                self.switched = true;
                let index = NODES - 1 - self.core.current().unwrap_or_default();
                assert!(self.core.switch_to_node(index, self.now).is_ok(), "the node is in the list");
            }
            Step::Maintain => {
                self.may_maintain = self.out_of_service.is_none();
                self.out_of_service = self.core.current().filter(|_| self.may_maintain);
                let url = self.out_of_service.map(|index| format!("http://node-{index}"));
                self.core.maintenance_configured(url.as_deref().as_slice(), self.now);
            }
            Step::Reset => {
                self.reset = true;
                assert!(self.core.reset_failed_nodes(self.now).is_ok(), "the first reset is accepted");
            }
        }
        let further = self.perform();
        effects.ended.extend(further.ended);
        Effects { ended: effects.ended, ..further }
    }

    fn tell(&mut self, event: Event) {
        self.core.handle(self.now, event);
    }

    fn submit(&mut self) {
        let Some(next) = self.calls.iter().position(|stage| *stage == Stage::NotYet) else { return };
        self.calls[next] = Stage::UnderWay { since: self.now };
        self.tell(Event::Submit { call: CallId(next as u64), spec: self.specs[next] });
    }

    fn ends(&mut self, id: AttemptId, end: End, effects: &mut Effects) {
        let Some(out) = self.out.remove(&id) else { return };
        let status = |status: u16| Answer { status, ..Answer::default() };
        let reply = match end {
            End::Well => Reply::Answer(status(200)),
            End::Oddly(Odd::NotLeader) => Reply::Answer(Answer { not_leader: true, ..status(503) }),
            End::Oddly(Odd::Draining) => Reply::Answer(status(503)),
            End::Oddly(Odd::Error) => Reply::Answer(status(500)),
            End::Badly | End::Aborted => Reply::NetworkError,
        };
        self.tell(match out.call {
            Some(_) => Event::AttemptEnded { attempt: id, reply },
            None => Event::ProbeEnded { probe: id, reply, report: None },
        });
        effects.ended.push((out, end));
    }

    fn close_stream(&mut self) -> Option<usize> {
        match std::mem::replace(&mut self.stream, Stream::Closed) {
            Stream::Open(stream, index) => {
                self.core.stream_closed(stream, self.now);
                Some(index)
            }
            Stream::NotYet | Stream::Closed => None,
        }
    }

    /// Returns whether a stream to this node is open.
    pub fn streams_from(&self, node: usize) -> bool {
        matches!(self.stream, Stream::Open(_, index) if index == node)
    }

    fn perform(&mut self) -> Effects {
        let mut effects = Effects::default();
        let mut nonsense = None;
        while let Some(action) = self.core.poll_action() {
            match action {
                Action::StartAttempt { call, attempt, node, .. } => {
                    let index = self.core.index_of(node).unwrap_or_default();
                    let out = Out { node: index, began: self.now, call: Some(call.0 as usize) };
                    if !matches!(self.calls.get(call.0 as usize), Some(Stage::UnderWay { .. })) {
                        nonsense = Some("an attempt belongs to an open call");
                    }
                    if self.out.insert(attempt, out).is_some() {
                        nonsense = Some("attempt ids are unique");
                    }
                    effects.started.push(out);
                }
                Action::StartProbe { probe, node, .. } => {
                    let index = self.core.index_of(node).unwrap_or_default();
                    let out = Out { node: index, began: self.now, call: None };
                    if self.out.values().any(|other| other.call.is_none() && other.node == index) {
                        nonsense = Some("at most one concurrent check per node");
                    }
                    self.out.insert(probe, out);
                    effects.started.push(out);
                }
                Action::AbortAttempt { attempt: id } | Action::AbortProbe { probe: id } => match self.out.remove(&id) {
                    Some(out) => effects.ended.push((out, End::Aborted)),
                    None => nonsense = Some("only attempts and checks in flight are cancelled"),
                },
                Action::StartControl { control } => self.control = Some(control),
                Action::AbortControl { .. } => self.control = None,
                Action::Complete { call, completion } => {
                    let index = call.0 as usize;
                    match std::mem::replace(&mut self.calls[index], Stage::Ended) {
                        Stage::UnderWay { .. } => {}
                        Stage::NotYet | Stage::Ended => nonsense = Some("a call completes once"),
                    }
                    effects.completed.push((index, completion));
                }
                Action::CheckEnded { .. }
                | Action::CheckDropped { .. }
                | Action::ForgetReadIndex
                | Action::GiveUpReadIndex { .. } => {}
            }
        }
        effects.nonsense = nonsense;
        effects
    }
}

impl Hash for Scene {
    fn hash<H: Hasher>(&self, state: &mut H) {
        let Self {
            core,
            now: _,
            calls,
            out,
            specs: _,
            control,
            stream,
            switched,
            reset,
            odd: _,
            slept,
            out_of_service,
            may_maintain,
        } = self;
        core.hash_state(state);
        (calls, out, control, switched, reset, slept, out_of_service, may_maintain).hash(state);
        match stream {
            Stream::NotYet => 0_usize,
            Stream::Closed => 1,
            Stream::Open(_, index) => 2 + index,
        }
        .hash(state);
    }
}
