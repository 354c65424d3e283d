//! The form that configures a test. Its content is stored and survives a reload.

use leptos::prelude::*;
use wasm_bindgen::JsCast;
use web_sys::HtmlElement;

use super::fields::{CHOICES, Choice, DISPLAYED, FIELDS, FIRST, MAIN, PRESETS, Preset, configuration_of};
use super::state::{Busy, Performance};
use crate::api_service::endpoints::performance::{NUMBERS, SWITCHES, TestConfiguration};
use crate::browser::storage::keys;
use crate::components::field::{Field, FieldKind};
use crate::components::form::submitting;
use crate::components::section::section;
use crate::i18n::lang;
use crate::i18n::performance::performance;

const ON: &str = "on";

/// The content of the fields and options, in the order of [`FIELDS`] and [`CHOICES`].
#[derive(Clone, Copy)]
struct Form {
    state: Performance,
    typed: [RwSignal<String>; NUMBERS.len()],
    switched: [RwSignal<bool>; SWITCHES.len()],
    problems: [RwSignal<String>; NUMBERS.len()],
    options_open: RwSignal<bool>,
}

impl Form {
    fn new(state: Performance) -> Self {
        let kept = keys::LOAD_TEST_FORM.read().unwrap_or_default();
        let mut kept = kept.split('\n');
        // In a form that was stored with all its fields, an empty one was meant to be empty.
        let is_whole = kept.clone().count() == NUMBERS.len() + SWITCHES.len();
        let begun =
            FIRST.map(|first| kept.next().filter(|text| is_whole || !text.is_empty()).unwrap_or(first).to_owned());
        Self {
            state,
            typed: begun.map(RwSignal::new),
            switched: [(); SWITCHES.len()].map(|()| RwSignal::new(kept.next() == Some(ON))),
            problems: FIRST.map(|_| RwSignal::new(String::new())),
            options_open: RwSignal::new(false),
        }
    }

    /// Returns and stores the configuration; `None` when a number is invalid, which is then displayed at its field.
    fn configuration(self) -> Option<TestConfiguration> {
        let typed = self.typed.map(|text| text.get_untracked());
        let switched = self.switched.map(|on| on.get_untracked());
        let read = configuration_of(&typed, switched, self.state.api.client().snapshot().nodes.len());
        let problems = read.as_ref().err().cloned().unwrap_or_default();
        if read.is_ok() {
            let options = switched.map(|on| if on { ON } else { "" });
            let lines: Vec<&str> = typed.iter().map(String::as_str).chain(options).collect();
            keys::LOAD_TEST_FORM.write(&lines.join("\n"));
        } else {
            self.point_out(&*problems);
        }
        for (place, problem) in self.problems.into_iter().zip(*problems) {
            place.set(problem);
        }
        read.ok()
    }

    /// Announces the first problem and moves the focus to its field.
    fn point_out(self, problems: &[String]) {
        let Some(first) = DISPLAYED.into_iter().find(|index| !problems[*index].is_empty()) else { return };
        self.state.notices.alert_only(problems[first].clone());
        if problems.iter().skip(MAIN).any(|problem| !problem.is_empty()) {
            self.options_open.set(true);
        }
        let field = document().get_element_by_id(FIELDS[first].id);
        if let Some(field) = field.and_then(|field| field.dyn_into::<HtmlElement>().ok()) {
            // The focus moves only after the additional options have been opened.
            request_animation_frame(move || drop(field.focus()));
        }
    }

    fn start(self) {
        if let Some(configuration) = self.configuration() {
            self.state.start(configuration);
        }
    }

    fn fill(self, preset: &Preset) {
        let typed = preset.typed(self.state.api.client().snapshot().nodes.len());
        self.typed.into_iter().zip(typed).for_each(|(field, text)| field.set(text));
        self.switched.into_iter().zip(preset.switches).for_each(|(option, on)| option.set(on));
        self.options_open.set(preset.switches.contains(&true));
        self.state.notices.announce(performance().filled_in.to_owned());
    }
}

fn number(form: Form, index: usize) -> impl IntoView {
    let field = &FIELDS[index];
    let optional = field.optional;
    let hint = form.state.words(field.hint);
    let kind = FieldKind { required: !optional, ..if field.whole { FieldKind::WHOLE } else { FieldKind::DECIMAL } };
    let (label, value, problem) = (form.state.words(field.label), form.typed[index], form.problems[index]);
    // The message refers to the previous value and is in the previous language.
    Effect::watch(move || (value.track(), lang()), move |_, _, _| problem.set(String::new()), false);
    view! { <Field id=field.id kind=kind label=label value=value problem=problem hint=hint /> }
}

fn switch(form: Form, index: usize) -> impl IntoView {
    let on = form.switched[index];
    let Choice { id, label, hint } = CHOICES[index];
    let note_id = format!("{id}-note");
    view! {
        <label class="switch-field">
            <input
                type="checkbox"
                role="switch"
                data-testid=id
                aria-describedby=note_id.clone()
                prop:checked=on
                on:change=move |event| on.set(event_target_checked(&event))
            />
            <span>{form.state.words(label)}</span>
        </label>
        <p class="field-note" id=note_id>{form.state.words(hint)}</p>
    }
}

fn presets(form: Form) -> impl IntoView {
    let button = |preset: &'static Preset| {
        view! {
            <button type="button" class="btn btn-small" data-testid=preset.id on:click=move |_| form.fill(preset)>
                {form.state.words(preset.label)}
            </button>
        }
    };
    view! {
        <div class="test-buttons" role="group" aria-labelledby="test-presets">
            <span class="muted" id="test-presets">{|| performance().presets}</span>
            {PRESETS.iter().map(button).collect_view()}
        </div>
    }
}

fn start_button(form: Form) -> impl IntoView {
    let busy = move || form.state.is_busy(Busy::Starting);
    view! {
        <button
            type="submit"
            class="btn btn-primary"
            data-testid="test-start"
            aria-busy=move || busy().then_some("true")
        >
            {move || if busy() { performance().starting } else { performance().start }}
        </button>
    }
}

fn subscriptions(form: Form) -> impl IntoView {
    let state = form.state;
    let active = Memo::new(move |_| state.progress.value().with(|known| known.as_ref()?.subscriptions));
    let words = Signal::derive(move || {
        let text = performance();
        if active.get() == Some(true) { text.subscriptions_on } else { text.subscriptions_off }
    });
    let on_click = move |_| {
        let on = active.get_untracked() != Some(true);
        // Stopping needs no valid fields.
        let configuration = if on { form.configuration() } else { Some(TestConfiguration::default()) };
        if let Some(configuration) = configuration {
            state.switch_subscriptions(on, configuration);
        }
    };
    view! {
        <div class="test-subscriptions" hidden=move || active.get().is_none()>
            <span data-testid="subscriptions" data-active=move || (active.get() == Some(true)).to_string()>
                {words}
            </span>
            <button
                type="button"
                class="btn btn-small"
                data-testid="subscriptions-switch"
                aria-busy=move || state.is_busy(Busy::Subscriptions).then_some("true")
                on:click=on_click
            >
                {move || {
                    let text = performance();
                    if active.get() == Some(true) { text.stop_subscriptions } else { text.start_subscriptions }
                }}
            </button>
        </div>
    }
}

pub fn form(state: Performance) -> impl IntoView {
    let form = Form::new(state);
    let fields =
        |range: std::ops::Range<usize>| DISPLAYED[range].iter().map(|index| number(form, *index)).collect_view();
    let is_subscribed = move || state.progress.value().with(|known| known.as_ref()?.subscriptions) == Some(true);
    let subscribed = move || is_subscribed().then(|| format!(" · {}", performance().subscriptions_on));
    let switches = (0..CHOICES.len()).map(|index| switch(form, index)).collect_view();
    let content = view! {
        <form class="card form" novalidate on:submit=submitting(move || form.start())>
            {presets(form)}
            <div class="test-fields">{fields(0..MAIN)}</div>
            <details class="test-options" prop:open=Signal::derive(move || form.options_open.get())
                on:toggle=move |event| {
                    form.options_open.set(event_target::<web_sys::Element>(&event).has_attribute("open"));
                }
            >
                <summary>{state.words(|text| text.more)} <span class="muted">{subscribed}</span></summary>
                <div class="test-fields">{fields(MAIN..FIELDS.len())}</div>
                <div class="test-switches">{switches}</div>
                {subscriptions(form)}
            </details>
            {start_button(form)}
        </form>
    };
    section("test-form", state.words(|text| text.configure), content.into_any())
}
