//! `--gateway`: `vcube-web` in place of trunk.

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use crate::estimate::Cost;
use crate::failure::Failure;
use crate::jobs::Job;
use crate::process::Running;
use crate::tools::Toolbox;
use crate::workspace::Workspace;

/// Returns the job that builds it after the nodes, with which it shares many libraries.
pub fn build(workspace: &Workspace, tools: &Toolbox) -> Job {
    let mut command = tools.command(workspace, "cargo");
    command.args(["build", "--package", "vcube-web", "--bin", "vcube-web"]);
    Job {
        name: "the gateway".to_owned(),
        command,
        cost: Cost { crates: 80, seconds: 150, last: "vcube-web", last_seconds: 30 },
        advice: "read cargo's messages above".to_owned(),
    }
}

/// Returns the path of the program, which is beside that of the nodes.
pub fn program(node: &Path) -> PathBuf {
    node.with_file_name("vcube-web")
}

/// Returns the addresses of the nodes behind it, so that it sees the bookings of the simulated travellers.
pub fn node_urls(port: u16, nodes: usize) -> Vec<String> {
    (0..nodes).map(|node| format!("http://127.0.0.1:{port}/node/{node}")).collect()
}

/// Starts it with its record beside the `site`, where it finds it again after a restart.
pub fn start(program: &Path, port: u16, config: &Path, site: &Path) -> Result<Running, Failure> {
    let mut command = Command::new(program);
    command.args(["--listen", &format!("127.0.0.1:{port}"), "--config"]).arg(config);
    command.arg("--site").arg(site).arg("--state").arg(site.with_file_name("state")).stdout(Stdio::null());
    Running::start("starting the gateway", &mut command, "rebuild it: cargo build --package vcube-web")
}
