//! A row of named values, each updated in place.

use leptos::prelude::*;

#[doc(hidden)]
pub use crate::compat::figures::*;
use crate::data::Remote;
use crate::i18n::format::ABSENT;

/// The name and the present value of a figure.
pub type Figure = (Signal<String>, Signal<String>);

/// Returns the figure that `read` finds in `data`. It is absent until the data has arrived.
pub(crate) fn figure_of<T: Send + Sync>(
    data: Remote<T>,
    name: impl Fn() -> &'static str + Send + Sync + 'static,
    read: impl Fn(&T) -> Option<String> + Send + Sync + 'static,
) -> Figure {
    let value = move || data.value().with(|data| data.as_ref().and_then(&read)).unwrap_or_else(|| ABSENT.to_owned());
    (Signal::derive(move || name().to_owned()), Signal::derive(value))
}

/// Renders counts and measurements as large figures.
pub fn figures(list: Vec<Figure>) -> impl IntoView {
    description(list, "figures")
}

/// Renders the figures that have been measured as a line of text, which wraps at any width.
pub(crate) fn counts(list: Vec<Figure>) -> impl IntoView {
    description(list, "counts known-figures")
}

/// Renders values that identify something, such as a leader or a term, in a style that distinguishes them from
/// counts.
pub fn addresses(list: Vec<Figure>) -> impl IntoView {
    description(list, "addresses")
}

pub(crate) fn description(list: Vec<Figure>, class: &'static str) -> impl IntoView {
    let items = list
        .into_iter()
        .map(|(name, value)| {
            let value = Memo::new(move |_| value.get());
            view! {
                <div class="figure" class:figure-absent=move || value.with(|value| value == ABSENT)>
                    <dt>{name}</dt>
                    <dd>{value}</dd>
                </div>
            }
        })
        .collect_view();
    view! { <dl class=class>{items}</dl> }
}
