//! An order as a state machine: it receives events and returns actions, and has no clock, no network and no storage.
//!
//! # Invariants
//!
//! - No request for a seat is sent after [`Event::Stop`].
//! - A request that may have been applied is sent again only with an idempotency key that the nodes honour.
//! - While the browser is offline, a booking is sent only after a node has answered a read.
//! - Every seat ends in the order's [`Outcome`], which also names those whose request may still arrive.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::outcome::{NotBooked, Outcome, Step};
use crate::api_service::ApiError;
use crate::api_service::endpoints::fleet::Vehicle;
use crate::api_service::endpoints::reservations::{NewReservation, Reservation};
use crate::data::may_have_applied;

/// Maximum number of concurrent requests: the number that a browser sends to one node at once.
const AT_A_TIME: usize = 6;
/// The first pause before a request is sent again, and the longest one, in milliseconds.
const PAUSES_MS: (u32, u32) = (500, 8_000);
/// How long after the press of the button an interrupted order is still sent, in milliseconds: one hour. Whoever returns
/// later has made other plans.
const CONTINUED_FOR_MS: f64 = 3_600_000.0;

/// The idempotency key of a seat's request, which also identifies the seat in events and actions.
pub type Key = Arc<str>;

/// What a traveller has asked for. It is stored, so that an order survives a reload.
#[derive(Clone, Debug, Deserialize, PartialEq, Serialize)]
pub struct Request {
    /// The route.
    pub departure: String,
    /// The departure as the traveller saw it; `None` if it is unknown.
    pub seen: Option<Vehicle>,
    /// Whether the nodes recognise a repeated request. Such nodes are also told which terms the traveller saw.
    pub is_keyed: bool,
    /// In milliseconds since 1970.
    pub placed_ms: f64,
    pub is_stopped: bool,
    pub seats: Vec<RequestedSeat>,
}

impl Request {
    /// Returns whether it is too late to send the order, whether the page was reloaded or has waited.
    pub(super) fn is_overdue(&self, now_ms: f64) -> bool {
        (now_ms - self.placed_ms).abs() > CONTINUED_FOR_MS
    }
}

#[derive(Clone, Debug, Deserialize, PartialEq, Serialize)]
pub struct RequestedSeat {
    pub wanted: NewReservation,
    pub label: String,
    pub key: String,
    /// Whether a request for the seat has left that may have been applied.
    pub was_sent: bool,
}

/// What has happened to an order.
#[derive(Clone, Debug)]
pub enum Event {
    /// The traveller no longer wants the seats that are not booked yet.
    Stop,
    PauseEnded,
    /// The departure as it is offered now; `None` if it is not.
    TermsRead(Result<Option<Box<Vehicle>>, ApiError>),
    Answered(Key, Result<Reservation, ApiError>),
    Found(Key, Result<Holder, ApiError>),
    /// Whether the reservation still holds its seat.
    Confirmed(Key, Result<bool, ApiError>),
}

/// Who has a seat.
#[derive(Clone, Debug)]
pub enum Holder {
    Traveller(Box<Reservation>),
    Another,
    Nobody,
}

/// What the driver has to do. Each action but the last is answered by one event.
#[derive(Clone, Debug, PartialEq)]
pub enum Action {
    /// Wait for these milliseconds, and then until a node can be reached.
    Pause(u32),
    ReadTerms,
    Send(Key, NewReservation),
    /// Find out who has the seat.
    Find(Key, NewReservation),
    /// Find out whether the reservation was cancelled since. The nodes answer a repeated request like the first one,
    /// whatever has become of it.
    Confirm(Key, Reservation),
    /// Cancel whatever is in progress for the seat, including the retries of a request.
    Abort(Key),
}

#[derive(Clone, Debug, PartialEq)]
enum Task {
    Send,
    /// With the reason to report if the seat is not the traveller's.
    Find(NotBooked),
    Confirm(Reservation),
}

#[derive(Clone, Debug, PartialEq)]
enum Stage {
    Due(Task),
    Running(Task),
    Ended(Result<Reservation, NotBooked>),
}

/// Nodes without idempotency keys do not compare terms either, so the page does before it sends anything. It also does
/// while the browser is offline: a read that fails leaves no doubt about the seats, unlike a booking that fails.
#[derive(Clone, Copy, Debug, PartialEq)]
enum TermsCheck {
    Due,
    Running,
    Done,
}

#[derive(Clone, Debug, PartialEq)]
struct Progress {
    stage: Stage,
    /// How often the seat's request was repeated.
    repeats: u32,
}

/// The seats of one departure, from the press of the button until each is booked or not.
#[derive(Clone, Debug, PartialEq)]
pub struct Order {
    request: Request,
    /// One entry for each seat of the request.
    progress: Vec<Progress>,
    terms: TermsCheck,
    /// The browser's word. Nodes on the same machine may answer nevertheless.
    is_offline: bool,
    is_paused: bool,
    /// The number of pauses so far.
    pauses: u32,
}

impl Order {
    /// Creates an order that does nothing before [`Order::advance`].
    pub fn new(request: Request) -> Self {
        let progress = vec![Progress { stage: Stage::Due(Task::Send), repeats: 0 }; request.seats.len()];
        let mut order =
            Self { request, progress, terms: TermsCheck::Done, is_offline: false, is_paused: false, pauses: 0 };
        order.doubt_terms();
        order
    }

    /// Continues an order from the result of [`Order::to_stored`].
    pub fn restore(request: Request) -> Self {
        let mut order = Self::new(request);
        let Request { is_stopped, is_keyed, .. } = order.request;
        for (seat, progress) in order.request.seats.iter().zip(&mut order.progress) {
            if is_stopped {
                progress.stage = give_up(seat, NotBooked::Stopped);
            } else if seat.was_sent && !is_keyed {
                progress.stage = give_up(seat, NotBooked::NoResponse);
            }
        }
        order
    }

    /// Returns the request as it has to be continued if the page ends now.
    pub fn to_stored(&self) -> Request {
        let mut request = self.request.clone();
        for (seat, progress) in request.seats.iter_mut().zip(&self.progress) {
            seat.was_sent |= matches!(progress.stage, Stage::Running(Task::Send) | Stage::Ended(Ok(_)));
        }
        request
    }

    pub const fn request(&self) -> &Request {
        &self.request
    }

    /// Returns whether the order has had to wait for the network or for the cluster.
    pub const fn has_waited(&self) -> bool {
        self.pauses > 0 || (self.is_offline && !matches!(self.terms, TermsCheck::Done))
    }

    /// Records whether the browser says that it is offline.
    pub fn set_offline(&mut self, is_offline: bool) {
        let was_offline = std::mem::replace(&mut self.is_offline, is_offline);
        if is_offline && !was_offline {
            self.doubt_terms();
        }
    }

    /// Returns the seats whose outcome is not known yet.
    pub fn open_seats(&self) -> impl Iterator<Item = &RequestedSeat> {
        let seats = self.request.seats.iter().zip(&self.progress);
        seats.filter(|(_, progress)| !matches!(progress.stage, Stage::Ended(_))).map(|(seat, _)| seat)
    }

    /// Returns the outcome once every seat has one.
    pub fn outcome(&self) -> Option<Outcome> {
        let result = |progress: &Progress| match &progress.stage {
            Stage::Ended(result) => Some(result.clone()),
            Stage::Due(_) | Stage::Running(_) => None,
        };
        let results: Option<Vec<_>> = self.progress.iter().map(result).collect();
        Some(Outcome::of(&self.request, results?))
    }

    /// Removes a seat that a later order asks for again. Returns it.
    pub fn release(&mut self, wanted: &NewReservation) -> Option<RequestedSeat> {
        let place = self.request.seats.iter().position(|seat| seat.wanted == *wanted)?;
        let seat = self.to_stored().seats.swap_remove(place);
        self.request.seats.remove(place);
        self.progress.remove(place);
        Some(seat)
    }

    /// Processes an event. One for a task that is no longer running is ignored.
    pub fn handle(&mut self, event: Event) -> Vec<Action> {
        let mut actions = Vec::new();
        match event {
            Event::Stop => actions = self.stop(),
            Event::PauseEnded => {
                self.is_paused = false;
                self.doubt_terms();
            }
            Event::TermsRead(result) => actions.extend(self.terms_read(result)),
            Event::Answered(key, result) => {
                if let Some((place, Task::Send)) = self.running(&key) {
                    actions.extend(self.answered(place, result));
                }
            }
            Event::Found(key, result) => {
                if let Some((place, Task::Find(why))) = self.running(&key) {
                    actions.extend(self.found(place, why, result));
                }
            }
            Event::Confirmed(key, result) => {
                if let Some((place, Task::Confirm(made))) = self.running(&key) {
                    actions.extend(self.confirmed(place, made, result));
                }
            }
        }
        actions.extend(self.advance());
        actions
    }

    /// Starts the tasks that are due.
    pub fn advance(&mut self) -> Vec<Action> {
        let mut actions = Vec::new();
        if self.is_paused {
            return actions;
        }
        if self.terms == TermsCheck::Due && self.progress.iter().any(|seat| seat.stage == Stage::Due(Task::Send)) {
            self.terms = TermsCheck::Running;
            actions.push(Action::ReadTerms);
        }
        let mut running = self.progress.iter().filter(|seat| matches!(seat.stage, Stage::Running(_))).count();
        for (seat, progress) in self.request.seats.iter().zip(&mut self.progress) {
            let Stage::Due(task) = &progress.stage else { continue };
            if running == AT_A_TIME || (*task == Task::Send && self.terms != TermsCheck::Done) {
                continue;
            }
            let key = Key::from(seat.key.as_str());
            actions.push(match task {
                Task::Send => Action::Send(key, seat.wanted.clone()),
                Task::Find(_) => Action::Find(key, seat.wanted.clone()),
                Task::Confirm(made) => Action::Confirm(key, made.clone()),
            });
            progress.stage = Stage::Running(task.clone());
            running += 1;
        }
        actions
    }

    fn running(&self, key: &str) -> Option<(usize, Task)> {
        let place = self.request.seats.iter().position(|seat| seat.key == key)?;
        match &self.progress[place].stage {
            Stage::Running(task) => Some((place, task.clone())),
            Stage::Due(_) | Stage::Ended(_) => None,
        }
    }

    fn stop(&mut self) -> Vec<Action> {
        self.request.is_stopped = true;
        let mut actions = Vec::new();
        for (seat, progress) in self.request.seats.iter_mut().zip(&mut self.progress) {
            if let Stage::Due(Task::Send) | Stage::Running(Task::Send) = progress.stage {
                seat.was_sent |= progress.stage == Stage::Running(Task::Send);
                progress.stage = give_up(seat, NotBooked::Stopped);
                actions.push(Action::Abort(seat.key.as_str().into()));
            }
        }
        actions
    }

    /// Records that the terms may have changed since they were last seen.
    fn doubt_terms(&mut self) {
        if (self.is_offline || !self.request.is_keyed) && self.request.seen.is_some() && self.terms == TermsCheck::Done
        {
            self.terms = TermsCheck::Due;
        }
    }

    fn terms_read(&mut self, result: Result<Option<Box<Vehicle>>, ApiError>) -> Option<Action> {
        self.terms = TermsCheck::Done;
        match result {
            Ok(Some(now)) if self.request.seen.as_ref().is_some_and(|seen| seen.terms() != now.terms()) => {
                for (seat, progress) in self.request.seats.iter().zip(&mut self.progress) {
                    if progress.stage == Stage::Due(Task::Send) {
                        progress.stage = give_up(seat, NotBooked::TermsChanged);
                    }
                }
                None
            }
            Err(error) if Step::after(&error, true, 0) == Step::Repeat => self.pause(),
            // The backend decides about a departure that it does not list.
            Ok(_) | Err(_) => None,
        }
    }

    fn answered(&mut self, place: usize, result: Result<Reservation, ApiError>) -> Option<Action> {
        let (seat, progress) = (&mut self.request.seats[place], &mut self.progress[place]);
        let error = match result {
            Ok(made) => {
                progress.stage = if seat.was_sent { Stage::Due(Task::Confirm(made)) } else { Stage::Ended(Ok(made)) };
                return None;
            }
            Err(error) => error,
        };
        seat.was_sent |= may_have_applied(&error);
        let step = Step::after(&error, self.request.is_keyed, progress.repeats);
        progress.stage = match step {
            Step::Report => give_up(seat, error.into()),
            Step::LookUp => Stage::Due(Task::Find(error.into())),
            Step::Repeat => Stage::Due(Task::Send),
        };
        progress.repeats += 1;
        if step == Step::Repeat { self.pause() } else { None }
    }

    fn found(&mut self, place: usize, why: NotBooked, result: Result<Holder, ApiError>) -> Option<Action> {
        let stage = &mut self.progress[place].stage;
        *stage = Stage::Ended(match result {
            Ok(Holder::Traveller(reservation)) => Ok(*reservation),
            Ok(Holder::Another) if why.is_vague() => Err(NotBooked::Taken),
            Ok(Holder::Another | Holder::Nobody) | Err(ApiError::Refused { .. }) => Err(why),
            Err(_) => {
                *stage = Stage::Due(Task::Find(why));
                return self.pause();
            }
        });
        None
    }

    fn confirmed(&mut self, place: usize, made: Reservation, result: Result<bool, ApiError>) -> Option<Action> {
        let stage = &mut self.progress[place].stage;
        *stage = Stage::Ended(match result {
            Ok(true) | Err(ApiError::Refused { .. }) => Ok(made),
            Ok(false) => Err(NotBooked::CancelledSince),
            Err(_) => {
                *stage = Stage::Due(Task::Confirm(made));
                return self.pause();
            }
        });
        None
    }

    fn pause(&mut self) -> Option<Action> {
        if std::mem::replace(&mut self.is_paused, true) {
            return None;
        }
        let pause_ms = PAUSES_MS.0.saturating_mul(2_u32.saturating_pow(self.pauses)).min(PAUSES_MS.1);
        self.pauses += 1;
        Some(Action::Pause(pause_ms))
    }
}

/// Returns the stage of a seat for which no further request is sent. An earlier one may have booked it.
fn give_up(seat: &RequestedSeat, why: NotBooked) -> Stage {
    if seat.was_sent { Stage::Due(Task::Find(why)) } else { Stage::Ended(Err(why)) }
}

#[cfg(test)]
pub(super) mod tests {
    use serde_json::json;

    use super::*;
    use crate::api_service::decode;

    const UNREACHABLE: ApiError = ApiError::Unreachable { tried: 1 };
    const LOST: ApiError = ApiError::OutcomeUnknown { node: None };

    /// Returns a request for seats whose ids, labels and keys are the same.
    pub fn request(labels: &[&str], is_keyed: bool) -> Request {
        let seat = |label: &&str| {
            let [user_id, provider_id, vehicle_id, seat_id] = ["u", "p", "v", *label].map(str::to_owned);
            let (label, key) = (seat_id.clone(), seat_id.clone());
            let wanted = NewReservation { user_id, provider_id, vehicle_id, seat_id };
            RequestedSeat { wanted, label, key, was_sent: false }
        };
        let seats = labels.iter().map(seat).collect();
        Request { departure: "Alma → Amos".into(), seen: None, is_keyed, placed_ms: 0.0, is_stopped: false, seats }
    }

    pub fn made(seat: &str, status: &str) -> Reservation {
        let body =
            json!({ "id": "r", "userId": "u", "providerId": "p", "vehicleId": "v", "seatId": seat, "status": status });
        decode::from_value(&body).unwrap()
    }

    fn sent(labels: &[&str], is_keyed: bool) -> Order {
        let mut order = Order::new(request(labels, is_keyed));
        order.advance();
        order
    }

    fn answer(order: &mut Order, seat: &str, result: Result<Reservation, ApiError>) -> Vec<Action> {
        order.handle(Event::Answered(seat.into(), result))
    }

    fn refused(code: &str) -> ApiError {
        ApiError::Refused { status: 409, code: Some(code.to_owned()), message: None }
    }

    /// Returns why the only seat of an order that has ended is not booked.
    fn failure(order: &Order) -> Option<NotBooked> {
        order.outcome().unwrap().failed.pop().map(|(why, _)| why)
    }

    #[test]
    fn six_seats_are_sent_at_a_time_and_the_next_when_one_is_answered() {
        let mut order = Order::new(request(&["1", "2", "3", "4", "5", "6", "7", "8"], true));
        assert_eq!(order.advance().len(), 6);

        let next = answer(&mut order, "2", Ok(made("2", "COMMITTED")));
        assert!(matches!(&next[..], [Action::Send(key, _)] if &**key == "7"), "{next:?}");
        assert_eq!(order.open_seats().map(|seat| seat.label.as_str()).collect::<String>(), "1345678");

        let was_sent: Vec<bool> = order.to_stored().seats.iter().map(|seat| seat.was_sent).collect();
        assert_eq!(was_sent, [true, true, true, true, true, true, true, false]);
    }

    #[test]
    fn seats_that_fail_together_share_a_pause_which_doubles_up_to_eight_seconds() {
        let mut order = sent(&["1A", "1B"], true);
        assert!(!order.has_waited());

        for pause in [500, 1_000, 2_000, 4_000, 8_000, 8_000] {
            assert_eq!(answer(&mut order, "1A", Err(UNREACHABLE)), [Action::Pause(pause)]);
            assert_eq!(answer(&mut order, "1B", Err(UNREACHABLE)), []);
            assert!(order.has_waited());
            assert_eq!(order.handle(Event::PauseEnded).len(), 2);
        }
    }

    #[test]
    fn a_request_that_the_nodes_fail_to_process_is_repeated_three_times_and_then_looked_up() {
        let mut order = sent(&["1A"], true);
        for _ in 0..3 {
            answer(&mut order, "1A", Err(ApiError::Server { status: 500 }));
            assert!(matches!(order.handle(Event::PauseEnded)[..], [Action::Send(..)]));
        }

        assert!(matches!(answer(&mut order, "1A", Err(ApiError::Server { status: 500 }))[..], [Action::Find(..)]));
    }

    #[test]
    fn who_has_the_seat_decides_what_is_said_after_an_unclear_answer() {
        let own = Holder::Traveller(Box::new(made("1A", "COMMITTED")));
        for (error, found, expected) in [
            (LOST, Ok(own), None),
            (LOST, Ok(Holder::Another), Some(NotBooked::Taken)),
            (LOST, Ok(Holder::Nobody), Some(NotBooked::NoResponse)),
            (LOST, Err(refused("forbidden")), Some(NotBooked::NoResponse)),
            (refused("odd"), Ok(Holder::Another), Some(NotBooked::Taken)),
            (refused("odd"), Ok(Holder::Nobody), Some(NotBooked::Other(refused("odd")))),
            (refused("seat_taken"), Ok(Holder::Nobody), Some(NotBooked::Taken)),
        ] {
            let mut order = sent(&["1A"], false);
            answer(&mut order, "1A", Err(error));
            order.handle(Event::Found("1A".into(), found.clone()));
            assert_eq!(failure(&order), expected, "{found:?}");
        }
    }

    #[test]
    fn a_clear_refusal_ends_the_order_with_its_reason() {
        for (code, why) in [
            ("departed", NotBooked::Departed),
            ("not_published", NotBooked::Withdrawn),
            ("terms_changed", NotBooked::TermsChanged),
        ] {
            let mut order = sent(&["1A"], true);
            assert_eq!(answer(&mut order, "1A", Err(refused(code))), []);
            assert_eq!(failure(&order), Some(why));
        }
    }

    #[test]
    fn the_answer_to_a_repeated_request_is_believed_only_if_the_seat_was_not_cancelled_since() {
        for (holds, expected) in
            [(Ok(true), None), (Ok(false), Some(NotBooked::CancelledSince)), (Err(refused("forbidden")), None)]
        {
            let mut order = sent(&["1A"], true);
            answer(&mut order, "1A", Err(LOST));
            order.handle(Event::PauseEnded);
            assert!(matches!(answer(&mut order, "1A", Ok(made("1A", "COMMITTED")))[..], [Action::Confirm(..)]));

            assert_eq!(order.handle(Event::Confirmed("1A".into(), Err(UNREACHABLE))), [Action::Pause(1_000)]);
            assert!(matches!(order.handle(Event::PauseEnded)[..], [Action::Confirm(..)]));

            order.handle(Event::Confirmed("1A".into(), holds));
            assert_eq!(failure(&order), expected);
        }
    }

    #[test]
    fn a_stop_aborts_the_request_and_stays_the_reason_whoever_has_the_seat() {
        let mut order = sent(&["1A"], true);
        assert!(matches!(order.handle(Event::Stop)[..], [Action::Abort(_), Action::Find(..)]));

        order.handle(Event::Found("1A".into(), Ok(Holder::Another)));
        assert_eq!(failure(&order), Some(NotBooked::Stopped));
        assert!(order.outcome().unwrap().is_stopped);
    }

    #[test]
    fn an_order_is_overdue_after_an_hour_even_if_the_clock_was_put_back() {
        let request = Request { placed_ms: 7_200_000.0, ..request(&["1A"], true) };
        let overdue = [10_800_000.0, 10_800_001.0, 3_599_999.0].map(|now_ms| request.is_overdue(now_ms));
        assert_eq!(overdue, [false, true, true]);
    }
}
