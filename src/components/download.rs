//! Offers text to the user as a file.

use std::time::Duration;

use leptos::prelude::{document, set_timeout};
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Blob, BlobPropertyBag, HtmlAnchorElement, Url};

use crate::i18n::format;

/// The content type of a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FileKind {
    Json,
    Csv,
}

/// Offers `text` as a download. The file name consists of `name` and the time `taken_at_ms`.
///
/// # Errors
/// Returns the browser's error if it refuses to create or to offer the file.
pub fn save(text: &str, kind: FileKind, name: &str, taken_at_ms: f64) -> Result<(), JsValue> {
    let ending = match kind {
        FileKind::Json => "json",
        FileKind::Csv => "csv",
    };
    save_file(text, kind, &format!("{name}-{}.{ending}", stamp(taken_at_ms)))
}

/// Offers `text` as a download with this file name.
///
/// # Errors
/// Returns the errors of [`save`].
pub fn save_file(text: &str, kind: FileKind, name: &str) -> Result<(), JsValue> {
    match kind {
        FileKind::Json => save_as(text, "application/json", "", name),
        // Some spreadsheets recognise UTF-8 only by a byte order mark.
        FileKind::Csv => save_as(text, "text/csv;charset=utf-8", "\u{feff}", name),
    }
}

/// Offers an event as a file that calendars open.
///
/// # Errors
/// Returns the errors of [`save`].
pub fn save_event(text: &str, name: &str) -> Result<(), JsValue> {
    save_as(text, "text/calendar;charset=utf-8", "", name)
}

fn save_as(text: &str, content_type: &str, mark: &str, name: &str) -> Result<(), JsValue> {
    let options = BlobPropertyBag::new();
    options.set_type(content_type);
    let parts = js_sys::Array::of2(&JsValue::from_str(mark), &JsValue::from_str(text));
    let blob = Blob::new_with_str_sequence_and_options(&parts, &options)?;
    let address = Url::create_object_url_with_blob(&blob)?;
    let link: HtmlAnchorElement = document().create_element("a")?.unchecked_into();
    link.set_href(&address);
    link.set_download(name);
    link.click();
    set_timeout(
        move || {
            // This cannot fail for an address that was created here.
            let _ = Url::revoke_object_url(&address);
        },
        READ_WITHIN,
    );
    Ok(())
}

/// How long the address of the file remains valid. Safari reads the file only after the click was handled, and on iOS after the
/// user has confirmed the download. Without the address, it saves nothing: <https://bugs.webkit.org/show_bug.cgi?id=211234>.
const READ_WITHIN: Duration = Duration::from_secs(60);

/// Formats the time without colons, which some file systems do not allow.
fn stamp(at_ms: f64) -> String {
    let iso = format::iso(at_ms);
    iso.get(..19).unwrap_or(&iso).replace(':', "-")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_time_in_a_file_name_has_seconds_and_no_colons() {
        assert_eq!(stamp(3_723_456.0), "1970-01-01T01-02-03");
    }
}
