//! The wording of incidents: what happened, and what travellers noticed. Pure functions.

use std::sync::Arc;

use monitor::{Failing, Read};
use status_record::{End, Impact, Incident, Kind, Positions, Requests, Source};

use crate::api_service::failover::Duration;
use crate::i18n::chart::chart;
use crate::i18n::incidents::incidents;
use crate::i18n::maintenance::maintenance;
use crate::i18n::problems::problems;
use crate::i18n::record::record;
use crate::i18n::situation::situation;
use crate::operator::storage::is_episode;
use crate::operator::words::incident::{lasted, matter, what_failed};
use crate::operator::words::summary::what_fails;
use crate::operator::words::{enumerate, hosts, machine_name, with_article};
use crate::words::{duration, reason_of_word};

/// Returns the positions in the list of the affected nodes that are still in it, as "0,2".
pub fn indexes(incident: &Incident, urls: &[Arc<str>]) -> String {
    Positions::of(urls).of_subject(incident).iter().map(usize::to_string).collect::<Vec<_>>().join(",")
}

/// Returns the affected nodes. One that has left the list has its former name, or else its address.
fn names(incident: &Incident, urls: &[Arc<str>]) -> String {
    let mut known = Positions::of(urls).of_subject(incident);
    failover::sort::by(&mut known, Ord::cmp);
    if known.len() == incident.subject.len() {
        return with_article(&known);
    }

    let name = |id: &String| match urls.iter().position(|url| **url == **id) {
        Some(position) => with_article(&[position]),
        None => machine_name(id),
    };
    enumerate(&incident.subject, name).unwrap_or_default()
}

/// Returns what is or was the matter.
pub fn what(incident: &Incident, urls: &[Arc<str>]) -> String {
    // Earlier versions recorded outages. A stop of bookings is listed once, with its own length.
    if incident.outage.is_some() && !incident.is_open() && incident.impact != Impact::Unsaid {
        return incidents().outage.to_owned();
    }

    let nodes = match incident.kind {
        Kind::Gateway => hosts(&incident.subject).unwrap_or_default(),
        _ if incident.unnamed_nodes() == 2 => record().former_nodes.to_owned(),
        _ if incident.subject.is_empty() => record().former_node.to_owned(),
        _ if incident.unnamed_nodes() > 0 => {
            format!("{}{}{}", names(incident, urls), situation().and, record().former_node)
        }
        _ => names(incident, urls),
    };
    match incident.failing() {
        Some(failing) if incident.is_open() => what_fails(failing).one.sentence([&nodes]),
        Some(failing) => what_failed(failing, &nodes),
        None => matter(incident.kind, incident.source, incident.is_open(), &nodes, incident.subject.len().max(1)),
    }
}

/// Returns what travellers noticed. A stop of bookings names the nodes that were down or its gateway, and a maintenance who began it.
pub fn effect(incident: &Incident, urls: &[Arc<str>]) -> String {
    let mut parts = Vec::new();
    parts.extend(incident.by.as_ref().map(|by| maintenance().planned_by.fill([by])));
    if incident.kind == Kind::Unwatched && incident.source == Source::Gateways {
        parts.push(record().no_gateway.to_owned());
    }
    if incident.kind == Kind::Stopped && !incident.subject.is_empty() {
        parts.push(problems().without_nodes.fill([&names(incident, urls)]));
    }
    parts.extend(hosts(incident.gateway.as_slice()).map(|host| record().at_gateway.fill([&host])));
    match incident.failing_read() {
        Some(Read::Departures) => parts.push(record().no_departures.to_owned()),
        Some(Read::Seats) => parts.push(record().no_seats.to_owned()),
        None => {}
    }
    let is_worth_saying = |failed: &u32| *failed > 0 || incident.failing_read().is_none();
    parts.extend(
        incident.lost_attempts().filter(is_worth_saying).map(|failed| attempts(failed, incident.may_lack_attempts)),
    );

    let impact = match incident.impact {
        _ if incident.outage.is_some() => None,
        Impact::PartlyWatched => Some(problems().partly_watched),
        Impact::Continued => Some(incidents().continued),
        Impact::NoStopSeen if !is_episode(incident.kind) => Some(problems().no_stop_seen),
        Impact::NoStopSeen | Impact::Unsaid => None,
    };
    parts.extend(impact.map(str::to_owned));
    parts.extend(incident.may_go_on.then(|| record().may_go_on.to_owned()));
    parts.join(" · ")
}

fn attempts(failed: u32, may_be_more: bool) -> String {
    if failed == 0 {
        return record().no_attempt_failed.to_owned();
    }
    let counted = record().attempts_failed.of(failed as usize).number(failed.into());
    if may_be_more { record().at_least.fill([&counted]) } else { counted }
}

/// Returns the cause and the figures in one line. With a record of the gateways, it says what they have not seen.
pub fn facts(incident: &Incident, has_record: bool) -> String {
    let text = incidents();
    let is_shared = incident.source == Source::Gateways;
    let Requests { moved, failed, longest_ms } = incident.requests;
    let mut facts = Vec::new();
    if let Some(cause) = incident.cause.as_ref().filter(|_| incident.failing_read().is_none()) {
        let lead = chart().lead.fill([text.cause]);
        facts.extend(match incident.failing() {
            Some(Failing::CallsFromHere) => Some(problems().only_from_here.to_owned()),
            // The title names these. The node may have failed other requests too, if too few for a blame.
            Some(Failing::Bookings | Failing::SignIns) => None,
            Some(Failing::Checks) => Some(problems().only_checks.to_owned()),
            // The usual words list what a browser cannot tell apart.
            _ if is_shared && cause == "network" => Some(lead + record().no_connection),
            _ => Some(lead + &reason_of_word(cause)),
        });
    }
    if moved > 0 {
        facts.push(text.moved.of(moved as usize).number(u64::from(moved)));
    }
    if failed > 0 {
        facts.push(text.failed.of(failed as usize).number(u64::from(failed)));
    }
    if let Some(longest) = longest_ms {
        facts.push(text.longest.fill([&duration(Duration::from_millis(longest))]));
    }
    if let Some(outage) = incident.outage.and_then(|outage| outage.lasted_ms) {
        facts.push(text.with_outage.fill([&duration(Duration::from_millis(outage))]));
    }
    if incident.lost_attempts() > Some(0) && !incident.is_open() && incident.impact != Impact::PartlyWatched {
        facts.push(record().none_succeeded.fill([&length(incident, 0)]));
    }
    if let Some(end) = incident.end {
        // A dead node may hide the end of a cut from a page that stays open.
        let may_have_been_open = incident.kind == Kind::LinkCut || is_episode(incident.kind);
        let is_unseen = end == End::Unseen && (is_shared || incident.seen_for_ms.is_some() || may_have_been_open);
        facts.push((if is_unseen { record().end_unseen } else { text.how_it_ended(end) }).to_owned());
    }
    if incident.is_time_uncertain {
        facts.push(record().time_uncertain.to_owned());
    }
    if has_record && !is_shared && !incident.is_open() && incident.kind != Kind::Unwatched {
        facts.push(record().only_here.to_owned());
    }
    facts.join(" · ")
}

/// Returns for how long an incident has lasted. That is a lower bound if nobody saw its beginning, or it may have gone
/// on. It is an upper one if this browser has found it to be over.
pub fn length(incident: &Incident, now_ms: u64) -> String {
    if let Some(ms) = incident.seen_for_ms {
        return problems().or_more.fill([&lasted(ms, true)]);
    }

    let ms = incident.lasted_ms(now_ms);
    match (incident.is_beginning_unseen || incident.may_go_on, incident.end == Some(End::Unseen)) {
        (true, true) => incidents().length_unknown.to_owned(),
        (false, true) => maintenance().at_most.fill([&lasted(ms.saturating_add(999), true)]),
        (true, false) => problems().or_more.fill([&lasted(ms, true)]),
        (false, false) => lasted(ms, incident.is_open()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::topology;
    use crate::i18n::{Lang, speaking};
    use crate::operator::examples::english;

    fn incident(kind: Kind, nodes: &[&str], began: u64, ended: Option<u64>) -> Incident {
        Incident { ended, ..Incident::new(kind, nodes.iter().map(|node| (*node).to_owned()).collect(), began) }
    }

    #[test]
    fn an_incident_says_what_happened_and_what_travellers_noticed() {
        let urls: Vec<Arc<str>> = ["http://a", "http://b", "http://c"].map(Arc::from).into();
        let down = incident(Kind::Down, &["http://c", "http://a"], 10, Some(90));
        let stop = incident(Kind::Stopped, &["http://a", "http://c"], 40, Some(80));
        let before = incident(Kind::Down, &["http://b"], 1, Some(5));
        let all =
            status_record::History::default().with_browser(&[down.clone(), stop.clone(), before.clone()]).incidents;
        let summarised = |lang, one: &Incident| {
            let one = all.iter().find(|listed| listed.began == one.began).unwrap();
            speaking(lang, || format!("{} – {}", what(one, &urls), effect(one, &urls))).replace('\u{a0}', " ")
        };
        assert_eq!(summarised(Lang::En, &down), "Nodes 0 and 2 were down – ", "the stop is listed once");
        assert_eq!(summarised(Lang::En, &stop), "Bookings stopped – without nodes 0 and 2");
        assert_eq!(summarised(Lang::Fr, &before), "Le nœud 1 était en panne – aucun arrêt des réservations constaté");
        assert_eq!(indexes(&down, &urls), "2,0");
    }

    #[test]
    fn an_open_incident_is_told_in_the_present_and_a_node_that_left_the_list_by_its_address() {
        let open = incident(Kind::Down, &["http://gone"], 10, None);
        assert_eq!(speaking(Lang::En, || what(&open, &["http://a".into()])), "http://gone is down");
    }

    #[test]
    fn an_incident_says_why_what_it_cost_and_what_ended_it_in_one_line() {
        let incident = Incident {
            cause: Some("timed-out".into()),
            requests: Requests { moved: 2, failed: 0, longest_ms: Some(900) },
            end: Some(End::Recovered),
            ..incident(Kind::Down, &["http://a"], 0, Some(34_000))
        };
        let plain = speaking(Lang::En, || facts(&incident, false)).replace('\u{a0}', " ");
        assert_eq!(plain, "cause: timed out · 2 requests failed over · longest wait 900 ms · recovered");
    }

    fn of_gateways(kind: Kind, nodes: &[&str]) -> Incident {
        Incident { source: Source::Gateways, ..incident(kind, nodes, 0, Some(34_000)) }
    }

    fn open(incident: Incident) -> Incident {
        Incident { ended: None, ..incident }
    }

    #[test]
    fn an_incident_names_a_gateway_a_former_node_and_the_requests_that_fail() {
        topology::adopt_names(&["Paris", "Lyon"]);
        topology::adopt_names(&["Paris"]);
        let checks =
            Incident { cause: Some("only-health-checks".into()), ..of_gateways(Kind::FailingCalls, &["/node/0"]) };
        let cases = [
            (of_gateways(Kind::Gateway, &["https://b.example"]), "Gateway b.example failed its checks"),
            (open(of_gateways(Kind::Gateway, &["https://b.example"])), "Gateway b.example fails its checks"),
            (
                incident(Kind::Gateway, &["https://b.example"], 0, Some(1)),
                "Gateway b.example could not be used from here",
            ),
            (of_gateways(Kind::Down, &[]), "A former node was down"),
            (of_gateways(Kind::Down, &["/node/1"]), "Node Lyon was down"),
            (open(checks.clone()), "Node 0 fails health checks"),
            (checks, "Node 0 failed health checks"),
        ];
        for (incident, expected) in cases {
            assert_eq!(
                english(|| what(&incident, &["/node/0".into()]).replace(['\u{2068}', '\u{2069}'], "")),
                expected
            );
        }
    }

    #[test]
    fn the_effect_of_an_incident_says_no_more_about_bookings_than_was_seen() {
        let with = |kind, impact| Incident { impact, ..of_gateways(kind, &["a"]) };
        let cases = [
            (with(Kind::Down, Impact::Continued), "bookings continued"),
            (with(Kind::Down, Impact::PartlyWatched), "partly not watched"),
            (
                Incident { by: Some("Alice".into()), ..with(Kind::Maintenance, Impact::NoStopSeen) },
                "maintenance, by Alice",
            ),
            (of_gateways(Kind::Stopped, &[]), "no booking attempt failed"),
            (Incident { failed_attempts: 1, ..of_gateways(Kind::FailingBookings, &[]) }, "1 booking attempt failed"),
            (
                Incident { failed_attempts: 4, may_lack_attempts: true, ..of_gateways(Kind::Stopped, &[]) },
                "at least 4 booking attempts failed",
            ),
            (
                Incident { cause: Some("seats".into()), ..of_gateways(Kind::FailingBookings, &[]) },
                "the seats did not load",
            ),
            (incident(Kind::Unwatched, &[], 0, Some(1)), ""),
        ];
        for (incident, expected) in cases {
            assert_eq!(english(|| effect(&incident, &[])), expected);
        }
    }

    #[test]
    fn the_facts_of_an_incident_depend_on_who_has_seen_it() {
        let (shared, own) = (|| of_gateways(Kind::Down, &["a"]), || incident(Kind::Down, &["a"], 0, Some(34_000)));
        let failing = |cause: &str| Incident { cause: Some(cause.into()), ..of_gateways(Kind::FailingCalls, &["a"]) };
        let stop = || Incident { failed_attempts: 7, ..of_gateways(Kind::Stopped, &[]) };
        let cases = [
            (Incident { cause: Some("network".into()), ..shared() }, "cause: connection refused or lost"),
            (
                Incident { cause: Some("network".into()), ..open(own()) },
                "cause: connection failed (network, CORS or TLS)",
            ),
            (failing("only-bookings"), ""),
            (failing("only-sign-ins"), ""),
            (failing("only-health-checks"), "only health checks"),
            (Incident { requests: Requests { failed: 3, ..Requests::default() }, ..shared() }, "3 requests unanswered"),
            (stop(), "none succeeded for 34 s"),
            (open(stop()), ""),
            (Incident { impact: Impact::PartlyWatched, ..stop() }, ""),
            (Incident { failed_attempts: 0, ..stop() }, ""),
            (Incident { end: Some(End::Unseen), ..shared() }, "its end was not seen"),
            (Incident { end: Some(End::Unseen), ..own() }, "healthy at the next visit · seen only by this browser"),
            (Incident { end: Some(End::Removed), ..shared() }, "removed from the list"),
            (Incident { is_time_uncertain: true, ..shared() }, "time uncertain: a gateway’s clock was wrong"),
            (incident(Kind::Unwatched, &[], 0, Some(1)), ""),
        ];
        for (incident, expected) in cases {
            assert_eq!(english(|| facts(&incident, true)), expected);
        }
    }

    #[test]
    fn the_length_of_an_incident_whose_beginning_nobody_saw_is_a_lower_bound_if_its_end_was_seen() {
        let ended = Incident { is_beginning_unseen: true, ..incident(Kind::Down, &["a"], 1_000, Some(3_900)) };
        let all = [Incident { end: Some(End::Unseen), ..ended.clone() }, open(ended.clone()), ended];
        assert_eq!(all.map(|one| english(|| length(&one, 9_900))), ["an unknown time", "8 s or more", "2 s or more"]);
    }

    #[test]
    fn a_link_has_two_ends_also_when_one_has_left_the_list() {
        let cut = incident(Kind::LinkCut, &["a"], 1_000, Some(3_900));
        assert_eq!(english(|| what(&cut, &["a".into()])), "The link between node 0 and a former node was cut");
        assert_eq!(
            english(|| what(&Incident { subject: Vec::new(), ..cut.clone() }, &[])),
            "The link between two former nodes was cut"
        );
    }

    #[test]
    fn an_incident_of_a_record_that_is_lost_says_that_it_may_go_on() {
        let cut = Incident { may_go_on: true, ..incident(Kind::FailingBookings, &[], 1_000, Some(3_900)) };
        assert_eq!(english(|| length(&cut, 9_900)), "2 s or more");
        assert_eq!(english(|| effect(&cut, &[])), "may not be over: its record cannot be loaded");
    }

    #[test]
    fn the_length_of_an_incident_whose_end_the_gateways_did_not_see_is_the_time_for_which_they_saw_it() {
        let cut = Incident { end: Some(End::Unseen), seen_for_ms: Some(20_400), ..of_gateways(Kind::CutOff, &["a"]) };
        assert_eq!(english(|| length(&cut, 99_000)), "20 s or more");
    }

    #[test]
    fn the_length_of_an_incident_that_a_browser_has_found_to_be_over_is_an_upper_bound() {
        let ended = incident(Kind::Down, &["a"], 1_000, Some(3_100));
        let all = [Incident { end: Some(End::Unseen), ..ended.clone() }, open(ended.clone()), ended];
        assert_eq!(all.map(|one| english(|| length(&one, 9_900))), ["at most 3 s", "8 s", "2 s"]);
    }
}
