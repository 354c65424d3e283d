//! Small tools for signals and tasks, which know nothing of the application.

mod wake;

use leptos::prelude::on_cleanup;
use leptos::reactive::graph::{AnySource, Observer, Source as _};

pub(crate) use wake::Notify;

/// Has the running effect or memo, if there is one, unsubscribe from `source` when it is cleaned up.
///
/// In Leptos 0.8, a signal keeps an entry for each effect that has read it until it changes, even if the effect's view was
/// removed long ago. With a signal that hardly ever changes, a list whose rows are replaced all day would use more and more
/// memory.
pub(crate) fn unsubscribe_on_cleanup(source: impl FnOnce() -> AnySource) {
    let Some(observer) = Observer::get() else { return };
    let source = source();
    on_cleanup(move || source.remove_subscriber(&observer));
}
