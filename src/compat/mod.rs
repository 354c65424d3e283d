//! The names of earlier releases, which programs may still use. They are hidden from the documentation: modules that
//! are re-exported where they used to be, and methods of types that live elsewhere. The application itself uses none of them.

pub mod alerts;
pub mod api_service;
pub mod booking_stop;
pub mod cluster_view;
pub mod hooks;
pub mod incident;
pub mod incident_store;
pub mod interval;
mod near;
pub mod pending;
pub mod situation;

use leptos::prelude::*;

use crate::api_service::ApiService;
use crate::api_service::failover::Duration;
use crate::api_service::failover::NodeSnapshot;
use crate::booking::orders::{Orders, WantedSeat};
use crate::booking::trips::MyTrips;
use crate::browser::channel::Channel;
use crate::components::disclosure::Disclosure;
use crate::components::form::Form;
use crate::components::recovery::Recovery;
use crate::hooks::InProgress;
use crate::session::{Account, Session};
use crate::store::cluster::{NodeHandle, Overview, Standing};
use crate::store::notice::NoticeStore;
use situation::Situation;
use situation::verdict::Verdict;

pub mod browser {
    /// What remains of the worker that made the health checks of large clusters.
    pub mod check_worker {
        #[deprecated = "the page makes the health checks itself, however many nodes there are"]
        pub const MANY_NODES: usize = 24;

        #[deprecated = "the page makes the health checks itself: remove the call"]
        pub fn check_by_worker(_: crate::api_service::ApiService) {}
    }
}

pub mod root {
    pub use super::situation;
    pub use crate::browser::{channel, first_frame, lock, storage};
}

pub mod components {
    pub use super::cluster_view;
    pub use crate::booking::{orders, reservations, seats, trips};

    pub mod seat_labels {
        pub use crate::booking::older_backend::seat_labels::SeatLabels;
        pub use crate::data::AT_A_TIME;
    }
}

pub mod figures {
    use leptos::prelude::IntoView;

    use crate::components::figures::{Figure, description};

    /// Renders large figures, without those that have not been measured.
    pub fn known_figures(list: Vec<Figure>) -> impl IntoView {
        description(list, "figures known-figures")
    }
}

pub mod icon {
    /// An arrow pointing to a line, for switching to a node.
    pub const GO_TO: &str = "M2 8h9M7.5 4.5 11 8l-3.5 3.5M14 3v10";
    /// A heartbeat, for testing a node.
    pub const PULSE: &str = "M1 8.5h3l2-5 3.5 9 2-4H15";
    /// A circular arrow, for resetting a node.
    pub const AGAIN: &str = "M13.5 8a5.5 5.5 0 1 1-1.7-4M13.5 1.5V5H10";
    /// Two links of a chain, for following another cluster.
    pub const CHAIN: &str =
        "m6.5 9.5 3-3M7 4.5l1.8-1.8a3 3 0 0 1 4.3 4.3L11.3 8.8M9 11.5l-1.8 1.8a3 3 0 0 1-4.3-4.3L4.7 7.2";
}

pub mod i18n {
    use leptos::prelude::Memo;

    use crate::i18n::{CURRENT, Lang};

    /// Sets the language of this thread without a browser, for tests.
    pub fn speak(lang: Lang) {
        CURRENT.set(Some(Memo::new(move |_| lang)));
    }

    /// Returns what `words` returns in `lang`, for tests.
    pub fn speaking<T>(lang: Lang, words: impl FnOnce() -> T) -> T {
        let before = CURRENT.get();
        speak(lang);
        let spoken = words();
        CURRENT.set(before);
        spoken
    }

    pub mod json {
        use crate::config::text::Fault;
        use crate::i18n::config::language;
        use crate::i18n::template::isolated;

        /// Returns a sentence with the place and the cause of a fault.
        pub fn fault_text(fault: &Fault) -> String {
            fault.message(language()).text(isolated)
        }
    }
}

pub mod trips {
    use crate::api_service::endpoints::fleet::Provider;
    use crate::api_service::{ApiError, ApiService};

    /// Returns pairs of a provider and its name.
    ///
    /// # Errors
    /// Returns the error of the request.
    pub async fn companies_of(api: ApiService) -> Result<Vec<(String, String)>, ApiError> {
        let providers = api.providers().await?.entries;
        let company = |provider: Provider| Some((provider.id.clone(), provider.display_name()?.to_owned()));
        Ok(providers.into_iter().filter_map(company).collect())
    }
}

pub mod load {
    use crate::config::load::{LoadError, load_site, read_again};
    use crate::config::{Config, ConfigProblem};

    /// Returns what is wrong with the file on the host.
    pub async fn problems_on_host() -> Vec<ConfigProblem> {
        match read_again().await {
            Err(LoadError::Refused(problems)) => problems,
            Err(LoadError::Unavailable(_)) | Ok(_) => Vec::new(),
        }
    }

    pub async fn load() -> Result<Config, LoadError> {
        load_site().await.map(|file| file.config)
    }
}

pub mod wire {
    use crate::time::Moment;

    /// The earlier name of [`Moment`].
    #[deprecated = "use `time::Moment`"]
    pub type TimeStamp = Moment;
}

pub mod session {
    /// The beginning of the storage keys of everything that a user has typed, but not saved.
    pub const DRAFTS: &str = crate::browser::storage::keys::DRAFTS.name;
}

pub mod store {
    pub use super::situation::store as situation;
    pub use super::{alerts, incident_store as incidents};
    pub use crate::operator::alert_rules;
    pub use crate::session::{self, absence, early_draft, handover};
}

pub mod words {
    pub use super::situation::words as situation;

    /// Returns how many log entries `node` is behind the highest commit index reported by any node. `None` when this is
    /// unknown, because the node reports no index or has failed since its report.
    pub fn lag(node: &super::NodeSnapshot, highest_commit: Option<u64>) -> Option<u64> {
        if node.state.is_down() {
            return None;
        }
        let report = node.health.as_ref()?;
        let reached = report.last_applied.or(report.commit_index)?;
        Some(highest_commit?.saturating_sub(reached))
    }
}

#[doc(hidden)]
impl Channel {
    pub fn say(&self, text: &str) {
        self.post(text);
    }
}

#[doc(hidden)]
impl Situation {
    pub fn of(overview: &Overview, nodes: &[Standing], reports: Option<&Verdict>) -> Self {
        Self::of_evidence(overview, nodes, reports, situation::Exceptions::default())
    }

    /// Returns the node that leads the cluster now.
    pub fn leading(&self) -> Option<usize> {
        self.leader.filter(|leader| leader.leads).map(|leader| leader.node)
    }
}

#[doc(hidden)]
impl InProgress {
    /// Begins an action on an item. Returns `false` if one is in progress on this item already.
    pub fn begin(self, id: &str) -> bool {
        self.begin_all(&[id.to_owned()])
    }
}

#[doc(hidden)]
impl NodeHandle {
    /// Returns a memo of a part of the node's snapshot combined with another reactive value.
    pub fn part_with<A, T>(
        &self,
        also: impl Fn() -> A + Send + Sync + 'static,
        read: fn(&NodeSnapshot, A) -> T,
    ) -> Memo<T>
    where
        A: 'static,
        T: PartialEq + Send + Sync + 'static,
    {
        let snapshot = self.snapshot;
        Memo::new(move |_| {
            let also = also();
            snapshot.with(|node| read(node, also))
        })
    }
}

#[doc(hidden)]
impl MyTrips {
    /// Returns whether the traveller holds this seat of this vehicle.
    pub fn holds(self, vehicle_id: &str, seat_id: &str) -> bool {
        self.held_seats(vehicle_id).iter().any(|held| held == seat_id)
    }
}

#[doc(hidden)]
impl Orders {
    /// Books these seats on whatever terms are in force. Ignored while others are being booked.
    pub fn place(self, seats: Vec<WantedSeat>) {
        self.place_as_seen(seats, None);
    }
}

#[doc(hidden)]
impl Session {
    pub fn restore(api: ApiService, notices: NoticeStore, handed: Option<Account>) -> Self {
        Self::open(api, notices, handed, crate::browser::first_frame::FormUse::Untouched)
    }
}

impl Default for Form {
    fn default() -> Self {
        Self::new()
    }
}

impl Default for Disclosure {
    fn default() -> Self {
        Self::new()
    }
}

impl Recovery {
    /// Returns the longest time for which a user could not go on, whether requests moved, failed, or had no node at all.
    pub fn longest_interruption(&self) -> Option<Duration> {
        self.longest_wait.max(self.longest_failure).max(self.longest_outage)
    }
}
