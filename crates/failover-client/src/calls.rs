//! Calls to the cluster: a request is sent to a node that can answer it, a write is stored until it is answered, and
//! the answer is parsed into the requested type.

use std::rc::Rc;
use std::sync::Arc;

use failover::{Author, CallFailure, NodeId};
use futures_util::future::LocalBoxFuture;
use serde::de::DeserializeOwned;

use crate::driver::{Caller, Failed, is_for};
use crate::pending::PendingWrite;
use crate::request::{Access, ApiRequest, Expected, Repeat};
use crate::transport::Method;
use crate::{ApiError, Client, Delivered, answer, decode, second_opinion};

/// The future of a call. Dropping it cancels the call.
pub type Call<T> = LocalBoxFuture<'static, Result<T, ApiError>>;

impl Client {
    /// Sends `request` to any node that can answer it, within the request's deadline. Retries, too, carry the
    /// identity of the user who is signed in now.
    ///
    /// # Errors
    /// Returns the errors described in [`ApiError`], except that a 4xx response counts as delivered.
    pub fn fetch_with_failover(&self, request: ApiRequest) -> Call<Delivered> {
        let (client, caller) = (self.clone(), self.driver().caller());
        Box::pin(async move { client.deliver(request, caller).await })
    }

    async fn deliver(&self, mut request: ApiRequest, caller: Caller) -> Result<Delivered, ApiError> {
        // Even a write that may be repeated needs a key: a late copy would undo what the user has done since.
        let takes_key = match request.repeat {
            Repeat::NeedsKey => true,
            Repeat::Harmless => request.method != Method::Get && request.access == Access::Authenticated,
            Repeat::Never => false,
        };
        if takes_key && request.idempotency_key.is_none() && self.uses_idempotency_keys() {
            request.idempotency_key = Some(self.new_idempotency_key());
        }
        let expected = request.expected;
        let path = Rc::clone(&request.path);
        let delivered = self.call_with_auth_fallback(request, caller).await?;
        let status = delivered.response.status;
        if matches!(status, 300..=399 | 500..) {
            return Err(answer::refusal(&delivered.response).unwrap_or(ApiError::Server { status }));
        }
        if (200..300).contains(&status) && !expected.admits(&delivered.response.body) {
            return Err(ApiError::not_json(&path));
        }
        Ok(delivered)
    }

    /// Sends `request` and parses the answer as a `T`. Other notations of a value are accepted, such as `"12"` for 12.
    ///
    /// # Errors
    /// Returns the errors described in [`ApiError`], including every 4xx.
    pub fn fetch<T: DeserializeOwned + 'static>(&self, request: ApiRequest) -> Call<T> {
        let client = self.clone();
        Box::pin(async move {
            let path = Rc::clone(&request.path);
            let body = client.accepted(request).await?.response.body;
            decode::from_value(answer::json(&body, &path)?).map_err(|error| ApiError::unreadable(&path, &error))
        })
    }

    /// Sends `request` and returns the answer without parsing it. A write may be answered with a text or an empty body.
    ///
    /// # Errors
    /// Returns the errors described in [`ApiError`], including every 4xx.
    pub async fn send(&self, request: ApiRequest) -> Result<Delivered, ApiError> {
        let needs_no_json = request.method != Method::Get && request.expected == Expected::Json;
        self.accepted(if needs_no_json { request.any_text() } else { request }).await
    }

    /// Sends `request` exactly as it is, and turns a refusal into an error.
    #[doc(hidden)]
    pub async fn accepted(&self, request: ApiRequest) -> Result<Delivered, ApiError> {
        let delivered = self.fetch_with_failover(request).await?;
        answer::refusal(&delivered.response).map_or(Ok(delivered), Err)
    }

    /// Returns 128 random bits in hexadecimal, as the key of one user action.
    pub fn new_idempotency_key(&self) -> Arc<str> {
        Arc::from(format!("{:032x}", self.0.driver.random()))
    }

    /// Returns whether the nodes recognise a repeated write by its idempotency key.
    pub fn uses_idempotency_keys(&self) -> bool {
        let named = || self.0.driver.read(|core, _| core.features()).is_some_and(|features| features.idempotency_key);
        self.0.idempotency_keys.unwrap_or_else(named)
    }

    /// Records the node that issued the present token. A 401 from this node is final, whereas that of another node has to
    /// be confirmed by a second one.
    pub fn set_token_issuer(&self, node: NodeId) {
        self.0.issuer.set(Some(node));
    }

    /// Sends `request`, and repeats a public read with the user's identity if it was refused without. Many frameworks
    /// require credentials for everything unless told otherwise.
    async fn call_with_auth_fallback(&self, mut request: ApiRequest, caller: Caller) -> Result<Delivered, ApiError> {
        let can_authenticate = request.access == Access::Public
            && request.method == Method::Get
            && caller.as_ref().is_some_and(|caller| caller.token.is_some());
        if !can_authenticate {
            return self.call(request, caller).await;
        }
        if !self.0.requires_identity.get() {
            let delivered = self.call(request.clone(), caller.clone()).await?;
            if !second_opinion::is_refusal(delivered.response.status) {
                return Ok(delivered);
            }
        }
        request.access = Access::Authenticated;
        let delivered = self.call(request, caller).await?;
        self.0.requires_identity.set(!second_opinion::is_refusal(delivered.response.status));
        Ok(delivered)
    }

    /// Sends `request` on behalf of `caller`. If that user has signed out meanwhile, the call counts as cancelled.
    async fn call(&self, request: ApiRequest, caller: Caller) -> Result<Delivered, ApiError> {
        let personal = request.access == Access::Authenticated;
        let is_write = request.method != Method::Get;
        let mut result = self.store_and_send(request, caller.clone()).await;
        if personal
            && let Ok(delivered) = &mut result
            && (delivered.response.status == 403 || (delivered.response.status == 401 && is_write))
            && answer::author(&delivered.response.body) != Author::Node
            && let Some(is_signed_out) = self.is_signed_out(&caller, delivered.node).await
        {
            delivered.response.status = if is_signed_out { 401 } else { 403 };
        }
        let unauthorized = result.as_ref().is_ok_and(|delivered| delivered.response.status == 401);
        if personal && !is_for(&self.0.driver.caller(), &caller, unauthorized) {
            return Err(ApiError::Cancelled);
        }
        if personal && result.as_ref().is_ok_and(|delivered| delivered.response.status < 300) {
            self.0.identity_was_accepted.set(true);
        }
        result
    }

    /// Stores a write until it is answered.
    async fn store_and_send(&self, request: ApiRequest, caller: Caller) -> Result<Delivered, ApiError> {
        let now_ms = self.wall_clock_now_ms();
        let stored = caller.as_ref().and_then(|caller| PendingWrite::of(&request, &caller.user_id, now_ms));
        let key = stored.as_ref().map(|write| write.key.clone());
        if let Some(write) = stored {
            self.0.pending.borrow_mut().began(write);
        }
        let result = self.ask(request, caller).await;
        if let Some(key) = key {
            let mut pending = self.0.pending.borrow_mut();
            match &result {
                Ok((delivered, true)) if delivered.response.status < 300 => pending.ended(&key),
                Ok((_, true)) => pending.refused(&key),
                _ => pending.unanswered(&key),
            }
        }
        result.map(|(delivered, _)| delivered)
    }

    /// Sends the request. A 401 is accepted only after a second node has confirmed it, and so is a refusal that may come
    /// from a reverse proxy whose node is down. Also returns whether the answer says what became of the request: after an
    /// attempt without an answer, a 401 does not.
    async fn ask(&self, request: ApiRequest, caller: Caller) -> Result<(Delivered, bool), ApiError> {
        let mut second = request.clone();
        let personal = request.access == Access::Authenticated;
        let mut delivered = self.0.driver.call(request, caller.clone()).await.map_err(failure)?;
        let attempts = delivered.trace.len();
        let is_final =
            || second_opinion::is_final(self.0.issuer.get(), delivered.node, self.0.driver.read(|core, _| core.len()));
        let status = delivered.response.status;
        if personal && status == 401 && !is_final() || self.may_be_from_proxy(&delivered) {
            second.avoid = Some(delivered.node);
            delivered = self.0.driver.call(second, caller).await.map_err(failure)?;
        }
        let is_final = delivered.response.status != 401 || attempts == 1;
        Ok((delivered, is_final))
    }

    /// Returns whether the session check is refused as well, after `node` has refused something without a reason; `None`
    /// if there is no telling.
    async fn is_signed_out(&self, caller: &Caller, node: NodeId) -> Option<bool> {
        let identity = caller.as_ref()?;
        let path = self.0.session_check.as_ref()?(identity);
        let read = ApiRequest { avoid: Some(node), ..ApiRequest::read(path, Access::Authenticated) };
        match self.0.driver.call(read, caller.clone()).await.ok()?.response.status {
            200..=299 => Some(false),
            status => second_opinion::is_refusal(status).then_some(true),
        }
    }

    /// Returns whether an answer may come from a proxy in place of the node: it names no code of the contract, and the node
    /// has never reported its health, but others have.
    fn may_be_from_proxy(&self, Delivered { node, response, .. }: &Delivered) -> bool {
        let is_silent =
            || self.0.driver.read(|core, _| core.reported_features_of(*node).is_none() && core.features().is_some());
        matches!(response.status, 401 | 403 | 404) && answer::author(&response.body) != Author::Node && is_silent()
    }
}

fn failure(failed: Option<Failed>) -> ApiError {
    let Some(failed) = failed else { return ApiError::Cancelled };
    match failed.failure {
        CallFailure::NoNodes => ApiError::NoNodes,
        CallFailure::RequiredNode { node } => ApiError::RequiredNode { node: Arc::from(&*node) },
        CallFailure::Withheld => ApiError::Withheld,
        CallFailure::TimedOut => ApiError::TimedOut { waited: failed.waited },
        CallFailure::NoLeader => ApiError::NoLeader,
        CallFailure::Unsendable(what) => ApiError::Unsendable { what },
        CallFailure::OutcomeUnknown { node } => ApiError::OutcomeUnknown { node: Some(Arc::from(&*node)) },
        CallFailure::Unreachable => {
            ApiError::Unreachable { tried: u32::try_from(failed.trace.len()).unwrap_or(u32::MAX) }
        }
    }
}
