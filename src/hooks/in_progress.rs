//! The items of a list on which an action is in progress.

use leptos::prelude::*;

/// The ids of these items. A handle, which is `Copy`.
#[derive(Clone, Copy, Default)]
pub struct InProgress(RwSignal<Vec<String>>);

impl InProgress {
    /// Begins one action on several items. Returns `false` if one is in progress on any of them.
    pub(crate) fn begin_all(self, new: &[String]) -> bool {
        let begun = self.0.try_update(|ids| {
            let is_new = !ids.iter().any(|known| new.contains(known));
            if is_new {
                ids.extend_from_slice(new);
            }
            is_new
        });
        // An undo also works after its page was closed.
        begun.unwrap_or(true)
    }

    pub fn end(self, id: &str) {
        self.0.try_update(|ids| ids.retain(|known| known != id));
    }

    pub(crate) fn is_empty(self) -> bool {
        self.0.try_with(Vec::is_empty) != Some(false)
    }

    /// Returns whether an action is in progress on the item.
    pub fn contains(self, id: &str) -> bool {
        self.0.with(|ids| ids.iter().any(|known| known == id))
    }
}
