//! A real VCube-Raft cluster for development and tests.
//!
//! The program `vcube-node` runs a node. [`node`] opens the [`store`] (Raft log, vote and snapshots on disk, the
//! state machine in memory) and [`serve`]s the HTTP contract in [`api`] to clients. A private port handles Raft
//! ([`raft_net`]) and all other communication with the node's [`peers`]. Besides Raft, the nodes test each other
//! ([`diagnosis`]), broadcast reservations in causal order ([`vcube`]), transfer the leadership on request
//! and before they end ([`handover`], to a node that `fitness` names) and run performance tests ([`performance`]).
//! `maintenance` keeps the leadership away from a node that an administrator has taken out of service, and
//! `log_format` keeps entries out of the log that a node of an earlier version cannot read. `membership` creates the
//! cluster, and lets a node return with an empty disk or at another address.
//!
//! [`older`] makes a node behave like a backend without the extensions of the contract.
//!
//! [`timetable`] creates the departures of a demonstration, and [`traffic`] simulates a few of its travellers. Both use
//! the HTTP contract like everybody else.
//!
//! Invariants: only `harness` contains code that is specific to tests. The state machine reads no clock and uses no
//! random numbers. The application's types are not imported, so that [`wire`] is an independent definition of the
//! contract.

pub mod anywhere;
pub mod api;
pub mod auth;
pub mod clock;
pub mod connection_limits;
pub mod diagnosis;
mod fitness;
pub mod handover;
pub mod harness;
mod log_format;
mod maintenance;
mod membership;
pub mod meters;
pub mod node;
pub mod older;
pub mod passwords;
mod patience;
pub mod peers;
pub mod performance;
pub mod raft_net;
pub mod seed;
pub mod serve;
pub mod store;
pub mod timetable;
pub mod token;
pub mod traffic;
pub mod vcube;
pub mod wire;

pub use api::{ROUTES, Writes};
pub use harness::client::{Answer, Client, ClientError};
pub use harness::cluster::{Cluster, ClusterError, ClusterOptions};
pub use harness::events::{EventStream, StreamError, StreamItem};
pub use harness::proxy::{Fault, Proxy};
pub use harness::static_site::StaticSite;
pub use seed::{DEMO_ACCOUNTS, DemoAccount, demo_account};
