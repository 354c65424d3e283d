//! The top of a card: that the trip was withdrawn or called off, which stays, and which changes the traveller has yet to read.

use leptos::prelude::*;

use super::card::Card;
use super::record::{Disruption, Record};
use super::seen::Change;
use super::{MyTrips, Trip, changes, ticket};
use crate::api_service::endpoints::auth::UserRole;
use crate::booking::departure::route_and_day;
use crate::i18n::ticket::ticket as words;
use crate::i18n::trips::trips;

/// Returns the changes that the traveller has yet to read.
fn unread(state: MyTrips, trip: &Trip, disruption: Option<&Disruption>) -> Vec<Change> {
    let mut changes = state.changes(trip);
    match disruption {
        Some(Disruption::Withdrawn) => {}
        // The disruption says it all.
        Some(_) => changes.clear(),
        None => changes.retain(|change| *change != Change::Withdrawn),
    }
    changes
}

fn reason(disruption: Option<&Disruption>) -> Option<String> {
    let Some(Disruption::CalledOff(call_off)) = disruption else { return None };
    call_off.reason.as_deref().filter(|reason| !reason.trim().is_empty()).map(|reason| words().reason.fill([reason]))
}

/// News about a trip that the traveller has not confirmed.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Alert {
    pub vehicle_id: String,
    /// Which trip it is.
    pub about: String,
    pub words: String,
    pub is_off: bool,
}

impl MyTrips {
    /// Returns the news about the trips to come.
    pub(crate) fn alerts(self) -> Vec<Alert> {
        let alert = |trip: &&Trip| {
            let record = self.record(&trip.vehicle_id);
            let disruption = record.disruption(trip, self.now.get());
            let is_off = disruption.as_ref().is_some_and(|disruption| *disruption != Disruption::Withdrawn);
            let unread = unread(self, trip, disruption.as_ref());
            let is_news = if is_off { !self.seen.with(|seen| seen.knows_the_end_of(trip)) } else { !unread.is_empty() };
            let about = route_and_day(trip.vehicle.as_ref().filter(|_| is_news)?);
            let status = [disruption.as_ref().map(disruption_words).map(str::to_owned), reason(disruption.as_ref())];
            let sentences = status.into_iter().chain(unread.iter().map(|change| change_words(trip, &record, change)));
            Some(Alert {
                vehicle_id: trip.vehicle_id.clone(),
                about,
                words: sentences.flatten().collect::<Vec<_>>().join(" "),
                is_off,
            })
        };
        self.with(|next, _| next.iter().take(super::seen::KEPT).filter_map(alert).collect())
    }

    /// Records that the traveller has read the news about the trip on this vehicle.
    pub(crate) fn confirm(self, vehicle_id: &str) {
        let is_it = |trip: &&Trip| trip.vehicle_id == vehicle_id;
        if let Some(trip) = self.all.value().with_untracked(|all| all.iter().flatten().find(is_it).cloned()) {
            self.update_seen(|seen| seen.confirm(&trip));
        }
    }
}

pub(super) fn news(card: Card) -> impl IntoView {
    let Card { state, trip, record, .. } = card;
    let disruption =
        Memo::new(move |_| trip.with(|trip| record.with(|record| record.disruption(trip, state.now.get()))));
    let unread = Memo::new(move |_| trip.with(|trip| unread(state, trip, disruption.get().as_ref())));
    let confirm = move |_| state.confirm(&trip.with_untracked(|trip| trip.vehicle_id.clone()));
    move || {
        let (disruption, unread) = (disruption.get(), unread.get());
        let sentence = |change| trip.with(|trip| record.with(|record| change_words(trip, record, change)));
        let changes: Vec<String> = unread.iter().filter_map(sentence).collect();
        let is_off = disruption.as_ref().is_some_and(|disruption| *disruption != Disruption::Withdrawn);
        let reason = reason(disruption.as_ref());
        (disruption.is_some() || !changes.is_empty()).then(|| {
            view! {
                <div
                    class="trip-news"
                    class:trip-off=is_off
                    data-testid=if unread.is_empty() { "trip-status" } else { "trip-news" }
                >
                    {disruption.as_ref().map(|disruption| view! {
                        <p>
                            <strong>{disruption_words(disruption)}</strong>
                        </p>
                    })}
                    {reason.map(|reason| view! { <p>{reason}</p> })}
                    {(!changes.is_empty()).then(|| view! { <p>{changes.join(" ")}</p> })}
                    {disruption.is_some().then(|| view! { <p>{contact_link(record)}</p> })}
                    {(!unread.is_empty()).then(|| view! {
                        <button type="button" class="btn btn-small" data-testid="trip-seen" on:click=confirm>
                            {trips().seen}
                        </button>
                    })}
                </div>
            }
        })
    }
}

/// Renders the phone number or the address of the company.
pub(super) fn contact_link(record: Memo<Record>) -> impl IntoView {
    move || {
        let (shown, link) = record.with(|record| ticket::contact(record.provider.as_ref()?))?;
        Some(view! { {words().contact} " " <a href=link data-testid="trip-contact"><bdi>{shown}</bdi></a> })
    }
}

fn disruption_words(disruption: &Disruption) -> &'static str {
    match disruption {
        Disruption::Withdrawn => trips().withdrawn,
        Disruption::CalledOff(_) => words().called_off,
        Disruption::CancelledBy(UserRole::Provider) => words().cancelled_by_company,
        Disruption::CancelledBy(_) => words().cancelled_by_site,
    }
}

/// Returns the sentence about a change; `None` for one that its disruption says.
fn change_words(trip: &Trip, record: &Record, change: &Change) -> Option<String> {
    let text = trips();
    match change {
        Change::Terms => Some(changes::in_words(record.booked.as_ref()?, trip.vehicle.as_ref()?)),
        Change::Withdrawn => None,
        Change::SeatsGone(labels) => Some(text.seats_gone.of(labels.len()).fill([&labels.join(", ")])),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api_service::endpoints::tickets::CallOff;

    #[test]
    fn a_blank_reason_is_none_and_a_cancellation_by_the_site_is_not_blamed_on_the_company() {
        assert_eq!(reason(Some(&Disruption::CalledOff(CallOff { reason: Some(" ".into()) }))), None);
        assert_eq!(disruption_words(&Disruption::CancelledBy(UserRole::Admin)), words().cancelled_by_site);
    }
}
