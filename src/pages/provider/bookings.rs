//! Reservations for the provider's vehicles, with the labels of their seats.

use std::collections::{BTreeMap, BTreeSet};

use crate::api_service::ApiService;
use crate::api_service::endpoints::reservations::Reservation;
use crate::components::reservations::newest_first;
use crate::components::seat_labels::SeatLabels;

/// A reservation with the label of its seat.
#[derive(Clone, Debug, PartialEq)]
pub struct SeatBooking {
    pub reservation: Reservation,
    pub seat: String,
}

/// Returns `reservations`, newest first, with the labels of those that are displayed: all for the vehicle that is `shown`, or
/// the first `limit`.
pub async fn labelled(
    api: ApiService,
    labels: SeatLabels,
    reservations: Vec<Reservation>,
    shown: Option<String>,
    limit: usize,
) -> Vec<SeatBooking> {
    let reservations = newest_first(reservations);
    api.yield_now().await;
    let displayed = match shown {
        Some(vehicle) => reservations.iter().filter(|reservation| reservation.vehicle_id == vehicle).collect(),
        None => reservations.iter().take(limit).collect(),
    };
    labels.look_up(api, displayed).await;
    let booked = |reservation| SeatBooking { seat: labels.or_id(&reservation), reservation };
    let bookings = reservations.into_iter().map(booked).collect();
    api.yield_now().await;
    bookings
}

/// Returns the number of different reserved seats per vehicle.
pub fn taken_seats(bookings: &[SeatBooking]) -> Vec<(String, u32)> {
    let mut seats = BTreeMap::<&str, BTreeSet<&str>>::new();
    for held in bookings.iter().map(|booked| &booked.reservation).filter(|reservation| reservation.holds()) {
        seats.entry(&held.vehicle_id).or_default().insert(&held.seat_id);
    }
    seats.into_iter().map(|(vehicle, seats)| (vehicle.to_owned(), seats.len() as u32)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api_service::endpoints::reservations::ReservationStatus;

    fn booked(vehicle: &str, seat: &str, status: ReservationStatus) -> SeatBooking {
        let text = |text: &str| text.to_owned();
        let reservation = Reservation {
            id: text("r"),
            user_id: text("u"),
            provider_id: text("p"),
            vehicle_id: text(vehicle),
            seat_id: text(seat),
            status,
            created_at: None,
            passenger_name: None,
            passenger_phone: None,
        };
        SeatBooking { reservation, seat: text(seat) }
    }

    #[test]
    fn a_seat_counts_once_and_only_while_it_is_held() {
        use ReservationStatus::{Cancelled, Committed, Pending, Rejected};
        let bookings = [
            booked("b", "1", Committed),
            booked("a", "1", Committed),
            booked("a", "1", Pending),
            booked("a", "2", Pending),
            booked("a", "3", Cancelled),
            booked("c", "1", Rejected),
        ];
        assert_eq!(taken_seats(&bookings), [("a".to_owned(), 2), ("b".to_owned(), 1)]);
    }
}
