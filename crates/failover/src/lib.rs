//! The failover core decides which node a request goes to, and what happens to the request when that node
//! does not answer. It is a pure state machine driven by time and events.
//!
//! Events go in through [`Failover::handle`], actions come out of [`Failover::poll_action`], and
//! [`Failover::next_wakeup`] returns when the core has to be called again. A driver connects it to a real
//! network; the tests and the simulator connect it to virtual nodes.
//!
//! # Terms
//!
//! | term | meaning |
//! |---|---|
//! | call | One read or write that the page wants done. A *deadline* limits it. |
//! | attempt | One request to one node on behalf of a call. A *timeout* limits its silence. |
//! | probe | A health check. Public names also call it a *check*. |
//! | answer | A response with any status. |
//! | success | A complete 2xx, or a 4xx that concerns only the caller; also a probe that passes. A node *serves* a call only with a valid 2xx. |
//! | current node | The node that reads normally go to first. |
//! | usable node | A node that may receive new calls: it is Unknown, Healthy or Recovering, and not of another cluster. |
//! | retry | Another attempt after one has failed. A *free* one costs no token of the retry budget. |
//! | hedge | A second attempt of a read, sent because the first is late. |
//! | hedge delay | How long a read waits for its first node before it is hedged. |
//! | rescue | A retry that does not wait for the attempt in flight, because its node has become suspect or has failed. |
//! | move | In public names, either a retry or rescue of one call ([`Counters::moves`]; [`AttemptReason::Moved`] is the retry alone), or a change of the current node ([`Move`]). |
//! | superseded attempt | An attempt whose call another one has answered. Public names call it the *loser*. |
//! | trial | A read that nobody waits for, sent to test whether a node serves. |
//! | blame | A mark on a node that a call's silence or failure has left unusable, or that has failed a trial. While it is unusable, a *blamed* node has to serve a trial or another call: probes are not enough. |
//! | probation | The time for which a node is Recovering. Public names call it the *stable* time. |
//! | control fetch | A request to the page's own origin that tests the user's network; also called the *origin check*. |
//! | pin | The operator's order to use only one node. Public names call it a *requirement*. |
//! | link | The user's network connection, which all requests share. |
//!
//! # The way of a read whose node hangs
//!
//! This is the usual case: the page is visible, the link is fast, and the other nodes work. The times are the defaults for
//! a node that has served at least 16 reads, 95 % of them within 50 ms. `calls/timeouts.rs` has those of a new page.
//!
//! 1. **The read is sent** to the current node. [`Event::Submit`] leads to `advance` (`calls/lifecycle.rs`), and
//!    `start_attempt` (`calls/attempts.rs`) emits [`Action::StartAttempt`] and sets the timers of the attempt.
//! 2. **After 50 ms it is hedged.** `hedge` (`calls/hedge.rs`) sends the read to a second node as well, which takes one of
//!    the three tokens of the hedge budget.
//! 3. **The second node serves it.** `attempt_ended` (`calls/outcomes.rs`) completes the call with
//!    [`Action::Complete`]. The first attempt stays in flight for up to 2 s, superseded, only if both of these
//!    hold:
//!    - The second node's body has fewer than 1,000 bytes, as a 304 has but a whole list rarely does (`abort_redundant_attempts` in
//!      `calls/transfer.rs`).
//!    - The silent node has an origin of its own, which nodes that are addressed by path do not (`supersede_attempt` in
//!      `calls/attempts.rs`).
//!
//!    Otherwise the attempt is aborted, and its node stays healthy and current. Steps 1 to 3 then repeat until the
//!    hedge budget is empty, and the first read without a hedge goes on to step 4.
//! 4. **After 400 ms the silent node is suspect,** and is blamed. `suspect_silent_node` (`calls/timeouts.rs`) changes
//!    its state through `change_node` (`core.rs`). That makes another node the current one, and rescues the reads that
//!    still wait (`calls/rescue.rs`).
//! 5. **A probe confirms the failure.** It starts within 250 ms and times out after 1 s (`probing.rs`). The node has then
//!    failed, and is probed with a backoff that grows to at most 20 s.
//! 6. **The node passes a probe.** Because it is blamed, that only makes it *half-open*, and the driver sends it a
//!    trial (`trial_state.rs`).
//! 7. **It serves the trial,** and is on *probation* for 5 to 30 s (`succeeded` in `health.rs`).
//! 8. **It is healthy again** with its first success after the probation. If it comes first in the order of preference, it
//!    becomes the current node again.
//!
//! The most common other cases:
//!
//! - **A regular probe finds the hang first.** One is sent every 24 to 30 s. The node is not blamed, and returns after
//!   two successful probes. The leader, however, gets a trial when its probe fails, and is blamed if that hangs too.
//! - **The hang is short.** A node that is only suspect is healthy as soon as one of its attempts ends with a valid
//!   2xx.
//! - **The node has had a success since the read was sent.** It is not suspected. Without a hedge, the read is retried
//!   after its timeout of 5 s (`time_out_attempt`).
//! - **The other nodes are slow too.** The limits grow instead of a node being suspected (`link.rs`).
//!
//! # Invariants
//!
//! - The package depends on `std` alone. It uses no browser API, no async, no global state and no threads.
//! - It reads no clock, and its only source of randomness is its seed: the same seed and the same events
//!   produce the same actions, natively and in wasm. For this reason it uses neither `HashMap`, whose
//!   iteration order varies, nor `exp`, `ln` and `powf`, whose results differ between platforms.
//! - State that belongs together is a struct with its own methods.
//! - The timeouts, intervals and thresholds are in [`policy`]. The size of a window or a buffer is in the module that keeps it.
//! - Time arithmetic saturates instead of overflowing.
//! - `audit.rs` states what must hold between two events. The property tests check it after every event, and
//!   `tests/model` checks it in every interleaving of two nodes, two calls and a stream.
//!
//! # A node's states
//!
//! ```text
//!            success                     failure, or silence
//!  Unknown ───────────▶ Healthy ─────────────────────────▶ Suspect ◀── reset
//!     │                    ▲  ▲    probe succeeds             │
//!     │ failure            │  └───────────────────────────────┤ probe fails
//!     └──▶ Suspect         │ stable for a while               ▼
//!                      Recovering ──── failure ───────────▶ Failed ◀─┐
//!                          ▲                                  │ pause │ failure
//!                          └────── second success ─────── Probing ────┘
//! ```
//!
//! The diagram shows the main transitions of a node that needs no trial; `health.rs` has them all. In addition, silence
//! makes a Recovering node Suspect, and a success then resumes its probation.
//!
//! A node that becomes Failed begins a new *epoch*. Attempts from an earlier epoch no longer change its state, so a
//! thousand requests caught on one dying node count as one failure.
//!
//! A success that clears a suspicion begins a new *generation*. A request that was sent before the successful one may still
//! fail afterwards, but that is old news and does not make the node suspect again.
//!
//! A Recovering node is on *probation*: it is usable, but clients that left it do not return yet. A node that is not usable
//! yet, but has answered a probe, is *half-open*.
//!
//! Independently of its state, calls avoid a node that is:
//!
//! - *throttled*: it asked for no requests for a while. Public names call this *held*.
//! - *stale*: it is behind the read index, the newest log index that the page has seen.
//! - *overdue*: an attempt has been waiting for it longer than usual (`Suitability::Slow`).
//! - *slower than others*: another node is much faster.
//! - *ejected*: too many of its requests fail.
//! - *flapping*: clients had to leave it repeatedly.
//! - *out of service*: it is in maintenance.
//! - *newly added* to the list, and not probed yet.
//! - *foreign*: it belongs to another cluster, and is never used.
//!
//! # What an answer means
//!
//! The last three columns say what the call does next, for each kind of [`Replay`].
//!
//! | outcome | effect on the node | Repeatable | Keyed | Once |
//! |---|---|---|---|---|
//! | network error, truncated body, 502, 504, other 5xx | failure | next node | next node, same key | outcome unknown |
//! | 502 or 504 to a write | is probed | next node, then waits for an election | likewise, same key | outcome unknown |
//! | attempt silent for its whole timeout | failure; after a success meanwhile, it is counted but leaves the state as it is | next node | next node, same key | outcome unknown |
//! | not the leader | none | the leader | the leader | the leader |
//! | 500, or a body that does not parse | suspect after three in a row | next node, up to five | likewise, same key (500) | report |
//! | 503 | throttled; probed unless it says so itself | next node | next node | next node only if the node itself says so |
//! | 429 | throttled | next node | next node | report |
//! | 425 | stale | next node; finally the freshest node | – | – |
//! | a redirect; 501 to a read | an error once another node serves the read; of a write, none | next node | next node, same key | outcome unknown |
//! | 409 `key_in_progress`, or without a code after an earlier attempt | none | – | ask again | – |
//! | the browser refuses to send it | none | report | report | report |
//! | 2xx, other 4xx | alive | return | return | return |
//!
//! [`outcome::Outcome::of_check`] classifies the answers to probes.
//!
//! A call's first retry is free if the node that it goes to is known to be healthy. So is the first that takes a write to the
//! node which has taken the last one, or to a node which is avoided for its reads (`calls::avoided`). Other retries normally
//! cost a token of the retry budget (`pay_for_retry`). Without one, a write goes to that last node, and otherwise a call waits.
//!
//! Where reads need a leader, no node serves them during an election. If a node was lost a moment ago, such reads wait, and
//! one at a time is sent again until one is served (`calls::election`). When no node is usable, one that responds is asked
//! before one that does not (`reachability`).
//!
//! # Slow links
//!
//! A wait counts against a node only as far as the link does not explain it (`link`). A response that keeps arriving
//! gets more time (`calls::transfer`). The driver reports the parts of a body with [`Failover::body_arrived`].
//!
//! # States of the cluster
//!
//! - *Degraded*: some nodes are usable, others are not.
//! - *Panic*: no node is usable, but at least one is only suspected.
//! - *Outage*: every node has failed. Background work is parked, and the nodes are probed one at a time.
//! - *Local fault*: not even the page's own origin can be reached. No failure counts against a node, calls go to the nodes in turn,
//!   and any answer from anywhere ends this state.
//!
//! In a panic and in an outage, `max_attempts` limits the attempts of a call. A call that has no node left to try normally
//! waits for a *recheck*, one more round of probes, before it fails (`calls::recheck`).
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
//! | **a call**: its specification, its attempts, its result | [`call`], [`trace`] |
//! | … from submission to completion | `calls`, which has a map of its own |
//! | … what an answer means (the table above) | [`outcome`] |
//! | **a node**: everything known about one node | [`node`] |
//! | … its state, with every transition | `state`, `health` |
//! | … what it reports about itself | [`report`], `throttle` |
//! | … its measurements | [`stats`], [`latency`], `load`, `traffic`, `time_to_first_byte`, `reachability` |
//! | … whether it serves, whatever its probes say | `trial_state` |
//! | **the nodes**: the list, their addresses | `list`, [`node_url`] |
//! | … how suitable each is and why | `selection`, [`explain`] |
//! | … which is the current one, and which the leader | `current_node`, `leadership` |
//! | … which cluster they belong to, and which addresses are one node | `identity` |
//! | … which working nodes are avoided nevertheless | `slowness` with `speed`, `ejection` with `success_rate`, `flapping`, `maintenance` |
//! | **the link** that all requests share | `link` |
//! | **probes** | `probing`, `probe_schedule`, `probe_deadline` |
//! | … failures that event streams reveal before a probe does | `stream_loss` |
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
mod current_node;
mod deprecated;
mod ejection;
pub mod event;
pub mod explain;
mod flapping;
mod health;
mod identity;
pub mod ids;
pub mod journal;
pub mod latency;
mod leadership;
mod link;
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
mod probe_deadline;
mod probe_schedule;
mod probing;
pub mod random;
mod reachability;
pub mod read_index;
pub mod report;
mod selection;
mod slowness;
pub mod snapshot;
#[doc(hidden)]
pub mod sort;
mod speed;
mod state;
pub mod stats;
mod stream_loss;
mod success_rate;
mod throttle;
pub mod time;
mod time_to_first_byte;
mod timers;
pub mod trace;
mod traffic;
mod trial_state;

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
