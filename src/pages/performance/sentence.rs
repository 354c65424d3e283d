//! The sentence with which a result begins, and the label of a run. Pure.

use super::events::{Event, during};
use super::figures::{Unit, overran};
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
        Some(EarlyEnd::Aborted) => return text.cut_short.fill([&lasted]),
        Some(EarlyEnd::Failed) => return text.could_not_run.to_owned(),
        Some(EarlyEnd::Stopped) => sentences.push(text.stopped.fill([&lasted])),
        None if !is_running && results.completed == Some(false) => sentences.push(text.ended_early.fill([&lasted])),
        None => {}
    }
    match results.bookings() {
        Some(bookings) => {
            let overran = overran(results).filter(|_| !is_running);
            sentences.extend(about(bookings, is_running, overran, events));
        }
        None => {
            let rate =
                results.rate(Rate::Success).filter(|_| !results.unsure.rates && claims_rates(results, is_running));
            sentences.extend(rate.map(|rate| text.successful.fill([&Unit::Percent.written(rate)])));
            sentences.push(text.no_pauses.to_owned());
        }
    }
    sentences.join(" ")
}

/// Returns `false` for a test that has ended early at a backend which does not say why. It may have missed a failure.
pub fn claims_rates(results: &TestResults, is_running: bool) -> bool {
    is_running || results.completed != Some(false) || results.early_end().is_some()
}

fn about(
    bookings: &Bookings,
    is_running: bool,
    overran: Option<f64>,
    events: &[Event],
) -> impl Iterator<Item = String> {
    let (text, ms) = (result(), |ms| Unit::Milliseconds.written(ms));
    let made = if is_running { text.made_so_far } else { text.made };
    let waiting = (bookings.pending > 0).then(|| text.waiting.of(bookings.pending as usize).number(bookings.pending));
    let took = if bookings.booked < bookings.requested { text.took_if_made } else { text.took };
    let took = bookings.time_ms.map(|time| took.fill([&ms(time.p50), &ms(time.p99)]));
    let pause = bookings.longest_pause.map(|pause| {
        let length = ms(pause.seconds() * 1_000.0);
        during(pause, events)
            .map_or_else(|| text.pause.fill([&length]), |event| text.pause_when.fill([&length, &event]))
    });
    let made = made.fill([&format::integer(bookings.booked), &format::integer(bookings.requested)]);
    let last = overran.map(|seconds| text.ended_after.fill([&Unit::Seconds.written(seconds)]));
    let lost = bookings.failed.saturating_add(bookings.unknown);
    let given_up = (lost > 0).then(|| text.given_up.number(lost));
    let refused =
        (bookings.refused > 0).then(|| text.were_refused.of(bookings.refused as usize).number(bookings.refused));
    [Some(made), took, refused, given_up, waiting, last, pause].into_iter().flatten()
}

/// Returns the bookings per second at which a test was set to run; `None` at the maximum load, and if the backend does not say.
pub(crate) fn asked_rate(results: &TestResults) -> Option<f64> {
    setting(results, "reservationRate")?.parse().ok().filter(|_| !is_stress(results))
}

fn is_stress(results: &TestResults) -> bool {
    setting(results, "enableStress").as_deref() == Some("true")
}

/// Returns the options that add to the load or disturb it.
fn options(results: &TestResults) -> Option<String> {
    let text = performance();
    let all = [
        ("aggressiveSubscriberCount", text.aggressive),
        ("enableFailures", text.failures),
        ("enableAutoSubscription", text.auto_subscription),
        ("enableConflictSimulation", text.conflicts),
    ];
    let is_set = |name| {
        setting(results, name).is_some_and(|value| value == "true" || value.parse().is_ok_and(|count: f64| count > 0.0))
    };
    let set: Vec<String> =
        all.into_iter().filter(|(name, _)| is_set(*name)).map(|(_, label)| label.to_lowercase()).collect();
    (!set.is_empty()).then(|| result().with_options.fill([&set.join(", ")]))
}

/// Returns the main settings: "20 bookings per second · 30 s · through 3 entry nodes · 5 providers × 20 seats, 50 users".
pub fn label(results: &TestResults) -> String {
    let text = result();
    let rate = asked_rate(results)
        .map(|rate| text.at_rate.of(if rate == 1.0 { 1 } else { 2 }).fill([&format::measured(rate)]));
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
        options(results),
    ];
    parts.into_iter().flatten().collect::<Vec<_>>().join(" · ")
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::i18n::{Lang, speaking};

    #[test]
    fn an_option_that_adds_bookings_is_named() {
        let of = |configuration| {
            let results = TestResults::read(json!({ "configuration": configuration })).unwrap();
            speaking(Lang::En, || options(&results))
        };
        assert_eq!(of(json!({ "aggressiveSubscriberCount": 0, "enableFailures": false })), None);
        assert_eq!(of(json!({ "aggressiveSubscriberCount": 1 })).as_deref(), Some("options: aggressive subscribers"));
    }

    #[test]
    fn the_maximum_load_replaces_the_rate_that_was_asked_for() {
        let rate = |is_stress| {
            let configuration = json!({ "reservationRate": 20, "enableStress": is_stress });
            asked_rate(&TestResults::read(json!({ "configuration": configuration })).unwrap())
        };
        assert_eq!([false, true].map(rate), [Some(20.0), None]);
    }

    #[test]
    fn rates_are_claimed_unless_the_test_ended_early_without_a_reason() {
        for (raw, is_running, expected) in [
            (json!({ "completed": true }), false, true),
            (json!({}), false, true),
            (json!({ "completed": false }), true, true),
            (json!({ "completed": false, "phase": "stopped" }), false, true),
            (json!({ "completed": false }), false, false),
        ] {
            assert_eq!(claims_rates(&TestResults::read(raw.clone()).unwrap(), is_running), expected, "{raw}");
        }
    }
}
