//! The settings for browser notifications: on or off, how long a problem has to last, and quiet hours.

use leptos::prelude::*;

use crate::components::nodes_monitor::alerts_switch;
use crate::i18n::alerts::{AlertsText, alerts};
use crate::operator::alert_rules::{AlertRules, GRACES, QuietHours};
use crate::operator::alerts::Alerts;

/// Renders the settings, or a note that says why there can be no notifications.
pub fn alert_settings() -> AnyView {
    if !Alerts::offered() {
        let none = view! {
            <fieldset class="choices">
                <legend class="field-label">{move || alerts().title}</legend>
                <p class="field-note">{Alerts::why_not_offered}</p>
            </fieldset>
        };
        return none.into_any();
    }
    let store = Alerts::from_browser();
    let switch = alerts_switch(store);
    let rules = store.rules();
    let graces = move || {
        let chosen = rules.with_untracked(|rules| rules.grace_s);
        let option = |seconds: u32| {
            let words = move || {
                let text = alerts();
                if seconds == 0 { text.at_once.to_owned() } else { text.after.number(u64::from(seconds)) }
            };
            view! { <option value=seconds.to_string() selected=seconds == chosen>{words}</option> }
        };
        GRACES.map(option).into_iter().collect_view()
    };
    let pick_grace = move |event| {
        if let Ok(grace_s) = event_target_value(&event).parse() {
            store.set_rules(AlertRules { grace_s, ..rules.get_untracked() });
        }
    };
    let view = view! {
        <fieldset class="choices" data-testid="alert-rules">
            <legend class="field-label">{move || alerts().title}</legend>
            {switch}
            <label class="alert-rule">
                <span>{move || alerts().grace}</span>
                <select class="select-small" data-testid="alert-grace" on:change=pick_grace>
                    {graces()}
                </select>
            </label>
            {quiet_hours(store)}
            <p class="field-note">{move || alerts().hint}</p>
        </fieldset>
    };
    view.into_any()
}

/// Renders the two times of the quiet hours. There are no quiet hours while a time is missing.
fn quiet_hours(store: Alerts) -> impl IntoView {
    let (from, to) = store.rules().get_untracked().quiet.map(QuietHours::written).unwrap_or_default();
    let (from, to) = (RwSignal::new(from), RwSignal::new(to));
    let field = move |id: &'static str, value: RwSignal<String>, words: fn(&AlertsText) -> &'static str| {
        let typed = move |event| {
            value.set(event_target_value(&event));
            let quiet = from.with_untracked(|from| to.with_untracked(|to| QuietHours::parse(from, to)));
            store.set_rules(AlertRules { quiet, ..store.rules().get_untracked() });
        };
        let label = move || {
            let text = alerts();
            format!("{}, {}", text.quiet, words(text))
        };
        view! {
            <span aria-hidden="true">{move || words(alerts())}</span>
            <input
                type="time"
                class="select-small"
                data-testid=id
                aria-label=label
                prop:value=value
                on:change=typed
            />
        }
        .into_any()
    };
    view! {
        <span class="alert-rule">
            <span>{move || alerts().quiet}</span>
            {field("alert-quiet-from", from, |text| text.from)}
            {field("alert-quiet-to", to, |text| text.to)}
        </span>
    }
}
