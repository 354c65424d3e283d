//! Reports the outcome of a booking: where the traveller has chosen the seats, or in a notice if another page is displayed.

use leptos::prelude::*;
use leptos::task::spawn_local;

use super::Orders;
use super::order::Request;
use super::outcome::{NotBooked, Outcome};
use crate::api_service::ApiError;
use crate::api_service::endpoints::auth::UserRole;
use crate::api_service::endpoints::fleet::{Seat, Vehicle};
use crate::api_service::endpoints::reservations::is_seat_held;
use crate::booking::trips::cancel::{cancel_seats, labels};
use crate::booking::trips::{BookedSeat, changes, seen};
use crate::i18n::booking::booking;
use crate::i18n::errors::error_text;
use crate::i18n::format::Currency;
use crate::i18n::template::Counted;
use crate::i18n::ticket::ticket;
use crate::i18n::times;
use crate::i18n::trips::trips;

/// Seats that are not booked, and those of the same order that are.
#[derive(Clone, Debug, PartialEq)]
pub struct Problem {
    pub words: String,
    /// If there are any, the traveller may prefer to have none.
    booked: Vec<BookedSeat>,
    departure: String,
}

/// The seats that have just been booked on the displayed departure.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Confirmation {
    /// Never empty.
    pub seats: Vec<BookedSeat>,
    /// The price of one seat.
    pub price: Option<f64>,
}

fn reason(why: &NotBooked, seats: &[String]) -> String {
    let (text, count, seats) = (booking(), seats.len(), seats.join(", "));
    match why {
        NotBooked::Taken => text.seat_taken.of(count).fill([&seats]),
        NotBooked::NoResponse => text.no_response.of(count).fill([&seats]),
        NotBooked::Withdrawn => text.not_offered.to_owned(),
        NotBooked::Departed => text.departed.to_owned(),
        NotBooked::Other(error) => text.not_booked.of(count).fill([&seats, &error_text(error)]),
        NotBooked::TermsChanged => ticket().terms_changed.of(count).fill([&seats]),
        NotBooked::Stopped => ticket().stopped.of(count).fill([&seats]),
        NotBooked::CancelledSince => ticket().cancelled_since.of(count).fill([&seats]),
    }
}

/// Returns the sentences about the seats that are not booked. `changes` says what is new about the departure.
fn problems(outcome: &Outcome, changes: Option<String>) -> Vec<String> {
    let Outcome { departure, rejected, failed, in_transit, .. } = outcome;
    let mut sentences: Vec<String> = failed.iter().map(|(why, seats)| reason(why, seats)).chain(changes).collect();
    if !rejected.is_empty() {
        sentences.push(booking().rejected.of(rejected.len()).fill([&rejected.join(", "), departure]));
    }
    if !in_transit.is_empty() {
        sentences.push(ticket().in_transit.of(in_transit.len()).fill([&in_transit.join(", ")]));
    }
    let held = outcome.held();
    if outcome.is_stopped && !held.is_empty() {
        sentences.push(ticket().booked_before_stop.of(held.len()).fill([&labels(&held)]));
    }
    sentences
}

/// Returns what has become of the `open` orders at sign-out, after which nothing can be looked up.
pub(super) fn stopped_by_sign_out(open: &[Request]) -> String {
    let seats = open.iter().flat_map(|order| &order.seats);
    if seats.clone().any(|seat| seat.was_sent) {
        return ticket().stopped_by_sign_out.to_owned();
    }
    reason(&NotBooked::Stopped, &seats.map(|seat| seat.label.clone()).collect::<Vec<_>>())
}

/// Returns route, time and seats of an order; `None` if it knows only ids.
fn summary(request: &Request) -> Option<String> {
    let at = request.seen.as_ref()?.leaves_at().map(times::short);
    let labels: Vec<&str> = request.seats.iter().map(|seat| seat.label.as_str()).collect();
    let seats = trips().seats.of(labels.len()).fill([&labels.join(", ")]);
    Some([request.departure.clone()].into_iter().chain(at).chain([seats]).collect::<Vec<_>>().join(" · "))
}

/// Replaces the ids of seats with the labels of `seats`.
fn name_seats(outcome: &mut Outcome, seats: &[Seat]) {
    let Outcome { booked, requested, rejected, failed, in_transit, .. } = outcome;
    let held = booked.iter_mut().chain(requested).map(|seat| &mut seat.label);
    for label in held.chain(rejected).chain(in_transit).chain(failed.iter_mut().flat_map(|(_, labels)| labels)) {
        if let Some(seat) = seats.iter().find(|seat| seat.id == *label) {
            label.clone_from(&seat.label);
        }
    }
}

impl Orders {
    /// Reports the outcome, after it has looked up what the sentences need.
    pub(super) fn conclude(self, mut outcome: Outcome) {
        self.reported.update_value(|reported| reported.append(&mut outcome.taken));
        if let Some(vehicle) = outcome.seen.as_ref().filter(|_| self.session.has_role(UserRole::User)) {
            seen::remember_booking(self.session, &outcome.held(), vehicle, !outcome.is_keyed);
        }
        self.settled.update(|settled| *settled = settled.wrapping_add(1));
        let user = self.session.user_id();
        spawn_local(async move {
            let mut changes = None;
            match outcome.seen.clone() {
                Some(seen) if outcome.failed.iter().any(|(why, _)| *why == NotBooked::TermsChanged) => {
                    changes = self.changes_since(&seen).await;
                }
                Some(_) => {}
                None => {
                    let (route, seats) = self.names_of(&outcome.vehicle_id).await;
                    name_seats(&mut outcome, &seats);
                    outcome.departure = route.unwrap_or(outcome.departure);
                }
            }
            if self.session.user_id() == user {
                self.confirm(&outcome);
                let sentences = problems(&outcome, changes);
                if !sentences.is_empty() {
                    self.report(sentences.join(" "), outcome.held(), outcome.departure);
                }
            }
        });
    }

    pub(crate) fn keep_through_login(self, wanted: Vehicle) {
        self.before_login.set_value(Some(wanted));
    }

    /// Says once how the departure that a visitor wanted to book has changed during the login.
    pub(crate) fn tell_changes_since_login(self, now: &Vehicle) {
        let before = self.session.user_id().and_then(|_| self.before_login.try_update_value(Option::take).flatten());
        let currency = use_context::<Currency>().unwrap_or_default();
        if let Some(changes) =
            before.filter(|one| one.id == now.id).and_then(|one| changes::new_terms(&one, now, &currency))
        {
            self.notices.error(changes);
        }
    }

    async fn changes_since(self, seen: &Vehicle) -> Option<String> {
        let now = self.on_offer(&seen.id).await.ok()??;
        let currency = self.driver.with_value(|driver| driver.context::<Currency>()).unwrap_or_default();
        changes::new_terms(seen, &now, &currency)
    }

    /// Says what is booked: in the bar of its departure, or in a notice where that is not displayed.
    fn confirm(self, outcome: &Outcome) {
        let Outcome { departure, booked, requested, .. } = outcome;
        let words = |text: Counted<2>, seats: &[BookedSeat]| {
            (!seats.is_empty()).then(|| text.of(seats.len()).fill([&labels(seats), departure]))
        };
        let (booked, requested) = (words(booking().booked, booked), words(booking().requested, requested));
        if self.displayed.with_value(|id| id.as_ref() != Some(&outcome.vehicle_id)) {
            booked.into_iter().for_each(|words| self.notices.success(words));
            requested.into_iter().for_each(|words| self.notices.info(words));
        } else if booked.is_some() || requested.is_some() {
            self.notices.announce(booked.into_iter().chain(requested).collect::<Vec<_>>().join(" "));
            let price = outcome.seen.as_ref().and_then(|seen| seen.price);
            self.confirmation.set(Some(Confirmation { seats: outcome.held(), price }));
        }
    }

    /// Returns the confirmation of the last booking on the departure that `vehicle_id` names. While the current owner
    /// exists, bookings on that departure are confirmed there and not in a notice.
    pub(crate) fn confirmation_for(self, vehicle_id: Memo<Option<String>>) -> Signal<Option<Confirmation>> {
        let display = move |id| {
            self.displayed.try_set_value(id);
            self.confirmation.try_set(None);
        };
        display(vehicle_id.get_untracked());
        Effect::watch(move || vehicle_id.get(), move |id, _, _| display(id.clone()), false);
        on_cleanup(move || display(None));
        self.confirmation.into()
    }

    /// Reports that selected seats were taken before they were booked. The traveller may have booked them in another tab.
    pub fn tell_taken(self, vehicle_id: String, seats: Vec<Seat>) {
        spawn_local(async move {
            let Some(user) = self.session.user_id() else { return };
            let mut listed = match self.api.reservations_of(&user).await {
                Err(ApiError::Cancelled) => return,
                listed => listed.map(|listed| listed.entries).unwrap_or_default(),
            };
            listed.retain(|listed| listed.vehicle_id == vehicle_id);
            let (own, taken): (Vec<Seat>, Vec<Seat>) =
                seats.into_iter().partition(|seat| is_seat_held(&listed, &seat.id));
            let labels = |seats: &[Seat]| seats.iter().map(|seat| seat.label.clone()).collect::<Vec<_>>();
            if !own.is_empty() {
                self.notices.info(booking().already_yours.of(own.len()).fill([&labels(&own).join(", ")]));
            }
            if !taken.is_empty() {
                self.report(reason(&NotBooked::Taken, &labels(&taken)), Vec::new(), String::new());
            }
        });
    }

    /// Displays a problem where the traveller has chosen the seats, or as a notice on another page.
    fn report(self, words: String, booked: Vec<BookedSeat>, departure: String) {
        if self.viewers.get_value() > 0 {
            self.notices.alert_only(words.clone());
            self.problem.set(Some(Problem { words, booked, departure }));
        } else {
            self.notices.error(words);
        }
    }

    /// Keeps problems out of the notices while the current owner exists, which has to display them.
    pub(crate) fn report_problems_here(self) {
        self.viewers.update_value(|viewers| *viewers += 1);
        on_cleanup(move || {
            self.viewers.try_update_value(|viewers| *viewers -= 1);
            self.dismiss_problem();
        });
    }

    /// Forgets the outcome of the last order, because the traveller goes on.
    pub(crate) fn dismiss_outcome(self) {
        self.dismiss_problem();
        if self.confirmation.with_untracked(Option::is_some) {
            self.confirmation.set(None);
        }
    }

    /// Forgets the problem, because the traveller has read it.
    pub fn dismiss_problem(self) {
        if self.problem.with_untracked(Option::is_some) {
            self.problem.set(None);
        }
    }

    fn cancel_booked(self, problem: Problem) {
        self.dismiss_outcome();
        spawn_local(async move {
            cancel_seats(self.api, self.session, self.notices, &problem.booked, &problem.departure).await;
            self.settled.update(|settled| *settled = settled.wrapping_add(1));
        });
    }
}

/// Renders why seats are not booked. If others of the same order are, the traveller can keep or cancel them.
pub fn order_problem(orders: Orders) -> impl IntoView {
    orders.report_problems_here();
    problem_note(orders)
}

/// Renders the problem and the progress of orders while `is_here`, for a page that has called
/// [`Orders::report_problems_here`] and has several places for them.
pub(crate) fn order_notes(orders: Orders, is_here: Memo<bool>) -> impl IntoView {
    move || is_here.get().then(|| (problem_note(orders), order_progress(orders)))
}

fn problem_note(orders: Orders) -> impl IntoView {
    let choice = move |problem: Problem| {
        let (count, seats) = (problem.booked.len(), labels(&problem.booked));
        let text = booking();
        view! {
            <button
                type="button"
                class="btn btn-small"
                data-testid="keep-booked"
                on:click=move |_| orders.dismiss_problem()
            >
                {text.keep_booked.of(count).fill([&seats])}
            </button>
            <button
                type="button"
                class="btn btn-small"
                data-testid="cancel-booked"
                on:click=move |_| orders.cancel_booked(problem.clone())
            >
                {text.cancel_booked.of(count).fill([&seats])}
            </button>
        }
    };
    move || {
        orders.problem.get().map(|problem| {
            view! {
                <div class="section-note" data-testid="reserve-problem">
                    <p>{problem.words.clone()}</p>
                    {(!problem.booked.is_empty()).then(|| choice(problem))}
                </div>
            }
        })
    }
}

/// Renders what an order waits for, with the button that stops it, and what a stopped one has yet to find out.
pub(crate) fn order_progress(orders: Orders) -> impl IntoView {
    let waiting = Memo::new(move |_| orders.is_waiting());
    let wanted = Memo::new(move |_| orders.ledger.with(|ledger| summary(ledger.active()?.request())));
    let unknown = Memo::new(move |_| {
        orders.ledger.with(|ledger| {
            let stopped = ledger.orders().filter(|order| order.request().is_stopped);
            stopped.flat_map(|order| order.open_seats()).map(|seat| seat.label.clone()).collect::<Vec<_>>()
        })
    });
    let words = move || unknown.with(|seats| ticket().stopped_unknown.of(seats.len()).fill([&seats.join(", ")]));
    let stop = move |_| {
        orders.give_up();
        if unknown.with_untracked(|seats| !seats.is_empty()) {
            orders.notices.announce(untrack(words));
        }
    };
    view! {
        <div class="section-note reserve-waits" data-testid="reserve-waits" hidden=move || !waiting.get()>
            <p>
                <b class="reserve-wanted">{move || wanted.get()}</b>
                " "
                {move || if orders.is_offline() { booking().waits_offline } else { booking().waits }}
            </p>
            <button type="button" class="btn btn-small" data-testid="stop-waiting" on:click=stop>
                {move || booking().stop_waiting}
            </button>
        </div>
        <div
            class="section-note reserve-waits"
            data-testid="reserve-stopped"
            hidden=move || unknown.with(Vec::is_empty)
        >
            <p>{words}</p>
        </div>
    }
}

#[cfg(test)]
mod tests {
    use super::super::order::tests::{made, request};
    use super::*;

    /// Returns the outcome for the seats 1A and 1B. Only the request for the first is known to have left.
    fn outcome(first: NotBooked, second: &str, is_stopped: bool) -> Outcome {
        let mut request = Request { is_stopped, ..request(&["1A", "1B"], true) };
        request.seats[0].was_sent = true;
        Outcome::of(&request, vec![Err(first), Ok(made("1B", second))])
    }

    #[test]
    fn each_reason_for_a_seat_that_is_not_booked_has_its_own_sentence() {
        for (why, words) in [
            (NotBooked::Taken, "Les places 1A, 1B viennent d’être prises"),
            (NotBooked::NoResponse, "Les places 1A, 1B ne sont pas réservées, car la demande"),
            (NotBooked::Withdrawn, "Ce départ n’est plus proposé"),
            (NotBooked::Departed, "Ce départ a déjà eu lieu"),
            (NotBooked::Other(ApiError::NoLeader), "Les places 1A, 1B ne sont pas réservées. "),
            (NotBooked::TermsChanged, "Ce départ vient de changer"),
            (NotBooked::Stopped, "Réservation arrêtée"),
            (NotBooked::CancelledSince, "Les places 1A, 1B ont été réservées, puis annulées"),
        ] {
            let said = reason(&why, &["1A".into(), "1B".into()]);
            assert!(said.starts_with(words), "{why:?}: {said}");
        }
    }

    #[test]
    fn a_stopped_order_says_what_may_still_arrive_and_what_was_booked_before() {
        let expected = [
            "Réservation arrêtée\u{a0}: la place 1A n’est pas réservée.",
            "Si la demande déjà envoyée arrive en retard, la place 1A figurera dans «\u{a0}Mes voyages\u{a0}».",
            "La demande était déjà partie à l’arrêt\u{a0}: la place 1B est réservée.",
        ];
        assert_eq!(problems(&outcome(NotBooked::Stopped, "PENDING", true), None), expected);
        assert_eq!(
            problems(&outcome(NotBooked::Stopped, "REJECTED", true), None)[1..],
            ["La réservation de la place 1B a été refusée\u{a0}: Alma → Amos.", expected[1]]
        );
    }

    #[test]
    fn a_final_refusal_leaves_no_doubt_about_a_request_that_has_left() {
        for why in [NotBooked::Taken, NotBooked::Withdrawn, NotBooked::Departed] {
            assert_eq!(problems(&outcome(why.clone(), "COMMITTED", false), None).len(), 1, "{why:?}");
        }
    }

    #[test]
    fn signing_out_calls_seats_not_booked_only_if_no_request_has_left() {
        let mut open = [request(&["1A"], true), request(&["1B"], true)];
        assert_eq!(stopped_by_sign_out(&open), "Réservation arrêtée\u{a0}: les places 1A, 1B ne sont pas réservées.");

        open[1].seats[0].was_sent = true;
        assert_eq!(stopped_by_sign_out(&open), ticket().stopped_by_sign_out);
    }

    #[test]
    fn an_order_that_knew_only_ids_names_its_seats_whatever_became_of_them() {
        let seat = |id: &str, label: &str| Seat { id: id.into(), label: label.into(), available: false };
        for status in ["COMMITTED", "PENDING", "REJECTED"] {
            let mut outcome = outcome(NotBooked::NoResponse, status, false);
            name_seats(&mut outcome, &[seat("1B", "8"), seat("1A", "7")]);

            assert_eq!([&outcome.failed[0].1[0], &outcome.in_transit[0]], ["7", "7"]);
            assert_eq!(labels(&outcome.held()) + &outcome.rejected.concat(), "8", "{status}");
        }
    }
}
