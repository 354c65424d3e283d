//! The form that creates or edits a departure. Its content is stored in the tab until it is saved or discarded, so that
//! it survives a reload and the end of the session. `saving.rs` sends it.

use leptos::prelude::*;

use super::address::NEW;
use super::draft::{Draft, VEHICLE_DRAFTS};
use super::fields::{self, EditedTimes, FIELDS, FormInput};
use super::fleet::{Fleet, find};
use super::row_actions::{edit_id, menu_id};
use super::saving::{Problem, Sent};
use super::toolbar::NEW_VEHICLE;
use super::warning::{Warning, warning_dialog};
use super::{price, repeat};
use crate::api_service::ActionKey;
use crate::api_service::failover::Duration;
use crate::booking::departure::called;
use crate::components::field::FieldKind;
use crate::components::form::{Form, FormField, focus, form_problem, submitting};
use crate::components::time_field;
use crate::data::Mutation;
use crate::i18n::departures::departures;
use crate::i18n::fleet::fleet;
use crate::i18n::format::Currency;
use crate::time::Moment;
use crate::words::duration;

pub(super) const CHECK: &str = "check";

/// In which order the provider has edited the times, from which follows whether the arrival moves with the departure.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Edited {
    Neither,
    /// The arrival is meant for the departure that is yet to be typed, and stays.
    ArrivalFirst,
    /// That departure is being typed.
    ArrivalThenDeparture,
    Departure,
}

impl Edited {
    const fn arrival_follows(self) -> bool {
        matches!(self, Self::Neither | Self::Departure)
    }

    fn after_input(self, id: &str) -> Self {
        match (self, id) {
            (Self::Neither, fields::ARRIVAL) => Self::ArrivalFirst,
            (Self::Neither, fields::TIME) => Self::Departure,
            (Self::ArrivalFirst, fields::TIME) => Self::ArrivalThenDeparture,
            _ => self,
        }
    }
}

/// A handle to the state of the form. It is `Copy`.
#[derive(Clone, Copy)]
pub(super) struct VehicleForm {
    pub state: Fleet,
    pub form: Form,
    pub currency: StoredValue<Currency>,
    /// In the order of the form.
    pub fields: StoredValue<[FormField; FIELDS]>,
    /// Whether the vehicle is published when it is saved.
    pub publish: RwSignal<bool>,
    pub times: RwSignal<EditedTimes>,
    /// The initial content of the fields.
    pub initial: StoredValue<FormInput>,
    /// The vehicle for which the fields were filled in.
    pub filled_for: RwSignal<Option<String>>,
    /// The length of the trip in milliseconds, which it keeps when its departure is moved.
    length_ms: RwSignal<Option<f64>>,
    edited: RwSignal<Edited>,
    restored: RwSignal<bool>,
    pub problem: RwSignal<Option<Problem>>,
    /// What the passengers would see, while the provider is asked to confirm it.
    pub warning: RwSignal<Option<Warning>>,
    /// Saves the vehicle ([`Mutation::FORM`]), or checks whether it was saved ([`CHECK`]).
    pub saving: Mutation,
    pub action: StoredValue<ActionKey, LocalStorage>,
    pub sent: StoredValue<Option<Sent>, LocalStorage>,
}

/// Renders the form while `?edit=` specifies a vehicle.
pub fn vehicle_form(state: Fleet) -> impl IntoView {
    let form = VehicleForm::new(state);
    Effect::new(move |_| form.fill_in());
    Effect::new(move |_| form.keep_draft());
    let open = Memo::new(move |_| state.edited.with(Option::is_some));
    move || open.get().then(|| form.view())
}

impl VehicleForm {
    fn new(state: Fleet) -> Self {
        let text = FieldKind::TEXT;
        let field = |id, kind, label| FormField::new(id, kind, label);
        let fields = [
            field(fields::NAME, text.optional(), || fleet().name),
            field(fields::DEPARTURE, text.optional(), || fleet().departure),
            field(fields::DESTINATION, text.optional(), || fleet().destination),
            field(fields::TIME, FieldKind::LOCAL_TIME, || fleet().time),
            field(fields::ARRIVAL, FieldKind::LOCAL_TIME, || fleet().arrival),
            field(fields::BOARDING, text.optional(), || fleet().boarding),
            field(fields::PRICE, FieldKind::DECIMAL.optional(), || fleet().price),
            field(fields::CAPACITY, FieldKind::WHOLE, || fleet().capacity),
            field(fields::PLATE, text.optional(), || fleet().plate),
            field(fields::MAKE, text.optional(), || fleet().make),
            field(fields::MODEL, text.optional(), || fleet().model),
        ];
        Self {
            state,
            form: Form::new(),
            currency: StoredValue::new(use_context().unwrap_or_default()),
            fields: StoredValue::new(fields),
            publish: RwSignal::new(false),
            times: RwSignal::new(EditedTimes::default()),
            initial: StoredValue::new(FormInput::default()),
            filled_for: RwSignal::new(None),
            length_ms: RwSignal::new(None),
            edited: RwSignal::new(Edited::Neither),
            restored: RwSignal::new(false),
            problem: RwSignal::new(None),
            warning: RwSignal::new(None),
            saving: Mutation::one_at_a_time().refreshes(move || state.offers.refresh()),
            action: StoredValue::new_local(ActionKey::default()),
            sent: StoredValue::new_local(None),
        }
    }

    pub fn typed(self) -> FormInput {
        FormInput::of(self.fields.get_value().map(|field| field.value.get()))
    }

    fn write(self, typed: FormInput) {
        for (field, text) in self.fields.get_value().into_iter().zip(typed.texts()) {
            field.value.set(text);
        }
        self.edited.set(Edited::Neither);
        self.note_length();
    }

    fn note_length(self) {
        self.length_ms.set(untrack(|| fields::length_to_keep(&self.typed(), &self.times.get())));
    }

    /// Lets the arrival follow the departure, unless it is the arrival that the provider edits in the field `id`.
    fn keep_length(self, id: &str) {
        self.edited.update(|edited| *edited = edited.after_input(id));
        match (id, self.length_ms.get_untracked()) {
            (fields::ARRIVAL, _) => self.note_length(),
            (fields::TIME, _) if !self.edited.get_untracked().arrival_follows() => self.note_length(),
            (fields::TIME, Some(length)) => {
                let arrival = untrack(|| fields::arrival_after(&self.typed(), &self.times.get(), length));
                let field = self.fields.get_value().into_iter().find(|field| field.id == fields::ARRIVAL);
                field.zip(arrival).into_iter().for_each(|(field, arrival)| field.value.set(arrival));
            }
            _ => {}
        }
    }

    /// Both times may be complete now, and belong together from here on.
    fn leave_field(self) {
        if self.edited.try_get_untracked() == Some(Edited::ArrivalThenDeparture) {
            self.edited.set(Edited::Departure);
        }
        if self.length_ms.try_get_untracked() == Some(None) {
            self.note_length();
        }
    }

    /// Returns the initial content for a vehicle; `None` until the vehicle is known.
    fn content_for(self, id: &str) -> Option<(FormInput, EditedTimes)> {
        if id != NEW {
            return self.state.vehicle(id).map(|vehicle| fields::filled_in(&vehicle));
        }
        let Some(like) = self.state.address.with(|address| address.like.clone()) else {
            return Some(Default::default());
        };
        let vehicle = self.state.vehicle(&like)?;
        let (typed, _) = fields::filled_in(&vehicle);
        let times = self.state.with_offers(|all| repeat::next_free(&vehicle, all, Moment::now()));
        let text = |at: Option<Moment>| at.map(|at| at.local().to_string()).unwrap_or_default();
        let time = text(times.map(|times| times.leaves));
        let arrival = text(times.and_then(|times| times.arrives));
        Some((
            FormInput { time, arrival, ..typed },
            EditedTimes { length_ms: fields::length_ms(&vehicle), ..EditedTimes::default() },
        ))
    }

    /// Fills in the fields once for each vehicle that is edited, with the stored draft or with the data of the
    /// vehicle.
    fn fill_in(self) {
        let edited = self.state.edited.get();
        if self.filled_for.with_untracked(|filled| *filled == edited) {
            return;
        }
        let Some(id) = edited else {
            self.filled_for.set(None);
            return;
        };
        let Some((typed, times)) = self.content_for(&id) else { return };
        let is_copy = id == NEW && self.state.address.with_untracked(|address| address.like.is_some());
        let draft = self.draft_of(&id).filter(|_| !is_copy);
        self.restored.set(draft.is_some());
        self.initial.set_value(if is_copy { FormInput::default() } else { typed.clone() });
        self.times.set(times);
        self.problem.set(None);
        self.warning.set(None);
        let is_to_be_sold = self.state.to_publish.try_update(Option::take).flatten().as_ref() == Some(&id);
        self.publish.set(is_to_be_sold || draft.as_ref().is_some_and(|draft| draft.publish));
        // The vehicle may have been changed elsewhere since the draft was stored.
        self.write(draft.map_or_else(|| typed.clone(), |draft| draft.typed.rebased(&draft.initial, typed.clone())));
        self.filled_for.set(Some(id));
        // The form may not be in the page yet.
        request_animation_frame(move || {
            focus(fields::NAME);
            if is_to_be_sold {
                self.point_out();
            }
        });
    }

    fn draft_of(self, id: &str) -> Option<Draft> {
        let provider = self.state.session.user_id()?;
        VEHICLE_DRAFTS.read_at(&Draft::key_of(&provider, id))?.offered_to(&provider, id, js_sys::Date::now())
    }

    /// Stores the content while the form is open and differs from the vehicle.
    fn keep_draft(self) {
        let (typed, publish) = (self.typed(), self.publish.get());
        let (Some(vehicle), Some(provider)) = (self.filled_for.get(), self.state.session.user_id()) else { return };
        let key = Draft::key_of(&provider, &vehicle);
        if !publish && self.initial.with_value(|initial| *initial == typed) {
            return VEHICLE_DRAFTS.remove_at(&key);
        }
        let initial = self.initial.get_value();
        let draft = Draft { provider, vehicle, typed, initial, publish, since_ms: js_sys::Date::now() };
        VEHICLE_DRAFTS.write_at(&key, &draft);
    }

    /// Closes the form and deletes the draft. The list goes to the departure that was edited or `created`, and the focus
    /// returns to where the form was opened.
    pub fn close(self, created: Option<&str>) {
        let vehicle = self.filled_for.try_get_untracked().flatten();
        self.filled_for.try_set(None);
        if let (Some(provider), Some(vehicle)) = (self.state.session.user_id(), &vehicle) {
            VEHICLE_DRAFTS.remove_at(&Draft::key_of(&provider, vehicle));
        }
        let edited = vehicle.filter(|id| id != NEW);
        self.state.go(|here| here.without_form(edited.as_deref().or(created)));
        // The form is removed from the page after the router has navigated.
        request_animation_frame(move || match edited {
            // The link may be in the menu.
            Some(id) => [menu_id(&id), edit_id(&id)].iter().for_each(|id| focus(id)),
            None => focus(NEW_VEHICLE),
        });
    }

    pub fn is_for_new(self) -> bool {
        self.filled_for.with_untracked(|vehicle| vehicle.as_deref() == Some(NEW))
    }

    fn title(self) -> String {
        let text = fleet();
        match self.state.edited.get() {
            Some(id) if id != NEW => text.edit_title.fill([&self
                .state
                .vehicle(&id)
                .as_ref()
                .map_or_else(|| departures().nameless.to_owned(), called)]),
            _ => text.create_title.to_owned(),
        }
    }

    /// Returns whether the vehicle in the URL does not belong to the provider.
    fn is_gone(self) -> bool {
        let known = self.state.offers.value().with(Option::is_some);
        let there = |id: String| id == NEW || self.state.vehicle(&id).is_some();
        known && !self.state.edited.get().is_some_and(there)
    }

    /// Returns the hint of a field: limits, the time zone, or how a price is understood.
    fn hint(self, field: FormField) -> String {
        match field.id {
            fields::NAME => departures().name_hint.to_owned(),
            fields::ARRIVAL => {
                let words = if self.edited.get().arrival_follows() { departures().lasts } else { departures().takes };
                let lasts = |ms: f64| words.fill([&duration(Duration::from_millis(ms as u64))]);
                let is_whole = self.times.with(|times| fields::typed_length_ms(&self.typed(), times)).is_some();
                self.length_ms.get().filter(|_| is_whole).map(lasts).unwrap_or_default()
            }
            fields::CAPACITY => {
                let [least, most] = [fields::CAPACITY_LEAST, fields::CAPACITY_MOST].map(|seats| seats.to_string());
                fleet().capacity_hint.fill([&least, &most])
            }
            fields::TIME => {
                let kept = self.times.with(|times| times.leaves.free_text());
                let hint = || field.value.with(|typed| time_field::hint(typed));
                kept.map_or_else(hint, |text| fleet().time_kept.fill([&text]))
            }
            fields::PRICE => {
                let (currency, typed) = (self.currency.get_value(), field.value.get());
                let is_in_currency = currency.0.as_ref().is_none_or(|code| price::is_in(&typed, code));
                let read = price::parse(&typed).ok().flatten().filter(|_| is_in_currency);
                read.map(|price| currency.price(price)).unwrap_or_default()
            }
            _ => String::new(),
        }
    }

    fn view(self) -> impl IntoView {
        let gone = Memo::new(move |_| self.is_gone());
        let fields = self
            .fields
            .get_value()
            .map(|field| self.form.field_with_hint(field, Signal::derive(move || self.hint(field))).into_any());
        view! {
            <section class="section" data-testid="vehicle-section" aria-labelledby="vehicle-form-title">
                <h2 id="vehicle-form-title">{move || self.title()}</h2>
                <p class="section-note" hidden=move || !gone.get()>
                    {move || fleet().gone}
                </p>
                <form
                    class="card form form-wide"
                    novalidate
                    // What is typed before the vehicle is known would be overwritten by its data.
                    hidden=move || !gone.get() && self.filled_for.get() != self.state.edited.get()
                    data-testid="vehicle-form"
                    on:submit=submitting(move || self.submit(false))
                    on:input=move |event| self.keep_length(&event_target::<web_sys::Element>(&event).id())
                    on:focusout=move |_| self.leave_field()
                    on:beforeinput=move |event| {
                        // A new vehicle has no form any more once it is saved, so what is typed until then would be lost.
                        if untrack(|| self.saving.is_pending(Mutation::FORM)) && self.is_for_new() {
                            event.prevent_default();
                        }
                    }
                >
                    <p class="field-note" hidden=move || !self.restored.get()>
                        {move || fleet().restored}
                    </p>
                    {fields.into_iter().collect_view()}
                    {self.publish_choice()}
                    {self.answers(gone)}
                </form>
                {warning_dialog(self)}
            </section>
        }
    }

    /// Renders the choice to publish a vehicle that is not published yet, and was not called off.
    fn publish_choice(self) -> impl IntoView {
        let Self { publish, state, .. } = self;
        let is_published = move || {
            let id = state.edited.get().unwrap_or_default();
            state
                .with_offers(|all| find(all, &id).is_some_and(|offer| offer.vehicle.published || offer.is_called_off()))
        };
        view! {
            <label class="check" hidden=is_published>
                <input
                    type="checkbox"
                    data-testid="vehicle-publish"
                    prop:checked=publish
                    on:change=move |event| publish.set(event_target_checked(&event))
                />
                {move || fleet().publish_now}
            </label>
        }
    }

    /// Renders the result and the buttons.
    fn answers(self, gone: Memo<bool>) -> impl IntoView {
        let Self { problem, saving, .. } = self;
        let error =
            Memo::new(move |_| problem.with(|problem| problem.as_ref().map_or_else(String::new, Problem::text)));
        let unknown = move || problem.with(|problem| matches!(problem, Some(Problem::Unknown | Problem::NotThere)));
        let is_new = move || self.state.edited.with(|edited| edited.as_deref() == Some(NEW));
        let save = move || match (saving.is_pending(Mutation::FORM), is_new()) {
            (true, _) => fleet().saving,
            (false, true) => fleet().create,
            (false, false) => fleet().save,
        };
        let passengers = move || {
            let taken = self.state.taken_of(&self.state.edited.get()?).filter(|taken| *taken > 0)?;
            Some(departures().has_passengers.of(taken as usize).number(taken.into()))
        };
        view! {
            <div class="form-end">
                <p class="form-passengers" data-testid="vehicle-passengers">
                    {passengers}
                </p>
                {form_problem("vehicle-error", error.into())}
                <div class="form-buttons">
                    <button
                        type="submit"
                        class="btn btn-primary"
                        data-testid="vehicle-save"
                        hidden=move || gone.get()
                        aria-busy=move || saving.is_pending(Mutation::FORM).then_some("true")
                    >
                        {save}
                    </button>
                    <button
                        type="button"
                        class="btn"
                        data-testid="vehicle-check"
                        hidden=move || !unknown()
                        aria-busy=move || saving.is_pending(CHECK).then_some("true")
                        on:click=move |_| self.check()
                    >
                        {move || if saving.is_pending(CHECK) { fleet().checking } else { fleet().check }}
                    </button>
                    <button type="button" class="btn" data-testid="vehicle-close" on:click=move |_| self.close(None)>
                        {move || fleet().give_up}
                    </button>
                </div>
            </div>
        }
    }
}
