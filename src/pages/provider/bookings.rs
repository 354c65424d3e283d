//! The reservations and seats that the page displays: those of the open departure, or else the latest reservations.
//!
//! Where the backend counts free seats, they are requested when a count changes. Otherwise the page has to count by itself:
//! it requests all reservations, the less often the more there are, and takes everything from that one list.

use std::time::Duration;

use leptos::prelude::*;

use super::fleet::CHANGES_PAUSE;
use crate::api_service::ApiService;
use crate::api_service::endpoints::listed::Partial;
use crate::api_service::endpoints::offers::Offer;
use crate::api_service::endpoints::reservations::Reservation;
use crate::api_service::endpoints::tickets::Ticket;
use crate::booking::older_backend::seat_labels::SeatLabels;
use crate::booking::older_backend::use_seat_counts;
use crate::booking::older_backend::whole_list::WholeList;
use crate::booking::reservations::newest_first;
use crate::booking::seats::{SeatPlan, label_order};
use crate::components::show_more::Excerpt;
use crate::data::{Query, Remote};

/// The number of latest reservations that are displayed at first. Each may cost a request for the label of its seat.
const LATEST_AT_FIRST: usize = 20;
/// The number of latest reservations that can be displayed. Older ones are found at their departures.
const LATEST_MOST: usize = 2 * LATEST_AT_FIRST;

/// The refresh interval for what no count reveals, such as a seat that has changed hands.
const COUNTED_PAUSE: Duration = Duration::from_secs(60);
/// The shortest refresh interval of the list of all reservations.
const UNCOUNTED_PAUSE: Duration = Duration::from_secs(10);

/// A reservation with the label of its seat.
#[derive(Clone, Debug, PartialEq)]
pub struct SeatBooking {
    pub reservation: Reservation,
    pub seat: String,
}

/// A handle to the reservations and seats. It is `Copy`.
#[derive(Clone, Copy)]
pub struct Bookings {
    /// The reservations of the open departure by seat, or the latest of all departures, newest first.
    pub shown: Remote<Vec<SeatBooking>>,
    /// How many of the latest are displayed.
    pub excerpt: Excerpt,
    /// The seats of the open departure.
    pub plan: Remote<SeatPlan>,
    whole: WholeList,
    counted: Memo<Option<bool>>,
}

impl Bookings {
    pub fn new(offers: Remote<Vec<Offer>>, opened: Memo<Option<String>>) -> Self {
        let counted = use_seat_counts(offers.request());
        let pause = move |otherwise| {
            if counted.try_get_untracked() == Some(Some(false)) { otherwise } else { COUNTED_PAUSE }
        };
        let (labels, excerpt, whole) = (SeatLabels::default(), Excerpt::new(LATEST_AT_FIRST), WholeList::new());
        let subject = Memo::new(move |_| (counted.get(), opened.get()));
        let shown = Query::keyed(subject, move |api, (counted, opened)| async move {
            let Some(counted) = counted else { return std::future::pending().await };
            let tickets = match (counted, &opened) {
                (true, Some(id)) => api.reservations_of_vehicle(id).await?.map(of_tickets),
                (true, None) => api.latest_reservations(LATEST_MOST).await?.map(of_tickets),
                (false, _) => whole.part(api, opened.as_deref(), LATEST_MOST).await?.map(|part| (part, Vec::new())),
            };
            let Partial { value: (reservations, known), unreadable, outdated } = tickets;
            let limit = if opened.is_some() { usize::MAX } else { excerpt.limit_untracked() };
            let bookings = labelled(api, labels, reservations, &known, limit).await;
            let value = if opened.is_some() { by_seat(bookings) } else { bookings };
            Ok(Partial { value, unreadable, outdated })
        });
        let plan = Query::keyed(opened, |api, opened| async move {
            let Some(id) = opened else { return Ok(Partial::whole(SeatPlan::default())) };
            Ok(api.own_seats(&id).await?.map(|seats| SeatPlan::new(id, seats)))
        });
        let shown = shown.paced(move |_| pause(UNCOUNTED_PAUSE)).start();
        let plan = plan.paced(move |_| pause(CHANGES_PAUSE)).start();
        let bookings = Self { shown, excerpt, plan, whole, counted };
        bookings.follow_counts(offers, opened);
        bookings.follow_seats();
        bookings
    }

    /// Requests what is displayed again when the counts that it depends on change. While seats sell all the time, the
    /// latest reservations follow only every other refresh of the departures.
    fn follow_counts(self, offers: Remote<Vec<Offer>>, opened: Memo<Option<String>>) {
        Effect::new(move |before: Option<Option<Followed>>| {
            offers.request().since().track();
            let opened = opened.get();
            let is_concerned = |offer: &&Offer| match &opened {
                Some(id) => offer.vehicle.id == *id,
                None => offer.free_seats.is_some_and(|free| free < offer.vehicle.capacity),
            };
            let count = |offer: &Offer| (offer.vehicle.capacity, offer.free_seats);
            let counts = offers.value().read().as_ref()?.iter().filter(is_concerned).map(count).collect();
            let Some(before) = before.flatten().filter(|before| before.opened == opened && before.counts != counts)
            else {
                return Some(Followed { opened, counts, has_refreshed: false });
            };
            if before.has_refreshed && opened.is_none() {
                return Some(Followed { has_refreshed: false, ..before });
            }
            self.shown.refresh();
            self.plan.refresh();
            Some(Followed { opened, counts, has_refreshed: true })
        });
    }

    /// Without counts, requests all reservations again when the seats of the open departure contradict them.
    fn follow_seats(self) {
        Effect::watch(
            move || self.plan.value().get(),
            move |plan, _, _| {
                if !untrack(|| self.has_seat_counts()) && plan.as_ref().is_some_and(|plan| self.whole.misses(plan)) {
                    self.whole.expire();
                    self.shown.refresh();
                }
            },
            false,
        );
    }

    /// Returns [`ApiService::has_seat_counts`], and tracks that.
    pub fn has_seat_counts(self) -> bool {
        self.counted.get() != Some(false)
    }

    /// Returns the number of booked seats of a departure; `None` while it is unknown.
    pub fn taken(self, offer: &Offer) -> Option<u32> {
        match offer.free_seats {
            Some(free) => Some(offer.vehicle.capacity.saturating_sub(free)),
            None => self.whole.taken(&offer.vehicle.id),
        }
    }

    pub fn refresh(self) {
        self.whole.expire();
        self.shown.refresh();
        self.plan.refresh();
    }
}

/// The counts for which the displayed reservations were requested.
struct Followed {
    opened: Option<String>,
    /// The capacity and the free seats of the open departure, or else of those with passengers.
    counts: Vec<(u32, Option<u32>)>,
    /// Whether the last refresh of the departures caused that request.
    has_refreshed: bool,
}

/// Separates the reservations, newest first, from the labels that came with them, by the id of the reservation.
fn of_tickets(tickets: Vec<Ticket>) -> (Vec<Reservation>, Vec<(String, String)>) {
    let label = |ticket: &Ticket| Some((ticket.reservation.id.clone(), ticket.seat_label.clone()?));
    let labels = tickets.iter().filter_map(label).collect();
    (newest_first(tickets.into_iter().map(|ticket| ticket.reservation).collect()), labels)
}

/// Adds the labels of the seats. Those that are not `known` are looked up for the first `limit` reservations.
async fn labelled(
    api: ApiService,
    labels: SeatLabels,
    reservations: Vec<Reservation>,
    known: &[(String, String)],
    limit: usize,
) -> Vec<SeatBooking> {
    let known = |reservation: &Reservation| known.iter().find(|(id, _)| *id == reservation.id).map(|(_, label)| label);
    labels.look_up(api, reservations.iter().take(limit).filter(|one| known(one).is_none()).collect()).await;
    let booked = |reservation| {
        let seat = known(&reservation).cloned().unwrap_or_else(|| labels.or_id(&reservation));
        SeatBooking { reservation, seat }
    };
    reservations.into_iter().map(booked).collect()
}

/// Sorts the reservations of a departure by seat. Those that hold no seat come last.
pub fn by_seat(mut bookings: Vec<SeatBooking>) -> Vec<SeatBooking> {
    failover::sort::by_key(&mut bookings, |booked| {
        (!booked.reservation.holds(), label_order(&booked.seat), booked.reservation.id.clone())
    });
    bookings
}

#[cfg(test)]
mod tests {
    use super::super::samples::booked;
    use super::*;

    #[test]
    fn the_passenger_list_is_in_the_order_of_the_seats() {
        let all = [booked("v", "10A", "COMMITTED"), booked("v", "1A", "CANCELLED"), booked("v", "2B", "PENDING")];
        let list = by_seat(all.to_vec());
        assert_eq!(list.iter().map(|booked| booked.seat.as_str()).collect::<Vec<_>>(), ["2B", "10A", "1A"]);
    }
}
