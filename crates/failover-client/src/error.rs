//! Why a call has no result.

use std::fmt;
use std::rc::Rc;

use failover::{CallFailure, Duration, FailureReason, Trace, TraceStep, Unsendable};

use crate::http::Response;

/// Why a call has no result, with the last response to it and what became of a write.
#[derive(Clone)]
pub struct Error(pub(crate) Box<Details>);

#[derive(Clone)]
pub(crate) struct Details {
    pub kind: ErrorKind,
    /// Why the core has ended the call; `None` if it has chosen `response` as the result.
    pub failure: Option<CallFailure>,
    pub response: Option<Response>,
    pub may_have_applied: bool,
    /// Whether the request may be sent any number of times.
    pub is_repeatable: bool,
    pub trace: Trace,
    pub elapsed: Duration,
    detail: Option<Rc<str>>,
}

/// The kind of an [`Error`]. It does not say whether a write was applied: [`Error::may_have_applied`] does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ErrorKind {
    /// The request cannot be sent as it was given, to any node.
    Unsendable,
    /// No node could be reached. A browser reports a response that CORS forbids in the same way.
    Unreachable,
    /// The call's deadline passed, or the call gave up earlier and its last failure was a timeout.
    TimedOut,
    /// Every node that responded said that it is not the leader.
    NoLeader,
    /// The last response was a 5xx, a 429, a redirect or otherwise not final, and there was no other node to ask.
    Status,
    /// The body of a success is not what was expected.
    InvalidBody,
    /// The body, or one line of a stream, exceeds the limit of the request.
    TooLarge,
    /// A stream has broken off, or its node has failed.
    Interrupted,
    /// The user on whose behalf the call was made has signed out.
    Cancelled,
}

impl Error {
    /// Returns the kind of the error.
    pub fn kind(&self) -> ErrorKind {
        self.0.kind
    }

    /// Returns the last response to the call, also a 5xx; `None` if there was none.
    pub fn response(&self) -> Option<&Response> {
        self.0.response.as_ref()
    }

    /// Returns whether the call was a write that may have been applied, or may still be.
    ///
    /// This is `false` only if nothing was sent, or if every attempt has a response which proves the contrary: a 4xx,
    /// or one that is classified as [`Unavailable`](crate::Classification::Unavailable) or
    /// [`NotLeader`](crate::Classification::NotLeader). A 5xx proves nothing, and neither does a refused connection,
    /// which a browser does not tell from one that broke after the request.
    pub fn may_have_applied(&self) -> bool {
        self.0.may_have_applied
    }

    /// Returns every attempt of the call, in the order in which they began.
    pub fn attempts(&self) -> &[TraceStep] {
        &self.0.trace
    }

    pub(crate) fn new(kind: ErrorKind) -> Self {
        Self(Box::new(Details {
            kind,
            failure: None,
            response: None,
            may_have_applied: false,
            is_repeatable: true,
            trace: Trace::new(),
            elapsed: Duration::ZERO,
            detail: None,
        }))
    }

    pub(crate) fn unsendable(what: Unsendable, detail: impl Into<Rc<str>>) -> Self {
        Self::from_failure(CallFailure::Unsendable(what), Trace::new(), Duration::ZERO).with_detail(detail)
    }

    /// Creates the error for a response that has ended its call.
    pub(crate) fn from_response(kind: ErrorKind, response: Response) -> Self {
        let mut error = Self::new(kind);
        error.0.may_have_applied = response.call.may_have_applied;
        error.0.elapsed = response.call.elapsed;
        error.0.trace = response.call.trace.clone();
        error.0.response = Some(response);
        error
    }

    /// Creates the error for a call that the core has ended without choosing a response.
    pub(crate) fn from_failure(failure: CallFailure, trace: Trace, elapsed: Duration) -> Self {
        let last_reason = trace.last().and_then(|step| step.reason);
        let kind = match failure {
            CallFailure::Unsendable(_) => ErrorKind::Unsendable,
            CallFailure::NoLeader => ErrorKind::NoLeader,
            CallFailure::TimedOut => ErrorKind::TimedOut,
            CallFailure::OutcomeUnknown { .. } => match last_reason {
                Some(FailureReason::Status(_) | FailureReason::Draining) => ErrorKind::Status,
                Some(FailureReason::Network) => ErrorKind::Unreachable,
                _ => ErrorKind::TimedOut,
            },
            _ => ErrorKind::Unreachable,
        };

        let mut error = Self::new(kind);
        error.0.failure = Some(failure);
        error.0.trace = trace;
        error.0.elapsed = elapsed;
        error
    }

    pub(crate) fn with_detail(mut self, detail: impl Into<Rc<str>>) -> Self {
        self.0.detail = Some(detail.into());
        self
    }

    /// Returns the response with which the call has ended, as opposed to one of an earlier attempt.
    pub(crate) fn final_response(&self) -> Option<&Response> {
        if self.0.failure.is_some() { None } else { self.response() }
    }
}

/// Returns the response with which a call has ended, whether it counts as a result or as an error.
pub(crate) fn final_response(result: &Result<Response, Error>) -> Option<&Response> {
    match result {
        Ok(response) => Some(response),
        Err(error) => error.final_response(),
    }
}

impl std::error::Error for Error {}

/// An English description, without the values of headers and without bodies.
impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Details { kind, failure, response, may_have_applied, trace, elapsed, detail, .. } = &*self.0;

        match (kind, failure) {
            (_, Some(CallFailure::NoNodes)) => f.write_str("the list of nodes is empty"),
            (_, Some(CallFailure::Withheld)) => {
                f.write_str("the nodes are alive, but the browser withholds their responses: check their CORS headers")
            }
            (_, Some(CallFailure::RequiredNode { node })) => {
                write!(f, "{node} is pinned, and could not serve the call")
            }
            (ErrorKind::Unsendable, _) => f.write_str("the request cannot be sent"),
            (ErrorKind::Unreachable, _) => {
                write!(
                    f,
                    "no whole response after {} attempt(s): the nodes are down, the connection broke, or CORS forbids the request",
                    trace.len()
                )
            }
            (ErrorKind::TimedOut, _) => write!(f, "no result within {} ms", elapsed.as_millis()),
            (ErrorKind::NoLeader, _) => f.write_str("no leader was found"),
            (ErrorKind::Status, _) => f.write_str("the response is an error"),
            (ErrorKind::InvalidBody, _) => f.write_str("the body is not as expected"),
            (ErrorKind::TooLarge, _) => f.write_str("the body exceeds the limit: see max_body_bytes"),
            (ErrorKind::Interrupted, _) => f.write_str("the stream was interrupted"),
            (ErrorKind::Cancelled, _) => f.write_str("the user has signed out"),
        }?;

        if let Some(detail) = detail {
            write!(f, ": {detail}")?;
        }
        if let Some(response) = response {
            write!(f, " (status {} from {})", response.status(), response.node())?;
        }
        if *may_have_applied { f.write_str("; the write may have been applied") } else { Ok(()) }
    }
}

impl fmt::Debug for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Error").field("kind", &self.0.kind).field("message", &self.to_string()).finish()
    }
}
