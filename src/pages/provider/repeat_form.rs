//! The form that repeats a departure on other days.

use std::sync::Arc;

use leptos::prelude::*;

use super::drafts::Asked;
use super::fleet::Fleet;
use super::repeat::{self, MOST, Plan, Weekdays};
use super::row_actions::menu_id;
use crate::api_service::ApiError;
use crate::api_service::endpoints::fleet::Vehicle;
use crate::booking::departure::{called, route};
use crate::components::form::{focus, submitting};
use crate::components::section::section;
use crate::data::{Failure, Mutation};
use crate::i18n::departures::departures;
use crate::i18n::errors::error_text;
use crate::i18n::fleet::fleet;
use crate::i18n::times;
use crate::time::{Day, Moment};

/// How many days the repetition covers at first.
const FIRST_SPAN_DAYS: i64 = 28;

#[derive(Clone, Copy)]
struct RepeatForm {
    state: Fleet,
    vehicle: StoredValue<Vehicle>,
    weekdays: RwSignal<Weekdays>,
    /// As in `<input type=date>`.
    until: RwSignal<String>,
    creating: Mutation,
    problem: RwSignal<String>,
    /// The departure that failed last, with its idempotency key: it may be created yet.
    unsure: StoredValue<Option<(Moment, Arc<str>)>>,
}

/// Renders the form while `?repeat=` specifies a departure with a time.
pub fn repeat_form(state: Fleet) -> impl IntoView {
    let vehicle =
        Memo::new(move |_| state.address.get().repeat.and_then(|id| state.vehicle(&id)).map(|vehicle| vehicle.id));
    move || {
        let vehicle = vehicle.get().and_then(|id| untrack(|| state.vehicle(&id)))?;
        let first = vehicle.leaves_at()?.day();
        let mut weekdays = [false; 7];
        weekdays[repeat::weekday(first)] = true;
        let until = first.max(Moment::now().day()).plus(FIRST_SPAN_DAYS).to_string();
        let form = RepeatForm {
            state,
            vehicle: StoredValue::new(vehicle),
            weekdays: RwSignal::new(weekdays),
            until: RwSignal::new(until),
            creating: Mutation::new().refreshes(move || state.offers.refresh()),
            problem: RwSignal::new(String::new()),
            unsure: StoredValue::new(None),
        };
        request_animation_frame(|| focus("repeat-until"));
        Some(form.view())
    }
}

impl RepeatForm {
    /// Returns what the form would create beside the departures that the page knows.
    fn plan(self) -> Plan {
        let Some(until) = Day::parse(&self.until.get()) else { return Plan::default() };
        let (vehicle, weekdays) = (self.vehicle.read_value(), self.weekdays.get());
        self.state.with_offers(|all| Plan::of(&vehicle, all, weekdays, until, Moment::now()))
    }

    fn submit(self) {
        let planned = untrack(|| self.plan());
        let Some(until) = Day::parse(&self.until.get_untracked()) else { return };
        if !(1..=MOST).contains(&planned.new.len()) {
            return;
        }
        let (state, vehicle, weekdays) = (self.state, self.vehicle.get_value(), self.weekdays.get_untracked());
        self.creating.track(Mutation::FORM, async move {
            self.problem.set(String::new());
            // Another tab, or an attempt that was interrupted, may have created some of them.
            let result = match state.session.checked(state.api.offers_of(&vehicle.provider_id).await) {
                Ok(all) => {
                    let mut plan = Plan::of(&vehicle, &all.entries, weekdays, until, Moment::now());
                    plan.new.retain(|times| planned.new.contains(times));
                    self.create(&vehicle, &plan).await.map(|()| plan)
                }
                Err(error) => Err(words_for(&error)),
            };
            match result {
                Ok(Plan { new, existing, .. }) => {
                    let made = fleet().repeated.of(new.len()).fill([&new.len().to_string(), &route(&vehicle)]);
                    let drafts = (!vehicle.published).then(|| departures().are_drafts.to_owned());
                    let words = [Some(made), drafts, existing_days(&existing)]
                        .into_iter()
                        .flatten()
                        .collect::<Vec<_>>()
                        .join(" ");
                    if vehicle.published || vehicle.price.is_none() {
                        state.notices.success(words);
                    } else {
                        let ask =
                            move || drop(state.drafts.asked.try_set(Some(Asked::Like(Box::new(vehicle.clone())))));
                        state.notices.success_with_action(words, departures().publish_together, ask);
                    }
                    self.close();
                }
                Err(Some(words)) if self.problem.is_disposed() => state.notices.error(words),
                Err(Some(words)) => {
                    state.notices.alert_only(words.clone());
                    self.problem.set(words);
                }
                Err(None) => {}
            }
        });
    }

    /// Creates the departures one after the other, each with its own idempotency key.
    ///
    /// # Errors
    /// Returns the sentence about the first one that failed, like [`words_for`].
    async fn create(self, vehicle: &Vehicle, plan: &Plan) -> Result<(), Option<String>> {
        let Fleet { api, session, .. } = self.state;
        for (made, times) in plan.new.iter().enumerate() {
            let unsure = self.unsure.try_get_value().flatten().filter(|(leaves, _)| *leaves == times.leaves);
            let key = unsure.map_or_else(|| api.client().new_idempotency_key(), |(_, key)| key);
            if let Err(error) = session.checked(api.create_vehicle(&repeat::fields(vehicle, *times), &key).await) {
                let is_refused = matches!(error, ApiError::Refused { .. });
                self.unsure.try_set_value((!is_refused).then_some((times.leaves, key)));
                let (made, total, day) = (made.to_string(), plan.new.len().to_string(), times::departure(times.leaves));
                return Err(words_for(&error).map(|why| fleet().repeated_in_part.fill([&made, &total, &day, &why])));
            }
        }
        Ok(())
    }

    /// Closes the form, unless another one has replaced it. The focus returns to the departure.
    fn close(self) {
        let Some(id) = self.vehicle.try_with_value(|vehicle| vehicle.id.clone()) else { return };
        self.state.go(|here| here.without_form(Some(&id)));
        request_animation_frame(move || focus(&menu_id(&id)));
    }

    fn view(self) -> impl IntoView {
        let weekday = move |index: usize| {
            // 5 January 1970 was a Monday.
            let name = move || Day::new(1970, 1, 5).map(|monday| times::weekday(monday.plus(index as i64)));
            view! {
                <label class="choice">
                    <input
                        type="checkbox"
                        data-testid="repeat-weekday"
                        prop:checked=move || self.weekdays.with(|days| days[index])
                        on:change=move |event| self.weekdays.update(|days| days[index] = event_target_checked(&event))
                    />
                    <span>{name}</span>
                </label>
            }
        };
        let plan = Memo::new(move |_| self.plan());
        let count = move || plan.with(|plan| plan.new.len());
        let summary = move || {
            plan.with(|Plan { new, existing, skipped }| {
                let skipped = (!skipped.is_empty()).then(|| fleet().skipped_days.fill([&listed(skipped)]));
                let too_many = (new.len() > MOST).then(|| fleet().too_many.fill([&MOST.to_string()]));
                let none = (new.is_empty() && existing.is_empty()).then(|| departures().no_days.to_owned());
                [none, existing_days(existing), skipped, too_many].into_iter().flatten().collect::<Vec<_>>().join(" ")
            })
        };
        let words = move || match (self.creating.is_busy(), count()) {
            (true, _) => fleet().saving.to_owned(),
            (false, count) if !(1..=MOST).contains(&count) => departures().create_some.to_owned(),
            (false, count) => fleet().repeat_times.of(count).fill([&count.to_string()]),
        };
        let cannot = move || !(1..=MOST).contains(&count());
        let content = view! {
            <form class="card form" data-testid="repeat-form" on:submit=submitting(move || self.submit())>
                <p
                    class="field-note"
                    data-testid="repeats-draft"
                    hidden=self.vehicle.with_value(|vehicle| vehicle.published)
                >
                    {|| departures().repeats_draft}
                </p>
                <p class="field-note" hidden=self.vehicle.with_value(|vehicle| !vehicle.published)>
                    {|| departures().repeats_on_sale}
                </p>
                <fieldset class="choices">
                    <legend class="field-label">{move || fleet().repeat_on}</legend>
                    {(0..7).map(weekday).collect_view()}
                </fieldset>
                <label class="field">
                    <span class="field-label">{move || fleet().repeat_until}</span>
                    <input
                        id="repeat-until"
                        type="date"
                        class="input"
                        data-testid="repeat-until"
                        prop:value=self.until
                        on:input=move |event| self.until.set(event_target_value(&event))
                    />
                </label>
                <p class="repeat-summary" role="status" data-testid="repeat-summary">
                    {summary}
                </p>
                <p class="form-problem" hidden=move || self.problem.with(String::is_empty)>
                    {self.problem}
                </p>
                <div class="form-buttons">
                    <button
                        type="submit"
                        class="btn btn-primary"
                        data-testid="repeat-save"
                        aria-busy=move || self.creating.is_busy().then_some("true")
                        aria-disabled=move || cannot().then_some("true")
                    >
                        {words}
                    </button>
                    <button type="button" class="btn" on:click=move |_| self.close()>
                        {move || fleet().give_up}
                    </button>
                </div>
            </form>
        };
        let title = Signal::derive(move || fleet().repeat_title.fill([&self.vehicle.with_value(called)]));
        section("repeat", title, content.into_any())
    }
}

/// Returns the sentence about an error, if there is somebody to tell.
fn words_for(error: &ApiError) -> Option<String> {
    Failure::of(error.clone()).map(|_| error_text(error))
}

/// Returns the sentence that names the days that have the departure already, if there are any.
fn existing_days(days: &[Day]) -> Option<String> {
    (!days.is_empty()).then(|| departures().existing_days.of(days.len()).fill([&listed(days)]))
}

/// Names the first days and, if there are many, the last one.
fn listed(days: &[Day]) -> String {
    const NAMED: usize = 8;
    let first = days.iter().take(NAMED).map(|day| times::day(*day)).collect::<Vec<_>>().join(", ");
    match days.get(NAMED..).and_then(<[Day]>::last) {
        Some(last) => format!("{first} … {}", times::day(*last)),
        None => first,
    }
}
