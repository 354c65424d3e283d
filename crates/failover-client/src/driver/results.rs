//! Turns the end of a call into the response or the error that its callers receive.

use std::rc::Rc;

use failover::{Answer, AttemptId, CallFailure, CallId, CallResult, Completion, Outcome, Replay, Reply, TraceStep};

use super::Driver;
use crate::call::CallRequest;
use crate::http::Response;
use crate::{Error, ErrorKind, retry_after};

/// The response to one attempt, with its meaning.
pub(super) struct Received {
    pub attempt: AttemptId,
    pub response: Response,
    pub answer: Answer,
}

impl Received {
    fn outcome(&self) -> Outcome {
        Outcome::of(&Reply::Answer(self.answer.clone()))
    }

    /// Returns whether the response ends its call as a result, and not as an error.
    fn is_final(&self) -> bool {
        self.outcome() == Outcome::Delivered
    }

    /// Returns whether the response proves that its request was not applied. A status that the protocol declares final, such
    /// as 500, does not.
    fn proves_nothing_applied(&self) -> bool {
        if self.is_final() {
            (400..500).contains(&self.response.status)
        } else {
            !self.outcome().may_have_been_applied()
        }
    }
}

impl Driver {
    /// Reads `Retry-After`, which may be a date.
    pub(super) fn read_retry_after(&self, response: &mut Response) {
        let asked = response.header("Retry-After").filter(|_| response.status >= 400);
        let asked = asked.and_then(|text| retry_after::parse(text, self.0.runtime.wall_clock_ms()));
        response.retry_after = response.retry_after.or(asked);
    }

    /// Finds out what a response to `request` means.
    pub(super) fn receive(&self, request: &CallRequest, attempt: AttemptId, mut response: Response) -> Received {
        self.read_retry_after(&mut response);
        response.source.path = Some(Rc::clone(&request.path));
        let mut answer = (request.protocol.classify)(&response);
        // No other node would give a shorter response.
        let is_checked = response.is_success() && !response.payload.is_too_large;
        answer.malformed = is_checked && request.validate.is_some_and(|is_valid| !is_valid(&response));
        Received { attempt, response, answer }
    }

    pub(super) fn complete(&self, call: CallId, completion: Completion) {
        let Some(waiting) = self.take_call(call) else { return };
        let Completion { result, trace, waited } = &completion;
        let answer = chosen(&waiting.answers, result);
        self.remember_read(&waiting, answer, trace);
        if waiting.is_trial() {
            return;
        }
        self.drills().call_ended(trace, *waited, matches!(result, CallResult::Failed(_)), self.0.runtime.now());
        let index = answer.and_then(|received| received.answer.raft_index);
        let result = result_of(&waiting.request, &waiting.answers, completion);
        for waiter in waiting.waiters {
            let mut result = result.clone();
            if let Ok(Response { source, .. }) = &mut result {
                let lacks_quorum = source.node.is_some_and(|node| self.0.core.borrow().may_be_outdated(node));
                source.is_stale = self.0.read_index.borrow().is_older(index, waiter.shown)
                    || (waiting.request.is_read && lacks_quorum);
            }
            // An error means that the caller has just gone.
            let _ = waiter.sender.send(result);
        }
    }
}

fn chosen<'a>(answers: &'a [Received], result: &CallResult) -> Option<&'a Received> {
    answers.iter().find(|received| *result == CallResult::Answered { attempt: received.attempt })
}

/// Returns the result of a call that has ended so, after these responses.
pub(super) fn result_of(
    request: &CallRequest,
    answers: &[Received],
    completion: Completion,
) -> Result<Response, Error> {
    let Completion { result, trace, waited } = completion;
    // This is the one definition of whether a write may have been applied.
    let is_disproved = |step: &TraceStep| {
        answers.iter().any(|received| received.attempt == step.attempt && received.proves_nothing_applied())
    };
    let was_sent = !matches!(result, CallResult::Failed(CallFailure::Unsendable(_)));
    let may_have_applied = !request.is_read && was_sent && !trace.iter().all(is_disproved);
    let completed = |received: &Received| {
        let mut response = received.response.clone();
        let source = &mut response.source;
        (source.trace, source.elapsed, source.may_have_applied) = (trace.clone(), waited, may_have_applied);
        response
    };
    let mut error = match chosen(answers, &result) {
        Some(received) if received.response.is_success() && received.response.payload.is_too_large => {
            Error::of_response(ErrorKind::TooLarge, completed(received))
        }
        Some(received) if received.is_final() => return Ok(completed(received)),
        Some(received) if received.answer.malformed => Error::of_response(ErrorKind::InvalidBody, completed(received)),
        Some(received) => Error::of_response(ErrorKind::Status, completed(received)),
        None => {
            let failure = if let CallResult::Failed(failure) = result { failure } else { CallFailure::Unreachable };
            let mut error = Error::of_failure(failure, trace.clone(), waited);
            (error.0.response, error.0.may_have_applied) = (answers.last().map(completed), may_have_applied);
            error
        }
    };
    error.0.is_repeatable = request.replay() == Replay::Repeatable;
    Err(error)
}
