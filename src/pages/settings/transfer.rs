//! Export, import and reset of the settings.

use js_sys::Uint8Array;
use leptos::prelude::*;
use leptos::task::spawn_local;
use wasm_bindgen_futures::JsFuture;
use web_sys::HtmlInputElement;

use super::import::{ImportQuestion, import_dialog, risks};
use super::panel::{SettingsPanel, section};
use crate::components::download::{FileKind, save_file};
use crate::config::{Changes, ConfigProblem, text};
use crate::i18n::common::common;
use crate::i18n::config::problem_text;
use crate::i18n::settings::settings;

/// Maximum size of an imported file. A configuration with a thousand nodes has about 50 kB, and reading a large file that was
/// chosen by mistake would block the page.
const MAX_FILE_BYTES: f64 = 1_000_000.0;

pub fn transfer(panel: SettingsPanel) -> impl IntoView {
    let problems = RwSignal::new(Vec::<ConfigProblem>::new());
    let asked = RwSignal::new(None::<ImportQuestion>);
    // The name of the file that was selected last.
    let name = RwSignal::new(None::<String>);
    let changed = move || {
        let text = settings();
        let names = panel.store.changes().names();
        if names.is_empty() { text.unchanged.to_owned() } else { text.changed.fill([&names.join(", ")]) }
    };
    let reasons = move || {
        problems
            .with(|problems| problems.iter().map(|problem| view! { <li>{problem_text(problem)}</li> }).collect_view())
    };
    let chosen = move |event: web_sys::Event| {
        let input = event_target::<HtmlInputElement>(&event);
        let file = input.files().and_then(|files| files.get(0));
        // Cleared, so that selecting the same file again triggers another import.
        input.set_value("");
        let Some(file) = file else { return };
        name.set(Some(file.name()));
        if file.size() > MAX_FILE_BYTES {
            return panel.notices.error(settings().import_too_large);
        }
        spawn_local(async move {
            match JsFuture::from(file.array_buffer()).await {
                Ok(buffer) => import(panel, problems, asked, &text::decode(&Uint8Array::new(&buffer).to_vec())),
                Err(_) => panel.notices.error(settings().import_unreadable),
            }
        });
    };
    let content = view! {
        <p data-testid="settings-changed">{changed}</p>
        <div
            class="section-note"
            role="group"
            data-testid="import-problems"
            hidden=move || problems.with(Vec::is_empty)
        >
            <div>
                <p>{move || settings().import_refused}</p>
                <ul class="problems">{reasons}</ul>
            </div>
        </div>
        <div class="card form">
            <div class="field">
                <span class="field-label" id="settings-import-label">
                    {move || settings().import}
                </span>
                // The browser's own file input uses the browser's language, so it is hidden and its label serves as
                // the button.
                <input
                    id="settings-import"
                    type="file"
                    class="file visually-hidden"
                    accept=".json,.txt,application/json,text/plain"
                    data-testid="settings-import"
                    aria-labelledby="settings-import-label settings-import-choose"
                    aria-describedby="settings-import-note"
                    on:change=chosen
                />
                <div class="file-choice">
                    <label for="settings-import" class="btn" id="settings-import-choose">
                        {move || settings().import_choose}
                    </label>
                    <span class="muted" data-testid="settings-import-name">
                        {move || {
                            name.get().map_or_else(|| settings().import_no_file.to_owned(), isolated)
                        }}
                    </span>
                </div>
                <p id="settings-import-note" class="field-note">
                    {move || settings().import_hint}
                </p>
            </div>
            <div class="form-buttons">
                <button type="button" class="btn" data-testid="settings-export" on:click=move |_| export(panel)>
                    {move || settings().export}
                </button>
                <button
                    type="button"
                    class="btn"
                    data-testid="settings-reset"
                    on:click=move |_| {
                        problems.set(Vec::new());
                        panel.replace(panel.store.file(), settings().was_reset.to_owned());
                    }
                >
                    {move || settings().reset}
                </button>
            </div>
        </div>
        {import_dialog(panel, asked)}
    };
    section("settings-transfer", Signal::derive(move || settings().transfer), content.into_any())
}

/// Isolates the writing direction of a file name from the text around it.
fn isolated(name: String) -> String {
    format!("\u{2068}{name}\u{2069}")
}

fn export(panel: SettingsPanel) {
    if save_file(&panel.store.now().to_json(), FileKind::Json, "config.json").is_err() {
        panel.notices.error(common().export_failed);
    }
}

/// Asks for confirmation before the content of a file is applied as a whole.
fn import(
    panel: SettingsPanel,
    problems: RwSignal<Vec<ConfigProblem>>,
    asked: RwSignal<Option<ImportQuestion>>,
    text: &str,
) {
    // The page may have been closed while the file was read.
    if problems.is_disposed() {
        return;
    }
    let (changes, refused) = Changes::read(text);
    let taken = refused.is_empty();
    if !taken {
        panel.notices.alert_only(settings().import_refused);
    }
    problems.set(refused);
    if !taken {
        return;
    }
    let before = panel.store.now();
    let after = before.with(changes.completed());
    if after == before {
        return panel.notices.info(settings().import_nothing);
    }
    let risks = risks(&before, &after, |node| panel.store.is_trusted(node));
    asked.set(Some(ImportQuestion { before, after, risks }));
}
