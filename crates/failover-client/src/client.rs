//! The handle through which an application uses the cluster.

use std::cell::{Cell, RefCell};
use std::fmt;
use std::rc::Rc;

use failover::{ClusterSnapshot, Duration, Entry, Event, Failover, NodeId, NodeUrl, Timestamp};
use futures_util::future::LocalBoxFuture;

use crate::driver::{Driver, Identity, Subscription, is_for};
use crate::gateways::{Route, Sighting};
use crate::pending::PendingWrites;
use crate::vcube::interception::PublicRead;

/// A function that returns a path which this user may always read.
pub(crate) type SessionCheck = fn(&Identity) -> String;

/// A client of one cluster, created by [`Client::builder`]. Clones refer to the same client. It checks the nodes for as
/// long as the page is open, so a page creates one and shares it.
///
/// Nodes are named by their index in the list, counted from 0.
#[derive(Clone)]
pub struct Client(pub(crate) Rc<ClientState>);

pub(crate) struct ClientState {
    pub driver: Driver,
    /// Whether the nodes honour idempotency keys; `None` leaves that to their health reports.
    pub idempotency_keys: Option<bool>,
    /// Whether all nodes give an event the same id; `None` leaves that to their health reports.
    pub event_ids: Option<bool>,
    pub session_check: Option<SessionCheck>,
    pub pending: RefCell<PendingWrites>,
    /// The node that issued the present token, if known.
    pub token_issuer: Cell<Option<NodeId>>,
    /// Whether a node has accepted the present identity.
    pub identity_was_accepted: Cell<bool>,
    /// Whether these nodes require a token even for public data.
    pub requires_identity: Cell<bool>,
    /// The last read that they have served without one.
    pub public_read: RefCell<Option<PublicRead>>,
    /// `false` if the client was built for a browser where there is none.
    pub has_transport: Cell<bool>,
}

impl Client {
    pub(crate) fn new(
        driver: Driver,
        idempotency_keys: Option<bool>,
        event_ids: Option<bool>,
        session_check: Option<SessionCheck>,
    ) -> Self {
        Self(Rc::new(ClientState {
            driver,
            idempotency_keys,
            event_ids,
            session_check,
            pending: RefCell::default(),
            token_issuer: Cell::new(None),
            identity_was_accepted: Cell::new(false),
            requires_identity: Cell::new(false),
            public_read: RefCell::default(),
            has_transport: Cell::new(true),
        }))
    }

    /// Starts the first health checks, which otherwise start with the first call. Later ones follow by themselves.
    #[doc(hidden)]
    pub fn start_checks(&self) {
        self.0.driver.event(Event::Tick);
    }

    /// Returns the state of every node and of the cluster, without sending a health check.
    pub fn snapshot(&self) -> ClusterSnapshot {
        self.0.driver.read(Failover::snapshot)
    }

    /// Calls `listener` after every change that a snapshot or the journal shows, until the returned subscription is
    /// dropped.
    pub fn on_change(&self, listener: impl Fn() + 'static) -> Subscription {
        self.0.driver.on_change(listener)
    }

    /// Returns the events with a sequence number of at least `sequence`, oldest first. Events that were dropped are
    /// missing.
    pub fn journal_since(&self, sequence: u64) -> Vec<Entry> {
        self.0.driver.read(|core, _| core.journal_since(sequence).cloned().collect())
    }

    /// Returns the present time on the clock that snapshots use.
    pub fn now(&self) -> Timestamp {
        self.0.driver.now()
    }

    /// Returns the wall-clock time at `at`, in milliseconds since 1970.
    pub fn wall_clock_ms(&self, at: Timestamp) -> f64 {
        self.0.driver.wall_clock_ms(at)
    }

    /// Sets the identity for new calls, or `None` after logout. Calls in flight keep the identity with which they
    /// were submitted.
    pub fn set_identity(&self, identity: Option<Identity>) {
        self.0.identity_was_accepted.set(false);
        self.0.driver.identify(identity);
    }

    /// Returns the newest log index that a response has had; 0 before the first.
    #[doc(hidden)]
    pub fn newest_log_index(&self) -> u64 {
        self.0.driver.newest_log_index()
    }

    /// Stops comparing responses with the log indexes seen so far, because the cluster was restored from a backup.
    #[doc(hidden)]
    pub fn forget_log_index(&self) {
        self.0.driver.forget_log_index();
    }

    /// Records the node that issued the present token. A 401 from this node is final, whereas that of another node has to
    /// be confirmed by a second one.
    #[doc(hidden)]
    pub fn set_token_issuer(&self, node: NodeId) {
        self.0.token_issuer.set(Some(node));
    }

    /// Returns a function that says whether the present user is still signed in, for work that takes several steps.
    #[doc(hidden)]
    pub fn same_user(&self) -> impl Fn() -> bool + use<> {
        let driver = self.0.driver.clone();
        let caller = driver.caller();
        move || is_for(&driver.caller(), &caller, false)
    }

    /// Resolves after `duration` on the client's clock.
    #[doc(hidden)]
    pub fn sleep(&self, duration: Duration) -> LocalBoxFuture<'static, ()> {
        self.0.driver.sleep(duration)
    }

    /// Returns whether a node has accepted the present identity for a call.
    pub fn identity_was_accepted(&self) -> bool {
        self.0.identity_was_accepted.get()
    }

    /// Returns the origins of the [gateways](crate::Builder::gateways) that do not respond. While this device is offline,
    /// these are all of them.
    pub fn unreachable_gateways(&self) -> Vec<String> {
        self.0.driver.gateways().down_origins()
    }

    /// Asks the [unreachable gateways](Self::unreachable_gateways) whether they are back. Without requests, that is done only every 10 s.
    #[doc(hidden)]
    pub fn probe_unreachable_gateways(&self) {
        self.0.driver.gateways().probe_those_down();
    }

    /// Asks a gateway whether it is there. One that carries no requests is otherwise asked only every 30 s.
    #[doc(hidden)]
    pub fn probe_gateway(&self, origin: &str) {
        self.0.driver.gateways().probe_origin(origin);
    }

    /// Names the gateways that list the nodes differently. Requests use them only if the others are down or turn them away.
    #[doc(hidden)]
    pub fn set_dissenting_gateways(&self, origins: &[String]) {
        self.0.driver.gateways().set_dissenting(origins);
    }

    /// Tells the client that the site has responded to another request. It would take up to 10 s to find the network back by itself.
    #[doc(hidden)]
    pub fn site_responded(&self) {
        self.0.driver.command(failover::Failover::site_responded);
    }

    /// Returns when a gateway last responded for a node that it lists, and not a proxy in its place.
    #[doc(hidden)]
    pub fn gateway_sighted_at(&self) -> Option<failover::Timestamp> {
        self.0.driver.gateways().sighted_at()
    }

    /// Names the gateways after the client was built, by normalised origins, and the nodes in the order of the site.
    #[doc(hidden)]
    pub fn use_gateways(&self, origins: &[String], nodes: &[NodeUrl]) {
        self.use_routes(origins, nodes.iter().map(Route::from).collect());
    }

    /// Sets the gateways and the route to each node. Both may change while requests are in flight.
    #[doc(hidden)]
    pub fn use_routes(&self, origins: &[String], routes: Vec<Route>) {
        self.0.driver.gateways().configure(origins, routes);
    }

    /// Calls `listener` for every response in which a gateway reports the version of its list of nodes. It replaces an
    /// earlier listener.
    #[doc(hidden)]
    pub fn on_sighting(&self, listener: impl Fn(Sighting<'_>) + 'static) {
        self.0.driver.gateways().on_sighting(Rc::new(listener));
    }

    /// Pauses or resumes the requests that may carry a token or a password, for a time in which the list of nodes may
    /// be outdated. Meanwhile only health checks and public reads are sent. Other calls and streams wait, and their
    /// deadlines begin afterwards.
    #[doc(hidden)]
    pub fn hold_secrets(&self, holds: bool) {
        self.0.driver.set_credential_gate_closed(holds);
    }

    /// Reports that the page became visible or hidden.
    #[doc(hidden)]
    pub fn set_visible(&self, visible: bool) {
        self.0.driver.event(Event::Visibility { visible });
    }

    /// Reports that the browser went online or offline, which the core uses only as a hint.
    #[doc(hidden)]
    pub fn set_online(&self, online: bool) {
        self.0.driver.event(Event::Online { online });
    }

    /// Reports that an event stream from the node at `url` broke off or that its heartbeats stopped. Its last bytes
    /// arrived at `heard`. The node becomes suspect and is checked immediately.
    #[doc(hidden)]
    pub fn stream_lost(&self, url: &str, heard: Timestamp) {
        if let Some(node) = self.0.driver.node_with_url(url) {
            self.0.driver.event(Event::StreamLost { node, heard });
        }
    }
}

impl fmt::Debug for Client {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Client").finish_non_exhaustive()
    }
}
