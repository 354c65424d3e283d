//! Tests the application's calls with scripted nodes in virtual time.

#![allow(clippy::expect_used, reason = "tests fail by panicking")]

mod accounts;
mod changes;
mod figures;
mod lists;
mod maintenance;
mod removals;
mod research;
mod scripted;
mod sign_in;

use std::cell::RefCell;
use std::rc::Rc;

use failover_client::http::{Request, TransportError};
use scripted::{HEALTH, Reaction, Script, Stage, base, healthy_with, json, json_with};
use vcube_raft_frontend::api_service::endpoints::cluster::NodeAnswer;
use vcube_raft_frontend::api_service::endpoints::reservations::NewReservation;
use vcube_raft_frontend::api_service::{Access, ApiError, ApiRequest, ExtraHeaders, Identity};

fn booking() -> NewReservation {
    NewReservation { user_id: "u".into(), provider_id: "p".into(), vehicle_id: "v".into(), seat_id: "s".into() }
}

const BOOKED: &str = r#"{"id":"r1","userId":"u","providerId":"p","vehicleId":"v","seatId":"s","status":"COMMITTED"}"#;

impl Stage {
    /// Starts one node that follows `script`, with a signed-in user.
    fn serving(script: Script) -> Self {
        let stage = Self::with_scripts(1, [(0, script)], |_| {});
        stage.sign_in("USER");
        stage
    }

    fn sign_in(&self, role: &str) {
        self.api.identify(Some(Identity { user_id: "u".into(), role: role.into(), token: Some("t".into()) }));
    }

    /// Returns the body of each request so far.
    fn bodies(&self) -> Vec<serde_json::Value> {
        let body = |request: &Request| serde_json::from_slice(request.body().unwrap_or(b"null")).expect("JSON");
        self.requests().iter().map(body).collect()
    }
}

#[test]
fn a_booking_keeps_its_key_over_every_node_that_it_is_sent_to() {
    let mut stage = Stage::new(3);
    stage.script(0, healthy_with(Reaction::Fail { after_ms: 1, error: TransportError::Network }));
    (1..3).for_each(|node| stage.script(node, healthy_with(json(201, BOOKED))));
    let api = stage.api;
    let booked = stage.run(async move { api.reserve(booking(), &api.new_idempotency_key()).await });
    assert_eq!(booked.map(|reservation| reservation.id), Ok("r1".into()));
    let requests = stage.requests();
    assert_eq!(requests.len(), 2);
    let keys: Vec<_> = requests.iter().map(|request| request.header("Idempotency-Key")).collect();
    assert!(keys[0].is_some_and(|key| key.len() == 32));
    assert_eq!(keys[0], keys[1]);
    assert_eq!(requests[0].body(), requests[1].body());
}

/// Regression test: the header proved that nothing was applied, and the booking was made twice.
#[test]
fn a_booking_that_a_cache_answers_with_a_page_and_a_time_to_wait_is_not_sent_again() {
    let mut stage = Stage::with(2, |options| options.idempotency_keys = Some(false));
    let page = "<!DOCTYPE html><title>503 Backend fetch failed</title>";
    stage.script(0, healthy_with(json_with(503, page, "Retry-After", 5)));
    let api = stage.api;
    let booked = stage.run(async move { api.reserve(booking(), &api.new_idempotency_key()).await });
    assert!(matches!(booked, Err(ApiError::OutcomeUnknown { .. })), "{booked:?}");
    assert_eq!(stage.requests().len(), 1);
    // A node that says so itself has not applied it.
    let body = r#"{"error":"no_leader","message":"No leader."}"#;
    stage.script(1, healthy_with(json_with(503, body, "Retry-After", 5)));
    stage.script(0, healthy_with(json(201, BOOKED)));
    let booked = stage.run(async move { api.reserve(booking(), &api.new_idempotency_key()).await });
    assert!(booked.is_ok(), "{booked:?}");
}

#[test]
fn a_booking_on_an_older_backend_is_sent_once_and_its_outcome_is_unknown() {
    let mut stage = Stage::new(3);
    for node in 0..3 {
        stage.script(
            node,
            Rc::new(|request| {
                if request.url().ends_with("/api/health") {
                    return json(200, r#"{"status":"UP"}"#);
                }
                Reaction::Fail { after_ms: 1, error: TransportError::Network }
            }),
        );
    }
    let api = stage.api;
    stage.run(async move { api.perform_health_check().await });
    let result = stage.run(async move { api.reserve(booking(), &api.new_idempotency_key()).await });
    assert!(matches!(result, Err(ApiError::OutcomeUnknown { node: Some(node) }) if *node == *base(0)));
    let requests = stage.requests();
    assert_eq!(requests.len(), 1);
    assert_eq!(requests[0].header("Idempotency-Key"), None);
}

#[test]
fn the_token_goes_to_calls_that_say_who_asks_and_to_no_other() {
    let mut stage = Stage::new(1);
    let api = stage.api;
    api.identify(Some(Identity { user_id: "u".into(), role: "USER".into(), token: Some("secret".into()) }));
    stage.run(async move {
        let _ = api.fetch_with_failover(ApiRequest::read("/private", Access::Authenticated)).await;
        let _ = api.fetch_with_failover(ApiRequest::read("/public", Access::Public)).await;
    });
    stage.run(async move { api.perform_health_check().await });
    let requests = stage.log.requests.borrow();
    for request in requests.iter() {
        let expected = request.url().ends_with("/private").then_some("Bearer secret");
        assert_eq!(request.header("Authorization"), expected, "{}", request.url());
        assert!(!request.url().contains("secret"));
    }
    drop(requests);
    assert!(!api.export_journal().contains("secret"));
    assert!(
        !format!("{:?}", Identity { user_id: "u".into(), role: "r".into(), token: Some("secret".into()) })
            .contains("secret")
    );
}

/// Regression test: the checks of `/cluster` sent the token to every address in the list.
#[test]
fn a_node_of_another_cluster_receives_neither_token_nor_identity() {
    for token in [Some("secret"), None] {
        let mut stage = Stage::new(3);
        let api = stage.api;
        let foreign = HEALTH.replace("c1", "c2");
        stage.script(2, Rc::new(move |_| json(200, &foreign)));
        stage.run(async move { api.perform_health_check().await });
        api.identify(Some(Identity { user_id: "u".into(), role: "ADMIN".into(), token: token.map(str::to_owned) }));
        let before = stage.log.requests.borrow().len();
        let answers = stage.run(async move {
            (api.node_clock(2, 0, true).await, api.elect(2).await, api.cluster_view(2).await.is_ok())
        });
        assert!(matches!(answers, (Ok(NodeAnswer::Silent), Ok(NodeAnswer::Silent), true)), "{answers:?}");
        let requests = stage.log.requests.borrow();
        assert_eq!(requests.len() - before, 1, "its view of the cluster is public");
        assert!(requests[before..].iter().all(|request| request.headers().count() == 0), "{:?}", &requests[before..]);
    }
}

#[test]
fn the_error_of_a_proxy_is_no_reading_of_the_clock_of_its_node() {
    let mut stage = Stage::new(3);
    let api = stage.api;
    stage.script(2, Rc::new(|_| json(502, "{}")));
    let reading = stage.run(api.node_clock(2, 0, false));
    assert!(matches!(reading, Err(ApiError::Unreachable { .. })), "{reading:?}");
}

#[test]
fn a_backend_that_gave_no_token_is_told_who_asks_with_every_call_but_health_checks_and_logins() {
    for (legacy, is_sent) in [(None, true), (Some(true), true), (Some(false), false)] {
        let mut stage = Stage::with(1, |options| options.legacy_identity_headers = legacy);
        let api = stage.api;
        api.identify(Some(Identity { user_id: "7".into(), role: "ADMIN".into(), token: None }));
        let read = move |access| async move { api.fetch_with_failover(ApiRequest::read("/x", access)).await };
        assert!(stage.run(read(Access::Authenticated)).is_ok());
        assert!(stage.run(read(Access::Public)).is_ok());
        let _ = stage.run(async move { api.login("a@b", "x").await });
        stage.advance(60_000);
        let requests = stage.requests();
        for read in &requests[..2] {
            assert_eq!(read.header("X-User-Id"), is_sent.then_some("7"), "{legacy:?}");
            assert_eq!(read.header("X-User-Role"), is_sent.then_some("ADMIN"), "{legacy:?}");
        }
        assert_eq!(requests[2].header("X-User-Id"), None, "a login has no identity yet");
        let checks = stage.log.requests.borrow();
        let mut checks = checks.iter().filter(|request| request.url().ends_with("/api/health"));
        assert!(checks.all(|check| check.headers().count() == 0));
    }
}

#[test]
fn headers_of_the_deployment_go_with_every_request() {
    let headers = ExtraHeaders::new([("X-Api-Key".to_owned(), "secret".to_owned())]).expect("a name and a value");
    let mut stage = Stage::with(2, |options| options.headers = headers);
    let api = stage.api;
    stage.run(async move {
        let _ = api.fetch_with_failover(ApiRequest::read("/public", Access::Public)).await;
        let _ = api.fetch_with_failover(ApiRequest::read("/private", Access::Authenticated)).await;
        let _ = api.reserve(booking(), &api.new_idempotency_key()).await;
    });
    stage.run(async move { api.perform_health_check().await });
    let requests = stage.log.requests.borrow();
    let paths: Vec<&str> = requests.iter().map(|request| request.url().trim_start_matches("http://")).collect();
    assert!(requests.len() >= 5, "{paths:?}");
    for request in requests.iter() {
        assert_eq!(request.header("X-Api-Key"), Some("secret"), "{}", request.url());
    }
    drop(requests);
    assert!(!api.export_journal().contains("secret"));
}

#[test]
fn a_wrong_password_is_the_persons_matter_and_no_nodes() {
    let mut stage = Stage::new(2);
    stage.script(0, healthy_with(json(401, r#"{"success":false,"message":"wrong password"}"#)));
    let api = stage.api;
    let result = stage.run(async move { api.login("a@b", "x").await });
    assert_eq!(result.err(), Some(ApiError::Unauthorized { message: Some("wrong password".into()) }));
    assert_eq!(stage.requests().len(), 1);
    assert_eq!(api.snapshot().healthy(), 2);
}

#[test]
fn a_login_fails_over_like_every_other_call() {
    let mut stage = Stage::new(2);
    stage.script(0, Rc::new(|_| Reaction::Fail { after_ms: 1, error: TransportError::Network }));
    stage.script(1, healthy_with(json(200, r#"{"success":true,"role":"admin","userId":3,"token":"t"}"#)));
    let api = stage.api;
    let login = stage.run(async move { api.login("a@b", "x").await });
    assert_eq!(login.map(|login| login.user_id), Ok("3".into()));
}

#[test]
fn an_answer_that_lacks_a_field_names_the_path_and_the_field() {
    let mut stage = Stage::new(1);
    stage.script(0, healthy_with(json(200, r#"{"id":"v","capacity":12}"#)));
    let api = stage.api;
    let error = stage.run(async move { api.own_vehicle("v").await }).err();
    let Some(ApiError::Decode { path, detail }) = error else { panic!("{error:?}") };
    assert_eq!(path, "/api/integrated/vehicles/v");
    assert!(detail.contains("providerId"), "{detail}");
}

#[test]
fn what_of_a_list_could_not_be_read_is_said_once_and_stands_in_the_export_while_it_lasts() {
    let mut stage = Stage::new(1);
    stage.script(0, healthy_with(json(200, r#"[{"providerId":"p"},{"providerId":"q","reservationCount":1}]"#)));
    let api = stage.api;
    let heard = Rc::new(RefCell::new(Vec::new()));
    let listener = Rc::clone(&heard);
    api.on_unreadable(move |path, unreadable| {
        listener
            .borrow_mut()
            .push(format!("{path}: {} of {}: {}", unreadable.count, unreadable.total, unreadable.first));
    });
    for _ in 0..2 {
        let listed = stage.run(async move { api.top_providers().await });
        assert_eq!(listed.map(|listed| listed.entries.len()), Ok(1));
    }
    let expected = "/api/admin/charts/top-providers: 1 of 2: field `[0]`: missing field `reservationCount`";
    assert_eq!(*heard.borrow(), [expected]);
    let export = || serde_json::from_str::<serde_json::Value>(&api.export_journal()).expect("JSON");
    assert_eq!(export()["unreadable"][0]["path"], "/api/admin/charts/top-providers");
    stage.script(0, healthy_with(json(200, "[]")));
    stage.run(async move { api.top_providers().await.map(drop) }).expect("an empty list");
    assert_eq!(export()["unreadable"], serde_json::json!([]));
}

#[test]
fn what_only_adds_to_a_page_is_asked_for_when_a_node_answers_again() {
    let mut stage = Stage::new(2);
    let dead = || Rc::new(|_: &Request| Reaction::Fail { after_ms: 1, error: TransportError::Network });
    (0..2).for_each(|node| stage.script(node, dead()));
    // The page's own origin answers, so it is the nodes that are down.
    stage.script_url("/", Rc::new(|_| json(200, "{}")));
    let api = stage.api;
    assert!(stage.run(async move { api.vehicles().await }).is_err());
    let before = stage.requests().len();
    let free = stage.start(async move { api.free_seats("v").await });
    stage.advance(500);
    assert_eq!(stage.requests().len(), before, "nothing is sent during the outage");
    let seat = r#"{"id":"1","vehicleId":"v","label":"1A","available":true}"#;
    stage.script(1, healthy_with(json(200, &format!("[{seat}]"))));
    stage.advance(9_000);
    assert_eq!(*free.borrow(), Some(Ok(1)));
}

#[test]
fn a_401_after_an_attempt_without_an_answer_leaves_the_booking_to_be_finished() {
    for (first, unfinished) in
        [(json(401, "{}"), 0), (Reaction::Fail { after_ms: 1, error: TransportError::Network }, 1)]
    {
        let mut stage = Stage::new(3);
        stage.script(0, healthy_with(first));
        (1..3).for_each(|node| stage.script(node, healthy_with(json(401, "{}"))));
        let api = stage.api;
        api.identify(Some(Identity { user_id: "u".into(), role: "USER".into(), token: Some("t".into()) }));
        let key = api.new_idempotency_key();
        assert!(stage.run(async move { api.reserve(booking(), &key).await }).is_err());
        assert_eq!(api.unfinished_writes().len(), unfinished);
    }
}

#[test]
fn a_401_of_the_issuer_ends_the_session_at_once() {
    let mut stage = Stage::new(3);
    let login = json(200, r#"{"success":true,"role":"USER","userId":3,"token":"t"}"#);
    let script: Script = Rc::new(move |request| match request.url().rsplit('/').next() {
        Some("health") => json(200, HEALTH),
        Some("login") => login.clone(),
        _ => json(401, "{}"),
    });
    stage.script(0, script);
    let api = stage.api;
    assert!(stage.run(async move { api.login("a@b", "x").await }).is_ok());
    api.identify(Some(Identity { user_id: "u".into(), role: "USER".into(), token: Some("t".into()) }));
    let result: Result<(), ApiError> =
        stage.run(async move { api.send(ApiRequest::read("/x", Access::Authenticated)).await });
    assert!(matches!(result, Err(ApiError::Unauthorized { .. })));
    assert_eq!(stage.requests().len(), 2, "the login and a single request");
}

/// Regression test: behind Spring Security, the page of a node signed the administrator out.
#[test]
fn a_node_that_refuses_its_status_is_asked_with_the_token_and_ends_no_session() {
    let mut stage = Stage::new(2);
    let api = stage.api;
    api.identify(Some(Identity { user_id: "u".into(), role: "ADMIN".into(), token: Some("secret".into()) }));
    stage.script(
        0,
        Rc::new(move |request| json(if request.header("Authorization").is_some() { 200 } else { 401 }, "{}")),
    );
    stage.script(1, Rc::new(|_| json(401, "{}")));
    let answers = stage.run(async move { (api.raft_status(0).await, api.raft_status(1).await) });
    assert!(matches!(answers, (Ok(NodeAnswer::Yes(_)), Err(ApiError::Refused { status: 401, .. }))), "{answers:?}");
}
