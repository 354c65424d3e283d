//! The unsaved vehicle of an earlier version, which kept one draft a tab under another key and without its time.

use serde_json::Value;

use crate::api_service::lenient;
use crate::browser::storage::keys;
use crate::time::Moment;

/// Moves the draft to where the vehicle form looks for it.
pub fn adopt() {
    const EARLY_ID: &str = "vehicle";
    let Some(text) = keys::DRAFTS.read_at(EARLY_ID) else { return };
    if let Some((id, draft)) = adopted(&text, Moment::now()) {
        keys::DRAFTS.write_at(&id, &draft);
    }
    keys::DRAFTS.remove_at(EARLY_ID);
}

/// Returns the id and the text with which the form stores the draft now; `None` if `text` is no draft.
pub(crate) fn adopted(text: &str, now: Moment) -> Option<(String, String)> {
    let mut draft = lenient::parse(text).ok()?;
    let part = |name: &str| draft.get(name).and_then(Value::as_str).map(str::to_owned);
    let id = format!("vehicle.{}.{}", part("provider")?, part("vehicle")?);
    draft.as_object_mut()?.insert("since_ms".to_owned(), now.0.into());
    Some((id, draft.to_string()))
}
