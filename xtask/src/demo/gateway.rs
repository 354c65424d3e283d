//! `--gateway`: `vcube-web` in place of trunk.

use std::path::Path;
use std::process::{Command, Stdio};

use crate::failure::Failure;
use crate::process::Running;

/// About how many crates it adds to the build of the nodes, and seconds of one core.
pub const CRATES: u32 = 45;
pub const SECONDS: u32 = 90;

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
