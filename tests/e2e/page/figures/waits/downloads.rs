//! Measures what a first visit downloads on a slow connection, from `vcube-web` with HTTP/2 and brotli.

use std::path::Path;
use std::time::Duration;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use rcgen::PublicKeyData as _;
use reference_cluster::harness::cluster::{Cluster, ClusterOptions};
use sha2::{Digest as _, Sha256};
use tokio::net::TcpListener;
use tokio::sync::watch;
use vcube_web::{Configuration, Files, Server, tls};

use super::{BASELINE, LOADS, PRODUCTION, START_PAGE, folder_in, median, shown_after, watch_for};
use crate::support::browser::{Browser, Look};
use crate::support::slow_link::{BYTES_PER_SECOND, SlowLink};
use crate::support::world::log_in;

const STAY: Duration = Duration::from_secs(30);

struct Gateway {
    port: u16,
    /// A browser that trusts its certificate.
    look: Look,
    _end: watch::Sender<bool>,
}

impl Gateway {
    async fn start(site: &Path, cluster: &Cluster) -> Self {
        let folder = tempfile::tempdir().expect("a folder");
        let (certificate, key) = (folder.path().join("cert.pem"), folder.path().join("key.pem"));
        let made = rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()]).expect("a certificate");
        std::fs::write(&certificate, made.cert.pem()).expect("the file is written");
        std::fs::write(&key, made.signing_key.serialize_pem()).expect("the file is written");
        let acceptor = tls::acceptor(&certificate, &key).expect("a valid certificate");
        let hash = STANDARD.encode(Sha256::digest(made.signing_key.subject_public_key_info()));

        let configuration = Configuration::new(&cluster.urls(), None).expect("the addresses of the nodes");
        let (end, ending) = watch::channel(false);
        let server = Server::new(Files::read(site).expect("the site"), &configuration, Some(acceptor), ending);
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let port = listener.local_addr().expect("its number").port();
        tokio::spawn(server.expect("a server").serve(listener));
        Self { port, look: Look { trusted_key: Some(hash.leak()), ..Look::default() }, _end: end }
    }

    /// Returns a new link and its address. That is another origin, of which a browser has stored nothing.
    async fn new_link(&self) -> (SlowLink, String) {
        let link = SlowLink::default();
        let url = format!("https://127.0.0.1:{}", link.to(self.port).await);
        (link, url)
    }

    async fn print_first_page(&self) {
        let browser = Browser::start(self.look).await;
        watch_for(&browser, &[START_PAGE]).await;
        let mut loads = Vec::new();
        for _ in 0..LOADS {
            let (link, url) = self.new_link().await;
            browser.goto(&format!("{url}/departures")).await;
            let waited = shown_after(&browser, START_PAGE).await;
            let bytes = link.downloaded() as f64;
            let painted =
                browser.run("return performance.getEntriesByName('first-contentful-paint')[0].startTime").await;
            let idle = waited - bytes / BYTES_PER_SECOND * 1_000.0;
            loads.push([super::number(&painted), waited, idle, bytes / 1_000.0]);
        }

        let [painted, waited, idle, size] = [0, 1, 2, 3].map(|at| median(loads.iter().map(|load| load[at]).collect()));
        println!(
            "/departures: first frame {painted:.0} ms, list {waited:.0} ms, of which idle {idle:.0} ms; {size:.0} KB"
        );
    }

    /// Returns the kilobytes of a first visit by this account, or by a visitor.
    async fn download_of_a_stay(&self, account: Option<&str>) -> usize {
        let browser = Browser::start(self.look).await;
        let (link, url) = self.new_link().await;
        match account {
            Some(account) => log_in(&browser, &url, account).await,
            None => browser.goto(&format!("{url}/departures")).await,
        }
        tokio::time::sleep(STAY).await;
        link.downloaded() / 1_000
    }
}

#[tokio::test]
async fn what_a_first_visit_downloads() {
    let cluster = Cluster::start(ClusterOptions::default()).await.expect("a cluster with a leader");
    for (name, variable) in [("this build", PRODUCTION), ("the baseline", BASELINE)] {
        let Some(site) = folder_in(variable) else { continue };
        println!("\nfirst visit to {name}, HTTP/2, 1.6 Mbit/s, 150 ms");
        let gateway = Gateway::start(&site, &cluster).await;
        gateway.print_first_page().await;
        let (visitor, traveller) =
            tokio::join!(gateway.download_of_a_stay(None), gateway.download_of_a_stay(Some("user")));
        println!("after {} s: a visitor {visitor} KB, a traveller {traveller} KB", STAY.as_secs());
    }
}
