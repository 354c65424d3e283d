//! The service in a browser: the only folder under `api_service` that uses browser APIs.

mod gateway_status;
mod own_file;
pub mod stream;

use failover_client::http::Runtime;
use failover_client::internal::browser as client;

#[doc(hidden)]
pub use crate::compat::browser::*;
#[doc(hidden)]
pub use client::{Fetch, Page, Reach, local_network, pause, test_node};
pub(crate) use gateway_status::{StatusAnswer, gateway_status};
pub use own_file::own_file;
pub(crate) use own_file::{gateway_report, own_json, stored_file};

use super::failover::Duration;
use super::{ApiService, HEALTH_PATH, Options, address};

/// The key of the pending writes in the tab's session storage.
pub(crate) const PENDING_WRITES: &str = "vcube-raft.pending-writes";

/// Creates the page's service on the browser's `fetch`, clock and random numbers.
pub fn connect(options: impl FnOnce(u64) -> Options) -> ApiService {
    let page = Page::default();
    let seed = page.random() as u64;
    let api = ApiService::with_transport(options(seed), Fetch, page);

    api.keep_writes_in(Box::new(client::SessionStore(PENDING_WRITES)));
    client::follow_network(&api.client());
    api
}

/// Returns the URL of the script `name`, which is in the same folder as the application's own script.
pub fn url_beside_application(name: &str) -> String {
    let document = web_sys::window().and_then(|window| window.document());
    let link = document.and_then(|document| document.query_selector("link[rel=modulepreload]").ok().flatten());
    let application = link.and_then(|link| link.get_attribute("href")).unwrap_or_default();

    let folder = application.rsplit_once('/').map_or("", |(folder, _)| folder);
    format!("{folder}/{name}")
}

/// Requests the health of `base` without the right to read the response. This distinguishes a node that only CORS forbids
/// from one that cannot be reached.
pub async fn reach(base: &str, timeout: Duration) -> Reach {
    client::reach(address::at(base, HEALTH_PATH), timeout).await
}
