#![doc = include_str!("../README.md")]
//!
//! # Code map
//!
//! A request goes from `request_builder` to `calls` (its key and its user) and to the `driver`, which asks [`failover`] (the
//! pure rules) where to send it. Each attempt passes through the `drill`s, the `gateways` and the `conditional` reads to the
//! one method of [`http::Transport`]. All this knows only HTTP: what a response means, the driver asks the [`Protocol`], of
//! which `vcube` is one.
//!
//! `lines` reads a response as a stream. `sse` parses event streams, `listening` monitors them, and `stream_route` selects
//! their node. `members` follows a cluster's own list of nodes. `compat` keeps the interface of earlier releases. Only `browser` and, for the browser's `URL`, `address` use
//! browser APIs.

#![warn(missing_docs)]
#![cfg_attr(not(feature = "browser"), allow(dead_code, reason = "streams need a browser"))]

mod address;
#[cfg(feature = "browser")]
mod browser;
mod builder;
mod call;
mod calls;
mod client;
mod coalesce;
mod compat;
mod conditional;
mod drill;
mod driver;
mod error;
mod extra_headers;
mod gateways;
pub mod http;
#[doc(hidden)]
pub mod internal;
mod lines;
mod listening;
mod members;
mod operator;
mod pending;
mod protocol;
mod request_builder;
mod retry_after;
mod sse;
mod stream_route;
#[cfg(not(target_arch = "wasm32"))]
mod testing;
mod trial;
#[doc(hidden)]
pub mod vcube;
mod writes;

pub use failover;
pub use failover::{NodeState, Policy};

pub use address::{UrlProblem, node_url, path_segment};
#[cfg(feature = "browser")]
pub use browser::SessionStore;
#[cfg(feature = "browser")]
pub use browser::stream::{Stream, StreamEvent};
pub use builder::{BuildError, Builder};
pub use client::Client;
pub use drill::{Drill, DrillError, DrillImpact, DrillKind};
pub use driver::{Identity, Subscription};
pub use error::{Error, ErrorKind};
pub use extra_headers::HeaderProblem;
pub use lines::Lines;
pub use pending::{PendingWrite, WriteStore};
pub use protocol::{Classification, Health, Protocol};
pub use request_builder::RequestBuilder;
pub use sse::SseEvent;
#[cfg(not(target_arch = "wasm32"))]
pub use testing::VirtualTime;

#[doc(hidden)]
pub use compat::{Access, ApiRequest, Body, Delivered, Expected, Method, Repeat, Response};
#[doc(hidden)]
pub use gateways::{Route, Sighting};
#[doc(hidden)]
pub use {extra_headers::ExtraHeaders, vcube::Call, vcube::error::ApiError};
