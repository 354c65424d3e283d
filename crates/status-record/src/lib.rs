//! What is remembered about the cluster.
//!
//! ```text
//! monitor::Status ─▶ Recorder ─▶ incidents of this browser ──────────┐
//! monitor::Status ─▶ Recorder ─▶ a gateway's Pages ─▶ Replica ───────┴▶ History
//! ```
//!
//! | module | contents |
//! |---|---|
//! | `incident` | [`Incident`] and its [`Kind`] |
//! | `cause` | the words for why it happened |
//! | `timeline` | when bookings have succeeded and failed during one |
//! | `positions` | where its machines are in a list |
//! | `recorder` | turns the monitor's status into incidents, in a gateway and in a page |
//! | `recent` | the attempts that it remembers for one that is dated back |
//! | `resumption` | what a restarted gateway continues of them |
//! | `clock` | the time by which a gateway dates them |
//! | `format` | `/status.json`, in which a gateway publishes them |
//! | `replica` | what a browser has loaded of that |
//! | `witness`, `merge` | what follows from the records of all gateways |
//! | `refutation` | what the checks of one say against the record of another |
//! | `vouching` | when they say nothing against a node's instability |
//! | `history` | that, together with the incidents of the browser |
//! | `successes` | when travellers were served during an entry, by all records |
//! | `lockout` | when travellers were turned away at one gateway, and nobody booked at any |
//! | `outdated` | what a gateway keeps open only because it cannot see the end |
//! | `disproof` | what its checks have found although people were booking |
//! | `recurrence` | what is listed of a problem that comes and goes |
//! | `observations` | what a page's monitor takes from it |
//! | `gateways` | what its alerts take from it about the gateways |
//!
//! This crate is pure, and internal to the programs of this repository. Times are in milliseconds since 1970.

mod cause;
mod clock;
mod disproof;
mod format;
mod gateways;
mod history;
mod incident;
mod lockout;
mod merge;
mod observations;
mod outdated;
mod positions;
mod recent;
mod recorder;
mod recurrence;
mod refutation;
mod replica;
mod resumption;
mod spans;
mod successes;
mod timeline;
mod vouching;
mod witness;

pub use cause::{cause_of, reason_of};
pub use clock::{Adjustment, Agreement, Reading, RecordClock};
pub use format::{CLOCK_HEADER, Entry, FORMAT, MOST_NOTABLE, PATH, Page, Storage};
pub use history::{History, Reliance};
pub use incident::{End, Impact, Incident, Kind, Outage, Period, Requests, Source};
pub use positions::Positions;
pub use recorder::{Moment, Recorder};
pub use recurrence::listed;
pub use replica::{Machines, Replica};
pub use resumption::{LastRun, RESUMED_WITHIN_MS, charges_of, resume, resume_recorder};
pub use spans::{OPEN, Spans};
pub use timeline::Timeline;
