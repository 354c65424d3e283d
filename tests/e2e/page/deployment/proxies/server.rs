//! Runs a web server with its sample configuration from `docs`, in which only addresses, ports and paths are replaced.

use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use reference_cluster::harness::ports::free_port;
use tempfile::TempDir;

use crate::support::world::link_site;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    Nginx,
    Caddy,
}

/// Replacements for a text of the sample.
type Changes<'a> = Vec<(&'a str, String)>;

/// A web server that serves the site, and the nodes as paths below `/node/`. It ends when this is dropped.
pub struct Server {
    kind: Kind,
    folder: TempDir,
    port: u16,
    process: Option<Child>,
}

impl Server {
    /// Starts the server in front of the nodes at these ports.
    pub async fn start(kind: Kind, nodes: [u16; 3]) -> Self {
        let folder = tempfile::tempdir().expect("a folder");
        let port = free_port().expect("a free port");
        certify(folder.path());
        let site = folder.path().join("site");
        std::fs::create_dir(&site).expect("a folder");
        link_site(&site, r#"{"nodes":["/node/0","/node/1","/node/2"]}"#);
        let nodes = [("10.0.0.10:8080", nodes[0]), ("10.0.0.11:8080", nodes[1]), ("10.0.0.12:8080", nodes[2])];
        let path = |name: &str| folder.path().join(name).display().to_string();
        let mut changes: Changes<'_> = vec![("/srv/vcube", path("site"))];
        changes.extend(nodes.map(|(sample, port)| (sample, format!("127.0.0.1:{port}"))));
        match kind {
            Kind::Nginx => {
                changes.push(("listen 443", format!("listen 127.0.0.1:{port}")));
                changes.push(("/etc/ssl/booking.pem", path("cert.pem")));
                changes.push(("/etc/ssl/booking.key", path("key.pem")));
                write(folder.path(), "vcube.conf", &sample("nginx.conf", &changes));
                write(folder.path(), "server.conf", &surroundings_of_nginx(folder.path()));
            }
            Kind::Caddy => {
                let tls = format!("tls {} {}", path("cert.pem"), path("key.pem"));
                let site = format!("\nhttps://127.0.0.1:{port} {{\n\tbind 127.0.0.1\n\t{tls}\n");
                changes.push(("\nbooking.example {\n", site));
                let options = "{\n\tadmin off\n\tauto_https off\n}\n";
                write(folder.path(), "server.conf", &format!("{options}{}", sample("Caddyfile", &changes)));
            }
        }
        let mut server = Self { kind, folder, port, process: None };
        server.restart().await;
        server
    }

    pub fn url(&self) -> String {
        format!("https://127.0.0.1:{}", self.port)
    }

    /// Ends the server like a crash.
    pub fn kill(&mut self) {
        if let Some(mut process) = self.process.take() {
            let _ = process.kill();
            let _ = process.wait();
        }
    }

    /// Starts the server, and waits until it answers.
    pub async fn restart(&mut self) {
        self.kill();
        let folder = self.folder.path();
        let config = folder.join("server.conf");
        let mut command = match self.kind {
            Kind::Nginx => {
                let mut command = Command::new("nginx");
                command.arg("-p").arg(folder).arg("-c").arg(config);
                command
            }
            Kind::Caddy => {
                let mut command = Command::new("caddy");
                command.args(["run", "--adapter", "caddyfile", "--config"]).arg(config);
                // It stores its state there.
                command.env("HOME", folder).env("XDG_DATA_HOME", folder).env("XDG_CONFIG_HOME", folder);
                command
            }
        };
        let log = std::fs::File::create(folder.join("log")).expect("a log file");
        let started = command.stdout(Stdio::null()).stderr(log).spawn();
        self.process = Some(started.expect("the server is installed: `cargo xtask test --only proxies` does that"));
        let client = client();
        for _ in 0..400 {
            if client.get(format!("{}/config.json", self.url())).send().await.is_ok() {
                return;
            }
            tokio::time::sleep(Duration::from_millis(25)).await;
        }
        panic!("{:?} does not answer: {}", self.kind, std::fs::read_to_string(folder.join("log")).unwrap_or_default());
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        self.kill();
    }
}

/// Returns a client that accepts the server's certificate and decompresses nothing.
pub fn client() -> reqwest::Client {
    let client = reqwest::Client::builder().no_proxy().danger_accept_invalid_certs(true);
    client.timeout(Duration::from_secs(10)).build().expect("a client")
}

/// Returns the sample with `changes`, each of which has to apply.
fn sample(name: &str, changes: &Changes<'_>) -> String {
    let path = Path::new("../../docs").join(name);
    let text = std::fs::read_to_string(path).expect("the sample");
    changes.iter().fold(text, |text, (from, to)| {
        assert!(text.contains(from), "{name} contains {from:?}");
        text.replace(from, to)
    })
}

/// Returns what the distribution's own configuration contains around that of a site.
fn surroundings_of_nginx(folder: &Path) -> String {
    let folder = folder.display();
    let temporary =
        ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map(|name| format!("{name}_temp_path {folder};"));
    // One process, which can be killed. As root, it would otherwise read the site as another user.
    format!(
        "daemon off; master_process off; user root; pid {folder}/pid; error_log stderr; events {{}}
        http {{ include /etc/nginx/mime.types; access_log off; {} include {folder}/vcube.conf; }}",
        temporary.join(" ")
    )
}

fn certify(folder: &Path) {
    let mut command = Command::new("openssl");
    command
        .args("req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 2 -subj /CN=vcube".split(' '));
    command.args(["-addext", "subjectAltName=IP:127.0.0.1", "-keyout", "key.pem", "-out", "cert.pem"]);
    let status = command.current_dir(folder).stderr(Stdio::null()).status();
    assert!(status.is_ok_and(|status| status.success()), "openssl makes a certificate");
}

fn write(folder: &Path, name: &str, text: &str) {
    std::fs::write(folder.join(name), text).expect("a file");
}
