//! The record of a gateway. It is public, so the request has no token.

use std::pin::pin;
use std::time::{Duration, UNIX_EPOCH};

use futures_util::future::{Either, select};
use gloo_net::http::RequestBuilder;
use status_record::{CLOCK_HEADER, FORMAT, PATH, Page};
use web_sys::{AbortController, RequestCache};

use super::Runtime;
use super::client::{self, AbortOnDrop, fetched, whole_body};

pub(crate) enum StatusAnswer {
    /// A page of the record, with the time on the gateway's clock unless a proxy has removed the headers that tell it.
    Page(Box<Page>, Option<u64>),
    /// The server keeps no record that this version can read.
    Unsupported,
    /// There was no usable response in time.
    Silent,
}

/// Requests the latest page, or the one `before` an entry. The browser revalidates its copy with the `ETag`.
pub(crate) async fn gateway_status(origin: &str, before: Option<u64>, timeout: Duration) -> StatusAnswer {
    let url = match before {
        Some(number) => format!("{origin}{PATH}?before={number}"),
        None => format!("{origin}{PATH}"),
    };

    let abort_guard = AbortOnDrop(AbortController::new().ok());
    let fetching = pin!(fetch_status(&url, abort_guard.0.as_ref()));
    match select(fetching, client::Page::default().sleep(timeout)).await {
        Either::Left((Some(answer), _)) => answer,
        _ => StatusAnswer::Silent,
    }
}

/// Returns `None` if there is no complete response, or one that may be different next time.
async fn fetch_status(url: &str, controller: Option<&AbortController>) -> Option<StatusAnswer> {
    let signal = controller.map(AbortController::signal);
    let request = RequestBuilder::new(url).cache(RequestCache::NoCache).abort_signal(signal.as_ref()).build().ok()?;
    let response = fetched(request).await.ok()?;
    if !matches!(response.status(), 200 | 401 | 403 | 404) {
        return None;
    }

    let clock_ms = clock_ms(|name| response.headers().get(name));
    let body = whole_body(&response).await?;
    match serde_json::from_slice::<Page>(&body) {
        Ok(page) if page.format == FORMAT => Some(StatusAnswer::Page(Box::new(page), clock_ms)),
        _ => Some(StatusAnswer::Unsupported),
    }
}

/// Returns the gateway's time. A proxy that passes on only the standard headers leaves the second, whose middle is off the least.
fn clock_ms(header: impl Fn(&str) -> Option<String>) -> Option<u64> {
    let of_date = || {
        let since_1970 = httpdate::parse_http_date(&header("date")?).ok()?.duration_since(UNIX_EPOCH).ok()?;
        Some(since_1970.as_secs() * 1_000 + 500)
    };
    header(CLOCK_HEADER).and_then(|ms| ms.parse().ok()).or_else(of_date)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Regression test: the last booking was "10 min ago", because the browser's clock was ahead.
    #[test]
    fn the_date_of_a_response_stands_in_for_the_clock_of_its_gateway() {
        let with = |clock: Option<&str>, date: &str| {
            clock_ms(|name| if name == CLOCK_HEADER { clock.map(str::to_owned) } else { Some(date.to_owned()) })
        };

        let date = "Thu, 01 Jan 1970 00:00:07 GMT";
        assert_eq!([with(Some("123"), date), with(None, date), with(None, "soon")], [Some(123), Some(7_500), None]);
    }
}
