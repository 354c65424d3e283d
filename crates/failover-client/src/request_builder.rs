//! Describes a call and sends it. Every call of a client begins here.

use std::fmt;
use std::rc::Rc;

use failover::{Duration, Target, Unsendable};
use futures_util::future::LocalBoxFuture;
use serde::Serialize;

use crate::call::{Access, CallRequest, Repeat};
use crate::extra_headers::{HeaderProblem, is_forbidden, is_header_value};
use crate::http::{Response, find_header, is_http_token};
use crate::{Client, Error, ErrorKind, Lines, address};

/// A request that is being described, created by [`Client::get`] and its siblings.
///
/// GET, HEAD, OPTIONS and QUERY are *reads*: they move to another node when theirs fails, and are also sent to a second
/// one when it is slow. Any other method is a *write*, which is sent once unless it is marked as
/// [`read_only`](Self::read_only) or [`idempotent`](Self::idempotent), or has an
/// [`idempotency_key`](Self::idempotency_key).
///
/// A part that cannot be sent as it was given is reported by [`send`](Self::send).
#[derive(Clone)]
#[must_use = "nothing is sent until `send` or `lines` is awaited"]
pub struct RequestBuilder {
    client: Client,
    request: CallRequest,
    /// The index of the only node to ask.
    only_node: Option<usize>,
    /// The error for the first part of the request that cannot be sent.
    error: Option<Error>,
}

impl Client {
    /// Begins a GET. `path` is appended to the base URL of a node, and may have a query, which is sent as it is written.
    pub fn get(&self, path: &str) -> RequestBuilder {
        self.request("GET", path)
    }

    /// Begins a HEAD.
    pub fn head(&self, path: &str) -> RequestBuilder {
        self.request("HEAD", path)
    }

    /// Begins a POST.
    pub fn post(&self, path: &str) -> RequestBuilder {
        self.request("POST", path)
    }

    /// Begins a PUT.
    pub fn put(&self, path: &str) -> RequestBuilder {
        self.request("PUT", path)
    }

    /// Begins a PATCH.
    pub fn patch(&self, path: &str) -> RequestBuilder {
        self.request("PATCH", path)
    }

    /// Begins a DELETE.
    pub fn delete(&self, path: &str) -> RequestBuilder {
        self.request("DELETE", path)
    }

    /// Begins a request with any method, which is sent in capitals.
    pub fn request(&self, method: &str, path: &str) -> RequestBuilder {
        let method = method.to_ascii_uppercase();
        let path = if path.starts_with('/') { path.to_owned() } else { format!("/{path}") };
        let request = CallRequest::new(&method, &path, self.0.driver.protocol().clone());
        let builder = RequestBuilder::new(self, request);

        if !is_http_token(&method) || matches!(&*method, "CONNECT" | "TRACE" | "TRACK") {
            return builder.fail(Unsendable::Request, "browsers do not send this method");
        }
        if let Some(problem) = address::path_problem(&path) {
            return builder.fail(Unsendable::Request, problem);
        }
        builder
    }
}

impl RequestBuilder {
    /// Appends a parameter to the query, percent-encoded.
    pub fn query(mut self, name: &str, value: impl fmt::Display) -> Self {
        let path = &self.request.path;
        let separator = match path.split_once('?') {
            None => "?",
            Some((_, "")) => "",
            Some(_) => "&",
        };

        let name = address::percent_encode(name);
        let value = address::percent_encode(&value.to_string());
        self.request.path = format!("{path}{separator}{name}={value}").into();
        self
    }

    /// Adds a header. It takes the place of one with the same name that the client or [`json`](Self::json) would add.
    pub fn header(mut self, name: &str, value: &str) -> Self {
        if let Some(problem) = header_problem(name, value) {
            return self.fail(Unsendable::Header, format!("header {name}: {problem}"));
        }

        if name.eq_ignore_ascii_case(CONTENT_TYPE) {
            self.request.headers.retain(|(known, _)| !known.eq_ignore_ascii_case(CONTENT_TYPE));
        }

        self.request.headers.push((name.into(), value.into()));
        self
    }

    /// Sets the body to these bytes, without a `Content-Type`.
    pub fn body(mut self, bytes: impl Into<Vec<u8>>) -> Self {
        self.request.body = Some(bytes.into().into());
        if matches!(&*self.request.method, "GET" | "HEAD") {
            return self.fail(Unsendable::Request, "browsers send no body with GET or HEAD");
        }
        self
    }

    /// Sets the body to `value` as JSON, and `Content-Type` to `application/json` unless it is set.
    pub fn json<T: Serialize + ?Sized>(self, value: &T) -> Self {
        self.with_json_body(serde_json::to_vec(value))
    }

    /// Sets the deadline of the whole call, with all its attempts and the body of the response. This replaces the client's
    /// limits, which by default are 5 s of silence for an attempt, 10 s for a read and 15 s for a write.
    pub fn timeout(mut self, timeout: Duration) -> Self {
        self.request.timeout = Some(timeout);
        self
    }

    /// Marks a call whose node waits on purpose, such as a blocking query, and gives it this
    /// [`timeout`](Self::timeout). It is not hedged, and its silence counts against no node. A read still moves when a health
    /// check finds that its node has failed.
    pub fn long_poll(self, timeout: Duration) -> Self {
        self.slow().timeout(timeout)
    }

    /// Declares that the request changes nothing, whatever its method, so that it is treated like a GET.
    pub fn read_only(mut self) -> Self {
        self.request.is_read = true;
        self.request.repeat = Repeat::Harmless;
        self.request.target = Target::AnyNode;
        self
    }

    /// Declares that applying the write twice does no harm, so that it may be sent to another node after a failure. A late
    /// duplicate can still overwrite a newer write.
    pub fn idempotent(mut self) -> Self {
        self.request.repeat = Repeat::Harmless;
        self
    }

    /// Sends `Idempotency-Key` with every attempt, so that the write may be repeated. The nodes have to apply each key
    /// once, whichever of them receives it. [`Client::new_idempotency_key`] makes one.
    pub fn idempotency_key(mut self, key: &str) -> Self {
        self.request.idempotency_key = Some(key.into());
        if key.is_empty() || !is_header_value(key) {
            return self.fail(Unsendable::Header, format!("header Idempotency-Key: {}", HeaderProblem::Value));
        }
        self
    }

    /// Never repeats the request after an attempt that may have reached a node, and adds no idempotency key.
    pub fn once(mut self) -> Self {
        self.request.repeat = Repeat::Never;
        self
    }

    /// Sends the request without the [identity](Client::set_identity) of the user.
    pub fn anonymous(mut self) -> Self {
        self.request.access = Access::Anonymous;
        self
    }

    /// Counts a 2xx for which `is_valid` returns `false` as an error of its node, so that a read moves on from the page
    /// of a proxy.
    pub fn validate(mut self, is_valid: fn(&Response) -> bool) -> Self {
        self.request.validate = Some(is_valid);
        self
    }

    /// Limits the body of the response, or one line of a stream, after decompression. The default is 8 MiB.
    pub fn max_body_bytes(mut self, bytes: usize) -> Self {
        self.request.max_body_bytes = bytes;
        self
    }

    /// Asks only the node at `index` of the list, once and whatever its state, for example for its own status. The result
    /// does not change that state.
    pub fn node(mut self, index: usize) -> Self {
        self.only_node = Some(index);
        self
    }

    /// Sends the request to a node that can answer it. Dropping the future cancels it.
    ///
    /// # Errors
    /// A final response is `Ok`, also a 4xx: see [`Response::error_for_status`]. Anything else is an [`Error`], which
    /// has the last response and says whether a write may have been applied.
    pub fn send(self) -> LocalBoxFuture<'static, Result<Response, Error>> {
        let Self { client, request, only_node, error } = self;
        // The call belongs to the user who is signed in now, even if it is awaited later.
        let caller = client.0.driver.caller();

        Box::pin(async move {
            if let Some(error) = error {
                return Err(error);
            }

            let public_path = crate::vcube::interception::public_path(&request);
            let response = match only_node {
                Some(index) => client.0.driver.send_to_node(index, &request, &caller).await?,
                None => client.execute(request, caller).await?,
            };

            if let Some(path) = public_path.filter(|_| response.is_success()) {
                crate::vcube::interception::note_public_read(&client, path, &response);
            }

            // The layers below pass on a 4xx whose body was too large, because its status is enough for them.
            if response.payload.is_too_large {
                return Err(Error::from_response(ErrorKind::TooLarge, response));
            }
            Ok(response)
        })
    }

    /// Sends the request, and returns the lines of a response that goes on, such as a watch or JSON Lines. The
    /// [`timeout`](Self::timeout) limits only the wait for its headers.
    pub fn lines(mut self) -> Lines {
        self.request.is_streamed = true;
        self.request.validate = None;

        let client = self.client.clone();
        let max_line_bytes = self.request.max_body_bytes;
        let timeout = match self.request.timeout {
            Some(timeout) => timeout,
            None => client.0.driver.read(|core, _| core.policy().read_deadline),
        };

        Lines::new(client, self.long_poll(timeout).send(), max_line_bytes)
    }

    pub(crate) fn new(client: &Client, request: CallRequest) -> Self {
        Self { client: client.clone(), request, only_node: None, error: None }
    }

    /// The part of [`RequestBuilder::json`] that is compiled once for all types.
    fn with_json_body(self, json: serde_json::Result<Vec<u8>>) -> Self {
        match json {
            Ok(json) if find_header(&self.request.headers, CONTENT_TYPE).is_some() => self.body(json),
            Ok(json) => self.header(CONTENT_TYPE, "application/json").body(json),
            Err(error) => self.fail(Unsendable::Request, format!("the body is no JSON: {error}")),
        }
    }

    /// Makes [`RequestBuilder::send`] fail without sending anything. The first reason is kept.
    fn fail(mut self, what: Unsendable, detail: impl Into<Rc<str>>) -> Self {
        self.error.get_or_insert_with(|| Error::unsendable(what, detail));
        self
    }
}

/// Further options, which only the VCube-Raft frontend uses.
#[doc(hidden)]
impl RequestBuilder {
    /// Declares that the nodes serve the request to everybody. A read carries the token only where they refuse it without.
    pub fn public(mut self) -> Self {
        self.request.access = Access::Public;
        self
    }

    /// Sets which nodes can serve the request.
    pub fn target(mut self, target: Target) -> Self {
        self.request.target = target;
        self
    }

    /// Declares that servers may count every attempt against the user, as they do with logins.
    pub fn rate_limited(mut self) -> Self {
        self.request.is_rate_limited = true;
        self
    }

    /// Declares that the call normally takes seconds.
    pub fn slow(mut self) -> Self {
        self.request.is_slow = true;
        self
    }

    /// Declares that the result is only an addition to a page, so that the request is not sent while no node responds.
    pub fn background(mut self) -> Self {
        self.request.is_background = true;
        self
    }
}

const CONTENT_TYPE: &str = "Content-Type";

/// Returns why a browser would not send this header as it is given.
fn header_problem(name: &str, value: &str) -> Option<HeaderProblem> {
    if !is_http_token(name) {
        Some(HeaderProblem::Name)
    } else if is_forbidden(name) {
        Some(HeaderProblem::Forbidden)
    } else if !is_header_value(value) {
        Some(HeaderProblem::Value)
    } else {
        None
    }
}

impl fmt::Debug for RequestBuilder {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let CallRequest { method, path, .. } = &self.request;
        f.debug_struct("RequestBuilder").field("method", method).field("path", path).finish_non_exhaustive()
    }
}
