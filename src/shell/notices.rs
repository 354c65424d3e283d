//! The notices of the page, and the two live regions for screen readers.
//!
//! A notice is a row below the header, in the room of the page's title. Like the header it stays there while the page
//! scrolls beneath it, so nothing is ever out of reach.

use std::time::Duration;

use leptos::ev::FocusEvent;
use leptos::html;
use leptos::prelude::*;
use leptos_use_timeout_fn::use_timeout_fn;
use wasm_bindgen::JsCast as _;
use wasm_bindgen::closure::Closure;
use web_sys::{HtmlElement, MouseEvent};

use crate::hooks::{focus_in_place, focused, is_repeated_click};
use crate::i18n::common::common;
use crate::i18n::frame::frame;
use crate::store::notice::{Notice, NoticeKind, NoticeStore};

/// How long a notice is displayed unless it needs an answer: long enough to read two sentences twice. The time begins
/// again when the focus or the pointer leaves the notice.
const SHOWN_FOR: Duration = Duration::from_secs(10);

/// Displays the newest notice. Errors, questions and offers to undo are displayed again when it is gone.
#[component]
pub fn Notices(
    /// Whether there is a special notice.
    #[prop(into)]
    has_special: Signal<bool>,
    /// A special notice, displayed while there is no other.
    children: Children,
) -> impl IntoView {
    let store = expect_context::<NoticeStore>();
    let section = NodeRef::<html::Section>::new();
    // Where the focus was in the page. Tab may lead from there through the header to a notice.
    let previous = StoredValue::new_local(None::<HtmlElement>);
    let remember = move |element: HtmlElement| {
        if matches!(element.closest("main"), Ok(Some(_))) {
            previous.try_set_value(Some(element));
        }
    };
    let note_previous = move |event: FocusEvent| {
        event.related_target().and_then(|from| from.dyn_into().ok()).into_iter().for_each(remember);
    };
    // A notice that is dismissed or acted upon takes the focus away with its button.
    Effect::watch(
        move || store.shown_ids(),
        move |_, _, _| {
            request_animation_frame(move || {
                if let Some(element) = focused() {
                    return remember(element);
                }
                let previous = previous.try_update_value(Option::take).flatten();
                if let Some(previous) = previous.filter(|previous| previous.is_connected()) {
                    focus_in_place(&previous);
                }
            });
        },
        false,
    );
    let top = Memo::new(move |_| store.shown_ids().pop());
    make_room(section, move || {
        store.shown().track();
        has_special.track();
    });
    view! {
        <div class="visually-hidden" role="status">
            {store.status()}
        </div>
        <div class="visually-hidden" role="alert">
            {store.alert()}
        </div>
        <section
            class="notices"
            node_ref=section
            aria-label=move || common().notices
            on:focusin=note_previous
        >
            <div class="notices-special" hidden=move || top.get().is_some()>
                {children()}
            </div>
            {move || top.get().and_then(|id| store.notice(id)).map(|notice| untrack(|| notice_view(store, notice)))}
        </section>
    }
}

/// Scrolls the page back by the height that the notices gain, so that they hide nothing that was in view. The page keeps
/// its room when they go, and does not move again. `track` reads what the height depends on.
fn make_room(section: NodeRef<html::Section>, track: impl Fn() + 'static) {
    let (height, has_moved) = (StoredValue::new(0), StoredValue::new(false));
    let measure = move || {
        let Some(section) = section.try_get_untracked().flatten() else { return };
        let before = height.get_value();
        if let Some(page) = document().get_element_by_id("main").filter(|_| before > 0) {
            // This fails only for an invalid name.
            let _ = page.set_attribute("data-had-notice", "");
        }
        let after = section.offset_height();
        height.set_value(after);
        if after > before {
            window().scroll_by_with_x_and_y(0.0, f64::from(before - after));
            has_moved.set_value(true);
        }
    };
    Effect::new(move |_| {
        track();
        request_animation_frame(measure);
    });
    // If the page moves between the two clicks of a double click, the second one would press another control.
    let guard = Closure::<dyn Fn(MouseEvent)>::new(move |event: MouseEvent| {
        if !is_repeated_click(&event) {
            has_moved.try_set_value(false);
        } else if has_moved.try_get_value() == Some(true) {
            event.prevent_default();
            event.stop_propagation();
        }
    });
    // The listener is kept for the lifetime of the page. Adding it fails only for something that is no function.
    let _ = window().add_event_listener_with_callback_and_bool("click", guard.into_js_value().unchecked_ref(), true);
}

fn notice_view(store: NoticeStore, notice: Notice) -> impl IntoView {
    let id = notice.id;
    let expire = move |()| {
        // The focus or the pointer may have been here since the previous notice.
        if !matches!(document().query_selector(".notice:hover, .notice:focus-within"), Ok(Some(_))) {
            store.dismiss(id);
        }
    };
    let timeout = use_timeout_fn(expire, SHOWN_FOR.as_millis() as f64);
    let (start, stop) = (timeout.start, timeout.stop);
    let stays = notice.stays();
    let run = move || {
        if !stays {
            start(());
        }
    };
    run();
    let (run, stop) = (StoredValue::new_local(run), StoredValue::new_local(stop));
    // The browser reports that the focus has left while it removes the notice.
    let resume = move || run.try_with_value(|run| run()).unwrap_or_default();
    let pause = move || stop.try_with_value(|stop| stop()).unwrap_or_default();
    let class = match notice.kind {
        NoticeKind::Info => "notice",
        NoticeKind::Success => "notice notice-ok",
        NoticeKind::Error => "notice notice-down",
    };
    let earlier = (!store.is_latest(id)).then(|| view! { <span class="muted">{move || frame().earlier}</span> " " });
    let waiting = move || {
        let behind = store.shown().with(Vec::len).saturating_sub(1);
        if behind == 0 { String::new() } else { frame().waiting.number(behind as u64) }
    };
    let act = move |event: MouseEvent| {
        // The next notice may have its button in the same place.
        if !is_repeated_click(&event) {
            store.act(id);
        }
    };
    let action = notice.action.map(|action| {
        let testid = if action.label.is_some() { "notice-action" } else { "undo" };
        let label = action.label;
        view! {
            <button type="button" class="btn btn-small" data-testid=testid on:click=act>
                {move || label.clone().unwrap_or_else(|| common().undo.to_owned())}
            </button>
        }
    });
    view! {
        <div
            class=class
            data-testid="notice"
            on:focusin=move |_| pause()
            on:focusout=move |_| resume()
            on:pointerenter=move |_| pause()
            on:pointerleave=move |_| resume()
        >
            <p class="notice-words">
                {earlier} <span class="notice-text">{notice.text}</span> " "
                <span class="notice-waiting" data-testid="notices-waiting">
                    {waiting}
                </span>
            </p>
            <div class="notice-buttons">{action} {dismiss_button(move || store.dismiss(id))}</div>
        </div>
    }
}

/// Renders the button that dismisses a notice.
pub(super) fn dismiss_button(dismiss: impl Fn() + 'static) -> impl IntoView {
    view! {
        <button
            type="button"
            class="btn btn-icon"
            data-testid="dismiss"
            aria-label=move || common().dismiss
            on:click=move |event| {
                if !is_repeated_click(&event) {
                    dismiss();
                }
            }
        >
            <svg viewBox="0 0 16 16" width="16" height="16" aria-hidden="true" focusable="false">
                <path d="M4 4l8 8M12 4l-8 8" fill="none" stroke="currentColor" stroke-width="1.6" />
            </svg>
        </button>
    }
}
