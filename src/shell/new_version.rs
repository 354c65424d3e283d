//! Offers a new build of the site. It is never loaded automatically, because the user may be typing.

use leptos::prelude::*;
use wasm_bindgen::JsCast;
use wasm_bindgen::closure::Closure;

use super::notices::dismiss_button;
use crate::hooks::use_polling;
use crate::i18n::common::common;
use crate::store::notice::NoticeStore;
use crate::store::site_copy::{SiteCopy, reload_page, until_idle};

/// The interval in milliseconds at which the host is asked for a newer build while the page is visible. Usually there
/// is none.
const ASK_EVERY_MS: u32 = 60_000;

/// Makes the browser store the site, and displays a notice when a newer build is available.
#[component]
pub fn NewVersion() -> impl IntoView {
    let (copy, notices) = (expect_context::<SiteCopy>(), expect_context::<NoticeStore>());
    keep_site(copy);
    let dismissed = RwSignal::new(false);
    Effect::new(move |_| {
        if copy.newer().get() {
            notices.announce_background(untrack(common).new_version);
        }
    });
    move || {
        (copy.newer().get() && !dismissed.get()).then(|| {
            view! {
                <div class="notice" data-testid="new-version">
                    <p class="notice-words notice-text">{move || common().new_version}</p>
                    <div class="notice-buttons">
                        <button
                            type="button"
                            class="btn btn-small"
                            data-testid="new-version-reload"
                            on:click=move |_| reload_page()
                        >
                            {move || common().reload}
                        </button>
                        {dismiss_button(move || dismissed.set(true))}
                    </div>
                </div>
            }
        })
    }
}

/// Applies the user's choice and looks for newer builds, beginning when the page is no longer busy.
fn keep_site(copy: SiteCopy) {
    // The chunks that were required when the page was last found idle.
    let idle_with = StoredValue::new(None);
    let changed = StoredValue::new_local(None);
    let polling = use_polling(ASK_EVERY_MS, move || async move {
        // A download must not compete with the page that the user is waiting for.
        if idle_with.get_value() != Some(untrack(|| copy.required())) {
            until_idle().await;
            idle_with.set_value(Some(untrack(|| copy.required())));
        }
        if let Some(changed) = changed.get_value() {
            copy.follow(&changed).await;
        }
    });
    // Kept for the lifetime of the page, because the worker calls it.
    let again = Closure::<dyn Fn()>::new(move || polling.poll_now()).into_js_value();
    changed.set_value(Some(again.unchecked_into::<js_sys::Function>()));
    let wanted = copy.wanted();
    Effect::watch(move || (wanted.get(), copy.required()), move |_, _, _| polling.poll_now(), false);
}
