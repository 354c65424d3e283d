//! Builds the reference cluster and runs it as `vcube-node cluster`, which starts the nodes and executes typed commands.

use std::fs::{File, OpenOptions};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use serde::{Deserialize, Serialize};

use crate::estimate::Cost;
use crate::failure::Failure;
use crate::jobs::Job;
use crate::process::{self, Running};
use crate::tools::Toolbox;
use crate::workspace::Workspace;

/// The advice when the node program does not work.
const REBUILD: &str = "rebuild it: cargo build --package reference-cluster";

/// Returns the job that builds the node program.
pub fn build(workspace: &Workspace, tools: &Toolbox) -> Job {
    let mut command = tools.command(workspace, "cargo");
    command.args(["build", "--package", "reference-cluster", "--bin", "vcube-node"]);
    // Nobody edits the nodes while the demo runs, and their first build is quicker without.
    command.env("CARGO_INCREMENTAL", "0");
    Job {
        name: "the reference cluster".to_owned(),
        command,
        cost: Cost { crates: 165, seconds: 270, last: "reference-cluster", last_seconds: 65 },
        advice: "read cargo's messages above".to_owned(),
    }
}

/// Returns the path of the program built by [`build`].
pub fn program(workspace: &Workspace) -> PathBuf {
    workspace.target.join("debug").join("vcube-node")
}

/// The nodes of a demonstration. Dropping this value ends all of them.
pub struct Nodes {
    launcher: Running,
    ports: Vec<u16>,
}

/// What `vcube-node cluster` reports about its cluster.
#[derive(Deserialize)]
pub struct Description {
    pub leader: Option<usize>,
    pub nodes: Vec<Node>,
    pub accounts: Vec<DemoAccount>,
    /// The commands that a user can type, with their explanations.
    pub commands: String,
}

#[derive(Deserialize)]
pub struct Node {
    pub url: String,
    /// `None` while the node is not running.
    pub process: Option<u32>,
}

/// An account that exists in a new cluster.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
pub struct DemoAccount {
    pub role: String,
    pub email: String,
    pub password: String,
}

impl Nodes {
    /// Starts one node per port, each with its data and log in `folder`, and waits for a leader. `older` nodes behave like
    /// a backend without the contract's extensions.
    ///
    /// # Errors
    /// Returns an error when the cluster does not start.
    pub fn start(program: &Path, ports: &[u16], older: bool, folder: &Path) -> Result<(Self, Description), Failure> {
        let listed: Vec<String> = ports.iter().map(u16::to_string).collect();
        let mut command = Command::new(program);
        command.args(["cluster", "--ports", &listed.join(","), "--data"]).arg(folder).args(older.then_some("--older"));
        // Its messages are replies to what the user types, and belong to the output of the demonstration.
        command.stdout(Stdio::piped()).stderr(std::io::stdout());
        let launcher = Running::start_with_lifeline("starting the nodes", &mut command, REBUILD)?;
        let mut nodes = Self { launcher, ports: ports.to_vec() };
        let description = nodes.read_description()?;
        Ok((nodes, description))
    }

    /// Passes on a line that the user has typed.
    ///
    /// # Errors
    /// Returns an error when the cluster has ended.
    pub fn tell(&mut self, line: &str) -> Result<(), Failure> {
        if self.launcher.write_line(line) { Ok(()) } else { Err(ended()) }
    }

    /// # Errors
    /// Returns an error when the cluster has ended.
    pub fn describe(&mut self) -> Result<Description, Failure> {
        self.tell("")?;
        self.read_description()
    }

    /// # Errors
    /// Returns an error when the cluster has ended.
    pub fn ensure_running(&mut self) -> Result<(), Failure> {
        self.launcher.poll().map_or(Ok(()), |_| Err(ended()))
    }

    fn read_description(&mut self) -> Result<Description, Failure> {
        let line = self.launcher.read_line();
        if process::interrupted() {
            return Err(Failure::Interrupted);
        }
        line.and_then(|line| serde_json::from_str(&line).ok()).ok_or_else(ended)
    }

    /// Starts to create departures on the next days, with passengers.
    ///
    /// # Errors
    /// Returns an error when the program cannot be started.
    pub fn start_timetable(&self, program: &Path, folder: &Path) -> Result<Running, Failure> {
        let (output, errors) = open_log(&folder.join("timetable.log"))?;
        let mut command = Command::new(program);
        let node = self.urls().next().unwrap_or_default();
        command.args(["timetable", "--node", &node]).stdout(output).stderr(errors);
        Running::start("creating departures", &mut command, REBUILD)
    }

    pub fn urls(&self) -> impl Iterator<Item = String> {
        self.ports.iter().map(|port| format!("http://127.0.0.1:{port}"))
    }
}

/// Starts a few simulated travellers who reserve and cancel seats, for the lifetime of this process.
///
/// # Errors
/// Returns an error when the program cannot be started.
pub fn start_traffic(program: &Path, urls: &[String], folder: &Path) -> Result<Running, Failure> {
    let (output, errors) = open_log(&folder.join("traffic.log"))?;
    let mut command = Command::new(program);
    command.args(["traffic", "--nodes", &urls.join(",")]).stdout(output).stderr(errors);
    Running::start_with_lifeline("starting the simulated travellers", &mut command, "run the demo with --quiet")
}

fn ended() -> Failure {
    Failure::Cluster {
        what: "the program that runs the nodes has ended".into(),
        advice: "read its messages above, then start the demo again".into(),
    }
}

fn open_log(path: &Path) -> Result<(File, File), Failure> {
    let file = OpenOptions::new().create(true).append(true).open(path).map_err(Failure::file("write", path))?;
    let same = file.try_clone().map_err(Failure::file("write", path))?;
    Ok((file, same))
}
