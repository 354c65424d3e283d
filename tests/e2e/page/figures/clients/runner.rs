//! Runs a client in a page of Chromium or in a Node process. Both use the same scripts (`xtask/clients`).

use std::path::PathBuf;
use std::process::Stdio;
use std::time::Duration;

use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader, Lines};
use tokio::process::{Child, ChildStdin, ChildStdout, Command};
use tokio::time::{Instant, timeout_at};

use super::Subject;
use crate::support::browser::js;
use crate::support::world::World;

/// Longer than the maximum duration of a measurement.
const TIMEOUT: Duration = Duration::from_secs(120);
/// The interval at which a page is asked for its result.
const LOOK_AGAIN: Duration = Duration::from_millis(50);

pub enum Runner<'a> {
    Page(&'a World),
    Node(Box<Node>),
}

/// A Node process with its pipes.
pub struct Node {
    process: Child,
    input: ChildStdin,
    output: Lines<BufReader<ChildStdout>>,
}

/// Returns the path of a bundle made by `cargo xtask bench --only clients`.
fn bundled(name: &str) -> PathBuf {
    let folder = std::env::var_os("VCUBE_CLIENTS")
        .expect("VCUBE_CLIENTS names the bundled clients: run `cargo xtask bench --only clients`");
    PathBuf::from(folder).join(name)
}

impl<'a> Runner<'a> {
    /// Starts a new client. If `signed_in`, the application's client uses the provider's session; the other clients
    /// receive its token.
    pub async fn start(world: &'a World, subject: Subject, signed_in: bool) -> Self {
        if !subject.in_browser {
            return Self::node(world);
        }
        let browser = &world.browser;
        // A page of the site that contains no scripts.
        world.open("/config.json").await;
        browser.run("localStorage.clear(); sessionStorage.clear()").await;
        if subject == super::OURS {
            if signed_in {
                world.log_in("provider").await;
                world.wait_until_all_healthy().await;
            } else {
                world.open_and_settle("/login").await;
            }
        }
        let script = std::fs::read_to_string(bundled("page.js")).expect("the bundle of the clients is readable");
        browser.run(&script).await;
        let nodes = json!(world.cluster.urls());
        browser.run(&format!("measuring.create({}, {nodes})", js(subject.name))).await;
        Self::Page(world)
    }

    fn node(world: &World) -> Self {
        let mut process = Command::new("node")
            .arg(bundled("node.mjs"))
            .args(world.cluster.urls())
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .kill_on_drop(true)
            .spawn()
            .expect("Node starts");
        let input = process.stdin.take().expect("its input is a pipe");
        let output = BufReader::new(process.stdout.take().expect("its output is a pipe")).lines();
        Self::Node(Box::new(Node { process, input, output }))
    }

    /// Starts a measurement, whose result is returned by [`Runner::taken`].
    pub async fn begin(&mut self, what: &str, options: Value) {
        match self {
            Self::Page(world) => {
                world.browser.run(&format!("measuring.begin({}, {options})", js(what))).await;
            }
            Self::Node(node) => {
                let line = format!("{}\n", json!({ "what": what, "options": options }));
                node.input.write_all(line.as_bytes()).await.expect("Node listens");
            }
        }
    }

    pub async fn taken(&mut self) -> Value {
        let deadline = Instant::now() + TIMEOUT;
        let result = match self {
            Self::Page(world) => loop {
                let result = world.browser.run("return measuring.taken()").await;
                if !result.is_null() {
                    break result;
                }
                assert!(Instant::now() < deadline, "no result within {TIMEOUT:?}");
                tokio::time::sleep(LOOK_AGAIN).await;
            },
            Self::Node(node) => {
                let line = timeout_at(deadline, node.output.next_line()).await.expect("Node answers in time");
                let line = line.expect("Node can be read").expect("Node is still running");
                serde_json::from_str(&line).expect("a line of JSON")
            }
        };
        assert!(result["error"].is_null(), "{result}");
        result["value"].clone()
    }

    pub async fn ask(&mut self, what: &str, options: Value) -> Value {
        self.begin(what, options).await;
        self.taken().await
    }

    /// Closes the page or ends the process, and with it all remaining activity.
    pub async fn end(self) {
        match self {
            Self::Page(world) => world.open("/config.json").await,
            Self::Node(mut node) => node.process.kill().await.expect("Node ends"),
        }
    }
}
