//! Tests the pages of researchers.

pub mod lab;
pub mod live;
pub mod observer;
pub mod results;
pub mod single_numbers;
