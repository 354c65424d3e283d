//! The situation in words, for the tab's title and the banner. Code that only administrators load provides them.

use leptos::prelude::*;

use crate::operator::severity::Severity;

/// A handle, which is `Copy` and available through `use_context`. It is empty unless an administrator is signed in.
#[derive(Clone, Copy, Default)]
pub(crate) struct Headline(pub RwSignal<Option<HeadlineWords>>);

#[derive(Clone, PartialEq)]
pub(crate) struct HeadlineWords {
    pub kind: Severity,
    pub summary: String,
    pub headline: String,
    pub health: String,
    /// The first thing to do, or nothing.
    pub remedy: String,
}
