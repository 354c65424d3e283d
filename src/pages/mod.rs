//! One folder per page, with everything that only this page needs. A page that consists of a single file has no
//! folder.

pub mod admin;
pub mod bookings;
mod boot_routes;
pub mod chunks;
pub mod cluster;
pub mod forbidden;
#[cfg(feature = "gallery")]
pub mod gallery;
pub mod guide;
pub mod lab;
pub mod live;
pub mod login;
pub mod node;
pub mod not_found;
mod outline;
pub mod performance;
pub mod provider;
pub mod refusal;
pub mod research;
pub mod settings;
pub mod trips;
pub mod user;
