//! Tests the pages with other backends than the reference cluster as it is today.

pub mod older;
pub mod spring;
