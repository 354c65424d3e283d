//! The record of a gateway. It is public, so the request has no token.

use std::pin::pin;
use std::time::Duration;

use futures_util::future::{Either, select};
use gloo_net::http::RequestBuilder;
use status_record::{CLOCK_HEADER, FORMAT, PATH, Page};
use web_sys::{AbortController, RequestCache};

use super::Runtime;
use super::client::{self, AbortOnDrop, fetched, whole_body};

pub(crate) enum StatusAnswer {
    /// With the time on the gateway's clock, unless a proxy has removed it.
    Page(Page, Option<u64>),
    /// The server keeps no record that this version can read.
    Unsupported,
    Silent,
}

/// Requests the latest page, or the one `before` an entry. The browser revalidates its copy with the `ETag`.
pub(crate) async fn gateway_status(origin: &str, before: Option<u64>, timeout: Duration) -> StatusAnswer {
    let query = before.map(|number| format!("?before={number}")).unwrap_or_default();
    let guard = AbortOnDrop(AbortController::new().ok());
    let asked = async {
        let signal = guard.0.as_ref().map(AbortController::signal);
        let request = RequestBuilder::new(&format!("{origin}{PATH}{query}"));
        let answer =
            fetched(request.cache(RequestCache::NoCache).abort_signal(signal.as_ref()).build().ok()?).await.ok()?;
        if !matches!(answer.status(), 200 | 404) {
            return None;
        }

        let clock_ms = answer.headers().get(CLOCK_HEADER).and_then(|ms| ms.parse().ok());
        Some(match serde_json::from_slice::<Page>(&whole_body(&answer).await?) {
            Ok(page) if page.format == FORMAT => StatusAnswer::Page(page, clock_ms),
            _ => StatusAnswer::Unsupported,
        })
    };
    match select(pin!(asked), client::Page::default().sleep(timeout)).await {
        Either::Left((Some(answer), _)) => answer,
        _ => StatusAnswer::Silent,
    }
}
