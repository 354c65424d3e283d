//! A node's clock without the doubt about its zone, for programs. Pages have to show that doubt.

use super::endpoints::cluster::{ClockReading, NodeAnswer};
use super::{ApiError, ApiService};

impl ApiService {
    /// Reads the clock of the node at `index`. `question` makes the address unique, and `signed` also sends the token.
    ///
    /// # Errors
    /// Returns the errors of [`ApiService::cluster_view`], and [`ApiError::Unreachable`] when a proxy answers in place of
    /// the node.
    pub async fn node_clock(
        self,
        index: usize,
        question: usize,
        signed: bool,
    ) -> Result<NodeAnswer<ClockReading>, ApiError> {
        Ok(self.node_clock_and_zone(index, question, signed).await?.0)
    }
}
