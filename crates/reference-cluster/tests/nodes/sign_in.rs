//! A token is issued for the present password and for no other, however far a node lags and whatever is repeated.

use std::time::Duration;

use reference_cluster::{Answer, Client, Cluster, ClusterOptions};
use reqwest::Method;
use serde_json::json;

use crate::support::{cluster_with, follower, login, steady_cluster};

const USER: &str = "user@vcube.test";

/// Returns a cluster with links, its leader and a follower.
async fn linked_cluster() -> (Cluster, usize, usize) {
    let options = ClusterOptions { with_links: true, election_ms: Some((3_000, 6_000)), ..ClusterOptions::default() };
    let cluster = cluster_with(options).await;
    let leader = cluster.wait_for_leader().await.unwrap();
    let follower = follower(&cluster).await;
    (cluster, leader, follower)
}

async fn sign_in(at: &Client, email: &str, password: &str) -> u16 {
    at.post("/api/auth/login", &json!({ "email": email, "password": password })).await.unwrap().status
}

async fn reset(admin: &Client, temporary: &str) {
    let body = json!({ "temporaryPassword": temporary });
    admin.put("/api/admin/users/user/temporary-password", &body).await.unwrap().success().unwrap();
}

async fn replace(at: &Client, temporary: &str, new: &str) {
    let body = json!({ "email": USER, "temporaryPassword": temporary, "newPassword": new });
    at.post("/api/auth/temporary-password", &body).await.unwrap().success().unwrap();
}

/// Changes the password, with the new one as the idempotency key.
async fn change(user: &Client, current: &str, new: &str) -> Answer {
    let request = user.request(Method::POST, "/api/auth/password").header("Idempotency-Key", new);
    user.send(request.json(&json!({ "currentPassword": current, "newPassword": new }))).await.unwrap()
}

#[tokio::test]
async fn a_distant_follower_knows_a_password_as_soon_as_it_is_set() {
    let (cluster, leader, follower) = linked_cluster().await;
    let user = login(&cluster, leader, "user").await;
    let admin = login(&cluster, leader, "admin").await;
    let at_leader = cluster.client(leader).unwrap();
    let at_follower = cluster.client(follower).unwrap();
    cluster.delay_links(Duration::from_millis(30)).unwrap();

    let account = json!({ "email": "ana@vcube.test", "password": "first", "fullName": "Ana", "phone": "1" });
    at_leader.post("/api/auth/register/user", &account).await.unwrap().success().unwrap();
    assert_eq!(sign_in(&at_follower, "ana@vcube.test", "first").await, 200);

    change(&user, "user-demo", "changed").await.success().unwrap();
    assert_eq!(sign_in(&at_follower, USER, "changed").await, 200);

    reset(&admin, "temporary").await;
    assert_eq!(sign_in(&at_follower, USER, "changed").await, 401);

    reset(&admin, "temporary again").await;
    assert_eq!(sign_in(&at_follower, USER, "temporary again").await, 403);

    replace(&at_leader, "temporary again", "my own").await;
    assert_eq!(sign_in(&at_follower, USER, "my own").await, 200);
}

#[tokio::test]
async fn a_follower_that_receives_no_entries_leaves_a_sign_in_to_the_leader() {
    let (cluster, leader, follower) = linked_cluster().await;
    let user = login(&cluster, leader, "user").await;
    let at_follower = cluster.client(follower).unwrap();

    cluster.cut(leader, follower).unwrap();
    change(&user, "user-demo", "changed").await.success().unwrap();

    assert_eq!(sign_in(&at_follower, USER, "user-demo").await, 401);
    assert_eq!(sign_in(&at_follower, USER, "changed").await, 200);
}

#[tokio::test]
async fn a_node_without_a_quorum_still_signs_people_in() {
    let (cluster, leader, follower) = linked_cluster().await;
    for (from, to) in [(0, 1), (0, 2), (1, 0), (1, 2), (2, 0), (2, 1)] {
        cluster.cut(from, to).unwrap();
    }

    for node in [follower, leader] {
        assert_eq!(sign_in(&cluster.client(node).unwrap(), USER, "user-demo").await, 200, "node {node}");
    }
}

/// Regression test: the repetition received a token that outlived the administrator's reset.
#[tokio::test]
async fn a_repeated_change_of_password_gets_no_token_after_a_reset() {
    let cluster = steady_cluster(1).await;
    let admin = login(&cluster, 0, "admin").await;
    let before = login(&cluster, 0, "user").await;
    change(&before, "user-demo", "changed").await.success().unwrap();
    let mut after = before.clone();
    after.login(USER, "changed").await.unwrap();

    for temporary in ["temporary", "changed"] {
        reset(&admin, temporary).await;
        for user in [&before, &after] {
            assert_eq!(change(user, "user-demo", "changed").await.status, 401, "reset to {temporary}");
        }
    }

    replace(&cluster.client(0).unwrap(), "changed", "my own").await;
    assert_eq!(change(&before, "user-demo", "changed").await.status, 401);
}

#[tokio::test]
async fn a_repeated_change_of_password_gets_no_token_after_a_later_change() {
    let cluster = steady_cluster(1).await;
    let first = login(&cluster, 0, "user").await;
    change(&first, "user-demo", "changed").await.success().unwrap();

    let mut second = first.clone();
    second.login(USER, "changed").await.unwrap();
    change(&second, "changed", "changed-again").await.success().unwrap();

    assert_eq!(change(&first, "user-demo", "changed").await.status, 401);
    assert_eq!(change(&second, "changed", "changed-again").await.status, 200);
}
