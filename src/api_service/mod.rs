//! The one module through which pages fetch: calls to the cluster with timeouts, and with failover between all nodes.
//!
//! # The way of one request
//!
//! 1. A page calls a typed method, such as `api.seats(id)` in `endpoints/fleet.rs`.
//! 2. That method describes the request: `client.get(path).public()`.
//! 3. `calls.rs` passes it to [`failover_client`], whose `lib.rs` continues this list file by file. Its name for a request
//!    with all its attempts is a *call*.
//! 4. The state machine in [`failover`] decides which node to try, when to try another one, and when to give up. Those rules are
//!    in `crates/failover/src/calls`.
//! 5. An attempt is usually one `fetch` from one node: `crates/failover-client/src/browser/fetch.rs`.
//! 6. Back in `calls.rs`, a refusal becomes an [`ApiError`], and the body of a success is decoded.
//!
//! A node that hangs usually delays a read by less than a second. A read that takes longer than usual is *hedged*: it
//! is also sent to a second node. A hedge that wins can leave the hang unnoticed for a few reads. Hedges have a small
//! budget, and a read that gets none normally goes to another node after 400 to 800 ms, when its node becomes suspect.
//! [`failover`] has the other cases.
//!
//! By default, a call has a *deadline* of 10 s for a read and 15 s for a write, which is extended while a response
//! keeps arriving. `docs/timeouts.md` lists the limits.
//!
//! A method can take longer than one call. `vehicles`, for example, first waits for other methods that load a list of
//! vehicles and for the prefetch, and may then make several calls (`endpoints/offers.rs`).
//!
//! ```no_run
//! use std::time::Duration;
//!
//! use vcube_raft_frontend::api_service::browser;
//! use vcube_raft_frontend::config::Config;
//!
//! # async fn page() -> Result<(), Box<dyn std::error::Error>> {
//! let api = browser::connect(|seed| Config::default().options(seed)); // Pages take it from their context.
//! let vehicles = api.vehicles().await?; // A typed method, answered by any node that is alive.
//! let status = api.client().get("/api/raft/status").timeout(Duration::from_secs(2)).send().await?; // Any other request.
//! api.switch_to_node(1)?; // One of the operator's controls.
//! # Ok(()) }
//! ```
//!
//! [`ApiService`] offers that client and the other methods of the React frontend. The event streams are in
//! [`browser::stream`], and [`export`] saves the journal of failures.

pub mod action;
mod backend;
pub mod browser;
pub mod calls;
pub mod email;
pub mod endpoints;
pub mod export;
pub(crate) mod lag;
mod new_password;
pub mod operator;
pub mod pending;
mod prefetch;
pub(crate) mod scripted;
mod tests;

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use failover_client::http::{Runtime, Transport};
use failover_client::{Builder, Client, Protocol};
use futures_util::lock::Mutex;

#[doc(hidden)]
pub use crate::compat::api_service::*;
pub use ::failover;
pub use action::ActionKey;
pub use failover::{Candidate, Check, ClusterSnapshot, Entry, SwitchError, Target, Timestamp, TooSoon};
pub use failover_client::internal::trial::NodeTest;
#[doc(hidden)]
pub use failover_client::internal::{
    address, answer, decode, drill, driver, error, extra_headers, lenient, listening, long_list, request, retry_after,
    sse, stream_route, transport, trial,
};
pub use failover_client::{
    Access, ApiError, ApiRequest, Call, Delivered, Drill, DrillError, DrillKind, Expected, ExtraHeaders, HeaderProblem,
    Identity, PendingWrite, Repeat, Subscription, WriteStore,
};
pub use site_config::Options;

pub(crate) use backend::needs_upgrade;
use endpoints::auth::UserRole;
use endpoints::listed::{Unreadable, UnreadableLists};
use endpoints::offers::ListCache;
use endpoints::wire::path_part;
use new_password::NewPassword;
use prefetch::Prefetched;

/// The path of a node's health check.
const HEALTH_PATH: &str = "/api/health";
/// What is requested to find out whether the page's own origin can be reached: the smallest file that every deployment has.
const ORIGIN_CHECK_PATH: &str = "/config.json";

struct Service {
    client: Client,
    prefetched: Cell<Option<Prefetched>>,
    new_password: Cell<Option<NewPassword>>,
    /// The lists of vehicles whose changes can be requested.
    vehicle_lists: RefCell<ListCache>,
    /// Held by `load_offers`, so that lists of vehicles are loaded one at a time. The prefetch does not take it.
    vehicles_lock: Mutex<()>,
    /// Whether the last list of vehicles that had entries contained their free seats.
    has_seat_counts: Cell<Option<bool>>,
    /// The lists that could be decoded only in part.
    unreadable: RefCell<UnreadableLists>,
    unreadable_listeners: RefCell<Vec<UnreadableListener>>,
}

type UnreadableListener = Rc<dyn Fn(&str, &Unreadable)>;

thread_local! {
    // A page has one service for its whole lifetime. In contexts it is represented by an index, which is `Copy` and
    // `Send`.
    static SERVICES: RefCell<Vec<Rc<Service>>> = const { RefCell::new(Vec::new()) };
}

/// A handle to the page's service. It is valid only on the thread that created it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ApiService(usize);

impl ApiService {
    /// Returns the client, which makes every request: `client().get(path).timeout(limit).send()`. The typed calls in
    /// [`endpoints`] begin here too. It takes the place of `fetchWithFailover` of the React frontend.
    pub fn client(self) -> Client {
        self.service().client.clone()
    }
}

/// The other six methods of the React frontend's `apiService`.
impl ApiService {
    /// Checks every node once, and resolves when all checks have ended. A check in flight counts as such.
    pub async fn perform_health_check(self) {
        self.client().perform_health_check().await;
    }

    /// Marks the node as failed on behalf of a caller with better information, until its health checks succeed.
    pub fn mark_node_as_failed(self, index: usize) -> Result<(), SwitchError> {
        self.client().mark_node_as_failed(index)
    }

    /// Returns the node that requests would move to; `None` when no other node is usable.
    pub fn next_healthy_node(self) -> Option<usize> {
        self.client().next_healthy_node()
    }

    /// Returns the nodes of the snapshot, without sending a health check.
    pub fn nodes_health_status(self) -> Vec<failover::NodeSnapshot> {
        self.client().snapshot().nodes
    }

    /// Makes the node the preferred one, starting with the next request.
    pub fn switch_to_node(self, index: usize) -> Result<(), SwitchError> {
        self.client().switch_to_node(index)
    }

    /// Clears failures: failed nodes become suspect and are checked. Returns the number of affected nodes.
    ///
    /// # Errors
    /// Returns [`TooSoon`] when the last reset was less than five seconds ago.
    pub fn reset_failed_nodes(self) -> Result<usize, TooSoon> {
        self.client().reset_failed_nodes()
    }
}

impl ApiService {
    /// Creates the service. Its health checks begin with [`Client::start_checks`] or with the first call.
    pub fn with_transport(
        options: Options,
        transport: impl Transport + 'static,
        runtime: impl Runtime + 'static,
    ) -> Self {
        Self::build(options, |builder, seed| builder.build_idle(Rc::new(transport), Rc::new(runtime), seed))
    }

    pub(crate) fn build(options: Options, finish: impl FnOnce(Builder, u64) -> Client) -> Self {
        let builder = Builder::new(options.nodes)
            .policy(options.policy)
            .protocol(Protocol::vcube_raft())
            .origin_check_path(ORIGIN_CHECK_PATH)
            .headers(options.headers)
            .identity_headers(options.legacy_identity_headers)
            .idempotency_keys(options.idempotency_keys)
            .session_check(session_check_path);

        let service = Rc::new(Service {
            client: finish(builder, options.seed),
            prefetched: Cell::new(None),
            new_password: Cell::new(None),
            vehicle_lists: RefCell::default(),
            vehicles_lock: Mutex::default(),
            has_seat_counts: Cell::new(None),
            unreadable: RefCell::default(),
            unreadable_listeners: RefCell::default(),
        });

        SERVICES.with_borrow_mut(|services| {
            services.push(service);
            Self(services.len() - 1)
        })
    }

    fn service(self) -> Rc<Service> {
        SERVICES.with_borrow(|services| Rc::clone(&services[self.0]))
    }

    /// Exports the journal and the state of every node as JSON. The export contains no token, because the core never
    /// receives one.
    pub fn export_journal(self) -> String {
        let snapshot = self.client().snapshot();
        let entries = self.client().journal_since(0);

        let service = self.service();
        let unreadable = service.unreadable.borrow();
        export::journal_json(&entries, &snapshot, unreadable.lists(), &|at| self.wall_clock_ms(at))
    }

    /// Returns the present time on the clock that snapshots use.
    pub fn now(self) -> Timestamp {
        self.client().now()
    }

    /// Returns the wall-clock time at `at`, in milliseconds since 1970.
    pub fn wall_clock_ms(self, at: Timestamp) -> f64 {
        self.client().wall_clock_ms(at)
    }

    /// Sets the identity for new calls, or `None` after logout. Calls in flight keep the identity with which they
    /// were submitted.
    pub fn identify(self, identity: Option<Identity>) {
        self.service().vehicle_lists.take();
        self.client().set_identity(identity);
    }
}

/// Returns the path of a list that the contract grants to this user. If even that is refused, the session has ended.
fn session_check_path(Identity { role, user_id, .. }: &Identity) -> String {
    match UserRole::parse(role) {
        Some(UserRole::Admin) => "/api/admin/users".to_owned(),
        Some(UserRole::Provider) => "/reservations/".to_owned(),
        Some(UserRole::Researcher) => "/api/performance-test/status".to_owned(),
        Some(UserRole::User) | None => format!("/reservations/byUser/{}", path_part(user_id)),
    }
}
