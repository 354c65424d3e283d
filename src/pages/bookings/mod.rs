//! The bookings of the whole cluster, for administrators: key figures, activity, the most popular providers, all
//! reservations and accounts.

mod accounts;
mod charts;
mod figure_list;
mod reservations;
pub(super) mod temporary_password;
mod top_providers;

use std::time::Duration;

use leptos::prelude::*;

use crate::api_service::endpoints::admin::AdminStats;
use crate::components::section::figures_section;
use crate::data::Query;
use crate::hooks::PageRefresh;
use crate::i18n::admin::admin;
use crate::i18n::common::common;
use crate::i18n::format;
use crate::i18n::monitor::monitor;
use crate::shell::page::Page;
use crate::words::duration;
use accounts::accounts;
use charts::charts;
use figure_list::{Figure, PAUSE, figure_list, whole};
use reservations::reservations;
use top_providers::top_providers;

#[component]
pub fn BookingsPage() -> impl IntoView {
    let refresh = PageRefresh::provide();
    view! {
        <Page name="bookings" title=Signal::derive(move || common().nav_bookings.to_owned())>
            {refresh_button(refresh)}
            {figures()}
            {reservations()}
            {charts()}
            {top_providers()}
            {accounts()}
        </Page>
    }
}

/// Renders the button that refreshes everything on the page.
fn refresh_button(refresh: PageRefresh) -> impl IntoView {
    let in_progress = refresh.in_progress();
    let ended = RwSignal::new(None);
    let note_time = move |in_progress: &bool, before: Option<&bool>, _| {
        if !in_progress && before == Some(&true) {
            ended.set(Some(js_sys::Date::now()));
        }
    };
    Effect::watch(move || in_progress.get(), note_time, false);
    let note = move || ended.get().map(|at| common().updated_at.fill([&format::time_of_day(at)]));
    view! {
        <div class="page-tools">
            <span class="muted" data-testid="page-refreshed">
                {note}
            </span>
            <button
                type="button"
                class="btn btn-quiet"
                data-testid="page-refresh"
                aria-busy=move || in_progress.get().then_some("true")
                on:click=move |_| refresh.now()
            >
                {move || monitor().refresh}
            </button>
        </div>
    }
}

fn figures() -> impl IntoView {
    let stats = Query::new(|api| api.admin_stats()).every(PAUSE).start();
    let list: Vec<Figure<AdminStats>> = vec![
        (|text| text.users, |stats| whole(stats.total_users)),
        (|text| text.providers, |stats| whole(stats.total_providers)),
        (|text| text.reservations, |stats| whole(stats.total_reservations)),
        (|text| text.seats, |stats| whole(stats.total_seats)),
        (|text| text.free_seats, |stats| whole(stats.available_seats)),
        (|text| text.processing_time, |stats| processing_time(stats.average_processing_time?)),
    ];
    let counted = move || stats.value().with(|stats| stats.as_ref().is_some_and(|stats| stats.counted));
    let content = view! {
        {figure_list(stats, "figures", list)}
        <p class="field-note">
            {|| admin().with_cancelled} " " <span hidden=move || !counted()>{|| admin().counted_from_lists}</span>
        </p>
    };
    figures_section("stats", move || admin().figures.to_owned(), stats, content)
}

/// Formats a duration in milliseconds; `None` if it is none.
fn processing_time(ms: f64) -> Option<String> {
    Duration::try_from_secs_f64(ms / 1_000.0).ok().map(duration)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_processing_time_is_in_milliseconds_and_never_negative() {
        assert_eq!(processing_time(2_000.0), Some(duration(Duration::from_secs(2))));
        assert_eq!([-1.0, f64::NAN].map(processing_time), [None, None]);
    }
}
