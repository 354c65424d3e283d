//! The browser's transport: `fetch` with an `AbortController`.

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
        Box::pin(async move {
            // Without a controller the request cannot be aborted, but it can still be sent.
            let guard = AbortOnDrop(AbortController::new().ok());
            let sent = built(&request, guard.0.as_ref()).map_err(TransportError::Unsendable)?;
            let url = sent.url();
            let stopwatch = Stopwatch::start(&request, &url);
            let answer = match fetched(sent).await {
                Ok(answer) => answer,
                Err(_) if request.may_be_withheld && responds(&url, guard.0.as_ref()).await => {
                    return Ok(Incoming::new(404, ""));
                }
                Err(_) => return Err(TransportError::Network),
            };
            // A browser reports 0 for a redirect that it does not follow.
            let status = if answer.status() == 0 { REDIRECTED } else { answer.status() };
            let timed = stream::iter(stopwatch.clone()).filter_map(async |stopwatch| {
                stopwatch.wait_for_timing().await;
                None
            });
            let mut incoming = Incoming::streaming(status, parts_of(&answer, guard).chain(timed));
            incoming.head.headers = headers_of(answer);
            Ok(incoming.on_complete(move |response| {
                response.took = stopwatch.and_then(|stopwatch| stopwatch.timing());
            }))
        })
    }
}

/// Returns whether anything responds at `url`, which a browser tells even if CORS forbids reading the response.
async fn responds(url: &str, controller: Option<&AbortController>) -> bool {
    let options = RequestInit::new();
    options.set_mode(RequestMode::NoCors);
    options.set_cache(RequestCache::NoStore);
    options.set_credentials(RequestCredentials::Omit);
    options.set_signal(controller.map(AbortController::signal).as_ref());
    let Ok(request) = web_sys::Request::new_with_str_and_init(url, &options) else { return false };
    fetched(request.into()).await.is_ok()
}

fn headers_of(answer: http::Response) -> crate::http::Headers {
    let pair = |entry: JsValue| {
        let entry: Array = entry.unchecked_into();
        Some((entry.get(0).as_string()?.into(), entry.get(1).as_string()?.into()))
    };
    Array::from(&web_sys::Response::from(answer).headers()).iter().filter_map(pair).collect()
}

/// Returns the parts of a body as they arrive. Dropping them before the end aborts the request.
fn parts_of(
    answer: &http::Response,
    guard: AbortOnDrop,
) -> impl Stream<Item = Result<Vec<u8>, TransportError>> + use<> {
    let reader = answer.body().map(|body| ReadableStreamDefaultReader::new(&body));
    stream::unfold((reader, guard), async |(reader, mut guard)| {
        let part = match &reader {
            None => Ok(None),
            Some(Ok(reader)) => next_chunk(reader).await.map_err(|_| TransportError::Truncated),
            Some(Err(_)) => Err(TransportError::Truncated),
        };
        guard.0.take_if(|_| matches!(part, Ok(None)));
        Some((part.transpose()?.map(|part| part.to_vec()), (reader, guard)))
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
fn built(request: &Request, controller: Option<&AbortController>) -> Result<http::Request, Unsendable> {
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
    let built = web_sys::Request::new_with_str_and_init(request.url(), &options);
    built.map(http::Request::from).map_err(|_| Unsendable::Request)
}

/// Sends the request through the browser's own promise. gloo-net would panic if the promise is rejected with
/// something other than an `Error`, which a browser extension's wrapper around `fetch` may do.
pub async fn fetched(request: http::Request) -> Result<http::Response, JsValue> {
    let answer = JsFuture::from(global_fetch(&request.into())?).await?;
    Ok(answer.dyn_into::<web_sys::Response>()?.into())
}

/// Reads the whole body; `None` when it breaks off or exceeds the limit for bodies.
pub async fn whole_body(answer: &http::Response) -> Option<Vec<u8>> {
    let incoming = Incoming::streaming(answer.status(), parts_of(answer, AbortOnDrop(None)));
    let response = incoming.read(Request::MAX_BODY_BYTES, None).await.ok()?;
    (!response.payload.is_too_large).then(|| response.bytes().to_vec())
}
