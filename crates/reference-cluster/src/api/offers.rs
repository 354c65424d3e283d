//! The lists of vehicles: whole, or what has changed in them since a log index.

use axum::Json;
use axum::response::{IntoResponse, Response};
use serde::{Deserialize, Serialize};

use super::{App, X_RAFT_INDEX};
use crate::clock;
use crate::store::state::{State, VehicleRecord};
use crate::wire::{CallOff, Vehicle};

/// The query of a list.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Wanted {
    changed_since: Option<LogIndex>,
}

/// A log index within the range of the contract, which is that of a signed number.
#[derive(Clone, Copy, Deserialize)]
#[serde(try_from = "i64")]
struct LogIndex(u64);

impl TryFrom<i64> for LogIndex {
    type Error = std::num::TryFromIntError;

    fn try_from(index: i64) -> Result<Self, Self::Error> {
        index.try_into().map(Self)
    }
}

/// A vehicle in a list.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Offer {
    #[serde(flatten)]
    vehicle: Vehicle,
    free_seats: usize,
    #[serde(skip_serializing_if = "Option::is_none")]
    called_off: Option<CallOff>,
}

#[derive(Serialize)]
#[serde(untagged)]
enum List {
    Whole(Vec<Offer>),
    /// From `count`, the length of the whole list, a client notices that a vehicle has left it.
    Changes {
        changed: Vec<Offer>,
        count: usize,
    },
}

/// Responds with the vehicles for which `is_listed` is true, sorted by departure. Those without a time come last.
pub(super) fn listed(app: &App, wanted: &Wanted, is_listed: impl Fn(&State, &VehicleRecord) -> bool) -> Response {
    let (list, index) = app.state.read_with_changes(|state, changes, index| {
        let all = state.vehicles.values().filter(|record| is_listed(state, record));
        let since = wanted.changed_since.map(|LogIndex(since)| since);
        let list = match since.filter(|since| *since <= index && changes.reach_back_to(*since)) {
            Some(since) => List::Changes {
                changed: offers(state, all.clone().filter(|record| changes.has_changed(&record.vehicle.id, since))),
                count: all.count(),
            },
            None => List::Whole(offers(state, all)),
        };
        (list, index)
    });
    // With a later index, the client would never ask for what lies between.
    ([(X_RAFT_INDEX, index)], Json(list)).into_response()
}

fn offers<'a>(state: &State, records: impl Iterator<Item = &'a VehicleRecord>) -> Vec<Offer> {
    let offer = |record: &VehicleRecord| Offer {
        vehicle: record.vehicle.clone(),
        free_seats: record.seats.iter().filter(|seat| seat.reservation.is_none()).count(),
        called_off: state.called_off.get(&record.vehicle.id).cloned(),
    };
    let mut offers: Vec<Offer> = records.map(offer).collect();
    let time = |vehicle: &Vehicle| vehicle.departure_time.as_deref().and_then(clock::epoch_ms).unwrap_or(i64::MAX);
    offers.sort_by_cached_key(|Offer { vehicle, .. }| (time(vehicle), vehicle.id.clone()));
    offers
}
