//! A page without a framework that shows three nodes, and goes on reading from the cluster when one of them is killed.
//! The README says how to run it.

use std::error::Error;
use std::time::Duration;

use failover_client::http::Response;
use failover_client::{Client, Protocol};
use gloo_timers::future::sleep;

/// The nodes, unless the address of the page names others: `/#http://a:1,http://b:2`.
const NODES: &str = "http://localhost:8080,http://localhost:8081,http://localhost:8082";

fn main() {
    wasm_bindgen_futures::spawn_local(async {
        if let Err(error) = run().await {
            show("reads", &error.to_string());
        }
    });
}

async fn run() -> Result<(), Box<dyn Error>> {
    let hash = web_sys::window().and_then(|window| window.location().hash().ok()).unwrap_or_default();
    let client =
        Client::builder(hash.strip_prefix('#').unwrap_or(NODES).split(','))?.protocol(Protocol::vcube_raft()).build();

    let watched = client.clone();
    let _subscription = client.on_change(move || {
        let nodes = watched.snapshot().nodes;
        let lines: Vec<String> = nodes.iter().map(|node| format!("{} is {}", node.url, node.state.as_str())).collect();
        show("nodes", &lines.join("\n"));
    });

    let (mut answered, mut failed) = (0_u64, 0_u64);
    loop {
        match client.get("/api/raft/status").send().await.and_then(Response::error_for_status) {
            Ok(_) => answered += 1,
            Err(_) => failed += 1,
        }
        show("reads", &format!("{answered} reads answered, {failed} failed"));
        sleep(Duration::from_millis(200)).await;
    }
}

fn show(id: &str, text: &str) {
    if let Some(element) = web_sys::window().and_then(|window| window.document()?.get_element_by_id(id)) {
        element.set_text_content(Some(text));
    }
}
