//! One entry of the list: in a line on `/admin`, and with its dates, facts and note in the history.

use leptos::prelude::*;
use status_record::{Incident, Kind};

use super::words::{effect, facts, indexes, length, what};
use crate::api_service::Timestamp;
use crate::i18n::format;
use crate::i18n::incidents::incidents;
use crate::i18n::record::record;
use crate::operator::Operator;
use crate::operator::storage::format::{end_name, kind_name};
use crate::operator::storage::is_episode;

/// After this time, the time of day alone would be ambiguous.
const RECENT_MS: u64 = 12 * 3_600_000;

/// Identifies an incident while it changes.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(in crate::pages::admin) struct Key {
    began: u64,
    kind: Kind,
    subject: Vec<String>,
}

impl Key {
    pub fn of(incident: &Incident) -> Self {
        // Further nodes may join.
        let telling = match incident.kind {
            Kind::Stopped => 0,
            Kind::LinkCut => 2,
            _ => 1,
        };
        let subject = incident.subject.iter().take(telling).cloned().collect();
        Self { began: incident.stored_as.unwrap_or(incident.began), kind: incident.kind, subject }
    }

    pub fn is_of(&self, incident: &Incident) -> bool {
        incident.stored_as.unwrap_or(incident.began) == self.began && Self::of(incident) == *self
    }
}

/// A handle, which is `Copy`.
#[derive(Clone, Copy)]
pub(in crate::pages::admin) struct Entry {
    operator: Operator,
    kind: Kind,
    this: Memo<Option<Incident>>,
    tick: Signal<Timestamp>,
}

impl Entry {
    pub fn new(all: Memo<Vec<Incident>>, key: Key, tick: Signal<Timestamp>) -> Self {
        let kind = key.kind;
        let this = Memo::new(move |_| all.read().iter().find(|one| key.is_of(one)).cloned());
        Self { operator: expect_context(), kind, this, tick }
    }

    fn text(self, read: fn(Self, &Incident) -> String) -> impl Fn() -> String + Copy {
        move || self.this.read().as_ref().map(|this| read(self, this)).unwrap_or_default()
    }

    fn what(self, this: &Incident) -> String {
        what(this, &self.operator.cluster.urls())
    }

    fn effect(self, this: &Incident) -> String {
        effect(this, &self.operator.cluster.urls())
    }

    fn length(self, this: &Incident) -> String {
        if this.is_open() {
            self.tick.track();
        }
        length(this, self.operator.now_ms())
    }

    fn briefly_when(self, this: &Incident) -> String {
        let began_ms = this.began;
        let start = if this.is_open() {
            incidents().open.to_owned()
        } else if self.operator.now_ms().saturating_sub(began_ms) < RECENT_MS {
            format::time_of_day(began_ms as f64)
        } else {
            format::date_time(began_ms as f64)
        };
        format!("{start} · {}", self.length(this))
    }

    fn when(self, this: &Incident) -> String {
        let at = |ms: u64| format::date_and_second(ms as f64);
        match this.ended {
            Some(ended_ms) if ended_ms.saturating_sub(this.began) < RECENT_MS => {
                incidents().from_to.fill([&at(this.began), &format::time_of_day(ended_ms as f64)])
            }
            Some(ended_ms) => incidents().from_to.fill([&at(this.began), &at(ended_ms)]),
            None => incidents().since.fill([&at(this.began)]),
        }
    }

    fn lasted(self, this: &Incident) -> String {
        (if this.is_open() { incidents().lasts } else { incidents().lasted }).fill([&self.length(this)])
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
        let has_note = !is_episode(self.kind) && (self.kind != Kind::Unwatched || self.is_stored());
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
                {self.text(|entry, this| facts(this, entry.operator.history().is_shared))}
            </p>
            {has_note.then(|| self.note())}
        };
        self.item("incident", content.into_any())
    }

    fn is_stored(self) -> bool {
        self.this.read_untracked().as_ref().is_some_and(|this| this.stored_as.is_some())
    }

    fn note(self) -> impl IntoView {
        let text = Memo::new(move |_| self.text(|_, this| this.note.clone())());
        let save = move |event| {
            if let Some(this) = self.this.try_get_untracked().flatten() {
                self.operator.annotate(this, event_target_value(&event).trim());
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
                data-testid=if self.kind == Kind::Unwatched { "unwatched" } else { "incident" }
                data-kind=self.text(|_, this| kind_name(this).to_owned())
                data-nodes=self.text(|entry, this| indexes(this, &entry.operator.cluster.urls()))
                data-open=self.text(|_, this| this.is_open().to_string())
                data-end=self.text(|_, this| end_name(this).to_owned())
                data-began=self.text(|_, this| this.began.to_string())
                data-ended=move || Some(self.this.read().as_ref()?.ended?.to_string())
            >
                {content}
            </li>
        }
        .into_any()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn incident(kind: Kind, nodes: &[&str]) -> Incident {
        Incident::new(kind, nodes.iter().map(|&node| node.into()).collect(), 100)
    }

    #[test]
    fn an_entry_stays_the_same_when_nodes_join_it_or_the_gateways_correct_its_beginning() {
        let key = Key::of(&incident(Kind::Down, &["a"]));
        assert!(key.is_of(&incident(Kind::Down, &["a", "b"])));
        assert!(key.is_of(&Incident { began: 90, stored_as: Some(100), ..incident(Kind::Down, &["a"]) }));
        assert!(Key::of(&incident(Kind::Stopped, &["a"])).is_of(&incident(Kind::Stopped, &["b"])));
    }

    #[test]
    fn incidents_of_the_same_moment_are_told_apart_by_their_kind_and_their_nodes() {
        let key = Key::of(&incident(Kind::Down, &["a"]));
        assert!(!key.is_of(&incident(Kind::Down, &["b"])) && !key.is_of(&incident(Kind::Slow, &["a"])));
        assert!(!Key::of(&incident(Kind::LinkCut, &["a", "b"])).is_of(&incident(Kind::LinkCut, &["a", "c"])));
    }
}
