//! What the client adds to a call: an idempotency key, the record of a pending write, and the user that it belongs to.

use std::sync::Arc;

use failover::Unsendable;

use crate::call::{Access, CallRequest, Repeat};
use crate::driver::{Caller, is_for};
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
        self.0.idempotency_keys.unwrap_or_else(|| self.features().is_some_and(|features| features.idempotency_key))
    }

    /// Makes a call on behalf of `caller`. If that user signs out meanwhile, it counts as cancelled.
    pub(crate) async fn execute(&self, mut request: CallRequest, caller: Caller) -> Result<Response, Error> {
        if !self.0.has_transport.get() {
            let why = "there is no browser here, so give the client a transport with Builder::build_with";
            return Err(Error::unsendable(Unsendable::Request, why));
        }
        let is_personal = request.access == Access::Authenticated;
        // Even a write that may be repeated needs a key: a late copy would undo what the user has done since.
        let takes_key = match request.repeat {
            Repeat::NeedsKey => true,
            Repeat::Harmless => !request.is_read && is_personal,
            Repeat::Never => false,
        };
        if takes_key && request.idempotency_key.is_none() && self.uses_idempotency_keys() {
            request.idempotency_key = Some(self.new_idempotency_key());
        }
        let stored = self.store_write(&request, &caller);
        let result = request.protocol.conventions.send(self, request, &caller).await;
        if let Some(key) = stored {
            self.settle_write(&key, &result);
        }
        if !is_personal {
            return result;
        }
        self.check_session(&caller, result)
    }

    /// Withholds the result of a call from everybody but the user who made it.
    pub(crate) fn check_session(&self, caller: &Caller, result: Result<Response, Error>) -> Result<Response, Error> {
        let status = result.as_ref().ok().map(Response::status);
        if !is_for(&self.0.driver.caller(), caller, status == Some(401)) {
            let mut cancelled = Error::new(ErrorKind::Cancelled);
            cancelled.0.may_have_applied =
                result.map_or_else(|error| error.may_have_applied(), |response| response.source.may_have_applied);
            return Err(cancelled);
        }
        if status.is_some_and(|status| status < 300) {
            self.0.identity_was_accepted.set(true);
        }
        result
    }

    /// Stores a write until it is answered, if it can be repeated later. Returns its key then.
    fn store_write(&self, request: &CallRequest, caller: &Caller) -> Option<String> {
        let write = PendingWrite::of_call(request, &caller.as_ref()?.user_id, self.wall_clock_now_ms())?;
        let key = write.key.clone();
        self.0.pending.borrow_mut().began(write);
        Some(key)
    }

    fn settle_write(&self, key: &str, result: &Result<Response, Error>) {
        let mut pending = self.0.pending.borrow_mut();
        let answer = result.as_ref().map_or_else(Error::answer, Some);
        // A refusal of the key's request holds for all its attempts. A refusal of the user does not.
        let is_open = |answer: &Response| answer.source.may_have_applied && (result.is_err() || answer.status() == 401);
        match answer {
            Some(answer) if answer.is_success() => pending.ended(key),
            Some(answer) if !is_open(answer) => pending.refused(key),
            _ => pending.unanswered(key),
        }
    }
}
