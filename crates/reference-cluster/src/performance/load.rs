//! The load of one test. It is open, as in wrk2: bookings are due at the chosen rate whatever the cluster does, and each is
//! timed from when it was due.

use std::sync::Arc;
use std::sync::atomic::{AtomicI64, AtomicUsize, Ordering};
use std::time::Duration;

use futures_util::future::join_all;
use tokio::sync::{Semaphore, broadcast, mpsc};
use tokio::task::JoinSet;
use tokio::time::{Instant, interval, sleep, sleep_until, timeout, timeout_at};

use super::config::{MAX_RATE, TestConfig};
use super::entry::{ActionResult, NO_ANSWER, NOT_APPLIED, UserAction};
use super::stalls::{Held, Stalls, provider_id, vehicle_id};
use super::tally::{Outcome, Tally};
use crate::api::App;
use crate::auth;
use crate::store::NodeId;
use crate::store::entry::Action;
use crate::vcube::{Content, Delivered};
use crate::wire::NewReservation;

/// Maximum number of bookings on their way. The others wait for their turn, and that wait counts.
const AT_ONCE: usize = 32;
/// A booking fails at once while this many have not ended: ten seconds at the highest rate.
const BACKLOG: u64 = 2_000;
/// A booking is given up this long after it was due.
const PATIENCE: Duration = Duration::from_secs(30);
/// A write that another node has not answered in this time is repeated at the node that runs the test.
const ENTRY_LIMIT: Duration = Duration::from_secs(1);
/// The pause before a write is repeated there.
const REPEAT_AFTER: Duration = Duration::from_millis(20);
/// When failures are enabled, one reservation in this many loses its answer.
const ANSWERS_LOST: usize = 10;

/// A simulated user.
pub struct Person {
    pub id: String,
    pub token: String,
}

/// What the users ask for at one moment.
#[derive(Clone, Copy)]
pub struct Order {
    due: Duration,
    /// The index of the provider.
    place: usize,
    /// How many of them want the same seat.
    rivals: usize,
    takes_any_seat: bool,
}

pub struct Load {
    app: App,
    test: String,
    config: TestConfig,
    people: Vec<Person>,
    /// The nodes that receive reservations.
    entries: Vec<NodeId>,
    stalls: Stalls,
    pub tally: Tally,
    pub began: Instant,
    at_once: Semaphore,
    next_person: AtomicUsize,
    next_entry: AtomicUsize,
    /// The number of reservations that aggressive subscribers may still make.
    aggressive: AtomicI64,
}

impl Load {
    pub fn new(app: App, test: String, config: TestConfig, people: Vec<Person>) -> Arc<Self> {
        // Begins with this node, followed by the next ones in order.
        let others = app.peers.ids().filter(|id| *id > app.id);
        let before = app.peers.ids().filter(|id| *id < app.id);
        let nodes = std::iter::once(app.id).chain(others).chain(before);
        Arc::new(Self {
            entries: nodes.take(config.number_of_nodes).collect(),
            stalls: Stalls::new(config.number_of_providers, config.seats_per_provider),
            app,
            test,
            config,
            people,
            tally: Tally::default(),
            began: Instant::now(),
            at_once: Semaphore::new(AT_ONCE),
            next_person: AtomicUsize::new(0),
            next_entry: AtomicUsize::new(0),
            aggressive: AtomicI64::new(0),
        })
    }

    /// Places the orders of `length` at the configured rate. Those that were due while this node stood still follow at once.
    pub async fn pace(&self, length: Duration, orders: mpsc::UnboundedSender<Order>) {
        let rate = if self.config.enable_stress { MAX_RATE } else { self.config.reservation_rate };
        // A length of 0.1 minutes is not exactly 6 s.
        let slots = (length.as_secs_f64() * rate - 1e-6).ceil() as u64;
        // The fraction of orders that are a contended pair, which takes two slots.
        let intensity = self.config.conflict_intensity;
        let pairs = if self.people.len() > 1 { intensity / (2.0 - intensity) } else { 0.0 };
        let mut slot = 0;
        while slot < slots {
            let rivals = if slot + 1 < slots && rand::random_bool(pairs) { 2 } else { 1 };
            let due = Duration::from_secs_f64(slot as f64 / rate);
            sleep_until(self.began + due).await;
            self.aggressive.fetch_add(rivals as i64, Ordering::Relaxed);
            let _ = orders.send(Order { due, place: self.choose_provider(), rivals, takes_any_seat: false });
            slot += rivals as u64;
        }
        sleep_until(self.began + length).await;
    }

    /// Chooses a provider. Hot producers, if there are any, receive half of the reservations.
    fn choose_provider(&self) -> usize {
        let hot = self.config.hot_producer_count;
        if hot > 0 && rand::random_bool(0.5) {
            return rand::random_range(0..hot);
        }
        rand::random_range(0..self.config.number_of_providers)
    }

    /// Carries out orders until there are no more, and all have ended.
    pub async fn serve(self: Arc<Self>, mut orders: mpsc::UnboundedReceiver<Order>) {
        let (mut bookings, mut cancellations) = (JoinSet::new(), JoinSet::new());
        loop {
            tokio::select! {
                Some(order) = orders.recv() => {
                    let waiting = (0..order.rivals).map(|_| self.tally.requested()).min();
                    if waiting < Some(BACKLOG) {
                        let this = self.clone();
                        bookings.spawn(async move { (order.place, this.book(order).await) });
                    } else {
                        self.fail(order);
                    }
                }
                Some(Ok((place, surplus))) = bookings.join_next() => {
                    for held in surplus {
                        cancellations.spawn(self.clone().cancel(place, held));
                    }
                    while cancellations.try_join_next().is_some() {}
                }
                else => return,
            }
        }
    }

    fn ended(&self, order: Order, outcome: Outcome) {
        self.tally.ended(outcome, order.place < self.config.hot_producer_count, order.due, self.began.elapsed());
    }

    fn fail(&self, order: Order) {
        (0..order.rivals).for_each(|_| self.ended(order, Outcome::Failed));
    }

    /// Carries out an order, and returns the reservations to cancel.
    async fn book(&self, order: Order) -> Vec<Held> {
        let turn = async {
            let permit = self.at_once.acquire().await;
            let any_seat = order.takes_any_seat.then(|| self.stalls.any_seat(order.place));
            (permit, if let Some(seat) = any_seat { seat } else { self.stalls.free_seat(order.place).await })
        };
        let Ok((_permit, seat)) = timeout_at(self.began + order.due + PATIENCE, turn).await else {
            self.fail(order);
            return Vec::new();
        };
        let tried = join_all((0..order.rivals).map(|_| self.try_seat(order, &seat))).await;
        // Whoever has taken a seat that was refused records that.
        if !order.takes_any_seat && tried.iter().all(|(outcome, _)| *outcome == Outcome::Failed) {
            self.stalls.give_back(order.place, seat);
        }
        let held = tried.into_iter().filter(|(outcome, _)| matches!(outcome, Outcome::Booked | Outcome::Unknown));
        held.filter_map(|(_, held)| self.stalls.hold(order.place, held)).collect()
    }

    /// Makes a reservation for one user.
    async fn try_seat(&self, order: Order, seat: &str) -> (Outcome, Held) {
        let person = self.next_person.fetch_add(1, Ordering::Relaxed) % self.people.len().max(1);
        let wanted = Box::new(NewReservation {
            user_id: self.people.get(person).map(|by| by.id.clone()).unwrap_or_default(),
            provider_id: provider_id(order.place),
            vehicle_id: vehicle_id(order.place),
            seat_id: seat.to_owned(),
        });
        let id = auth::random_id("t-");
        let action = self.action(Some(id.clone()), Action::Reserve { id: id.clone(), wanted });
        let mut may_be_applied = false;
        let answered = async {
            let result = self.write(person, &action, &mut may_be_applied).await;
            if self.config.enable_failures && rand::random_range(0..ANSWERS_LOST) == 0 {
                // Simulates a lost answer: the next node returns the same result without another reservation.
                self.tally.count(|counts| counts.retried += 1);
                return self.write(person, &action, &mut may_be_applied).await;
            }
            result
        };
        let result = timeout_at(self.began + order.due + PATIENCE, answered).await;
        let outcome = match result.inspect(|result| self.committed(*result)).map(|result| result.status) {
            Ok(201) => Outcome::Booked,
            Ok(409) => Outcome::Refused,
            Err(_) if may_be_applied => Outcome::Unknown,
            _ => Outcome::Failed,
        };
        self.ended(order, outcome);
        (outcome, Held { reservation: id, person, seat: seat.to_owned() })
    }

    async fn cancel(self: Arc<Self>, place: usize, Held { reservation, person, seat }: Held) {
        // It needs no key: a repetition finds the reservation gone.
        let action = self.action(None, Action::DeleteReservation { id: reservation });
        let result = self.write(person, &action, &mut false).await;
        self.committed(result);
        self.tally.count(|counts| counts.freed += u64::from(result.status == 200));
        self.stalls.give_back(place, seat);
    }

    fn action(&self, key: Option<String>, action: Action) -> UserAction {
        UserAction { test: self.test.clone(), key, action }
    }

    /// Sends a write to the next entry that is not known to have failed, and then to this node until it is answered, as a page
    /// would. `may_be_applied` is right whenever this is dropped.
    async fn write(&self, person: usize, action: &UserAction, may_be_applied: &mut bool) -> ActionResult {
        let token = self.people.get(person).map_or("", |person| person.token.as_str());
        let turn = self.next_entry.fetch_add(1, Ordering::Relaxed) % self.entries.len().max(1);
        let entry = self.entries.get(turn).copied().filter(|entry| !self.app.diagnosis.is_faulty(*entry));
        let mut entry = entry.unwrap_or(self.app.id);
        loop {
            let was_open = std::mem::replace(may_be_applied, true);
            let limit = if entry == self.app.id { Duration::MAX } else { ENTRY_LIMIT };
            match timeout(limit, self.app.perform_at(entry, token, action.clone())).await {
                Ok(ActionResult { status: NOT_APPLIED, .. }) => *may_be_applied = was_open,
                Ok(ActionResult { status: NO_ANSWER, .. }) | Err(_) => {}
                Ok(result) => {
                    self.tally.count(|counts| counts.security_validations += 1);
                    return result;
                }
            }
            if std::mem::replace(&mut entry, self.app.id) == self.app.id {
                sleep(REPEAT_AFTER).await;
            }
        }
    }

    /// Records a committed write that changed something.
    fn committed(&self, result: ActionResult) {
        if let Some(consensus_ms) = result.consensus_ms {
            self.tally.committed(consensus_ms, self.began.elapsed());
        }
    }

    /// Records the causal deliveries at this node until it is dropped.
    pub async fn listen(self: Arc<Self>) {
        let mut deliveries = self.app.vcube.deliveries();
        loop {
            match deliveries.recv().await {
                Ok(Delivered { delivery: Some(delivery), .. }) => {
                    self.tally.delivered(delivery.latency_ms, self.began.elapsed());
                }
                Ok(_) | Err(broadcast::error::RecvError::Lagged(_)) => {}
                Err(broadcast::error::RecvError::Closed) => return,
            }
        }
    }

    /// Lets users subscribe at the configured rate, each to one provider. The aggressive ones subscribe immediately.
    /// Runs until it is dropped.
    pub async fn subscribe(self: Arc<Self>, orders: mpsc::WeakUnboundedSender<Order>) {
        let mut subscribers = JoinSet::new();
        let providers = self.config.number_of_providers;
        for number in 0..self.config.aggressive_subscriber_count {
            let place = number % self.config.hot_producer_count.max(1);
            subscribers.spawn(self.clone().follow(place, Some(orders.clone())));
        }
        if self.config.enable_auto_subscription {
            let mut tick = interval(Duration::from_secs_f64(1.0 / self.config.subscription_rate));
            for number in 0..self.config.number_of_users {
                tick.tick().await;
                subscribers.spawn(self.clone().follow(number % providers.max(1), None));
            }
        }
        while subscribers.join_next().await.is_some() {}
    }

    /// Follows a provider. An aggressive subscriber has `orders`.
    async fn follow(self: Arc<Self>, place: usize, orders: Option<mpsc::WeakUnboundedSender<Order>>) {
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
            let one_less = |left| (left > 0).then_some(left - 1);
            if let Some(orders) = orders.as_ref().and_then(mpsc::WeakUnboundedSender::upgrade)
                && self.aggressive.try_update(Ordering::Relaxed, Ordering::Relaxed, one_less).is_ok()
            {
                let _ = orders.send(Order { due: self.began.elapsed(), place, rivals: 1, takes_any_seat: true });
            }
        }
    }
}
