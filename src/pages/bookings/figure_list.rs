//! Figures of a section that are requested together.

use std::time::Duration;

use leptos::prelude::*;

use crate::data::Remote;
use crate::i18n::admin::{AdminText, admin};
use crate::i18n::format;

/// The refresh interval, which equals that of the monitor.
pub(super) const PAUSE: Duration = Duration::from_secs(10);

/// One figure of a section: its label, and the function that formats its value.
pub(super) type Figure<T> = (fn(&AdminText) -> &'static str, fn(&T) -> Option<String>);

/// Renders a list of figures, each updated in place.
pub(super) fn figure_list<T: Send + Sync + 'static>(
    data: Remote<T>,
    class: &'static str,
    list: Vec<Figure<T>>,
) -> impl IntoView {
    let items = list
        .into_iter()
        .map(|(name, read)| {
            let value = Memo::new(move |_| {
                let known = data.value().with(|value| value.as_ref().and_then(&read));
                known.unwrap_or_else(|| format::ABSENT.to_owned())
            });
            figure_view(Signal::derive(move || name(admin())), value)
        })
        .collect_view();
    view! { <dl class=class>{items}</dl> }
}

fn figure_view(name: Signal<&'static str>, value: Memo<String>) -> impl IntoView {
    view! {
        <div class="figure">
            <dt>{name}</dt>
            <dd>{value}</dd>
        </div>
    }
}

pub(super) fn whole(value: Option<u64>) -> Option<String> {
    value.map(format::integer)
}
