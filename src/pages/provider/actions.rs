//! Publishes and deletes departures, cancels reservations, and reports the results.

use leptos::prelude::*;

use super::bookings::SeatBooking;
use super::fleet::Fleet;
use crate::api_service::ApiError;
use crate::api_service::endpoints::fleet::Vehicle;
use crate::api_service::endpoints::removal::Removal;
use crate::booking::departure::{called, is_ready};
use crate::data::Failure;
use crate::i18n::booking::booking;
use crate::i18n::errors::error_text;
use crate::i18n::fleet::fleet;
use crate::store::notice::Subject;

impl Fleet {
    /// Publishes the departure, or opens the form if a traveller could not book it.
    pub fn publish(self, vehicle: &Vehicle) {
        if is_ready(vehicle, self.now.get_untracked()) || !untrack(|| self.keeps_offers()) {
            return self.set_published(vehicle.id.clone(), called(vehicle), true);
        }
        self.to_publish.set(Some(vehicle.id.clone()));
        self.go(|here| here.editing(&vehicle.id));
    }

    /// Publishes or unpublishes the departure.
    pub fn set_published(self, id: String, name: String, published: bool) {
        let target = id.clone();
        let call = async move { self.api.set_vehicle_published(&target, published).await };
        self.publishing.run(&id.clone(), call, move |result| match result {
            Ok(()) => {
                if published {
                    self.call_offs.forget(&id);
                }
                let words = if published { fleet().now_published } else { fleet().now_unpublished };
                let message = words.fill([&name]);
                self.notices.with_undo_of(Subject::Sale(vec![id.clone()]), message, move || {
                    self.set_published(id.clone(), name.clone(), !published)
                });
            }
            Err(failure) => self.failed(&failure, &name),
        });
    }

    /// Deletes the departure, after the user has confirmed it.
    pub fn delete(self, id: String) {
        let (name, target) = (untrack(|| self.name_of(&id)), id.clone());
        let call = async move { self.api.delete_vehicle(&target, &self.session.user_id().unwrap_or_default()).await };
        self.removing.run(&id.clone(), call, move |result| {
            let text = fleet();
            match &result {
                Ok(Removal::Done) => self.notices.success(text.deleted.fill([&name])),
                Ok(Removal::GoneBefore) => self.notices.info(text.already_gone.fill([&name])),
                Ok(Removal::StillListed) => self.notices.error(text.still_listed.fill([&name])),
                Err(Failure::Unsupported(_)) => self.notices.error(text.cannot_delete),
                Err(Failure::Rejected(ApiError::Refused { status: 409, .. })) => {
                    self.notices.error(text.seats_reserved.fill([&name]));
                }
                Err(failure) => self.failed(failure, &name),
            }
            if matches!(result, Ok(Removal::Done | Removal::GoneBefore)) {
                self.replace(|here| here.forgetting(&id));
            }
        });
    }

    /// Cancels a reservation for one of the provider's departures, after the user has confirmed it.
    pub fn cancel(self, SeatBooking { reservation, seat }: SeatBooking) {
        let (name, id) = (untrack(|| self.name_of(&reservation.vehicle_id)), reservation.id.clone());
        let call = async move { self.api.cancel_reservation(&reservation.id, None).await };
        self.cancelling.run(&id, call, move |result| match result {
            Ok(Removal::GoneBefore) => self.notices.info(booking().cancelled_before.of(1).fill([&seat, &name])),
            Ok(_) => self.notices.success(booking().cancelled.of(1).fill([&seat, &name])),
            Err(Failure::Unsupported(_)) => self.notices.error(booking().cannot_cancel),
            Err(failure) => self.failed(&failure, &name),
        });
    }

    /// Reports why an action failed, or that its outcome is unknown.
    fn failed(self, failure: &Failure, name: &str) {
        let text = fleet();
        match failure {
            Failure::Unknown(_) => {
                self.notices.error_with_action(text.unknown.fill([name]), text.check, move || self.refresh());
            }
            failure => self.notices.error(error_text(failure.error())),
        }
    }
}
