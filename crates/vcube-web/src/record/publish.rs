//! Serves `/status.json`.

use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::sync::{Arc, Mutex};

use axum::http::StatusCode;
use axum::http::header::{CACHE_CONTROL, CONTENT_TYPE, ETAG, IF_NONE_MATCH, VARY};
use axum::http::request::Parts;
use axum::response::{IntoResponse as _, Response};
use monitor::Status;
use serde_json::json;
use status_record::{CLOCK_HEADER, Page};

use super::content::{Content, MINUTE_MS};
use crate::failure::Failure;
use crate::gateway::compression;
use crate::observer::{Observer, TurnedAway};
use crate::{clock, headers, locked, siblings};

/// The number of ended entries on the page that `/admin` polls, and on each earlier one.
const LATEST: usize = 30;
const EARLIER: usize = 1_000;
const DAY_MS: u64 = 24 * 60 * MINUTE_MS;

pub async fn respond(observer: &Mutex<Observer>, turned_away: TurnedAway, request: &Parts) -> Response {
    let body = match body(observer, turned_away, request.uri.query().unwrap_or_default()) {
        Ok(body) => body,
        Err(failure) => return failure.response(),
    };

    let now_ms = locked(observer).record.as_ref().map_or_else(clock::now_ms, |record| record.ms(clock::now()));
    let mut hasher = DefaultHasher::new();
    body.hash(&mut hasher);
    let tag = format!("\"{:016x}\"", hasher.finish());
    let common = (
        [(CACHE_CONTROL, "no-cache"), (VARY, "accept-encoding")],
        [(ETAG, format!("W/{tag}"))],
        [(CLOCK_HEADER, now_ms)],
    );
    if headers::entries(&request.headers, &IF_NONE_MATCH).any(|known| known.trim_start_matches("W/") == tag) {
        return (StatusCode::NOT_MODIFIED, common, ()).into_response();
    }

    let response = (common, [(CONTENT_TYPE, "application/json")], body).into_response();
    if headers::accepts(&request.headers, "gzip") && compression::is_suitable(&response) {
        return compression::gzip(response).await;
    }
    response
}

fn body(observer: &Mutex<Observer>, turned_away: TurnedAway, query: &str) -> Result<String, Failure> {
    let observer = locked(observer);
    let record = observer.record.as_ref().ok_or(Failure::NoSuchCall)?;
    let (content, last_booking_anywhere) = (Arc::clone(&record.content), record.last_booking_anywhere());
    let Status { bookings, unserved, .. } = *observer.status();
    let suspected = observer.status().suspected();
    let (ids, reaches_node) = (observer.ids().to_vec(), observer.reaches_node());
    drop(observer);

    let number = |name: &str| {
        let value = url::form_urlencoded::parse(query.as_bytes()).find(|(key, _)| key == name);
        let number = value.map(|(_, value)| value.parse::<u64>()).transpose();
        number.map_err(|_| Failure::Malformed("`before` and `minutesFrom` have to be whole numbers"))
    };
    if let Some(from_ms) = number("minutesFrom")? {
        return Ok(minutes(&locked(&content), from_ms));
    }

    let (before, count) = number("before")?.map_or((u64::MAX, LATEST), |before| (before, EARLIER));
    let process = Some(*siblings::PROCESS);
    let page = Page {
        process,
        ids,
        bookings: bookings.as_str().to_owned(),
        unserved,
        suspected,
        reaches_node,
        is_full: turned_away.is_full,
        refuses_pages: turned_away.refuses_pages,
        last_booking_anywhere,
        ..locked(&content).page(before, count)
    };
    Ok(serde_json::to_string(&page).unwrap_or_default())
}

/// Returns the attempts in the 24 hours after `from_ms`. How many have succeeded is the site's own business.
fn minutes(content: &Content, from_ms: u64) -> String {
    let later = content.minutes.range(content.minutes.partition_point(|(at, _)| *at < from_ms)..);
    let minutes = later.take_while(|(at, _)| at - from_ms < DAY_MS).map(|(at, attempts)| {
        json!({ "at": at, "booked": attempts.succeeded > 0, "refused": attempts.refused, "failed": attempts.failed })
    });
    json!({ "minutes": minutes.collect::<Vec<_>>() }).to_string()
}

#[cfg(test)]
mod tests {
    use status_record::Entry;

    use super::*;
    use crate::attempts::Attempts;
    use crate::record::Record;
    use crate::testing::{get, nodes};

    fn with_entries(count: usize) -> Mutex<Observer> {
        let record = Record::open(None);
        locked(&record.content).ended = vec![Entry::default(); count].into();
        Mutex::new(Observer::new(Some(record)))
    }

    #[test]
    fn the_latest_page_is_short_and_an_earlier_one_is_long() {
        let observer = with_entries(1_500);
        let part = |query| {
            let page: Page = serde_json::from_str(&body(&observer, TurnedAway::default(), query).unwrap()).unwrap();
            (page.first, page.ended.len())
        };

        assert_eq!(["", "x=1&before=1470", "before=470"].map(part), [(1_470, 30), (470, 1_000), (0, 470)]);
    }

    #[test]
    fn a_page_has_the_last_booking_that_the_gateway_has_heard_of() {
        let observer = with_entries(0);
        locked(&observer).record.as_mut().unwrap().booked_anywhere_at = Some(clock::now());

        let page: serde_json::Value =
            serde_json::from_str(&body(&observer, TurnedAway::default(), "").unwrap()).unwrap();
        assert!(page["lastBooking"].is_null() && page["lastBookingAnywhere"].is_u64(), "{page}");
    }

    #[test]
    fn a_page_says_whether_the_gateway_reaches_any_node() {
        for (report, is_reached) in [(Some(json!({})), true), (None, false)] {
            let (observer, nodes) = (with_entries(0), nodes("http://a"));
            nodes[0].hear(&[report]);
            locked(&observer).review_if_due(&nodes, &[], Default::default);

            let page: serde_json::Value =
                serde_json::from_str(&body(&observer, TurnedAway::default(), "").unwrap()).unwrap();
            assert_eq!(page["reachesNode"], is_reached);
        }
    }

    #[test]
    fn the_minutes_of_one_day_tell_refusals_and_failures_but_only_whether_any_booking_has_succeeded() {
        let mut content = Content::default();
        let attempts = |succeeded| Attempts { succeeded, refused: 2, failed: 3 };
        content.minutes = [(0, 1), (MINUTE_MS, 1), (DAY_MS, 0), (DAY_MS + MINUTE_MS, 1)]
            .map(|(at, succeeded)| (at, attempts(succeeded)))
            .into();

        let expected = json!({ "minutes": [
            { "at": 60_000, "booked": true, "refused": 2, "failed": 3 },
            { "at": 86_400_000, "booked": false, "refused": 2, "failed": 3 },
        ] });
        assert_eq!(minutes(&content, MINUTE_MS), expected.to_string());
    }

    #[tokio::test]
    async fn a_page_has_the_time_of_the_record_and_is_sent_again_once_it_has_changed() {
        let observer = with_entries(30);
        locked(&observer).record.as_mut().unwrap().clock = status_record::RecordClock::new(0, clock::now());
        let first = respond(&observer, TurnedAway::default(), &get("/status.json", &[])).await;
        let header = |name: &str| first.headers()[name].to_str().unwrap();
        assert!(header(CLOCK_HEADER).parse::<u64>().unwrap() < DAY_MS);
        assert_eq!((header("cache-control"), first.headers().get("content-encoding")), ("no-cache", None));

        let again = get("/status.json", &[("if-none-match", header("etag")), ("accept-encoding", "gzip")]);
        assert_eq!(respond(&observer, TurnedAway::default(), &again).await.status(), 304);

        let changed = respond(&with_entries(31), TurnedAway::default(), &again).await;
        assert_eq!(changed.status(), 200);
        assert_eq!(changed.headers()["content-encoding"], "gzip");
    }
}
