//! Requests the vehicles while a traveller types a password or waits for the code of the search page, so that the
//! search page opens with them.

use futures_channel::oneshot;

use super::ApiService;
use super::calls::{ApiResponse, expect_json, send};
use super::endpoints::fleet::VEHICLES;
use super::failover::{Duration, Timestamp};

/// For how long the response is used: as long as the search page keeps its own list.
const MAX_AGE: Duration = Duration::from_secs(30);

/// A response that may still be in flight, and when it arrived. It is decoded by code that the login page does not load.
pub(super) type Prefetched = oneshot::Receiver<(ApiResponse, Timestamp)>;

impl ApiService {
    /// Requests the vehicles, if the nodes follow the contract, in which they are public. Another backend may refuse
    /// everything before a login, in a way that a browser cannot tell from a failure.
    pub async fn prefetch_vehicles(self) {
        if self.reports_features() {
            self.request_vehicles_early().await;
        }
    }

    /// Requests the vehicles for a page that is about to ask for them.
    pub(crate) async fn request_vehicles_early(self) {
        let earlier = self.service().prefetched.take();
        if earlier.is_some() {
            self.service().prefetched.set(earlier);
            return;
        }

        let (sender, receiver) = oneshot::channel();
        self.service().prefetched.set(Some(receiver));

        let result = send(expect_json(self.client().get(VEHICLES).public())).await;
        // After an error, the page that needs the vehicles asks again, and reports what goes wrong.
        if let Ok(response) = result {
            let _ = sender.send((response, self.now()));
        }
    }

    /// Waits for the prefetched vehicles, and returns them once if they are recent.
    pub(crate) async fn take_prefetched(self) -> Option<ApiResponse> {
        let prefetched = self.service().prefetched.take()?;
        let (response, received_at) = prefetched.await.ok()?;

        let age = self.now().since(received_at);
        if age <= MAX_AGE { Some(response) } else { None }
    }
}
