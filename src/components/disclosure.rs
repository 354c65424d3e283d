//! A popup that is opened by a button, such as a menu or a panel.

use leptos::ev::{FocusEvent, KeyboardEvent};
use leptos::html::{Button, Div};
use leptos::prelude::*;
use wasm_bindgen::JsCast;

/// A handle to a popup. Escape closes it, as does leaving it by Tab or by a click elsewhere. It is `Copy`.
#[derive(Clone, Copy)]
pub struct Disclosure {
    pub open: RwSignal<bool>,
    /// The button, which receives the focus after Escape.
    pub button: NodeRef<Button>,
    /// The element that contains the button and the popup.
    pub frame: NodeRef<Div>,
}

impl Disclosure {
    /// Creates a popup that is initially closed.
    pub fn new() -> Self {
        Self { open: RwSignal::new(false), button: NodeRef::new(), frame: NodeRef::new() }
    }

    /// Creates a popup that is also closed when the user navigates to another page.
    pub fn until_moved(path: Memo<String>) -> Self {
        let disclosure = Self::new();
        Effect::watch(move || path.get(), move |_, _, _| disclosure.open.set(false), false);
        disclosure
    }

    pub fn toggle(self) {
        self.open.update(|open| *open = !*open);
    }

    /// Closes the popup and focuses its button.
    pub fn close(self) {
        self.open.set(false);
        if let Some(button) = self.button.get_untracked() {
            // This cannot fail, because the button is in the page.
            let _ = button.focus();
        }
    }

    /// Renders the button, which opens the element with the id `controls`.
    pub(crate) fn opener(
        self,
        id: &'static str,
        class: &'static str,
        controls: &'static str,
        content: AnyView,
    ) -> AnyView {
        view! {
            <button
                type="button"
                class=class
                node_ref=self.button
                data-testid=id
                aria-expanded=move || self.open.get().to_string()
                aria-controls=controls
                on:click=move |_| self.toggle()
            >
                {content}
            </button>
        }
        .into_any()
    }

    /// Returns the handler for `keydown` events of the frame.
    pub fn on_key(self) -> impl Fn(KeyboardEvent) {
        move |event: KeyboardEvent| {
            if event.key() == "Escape" && self.open.get_untracked() {
                event.stop_propagation();
                self.close();
            }
        }
    }

    /// Returns the handler for `focusout` events of the frame.
    pub fn on_leave(self) -> impl Fn(FocusEvent) {
        move |event: FocusEvent| {
            let goes_to = event.related_target().and_then(|target| target.dyn_into::<web_sys::Node>().ok());
            // The focus also leaves a popup that is being removed, after its signals have been disposed of.
            let Some(frame) = self.frame.try_get_untracked().flatten() else { return };
            if !frame.contains(goes_to.as_ref()) {
                self.open.set(false);
            }
        }
    }
}

/// Returns a handler for `toggle` of a `details` element that keeps `open` up to date.
pub(crate) fn toggling(open: RwSignal<bool>) -> impl Fn(web_sys::Event) {
    move |event| open.set(event_target::<web_sys::Element>(&event).has_attribute("open"))
}
