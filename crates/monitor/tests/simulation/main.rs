//! Holds the monitor against a simulated cluster.

#![allow(clippy::expect_used, reason = "tests fail by panicking")]

mod cases;
mod cluster;
mod network;
mod page;
mod properties;
mod schedule;
