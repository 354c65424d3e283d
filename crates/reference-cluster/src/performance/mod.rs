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
//!
//! The method and its limits:
//! - **A follower runs the test**, so it goes on when the leader fails. The test is cut short when its own node is
//!   restarted, or has been faulty for 3 seconds before a leader with a majority.
//! - **The load is open**, as in wrk2 and k6. At most 32 bookings are on their way; the others wait, and that wait
//!   counts. While 2,000 have not ended, further ones fail. A booking is given up 30 seconds after it was due, and the
//!   test waits for its last ones.
//! - **A booking fails over as from a page.** It has an idempotency key, and is repeated at the node of the test when its
//!   entry node fails or is silent for a second. The network and the browser of a traveller are not part of its time.
//! - The node of the test asks every other one four times a second. One that misses two questions in a row is "down" on
//!   the time axis, as is one that says it has stood still for over a second.
//! - Cancellations keep half of the seats free. They load the cluster, but are neither timed nor counted as bookings.
//! - Percentiles are exact to three digits (HdrHistogram). Bookings that are confirmed within 0.25 s after the end count
//!   in the last second.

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
