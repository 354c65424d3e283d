//! The browser's transport: one `fetch` for each request. It has no timeout of its own. When the core gives an attempt
//! up, the driver drops its future, and an `AbortController` then aborts the `fetch`.

use std::rc::Rc;

use futures_util::future::LocalBoxFuture;
use futures_util::stream::{self, Stream, StreamExt as _};
use gloo_net::http;
use js_sys::{Array, Promise, Uint8Array};
use wasm_bindgen::prelude::wasm_bindgen;
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{
    AbortController, Headers, ReadableStreamDefaultReader, RequestCache, RequestCredentials, RequestInit, RequestMode,
    RequestRedirect,
};

use super::timing::Stopwatch;
use crate::http::response::REDIRECTED;
use crate::http::{Cache, Incoming, Request, Transport, TransportError};
use failover::Unsendable;

#[wasm_bindgen]
extern "C" {
    /// The `fetch` of the page or of the worker.
    #[wasm_bindgen(catch, js_name = fetch)]
    fn global_fetch(request: &web_sys::Request) -> Result<Promise, JsValue>;
}

/// Sends requests with the browser's `fetch`.
#[derive(Clone, Copy, Debug, Default)]
pub struct Fetch;

/// Aborts the request when its future is dropped. Merely dropping the future would leave the request running.
pub struct AbortOnDrop(pub Option<AbortController>);

impl Drop for AbortOnDrop {
    fn drop(&mut self) {
        if let Some(controller) = &self.0 {
            controller.abort();
        }
    }
}

impl Transport for Fetch {
    fn send(&self, request: Request) -> LocalBoxFuture<'static, Result<Incoming, TransportError>> {
        Box::pin(fetch(request))
    }
}

/// Resolves when the headers of the response have arrived.
async fn fetch(request: Request) -> Result<Incoming, TransportError> {
    // Without a controller the request cannot be aborted, but it can still be sent.
    let abort_guard = AbortOnDrop(AbortController::new().ok());
    let browser_request = to_browser_request(&request, abort_guard.0.as_ref()).map_err(TransportError::Unsendable)?;
    let url = browser_request.url();
    let stopwatch = Stopwatch::start(&request, &url);

    let Ok(response) = fetched(browser_request).await else {
        if !request.accepts_opaque_response {
            return Err(TransportError::Network);
        }

        let is_alive = responds_without_cors(&url, abort_guard.0.as_ref()).await;
        return if is_alive { Ok(Incoming::new(404, "")) } else { Err(TransportError::Network) };
    };

    // A browser reports 0 for a redirect that it does not follow.
    let status = if response.status() == 0 { REDIRECTED } else { response.status() };
    // This adds no chunk. It delays the end of the body until the browser has recorded its timing.
    let wait_for_timing = stream::iter(stopwatch.clone()).filter_map(async |stopwatch| {
        stopwatch.wait_for_timing().await;
        None
    });

    let mut incoming = Incoming::streaming(status, body_chunks(&response, abort_guard).chain(wait_for_timing));
    incoming.head.headers = response_headers(response);
    Ok(incoming.on_complete(move |response| {
        response.took = stopwatch.and_then(|stopwatch| stopwatch.timing());
    }))
}

/// Returns whether anything responds at `url`, which a browser tells even if CORS forbids reading the response.
async fn responds_without_cors(url: &str, controller: Option<&AbortController>) -> bool {
    let options = RequestInit::new();
    options.set_mode(RequestMode::NoCors);
    options.set_cache(RequestCache::NoStore);
    options.set_credentials(RequestCredentials::Omit);
    options.set_signal(controller.map(AbortController::signal).as_ref());

    let Ok(request) = web_sys::Request::new_with_str_and_init(url, &options) else { return false };
    fetched(request.into()).await.is_ok()
}

fn response_headers(response: http::Response) -> crate::http::Headers {
    let entries = Array::from(&web_sys::Response::from(response).headers());
    entries.iter().filter_map(name_and_value).collect()
}

fn name_and_value(entry: JsValue) -> Option<(Rc<str>, Rc<str>)> {
    let entry: Array = entry.unchecked_into();
    let name = entry.get(0).as_string()?;
    let value = entry.get(1).as_string()?;
    Some((name.into(), value.into()))
}

/// Returns the chunks of a body as they arrive. Dropping the stream before its end aborts the request.
fn body_chunks(
    response: &http::Response,
    abort_guard: AbortOnDrop,
) -> impl Stream<Item = Result<Vec<u8>, TransportError>> + use<> {
    let reader = response.body().map(|body| ReadableStreamDefaultReader::new(&body));

    stream::unfold((reader, abort_guard), async |(reader, mut abort_guard)| {
        let next = match &reader {
            None => Ok(None),
            Some(Ok(reader)) => next_chunk(reader).await.map_err(|_| TransportError::Truncated),
            Some(Err(_)) => Err(TransportError::Truncated),
        };

        let Some(chunk) = next.transpose() else {
            // The body is complete, so there is nothing left to abort.
            abort_guard.0.take();
            return None;
        };

        Some((chunk.map(|chunk| chunk.to_vec()), (reader, abort_guard)))
    })
}

/// Returns the next chunk of a body, or `Ok(None)` at its end.
///
/// # Errors
/// Returns the browser's error when the connection breaks off.
async fn next_chunk(reader: &ReadableStreamDefaultReader) -> Result<Option<Uint8Array>, JsValue> {
    let read = JsFuture::from(reader.read()).await?;
    let value = js_sys::Reflect::get(&read, &JsValue::from_str("value"))?;
    Ok(value.dyn_into().ok())
}

/// Converts the request into the browser's type. gloo-net's builder is not used, because it writes a query anew.
///
/// # Errors
/// Returns what is invalid when `URL` or `Headers` rejects a part of the request.
fn to_browser_request(request: &Request, controller: Option<&AbortController>) -> Result<http::Request, Unsendable> {
    let headers = Headers::new().map_err(|_| Unsendable::Header)?;
    for (name, value) in request.headers() {
        headers.append(name, value).map_err(|_| Unsendable::Header)?;
    }

    let options = RequestInit::new();
    options.set_method(request.method());
    options.set_headers(&headers);
    if let Some(body) = request.body() {
        options.set_body(&Uint8Array::from(body));
    }

    options.set_cache(match request.cache {
        Cache::Allowed => RequestCache::Default,
        Cache::Confirmed => RequestCache::NoCache,
        Cache::Bypassed => RequestCache::NoStore,
    });

    // Nodes identify a caller by the headers set here, but a proxy in front of this site may require its own cookie or a
    // client certificate. Other origins receive neither.
    options.set_credentials(RequestCredentials::SameOrigin);
    // The request may contain a password or a token, which must not be forwarded to a server that the node redirects to.
    options.set_redirect(RequestRedirect::Manual);
    options.set_signal(controller.map(AbortController::signal).as_ref());

    match web_sys::Request::new_with_str_and_init(request.url(), &options) {
        Ok(browser_request) => Ok(browser_request.into()),
        Err(_) => Err(Unsendable::Request),
    }
}

/// Sends the request through the browser's own promise. gloo-net would panic if the promise is rejected with
/// something other than an `Error`, which a browser extension's wrapper around `fetch` may do.
pub async fn fetched(request: http::Request) -> Result<http::Response, JsValue> {
    let response = JsFuture::from(global_fetch(&request.into())?).await?;
    Ok(response.dyn_into::<web_sys::Response>()?.into())
}

/// Reads the whole body; `None` when it breaks off or exceeds the limit for bodies.
pub async fn whole_body(response: &http::Response) -> Option<Vec<u8>> {
    let incoming = Incoming::streaming(response.status(), body_chunks(response, AbortOnDrop(None)));
    let response = incoming.read(Request::MAX_BODY_BYTES, None).await.ok()?;
    if response.payload.is_too_large { None } else { Some(response.bytes().to_vec()) }
}
