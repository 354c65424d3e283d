//! The numeric settings that a user may change within the limits of the configuration.

use leptos::prelude::*;

use super::panel::SettingsPanel;
use crate::components::field::FieldKind;
use crate::components::form::{Form, FormField, submitting};
use crate::config::{Bounds, Config, HEALTH_CHECK_INTERVAL_MS, MONITOR_REFRESH_MS, REQUEST_TIMEOUT_MS};
use crate::i18n::form::FieldProblem;
use crate::i18n::format;
use crate::i18n::frame::frame;
use crate::i18n::settings::settings;
use crate::routes::AppRoute;
use crate::store::site_copy::reload_page;

/// A setting: its field, its limits, and its place in the configuration.
#[derive(Clone, Copy)]
struct Figure {
    field: FormField,
    bounds: Bounds,
    place: fn(&mut Config) -> &mut u32,
}

impl Figure {
    fn new(id: &'static str, bounds: Bounds, place: fn(&mut Config) -> &mut u32, label: fn() -> &'static str) -> Self {
        Self { field: FormField::new(id, FieldKind::WHOLE, label), bounds, place }
    }

    fn of(self, mut config: Config) -> u32 {
        *(self.place)(&mut config)
    }
}

/// Renders the advanced settings. For an `operator` they are open, and include the refresh interval of the monitor.
pub fn figures(panel: SettingsPanel, operator: bool) -> impl IntoView {
    let SettingsPanel { store, .. } = panel;
    let form = Form::new();
    let mut all = vec![
        Figure::new(
            "settings-timeout",
            REQUEST_TIMEOUT_MS,
            |config| &mut config.request_timeout_ms,
            || settings().request_timeout,
        ),
        Figure::new(
            "settings-health",
            HEALTH_CHECK_INTERVAL_MS,
            |config| &mut config.health_check_interval_ms,
            || settings().health_interval,
        ),
    ];
    if operator {
        all.push(Figure::new(
            "settings-refresh",
            MONITOR_REFRESH_MS,
            |config| &mut config.monitor_refresh_ms,
            || settings().monitor_refresh,
        ));
    }
    let figures = StoredValue::new(all.clone());
    for figure in all.iter().copied() {
        // A change of another setting must not overwrite what was typed here. An import or a reset replaces it.
        let value = Memo::new(move |_| figure.of(store.config().get()));
        Effect::new(move |_| {
            panel.replaced.track();
            figure.field.value.set(value.get().to_string());
        });
    }
    let fields = all.into_iter().map(|figure| {
        let hint = Signal::derive(move || {
            let write = |value: u32| format::integer(u64::from(value));
            let Bounds { least, most, .. } = figure.bounds;
            settings().bounds.fill([&write(least), &write(most), &write(figure.of(store.file()))])
        });
        form.field_with_hint(figure.field, hint)
    });
    let content = view! {
        <h3>{move || settings().figures}</h3>
        <form
            class="card form form-wide"
            novalidate
            data-testid="settings-form"
            on:submit=submitting(move || figures.with_value(|figures| save(panel, form, figures)))
        >
            {fields.collect_view()}
            <div class="form-end">
                <div class="form-buttons">
                    <button type="submit" class="btn btn-primary" data-testid="settings-save">
                        {move || settings().save}
                    </button>
                </div>
            </div>
        </form>
        {reload_note(panel)}
    };
    let live = || view! { <p><a href=AppRoute::Live.path()>{move || frame().live_figures}</a></p> };
    view! {
        <section class="section" data-testid="figures" data-state="ready" aria-labelledby="figures-title">
            <details class="advanced" open=operator>
                <summary data-testid="advanced">
                    <h2 id="figures-title">{move || frame().advanced}</h2>
                </summary>
                {content}
                {(!operator).then(live)}
            </details>
        </section>
    }
}

fn save(panel: SettingsPanel, form: Form, figures: &[Figure]) {
    let mut config = panel.store.now();
    let mut refusals = Vec::new();
    for figure in figures {
        match read(&figure.field.typed(), figure.bounds) {
            Ok(value) => *(figure.place)(&mut config) = value,
            Err(problem) => refusals.push((figure.field.id, problem)),
        }
    }
    let fields: Vec<FormField> = figures.iter().map(|figure| figure.field).collect();
    if form.accepts(&fields, refusals) {
        panel.take(config, settings().saved.to_owned());
    }
}

/// Parses an integer within its limits.
fn read(text: &str, bounds: Bounds) -> Result<u32, FieldProblem> {
    let Bounds { least, most, .. } = bounds;
    if text.is_empty() {
        return Err(FieldProblem::Missing);
    }
    if !text.chars().all(|c| c.is_ascii_digit()) {
        return Err(FieldProblem::NotAWholeNumber);
    }
    let out_of_bounds = FieldProblem::OutOfBounds { least, most };
    text.parse().ok().filter(|value| (least..=most).contains(value)).ok_or(out_of_bounds)
}

/// Renders a note that a change takes effect after a reload, with a button to reload.
fn reload_note(panel: SettingsPanel) -> impl IntoView {
    let waits = Memo::new(move |_| panel.store.waits_for_reload());
    view! {
        <div class="section-note" data-testid="settings-waits" hidden=move || !waits.get()>
            <p>{move || settings().waits}</p>
            <button
                type="button"
                class="btn btn-small"
                data-testid="settings-reload"
                on:click=move |_| reload_page()
            >
                {move || settings().reload}
            </button>
        </div>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_figure_is_a_whole_number_within_its_bounds() {
        let out = Err(FieldProblem::OutOfBounds { least: 200, most: 60_000 });
        assert_eq!((read("200", REQUEST_TIMEOUT_MS), read("60000", REQUEST_TIMEOUT_MS)), (Ok(200), Ok(60_000)));
        for text in ["199", "60001", "99999999999999999999"] {
            assert_eq!(read(text, REQUEST_TIMEOUT_MS), out, "{text}");
        }
        for text in ["1.5", "-1", "1e3", "soon"] {
            assert_eq!(read(text, REQUEST_TIMEOUT_MS), Err(FieldProblem::NotAWholeNumber), "{text}");
        }
        assert_eq!(read("", REQUEST_TIMEOUT_MS), Err(FieldProblem::Missing));
    }
}
