//! Incidents as a table for spreadsheets.

use status_record::Incident;

use crate::config::topology;
use crate::operator::storage::format::{CAVEATS, StoredIncident, end_name, kind_name};
use crate::operator::storage::is_episode;
use crate::spreadsheet;

/// The [`CAVEATS`] follow these.
const HEADINGS: [&str; 16] = [
    "began",
    "ended",
    "duration_s",
    "outage_s",
    "kind",
    "nodes",
    "cause",
    "requests_moved",
    "calls_failed",
    "longest_wait_ms",
    "ended_by",
    "note",
    "began_zone",
    "ended_zone",
    "booking_attempts_failed",
    "reason",
];

/// Formats incidents as CSV. `time` formats a time in milliseconds since 1970.
pub fn csv(incidents: &[Incident], time: impl Fn(u64) -> String) -> String {
    let tenths = |seconds: f64| spreadsheet::number(Some((seconds * 10.0).round() / 10.0));
    let records = incidents.iter().map(|incident| {
        let stored = StoredIncident::of(incident);
        let cause = stored.cause.as_deref().filter(|_| !is_episode(incident.kind));
        let nodes: Vec<String> = stored.nodes.iter().map(|id| topology::describe(id)).collect();
        let lasted = stored.ended_ms.map(|ended| incident.lasted_ms(ended) as f64 / 1_000.0);
        let facts = [
            time(stored.began_ms),
            stored.ended_ms.map(&time).unwrap_or_default(),
            lasted.map(tenths).unwrap_or_default(),
            stored.outage_ms.map(|ms| tenths(ms as f64 / 1_000.0)).unwrap_or_default(),
            kind_name(incident).to_owned(),
            spreadsheet::text(&nodes.join(" ")),
            spreadsheet::text(cause.unwrap_or_default()),
            stored.moved.to_string(),
            stored.failed.to_string(),
            stored.longest_ms.map(|ms| ms.to_string()).unwrap_or_default(),
            end_name(incident).to_owned(),
            spreadsheet::text(incident.by.as_ref().unwrap_or(&stored.note)),
            spreadsheet::zone(stored.began_ms as f64),
            stored.ended_ms.map(|ended| spreadsheet::zone(ended as f64)).unwrap_or_default(),
            incident.lost_attempts().map(|count| count.to_string()).unwrap_or_default(),
            spreadsheet::text(incident.reason.as_deref().unwrap_or_default()),
        ];
        Vec::from_iter(facts.into_iter().chain(CAVEATS.map(|caveat| (caveat.applies_to)(incident).to_string())))
    });
    spreadsheet::csv(&Vec::from_iter(HEADINGS.into_iter().chain(CAVEATS.map(|caveat| caveat.name))), records)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::i18n::{Lang, speaking};
    use status_record::{End, Kind, Requests, Source};

    #[test]
    fn a_row_has_the_duration_in_seconds_and_the_note_in_one_field() {
        let incident = Incident {
            ended: Some(3_500),
            cause: Some("timeout".into()),
            requests: Requests { moved: 2, failed: 0, longest_ms: Some(40) },
            end: Some(End::Recovered),
            note: "a \"test\", planned".into(),
            ..Incident::new(Kind::Down, vec!["http://a".into(), "http://b".into()], 1_000)
        };
        crate::time::zone::set_site(Some("UTC".into()));
        let written = speaking(Lang::En, || csv(&[incident], |ms| ms.to_string()));
        let row = written.lines().nth(1).unwrap_or_default().replace('"', "");
        assert_eq!(
            row,
            "1000,3500,2.5,,node-failed,http://a http://b,timeout,2,0,40,recovered,a test, planned,UTC+00:00,UTC+00:00,,,false,false,false,false"
        );
        let headings = written.lines().next().unwrap_or_default().replace('"', "");
        assert_eq!(
            headings,
            "began,ended,duration_s,outage_s,kind,nodes,cause,requests_moved,calls_failed,longest_wait_ms,ended_by,note,\
             began_zone,ended_zone,booking_attempts_failed,reason,\
             may_have_begun_earlier,may_have_ended_later,more_attempts_may_have_failed,time_uncertain"
        );
    }

    #[test]
    fn a_row_has_the_present_address_of_its_machine_and_names_one_that_has_left() {
        topology::adopt_names(&["Paris", "Lyon", "Nice"]);
        let all = ["/node/0", "/node/2"].map(|id| Incident::new(Kind::Down, vec![id.into()], 1_000));
        topology::adopt_names(&["Lyon", "Paris"]);

        crate::time::zone::set_site(Some("UTC".into()));
        let written = speaking(Lang::En, || csv(&all, |ms| ms.to_string())).replace('"', "");
        let nodes: Vec<_> = written.lines().filter_map(|row| row.split(',').nth(5)).collect();
        assert_eq!(nodes, ["nodes", "/node/1", "/node/2 (Nice)"]);
    }

    #[test]
    fn a_row_has_the_author_and_the_reason_of_a_maintenance_and_the_cost_of_a_stop_that_was_found_begun() {
        let (by, reason) = (Some("Alice".into()), Some("fan".into()));
        let planned = Incident { by, reason, ..Incident::new(Kind::Maintenance, vec!["http://a".into()], 1_000) };
        let stop = Incident {
            source: Source::Gateways,
            failed_attempts: 7,
            is_beginning_unseen: true,
            ..Incident::new(Kind::Stopped, Vec::new(), 2_000)
        };

        crate::time::zone::set_site(Some("UTC".into()));
        let written = speaking(Lang::En, || csv(&[planned, stop], |ms| ms.to_string())).replace('"', "");
        assert_eq!(
            written.lines().skip(1).collect::<Vec<_>>(),
            [
                "1000,,,,maintenance,http://a,,0,0,,,Alice,UTC+00:00,,,fan,false,false,false,false",
                "2000,,,,stopped,,,0,0,,,,UTC+00:00,,7,,true,false,false,false"
            ]
        );
    }
}
