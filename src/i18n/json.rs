//! Describes why a file is not JSON.

use super::config::language;
use super::template::isolated;
use crate::config::text::Fault;

/// Returns a sentence with the place and the cause of a fault.
pub fn fault_text(fault: &Fault) -> String {
    fault.message(language()).text(isolated)
}
