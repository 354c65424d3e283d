//! The event streams of the contract.

use std::sync::Arc;

use super::{ApiService, client};

pub use client::stream::{Presence, SharedResume, Stream, StreamEvent};

/// An event stream of the contract.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StreamKind {
    Raft,
    Reservations,
    Vcube,
}

impl StreamKind {
    pub const fn path(self) -> &'static str {
        match self {
            Self::Raft => "/api/metrics/raft/events/stream",
            Self::Reservations => "/api/metrics/reservations/events/stream",
            Self::Vcube => "/api/metrics/vcube/events/stream",
        }
    }
}

/// Opens the stream at `path` on a usable node, and on another one whenever it breaks off, until the returned value
/// is dropped. `resume` is the position to continue from.
pub fn open(api: ApiService, path: &str, resume: SharedResume, listener: impl Fn(StreamEvent) + 'static) -> Stream {
    client::stream::open(&api.client(), path, resume, listener)
}

/// Keeps a stream to the node at `url` open while the node is usable, until the returned value is dropped. When the
/// stream is lost, the failover core is informed and `lost` is called.
pub fn watch(api: ApiService, url: Arc<str>, lost: impl Fn() + 'static) -> Presence {
    client::stream::watch(&api.client(), url, StreamKind::Raft.path(), lost)
}
