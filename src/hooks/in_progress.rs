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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_action_begins_only_if_none_of_its_ids_is_in_progress_and_each_id_ends_by_itself() {
        Owner::new().with(|| {
            let actions = InProgress::default();
            let begin = |ids: [&str; 2]| actions.begin_all(&ids.map(str::to_owned));
            let state = Memo::new(move |_| (["a", "b", "c"].map(|id| actions.contains(id)), actions.is_empty()));
            assert_eq!(state.get_untracked(), ([false; 3], true));

            assert_eq!([begin(["a", "b"]), begin(["b", "c"])], [true, false]);
            assert_eq!(state.get_untracked(), ([true, true, false], false));

            actions.end("a");
            assert_eq!(state.get_untracked(), ([false, true, false], false));

            assert!(begin(["a", "c"]));
            assert_eq!(state.get_untracked(), ([true; 3], false));
        });
    }
}
