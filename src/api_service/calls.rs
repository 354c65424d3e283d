//! Sends the requests of the endpoints, and decodes their responses: as a type, or as a list of which as much as
//! possible is kept.

use std::rc::Rc;

use failover_client::RequestBuilder;
use failover_client::vcube::{self, Body};
use serde::de::DeserializeOwned;
use serde_json::Value;

use super::endpoints::listed::{Listed, Unreadable};
use super::failover::{Duration, NodeId};
use super::long_list::LongList;
use super::pending::MigratingStore;
use super::{ApiError, ApiService, WriteStore, answer, decode};

pub use failover_client::Call;

/// How long the entries of a long list are parsed before the browser may handle input and draw: half a frame.
const TIME_SLICE: Duration = Duration::from_millis(8);
/// The number of entries between two readings of the clock.
const ENTRIES_PER_CLOCK_CHECK: usize = 64;

type DecodeEntry<T> = fn(&Value) -> Result<T, decode::DecodeError>;

/// A successful response.
pub(crate) struct ApiResponse {
    pub body: Body,
    pub node: Option<NodeId>,
    /// The requested path.
    pub path: Rc<str>,
    /// The log index of the node's state, if it reports one.
    pub log_index: Option<u64>,
    /// The client's `Response::is_stale`: the node is behind what this page has already seen, or has no quorum.
    pub is_outdated: bool,
}

impl ApiResponse {
    pub fn json(&self) -> Result<&Value, ApiError> {
        answer::json(&self.body, &self.path)
    }

    pub fn decode<T: DeserializeOwned>(&self) -> Result<T, ApiError> {
        decode::from_value(self.json()?).map_err(|error| ApiError::unreadable(&self.path, &error))
    }
}

/// Sends `request` with failover. Every 4xx is an error here, and so is a 2xx whose body has `"success": false`.
pub(crate) async fn send(request: RequestBuilder) -> Result<ApiResponse, ApiError> {
    let response = request.send().await?;
    if let Some(refusal) = vcube::refusal(&response) {
        return Err(refusal);
    }

    Ok(ApiResponse {
        body: vcube::body(&response),
        node: response.node_id(),
        path: response.path().into(),
        log_index: vcube::log_index(&response),
        is_outdated: response.is_stale(),
    })
}

/// Requires a success to be JSON. Anything else, such as the page of a proxy, is an error of its node.
pub(super) fn expect_json(request: RequestBuilder) -> RequestBuilder {
    request.validate(vcube::is_json)
}

/// Requires a success to be anything but a web page. A text or an empty body will do, because the status is sufficient.
pub(super) fn expect_no_html(request: RequestBuilder) -> RequestBuilder {
    request.validate(vcube::is_no_page)
}

/// Sends `request` and decodes the response as a `T`.
pub(crate) fn fetch_json<T: DeserializeOwned + 'static>(request: RequestBuilder) -> Call<T> {
    Box::pin(async move {
        let response = send(expect_json(request)).await?;
        response.decode()
    })
}

/// Sends a request of whose response only the status matters.
pub(super) async fn send_ignoring_body(request: RequestBuilder) -> Result<(), ApiError> {
    send(expect_no_html(request)).await?;
    Ok(())
}

impl ApiService {
    /// Sends `request` and decodes the response as a list. Entries that cannot be decoded are omitted, counted, and
    /// recorded for the export.
    pub(super) fn fetch_json_list<T: DeserializeOwned + 'static>(self, request: RequestBuilder) -> Call<Listed<T>> {
        Box::pin(async move {
            let response = send(expect_json(request)).await?;
            self.decode_list(&response, decode::from_value).await
        })
    }

    /// Decodes a response as [`ApiService::fetch_json_list`] does, each entry with `decode_entry`.
    pub(crate) async fn decode_list<T>(
        self,
        response: &ApiResponse,
        decode_entry: DecodeEntry<T>,
    ) -> Result<Listed<T>, ApiError> {
        let listed = if let Body::LongList(list) = &response.body {
            self.decode_in_time_slices(list, decode_entry).await?
        } else {
            let entries: Vec<Value> = response.decode()?;
            Listed::read(&entries, |_, entry| decode_entry(entry))
        };

        self.record_unreadable(&response.path, listed.unreadable.as_ref());
        Ok(Listed { outdated: response.is_outdated, ..listed })
    }

    /// Parses the entries without blocking the page. If the user signs out meanwhile, the call counts as cancelled.
    async fn decode_in_time_slices<T>(
        self,
        list: &LongList,
        decode_entry: DecodeEntry<T>,
    ) -> Result<Listed<T>, ApiError> {
        let is_same_user = self.client().same_user();
        let total = list.entries().len();
        let mut listed = Listed::with_capacity(total);

        let mut slice_ends_at = self.now();
        for (index, entry) in list.entries().enumerate() {
            if index % ENTRIES_PER_CLOCK_CHECK == 0 && self.now() >= slice_ends_at {
                self.yield_now().await;
                slice_ends_at = self.now() + TIME_SLICE;
            }

            let decoded = decode::from_text(entry).and_then(|entry| decode_entry(&entry));
            listed.push(decoded, index, total);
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
    pub(super) fn record_unreadable(self, path: &str, unreadable: Option<&Unreadable>) {
        let service = self.service();
        let has_changed = service.unreadable.borrow_mut().note(path, unreadable);

        if has_changed && let Some(unreadable) = unreadable {
            // The list is copied, because a listener may add another one.
            let listeners = service.unreadable_listeners.borrow().clone();
            for listener in listeners {
                listener(path, unreadable);
            }
        }
    }

    /// Calls `listener` with the path of a list that could be parsed only in part, whenever that changes. The
    /// listener is kept for the lifetime of the page.
    pub fn on_unreadable(self, listener: impl Fn(&str, &Unreadable) + 'static) {
        self.service().unreadable_listeners.borrow_mut().push(Rc::new(listener));
    }

    /// Adds the idempotency key of the user's action to `request`, if the nodes honour such keys.
    pub(super) fn with_idempotency_key(self, request: RequestBuilder, key: &str) -> RequestBuilder {
        if self.repeats_writes() { request.idempotency_key(key) } else { request }
    }

    /// Stores pending writes in `store` from now on, and offers those that it already contains again.
    pub fn keep_writes_in(self, store: Box<dyn WriteStore>) {
        self.client().store_writes_in(Box::new(MigratingStore(store)));
    }

    /// Records the node that issued the present token: a 401 from this node is final.
    pub(super) fn record_token_issuer(self, node: Option<NodeId>) {
        if let Some(node) = node {
            self.client().set_token_issuer(node);
        }
    }
}
