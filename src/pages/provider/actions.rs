//! Publishes and deletes departures, cancels reservations, and reports the results.

use leptos::prelude::*;
use leptos::task::spawn_local;

use super::bookings::SeatBooking;
use super::fleet::{Fleet, title};
use crate::api_service::ApiError;
use crate::api_service::endpoints::fleet::Vehicle;
use crate::api_service::endpoints::removal::Removal;
use crate::i18n::booking::booking;
use crate::i18n::errors::error_text;
use crate::i18n::fleet::fleet;
use crate::time::Moment;

impl Fleet {
    /// Publishes the departure, or opens the form if a traveller could not book it.
    pub fn publish(self, vehicle: &Vehicle) {
        if is_ready(vehicle, self.now.get_untracked()) || !untrack(|| self.keeps_offers()) {
            return self.set_published(vehicle.id.clone(), title(vehicle), true);
        }
        self.to_publish.set(Some(vehicle.id.clone()));
        self.go(|here| here.editing(&vehicle.id));
    }

    /// Publishes or unpublishes the departure.
    pub fn set_published(self, id: String, name: String, published: bool) {
        if !self.busy.begin(&id) {
            return;
        }
        spawn_local(async move {
            let result = self.session.checked(self.api.set_vehicle_published(&id, published).await);
            self.busy.end(&id);
            match result {
                Ok(()) => {
                    if published {
                        self.call_offs.forget(&id);
                    }
                    let words = if published { fleet().now_published } else { fleet().now_unpublished };
                    let message = words.fill([&name]);
                    self.notices.with_undo(message, move || self.set_published(id.clone(), name.clone(), !published));
                }
                Err(error) => self.failed(&error, &name),
            }
            self.offers.refresh();
        });
    }

    /// Deletes the departure, after the user has confirmed it.
    pub fn delete(self, id: String) {
        let name = untrack(|| self.name_of(&id));
        if !self.busy.begin(&id) {
            return;
        }
        spawn_local(async move {
            let provider = self.session.user_id().unwrap_or_default();
            let result = self.session.checked(self.api.delete_vehicle(&id, &provider).await);
            let text = fleet();
            match &result {
                Ok(Removal::Done) => self.notices.success(text.deleted.fill([&name])),
                Ok(Removal::GoneBefore) => self.notices.info(text.already_gone.fill([&name])),
                Ok(Removal::StillListed) => self.notices.error(text.still_listed.fill([&name])),
                Err(error) if is_unsupported(error) => self.notices.error(text.cannot_delete),
                Err(ApiError::Refused { status: 409, .. }) => self.notices.error(text.seats_reserved.fill([&name])),
                Err(error) => self.failed(error, &name),
            }
            if matches!(result, Ok(Removal::Done | Removal::GoneBefore)) {
                self.replace(|here| here.forgetting(&id));
            }
            self.refresh();
            self.busy.end(&id);
        });
    }

    /// Cancels a reservation for one of the provider's departures, after the user has confirmed it.
    pub fn cancel(self, SeatBooking { reservation, seat }: SeatBooking) {
        let name = untrack(|| self.name_of(&reservation.vehicle_id));
        if !self.cancelling.begin(&reservation.id) {
            return;
        }
        spawn_local(async move {
            let text = booking();
            match self.session.checked(self.api.cancel_reservation(&reservation.id, None).await) {
                Ok(Removal::GoneBefore) => self.notices.info(text.cancelled_before.of(1).fill([&seat, &name])),
                Ok(_) => self.notices.success(text.cancelled.of(1).fill([&seat, &name])),
                Err(error) if is_unsupported(&error) => self.notices.error(text.cannot_cancel),
                Err(error) => self.failed(&error, &name),
            }
            self.refresh();
            self.cancelling.end(&reservation.id);
        });
    }

    /// Reports why an action failed, or that its outcome is unknown.
    fn failed(self, error: &ApiError, name: &str) {
        let text = fleet();
        match error {
            ApiError::OutcomeUnknown { .. } | ApiError::TimedOut { .. } => {
                self.notices.error_with_action(text.unknown.fill([name]), text.check, move || self.refresh());
            }
            // The session has ended, which the login page reports, or the call was cancelled.
            ApiError::Unauthorized { .. } | ApiError::Cancelled => {}
            error => self.notices.error(error_text(error)),
        }
    }
}

/// Returns whether the backend does not have the route that was called.
pub const fn is_unsupported(error: &ApiError) -> bool {
    matches!(error, ApiError::Refused { status: 404 | 405, code: None, message: None })
}

/// Returns whether travellers know where the bus goes, when it leaves and what a seat costs, and can still catch it.
fn is_ready(vehicle: &Vehicle, now: Moment) -> bool {
    let is_to_come = vehicle.leaves_at().is_none_or(|at| at > now);
    let has_route = vehicle.departure.is_some() && vehicle.destination.is_some();
    has_route && vehicle.departure_time.is_some() && is_to_come && vehicle.price.is_some()
}

#[cfg(test)]
mod tests {
    use super::super::samples::vehicle;
    use super::*;

    #[test]
    fn a_departure_is_ready_for_sale_when_travellers_know_where_when_and_for_how_much() {
        let now = Moment::parse("2026-05-04T12:00Z").unwrap();
        let ready = vehicle("a", Some("2026-05-04T12:01Z"));
        assert!(is_ready(&ready, now) && is_ready(&vehicle("a", Some("tous les matins")), now));
        assert!(!is_ready(&vehicle("a", Some("2026-05-04T11:59Z")), now) && !is_ready(&vehicle("a", None), now));
        assert!(!is_ready(&Vehicle { price: None, ..ready.clone() }, now));
        assert!(!is_ready(&Vehicle { destination: None, ..ready }, now));
    }
}
