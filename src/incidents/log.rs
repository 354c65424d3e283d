//! Incidents: groups the journal into what an operator regards as one incident, from the first symptom until the last
//! affected node has recovered. This module is pure: it turns journal entries into incidents.

mod tests;

use std::collections::BTreeSet;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::api_service::export::reason_word;
use crate::api_service::failover::{Duration, Entry, JournalEvent, NodeState};

/// The kind of an incident at its worst.
#[derive(Clone, Copy, Debug, Deserialize, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum IncidentKind {
    /// A node works, but is much slower than the others.
    Slow,
    /// A node failed.
    NodeFailed,
    /// Every node failed.
    Outage,
    /// Neither a node nor the page's own origin could be reached: the site's server or the user's network failed.
    Network,
    /// Nobody could book a seat. Such an incident stands beside those of the nodes.
    Stopped,
}

impl IncidentKind {
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Slow => "slow",
            Self::NodeFailed => "node-failed",
            Self::Outage => "outage",
            Self::Network => "network",
            Self::Stopped => "stopped",
        }
    }
}

/// How an incident ended.
#[derive(Clone, Copy, Debug, Deserialize, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum IncidentEnd {
    /// Every affected node answered its health checks again.
    Recovered,
    /// An operator reset the failures, and the nodes answered afterwards.
    Reset,
    /// The last affected node was removed from the list.
    Removed,
    /// The incident was open when the page was closed, and its nodes were healthy when a page was opened again.
    FoundWell,
}

impl IncidentEnd {
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Recovered => "recovered",
            Self::Reset => "reset",
            Self::Removed => "removed",
            Self::FoundWell => "found-well",
        }
    }
}

/// The period in which one node was affected. Times are in milliseconds since 1970.
#[derive(Clone, Debug, Deserialize, PartialEq, Eq, Serialize)]
pub struct AffectedPeriod {
    pub node: String,
    pub from_ms: u64,
    /// `None` while the node is affected.
    pub to_ms: Option<u64>,
}

/// One incident. Times are in milliseconds since 1970.
#[derive(Clone, Debug, Deserialize, PartialEq, Eq, Serialize)]
pub struct Incident {
    /// When the incident began. This identifies it.
    pub began_ms: u64,
    /// `None` while the incident is open.
    pub ended_ms: Option<u64>,
    pub kind: IncidentKind,
    /// The base URLs of the affected nodes, in the order in which they were affected.
    pub nodes: Vec<String>,
    /// The export identifier of the first known reason.
    pub cause: Option<String>,
    /// The number of requests that moved from one of its nodes to another.
    pub moved: u32,
    /// The number of calls that ended without an answer while the incident was open.
    pub failed: u32,
    /// The longest time that one of these requests or calls had waited.
    pub longest_ms: Option<u64>,
    pub end: Option<IncidentEnd>,
    pub periods: Vec<AffectedPeriod>,
    /// How long no node at all was usable; `None` if there was no complete outage, or while the first one lasts.
    #[serde(default)]
    pub outage_ms: Option<u64>,
    /// Whether no node at all is usable now.
    #[serde(default)]
    pub is_outage: bool,
    /// The operator's note.
    #[serde(default)]
    pub note: String,
}

impl Incident {
    /// How long an incident is stored.
    pub const KEPT: Duration = Duration::from_secs(90 * 24 * 3_600);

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

/// Maximum number of periods that are stored for one incident. Nodes that keep failing would otherwise fill the
/// storage.
const MAX_PERIODS: usize = 500;

/// Groups the entries of one journal into incidents.
#[derive(Debug, Default)]
pub struct IncidentLog {
    last: Option<Incident>,
    /// The nodes that are not usable at present, followed by those that are slow.
    failing: BTreeSet<Arc<str>>,
    slow: BTreeSet<Arc<str>>,
    local_fault: bool,
    /// The nodes whose failure the core has taken back, by making them unknown.
    cleared: BTreeSet<Arc<str>>,
    /// The nodes in maintenance.
    planned: Vec<Arc<str>>,
    /// The failures were reset, and no node has failed since.
    reset: bool,
    /// When the page was opened; `None` if it does not matter.
    opened_ms: Option<u64>,
    /// The incident was already open when an earlier page was closed, and nothing is known about the time since.
    resumed: bool,
    /// Whether `last` may have changed since [`IncidentLog::take_changed`].
    changed: bool,
    /// Earlier incidents that have changed since then.
    finished: Vec<Incident>,
}

impl IncidentLog {
    /// Creates the log of a page that was opened at `opened_ms`.
    pub fn since(opened_ms: u64) -> Self {
        Self { opened_ms: Some(opened_ms), ..Self::default() }
    }

    /// Continues an open incident. `left` means that no page has observed the nodes since an earlier one was closed.
    pub fn resume(&mut self, incident: Incident, left: bool) {
        let open = |trouble: &&AffectedPeriod| trouble.to_ms.is_none();
        self.failing =
            crate::sorted::inserted(incident.periods.iter().filter(open).map(|trouble| Arc::from(&*trouble.node)));
        self.resumed = left;
        self.last = Some(incident);
    }

    /// Records that an affected node of a continued incident is not failed, but slow.
    pub fn is_still_slow(&mut self, node: &Arc<str>) {
        if self.failing.remove(node) {
            self.slow.insert(Arc::clone(node));
        }
    }

    /// Returns the incidents that may have changed since the last call and should be reported. This copies them, so it
    /// is not called for every entry: when many nodes fail at once, there are hundreds of entries a second.
    pub fn take_changed(&mut self, now_ms: u64) -> Vec<Incident> {
        self.resume_slowness();
        let opened_ms = self.opened_ms;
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

    /// Processes a journal entry that was written at `at_ms`.
    pub fn observe(&mut self, entry: &Entry, at_ms: u64) {
        match &entry.event {
            JournalEvent::NodeChanged { node, .. } | JournalEvent::FoundSlow { node, .. }
                if self.planned.contains(node) =>
            {
                return;
            }
            JournalEvent::NodeChanged { node, to, reason, .. } => {
                if *to == NodeState::Unknown {
                    self.cleared.insert(Arc::clone(node));
                } else {
                    self.cleared.remove(node);
                }
                if to.usable() {
                    self.failing.remove(node);
                    self.period_ended(node, at_ms);
                } else if *to != NodeState::Probing && self.failing.insert(Arc::clone(node)) {
                    // A recheck begins no period: the node failed before, in a drill.
                    self.period_began(node, IncidentKind::NodeFailed, SUSPECTED.to_owned(), at_ms);
                }
                // This page has seen the node fail, and therefore sees it recover.
                self.resumed &= to.usable();
                self.reset &= *to != NodeState::Failed;
                if *to == NodeState::Failed {
                    self.separate_from_slowness();
                    if let Some(incident) = self.open().filter(|incident| !incident.failed_once()) {
                        incident.cause = reason.map(reason_word);
                    }
                    self.becomes(IncidentKind::NodeFailed);
                }
            }
            JournalEvent::FoundSlow { node, .. } if !self.slow.contains(node) => {
                self.slow.insert(Arc::clone(node));
                if self.open().is_none_or(|incident| incident.kind == IncidentKind::Slow) {
                    self.period_began(node, IncidentKind::Slow, SLOW.to_owned(), at_ms);
                }
            }
            JournalEvent::NoLongerSlow { node, .. } => {
                self.slow.remove(node);
                self.period_ended(node, at_ms);
            }
            JournalEvent::RequestMoved { from, waited, .. } => {
                if let Some(incident) =
                    self.open().filter(|incident| incident.nodes.iter().any(|node| **node == **from))
                {
                    incident.moved += 1;
                    incident.longest_ms = incident.longest_ms.max(Some(millis(*waited)));
                }
            }
            JournalEvent::CallFailed { waited, .. } => {
                if let Some(incident) = self.open() {
                    incident.failed += 1;
                    incident.longest_ms = incident.longest_ms.max(Some(millis(*waited)));
                }
            }
            JournalEvent::OutageBegan => {
                self.becomes(IncidentKind::Outage);
                self.open().into_iter().for_each(|incident| incident.is_outage = true);
            }
            JournalEvent::OutageEnded { lasted } => {
                if let Some(incident) = self.last.as_mut().filter(|last| last.is_outage) {
                    incident.is_outage = false;
                    incident.outage_ms = Some(incident.outage_ms.unwrap_or_default() + millis(*lasted));
                }
            }
            JournalEvent::LocalFaultBegan => {
                // The nodes have just been reset to unknown, because they are not to blame.
                self.local_fault = true;
                self.retract_failures(at_ms);
                if self.open().is_none() {
                    self.begin(IncidentKind::Network, "network".to_owned(), at_ms);
                }
                self.becomes(IncidentKind::Network);
            }
            JournalEvent::LocalFaultEnded { .. } => {
                self.local_fault = false;
                self.end_if_over(Some(IncidentEnd::Recovered), at_ms);
            }
            JournalEvent::FailuresReset { .. } => self.reset |= self.open().is_some(),
            _ => return,
        }
        self.changed = true;
    }

    /// Sets the nodes in maintenance, whose absence is no incident from now on. Returns those that no longer are.
    pub(crate) fn set_planned(&mut self, planned: Vec<Arc<str>>, at_ms: u64) -> Vec<Arc<str>> {
        for node in &planned {
            if !(self.failing.remove(node) | self.slow.remove(node)) {
                continue;
            }
            self.changed = true;
            self.close_period(node, at_ms);
            let is_all = |last: &mut Incident| last.nodes.len() == 1 && last.duration(at_ms) < SETTLES_WITHIN;
            if self.last.take_if(is_all).is_none() {
                // The node has not recovered.
                self.end_if_over(None, at_ms);
            }
        }
        let before = std::mem::replace(&mut self.planned, planned);
        before.into_iter().filter(|node| !self.planned.contains(node)).collect()
    }

    /// Returns when the last incident began.
    pub(crate) fn began_ms(&self) -> Option<u64> {
        self.last.as_ref().map(|last| last.began_ms)
    }

    /// Handles an edit of the list of nodes: a removed node no longer belongs to the open incident.
    pub fn retain_listed(&mut self, is_listed: impl Fn(&str) -> bool, at_ms: u64) {
        let troubled = self.failing.iter().chain(&self.slow);
        let gone: Vec<Arc<str>> = troubled.filter(|node| !is_listed(node)).cloned().collect();
        if gone.is_empty() {
            return;
        }
        for node in gone {
            self.failing.remove(&node);
            self.slow.remove(&node);
            self.close_period(&node, at_ms);
        }
        self.end_if_over(Some(IncidentEnd::Removed), at_ms);
        self.changed = true;
    }

    /// Removes the failures that the core took back at `at_ms`. An incident that consisted of them becomes one of the
    /// network, and one that they had prolonged ends with its other nodes.
    fn retract_failures(&mut self, at_ms: u64) {
        let cleared = std::mem::take(&mut self.cleared);
        let Some(incident) = self.last.as_mut().filter(|last| last.ended_ms.is_none_or(|ended| ended == at_ms)) else {
            return;
        };
        incident.periods.retain(|period| period.to_ms != Some(at_ms) || !cleared.contains(&*period.node));
        let periods = &incident.periods;
        incident.nodes.retain(|node| !cleared.contains(&**node) || periods.iter().any(|period| period.node == *node));
        if incident.nodes.is_empty() {
            let failed = incident.failed;
            let Incident { began_ms, longest_ms, .. } = *incident;
            let cause = Some("network".to_owned());
            *incident = Incident { cause, failed, longest_ms, ..Incident::new(IncidentKind::Network, began_ms) };
        } else if !incident.is_open() {
            incident.ended_ms = periods.iter().filter_map(|period| period.to_ms).max();
            self.changed = true;
        }
    }

    /// Ends an incident of slowness where the present failures began, and gives them their own: a slow node was not down.
    fn separate_from_slowness(&mut self) {
        let Some(slow) = self.last.as_mut().filter(|last| last.is_open() && last.kind == IncidentKind::Slow) else {
            return;
        };
        let last_of = |node: &Arc<str>| slow.periods.iter().rfind(|period| period.node == **node).cloned();
        let mut failures: Vec<AffectedPeriod> = self.failing.iter().filter_map(last_of).collect();
        crate::sorted::by(&mut failures, |a, b| a.from_ms.cmp(&b.from_ms));
        // The beginning identifies an incident.
        let Some(at_ms) = failures.first().map(|first| first.from_ms).filter(|at_ms| *at_ms > slow.began_ms) else {
            return;
        };
        slow.periods.retain(|period| period.from_ms < at_ms);
        slow.periods.iter_mut().for_each(|period| period.to_ms = Some(period.to_ms.map_or(at_ms, |to| to.min(at_ms))));
        slow.nodes.retain(|node| slow.periods.iter().any(|period| period.node == *node));
        slow.ended_ms = Some(at_ms);
        let nodes = failures.iter().map(|period| period.node.clone()).collect();
        let (moved, failed) = (std::mem::take(&mut slow.moved), std::mem::take(&mut slow.failed));
        let (longest_ms, cause) = (slow.longest_ms.take(), Some(SUSPECTED.to_owned()));
        let new = Incident::new(IncidentKind::NodeFailed, at_ms);
        let new = Incident { nodes, cause, moved, failed, longest_ms, periods: failures, ..new };
        self.finished.extend(self.last.replace(new));
    }

    /// Begins an incident for the nodes that are slow after a failure has ended.
    fn resume_slowness(&mut self) {
        let Some(ended_ms) = self.last.as_ref().and_then(|last| Some(last.ended_ms?.max(last.began_ms + 1))) else {
            return;
        };
        for node in self.slow.clone() {
            self.period_began(&node, IncidentKind::Slow, SLOW.to_owned(), ended_ms);
            self.changed = true;
        }
    }

    /// Returns whether slow nodes keep the open incident from ending.
    fn is_about_slowness(&self) -> bool {
        self.last.as_ref().is_some_and(|last| last.kind == IncidentKind::Slow)
    }

    fn open(&mut self) -> Option<&mut Incident> {
        self.last.as_mut().filter(|last| last.is_open())
    }

    fn becomes(&mut self, kind: IncidentKind) {
        if let Some(incident) = self.open() {
            incident.kind = incident.kind.max(kind);
        }
    }

    fn begin(&mut self, kind: IncidentKind, cause: String, at_ms: u64) {
        (self.reset, self.resumed) = (false, false);
        let finished = self.last.take().filter(|last| self.changed && last.is_reportable());
        self.finished.extend(finished);
        self.last = Some(Incident { cause: Some(cause), ..Incident::new(kind, at_ms) });
    }

    fn period_began(&mut self, node: &Arc<str>, kind: IncidentKind, cause: String, at_ms: u64) {
        if self.open().is_none() {
            self.begin(kind, cause, at_ms);
        }
        if let Some(incident) = self.open() {
            if !incident.nodes.iter().any(|known| **known == **node) {
                incident.nodes.push(node.to_string());
            }
            if incident.periods.len() < MAX_PERIODS {
                incident.periods.push(AffectedPeriod { node: node.to_string(), from_ms: at_ms, to_ms: None });
            }
        }
    }

    fn period_ended(&mut self, node: &Arc<str>, at_ms: u64) {
        if self.failing.contains(node) || self.slow.contains(node) && self.is_about_slowness() {
            return;
        }
        self.close_period(node, at_ms);
        let end = match (self.resumed, self.reset) {
            (true, _) => IncidentEnd::FoundWell,
            (false, true) => IncidentEnd::Reset,
            (false, false) => IncidentEnd::Recovered,
        };
        self.end_if_over(Some(end), at_ms);
    }

    fn close_period(&mut self, node: &str, at_ms: u64) {
        for trouble in self.last.iter_mut().flat_map(|last| &mut last.periods) {
            if trouble.node == node {
                trouble.to_ms.get_or_insert(at_ms);
            }
        }
    }

    fn end_if_over(&mut self, end: Option<IncidentEnd>, at_ms: u64) {
        if !self.failing.is_empty() || !self.slow.is_empty() && self.is_about_slowness() || self.local_fault {
            return;
        }
        if let Some(incident) = self.open() {
            (incident.ended_ms, incident.end) = (Some(at_ms), end);
            incident.periods.iter_mut().for_each(|period| period.to_ms = period.to_ms.or(Some(at_ms)));
        }
    }
}

fn millis(duration: Duration) -> u64 {
    u64::try_from(duration.as_millis()).unwrap_or(u64::MAX)
}
