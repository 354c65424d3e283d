//! Files of the site itself, such as its configuration.

use std::pin::pin;
use std::time::Duration;

use futures_util::future::{Either, select};
use gloo_net::http::{RequestBuilder, Response};
use js_sys::Promise;
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{AbortController, RequestCache};

use super::client::{AbortOnDrop, fetched, whole_body};
use super::{Page, Runtime};

/// Fetches a file from the page's own origin in this mode of the browser's cache, and returns its status and content.
/// Returns `None` if there is no complete response within `timeout`, or if the request was redirected to another
/// origin, because the host that names the nodes determines where passwords are sent. `early` is the name of a window
/// property with the promise of a response that the page's inline script has already requested; it is used only once.
pub async fn own_file(
    path: &str,
    early: Option<&str>,
    cache: RequestCache,
    timeout: Duration,
) -> Option<(u16, Vec<u8>)> {
    fetch_with_timeout(RequestBuilder::new(path).cache(cache), early, timeout).await
}

/// Fetches a JSON file like [`own_file`], with a conditional request if the browser has a copy. By its `Accept`, the
/// service worker knows that only the answer of the host will do.
pub(crate) async fn own_json(path: &str, timeout: Duration) -> Option<(u16, Vec<u8>)> {
    let request = RequestBuilder::new(path).cache(RequestCache::NoCache).header("Accept", "application/json");
    fetch_with_timeout(request, None, timeout).await
}

/// Returns what the gateway at `origin` knows about the others. An empty origin is the page's own.
pub(crate) async fn gateway_report(origin: &str, timeout: Duration) -> Option<Vec<u8>> {
    let request = RequestBuilder::new(&format!("{origin}/gateways.json")).cache(RequestCache::NoStore);
    fetch_with_timeout(request, None, timeout).await.map(|(_, body)| body)
}

/// Returns the status and the content of a response whose promise the page's inline script has stored in the window
/// property `name`; `None` if there is none.
pub(crate) async fn stored_file(name: &str) -> Option<(u16, Vec<u8>)> {
    let response = await_response(take_early_promise(name)?).await?;
    status_and_body(&response).await
}

async fn fetch_with_timeout(request: RequestBuilder, early: Option<&str>, timeout: Duration) -> Option<(u16, Vec<u8>)> {
    let abort_guard = AbortOnDrop(AbortController::new().ok());
    let fetching = pin!(fetch_file(request, early, abort_guard.0.as_ref()));

    match select(fetching, Page::default().sleep(timeout)).await {
        Either::Left((file, _)) => file,
        Either::Right(_) => None,
    }
}

async fn fetch_file(
    request: RequestBuilder,
    early: Option<&str>,
    controller: Option<&AbortController>,
) -> Option<(u16, Vec<u8>)> {
    let response = match early.and_then(take_early_promise) {
        Some(promise) => await_response(promise).await?,
        None => {
            let signal = controller.map(AbortController::signal);
            let request = request.abort_signal(signal.as_ref()).build().ok()?;
            fetched(request).await.ok()?
        }
    };

    if response.redirected() && !is_of_own_origin(&response.url()) {
        return None;
    }
    status_and_body(&response).await
}

async fn await_response(promise: Promise) -> Option<Response> {
    let value = JsFuture::from(promise).await.ok()?;
    let response: web_sys::Response = value.dyn_into().ok()?;
    Some(response.into())
}

async fn status_and_body(response: &Response) -> Option<(u16, Vec<u8>)> {
    let body = whole_body(response).await?;
    Some((response.status(), body))
}

fn is_of_own_origin(url: &str) -> bool {
    let own = web_sys::window().and_then(|window| window.location().origin().ok());
    web_sys::Url::new(url).is_ok_and(|url| own == Some(url.origin()))
}

/// Takes the promise that the page's inline script has stored on the window under `name`.
fn take_early_promise(name: &str) -> Option<Promise> {
    let window = web_sys::window()?;
    let name = JsValue::from_str(name);
    let promise = js_sys::Reflect::get(&window, &name).ok()?.dyn_into().ok()?;

    // Deletion fails only for a non-configurable property. The browser would then reject a second attempt to read the
    // response.
    let _ = js_sys::Reflect::delete_property(&window, &name);
    Some(promise)
}
