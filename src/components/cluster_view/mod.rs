//! Who reaches whom, according to the nodes: [`watch`] asks them for their reports, [`words`] describes the findings, and
//! [`SituationBox`] displays the situation that follows from them. The evaluation is [`crate::situation`].

mod gateways;
mod situation_box;
pub mod watch;
pub mod words;

pub(crate) use gateways::LostGateways;
pub use situation_box::SituationBox;
pub use watch::{Watch, use_watch};
