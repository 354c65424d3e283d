//! Gateways are routes to the nodes, below the failover core, which goes on seeing nodes.
//!
//! A node whose address is a path is reached through one of several origins. When a request fails or waits, its gateway is
//! asked for a sign of life. If there is one, the node is the cause and the core is told. If there is none, the request
//! goes through another gateway, and the core learns nothing, so that it blames no node.
//!
//! Before that, `routes` gives a request the present address of its node.

mod list;
mod routes;
mod transport;

use std::cell::RefCell;
use std::pin::pin;
use std::rc::Rc;

use failover::{Duration, Timestamp};
use futures_channel::oneshot;
use futures_util::future::{Either, select};

use crate::address;
use crate::http::{Request, Runtime, Transport};
use list::{GatewayList, State};
use routes::Routes;
pub use routes::{Route, Sighting};
use transport::OwnAnswer;

/// What is requested to check a gateway. Any status is a sign of life, unless the gateway says that it is full.
pub(crate) const CHECK_PATH: &str = "/healthz";
/// Timeout of a check, longer than the round trip of a slow mobile line. It only decides when a gateway is reported: requests
/// go around it much earlier.
const CHECK_TIMEOUT: Duration = Duration::from_millis(2_500);
/// How often a gateway that is down is checked while no requests are sent.
const RECHECK: Duration = Duration::from_secs(10);

type SightingListener = Rc<dyn Fn(Sighting<'_>)>;

/// A handle to the gateways. Clones refer to the same ones.
#[derive(Clone)]
pub(crate) struct Gateways(Rc<Shared>);

struct Shared {
    transport: Rc<dyn Transport>,
    runtime: Rc<dyn Runtime>,
    list: RefCell<GatewayList>,
    routes: RefCell<Routes>,
    on_sighting: RefCell<Option<SightingListener>>,
    /// The tasks that wait for the next change of the list.
    waiting: RefCell<Vec<oneshot::Sender<()>>>,
    /// Called when a gateway is found to be down, and when it is back.
    on_change: Box<dyn Fn()>,
}

impl Gateways {
    pub fn new(transport: Rc<dyn Transport>, runtime: Rc<dyn Runtime>, on_change: Box<dyn Fn()>) -> Self {
        Self(Rc::new(Shared {
            transport,
            runtime,
            list: RefCell::default(),
            routes: RefCell::default(),
            on_sighting: RefCell::default(),
            waiting: RefCell::default(),
            on_change,
        }))
    }

    /// Names the gateways, and the nodes in the order of the site. Requests in flight end as they have begun.
    pub fn configure(&self, origins: &[String], routes: Vec<Route>) {
        self.0.routes.borrow_mut().set(routes);
        self.update(|list| list.set(origins, self.now()));
    }

    /// Calls `listener` for every response in which a gateway says which list of nodes it has.
    pub fn on_sighting(&self, listener: SightingListener) {
        self.0.on_sighting.replace(Some(listener));
    }

    pub fn are_configured(&self) -> bool {
        self.read(|list| !list.is_empty())
    }

    /// Returns the origins of the gateways that are down.
    pub fn down(&self) -> Vec<String> {
        self.read(|list| list.down().map(|gateway| list.origin(gateway).to_string()).collect())
    }

    /// Checks the gateway, and returns whether it responds and has room.
    pub async fn responds(&self, gateway: usize) -> bool {
        self.check(gateway, true);
        self.until(|list| !list.is_checking(gateway) || list.state(gateway) != State::Up && list.has_route()).await;
        self.read(|list| list.state(gateway) == State::Up)
    }

    /// Resolves when the gateway is down while another one is up.
    pub async fn lost(&self, gateway: usize) {
        self.until(|list| list.state(gateway) == State::Down && list.has_route()).await;
    }

    /// Checks the gateway if it stays silent from now on. This outlasts the request, which the core may soon cancel.
    fn expect_response(&self, gateway: usize) {
        let (gateways, began) = (self.clone(), self.now());
        let patience = self.0.runtime.sleep(self.read(GatewayList::patience));
        self.0.runtime.spawn(Box::pin(async move {
            patience.await;
            if !gateways.read(|list| list.was_heard_after(gateway, began)) {
                gateways.check(gateway, true);
            }
        }));
    }

    fn check_due(&self) {
        self.read(|list| list.due(self.now())).into_iter().for_each(|gateway| self.check(gateway, false));
    }

    /// Starts a check unless one is in flight. If it is late, `compare` checks the others too: on a slow network, all are.
    fn check(&self, gateway: usize, compare: bool) {
        if self.0.list.borrow_mut().begin_check(gateway) {
            self.0.runtime.spawn(Box::pin(self.clone().run_check(gateway, compare)));
        }
    }

    async fn run_check(self, gateway: usize, compare: bool) {
        let (began, origin) = (self.now(), self.read(|list| list.origin(gateway)));
        let request = Request::health_check(address::at(&origin, CHECK_PATH), Vec::new());
        let expires = async {
            select(pin!(self.bypass_when_overtaken(gateway, began, compare)), self.0.runtime.sleep(CHECK_TIMEOUT))
                .await;
        };
        let state = match select(request.exchange(&*self.0.transport), pin!(expires)).await {
            Either::Left((Ok(response), _)) if OwnAnswer::of(&response) == Some(OwnAnswer::Busy) => State::Busy,
            Either::Left((Ok(_), _)) => State::Up,
            _ => State::Down,
        };
        let ended = self.now();
        self.update(|list| list.end_check(gateway, began, state, ended));
        if state == State::Down && self.read(|list| list.is_listed(gateway)) {
            self.0.runtime.sleep(RECHECK).await;
            if self.read(|list| list.is_down_since_check_at(gateway, ended)) {
                self.check(gateway, false);
            }
        }
    }

    /// Lets requests go around the gateway once its check is late and another one has responded. Never ends.
    async fn bypass_when_overtaken(&self, gateway: usize, began: Timestamp, compare: bool) {
        self.0.runtime.sleep(self.read(GatewayList::patience)).await;
        let late = self.now();
        if compare {
            self.read(|list| list.order_for(0)).into_iter().for_each(|other| self.check(other, false));
        }
        self.until(|list| list.another_was_heard_after(gateway, late)).await;
        self.update(|list| list.bypass(gateway, began));
        std::future::pending().await
    }

    fn heard(&self, gateway: usize) {
        self.update(|list| list.heard(gateway, self.now()));
    }

    fn update(&self, change: impl FnOnce(&mut GatewayList)) {
        let down = |list: &GatewayList| list.down().count();
        let before = self.read(down);
        change(&mut self.0.list.borrow_mut());
        // Dropping the senders wakes the tasks.
        drop(self.0.waiting.take());
        let after = self.read(down);
        if after < before {
            // The fault may have been that of this device's network.
            self.read(|list| list.down().collect::<Vec<_>>()).into_iter().for_each(|other| self.check(other, false));
        }
        if after != before {
            (self.0.on_change)();
        }
    }

    async fn until(&self, condition: impl Fn(&GatewayList) -> bool) {
        while !self.read(&condition) {
            let (sender, changed) = oneshot::channel();
            self.0.waiting.borrow_mut().retain(|waiting| !waiting.is_canceled());
            self.0.waiting.borrow_mut().push(sender);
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
