//! Tells the operator about addresses of the site that the options lack.

use std::collections::BTreeSet;
use std::sync::Mutex;

use crate::locked;

/// Anybody can send any address, so their number and length are limited.
const MAX_ADDRESSES: usize = 64;
const MAX_CHARACTERS: usize = 200;

/// The addresses that have been logged.
#[derive(Default)]
pub struct Strangers(Mutex<BTreeSet<String>>);

impl Strangers {
    /// Logs the `line` about an address, unless that has been done.
    pub fn report(&self, address: &str, line: impl FnOnce(&str) -> String) {
        let mut logged = locked(&self.0);
        if logged.len() == MAX_ADDRESSES {
            return;
        }
        let address: String = address.chars().filter(char::is_ascii_graphic).take(MAX_CHARACTERS).collect();
        if logged.insert(address.clone()) {
            tracing::warn!("{}", line(&address));
            if logged.len() == MAX_ADDRESSES {
                tracing::warn!("Further unlisted addresses are not logged until the next SIGHUP.");
            }
        }
    }
}
