//! The operator's controls, and the failover core's assessment of the nodes.

use super::failover::{Duration, ListEntry, NodeUrl};
use super::{ApiService, Drill};

/// For this time after its end, a drill may affect the state of its node.
const DRILL_RECOVERY: Duration = Duration::from_secs(45);

impl ApiService {
    /// Replaces the list of nodes. Nodes that remain keep their state, new ones are checked, and requests in flight
    /// to removed ones are allowed to finish.
    pub fn set_nodes(self, nodes: &[NodeUrl]) {
        let service = self.service();
        service.prefetched.set(None);
        service.client.set_nodes(nodes);
    }

    /// Replaces the list of nodes like [`ApiService::set_nodes`], with entries for machines whose addresses may have
    /// changed.
    pub(crate) fn set_list(self, nodes: &[ListEntry]) {
        let service = self.service();
        service.prefetched.set(None);
        service.client.set_list(nodes);
    }

    /// Returns the position in the list of the node that calls itself `id`, as text. Nodes use their own ids for each
    /// other, which differ from the positions when the list was reordered. Without any health report that names an id,
    /// the ids are taken for positions.
    pub fn position_of_id(self, id: &str) -> String {
        let ids = self.client().reported_ids();
        match ids.iter().position(|own| own.as_deref() == Some(id)) {
            Some(index) => index.to_string(),
            None if ids.iter().any(Option::is_some) => format!("id {id}"),
            None => id.to_owned(),
        }
    }

    /// Returns whether a drill may still affect the state of a node. After its end, the node is checked again at growing
    /// intervals.
    pub fn has_effects_of_drills(self) -> bool {
        self.client().has_recent_drill(DRILL_RECOVERY)
    }

    /// Returns the last drill of the node at `url`, while it may still affect the state of that node.
    pub(crate) fn drill_with_effects(self, url: &str) -> Option<Drill> {
        let (drill, _) = self.client().last_drill(url)?;
        (self.now() < drill.until + DRILL_RECOVERY).then_some(drill)
    }
}
