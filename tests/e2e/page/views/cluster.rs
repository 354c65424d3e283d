//! The page of the cluster and that of one node, and what their tests share.

mod all_nodes;
mod one_node;

use reference_cluster::ClusterOptions;

use crate::support::answers::answer_with;
use crate::support::browser::Look;
use crate::support::world::World;

/// Gives each node figures of its own: a test of node 2 by node 0 takes 12 ms, and one of node 0 by node 2 takes 30 ms.
/// The node that `turn` names has two entries to apply.
const KNOWN_FIGURES: &str = "
    if (path === '/api/cluster/view') {
        const view = await real();
        for (const peer of view.peers) peer.roundTripMs = 10 * (Number(view.nodeId) + 1) + Number(peer.nodeId);
        return {json: {...view, broadcast: {tree: [['2', '0'], ['0', '1']]}}};
    }
    if (path === '/api/health') {
        const health = await real();
        const commitIndex = String(health.nodeId) === turn ? 117 : 115;
        return {json: {...health, commitIndex, lastApplied: 115, version: '1.4.0', clusterId: 'coaches'}};
    }";

/// Starts a cluster that keeps its leader on a busy machine, with an administrator's session. Returns the leader too.
async fn administered() -> (World, usize) {
    let options = ClusterOptions { election_ms: Some((900, 1_800)), ..ClusterOptions::default() };
    let world = World::with(options, Look { language: "en", ..Look::default() }).await;
    answer_with(&world.browser, KNOWN_FIGURES).await;
    world.give_session("admin").await;

    let leader = world.cluster.wait_for_leader().await.unwrap();
    (world, leader)
}
