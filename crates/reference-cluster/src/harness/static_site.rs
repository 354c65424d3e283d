//! Serves a built application like an ordinary web server.

use std::collections::VecDeque;
use std::net::{Ipv4Addr, SocketAddr};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};

use axum::Router;
use axum::extract::{Request, State};
use axum::http::header::{CACHE_CONTROL, CONTENT_SECURITY_POLICY, CONTENT_TYPE, VARY};
use axum::http::{HeaderValue, Method, StatusCode};
use axum::response::{IntoResponse, Response};
use tokio::net::TcpListener;
use tokio::sync::watch;
use tokio::task::JoinHandle;
use tower::ServiceExt as _;
use tower_http::services::ServeDir;
use tower_http::set_header::SetResponseHeaderLayer;

use super::ports::free_port;

/// A site on the loopback interface. Dropping it closes its port.
pub struct StaticSite {
    port: u16,
    task: JoinHandle<()>,
}

/// If the served folder contains this file, its text is sent as the `Content-Security-Policy` of every file.
pub const POLICY: &str = "policy.txt";

/// The successive responses to `/config.json`, as status and text. The last one is repeated.
type Answers = Arc<Mutex<VecDeque<(StatusCode, String)>>>;

#[derive(Clone)]
struct Site {
    root: PathBuf,
    config: Option<Answers>,
    /// Wasm files are sent only when this is false.
    holds_wasm: Option<watch::Receiver<bool>>,
}

impl StaticSite {
    /// Serves the folder `root` on `port`, or on a free port. `config` replaces `/config.json`.
    ///
    /// A navigation (a path whose last component has no extension) without a matching file receives `index.html`; any
    /// other unknown path is a 404. If a file has a compressed copy with the extension `.br`, that copy is served.
    pub async fn start(root: &Path, config: Option<String>, port: Option<u16>) -> std::io::Result<Self> {
        Self::serve(root, config.map(|text| answers([(200, text)])), port, None).await
    }

    /// Like [`StaticSite::start`], but `/config.json` receives these responses in order. The last one is repeated.
    pub async fn start_answering(
        root: &Path,
        config: impl IntoIterator<Item = (u16, String)>,
    ) -> std::io::Result<Self> {
        Self::serve(root, Some(answers(config)), None, None).await
    }

    /// Like [`StaticSite::start`], but `.wasm` files are sent only after `false` was sent through the returned
    /// sender. This allows a test to examine what a browser displays until then.
    pub async fn start_holding_wasm(root: &Path, config: String) -> std::io::Result<(Self, watch::Sender<bool>)> {
        let (sender, held) = watch::channel(true);
        Ok((Self::serve(root, Some(answers([(200, config)])), None, Some(held)).await?, sender))
    }

    async fn serve(
        root: &Path,
        config: Option<Answers>,
        port: Option<u16>,
        holds_wasm: Option<watch::Receiver<bool>>,
    ) -> std::io::Result<Self> {
        let port = match port {
            Some(port) => port,
            None => free_port()?,
        };
        let listener = TcpListener::bind(SocketAddr::from((Ipv4Addr::LOCALHOST, port))).await?;
        let site = Site { root: root.to_owned(), config, holds_wasm };
        // A new build has to be visible after a reload.
        let revalidate = SetResponseHeaderLayer::overriding(CACHE_CONTROL, HeaderValue::from_static("no-cache"));
        // As sent by hosts that choose among formats: a browser finds a stored file only for equal headers.
        let varies = SetResponseHeaderLayer::overriding(VARY, HeaderValue::from_static("Accept, User-Agent"));
        let router = Router::new().fallback(serve).with_state(site).layer(revalidate).layer(varies);
        let task = tokio::spawn(async move {
            if let Err(error) = axum::serve(listener, router).await {
                tracing::error!(%error, "the site is no longer served");
            }
        });
        Ok(Self { port, task })
    }

    pub fn port(&self) -> u16 {
        self.port
    }

    /// Returns the URL without a trailing slash.
    pub fn url(&self) -> String {
        format!("http://127.0.0.1:{}", self.port)
    }
}

impl Drop for StaticSite {
    fn drop(&mut self) {
        self.task.abort();
    }
}

fn answers(answers: impl IntoIterator<Item = (u16, String)>) -> Answers {
    let status = |status| StatusCode::from_u16(status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
    Arc::new(Mutex::new(answers.into_iter().map(|(code, text)| (status(code), text)).collect()))
}

/// Returns the next response.
fn next(answers: &Answers) -> (StatusCode, String) {
    let mut answers = answers.lock().unwrap_or_else(PoisonError::into_inner);
    let last = answers.len() < 2;
    let answer = if last { answers.front().cloned() } else { answers.pop_front() };
    answer.unwrap_or((StatusCode::NOT_FOUND, String::new()))
}

async fn serve(State(site): State<Site>, request: Request) -> Response {
    let path = request.uri().path().to_owned();
    if let Some(config) = site.config.filter(|_| path == "/config.json") {
        let (status, text) = next(&config);
        return (status, [(CONTENT_TYPE, "application/json")], text).into_response();
    }
    if let Some(mut held) = site.holds_wasm.filter(|_| path.ends_with(".wasm")) {
        // An error means that the sender is gone, which also ends the wait.
        let _ = held.wait_for(|held| !held).await;
    }
    let navigation = request.method() == Method::GET && !path.rsplit('/').next().unwrap_or("").contains('.');
    let policy = std::fs::read_to_string(site.root.join(POLICY)).ok().and_then(|text| text.trim().parse().ok());
    let mut response = file_or_page(&site.root, request, navigation).await;
    if let Some(policy) = policy {
        response.headers_mut().insert(CONTENT_SECURITY_POLICY, policy);
    }
    response
}

/// Returns a file, or the page for a `navigation` without a matching file.
async fn file_or_page(root: &Path, request: Request, navigation: bool) -> Response {
    let files = ServeDir::new(root).append_index_html_on_directories(true).precompressed_br();
    let response = files.oneshot(request).await.into_response();
    // The file service redirects a folder without a trailing slash. For the application this is a navigation like any
    // other.
    let named_nothing = response.status() == StatusCode::NOT_FOUND || response.status().is_redirection();
    if !(navigation && named_nothing) {
        return response;
    }
    match tokio::fs::read(root.join("index.html")).await {
        Ok(page) => ([(CONTENT_TYPE, "text/html; charset=utf-8")], page).into_response(),
        Err(error) => (StatusCode::NOT_FOUND, format!("index.html: {error}")).into_response(),
    }
}
