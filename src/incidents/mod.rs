//! The record of what went wrong with the cluster, and the alerts about it.
//!
//! [`record`] turns the problems of the monitor into incidents, and [`store`] keeps them in the browser. [`alerts`] tells an
//! operator who is looking elsewhere. A node in [`maintenance`] causes none: it is among the [`episodes`], as a lost gateway
//! and a node that is [`cut_off`] are.
//!
//! Gateways keep a record too, which is [`shared`] by all operators. [`list`] makes one list of it all.

pub mod alert_rules;
pub mod alerts;
pub(crate) mod clock;
pub(crate) mod cut_off;
pub(crate) mod episode_store;
pub(crate) mod episodes;
pub(crate) mod list;
pub mod log;
pub(crate) mod maintenance;
mod properties;
pub(crate) mod record;
pub(crate) mod shared;
pub mod store;
pub(crate) mod topic;
pub(crate) mod words;

use std::collections::BTreeMap;
use std::sync::Arc;

/// Returns the position of each address in `urls`. Searching the list for each of a thousand nodes would block the page.
pub(crate) fn positions_by_url(urls: &[Arc<str>]) -> BTreeMap<&str, usize> {
    urls.iter().map(|url| &**url).zip(0..).collect()
}
