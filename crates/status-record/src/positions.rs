//! Incidents name machines by their keys, and the monitor by their positions in the list.

use std::collections::BTreeMap;

use crate::Incident;

/// Finds machines in a list. Searching it for each of a thousand nodes would block a page.
pub struct Positions<'a>(BTreeMap<&'a str, usize>);

impl<'a> Positions<'a> {
    pub fn of(keys: &'a [impl AsRef<str>]) -> Self {
        Self(failover::sort::collect(keys.iter().map(AsRef::as_ref).zip(0..)))
    }

    /// Returns the positions of the machines of an incident that are still in the list.
    pub fn of_subject(&self, incident: &Incident) -> Vec<usize> {
        incident.subject.iter().filter_map(|key| self.0.get(key.as_str()).copied()).collect()
    }
}
