//! A form: its fields, each with the reason why it was rejected.

use leptos::ev::{Event, SubmitEvent};
use leptos::prelude::*;
use wasm_bindgen::JsCast;
use web_sys::{HtmlElement, HtmlInputElement, HtmlTextAreaElement};

use crate::api_service::{ApiError, answer};
use crate::components::field::{Field, FieldKind};
use crate::i18n::form::FieldProblem;

/// The reasons why fields were rejected, by the `id` of the field.
pub type Refusals = Vec<(&'static str, FieldProblem)>;

/// A rejected field with the value that was rejected.
#[derive(Clone, PartialEq)]
struct RejectedValue {
    id: &'static str,
    value: String,
    problem: Reason,
}

/// Why a value was rejected.
#[derive(Clone, PartialEq)]
enum Reason {
    Known(FieldProblem),
    /// A sentence, which may be that of a node.
    Worded(String),
}

impl Reason {
    fn text(&self) -> String {
        match self {
            Self::Known(problem) => problem.text(),
            Self::Worded(words) => words.clone(),
        }
    }
}

/// A field of a form. Only the user or a successful submission clears its text.
#[derive(Clone, Copy)]
pub struct FormField {
    /// The `id` of the input, unique on the page and also used as its `data-testid`.
    pub id: &'static str,
    pub kind: FieldKind,
    pub value: RwSignal<String>,
    pub label: fn() -> &'static str,
}

impl FormField {
    pub fn new(id: &'static str, kind: FieldKind, label: fn() -> &'static str) -> Self {
        Self { id, kind, value: RwSignal::new(String::new()), label }
    }

    /// Returns the trimmed text. It is read from the page, because a browser that filled in the field may not have
    /// fired an event.
    pub fn typed(self) -> String {
        read_from_page(self.id, self.value);
        self.value.with_untracked(|value| value.trim().to_owned())
    }
}

/// A handle to the errors of a form. It is `Copy`.
#[derive(Clone, Copy)]
pub struct Form {
    rejected: RwSignal<Vec<RejectedValue>>,
}

impl Form {
    pub fn new() -> Self {
        Self { rejected: RwSignal::new(Vec::new()) }
    }

    /// Renders the field with its label and, while it contains the rejected value, the reason for the rejection.
    pub fn field(self, field: FormField) -> impl IntoView {
        self.field_with_hint(field, Signal::stored(String::new()))
    }

    /// Renders a field like [`Form::field`], with a hint on how to fill it in.
    pub fn field_with_hint(self, field: FormField, hint: Signal<String>) -> impl IntoView {
        let Self { rejected } = self;
        let FormField { id, kind, value, label } = field;
        let problem = Memo::new(move |_| {
            rejected.with(|rejected| {
                let this = rejected.iter().find(|rejected| rejected.id == id)?;
                value.with(|value| *value == this.value).then(|| this.problem.text())
            })
        });
        let label = Signal::derive(move || label().to_owned());
        let problem = Signal::derive(move || problem.get().unwrap_or_default());
        view! { <Field id=id kind=kind label=label value=value problem=problem hint=hint /> }
    }

    /// Displays `refusals` next to their fields and focuses the first of these. Returns whether there are none.
    pub fn accepts(self, fields: &[FormField], refusals: Refusals) -> bool {
        self.show(fields, refusals.into_iter().map(|(id, problem)| (id, Reason::Known(problem))).collect())
    }

    /// Displays `words` next to the field with this `id`, and focuses it.
    pub(crate) fn reject(self, fields: &[FormField], id: &'static str, words: String) {
        self.show(fields, vec![(id, Reason::Worded(words))]);
    }

    /// Displays what a node has said about single fields next to them. `names` has the `id` of each field with its name in
    /// the request.
    pub(crate) fn show_answer(self, fields: &[FormField], names: &[(&'static str, &str)], error: &ApiError) {
        let said = |field: &FormField| {
            let mut own = names.iter().filter(|(id, _)| *id == field.id);
            let words = own.find_map(|(_, name)| answer::about_field(error, name))?;
            Some((field.id, Reason::Worded(words.to_owned())))
        };
        // The page may have been closed meanwhile.
        if !self.rejected.is_disposed() {
            self.show(fields, fields.iter().filter_map(said).collect());
        }
    }

    fn show(self, fields: &[FormField], refusals: Vec<(&'static str, Reason)>) -> bool {
        let first = refusals.first().map(|(id, _)| *id);
        let with_value = |(id, problem): (&'static str, Reason)| {
            let field = fields.iter().find(|field| field.id == id)?;
            Some(RejectedValue { id, value: field.value.get_untracked(), problem })
        };
        self.rejected.set(refusals.into_iter().filter_map(with_value).collect());
        if let Some(id) = first {
            focus(id);
        }
        first.is_none()
    }
}

/// Renders why a form was not accepted as a whole, while `words` has any.
pub(crate) fn form_problem(id: &'static str, words: Signal<String>) -> impl IntoView {
    view! { <p class="form-problem" data-testid=id hidden=move || words.with(String::is_empty)>{words}</p> }
}

/// Returns a handler for `submit` that calls `act` in place of loading another page.
pub(crate) fn submitting(act: impl Fn()) -> impl Fn(SubmitEvent) {
    move |event| {
        event.prevent_default();
        act();
    }
}

/// Returns a handler for `change` of a `select` that passes the chosen value to `act`, if `parse` accepts it.
pub(crate) fn choosing<T>(parse: fn(&str) -> Option<T>, act: impl Fn(T)) -> impl Fn(Event) {
    move |event| parse(&event_target_value(&event)).into_iter().for_each(&act)
}

/// Copies the text of the input with this `id` into `value`, if the input is in the page.
pub fn read_from_page(id: &str, value: RwSignal<String>) {
    let Some(element) = document().get_element_by_id(id) else { return };
    let input = element.dyn_ref::<HtmlInputElement>().map(HtmlInputElement::value);
    let shown = input.or_else(|| element.dyn_ref::<HtmlTextAreaElement>().map(HtmlTextAreaElement::value));
    if let Some(shown) = shown.filter(|shown| value.with_untracked(|value| value != shown)) {
        value.set(shown);
    }
}

/// Focuses the element with this `id`, if it is in the page.
pub fn focus(id: &str) {
    let element = document().get_element_by_id(id).and_then(|element| element.dyn_into::<HtmlElement>().ok());
    if let Some(element) = element {
        // This cannot fail for an element of a visible page.
        let _ = element.focus();
    }
}
