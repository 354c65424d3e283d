//! The wording of incidents: what happened, and what travellers noticed. Pure functions.

use std::sync::Arc;

use crate::i18n::incidents::incidents;
use crate::i18n::maintenance::maintenance;
use crate::i18n::problems::problems;
use crate::incidents::log::{Incident, IncidentEnd, IncidentKind};
use crate::incidents::record::Topic;
use crate::incidents::words::{lasted, matter};
use crate::situation::words::with_article;

/// An incident in words.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Summary {
    pub what: String,
    /// What travellers noticed or, for a stop of bookings, the nodes that were down.
    pub effect: String,
}

/// Returns the positions in the list of the affected nodes that are still in it, as "0,2".
pub fn indexes(incident: &Incident, urls: &[Arc<str>]) -> String {
    positions(incident, urls).iter().map(usize::to_string).collect::<Vec<_>>().join(",")
}

fn positions(incident: &Incident, urls: &[Arc<str>]) -> Vec<usize> {
    let position = |node: &String| urls.iter().position(|known| **known == **node);
    incident.nodes.iter().filter_map(position).collect()
}

/// Returns the affected nodes. If one has left the list, they are named by their addresses.
fn names(incident: &Incident, urls: &[Arc<str>]) -> String {
    let mut known = positions(incident, urls);
    known.sort();
    if known.len() == incident.nodes.len() { with_article(&known) } else { incident.nodes.join(", ") }
}

/// Describes `incident`. Another one of `all` may be the stop of bookings that it caused.
pub fn summary(incident: &Incident, all: &[Incident], urls: &[Arc<str>]) -> Summary {
    let nodes = names(incident, urls);
    let end = |one: &Incident| one.ended_ms.unwrap_or(u64::MAX);
    let overlaps = |topic| {
        all.iter()
            .any(|other| other.topic() == topic && other.began_ms <= end(incident) && incident.began_ms <= end(other))
    };
    let has_gap =
        incident.end == Some(IncidentEnd::FoundWell) || overlaps(Topic::Unwatched) || overlaps(Topic::Network);

    // Earlier versions recorded outages. A stop of bookings is listed once, with its own length.
    let what = match incident.kind {
        IncidentKind::Outage if !incident.is_open() && !overlaps(Topic::Stopped) => incidents().outage.to_owned(),
        _ => matter(incident.topic(), incident.is_open(), &nodes, incident.nodes.len()),
    };
    let effect = match incident.kind {
        IncidentKind::Network | IncidentKind::Outage => String::new(),
        _ if has_gap => problems().partly_watched.to_owned(),
        IncidentKind::Stopped => nodes,
        _ if incident.is_open() || overlaps(Topic::Stopped) => String::new(),
        _ => problems().no_stop_seen.to_owned(),
    };
    Summary { what, effect }
}

/// Returns for how long an incident has lasted. If nobody saw its end, that is an upper bound.
pub fn length(incident: &Incident, now_ms: u64) -> String {
    let length = lasted(incident.duration(now_ms).as_millis() as u64, incident.is_open());
    if incident.end == Some(IncidentEnd::FoundWell) { maintenance().at_most.fill([&length]) } else { length }
}

/// Returns the value for `data-testid`.
pub fn test_id(incident: &Incident) -> String {
    (if incident.topic() == Topic::Unwatched { "unwatched" } else { "incident" }).to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::i18n::{Lang, speaking};

    fn incident(kind: IncidentKind, nodes: &[&str], began_ms: u64, ended_ms: Option<u64>) -> Incident {
        let nodes = nodes.iter().map(|node| (*node).to_owned()).collect();
        Incident { nodes, ended_ms, ..Incident::new(kind, began_ms) }
    }

    #[test]
    fn an_incident_says_what_happened_and_what_travellers_noticed() {
        let urls: Vec<Arc<str>> = ["http://a", "http://b", "http://c"].map(Arc::from).into();
        let down = incident(IncidentKind::NodeFailed, &["http://c", "http://a"], 10, Some(90));
        let stop = incident(IncidentKind::Stopped, &["http://a", "http://c"], 40, Some(80));
        let before = incident(IncidentKind::NodeFailed, &["http://b"], 1, Some(5));
        let all = [down.clone(), stop.clone(), before.clone()];
        let summarised = |lang, one: &Incident| {
            let Summary { what, effect } = speaking(lang, || summary(one, &all, &urls));
            format!("{what} – {effect}").replace('\u{a0}', " ")
        };
        assert_eq!(summarised(Lang::En, &down), "Nodes 0 and 2 were down – ", "the stop is listed once");
        assert_eq!(summarised(Lang::En, &stop), "Bookings stopped – nodes 0 and 2");
        assert_eq!(summarised(Lang::Fr, &before), "Le nœud 1 était en panne – aucun arrêt des réservations constaté");
        assert_eq!(indexes(&down, &urls), "2,0");
    }

    #[test]
    fn an_open_incident_is_told_in_the_present_and_a_node_that_left_the_list_by_its_address() {
        let open = incident(IncidentKind::NodeFailed, &["http://gone"], 10, None);
        let summary = speaking(Lang::En, || summary(&open, &[], &["http://a".into()]));
        assert_eq!((&*summary.what, &*summary.effect), ("http://gone is down", ""));
    }
}
