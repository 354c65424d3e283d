//! The browser frontend of a VCube-Raft cluster. Users book seats, and operators monitor and control the
//! cluster, from one page that keeps working as long as any node of the cluster is alive.
//!
//! # Code map, in dependency order
//!
//! | module | contents |
//! |---|---|
//! | [`time`] | moments, local times and days, and the time zone of the site |
//! | `wake` | wakes a task that waits |
//! | [`api_service`] | calls to the cluster: the client (`crates/failover-client`) and the typed HTTP contract |
//! | [`config`] | loads `/config.json` (`crates/site-config` reads it), and holds the list of nodes: which machine is which, and where it is |
//! | [`browser`] | storage, with the list of what is stored and whose it is; locks and messages between tabs; the first frame |
//! | [`i18n`] | every text in French and English, numbers and dates by locale |
//! | [`spreadsheet`] | tables as CSV |
//! | [`calendar`] | trips as files for calendars |
//! | [`guide`] | the user's guide, in both languages |
//! | [`store`] | reactive state shared by pages: the nodes, settings, notices; each has one writer |
//! | [`session`] | who is signed in, across tabs and reloads: a pure state machine and its driver |
//! | [`console`] | mirrors the journal to the browser's console |
//! | [`words`] | the wording for node states, events and durations; pure functions |
//! | [`routes`] | the route table: each path, its page, the roles that may open it, and each role's start page |
//! | [`hooks`] | reusable reactive behaviour (polling, visibility, streams); each hook is cleaned up with its owner |
//! | `operator` | runs `crates/monitor` and `crates/status-record` in the page: the condition of the cluster, incidents, alerts, and their wording |
//! | `data` | how pages read and write: `Query`, `Mutation` and `Lookup` |
//! | [`components`] | the kit (forms, tables, charts, dialogs), `nodes_monitor` and `situation_box` |
//! | `booking` | orders, trips and seats; `older_backend` has the ways around what a backend lacks |
//! | [`shell`] | the frame around every page: header, notices, connection banner |
//! | [`pages`] | one file or folder per page; `pages::admin` contains `AdminDashboard` |
//! | [`app`] | the root component: contexts, routes, route guards |
//! | `compat` | the names of earlier releases; only a re-export refers to it |
//!
//! Two folders are not Rust. `boot` has the first frame and the scripts that run before the application, which the build
//! inlines into `index.html`. With `service_worker`, a browser stores a release build and opens it while its host is down.
//!
//! # Invariants
//!
//! - A module depends only on modules above it in the code map.
//! - The package `failover` (`crates/failover`, re-exported as `api_service::failover`) depends on `std`
//!   alone. It reads no clock, has no randomness other than its seed, and uses neither the browser nor async.
//! - Within `api_service` only `browser` uses `web_sys`, and nothing depends on views.
//! - The failover core decides where this browser sends a request. The package `monitor` decides what an operator is told:
//!   the problems of nodes, whether bookings are possible, and what can be spared.
//! - No external input can make the page panic: values from a node, a file or the browser never meet `unwrap`
//!   or `expect`.
//! - A session token exists only in the session's storage (the tab, unless a traveller asks to stay signed in), in the `Authorization` header and, briefly, in a
//!   message from one tab to another (`session::handover`).
//! - Text received from a node is rendered as text, never as HTML.
//!
//! `tests/architecture.rs` checks the invariants that can be checked mechanically.

pub mod api_service;
pub mod app;
mod booking;
pub mod browser;
pub mod calendar;
mod compat;
pub mod components;
pub mod config;
pub mod console;
mod data;
pub mod guide;
pub mod hooks;
pub mod i18n;
mod operator;
pub mod pages;
pub mod routes;
pub mod session;
pub mod shell;
pub mod spreadsheet;
pub mod store;
#[cfg(feature = "test-hooks")]
pub mod test_hooks;
pub mod time;
mod wake;
pub mod words;

#[doc(hidden)]
pub use compat::root::*;
