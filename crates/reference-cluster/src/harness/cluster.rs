//! A cluster of `vcube-node` processes that a test can kill, stop and restart.

mod watching;

use std::collections::BTreeMap;
use std::fs::OpenOptions;
use std::io::Write as _;
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::{Path, PathBuf};
use std::process::{Child, ExitStatus};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use rustix::process::{Pid, Signal, WaitId, WaitIdOptions, kill_process, waitid};
use tempfile::TempDir;

use super::client::{Client, ClientError};
use super::links::Links;
pub use super::options::{ClusterError, ClusterOptions};
use super::ports::free_port;
use super::proxy::{Fault, Proxy};
use super::slot::{Address, LOOPBACK, Process, Slot, end_of, find_binary};
use crate::auth;
use crate::peers::secret::Secret;
use crate::peers::{Addresses, Peers};
use crate::store::DATA_FILE;

/// How long a node may take to end after SIGTERM.
const STOP_GRACE: Duration = Duration::from_secs(4);
/// The interval between two checks of a condition.
const LOOK_AGAIN: Duration = Duration::from_millis(20);
/// The timeout of a check of one node, which may be stopped.
const LOOK_LIMIT: Duration = Duration::from_millis(500);

/// The id of a node that does not exist.
const STRANGER: u64 = u64::MAX;

/// A running cluster. Dropping it ends its processes.
pub struct Cluster {
    slots: Vec<Slot>,
    /// The connections between all nodes, or empty.
    links: Links,
    older: bool,
    /// The name of the loopback interface in the addresses that the nodes give to clients.
    public_host: String,
    secret: PathBuf,
    /// Asks nodes for their health.
    observer: Client,
    // Declared last, so that the folder is deleted after the processes that write into it have ended.
    _temporary: Option<TempDir>,
}

impl Cluster {
    /// Starts the nodes, and waits until one leads and all know the demo accounts.
    pub async fn start(options: ClusterOptions) -> Result<Self, ClusterError> {
        Self::start_as(options, LOOPBACK).await
    }

    /// Like [`Cluster::start`], with nodes that give clients addresses with this name of the loopback interface.
    pub(super) async fn start_as(options: ClusterOptions, public_host: &str) -> Result<Self, ClusterError> {
        let cluster = Self::launch(&options, public_host).await?;
        // The first node creates the cluster, for which it needs the others.
        for i in (0..options.nodes).rev() {
            cluster.spawn(i, &[])?;
        }
        cluster.wait_for_leader().await?;
        for i in 0..options.nodes {
            cluster.wait_until_serving(i).await?;
        }
        Ok(cluster)
    }

    /// Prepares the members without starting any process.
    async fn launch(options: &ClusterOptions, public_host: &str) -> Result<Self, ClusterError> {
        let binary = options.binary.clone().or_else(find_binary).ok_or(ClusterError::NoBinary)?;
        let temporary = if options.data_dir.is_none() { Some(TempDir::with_prefix("vcube-")?) } else { None };
        let data = match (&options.data_dir, &temporary) {
            (Some(dir), _) => dir.clone(),
            (None, Some(dir)) => dir.path().to_owned(),
            (None, None) => std::env::temp_dir(),
        };
        let public_ports = match &options.ports {
            Some(ports) if ports.len() != options.nodes => {
                return Err(ClusterError::Ports { given: ports.len(), nodes: options.nodes });
            }
            Some(ports) => ports.clone(),
            None => (0..options.nodes).map(|_| free_port()).collect::<Result<_, _>>()?,
        };
        let mut proxies = Vec::new();
        let mut node_ports = public_ports.clone();
        if options.with_proxies {
            for (port, &public) in node_ports.iter_mut().zip(&public_ports) {
                *port = free_port()?;
                proxies.push(Arc::new(Proxy::start(public, *port).await?));
            }
        }
        let private_ports = match options.with_links {
            true => (0..options.nodes).map(|_| free_port()).collect::<Result<Vec<_>, _>>()?,
            false => Vec::new(),
        };
        let links = Links::start(&private_ports).await?;
        let secret = data.join("secret");
        keep_secret(&secret)?;
        let (peers, public) = (numbered_urls(LOOPBACK, &node_ports), numbered_urls(public_host, &public_ports));
        let mut slots = Vec::new();
        for (i, &port) in node_ports.iter().enumerate() {
            let dir = data.join(format!("node-{i}"));
            std::fs::create_dir_all(&dir)?;
            let mut arguments: Vec<String> = [
                ("--id", i.to_string()),
                ("--secret-file", secret.display().to_string()),
                ("--data", dir.display().to_string()),
                ("--writes", value_of(options.writes)),
            ]
            .into_iter()
            .flat_map(|(name, value)| [name.to_owned(), value])
            .collect();
            let numbers = [
                ("--token-ttl-secs", options.token_ttl_secs),
                ("--token-leeway-secs", options.token_ttl_secs.map(|_| 0)),
                ("--snapshot-every", options.snapshot_every),
                ("--heartbeat-ms", options.election_ms.map(|(min, _)| min / 3)),
                ("--election-min-ms", options.election_ms.map(|(min, _)| min)),
                ("--election-max-ms", options.election_ms.map(|(_, max)| max)),
            ];
            for (name, value) in numbers {
                arguments.extend(value.into_iter().flat_map(|value| [name.to_owned(), value.to_string()]));
            }
            if let Some(port) = private_ports.get(i) {
                let others = (0..options.nodes).filter_map(|to| Some(format!("{to}={}", url(links.port(i, to)?))));
                let others: Vec<_> = others.collect();
                arguments.extend(["--private-port".to_owned(), port.to_string()]);
                arguments.extend(["--private-urls".to_owned(), others.join(",")]);
            }
            arguments.extend(options.older.then(|| "--older".to_owned()));
            for proxy in &options.trusted_proxies {
                arguments.extend(["--trusted-proxies".to_owned(), proxy.to_string()]);
            }
            arguments.extend(["--demo", "--exit-with-parent"].map(str::to_owned));
            let log = dir.join("node.log");
            let address =
                Address { port, proxy: proxies.get(i).cloned(), peers: peers.clone(), public_urls: public.clone() };
            let address = Mutex::new(address);
            slots.push(Slot { data: dir, log, binary: binary.clone(), arguments, address, process: Mutex::default() });
        }
        let observer = Client::without_reuse("", LOOK_LIMIT)?;
        let public_host = public_host.to_owned();
        Ok(Self { slots, links, older: options.older, public_host, secret, observer, _temporary: temporary })
    }

    /// Returns the number of nodes, running or not.
    pub fn len(&self) -> usize {
        self.slots.len()
    }

    pub fn is_empty(&self) -> bool {
        self.slots.is_empty()
    }

    /// Returns the addresses of the nodes for clients, in order.
    pub fn urls(&self) -> Vec<String> {
        (0..self.len()).map(|i| self.url(i)).collect()
    }

    /// Returns the address of node `i` for clients.
    pub fn url(&self, i: usize) -> String {
        self.slots.get(i).map(|slot| url(slot.address().public_port())).unwrap_or_default()
    }

    /// Returns the address of node `i` itself, bypassing its proxy.
    pub fn node_url(&self, i: usize) -> String {
        self.slots.get(i).map(|slot| url(slot.address().port)).unwrap_or_default()
    }

    /// Returns a simple client of node `i`.
    pub fn client(&self, i: usize) -> Result<Client, ClusterError> {
        Ok(Client::new(self.url(i))?)
    }

    /// Returns the secret shared by the nodes.
    pub fn secret(&self) -> Result<Secret, ClusterError> {
        Ok(Secret::read(&self.secret)?)
    }

    /// Returns a connection to the private ports of the running nodes, as one of them would have. For tests of the
    /// limits of such a connection.
    pub async fn as_a_node(&self) -> Result<Peers, ClusterError> {
        let secret = self.secret()?;
        let public = (0..self.len()).map(|i| (i as u64, self.node_url(i))).collect();
        let mut addresses = Addresses { public, private: BTreeMap::new() };
        let peers = Peers::new(STRANGER, addresses.clone(), secret.clone()).map_err(ClientError::from)?;
        for (i, _) in self.slots.iter().enumerate().filter(|(_, slot)| slot.answers()) {
            addresses.private.insert(i as u64, peers.find(i as u64).await?);
        }
        Ok(Peers::new(STRANGER, addresses, secret).map_err(ClientError::from)?)
    }

    /// Returns the process id of node `i`.
    pub fn pid(&self, i: usize) -> Result<u32, ClusterError> {
        self.slot(i)?.process().child.as_ref().map(Child::id).ok_or(ClusterError::NotRunning(i))
    }

    /// Kills node `i` with SIGKILL, like a crash. Its data remain.
    pub fn kill(&self, i: usize) -> Result<(), ClusterError> {
        let mut process = self.slot(i)?.process();
        let mut child = process.child.take().ok_or(ClusterError::NotRunning(i))?;
        process.paused = false;
        child.kill()?;
        child.wait()?;
        Ok(())
    }

    /// Stops node `i` with SIGSTOP: its connections stay open, but nothing is answered.
    pub fn pause(&self, i: usize) -> Result<(), ClusterError> {
        self.signal(i, Signal::STOP, true)
    }

    /// Resumes a stopped node.
    pub fn resume(&self, i: usize) -> Result<(), ClusterError> {
        self.signal(i, Signal::CONT, false)
    }

    pub(super) fn is_paused(&self, i: usize) -> bool {
        self.slots.get(i).is_some_and(|slot| slot.process().paused)
    }

    /// Injects a fault into the connection from clients to node `i`. The nodes reach each other without the proxies.
    pub async fn fault(&self, i: usize, fault: Fault) -> Result<(), ClusterError> {
        let proxy = self.slot(i)?.address().proxy.clone();
        proxy.ok_or(ClusterError::NoProxy(i))?.set(fault).await;
        Ok(())
    }

    /// Removes the fault from the connection to node `i`.
    pub async fn clear(&self, i: usize) -> Result<(), ClusterError> {
        self.fault(i, Fault::None).await
    }

    /// Blocks everything that node `from` sends to node `to`. Requests in the opposite direction still arrive.
    pub fn cut(&self, from: usize, to: usize) -> Result<(), ClusterError> {
        self.set_cut(from, to, true)
    }

    /// Unblocks the connection from node `from` to node `to`.
    pub fn heal(&self, from: usize, to: usize) -> Result<(), ClusterError> {
        self.set_cut(from, to, false)
    }

    /// Makes node `to` refuse new connections from node `from`, or accept them again. The open ones go on, as behind most firewalls.
    pub fn refuse_new_connections(&self, from: usize, to: usize, refuses: bool) -> Result<(), ClusterError> {
        if self.links.set_refusing(from, to, refuses) { Ok(()) } else { Err(ClusterError::NoLink { from, to }) }
    }

    /// Puts the nodes `one_way` apart: a round trip between two of them takes twice as long. It needs `with_links`, and a
    /// round trip has to fit between two heartbeats.
    pub fn delay_links(&self, one_way: Duration) -> Result<(), ClusterError> {
        if self.links.set_delay(one_way) { Ok(()) } else { Err(ClusterError::NoLink { from: 0, to: 1 }) }
    }

    fn set_cut(&self, from: usize, to: usize, cut: bool) -> Result<(), ClusterError> {
        if self.links.set_cut(from, to, cut) { Ok(()) } else { Err(ClusterError::NoLink { from, to }) }
    }

    /// Restarts node `i` with its port and data. A running one is killed first. Returns when the node answers.
    pub async fn restart(&self, i: usize) -> Result<(), ClusterError> {
        self.kill_if_running(i)?;
        self.spawn(i, &[])?;
        self.until(&format!("node {i} to answer"), || async move {
            self.check_running(i)?;
            Ok(self.health(i).await)
        })
        .await?;
        Ok(())
    }

    /// Kills node `i` if it runs, and starts it as an older backend, without waiting for it.
    #[doc(hidden)]
    pub fn downgrade(&self, i: usize) -> Result<(), ClusterError> {
        self.kill_if_running(i)?;
        self.spawn(i, &["--older"])
    }

    /// Kills node `i` if it runs, and deletes its data. After [`Cluster::restart`] it has an empty disk.
    pub fn erase(&self, i: usize) -> Result<(), ClusterError> {
        self.kill_if_running(i)?;
        match std::fs::remove_file(self.slot(i)?.data.join(DATA_FILE)) {
            Err(error) if error.kind() != std::io::ErrorKind::NotFound => Err(error.into()),
            _ => Ok(()),
        }
    }

    /// Kills node `i` if it runs, and gives it new ports for its next start. No other node is told about them.
    pub async fn relocate(&self, i: usize) -> Result<(), ClusterError> {
        self.kill_if_running(i)?;
        let port = free_port()?;
        let has_proxy = self.slot(i)?.address().proxy.is_some();
        let proxy = if has_proxy { Some(Arc::new(Proxy::start(free_port()?, port).await?)) } else { None };

        let mut all: Vec<Address> = self.slots.iter().map(|slot| slot.address().clone()).collect();
        all[i].port = port;
        all[i].proxy = proxy.clone();
        let ports: Vec<u16> = all.iter().map(|address| address.port).collect();
        let public_ports: Vec<u16> = all.iter().map(Address::public_port).collect();

        let peers = numbered_urls(LOOPBACK, &ports);
        let public_urls = numbered_urls(&self.public_host, &public_ports);
        *self.slot(i)?.address() = Address { port, proxy, peers, public_urls };
        Ok(())
    }

    /// Ends every node with SIGTERM, and with SIGKILL if it does not end in time.
    pub async fn stop(&self) -> Result<(), ClusterError> {
        for i in 0..self.len() {
            if self.slot(i)?.process().child.is_some() {
                self.resume(i)?;
                self.signal(i, Signal::TERM, false)?;
            }
        }
        let deadline = Instant::now() + STOP_GRACE;
        for (i, slot) in self.slots.iter().enumerate() {
            while Instant::now() < deadline && slot.running()? {
                tokio::time::sleep(LOOK_AGAIN).await;
            }
            self.kill_if_running(i)?;
        }
        Ok(())
    }

    fn kill_if_running(&self, i: usize) -> Result<(), ClusterError> {
        match self.kill(i) {
            Err(ClusterError::NotRunning(_)) => Ok(()),
            result => result,
        }
    }

    fn spawn(&self, i: usize, further: &[&str]) -> Result<(), ClusterError> {
        let slot = self.slot(i)?;
        let log = OpenOptions::new().create(true).append(true).open(&slot.log)?;
        slot.process().child = Some(slot.spawn(log, further)?);
        Ok(())
    }

    fn slot(&self, i: usize) -> Result<&Slot, ClusterError> {
        self.slots.get(i).ok_or(ClusterError::NoSuchNode(i))
    }

    /// Returns how node `i` has ended by itself, and its log file. Afterwards it counts as not running.
    pub(super) fn take_ended(&self, i: usize) -> Option<(ExitStatus, &Path)> {
        let slot = self.slots.get(i)?;
        let mut process = slot.process();
        let status = process.child.as_mut()?.try_wait().ok()??;
        *process = Process::default();
        Some((status, &slot.log))
    }

    pub(super) fn signal(&self, i: usize, signal: Signal, pauses: bool) -> Result<(), ClusterError> {
        let mut process = self.slot(i)?.process();
        let child = process.child.as_ref().ok_or(ClusterError::NotRunning(i))?;
        let pid = Pid::from_raw(child.id().cast_signed()).ok_or(ClusterError::NotRunning(i))?;
        kill_process(pid, signal).map_err(|error| ClusterError::Signal { node: i, error })?;
        if pauses {
            // On a busy machine, its other threads go on answering until one has taken the signal.
            let has_stopped = WaitIdOptions::STOPPED | WaitIdOptions::EXITED | WaitIdOptions::NOWAIT;
            waitid(WaitId::Pid(pid), has_stopped).map_err(|error| ClusterError::Signal { node: i, error })?;
        }
        process.paused = pauses;
        Ok(())
    }

    /// Returns an error with the end of the log if node `i` has ended unexpectedly.
    fn check_running(&self, i: usize) -> Result<(), ClusterError> {
        let slot = self.slot(i)?;
        let mut process = slot.process();
        let child = process.child.as_mut().ok_or(ClusterError::NotRunning(i))?;
        match child.try_wait()? {
            None => Ok(()),
            Some(status) => Err(ClusterError::Ended { node: i, status: status.to_string(), log: end_of(&slot.log) }),
        }
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        for slot in &self.slots {
            // SIGKILL also ends a stopped process.
            if let Some(mut child) = slot.process().child.take() {
                let _ = child.kill();
                let _ = child.wait();
            }
        }
    }
}

fn url(port: u16) -> String {
    format!("http://{LOOPBACK}:{port}")
}

fn numbered_urls(host: &str, ports: &[u16]) -> String {
    let numbered: Vec<_> = ports.iter().enumerate().map(|(i, port)| format!("{i}=http://{host}:{port}")).collect();
    numbered.join(",")
}

/// Returns the command-line representation of a value.
fn value_of(value: impl clap::ValueEnum) -> String {
    value.to_possible_value().map(|value| value.get_name().to_owned()).unwrap_or_default()
}

/// Creates the secret of the cluster, unless an earlier one exists.
fn keep_secret(file: &Path) -> std::io::Result<()> {
    if file.exists() {
        return Ok(());
    }
    if let Some(folder) = file.parent() {
        std::fs::create_dir_all(folder)?;
    }
    let mut options = OpenOptions::new();
    options.write(true).create_new(true).mode(0o600).open(file)?.write_all(auth::random_secret().as_bytes())
}
