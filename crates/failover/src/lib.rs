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
//! | current node | The node that reads go to first. |
//! | usable node | A node that may receive new calls: it is neither suspect, nor failed, nor of another cluster. |
//! | retry | Another attempt after one has failed; a *move* in public names. A *free* one costs no token of the retry budget. |
//! | hedge | A second attempt of a read, sent because the first is late. |
//! | hedge delay | How long a read waits for its first node before it is hedged. |
//! | rescue | A retry that does not wait for the attempt in flight, because its node has become suspect or has failed. |
//! | trial | A read that nobody waits for, sent to test whether a node serves. |
//! | link | The user's network connection, which all requests share. |
//!
//! # The way of a read whose node hangs
//!
//! The times are the defaults for a node that has answered at least 16 reads, 95 % of them within 50 ms. On a page that
//! has just opened, steps 2, 4 and 5 come after 100 to 300 ms, 400 ms and 800 ms.
//!
//! 1. **The read is sent.** [`Event::Submit`] leads to `advance` (`calls/lifecycle.rs`), which takes every step of a
//!    call. `choose_node` (`calls/choice.rs`) picks the current node, and `start_attempt` (`calls/attempts.rs`) emits
//!    [`Action::StartAttempt`] and sets the timers of the attempt. `on_attempt_timer` (`calls/timeouts.rs`) fires them.
//! 2. **After 50 ms it is hedged.** `hedge` (`calls/hedge.rs`) sends the read to a second node as well, which takes one of
//!    the three tokens of the hedge budget. New reads avoid the late node while the first attempt waits for it.
//! 3. **The second node answers.** `attempt_ended` (`calls/outcomes.rs`) completes the call with [`Action::Complete`].
//!    What becomes of the first attempt decides when the hang is noticed:
//!    - If the body is under 1,000 bytes, that attempt is *superseded*: it stays in flight for up to 2 s, and leads to
//!      step 4 (`supersede_attempt`).
//!    - If the body is larger (`abort_redundant_attempts`), or the late node shares its origin with another, the attempt
//!      is aborted and its node stays current. The next reads repeat steps 1 to 3 until the tokens are spent. The first
//!      read without a hedge then waits through steps 4 and 5, unless a regular probe has found the hang before.
//! 4. **After 200 ms the link is ruled out.** Unless a later request has been answered, `test_link_if_silent` (`link.rs`)
//!    probes the other nodes. If they are slow too, every limit grows instead of a node being blamed.
//! 5. **After 400 ms the node is suspect.** `suspect_silent_node` (`calls/timeouts.rs`) changes its state (`health.rs`), and
//!    another node becomes the current one (`selection.rs`). `rescue_calls_on` (`calls/rescue.rs`) sends the reads that
//!    still wait to another node.
//! 6. **A probe confirms the failure.** It starts within 250 ms, and `on_probe_timer` (`probing.rs`) lets it time out after
//!    1 s. The node has then failed, and is probed at intervals that grow from 1 s to 20 s.
//! 7. **The node answers a probe.** That only makes it *half-open* (`probe_succeeded` in `node/probes.rs`). The driver now
//!    sends it a trial: the read that it left unanswered.
//! 8. **It serves the trial.** `conclude_trial` (`calls/trial.rs`) puts it on *probation* for 5 to 30 s. It is probed every
//!    1 to 2 s, and clients do not return to it yet.
//! 9. **It is healthy again** with its first success after the probation (`succeeded` in `health.rs`). If it comes first in
//!    the order of preference, it becomes the current node again.
//!
//! The exceptions:
//!
//! - A node that has answered anything else since the read was sent is not suspected. A read that is neither hedged nor
//!   rescued waits 5 s for its timeout (`time_out_attempt`). `advance` then retries it, at most until its deadline of 10 s.
//! - Background reads are not hedged. Reads of a slow endpoint are not either, and their silence raises no suspicion.
//! - On a hidden page, the probes of steps 6 and 7 wait for the next call (`page.rs`).
//! - A node that fails again soon gets a longer probation, and is avoided for 1 to 10 minutes (`flapping.rs`).
//!
//! # Invariants
//!
//! - The package depends on `std` alone. It uses no browser API, no async, no global state and no threads.
//! - It reads no clock, and its only source of randomness is its seed: the same seed and the same events
//!   produce the same actions, natively and in wasm. For this reason it uses neither `HashMap`, whose
//!   iteration order varies, nor `exp`, `ln` and `powf`, whose results differ between platforms.
//! - State that belongs together is a struct with its own methods.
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
//!     │                    ▲  ▲    probe succeeds             │
//!     │ failure            │  └───────────────────────────────┤ probe fails
//!     └──▶ Suspect         │ stable for a while               ▼
//!                      Recovering ──── failure ───────────▶ Failed ◀─┐
//!                          ▲                                  │ pause │ failure
//!                          └────── second success ─────── Probing ────┘
//! ```
//!
//! The diagram shows a node whose probes have failed. If calls have failed there too, as after a hang, a successful probe
//! only makes a trial due. "Probe succeeds" and "second success" then both mean that the node has served a call.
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
//! - *slow*: an attempt has been waiting for it longer than usual, or another node is much faster.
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
//! | attempt silent for its whole timeout | failure, unless others were answered | next node | next node, same key | outcome unknown |
//! | not the leader | none | next node | the leader | the leader |
//! | 500, or a body that does not parse | suspect after three in a row | next node, up to five | likewise, same key (500) | report |
//! | 503 | throttled; probed unless it says so itself | next node | next node | next node only if the node itself says so |
//! | 429 | throttled | next node | next node | report |
//! | 425 | stale | next node; finally the freshest node | – | – |
//! | a redirect; 501 to a read | an error once another node serves the read; of a write, none | next node | next node, same key | outcome unknown |
//! | 409 `key_in_progress`, or without a code after an earlier attempt | none | – | ask again | – |
//! | the browser refuses to send it | none | report | report | report |
//! | 2xx, other 4xx | alive | return | return | return |
//! | 404 to a probe after a report; 503 of somebody else | failure | – | – | – |
//!
//! A call's first retry is free if its node is known to be healthy. Every further one costs a token of the retry budget; a
//! call without a token waits. A call is hedged at most once, and normally rescued at most once. As long as one node
//! is usable, the others receive only probes and trial reads, except that a half-open node gets the calls that no usable
//! one could serve (`calls::recheck`).
//!
//! Where reads need a leader, no node serves them during an election. If a node was lost a moment ago, such reads wait, and
//! one at a time is sent again until one is served (`calls::election`). When no node is usable, one that responds is asked
//! before one that does not (`reachability`).
//!
//! # Slow links, and probes that mislead
//!
//! A wait counts against a node only as far as the link does not explain it (`link`). A response that is arriving is not
//! given up, and is requested from a second node only if the link has bandwidth to spare (`calls::transfer`). The driver
//! reports the parts of a body with [`Failover::body_arrived`].
//!
//! Where calls have failed, the step back from Suspect or Probing needs a served call: a successful probe only makes a
//! trial read due (`calls::trial`). The driver takes part with [`Failover::offer_trials`].
//!
//! # States of the cluster
//!
//! - *Degraded*: some nodes are usable, others are not.
//! - *Panic*: no node is usable, but at least one is only suspected. A call makes at most one retry.
//! - *Outage*: every node has failed. A call makes one attempt, background work is parked, and the nodes
//!   are probed one at a time.
//! - *Local fault*: not even the page's own origin can be reached. No node is blamed, calls go to the nodes in turn,
//!   and any answer from anywhere ends this state.
//!
//! In a panic and in an outage every node is probed once more, and a call fails only after this *recheck* has found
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
//! | **a call**: its specification, its attempts, its result | [`call`], [`trace`] |
//! | … from submission to completion | `calls`, which has a map of its own |
//! | … what an answer means (the table above) | [`outcome`] |
//! | **a node**: everything known about one node | [`node`] |
//! | … its state, with every transition of the diagram above | `state`, `health` |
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
