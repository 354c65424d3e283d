//! The baseline: a client that sends each call as one plain request to the first node, and waits for as long as that takes.

use std::collections::VecDeque;
use std::sync::Arc;

use failover::{
    Action, AttemptId, CallFailure, CallId, CallResult, Completion, Duration, Entry, Event, NodeId, Reply, Timestamp,
};

use crate::client::Rules;

pub(crate) struct Plain {
    node: NodeId,
    actions: VecDeque<Action>,
}

impl Plain {
    pub fn new(node: NodeId) -> Self {
        Self { node, actions: VecDeque::new() }
    }
}

impl Rules for Plain {
    fn handle(&mut self, _: Timestamp, event: Event) {
        self.actions.extend(match event {
            Event::Submit { call, .. } => {
                let attempt = AttemptId(call.0);
                Some(Action::StartAttempt {
                    call,
                    attempt,
                    node: self.node,
                    url: Arc::from(""),
                    ignore_read_index: true,
                })
            }
            Event::AttemptEnded { attempt, reply } => {
                let result = match reply {
                    Reply::Answer(_) => CallResult::Answered { attempt },
                    _ => CallResult::Failed(CallFailure::Unreachable),
                };
                let completion = Completion { result, trace: Vec::new(), waited: Duration::ZERO };
                Some(Action::Complete { call: CallId(attempt.0), completion })
            }
            _ => None,
        });
    }

    fn poll_action(&mut self) -> Option<Action> {
        self.actions.pop_front()
    }

    fn next_wakeup(&self) -> Option<Timestamp> {
        None
    }

    fn index_of(&self, _: NodeId) -> Option<usize> {
        Some(0)
    }

    fn applied_by(&self, _: NodeId) -> u64 {
        0
    }

    fn current(&self) -> Option<usize> {
        Some(0)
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
