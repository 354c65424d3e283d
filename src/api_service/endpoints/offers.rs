//! The lists of vehicles with their optional fields. A list is loaded once, and after that only its changes, wherever the
//! backend can name them.
//!
//! Changes are named by log index, and a cluster that was restored from a backup uses the same indexes for other changes.
//! A list is therefore loaded whole again whenever that may have happened unnoticed.

use std::cell::Cell;
use std::rc::Rc;
use std::time::Duration;

use failover_client::RequestBuilder;
use failover_client::vcube::Body;
use serde_json::Value;

use super::super::calls::{Answer, as_json};
use super::super::decode::DecodeError;
use super::super::{ApiError, ApiService, Call, Timestamp, decode};
use super::fleet::{VEHICLES, Vehicle};
use super::listed::Listed;
use super::tickets::CallOff;
use super::wire;

/// No list is used for longer without being loaded whole.
pub(crate) const MAX_AGE: Duration = Duration::from_secs(600);
/// A list whose changes were not received for this long is loaded whole: the log may have gone back and passed its index again.
/// An open page asks at least every 30 s.
const MAX_GAP: Duration = Duration::from_secs(60);

/// A vehicle in a list. An optional field that cannot be parsed counts as missing.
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
        let optional = |name| entry.get(name).filter(|value| !value.is_null());
        Ok(Self {
            vehicle: decode::from_value(entry)?,
            free_seats: optional("freeSeats").and_then(|count| decode::from_value(count).ok()),
            called_off: optional("calledOff").and_then(|call_off| decode::from_value(call_off).ok()),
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
struct Followed {
    path: Rc<str>,
    index: u64,
    offers: Vec<Offer>,
    /// When it was loaded whole.
    loaded_at: Timestamp,
    /// When a node last named its changes.
    confirmed_at: Cell<Timestamp>,
}

/// The lists of the present session whose changes can be requested.
#[derive(Default)]
pub(crate) struct FollowedLists(Vec<Rc<Followed>>);

impl FollowedLists {
    fn find(&self, path: &str, now: Timestamp) -> Option<Rc<Followed>> {
        let is_recent =
            |list: &&Rc<Followed>| now.since(list.loaded_at) < MAX_AGE && now.since(list.confirmed_at.get()) < MAX_GAP;
        self.0.iter().filter(is_recent).find(|list| *list.path == *path).cloned()
    }
}

/// Returns `offers` with the changes that a node has named; `None` if the whole list is needed, because a vehicle has left
/// it or the changes cannot be parsed.
fn changed(offers: &[Offer], changes: &Value) -> Option<Vec<Offer>> {
    let mut offers = offers.to_vec();
    for entry in changes.get("changed")?.as_array()? {
        let new = Offer::read(entry).ok()?;
        match offers.iter_mut().find(|old| old.vehicle.id == new.vehicle.id) {
            Some(old) => *old = new,
            None => offers.push(new),
        }
    }
    (changes.get("count")?.as_u64()? == offers.len() as u64).then_some(offers)
}

impl ApiService {
    /// Returns the vehicles on offer.
    pub(crate) fn offers(self) -> Call<Listed<Offer>> {
        Box::pin(self.load_offers(VEHICLES.into(), RequestBuilder::public))
    }

    /// Returns every vehicle of a provider, published or not.
    pub(crate) fn offers_of(self, provider_id: &str) -> Call<Listed<Offer>> {
        let path = format!("/api/integrated/providers/{}/vehicles", wire::path_part(provider_id));
        Box::pin(self.load_offers(path.into(), |request| request))
    }

    /// Waits until no list of vehicles is on its way, and its caller has received it.
    pub(crate) async fn vehicles_arrived(self) {
        drop(self.service().loading_vehicles.lock().await);
        self.yield_now().await;
    }

    /// Reads the list at `path`, or only its changes if it is known. `access` says who may read it.
    async fn load_offers(
        self,
        path: Rc<str>,
        access: fn(RequestBuilder) -> RequestBuilder,
    ) -> Result<Listed<Offer>, ApiError> {
        let service = self.service();
        let _turn = service.loading_vehicles.lock().await;
        let whole = as_json(access(self.client().get(&path)));
        let prefetched = if *path == *VEHICLES { self.take_prefetched().await } else { None };
        let known = service.followed.borrow().find(&path, self.now());
        let mut answer = match (prefetched, &known) {
            (Some(answer), _) => answer,
            (None, Some(known)) => Answer::to(whole.clone().query("changedSince", known.index)).await?,
            (None, None) => Answer::to(whole.clone()).await?,
        };
        if let (Some(known), Body::Json(changes)) = (known, &answer.body)
            && changes.is_object()
        {
            let has_gone_back = answer.index.is_some_and(|index| index < known.index);
            if let Some(entries) = changed(&known.offers, changes).filter(|_| !has_gone_back) {
                let listed = Listed { entries, unreadable: None, outdated: answer.outdated };
                known.confirmed_at.set(self.now());
                // While the list stays the same, so does the address, whose preflight a browser remembers.
                if changes["changed"].get(0).is_some() {
                    self.remember(&path, answer.index, &listed, known.loaded_at);
                }
                return Ok(listed);
            }
            answer = Answer::to(whole).await?;
        }
        answer.path = Rc::clone(&path);
        let listed = self.read_list(&answer, Offer::read).await?;
        self.remember(&path, answer.index, &listed, self.now());
        Ok(listed)
    }

    /// Remembers the list at `path` as it is at `index`, if it is complete and its backend can name changes.
    fn remember(self, path: &Rc<str>, index: Option<u64>, listed: &Listed<Offer>, loaded_at: Timestamp) {
        let (service, offers) = (self.service(), &listed.entries);
        if !offers.is_empty() {
            service.has_seat_counts.set(Some(offers.iter().all(|offer| offer.free_seats.is_some())));
        }
        let lists = &mut service.followed.borrow_mut().0;
        lists.retain(|list| list.path != *path);
        if let Some(index) = index.filter(|_| listed.unreadable.is_none() && self.has_seat_counts()) {
            let (path, offers, confirmed_at) = (Rc::clone(path), offers.clone(), Cell::new(self.now()));
            lists.push(Rc::new(Followed { path, index, offers, loaded_at, confirmed_at }));
        }
    }
}
