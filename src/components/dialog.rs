//! A confirmation dialog, based on the browser's own modal dialog.

use crate::hooks::is_repeated_click;
use std::cell::Cell;

use leptos::html;
use leptos::prelude::*;

thread_local! {
    static DIALOGS_MADE: Cell<u32> = const { Cell::new(0) };
}

/// A modal dialog with two answers. The browser keeps the focus inside it and restores it afterwards. Escape cancels.
#[component]
pub fn Dialog(
    /// Whether the dialog is open.
    #[prop(into)]
    open: Signal<bool>,
    /// The question, which is the heading of the dialog.
    #[prop(into)]
    title: Signal<String>,
    /// Called when the user declines or presses Escape.
    #[prop(into)]
    on_cancel: Callback<()>,
    /// Called when the user accepts.
    #[prop(into)]
    on_accept: Callback<()>,
    /// The label of the button that declines.
    #[prop(into)]
    no: Signal<String>,
    /// The label of the button that accepts.
    #[prop(into)]
    yes: Signal<String>,
    /// Whether accepting destroys something irrecoverably.
    #[prop(optional)]
    dangerous: bool,
    /// The consequences and other information for the decision.
    children: Children,
) -> impl IntoView {
    let accept = view! {
        <button
            type="button"
            class=if dangerous { "btn btn-danger" } else { "btn btn-primary" }
            data-testid="confirm-accept"
            on:click=move |event| {
                if !is_repeated_click(&event) {
                    on_accept.run(());
                }
            }
        >
            {yes}
        </button>
    };
    frame(open, title, no, on_cancel, children(), Some(accept.into_any()))
}

/// Renders a modal dialog that only informs, with one button to `close` it.
pub(crate) fn notice_dialog(
    open: Signal<bool>,
    title: Signal<String>,
    close: Signal<String>,
    on_close: Callback<()>,
    content: AnyView,
) -> AnyView {
    frame(open, title, close, on_close, content, None)
}

fn frame(
    open: Signal<bool>,
    title: Signal<String>,
    no: Signal<String>,
    on_cancel: Callback<()>,
    content: AnyView,
    accept: Option<AnyView>,
) -> AnyView {
    // A page may contain several dialogs, so each needs its own id for the title.
    let title_id = format!("dialog-title-{}", DIALOGS_MADE.replace(DIALOGS_MADE.get() + 1));
    let dialog = NodeRef::<html::Dialog>::new();
    Effect::new(move |_| {
        let (Some(dialog), wanted) = (dialog.get(), open.get()) else { return };
        match (wanted, dialog.open()) {
            // This fails only if the dialog is already open or not in the page.
            (true, false) => drop(dialog.show_modal()),
            (false, true) => dialog.close(),
            _ => {}
        }
    });
    let cancel = move |event| {
        if !is_repeated_click(&event) {
            on_cancel.run(());
        }
    };
    view! {
        <dialog
            class="dialog"
            node_ref=dialog
            aria-labelledby=title_id.clone()
            on:cancel=move |event: web_sys::Event| {
                event.prevent_default();
                on_cancel.run(());
            }
        >
            <h2 id=title_id.clone() class="dialog-title">
                {title}
            </h2>
            {content}
            <div class="dialog-actions">
                <button type="button" class="btn" data-testid="confirm-cancel" on:click=cancel>
                    {no}
                </button>
                {accept}
            </div>
        </dialog>
    }
    .into_any()
}
