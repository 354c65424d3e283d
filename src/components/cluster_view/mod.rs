//! Who reaches whom, according to the nodes: [`watch`] asks them for their reports, [`words`] describes the findings, and
//! [`SituationBox`] displays the situation that follows from them. `driver` runs the monitor that decides it.

mod driver;
mod gateways;
mod situation_box;
pub mod watch;
pub mod words;

pub(crate) use driver::use_monitor;
pub(crate) use gateways::LostGateways;
pub use situation_box::SituationBox;
pub use watch::{Watch, use_watch};
