//! What an operator does to restart a node on purpose.

use rustix::process::Signal;

use super::cluster::{Cluster, ClusterError, end_of};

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
}
