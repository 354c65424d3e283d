//! Converts responses to the formats of the older backend.

use std::sync::atomic::{AtomicU64, Ordering};

use axum::Json;
use axum::body::{Body, to_bytes};
use axum::http::header::{ACCESS_CONTROL_ALLOW_ORIGIN, ACCESS_CONTROL_EXPOSE_HEADERS, CACHE_CONTROL, RETRY_AFTER};
use axum::http::{HeaderName, StatusCode};
use axum::response::{IntoResponse, Response};
use serde_json::{Map, Value, json};

use super::request::UNKNOWN_VEHICLE_FIELDS;
use super::{Call, stream, times};
use crate::api::X_RAFT_INDEX;

/// Headers that the older backend does not send.
const UNSAID: [HeaderName; 4] =
    [X_RAFT_INDEX, CACHE_CONTROL, ACCESS_CONTROL_ALLOW_ORIGIN, ACCESS_CONTROL_EXPOSE_HEADERS];

/// Converts the response to `call`. `bookings` counts the answered reservations.
pub(super) async fn as_it_was(call: &Call, answer: Response, bookings: &AtomicU64) -> Response {
    let (mut parts, body) = answer.into_parts();
    for name in UNSAID {
        parts.headers.remove(name);
    }
    if call.path.ends_with("/events/stream") && parts.status.is_success() {
        return Response::from_parts(parts, stream::plain(body));
    }
    let read = to_bytes(body, usize::MAX).await.unwrap_or_default();
    let json = serde_json::from_slice::<Value>(&read).ok();
    let (status, translated) = match (json, parts.status.is_success()) {
        (Some(json), true) => successful(call, parts.status, json, bookings),
        (json, false) => refused(call, parts.status, json.unwrap_or_default()),
        (None, true) => return Response::from_parts(parts, Body::from(read)),
    };
    let mut answer = match translated {
        Some(json) => (status, Json(json)).into_response(),
        None => status.into_response(),
    };
    if let Some(after) = parts.headers.remove(RETRY_AFTER) {
        answer.headers_mut().insert(RETRY_AFTER, after);
    }
    answer
}

/// The status and the body, if any.
type Shape = (StatusCode, Option<Value>);

fn successful(call: &Call, status: StatusCode, json: Value, bookings: &AtomicU64) -> Shape {
    let body = match call.parts() {
        (_, "/api/health") => json!({ "status": "UP" }),
        ("POST", "/api/auth/login") => without(json, &["token", "userName"]),
        ("POST", "/api/auth/register/user" | "/api/auth/register/provider") => {
            return (StatusCode::OK, Some(json!({ "success": true, "message": json["message"] })));
        }
        ("GET", "/api/admin/users") => each(json, |user| drop(user.remove("hasTemporaryPassword"))),
        ("GET", "/api/raft/status") => without(json, &["peers"]),
        ("GET", "/api/integrated/vehicles/{id}/seats") => each(json, seat),
        (_, route) if route.starts_with("/api/integrated/") && route.contains("vehicles") => each(json, vehicle),
        ("POST", "/reservations/" | "/reservations") => return (status, booked(bookings)),
        ("GET", route) if route.starts_with("/reservations") => each(json, reservation),
        ("GET", "/api/performance-test/status") => test_status(&json),
        ("GET", "/api/performance-test/current-results") => test_results(&json),
        _ => json,
    };
    (status, Some(body))
}

/// Converts an error to that of the older backend's framework, except for logins and registrations, which its own
/// code rejects.
fn refused(call: &Call, status: StatusCode, json: Value) -> Shape {
    let message = json.get("message").cloned().unwrap_or_default();
    match (call.parts(), status) {
        (("POST", "/api/auth/login"), StatusCode::UNAUTHORIZED) => {
            return (status, Some(json!({ "success": false, "message": message })));
        }
        (("POST", route), StatusCode::BAD_REQUEST | StatusCode::CONFLICT)
            if route.starts_with("/api/auth/register/") =>
        {
            return (StatusCode::OK, Some(json!({ "success": false, "message": message })));
        }
        _ => {}
    }
    // The older backend has no status for unknown outcomes and timeouts.
    let status = if status == StatusCode::GATEWAY_TIMEOUT { StatusCode::INTERNAL_SERVER_ERROR } else { status };
    let mut body = json!({
        "timestamp": times::stamp(),
        "status": status.as_u16(),
        "error": status.canonical_reason().unwrap_or("None"),
        "path": call.path,
    });
    let from_the_framework =
        [StatusCode::BAD_REQUEST, StatusCode::UNAUTHORIZED, StatusCode::NOT_FOUND, StatusCode::METHOD_NOT_ALLOWED];
    if !from_the_framework.contains(&status) {
        body["message"] = message;
    }
    (status, Some(body))
}

/// Applies `change` to an object, or to each object of a list.
fn each(json: Value, change: fn(&mut Map<String, Value>)) -> Value {
    match json {
        Value::Array(items) => items.into_iter().map(|item| each(item, change)).collect(),
        Value::Object(mut fields) => {
            change(&mut fields);
            Value::Object(fields)
        }
        other => other,
    }
}

fn without(json: Value, names: &[&str]) -> Value {
    match json {
        Value::Object(mut fields) => {
            fields.retain(|name, _| !names.contains(&name.as_str()));
            Value::Object(fields)
        }
        other => other,
    }
}

/// Converts a seat, which has a number and a flag for reservations.
fn seat(seat: &mut Map<String, Value>) {
    if let Some(label) = seat.remove("label") {
        seat.insert("seatNumber".into(), label);
    }
    if let Some(available) = seat.remove("available") {
        seat.insert("isReserved".into(), json!(available == json!(false)));
    }
}

/// Converts a vehicle: `published` is omitted when false, the price is a text, and the departure has no time zone.
fn vehicle(vehicle: &mut Map<String, Value>) {
    vehicle.retain(|field, _| !UNKNOWN_VEHICLE_FIELDS.contains(&field.as_str()));
    if vehicle.get("published") == Some(&json!(false)) {
        vehicle.remove("published");
    }
    if let Some(price) = vehicle.get_mut("price")
        && let Some(number) = price.as_f64()
    {
        *price = json!(format!("{number:.2}"));
    }
    without_zone(vehicle, "departureTime");
}

/// Converts a reservation, which has none of the optional fields but its time, and calls the status of a booked seat differently.
fn reservation(reservation: &mut Map<String, Value>) {
    const KNOWN: [&str; 7] = ["id", "userId", "providerId", "vehicleId", "seatId", "status", "createdAt"];
    reservation.retain(|field, _| KNOWN.contains(&field.as_str()));
    if let Some(status) = reservation.get_mut("status")
        && *status == json!("COMMITTED")
    {
        *status = json!("CONFIRMED");
    }
    without_zone(reservation, "createdAt");
}

fn without_zone(fields: &mut Map<String, Value>, name: &str) {
    if let Some(time) = fields.get_mut(name)
        && let Some(local) = time.as_str().and_then(times::to_local)
    {
        *time = Value::String(local);
    }
}

/// Some older backends answer a reservation with an empty body, others with a flag. Here the two alternate.
fn booked(bookings: &AtomicU64) -> Option<Value> {
    let before = bookings.fetch_add(1, Ordering::Relaxed);
    (!before.is_multiple_of(2)).then(|| json!({ "success": true }))
}

fn test_status(status: &Value) -> Value {
    let mut body = json!({ "isRunning": status["running"] });
    for name in ["testId", "progress"] {
        if let Some(value) = status.get(name) {
            body[name] = value.clone();
        }
    }
    body
}

/// Converts the results to single numbers from the last measured second, or 0 without a measurement. Rates are
/// fractions and durations milliseconds.
fn test_results(results: &Value) -> Value {
    let metrics = &results["metrics"];
    let last = |name: &str| metrics[name].as_array().and_then(|all| all.last()).and_then(Value::as_f64).unwrap_or(0.0);
    let count = |name: &str| results["counts"][name].as_f64().unwrap_or(0.0);
    json!({
        "vcubeLatency": last("vcubeLatency"),
        "raftConsensusTime": last("raftConsensusTime"),
        "throughput": last("throughput"),
        "successRate": count("committed") / count("attempted").max(1.0),
        "duration": results["duration"].as_f64().map_or(0, |seconds| (seconds * 1_000.0).round() as u64),
        "completed": results["completed"],
        "testId": results["testId"],
        "configuration": results["configuration"],
    })
}
