//! Tests taking a node out of service and returning it.

use std::process::Stdio;

use crate::restarts::unnoticed;
use crate::support::{cluster, cluster_with, follower, login, until};
use reference_cluster::harness::ports::free_port;
use reference_cluster::wire::Maintenance;
use reference_cluster::wire::MaintenanceState::{self, Leaving, Ready, Returning};
use reference_cluster::{Answer, Client, Cluster, ClusterOptions, EventStream};
use reqwest::Method;
use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader};

const LIST: &str = "/api/cluster/maintenance";
const MARK: &str = "x-node-maintenance";

async fn ask(client: &Client, method: Method, node: impl std::fmt::Display) -> Answer {
    client.send(client.request(method, &format!("{LIST}/{node}"))).await.unwrap()
}

async fn state(client: &Client, node: usize) -> Option<MaintenanceState> {
    let listed: Maintenance = client.get_fresh(LIST).await.unwrap().success().unwrap().json().unwrap();
    listed.state_of(node as u64)
}

fn assert_refused(answer: &Answer, code: &str) {
    assert_eq!((answer.status, answer.value()["error"].as_str()), (409, Some(code)), "{}", answer.text);
}

/// Takes `node` out of service, and waits until it is safe to stop and knows about its maintenance.
async fn drain(cluster: &Cluster, node: usize) {
    cluster.begin_maintenance(node).await.unwrap();
    cluster.wait_for_maintenance(node, Some(Ready)).await.unwrap();
    cluster.wait_until_serving(node).await.unwrap();
}

/// Returns the leader and the two followers.
async fn roles(cluster: &Cluster) -> [usize; 3] {
    let leader = cluster.wait_for_leader().await.unwrap();
    [leader, (leader + 1) % 3, (leader + 2) % 3]
}

#[tokio::test]
async fn administrators_take_a_node_out_at_any_node_and_researchers_may_look() {
    let cluster = cluster().await;
    let [_, here, out] = roles(&cluster).await;
    let (admin, researcher) = (login(&cluster, here, "admin").await, login(&cluster, here, "researcher").await);
    let (user, nobody) = (login(&cluster, here, "user").await, cluster.client(here).unwrap());
    for method in [Method::PUT, Method::DELETE] {
        for (client, status) in [(&nobody, 401), (&user, 403), (&researcher, 403)] {
            assert_eq!(ask(client, method.clone(), out).await.status, status);
        }
        for unknown in ["3", "-1", "x", "99999999999999999999"] {
            assert_eq!(ask(&admin, method.clone(), unknown).await.status, 404, "{unknown}");
        }
    }
    for (client, status) in [(&nobody, 401), (&user, 403), (&researcher, 200)] {
        assert_eq!(client.get(LIST).await.unwrap().status, status);
    }
    assert_eq!(ask(&admin, Method::DELETE, out).await.value(), json!({ "nodes": [] }));
    let first = ask(&admin, Method::PUT, out).await.success().unwrap().value();
    let since = first["nodes"][0]["since"].as_str().unwrap();
    assert!(chrono::DateTime::parse_from_rfc3339(since).is_ok(), "{since}");
    assert_eq!(ask(&admin, Method::PUT, out).await.value()["nodes"][0]["since"], since);
    let listed = json!({ "nodes": [{ "nodeId": out, "state": "ready", "since": since, "by": "Alice Tremblay" }] });
    until("the list", async || researcher.get(LIST).await.unwrap().value() == listed).await;
}

#[tokio::test]
async fn a_node_in_maintenance_serves_and_marks_every_response_and_all_nodes_list_it() {
    let cluster = cluster().await;
    let out = follower(&cluster).await;
    drain(&cluster, out).await;
    for node in 0..3 {
        let health = cluster.wait_until_serving(node).await.unwrap();
        assert!(health.features.contains(&"maintenance".to_owned()));
        assert_eq!(health.maintenance, [out as u64]);
        let (user, mark) = (login(&cluster, node, "user").await, (node == out).then_some("true"));
        let wanted = user.wanted_seat("v-mtl-qc", &format!("{}A", node + 1)).await.unwrap();
        let booked = user.book(&wanted, None).await.unwrap();
        assert_eq!((booked.status, booked.header(MARK)), (201, mark));
        for (path, status) in [("/api/health", 200), (LIST, 403), ("/nothing", 404), ("/api/health?minIndex=999", 425)]
        {
            let request = user.request(Method::GET, path).header("Origin", "http://localhost:5173");
            let answer = user.send(request).await.unwrap();
            assert_eq!((answer.status, answer.header(MARK)), (status, mark), "{path} at {node}");
            assert!(answer.header("access-control-expose-headers").unwrap().contains(MARK));
        }
        let stream = EventStream::open(&user, "/api/metrics/raft/events/stream", None).await.unwrap();
        assert_eq!(stream.headers().get(MARK).map(|value| value.to_str().unwrap()), mark);
    }
    cluster.end_maintenance(out).await.unwrap();
    assert!(cluster.wait_until_serving(out).await.unwrap().maintenance.is_empty());
    assert_eq!(cluster.client(out).unwrap().get("/api/health").await.unwrap().header(MARK), None);
}

#[tokio::test(flavor = "multi_thread")]
async fn no_write_fails_or_happens_twice_while_one_leader_after_another_is_taken_out_and_restarted() {
    let cluster = cluster().await;
    for _ in 0..3 {
        let leader = cluster.wait_for_leader().await.unwrap();
        unnoticed(&cluster, leader, async {
            drain(&cluster, leader).await;
            assert_eq!(cluster.health(leader).await.unwrap().role, "follower");
            cluster.terminate(leader).await.unwrap();
            cluster.restart(leader).await.unwrap();
            cluster.end_maintenance(leader).await.unwrap();
            cluster.wait_for_maintenance(leader, None).await.unwrap();
        })
        .await;
    }
}

#[tokio::test]
async fn of_two_requests_at_once_one_passes() {
    let cluster = cluster().await;
    let here = login(&cluster, 0, "admin").await;
    let there = here.at(cluster.url(1));
    let (first, second) = tokio::join!(ask(&here, Method::PUT, 0), ask(&there, Method::PUT, 1));
    let (passed, refused) = if first.status == 200 { (first, second) } else { (second, first) };
    assert_eq!(passed.json::<Maintenance>().unwrap().nodes.len(), 1);
    assert_refused(&refused, "no_majority");
}

#[tokio::test]
async fn a_node_is_not_taken_out_where_another_has_just_failed() {
    let cluster = cluster().await;
    let [leader, failed, other] = roles(&cluster).await;
    let admin = login(&cluster, leader, "admin").await;
    cluster.kill(failed).unwrap();
    for node in [leader, other] {
        assert_refused(&ask(&admin, Method::PUT, node).await, "no_majority");
    }
    cluster.pause(other).unwrap();
    assert_refused(&ask(&admin, Method::PUT, failed).await, "no_majority");
}

#[tokio::test]
async fn a_node_that_answers_but_is_behind_does_not_count() {
    let options = ClusterOptions { with_links: true, election_ms: Some((3_000, 6_000)), ..ClusterOptions::default() };
    let cluster = cluster_with(options).await;
    let [leader, behind, out] = roles(&cluster).await;
    drain(&cluster, out).await;
    let admin = login(&cluster, out, "admin").await;
    cluster.cut(leader, behind).unwrap();
    admin.book_any("v-mtl-qc").await.unwrap();
    assert_eq!(state(&admin, out).await, Some(Leaving));
    cluster.heal(leader, behind).unwrap();
    until("ready", async || state(&admin, out).await == Some(Ready)).await;
}

#[tokio::test]
async fn it_is_not_safe_to_stop_while_another_node_is_down_and_bookings_go_on() {
    let cluster = cluster().await;
    let [leader, out, other] = roles(&cluster).await;
    drain(&cluster, out).await;
    let admin = login(&cluster, out, "admin").await;
    cluster.kill(leader).unwrap();
    assert_eq!(state(&admin, out).await, Some(Leaving));
    until("the other node to lead", async || cluster.leader().await == Some(other)).await;
    admin.book_any("v-mtl-qc").await.unwrap();
    assert_eq!(state(&admin, out).await, Some(Leaving));
    cluster.restart(leader).await.unwrap();
    cluster.wait_for_maintenance(out, Some(Ready)).await.unwrap();
    cluster.kill(leader).unwrap();
    assert_eq!(ask(&admin, Method::DELETE, out).await.status, 200);
}

#[tokio::test]
async fn it_starts_no_election_that_another_node_can_win_and_cannot_be_elected_by_hand() {
    let cluster = cluster_with(ClusterOptions { election_ms: Some((900, 1_000)), ..ClusterOptions::default() }).await;
    let out = follower(&cluster).await;
    drain(&cluster, out).await;
    let admin = login(&cluster, out, "admin").await;
    assert_refused(&admin.post("/api/cluster/elect", &json!({})).await.unwrap(), "in_maintenance");
    for _ in 0..3 {
        let leader = cluster.wait_for_leader().await.unwrap();
        cluster.kill(leader).unwrap();
        assert_ne!(cluster.wait_for_leader().await.unwrap(), out);
        cluster.restart(leader).await.unwrap();
        cluster.wait_for_maintenance(out, Some(Ready)).await.unwrap();
    }
}

#[tokio::test]
async fn it_leads_if_no_other_node_can_win_and_hands_over_when_one_has_caught_up() {
    let cluster = cluster().await;
    let [leader, out, behind] = roles(&cluster).await;
    drain(&cluster, out).await;
    let user = login(&cluster, out, "user").await;
    cluster.kill(behind).unwrap();
    user.book_any("v-mtl-qc").await.unwrap();
    cluster.kill(leader).unwrap();
    cluster.restart(behind).await.unwrap();
    until("the node that was behind to lead", async || cluster.leader().await == Some(behind)).await;
    user.book_any("v-mtl-qc").await.unwrap();
    assert_eq!(user.reservations().await.unwrap().len(), 2);
}

#[tokio::test]
async fn a_leader_that_ends_is_succeeded_by_a_node_in_service() {
    let cluster = cluster().await;
    let leader = cluster.wait_for_leader().await.unwrap();
    let mut others = (0..3).filter(|node| *node != leader);
    let (out, in_service) = (others.next().unwrap(), others.next().unwrap());
    drain(&cluster, out).await;
    cluster.terminate(leader).await.unwrap();
    assert_eq!(cluster.leader().await, Some(in_service));
}

#[tokio::test]
async fn a_node_is_returning_until_it_has_caught_up() {
    let cluster = cluster().await;
    let [leader, out, other] = roles(&cluster).await;
    drain(&cluster, out).await;
    cluster.terminate(out).await.unwrap();
    let admin = login(&cluster, leader, "admin").await;
    assert_eq!(cluster.end_maintenance(out).await.unwrap().state_of(out as u64), Some(Returning));
    assert_refused(&ask(&admin, Method::PUT, other).await, "no_majority");
    assert_eq!(state(&admin, out).await, Some(Returning));
    cluster.restart(out).await.unwrap();
    cluster.wait_for_maintenance(out, None).await.unwrap();
}

#[tokio::test]
async fn a_restarted_node_knows_its_maintenance_without_a_leader_from_its_log_and_from_a_snapshot() {
    let cluster = cluster_with(ClusterOptions { snapshot_every: Some(10), ..ClusterOptions::default() }).await;
    drain(&cluster, 1).await;
    for bookings in [0, 25] {
        let user = login(&cluster, 1, "user").await;
        for _ in 0..bookings {
            user.book_any("v-mtl-qc").await.unwrap();
        }
        cluster.stop().await.unwrap();
        cluster.restart(1).await.unwrap();
        assert_eq!(cluster.client(1).unwrap().get("/api/health").await.unwrap().header(MARK), Some("true"));
        for other in [0, 2] {
            cluster.restart(other).await.unwrap();
        }
        cluster.wait_for_maintenance(1, Some(Ready)).await.unwrap();
    }
}

#[tokio::test]
async fn an_older_backend_has_no_maintenance() {
    let cluster = cluster_with(ClusterOptions { nodes: 1, older: true, ..ClusterOptions::default() }).await;
    let admin = login(&cluster, 0, "admin").await;
    assert_eq!(admin.get("/api/health").await.unwrap().value(), json!({ "status": "UP" }));
    assert_eq!(admin.get(LIST).await.unwrap().status, 404);
    for method in [Method::PUT, Method::DELETE] {
        assert_eq!(ask(&admin, method, 0).await.status, 404);
    }
}

#[tokio::test]
async fn the_console_drains_a_node_and_resumes_it_first_from_a_freeze_and_then_from_its_maintenance() {
    let ports = [(); 3].map(|()| free_port().unwrap().to_string());
    let mut console = tokio::process::Command::new(env!("CARGO_BIN_EXE_vcube-node"))
        .args(["cluster", "--ports", &ports.join(",")])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .unwrap();
    let (mut input, mut output) =
        (console.stdin.take().unwrap(), BufReader::new(console.stdout.take().unwrap()).lines());
    output.next_line().await.unwrap();
    let node = Client::new(format!("http://127.0.0.1:{}", ports[1])).unwrap();
    for (typed, listed) in [("drain 1", json!([1])), ("stop 1\nresume 1", json!([1])), ("resume 1", json!([]))] {
        // The empty line is answered when the commands before it are done.
        input.write_all(format!("{typed}\n\n").as_bytes()).await.unwrap();
        output.next_line().await.unwrap();
        let health = async || -> Value { node.get("/api/health").await.unwrap().value() };
        until(typed, async || health().await["maintenance"] == listed).await;
    }
    drop(input);
    assert!(console.wait().await.unwrap().success());
}

#[tokio::test]
async fn a_leader_that_is_all_that_connects_the_others_is_refused() {
    let cluster = cluster_with(ClusterOptions { with_links: true, ..ClusterOptions::default() }).await;
    let leader = cluster.wait_for_leader().await.unwrap();
    let (one, other) = ((leader + 1) % 3, (leader + 2) % 3);
    cluster.cut(one, other).unwrap();
    cluster.cut(other, one).unwrap();
    let admin = login(&cluster, leader, "admin").await;
    assert_refused(&ask(&admin, Method::PUT, leader).await, "no_majority");
    ask(&admin, Method::PUT, one).await.success().unwrap();
}

/// Regression test: a node was safe to stop, and the others lost each other without it.
#[tokio::test]
async fn a_node_is_needed_while_a_firewall_keeps_the_others_from_opening_new_connections() {
    let cluster = cluster_with(ClusterOptions { with_links: true, ..ClusterOptions::default() }).await;
    let [leader, out, other] = roles(&cluster).await;
    let admin = login(&cluster, leader, "admin").await;
    drain(&cluster, out).await;

    cluster.refuse_new_connections(leader, other, true).unwrap();
    assert_eq!(state(&admin, out).await, Some(Leaving));
    cluster.refuse_new_connections(leader, other, false).unwrap();
    until("ready", async || state(&admin, out).await == Some(Ready)).await;
}

#[tokio::test]
async fn the_leader_is_needed_while_its_followers_have_only_old_connections_to_each_other() {
    let cluster = cluster_with(ClusterOptions { with_links: true, ..ClusterOptions::default() }).await;
    let [leader, one, other] = roles(&cluster).await;
    // A node connects to the others when it is asked about a maintenance.
    for out in [one, other] {
        drain(&cluster, out).await;
        state(&login(&cluster, out, "admin").await, out).await;
        ask(&login(&cluster, leader, "admin").await, Method::DELETE, out).await.success().unwrap();
        cluster.wait_for_maintenance(out, None).await.unwrap();
    }

    cluster.refuse_new_connections(one, other, true).unwrap();
    cluster.refuse_new_connections(other, one, true).unwrap();
    let admin = login(&cluster, leader, "admin").await;
    assert_refused(&ask(&admin, Method::PUT, leader).await, "no_majority");
}
