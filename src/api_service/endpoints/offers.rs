//! The lists of vehicles with their optional fields. A list is loaded once, and after that only its changes, wherever the
//! backend can name them.

use std::rc::Rc;

use failover_client::RequestBuilder;
use failover_client::vcube::Body;
use serde_json::Value;

use super::super::calls::{Answer, as_json};
use super::super::decode::DecodeError;
use super::super::{ApiError, ApiService, Call, decode};
use super::fleet::{VEHICLES, Vehicle};
use super::listed::Listed;
use super::tickets::CallOff;
use super::wire;

/// For how long a list that has to be loaded whole is kept, in milliseconds for each entry. That costs a page about
/// 40 kB a minute before compression.
const PAUSE_PER_ENTRY_MS: u32 = 500;
const MAX_PAUSE_MS: u32 = 600_000;

/// A vehicle in a list. An optional field that cannot be parsed counts as missing.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Offer {
    pub vehicle: Vehicle,
    /// `None` where the backend does not count them.
    pub free_seats: Option<u32>,
    pub called_off: Option<CallOff>,
}

impl Offer {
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

/// Returns whether the backend counts free seats. Such a backend names the changes of its lists too.
pub(crate) fn are_counted(offers: &[Offer]) -> bool {
    offers.iter().all(|offer| offer.free_seats.is_some())
}

/// Returns after how many milliseconds a list is worth asking for again.
pub(crate) fn pause_for(offers: &[Offer], shortest_ms: u32) -> u32 {
    let entries = if are_counted(offers) { 0 } else { u32::try_from(offers.len()).unwrap_or(u32::MAX) };
    entries.saturating_mul(PAUSE_PER_ENTRY_MS).min(MAX_PAUSE_MS).max(shortest_ms)
}

/// A list as it was at a log index.
struct Followed {
    path: Rc<str>,
    index: u64,
    offers: Vec<Offer>,
}

/// The lists of the present session whose changes can be requested.
#[derive(Default)]
pub(crate) struct FollowedLists(Vec<Rc<Followed>>);

impl FollowedLists {
    fn find(&self, path: &str) -> Option<Rc<Followed>> {
        self.0.iter().find(|list| *list.path == *path).cloned()
    }

    /// Follows the list at `path` from `index` on, if it is complete and its backend can name changes.
    fn follow(&mut self, path: &Rc<str>, index: Option<u64>, listed: &Listed<Offer>) {
        self.0.retain(|list| list.path != *path);
        if let Some(index) = index.filter(|_| listed.unreadable.is_none() && are_counted(&listed.entries)) {
            self.0.push(Rc::new(Followed { path: Rc::clone(path), index, offers: listed.entries.clone() }));
        }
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
        Box::pin(self.follow(VEHICLES.into(), RequestBuilder::public))
    }

    /// Returns every vehicle of a provider, published or not.
    pub(crate) fn offers_of(self, provider_id: &str) -> Call<Listed<Offer>> {
        let path = format!("/api/integrated/providers/{}/vehicles", wire::path_part(provider_id));
        Box::pin(self.follow(path.into(), |request| request))
    }

    /// Reads the list at `path`, or only its changes if it is known. `access` says who may read it.
    async fn follow(
        self,
        path: Rc<str>,
        access: fn(RequestBuilder) -> RequestBuilder,
    ) -> Result<Listed<Offer>, ApiError> {
        let whole = as_json(access(self.client().get(&path)));
        let known = self.service().followed.borrow().find(&path);
        let asked =
            known.as_ref().map_or_else(|| whole.clone(), |known| whole.clone().query("changedSince", known.index));
        let mut answer = Answer::to(asked).await?;
        if let (Some(known), Body::Json(changes)) = (known, &answer.body)
            && changes.is_object()
        {
            if let Some(entries) = changed(&known.offers, changes) {
                let listed = Listed { entries, unreadable: None, outdated: answer.outdated };
                // While the list stays the same, so does the address, whose preflight a browser remembers.
                if changes["changed"].get(0).is_some() {
                    self.service().followed.borrow_mut().follow(&path, answer.index, &listed);
                }
                return Ok(listed);
            }
            answer = Answer::to(whole).await?;
        }
        answer.path = Rc::clone(&path);
        let listed = self.read_list(&answer, Offer::read).await?;
        self.service().followed.borrow_mut().follow(&path, answer.index, &listed);
        Ok(listed)
    }
}
