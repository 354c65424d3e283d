//! Completed tests: as they are stored in the browser. Pure.

use serde_json::{Value, json};

use super::events::Outage;
use crate::api_service::decode;
use crate::api_service::endpoints::performance::{Rate, TestResults};
use crate::browser::storage::Format;
use crate::i18n::format;

/// Maximum length of a name in characters.
pub const NAME_CHARS: usize = 60;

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
    /// Whether this browser saw a node fail during the test.
    pub disturbed: bool,
    /// When, if the backend has said when the test began.
    pub outages: Vec<Outage>,
    /// Empty unless somebody has named it.
    pub name: String,
}

impl Run {
    pub fn new(at: f64, results: TestResults) -> Self {
        Self { at, results, disturbed: false, outages: Vec::new(), name: String::new() }
    }

    /// Returns the id of the run, or the time at which its end was noticed.
    pub fn key(&self) -> String {
        self.results.test_id.clone().unwrap_or_else(|| format!("{:.0}", self.at))
    }

    /// Returns what people call it.
    pub fn title(&self) -> String {
        let time = format::date_and_second(self.at);
        if self.name.is_empty() { time } else { format!("{} · {time}", self.name) }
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
            let outages = decode::from_value(&entry["outages"]).unwrap_or_default();
            let name = entry["name"].as_str().unwrap_or_default().to_owned();
            Some(Run {
                at,
                disturbed,
                outages,
                name,
                results: TestResults::read(entry.get_mut("results")?.take()).ok()?,
            })
        };
        Some(Self(entries.into_iter().filter_map(run).collect()))
    }

    /// Serialises the history as JSON, and omits the oldest runs if it becomes too long.
    fn to_text(&self) -> String {
        let mut length = 0;
        let mut entries = Vec::new();
        for run in &self.0 {
            let Run { at, results, disturbed, outages, name } = run;
            let entry =
                json!({ "at": at, "disturbed": disturbed, "outages": outages, "name": name, "results": results.raw() });
            let entry = entry.to_string();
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

    pub fn contains(&self, results: &TestResults) -> bool {
        self.run_of(results).is_some()
    }

    pub fn run_of(&self, results: &TestResults) -> Option<&Run> {
        self.0.iter().find(|run| run.is_of(results))
    }

    /// Stores a run, and returns whether anything about it is new. A known run keeps its time and its name.
    pub fn record(&mut self, new: Run) -> bool {
        match self.0.iter_mut().find(|run| run.is_of(&new.results)) {
            Some(run) => {
                let outages = if new.outages.is_empty() { run.outages.clone() } else { new.outages };
                let disturbed = run.disturbed || new.disturbed;
                let new = Run { results: new.results, disturbed, outages, ..run.clone() };
                return std::mem::replace(run, new) != *run;
            }
            None => {
                self.0.insert(0, new);
                self.0.truncate(KEPT);
            }
        }
        true
    }

    /// Gives the run with this key a name; an empty one removes it.
    pub fn rename(&mut self, key: &str, name: &str) {
        for run in self.0.iter_mut().filter(|run| run.key() == key) {
            run.name = name.trim().chars().take(NAME_CHARS).collect();
        }
    }
}

/// Returns the percentage of reservations that neither succeeded nor met a taken seat.
pub fn failure_rate(results: &TestResults) -> Option<f64> {
    let conflicts = results.rate(Rate::Conflict).unwrap_or_default();
    results.rate(Rate::Success).map(|success| (100.0 - success - conflicts).max(0.0))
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
        assert!(history.record(Run::new(1.0, results("a", 3.0))));
        assert!(!history.record(Run::new(2.0, results("a", 3.0))), "identical results change nothing");
        assert!(history.record(Run::new(3.0, results("b", 5.0))));
        assert!(history.record(Run::new(4.0, results("a", 4.0))), "newer results of a recorded run");
        let names: Vec<_> = history.runs().iter().map(|run| (run.key(), run.at)).collect();
        assert_eq!(names, [("b".to_owned(), 3.0), ("a".to_owned(), 1.0)]);
        assert_eq!(History::parse(&history.to_text()).unwrap_or_default(), history);
    }

    #[test]
    fn a_name_and_the_outages_outlast_newer_results_and_the_seconds_are_exported() {
        let raw = include_str!("../../../tests/fixtures/performance/current-results-bookings.json");
        let run = Run::new(1.0, TestResults::read(serde_json::from_str(raw).expect("JSON")).expect("results"));
        let mut history = History::default();
        history.record(Run { outages: vec![Outage { node: 2, from: 1.0, to: 4.0 }], ..run.clone() });
        history.rename("pt-18", " =leader killed ");
        assert!(!history.record(run));
        assert_eq!(History::parse(&history.to_text()).as_ref(), Some(&history));
        let [seconds, runs] = speaking(Lang::En, || [history.seconds_to_csv(), history.to_csv(|_| String::new())]);
        assert_eq!(seconds.replace('"', "").lines().nth(2), Some("pt-18,'=leader killed,1,0,,"));
        assert!(
            runs.ends_with(
                ",80,80,0,0,0,18.1,1020.5,1020.5,1060,20,\"leader 1 at 2.01\",6.4,16.9,17.3,\"\",\"\",\"\"\r\n"
            ),
            "{runs}"
        );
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
        history.record(Run::new(0.0, results("=1+1,\"x\"", 3.0)));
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
        assert!(line.ends_with(",2.5,false,UTC+00:00,,,,,,,,,,,,,,,,,,"), "{line}");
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
            history.record(Run::new(0.0, TestResults::read(raw).expect("a list")));
        }
        assert_eq!(history.runs().len(), KEPT);
        let stored = history.to_text();
        assert!(stored.len() < LONGEST + 1_000, "{}", stored.len());
        assert_eq!(History::parse(&stored).unwrap_or_default().runs().first().map(Run::key).as_deref(), Some("59"));
    }

    #[test]
    fn a_single_number_is_exported_once_and_not_as_its_own_maximum() {
        let mut history = History::default();
        history.record(Run::new(0.0, TestResults::read(json!({ "vcubeLatency": 3.642 })).expect("results")));
        assert_eq!(speaking(Lang::En, || history.to_csv(|_| String::new())).matches("3.642").count(), 1);
    }

    #[test]
    fn a_run_that_was_disturbed_stays_so_and_takes_newer_results_and_outages() {
        let outages = |node| vec![Outage { node, from: 1.0, to: 4.0 }];
        let mut history = History::default();
        history.record(Run { disturbed: true, outages: outages(1), ..Run::new(1.0, results("a", 3.0)) });
        history.record(Run { outages: outages(2), ..Run::new(2.0, results("a", 4.0)) });

        let expected = Run { disturbed: true, outages: outages(2), ..Run::new(1.0, results("a", 4.0)) };
        assert_eq!(History::parse(&history.to_text()), Some(History(vec![expected])));
    }

    #[test]
    fn runs_without_an_id_are_told_apart_by_their_results_and_named_one_by_one() {
        let run = |at, throughput: u32| Run::new(at, TestResults::read(json!({ "throughput": throughput })).unwrap());
        let mut history = History::default();
        assert_eq!([run(1.0, 5), run(2.0, 6), run(3.0, 5)].map(|run| history.record(run)), [true, true, false]);
        assert!(!history.contains(&results("a", 3.0)));

        history.rename("1", &"é".repeat(70));
        assert_eq!(history.runs().iter().map(|run| run.name.chars().count()).collect::<Vec<_>>(), [0, 60]);
    }
}
