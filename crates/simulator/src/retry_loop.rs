//! The baseline for reads: a loop of ten lines. It asks the node that answered last, gives it a second, and otherwise pauses
//! briefly and asks the next, for ten seconds in all.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use failover::{
    Action, AttemptId, CallFailure, CallId, CallResult, Completion, Duration, Entry, Event, NodeId, Reply, Timestamp,
};

use crate::client::Rules;

const TIMEOUT: Duration = Duration::from_secs(1);
const PAUSE: Duration = Duration::from_millis(100);
const DEADLINE: Duration = Duration::from_secs(10);

struct Read {
    submitted: Timestamp,
    node: usize,
    /// The attempt in flight; `None` during a pause.
    attempt: Option<AttemptId>,
    /// When the attempt times out, or the pause ends.
    due: Timestamp,
}

pub(crate) struct RetryLoop {
    nodes: Vec<NodeId>,
    current: usize,
    reads: BTreeMap<CallId, Read>,
    attempts: u64,
    actions: VecDeque<Action>,
}

impl RetryLoop {
    pub fn new(nodes: Vec<NodeId>) -> Self {
        Self { nodes, current: 0, reads: BTreeMap::new(), attempts: 0, actions: VecDeque::new() }
    }

    /// Sends the read, gives up its attempt, or ends it, whichever is next.
    fn step(&mut self, call: CallId, now: Timestamp) {
        let Some(read) = self.reads.get_mut(&call) else { return };
        if read.attempt.take().is_some() {
            (read.node, read.due) = ((read.node + 1) % self.nodes.len(), now + PAUSE);
        } else if now.since(read.submitted) < DEADLINE {
            self.attempts += 1;
            let (attempt, node) = (AttemptId(self.attempts), self.nodes[read.node]);
            (read.attempt, read.due) = (Some(attempt), now + TIMEOUT);
            let url = Arc::from("");
            self.actions.push_back(Action::StartAttempt { call, attempt, node, url, ignore_read_index: true });
        } else {
            self.complete(call, CallResult::Failed(CallFailure::TimedOut));
        }
    }

    fn complete(&mut self, call: CallId, result: CallResult) {
        self.reads.remove(&call);
        let completion = Completion { result, trace: Vec::new(), waited: Duration::ZERO };
        self.actions.push_back(Action::Complete { call, completion });
    }
}

impl Rules for RetryLoop {
    fn handle(&mut self, now: Timestamp, event: Event) {
        match event {
            Event::Submit { call, .. } => {
                self.reads.insert(call, Read { submitted: now, node: self.current, attempt: None, due: now });
            }
            Event::AttemptEnded { attempt, reply } => {
                let read = self.reads.iter().find(|(_, read)| read.attempt == Some(attempt));
                match (read.map(|(call, read)| (*call, read.node)), reply) {
                    (Some((call, node)), Reply::Answer(answer)) if answer.status < 500 => {
                        self.current = node;
                        self.complete(call, CallResult::Answered { attempt });
                    }
                    (Some((call, _)), _) => self.step(call, now),
                    (None, _) => {}
                }
            }
            _ => {}
        }
        let due: Vec<CallId> = self.reads.iter().filter(|(_, read)| read.due <= now).map(|(call, _)| *call).collect();
        due.into_iter().for_each(|call| self.step(call, now));
    }

    fn poll_action(&mut self) -> Option<Action> {
        self.actions.pop_front()
    }

    fn next_wakeup(&self) -> Option<Timestamp> {
        self.reads.values().map(|read| read.due).min()
    }

    fn index_of(&self, node: NodeId) -> Option<usize> {
        self.nodes.iter().position(|known| *known == node)
    }

    fn applied_by(&self, _: NodeId) -> u64 {
        0
    }

    fn current(&self) -> Option<usize> {
        Some(self.current)
    }

    fn holds_failed(&self, _: usize) -> bool {
        false
    }

    fn journal_since(&self, _: u64) -> Vec<&Entry> {
        Vec::new()
    }

    fn story(&self) -> Vec<String> {
        Vec::new()
    }
}
