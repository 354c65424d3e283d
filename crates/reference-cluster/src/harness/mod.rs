//! The tools with which tests and demonstrations control a cluster: real processes, fault injection, a simple client,
//! and a web server.

pub mod client;
pub mod cluster;
#[doc(hidden)]
pub mod console;
pub mod events;
pub mod links;
pub mod many;
mod options;
pub mod ports;
pub mod proxy;
mod replacement;
mod slot;
pub mod static_site;
mod upkeep;
