//! Three machines on loopback addresses, each with a `vcube-web` process and a node.

use std::path::Path;
use std::process::Stdio;

use reference_cluster::harness::cluster::{Cluster, ClusterOptions};
use reference_cluster::harness::ports::free_port;
use serde_json::Value;
use tokio::io::{AsyncBufReadExt, BufReader};
use tokio::process::{Child, Command};

use crate::support::world::{dist, gateway_program};

pub const NAMES: [&str; 3] = ["Paris", "Lyon", "Nice"];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    Gateway,
    Node,
    Both,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Failure {
    Killed,
    Frozen,
}

pub struct Machines {
    pub cluster: Cluster,
    /// Such nodes neither resume a stream nor report their majority.
    pub are_older: bool,
    addresses: [String; 3],
    gateways: [Option<Child>; 3],
}

impl Machines {
    pub async fn start(options: ClusterOptions) -> Self {
        let are_older = options.older;
        let cluster = Cluster::start(options).await.expect("a cluster with a leader");
        let addresses = [2, 3, 4].map(|host| format!("127.0.0.{host}:{}", free_port().expect("a free port")));
        let mut machines = Self { cluster, are_older, addresses, gateways: [None, None, None] };
        for machine in 0..3 {
            machines.start_gateway(machine, &dist()).await;
        }
        machines
    }

    pub fn url(&self, machine: usize) -> String {
        format!("http://{}", self.addresses[machine])
    }

    /// Starts the gateway with the build in `site`, and waits until it listens.
    pub async fn start_gateway(&mut self, machine: usize, site: &Path) {
        self.start_gateway_with(machine, site, &[]).await;
    }

    /// Starts the gateway anew with room for few connections, and occupies them all with the returned streams.
    pub async fn fill_gateway(&mut self, machine: usize) -> Vec<reqwest::Response> {
        self.gateway(machine).kill().await.expect("the gateway runs");
        // A stream takes two places, one of them for its connection to the node. The seventh is reserved for other addresses.
        self.start_gateway_with(machine, &dist(), &["--max-connections", "7"]).await;
        let mut streams = Vec::new();
        for _ in 0..8 {
            let url = format!("{}/node/{machine}/api/metrics/raft/events/stream", self.url(machine));
            streams.extend(reqwest::get(url).await.ok().filter(|stream| stream.status() == 200));
        }
        let check = reqwest::get(format!("{}/healthz", self.url(machine))).await.map(|check| check.status());
        assert!(check.as_ref().is_ok_and(|status| *status == 503), "{check:?} beside {} streams", streams.len());
        streams
    }

    /// Starts the gateway anew with these addresses as those of the nodes.
    pub async fn misconfigure_gateway(&mut self, machine: usize, nodes: [String; 3]) {
        self.gateway(machine).kill().await.expect("the gateway runs");
        self.start_gateway_before(machine, &dist(), &[], nodes).await;
    }

    async fn start_gateway_with(&mut self, machine: usize, site: &Path, options: &[&str]) {
        self.start_gateway_before(machine, site, options, [0, 1, 2].map(|node| self.cluster.url(node))).await;
    }

    async fn start_gateway_before(&mut self, machine: usize, site: &Path, options: &[&str], nodes: [String; 3]) {
        let mut command = Command::new(gateway_program());
        command.args(["--listen", &self.addresses[machine], "--site"]).arg(site).args(options);
        for (other, name) in NAMES.iter().enumerate() {
            command.args(["--node", &format!("{name}={}", nodes[other]), "--gateway", &self.url(other)]);
        }
        let mut child = command.stdout(Stdio::piped()).kill_on_drop(true).spawn().expect("vcube-web starts");
        let mut lines = BufReader::new(child.stdout.as_mut().expect("its output")).lines();
        assert!(lines.next_line().await.is_ok_and(|line| line.is_some()), "vcube-web names its address");
        self.gateways[machine] = Some(child);
    }

    /// Ends the gateway as a service manager does.
    pub async fn stop_gateway(&mut self, machine: usize) {
        self.signal(machine, "TERM").await;
        self.gateway(machine).wait().await.expect("the gateway ends");
    }

    pub async fn fail(&mut self, machine: usize, part: Part, failure: Failure) {
        match (part, failure) {
            (Part::Node, _) => {}
            (_, Failure::Killed) => self.gateway(machine).kill().await.expect("the gateway runs"),
            (_, Failure::Frozen) => self.signal(machine, "STOP").await,
        }
        match (part, failure) {
            (Part::Gateway, _) => {}
            (_, Failure::Killed) => self.cluster.kill(machine).expect("the node runs"),
            (_, Failure::Frozen) => self.cluster.pause(machine).expect("the node runs"),
        }
    }

    pub async fn repair(&mut self, machine: usize, part: Part, failure: Failure) {
        match (part, failure) {
            (Part::Node, _) => {}
            (_, Failure::Killed) => self.start_gateway(machine, &dist()).await,
            (_, Failure::Frozen) => self.signal(machine, "CONT").await,
        }
        match (part, failure) {
            (Part::Gateway, _) => {}
            (_, Failure::Killed) => self.cluster.restart(machine).await.expect("the node starts"),
            (_, Failure::Frozen) => self.cluster.resume(machine).expect("the node runs"),
        }
        self.cluster.wait_until_serving(machine).await.expect("the node serves");
    }

    /// Returns how many reservations of the traveller the leader holds for this seat.
    pub async fn bookings_of(&self, seat: &str) -> usize {
        let leader = self.cluster.wait_for_leader().await.expect("a leader");
        let client = self.cluster.client(leader).expect("a client").login_demo("user").await.expect("a session");
        // The older backend has other names for the states of a reservation.
        let answer = client.get_fresh("/reservations/byUser/user").await.expect("the leader answers");
        let reservations: Vec<Value> = answer.json().expect("a list");
        reservations.iter().filter(|reservation| reservation["seatId"] == seat).count()
    }

    fn gateway(&mut self, machine: usize) -> &mut Child {
        self.gateways[machine].as_mut().expect("the gateway was started")
    }

    async fn signal(&mut self, machine: usize, name: &str) {
        let pid = self.gateway(machine).id().expect("the gateway runs");
        let sent = Command::new("sh").args(["-c", &format!("kill -{name} {pid}")]).status().await;
        assert!(sent.expect("a shell").success());
    }
}
