//! Compresses the responses of nodes that do not do so themselves.
//!
//! The `ETag` of a compressed response becomes weak (`W/"…"`), and returns to the node in that form in `If-None-Match`.

use std::convert::Infallible;
use std::future::ready;

use axum::body::Body;
use axum::http::header::{ACCEPT_ENCODING, CACHE_CONTROL, CONTENT_ENCODING, CONTENT_LENGTH, ETAG, IF_NONE_MATCH, VARY};
use axum::http::{HeaderMap, HeaderValue, Request, StatusCode};
use axum::response::Response;
use tower::{ServiceExt as _, service_fn};
use tower_http::CompressionLevel;
use tower_http::compression::Compression;

use crate::headers;

/// A shorter body fits into one packet anyway.
pub const MIN_BYTES: u64 = 1 << 10;
/// What precedes a weak entity tag.
const WEAK: &str = "W/";

/// Returns whether a node's response is JSON that is worth compressing, and may be changed (RFC 9110, 7.7).
pub fn is_suitable<B: hyper::body::Body>(response: &Response<B>) -> bool {
    let headers = response.headers();
    response.body().size_hint().upper().is_none_or(|length| length >= MIN_BYTES)
        && response.status() == StatusCode::OK
        && headers::media_type(headers).eq_ignore_ascii_case("application/json")
        && !headers.contains_key(CONTENT_ENCODING)
        && !headers::entries(headers, &CACHE_CONTROL).any(|directive| directive.eq_ignore_ascii_case("no-transform"))
}

/// Compresses a response with gzip while it is sent.
pub async fn gzip(mut response: Response) -> Response {
    weaken_tag(response.headers_mut());
    let mut response = Some(response);
    let node = service_fn(move |_| ready(Ok::<_, Infallible>(response.take().unwrap_or_default())));
    let mut request = Request::new(());
    request.headers_mut().insert(ACCEPT_ENCODING, HeaderValue::from_static("gzip"));
    let Ok(compressed) = Compression::new(node).quality(CompressionLevel::Fastest).oneshot(request).await;
    compressed.map(Body::new)
}

/// Returns whether a request asks about a copy that this server may have compressed.
pub fn asks_about_compressed(request: &HeaderMap) -> bool {
    headers::entries(request, &IF_NONE_MATCH).any(|tag| tag.starts_with(WEAK))
}

/// Gives a 304 the headers of the compressed copy that it confirms (RFC 9110, 15.4.5).
pub fn confirm(response: &mut HeaderMap) {
    weaken_tag(response);
    response.append(VARY, ACCEPT_ENCODING.into());
    response.remove(CONTENT_LENGTH);
}

/// A strong tag stands for the bytes that the node has sent. A weak one stands for their meaning, which is all that
/// `If-None-Match` compares (RFC 9110, 8.8.3).
fn weaken_tag(response: &mut HeaderMap) {
    let strong = response.get(ETAG).map(HeaderValue::as_bytes).filter(|tag| !tag.starts_with(WEAK.as_bytes()));
    if let Some(Ok(weak)) = strong.map(|tag| HeaderValue::from_bytes(&[WEAK.as_bytes(), tag].concat())) {
        response.insert(ETAG, weak);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::header_map;

    #[test]
    fn only_long_plain_json_is_compressed_and_only_if_its_node_allows_that() {
        let suits = |status: u16, length: usize, headers: &[(&str, &str)]| {
            let mut response = Response::builder().status(status).body(Body::from("a".repeat(length))).unwrap();
            *response.headers_mut() = header_map(headers);
            is_suitable(&response)
        };
        let json = ("content-type", "Application/JSON; charset=utf-8");

        assert!(suits(200, 1_024, &[json]));
        assert!(!suits(200, 1_023, &[json]));
        assert!(!suits(206, 1_024, &[json]));
        assert!(!suits(200, 1_024, &[("content-type", "text/event-stream")]));
        assert!(!suits(200, 1_024, &[json, ("content-encoding", "br")]));
        assert!(!suits(200, 1_024, &[json, ("cache-control", "private, No-Transform")]));
    }
}
