//! `vcube-node cluster`: a whole cluster on this machine, whose nodes and connections fail on typed commands.

use std::os::unix::process::ExitStatusExt as _;
use std::path::PathBuf;
use std::str::FromStr;
use std::time::Duration;

use rustix::process::Signal;
use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt as _, BufReader};

use super::client::ClientError;
use super::cluster::{Cluster, ClusterError, ClusterOptions};
use crate::seed::{DEMO_ACCOUNTS, DemoAccount};
use crate::wire::Health;

/// The name under which browsers reach the nodes, as in the application's default configuration.
const HOST: &str = "localhost";
/// The maximum delay before a node that has ended is reported.
const WATCH: Duration = Duration::from_millis(250);

/// Listed in the description of the cluster, and in response to anything that is not a command.
const HELP: &str = "  \
  kill 1      crash node 1
  stop 1      freeze it: its connections stay open, but it answers nothing
  drain 1     take it out of service: it still serves, and asks to be left
  resume 1    let it continue if it is frozen, or else return it to service
  restart 1   start it again with its data
  replace 1   start it again with an empty disk: it gets its data from the others
  cut 0 2     drop everything that node 0 sends to node 2
  heal 0 2    undo this";

/// One command, with the numbers of the nodes concerned.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Command {
    Kill(usize),
    Stop(usize),
    Drain(usize),
    Resume(usize),
    Restart(usize),
    Replace(usize),
    Cut { from: usize, to: usize },
    Heal { from: usize, to: usize },
}

impl FromStr for Command {
    type Err = String;

    fn from_str(line: &str) -> Result<Self, String> {
        let mut words = line.split_whitespace();
        let name = words.next().unwrap_or_default();
        let nodes: Result<Vec<usize>, _> = words.map(str::parse).collect();
        match (name, nodes.as_deref()) {
            ("kill", Ok(&[node])) => Ok(Self::Kill(node)),
            ("stop", Ok(&[node])) => Ok(Self::Stop(node)),
            ("drain", Ok(&[node])) => Ok(Self::Drain(node)),
            ("resume", Ok(&[node])) => Ok(Self::Resume(node)),
            ("restart", Ok(&[node])) => Ok(Self::Restart(node)),
            ("replace", Ok(&[node])) => Ok(Self::Replace(node)),
            ("cut", Ok(&[from, to])) if from != to => Ok(Self::Cut { from, to }),
            ("heal", Ok(&[from, to])) if from != to => Ok(Self::Heal { from, to }),
            _ => Err(format!("`{}` is not a command. Type one of:\n{HELP}", line.trim())),
        }
    }
}

/// Runs a cluster with demo accounts on `ports` until standard input closes, and executes the commands read there.
///
/// Standard output receives a line of JSON that describes the cluster once it has a leader, and another one for each empty
/// line of input. Messages for the user go to standard error.
///
/// # Errors
/// Returns an error when the cluster does not start.
pub async fn run(ports: Vec<u16>, older: bool, data_dir: Option<PathBuf>) -> Result<(), ClusterError> {
    let (nodes, binary) = (ports.len(), Some(std::env::current_exe()?));
    let (ports, with_links) = (Some(ports), nodes > 1);
    let options = ClusterOptions { nodes, ports, older, data_dir, with_links, binary, ..ClusterOptions::default() };
    let cluster = Cluster::start_as(options, HOST).await?;
    println!("{}", description(&cluster).await);
    let mut lines = BufReader::new(tokio::io::stdin()).lines();
    let mut watch = tokio::time::interval(WATCH);
    loop {
        tokio::select! {
            _ = watch.tick() => report_ended_nodes(&cluster),
            line = lines.next_line() => match line? {
                None => return cluster.stop().await,
                Some(line) if line.is_empty() => println!("{}", description(&cluster).await),
                Some(line) => execute(&cluster, &line).await.unwrap_or_else(|message| eprintln!("{message}")),
            },
        }
    }
}

async fn description(cluster: &Cluster) -> Value {
    let node = |i| json!({ "url": public_url(cluster, i), "process": cluster.pid(i).ok() });
    let account = |one: &DemoAccount| json!({ "role": one.role, "email": one.email, "password": one.password });
    json!({
        "leader": cluster.leader().await,
        "nodes": (0..cluster.len()).map(node).collect::<Vec<_>>(),
        "accounts": DEMO_ACCOUNTS.iter().map(account).collect::<Vec<_>>(),
        "commands": HELP,
    })
}

fn public_url(cluster: &Cluster, i: usize) -> String {
    cluster.url(i).replace("127.0.0.1", HOST)
}

async fn execute(cluster: &Cluster, line: &str) -> Result<(), String> {
    let done = match line.parse()? {
        // `Cluster::kill` would not leave the node to be reported like any other crash.
        Command::Kill(node) => cluster.signal(node, Signal::KILL, false),
        Command::Stop(node) => reply(cluster.pause(node), format!("node {node} is frozen. To undo: resume {node}")),
        Command::Drain(node) => {
            check_drainable(cluster).await?;
            let done = cluster.begin_maintenance(node).await;
            reply(done, format!("node {node} is out of service. To undo: resume {node}"))
        }
        Command::Resume(node) if cluster.is_paused(node) => {
            reply(cluster.resume(node), format!("node {node} continues."))
        }
        Command::Resume(node) if is_drained(cluster, node).await => {
            reply(cluster.end_maintenance(node).await, format!("node {node} is returned to service."))
        }
        Command::Resume(node) => {
            reply(cluster.pid(node), format!("node {node} is not frozen, and no leader lists it as out of service."))
        }
        Command::Restart(node) => reply(cluster.restart(node).await, format!("node {node} has restarted.")),
        Command::Replace(node) => {
            check_replaceable(cluster, node).await?;
            let done = cluster.replace_disk(node).await;
            reply(done, format!("node {node} has started with an empty disk, has caught up, and votes again."))
        }
        Command::Cut { from, to } => {
            reply(cluster.cut(from, to), format!("node {from} no longer reaches node {to}. To undo: heal {from} {to}"))
        }
        Command::Heal { from, to } => {
            reply(cluster.heal(from, to), format!("the link from node {from} to node {to} is open."))
        }
    };
    let numbers = format!("the nodes are numbered from 0 to {}", cluster.len() - 1);
    done.map_err(|error| match error {
        ClusterError::NotRunning(node) => format!("{error}; to start it again, type: restart {node}"),
        ClusterError::NoSuchNode(_) => format!("{error}: {numbers}"),
        ClusterError::NoLink { .. } => format!("there is no such connection: {numbers}"),
        ClusterError::Client(ClientError::Refused { ref text, .. }) => {
            let body: Value = serde_json::from_str(text).unwrap_or_default();
            body["message"].as_str().map_or_else(|| error.to_string(), str::to_owned)
        }
        _ => error.to_string(),
    })
}

/// Tells the user the `effect` of a command that has succeeded.
fn reply<T>(done: Result<T, ClusterError>, effect: String) -> Result<(), ClusterError> {
    done.map(|_| eprintln!("{effect}"))
}

/// Says at once what the console would otherwise wait for in vain.
async fn check_drainable(cluster: &Cluster) -> Result<(), &'static str> {
    let health = health_of_leader(cluster).await.ok_or("the cluster has no leader at the moment")?;
    let knows_it = health.features.iter().any(|feature| feature == "maintenance");
    if knows_it { Ok(()) } else { Err("an older backend cannot take a node out of service") }
}

/// Refuses to delete data that the other nodes could not restore now.
async fn check_replaceable(cluster: &Cluster, node: usize) -> Result<(), String> {
    let mut serving = 0;
    for other in (0..cluster.len()).filter(|other| *other != node && !cluster.is_paused(*other)) {
        serving += usize::from(cluster.health(other).await.is_some_and(|health| health.quorum));
    }

    if serving * 2 > cluster.len() {
        return Ok(());
    }
    Err(format!("node {node} keeps its data: without it, the nodes that are in contact are no majority"))
}

async fn is_drained(cluster: &Cluster, node: usize) -> bool {
    health_of_leader(cluster).await.is_some_and(|health| health.maintenance.contains(&(node as u64)))
}

async fn health_of_leader(cluster: &Cluster) -> Option<Health> {
    cluster.health(cluster.leader().await?).await
}

fn report_ended_nodes(cluster: &Cluster) {
    let ended: Vec<_> = (0..cluster.len()).filter_map(|i| Some((i, cluster.take_ended(i)?))).collect();
    for (i, (status, log)) in ended {
        let killed = status.signal() == Some(Signal::KILL.as_raw());
        let how = if killed { "by SIGKILL".to_owned() } else { format!("with {status}") };
        let running = (0..cluster.len()).filter(|node| cluster.pid(*node).is_ok()).count();
        eprintln!(
            "\nnode {i} ({}) ended {how}. Still running: {running} of {}.",
            public_url(cluster, i),
            cluster.len()
        );
        eprintln!("  log:  {}\n  To start it again, type: restart {i}", log.display());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn commands_name_one_node_or_the_two_ends_of_a_connection() {
        assert_eq!("kill 1".parse(), Ok(Command::Kill(1)));
        assert_eq!("  stop  12 ".parse(), Ok(Command::Stop(12)));
        assert_eq!("drain 2".parse(), Ok(Command::Drain(2)));
        assert_eq!("resume 0".parse(), Ok(Command::Resume(0)));
        assert_eq!("restart 0".parse(), Ok(Command::Restart(0)));
        assert_eq!("replace 1".parse(), Ok(Command::Replace(1)));
        assert_eq!("cut 0 2".parse(), Ok(Command::Cut { from: 0, to: 2 }));
        assert_eq!("heal 2 0".parse(), Ok(Command::Heal { from: 2, to: 0 }));
        for wrong in ["help", "kill", "kill 1 2", "kill x", "cut 1", "cut 1 1", "cut 0 2 3", "-1"] {
            let error = wrong.parse::<Command>().unwrap_err();
            assert!(error.contains(&format!("`{wrong}`")) && error.contains("kill 1"), "{error}");
        }
    }
}
