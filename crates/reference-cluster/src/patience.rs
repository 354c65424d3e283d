//! How long a node waits for its peers. A cluster on slow links has a long `--heartbeat-ms`, with which these times grow.

use std::time::Duration;

use crate::api::Node;

/// Returns the time without contact to a quorum after which a node reports that it has none. It outlasts a normal election, and
/// also the pause between two heartbeats, which openraft stretches by half, together with a round trip.
pub fn for_quorum(heartbeat: Duration) -> Duration {
    heartbeat.saturating_mul(3).max(Duration::from_secs(2))
}

/// Returns the timeout of a VCube test. A link that is quick enough for Raft, which waits for one heartbeat, has to pass it.
pub fn for_test(heartbeat: Duration) -> Duration {
    heartbeat.max(Duration::from_millis(500))
}

impl Node {
    pub(crate) fn heartbeat(&self) -> Duration {
        Duration::from_millis(self.raft.config().heartbeat_interval)
    }
}
