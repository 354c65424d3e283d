//! Runs one node: opens its store, connects to its peers, and serves both clients and peers until it is asked to end.

use std::collections::{BTreeMap, HashMap};
use std::io::Read;
use std::net::{IpAddr, SocketAddr};
use std::path::PathBuf;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use openraft::error::{CheckIsLeaderError, ClientWriteError, Fatal, RaftError};
use openraft::{BasicNode, Config, SnapshotPolicy, StorageHelper};
use tokio::net::TcpListener;
use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::watch;
use tokio::task::JoinSet;

use crate::api::{self, App, Node, Writes};
use crate::auth::{self, AuthError};
use crate::connection_limits::ConnectionLimits;
use crate::diagnosis::{self, Diagnosis};
use crate::handover::{self, Handover};
use crate::membership::{self, Founders, Member, Membership, joining};
use crate::meters::Meters;
use crate::passwords::Passwords;
use crate::peers::private_port;
use crate::peers::secret::{Secret, SecretError};
use crate::peers::{Addresses, Peers};
use crate::raft_net::Network;
use crate::seed::{self, First};
use crate::serve::{self, serve};
use crate::store::checks;
use crate::store::entry::{Action, Command};
use crate::store::{Disk, LogStore, Machine, NodeId, Raft, StoreError};
use crate::vcube::{self, Vcube};
use crate::{clock, log_format, maintenance, performance};

/// How long other nodes wait for the first node of the list before they create the cluster instead.
const FIRST_NODE_GRACE: Duration = Duration::from_secs(3);
/// The pause before another attempt to write the first entry.
const SEED_AGAIN: Duration = Duration::from_millis(100);
/// How long requests in progress may take when the node ends.
const EXIT_GRACE: Duration = Duration::from_secs(2);
/// How long a node that has handed its leadership over still answers its peers. A write that one of them forwards
/// before it knows the new leader would otherwise have an unknown outcome.
const LINGER: Duration = Duration::from_millis(250);

/// The options of a node.
#[derive(Clone, Debug)]
pub struct NodeOptions {
    pub id: NodeId,
    pub listen: SocketAddr,
    /// The address for the other nodes. With port 0, a free port is chosen and reported to them.
    pub private_listen: SocketAddr,
    /// The addresses at which the nodes find each other.
    pub peers: BTreeMap<NodeId, String>,
    /// The private addresses of nodes that need not be asked for them.
    pub private_urls: BTreeMap<NodeId, String>,
    /// The file with the secret shared by the nodes. A single node creates a secret itself if there is none.
    pub secret_file: Option<PathBuf>,
    /// The addresses of the nodes for clients. Missing ones are taken from `peers`.
    pub public_urls: BTreeMap<NodeId, String>,
    pub data: PathBuf,
    pub writes: Writes,
    /// Whether to behave like a backend without the extensions. This implies [`Writes::Legacy`].
    pub older: bool,
    pub token_ttl_secs: u64,
    /// How long an expired token is still accepted, in seconds.
    pub token_leeway_secs: u64,
    /// Whether a new cluster contains demo accounts, whose passwords are public, and vehicles. Only on loopback
    /// addresses.
    pub demo: bool,
    /// The administrator of a new cluster without demo accounts.
    pub admin_email: String,
    /// Proxies whose `X-Forwarded-For` header is trusted.
    pub trusted_proxies: Vec<IpAddr>,
    pub heartbeat_ms: u64,
    pub election_ms: (u64, u64),
    /// The number of log entries between two snapshots.
    pub snapshot_every: u64,
    /// Whether to end when standard input is closed.
    pub exit_with_parent: bool,
}

/// Why a node failed to start or had to end.
#[derive(Debug, thiserror::Error)]
pub enum NodeError {
    #[error("node {0} is not one of the peers")]
    NotAPeer(NodeId),
    #[error(
        "the nodes of a cluster share a secret: create one with `vcube-node secret` and pass it with --secret-file"
    )]
    NoSecret,
    #[error(
        "--demo creates accounts whose passwords are public, so it requires a loopback address (127.0.0.1) and not {0}"
    )]
    DemoForAll(SocketAddr),
    #[error(
        "--older believes everybody who names a user in a header, so it requires a loopback address (127.0.0.1) and not \
         {0}"
    )]
    OlderForAll(SocketAddr),
    #[error(
        "node {0} is reached by https, and its private port is not known: name it with --private-urls, in front of which \
         is TLS too"
    )]
    NoPrivateUrl(NodeId),
    #[error("--admin-email: `{0}` is not an email address")]
    AdminEmail(String),
    #[error(transparent)]
    Secret(#[from] SecretError),
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error("cannot listen on {0}: {1}")]
    Listen(SocketAddr, std::io::Error),
    #[error("no HTTP client: {0}")]
    Client(#[from] reqwest::Error),
    #[error("Raft settings: {0}")]
    Settings(Box<openraft::ConfigError>),
    #[error("Raft stopped: {0}")]
    Raft(Box<Fatal<NodeId>>),
}

impl From<openraft::ConfigError> for NodeError {
    fn from(error: openraft::ConfigError) -> Self {
        Self::Settings(Box::new(error))
    }
}

impl From<Fatal<NodeId>> for NodeError {
    fn from(error: Fatal<NodeId>) -> Self {
        Self::Raft(Box::new(error))
    }
}

/// Why the first entry of a new cluster could not be written.
#[derive(Debug, thiserror::Error)]
enum SeedError {
    #[error("cannot prepare the first accounts: {0}")]
    Accounts(#[from] AuthError),
    #[error("no quorum: {0}")]
    Quorum(#[from] RaftError<NodeId, CheckIsLeaderError<NodeId, BasicNode>>),
    #[error("not written: {0}")]
    Write(#[from] RaftError<NodeId, ClientWriteError<NodeId, BasicNode>>),
}

/// Runs a node until SIGTERM, SIGINT or, if requested, the end of standard input. It then hands its leadership over,
/// closes its port and answers the requests in progress.
pub async fn run(options: NodeOptions) -> Result<(), NodeError> {
    run_with(options, Founders::All).await
}

/// Runs a node like [`run`], except that a majority of empty nodes creates a cluster without waiting for the others.
#[doc(hidden)]
pub async fn run_new_cluster(options: NodeOptions) -> Result<(), NodeError> {
    run_with(options, Founders::Majority).await
}

async fn run_with(options: NodeOptions, founders: Founders) -> Result<(), NodeError> {
    check(&options)?;
    let secret = match &options.secret_file {
        Some(file) => Secret::read(file)?,
        None if options.peers.len() == 1 => Secret::new(&auth::random_secret())?,
        None => return Err(NodeError::NoSecret),
    };
    let (public, _) = listen(options.listen).await?;
    let (private, private_port) = listen(options.private_listen).await?;
    let (ending, ended) = watch::channel(false);
    let disk = Disk::open(&options.data)?;
    let app = start(&options, secret.clone(), ended.clone(), disk.clone()).await?;
    let for_clients = api::routes(app.clone()).merge(private_port::public_routes(app.id, secret.clone(), private_port));
    let for_peers = private_port::private_routes(&app, secret);
    let members = options.peers.iter().map(|(id, url)| (*id, BasicNode::new(url.clone()))).collect();
    let first = if options.demo { First::Demo } else { First::administrator(options.admin_email.clone()) };
    let tasks = background(&app, members, first, disk.clone());
    tracing::info!(id = app.id, listen = %options.listen, private_port, "serving");
    let (closing, closed) = watch::channel(false);
    let limits = serve::connection_limits(app.trusted_proxies.clone());
    let mut clients = tokio::spawn(serve(public, for_clients, limits, ended));
    let mut peers = tokio::spawn(serve(private, for_peers, ConnectionLimits::new(usize::MAX, usize::MAX), closed));
    let end = async {
        asked_to_end(options.exit_with_parent).await;
        let handed_over = handover::retire(&app).await;
        tracing::info!(handed_over, "ending");
        ending.send_replace(true);
        let drained = async {
            // The requests of clients need Raft, and so the private port, until they are answered.
            let _ = tokio::join!(&mut clients, tokio::time::sleep(if handed_over { LINGER } else { Duration::ZERO }));
            closing.send_replace(true);
            (&mut peers).await
        };
        if tokio::time::timeout(EXIT_GRACE, drained).await.is_err() {
            tracing::warn!("requests in progress were cut off");
        }
    };
    let failure = tokio::select! {
        () = end => None,
        fatal = raft_failed(&app) => Some(fatal.into()),
        Err(error) = joining::run(&app, founders) => Some(error),
    };
    clients.abort();
    peers.abort();
    if let Some(error) = failure {
        return Err(error);
    }
    drop(tasks);
    if let Err(error) = app.raft.shutdown().await {
        tracing::warn!(%error, "Raft did not shut down cleanly");
    }
    // With the commit index on disk, the next start knows the last entries at once, such as this node's maintenance.
    Ok(disk.sync().await?)
}

fn check(options: &NodeOptions) -> Result<(), NodeError> {
    if !options.peers.contains_key(&options.id) {
        return Err(NodeError::NotAPeer(options.id));
    }
    if options.demo && !options.listen.ip().is_loopback() {
        return Err(NodeError::DemoForAll(options.listen));
    }
    if options.older && !options.listen.ip().is_loopback() {
        return Err(NodeError::OlderForAll(options.listen));
    }
    if checks::email(&options.admin_email).is_err() {
        return Err(NodeError::AdminEmail(options.admin_email.clone()));
    }
    let unknown = |(id, url): &(&NodeId, &String)| {
        **id != options.id && url.starts_with("https:") && !options.private_urls.contains_key(id)
    };
    options.peers.iter().find(unknown).map_or(Ok(()), |(id, _)| Err(NodeError::NoPrivateUrl(*id)))
}

/// Opens a listener and returns it with its port.
async fn listen(address: SocketAddr) -> Result<(TcpListener, u16), NodeError> {
    let failed = |error| NodeError::Listen(address, error);
    let listener = TcpListener::bind(address).await.map_err(failed)?;
    let port = listener.local_addr().map_err(failed)?.port();
    Ok((listener, port))
}

/// Starts the background tasks of a node, which end when the returned value is dropped.
fn background(app: &App, members: BTreeMap<NodeId, BasicNode>, first: First, disk: Disk) -> JoinSet<()> {
    let mut tasks = JoinSet::new();
    tasks.spawn(membership::follow(app.clone()));
    tasks.spawn(as_member(app.clone(), make_cluster(app.clone(), members)));
    tasks.spawn(watch(app.clone(), Arc::new(first)));
    tasks.spawn(sample(app.clone()));
    tasks.spawn(as_member(app.clone(), vcube::run(app.clone())));
    tasks.spawn(diagnosis::run(app.clone()));
    tasks.spawn(diagnosis::keep_counter(app.clone(), disk));
    tasks.spawn(maintenance::yield_elections(app.clone()));
    tasks.spawn(maintenance::shed_leadership(app.clone()));
    tasks.spawn(maintenance::welcome_back(app.clone()));
    tasks.spawn(performance::pulse::beat_forever());
    tasks.spawn(as_member(app.clone(), performance::run::look_after(app.clone())));
    tasks.spawn(as_member(app.clone(), performance::subscribers::look_after(app.clone())));
    for peer in app.peers.others() {
        let peers = app.peers.clone();
        tasks.spawn(async move { peers.keep_known(peer).await });
        tasks.spawn(log_format::watch(app.clone(), peer));
    }
    tasks
}

/// Runs `task` once this node is a member. Until then its state is incomplete, and its id may belong to another process.
async fn as_member(app: App, task: impl Future<Output = ()>) {
    app.peers.membership.joined().await;
    task.await;
}

/// Resolves when Raft stops because of a fatal error, such as a failure of its disk. A node that cannot keep its
/// promises must not serve requests.
async fn raft_failed(app: &Node) -> Fatal<NodeId> {
    let mut metrics = app.raft.metrics();
    loop {
        if let Err(fatal) = &metrics.borrow_and_update().running_state {
            return fatal.clone();
        }
        if metrics.changed().await.is_err() {
            return Fatal::Stopped;
        }
    }
}

async fn start(
    options: &NodeOptions,
    secret: Secret,
    ending: watch::Receiver<bool>,
    disk: Disk,
) -> Result<App, NodeError> {
    disk.claim(options.id).await?;
    let identity = disk.identity().await?;
    let config = Config {
        cluster_name: "vcube".into(),
        heartbeat_interval: options.heartbeat_ms,
        election_timeout_min: options.election_ms.0,
        election_timeout_max: options.election_ms.1,
        install_snapshot_timeout: 5_000,
        snapshot_max_chunk_size: 256 << 10,
        snapshot_policy: SnapshotPolicy::LogsSinceLast(options.snapshot_every),
        max_in_snapshot_log_to_keep: options.snapshot_every / 2,
        enable_elect: identity.founders.is_some(),
        ..Config::default()
    };
    let config = config.validate()?;
    let meters = Arc::new(Meters::default());
    let counters = disk.count_start().await?;
    let mut log = LogStore::new(disk.clone(), meters.clone()).await?;
    let commit_index = log.commit_index();
    let mut machine = Machine::new(disk.clone(), meters.clone()).await?;
    let state = machine.shared();
    let mut addresses = Addresses { public: options.peers.clone(), private: options.private_urls.clone() };
    let stored = StorageHelper::new(&mut log, &mut machine).get_membership().await.map_err(Fatal::from)?;
    addresses.add_members_left_out(stored.effective().membership());

    let mut public_urls = addresses.public.clone();
    public_urls.extend(options.public_urls.clone());
    let own_addresses = Member {
        disk: None,
        url: options.peers.get(&options.id).cloned().unwrap_or_default(),
        public_url: public_urls.get(&options.id).cloned().unwrap_or_default(),
        private_url: options.private_urls.get(&options.id).cloned(),
    };
    let mut peers = Peers::new(options.id, addresses, secret)?;
    peers.membership = Membership::new(Some(disk), identity, own_addresses);
    let peers = Arc::new(peers);

    let network = Network { peers: peers.clone(), meters: meters.clone() };
    let raft = Raft::new(options.id, Arc::new(config), network, log, machine).await?;
    let diagnosis = Arc::new(Diagnosis::new(options.id, peers.ids(), counters.test));

    let app = Arc::new(Node {
        id: options.id,
        vcube: Vcube::new(options.id, counters.start, diagnosis.clone()),
        diagnosis,
        handover: Handover::new(Duration::from_millis(options.election_ms.1)),
        peers,
        public_urls,
        writes: if options.older { Writes::Legacy } else { options.writes },
        older: options.older,
        token_ttl_secs: options.token_ttl_secs,
        token_leeway_secs: options.token_leeway_secs,
        raft,
        state,
        commit_index,
        meters,
        subscribers: Arc::default(),
        passwords: Passwords::default(),
        streams: Arc::new(api::stream_limits().shared_by(options.trusted_proxies.clone())),
        trusted_proxies: options.trusted_proxies.clone(),
        ending,
        keys_in_progress: Mutex::new(HashMap::new()),
    });
    app.recognize_promotion();
    Ok(app)
}

/// Creates the cluster at its first start. The first node of the list does this, or another one if it does not
/// respond. All nodes use the same membership, so Raft allows this to happen twice.
async fn make_cluster(app: App, members: BTreeMap<NodeId, BasicNode>) {
    if app.peers.ids().next() != Some(app.id) {
        let mut metrics = app.raft.metrics();
        let known = metrics.wait_for(|metrics| metrics.current_leader.is_some() || metrics.current_term > 0);
        if tokio::time::timeout(FIRST_NODE_GRACE, known).await.is_ok() {
            return;
        }
    }
    match app.raft.is_initialized().await {
        Ok(false) => {
            joining::announce_founders(&app).await;
            if let Err(error) = app.raft.initialize(members).await {
                tracing::info!(%error, "the cluster was created by another node");
            }
        }
        Ok(true) => {}
        Err(error) => tracing::error!(%error, "Raft stopped"),
    }
}

/// Follows Raft's metrics: notes their age, counts elections, and writes the first entry of a new cluster if this node leads.
async fn watch(app: App, first: Arc<First>) {
    let mut metrics = app.raft.metrics();
    let mut last = None;
    loop {
        app.meters.raft_has_reported();
        let (term, leader) = {
            let now = metrics.borrow_and_update();
            (now.current_term, now.current_leader)
        };
        if let Some(leader) = leader.filter(|leader| last != Some((term, *leader))) {
            last = Some((term, leader));
            app.meters.election_ended();
            tracing::info!(term, leader, "a leader was elected");
            if leader == app.id {
                tokio::spawn(bootstrap(app.clone(), first.clone()));
            }
        }
        if metrics.changed().await.is_err() {
            return;
        }
    }
}

/// Continues until the first entry has been written or another node leads, which then takes over.
async fn bootstrap(app: App, first: Arc<First>) {
    while app.leader() == Some(app.id) {
        match seed_once(&app, &first).await {
            Ok(()) => return,
            Err(error) => tracing::info!(%error, "the cluster is not seeded yet"),
        }
        tokio::time::sleep(SEED_AGAIN).await;
    }
}

#[expect(clippy::result_large_err, reason = "the errors are those of openraft")]
async fn seed_once(app: &Node, first: &First) -> Result<(), SeedError> {
    // The entries of earlier leaders have to be applied before it is known whether the first entry exists.
    app.raft.ensure_linearizable().await?;
    if app.state.read(|state| state.identity.is_none()) {
        let action = Action::Bootstrap(Box::new(seed::bootstrap(first).await?));
        app.raft.client_write(Command { at_ms: clock::now_ms(), by: None, key: None, action }.into()).await?;
    }
    // Another node may have been first, with a password that this one does not know.
    if let Some((email, password)) = first.unprinted_password(&app.state) {
        println!(
            "The first administrator of this cluster: {email}, password {password}\nThe password is not stored and will not be shown again."
        );
    }
    Ok(())
}

async fn sample(app: App) {
    let mut every_second = tokio::time::interval(Duration::from_secs(1));
    every_second.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Skip);
    loop {
        let due = every_second.tick().await;
        app.meters.stood_still(due.elapsed());
        app.meters.sample();
        app.vcube.sample();
    }
}

async fn asked_to_end(exit_with_parent: bool) {
    let (Ok(mut term), Ok(mut int)) = (signal(SignalKind::terminate()), signal(SignalKind::interrupt())) else {
        tracing::warn!("signals cannot be received");
        return std::future::pending().await;
    };
    tokio::select! {
        _ = term.recv() => {}
        _ = int.recv() => {}
        () = parent_ended(), if exit_with_parent => {}
    }
}

/// Resolves when standard input is closed.
pub async fn parent_ended() {
    let (ended, parent) = tokio::sync::oneshot::channel();
    // This uses a separate thread, because the runtime would wait for its own blocking threads, and this one may
    // never return.
    std::thread::spawn(move || {
        let mut stdin = std::io::stdin().lock();
        while stdin.read(&mut [0; 64]).is_ok_and(|read| read > 0) {}
        let _ = ended.send(());
    });
    let _ = parent.await;
}
