//! The incidents: a timeline, followed by a list with the effects, the end and the operator's note of each.

pub(super) mod entry;
mod lanes;
pub(super) mod sources;
mod table;
mod timeline;
mod words;

use leptos::html::Ol;
use leptos::prelude::*;
use monitor::Focus;
use status_record::Incident;

use crate::components::download::{self, FileKind};
use crate::components::section::section;
use crate::config::topology;
use crate::hooks::{focus_in_place, keep_focus, use_now};
use crate::i18n::common::common;
use crate::i18n::incidents::{IncidentText, incidents};
use crate::i18n::record::record;
use crate::operator::storage::format::to_json;
use crate::operator::{Operator, use_operator};
use crate::spreadsheet;
use crate::store::notice::NoticeStore;
use entry::{Entry, Key};

/// The number of incidents displayed at first, which suffices for a bad night.
const FIRST: usize = 20;
/// How many more each press of the button displays.
const MORE: usize = 200;

/// Returns the keys of the open entries, followed by those of the others.
pub(super) fn open_first<'a>(entries: impl Iterator<Item = &'a Incident>) -> Vec<Key> {
    let (open, ended): (Vec<_>, Vec<_>) = entries.partition(|one| one.is_open());
    open.into_iter().chain(ended).map(Key::of).collect()
}

/// Renders all incidents.
pub(super) fn incident_section() -> impl IntoView {
    let operator = use_operator();
    operator.focus_on(Focus::History);
    let all = operator.incidents();
    let none = Memo::new(move |_| all.read().is_empty());
    let has_record = Memo::new(move |_| operator.history().is_shared);

    let wanted = RwSignal::new(FIRST);
    // While a note is being edited, no entry moves or leaves.
    let is_held = RwSignal::new(false);
    let shown = Memo::new(move |before: Option<&Vec<Key>>| {
        let (all, wanted) = (all.read(), wanted.get());
        let latest = all.iter().enumerate().filter(|(place, one)| *place < wanted || one.is_open());
        let mut keys = open_first(latest.map(|(_, one)| one));
        if let (true, Some(before)) = (is_held.get(), before) {
            keys.retain(|key| !before.contains(key));
            keys.extend(before.iter().filter(|key| all.iter().any(|one| key.is_of(one))).cloned());
        }
        keys
    });
    let left_out = Memo::new(move |_| all.read().len().saturating_sub(shown.read().len()));
    let more = move || {
        if left_out.get() > MORE {
            return record().show_more.number(MORE as u64);
        }
        incidents().show_all.number(all.read().len() as u64)
    };

    let list = NodeRef::<Ol>::new();
    let tick = use_now(1_000);
    let entry = move |key| Entry::new(all, key, tick).in_full();
    let content = view! {
        <p class="muted">{move || sources::origin(operator)}</p>
        {sources::caveats(operator, true)}
        <p class="muted" data-testid="no-incidents" hidden=move || !none.get() || operator.is_history_loading()>
            {move || sources::nothing_listed(operator)}
        </p>
        <div class="incidents-frame" translate="no" hidden=move || none.get() && !has_record.get()>
            <div class="incidents-time" data-testid=move || has_record.get().then_some("availability")>
                {timeline::timeline(all, operator, has_record)}
            </div>
            <ol
                class="incidents"
                tabindex="-1"
                hidden=none
                node_ref=list
                on:input=move |_| is_held.set(true)
                on:focusout=move |_| is_held.set(false)
            >
                <For each=keep_focus(move || shown.get()) key=Key::clone children=entry />
            </ol>
            <div class="form-buttons incidents-end" hidden=none>
                <button
                    type="button"
                    class="btn btn-small"
                    data-testid="incidents-all"
                    hidden=move || left_out.get() == 0
                    on:click=move |_| {
                        *wanted.write() += MORE;
                        // The button may disappear.
                        if let Some(list) = list.get_untracked() {
                            focus_in_place(&list);
                        }
                    }
                >
                    {more}
                </button>
                {export(all, FileKind::Json, "incidents-json", |text| text.export_json)}
                {export(all, FileKind::Csv, "incidents-csv", |text| text.export_csv)}
            </div>
        </div>
    };
    section("incidents", Signal::derive(move || incidents().history.to_owned()), content.into_any())
}

fn export(
    all: Memo<Vec<Incident>>,
    kind: FileKind,
    id: &'static str,
    label: fn(&IncidentText) -> &'static str,
) -> impl IntoView {
    let operator = expect_context::<Operator>();
    let api = operator.api;
    let notices = expect_context::<NoticeStore>();
    let save = move |_| {
        let text = all.with_untracked(|all| match kind {
            FileKind::Json => topology::describe_machines_in(to_json(all)),
            FileKind::Csv => table::csv(all, |ms| spreadsheet::time(ms as f64)),
        });
        if download::save(&text, kind, "vcube-incidents", api.wall_clock_ms(api.now())).is_err() {
            notices.error(common().export_failed);
        }
    };
    view! {
        <button type="button" class="btn btn-small" data-testid=id disabled=move || operator.is_history_loading() on:click=save>
            {move || label(incidents())}
        </button>
    }
}
