//! The browser frontend of a VCube-Raft cluster. Users book seats, and operators monitor and control the
//! cluster, from one page that keeps working as long as any node of the cluster is alive.
//!
//! # Code map, in dependency order
//!
//! | module | contents |
//! |---|---|
//! | [`time`] | moments, local times and days, and the time zone of the site |
//! | [`api_service`] | calls to the cluster: the client (`crates/failover-client`) and the typed HTTP contract |
//! | [`config`] | loads `/config.json` once (`crates/site-config` reads it), with a reason for each rejected value or a missing file |
//! | [`storage`] | the browser's storage, and the list of what is stored and whose it is; a browser that refuses access is not an error |
//! | [`first_frame`] | takes over what was typed into the static HTML login form before the application started |
//! | [`lock`] | a lock that at most one tab of the browser holds |
//! | [`channel`] | messages between the tabs of a browser |
//! | [`i18n`] | every text in French and English, numbers and dates by locale |
//! | [`spreadsheet`] | tables as CSV |
//! | [`calendar`] | trips as files for calendars |
//! | [`guide`] | the user's guide, in both languages |
//! | [`situation`] | what is the matter with the cluster: one value, computed from the failover core's state and the nodes' reports |
//! | [`store`] | reactive state shared by pages: session, cluster, settings, notices; each has one writer |
//! | [`console`] | mirrors the journal to the browser's console |
//! | [`words`] | the wording for node states, events, durations and the state of the cluster; pure functions |
//! | [`routes`] | the route table: each path, its page, the roles that may open it, and each role's start page |
//! | [`hooks`] | reusable reactive behaviour (polling, visibility, streams); each hook is cleaned up with its owner |
//! | `data` | `Mutation`: what every write of a page needs, such as its busy state and the meaning of its failure |
//! | [`components`] | reusable components, such as `nodes_monitor` for operators and `cluster_view` for reachability |
//! | [`shell`] | the frame around every page: header, notices, connection banner |
//! | [`pages`] | one folder per page; `pages::admin` contains `AdminDashboard` |
//! | [`app`] | the root component: contexts, routes, route guards |
//!
//! In addition, `service_worker/worker.js` is the script with which a browser stores a release build and opens it while
//! its host is down.
//!
//! # Invariants
//!
//! - A module depends only on modules above it in the code map.
//! - The package `failover` (`crates/failover`, re-exported as `api_service::failover`) depends on `std`
//!   alone. It reads no clock, has no randomness other than its seed, and uses neither the browser nor async.
//! - Within `api_service` only `browser` uses `web_sys`, and nothing depends on views.
//! - The failover core is the single source of truth about nodes: the monitor displays its state and sends it
//!   commands.
//! - No external input can make the page panic: values from a node, a file or the browser never meet `unwrap`
//!   or `expect`.
//! - A session token exists only in the session's storage (the tab, unless a traveller asks to stay signed in), in the `Authorization` header and, briefly, in a
//!   message from one tab to another (`store::handover`).
//! - Text received from a node is rendered as text, never as HTML.
//!
//! `tests/architecture.rs` checks the invariants that can be checked mechanically.

pub mod api_service;
pub mod app;
pub mod calendar;
pub mod channel;
pub mod components;
pub mod config;
pub mod console;
mod data;
pub mod first_frame;
pub mod guide;
pub mod hooks;
pub mod i18n;
pub mod lock;
pub mod pages;
pub mod routes;
pub mod shell;
pub mod situation;
pub mod spreadsheet;
pub mod storage;
pub mod store;
#[cfg(feature = "test-hooks")]
pub mod test_hooks;
pub mod time;
pub mod words;
