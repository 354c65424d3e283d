//! The record of what went wrong with the cluster, and the alerts about it.
//!
//! [`log`] and [`booking_stop`] turn the journal into incidents, and [`store`] keeps them in the browser. [`alerts`] tells an
//! operator who is looking elsewhere.

pub mod alert_rules;
pub mod alerts;
pub mod booking_stop;
pub mod log;
pub mod store;
mod words;
