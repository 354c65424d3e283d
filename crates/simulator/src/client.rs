//! A simulated browser tab: the rules under test, and the session that uses them.

use std::collections::{BTreeMap, BTreeSet};

use failover::read_index::ReadIndex;
use failover::{
    Action, AttemptId, CallFailure, CallId, CallResult, CallSpec, Completion, Entry, Event, Failover, FailureReason,
    NodeId, NodeState, NodeUrl, Replay, Reply, Timestamp, Trace,
};

use crate::cluster::{Cluster, url};
use crate::existing::Existing;
use crate::history::{History, Operation};
use crate::plain::Plain;
use crate::requests::Request;
use crate::retry_loop::RetryLoop;
use crate::seats::{Booking, SeatActions, SeatAnswer, SeatCall};
use crate::surroundings::Surroundings;
use crate::{Micros, Setup, ms};

/// The time within which a repaired node has to be found if all others fail: the pause between two rechecks of a
/// cluster without a usable node, and the recheck itself.
const NOTICED_WITHIN: Micros = ms(6_500);

/// The rules that route a client's requests.
pub trait Rules {
    fn handle(&mut self, now: Timestamp, event: Event);
    fn poll_action(&mut self) -> Option<Action>;
    fn next_wakeup(&self) -> Option<Timestamp>;
    fn index_of(&self, node: NodeId) -> Option<usize>;
    /// Returns the log index that a node is known to have applied.
    fn applied_by(&self, node: NodeId) -> u64;
    /// Returns the node that the next read goes to.
    fn current(&self) -> Option<usize>;
    /// Returns whether the rules consider the node at `index` failed.
    fn holds_failed(&self, index: usize) -> bool;
    /// Returns the journal entries from sequence number `sequence` on, oldest first; none for rules without a journal.
    fn journal_since(&self, sequence: u64) -> Vec<&Entry>;
    /// Returns a description of the rules' own events, for a timeline.
    fn story(&self) -> Vec<String>;
    /// Returns the failover core if these are its rules, for what only it knows: the progress of bodies, and trials.
    fn core(&mut self) -> Option<&mut Failover> {
        None
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RulesKind {
    /// The failover core.
    Core,
    /// The rules of the frontend that the core replaces.
    Existing,
}

impl Rules for Failover {
    fn handle(&mut self, now: Timestamp, event: Event) {
        Failover::handle(self, now, event);
    }

    fn poll_action(&mut self) -> Option<Action> {
        Failover::poll_action(self)
    }

    fn next_wakeup(&self) -> Option<Timestamp> {
        Failover::next_wakeup(self)
    }

    fn index_of(&self, node: NodeId) -> Option<usize> {
        Failover::index_of(self, node)
    }

    fn applied_by(&self, node: NodeId) -> u64 {
        Failover::applied_by(self, node)
    }

    fn current(&self) -> Option<usize> {
        Failover::current(self)
    }

    fn holds_failed(&self, index: usize) -> bool {
        self.state_at(index).is_some_and(NodeState::is_down)
    }

    fn journal_since(&self, sequence: u64) -> Vec<&Entry> {
        Failover::journal_since(self, sequence).collect()
    }

    fn story(&self) -> Vec<String> {
        let line = |entry: &Entry| format!("{:>12.3} ms  {:?}", entry.at.as_micros() as f64 / 1_000.0, entry.event);
        self.journal().map(line).collect()
    }

    fn core(&mut self) -> Option<&mut Failover> {
        Some(self)
    }
}

/// A call in progress.
struct Asked {
    spec: CallSpec,
    write: bool,
    submitted: Micros,
    /// The newest log index in the answers shown to the session before the request.
    seen_before: u64,
    /// The newest log index known to the page at the time of the request.
    known_before: u64,
    /// The log index of each answer received.
    answers: Vec<(AttemptId, u64)>,
    seat: Option<SeatCall>,
    /// The information about the seat in each answer.
    seat_answers: Vec<(AttemptId, SeatAnswer)>,
    offline: bool,
}

pub struct Client {
    pub rules: Box<dyn Rules>,
    pub wake_at: Option<Micros>,
    pub offline: bool,
    pub frozen_until: Micros,
    /// When the client was last offline or asleep. This explains failures at that time.
    pub disturbed_at: Option<Micros>,
    pub missed: Vec<Event>,
    keyed: bool,
    read_index: ReadIndex,
    ids: Vec<Option<NodeId>>,
    /// The newest log index in the answers shown to the session.
    seen: u64,
    /// Determines the next operation on a seat.
    seat_actions: SeatActions,
    asked: BTreeMap<CallId, Asked>,
    /// The trial reads in progress, for which nobody waits.
    trials: BTreeSet<CallId>,
    aborted: Vec<AttemptId>,
    /// The deadlines of calls hold as they stand, because no body takes any time.
    has_fixed_deadlines: bool,
    next_call: u64,
    current: Option<usize>,
    /// The changes of the node in use: time and new node.
    pub moves: Vec<(Micros, usize)>,
    /// When a call last ended without an answer.
    pub failed_at: Option<Micros>,
}

/// An action that the simulation has to perform for a client.
pub enum Work {
    Send(Request),
    Control(AttemptId),
}

impl Client {
    pub fn new(setup: &Setup, seed: u64) -> Self {
        Self::with(setup, &Surroundings::default(), seed)
    }

    pub(crate) fn with(setup: &Setup, surroundings: &Surroundings, seed: u64) -> Self {
        let url = |index| if surroundings.has_one_origin { format!("/node/{index}") } else { url(index) };
        let urls: Vec<NodeUrl> = (0..setup.nodes).map(|index| NodeUrl::from_normalized(url(index))).collect();
        let core = Failover::new(&urls, setup.policy.clone(), seed, Timestamp::ZERO);
        let ids = (0..setup.nodes).map(|index| core.node_at(index)).collect();
        let rules: Box<dyn Rules> = match (setup.rules, core.node_at(0).filter(|_| surroundings.is_plain)) {
            (_, Some(node)) => Box::new(Plain::new(node)),
            _ if surroundings.is_loop => {
                Box::new(RetryLoop::new((0..setup.nodes).filter_map(|index| core.node_at(index)).collect()))
            }
            (RulesKind::Core, None) => Box::new(core),
            (RulesKind::Existing, None) => Box::new(Existing::new(&core, setup.nodes)),
        };
        Self {
            rules,
            wake_at: None,
            offline: false,
            frozen_until: 0,
            disturbed_at: None,
            missed: Vec::new(),
            keyed: setup.rules == RulesKind::Core && setup.keyed,
            read_index: ReadIndex::default(),
            ids,
            seen: 0,
            seat_actions: SeatActions::new(setup.seats, seed),
            asked: BTreeMap::new(),
            trials: BTreeSet::new(),
            aborted: Vec::new(),
            has_fixed_deadlines: surroundings.line.is_none(),
            next_call: 0,
            current: None,
            moves: Vec::new(),
            failed_at: None,
        }
    }

    pub fn is_frozen(&self, now: Micros) -> bool {
        now < self.frozen_until
    }

    /// Records a change of the node in use.
    pub fn note_current(&mut self, now: Micros) {
        let current = self.rules.current();
        if current != self.current {
            if let (Some(_), Some(to)) = (self.current, current) {
                self.moves.push((now, to));
            }
            self.current = current;
        }
    }

    /// Removes a call that the user no longer wants. Returns whether it was still in progress.
    pub fn forget(&mut self, call: CallId) -> bool {
        self.asked.remove(&call).is_some()
    }

    /// Returns when the oldest call in progress was submitted. Calls from before the client's last sleep do not count.
    pub fn waiting_since(&self) -> Option<Micros> {
        // Calls are numbered in the order in which they are submitted.
        self.asked.values().map(|asked| asked.submitted).find(|submitted| *submitted >= self.frozen_until)
    }

    pub fn is_waiting(&self) -> bool {
        !self.asked.is_empty()
    }

    /// Creates the next call of the user.
    pub fn ask(&mut self, write: bool, keyed: bool, now: Micros) -> Event {
        let call = CallId(self.next_call);
        self.next_call += 1;
        let replay = if keyed { Replay::Keyed } else { Replay::Once };
        let spec = if write { CallSpec::write(replay) } else { CallSpec::READ };
        let asked = Asked {
            spec,
            write,
            submitted: now,
            seen_before: self.seen,
            known_before: self.read_index.newest(),
            answers: Vec::new(),
            seat: self.seat_actions.next(write),
            seat_answers: Vec::new(),
            offline: self.offline,
        };
        self.asked.insert(call, asked);
        if let Some(core) = self.rules.core().filter(|_| !write) {
            core.offer_trials(true);
        }
        Event::Submit { call, spec }
    }

    /// Returns the next action that the rules request.
    pub fn next_work(&mut self, client: usize, now: Micros, cluster: &Cluster, history: &mut History) -> Option<Work> {
        while let Some(action) = self.next_action(now) {
            match action {
                Action::StartAttempt { call, attempt, node, .. } if self.trials.contains(&call) => {
                    let Some(index) = self.rules.index_of(node) else { continue };
                    return Some(Work::Send(Request::read(client, attempt, call, index)));
                }
                Action::Complete { call, .. } if self.trials.remove(&call) => {}
                Action::StartAttempt { call, attempt, node, ignore_read_index, .. } => {
                    let Some(index) = self.rules.index_of(node) else { continue };
                    let Some(asked) = self.asked.get(&call) else {
                        history.violation(format!("client {client}: an attempt for call {} that has ended", call.0));
                        continue;
                    };
                    let wanted = self.read_index.wanted_from(node).unwrap_or_default();
                    let ask = !ignore_read_index && self.keyed && self.rules.applied_by(node) < wanted;
                    return Some(Work::Send(Request {
                        client,
                        attempt,
                        call,
                        node: index,
                        probe: false,
                        write: asked.write,
                        key: (asked.write && asked.spec.replay == Replay::Keyed && self.keyed).then_some(call.0),
                        min_index: if ask && !asked.write { wanted } else { 0 },
                        seat: asked.seat,
                        seat_answer: None,
                    }));
                }
                Action::StartProbe { probe, node, .. } => {
                    let Some(index) = self.rules.index_of(node) else { continue };
                    let read = Request::read(client, probe, CallId(u64::MAX), index);
                    return Some(Work::Send(Request { probe: true, ..read }));
                }
                Action::ForgetReadIndex => self.read_index.forget(),
                Action::GiveUpReadIndex { freshest } => self.read_index.give_up(freshest),
                Action::StartControl { control } => return Some(Work::Control(control)),
                Action::Complete { call, completion } => {
                    self.completed(client, call, &completion, now, cluster, history);
                }
                Action::AbortAttempt { attempt } => self.aborted.push(attempt),
                Action::AbortProbe { .. }
                | Action::AbortControl { .. }
                | Action::CheckEnded { .. }
                | Action::CheckDropped { .. } => {}
            }
        }
        None
    }

    /// Returns the next action, after submitting a trial read if one is due, as the driver does.
    fn next_action(&mut self, now: Micros) -> Option<Action> {
        self.rules.poll_action().or_else(|| {
            let (core, now) = (self.rules.core()?, Timestamp::from_micros(now));
            let (node, call) = (core.next_trial(now)?, CallId(self.next_call));
            self.next_call += 1;
            self.trials.insert(call);
            core.submit_trial(call, CallSpec::READ, node, now);
            core.poll_action()
        })
    }

    /// Returns the attempts that the rules have cancelled since the last time.
    pub(crate) fn take_aborted(&mut self) -> Vec<AttemptId> {
        std::mem::take(&mut self.aborted)
    }

    /// Processes the log index in the answer to a health check, as the driver does.
    pub fn reported(&mut self, applied: Option<u64>) {
        self.read_index.reached(applied);
    }

    /// Processes an answer as the driver does.
    pub fn received(&mut self, request: &Request, reply: &Reply) {
        let (Reply::Answer(answer), Some(Some(node))) = (reply, self.ids.get(request.node)) else { return };
        if request.probe || answer.status >= 400 {
            return;
        }
        self.read_index.seen(*node, answer.raft_index, !request.write);
        if let (Some(asked), Some(index)) = (self.asked.get_mut(&request.call), answer.raft_index) {
            asked.answers.push((request.attempt, index));
            asked.seat_answers.extend(request.seat_answer.map(|seat_answer| (request.attempt, seat_answer)));
        }
    }

    fn completed(
        &mut self,
        client: usize,
        call: CallId,
        completion: &Completion,
        now: Micros,
        cluster: &Cluster,
        history: &mut History,
    ) {
        let Some(asked) = self.asked.remove(&call) else {
            history.violation(format!("client {client}: call {} ended twice", call.0));
            return;
        };
        let waited = now - asked.submitted;
        self.record_seat(client, call, &asked, completion, now, history);
        let limit = if asked.write { ms(15_000) } else { ms(10_000) };
        let slept = self.frozen_until > asked.submitted;
        if self.keyed && self.has_fixed_deadlines && waited > limit + 1 && !slept {
            history.violation(format!("client {client}: call {} took {} ms", call.0, waited / 1_000));
        }
        if !slept {
            history.longest_wait = history.longest_wait.max(waited);
        }
        let mut operation = Operation {
            client,
            call,
            write: asked.write,
            submitted: asked.submitted,
            waited,
            attempts: completion.trace.len(),
            ..Operation::default()
        };
        match &completion.result {
            CallResult::Answered { attempt } => {
                match asked.answers.iter().find(|(id, _)| id == attempt) {
                    Some((_, index)) => {
                        operation.index = Some(*index);
                        operation.stale = self.read_index.is_older(Some(*index), asked.known_before);
                        if self.keyed && !asked.write && *index < asked.seen_before && !operation.stale {
                            history.violation(format!(
                                "client {client}: call {} read index {index} after {} was shown",
                                call.0, asked.seen_before
                            ));
                        }
                        self.seen = self.seen.max(*index);
                        if !asked.write && !operation.stale {
                            history.read(asked.submitted, *index, cluster);
                        }
                    }
                    // An error status that was returned to the caller.
                    None => operation.failed = true,
                }
            }
            CallResult::Failed(failure) => {
                operation.failed = true;
                operation.unknown = matches!(failure, CallFailure::OutcomeUnknown { .. });
            }
        }
        if operation.failed {
            self.failed_at = Some(now);
        }
        let recently = self.disturbed_at.is_some_and(|at| asked.submitted < at + ms(3_000));
        let disturbed = asked.offline || self.offline || slept || recently;
        let since = asked.submitted.saturating_sub(NOTICED_WITHIN);
        let usable = if asked.write { cluster.was_led_since(since) } else { cluster.was_usable_since(since) };
        let excused =
            disturbed || refused_twice(&completion.trace) || (asked.write && asked.spec.replay == Replay::Once);
        operation.failed_needlessly = operation.failed && usable && !excused;
        history.ended(operation, asked.spec.replay == Replay::Once);
    }

    /// Adds what this call revealed about a seat to the history.
    fn record_seat(
        &mut self,
        client: usize,
        call: CallId,
        asked: &Asked,
        completion: &Completion,
        now: Micros,
        history: &mut History,
    ) {
        let Some(seat) = asked.seat else { return };
        let answer = match &completion.result {
            CallResult::Answered { attempt } => Some(*attempt),
            CallResult::Failed(_) => None,
        };
        let seat_answer = asked
            .seat_answers
            .iter()
            .find(|(attempt, _)| Some(*attempt) == answer)
            .map(|(_, seat_answer)| *seat_answer);
        let index = asked.answers.iter().find(|(attempt, _)| Some(*attempt) == answer).map(|(_, index)| *index);
        let own = Booking { client, call: call.0 };
        self.seat_actions.answered(seat, own, seat_answer);
        // Without the read index of a backend that supports keys, a read may be of any age.
        let marked = !self.keyed || self.read_index.is_older(index, asked.known_before);
        history.seats.extend(seat.operation(own, seat_answer, (asked.submitted, now), index, marked));
    }

    pub fn check_nothing_is_left(&self, client: usize, now: Micros, history: &mut History) {
        for (call, asked) in &self.asked {
            history.violation(format!(
                "client {client}: call {} has not ended after {} ms",
                call.0,
                (now - asked.submitted) / 1_000
            ));
        }
    }
}

/// Returns whether two nodes answered 500, after which a call ends unless the retry budget pays for more.
fn refused_twice(trace: &Trace) -> bool {
    let mut refused =
        trace.iter().filter(|step| step.reason == Some(FailureReason::Status(500))).map(|step| &step.node);
    let first = refused.next();
    refused.any(|node| Some(node) != first)
}
