//! Turns the end of a call into the response or the error that its callers receive.

use std::rc::Rc;

use failover::{Answer, AttemptId, CallFailure, CallId, CallResult, Completion, Outcome, Replay, Reply, TraceStep};

use super::Driver;
use crate::call::CallRequest;
use crate::http::Response;
use crate::{Error, ErrorKind, retry_after};

/// The response to one attempt, with its classification.
pub(super) struct AttemptResponse {
    pub attempt: AttemptId,
    pub response: Response,
    /// The summary of the response that the core decides by.
    pub answer: Answer,
}

impl AttemptResponse {
    fn outcome(&self) -> Outcome {
        Outcome::of(&Reply::Answer(self.answer.clone()))
    }

    /// Returns whether the response ends its call as a result, and not as an error.
    fn is_final(&self) -> bool {
        self.outcome() == Outcome::Delivered
    }

    /// Returns the kind of error with which the response ends its call; `None` if the caller receives it as `Ok`.
    fn error_kind(&self) -> Option<ErrorKind> {
        if self.response.is_success() && self.response.payload.is_too_large {
            Some(ErrorKind::TooLarge)
        } else if self.is_final() {
            None
        } else if self.answer.malformed {
            Some(ErrorKind::InvalidBody)
        } else {
            Some(ErrorKind::Status)
        }
    }

    /// Returns whether the response proves that its request was not applied. A status that the protocol declares final,
    /// such as 500, does not.
    fn proves_nothing_applied(&self) -> bool {
        if self.is_final() {
            (400..500).contains(&self.response.status)
        } else {
            !self.outcome().may_have_been_applied()
        }
    }
}

impl Driver {
    /// Sends the result of a call to everybody who waits for it.
    pub(super) fn complete(&self, call: CallId, completion: Completion) {
        let Some(pending) = self.remove_call(call) else { return };
        let chosen = chosen_response(&pending.responses, &completion.result);

        self.update_trial_reads(&pending, chosen, &completion.trace);
        if pending.is_trial_read() {
            return;
        }

        let has_failed = matches!(completion.result, CallResult::Failed(_));
        self.drills().call_ended(&completion.trace, completion.waited, has_failed, self.0.runtime.now());

        let log_index = chosen.and_then(|chosen| chosen.answer.raft_index);
        let result = call_result(&pending.request, &pending.responses, completion);
        for waiter in pending.waiters {
            let mut result = result.clone();
            if let Ok(response) = &mut result {
                let is_behind = self.0.read_index.borrow().is_older(log_index, waiter.seen_index);
                let has_no_quorum = response.call.node.is_some_and(|node| self.0.core.borrow().may_be_outdated(node));
                response.call.is_stale = is_behind || (pending.request.is_read && has_no_quorum);
            }

            // An error means that the caller has just gone.
            let _ = waiter.sender.send(result);
        }
    }

    /// Has the protocol say what a response to `request` means.
    pub(super) fn classify(
        &self,
        request: &CallRequest,
        attempt: AttemptId,
        mut response: Response,
    ) -> AttemptResponse {
        self.parse_retry_after(&mut response);
        response.call.path = Some(Rc::clone(&request.path));

        let mut answer = (request.protocol.classify)(&response);
        // A body that is too large does not count as malformed, because no other node would send a shorter one.
        let needs_validation = response.is_success() && !response.payload.is_too_large;
        answer.malformed = needs_validation && request.validate.is_some_and(|is_valid| !is_valid(&response));
        AttemptResponse { attempt, response, answer }
    }

    /// Sets `retry_after` from the header of an error response. That needs the wall clock, because the header may be a
    /// date.
    pub(super) fn parse_retry_after(&self, response: &mut Response) {
        if response.status < 400 || response.retry_after.is_some() {
            return;
        }

        if let Some(value) = response.header("Retry-After") {
            response.retry_after = retry_after::parse(value, self.0.runtime.wall_clock_ms());
        }
    }
}

/// Returns what the caller receives for a call that has had these `responses`, and that the core has ended with
/// `completion`.
pub(super) fn call_result(
    request: &CallRequest,
    responses: &[AttemptResponse],
    completion: Completion,
) -> Result<Response, Error> {
    let may_have_applied = may_have_applied(request, responses, &completion);

    let mut error = match chosen_response(responses, &completion.result) {
        Some(chosen) => {
            let response = with_call_info(chosen, &completion, may_have_applied);
            let Some(kind) = chosen.error_kind() else { return Ok(response) };
            Error::from_response(kind, response)
        }
        None => {
            let last_response = responses.last().map(|last| with_call_info(last, &completion, may_have_applied));
            let failure = match completion.result {
                CallResult::Failed(failure) => failure,
                CallResult::Answered { .. } => CallFailure::Unreachable,
            };

            let mut error = Error::from_failure(failure, completion.trace, completion.waited);
            error.0.response = last_response;
            error.0.may_have_applied = may_have_applied;
            error
        }
    };

    error.0.is_repeatable = request.replay() == Replay::Repeatable;
    Err(error)
}

/// Returns the response with which the core has ended the call; `None` if the call has failed without one.
fn chosen_response<'a>(responses: &'a [AttemptResponse], result: &CallResult) -> Option<&'a AttemptResponse> {
    responses.iter().find(|response| *result == CallResult::Answered { attempt: response.attempt })
}

/// Returns whether the call is a write with an attempt that may have been applied. This is the only definition of that.
fn may_have_applied(request: &CallRequest, responses: &[AttemptResponse], completion: &Completion) -> bool {
    let was_never_sent = matches!(completion.result, CallResult::Failed(CallFailure::Unsendable(_)));
    if request.is_read || was_never_sent {
        return false;
    }

    !completion.trace.iter().all(|step| is_proven_unapplied(step, responses))
}

fn is_proven_unapplied(step: &TraceStep, responses: &[AttemptResponse]) -> bool {
    responses.iter().any(|response| response.attempt == step.attempt && response.proves_nothing_applied())
}

/// Returns the response of an attempt, with what is known about the whole call.
fn with_call_info(attempt: &AttemptResponse, completion: &Completion, may_have_applied: bool) -> Response {
    let mut response = attempt.response.clone();
    response.call.trace = completion.trace.clone();
    response.call.elapsed = completion.waited;
    response.call.may_have_applied = may_have_applied;
    response
}
