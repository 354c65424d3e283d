//! Tests that a reservation is a record: its terms as booked, the terms that a traveller expects, and who cancelled it.

use reference_cluster::wire::{ReservationStatus, Role, Ticket};
use reference_cluster::{Answer, Client, ClusterOptions};
use serde_json::{Value, json};

use crate::support::{cluster_with, login, steady_cluster};

const VEHICLE: &str = "/api/integrated/vehicles/v-mtl-qc";

async fn change(provider: &Client, changes: Value) {
    let mut vehicle = provider.get(VEHICLE).await.unwrap().value();
    vehicle.as_object_mut().unwrap().extend(changes.as_object().unwrap().clone());
    provider.put(VEHICLE, &vehicle).await.unwrap().success().unwrap();
}

async fn book(user: &Client, seat: &str, expected: Value) -> Answer {
    let mut body = json!(user.wanted_seat("v-mtl-qc", seat).await.unwrap());
    body["expected"] = expected;
    user.post("/reservations/", &body).await.unwrap()
}

/// Returns the tickets of the demo account `user`, in the order of their seats.
async fn tickets(user: &Client) -> Vec<Ticket> {
    let mut all: Vec<Ticket> = user.get("/reservations/byUser/user").await.unwrap().success().unwrap().json().unwrap();
    all.sort_by_key(|ticket| ticket.seat_label.clone());
    all
}

#[tokio::test]
async fn a_ticket_keeps_its_terms_when_the_departure_changes_and_when_the_node_restarts() {
    let cluster = steady_cluster(1).await;
    let (provider, user) = (login(&cluster, 0, "provider").await, login(&cluster, 0, "user").await);
    change(&provider, json!({ "price": 91.0 })).await;
    let made: Ticket = book(&user, "2A", Value::Null).await.success().unwrap().json().unwrap();
    change(&provider, json!({ "price": 178.0, "destination": "Lévis" })).await;
    cluster.kill(0).unwrap();
    cluster.restart(0).await.unwrap();
    cluster.wait_for_leader().await.unwrap();
    let ticket = tickets(&user).await.remove(0);
    assert_eq!((&ticket.booked, ticket.seat_label.as_deref()), (&made.booked, Some("2A")));
    let (booked, now) = (ticket.booked.unwrap(), ticket.vehicle.unwrap());
    assert_eq!((booked.price, booked.destination.as_deref()), (Some(91.0), Some("Québec")));
    assert_eq!((now.price, now.destination.as_deref()), (Some(178.0), Some("Lévis")));
    assert!(ticket.provider.unwrap().email.is_some());
}

#[tokio::test]
async fn a_booking_on_terms_that_no_longer_hold_is_refused_with_the_new_ones() {
    let cluster = steady_cluster(1).await;
    let (provider, user) = (login(&cluster, 0, "provider").await, login(&cluster, 0, "user").await);
    change(&provider, json!({ "price": 60.1, "departureTime": "2040-05-04T07:00:00Z", "boardingPoint": "Quai 3" }))
        .await;
    for seen in [
        json!({ "price": 20 }),
        json!({ "price": null }),
        json!({ "price": 60.1, "departureTime": "2040-05-04T10:00:00Z" }),
        json!({ "destination": "Lévis" }),
        json!({ "boardingPoint": null }),
    ] {
        let refused = book(&user, "1A", seen.clone()).await;
        assert_eq!((refused.status, &refused.value()["error"]), (409, &json!("terms_changed")), "{seen}");
        assert_eq!(refused.value()["vehicle"]["price"], 60.1);
    }
    assert_eq!(book(&user, "1A", json!({ "price": "dear" })).await.status, 400);
    assert!(tickets(&user).await.is_empty());
    let in_other_words =
        json!({ "price": 60.1, "departureTime": "2040-05-04T09:00:00+02:00", "destination": "Québec \u{200e}" });
    assert_eq!(book(&user, "1A", in_other_words).await.status, 201);
}

#[tokio::test]
async fn calling_off_ends_the_sale_and_cancels_every_seat_with_the_reason_for_good() {
    let cluster = steady_cluster(1).await;
    let (provider, user) = (login(&cluster, 0, "provider").await, login(&cluster, 0, "user").await);
    for (seat, cancels) in [("1A", Some(&user)), ("1B", Some(&provider)), ("1C", None)] {
        let id = book(&user, seat, Value::Null).await.value()["id"].take();
        if let Some(who) = cancels {
            who.put(&format!("/reservations/{}/cancel", id.as_str().unwrap()), &()).await.unwrap().success().unwrap();
        }
    }
    let (path, call_off) = (format!("{VEHICLE}/unpublish"), json!({ "callOff": { "reason": "Tempête" } }));
    assert_eq!(user.post(&path, &call_off).await.unwrap().status, 403);
    let too_long = json!({ "callOff": { "reason": "x".repeat(201) } });
    assert_eq!(provider.post(&path, &too_long).await.unwrap().status, 400);
    provider.post(&path, &()).await.unwrap().success().unwrap();
    assert_eq!(tickets(&user).await[2].reservation.status, ReservationStatus::Committed, "only the sale has ended");

    for _ in 0..2 {
        provider.post(&path, &call_off).await.unwrap().success().unwrap();
    }
    provider.delete(VEHICLE).await.unwrap().success().unwrap();
    let all = tickets(&user).await;
    let said = |ticket: &Ticket| (ticket.cancelled_by, ticket.called_off.clone().and_then(|off| off.reason));
    let expected =
        [(Some(Role::User), None), (Some(Role::Provider), None), (Some(Role::Provider), Some("Tempête".into()))];
    assert_eq!(all.iter().map(said).collect::<Vec<_>>(), expected);
    assert!(all.iter().all(|ticket| ticket.reservation.status == ReservationStatus::Cancelled));
    assert!(all.iter().all(|ticket| ticket.vehicle.is_none() && ticket.booked.is_some()));
}

#[tokio::test]
async fn the_older_backend_knows_nothing_of_terms() {
    let cluster = cluster_with(ClusterOptions { nodes: 1, older: true, ..ClusterOptions::default() }).await;
    let user = login(&cluster, 0, "user").await;
    let wanted = json!({ "userId": "user", "providerId": "provider", "vehicleId": "v-mtl-qc", "seatId": "v-mtl-qc-1A",
                         "expected": { "price": 1 } });
    user.post("/reservations/", &wanted).await.unwrap().success().unwrap();
    let listed = user.get("/reservations/byUser/user").await.unwrap().value();
    assert_eq!(listed[0].as_object().unwrap().len(), 7, "{listed}");
}
