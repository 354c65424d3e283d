//! The files of another build, during an upgrade.
//!
//! Behind a shared name or a load balancer, a browser may get the page from one gateway and ask another for the page's
//! files. Their names contain a hash of their content, so whichever gateway has such a file has the right one. Nothing is
//! stored, and a gateway that is asked by another does not ask further.

use std::sync::Arc;
use std::time::Duration;

use axum::body::Body;
use axum::http::header::{ACCEPT_ENCODING, CACHE_CONTROL, CONTENT_ENCODING, CONTENT_LENGTH, CONTENT_TYPE, ETAG, VARY};
use axum::http::request::Parts;
use axum::http::{HeaderValue, Request, StatusCode};
use axum::response::Response;
use futures_util::StreamExt as _;
use futures_util::stream::FuturesUnordered;
use http_body_util::Full;
use tokio::time::timeout;

use super::Sibling;
use crate::gateway::relayed::Relayed;
use crate::proxies::Caller;
use crate::server::places::Places;
use crate::upstream::Upstream;
use crate::{contract, headers};

/// The directive with which a cache asks its siblings (RFC 9111, 5.2.1.7).
const ONLY_IF_CACHED: &str = "only-if-cached";
/// How long a file that nobody has is waited for, if a gateway is silent.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(2);

/// Returns the file from the first gateway that has it.
pub async fn fetch(siblings: &[Sibling], head: &Parts, caller: Caller, places: &Arc<Places>) -> Option<Response> {
    let is_from_sibling = headers::entries(&head.headers, &CACHE_CONTROL).any(|entry| entry == ONLY_IF_CACHED);
    if is_from_sibling || !contract::is_plain(head.uri.path()) {
        return None;
    }
    let asked: FuturesUnordered<_> =
        siblings.iter().map(|sibling| ask(&sibling.upstream, head, caller, places)).collect();
    timeout(ANSWER_TIMEOUT, asked.filter_map(std::future::ready).next()).await.ok()?
}

async fn ask(sibling: &Arc<Upstream>, head: &Parts, caller: Caller, places: &Arc<Places>) -> Option<Response> {
    let place = places.take(Some(caller.address))?;
    // Neither cookies nor tokens are passed on.
    let mut request = Request::new(Full::default());
    *request.method_mut() = head.method.clone();
    request.headers_mut().insert(CACHE_CONTROL, HeaderValue::from_static(ONLY_IF_CACHED));
    for accepted in head.headers.get_all(ACCEPT_ENCODING) {
        request.headers_mut().append(ACCEPT_ENCODING, accepted.clone());
    }
    let (found, body) = sibling.send(head.uri.path(), request).await.ok()?.into_parts();
    // A host of a single-page application may answer with its page for any path.
    if found.status != StatusCode::OK || headers::is_web_page(headers::media_type(&found.headers)) {
        return None;
    }
    let mut response = Response::new(Body::new(Relayed::new(body, Some(place), None)));
    for name in [CONTENT_TYPE, CONTENT_ENCODING, CONTENT_LENGTH, CACHE_CONTROL, ETAG, VARY] {
        if let Some(value) = found.headers.get(&name) {
            response.headers_mut().insert(name, value.clone());
        }
    }
    Some(response)
}

#[cfg(test)]
mod tests {
    use axum::Router;
    use axum::http::HeaderMap;
    use axum::response::Html;

    use super::*;
    use crate::testing::{VISITOR, get, serve, text_of};

    async fn fetched(other: Router, headers: &[(&str, &str)]) -> Option<Response> {
        fetch(&[Sibling::at(&serve(other).await)], &get("/app.js", headers), VISITOR, &Places::new(10)).await
    }

    #[tokio::test]
    async fn another_gateway_is_told_not_to_ask_further_and_neither_gets_nor_sets_a_cookie() {
        let describe = async |headers: HeaderMap| {
            let seen = format!("{:?} {:?}", headers.get("cache-control"), headers.get("cookie"));
            ([("set-cookie", "b=2"), ("etag", "\"7\"")], seen)
        };
        let response = fetched(Router::new().fallback(describe), &[("cookie", "a=1")]).await.unwrap();

        assert!(response.headers()["etag"] == "\"7\"" && !response.headers().contains_key("set-cookie"));
        assert_eq!(text_of(response).await, r#"Some("only-if-cached") None"#);
    }

    #[tokio::test]
    async fn neither_a_page_nor_an_error_stands_in_for_a_file_and_a_gateway_that_is_asked_asks_no_other() {
        assert!(fetched(Router::new().fallback(Html("<p>")), &[]).await.is_none());
        assert!(fetched(Router::new().fallback(([("content-type", "Text/HTML")], "<p>")), &[]).await.is_none());
        assert!(fetched(Router::new(), &[]).await.is_none());
        assert!(fetched(Router::new().fallback("let a;"), &[("cache-control", ONLY_IF_CACHED)]).await.is_none());
    }
}
