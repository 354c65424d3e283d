//! Tests the HTTP contract as the application reads and writes it: bodies of the newer and the older backend, invalid
//! bodies, and outgoing requests.
//!
//! Each file in `tests/fixtures` contains bodies of one endpoint. `newer` and `older` have to be accepted. Each body
//! in `wrong` has to be rejected with an error that names the path and the field; an invalid entry of a list has to
//! be omitted and reported.

#![allow(clippy::expect_used, reason = "tests fail by panicking")]

#[allow(dead_code)]
#[path = "service/scripted.rs"]
mod scripted;

use std::fs;
use std::future::Future;
use std::path::Path;
use std::rc::Rc;
use std::sync::Arc;

use failover_client::http::Request;
use scripted::{Stage, healthy_with, json};
use serde_json::Value;
use vcube_raft_frontend::api_service::endpoints::auth::{Login, ProviderRegistration, UserRegistration, UserRole};
use vcube_raft_frontend::api_service::endpoints::cluster::{ClusterView, Elected, NodeAnswer};
use vcube_raft_frontend::api_service::endpoints::fleet::VehicleFields;
use vcube_raft_frontend::api_service::endpoints::listed::Listed;
use vcube_raft_frontend::api_service::endpoints::reservations::{NewReservation, ReservationStatus};
use vcube_raft_frontend::api_service::endpoints::wire::WireTime;
use vcube_raft_frontend::api_service::{ApiError, ApiService, Identity};
use vcube_raft_frontend::time::Moment;

fn fixture(name: &str) -> Value {
    let path = Path::new("tests/fixtures").join(format!("{name}.json"));
    let text = fs::read_to_string(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
    serde_json::from_str(&text).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

/// Returns the result of `call` for this answer, and the first request that it sent.
fn answered<T, Fut>(status: u16, body: &str, call: impl FnOnce(ApiService) -> Fut) -> (Result<T, ApiError>, Request)
where
    T: 'static,
    Fut: Future<Output = Result<T, ApiError>> + 'static,
{
    let mut stage = Stage::new(1);
    stage.script(0, healthy_with(json(status, body)));
    stage.api.identify(Some(Identity { user_id: "p-71".into(), role: "PROVIDER".into(), token: Some("t0k3n".into()) }));
    let call = call(stage.api);
    let result = stage.run(call);
    let request = stage.requests().into_iter().next().expect("a request was sent");
    (result, request)
}

/// Returns each invalid body with the text that the error has to contain.
fn wrong_bodies(bodies: &Value) -> Vec<(String, String)> {
    let wrong = bodies["wrong"].as_array().expect("a list of wrong bodies");
    let names = |wrong: &Value| wrong["names"].as_str().expect("the field that the error names").to_owned();
    wrong.iter().map(|wrong| (wrong["body"].to_string(), names(wrong))).collect()
}

/// Parses `newer` and `older` of a fixture.
fn read_both<T, Fut>(name: &str, path: &str, call: impl Fn(ApiService) -> Fut) -> [T; 2]
where
    T: 'static,
    Fut: Future<Output = Result<T, ApiError>> + 'static,
{
    let bodies = fixture(name);
    ["newer", "older"].map(|shape| {
        let (result, request) = answered(200, &bodies[shape].to_string(), &call);
        assert_eq!(request.url(), format!("http://node-0.test{path}"), "{name}");
        result.unwrap_or_else(|error| panic!("{name}, {shape}: {error}"))
    })
}

fn assert_names(error: Option<&ApiError>, path: &str, names: &str, body: &str) {
    match error {
        Some(ApiError::Decode { path: reported, detail }) => {
            assert_eq!(reported, path, "{body}");
            assert!(detail.contains(names), "{names:?} is not in {detail:?}, of {body}");
        }
        other => panic!("{body} gave {other:?}"),
    }
}

/// Parses `newer` and `older` of a fixture, and checks that every `wrong` body is rejected with its path and field.
fn read_all<T, Fut>(name: &str, path: &str, call: impl Fn(ApiService) -> Fut) -> [T; 2]
where
    T: std::fmt::Debug + 'static,
    Fut: Future<Output = Result<T, ApiError>> + 'static,
{
    for (body, names) in wrong_bodies(&fixture(name)) {
        assert_names(answered(200, &body, &call).0.err().as_ref(), path, &names, &body);
    }
    read_both(name, path, call)
}

/// Parses the lists `newer` and `older` of a fixture completely. Each `wrong` one has an invalid entry, which has to
/// be named, or is not a list.
fn read_lists<T, Fut>(name: &str, path: &str, call: impl Fn(ApiService) -> Fut) -> [Vec<T>; 2]
where
    T: std::fmt::Debug + 'static,
    Fut: Future<Output = Result<Listed<T>, ApiError>> + 'static,
{
    for (body, names) in wrong_bodies(&fixture(name)) {
        match answered(200, &body, &call).0 {
            Ok(Listed { entries, unreadable: Some(unreadable), .. }) => {
                assert!(unreadable.first.to_string().contains(&names), "{names:?} is not in {unreadable:?}, of {body}");
                assert_eq!((unreadable.count, unreadable.total), (1, entries.len() + 1), "{body}");
            }
            other => assert_names(other.err().as_ref(), path, &names, &body),
        }
    }
    read_both(name, path, call).map(|listed| {
        assert_eq!(listed.unreadable, None, "{name}");
        listed.entries
    })
}

#[test]
fn a_login_is_read_with_and_without_a_token() {
    let [newer, older]: [Login; 2] = read_all("login", "/api/auth/login", |api| api.login("a@b.fr", "secret"));
    assert_eq!((newer.role, newer.user_id.as_str()), (UserRole::Provider, "p-71"));
    assert_eq!((newer.user_name.as_deref(), newer.token.is_some()), (Some("Paul Gagnon"), true));
    assert_eq!((older.role, older.user_id.as_str(), older.token), (UserRole::Admin, "1", None));
}

fn user() -> UserRegistration {
    UserRegistration { email: "a@b.fr".into(), password: "secret".into(), full_name: "Ana".into(), phone: "1".into() }
}

fn provider() -> ProviderRegistration {
    ProviderRegistration {
        email: "a@b.fr".into(),
        password: "secret".into(),
        contact_name: "Ana".into(),
        phone: "1".into(),
        company_name: "Cars".into(),
        description: "Buses".into(),
    }
}

fn key() -> Arc<str> {
    Arc::from("key-of-the-action")
}

#[test]
fn a_registration_is_read_and_a_refusal_in_a_200_is_a_refusal() {
    read_all("registration", "/api/auth/register/user", |api| async move { api.register_user(user(), &key()).await });
    read_all("registration", "/api/auth/register/provider", |api| async move {
        api.register_provider(provider(), &key()).await
    });
    let body = fixture("registration")["refused_in_a_200"].to_string();
    let (result, _) = answered(200, &body, |api| async move { api.register_user(user(), &key()).await });
    let message = Some("Email already exists".to_owned());
    assert_eq!(result, Err(ApiError::Refused { status: 200, code: None, message }), "only a 409 means taken");
}

#[test]
fn a_registration_carries_the_key_of_the_action_and_nothing_that_says_who_asks() {
    let (_, request) =
        answered(201, r#"{"success":true}"#, |api| async move { api.register_provider(provider(), &key()).await });
    let header = |name: &str| request.header(name);
    assert_eq!(header("Idempotency-Key"), Some("key-of-the-action"));
    assert_eq!(header("Authorization"), None);
    let body: Value = serde_json::from_slice(request.body().unwrap_or_default()).expect("a JSON body");
    for field in ["email", "password", "contactName", "phone", "companyName", "description"] {
        assert!(body[field].is_string(), "{field} is missing in {body}");
    }
}

#[test]
fn providers_are_read() {
    let [newer, older] = read_lists("providers", "/api/integrated/providers", ApiService::providers);
    assert_eq!(newer[0].company_name.as_deref(), Some("Navettes du Fleuve"));
    assert_eq!((older[0].id.as_str(), older[0].company_name.as_deref()), ("71", None));
}

#[test]
fn vehicles_are_read_one_and_many_with_ids_of_both_kinds() {
    let [newer, older] = read_lists("vehicles", "/api/integrated/vehicles", ApiService::vehicles);
    assert_eq!((newer[0].capacity, newer[0].price), (56, Some(34.5)));
    assert_eq!((older[0].id.as_str(), older[0].provider_id.as_str()), ("12", "3"));
    assert_eq!(
        (older[1].departure.as_deref(), older[1].departure_time.clone()),
        (None, Some(WireTime::Text("tous les matins".into())))
    );
    let path = "/api/integrated/providers/p%2F71/vehicles";
    read_lists("vehicles", path, |api| async move { api.vehicles_of("p/71").await });
    read_all("vehicle", "/api/integrated/vehicles/v-1", |api| async move { api.own_vehicle("v-1").await });
}

#[test]
fn seats_are_read_and_a_label_may_be_a_number() {
    let path = "/api/integrated/vehicles/v-1/seats";
    let [newer, older] = read_lists("seats", path, |api| async move { api.seats("v-1").await });
    assert_eq!((newer[1].label.as_str(), newer[1].available), ("1B", false));
    assert_eq!(older[0].label, "7");
    let (_, public) = answered(200, "[]", |api| async move { api.seats("v-1").await });
    let (_, own) = answered(200, "[]", |api| async move { api.own_seats("v-1").await });
    let says_who = |request: &Request| request.header("Authorization").is_some();
    assert_eq!((says_who(&public), says_who(&own)), (false, true), "own seats need a token");
}

#[test]
fn reservations_are_read_with_times_of_both_kinds() {
    let [newer, older] = read_lists("reservations", "/reservations/", ApiService::reservations);
    let statuses: Vec<ReservationStatus> = newer.iter().map(|reservation| reservation.status.clone()).collect();
    assert_eq!(statuses, [ReservationStatus::Committed, ReservationStatus::Cancelled, ReservationStatus::Rejected]);
    assert_eq!(older[0].created_at, Some(Moment(1_777_622_400_000.0)));
    assert_eq!(older[1].created_at, None);
    read_lists("reservations", "/reservations/byUser/u-9", |api| async move { api.reservations_of("u-9").await });
    let wanted = || NewReservation {
        user_id: "u-9".into(),
        provider_id: "p-71".into(),
        vehicle_id: "v-1".into(),
        seat_id: "v-1-1A".into(),
    };
    read_all("reservation", "/reservations/", |api| async move { api.reserve(wanted(), &key()).await });
}

/// Regression test: a booking was reported as an error because of the format of its time, and departures were hidden because
/// of that of their price.
#[test]
fn a_time_or_a_price_in_an_unknown_format_is_missing_and_hides_nothing_else() {
    let listed = |field: &str, value: &str, body: &str| {
        let mut body: Value = serde_json::from_str(body).expect("JSON");
        body[0][field] = value.into();
        body.to_string()
    };
    let reservations = fixture("reservations")["newer"].to_string();
    for (time, expected) in [("24/12/2026 10:00", None), ("", None), ("1777622400", Some(1_777_622_400_000.0))] {
        let body = listed("createdAt", time, &reservations);
        let read = answered(200, &body, ApiService::reservations).0.expect("a list");
        assert_eq!((read.unreadable, read.entries[0].created_at.map(|at| at.0)), (None, expected), "{time:?}");
    }
    let vehicles = fixture("vehicles")["newer"].to_string();
    for price in ["", "34,50", "free"] {
        let read = answered(200, &listed("price", price, &vehicles), ApiService::vehicles).0.expect("a list");
        assert_eq!((read.unreadable, read.entries[0].price), (None, None), "{price:?}");
    }
}

#[test]
fn figures_of_the_cluster_are_read_and_what_is_not_measured_is_absent() {
    let [newer, older] = read_all("admin_stats", "/api/admin/stats", ApiService::admin_stats);
    assert_eq!((newer.total_seats, newer.average_processing_time), (Some(260), Some(4.25)));
    assert_eq!((older.total_seats, older.average_processing_time), (None, None));
    let [newer, older] = read_lists("top_providers", "/api/admin/charts/top-providers", ApiService::top_providers);
    assert_eq!((newer[0].provider_id.as_str(), older[0].provider_id.as_str()), ("p-71", "3"));
    let [newer, older] = read_all("raft_metrics", "/api/metrics/raft/current", ApiService::raft_metrics);
    assert_eq!((newer.current_leader.as_deref(), older.current_leader.as_deref()), (Some("2"), Some("node-2")));
    let path = "/api/metrics/reservations/current";
    let [newer, older] = read_all("reservation_metrics", path, ApiService::reservation_metrics);
    assert_eq!((newer.success_rate, older.success_rate), (Some(92.5), None));
    let [newer, older] = read_all("dashboard_metrics", "/api/metrics/dashboard", ApiService::dashboard_metrics);
    assert_eq!((newer.reservations.total_reservations, older.reservations.total_reservations), (Some(40), None));
}

/// Sends a write whose answer is irrelevant, and returns the request.
fn sent<Fut>(call: impl FnOnce(ApiService) -> Fut) -> Request
where
    Fut: Future<Output = Result<(), ApiError>> + 'static,
{
    let (result, request) = answered(200, "", call);
    assert_eq!(result, Ok(()), "{}: a body is not required", request.url());
    request
}

#[test]
fn every_write_goes_to_its_path_by_its_method() {
    let fields =
        || VehicleFields { provider_id: "p-71".into(), name: "Bus".into(), capacity: 12, ..Default::default() };
    let writes = [
        (sent(|api| async move { api.create_vehicle(&fields(), &key()).await }), ("POST", "/api/integrated/vehicles")),
        (
            sent(|api| async move { api.update_vehicle("v-1", &fields(), &key()).await }),
            ("PUT", "/api/integrated/vehicles/v-1"),
        ),
        (
            sent(|api| async move { api.delete_vehicle("v-1", "p-71").await.map(drop) }),
            ("DELETE", "/api/integrated/vehicles/v-1"),
        ),
        (
            sent(|api| async move { api.set_vehicle_published("v-1", true).await }),
            ("POST", "/api/integrated/vehicles/v-1/publish"),
        ),
        (
            sent(|api| async move { api.set_vehicle_published("v-1", false).await }),
            ("POST", "/api/integrated/vehicles/v-1/unpublish"),
        ),
        (
            sent(|api| async move { api.cancel_reservation("r 5", None).await.map(drop) }),
            ("PUT", "/reservations/r%205/cancel"),
        ),
        (
            sent(|api| async move { api.delete_reservation("r-5", None).await.map(drop) }),
            ("DELETE", "/reservations/r-5"),
        ),
    ];
    for (request, (method, path)) in writes {
        assert_eq!((request.method(), request.url()), (method, format!("http://node-0.test{path}").as_str()));
        let has = |name: &str| request.header(name).is_some();
        // Also if repeating is harmless: the late copy of an "unpublish" would undo the "publish" that followed it.
        assert!(has("Idempotency-Key") && has("Authorization"), "{path}");
    }
}

#[test]
fn what_is_not_said_of_a_vehicle_is_not_sent_but_whether_it_is_on_offer_always_is() {
    let fields = VehicleFields { provider_id: "p-71".into(), name: "Bus".into(), capacity: 12, ..Default::default() };
    let request = sent(|api| async move { api.create_vehicle(&fields, &key()).await });
    let body: Value = serde_json::from_slice(request.body().unwrap_or_default()).expect("a JSON body");
    let mut names: Vec<&str> = body.as_object().expect("an object").keys().map(String::as_str).collect();
    names.sort_unstable();
    assert_eq!(names, ["capacity", "licensePlate", "make", "model", "name", "providerId", "published"]);
}

#[test]
fn a_refusal_keeps_its_status_its_code_and_the_words_of_the_node() {
    let body = r#"{"error":"seats_reserved","message":"A seat is reserved."}"#;
    let (result, _) = answered(409, body, |api| async move { api.delete_vehicle("v-1", "p-71").await });
    let (code, message) = (Some("seats_reserved".to_owned()), Some("A seat is reserved.".to_owned()));
    assert_eq!(result, Err(ApiError::Refused { status: 409, code, message }));
    let (result, _) = answered(404, "<h1>Not found</h1>", |api| async move { api.cancel_reservation("1", None).await });
    assert_eq!(result, Err(ApiError::Refused { status: 404, code: None, message: None }));
}

#[test]
fn what_older_backends_write_is_read() {
    let vehicles = r#"[{"id":1,"providerId":2,"capacity":42.0,"price":"12.50","departureTime":1777622400000},
        {"id":2,"providerId":2,"capacity":"1.2E2","published":null,"price":null},
        {"id":3,"providerId":2,"capacity":"many"}, null]"#;
    let (listed, _) = answered(200, vehicles, ApiService::vehicles);
    let Ok(Listed { entries, unreadable: Some(unreadable), .. }) = listed else { panic!("{listed:?}") };
    let read: Vec<_> = entries.iter().map(|vehicle| (vehicle.capacity, vehicle.price, vehicle.published)).collect();
    assert_eq!(read, [(42, Some(12.5), false), (120, None, false)]);
    assert_eq!(entries[0].leaves_at(), Some(Moment(1_777_622_400_000.0)));
    assert_eq!((unreadable.count, unreadable.total, unreadable.first.path.as_str()), (2, 4, "[2].capacity"));

    let seats = r#"[{"id":1,"vehicleId":2,"seatNumber":7,"isReserved":true},{"id":2,"vehicleId":2,"seatNumber":"8"},
        {"id":3,"vehicleId":2,"label":"9","seatNumber":"x","reserved":false}]"#;
    let (listed, _) = answered(200, seats, |api| async move { api.seats("2").await });
    let seats: Vec<_> = listed.into_iter().flat_map(|listed| listed.entries).collect();
    let seats: Vec<_> = seats.iter().map(|seat| (seat.label.as_str(), seat.available)).collect();
    assert_eq!(seats, [("7", false), ("8", false), ("9", true)]);

    let (listed, _) = answered(200, "null", ApiService::reservations);
    assert_eq!(listed.map(|listed| listed.entries.len()), Ok(0), "null is an empty list");
}

#[test]
fn a_word_that_the_contract_does_not_know_is_shown_as_it_came() {
    let body = r#"[{"id":1,"userId":1,"providerId":1,"vehicleId":1,"seatId":1,"status":"CONFIRMED"}]"#;
    let (listed, _) = answered(200, body, ApiService::reservations);
    let words: Vec<_> = listed.iter().flat_map(|listed| &listed.entries).map(|made| made.status.as_str()).collect();
    assert_eq!(words, ["CONFIRMED"]);
}

fn wanted() -> NewReservation {
    NewReservation { user_id: "9".into(), provider_id: "3".into(), vehicle_id: "12".into(), seat_id: "501".into() }
}

/// Returns the result of a reservation when the node answers `made` to it, and `listed` to a request for the list.
fn booked(made: &'static str, listed: &'static str) -> Result<String, ApiError> {
    let mut stage = Stage::new(1);
    let answer = move |request: &Request| json(201, if request.method() == "POST" { made } else { listed });
    stage.script(0, Rc::new(answer));
    stage.api.identify(Some(Identity { user_id: "9".into(), role: "USER".into(), token: None }));
    let api = stage.api;
    stage.run(async move { api.reserve(wanted(), &key()).await.map(|made| made.id) })
}

#[test]
fn a_booking_whose_answer_says_too_little_is_looked_up_among_the_reservations() {
    let listed = r#"[{"id":4,"userId":9,"providerId":3,"vehicleId":12,"seatId":501,"status":"CANCELLED"},
        {"id":5,"userId":9,"providerId":3,"vehicleId":12,"seatId":501,"status":"PENDING"}]"#;
    for made in
        ["", "{\"success\":true}", "null", r#"{"id":5,"status":"COMMITTED"}"#, "Booked.", "<html>Welcome</html>"]
    {
        assert_eq!(booked(made, listed), Ok("5".into()), "{made:?}");
    }
    let nowhere = booked("<html>Welcome</html>", "[]");
    assert!(matches!(nowhere, Err(ApiError::Decode { .. })), "a page from a proxy: {nowhere:?}");
    assert_eq!(booked("", "[]"), Err(ApiError::OutcomeUnknown { node: None }), "the outcome is unknown");
    let message = Some("full".to_owned());
    let refused = Err(ApiError::Refused { status: 201, code: None, message });
    assert_eq!(booked(r#"{"success":false,"message":"full"}"#, listed), refused);
}

/// Regression test: a proxy answered with status 200 and a page of its own, and the application reported cancelled
/// reservations and published vehicles.
#[test]
fn a_page_of_something_between_is_no_success_of_a_write_and_a_text_or_nothing_is_one() {
    let publish =
        |status, body| answered(status, body, |api| async move { api.set_vehicle_published("1", true).await }).0;
    for (status, body) in [(200, ""), (204, ""), (200, "Published."), (200, "{}")] {
        assert_eq!(publish(status, body), Ok(()), "{status} {body}");
    }
    let page = publish(200, "<!doctype html><title>Sign in to the network</title>");
    assert!(matches!(page, Err(ApiError::Decode { .. })), "{page:?}");
}

#[test]
fn an_answer_without_content_is_an_empty_list() {
    let (listed, _) = answered(204, "", ApiService::reservations);
    assert_eq!(listed.map(|listed| listed.entries.len()), Ok(0));
    let (registered, _) = answered(204, "", |api| async move { api.register_user(user(), &key()).await });
    assert_eq!(registered, Ok(()));
}

#[test]
fn what_a_node_thinks_of_the_others_is_read_of_that_node_whole_and_with_anything_missing() {
    let views: [NodeAnswer<ClusterView>; 2] = read_all("cluster_view", "/api/cluster/view", |api| api.cluster_view(0));
    let [NodeAnswer::Yes(newer), NodeAnswer::Yes(older)] = views else { panic!("two views: {views:?}") };
    assert_eq!(
        (newer.quorum, newer.tests.as_slice(), newer.interval),
        (Some(true), &["1".to_owned()][..], Some(1_000))
    );
    let [tested, heard] = &newer.peers[..] else { panic!("two peers: {:?}", newer.peers) };
    assert_eq!((tested.heard_from.as_deref(), tested.age_ms, tested.clock_offset_ms), (None, Some(420), Some(-1.25)));
    assert_eq!((heard.heard_from.as_deref(), heard.age_ms), (Some("1"), Some(1_300)));
    assert_eq!((older.quorum, older.tests.len(), older.interval, older.peers[0].since), (None, 0, None, None));
    assert_eq!(older.peers[0].age_ms, Some(12));
}

#[test]
fn a_node_without_a_view_and_one_that_does_not_answer_are_told_apart() {
    let view = |status, body| answered(status, body, |api| api.cluster_view(0)).0;
    assert_eq!(view(404, "<h1>Not found</h1>"), Ok(NodeAnswer::Unsupported));
    assert!(view(200, "<html>").is_err_and(|error| matches!(error, ApiError::Decode { .. })));
    let mut stage = Stage::new(2);
    stage.script(1, Rc::new(|_| scripted::Reaction::Hang));
    let call = stage.api.cluster_view(1);
    assert_eq!(stage.run(call), Ok(NodeAnswer::Silent), "the request does not fail over");
    let asked = stage.requests();
    assert!(asked.iter().all(|request| request.url().starts_with("http://node-1.test")), "{asked:?}");
}

#[test]
fn the_error_of_a_proxy_is_no_sign_of_life_of_its_node() {
    let view = |status, body| answered(status, body, |api| api.cluster_view(0)).0;
    for (status, body) in [
        (502, "<h1>Bad Gateway</h1>"),
        (502, r#"{"error":"node_unreachable"}"#),
        (503, r#"{"message":"no healthy upstream"}"#),
        (504, ""),
        (521, "<h1>Web server is down</h1>"),
        (500, ""),
        (302, ""),
    ] {
        assert_eq!(view(status, body), Ok(NodeAnswer::Silent), "{status} {body}");
    }
    assert_eq!(view(503, r#"{"error":"no_leader"}"#), Err(ApiError::Server { status: 503 }));
    assert_eq!(view(500, r#"{"error":"Internal Server Error"}"#), Err(ApiError::Server { status: 500 }));
}

#[test]
fn the_wish_that_a_node_lead_goes_to_that_node_once_and_says_who_asks() {
    let elect = |status, body| answered(status, body, |api| api.elect(0));
    let (led, request) = elect(202, r#"{"term":9}"#);
    assert_eq!(led, Ok(NodeAnswer::Yes(Elected { term: Some(9), stalled_ms: None })));
    assert_eq!((request.method(), request.url()), ("POST", "http://node-0.test/api/cluster/elect"));
    assert!(request.header("Authorization") == Some("Bearer t0k3n"));
    let (refused, _) = elect(409, r#"{"error":"behind","message":"too far behind"}"#);
    let code =
        |error: &ApiError| matches!(error, ApiError::Refused { status: 409, code: Some(code), .. } if code == "behind");
    assert!(refused.as_ref().is_err_and(code), "{refused:?}");
    assert_eq!(elect(404, "<h1>Not found</h1>").0, Ok(NodeAnswer::Unsupported));
}
