//! The incidents: a timeline, followed by a list with the effects, the end and the operator's note of each.

pub(super) mod episode;
mod table;
mod timeline;
mod words;

pub(super) use words::{Summary, indexes, length, summary, test_id};

use leptos::html::Ol;
use leptos::prelude::*;

use crate::api_service::ApiService;
use crate::api_service::failover::Duration;
use crate::components::download::{self, FileKind};
use crate::components::section::section;
use crate::hooks::{focus_in_place, keep_focus, scoped, use_now};
use crate::i18n::chart::chart;
use crate::i18n::common::common;
use crate::i18n::format;
use crate::i18n::incidents::{IncidentText, incidents};
use crate::incidents::episode_store::EpisodeStore;
use crate::incidents::episodes::{Key, Listed};
use crate::incidents::log::{Incident, IncidentEnd};
use crate::incidents::store::IncidentStore;
use crate::spreadsheet;
use crate::store::cluster::ClusterStore;
use crate::store::notice::NoticeStore;
use crate::words::{duration, reason_of_word};

/// The number of incidents displayed at first, which suffices for an operator on call.
const FIRST: usize = 5;

/// Returns the keys of the incidents and of the episodes, newest first.
fn listed_keys() -> Memo<Vec<Key>> {
    let (all, episodes) = (expect_context::<IncidentStore>().incidents(), expect_context::<EpisodeStore>());
    Memo::new(move |_| {
        all.with(|all| episodes.with(|episodes| episodes.among(all).into_iter().map(Listed::key).collect()))
    })
}

/// Returns the keys of the open entries, followed by the latest others until there are `wanted`.
pub(super) fn open_first(wanted: usize) -> Memo<Vec<Key>> {
    let (all, episodes) = (expect_context::<IncidentStore>().incidents(), expect_context::<EpisodeStore>());
    Memo::new(move |_| {
        let all = all.read();
        episodes.with(|episodes| {
            let (open, ended): (Vec<_>, Vec<_>) = episodes.among(&all).into_iter().partition(|one| one.is_open());
            let shown = wanted.max(open.len());
            open.into_iter().chain(ended).take(shown).map(Listed::key).collect()
        })
    })
}

/// Renders all incidents.
pub(super) fn incident_section() -> impl IntoView {
    let store = expect_context::<IncidentStore>();
    let all = store.incidents();
    let keys = listed_keys();
    let none = Memo::new(move |_| keys.with(Vec::is_empty));
    let every = RwSignal::new(false);
    let list = NodeRef::<Ol>::new();
    let count = Memo::new(move |_| keys.with(Vec::len));
    // The oldest incident that is displayed. It remains when others begin, because its note may be being edited.
    let oldest = Memo::new(move |before: Option<&Option<u64>>| {
        before.copied().flatten().or_else(|| keys.with(|keys| Some(keys.get(FIRST - 1)?.0)))
    });
    let open = open_first(0);
    let shown = Memo::new(move |_| {
        let oldest = oldest.get().filter(|_| !every.get()).unwrap_or_default();
        keys.get().into_iter().filter(|key| key.0 >= oldest || open.read().contains(key)).collect::<Vec<_>>()
    });
    let entry = move |(began_ms, subject): Key| match subject {
        Some(subject) => episode::entry(began_ms, subject, false),
        None => incident_view(store, began_ms).into_any(),
    };
    let content = view! {
        <p class="muted">{move || incidents().seen_here}</p>
        <p class="muted" data-testid="no-incidents" hidden=move || !none.get()>
            {move || incidents().none}
        </p>
        <div class="incidents-frame" translate="no" hidden=move || none.get()>
            <div class="incidents-time">{timeline::timeline(all)}</div>
            <ol class="incidents" tabindex="-1" node_ref=list>
                <For each=keep_focus(move || shown.get()) key=Key::clone children=entry />
            </ol>
            <div class="form-buttons incidents-end">
                <button
                    type="button"
                    class="btn btn-small"
                    data-testid="incidents-all"
                    hidden=move || shown.with(Vec::len) == count.get()
                    on:click=move |_| {
                        every.set(true);
                        // The button disappears.
                        if let Some(list) = list.get_untracked() {
                            focus_in_place(&list);
                        }
                    }
                >
                    {move || incidents().show_all.fill([&count.get().to_string()])}
                </button>
                {export(all, FileKind::Json, "incidents-json", |text| text.export_json)}
                {export(all, FileKind::Csv, "incidents-csv", |text| text.export_csv)}
            </div>
        </div>
    };
    section("incidents", Signal::derive(move || incidents().history.to_owned()), content.into_any())
}

fn export(
    all: Signal<Vec<Incident>>,
    kind: FileKind,
    id: &'static str,
    label: fn(&IncidentText) -> &'static str,
) -> impl IntoView {
    let api = expect_context::<ApiService>();
    let notices = expect_context::<NoticeStore>();
    let episodes = expect_context::<EpisodeStore>();
    let save = move |_| {
        let episodes = episodes.with(Clone::clone);
        let text = all.with_untracked(|all| match kind {
            FileKind::Json => episodes.to_json_among(all),
            FileKind::Csv => table::csv(&episodes.among(all), |ms| spreadsheet::time(ms as f64)),
        });
        if download::save(&text, kind, "vcube-incidents", api.wall_clock_ms(api.now())).is_err() {
            notices.error(common().export_failed);
        }
    };
    view! {
        <button type="button" class="btn btn-small" data-testid=id on:click=save>
            {move || label(incidents())}
        </button>
    }
}

/// Returns the cause and the effects of an incident in one line.
fn facts(incident: &Incident) -> String {
    let text = incidents();
    let mut facts = Vec::new();
    if let Some(cause) = incident.cause.as_ref().filter(|_| incident.topic().as_cause().is_none()) {
        facts.push(format!("{}{}", chart().lead.fill([text.cause]), reason_of_word(cause)));
    }
    if incident.moved > 0 {
        facts.push(text.moved.of(incident.moved as usize).number(u64::from(incident.moved)));
    }
    if incident.failed > 0 {
        facts.push(text.failed.of(incident.failed as usize).number(u64::from(incident.failed)));
    }
    if let Some(longest) = incident.longest_ms {
        facts.push(text.longest.fill([&duration(Duration::from_millis(longest))]));
    }
    if let Some(outage) = incident.outage_ms {
        facts.push(text.with_outage.fill([&duration(Duration::from_millis(outage))]));
    }
    if let Some(end) = incident.end {
        facts.push(text.end(end).to_owned());
    }
    facts.join(" · ")
}

fn incident_view(store: IncidentStore, began_ms: u64) -> impl IntoView {
    let cluster = expect_context::<ClusterStore>();
    let urls = scoped(move || cluster.urls());
    let all = store.incidents();
    let this = scoped(move || all.with(|all| all.iter().find(|one| one.began_ms == began_ms).cloned()));
    let of = move |read: fn(&Incident) -> String| move || this.with(|one| one.as_ref().map(read).unwrap_or_default());
    let open = Memo::new(move |_| this.with(|one| one.as_ref().is_some_and(Incident::is_open)));
    let nodes = move || this.with(|one| one.as_ref().map(|one| indexes(one, &urls.get())));
    let words = Memo::new(move |_| {
        this.with(|one| one.as_ref().map(|one| all.with(|all| summary(one, all, &urls.get())))).unwrap_or_default()
    });
    let when = move || {
        let text = incidents();
        let at = |ms: u64| format::date_and_second(ms as f64);
        this.with(|one| match one.as_ref() {
            None => String::new(),
            Some(Incident { ended_ms: None, .. }) => text.since.fill([&at(began_ms)]),
            Some(Incident { ended_ms: Some(ended), .. }) => text.from_to.fill([&at(began_ms), &at(*ended)]),
        })
    };
    let facts = move || this.with(|one| one.as_ref().map(facts).unwrap_or_default());
    view! {
        <li
            class="incident"
            data-testid=of(test_id)
            data-kind=of(|one| one.kind_name().to_owned())
            data-nodes=nodes
            data-open=move || open.get().to_string()
            data-end=of(|one| one.end.map_or("", IncidentEnd::as_str).to_owned())
        >
            <p class="incident-head">
                <span class="dot" aria-hidden="true"></span>
                <strong>{move || words.with(|words| words.what.clone())}</strong>
                <span class="muted">{move || words.with(|words| words.effect.clone())}</span>
                <span class="muted">{when}</span>
                {lasts(this)}
            </p>
            <p class="muted incident-facts">{facts}</p>
            {note(store, this, began_ms)}
        </li>
    }
}

/// Renders the duration of an incident, which is updated while the incident is open.
fn lasts(this: Signal<Option<Incident>>) -> impl IntoView {
    let api = expect_context::<ApiService>();
    let open = Memo::new(move |_| this.with(|one| one.as_ref().is_some_and(Incident::is_open)));
    let written = move |now_ms: u64| {
        let lasted = this.with(|one| one.as_ref().map(|one| length(one, now_ms))).unwrap_or_default();
        (if open.get() { incidents().lasts } else { incidents().lasted }).fill([&lasted])
    };
    // The content is updated every second, so it exists only while it is needed.
    move || {
        if open.get() {
            let now = use_now(1_000);
            let words = move || {
                now.track();
                written(api.wall_clock_ms(api.now()) as u64)
            };
            view! { <span class="muted incident-lasts">{words}</span> }.into_any()
        } else {
            view! { <span class="muted incident-lasts">{move || written(0)}</span> }.into_any()
        }
    }
}

fn note(store: IncidentStore, this: Signal<Option<Incident>>, began_ms: u64) -> impl IntoView {
    let text = Memo::new(move |_| this.with(|one| one.as_ref().map(|one| one.note.clone()).unwrap_or_default()));
    view! {
        <label class="incident-note">
            <span class="visually-hidden">{move || incidents().note}</span>
            <input
                class="input"
                data-testid="incident-note"
                autocomplete="off"
                maxlength="500"
                placeholder=move || incidents().note
                title=move || incidents().note_hint
                prop:value=move || text.get()
                on:change=move |event| store.note(began_ms, event_target_value(&event).trim())
            />
        </label>
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::i18n::{Lang, speaking};
    use crate::incidents::log::IncidentKind;

    #[test]
    fn an_incident_says_why_what_it_cost_and_what_ended_it_in_one_line() {
        let incident = Incident {
            began_ms: 0,
            ended_ms: Some(34_000),
            kind: IncidentKind::NodeFailed,
            nodes: vec!["http://a".into()],
            cause: Some("timed-out".into()),
            moved: 2,
            failed: 0,
            longest_ms: Some(900),
            end: Some(IncidentEnd::Recovered),
            periods: Vec::new(),
            outage_ms: None,
            is_outage: false,
            note: String::new(),
        };
        let plain = speaking(Lang::En, || facts(&incident)).replace('\u{a0}', " ");
        assert_eq!(plain, "cause: timed out · 2 requests failed over · longest wait 900 ms · recovered");
    }
}
