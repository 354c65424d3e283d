//! The HTTP contract, one file per domain: paths, types and calls.
//!
//! Unknown fields are ignored, and a missing optional field is `None`. [`super::lenient`] describes which variants of
//! a value are accepted. List entries that cannot be parsed are omitted and counted: see [`listed::Listed`].

pub mod accounts;
pub mod admin;
pub mod auth;
pub(crate) mod call_off;
pub mod cluster;
pub mod fleet;
pub mod listed;
pub mod maintenance;
pub mod metrics;
pub(crate) mod offers;
pub mod performance;
pub mod removal;
pub mod reservations;
pub mod series;
pub(crate) mod tickets;
pub mod wire;
