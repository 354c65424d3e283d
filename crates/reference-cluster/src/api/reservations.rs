//! Creating, listing and cancelling reservations.

use axum::Json;
use axum::extract::{Path, State};
use axum::response::Response;
use axum::routing::{get, put};
use serde::Deserialize;

use super::error::ApiError;
use super::extract::{Body, LoggedIn, Params};
use super::write::Write;
use super::{App, Routes};
use crate::store::entry::{Action, Rider};
use crate::store::state::{ReservationRecord, State as Agreed};
use crate::wire::{Booking, Role, Ticket};
use crate::{auth, clock};

pub fn routes() -> Routes {
    vec![
        ("/reservations/", get(list).post(reserve)),
        ("/reservations", get(list).post(reserve)),
        ("/reservations/byUser/{userId}", get(by_user)),
        ("/reservations/{id}/cancel", put(cancel)),
        ("/reservations/{id}", axum::routing::delete(delete)),
    ]
}

/// The part of a list that a client asks for.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Excerpt {
    vehicle_id: Option<String>,
    limit: Option<u16>,
}

/// Returns up to `limit` of the reservations selected by `wanted`, newest first.
fn listed(
    app: &App,
    limit: Option<u16>,
    wanted: impl Fn(&ReservationRecord) -> bool,
    view: fn(&Agreed, &ReservationRecord) -> Ticket,
) -> Json<Vec<Ticket>> {
    Json(app.state.read(|state| {
        let mut found: Vec<_> = state.reservations.values().filter(|record| wanted(record)).collect();
        found.sort_by(|a, b| (b.created_ms, &b.id).cmp(&(a.created_ms, &a.id)));
        found.into_iter().take(limit.map_or(usize::MAX, usize::from)).map(|record| view(state, record)).collect()
    }))
}

/// Returns all reservations to an administrator, and those for their own vehicles to providers.
async fn list(
    State(app): State<App>,
    LoggedIn(caller): LoggedIn,
    Params(Excerpt { vehicle_id, limit }): Params<Excerpt>,
) -> Result<Json<Vec<Ticket>>, ApiError> {
    if matches!(caller.role, Role::User | Role::Researcher) {
        return Err(ApiError::Forbidden);
    }
    let wanted = |record: &ReservationRecord| {
        (caller.role == Role::Admin || record.provider_id == caller.id)
            && vehicle_id.as_ref().is_none_or(|id| *id == record.vehicle_id)
    };
    Ok(listed(&app, limit, wanted, Agreed::listed_view))
}

async fn by_user(
    State(app): State<App>,
    LoggedIn(caller): LoggedIn,
    Path(user): Path<String>,
) -> Result<Json<Vec<Ticket>>, ApiError> {
    if caller.role != Role::Admin && caller.id != user {
        return Err(ApiError::Forbidden);
    }
    Ok(listed(&app, None, |record| record.user_id == user, Agreed::ticket_view))
}

/// Returns whether the vehicle has certainly left. This node's clock decides, which is why it is not part of the
/// replicated state.
fn has_left(state: &Agreed, vehicle: &str) -> bool {
    let departure = state.vehicles.get(vehicle).and_then(|record| record.vehicle.departure_time.as_deref());
    departure.is_some_and(|time| clock::has_passed(time, clock::now_ms()))
}

async fn reserve(
    State(app): State<App>,
    write: Write,
    LoggedIn(caller): LoggedIn,
    Body(Booking { wanted, expected }): Body<Booking>,
) -> Result<Response, ApiError> {
    if app.state.read(|state| has_left(state, &wanted.vehicle_id)) {
        // A request may be repeated after the departure, because the response to the first one was lost.
        return app.earlier_response(&write, &caller).await?.ok_or(ApiError::Departed);
    }
    let action = Action::Reserve { id: auth::random_id("r-"), wanted: Box::new(wanted) };
    app.propose_with(write, Some(caller), action, Some(Rider::Terms(Box::new(expected.unwrap_or_default())))).await
}

async fn cancel(
    State(app): State<App>,
    write: Write,
    LoggedIn(caller): LoggedIn,
    Path(id): Path<String>,
) -> Result<Response, ApiError> {
    app.propose(write, Some(caller), Action::CancelReservation { id }).await
}

async fn delete(
    State(app): State<App>,
    write: Write,
    LoggedIn(caller): LoggedIn,
    Path(id): Path<String>,
) -> Result<Response, ApiError> {
    app.propose(write, Some(caller), Action::DeleteReservation { id }).await
}
