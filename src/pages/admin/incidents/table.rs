//! Incidents as a table for spreadsheets.

use crate::incidents::list::Listed;
use crate::incidents::log::IncidentEnd;
use crate::spreadsheet;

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
pub fn csv(incidents: &[Listed], time: impl Fn(u64) -> String) -> String {
    let tenths = |seconds: f64| spreadsheet::number(Some((seconds * 10.0).round() / 10.0));
    let records = incidents.iter().map(|listed| {
        let incident = &listed.incident;
        let cause = incident.cause.as_deref().filter(|_| !listed.topic.is_episode());
        let lasted = incident.ended_ms.map(|ended| incident.duration(ended).as_secs_f64());
        [
            time(incident.began_ms),
            incident.ended_ms.map(&time).unwrap_or_default(),
            lasted.map(tenths).unwrap_or_default(),
            incident.outage_ms.map(|ms| tenths(ms as f64 / 1_000.0)).unwrap_or_default(),
            incident.kind_name().to_owned(),
            spreadsheet::text(&incident.nodes.join(" ")),
            spreadsheet::text(cause.unwrap_or_default()),
            incident.moved.to_string(),
            incident.failed.to_string(),
            incident.longest_ms.map(|ms| ms.to_string()).unwrap_or_default(),
            incident.end.map_or("", IncidentEnd::as_str).to_owned(),
            spreadsheet::text(listed.by.as_ref().unwrap_or(&incident.note)),
            spreadsheet::zone(incident.began_ms as f64),
            incident.ended_ms.map(|ended| spreadsheet::zone(ended as f64)).unwrap_or_default(),
            listed.lost_attempts().map(|count| count.to_string()).unwrap_or_default(),
            spreadsheet::text(listed.reason.as_deref().unwrap_or_default()),
        ]
    });
    spreadsheet::csv(&HEADINGS, records)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::i18n::{Lang, speaking};
    use crate::incidents::log::{Incident, IncidentKind};

    #[test]
    fn a_row_has_the_duration_in_seconds_and_the_note_in_one_field() {
        let incident = Incident {
            began_ms: 1_000,
            ended_ms: Some(3_500),
            kind: IncidentKind::NodeFailed,
            nodes: vec!["http://a".into(), "http://b".into()],
            cause: Some("timeout".into()),
            moved: 2,
            failed: 0,
            longest_ms: Some(40),
            end: Some(IncidentEnd::Recovered),
            periods: Vec::new(),
            outage_ms: None,
            is_outage: false,
            note: "a \"test\", planned".into(),
        };
        crate::time::zone::set_site(Some("UTC".into()));
        let written = speaking(Lang::En, || csv(&[Listed::new(incident)], |ms| ms.to_string()));
        let row = written.lines().nth(1).unwrap_or_default().replace('"', "");
        assert_eq!(
            row,
            "1000,3500,2.5,,node-failed,http://a http://b,timeout,2,0,40,recovered,a test, planned,UTC+00:00,UTC+00:00,,"
        );
        assert_eq!(written.lines().next().unwrap_or_default().replace('"', ""), HEADINGS.join(","));
    }
}
