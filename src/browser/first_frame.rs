//! The first frame: static HTML with a login form that is displayed until the application runs. Users can start to
//! type immediately, and the application takes over their input.
//!
//! `src/boot` contains the form, its texts and the script that displays it. `tests/first_frame.rs` compares them
//! with those of the login page.

use std::sync::{Arc, Mutex};

use leptos::prelude::*;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement, HtmlInputElement};

/// The id of the frame's element.
const FRAME: &str = "boot";
/// The ids of the fields of the login form, in the frame and in the application.
pub const EMAIL: &str = "login-email";
pub const PASSWORD: &str = "login-password";
pub(crate) const KEEP: &str = "login-keep";
/// The id of the link to the login in the header, in the frame and in the application.
pub(crate) const SIGN_IN_LINK: &str = "sign-in";
/// The id of the message that the HTML displays when the application cannot start.
const STOPPED: &str = "stopped";
/// The attribute that the page's inline script sets on the form when the user has submitted it.
const SENT: &str = "data-sent";
/// The attribute that it sets when a person, and not the browser, has changed a field.
const TYPED: &str = "data-typed";

/// What has happened to the frame's login form.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum FormUse {
    #[default]
    Untouched,
    /// The browser or a password manager has filled it in, which they do without being asked.
    Autofilled,
    /// A person has typed into it or submitted it.
    SigningIn,
}

/// The focused field and its selection.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Caret {
    /// The `id` of the field.
    field: String,
    selection: Option<(u32, u32)>,
}

/// The content of the frame's login form when the application took over.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FormInput {
    pub email: String,
    pub password: String,
    pub caret: Option<Caret>,
    /// Whether the user submitted the form before the application ran.
    pub sent: bool,
}

/// Removes the frame from the page before the application is mounted. Returns the content of its login form; `None`
/// when there is no frame any more.
pub fn take_over() -> Option<FormInput> {
    let frame = document().get_element_by_id(FRAME)?;
    let typed = read(&frame);
    frame.remove();
    // The application does start, so an earlier error message is obsolete.
    if let Some(notice) = document().get_element_by_id(STOPPED) {
        notice.remove();
    }
    Some(typed)
}

/// Returns whether the box that keeps the session on this device is ticked, in the frame or in the application.
pub(crate) fn is_keep_ticked() -> bool {
    input(KEEP).is_some_and(|input| input.checked())
}

/// Returns what has happened to the form. This has to be asked before [`take_over`].
fn form_use() -> FormUse {
    if exists(&format!("#{FRAME} :is([{TYPED}], [{SENT}])")) {
        return FormUse::SigningIn;
    }

    let is_filled = [EMAIL, PASSWORD].into_iter().filter_map(input).any(|input| !input.value().is_empty());
    if is_filled { FormUse::Autofilled } else { FormUse::Untouched }
}

/// Returns whether `src/boot/errors.js` has reported that the site is in a folder of its host, where it cannot work.
#[doc(hidden)]
pub fn is_below_root() -> bool {
    exists(&format!("#{STOPPED}[data-reason=belowRoot]"))
}

/// Returns whether the frame's form has the focus or any content, so that a sign-in is likely.
pub fn is_in_use() -> bool {
    document().get_element_by_id(FRAME).is_some_and(|frame| read(&frame) != FormInput::default())
}

/// The input from before the application ran, for the form that takes it over.
#[derive(Clone)]
pub struct EarlyInput {
    typed: Arc<Mutex<Option<FormInput>>>,
    /// Whether the box that keeps the session was ticked.
    pub(crate) keeps: bool,
    /// Who has entered the input.
    pub(crate) form: FormUse,
}

impl EarlyInput {
    pub fn new(typed: Option<FormInput>) -> Self {
        Self { typed: Arc::new(Mutex::new(typed)), keeps: false, form: FormUse::Untouched }
    }

    /// Removes the frame from the page, and keeps what has happened in it.
    pub(crate) fn take_over() -> Self {
        let keeps = is_keep_ticked();
        let form = form_use();
        Self { keeps, form, ..Self::new(take_over()) }
    }

    /// Returns where the focus was, unless a form has taken the input.
    pub(crate) fn caret(&self) -> Option<Caret> {
        self.typed.lock().ok()?.as_ref()?.caret.clone()
    }

    /// Returns the input to the first caller only. A form that is displayed later begins empty.
    pub fn take(&self) -> Option<FormInput> {
        self.typed.lock().ok()?.take()
    }
}

fn read(frame: &Element) -> FormInput {
    let value = |id: &str| input(id).map(|input| input.value()).unwrap_or_default();
    let caret = document().active_element().filter(|element| frame.contains(Some(element))).map(|element| {
        let selection = element
            .dyn_ref::<HtmlInputElement>()
            .and_then(|input| Some((input.selection_start().ok().flatten()?, input.selection_end().ok().flatten()?)));
        Caret { field: element.id(), selection }
    });
    FormInput {
        email: value(EMAIL),
        password: value(PASSWORD),
        caret: caret.filter(|caret| !caret.field.is_empty()),
        sent: frame.query_selector(&format!("[{SENT}]")).ok().flatten().is_some(),
    }
}

impl FormInput {
    /// Fills in the application's form and focuses the same field with the same selection.
    ///
    /// This must happen in the task that removed the frame, so that no key is pressed while no field has the focus.
    /// Leptos sets the value of a new field in a later microtask, and would thereby move the caret if the value changed.
    pub fn restore(&self) {
        for (id, text) in [(EMAIL, &self.email), (PASSWORD, &self.password)] {
            if let Some(input) = input(id) {
                input.set_value(text);
            }
        }
        if let Some(caret) = &self.caret {
            caret.restore();
        }
    }
}

impl Caret {
    /// Focuses the application's element of the same id, if it has one.
    pub(crate) fn restore(&self) {
        let Some(element) = document().get_element_by_id(&self.field) else { return };
        if let Some(element) = element.dyn_ref::<HtmlElement>() {
            // This cannot fail for an element of a visible page.
            let _ = element.focus();
        }
        if let (Some(input), Some((start, end))) = (element.dyn_ref::<HtmlInputElement>(), self.selection) {
            // This fails for types of input that do not support selections.
            let _ = input.set_selection_range(start, end);
        }
    }
}

fn exists(selector: &str) -> bool {
    matches!(document().query_selector(selector), Ok(Some(_)))
}

fn input(id: &str) -> Option<HtmlInputElement> {
    document().get_element_by_id(id)?.dyn_into().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_first_form_gets_what_was_typed() {
        let caret = Some(Caret { field: PASSWORD.to_owned(), selection: None });
        let typed = FormInput { password: "secret".to_owned(), caret: caret.clone(), ..FormInput::default() };
        let early = EarlyInput::new(Some(typed.clone()));

        assert_eq!(early.caret(), caret);
        assert_eq!(early.clone().take(), Some(typed));
        assert_eq!((early.take(), early.caret()), (None, None));
    }
}
