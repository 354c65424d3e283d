//! `vcube-web` serves the application and the nodes of its cluster under one origin, so that browsers need no certificate
//! for each node, and the nodes no CORS. A running one is a *gateway*. A site may have several, which share no state.
//!
//! ```text
//! server: connections, TLS, limits ─▶ responder ─┬─ /node/0/…, /node/1/…   gateway: calls of the contract, to the nodes
//!                                                ├─ /health, /readyz, …    observer: what the monitor makes of the checks
//!                                                ├─ /status.json           record: what has happened
//!                                                ├─ /gateways.json         siblings: the checks of the other gateways
//!                                                └─ everything else        files: the site; siblings: another build
//! ```
//!
//! | module | contents |
//! |---|---|
//! | [`program`] | options, signals, the log, systemd |
//! | [`configuration`] | the nodes, the gateways and `/config.json`, from options and a file |
//! | `listing` | the keys by which pages name the machine that they mean |
//! | [`tls`] | loads a certificate |
//! | [`server`] | accepts connections, limits them, and ends them in an orderly way |
//! | `request`, `proxies` | reads a request, and finds out who has sent it |
//! | `responder` | decides who answers |
//! | [`files`] | the files of a site, with their compressed copies, types and caching |
//! | `siblings` | the other gateways: their checks, their lists of nodes, and the files of their build during an upgrade |
//! | `cors` | calls from the pages of other gateways |
//! | [`contract`] | the calls that reach a node |
//! | [`gateway`], `failure`, `cause` | passes a call to its node, and answers in place of a node that does not, with the reason |
//! | `headers` | which headers are passed on in either direction |
//! | `upstream` | the connections to a node |
//! | `check`, `node`, `attempts` | the evidence: health checks, reports on peers, and the outcomes of bookings |
//! | `observer` | runs the crate `monitor` on that evidence, and logs what changes |
//! | `record` | keeps and publishes the history |
//! | `metrics` | what Prometheus reads |
//! | `maintenance` | which nodes are out of service |

mod attempts;
mod cause;
mod check;
mod clock;
pub mod configuration;
pub mod contract;
mod cors;
mod failure;
pub mod files;
pub mod gateway;
mod headers;
mod listing;
mod maintenance;
mod metrics;
mod node;
mod observer;
pub mod program;
mod proxies;
mod record;
mod request;
mod responder;
pub mod server;
mod siblings;
#[cfg(test)]
mod testing;
pub mod tls;
mod upstream;

use std::sync::{Mutex, MutexGuard, PoisonError};

pub use configuration::Configuration;
pub use files::Files;
pub use server::Server;

/// Locks a mutex. A panic in one connection must not spread to all others.
fn locked<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
