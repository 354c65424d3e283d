//! Code that is loaded on demand. A release build is split into chunks, so that the login page does not wait for code
//! that is needed later.
//!
//! The first chunk contains the login, the registration and the header. [`Chunk`] lists the others, which are loaded
//! during a login or on navigation.
//!
//! The cargo feature `split` marks the functions at which `cargo xtask build --release` splits the wasm. Without it
//! (`trunk serve`, tests) there is a single wasm file, and nothing is loaded later.

use std::time::Duration;

use futures_util::FutureExt;
use gloo_timers::future::sleep;
use leptos::prelude::*;
use leptos::task::spawn_local;

use super::admin::{AdminDashboard, IncidentsPage};
use super::bookings::BookingsPage;
use super::cluster::ClusterPage;
#[cfg(feature = "gallery")]
use super::gallery::GalleryPage;
use super::guide::GuidePage;
use super::lab::LabPage;
use super::live::LivePage;
use super::node::NodePage;
use super::performance::PerformancePage;
use super::provider::ProviderPage;
use super::research::ResearchPage;
use super::settings::SettingsPage;
use super::trips::TripsPage;
use super::user::UserPage;
use crate::api_service::PendingWrite;
use crate::api_service::endpoints::auth::UserRole;
use crate::components::section::skeleton;
use crate::i18n::common::common;
use crate::routes::{AppRoute, home_of, pages_of};
use crate::shell::drill_banner::DrillBanner;
use crate::shell::node_pill::NodePill;
use crate::shell::operator::report_to_operator;
use crate::shell::unfinished::Offer;
use crate::storage::{self, Area};
use crate::store::site_copy::reload_page;

/// The delay after a login or a reload before the user's other pages are prefetched. The first page has received its
/// data from the cluster by then.
const PREFETCH_AFTER: Duration = Duration::from_secs(3);
/// The pauses before further attempts to prefetch. After that, the code is loaded on navigation.
const PREFETCH_AGAIN: [Duration; 2] = [Duration::from_secs(15), Duration::from_secs(60)];

/// The key in `localStorage` of the role that signed in last, which says what to load during the next login.
const LAST_ROLE: &str = "vcube.role";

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

/// Declares the chunks other than the first: for each its name, the function that creates its pages, the function that
/// loads its code, and its pages. A page that is missing here is a compile error.
///
/// With the feature `split`, the macro `wasm_split` makes the first of these functions async, and moves the code that only
/// it calls into the named chunk. Each function has a loader of its own, and `preload` makes only that function available
/// immediately, so one function creates all pages of a chunk. Code that several chunks need becomes a chunk of its own,
/// which is loaded with the first of them.
macro_rules! chunks {
    ($( $chunk:ident, $name:ident, $create:ident, $fetch:ident: {
        $( $(#[$condition:meta])? $route:ident => $page:ident, )*
    } )*) => {
        #[derive(Clone, Copy, PartialEq, Eq)]
        enum Chunk {
            $( $chunk, )*
        }

        impl Chunk {
            /// Returns the chunk of a page; `None` for the login page, which is part of the first chunk.
            const fn of(route: AppRoute) -> Option<Self> {
                match route {
                    AppRoute::Login => None,
                    $($( $(#[$condition])? AppRoute::$route => Some(Self::$chunk), )*)*
                }
            }

            /// Loads the code unless it is already available.
            async fn fetch(self) -> Result<(), Missing> {
                #[cfg(feature = "split")]
                match self {
                    $( Self::$chunk => $fetch().await?, )*
                }
                Ok(())
            }
        }

        /// Creates a page once its code is loaded.
        async fn create_page(route: AppRoute) -> Result<AnyView, Missing> {
            match Chunk::of(route) {
                $( Some(Chunk::$chunk) => from_chunk!($create(route)), )*
                // The login page is never requested here.
                None => Ok(().into_any()),
            }
        }

        $(
            #[cfg_attr(
                feature = "split",
                leptos::wasm_split::wasm_split(
                    $name,
                    wasm_split_path = ::leptos::wasm_split,
                    preload($fetch),
                    fallible
                )
            )]
            fn $create(route: AppRoute) -> Result<AnyView, Missing> {
                Ok(match route {
                    $( $(#[$condition])? AppRoute::$route => view! { <$page /> }.into_any(), )*
                    // The page belongs to another chunk.
                    _ => ().into_any(),
                })
            }
        )*
    };
}

// The page with which a role starts has a chunk of its own, and the others are prefetched while it is in use. Every additional
// chunk doubles the number of shared ones. `xtask/site_build` knows the start pages too, to request them from the HTML.
chunks! {
    Travel, travel, create_travel, fetch_travel: {
        User => UserPage,
        Trips => TripsPage,
    }
    Operate, operate, create_operate, fetch_operate: {
        Admin => AdminDashboard,
    }
    Provide, provide, create_provide, fetch_provide: {
        Provider => ProviderPage,
    }
    Others, others, create_others, fetch_others: {
        Incidents => IncidentsPage,
        Bookings => BookingsPage,
        Node => NodePage,
        Cluster => ClusterPage,
        Live => LivePage,
        Performance => PerformancePage,
        Research => ResearchPage,
        Settings => SettingsPage,
        Guide => GuidePage,
        Lab => LabPage,
        #[cfg(feature = "gallery")]
        Gallery => GalleryPage,
    }
}

impl Chunk {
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
    leptos::wasm_split::wasm_split(operate, wasm_split_path = ::leptos::wasm_split, preload(fetch_parts), fallible)
)]
fn create_part(part: OperatorsPart) -> Result<AnyView, Missing> {
    Ok(match part {
        OperatorsPart::NodePill => {
            report_to_operator();
            view! { <NodePill /> }.into_any()
        }
        OperatorsPart::DrillBanner => view! { <DrillBanner /> }.into_any(),
    })
}

#[cfg_attr(
    feature = "split",
    leptos::wasm_split::wasm_split(travel, wasm_split_path = ::leptos::wasm_split, fallible)
)]
fn make_offer(offer: Offer, writes: Vec<PendingWrite>) -> Result<(), Missing> {
    offer.make_all(writes);
    Ok(())
}

/// A part of every page whose code is loaded together with the pages for operators.
#[derive(Clone, Copy)]
enum OperatorsPart {
    NodePill,
    DrillBanner,
}

/// A view whose code may not be loaded yet.
#[derive(Clone, Copy)]
enum Lazy {
    Page(AppRoute),
    Part(OperatorsPart),
}

impl Lazy {
    /// Loads the code unless it is already available.
    async fn fetch(self) -> Result<(), Missing> {
        match self {
            Self::Page(route) => {
                if let Some(chunk) = Chunk::of(route) {
                    chunk.fetch().await?;
                }
            }
            Self::Part(_) => {
                #[cfg(feature = "split")]
                fetch_parts().await?;
            }
        }
        Ok(())
    }

    /// Loads the code if necessary, and creates the view.
    async fn make(self) -> Result<AnyView, Missing> {
        match self {
            Self::Page(route) => create_page(route).await,
            Self::Part(part) => from_chunk!(create_part(part)),
        }
    }
}

/// Renders the page of a route, immediately if its code is available.
pub fn page(route: AppRoute) -> impl IntoView {
    let title = move || route.words()(common());
    let frame = move |busy: bool, content: AnyView| {
        view! {
            <main id="main" class="page" tabindex="-1" aria-busy=busy.then_some("true")>
                <h1 class="page-title">{title}</h1>
                {content}
            </main>
        }
        .into_any()
    };
    shown(Lazy::Page(route), frame)
}

/// Renders the node in use for the header. It is empty until its code is loaded; the page reports a failure.
pub fn node_pill() -> impl IntoView {
    shown(Lazy::Part(OperatorsPart::NodePill), |_, _| ().into_any())
}

/// Renders a banner for each active drill. It is empty until its code is loaded.
pub fn drill_banner() -> impl IntoView {
    shown(Lazy::Part(OperatorsPart::DrillBanner), |_, _| ().into_any())
}

/// Offers to finish these writes once the code for it is loaded. If that fails, they are offered again after a reload.
pub fn offer_unfinished(offer: Offer, writes: Vec<PendingWrite>) {
    async fn make(offer: Offer, writes: Vec<PendingWrite>) -> Result<(), Missing> {
        Chunk::Travel.prefetch().await?;
        from_chunk!(make_offer(offer, writes))
    }
    spawn_local(async move {
        let _ = make(offer, writes).await;
    });
}

/// Returns the page that probably follows a login: `next`, or the start page of whoever used this device last. Most people
/// are travellers.
pub fn expected_after_login(next: Option<AppRoute>) -> AppRoute {
    let last = storage::read(Area::Local, LAST_ROLE).and_then(|role| UserRole::parse(&role));
    next.filter(|next| *next != AppRoute::Login).unwrap_or_else(|| home_of(last.or(Some(UserRole::User))))
}

/// Prefetches the code of a page.
pub fn prefetch_page(route: AppRoute) {
    prefetch(Chunk::of(route).into_iter().collect(), Duration::ZERO);
}

/// Prefetches the code of all pages that a user may open, because the site may be unreachable later.
pub fn prefetch_for(role: UserRole) {
    storage::write(Area::Local, LAST_ROLE, role.as_str());
    let reachable = pages_of(role).chain([AppRoute::Guide]);
    prefetch(reachable.filter_map(Chunk::of).collect(), PREFETCH_AFTER);
}

/// Loads chunks one after another. An available chunk costs nothing.
fn prefetch(chunks: Vec<Chunk>, after: Duration) {
    if !cfg!(feature = "split") {
        return;
    }
    spawn_local(async move {
        sleep(after).await;
        for chunk in chunks {
            // A failure is ignored here. Navigation to one of the chunk's pages tries again and reports an error.
            let _ = chunk.prefetch().await;
        }
    });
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
        Progress::Loading => Some(frame(true, skeleton().into_any())),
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
