//! Tests the transfer of leadership: authorisation, refusals, and that no request fails or is applied twice
//! meanwhile.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use crate::support::{cluster, cluster_with, follower, login};
use reference_cluster::{Client, Cluster, ClusterOptions};
use serde_json::json;
use tokio::task::JoinSet;

const ELECT: &str = "/api/cluster/elect";
/// The longest election timeout of a node, which is the duration of the leader's lease.
const LEASE: Duration = Duration::from_millis(500);
const PEOPLE: [&str; 3] = ["user", "user2", "admin"];

async fn elect(client: &Client) -> (u16, serde_json::Value) {
    let answer = client.post(ELECT, &json!({})).await.unwrap();
    (answer.status, answer.value())
}

/// The reservations of one user, and the longest time between two answered requests.
struct Booked {
    ids: Vec<String>,
    failed: Vec<String>,
    longest: Duration,
}

/// Reserves and cancels seats at one node until it is stopped. In some rounds, idempotency keys are used.
async fn book(client: Client, vehicle: &'static str, keys: Option<usize>, stop: Arc<AtomicBool>) -> Booked {
    let mut booked = Booked { ids: Vec::new(), failed: Vec::new(), longest: Duration::ZERO };
    let seats: Vec<String> =
        client.seats(vehicle).await.unwrap().into_iter().filter(|seat| seat.available).map(|seat| seat.label).collect();
    let mut last = Instant::now();
    for (number, label) in seats.iter().cycle().enumerate() {
        if stop.load(Ordering::Relaxed) {
            break;
        }
        let wanted = client.wanted_seat(vehicle, label).await.unwrap();
        let key = keys.map(|round| format!("{vehicle}-{round}-{number}"));
        let id = match client.book(&wanted, key.as_deref()).await {
            Ok(answer) if answer.status == 201 => answer.value()["id"].as_str().unwrap().to_owned(),
            other => {
                booked.failed.push(format!("{other:?}"));
                continue;
            }
        };
        booked.longest = booked.longest.max(last.elapsed());
        last = Instant::now();
        let cancelled = client.put(&format!("/reservations/{id}/cancel"), &json!({})).await;
        if !cancelled.as_ref().is_ok_and(|answer| answer.status == 200) {
            booked.failed.push(format!("cancel: {cancelled:?}"));
        }
        booked.ids.push(id);
    }
    booked
}

/// Returns all stored reservations.
async fn stored(cluster: &Cluster) -> BTreeSet<String> {
    let mut stored = BTreeSet::new();
    for account in PEOPLE {
        let here = login(cluster, 0, account).await.reservations().await.unwrap();
        stored.extend(here.into_iter().map(|reservation| reservation.id));
    }
    stored
}

/// Makes reservations at every node, with and without keys, while `change` is running. Returns the longest
/// interruption for any user.
async fn under_load(cluster: &Cluster, round: usize, change: impl Future<Output = ()>) -> Duration {
    let before = stored(cluster).await;
    let stop = Arc::new(AtomicBool::new(false));
    let mut bookers = JoinSet::new();
    let vehicles = ["v-mtl-qc", "v-qc-mtl", "v-mtl-trb"];
    for (node, account) in PEOPLE.into_iter().enumerate() {
        let client = login(cluster, node, account).await;
        bookers.spawn(book(client, vehicles[node], (node != 1).then_some(round), stop.clone()));
    }
    tokio::time::sleep(Duration::from_millis(300)).await;
    change.await;
    tokio::time::sleep(Duration::from_millis(500)).await;
    stop.store(true, Ordering::Relaxed);
    let (mut ids, mut longest) = (Vec::new(), Duration::ZERO);
    while let Some(booked) = bookers.join_next().await {
        let booked = booked.unwrap();
        assert!(booked.failed.is_empty(), "{:?}", booked.failed);
        assert!(!booked.ids.is_empty(), "no seat was booked");
        longest = longest.max(booked.longest);
        ids.extend(booked.ids);
    }
    // Every acknowledged reservation exists exactly once, and no other one exists.
    let count = ids.len();
    let answered: BTreeSet<String> = ids.into_iter().collect();
    assert_eq!(answered.len(), count, "two bookings received the same id");
    let new: BTreeSet<String> = stored(cluster).await.difference(&before).cloned().collect();
    assert_eq!(answered, new, "bookings that were answered, and those that are stored");
    longest
}

#[tokio::test(flavor = "multi_thread")]
async fn a_follower_is_made_the_leader_and_no_booking_fails_or_happens_twice() {
    let cluster = cluster().await;
    let mut stalls = Vec::new();
    for round in 0..3 {
        let target = follower(&cluster).await;
        let admin = login(&cluster, target, "admin").await;
        let before = cluster.health(target).await.unwrap().term;
        let mut took = Duration::ZERO;
        let stall = under_load(&cluster, round, async {
            let started = Instant::now();
            let (status, body) = elect(&admin).await;
            took = started.elapsed();
            assert_eq!(status, 202, "{body}");
            assert!(body["term"].as_u64().unwrap() > before, "{body}");
        })
        .await;
        assert_eq!(cluster.wait_for_leader().await.unwrap(), target);
        println!("node {target} leads after {took:?}; the longest stall of a booking was {stall:?}");
        stalls.push(stall);
    }
    stalls.sort_unstable();
    let goal = LEASE + Duration::from_millis(300);
    println!("median stall {:?}, goal {goal:?}", stalls[1]);
    // A busy machine may take longer. An election after a crash takes at least twice as long.
    assert!(stalls[1] < goal * 3, "{stalls:?}");
    // Regular elections still work.
    let leader = cluster.wait_for_leader().await.unwrap();
    let started = Instant::now();
    cluster.kill(leader).unwrap();
    cluster.wait_for_leader().await.unwrap();
    println!("after a crash the cluster has a leader in {:?}", started.elapsed());
}

#[tokio::test]
async fn among_three_nodes_writes_wait_neither_for_a_lease_nor_for_a_frozen_node() {
    let lease_ms = 4_000;
    let options = ClusterOptions { election_ms: Some((1_000, lease_ms)), ..ClusterOptions::default() };
    let cluster = cluster_with(options).await;
    let target = follower(&cluster).await;
    let admin = login(&cluster, target, "admin").await;
    cluster.pause((target + 1) % 3).unwrap();
    let (status, body) = elect(&admin).await;
    assert_eq!(status, 202, "{body}");
    assert!(body["stalledMs"].as_u64().unwrap() < lease_ms / 2, "{body}");
}

#[tokio::test(flavor = "multi_thread")]
async fn among_five_nodes_a_follower_is_made_the_leader_too() {
    let cluster = cluster_with(ClusterOptions { nodes: 5, ..ClusterOptions::default() }).await;
    let target = follower(&cluster).await;
    let admin = login(&cluster, target, "admin").await;
    under_load(&cluster, 0, async {
        let (status, body) = elect(&admin).await;
        assert_eq!(status, 202, "{body}");
        println!("{body}");
    })
    .await;
    assert_eq!(cluster.wait_for_leader().await.unwrap(), target);
}

#[tokio::test]
async fn it_is_for_administrators_and_says_why_it_does_not() {
    let cluster = cluster().await;
    let leader = cluster.wait_for_leader().await.unwrap();
    let target = (leader + 1) % 3;
    assert_eq!(elect(&cluster.client(target).unwrap()).await.0, 401);
    assert_eq!(elect(&login(&cluster, target, "user").await).await.0, 403);
    let admin = login(&cluster, leader, "admin").await;
    let (status, body) = elect(&admin).await;
    assert_eq!((status, body["error"].as_str()), (409, Some("already_leader")));
    let [here, there] = [target, (leader + 2) % 3].map(|node| admin.at(cluster.url(node)));
    let (first, second) = tokio::join!(elect(&here), elect(&there));
    let statuses = [first.0, second.0];
    assert!(statuses.contains(&409), "two concurrent elections: {first:?} {second:?}");
    for (status, body) in [first, second] {
        assert!(status == 202 || body["error"] == "busy" || body["error"] == "already_leader", "{status} {body}");
    }
    cluster.wait_for_leader().await.unwrap();
}

#[tokio::test]
async fn without_a_majority_nothing_is_changed() {
    let cluster = cluster().await;
    let leader = cluster.wait_for_leader().await.unwrap();
    let [target, other] = [(leader + 1) % 3, (leader + 2) % 3];
    let admin = login(&cluster, target, "admin").await;
    cluster.kill(other).unwrap();
    cluster.kill(leader).unwrap();
    let started = Instant::now();
    // The node may not know this yet.
    let refused = loop {
        let (status, body) = elect(&admin).await;
        assert_eq!(status, 409, "{body}");
        if body["error"] == "no_majority" {
            break started.elapsed();
        }
        assert!(started.elapsed() < Duration::from_secs(10), "{body}");
    };
    println!("refused after {refused:?}");
    cluster.restart(other).await.unwrap();
    cluster.restart(leader).await.unwrap();
    cluster.wait_for_leader().await.unwrap();
    login(&cluster, target, "user").await.book_any("v-mtl-qc").await.unwrap();
}

/// A node that is far behind catches up as soon as the leader reaches it. Therefore the request to the leader names a
/// node that is down.
#[tokio::test(flavor = "multi_thread")]
async fn the_leader_does_not_stand_aside_for_a_node_that_is_far_behind() {
    let cluster = cluster().await;
    let leader = cluster.wait_for_leader().await.unwrap();
    let away = (leader + 1) % 3;
    let user = login(&cluster, leader, "user").await;
    cluster.kill(away).unwrap();
    let nodes = cluster.as_a_node().await.unwrap();
    let asked = json!({ "candidate": away, "turn": 1 });
    let limit = Duration::from_secs(5);
    let wanted = user.wanted_seat("v-mtl-qc", "1A").await.unwrap();
    for _ in 0..110 {
        let booked = user.book(&wanted, None).await.unwrap().success().unwrap().value();
        let id = booked["id"].as_str().unwrap();
        user.put(&format!("/reservations/{id}/cancel"), &json!({})).await.unwrap().success().unwrap();
    }
    let answer: serde_json::Value = nodes.post(leader as u64, "/raft/aside", &asked, limit).await.unwrap();
    assert_eq!(answer, json!("Behind"));
    let started = Instant::now();
    user.book_any("v-qc-mtl").await.unwrap();
    assert!(started.elapsed() < limit, "writes are not delayed");
    // For a candidate that is up to date the leader stands aside, and resumes by itself if there is no election.
    let other = (leader + 2) % 3;
    let asked = json!({ "candidate": other, "turn": 2 });
    let answer: serde_json::Value = nodes.post(leader as u64, "/raft/aside", &asked, limit).await.unwrap();
    assert!(answer["Aside"]["leads_up_to"].as_u64().is_some(), "{answer}");
    let busy: serde_json::Value =
        nodes.post(leader as u64, "/raft/aside", &json!({ "candidate": other, "turn": 3 }), limit).await.unwrap();
    assert_eq!(busy, json!("Busy"));
    let started = Instant::now();
    user.book_any("v-qc-mtl").await.unwrap();
    println!("a write was held for {:?} while nobody was elected", started.elapsed());
}

/// If the candidate dies during the transfer, the other nodes resume by themselves.
#[tokio::test(flavor = "multi_thread")]
async fn whatever_was_switched_off_is_on_again_if_the_caller_dies() {
    let cluster = cluster().await;
    let target = follower(&cluster).await;
    let (nodes, asked) = (cluster.as_a_node().await.unwrap(), json!({ "candidate": target, "turn": 1 }));
    for other in (0..3).filter(|node| *node != target) {
        let answer: serde_json::Value =
            nodes.post(other as u64, "/raft/aside", &asked, Duration::from_secs(5)).await.unwrap();
        assert!(answer["Aside"].is_object(), "{answer}");
    }
    cluster.kill(target).unwrap();
    let started = Instant::now();
    let leader = cluster.wait_for_leader().await.unwrap();
    login(&cluster, leader, "user").await.book_any("v-mtl-qc").await.unwrap();
    println!("bookings go on {:?} after the candidate died", started.elapsed());
    assert!(started.elapsed() < Duration::from_secs(5));
    // Elections are possible again too.
    cluster.restart(target).await.unwrap();
    cluster.wait_until_serving(target).await.unwrap();
    cluster.kill(cluster.wait_for_leader().await.unwrap()).unwrap();
    cluster.wait_for_leader().await.unwrap();
}
