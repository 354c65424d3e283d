//! The specification of a call, as declared by an endpoint before a node is chosen.

use std::rc::Rc;
use std::sync::Arc;

use crate::transport::{Body, Method};
use failover::{CallSpec, NodeId, Replay, Target};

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
    /// Applying the write twice has the same effect as applying it once.
    Harmless,
    /// The write is applied at most once with an idempotency key that the backend honours. Without one it is sent
    /// only once.
    NeedsKey,
    /// The write is sent only once, whatever the backend honours.
    Never,
}

/// The required body of a successful response. Anything else, such as the error page of a proxy, does not count as a
/// success, and another node is asked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Expected {
    /// Only JSON.
    Json,
    /// JSON, a text or an empty body, because the status is sufficient. An HTML page is rejected: it comes from a
    /// proxy, and does not show that the node has processed the request.
    NoPage,
    /// Any body, even a web page.
    Anything,
}

impl Expected {
    pub(crate) fn admits(self, body: &Body) -> bool {
        match (self, body) {
            // No other node would give a shorter answer.
            (_, Body::Json(_) | Body::LongList(_) | Body::TooLong) | (Self::Anything, Body::Other(_)) => true,
            (Self::NoPage, Body::Other(text)) => !text.trim_start().starts_with('<'),
            (Self::Json, Body::Other(_)) => false,
        }
    }
}

/// A call as specified by an endpoint.
#[derive(Clone, Debug)]
pub struct ApiRequest {
    /// The method.
    pub method: Method,
    /// Begins with `/` and is appended to the node's base URL.
    pub path: Rc<str>,
    /// The body, which is sent as `application/json`.
    pub body: Option<Rc<str>>,
    /// Whether the request carries the token.
    pub access: Access,
    /// Whether the request may be sent again.
    pub repeat: Repeat,
    /// Which nodes can serve the request.
    pub target: Target,
    /// Whether servers may count every attempt against the user.
    #[doc(hidden)]
    pub sparing: bool,
    /// Whether the call normally takes seconds.
    pub slow: bool,
    /// What the body of a success has to be.
    pub expected: Expected,
    /// Whether the result is only an addition to a page. The request is not sent while no node answers, so that it does
    /// not burden a cluster that is restarting.
    pub background: bool,
    /// The idempotency key of the user's action. The client creates one if it is required and missing.
    pub idempotency_key: Option<Arc<str>>,
    /// Additional headers.
    pub headers: Vec<(Rc<str>, Rc<str>)>,
    /// Prefer any other node to this one.
    pub avoid: Option<NodeId>,
}

impl ApiRequest {
    /// Creates a GET that every node can serve.
    pub fn read(path: impl Into<Rc<str>>, access: Access) -> Self {
        Self {
            method: Method::Get,
            path: path.into(),
            body: None,
            access,
            repeat: Repeat::Harmless,
            target: Target::AnyNode,
            sparing: false,
            slow: false,
            expected: Expected::Json,
            background: false,
            idempotency_key: None,
            headers: Vec::new(),
            avoid: None,
        }
    }

    /// Creates a write, which the leader serves.
    pub fn write(method: Method, path: impl Into<Rc<str>>, body: Option<String>, repeat: Repeat) -> Self {
        Self {
            method,
            body: body.map(Rc::from),
            repeat,
            target: Target::Leader,
            ..Self::read(path, Access::Authenticated)
        }
    }

    /// Makes the request [`Access::Public`]. A write is then sent without the caller's identity.
    pub fn public(self) -> Self {
        Self { access: Access::Public, ..self }
    }

    /// Marks a request of which servers may count every attempt against the user, such as a login.
    pub fn rate_limited(self) -> Self {
        Self { sparing: true, ..self }
    }

    /// Accepts an empty body or a text as the answer.
    pub fn any_text(self) -> Self {
        Self { expected: Expected::NoPage, ..self }
    }

    /// Overrides the endpoint's declaration: `Some(true)` sends an idempotency key and allows repeats, `Some(false)`
    /// does neither.
    pub fn idempotent(&mut self, choice: Option<bool>, new_key: impl FnOnce() -> Arc<str>) {
        match choice {
            None => {}
            Some(true) if self.method == Method::Get => {}
            Some(true) => {
                self.repeat = Repeat::NeedsKey;
                self.idempotency_key = Some(new_key());
            }
            Some(false) => self.repeat = Repeat::Never,
        }
    }

    pub(crate) fn spec(&self) -> CallSpec {
        let replay = match (self.repeat, &self.idempotency_key) {
            (Repeat::Harmless, None) => Replay::Repeatable,
            (Repeat::Harmless | Repeat::NeedsKey, Some(_)) => Replay::Keyed,
            (Repeat::NeedsKey, None) | (Repeat::Never, _) => Replay::Once,
        };
        CallSpec {
            replay,
            target: self.target,
            read: self.method == Method::Get,
            sparing: self.sparing,
            slow: self.slow,
            background: self.background,
            with_headers: self.access == Access::Authenticated || self.body.is_some() || !self.headers.is_empty(),
            avoid: self.avoid,
            deadline: None,
        }
    }
}
