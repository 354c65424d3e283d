//! `vcube-node`: one node of the reference cluster.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::path::PathBuf;
use std::process::ExitCode;

use clap::{Parser, Subcommand};
use reference_cluster::harness::console;
use reference_cluster::harness::links::Links;
use reference_cluster::harness::ports::free_port;
use reference_cluster::node::{self, NodeOptions};
use reference_cluster::{DEMO_ACCOUNTS, Writes, auth, timetable, traffic};
use tokio::io::{AsyncBufReadExt as _, BufReader};

/// One node of a VCube-Raft cluster, for development and tests.
#[derive(Parser)]
#[command(version, args_conflicts_with_subcommands = true, subcommand_negates_reqs = true)]
struct Arguments {
    #[command(subcommand)]
    command: Option<Subcommands>,
    /// The number of this node in --peers.
    #[arg(long, required = true)]
    id: Option<u64>,
    /// The address and port on which this node listens for clients.
    #[arg(long, default_value = "127.0.0.1:8080")]
    listen: SocketAddr,
    /// The address on which this node listens for other nodes. Clients cannot use it.
    #[arg(long, default_value_t = IpAddr::V4(Ipv4Addr::LOCALHOST))]
    private_address: IpAddr,
    /// The port for other nodes. With 0 the node picks a free port and reports it to the others.
    #[arg(long, default_value_t = 0)]
    private_port: u16,
    /// The private URLs of other nodes, if they cannot be discovered: 0=http://10.0.0.1:9080
    #[arg(long, value_delimiter = ',', value_parser = numbered_url)]
    private_urls: Vec<(u64, String)>,
    /// The file with the secret that the nodes share; `vcube-node secret` prints a new one. A single node needs none.
    #[arg(long)]
    secret_file: Option<PathBuf>,
    /// All nodes, including this one: 0=http://127.0.0.1:8080,1=http://127.0.0.1:8081
    #[arg(long, required = true, value_delimiter = ',', value_parser = numbered_url)]
    peers: Vec<(u64, String)>,
    /// The URLs at which clients reach the nodes, if they differ from --peers.
    #[arg(long, value_delimiter = ',', value_parser = numbered_url)]
    public_urls: Vec<(u64, String)>,
    /// The folder for the Raft log, the vote and the snapshots. With an empty one, the node replaces the former node
    /// with its --id, also at another address.
    #[arg(long, required = true)]
    data: Option<PathBuf>,
    /// Create a new cluster as soon as a majority of the nodes runs, instead of all. Only for the very first start: if
    /// an absent node has data, this begins a second cluster beside it.
    #[arg(long)]
    new_cluster: bool,
    /// How a follower handles a write.
    #[arg(long, value_enum, default_value_t)]
    writes: Writes,
    /// Accepted for compatibility, without effect: the nodes always broadcast along VCube's trees.
    #[arg(long, hide = true, value_parser = ["tree", "vector-clock"])]
    broadcast: Option<String>,
    /// Behave like an older backend, without tokens, idempotency keys and leader hints. Loopback only.
    #[arg(long)]
    older: bool,
    /// Start a new cluster with a few vehicles and demo accounts, whose passwords are public. Loopback only.
    #[arg(long)]
    demo: bool,
    /// The email address of the first administrator of a cluster without demo accounts. The password is printed once.
    #[arg(long, default_value = "admin@cluster.invalid")]
    admin_email: String,
    /// The addresses of proxies whose X-Forwarded-For header is trusted.
    #[arg(long, value_delimiter = ',')]
    trusted_proxies: Vec<IpAddr>,
    /// The validity of a token, in seconds.
    #[arg(long, default_value_t = 12 * 3_600)]
    token_ttl_secs: u64,
    /// How long an expired token is still accepted, in seconds, because the clocks of the nodes may differ.
    #[arg(long, default_value_t = 30)]
    token_leeway_secs: u64,
    /// Interval between heartbeats of the leader, in milliseconds.
    #[arg(long, default_value_t = 100)]
    heartbeat_ms: u64,
    /// The minimum election timeout, in milliseconds.
    #[arg(long, default_value_t = 300)]
    election_min_ms: u64,
    /// The maximum election timeout, in milliseconds. Also the duration of the leader's lease.
    #[arg(long, default_value_t = 500)]
    election_max_ms: u64,
    /// Number of log entries between two snapshots.
    #[arg(long, default_value_t = 5_000)]
    snapshot_every: u64,
    /// Exit when standard input closes, so that the node ends with the program that started it.
    #[arg(long)]
    exit_with_parent: bool,
}

#[derive(Subcommand)]
enum Subcommands {
    /// Runs a whole cluster with demo accounts on this machine, until standard input closes. Reads commands such as
    /// `kill 1` and `cut 0 2`. Prints a line of JSON that describes the cluster, at first and for each empty line.
    Cluster {
        /// The ports of the nodes.
        #[arg(long, value_delimiter = ',', default_value = "8080,8081,8082")]
        ports: Vec<u16>,
        /// The folder for the data and logs of the nodes. By default a temporary one.
        #[arg(long)]
        data: Option<PathBuf>,
        /// Behave like an older backend, without tokens, idempotency keys and leader hints.
        #[arg(long)]
        older: bool,
    },
    /// Prints a new secret for the nodes of a cluster.
    Secret,
    /// Prints the role, email address and password of every demo account, separated by tabs.
    DemoAccounts,
    /// Creates departures on the next days, some of them nearly full, in a cluster with demo accounts.
    Timetable {
        /// The URL of a node: http://127.0.0.1:8080
        #[arg(long)]
        node: String,
    },
    /// Books and cancels a few seats, until standard input closes.
    Traffic {
        /// The URLs of the nodes: http://127.0.0.1:8080,http://127.0.0.1:8081
        #[arg(long, required = true, value_delimiter = ',')]
        nodes: Vec<String>,
    },
    /// Connects the private ports of nodes that are started afterwards, until standard input closes. Prints a line per
    /// node: its --private-port and, after a tab, its --private-urls. Reads commands: `cut 0 2` drops everything that
    /// node 0 sends to node 2, and `heal 0 2` undoes this.
    Links {
        /// The number of nodes.
        #[arg(long, value_parser = clap::value_parser!(u16).range(1..=16))]
        nodes: u16,
    },
}

fn numbered_url(text: &str) -> Result<(u64, String), String> {
    let (id, url) = text.split_once('=').ok_or("write it as 0=http://127.0.0.1:8080")?;
    let id = id.parse().map_err(|error| format!("`{id}` is not a node number: {error}"))?;
    if !["http://", "https://"].iter().any(|scheme| url.starts_with(scheme)) {
        return Err(format!("`{url}` does not start with http:// or https://"));
    }
    Ok((id, url.trim_end_matches('/').to_owned()))
}

fn main() -> ExitCode {
    let arguments = Arguments::parse();
    match arguments.command {
        Some(Subcommands::Secret) => {
            println!("{}", auth::random_secret());
            return ExitCode::SUCCESS;
        }
        Some(Subcommands::DemoAccounts) => {
            for account in DEMO_ACCOUNTS {
                println!("{}\t{}\t{}", account.role.as_str(), account.email, account.password);
            }
            return ExitCode::SUCCESS;
        }
        Some(Subcommands::Traffic { nodes }) => {
            return in_runtime(async {
                tokio::select! {
                    () = traffic::run(nodes, traffic::GENTLE_MS) => {}
                    () = node::parent_ended() => {}
                }
                Ok::<_, std::io::Error>(())
            });
        }
        Some(Subcommands::Timetable { node }) => {
            return in_runtime(async move { timetable::publish(&node).await });
        }
        Some(Subcommands::Cluster { ports, data, older }) => return in_runtime(console::run(ports, older, data)),
        Some(Subcommands::Links { nodes }) => return in_runtime(connect(nodes.into())),
        None => {}
    }
    if arguments.broadcast.is_some_and(|method| method != "tree") {
        eprintln!("vcube-node: --broadcast has no effect any more; the nodes broadcast along VCube's trees");
    }
    // clap guarantees that both are present.
    let (Some(id), Some(data)) = (arguments.id, arguments.data) else { return ExitCode::FAILURE };
    let options = NodeOptions {
        id,
        data,
        listen: arguments.listen,
        private_listen: SocketAddr::new(arguments.private_address, arguments.private_port),
        private_urls: arguments.private_urls.into_iter().collect(),
        secret_file: arguments.secret_file,
        peers: arguments.peers.into_iter().collect(),
        public_urls: arguments.public_urls.into_iter().collect(),
        writes: arguments.writes,
        older: arguments.older,
        token_ttl_secs: arguments.token_ttl_secs,
        token_leeway_secs: arguments.token_leeway_secs,
        demo: arguments.demo,
        admin_email: arguments.admin_email,
        trusted_proxies: arguments.trusted_proxies,
        heartbeat_ms: arguments.heartbeat_ms,
        election_ms: (arguments.election_min_ms, arguments.election_max_ms),
        snapshot_every: arguments.snapshot_every,
        exit_with_parent: arguments.exit_with_parent,
    };
    if arguments.new_cluster { in_runtime(node::run_new_cluster(options)) } else { in_runtime(node::run(options)) }
}

/// Runs `vcube-node links`.
async fn connect(nodes: usize) -> std::io::Result<()> {
    let private_ports = (0..nodes).map(|_| free_port()).collect::<Result<Vec<_>, _>>()?;
    let links = Links::start(&private_ports).await?;
    for (from, port) in private_ports.iter().enumerate() {
        let url = |to| Some(format!("{to}=http://127.0.0.1:{}", links.port(from, to)?));
        println!("{port}\t{}", (0..nodes).filter_map(url).collect::<Vec<_>>().join(","));
    }
    let mut commands = BufReader::new(tokio::io::stdin()).lines();
    while let Some(line) = commands.next_line().await? {
        let words: Vec<&str> = line.split_whitespace().collect();
        let done = match words[..] {
            [order @ ("cut" | "heal"), from, to] => match (from.parse(), to.parse()) {
                (Ok(from), Ok(to)) => links.set_cut(from, to, order == "cut"),
                _ => false,
            },
            _ => false,
        };
        if !done {
            eprintln!("vcube-node: `{line}` is not a command, or there is no such connection");
        }
    }
    Ok(())
}

fn in_runtime<E: std::error::Error>(task: impl Future<Output = Result<(), E>>) -> ExitCode {
    // openraft logs every request that fails, which fills the disk while a node is down. The nodes themselves log when
    // a peer fails or recovers, and when Raft stops.
    let filter = tracing_subscriber::EnvFilter::try_from_default_env()
        .unwrap_or_else(|_| tracing_subscriber::EnvFilter::new("warn,openraft=off,reference_cluster=info"));
    tracing_subscriber::fmt().with_env_filter(filter).with_writer(std::io::stderr).with_ansi(false).init();
    let runtime = match tokio::runtime::Runtime::new() {
        Ok(runtime) => runtime,
        Err(error) => return failed(&error),
    };
    match runtime.block_on(task) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => failed(&error),
    }
}

fn failed(error: &dyn std::error::Error) -> ExitCode {
    eprintln!("vcube-node: {error}");
    ExitCode::FAILURE
}
