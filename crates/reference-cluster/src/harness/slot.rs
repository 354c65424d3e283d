//! The process of one node: its program, its addresses and its log.

use std::fs::File;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::{Arc, Mutex, MutexGuard};

use super::proxy::Proxy;

pub(super) const LOOPBACK: &str = "127.0.0.1";

/// One member of the cluster, whose process may be running or not.
pub(super) struct Slot {
    pub data: PathBuf,
    pub log: PathBuf,
    pub binary: PathBuf,
    /// The arguments that do not depend on the address.
    pub arguments: Vec<String>,
    pub address: Mutex<Address>,
    pub process: Mutex<Process>,
}

/// Where a node listens, and where it is told that the nodes are.
#[derive(Clone)]
pub(super) struct Address {
    pub port: u16,
    pub proxy: Option<Arc<Proxy>>,
    /// The value of `--peers`.
    pub peers: String,
    /// The value of `--public-urls`.
    pub public_urls: String,
}

#[derive(Default)]
pub(super) struct Process {
    pub child: Option<Child>,
    pub paused: bool,
}

impl Address {
    /// Returns the port for clients.
    pub fn public_port(&self) -> u16 {
        self.proxy.as_ref().map_or(self.port, |proxy| proxy.port())
    }
}

impl Slot {
    pub fn address(&self) -> MutexGuard<'_, Address> {
        self.address.lock().unwrap_or_else(|poisoned| poisoned.into_inner())
    }

    pub fn process(&self) -> MutexGuard<'_, Process> {
        self.process.lock().unwrap_or_else(|poisoned| poisoned.into_inner())
    }

    pub fn spawn(&self, log: File, further: &[&str]) -> std::io::Result<Child> {
        let Address { port, peers, public_urls, .. } = self.address().clone();

        // Nothing is written to this pipe. The node ends when the pipe closes, which happens however this process
        // ends.
        Command::new(&self.binary)
            .args(&self.arguments)
            .args(further)
            .args(["--listen", &format!("{LOOPBACK}:{port}"), "--peers", &peers, "--public-urls", &public_urls])
            .stdin(Stdio::piped())
            .stdout(log.try_clone()?)
            .stderr(log)
            .spawn()
    }

    pub fn running(&self) -> std::io::Result<bool> {
        self.process().child.as_mut().map_or(Ok(false), |child| Ok(child.try_wait()?.is_none()))
    }

    /// Returns whether the process is running and not stopped.
    pub fn answers(&self) -> bool {
        let process = self.process();
        process.child.is_some() && !process.paused
    }
}

/// Finds the program: `VCUBE_NODE`, or the one next to this program, one folder above, or next to the folder `build`,
/// in which cargo keeps tests.
pub(super) fn find_binary() -> Option<PathBuf> {
    if let Some(named) = std::env::var_os("VCUBE_NODE") {
        return Some(named.into());
    }
    let this = std::env::current_exe().ok()?;
    let beside_build = this.ancestors().find(|dir| dir.ends_with("build")).and_then(Path::parent);
    this.ancestors().skip(1).take(2).chain(beside_build).map(|dir| dir.join("vcube-node")).find(|path| path.is_file())
}

/// Returns the last lines of a log file.
pub(super) fn end_of(log: &Path) -> String {
    let text = std::fs::read_to_string(log).unwrap_or_default();
    let lines: Vec<_> = text.lines().collect();
    lines[lines.len().saturating_sub(10)..].join("\n")
}
