//! Tests the whole application in a browser with a real cluster whose nodes are killed, stopped and restarted.
//!
//! `cargo xtask test --only page` builds the site with test hooks and runs these tests. The environment variable
//! `VCUBE_DIST` is the folder of that build, and `VCUBE_ENGINE` selects the browser: Chromium by default, `firefox` or
//! `webkit`.
#![allow(clippy::unwrap_used, clippy::expect_used)]

mod backends;
mod booking;
mod deployment;
mod failover;
mod interface;
mod lists;
mod operator;
mod provider;
mod research;
mod sessions;
mod support;
mod views;

// These are no tests: `cargo xtask bench` and `cargo xtask record` run them.
mod figures;
mod recordings;
