//! What gateways remember about the cluster. Each publishes its own record as [`Page`]s of `/status.json`. A browser keeps a
//! [`Replica`] of each, and combines them into one [`History`].
//!
//! This crate is pure, and internal to the programs of this repository. Times are in milliseconds since 1970.

mod format;
mod history;
mod replica;
mod spans;

pub use format::{CLOCK_HEADER, Entry, FORMAT, Kind, PATH, Page, Storage};
pub use history::{Event, FINDS_ALL_WITHIN_MS, History};
pub use replica::Replica;
pub use spans::{OPEN, Spans};
