//! The tickets to come as they were last received, for when nothing can be reached. They are deleted with the session.

use serde::{Deserialize, Serialize};

use super::record::{Record, Records};
use super::trip::Trip;
use crate::api_service::ApiService;
use crate::api_service::endpoints::auth::UserRole;
use crate::browser::storage::{Json, Key, keys};
use crate::session::Session;
use crate::time::Moment;

const TICKETS: Key<StoredTickets> = keys::TICKETS.typed();
const KEPT_TICKETS: Key<StoredTickets> = keys::KEPT_TICKETS.typed();

impl Json for StoredTickets {}

/// Maximum number of trips to store, the next ones first.
const MAX_TRIPS: usize = 20;

#[derive(Debug, Deserialize, PartialEq, Serialize)]
pub struct StoredTickets {
    user: String,
    /// When the tickets were received, in milliseconds since 1970.
    pub updated_ms: f64,
    /// The log index of the list that they are from, if its node has reported one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    index: Option<u64>,
    pub trips: Vec<Trip>,
    pub records: Records,
}

impl StoredTickets {
    /// Returns the tickets of the user who is signed in.
    pub fn read(session: Session) -> Option<Self> {
        key(session).read()?.of(&traveller(session)?)
    }

    /// Replaces the tickets, if `user` is a traveller and still signed in.
    pub fn write(session: Session, user: String, next: &[&Trip], records: &Records, index: Option<u64>) {
        if traveller(session).as_ref() != Some(&user) {
            return;
        }
        let trips: Vec<Trip> = next.iter().take(MAX_TRIPS).map(|trip| (*trip).clone()).collect();
        let record = |trip: &Trip| Some((trip.vehicle_id.clone(), Record::clone(records.get(&trip.vehicle_id)?)));
        let records = trips.iter().filter_map(record).collect();
        key(session).write(&Self { user, updated_ms: Moment::now().0, index, trips, records });
    }

    /// Returns whether these tickets are to be believed rather than an answer at log index `index`. Where that cannot be
    /// compared, a node without a quorum does not take a ticket away.
    pub fn is_newer_than(&self, api: ApiService, index: Option<u64>, is_outdated: bool) -> bool {
        match index.zip(self.index) {
            Some((index, own)) => api.lags(index, own),
            None => is_outdated && !self.trips.is_empty(),
        }
    }

    pub fn trip(&self, vehicle_id: &str) -> Option<&Trip> {
        self.trips.iter().find(|trip| trip.vehicle_id == vehicle_id)
    }

    fn of(self, user: &str) -> Option<Self> {
        (self.user == user).then_some(self)
    }
}

/// Returns the id of the user if that is a traveller. Nothing is stored for other accounts.
pub fn traveller(session: Session) -> Option<String> {
    session.user_id().filter(|_| session.has_role(UserRole::User))
}

fn key(session: Session) -> Key<StoredTickets> {
    if session.is_kept() { KEPT_TICKETS } else { TICKETS }
}

#[cfg(test)]
mod tests {
    use super::super::record::Fare;
    use super::*;
    use crate::browser::storage::Format;

    const STORED: &str = include_str!("../../../tests/fixtures/stored/tickets.json");

    #[test]
    fn stored_tickets_open_for_their_traveller_and_for_nobody_else() {
        let stored = StoredTickets::parse(STORED).unwrap().of("user").unwrap();
        let trip = stored.trip("v-mtl-qc").unwrap();
        assert_eq!((trip.name().as_str(), trip.seats[0].label.as_str()), ("Montréal → Lévis", "2A"));
        assert_eq!(stored.records["v-mtl-qc"].fare(trip), Some(Fare::AsBooked(91.0)));
        assert_eq!(StoredTickets::parse(&stored.to_text()).as_ref(), Some(&stored));
        assert_eq!(stored.of("user2"), None);
    }
}
