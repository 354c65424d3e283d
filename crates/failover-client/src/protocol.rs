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
    pub(crate) health: Rc<JudgeHealth>,
    /// Nobody has said that the nodes have this path, so their 404 may come without the headers of CORS.
    pub(crate) is_path_guessed: bool,
    pub(crate) classify: Rc<dyn Fn(&Response) -> Answer>,
    pub(crate) conventions: &'static dyn Conventions,
}

/// Evaluates the response to a health check, given whether its node has sent a report before.
type JudgeHealth = dyn Fn(&Response, bool) -> (Answer, Option<HealthReport>);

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
    /// The status decides: 2xx, 304 and 4xx are final, except for 425 and 429. After anything else, another node is asked if
    /// the request may be repeated, and a write may have been applied.
    ByStatus,
    /// The response is the result of the call, whatever its status.
    Final,
    /// The node has failed to serve the request, as with a 500: a write may have been applied.
    Failed,
    /// The node has applied nothing, and is left alone for a while. Even a write goes to another one.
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

/// What a cluster expects of its clients beyond HTTP. By default nothing.
pub(crate) trait Conventions {
    /// Makes a call, and any others that are needed to interpret its response.
    ///
    /// Each goes to `Driver::send`, which applies the timeout and chooses the nodes. VCube-Raft's version is `vcube::session::send`.
    fn send<'a>(
        &self,
        client: &'a Client,
        request: CallRequest,
        caller: &'a Caller,
    ) -> LocalBoxFuture<'a, Result<Response, Error>> {
        Box::pin(client.0.driver.send(request, caller.clone()))
    }

    /// Completes an attempt of a read. `min_index` is the log index that its node has to have applied.
    fn prepare_read(&self, _request: &mut Request, _call: &CallRequest, _min_index: Option<u64>) {}

    /// Returns whether the response says that its node is in maintenance.
    fn marks_maintenance(&self, _response: &Response) -> bool {
        false
    }

    /// Returns the ids of the nodes that the response to a health check lists as being in maintenance.
    fn lists_maintenance(&self, _response: &Response) -> Option<Vec<Arc<str>>> {
        None
    }

    /// Returns whether a read may join an equal one that is on its way, whose result may be a moment older than itself.
    fn shares_reads(&self) -> bool {
        false
    }
}

struct OnlyHttp;

impl Conventions for OnlyHttp {}

impl Protocol {
    /// Returns the protocol that knows only HTTP, with health checks at `/health`.
    pub fn http() -> Self {
        Self {
            health_path: "/health".into(),
            is_path_guessed: true,
            health: Rc::new(|response, has_reported| Health::ByStatus.evaluate(response, has_reported)),
            classify: Rc::new(|response| Classification::ByStatus.evaluate(response)),
            conventions: &OnlyHttp,
        }
    }

    /// Checks the nodes with a GET of `path`, whose response `judge` interprets. A node without a response is unwell.
    pub fn health_check(self, path: &str, judge: impl Fn(&Response) -> Health + 'static) -> Self {
        let health = move |response: &Response, has_reported| judge(response).evaluate(response, has_reported);
        Self { health_path: address::rooted(path).into(), health: Rc::new(health), is_path_guessed: false, ..self }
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
        // A node that has never reported anything needs no report to take that back.
        let nothing_special = has_reported.then(HealthReport::default);
        let (status, report) = match self {
            Self::ByStatus => (response.status, nothing_special.filter(|_| response.is_success())),
            Self::Well => (200, nothing_special),
            Self::Leader { term } => {
                (200, Some(HealthReport { role: Some(Role::Leader), term: Some(term), ..HealthReport::default() }))
            }
            Self::ReadsOnly => (200, Some(HealthReport { quorum: Some(false), ..HealthReport::default() })),
            Self::Unwell => (if response.status >= 500 { response.status } else { 503 }, None),
        };
        (Answer { status, ..by_status(response) }, report)
    }
}

impl Classification {
    /// Returns the answer that has this meaning for the core, whose table of outcomes goes by statuses.
    fn evaluate(self, response: &Response) -> Answer {
        let answer = by_status(response);
        let of_node = |status| Answer { status, author: Author::Node, ..answer.clone() };
        match self {
            Self::ByStatus | Self::Final if response.status == 304 => of_node(200),
            Self::ByStatus => answer,
            Self::Final => of_node(if response.is_success() { 200 } else { 400 }),
            Self::Failed => Answer { status: 500, retry_after: None, ..answer },
            Self::Unavailable { retry_after } => {
                Answer { retry_after: retry_after.or(answer.retry_after), ..of_node(503) }
            }
            Self::NotLeader { leader } => {
                let leader_url = leader.and_then(|url| address::node_url(&url).ok()).map(|url| Arc::from(url.as_str()));
                Answer { not_leader: true, leader_url, ..of_node(503) }
            }
        }
    }
}
