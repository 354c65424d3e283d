//! The unsaved content of the vehicle form, stored in the tab.

use serde::{Deserialize, Serialize};

use super::fields::FormInput;
use crate::browser::storage::{Json, Key, keys};

pub(super) const VEHICLE_DRAFTS: Key<Draft> = keys::VEHICLE_DRAFTS.typed();

impl Json for Draft {}

/// How long a draft is restored, in milliseconds: one day. An older one is probably no longer relevant.
const OFFERED_FOR_MS: f64 = 86_400_000.0;

/// The content of the form, with the provider, the vehicle and the time.
#[derive(Clone, Debug, Deserialize, PartialEq, Serialize)]
pub struct Draft {
    pub provider: String,
    pub vehicle: String,
    pub typed: FormInput,
    /// The content with which the form was filled in.
    #[serde(default)]
    pub initial: FormInput,
    /// Whether a new vehicle is published immediately.
    #[serde(default)]
    pub publish: bool,
    /// In milliseconds since 1970.
    pub since_ms: f64,
}

impl Draft {
    /// Returns the id among the stored drafts of that of `provider` for `vehicle`.
    pub fn key_of(provider: &str, vehicle: &str) -> String {
        format!("{provider}.{vehicle}")
    }

    /// Returns the draft, unless it is too old, or belongs to another provider or vehicle.
    pub fn offered_to(self, provider: &str, vehicle: &str, now_ms: f64) -> Option<Self> {
        let wanted = self.provider == provider && self.vehicle == vehicle;
        (wanted && (now_ms - self.since_ms).abs() <= OFFERED_FOR_MS).then_some(self)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::browser::storage::Format;

    #[test]
    fn a_draft_comes_back_as_it_was_typed_for_a_day_and_to_whoever_typed_it() {
        let typed = FormInput {
            name: "Express \"20\"".into(),
            make: "Prevost".into(),
            model: "H3-45".into(),
            plate: "FLV 020".into(),
            capacity: "5o".into(),
            departure: "Montréal".into(),
            destination: "Québec".into(),
            time: "2026-05-04T10:15".into(),
            price: "34,50".into(),
            ..FormInput::default()
        };
        let draft = Draft {
            provider: "p-71".into(),
            vehicle: "new".into(),
            typed: typed.clone(),
            initial: FormInput::default(),
            publish: true,
            since_ms: 5.0,
        };
        let kept = draft.to_text();
        let read = |provider, vehicle, now_ms| Draft::parse(&kept)?.offered_to(provider, vehicle, now_ms);
        assert_eq!(read("p-71", "new", 6.0), Some(draft));
        assert_eq!(read("p-72", "new", 6.0), None);
        assert_eq!(read("p-71", "v-1", 6.0), None);
        assert_eq!(read("p-71", "new", 6.0 + OFFERED_FOR_MS), None);
        assert_ne!(Draft::key_of("p-71", "new"), Draft::key_of("p-72", "new"));
        assert_ne!(Draft::key_of("p-71", "new"), Draft::key_of("p-71", "v-1"));
    }

    #[test]
    fn a_draft_is_offered_for_24_hours_also_when_the_clock_was_put_back() {
        let draft = Draft::parse(r#"{"provider": "p", "vehicle": "v", "typed": {}, "since_ms": 0}"#).unwrap();
        let is_offered = |hours: f64| draft.clone().offered_to("p", "v", hours * 3_600_000.0).is_some();
        assert_eq!([-25.0, -1.0, 24.0, 25.0].map(is_offered), [false, true, true, false]);
    }
}
