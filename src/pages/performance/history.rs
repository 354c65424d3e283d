//! Completed tests: stored in the browser, exported and compared. Pure.

use serde_json::{Map, Value, json};

use super::progress::seconds;
use crate::api_service::endpoints::performance::{Measure, NUMBERS, Rate, SWITCHES, TestResults};
use crate::browser::storage::Format;
use crate::components::chart::geometry::percentile;
use crate::i18n::performance::performance;
use crate::spreadsheet;

/// Maximum number of stored runs.
const KEPT: usize = 50;

/// Maximum length in characters. A browser allows an origin about five million, which other data need too.
const LONGEST: usize = 1_500_000;

/// A completed test.
#[derive(Clone, Debug, PartialEq)]
pub struct Run {
    /// When this browser noticed the end of the test, in milliseconds since 1970.
    pub at: f64,
    pub results: TestResults,
    /// Whether this browser saw a node fail during the test, so that its results cannot be compared with others.
    pub disturbed: bool,
}

impl Run {
    /// Returns the id of the run, or the time at which its end was noticed.
    pub fn name(&self) -> String {
        self.results.test_id.clone().unwrap_or_else(|| format!("{:.0}", self.at))
    }

    /// Returns the settings that define the size of the test, and its duration.
    pub fn size(&self) -> String {
        size(&self.results)
    }

    fn is_of(&self, results: &TestResults) -> bool {
        match (&self.results.test_id, &results.test_id) {
            (Some(own), Some(other)) => own == other,
            (None, None) => self.results == *results,
            _ => false,
        }
    }
}

/// The completed tests, newest first.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct History(Vec<Run>);

impl Format for History {
    /// Entries that cannot be parsed are omitted.
    fn parse(text: &str) -> Option<Self> {
        let Ok(Value::Array(entries)) = serde_json::from_str(text) else { return None };
        let run = |mut entry: Value| {
            let at = entry.get("at")?.as_f64()?;
            let disturbed = entry.get("disturbed").and_then(Value::as_bool).unwrap_or_default();
            Some(Run { at, disturbed, results: TestResults::read(entry.get_mut("results")?.take()).ok()? })
        };
        Some(Self(entries.into_iter().filter_map(run).collect()))
    }

    /// Serialises the history as JSON, and omits the oldest runs if it becomes too long.
    fn to_text(&self) -> String {
        let mut length = 0;
        let mut entries = Vec::new();
        for run in &self.0 {
            let entry = json!({ "at": run.at, "disturbed": run.disturbed, "results": run.results.raw() }).to_string();
            length += entry.len();
            if length > LONGEST && !entries.is_empty() {
                break;
            }
            entries.push(entry);
        }
        format!("[{}]", entries.join(","))
    }
}

impl History {
    pub fn runs(&self) -> &[Run] {
        &self.0
    }

    /// Stores the results of a test that ended at `at`. Returns whether they are new. If additional results of a
    /// known run arrive, it keeps its time.
    pub fn record(&mut self, at: f64, results: &TestResults, disturbed: bool) -> bool {
        match self.0.iter_mut().find(|run| run.is_of(results)) {
            Some(run) if run.results == *results => return false,
            Some(run) => {
                run.results = results.clone();
                run.disturbed |= disturbed;
            }
            None => {
                self.0.insert(0, Run { at, results: results.clone(), disturbed });
                self.0.truncate(KEPT);
            }
        }
        true
    }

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
        names.extend(["failureRate", "disturbed", "seenAtZone"].map(str::to_owned));
        let records = self.0.iter().map(|run| {
            let results = &run.results;
            let number = |value| spreadsheet::number(value);
            let completed = results.completed.map_or_else(String::new, |completed| completed.to_string());
            let mut cells = vec![spreadsheet::text(&run.name()), time(run.at), completed, number(results.duration)];
            let setting = |name: &str| {
                let value = setting(results, name).unwrap_or_default();
                value.parse().map_or_else(|_| spreadsheet::text(&value), |value| number(Some(value)))
            };
            cells.extend(settings().take(SIZES).map(setting));
            cells.extend(Rate::ALL.iter().map(|rate| number(results.rate(*rate))));
            for measure in Measure::ALL {
                let summary = super::state::summary(results, measure);
                cells.push(summary.map_or(0, |summary| summary.count).to_string());
                cells.extend([
                    number(summary.map(|summary| summary.mean)),
                    number(summary.map(|summary| summary.lowest)),
                    number(summary.map(|summary| summary.highest)),
                ]);
            }
            cells.extend(settings().skip(SIZES).map(setting));
            for measure in Measure::ALL {
                cells.extend([0.95, 0.99].map(|share| number(percentile(results.reported(measure), share))));
            }
            cells.push(number(failure_rate(results)));
            cells.push(run.disturbed.to_string());
            cells.push(spreadsheet::zone(run.at));
            cells
        });
        spreadsheet::csv(&names, records)
    }

    /// Exports everything known about every run as JSON. `time` formats a time.
    pub fn to_json(&self, time: impl Fn(f64) -> String) -> String {
        let run = |run: &Run| {
            let mut entry = Map::new();
            entry.insert("seenAt".to_owned(), Value::String(time(run.at)));
            entry.insert("results".to_owned(), run.results.raw().clone());
            Value::Object(entry)
        };
        // Serialisation cannot fail, because the data already consist of JSON values.
        serde_json::to_string_pretty(&self.0.iter().map(run).collect::<Vec<_>>()).unwrap_or_default()
    }
}

/// Returns the settings that define the size of a test, and its duration: "5 providers × 20 seats, 50 users · 60 s".
pub fn size(results: &TestResults) -> String {
    let sizes = ["numberOfProviders", "seatsPerProvider", "numberOfUsers"].map(|name| setting(results, name));
    let size = match &sizes {
        [Some(providers), Some(seats), Some(users)] => Some(performance().size.fill([providers, seats, users])),
        _ => None,
    };
    size.into_iter().chain(results.duration.map(seconds)).collect::<Vec<_>>().join(" · ")
}

/// Returns the percentage of reservations that neither succeeded nor met a taken seat.
pub fn failure_rate(results: &TestResults) -> Option<f64> {
    let conflicts = results.rate(Rate::Conflict).unwrap_or_default();
    results.rate(Rate::Success).map(|success| (100.0 - success - conflicts).max(0.0))
}

/// The number of settings that define the size of a test. They come first.
const SIZES: usize = 5;

/// Returns the names of all settings of a test in the contract.
fn settings() -> impl Iterator<Item = &'static str> {
    NUMBERS.into_iter().chain(SWITCHES)
}

/// Returns a setting with which the test was started, as text; `None` if it is unknown.
pub fn setting(results: &TestResults, name: &str) -> Option<String> {
    match results.raw().get("configuration")?.get(name)? {
        Value::Null => None,
        Value::String(text) => Some(text.clone()),
        value => Some(value.to_string()),
    }
}

/// Returns the difference between `b` and `a` as a fraction of `a`; `None` when they cannot be compared.
pub fn difference(a: Option<f64>, b: Option<f64>) -> Option<f64> {
    let (a, b) = (a?, b?);
    (a != 0.0).then(|| (b - a) / a)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::i18n::{Lang, speaking};

    fn results(id: &str, latency: f64) -> TestResults {
        let raw = json!({
            "testId": id, "completed": true, "duration": 60,
            "configuration": {"numberOfProviders": 3, "numberOfUsers": 20},
            "metrics": {"vcubeLatency": [latency, latency + 2.0], "successRate": 97.5}
        });
        TestResults::read(raw).expect("results in the newer format")
    }

    #[test]
    fn a_run_is_kept_once_and_the_newest_stands_first() {
        let mut history = History::default();
        assert!(history.record(1.0, &results("a", 3.0), false));
        assert!(!history.record(2.0, &results("a", 3.0), false), "identical results change nothing");
        assert!(history.record(3.0, &results("b", 5.0), false));
        assert!(history.record(4.0, &results("a", 4.0), false), "newer results of a recorded run");
        let names: Vec<_> = history.runs().iter().map(|run| (run.name(), run.at)).collect();
        assert_eq!(names, [("b".to_owned(), 3.0), ("a".to_owned(), 1.0)]);
        assert_eq!(History::parse(&history.to_text()).unwrap_or_default(), history);
    }

    #[test]
    fn what_was_kept_and_cannot_be_read_is_left_out() {
        for text in ["", "null", "{}", "[1,2]", r#"[{"at":1}]"#, r#"[{"at":1,"results":{"throughput":"much"}}]"#] {
            assert_eq!(History::parse(text).unwrap_or_default(), History::default(), "{text}");
        }
    }

    #[test]
    fn csv_names_every_figure_leaves_unknown_ones_empty_and_holds_no_formula() {
        let mut history = History::default();
        history.record(0.0, &results("=1+1,\"x\"", 3.0), false);
        crate::time::zone::set_site(Some("UTC".into()));
        let csv = speaking(Lang::En, || history.to_csv(|_| "then".to_owned()));
        assert!(csv.contains("\r\n\"'=1+1,\"\"x\"\"\",\"then\""), "{csv}");
        let csv = csv.replace('"', "");
        let mut lines = csv.lines();
        let head = lines.next().unwrap_or_default();
        let first_version = include_str!("../../../tests/fixtures/stored/performance.csv").trim_end();
        assert!(head.starts_with(&format!("{first_version},")), "{head}");
        let line = lines.next().unwrap_or_default();
        assert!(line.starts_with("'=1+1,x,then,true,60,3,,,20,,97.5,,,,2,4,3,5,0,,,,0,,,,"), "{line}");
        assert!(line.ends_with(",2.5,false,UTC+00:00"), "{line}");
        assert_eq!(history.to_json(|_| "then".to_owned()).matches("vcubeLatency").count(), 1);
    }

    #[test]
    fn a_difference_is_a_share_of_the_first_and_unknown_when_one_lacks() {
        assert_eq!(difference(Some(10.0), Some(12.5)), Some(0.25));
        assert_eq!(difference(Some(0.0), Some(1.0)), None);
        assert_eq!(difference(None, Some(1.0)), None);
    }

    #[test]
    fn the_history_never_outgrows_the_storage() {
        let mut history = History::default();
        for run in 0..60 {
            let many: Vec<f64> = (0..20_000).map(f64::from).collect();
            let raw = json!({ "testId": run, "throughput": many });
            history.record(0.0, &TestResults::read(raw).expect("a list"), false);
        }
        assert_eq!(history.runs().len(), KEPT);
        let stored = history.to_text();
        assert!(stored.len() < LONGEST + 1_000, "{}", stored.len());
        assert_eq!(History::parse(&stored).unwrap_or_default().runs().first().map(Run::name).as_deref(), Some("59"));
    }
}
