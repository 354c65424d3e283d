//! The load of one test: its users, its seats and their reservations.

use std::collections::VecDeque;
use std::sync::atomic::{AtomicI64, AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use tokio::sync::{Semaphore, broadcast};
use tokio::task::JoinSet;
use tokio::time::{MissedTickBehavior, interval};

use super::config::{MAX_RATE, TestConfig};
use super::entry::{ActionResult, UserAction};
use super::tally::Tally;
use crate::api::App;
use crate::auth;
use crate::store::NodeId;
use crate::store::entry::Action;
use crate::store::state::seat_id;
use crate::vcube::{Content, Delivered};
use crate::wire::NewReservation;

/// Maximum number of concurrent reservations, whatever the number of users. More would only wait for the log and
/// delay Raft.
const AT_ONCE: usize = 32;
/// When failures are enabled, one reservation in this many loses its answer.
const ANSWERS_LOST: usize = 10;

/// A simulated user.
pub struct Person {
    pub id: String,
    pub token: String,
}

/// A provider with one vehicle, and the state of its seats as known to this load generator.
struct Stall {
    provider: String,
    vehicle: String,
    free: Vec<String>,
    /// Reservation, index of its owner and seat; oldest first.
    taken: VecDeque<(String, usize, String)>,
}

pub struct Load {
    app: App,
    test: String,
    config: TestConfig,
    people: Vec<Person>,
    /// The nodes that receive reservations.
    entries: Vec<NodeId>,
    stalls: Mutex<Vec<Stall>>,
    pub tally: Tally,
    at_once: Arc<Semaphore>,
    turn: AtomicUsize,
    /// The number of reservations that aggressive subscribers may still make in the present second.
    aggressive: AtomicI64,
}

/// Returns the id of the provider with this index.
pub fn provider_id(place: usize) -> String {
    format!("provider-{place}")
}

/// Returns the id of that provider's vehicle.
pub fn vehicle_id(place: usize) -> String {
    format!("vehicle-{place}")
}

impl Load {
    pub fn new(app: App, test: String, config: TestConfig, people: Vec<Person>) -> Arc<Self> {
        // Begins with this node, followed by the next ones in order.
        let others = app.peers.ids().filter(|id| *id > app.id);
        let before = app.peers.ids().filter(|id| *id < app.id);
        let nodes = std::iter::once(app.id).chain(others).chain(before);
        let entries = nodes.take(config.number_of_nodes).collect();
        let stalls = (0..config.number_of_providers).map(|place| Stall::new(place, config.seats_per_provider));
        let stalls = Mutex::new(stalls.collect());
        let at_once = Arc::new(Semaphore::new(config.number_of_users.min(AT_ONCE)));
        let (turn, aggressive) = (AtomicUsize::new(0), AtomicI64::new(0));
        Arc::new(Self {
            app,
            test,
            config,
            people,
            entries,
            stalls,
            tally: Tally::default(),
            at_once,
            turn,
            aggressive,
        })
    }

    fn stalls(&self) -> MutexGuard<'_, Vec<Stall>> {
        self.stalls.lock().unwrap_or_else(|poisoned| poisoned.into_inner())
    }

    fn rate(&self) -> f64 {
        if self.config.enable_stress { MAX_RATE } else { self.config.reservation_rate }
    }

    /// Makes reservations at the configured rate until it is dropped.
    pub async fn pace(self: Arc<Self>) {
        let mut in_flight = JoinSet::new();
        let mut tick = interval(Duration::from_secs_f64(1.0 / self.rate()));
        tick.set_missed_tick_behavior(MissedTickBehavior::Delay);
        // The fraction of attempts that create a contended pair. Each of them consists of two reservations.
        let intensity = self.config.conflict_intensity;
        let pairs = if self.people.len() > 1 { intensity / (2.0 - intensity) } else { 0.0 };
        loop {
            tick.tick().await;
            let Ok(permit) = self.at_once.clone().acquire_owned().await else { return };
            let (this, contended) = (self.clone(), rand::random_bool(pairs));
            if contended {
                tick.tick().await;
            }
            in_flight.spawn(async move {
                let place = this.choose_provider();
                this.book(place, contended).await;
                drop(permit);
            });
            while in_flight.try_join_next().is_some() {}
        }
    }

    /// Chooses a provider. Hot producers, if there are any, receive half of the reservations.
    fn choose_provider(&self) -> usize {
        let hot = self.config.hot_producer_count;
        if hot > 0 && rand::random_bool(0.5) {
            return rand::random_range(0..hot);
        }
        rand::random_range(0..self.config.number_of_providers)
    }

    fn next_person(&self) -> usize {
        self.turn.fetch_add(1, Ordering::Relaxed) % self.people.len().max(1)
    }

    /// Reserves a free seat. If `contended`, two users request it at the same time.
    async fn book(&self, place: usize, contended: bool) {
        let Some(seat) = self.take_free_seat(place).await else { return };
        let first = self.next_person();
        let booked = if contended {
            let (one, two) = tokio::join!(self.try_seat(place, &seat, first), {
                let second = self.next_person();
                self.try_seat(place, &seat, second)
            });
            one || two
        } else {
            self.try_seat(place, &seat, first).await
        };
        if !booked && let Some(stall) = self.stalls().get_mut(place) {
            stall.give_back(seat);
        }
    }

    /// Returns a seat that is free as far as this load generator knows. If there is none, the oldest reservation is
    /// cancelled.
    async fn take_free_seat(&self, place: usize) -> Option<String> {
        let (reservation, owner, seat) = {
            let mut stalls = self.stalls();
            let stall = stalls.get_mut(place)?;
            if !stall.free.is_empty() {
                let at = rand::random_range(0..stall.free.len());
                return Some(stall.free.swap_remove(at));
            }
            stall.taken.pop_front()?
        };
        let action = Action::DeleteReservation { id: reservation.clone() };
        let freed = self.action(owner, None, action).await;
        self.committed(freed);
        if freed.status == 200 {
            self.tally.count(|counts| counts.freed += 1);
            return Some(seat);
        }
        if let Some(stall) = self.stalls().get_mut(place) {
            stall.taken.push_back((reservation, owner, seat));
        }
        None
    }

    /// Makes a reservation for one user. Returns whether it was committed.
    async fn try_seat(&self, place: usize, seat: &str, person: usize) -> bool {
        let (Some(by), names) = (self.people.get(person), self.stalls().get(place).map(Stall::names)) else {
            return false;
        };
        let Some((provider_id, vehicle_id)) = names else { return false };
        let (user_id, seat_id) = (by.id.clone(), seat.to_owned());
        let wanted = Box::new(NewReservation { user_id, provider_id, vehicle_id, seat_id });
        let id = auth::random_id("t-");
        let loses = self.config.enable_failures && rand::random_range(0..ANSWERS_LOST) == 0;
        let key = loses.then(|| id.clone());
        let action = Action::Reserve { id: id.clone(), wanted };
        let mut booked = self.action(person, key.clone(), action.clone()).await;
        if loses {
            // Simulates a lost answer: the next node returns the same result without another reservation.
            self.tally.count(|counts| counts.retried += 1);
            booked = self.action(person, key, action).await;
        }
        self.committed(booked);
        let hot = u64::from(place < self.config.hot_producer_count);
        self.tally.count(|counts| {
            counts.attempted += 1;
            counts.hot_attempted += hot;
            match booked.status {
                201 => {
                    counts.committed += 1;
                    counts.hot_committed += hot;
                }
                409 => counts.conflicts += 1,
                _ => counts.failed += 1,
            }
        });
        if booked.status == 201
            && let Some(stall) = self.stalls().get_mut(place)
        {
            stall.taken.push_back((id, person, seat.to_owned()));
        }
        booked.status == 201
    }

    /// Sends actions to the nodes in turn.
    async fn action(&self, person: usize, key: Option<String>, action: Action) -> ActionResult {
        let turn = self.turn.fetch_add(1, Ordering::Relaxed);
        let entry = self.entries.get(turn % self.entries.len().max(1)).copied().unwrap_or(self.app.id);
        let token = self.people.get(person).map_or("", |person| person.token.as_str());
        let action = UserAction { test: self.test.clone(), key, action };
        let result = self.app.perform_at(entry, token, action).await;
        if result.status != 504 {
            self.tally.count(|counts| counts.security_validations += 1);
        }
        result
    }

    /// Records a committed write that changed something.
    fn committed(&self, result: ActionResult) {
        if let Some(consensus_ms) = result.consensus_ms {
            self.tally.committed(consensus_ms);
        }
    }

    /// Records the causal deliveries at this node until it is dropped.
    pub async fn listen(self: Arc<Self>) {
        let mut deliveries = self.app.vcube.deliveries();
        loop {
            match deliveries.recv().await {
                Ok(delivered) => {
                    delivered.delivery.iter().for_each(|delivery| self.tally.delivered(delivery.latency_ms))
                }
                Err(broadcast::error::RecvError::Lagged(_)) => {}
                Err(broadcast::error::RecvError::Closed) => return,
            }
        }
    }

    /// Lets users subscribe at the configured rate, each to one provider. The aggressive ones subscribe immediately.
    /// Runs until it is dropped.
    pub async fn subscribe(self: Arc<Self>) {
        let mut subscribers = JoinSet::new();
        let providers = self.config.number_of_providers;
        for number in 0..self.config.aggressive_subscriber_count {
            let place = number % self.config.hot_producer_count.max(1);
            subscribers.spawn(self.clone().follow(place, true));
        }
        if self.config.enable_auto_subscription {
            let mut tick = interval(Duration::from_secs_f64(1.0 / self.config.subscription_rate));
            for number in 0..self.config.number_of_users {
                tick.tick().await;
                subscribers.spawn(self.clone().follow(number % providers.max(1), false));
            }
        }
        while subscribers.join_next().await.is_some() {}
        std::future::pending().await
    }

    async fn follow(self: Arc<Self>, place: usize, aggressive: bool) {
        self.tally.count(|counts| counts.subscriptions += 1);
        let provider = provider_id(place);
        let mut deliveries = self.app.vcube.deliveries();
        loop {
            let Delivered { content, .. } = match deliveries.recv().await {
                Ok(delivered) => delivered,
                Err(broadcast::error::RecvError::Lagged(_)) => continue,
                Err(broadcast::error::RecvError::Closed) => return,
            };
            if !matches!(content, Content::Trial { provider_id } if provider_id == provider) {
                continue;
            }
            self.tally.count(|counts| counts.subscriber_deliveries += 1);
            // Reservations cause deliveries and vice versa, so their number is limited to that of the normal ones.
            if aggressive && self.aggressive.fetch_sub(1, Ordering::Relaxed) > 0 {
                self.book_any_seat(place).await;
            }
        }
    }

    /// Reserves any seat of the provider, whether free or not.
    async fn book_any_seat(&self, place: usize) {
        let Ok(_permit) = self.at_once.acquire().await else { return };
        let seat = seat_id(&vehicle_id(place), rand::random_range(0..self.config.seats_per_provider as u32));
        let person = self.next_person();
        let booked = self.try_seat(place, &seat, person).await;
        if booked && let Some(stall) = self.stalls().get_mut(place) {
            stall.free.retain(|free| *free != seat);
        }
    }

    /// Handles the end of a second.
    pub fn second_over(&self) {
        self.aggressive.store(self.rate().ceil() as i64, Ordering::Relaxed);
    }
}

impl Stall {
    fn new(place: usize, seats: usize) -> Self {
        let vehicle = vehicle_id(place);
        let free = (0..seats as u32).map(|number| seat_id(&vehicle, number)).collect();
        Self { provider: provider_id(place), vehicle, free, taken: VecDeque::new() }
    }

    /// Returns a seat that could not be reserved to the free ones.
    fn give_back(&mut self, seat: String) {
        let held = self.taken.iter().any(|(_, _, taken)| *taken == seat);
        if !held && !self.free.contains(&seat) {
            self.free.push(seat);
        }
    }

    fn names(&self) -> (String, String) {
        (self.provider.clone(), self.vehicle.clone())
    }
}
