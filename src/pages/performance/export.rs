//! The history as files. Pure.

use serde_json::{Map, Value, json};

use super::figures::{booked_per_second, percentile_of, summary};
use super::history::{History, Run, failure_rate, setting};
use crate::api_service::endpoints::performance::{Bookings, Measure, NUMBERS, Rate, SWITCHES, TestEvent};
use crate::spreadsheet;

/// The number of settings that define the size of a test. They come first.
const SIZES: usize = 5;

/// Returns the names of all settings of a test in the contract.
fn settings() -> impl Iterator<Item = &'static str> {
    NUMBERS.into_iter().chain(SWITCHES)
}

type Column = (&'static str, fn(&Bookings) -> Option<f64>);

const OF_BOOKINGS: [Column; 8] = [
    ("requested", |all| Some(all.requested as f64)),
    ("booked", |all| Some(all.booked as f64)),
    ("refused", |all| Some(all.refused as f64)),
    ("failed", |all| Some(all.failed as f64)),
    ("unknown", |all| Some(all.unknown as f64)),
    ("bookingP50Ms", |all| Some(all.time_ms?.p50)),
    ("bookingP99Ms", |all| Some(all.time_ms?.p99)),
    ("bookingMaxMs", |all| Some(all.time_ms?.max)),
];

/// The times as the page shows them. The older columns are over one reading a second.
const OF_WRITES: [Column; 6] = [
    ("consensusP50Ms", |all| Some(all.consensus_ms?.p50)),
    ("consensusP99Ms", |all| Some(all.consensus_ms?.p99)),
    ("consensusMaxMs", |all| Some(all.consensus_ms?.max)),
    ("causalP50Ms", |all| Some(all.causal_ms?.p50)),
    ("causalP99Ms", |all| Some(all.causal_ms?.p99)),
    ("causalMaxMs", |all| Some(all.causal_ms?.max)),
];

/// Returns "down 2 at 3.1 until 9".
fn event(TestEvent { kind, at, until, node, .. }: &TestEvent) -> String {
    let until = until.map(|until| format!(" until {until}")).unwrap_or_default();
    format!("{kind} {} at {at}{until}", node.as_deref().unwrap_or_default())
}

impl History {
    /// Exports one line per run as CSV, with the names of the contract as headings. Scripts rely on them, so a new column
    /// follows the others. `time` formats a time.
    pub fn to_csv(&self, time: impl Fn(f64) -> String) -> String {
        let mut names = ["testId", "seenAt", "completed", "duration"].map(str::to_owned).to_vec();
        names.extend(settings().take(SIZES).map(str::to_owned));
        names.extend(Rate::ALL.iter().map(|rate| rate.as_str().to_owned()));
        let of_each = |parts: &[&str]| {
            let named = |measure: Measure| parts.iter().map(move |part| format!("{}{part}", measure.as_str()));
            Measure::ALL.into_iter().flat_map(named).collect::<Vec<_>>()
        };
        names.extend(of_each(&["Readings", "Mean", "Min", "Max"]));
        names.extend(settings().skip(SIZES).map(str::to_owned));
        names.extend(of_each(&["P95", "P99"]));
        names.extend(["failureRate", "disturbed", "seenAtZone", "name"].map(str::to_owned));
        names.extend(OF_BOOKINGS.map(|(name, _)| name.to_owned()));
        names.extend(["longestPauseMs", "bookedPerSecond", "events"].map(str::to_owned));
        names.extend(OF_WRITES.map(|(name, _)| name.to_owned()));
        let records = self.runs().iter().map(|run| {
            let results = &run.results;
            let number = |value| spreadsheet::number(value);
            let completed = results.completed.map_or_else(String::new, |completed| completed.to_string());
            let mut cells = vec![spreadsheet::text(&run.key()), time(run.at), completed, number(results.duration)];
            let setting = |name: &str| {
                let value = setting(results, name).unwrap_or_default();
                value.parse().map_or_else(|_| spreadsheet::text(&value), |value| number(Some(value)))
            };
            cells.extend(settings().take(SIZES).map(setting));
            cells.extend(Rate::ALL.iter().map(|rate| number(results.rate(*rate))));
            for measure in Measure::ALL {
                let summary = summary(results, measure);
                cells.push(summary.map_or(0, |summary| summary.count).to_string());
                // One number has no range.
                let spread = summary.filter(|summary| summary.count > 1);
                cells.extend([
                    number(summary.map(|summary| summary.mean)),
                    number(spread.map(|summary| summary.lowest)),
                    number(spread.map(|summary| summary.highest)),
                ]);
            }
            cells.extend(settings().skip(SIZES).map(setting));
            for measure in Measure::ALL {
                cells.extend([0.95, 0.99].map(|share| number(percentile_of(results, measure, share))));
            }
            cells.push(number(failure_rate(results)));
            let events = results.bookings().map_or(&[][..], |all| &all.events);
            cells.push((run.disturbed || results.was_disturbed()).to_string());
            cells.push(spreadsheet::zone(run.at));
            cells.push(spreadsheet::text(&run.name));
            cells.extend(OF_BOOKINGS.map(|(_, read)| number(results.bookings().and_then(read))));
            cells.push(number(results.interruption().map(|seconds| (seconds * 1_000.0).round())));
            cells.push(number(booked_per_second(results).map(|rate| (rate * 100.0).round() / 100.0)));
            cells.push(spreadsheet::text(&events.iter().map(event).collect::<Vec<_>>().join(" | ")));
            cells.extend(OF_WRITES.map(|(_, read)| number(results.bookings().and_then(read))));
            cells
        });
        spreadsheet::csv(&names, records)
    }

    /// Exports one line for each second of each run that has a timeline. The first second is 0.
    pub fn seconds_to_csv(&self) -> String {
        let records = self.runs().iter().flat_map(|run| {
            let seconds = run.results.bookings().into_iter().flat_map(|bookings| &bookings.seconds);
            seconds.enumerate().map(|(index, second)| {
                let numbers = [Some(index as f64), Some(second.booked as f64), second.p50_ms, second.max_ms];
                [run.key(), run.name.clone()]
                    .map(|text| spreadsheet::text(&text))
                    .into_iter()
                    .chain(numbers.map(spreadsheet::number))
            })
        });
        spreadsheet::csv(&["testId", "name", "second", "booked", "p50Ms", "maxMs"], records)
    }

    /// Exports everything known about every run as JSON. `time` formats a time.
    pub fn to_json(&self, time: impl Fn(f64) -> String) -> String {
        let run = |run: &Run| {
            let mut entry = Map::new();
            entry.insert("seenAt".to_owned(), Value::String(time(run.at)));
            entry.insert("name".to_owned(), json!(run.name));
            entry.insert("outages".to_owned(), json!(run.outages));
            entry.insert("results".to_owned(), run.results.raw().clone());
            Value::Object(entry)
        };
        // Serialisation cannot fail, because the data already consist of JSON values.
        serde_json::to_string_pretty(&self.runs().iter().map(run).collect::<Vec<_>>()).unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api_service::endpoints::performance::TestResults;
    use crate::i18n::{Lang, speaking};
    use crate::pages::performance::events::Outage;

    fn history() -> History {
        let spread = |first: u32| json!({ "mean": 0, "p50": first, "p99": first + 1, "max": first + 2 });
        let raw = json!({
            "testId": "a", "completed": true, "duration": 4,
            "configuration": { "seatsPerProvider": 20, "reservationRate": 25, "enableFailures": true },
            "metrics": { "raftConsensusTime": (1..=100).collect::<Vec<_>>(), "successRate": 90, "conflictRate": 7 },
            "bookings": {
                "requested": 100, "booked": 90, "refused": 7, "failed": 2, "unknown": 1,
                "timeMs": spread(30), "consensusMs": spread(20), "causalMs": spread(10),
                "seconds": [{ "booked": 90, "p50Ms": 8, "maxMs": 19 }],
                "events": [{ "kind": "down", "node": "2", "at": 1, "until": 3 }]
            }
        });
        let outages = vec![Outage { node: 1, from: 1.0, to: 2.0 }];

        let mut history = History::default();
        history.record(Run { name: "first".into(), outages, ..Run::new(5.0, TestResults::read(raw).unwrap()) });
        history
    }

    #[test]
    fn every_figure_stands_under_its_own_heading() {
        crate::time::zone::set_site(Some("UTC".into()));
        let csv = speaking(Lang::En, || history().to_csv(|at| at.to_string())).replace('"', "");
        let (head, line) = csv.trim_end().split_once("\r\n").unwrap();
        let cells: Vec<_> = head.split(',').zip(line.split(',')).map(|(name, cell)| format!("{name}={cell}")).collect();

        let expected = "seenAt=5,seatsPerProvider=20,reservationRate=25,enableFailures=true,conflictRate=7,failureRate=3,\
        raftConsensusTimeP95=95,raftConsensusTimeP99=99,disturbed=true,name=first,\
        requested=100,booked=90,refused=7,failed=2,unknown=1,bookedPerSecond=22.5,events=down 2 at 1 until 3,\
        bookingP50Ms=30,bookingP99Ms=31,bookingMaxMs=32,consensusP50Ms=20,consensusP99Ms=21,consensusMaxMs=22,\
        causalP50Ms=10,causalP99Ms=11,causalMaxMs=12";
        for cell in expected.split(',') {
            assert!(cells.iter().any(|found| found == cell), "{cell} in {cells:?}");
        }
    }

    #[test]
    fn a_second_is_exported_with_its_median_and_its_slowest_booking() {
        let csv = speaking(Lang::En, || history().seconds_to_csv()).replace('"', "");
        assert_eq!(csv, "testId,name,second,booked,p50Ms,maxMs\r\na,first,0,90,8,19\r\n");
    }

    #[test]
    fn json_has_what_the_browser_knows_beside_the_results_as_they_came() {
        let history = history();
        let exported: Value = serde_json::from_str(&history.to_json(|at| at.to_string())).unwrap();

        let (outages, results) = (json!([{ "node": 1, "from": 1.0, "to": 2.0 }]), history.runs()[0].results.raw());
        assert_eq!(exported, json!([{ "seenAt": "5", "name": "first", "outages": outages, "results": results }]));
    }
}
