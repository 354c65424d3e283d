//! The results of a drill: how long the failover took to detect the failure, to move, and to return.

use std::time::Duration;

use super::{Drill, DrillImpact};
use failover::{Entry, JournalEvent, Timestamp};

/// What has been observed of a drill so far, derived from the journal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Observation {
    /// The drill that is observed.
    pub drill: Drill,
    /// When the drill began, in milliseconds since 1970. Read once, because two conversions of the same time differ.
    pub began_ms: u64,
    /// Time from the start of the drill until the node was suspected or found slow; `None` while the failure is
    /// undetected.
    pub detected_after: Option<Duration>,
    /// Time from the start of the drill until another node was in use; `None` while the node is still in use, and
    /// when it never was.
    pub moved_after: Option<Duration>,
    /// When the drill ended.
    pub ended: Option<Timestamp>,
    /// Time from the end of the drill until the node was usable again; `None` before that, and when it was usable
    /// throughout.
    pub back_after: Option<Duration>,
    /// The effect on calls.
    pub impact: DrillImpact,
    is_node_usable: bool,
}

impl Observation {
    /// Starts the observation of a drill whose node is usable.
    pub fn new(drill: Drill, began_ms: u64) -> Self {
        Self {
            drill,
            began_ms,
            detected_after: None,
            moved_after: None,
            ended: None,
            back_after: None,
            impact: DrillImpact::default(),
            is_node_usable: true,
        }
    }

    /// Processes an entry of the journal. Entries have to be passed in order.
    pub fn observe(&mut self, entry: &Entry) {
        if entry.at < self.drill.began {
            return;
        }

        let url = &self.drill.url;
        let elapsed = entry.at.since(self.drill.began);
        match &entry.event {
            JournalEvent::NodeChanged { node, to, .. } if node == url => {
                self.is_node_usable = to.usable();
                if !self.is_node_usable {
                    self.record_detection(elapsed);
                } else if let Some(ended) = self.ended {
                    self.back_after.get_or_insert(entry.at.since(ended));
                }
            }
            JournalEvent::FoundSlow { node, .. } | JournalEvent::LowSuccessRate { node, .. } if node == url => {
                self.record_detection(elapsed);
            }
            JournalEvent::CurrentChanged { from, .. } if from == url && self.ended.is_none() => {
                self.moved_after.get_or_insert(elapsed);
            }
            _ => {}
        }
    }

    fn record_detection(&mut self, elapsed: Duration) {
        if self.ended.is_none() {
            self.detected_after.get_or_insert(elapsed);
        }
    }

    /// Records that the drill ended at `at` with this effect on calls.
    pub fn end(&mut self, at: Timestamp, impact: DrillImpact) {
        self.ended = Some(at);
        self.impact = impact;
    }

    /// Returns whether the observation is complete: the drill has ended, and the node is usable again.
    pub fn is_complete(&self) -> bool {
        self.ended.is_some() && self.is_node_usable
    }
}

#[cfg(test)]
mod tests {
    use super::super::DrillKind;
    use super::*;
    use failover::snapshot::Actor;
    use failover::{FailureReason, NodeState};

    const URL: &str = "http://a";

    fn observation() -> Observation {
        let began = Timestamp::from_millis(1_000);
        let until = Timestamp::from_millis(31_000);
        Observation::new(Drill { url: URL.into(), kind: DrillKind::Dead, began, until }, 0)
    }

    fn entry(ms: u64, event: JournalEvent) -> Entry {
        Entry { sequence: 0, at: Timestamp::from_millis(ms), event }
    }

    fn changed(ms: u64, node: &str, to: NodeState) -> Entry {
        let reason = Some(FailureReason::Network);
        entry(ms, JournalEvent::NodeChanged { node: node.into(), from: NodeState::Unknown, to, reason })
    }

    fn moved(ms: u64, from: &str) -> Entry {
        let to = "http://b".into();
        entry(ms, JournalEvent::CurrentChanged { from: from.into(), to, by: Actor::Automatic, waited: None })
    }

    #[test]
    fn an_observation_times_detection_failover_and_recovery() {
        let mut seen = observation();
        for entry in [
            changed(900, URL, NodeState::Suspect),
            changed(1_100, "http://b", NodeState::Suspect),
            changed(1_250, URL, NodeState::Suspect),
            moved(1_251, URL),
            changed(1_400, URL, NodeState::Failed),
        ] {
            seen.observe(&entry);
        }
        assert_eq!(seen.detected_after, Some(Duration::from_millis(250)));
        assert_eq!(seen.moved_after, Some(Duration::from_millis(251)));
        let impact = DrillImpact { calls: 3, failed: 0, longest: Some(Duration::from_millis(310)) };
        seen.end(Timestamp::from_millis(31_000), impact);
        assert!(!seen.is_complete());
        seen.observe(&changed(31_900, URL, NodeState::Probing));
        seen.observe(&changed(33_000, URL, NodeState::Recovering));
        seen.observe(&changed(60_000, URL, NodeState::Healthy));
        assert_eq!(seen.back_after, Some(Duration::from_secs(2)));
        assert!(seen.is_complete());
        assert_eq!(seen.impact, impact);
    }

    #[test]
    fn an_observation_ignores_failures_after_the_end_of_its_drill() {
        let mut seen = observation();
        seen.end(Timestamp::from_millis(11_000), DrillImpact::default());
        assert!(seen.is_complete(), "the node remained usable throughout");
        seen.observe(&changed(12_000, URL, NodeState::Suspect));
        seen.observe(&moved(12_000, URL));
        assert_eq!((seen.detected_after, seen.moved_after, seen.back_after), (None, None, None));
    }
}
