//! Calls a departure off, and remembers in the tab that it did until the work is known to be done.

use leptos::prelude::*;
use serde::{Deserialize, Serialize};

use super::fleet::{Fleet, find};
use super::row::opener_id;
use crate::api_service::ApiError;
use crate::api_service::endpoints::call_off::CalledOff;
use crate::booking::departure::called;
use crate::browser::storage::{Json, Key, keys};
use crate::components::form::focus;
use crate::components::section::continue_at;
use crate::data::Failure;
use crate::i18n::booking::booking;
use crate::i18n::departures::departures;
use crate::i18n::errors::error_text;

const CALL_OFFS: Key<Vec<BegunCallOff>> = keys::CALL_OFFS.typed();

impl Json for Vec<BegunCallOff> {}

/// A call-off that was begun.
#[derive(Clone, Deserialize, PartialEq, Serialize)]
pub struct BegunCallOff {
    vehicle: String,
    reason: String,
    /// While seats are cancelled one by one: how many of how many.
    #[serde(skip)]
    progress: Option<(usize, usize)>,
    /// Why it was interrupted, if this page has seen it.
    #[serde(skip)]
    problem: Option<Failure>,
}

/// A handle to the call-offs that are not known to be complete. It is `Copy`.
#[derive(Clone, Copy)]
pub struct CallOffs {
    provider: StoredValue<String>,
    begun: RwSignal<Vec<BegunCallOff>>,
    /// Whether the backend has refused to let this provider free a seat.
    is_refused: RwSignal<bool>,
}

impl CallOffs {
    pub fn new(provider: &str) -> Self {
        Self {
            provider: StoredValue::new(provider.to_owned()),
            begun: RwSignal::new(CALL_OFFS.read_at(provider).unwrap_or_default()),
            is_refused: RwSignal::new(false),
        }
    }

    /// Returns whether calling off is known to end only the sale.
    pub fn leave_seats_booked(self) -> bool {
        self.is_refused.get()
    }

    /// Returns the reason with which the departure was to be called off.
    pub fn reason(self, vehicle: &str) -> Option<String> {
        self.of(vehicle).map(|begun| begun.reason)
    }

    pub fn forget(self, vehicle: &str) {
        self.store(|all| all.retain(|begun| begun.vehicle != vehicle));
    }

    fn of(self, vehicle: &str) -> Option<BegunCallOff> {
        self.begun.with(|all| all.iter().find(|begun| begun.vehicle == vehicle).cloned())
    }

    fn begin(self, vehicle: &str, reason: &str) {
        self.forget(vehicle);
        let begun = BegunCallOff { vehicle: vehicle.into(), reason: reason.into(), progress: None, problem: None };
        self.store(|all| all.push(begun));
    }

    fn note(self, vehicle: &str, change: impl FnOnce(&mut BegunCallOff)) {
        self.begun.try_update(|all| all.iter_mut().find(|begun| begun.vehicle == vehicle).map(change));
    }

    /// Does nothing after the page was closed: the next one finds out what is left to do.
    fn store(self, change: impl FnOnce(&mut Vec<BegunCallOff>)) {
        self.begun.try_update(|all| {
            change(all);
            let provider = self.provider.get_value();
            if all.is_empty() { CALL_OFFS.remove_at(&provider) } else { CALL_OFFS.write_at(&provider, all) }
        });
    }
}

impl Fleet {
    /// Ends the sale of a departure and cancels its seats, after the user has confirmed it.
    pub fn call_off(self, id: String, reason: String) {
        let (name, target, call_offs) = (untrack(|| self.name_of(&id)), id.clone(), self.call_offs);
        let call = async move {
            call_offs.begin(&target, &reason);
            let progress = |done, total| call_offs.note(&target, |begun| begun.progress = Some((done, total)));
            self.api.call_off(&target, &reason, progress).await
        };
        self.removing.run(&id.clone(), call, move |result| match result {
            Ok(called_off) => {
                call_offs.forget(&id);
                let words = match called_off {
                    CalledOff::WithReason => departures().called_off_with_reason,
                    CalledOff::WithoutPassengers => departures().called_off_empty,
                    CalledOff::WithoutReason => departures().called_off_without_reason,
                };
                self.notices.success(words.fill([&name]));
            }
            Err(failure) => {
                let words = format!("{} {}", departures().unfinished.fill([&name]), why(&failure).unwrap_or_default());
                if cannot_cancel(&failure) {
                    call_offs.is_refused.try_set(true);
                }
                // On this page, the error stays beside the button that finishes the work.
                if call_offs.begun.is_disposed() {
                    self.notices.error(words)
                } else {
                    self.notices.alert_only(words)
                }
                call_offs.note(&id, |begun| (begun.progress, begun.problem) = (None, Some(failure)));
            }
        });
    }

    /// Returns whether the departure is neither on sale nor booked; `None` while that is unknown.
    fn is_cleared(self, id: &str) -> Option<bool> {
        self.offers.value().with(|all| match find(all.as_ref()?, id) {
            Some(offer) => Some(!offer.vehicle.published && self.bookings.taken(offer)? == 0),
            None => Some(true),
        })
    }
}

/// Some backends let only the passenger free a seat.
const fn cannot_cancel(failure: &Failure) -> bool {
    matches!(failure, Failure::Unsupported(_) | Failure::Rejected(ApiError::Refused { status: 403, .. }))
}

/// Returns what a failure adds to the fact that a call-off is not finished.
fn why(failure: &Failure) -> Option<String> {
    match failure {
        Failure::Unknown(ApiError::OutcomeUnknown { .. }) => None,
        failure if cannot_cancel(failure) => Some(booking().cannot_cancel.to_owned()),
        failure => Some(error_text(failure.error())),
    }
}

fn is_listed(state: Fleet, id: &str) -> bool {
    state.listing.with(|listing| listing.entries.iter().any(|entry| entry.offer.vehicle.id == id))
}

/// Renders the line of a departure's call-off while it is in progress or interrupted.
pub fn at_row(state: Fleet, id: StoredValue<String>) -> impl IntoView {
    let is_begun = Memo::new(move |_| state.call_offs.of(&id.read_value()).is_some());
    move || is_begun.get().then(|| line(state, id))
}

/// Renders those lines for the departures that are not on this page of the list.
pub fn elsewhere(state: Fleet) -> impl IntoView {
    let ids: Memo<Vec<String>> = Memo::new(move |_| {
        let begun = state.call_offs.begun.read();
        begun.iter().map(|one| one.vehicle.clone()).filter(|id| !is_listed(state, id)).collect()
    });
    view! {
        <For each=move || ids.get() key=Clone::clone let:id>
            {line(state, StoredValue::new(id))}
        </For>
    }
}

fn line(state: Fleet, id: StoredValue<String>) -> impl IntoView {
    let busy = Memo::new(move |_| state.removing.is_pending(&id.read_value()));
    let cleared = Memo::new(move |_| state.is_cleared(&id.read_value()));
    // The request may have been applied although its response was lost.
    Effect::new(move |_| {
        if !busy.get() && cleared.get() == Some(true) {
            if let Some(vehicle) = untrack(|| state.vehicle(&id.read_value())) {
                state.notices.success(departures().called_off_empty.fill([&called(&vehicle)]));
            }
            state.call_offs.forget(&id.get_value());
        }
    });
    let words = move || {
        let (begun, vehicle) = (state.call_offs.of(&id.read_value())?, state.vehicle(&id.read_value())?);
        let (text, name) = (departures(), called(&vehicle));
        Some(match (busy.get(), begun.progress) {
            (true, Some((done, total))) => text.progress.fill([&name, &done.to_string(), &total.to_string()]),
            (true, None) => text.calling_off.fill([&name]),
            (false, _) => {
                let left = state.taken_of(&vehicle.id).filter(|left| *left > 0);
                let left = left.map(|left| text.seats_left.of(left as usize).number(left.into()));
                let parts = [Some(text.unfinished.fill([&name])), left, begun.problem.as_ref().and_then(why)];
                parts.into_iter().flatten().collect::<Vec<_>>().join(" ")
            }
        })
    };
    // Both buttons disappear when they are pressed.
    let move_focus = move || match untrack(|| is_listed(state, &id.read_value())) {
        true => focus(&opener_id(&id.read_value())),
        false => continue_at("vehicles-title"),
    };
    let finish = move |_| {
        move_focus();
        let reason = untrack(|| state.call_offs.reason(&id.read_value()));
        state.call_off(id.get_value(), reason.unwrap_or_default());
    };
    let leave = move |_| {
        move_focus();
        state.call_offs.forget(&id.get_value());
    };
    let cannot_finish = move || busy.get() || state.call_offs.leave_seats_booked();
    view! {
        <div
            class="section-note call-off-note"
            data-testid="call-off-note"
            data-running=move || busy.get().to_string()
            hidden=move || !busy.get() && cleared.get() != Some(false)
        >
            <p>{words}</p>
            <button
                type="button"
                class="btn btn-small"
                data-testid="call-off-finish"
                hidden=cannot_finish
                on:click=finish
            >
                {move || departures().finish}
            </button>
            <button
                type="button"
                class="btn btn-small btn-quiet"
                data-testid="call-off-leave"
                hidden=busy
                on:click=leave
            >
                {move || departures().leave}
            </button>
        </div>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_backend_that_forbids_or_lacks_cancelling_is_said_to_be_unable() {
        let refused = |status| Failure::of(ApiError::Refused { status, code: None, message: None }).unwrap();
        let is_unable = |status| why(&refused(status)).as_deref() == Some(booking().cannot_cancel);
        assert_eq!([403, 405, 409].map(is_unable), [true, true, false]);
        assert_eq!(why(&Failure::Unknown(ApiError::OutcomeUnknown { node: None })), None);
    }
}
