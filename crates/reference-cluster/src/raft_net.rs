//! The Raft communication between the nodes: JSON over HTTP under `/raft/`, on the private port.

use std::sync::Arc;
use std::time::{Duration, Instant};

use axum::extract::State;
use axum::routing::{get, post};
use axum::{Json, Router};
use openraft::error::{
    InstallSnapshotError, NetworkError, PayloadTooLarge, RPCError, RaftError, RemoteError, Unreachable,
};
use openraft::network::{Backoff, RPCOption, RaftNetwork, RaftNetworkFactory};
use openraft::raft::{
    AppendEntriesRequest, AppendEntriesResponse, InstallSnapshotRequest, InstallSnapshotResponse, VoteRequest,
    VoteResponse,
};
use openraft::{BasicNode, Entry, LogId, Raft as OpenRaft, Vote};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::membership::{self, Member};
use crate::meters::{Meters, Timings};
use crate::patience;
use crate::peers::{PeerError, Peers};
use crate::store::{NodeId, TypeConfig};

/// How long a peer that cannot be reached is left alone. Short, because it may be restarting.
const UNREACHABLE_PAUSE: Duration = Duration::from_millis(200);

type Answer<T, E> = Result<T, RPCError<NodeId, BasicNode, RaftError<NodeId, E>>>;

/// An [`AppendEntriesRequest`] with one more field, which earlier builds neither send nor read. Its fields are repeated because
/// `serde(flatten)` cannot read the numeric keys of a membership.
#[derive(Serialize, Deserialize)]
struct Append {
    vote: Vote<NodeId>,
    prev_log_id: Option<LogId<NodeId>>,
    entries: Vec<Entry<TypeConfig>>,
    leader_commit: Option<LogId<NodeId>>,
    /// The follower's answers do not arrive in time, so it is of no use to the majority. It cannot know that by itself.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    is_unheard: bool,
}

/// Creates a connection for each peer.
pub struct Network {
    /// The peers know the present addresses of the nodes.
    pub peers: Arc<Peers>,
    pub meters: Arc<Meters>,
}

impl RaftNetworkFactory<TypeConfig> for Network {
    type Network = PeerLink;

    async fn new_client(&mut self, target: NodeId, entry: &BasicNode) -> PeerLink {
        PeerLink {
            peers: self.peers.clone(),
            meters: self.meters.clone(),
            target,
            query: membership::query_for(Member::disk_of(entry).as_deref()),
            failing: false,
            unanswered_entries: 0,
            unanswered_since: None,
            confirmed: None,
            has_gone_back: false,
        }
    }
}

/// The connection to one peer.
pub struct PeerLink {
    peers: Arc<Peers>,
    meters: Arc<Meters>,
    target: NodeId,
    /// Names the disk that Raft means, so that no other one answers in its place.
    query: String,
    /// Whether the last request got no answer.
    failing: bool,
    /// The number of entries in the last request to append, unless it was answered.
    unanswered_entries: usize,
    /// When the first of the requests to append was sent that have gone unanswered in a row.
    unanswered_since: Option<Instant>,
    /// The highest index that the peer has confirmed.
    confirmed: Option<u64>,
    /// It has last denied having an entry that it had confirmed.
    has_gone_back: bool,
}

#[derive(Debug, thiserror::Error)]
#[error(
    "node {0} has lost entries that it had confirmed, as with an old copy of its data: start it with an empty folder instead"
)]
struct GoneBack(NodeId);

impl PeerLink {
    /// Takes the answer to a request with the entries after the `previous` index, up to the `last`. Raft assumes that a log never
    /// goes back, and openraft would end the leader for it, so such a peer counts as unreachable.
    fn check_log(
        &mut self,
        answer: &AppendEntriesResponse<NodeId>,
        previous: Option<u64>,
        last: Option<u64>,
    ) -> Result<(), GoneBack> {
        if matches!(answer, AppendEntriesResponse::Success) {
            self.confirmed = self.confirmed.max(last.or(previous));
        }

        let was_known = self.has_gone_back;
        self.has_gone_back = answer.is_conflict() && previous <= self.confirmed;
        if !self.has_gone_back {
            return Ok(());
        }

        let error = GoneBack(self.target);
        if !was_known {
            tracing::error!("{error}");
        }
        Err(error)
    }

    #[expect(clippy::result_large_err, reason = "the errors are those of openraft")]
    async fn send<Req, Resp, E>(&mut self, path: &str, request: &Req, option: &RPCOption) -> Answer<Resp, E>
    where
        Req: Serialize,
        Resp: DeserializeOwned,
        E: std::error::Error + DeserializeOwned,
    {
        let path = format!("{path}?{}", self.query);
        let answered = self.peers.post(self.target, &path, request, option.hard_ttl()).await;
        let failed_before = std::mem::replace(&mut self.failing, answered.is_err());
        let result: Result<Resp, RaftError<NodeId, E>> = answered.map_err(|error| match error {
            // The peer may only have closed an idle connection. openraft repeats the request at once.
            PeerError::Lost(_) if !failed_before => RPCError::Network(NetworkError::new(&error)),
            // openraft pauses first. Otherwise it would repeat the request as fast as a proxy can close connections.
            _ => RPCError::Unreachable(Unreachable::new(&error)),
        })?;
        result.map_err(|error| RPCError::RemoteError(RemoteError::new(self.target, error)))
    }
}

impl RaftNetwork<TypeConfig> for PeerLink {
    async fn append_entries(
        &mut self,
        rpc: AppendEntriesRequest<TypeConfig>,
        option: RPCOption,
    ) -> Answer<AppendEntriesResponse<NodeId>, openraft::error::Infallible> {
        // openraft allows a request the time between two heartbeats, and repeats it unchanged. On a slow machine or line,
        // a node that is far behind would never catch up.
        let half = self.unanswered_entries / 2;
        if half > 0 && rpc.entries.len() > half {
            return Err(RPCError::PayloadTooLarge(PayloadTooLarge::new_entries_hint(half as u64)));
        }
        self.meters.append_request();
        self.unanswered_entries = rpc.entries.len();
        let heartbeat = option.hard_ttl();
        let is_unheard =
            self.unanswered_since.get_or_insert_with(Instant::now).elapsed() >= patience::for_quorum(heartbeat);

        let AppendEntriesRequest { vote, prev_log_id, entries, leader_commit } = rpc;
        let (previous, last) = (prev_log_id.map(|id| id.index), entries.last().map(|entry| entry.log_id.index));
        let request = Append { vote, prev_log_id, entries, leader_commit, is_unheard };
        let answer = self.send("/raft/append", &request, &option).await?;
        self.unanswered_since = None;
        self.unanswered_entries = 0;
        self.check_log(&answer, previous, last).map_err(|error| RPCError::Unreachable(Unreachable::new(&error)))?;
        Ok(answer)
    }

    async fn install_snapshot(
        &mut self,
        rpc: InstallSnapshotRequest<TypeConfig>,
        option: RPCOption,
    ) -> Answer<InstallSnapshotResponse<NodeId>, InstallSnapshotError> {
        self.send("/raft/snapshot", &rpc, &option).await
    }

    async fn vote(
        &mut self,
        rpc: VoteRequest<NodeId>,
        option: RPCOption,
    ) -> Answer<VoteResponse<NodeId>, openraft::error::Infallible> {
        self.meters.vote_request();
        self.send("/raft/vote", &rpc, &option).await
    }

    fn backoff(&self) -> Backoff {
        Backoff::new(std::iter::repeat(UNREACHABLE_PAUSE))
    }
}

#[derive(Clone)]
struct Receiver {
    raft: OpenRaft<TypeConfig>,
    meters: Arc<Meters>,
}

/// The routes called by other nodes.
pub fn routes(raft: OpenRaft<TypeConfig>, meters: Arc<Meters>) -> Router {
    Router::new()
        .route("/raft/append", post(append))
        .route("/raft/snapshot", post(snapshot))
        .route("/raft/vote", post(vote))
        .route("/raft/timings", get(timings))
        .with_state(Receiver { raft, meters })
}

type Reply<T, E = openraft::error::Infallible> = Json<Result<T, RaftError<NodeId, E>>>;

async fn append(State(receiver): State<Receiver>, Json(request): Json<Append>) -> Reply<AppendEntriesResponse<NodeId>> {
    receiver.meters.append_request();
    let Append { vote, prev_log_id, entries, leader_commit, is_unheard } = request;
    let answer = receiver.raft.append_entries(AppendEntriesRequest { vote, prev_log_id, entries, leader_commit }).await;
    if matches!(answer, Ok(AppendEntriesResponse::Success | AppendEntriesResponse::PartialSuccess(_))) {
        receiver.meters.set_unheard(is_unheard);
        receiver.meters.heard_leader();
    }
    Json(answer)
}

async fn snapshot(
    State(receiver): State<Receiver>,
    Json(rpc): Json<InstallSnapshotRequest<TypeConfig>>,
) -> Reply<InstallSnapshotResponse<NodeId>, InstallSnapshotError> {
    Json(receiver.raft.install_snapshot(rpc).await)
}

async fn vote(State(receiver): State<Receiver>, Json(rpc): Json<VoteRequest<NodeId>>) -> Reply<VoteResponse<NodeId>> {
    receiver.meters.vote_request();
    Json(receiver.raft.vote(rpc).await)
}

/// Returns this node's measurements to a node that reports on the whole cluster.
async fn timings(State(receiver): State<Receiver>) -> Json<Timings> {
    Json(receiver.meters.timings())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::peers::Addresses;
    use crate::peers::secret::Secret;

    #[test]
    fn this_build_and_earlier_ones_read_each_others_requests_to_append() {
        let earlier = AppendEntriesRequest::<TypeConfig> {
            vote: Vote::new(1, 0),
            prev_log_id: Some(LogId::default()),
            entries: vec![Entry::default()],
            leader_commit: Some(LogId::default()),
        };
        let sent = serde_json::json!(earlier);
        let present = Append::deserialize(&sent).unwrap();
        assert!(!present.is_unheard);

        let returned = serde_json::json!(Append { is_unheard: true, ..present });
        assert_eq!(serde_json::json!(AppendEntriesRequest::<TypeConfig>::deserialize(returned).unwrap()), sent);
    }

    /// Regression test: 300 entries were sent again and again to a node that took longer than a heartbeat for them.
    #[tokio::test]
    async fn after_a_batch_that_was_not_answered_in_time_the_next_has_half_its_entries() {
        let silent = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        let urls = || [(1, format!("http://{}", silent.local_addr().unwrap()))].into();
        let peers = Peers::new(0, Addresses { public: urls(), private: urls() }, Secret::new(&"s".repeat(64)).unwrap());
        let mut network = Network { peers: Arc::new(peers.unwrap()), meters: Arc::default() };
        let mut link = network.new_client(1, &BasicNode::default()).await;
        let mut hints = Vec::new();
        for entries in [4, 4, 2, 2, 1, 1] {
            let (vote, entries) = (Vote::new(1, 0), (0..entries).map(|_| Entry::default()).collect());
            let request = AppendEntriesRequest { vote, prev_log_id: None, entries, leader_commit: None };
            hints.push(match link.append_entries(request, RPCOption::new(Duration::from_millis(1))).await {
                Err(RPCError::PayloadTooLarge(refusal)) => Some(refusal.entries_hint()),
                _ => None,
            });
        }
        assert_eq!(hints, [None, Some(2), None, Some(1), None, None]);
    }
}
