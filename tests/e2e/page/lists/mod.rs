//! Tests lists that are long, partly invalid or old, and what following them costs.

pub mod long_lists;
pub mod partial;
pub mod traffic;
