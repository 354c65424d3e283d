//! Lets a node return with an empty disk or at another address.
//!
//! A node whose data are gone has forgotten its votes and entries, and must not take part as its former self. So Raft's
//! membership names the disk of each node ([`member`]), and a node answers only the requests of Raft that are meant for its
//! own disk. A node without data first finds out whether the cluster is new ([`founding`]). If it is not, the node asks
//! ([`joining`]) the leader to replace its former disk ([`admission`]), and serves nobody until it is a voter.
//!
//! The set of node ids is that of `--peers`. A member that is left out of it later remains one.

mod admission;
mod founding;
pub(crate) mod joining;
mod member;

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use axum::extract::{Request, State};
use axum::http::StatusCode;
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post};
use axum::{Json, Router};
use openraft::{BasicNode, StoredMembership};
use serde::{Deserialize, Serialize};
use tokio::sync::{Mutex, watch};

use crate::api::error::ApiError;
use crate::api::{App, Node};
use crate::store::identity::DiskIdentity;
use crate::store::{Disk, NodeId, StoreError};
pub(crate) use founding::{DiskReport, Founders};
pub(crate) use member::Member;

/// The path at which a node answers with its [`DiskReport`].
pub(crate) const DISK_PATH: &str = "/raft/disk";
const FOUNDERS_PATH: &str = "/raft/founders";
const JOIN_PATH: &str = "/raft/join";

/// A node that does not answer within this time counts as not running.
const ASK_LIMIT: Duration = Duration::from_secs(1);

/// The members of the cluster as of one log entry.
pub(crate) type Listing = StoredMembership<NodeId, BasicNode>;

/// What a node waits for before it is a member. The text completes "This node waits for".
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub(crate) enum Waiting {
    #[error("the other nodes to say whether they have data")]
    Survey,
    #[error("an answer from {}, to learn whether the cluster is new", named(.0))]
    Answers(Vec<NodeId>),
    #[error("the leader to add it to the cluster")]
    Admission,
    #[error("a leader, which needs a majority of nodes that still have their data")]
    Leader,
    #[error("the former node {0} to be stopped")]
    Predecessor(NodeId),
    #[error("node {0} to be upgraded")]
    Upgrade(NodeId),
    #[error("the log, which the leader sends to the node at {0}")]
    Log(String),
    #[error("a restart with {} in --peers, which the cluster has too", named(.0))]
    Peers(Vec<NodeId>),
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum Phase {
    /// The disk is empty, and it is not known whether the cluster is new.
    Undecided(Waiting),
    /// The cluster exists, and this node is not yet one of its voters.
    Joining(Waiting),
    Member,
}

impl Phase {
    fn waiting(&self) -> Option<&Waiting> {
        match self {
            Self::Undecided(waiting) | Self::Joining(waiting) => Some(waiting),
            Self::Member => None,
        }
    }
}

/// This node's standing in the cluster.
pub(crate) struct Membership {
    /// Where the identity is kept; `None` for a node that a program has assembled itself.
    disk: Option<Disk>,
    identity: watch::Sender<DiskIdentity>,
    /// This node's addresses. The disk follows from `identity`.
    addresses: Member,
    phase: watch::Sender<Phase>,
    /// Held while this node changes the members as the leader.
    changing: Mutex<()>,
}

/// A founder that keeps no record of its disk.
impl Default for Membership {
    fn default() -> Self {
        Self::new(None, DiskIdentity { id: String::new(), founders: Some(BTreeSet::new()) }, Member::default())
    }
}

impl Membership {
    pub(crate) fn new(disk: Option<Disk>, identity: DiskIdentity, addresses: Member) -> Self {
        let phase = if identity.founders.is_some() { Phase::Member } else { Phase::Undecided(Waiting::Survey) };
        let identity = watch::Sender::new(identity);
        Self { disk, identity, addresses, phase: watch::Sender::new(phase), changing: Mutex::default() }
    }

    /// Returns what this node waits for; `None` once it is a member.
    pub(crate) fn waiting(&self) -> Option<Waiting> {
        self.phase.borrow().waiting().cloned()
    }

    pub(crate) fn is_member(&self) -> bool {
        *self.phase.borrow() == Phase::Member
    }

    /// Resolves when this node is a founder, or has become a voter.
    pub(crate) async fn joined(&self) {
        // This fails only without a sender, which `self` owns.
        let _ = self.phase.subscribe().wait_for(|phase| *phase == Phase::Member).await;
    }

    fn is_joining(&self) -> bool {
        matches!(*self.phase.borrow(), Phase::Joining(_))
    }

    fn identity(&self) -> DiskIdentity {
        self.identity.borrow().clone()
    }

    fn listed_as(&self) -> Option<String> {
        self.identity.borrow().listed_as()
    }

    fn member(&self) -> Member {
        Member { disk: self.listed_as(), ..self.addresses.clone() }
    }

    /// Enters a phase of waiting and logs its reason, unless this node has become a member meanwhile.
    fn wait_for(&self, next: Phase) {
        self.phase.send_if_modified(|phase| {
            if *phase == Phase::Member || *phase == next {
                return false;
            }

            if let Some(waiting) = next.waiting() {
                tracing::info!("this node is not a member yet, and waits for {waiting}");
            }
            *phase = next;
            true
        });
    }
}

impl Node {
    /// Returns whether this node may start elections. While it catches up, old entries list its former self as a voter.
    pub(crate) fn may_campaign(&self) -> bool {
        self.peers.membership.listed_as().is_none() || self.is_own_disk_in(&self.latest_members())
    }

    /// Makes this node a member if it has applied its promotion.
    pub(crate) fn recognize_promotion(&self) {
        let members = self.state.members();
        let votes = members.membership().get_joint_config().iter().all(|voters| voters.contains(&self.id));
        if votes && self.is_own_disk_in(&members) && !self.peers.membership.is_member() {
            tracing::info!("this node is a voter");
            self.peers.membership.phase.send_replace(Phase::Member);
        }
    }

    /// Returns the members according to the end of this node's log.
    fn latest_members(&self) -> Arc<Listing> {
        self.raft.server_metrics().borrow().membership_config.clone()
    }

    fn is_own_disk_in(&self, members: &Listing) -> bool {
        let entry = members.membership().get_node(&self.id);
        entry.is_some_and(|entry| Member::disk_of(entry) == self.peers.membership.listed_as())
    }

    /// Returns whether this node is no founder and has received nothing from a leader.
    async fn has_empty_disk(&self) -> bool {
        matches!(self.raft.is_initialized().await, Ok(false)) && self.peers.membership.listed_as().is_some()
    }

    async fn become_founder(&self, founders: BTreeSet<String>) -> Result<(), StoreError> {
        if !self.has_empty_disk().await {
            return Ok(());
        }

        let identity = DiskIdentity { founders: Some(founders), ..self.peers.membership.identity() };
        if let Some(disk) = &self.peers.membership.disk {
            disk.keep_identity(&identity).await?;
        }
        self.peers.membership.identity.send_replace(identity);
        self.peers.membership.phase.send_replace(Phase::Member);
        self.recheck_elections();
        Ok(())
    }
}

/// The routes called by other nodes.
pub(crate) fn routes() -> Router<App> {
    let join = |State(app): State<App>, Json(request)| async move { Json(admission::admit(app, request).await) };
    Router::new().route(DISK_PATH, get(report)).route(FOUNDERS_PATH, post(founded)).route(JOIN_PATH, post(join))
}

/// Returns the query that addresses a request of Raft to a disk; `None` stands for that of a founder.
pub(crate) fn query_for(disk: Option<&str>) -> String {
    format!("disk={}", disk.unwrap_or("founder"))
}

/// Middleware that refuses the requests of Raft that are meant for another disk of this node id.
pub(crate) async fn own_disk_only(State(app): State<App>, request: Request, next: Next) -> Response {
    let is_meant = match request.uri().query() {
        Some(query) => query == query_for(app.peers.membership.listed_as().as_deref()),
        // Earlier builds name no disk.
        None => app.peers.membership.is_member(),
    };

    if is_meant { next.run(request).await } else { StatusCode::CONFLICT.into_response() }
}

/// Middleware that makes a joining node look absent to the diagnosis, the broadcast and those who forward writes.
pub(crate) async fn absent_while_joining(State(app): State<App>, request: Request, next: Next) -> Response {
    if app.peers.membership.is_joining() {
        return ApiError::NotLeader { leader: None }.into_response();
    }

    next.run(request).await
}

/// Follows the members in this node's log, forever.
pub(crate) async fn follow(app: App) {
    let mut metrics = app.raft.server_metrics();
    let mut applied = app.state.applied();
    loop {
        app.peers.learn(&app.latest_members());
        app.recheck_elections();
        app.recognize_promotion();

        let changed = tokio::select! {
            changed = metrics.changed() => changed,
            changed = applied.changed(), if !app.peers.membership.is_member() => changed,
        };
        if changed.is_err() {
            return;
        }
    }
}

async fn report(State(app): State<App>) -> Json<DiskReport> {
    // In this order, a node that becomes a founder meanwhile never reports data without the list of founders.
    let is_empty = app.has_empty_disk().await;
    Json(DiskReport { identity: app.peers.membership.identity(), is_empty, members: app.state.members() })
}

/// Answers whether this node's disk is one of these founders.
async fn founded(State(app): State<App>, Json(founders): Json<BTreeSet<String>>) -> Result<Json<bool>, ApiError> {
    let is_founder = founders.contains(&app.peers.membership.identity().id);
    if is_founder {
        app.become_founder(founders).await.map_err(|error| ApiError::Internal(error.to_string()))?;
    }

    Ok(Json(is_founder))
}

fn named(nodes: &[NodeId]) -> String {
    nodes.iter().map(|node| format!("node {node}")).collect::<Vec<_>>().join(" and ")
}
