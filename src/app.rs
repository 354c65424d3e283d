//! The root component of the application: contexts, routes and route guards.

use std::fmt::Display;
use std::sync::Arc;

use leptos::children::ToChildren;
use leptos::ev;
use leptos::prelude::*;
use leptos::tachys::view::iterators::StaticVec;
use leptos::task::spawn_local;
use leptos_router::any_nested_route::{AnyNestedRoute, IntoAnyNestedRoute};
use leptos_router::components::{FlatRoutes, Redirect, Router};
use leptos_router::hooks::use_location;
use leptos_router::{NavigateOptions, NestedRoute, ParamSegment, PossibleRouteMatch, StaticSegment};
use wasm_bindgen::JsCast;
use web_sys::Element;

use crate::api_service::ApiService;
use crate::api_service::endpoints::auth::UserRole;
use crate::booking::orders::Orders;
use crate::browser::first_frame::{self, EarlyInput};
use crate::config::load::Unavailable;
use crate::config::{ConfigProblem, DemoAccounts};
use crate::hooks::provide_visibility;
use crate::i18n::I18n;
use crate::i18n::common::common;
use crate::i18n::format::Currency;
use crate::operator::Operator;
use crate::pages::chunks;
use crate::pages::forbidden::ForbiddenPage;
use crate::pages::login::LoginPage;
use crate::pages::not_found::NotFoundPage;
use crate::pages::refusal::{RefusalPage, UnavailablePage};
use crate::routes::{AppRoute, ROUTES, TO_HOME, home_of, login_from, route_at};
use crate::session::handover::share_with_other_tabs;
use crate::session::temporary_password::UnreadPasswords;
use crate::session::{Account, Ending, Session};
use crate::shell::connection_banner::ConnectionBanner;
use crate::shell::header::Header;
use crate::shell::headline::Headline;
use crate::shell::new_version::NewVersion;
use crate::shell::notices::Notices;
use crate::shell::refused_settings::tell_refused;
use crate::shell::unfinished::offer_unfinished_writes;
use crate::store::barrier::BarrierStore;
use crate::store::cluster::ClusterStore;
use crate::store::drills::DrillStore;
use crate::store::membership::keep_cluster;
use crate::store::notice::NoticeStore;
use crate::store::preference::keep_preference;
use crate::store::settings::{Loaded, SettingsStore};
use crate::store::site_copy::{SiteCopy, reload_when_newer};
use crate::store::site_list::{self, HostAnswer, SiteList};
use crate::store::theme::ThemeChoice;

/// Mounts the application in the page's body. `handed` is the account taken over from another tab, for a new tab.
pub fn mount(loaded: Loaded, api: ApiService, handed: Option<Account>) {
    mount_before(None, loaded, api, handed);
}

/// Mounts the application like [`mount`]. If the `host` has yet to answer, no password or token is sent until it has.
#[doc(hidden)]
pub fn mount_before(host: Option<HostAnswer>, loaded: Loaded, api: ApiService, handed: Option<Account>) {
    api.client().hold_secrets(host.is_some());
    let typed = EarlyInput::take_over();
    let caret = typed.caret();
    leptos::mount::mount_to_body(move || view! { <App loaded=loaded api=api typed=typed handed=handed host=host /> });
    if let Some(caret) = caret {
        caret.restore();
    }
}

/// Mounts the page that explains why the configuration is invalid and the application cannot start.
pub fn mount_refusal(problems: Vec<ConfigProblem>) {
    mount_alone(move || view! { <RefusalPage problems=problems /> });
}

/// Mounts the page that explains why the configuration could not be loaded.
pub fn mount_unavailable(why: Unavailable) {
    mount_alone(move || view! { <UnavailablePage why=why /> });
}

/// Mounts a page without the rest of the application.
fn mount_alone<V: IntoView + 'static>(page: impl FnOnce() -> V + 'static) {
    first_frame::take_over();
    leptos::mount::mount_to_body(move || {
        // Tasks can only be spawned once Leptos has set up its executor.
        spawn_local(reload_when_newer());
        provide_context(I18n::from_browser());
        provide_context(ThemeChoice::from_browser());
        page()
    });
}

#[component]
fn App(
    /// The configuration, including stored changes that were rejected.
    loaded: Loaded,
    api: ApiService,
    /// The input from before the application ran.
    typed: EarlyInput,
    /// The account taken over from another tab.
    handed: Option<Account>,
    /// The answer of the host, if the page has started with the stored configuration.
    host: Option<HostAnswer>,
) -> impl IntoView {
    keep_cluster(api);
    keep_preference(api);
    provide_context(api);
    provide_context(I18n::from_browser());
    provide_context(ThemeChoice::from_browser());
    let notices = NoticeStore::default();
    provide_context(notices);
    provide_context(DemoAccounts(loaded.file.demo_accounts.clone().into()));
    provide_context(Currency(loaded.file.currency.clone()));
    provide_context(loaded.file.texts.clone());
    let settings_store = SettingsStore::new(&loaded, api);
    settings_store.follow_other_tabs();
    provide_context(settings_store);
    let session = Session::open(api, notices, handed, typed.form);
    if session.user_id().is_some() {
        // A password that the browser filled in must not appear in the form that follows a sign-out.
        typed.take();
    }
    provide_context(typed);
    provide_context(session);
    provide_context(UnreadPasswords::new(session));
    site_list::adopt_unless_connected(&loaded.file.nodes);
    let cluster = ClusterStore::follow(api);
    provide_context(cluster);
    provide_context(Orders::new(api, session, notices, cluster));
    provide_context(BarrierStore::follow(api, cluster));
    provide_context(Operator::new(api, cluster));
    provide_context(Headline::default());
    provide_context(DrillStore::new(api));
    let site_copy = SiteCopy::from_browser(loaded.file.service_worker);
    provide_context(site_copy);
    let visible = provide_visibility();
    share_with_other_tabs(session, visible);
    // The service assumes that the page is visible. Only a change is reported, because any event starts the first health
    // checks, and on the login page these wait until the form is displayed.
    if !visible.get_untracked() {
        api.client().set_visible(false);
    }
    Effect::watch(move || visible.get(), move |visible, _, _| api.client().set_visible(*visible), false);
    let site_list = SiteList::follow(api, settings_store, cluster, visible);
    provide_context(site_list);
    if let Some(answer) = host {
        site_list.confirm(answer);
    }
    press_buttons_once();
    if !loaded.refused.is_empty() {
        tell_refused(&loaded.refused);
    }
    prefetch_pages();
    offer_unfinished_writes(chunks::offer_unfinished);
    view! {
        <Router>
            // `rel="external"` bypasses the router, which would scroll to the target without moving the focus.
            <a class="skip-link" href="#main" rel="external">
                {move || common().skip_link}
            </a>
            {on_call()}
            <Header node_pill=|| chunks::node_pill().into_any() />
            <ConnectionBanner />
            {drill_banner()}
            <Notices has_special=site_copy.newer()>
                <NewVersion />
            </Notices>
            <Pages />
            {unread_passwords()}
        </Router>
    }
}

/// Renders the page for the current address. Every entry of [`ROUTES`] is available under its own path and redirected
/// from its old ones.
#[component]
fn Pages() -> impl IntoView {
    store_pages();
    let mut routes: Vec<AnyNestedRoute> = Vec::new();
    for path in TO_HOME {
        routes.push(NestedRoute::new(segments(path), ToHome).into_any_nested_route());
    }
    for def in ROUTES {
        let page = move || page_of(def.route);
        routes.push(NestedRoute::new(segments(def.path), page).into_any_nested_route());
        for path in def.old_paths {
            let moved = move || redirect(def.route.path());
            routes.push(NestedRoute::new(segments(path), moved).into_any_nested_route());
        }
    }
    view! { <FlatRoutes fallback=NotFoundPage children=ToChildren::to_children(move || StaticVec::from(routes)) /> }
}

/// Converts a path of [`ROUTES`] for the router.
fn segments(path: &'static str) -> Arc<dyn PossibleRouteMatch + Send + Sync> {
    if let Some((path, parameter)) = path.split_once("/:") {
        return Arc::new((StaticSegment(path), ParamSegment(parameter)));
    }
    match path.rsplit_once('/') {
        Some((above, page)) if !above.is_empty() => Arc::new((StaticSegment(above), StaticSegment(page))),
        _ => Arc::new(StaticSegment(path)),
    }
}

/// Renders the page of a route, directly or behind a [`Guarded`] check of the role.
fn page_of(route: AppRoute) -> AnyView {
    match route {
        AppRoute::Login => view! { <LoginPage /> }.into_any(),
        route if route.roles().is_empty() => chunks::page(route).into_any(),
        route => view! { <Guarded route=route /> }.into_any(),
    }
}

/// Renders the page for users with the required role, and redirects or refuses everybody else.
#[component]
fn Guarded(
    /// A route that requires a role.
    route: AppRoute,
) -> impl IntoView {
    let session = expect_context::<Session>();
    let role = session.role();
    move || match role.get() {
        None => view! { <ToLogin /> }.into_any(),
        Some(role) if route.is_open_to(role) => chunks::page(route).into_any(),
        Some(role) => view! { <ForbiddenPage role=role /> }.into_any(),
    }
}

/// Redirects to the login page, which leads back here afterwards, except after the user has signed out.
#[component]
fn ToLogin() -> impl IntoView {
    let here = use_location();
    let target = match expect_context::<Session>().ending().get_untracked() {
        Ending::LoggedOut => AppRoute::Login.path().to_owned(),
        Ending::None | Ending::Expired | Ending::NeverKnown => {
            let (path, query) = (here.pathname.get_untracked(), here.search.get_untracked());
            let mark = if query.is_empty() { "" } else { "?" };
            login_from(&format!("{path}{mark}{query}"))
        }
    };
    redirect(target)
}

/// Redirects to the start page of the user's role.
#[component]
fn ToHome() -> impl IntoView {
    let role = expect_context::<Session>().role().get_untracked();
    redirect(home_of(role).path())
}

/// Redirects and replaces the entry in the browser's history, so that the back button does not lead to the redirect
/// again.
fn redirect(path: impl Display + 'static) -> impl IntoView {
    let options = NavigateOptions { replace: true, ..NavigateOptions::default() };
    view! { <Redirect path=path options=options /> }
}

/// Watches the cluster on every page of an administrator.
fn on_call() -> impl IntoView {
    let role = expect_context::<Session>().role();
    let is_admin = Memo::new(move |_| role.get() == Some(UserRole::Admin));
    move || is_admin.get().then(chunks::on_call)
}

/// Displays the active drills. The code is loaded with that for operators, or when a drill begins. It stays, because it
/// also follows the recovery after a drill.
fn drill_banner() -> impl IntoView {
    let (running, role) = (expect_context::<DrillStore>().running(), expect_context::<Session>().role());
    let is_needed = move || role.get() == Some(UserRole::Admin) || running.with(|running| !running.is_empty());
    once_needed(is_needed, chunks::drill_banner)
}

/// Displays temporary passwords on whichever page is open when they are set. The dialog stays once it was needed, because the
/// browser returns the focus only from one that is closed, not from one that is removed.
fn unread_passwords() -> impl IntoView {
    let unread = expect_context::<UnreadPasswords>();
    once_needed(move || unread.first().is_some(), chunks::unread_passwords)
}

/// Renders a view from the first time that it is needed.
fn once_needed<V: IntoView + 'static>(
    is_needed: impl Fn() -> bool + Send + Sync + 'static,
    view: fn() -> V,
) -> impl IntoView {
    let was_needed = Memo::new(move |before: Option<&bool>| before == Some(&true) || is_needed());
    move || was_needed.get().then(view)
}

/// Prefetches the code of the pages that the user may open next, once the role is known.
fn prefetch_pages() {
    let role = expect_context::<Session>().role();
    Effect::new(move |_| {
        if let Some(role) = role.get() {
            chunks::prefetch_for(role);
        }
    });
}

/// Has the browser store the code of the user's pages, for when their host is down.
fn store_pages() {
    let copy = expect_context::<SiteCopy>();
    let role = expect_context::<Session>().role();
    let path = use_location().pathname;
    Effect::new(move |_| copy.require(chunks::stored_for(role.get(), route_at(&path.read()))));
}

/// Ignores the repeated key events of a held Enter key on buttons, each of which would be another click.
fn press_buttons_once() {
    let handle = window_event_listener(ev::keydown, |event| {
        let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
        if event.repeat() && event.key() == "Enter" && target.is_some_and(|target| target.tag_name() == "BUTTON") {
            event.prevent_default();
        }
    });
    on_cleanup(move || handle.remove());
}
