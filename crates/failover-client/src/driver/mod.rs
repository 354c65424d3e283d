//! Connects the failover core to a transport: it sends and aborts requests, maintains the single timer, and returns
//! answers to the callers. All decisions are made by the core.

mod checks;
mod cut_off;
mod fresh_reads;
mod headers;
mod hold;
mod listeners;
mod requests;
mod results;
mod socket;
mod trials;
mod wall_clock;

use std::cell::{Cell, RefCell};
use std::collections::HashMap;
use std::rc::Rc;

use futures_channel::oneshot;
use futures_util::future::{AbortHandle, LocalBoxFuture, abortable};

use crate::call::CallRequest;
use crate::coalesce::{ReadKey, SharedReads};
use crate::conditional::ConditionalTransport;
use crate::drill::{DrillTransport, Drills};
use crate::gateways::Gateways;
use crate::http::{Response, Runtime, Transport};
use crate::{Error, ErrorKind, Protocol};
use failover::{Action, AttemptId, CallId, Check, Duration, Event, Failover, NodeId, Timestamp, read_index::ReadIndex};

pub use headers::{HeaderRules, Identity};
pub use listeners::Subscription;
pub(crate) use socket::Socket;

use checks::CheckWaiters;
use fresh_reads::FreshReads;
use hold::Hold;
use listeners::Listeners;
use results::Received;
use trials::TrialReads;
use wall_clock::WallClock;

/// A handle to the driver. Clones refer to the same driver.
#[derive(Clone)]
pub struct Driver(Rc<Shared>);

struct Shared {
    /// Passes a request through the drills, the gateways and the copies of lists, in this order.
    transport: DrillTransport,
    gateways: Gateways,
    conditional: ConditionalTransport,
    runtime: Rc<dyn Runtime>,
    wall_clock: RefCell<WallClock>,
    rules: HeaderRules,
    protocol: Protocol,
    /// The path of the control fetch, on the page's own origin.
    origin_check_path: Rc<str>,
    core: RefCell<Failover>,
    next_call: Cell<u64>,
    calls: RefCell<HashMap<CallId, PendingCall>>,
    /// The requests and health checks in flight.
    tasks: RefCell<HashMap<AttemptId, AbortHandle>>,
    timer: RefCell<Option<(Timestamp, AbortHandle)>>,
    checks: RefCell<CheckWaiters>,
    listeners: Rc<Listeners>,
    identity: RefCell<Caller>,
    read_index: RefCell<ReadIndex>,
    shared_reads: RefCell<SharedReads>,
    fresh_reads: RefCell<FreshReads>,
    trial_reads: RefCell<TrialReads>,
    hold: RefCell<Hold>,
}

/// The identity on whose behalf a call is made; `None` when nobody is signed in. Two sessions of the same user are
/// distinct.
pub type Caller = Option<Rc<Identity>>;

/// A call in flight. Several callers may wait for the same one.
struct PendingCall {
    request: CallRequest,
    /// The identity at the time of submission. Every attempt carries it, even if another session has begun since.
    caller: Caller,
    /// The key by which other callers find the call to join it.
    key: Option<ReadKey>,
    /// The responses so far, from which the core selects the answer.
    answers: Vec<Received>,
    waiters: Vec<Waiter>,
}

/// A caller that waits for a call.
struct Waiter {
    /// Identifies the caller.
    number: u64,
    /// The newest log index that the page had seen when the caller asked.
    shown: u64,
    sender: oneshot::Sender<Result<Response, Error>>,
}

/// Leaves the call when its caller's future is dropped.
struct CancelOnDrop {
    driver: Driver,
    call: CallId,
    waiter: u64,
    done: bool,
}

impl Drop for CancelOnDrop {
    fn drop(&mut self) {
        if !self.done {
            self.driver.leave(self.call, self.waiter);
        }
    }
}

impl Driver {
    /// Creates a driver for `core`. Its first health checks start with the first event.
    pub(crate) fn create(
        core: Failover,
        transport: Rc<dyn Transport>,
        runtime: Rc<dyn Runtime>,
        rules: HeaderRules,
        protocol: Protocol,
        origin_check_path: Rc<str>,
    ) -> Self {
        let listeners = Rc::<Listeners>::default();
        let notified = Rc::clone(&listeners);
        let conditional = ConditionalTransport::new(transport);
        let gateways =
            Gateways::new(Rc::new(conditional.clone()), Rc::clone(&runtime), Box::new(move || notified.notify_all()));
        let transport = DrillTransport {
            transport: Rc::new(gateways.clone()),
            drills: Rc::default(),
            runtime: Rc::clone(&runtime),
        };
        Self(Rc::new(Shared {
            transport,
            gateways,
            conditional,
            runtime,
            wall_clock: RefCell::default(),
            rules,
            protocol,
            origin_check_path,
            core: RefCell::new(core),
            next_call: Cell::new(0),
            calls: RefCell::default(),
            tasks: RefCell::default(),
            timer: RefCell::default(),
            checks: RefCell::default(),
            listeners,
            identity: RefCell::default(),
            read_index: RefCell::default(),
            shared_reads: RefCell::default(),
            fresh_reads: RefCell::default(),
            trial_reads: RefCell::default(),
            hold: RefCell::default(),
        }))
    }

    /// Sends `request` on behalf of `caller` to any node that can answer it. Dropping the future cancels the call.
    pub(crate) async fn send(&self, request: CallRequest, caller: Caller) -> Result<Response, Error> {
        if request.may_be_secret() {
            self.until_released().await;
        }

        let number = self.next_number();
        let (sender, receiver) = oneshot::channel();
        let shown = self.newest_log_index();
        let waiter = Waiter { number, shown, sender };
        // Calls of an earlier session are not shared with the present one.
        let own = session_of(&caller) == session_of(&self.0.identity.borrow());
        let key = self.0.shared_reads.borrow().key(&request, shown).filter(|_| own);
        let joined = key.as_ref().and_then(|key| self.0.shared_reads.borrow().find(key));
        let call = joined.unwrap_or(CallId(number));
        let mut guard = CancelOnDrop { driver: self.clone(), call, waiter: number, done: false };
        if joined.is_some() {
            if let Some(waiting) = self.0.calls.borrow_mut().get_mut(&call) {
                waiting.waiters.push(waiter);
            }
        } else {
            self.submit(call, request, caller, key, waiter);
        }
        let result = receiver.await;
        guard.done = true;
        // If the driver has dropped the call without an answer, it was cancelled.
        result.unwrap_or_else(|_| Err(Error::new(ErrorKind::Cancelled)))
    }

    fn next_number(&self) -> u64 {
        self.0.next_call.replace(self.0.next_call.get() + 1)
    }

    fn spec_of(&self, request: &CallRequest, caller: &Caller) -> failover::CallSpec {
        request.spec(!self.0.rules.headers(request, caller.as_deref()).is_empty())
    }

    fn submit(&self, call: CallId, request: CallRequest, caller: Caller, key: Option<ReadKey>, waiter: Waiter) {
        let (spec, timeout) = (self.spec_of(&request, &caller), request.timeout);
        if !request.is_read {
            self.invalidate_shared_reads();
        }
        if let Some(key) = key.clone() {
            self.0.shared_reads.borrow_mut().began(key, call);
        }
        let waiting = PendingCall { request, caller, key, answers: Vec::new(), waiters: vec![waiter] };
        self.remember_read(&waiting, None, &[]);
        self.0.calls.borrow_mut().insert(call, waiting);
        match timeout {
            Some(timeout) => self.command(|core, now| core.submit_with_timeout(call, spec, timeout, now)),
            None => self.event(Event::Submit { call, spec }),
        }
    }

    /// Removes one of the callers that wait for a call. The call is cancelled when the last one has gone.
    fn leave(&self, call: CallId, waiter: u64) {
        let Some(waiting) = self.0.calls.borrow_mut().get_mut(&call).map(|waiting| {
            waiting.waiters.retain(|waiting| waiting.number != waiter);
            waiting.waiters.len()
        }) else {
            return;
        };
        if waiting == 0 {
            self.take_call(call);
            self.event(Event::Cancel { call });
        }
    }

    /// Removes a completed call, so that nobody can join it any more.
    fn take_call(&self, call: CallId) -> Option<PendingCall> {
        let waiting = self.0.calls.borrow_mut().remove(&call)?;
        if let Some(key) = &waiting.key {
            self.0.shared_reads.borrow_mut().ended(key);
        }
        if !waiting.request.is_read {
            self.invalidate_shared_reads();
        }
        Some(waiting)
    }

    /// Records that results of earlier reads may be outdated.
    fn invalidate_shared_reads(&self) {
        self.0.shared_reads.borrow_mut().changed();
    }

    /// Calls `read` with the core and the present time.
    pub fn read<T>(&self, read: impl FnOnce(&Failover, Timestamp) -> T) -> T {
        read(&self.0.core.borrow(), self.0.runtime.now())
    }

    /// Applies the operator's `command` to the core and performs the resulting actions.
    pub fn command<T>(&self, command: impl FnOnce(&mut Failover, Timestamp) -> T) -> T {
        let now = self.0.runtime.now();
        self.read_clocks(now);
        let result = command(&mut self.0.core.borrow_mut(), now);
        self.perform_actions();
        result
    }

    /// Runs a task for as long as the page is open.
    pub(crate) fn spawn(&self, task: impl Future<Output = ()> + 'static) {
        self.0.runtime.spawn(Box::pin(task));
    }

    /// Resolves when each of `nodes` has been checked once more, with the check that ended last.
    pub async fn checks_of(&self, nodes: impl IntoIterator<Item = NodeId>) -> Option<Check> {
        let nodes: Vec<NodeId> = nodes.into_iter().filter(|node| self.0.core.borrow().probe_expected(*node)).collect();
        if nodes.is_empty() {
            return None;
        }
        let checked = self.0.checks.borrow_mut().wait_for(nodes);
        checked.await.unwrap_or(None)
    }

    /// Calls `listener` after every change that a snapshot or the journal shows.
    pub fn on_change(&self, listener: impl Fn() + 'static) -> Subscription {
        self.0.listeners.add(Rc::new(listener))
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
        self.forget_reads();
        self.0.conditional.forget_personal();
        self.invalidate_shared_reads();
    }

    /// Returns the headers of every request: the caller's identity where no token conveys it, and those that the
    /// deployment requires. Health checks carry only the latter. `with_token` adds the user's token.
    pub fn standing_headers(&self, with_token: bool) -> Vec<(Rc<str>, Rc<str>)> {
        let identity = self.0.identity.borrow();
        let mut headers = self.0.rules.caller(identity.as_deref());
        headers.extend(identity.as_deref().filter(|_| with_token).and_then(Identity::bearer));
        headers.extend(self.0.rules.extra.of_request());
        headers
    }

    /// Returns the newest log index that a response has had; 0 before the first.
    pub(crate) fn newest_log_index(&self) -> u64 {
        self.0.read_index.borrow().newest()
    }

    pub(crate) fn forget_log_index(&self) {
        self.0.read_index.borrow_mut().forget();
    }

    /// Returns the present identity.
    pub fn caller(&self) -> Caller {
        self.0.identity.borrow().clone()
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
        clock.read(self.0.runtime.now(), self.0.runtime.wall_clock_ms());
        clock.at(at)
    }

    /// Returns unpredictable bits.
    pub fn random(&self) -> u128 {
        self.0.runtime.random()
    }

    /// Returns the number of requests (including health checks) and of calls in flight, for tests that look for
    /// leaks.
    pub fn in_flight(&self) -> (usize, usize) {
        (self.0.tasks.borrow().len(), self.0.calls.borrow().len())
    }

    /// Passes an event to the core and performs the resulting actions.
    pub fn event(&self, event: Event) {
        let now = self.0.runtime.now();
        self.read_clocks(now);
        self.0.core.borrow_mut().handle(now, event);
        self.perform_actions();
    }

    /// Lets the core notice that the page was busy, that the machine slept, or that somebody set the clock.
    fn read_clocks(&self, now: Timestamp) {
        let wall_clock = self.0.runtime.wall_clock_ms();
        self.0.wall_clock.borrow_mut().read(now, wall_clock);
        let mut core = self.0.core.borrow_mut();
        core.wall_clock_reads(now, wall_clock as i64);
        core.notice_late_wakeup(now);
    }

    fn perform_actions(&self) {
        // The core is borrowed anew for each action, because an action may drop a caller whose guard calls the driver
        // again.
        loop {
            let action = self.0.core.borrow_mut().poll_action();
            match action {
                Some(action) => self.perform(action),
                None if self.submit_trial() => {}
                None => break,
            }
        }
        self.arm_timer();
        let revision = self.0.core.borrow().revision();
        self.0.listeners.notify(revision);
    }

    fn perform(&self, action: Action) {
        match action {
            Action::StartAttempt { call, attempt, node, url, ignore_read_index } => {
                self.start_attempt(call, attempt, node, url, ignore_read_index);
            }
            Action::StartProbe { probe, node, url } => self.start_probe(probe, node, &url),
            Action::StartControl { control } => self.start_control(control),
            Action::ForgetReadIndex => self.forget_log_index(),
            Action::GiveUpReadIndex { freshest } => self.0.read_index.borrow_mut().give_up(freshest),
            Action::AbortAttempt { attempt }
            | Action::AbortProbe { probe: attempt }
            | Action::AbortControl { control: attempt } => {
                let task = self.0.tasks.borrow_mut().remove(&attempt);
                if let Some(task) = task {
                    task.abort();
                }
            }
            Action::CheckEnded { node, check } => self.0.checks.borrow_mut().ended(node, Some(check)),
            Action::CheckDropped { node } => self.0.checks.borrow_mut().ended(node, None),
            Action::Complete { call, completion } => self.complete(call, completion),
        }
    }

    /// Sets the single timer to the core's next wake-up. A timer that is too early is kept: with a hundred health
    /// checks that end in time, the next wake-up changes each time, and one superfluous tick is cheaper than a
    /// hundred timers.
    fn arm_timer(&self) {
        let Some(at) = self.0.core.borrow().next_wakeup() else { return };
        let mut timer = self.0.timer.borrow_mut();
        if timer.as_ref().is_some_and(|(armed, _)| *armed <= at) {
            return;
        }
        if let Some((_, old)) = timer.take() {
            old.abort();
        }
        let (sleep, handle) = abortable(self.0.runtime.sleep(at.since(self.0.runtime.now())));
        *timer = Some((at, handle));
        let driver = self.clone();
        self.0.runtime.spawn(Box::pin(async move {
            if sleep.await.is_ok() {
                *driver.0.timer.borrow_mut() = None;
                driver.event(Event::Tick);
            }
        }));
    }
}

/// Returns what distinguishes the session from every other one that exists.
fn session_of(caller: &Caller) -> Option<*const Identity> {
    caller.as_ref().map(Rc::as_ptr)
}

/// Returns whether the result of a call of `caller` still concerns the user who is signed in (`present`). A rejected
/// identity (`unauthorized`) concerns only the session that sent it. Every other result concerns the same user, who
/// may have signed in again.
pub fn is_for(present: &Caller, caller: &Caller, unauthorized: bool) -> bool {
    let person = |caller: &Caller| caller.as_ref().map(|caller| caller.user_id.clone());
    if unauthorized { session_of(present) == session_of(caller) } else { person(present) == person(caller) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_comes_for_a_person_is_for_that_person_and_a_401_for_that_session_alone() {
        let session =
            |user: &str| Some(Rc::new(Identity { user_id: user.into(), role: "USER".into(), token: Some("t".into()) }));
        let (first, again, other) = (session("ana"), session("ana"), session("bob"));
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
