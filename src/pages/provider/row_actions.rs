//! What a provider can do with a departure: the likely action in the row, and the others in its menu.

use leptos::ev::MouseEvent;
use leptos::prelude::*;

use super::address::Address;
use super::fleet::Fleet;
use super::questions::Question;
use super::row::opener_id;
use crate::api_service::endpoints::offers::Offer;
use crate::booking::departure::called;
use crate::components::disclosure::Disclosure;
use crate::components::form::focus;
use crate::components::icon::Icon;
use crate::hooks::is_repeated_click;
use crate::i18n::departures::departures;
use crate::i18n::fleet::fleet;

const DOTS: &str = "M3 8h.01M8 8h.01M13 8h.01";

/// Returns the id of the link that opens the departure in the form.
pub fn edit_id(vehicle_id: &str) -> String {
    format!("edit-{vehicle_id}")
}

/// Returns the id of the button that opens the menu of a departure.
pub fn menu_id(vehicle_id: &str) -> String {
    format!("menu-{vehicle_id}")
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Action {
    Edit,
    Copy,
    Repeat,
    Publish,
    Unpublish,
    CallOff,
    Delete,
}

impl Action {
    /// Returns the test hook and the name.
    fn words(self) -> (&'static str, &'static str) {
        let text = fleet();
        match self {
            Self::Edit => ("edit", text.edit),
            Self::Copy => ("copy", text.copy),
            Self::Repeat => ("repeat", text.repeat),
            Self::Publish => ("publish", text.publish),
            Self::Unpublish => ("unpublish", text.unpublish),
            Self::CallOff => ("call-off", departures().call_off),
            Self::Delete => ("delete", text.delete),
        }
    }
}

/// Returns what can be done with a departure, the likely action first. `has_seats_to_free` says whether calling it off would
/// cancel any, and `is_over` that it has left or is being called off.
fn possible(offer: &Offer, is_over: bool, has_seats_to_free: bool) -> Vec<Action> {
    let (is_published, is_off) = (offer.vehicle.published, offer.is_called_off());
    let likely = match is_published {
        _ if is_off || is_over => Action::Copy,
        true => Action::Edit,
        false => Action::Publish,
    };
    let all = [
        (Action::Edit, !is_off),
        (Action::Copy, true),
        (Action::Repeat, offer.vehicle.leaves_at().is_some()),
        (Action::Publish, !is_published && !is_off),
        (Action::Unpublish, is_published),
        (Action::CallOff, has_seats_to_free || (is_published && !is_over)),
        (Action::Delete, true),
    ];
    let others = all.into_iter().filter(|(action, is_possible)| *is_possible && *action != likely);
    [likely].into_iter().chain(others.map(|(action, _)| action)).collect()
}

#[derive(Clone, Copy)]
struct Actions {
    state: Fleet,
    offer: Memo<Offer>,
    id: StoredValue<String>,
    /// Tells the departure from the others for screen readers.
    name: Memo<String>,
    busy: Memo<bool>,
    menu: Disclosure,
}

pub fn actions(state: Fleet, offer: Memo<Offer>, has_left: Memo<bool>) -> impl IntoView {
    let id = StoredValue::new(offer.with_untracked(|offer| offer.vehicle.id.clone()));
    let name = Memo::new(move |_| offer.with(|offer| called(&offer.vehicle)));
    let (busy, menu) = (Memo::new(move |_| state.removing.is_pending(&id.read_value())), Disclosure::new());
    let row = Actions { state, offer, id, name, busy, menu };
    let all = Memo::new(move |_| {
        offer.with(|offer| {
            possible(
                offer,
                has_left.get() || state.call_offs.reason(&offer.vehicle.id).is_some() && !offer.vehicle.published,
                state.bookings.taken(offer) != Some(0) && !state.call_offs.leave_seats_booked(),
            )
        })
    });
    let likely = Memo::new(move |_| all.with(|all| all.first().copied()));
    view! {
        <div class="fleet-actions">
            {move || likely.get().map(|action| row.control(action, "btn btn-small"))}
            <div class="menu" node_ref=menu.frame on:keydown=menu.on_key() on:focusout=menu.on_leave()>
                <button
                    type="button"
                    class="btn btn-small btn-quiet menu-opener"
                    id=menu_id(&id.read_value())
                    node_ref=menu.button
                    data-testid="vehicle-menu"
                    aria-expanded=move || menu.open.get().to_string()
                    aria-label=move || row.label(departures().more_actions)
                    title=|| departures().more_actions
                    on:click=move |_| menu.toggle()
                >
                    <Icon lines=DOTS />
                </button>
                // Receives the focus after a click beside the actions, which would otherwise close the menu.
                <div class="menu-panel" tabindex="-1" hidden=move || !menu.open.get()>
                    <For each=move || all.get().into_iter().skip(1) key=|action| *action let:action>
                        {row.control(action, "fleet-action")}
                    </For>
                </div>
            </div>
        </div>
    }
}

impl Actions {
    fn label(self, words: &str) -> String {
        fleet().about.fill([words, &self.name.read()])
    }

    fn control(self, action: Action, class: &'static str) -> AnyView {
        let (hook, words) = (untrack(|| action.words().0), move || action.words().1);
        let label = move || self.label(words());
        let to: fn(Address, &str) -> Address = match action {
            Action::Edit => Address::editing,
            Action::Copy => Address::copying,
            Action::Repeat => Address::repeating,
            _ => {
                let press = move |event: MouseEvent| {
                    if !is_repeated_click(&event) && !self.busy.get_untracked() {
                        self.act(action);
                    }
                };
                let busy = move || self.busy.get().then_some("true");
                return view! {
                    <button type="button" class=class data-testid=hook aria-label=label aria-busy=busy on:click=press>
                        {words}
                    </button>
                }
                .into_any();
            }
        };
        view! {
            <a
                href=move || to(self.state.here(), &self.id.read_value()).link()
                data-noscroll
                class=class
                id=(action == Action::Edit).then(|| edit_id(&self.id.read_value()))
                data-testid=hook
                aria-label=label
                on:click=move |_| self.menu.open.set(false)
            >
                {words}
            </a>
        }
        .into_any()
    }

    fn act(self, action: Action) {
        let (state, id) = (self.state, self.id.get_value());
        // The control that was pressed disappears.
        if self.menu.open.get_untracked() {
            self.menu.close()
        } else {
            focus(&opener_id(&id))
        }
        let question = match action {
            Action::Publish => return state.publish(&self.offer.get_untracked().vehicle),
            Action::Unpublish => return state.set_published(id, self.name.get_untracked(), false),
            Action::CallOff => Question::CallOff { vehicle: id, instead: false },
            Action::Delete => Question::Delete(id),
            Action::Edit | Action::Copy | Action::Repeat => return,
        };
        // The dialog says how many seats are booked.
        state.refresh();
        state.question.set(Some(question));
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::Action::{CallOff, Copy, Delete, Edit, Publish, Repeat, Unpublish};
    use super::*;
    use crate::api_service::endpoints::fleet::Vehicle;

    #[test]
    fn a_draft_is_likely_to_be_published_and_a_departure_that_was_called_off_never_is() {
        let of = |published: bool, called_off: serde_json::Value, has_left| {
            let vehicle = json!({ "id": "v", "providerId": "p", "departureTime": "2030-05-04T10:20:00Z", "published": published });
            let offer = Offer::from(serde_json::from_value::<Vehicle>(vehicle).unwrap());
            possible(&Offer { called_off: serde_json::from_value(called_off).unwrap(), ..offer }, has_left, false)
        };
        assert_eq!(of(false, json!(null), false), [Publish, Edit, Copy, Repeat, Delete]);
        assert_eq!(of(true, json!(null), false), [Edit, Copy, Repeat, Unpublish, CallOff, Delete]);
        assert_eq!(of(true, json!(null), true), [Copy, Edit, Repeat, Unpublish, Delete]);
        assert_eq!(of(false, json!({ "reason": "Snow" }), false), [Copy, Repeat, Delete]);
    }

    #[test]
    fn a_departure_without_a_time_is_not_repeated_and_one_with_passengers_can_be_called_off_off_sale() {
        let undated = Offer::from(super::super::samples::vehicle("v", None));
        let withdrawn = Offer { vehicle: Vehicle { published: false, ..undated.vehicle.clone() }, ..undated };
        assert_eq!(possible(&withdrawn, false, true), [Publish, Edit, Copy, CallOff, Delete]);
        assert_eq!(possible(&withdrawn, true, true), [Copy, Edit, Publish, CallOff, Delete]);
    }
}
