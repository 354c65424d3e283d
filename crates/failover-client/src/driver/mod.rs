//! Connects the failover core to a transport. The core makes every decision, and the driver carries it out: it sends
//! and aborts requests, keeps the single timer, and returns responses to the callers.
//!
//! A call begins in `calls`. From then on `event_loop` performs what the core asks for: `attempts` of the call,
//! `probes` of the nodes, and finally the delivery of its `results`.

mod attempts;
mod calls;
mod connection_permit;
mod credential_gate;
mod direct;
mod event_loop;
mod headers;
mod listeners;
mod probe_waiters;
mod probes;
mod results;
mod revalidation;
mod trial_reads;
mod truncation;
mod wall_clock;

use std::cell::{Cell, RefCell};
use std::collections::HashMap;
use std::rc::{Rc, Weak};

use failover::read_index::ReadIndex;
use failover::{AttemptId, CallId, Duration, Failover, NodeId, Timestamp};
use futures_util::future::{AbortHandle, LocalBoxFuture};

use crate::Protocol;
use crate::coalesce::Coalescer;
use crate::conditional::ConditionalTransport;
use crate::drill::{DrillTransport, Drills};
use crate::gateways::Gateways;
use crate::http::{Runtime, Transport};

pub(crate) use connection_permit::ConnectionPermit;
pub use headers::{HeaderRules, Identity};
pub use listeners::Subscription;

use calls::PendingCall;
use credential_gate::CredentialGate;
use event_loop::Timer;
use listeners::Listeners;
use probe_waiters::ProbeWaiters;
use revalidation::Revalidation;
use trial_reads::TrialReads;
use wall_clock::WallClock;

/// A handle to the driver. Clones refer to the same driver.
#[derive(Clone)]
pub struct Driver(Rc<DriverState>);

struct DriverState {
    core: RefCell<Failover>,
    timer: RefCell<Option<Timer>>,
    runtime: Rc<dyn Runtime>,
    wall_clock: RefCell<WallClock>,
    listeners: Rc<Listeners>,

    /// Passes a request through the drills, the gateways and the `ETag` cache, in this order.
    transport: DrillTransport,
    gateways: Gateways,
    conditional: ConditionalTransport,
    protocol: Protocol,
    header_rules: HeaderRules,
    /// The path on the page's own origin that is requested to find out whether this device has a network.
    origin_check_path: Rc<str>,

    /// The next id for a call or a waiter.
    next_id: Cell<u64>,
    calls: RefCell<HashMap<CallId, PendingCall>>,
    /// The attempts, probes and origin checks in flight.
    abort_handles: RefCell<HashMap<AttemptId, AbortHandle>>,
    probe_waiters: RefCell<ProbeWaiters>,

    identity: RefCell<Caller>,
    credential_gate: RefCell<CredentialGate>,
    /// The newest log index that this page has seen, which later reads require of their node.
    read_index: RefCell<ReadIndex>,
    coalescer: RefCell<Coalescer>,
    revalidation: RefCell<Revalidation>,
    trial_reads: RefCell<TrialReads>,
}

/// The identity on whose behalf a call is made; `None` when nobody is signed in. Two sessions of the same user are
/// distinct.
pub type Caller = Option<Rc<Identity>>;

impl DriverState {
    fn node_with_url(&self, url: &str) -> Option<NodeId> {
        let core = self.core.borrow();
        let (index, ..) = core.find(url)?;
        core.node_at(index)
    }

    fn is_foreign(&self, url: &str) -> bool {
        self.node_with_url(url).is_some_and(|node| self.core.borrow().is_foreign(node))
    }
}

impl Driver {
    /// Creates a driver for `core`. Its first health checks start with the first event.
    pub(crate) fn create(
        core: Failover,
        transport: Rc<dyn Transport>,
        runtime: Rc<dyn Runtime>,
        header_rules: HeaderRules,
        protocol: Protocol,
        origin_check_path: Rc<str>,
    ) -> Self {
        let listeners = Rc::<Listeners>::default();
        let gateway_listeners = Rc::clone(&listeners);
        let on_gateway_change = Box::new(move || gateway_listeners.notify_all());

        let conditional = ConditionalTransport::new(transport);
        Self(Rc::new_cyclic(|state: &Weak<DriverState>| {
            let gateways =
                Gateways::new(Rc::new(conditional.clone()), Rc::clone(&runtime), state.clone(), on_gateway_change);
            let transport = DrillTransport {
                transport: Rc::new(gateways.clone()),
                drills: Rc::default(),
                runtime: Rc::clone(&runtime),
            };

            DriverState {
                core: RefCell::new(core),
                timer: RefCell::default(),
                runtime,
                wall_clock: RefCell::default(),
                listeners,
                transport,
                gateways,
                conditional,
                protocol,
                header_rules,
                origin_check_path,
                next_id: Cell::new(0),
                calls: RefCell::default(),
                abort_handles: RefCell::default(),
                probe_waiters: RefCell::default(),
                identity: RefCell::default(),
                credential_gate: RefCell::default(),
                read_index: RefCell::default(),
                coalescer: RefCell::default(),
                revalidation: RefCell::default(),
                trial_reads: RefCell::default(),
            }
        }))
    }

    /// Calls `read` with the core and the present time.
    pub fn read<T>(&self, read: impl FnOnce(&Failover, Timestamp) -> T) -> T {
        read(&self.0.core.borrow(), self.0.runtime.now())
    }

    /// Returns the id of the listed node with this base URL.
    pub(crate) fn node_with_url(&self, url: &str) -> Option<NodeId> {
        self.0.node_with_url(url)
    }

    /// Runs a task for as long as the page is open.
    pub(crate) fn spawn(&self, task: impl Future<Output = ()> + 'static) {
        self.0.runtime.spawn(Box::pin(task));
    }

    /// Calls `listener` after every change that a snapshot or the journal shows.
    pub fn on_change(&self, listener: impl Fn() + 'static) -> Subscription {
        self.0.listeners.subscribe(Rc::new(listener))
    }

    /// Returns the drills, which simulate failures for this page.
    pub fn drills(&self) -> &Drills {
        &self.0.transport.drills
    }

    pub(crate) fn protocol(&self) -> &Protocol {
        &self.0.protocol
    }

    pub(crate) fn gateways(&self) -> &Gateways {
        &self.0.gateways
    }

    /// Starts or ends a drill, and notifies the listeners.
    pub fn change_drills(&self, change: impl FnOnce(&Drills)) {
        change(self.drills());
        self.0.listeners.notify_all();
    }

    /// Sets the identity for new calls. Calls that were submitted earlier keep theirs.
    pub fn identify(&self, identity: Option<Identity>) {
        *self.0.identity.borrow_mut() = identity.map(Rc::new);

        self.clear_trial_reads();
        self.0.conditional.clear_user_entries();
        self.0.coalescer.borrow_mut().invalidate();
    }

    /// Returns the present identity.
    pub fn caller(&self) -> Caller {
        self.0.identity.borrow().clone()
    }

    fn is_current_session(&self, caller: &Caller) -> bool {
        session_id(caller) == session_id(&self.0.identity.borrow())
    }

    /// Returns the headers that every request carries: the caller's identity where no token conveys it, and those that the
    /// deployment requires. Health checks carry only the latter. `with_token` adds the user's token.
    pub fn standing_headers(&self, with_token: bool) -> Vec<(Rc<str>, Rc<str>)> {
        let identity = self.0.identity.borrow();

        let mut headers = self.0.header_rules.legacy_identity_headers(identity.as_deref());
        if with_token {
            headers.extend(identity.as_deref().and_then(Identity::authorization_header));
        }

        headers.extend(self.0.header_rules.extra.pairs());
        headers
    }

    /// Returns the newest log index that a response has had; 0 before the first.
    pub(crate) fn newest_log_index(&self) -> u64 {
        self.0.read_index.borrow().newest()
    }

    pub(crate) fn forget_log_index(&self) {
        self.0.read_index.borrow_mut().forget();
    }

    /// Returns the present time on the monotonic clock.
    pub fn now(&self) -> Timestamp {
        self.0.runtime.now()
    }

    /// Resolves after `duration`.
    pub fn sleep(&self, duration: Duration) -> LocalBoxFuture<'static, ()> {
        self.0.runtime.sleep(duration)
    }

    /// Returns what the wall clock showed at `at`, in milliseconds since 1970.
    pub fn wall_clock_ms(&self, at: Timestamp) -> f64 {
        let mut clock = self.0.wall_clock.borrow_mut();
        // The machine may have woken up since the last event.
        clock.record(self.0.runtime.now(), self.0.runtime.wall_clock_ms());
        clock.at(at)
    }

    /// Returns unpredictable bits.
    pub fn random(&self) -> u128 {
        self.0.runtime.random()
    }

    /// Returns the number of requests (including health checks) and of calls in flight, for tests that look for
    /// leaks.
    pub fn in_flight(&self) -> (usize, usize) {
        (self.0.abort_handles.borrow().len(), self.0.calls.borrow().len())
    }
}

/// Returns whether the result of a call of `caller` belongs to the user who is signed in now (`present`). A rejected
/// identity (`unauthorized`) concerns only the session that sent it. Every other result concerns the same user, who may
/// have signed in again.
pub fn is_for(present: &Caller, caller: &Caller, unauthorized: bool) -> bool {
    if unauthorized { session_id(present) == session_id(caller) } else { user_id(present) == user_id(caller) }
}

/// Identifies a session by the address of its identity, which no other existing session shares.
fn session_id(caller: &Caller) -> Option<*const Identity> {
    caller.as_ref().map(Rc::as_ptr)
}

fn user_id(caller: &Caller) -> Option<&str> {
    Some(&caller.as_ref()?.user_id)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_result_is_for_the_same_user_and_a_401_only_for_the_same_session() {
        let session =
            |user: &str| Some(Rc::new(Identity { user_id: user.into(), role: "USER".into(), token: Some("t".into()) }));
        let first = session("ana");
        let again = session("ana");
        let other = session("bob");
        assert!(is_for(&first, &first.clone(), true) && is_for(&first, &first.clone(), false));
        assert!(!is_for(&again, &first, true), "an equal token of another session");
        assert!(is_for(&again, &first, false));
        for present in [&other, &None] {
            assert!(!is_for(present, &first, true) && !is_for(present, &first, false));
        }
        assert!(is_for(&None, &None, true) && is_for(&None, &None, false));
        assert!(!is_for(&first, &None, true));
    }
}
