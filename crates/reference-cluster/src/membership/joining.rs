//! A node's own part: it founds the cluster or asks to be admitted, and reports a new address.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::time::Duration;

use futures_util::StreamExt as _;
use futures_util::future::join_all;
use futures_util::stream::FuturesUnordered;
use tokio::time::{sleep, timeout};

use super::admission::{self, ADMIT_LIMIT, Admission, JoinRequest};
use super::founding::{self, Answer, Decision, Founders};
use super::{ASK_LIMIT, FOUNDERS_PATH, JOIN_PATH, Phase, Waiting};
use crate::api::{App, Node};
use crate::clock;
use crate::node::NodeError;
use crate::store::{NodeId, StoreError};

/// The pause before a node that is not a member tries again.
const JOIN_AGAIN: Duration = Duration::from_millis(100);
/// The interval at which a member checks that the cluster lists it as it is.
const CHECK_EVERY: Duration = Duration::from_millis(500);

/// Makes this node a member and keeps its entry right. Returns only when the node has to end.
pub(crate) async fn run(app: &App, founders: Founders) -> Result<std::convert::Infallible, NodeError> {
    while !app.peers.membership.is_member() {
        try_to_join(app, founders).await?;
        let _ = timeout(JOIN_AGAIN, app.peers.membership.joined()).await;
    }

    loop {
        sleep(CHECK_EVERY).await;

        // A node that has been replaced hears from no leader.
        let is_settled = app.peers.len() == 1 || (is_listed(app) && app.raft_position().quorum);
        if !is_settled && let Some(Admission::Replaced) = ask_leader(app).await {
            return Err(replaced(app.id).into());
        }
    }
}

/// Returns the error with which the former disk of a node ends.
fn replaced(node: NodeId) -> StoreError {
    StoreError::Io(io::Error::other(format!(
        "node {node} has been replaced, and these data are those of the former one. To use this machine again, stop the \
         present node {node} and start this one with an empty --data"
    )))
}

/// Tells the other founders that they are founders, so that they answer the first request for their votes.
pub(crate) async fn announce_founders(app: &Node) {
    let Some(founders) = app.peers.membership.identity().founders else { return };
    join_all(app.peers.others().map(|peer| app.peers.post::<bool>(peer, FOUNDERS_PATH, &founders, ASK_LIMIT))).await;
}

async fn try_to_join(app: &App, founders: Founders) -> Result<(), NodeError> {
    let answers = founding::survey(app).await;
    if app.has_empty_disk().await {
        let needed = match founders {
            Founders::All => app.peers.len(),
            Founders::Majority => app.peers.majority(),
        };
        match founding::decide(&app.peers.membership.identity().id, &answers, needed) {
            Decision::Found(disks) => return Ok(app.become_founder(disks).await?),
            Decision::Wait(waiting) => {
                app.peers.membership.wait_for(Phase::Undecided(waiting));
                return Ok(());
            }
            Decision::Join => {
                let left_out = members_left_out(app, &answers);
                if !left_out.is_empty() {
                    app.peers.membership.wait_for(Phase::Undecided(Waiting::Peers(left_out)));
                    return Ok(());
                }
                begin_as_replacement(app).await?;
            }
        }
    }

    let outdated = answers.iter().find(|(_, answer)| matches!(answer, Answer::EarlierBuild));
    let waiting = match ask_leader(app).await {
        Some(Admission::Replaced) => return Err(replaced(app.id).into()),
        // The node is a member as soon as it has applied its promotion.
        Some(Admission::Voter) => return Ok(()),
        Some(Admission::Wait(waiting)) => waiting,
        None => outdated.map_or(Waiting::Leader, |(peer, _)| Waiting::Upgrade(*peer)),
    };
    app.peers.membership.wait_for(Phase::Joining(waiting));
    Ok(())
}

/// Returns the members that the others name, and `--peers` does not. This node could neither vote for them nor get their votes.
fn members_left_out(app: &Node, answers: &BTreeMap<NodeId, Answer>) -> Vec<NodeId> {
    let mut members = BTreeSet::new();
    for answer in answers.values() {
        if let Answer::Report(report) = answer {
            members.extend(report.members.nodes().map(|(id, _)| *id));
        }
    }
    members.into_iter().filter(|member| app.peers.ids().all(|id| id != *member)).collect()
}

/// The others ignore broadcasts from an earlier start than one that they know, and the count of starts was lost with the
/// former disk. The time in milliseconds exceeds it.
async fn begin_as_replacement(app: &Node) -> Result<(), StoreError> {
    if app.peers.membership.is_joining() {
        return Ok(());
    }

    app.peers.membership.wait_for(Phase::Joining(Waiting::Admission));
    let start = clock::now_ms();
    if let Some(disk) = &app.peers.membership.disk {
        disk.keep_start(start).await?;
    }
    app.vcube.restart(start);
    Ok(())
}

/// Returns the leader's answer. All nodes are asked, because one that the leader does not reach does not know who leads.
async fn ask_leader(app: &App) -> Option<Admission> {
    let request =
        &JoinRequest { id: app.id, member: app.peers.membership.member(), is_empty: app.has_empty_disk().await };
    let ask = |node| async move {
        if node == app.id {
            return admission::admit(app.clone(), request.clone()).await;
        }

        app.peers.post(node, JOIN_PATH, request, ADMIT_LIMIT + ASK_LIMIT).await.ok().flatten()
    };

    let mut answers: FuturesUnordered<_> = app.peers.ids().map(ask).collect();
    while let Some(answer) = answers.next().await {
        if answer.is_some() {
            return answer;
        }
    }

    None
}

/// Returns whether this node's log lists it as a voter, with its present addresses.
fn is_listed(app: &Node) -> bool {
    let members = app.latest_members();
    let entry = members.membership().get_node(&app.id);
    members.voter_ids().any(|id| id == app.id)
        && entry.is_some_and(|entry| app.peers.membership.member().matches(entry))
}
