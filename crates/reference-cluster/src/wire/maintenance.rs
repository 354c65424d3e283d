//! The answer to every request under `/api/cluster/maintenance`.

use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Maintenance {
    pub nodes: Vec<NodeInMaintenance>,
}

impl Maintenance {
    /// Returns the state of `node`; `None` if it is in service.
    pub fn state_of(&self, node: u64) -> Option<MaintenanceState> {
        self.nodes.iter().find(|one| one.node_id == node).map(|one| one.state)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct NodeInMaintenance {
    pub node_id: u64,
    pub state: MaintenanceState,
    /// When the maintenance began.
    pub since: String,
    /// The name of the administrator who began it.
    pub by: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum MaintenanceState {
    /// The node is not safe to stop.
    Leaving,
    /// The node does not lead, and the other nodes in service are a majority that is in contact and up to date.
    Ready,
    /// The maintenance has ended, and the node has not caught up yet.
    Returning,
}
