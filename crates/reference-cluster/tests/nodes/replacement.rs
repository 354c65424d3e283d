//! Tests nodes that return with an empty disk or at another address.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use reference_cluster::harness::ports::free_port;
use reference_cluster::wire::Delivery;
use reference_cluster::{Client, Cluster, ClusterOptions, EventStream};
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::process::{Child, Command};

use crate::support::{cluster, cluster_with, follower, login, steady_cluster, until};

const VEHICLE: &str = "v-mtl-qc";

/// A cluster beside which a test starts nodes by hand.
struct Site {
    cluster: Cluster,
    folder: TempDir,
}

impl Site {
    async fn start(options: ClusterOptions) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let cluster = cluster_with(ClusterOptions { data_dir: Some(folder.path().to_owned()), ..options }).await;
        Self { cluster, folder }
    }

    fn path(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    /// Returns the nodes' addresses, with a new one for `node`.
    fn urls_with_new(&self, node: usize) -> Vec<String> {
        let mut urls = self.cluster.urls();
        urls[node] = free_url();
        urls
    }
}

fn free_url() -> String {
    format!("http://127.0.0.1:{}", free_port().unwrap())
}

/// Starts a node with the secret in `folder`, and its data in the subfolder `data`.
fn start_node(folder: &Path, data: &str, id: usize, urls: &[String], more: &[&str]) -> Child {
    let peers: Vec<_> = urls.iter().enumerate().map(|(id, url)| format!("{id}={url}")).collect();
    let mut command = Command::new(env!("CARGO_BIN_EXE_vcube-node"));
    command.args(["--id", &id.to_string(), "--listen", urls[id].trim_start_matches("http://"), "--demo"]);
    command.args(["--peers", &peers.join(","), "--exit-with-parent"]).args(more);
    command.arg("--data").arg(folder.join(data)).arg("--secret-file").arg(folder.join("secret"));
    command.stdin(Stdio::piped()).stderr(Stdio::piped()).kill_on_drop(true).spawn().unwrap()
}

async fn health(url: &str) -> Value {
    let answer = Client::new(url).unwrap().get("/api/health").await;
    answer.map(|answer| answer.value()).unwrap_or_default()
}

async fn until_it_waits_for(url: &str, what: &str) {
    until(what, async || health(url).await["message"].as_str().is_some_and(|message| message.contains(what))).await;
}

async fn until_it_serves(url: &str) {
    until("a node to serve", async || health(url).await["quorum"] == true).await;
}

async fn reservations_at(user: &Client, url: &str) -> Vec<String> {
    let mut ids: Vec<_> = user.at(url).reservations().await.unwrap().into_iter().map(|one| one.id).collect();
    ids.sort();
    ids
}

/// Repeats a request at one node after another until it succeeds, as the application does.
async fn anywhere(cluster: &Cluster, user: &Client, send: impl Fn(&Client) -> reqwest::RequestBuilder) -> Value {
    let started = Instant::now();
    loop {
        for url in cluster.urls() {
            let client = user.at(url);
            match client.send(send(&client)).await {
                Ok(answer) if answer.status < 500 && answer.value()["error"] != "key_in_progress" => {
                    return answer.success().unwrap().value();
                }
                _ => assert!(started.elapsed() < Duration::from_secs(30), "no node accepts a write"),
            }
        }
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

/// Regression test: three of five nodes reported a cluster of three, and `/admin` called one of them safe to stop.
#[tokio::test]
async fn members_that_are_left_out_of_the_peers_are_still_reported_and_still_vote() {
    let site = Site::start(ClusterOptions::default()).await;
    let urls = site.cluster.urls();
    site.cluster.kill(0).unwrap();
    site.cluster.kill(1).unwrap();
    let _alone = start_node(site.folder.path(), "node-0", 0, &urls[..1], &[]);

    until_it_serves(&urls[0]).await;
    until("node 2 to form a majority with it", async || {
        let (own, other) = (health(&urls[0]).await, health(&urls[2]).await);
        own["leaderId"].is_u64() && own["leaderId"] != 1 && own["leaderId"] == other["leaderId"]
    })
    .await;
    let view = Client::new(&urls[0]).unwrap().get("/api/cluster/view").await.unwrap().value();
    assert_eq!(Vec::from_iter(view["peers"].as_array().unwrap().iter().map(|peer| &peer["url"])), [&urls[1], &urls[2]]);
}

/// Regression test: two replacements knew only the third node, and "one may fail" although they could not elect each other.
#[tokio::test]
async fn an_empty_node_whose_peers_lack_a_member_does_not_join_and_names_it() {
    let site = Site::start(ClusterOptions::default()).await;
    let urls = site.cluster.urls();
    site.cluster.kill(1).unwrap();
    let _new = start_node(site.folder.path(), "empty", 1, &urls[..2], &[]);

    until_it_waits_for(&urls[1], "a restart with node 2 in --peers").await;
}

#[tokio::test]
async fn a_node_does_not_start_with_the_data_of_another_and_says_whose_they_are() {
    let site = Site::start(ClusterOptions::default()).await;
    let booked = login(&site.cluster, 0, "user").await.book_any(VEHICLE).await.unwrap();
    let applied = health(&site.cluster.url(0)).await["lastApplied"].as_u64().unwrap();
    site.cluster.wait_applied(1, applied).await.unwrap();
    site.cluster.kill(1).unwrap();
    site.cluster.kill(2).unwrap();

    let mut mistaken = start_node(site.folder.path(), "node-1", 2, &site.cluster.urls(), &[]);
    let _keeps_it_running = mistaken.stdin.take();
    let output = mistaken.wait_with_output().await.unwrap();
    let message = String::from_utf8_lossy(&output.stderr);
    assert!(!output.status.success() && message.contains("belongs to node 1. Correct --id or --data"), "{message}");

    site.cluster.restart(1).await.unwrap();
    until_it_serves(&site.cluster.url(1)).await;
    assert_eq!(reservations_at(&login(&site.cluster, 1, "user").await, &site.cluster.url(1)).await, [booked.id]);
}

/// Regression test: the leader panicked when a follower's log had become shorter.
#[tokio::test]
async fn a_follower_with_an_empty_disk_rejoins_and_the_leader_stays() {
    let cluster = steady_cluster(3).await;
    let leader = cluster.wait_for_leader().await.unwrap();
    let node = follower(&cluster).await;
    let user = login(&cluster, leader, "user").await;
    let booked = user.book_any(VEHICLE).await.unwrap();
    let term = cluster.health(leader).await.unwrap().term;

    cluster.replace_disk(node).await.unwrap();

    assert_eq!(reservations_at(&user, &cluster.url(node)).await, [booked.id]);
    assert_eq!(cluster.health(leader).await.unwrap().term, term);
    cluster.kill(3 - leader - node).unwrap();
    user.book_any(VEHICLE).await.unwrap();
}

/// Regression test: the leader of the demo's build panicked.
#[tokio::test]
async fn a_follower_with_an_old_copy_of_its_data_is_left_out_until_its_disk_is_emptied() {
    let site = Site::start(ClusterOptions { election_ms: Some((3_000, 6_000)), ..ClusterOptions::default() }).await;
    let cluster = &site.cluster;
    let (leader, node) = (cluster.wait_for_leader().await.unwrap(), follower(cluster).await);
    let (file, copy) = (site.path(&format!("node-{node}/raft.redb")), site.path("copy"));
    cluster.kill(node).unwrap();
    fs::copy(&file, &copy).unwrap();
    cluster.restart(node).await.unwrap();

    let user = login(cluster, leader, "user").await;
    let book_everywhere = async || {
        user.book_any(VEHICLE).await.unwrap();
        let applied = health(&cluster.url(leader)).await["lastApplied"].as_u64().unwrap();
        cluster.wait_applied(node, applied).await.unwrap();
    };
    book_everywhere().await;
    let term = cluster.health(leader).await.unwrap().term;

    cluster.kill(node).unwrap();
    fs::copy(&copy, &file).unwrap();
    cluster.restart(node).await.unwrap();
    let log = || fs::read_to_string(site.path(&format!("node-{leader}/node.log"))).unwrap();
    until("the leader to name the cause", async || log().contains("start it with an empty folder")).await;
    user.book_any(VEHICLE).await.unwrap();
    assert_eq!(health(&cluster.url(node)).await["quorum"], false);

    cluster.replace_disk(node).await.unwrap();
    book_everywhere().await;
    assert_eq!(cluster.health(leader).await.unwrap().term, term);
}

#[tokio::test(flavor = "multi_thread")]
async fn no_booking_is_lost_or_made_twice_while_all_three_machines_are_replaced() {
    let cluster = cluster_with(ClusterOptions { snapshot_every: Some(10), ..ClusterOptions::default() }).await;
    let user = login(&cluster, 0, "user").await;
    let wanted = user.wanted_seat(VEHICLE, "1A").await.unwrap();
    let former_urls = cluster.urls();
    let is_done = AtomicBool::new(false);
    let count = AtomicUsize::new(0);

    let travel = async {
        let mut ids = Vec::new();
        while !is_done.load(Ordering::Relaxed) {
            let key = format!("booking-{}", ids.len());
            let book = |at: &Client| at.request(reqwest::Method::POST, "/reservations/").json(&wanted);
            let booked = anywhere(&cluster, &user, |at| book(at).header("Idempotency-Key", &key)).await;
            let id = booked["id"].as_str().unwrap().to_owned();

            let path = format!("/reservations/{id}/cancel");
            let cancel = |at: &Client| at.request(reqwest::Method::PUT, &path).json(&json!({}));
            anywhere(&cluster, &user, |at| cancel(at).header("Idempotency-Key", format!("cancel-{key}"))).await;

            ids.push(id);
            count.fetch_add(1, Ordering::Relaxed);
            // A new node catches up only if it can install a snapshot before the leader has made the next one.
            tokio::time::sleep(Duration::from_millis(200)).await;
        }
        ids
    };
    let operate = async {
        let mut remaining = vec![0, 1, 2];
        while !remaining.is_empty() {
            let goal = count.load(Ordering::Relaxed) + 6;
            until("bookings", async || count.load(Ordering::Relaxed) >= goal).await;

            let leader = cluster.wait_for_leader().await.unwrap();
            let next = remaining.iter().position(|node| *node == leader).unwrap_or(0);
            cluster.replace(remaining.remove(next)).await.unwrap();
        }
        is_done.store(true, Ordering::Relaxed);
    };
    let (mut booked, ()) = tokio::join!(travel, operate);

    booked.sort();
    for url in cluster.urls() {
        assert!(!former_urls.contains(&url));
        assert_eq!(reservations_at(&user, &url).await, booked, "at {url}");
    }
}

#[tokio::test]
async fn nodes_that_restart_with_their_old_peers_find_a_replacement_and_name_its_address() {
    let cluster = cluster_with(ClusterOptions { with_proxies: true, ..ClusterOptions::default() }).await;
    cluster.replace(1).await.unwrap();

    cluster.stop().await.unwrap();
    cluster.restart(0).await.unwrap();
    cluster.restart(1).await.unwrap();
    cluster.wait_until_serving(0).await.unwrap();

    let admin = login(&cluster, 0, "admin").await;
    assert_eq!(admin.get("/api/raft/status").await.unwrap().value()["peers"][0]["url"], cluster.url(1));
    for node in [0, 1] {
        login(&cluster, node, "user").await.book_any(VEHICLE).await.unwrap();
    }
}

#[tokio::test]
async fn a_node_that_moves_with_its_data_is_found() {
    let cluster = cluster().await;
    let node = follower(&cluster).await;

    cluster.relocate(node).await.unwrap();
    cluster.restart(node).await.unwrap();
    until_it_serves(&cluster.url(node)).await;

    cluster.kill((node + 1) % 3).unwrap();
    cluster.wait_for_leader().await.unwrap();
    login(&cluster, node, "user").await.book_any(VEHICLE).await.unwrap();
}

#[tokio::test]
async fn a_replacement_is_found_although_the_private_address_of_its_predecessor_is_configured() {
    let site = Site::start(ClusterOptions { with_links: true, ..ClusterOptions::default() }).await;
    site.cluster.kill(1).unwrap();

    let urls = site.urls_with_new(1);
    let port = free_port().unwrap().to_string();
    let private = ["--private-port", &port, "--private-urls", &format!("1=http://127.0.0.1:{port}")];
    let _new = start_node(site.folder.path(), "new", 1, &urls, &private);

    until_it_serves(&urls[1]).await;
}

#[tokio::test]
async fn two_empty_nodes_wait_and_serve_nothing_whether_or_not_the_node_with_data_runs() {
    let cluster = cluster().await;
    let cluster_id = cluster.health(2).await.unwrap().cluster_id;
    cluster.kill(2).unwrap();
    cluster.erase(0).unwrap();
    cluster.erase(1).unwrap();

    cluster.restart(0).await.unwrap();
    cluster.restart(1).await.unwrap();
    until_it_waits_for(&cluster.url(0), "an answer from node 2,").await;

    cluster.restart(2).await.unwrap();
    for node in [0, 1] {
        until_it_waits_for(&cluster.url(node), "a leader").await;
        let health = cluster.health(node).await.unwrap();
        assert_eq!((health.status.as_str(), health.quorum, health.term), ("JOINING", false, 0));
        for path in ["/api/health", "/api/integrated/vehicles"] {
            assert_eq!(cluster.client(node).unwrap().get(path).await.unwrap().status, 503, "{path}");
        }
        let write = cluster.client(node).unwrap().post("/reservations/", &()).await.unwrap();
        assert_eq!(write.value()["error"], "not_leader");
    }

    cluster.erase(2).unwrap();
    cluster.restart(2).await.unwrap();
    assert_ne!(cluster.wait_until_serving(0).await.unwrap().cluster_id, cluster_id, "three empty nodes begin anew");
}

#[tokio::test]
async fn a_majority_creates_a_cluster_on_request_and_the_last_node_joins_later() {
    let folder = tempfile::tempdir().unwrap();
    fs::write(folder.path().join("secret"), "s".repeat(32)).unwrap();
    let urls = [free_url(), free_url(), free_url()];

    let _first = start_node(folder.path(), "0", 0, &urls, &["--new-cluster"]);
    let _second = start_node(folder.path(), "1", 1, &urls, &[]);
    until_it_serves(&urls[0]).await;

    let _third = start_node(folder.path(), "2", 2, &urls, &[]);
    until_it_serves(&urls[2]).await;
}

#[tokio::test]
async fn a_replacement_waits_until_its_predecessor_is_stopped_which_then_cannot_return() {
    let site = Site::start(ClusterOptions::default()).await;
    let node = site.cluster.wait_for_leader().await.unwrap();
    let user = login(&site.cluster, node, "user").await;
    let former_urls = site.cluster.urls();

    let urls = site.urls_with_new(node);
    let _new = start_node(site.folder.path(), "new", node, &urls, &[]);
    until_it_waits_for(&urls[node], &format!("the former node {node} to be stopped")).await;
    let booked = user.book_any(VEHICLE).await.unwrap();

    site.cluster.kill(node).unwrap();
    until_it_serves(&urls[node]).await;
    assert_eq!(reservations_at(&user, &urls[node]).await, [booked.id]);

    let mut former = start_node(site.folder.path(), &format!("node-{node}"), node, &former_urls, &[]);
    let _keeps_it_running = former.stdin.take();
    let ended = tokio::time::timeout(Duration::from_secs(30), former.wait_with_output()).await.unwrap().unwrap();
    assert!(!ended.status.success());
    assert!(String::from_utf8_lossy(&ended.stderr).contains(&format!("node {node} has been replaced")));
    user.at(&urls[node]).book_any(VEHICLE).await.unwrap();
}

#[tokio::test]
async fn the_next_leader_finishes_a_replacement() {
    let site = Site::start(ClusterOptions { nodes: 5, with_links: true, ..ClusterOptions::default() }).await;
    let cluster = &site.cluster;
    let leader = cluster.wait_for_leader().await.unwrap();
    let node = follower(cluster).await;
    let user = login(cluster, leader, "user").await;
    let booked = user.book_any(VEHICLE).await.unwrap();

    cluster.erase(node).unwrap();
    cluster.cut(leader, node).unwrap();
    cluster.restart(node).await.unwrap();
    let log = site.path(&format!("node-{leader}/node.log"));
    until("a learner", async || fs::read_to_string(&log).unwrap().contains("added as a learner")).await;
    cluster.kill(leader).unwrap();

    cluster.wait_until_serving(node).await.unwrap();
    assert_eq!(reservations_at(&user, &cluster.url(node)).await, [booked.id]);
}

#[tokio::test]
async fn an_older_backend_is_replaced_too() {
    let cluster = cluster_with(ClusterOptions { older: true, ..ClusterOptions::default() }).await;
    let user = login(&cluster, 0, "user").await;

    cluster.replace(0).await.unwrap();

    user.at(cluster.url(0)).get("/api/integrated/vehicles").await.unwrap().success().unwrap();
}

#[tokio::test]
async fn the_broadcasts_of_a_replacement_are_delivered_although_its_predecessor_had_started_more_often() {
    let cluster = steady_cluster(3).await;
    let leader = cluster.wait_for_leader().await.unwrap();
    let node = follower(&cluster).await;
    let observer = cluster.client(leader).unwrap();
    let delivers_a_booking = async || {
        let mut stream = EventStream::open(&observer, "/api/metrics/vcube/events/stream", None).await.unwrap();
        login(&cluster, node, "user").await.book_any(VEHICLE).await.unwrap();
        let delivered = async {
            while stream.next_event().await.unwrap().unwrap().json::<Delivery>().unwrap().origin != node as u64 {}
        };
        tokio::time::timeout(Duration::from_secs(30), delivered).await.unwrap();
    };

    cluster.restart(node).await.unwrap();
    cluster.wait_until_serving(node).await.unwrap();
    delivers_a_booking().await;

    cluster.replace_disk(node).await.unwrap();
    delivers_a_booking().await;
}

#[tokio::test]
async fn the_console_replaces_a_node_unless_the_others_are_no_majority() {
    let ports = [(); 3].map(|()| free_port().unwrap().to_string());
    let mut command = Command::new(env!("CARGO_BIN_EXE_vcube-node"));
    command.args(["cluster", "--ports", &ports.join(",")]).kill_on_drop(true);
    let mut console = command.stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::piped()).spawn().unwrap();
    let mut input = console.stdin.take().unwrap();
    let mut replies = BufReader::new(console.stderr.take().unwrap()).lines();

    input.write_all(b"replace 1\nstop 2\nreplace 0\n").await.unwrap();
    for expected in ["node 1 has started with an empty disk", "node 2 is frozen", "node 0 keeps its data"] {
        let reply = replies.next_line().await.unwrap().unwrap();
        assert!(reply.starts_with(expected), "{reply}");
    }

    drop(input);
    assert!(console.wait().await.unwrap().success());
}
