//! Makes the reads of lists conditional (`If-None-Match`), so that an unchanged list is not transferred again.
//!
//! The browser's HTTP cache would do this too, but it writes to disk, where one user's lists would outlast the session,
//! and nodes forbid it for that reason. These copies are in memory.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use futures_util::future::LocalBoxFuture;

use crate::transport::{Body, Method, Request, Response, Transport, TransportError};
use failover::NodeUrl;

const IF_NONE_MATCH: &str = "If-None-Match";
const NOT_MODIFIED: u16 = 304;
/// Maximum number of copies. The one that was used longest ago goes first.
const MAX_COPIES: usize = 12;

type Sending = LocalBoxFuture<'static, Result<Response, TransportError>>;
type Headers = Vec<(Rc<str>, Rc<str>)>;

/// What a list is asked for with, except for the log index, on which its content does not depend.
#[derive(PartialEq, Eq)]
struct Resource {
    url: String,
    headers: Headers,
}

impl Resource {
    fn of(request: &Request) -> Self {
        let url =
            request.url.rsplit_once("minIndex=").map_or(&*request.url, |(url, _)| url.trim_end_matches(['?', '&']));
        let headers = request.headers.iter().filter(|(name, _)| &**name != "X-Raft-Min-Index").cloned().collect();
        Self { url: url.to_owned(), headers }
    }

    /// Returns the origin; `None` for that of the page, to which every header may be sent.
    fn other_origin(&self) -> Option<String> {
        (!self.url.starts_with('/')).then(|| NodeUrl::from_normalized(&self.url).origin().to_owned())
    }

    /// Returns whether a copy of `body` saves more than it costs. A conditional request to another origin needs a
    /// preflight every time.
    fn is_worth_a_copy(&self, body: &Body) -> bool {
        match body {
            Body::LongList(_) => true,
            Body::Json(value) => value.is_array() && self.other_origin().is_none(),
            Body::Other(_) | Body::TooLong => false,
        }
    }
}

struct ListCopy {
    of: Resource,
    tag: Rc<str>,
    body: Body,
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
    fn keep(&mut self, of: Resource, tag: Option<Rc<str>>, body: &Body) {
        self.copies.retain(|copy| copy.of != of);
        let is_refused = of.other_origin().is_some_and(|origin| self.allows_header.get(&origin) == Some(&false));
        if let Some(tag) = tag.filter(|_| of.is_worth_a_copy(body) && !is_refused) {
            if self.copies.len() == MAX_COPIES {
                self.copies.remove(0);
            }
            self.copies.push(ListCopy { of, tag, body: body.clone() });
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

    fn read(&self, request: Request, on_headers: Box<dyn FnOnce()>, on_bytes: Rc<dyn Fn(usize)>) -> Sending {
        let (Self { inner, memory }, resource) = (self.clone(), Resource::of(&request));
        let session = memory.borrow().session;
        let copy = memory
            .borrow()
            .copies
            .iter()
            .find(|copy| copy.of == resource)
            .map(|copy| (Rc::clone(&copy.tag), copy.body.clone()));
        // The origin of which this request finds out whether it allows the header.
        let untried = resource
            .other_origin()
            .filter(|origin| copy.is_some() && !memory.borrow().allows_header.contains_key(origin));
        let mut first = request.clone();
        first.headers.extend(copy.as_ref().map(|(tag, _)| (IF_NONE_MATCH.into(), Rc::clone(tag))));
        let on_headers = Rc::new(RefCell::new(Some(on_headers)));
        let send = move |request| {
            let on_headers = Rc::clone(&on_headers);
            let tell = move || on_headers.take().into_iter().for_each(|tell| tell());
            inner.send_for_tag(request, Box::new(tell), Rc::clone(&on_bytes))
        };
        let sending = send(first);
        Box::pin(async move {
            let mut result = sending.await;
            if let Some(origin) = untried {
                // A browser does not tell a refused preflight from a node that is down.
                let is_allowed = !matches!(result, Err(TransportError::Network));
                if !is_allowed {
                    result = send(request).await;
                }
                if result.is_ok() {
                    memory.borrow_mut().allows_header.insert(origin, is_allowed);
                }
            }
            let (mut response, tag) = result?;
            let mut tag = tag.map(Rc::from);
            if let Some((known, body)) = copy.filter(|_| response.status == NOT_MODIFIED) {
                (response.status, response.body, tag) = (200, body, Some(known));
            }
            if response.status == 200 && memory.borrow().session == session {
                memory.borrow_mut().keep(resource, tag, &response.body);
            }
            Ok(response)
        })
    }
}

impl Transport for ConditionalTransport {
    /// Sends a request unchanged. These are the health checks and other requests to a single node.
    fn send(&self, request: Request) -> Sending {
        self.inner.send(request)
    }

    fn send_and_tell(&self, request: Request, on_headers: Box<dyn FnOnce()>) -> Sending {
        self.inner.send_and_tell(request, on_headers)
    }

    fn send_and_follow(&self, request: Request, on_headers: Box<dyn FnOnce()>, on_bytes: Rc<dyn Fn(usize)>) -> Sending {
        let is_conditional = request.headers.iter().any(|(name, _)| name.eq_ignore_ascii_case(IF_NONE_MATCH));
        if request.method == Method::Get && !is_conditional {
            self.read(request, on_headers, on_bytes)
        } else {
            self.inner.send_and_follow(request, on_headers, on_bytes)
        }
    }
}
