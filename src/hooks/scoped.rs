//! Signals and effects whose subscriptions end early.

use leptos::prelude::*;

/// Returns a memo of `read`, which is removed with the current owner.
pub fn scoped<T: Clone + PartialEq + Send + Sync + 'static>(read: impl Fn() -> T + Send + Sync + 'static) -> Signal<T> {
    Memo::new(move |_| read()).into()
}

/// Runs `attempt` as an effect until it returns true.
pub(crate) fn use_until(attempt: impl Fn() -> bool + 'static) {
    Effect::new(move |done: Option<bool>| done == Some(true) || attempt());
}

#[cfg(test)]
mod tests {
    use allocation_counter::measure;
    use leptos::reactive::owner::Owner;

    use super::*;

    #[test]
    fn rows_that_come_and_go_leave_no_memory_behind() {
        let constant = ArcRwSignal::new(7);
        let row = |_| {
            let constant = constant.clone();
            let owner = Owner::new();
            assert_eq!(owner.with(|| scoped(move || constant.get()).get_untracked()), 7);
            owner.cleanup();
        };
        (0..100).for_each(row);
        let left = measure(|| (0..1_000).for_each(row)).bytes_current;
        assert!(left < 1_000, "{left} bytes for 1,000 rows");
    }
}
