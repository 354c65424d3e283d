//! A problem that comes and goes is summarised as one incident. The record keeps each occurrence, because availability
//! is counted from them.

use failover::Timestamp;
use monitor::Relapses;

use crate::incident::TOLERANCE_MS;
use crate::{Incident, Kind};

/// Returns the incidents to list: all but the occurrences of a problem that is listed as a whole. One with a note stays.
pub fn listed(all: &[Incident]) -> Vec<&Incident> {
    let wholes: Vec<&Incident> = all.iter().filter(|one| matches!(one.kind, Kind::Unstable | Kind::LinkCut)).collect();
    let is_occurrence = |one: &Incident| wholes.iter().any(|whole| one.is_occurrence_of(whole));
    all.iter().filter(|one| !one.note.is_empty() || !is_occurrence(one)).collect()
}

/// Returns whether these occurrences of one problem, the oldest first, mean that it has to be expected again.
pub(crate) fn recurs<'a>(occurrences: impl Iterator<Item = &'a Incident>, now_ms: u64) -> bool {
    let mut relapses = Relapses::default();
    // A wrong clock may have dated some in the future.
    for occurrence in occurrences.filter(|one| one.began <= now_ms.saturating_add(TOLERANCE_MS)) {
        let began = Timestamp::from_millis(occurrence.began);
        relapses.review(began);
        relapses.begin(began, began);

        if let Some(ended) = occurrence.ended.map(Timestamp::from_millis) {
            relapses.review(ended);
            relapses.end(ended);
        }
    }

    relapses.review(Timestamp::from_millis(now_ms));
    relapses.recurs()
}
