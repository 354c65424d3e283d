//! What stands in for a page until its code has arrived. It looks like the first frame (`src/boot/first_frame.html`) before
//! it, and has the heading and the width of the page after it, so that nothing moves.

use leptos::prelude::*;

use crate::guide;
use crate::i18n::booking::BookingText;
use crate::i18n::cluster::ClusterText;
use crate::i18n::common::common;
use crate::i18n::frame::frame;
use crate::i18n::live::LiveText;
use crate::i18n::login::login;
use crate::i18n::performance::PerformanceText;
use crate::i18n::{Lang, lang};
use crate::routes::AppRoute;

/// Renders the heading of a page with other content than its own.
pub fn stand_in(route: AppRoute, is_loading: bool, content: AnyView) -> AnyView {
    view! {
        <main id="main" class="page" data-layout=layout(route) tabindex="-1" aria-busy=is_loading.then_some("true")>
            <h1 class="page-title">{move || heading(route)}</h1>
            {content}
        </main>
    }
    .into_any()
}

/// Renders a word of progress, and blocks that `style/outline.css` arranges like the page.
pub fn outline() -> AnyView {
    view! {
        <div class="outline">
            <p>{move || common().loading}</p>
            <span></span>
            <span></span>
            <span></span>
        </div>
    }
    .into_any()
}

/// Returns the name of the page, by which the style sheets set its width and the place of its heading.
pub fn layout(route: AppRoute) -> &'static str {
    match route {
        AppRoute::Node => "node",
        _ => route.path().rsplit('/').next().unwrap_or_default(),
    }
}

/// Returns the heading of a page. For most pages, it is their name in the menu.
pub fn heading(route: AppRoute) -> &'static str {
    // These are constants, because a call such as `booking()` would move all texts of the page into the first chunk.
    let [french, english] = match route {
        AppRoute::User | AppRoute::Departures => const { [BookingText::FR.title, BookingText::EN.title] },
        AppRoute::Cluster => const { [ClusterText::FR.title, ClusterText::EN.title] },
        AppRoute::Live => const { [LiveText::FR.title, LiveText::EN.title] },
        AppRoute::Performance => const { [PerformanceText::FR.title, PerformanceText::EN.title] },
        AppRoute::Guide => guide::TITLES,
        AppRoute::Login => return login().title,
        AppRoute::Node => return frame().node,
        _ => return route.words()(common()),
    };
    match lang() {
        Lang::Fr => french,
        Lang::En => english,
    }
}
