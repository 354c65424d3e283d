//! Bookings, from the moment in which a traveller presses the button until their outcome is known.
//!
//! Each seat is booked by a request of its own with its own idempotency key. Without a response the application does not
//! ask the traveller to check: it waits for the network, sends the request again with the same key, and looks for the
//! seat among the reservations where a repetition would not be safe. This goes on while other pages are displayed, and
//! after a reload. In the end, one sentence says what is booked.

mod outcome;
pub mod problem;

use std::sync::Arc;

use futures_util::future::{join, join_all};
use gloo_timers::future::TimeoutFuture;
use leptos::prelude::*;
use leptos::task::spawn_local;

use crate::api_service::endpoints::fleet::Seat;
use crate::api_service::endpoints::listed::Listed;
use crate::api_service::endpoints::reservations::{NewReservation, Reservation};
use crate::api_service::{ApiError, ApiService, PendingWrite, decode};
use crate::components::seats::vehicle_name;
use crate::store::cluster::ClusterStore;
use crate::store::notice::NoticeStore;
use crate::store::session::Session;
use outcome::{NotBooked, Outcome, Step};
use problem::Problem;

/// Maximum number of concurrent requests: the number that a browser sends to one node at once.
const AT_A_TIME: usize = 6;
/// How often the state of the cluster is read while a booking waits for it, in milliseconds.
const LOOK_MS: u32 = 250;
/// The first pause before a request is sent again, and the longest one, in milliseconds.
const PAUSES_MS: (u32, u32) = (500, 8_000);

/// A seat that a traveller wants.
#[derive(Clone, Debug, PartialEq)]
pub struct WantedSeat {
    pub reservation: NewReservation,
    pub label: String,
    /// The route.
    pub departure: String,
}

/// A seat that is being booked.
#[derive(Clone, Debug, PartialEq)]
struct OpenSeat {
    seat_id: String,
    key: Arc<str>,
    /// Whether the first request got no response.
    waits: bool,
}

/// A handle to the bookings of this tab. It is `Copy`.
#[derive(Clone, Copy)]
pub struct Orders {
    api: ApiService,
    session: Session,
    notices: NoticeStore,
    /// Whether a node can be reached.
    is_online: Memo<bool>,
    has_local_fault: Memo<bool>,
    open: RwSignal<Vec<OpenSeat>>,
    problem: RwSignal<Option<Problem>>,
    /// The number of pages that display [`Orders::problem`].
    viewers: StoredValue<u32>,
    /// Counts the bookings whose outcome has become known.
    settled: RwSignal<u32>,
    /// The seats that are taken by the traveller or by others, as reported here. They may still be selected.
    reported: StoredValue<Vec<String>>,
}

impl Orders {
    /// Creates the handle for the lifetime of the page.
    pub fn new(api: ApiService, session: Session, notices: NoticeStore, cluster: ClusterStore) -> Self {
        Self {
            api,
            session,
            notices,
            is_online: cluster.part(|overview| overview.usable > 0 && overview.local_fault.is_none()),
            has_local_fault: cluster.part(|overview| overview.local_fault.is_some()),
            open: RwSignal::new(Vec::new()),
            problem: RwSignal::new(None),
            viewers: StoredValue::new(0),
            settled: RwSignal::new(0),
            reported: StoredValue::new(Vec::new()),
        }
    }

    /// Returns whether any seat is being booked.
    pub fn is_busy(self) -> bool {
        self.open.with(|open| !open.is_empty())
    }

    /// Returns whether a booking waits for the network or for the cluster.
    pub fn is_waiting(self) -> bool {
        self.open.with(|open| open.iter().any(|seat| seat.waits))
    }

    /// Returns whether the network of this device is the cause.
    pub fn is_offline(self) -> bool {
        self.has_local_fault.get() || !window().navigator().on_line()
    }

    /// Returns whether this seat is being booked.
    pub fn is_open(self, seat_id: &str) -> bool {
        self.open.with(|open| open.iter().any(|open| open.seat_id == seat_id))
    }

    /// Returns whether the traveller knows already that this seat is taken. Answers once.
    pub fn has_reported(self, seat_id: &str) -> bool {
        let found = self.reported.try_update_value(|reported| {
            let place = reported.iter().position(|id| id == seat_id);
            place.map(|place| reported.swap_remove(place))
        });
        found.flatten().is_some()
    }

    /// Returns a number that changes when the outcome of a booking has become known.
    pub fn settled(self) -> u32 {
        self.settled.get()
    }

    /// Books these seats. Ignored while others are being booked.
    pub fn place(self, seats: Vec<WantedSeat>) {
        if untrack(|| self.is_busy()) || seats.is_empty() {
            return;
        }
        self.problem.set(None);
        let seats = seats.into_iter().map(|seat| (seat, self.api.new_idempotency_key())).collect::<Vec<_>>();
        self.opened(&seats);
        spawn_local(async move {
            let results = self.all(&seats, async |seat, key| self.settle(seat, key).await).await;
            self.ended(results);
        });
    }

    /// Finishes the bookings that a reload has interrupted.
    pub fn resume(self, writes: Vec<PendingWrite>) {
        let seat = |write: PendingWrite| {
            let reservation: NewReservation = decode::from_text(write.body.as_deref()?).ok()?;
            let (label, departure) = (reservation.seat_id.clone(), reservation.vehicle_id.clone());
            Some((WantedSeat { reservation, label, departure }, Arc::from(write.key)))
        };
        // After a new login, a booking of this page may still be in progress.
        let is_open =
            |write: &PendingWrite| self.open.with_untracked(|open| open.iter().any(|open| *open.key == *write.key));
        let seats: Vec<(WantedSeat, Arc<str>)> =
            writes.into_iter().filter(|write| !is_open(write)).filter_map(seat).collect();
        if seats.is_empty() {
            return;
        }
        self.opened(&seats);
        spawn_local(async move {
            let results = self.all(&seats, async |seat, key| self.settle_again(seat, key).await).await;
            let named = results.into_iter().map(async |(seat, result)| match result {
                Err(NotBooked::Dropped) => (seat, result),
                result => (self.named(seat).await, result),
            });
            self.ended(join_all(named).await);
        });
    }

    /// Stops waiting for the seats whose request got no response.
    pub fn give_up(self) {
        let waiting =
            self.open.with_untracked(|open| open.iter().filter(|seat| seat.waits).cloned().collect::<Vec<_>>());
        waiting.iter().for_each(|seat| self.api.forget_write(&seat.key));
        self.open.update(|open| open.retain(|seat| !seat.waits));
    }

    fn opened(self, seats: &[(WantedSeat, Arc<str>)]) {
        let open = |(seat, key): &(WantedSeat, Arc<str>)| OpenSeat {
            seat_id: seat.reservation.seat_id.clone(),
            key: Arc::clone(key),
            waits: false,
        };
        self.open.update(|all| all.extend(seats.iter().map(open)));
    }

    async fn all(
        self,
        seats: &[(WantedSeat, Arc<str>)],
        settle: impl AsyncFn(&WantedSeat, &Arc<str>) -> Result<Reservation, NotBooked>,
    ) -> Vec<(WantedSeat, Result<Reservation, NotBooked>)> {
        let mut results = Vec::with_capacity(seats.len());
        for some in seats.chunks(AT_A_TIME) {
            let asked = some.iter().map(async |(seat, key)| (seat.clone(), settle(seat, key).await));
            results.extend(join_all(asked).await);
        }
        results
    }

    /// Closes the bookings and reports their outcome.
    fn ended(self, results: Vec<(WantedSeat, Result<Reservation, NotBooked>)>) {
        let is_taken = |result: &Result<Reservation, NotBooked>| matches!(result, Ok(_) | Err(NotBooked::Taken));
        let taken =
            results.iter().filter(|(_, result)| is_taken(result)).map(|(seat, _)| seat.reservation.seat_id.clone());
        self.reported.update_value(|reported| reported.extend(taken));
        let is_ended = |open: &OpenSeat| results.iter().any(|(seat, _)| seat.reservation.seat_id == open.seat_id);
        self.open.update(|open| open.retain(|seat| !is_ended(seat)));
        self.settled.update(|settled| *settled = settled.wrapping_add(1));
        self.conclude(Outcome::of(results));
    }

    /// Sends the request until its outcome is known.
    async fn settle(self, seat: &WantedSeat, key: &Arc<str>) -> Result<Reservation, NotBooked> {
        let (mut pause_ms, mut failures) = (PAUSES_MS.0, 0);
        loop {
            // The traveller may have signed out or given up meanwhile.
            let is_wanted = self.open.with_untracked(|open| open.iter().any(|open| open.key == *key));
            if !is_wanted || self.session.user_id().as_ref() != Some(&seat.reservation.user_id) {
                return Err(NotBooked::Dropped);
            }
            let error = match self.session.checked(self.api.reserve(seat.reservation.clone(), key).await) {
                Ok(made) if failures == 0 => return Ok(made),
                Ok(made) => return self.present(seat, key, made).await,
                Err(error) => error,
            };
            match Step::after(&error, self.api.repeats_writes(), failures) {
                Step::Report => return Err(error.into()),
                Step::LookUp => return self.looked_up(seat, error).await,
                Step::Repeat => failures += 1,
            }
            self.wait(key, pause_ms).await;
            pause_ms = (pause_ms * 2).min(PAUSES_MS.1);
        }
    }

    /// Sends a request again that was sent before a reload. The seat may have been booked, and even cancelled, since.
    async fn settle_again(self, seat: &WantedSeat, key: &Arc<str>) -> Result<Reservation, NotBooked> {
        let listed = self.listed(seat, key).await?;
        if let Some(held) = listed.iter().find(|listed| listed.holds()) {
            self.api.forget_write(key);
            return Ok(held.clone());
        }
        let made = self.settle(seat, key).await?;
        self.present(seat, key, made).await
    }

    /// Returns the reservation that a repeated request has `made`, unless the traveller has cancelled it since. The nodes
    /// answer such a request like the first one, whatever has become of the reservation.
    async fn present(self, seat: &WantedSeat, key: &Arc<str>, made: Reservation) -> Result<Reservation, NotBooked> {
        let listed = self.listed(seat, key).await?;
        let is_gone = listed.iter().any(|listed| listed.id == made.id && !listed.holds());
        if is_gone { Err(NotBooked::Dropped) } else { Ok(made) }
    }

    /// Determines what has become of a seat whose request got no clear answer.
    async fn looked_up(self, seat: &WantedSeat, error: ApiError) -> Result<Reservation, NotBooked> {
        let wanted = &seat.reservation;
        let mut pause_ms = PAUSES_MS.0;
        let mine = loop {
            match self.api.find_booked(wanted).await {
                Ok(mine) => break mine,
                Err(ApiError::Unauthorized { .. } | ApiError::Cancelled) => return Err(NotBooked::Dropped),
                Err(ApiError::Refused { .. }) => break None,
                Err(_) => {}
            }
            self.mark_waiting(|open| open.seat_id == wanted.seat_id);
            self.until_online(pause_ms).await;
            pause_ms = (pause_ms * 2).min(PAUSES_MS.1);
        };
        if let Some(mine) = mine {
            return Ok(mine);
        }
        let is_taken =
            |seats: Listed<Seat>| seats.entries.iter().any(|seat| seat.id == wanted.seat_id && !seat.available);
        let is_taken = self.api.seats(&wanted.vehicle_id).await.is_ok_and(is_taken);
        Err(if is_taken { NotBooked::Taken } else { NotBooked::after_look_up(error) })
    }

    /// Returns the traveller's reservations of this seat, however long it takes to receive them.
    async fn listed(self, seat: &WantedSeat, key: &Arc<str>) -> Result<Vec<Reservation>, NotBooked> {
        let mut pause_ms = PAUSES_MS.0;
        loop {
            match self.api.reservations_of(&seat.reservation.user_id).await {
                Ok(mut listed) => {
                    listed
                        .entries
                        .retain(|listed| listed.is_of(&seat.reservation.vehicle_id, &seat.reservation.seat_id));
                    return Ok(listed.entries);
                }
                Err(ApiError::Unauthorized { .. } | ApiError::Cancelled) => return Err(NotBooked::Dropped),
                Err(_) => self.wait(key, pause_ms).await,
            }
            pause_ms = (pause_ms * 2).min(PAUSES_MS.1);
        }
    }

    fn mark_waiting(self, is_it: impl Fn(&OpenSeat) -> bool) {
        self.open.update(|open| open.iter_mut().filter(|open| is_it(open)).for_each(|open| open.waits = true));
    }

    async fn wait(self, key: &Arc<str>, pause_ms: u32) {
        self.mark_waiting(|open| open.key == *key);
        self.until_online(pause_ms).await;
    }

    /// Waits for `pause_ms` milliseconds, and then until a node can be reached.
    async fn until_online(self, pause_ms: u32) {
        TimeoutFuture::new(pause_ms).await;
        while !self.is_online.get_untracked() {
            TimeoutFuture::new(LOOK_MS).await;
        }
    }

    /// Returns the seat with the names that travellers know.
    async fn named(self, seat: WantedSeat) -> WantedSeat {
        let wanted = &seat.reservation;
        let asked = join(self.api.own_vehicle(&wanted.vehicle_id), self.api.own_seats(&wanted.vehicle_id));
        let (vehicle, seats) = asked.await;
        let labels = seats.map(|seats| seats.entries).unwrap_or_default();
        let label = labels.into_iter().find(|known| known.id == wanted.seat_id).map(|known| known.label);
        let departure = vehicle.as_ref().map_or_else(|_| seat.departure.clone(), vehicle_name);
        WantedSeat { label: label.unwrap_or(seat.label), departure, reservation: seat.reservation }
    }
}
