//! A call as its caller has described it, before a node is chosen.

use std::rc::Rc;
use std::sync::Arc;

use failover::{CallSpec, Duration, NodeId, Replay, Target};

use crate::Protocol;
use crate::http::{Headers, Request, Response};

/// Whether a call is authenticated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Access {
    /// The nodes serve the request to everybody. It carries an identity only where they refuse it without.
    Public,
    /// The request never carries an identity.
    Anonymous,
    /// The request carries the token. It is sent only to nodes of the list.
    Authenticated,
}

/// How a write is protected against being applied twice.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Repeat {
    /// The write is idempotent: applying it twice has the same effect as applying it once.
    Harmless,
    /// The write is applied at most once with an idempotency key that the backend honours. Without one it is sent
    /// only once.
    NeedsKey,
    /// The write is sent only once, whatever the backend honours.
    Never,
}

/// A request with everything that decides where and how often it is sent.
#[derive(Clone)]
pub(crate) struct CallRequest {
    pub method: Rc<str>,
    /// Begins with `/` and is appended to the node's base URL.
    pub path: Rc<str>,
    pub headers: Headers,
    pub body: Option<Rc<[u8]>>,
    pub protocol: Protocol,
    /// Whether the request changes nothing.
    pub is_read: bool,
    pub access: Access,
    pub repeat: Repeat,
    pub idempotency_key: Option<Arc<str>>,
    pub target: Target,
    /// The nodes that are used only if no other one can serve the request.
    pub avoid: Vec<NodeId>,
    /// The deadline for all attempts together, which replaces that of the policy.
    pub timeout: Option<Duration>,
    pub max_body_bytes: usize,
    /// Returns whether a 2xx comes from the node, and is not, for example, the page of a proxy.
    pub validate: Option<fn(&Response) -> bool>,
    /// Whether servers may count every attempt against the user.
    pub is_rate_limited: bool,
    /// Whether the call normally takes seconds, or its node waits on purpose.
    pub is_slow: bool,
    /// Whether the call is so unimportant that it is not sent while no node responds.
    pub is_background: bool,
    /// Whether the call ends with the headers of a success, so that its caller reads the body.
    pub is_streamed: bool,
}

impl CallRequest {
    /// Returns whether the request may carry a token or a password, which holds for all but a public read.
    pub fn may_carry_credentials(&self) -> bool {
        !self.is_read || self.access != Access::Public
    }

    /// Creates a read if the method is safe, and otherwise a write for the leader.
    pub fn new(method: &str, path: &str, protocol: Protocol) -> Self {
        let is_read = matches!(method, "GET" | "HEAD" | "OPTIONS" | "QUERY");
        Self {
            method: method.into(),
            path: path.into(),
            headers: Vec::new(),
            body: None,
            protocol,
            is_read,
            access: Access::Authenticated,
            repeat: if is_read { Repeat::Harmless } else { Repeat::NeedsKey },
            idempotency_key: None,
            target: if is_read { Target::AnyNode } else { Target::Leader },
            avoid: Vec::new(),
            timeout: None,
            max_body_bytes: Request::MAX_BODY_BYTES,
            validate: None,
            is_rate_limited: false,
            is_slow: false,
            is_background: false,
            is_streamed: false,
        }
    }

    /// Returns whether, and on what condition, the request may be sent more than once.
    pub fn replay(&self) -> Replay {
        match (self.repeat, &self.idempotency_key) {
            (Repeat::Harmless, None) => Replay::Repeatable,
            (Repeat::Harmless | Repeat::NeedsKey, Some(_)) => Replay::Keyed,
            (Repeat::NeedsKey, None) | (Repeat::Never, _) => Replay::Once,
        }
    }

    /// Describes the call to the core. `has_headers` says whether its attempts carry any header, including the client's
    /// own.
    pub fn to_spec(&self, has_headers: bool) -> CallSpec {
        // A request that must not be sent twice must not be hedged either.
        let may_be_hedged = self.is_read && self.repeat != Repeat::Never;
        let needs_preflight = has_headers || !matches!(&*self.method, "GET" | "HEAD" | "POST");

        CallSpec {
            replay: self.replay(),
            target: self.target,
            read: may_be_hedged,
            sparing: self.is_rate_limited,
            slow: self.is_slow,
            background: self.is_background,
            with_headers: needs_preflight,
            avoid: self.avoid.first().copied(),
            deadline: None,
        }
    }
}
