//! The options with which a cluster is started, and its errors.

use std::net::IpAddr;
use std::path::PathBuf;
use std::time::Duration;

use super::client::ClientError;
use crate::api::Writes;
use crate::peers::PeerError;
use crate::peers::secret::SecretError;

/// The options of a cluster.
#[derive(Clone, Debug)]
pub struct ClusterOptions {
    /// The number of nodes.
    pub nodes: usize,
    /// The ports for clients, one per node; free ports when `None`.
    pub ports: Option<Vec<u16>>,
    /// How followers handle writes.
    pub writes: Writes,
    /// Whether the nodes behave like an older backend: see [`crate::older`].
    pub older: bool,
    /// The folder for the data, with one subfolder per node. When `None`, a temporary folder is used and deleted at
    /// the end.
    pub data_dir: Option<PathBuf>,
    /// Whether to place a fault-injecting proxy in front of every node.
    pub with_proxies: bool,
    /// Whether the connections between the nodes can be blocked individually.
    pub with_links: bool,
    /// The validity of tokens in seconds, without leeway; the node's defaults when `None`.
    pub token_ttl_secs: Option<u64>,
    /// Addresses of proxies whose `X-Forwarded-For` the nodes trust.
    pub trusted_proxies: Vec<IpAddr>,
    /// The minimum and maximum election timeout in milliseconds; the node's defaults when `None`.
    pub election_ms: Option<(u64, u64)>,
    /// The number of log entries between two snapshots; the node's default when `None`.
    pub snapshot_every: Option<u64>,
    /// The path of the `vcube-node` program. When `None`, it is found through the variable `VCUBE_NODE` or next to
    /// this program.
    pub binary: Option<PathBuf>,
}

impl Default for ClusterOptions {
    fn default() -> Self {
        Self {
            nodes: 3,
            ports: None,
            writes: Writes::default(),
            older: false,
            data_dir: None,
            with_proxies: false,
            with_links: false,
            token_ttl_secs: None,
            trusted_proxies: Vec::new(),
            election_ms: None,
            snapshot_every: None,
            binary: None,
        }
    }
}

/// Why an operation on the cluster failed.
#[derive(Debug, thiserror::Error)]
pub enum ClusterError {
    #[error("{0}")]
    Io(#[from] std::io::Error),
    #[error(
        "vcube-node was not found: build it with `cargo build -p reference-cluster`, or set VCUBE_NODE to its path"
    )]
    NoBinary,
    #[error("{given} ports for {nodes} nodes")]
    Ports { given: usize, nodes: usize },
    #[error("there is no node {0}")]
    NoSuchNode(usize),
    #[error("node {0} is not running")]
    NotRunning(usize),
    #[error("node {0} has no proxy: start the cluster with `with_proxies`")]
    NoProxy(usize),
    #[error("the connection from node {from} to node {to} cannot be blocked: start the cluster with `with_links`")]
    NoLink { from: usize, to: usize },
    #[error("node {node} ended: {status}; its log ends with:\n{log}")]
    Ended { node: usize, status: String, log: String },
    #[error("gave up waiting for {what} after {waited:?}; the logs of the nodes end with:\n{logs}")]
    TooLong { what: String, waited: Duration, logs: String },
    #[error("cannot send a signal to node {node}: {error}")]
    Signal { node: usize, error: rustix::io::Errno },
    #[error("{0}")]
    Client(#[from] ClientError),
    #[error("{0}")]
    Secret(#[from] SecretError),
    #[error("a node did not report its private port: {0}")]
    Peer(#[from] PeerError),
}
