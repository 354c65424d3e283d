//! The confirmation before a change is saved that passengers will find on their tickets.

use leptos::prelude::*;

use super::changes::Change;
use super::vehicle_form::VehicleForm;
use crate::api_service::endpoints::wire::WireTime;
use crate::booking::departure::route_and_day;
use crate::components::dialog::Dialog;
use crate::i18n::departures::departures;
use crate::i18n::fleet::fleet;
use crate::i18n::{format, times};

/// What would change, and for how many passengers; `None` if that could not be found out.
#[derive(Clone, Debug, PartialEq)]
pub struct Warning {
    pub passengers: Option<usize>,
    pub changes: Vec<Change>,
}

pub fn warning_dialog(form: VehicleForm) -> impl IntoView {
    let VehicleForm { warning, state, .. } = form;
    let title = move || match warning.get().and_then(|warning| warning.passengers) {
        Some(count) => departures().concerns.of(count).number(count as u64),
        None => departures().may_concern.to_owned(),
    };
    let details = move || {
        let changes = warning.get()?.changes;
        let subject = state.vehicle(&state.edited.get()?).as_ref().map(route_and_day);
        let effect = if state.bookings.has_seat_counts() { departures().on_tickets } else { departures().not_told };
        Some(view! {
            <p class="dialog-subject">{subject}</p>
            <dl class="changes">{changes.iter().map(line).collect_view()}</dl>
            <p>{effect}</p>
        })
    };
    let accept = move |()| {
        warning.set(None);
        form.submit(true);
    };
    view! {
        <Dialog
            open=Signal::derive(move || warning.with(Option::is_some))
            title=Signal::derive(title)
            on_cancel=Callback::new(move |()| warning.set(None))
            on_accept=Callback::new(accept)
            no=Signal::derive(|| departures().back_to_form.to_owned())
            yes=Signal::derive(|| fleet().save.to_owned())
        >
            {details}
        </Dialog>
    }
}

fn line(change: &Change) -> impl IntoView + use<> {
    let written = |both: &[Option<WireTime>; 2]| both.each_ref().map(|time| time.as_ref().map(times::written));
    let (name, values) = match change {
        Change::From(both) => (fleet().departure, both.clone()),
        Change::To(both) => (fleet().destination, both.clone()),
        Change::Leaves(both) => (fleet().time, written(both)),
        Change::Arrives(both) => (departures().arrival, written(both)),
        Change::Boarding(both) => (departures().boarding, both.clone()),
    };
    let [before, after] = values;
    view! {
        <dt>{name}</dt>
        <dd>
            {before.map(|before| view! { <del>{before}</del> })} " "
            <ins>{after.unwrap_or_else(|| format::ABSENT.to_owned())}</ins>
        </dd>
    }
}
