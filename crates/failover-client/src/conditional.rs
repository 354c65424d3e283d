//! Makes the reads of lists conditional (`If-None-Match`), so that an unchanged list is not transferred again.
//!
//! The browser's HTTP cache would do this too, but it writes to disk, where one user's lists would outlast the session,
//! and nodes forbid it for that reason. These copies are in memory.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use futures_util::future::LocalBoxFuture;

use crate::http::{Conditional, Headers, Incoming, Payload, Request, Response, Transport, TransportError};
use failover::NodeUrl;

const NOT_MODIFIED: u16 = 304;
/// Maximum number of copies. The one that was used longest ago goes first.
const MAX_COPIES: usize = 12;

/// What a list is asked for with.
#[derive(PartialEq, Eq)]
struct Resource {
    /// The origin that the request goes to; `None` for that of the page, to which every header may be sent.
    other_origin: Option<String>,
    url: String,
    headers: Headers,
}

struct ListCopy {
    of: Resource,
    tag: Rc<str>,
    body: Rc<Payload>,
}

#[derive(Default)]
struct Memory {
    copies: Vec<ListCopy>,
    /// Whether the preflight of an origin allows the header, as far as that is known.
    allows_header: BTreeMap<String, bool>,
    /// Counts the sessions, so that a late response to one leaves no copy in the next.
    session: u64,
}

impl Memory {
    fn keep(&mut self, of: Resource, tag: Option<Rc<str>>, body: &Rc<Payload>) {
        self.copies.retain(|copy| copy.of != of);
        let is_refused = of.other_origin.as_ref().is_some_and(|origin| self.allows_header.get(origin) == Some(&false));
        if let Some(tag) = tag.filter(|_| !is_refused) {
            if self.copies.len() == MAX_COPIES {
                self.copies.remove(0);
            }
            self.copies.push(ListCopy { of, tag, body: Rc::clone(body) });
        }
    }
}

/// A transport that answers a 304 with the copy of the earlier response. Clones share their copies.
#[derive(Clone)]
pub(crate) struct ConditionalTransport {
    inner: Rc<dyn Transport>,
    memory: Rc<RefCell<Memory>>,
}

impl ConditionalTransport {
    pub fn new(inner: Rc<dyn Transport>) -> Self {
        Self { inner, memory: Rc::default() }
    }

    /// Discards the copies of everything that was requested with an identity, which is in the headers.
    pub fn forget_personal(&self) {
        let mut memory = self.memory.borrow_mut();
        memory.copies.retain(|copy| copy.of.headers.is_empty());
        memory.session += 1;
    }
}

impl Transport for ConditionalTransport {
    fn send(&self, mut request: Request) -> LocalBoxFuture<'static, Result<Incoming, TransportError>> {
        let Some(Conditional { resource: (url, headers), is_worth_a_copy }) = request.conditional.take() else {
            return self.inner.send(request);
        };
        let other_origin =
            (!request.url.starts_with('/')).then(|| NodeUrl::from_normalized(&request.url).origin().to_owned());
        let (Self { inner, memory }, resource) = (self.clone(), Resource { other_origin, url, headers });
        let known = memory.borrow();
        let session = known.session;
        let copy = known.copies.iter().find(|copy| copy.of == resource);
        let copy = copy.map(|copy| (Rc::clone(&copy.tag), Rc::clone(&copy.body)));
        // The origin of which this request finds out whether it allows the header.
        let untried = resource.other_origin.clone();
        let untried = untried.filter(|origin| copy.is_some() && !known.allows_header.contains_key(origin));
        drop(known);
        let mut first = request.clone();
        first.headers.extend(copy.as_ref().map(|(tag, _)| ("If-None-Match".into(), Rc::clone(tag))));
        let sending = inner.send(first);
        Box::pin(async move {
            let mut result = sending.await;
            if let Some(origin) = untried {
                // A browser does not tell a refused preflight from a node that is down.
                let is_allowed = !matches!(result, Err(TransportError::Network));
                if !is_allowed {
                    result = inner.send(request).await;
                }
                if result.is_ok() {
                    memory.borrow_mut().allows_header.insert(origin, is_allowed);
                }
            }
            Ok(result?.on_complete(move |response: &mut Response| {
                let mut tag = response.header("ETag").map(Rc::from);
                if let Some((known, body)) = copy.filter(|_| response.status == NOT_MODIFIED) {
                    (response.status, response.payload, tag) = (200, body, Some(known));
                }
                if response.status == 200 && memory.borrow().session == session {
                    let tag = tag.filter(|_| is_worth_a_copy(response, resource.other_origin.is_some()));
                    memory.borrow_mut().keep(resource, tag, &response.payload);
                }
            }))
        })
    }
}
