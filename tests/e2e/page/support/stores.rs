//! Clusters that are not ours: three members of etcd or of Consul on the loopback interface.

use std::fs;
use std::path::Path;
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
    folder: tempfile::TempDir,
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
                command = etcd(member, ports[member], peer_ports, &data);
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
        let store = Self { product, ports, peer_ports, members, http: reqwest::Client::new(), folder };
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

    /// Replaces a member of etcd by one with an empty disk at new addresses, as the manual of etcd says.
    pub async fn replace(&mut self, member: usize) {
        let via = (member + 1) % 3;
        let list = self.ask_until_done(via, "list", json!({})).await;
        let mut members = list["members"].as_array().into_iter().flatten();
        let id = members.find(|known| known["name"] == format!("m{member}")).expect("the member")["ID"].clone();
        self.kill(member);
        self.members[member].wait().expect("the member ends");
        self.ask_until_done(via, "remove", json!({ "ID": id })).await;

        self.ports[member] = free_port().expect("a free port");
        self.peer_ports[member] = free_port().expect("a free port");
        self.ask_until_done(via, "add", json!({ "peerURLs": [url_of(self.peer_ports[member])] })).await;
        let data = self.folder.path().join(format!("{member}-{}", self.ports[member]));
        let mut command = etcd(member, self.ports[member], self.peer_ports, &data);
        command.args(["--initial-cluster-state", "existing"]).stdout(Stdio::null()).stderr(Stdio::null());
        self.members[member] = command.spawn().expect("it is installed");
        self.wait_until_writable(member).await;
    }

    /// Repeats a request about the members until etcd accepts it, which it does only while the others have been stable.
    async fn ask_until_done(&self, member: usize, action: &str, body: Value) -> Value {
        let began = Instant::now();
        loop {
            let request = self.http.post(format!("{}/v3/cluster/member/{action}", self.url(member))).json(&body);
            match request.timeout(Duration::from_secs(8)).send().await.and_then(reqwest::Response::error_for_status) {
                Ok(response) => return response.json().await.expect("JSON"),
                Err(error) => assert!(began.elapsed() < ELECTED_WITHIN, "{action}: {error}"),
            }
            tokio::time::sleep(Duration::from_millis(200)).await;
        }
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

fn etcd(member: usize, port: u16, peer_ports: [u16; 3], data: &Path) -> Command {
    let peers: Vec<String> = (0..3).map(|peer| format!("m{peer}={}", url_of(peer_ports[peer]))).collect();
    let own = url_of(port);
    let peer = url_of(peer_ports[member]);

    let mut command = Command::new(Product::Etcd.program());
    command.args(["--name", &format!("m{member}"), "--enable-v2", "--initial-cluster", &peers.join(",")]);
    command.args(["--listen-client-urls", &own, "--advertise-client-urls", &own]);
    command.args(["--listen-peer-urls", &peer, "--initial-advertise-peer-urls", &peer, "--data-dir"]).arg(data);
    command
}

fn url_of(port: u16) -> String {
    format!("http://127.0.0.1:{port}")
}
