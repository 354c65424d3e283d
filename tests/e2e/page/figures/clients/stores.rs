//! The client beside a loop of ten lines (`readers.js`), before real clusters of etcd and, if it is installed, of Consul. All
//! readers of a row run at the same time, and so meet the same election.

use std::fs;
use std::time::Duration;

use serde_json::{Value, json};

use crate::failover::client_example::{build_example, serve};
use crate::support::browser::{Browser, Look};
use crate::support::stores::{Product, Store};

/// The reads before the fault, and after the cluster has a leader again.
const BEFORE: u64 = 25;
const AFTER: u64 = 50;

struct Row {
    fault: &'static str,
    /// The members that fail, counted from the leader.
    members: &'static [usize],
    is_frozen: bool,
    /// The member that the readers begin with, counted likewise.
    first: usize,
}

const ROWS: [Row; 7] = [
    Row { fault: "a follower killed", members: &[1], is_frozen: false, first: 1 },
    Row { fault: "a follower frozen", members: &[1], is_frozen: true, first: 1 },
    Row { fault: "the leader killed", members: &[0], is_frozen: false, first: 0 },
    Row { fault: "the leader killed, the page on a follower", members: &[0], is_frozen: false, first: 1 },
    Row { fault: "the leader frozen", members: &[0], is_frozen: true, first: 0 },
    Row { fault: "the leader frozen, the page on a follower", members: &[0], is_frozen: true, first: 1 },
    Row { fault: "two of three killed; reads that the third serves", members: &[0, 1], is_frozen: false, first: 0 },
];

/// Returns a read by GET and, for etcd, one by POST.
fn requests(product: Product, needs_leader: bool) -> Value {
    let range = json!({ "key": "YQ==", "serializable": !needs_leader }).to_string();
    match product {
        Product::Etcd => json!([
            { "method": "GET", "path": format!("/v2/keys/a?quorum={needs_leader}") },
            { "method": "POST", "path": "/v3/kv/range", "body": range },
        ]),
        Product::Consul => {
            json!([{ "method": "GET", "path": if needs_leader { "/v1/kv/a" } else { "/v1/kv/a?stale" } }])
        }
    }
}

#[tokio::test]
async fn the_client_beside_a_loop_of_ten_lines() {
    let (site, folder) = serve(&build_example("scriptable"), None).await;
    fs::write(folder.path().join("readers.js"), include_str!("readers.js")).expect("the script is written");
    let browser = Browser::start(Look::default()).await;
    println!(
        "\nFailed reads / slowest read in ms. The target: no more failures than the loop, and at most 1.25 times its"
    );
    println!("slowest read, or the election plus 250 ms.\n");
    println!(
        "| fault | election | client, GET | loop, GET | client, POST | loop, POST | target |\n|---|---|---|---|---|---|---|"
    );
    for product in [Product::Etcd, Product::Consul] {
        if !product.is_installed() {
            println!("| {product:?} is not on the PATH | | | | | | |");
            continue;
        }
        for row in &ROWS {
            browser.goto(&site.url()).await;
            let (election, readers) = measure(&browser, product, row).await;
            println!("| {product:?}, {} | {} |", row.fault, cells(election, &readers));
        }
    }
}

/// Returns how long the election took, and the results of the client and of the loop for each request.
async fn measure(browser: &Browser, product: Product, row: &Row) -> (Option<Duration>, Vec<Value>) {
    let mut store = Store::start(product).await;
    let leader = store.leader().await;
    let member = |step: usize| (leader + step) % 3;
    let has_majority = row.members.len() == 1;
    let ports = json!([0, 1, 2].map(|step| store.port(member(row.first + step))));
    let (health, requests) = (product.health_path(), requests(product, has_majority));
    let start = format!("window.finish = await (await import('/readers.js')).start({ports}, '{health}', {requests})");
    browser.run_async(&start).await;
    browser.wait_for("the first reads", &format!("return readsBegun() >= {BEFORE}")).await;
    for step in row.members {
        if row.is_frozen { store.freeze(member(*step)) } else { store.kill(member(*step)) }
    }
    let election = if row.members == [0] { Some(store.wait_until_writable(member(2)).await) } else { None };
    let so_far = browser.evaluate("readsBegun()").await;
    browser.wait_for("the later reads", &format!("return readsBegun() >= {so_far} + {AFTER}")).await;
    let readers = browser.run_async("return await finish()").await;
    (election, readers.as_array().unwrap_or_else(|| panic!("no results: {readers}")).clone())
}

fn cells(election: Option<Duration>, readers: &[Value]) -> String {
    let figures = |reader: &Value| ["failed", "slowest"].map(|name| reader[name].as_f64().expect("a number"));
    let election_ms = election.unwrap_or_default().as_secs_f64() * 1_000.0;
    let is_met = readers.chunks(2).all(|pair| {
        let ([failed, slowest], [loop_failed, loop_slowest]) = (figures(&pair[0]), figures(&pair[1]));
        failed <= loop_failed && slowest <= (1.25 * loop_slowest).max(election_ms + 250.0)
    });
    let mut cells = vec![election.map_or("–".into(), |took| took.as_millis().to_string())];
    cells.extend(readers.iter().map(figures).map(|[failed, slowest]| format!("{failed} / {slowest:.0}")));
    cells.resize(5, "–".into());
    cells.push(if is_met { "met" } else { "missed" }.into());
    cells.join(" | ")
}
