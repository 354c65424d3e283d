//! The lists of vehicles. An *offer* is a vehicle together with its free seats and whether it is called off. A list is
//! loaded once, and after that only its changes, if the backend supports `changedSince`.
//!
//! Changes are requested by log index, and a cluster that was restored from a backup uses the same indexes for other changes.
//! A list is therefore loaded whole again whenever that may have happened unnoticed.

use std::cell::Cell;
use std::rc::Rc;
use std::time::Duration;

use failover_client::RequestBuilder;
use failover_client::vcube::Body;
use serde_json::Value;

use super::fleet::{VEHICLES, Vehicle};
use super::listed::Listed;
use super::tickets::CallOff;
use super::wire;
use crate::api_service::calls::{ApiResponse, expect_json, send};
use crate::api_service::decode::DecodeError;
use crate::api_service::{ApiError, ApiService, Call, Timestamp, decode};

/// No list is used for longer without being loaded whole.
pub(crate) const MAX_AGE: Duration = Duration::from_secs(600);
/// A list whose changes were not received for this long is loaded whole: the log may have gone back and passed its
/// index again. An open page asks at least every 30 s.
const MAX_GAP: Duration = Duration::from_secs(60);

/// A vehicle in a list, with its optional fields. One that cannot be parsed counts as missing.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Offer {
    pub vehicle: Vehicle,
    /// `None` where the backend does not count them.
    pub free_seats: Option<u32>,
    pub called_off: Option<CallOff>,
}

impl Offer {
    pub const fn is_called_off(&self) -> bool {
        self.called_off.is_some() && !self.vehicle.published
    }

    fn read(entry: &Value) -> Result<Self, DecodeError> {
        Ok(Self {
            vehicle: decode::from_value(entry)?,
            free_seats: decode::from_value(&entry["freeSeats"]).ok(),
            called_off: decode::from_value(&entry["calledOff"]).ok(),
        })
    }
}

impl From<Vehicle> for Offer {
    fn from(vehicle: Vehicle) -> Self {
        Self { vehicle, free_seats: None, called_off: None }
    }
}

pub(crate) fn vehicles_in(offers: Vec<Offer>) -> Vec<Vehicle> {
    offers.into_iter().map(|offer| offer.vehicle).collect()
}

/// A list as it was at a log index.
struct CachedList {
    path: Rc<str>,
    index: u64,
    offers: Vec<Offer>,
    /// When it was loaded whole.
    loaded_at: Timestamp,
    /// When a node last reported its changes.
    confirmed_at: Cell<Timestamp>,
}

impl CachedList {
    fn is_recent(&self, now: Timestamp) -> bool {
        now.since(self.loaded_at) < MAX_AGE && now.since(self.confirmed_at.get()) < MAX_GAP
    }
}

/// The lists of the present session whose changes can be requested.
#[derive(Default)]
pub(crate) struct ListCache(Vec<Rc<CachedList>>);

impl ListCache {
    fn find(&self, path: &str, now: Timestamp) -> Option<Rc<CachedList>> {
        self.0.iter().find(|list| *list.path == *path && list.is_recent(now)).cloned()
    }
}

/// Returns `offers` with the changes that a node has reported; `None` if the whole list is needed, because a vehicle has left
/// it or the changes cannot be parsed.
fn apply_changes(offers: &[Offer], changes: &Value) -> Option<Vec<Offer>> {
    let mut offers = offers.to_vec();
    for entry in changes.get("changed")?.as_array()? {
        let new = Offer::read(entry).ok()?;
        match offers.iter_mut().find(|old| old.vehicle.id == new.vehicle.id) {
            Some(old) => *old = new,
            None => offers.push(new),
        }
    }

    let count = changes.get("count")?.as_u64()?;
    if count == offers.len() as u64 { Some(offers) } else { None }
}

impl ApiService {
    /// Returns the public list of vehicles, each as an [`Offer`]: the vehicle together with its optional fields.
    pub(crate) fn offers(self) -> Call<Listed<Offer>> {
        Box::pin(self.load_offers(VEHICLES.into(), RequestBuilder::public))
    }

    /// Returns every vehicle of a provider, published or not.
    pub(crate) fn offers_of(self, provider_id: &str) -> Call<Listed<Offer>> {
        let path = format!("/api/integrated/providers/{}/vehicles", wire::path_part(provider_id));
        Box::pin(self.load_offers(path.into(), |request| request))
    }

    /// Waits until the `load_offers` in progress has ended, and its caller has received the list. A prefetch that
    /// nobody has asked for yet may still be in flight.
    pub(crate) async fn wait_for_vehicles(self) {
        drop(self.service().vehicles_lock.lock().await);
        self.yield_now().await;
    }

    /// Reads the list at `path`, or only its changes if it is cached. `access` says who may read it.
    async fn load_offers(
        self,
        path: Rc<str>,
        access: fn(RequestBuilder) -> RequestBuilder,
    ) -> Result<Listed<Offer>, ApiError> {
        let service = self.service();
        let _guard = service.vehicles_lock.lock().await;

        let whole_list = expect_json(access(self.client().get(&path)));
        let prefetched = if *path == *VEHICLES { self.take_prefetched().await } else { None };
        let cached = service.vehicle_lists.borrow().find(&path, self.now());
        let mut response = match (prefetched, &cached) {
            (Some(response), _) => response,
            (None, Some(cached)) => send(whole_list.clone().query("changedSince", cached.index)).await?,
            (None, None) => send(whole_list.clone()).await?,
        };

        // Changes are an object. A backend that ignores the query responds with the whole list.
        if let Some(cached) = cached
            && let Body::Json(changes) = &response.body
            && changes.is_object()
        {
            let updated = self.update_cached_list(&cached, changes, &response);
            if let Some(listed) = updated {
                return Ok(listed);
            }
            response = send(whole_list).await?;
        }

        response.path = Rc::clone(&path);
        let listed = self.decode_list(&response, Offer::read).await?;
        self.cache_list(&path, response.log_index, &listed, self.now());
        Ok(listed)
    }

    /// Applies the `changes` in a response to a cached list, and returns the result; `None` if the whole list is needed.
    fn update_cached_list(self, cached: &CachedList, changes: &Value, response: &ApiResponse) -> Option<Listed<Offer>> {
        let has_log_gone_back = response.log_index.is_some_and(|index| index < cached.index);
        if has_log_gone_back {
            return None;
        }

        let entries = apply_changes(&cached.offers, changes)?;
        let listed = Listed { entries, unreadable: None, outdated: response.is_outdated };
        cached.confirmed_at.set(self.now());

        // While the list stays the same, its index is kept, and with it the URL, whose preflight a browser has cached.
        let has_changed = changes["changed"].get(0).is_some();
        if has_changed {
            self.cache_list(&cached.path, response.log_index, &listed, cached.loaded_at);
        }
        Some(listed)
    }

    /// Caches the list at `path` as it is at `index`, if it is complete and its backend can name changes.
    fn cache_list(self, path: &Rc<str>, index: Option<u64>, listed: &Listed<Offer>, loaded_at: Timestamp) {
        let service = self.service();
        let offers = &listed.entries;
        if !offers.is_empty() {
            service.has_seat_counts.set(Some(offers.iter().all(|offer| offer.free_seats.is_some())));
        }

        let lists = &mut service.vehicle_lists.borrow_mut().0;
        lists.retain(|list| list.path != *path);

        let Some(index) = index else { return };
        if listed.unreadable.is_none() && self.has_seat_counts() {
            let confirmed_at = Cell::new(self.now());
            lists.push(Rc::new(CachedList {
                path: Rc::clone(path),
                index,
                offers: offers.clone(),
                loaded_at,
                confirmed_at,
            }));
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::api_service::scripted::{Stage, in_turn, json};

    fn offer(published: bool, called_off: bool) -> Value {
        let called_off = called_off.then(|| json!({ "reason": "Snow" }));
        json!({ "id": "v", "providerId": "p", "published": published, "freeSeats": 3, "calledOff": called_off })
    }

    #[test]
    fn a_departure_is_called_off_until_it_is_published_again() {
        let states = [(false, true), (true, true), (false, false)];
        let is_called_off =
            |(published, called_off)| Offer::read(&offer(published, called_off)).unwrap().is_called_off();
        assert_eq!(states.map(is_called_off), [true, false, false]);
    }

    #[test]
    fn a_change_replaces_the_free_seats_and_the_call_off_too() {
        let before = Offer { free_seats: Some(9), ..Offer::read(&offer(true, false)).unwrap() };

        let after = apply_changes(&[before], &json!({ "changed": [offer(false, true)], "count": 1 })).unwrap();
        assert_eq!((after[0].free_seats, after[0].is_called_off()), (Some(3), true));
    }

    #[test]
    fn seat_counts_are_expected_of_a_node_with_features_until_a_list_lacks_one() {
        let lists =
            [json!([offer(true, false), { "id": "w", "providerId": "p" }]), json!([]), json!([offer(true, false)])];
        let mut stage = Stage::of([in_turn(lists.map(|list| json(200, &list.to_string())))]);
        assert!(stage.api.has_seat_counts());
        assert!(!Stage::reporting(&["{}"]).api.has_seat_counts());

        let after_each_list = [(); 3].map(|()| {
            stage.run(stage.api.offers()).unwrap();
            stage.api.has_seat_counts()
        });
        assert_eq!(after_each_list, [false, false, true]);
    }
}
