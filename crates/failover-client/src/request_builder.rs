//! The one way to make a request.

use std::fmt;
use std::rc::Rc;

use failover::{Duration, Target, Unsendable};
use futures_util::future::LocalBoxFuture;
use serde::Serialize;

use crate::call::{Access, CallRequest, Repeat};
use crate::extra_headers::{HeaderProblem, is_forbidden, is_header_value};
use crate::http::{Response, header_in, is_token};
use crate::{Client, Error, ErrorKind, Lines, address};

/// A request that is being described, created by [`Client::get`] and its siblings.
///
/// GET, HEAD, OPTIONS and QUERY are *reads*: they move to another node when theirs fails, and are also sent to a second one
/// when it is slow. Any other method is a *write*, which is sent once unless it is marked as
/// [`read_only`](Self::read_only) or [`idempotent`](Self::idempotent), or has an [`idempotency_key`](Self::idempotency_key).
///
/// A part that cannot be sent as it was given is reported by [`send`](Self::send).
#[derive(Clone)]
#[must_use = "nothing is sent until `send` or `lines` is awaited"]
pub struct RequestBuilder {
    client: Client,
    request: CallRequest,
    /// The index of the only node to ask.
    node: Option<usize>,
    /// The first part that cannot be sent.
    problem: Option<Error>,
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
        if !is_token(&method) || matches!(&*method, "CONNECT" | "TRACE" | "TRACK") {
            builder.refuse(Unsendable::Request, "browsers do not send this method")
        } else if let Some(why) = address::path_problem(&path) {
            builder.refuse(Unsendable::Request, why)
        } else {
            builder
        }
    }
}

impl RequestBuilder {
    /// Appends a parameter to the query, percent-encoded.
    pub fn query(mut self, name: &str, value: impl fmt::Display) -> Self {
        let (path, value) = (&self.request.path, address::encoded(&value.to_string()));
        let joint = match path.split_once('?') {
            None => "?",
            Some((_, "")) => "",
            Some(_) => "&",
        };
        self.request.path = format!("{path}{joint}{}={value}", address::encoded(name)).into();
        self
    }

    /// Adds a header. It takes the place of one with the same name that the client or [`json`](Self::json) would add.
    pub fn header(mut self, name: &str, value: &str) -> Self {
        let problem = if !is_token(name) {
            HeaderProblem::Name
        } else if is_forbidden(name) {
            HeaderProblem::Forbidden
        } else if !is_header_value(value) {
            HeaderProblem::Value
        } else {
            if name.eq_ignore_ascii_case(CONTENT_TYPE) {
                self.request.headers.retain(|(known, _)| !known.eq_ignore_ascii_case(CONTENT_TYPE));
            }
            self.request.headers.push((name.into(), value.into()));
            return self;
        };
        self.refuse(Unsendable::Header, format!("header {name}: {problem}"))
    }

    /// Sets the body to these bytes, without a `Content-Type`.
    pub fn body(mut self, bytes: impl Into<Vec<u8>>) -> Self {
        self.request.body = Some(bytes.into().into());
        if matches!(&*self.request.method, "GET" | "HEAD") {
            return self.refuse(Unsendable::Request, "browsers send no body with GET or HEAD");
        }
        self
    }

    /// Sets the body to `value` as JSON, and `Content-Type` to `application/json` unless it is set.
    pub fn json<T: Serialize + ?Sized>(self, value: &T) -> Self {
        self.encoded_json(serde_json::to_vec(value))
    }

    /// Limits the whole call, with all its attempts and the body of the response. This replaces the client's limits, which by
    /// default are 5 s of silence for an attempt, 10 s for a read and 15 s for a write.
    pub fn timeout(mut self, timeout: Duration) -> Self {
        self.request.timeout = Some(timeout);
        self
    }

    /// Marks a call whose node waits on purpose, such as a blocking query, and gives it this [`timeout`](Self::timeout). It is
    /// not hedged, and its silence blames no node. A read still moves when a health check finds that its node has failed.
    pub fn long_poll(self, timeout: Duration) -> Self {
        self.slow().timeout(timeout)
    }

    /// Declares that the request changes nothing, whatever its method, so that it is treated like a GET.
    pub fn read_only(mut self) -> Self {
        (self.request.is_read, self.request.repeat, self.request.target) = (true, Repeat::Harmless, Target::AnyNode);
        self
    }

    /// Declares that applying the write twice does no harm, so that it may be sent to another node after a failure. A late
    /// copy can still overwrite a newer write.
    pub fn idempotent(mut self) -> Self {
        self.request.repeat = Repeat::Harmless;
        self
    }

    /// Sends `Idempotency-Key` with every attempt, so that the write may be repeated. The nodes have to apply each key once,
    /// whichever of them receives it. [`Client::new_idempotency_key`] makes one.
    pub fn idempotency_key(mut self, key: &str) -> Self {
        self.request.idempotency_key = Some(key.into());
        if key.is_empty() || !is_header_value(key) {
            return self.refuse(Unsendable::Header, format!("header Idempotency-Key: {}", HeaderProblem::Value));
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

    /// Counts a 2xx for which `is_valid` returns `false` as an error of its node, so that a read moves on from the page of a
    /// proxy.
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
        self.node = Some(index);
        self
    }

    /// Sends the request to a node that can answer it. Dropping the future cancels it.
    ///
    /// # Errors
    /// A final response is `Ok`, also a 4xx: see [`Response::error_for_status`]. Anything else is an [`Error`], which has the
    /// last response and says whether a write may have been applied.
    pub fn send(self) -> LocalBoxFuture<'static, Result<Response, Error>> {
        let Self { client, request, node, problem } = self;
        // The call belongs to the user who is signed in now, even if it is awaited later.
        let caller = client.0.driver.caller();
        Box::pin(async move {
            let response = match (problem, node) {
                (Some(problem), _) => Err(problem),
                (None, Some(index)) => client.0.driver.send_to_node(index, &request, &caller).await,
                (None, None) => client.execute(request, caller).await,
            }?;
            // The layers below pass on a refusal without its body, because its status is enough for them.
            if response.payload.is_too_large {
                Err(Error::of_response(ErrorKind::TooLarge, response))
            } else {
                Ok(response)
            }
        })
    }

    /// Sends the request, and returns the lines of a response that goes on, such as a watch or JSON Lines. The
    /// [`timeout`](Self::timeout) limits only the wait for its headers.
    pub fn lines(mut self) -> Lines {
        (self.request.is_streamed, self.request.validate) = (true, None);
        let (client, most) = (self.client.clone(), self.request.max_body_bytes);
        let timeout =
            self.request.timeout.unwrap_or_else(|| client.0.driver.read(|core, _| core.policy().read_deadline));
        Lines::new(client, self.long_poll(timeout).send(), most)
    }

    pub(crate) fn new(client: &Client, request: CallRequest) -> Self {
        Self { client: client.clone(), request, node: None, problem: None }
    }

    /// The part of [`RequestBuilder::json`] that is compiled once for all types.
    fn encoded_json(self, json: serde_json::Result<Vec<u8>>) -> Self {
        match json {
            Ok(json) if header_in(&self.request.headers, CONTENT_TYPE).is_some() => self.body(json),
            Ok(json) => self.header(CONTENT_TYPE, "application/json").body(json),
            Err(error) => self.refuse(Unsendable::Request, format!("the body is no JSON: {error}")),
        }
    }

    fn refuse(mut self, what: Unsendable, why: impl Into<Rc<str>>) -> Self {
        self.problem.get_or_insert_with(|| Error::unsendable(what, why));
        self
    }
}

/// What the VCube-Raft frontend says about its calls besides.
#[doc(hidden)]
impl RequestBuilder {
    /// The nodes serve the request to everybody. A read carries the identity only where they refuse it without.
    pub fn public(mut self) -> Self {
        self.request.access = Access::Public;
        self
    }

    /// Sets which nodes can serve the request.
    pub fn target(mut self, target: Target) -> Self {
        self.request.target = target;
        self
    }

    /// Servers may count every attempt against the user, as they do with logins.
    pub fn rate_limited(mut self) -> Self {
        self.request.is_rate_limited = true;
        self
    }

    /// The call normally takes seconds.
    pub fn slow(mut self) -> Self {
        self.request.is_slow = true;
        self
    }

    /// The result is only an addition to a page, so the request is not sent while no node answers.
    pub fn background(mut self) -> Self {
        self.request.is_background = true;
        self
    }
}

const CONTENT_TYPE: &str = "Content-Type";

impl fmt::Debug for RequestBuilder {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let CallRequest { method, path, .. } = &self.request;
        f.debug_struct("RequestBuilder").field("method", method).field("path", path).finish_non_exhaustive()
    }
}
