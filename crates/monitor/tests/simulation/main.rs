//! Holds the monitor against a simulated cluster.

#![allow(clippy::expect_used, reason = "tests fail by panicking")]

mod accounts;
mod advice;
mod alerts;
mod appearances;
mod cases;
mod checks;
mod cluster;
mod connection;
mod courses;
mod dice;
mod doubts;
mod gateway;
mod gateways;
mod ledger;
mod limiters;
mod network;
mod observer;
mod page;
mod properties;
mod reads;
mod relapses;
mod reloads;
mod reports;
mod restarts;
mod rules;
mod schedule;
mod stand_ins;
mod story;
mod trial;
mod upgrades;
mod visitors;
mod ways;
mod witnesses;

/// With the system's allocator, the stories take much longer.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
