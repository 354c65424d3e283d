//! The frame of one page: its `<main>` element, its heading, and the title of the tab.

use std::cell::Cell;

use leptos::html;
use leptos::prelude::*;
use leptos_router::hooks::use_location;

use crate::hooks::use_until;
use crate::i18n::common::common;
use crate::routes::{AppRoute, route_at};
use crate::session::Session;
use crate::shell::headline::Headline;
use crate::store::notice::NoticeStore;

/// The name of the product in the title of the tab.
const PRODUCT: &str = "VCube-Raft";

thread_local! {
    // The browser itself announces the first page of a visit. The focus is moved only on later navigation.
    static PAGES_SHOWN: Cell<u32> = const { Cell::new(0) };
}

/// A page. When it replaces another one, its heading receives the focus and its title is announced.
#[component]
pub fn Page(
    /// The name of the route, for test scripts (`data-page`) and for the styles that its outline shares (`data-layout`).
    name: &'static str,
    /// The heading, which is also the first part of the tab's title.
    #[prop(into)]
    title: Signal<String>,
    /// The content below the heading.
    children: Children,
) -> impl IntoView {
    let heading = NodeRef::<html::H1>::new();
    let notices = expect_context::<NoticeStore>();
    let arrived_from_another = PAGES_SHOWN.replace(PAGES_SHOWN.get() + 1) > 0;
    use_until(move || {
        let Some(heading) = heading.get() else { return false };
        if arrived_from_another {
            // This cannot fail, because the heading is in the page.
            let _ = heading.focus();
            notices.announce(title.get_untracked());
        }
        true
    });
    keep_title(title);
    view! {
        <main id="main" class="page" data-page=name data-layout=name tabindex="-1">
            <h1 class="page-title" tabindex="-1" node_ref=heading>
                {title}
            </h1>
            {tabs()}
            {children()}
        </main>
    }
}

/// Renders links to the pages of one menu entry, if the present page is one of several.
fn tabs() -> impl IntoView {
    let (path, session) = (use_location().pathname, use_context::<Session>());
    let here = path.with_untracked(|path| route_at(path));
    let role = session.and_then(|session| session.role().get_untracked());
    let pages = here.zip(role).and_then(|(here, role)| here.tabs_for(role));
    pages.map(|pages| {
        let link = |page: AppRoute| {
            view! {
                <a class="tab" href=page.path() aria-current=(here == Some(page)).then_some("page")>
                    {move || page.words()(common())}
                </a>
            }
        };
        view! {
            <nav class="tabs" aria-label=move || common().nav_measurements>
                {pages.into_iter().map(link).collect_view()}
            </nav>
        }
    })
}

/// Keeps the title of the tab up to date. For operators it begins with the situation of the cluster.
fn keep_title(title: Signal<String>) {
    let headline = use_context::<Headline>();
    let state = Memo::new(move |_| Some(headline?.0.get()?.summary));
    Effect::new(move |_| {
        let page = title.get();
        let words = match state.get() {
            Some(state) => format!("{state} – {page} – {PRODUCT}"),
            None => format!("{page} – {PRODUCT}"),
        };
        document().set_title(&words);
    });
}
