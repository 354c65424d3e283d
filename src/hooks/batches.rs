//! Renders a long list in several tasks, so that the page stays responsive meanwhile.

use std::time::Duration;

use leptos::prelude::*;

/// Wraps the items of a [`For`], so that the list grows by at most `size` rows at a time until it is complete.
pub fn use_batches<T>(size: usize, items: impl Fn() -> Vec<T>) -> impl Fn() -> Vec<T> {
    let rendered = StoredValue::new(0);
    let next_batch = RwSignal::new(());
    move || {
        next_batch.track();
        let mut items = items();
        let limit = rendered.get_value() + size;
        if items.len() > limit {
            items.truncate(limit);
            // The list may be gone by then.
            set_timeout(move || _ = next_batch.try_set(()), Duration::ZERO);
        }
        rendered.set_value(items.len());
        items
    }
}
