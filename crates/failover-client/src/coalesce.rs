//! Coalesces identical concurrent reads into one request.
//!
//! A read with custom headers cannot bypass the HTTP cache, because that would bypass the preflight cache too, and
//! the HTTP cache makes identical requests wait for each other. A second request would therefore only be slower, so
//! the read joins the first one. It does not join if the result may have changed since the first one began, because
//! of a write or another user.

use std::rc::Rc;

use crate::call::{Access, CallRequest};
use crate::http::Headers;
use failover::CallId;

/// Two reads with equal keys are identical.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ReadKey {
    path: Rc<str>,
    headers: Headers,
    /// The address of the function that validates the response.
    validator: Option<usize>,
    max_body_bytes: usize,
    invalidations: u64,
    /// The newest log index that the page had seen. A read that began before the page saw a newer state may return an
    /// older one.
    seen_index: u64,
}

/// The reads in flight that others may join.
#[derive(Debug, Default)]
pub(crate) struct Coalescer {
    in_flight: Vec<(ReadKey, CallId)>,
    /// Increases whenever results may have changed, so that later keys differ from all earlier ones.
    invalidations: u64,
}

impl Coalescer {
    /// Returns the key of a read that can be shared; `None` for every other request.
    pub fn key(&self, request: &CallRequest, seen_index: u64) -> Option<ReadKey> {
        let has_own_options = !request.avoid.is_empty() || request.timeout.is_some() || request.is_streamed;
        let is_authenticated_get = &*request.method == "GET" && request.access == Access::Authenticated;
        if has_own_options || !is_authenticated_get || !request.protocol.hooks.coalesces_reads() {
            return None;
        }

        Some(ReadKey {
            path: Rc::clone(&request.path),
            headers: request.headers.clone(),
            validator: request.validate.map(|validate| validate as usize),
            max_body_bytes: request.max_body_bytes,
            invalidations: self.invalidations,
            seen_index,
        })
    }

    /// Prevents later reads from joining those in flight, because the result may change now.
    pub fn invalidate(&mut self) {
        self.invalidations += 1;
    }

    pub fn find(&self, key: &ReadKey) -> Option<CallId> {
        self.in_flight.iter().find(|(known, _)| known == key).map(|(_, call)| *call)
    }

    pub fn insert(&mut self, key: ReadKey, call: CallId) {
        self.in_flight.push((key, call));
    }

    pub fn remove(&mut self, key: &ReadKey) {
        self.in_flight.retain(|(known, _)| known != key);
    }
}
