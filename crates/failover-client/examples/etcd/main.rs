//! A page that writes, reads and watches one key of etcd, and goes on when a member is killed, frozen or replaced. The README
//! says how to run it.

use std::time::Duration;

use failover_client::http::Response;
use failover_client::{BuildError, Client, Health};
use gloo_timers::future::sleep;
use serde_json::{Value, json};
use wasm_bindgen_futures::spawn_local;

/// The members, unless the address of the page names others: `/#http://a:1,http://b:2`.
const MEMBERS: &str = "http://127.0.0.1:2379,http://127.0.0.1:22379,http://127.0.0.1:32379";
/// etcd takes keys and values in base64. These are "greeting" and "hello".
const KEY: &str = "Z3JlZXRpbmc=";
const VALUE: &str = "aGVsbG8=";

fn main() {
    let hash = web_sys::window().and_then(|window| window.location().hash().ok()).unwrap_or_default();
    match connect(hash.strip_prefix('#').unwrap_or(MEMBERS)) {
        Ok(client) => {
            spawn_local(write(client.clone()));
            spawn_local(watch(client.clone()));
            spawn_local(read(client));
        }
        Err(error) => show("nodes", &error.to_string()),
    }
}

fn connect(members: &str) -> Result<Client, BuildError> {
    // A member without a leader answers 503, and still serves serializable reads.
    let health = |response: &Response| if response.status() == 503 { Health::ReadsOnly } else { Health::ByStatus };
    let client = Client::builder(members.split(','))?.health_check("/health", health).build();

    client.follow_members(|client| client.post("/v3/cluster/member/list").json(&json!({})), addresses_of_members);
    Ok(client)
}

/// Reads the list of members. One that was added has no address until it has started, and a learner serves no clients.
fn addresses_of_members(response: &Response) -> Vec<String> {
    let list: Value = response.json().unwrap_or_default();
    let voters = list["members"].as_array().into_iter().flatten().filter(|member| member["isLearner"] != true);
    voters.filter_map(|member| Some(member["clientURLs"][0].as_str()?.to_owned())).collect()
}

/// Reads the key five times a second, and shows the members.
async fn read(client: Client) {
    let (mut answered, mut failed) = (0_u64, 0_u64);
    loop {
        let range = client.post("/v3/kv/range").json(&json!({ "key": KEY })).read_only();
        match range.send().await.and_then(Response::error_for_status) {
            Ok(_) => answered += 1,
            Err(_) => failed += 1,
        }
        show("reads", &format!("{answered} reads answered, {failed} failed"));
        let nodes = client.snapshot().nodes;
        let lines: Vec<String> = nodes.iter().map(|node| format!("{} is {}", node.url, node.state.as_str())).collect();
        show("nodes", &lines.join("\n"));
        sleep(Duration::from_millis(200)).await;
    }
}

/// Writes the key twice a second. etcd has no idempotency keys, so each write is sent once.
async fn write(client: Client) {
    let (mut applied, mut unknown, mut refused) = (0_u64, 0_u64, 0_u64);
    loop {
        let put =
            client.post("/v3/kv/put").json(&json!({ "key": KEY, "value": VALUE })).timeout(Duration::from_secs(2));
        match put.send().await.and_then(Response::error_for_status) {
            Ok(_) => applied += 1,
            Err(error) if error.may_have_applied() => unknown += 1,
            Err(_) => refused += 1,
        }
        show("writes", &format!("{applied} writes applied, {unknown} unknown, {refused} not applied"));
        sleep(Duration::from_millis(500)).await;
    }
}

/// Follows the changes of the key. After an interruption it continues behind the last revision, so that it misses none.
async fn watch(client: Client) {
    let (mut changes, mut revision) = (0_u64, 0_u64);
    loop {
        let request = json!({ "create_request": { "key": KEY, "start_revision": revision + 1 } });
        let mut lines = client.post("/v3/watch").json(&request).read_only().lines();
        while let Some(Ok(line)) = lines.next().await {
            let line: Value = serde_json::from_str(&line).unwrap_or_default();
            for event in line["result"]["events"].as_array().into_iter().flatten() {
                revision = event["kv"]["mod_revision"].as_str().and_then(|it| it.parse().ok()).unwrap_or(revision);
                changes += 1;
                let version = event["kv"]["version"].as_str().unwrap_or_default();
                show("watch", &format!("{changes} changes seen, up to version {version}"));
            }
        }
        sleep(Duration::from_millis(200)).await;
    }
}

fn show(id: &str, text: &str) {
    if let Some(element) = web_sys::window().and_then(|window| window.document()?.get_element_by_id(id)) {
        element.set_text_content(Some(text));
    }
}
