//! What the client adds to a call: an idempotency key, the record of a pending write, and the user that it belongs to.

use std::sync::Arc;

use failover::Unsendable;

use crate::call::{Access, CallRequest, Repeat};
use crate::driver::{Caller, is_for};
use crate::error::final_response;
use crate::http::Response;
use crate::pending::PendingWrite;
use crate::{Client, Error, ErrorKind};

impl Client {
    /// Returns 128 random bits in hexadecimal, as the key of one user action.
    pub fn new_idempotency_key(&self) -> Arc<str> {
        Arc::from(format!("{:032x}", self.0.driver.random()))
    }

    /// Returns whether the nodes recognise a repeated write by its idempotency key.
    pub fn uses_idempotency_keys(&self) -> bool {
        match self.0.idempotency_keys {
            Some(configured) => configured,
            None => self.features().is_some_and(|features| features.idempotency_key),
        }
    }

    /// Makes a call on behalf of `caller`. If that user signs out meanwhile, it counts as cancelled.
    pub(crate) async fn execute(&self, mut request: CallRequest, caller: Caller) -> Result<Response, Error> {
        if !self.0.has_transport.get() {
            let detail = "there is no browser here, so give the client a transport with Builder::build_with";
            return Err(Error::unsendable(Unsendable::Request, detail));
        }

        if wants_idempotency_key(&request) && request.idempotency_key.is_none() && self.uses_idempotency_keys() {
            request.idempotency_key = Some(self.new_idempotency_key());
        }

        let is_authenticated = request.access == Access::Authenticated;
        let pending_key = self.store_pending_write(&request, &caller);
        let result = request.protocol.hooks.send(self, request, &caller).await;
        if let Some(key) = pending_key {
            self.update_pending_write(&key, &result);
        }

        if is_authenticated { self.cancel_if_signed_out(&caller, result) } else { result }
    }

    /// Replaces the result of a call with [`ErrorKind::Cancelled`] if its user has signed out, so that nobody else sees it.
    /// Otherwise a success shows that the nodes accept the present identity.
    pub(crate) fn cancel_if_signed_out(
        &self,
        caller: &Caller,
        result: Result<Response, Error>,
    ) -> Result<Response, Error> {
        let status = result.as_ref().ok().map(Response::status);
        let is_unauthorized = status == Some(401);
        if !is_for(&self.0.driver.caller(), caller, is_unauthorized) {
            let mut cancelled = Error::new(ErrorKind::Cancelled);
            cancelled.0.may_have_applied = match result {
                Ok(response) => response.call.may_have_applied,
                Err(error) => error.may_have_applied(),
            };
            return Err(cancelled);
        }

        if status.is_some_and(|status| status < 300) {
            self.0.identity_was_accepted.set(true);
        }
        result
    }

    /// Stores a write until it has a response, and returns its key; `None` if it could not be repeated after a reload.
    fn store_pending_write(&self, request: &CallRequest, caller: &Caller) -> Option<String> {
        let user_id = &caller.as_ref()?.user_id;
        let write = PendingWrite::from_call(request, user_id, self.wall_clock_now_ms())?;

        let key = write.key.clone();
        self.0.pending.borrow_mut().began(write);
        Some(key)
    }

    /// Removes a stored write if `result` shows its outcome, and otherwise keeps it for the user to repeat.
    fn update_pending_write(&self, key: &str, result: &Result<Response, Error>) {
        let mut pending = self.0.pending.borrow_mut();
        let Some(response) = final_response(result) else {
            pending.unanswered(key);
            return;
        };

        // A refusal of the request holds for all attempts with its key. A refusal of the user (401) does not.
        let is_outcome_unknown = response.call.may_have_applied && (result.is_err() || response.status() == 401);
        if response.is_success() {
            pending.ended(key);
        } else if is_outcome_unknown {
            pending.unanswered(key);
        } else {
            pending.refused(key);
        }
    }
}

fn wants_idempotency_key(request: &CallRequest) -> bool {
    match request.repeat {
        Repeat::NeedsKey => true,
        // Even an idempotent write needs a key, because a late duplicate would undo what the user has done since.
        Repeat::Harmless => !request.is_read && request.access == Access::Authenticated,
        Repeat::Never => false,
    }
}
