//! The refresh of a whole page: runs every polling task on it immediately.

use leptos::prelude::*;

/// A handle that a page provides in context for the polling tasks below it. It is `Copy`.
#[derive(Clone, Copy)]
pub struct PageRefresh {
    asked: RwSignal<u32>,
    /// The number of runs in progress, whether or not they belong to a refresh.
    runs: RwSignal<u32>,
    /// Whether a refresh was requested and has not finished yet.
    in_progress: RwSignal<bool>,
}

/// Counts a run until it is dropped.
pub(super) struct Run(PageRefresh);

impl Drop for Run {
    fn drop(&mut self) {
        // The page may have been closed meanwhile.
        self.0.runs.try_update(|runs| *runs = runs.saturating_sub(1));
        if self.0.runs.try_get_untracked() == Some(0) && self.0.in_progress.try_get_untracked() == Some(true) {
            self.0.in_progress.set(false);
        }
    }
}

impl PageRefresh {
    /// Provides a refresh in context.
    pub fn provide() -> Self {
        let refresh = Self { asked: RwSignal::new(0), runs: RwSignal::new(0), in_progress: RwSignal::new(false) };
        provide_context(refresh);
        refresh
    }

    /// Requests a refresh, unless one is in progress.
    pub fn now(self) {
        if !self.in_progress.get_untracked() {
            self.in_progress.set(true);
            self.asked.update(|asked| *asked = asked.wrapping_add(1));
        }
    }

    pub fn in_progress(self) -> Signal<bool> {
        self.in_progress.into()
    }

    /// Returns a number that changes with every requested refresh.
    pub(super) fn asked(self) -> u32 {
        self.asked.get()
    }

    /// Records the start of a run.
    pub(super) fn run(self) -> Run {
        self.runs.try_update(|runs| *runs += 1);
        Run(self)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_wish_lasts_until_everything_has_come_in_and_is_one_until_then() {
        let owner = Owner::new();
        owner.with(|| {
            let refresh = PageRefresh::provide();
            let by_itself = refresh.run();
            drop(by_itself);
            assert!(!refresh.in_progress.get_untracked(), "no refresh was requested");
            refresh.now();
            refresh.now();
            assert_eq!((refresh.asked.get_untracked(), refresh.in_progress.get_untracked()), (1, true));
            let (first, second) = (refresh.run(), refresh.run());
            drop(first);
            assert!(refresh.in_progress.get_untracked(), "one request is still in flight");
            drop(second);
            assert!(!refresh.in_progress.get_untracked());
        });
    }
}
