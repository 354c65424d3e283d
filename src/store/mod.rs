//! Reactive state shared by pages. Each store is the only writer of its signals, also of the two that are handed out as
//! `RwSignal` (`NoticeStore::shown`, `SituationStore::reports`).

pub mod absence;
pub mod alert_rules;
pub mod alerts;
pub mod barrier;
pub mod cluster;
pub mod drills;
mod earlier;
pub mod early_draft;
pub mod handover;
pub mod incidents;
pub mod membership;
pub mod notice;
pub mod preference;
pub mod session;
pub mod settings;
pub mod site_copy;
pub mod situation;
pub mod theme;
