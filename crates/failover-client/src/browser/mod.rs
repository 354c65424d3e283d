//! The browser bindings: `fetch`, streams, the clock and the storage.
//!
//! # Differences between browsers
//!
//! Measured in Chromium 156, Firefox 153 ESR and WebKitGTK 2.50 with a server on the loopback interface that counted
//! the requests it received. `tests/e2e/page/failover/facts.rs` tests the behaviour that the failover relies on in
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

mod absent;
mod fetch;
pub mod local_network;
mod runtime;
pub mod stream;
mod timing;

use std::cell::Cell;
use std::rc::Rc;

use futures_util::future::{Either, select};
use gloo_net::http::RequestBuilder;
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{AbortController, RequestCache, RequestMode, RequestRedirect, SecurityPolicyViolationEvent};

pub(crate) use absent::without_browser;
pub use fetch::{AbortOnDrop, Fetch, fetched, whole_body};
pub use runtime::Page;

use crate::http::Runtime;
use crate::node_test::{self, NodeTest};
use crate::{Client, WriteStore};
use failover::{Duration, NodeUrl};

/// Forwards the browser's online and offline events to the client for the lifetime of the page.
pub fn follow_network(client: &Client) {
    let is_online =
        runtime::global("navigator").and_then(|navigator| js_sys::Reflect::get(&navigator, &"onLine".into()).ok());
    if is_online == Some(JsValue::FALSE) {
        client.set_online(false);
    }

    let scope: web_sys::EventTarget = js_sys::global().unchecked_into();
    for (event, online) in [("online", true), ("offline", false)] {
        let client = client.clone();
        let listener = Closure::<dyn Fn()>::new(move || client.set_online(online)).into_js_value();
        // Without the listener only a hint is missing, which no rule depends on.
        let _ = scope.add_event_listener_with_callback(event, listener.unchecked_ref());
    }
}

/// Tells the client whether the page is visible, for the lifetime of the page.
pub(crate) fn subscribe_to_visibility(client: &Client) {
    let Some(document) = web_sys::window().and_then(|window| window.document()) else { return };
    if document.hidden() {
        client.set_visible(false);
    }

    let client = client.clone();
    let observed_document = document.clone();
    let listener = Closure::<dyn Fn()>::new(move || client.set_visible(!observed_document.hidden())).into_js_value();
    // Without the listener, a hidden page goes on checking the nodes.
    let _ = document.add_event_listener_with_callback("visibilitychange", listener.unchecked_ref());
}

/// Stores pending writes under this key in the tab's session storage, which survives a reload and ends with the tab.
#[derive(Clone, Copy, Debug)]
pub struct SessionStore(pub &'static str);

fn session_storage() -> Option<web_sys::Storage> {
    // Both an error and `None` mean that the browser denies access.
    web_sys::window()?.session_storage().ok()?
}

impl WriteStore for SessionStore {
    fn load(&self) -> Option<String> {
        session_storage()?.get_item(self.0).ok()?
    }

    fn save(&self, text: &str) {
        if let Some(storage) = session_storage() {
            // If the storage is full, the write is not kept, but it is sent nevertheless.
            let _ = storage.set_item(self.0, text);
        }
    }
}

/// Tests a node that is not in the list, with a single health check that takes at most `timeout`.
pub async fn test_node(url: &NodeUrl, timeout: Duration) -> NodeTest {
    node_test::test_node(&Fetch, &Page::default(), url, timeout).await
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

/// Requests `url` without the right to read the response (`no-cors`). This distinguishes a node that
/// only CORS forbids, which responds, from one that refuses, breaks off or is not trusted, which does not.
///
/// The page's own security policy may forbid the request, which the browser reports by an event.
pub async fn reach(url: String, timeout: Duration) -> Reach {
    let is_forbidden = Rc::new(Cell::new(false));
    let listener = violation_listener(url.clone(), Rc::clone(&is_forbidden));
    let callback = listener.as_ref().unchecked_ref();

    let window = web_sys::window();
    if let Some(window) = &window {
        // Without the listener, the result is less precise.
        let _ = window.add_event_listener_with_callback(CSP_VIOLATION, callback);
    }

    let result = request_without_cors(&url, timeout).await;
    if let Some(window) = &window {
        let _ = window.remove_event_listener_with_callback(CSP_VIOLATION, callback);
    }

    if is_forbidden.get() { Reach::Forbidden } else { result }
}

/// Returns a listener that sets `is_forbidden` when the page's security policy blocks `url`.
fn violation_listener(url: String, is_forbidden: Rc<Cell<bool>>) -> Closure<dyn Fn(SecurityPolicyViolationEvent)> {
    Closure::new(move |event: SecurityPolicyViolationEvent| {
        // Some browsers report only the origin.
        let blocked = event.blocked_uri();
        if !blocked.is_empty() && url.starts_with(blocked.trim_end_matches('/')) {
            is_forbidden.set(true);
        }
    })
}

/// The event that reports a violation of the page's security policy.
const CSP_VIOLATION: &str = "securitypolicyviolation";

async fn request_without_cors(url: &str, timeout: Duration) -> Reach {
    let guard = AbortOnDrop(AbortController::new().ok());
    // A `no-cors` request has to follow redirects.
    let request = RequestBuilder::new(url)
        .abort_signal(guard.0.as_ref().map(AbortController::signal).as_ref())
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
