//! Tests what all pages have in common: access, layout, addresses, times and bad input.

pub mod accessibility;
pub mod bad_input;
pub mod display;
pub mod frame;
pub mod header;
pub mod routes;
pub mod site_time;
pub mod surroundings;
