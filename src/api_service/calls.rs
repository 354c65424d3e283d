//! Calls to the cluster: a request is sent to a node that can answer it, a write is stored until it is answered, and
//! the answer is parsed into the requested type.

use std::rc::Rc;
use std::sync::Arc;

use futures_util::future::LocalBoxFuture;
use serde::de::DeserializeOwned;
use serde_json::Value;

use super::driver::{Caller, Failed, is_for};
use super::endpoints::listed::{Listed, Unreadable};
use super::failover::{Author, CallFailure, Duration, NodeId};
use super::long_list::LongList;
use super::pending::{PendingWrite, WriteStore};
use super::request::{Access, ApiRequest, Repeat};
use super::transport::{Body, Method};
use super::{ApiError, ApiService, Delivered, Service, answer, decode, second_opinion};

/// The future of a call.
pub type Call<T> = LocalBoxFuture<'static, Result<T, ApiError>>;

/// How long the entries of a long list are parsed before the browser may handle input and draw: half a frame.
const TIME_SLICE: Duration = Duration::from_millis(8);
/// The number of entries between two readings of the clock.
const ENTRIES_PER_READING: usize = 64;

/// A successful answer.
pub(super) struct Answer {
    pub body: Body,
    pub node: NodeId,
    /// The requested path.
    pub path: Rc<str>,
    /// Whether this page has already shown a newer state of the cluster.
    pub outdated: bool,
}

impl Answer {
    pub fn json(&self) -> Result<&Value, ApiError> {
        answer::json(&self.body, &self.path)
    }

    pub fn read<T: DeserializeOwned>(&self) -> Result<T, ApiError> {
        decode::from_value(self.json()?).map_err(|error| ApiError::unreadable(&self.path, &error))
    }
}

impl ApiService {
    /// Sends `request` to any node that can answer it, within the request's deadline. Retries, too, carry the
    /// identity of the user who is signed in now.
    ///
    /// # Errors
    /// Returns the errors described in [`ApiError`], except that a 4xx response counts as delivered.
    pub fn fetch_with_failover(self, request: ApiRequest) -> Call<Delivered> {
        let caller = self.service().driver.caller();
        Box::pin(self.delivered(request, caller))
    }

    async fn delivered(self, mut request: ApiRequest, caller: Caller) -> Result<Delivered, ApiError> {
        let service = self.service();
        // Even a write that may be repeated needs a key: a late copy would undo what the user has done since.
        let takes_key = match request.repeat {
            Repeat::NeedsKey => true,
            Repeat::Harmless => request.method != Method::Get && request.access == Access::Authenticated,
            Repeat::Never => false,
        };
        if takes_key && request.idempotency_key.is_none() && service.keys_are_honoured() {
            request.idempotency_key = Some(self.new_idempotency_key());
        }
        let expected = request.expected;
        let path = Rc::clone(&request.path);
        let delivered = service.call_as_wanted(request, caller).await?;
        let status = delivered.response.status;
        if matches!(status, 300..=399 | 500..) {
            return Err(answer::refusal(&delivered.response).unwrap_or(ApiError::Server { status }));
        }
        if (200..300).contains(&status) && !expected.admits(&delivered.response.body) {
            return Err(ApiError::not_json(&path));
        }
        Ok(delivered)
    }

    /// Sends `request` and parses the answer as a `T`. Every 4xx is an error here.
    pub fn fetch<T: DeserializeOwned + 'static>(self, request: ApiRequest) -> Call<T> {
        Box::pin(async move { self.answer(request).await?.read() })
    }

    /// Sends `request` and parses the answer as a list. Every 4xx is an error here. Entries that cannot be parsed are
    /// omitted, counted, and recorded for the export.
    pub fn fetch_list<T: DeserializeOwned + 'static>(self, request: ApiRequest) -> Call<Listed<T>> {
        Box::pin(async move {
            let answer = self.answer(request).await?;
            let listed: Listed<T> = match &answer.body {
                Body::LongList(list) => self.read_in_slices(list).await?,
                _ => answer.read()?,
            };
            self.note_unreadable(&answer.path, listed.unreadable.as_ref());
            Ok(Listed { outdated: answer.outdated, ..listed })
        })
    }

    /// Parses the entries without blocking the page. If the user signs out meanwhile, the call counts as cancelled.
    async fn read_in_slices<T: DeserializeOwned>(self, list: &LongList) -> Result<Listed<T>, ApiError> {
        let caller = self.service().driver.caller();
        let total = list.entries().len();
        let mut listed = Listed::with_capacity(total);
        let mut slice_ends = self.now();
        for (index, entry) in list.entries().enumerate() {
            if index % ENTRIES_PER_READING == 0 && self.now() >= slice_ends {
                self.yield_now().await;
                slice_ends = self.now() + TIME_SLICE;
            }
            listed.push(decode::from_text(entry), index, total);
        }
        // What the caller does with so many entries takes time too.
        self.yield_now().await;
        if is_for(&self.service().driver.caller(), &caller, false) { Ok(listed) } else { Err(ApiError::Cancelled) }
    }

    /// Lets the browser handle input and draw, between two steps of a long computation.
    pub async fn yield_now(self) {
        self.service().driver.sleep(Duration::from_millis(1)).await;
    }

    /// Records which part of the last answer for the list at `path` could not be parsed.
    pub(super) fn note_unreadable(self, path: &str, unreadable: Option<&Unreadable>) {
        let service = self.service();
        if !service.unreadable.borrow_mut().note(path, unreadable) {
            return;
        }
        let listeners = service.unreadable_listeners.borrow().clone();
        if let Some(unreadable) = unreadable {
            listeners.iter().for_each(|listener| listener(path, unreadable));
        }
    }

    /// Calls `listener` with the path of a list that could be parsed only in part, whenever that changes. The
    /// listener is kept for the lifetime of the page.
    pub fn on_unreadable(self, listener: impl Fn(&str, &Unreadable) + 'static) {
        self.service().unreadable_listeners.borrow_mut().push(Rc::new(listener));
    }

    /// Sends `request` and returns the answer without parsing it. Every 4xx is an error here.
    pub(super) async fn answer(self, request: ApiRequest) -> Result<Answer, ApiError> {
        let path = Rc::clone(&request.path);
        let Delivered { response, node, stale: outdated, .. } = self.accepted(request).await?;
        Ok(Answer { body: response.body, node, path, outdated })
    }

    /// Sends `request` and turns a 4xx into an error.
    pub(super) async fn accepted(self, request: ApiRequest) -> Result<Delivered, ApiError> {
        let delivered = self.fetch_with_failover(request).await?;
        answer::refusal(&delivered.response).map_or(Ok(delivered), Err)
    }

    /// Sends `request` and ignores the body of the answer, because the status is sufficient.
    pub async fn send(self, request: ApiRequest) -> Result<(), ApiError> {
        self.accepted(request.any_text()).await.map(drop)
    }

    /// Adds the idempotency key of the user's action to `request`, if the nodes honour such keys.
    pub(super) fn keyed(self, request: ApiRequest, key: &Arc<str>) -> ApiRequest {
        let idempotency_key = self.service().keys_are_honoured().then(|| Arc::clone(key));
        ApiRequest { idempotency_key, ..request }
    }

    /// Returns 128 random bits in hexadecimal, as the key of one user action.
    pub fn new_idempotency_key(self) -> Arc<str> {
        Arc::from(format!("{:032x}", self.service().driver.random()))
    }

    /// Returns whether the nodes recognise a repeated write by its idempotency key.
    pub fn repeats_writes(self) -> bool {
        self.service().keys_are_honoured()
    }

    /// Stores pending writes in `store` from now on, and offers those that it already contains again.
    pub fn keep_writes_in(self, store: Box<dyn WriteStore>) {
        let service = self.service();
        service.pending.borrow_mut().keep_in(store, service.wall_clock_now_ms());
    }

    /// Returns the writes of the signed-in user that were sent but not answered, oldest first. This includes writes
    /// from before a reload, but none that is too old to be sent again.
    pub fn pending_writes(self) -> Vec<PendingWrite> {
        let service = self.service();
        let Some(caller) = service.driver.caller() else { return Vec::new() };
        service.pending.borrow().of(&caller.user_id, service.wall_clock_now_ms())
    }

    /// Returns those of the [`ApiService::pending_writes`] that no caller waits for any more.
    pub fn unfinished_writes(self) -> Vec<PendingWrite> {
        let service = self.service();
        self.pending_writes().into_iter().filter(|write| !service.pending.borrow().is_under_way(&write.key)).collect()
    }

    /// Sends a pending write again with its original idempotency key. It is applied once, however often it is sent.
    ///
    /// # Errors
    /// Returns the errors of any other write, including a rejection with the server's message, and
    /// [`ApiError::Cancelled`] when the stored data is not a write or belongs to another user.
    pub async fn resume_write(self, write: &PendingWrite) -> Result<(), ApiError> {
        if self.service().driver.caller().is_none_or(|caller| caller.user_id != write.user) {
            return Err(ApiError::Cancelled);
        }
        let Some(request) = write.request() else {
            self.forget_write(&write.key);
            return Err(ApiError::Cancelled);
        };
        self.send(request).await
    }

    /// Discards a pending write that the user no longer wants.
    pub fn forget_write(self, key: &str) {
        self.service().pending.borrow_mut().ended(key);
    }

    /// Records the node that issued the present token: a 401 from this node is final.
    pub(super) fn token_issued_by(self, node: NodeId) {
        self.service().issuer.set(Some(node));
    }
}

impl Service {
    /// Sends `request`, and repeats a public read with the user's identity if it was refused without. Many frameworks
    /// require credentials for everything unless told otherwise.
    async fn call_as_wanted(&self, mut request: ApiRequest, caller: Caller) -> Result<Delivered, ApiError> {
        let could_say_more = request.access == Access::Public
            && request.method == Method::Get
            && caller.as_ref().is_some_and(|caller| caller.token.is_some());
        if !could_say_more {
            return self.call(request, caller).await;
        }
        if !self.wants_identity.get() {
            let delivered = self.call(request.clone(), caller.clone()).await?;
            if !second_opinion::is_refusal(delivered.response.status) {
                return Ok(delivered);
            }
        }
        request.access = Access::Authenticated;
        let delivered = self.call(request, caller).await?;
        self.wants_identity.set(!second_opinion::is_refusal(delivered.response.status));
        Ok(delivered)
    }

    /// Sends `request` on behalf of `caller`. If that user has signed out meanwhile, the call counts as cancelled.
    async fn call(&self, request: ApiRequest, caller: Caller) -> Result<Delivered, ApiError> {
        let personal = request.access == Access::Authenticated;
        let is_write = request.method != Method::Get;
        let mut result = self.keep_and_send(request, caller.clone()).await;
        if personal
            && let Ok(delivered) = &mut result
            && (delivered.response.status == 403 || (delivered.response.status == 401 && is_write))
            && answer::author(&delivered.response.body) != Author::Node
            && let Some(is_signed_out) = self.is_signed_out(&caller, delivered.node).await
        {
            delivered.response.status = if is_signed_out { 401 } else { 403 };
        }
        let unauthorized = result.as_ref().is_ok_and(|delivered| delivered.response.status == 401);
        if personal && !is_for(&self.driver.caller(), &caller, unauthorized) {
            return Err(ApiError::Cancelled);
        }
        if personal && result.as_ref().is_ok_and(|delivered| delivered.response.status < 300) {
            self.identity_was_accepted.set(true);
        }
        result
    }

    /// Stores a write until it is answered.
    async fn keep_and_send(&self, request: ApiRequest, caller: Caller) -> Result<Delivered, ApiError> {
        let now_ms = self.wall_clock_now_ms();
        let kept = caller.as_ref().and_then(|caller| PendingWrite::of(&request, &caller.user_id, now_ms));
        let key = kept.as_ref().map(|write| write.key.clone());
        if let Some(write) = kept {
            self.pending.borrow_mut().began(write);
        }
        let result = self.ask(request, caller).await;
        if let Some(key) = key {
            let mut pending = self.pending.borrow_mut();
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
        let mut delivered = self.driver.call(request, caller.clone()).await.map_err(failure)?;
        let attempts = delivered.trace.len();
        let is_final =
            || second_opinion::is_final(self.issuer.get(), delivered.node, self.driver.read(|core, _| core.len()));
        let status = delivered.response.status;
        if personal && status == 401 && !is_final() || self.may_be_a_proxys(&delivered) {
            second.avoid = Some(delivered.node);
            delivered = self.driver.call(second, caller).await.map_err(failure)?;
        }
        let is_final = delivered.response.status != 401 || attempts == 1;
        Ok((delivered, is_final))
    }

    /// Returns whether the user's own list is refused as well, after `node` has refused something without a reason; `None`
    /// if there is no telling.
    async fn is_signed_out(&self, caller: &Caller, node: NodeId) -> Option<bool> {
        let identity = caller.as_ref()?;
        let path = second_opinion::own_list(&identity.role, &identity.user_id);
        let read = ApiRequest { avoid: Some(node), ..ApiRequest::read(path, Access::Authenticated) };
        match self.driver.call(read, caller.clone()).await.ok()?.response.status {
            200..=299 => Some(false),
            status => second_opinion::is_refusal(status).then_some(true),
        }
    }

    /// Returns whether an answer may come from a proxy in place of the node: it names no code of the contract, and the node
    /// has never reported its health, but others have.
    fn may_be_a_proxys(&self, Delivered { node, response, .. }: &Delivered) -> bool {
        let is_silent =
            || self.driver.read(|core, _| core.reported_features_of(*node).is_none() && core.features().is_some());
        matches!(response.status, 401 | 403 | 404) && answer::author(&response.body) != Author::Node && is_silent()
    }

    fn wall_clock_now_ms(&self) -> f64 {
        self.driver.wall_clock_ms(self.driver.now())
    }

    fn keys_are_honoured(&self) -> bool {
        let named = || self.driver.read(|core, _| core.features()).is_some_and(|features| features.idempotency_key);
        self.idempotency_keys.unwrap_or_else(named)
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
