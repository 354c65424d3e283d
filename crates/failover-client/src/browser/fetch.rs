//! The browser's transport: `fetch` with an `AbortController`.

use std::cell::OnceCell;
use std::rc::Rc;

use futures_util::future::{LocalBoxFuture, TryFutureExt as _};
use gloo_net::http::{self, RequestBuilder};
use js_sys::Uint8Array;
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{
    AbortController, Headers, Performance, PerformanceEntry, ReadableStreamDefaultReader, RequestCache,
    RequestCredentials, RequestRedirect,
};

use super::runtime::performance;
use crate::retry_after;
use crate::transport::{Body, Cache, Method, REDIRECTED, Request, Response, Transport, TransportError};
use failover::{Duration, Unsendable};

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
    fn send(&self, request: Request) -> LocalBoxFuture<'static, Result<Response, TransportError>> {
        self.send_and_tell(request, Box::new(|| {}))
    }

    fn send_and_tell(
        &self,
        request: Request,
        on_headers: Box<dyn FnOnce()>,
    ) -> LocalBoxFuture<'static, Result<Response, TransportError>> {
        self.send_and_follow(request, on_headers, Rc::new(|_| {}))
    }

    fn send_and_follow(
        &self,
        request: Request,
        on_headers: Box<dyn FnOnce()>,
        on_bytes: Rc<dyn Fn(usize)>,
    ) -> LocalBoxFuture<'static, Result<Response, TransportError>> {
        Box::pin(self.send_for_tag(request, on_headers, on_bytes).map_ok(|(response, _)| response))
    }

    fn send_for_tag(
        &self,
        request: Request,
        on_headers: Box<dyn FnOnce()>,
        on_bytes: Rc<dyn Fn(usize)>,
    ) -> LocalBoxFuture<'static, Result<(Response, Option<String>), TransportError>> {
        Box::pin(async move {
            // Without a controller the request cannot be aborted, but it can still be sent.
            let mut guard = AbortOnDrop(AbortController::new().ok());
            // Only requests that bypass the cache are measured: these include all health checks.
            let measured_from =
                performance().filter(|_| request.cache == Cache::Bypassed).map(|performance| performance.now());
            let sent = built(&request, guard.0.as_ref()).map_err(TransportError::Unsendable)?;
            let url = sent.url();
            let answer = fetched(sent).await.map_err(|_| TransportError::Network)?;
            on_headers();
            let headers = answer.headers();
            let status = status_of(&answer);
            let retry_after = (status >= 400).then(|| headers.get("Retry-After")).flatten();
            let index = headers.get("X-Raft-Index");
            let cacheable = is_cacheable(|name| headers.get(name));
            // The guard is still active here, because the driver may give up a body, and one that is too long is aborted.
            let body = match text_of(&answer, request.body_at_most, &*on_bytes).await {
                Ok(text) => {
                    guard.0 = None;
                    text.into()
                }
                Err(BodyError::TooLong) => Body::TooLong,
                Err(BodyError::Truncated) => return Err(TransportError::Truncated),
            };
            let took = measured_from.and_then(|began_ms| measured(&url, began_ms));
            Ok((Response { kept: cacheable, took, ..response(status, body, retry_after, index) }, headers.get("ETag")))
        })
    }
}

/// Returns whether a cache may reuse a response with these headers without revalidation, either for an explicit time or
/// for a fraction of its age.
fn is_cacheable(header: impl Fn(&str) -> Option<String>) -> bool {
    let directives = header("Cache-Control").unwrap_or_default().to_ascii_lowercase();
    let forbids = |directive: &str| matches!(directive.trim(), "no-store" | "no-cache" | "max-age=0");
    !directives.split(',').any(forbids)
        && (directives.contains("max-age")
            || ["Expires", "Last-Modified"].into_iter().any(|name| header(name).is_some()))
}

/// Why a body could not be read.
enum BodyError {
    Truncated,
    TooLong,
}

/// Reads the whole body as text.
///
/// # Errors
/// Returns the errors of [`bytes_of`].
async fn text_of(answer: &http::Response, most: usize, on_bytes: &dyn Fn(usize)) -> Result<String, BodyError> {
    let bytes = bytes_of(answer, most, on_bytes).await?;
    let text = String::from_utf8(bytes).unwrap_or_else(|error| String::from_utf8_lossy(error.as_bytes()).into_owned());
    // Removes the byte order mark, like `Response.text()`, which cannot limit the length.
    Ok(text.strip_prefix('\u{feff}').map(str::to_owned).unwrap_or(text))
}

/// Reads the whole body, and calls `on_bytes` with the size of each part.
///
/// # Errors
/// Returns an error when the body breaks off or is longer than `most` bytes.
async fn bytes_of(answer: &http::Response, most: usize, on_bytes: &dyn Fn(usize)) -> Result<Vec<u8>, BodyError> {
    let mut bytes = Vec::new();
    if let Some(body) = answer.body() {
        let reader = ReadableStreamDefaultReader::new(&body).map_err(|_| BodyError::Truncated)?;
        while let Some(chunk) = next_chunk(&reader).await.map_err(|_| BodyError::Truncated)? {
            if bytes.len().saturating_add(chunk.length() as usize) > most {
                return Err(BodyError::TooLong);
            }
            bytes.extend(chunk.to_vec());
            on_bytes(chunk.length() as usize);
        }
    }
    Ok(bytes)
}

/// Returns the next chunk of a body, or `Ok(None)` at its end.
///
/// # Errors
/// Returns the browser's error when the connection breaks off.
pub(super) async fn next_chunk(reader: &ReadableStreamDefaultReader) -> Result<Option<Uint8Array>, JsValue> {
    let read = JsFuture::from(reader.read()).await?;
    let value = js_sys::Reflect::get(&read, &JsValue::from_str("value"))?;
    Ok(value.dyn_into().ok())
}

thread_local! {
    /// Lets the browser forget its measurements when it can keep no more. Until then, others on this page may read them.
    static CLEAR_WHEN_FULL: OnceCell<Closure<dyn Fn()>> = const { OnceCell::new() };
}

fn clear_when_full(performance: &Performance) {
    CLEAR_WHEN_FULL.with(|listener| {
        listener.get_or_init(|| {
            let clear = performance.clone();
            let listener = Closure::<dyn Fn()>::new(move || clear.clear_resource_timings());
            let callback = listener.as_ref().unchecked_ref();
            // If this fails, the durations of later requests are measured by the page itself.
            let _ = performance.add_event_listener_with_callback("resourcetimingbufferfull", callback);
            listener
        });
    });
}

/// Returns the duration of the request to `url` that this page sent after `began_ms`, as measured by the browser.
/// This excludes the time in which the page was too busy to process the response. `None` when the browser has no
/// entry for it.
fn measured(url: &str, began_ms: f64) -> Option<Duration> {
    let performance = performance()?;
    clear_when_full(&performance);
    let entries = performance.get_entries_by_name(url);
    let last = entries.get(entries.length().wrapping_sub(1)).dyn_into::<PerformanceEntry>().ok();
    let last = last.filter(|entry| entry.start_time() >= began_ms);
    last.map(|entry| Duration::from_micros((entry.duration() * 1_000.0) as u64))
}

/// Returns the status of a response. A browser reports 0 for a redirect that it does not follow.
fn status_of(answer: &http::Response) -> u16 {
    if answer.status() == 0 { REDIRECTED } else { answer.status() }
}

/// Creates a response from its parts, and parses the values of `Retry-After` and `X-Raft-Index`.
fn response(status: u16, body: Body, retry_after: Option<String>, index: Option<String>) -> Response {
    let retry_after = retry_after.and_then(|text| retry_after::parse(&text, js_sys::Date::now()));
    Response {
        status,
        body,
        retry_after,
        raft_index: index.and_then(|text| text.parse().ok()),
        kept: false,
        took: None,
    }
}

/// Sends the request, and returns the response before its body is read. A redirect is an error.
pub(super) async fn send(request: &Request, controller: Option<&AbortController>) -> Result<http::Response, JsValue> {
    let request = built(request, controller).map_err(|_| JsValue::from_str("the browser refuses the request"))?;
    let answer = fetched(request).await?;
    if answer.status() == 0 { Err(JsValue::from_str("a redirect is not followed")) } else { Ok(answer) }
}

/// Converts the request into the browser's type.
///
/// # Errors
/// Returns what is invalid when `URL` or `Headers` rejects a part of the request.
fn built(request: &Request, controller: Option<&AbortController>) -> Result<http::Request, Unsendable> {
    let mut builder = builder(&request.url, controller).method(match request.method {
        Method::Get => http::Method::GET,
        Method::Post => http::Method::POST,
        Method::Put => http::Method::PUT,
        Method::Delete => http::Method::DELETE,
    });
    builder = match request.cache {
        Cache::Allowed => builder,
        Cache::Confirmed => builder.cache(RequestCache::NoCache),
        Cache::Bypassed => builder.cache(RequestCache::NoStore),
    };
    if !request.headers.is_empty() {
        // The corresponding function of gloo-net panics on a value that the browser rejects.
        let headers = Headers::new().map_err(|_| Unsendable::Header)?;
        for (name, value) in &request.headers {
            headers.set(name, value).map_err(|_| Unsendable::Header)?;
        }
        builder = builder.headers(http::Headers::from_raw(headers));
    }
    let request = match &request.body {
        Some(body) => builder.body(&**body),
        None => builder.build(),
    };
    request.map_err(|_| Unsendable::Request)
}

/// Creates a request with the settings that apply to every request to a node.
pub(super) fn builder(url: &str, controller: Option<&AbortController>) -> RequestBuilder {
    let (address, query) = url.split_once('?').unwrap_or((url, ""));
    let signal = controller.map(AbortController::signal);
    let builder = RequestBuilder::new(address)
        // Nodes identify a caller by the headers set here, but a proxy in front of this site may require its own cookie or
        // a client certificate. Other origins receive neither.
        .credentials(RequestCredentials::SameOrigin)
        // The request may contain a password or a token, which must not be forwarded to a server that the node
        // redirects to.
        .redirect(RequestRedirect::Manual)
        .abort_signal(signal.as_ref());
    // If the query stayed in the address, the builder would append a `&`.
    let decoded = |text: &str| js_sys::decode_uri_component(text).map_or_else(|_| text.to_owned(), String::from);
    let pairs = query.split('&').filter(|pair| !pair.is_empty()).map(|pair| pair.split_once('=').unwrap_or((pair, "")));
    pairs.fold(builder, |builder, (name, value)| builder.query([(&*decoded(name), decoded(value))]))
}

/// Sends the request through the browser's own promise. gloo-net would panic if the promise is rejected with
/// something other than an `Error`, which a browser extension's wrapper around `fetch` may do.
pub async fn fetched(request: http::Request) -> Result<http::Response, JsValue> {
    let window = web_sys::window().ok_or(JsValue::NULL)?;
    let answer = JsFuture::from(window.fetch_with_request(&request.into())).await?;
    Ok(answer.dyn_into::<web_sys::Response>()?.into())
}

/// Reads the whole body; `None` when it breaks off or exceeds the limit for bodies.
pub async fn whole_body(answer: &http::Response) -> Option<Vec<u8>> {
    bytes_of(answer, Request::MAX_BODY_BYTES, &|_| {}).await.ok()
}
