//! A cluster, the site, and a browser that displays it.

use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};

use reference_cluster::harness::client::Client;
use reference_cluster::harness::cluster::{Cluster, ClusterOptions};
use reference_cluster::harness::static_site::StaticSite;
use reference_cluster::seed::demo_account;
use reference_cluster::wire::Reservation;
use serde_json::{Value, json};
use tokio::sync::watch;

use crate::support::browser::{Browser, Look, js};

/// The application's own login page. The identical form of the first frame may be about to disappear.
const LOGIN_PAGE: &str = "main[data-page=login]";

pub struct World {
    pub browser: Browser,
    pub site: StaticSite,
    pub cluster: Cluster,
}

/// Returns the folder of the build under test.
pub fn dist() -> PathBuf {
    let folder = std::env::var_os("VCUBE_DIST").expect("VCUBE_DIST names the built site: run `cargo xtask test`");
    PathBuf::from(folder)
}

/// Returns the path of `vcube-web`. Cargo puts it next to the folder `build`, in which it keeps tests.
pub fn gateway_program() -> PathBuf {
    let tests = std::env::current_exe().expect("the path of this program");
    tests
        .ancestors()
        .find(|folder| folder.ends_with("build"))
        .expect("cargo's folder `build`")
        .with_file_name("vcube-web")
}

/// Fills the empty `folder` with the build under test, whose `/config.json` is `config`.
pub fn link_site(folder: &Path, config: &str) {
    for file in std::fs::read_dir(dist()).expect("the site").flatten() {
        if file.file_name() != "config.json" {
            symlink(file.path(), folder.join(file.file_name())).expect("a link");
        }
    }
    std::fs::write(folder.join("config.json"), config).expect("the file is written");
}

/// Serves a site whose `/config.json` is `config`.
pub async fn serve(config: &str) -> StaticSite {
    StaticSite::start(&dist(), Some(config.to_owned()), None).await.expect("the site can be served")
}

/// Serves a site that answers `/config.json` with these responses in order. The last one is repeated.
pub async fn serve_answering(config: &[(u16, &str)]) -> StaticSite {
    let answers = config.iter().map(|(status, text)| (*status, (*text).to_owned()));
    StaticSite::start_answering(&dist(), answers).await.expect("the site can be served")
}

/// Serves a site whose `/config.json` is `config` and whose wasm files are sent after `false` was sent.
pub async fn serve_with_held_wasm(config: &str) -> (StaticSite, watch::Sender<bool>) {
    StaticSite::start_holding_wasm(&dist(), config.to_owned()).await.expect("the site can be served")
}

/// Signs in to `site` as a demo account, and waits for the start page of its role.
///
/// The form is filled in at once, as by a password manager, because the browser draws a frame for every key. A test of the
/// form itself types, with [`World::fill_in_login`].
pub async fn log_in(browser: &Browser, site: &str, account: &str) {
    let account = demo_account(account).expect("a demo account");
    browser.goto(&format!("{site}/login")).await;
    browser.wait_for_element(LOGIN_PAGE).await;

    let fill_in = format!(
        "for (const [id, value] of Object.entries({})) {{
             const field = document.getElementById(id);
             field.value = value;
             field.dispatchEvent(new Event('input', {{bubbles: true}}));
         }}",
        json!({ "login-email": account.email, "login-password": account.password })
    );
    browser.run(&fill_in).await;
    browser.click("[data-testid=login-submit]").await;
    browser.wait_for_element("main:not([data-page=login])").await;
}

impl World {
    /// Starts three nodes and a site with the default configuration except for the ports.
    pub async fn start() -> Self {
        Self::with(ClusterOptions::default(), Look::default()).await
    }

    pub async fn with(options: ClusterOptions, look: Look) -> Self {
        let (cluster, browser) = tokio::join!(Cluster::start(options), Browser::start(look));
        let cluster = cluster.expect("a cluster with a leader");
        let config = json!({ "nodes": cluster.urls() }).to_string();
        let site = serve(&config).await;
        Self { browser, site, cluster }
    }

    /// Opens `path` and waits until the page has found every node healthy.
    pub async fn open_and_settle(&self, path: &str) {
        self.open(path).await;
        self.browser.wait_for("the service", "return !!window.apiService").await;
        self.wait_until_all_healthy().await;
    }

    pub async fn open(&self, path: &str) {
        self.browser.goto(&format!("{}{path}", self.site.url())).await;
    }

    /// Signs in with the form as a demo account, and waits for the start page of its role.
    pub async fn log_in(&self, account: &str) {
        log_in(&self.browser, &self.site.url(), account).await;
    }

    /// Gives the tab a session of a demo account, without starting the application. For a test that opens another page than the
    /// start page first, this saves the login page and the start page.
    pub async fn give_session(&self, account: &str) {
        let account = demo_account(account).expect("a demo account");
        let leader = self.cluster.wait_for_leader().await.expect("a leader");
        let mut client = Client::new(self.cluster.node_url(leader)).expect("a client");
        let login = client.login(account.email, account.password).await.expect("the account signs in");
        let session =
            json!({ "role": login.role, "user": login.user_id, "name": login.user_name, "token": login.token });

        // Any file of the site has its origin.
        self.open("/icon-192.png").await;
        self.browser.run(&format!("sessionStorage.setItem('vcube.session', {})", js(&session.to_string()))).await;
    }

    /// Types the address and the password of a demo account, key by key.
    pub async fn fill_in_login(&self, account: &str) {
        let account = demo_account(account).expect("a demo account");
        self.browser.wait_for_element(LOGIN_PAGE).await;
        self.browser.type_into("[data-testid=login-email]", account.email).await;
        self.browser.type_into("[data-testid=login-password]", account.password).await;
    }

    /// Waits until the monitor displays node `index` in `state`.
    pub async fn wait_for_state(&self, index: usize, state: &str) {
        let css = format!("[data-testid=node][data-node-index='{index}'][data-node-state={state}]");
        self.browser.wait_for_element(&css).await;
    }

    /// Waits until the monitor displays node `index` as the one in use.
    pub async fn wait_for_current(&self, index: usize) {
        let css = format!("[data-testid=cluster-status][data-current-index='{index}']");
        self.browser.wait_for_element(&css).await;
    }

    /// Returns the node in use according to the service.
    pub async fn current(&self) -> usize {
        let status = self.browser.run_async("return await window.apiService.nodesHealthStatus()").await;
        usize::try_from(status["current"].as_u64().expect("a node is in use")).expect("an index")
    }

    /// Waits until the page considers every node healthy.
    pub async fn wait_until_all_healthy(&self) {
        let script =
            "return await window.apiService.nodesHealthStatus().then(s => s.nodes.every(n => n.state === 'healthy'))";
        for _ in 0..400 {
            if self.browser.run_async(script).await == Value::Bool(true) {
                return;
            }
            tokio::time::sleep(std::time::Duration::from_millis(50)).await;
        }
        let status = self.browser.run_async("return await window.apiService.nodesHealthStatus()").await;
        panic!("the page does not consider all nodes healthy: {status}");
    }

    /// Makes a read through the service. Returns its result or error, and its duration as `ms`.
    pub async fn read(&self, path: &str) -> Value {
        let call = format!(
            "const began = performance.now(); const answer = await window.apiService.fetchWithFailover({}); \
             return {{...answer, took: performance.now() - began}}",
            js(path)
        );
        self.browser.run_async(&call).await
    }

    /// Returns the reservations of a demo account according to node `index`.
    pub async fn reservations_at(&self, index: usize, account: &str) -> Vec<Reservation> {
        self.cluster.wait_until_serving(index).await.expect("the node serves");
        let client: Client = self.cluster.client(index).expect("a client");
        let client = client.login_demo(account).await.expect("the account signs in");
        // Entries that another node has just committed have to be replicated to this one first.
        if let Some(leader) = self.cluster.leader().await {
            let health = self.cluster.health(leader).await.expect("the leader answers");
            self.cluster.wait_applied(index, health.commit_index).await.expect("the node catches up");
        }
        client.reservations().await.expect("reservations are readable")
    }
}

/// Returns the present time in milliseconds since 1970, like `performance.timeOrigin + performance.now()` in a page.
pub fn epoch_ms() -> f64 {
    let since = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH).expect("a clock after 1970");
    since.as_secs_f64() * 1_000.0
}
