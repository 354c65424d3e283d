//! Tests planned restarts: a node that receives SIGTERM leaves the cluster as if nothing had happened.

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use crate::support::{cluster, cluster_with, follower, login, until};
use reference_cluster::{Answer, Client, ClientError, Cluster, ClusterOptions};
use serde_json::json;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;

/// Somebody who books and cancels one seat again and again.
struct Traveller {
    client: Client,
    seat: &'static str,
    /// With keys, a request that a node does not answer goes to the next one, as in the application. Without keys,
    /// every request has to be answered by the first node.
    keys: bool,
}

impl Traveller {
    /// Returns the id of the reservation.
    async fn book(&mut self, cluster: &Cluster, number: usize) -> String {
        let wanted = json!({ "userId": self.client.user_id, "providerId": "provider", "vehicleId": "v-mtl-qc",
                             "seatId": format!("v-mtl-qc-{}", self.seat) });
        let key = self.keys.then(|| format!("{}-{number}", self.seat));
        let wanted = serde_json::from_value(wanted).unwrap();
        let booked = self.anywhere(cluster, async |client| client.book(&wanted, key.as_deref()).await).await;
        let id = booked["id"].as_str().unwrap().to_owned();
        let cancel = format!("/reservations/{id}/cancel");
        self.anywhere(cluster, async |client| client.put(&cancel, &json!({})).await).await;
        id
    }

    async fn anywhere(
        &mut self,
        cluster: &Cluster,
        send: impl AsyncFn(&Client) -> Result<Answer, ClientError>,
    ) -> serde_json::Value {
        for next in cluster.urls() {
            match send(&self.client).await {
                Ok(answer) => return answer.success().unwrap().value(),
                Err(error) => assert!(self.keys, "{error}"),
            }
            self.client = self.client.at(next);
        }
        send(&self.client).await.unwrap().success().unwrap().value()
    }
}

/// Books at every node while `restart` stops and starts `node`, and checks that each booking is stored once. Those who
/// use another node have no keys.
pub async fn unnoticed(cluster: &Cluster, node: usize, restart: impl Future<Output = ()>) {
    let user = login(cluster, 0, "user").await;
    let stored = async |at: usize| -> BTreeSet<String> {
        user.at(cluster.url(at)).reservations().await.unwrap().into_iter().map(|one| one.id).collect()
    };
    let before = stored(0).await;
    let (stop, booked) = (&AtomicBool::new(false), &AtomicUsize::new(0));
    let travel = async |at: usize| {
        let seat = ["1A", "1B", "1C"][at];
        let mut traveller = Traveller { client: user.at(cluster.url(at)), seat, keys: at == node };
        let (mut ids, mut slowest) = (Vec::new(), Duration::ZERO);
        while !stop.load(Ordering::Relaxed) {
            let started = Instant::now();
            ids.push(traveller.book(cluster, before.len() + ids.len()).await);
            slowest = slowest.max(started.elapsed());
            booked.fetch_add(1, Ordering::Relaxed);
            // Limits the load, so that a restarted node catches up.
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
        println!("the slowest booking and cancellation at node {at} took {slowest:?}");
        ids
    };
    let operate = async {
        let some_more = async || {
            let goal = booked.load(Ordering::Relaxed) + 6;
            until("bookings", async || booked.load(Ordering::Relaxed) >= goal).await;
        };
        some_more().await;
        restart.await;
        some_more().await;
        stop.store(true, Ordering::Relaxed);
    };
    let (first, second, third, ()) = tokio::join!(travel(0), travel(1), travel(2), operate);
    let mut answered = [first, second, third].concat();
    answered.sort();
    for at in 0..3 {
        assert_eq!(stored(at).await.difference(&before).cloned().collect::<Vec<_>>(), answered, "at node {at}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn no_write_fails_or_happens_twice_while_one_leader_after_another_is_restarted() {
    let cluster = cluster().await;
    for _ in 0..3 {
        let leader = cluster.wait_for_leader().await.unwrap();
        unnoticed(&cluster, leader, async {
            cluster.terminate(leader).await.unwrap();
            cluster.restart(leader).await.unwrap();
            cluster.wait_until_serving(leader).await.unwrap();
        })
        .await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn no_write_fails_or_happens_twice_while_a_follower_is_restarted() {
    let cluster = cluster().await;
    let node = follower(&cluster).await;
    unnoticed(&cluster, node, async {
        cluster.terminate(node).await.unwrap();
        cluster.restart(node).await.unwrap();
        cluster.wait_until_serving(node).await.unwrap();
    })
    .await;
}

#[tokio::test]
async fn when_a_leader_has_ended_another_node_leads_already() {
    let cluster = cluster_with(ClusterOptions { election_ms: Some((1_000, 2_000)), ..ClusterOptions::default() }).await;
    let leader = cluster.wait_for_leader().await.unwrap();
    cluster.terminate(leader).await.unwrap();
    assert!(cluster.leader().await.is_some());
}

#[tokio::test]
async fn a_leader_without_a_successor_ends_too() {
    let cluster = cluster().await;
    let leader = cluster.wait_for_leader().await.unwrap();
    cluster.kill((leader + 1) % 3).unwrap();
    cluster.pause((leader + 2) % 3).unwrap();
    cluster.terminate(leader).await.unwrap();
}

#[tokio::test]
async fn a_write_that_a_leader_has_begun_to_receive_is_answered_before_it_ends() {
    let cluster = cluster().await;
    let leader = cluster.wait_for_leader().await.unwrap();
    let user = login(&cluster, leader, "user").await;
    let body = serde_json::to_string(&user.wanted_seat("v-mtl-qc", "1A").await.unwrap()).unwrap();
    let (token, length) = (user.token.as_ref().unwrap(), body.len());
    let mut connection = TcpStream::connect(cluster.url(leader).trim_start_matches("http://")).await.unwrap();
    let head = format!(
        "POST /reservations/ HTTP/1.1\r\nHost: node\r\nAuthorization: Bearer {token}\r\nContent-Length: {length}\r\n\
         Expect: 100-continue\r\n\r\n"
    );
    connection.write_all(head.as_bytes()).await.unwrap();
    connection.read_exact(&mut [0; "HTTP/1.1 100 Continue\r\n\r\n".len()]).await.unwrap();
    let finish = async {
        until("the port to close", async || cluster.health(leader).await.is_none()).await;
        connection.write_all(body.as_bytes()).await.unwrap();
        let mut answer = String::new();
        connection.read_to_string(&mut answer).await.unwrap();
        answer
    };
    let (ended, answer) = tokio::join!(cluster.terminate(leader), finish);
    ended.unwrap();
    assert!(answer.starts_with("HTTP/1.1 201"), "{answer}");
}
