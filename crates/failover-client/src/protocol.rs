//! What the responses and health checks of a cluster mean. The layers below know only HTTP.

use std::fmt;
use std::rc::Rc;
use std::sync::Arc;

use failover::{Answer, Author, Duration, HealthReport, Role};
use futures_util::future::LocalBoxFuture;

use crate::call::CallRequest;
use crate::driver::Caller;
use crate::http::{Request, Response};
use crate::{Client, Error, address};

/// What the responses and health checks of a cluster mean, for [`Builder::protocol`](crate::Builder::protocol).
#[derive(Clone)]
#[must_use]
pub struct Protocol {
    pub(crate) health_path: Rc<str>,
    pub(crate) classify_health: Rc<ClassifyHealth>,
    /// Whether nobody has said that the nodes have `health_path`, so that they may respond with a 404 without CORS headers.
    pub(crate) is_health_path_guessed: bool,
    pub(crate) classify: Rc<dyn Fn(&Response) -> Answer>,
    pub(crate) hooks: &'static dyn ProtocolHooks,
}

/// Evaluates the response to a health check, given whether its node has sent a report before.
type ClassifyHealth = dyn Fn(&Response, bool) -> (Answer, Option<HealthReport>);

/// What a health check says about its node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Health {
    /// The status decides: any 2xx or 4xx shows that the node is well.
    ByStatus,
    /// The node serves.
    Well,
    /// The node serves and is the leader, so writes go there first.
    Leader {
        /// Of two nodes that say so, the one with the higher term is believed.
        term: u64,
    },
    /// The node has no quorum. It is used when no better one is left, and its responses are [stale](Response::is_stale).
    ReadsOnly,
    /// The node does not serve.
    Unwell,
}

/// What a response means for its call.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Classification {
    /// The status decides: 2xx, 304 and 4xx are final, except for 425 and 429. After anything else, another node is
    /// asked if the request may be repeated, and a write may have been applied.
    ByStatus,
    /// The response is the result of the call, whatever its status.
    Final,
    /// The node has failed to serve the request, as with a 500: a write may have been applied.
    Failed,
    /// The node has applied nothing, and is avoided for a while. Even a write goes to another one.
    Unavailable {
        /// For how long; `None` takes `Retry-After`, or else about two seconds.
        retry_after: Option<Duration>,
    },
    /// The node has applied nothing, because it is not the leader. The call looks for the leader, or waits for an election.
    NotLeader {
        /// The leader's base URL, if the node names it. It is followed only if it is in the list.
        leader: Option<String>,
    },
}

/// The points at which a protocol adds to plain HTTP. The defaults add nothing.
pub(crate) trait ProtocolHooks {
    /// Makes a call, and any others that are needed to interpret its response.
    ///
    /// Each of them goes to `Driver::send`, which fails over between the nodes. VCube-Raft's version is
    /// `vcube::session::send`.
    fn send<'a>(
        &self,
        client: &'a Client,
        request: CallRequest,
        caller: &'a Caller,
    ) -> LocalBoxFuture<'a, Result<Response, Error>> {
        Box::pin(client.0.driver.send(request, caller.clone()))
    }

    /// Adds to the HTTP request for an attempt of a read. `min_index` is the log index that its node has to have applied.
    fn prepare_read(&self, _request: &mut Request, _call: &CallRequest, _min_index: Option<u64>) {}

    /// Returns whether the response says that its node is in maintenance.
    fn is_in_maintenance(&self, _response: &Response) -> bool {
        false
    }

    /// Returns the ids of the nodes that the response to a health check lists as being in maintenance.
    fn maintenance_ids(&self, _response: &Response) -> Option<Vec<Arc<str>>> {
        None
    }

    /// Returns whether a read may join an identical one in flight, whose result may be a moment older than its own
    /// would be.
    fn coalesces_reads(&self) -> bool {
        false
    }
}

struct PlainHttp;

impl ProtocolHooks for PlainHttp {}

impl Protocol {
    /// Returns the protocol that knows only HTTP, with health checks at `/health`.
    pub fn http() -> Self {
        Self {
            health_path: "/health".into(),
            is_health_path_guessed: true,
            classify_health: Rc::new(|response, has_reported| Health::ByStatus.evaluate(response, has_reported)),
            classify: Rc::new(|response| Classification::ByStatus.evaluate(response)),
            hooks: &PlainHttp,
        }
    }

    /// Checks the nodes with a GET of `path`, whose response `classify` interprets. A node without a response is unwell.
    pub fn health_check(self, path: &str, classify: impl Fn(&Response) -> Health + 'static) -> Self {
        let classify_health =
            move |response: &Response, has_reported| classify(response).evaluate(response, has_reported);
        Self {
            health_path: address::with_leading_slash(path).into(),
            classify_health: Rc::new(classify_health),
            is_health_path_guessed: false,
            ..self
        }
    }

    /// Lets `classify` decide what each response to a call means.
    pub fn classify(self, classify: impl Fn(&Response) -> Classification + 'static) -> Self {
        Self { classify: Rc::new(move |response| classify(response).evaluate(response)), ..self }
    }
}

impl fmt::Debug for Protocol {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Protocol").field("health_path", &self.health_path).finish_non_exhaustive()
    }
}

/// Returns what the core learns from a response without its body.
pub(crate) fn by_status(response: &Response) -> Answer {
    Answer { status: response.status, retry_after: response.retry_after, took: response.took, ..Answer::default() }
}

impl Health {
    fn evaluate(self, response: &Response, has_reported: bool) -> (Answer, Option<HealthReport>) {
        // An empty report clears what the node has reported before. A node that has never reported anything needs none.
        let empty_report = if has_reported { Some(HealthReport::default()) } else { None };

        let (status, report) = match self {
            Self::ByStatus if response.is_success() => (response.status, empty_report),
            Self::ByStatus => (response.status, None),
            Self::Well => (200, empty_report),
            Self::Leader { term } => {
                (200, Some(HealthReport { role: Some(Role::Leader), term: Some(term), ..HealthReport::default() }))
            }
            Self::ReadsOnly => (200, Some(HealthReport { quorum: Some(false), ..HealthReport::default() })),
            Self::Unwell if response.status >= 500 => (response.status, None),
            Self::Unwell => (503, None),
        };

        (Answer { status, ..by_status(response) }, report)
    }
}

impl Classification {
    /// Expresses this classification as the status that has the same meaning for the core, whose rules go by statuses.
    fn evaluate(self, response: &Response) -> Answer {
        let answer = by_status(response);
        let from_node = Answer { author: Author::Node, ..answer.clone() };

        match self {
            Self::ByStatus | Self::Final if response.status == 304 => Answer { status: 200, ..from_node },
            Self::ByStatus => answer,
            Self::Final if response.is_success() => Answer { status: 200, ..from_node },
            Self::Final => Answer { status: 400, ..from_node },
            Self::Failed => Answer { status: 500, retry_after: None, ..answer },
            Self::Unavailable { retry_after } => {
                Answer { status: 503, retry_after: retry_after.or(answer.retry_after), ..from_node }
            }
            Self::NotLeader { leader } => {
                let leader_url = leader.as_deref().and_then(address::normalized);
                Answer { status: 503, not_leader: true, leader_url, ..from_node }
            }
        }
    }
}
