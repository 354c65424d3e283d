//! The open orders of one traveller: at most one that is being booked, and stopped ones whose outcome is not known yet.
//! Pure.

use super::order::{Action, Event, Order, Request};
use super::outcome::Outcome;

/// Identifies an order among those of a page.
pub type OrderId = u32;

/// What follows from a change of the ledger.
#[derive(Debug, Default)]
pub struct Effects {
    pub actions: Vec<(OrderId, Action)>,
    /// The orders that have ended.
    pub outcomes: Vec<Outcome>,
}

#[derive(Clone, Debug, Default)]
pub struct Ledger {
    orders: Vec<(OrderId, Order)>,
    next_id: OrderId,
    is_offline: bool,
}

impl Ledger {
    pub fn orders(&self) -> impl Iterator<Item = &Order> {
        self.orders.iter().map(|(_, order)| order)
    }

    pub fn order(&self, id: OrderId) -> Option<&Order> {
        self.orders.iter().find(|(known, _)| *known == id).map(|(_, order)| order)
    }

    /// Returns the order that is being booked.
    pub fn active(&self) -> Option<&Order> {
        self.orders().find(|order| !order.request().is_stopped)
    }

    /// Records whether the browser says that it is offline.
    pub fn set_offline(&mut self, is_offline: bool) {
        self.is_offline = is_offline;
        self.orders.iter_mut().for_each(|(_, order)| order.set_offline(is_offline));
    }

    /// Starts an order, unless another one is being booked. It takes over those of its seats that a stopped order is
    /// still looking for.
    pub fn place(&mut self, mut request: Request) -> Effects {
        if self.active().is_some() || request.seats.is_empty() {
            return Effects::default();
        }
        let mut actions = Vec::new();
        for (id, stopped) in &mut self.orders {
            for seat in &mut request.seats {
                if let Some(earlier) = stopped.release(&seat.wanted) {
                    seat.was_sent |= earlier.was_sent;
                    actions.push((*id, Action::Abort(earlier.key.into())));
                }
            }
            actions.extend(stopped.advance().into_iter().map(|action| (*id, action)));
        }
        actions.extend(self.add(Order::new(request)));
        self.close(actions)
    }

    /// Continues stored orders.
    pub fn restore(&mut self, stored: Vec<Request>, now_ms: f64) -> Effects {
        let mut actions = Vec::new();
        for mut request in stored {
            request.is_stopped |= request.is_overdue(now_ms);
            actions.extend(self.add(Order::restore(request)));
        }
        self.close(actions)
    }

    pub fn to_stored(&self) -> Vec<Request> {
        self.orders().map(Order::to_stored).collect()
    }

    pub fn handle(&mut self, id: OrderId, event: Event) -> Effects {
        let order = self.orders.iter_mut().find(|(known, _)| *known == id);
        let actions = order.map(|(_, order)| order.handle(event)).unwrap_or_default();
        self.close(actions.into_iter().map(|action| (id, action)).collect())
    }

    /// Returns whether the order that is being booked has waited too long, and is to be stopped.
    pub fn is_overdue(&self, now_ms: f64) -> bool {
        self.active().is_some_and(|order| order.request().is_overdue(now_ms))
    }

    /// Stops every order.
    pub fn stop(&mut self) -> Effects {
        let mut actions = Vec::new();
        for (id, order) in &mut self.orders {
            actions.extend(order.handle(Event::Stop).into_iter().map(|action| (*id, action)));
        }
        self.close(actions)
    }

    /// Removes every order, because the session has ended. Returns them stopped, to be restored after the next sign-in.
    pub fn suspend(&mut self) -> Vec<Request> {
        let stored = self.to_stored();
        self.orders.clear();
        stored.into_iter().map(|request| Request { is_stopped: true, ..request }).collect()
    }

    fn add(&mut self, mut order: Order) -> Vec<(OrderId, Action)> {
        let id = self.next_id;
        self.next_id += 1;
        order.set_offline(self.is_offline);
        let actions = order.advance();
        self.orders.push((id, order));
        actions.into_iter().map(|action| (id, action)).collect()
    }

    /// Removes the orders that have ended.
    fn close(&mut self, actions: Vec<(OrderId, Action)>) -> Effects {
        let mut outcomes = Vec::new();
        self.orders.retain(|(_, order)| order.outcome().map(|outcome| outcomes.push(outcome)).is_none());
        Effects { actions, outcomes }
    }
}

#[cfg(test)]
mod tests {
    use super::super::order::tests::request;
    use super::*;

    #[test]
    fn one_order_is_booked_at_a_time_and_only_that_one_can_be_overdue() {
        let mut ledger = Ledger::default();
        assert!(ledger.place(request(&[], true)).outcomes.is_empty());
        assert_eq!(ledger.place(request(&["1A"], true)).actions.len(), 1);
        assert_eq!(ledger.place(request(&["1B"], true)).actions, []);
        assert_eq!([3_600_000.0, 3_600_001.0].map(|now_ms| ledger.is_overdue(now_ms)), [false, true]);

        ledger.stop();
        assert!(!ledger.is_overdue(3_600_001.0));
        assert_eq!(ledger.place(request(&["1B"], true)).actions.len(), 1);
        assert_eq!(ledger.orders().count(), 2, "the first one is still looked up");
    }
}
