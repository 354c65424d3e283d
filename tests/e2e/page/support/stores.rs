//! Clusters that are not ours: three members of etcd or of Consul on the loopback interface.

use std::fs;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use reference_cluster::harness::ports::free_port;
use serde_json::{Value, json};

/// How long a cluster may take to elect a leader on a busy machine.
const ELECTED_WITHIN: Duration = Duration::from_secs(40);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Product {
    Etcd,
    Consul,
}

impl Product {
    pub fn is_installed(self) -> bool {
        Command::new(self.program()).arg("--version").output().is_ok()
    }

    fn program(self) -> &'static str {
        match self {
            Self::Etcd => "etcd",
            Self::Consul => "consul",
        }
    }

    pub fn health_path(self) -> &'static str {
        match self {
            Self::Etcd => "/health",
            Self::Consul => "/v1/status/leader",
        }
    }
}

/// Three members, which end with this value. The key `a` exists.
pub struct Store {
    product: Product,
    ports: [u16; 3],
    peer_ports: [u16; 3],
    members: Vec<Child>,
    http: reqwest::Client,
    _folder: tempfile::TempDir,
}

impl Drop for Store {
    fn drop(&mut self) {
        for member in &mut self.members {
            let _ = (member.kill(), member.wait());
        }
    }
}

impl Store {
    pub async fn start(product: Product) -> Self {
        let folder = tempfile::tempdir().expect("a folder for the data");
        let [ports, peer_ports, gossip_ports] = [(); 3].map(|()| [(); 3].map(|()| free_port().expect("a free port")));
        let start = |member: usize| {
            let (mut command, data) = (Command::new(product.program()), folder.path().join(member.to_string()));
            if product == Product::Etcd {
                let peers = (0..3).map(|peer| format!("m{peer}={}", url_of(peer_ports[peer]))).collect::<Vec<_>>();
                let (own, peer) = (url_of(ports[member]), url_of(peer_ports[member]));
                command.args(["--name", &format!("m{member}"), "--enable-v2", "--initial-cluster", &peers.join(",")]);
                command.args(["--listen-client-urls", &own, "--advertise-client-urls", &own]);
                command
                    .args(["--listen-peer-urls", &peer, "--initial-advertise-peer-urls", &peer, "--data-dir"])
                    .arg(data);
            } else {
                let configuration = json!({
                    "server": true, "bootstrap_expect": 3, "node_name": format!("m{member}"), "data_dir": data,
                    "bind_addr": "127.0.0.1", "client_addr": "127.0.0.1", "disable_update_check": true,
                    "ports": {
                        "http": ports[member], "server": peer_ports[member], "serf_lan": gossip_ports[member],
                        "dns": -1, "serf_wan": -1,
                    },
                    "retry_join": gossip_ports.map(|port| format!("127.0.0.1:{port}")), "retry_interval": "200ms",
                    // The timing that Consul recommends for production.
                    "performance": { "raft_multiplier": 1 },
                    "http_config": { "response_headers": { "Access-Control-Allow-Origin": "*" } },
                });
                let file = data.with_extension("json");
                fs::write(&file, configuration.to_string()).expect("the configuration is written");
                command.args(["agent", "-config-file"]).arg(file);
            }
            command.stdout(Stdio::null()).stderr(Stdio::null()).spawn().expect("it is installed")
        };
        let members = (0..3).map(start).collect();
        let store = Self { product, ports, peer_ports, members, http: reqwest::Client::new(), _folder: folder };
        for member in 0..3 {
            store.wait_until_writable(member).await;
        }
        store
    }

    pub fn port(&self, member: usize) -> u16 {
        self.ports[member]
    }

    pub fn url(&self, member: usize) -> String {
        url_of(self.ports[member])
    }

    pub async fn leader(&self) -> usize {
        for member in 0..3 {
            let is_leader = match self.product {
                Product::Etcd => self.get(member, "/v2/stats/self").await["state"] == "StateLeader",
                Product::Consul => {
                    self.get(member, "/v1/status/leader").await == format!("127.0.0.1:{}", self.peer_ports[member])
                }
            };
            if is_leader {
                return member;
            }
        }
        panic!("no member leads");
    }

    pub fn kill(&mut self, member: usize) {
        self.members[member].kill().expect("the member runs");
    }

    pub fn freeze(&self, member: usize) {
        let sent = Command::new("sh").args(["-c", &format!("kill -STOP {}", self.members[member].id())]).status();
        assert!(sent.expect("a shell").success());
    }

    /// Writes the key through `member` every 25 ms until that succeeds, which needs a leader. Returns how long it took.
    pub async fn wait_until_writable(&self, member: usize) -> Duration {
        let began = Instant::now();
        let path = if self.product == Product::Etcd { "/v2/keys/a?value=b" } else { "/v1/kv/a" };
        let mut writes = tokio::task::JoinSet::new();
        while began.elapsed() < ELECTED_WITHIN {
            let sending = self.http.put(self.url(member) + path).timeout(Duration::from_secs(1)).send();
            writes
                .spawn(async move { sending.await.is_ok_and(|it| it.status().is_success()).then(|| began.elapsed()) });
            tokio::time::sleep(Duration::from_millis(25)).await;
            if let Some(took) = std::iter::from_fn(|| writes.try_join_next()).flatten().flatten().min() {
                return took;
            }
        }
        panic!("{:?} has no leader after {ELECTED_WITHIN:?}", self.product);
    }

    /// Returns the JSON that a member answers; `null` if there is none.
    pub async fn get(&self, member: usize, path: &str) -> Value {
        let response = self.http.get(self.url(member) + path).timeout(Duration::from_secs(2)).send().await;
        match response {
            Ok(response) => response.json().await.unwrap_or_default(),
            Err(_) => Value::Null,
        }
    }
}

fn url_of(port: u16) -> String {
    format!("http://127.0.0.1:{port}")
}
