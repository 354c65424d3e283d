//! One entry of the list: in a line on `/admin`, and with its dates, facts and note in the history.

use leptos::prelude::*;

use super::words::{effect, facts, indexes, length, what};
use crate::api_service::{ApiService, Timestamp};
use crate::i18n::format;
use crate::i18n::incidents::incidents;
use crate::i18n::record::record;
use crate::incidents::list::{Key, Listed};
use crate::incidents::log::IncidentEnd;
use crate::incidents::store::IncidentStore;
use crate::incidents::topic::Topic;
use crate::store::cluster::ClusterStore;

/// After this time, the time of day alone would be ambiguous.
const RECENT_MS: u64 = 12 * 3_600_000;

/// A handle, which is `Copy`.
#[derive(Clone, Copy)]
pub(in crate::pages::admin) struct Entry {
    api: ApiService,
    cluster: ClusterStore,
    store: IncidentStore,
    topic: Topic,
    this: Memo<Option<Listed>>,
    tick: Signal<Timestamp>,
}

impl Entry {
    pub fn new(all: Memo<Vec<Listed>>, key: Key, tick: Signal<Timestamp>) -> Self {
        let topic = key.1;
        let this = Memo::new(move |_| all.read().iter().find(|one| one.has_key(&key)).cloned());
        Self { api: expect_context(), cluster: expect_context(), store: expect_context(), topic, this, tick }
    }

    fn text(self, read: fn(Self, &Listed) -> String) -> impl Fn() -> String + Copy {
        move || self.this.read().as_ref().map(|this| read(self, this)).unwrap_or_default()
    }

    fn what(self, this: &Listed) -> String {
        what(this, &self.cluster.urls())
    }

    fn effect(self, this: &Listed) -> String {
        effect(this, &self.cluster.urls())
    }

    fn length(self, this: &Listed) -> String {
        if this.incident.is_open() {
            self.tick.track();
        }
        length(&this.incident, self.store.shared.now_ms(self.api))
    }

    fn briefly_when(self, this: &Listed) -> String {
        let began_ms = this.incident.began_ms;
        let start = if this.incident.is_open() {
            incidents().open.to_owned()
        } else if self.store.shared.now_ms(self.api).saturating_sub(began_ms) < RECENT_MS {
            format::time_of_day(began_ms as f64)
        } else {
            format::date_time(began_ms as f64)
        };
        format!("{start} · {}", self.length(this))
    }

    fn when(self, this: &Listed) -> String {
        let at = |ms: u64| format::date_and_second(ms as f64);
        match this.incident.ended_ms {
            Some(ended_ms) if ended_ms.saturating_sub(this.incident.began_ms) < RECENT_MS => {
                incidents().from_to.fill([&at(this.incident.began_ms), &format::time_of_day(ended_ms as f64)])
            }
            Some(ended_ms) => incidents().from_to.fill([&at(this.incident.began_ms), &at(ended_ms)]),
            None => incidents().since.fill([&at(this.incident.began_ms)]),
        }
    }

    fn lasted(self, this: &Listed) -> String {
        (if this.incident.is_open() { incidents().lasts } else { incidents().lasted }).fill([&self.length(this)])
    }

    fn reason(self) -> impl IntoView {
        move || {
            let reason = self.this.read().as_ref()?.reason.clone()?;
            Some(view! { <q class="maintenance-reason" dir="auto">{reason}</q> })
        }
    }

    pub fn line(self) -> AnyView {
        let content = view! {
            <span class="dot" aria-hidden="true"></span>
            <span class="line-what">{self.text(Self::what)}</span>
            <span class="line-more">{self.text(Self::effect)}</span>
            <span class="line-when">{self.text(Self::briefly_when)}</span>
        };
        self.item("line", content.into_any())
    }

    pub fn in_full(self) -> AnyView {
        let has_note = !self.topic.is_episode() && (self.topic != Topic::Unwatched || self.is_stored());
        let content = view! {
            <p class="incident-head">
                <span class="dot" aria-hidden="true"></span>
                <strong>{self.text(Self::what)}</strong>
                <span class="muted">{self.text(Self::effect)}</span>
                <span class="muted">{self.text(Self::when)}</span>
                <span class="muted incident-lasts">{self.text(Self::lasted)}</span>
                {self.reason()}
            </p>
            <p class="muted incident-facts">
                {self.text(|entry, this| facts(this, entry.store.shared.history.read().is_some()))}
            </p>
            {has_note.then(|| self.note())}
        };
        self.item("incident", content.into_any())
    }

    fn is_stored(self) -> bool {
        self.this.read_untracked().as_ref().is_some_and(|this| this.stored_as.is_some())
    }

    fn note(self) -> impl IntoView {
        let text = Memo::new(move |_| self.text(|_, this| this.incident.note.clone())());
        let save = move |event| {
            if let Some(this) = self.this.try_get_untracked().flatten() {
                self.store.annotate(this, event_target_value(&event).trim());
            }
        };
        view! {
            <label class="incident-note">
                <span class="visually-hidden">{move || incidents().note}</span>
                <input
                    class="input"
                    data-testid="incident-note"
                    autocomplete="off"
                    maxlength="500"
                    placeholder=move || record().own_note
                    title=move || incidents().note_hint
                    prop:value=move || text.get()
                    on:change=save
                />
            </label>
        }
    }

    fn item(self, class: &'static str, content: AnyView) -> AnyView {
        view! {
            <li
                class=class
                data-testid=if self.topic == Topic::Unwatched { "unwatched" } else { "incident" }
                data-kind=self.text(|_, this| this.incident.kind_name().to_owned())
                data-nodes=self.text(|entry, this| indexes(&this.incident, &entry.cluster.urls()))
                data-open=self.text(|_, this| this.incident.is_open().to_string())
                data-end=self.text(|_, this| this.incident.end.map_or("", IncidentEnd::as_str).to_owned())
                data-began=self.text(|_, this| this.incident.began_ms.to_string())
                data-ended=move || Some(self.this.read().as_ref()?.incident.ended_ms?.to_string())
            >
                {content}
            </li>
        }
        .into_any()
    }
}
