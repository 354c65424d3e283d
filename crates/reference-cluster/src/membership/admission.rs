//! The leader's part: it removes a node's former disk, adds the new one as a learner, and promotes it.
//!
//! The node repeats its request until it votes, and each step follows from the present membership alone. So the next leader
//! continues where this one has stopped.

use std::collections::BTreeSet;
use std::time::Duration;

use openraft::error::{CheckIsLeaderError, ClientWriteError, Fatal, RaftError};
use openraft::{BasicNode, ChangeMembers};
use serde::{Deserialize, Serialize};
use tokio::time::timeout;

use super::founding::{self, Answer};
use super::{Member, Waiting};
use crate::api::{App, Node};
use crate::store::NodeId;

/// How long the leader works on one request. A change that has been proposed may still be committed afterwards.
pub(super) const ADMIT_LIMIT: Duration = Duration::from_secs(3);
/// A learner is promoted if it receives within this time what the leader's log holds.
const CATCH_UP_LIMIT: Duration = Duration::from_millis(500);

/// A node's request to be a voter with this disk and these addresses.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct JoinRequest {
    pub id: NodeId,
    pub member: Member,
    /// Only an empty disk may take the place of another one. One with data may have been replaced itself.
    pub is_empty: bool,
}

#[derive(Debug, Serialize, Deserialize)]
pub(super) enum Admission {
    Voter,
    Wait(Waiting),
    /// Another disk has taken the place of this one.
    Replaced,
}

/// Why the leader could not finish a step.
#[derive(Debug, thiserror::Error)]
enum StepError {
    #[error(transparent)]
    Quorum(#[from] RaftError<NodeId, CheckIsLeaderError<NodeId, BasicNode>>),
    #[error(transparent)]
    Change(#[from] RaftError<NodeId, ClientWriteError<NodeId, BasicNode>>),
    #[error(transparent)]
    Stopped(#[from] Fatal<NodeId>),
    #[error(transparent)]
    Json(#[from] serde_json::Error),
}

/// Takes as many steps as are possible now. Returns `None` if this node leads no majority and knows no reason to wait.
pub(super) async fn admit(app: App, request: JoinRequest) -> Option<Admission> {
    let leader = app.leader()?;
    if leader != app.id {
        // A node cannot ask a leader that has its own id.
        let is_predecessor = leader == request.id && request.is_empty && runs_elsewhere(&app, &request).await;
        return is_predecessor.then_some(Admission::Wait(Waiting::Predecessor(leader)));
    }
    if !app.peers.ids().any(|id| id == request.id) {
        return None;
    }

    // A change continues even if the node disconnects.
    let steps = tokio::spawn(timeout(ADMIT_LIMIT, async move { take_steps(&app, &request).await }));
    let result = steps.await.ok()?.ok()?;
    result.inspect_err(|error| tracing::debug!(%error, "the members were not changed")).ok()
}

async fn take_steps(app: &Node, request: &JoinRequest) -> Result<Admission, Box<StepError>> {
    let _one_at_a_time = app.peers.membership.changing.lock().await;
    loop {
        if let Some(admission) = take_step(app, request).await? {
            return Ok(admission);
        }
    }
}

/// Makes one change and returns `None`, or else returns the answer to the request.
#[expect(clippy::result_large_err, reason = "the errors are those of openraft")]
async fn take_step(app: &Node, request: &JoinRequest) -> Result<Option<Admission>, StepError> {
    let JoinRequest { id, member, .. } = request;
    app.handover.proposable().await;
    app.raft.ensure_linearizable().await?;

    let members = app.raft.with_raft_state(|state| state.membership_state.effective().membership().clone()).await?;
    let is_voter = members.voter_ids().any(|voter| voter == *id);

    let change = match members.get_node(id) {
        // An earlier leader has stopped between the two halves of a change.
        _ if members.get_joint_config().len() > 1 => ChangeMembers::AddVoterIds(BTreeSet::new()),
        Some(entry) if Member::disk_of(entry) != member.disk => {
            if let Some(refusal) = refuse_removal(app, request).await {
                return Ok(Some(refusal));
            }

            tracing::info!(node = id, "a node has lost its data and is removed");
            if is_voter { ChangeMembers::RemoveVoters([*id].into()) } else { ChangeMembers::RemoveNodes([*id].into()) }
        }
        None => {
            tracing::info!(node = id, url = member.url, "a node is added as a learner");
            ChangeMembers::AddNodes([(*id, member.to_entry()?)].into())
        }
        Some(entry) if !member.matches(entry) => {
            tracing::info!(node = id, url = member.url, "a node has another address");
            ChangeMembers::SetNodes([(*id, member.to_entry()?)].into())
        }
        Some(_) if is_voter => return Ok(Some(Admission::Voter)),
        Some(_) => {
            if !catches_up(app, *id).await {
                return Ok(Some(Admission::Wait(Waiting::Log(member.url.clone()))));
            }

            tracing::info!(node = id, "a learner has caught up and becomes a voter");
            ChangeMembers::AddVoterIds([*id].into())
        }
    };

    let _in_progress = app.handover.admit().await;
    app.raft.change_membership(change, false).await?;
    Ok(None)
}

/// Returns why the listed disk must not give way to that of the request, if there is a reason.
async fn refuse_removal(app: &Node, request: &JoinRequest) -> Option<Admission> {
    if !request.is_empty {
        return Some(Admission::Replaced);
    }

    // A node that is started with a wrong `--id` must not push a healthy one out.
    if request.id == app.id || runs_elsewhere(app, request).await {
        return Some(Admission::Wait(Waiting::Predecessor(request.id)));
    }

    // An earlier build would neither find the new address nor finish the change as the next leader.
    let answers = founding::survey(app).await;
    let outdated = answers.iter().find(|(_, answer)| matches!(answer, Answer::EarlierBuild));
    outdated.map(|(peer, _)| Admission::Wait(Waiting::Upgrade(*peer)))
}

/// Returns whether a node with the id of the request answers that has other data.
async fn runs_elsewhere(app: &Node, request: &JoinRequest) -> bool {
    match founding::ask_about_disk(app, request.id).await {
        Answer::Report(report) => !report.is_empty && report.identity.listed_as() != request.member.disk,
        Answer::EarlierBuild => true,
        Answer::Silence => false,
    }
}

async fn catches_up(app: &Node, learner: NodeId) -> bool {
    let mut metrics = app.raft.metrics();
    let goal = metrics.borrow().last_log_index;
    let reached = metrics.wait_for(|now| {
        let matched = now.replication.as_ref().and_then(|all| *all.get(&learner)?);
        matched.is_some_and(|matched| Some(matched.index) >= goal)
    });

    matches!(timeout(CATCH_UP_LIMIT, reached).await, Ok(Ok(_)))
}
