//! The pages of an operator on call. [`AdminDashboard`] is one screen: the situation of the cluster, its nodes, the latest
//! incidents, and bookings per minute. [`IncidentsPage`] has all incidents and the event log.
//!
//! The rows come from [`NodesMonitor`], which reads `operator::Operator`. `operator::driver` polls, and writes that.

mod activity;
mod incidents;
mod latest;
mod minute_bars;

use leptos::prelude::*;
use leptos_router::NavigateOptions;
use leptos_router::components::Redirect;

use crate::api_service::ApiService;
use crate::components::nodes_monitor::{JournalView, NodesMonitor};
use crate::components::situation_box::situation_box;
use crate::hooks::{PageRefresh, use_query_value};
use crate::i18n::common::common;
use crate::routes::AppRoute;
use crate::shell::page::Page;
use crate::store::cluster::ClusterStore;
use crate::store::settings::SettingsStore;

#[component]
pub fn AdminDashboard() -> impl IntoView {
    // Links to the reservations of a status used to lead here.
    let status = use_query_value("status").get_untracked();
    status.map_or_else(|| dashboard().into_any(), |status| to_reservations(&status).into_any())
}

fn to_reservations(status: &str) -> impl IntoView + use<> {
    let path = format!("{}?status={}", AppRoute::Bookings.path(), js_sys::encode_uri_component(status));
    view! { <Redirect path=path options=NavigateOptions { replace: true, ..NavigateOptions::default() } /> }
}

fn dashboard() -> impl IntoView {
    let settings = expect_context::<SettingsStore>();
    PageRefresh::provide();
    let check_interval = Memo::new(move |_| settings.config().with(|config| config.health_check_interval_ms));
    view! {
        <Page name="admin" title=Signal::derive(move || common().nav_admin.to_owned())>
            {situation_box(None)}
            <NodesMonitor
                refresh_ms=settings.now().monitor_refresh_ms
                background_ms=check_interval
            />
            <div class="columns">{latest::latest_incidents()} {activity::activity()}</div>
        </Page>
    }
}

#[component]
pub fn IncidentsPage() -> impl IntoView {
    let (api, store) = (expect_context::<ApiService>(), expect_context::<ClusterStore>());
    view! {
        <Page name="incidents" title=Signal::derive(move || common().nav_incidents.to_owned())>
            {incidents::incident_section()}
            // A browser's translation feature must not replace texts that change.
            <div class="section" translate="no">
                <JournalView api=api store=store />
            </div>
        </Page>
    }
}
