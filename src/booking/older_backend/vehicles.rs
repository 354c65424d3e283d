//! Looks up the vehicles in which a traveller has reserved seats.

use std::collections::BTreeMap;
use std::time::Duration;

use futures_util::future::join_all;

use crate::api_service::endpoints::fleet::Vehicle;
use crate::api_service::endpoints::offers::{pause_for, vehicles_in};
use crate::api_service::{ApiError, ApiService, Timestamp};
use crate::booking::older_backend::seat_labels::AT_A_TIME;
use crate::booking::trips::Trip;
use crate::time::Moment;

/// Maximum number of vehicles that are looked up for one refresh. The others follow with the next.
const PER_REFRESH: usize = 30;

/// What is known of the reserved vehicles.
#[derive(Clone, Default)]
pub struct Known {
    /// The vehicles on offer.
    offers: Vec<Vehicle>,
    /// The vehicles that are not on offer; `None` for one that no longer exists.
    others: BTreeMap<String, Option<Vehicle>>,
    /// When the list of offers is worth requesting again.
    offers_due: Option<Timestamp>,
}

impl Known {
    /// Replaces the vehicles on offer. Others that have not left yet may have changed too, and are looked up again.
    pub fn set_offers(&mut self, offers: Vec<Vehicle>) {
        self.offers = offers;
        let now = Moment::now();
        let is_to_come = |vehicle: &Vehicle| vehicle.leaves_at().is_some_and(|at| at > now);
        self.others.retain(|_, vehicle| !vehicle.as_ref().is_some_and(is_to_come));
    }

    /// Requests the vehicles on offer, the less often the longer their list is.
    pub async fn load_offers(&mut self, api: ApiService) {
        if self.offers_due.is_none_or(|due| due <= api.now())
            && let Ok(listed) = api.offers().await
        {
            self.offers_due = Some(api.now() + Duration::from_millis(pause_for(&listed.entries, 0).into()));
            self.set_offers(vehicles_in(listed.entries));
        }
    }

    /// Returns whether the nodes have said that the vehicle no longer exists, or that the traveller may not see it.
    pub fn is_gone(&self, id: &str) -> bool {
        self.others.get(id).is_some_and(Option::is_none)
    }

    fn vehicle(&self, id: &str) -> Option<Vehicle> {
        let offered = self.offers.iter().find(|vehicle| vehicle.id == id);
        offered.or_else(|| self.others.get(id)?.as_ref()).cloned()
    }

    /// Gives each trip its vehicle: without its time, nobody knows whether a trip is to come. Requests for those that are not
    /// on offer are authenticated, because the vehicles may no longer be published.
    pub async fn look_up(&mut self, api: ApiService, trips: &mut [Trip]) {
        let is_unknown =
            |id: &&str| !self.others.contains_key(*id) && !self.offers.iter().any(|vehicle| vehicle.id == *id);
        let unknown: Vec<&str> = trips.iter().map(|trip| trip.vehicle_id.as_str()).filter(is_unknown).collect();
        for some in unknown[..unknown.len().min(PER_REFRESH)].chunks(AT_A_TIME) {
            let asked = some.iter().map(async |id| ((*id).to_owned(), api.own_vehicle(id).await));
            for (id, answer) in join_all(asked).await {
                match answer {
                    Ok(vehicle) => drop(self.others.insert(id, Some(vehicle))),
                    Err(ApiError::Refused { .. }) => drop(self.others.insert(id, None)),
                    // Requested again with the next refresh.
                    Err(_) => {}
                }
            }
        }
        for trip in trips {
            trip.vehicle = self.vehicle(&trip.vehicle_id).or(trip.vehicle.take());
        }
    }
}
