//! Tests a real Chromium on a throttled line, and nodes that answer health checks without serving.

use reference_cluster::harness::cluster::ClusterOptions;
use reference_cluster::harness::proxy::Fault;
use serde_json::{Value, json};

use crate::support::browser::Look;
use crate::support::world::World;

const READ: &str = "/api/integrated/vehicles";

/// Opens a page, with a proxy in front of each node.
async fn start() -> World {
    let world = World::with(ClusterOptions { with_proxies: true, ..ClusterOptions::default() }, Look::default()).await;
    world.open("/login").await;
    world.browser.wait_for("the service", "return !!window.apiService").await;
    world.wait_until_all_healthy().await;
    world
}

async fn set_all(world: &World, fault: Fault) {
    for node in 0..world.cluster.len() {
        world.cluster.fault(node, fault).await.unwrap();
    }
}

/// Reads `READ` with the failover or with a plain `fetch`. Returns the time, the number of attempts, and the bytes of all
/// responses that arrived meanwhile, including cancelled ones.
async fn measure(world: &World, is_plain: bool) -> Value {
    let read = if is_plain {
        format!("(await fetch('{}{READ}', {{cache: 'no-store'}})).json()", world.cluster.url(0))
    } else {
        format!("apiService.fetchWithFailover('{READ}')")
    };
    let script = format!(
        "window.measured = null; window.plainFetch ??= window.fetch; let bytes = 0; \
         window.fetch = async (...request) => {{ const response = await plainFetch(...request); \
           const count = new WritableStream({{write: part => {{ bytes += part.length; }}}}); \
           response.clone().body?.pipeTo(count).catch(() => {{}}); return response; }}; \
         const began = performance.now(); \
         (async () => {read})().then( \
           answer => {{ const ms = performance.now() - began; \
             setTimeout(() => {{ window.measured = {{ms, attempts: answer.attempts, bytes}}; }}); }}, \
           error => {{ window.measured = {{error: error.name}}; }})"
    );
    world.browser.run(&script).await;
    loop {
        // The failover's own limit ends this loop, which may take longer than a test waits for a page.
        let measured =
            world.browser.run_async("await new Promise(done => setTimeout(done, 200)); return measured").await;
        if !measured.is_null() {
            assert_eq!(measured["error"], Value::Null);
            return measured;
        }
    }
}

/// Reads a list of `size` bytes over a line, and returns the figures of the failover and of a plain request.
async fn download(world: &World, bytes_per_second: u32, round_trip_ms: u32, size: usize) -> (Value, Value) {
    set_all(world, Fault::Padded(size)).await;
    world.browser.devtools("Network.enable", json!({})).await;
    let line = json!({
        "offline": false, "latency": round_trip_ms, "downloadThroughput": bytes_per_second, "uploadThroughput": bytes_per_second,
    });
    world.browser.devtools("Network.emulateNetworkConditions", line).await;
    (measure(world, false).await, measure(world, true).await)
}

async fn suspicions(world: &World) -> Value {
    let script = "return (await apiService.journal()).filter(entry => entry.kind === 'node-changed' && entry.reason)";
    world.browser.run_async(script).await
}

fn ratio(ours: &Value, plain: &Value, of: &str) -> f64 {
    ours[of].as_f64().unwrap() / plain[of].as_f64().unwrap()
}

/// Regression test: the list was given up after five seconds, again and again, and its copies starved each other.
#[tokio::test]
async fn a_list_that_takes_longer_than_the_timeout_arrives_once_and_blames_no_node() {
    let world = start().await;
    let before = suspicions(&world).await;
    let (ours, plain) = download(&world, 20_000, 0, 123_000).await;
    assert!(ratio(&ours, &plain, "bytes") <= 1.3, "{ours} beside {plain}");
    assert_eq!(suspicions(&world).await, before);
}

#[tokio::test]
#[ignore = "takes minutes: three sizes on three lines"]
async fn no_download_costs_much_more_than_a_plain_request() {
    let lines = [(10_000, 2_000, 123_000), (20_000, 300, 500_000), (200_000, 150, 2_000_000)];
    for (bytes_per_second, round_trip_ms, largest) in lines {
        for size in [20_000, 47_000, largest] {
            let world = start().await;
            let (ours, plain) = download(&world, bytes_per_second, round_trip_ms, size).await;
            let (time, bytes) = (ratio(&ours, &plain, "ms"), ratio(&ours, &plain, "bytes"));
            println!(
                "{bytes_per_second} B/s, {round_trip_ms} ms, {size} B: time x {time:.2}, bytes x {bytes:.2}: {ours}"
            );
            assert!(bytes <= 1.3, "{ours} beside {plain}");
        }
    }
}

/// Regression test: its health checks made the node healthy again, and it was used again.
#[tokio::test]
async fn a_node_that_answers_health_checks_only_is_not_healthy_until_it_serves() {
    let world = start().await;
    let node = world.current().await;
    world.cluster.fault(node, Fault::OnlyHealth).await.unwrap();
    let state = format!("(await apiService.nodesHealthStatus()).nodes[{node}].state");
    // Three errors in a row make a node suspect.
    for _ in 0..3 {
        assert_eq!(world.read(READ).await["status"], 200);
    }
    for _ in 0..3 {
        let checked = world.browser.run_async(&format!("await apiService.performHealthCheck(); return {state}")).await;
        assert!(checked != "healthy" && checked != "recovering", "{checked}");
    }
    world.cluster.clear(node).await.unwrap();
    world.browser.run_async("await apiService.resetFailedNodes()").await;
    world.wait_until_all_healthy().await;
}
