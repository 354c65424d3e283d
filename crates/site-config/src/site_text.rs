//! Sentences that the operator of a site writes: the terms of a booking, and whom to ask for help.

use std::sync::Arc;

use serde_json::Value;

use crate::problem::ConfigProblem;
use failover_client::internal::lenient::described;

/// A sentence in French and English.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SiteText {
    pub fr: Arc<str>,
    pub en: Arc<str>,
}

impl SiteText {
    /// Reads a text for both languages, or `{"fr": "…", "en": "…"}`. An empty text is like none.
    pub(crate) fn read(field: &'static str, value: &Value) -> Result<Option<Self>, ConfigProblem> {
        let refused = || ConfigProblem::NotASiteText { field, text: described(value) };
        let (fr, en) = match value {
            Value::Null => return Ok(None),
            Value::String(both) => (both, both),
            Value::Object(texts) => match (texts.get("fr"), texts.get("en")) {
                (Some(Value::String(fr)), Some(Value::String(en))) => (fr, en),
                _ => return Err(refused()),
            },
            _ => return Err(refused()),
        };
        let text = Self { fr: fr.trim().into(), en: en.trim().into() };
        Ok(Some(text).filter(|text| !text.fr.is_empty() && !text.en.is_empty()))
    }
}

/// The sentences of the site, provided in context.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SiteTexts {
    /// How a booking is paid and cancelled, shown where one books and cancels.
    pub terms: Option<SiteText>,
    /// Whom to ask, shown to those who cannot sign in.
    pub contact: Option<SiteText>,
}
