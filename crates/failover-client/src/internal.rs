//! The layers below [`Client`](crate::Client), under the paths by which the VCube-Raft frontend uses and re-exports them.
#![allow(missing_docs, deprecated)]

pub mod address {
    pub use crate::address::{UrlProblem, at, host_of, is_origin, node_url, path_segment};
}

pub mod answer {
    pub use crate::compat::internal::answer::*;
    pub use crate::vcube::answer::json;
    pub use crate::vcube::refusal::{INTERCEPTED, ORIGIN_NOT_ALLOWED, about_field};
}

#[cfg(feature = "browser")]
pub mod browser {
    pub use crate::browser::{
        AbortOnDrop, Fetch, Page, Reach, SessionStore, fetched, follow_network, local_network, pause, reach, stream,
        test_node, whole_body,
    };
}

pub mod decode {
    pub use crate::vcube::decode::{DecodeError, from_text, from_value};
}

pub mod drill {
    pub use crate::compat::internal::drill::*;
    pub use crate::drill::{Drill, DrillError, DrillImpact, DrillKind, Drills, Observation};
}

pub mod driver {
    pub use crate::compat::calls::{Delivered, Failed};
    pub use crate::driver::{Caller, Driver, HeaderRules, Identity, Subscription, is_for};
    pub use crate::extra_headers::is_header_value;
}

pub mod error {
    pub use crate::vcube::error::ApiError;
}

pub mod extra_headers {
    pub use crate::extra_headers::{ExtraHeaders, HeaderProblem};
}

pub mod lenient {
    pub use crate::vcube::lenient::{Lenient, described, or_default, or_none, parse};
}

pub mod listening {
    pub use crate::listening::Listening;
}

pub mod long_list {
    pub use crate::vcube::long_list::LongList;
}

pub mod pending {
    pub use crate::pending::{PendingWrite, PendingWrites, WriteStore};
}

pub mod request {
    pub use crate::compat::request::{Access, ApiRequest, Expected, Repeat};
}

pub mod retry_after {
    pub use crate::retry_after::parse;
}

pub mod sse {
    pub use crate::sse::{
        Backoff, GAP, HEARTBEAT, Item, MAX_SILENCE, Novelty, Parser, Resume, SILENCE, Silence, SseEvent,
        is_event_stream, silence, suspicious_after,
    };
}

pub mod stream_route {
    pub use crate::stream_route::{ASKED_AGAIN, FIRST_BYTE, Head, StreamRoute};
}

pub mod transport {
    pub use crate::compat::transport::{Body, Cache, Method, Request, Response, Runtime, Transport, TransportError};
    pub use crate::http::response::REDIRECTED;
}

pub mod trial {
    pub use crate::compat::internal::trial::*;
    pub use crate::node_test::NodeTest;
}
