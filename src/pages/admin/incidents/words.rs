//! The wording of incidents: what happened, and what travellers noticed. Pure functions.

use std::sync::Arc;

use crate::api_service::failover::Duration;
use crate::config::topology;
use crate::i18n::chart::chart;
use crate::i18n::incidents::incidents;
use crate::i18n::maintenance::maintenance;
use crate::i18n::problems::problems;
use crate::i18n::record::record;
use crate::incidents::list::{Impact, Listed};
use crate::incidents::log::{Incident, IncidentEnd, IncidentKind};
use crate::incidents::positions_by_url;
use crate::incidents::topic::Topic;
use crate::incidents::words::{lasted, matter};
use crate::situation::words::{hosts, with_article};
use crate::words::{duration, reason_of_word};

/// Returns the positions in the list of the affected nodes that are still in it, as "0,2".
pub fn indexes(incident: &Incident, urls: &[Arc<str>]) -> String {
    positions(incident, urls).iter().map(usize::to_string).collect::<Vec<_>>().join(",")
}

fn positions(incident: &Incident, urls: &[Arc<str>]) -> Vec<usize> {
    let positions = positions_by_url(urls);
    incident.nodes.iter().filter_map(|node| positions.get(node.as_str()).copied()).collect()
}

/// Returns the affected nodes. If one has left the list, they are named by their addresses.
fn names(incident: &Incident, urls: &[Arc<str>]) -> String {
    let mut known = positions(incident, urls);
    known.sort();
    if known.len() == incident.nodes.len() {
        return with_article(&known);
    }

    let name = |id: &String| topology::name_of(id).unwrap_or_else(|| topology::describe(id));
    incident.nodes.iter().map(name).collect::<Vec<_>>().join(", ")
}

/// Returns what is or was the matter.
pub fn what(Listed { incident, topic, impact, .. }: &Listed, urls: &[Arc<str>]) -> String {
    // Earlier versions recorded outages. A stop of bookings is listed once, with its own length.
    if incident.kind == IncidentKind::Outage && !incident.is_open() && *impact != Impact::Unsaid {
        return incidents().outage.to_owned();
    }

    let nodes = match topic {
        Topic::Gateway => hosts(&incident.nodes).unwrap_or_default(),
        _ if incident.nodes.is_empty() => record().former_node.to_owned(),
        _ => names(incident, urls),
    };
    matter(*topic, incident.is_open(), &nodes, incident.nodes.len().max(1))
}

/// Returns what travellers noticed. A stop of bookings names the nodes that were down, and a maintenance who began it.
pub fn effect(listed: &Listed, urls: &[Arc<str>]) -> String {
    let mut parts = Vec::new();
    parts.extend(listed.by.as_ref().map(|by| maintenance().planned_by.fill([by])));
    if listed.topic == Topic::Unwatched && listed.stored_as.is_none() {
        parts.push(record().no_gateway.to_owned());
    }
    if listed.topic == Topic::Stopped && !listed.incident.nodes.is_empty() {
        parts.push(names(&listed.incident, urls));
    }
    parts.extend(listed.lost_attempts().map(attempts));

    let impact = match listed.impact {
        _ if listed.incident.kind == IncidentKind::Outage => None,
        Impact::PartlyWatched => Some(problems().partly_watched),
        Impact::Continued => Some(incidents().continued),
        Impact::NoStopSeen if !listed.topic.is_episode() => Some(problems().no_stop_seen),
        Impact::NoStopSeen | Impact::Unsaid => None,
    };
    parts.extend(impact.map(str::to_owned));
    parts.join(" · ")
}

fn attempts(failed: u32) -> String {
    if failed == 0 {
        return record().no_attempt_failed.to_owned();
    }
    record().attempts_failed.of(failed as usize).number(failed.into())
}

/// Returns the cause and the figures in one line. With a record of the gateways, it says what they have not seen.
pub fn facts(listed: &Listed, has_record: bool) -> String {
    let incident = &listed.incident;
    let text = incidents();
    let mut facts = Vec::new();
    if let Some(cause) = incident.cause.as_ref().filter(|_| incident.topic().as_cause().is_none()) {
        // The usual words list what a browser cannot tell apart.
        let cause = if listed.is_shared() && cause == "network" {
            record().no_connection.to_owned()
        } else {
            reason_of_word(cause)
        };
        facts.push(format!("{}{cause}", chart().lead.fill([text.cause])));
    }
    if incident.moved > 0 {
        facts.push(text.moved.of(incident.moved as usize).number(u64::from(incident.moved)));
    }
    if incident.failed > 0 {
        facts.push(text.failed.of(incident.failed as usize).number(u64::from(incident.failed)));
    }
    if let Some(longest) = incident.longest_ms {
        facts.push(text.longest.fill([&duration(Duration::from_millis(longest))]));
    }
    if let Some(outage) = incident.outage_ms {
        facts.push(text.with_outage.fill([&duration(Duration::from_millis(outage))]));
    }
    if listed.lost_attempts() > Some(0) && !incident.is_open() && listed.impact != Impact::PartlyWatched {
        facts.push(record().none_succeeded.fill([&length(incident, 0)]));
    }
    if let Some(end) = incident.end {
        facts.push(
            (if listed.is_shared() || listed.topic.is_episode() { record().end_unseen } else { text.end(end) })
                .to_owned(),
        );
    }
    if has_record && !listed.is_shared() && !incident.is_open() && listed.topic != Topic::Unwatched {
        facts.push(record().only_here.to_owned());
    }
    facts.join(" · ")
}

/// Returns for how long an incident has lasted. If nobody saw its end, that is an upper bound.
pub fn length(incident: &Incident, now_ms: u64) -> String {
    let ms = incident.duration(now_ms).as_millis() as u64;
    if incident.end == Some(IncidentEnd::FoundWell) {
        return maintenance().at_most.fill([&lasted(ms.saturating_add(999), true)]);
    }
    lasted(ms, incident.is_open())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::i18n::{Lang, speaking};
    use crate::incidents::list::combine;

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
        let all = combine(&[down.clone(), stop.clone(), before.clone()], &Default::default(), None, &[]);
        let summarised = |lang, one: &Incident| {
            let one = all.iter().find(|listed| listed.incident == *one).unwrap();
            speaking(lang, || format!("{} – {}", what(one, &urls), effect(one, &urls))).replace('\u{a0}', " ")
        };
        assert_eq!(summarised(Lang::En, &down), "Nodes 0 and 2 were down – ", "the stop is listed once");
        assert_eq!(summarised(Lang::En, &stop), "Bookings stopped – nodes 0 and 2");
        assert_eq!(summarised(Lang::Fr, &before), "Le nœud 1 était en panne – aucun arrêt des réservations constaté");
        assert_eq!(indexes(&down, &urls), "2,0");
    }

    #[test]
    fn an_open_incident_is_told_in_the_present_and_a_node_that_left_the_list_by_its_address() {
        let open = incident(IncidentKind::NodeFailed, &["http://gone"], 10, None);
        assert_eq!(speaking(Lang::En, || what(&Listed::new(open), &["http://a".into()])), "http://gone is down");
    }

    #[test]
    fn an_incident_says_why_what_it_cost_and_what_ended_it_in_one_line() {
        let incident = Incident {
            began_ms: 0,
            ended_ms: Some(34_000),
            kind: IncidentKind::NodeFailed,
            nodes: vec!["http://a".into()],
            cause: Some("timed-out".into()),
            moved: 2,
            failed: 0,
            longest_ms: Some(900),
            end: Some(IncidentEnd::Recovered),
            periods: Vec::new(),
            outage_ms: None,
            is_outage: false,
            note: String::new(),
        };
        let plain = speaking(Lang::En, || facts(&Listed::new(incident), false)).replace('\u{a0}', " ");
        assert_eq!(plain, "cause: timed out · 2 requests failed over · longest wait 900 ms · recovered");
    }
}
