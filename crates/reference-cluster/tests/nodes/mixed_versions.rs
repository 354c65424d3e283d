//! A cluster in which one node has an earlier version writes nothing that this node cannot read.

use axum::Router;
use axum::extract::Request;
use axum::http::StatusCode;
use axum::http::header::CONNECTION;
use reference_cluster::peers::private_port::{PORT_PATH, PROOF};
use reference_cluster::{Answer, Client, Cluster};
use serde_json::json;
use tokio::net::TcpListener;
use tokio::sync::watch;
use tokio::task::JoinHandle;

use crate::support::{follower, login, steady_cluster, until};

/// Returns a cluster, an administrator at its leader, and a follower.
async fn start() -> (Cluster, Client, usize) {
    let cluster = steady_cluster(3).await;
    let admin = login(&cluster, cluster.wait_for_leader().await.unwrap(), "admin").await;
    let follower = follower(&cluster).await;
    (cluster, admin, follower)
}

/// Replaces `node` by a stand-in that has only these private `routes`, and waits until the leader has found it.
async fn downgrade(cluster: &Cluster, node: usize, routes: &'static [&str]) -> JoinHandle<()> {
    cluster.kill(node).unwrap();
    let listener = TcpListener::bind(cluster.node_url(node).trim_start_matches("http://")).await.unwrap();
    let port = listener.local_addr().unwrap().port();
    let secret = cluster.secret().unwrap();
    let (found, mut is_found) = watch::channel(false);

    let router = Router::new().fallback(move |request: Request| async move {
        let path = request.uri().path();
        if path == "/raft/append" {
            found.send_replace(true);
        }

        let is_served = path == PORT_PATH || routes.contains(&path);
        let status = if is_served { StatusCode::OK } else { StatusCode::METHOD_NOT_ALLOWED };
        let body = json!({ "port": port }).to_string();
        let proof = secret.of_answer(request.headers()[PROOF].to_str().unwrap(), status, body.as_bytes());
        (status, [(PROOF, proof), (CONNECTION, "close".to_owned())], body)
    });

    let stand_in = tokio::spawn(async { axum::serve(listener, router).await.unwrap() });
    is_found.wait_for(|is_found| *is_found).await.unwrap();
    stand_in
}

async fn reset_password(admin: &Client) -> Answer {
    admin.put("/api/admin/users/user2/temporary-password", &json!({ "temporaryPassword": "k7qf-2m9x" })).await.unwrap()
}

#[tokio::test]
async fn what_an_earlier_version_cannot_read_is_refused_until_it_is_upgraded() {
    let (cluster, admin, node) = start().await;
    let stand_in = downgrade(&cluster, node, &[]).await;

    let maintenance = format!("/api/cluster/maintenance/{node}");
    for answer in [
        reset_password(&admin).await,
        admin.post("/api/performance-test/quick-test", &()).await.unwrap(),
        admin.post("/api/performance-test/stress-test", &()).await.unwrap(),
        admin.put(&maintenance, &()).await.unwrap(),
        admin.delete(&maintenance).await.unwrap(),
    ] {
        assert_eq!((answer.status, answer.value()["error"].as_str()), (409, Some("mixed_versions")), "{}", answer.text);
        assert!(answer.text.contains(&format!("Upgrade node {node} first")), "{}", answer.text);
    }
    admin.clone().login_demo("user").await.unwrap().book_any("v-mtl-qc").await.unwrap();

    stand_in.abort();
    stand_in.await.unwrap_err();
    assert_eq!(reset_password(&admin).await.status, 409, "a stopped node may come back unchanged");

    cluster.restart(node).await.unwrap();
    until("the reset to be accepted", async || reset_password(&admin).await.status == 200).await;
}

#[tokio::test]
async fn an_earlier_version_prevents_nothing_that_it_can_read() {
    for (routes, status_of_reset) in [(&["/raft/goal"][..], 409), (&["/raft/goal", "/raft/pulse"], 200)] {
        let (cluster, admin, node) = start().await;
        downgrade(&cluster, node, routes).await;

        assert_eq!(reset_password(&admin).await.status, status_of_reset, "{routes:?}");
        admin.put(&format!("/api/cluster/maintenance/{node}"), &()).await.unwrap().success().unwrap();
    }
}

#[tokio::test]
async fn a_dead_node_of_the_same_version_prevents_nothing() {
    let (cluster, admin, node) = start().await;
    cluster.kill(node).unwrap();

    reset_password(&admin).await.success().unwrap();
}

#[tokio::test]
async fn a_node_with_an_empty_disk_waits_until_an_earlier_version_is_upgraded() {
    let (cluster, _, outdated) = start().await;
    let stand_in = downgrade(&cluster, outdated, &[]).await;
    let node = (outdated + 1) % 3;

    cluster.erase(node).unwrap();
    cluster.restart(node).await.unwrap();
    let client = cluster.client(node).unwrap();
    let reason = format!("node {outdated} to be upgraded");
    until(&reason, async || client.get("/api/health").await.unwrap().text.contains(&reason)).await;

    stand_in.abort();
    stand_in.await.unwrap_err();
    cluster.restart(outdated).await.unwrap();
    cluster.wait_until_serving(node).await.unwrap();
}
