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
    validation: Option<usize>,
    max_body_bytes: usize,
    generation: u64,
    /// The newest log index that the page had shown. The answer to a read from before a newer state was shown may be older
    /// than that state.
    shown: u64,
}

/// The reads in flight that others may join.
#[derive(Debug, Default)]
pub(crate) struct SharedReads {
    in_flight: Vec<(ReadKey, CallId)>,
    generation: u64,
}

impl SharedReads {
    /// Returns the key of a read that can be shared; `None` for every other request.
    pub fn key(&self, request: &CallRequest, shown: u64) -> Option<ReadKey> {
        let is_usual = request.avoid.is_none() && request.timeout.is_none() && !request.is_streamed;
        let is_personal_get = &*request.method == "GET" && request.access == Access::Authenticated;
        let shared = is_usual && is_personal_get && request.protocol.conventions.shares_reads();
        shared.then(|| ReadKey {
            path: Rc::clone(&request.path),
            headers: request.headers.clone(),
            validation: request.validate.map(|validate| validate as usize),
            max_body_bytes: request.max_body_bytes,
            generation: self.generation,
            shown,
        })
    }

    /// Prevents later reads from joining those in flight, because the result may change now.
    pub fn changed(&mut self) {
        self.generation += 1;
    }

    pub fn find(&self, key: &ReadKey) -> Option<CallId> {
        self.in_flight.iter().find(|(known, _)| known == key).map(|(_, call)| *call)
    }

    pub fn began(&mut self, key: ReadKey, call: CallId) {
        self.in_flight.push((key, call));
    }

    pub fn ended(&mut self, key: &ReadKey) {
        self.in_flight.retain(|(known, _)| known != key);
    }
}
