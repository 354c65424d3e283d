//! The sentence with which a result begins, and the label of a run. Pure.

use super::events::{Event, during};
use super::figures::Unit;
use super::history::setting;
use crate::api_service::endpoints::performance::{Bookings, EarlyEnd, Rate, TestResults};
use crate::i18n::format;
use crate::i18n::performance::performance;
use crate::i18n::results::result;

/// Returns what the bookings of a test experienced, as far as that was measured.
pub(crate) fn sentence(results: &TestResults, is_running: bool, events: &[Event]) -> String {
    let text = result();
    let lasted = results.duration.map_or_else(|| format::ABSENT.to_owned(), |duration| Unit::Seconds.written(duration));
    let mut sentences = Vec::new();
    match results.early_end() {
        Some(EarlyEnd::CutShort) => return text.cut_short.fill([&lasted]),
        Some(EarlyEnd::CouldNotRun) => return text.could_not_run.to_owned(),
        Some(EarlyEnd::Stopped) => sentences.push(text.stopped.fill([&lasted])),
        None if !is_running && results.completed == Some(false) => sentences.push(text.ended_early.fill([&lasted])),
        None => {}
    }
    match results.bookings() {
        Some(bookings) => sentences.extend(about(bookings, is_running, events)),
        None => {
            let rate = results.rate(Rate::Success).filter(|_| !results.unsure.rates);
            sentences.extend(rate.map(|rate| text.successful.fill([&Unit::Percent.written(rate)])));
            sentences.push(text.no_pauses.to_owned());
        }
    }
    sentences.join(" ")
}

fn about(bookings: &Bookings, is_running: bool, events: &[Event]) -> impl Iterator<Item = String> {
    let (text, ms) = (result(), |ms| Unit::Milliseconds.written(ms));
    let made = if is_running { text.made_so_far } else { text.made };
    let ended = bookings.requested.saturating_sub(bookings.pending);
    let took = bookings.time_ms.map(|time| text.took.fill([&ms(time.p50), &ms(time.p99)]));
    let pause = bookings.longest_pause.map(|pause| {
        let length = ms(pause.seconds() * 1_000.0);
        during(pause, events)
            .map_or_else(|| text.pause.fill([&length]), |event| text.pause_when.fill([&length, &event]))
    });
    [Some(made.fill([&format::integer(bookings.booked), &format::integer(ended)])), took, pause].into_iter().flatten()
}

/// Returns the bookings per second at which a test was set to run; `None` at the maximum load, and if the backend does not say.
pub(crate) fn asked_rate(results: &TestResults) -> Option<f64> {
    setting(results, "reservationRate")?.parse().ok().filter(|_| !is_stress(results))
}

fn is_stress(results: &TestResults) -> bool {
    setting(results, "enableStress").as_deref() == Some("true")
}

/// Returns the main settings: "20 bookings per second · 30 s · through 3 entry nodes · 5 providers × 20 seats, 50 users".
pub fn label(results: &TestResults) -> String {
    let text = result();
    let rate = asked_rate(results).map(|rate| text.at_rate.fill([&format::measured(rate)]));
    let nodes = setting(results, "numberOfNodes").and_then(|nodes| nodes.parse::<f64>().ok());
    let size = match ["numberOfProviders", "seatsPerProvider", "numberOfUsers"].map(|name| setting(results, name)) {
        [Some(providers), Some(seats), Some(users)] => Some(performance().size.fill([&providers, &seats, &users])),
        _ => None,
    };
    let parts = [
        rate.or(is_stress(results).then(|| text.at_most_rate.to_owned())),
        results.duration.map(|duration| Unit::Seconds.written(duration)),
        nodes.map(|nodes| text.through.of(nodes as usize).number(nodes as u64)),
        size,
    ];
    parts.into_iter().flatten().collect::<Vec<_>>().join(" · ")
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::super::events::events;
    use super::*;
    use crate::i18n::{Lang, speaking};

    fn leader_killed() -> Value {
        serde_json::from_str(include_str!("../../../tests/fixtures/performance/current-results-bookings.json"))
            .expect("JSON")
    }

    fn said(raw: Value) -> String {
        let results = TestResults::read(raw).expect("results");
        let events = events(&results, &[], &|id| id.parse().ok());
        speaking(Lang::En, || sentence(&results, false, &events)).replace('\u{a0}', " ")
    }

    #[test]
    fn a_result_says_what_the_loss_of_the_leader_has_cost() {
        assert_eq!(
            said(leader_killed()),
            "80 of 80 bookings were made. Half took less than 18 ms, 99% less than 1.0 s. \
             The longest pause was 1.1 s, when node 2 lost the lead."
        );
    }

    #[test]
    fn a_test_that_was_cut_short_claims_no_rate_whatever_its_backend_says() {
        let mut raw = leader_killed();
        (raw["phase"], raw["completed"]) = (json!("aborted"), json!(false));
        assert!(said(raw.clone()).starts_with("The test was cut short after 4 s") && !said(raw.clone()).contains("80"));
        assert_eq!(TestResults::read(raw).map(|results| results.rate(Rate::Success)), Ok(None));
    }

    #[test]
    fn a_backend_with_averages_alone_is_not_said_to_have_had_no_pause() {
        let words =
            said(json!({ "completed": false, "duration": 12, "successRate": 97.5, "bookings": { "booked": "many" } }));
        assert!(words.starts_with("The test ended early") && words.ends_with("does not measure pauses."), "{words}");
    }

    #[test]
    fn runs_through_different_numbers_of_nodes_have_different_labels() {
        let through = |nodes: u32| {
            let results = TestResults::read(json!({ "configuration": { "numberOfNodes": nodes } })).expect("results");
            speaking(Lang::En, || label(&results))
        };
        assert_eq!([3, 1].map(through), ["through 3 entry nodes", "through 1 entry node"]);
    }
}
