#![doc = include_str!("../README.md")]
//!
//! # The way of one request
//!
//! A *call* is one read or write that the application wants done, and an *attempt* sends it to one node. A *probe* is a
//! health check. The *core* is the state machine [`failover::Failover`], which makes every decision and does no I/O.
//! The *driver* does the I/O for it.
//!
//! 1. `request_builder.rs` describes the call as a `CallRequest` (`call.rs`).
//! 2. `execute.rs` passes the call to the [`Protocol`], after it has keyed and stored a write that needs it.
//!    The protocol of VCube-Raft, in `vcube/session.rs`, has a second node confirm a doubtful 401.
//! 3. `driver/calls.rs` submits the call to the core, and waits for its result.
//! 4. `driver/event_loop.rs` performs the core's actions, and wakes the core when its next timer is due.
//! 5. `driver/attempts.rs` sends each attempt that the core starts, and reports its response to the core.
//! 6. On its way out, an attempt passes simulated failures (`drill/`), the choice of a gateway (`gateways/`) and the `ETag`
//!    cache (`conditional.rs`). It ends at the [`http::Transport`], which in a page is `browser/fetch.rs`.
//! 7. `driver/results.rs` turns the attempt that the core has chosen into the caller's response or [`Error`].
//!
//! ## When the node of a read hangs
//!
//! The attempt reports nothing, so the driver's timer is what wakes the core. This is the usual case on a fast link. A
//! second attempt (a *hedge*) that wins can leave the hang unnoticed for a few reads. The documentation of [`failover`]
//! has the other cases, and follows the node until it is used again.
//!
//! | when | the core | the driver |
//! |---|---|---|
//! | the read has taken longer than usual | starts an attempt at a second node, if the hedge budget allows | sends it (`Action::StartAttempt`) |
//! | either node serves the read | completes the call | returns that response (`Action::Complete`) |
//! | an attempt is still in flight and silent after 400 to 800 ms | suspects its node, sends the reads that wait for it elsewhere, and probes it | sends the probe (`Action::StartProbe`) |
//! | the probe has been silent for 1 s | marks the node as failed, and probes it again with backoff | aborts the probe (`Action::AbortProbe`) |
//! | no node has responded by the read's deadline of 10 s | fails the call, unless it has given up before | returns an [`Error`] (`Action::Complete`) |
//!
//! ## Names from the core
//!
//! | name | meaning |
//! |---|---|
//! | `Answer` | the summary of a response that the core decides by: its status, `Retry-After`, log index and so on |
//! | `Reply` | the end of an attempt or a probe: an `Answer`, or the reason why there is none |
//! | `Check` | the result of a probe |
//! | control | a request to the page's own origin, which shows whether this device has a network |
//! | foreign node | a listed node that reports another cluster, and so must not receive the user's token |
//! | read index | the newest log index that the page has seen, which a node must have applied to serve a read |
//! | trial read | a recent read that is repeated at a node to find out whether it serves again |
//!
//! # The other modules
//!
//! | module | what it does |
//! |---|---|
//! | `builder`, `client`, `operator` | create the client, and offer its state and the operator's controls |
//! | `coalesce` | lets identical concurrent authenticated GETs share one call |
//! | `pending`, `writes` | keep writes without a response across a reload |
//! | `lines` | reads a response line by line |
//! | `sse`, `listening`, `stream_route` | parse an event stream, track its heartbeats, and select its node |
//! | `members` | keeps the list of nodes equal to the cluster's own |
//! | `node_test` | tests a node before it is added to the list |
//! | `address`, `extra_headers`, `retry_after` | validate and parse addresses and headers |
//! | `compat` | keeps the interface of earlier releases |
//!
//! Only `browser` and, for the browser's `URL`, `address` use browser APIs.

#![warn(missing_docs)]
#![cfg_attr(not(feature = "browser"), allow(dead_code, reason = "streams need a browser"))]

mod address;
#[cfg(feature = "browser")]
mod browser;
mod builder;
mod call;
mod client;
mod coalesce;
mod compat;
mod conditional;
mod drill;
mod driver;
mod error;
mod execute;
mod extra_headers;
mod gateways;
pub mod http;
#[doc(hidden)]
pub mod internal;
mod lines;
mod listening;
mod members;
mod node_test;
mod operator;
mod pending;
mod protocol;
mod request_builder;
mod retry_after;
mod sse;
mod stream_route;
#[cfg(not(target_arch = "wasm32"))]
mod testing;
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
