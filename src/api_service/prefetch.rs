//! The departures, requested while a traveller types a password or waits for the code of the search, so that this page
//! opens with them.

use futures_channel::oneshot;

use super::ApiService;
use super::calls::{Answer, as_json};
use super::endpoints::fleet::VEHICLES;
use super::failover::{Duration, Timestamp};

/// For how long the answer is used: as long as the search page keeps its own list.
const MAX_AGE: Duration = Duration::from_secs(30);

/// An answer that may still be on its way, and when it arrived. It is parsed by code that the login page does not load.
pub(super) type Prefetched = oneshot::Receiver<(Answer, Timestamp)>;

impl ApiService {
    /// Requests the departures, if the nodes follow the contract, in which they are public. Another backend may refuse
    /// everything before a login, in a way that a browser cannot tell from a failure.
    pub async fn prefetch_vehicles(self) {
        if self.reports_features() {
            self.request_vehicles_early().await;
        }
    }

    /// Requests the departures for a page that is about to ask for them.
    pub(crate) async fn request_vehicles_early(self) {
        let earlier = self.service().prefetched.take();
        if earlier.is_some() {
            return self.service().prefetched.set(earlier);
        }

        let (sender, receiver) = oneshot::channel();
        self.service().prefetched.set(Some(receiver));
        // The page that needs them asks again, and reports what goes wrong.
        if let Ok(answer) = Answer::to(as_json(self.client().get(VEHICLES).public())).await {
            let _ = sender.send((answer, self.now()));
        }
    }

    /// Waits for the prefetched departures, and returns them once if they are recent.
    pub(crate) async fn take_prefetched(self) -> Option<Answer> {
        let (answer, at) = self.service().prefetched.take()?.await.ok()?;
        (self.now().since(at) <= MAX_AGE).then_some(answer)
    }
}
