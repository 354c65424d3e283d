//! A JSON list that is too long to parse at once: ten thousand reservations would block the page noticeably.
//! Its entries stay text until somebody reads them, some at a time.

use std::sync::OnceLock;

use serde_json::Value;
use serde_json::value::RawValue;

use super::lenient;

/// The length in bytes from which a list is long. Parsing less takes a few milliseconds.
const MIN_BYTES: usize = 64 << 10;

/// A list whose syntax is valid.
#[derive(Debug)]
pub struct LongList {
    entries: Vec<Box<RawValue>>,
    whole: OnceLock<Value>,
}

impl LongList {
    /// Divides a list into its entries; `None` if `text` is short or not a JSON list.
    pub(crate) fn of(text: &str) -> Option<Self> {
        if text.len() < MIN_BYTES {
            return None;
        }

        let entries = serde_json::from_str(text).ok()?;
        Some(Self { entries, whole: OnceLock::new() })
    }

    /// Returns the JSON of each entry.
    pub fn entries(&self) -> impl ExactSizeIterator<Item = &str> {
        self.entries.iter().map(|entry| entry.get())
    }

    /// Parses all entries at once. One that no [`Value`] can hold, such as the number 1e999, becomes `null`.
    pub(crate) fn whole(&self) -> &Value {
        self.whole.get_or_init(|| self.entries().map(|entry| lenient::parse(entry).unwrap_or_default()).collect())
    }
}

impl PartialEq for LongList {
    fn eq(&self, other: &Self) -> bool {
        self.entries().eq(other.entries())
    }
}

impl Eq for LongList {}
