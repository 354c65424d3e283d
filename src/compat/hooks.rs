//! The hooks that `data` has taken over, or that no page needs any more.

use std::time::Duration;

pub use super::near::use_near;
use crate::api_service::endpoints::listed::Partial;
use crate::api_service::{ApiError, ApiService};
use crate::data::Query;
pub use crate::data::{Freshness, Remote, RequestState};

pub fn use_remote<T, Fut>(pause_ms: u32, fetch: impl Fn(ApiService) -> Fut + 'static) -> Remote<T>
where
    T: PartialEq + Send + Sync + 'static,
    Fut: Future<Output = Result<T, ApiError>> + 'static,
{
    Query::new(fetch).every(Duration::from_millis(pause_ms.into())).start()
}

pub fn use_partial<T, Fut>(pause_ms: u32, fetch: impl Fn(ApiService) -> Fut + 'static) -> Remote<T>
where
    T: PartialEq + Send + Sync + 'static,
    Fut: Future<Output = Result<Partial<T>, ApiError>> + 'static,
{
    Query::of_lists(fetch).every(Duration::from_millis(pause_ms.into())).start()
}
