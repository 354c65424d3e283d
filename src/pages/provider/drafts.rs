//! Publishes several drafts at once, such as those of a week.

use leptos::prelude::*;

use super::fleet::Fleet;
use super::repeat::is_alike;
use crate::api_service::endpoints::fleet::Vehicle;
use crate::api_service::endpoints::offers::Offer;
use crate::booking::departure::called;
use crate::components::dialog::Dialog;
use crate::components::section::continue_at;
use crate::data::Failure;
use crate::i18n::common::common;
use crate::i18n::departures::departures;
use crate::i18n::errors::error_text;
use crate::i18n::fleet::fleet;
use crate::store::notice::Subject;

/// Maximum number of drafts to offer at once, the earliest ones. Each takes a request.
const MOST: usize = 100;

/// Which drafts the provider is asked about.
#[derive(Clone, Debug, PartialEq)]
pub enum Asked {
    /// Those that the search has found.
    Listed,
    /// The repetitions of this departure.
    Like(Box<Vehicle>),
}

/// A handle to the choice. It is `Copy`.
#[derive(Clone, Copy)]
pub struct Drafts {
    pub asked: RwSignal<Option<Asked>>,
    /// How many of how many departures have been changed, while that goes on.
    progress: RwSignal<Option<(usize, usize)>>,
}

impl Drafts {
    pub fn new() -> Self {
        Self { asked: RwSignal::new(None), progress: RwSignal::new(None) }
    }
}

impl Fleet {
    /// Returns the drafts in the list. A departure with passengers was withdrawn on purpose, or is being called off.
    fn listed_drafts(self) -> Vec<String> {
        let has_passengers = |offer: &&Offer| !offer.vehicle.published && self.bookings.taken(offer) > Some(0);
        let withdrawn: Vec<String> =
            self.with_offers(|all| all.iter().filter(has_passengers).map(|offer| offer.vehicle.id.clone()).collect());
        let is_draft = |id: &&String| !withdrawn.contains(id) && self.call_offs.reason(id).is_none();
        self.listing.with(|listing| listing.drafts.iter().filter(is_draft).cloned().collect())
    }

    /// Publishes or unpublishes the departures one after the other, until one fails.
    fn set_all_published(self, ids: Vec<String>, published: bool) {
        let all = ids.clone();
        let action = async move {
            let (mut done, mut failure) = (0, None);
            for id in &ids {
                self.drafts.progress.try_set(Some((done, ids.len())));
                if let Err(error) = self.session.checked(self.api.set_vehicle_published(id, published).await) {
                    failure = Some(Failure::of(error));
                    break;
                }
                done += 1;
            }
            self.drafts.progress.try_set(None);
            let (text, subject) = (departures(), Subject::Sale(ids.clone()));
            match failure {
                None => {
                    let words =
                        if published { text.all_published } else { text.all_unpublished }.of(done).number(done as u64);
                    self.notices.with_undo_of(subject, words, move || self.set_all_published(ids.clone(), !published));
                }
                Some(Some(failure)) => {
                    let [done, total] = [done, ids.len()].map(|count| count.to_string());
                    let why = match failure {
                        Failure::Unknown(_) => text.next_unknown.to_owned(),
                        failure => error_text(failure.error()),
                    };
                    let again = move || self.set_all_published(ids.clone(), published);
                    self.notices.error_of(
                        subject,
                        text.changed_in_part.fill([&done, &total, &why]),
                        common().retry,
                        again,
                    );
                }
                Some(None) => {}
            }
        };
        self.publishing.track_all(all, Box::pin(action));
    }
}

/// Renders the offer to publish the drafts in the list, while there are several, and its dialog.
pub fn offer(state: Fleet) -> impl IntoView {
    let Drafts { asked, progress } = state.drafts;
    let count = Memo::new(move |_| state.listed_drafts().len());
    let is_needless = move || count.get() < 2 && progress.get().is_none();
    let words = move || match progress.get() {
        Some((done, total)) => departures().changing.fill([&done.to_string(), &total.to_string()]),
        None => departures().drafts_ready.number(count.get() as u64),
    };
    view! {
        <p class="fleet-drafts" data-testid="drafts" hidden=is_needless>
            <span>{words}</span>
            <button
                type="button"
                class="btn btn-small"
                data-testid="publish-drafts"
                aria-busy=move || progress.get().map(|_| "true")
                on:click=move |_| asked.set(progress.get_untracked().is_none().then_some(Asked::Listed))
            >
                {|| departures().publish_together}
            </button>
        </p>
        {dialog(state)}
    }
}

fn dialog(state: Fleet) -> impl IntoView {
    let (asked, left_out) = (state.drafts.asked, RwSignal::new(Vec::<String>::new()));
    let offered = Memo::new(move |_| {
        let Some(asked) = asked.get() else { return Vec::new() };
        let is_meant = |vehicle: &Vehicle| match &asked {
            Asked::Listed => true,
            Asked::Like(original) => is_alike(original, vehicle),
        };
        let drafts = state.listed_drafts();
        let vehicles = drafts.iter().filter_map(|id| state.vehicle(id)).filter(is_meant).take(MOST);
        vehicles.map(|vehicle| (vehicle.id.clone(), called(&vehicle))).collect::<Vec<_>>()
    });
    let chosen = move || {
        let ids = offered.get().into_iter().map(|(id, _)| id);
        left_out.with(|left_out| ids.filter(|id| !left_out.contains(id)).collect::<Vec<_>>())
    };
    let close = move |()| {
        asked.set(None);
        left_out.set(Vec::new());
    };
    let accept = move |()| {
        let ids = untrack(chosen);
        close(());
        if !ids.is_empty() {
            // The button that has opened the dialog is about to disappear.
            continue_at("vehicles-title");
            state.set_all_published(ids, true);
        }
    };
    let choice = move |(id, name): (String, String)| {
        let own = id.clone();
        let is_chosen = move || left_out.with(|ids| !ids.contains(&own));
        let toggle = move |event| {
            left_out.update(|ids| {
                ids.retain(|other| *other != id);
                ids.extend((!event_target_checked(&event)).then(|| id.clone()));
            });
        };
        view! {
            <label class="check">
                <input type="checkbox" prop:checked=is_chosen data-testid="draft" on:change=toggle />
                {name}
            </label>
        }
    };
    let toggle_all = move |event| {
        let ids = offered.get_untracked().into_iter().map(|(id, _)| id);
        left_out.set(if event_target_checked(&event) { Vec::new() } else { ids.collect() });
    };
    view! {
        <Dialog
            open=Signal::derive(move || offered.with(|offered| !offered.is_empty()))
            title=Signal::derive(|| departures().publish_which.to_owned())
            on_cancel=Callback::new(close)
            on_accept=Callback::new(accept)
            no=Signal::derive(|| departures().leave.to_owned())
            yes=Signal::derive(move || format!("{} ({})", fleet().publish, chosen().len()))
        >
            <div class="draft-choices">
                <label class="check">
                    <input
                        type="checkbox"
                        prop:checked=move || left_out.with(Vec::is_empty)
                        data-testid="all-drafts"
                        on:change=toggle_all
                    />
                    <b>{|| departures().all_drafts}</b>
                </label>
                <For each=move || offered.get() key=Clone::clone let:draft>
                    {choice(draft)}
                </For>
            </div>
        </Dialog>
    }
}
