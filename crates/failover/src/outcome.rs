//! The meaning of a response: what it proves, what it says about the node, and what the call does next.
//!
//! Proxies, gateways and frameworks answer in place of a node, with the same statuses. What a response proves therefore
//! depends on its [`Author`]. `docs/api.md` has the same table:
//!
//! | a response … | with a code of the contract: the node | other JSON: the node's framework | anything else: perhaps a proxy |
//! |---|---|---|---|
//! | looks like | `{"error":"no_leader"}` | `{"status":503,"error":"Service Unavailable"}` | a web page, a text, an empty body, a redirect |
//! | proves that a write was not applied | 429, 503 and other 4xx | 4xx | 4xx |
//! | proves that the node is not the leader | 421 and 503 with `not_leader` | 5xx with `This node is not the leader` | likewise |
//! | ends the session (401) | once a second node agrees, unless this one issued the token | likewise | once a second node agrees |
//! | proves in a health check that the node is well | 2xx, 4xx, 429, and 503 with `Retry-After` | 2xx, and 4xx except 404 after an earlier 2xx | likewise, but no web page |
//! | means, as a 409 to a write that is repeated with its key | what the code says | that the first request still runs: it is asked again | likewise |
//!
//! [`Outcome::of`], [`Outcome::of_check`] and [`verdict`] apply the table.

use std::sync::Arc;
use std::time::Duration;

#[doc(hidden)]
#[allow(deprecated)]
pub use crate::deprecated::RetryAfter;

/// The message of the older backend when a write reaches a node that is not the leader.
#[doc(hidden)]
pub const LEGACY_NOT_LEADER_MESSAGE: &str = "This node is not the leader";

/// Why a node is not healthy, or why a request moved to another node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum FailureReason {
    /// The connection was refused, reset or broken off, or CORS, TLS or name resolution failed. A browser does not
    /// distinguish these.
    Network,
    /// The node was silent until the timeout, before its response began or between two parts of the body.
    TimedOut,
    /// The request has been pending much longer than usual for this node, although it has not timed out.
    Silent,
    /// The node answered with this HTTP status.
    Status(u16),
    /// The body did not have the expected format.
    Malformed,
    /// The node answered 503: it accepts no more work.
    Draining,
    /// The node was marked as failed by the operator or by a caller.
    Marked,
    /// Too many of its requests fail, whatever its health checks say.
    LowSuccessRate,
    /// The browser did not send the request, which says nothing about the node.
    Unsendable,
    /// An event stream from the node broke off, or its heartbeats stopped.
    StreamLost,
}

impl FailureReason {
    /// Returns whether only a node itself fails a request like that. A proxy in its place says 502 to 504.
    #[doc(hidden)]
    pub const fn is_own_error(self) -> bool {
        matches!(self, Self::Status(500) | Self::Malformed)
    }
}

/// Whether a request may be sent a second time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Replay {
    /// Executing the request twice has the same effect as executing it once: every GET, login, stop, cancel, publish,
    /// unpublish, DELETE.
    Repeatable,
    /// The request carries an idempotency key that the backend honours: it may be sent again to any node with the
    /// same key.
    Keyed,
    /// The request must not be sent twice: after a failure it is unknown whether it was applied.
    Once,
}

/// The reason why a browser refuses to send a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unsendable {
    /// A header has an invalid name or value.
    Header,
    /// The address or another part of the request is invalid.
    Request,
}

/// The response to one attempt, read to the end of its body but not yet classified.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reply {
    /// `fetch` failed: the connection was refused or reset, or CORS, TLS or name resolution failed. A browser does
    /// not say which.
    NetworkError,
    /// The headers arrived, but the body broke off.
    Truncated,
    /// The request was not sent, and could not be sent to any other node either.
    Unsendable(Unsendable),
    /// A complete response.
    Answer(Answer),
}

/// Who has written a response. HTTP does not say, so the body has to: see the table in this module's documentation.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Author {
    /// The node's own code: the body names a code of the contract.
    Node,
    /// The framework in which the node is written: the body is JSON without such a code.
    Framework,
    /// Something between the browser and the node, or nobody that can be recognised: a web page, a text, or nothing.
    #[default]
    Unknown,
}

impl Author {
    /// Returns whether a response to a read with this `status` is probably that of a proxy which cannot reach the node.
    /// Gateways have error codes and JSON of their own, and the proxies of development servers answer 500.
    pub fn stands_in_for_node(self, status: u16) -> bool {
        match status {
            300..=399 | 502 | 504 => true,
            500 => self == Self::Unknown,
            503 | 505.. => self != Self::Node,
            _ => false,
        }
    }
}

/// The parts of a complete response that routing depends on.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Answer {
    pub status: u16,
    pub author: Author,
    /// The value of `Retry-After`, if it could be read.
    pub retry_after: Option<Duration>,
    /// The node says that it is not the leader: 503 or 421 with `error:"not_leader"`, or the older backend's phrase
    /// in a 5xx.
    pub not_leader: bool,
    /// The leader's URL and node id, if the node named them.
    pub leader_url: Option<Arc<str>>,
    pub leader_id: Option<Arc<str>>,
    /// The response is a 409 with `error:"key_in_progress"`.
    pub key_in_progress: bool,
    /// The response is a 2xx whose body does not have the expected format.
    pub malformed: bool,
    /// The log index that the node had applied, if it reported one.
    pub raft_index: Option<u64>,
    /// The time from the request to the end of the response, if it was measured closer to the network than by the
    /// core's clock.
    pub took: Option<Duration>,
}

impl Answer {
    pub(crate) fn is_2xx(&self) -> bool {
        (200..300).contains(&self.status)
    }

    /// Returns whether a node answers a read like this while its cluster has no leader: with an error that names neither
    /// a reason of its own nor a time to wait.
    pub(crate) fn may_be_due_to_election(&self) -> bool {
        let is_unexplained = self.author != Author::Node && self.retry_after.is_none();
        self.not_leader || (matches!(self.status, 500 | 502..=504) && is_unexplained)
    }
}

/// The class of a response. Routing depends on nothing else.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// A final answer: a 2xx with a valid body, or a 4xx that concerns the caller. The node is alive.
    Delivered,
    /// The node is alive but not the leader. Nothing was applied.
    NotLeader { leader_url: Option<Arc<str>>, leader_id: Option<Arc<str>> },
    /// A request with the same idempotency key is being applied at the moment: ask again. `is_named` means that the node
    /// said so. Otherwise it answered 409 to a write that may have reached it before.
    KeyInProgress { is_named: bool },
    /// 425: the node has not applied enough of the log yet.
    Stale,
    /// 429: the node asks for no requests for a while. `asked` is the value of `Retry-After`.
    Throttled { asked: Option<Duration> },
    /// 503: no work is accepted. Only if the node itself says so, nothing was applied.
    Draining { asked: Option<Duration>, author: Author },
    /// 3xx: a redirect, which is never followed, because the request may contain a password or a token. A follower may
    /// redirect to the leader, and a browser does not show whether a write was applied first (303) or not (307).
    Redirected { status: u16 },
    /// 500, or a body that does not parse: the fault may lie in a single handler or in the node.
    Error { reason: FailureReason },
    /// The request was not sent, which says nothing about the node.
    Unsendable(Unsendable),
    /// The node failed: network error, timeout, 502, 504, another 5xx, or a truncated body.
    Failure { reason: FailureReason },
}

impl Outcome {
    /// Classifies a reply according to the table of outcomes, row by row.
    pub fn of(reply: &Reply) -> Self {
        let answer = match reply {
            Reply::NetworkError | Reply::Truncated => {
                return Self::Failure { reason: FailureReason::Network };
            }
            Reply::Unsendable(what) => return Self::Unsendable(*what),
            Reply::Answer(answer) => answer,
        };

        if answer.not_leader {
            return Self::NotLeader { leader_url: answer.leader_url.clone(), leader_id: answer.leader_id.clone() };
        }

        match answer.status {
            status @ 300..=399 => Self::Redirected { status },
            200..=299 if answer.malformed => Self::Error { reason: FailureReason::Malformed },
            409 if answer.key_in_progress => Self::KeyInProgress { is_named: true },
            425 => Self::Stale,
            429 => Self::Throttled { asked: answer.retry_after },
            500 => Self::Error { reason: FailureReason::Status(500) },
            503 => Self::Draining { asked: answer.retry_after, author: answer.author },
            status @ 501..=599 => Self::Failure { reason: FailureReason::Status(status) },
            _ => Self::Delivered,
        }
    }

    /// Classifies a reply to a health check of a node. `has_reported` says whether the node has ever reported its health:
    /// what a proxy says in place of a node that is down differs from that.
    pub fn of_check(reply: &Reply, has_reported: bool) -> Self {
        let Reply::Answer(answer) = reply else { return Self::of(reply) };

        match answer.status {
            _ if answer.not_leader => Self::of(reply),
            429 => Self::of(reply),
            // A node that is about to start or to stop says when to come back.
            503 if answer.author == Author::Node && answer.retry_after.is_some() => Self::of(reply),
            404 if has_reported => Self::Failure { reason: FailureReason::Status(404) },
            // The node is alive, whatever it says about the path or the caller.
            400..=499 => Self::Delivered,
            status @ (300..=399 | 503) => Self::Failure { reason: FailureReason::Status(status) },
            _ => Self::of(reply),
        }
    }

    /// Classifies the reply to a repeated write with an idempotency key, of which an earlier attempt may still be running.
    /// Frameworks answer 409 then, as the IETF draft for the header says, without a code of the contract.
    pub(crate) fn of_repeated_write(reply: &Reply) -> Self {
        if let Reply::Answer(answer) = reply
            && answer.status == 409
            && !answer.key_in_progress
            && answer.author != Author::Node
        {
            return Self::KeyInProgress { is_named: false };
        }

        Self::of(reply)
    }

    /// Returns why the call moves to another node, for the journal.
    pub fn reason(&self) -> Option<FailureReason> {
        match self {
            Self::Delivered | Self::NotLeader { .. } | Self::KeyInProgress { .. } | Self::Unsendable(_) => None,
            Self::Stale => Some(FailureReason::Status(425)),
            Self::Throttled { .. } => Some(FailureReason::Status(429)),
            Self::Draining { .. } => Some(FailureReason::Draining),
            Self::Redirected { status } => Some(FailureReason::Status(*status)),
            Self::Error { reason } | Self::Failure { reason } => Some(*reason),
        }
    }

    /// Returns whether the outcome counts against the node.
    pub(crate) fn is_failure(&self) -> bool {
        matches!(self, Self::Error { .. } | Self::Failure { .. })
    }

    /// Returns whether a working node answers a write like this while it cannot or does not forward it to the leader: as a
    /// gateway (502, 504), or with a redirect. To anything else, a proxy answers like this in place of a node that is
    /// unavailable.
    pub(crate) fn is_not_forwarded(&self) -> bool {
        matches!(self, Self::Redirected { .. } | Self::Failure { reason: FailureReason::Status(502 | 504) })
    }

    /// Returns whether every healthy node may answer one path like this: it has moved, or is not implemented.
    pub(crate) fn may_be_about_the_path(&self) -> bool {
        matches!(self, Self::Redirected { .. } | Self::Failure { reason: FailureReason::Status(501) })
    }

    /// Returns whether somebody other than the node says that no work is accepted: the node may be dead.
    pub(crate) fn may_be_refusal_by_proxy(&self) -> bool {
        matches!(self, Self::Draining { author: Author::Framework | Author::Unknown, .. })
    }

    /// Returns the reason if the node accepts no work and does not say for how long. That is an error like any other once
    /// another node has served the same read: a framework answers so for as long as its database is gone.
    pub(crate) fn unexplained_refusal(&self) -> Option<FailureReason> {
        matches!(self, Self::Draining { asked: None, .. }).then_some(FailureReason::Status(503))
    }

    /// Returns whether a write that ended like this should be followed by one to another node. A follower may refuse
    /// writes with a 500 whose message is hidden, with a redirect, or with a response that the browser withholds.
    pub(crate) fn leaves_write_unconfirmed(&self) -> bool {
        matches!(self, Self::Error { .. } | Self::Redirected { .. } | Self::Failure { .. })
    }

    /// Returns whether nothing can have been applied, so that even a request that must not be executed twice may be
    /// sent again.
    fn nothing_applied(&self) -> bool {
        matches!(self, Self::Draining { author: Author::Node, .. })
    }

    /// Returns whether a write may have been applied although the node did not confirm it. An error may have occurred
    /// afterwards: a node that loses its quorum answers 500, and the next leader commits the write.
    pub fn may_have_been_applied(&self) -> bool {
        match self {
            Self::Failure { .. } | Self::Error { .. } | Self::KeyInProgress { .. } | Self::Redirected { .. } => true,
            Self::Draining { .. } => !self.nothing_applied(),
            _ => false,
        }
    }
}

/// What the table of outcomes prescribes for the call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// Return the answer to the caller.
    Return,
    /// Move on to the next node.
    NextNode,
    /// Move on to other nodes, up to five in all despite the name, which shows whether the node or the request is at
    /// fault.
    OneRetryElsewhere,
    /// Move to the leader, or search for it.
    FindLeader,
    /// Ask the same node again a little later, with the same idempotency key.
    AskAgain,
    /// Report that the write may or may not have been applied.
    OutcomeUnknown,
    /// Report which part of the request cannot be sent.
    CannotBeSent(Unsendable),
}

/// Returns the verdict for the call: the three right-hand columns of the table of outcomes.
pub fn verdict(outcome: &Outcome, replay: Replay) -> Verdict {
    match (outcome, replay) {
        (Outcome::Delivered, _) => Verdict::Return,
        (Outcome::NotLeader { .. }, _) => Verdict::FindLeader,
        (Outcome::Unsendable(what), _) => Verdict::CannotBeSent(*what),
        (Outcome::KeyInProgress { .. }, Replay::Keyed) => Verdict::AskAgain,
        (Outcome::KeyInProgress { .. }, _) => Verdict::Return,
        (Outcome::Error { reason: FailureReason::Malformed }, Replay::Keyed | Replay::Once) => Verdict::Return,
        (Outcome::Error { .. }, Replay::Repeatable | Replay::Keyed) => Verdict::OneRetryElsewhere,
        (Outcome::Error { .. } | Outcome::Throttled { .. }, Replay::Once) => Verdict::Return,
        (Outcome::Stale, Replay::Once) => Verdict::Return,
        (outcome, Replay::Once) if outcome.nothing_applied() => Verdict::NextNode,
        // A proxy may have forwarded the write before it answered 503.
        (Outcome::Draining { .. } | Outcome::Redirected { .. } | Outcome::Failure { .. }, Replay::Once) => {
            Verdict::OutcomeUnknown
        }
        (
            Outcome::Stale
            | Outcome::Throttled { .. }
            | Outcome::Draining { .. }
            | Outcome::Redirected { .. }
            | Outcome::Failure { .. },
            Replay::Repeatable | Replay::Keyed,
        ) => Verdict::NextNode,
    }
}
