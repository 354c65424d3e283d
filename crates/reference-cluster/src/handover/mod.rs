//! Transfers the leadership to a particular node. openraft 0.9 has no leadership transfer, so the other nodes stand
//! aside for a moment: the leader stops its heartbeats and holds writes, and no other node starts an election. When
//! the candidate's log is up to date, it starts elections until it leads.
//!
//! A follower rejects every candidate for the duration of a lease after it last heard from the leader, and the leader
//! for one lease after its own election. Among three nodes, the candidate and the leader are a majority, and the
//! election is held at once. In a larger cluster, writes are held until the followers' lease has expired. No read
//! relies on the lease.
//!
//! Everything that a node does on behalf of another one is reverted by its own timer, even if no further request
//! arrives.

mod gate;
mod successor;

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, MutexGuard};
use std::time::{Duration, Instant};

use axum::extract::State;
use axum::routing::{get, post};
use axum::{Json, Router};
use serde::{Deserialize, Serialize};
use tokio::sync::{mpsc, watch};
use tokio::time::{sleep, timeout};

use crate::api::{App, Node};
use crate::store::NodeId;
use crate::wire::Elected;
use gate::{Admitted, Gate};
pub(crate) use successor::{Succession, hand_over, retire};

/// A node that does not answer within this time does not take part.
const ASK_LIMIT: Duration = Duration::from_millis(500);
/// How long the leader waits for writes in progress, so that their callers receive an answer. Less than
/// [`ASK_LIMIT`].
const SETTLE_LIMIT: Duration = Duration::from_millis(300);
/// If the candidate lacks more entries than this, the transfer is refused.
const MAX_LAG_ENTRIES: u64 = 200;
/// How long the candidate waits until its log is up to date.
const LEVEL_LIMIT: Duration = Duration::from_millis(500);
/// A margin, because the other nodes may have heard from the leader slightly later than the candidate.
const LEASE_MARGIN: Duration = Duration::from_millis(15);
/// The interval after which an unsuccessful election is repeated.
const AGAIN_AFTER: Duration = Duration::from_millis(120);
/// How long the candidate tries to become the leader.
const ELECT_LIMIT: Duration = Duration::from_secs(1);
/// How much longer than the sum of these limits the other nodes stand aside unless they are asked to stop.
const ASIDE_MARGIN: Duration = Duration::from_millis(200);

/// Why a node cannot become the leader now.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotElected {
    #[error("This node leads already.")]
    AlreadyLeader,
    #[error("This node does not reach a leader and a majority; nothing was changed.")]
    NoMajority,
    #[error("The log of this node is too far behind the leader's; try again once it has caught up.")]
    Behind,
    #[error("The cluster is changing its leader already; try again.")]
    Busy,
}

impl NotElected {
    /// Returns the error code of the contract.
    pub fn code(self) -> &'static str {
        match self {
            Self::AlreadyLeader => "already_leader",
            Self::NoMajority => "no_majority",
            Self::Behind => "behind",
            Self::Busy => "busy",
        }
    }
}

/// This node's part in the election of another node, or of itself.
pub struct Handover {
    /// How long voters reject other candidates after they last heard from the leader.
    lease: Duration,
    aside: Mutex<Option<TransferId>>,
    writes: Gate,
    /// Becomes true when this node is about to end.
    retiring: watch::Sender<bool>,
    /// Whether this node leaves elections to the others.
    yielding: AtomicBool,
}

/// Identifies a transfer. The number is chosen at random by the node that begins it.
type TransferId = u64;

/// The candidate's request to the other nodes.
#[derive(Debug, Serialize, Deserialize)]
struct SuspendElections {
    candidate: NodeId,
    turn: TransferId,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
enum Answer {
    /// The node stands aside. If it is the leader, it reports the end of its log.
    Aside {
        leads_up_to: Option<u64>,
    },
    Busy,
    Behind,
}

#[derive(Debug, Serialize, Deserialize)]
struct TransferEnded {
    turn: TransferId,
}

impl Handover {
    pub fn new(lease: Duration) -> Self {
        Self {
            lease,
            aside: Mutex::new(None),
            writes: Gate::default(),
            retiring: watch::Sender::new(false),
            yielding: AtomicBool::new(false),
        }
    }

    fn aside(&self) -> MutexGuard<'_, Option<TransferId>> {
        self.aside.lock().unwrap_or_else(|poisoned| poisoned.into_inner())
    }

    /// Resolves when this node may propose entries, which is immediately unless it is standing aside.
    pub async fn proposable(&self) {
        self.admit().await;
    }

    /// Waits like [`Handover::proposable`]. A transfer waits for the write until the returned value is dropped.
    pub(crate) async fn admit(&self) -> Admitted<'_> {
        self.writes.pass().await
    }

    /// Returns the maximum time for which a node stands aside.
    fn suspended_for(&self) -> Duration {
        ASK_LIMIT + LEVEL_LIMIT + self.lease + LEASE_MARGIN + ELECT_LIMIT + ASIDE_MARGIN
    }

    /// Returns the maximum duration of a transfer, which may first wait for the leader's own lease.
    fn longest_transfer(&self) -> Duration {
        self.lease + self.suspended_for()
    }

    /// Returns how long the other nodes may need to replace a silent leader: the lease, an election timeout of at
    /// most the same length, and as much again for the election.
    pub(crate) fn chance_of_others(&self) -> Duration {
        self.lease * 3
    }

    pub(crate) fn is_retiring(&self) -> bool {
        *self.retiring.borrow()
    }
}

/// The routes called by other nodes.
pub fn routes() -> Router<App> {
    Router::new()
        .route("/raft/lease", get(lease))
        .route("/raft/aside", post(aside))
        .route("/raft/aside/over", post(over))
        .route("/raft/succeed", post(successor::succeed))
}

/// Returns for how much longer this node rejects every candidate.
async fn lease(State(app): State<App>) -> Json<Duration> {
    let voted = app.raft.with_raft_state(|state| state.vote_last_modified()).await.ok().flatten();
    Json(voted.map_or(Duration::ZERO, |at| app.handover.lease.saturating_sub(at.elapsed())))
}

async fn aside(State(app): State<App>, Json(asked): Json<SuspendElections>) -> Json<Answer> {
    let mut answer = suspend_elections(&app, asked.candidate, asked.turn);
    if let Answer::Aside { leads_up_to: Some(last) } = &mut answer {
        if timeout(SETTLE_LIMIT, app.handover.writes.emptied()).await.is_err() {
            tracing::info!("writes are still in progress while another node stands for election");
        }
        // The leader does not vote for a candidate that lacks one of these writes.
        *last = app.raft.metrics().borrow().last_log_index.unwrap_or(0).max(app.state.applied_index());
    }
    Json(answer)
}

async fn over(State(app): State<App>, Json(over): Json<TransferEnded>) -> Json<()> {
    app.resume_elections(over.turn);
    Json(())
}

/// Stops everything that would prevent the election of `candidate`, until the transfer or the timer ends.
fn suspend_elections(app: &App, candidate: NodeId, turn: TransferId) -> Answer {
    let mut aside = app.handover.aside();
    if aside.is_some_and(|other| other != turn) {
        return Answer::Busy;
    }
    let leads_up_to = match app.lag_of(candidate) {
        Some((_, lag)) if lag > MAX_LAG_ENTRIES => return Answer::Behind,
        Some((last, _)) => Some(last),
        None => None,
    };
    *aside = Some(turn);
    app.switch_elections(&aside);
    if leads_up_to.is_some() {
        app.raft.runtime_config().heartbeat(false);
        app.handover.writes.set_closed(true);
    }
    let timer = app.clone();
    tokio::spawn(async move {
        let mut metrics = timer.raft.metrics();
        let elected = metrics.wait_for(|now| now.current_leader == Some(candidate));
        let _ = timeout(timer.handover.suspended_for(), elected).await;
        timer.resume_elections(turn);
    });
    Answer::Aside { leads_up_to }
}

impl Node {
    /// Returns the end of this node's log, if it is the leader, and the number of entries that `follower` lacks.
    fn lag_of(&self, follower: NodeId) -> Option<(u64, u64)> {
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow();
        let last = metrics.last_log_index.unwrap_or(0);
        let matched = metrics.replication.as_ref()?.get(&follower).copied().flatten();
        Some((last, last.saturating_sub(matched.map_or(0, |id| id.index))))
    }

    fn resume_elections(&self, turn: TransferId) {
        let mut aside = self.handover.aside();
        if aside.take_if(|now| *now == turn).is_some() {
            self.raft.runtime_config().heartbeat(true);
            self.switch_elections(&aside);
            self.handover.writes.set_closed(false);
        }
    }

    /// Lets this node start elections unless it has a reason not to. The lock orders the changes.
    fn switch_elections(&self, aside: &MutexGuard<'_, Option<TransferId>>) {
        let abstains = self.handover.is_retiring() || self.handover.yielding.load(Ordering::Relaxed);
        self.raft.runtime_config().elect(aside.is_none() && !abstains && self.may_campaign());
    }

    /// Applies a change of [`Node::may_campaign`].
    pub(crate) fn recheck_elections(&self) {
        self.switch_elections(&self.handover.aside());
    }

    /// Sets whether this node leaves elections to the others. It votes in any case.
    pub(crate) fn set_yielding(&self, yielding: bool) {
        self.handover.yielding.store(yielding, Ordering::Relaxed);
        self.switch_elections(&self.handover.aside());
    }

    fn is_leader(&self) -> bool {
        self.leader() == Some(self.id)
    }
}

/// Makes this node the leader. Returns its term, and for how long writes were delayed.
///
/// # Errors
/// Returns an error when this node is already the leader or cannot be elected now. In that case nothing has changed.
pub async fn lead(app: &App) -> Result<Elected, NotElected> {
    lead_in_turn(app, rand::random()).await
}

async fn lead_in_turn(app: &App, turn: TransferId) -> Result<Elected, NotElected> {
    if app.is_leader() {
        return Err(NotElected::AlreadyLeader);
    }
    let leader = app.leader().filter(|_| app.raft_position().quorum).ok_or(NotElected::NoMajority)?;
    // Writes go on while a leader that was just elected cannot vote yet.
    let lease = app.peers.get(leader, "/raft/lease", ASK_LIMIT).await.map_err(|_| NotElected::NoMajority)?;
    let retires = timeout(lease, app.handover.retiring.subscribe().wait_for(|retiring| *retiring)).await.is_ok();
    if retires || app.leader() != Some(leader) || suspend_elections(app, app.id, turn) == Answer::Busy {
        return Err(NotElected::Busy);
    }
    let began = Instant::now();
    let led = make_way(app, leader, turn).await;
    app.resume_elections(turn);
    led.map(|term| Elected { term, stalled_ms: began.elapsed().as_millis() as u64 })
}

/// Asks `peer` to stand aside, reports its answer, and releases it when the receiver of `answers` is gone. One task
/// sends both requests, so that the second cannot overtake the first.
async fn keep_aside(app: App, peer: NodeId, turn: TransferId, answers: mpsc::Sender<(NodeId, Option<Answer>)>) {
    let asking = SuspendElections { candidate: app.id, turn };
    let answer = app.peers.post(peer, "/raft/aside", &asking, ASK_LIMIT).await.ok();
    if answers.send((peer, answer)).await.is_ok() {
        answers.closed().await;
    }
    // A node that does not receive this message is released by its timer.
    let _ = app.peers.post::<()>(peer, "/raft/aside/over", &TransferEnded { turn }, ASK_LIMIT).await;
}

async fn make_way(app: &App, leader: NodeId, turn: TransferId) -> Result<u64, NotElected> {
    let (sender, mut answers) = mpsc::channel(app.peers.len());
    for peer in app.peers.others() {
        tokio::spawn(keep_aside(app.clone(), peer, turn, sender.clone()));
    }
    let (mut unanswered, mut standing_aside, mut leader_ends_at) = (app.peers.len() - 1, 1, None);
    // Writes are held meanwhile, so nobody waits for more than the leader and a majority.
    let level_at = loop {
        if let Some(index) = leader_ends_at.filter(|_| standing_aside >= app.peers.majority()) {
            break index;
        }
        unanswered = unanswered.checked_sub(1).ok_or(NotElected::NoMajority)?;
        match answers.recv().await.ok_or(NotElected::NoMajority)? {
            (_, Some(Answer::Busy)) => return Err(NotElected::Busy),
            (_, Some(Answer::Behind)) => return Err(NotElected::Behind),
            (peer, Some(Answer::Aside { leads_up_to })) => {
                standing_aside += 1;
                if peer == leader {
                    leader_ends_at = Some(leads_up_to.ok_or(NotElected::Busy)?);
                }
            }
            (_, None) => {}
        }
    };
    let mut metrics = app.raft.metrics();
    let level = metrics.wait_for(|now| now.last_log_index.unwrap_or(0) >= level_at);
    if !matches!(timeout(LEVEL_LIMIT, level).await, Ok(Ok(_))) {
        return Err(NotElected::Behind);
    }
    stand(app).await
}

/// Starts elections until this node leads. If it needs the votes of followers, it waits for their lease to expire.
async fn stand(app: &App) -> Result<u64, NotElected> {
    let lease = app.handover.lease + LEASE_MARGIN;
    let since = || app.meters.since_leader_contact().unwrap_or(lease);
    let with_the_leader = 2;
    while with_the_leader < app.peers.majority() && since() < lease {
        sleep(lease.saturating_sub(since())).await;
    }
    let started = Instant::now();
    let mut metrics = app.raft.metrics();
    while started.elapsed() < ELECT_LIMIT {
        if let Err(error) = app.raft.trigger().elect().await {
            tracing::error!(%error, "Raft stopped");
            break;
        }
        let leads = metrics.wait_for(|now| now.current_leader == Some(app.id));
        if let Ok(Ok(now)) = timeout(AGAIN_AFTER, leads).await {
            return Ok(now.current_term);
        }
    }
    Err(NotElected::NoMajority)
}
