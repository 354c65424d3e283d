//! Tests the rules of the failover core in virtual time.

#![allow(clippy::expect_used, reason = "tests fail by panicking")]

mod avoided_nodes;
mod backends;
mod controls;
mod determinism;
mod elections;
mod errors;
mod generations;
mod hedging;
mod identity;
mod known_faults;
mod leader;
mod maintenance;
mod network;
mod operator;
mod origins;
mod outcomes;
mod presence;
mod probing;
mod properties;
mod read_index;
mod recheck;
mod recovery;
mod rescue;
mod routing;
mod slowness;
mod story;
mod success_rate;
mod time;
mod waiting;
mod world;
mod write_errors;
mod writes;
