//! The settings of a test and their limits. Pure.

use crate::api_service::endpoints::performance::{NUMBERS, SWITCHES, TestConfiguration};
use crate::i18n::performance::{PerformanceText, performance};
use crate::i18n::{Lang, lang};

/// Returns the label of a setting in the language of the given texts.
type Label = fn(&PerformanceText) -> &'static str;

/// A number field of the form. The fields have the order of the configuration.
pub struct NumberField {
    pub id: &'static str,
    pub label: Label,
    /// What the setting does.
    pub hint: Label,
    pub least: f64,
    pub most: f64,
    pub whole: bool,
    /// Whether the field may be left empty.
    pub optional: bool,
}

const fn count(id: &'static str, label: Label, hint: Label, least: f64, most: f64, optional: bool) -> NumberField {
    NumberField { id, label, hint, least, most, whole: true, optional }
}

const fn measure(id: &'static str, label: Label, hint: Label, least: f64, most: f64) -> NumberField {
    NumberField { id, label, hint, least, most, whole: false, optional: true }
}

/// The number of fields that are always displayed. They come first.
pub const MAIN: usize = 6;

/// The order in which the fields are displayed: the rate and the duration lead.
pub const DISPLAYED: [usize; NUMBERS.len()] = [5, 4, 2, 3, 0, 1, 6, 7, 8, 9];

const NODES: usize = 2;
const HOT: usize = 6;

pub const FIELDS: [NumberField; NUMBERS.len()] = [
    count("test-providers", |text| text.providers, |text| text.providers_hint, 1.0, 50.0, false),
    count("test-seats", |text| text.seats, |text| text.seats_hint, 1.0, 200.0, false),
    // The size of the cluster is a lower limit.
    count("test-nodes", |text| text.nodes, |text| text.nodes_hint, 1.0, 64.0, false),
    count("test-users", |text| text.users, |text| text.users_hint, 1.0, 500.0, false),
    NumberField {
        optional: false,
        ..measure("test-minutes", |text| text.minutes, |text| text.minutes_hint, 0.1, 30.0)
    },
    measure("test-rate", |text| text.reservation_rate, |text| text.reservation_rate_hint, 0.1, 200.0),
    count("test-hot", |text| text.hot, |text| text.hot_hint, 0.0, 50.0, true),
    measure("test-subscriptions", |text| text.subscription_rate, |text| text.subscription_rate_hint, 0.1, 100.0),
    count("test-aggressive", |text| text.aggressive, |text| text.aggressive_hint, 0.0, 20.0, true),
    measure("test-conflicts", |text| text.conflict_intensity, |text| text.conflict_intensity_hint, 0.0, 1.0),
];

/// An option of the form.
pub struct Choice {
    pub id: &'static str,
    pub label: Label,
    pub hint: Label,
}

/// The options of the form, in the order of the configuration.
pub const CHOICES: [Choice; SWITCHES.len()] = [
    Choice { id: "test-enable-stress", label: |text| text.stress, hint: |text| text.stress_hint },
    Choice { id: "test-enable-failures", label: |text| text.failures, hint: |text| text.failures_hint },
    Choice {
        id: "test-enable-subscriptions",
        label: |text| text.auto_subscription,
        hint: |text| text.auto_subscription_hint,
    },
    Choice { id: "test-enable-conflicts", label: |text| text.conflicts, hint: |text| text.conflicts_hint },
];

/// The initial values: small enough for a laptop, and done in a minute.
pub const FIRST: [&str; NUMBERS.len()] = ["5", "20", "3", "50", "1", "20", "", "", "", ""];

/// Values for the whole form. The number of entry nodes is that of the cluster.
pub struct Preset {
    pub id: &'static str,
    pub label: Label,
    numbers: [&'static str; NUMBERS.len()],
    pub switches: [bool; SWITCHES.len()],
}

pub static PRESETS: [Preset; 2] = [
    Preset {
        id: "test-quick",
        label: |text| text.quick,
        numbers: ["3", "20", "", "10", "0.5", "20", "", "", "", ""],
        switches: [false; 4],
    },
    Preset {
        id: "test-stress",
        label: |text| text.stress_test,
        numbers: ["3", "20", "", "50", "1", "200", "1", "", "2", "0.3"],
        switches: [true; 4],
    },
];

impl Preset {
    /// Returns the content of the fields for a cluster of `nodes`.
    pub fn typed(&self, nodes: usize) -> [String; NUMBERS.len()] {
        let mut typed = self.numbers.map(|number| number.parse().map(written).unwrap_or_default());
        typed[NODES] = written((nodes as f64).clamp(FIELDS[NODES].least, FIELDS[NODES].most));
        typed
    }
}

impl NumberField {
    /// Parses the number, with a decimal point or comma.
    ///
    /// # Errors
    /// Returns a text that says what would be valid.
    pub fn parse(&self, text: &str) -> Result<Option<f64>, String> {
        let text = text.trim();
        if text.is_empty() && self.optional {
            return Ok(None);
        }
        let number = text.replace(',', ".").parse::<f64>().ok();
        let fits =
            |number: &f64| *number >= self.least && *number <= self.most && !(self.whole && number.fract() != 0.0);
        match number.filter(fits) {
            Some(number) => Ok(Some(number)),
            None => {
                let text = performance();
                let words = if self.whole { text.bounds_whole } else { text.bounds };
                Err(words.fill([&written(self.least), &written(self.most)]))
            }
        }
    }
}

fn written(value: f64) -> String {
    match lang() {
        Lang::Fr => value.to_string().replace('.', ","),
        Lang::En => value.to_string(),
    }
}

/// Creates the configuration from the fields and options, in the order of [`FIELDS`] and [`CHOICES`], for a cluster of
/// `nodes`.
///
/// # Errors
/// Returns one text per number, which is empty if the number is valid.
pub fn configuration_of(
    typed: &[String; NUMBERS.len()],
    switches: [bool; SWITCHES.len()],
    nodes: usize,
) -> Result<TestConfiguration, Box<[String; NUMBERS.len()]>> {
    let mut configuration = TestConfiguration { switches, ..TestConfiguration::default() };
    let mut problems: [String; NUMBERS.len()] = Default::default();
    for (index, field) in FIELDS.iter().enumerate() {
        match field.parse(&typed[index]) {
            Ok(value) => configuration.numbers[index] = value,
            Err(words) => problems[index] = words,
        }
    }
    let most = nodes.max(1) as f64;
    if problems[NODES].is_empty() && configuration.numbers[NODES].is_some_and(|wanted| wanted > most) {
        problems[NODES] = performance().bounds_whole.fill(["1", &written(most)]);
    }
    let [providers, ..] = configuration.numbers;
    if problems[HOT].is_empty() && configuration.numbers[HOT] > providers {
        performance().hot_over_providers.clone_into(&mut problems[HOT]);
    }
    if problems.iter().all(String::is_empty) { Ok(configuration) } else { Err(Box::new(problems)) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::i18n::speaking;

    fn typed() -> [String; NUMBERS.len()] {
        FIRST.map(str::to_owned)
    }

    #[test]
    fn what_the_form_begins_with_is_accepted_as_it_stands() {
        let configuration = speaking(Lang::Fr, || configuration_of(&typed(), [false; 4], 3)).unwrap_or_default();
        let sent = configuration.to_json().to_string();
        assert_eq!(
            sent,
            r#"{"numberOfNodes":3,"numberOfProviders":5,"numberOfUsers":50,"reservationRate":20,"seatsPerProvider":20,"testDurationMinutes":1}"#
        );
    }

    #[test]
    fn the_presets_are_accepted_with_any_cluster() {
        for (preset, nodes) in PRESETS.iter().flat_map(|preset| [1, 3, 1_000].map(|nodes| (preset, nodes))) {
            assert!(speaking(Lang::Fr, || configuration_of(&preset.typed(nodes), preset.switches, nodes)).is_ok());
        }
    }

    #[test]
    fn every_wrong_number_says_what_to_type_instead() {
        let mut typed = typed();
        for (index, text) in [(0, "0"), (1, "many"), (2, "2.5"), (3, ""), (9, "1,5")] {
            text.clone_into(&mut typed[index]);
        }
        let problems =
            speaking(Lang::En, || configuration_of(&typed, [false; 4], 3)).expect_err("five numbers are invalid");
        assert_eq!(problems.iter().filter(|problem| !problem.is_empty()).count(), 5, "{problems:?}");
        assert_eq!(problems[2], "A whole number from 1 to 64.");
        assert_eq!(problems[9], "A number from 0 to 1.");
    }

    #[test]
    fn a_comma_is_a_decimal_point_and_options_left_empty_are_not_sent() {
        let mut typed = typed();
        "0,5".clone_into(&mut typed[9]);
        let configuration =
            speaking(Lang::Fr, || configuration_of(&typed, [false, true, false, false], 3)).expect("valid input");
        let sent = configuration.to_json();
        assert_eq!((&sent["conflictIntensity"], &sent["enableFailures"]), (&0.5.into(), &true.into()));
        assert!(sent.get("subscriptionRate").is_none() && sent.get("enableStress").is_none());
    }

    #[test]
    fn there_are_not_more_hot_producers_than_providers() {
        let mut typed = typed();
        "6".clone_into(&mut typed[HOT]);
        let problems =
            speaking(Lang::En, || configuration_of(&typed, [false; 4], 3)).expect_err("there are only five providers");
        assert_eq!(problems[HOT], "At most the number of providers.");
    }

    #[test]
    fn a_number_may_be_at_its_limits_and_entry_nodes_are_limited_by_the_cluster() {
        let problem = |index: usize, text: &str| {
            let mut typed = typed();
            text.clone_into(&mut typed[index]);
            speaking(Lang::En, || configuration_of(&typed, [false; 4], 3)).err().map(|problems| problems[index].clone())
        };

        assert_eq!([problem(0, "1"), problem(0, " 50 "), problem(HOT, "5")], [None, None, None]);
        assert_eq!(problem(0, "51").as_deref(), Some("A whole number from 1 to 50."));
        assert_eq!(problem(4, "").as_deref(), Some("A number from 0.1 to 30."));
        assert_eq!(problem(NODES, "4").as_deref(), Some("A whole number from 1 to 3."));
    }

    #[test]
    fn a_preset_enters_through_every_node_and_is_written_in_the_language_of_the_page() {
        assert_eq!(speaking(Lang::Fr, || PRESETS[0].typed(5)), ["3", "20", "5", "10", "0,5", "20", "", "", "", ""]);
    }
}
