//! Bookings, from the moment in which a traveller presses the button until their outcome is known.
//!
//! Each seat is booked by a request of its own with its own idempotency key. Without a response the application does not
//! ask the traveller to check: it waits for the network, sends the request again with the same key, and looks for the
//! seat among the reservations where a repetition would not be safe. This goes on while other pages are displayed, and
//! after a reload. In the end, the page says what is booked and what is not.
//!
//! `order` and `ledger` decide and are pure. `driver` performs their actions, and [`problem`] reports the outcome.

mod driver;
mod ledger;
pub(crate) mod order;
mod outcome;
pub mod problem;
#[cfg(not(target_arch = "wasm32"))]
mod tests;

use leptos::prelude::*;

use crate::api_service::endpoints::fleet::Vehicle;
use crate::api_service::endpoints::reservations::NewReservation;
use crate::api_service::{ApiService, PendingWrite, decode};
use crate::session::Session;
use crate::store::cluster::ClusterStore;
use crate::store::notice::NoticeStore;
use crate::time::Moment;
use driver::Driver;
use ledger::Ledger;
use order::{Order, Request, RequestedSeat};
use problem::{Confirmation, Problem};

/// A seat that a traveller wants.
#[derive(Clone, Debug, PartialEq)]
pub struct WantedSeat {
    pub reservation: NewReservation,
    pub label: String,
    /// The route.
    pub departure: String,
}

/// A handle to the bookings of this tab. It is `Copy`.
#[derive(Clone, Copy)]
pub struct Orders {
    api: ApiService,
    session: Session,
    notices: NoticeStore,
    /// Whether a node can be reached.
    is_online: Memo<bool>,
    ledger: RwSignal<Ledger>,
    driver: StoredValue<Driver>,
    problem: RwSignal<Option<Problem>>,
    confirmation: RwSignal<Option<Confirmation>>,
    /// The number of pages that display [`Orders::problem`].
    viewers: StoredValue<u32>,
    /// The vehicle whose seats are displayed, with the bar that confirms a booking.
    displayed: StoredValue<Option<String>>,
    /// Counts the bookings whose outcome has become known.
    settled: RwSignal<u32>,
    /// The seats that are taken by the traveller or by others, as reported here. They may still be selected.
    reported: StoredValue<Vec<String>>,
    /// The departure that a visitor wanted to book, as it was before the login.
    before_login: StoredValue<Option<Vehicle>>,
}

impl Orders {
    /// Creates the handle for the lifetime of the page.
    pub fn new(api: ApiService, session: Session, notices: NoticeStore, cluster: ClusterStore) -> Self {
        Self {
            api,
            session,
            notices,
            is_online: cluster.part(|overview| overview.usable > 0 && overview.local_fault.is_none()),
            ledger: RwSignal::default(),
            driver: StoredValue::new(Driver::new(Owner::current().unwrap_or_default())),
            before_login: StoredValue::new(None),
            problem: RwSignal::new(None),
            confirmation: RwSignal::new(None),
            viewers: StoredValue::new(0),
            displayed: StoredValue::new(None),
            settled: RwSignal::new(0),
            reported: StoredValue::new(Vec::new()),
        }
    }

    /// Returns whether any seat is being booked.
    pub fn is_busy(self) -> bool {
        self.ledger.with(|ledger| ledger.active().is_some())
    }

    /// Returns whether a booking waits for the network or for the cluster.
    pub fn is_waiting(self) -> bool {
        self.ledger.with(|ledger| ledger.active().is_some_and(Order::has_waited))
    }

    /// Returns whether the network of this device is the cause.
    pub fn is_offline(self) -> bool {
        // The store follows the browser's word, which may come after the failure of the nodes.
        use_context::<ClusterStore>().is_some_and(ClusterStore::is_device_offline) || !window().navigator().on_line()
    }

    /// Returns whether the outcome for this seat has yet to be reported.
    pub fn is_open(self, seat_id: &str) -> bool {
        let has_it = |order: &Order| order.request().seats.iter().any(|seat| seat.wanted.seat_id == seat_id);
        self.ledger.with(|ledger| ledger.orders().any(has_it))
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

    /// Books these seats, unless their departure no longer has the terms that the traveller has `seen`.
    pub(crate) fn place_as_seen(self, seats: Vec<WantedSeat>, seen: Option<Vehicle>) {
        let departure = seats.first().map(|seat| seat.departure.clone()).unwrap_or_default();
        let requested = |WantedSeat { reservation, label, .. }| RequestedSeat {
            wanted: reservation,
            label,
            key: self.api.client().new_idempotency_key().to_string(),
            was_sent: false,
        };
        let (seats, is_keyed) = (seats.into_iter().map(requested).collect(), self.api.repeats_writes());
        let request = Request { departure, seen, is_keyed, placed_ms: Moment::now().0, is_stopped: false, seats };
        self.load();
        self.dismiss_outcome();
        self.change(|ledger| ledger.place(request));
    }

    /// Finishes the bookings that a reload has interrupted. An earlier version stored no orders, but only their `writes`.
    pub fn resume(self, writes: Vec<PendingWrite>) {
        self.load();
        let is_known = |key: &str| {
            let has_it = |order: &Order| order.request().seats.iter().any(|seat| seat.key == key);
            self.ledger.with_untracked(|ledger| ledger.orders().any(has_it))
        };
        let is_pending = |write: &PendingWrite| self.api.client().pending_writes().contains(write);
        let writes: Vec<_> = writes.into_iter().filter(|write| !is_known(&write.key) && is_pending(write)).collect();
        if let Some(request) = request_of(writes) {
            self.change(|ledger| ledger.restore(vec![request], Moment::now().0));
        }
    }

    /// Stops the booking. No further request is sent, and the page finds out what has become of those that have left.
    pub fn give_up(self) {
        self.change(Ledger::stop);
    }
}

/// Returns the order to which these pending bookings belong. Its names are ids.
fn request_of(writes: Vec<PendingWrite>) -> Option<Request> {
    let placed_ms = writes.first()?.since_ms;
    let seat = |write: PendingWrite| {
        let wanted: NewReservation = decode::from_text(write.body.as_deref()?).ok()?;
        Some(RequestedSeat { label: wanted.seat_id.clone(), wanted, key: write.key, was_sent: true })
    };
    let seats: Vec<RequestedSeat> = writes.into_iter().filter_map(seat).collect();
    let departure = seats.first()?.wanted.vehicle_id.clone();
    Some(Request { departure, seen: None, is_keyed: true, placed_ms, is_stopped: false, seats })
}
