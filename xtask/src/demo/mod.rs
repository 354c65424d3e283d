//! `cargo xtask demo`: runs a real cluster on this machine and serves the application, until Ctrl-C.

mod console;
mod gateway;

use std::env;
use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;
use std::process::ExitStatus;
use std::time::Duration;

use clap::Args;
use serde_json::{Value, json};
use site_build::CONFIG_VARIABLE;
use tempfile::TempDir;

use crate::cluster_process::{self, DemoAccount, Description, Nodes};
use crate::estimate::Cost;
use crate::failure::Failure;
use crate::jobs::{self, Job};
use crate::process::{self, Running, ended, pause};
use crate::tools::Toolbox;
use crate::workspace::Workspace;
use crate::{http, ports, trunk};
use console::Console;

/// The interval at which typed lines are passed on, and the cluster and trunk are checked.
const WATCH: Duration = Duration::from_millis(250);
/// The number of times that trunk may end without serving anything before the demonstration is abandoned.
const MAX_FAILURES: u32 = 3;
/// The environment variable with a node program that is already built. `cargo xtask test` has one; building it alone selects
/// other features, and so compiles most of its libraries a second time.
pub const NODE_VARIABLE: &str = "VCUBE_DEMO_NODE";

#[derive(Args)]
pub struct Options {
    /// The ports of the nodes, separated by commas [default: 8080,8081,8082].
    #[arg(long, value_delimiter = ',', value_name = "PORT,…")]
    ports: Vec<u16>,
    /// The number of nodes, from 1 to 16, on consecutive ports from 8080 on.
    #[arg(long, value_name = "COUNT")]
    nodes: Option<usize>,
    /// The port of the application.
    #[arg(long, default_value_t = 5173, value_name = "PORT")]
    app_port: u16,
    /// Serves the release build, which takes minutes to start.
    #[arg(long)]
    release: bool,
    /// Starts nodes that behave like a backend without the contract's extensions: no tokens, no idempotency keys, no
    /// leader hints.
    #[arg(long)]
    older: bool,
    /// Disables the simulated travellers, who occasionally reserve and cancel seats.
    #[arg(long)]
    quiet: bool,
    /// Serves the application and the nodes through vcube-web, which records what happens while no page is open. Edits are
    /// then not built automatically.
    #[arg(long)]
    gateway: bool,
    /// Starts only the nodes, for `trunk serve` in another terminal.
    #[arg(long, conflicts_with_all = ["gateway", "release"])]
    only_nodes: bool,
}

/// # Errors
/// Returns an error when a port is in use, a tool is missing and cannot be installed, a build fails, or the cluster
/// fails to start.
pub fn run(workspace: &Workspace, options: &Options) -> Result<(), Failure> {
    let ports = ports::of_nodes(&options.ports, options.nodes, options.app_port)?;
    ensure_free(&ports, options)?;
    let built = env::var_os(NODE_VARIABLE);
    let tools = build(workspace, options, built.is_none())?;
    let program = built.map_or_else(|| cluster_process::program(workspace), Into::into);
    // The builds may have taken minutes, so another program may use the ports by now.
    ensure_free(&ports, options)?;
    let folder = folder()?;

    println!("\nStarting {} nodes …", ports.len());
    let (mut nodes, Description { leader, accounts, .. }) =
        Nodes::start(&program, &ports, options.older, folder.path())?;
    if let Some(leader) = leader {
        println!("The cluster has a leader: node {leader}.");
    }
    let _timetable = nodes.start_timetable(&program, folder.path())?;
    let urls = if options.gateway { gateway::node_urls(options.app_port, ports.len()) } else { nodes.urls().collect() };
    let _travellers =
        if options.quiet { None } else { Some(cluster_process::start_traffic(&program, &urls, folder.path())?) };
    if options.only_nodes {
        announce(None, &nodes.describe()?);
        return attend(&mut nodes, |_| Ok(()));
    }

    println!("Assembling the page, which takes {} …", if options.release { "minutes" } else { "about half a minute" });
    let config = folder.path().join("config.json");
    let text = config_for(workspace, &ports, &accounts)?;
    fs::write(&config, text).map_err(Failure::file("write", &config))?;
    let dist = folder.path().join("dist");
    if options.gateway {
        trunk::build(workspace, &tools, trunk::Site { release: options.release, features: "", dist: &dist })?;
    }
    let start = || {
        if options.gateway {
            return gateway::start(&gateway::program(&program), options.app_port, &config, &dist);
        }
        start_page(workspace, &tools, options, &config, &dist)
    };

    let name = if options.gateway { "gateway" } else { "trunk" };
    let mut page = ServedPage { name, running: start()?, ready: false, failures: 0 };
    attend(&mut nodes, |nodes| {
        if let Some(status) = page.running.poll() {
            page.start_again(status, start)?;
        }
        if !page.ready && http::get(options.app_port, "/").is_some_and(|(status, _)| status == 200) {
            page.ready = true;
            page.failures = 0;
            announce(Some((&page, options.app_port)), &nodes.describe()?);
        }
        Ok(())
    })
}

/// Builds and installs what the options need, and no more.
fn build(workspace: &Workspace, options: &Options, needs_servers: bool) -> Result<Toolbox, Failure> {
    let tools = Toolbox::new();
    let node = cluster_process::program(workspace);
    let mut builds = Vec::new();
    if needs_servers {
        builds.push((cluster_process::build(workspace, &tools), node.exists()));
    }
    if needs_servers && options.gateway {
        builds.push((gateway::build(workspace, &tools), gateway::program(&node).exists()));
    }
    if !options.only_nodes {
        builds.push(application(workspace, &tools, options));
    }

    // Only the time of a first build can be estimated. Otherwise cargo shows what has changed.
    let mut first = Vec::new();
    for (mut job, was_built) in builds {
        if was_built {
            process::run(&format!("building {}", job.name), &mut job.command, &job.advice)?;
        } else {
            first.push(job);
        }
    }
    if !options.only_nodes {
        return tools.with_trunk(workspace, options.release, first);
    }
    if !first.is_empty() {
        jobs::run(vec![first], 0)?;
    }
    Ok(tools)
}

/// Passes typed commands to the nodes, and calls `check` in between, until Ctrl-C or a failure.
fn attend(nodes: &mut Nodes, mut check: impl FnMut(&mut Nodes) -> Result<(), Failure>) -> Result<(), Failure> {
    let console = Console::open();
    loop {
        while let Some(line) = console.next_line() {
            nodes.tell(&line)?;
        }
        nodes.ensure_running()?;
        check(nodes)?;
        pause(WATCH)?;
    }
}

/// The process that serves the page: trunk, which also builds it, or the gateway.
struct ServedPage {
    name: &'static str,
    running: Running,
    /// Whether this process has already served the page.
    ready: bool,
    /// The number of consecutive processes that ended without serving anything.
    failures: u32,
}

impl ServedPage {
    /// Restarts trunk, unless it has failed too often. Its watcher may crash on an event that it does not understand
    /// (notify-rs/notify#678), which must not end the cluster.
    fn start_again(&mut self, status: ExitStatus, start: impl Fn() -> Result<Running, Failure>) -> Result<(), Failure> {
        self.failures += u32::from(!self.ready);
        let what = format!("{}, which serves the application, {}", self.name, ended(status));
        if self.failures >= MAX_FAILURES {
            return Err(Failure::Cluster {
                what: format!("{what}, {MAX_FAILURES} times in a row without serving anything"),
                advice: "read its messages above, then start the demo again".into(),
            });
        }
        println!("\n{what}. Restarting it; the nodes keep running.");
        // This also ends the processes that trunk has started.
        self.running.end();
        self.running = start()?;
        self.ready = false;
        Ok(())
    }
}

/// Compiles the application exactly as trunk will do, so that trunk finds the result in the target folder. Also returns
/// whether it was built before.
fn application(workspace: &Workspace, tools: &Toolbox, options: &Options) -> (Job, bool) {
    let mut command = tools.command(workspace, "cargo");
    command.args([
        "build",
        "--target",
        "wasm32-unknown-unknown",
        "--bin",
        "vcube-raft-frontend",
        "--bin",
        "lab_worker",
    ]);
    command.args(options.release.then_some("--release"));

    let (profile, seconds, last_seconds) = if options.release { ("release", 520, 480) } else { ("debug", 420, 170) };
    let cost = Cost { crates: 215, seconds, last: "vcube-raft-frontend", last_seconds };
    let wasm = workspace.target.join("wasm32-unknown-unknown").join(profile).join("vcube-raft-frontend.wasm");
    let job =
        Job { name: "the application".to_owned(), command, cost, advice: "read cargo's messages above".to_owned() };
    (job, wasm.exists())
}

fn ensure_free(nodes: &[u16], options: &Options) -> Result<(), Failure> {
    for (index, port) in nodes.iter().enumerate() {
        ports::ensure_free(*port, &format!("node {index}"), "--ports")?;
    }
    if options.only_nodes {
        return Ok(());
    }
    ports::ensure_free(options.app_port, "the application", "--app-port")
}

fn start_page(
    workspace: &Workspace,
    tools: &Toolbox,
    options: &Options,
    config: &Path,
    dist: &Path,
) -> Result<Running, Failure> {
    let site = trunk::Site { release: options.release, features: "", dist };
    let mut command = trunk::serve(workspace, tools, site, options.app_port)?;
    command.env(CONFIG_VARIABLE, config);
    Running::start("serving the application", &mut command, "read the messages above")
}

/// Returns the default configuration with the nodes and accounts of this demonstration, and the currency, time zone and terms of its buses.
fn config_for(workspace: &Workspace, ports: &[u16], accounts: &[DemoAccount]) -> Result<String, Failure> {
    let path = workspace.root.join("src/config.json");
    let default = fs::read_to_string(&path).map_err(Failure::file("read", &path))?;
    config_over(&default, ports, accounts).ok_or_else(|| Failure::unexpected(&path, "expected a JSON object"))
}

fn config_over(config: &str, ports: &[u16], accounts: &[DemoAccount]) -> Option<String> {
    let mut config: Value = serde_json::from_str(config).ok()?;
    let nodes: Vec<String> = ports.iter().map(|port| format!("http://localhost:{port}")).collect();
    let fields = config.as_object_mut()?;
    fields.insert("nodes".to_owned(), json!(nodes));
    fields.insert("demoAccounts".to_owned(), json!(accounts));
    // The demonstration's buses run in Quebec.
    fields.insert("currency".to_owned(), json!("CAD"));
    fields.insert("timeZone".to_owned(), json!("America/Toronto"));
    let terms = json!({
        "fr": "On paie à bord. Une place s’annule sans frais jusqu’au départ.",
        "en": "You pay on board. A seat can be cancelled free of charge until departure.",
    });
    fields.insert("bookingTerms".to_owned(), terms);
    serde_json::to_string_pretty(&config).ok()
}

/// Creates a folder for data, logs and the served site. It is deleted at the end of the demonstration, has an
/// unpredictable name, and is accessible only to this user.
fn folder() -> Result<TempDir, Failure> {
    let parent = env::temp_dir();
    let made = tempfile::Builder::new().prefix("vcube-demo-").permissions(Permissions::from_mode(0o700)).tempdir();
    made.map_err(Failure::file("create a folder in", &parent))
}

fn announce(page: Option<(&ServedPage, u16)>, Description { nodes, accounts, commands, .. }: &Description) {
    match page {
        Some((_, port)) => println!("\nThe application:  http://localhost:{port}\n"),
        None => println!("\nThe nodes are ready. Run `trunk serve` in another terminal.\n"),
    }
    for (index, node) in nodes.iter().enumerate() {
        let process = node.process.map_or_else(|| "not running".to_owned(), |id| format!("process {id}"));
        println!("  node {index:<2} {:<22} {process}", node.url);
    }
    if let Some((page, port)) = page {
        println!("  {:<7} http://localhost:{port:<5} process {}", page.name, page.running.pid());
    }
    if !accounts.is_empty() {
        println!("\nDemo accounts{}:", if page.is_some() { " (the login page offers them as buttons)" } else { "" });
    }
    for DemoAccount { role, email, password } in accounts {
        println!("  {role:<10}  {email:<22}  {password}");
    }
    println!("\nTo simulate a failure, type a command and press Enter:\n{commands}");
    println!("Press Ctrl-C to stop everything.");
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_demo_sets_nodes_accounts_currency_zone_and_terms_and_keeps_the_rest_of_the_default_configuration() {
        let account = DemoAccount { role: "USER".into(), email: "user@vcube.test".into(), password: "secret".into() };
        let config = config_over(r#"{"nodes":["http://a"],"requestTimeoutMs":5000}"#, &[9000, 9001], &[account]);
        let mut config: Value = config.and_then(|text| serde_json::from_str(&text).ok()).unwrap_or_default();
        let terms = config.as_object_mut().and_then(|config| config.remove("bookingTerms")).unwrap_or_default();
        assert!(terms["fr"].is_string() && terms["en"].is_string(), "{terms}");
        let expected = json!({
            "nodes": ["http://localhost:9000", "http://localhost:9001"],
            "requestTimeoutMs": 5000,
            "demoAccounts": [{ "role": "USER", "email": "user@vcube.test", "password": "secret" }],
            "currency": "CAD",
            "timeZone": "America/Toronto",
        });
        assert_eq!(config, expected);
        assert_eq!(config_over("[]", &[9000], &[]), None);
    }

    #[test]
    fn trunk_is_started_again_until_it_fails_three_times_in_a_row_without_serving() {
        let command = || {
            let mut command = std::process::Command::new("true");
            Running::start("a program", &mut command, "")
        };
        let running = command().unwrap();
        let mut page = ServedPage { name: "trunk", running, ready: true, failures: 0 };
        for _ in 0..MAX_FAILURES {
            let status = page.running.wait().unwrap();
            assert!(page.start_again(status, command).is_ok(), "after {} failures", page.failures);
        }
        let status = page.running.wait().unwrap();
        assert!(matches!(page.start_again(status, command), Err(Failure::Cluster { .. })));
    }
}
