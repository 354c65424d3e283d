//! Tests the simulated travellers of a demonstration.

use std::time::{Duration, Instant};

use crate::support::{cluster, cluster_with, login};
use reference_cluster::wire::{Reservation, ReservationStatus, Vehicle};
use reference_cluster::{ClusterOptions, timetable, traffic};

#[tokio::test]
async fn travellers_book_and_cancel_under_accounts_of_their_own_and_go_on_when_a_node_dies() {
    let cluster = cluster().await;
    let admin = login(&cluster, 1, "admin").await;
    let reservations = async || -> Vec<Reservation> {
        admin.get_fresh("/reservations/").await.unwrap().success().unwrap().json().unwrap()
    };
    let wait_for = async |what: &str, holds: &dyn Fn(&[Reservation]) -> bool| -> Vec<Reservation> {
        let until = Instant::now() + Duration::from_secs(30);
        loop {
            let all = reservations().await;
            if holds(&all) {
                return all;
            }
            assert!(Instant::now() < until, "{what}: {all:?}");
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    };
    let life = tokio::spawn(traffic::run(cluster.urls(), 5..20));
    let cancelled = |all: &[Reservation]| all.iter().any(|one| one.status == ReservationStatus::Cancelled);
    let first = wait_for("ten bookings and a cancellation", &|all| all.len() > 10 && cancelled(all)).await;
    assert!(first.iter().all(|one| one.user_id.starts_with("u-")), "a demo account was used");

    cluster.kill(0).unwrap();
    let before = first.len();
    wait_for("bookings after a node died", &|all| all.len() > before + 5).await;
    life.abort();
}

#[tokio::test]
async fn a_demonstration_has_departures_on_five_days_of_which_some_are_nearly_full() {
    let cluster = cluster_with(ClusterOptions { nodes: 1, ..ClusterOptions::default() }).await;
    timetable::publish(&cluster.url(0)).await.unwrap();
    let provider = login(&cluster, 0, "provider").await;
    let departures: Vec<Vehicle> = provider.get("/api/integrated/vehicles").await.unwrap().json().unwrap();
    let mut free = Vec::new();
    for departure in departures.iter().filter(|vehicle| vehicle.boarding_point.is_some()) {
        let seats = provider.seats(&departure.id).await.unwrap();
        free.push(seats.iter().filter(|seat| seat.available).count());
        assert!(departure.departure_time < departure.arrival_time && departure.price.is_some(), "{departure:?}");
    }
    assert_eq!((free.len(), free.iter().filter(|free| **free <= 3).count()), (15, 4), "{free:?}");
    let reservations: Vec<Reservation> = provider.get("/reservations/").await.unwrap().json().unwrap();
    assert!(reservations.iter().all(|one| one.passenger_name.is_some() && one.passenger_phone.is_some()));
}

#[tokio::test]
async fn a_demonstration_with_older_nodes_has_its_departures_too() {
    let cluster = cluster_with(ClusterOptions { nodes: 1, older: true, ..ClusterOptions::default() }).await;
    timetable::publish(&cluster.url(0)).await.unwrap();
    let listed = login(&cluster, 0, "provider").await.get("/api/integrated/vehicles").await.unwrap().value();
    assert!(listed.as_array().is_some_and(|all| all.len() > 15), "{listed}");
}
