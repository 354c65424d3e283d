//! The time in which nobody could book a seat, as an incident of its own. This module is pure.

use super::incident::{Incident, IncidentEnd, IncidentKind};
use crate::api_service::failover::Duration;

/// A shorter interruption is an election, or a page that was busy for a moment.
const NOTICED_AFTER: Duration = Duration::from_secs(2);

/// Observes whether bookings are possible.
#[derive(Debug, Default)]
pub struct BookingStop {
    last: Option<Incident>,
    /// The incident was already open when an earlier page was closed, and nothing is known about the time since.
    resumed: bool,
    /// Whether `last` may have changed since [`BookingStop::take_changed`].
    changed: bool,
    /// Whether `last` was reported. Its end is then reported too, even if that turns out to have been early.
    noticed: bool,
}

impl BookingStop {
    /// Continues an open incident. `left` means that no page has observed the cluster since an earlier one was closed.
    pub fn resume(&mut self, incident: Incident, left: bool) {
        (self.last, self.resumed, self.noticed) = (Some(incident), left, true);
    }

    /// Records that bookings have been impossible since `since_ms` because these nodes are down.
    pub fn stopped(&mut self, nodes: Vec<String>, since_ms: u64) {
        self.resumed = false;
        match self.last.as_mut().filter(|last| last.is_open()) {
            Some(open) => {
                let new: Vec<String> = nodes.into_iter().filter(|node| !open.nodes.contains(node)).collect();
                self.changed |= !new.is_empty();
                open.nodes.extend(new);
            }
            None => {
                // Some of the nodes may have been down since before the last stop ended.
                let since_ms = since_ms.max(self.last.as_ref().and_then(|last| last.ended_ms).unwrap_or_default());
                self.last = Some(Incident { nodes, ..Incident::new(IncidentKind::Stopped, since_ms) });
                (self.changed, self.noticed) = (true, false);
            }
        }
    }

    /// Records that bookings are possible.
    pub fn possible(&mut self, at_ms: u64) {
        if let Some(open) = self.last.as_mut().filter(|last| last.is_open()) {
            let end = if self.resumed { IncidentEnd::FoundWell } else { IncidentEnd::Recovered };
            (open.ended_ms, open.end) = (Some(at_ms.max(open.began_ms)), Some(end));
            self.changed = true;
        }
    }

    /// Returns the incident if it has changed since the last call and has lasted long enough to be noticed.
    pub fn take_changed(&mut self, now_ms: u64) -> Option<Incident> {
        let last = self.last.as_ref().filter(|_| self.changed)?;
        self.noticed |= last.duration(now_ms) >= NOTICED_AFTER;
        self.changed = !self.noticed && last.is_open();
        self.noticed.then(|| last.clone())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn nodes(names: &[&str]) -> Vec<String> {
        names.iter().map(|name| (*name).to_owned()).collect()
    }

    #[test]
    fn a_stop_of_bookings_is_one_incident_with_its_length_and_all_nodes_that_were_down() {
        let mut stop = BookingStop::default();
        stop.stopped(nodes(&["a", "b"]), 1_000);
        stop.stopped(nodes(&["b", "c"]), 1_000);
        assert!(stop.take_changed(4_000).is_some_and(|open| open.is_open() && open.nodes == ["a", "b", "c"]));
        assert_eq!(stop.take_changed(5_000), None, "nothing has changed");
        stop.possible(37_000);
        stop.possible(50_000);
        let ended = stop.take_changed(50_000);
        assert_eq!(
            ended.map(|one| (one.kind, one.duration(0))),
            Some((IncidentKind::Stopped, Duration::from_secs(36)))
        );
    }

    #[test]
    fn an_interruption_that_nobody_notices_is_none_and_one_that_lasts_is_reported_then() {
        let mut stop = BookingStop::default();
        stop.stopped(nodes(&["a"]), 1_000);
        assert_eq!(stop.take_changed(1_500), None);
        stop.possible(1_900);
        assert_eq!(stop.take_changed(9_000), None);
        stop.stopped(nodes(&["a"]), 20_000);
        assert_eq!(stop.take_changed(20_500), None);
        assert!(stop.take_changed(22_500).is_some());
    }

    #[test]
    fn a_stop_that_was_reported_is_ended_although_it_turns_out_to_have_been_short() {
        let mut stop = BookingStop::default();
        stop.stopped(nodes(&["a"]), 1_000);
        assert!(stop.take_changed(3_500).is_some());
        stop.possible(2_500);
        assert_eq!(stop.take_changed(4_000).and_then(|one| one.ended_ms), Some(2_500));
    }

    #[test]
    fn a_stop_that_was_over_when_a_page_was_opened_again_ends_as_found() {
        let mut stop = BookingStop::default();
        stop.resume(Incident::new(IncidentKind::Stopped, 1_000), true);
        stop.possible(60_000);
        assert_eq!(stop.take_changed(60_000).and_then(|one| one.end), Some(IncidentEnd::FoundWell));
    }
}
