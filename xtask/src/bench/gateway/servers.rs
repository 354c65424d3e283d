//! Starts the servers that are compared, on loopback ports.

use std::fs::{self, File};
use std::io;
use std::net::{Ipv4Addr, TcpListener, TcpStream};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::thread::sleep;
use std::time::Duration;

use tempfile::TempDir;

/// The processor of the server that is measured, and that of everything else.
const SERVER_CPU: &str = "0";
const LOAD_CPU: &str = "1";
const SAMPLE_NODES: [&str; 3] = ["10.0.0.10:8080", "10.0.0.11:8080", "10.0.0.12:8080"];

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    Ours,
    Nginx,
    /// The sample, changed to keep its files open and its connections to the node.
    NginxTuned,
    Caddy,
}

impl Kind {
    pub fn name(self) -> &'static str {
        match self {
            Self::Ours => "vcube-web",
            Self::Nginx => "nginx",
            Self::NginxTuned => "nginx, tuned",
            Self::Caddy => "Caddy",
        }
    }
}

/// What the servers are started from.
pub struct Bench {
    docs: PathBuf,
    pub site: PathBuf,
    program: PathBuf,
    folder: TempDir,
}

/// What a server is started with.
#[derive(Clone, Copy)]
pub struct Setup {
    pub node_port: u16,
    pub has_tls: bool,
    /// The connections that it has to hold. nginx allocates memory for all of them at its start.
    pub connections: usize,
}

/// A server that is killed when this is dropped.
pub struct Server {
    process: Child,
    pub port: u16,
}

/// Returns a command that runs on the processor of the load.
pub fn beside(program: &str) -> Command {
    pinned(LOAD_CPU, program)
}

fn pinned(cpu: &str, program: impl AsRef<Path>) -> Command {
    let mut command = Command::new("taskset");
    command.args(["--cpu-list", cpu]).arg(program.as_ref());
    command
}

impl Bench {
    pub fn new(root: &Path, site: PathBuf, program: PathBuf) -> io::Result<Self> {
        let folder = tempfile::tempdir()?;
        let request = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 2 -subj /CN=vcube \
                       -addext subjectAltName=IP:127.0.0.1 -keyout key.pem -out cert.pem";
        Command::new("openssl").args(request.split_whitespace()).current_dir(&folder).output()?;
        Ok(Self { docs: root.join("docs"), site: site.canonicalize()?, program, folder })
    }

    pub fn file(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    /// Starts a node that answers every request with `body`.
    pub fn start_node(&self, body: &str) -> io::Result<Server> {
        let port = free_port()?;
        let site = format!("server {{ listen 127.0.0.1:{port}; default_type application/json; return 200 '{body}'; }}");
        self.run(self.nginx(LOAD_CPU, port, 1_024, &site)?, port)
    }

    pub fn start(&self, kind: Kind, setup: Setup) -> io::Result<Server> {
        let (port, node) = (free_port()?, format!("127.0.0.1:{}", setup.node_port));
        let [certificate, key] = ["cert.pem", "key.pem"].map(|name| self.file(name).display().to_string());
        let command = match kind {
            Kind::Ours => {
                let mut command = pinned(SERVER_CPU, &self.program);
                command.args(["--listen", &format!("127.0.0.1:{port}"), "--node", &format!("http://{node}")]);
                command.args(["--tls-cert", &certificate, "--tls-key", &key].iter().filter(|_| setup.has_tls));
                command
            }
            Kind::Nginx | Kind::NginxTuned => {
                let protocol = if setup.has_tls { " ssl http2" } else { "" };
                let site = self
                    .sample("nginx.conf", if kind == Kind::Nginx { &node } else { "node" })?
                    .replace("listen 443 ssl http2", &format!("listen 127.0.0.1:{port}{protocol} backlog=4096"))
                    .replace("/etc/ssl/booking.pem", &certificate)
                    .replace("/etc/ssl/booking.key", &key);
                let cache = if kind == Kind::Nginx { "off" } else { "max=1000" };
                let site = format!(
                    "upstream node {{ server {node}; keepalive 64; keepalive_requests 1000000; }}
                    open_file_cache {cache}; open_file_cache_errors on; {site}"
                );
                self.nginx(SERVER_CPU, port, setup.connections, &site)?
            }
            Kind::Caddy => {
                let (scheme, tls) =
                    if setup.has_tls { ("https", format!("tls {certificate} {key}")) } else { ("http", String::new()) };
                let address = format!("\n{scheme}://127.0.0.1:{port} {{\nbind 127.0.0.1\n{tls}\n");
                let site = self.sample("Caddyfile", &node)?.replace("\nbooking.example {\n", &address);
                let file = self.file(&format!("{port}.conf"));
                fs::write(&file, format!("{{\nadmin off\nauto_https off\n}}\n{site}"))?;
                let mut command = pinned(SERVER_CPU, "caddy");
                command.args(["run", "--adapter", "caddyfile", "--config"]).arg(file);
                command.envs(["HOME", "XDG_DATA_HOME", "XDG_CONFIG_HOME"].map(|name| (name, self.folder.path())));
                command
            }
        };
        self.run(command, port)
    }

    fn sample(&self, name: &str, node: &str) -> io::Result<String> {
        let text = fs::read_to_string(self.docs.join(name))?.replace("/srv/vcube", &self.site.to_string_lossy());
        Ok(SAMPLE_NODES.iter().fold(text, |text, sample| text.replace(sample, node)))
    }

    /// Returns nginx as a single process without an access log, which neither of the others writes.
    fn nginx(&self, cpu: &str, port: u16, connections: usize, site: &str) -> io::Result<Command> {
        let (file, folder) = (self.file(&format!("{port}.conf")), self.folder.path().display());
        let temporary =
            ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map(|name| format!("{name}_temp_path {folder};"));
        let text = format!(
            "daemon off; master_process off; pid {folder}/{port}.pid; error_log stderr; events {{ worker_connections {connections}; }}
            http {{ include /etc/nginx/mime.types; access_log off; sendfile on; tcp_nopush on; keepalive_requests 1000000;
            {} {site} }}",
            temporary.join(" ")
        );
        fs::write(&file, text)?;
        let mut command = pinned(cpu, "nginx");
        command.arg("-p").arg(self.folder.path()).arg("-c").arg(file);
        Ok(command)
    }

    fn run(&self, mut command: Command, port: u16) -> io::Result<Server> {
        let log = self.file(&format!("{port}.log"));
        let server = Server { process: command.stdout(Stdio::null()).stderr(File::create(&log)?).spawn()?, port };
        for _ in 0..400 {
            if TcpStream::connect((Ipv4Addr::LOCALHOST, port)).is_ok() {
                return Ok(server);
            }
            sleep(Duration::from_millis(25));
        }
        Err(io::Error::other(format!("a server has not started: {}", fs::read_to_string(log)?)))
    }
}

impl Server {
    /// Returns the processor time that the server has used.
    pub fn processor_time(&self) -> io::Result<Duration> {
        let mut nanoseconds = 0;
        for thread in fs::read_dir(format!("/proc/{}/task", self.process.id()))? {
            let line = fs::read_to_string(thread?.path().join("schedstat"))?;
            nanoseconds += line.split(' ').next().and_then(|time| time.parse::<u64>().ok()).unwrap_or_default();
        }
        Ok(Duration::from_nanos(nanoseconds))
    }

    /// Returns the resident memory of the server in megabytes.
    pub fn megabytes(&self) -> io::Result<f64> {
        let status = fs::read_to_string(format!("/proc/{}/status", self.process.id()))?;
        let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:"));
        let kibibytes = line.and_then(|line| line.trim().trim_end_matches(" kB").parse::<f64>().ok());
        kibibytes.map(|kibibytes| kibibytes * 1_024.0 / 1e6).ok_or_else(|| io::Error::other("a server has ended"))
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        // It may have ended already.
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

fn free_port() -> io::Result<u16> {
    Ok(TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?.local_addr()?.port())
}
