//! The format in which maintenance, a node that is cut off and the loss of a gateway are stored. They have no notes.

use serde::{Deserialize, Serialize};
use status_record::{End, Incident, Kind};

use crate::browser::storage::{Json, Key, keys};

/// Newest first.
const EPISODES: Key<Vec<Episode>> = keys::EPISODES.typed();
/// How many are kept.
const MOST_KEPT: usize = 200;

impl Json for Vec<Episode> {}

/// The id of a node, or the origin of a gateway.
#[derive(Clone, Debug, Deserialize, PartialEq, Serialize)]
#[serde(rename_all = "kebab-case")]
enum Subject {
    Maintenance(String),
    Gateway(String),
    CutOff(String),
}

#[derive(Clone, Debug, Deserialize, PartialEq, Serialize)]
struct Episode {
    subject: Subject,
    began_ms: u64,
    ended_ms: Option<u64>,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    is_found_ended: bool,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    is_found_begun: bool,
    by: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    reason: Option<String>,
    said_ms: Option<u64>,
}

pub(crate) const fn is_episode(kind: Kind) -> bool {
    matches!(kind, Kind::Maintenance | Kind::Gateway | Kind::CutOff)
}

pub(super) fn load() -> impl Iterator<Item = Incident> {
    EPISODES.read().into_iter().flatten().map(Episode::into_incident)
}

/// Stores incidents in place of their earlier versions. Other tabs may have stored others.
pub(super) fn save(incidents: &[Incident]) {
    let mut all = EPISODES.read().unwrap_or_default();
    for episode in incidents.iter().filter_map(Episode::of) {
        all.retain(|known| !episode.replaces(known));
        all.insert(all.partition_point(|known| known.began_ms > episode.began_ms), episode);
    }

    all.truncate(MOST_KEPT);
    EPISODES.write(&all);
}

impl Episode {
    fn of(incident: &Incident) -> Option<Self> {
        let machine = incident.subject.first()?.clone();
        let subject = match incident.kind {
            Kind::Maintenance => Subject::Maintenance(machine),
            Kind::Gateway => Subject::Gateway(machine),
            Kind::CutOff => Subject::CutOff(machine),
            _ => return None,
        };

        Some(Self {
            subject,
            began_ms: incident.began,
            ended_ms: incident.ended,
            is_found_ended: matches!(incident.end, Some(End::Unseen | End::Removed)),
            is_found_begun: incident.is_beginning_unseen,
            by: incident.by.clone(),
            reason: incident.reason.clone(),
            said_ms: incident.announced,
        })
    }

    fn into_incident(self) -> Incident {
        let (kind, machine) = match self.subject {
            Subject::Maintenance(node) => (Kind::Maintenance, node),
            Subject::Gateway(origin) => (Kind::Gateway, origin),
            Subject::CutOff(node) => (Kind::CutOff, node),
        };

        Incident {
            ended: self.ended_ms,
            end: self.is_found_ended.then_some(End::Unseen),
            is_beginning_unseen: self.is_found_begun,
            by: self.by,
            reason: self.reason,
            announced: self.said_ms,
            ..Incident::new(kind, vec![machine], self.began_ms)
        }
    }

    fn replaces(&self, known: &Self) -> bool {
        let is_announced_alike = self.said_ms.is_some() && known.said_ms == self.said_ms;
        known.subject == self.subject
            && (known.ended_ms.is_none() || known.began_ms == self.began_ms || is_announced_alike)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_an_earlier_build_has_stored_opens_and_is_written_back_unchanged() {
        let stored = r#"[{"subject":{"maintenance":"http://127.0.0.1:15103"},"began_ms":1798331325884,"ended_ms":1798331326369,"by":"Alice Tremblay","said_ms":1798331325884}]"#;
        let episodes: Vec<Episode> = serde_json::from_str(stored).unwrap();
        let again: Vec<_> = episodes.into_iter().filter_map(|episode| Episode::of(&episode.into_incident())).collect();
        assert_eq!(serde_json::to_string(&again).unwrap(), stored);
    }

    #[test]
    fn each_kind_of_episode_is_read_back_with_its_reason_and_an_end_that_nobody_saw() {
        for kind in [Kind::Maintenance, Kind::Gateway, Kind::CutOff] {
            let incident = Incident {
                ended: Some(20),
                end: Some(End::Unseen),
                is_beginning_unseen: true,
                reason: Some("disk".into()),
                announced: Some(9),
                ..Incident::new(kind, vec!["a".into()], 10)
            };
            assert!(is_episode(kind));
            assert_eq!(Episode::of(&incident).map(Episode::into_incident), Some(incident));
        }
    }

    #[test]
    fn an_episode_replaces_its_earlier_version_and_no_other_one() {
        let episode = |node: &str, began, ended, announced| {
            Episode::of(&Incident { ended, announced, ..Incident::new(Kind::Maintenance, vec![node.into()], began) })
                .unwrap()
        };
        let new = episode("a", 50, Some(60), None);
        assert!(new.replaces(&episode("a", 40, None, None)) && new.replaces(&episode("a", 50, Some(55), None)));
        assert!(!new.replaces(&episode("b", 50, None, None)) && !new.replaces(&episode("a", 10, Some(20), None)));
        assert!(episode("a", 50, None, Some(7)).replaces(&episode("a", 10, Some(20), Some(7))));
    }
}
