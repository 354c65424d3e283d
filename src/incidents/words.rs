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
