//! `failover-client` without the application: its examples, and its requests in a page and in a worker.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use reference_cluster::harness::cluster::{Cluster, ClusterOptions};
use reference_cluster::harness::static_site::StaticSite;
use serde_json::{Value, json};

use crate::support::browser::{Browser, Look};
use crate::support::stores::{Product, Store};

const EXAMPLES: &str = "../../crates/failover-client/examples";

#[tokio::test]
async fn the_example_of_the_client_goes_on_reading_when_its_node_is_killed() {
    survives_a_kill(&build_example("three-nodes")).await;
}

#[tokio::test]
#[ignore = "needs etcd"]
async fn the_example_for_etcd_goes_on_reading_writing_and_watching_when_the_leader_is_killed_or_frozen() {
    let (site, _folder) = serve(&build_example("etcd"), Some("etcd")).await;
    let browser = Browser::start(Look::default()).await;
    for is_frozen in [false, true] {
        let mut store = Store::start(Product::Etcd).await;
        let leader = store.leader().await;
        let members = [0, 1, 2].map(|step| store.url((leader + step) % 3));
        browser.goto("about:blank").await;
        browser.goto(&format!("{}/#{}", site.url(), members.join(","))).await;
        let counts = "['reads', 'writes', 'watch'].map(id => parseInt(document.getElementById(id).textContent))";
        browser.wait_for("reads, writes and changes", &format!("return {counts}.every(count => count > 2)")).await;

        if is_frozen {
            store.freeze(leader)
        } else {
            store.kill(leader)
        }
        browser.wait_for_text("#nodes", &format!("{} is failed", members[0])).await;
        let before = browser.evaluate(counts).await;
        let more = format!("return {counts}.every((count, which) => count > {before}[which] + 3)");
        browser.wait_for("more of each", &more).await;
        browser.wait_for_text("#reads", "answered, 0 failed").await;
        // The watch has missed no change and seen none twice, and every write that etcd has was applied or unknown.
        let numbers = "const [[applied, unknown], [changes, version]] = ['writes', 'watch'] \
                       .map(id => document.getElementById(id).textContent.match(/\\d+/g).map(Number));";
        let agree = "return changes === version && applied <= version && version <= applied + unknown";
        browser.wait_for("counts that agree", &format!("{numbers} {agree}")).await;
    }
}

#[tokio::test]
#[ignore = "needs etcd"]
async fn the_example_for_etcd_goes_on_reading_while_all_members_are_replaced() {
    let (site, _folder) = serve(&build_example("etcd"), Some("etcd")).await;
    let (mut store, browser) = tokio::join!(Store::start(Product::Etcd), Browser::start(Look::default()));
    browser.goto(&format!("{}/#{}", site.url(), [0, 1, 2].map(|member| store.url(member)).join(","))).await;
    browser.wait_for_text("#reads", "answered").await;

    for member in 0..3 {
        let former = store.url(member);
        store.replace(member).await;
        browser.wait_for_text("#nodes", &format!("{} is healthy", store.url(member))).await;
        browser.wait_for("the former member leaves", &format!("return !nodes.textContent.includes('{former} ')")).await;
    }

    browser.wait_for_text("#reads", "answered, 0 failed").await;
    println!("{}", browser.evaluate("['reads', 'writes', 'watch'].map(id => window[id].textContent)").await);
}

#[tokio::test]
#[ignore = "needs etcd"]
async fn etcd_stores_what_was_sent_in_a_form_or_in_a_query() {
    let (site, _folder) = serve(&build_example("scriptable"), None).await;
    let (store, browser) = tokio::join!(Store::start(Product::Etcd), Browser::start(Look::default()));
    browser.goto(&site.url()).await;
    let script = format!(
        "const {{ default: init, Scriptable }} = await import('/scriptable.js'); await init(); \
         const client = new Scriptable({}, '/health'); \
         await client.send('PUT', '/v2/keys/form', false, new TextEncoder().encode('value=%C3%A9'), \
                           'application/x-www-form-urlencoded'); \
         await client.send('PUT', '/v2/keys/query?value=a+b%2Bc', false);",
        json!([0, 1, 2].map(|member| store.url(member)))
    );
    browser.run_async(&script).await;
    for (key, value) in [("form", "é"), ("query", "a b+c")] {
        assert_eq!(store.get(0, &format!("/v2/keys/{key}?quorum=true")).await["node"]["value"], value);
    }
}

/// Regression test: every call in a worker was `Unreachable`.
#[tokio::test]
async fn in_a_worker_a_read_moves_past_a_dead_node_and_returns_its_bytes_and_headers() {
    let (site, folder) = serve(&build_example("scriptable"), None).await;
    let dead = reference_cluster::harness::ports::free_port().expect("a free port");
    let worker = format!(
        "import init, {{ Scriptable }} from './scriptable.js'; await init(); \
         postMessage(await new Scriptable(['http://127.0.0.1:{dead}', '/'], '/').send('GET', '/bytes.png', true));"
    );
    fs::write(folder.path().join("worker.js"), worker).expect("the worker is written");
    fs::write(folder.path().join("bytes.png"), [0xef, 0xbb, 0xbf, 0xff, 0]).expect("the file is written");
    let browser = Browser::start(Look::default()).await;
    browser.goto(&site.url()).await;
    let start = "const worker = new Worker('/worker.js', { type: 'module' }); \
                 return JSON.parse(await new Promise(resolve => worker.onmessage = event => resolve(event.data)))";
    let response = browser.run_async(start).await;
    assert_eq!(response["bytes"], json!([0xef, 0xbb, 0xbf, 0xff, 0]), "{response}");
    assert_eq!(response["headers"]["content-length"], "5", "{response}");
}

/// Regression test: Consul sends its 404 without the headers of CORS, so a client without a health path found every node failed.
#[tokio::test]
async fn the_default_health_check_needs_no_cors() {
    let wasm = build_example("scriptable");
    let ((site, _folder), (node, _other)) = (serve(&wasm, None).await, serve(&wasm, None).await);
    let dead = format!("http://127.0.0.1:{}", reference_cluster::harness::ports::free_port().expect("a free port"));
    let browser = Browser::start(Look::default()).await;
    browser.goto(&site.url()).await;
    let start = format!(
        "const {{ default: init, Scriptable }} = await import('/scriptable.js'); await init(); \
         window.client = new Scriptable({}, ''); \
         return fetch('{}/api/health').then(() => 'readable', () => 'withheld')",
        json!([dead, node.url()]),
        node.url()
    );
    assert_eq!(browser.run_async(&start).await, "withheld");
    browser.wait_for("the node that is alive, and no other", "return client.healthy() === 1").await;
}

#[tokio::test]
#[ignore = "compiles the client and its dependencies anew, which takes minutes"]
async fn the_client_works_in_a_project_that_names_it_by_a_git_url() {
    let project = tempfile::tempdir().expect("a folder outside the repository");
    let repository = Path::new("../..").canonicalize().expect("the repository");
    let manifest = format!(
        r#"
        package = {{ name = "three-nodes", version = "0.1.0", edition = "2024" }}
        bin = [{{ name = "three-nodes", path = "main.rs" }}]
        profile.release = {{ opt-level = "z", lto = true, codegen-units = 1 }}

        [dependencies]
        failover-client = {{ git = "file://{}" }}
        gloo-timers = {{ version = "0.4", features = ["futures"] }}
        wasm-bindgen-futures = "0.4"
        web-sys = {{ version = "0.3", features = ["Document", "Element", "Location", "Node", "Window"] }}
        "#,
        repository.display()
    );
    fs::write(project.path().join("Cargo.toml"), manifest).expect("the manifest is written");
    fs::copy(Path::new(EXAMPLES).join("three-nodes/main.rs"), project.path().join("main.rs")).expect("the example");
    // The installed `wasm-bindgen` reads only the output of its own version.
    fs::copy(repository.join("Cargo.lock"), project.path().join("Cargo.lock")).expect("the versions");
    let wasm = build(project.path(), &["--release"]);
    let lock = fs::read_to_string(project.path().join("Cargo.lock")).expect("the versions in use");
    assert!(!lock.contains("leptos"), "the client needs no framework");
    survives_a_kill(&wasm).await;
}

pub fn build_example(name: &str) -> PathBuf {
    build(Path::new("../.."), &["--package", "failover-client", "--example", name])
}

/// Serves a program with its bindings, and with the page of an `example` or else an empty one.
pub async fn serve(wasm: &Path, example: Option<&str>) -> (StaticSite, tempfile::TempDir) {
    let folder = tempfile::tempdir().expect("a folder for the page");
    let mut bindgen = Command::new("wasm-bindgen");
    let bound = bindgen.args(["--target", "web", "--out-dir"]).arg(folder.path()).arg(wasm).status();
    assert!(bound.expect("wasm-bindgen is on the PATH: run `cargo xtask test`").success());
    let page = example.map(|name| fs::read(Path::new(EXAMPLES).join(name).join("index.html")).expect("the page"));
    fs::write(folder.path().join("index.html"), page.unwrap_or(b"<!doctype html>".into()))
        .expect("the page is written");
    (StaticSite::start(folder.path(), None, None).await.expect("the page can be served"), folder)
}

/// Compiles a program for the browser, and returns its file.
fn build(folder: &Path, options: &[&str]) -> PathBuf {
    let mut cargo = Command::new("cargo");
    cargo.args(["build", "--target", "wasm32-unknown-unknown", "--message-format=json-render-diagnostics"]);
    let output = cargo.args(options).current_dir(folder).stderr(Stdio::inherit()).output().expect("cargo starts");
    assert!(output.status.success(), "{cargo:?}: {}", output.status);
    let messages = serde_json::Deserializer::from_slice(&output.stdout).into_iter::<Value>().flatten();
    messages.filter_map(|message| message["executable"].as_str().map(PathBuf::from)).last().expect("a program")
}

async fn survives_a_kill(wasm: &Path) {
    let (site, _folder) = serve(wasm, Some("three-nodes")).await;
    let (cluster, browser) = tokio::join!(Cluster::start(ClusterOptions::default()), Browser::start(Look::default()));
    let cluster = cluster.expect("a cluster with a leader");

    browser.goto(&format!("{}/#{}", site.url(), cluster.urls().join(","))).await;
    for url in cluster.urls() {
        browser.wait_for_text("#nodes", &format!("{url} is healthy")).await;
    }
    cluster.kill(0).expect("the first node runs");
    browser.wait_for_text("#nodes", &format!("{} is failed", cluster.url(0))).await;
    let answered = "parseInt(document.querySelector('#reads').textContent)";
    let before = browser.evaluate(answered).await;
    browser.wait_for("more reads", &format!("return {answered} > {before} + 3")).await;
    browser.wait_for_text("#reads", "answered, 0 failed").await;
}
