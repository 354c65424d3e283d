//! What one node reports about itself and the other nodes, and the request to become the leader. These calls go to
//! one particular node only.

use failover_client::http::Response;
use failover_client::vcube::Body;
use failover_client::{RequestBuilder, vcube};
use monitor::{Peer, View};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

use super::metrics::RaftMetrics;
use crate::api_service::failover::{Duration, NodeSnapshot};
use crate::api_service::lenient::{or_default, or_none};
use crate::api_service::{ApiError, ApiService, answer, decode};
use crate::time::{IsoTime, Moment, zone};

pub(crate) const VIEW: &str = "/api/cluster/view";

/// Time limit for the request to become the leader. A node answers it once it leads, which takes the previous
/// leader's lease and an election.
const ELECT_TIMEOUT: Duration = Duration::from_secs(10);

/// Time limit for a request for a node's clock reading.
const CLOCK_TIMEOUT: Duration = Duration::from_secs(2);

/// One node's assessment of every other node (an extension of the contract).
// `monitor::View` reads the answers. `Deserialize` was released for other programs.
#[derive(Clone, Debug, Default, Deserialize, PartialEq)]
#[serde(rename_all = "camelCase", default)]
pub struct ClusterView {
    pub node_id: Option<String>,
    #[serde(deserialize_with = "or_none")]
    pub term: Option<u64>,
    #[serde(deserialize_with = "or_none")]
    pub leader_id: Option<String>,
    /// Whether this node is in contact with a majority.
    #[serde(deserialize_with = "or_none")]
    pub quorum: Option<bool>,
    pub peers: Vec<PeerView>,
    /// The nodes that this one tests itself.
    #[serde(deserialize_with = "or_default")]
    pub tests: Vec<String>,
    /// The time between two tests, in milliseconds.
    #[serde(deserialize_with = "or_none")]
    pub interval: Option<u64>,
    #[serde(deserialize_with = "or_default")]
    pub broadcast: Broadcast,
}

/// How the last message of a node was distributed to the others.
#[derive(Clone, Debug, Default, Deserialize, PartialEq)]
#[serde(default)]
pub struct Broadcast {
    /// The sender and the receiver of each transmission.
    pub tree: Vec<(String, String)>,
}

/// One node's assessment of another.
#[derive(Clone, Debug, Default, Deserialize, PartialEq)]
#[serde(rename_all = "camelCase", default)]
pub struct PeerView {
    pub node_id: Option<String>,
    /// The address for clients, as far as the reporting node knows it.
    pub url: Option<String>,
    /// `correct`, `suspect`, `faulty` or `unknown`.
    pub state: Option<String>,
    #[serde(deserialize_with = "or_none")]
    pub since: Option<Moment>,
    /// The node that tests this one on behalf of the reporting node.
    #[serde(deserialize_with = "or_none")]
    pub tested_by: Option<String>,
    /// The node that the information came from; `None` where the reporting node tested this one itself.
    #[serde(deserialize_with = "or_none")]
    pub heard_from: Option<String>,
    /// The age of the information in milliseconds, regardless of its source; `None` where nothing is known.
    #[serde(deserialize_with = "or_none")]
    pub age_ms: Option<u64>,
    /// The duration of the reporting node's own last test in milliseconds; `None` where it failed or another node
    /// made it.
    #[serde(deserialize_with = "or_none")]
    pub round_trip_ms: Option<f64>,
    /// How far this node's clock is ahead of the reporting node's, in milliseconds.
    #[serde(deserialize_with = "or_none")]
    pub clock_offset_ms: Option<f64>,
}

impl ClusterView {
    pub(crate) fn of(view: &View) -> Self {
        Self {
            node_id: view.id.clone(),
            term: view.term,
            leader_id: view.leader.clone(),
            quorum: view.quorum,
            peers: view.peers.iter().map(PeerView::of).collect(),
            tests: view.tests.clone(),
            interval: view.interval_ms,
            broadcast: Broadcast { tree: view.broadcast.clone() },
        }
    }
}

impl PeerView {
    fn of(peer: &Peer) -> Self {
        Self {
            node_id: peer.id.clone(),
            url: peer.address.clone(),
            state: peer.state.clone(),
            since: decode::from_value(&peer.since).ok(),
            tested_by: peer.tested_by.clone(),
            heard_from: peer.heard_from.clone(),
            age_ms: peer.age_ms,
            round_trip_ms: peer.round_trip_ms,
            clock_offset_ms: peer.clock_offset_ms,
        }
    }
}

/// The answer of a node that has become the leader.
#[derive(Clone, Copy, Debug, Default, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "camelCase", default)]
pub struct Elected {
    /// The term in which the node leads.
    #[serde(deserialize_with = "or_none")]
    pub term: Option<u64>,
    /// How long writes were delayed, as measured by the cluster, in milliseconds.
    #[serde(deserialize_with = "or_none")]
    pub stalled_ms: Option<u64>,
}

/// A reading of a node's clock.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct ClockReading {
    /// The time from the request to the response.
    pub took: Duration,
    /// How far the node's clock is ahead of this device's, in milliseconds; `None` if the node does not report the
    /// time.
    pub ahead_ms: Option<f64>,
    /// What the response says about the node's role in Raft.
    pub raft: Option<RaftPart>,
}

/// A node's role and term in Raft, according to its metrics. Older backends report them only there.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RaftPart {
    pub term: u64,
    pub leads: bool,
}

impl RaftPart {
    fn of(metrics: &RaftMetrics) -> Option<Self> {
        let leads = metrics.node_state.as_ref()?.eq_ignore_ascii_case("leader");
        Some(Self { term: metrics.current_term?, leads })
    }
}

/// A node's Raft status. The older backend reports it here and not in its health response.
#[derive(Clone, Debug, Default, Deserialize, PartialEq)]
#[serde(rename_all = "camelCase", default)]
pub struct RaftStatus {
    pub node_id: Option<String>,
    pub state: Option<String>,
    pub current_term: Option<u64>,
    pub current_leader: Option<String>,
    pub commit_index: Option<u64>,
    pub last_applied: Option<u64>,
}

/// The result of a request to one particular node.
#[derive(Clone, Debug, PartialEq)]
pub enum NodeAnswer<T> {
    Yes(T),
    /// The node's backend does not have this route.
    Unsupported,
    /// The node did not answer.
    Silent,
}

impl<T> NodeAnswer<T> {
    pub(crate) fn map<U>(self, change: impl FnOnce(T) -> U) -> NodeAnswer<U> {
        match self {
            Self::Yes(answer) => NodeAnswer::Yes(change(answer)),
            Self::Unsupported => NodeAnswer::Unsupported,
            Self::Silent => NodeAnswer::Silent,
        }
    }

    fn and_then<U>(self, read: impl FnOnce(T) -> Result<NodeAnswer<U>, ApiError>) -> Result<NodeAnswer<U>, ApiError> {
        match self {
            Self::Yes(answer) => read(answer),
            Self::Unsupported => Ok(NodeAnswer::Unsupported),
            Self::Silent => Ok(NodeAnswer::Silent),
        }
    }
}

impl ApiService {
    /// Returns how the node at `index` assesses the others, and how long that took if the browser has timed it. Even a
    /// failed node is asked, and a failure does not affect its state.
    ///
    /// The error is [`ApiError::Cancelled`] when the list has no such node, and another one when the answer is not JSON.
    pub(crate) async fn cluster_report(self, index: usize) -> (Result<NodeAnswer<View>, ApiError>, Option<Duration>) {
        let response = match get_from_node(self, index, VIEW).await {
            Ok(response) => response,
            Err(error) => return (Err(error), None),
        };

        let took = response.as_ref().and_then(Response::timed_by_browser);
        let view = body_keeping_session(response).and_then(|answer| answer.and_then(parse_view));
        (view, took)
    }

    /// Returns the Raft status of the node at `index`.
    ///
    /// # Errors
    /// Returns [`ApiError::Cancelled`] when the list has no such node, and an error when the answer violates the
    /// contract.
    pub async fn raft_status(self, index: usize) -> Result<NodeAnswer<RaftStatus>, ApiError> {
        ask_node(self, index, "/api/raft/status").await
    }

    /// Asks the node at `index` to become the leader (an extension of the contract, for the role ADMIN). The node
    /// answers once it leads.
    ///
    /// # Errors
    /// Returns [`ApiError::Refused`] with status 409 and the code `already_leader`, `no_majority`, `behind` or `busy`
    /// when nothing was changed; [`ApiError::Cancelled`] when the list has no such node; and the errors of any other
    /// rejection.
    pub async fn elect(self, index: usize) -> Result<NodeAnswer<Elected>, ApiError> {
        let path = "/api/cluster/elect";
        let request = self.client().post(path).timeout(ELECT_TIMEOUT);

        let response = send_to_node(self, index, request).await?;
        decode_answer(body_of(response)?, path)
    }

    /// Reads the clock of the node at `index`. As in NTP, half of the round-trip time is subtracted. `signed` also
    /// sends the token, for which a browser first sends a CORS preflight to another origin. It caches the result for
    /// each address, and `question` makes the address unique. Also returns whether the zone of the node's time was guessed.
    ///
    /// # Errors
    /// Returns the errors of [`ApiService::raft_status`], and [`ApiError::Unreachable`] when a proxy answers in place of
    /// the node. Unlike silence, that cannot be caused by a missing permission.
    pub(crate) async fn node_clock_and_zone(
        self,
        index: usize,
        question: usize,
        signed: bool,
    ) -> Result<(NodeAnswer<ClockReading>, bool), ApiError> {
        if node_at(self, index)?.foreign {
            return Ok((NodeAnswer::Silent, false));
        }

        let path = format!("/api/metrics/raft/current?question={question}");
        let mut request = self.client().get(&path).timeout(CLOCK_TIMEOUT);
        if !signed {
            request = request.public();
        }

        let sent_at = self.now();
        let response = send_to_node(self, index, request).await?;
        let took = self.now().since(sent_at);
        if response.as_ref().is_some_and(vcube::stands_in_for_node) {
            return Err(ApiError::Unreachable { tried: 1 });
        }

        let body = response.as_ref().map(vcube::body);
        let timestamp = body.as_ref().and_then(|body| body.json()?.get("timestamp"));
        let is_guessed = timestamp.is_some_and(is_zone_guessed);

        let metrics: NodeAnswer<RaftMetrics> = decode_answer(body_of(response)?, &path)?;
        let halfway_ms = self.wall_clock_ms(sent_at) + took.as_secs_f64() * 500.0;
        let reading = metrics.map(|metrics| {
            let ahead_ms = metrics.timestamp.map(|at| at.0 - halfway_ms);
            ClockReading { took, ahead_ms, raft: RaftPart::of(&metrics) }
        });
        Ok((reading, is_guessed))
    }

    /// Returns the `cause` that a gateway names in place of the node at `index`; `None` if it names none.
    pub(crate) async fn gateway_cause(self, index: usize) -> Result<Option<String>, ApiError> {
        let response = send_to_node(self, index, self.client().get("/api/health").public()).await?;
        let Some(response) = response else { return Ok(None) };

        let body = vcube::body(&response);
        let cause = body.json().and_then(|json| json["cause"].as_str());
        Ok(cause.map(str::to_owned))
    }
}

/// Returns whether neither a time nor the site names a zone, so that it is read in the zone of the browser.
fn is_zone_guessed(time: &Value) -> bool {
    let has_no_zone = time.is_array() || time.as_str().and_then(IsoTime::parse).is_some_and(|time| time.has_no_zone());
    has_no_zone && zone::site().is_none()
}

fn node_at(api: ApiService, index: usize) -> Result<NodeSnapshot, ApiError> {
    api.client().snapshot().nodes.into_iter().nth(index).ok_or(ApiError::Cancelled)
}

/// Sends `request` to the node at `index` only. Returns its response, whatever the status; `None` if there is none.
async fn send_to_node(api: ApiService, index: usize, request: RequestBuilder) -> Result<Option<Response>, ApiError> {
    // This fails if the list has no such node.
    node_at(api, index)?;

    match request.node(index).send().await {
        Ok(response) => Ok(Some(response)),
        Err(error) => Ok(error.response().cloned()),
    }
}

pub(crate) async fn ask_node<T: DeserializeOwned>(
    api: ApiService,
    index: usize,
    path: &str,
) -> Result<NodeAnswer<T>, ApiError> {
    let response = get_from_node(api, index, path).await?;
    let body = body_keeping_session(response)?;
    decode_answer(body, path)
}

/// Returns the response of the node itself; `None` also if a proxy has answered in its place.
async fn get_from_node(api: ApiService, index: usize, path: &str) -> Result<Option<Response>, ApiError> {
    let mut response = send_to_node(api, index, api.client().get(path).public()).await?;
    // Many frameworks require credentials for everything.
    if response.as_ref().is_some_and(|response| matches!(response.status(), 401 | 403)) {
        let with_token = send_to_node(api, index, api.client().get(path)).await?;
        response = with_token.or(response);
    }

    Ok(response.filter(|response| !vcube::stands_in_for_node(response)))
}

/// Returns the result of [`body_of`], but with a 401 as an ordinary refusal. The 401 of a single node, which may be
/// behind or of another cluster, does not end the session.
fn body_keeping_session(response: Option<Response>) -> Result<NodeAnswer<Body>, ApiError> {
    match body_of(response) {
        Err(ApiError::Unauthorized { message }) => Err(ApiError::Refused { status: 401, code: None, message }),
        result => result,
    }
}

fn parse_view(body: Body) -> Result<NodeAnswer<View>, ApiError> {
    match View::parse(answer::json(&body, VIEW)?) {
        Some(view) => Ok(NodeAnswer::Yes(view)),
        None => Ok(NodeAnswer::Unsupported),
    }
}

/// Returns the body of a node's response; a `response` of `None` means that there was none.
fn body_of(response: Option<Response>) -> Result<NodeAnswer<Body>, ApiError> {
    let Some(response) = response else { return Ok(NodeAnswer::Silent) };
    if matches!(response.status(), 404 | 405) {
        return Ok(NodeAnswer::Unsupported);
    }

    match vcube::refusal(&response) {
        Some(refusal) => Err(refusal),
        None => Ok(NodeAnswer::Yes(vcube::body(&response))),
    }
}

fn decode_answer<T: DeserializeOwned>(answer: NodeAnswer<Body>, path: &str) -> Result<NodeAnswer<T>, ApiError> {
    answer.and_then(|body| {
        let value = answer::json(&body, path)?;
        decode::from_value(value).map(NodeAnswer::Yes).map_err(|error| ApiError::unreadable(path, &error))
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api_service::scripted::{Stage, always, json};

    #[test]
    fn a_view_is_read_with_ids_of_both_kinds_and_with_anything_missing() {
        let text = r#"{"nodeId":0,"term":3,"leaderId":"1","peers":[
            {"nodeId":1,"url":"http://b","state":"correct","since":"1970-01-01T00:00:01Z","testedBy":0,"roundTripMs":1.5},
            {"nodeId":"2","state":"faulty"}],"more":true}"#;
        let view: ClusterView = decode::from_text(text).unwrap_or_default();
        assert_eq!((view.node_id.as_deref(), view.leader_id.as_deref(), view.peers.len()), (Some("0"), Some("1"), 2));
        assert_eq!(view.peers[0].since, Some(Moment(1_000.0)));
        assert_eq!((view.quorum, view.tests.len(), view.interval), (None, 0, None), "these fields are optional");
        assert_eq!(view.broadcast.tree, []);
        let sent: ClusterView =
            decode::from_text(r#"{"broadcast":{"way":"tree","tree":[[0,1],["0","2"]]}}"#).unwrap_or_default();
        assert_eq!(sent.broadcast.tree, [("0".into(), "1".into()), ("0".into(), "2".into())]);
        assert_eq!(
            view.peers[1],
            PeerView { node_id: Some("2".into()), state: Some("faulty".into()), ..PeerView::default() }
        );
    }

    #[test]
    fn a_zone_is_guessed_when_neither_the_time_nor_the_site_names_one() {
        let times =
            serde_json::json!(["2026-05-04T08:20:00", [2026, 5, 4, 8, 20], "2026-05-04T08:20:00Z", 1_777_882_800]);
        let guessed = || [0, 1, 2, 3].map(|place| is_zone_guessed(&times[place]));
        assert_eq!(guessed(), [true, true, false, false]);
        zone::set_site(Some("UTC".into()));
        assert_eq!(guessed(), [false; 4]);
        zone::set_site(None);
    }

    #[test]
    fn the_view_of_the_monitor_keeps_every_field() {
        let body = serde_json::json!({ "nodeId": "0", "term": 3, "leaderId": "1", "quorum": true, "tests": ["2"],
            "interval": 1_000, "broadcast": { "tree": [["0", "1"]] },
            "peers": [{ "nodeId": "2", "url": "http://c", "state": "correct", "since": "2026-05-04T08:20:00Z",
                "testedBy": "3", "heardFrom": "4", "ageMs": 5, "roundTripMs": 6.5, "clockOffsetMs": -7.5 }] });

        assert_eq!(Ok(ClusterView::of(&View::parse(&body).unwrap())), decode::from_value(&body));
    }

    #[test]
    fn a_gateway_says_why_it_cannot_reach_the_node_that_is_asked_for() {
        let unreachable = json(502, r#"{"error":"node_unreachable","cause":"refused"}"#);
        let mut stage = Stage::of([always(json(200, "{}")), always(unreachable)]);

        let causes = [0, 1].map(|node| stage.run(stage.api.gateway_cause(node)));
        assert_eq!(causes, [Ok(None), Ok(Some("refused".to_owned()))]);
    }
}
