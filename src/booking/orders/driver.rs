//! Performs the actions of the [`Ledger`], gives it their results as events, and stores it in the tab. It decides nothing.

use futures_util::future::{AbortHandle, abortable, join};
use gloo_timers::future::TimeoutFuture;
use leptos::prelude::*;
use leptos::task::spawn_local;

use super::Orders;
use super::ledger::{Effects, Ledger, OrderId};
use super::order::{Action, Event, Holder, Key, Request};
use super::problem::stopped_by_sign_out;
use crate::api_service::ApiError;
use crate::api_service::endpoints::fleet::{Seat, Vehicle};
use crate::api_service::endpoints::listed::Listed;
use crate::api_service::endpoints::reservations::NewReservation;
use crate::booking::reservations::was_cancelled;
use crate::booking::seats::vehicle_name;
use crate::browser::storage::{Json, Key as StorageKey, keys};
use crate::session::Ending;
use crate::time::Moment;

const ORDERS: StorageKey<Vec<Request>> = keys::ORDERS.typed();

impl Json for Vec<Request> {}

/// How often the state of the cluster is read while a booking waits for it, in milliseconds.
const LOOK_MS: u32 = 250;

pub struct Driver {
    /// The owner of the application, which outlives pages.
    owner: Owner,
    /// Whether the effect that follows the session exists. It is created with the first order, so that its code is not
    /// part of the first chunk.
    follows_session: bool,
    /// The user whose orders are in the ledger.
    user: Option<String>,
    /// The actions in progress, each with the key of its seat if it has one.
    tasks: Vec<(Option<Key>, AbortHandle)>,
}

impl Driver {
    pub const fn new(owner: Owner) -> Self {
        Self { owner, follows_session: false, user: None, tasks: Vec::new() }
    }

    /// Returns a context of the application.
    pub fn context<T: Clone + 'static>(&self) -> Option<T> {
        self.owner.with(use_context)
    }

    fn abort(&mut self, is_it: impl Fn(Option<&Key>) -> bool) {
        self.tasks.iter().filter(|(key, _)| is_it(key.as_ref())).for_each(|(_, task)| task.abort());
        self.tasks.retain(|(_, task)| !task.is_aborted());
    }
}

impl Orders {
    /// Continues the stored orders of the user, once in a session.
    pub(super) fn load(self) {
        if !self.driver.with_value(|driver| driver.follows_session) {
            self.driver.update_value(|driver| driver.follows_session = true);
            let owner = self.driver.with_value(|driver| driver.owner.clone());
            let account = self.session.account();
            owner.with(|| Effect::watch(move || account.track(), move |(), _, _| self.follow_session(), false));
        }
        self.follow_session();
        let Some(user) = self.session.user_id().filter(|_| self.user().is_none()) else { return };
        let stored = ORDERS.read_at(&user).unwrap_or_default();
        self.driver.update_value(|driver| driver.user = Some(user));
        self.change(|ledger| ledger.restore(stored, Moment::now().0));
    }

    /// Changes the ledger and does what follows from it.
    pub(super) fn change(self, change: impl FnOnce(&mut Ledger) -> Effects) {
        self.follow_session();
        let Some(user) = self.user() else { return };
        let before = self.ledger.with_untracked(Ledger::to_stored);
        let change = |ledger: &mut Ledger| {
            ledger.set_offline(!window().navigator().on_line());
            change(ledger)
        };
        let Some(Effects { actions, outcomes }) = self.ledger.try_update(change) else { return };
        // Stored first, so that no request leaves of which a reloaded page would not know.
        let after = self.ledger.with_untracked(Ledger::to_stored);
        store(&user, &after);
        // The stored order stands for the pending writes of its seats.
        before.iter().flat_map(|order| &order.seats).for_each(|seat| self.api.client().discard_write(&seat.key));
        actions.into_iter().for_each(|(id, action)| self.perform(id, action));
        outcomes.into_iter().for_each(|outcome| self.conclude(outcome));
        if after.is_empty() {
            self.driver.update_value(|driver| driver.abort(|_| true));
        }
    }

    fn user(self) -> Option<String> {
        self.driver.with_value(|driver| driver.user.clone())
    }

    /// Stops everything if the user of the orders is no longer signed in.
    fn follow_session(self) {
        let Some(user) = self.user().filter(|user| self.session.user_id().as_ref() != Some(user)) else { return };
        self.driver.update_value(|driver| {
            driver.abort(|_| true);
            driver.user = None;
        });
        let open = self.ledger.try_update(Ledger::suspend).unwrap_or_default();
        open.iter().flat_map(|order| &order.seats).for_each(|seat| self.api.client().discard_write(&seat.key));
        if self.session.ending().get_untracked() != Ending::LoggedOut {
            store(&user, &open);
        } else if !open.is_empty() {
            self.notices.error(stopped_by_sign_out(&open));
        }
    }

    fn perform(self, id: OrderId, action: Action) {
        let key = match &action {
            Action::Abort(key) => return self.driver.update_value(|driver| driver.abort(|task| task == Some(key))),
            Action::Send(key, _) | Action::Find(key, _) | Action::Confirm(key, _) => Some(key.clone()),
            Action::Pause(_) | Action::ReadTerms => None,
        };
        let request = self.ledger.with_untracked(|ledger| Some(ledger.order(id)?.request().clone()));
        let Some(request) = request else { return };
        // Dropping a call cancels it, with its retries at other nodes.
        let (task, handle) = abortable(self.result_of(action, request));
        self.driver.update_value(|driver| driver.tasks.push((key, handle.clone())));
        spawn_local(async move {
            if let Ok(Some(event)) = task.await {
                handle.abort();
                self.driver.update_value(|driver| driver.abort(|_| false));
                self.change(|ledger| ledger.handle(id, event));
            }
        });
    }

    async fn result_of(self, action: Action, request: Request) -> Option<Event> {
        Some(match action {
            Action::Pause(pause_ms) => {
                TimeoutFuture::new(pause_ms).await;
                loop {
                    if self.ledger.with_untracked(|ledger| ledger.is_overdue(Moment::now().0)) {
                        self.change(Ledger::stop);
                    }
                    if self.is_online.get_untracked() {
                        break;
                    }
                    TimeoutFuture::new(LOOK_MS).await;
                }
                Event::PauseEnded
            }
            Action::ReadTerms => Event::TermsRead(self.on_offer(&request.seen?.id).await.map(|now| now.map(Box::new))),
            Action::Send(key, wanted) => {
                let result = match request.is_keyed {
                    true => {
                        self.api.reserve_with_terms(wanted, request.seen.as_ref().map(Vehicle::terms), Some(&key)).await
                    }
                    false => self.api.reserve_with_terms(wanted, None, None).await,
                };
                Event::Answered(key, self.session.checked(result))
            }
            Action::Find(key, wanted) => Event::Found(key, self.session.checked(self.holder(&wanted).await)),
            Action::Confirm(key, made) => {
                let listed = self.session.checked(self.api.reservations_of(&made.user_id).await);
                Event::Confirmed(key, listed.map(|listed| !was_cancelled(&made, &listed.entries)))
            }
            Action::Abort(_) => return None,
        })
    }

    /// Returns the vehicle as the list of departures has it now.
    pub(super) async fn on_offer(self, vehicle_id: &str) -> Result<Option<Vehicle>, ApiError> {
        let listed = self.api.vehicles().await?;
        Ok(listed.entries.into_iter().find(|vehicle| vehicle.id == vehicle_id && vehicle.published))
    }

    async fn holder(self, wanted: &NewReservation) -> Result<Holder, ApiError> {
        if let Some(reservation) = self.api.find_booked(wanted).await? {
            return Ok(Holder::Traveller(Box::new(reservation)));
        }
        let is_taken =
            |seats: Listed<Seat>| seats.entries.iter().any(|seat| seat.id == wanted.seat_id && !seat.available);
        Ok(if self.api.seats(&wanted.vehicle_id).await.is_ok_and(is_taken) { Holder::Another } else { Holder::Nobody })
    }

    /// Returns the route of a vehicle and its seats, for an order that knows only their ids.
    pub(super) async fn names_of(self, vehicle_id: &str) -> (Option<String>, Vec<Seat>) {
        let (vehicle, seats) = join(self.api.own_vehicle(vehicle_id), self.api.own_seats(vehicle_id)).await;
        (vehicle.as_ref().ok().map(vehicle_name), seats.map(|seats| seats.entries).unwrap_or_default())
    }
}

fn store(user: &str, orders: &Vec<Request>) {
    if orders.is_empty() { ORDERS.remove_at(user) } else { ORDERS.write_at(user, orders) }
}
