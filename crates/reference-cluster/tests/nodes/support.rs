//! Helpers for all tests of the cluster.

use std::time::{Duration, Instant};

use reference_cluster::{Client, Cluster, ClusterOptions};

pub async fn cluster() -> Cluster {
    cluster_with(ClusterOptions::default()).await
}

/// Starts a cluster whose leader does not change even if the machine is very busy. For tests that stop no node.
pub async fn steady_cluster(nodes: usize) -> Cluster {
    cluster_with(ClusterOptions { nodes, election_ms: Some((3_000, 6_000)), ..ClusterOptions::default() }).await
}

pub async fn cluster_with(options: ClusterOptions) -> Cluster {
    Cluster::start(options).await.unwrap()
}

/// Signs in with a demo account at node `i`.
pub async fn login(cluster: &Cluster, i: usize, account: &str) -> Client {
    cluster.client(i).unwrap().login_demo(account).await.unwrap()
}

/// Returns a running node that is not the leader.
pub async fn follower(cluster: &Cluster) -> usize {
    let leader = cluster.wait_for_leader().await.unwrap();
    (leader + 1) % cluster.len()
}

/// Waits until `holds` returns true.
pub async fn until(what: &str, holds: impl AsyncFn() -> bool) {
    let started = Instant::now();
    while !holds().await {
        assert!(started.elapsed() < Duration::from_secs(30), "gave up waiting for {what}");
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}
