//! Tests the server with real connections.
#![allow(clippy::unwrap_used, clippy::expect_used, reason = "tests fail by panicking")]

#[cfg(unix)]
mod alerts;
#[cfg(unix)]
mod capacity;
#[cfg(unix)]
mod causes;
#[cfg(unix)]
mod certificates;
mod conditional;
mod ending;
#[cfg(unix)]
mod gateways;
#[cfg(unix)]
mod intermediary;
#[cfg(unix)]
mod keys;
#[cfg(unix)]
mod maintenance;
#[cfg(unix)]
mod manual;
mod nodes;
#[cfg(unix)]
mod operation;
#[cfg(unix)]
mod program;
#[cfg(unix)]
mod record;
#[cfg(unix)]
mod running;
#[cfg(unix)]
mod saving;
#[cfg(unix)]
mod siblings;
mod site;
mod tls;
mod world;
