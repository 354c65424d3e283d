//! Chooses the gateway through which a request reaches its node. This happens below the failover core, which sees only
//! nodes.
//!
//! A node whose address is a path is reached through one of several origins. When a request fails or is slow, its
//! gateway is probed. If it does not respond, or the failure may be that of the way through it, the request goes through
//! another gateway, and the core learns nothing, so that no node is suspected. Otherwise the failure goes on to the core.
//!
//! `routes` gives a request the present address of its node, `transport` sends it, `cluster` keeps it from another
//! cluster, `list` keeps the state of each gateway, and this file probes them.

mod cluster;
mod list;
mod routes;
mod transport;

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::pin::pin;
use std::rc::{Rc, Weak};

use failover::{Duration, NodeUrl, Timestamp};
use futures_channel::oneshot;
use futures_util::future::{Either, select};

use crate::address;
use crate::http::{Request, Runtime, Transport};
pub(crate) use cluster::Membership;
use cluster::Ways;
use list::{GatewayList, GatewayState};
use routes::Routes;
pub use routes::{Route, Sighting};
use transport::GatewayError;

/// The path at which a gateway is probed. Any response shows that it is up, unless the gateway says that it is full,
/// or a proxy fails in its place.
pub(crate) const PROBE_PATH: &str = "/healthz";
/// The timeout of a probe, which is longer than the round trip of a slow mobile connection. It only decides when a
/// gateway is reported as down: requests go around it much earlier.
const PROBE_TIMEOUT: Duration = Duration::from_millis(2_500);
/// How often a gateway that is down is probed while no requests are sent.
const BACKGROUND_PROBE_INTERVAL: Duration = Duration::from_secs(10);

type SightingListener = Rc<dyn Fn(Sighting<'_>)>;

/// Why a gateway is probed.
#[derive(Clone, Copy, PartialEq, Eq)]
enum ProbeReason {
    /// A request depends on the result. If the probe is slow, the others are probed too, because on a slow network all are.
    Request,
    Routine,
}

/// A handle to the gateways. Clones refer to the same ones.
#[derive(Clone)]
pub(crate) struct Gateways(Rc<Shared>);

struct Shared {
    transport: Rc<dyn Transport>,
    runtime: Rc<dyn Runtime>,
    list: RefCell<GatewayList>,
    routes: RefCell<Routes>,
    membership: Weak<dyn Membership>,
    ways: RefCell<BTreeMap<NodeUrl, Ways>>,
    on_sighting: RefCell<Option<SightingListener>>,
    /// When a response last came that only a gateway can have written, which lists the node.
    sighted_at: Cell<Option<Timestamp>>,
    /// The tasks that wait for the next change of the list.
    waiters: RefCell<Vec<oneshot::Sender<()>>>,
    /// Called when a gateway is found to be down, and when it is back.
    on_change: Box<dyn Fn()>,
}

impl Gateways {
    pub fn new(
        transport: Rc<dyn Transport>,
        runtime: Rc<dyn Runtime>,
        membership: Weak<dyn Membership>,
        on_change: Box<dyn Fn()>,
    ) -> Self {
        Self(Rc::new(Shared {
            transport,
            runtime,
            list: RefCell::default(),
            routes: RefCell::default(),
            membership,
            ways: RefCell::default(),
            on_sighting: RefCell::default(),
            sighted_at: Cell::default(),
            waiters: RefCell::default(),
            on_change,
        }))
    }

    /// Sets the gateways, and the routes to the nodes in the order of the site. Requests in flight are not affected.
    pub fn configure(&self, origins: &[String], routes: Vec<Route>) {
        self.0.routes.borrow_mut().set(routes);
        self.update(|list| list.set(origins, self.now()));
    }

    pub fn set_dissenting(&self, origins: &[String]) {
        self.0.list.borrow_mut().set_dissenting(origins);
    }

    /// Calls `listener` for every response in which a gateway reports the version of its list of nodes.
    pub fn on_sighting(&self, listener: SightingListener) {
        self.0.on_sighting.replace(Some(listener));
    }

    pub fn sighted_at(&self) -> Option<Timestamp> {
        self.0.sighted_at.get()
    }

    pub fn are_configured(&self) -> bool {
        self.read(|list| !list.is_empty())
    }

    /// Returns the origins of the gateways that are down.
    pub fn down_origins(&self) -> Vec<String> {
        self.read(|list| list.down().map(|gateway| list.origin(gateway).to_string()).collect())
    }

    /// Probes the gateway, and returns whether it responds and has room.
    pub async fn probe(&self, gateway: usize) -> bool {
        self.start_probe(gateway, ProbeReason::Request);

        // The end of the probe is not awaited once the gateway has an alternative that is known to be better.
        self.wait_until(|list| !list.is_probing(gateway) || (!list.is_up(gateway) && list.is_any_up())).await;
        self.read(|list| list.is_up(gateway))
    }

    /// Probes the gateways that are down, without waiting for their next turn.
    pub fn probe_those_down(&self) {
        self.start_routine_probes(self.read(|list| list.down().collect()));
    }

    /// Probes the gateway at an origin, if that is listed.
    pub fn probe_origin(&self, origin: &str) {
        if let Some(gateway) = self.read(|list| list.find_listed(origin)) {
            self.start_probe(gateway, ProbeReason::Routine);
        }
    }

    /// Resolves when the gateway is down while another one is up.
    pub async fn wait_until_down(&self, gateway: usize) {
        self.wait_until(|list| list.state(gateway) == GatewayState::Down && list.is_any_up()).await;
    }

    /// Probes the gateway if it stays silent from now on. The timer outlasts the request, which the core may soon cancel.
    fn probe_if_silent(&self, gateway: usize) {
        let gateways = self.clone();
        let sent_at = self.now();
        let timer = self.0.runtime.sleep(self.read(GatewayList::silence_limit));

        self.0.runtime.spawn(Box::pin(async move {
            timer.await;
            if !gateways.read(|list| list.responded_after(gateway, sent_at)) {
                gateways.start_probe(gateway, ProbeReason::Request);
            }
        }));
    }

    fn start_routine_probes(&self, gateways: Vec<usize>) {
        for gateway in gateways {
            self.start_probe(gateway, ProbeReason::Routine);
        }
    }

    /// Starts a probe unless one is in flight.
    fn start_probe(&self, gateway: usize, reason: ProbeReason) {
        if self.read(|list| list.is_probing(gateway)) {
            return;
        }

        self.0.list.borrow_mut().begin_probe(gateway);
        self.0.runtime.spawn(Box::pin(self.clone().run_probe(gateway, reason)));
    }

    async fn run_probe(self, gateway: usize, reason: ProbeReason) {
        let started_at = self.now();
        let origin = self.read(|list| list.origin(gateway));
        let request = Request::health_check(address::at(&origin, PROBE_PATH), Vec::new());

        let timeout = async {
            let bypass = pin!(self.bypass_if_slower_than_others(gateway, started_at, reason));
            select(bypass, self.0.runtime.sleep(PROBE_TIMEOUT)).await;
        };

        let state = match select(request.send_and_read(&*self.0.transport), pin!(timeout)).await {
            Either::Left((Ok(response), _)) => match GatewayError::of(&response) {
                Some(GatewayError::Busy) => GatewayState::Busy,
                Some(GatewayError::Anonymous) => GatewayState::Down,
                None if self.read(|list| list.repeats_anonymous(gateway, response.status)) => GatewayState::Down,
                _ => GatewayState::Up,
            },
            _ => GatewayState::Down,
        };

        let ended_at = self.now();
        self.update(|list| list.end_probe(gateway, started_at, state, ended_at));

        if state == GatewayState::Down && self.read(|list| list.is_listed(gateway)) {
            self.0.runtime.sleep(BACKGROUND_PROBE_INTERVAL).await;
            if self.read(|list| list.is_down_since_probe_at(gateway, ended_at)) {
                self.start_probe(gateway, ProbeReason::Routine);
            }
        }
    }

    /// Lets requests go around the gateway once its probe is overdue and another gateway has responded. Never ends.
    async fn bypass_if_slower_than_others(&self, gateway: usize, probe_started_at: Timestamp, reason: ProbeReason) {
        self.0.runtime.sleep(self.read(GatewayList::silence_limit)).await;
        let overdue_at = self.now();

        if reason == ProbeReason::Request {
            let all = self.read(GatewayList::all);
            self.start_routine_probes(all);
        }

        self.wait_until(|list| list.another_responded_after(gateway, overdue_at)).await;
        self.update(|list| list.bypass(gateway, probe_started_at));
        std::future::pending().await
    }

    /// Changes the list, and tells those who wait for that.
    fn update(&self, change: impl FnOnce(&mut GatewayList)) {
        let down_before = self.down_count();
        change(&mut self.0.list.borrow_mut());
        // Dropping the senders wakes the tasks.
        drop(self.0.waiters.take());
        let down_after = self.down_count();

        if down_after < down_before {
            // The fault may have been that of this device's network, in which case the others are back too.
            self.probe_those_down();
        }
        if down_after != down_before {
            (self.0.on_change)();
        }
    }

    fn down_count(&self) -> usize {
        self.0.list.borrow().down().count()
    }

    async fn wait_until(&self, condition: impl Fn(&GatewayList) -> bool) {
        while !self.read(&condition) {
            let (sender, changed) = oneshot::channel();
            self.0.waiters.borrow_mut().retain(|waiter| !waiter.is_canceled());
            self.0.waiters.borrow_mut().push(sender);
            let _ = changed.await;
        }
    }

    fn read<T>(&self, read: impl FnOnce(&GatewayList) -> T) -> T {
        read(&self.0.list.borrow())
    }

    fn now(&self) -> Timestamp {
        self.0.runtime.now()
    }
}
