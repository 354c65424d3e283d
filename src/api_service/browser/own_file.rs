//! Files of the page's own origin, such as its configuration.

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
    fetch(RequestBuilder::new(path).cache(cache), early, timeout).await
}

/// Fetches a JSON file like [`own_file`], with a conditional request if the browser has a copy. By its `Accept`, the service
/// worker knows that only the answer of the host will do.
pub(crate) async fn own_json(path: &str, timeout: Duration) -> Option<(u16, Vec<u8>)> {
    fetch(RequestBuilder::new(path).cache(RequestCache::NoCache).header("Accept", "application/json"), None, timeout)
        .await
}

/// Returns the status and the content of a response whose promise the page's inline script has stored in the window property
/// `name`; `None` if there is none.
pub(crate) async fn stored_file(name: &str) -> Option<(u16, Vec<u8>)> {
    let answer: Response = JsFuture::from(asked_early(name)?).await.ok()?.dyn_into::<web_sys::Response>().ok()?.into();
    Some((answer.status(), whole_body(&answer).await?))
}

async fn fetch(request: RequestBuilder, early: Option<&str>, timeout: Duration) -> Option<(u16, Vec<u8>)> {
    let guard = AbortOnDrop(AbortController::new().ok());
    let asked = async {
        let answer = match early.and_then(asked_early) {
            Some(promise) => JsFuture::from(promise).await.ok()?.dyn_into::<web_sys::Response>().ok()?.into(),
            None => {
                let signal = guard.0.as_ref().map(AbortController::signal);
                fetched(request.abort_signal(signal.as_ref()).build().ok()?).await.ok()?
            }
        };
        if answer.redirected() && !is_of_own_origin(&answer.url()) {
            return None;
        }
        let status = answer.status();
        whole_body(&answer).await.map(|content| (status, content))
    };
    match select(pin!(asked), Page::default().sleep(timeout)).await {
        Either::Left((answer, _)) => answer,
        Either::Right(_) => None,
    }
}

fn is_of_own_origin(url: &str) -> bool {
    let own = web_sys::window().and_then(|window| window.location().origin().ok());
    web_sys::Url::new(url).is_ok_and(|url| own == Some(url.origin()))
}

/// Takes the promise that the page's inline script has stored on the window under `name`.
fn asked_early(name: &str) -> Option<Promise> {
    let (window, name) = (web_sys::window()?, JsValue::from_str(name));
    let promise = js_sys::Reflect::get(&window, &name).ok()?.dyn_into().ok()?;
    // Deletion fails only for a non-configurable property. The browser would then reject a second attempt to read the
    // response.
    let _ = js_sys::Reflect::delete_property(&window, &name);
    Some(promise)
}
