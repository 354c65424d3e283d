//! Calls to the cluster, with timeouts, failover between all nodes, and controls for operators.
//!
//! In dependency order: [`failover`] (the pure rules) → [`transport`] (the interface to the outside world) →
//! [`driver`] (connects the two; with [`pending`] writes, coalesced reads and [`drill`]s) → [`endpoints`] (the typed
//! contract) → [`ApiService`] (the handle that pages use), with its [`calls`] and the [`operator`]'s controls.
//! [`decode`] parses the answers of nodes. [`sse`] parses event streams, [`listening`] monitors them, and
//! [`stream_route`] selects their node. Only [`browser`] uses browser APIs.

pub mod action;
pub mod address;
pub mod answer;
pub mod booking_stop;
pub mod browser;
pub mod calls;
mod coalesce;
pub mod decode;
pub mod drill;
pub mod driver;
pub mod email;
pub mod endpoints;
pub mod error;
pub mod export;
pub mod extra_headers;
pub mod incident;
pub mod lenient;
pub mod listening;
pub mod long_list;
pub mod operator;
pub mod pending;
mod prefetch;
pub mod request;
pub mod retry_after;
mod second_opinion;
pub mod sse;
pub mod stream_route;
pub mod transport;
pub mod trial;

pub use ::failover;

use std::cell::{Cell, RefCell};
use std::rc::Rc;

pub use action::ActionKey;
pub use calls::Call;
pub use drill::{Drill, DrillError, DrillKind};
pub use driver::{Delivered, Identity, Subscription};
pub use error::ApiError;
pub use extra_headers::{ExtraHeaders, HeaderProblem};
pub use failover::{Candidate, Check, ClusterSnapshot, Entry, SwitchError, Target, Timestamp, TooSoon};

pub use pending::{PendingWrite, WriteStore};
pub use request::{Access, ApiRequest, Expected, Repeat};
pub use trial::NodeTest;

use driver::{Driver, HeaderRules};
use endpoints::listed::{Unreadable, UnreadableLists};
use failover::{Event, Failover, NodeId, NodeUrl, Policy};
use pending::PendingWrites;
use prefetch::Prefetched;
use transport::{Runtime, Transport};

/// The options with which the service is created.
#[derive(Clone, Debug)]
pub struct Options {
    /// The nodes in order of preference. If the list is empty, every call returns [`ApiError::NoNodes`].
    pub nodes: Vec<NodeUrl>,
    pub policy: Policy,
    /// Whether to send `X-User-Id` and `X-User-Role`, for the older backend. `None` sends them in sessions whose
    /// login returned no token.
    pub legacy_identity_headers: Option<bool>,
    /// Headers that the deployment requires on every call except health checks.
    pub headers: ExtraHeaders,
    /// Whether writes carry an idempotency key. `None` sends one if the nodes report that they honour it.
    pub idempotency_keys: Option<bool>,
    /// The seed of every random choice of the failover core.
    pub seed: u64,
}

struct Service {
    driver: Driver,
    idempotency_keys: Option<bool>,
    pending: RefCell<PendingWrites>,
    /// The node that issued the present token, if known.
    issuer: Cell<Option<NodeId>>,
    /// Whether a node has accepted the present identity.
    identity_was_accepted: Cell<bool>,
    /// Whether these nodes serve public data only to those who say who they are.
    wants_identity: Cell<bool>,
    prefetched: Cell<Option<Prefetched>>,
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
    /// Creates the service. Its health checks begin with [`Self::start_checks`] or with the first call.
    pub fn new(options: Options, transport: Box<dyn Transport>, runtime: Box<dyn Runtime>) -> Self {
        let core = Failover::new(&options.nodes, options.policy, options.seed, runtime.now());
        let rules = HeaderRules { legacy_identity: options.legacy_identity_headers, extra: options.headers };
        let driver = Driver::new(core, transport, runtime, rules);
        let service = Rc::new(Service {
            driver,
            idempotency_keys: options.idempotency_keys,
            pending: RefCell::default(),
            issuer: Cell::new(None),
            identity_was_accepted: Cell::new(false),
            wants_identity: Cell::new(false),
            prefetched: Cell::new(None),
            unreadable: RefCell::default(),
            unreadable_listeners: RefCell::default(),
        });
        SERVICES.with_borrow_mut(|services| {
            services.push(service);
            Self(services.len() - 1)
        })
    }

    /// Starts the first health checks. Later ones follow by themselves.
    pub fn start_checks(self) {
        self.service().driver.event(Event::Tick);
    }

    fn service(self) -> Rc<Service> {
        SERVICES.with_borrow(|services| Rc::clone(&services[self.0]))
    }

    pub fn snapshot(self) -> ClusterSnapshot {
        self.service().driver.read(Failover::snapshot)
    }

    /// Returns the changes since the revision of an earlier result, or everything for revision 0.
    pub fn changes_since(self, revision: u64) -> failover::Changes {
        self.service().driver.read(|core, now| core.changes_since(revision, now))
    }

    /// Returns the number of events recorded in the journal. When it has changed, the journal has changed.
    pub fn journal_length(self) -> u64 {
        self.service().driver.read(|core, _| core.recorded())
    }

    /// Returns the nodes of the snapshot, without sending a health check. This is `nodes_health_status` of the
    /// existing frontend.
    pub fn nodes_health_status(self) -> Vec<failover::NodeSnapshot> {
        self.snapshot().nodes
    }

    /// Calls `listener` after every change that a snapshot or the journal shows, until the returned subscription is
    /// dropped.
    pub fn on_change(self, listener: impl Fn() + 'static) -> Subscription {
        self.service().driver.on_change(listener)
    }

    /// Returns the events with a sequence number of at least `sequence`, oldest first. Events that were dropped are
    /// missing.
    pub fn journal_since(self, sequence: u64) -> Vec<Entry> {
        self.service().driver.read(|core, _| core.journal_since(sequence).cloned().collect())
    }

    /// Exports the journal and the state of every node as JSON. The export contains no token, because the core never
    /// receives one.
    pub fn export_journal(self) -> String {
        let service = self.service();
        let (snapshot, unreadable) = (self.snapshot(), service.unreadable.borrow());
        let wall_clock = |at| service.driver.wall_clock_ms(at);
        export::journal_json(&self.journal_since(0), &snapshot, unreadable.lists(), &wall_clock)
    }

    /// Returns the present time on the clock that snapshots use.
    pub fn now(self) -> Timestamp {
        self.service().driver.now()
    }

    /// Returns the wall-clock time at `at`, in milliseconds since 1970.
    pub fn wall_clock_ms(self, at: Timestamp) -> f64 {
        self.service().driver.wall_clock_ms(at)
    }

    /// Sets the identity for new calls, or `None` after logout. Calls in flight keep the identity with which they
    /// were submitted.
    pub fn identify(self, identity: Option<Identity>) {
        let service = self.service();
        service.identity_was_accepted.set(false);
        service.driver.identify(identity);
    }

    /// Returns whether a node has accepted the present identity for a call.
    pub fn identity_was_accepted(self) -> bool {
        self.service().identity_was_accepted.get()
    }

    /// Reports that the page became visible or hidden.
    pub fn visibility_changed(self, visible: bool) {
        self.service().driver.event(Event::Visibility { visible });
    }

    /// Reports that the browser went online or offline, which the core uses only as a hint.
    pub fn online_changed(self, online: bool) {
        self.service().driver.event(Event::Online { online });
    }

    /// Reports that an event stream from the node at `url` broke off or that its heartbeats stopped. Its last bytes
    /// arrived at `heard`. The node becomes suspect and is checked immediately.
    pub fn stream_lost(self, url: &str, heard: Timestamp) {
        let service = self.service();
        let node = service.driver.read(|core, _| core.find(url).and_then(|(index, ..)| core.node_at(index)));
        if let Some(node) = node {
            service.driver.event(Event::StreamLost { node, heard });
        }
    }

    /// Returns the number of requests and of calls in flight, for tests that look for leaks.
    pub fn in_flight(self) -> (usize, usize) {
        self.service().driver.in_flight()
    }
}
