//! A section of a page that displays data of the cluster, in one of the states loading, ready, stale or error.

use leptos::prelude::*;
use wasm_bindgen::JsCast;
use web_sys::HtmlElement;

use crate::api_service::endpoints::listed::Unreadable;
use crate::data::{Freshness, Remote, RequestState};
use crate::hooks::focus_in_place;
use crate::i18n::common::common;
use crate::i18n::errors::error_text;
use crate::i18n::format;
use crate::operator::severity::Severity;
use crate::store::cluster::ClusterStore;

/// Renders a section with a heading whose content depends on `data`.
///
/// While data is loading, a skeleton is displayed. If a refresh fails, the previous content remains, with a note
/// about its age. If there is no data at all, the error is displayed with a button to retry. It is reported above the
/// content if parts of the underlying lists could not be parsed, or if they are older than what the page has shown.
pub fn data_section<T: Send + Sync + 'static>(
    id: &'static str,
    title: impl Fn() -> String + Send + Sync + 'static,
    data: Remote<T>,
    content: impl IntoView + 'static,
) -> impl IntoView {
    section_frame(id, Signal::derive(title), data.request(), true, content.into_any())
}

/// Renders a section like [`data_section`], but without a skeleton: `content` has its final size before the data
/// arrives, so that what is below it never moves under a pointer.
pub fn figures_section<T: Send + Sync + 'static>(
    id: &'static str,
    title: impl Fn() -> String + Send + Sync + 'static,
    data: Remote<T>,
    content: impl IntoView + 'static,
) -> impl IntoView {
    section_frame(id, Signal::derive(title), data.request(), false, content.into_any())
}

/// Renders the frame of a section around existing content. It is not generic over the type of the data.
fn section_frame(
    id: &'static str,
    title: Signal<String>,
    data: RequestState,
    has_skeleton: bool,
    content: AnyView,
) -> impl IntoView {
    let (error, since, freshness, running) = (data.error(), data.since(), data.freshness(), data.running());
    let cluster = use_context::<ClusterStore>();
    let is_outage = move || cluster.and_then(Severity::of_outage).is_some();
    let note = Memo::new(move |_| {
        let why = error.with(|error| error.as_ref().map(error_text)).unwrap_or_default();
        match (freshness.get(), since.get()) {
            // The page says already that nothing responds.
            (Freshness::Stale, Some(at)) if is_outage() => common().data_of.fill([&format::time_of_day(at)]),
            (Freshness::Stale, Some(at)) => {
                format!("{} {why}", common().stale_since.fill([&format::time_of_day(at)]))
            }
            _ => why,
        }
    });
    let is = move |wanted: &'static [Freshness]| move || wanted.contains(&freshness.get());
    let loading = is(&[Freshness::Loading]);
    let shown = is(match has_skeleton {
        true => &[Freshness::Ready, Freshness::Stale],
        false => &[Freshness::Loading, Freshness::Ready, Freshness::Stale],
    });
    let troubled = is(&[Freshness::Stale, Freshness::Error]);
    let outdated = data.outdated();
    let outdated_note =
        || view! { <div class="section-note" data-testid="outdated"><p>{move || common().outdated}</p></div> };
    let title_id = format!("{id}-title");
    view! {
        <section
            class="section"
            data-testid=id
            data-state=move || freshness.get().as_str()
            aria-labelledby=title_id.clone()
        >
            <h2 id=title_id.clone()>{title}</h2>
            <div class="section-note" class:in-outage=is_outage hidden=move || !troubled()>
                <p>{note}</p>
                <button
                    type="button"
                    class="btn btn-small"
                    data-testid="retry"
                    aria-busy=move || running.get().then_some("true")
                    on:click=move |_| data.refresh()
                >
                    {move || common().retry}
                </button>
            </div>
            {has_skeleton.then(|| view! { <div hidden=move || !loading()>{skeleton()}</div> })}
            <div class="section-content" hidden=move || !shown()>
                {move || outdated.get().then(outdated_note)}
                {left_out(data.unreadable())}
                {content}
            </div>
        </section>
    }
}

/// Renders one line per list that was parsed only in part, such as "1 of 3 could not be read: …". [`data_section`]
/// does this for its own data.
pub fn left_out(unreadable: Signal<Vec<Unreadable>>) -> impl IntoView {
    let line = |unreadable: &Unreadable| {
        let Unreadable { count, total, first } = unreadable;
        let number = |count: usize| format::integer(count as u64);
        let words = common().unreadable.of(*count);
        let words = words.fill([&number(*count), &number(*total), &first.to_string()]);
        view! { <p>{words}</p> }
    };
    move || {
        let lines = unreadable.with(|all| all.iter().map(&line).collect::<Vec<_>>());
        (!lines.is_empty()).then(|| {
            view! {
                <div class="section-note" data-testid="unreadable">
                    {lines}
                </div>
            }
        })
    }
}

/// Renders a placeholder for content that is loading.
pub fn skeleton() -> impl IntoView {
    view! {
        <div class="skeleton">
            <span class="visually-hidden">{move || common().loading}</span>
            <span class="skeleton-line"></span>
            <span class="skeleton-line"></span>
            <span class="skeleton-line"></span>
        </div>
    }
}

/// Renders a section for content that is always available, because it does not come from the cluster.
pub fn section(id: &'static str, title: Signal<String>, content: impl IntoView + 'static) -> impl IntoView {
    section_that_is(Freshness::Ready, id, title, content.into_any())
}

/// Renders a section in a fixed state.
pub fn section_that_is(
    state: Freshness,
    id: &'static str,
    title: Signal<String>,
    content: impl IntoView + 'static,
) -> impl IntoView {
    let title_id = format!("{id}-title");
    view! {
        <section class="section" data-testid=id data-state=state.as_str() aria-labelledby=title_id.clone()>
            <h2 id=title_id.clone()>{title}</h2>
            {content}
        </section>
    }
}

/// Scrolls to the heading with this id and focuses it. Called when a link to it is selected.
pub fn lead_to(id: &'static str) {
    focus_heading(id, |heading| heading.scroll_into_view());
}

/// Focuses the heading with this id, which is in view already, so that the keyboard continues there.
pub fn continue_at(id: &'static str) {
    focus_heading(id, |_| ());
}

fn focus_heading(id: &'static str, before: fn(&HtmlElement)) {
    // This runs after the router has navigated.
    request_animation_frame(move || {
        let heading = document().get_element_by_id(id).and_then(|found| found.dyn_into::<HtmlElement>().ok());
        if let Some(heading) = heading {
            before(&heading);
            heading.set_tab_index(-1);
            focus_in_place(&heading);
        }
    });
}

/// Leads to the heading if the page has a single column, as on a phone, where it is far below.
pub fn lead_to_on_phone(id: &'static str) {
    let one_column = window().match_media("(max-width: 56.1875em)").ok().flatten().is_some_and(|query| query.matches());
    if one_column {
        lead_to(id);
    }
}
