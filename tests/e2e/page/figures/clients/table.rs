//! The table of results: one row per scenario and one column per client, in milliseconds and as multiples of the
//! application's client.

use std::cmp::Ordering;

use serde_json::Value;

use super::{CAP_MS, OURS, SUBJECTS, Subject};

/// Clients whose results differ by at most this many milliseconds count as equal.
const LEVEL_MS: f64 = 5.0;
/// The target for a read from a hanging node once the client knows the usual latency of the nodes.
const GOAL_HANG_MS: f64 = 150.0;

/// The result of a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Became {
    Answered,
    /// The client returned an invalid response as if it were an answer.
    Wrong,
    /// The caller received an error.
    Failed,
    /// There was no result within the maximum duration.
    Never,
    /// For a write: how often it was applied, and what its caller was told.
    Written {
        times: usize,
        caller: CallerResult,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CallerResult {
    Done,
    Error,
    Nothing,
}

#[derive(Clone, Copy, Debug)]
pub struct Time {
    pub ms: f64,
    pub became: Became,
}

impl Time {
    pub fn of(outcome: &Value) -> Self {
        let became = match outcome["became"].as_str() {
            Some("answered") => Became::Answered,
            Some("wrong") => Became::Wrong,
            Some("failed") => Became::Failed,
            Some("never") => Became::Never,
            other => panic!("no outcome: {other:?}"),
        };
        Self { ms: super::super::number(&outcome["ms"]), became }
    }

    /// Returns what the caller of a write was told.
    pub fn caller(&self) -> CallerResult {
        match self.became {
            Became::Answered | Became::Written { .. } => CallerResult::Done,
            Became::Wrong | Became::Failed => CallerResult::Error,
            Became::Never => CallerResult::Nothing,
        }
    }

    /// Returns the duration in milliseconds if the call succeeded.
    fn useful_ms(&self) -> Option<f64> {
        matches!(self.became, Became::Answered | Became::Written { times: 1, caller: CallerResult::Done })
            .then_some(self.ms)
    }

    /// Compares two results. A failed call is worse than any answered one.
    fn order(&self, other: &Self) -> Ordering {
        let key = |time: &Self| (time.useful_ms().is_none(), time.ms);
        let (left, right) = (key(self), key(other));
        left.0.cmp(&right.0).then(left.1.total_cmp(&right.1))
    }
}

/// Returns the median.
pub fn middle(mut times: Vec<Time>) -> Option<Time> {
    times.sort_by(Time::order);
    times.get(times.len() / 2).copied()
}

/// The result of a client in one row.
pub struct Cell {
    subject: Subject,
    median: Option<Time>,
    repetitions: usize,
}

impl Cell {
    pub fn of(subject: Subject, times: Vec<Time>) -> Self {
        Self { subject, repetitions: times.len(), median: middle(times) }
    }

    fn useful_ms(&self) -> Option<f64> {
        self.median.and_then(|time| time.useful_ms())
    }

    fn shown(&self, ours: Option<f64>) -> String {
        let Some(time) = self.median else { return "–".to_owned() };
        let ratio = match (self.subject == OURS, ours) {
            (false, Some(ours)) => format!(" ({:.1} ×)", time.ms / ours),
            _ => String::new(),
        };
        let ms = milliseconds(time.ms);
        match time.became {
            Became::Answered => format!("{ms}{ratio}"),
            Became::Wrong => format!("wrong answer, {ms}"),
            Became::Failed => format!("error, {ms}"),
            Became::Never => format!("never (> {} s)", CAP_MS / 1_000),
            Became::Written { times, caller } => {
                let caller = match caller {
                    CallerResult::Done => "done",
                    CallerResult::Error => "error",
                    CallerResult::Nothing => "nothing",
                };
                format!("{times} ×, {caller}, {ms}{ratio}")
            }
        }
    }
}

fn milliseconds(ms: f64) -> String {
    if ms < 100.0 { format!("{ms:.1}") } else { format!("{ms:.0}") }
}

pub struct Row {
    pub scenario: &'static str,
    /// The measured quantity.
    pub of: &'static str,
    pub cells: Vec<Cell>,
}

impl Row {
    fn ours(&self) -> Option<f64> {
        self.cells.iter().find(|cell| cell.subject == OURS)?.useful_ms()
    }

    /// Returns the names of the browser clients that are not slower than the application's client.
    fn ahead_of_ours(&self) -> Vec<&'static str> {
        let others = self.cells.iter().filter(|cell| cell.subject.in_browser && cell.subject != OURS);
        let ahead = |cell: &&Cell| match (cell.useful_ms(), self.ours()) {
            (Some(theirs), Some(ours)) => ours > theirs + LEVEL_MS,
            (Some(_), None) => true,
            (None, _) => false,
        };
        others.filter(ahead).map(|cell| cell.subject.shown).collect()
    }
}

/// Prints that a row has been measured.
pub fn progress(row: &Row) {
    let cells = row
        .cells
        .iter()
        .map(|cell| format!("{} {} [{}]", cell.subject.shown, cell.shown(row.ours()), cell.repetitions));
    println!("measured  {}, {}: {}", row.scenario, row.of, cells.collect::<Vec<_>>().join("; "));
}

/// Prints a table that can be copied to a document.
pub fn print(rows: &[Row]) {
    let names: Vec<&str> = SUBJECTS.iter().map(|subject| subject.shown).collect();
    println!("\nMedians in ms (how often ours); of the clients in Chromium and, for orientation, one in Node\n");
    println!("| scenario | | {} | |", names.join(" | "));
    println!("|---|---|{}---|", "---|".repeat(names.len()));
    for row in rows {
        let cells: Vec<String> = row.cells.iter().map(|cell| cell.shown(row.ours())).collect();
        let ahead = row.ahead_of_ours();
        let mark = if ahead.is_empty() { String::new() } else { format!("behind {}", ahead.join(", ")) };
        println!("| {} | {} | {} | {mark} |", row.scenario, row.of, cells.join(" | "));
    }
}

/// Prints the targets of this comparison.
pub fn print_goals(rows: &[Row]) {
    let ours = |scenario: &str| rows.iter().find(|row| row.scenario.starts_with(scenario)).and_then(Row::ours);
    let met = |is: bool| if is { "met" } else { "MISSED" };
    let behind = rows.iter().filter(|row| !row.ahead_of_ours().is_empty()).count();
    println!(
        "\ngoal: ahead of the clients in a browser, or level within {LEVEL_MS} ms: behind in {behind} of {} rows   {}",
        rows.len(),
        met(behind == 0)
    );
    if let Some(hang) = ours("a node hangs") {
        println!("goal: a hang costs at most {GOAL_HANG_MS} ms: {hang:.1} ms   {}", met(hang <= GOAL_HANG_MS));
    }
    if let (Some(well), Some(refused)) = (ours("all is well"), ours("a node refuses")) {
        // For nodes on the loopback interface, a read consists of little more than a round trip.
        let is_met = refused <= 2.0 * well + LEVEL_MS;
        println!(
            "goal: a refused connection costs a healthy read ({well:.1} ms) and a round trip: {refused:.1} ms   {}",
            met(is_met)
        );
    }
}
