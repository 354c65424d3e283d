//! The departures, requested while a traveller types a password, so that the next page opens with them.

use failover_client::vcube::Body;

use super::ApiService;
use super::calls::{Answer, as_json};
use super::endpoints::fleet::{VEHICLES, Vehicle};
use super::endpoints::listed::Listed;
use super::failover::{Duration, Features, Timestamp};

/// For how long the answer is displayed: as long as the search page keeps its own list.
const MAX_AGE: Duration = Duration::from_secs(30);

/// An answer, and when it arrived. It is parsed later, by code that the login page does not load.
pub(super) struct Prefetched {
    answer: Answer,
    at: Timestamp,
}

impl ApiService {
    /// Requests the departures, if the nodes report features of the contract, in which they are public. Another backend
    /// may refuse everything before a login, in a way that a browser cannot tell from a failure.
    pub async fn prefetch_vehicles(self) {
        let features = self.client().features();
        if features.unwrap_or_default() == Features::default() {
            return;
        }
        // The page that needs them asks again, and reports what goes wrong.
        if let Ok(answer) = Answer::to(as_json(self.client().get(VEHICLES).public())).await {
            self.service().prefetched.set(Some(Prefetched { answer, at: self.now() }));
        }
    }

    /// Returns the prefetched departures once, if they are recent, and few enough to be parsed at once.
    pub fn take_prefetched_vehicles(self) -> Option<Vec<Vehicle>> {
        let Prefetched { answer, at } = self.service().prefetched.take()?;
        if self.now().since(at) > MAX_AGE || matches!(answer.body, Body::LongList(_)) {
            return None;
        }
        answer.read().ok().map(|listed: Listed<Vehicle>| listed.entries)
    }
}
