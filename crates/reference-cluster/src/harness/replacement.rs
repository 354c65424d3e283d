//! What an operator does when a machine or its disk is lost.

use super::cluster::{Cluster, ClusterError};

impl Cluster {
    /// Replaces node `i` by one with the same id, an empty disk and new ports. A running one is killed first. Returns when
    /// the new node is a voter; [`Cluster::urls`] then gives its address. The other nodes keep running, and keep their
    /// `--peers` when they are restarted. With links, the private port stays, so that they still lead to the node.
    ///
    /// # Errors
    /// Returns an error when the node does not become a voter, as when the others are no majority.
    pub async fn replace(&self, i: usize) -> Result<(), ClusterError> {
        self.erase(i)?;
        self.relocate(i).await?;
        self.restart_and_serve(i).await
    }

    /// Replaces node `i` like [`Cluster::replace`], but at the same address.
    ///
    /// # Errors
    /// Returns an error when the node does not become a voter, as when the others are no majority.
    pub async fn replace_disk(&self, i: usize) -> Result<(), ClusterError> {
        self.erase(i)?;
        self.restart_and_serve(i).await
    }

    async fn restart_and_serve(&self, i: usize) -> Result<(), ClusterError> {
        self.restart(i).await?;
        self.wait_until_serving(i).await.map(drop)
    }
}
