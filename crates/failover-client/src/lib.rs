#![doc = include_str!("../README.md")]
//!
//! # Code map
//!
//! In dependency order: [`failover`] (the pure rules) → `transport` (the interface to the outside world) → `driver`
//! (connects the two; with coalesced reads, `drill`s and `gateways`) → `client` (the handle, with its `calls`, its pending `writes` and
//! the `operator`'s controls). `answer` extracts what routing depends on, and `decode` parses the rest. `sse` parses event
//! streams, `listening` monitors them, and `stream_route` selects their node. Only `browser` and, for the browser's `URL`,
//! `address` use browser APIs.

#![warn(missing_docs)]
#![cfg_attr(not(feature = "browser"), allow(dead_code, reason = "streams need a browser"))]

mod address;
mod answer;
#[cfg(feature = "browser")]
mod browser;
mod builder;
mod calls;
mod client;
mod coalesce;
mod conditional;
mod decode;
mod drill;
mod driver;
mod error;
mod extra_headers;
mod gateways;
mod lenient;
mod listening;
mod long_list;
mod operator;
mod pending;
mod request;
mod retry_after;
mod second_opinion;
mod sse;
mod stream_route;
mod transport;
mod trial;
mod writes;

pub use failover;
pub use failover::{NodeState, Policy};

pub use address::{UrlProblem, node_url, path_segment};
#[cfg(feature = "browser")]
pub use browser::SessionStore;
#[cfg(feature = "browser")]
pub use browser::stream::{Stream, StreamEvent};
pub use builder::{BuildError, Builder};
pub use calls::Call;
pub use client::Client;
pub use drill::{Drill, DrillError, DrillImpact, DrillKind};
pub use driver::{Delivered, Identity, Subscription};
pub use error::ApiError;
pub use extra_headers::{ExtraHeaders, HeaderProblem};
pub use pending::{PendingWrite, WriteStore};
pub use request::{Access, ApiRequest, Expected, Repeat};
pub use sse::SseEvent;
pub use transport::{Body, Method, Response};

/// The layers below [`Client`], for the VCube-Raft frontend, whose `api_service` offers them under these names.
#[doc(hidden)]
pub mod internal {
    macro_rules! expose {
        ($($module:ident)*) => { $(pub mod $module { pub use crate::$module::*; })* };
    }

    expose!(address answer decode drill driver error extra_headers lenient listening long_list pending request);
    expose!(retry_after sse stream_route transport trial);
    #[cfg(feature = "browser")]
    expose!(browser);
}
