//! The calls in flight, from their submission to the core until they complete or their last caller cancels them.

use failover::{CallId, CallSpec, Event};
use futures_channel::oneshot;

use super::results::AttemptResponse;
use super::{Caller, Driver};
use crate::call::CallRequest;
use crate::coalesce::ReadKey;
use crate::http::Response;
use crate::{Error, ErrorKind};

/// A call in flight. Several callers may wait for the same one.
pub(super) struct PendingCall {
    pub request: CallRequest,
    /// The identity at the time of submission. Every attempt carries it, even if another session has begun since.
    pub caller: Caller,
    /// The key by which identical reads find the call to join it.
    pub coalescing_key: Option<ReadKey>,
    /// The responses so far, from which the core selects the result.
    pub responses: Vec<AttemptResponse>,
    pub waiters: Vec<Waiter>,
}

/// A caller that waits for a call.
pub(super) struct Waiter {
    id: u64,
    /// The newest log index that the page had seen when the caller asked.
    pub seen_index: u64,
    pub sender: oneshot::Sender<Result<Response, Error>>,
}

/// Removes a waiter from its call when the caller's future is dropped.
struct CancelOnDrop {
    driver: Driver,
    call: CallId,
    waiter_id: u64,
    is_complete: bool,
}

impl Drop for CancelOnDrop {
    fn drop(&mut self) {
        if !self.is_complete {
            self.driver.remove_waiter(self.call, self.waiter_id);
        }
    }
}

impl Driver {
    /// Sends `request` on behalf of `caller` to any node that can answer it. Dropping the future cancels the call.
    pub(crate) async fn send(&self, request: CallRequest, caller: Caller) -> Result<Response, Error> {
        if request.may_carry_credentials() {
            self.wait_for_credential_gate().await;
        }

        let id = self.next_id();
        let (sender, receiver) = oneshot::channel();
        let waiter = Waiter { id, seen_index: self.newest_log_index(), sender };

        // A read joins an identical one that is in flight, and is not sent itself.
        let coalescing_key = self.coalescing_key(&request, &caller, waiter.seen_index);
        let identical_call = coalescing_key.as_ref().and_then(|key| self.0.coalescer.borrow().find(key));
        let call = identical_call.unwrap_or(CallId(id));

        let mut guard = CancelOnDrop { driver: self.clone(), call, waiter_id: id, is_complete: false };
        if identical_call.is_some() {
            self.add_waiter(call, waiter);
        } else {
            let pending = PendingCall { request, caller, coalescing_key, responses: Vec::new(), waiters: vec![waiter] };
            self.submit(call, pending);
        }

        // `Driver::complete` sends the result. If the driver has dropped the call without one, it was cancelled.
        let result = receiver.await;
        guard.is_complete = true;
        result.unwrap_or_else(|_| Err(Error::new(ErrorKind::Cancelled)))
    }

    pub(super) fn next_id(&self) -> u64 {
        let id = self.0.next_id.get();
        self.0.next_id.set(id + 1);
        id
    }

    pub(super) fn call_spec(&self, request: &CallRequest, caller: &Caller) -> CallSpec {
        let headers = self.0.header_rules.headers(request, caller.as_deref());
        request.to_spec(!headers.is_empty())
    }

    /// Removes a call that has ended, so that nobody can join it any more.
    pub(super) fn remove_call(&self, call: CallId) -> Option<PendingCall> {
        let pending = self.0.calls.borrow_mut().remove(&call)?;

        if let Some(key) = &pending.coalescing_key {
            self.0.coalescer.borrow_mut().remove(key);
        }
        if !pending.request.is_read {
            self.0.coalescer.borrow_mut().invalidate();
        }
        Some(pending)
    }

    fn coalescing_key(&self, request: &CallRequest, caller: &Caller, seen_index: u64) -> Option<ReadKey> {
        // Calls of an earlier session are not shared with the present one.
        if !self.is_current_session(caller) {
            return None;
        }

        self.0.coalescer.borrow().key(request, seen_index)
    }

    /// Registers a new call and hands it to the core, which decides where and when its attempts start.
    fn submit(&self, call: CallId, pending: PendingCall) {
        let spec = self.call_spec(&pending.request, &pending.caller);
        let timeout = pending.request.timeout;
        // The spec has room for the first one.
        let also_avoided: Vec<_> = pending.request.avoid.iter().skip(1).copied().collect();

        if !pending.request.is_read {
            self.0.coalescer.borrow_mut().invalidate();
        }
        if let Some(key) = &pending.coalescing_key {
            self.0.coalescer.borrow_mut().insert(key.clone(), call);
        }

        self.update_trial_reads(&pending, None, &[]);
        self.0.calls.borrow_mut().insert(call, pending);

        self.command(|core, now| core.submit_avoiding(call, spec, timeout, &also_avoided, now));
    }

    fn add_waiter(&self, call: CallId, waiter: Waiter) {
        if let Some(pending) = self.0.calls.borrow_mut().get_mut(&call) {
            pending.waiters.push(waiter);
        }
    }

    /// Removes one of the callers that wait for a call. The call is cancelled when the last one has gone.
    fn remove_waiter(&self, call: CallId, waiter_id: u64) {
        let was_last_waiter = {
            let mut calls = self.0.calls.borrow_mut();
            let Some(pending) = calls.get_mut(&call) else { return };
            pending.waiters.retain(|waiter| waiter.id != waiter_id);
            pending.waiters.is_empty()
        };

        if was_last_waiter {
            self.remove_call(call);
            self.event(Event::Cancel { call });
        }
    }
}
