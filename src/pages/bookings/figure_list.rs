//! Figures of a section that are requested together.

use std::time::Duration;

use leptos::prelude::*;

use crate::components::figures::{description, figure_of};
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
    description(list.into_iter().map(|(name, read)| figure_of(data, move || name(admin()), read)).collect(), class)
}

pub(super) fn whole(value: Option<u64>) -> Option<String> {
    value.map(format::integer)
}
