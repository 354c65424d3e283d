//! What an operator does to restart a node on purpose.

use reqwest::Method;
use rustix::process::Signal;

use super::client::Client;
use super::cluster::{Cluster, ClusterError};
use super::slot::end_of;
use crate::wire::{Maintenance, MaintenanceState};

const MAINTENANCE: &str = "/api/cluster/maintenance";

impl Cluster {
    /// Sends SIGTERM to node `i`, and waits for its end. Its data remain.
    ///
    /// # Errors
    /// Returns an error when the node is not running, does not end, or ends with a failure.
    pub async fn terminate(&self, i: usize) -> Result<(), ClusterError> {
        self.resume(i)?;
        self.signal(i, Signal::TERM, false)?;
        let ended = || async move { Ok(self.take_ended(i)) };
        let (status, log) = self.until(&format!("node {i} to end"), ended).await?;
        if status.success() {
            return Ok(());
        }
        Err(ClusterError::Ended { node: i, status: status.to_string(), log: end_of(log) })
    }

    /// Takes node `i` out of service as the demo's administrator. It may not be safe to stop yet.
    ///
    /// # Errors
    /// Returns an error when there is no leader, or when it refuses.
    pub async fn begin_maintenance(&self, i: usize) -> Result<Maintenance, ClusterError> {
        self.change_maintenance(Method::PUT, i).await
    }

    /// Returns node `i` to service. It may not have caught up yet.
    ///
    /// # Errors
    /// Returns an error when there is no leader, or when it refuses.
    pub async fn end_maintenance(&self, i: usize) -> Result<Maintenance, ClusterError> {
        self.change_maintenance(Method::DELETE, i).await
    }

    /// Waits until the leader reports this state of node `i`. `None` means that it is in service.
    pub async fn wait_for_maintenance(&self, i: usize, state: Option<MaintenanceState>) -> Result<(), ClusterError> {
        let admin = &self.administrator().await?;
        self.until(&format!("the maintenance of node {i} to be {state:?}"), || async move {
            let Some(leader) = self.leader().await else { return Ok(None) };
            let now: Maintenance = admin.at(self.node_url(leader)).get(MAINTENANCE).await?.success()?.json()?;
            Ok((now.state_of(i as u64) == state).then_some(()))
        })
        .await
    }

    async fn change_maintenance(&self, method: Method, i: usize) -> Result<Maintenance, ClusterError> {
        if i >= self.len() {
            return Err(ClusterError::NoSuchNode(i));
        }
        let admin = self.administrator().await?;
        Ok(admin.send(admin.request(method, &format!("{MAINTENANCE}/{i}"))).await?.success()?.json()?)
    }

    /// Signs in at the leader, bypassing its proxy.
    async fn administrator(&self) -> Result<Client, ClusterError> {
        let leader = self.wait_for_leader().await?;
        Ok(Client::new(self.node_url(leader))?.login_demo("admin").await?)
    }
}
