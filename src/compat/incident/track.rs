//! Incidents that follow each other: at most one is open, for as long as a node is affected.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::{AffectedPeriod, Incident, IncidentEnd, SETTLES_WITHIN};

/// Maximum number of periods that are stored for one incident. Nodes that keep failing would otherwise fill the
/// storage.
const MAX_PERIODS: usize = 500;

#[derive(Debug, Default)]
pub(super) struct Track {
    last: Option<Incident>,
    affected: BTreeSet<Arc<str>>,
    /// The incident was already open when an earlier page was closed, and nothing is known about the time since.
    resumed: bool,
    /// Whether `last` may have changed since [`Track::take_changed`].
    changed: bool,
    /// Earlier incidents that have changed since then.
    finished: Vec<Incident>,
    /// The incident stays open without an affected node.
    is_held: bool,
}

impl Track {
    pub(super) fn resume(&mut self, incident: Incident, left: bool) {
        let open = incident.periods.iter().filter(|period| period.to_ms.is_none());
        self.affected = open.map(|period| Arc::from(&*period.node)).collect();
        (self.last, self.resumed) = (Some(incident), left);
    }

    /// Records that this page has seen the trouble, and will therefore see its end.
    pub(super) fn witness(&mut self) {
        self.resumed = false;
    }

    pub(super) fn hold_open(&mut self, is_held: bool) {
        self.is_held = is_held;
    }

    pub(super) fn began_ms(&self) -> Option<u64> {
        self.last.as_ref().map(|last| last.began_ms)
    }

    pub(super) fn is_open(&self) -> bool {
        self.last.as_ref().is_some_and(Incident::is_open)
    }

    pub(super) fn last_mut(&mut self) -> Option<&mut Incident> {
        self.changed = true;
        self.last.as_mut()
    }

    pub(super) fn open_mut(&mut self) -> Option<&mut Incident> {
        if self.is_open() { self.last_mut() } else { None }
    }

    /// Begins `incident`, unless one is open.
    pub(super) fn begin(&mut self, incident: Incident) {
        if !self.is_open() {
            self.finished.extend(self.last.replace(incident).filter(|last| self.changed && last.is_reportable()));
            (self.resumed, self.changed) = (false, true);
        }
    }

    /// Forgets the last incident, which another track continues.
    pub(super) fn discard_last(&mut self) {
        self.last = None;
    }

    /// Adds a node to the open incident.
    pub(super) fn affect(&mut self, node: &Arc<str>, at_ms: u64) {
        if self.affected.insert(Arc::clone(node))
            && let Some(incident) = self.open_mut()
        {
            if !incident.names(node) {
                incident.nodes.push(node.to_string());
            }
            if incident.periods.len() < MAX_PERIODS {
                incident.periods.push(AffectedPeriod { node: node.to_string(), from_ms: at_ms, to_ms: None });
            }
        }
    }

    /// Ends the period of a node that is well again.
    pub(super) fn recover(&mut self, node: &str, end: IncidentEnd, at_ms: u64) {
        self.release(node, Some(if self.resumed { IncidentEnd::FoundWell } else { end }), at_ms);
    }

    /// Ends the period of a node, and with that of the last one the incident.
    pub(super) fn release(&mut self, node: &str, end: Option<IncidentEnd>, at_ms: u64) {
        self.affected.remove(node);
        for period in self.open_mut().into_iter().flat_map(|open| &mut open.periods) {
            if period.node == node {
                period.to_ms.get_or_insert(at_ms);
            }
        }
        self.end_if_over(end, at_ms);
    }

    /// Ends the periods of the affected nodes for which `goes` holds.
    pub(super) fn release_all(&mut self, goes: &dyn Fn(&str) -> bool, end: IncidentEnd, at_ms: u64) {
        let gone: Vec<Arc<str>> = self.affected.iter().filter(|node| goes(node)).cloned().collect();
        gone.iter().for_each(|node| self.release(node, Some(end), at_ms));
    }

    pub(super) fn end_if_over(&mut self, end: Option<IncidentEnd>, at_ms: u64) {
        if self.affected.is_empty()
            && !self.is_held
            && let Some(incident) = self.open_mut()
        {
            (incident.ended_ms, incident.end) = (Some(at_ms.max(incident.began_ms)), end);
        }
    }

    /// See [`IncidentLog::take_changed`](super::IncidentLog::take_changed). The page was opened at `opened_ms`.
    pub(super) fn take_changed(&mut self, opened_ms: Option<u64>, now_ms: u64) -> Vec<Incident> {
        let is_slow_start = |one: &Incident| opened_ms.is_some_and(|opened| one.is_slow_start(opened, now_ms));
        let mut changed = std::mem::take(&mut self.finished);
        changed.retain(|finished| !is_slow_start(finished));
        let Some(last) = self.last.as_ref().filter(|_| self.changed) else { return changed };
        // If it lasts, it is reported later.
        let is_early = is_slow_start(last) || last.is_open() && last.duration(now_ms) < SETTLES_WITHIN;
        self.changed = last.is_open() && is_early;
        if last.is_reportable() && !is_early {
            changed.push(last.clone());
        }
        changed
    }
}
