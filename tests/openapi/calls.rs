//! Makes every call of the application, and compares the requests with the contract.

use std::collections::BTreeSet;
use std::sync::Arc;

use failover_client::http::Request;
use serde_json::Value;
use vcube_raft_frontend::api_service::browser::stream::StreamKind;
use vcube_raft_frontend::api_service::endpoints::accounts::AccountChange;
use vcube_raft_frontend::api_service::endpoints::auth::{ProviderRegistration, UserRegistration};
use vcube_raft_frontend::api_service::endpoints::fleet::VehicleFields;
use vcube_raft_frontend::api_service::endpoints::performance::{NUMBERS, SWITCHES, TestConfiguration};
use vcube_raft_frontend::api_service::endpoints::reservations::NewReservation;
use vcube_raft_frontend::api_service::endpoints::series::Series;
use vcube_raft_frontend::api_service::endpoints::wire::WireTime;
use vcube_raft_frontend::api_service::{ApiService, Identity};

use crate::document::operations;
use crate::schemas::{Contract, operation};
use crate::scripted::{Stage, base};

/// The operation that the application does not call. The stream is for programs that follow a node's view, which the
/// application itself requests periodically.
const WITHOUT_A_CALL: (&str, &str) = ("GET", "/api/cluster/view/stream");

async fn call_accounts(api: ApiService, key: &Arc<str>) {
    let (email, password, phone) = ("ana@example.org".to_owned(), "secret".to_owned(), "1".to_owned());
    let user = UserRegistration {
        email: email.clone(),
        password: password.clone(),
        full_name: "Ana".into(),
        phone: phone.clone(),
    };
    let (contact_name, company_name, description) = ("Ana".into(), "Cars".into(), "Buses".into());
    let provider = ProviderRegistration { email, password, contact_name, phone, company_name, description };
    let _ = api.login("ana@example.org", "secret").await;
    let _ = api.register_user(user, key).await;
    let _ = api.register_provider(provider, key).await;
    let _ = api.own_account().await;
    let _ = api.change_account(&AccountChange { name: "Ana".into(), phone: None }).await;
    let _ = api.change_password("secret", "another").await;
    let _ = api.give_temporary_password("u", "k7qf-2m9x-wd4c").await;
    let _ = api.replace_temporary_password("ana@example.org", "k7qf-2m9x-wd4c", "another").await;
}

async fn call_vehicles_and_reservations(api: ApiService, key: &Arc<str>) {
    let least = VehicleFields { provider_id: "p".into(), name: "Bus".into(), capacity: 12, ..Default::default() };
    let most = VehicleFields {
        departure: Some("Montréal".into()),
        destination: Some("Québec".into()),
        departure_time: Some(WireTime::Text("2026-05-04T08:20:00Z".into())),
        boarding_point: Some(Some("Gate 4".into())),
        arrival_time: Some(None),
        price: Some(34.5),
        ..least.clone()
    };
    let _ = (api.providers().await, api.vehicles().await, api.vehicles_of("p").await, api.own_vehicle("v").await);
    let _ = (api.seats("v").await, api.own_seats("v").await, api.free_seats("v").await);
    let _ = (api.create_vehicle(&least, key).await, api.update_vehicle("v", &most, key).await);
    let _ = (api.set_vehicle_published("v", true).await, api.set_vehicle_published("v", false).await);
    let _ = api.delete_vehicle("v", "p").await;
    let seat =
        NewReservation { user_id: "u".into(), provider_id: "p".into(), vehicle_id: "v".into(), seat_id: "s".into() };
    let _ = (api.reserve(seat, key).await, api.reservations().await, api.reservations_of("u").await);
    let _ = (api.cancel_reservation("r", None).await, api.delete_reservation("r", None).await);
}

async fn call_measurements(api: ApiService) {
    use Series::*;
    let _ = (api.cluster_view(0).await, api.raft_status(0).await, api.elect(0).await);
    let _ = (api.absences().await, api.begin_maintenance("1").await, api.end_maintenance("1").await);
    let _ = (api.raft_metrics().await, api.reservation_metrics().await, api.dashboard_metrics().await);
    let _ = (api.users().await, api.admin_stats().await, api.top_providers().await);
    api.several_series(&[AdminReservations, AdminProcessing, AdminConsensus, AdminHours]).await;
    api.several_series(&[RaftChart, ReservationsChart, Latency, Throughput, Overhead, Compaction]).await;
    let test = TestConfiguration { numbers: NUMBERS.map(|_| Some(1.0)), switches: SWITCHES.map(|_| true) };
    let _ = (api.run_test(&test).await, api.quick_test(&test).await, api.stress_test(&test).await);
    let _ = (api.stop_test().await, api.test_status().await, api.test_results().await);
    let _ = (api.start_subscriptions(&test).await, api.stop_subscriptions().await, api.subscriptions_active().await);
}

/// Returns the requests of all calls, including health checks.
fn requests() -> Vec<Request> {
    let mut stage = Stage::new(1);
    let api = stage.api;
    api.identify(Some(Identity { user_id: "u".into(), role: "ADMIN".into(), token: Some("t0k3n".into()) }));
    stage.run(async move {
        let key = Arc::from("0f1e2d3c4b5a69788796a5b4c3d2e1f0");
        call_accounts(api, &key).await;
        call_vehicles_and_reservations(api, &key).await;
        call_measurements(api).await;
    });
    stage.log.requests.take()
}

/// Returns the operation of a request, and the names in its query.
fn operation_of(request: &Request, known: &BTreeSet<(String, String)>) -> ((String, String), Vec<String>) {
    let url = url::Url::parse(request.url()).expect("a URL");
    assert_eq!(url.origin().ascii_serialization(), base(0));
    let fits = |(method, template): &&(String, String)| {
        let (wanted, given) = (template.split('/'), url.path().split('/'));
        let same = |(wanted, given): (&str, &str)| wanted == given || (wanted.starts_with('{') && !given.is_empty());
        method == request.method() && wanted.clone().count() == given.clone().count() && wanted.zip(given).all(same)
    };
    let found =
        known.iter().find(fits).unwrap_or_else(|| panic!("{:?} {url} is not in the contract", request.method()));
    (found.clone(), url.query_pairs().map(|(name, _)| name.into_owned()).collect())
}

#[test]
fn every_call_is_an_operation_of_the_contract_and_every_operation_has_a_call() {
    let known = operations();
    let streams = [StreamKind::Raft, StreamKind::Reservations, StreamKind::Vcube].map(|kind| ("GET", kind.path()));
    let others = streams.into_iter().chain([WITHOUT_A_CALL]).map(|(method, path)| (method.into(), path.into()));
    let called: BTreeSet<_> = requests().iter().map(|request| operation_of(request, &known).0).chain(others).collect();
    assert_eq!(called.symmetric_difference(&known).collect::<Vec<_>>(), Vec::<&(String, String)>::new());
}

#[test]
fn every_request_has_the_body_and_the_parameters_of_its_operation() {
    let (contract, known) = (Contract::read(), operations());
    for request in requests() {
        let ((method, path), query) = operation_of(&request, &known);
        let headers = request.headers().map(|(name, _)| name.to_string());
        let general = ["Accept", "Authorization", "Content-Type"];
        for name in headers.filter(|name| !general.contains(&name.as_str())).chain(query) {
            assert!(contract.parameters(&method, &path).contains(&name.as_str()), "{method} {path}: {name}");
        }
        let described = format!("{}/requestBody", operation(&method, &path));
        let Some(body) = request.body() else {
            let is_required = contract.document.pointer(&described).is_some_and(|body| body["required"] == true);
            assert!(!is_required, "{method} {path} needs a body");
            continue;
        };
        let body: Value = serde_json::from_slice(body).expect("JSON");
        let schema = format!("{described}/content/application~1json/schema");
        assert_eq!(contract.validate(&schema, &body), Ok(()), "{method} {path}");
    }
}
