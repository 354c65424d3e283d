//! Keeps the traveller's place in the list of departures, while a departure or another page is displayed.

use std::cell::RefCell;

use leptos::prelude::*;
use leptos_use_event_listener::use_event_listener;

use super::booking::Booking;
use super::search::Search;
use crate::components::show_more::Excerpt;
use crate::hooks::{focus_in_place, focused};
use crate::session::Session;

/// How far somebody had come in the results of a search.
struct Place {
    user: Option<String>,
    search: Search,
    rows: usize,
    top: f64,
}

thread_local! {
    /// The place outlasts the page.
    static LAST: RefCell<Option<Place>> = const { RefCell::new(None) };
}

/// A handle to the place in the list. It is `Copy`.
#[derive(Clone, Copy)]
pub struct PlaceInList {
    state: Booking,
    session: Session,
    excerpt: Excerpt,
    /// The row of the departure that was chosen last.
    row: StoredValue<Option<web_sys::HtmlElement>, LocalStorage>,
}

impl PlaceInList {
    /// Returns to the place whenever the list is displayed again.
    pub fn keep(state: Booking, excerpt: Excerpt) -> Self {
        let place = Self { state, session: expect_context(), excerpt, row: StoredValue::new_local(None) };
        // The rows have their final height only with the names of their companies.
        let is_complete = move || state.vehicles.value().with(Option::is_some) && state.trips.has_companies();
        let is_displayed = Memo::new(move |_| state.vehicle_id.with(Option::is_none) && is_complete());
        let is_restored = StoredValue::new(false);
        Effect::new(move |_| {
            is_restored.set_value(false);
            if is_displayed.get() {
                let last = place.last();
                last.inspect(|(rows, _)| excerpt.extend_to(*rows));
                // The rows are there, and the router has scrolled, by the next frame.
                request_animation_frame(move || {
                    if is_restored.try_set_value(true).is_none()
                        && let Some((_, top)) = last
                    {
                        window().scroll_to_with_x_and_y(0.0, top);
                        place.row.with_value(|row| row.iter().for_each(focus_in_place));
                    }
                });
            }
        });
        let _until_the_owner_ends = use_event_listener(window(), leptos::ev::scroll, move |_| {
            // The router scrolls to the top while this page still waits for the next one.
            let is_here = location().pathname().is_ok_and(|path| path == state.route.path());
            if is_here && is_displayed.get_untracked() && is_restored.get_value() {
                place.note();
            }
        });
        place
    }

    /// Records the place and the row, because a departure is being chosen.
    pub fn leave_by_row(self) {
        self.note();
        self.row.set_value(focused());
    }

    fn note(self) {
        LAST.set(Some(Place {
            user: self.session.user_id(),
            search: self.state.search.get_untracked(),
            rows: self.excerpt.limit_untracked(),
            top: window().scroll_y().unwrap_or_default(),
        }));
    }

    /// Returns the number of rows and the scroll position, if they belong to this user and this search.
    fn last(self) -> Option<(usize, f64)> {
        let (user, search) = untrack(|| (self.session.user_id(), self.state.search.get()));
        LAST.with_borrow(|last| {
            last.as_ref().filter(|last| last.user == user && last.search == search).map(|last| (last.rows, last.top))
        })
    }
}
