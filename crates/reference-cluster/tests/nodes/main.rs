//! Tests of real nodes: the contract, and that nothing is lost when nodes fail. One program, because linking takes
//! longer than most of these tests.
#![allow(clippy::unwrap_used, clippy::expect_used)]

mod accounts;
mod attacks;
mod broadcast;
mod contract;
mod departures;
mod diagnosis;
mod durability;
mod elect;
mod faults;
mod lists;
mod maintenance;
mod mixed_versions;
mod older;
mod openapi;
mod performance;
mod private;
mod replacement;
mod restarts;
mod sign_in;
mod streams;
mod support;
mod tickets;
mod traffic;
mod upgrade;
mod vcube;
mod writes;
