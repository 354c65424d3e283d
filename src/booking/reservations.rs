//! Lists of reservations: in order, without duplicates, counted, and with their status.

use leptos::prelude::*;

use crate::api_service::endpoints::reservations::{Reservation, ReservationStatus};
use crate::components::unique::unique_by;
use crate::i18n::booking::booking;

/// Sorts `reservations`, newest first, and removes duplicates, which a node may send.
pub fn newest_first(reservations: Vec<Reservation>) -> Vec<Reservation> {
    let mut listed = unique_by(reservations, |reservation| reservation.id.clone());
    failover::sort::by(&mut listed, Reservation::newer_first);
    listed
}

/// Counts the reservations by status, in the order of the contract, with unknown statuses at the end.
pub fn by_status<'a>(reservations: impl Iterator<Item = &'a Reservation>) -> Vec<(ReservationStatus, usize)> {
    use ReservationStatus::{Cancelled, Committed, Pending, Rejected};
    let mut counts = [Committed, Pending, Rejected, Cancelled].map(|status| (status, 0)).to_vec();
    for Reservation { status, .. } in reservations {
        let status = if status.is_confirmed() { &Committed } else { status };
        match counts.iter_mut().find(|(counted, _)| counted == status) {
            Some((_, count)) => *count += 1,
            None => counts.push((status.clone(), 1)),
        }
    }
    counts
}

pub fn status_badge(status: &ReservationStatus) -> impl IntoView + use<> {
    let class = match status {
        _ if status.is_confirmed() => "badge badge-ok",
        ReservationStatus::Pending => "badge badge-warn",
        ReservationStatus::Rejected => "badge badge-down",
        ReservationStatus::Committed | ReservationStatus::Cancelled | ReservationStatus::Other(_) => "badge",
    };
    let status = status.clone();
    view! { <span class=class>{move || (booking().status)(&status).to_owned()}</span> }
}

/// Returns whether a reservation has lost its seat since it was `made`. A list that lacks it may merely lag behind.
pub(super) fn was_cancelled(made: &Reservation, listed: &[Reservation]) -> bool {
    made.holds() && listed.iter().any(|listed| listed.id == made.id && !listed.holds())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::time::Moment;

    fn reservation(id: &str, seat: &str, at: f64) -> Reservation {
        let text = |text: &str| text.to_owned();
        Reservation {
            id: text(id),
            user_id: text("u"),
            provider_id: text("p"),
            vehicle_id: text("v"),
            seat_id: text(seat),
            status: ReservationStatus::Committed,
            created_at: Some(Moment(at)),
            passenger_name: None,
            passenger_phone: None,
        }
    }

    #[test]
    fn reservations_are_counted_by_status_and_an_unknown_word_counts_as_its_own() {
        let of = |status: &str| Reservation { status: status.to_owned().into(), ..reservation("r", "s", 0.0) };
        let all = [of("COMMITTED"), of("CANCELLED"), of("CONFIRMED"), of("HELD")];
        let counts: Vec<(String, usize)> =
            by_status(all.iter()).into_iter().map(|(status, count)| (status.as_str().to_owned(), count)).collect();
        let expected = [("COMMITTED", 2), ("PENDING", 0), ("REJECTED", 0), ("CANCELLED", 1), ("HELD", 1)];
        assert_eq!(counts, expected.map(|(status, count)| (status.to_owned(), count)));
    }

    #[test]
    fn an_earlier_cancellation_of_the_same_seat_does_not_cancel_a_new_reservation() {
        let made = reservation("2", "a", 20.0);
        let cancelled = |id| Reservation { status: "CANCELLED".to_owned().into(), ..reservation(id, "a", 10.0) };

        assert!(!was_cancelled(&made, &[cancelled("1"), made.clone()]));
        assert!(!was_cancelled(&made, &[]));
        assert!(was_cancelled(&made, &[cancelled("2")]));
    }

    #[test]
    fn a_reservation_that_a_node_sends_twice_is_one_row_and_the_newest_is_first() {
        let sent = vec![reservation("1", "a", 10.0), reservation("2", "b", 20.0), reservation("1", "c", 30.0)];
        let listed = newest_first(sent);
        assert_eq!(listed.iter().map(|listed| listed.seat_id.as_str()).collect::<Vec<_>>(), ["b", "a"]);
    }
}
