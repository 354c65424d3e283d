//! The earlier description of a call, as a struct with public fields.

use std::rc::Rc;
use std::sync::Arc;

use failover::{NodeId, Target};

use super::transport::Method;
use crate::call::CallRequest;
use crate::http::find_header;
use crate::{Protocol, vcube};

pub use crate::call::{Access, Repeat};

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
    /// Whether the request is rate-limited: servers may count every attempt against the user.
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
}

impl From<ApiRequest> for CallRequest {
    /// Such a request has always been read by the rules of VCube-Raft, whatever the client was built with.
    fn from(legacy: ApiRequest) -> Self {
        let mut headers = legacy.headers;
        if legacy.body.is_some() && find_header(&headers, "Content-Type").is_none() {
            headers.push(("Content-Type".into(), "application/json".into()));
        }

        Self {
            headers,
            body: legacy.body.map(|body| body.as_bytes().into()),
            is_read: legacy.method == Method::Get,
            access: legacy.access,
            repeat: legacy.repeat,
            target: legacy.target,
            is_rate_limited: legacy.sparing,
            is_slow: legacy.slow,
            is_background: legacy.background,
            idempotency_key: legacy.idempotency_key,
            avoid: legacy.avoid.into_iter().collect(),
            validate: match legacy.expected {
                Expected::Json => Some(vcube::is_json),
                Expected::NoPage => Some(vcube::is_no_page),
                Expected::Anything => None,
            },
            ..Self::new(legacy.method.as_str(), &legacy.path, Protocol::vcube_raft())
        }
    }
}
