//! What the nodes of a cluster say about themselves, and waiting for it.

use std::time::{Duration, Instant};

use serde::Deserialize;

use super::{Cluster, ClusterError, LOOK_AGAIN};
use crate::harness::slot::end_of;
use crate::wire::{Health, Role};

/// How long the cluster may take to start, to elect a leader or to catch up before a wait fails, and the additional
/// time per node.
const TIMEOUT: Duration = Duration::from_secs(15);
const TIMEOUT_PER_NODE: Duration = Duration::from_secs(2);

/// The Raft status of an older node.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct OlderStatus {
    state: String,
    current_term: u64,
    current_leader: Option<u64>,
    commit_index: u64,
    last_applied: u64,
}

impl Cluster {
    /// Returns the health of node `i`, bypassing its proxy; `None` if it does not answer. An older node reports only
    /// that it is up, so the other fields come from its Raft status, without features.
    pub async fn health(&self, i: usize) -> Option<Health> {
        let client = self.observer.at(self.node_url(i));
        if !self.older {
            return client.get("/api/health").await.ok()?.json().ok();
        }
        let client = client.identified("harness", Role::Admin);
        let status: OlderStatus = client.get("/api/raft/status").await.ok()?.success().ok()?.json().ok()?;
        Some(Health {
            status: "UP".into(),
            features: Vec::new(),
            node_id: i as u64,
            // An older node reports its status only after the first log entry has been written.
            cluster_id: Some("older".into()),
            version: String::new(),
            role: status.state.to_lowercase(),
            term: status.current_term,
            leader_id: status.current_leader,
            commit_index: status.commit_index,
            last_applied: status.last_applied,
            quorum: true,
            maintenance: Vec::new(),
        })
    }

    /// Returns the present leader according to the running nodes.
    pub async fn leader(&self) -> Option<usize> {
        let mut leader: Option<(u64, usize)> = None;
        for (i, slot) in self.slots.iter().enumerate() {
            if !slot.answers() {
                continue;
            }
            let Some(health) = self.health(i).await else { continue };
            if health.role == "leader" && health.quorum && leader.is_none_or(|(term, _)| health.term > term) {
                leader = Some((health.term, i));
            }
        }
        leader.map(|(_, i)| i)
    }

    /// Waits until a majority of the nodes agrees on a running leader.
    pub async fn wait_for_leader(&self) -> Result<usize, ClusterError> {
        self.until("a leader", || async move {
            for i in (0..self.len()).filter(|i| self.slots[*i].answers()) {
                self.check_running(i)?;
            }
            Ok(self.agreed_leader().await)
        })
        .await
    }

    async fn agreed_leader(&self) -> Option<usize> {
        let leader = self.leader().await?;
        let mut agreeing = 0;
        for (i, slot) in self.slots.iter().enumerate() {
            let agrees = slot.answers() && self.health(i).await.is_some_and(|one| one.leader_id == Some(leader as u64));
            agreeing += usize::from(agrees);
        }
        (agreeing * 2 > self.len()).then_some(leader)
    }

    /// Waits until node `i` is a member, knows a leader and has applied everything that is committed.
    pub async fn wait_until_serving(&self, i: usize) -> Result<Health, ClusterError> {
        let leader = self.wait_for_leader().await?;
        let goal = self.health(leader).await.map_or(0, |health| health.commit_index);
        self.until(&format!("node {i} to serve"), || async move {
            self.check_running(i)?;
            let ready = |health: &Health| {
                let is_member = health.status == "UP" && health.cluster_id.is_some();
                is_member && health.leader_id.is_some() && health.last_applied >= goal
            };
            Ok(self.health(i).await.filter(ready))
        })
        .await
    }

    /// Waits until node `i` has applied log index `index`.
    pub async fn wait_applied(&self, i: usize, index: u64) -> Result<(), ClusterError> {
        self.until(&format!("node {i} to apply index {index}"), || async move {
            Ok(self.health(i).await.filter(|health| health.last_applied >= index).map(|_| ()))
        })
        .await
    }

    /// Repeats a check until it returns a value.
    pub(in crate::harness) async fn until<T, Fut>(&self, what: &str, look: impl Fn() -> Fut) -> Result<T, ClusterError>
    where
        Fut: Future<Output = Result<Option<T>, ClusterError>>,
    {
        let (started, timeout) = (Instant::now(), TIMEOUT + TIMEOUT_PER_NODE * self.len() as u32);
        while started.elapsed() < timeout {
            if let Some(value) = look().await? {
                return Ok(value);
            }
            tokio::time::sleep(LOOK_AGAIN).await;
        }
        let logs = self.slots.iter().enumerate().map(|(i, slot)| format!("node {i}:\n{}\n", end_of(&slot.log)));
        Err(ClusterError::TooLong { what: what.to_owned(), waited: started.elapsed(), logs: logs.collect() })
    }
}
