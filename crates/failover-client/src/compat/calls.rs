//! The earlier ways to build a client and to make a call.

use std::rc::Rc;

use failover::{CallFailure, Duration, Failover, NodeId, Trace};
use serde::de::DeserializeOwned;

use super::internal::answer::refusal;
use super::request::{Access, ApiRequest, Expected, Repeat};
use super::transport::{LegacyTransport, Method, Response, Runtime, Transport, TransportError};
use crate::call::CallRequest;
use crate::driver::{Caller, Driver, HeaderRules};
use crate::error::final_response;
use crate::vcube::answer::json;
use crate::vcube::decode;
use crate::{ApiError, Builder, Call, Client, Error, PendingWrite, Protocol, RequestBuilder, address, http, vcube};

/// An answer as returned to the caller.
#[derive(Clone, Debug)]
pub struct Delivered {
    /// The response, whose body is complete.
    pub response: Response,
    /// The node that sent it.
    pub node: NodeId,
    /// Every attempt of the call.
    pub trace: Trace,
    /// How long the call took.
    pub waited: Duration,
    /// Whether the answer is older than something that this page has already shown, because every node was behind.
    pub stale: bool,
}

impl Delivered {
    /// Returns the response with which a call has ended, whatever its status.
    fn of(result: &Result<http::Response, Error>) -> Option<Self> {
        let response = final_response(result)?;
        Some(Self {
            response: response.into(),
            node: response.node_id()?,
            trace: response.attempts().to_vec(),
            waited: response.elapsed(),
            stale: response.is_stale(),
        })
    }
}

/// A call that ended without an answer.
#[derive(Clone, Debug)]
pub struct Failed {
    /// Why there is no answer.
    pub failure: CallFailure,
    /// Every attempt of the call.
    pub trace: Trace,
    /// How long the call took.
    pub waited: Duration,
}

#[doc(hidden)]
impl Client {
    /// Sends `request` to any node that can answer it. A 4xx counts as delivered.
    pub fn fetch_with_failover(&self, request: ApiRequest) -> Call<Delivered> {
        let sending = self.request_from(request).send();
        Box::pin(async move {
            let response = vcube::delivered(sending.await)?;
            Delivered::of(&Ok(response)).ok_or(ApiError::Cancelled)
        })
    }

    /// Begins the request that `request` describes.
    pub fn request_from(&self, request: ApiRequest) -> RequestBuilder {
        RequestBuilder::new(self, request.into())
    }

    /// Sends `request` and parses the answer as a `T`. Other notations of a value are accepted, such as `"12"` for 12.
    pub fn fetch<T: DeserializeOwned + 'static>(&self, request: ApiRequest) -> Call<T> {
        let client = self.clone();
        Box::pin(async move {
            let path = Rc::clone(&request.path);
            let body = client.accepted(request).await?.response.body;
            decode::from_value(json(&body, &path)?).map_err(|error| ApiError::unreadable(&path, &error))
        })
    }

    /// Sends `request` and returns the answer without parsing it. A write may be answered with a text or an empty body.
    pub async fn send(&self, request: ApiRequest) -> Result<Delivered, ApiError> {
        let needs_no_json = request.method != Method::Get && request.expected == Expected::Json;
        let request = if needs_no_json { request.any_text() } else { request };
        self.accepted(request).await
    }

    /// Sends `request` exactly as it is, and turns a refusal into an error.
    pub async fn accepted(&self, request: ApiRequest) -> Result<Delivered, ApiError> {
        let delivered = self.fetch_with_failover(request).await?;
        match refusal(&delivered.response) {
            Some(refusal) => Err(refusal),
            None => Ok(delivered),
        }
    }

    /// Returns the driver, which gives access to the whole failover core.
    pub fn driver(&self) -> &Driver {
        &self.0.driver
    }
}

#[doc(hidden)]
impl Builder {
    /// Sets the path of the health checks, and keeps what their responses mean.
    pub fn health_path(mut self, path: &str) -> Self {
        self.protocol.health_path = address::with_leading_slash(path).into();
        self
    }

    /// Creates the client on any transport and clock. `seed` determines every random choice of the failover core.
    pub fn build_on(self, transport: Box<dyn Transport>, runtime: Box<dyn Runtime>, seed: u64) -> Client {
        self.build_idle(Rc::new(LegacyTransport(transport.into())), runtime.into(), seed)
    }
}

impl Driver {
    /// Creates a driver for `core`. Its first health checks start with the first event.
    pub fn new(core: Failover, transport: Box<dyn Transport>, runtime: Box<dyn Runtime>, rules: HeaderRules) -> Self {
        let transport = Rc::new(LegacyTransport(transport.into()));
        Self::create(core, transport, runtime.into(), rules, Protocol::vcube_raft(), "/".into())
    }

    /// Sends `request` on behalf of `caller` to any node that can answer it. Dropping the future cancels the call.
    pub async fn call(&self, request: ApiRequest, caller: Caller) -> Result<Delivered, Option<Failed>> {
        let result = self.send(request.into(), caller).await;
        if let Some(delivered) = Delivered::of(&result) {
            return Ok(delivered);
        }

        let Err(Error(details)) = result else { return Err(None) };
        let Some(failure) = details.failure else { return Err(None) };
        Err(Some(Failed { failure, trace: details.trace, waited: details.elapsed }))
    }

    /// Sends a read without a token to the node at `base`, whatever its state. Returns `None` when there is no answer in
    /// time.
    pub async fn ask(&self, base: &str, path: &str) -> Option<Result<Response, TransportError>> {
        self.send_once(base, ApiRequest::read(path, Access::Public).into()).await
    }

    /// Sends a request of the signed-in user to the node at `base` only. Returns `None` when there is no answer within
    /// `limit`, or when the node belongs to another cluster and is not asked.
    pub async fn send_to(
        &self,
        base: &str,
        request: &ApiRequest,
        limit: Duration,
    ) -> Option<Result<Response, TransportError>> {
        if self.is_foreign(base) {
            return None;
        }

        self.send_once(base, CallRequest { timeout: Some(limit), ..request.clone().into() }).await
    }

    async fn send_once(&self, base: &str, request: CallRequest) -> Option<Result<Response, TransportError>> {
        let error = match self.send_to_url(base.into(), &request, &self.caller()).await {
            Ok(response) => return Some(Ok((&response).into())),
            Err(error) => error,
        };

        match &error.0.failure {
            None => error.response().map(|response| Ok(response.into())),
            Some(CallFailure::TimedOut) => None,
            Some(CallFailure::Unsendable(what)) => Some(Err(TransportError::Unsendable(*what))),
            Some(_) => Some(Err(TransportError::Network)),
        }
    }
}

#[doc(hidden)]
impl PendingWrite {
    /// Creates the pending write for a `request` of `user`, if it can be stored.
    pub fn of(request: &ApiRequest, user: &str, now_ms: f64) -> Option<Self> {
        Self::from_call(&ApiRequest { headers: Vec::new(), ..request.clone() }.into(), user, now_ms)
    }

    /// Creates the request that repeats this write with its original key; `None` when the stored data is not a write.
    pub fn request(&self) -> Option<ApiRequest> {
        let method = Method::parse(&self.method)?;
        let is_write = self.to_call(Protocol::http()).is_some();
        if !is_write {
            return None;
        }

        let request = ApiRequest::write(method, &*self.path, self.body.clone(), Repeat::NeedsKey);
        Some(ApiRequest { idempotency_key: Some(self.key.as_str().into()), ..request })
    }
}
