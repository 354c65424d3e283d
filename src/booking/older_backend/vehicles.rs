//! Looks up the vehicles in which a traveller has reserved seats.

use leptos::prelude::*;

use super::list_pause;
use crate::api_service::endpoints::fleet::Vehicle;
use crate::api_service::{ApiService, Timestamp};
use crate::data::Lookup;
use crate::time::Moment;

/// Maximum number of vehicles that are looked up for one refresh. The others follow with the next.
const PER_REFRESH: usize = 30;

/// A handle to what is known of the reserved vehicles. It is `Copy`.
#[derive(Clone, Copy, Default)]
pub struct ReservedVehicles {
    on_offer: StoredValue<Vec<Vehicle>>,
    /// When the list of those on offer is worth requesting again.
    offers_due: StoredValue<Timestamp>,
    others: Lookup<Vehicle>,
}

impl ReservedVehicles {
    /// Looks up the vehicles with these ids. `on_offer` is the list of departures if the page has loaded it. Requests for other
    /// vehicles are authenticated, because these may no longer be published.
    pub async fn look_up(self, api: ApiService, mut ids: Vec<&str>, mut on_offer: Option<Vec<Vehicle>>) {
        if on_offer.is_none() && self.offers_due.try_get_value().is_some_and(|due| due <= api.now()) {
            on_offer = api.vehicles().await.ok().map(|listed| listed.entries);
            self.offers_due.try_set_value(api.now() + list_pause(api, on_offer.as_ref().map_or(0, Vec::len)));
        }
        if let Some(on_offer) = on_offer {
            self.on_offer.try_set_value(on_offer);
            // Those that have not left yet may have changed too.
            let now = Moment::now();
            self.others.forget(|vehicle| vehicle.leaves_at().is_some_and(|at| at > now));
        }
        ids.retain(|id| !self.others.knows(id) && self.get(id).is_none());
        ids.truncate(PER_REFRESH);
        self.others.load(ids, |id| api.own_vehicle(id)).await;
    }

    pub fn get(self, id: &str) -> Option<Vehicle> {
        let offered = self.on_offer.try_with_value(|all| all.iter().find(|vehicle| vehicle.id == id).cloned());
        offered.flatten().or_else(|| self.others.with(id, |vehicle| Some(vehicle.clone())))
    }

    /// Returns whether the nodes have said that the vehicle no longer exists, or that the traveller may not see it.
    pub fn is_gone(self, id: &str) -> bool {
        self.others.is_gone(id)
    }
}
