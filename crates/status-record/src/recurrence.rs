//! A problem that comes and goes is summarised as one incident. The record keeps each occurrence, because availability
//! is counted from them.

use crate::{Incident, Kind};

/// Returns the incidents to list: all but the occurrences of a problem that is listed as a whole. One with a note stays.
pub fn listed(all: &[Incident]) -> Vec<&Incident> {
    let wholes: Vec<&Incident> = all.iter().filter(|one| matches!(one.kind, Kind::Unstable | Kind::LinkCut)).collect();
    let is_occurrence = |one: &Incident| wholes.iter().any(|whole| one.is_occurrence_of(whole));
    all.iter().filter(|one| !one.note.is_empty() || !is_occurrence(one)).collect()
}
