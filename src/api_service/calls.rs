//! This application's ways to call the cluster: answers as types, lists that are parsed as far as possible, and pending
//! writes.

use std::rc::Rc;
use std::sync::Arc;

use serde::de::DeserializeOwned;
use serde_json::Value;

use super::driver::is_for;
use super::endpoints::listed::{Listed, Unreadable};
use super::failover::{Duration, NodeId};
use super::long_list::LongList;
use super::pending::WithUsers;
use super::transport::Body;
use super::{ApiError, ApiRequest, ApiService, Delivered, PendingWrite, WriteStore, answer, decode};

pub use failover_client::Call;

/// How long the entries of a long list are parsed before the browser may handle input and draw: half a frame.
const TIME_SLICE: Duration = Duration::from_millis(8);
/// The number of entries between two readings of the clock.
const ENTRIES_PER_READING: usize = 64;

type ReadEntry<T> = fn(&Value) -> Result<T, decode::DecodeError>;

/// A successful answer.
pub(super) struct Answer {
    pub body: Body,
    pub node: NodeId,
    /// The requested path.
    pub path: Rc<str>,
    /// The log index of the node's state, if it reports one.
    pub index: Option<u64>,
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
    /// Sends `request` and parses the answer as a `T`. Every 4xx is an error here.
    pub fn fetch<T: DeserializeOwned + 'static>(self, request: ApiRequest) -> Call<T> {
        self.client().fetch(request)
    }

    /// Sends `request` and parses the answer as a list. Every 4xx is an error here. Entries that cannot be parsed are
    /// omitted, counted, and recorded for the export.
    pub fn fetch_list<T: DeserializeOwned + 'static>(self, request: ApiRequest) -> Call<Listed<T>> {
        Box::pin(async move { self.read_list(&self.answer(request).await?, decode::from_value).await })
    }

    /// Parses an answer as [`ApiService::fetch_list`] does, each entry with `read`.
    pub(super) async fn read_list<T>(self, answer: &Answer, read: ReadEntry<T>) -> Result<Listed<T>, ApiError> {
        let listed = match &answer.body {
            Body::LongList(list) => self.read_in_slices(list, read).await?,
            _ => Listed::read(&answer.read::<Vec<Value>>()?, |_, entry| read(entry)),
        };
        self.note_unreadable(&answer.path, listed.unreadable.as_ref());
        Ok(Listed { outdated: answer.outdated, ..listed })
    }

    /// Parses the entries without blocking the page. If the user signs out meanwhile, the call counts as cancelled.
    async fn read_in_slices<T>(self, list: &LongList, read: ReadEntry<T>) -> Result<Listed<T>, ApiError> {
        let caller = self.client().driver().caller();
        let total = list.entries().len();
        let mut listed = Listed::with_capacity(total);
        let mut slice_ends = self.now();
        for (index, entry) in list.entries().enumerate() {
            if index % ENTRIES_PER_READING == 0 && self.now() >= slice_ends {
                self.yield_now().await;
                slice_ends = self.now() + TIME_SLICE;
            }
            listed.push(decode::from_text(entry).and_then(|entry| read(&entry)), index, total);
        }
        // What the caller does with so many entries takes time too.
        self.yield_now().await;
        if is_for(&self.client().driver().caller(), &caller, false) { Ok(listed) } else { Err(ApiError::Cancelled) }
    }

    /// Lets the browser handle input and draw, between two steps of a long computation.
    pub async fn yield_now(self) {
        self.client().driver().sleep(Duration::from_millis(1)).await;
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
        Ok(Answer { body: response.body, node, path, index: response.raft_index, outdated })
    }

    /// Sends `request` and turns a 4xx into an error.
    pub(super) async fn accepted(self, request: ApiRequest) -> Result<Delivered, ApiError> {
        self.client().accepted(request).await
    }

    /// Sends `request` and ignores the body of the answer, because the status is sufficient.
    pub async fn send(self, request: ApiRequest) -> Result<(), ApiError> {
        self.accepted(request.any_text()).await.map(drop)
    }

    /// Adds the idempotency key of the user's action to `request`, if the nodes honour such keys.
    pub(super) fn keyed(self, request: ApiRequest, key: &Arc<str>) -> ApiRequest {
        let idempotency_key = self.repeats_writes().then(|| Arc::clone(key));
        ApiRequest { idempotency_key, ..request }
    }

    /// Returns 128 random bits in hexadecimal, as the key of one user action.
    pub fn new_idempotency_key(self) -> Arc<str> {
        self.client().new_idempotency_key()
    }

    /// Returns whether the nodes recognise a repeated write by its idempotency key.
    pub fn repeats_writes(self) -> bool {
        self.client().uses_idempotency_keys()
    }

    /// Stores pending writes in `store` from now on, and offers those that it already contains again.
    pub fn keep_writes_in(self, store: Box<dyn WriteStore>) {
        self.client().store_writes_in(Box::new(WithUsers(store)));
    }

    /// Returns the writes of the signed-in user that were sent but not answered, oldest first. This includes writes
    /// from before a reload, but none that is too old to be sent again.
    pub fn pending_writes(self) -> Vec<PendingWrite> {
        self.client().pending_writes()
    }

    /// Returns those of the [`ApiService::pending_writes`] that no caller waits for any more.
    pub fn unfinished_writes(self) -> Vec<PendingWrite> {
        self.client().unfinished_writes()
    }

    /// Sends a pending write again with its original idempotency key. It is applied once, however often it is sent.
    ///
    /// # Errors
    /// Returns the errors of any other write, including a rejection with the server's message, and
    /// [`ApiError::Cancelled`] when the stored data is not a write or belongs to another user.
    pub async fn resume_write(self, write: &PendingWrite) -> Result<(), ApiError> {
        self.client().resume_write(write).await
    }

    /// Discards a pending write that the user no longer wants.
    pub fn forget_write(self, key: &str) {
        self.client().discard_write(key);
    }

    /// Records the node that issued the present token: a 401 from this node is final.
    pub(super) fn token_issued_by(self, node: NodeId) {
        self.client().set_token_issuer(node);
    }
}
