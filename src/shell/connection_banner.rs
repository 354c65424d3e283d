//! The banners about the connection on every page: nobody can book, something stands between the page and nodes that are
//! alive, or the operator requires one node.

use leptos::prelude::*;
use leptos_router::hooks::use_location;

use crate::api_service::ApiService;
use crate::api_service::endpoints::auth::UserRole;
use crate::api_service::failover::Duration;
use crate::api_service::failover::snapshot::Requirement;
use crate::booking::orders::Orders;
use crate::components::form::focus;
use crate::components::reconnect::{Reconnect, is_connection_lost};
use crate::hooks::use_now;
use crate::i18n::barrier::barrier as barrier_texts;
use crate::i18n::connection::connection;
use crate::i18n::frame::frame;
use crate::i18n::situation::situation as texts;
use crate::i18n::times;
use crate::operator::severity::Severity;
use crate::routes::{AppRoute, is_customer, route_at};
use crate::session::Session;
use crate::shell::headline::Headline;
use crate::store::barrier::{Barrier, BarrierStore};
use crate::store::cluster::ClusterStore;
use crate::time::Moment;
use crate::words::{self, duration, node_name, seconds_to_wait};

/// The query parameter of a page that the service worker leaves to the host (`src/service_worker/worker.js`).
const FROM_HOST: &str = "from-host";

/// Displayed on every page while nobody can book or while the operator requires one node; otherwise it takes no space.
/// Pages that display the situation themselves need no banner for it.
#[component]
pub fn ConnectionBanner() -> impl IntoView {
    let store = expect_context::<ClusterStore>();
    let headline = use_context::<Headline>().unwrap_or_default();
    let (role, path) = (expect_context::<Session>().role(), use_location().pathname);
    let has_box = Memo::new(move |_| {
        let route = path.with(|path| route_at(path));
        let operates = role.get().is_some_and(|role| AppRoute::Cluster.is_open_to(role));
        let has_line = route == Some(AppRoute::Trips) && role.get() == Some(UserRole::User);
        has_line || (operates && matches!(route, Some(AppRoute::Admin | AppRoute::Cluster)))
    });
    let lost = store.part(is_connection_lost);
    let is_stopped = move || headline.0.get().is_some_and(|words| words.kind == Severity::Stopped);
    // Travellers do not see that bookings are stopped while some nodes answer: their booking says so.
    let shown = Memo::new(move |_| !has_box.get() && (lost.get() || is_stopped()));
    let barrier = expect_context::<BarrierStore>();
    let required = store.part(|overview| overview.required);
    view! {
        {move || match barrier.get() {
            Some(barrier) => Some(obstacle(barrier, role.get().is_some_and(is_customer))),
            None => shown.get().then(|| banner(store, headline, lost)),
        }}
        {move || required.get().map(requirement)}
    }
}

/// Renders what a traveller sees above the tickets in place of the banner: one line, with the time at which they were
/// `updated`. The tickets are what matters at the door of a bus, and the page reconnects by itself.
pub(crate) fn connection_line(updated: Signal<Option<f64>>) -> impl IntoView {
    let lost = expect_context::<ClusterStore>().part(is_connection_lost);
    let (cluster, barrier) = (expect_context::<ClusterStore>(), expect_context::<BarrierStore>());
    let role = expect_context::<Session>().role();
    let shown = Memo::new(move |_| lost.get() && role.get() == Some(UserRole::User) && barrier.get().is_none());
    let line = move || {
        view! {
            <p class="connection-line muted" data-testid="connection-lost">
                <span data-testid="situation" data-kind=move || Severity::of_outage(cluster).map(Severity::as_str)>
                    {move || plain_title(cluster, false)}
                </span>
                " "
                {move || updated.get().map(|at| frame().tickets_of.fill([&times::short(Moment(at))]))}
            </p>
        }
    };
    move || shown.get().then(line)
}

/// Returns that nothing can be reached, for those who know nothing of nodes.
fn plain_title(cluster: ClusterStore, is_booking: bool) -> &'static str {
    match Severity::of_outage(cluster).unwrap_or(Severity::Unreachable) {
        Severity::Offline if !cluster.is_device_offline() => frame().site_unreachable,
        Severity::Offline if is_booking => texts().you_are_offline,
        Severity::Offline => frame().offline,
        _ => texts().service_away,
    }
}

fn banner(cluster: ClusterStore, headline: Headline, lost: Memo<bool>) -> AnyView {
    let (orders, words) = (expect_context::<Orders>(), headline.0);
    let kind = Memo::new(move |_| {
        words.get().map(|words| words.kind).or(Severity::of_outage(cluster)).unwrap_or(Severity::Unreachable)
    });
    let title = move || words.get().map_or_else(|| plain_title(cluster, orders.is_busy()).into(), |it| it.headline);
    let more = move || match kind.get() {
        Severity::Offline if !cluster.is_device_offline() => connection().local_fault_text.to_owned(),
        _ => words.get().map(|words| format!("{} {}", words.health, words.remedy)).unwrap_or_default(),
    };
    view! {
        <section class="banner" data-tone=move || kind.get().tone() aria-labelledby="situation-title" translate="no">
            <p class="banner-text" data-testid="situation" data-kind=move || kind.get().as_str()>
                <strong id="situation-title">{title}</strong>
                " "
                <span>{more}</span>
            </p>
            {move || lost.get().then(|| view! { <Reconnect /> })}
            {move || {
                (!lost.get())
                    .then(|| {
                        view! {
                            <a class="btn" href=AppRoute::Admin.path()>
                                {move || texts().find_cause}
                            </a>
                        }
                    })
            }}
        </section>
    }
    .into_any()
}

/// The banner for something that keeps this page from nodes which are alive. It names the cause, which matters more than
/// what follows from it. `is_plain` leaves the nodes out.
fn obstacle(barrier: Barrier, is_plain: bool) -> AnyView {
    let title = move || if is_plain { plain_words(barrier).0 } else { words::barrier::title(barrier) };
    let advice = move || {
        if is_plain {
            plain_words(barrier).1.to_owned()
        } else {
            words::barrier::advice(barrier, &window().location().origin().unwrap_or_default())
        }
    };
    view! {
        <section
            class="banner"
            data-tone="down"
            data-testid="connection-lost"
            aria-labelledby="barrier-title"
            translate="no"
        >
            <p class="banner-text">
                <strong id="barrier-title">{title}</strong>
                " "
                <span>{advice}</span>
            </p>
            {match barrier {
                Barrier::SignIn => sign_in_again().into_any(),
                _ => view! { <Reconnect /> }.into_any(),
            }}
        </section>
    }
    .into_any()
}

/// Returns what is in the way and what to do about it, for those who know nothing of nodes.
fn plain_words(barrier: Barrier) -> (&'static str, &'static str) {
    match barrier {
        Barrier::OtherOrigin => (frame().site_refused, frame().site_refused_advice),
        Barrier::PermissionAsked => (words::barrier::title(barrier), frame().asked_advice),
        Barrier::PermissionDenied => (words::barrier::title(barrier), frame().denied_advice),
        Barrier::SignIn => (words::barrier::title(barrier), ""),
    }
}

/// Renders the link that requests this page from the host, past the service worker, so that a proxy can ask the user to sign
/// in.
fn sign_in_again() -> impl IntoView {
    let here = use_location();
    let address = move || {
        let (path, query) = (here.pathname.get(), here.search.get());
        let mark = if query.is_empty() { "" } else { "&" };
        format!("{path}?{query}{mark}{FROM_HOST}")
    };
    view! {
        <a class="btn btn-primary" data-testid="sign-in-again" rel="external" href=address>
            {move || barrier_texts().sign_in_again}
        </a>
    }
}

/// The banner for a required node. Failover is disabled meanwhile, which every user of this tab should know.
fn requirement(required: Requirement) -> impl IntoView {
    let Requirement { index, until } = required;
    let api = expect_context::<ApiService>();
    let now = use_now(1_000);
    let left = Signal::derive(move || {
        now.track();
        let left = Duration::from_secs(seconds_to_wait(until.since(api.now())));
        connection().required_text.fill([&duration(left)])
    });
    let lift = move |_| {
        api.client().unpin();
        // The focused element disappears with the banner.
        focus("main");
    };
    view! {
        <section
            class="banner"
            data-tone="warn"
            data-testid="node-required"
            aria-labelledby="node-required-title"
            translate="no"
        >
            <p class="banner-text">
                <strong id="node-required-title">
                    {move || connection().required_title.sentence([&node_name(index)])}
                </strong>
                " "
                <span>{left}</span>
            </p>
            <button type="button" class="btn" data-testid="lift-requirement" on:click=lift>
                {move || connection().lift_requirement}
            </button>
        </section>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_traveller_is_told_what_to_do_about_each_barrier() {
        for (barrier, advice) in [
            (Barrier::OtherOrigin, "Prévenez le responsable"),
            (Barrier::PermissionAsked, "choisissez"),
            (Barrier::PermissionDenied, "paramètres du site"),
        ] {
            assert!(plain_words(barrier).1.contains(advice), "{advice}");
        }
    }
}
