//! What the gateway remembers, and what it makes of bookings.

use std::fs;
use std::net::SocketAddr;
use std::path::Path;
use std::time::UNIX_EPOCH;

use axum::http::StatusCode;
use axum::routing::{get, post};
use axum::{Json, Router};
use reference_cluster::harness::cluster::{Cluster, ClusterOptions};
use rusqlite::Connection;
use rustix::process::Signal;
use serde_json::{Value, json};
use status_record::{Entry, Kind, Page, Storage};

use crate::running::{Running, eventually, free_address};
use crate::world::{dead, echo, node};

/// Starts a node with this health, which answers bookings with `status`.
async fn booking(status: u16, health: Value) -> SocketAddr {
    let answer = post(async move || StatusCode::from_u16(status).unwrap());
    node(Router::new().route("/api/health", get(Json(health))).route("/reservations/", answer)).await
}

async fn page(gateway: &Running) -> Page {
    serde_json::from_str(&gateway.ask("GET /status.json", &[]).await.text).unwrap()
}

async fn open(gateway: &Running, kind: Kind) -> Option<Entry> {
    page(gateway).await.open.into_iter().find(|entry| entry.kind == kind)
}

async fn ended(gateway: &Running, kind: Kind) -> Entry {
    eventually("an end", async || page(gateway).await.ended.into_iter().find(|entry| entry.kind == kind)).await
}

fn now_ms() -> u64 {
    UNIX_EPOCH.elapsed().unwrap().as_millis() as u64
}

#[tokio::test]
async fn a_stop_by_a_frozen_node_is_dated_within_three_seconds_and_outlasts_a_kill_of_the_gateway() {
    let (cluster, state) = (Cluster::start(ClusterOptions::default()).await.unwrap(), tempfile::tempdir().unwrap());
    let options = format!("--node {} --state {}", cluster.urls().join(" --node "), state.path().display());
    let gateway = Running::start(&options);
    cluster.kill(1).unwrap();
    eventually("a dead node", async || open(&gateway, Kind::Down).await).await;
    eventually("bookings", async || (page(&gateway).await.bookings == "yes").then_some(())).await;

    let frozen_at = now_ms();
    cluster.pause(2).unwrap();
    eventually("a stop", async || open(&gateway, Kind::Stopped).await).await;
    cluster.resume(2).unwrap();
    let stop = ended(&gateway, Kind::Stopped).await;
    assert!(stop.began.abs_diff(frozen_at) <= 3_000 && stop.nodes == [1, 2], "{stop:?} after {frozen_at}");

    drop(gateway);
    let killed_at = now_ms();
    let gateway = Running::start(&options);
    assert_eq!(ended(&gateway, Kind::Stopped).await.began, stop.began);
    assert!(ended(&gateway, Kind::Watched).await.span().end.abs_diff(killed_at) <= 3_000);
    let down = eventually("the dead node again", async || open(&gateway, Kind::Down).await).await;
    assert_eq!(down.began, open(&gateway, Kind::Watched).await.unwrap().began, "it goes on");
}

/// Regression test: the page said "Last booking: just now" while a firewall answered every booking.
#[tokio::test]
async fn a_booking_with_a_key_that_is_answered_with_a_web_page_or_in_part_has_failed() {
    let broken = async || {
        let parts = futures_util::stream::iter([Ok("{"), Err(std::io::Error::other("broken"))]);
        // The pause lets the head go out.
        let parts = futures_util::StreamExt::then(parts, async |part| {
            tokio::task::yield_now().await;
            part
        });
        (StatusCode::CREATED, axum::body::Body::from_stream(parts))
    };

    for (answer, status) in [(post(axum::response::Html("Access denied")), 200), (post(broken), 502)] {
        let node = node(Router::new().route("/reservations/", answer)).await;
        let gateway =
            Running::start(&format!("--listen 127.0.0.1:0 --metrics-listen 127.0.0.1:0 --node http://{node}"));
        assert_eq!(gateway.ask("POST /node/0/reservations/", &[("idempotency-key", "k")]).await.status, status);

        let has_failed = |line: &str| line.contains("vcube_booking_attempts_total") && line.ends_with("\"failed\"} 1");
        eventually("a failed attempt", async || gateway.metrics().await.lines().any(has_failed).then_some(())).await;
    }
}

#[tokio::test]
async fn a_node_fails_bookings_if_they_then_succeed_at_another_node_through_another_gateway() {
    let health = |id: u64| json!({ "nodeId": id, "quorum": true });
    let (failing, working) = (booking(500, health(0)).await, booking(201, health(1)).await);
    let [one, other] = [free_address(), free_address()];
    let options =
        format!("--node http://{failing} --node http://{working} --gateway http://{one} --gateway http://{other}");
    let [one, other] = [one, other].map(|address| Running::start(&format!("{options} --listen {address}")));
    one.wait_for_log("is up").await;

    // The attempts of one order are too few to be blamed for their number alone.
    let mut keys = 0..;
    let book = async || {
        let key = keys.next().unwrap().to_string();
        one.ask("POST /node/0/reservations/", &[("idempotency-key", &key)]).await;
        other.ask("POST /node/1/reservations/", &[("idempotency-key", &key)]).await;
        open(&one, Kind::FailingCalls).await
    };
    assert_eq!(eventually("a node that fails bookings", book).await.nodes, [0]);
}

#[tokio::test]
async fn failing_bookings_are_counted_leave_the_probes_alone_and_end_with_a_success_at_any_gateway() {
    let (failing, working) = (booking(500, json!({})).await, booking(201, json!({})).await);
    let [one, other] = [free_address(), free_address()];
    let options =
        format!("--node http://{failing} --node http://{working} --gateway http://{one} --gateway http://{other}");
    let [one, other] = [one, other].map(|address| Running::start(&format!("{options} --listen {address}")));
    one.wait_for_log("is up").await;

    let (mut attempts, began) = (0, now_ms());
    let try_to_book = async || {
        one.ask("POST /node/0/reservations/", &[("authorization", &format!("Bearer traveller-{attempts}"))]).await;
        attempts += 1;
        open(&one, Kind::FailingBookings).await
    };
    eventually("failing bookings", try_to_book).await;
    one.wait_for_log("Bookings are failing").await;
    for probe in ["GET /health", "GET /readyz"] {
        assert_eq!(one.ask(probe, &[]).await.status, 200);
    }

    other.ask("POST /node/1/reservations/", &[]).await;
    assert_eq!(ended(&one, Kind::FailingBookings).await.failed, attempts);
    let minutes = other.ask(&format!("GET /status.json?minutesFrom={}", began - 60_000), &[]).await.text;
    assert!(minutes.contains(r#""booked":true"#) && !minutes.contains("succeeded"), "{minutes}");
}

#[tokio::test]
async fn a_gateway_that_alone_reaches_no_node_is_recorded_by_the_others() {
    let [one, other] = [free_address(), free_address()];
    let gateways = format!("--gateway http://{one} --gateway http://{other}");
    let _blind = Running::start(&format!("{gateways} --listen {other} --node http://{}", dead().await));
    let seeing = Running::start(&format!("{gateways} --listen {one} --node http://{}", echo().await));
    let entry = eventually("an entry", async || open(&seeing, Kind::Gateway).await).await;
    assert_eq!(entry.gateway, Some(format!("http://{other}")));
}

/// Regression test: with two such nodes of three, the third was called safe to stop.
#[tokio::test]
async fn a_node_that_fails_bookings_which_another_serves_fails_calls_and_the_log_says_what_to_do() {
    let failing = booking(500, json!({ "quorum": true })).await;
    let working = booking(201, json!({ "quorum": true })).await;
    let gateway = Running::start(&format!("--node http://{failing} --node http://{working}"));

    let book_at_both = async || {
        let key = now_ms().to_string();
        for node in 0..2 {
            gateway.ask(&format!("POST /node/{node}/reservations/"), &[("idempotency-key", &key)]).await;
        }
        open(&gateway, Kind::FailingCalls).await
    };
    assert_eq!(eventually("the blame", book_at_both).await.nodes, [0]);
    gateway.wait_for_log("To do: read the log of node 0, then check the network.").await;
    assert_eq!(gateway.ask("GET /health", &[]).await.status, 200);
}

#[tokio::test]
async fn the_log_withdraws_its_advice_when_the_node_is_back() {
    let address = free_address();
    let gateway = Running::start(&format!("--node http://{} --node http://{address}", echo().await));
    gateway.wait_for_log("To do: start node 1.").await;

    let listener = tokio::net::TcpListener::bind(address).await.unwrap();
    tokio::spawn(axum::serve(listener, axum::Router::new().fallback("{}")).into_future());
    let is_withdrawn = async || gateway.log().split_once("To do: start node 1.")?.1.find("To do: nothing");
    eventually("the withdrawal", is_withdrawn).await;
}

/// Regression test: it said so for the seconds in which the loss of all nodes is not confirmed.
#[tokio::test]
async fn the_log_never_says_that_there_is_nothing_to_do_while_all_nodes_are_down() {
    let gateway = Running::start(&format!("--node http://{} --node http://{}", dead().await, dead().await));
    gateway.wait_for_log("To do: check that the nodes are running").await;
    assert!(!gateway.log().contains("To do: nothing"), "{}", gateway.log());
}

#[tokio::test]
async fn bookings_still_count_as_failing_after_a_restart() {
    let folder = tempfile::tempdir().unwrap();
    let options = format!("--node http://{} --state {}", booking(500, json!({})).await, folder.path().display());
    let mut gateway = Running::start(&options);
    let try_to_book = async || {
        let traveller = format!("Bearer traveller-{}", now_ms());
        gateway.ask("POST /node/0/reservations/", &[("authorization", &traveller)]).await;
        saved(folder.path(), "failing-bookings")
    };
    eventually("failing bookings", try_to_book).await;
    gateway.process.signal(Signal::TERM);
    gateway.process.wait().await;
    Running::start(&options).wait_for_log("Bookings are failing").await;
}

#[tokio::test]
async fn the_record_of_an_earlier_build_is_continued_by_the_names_of_its_nodes() {
    for build in ["670b31d", "95e7957", "04ee102"] {
        record_is_continued(&Path::new("../../tests/fixtures/record").join(build)).await;
    }
}

/// The folder has what a gateway left when it was killed, and what it had last published.
async fn record_is_continued(recorded: &Path) {
    let state = tempfile::tempdir().unwrap();
    for file in ["record.sqlite", "record.sqlite-wal"] {
        fs::copy(recorded.join(file), state.path().join(file)).unwrap();
    }
    let before: Page = serde_json::from_slice(&fs::read(recorded.join("status.json")).unwrap()).unwrap();

    let mut options = format!("--state {}", state.path().display());
    for name in ["Paris", "Lyon", "Nice"] {
        options += &format!(" --node {name}=http://{}", echo().await);
    }
    let gateway = Running::start(&options);
    let has_grown = async || Some(page(&gateway).await).filter(|now| now.ended.len() > before.ended.len());

    let now = eventually("the end of the earlier run", has_grown).await;
    assert_eq!((now.storage, &now.ended[..before.ended.len()]), (Storage::Disk, &before.ended[..]));
    let left_open: Vec<_> =
        now.ended[before.ended.len()..].iter().map(|one| Entry { ended: None, ..one.clone() }).collect();
    assert_eq!(left_open, before.open);
}

/// Returns whether an entry of this kind has been written to the log of the database.
fn saved(folder: &Path, kind: &str) -> Option<()> {
    let log = fs::read(folder.join("record.sqlite-wal")).ok()?;
    String::from_utf8_lossy(&log).contains(&format!("\"{kind}\"")).then_some(())
}

#[tokio::test]
async fn health_fails_if_the_leader_has_no_quorum_whatever_its_follower_believes() {
    let leader = booking(500, json!({ "role": "leader", "term": 3, "quorum": false })).await;
    let follower = booking(500, json!({ "role": "follower", "term": 3, "quorum": true })).await;
    let gateway =
        Running::start(&format!("--node http://{leader} --node http://{} --node http://{follower}", dead().await));
    let answer = gateway.ask("GET /health", &[]).await;
    assert!(answer.status == 503 && answer.text.contains("Node 0 has no quorum"), "{}", answer.text);
}

#[tokio::test]
async fn the_status_names_no_address_is_not_sent_twice_and_can_be_turned_off() {
    let options = format!("--node http://{}", dead().await);
    let gateway = Running::start(&options);
    eventually("a stop", async || open(&gateway, Kind::Stopped).await).await;
    let answer = gateway.ask("GET /status.json", &[]).await;
    assert!(!answer.text.contains("127.0.0.1"), "{}", answer.text);
    let again = gateway.ask("GET /status.json", &[("if-none-match", answer.header("etag"))]).await;
    assert!(again.status == 304 && !again.header("x-clock-ms").is_empty());
    assert_eq!(gateway.ask("GET /status.json?before=x", &[]).await.status, 400);
    assert_eq!(Running::start(&format!("{options} --no-record")).ask("GET /status.json", &[]).await.status, 404);
}

#[tokio::test]
async fn a_time_in_which_the_gateway_was_suspended_is_not_watched() {
    let gateway = Running::start(&format!("--node http://{}", echo().await));
    gateway.wait_for_log("is up").await;
    gateway.process.signal(Signal::STOP);
    let until = now_ms() + 4_500;
    eventually("a longer pause than a busy machine causes", async || (now_ms() > until).then_some(())).await;
    gateway.process.signal(Signal::CONT);
    let before = ended(&gateway, Kind::Watched).await;
    assert!(open(&gateway, Kind::Watched).await.unwrap().began - before.span().end >= 4_000);
}

/// Fills a folder with 10,000 incidents of 16 nodes, and attempts in each minute of 90 days. Returns the options for it.
async fn full_record(folder: &Path) -> String {
    let mut options = format!("--state {}", folder.display());
    for _ in 0..16 {
        options += &format!(" --node http://{}", echo().await);
    }
    let gateway = Running::start(&options);
    eventually("a saved run", async || saved(folder, "watched")).await;
    drop(gateway);

    let began = now_ms() / 60_000 * 60_000 - 129_000 * 60_000;
    let numbers = |count| format!("WITH RECURSIVE n(i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM n LIMIT {count})");
    let rows = format!(
        "{} INSERT INTO entries SELECT i, json_object('kind', 'down', 'nodes', json_array(i % 16), 'cause', 'timed-out',
           'began', {began} + i * 770001, 'ended', {began} + i * 770001 + 37000, 'failed', i % 400) FROM n;
         {} INSERT INTO minutes SELECT {began} + i * 60000, 1000, 200, 300 FROM n;",
        numbers(10_000),
        numbers(129_000)
    );
    Connection::open(folder.join("record.sqlite")).unwrap().execute_batch(&rows).unwrap();
    options
}

#[tokio::test]
async fn a_file_that_is_damaged_or_of_a_later_version_is_named_and_left_alone_and_the_gateway_serves() {
    let folder = tempfile::tempdir().unwrap();
    let (options, file) = (full_record(folder.path()).await, folder.path().join("record.sqlite"));
    let whole = fs::read(&file).unwrap();
    let with = |at: usize, bytes: &[u8]| [&whole[..at], bytes, &whole[at + bytes.len()..]].concat();
    let cases = [
        (b"not a database".to_vec(), Storage::Damaged, "is damaged"),
        (whole[..whole.len() / 2].to_vec(), Storage::Damaged, "is damaged"),
        (with(40_000, &[0; 9_000]), Storage::Damaged, "is damaged"),
        (with(60, &2_u32.to_be_bytes()), Storage::LaterVersion, "a later version"),
    ];
    for (bytes, storage, line) in cases {
        fs::write(&file, &bytes).unwrap();
        let gateway = Running::start(&options);
        gateway.wait_for_log(line).await;
        assert_eq!(page(&gateway).await.storage, storage);
        assert_eq!(gateway.ask("POST /node/0/reservations/", &[]).await.status, 200);
        drop(gateway);
        assert!(fs::read(&file).unwrap() == bytes, "{line}");
    }
}

#[tokio::test]
async fn a_second_gateway_does_not_write_into_the_folder_of_the_first() {
    let folder = tempfile::tempdir().unwrap();
    let options = format!("--node http://{} --state {}", echo().await, folder.path().display());
    let [first, second] = [Running::start(&options), Running::start(&options)];
    assert_eq!((page(&first).await.storage, page(&second).await.storage), (Storage::Disk, Storage::Unwritable));
}

#[cfg(target_os = "linux")]
#[tokio::test]
async fn ten_thousand_incidents_take_little_memory_and_disk_and_come_in_pages() {
    let folder = tempfile::tempdir().unwrap();
    let options = full_record(folder.path()).await;
    let [with, without] = [Running::start(&options), Running::start(&format!("{options} --no-record"))];
    with.wait_for_log("is up").await;

    let latest = with.ask("GET /status.json", &[]).await.text;
    let mut pages: Vec<Page> = vec![serde_json::from_str(&latest).unwrap()];
    while let Some(first) = pages.last().filter(|page| page.has_earlier).map(|page| page.first) {
        pages.push(
            serde_json::from_str(&with.ask(&format!("GET /status.json?before={first}"), &[]).await.text).unwrap(),
        );
    }
    assert_eq!(pages.iter().flat_map(|page| &page.ended).filter(|entry| entry.kind == Kind::Down).count(), 10_000);

    let resident_kb = |gateway: &Running| -> u64 {
        let status = fs::read_to_string(format!("/proc/{}/status", gateway.process.0.id())).unwrap();
        status.split_once("RssAnon:").unwrap().1.split_whitespace().next().unwrap().parse().unwrap()
    };
    let memory_kb = resident_kb(&with) - resident_kb(&without);
    let disk: u64 = fs::read_dir(&folder).unwrap().map(|file| file.unwrap().metadata().unwrap().len()).sum();
    println!("memory {memory_kb} KB, disk {} KB, latest page {} bytes", disk / 1_024, latest.len());
    assert!(memory_kb <= 20_000 && disk <= 50_000_000 && latest.len() <= 20_000 / 3);
}

/// Regression test: the page said "Resolved" while the node failed every booking.
#[tokio::test]
async fn a_node_still_fails_bookings_after_a_restart_of_the_only_gateway() {
    let failing = booking(500, json!({ "quorum": true })).await;
    let working = booking(201, json!({ "quorum": true })).await;
    let state = tempfile::tempdir().unwrap();
    let options = format!("--node http://{failing} --node http://{working} --state {}", state.path().display());

    let mut gateway = Running::start(&options);
    let book_at_both = async || {
        let key = now_ms().to_string();
        for node in 0..2 {
            gateway.ask(&format!("POST /node/{node}/reservations/"), &[("idempotency-key", &key)]).await;
        }
        open(&gateway, Kind::FailingCalls).await
    };
    eventually("the blame", book_at_both).await;
    gateway.process.signal(Signal::TERM);
    gateway.process.wait().await;

    Running::start(&options).wait_for_log("fails bookings").await;
}
