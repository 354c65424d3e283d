//! The confirmations before a departure is deleted or called off, and before a reservation is cancelled.

use leptos::prelude::*;

use super::bookings::SeatBooking;
use super::fleet::Fleet;
use super::row::opener_id;
use crate::api_service::endpoints::call_off::MAX_REASON_CHARS;
use crate::components::dialog::Dialog;
use crate::components::field::FieldKind;
use crate::components::form::{Form, FormField, focus, submitting};
use crate::i18n::booking::booking;
use crate::i18n::departures::departures;
use crate::i18n::fleet::fleet;
use crate::i18n::form::FieldProblem;

const REASON: &str = "call-off-reason";

/// What the provider is asked to confirm. Departures are named by their ids.
#[derive(Clone, Debug, PartialEq)]
pub enum Question {
    Delete(String),
    /// `instead` says that the provider wanted to delete the departure, which would be refused.
    CallOff {
        vehicle: String,
        instead: bool,
    },
    Cancel(Box<SeatBooking>),
}

impl Question {
    fn vehicle(&self) -> &str {
        match self {
            Self::Delete(vehicle) | Self::CallOff { vehicle, .. } => vehicle,
            Self::Cancel(booked) => &booked.reservation.vehicle_id,
        }
    }

    /// Returns the heading, and the labels of the buttons that decline and accept.
    fn words(&self, name: &str) -> (String, &'static str, &'static str) {
        match self {
            Self::Delete(_) => (fleet().delete_title.fill([name]), fleet().delete_no, fleet().delete_yes),
            Self::CallOff { .. } => {
                (departures().call_off_title.fill([name]), fleet().delete_no, departures().call_off)
            }
            Self::Cancel(booked) => {
                (booking().cancel_title.of(1).fill([&booked.seat, name]), booking().cancel_no, booking().cancel_yes)
            }
        }
    }
}

#[derive(Clone, Copy)]
struct Asking {
    state: Fleet,
    form: Form,
    reason: FormField,
}

/// Renders the dialog, which is open while there is a [`Question`].
pub fn dialog(state: Fleet) -> impl IntoView {
    let reason = FormField::new(REASON, FieldKind::TEXT, || departures().reason);
    let asking = Asking { state, form: Form::new(), reason };
    let question = state.question;
    Effect::new(move |_| asking.prepare());
    let words = Memo::new(move |_| {
        question
            .with(|asked| asked.as_ref().map(|asked| asked.words(&state.name_of(asked.vehicle()))))
            .unwrap_or_default()
    });
    let details = move || {
        question.get().map(|asked| match asked {
            Question::Delete(_) => view! { <p>{move || fleet().delete_effect}</p> }.into_any(),
            Question::CallOff { vehicle, instead } => asking.call_off_form(vehicle, instead).into_any(),
            Question::Cancel(booked) => view! {
                <p>
                    <bdi>{booked.reservation.passenger().to_owned()}</bdi>
                </p>
                <p>{move || fleet().cancel_effect}</p>
            }
            .into_any(),
        })
    };
    view! {
        <Dialog
            open=Signal::derive(move || question.with(Option::is_some))
            title=Signal::derive(move || words.get().0)
            on_cancel=Callback::new(move |()| question.set(None))
            on_accept=Callback::new(move |()| asking.accept())
            no=Signal::derive(move || words.get().1.to_owned())
            yes=Signal::derive(move || words.get().2.to_owned())
            dangerous=true
        >
            {details}
        </Dialog>
    }
}

impl Asking {
    /// Replaces a deletion that would be refused, also when a seat is booked while the dialog is open.
    fn prepare(self) {
        let state = self.state;
        match state.question.get() {
            Some(Question::Delete(vehicle)) if state.taken_of(&vehicle).is_some_and(|taken| taken > 0) => {
                state.question.set(Some(Question::CallOff { vehicle, instead: true }));
            }
            Some(Question::CallOff { vehicle, .. }) => {
                self.reason.value.set(untrack(|| state.call_offs.reason(&vehicle)).unwrap_or_default());
                self.form.accepts(&[], Vec::new());
                request_animation_frame(|| focus(REASON));
            }
            _ => {}
        }
    }

    fn accept(self) {
        let state = self.state;
        match state.question.get_untracked() {
            Some(Question::Delete(vehicle)) => state.delete(vehicle),
            Some(Question::CallOff { vehicle, .. }) => {
                let Some(reason) = self.read_reason() else { return };
                // The button that opened the dialog is about to disappear.
                let opener = opener_id(&vehicle);
                request_animation_frame(move || focus(&opener));
                state.call_off(vehicle, reason);
            }
            Some(Question::Cancel(booked)) => state.cancel(*booked),
            None => {}
        }
        state.question.set(None);
    }

    /// Returns the reason, or displays what is wrong with it.
    fn read_reason(self) -> Option<String> {
        let reason = self.reason.typed();
        if reason.is_empty() {
            self.form.accepts(&[self.reason], vec![(REASON, FieldProblem::Missing)]);
        } else if reason.chars().count() > MAX_REASON_CHARS {
            self.form.reject(&[self.reason], REASON, departures().reason_too_long.number(MAX_REASON_CHARS as u64));
        } else {
            return Some(reason);
        }
        None
    }

    fn call_off_form(self, vehicle: String, instead: bool) -> impl IntoView {
        let state = self.state;
        let effect = move || match state.taken_of(&vehicle) {
            Some(0) => departures().call_off_nobody.to_owned(),
            _ if state.call_offs.leave_seats_booked() => departures().call_off_only_sale.to_owned(),
            Some(taken) => departures().call_off_effect.of(taken as usize).number(taken.into()),
            None => departures().call_off_anybody.to_owned(),
        };
        let hint = move || {
            if state.bookings.has_seat_counts() { departures().reason_hint } else { departures().reason_unsure }
        };
        view! {
            <form novalidate on:submit=submitting(move || self.accept())>
                {instead.then(|| view! { <p>{move || departures().not_deletable}</p> })}
                <p>{effect}</p>
                {self.form.field_with_hint(self.reason, Signal::derive(move || hint().to_owned()))}
            </form>
        }
    }
}
