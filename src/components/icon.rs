//! Line icons for actions. The name of the action is displayed beside them.

#[doc(hidden)]
pub use crate::compat::icon::*;
use leptos::prelude::*;

/// Three dots, for a menu with more actions.
pub const MORE: &str = "M3 8h.01M8 8h.01M13 8h.01";

/// An icon of 16 × 16 units. It is hidden from screen readers, because its name is beside it or is that of its button.
#[component]
pub fn Icon(
    /// The path of the lines.
    lines: &'static str,
) -> impl IntoView {
    view! {
        <svg class="icon" viewBox="0 0 16 16" width="16" height="16" aria-hidden="true" focusable="false">
            <path d=lines />
        </svg>
    }
}
