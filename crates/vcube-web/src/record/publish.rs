//! Serves `/status.json`.

use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::sync::{Arc, Mutex};

use axum::http::StatusCode;
use axum::http::header::{CACHE_CONTROL, CONTENT_TYPE, ETAG, IF_NONE_MATCH, VARY};
use axum::http::request::Parts;
use axum::response::{IntoResponse as _, Response};
use serde_json::json;
use status_record::{CLOCK_HEADER, Page};

use super::content::{Content, MINUTE_MS};
use crate::failure::Failure;
use crate::gateway::compression;
use crate::observer::Observer;
use crate::{clock, headers, locked};

/// The number of ended entries on the page that `/admin` polls, and on each earlier one.
const LATEST: usize = 30;
const EARLIER: usize = 1_000;
const DAY_MS: u64 = 24 * 60 * MINUTE_MS;

pub async fn respond(observer: &Mutex<Observer>, request: &Parts) -> Response {
    let body = match body(observer, request.uri.query().unwrap_or_default()) {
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

fn body(observer: &Mutex<Observer>, query: &str) -> Result<String, Failure> {
    let observer = locked(observer);
    let content = Arc::clone(&observer.record.as_ref().ok_or(Failure::NoSuchCall)?.content);
    let bookings = observer.status().bookings.as_str().to_owned();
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
    let page = Page { bookings, ..locked(&content).page(before, count) };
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
