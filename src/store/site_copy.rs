//! The browser's own copy of the site, with which the page opens while its host is down: whether the user wants it, and
//! whether a newer build is available. The service worker of a release build maintains it (`src/service_worker`).
//!
//! Over plain http or in a private window, the browser's objects may be `undefined`, for which the types of web-sys
//! panic. They are therefore accessed by name.

use std::time::Duration;

use futures_channel::oneshot;
use futures_util::future::{Either, select};
use gloo_timers::future::sleep;
use js_sys::{Array, Function, JSON, Promise, Reflect};
use leptos::prelude::*;
use serde_json::json;

use crate::browser::storage::keys;
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;

const ON: &str = "on";
const OFF: &str = "off";

/// The element with the address of the worker's script, which exists only in builds that have one.
const MARK: &str = "meta[name=service-worker]";
/// The prefix for the names of the worker's caches.
const CACHES: &str = "vcube-";

/// Matches elements that exist while the page is loading or busy.
const WAITED_FOR: &str = "[aria-busy=true], [data-state=loading]";
/// The interval between two checks whether the page is still busy.
const LOOK_EVERY: Duration = Duration::from_secs(2);
/// Maximum number of these checks. A section may wait much longer for its nodes, which must not delay the worker.
const LOOKS_AT_MOST: u32 = 5;

/// The timeout for calls of the browser's objects, which may have to wait for a host that does not answer.
const SETTLES_WITHIN: Duration = Duration::from_secs(10);

/// A handle to the copy. It is `Copy` and available through `expect_context`.
#[derive(Clone, Copy)]
pub struct SiteCopy {
    /// Whether the deployment allows the copy.
    allowed: bool,
    wanted: Signal<bool>,
    choose: WriteSignal<String>,
    newer: RwSignal<bool>,
    /// The chunks that the users of this page have needed, besides the first one.
    chunks: RwSignal<Vec<&'static str>>,
    /// The worker that was active when the page was opened, or the first one activated since.
    worker: StoredValue<Option<JsValue>, LocalStorage>,
}

impl SiteCopy {
    /// Restores the choice, which is shared by all tabs. `allowed` states whether the deployment allows the copy.
    pub fn from_browser(allowed: bool) -> Self {
        let (chosen, choose, _) = keys::SITE_COPY.watch();
        let wanted = Signal::derive(move || chosen.with(|chosen| chosen != OFF));
        Self {
            allowed,
            wanted,
            choose,
            newer: RwSignal::new(false),
            chunks: RwSignal::default(),
            worker: StoredValue::new_local(None),
        }
    }

    /// Returns whether there is a choice: this build has a worker, and the browser and the deployment allow it.
    pub fn is_offered(self) -> bool {
        self.allowed && script().is_some() && container().is_some()
    }

    pub const fn wanted(self) -> Signal<bool> {
        self.wanted
    }

    /// Stores the choice, which [`SiteCopy::follow`] applies.
    pub fn choose(self, wanted: bool) {
        self.choose.set(if wanted { ON } else { OFF }.to_owned());
    }

    /// Returns whether a newer build than that of this page is available. [`reload_page`] switches to it.
    pub fn newer(self) -> Signal<bool> {
        self.newer.into()
    }

    /// Adds chunks to those that [`SiteCopy::follow`] has the browser store.
    pub(crate) fn require(self, chunks: Vec<&'static str>) {
        for chunk in chunks {
            if !self.chunks.read_untracked().contains(&chunk) {
                self.chunks.write().push(chunk);
            }
        }
    }

    pub(crate) fn required(self) -> Vec<&'static str> {
        self.chunks.get()
    }

    /// Reloads the page if there is a newer build, in this browser or on the host, or as soon as one is found later.
    pub(crate) async fn switch_to_newer(self) {
        if !self.newer.get_untracked() {
            reload_when_newer().await;
        }

        while !self.newer.get_untracked() {
            sleep(LOOK_EVERY).await;
        }
        reload_page();
    }

    /// Makes the browser store or delete the site according to the choice, and asks the host for a newer build.
    /// `changed` is called when this function has to be called again, because a newer build is being installed or is
    /// ready.
    pub async fn follow(self, changed: &Function) {
        let Some(container) = container() else { return };
        let wanted = self.allowed && self.wanted.get_untracked();
        let Some(script) = script().filter(|_| wanted) else {
            // If the user turns the copy on again, its first worker is not a newer build.
            self.worker.set_value(None);
            return forget(&container).await;
        };
        let Some(registration) = ask(&container, "register", &script.into()).await else { return };
        listen(&registration, "onupdatefound", changed);
        request_chunks(&registration, &self.chunks.read_untracked());
        if let Some(worker) = part(&registration, "installing") {
            listen(&worker, "onstatechange", changed);
            return;
        }
        // There is none until the first worker has been activated.
        let Some(active) = part(&registration, "active") else { return };
        if self.worker.with_value(Option::is_none) {
            self.worker.set_value(Some(active.clone()));
        }

        // Another tab may have activated a newer build. Workers of earlier builds do not say which they have.
        let was_replaced = self.worker.with_value(|worker| worker.as_ref() != Some(&active));
        let mut is_other = is_other_build(&active).await.unwrap_or(was_replaced);
        if let Some(waiting) = part(&registration, "waiting") {
            is_other = is_other_build(&waiting).await.unwrap_or(true);
        }
        if self.newer.try_get_untracked() == Some(!is_other) {
            self.newer.set(is_other);
        }

        // If the host does not answer, there is no newer build.
        ask(&registration, "update", &JsValue::UNDEFINED).await;
    }
}

/// Returns when the page is usable and the browser is idle, or after a limited time.
pub async fn until_idle() {
    for _ in 0..LOOKS_AT_MOST {
        sleep(LOOK_EVERY).await;
        // An error occurs only for an invalid selector.
        if matches!(document().query_selector(WAITED_FOR), Ok(None)) {
            break;
        }
    }
    let (sender, idle) = oneshot::channel::<()>();
    let called = Closure::once_into_js(move || {
        // This fails only if the wait has already ended.
        let _ = sender.send(());
    });
    // Safari does not support idle callbacks.
    if window().request_idle_callback(called.unchecked_ref()).is_ok() {
        // The callback may never be called if the page is not rendered.
        select(idle, sleep(LOOK_EVERY)).await;
    }
}

/// Reloads the page with the newest build that the browser has stored. A plain reload would start the old one again.
pub fn reload_page() {
    // Defined by `src/boot/reload.js`, because it is also needed when the application has stopped.
    let reload = Reflect::get(&window(), &JsValue::from_str("reloadPage")).ok();
    if let Some(reload) = reload.and_then(|reload| reload.dyn_into::<Function>().ok()) {
        // The function returns a promise and does not throw.
        let _ = reload.call0(&JsValue::NULL);
    }
}

/// Reloads the page as soon as a newer build is available. This is meant for pages without user input, because an old
/// build may reject the configuration of a newer one.
pub async fn reload_when_newer() {
    let Some(container) = container() else { return };
    let Some(registration) = ask(&container, "getRegistration", &JsValue::UNDEFINED).await else { return };
    ask(&registration, "update", &JsValue::UNDEFINED).await;
    while part(&registration, "installing").is_some() {
        sleep(LOOK_EVERY).await;
    }
    if part(&registration, "waiting").is_some() {
        reload_page();
    }
}

/// Returns whether the worker has another build than this page; `None` if it does not answer.
async fn is_other_build(worker: &JsValue) -> Option<bool> {
    // Defined by `src/boot/reload.js`.
    ask(&window(), "isOtherBuild", worker).await?.as_bool()
}

/// Asks the worker in use, and that of a newer build, to store these chunks. Those that they have already cost nothing.
fn request_chunks(registration: &JsValue, chunks: &[&str]) {
    let Ok(message) = JSON::parse(&json!({ "type": "STORE_CHUNKS", "chunks": chunks }).to_string()) else { return };
    for worker in ["active", "waiting", "installing"].into_iter().filter_map(|state| part(registration, state)) {
        if let Ok(post) = Reflect::get(&worker, &"postMessage".into()).and_then(JsCast::dyn_into::<Function>) {
            // The request is repeated with the next look for a newer build.
            let _ = post.call1(&worker, &message);
        }
    }
}

/// Removes the worker and everything that it has stored.
async fn forget(container: &JsValue) {
    if let Some(registration) = ask(container, "getRegistration", &JsValue::UNDEFINED).await {
        ask(&registration, "unregister", &JsValue::UNDEFINED).await;
    }
    let Some(caches) = part(&window(), "caches") else { return };
    let names = ask(&caches, "keys", &JsValue::UNDEFINED).await.and_then(|names| names.dyn_into::<Array>().ok());
    for name in names.unwrap_or_default().iter() {
        if name.as_string().is_some_and(|name| name.starts_with(CACHES)) {
            ask(&caches, "delete", &name).await;
        }
    }
}

/// Displays a notification through the service worker. Returns `false` in a browser or a build without one, and if the
/// browser displays none.
pub async fn display_notification(title: &str, options: &JsValue) -> bool {
    let Some(container) = container() else { return false };
    let Some(worker) = ask(&container, "getRegistration", &JsValue::UNDEFINED).await else { return false };
    let method =
        Reflect::get(&worker, &"showNotification".into()).ok().and_then(|method| method.dyn_into::<Function>().ok());
    let displayed = method.and_then(|method| method.call2(&worker, &JsValue::from_str(title), options).ok());
    match displayed.and_then(|promise| promise.dyn_into::<Promise>().ok()) {
        Some(promise) => JsFuture::from(promise).await.is_ok(),
        None => false,
    }
}

/// Returns the browser's service worker container; `None` if there is none.
fn container() -> Option<JsValue> {
    part(&window().navigator(), "serviceWorker")
}

/// Returns the address of the worker's script; `None` in a build without one.
fn script() -> Option<String> {
    document().query_selector(MARK).ok()??.get_attribute("content")
}

/// Returns the object in the property `name` of `of`.
fn part(of: &JsValue, name: &str) -> Option<JsValue> {
    Reflect::get(of, &JsValue::from_str(name)).ok().filter(JsValue::is_object)
}

/// Makes `listener` the handler of `of` for the event attribute `name`.
fn listen(of: &JsValue, name: &str, listener: &Function) {
    // This cannot fail for an object of the browser.
    let _ = Reflect::set(of, &JsValue::from_str(name), listener);
}

/// Calls a method and returns the result of its promise; `None` for `undefined`, an error or a timeout.
async fn ask(of: &JsValue, method: &str, argument: &JsValue) -> Option<JsValue> {
    let method = Reflect::get(of, &JsValue::from_str(method)).ok()?.dyn_into::<Function>().ok()?;
    let promise = method.call1(of, argument).ok()?.dyn_into::<Promise>().ok()?;
    match select(JsFuture::from(promise), sleep(SETTLES_WITHIN)).await {
        Either::Left((settled, _)) => settled.ok().filter(|settled| !settled.is_undefined()),
        Either::Right(_) => None,
    }
}
