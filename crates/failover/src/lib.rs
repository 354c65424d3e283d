//! The failover core decides which node a request goes to, and what happens to the request when that node
//! does not answer. It is a pure state machine driven by time and events.
//!
//! Events go in through [`Failover::handle`], actions come out of [`Failover::poll_action`], and
//! [`Failover::next_wakeup`] returns when the core has to be called again. A driver connects it to a real
//! network; the tests and the simulator connect it to virtual nodes.
//!
//! # Invariants
//!
//! - The package depends on `std` alone. It uses no browser API, no async, no global state and no threads.
//! - It reads no clock, and its only source of randomness is its seed: the same seed and the same events
//!   produce the same actions, natively and in wasm. For this reason it uses neither `HashMap`, whose
//!   iteration order varies, nor `exp`, `ln` and `powf`, whose results differ between platforms.
//! - State that belongs together is a struct with its own methods. No other module assigns its fields.
//! - The timeouts, intervals and thresholds are in [`policy`]. The size of a window or a buffer is in the module that keeps it.
//! - No input can make it panic or overflow: time arithmetic saturates.
//! - `audit.rs` states what must hold between two events. The property tests check it after every event, and
//!   `tests/model` checks it in every interleaving of two nodes, two calls and a stream.
//!
//! # A node's states
//!
//! ```text
//!            success                     failure, or silence
//!  Unknown ───────────▶ Healthy ─────────────────────────▶ Suspect ◀── reset
//!     │                    ▲  ▲    check succeeds             │
//!     │ failure            │  └───────────────────────────────┤ check fails
//!     └──▶ Suspect         │ stable for a while               ▼
//!                      Recovering ──── failure ───────────▶ Failed ◀─┐
//!                          ▲                                  │ pause │ failure
//!                          └────── second success ─────── Probing ────┘
//! ```
//!
//! A node that becomes Failed begins a new *epoch*. An attempt records its node and that node's epoch; when
//! it ends after the epoch has changed, it only updates latency figures. A thousand requests caught on one
//! dying node therefore count as one episode. Clearing a suspicion begins a new *generation*: a request or
//! health check that was sent before the one that cleared the suspicion, and that fails afterwards, also
//! updates only latency figures.
//!
//! Independently of its state, a node may be *held* (it asked for no requests for a while), *stale* (behind
//! the read index), *slow* (a request has been waiting for it longer than the hedging delay), *left as slow*
//! (another node is much faster), *passed over* (too many of its requests fail), *foreign* (it belongs to
//! another cluster), *unconfirmed* (it was added to the list, and has not been checked yet), *flapping* (clients had to leave it repeatedly, and do not return to it yet) or *in maintenance* (it
//! asks to be left, and is used last).
//!
//! # What an answer means
//!
//! | outcome | effect on the node | Repeatable | Keyed | Once |
//! |---|---|---|---|---|
//! | network error, truncated body, 502, 504, other 5xx | failure | next node | next node, same key | outcome unknown |
//! | 502 or 504 to a write | is checked | next node, then waits for an election | likewise, same key | outcome unknown |
//! | attempt silent for its whole timeout | failure, unless others were answered | next node | next node, same key | outcome unknown |
//! | not the leader | none | next node | the leader | the leader |
//! | 500, or a body that does not parse | suspect after three in a row | next node, up to five | likewise, same key (500) | report |
//! | 503 | held; checked unless it says so itself | next node | next node | next node only if the node itself says so |
//! | 429 | held | next node | next node | report |
//! | 425 | stale | next node; finally the freshest node | – | – |
//! | a redirect; 501 to a read | an error once another node serves the read; of a write, none | next node | next node, same key | outcome unknown |
//! | 409 `key_in_progress`, or without a code after an earlier attempt | none | – | ask again | – |
//! | the browser refuses to send it | none | report | report | report |
//! | 2xx, other 4xx | alive | return | return | return |
//! | 404 to a health check after a report; 503 of somebody else | failure | – | – | – |
//!
//! A call's first move to another node is free if that node is known to be healthy. Every further move costs
//! a token of the retry budget; a call without a token waits. A read that waits longer than usual is
//! *hedged*: it is also sent to a second node. A call whose node becomes suspect is *rescued*, that is, sent
//! to another node, at most once. As long as one node is usable, suspect and failed nodes receive only health
//! checks and trial reads.
//!
//! Where reads need a leader, no node serves them during an election. If a node was lost a moment ago, such reads wait, and
//! one at a time is sent again until one is served (`calls::election`). When no node is usable, one that responds is asked
//! before one that does not (`reach`).
//!
//! # The line, and what a node serves
//!
//! A wait counts against a node only as far as the line does not explain it (`line`), and a response that is arriving is
//! neither given up nor copied unless the line has room (`calls::transfer`). The driver reports the parts of a body with
//! [`Failover::body_arrived`].
//!
//! Where calls have failed, the step back from Suspect or Probing needs a served call: a successful check only makes a
//! *trial read* due (`calls::trial`). The driver takes part with [`Failover::offer_trials`].
//!
//! # States of the cluster
//!
//! - *Degraded*: some nodes are usable, others are not.
//! - *Panic*: no node is usable, but at least one is only suspected. A call makes at most one retry.
//! - *Outage*: every node has failed. A call makes one attempt, background work is parked, and a single
//!   prober checks the nodes in turn.
//! - *Local fault*: not even the page's own origin can be reached. No node is blamed, calls go to the nodes in turn,
//!   and any answer from anywhere ends this state.
//!
//! In a panic and in an outage every node is *rechecked*, and a call fails only after the recheck has found
//! no node that answers. The same applies to a call that the last usable node cannot serve.
//!
//! # Finding out why
//!
//! The [`journal`] records what happened; `docs/failover.md` in the repository says how to read one. For the present state,
//! [`Failover::explain`] lists the candidate nodes with the reason for or against each.
//!
//! # How to change a constant
//!
//! Change it in [`policy`], give the reason in its doc comment, and let [`Policy::check`] enforce its
//! relations to the others. Then run `cargo test -p simulator` (the target figures, and 80 seeds with all
//! faults combined) and `cargo bench -p failover --bench targets` (a thousand seeds, compared with the rules
//! of the frontend that this one replaces). A seed that breaks a rule is printed: `SIM_SEED=<seed> cargo test
//! -p simulator one_seed -- --ignored --nocapture` prints its event log. A change of the rules changes the expected
//! number in `tests/rules/story.rs`, which is the same natively and in the browser.
//!
//! # Code map
//!
//! | what | where |
//! |---|---|
//! | the state machine: its events, actions and parts | `core`, [`event`], [`ids`] |
//! | time, randomness, constants | [`time`], `timers`, [`random`], [`policy`] |
//! | **a node**: everything known about one node | [`node`] |
//! | … its state, with every transition of the diagram above | `state`, `health` |
//! | … its check schedule, its own reports, its measurements | `probe_schedule`, `lease`, [`report`], [`stats`], [`latency`], `load`, `traffic`, `flapping`, `speed`, `tally`, `service`, `echo`, `reach` |
//! | **the nodes**: the list, their addresses | `list`, [`node_url`] |
//! | … how suitable each is and why, and which is in use | `selection`, [`explain`], `home` |
//! | … which cluster they belong to, and which addresses are one node | `identity` |
//! | … which working nodes are avoided nevertheless | `slowness`, `success_rate`, `maintenance` |
//! | **a call**: its specification, its attempts, its result | [`call`], [`trace`] |
//! | … from submission to completion | `calls` |
//! | … what an answer means (the table above) | [`outcome`] |
//! | **the line** that all requests share | `line` |
//! | **health checks** | `probing` |
//! | … failures that event streams reveal before a check does | `presence` |
//! | … total outage, local network faults | `outage`, `local_fault` |
//! | **the page and the operator** | `page`, [`controls`] |
//! | observable state | [`journal`], [`snapshot`] |
//! | invariants between two events | `audit` |
//! | the canonical form of the state for the exhaustive search | `canonical` |
//! | outside the state machine: the newest log index that a session has seen | [`read_index`] |

#![warn(clippy::too_many_lines)]

mod audit;
pub mod call;
mod calls;
mod canonical;
pub mod controls;
mod core;
mod deprecated;
mod echo;
pub mod event;
pub mod explain;
mod flapping;
mod health;
mod home;
mod identity;
pub mod ids;
pub mod journal;
pub mod latency;
mod lease;
mod line;
mod list;
mod load;
mod local_fault;
mod maintenance;
pub mod node;
pub mod node_url;
mod outage;
pub mod outcome;
mod page;
pub mod policy;
mod presence;
mod probe_schedule;
mod probing;
pub mod random;
mod reach;
pub mod read_index;
pub mod report;
mod selection;
mod service;
mod slowness;
pub mod snapshot;
#[doc(hidden)]
pub mod sort;
mod speed;
mod state;
pub mod stats;
mod success_rate;
mod tally;
pub mod time;
mod timers;
pub mod trace;
mod traffic;

pub use std::time::Duration;

pub use self::core::Failover;
pub use call::{CallFailure, CallResult, CallSpec, Completion, Target};
pub use calls::OpenStream;
pub use controls::{SwitchError, TooSoon};
#[doc(hidden)]
#[allow(deprecated)]
pub use deprecated::RetryAfter;
pub use event::{Action, Event};
pub use explain::{Candidate, CandidateStatus};
pub use ids::{AttemptId, CallId, NodeId};
pub use journal::{Entry, JournalEvent};
#[doc(hidden)]
pub use list::ListEntry;
pub use maintenance::Maintenance;
pub use node::NodeState;
pub use node_url::NodeUrl;
pub use outcome::{Answer, Author, FailureReason, Outcome, Replay, Reply, Unsendable};
pub use policy::{Order, Policy};
pub use report::{Features, HealthReport, Role};
pub use snapshot::{
    Actor, Changes, ClusterMode, ClusterSnapshot, Counters, Move, NodeSnapshot, RecentFigures, Requirement, SlowerThan,
};
pub use stats::{Check, Class};
pub use time::Timestamp;
pub use trace::{AttemptReason, Trace, TraceStep};
