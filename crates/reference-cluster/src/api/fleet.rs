//! Providers, vehicles and seats.

use axum::Json;
use axum::body::Bytes;
use axum::extract::{Path, State};
use axum::response::Response;
use axum::routing::{get, post};

use super::error::ApiError;
use super::extract::{Body, LoggedIn, Params};
use super::offers::{self, Wanted};
use super::write::Write;
use super::{App, Routes};
use crate::auth;
use crate::store::entry::{Action, Caller, Rider};
use crate::store::state::{State as Agreed, VehicleRecord};
use crate::wire::{Provider, Role, Seat, Vehicle, VehicleDraft, Withdrawal};

const NO_SUCH_VEHICLE: ApiError = ApiError::NotFound("There is no such vehicle.");

pub fn routes() -> Routes {
    vec![
        ("/api/integrated/providers", get(providers)),
        ("/api/integrated/providers/{id}/vehicles", get(vehicles_of)),
        ("/api/integrated/vehicles", get(vehicles).post(create)),
        ("/api/integrated/vehicles/{id}", get(vehicle).put(update).delete(delete)),
        ("/api/integrated/vehicles/{id}/seats", get(seats)),
        ("/api/integrated/vehicles/{id}/publish", post(publish)),
        ("/api/integrated/vehicles/{id}/unpublish", post(unpublish)),
    ]
}

/// Returns the providers. Contact data are included only for callers who are signed in.
async fn providers(State(app): State<App>, caller: Option<LoggedIn>) -> Json<Vec<Provider>> {
    Json(app.state.read(|state| {
        let providers = state.accounts.values().filter(|account| account.role == Role::Provider);
        providers.map(|account| account.provider_view(caller.is_some())).collect()
    }))
}

/// Returns whether `caller` may see this vehicle. An unpublished one is visible only to its provider, to
/// administrators, and to those who have reserved a seat in it.
fn visible(state: &Agreed, record: &VehicleRecord, caller: Option<&LoggedIn>) -> bool {
    let travels = |caller: &Caller| {
        let ids = record.seats.iter().filter_map(|seat| seat.reservation.as_ref());
        ids.filter_map(|id| state.reservations.get(id)).any(|reservation| reservation.user_id == caller.id)
    };
    let inside =
        |caller: &Caller| caller.role == Role::Admin || caller.id == record.vehicle.provider_id || travels(caller);
    record.vehicle.published || caller.is_some_and(|caller| inside(&caller.0))
}

async fn vehicles(State(app): State<App>, Params(wanted): Params<Wanted>) -> Response {
    offers::listed(&app, &wanted, |_, record| record.vehicle.published)
}

async fn vehicles_of(
    State(app): State<App>,
    caller: Option<LoggedIn>,
    Path(provider): Path<String>,
    Params(wanted): Params<Wanted>,
) -> Result<Response, ApiError> {
    let is_provider = |state: &Agreed| state.accounts.get(&provider).is_some_and(|one| one.role == Role::Provider);
    if !app.state.read(is_provider) {
        return Err(ApiError::NotFound("There is no such provider."));
    }
    Ok(offers::listed(&app, &wanted, |state, record| {
        record.vehicle.provider_id == provider && visible(state, record, caller.as_ref())
    }))
}

async fn vehicle(
    State(app): State<App>,
    caller: Option<LoggedIn>,
    Path(id): Path<String>,
) -> Result<Json<Vehicle>, ApiError> {
    app.state.read(|state| {
        let record = state.vehicles.get(&id).filter(|record| visible(state, record, caller.as_ref()));
        record.map(|record| Json(record.vehicle.clone())).ok_or(NO_SUCH_VEHICLE)
    })
}

async fn seats(
    State(app): State<App>,
    caller: Option<LoggedIn>,
    Path(id): Path<String>,
) -> Result<Json<Vec<Seat>>, ApiError> {
    app.state.read(|state| {
        let record = state.vehicles.get(&id).filter(|record| visible(state, record, caller.as_ref()));
        let seats = record.ok_or(NO_SUCH_VEHICLE)?.seats.iter().map(|seat| Seat {
            id: seat.id.clone(),
            vehicle_id: id.clone(),
            label: seat.label.clone(),
            available: seat.reservation.is_none(),
        });
        Ok(Json(seats.collect()))
    })
}

fn provider(caller: LoggedIn) -> Result<Caller, ApiError> {
    if caller.0.role == Role::Provider { Ok(caller.0) } else { Err(ApiError::Forbidden) }
}

/// Returns the draft if it is for a vehicle of the caller.
fn of_caller(draft: VehicleDraft, by: &Caller) -> Result<Box<VehicleDraft>, ApiError> {
    if draft.provider_id.as_ref().is_some_and(|provider| *provider != by.id) {
        return Err(ApiError::Forbidden);
    }
    Ok(Box::new(draft))
}

async fn create(
    State(app): State<App>,
    write: Write,
    caller: LoggedIn,
    Body(draft): Body<VehicleDraft>,
) -> Result<Response, ApiError> {
    let by = provider(caller)?;
    let draft = of_caller(draft, &by)?;
    app.propose(write, Some(by), Action::CreateVehicle { id: auth::random_id("v-"), draft }).await
}

async fn update(
    State(app): State<App>,
    write: Write,
    caller: LoggedIn,
    Path(id): Path<String>,
    Body(draft): Body<VehicleDraft>,
) -> Result<Response, ApiError> {
    let by = provider(caller)?;
    let draft = of_caller(draft, &by)?;
    app.propose(write, Some(by), Action::UpdateVehicle { id, draft }).await
}

async fn delete(
    State(app): State<App>,
    write: Write,
    caller: LoggedIn,
    Path(id): Path<String>,
) -> Result<Response, ApiError> {
    app.propose(write, Some(provider(caller)?), Action::DeleteVehicle { id }).await
}

async fn publish(
    State(app): State<App>,
    write: Write,
    caller: LoggedIn,
    Path(id): Path<String>,
) -> Result<Response, ApiError> {
    app.propose(write, Some(provider(caller)?), Action::SetPublished { id, published: true }).await
}

/// Ends the sale. With `callOff` in the body, the same log entry cancels every reserved seat.
async fn unpublish(
    State(app): State<App>,
    write: Write,
    caller: LoggedIn,
    Path(id): Path<String>,
    body: Bytes,
) -> Result<Response, ApiError> {
    let by = provider(caller)?;
    let withdrawal: Option<Withdrawal> = match body.trim_ascii() {
        [] => None,
        body => serde_json::from_slice(body).map_err(|error| ApiError::Invalid(format!("The body: {error}.")))?,
    };
    let rider = withdrawal.and_then(|withdrawal| withdrawal.call_off).map(Rider::CallOff);
    app.propose_with(write, Some(by), Action::SetPublished { id, published: false }, rider).await
}
