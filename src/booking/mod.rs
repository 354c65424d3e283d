//! Booking seats, as the pages of travellers, providers and administrators share it: an order from the click to its outcome,
//! the trips of a traveller, seat plans and reservations.

pub(crate) mod departure;
pub(crate) mod older_backend;
pub mod orders;
pub mod reservations;
pub mod seats;
pub mod trips;
