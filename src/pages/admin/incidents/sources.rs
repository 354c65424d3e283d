//! Says where the list comes from, and what it therefore lacks.

use std::time::Duration;

use leptos::prelude::*;
use status_record::Storage;

use crate::i18n::format;
use crate::i18n::incidents::incidents;
use crate::i18n::record::record;
use crate::operator::Operator;
use crate::operator::words::hosts;
use crate::words::duration;

/// From this difference between the gateways' clock and the browser's, the times in the list may mislead.
const CLOCKS_DIFFER_FROM: Duration = Duration::from_secs(30);

/// Returns from when on the loaded history is complete; `None` without a record.
fn since(operator: Operator) -> Option<String> {
    let history = operator.history();
    Some(format::date_time(history.began()?.max(history.complete_from) as f64))
}

/// Returns what stands in place of an empty list.
pub fn nothing_listed(operator: Operator) -> String {
    if !operator.sources().are_asked {
        return record().loading.to_owned();
    }
    since(operator).map_or_else(|| incidents().none.to_owned(), |since| record().none_since.fill([&since]))
}

/// Returns who has recorded the list.
pub fn origin(operator: Operator) -> String {
    if operator.is_history_loading() {
        return record().loading.to_owned();
    }
    since(operator).map_or_else(|| incidents().seen_here.to_owned(), |since| record().recorded_since.fill([&since]))
}

/// Renders what is not known, or not being saved. Only `in_full` has what needs no action now.
pub fn caveats(operator: Operator, in_full: bool) -> impl IntoView {
    let words = Memo::new(move |_| {
        let (text, sources) = (record(), operator.sources());
        if sources.are_asked && sources.gateways.is_empty() {
            return text.no_record.to_owned();
        }

        let forms = [
            (None, text.silent),
            (Some(Storage::Full), text.full),
            (Some(Storage::Damaged), text.damaged),
            (Some(Storage::LaterVersion), text.later_version),
            (Some(Storage::Unwritable), text.unwritable),
        ];
        let mut sentences = Vec::new();
        for (storage, form) in forms.into_iter().chain(in_full.then_some((Some(Storage::Memory), text.in_memory))) {
            let affected = sources.gateways.iter().filter(|(_, kept)| *kept == storage);
            let origins: Vec<String> = affected.map(|(origin, _)| origin.clone()).collect();
            sentences.extend(hosts(&origins).map(|hosts| form.fill([&hosts])));
        }
        // A record that no longer loads may have been an old copy from a cache.
        if !sources.are_unreadable() {
            sentences.extend(clock_difference(operator.history().ahead_ms));
        }
        sentences.join(" ")
    });
    view! {
        <p class="muted record-caveats" data-testid="record-caveats" hidden=move || words.read().is_empty()>
            {words}
        </p>
    }
}

/// Returns how far the clock of the list is ahead of the browser's, if that matters. The page cannot tell which one is wrong.
fn clock_difference(ahead_ms: i64) -> Option<String> {
    let difference = Duration::from_millis(ahead_ms.unsigned_abs());
    let form = if ahead_ms > 0 { record().clock_ahead } else { record().clock_behind };
    (difference >= CLOCKS_DIFFER_FROM).then(|| form.fill([&duration(difference)]))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::operator::examples::english;

    /// Regression test: a stop was dated five minutes into the future, without any mark.
    #[test]
    fn a_large_difference_between_the_clocks_of_server_and_browser_is_named_with_its_direction() {
        let words = |ahead_ms| english(|| clock_difference(ahead_ms).unwrap_or_default());
        assert!(words(300_000).contains("is 5 min ahead of this device"), "{}", words(300_000));
        assert!(words(-30_000).contains("is 30 s behind this device"), "{}", words(-30_000));
        assert_eq!([words(29_999), words(-29_999)], ["", ""]);
    }
}
