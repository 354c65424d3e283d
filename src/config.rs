//! The configuration. The user's stored changes override `/config.json`, which overrides the defaults. Every rejected
//! value is reported with its reason: an invalid value in the file prevents the application from starting, whereas an
//! invalid stored change is replaced by the value of the file. The values and their reader are those of [`site_config`];
//! [`load`] describes how the file is loaded and when it may be missing.
//!
//! The list of nodes may change while the page is open. `rollout` decides when to read it again and whether to take it,
//! `roster` which machine is which, and `directory` holds the result, which the page reads through [`topology`].

pub(crate) mod directory;
pub mod load;
pub(crate) mod rollout;
pub(crate) mod roster;
pub mod topology;

use std::sync::Arc;

use site_config::Environment;

pub use site_config::{
    Bounds, Changes, Config, ConfigProblem, DEFAULT_MONITOR_REFRESH_MS, DEFAULT_NODES, DemoAccount,
    HEALTH_CHECK_INTERVAL_MS, MONITOR_REFRESH_MS, REQUEST_TIMEOUT_MS, SiteText, SiteTexts, text,
};

use crate::time::zone;

/// The accounts that the login page offers, provided in context.
#[derive(Clone, Debug, Default)]
pub struct DemoAccounts(pub Arc<[DemoAccount]>);

/// Parses the text of `/config.json`. `on_loopback` means that the page comes from the user's own machine, where a
/// missing list of nodes stands for a development cluster.
///
/// # Errors
/// Returns every invalid value with the reason.
pub fn parse(text: &str, on_loopback: bool) -> Result<Config, Vec<ConfigProblem>> {
    site_config::parse(text, Environment::new(on_loopback, zone::is_known))
}
