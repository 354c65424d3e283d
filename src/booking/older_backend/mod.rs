//! The ways around a backend that has only the required parts of the contract.

pub mod seat_labels;
pub mod vehicles;
pub mod whole_list;
