//! A site whose list of nodes is changed as the manual says.

use std::fs::{self, File};
use std::path::PathBuf;
use std::process::Stdio;
use std::time::Duration;

use reference_cluster::harness::ports::free_port;
use reference_cluster::harness::static_site::StaticSite;
use serde_json::{Map, Value, json};
use tempfile::TempDir;
use tokio::io::{AsyncBufReadExt, BufReader};
use tokio::process::{Child, Command};

use crate::support::world::{dist, gateway_program, link_site};

pub struct Host {
    folder: TempDir,
    /// The origin of each gateway, and its process. A static host has none.
    gateways: Vec<(String, Child)>,
    site: Option<StaticSite>,
}

/// Returns a `config.json` with these names and addresses.
pub fn named(nodes: &[(&str, String)]) -> Value {
    let names: Map<String, Value> = nodes.iter().map(|(name, url)| (url.clone(), json!(name))).collect();
    json!({ "nodes": nodes.iter().map(|(_, url)| url).collect::<Vec<_>>(), "nodeNames": names })
}

impl Host {
    pub async fn of_files(config: &Value) -> Self {
        let folder = tempfile::tempdir().expect("a folder for the site");
        link_site(folder.path(), &config.to_string());
        let site = StaticSite::start(folder.path(), None, None).await.expect("the site can be served");
        Self { folder, gateways: Vec::new(), site: Some(site) }
    }

    /// Starts a gateway for each of these files.
    pub async fn of_gateways(configs: &[Value]) -> Self {
        Self::of_gateways_with(configs, &[]).await
    }

    /// Starts a gateway with these further `options` for each of the files.
    pub async fn of_gateways_with(configs: &[Value], options: &[&str]) -> Self {
        let folder = tempfile::tempdir().expect("a folder for the files");
        let mut host = Self { folder, gateways: Vec::new(), site: None };
        let addresses: Vec<String> =
            configs.iter().map(|_| format!("127.0.0.1:{}", free_port().expect("a free port"))).collect();

        for (gateway, config) in configs.iter().enumerate() {
            fs::write(host.file_of(gateway), config.to_string()).expect("the file is written");
            let mut command = Command::new(gateway_program());
            command
                .args(["--listen", &addresses[gateway], "--site"])
                .arg(dist())
                .arg("--config")
                .arg(host.file_of(gateway))
                .args(options);
            for address in addresses.iter().filter(|_| addresses.len() > 1) {
                command.args(["--gateway", &format!("http://{address}")]);
            }

            let mut child = command.stdout(Stdio::piped()).kill_on_drop(true).spawn().expect("vcube-web starts");
            let mut lines = BufReader::new(child.stdout.as_mut().expect("its output")).lines();
            assert!(lines.next_line().await.is_ok_and(|line| line.is_some()), "vcube-web names its address");
            host.gateways.push((format!("http://{}", addresses[gateway]), child));
        }
        host
    }

    /// Returns the address at which pages are opened.
    pub fn url(&self) -> String {
        self.site.as_ref().map_or_else(|| self.gateways[0].0.clone(), StaticSite::url)
    }

    /// Replaces the file of a static host.
    pub fn write(&self, text: &str) {
        let draft = self.folder.path().join("draft");
        fs::write(&draft, text).expect("the file is written");

        // `Last-Modified` has whole seconds, so a browser would miss a second change within the same one.
        let file = self.folder.path().join("config.json");
        let later = fs::metadata(&file).and_then(|old| old.modified()).expect("its time") + Duration::from_secs(1);
        File::options().write(true).open(&draft).and_then(|draft| draft.set_modified(later)).expect("its new time");

        fs::rename(draft, file).expect("the file is replaced");
    }

    /// Replaces the file of one gateway, and has it reloaded.
    pub async fn reload(&self, gateway: usize, config: &Value) {
        fs::write(self.file_of(gateway), config.to_string()).expect("the file is written");
        let pid = self.gateways[gateway].1.id().expect("the gateway runs");
        let sent = Command::new("sh").args(["-c", &format!("kill -HUP {pid}")]).status().await;
        assert!(sent.expect("a shell").success());
    }

    fn file_of(&self, gateway: usize) -> PathBuf {
        self.folder.path().join(format!("gateway-{gateway}.json"))
    }
}
