//! Sends the form of a departure, and finds out what became of it.

use futures_util::future::join;
use leptos::prelude::*;

use super::address::NEW;
use super::draft::{Draft, VEHICLE_DRAFTS};
use super::fields::{self, FormInput};
use super::vehicle_form::{CHECK, VehicleForm};
use super::warning::Warning;
use super::{changes, price};
use crate::api_service::endpoints::fleet::{Seat, Vehicle, VehicleFields};
use crate::api_service::endpoints::offers::Offer;
use crate::api_service::endpoints::wire::WireTime;
use crate::api_service::{ActionKey, ApiError, ApiService};
use crate::booking::departure::called;
use crate::booking::seats::SeatPlan;
use crate::components::form::{Refusals, focus};
use crate::components::time_field;
use crate::data::{Failure, Mutation};
use crate::i18n::departures::departures;
use crate::i18n::errors::error_text;
use crate::i18n::fleet::fleet;
use crate::i18n::form::{FieldProblem, other_currency};
use crate::time::Moment;

/// The `id` of each field with its name in the request.
const NAMES_IN_REQUEST: [(&str, &str); fields::FIELDS] = [
    (fields::NAME, "name"),
    (fields::DEPARTURE, "departure"),
    (fields::DESTINATION, "destination"),
    (fields::TIME, "departureTime"),
    (fields::ARRIVAL, "arrivalTime"),
    (fields::BOARDING, "boardingPoint"),
    (fields::PRICE, "price"),
    (fields::CAPACITY, "capacity"),
    (fields::PLATE, "licensePlate"),
    (fields::MAKE, "make"),
    (fields::MODEL, "model"),
];

/// Why the vehicle could not be saved, apart from invalid fields.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Problem {
    /// It is unknown whether the vehicle was saved.
    Unknown,
    /// The vehicle was looked for and does not exist yet.
    NotThere,
    /// The change would remove a reserved seat.
    SeatsReserved,
    Answer(ApiError),
}

impl Problem {
    pub fn text(&self) -> String {
        match self {
            Self::Unknown => fleet().form_unknown.to_owned(),
            Self::NotThere => fleet().not_there.to_owned(),
            Self::SeatsReserved => fleet().capacity_reserved.to_owned(),
            Self::Answer(error) => error_text(error),
        }
    }
}

/// The data that were sent, in order to look for the vehicle if the outcome is unknown.
#[derive(Clone)]
pub(super) struct Sent {
    vehicle: String,
    fields: VehicleFields,
    /// The content of the form when it was sent.
    typed: FormInput,
    /// The ids of the vehicles that existed before.
    known: Vec<String>,
}

impl VehicleForm {
    /// Returns any time that the nodes wrote, whose form the time of a new vehicle takes.
    fn time_of_node(self) -> Option<WireTime> {
        let is_time = |time: &WireTime| time.moment().is_some();
        let time = |all: &[Offer]| all.iter().filter_map(|offer| offer.vehicle.departure_time.clone()).find(is_time);
        untrack(|| self.state.with_offers(time))
    }

    /// Reads the form for this provider, and displays invalid fields.
    fn read(self, typed: &FormInput, provider: &str, is_on_sale: bool) -> Option<VehicleFields> {
        let (times, like) = (self.times.get_untracked(), self.time_of_node());
        let for_sale = self.publish.get_untracked() && !is_on_sale && untrack(|| self.state.keeps_offers());
        let read = fields::read(typed, provider, &times, like.as_ref(), for_sale.then(Moment::now));
        let incomplete = [fields::TIME, fields::ARRIVAL].into_iter().filter(|id| time_field::is_incomplete(id));
        let mut refusals: Refusals = incomplete.map(|id| (id, FieldProblem::NotATime)).collect();
        let wanted = read.map_err(|invalid| refusals.extend(invalid)).ok();
        // With a wrong year, the passengers would find their ticket among the trips of the past.
        let has_left = |time: &Option<WireTime>| Some(time.as_ref()?.moment()? < Moment::now());
        let leaves = wanted.as_ref().and_then(|wanted| has_left(&wanted.departure_time));
        if (has_left(&times.leaves.original), leaves) == (Some(false), Some(true)) {
            refusals.push((fields::TIME, FieldProblem::Past));
        }
        let accepted = self.form.accepts(&self.fields.get_value(), refusals);
        let wanted = wanted.filter(|_| accepted)?;
        if let Some(code) = self.currency.get_value().0.filter(|code| !price::is_in(&typed.price, code)) {
            self.form.reject(&self.fields.get_value(), fields::PRICE, other_currency(&code));
            return None;
        }
        Some(wanted)
    }

    /// Displays what is missing before the vehicle can be published.
    pub fn point_out(self) {
        let provider = self.state.session.user_id().unwrap_or_default();
        self.read(&untrack(|| self.typed()), &provider, false);
    }

    /// Sends the form. Further calls are ignored while the request is in progress. A change that concerns passengers is
    /// sent only once it is `confirmed`.
    pub fn submit(self, confirmed: bool) {
        if untrack(|| self.saving.is_busy()) {
            return;
        }
        let (Some(vehicle), Some(provider)) = (self.filled_for.get_untracked(), self.state.session.user_id()) else {
            return;
        };
        let typed = untrack(|| self.typed());
        let listed = untrack(|| self.state.vehicle(&vehicle));
        let is_on_sale = listed.as_ref().is_some_and(|known| known.published);
        let Some(mut fields) = self.read(&typed, &provider, is_on_sale) else { return };
        let (api, is_new, like) = (self.state.api, vehicle == NEW, self.time_of_node());
        let known =
            untrack(|| self.state.with_offers(|all| all.iter().map(|offer| offer.vehicle.id.clone()).collect()));
        let publish = self.publish.get_untracked();
        fields.published = publish || is_on_sale;
        let initial = self.initial.get_value();
        self.problem.set(None);
        self.saving.track(Mutation::FORM, async move {
            // The vehicle may have been changed elsewhere since the form was opened.
            let (present, seats) = if is_new {
                (None, None)
            } else {
                let (present, seats) = join(api.own_vehicle(&vehicle), api.own_seats(&vehicle)).await;
                (present.ok(), seats.ok().map(|seats| SeatPlan::new(vehicle.clone(), seats.entries).seats))
            };
            if let Some(present) = &present {
                let (as_typed, times) = fields::filled_in(present);
                let typed = typed.clone().rebased(&initial, as_typed);
                if let Ok(merged) = fields::read(&typed, &provider, &times, like.as_ref(), None) {
                    fields = VehicleFields { published: publish || present.published, ..merged };
                }
            }
            if present
                .or(listed)
                .is_some_and(|before| self.needs_confirmation(&before, &fields, seats.as_deref(), confirmed))
            {
                return;
            }
            let content = (&vehicle, &fields);
            // If the provider has left the page meanwhile, the vehicle is saved nevertheless.
            let key = self.action.try_update_value(|action| action.key_for(&content, api));
            let key = key.unwrap_or_else(|| api.client().new_idempotency_key());
            let sent = Sent { vehicle, fields, typed, known };
            self.sent.try_set_value(Some(sent.clone()));
            let result = if sent.vehicle == NEW {
                api.create_vehicle(&sent.fields, &key).await
            } else {
                api.update_vehicle(&sent.vehicle, &sent.fields, &key).await
            };
            if result.is_ok() && like.is_none() {
                sent.restore_zone(api).await;
            }
            let stored = if result.is_ok() { sent.stored(api).await } else { None };
            self.saved(self.state.session.checked(result), &sent, stored.as_ref());
        });
    }

    /// Returns whether the edit must not be sent yet, and displays why: it would remove a booked seat, or it concerns
    /// passengers. If the form was closed meanwhile, the draft remains.
    fn needs_confirmation(
        self,
        before: &Vehicle,
        fields: &VehicleFields,
        seats: Option<&[Seat]>,
        confirmed: bool,
    ) -> bool {
        let is_open = self.filled_for.try_get_untracked().flatten().as_ref() == Some(&before.id);
        let lost = seats.filter(|_| fields.capacity < before.capacity);
        let lost = lost.and_then(|seats| changes::lost_seat(seats, fields.capacity));
        let passengers = match seats {
            Some(seats) => Some(seats.iter().filter(|seat| !seat.available).count()),
            None if is_open => untrack(|| self.state.taken_of(&before.id)).map(|taken| taken as usize),
            None => None,
        };
        let changes = changes::on_tickets(before, fields);
        if lost.is_none() && (confirmed || changes.is_empty() || passengers == Some(0)) {
            return false;
        }
        if !is_open {
            self.state.notices.error(departures().not_saved.fill([&fields.name]));
        } else if let Some((seat, least)) = lost {
            let words = departures().keep_seats.fill([&seat.label, &least.to_string()]);
            self.form.reject(&self.fields.get_value(), fields::CAPACITY, words);
        } else {
            self.warning.set(Some(Warning { passengers, changes }));
        }
        true
    }

    /// Reports the result. The input is cleared only after a success.
    fn saved(self, result: Result<(), ApiError>, sent: &Sent, stored: Option<&Vehicle>) {
        let definite = matches!(result, Ok(()) | Err(ApiError::Refused { .. }));
        if definite {
            self.action.try_update_value(ActionKey::settled);
        }
        match result.map_err(Failure::of) {
            Ok(()) => self.succeeded(sent, stored),
            Err(Some(Failure::Unknown(_))) => self.refuse(Problem::Unknown, sent),
            Err(Some(Failure::Rejected(ApiError::Refused { status: 409, code: Some(code), .. })))
                if code == "seats_reserved" =>
            {
                self.refuse(Problem::SeatsReserved, sent);
                if self.is_open_for(sent) {
                    focus(fields::CAPACITY);
                }
            }
            Err(Some(Failure::Rejected(error) | Failure::Unsupported(error))) => {
                if self.is_open_for(sent) {
                    self.form.show_answer(&self.fields.get_value(), &NAMES_IN_REQUEST, &error);
                }
                self.refuse(Problem::Answer(error), sent);
            }
            // The draft is kept for the next session.
            Err(None) => {}
        }
    }

    /// Returns whether the form still displays the vehicle that was sent. Another one may have been opened, or the page
    /// may have been closed.
    fn is_open_for(self, sent: &Sent) -> bool {
        self.filled_for.try_get_untracked().flatten().as_ref() == Some(&sent.vehicle)
    }

    /// Deletes the draft of what has been saved.
    fn forget_draft(sent: &Sent) {
        let key = Draft::key_of(&sent.fields.provider_id, &sent.vehicle);
        if VEHICLE_DRAFTS.read_at(&key).is_some_and(|draft| draft.typed == sent.typed) {
            VEHICLE_DRAFTS.remove_at(&key);
        }
    }

    /// Reports that the vehicle was saved, as `stored` if it was found, and closes the form.
    fn succeeded(self, sent: &Sent, stored: Option<&Vehicle>) {
        let (text, name) = (fleet(), &stored.map_or_else(|| sent.fields.name.clone(), called));
        let words = match (sent.vehicle == NEW, sent.fields.published) {
            (true, true) => text.created_published,
            (true, _) => text.created,
            (false, _) => text.saved,
        };
        let not_kept = stored.map(|stored| fields::not_kept(stored, &sent.fields)).unwrap_or_default();
        if not_kept.is_empty() {
            self.state.notices.success(words.fill([name]));
        } else {
            self.state.loses_offers.try_set(true);
            self.state.notices.error(text.not_kept.fill([name, &not_kept.join(", ")]));
        }
        Self::forget_draft(sent);
        if !self.is_open_for(sent) {
            return;
        }
        let has_more = sent.vehicle != NEW && untrack(|| self.typed()) != sent.typed;
        if has_more {
            // The provider has continued to edit the vehicle while it was saved.
            self.initial.set_value(sent.typed.clone());
        } else {
            self.close(stored.map(|stored| stored.id.as_str()));
        }
    }

    /// Displays the problem in the form, or as a notice if the form no longer displays the vehicle.
    fn refuse(self, problem: Problem, sent: &Sent) {
        let words = problem.text();
        if self.is_open_for(sent) {
            self.state.notices.alert_only(words);
            self.problem.set(Some(problem));
        } else {
            self.state.notices.error(fleet().about.fill([&sent.fields.name, &words]));
        }
    }

    /// Checks whether the vehicle has the data that were sent.
    pub fn check(self) {
        let Some(sent) = self.sent.get_value() else { return };
        let provider = sent.fields.provider_id.clone();
        let call = async move { self.state.api.offers_of(&provider).await };
        self.saving.run(CHECK, call, move |result| match result {
            _ if self.problem.is_disposed() => {}
            Ok(offers) => match offers.entries.iter().map(|offer| &offer.vehicle).find(|vehicle| sent.is(vehicle)) {
                Some(stored) => {
                    self.action.try_update_value(ActionKey::settled);
                    self.succeeded(&sent, Some(stored));
                }
                None => self.refuse(Problem::NotThere, &sent),
            },
            Err(failure) => self.refuse(Problem::Answer(failure.error().clone()), &sent),
        });
    }
}

impl Sent {
    /// Returns whether `vehicle` is the one that was sent: a new one, or the edited one, with the same data.
    fn is(&self, vehicle: &Vehicle) -> bool {
        self.is_same(vehicle) && fields::is_written(vehicle, &self.fields)
    }

    fn is_same(&self, vehicle: &Vehicle) -> bool {
        if self.vehicle == NEW { !self.known.contains(&vehicle.id) } else { vehicle.id == self.vehicle }
    }

    /// Returns the vehicle as the nodes have stored it.
    async fn stored(&self, api: ApiService) -> Option<Vehicle> {
        let listed = api.offers_of(&self.fields.provider_id).await.ok()?;
        let is_it = |vehicle: &Vehicle| self.is_same(vehicle) && vehicle.name.trim() == self.fields.name;
        listed.entries.into_iter().map(|offer| offer.vehicle).find(is_it)
    }

    /// Sends the time again if the node stored it without its zone ([`WireTime::lost_the_zone_of`]), in the form that this
    /// node writes. This concerns the first departure of a provider: before it, that form is unknown.
    async fn restore_zone(&self, api: ApiService) {
        let Some(time) = &self.fields.departure_time else { return };
        let Ok(listed) = api.vehicles_of(&self.fields.provider_id).await else { return };
        for vehicle in listed.entries {
            let Some(stored) = vehicle.departure_time.as_ref().filter(|stored| stored.lost_the_zone_of(time)) else {
                continue;
            };
            let as_stored = VehicleFields { departure_time: Some(stored.clone()), ..self.fields.clone() };
            if !(Self { fields: as_stored, ..self.clone() }).is(&vehicle) {
                continue;
            }
            let restored = time.moment().map(|at| stored.with(at));
            let fields = VehicleFields { departure_time: restored, ..self.fields.clone() };
            // If this fails, the list shows the time that the node has, and the provider can correct it.
            let _ = api.update_vehicle(&vehicle.id, &fields, &api.client().new_idempotency_key()).await;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_new_departure_is_one_that_was_not_there_before_and_an_edited_one_has_its_id() {
        let stored =
            |id: &str| Vehicle { name: "Nuit".into(), capacity: 4, ..super::super::samples::vehicle(id, None) };
        let (typed, times) = fields::filled_in(&stored("old"));
        let fields = fields::read(&typed, "p", &times, None, None).unwrap();
        let created = Sent { vehicle: NEW.into(), fields, typed, known: vec!["old".into()] };
        let edited = Sent { vehicle: "old".into(), ..created.clone() };

        let found = [stored("old"), stored("fresh"), Vehicle { capacity: 5, ..stored("fresh") }];
        assert_eq!(found.each_ref().map(|vehicle| created.is(vehicle)), [false, true, false]);
        assert_eq!(found.each_ref().map(|vehicle| edited.is(vehicle)), [true, false, false]);
    }
}
