//! The ways around a backend that has only the required parts of the contract. What a backend can do is known in
//! `api_service/backend.rs`.
//!
//! | where a backend lacks | a page |
//! |---|---|
//! | `freeSeats` | requests the seats of each departure in view ([`free_seats`]), or counts all reservations ([`whole_list`]) |
//! | `changedSince` | loads lists whole, the less often the longer they are ([`list_pause`]) |
//! | `seatLabel` and `vehicle` in reservations | looks them up ([`seat_labels`], [`vehicles`]) |

pub mod free_seats;
pub mod seat_labels;
pub mod vehicles;
pub mod whole_list;

use std::time::Duration;

use leptos::prelude::*;

use crate::api_service::ApiService;
use crate::api_service::endpoints::fleet::Vehicle;
use crate::api_service::endpoints::offers::{MAX_AGE, Offer};
use crate::data::{Freshness, RequestState};

/// For how long a list that has to be loaded whole is kept, for each entry. That costs a page about 40 kB a minute before
/// compression.
const PAUSE_PER_ENTRY: Duration = Duration::from_millis(500);

/// Returns after how long a list of vehicles with so many entries is worth requesting again.
pub fn list_pause(api: ApiService, entries: usize) -> Duration {
    let entries = if api.has_seat_counts() { 0 } else { u32::try_from(entries).unwrap_or(u32::MAX) };
    PAUSE_PER_ENTRY.saturating_mul(entries).min(MAX_AGE)
}

/// Follows [`ApiService::has_seat_counts`] on a page that requests `vehicles`; `None` until they have arrived or failed to.
pub fn use_seat_counts(vehicles: RequestState) -> Memo<Option<bool>> {
    let api = expect_context::<ApiService>();
    Memo::new(move |_| {
        vehicles.since().track();
        (vehicles.freshness().get() != Freshness::Loading).then(|| api.has_seat_counts())
    })
}

/// Returns whether the backend of these `offers` may keep a route, a time and a price: none that is on sale shows otherwise.
pub fn keeps_terms(offers: &[Offer]) -> bool {
    let has_terms = |it: &Vehicle| it.departure.is_some() || it.departure_time.is_some() || it.price.is_some();
    offers.iter().any(|offer| has_terms(&offer.vehicle)) || !offers.iter().any(|offer| offer.vehicle.published)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_backend_keeps_terms_unless_all_that_it_sells_lacks_them() {
        let offer = |published: bool, field: &str| {
            let body = json!({ "id": "v", "providerId": "p", "published": published, field: "12" });
            Offer::from(serde_json::from_value::<Vehicle>(body).unwrap())
        };
        assert!(keeps_terms(&[]) && keeps_terms(&[offer(false, "name")]));
        assert!(!keeps_terms(&[offer(false, "name"), offer(true, "name")]));

        for term in ["departure", "departureTime"] {
            assert!(keeps_terms(&[offer(true, "name"), offer(true, term)]), "{term}");
        }
        let priced = Vehicle { price: Some(12.0), ..offer(true, "name").vehicle };
        assert!(keeps_terms(&[priced.into()]));
    }
}
