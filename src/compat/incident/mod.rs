//! [`IncidentLog`], which derives incidents from the journal alone. `status_record::Recorder` replaces it.

mod properties;
mod tests;
mod track;

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::api_service::export::reason_word;
use crate::api_service::failover::{Duration, Entry, FailureReason, JournalEvent, NodeState};
pub use crate::operator::storage::format::{
    StoredEnd as IncidentEnd, StoredIncident as Incident, StoredKind as IncidentKind, StoredPeriod as AffectedPeriod,
};
use track::Track;

impl Incident {
    /// How long an incident is stored.
    pub const KEPT: Duration = Duration::from_hours(90 * 24);

    /// Creates an incident that begins now, without any node.
    pub const fn new(kind: IncidentKind, began_ms: u64) -> Self {
        Self {
            began_ms,
            ended_ms: None,
            kind,
            nodes: Vec::new(),
            cause: None,
            moved: 0,
            failed: 0,
            longest_ms: None,
            end: None,
            periods: Vec::new(),
            outage_ms: None,
            is_outage: false,
            note: String::new(),
        }
    }

    /// Returns whether the incident has not ended yet.
    pub const fn is_open(&self) -> bool {
        self.ended_ms.is_none()
    }

    /// Returns the duration of the incident, up to `now_ms` if it is open.
    pub fn duration(&self, now_ms: u64) -> Duration {
        Duration::from_millis(self.ended_ms.unwrap_or(now_ms).saturating_sub(self.began_ms))
    }

    /// Returns what the incident is at present or, once it has ended, what it was at its worst.
    pub fn present_kind(&self) -> IncidentKind {
        match self.kind {
            IncidentKind::Outage if self.is_open() && !self.is_outage => IncidentKind::NodeFailed,
            kind => kind,
        }
    }

    /// Returns whether the incident should be reported. A suspicion that a health check cleared without affecting any
    /// request is not.
    fn is_reportable(&self) -> bool {
        self.kind != IncidentKind::NodeFailed || self.moved > 0 || self.failed > 0 || self.failed_once()
    }

    fn names(&self, node: &str) -> bool {
        self.nodes.iter().any(|known| known == node)
    }

    fn failed_once(&self) -> bool {
        self.cause.as_deref() != Some(SUSPECTED)
    }

    /// Returns whether this looks like a page that was busy while it opened: nodes seemed to time out, for a moment.
    fn is_slow_start(&self, opened_ms: u64, now_ms: u64) -> bool {
        let late = ["timed-out", "silent", SLOW, SUSPECTED].map(Some).contains(&self.cause.as_deref());
        late && self.began_ms < opened_ms.saturating_add(millis(OPENING)) && self.duration(now_ms) < OPENING
    }
}

/// How long a page on a slow machine may take to open. A node that only seemed to time out in this time, and for less
/// than this time, was healthy.
pub const OPENING: Duration = Duration::from_secs(10);

/// The placeholder for the cause while a node is only suspected.
const SUSPECTED: &str = "suspected";
const SLOW: &str = "slow";

/// An open incident is not reported before this age, at which the other nodes have said whether the absence is planned.
pub(crate) const SETTLES_WITHIN: Duration = Duration::from_secs(1);

/// Groups the entries of one journal into incidents.
#[derive(Debug, Default)]
pub struct IncidentLog {
    failures: Track,
    /// A slow node is not down, and has an incident of its own.
    slowness: Track,
    network: Track,
    /// The nodes that the core regards as slow, also while they are down.
    slow: BTreeSet<Arc<str>>,
    /// The nodes whose failure the core has taken back, by making them unknown.
    cleared: BTreeSet<Arc<str>>,
    /// The failures were reset, and no node has failed since.
    reset: bool,
    /// When the page was opened; `None` if it does not matter.
    opened_ms: Option<u64>,
}

impl IncidentLog {
    /// Creates the log of a page that was opened at `opened_ms`.
    pub fn since(opened_ms: u64) -> Self {
        Self { opened_ms: Some(opened_ms), ..Self::default() }
    }

    /// Continues an open incident. `left` means that no page has observed the nodes since an earlier one was closed.
    pub fn resume(&mut self, incident: Incident, left: bool) {
        self.track(incident.kind).resume(incident, left);
    }

    /// Records that a node is slow, although this log has not seen it become so.
    pub fn is_still_slow(&mut self, node: &Arc<str>) {
        self.slow.insert(Arc::clone(node));
    }

    /// Returns the incidents that may have changed since the last call and should be reported. This copies them, so it
    /// is not called for every entry: when many nodes fail at once, there are hundreds of entries a second.
    pub fn take_changed(&mut self, now_ms: u64) -> Vec<Incident> {
        let mut changed = self.slowness.take_changed(self.opened_ms, now_ms);
        changed.append(&mut self.failures.take_changed(self.opened_ms, now_ms));
        changed.append(&mut self.network.take_changed(self.opened_ms, now_ms));
        changed
    }

    /// Processes a journal entry that was written at `at_ms`.
    pub fn observe(&mut self, entry: &Entry, at_ms: u64) {
        match &entry.event {
            JournalEvent::NodeChanged { node, to, reason, .. } => self.node_changed(node, *to, *reason, at_ms),
            JournalEvent::FoundSlow { node, .. } => {
                self.slow.insert(Arc::clone(node));
                self.review_speed(node, at_ms);
            }
            JournalEvent::NoLongerSlow { node, .. } => {
                self.slow.remove(node);
                self.review_speed(node, at_ms);
            }
            JournalEvent::RequestMoved { from, waited, .. } => {
                if let Some(incident) = self.open().find(|incident| incident.names(from)) {
                    incident.moved += 1;
                    incident.longest_ms = incident.longest_ms.max(Some(millis(*waited)));
                }
            }
            JournalEvent::CallFailed { waited, .. } => {
                if let Some(incident) = self.open().next() {
                    incident.failed += 1;
                    incident.longest_ms = incident.longest_ms.max(Some(millis(*waited)));
                }
            }
            JournalEvent::OutageBegan => {
                if let Some(incident) = self.failures.open_mut() {
                    (incident.kind, incident.is_outage) = (IncidentKind::Outage, true);
                }
            }
            JournalEvent::OutageEnded { lasted } => {
                if let Some(incident) = self.failures.last_mut().filter(|last| last.is_outage) {
                    incident.is_outage = false;
                    incident.outage_ms = Some(incident.outage_ms.unwrap_or_default() + millis(*lasted));
                }
            }
            JournalEvent::LocalFaultBegan => {
                // The nodes have just been reset to unknown, because they are not to blame.
                self.retract_failures(at_ms);
                self.begin(IncidentKind::Network, "network", at_ms).hold_open(true);
            }
            JournalEvent::LocalFaultEnded { .. } => {
                self.network.hold_open(false);
                self.network.end_if_over(Some(IncidentEnd::Recovered), at_ms);
            }
            JournalEvent::FailuresReset { node } => {
                self.reset = true;
                self.forget_speed(&|one| node.as_deref().is_none_or(|node| node == one), IncidentEnd::Reset, at_ms);
            }
            JournalEvent::PreferenceChanged { node: Some(node) } => {
                self.forget_speed(&|one| one == &**node, IncidentEnd::Reset, at_ms);
            }
            _ => {}
        }
    }

    fn node_changed(&mut self, node: &Arc<str>, to: NodeState, reason: Option<FailureReason>, at_ms: u64) {
        if to == NodeState::Unknown {
            self.cleared.insert(Arc::clone(node));
        } else {
            self.cleared.remove(node);
        }
        if to.answers() {
            // An earlier page may have left the incident open. Earlier versions listed nodes in it.
            self.network.release_all(&|_| true, IncidentEnd::FoundWell, at_ms);
            self.network.recover(node, IncidentEnd::Recovered, at_ms);
        }
        if to.usable() {
            self.failures.recover(node, if self.reset { IncidentEnd::Reset } else { IncidentEnd::Recovered }, at_ms);
            return self.review_speed(node, at_ms);
        }
        self.reset &= self.failures.is_open() && to != NodeState::Failed;
        self.failures.witness();
        // A recheck begins no period: the node failed before, in a drill.
        if to != NodeState::Probing {
            self.begin(IncidentKind::NodeFailed, SUSPECTED, at_ms).affect(node, at_ms);
        }
        if to == NodeState::Failed {
            self.slowness.release(node, None, at_ms);
            if let Some(incident) = self.failures.open_mut().filter(|incident| !incident.failed_once()) {
                incident.cause = reason.map(reason_word);
            }
        }
    }

    /// Begins or ends the period in which a usable node is slow.
    fn review_speed(&mut self, node: &Arc<str>, at_ms: u64) {
        if self.slow.contains(node) {
            self.begin(IncidentKind::Slow, SLOW, at_ms).affect(node, at_ms);
        } else {
            self.slowness.recover(node, IncidentEnd::Recovered, at_ms);
        }
    }

    /// The core forgets the speed of a node that is reset, chosen or removed, and will never say that it keeps pace again.
    fn forget_speed(&mut self, is_meant: &dyn Fn(&str) -> bool, end: IncidentEnd, at_ms: u64) {
        self.slow.retain(|node| !is_meant(node));
        self.slowness.release_all(is_meant, end, at_ms);
    }

    /// Returns the first time from `at_ms` on at which no incident of this log began, because the beginning identifies one.
    pub(crate) fn free_from(&self, at_ms: u64) -> u64 {
        let taken = [self.failures.began_ms(), self.slowness.began_ms(), self.network.began_ms()];
        (at_ms..u64::MAX).find(|ms| !taken.contains(&Some(*ms))).unwrap_or(at_ms)
    }

    /// Handles an edit of the list of nodes: a removed node no longer belongs to the open incident.
    pub fn retain_listed(&mut self, is_listed: impl Fn(&str) -> bool, at_ms: u64) {
        self.failures.release_all(&|node| !is_listed(node), IncidentEnd::Removed, at_ms);
        self.forget_speed(&|node| !is_listed(node), IncidentEnd::Removed, at_ms);
    }

    /// Removes the failures that the core took back at `at_ms`. An incident that consisted of them becomes one of the
    /// network, and one that they had prolonged ends with its other nodes.
    fn retract_failures(&mut self, at_ms: u64) {
        let cleared = std::mem::take(&mut self.cleared);
        let Some(incident) = self.failures.last_mut().filter(|last| last.ended_ms.is_none_or(|ended| ended == at_ms))
        else {
            return;
        };
        incident.periods.retain(|period| period.to_ms != Some(at_ms) || !cleared.contains(&*period.node));
        let periods = &incident.periods;
        incident.nodes.retain(|node| !cleared.contains(&**node) || periods.iter().any(|period| period.node == *node));
        if incident.nodes.is_empty() {
            let failed = incident.failed;
            let Incident { began_ms, longest_ms, .. } = *incident;
            let cause = Some("network".to_owned());
            self.failures.discard_last();
            // One that may have been stored has to be replaced, and cannot merge into one that an earlier page has left open.
            if at_ms.saturating_sub(began_ms) >= millis(SETTLES_WITHIN) {
                self.network.end_if_over(None, began_ms);
            }
            return self.network.begin(Incident {
                cause,
                failed,
                longest_ms,
                ..Incident::new(IncidentKind::Network, began_ms)
            });
        }
        // The outage consisted of these failures.
        if !cleared.is_empty() && std::mem::take(&mut incident.is_outage) && incident.outage_ms.is_none() {
            incident.kind = IncidentKind::NodeFailed;
        }
        if !incident.is_open() {
            incident.ended_ms = periods.iter().filter_map(|period| period.to_ms).max();
        }
    }

    /// Returns the open incidents, the graver one first.
    fn open(&mut self) -> impl Iterator<Item = &mut Incident> {
        [&mut self.network, &mut self.failures, &mut self.slowness].into_iter().filter_map(Track::open_mut)
    }

    fn track(&mut self, kind: IncidentKind) -> &mut Track {
        match kind {
            IncidentKind::Slow => &mut self.slowness,
            IncidentKind::Network => &mut self.network,
            _ => &mut self.failures,
        }
    }

    /// Begins an incident unless one of its track is open, and returns the track.
    fn begin(&mut self, kind: IncidentKind, cause: &str, at_ms: u64) -> &mut Track {
        let incident = Incident { cause: Some(cause.to_owned()), ..Incident::new(kind, self.free_from(at_ms)) };
        let track = self.track(kind);
        track.begin(incident);
        track
    }
}

#[doc(hidden)]
impl crate::i18n::incidents::IncidentText {
    /// Returns how an incident ended.
    pub fn end(&self, end: IncidentEnd) -> &'static str {
        self.how_it_ended(end.into_end())
    }
}

fn millis(duration: Duration) -> u64 {
    u64::try_from(duration.as_millis()).unwrap_or(u64::MAX)
}
