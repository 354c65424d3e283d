//! The example of `failover-client`: a page without Leptos.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use reference_cluster::harness::cluster::{Cluster, ClusterOptions};
use reference_cluster::harness::static_site::StaticSite;
use serde_json::Value;

use crate::browser::{Browser, Look};

const EXAMPLE: &str = "../../crates/failover-client/examples/three-nodes";

#[tokio::test]
async fn the_example_of_the_client_goes_on_reading_when_its_node_is_killed() {
    let wasm = build(Path::new("../.."), &["--package", "failover-client", "--example", "three-nodes"]);
    survives_a_kill(&wasm).await;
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
        gloo-timers = {{ version = "0.3", features = ["futures"] }}
        serde_json = "1"
        wasm-bindgen-futures = "0.4"
        web-sys = {{ version = "0.3", features = ["Document", "Element", "Location", "Node", "Window"] }}
        "#,
        repository.display()
    );
    fs::write(project.path().join("Cargo.toml"), manifest).expect("the manifest is written");
    fs::copy(Path::new(EXAMPLE).join("main.rs"), project.path().join("main.rs")).expect("the example");
    // The installed `wasm-bindgen` reads only the output of its own version.
    fs::copy(repository.join("Cargo.lock"), project.path().join("Cargo.lock")).expect("the versions");
    let wasm = build(project.path(), &["--release"]);
    let lock = fs::read_to_string(project.path().join("Cargo.lock")).expect("the versions in use");
    assert!(!lock.contains("leptos"), "the client needs no framework");
    survives_a_kill(&wasm).await;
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
    let folder = tempfile::tempdir().expect("a folder for the page");
    let mut bindgen = Command::new("wasm-bindgen");
    let bound = bindgen.args(["--target", "web", "--out-dir"]).arg(folder.path()).arg(wasm).status();
    assert!(bound.expect("wasm-bindgen is on the PATH: run `cargo xtask test`").success());
    fs::copy(Path::new(EXAMPLE).join("index.html"), folder.path().join("index.html")).expect("the page");
    let site = StaticSite::start(folder.path(), None, None).await.expect("the page can be served");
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
