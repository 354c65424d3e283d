//! Code that is loaded on demand. A release build is split into chunks, so that the login page does not wait for code
//! that is needed later.
//!
//! The first chunk contains the login, the registration, for which a first visitor comes, and the header. `Chunk` lists
//! the others, which are loaded during a login or on navigation.
//!
//! The cargo feature `split` marks the functions at which `cargo xtask build --release` splits the wasm. Without it
//! (`trunk serve`, tests) there is a single wasm file, and nothing is loaded later.

use std::time::Duration;

use futures_util::FutureExt;
use gloo_timers::future::sleep;
use leptos::prelude::*;
use leptos::task::{spawn_local, spawn_local_scoped_with_cancellation};

use super::outline::{outline, stand_in};
use crate::api_service::endpoints::auth::UserRole;
use crate::api_service::{ApiService, PendingWrite};
use crate::browser::storage::keys;
use crate::i18n::common::common;
use crate::i18n::format;
use crate::routes::{AppRoute, home_of, is_customer, menu_of, pages_of};
use crate::shell::drill_banner::DrillBanner;
use crate::shell::node_pill::NodePill;
use crate::shell::operator::report_to_operator;
use crate::shell::unfinished::Offer;
use crate::store::site_copy::{SiteCopy, reload_page};

/// The delay after a login or a reload before the user's other pages are prefetched. The first page has received its
/// data from the cluster by then.
const PREFETCH_AFTER: Duration = Duration::from_secs(3);
/// The pauses before further attempts to prefetch. After that, the code is loaded on navigation.
const PREFETCH_AGAIN: [Duration; 2] = [Duration::from_secs(15), Duration::from_secs(60)];
/// The program that runs the experiments of the lab (`index.html`). A browser stores it like a chunk.
const LAB_WORKER: &str = "lab_worker";

/// A chunk could not be loaded: the network failed, or a new release has replaced the one that this page belongs to.
#[derive(Clone, Copy, Debug)]
pub struct Missing;

#[cfg(feature = "split")]
impl From<leptos::wasm_split::SplitLoaderError> for Missing {
    fn from(_: leptos::wasm_split::SplitLoaderError) -> Self {
        Self
    }
}

/// Calls a function at which the build is split. The call is awaited only with the feature `split`, because the
/// function is not async otherwise.
macro_rules! from_chunk {
    ($call:expr) => {{
        #[cfg(feature = "split")]
        let made = $call.await;
        #[cfg(not(feature = "split"))]
        let made = $call;
        made
    }};
}

/// A view whose code may not be loaded yet.
#[derive(Clone, Copy)]
enum Lazy {
    Page(AppRoute),
    OnCall,
    NodePill,
    DrillBanner,
    UnreadPasswords,
}

/// Declares the chunks other than the first: for each its name, the function that creates its views, the function that
/// loads its code, and its views. A page that is missing here is a compile error.
///
/// With the feature `split`, the macro `wasm_split` makes the first of these functions async, and moves the code that only
/// it calls into the named chunk. Each function has a loader of its own, and `preload` makes only that function available
/// immediately, so one function creates all views of a chunk.
///
/// A chunk that `extends` another can create that one's views too, and so is loaded with all its code. Otherwise that code
/// would be divided into twice as many files: those that both need, and the rest.
macro_rules! chunks {
    ($( $chunk:ident $(extends $base:ident)?, $name:ident, $create:ident, $fetch:ident: {
        $( $(#[$condition:meta])? $lazy:pat => $view:path, )*
    } )*) => {
        #[derive(Clone, Copy, PartialEq, Eq)]
        enum Chunk {
            $( $chunk, )*
        }

        impl Chunk {
            /// Returns the name by which the build lists the chunk's files.
            const fn name(self) -> &'static str {
                match self {
                    $( Self::$chunk => stringify!($name), )*
                }
            }
        }

        impl Lazy {
            /// Returns the chunk of the view; `None` for the login page, which is part of the first chunk.
            const fn chunk(self) -> Option<Chunk> {
                match self {
                    Self::Page(AppRoute::Login) => None,
                    $($( $(#[$condition])? $lazy => Some(Chunk::$chunk), )*)*
                }
            }

            /// Loads the code unless it is already available.
            async fn fetch(self) -> Result<(), Missing> {
                #[cfg(feature = "split")]
                match self.chunk() {
                    $( Some(Chunk::$chunk) => $fetch().await?, )*
                    None => {}
                }
                Ok(())
            }

            /// Loads the code if necessary, and creates the view.
            async fn make(self) -> Result<AnyView, Missing> {
                match self.chunk() {
                    $( Some(Chunk::$chunk) => from_chunk!($create(self)), )*
                    // The login page is never requested here.
                    None => Ok(().into_any()),
                }
            }
        }

        $(
            /// Creates a view of this chunk. It is not inlined, so that its code exists once although two chunks call it.
            #[inline(never)]
            fn $name(lazy: Lazy) -> Option<AnyView> {
                match lazy {
                    $( $(#[$condition])? $lazy => Some($view().into_any()), )*
                    _ => None $(.or_else(|| $base(lazy)))?,
                }
            }

            #[cfg_attr(
                feature = "split",
                leptos::wasm_split::wasm_split(
                    $name,
                    wasm_split_path = ::leptos::wasm_split,
                    preload($fetch),
                    fallible
                )
            )]
            fn $create(lazy: Lazy) -> Result<AnyView, Missing> {
                $name(lazy).ok_or(Missing)
            }
        )*
    };
}

// Code that several chunks need becomes a file for each combination of them, so every additional chunk doubles the number of
// files. Pages are therefore grouped by who opens them; docs/measurements.md has the cost of a chunk for each page.
chunks! {
    Travel, travel, create_travel, fetch_travel: {
        Lazy::Page(AppRoute::User) => super::user::UserPage,
        Lazy::Page(AppRoute::Departures) => super::user::departures_page,
        Lazy::Page(AppRoute::Trips) => super::trips::TripsPage,
    }
    Provide, provide, create_provide, fetch_provide: {
        Lazy::Page(AppRoute::Provider) => super::provider::ProviderPage,
    }
    Operate, operate, create_operate, fetch_operate: {
        Lazy::Page(AppRoute::Admin) => super::admin::AdminDashboard,
        Lazy::OnCall => report_to_operator,
        Lazy::NodePill => NodePill,
        Lazy::DrillBanner => DrillBanner,
    }
    Investigate extends operate, investigate, create_investigate, fetch_investigate: {
        Lazy::Page(AppRoute::Incidents) => super::admin::IncidentsPage,
        Lazy::Page(AppRoute::Bookings) => super::bookings::BookingsPage,
        Lazy::UnreadPasswords => super::bookings::temporary_password::unread_passwords,
        Lazy::Page(AppRoute::Node) => super::node::NodePage,
        Lazy::Page(AppRoute::Cluster) => super::cluster::ClusterPage,
        Lazy::Page(AppRoute::Live) => super::live::LivePage,
        Lazy::Page(AppRoute::Performance) => super::performance::PerformancePage,
        Lazy::Page(AppRoute::Research) => super::research::ResearchPage,
        #[cfg(feature = "gallery")]
        Lazy::Page(AppRoute::Gallery) => super::gallery::GalleryPage,
    }
    Assist, assist, create_assist, fetch_assist: {
        Lazy::Page(AppRoute::Settings) => super::settings::SettingsPage,
        Lazy::Page(AppRoute::Guide) => super::guide::GuidePage,
        Lazy::Page(AppRoute::Lab) => super::lab::LabPage,
    }
}

impl Lazy {
    /// Loads the code, with several attempts.
    async fn prefetch(self) -> Result<(), Missing> {
        for pause in PREFETCH_AGAIN {
            if self.fetch().await.is_ok() {
                return Ok(());
            }
            sleep(pause).await;
        }
        self.fetch().await
    }
}

#[cfg_attr(
    feature = "split",
    leptos::wasm_split::wasm_split(travel, wasm_split_path = ::leptos::wasm_split, fallible)
)]
fn make_offer(offer: Offer, writes: Vec<PendingWrite>) -> Result<(), Missing> {
    offer.make_all(writes);
    Ok(())
}

#[cfg(feature = "test-hooks")]
#[cfg_attr(
    feature = "split",
    leptos::wasm_split::wasm_split(operate, wasm_split_path = ::leptos::wasm_split, fallible)
)]
fn read_incidents() -> Result<futures_util::future::LocalBoxFuture<'static, String>, Missing> {
    use crate::operator::storage::{format::to_json, stored};

    let history = status_record::History::default();
    Ok(stored().map(move |own| to_json(&history.with_browser(&own).incidents)).boxed_local())
}

/// Returns the stored incidents as JSON, for test scripts. The code for it is loaded with that for operators.
#[cfg(feature = "test-hooks")]
pub(crate) async fn incidents_as_json() -> Result<String, Missing> {
    Ok(from_chunk!(read_incidents())?.await)
}

/// Renders the page of a route, immediately if its code is available.
pub fn page(route: AppRoute) -> impl IntoView {
    shown(Lazy::Page(route), move |is_loading, content| {
        if !is_loading {
            // The host may have replaced the build that this browser has stored in part. Nothing is typed on this page yet.
            spawn_local_scoped_with_cancellation(expect_context::<SiteCopy>().switch_to_newer());
        } else if matches!(route, AppRoute::User | AppRoute::Departures) {
            spawn_local(expect_context::<ApiService>().request_vehicles_early());
            // The thread is idle until the code arrives.
            set_timeout(format::prepare, Duration::ZERO);
        }
        stand_in(route, is_loading, content)
    })
}

/// Renders nothing, and keeps an administrator informed once the code for that is loaded.
pub(crate) fn on_call() -> impl IntoView {
    // Nothing is displayed if that fails, so it is tried again without being asked.
    let is_loaded = RwSignal::new(false);
    spawn_local_scoped_with_cancellation(async move {
        while Lazy::OnCall.fetch().await.is_err() {
            sleep(PREFETCH_AFTER).await;
        }
        is_loaded.set(true);
    });
    move || is_loaded.get().then(|| shown(Lazy::OnCall, |_, _| ().into_any()))
}

/// Renders the node in use for the header. It is empty until its code is loaded; the page reports a failure.
pub fn node_pill() -> impl IntoView {
    shown(Lazy::NodePill, |_, _| ().into_any())
}

/// Renders a banner for each active drill. It is empty until its code is loaded.
pub fn drill_banner() -> impl IntoView {
    shown(Lazy::DrillBanner, |_, _| ().into_any())
}

/// Renders the dialog with the temporary passwords that an administrator has set.
pub(crate) fn unread_passwords() -> impl IntoView {
    shown(Lazy::UnreadPasswords, |_, _| ().into_any())
}

/// Offers to finish these writes once the code for it is loaded. If that fails, they are offered again after a reload.
pub fn offer_unfinished(offer: Offer, writes: Vec<PendingWrite>) {
    async fn make(offer: Offer, writes: Vec<PendingWrite>) -> Result<(), Missing> {
        Lazy::Page(AppRoute::User).prefetch().await?;
        from_chunk!(make_offer(offer, writes))
    }
    spawn_local(async move {
        let _ = make(offer, writes).await;
    });
}

/// Returns the page that probably follows a login: `next`, or the start page of whoever used this device last. Most people
/// are travellers.
pub fn expected_after_login(next: Option<AppRoute>) -> AppRoute {
    let last = keys::LAST_ROLE.read().and_then(|role| UserRole::parse(&role));
    next.filter(|next| *next != AppRoute::Login).unwrap_or_else(|| home_of(last.or(Some(UserRole::User))))
}

/// Prefetches the code of a page. This works before the application is mounted.
pub fn prefetch_page(route: AppRoute) {
    wasm_bindgen_futures::spawn_local(prefetch(route));
}

/// Prefetches the code of further pages, one after another, because the site may be unreachable later.
pub fn prefetch_for(role: UserRole) {
    keys::LAST_ROLE.write(role.as_str());
    spawn_local(async move {
        sleep(PREFETCH_AFTER).await;
        for route in prefetched_for(role) {
            prefetch(route).await;
        }
    });
}

/// Returns the pages that a role comes for. With those that it needs rarely, a traveller would load the code of operators.
fn prefetched_for(role: UserRole) -> Vec<AppRoute> {
    menu_of(role).main
}

/// Returns the name of a page's chunk; `None` for the login page, which is part of the first chunk.
pub(super) fn chunk_of(route: AppRoute) -> Option<&'static str> {
    Lazy::Page(route).chunk().map(Chunk::name)
}

/// Returns the names of the chunks that a browser has to store for somebody with this role, or a visitor, who is on the page
/// `here`: those of every page in their menus. Only operators come for the lab; others get it once they have opened it.
pub(crate) fn stored_for(role: Option<UserRole>, here: Option<AppRoute>) -> Vec<&'static str> {
    let mut pages = vec![AppRoute::Guide];
    pages.extend(here.filter(|page| page.roles().is_empty() || role.is_some_and(|role| page.is_open_to(role))));
    match role {
        None => {}
        Some(role) if is_customer(role) => {
            let menu = menu_of(role);
            pages.extend(menu.main.into_iter().chain(menu.rare));
        }
        Some(role) => pages.extend(pages_of(role).chain([AppRoute::Lab])),
    }

    // Everybody can look at the departures, and the offer to finish an interrupted write is in their chunk too.
    pages.push(AppRoute::Departures);
    let mut chunks: Vec<_> = pages.iter().copied().filter_map(chunk_of).collect();
    if pages.contains(&AppRoute::Lab) {
        chunks.push(LAB_WORKER);
    }
    chunks
}

/// Loads the code of a page, which costs nothing if it is available.
async fn prefetch(route: AppRoute) {
    // A failure is ignored here. Navigation to the page tries again and reports an error.
    let _ = Lazy::Page(route).prefetch().await;
}

/// The loading state of a view's code.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Progress {
    Loading,
    Here,
    Missing,
}

/// Renders the view once its code is available, and until then a loading indicator or ways to try again, surrounded
/// by `frame`. The flag passed to `frame` says whether loading is in progress.
fn shown(lazy: Lazy, frame: impl Fn(bool, AnyView) -> AnyView + Send + 'static) -> impl IntoView {
    // The view is created in the present scope, so that its resources are released with it.
    let now = move || lazy.make().now_or_never().and_then(Result::ok);
    if let Some(view) = now() {
        return view;
    }
    let progress = RwSignal::new(Progress::Loading);
    let load = move || {
        progress.set(Progress::Loading);
        // An unscoped task is used, because a button that disappears would cancel the attempt that it started.
        spawn_local(async move {
            let fetched = lazy.fetch().await;
            // The view may have been closed meanwhile. The code remains available for the next time.
            let _ = progress.try_set(if fetched.is_ok() { Progress::Here } else { Progress::Missing });
        });
    };
    load();
    let content = move || match progress.get() {
        Progress::Here => now(),
        Progress::Loading => Some(frame(true, outline())),
        Progress::Missing => Some(frame(false, view! { <ChunkMissing on_retry=load /> }.into_any())),
    };
    content.into_any()
}

/// Offers another attempt, which helps after a network failure, and a reload, which helps after a new release.
#[component]
fn ChunkMissing(
    /// Called when the user requests another attempt.
    #[prop(into)]
    on_retry: Callback<()>,
) -> impl IntoView {
    view! {
        <p role="alert">{move || common().chunk_missing}</p>
        <div class="form-buttons">
            <button type="button" class="btn btn-primary" data-testid="retry" on:click=move |_| on_retry.run(())>
                {move || common().retry}
            </button>
            <button type="button" class="btn" data-testid="reload" on:click=move |_| reload_page()>
                {move || common().reload}
            </button>
        </div>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn is_prefetched(role: UserRole, route: AppRoute) -> bool {
        prefetched_for(role).into_iter().any(|page| Lazy::Page(page).chunk() == Lazy::Page(route).chunk())
    }

    #[test]
    fn travellers_and_providers_do_not_load_the_lab_the_performance_tests_or_the_settings_unasked() {
        for role in [UserRole::User, UserRole::Provider] {
            let others = [AppRoute::Lab, AppRoute::Performance, AppRoute::Settings];
            assert!(is_prefetched(role, home_of(Some(role))), "{role:?}");
            assert!(!others.into_iter().any(|route| is_prefetched(role, route)), "{role:?}");
        }
    }

    fn stored(role: Option<UserRole>, here: AppRoute) -> Vec<&'static str> {
        let mut chunks = stored_for(role, Some(here));
        chunks.sort();
        chunks.dedup();
        chunks
    }

    #[test]
    fn a_browser_stores_the_pages_of_its_user_and_those_that_were_opened() {
        assert_eq!(stored(None, AppRoute::Admin), ["assist", "travel"]);
        assert_eq!(stored(Some(UserRole::User), AppRoute::Admin), ["assist", "travel"]);
        assert_eq!(stored(Some(UserRole::User), AppRoute::Lab), ["assist", "lab_worker", "travel"]);
        assert_eq!(stored(Some(UserRole::Provider), AppRoute::Guide), ["assist", "provide", "travel"]);
        assert_eq!(
            stored(Some(UserRole::Admin), AppRoute::Guide),
            ["assist", "investigate", "lab_worker", "operate", "travel"]
        );
    }

    #[test]
    fn operators_have_all_their_pages_when_the_site_fails() {
        for role in [UserRole::Admin, UserRole::Researcher] {
            assert!(pages_of(role).chain([AppRoute::Guide]).all(|route| is_prefetched(role, route)), "{role:?}");
        }
    }
}
