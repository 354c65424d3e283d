//! The wording for incidents.

use super::log::IncidentEnd;
use crate::i18n::incidents::IncidentText;

impl IncidentText {
    /// Returns how an incident ended.
    pub fn end(&self, end: IncidentEnd) -> &'static str {
        match end {
            IncidentEnd::Recovered => self.recovered,
            IncidentEnd::Reset => self.reset,
            IncidentEnd::Removed => self.removed,
            IncidentEnd::FoundWell => self.found_well,
        }
    }
}

/// Formats for how long something has lasted. While it goes on, it counts whole seconds like the row of a node.
pub(crate) fn lasted(ms: u64, is_open: bool) -> String {
    crate::words::whole_seconds((if is_open { ms } else { ms.saturating_add(500) } / 1_000).max(1))
}
