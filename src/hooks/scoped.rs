//! Signals and effects whose subscriptions end early.

use leptos::prelude::*;
use leptos::reactive::computed::ArcMemo;
use leptos::reactive::graph::{Subscriber, ToAnySubscriber};

/// Returns the value of `read`, whose subscriptions end with the current owner.
///
/// In Leptos 0.8, a signal keeps an entry for each effect that has read it until it changes, even if the effect's view
/// was removed long ago. The language never changes, so a list whose rows are replaced all day would use more and more
/// memory. The effects of such a row should therefore read signals like this one, which are removed with the row.
pub fn scoped<T: Clone + PartialEq + Send + Sync + 'static>(read: impl Fn() -> T + Send + Sync + 'static) -> Signal<T> {
    let memo = ArcMemo::new(move |_| read());
    let kept = memo.clone();
    on_cleanup(move || kept.clear_sources(&kept.to_any_subscriber()));
    Memo::from(memo).into()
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
