//! Tests what a vehicle may contain, and when its seats can be booked.

use crate::support::{login, steady_cluster};
use reference_cluster::Client;
use reference_cluster::wire::Vehicle;
use serde_json::{Value, json};

async fn made(provider: &Client, draft: &Value) -> Vehicle {
    provider.post("/api/integrated/vehicles", draft).await.unwrap().success().unwrap().json().unwrap()
}

async fn changed(provider: &Client, id: &str, draft: &Value) -> Vehicle {
    let path = format!("/api/integrated/vehicles/{id}");
    provider.put(&path, draft).await.unwrap().success().unwrap().json().unwrap()
}

#[tokio::test]
async fn a_vehicle_needs_a_name_and_a_seat_and_keeps_what_a_client_does_not_know() {
    let cluster = steady_cluster(1).await;
    let provider = login(&cluster, 0, "provider").await;
    let smallest = json!({ "name": "Taxi", "capacity": 1 });
    let taxi = made(&provider, &smallest).await;
    assert_eq!((taxi.capacity, taxi.make, taxi.published), (1, None, false));

    let mut complete = json!({ "name": "Taxi", "capacity": 1, "make": null, "boardingPoint": "Gare, quai 3",
                               "arrivalTime": "2030-01-01T12:00:00Z" });
    let stored = changed(&provider, &taxi.id, &complete).await;
    assert_eq!(stored.boarding_point.as_deref(), Some("Gare, quai 3"));
    assert_eq!(changed(&provider, &taxi.id, &smallest).await, stored, "missing fields are kept");
    complete["boardingPoint"] = Value::Null;
    let without = changed(&provider, &taxi.id, &complete).await;
    assert_eq!((without.boarding_point, without.arrival_time), (None, stored.arrival_time), "null removes a field");
}

#[tokio::test]
async fn a_vehicle_that_has_left_cannot_be_booked_and_one_without_a_time_can() {
    let cluster = steady_cluster(1).await;
    let (provider, user) = (login(&cluster, 0, "provider").await, login(&cluster, 0, "user").await);
    let mut draft = json!({ "name": "Nord", "capacity": 4, "published": true });
    let vehicle = made(&provider, &draft).await;
    let (first, second) =
        (user.wanted_seat(&vehicle.id, "1A").await.unwrap(), user.wanted_seat(&vehicle.id, "1B").await.unwrap());
    let booked = user.book(&first, Some("first")).await.unwrap().success().unwrap();

    draft["departureTime"] = json!("2020-01-01T08:00:00Z");
    changed(&provider, &vehicle.id, &draft).await;
    let refused = user.book(&second, Some("second")).await.unwrap();
    assert_eq!((refused.status, refused.value()["error"].as_str()), (409, Some("departed")));
    let repeated = user.book(&first, Some("first")).await.unwrap();
    assert_eq!((repeated.status, repeated.text), (201, booked.text), "the answer to the first request was lost");

    draft["departureTime"] = json!("every morning");
    changed(&provider, &vehicle.id, &draft).await;
    assert_eq!(user.book(&second, Some("third")).await.unwrap().status, 201);
    let listed = user.get("/api/integrated/vehicles").await.unwrap().value();
    assert_eq!(listed.as_array().unwrap().last().unwrap()["id"], json!(vehicle.id), "without a time it comes last");
}
