//! The top of a card: that the trip was withdrawn or called off, which stays, and which changes the traveller has yet to read.

use leptos::prelude::*;

use super::card::Card;
use super::record::{Disruption, Record};
use super::seen::Change;
use super::{Trip, changes, ticket};
use crate::api_service::endpoints::auth::UserRole;
use crate::i18n::ticket::ticket as words;
use crate::i18n::times;
use crate::i18n::trips::trips;

pub(super) fn news(card: Card) -> impl IntoView {
    let Card { state, trip, record, .. } = card;
    let disruption =
        Memo::new(move |_| trip.with(|trip| record.with(|record| record.disruption(trip, state.now.get()))));
    let unread = Memo::new(move |_| {
        let mut changes = trip.with(|trip| state.changes(trip));
        match disruption.get() {
            Some(Disruption::Withdrawn) => {}
            // The disruption says it all.
            Some(_) => changes.clear(),
            None => changes.retain(|change| *change != Change::Withdrawn),
        }
        changes
    });
    let confirm = move |_| trip.with_untracked(|trip| state.update_seen(|seen| seen.confirm(trip)));
    move || {
        let (disruption, unread) = (disruption.get(), unread.get());
        let sentence = |change| trip.with(|trip| record.with(|record| change_words(trip, record, change)));
        let changes: Vec<String> = unread.iter().filter_map(sentence).collect();
        let is_off = disruption.as_ref().is_some_and(|disruption| *disruption != Disruption::Withdrawn);
        let reason = match &disruption {
            Some(Disruption::CalledOff(call_off)) => call_off.reason.clone().filter(|reason| !reason.trim().is_empty()),
            _ => None,
        };
        (disruption.is_some() || !changes.is_empty()).then(|| {
            view! {
                <div class="trip-news" class:trip-off=is_off data-testid=if unread.is_empty() { "trip-status" } else { "trip-news" }>
                    {disruption.as_ref().map(|disruption| view! { <p><strong>{disruption_words(disruption)}</strong></p> })}
                    {reason.map(|reason| view! { <p>{words().reason.fill([&reason])}</p> })}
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
        Change::Time(before) => {
            Some(text.new_time.fill([&times::departure(trip.leaves_at()?), &times::departure(*before)]))
        }
        Change::Details => {
            let both = record.booked.as_ref().zip(trip.vehicle.as_ref());
            let named = both.and_then(|(booked, now)| changes::since_booking(booked, now));
            // A change may have been taken back.
            named.or_else(|| Some(words().other_changes.to_owned()))
        }
        Change::Withdrawn => None,
        Change::SeatsGone(labels) => Some(text.seats_gone.of(labels.len()).fill([&labels.join(", ")])),
    }
}
