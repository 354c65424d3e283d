//! Coalesces identical concurrent reads into one request.
//!
//! A read with custom headers cannot bypass the HTTP cache, because that would bypass the preflight cache too, and
//! the HTTP cache makes identical requests wait for each other. A second request would therefore only be slower, so
//! the read joins the first one. It does not join if the result may have changed since the first one began, because
//! of a write or another user.

use std::rc::Rc;

use crate::request::{Access, ApiRequest, Expected};
use crate::transport::Method;
use failover::CallId;

/// Two reads with equal keys are identical.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ReadKey {
    path: Rc<str>,
    headers: Vec<(Rc<str>, Rc<str>)>,
    expected: Expected,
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
    pub fn key(&self, request: &ApiRequest, shown: u64) -> Option<ReadKey> {
        let shared =
            request.method == Method::Get && request.access == Access::Authenticated && request.avoid.is_none();
        shared.then(|| ReadKey {
            path: Rc::clone(&request.path),
            headers: request.headers.clone(),
            expected: request.expected,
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
