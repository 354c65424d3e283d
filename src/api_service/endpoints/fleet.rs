//! Providers, vehicles and seats.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::listed::Listed;
use super::offers::vehicles_in;
use super::removal::Removal;
use super::wire::{self, WireTime};
use crate::api_service::calls::{fetch_json, send_ignoring_body};
use crate::api_service::{ApiError, ApiService, Call, lenient};
use crate::time::Moment;

#[derive(Clone, Debug, Deserialize, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Provider {
    pub id: String,
    pub name: Option<String>,
    pub email: Option<String>,
    pub role: Option<String>,
    pub phone_number: Option<String>,
    pub company_name: Option<String>,
}

#[derive(Clone, Debug, Deserialize, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Vehicle {
    pub id: String,
    /// Empty when the vehicle has no name.
    #[serde(default, deserialize_with = "lenient::or_default")]
    pub name: String,
    pub make: Option<String>,
    pub model: Option<String>,
    pub license_plate: Option<String>,
    /// The number of seats.
    #[serde(default, deserialize_with = "lenient::or_default")]
    pub capacity: u32,
    /// Only published vehicles are offered to users.
    #[serde(default)]
    pub published: bool,
    pub provider_id: String,
    pub departure: Option<String>,
    pub destination: Option<String>,
    pub departure_time: Option<WireTime>,
    /// Where exactly passengers get on.
    pub boarding_point: Option<String>,
    pub arrival_time: Option<WireTime>,
    /// `None` also for a price in an unknown format.
    #[serde(default, deserialize_with = "lenient::or_none")]
    pub price: Option<f64>,
}

#[derive(Clone, Debug, Deserialize, PartialEq)]
#[serde(from = "SeatBody")]
pub struct Seat {
    pub id: String,
    /// The id if the seat has no label.
    pub label: String,
    pub available: bool,
}

/// A seat as sent by the backends, including the older field names.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct SeatBody {
    id: String,
    label: Option<String>,
    seat_number: Option<String>,
    available: Option<bool>,
    is_reserved: Option<bool>,
    reserved: Option<bool>,
}

impl From<SeatBody> for Seat {
    /// A seat is offered if nothing says that it is taken. One whose availability is unknown is not offered.
    fn from(body: SeatBody) -> Self {
        let free = [body.available, body.is_reserved.map(|taken| !taken), body.reserved.map(|taken| !taken)];
        Self {
            label: body.label.or(body.seat_number).unwrap_or_else(|| body.id.clone()),
            id: body.id,
            available: free.contains(&Some(true)) && !free.contains(&Some(false)),
        }
    }
}

/// The fields of a vehicle that its provider edits. `None` fields are not sent.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct VehicleFields {
    pub provider_id: String,
    pub name: String,
    pub make: String,
    pub model: String,
    pub license_plate: String,
    /// The number of seats, from 1 to 80.
    pub capacity: u32,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub departure: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub destination: Option<String>,
    /// In the form in which the node writes its times.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub departure_time: Option<WireTime>,
    /// `Some(None)` deletes it. Nodes that do not know the field receive it only with a value.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub boarding_point: Option<Option<String>>,
    /// Like [`VehicleFields::boarding_point`].
    #[serde(skip_serializing_if = "Option::is_none")]
    pub arrival_time: Option<Option<WireTime>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub price: Option<f64>,
    /// Whether the vehicle is offered to users. Always sent, because some servers unpublish a vehicle when the field
    /// is missing.
    pub published: bool,
}

pub(crate) const VEHICLES: &str = "/api/integrated/vehicles";

pub(super) fn vehicle_path(id: &str, rest: &str) -> String {
    format!("{VEHICLES}/{}{rest}", wire::path_part(id))
}

impl Vehicle {
    /// Returns the moment of departure; `None` if it is unknown or free text.
    pub fn leaves_at(&self) -> Option<Moment> {
        self.departure_time.as_ref().and_then(WireTime::moment)
    }

    /// Returns the moment of arrival; `None` if it is unknown.
    pub fn arrives_at(&self) -> Option<Moment> {
        self.arrival_time.as_ref().and_then(WireTime::moment)
    }
}

impl ApiService {
    pub fn providers(self) -> Call<Listed<Provider>> {
        self.fetch_json_list(self.client().get("/api/integrated/providers").public())
    }

    pub fn vehicles(self) -> Call<Listed<Vehicle>> {
        Box::pin(async move { Ok(self.offers().await?.with_entries(vehicles_in)) })
    }

    /// Returns a vehicle that the caller offers or has reserved. The request is authenticated, because the vehicle may
    /// not be published.
    pub fn own_vehicle(self, id: &str) -> Call<Vehicle> {
        fetch_json(self.client().get(&vehicle_path(id, "")))
    }

    /// Returns every vehicle of a provider, published or not.
    pub fn vehicles_of(self, provider_id: &str) -> Call<Listed<Vehicle>> {
        let offers = self.offers_of(provider_id);
        Box::pin(async move { Ok(offers.await?.with_entries(vehicles_in)) })
    }

    pub fn seats(self, vehicle_id: &str) -> Call<Listed<Seat>> {
        self.fetch_json_list(self.client().get(&vehicle_path(vehicle_id, "/seats")).public())
    }

    /// Returns the number of free seats, as an addition to a list of vehicles: it is not requested while no node answers.
    ///
    /// # Errors
    /// Returns [`ApiError::Decode`] also when only some of the seats can be parsed.
    pub async fn free_seats(self, vehicle_id: &str) -> Result<usize, ApiError> {
        let path = vehicle_path(vehicle_id, "/seats");
        let seats: Listed<Seat> = self.fetch_json_list(self.client().get(&path).public().background()).await?;

        match seats.unreadable {
            Some(unreadable) => Err(ApiError::unreadable(&path, &unreadable.first)),
            None => Ok(seats.entries.iter().filter(|seat| seat.available).count()),
        }
    }

    /// Returns the seats of a vehicle like [`ApiService::own_vehicle`].
    pub fn own_seats(self, vehicle_id: &str) -> Call<Listed<Seat>> {
        self.fetch_json_list(self.client().get(&vehicle_path(vehicle_id, "/seats")))
    }

    /// Creates a vehicle with its seats, published only if the fields say so. Where the nodes honour `key`, repeating
    /// the request creates it only once (see [`ActionKey`](crate::api_service::ActionKey)). The contract does not
    /// define the body of the answer, so it is not read.
    ///
    /// # Errors
    /// Returns [`ApiError::Refused`] with the node's message, or [`ApiError::OutcomeUnknown`] when it is unknown
    /// whether the vehicle was created.
    pub async fn create_vehicle(self, fields: &VehicleFields, key: &Arc<str>) -> Result<(), ApiError> {
        let request = self.client().post(VEHICLES).json(fields);
        send_ignoring_body(self.with_idempotency_key(request, key)).await
    }

    /// Changes a vehicle of the caller. The idempotency key prevents a late repeat from undoing a more recent change.
    ///
    /// # Errors
    /// Returns the errors of [`ApiService::create_vehicle`], and status 409 when the change would remove a reserved
    /// seat.
    pub async fn update_vehicle(self, id: &str, fields: &VehicleFields, key: &Arc<str>) -> Result<(), ApiError> {
        let request = self.client().put(&vehicle_path(id, "")).json(fields);
        send_ignoring_body(self.with_idempotency_key(request, key)).await
    }

    /// Deletes a vehicle of `provider_id`.
    ///
    /// # Errors
    /// Returns [`ApiError::Refused`] with status 409 when a seat is reserved, and with 404 or 405 and no code when
    /// the backend does not support deletion.
    pub async fn delete_vehicle(self, id: &str, provider_id: &str) -> Result<Removal, ApiError> {
        let result = send_ignoring_body(self.client().delete(&vehicle_path(id, "")).idempotent()).await;

        let is_listed = async || {
            let vehicles = self.vehicles_of(provider_id).await.ok()?;
            vehicles.has(|listed| listed.id == id)
        };
        self.verify_removal(result, is_listed).await
    }

    /// Publishes or unpublishes a vehicle.
    pub async fn set_vehicle_published(self, id: &str, published: bool) -> Result<(), ApiError> {
        let path = vehicle_path(id, if published { "/publish" } else { "/unpublish" });
        send_ignoring_body(self.client().post(&path).idempotent()).await
    }
}
