//! Reports the outcome of a booking: what is booked in a notice, and what is not where the traveller has chosen the seats.

use leptos::prelude::*;
use leptos::task::spawn_local;

use super::Orders;
use super::outcome::{NotBooked, Outcome};
use crate::api_service::ApiError;
use crate::api_service::endpoints::fleet::Seat;
use crate::api_service::endpoints::reservations::is_seat_held;
use crate::components::trips::BookedSeat;
use crate::components::trips::cancel::{cancel_seats, labels};
use crate::i18n::booking::booking;
use crate::i18n::errors::error_text;

/// Seats that are not booked, and those of the same order that are.
#[derive(Clone, Debug, PartialEq)]
pub struct Problem {
    pub words: String,
    /// If there are any, the traveller may prefer to have none.
    booked: Vec<BookedSeat>,
    departure: String,
}

fn reason(why: &NotBooked, seats: &[String]) -> String {
    let (text, count, seats) = (booking(), seats.len(), seats.join(", "));
    match why {
        NotBooked::Taken => text.seat_taken.of(count).fill([&seats]),
        NotBooked::NoResponse => text.no_response.of(count).fill([&seats]),
        NotBooked::Withdrawn => text.not_offered.to_owned(),
        NotBooked::Departed => text.departed.to_owned(),
        NotBooked::Other(error) => text.not_booked.of(count).fill([&seats, &error_text(error)]),
        NotBooked::Dropped => String::new(),
    }
}

impl Orders {
    /// Reports the outcome. The notices remain after navigation, so that the traveller sees them on any page.
    pub(super) fn conclude(self, outcome: Outcome) {
        let text = booking();
        let Outcome { departure, booked, requested, rejected, failed } = outcome;
        if !booked.is_empty() {
            self.notices.success(text.booked.of(booked.len()).fill([&labels(&booked), &departure]));
        }
        if !requested.is_empty() {
            self.notices.info(text.requested.of(requested.len()).fill([&labels(&requested), &departure]));
        }
        let refused =
            (!rejected.is_empty()).then(|| text.rejected.of(rejected.len()).fill([&rejected.join(", "), &departure]));
        let reasons = failed.iter().map(|(why, seats)| reason(why, seats)).chain(refused).collect::<Vec<_>>();
        if reasons.is_empty() {
            return;
        }
        self.report(reasons.join(" "), booked.into_iter().chain(requested).collect(), departure);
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

    /// Forgets the problem, because the traveller goes on.
    pub fn dismiss_problem(self) {
        if self.problem.with_untracked(Option::is_some) {
            self.problem.set(None);
        }
    }

    fn cancel_booked(self, problem: Problem) {
        self.problem.set(None);
        spawn_local(async move {
            cancel_seats(self.api, self.session, self.notices, &problem.booked, &problem.departure).await;
            self.settled.update(|settled| *settled = settled.wrapping_add(1));
        });
    }
}

/// Renders why seats are not booked. If others of the same order are, the traveller can keep or cancel them.
pub fn order_problem(orders: Orders) -> impl IntoView {
    let Orders { problem, viewers, .. } = orders;
    viewers.update_value(|viewers| *viewers += 1);
    on_cleanup(move || {
        viewers.try_update_value(|viewers| *viewers -= 1);
        orders.dismiss_problem();
    });
    let choice = move |problem: Problem| {
        let (count, seats) = (problem.booked.len(), labels(&problem.booked));
        let text = booking();
        view! {
            <button type="button" class="btn btn-small" data-testid="keep-booked" on:click=move |_| orders.dismiss_problem()>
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
        problem.get().map(|problem| {
            view! {
                <div class="section-note" data-testid="reserve-problem">
                    <p>{problem.words.clone()}</p>
                    {(!problem.booked.is_empty()).then(|| choice(problem))}
                </div>
            }
        })
    }
}
