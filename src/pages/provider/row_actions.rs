//! What a provider can do with a departure. A closed row has icons, an open one has their names too.

use leptos::ev::MouseEvent;
use leptos::prelude::*;

use super::address::Address;
use super::fleet::Fleet;
use super::questions::Question;
use crate::api_service::endpoints::offers::Offer;
use crate::booking::departure::{route_and_day, title};
use crate::components::icon::Icon;
use crate::hooks::is_repeated_click;
use crate::i18n::departures::departures;
use crate::i18n::fleet::fleet;

const PENCIL: &str = "M2.5 13.5l.7-3.2 7.6-7.6a1.2 1.2 0 0 1 1.7 0l.8.8a1.2 1.2 0 0 1 0 1.7l-7.6 7.6z";
const SHEETS: &str = "M6 6h7.5v7.5H6zM10 3.5v-1H2.5V10h1";
const LOOP: &str = "M2.5 7.5v-1a2 2 0 0 1 2-2H13M11 2.5l2 2-2 2M13.5 8.5v1a2 2 0 0 1-2 2H3M5 13.5l-2-2 2-2";
const PLAY: &str = "M5 3v10l8-5z";
const PAUSE: &str = "M5.5 3.5v9M10.5 3.5v9";
const BARRED: &str = "M8 2a6 6 0 1 0 0 12A6 6 0 0 0 8 2M3.8 3.8l8.4 8.4";
const BIN: &str = "M2.5 4.5h11M6 4.5v-2h4v2M4 4.5l.6 9h6.8l.6-9";

/// Returns the id of the link that opens the departure in the form.
pub fn edit_id(vehicle_id: &str) -> String {
    format!("edit-{vehicle_id}")
}

/// Returns the id of the link that opens the form that repeats the departure.
pub fn repeat_id(vehicle_id: &str) -> String {
    format!("repeat-of-{vehicle_id}")
}

/// The test hook, the icon and the name of an action.
#[derive(Clone, Copy, PartialEq)]
struct Action(&'static str, &'static str, &'static str);

#[derive(Clone, Copy)]
struct Actions {
    state: Fleet,
    id: StoredValue<String>,
    /// Tells the departure from the others for screen readers.
    name: Memo<String>,
    busy: Memo<bool>,
}

pub fn actions(state: Fleet, offer: Memo<Offer>, has_left: Memo<bool>) -> impl IntoView {
    let id = StoredValue::new(offer.with_untracked(|offer| offer.vehicle.id.clone()));
    let name = Memo::new(move |_| {
        offer.with(|Offer { vehicle, .. }| format!("{}, {}", title(vehicle), route_and_day(vehicle)))
    });
    let row = Actions { state, id, name, busy: Memo::new(move |_| state.removing.is_pending(&id.read_value())) };
    let is_published = move || offer.with(|offer| offer.vehicle.published);
    let has_time = move || offer.with(|offer| offer.vehicle.leaves_at().is_some());
    let is_booked = move || offer.with(|offer| state.bookings.taken(offer)) != Some(0);
    let can_be_called_off =
        move || (is_booked() && !state.call_offs.leave_seats_booked()) || (is_published() && !has_left.get());
    let sale = move || match is_published() {
        true => Action("unpublish", PAUSE, fleet().unpublish),
        false => Action("publish", PLAY, fleet().publish),
    };
    let toggle = move || {
        let vehicle = offer.get_untracked().vehicle;
        if vehicle.published {
            state.set_published(id.get_value(), title(&vehicle), false)
        } else if offer.with_untracked(Offer::is_called_off) {
            state.question.set(Some(Question::Publish(vehicle.id)))
        } else {
            state.publish(&vehicle)
        }
    };
    let ask = move |question: Question| {
        // The dialog says how many seats are booked.
        state.refresh();
        state.question.set(Some(question));
    };
    let call_off = move || ask(Question::CallOff { vehicle: id.get_value(), instead: false });
    let delete = move || ask(Question::Delete(id.get_value()));
    view! {
        <div class="fleet-actions">
            {row.link(|| Action("edit", PENCIL, fleet().edit), Address::editing).attr("id", edit_id(&id.read_value()))}
            {row.link(|| Action("copy", SHEETS, fleet().copy), Address::copying)}
            {row
                .link(|| Action("repeat", LOOP, fleet().repeat), Address::repeating)
                .attr("id", repeat_id(&id.read_value()))
                .attr("hidden", move || !has_time())}
            {row.button(Signal::derive(sale), Callback::new(move |()| toggle()))}
            {row
                .button(Signal::derive(|| Action("call-off", BARRED, departures().call_off)), Callback::new(move |()| call_off()))
                .attr("hidden", move || !can_be_called_off())}
            {row.button(Signal::derive(|| Action("delete", BIN, fleet().delete)), Callback::new(move |()| delete()))}
        </div>
    }
}

impl Actions {
    fn label(self, Action(_, _, words): Action) -> String {
        fleet().about.fill([words, &self.name.read()])
    }

    fn link(self, action: fn() -> Action, to: fn(Address, &str) -> Address) -> AnyView {
        let Action(hook, icon, _) = untrack(action);
        view! {
            <a
                href=move || to(self.state.here(), &self.id.read_value()).link()
                data-noscroll
                class="fleet-action"
                data-testid=hook
                aria-label=move || self.label(action())
            >
                <Icon lines=icon />
                <span>{move || action().2}</span>
            </a>
        }
        .into_any()
    }

    fn button(self, action: Signal<Action>, act: Callback<()>) -> AnyView {
        let icon = Memo::new(move |_| action.get().1);
        view! {
            <button
                type="button"
                class="fleet-action"
                data-testid=move || action.get().0
                aria-label=move || self.label(action.get())
                aria-busy=move || self.busy.get().then_some("true")
                on:click=move |event: MouseEvent| {
                    if !is_repeated_click(&event) && !self.busy.get_untracked() {
                        act.run(());
                    }
                }
            >
                {move || view! { <Icon lines=icon.get() /> }}
                <span>{move || action.get().2}</span>
            </button>
        }
        .into_any()
    }
}
