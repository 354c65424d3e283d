//! The methods of earlier releases that take an [`ApiRequest`] or a transport of the earlier kind.

use futures_util::FutureExt;
use serde::de::DeserializeOwned;

use crate::api_service::calls::Answer;
use crate::api_service::endpoints::fleet::Vehicle;
use crate::api_service::endpoints::listed::Listed;
use crate::api_service::transport::{Runtime, Transport};
use crate::api_service::{ApiError, ApiRequest, ApiService, Call, Options, decode};

pub use crate::incidents::{booking_stop, log as incident};

#[doc(hidden)]
impl ApiService {
    pub fn new(options: Options, transport: Box<dyn Transport>, runtime: Box<dyn Runtime>) -> Self {
        Self::build(options, |builder, seed| builder.build_on(transport, runtime, seed))
    }

    pub fn fetch<T: DeserializeOwned + 'static>(self, request: ApiRequest) -> Call<T> {
        self.client().fetch(request)
    }

    pub fn fetch_list<T: DeserializeOwned + 'static>(self, request: ApiRequest) -> Call<Listed<T>> {
        let request = self.client().request_from(request);
        Box::pin(async move { self.read_list(&Answer::to(request).await?, decode::from_value).await })
    }

    pub fn take_prefetched_vehicles(self) -> Option<Vec<Vehicle>> {
        let listed: Listed<Vehicle> = self.take_prefetched().now_or_never()??.read().ok()?;
        Some(listed.entries)
    }

    pub async fn send(self, request: ApiRequest) -> Result<(), ApiError> {
        self.client().accepted(request.any_text()).await.map(drop)
    }
}
