//! What the connection of a client is doing, and when it has to end. Everything that a client could delay has a limit.

use std::net::IpAddr;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use tokio::sync::{Notify, OwnedSemaphorePermit};
use tokio::time::{Instant, timeout_at};

use super::places::{Place, Places, Ticket};
use crate::locked;

/// The time for the TLS handshake and the headers of the first request.
const FIRST_REQUEST_TIMEOUT: Duration = Duration::from_secs(20);
/// The time from one response to the headers of the next request: more than a page leaves between two health checks.
const IDLE_TIMEOUT: Duration = Duration::from_secs(75);
/// How long a client may accept nothing of what is sent to it.
const SEND_TIMEOUT: Duration = Duration::from_secs(30);
/// How long a connection that has to leave may stay idle, for a request that is already on its way.
const LINGER: Duration = Duration::from_millis(500);
/// The interval at which the deadline is read again, which saves a timer for each request.
const RECHECK: Duration = Duration::from_secs(10);

/// The connection of a client.
pub struct Visitor {
    address: IpAddr,
    places: Arc<Places>,
    state: Mutex<State>,
    /// Signals that the deadline may have moved closer.
    changed: Notify,
}

struct State {
    admission: Admission,
    /// The requests whose responses have not ended.
    exchanges: u32,
    has_been_served: bool,
    /// Whether the client has yet to accept what was written.
    is_blocked: bool,
    is_leaving: bool,
    active_at: Instant,
    /// The entry among the idle connections.
    idle: Option<Ticket>,
}

enum Admission {
    Admitted {
        _place: Place,
    },
    /// It stays for a moment, to be answered with 503.
    Refused {
        _permit: OwnedSemaphorePermit,
    },
    Closed,
}

/// Keeps a visitor in the book of the places until this is dropped.
pub struct Visit {
    pub visitor: Arc<Visitor>,
    ticket: Ticket,
}

/// A request whose response has not ended.
pub struct Exchange {
    visitor: Arc<Visitor>,
    /// Whether the connection has a place. If not, the request has to be refused.
    pub is_admitted: bool,
    /// Whether the connection has had no other request.
    pub is_first: bool,
    /// Whether the connection should end with this response.
    pub is_last: bool,
}

impl Visit {
    /// Registers a new connection. Returns `None` if there is not even room to refuse it.
    pub fn begin(places: &Arc<Places>, address: IpAddr, is_proxy: bool) -> Option<Self> {
        let admission = match places.take((!is_proxy).then_some(address)) {
            Some(_place) => Admission::Admitted { _place },
            None => Admission::Refused { _permit: places.wait_for_refusal()? },
        };
        let state = State {
            is_leaving: !admission.is_admitted(),
            admission,
            exchanges: 0,
            has_been_served: false,
            is_blocked: false,
            active_at: Instant::now(),
            idle: None,
        };
        let visitor = Visitor { address, places: places.clone(), state: Mutex::new(state), changed: Notify::new() };
        let visitor = Arc::new(visitor);
        visitor.update(|_| ());
        Some(Self { ticket: places.add_open(visitor.clone()), visitor })
    }
}

impl Drop for Visit {
    fn drop(&mut self) {
        self.visitor.update(|state| state.admission = Admission::Closed);
        self.visitor.places.remove_open(self.ticket);
    }
}

impl Visitor {
    pub fn begin_exchange(self: &Arc<Self>) -> Exchange {
        self.update(|state| {
            let is_first = state.exchanges == 0 && !state.has_been_served;
            state.exchanges += 1;
            Exchange {
                visitor: self.clone(),
                is_admitted: state.admission.is_admitted(),
                is_first,
                is_last: state.is_leaving,
            }
        })
    }

    /// Records that the client has begun or ceased to hold up what is written, or has accepted a part of it.
    pub fn set_blocked(self: &Arc<Self>, is_blocked: bool) {
        self.update(|state| (state.is_blocked, state.active_at) = (is_blocked, Instant::now()));
    }

    /// Makes the connection end as soon as it is idle.
    pub fn ask_to_leave(self: &Arc<Self>) {
        self.update(|state| {
            if !state.is_leaving {
                (state.is_leaving, state.active_at) = (true, Instant::now());
            }
        });
    }

    /// Takes the place of the connection, unless it has been used since it received `ticket`.
    pub(super) fn evict(self: &Arc<Self>, ticket: Ticket) {
        self.update(|state| {
            if state.idle == Some(ticket) {
                let permit = self.places.wait_for_refusal();
                state.admission = permit.map_or(Admission::Closed, |_permit| Admission::Refused { _permit });
                state.is_leaving = true;
            }
        });
    }

    /// Returns whether every response has been written completely.
    pub fn is_idle(&self) -> bool {
        locked(&self.state).is_idle()
    }

    pub fn is_blocked(&self) -> bool {
        locked(&self.state).is_blocked
    }

    /// Returns when the connection has to be closed.
    pub async fn until_expired(&self) {
        self.until(|_| false).await;
    }

    /// Returns when the connection has to be closed, or has been asked to leave.
    pub async fn until_leaving(&self) {
        self.until(|state| state.is_leaving).await;
    }

    async fn until(&self, condition: impl Fn(&State) -> bool) {
        while let Some(next) = self.next_check(&condition) {
            // Whether time has passed or something has changed, the state decides.
            let _ = timeout_at(next, self.changed.notified()).await;
        }
    }

    /// Returns when to look again; `None` if the condition holds or the deadline has passed.
    fn next_check(&self, condition: impl Fn(&State) -> bool) -> Option<Instant> {
        let (state, now) = (locked(&self.state), Instant::now());
        let next = state.deadline().map_or(now + RECHECK, |deadline| deadline.min(now + RECHECK));
        (next > now && !condition(&state)).then_some(next)
    }

    /// Changes the state, and keeps the list of idle connections in line with it.
    fn update<T>(self: &Arc<Self>, change: impl FnOnce(&mut State) -> T) -> T {
        let mut state = locked(&self.state);
        let result = change(&mut state);
        match (state.is_idle() && state.admission.is_admitted(), state.idle) {
            (true, None) => state.idle = Some(self.places.add_idle(self.clone())),
            (false, Some(ticket)) => {
                self.places.remove_idle(ticket);
                state.idle = None;
            }
            _ => {}
        }
        if state.is_leaving {
            self.changed.notify_one();
        }
        result
    }
}

impl State {
    fn is_idle(&self) -> bool {
        self.exchanges == 0 && !self.is_blocked
    }

    /// Returns when the connection is closed unless something happens. An exchange has time limits of its own.
    fn deadline(&self) -> Option<Instant> {
        let limit = match self {
            Self { is_blocked: true, .. } => SEND_TIMEOUT,
            Self { exchanges: 1.., .. } => return None,
            Self { admission: Admission::Closed, .. } => Duration::ZERO,
            Self { is_leaving: true, .. } => LINGER,
            Self { has_been_served: true, .. } => IDLE_TIMEOUT,
            _ => FIRST_REQUEST_TIMEOUT,
        };
        Some(self.active_at + limit)
    }
}

impl Admission {
    fn is_admitted(&self) -> bool {
        matches!(self, Self::Admitted { .. })
    }
}

impl Exchange {
    /// Returns the address of the other end of the connection.
    pub fn address(&self) -> IpAddr {
        self.visitor.address
    }
}

impl Drop for Exchange {
    fn drop(&mut self) {
        self.visitor.update(|state| {
            state.exchanges -= 1;
            (state.has_been_served, state.active_at) = (true, Instant::now());
        });
    }
}

#[cfg(test)]
mod tests {
    use std::net::Ipv4Addr;

    use super::*;

    fn visit(places: &Arc<Places>) -> Visit {
        Visit::begin(places, Ipv4Addr::LOCALHOST.into(), true).unwrap()
    }

    /// Returns how long the connection may stay as it is.
    fn lifetime(visit: &Visit) -> Option<Duration> {
        let state = locked(&visit.visitor.state);
        state.deadline().map(|deadline| deadline - state.active_at)
    }

    #[test]
    fn a_client_can_delay_nothing_for_ever() {
        let visit = visit(&Places::new(10));
        assert_eq!(lifetime(&visit), Some(FIRST_REQUEST_TIMEOUT));
        let exchange = visit.visitor.begin_exchange();
        assert_eq!(lifetime(&visit), None, "a stream may last");
        visit.visitor.set_blocked(true);
        assert_eq!(lifetime(&visit), Some(SEND_TIMEOUT));
        visit.visitor.set_blocked(false);
        drop(exchange);
        assert_eq!(lifetime(&visit), Some(IDLE_TIMEOUT));
        visit.visitor.ask_to_leave();
        assert_eq!(lifetime(&visit), Some(LINGER));
    }

    #[test]
    fn the_connection_that_has_been_idle_longest_makes_room_and_a_busy_one_never() {
        let places = Places::new(4);
        let [busy, downloading, used_again, oldest] = [(); 4].map(|()| visit(&places));
        let _exchange = busy.visitor.begin_exchange();
        downloading.visitor.set_blocked(true);
        drop(used_again.visitor.begin_exchange());
        let newcomer = visit(&places);
        let is_admitted = |visit: &Visit| visit.visitor.begin_exchange().is_admitted;
        assert_eq!([&busy, &downloading, &used_again, &newcomer].map(is_admitted), [true; 4]);
        assert!(!is_admitted(&oldest));
    }

    #[test]
    fn a_connection_without_a_place_or_that_was_asked_to_leave_ends_with_its_next_response() {
        let places = Places::new(1);
        let admitted = visit(&places);
        let first = admitted.visitor.begin_exchange();
        let refused = visit(&places).visitor.begin_exchange();
        admitted.visitor.ask_to_leave();

        let exchanges = [first, refused, admitted.visitor.begin_exchange()];
        assert_eq!(
            exchanges.map(|exchange| (exchange.is_admitted, exchange.is_last)),
            [(true, false), (false, true), (true, true)]
        );
    }

    #[test]
    fn a_connection_that_has_ended_is_neither_open_nor_keeps_its_place() {
        let places = Places::new(10);
        let usage = || (places.usage().open, places.usage().taken);
        let (visit, _at_node) = (visit(&places), places.take(None));
        assert_eq!(usage(), (1, 2));

        let _exchange = visit.visitor.begin_exchange();
        drop(visit);
        assert_eq!(usage(), (0, 1));
    }

    #[test]
    fn only_a_proxy_may_open_connections_in_the_reserved_places() {
        let places = Places::new(20);
        let _held: Vec<_> = std::iter::from_fn(|| places.take(Some(Ipv4Addr::LOCALHOST.into()))).collect();
        let is_admitted = |is_proxy| {
            Visit::begin(&places, Ipv4Addr::LOCALHOST.into(), is_proxy).unwrap().visitor.begin_exchange().is_admitted
        };

        assert_eq!([false, true].map(is_admitted), [false, true]);
    }
}
