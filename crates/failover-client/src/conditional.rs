//! Makes the reads of lists conditional (`If-None-Match`), so that an unchanged list is not transferred again.
//!
//! The browser's HTTP cache would do this too, but it writes to disk, where one user's lists would outlast the session,
//! and nodes forbid it for that reason. This cache is in memory.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use futures_util::future::LocalBoxFuture;

use crate::http::{Conditional, Headers, Incoming, Payload, Request, Response, Transport, TransportError};
use failover::NodeUrl;

const NOT_MODIFIED: u16 = 304;
/// Maximum number of cached responses. The least recently used one is evicted first.
const MAX_ENTRIES: usize = 12;

#[derive(PartialEq, Eq)]
struct CacheKey {
    /// The origin that the request goes to; `None` for that of the page, to which every header may be sent.
    other_origin: Option<String>,
    url: String,
    headers: Headers,
}

#[derive(Clone)]
struct CachedResponse {
    etag: Rc<str>,
    body: Rc<Payload>,
}

#[derive(Default)]
struct EtagCache {
    entries: Vec<(CacheKey, CachedResponse)>,
    /// Whether the preflight of an origin allows `If-None-Match`, as far as that is known.
    allows_header: BTreeMap<String, bool>,
    /// Counts the sessions, so that a late response to one is not cached in the next.
    session: u64,
}

impl EtagCache {
    fn get(&self, key: &CacheKey) -> Option<CachedResponse> {
        let (_, response) = self.entries.iter().find(|(known, _)| known == key)?;
        Some(response.clone())
    }

    /// Replaces the entry for `key`, or only removes it if there is no `etag`.
    fn replace(&mut self, key: CacheKey, etag: Option<Rc<str>>, body: &Rc<Payload>) {
        self.entries.retain(|(known, _)| *known != key);

        let Some(etag) = etag else { return };
        let forbids_header =
            key.other_origin.as_ref().is_some_and(|origin| self.allows_header.get(origin) == Some(&false));
        if forbids_header {
            return;
        }

        if self.entries.len() == MAX_ENTRIES {
            self.entries.remove(0);
        }

        self.entries.push((key, CachedResponse { etag, body: Rc::clone(body) }));
    }

    /// Returns the origin of `key` if it is not yet known whether its preflight allows the header.
    fn untested_origin(&self, key: &CacheKey) -> Option<String> {
        let origin = key.other_origin.as_ref()?;
        if self.allows_header.contains_key(origin) { None } else { Some(origin.clone()) }
    }
}

/// A transport that replaces a 304 with the cached response. Clones share their cache.
#[derive(Clone)]
pub(crate) struct ConditionalTransport {
    inner: Rc<dyn Transport>,
    cache: Rc<RefCell<EtagCache>>,
}

impl ConditionalTransport {
    pub fn new(inner: Rc<dyn Transport>) -> Self {
        Self { inner, cache: Rc::default() }
    }

    /// Discards everything that was requested with an identity, which is in the headers.
    pub fn clear_user_entries(&self) {
        let mut cache = self.cache.borrow_mut();
        cache.entries.retain(|(key, _)| key.headers.is_empty());
        cache.session += 1;
    }
}

impl Transport for ConditionalTransport {
    fn send(&self, mut request: Request) -> LocalBoxFuture<'static, Result<Incoming, TransportError>> {
        let Some(Conditional { url, headers, is_worth_caching }) = request.conditional.take() else {
            return self.inner.send(request);
        };

        let Self { inner, cache } = self.clone();
        let key = CacheKey { other_origin: other_origin(&request.url), url, headers };
        let session = cache.borrow().session;
        let cached = cache.borrow().get(&key);

        let mut conditional_request = request.clone();
        let mut untested_origin = None;
        if let Some(cached) = &cached {
            conditional_request.headers.push(("If-None-Match".into(), Rc::clone(&cached.etag)));
            untested_origin = cache.borrow().untested_origin(&key);
        }

        let sending = inner.send(conditional_request);

        Box::pin(async move {
            let mut result = sending.await;

            // A browser does not tell a refused preflight from a node that is down. A request without the header does.
            if let Some(origin) = untested_origin {
                let allows_header = !matches!(result, Err(TransportError::Network));
                if !allows_header {
                    result = inner.send(request).await;
                }
                if result.is_ok() {
                    cache.borrow_mut().allows_header.insert(origin, allows_header);
                }
            }

            Ok(result?.on_complete(move |response| {
                let etag = restore_if_not_modified(response, cached);
                if response.status != 200 || cache.borrow().session != session {
                    return;
                }

                let should_cache = etag.is_some() && is_worth_caching(response, key.other_origin.is_some());
                let etag = if should_cache { etag } else { None };
                cache.borrow_mut().replace(key, etag, &response.payload);
            }))
        })
    }
}

/// Returns the origin of `url`; `None` for a path on the page's own origin.
fn other_origin(url: &str) -> Option<String> {
    if url.starts_with('/') { None } else { Some(NodeUrl::from_normalized(url).origin().to_owned()) }
}

/// Turns a 304 into a 200 with the cached body. Returns the `ETag` of the body that the response has now.
fn restore_if_not_modified(response: &mut Response, cached: Option<CachedResponse>) -> Option<Rc<str>> {
    match cached {
        Some(cached) if response.status == NOT_MODIFIED => {
            response.status = 200;
            response.payload = cached.body;
            Some(cached.etag)
        }
        _ => response.header("ETag").map(Rc::from),
    }
}
