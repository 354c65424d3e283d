//! Runs the [`Ledger`] against a model of the cluster and the network, in seeded sequences of what travellers, providers and
//! networks do, and checks that what the page has said is what the cluster holds.

#![cfg(test)]

use std::collections::{BTreeMap, BTreeSet};

use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use serde_json::json;

use super::ledger::{Effects, Ledger, OrderId};
use super::order::{Action, Event, Holder, Key, Request, RequestedSeat};
use crate::api_service::endpoints::fleet::Vehicle;
use crate::api_service::endpoints::reservations::{NewReservation, Reservation};
use crate::api_service::{ApiError, decode};

/// More than are sent at a time.
const SEATS: usize = 8;

#[derive(Clone, Copy, Debug)]
enum Fate {
    Answered,
    ResponseLost,
    RequestLost,
    RequestLate,
}

#[derive(Clone, Debug)]
enum Step {
    /// The traveller books the seats whose bits are set.
    Book(u8),
    Stop,
    Reload,
    SessionExpires,
    SignOut,
    Network(bool),
    /// The browser says whether it is offline, rightly or not.
    BrowserOffline(bool),
    AnotherBooks(usize),
    CancelElsewhere(usize),
    PriceChanges,
    /// One of the actions in progress ends, whichever.
    Finish(usize, Fate),
    LateRequestArrives(usize),
}

/// A request for a seat on its way to the cluster.
#[derive(Clone, Debug)]
struct Sent {
    key: Key,
    seat: String,
    price: Option<f64>,
}

#[derive(Default)]
struct Cluster {
    is_keyed: bool,
    price: f64,
    /// The traveller's reservations by seat.
    held: BTreeMap<String, Reservation>,
    taken: BTreeSet<String>,
    replies: BTreeMap<Key, Result<Reservation, ApiError>>,
    /// The keys of the requests that have booked a seat.
    made: BTreeSet<Key>,
}

impl Cluster {
    fn vehicle(&self) -> Vehicle {
        decode::from_value(&json!({ "id": "v", "providerId": "p", "price": self.price })).unwrap()
    }

    fn apply(&mut self, Sent { key, seat, price }: Sent) -> Result<Reservation, ApiError> {
        if let Some(reply) = self.replies.get(&key).filter(|_| self.is_keyed) {
            return reply.clone();
        }
        let code = |code: &str| self.is_keyed.then(|| code.to_owned());
        let reply = if self.is_keyed && price != Some(self.price) {
            Err(ApiError::Refused { status: 409, code: code("terms_changed"), message: None })
        } else if self.held.contains_key(&seat) || self.taken.contains(&seat) {
            Err(ApiError::Refused { status: 409, code: code("seat_taken"), message: None })
        } else {
            assert!(self.made.insert(key.clone()), "seat {seat} was booked twice for one press of the button");
            let body = json!({
                "id": &*key, "userId": "u", "providerId": "p", "vehicleId": "v", "seatId": seat, "status": "COMMITTED"
            });
            Ok(self.held.entry(seat).or_insert(decode::from_value(&body).unwrap()).clone())
        };
        self.replies.insert(key, reply.clone());
        reply
    }
}

#[derive(Default)]
struct World {
    ledger: Ledger,
    cluster: Cluster,
    is_offline: bool,
    is_browser_offline: bool,
    running: Vec<(OrderId, Action)>,
    late: Vec<Sent>,
    presses: u32,
    /// The seats that were asked for, and of which the page has said nothing yet.
    asked: BTreeSet<String>,
    /// The keys of the requests that may no longer be sent.
    stopped: BTreeSet<String>,
    /// The seats of which the page has said that they are booked, or that they may be.
    told: BTreeSet<String>,
    /// The reservations that the page has called booked.
    confirmed: Vec<Reservation>,
}

impl World {
    fn new(is_keyed: bool) -> Self {
        Self { cluster: Cluster { is_keyed, price: 20.0, ..Cluster::default() }, ..Self::default() }
    }

    fn step(&mut self, step: Step) {
        match step {
            Step::Book(seats) => self.book(seats),
            Step::Stop => {
                self.forbid_requests();
                let effects = self.ledger.stop();
                self.follow(effects);
            }
            Step::Reload => self.reload(self.ledger.to_stored()),
            Step::SessionExpires => {
                self.forbid_requests();
                let stored = self.ledger.suspend();
                self.reload(stored);
            }
            Step::SignOut => {
                self.forbid_requests();
                // The login page says that an order was stopped, and that its seats may be booked if a request has left.
                let seats: Vec<_> = self.ledger.suspend().into_iter().flat_map(|order| order.seats).collect();
                let may_be_booked = seats.iter().any(|seat| seat.was_sent);
                for seat in seats {
                    self.asked.remove(&seat.label);
                    self.told.extend(may_be_booked.then_some(seat.label));
                }
                self.reload(Vec::new());
            }
            Step::Network(is_on) => self.is_offline = !is_on,
            Step::BrowserOffline(is_offline) => {
                self.is_browser_offline = is_offline;
                self.ledger.set_offline(is_offline);
            }
            Step::AnotherBooks(seat) if !self.cluster.held.contains_key(&seat.to_string()) => {
                self.cluster.taken.insert(seat.to_string());
            }
            Step::CancelElsewhere(seat) => drop(self.cluster.held.remove(&seat.to_string())),
            Step::PriceChanges => self.cluster.price += 1.0,
            Step::Finish(place, fate) if !self.running.is_empty() => self.finish(place % self.running.len(), fate),
            Step::LateRequestArrives(place) if !self.late.is_empty() => {
                drop(self.cluster.apply(self.late.remove(place % self.late.len())));
            }
            Step::AnotherBooks(_) | Step::Finish(..) | Step::LateRequestArrives(_) => {}
        }
    }

    fn book(&mut self, mask: u8) {
        self.presses += 1;
        let seat = |number: usize| {
            let [user_id, provider_id, vehicle_id] = ["u", "p", "v"].map(str::to_owned);
            let wanted = NewReservation { user_id, provider_id, vehicle_id, seat_id: number.to_string() };
            RequestedSeat {
                wanted,
                label: number.to_string(),
                key: format!("{}-{number}", self.presses),
                was_sent: false,
            }
        };
        let seats: Vec<_> = (0..SEATS).filter(|number| mask >> number & 1 == 1).map(seat).collect();
        if self.ledger.active().is_none() {
            self.asked.extend(seats.iter().map(|seat| seat.label.clone()));
        }
        let (seen, is_keyed) = (Some(self.cluster.vehicle()), self.cluster.is_keyed);
        let request = Request { departure: String::new(), seen, is_keyed, placed_ms: 0.0, is_stopped: false, seats };
        let effects = self.ledger.place(request);
        self.follow(effects);
    }

    fn forbid_requests(&mut self) {
        self.stopped.extend(self.ledger.to_stored().into_iter().flat_map(|order| order.seats).map(|seat| seat.key));
    }

    fn reload(&mut self, stored: Vec<Request>) {
        self.running.clear();
        self.ledger = Ledger::default();
        self.ledger.set_offline(self.is_browser_offline);
        let effects = self.ledger.restore(decode::from_text(&serde_json::to_string(&stored).unwrap()).unwrap(), 0.0);
        self.follow(effects);
    }

    fn follow(&mut self, Effects { actions, outcomes }: Effects) {
        for (id, action) in actions {
            match &action {
                Action::Abort(key) => self.running.retain(|(_, running)| {
                    !matches!(running, Action::Send(its, _) | Action::Find(its, _) | Action::Confirm(its, _) if its == key)
                }),
                Action::Send(key, wanted) => {
                    assert!(!self.stopped.contains(&**key), "seat {} was sent after the stop", wanted.seat_id);
                    // The request is on its way from now on, whatever becomes of the page.
                    if !self.is_offline {
                        let price = self.ledger.order(id).unwrap().request().seen.as_ref().unwrap().price;
                        self.late.push(Sent { key: key.clone(), seat: wanted.seat_id.clone(), price });
                    }
                    self.running.push((id, action));
                }
                _ => self.running.push((id, action)),
            }
        }
        for outcome in outcomes {
            let booked = outcome.booked.iter().map(|seat| &seat.label);
            for label in booked.clone().chain(outcome.failed.iter().flat_map(|(_, labels)| labels)) {
                assert!(self.asked.remove(label), "seat {label} was reported twice, or never asked for");
            }
            self.told.extend(booked.chain(&outcome.in_transit).cloned());
            self.confirmed.extend(outcome.booked.into_iter().map(|seat| seat.reservation));
        }
    }

    fn finish(&mut self, place: usize, fate: Fate) {
        let (id, action) = self.running.remove(place);
        let is_answered = !self.is_offline && matches!(fate, Fate::Answered);
        let read = if is_answered { Ok(&self.cluster) } else { Err(ApiError::Unreachable { tried: 1 }) };
        let event = match action {
            Action::Pause(_) => Event::PauseEnded,
            Action::ReadTerms => Event::TermsRead(read.map(|cluster| Some(Box::new(cluster.vehicle())))),
            Action::Find(key, NewReservation { seat_id, .. }) => {
                let holder = |cluster: &Cluster| match cluster.held.get(&seat_id) {
                    Some(reservation) => Holder::Traveller(Box::new(reservation.clone())),
                    None if cluster.taken.contains(&seat_id) => Holder::Another,
                    None => Holder::Nobody,
                };
                Event::Found(key, read.map(holder))
            }
            Action::Confirm(key, made) => {
                Event::Confirmed(key, read.map(|cluster| cluster.held.get(&made.seat_id) == Some(&made)))
            }
            Action::Send(key, _) => Event::Answered(key.clone(), self.answer(&key, fate)),
            Action::Abort(_) => unreachable!("an abort takes no time"),
        };
        let effects = self.ledger.handle(id, event);
        self.follow(effects);
    }

    fn answer(&mut self, key: &Key, fate: Fate) -> Result<Reservation, ApiError> {
        let unknown = Err(ApiError::OutcomeUnknown { node: None });
        let Some(place) = self.late.iter().rposition(|sent| sent.key == *key) else {
            // It never left, or it has arrived and its response is lost.
            let has_arrived = self.cluster.replies.contains_key(key);
            return if has_arrived { unknown } else { Err(ApiError::Unreachable { tried: 1 }) };
        };
        match fate {
            Fate::Answered if !self.is_offline => return self.cluster.apply(self.late.remove(place)),
            Fate::Answered | Fate::ResponseLost => drop(self.cluster.apply(self.late.remove(place))),
            Fate::RequestLost => drop(self.late.remove(place)),
            Fate::RequestLate => {}
        }
        unknown
    }

    /// Repairs the network, waits until the page has nothing left to do, and lets every late request arrive.
    fn settle(&mut self) {
        self.is_offline = false;
        for _ in 0..1_000 {
            self.step(Step::Finish(0, Fate::Answered));
        }
        assert_eq!(self.ledger.orders().count(), 0, "every order ends");
        while !self.late.is_empty() {
            self.step(Step::LateRequestArrives(0));
        }
    }
}

fn step() -> impl Strategy<Value = Step> {
    let fate = prop_oneof![
        4 => Just(Fate::Answered),
        1 => Just(Fate::ResponseLost),
        1 => Just(Fate::RequestLost),
        1 => Just(Fate::RequestLate),
    ];
    prop_oneof![
        4 => prop_oneof![1..=u8::MAX, 1..4_u8].prop_map(Step::Book),
        2 => Just(Step::Stop),
        3 => prop_oneof![Just(Step::Reload), Just(Step::SessionExpires), Just(Step::SignOut)],
        2 => any::<bool>().prop_map(Step::Network),
        2 => any::<bool>().prop_map(Step::BrowserOffline),
        1 => (0..SEATS).prop_map(Step::AnotherBooks),
        3 => (0..SEATS).prop_map(Step::CancelElsewhere),
        1 => Just(Step::PriceChanges),
        24 => (0..SEATS, fate).prop_map(|(place, fate)| Step::Finish(place, fate)),
        3 => (0..SEATS).prop_map(Step::LateRequestArrives),
    ]
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 1_000,
        rng_seed: RngSeed::Fixed(44),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    /// The model asserts on its way that nothing is sent after a stop, and that nothing is booked or reported twice.
    #[test]
    fn what_the_page_has_said_is_what_the_cluster_holds(is_keyed: bool, steps in prop::collection::vec(step(), 0..60)) {
        let mut world = World::new(is_keyed);
        steps.into_iter().for_each(|step| world.step(step));
        world.settle();
        prop_assert!(world.asked.is_empty(), "dropped in silence: {:?}", world.asked);
        for seat in world.cluster.held.keys() {
            prop_assert!(world.told.contains(seat), "seat {seat} is booked, and the page has not said so");
        }
        for reservation in &world.confirmed {
            prop_assert!(world.cluster.made.contains(reservation.id.as_str()), "{reservation:?} was never made");
        }
    }
}

fn run(is_keyed: bool, steps: impl IntoIterator<Item = Step>) -> World {
    let mut world = World::new(is_keyed);
    steps.into_iter().for_each(|step| world.step(step));
    world.settle();
    world
}

/// Regression test: the two seats that had waited for the first six were booked.
#[test]
fn eight_seats_that_are_stopped_offline_are_not_booked() {
    for is_keyed in [true, false] {
        let failures = vec![Step::Finish(0, Fate::Answered); 6];
        let world =
            run(is_keyed, [Step::Network(false), Step::Book(u8::MAX)].into_iter().chain(failures).chain([Step::Stop]));
        assert!(world.cluster.held.is_empty() && world.told.is_empty() && world.asked.is_empty());
    }
}

#[test]
fn an_order_that_is_made_and_stopped_while_the_browser_is_offline_ends_at_once_without_a_doubt() {
    let mut world = World::new(true);
    let failures = vec![Step::Finish(0, Fate::Answered); 4];
    let steps = [Step::Network(false), Step::BrowserOffline(true), Step::Book(u8::MAX), Step::Reload];
    steps.into_iter().chain(failures).chain([Step::Stop]).for_each(|step| world.step(step));
    assert!(world.asked.is_empty() && world.told.is_empty());
}

#[test]
fn nodes_that_answer_an_offline_browser_book_its_seats() {
    assert_eq!(run(true, [Step::BrowserOffline(true), Step::Book(3)]).confirmed.len(), 2);
}

#[test]
fn all_eight_seats_are_booked_after_a_reload_without_a_network() {
    let world = run(true, [Step::Network(false), Step::Book(u8::MAX), Step::Reload]);
    assert_eq!((world.cluster.held.len(), world.confirmed.len()), (SEATS, SEATS));
}

#[test]
fn an_order_that_has_waited_is_not_booked_at_a_new_price() {
    for is_keyed in [true, false] {
        let world =
            run(is_keyed, [Step::Network(false), Step::Book(3), Step::Finish(0, Fate::Answered), Step::PriceChanges]);
        assert!(world.cluster.held.is_empty() && world.asked.is_empty());
    }
}

#[test]
fn an_order_that_is_older_than_an_hour_is_not_sent() {
    let mut world = World::new(true);
    [Step::Network(false), Step::Book(1)].into_iter().for_each(|step| world.step(step));
    let effects = Ledger::default().restore(world.ledger.to_stored(), 3_600_001.0);
    assert!(matches!(effects.actions[..], [(_, Action::Find(..))]), "{effects:?}");
}
