//! The browser bindings: the only folder under `api_service` that uses browser APIs.
//!
//! # Differences between browsers
//!
//! Measured in Chromium 156, Firefox 153 ESR and WebKitGTK 2.50 with a server on the loopback interface that counted
//! the requests it received. `tests/e2e/page/facts.rs` tests the behaviour that the failover relies on in
//! each of them.
//!
//! | | Chromium | Firefox | WebKitGTK |
//! |---|---|---|---|
//! | connection refused, or closed before the response | `TypeError` within milliseconds | the same | the same |
//! | body with `Content-Length` truncated | `TypeError` | `TypeError` | `TypeError` |
//! | chunked body truncated | `TypeError` | `TypeError` | **treated as complete** |
//! | requests per GET when every connection is closed before the response | 1 or 2 | **10** | 1 to 3 |
//! | requests per POST when a reused connection is closed | **2** | **2** | 1 |
//! | requests after a 421, after a 408 | 2, 2 | 2, 1 | 2, 1 |
//! | preflight results are cached per | URL, for 5 s without `Access-Control-Max-Age` | URL; up to 3 preflights for the first one | URL |
//! | reads with custom headers that repeat the preflight although its result is cached | `no-store`, `no-cache` | `no-store` | none |
//! | hanging preflight of an aborted request | **keeps its connection**: six of them block a node | aborted | aborted |
//! | connections per origin (HTTP/1.1) | 6 | 6 | 6 |
//! | three identical concurrent reads that may be cached | sequential | sequential | parallel |
//! | 50 ms timer in a hidden page | not measured, because the driver disables throttling | once a second | once a second |
//! | resolution of the page's clock | 0.1 ms | 1 ms | 1 ms |
//!
//! Consequences:
//!
//! - Only an idempotency key makes a write safe, because two of the three browsers silently repeat a POST.
//! - In WebKitGTK, the stream of a killed node appears to end normally. The node is checked immediately in both cases,
//!   which reveals the failure. A truncated chunked JSON body cannot be parsed, so the read moves to another node.
//! - The limits for requests with headers (`origin_requests` in `failover::policy`) are needed only in Chromium.
//! - `Retry-After` is parsed by the application (`retry_after.rs`), so it has the same meaning everywhere.
//! - `BroadcastChannel`, Web Locks and streamed bodies are available in all three, also over HTTP on loopback
//!   addresses.

mod fetch;
pub mod local_network;
mod runtime;
pub mod stream;

use std::cell::Cell;
use std::rc::Rc;

use futures_util::future::{Either, select};
use wasm_bindgen::JsCast;
use wasm_bindgen::closure::Closure;
use web_sys::{AbortController, RequestCache, RequestMode, RequestRedirect, SecurityPolicyViolationEvent};

pub use fetch::{Fetch, own_file};
pub use runtime::Page;

use crate::api_service::failover::{Duration, NodeUrl};
use crate::api_service::transport::Runtime;
use crate::api_service::trial::{self, NodeTest};
use crate::api_service::{ApiService, Options, WriteStore, address};
use fetch::{AbortOnDrop, builder, fetched};

/// Creates the page's service on the browser's `fetch`, clock and random numbers.
pub fn connect(options: impl FnOnce(u64) -> Options) -> ApiService {
    let page = Page::default();
    let seed = page.random() as u64;
    let api = ApiService::new(options(seed), Box::new(Fetch), Box::new(page));
    api.keep_writes_in(Box::new(SessionStore));
    follow_network(api);
    api
}

/// Forwards the browser's online and offline events to the service for the lifetime of the page.
fn follow_network(api: ApiService) {
    let Some(window) = web_sys::window() else { return };
    if !window.navigator().on_line() {
        api.online_changed(false);
    }
    for (event, online) in [("online", true), ("offline", false)] {
        let listener = Closure::<dyn Fn()>::new(move || api.online_changed(online)).into_js_value();
        // Without the listener only a hint is missing, which no rule depends on.
        let _ = window.add_event_listener_with_callback(event, listener.unchecked_ref());
    }
}

/// Stores pending writes in the tab's session storage, which survives a reload and ends with the tab.
#[derive(Clone, Copy, Debug)]
struct SessionStore;

const PENDING_WRITES: &str = "vcube-raft.pending-writes";

fn session_storage() -> Option<web_sys::Storage> {
    // Both an error and `None` mean that the browser denies access.
    web_sys::window()?.session_storage().ok()?
}

impl WriteStore for SessionStore {
    fn load(&self) -> Option<String> {
        session_storage()?.get_item(PENDING_WRITES).ok()?
    }

    fn save(&self, text: &str) {
        if let Some(storage) = session_storage() {
            // If the storage is full, the write is not kept, but it is sent nevertheless.
            let _ = storage.set_item(PENDING_WRITES, text);
        }
    }
}

/// Tests a node that is not in the list, with a single health check that takes at most `timeout`.
pub async fn test_node(url: &NodeUrl, timeout: Duration) -> NodeTest {
    trial::test_node(&Fetch, &Page::default(), url, timeout).await
}

/// Returns the URL of the script `name`, which is in the same folder as the application's own script.
pub fn url_beside_application(name: &str) -> String {
    let document = web_sys::window().and_then(|window| window.document());
    let link = document.and_then(|document| document.query_selector("link[rel=modulepreload]").ok().flatten());
    let application = link.and_then(|link| link.get_attribute("href")).unwrap_or_default();
    let folder = application.rsplit_once('/').map_or("", |(folder, _)| folder);
    format!("{folder}/{name}")
}

/// Waits for `pause_ms` milliseconds.
pub async fn pause(pause_ms: u32) {
    Page::default().sleep(Duration::from_millis(u64::from(pause_ms))).await;
}

/// The result of a request whose response the page may not read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reach {
    /// A server responds at that address.
    Answers,
    /// The browser could not establish a trusted connection.
    Nothing,
    /// There was no response in time.
    Silent,
    /// The page's Content-Security-Policy does not allow requests to that address.
    Forbidden,
}

/// Requests the health of `base` without the right to read the response (`no-cors`). This distinguishes a node that
/// only CORS forbids, which responds, from one that refuses, breaks off or is not trusted, which does not.
///
/// The page's own security policy may forbid the request, which the browser reports by an event.
pub async fn reach(base: &str, timeout: Duration) -> Reach {
    let (is_forbidden, url) = (Rc::new(Cell::new(false)), address::at(base, "/api/health"));
    let listener = {
        let (is_forbidden, url) = (Rc::clone(&is_forbidden), url.clone());
        Closure::<dyn Fn(SecurityPolicyViolationEvent)>::new(move |event: SecurityPolicyViolationEvent| {
            // Some browsers report only the origin.
            let blocked = event.blocked_uri();
            let is_it = !blocked.is_empty() && url.starts_with(blocked.trim_end_matches('/'));
            is_forbidden.set(is_forbidden.get() || is_it);
        })
    };
    let (window, callback) = (web_sys::window(), listener.as_ref().unchecked_ref());
    // Without the listener, the result is less precise.
    let _ = window.as_ref().map(|window| window.add_event_listener_with_callback(VIOLATION, callback));
    let reached = reach_unless_forbidden(&url, timeout).await;
    let _ = window.as_ref().map(|window| window.remove_event_listener_with_callback(VIOLATION, callback));
    if is_forbidden.get() { Reach::Forbidden } else { reached }
}

/// The event that reports a violation of the page's security policy.
const VIOLATION: &str = "securitypolicyviolation";

async fn reach_unless_forbidden(url: &str, timeout: Duration) -> Reach {
    let guard = AbortOnDrop(AbortController::new().ok());
    // A `no-cors` request has to follow redirects.
    let request = builder(url, guard.0.as_ref())
        .cache(RequestCache::NoStore)
        .mode(RequestMode::NoCors)
        .redirect(RequestRedirect::Follow)
        .build();
    let Ok(request) = request else { return Reach::Nothing };
    match select(Box::pin(fetched(request)), Page::default().sleep(timeout)).await {
        Either::Left((Ok(_), _)) => Reach::Answers,
        Either::Left((Err(_), _)) => Reach::Nothing,
        Either::Right(_) => Reach::Silent,
    }
}

/// Returns origin and path of `text` as parsed by the browser's `URL`, relative to `base`; `None` when `URL` rejects
/// it.
#[cfg(target_arch = "wasm32")]
pub(super) fn url_parts(text: &str, base: &str) -> Option<(String, String)> {
    let url = web_sys::Url::new_with_base(text, base).ok()?;
    Some((url.origin(), url.pathname()))
}
