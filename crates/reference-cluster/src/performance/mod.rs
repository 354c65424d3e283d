//! Performance tests that create real load: simulated users reserve simulated seats through the nodes and the log of
//! this cluster for the configured time.
//!
//! A test is run by a follower (`runner`), and goes on through elections ([`run`]). Its load is open (`load`). Everything that a page displays
//! about it is part of the replicated state ([`crate::store::trial`]), so any node can answer, and the results
//! survive a failure of the node that runs the test. The users, vehicles and reservations of a test are in a separate
//! state, which is deleted when the test ends.
//!
//! The results are:
//! - `bookings`: what the bookings experienced (`store::bookings`).
//! - `raftConsensusTime`: milliseconds from the proposal of a write at the leader to its application there, as the
//!   mean of each second. These writes are included in the leader's Raft chart.
//! - `vcubeLatency`: milliseconds from the broadcast to the causal delivery at the node that runs the test, as the
//!   mean of each second.
//! - `throughput`: writes committed for the test in each second, both reservations and cancellations.
//! - `successRate`, `conflictRate`: percentages of the completed reservation requests. A test that was cut short has none.
//! - `hotProducerEfficiency`: the percentage of committed reservations among those requested from hot producers.
//! - `securityValidations`: the number of tokens verified by the nodes that received the reservations.

pub mod config;
pub mod entry;
mod load;
pub(crate) mod pulse;
pub mod run;
pub(crate) mod runner;
mod stalls;
pub mod subscribers;
mod tally;
mod witness;
