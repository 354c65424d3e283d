//! This application's ways to call the cluster: answers as types, lists that are parsed as far as possible, and pending
//! writes.

use std::rc::Rc;

use failover_client::RequestBuilder;
use failover_client::vcube::{self, Body};
use serde::de::DeserializeOwned;
use serde_json::Value;

use super::endpoints::listed::{Listed, Unreadable};
use super::failover::{Duration, NodeId};
use super::long_list::LongList;
use super::pending::WithUsers;
use super::{ApiError, ApiService, WriteStore, answer, decode};

pub use failover_client::Call;

/// How long the entries of a long list are parsed before the browser may handle input and draw: half a frame.
const TIME_SLICE: Duration = Duration::from_millis(8);
/// The number of entries between two readings of the clock.
const ENTRIES_PER_READING: usize = 64;

type ReadEntry<T> = fn(&Value) -> Result<T, decode::DecodeError>;

/// A successful answer.
pub(crate) struct Answer {
    pub body: Body,
    pub node: Option<NodeId>,
    /// The requested path.
    pub path: Rc<str>,
    /// The log index of the node's state, if it reports one.
    pub index: Option<u64>,
    /// Whether this page has already shown a newer state of the cluster.
    pub outdated: bool,
}

impl Answer {
    /// Sends `request`. Every 4xx is an error here, and so is a success that says it is none.
    pub async fn to(request: RequestBuilder) -> Result<Self, ApiError> {
        let response = request.send().await?;
        if let Some(refusal) = vcube::refusal(&response) {
            return Err(refusal);
        }
        let (body, index, path) = (vcube::body(&response), vcube::log_index(&response), response.path().into());
        Ok(Self { body, node: response.node_id(), path, index, outdated: response.is_stale() })
    }

    pub fn json(&self) -> Result<&Value, ApiError> {
        answer::json(&self.body, &self.path)
    }

    pub fn read<T: DeserializeOwned>(&self) -> Result<T, ApiError> {
        decode::from_value(self.json()?).map_err(|error| ApiError::unreadable(&self.path, &error))
    }
}

/// Requires a success to be JSON. Anything else, such as the page of a proxy, is an error of its node.
pub(super) fn as_json(request: RequestBuilder) -> RequestBuilder {
    request.validate(vcube::is_json)
}

/// Accepts a text or an empty body as well, because the status is sufficient, but no web page.
pub(super) fn as_text(request: RequestBuilder) -> RequestBuilder {
    request.validate(vcube::is_no_page)
}

/// Sends `request` and parses the answer as a `T`.
pub(crate) fn load<T: DeserializeOwned + 'static>(request: RequestBuilder) -> Call<T> {
    Box::pin(async move { Answer::to(as_json(request)).await?.read() })
}

/// Sends `request` and ignores the body of the answer.
pub(super) async fn submit(request: RequestBuilder) -> Result<(), ApiError> {
    Answer::to(as_text(request)).await.map(drop)
}

impl ApiService {
    /// Sends `request` and parses the answer as a list. Entries that cannot be parsed are omitted, counted, and recorded for
    /// the export.
    pub(super) fn load_list<T: DeserializeOwned + 'static>(self, request: RequestBuilder) -> Call<Listed<T>> {
        Box::pin(async move { self.read_list(&Answer::to(as_json(request)).await?, decode::from_value).await })
    }

    /// Parses an answer as [`ApiService::load_list`] does, each entry with `read`.
    pub(crate) async fn read_list<T>(self, answer: &Answer, read: ReadEntry<T>) -> Result<Listed<T>, ApiError> {
        let listed = match &answer.body {
            Body::LongList(list) => self.read_in_slices(list, read).await?,
            _ => Listed::read(&answer.read::<Vec<Value>>()?, |_, entry| read(entry)),
        };
        self.note_unreadable(&answer.path, listed.unreadable.as_ref());
        Ok(Listed { outdated: answer.outdated, ..listed })
    }

    /// Parses the entries without blocking the page. If the user signs out meanwhile, the call counts as cancelled.
    async fn read_in_slices<T>(self, list: &LongList, read: ReadEntry<T>) -> Result<Listed<T>, ApiError> {
        let is_same_user = self.client().same_user();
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
        if is_same_user() { Ok(listed) } else { Err(ApiError::Cancelled) }
    }

    /// Lets the browser handle input and draw, between two steps of a long computation.
    pub async fn yield_now(self) {
        self.client().sleep(Duration::from_millis(1)).await;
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

    /// Adds the idempotency key of the user's action to `request`, if the nodes honour such keys.
    pub(super) fn keyed(self, request: RequestBuilder, key: &str) -> RequestBuilder {
        if self.repeats_writes() { request.idempotency_key(key) } else { request }
    }

    /// Stores pending writes in `store` from now on, and offers those that it already contains again.
    pub fn keep_writes_in(self, store: Box<dyn WriteStore>) {
        self.client().store_writes_in(Box::new(WithUsers(store)));
    }

    /// Records the node that issued the present token: a 401 from this node is final.
    pub(super) fn token_issued_by(self, node: Option<NodeId>) {
        node.into_iter().for_each(|node| self.client().set_token_issuer(node));
    }
}
